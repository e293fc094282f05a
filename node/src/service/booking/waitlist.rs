//! Waiting lists. The event's group offers the seats that come back to the people on the list.

use boxoffice_api::backend::{
    BackendResult, Caller, Context, Failure, Read, WaitlistInput, Waitlists, WriteContext, Written,
};
use boxoffice_ledger::command::QueueCommand;
use boxoffice_ledger::ids::{EventId, UserId};
use boxoffice_ledger::seats::{SeatLedger, WaitlistView};
use boxoffice_macros::async_trait;
use futures::future::try_join_all;

use crate::service::Service;

#[async_trait]
impl Waitlists for Service {
    async fn join_waitlist(
        &self,
        write: WriteContext,
        event: EventId,
        input: WaitlistInput,
    ) -> BackendResult<Written<WaitlistView>> {
        let WriteContext { cx, caller, request } = write;
        self.check_open()?;
        let WaitlistInput { quantity, max_price, person, mailbox } = input;
        let _permit = self.acquire_sold_out_permit(event, self.times(self.event_group(event)))?;
        let position = match person {
            Some(person) => self.waitlist_position(cx, event, person).await?,
            None => None,
        };
        let user = caller.user;
        let bounds = self.hold_bounds(cx, caller, event).await?;
        let join = QueueCommand::JoinWaitlist {
            request,
            event,
            user,
            position,
            quantity,
            max_price,
            bounds,
            person: person.or(mailbox),
            mailbox,
        };
        let applied = self.queue_write(cx, None, join).await?;
        let now = self.times(self.event_group(event));

        // When a retry arrives, the buyer may have left the list.
        let gone = WaitlistView { quantity, max_price, position: None, offer: None };
        let view = self
            .read_after_write(cx, event, &applied, |sale| {
                Some(sale.waitlist_entry(user, now).unwrap_or_else(|| gone.clone()))
            })
            .await?;
        Ok(applied.written(view))
    }

    async fn leave_waitlist(
        &self,
        write: WriteContext,
        event: EventId,
        user: UserId,
    ) -> BackendResult<Written<()>> {
        let WriteContext { cx, caller, request } = write;
        let staff = (caller.user != user).then_some(caller);
        let applied = self
            .queue_write(cx, staff, QueueCommand::LeaveWaitlist { request, event, user })
            .await?;
        Ok(applied.written(()))
    }

    async fn waitlist_entry(
        &self,
        cx: Context,
        caller: Caller,
        event: EventId,
    ) -> BackendResult<Read<WaitlistView>> {
        let own =
            |ledger: &SeatLedger| ledger.event(event)?.waitlist_entry(caller.user, ledger.now());
        let found = self.find(cx, self.seats(event)?, own).await?;
        found
            .filter(|found| can_get_seats(&found.value, self.is_over(event)))
            .ok_or(Failure::NotFound("waiting list entry"))
    }

    async fn waitlists(
        &self,
        cx: Context,
        caller: Caller,
    ) -> BackendResult<Vec<(EventId, WaitlistView)>> {
        let asked = try_join_all(
            self.counts.event_groups().map(|group| self.ask(cx, group).waitlists(caller.user)),
        )
        .await?;
        let entries = asked
            .into_iter()
            .flat_map(|read| read.value)
            .filter(|entry| can_get_seats(&entry.view, entry.is_sale_over));
        Ok(entries.map(|entry| (entry.event, entry.view)).collect())
    }
}

/// Whether an entry can still lead to seats. After the sale, only an open offer can.
fn can_get_seats(entry: &WaitlistView, is_over: bool) -> bool {
    entry.offer.is_some() || !is_over
}
