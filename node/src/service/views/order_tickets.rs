//! All tickets that an order gives its buyer, for printing. Those of a bundle come from the groups
//! of its dates.

use std::time::{Duration, Instant};

use boxoffice_api::backend::{BackendResult, Context, Failure, Read, TicketView};
use boxoffice_ledger::command::EventStatus;
use boxoffice_ledger::ids::{EventId, OrderId};
use boxoffice_ledger::model::orders::Order;
use boxoffice_ledger::model::tickets::TicketRecord;
use boxoffice_ledger::outcome::StateReason;
use futures::future::try_join_all;

use crate::service::Service;
use crate::service::base::context::{linearizable, with_half_the_time};

/// How often a date is asked while its tickets are pending.
const POLL_INTERVAL: Duration = Duration::from_millis(100);

impl Service {
    /// The tickets that admit and that the buyer still holds, with names and codes. For a bundle,
    /// these are the tickets of all dates that are neither over nor cancelled, by date.
    ///
    /// # Errors
    /// If a date does not respond, or does not issue its tickets in time.
    pub async fn printable_tickets(
        &self,
        cx: Context,
        event: EventId,
        order: &Order,
    ) -> BackendResult<Vec<TicketView>> {
        let sale = self.frozen_sale(cx, event).await?.value;
        let mut tickets = Vec::new();
        if sale.bundle().is_none() {
            tickets.extend(order.tickets().filter_map(|(id, _)| sale.ticket(id)));
        } else if order.has_valid_ticket() {
            let now = self.clock();
            let mut issued = Vec::new();
            for date in self.view_of_sale(event)?.dates {
                if date.event.status != EventStatus::Cancelled && !date.event.is_past(now) {
                    issued.push(self.await_date_tickets(cx, date.event.id, order));
                }
            }
            tickets = try_join_all(issued).await?.concat();
        }

        tickets.retain(|ticket| ticket.user == order.user);
        let views = self.ticket_views(cx, tickets, false).await;
        let views = views.into_iter().map(|view| self.with_code(view));
        let views = views.filter(|view| view.code.is_some());
        let views = views.map(|view| TicketView { shows_bundle_order: true, ..view }).collect();
        Ok(self.with_names(cx, views).await)
    }

    /// A date's tickets for the valid tickets of a bundle's order. The date learns of a sale or a
    /// refund a moment after the bundle.
    async fn await_date_tickets(
        &self,
        cx: Context,
        date: EventId,
        order: &Order,
    ) -> BackendResult<Vec<TicketRecord>> {
        let id = OrderId::of_date(order.id, date);
        let until = with_half_the_time(cx).deadline;
        loop {
            let Read { value: issued, revision, .. } =
                self.ask_event(linearizable(cx), date).order_tickets(date, id).await?;
            if !issued.is_empty() {
                let pairs = issued.into_iter().zip(order.tickets.iter());
                return Ok(pairs.filter(|(_, own)| !own.void).map(|(ticket, _)| ticket).collect());
            }
            if Instant::now() > until {
                let detail = format!("the tickets for {date} are not issued yet: try again soon");
                let refusal = StateReason::TicketsPending.refusal(detail.as_str());
                return Err(Failure::Rejected(refusal, revision));
            }
            tokio::time::sleep(POLL_INTERVAL).await;
        }
    }
}
