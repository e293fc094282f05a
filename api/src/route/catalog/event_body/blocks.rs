//! The seats that are off sale from the moment at which a new event's sale is created.

use std::collections::BTreeMap;

use boxoffice_ledger::command::{BlockAction, Event};
use boxoffice_ledger::model::plan::Plan;

use super::EventBody;
use crate::http::check::Check;

/// `plan` is `None` if it is invalid. A seat that is in both lists is killed.
pub fn apply(body: &EventBody, check: &mut Check, event: &mut Event, plan: Option<&Plan>) {
    let is_given = body.blocked_seats.is_some() || body.killed_seats.is_some();
    let Some(plan) = plan.filter(|_| is_given) else { return };
    let count = plan.seat_count();
    let mut actions = BTreeMap::new();
    for (pointer, seats, action) in [
        ("/blocked_seats", &body.blocked_seats, BlockAction::Block),
        ("/killed_seats", &body.killed_seats, BlockAction::Kill),
    ] {
        let seats = seats.as_deref().unwrap_or_default();
        match seats.iter().position(|seat| *seat >= count) {
            Some(at) => {
                let detail = "this event has no such seat";
                check.add_problem(format!("{pointer}/{at}"), "no_such_seat", detail);
            }
            None => actions.extend(seats.iter().map(|&seat| (seat, action))),
        }
    }

    event.terms.set_blocked(actions);
}
