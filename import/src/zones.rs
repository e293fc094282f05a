//! Time zones, by the rules in this binary. The files of the host are never read, so all nodes and
//! commands agree on every local time.

use boxoffice_ledger::command::{Event, EventStatus};
use boxoffice_ledger::time::Timestamp;
use jiff::ZonedDateTime;
use jiff::tz::{TimeZone, TimeZoneDatabase};

/// The zone with this IANA name, in any case.
pub fn find(name: &str) -> Option<TimeZone> {
    TimeZoneDatabase::bundled().get(name).ok().filter(|zone| zone.iana_name().is_some())
}

/// The zone to propose for an abbreviation without summer time. People write `GMT` for London's
/// time, which it is only in winter. [`find`] still knows these names: venues may have them.
pub fn instead_of(name: &str) -> Option<&'static str> {
    match name.to_ascii_uppercase().trim_start_matches("ETC/") {
        "GMT" | "GMT0" | "GMT+0" | "GMT-0" | "GREENWICH" => Some("Europe/London"),
        "EST" => Some("America/New_York"),
        "MST" => Some("America/Denver"),
        "HST" => Some("Pacific/Honolulu"),
        _ => None,
    }
}

/// A moment in a zone. It is in UTC if this binary does not know the zone.
pub fn local(at: Timestamp, zone: &str) -> ZonedDateTime {
    let at = i64::try_from(at.0).ok().and_then(|us| jiff::Timestamp::from_microsecond(us).ok());
    at.unwrap_or(jiff::Timestamp::MAX).to_zoned_datetime(find(zone).unwrap_or(TimeZone::UTC))
}

/// What clocks in a zone show at a moment, such as `2031-05-01T19:30`.
pub fn clock_time(at: Timestamp, zone: &str) -> String {
    local(at, zone).strftime("%Y-%m-%dT%H:%M").to_string()
}

/// Moves an event to a new start. The times that follow the start move as far on the venue's clock,
/// so they keep their hour if the clocks change. The zones differ if it also moves to another
/// venue.
pub fn move_start(event: &mut Event, start: Timestamp, old_zone: &str, new_zone: &str) {
    let new = local(start, new_zone);
    let shift = new.datetime().duration_since(local(event.starts_at, old_zone).datetime());
    event.move_start(start, |time| {
        let clock = local(time, old_zone).datetime().checked_add(shift).ok()?;
        let moved = new.time_zone().to_timestamp(clock).ok()?;
        u64::try_from(moved.as_microsecond()).ok().map(Timestamp)
    });
    event.planned_local = Some(clock_time(start, new_zone));
}

/// The local start that the organiser chose, if this binary's rules show another one.
pub fn shifted_from<'a>(event: &'a Event, zone: &str) -> Option<&'a str> {
    let has_date = event.status != EventStatus::Cancelled && !event.is_undated;
    let planned = event.planned_local.as_deref().filter(|_| has_date)?;
    (planned != clock_time(event.starts_at, zone)).then_some(planned)
}

pub fn all() -> Vec<TimeZone> {
    TimeZoneDatabase::bundled().available().filter_map(|name| find(name.as_str())).collect()
}

#[cfg(test)]
mod tests {
    use boxoffice_ledger::command::SaleTerms;
    use boxoffice_ledger::ids::{EventId, PlanHash, UserId, VenueId};
    use boxoffice_ledger::money::Currency;

    use super::*;

    #[test]
    fn every_abbreviation_has_summer_time_or_a_proposal() {
        let [winter, summer] = [1_925_000_000, 1_940_000_000].map(jiff::Timestamp::from_second);
        let [winter, summer] = [winter.unwrap(), summer.unwrap()];
        let mut kept = Vec::new();
        for zone in all().iter().filter(|zone| zone.to_offset(winter) == zone.to_offset(summer)) {
            let name = zone.iana_name().unwrap();
            let is_abbreviation = !name.contains(char::is_lowercase);
            kept.extend((is_abbreviation && instead_of(name).is_none()).then(|| name.to_owned()));
        }
        kept.sort();
        // The first three name countries.
        assert_eq!(kept, ["PRC", "ROC", "ROK", "UCT", "UTC", "W-SU"]);
        assert_eq!(instead_of("gmt"), Some("Europe/London"));
    }

    #[test]
    fn other_rules_for_a_zone_are_noticed() {
        let terms = SaleTerms::new(Currency::NONE, Vec::new());
        let mut event =
            Event::new(EventId(1), UserId(1), VenueId(1), PlanHash([0; 32]), Timestamp(0), terms);
        move_start(&mut event, Timestamp(1_935_423_000_000_000), "UTC", "Europe/Berlin");
        assert_eq!(shifted_from(&event, "Europe/Berlin"), None);
        // Lagos has the rules that Berlin would have without summer time.
        assert_eq!(shifted_from(&event, "Africa/Lagos"), Some("2031-05-01T19:30"));
    }
}
