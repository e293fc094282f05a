//! The deadlines in the body of an event. What a client has read and sends back changes nothing.

use boxoffice_ledger::command::{Deadline, Due, Event};
use boxoffice_ledger::time::{Millis, Timestamp};

use super::{EventBody, has_start};
use crate::http::check::Check;
use crate::route::catalog::event_terms::hours_before;

/// Earliest deadline that an event can have, in hours before its start: one leap year.
pub const HOURS_BEFORE_MAX: u64 = 8784;

/// The fields of one deadline. `Some(None)` is `null`.
struct Fields {
    deadline: Deadline,
    time: Option<Option<String>>,
    hours: Option<Option<u64>>,
}

/// An event at the steps of a request.
#[derive(Clone, Copy)]
pub struct Earlier<'a> {
    /// As the client has read it.
    pub read: &'a Event,
    /// With its new start, and its old terms.
    pub moved: &'a Event,
}

/// Runs after the other terms are applied, because the doors and the opening bound deadlines.
pub fn apply(
    body: &EventBody,
    check: &mut Check,
    event: &mut Event,
    earlier: Earlier<'_>,
    now: Timestamp,
) {
    let fields = |deadline, time, hours| Fields { deadline, time, hours };
    let entry = body.entry.as_ref();
    let refunds = body.refunds.as_ref();
    let exchange = body.exchange.as_ref().and_then(Option::as_ref);
    let all = [
        Some(fields(Deadline::Sale, body.sales_end_at.clone(), None)),
        entry.map(|own| fields(Deadline::Transfers, own.transfer_until.clone(), None)),
        refunds.map(|own| fields(Deadline::Refunds, own.until.clone(), own.until_hours_before)),
        exchange.map(|own| fields(Deadline::Exchanges, own.until.clone(), own.until_hours_before)),
    ];
    for one in all.into_iter().flatten() {
        if let Some(due) = one.changed(check, event, earlier) {
            event.set_due(one.deadline, due);
            check_bounds(check, event, one.deadline, now);
        }
    }
}

fn hours_pointer(deadline: Deadline) -> String {
    format!("{}_hours_before", deadline.pointer())
}

impl Fields {
    /// The new setting; `None` if the old one stays.
    fn changed(&self, check: &mut Check, event: &Event, earlier: Earlier<'_>) -> Option<Due> {
        let deadline = self.deadline;
        let pointer = deadline.pointer();
        let text = self.time.as_ref().and_then(Option::as_deref);
        let time = text.map(|text| check.timestamp(pointer, text));
        let old_hours = hours_before(earlier.moved, deadline);
        if let Some(hours) = self.hours.flatten() {
            check.range(&hours_pointer(deadline), hours, 0, HOURS_BEFORE_MAX);
            let due = Due::Before(Millis::from_mins(hours.min(HOURS_BEFORE_MAX) * 60));
            let read = earlier.read.known_deadline(deadline);
            if ![None, read, Some(event.passes_at(deadline, due))].contains(&time) {
                let detail = "does not match until_hours_before: send only one of them";
                check.add_problem(pointer, "conflict", detail);
            }
            return (old_hours != Some(hours)).then_some(due);
        }
        match (time, event.due(deadline)) {
            (Some(time), _) => {
                let is_same = old_hours.is_none() && earlier.moved.deadline(deadline) == Some(time);
                (!is_same).then_some(Due::At(time))
            }
            (None, Due::At(_)) => self.time.is_some().then_some(Due::Unset),
            (None, Due::Before(_)) => self.hours.is_some().then_some(Due::Unset),
            (None, Due::Unset) => None,
        }
    }
}

/// Refuses a new deadline that the doors would cut short, or that leaves no time for exchanges.
/// The stable API accepts other deadlines that leave no time, so the backend warns about those.
fn check_bounds(check: &mut Check, event: &Event, deadline: Deadline, now: Timestamp) {
    let due = event.due(deadline);
    let pointer = match due {
        Due::Unset | Due::Before(Millis(0)) => return,
        Due::At(_) => deadline.pointer().to_owned(),
        Due::Before(_) => hours_pointer(deadline),
    };
    if !has_start(check) || check.has_problem(&pointer) {
        return;
    }
    let time = due.time(event.expected_start());
    let is_cut_short = event.passes_at(deadline, due) < time;
    let (code, detail) = match deadline {
        Deadline::Refunds if is_cut_short => {
            ("after_doors", "must not be after the doors open: see entry.doors_before_s")
        }
        Deadline::Exchanges if is_cut_short => {
            ("near_doors", "must be at least an hour before the doors open")
        }
        Deadline::Exchanges if time <= now => ("in_the_past", "must be in the future"),
        Deadline::Exchanges if event.leaves_no_time(deadline, now) => {
            ("before_opening", "must be after the sale opens: see on_sale_at")
        }
        _ => return,
    };
    check.add_problem(pointer, code, detail);
}
