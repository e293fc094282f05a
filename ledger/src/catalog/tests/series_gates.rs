//! The gates of the series `league`. Most cases are in `catalog.txt`.

use super::*;
use crate::model::gates::{DateGate, GateChange};

/// `gate name=Away` with one of `admits=Floor,Stalls`, `link=5`, `closed` and `users=5,6`.
pub(super) fn command_of(line: &Line<'_>, request: Request) -> CatalogCommand {
    let user = |id: u64| UserId(id.into());
    let change = if let Some(names) = line.text("admits") {
        GateChange::SetSections(Some(names.split_terminator(',').map(Into::into).collect()))
    } else if line.text("link").is_some() {
        GateChange::AddLink { user: user(line.number("link", 0)), creator: user(1) }
    } else if line.text("closed").is_some() {
        GateChange::Close
    } else {
        GateChange::SetUsers(numbers(line, "users", "").into_iter().map(user).collect())
    };
    let gate = line.repeated("name", "Away");
    CatalogCommand::ChangeGate { request, series: "league".into(), gate, change }
}

pub(super) fn show(ledger: &CatalogLedger) -> String {
    let show = |gate: &Gate| {
        let users: Vec<u128> = gate.users.iter().map(|user| user.0).collect();
        let sections = gate.sections.as_ref().map_or("all".into(), |names| names.join(","));
        format!("{} {users:?} {sections}", gate.name)
    };
    ledger.series_gates(Some("league")).iter().map(show).collect::<Vec<_>>().join("; ")
}

#[test]
fn a_new_link_replaces_the_expired_ones_and_a_snapshot_keeps_the_rest() {
    let mut ledger = CatalogLedger::fresh();
    let gate = Gate { users: vec![UserId(1)], ..Gate::new("Away") };
    ledger.store_gates("league".into(), vec![gate]);
    for week in 10..=200_u64 {
        let command = CatalogCommand::ChangeGate {
            request: Request { id: RequestId(week.into()), fingerprint: 1 },
            series: "league".into(),
            gate: "Away".into(),
            change: GateChange::AddLink { user: UserId(week.into()), creator: UserId(2) },
        };
        let reply = ledger.apply(Timestamp(week * 7 * 86_400_000_000), &command, &mut vec![]);
        assert_eq!(words(&reply), "stored 0 v1");
    }
    let (loaded, violations) =
        CatalogLedger::load_snapshot(&mut frames(&ledger).into_iter()).unwrap();
    assert!(violations.is_empty());
    assert_eq!(show(&loaded), "Away [1, 196, 197, 198, 199, 200] all");
}

#[test]
fn people_are_sent_to_an_open_gate_of_their_section_or_else_to_one_for_everybody() {
    let only =
        |name, section: &str| Gate { sections: Some(vec![section.into()]), ..Gate::new(name) };
    let own = [Gate::new("Main"), Gate::new("Old"), only("East", "Stalls")];
    let old = Gate { is_closed: true, ..only("Old", "Floor") };
    let gates = DateGate::all(&own, &[old, only("East", "Floor"), only("Away", "Floor")]);
    assert_eq!(DateGate::admitting(&gates, "Floor"), ["Away"]);
    assert_eq!(DateGate::admitting(&gates, "Stalls"), ["East"]);
    assert_eq!(DateGate::admitting(&gates, "Circle"), ["Main"]);
}

#[test]
fn a_ticket_names_its_gates_only_if_an_open_gate_would_refuse_it() {
    let only =
        |name, section: &str| Gate { sections: Some(vec![section.into()]), ..Gate::new(name) };
    let named = |own: &[Gate], series: &[Gate]| {
        DateGate::named_on_ticket(&DateGate::all(own, series), "Floor").join(",")
    };
    let main = || Gate::new("Main");
    let away = || only("Away", "Floor");
    let east = || only("East", "Stalls");
    assert_eq!(named(&[], &[]), "");
    assert_eq!(named(&[main()], &[away()]), "", "every gate admits it");
    assert_eq!(named(&[east()], &[]), "", "no gate admits it");
    assert_eq!(named(&[main(), Gate { is_closed: true, ..east() }], &[]), "");
    assert_eq!(named(&[main()], &[east()]), "Main");
    assert_eq!(named(&[main(), east()], &[away(), only("West", "Floor")]), "Away,West");
    assert_eq!(named(&[only("East", "Floor")], &[east(), away()]), "", "the date's list counts");
}

/// `14:05` on the first day; `None` for `-`.
fn time(text: &str) -> Option<Timestamp> {
    let (hour, minute) = text.split_once(':')?;
    let minutes = hour.parse::<u64>().unwrap() * 60 + minute.parse::<u64>().unwrap();
    Some(Timestamp(0).plus(Millis::from_mins(minutes)))
}

#[test]
fn the_table_of_admitted_dates() {
    let table = include_str!("../../../tests/tables/series_dates.txt");
    let model = full().event(EventId(1)).cloned().unwrap();
    for case in table.split("\ncase: ").skip(1) {
        let rows = |prefix: &str| -> Vec<Vec<&str>> {
            let lines = case.lines().filter_map(|line| line.strip_prefix(prefix));
            lines.map(|line| line.split(" | ").collect()).collect()
        };
        let listed = rows("date ");
        let event = |(row, id): (&Vec<&str>, u128)| {
            let starts_at = time(row[2]).unwrap();
            let duration = time(row[3]).map(|end| end.since(starts_at));
            let mut event = Event { id: EventId(id), starts_at, duration, ..model.clone() };
            event.terms.entry.doors_before = starts_at.since(time(row[1]).unwrap());
            event.terms.entry.doors_after = time(row[4]).map(|close| close.since(starts_at));
            event
        };
        let events: Vec<Event> = listed.iter().zip(0..).map(event).collect();
        let dates = SeriesDate::all(events.iter().collect());
        for (date, row) in dates.iter().zip(&listed) {
            assert_eq!(Some(date.admits_until), time(row[5]), "{row:?} in {case}");
        }
        for row in rows("at ") {
            let current = SeriesDate::current(&dates, time(row[0]).unwrap());
            let names: Vec<_> = current.iter().map(|id| listed[id.0 as usize][0]).collect();
            assert_eq!(names.join(" "), row[1], "at {} in {case}", row[0]);
        }
    }
}
