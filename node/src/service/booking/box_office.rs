//! Sales at the box office. Staff hold the seats, and one entry sells them to a new guest. The
//! payment provider is not involved.

use boxoffice_api::backend::{
    BackendResult, BoxOffice, Context, HoldInput, InPersonSale, Payment, Person, Read,
    WriteContext, Written,
};
use boxoffice_ledger::command::{HoldBounds, PaymentCommand, ReservationAction, Role, SeatCommand};
use boxoffice_ledger::ids::{EventId, HoldId, OrderId, Slot, UserId};
use boxoffice_ledger::model::orders::InPerson;
use boxoffice_ledger::outcome::{HoldInfo, SeatOutcome};
use boxoffice_ledger::seats::{Reservation, SeatLedger};
use boxoffice_macros::async_trait;
use boxoffice_search::NameQuery;

use super::hold::hold_of;
use crate::new_id;
use crate::service::Service;
use crate::service::base::input::check_same_slot;
use crate::service::base::writes::audited;

impl Service {
    /// The hold is neither shed nor bound to a sale round: someone is standing at the counter.
    pub(super) async fn hold_in_person(
        &self,
        write: WriteContext,
        event: EventId,
        input: HoldInput,
    ) -> BackendResult<Written<HoldInfo>> {
        let WriteContext { cx, caller, request } = write;
        let doors_close = self.event_for(cx, caller, Role::Seller, event).await?.doors().close;
        let bounds = HoldBounds {
            sales_end: Some(doors_close),
            is_in_person: true,
            reservation: input.reservation,
            ..HoldBounds::default()
        };
        let hold = HoldId::new(new_id::now_ms(), event.slot(), new_id::entropy());
        let HoldInput { choice, expect_total, promo, .. } = input;
        let command = SeatCommand::Hold {
            request,
            event,
            hold,
            user: caller.user,
            choice,
            expect_total,
            promo,
            bounds,
            replaces: None,
        };
        hold_of(self.write::<SeatLedger>(cx, self.event_group(event), &command).await?)
    }

    /// The next slot whose accounts this node has, if there is one, so that an anonymous sale needs
    /// no other shard.
    fn slot_in_own_shard(&self, from: u16) -> Slot {
        let mut slots = (0..4096).map(|step| Slot::new(from.wrapping_add(step)));
        slots.find(|slot| self.has_group(self.user_slot_group(*slot))).unwrap_or(Slot::new(from))
    }
}

#[async_trait]
impl BoxOffice for Service {
    /// If the sale fails after the guest was created, the guest is forgotten like any other who
    /// bought nothing.
    async fn sell_in_person(
        &self,
        write: WriteContext,
        event: EventId,
        hold: HoldId,
        sale: InPersonSale,
    ) -> BackendResult<Written<Payment>> {
        let WriteContext { cx, caller, request } = write;
        check_same_slot(event, hold)?;
        self.check_open()?;
        self.event_for(cx, caller, Role::Seller, event).await?;
        self.own_hold(cx, caller, event, hold).await?;

        // Booking needs no such proof, but this issues tickets without a payment.
        self.check_access_remains(cx).await?;
        let InPersonSale { tender, buyer: Person { name, email } } = sale;
        let seed = new_id::request(b"buyer", request.id.0, &request.fingerprint.to_le_bytes()).id.0;
        let slot = if email.is_empty() {
            self.slot_in_own_shard(seed as u16)
        } else {
            new_id::slot_of_email(&email)
        };
        let buyer = UserId(new_id::in_slot(seed, slot));
        self.guest_write(cx, buyer, self.new_guest(buyer, email, name, None, None)).await?;
        let order = OrderId::for_tickets(new_id::now_ms(), event.slot(), new_id::entropy());
        let sale = InPerson { seller: caller.user, tender };
        let command = SeatCommand::Payment(PaymentCommand::SellInPerson {
            request,
            event,
            hold,
            order,
            buyer,
            sale,
        });
        let applied = self
            .write::<SeatLedger>(
                cx,
                self.event_group(event),
                &SeatCommand::Audited(audited(cx, caller, command)),
            )
            .await?;
        match &applied.outcome {
            SeatOutcome::Confirmed(confirmation) => {
                Ok(applied.written(Payment::Confirmed(confirmation.clone())))
            }
            _ => Err(applied.failure()),
        }
    }

    async fn reservations(
        &self,
        cx: Context,
        event: EventId,
        text: Option<String>,
    ) -> BackendResult<Read<Vec<Reservation>>> {
        let Read { value: sale, revision, age_ms } = self.frozen_sale(cx, event).await?;
        let query = text.as_deref().map(NameQuery::new);
        let fits = move |one: &&Reservation| {
            query
                .as_ref()
                .is_none_or(|query| query.matches(&[one.name.as_str(), one.note.as_str()]))
        };
        let value = self
            .scan_sale(cx, move || sale.reservations().filter(fits).cloned().collect::<Vec<_>>())
            .await?;
        Ok(Read { value, revision, age_ms })
    }

    async fn change_reservation(
        &self,
        write: WriteContext,
        event: EventId,
        id: HoldId,
        action: ReservationAction,
    ) -> BackendResult<Written<()>> {
        self.event_for(write.cx, write.caller, Role::Seller, event).await?;
        self.staff_write(
            write,
            event,
            SeatCommand::Reservation { request: write.request, event, id, action },
        )
        .await
    }
}
