//! Sales at the box office. Staff hold the seats, and one entry sells them to a new guest, or to
//! the subscriber who renews them. The payment provider is not involved.

use boxoffice_api::backend::{
    BackendResult, BoxOffice, Caller, Context, HoldInput, InPersonSale, LinkedReservation, Page,
    Payment, People, Person, Read, Renewals, ReservationFilter, ReservationView, WriteContext,
    Written,
};
use boxoffice_ledger::command::{HoldBounds, PaymentCommand, ReservationAction, Role, SeatCommand};
use boxoffice_ledger::ids::{EventId, HoldId, OrderId, Request, Slot, UserId};
use boxoffice_ledger::model::orders::{InPerson, Tender};
use boxoffice_ledger::outcome::{HoldInfo, SeatOutcome};
use boxoffice_ledger::seats::{Reservation, SeatLedger};
use boxoffice_ledger::time::Timestamp;
use boxoffice_macros::async_trait;
use boxoffice_search::NameQuery;

use super::hold::hold_of;
use crate::new_id;
use crate::service::Service;
use crate::service::base::input::{check_same_slot, invalid};
use crate::service::base::writes::audited;
use crate::service::views::reservation_links::prices_until;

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

    /// The account whose renewal a hold sells, unless it is closed, or the seller has entered
    /// another person. An address decides that, or without one the name. A guest who has joined an
    /// account renews as that account.
    async fn subscriber(
        &self,
        cx: Context,
        event: EventId,
        hold: HoldId,
        entered: &Person,
    ) -> BackendResult<Option<UserId>> {
        let user = self.seats(event)?.read().event(event).and_then(|sale| sale.subscriber_of(hold));
        let Some(user) = user else { return Ok(None) };
        let Some(account) = self.account_now(cx, user).await? else { return Ok(None) };
        let owner = match account.joined_account() {
            Some(owner) => self.account_now(cx, owner).await?,
            None => None,
        };
        let is_same = [&account].into_iter().chain(&owner).any(|known| {
            if entered.email.is_empty() {
                entered.name.is_empty() || entered.name == known.name
            } else {
                *entered.email == *known.email
            }
        });
        let buyer = owner.unwrap_or(account);
        Ok((is_same && buyer.erasure.is_none() && !buyer.is_suspended).then_some(buyer.id))
    }

    /// Creates a guest. A retry of the request gets the same one.
    async fn guest_at_counter(
        &self,
        cx: Context,
        request: Request,
        Person { name, email }: Person,
    ) -> BackendResult<UserId> {
        let seed = new_id::request(b"buyer", request.id.0, &request.fingerprint.to_le_bytes()).id.0;
        let slot = if email.is_empty() {
            self.slot_in_own_shard(seed as u16)
        } else {
            new_id::slot_of_email(&email)
        };
        let buyer = UserId(new_id::in_slot(seed, slot));
        self.guest_write(cx, buyer, self.new_guest(buyer, email, name, None, None)).await?;
        Ok(buyer)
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
        let InPersonSale { tender, buyer, expect_total } = sale;
        let expect_total = expect_total.filter(|_| tender != Tender::Free);
        self.check_total(write, event, hold, expect_total).await?;
        let buyer = match self.subscriber(cx, event, hold, &buyer).await? {
            Some(subscriber) => subscriber,
            None => self.guest_at_counter(cx, request, buyer).await?,
        };
        let order = OrderId::for_tickets(new_id::now_ms(), event.slot(), new_id::entropy());
        let sale = InPerson { seller: caller.user, tender };
        let command = SeatCommand::Payment(PaymentCommand::SellInPerson {
            request,
            event,
            hold,
            order,
            buyer,
            sale,
            expect_total,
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
        filter: ReservationFilter,
    ) -> BackendResult<Read<Page<ReservationView>>> {
        let Read { value: sale, revision, age_ms } = self.frozen_sale(cx, event).await?;
        let ReservationFilter { text, id, seats, after, limit } = filter;
        // A search needs the names of all subscribers, and a page only its own.
        let most = if text.is_some() { usize::MAX } else { limit.saturating_add(1) };
        let fits = move |one: &&Reservation| {
            Some(one.id) > after
                && id.is_none_or(|id| one.id == id || one.hold == Some(id))
                && seats.as_ref().is_none_or(|seats| one.seats().any(|seat| seats.contains(&seat)))
        };
        let kept = sale.clone();
        let select = move || Vec::from_iter(kept.reservations().filter(fits).take(most).cloned());
        let found = self.scan_sale(cx, select).await?;

        let people =
            self.find_people(cx, found.iter().filter_map(|one| one.buyer).collect()).await?;
        let mut value =
            self.scan_sale(cx, move || page_of(found, &people, text.as_deref(), limit)).await?;
        let known = self.reserved_event(cx, event).await?;
        for ReservationView { reservation, link, is_held_online, .. } in &mut value.items {
            *link = self.reservation_link(event, reservation.id);
            *reservation = reservation.as_shown(&known);
            *is_held_online = sale.is_held_by_link(reservation);
        }
        Ok(Read { value, revision, age_ms })
    }

    async fn linked_reservation(
        &self,
        cx: Context,
        event: EventId,
        token: &str,
    ) -> BackendResult<Read<LinkedReservation>> {
        let id = self.reservation_of_link(event, token)?;
        let known = self.reserved_event(cx, event).await?;
        let sale = self.frozen_sale(cx, event).await?;
        let reservation = self.check_link(&known, &sale, id)?;
        let deadline = reservation.payable_until(&known);
        let price_ends = reservation.places.iter().filter_map(|&place| {
            let policy = sale.value.price_view(sale.value.level_of(place))?.policy;
            Some(prices_until(&policy, self.clock(), deadline).first()?.1)
        });
        let prices_until = price_ends.min().filter(|end| *end < deadline);
        Ok(sale.map(|_| LinkedReservation { reservation, prices_until }))
    }

    async fn preview_renewals(
        &self,
        cx: Context,
        caller: Caller,
        event: EventId,
        from: EventId,
    ) -> BackendResult<Read<Renewals>> {
        Ok(self.plan_renewals(cx, caller, event, from).await?.map(|plan| plan.result))
    }

    async fn renew(
        &self,
        write: WriteContext,
        event: EventId,
        from: EventId,
        expires_at: Timestamp,
    ) -> BackendResult<Written<Renewals>> {
        self.renew_subscriptions(write, event, from, expires_at).await
    }

    async fn change_reservation(
        &self,
        write: WriteContext,
        event: EventId,
        id: HoldId,
        action: ReservationAction,
    ) -> BackendResult<Written<()>> {
        let known = self.event_for(write.cx, write.caller, Role::Seller, event).await?;
        let expires_at = match action {
            ReservationAction::Create { expires_at, .. } => expires_at,
            ReservationAction::Extend { expires_at } => Some(expires_at),
            ReservationAction::Release { .. } => None,
        };
        // A bundle's group knows its end, and checks that itself.
        if known.bundle().is_none() && expires_at > Some(known.reservations_end()) {
            let refusal =
                invalid("/expires_at", "after_event", "must not be after the doors close");
            self.refuse_if_new(write.cx, self.event_group(event), write.request, refusal).await?;
        }
        self.staff_write(
            write,
            event,
            SeatCommand::Reservation { request: write.request, event, id, action },
        )
        .await
    }
}

/// The first reservations that match a text.
fn page_of(
    reservations: Vec<Reservation>,
    people: &People,
    text: Option<&str>,
    limit: usize,
) -> Page<ReservationView> {
    let query = text.map(NameQuery::new);
    let views = reservations.into_iter().map(|reservation| {
        let subscriber = reservation.buyer.and_then(|buyer| people.get(&buyer)).cloned();
        let caller = || Person { name: reservation.name.clone(), email: String::new() };
        ReservationView {
            person: subscriber.unwrap_or_else(caller),
            reservation,
            link: String::new(),
            is_held_online: false,
        }
    });
    let mut matching = views.filter(|ReservationView { reservation, person, .. }| {
        query
            .as_ref()
            .is_none_or(|query| query.matches(&[&person.name, &person.email, &reservation.note]))
    });
    let items: Vec<_> = matching.by_ref().take(limit).collect();
    let next = matching.next().and(items.last()).map(|last| last.reservation.id.to_string());
    Page { items, next }
}
