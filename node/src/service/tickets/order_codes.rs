//! Staff replace the codes of several tickets of an order, on one date or on all of a bundle.
//!
//! Each date and holder gets one command, with a request id that follows from the caller's. So a
//! retry replaces no code twice. A holder's first change mails for all dates.

use std::collections::{BTreeMap, BTreeSet};

use boxoffice_api::backend::{
    AllDatesView, BackendResult, Context, Failure, WriteContext, Written,
};
use boxoffice_ledger::command::{Role, SeatCommand};
use boxoffice_ledger::feature_level::FeatureLevel;
use boxoffice_ledger::ids::{EventId, Request, TicketId, UserId};
use boxoffice_ledger::model::orders::order_of;
use boxoffice_ledger::model::tickets::{AllDates, TicketAction, TicketRecord};
use boxoffice_ledger::outcome::{SeatOutcome, StateReason};
use boxoffice_ledger::seats::SeatLedger;
use futures::{StreamExt, TryStreamExt, stream};

use super::all_dates::{Purpose, date_ticket, reason_to_skip};
use crate::new_id;
use crate::service::Service;
use crate::service::base::access::check_role;
use crate::service::base::writes::audited;

/// The tickets that are read at once.
const READS_MAX: usize = 20;

/// The tickets of one holder on one date.
struct Held {
    event: EventId,
    user: UserId,
    tickets: Vec<TicketId>,
    all_dates: Option<AllDates>,
}

impl Service {
    /// `tickets` are of one order. As for a single code, a bundle's own ticket stands for its seat
    /// whoever holds it, and a date's ticket for those of its holder.
    pub(super) async fn replace_order_codes(
        &self,
        write: WriteContext,
        tickets: Vec<TicketId>,
        is_for_all_dates: bool,
    ) -> BackendResult<Written<AllDatesView>> {
        check_role(write.caller, Role::Seller)?;
        let missing = || Failure::NotFound("ticket");
        let first = *tickets.first().ok_or_else(missing)?;
        let event = self.event_of_ticket(write.cx, first).await?;
        let named = self.current_tickets(write.cx, event, tickets).await?;
        let named = named.into_iter().collect::<Option<Vec<_>>>().ok_or_else(missing)?;
        let of_dates = if is_for_all_dates {
            self.tickets_of_seat(write.cx, &named[0], Purpose::NewCode).await?
        } else {
            None
        };

        let is_bundle = of_dates.is_some();
        let mut done = AllDatesView::default();
        let (mut mailed, mut last) = (BTreeSet::new(), None);
        for (event, first) in of_dates.unwrap_or_else(|| vec![(event, first)]) {
            let on_date =
                |one: &TicketRecord| TicketId::of_order(order_of(first).0, order_of(one.id).1);
            let ids = Vec::from_iter(named.iter().map(on_date));
            let found = self.current_tickets(write.renewed().cx, event, ids).await?;
            let mut by_holder = BTreeMap::<UserId, Vec<TicketId>>::new();
            for (named, found) in named.iter().zip(found) {
                let Some(found) = found else {
                    let reason = Some(StateReason::TicketsPending);
                    done.skipped.push(date_ticket(event, on_date(named), reason));
                    continue;
                };
                let user = if named.bundle.is_some() { named.user } else { found.user };
                by_holder.entry(user).or_default().push(found.id);
            }

            for (user, tickets) in by_holder {
                let role = if mailed.contains(&user) { AllDates::Quiet } else { AllDates::First };
                let held = Held { event, user, tickets, all_dates: is_bundle.then_some(role) };
                let before = done.changed.len();
                last = self.reissue_held(write, held, &mut done).await?.or(last);
                mailed.extend((done.changed.len() > before).then_some(user));
            }
        }
        let Written { revision, replayed, .. } = last.ok_or_else(missing)?;
        Ok(Written { value: done, revision, replayed })
    }

    /// Adds the tickets to `done`, and returns the last write that was applied.
    async fn reissue_held(
        &self,
        write: WriteContext,
        Held { event, user, tickets, all_dates }: Held,
        done: &mut AllDatesView,
    ) -> BackendResult<Option<Written<()>>> {
        let command = |subject: u128, action| {
            let part = [event.0, subject].map(u128::to_le_bytes).concat();
            let id = new_id::request(b"codes", write.request.id.0, &part).id;
            SeatCommand::Ticket { request: Request { id, ..write.request }, event, action }
        };
        if self.cluster_level() < FeatureLevel::FOURTH {
            let mut last = None;
            for ticket in tickets {
                let command = command(ticket.0, TicketAction::Reissue { ticket, user, all_dates });
                match self.staff_write(write.renewed(), event, command).await {
                    Ok(written) => {
                        done.changed.push(date_ticket(event, ticket, None));
                        last = Some(written);
                    }
                    Err(failure) => {
                        let reason = reason_to_skip(&failure)?;
                        done.skipped.extend(reason.map(|_| date_ticket(event, ticket, reason)));
                    }
                }
            }
            return Ok(last);
        }

        let WriteContext { cx, caller, .. } = write.renewed();
        let command = command(user.0, TicketAction::ReissueAll { tickets, user, all_dates });
        let command = SeatCommand::Audited(audited(cx, caller, command));
        let applied = self.write::<SeatLedger>(cx, self.event_group(event), &command).await?;
        let SeatOutcome::Reissued { changed, refused } = &applied.outcome else {
            return Err(applied.failure());
        };
        done.changed.extend(changed.iter().map(|id| date_ticket(event, *id, None)));
        done.skipped.extend(refused.iter().map(|&(id, why)| date_ticket(event, id, Some(why))));
        Ok(Some(applied.written(())))
    }

    async fn current_tickets(
        &self,
        cx: Context,
        event: EventId,
        tickets: Vec<TicketId>,
    ) -> BackendResult<Vec<Option<TicketRecord>>> {
        let reads =
            Vec::from_iter(tickets.into_iter().map(|id| self.current_ticket(cx, event, id)));
        stream::iter(reads).buffered(READS_MAX).try_collect().await
    }
}
