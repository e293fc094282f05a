//! Repeats a step of a transfer for one seat on all coming dates of a bundle.
//!
//! Each date gets its ordinary command, with a request id that follows from the caller's. So a
//! retry gets the first replies of the dates that are done, and continues with the others. The
//! first success mails for all. An unknown outcome ends the request, because it may be that one.

use std::cmp::Reverse;
use std::collections::BTreeSet;

use boxoffice_api::backend::{
    AllDatesView, BackendResult, Changed, Context, DateTicketView, Failure, TicketTarget,
    WriteContext, Written,
};
use boxoffice_api::wire::{Named, Text};
use boxoffice_ledger::command::EventStatus;
use boxoffice_ledger::ids::{EventId, OrderId, Request, TicketId};
use boxoffice_ledger::model::orders::order_of;
use boxoffice_ledger::model::tickets::{AllDates, TicketRecord};
use boxoffice_ledger::outcome::{Rejection, StateReason};

use crate::new_id;
use crate::service::Service;
use crate::service::base::context::linearizable;

/// One ticket of a request.
pub(super) struct TicketStep {
    pub write: WriteContext,
    /// As its group has it before the step.
    pub ticket: TicketRecord,
    /// The ticket that the caller named, as it was before the first step.
    pub named: TicketRecord,
    pub all_dates: Option<AllDates>,
}

/// What a request does to its tickets.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Purpose {
    Transfer,
    /// A code admits until its date is over, so this also reaches a date that has begun. It can
    /// reach several holders, and each gets an e-mail.
    NewCode,
}

impl Service {
    /// Runs `step` for each ticket of the target. It must fail with "not found" for a ticket that
    /// it leaves to another holder.
    pub(super) async fn on_tickets<T, F: Future<Output = BackendResult<Written<T>>>>(
        &self,
        write: WriteContext,
        target: TicketTarget,
        purpose: Purpose,
        step: impl Fn(TicketStep) -> F,
    ) -> BackendResult<Written<Changed<T>>> {
        let event = self.event_of_ticket(write.cx, target.ticket).await?;
        let named = self.current_ticket(write.cx, event, target.ticket).await?;
        let named = named.ok_or(Failure::NotFound("ticket"))?;
        let of_dates = if target.all_dates {
            self.tickets_of_seat(write.cx, &named, purpose).await?
        } else {
            None
        };
        let Some(of_dates) = of_dates else {
            let changed = vec![date_ticket(event, named.id, None)];
            let all_dates = target.all_dates.then(|| AllDatesView { changed, skipped: Vec::new() });
            let done =
                step(TicketStep { write, ticket: named.clone(), named, all_dates: None }).await?;
            return Ok(with_dates(done, all_dates));
        };

        let mut dates = AllDatesView::default();
        let mut first: Option<Written<T>> = None;
        let mut first_refusal = None;
        let mut mailed = BTreeSet::new();
        for (date, id) in of_dates {
            let Some(ticket) = self.current_ticket(write.cx, date, id).await? else {
                dates.skipped.push(date_ticket(date, id, Some(StateReason::TicketsPending)));
                continue;
            };
            let derived = new_id::request(b"date", write.request.id.0, &date.0.to_le_bytes()).id;
            let write = WriteContext { request: Request { id: derived, ..write.request }, ..write };
            let holder = (purpose == Purpose::NewCode).then_some(ticket.user);
            let all_dates =
                Some(if mailed.contains(&holder) { AllDates::Quiet } else { AllDates::First });
            match step(TicketStep { write, ticket, named: named.clone(), all_dates }).await {
                Ok(done) => {
                    dates.changed.push(date_ticket(date, id, None));
                    first.get_or_insert(done);
                    mailed.insert(holder);
                }
                Err(failure) => {
                    if let Some(reason) = reason_to_skip(&failure)? {
                        dates.skipped.push(date_ticket(date, id, Some(reason)));
                        first_refusal.get_or_insert(failure);
                    }
                }
            }
        }
        let first = first.ok_or(first_refusal.unwrap_or(Failure::NotFound("ticket")))?;
        Ok(with_dates(first, Some(dates)))
    }

    /// The tickets of the same seat on the dates that a request reaches, last date first; `None` if
    /// the ticket belongs to no bundle.
    pub(super) async fn tickets_of_seat(
        &self,
        cx: Context,
        ticket: &TicketRecord,
        purpose: Purpose,
    ) -> BackendResult<Option<Vec<(EventId, TicketId)>>> {
        let (own_order, ordinal) = order_of(ticket.id);
        let origin = ticket.bundle.as_deref();
        let (bundle, order) = origin.map_or((ticket.event, own_order), |of| (of.event, of.order));
        let Some(coming) = self.coming_dates(cx, bundle).await? else { return Ok(None) };

        let now = self.clock();
        let catalog = self.replicas.catalog.read();
        let mut dates = catalog.event(bundle).map_or(Vec::new(), |known| catalog.dates_of(known));
        dates.retain(|date| {
            date.status != EventStatus::Cancelled
                && (coming.contains(&date.id)
                    || (purpose == Purpose::NewCode && !date.is_past(now)))
        });
        dates.sort_by_key(|date| Reverse(date.expected_start()));
        let on = |date| (date, TicketId::of_order(OrderId::of_date(order, date), ordinal));
        Ok(Some(dates.into_iter().map(|date| on(date.id)).collect()))
    }

    pub(super) async fn current_ticket(
        &self,
        cx: Context,
        event: EventId,
        ticket: TicketId,
    ) -> BackendResult<Option<TicketRecord>> {
        let found = self.ask_event(linearizable(cx), event).ticket(event, ticket).await?;
        Ok(found.value.map(|found| found.ticket))
    }

    pub(super) async fn event_of_ticket(
        &self,
        cx: Context,
        ticket: TicketId,
    ) -> BackendResult<EventId> {
        let found = self.find_order(cx, order_of(ticket).0, None).await?;
        found.map(|found| found.value.event).ok_or(Failure::NotFound("ticket"))
    }
}

/// `None` if the caller does not hold a valid ticket for that date.
///
/// # Errors
/// If the request must end.
pub(super) fn reason_to_skip(failure: &Failure) -> BackendResult<Option<StateReason>> {
    match failure {
        Failure::Replayed(first) => reason_to_skip(first),
        Failure::Rejected(Rejection::StateRefused { reason, .. }, _) => {
            Ok(Some(*reason).filter(|reason| *reason != StateReason::Void))
        }
        Failure::NotFound(_) | Failure::Rejected(Rejection::NotFound { .. }, _) => Ok(None),
        Failure::Unknown => Err(Failure::NoQuorum(1_000)),
        other => Err(other.clone()),
    }
}

pub(super) fn date_ticket(
    event: EventId,
    ticket: TicketId,
    reason: Option<StateReason>,
) -> DateTicketView {
    let position = order_of(ticket).1 + 1;
    DateTicketView { ticket: Text(ticket), event: Text(event), position, reason: reason.map(Named) }
}

fn with_dates<T>(done: Written<T>, all_dates: Option<AllDatesView>) -> Written<Changed<T>> {
    let Written { value: first, revision, replayed } = done;
    Written { value: Changed { first, all_dates }, revision, replayed }
}
