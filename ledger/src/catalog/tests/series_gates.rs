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
