//! The fake's waiting list: two people wait before the caller, who is offered the seats that they
//! hold.

use boxoffice_ledger::seats::WaitlistView;
use boxoffice_macros::async_trait;

use super::*;

impl Fake {
    fn waiting(&self, caller: Caller) -> WaitlistView {
        let offer = self.inner.lock().holds.values().find(|hold| hold.user == caller.user).cloned();
        WaitlistView { quantity: 2, max_price: None, position: offer.is_none().then_some(3), offer }
    }
}

#[async_trait]
impl Waitlists for Fake {
    async fn join_waitlist(
        &self,
        write: WriteContext,
        event: EventId,
        input: WaitlistInput,
    ) -> BackendResult<Written<WaitlistView>> {
        let WriteContext { caller, .. } = write;
        let WaitlistInput { quantity, max_price, person, .. } = input;
        self.enter(&format!("join_waitlist {quantity} {max_price:?} {}", person.is_some()))?;
        self.known(event)?;
        self.written(WaitlistView { quantity, max_price, ..self.waiting(caller) })
    }

    async fn leave_waitlist(
        &self,
        _: WriteContext,
        event: EventId,
        _: UserId,
    ) -> BackendResult<Written<()>> {
        self.enter("leave_waitlist")?;
        self.known(event)?;
        self.written(())
    }

    async fn waitlist_entry(
        &self,
        cx: Context,
        caller: Caller,
        event: EventId,
    ) -> BackendResult<Read<WaitlistView>> {
        self.enter("waitlist_entry")?;
        self.known(event)?;
        self.read(cx, self.waiting(caller))
    }

    async fn waitlists(
        &self,
        _: Context,
        caller: Caller,
    ) -> BackendResult<Vec<(EventId, WaitlistView)>> {
        self.enter("waitlists")?;
        Ok(vec![(event_id(), self.waiting(caller))])
    }
}
