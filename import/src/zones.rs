//! Time zones, by the rules in this binary. The files of the host are never read, so all nodes and
//! commands agree on every local time.

use boxoffice_ledger::time::Timestamp;
use jiff::Zoned;
use jiff::tz::{TimeZone, TimeZoneDatabase};

/// The zone with this IANA name, in any case.
pub fn find(name: &str) -> Option<TimeZone> {
    TimeZoneDatabase::bundled().get(name).ok().filter(|zone| zone.iana_name().is_some())
}

/// A moment in a zone. It is in UTC if this binary does not know the zone.
pub fn local(at: Timestamp, zone: &str) -> Zoned {
    let at = i64::try_from(at.0).ok().and_then(|us| jiff::Timestamp::from_microsecond(us).ok());
    at.unwrap_or(jiff::Timestamp::MAX).to_zoned(find(zone).unwrap_or(TimeZone::UTC))
}

pub fn all() -> Vec<TimeZone> {
    TimeZoneDatabase::bundled().available().filter_map(|name| find(name.as_str())).collect()
}
