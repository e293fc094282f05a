//! A client of the series, with one request at a time.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use boxoffice_api::backend::{
    Backend, BackendResult, Caller, Failure, Freshness, HoldInput, Payment, RefundInput,
    SeatChangeInput, WriteContext,
};
use boxoffice_ledger::command::Role;
use boxoffice_ledger::ids::{EventId, HoldId, OrderId, Slot, TicketId, UserId};
use boxoffice_ledger::model::bundles::Places;
use boxoffice_ledger::model::plan::SeatIndex;
use tokio::time::sleep;

use super::{Purchase, SEATS, Series, bundle};
use crate::sim::client::{any_replica, context, fresh_request, hold_input, is_final};
use crate::sim::clock::BEGIN_US;
use crate::sim::rng::Rng;
use crate::sim::stage::coordinator;

/// What staff refund without a ticket, in cents.
const GOODWILL: u64 = 30;

pub struct Fan {
    series: Arc<Series>,
    rng: Rng,
    caller: Caller,
    /// Those that the fan has neither returned nor exchanged.
    orders: Vec<OrderId>,
}

/// An acknowledged hold.
struct Tab {
    event: EventId,
    hold: HoldId,
    seats: Vec<SeatIndex>,
}

impl Fan {
    pub fn new(series: Arc<Series>, number: u64) -> Self {
        let rng = Rng::new(series.world.options.seed, &format!("fan {number}"));
        let user = UserId::new(BEGIN_US / 1000, Slot::new(rng.next() as u16), rng.next().into());
        Self { series, rng, caller: Caller { user, role: Role::Customer }, orders: Vec::new() }
    }

    pub async fn run(mut self, stop: Arc<AtomicBool>) {
        let think_ms = self.series.world.options.think_ms.max(1_000);
        while !stop.load(Ordering::Relaxed) {
            sleep(Duration::from_millis(self.rng.range(1, think_ms))).await;
            if let Some(bundle) = self.series.bundle.filter(|_| self.rng.per_mille(500)) {
                self.buy_bundle(bundle).await;
            }
            match (self.rng.pick(&self.orders), self.rng.below(10)) {
                (None, _) => self.buy().await,
                (Some(order), 0..4) => self.change_seats(order).await,
                (Some(order), 4..8) => self.exchange(order).await,
                (Some(order), 8) => self.refund(order, Some(GOODWILL)).await,
                (Some(order), _) => self.refund(order, None).await,
            }
        }
    }

    /// Tries until a purchase succeeds.
    pub async fn get_tickets(&mut self) {
        while self.orders.is_empty() {
            self.buy().await;
            sleep(Duration::from_millis(10)).await;
        }
    }

    async fn buy(&mut self) {
        let event = self.series.dates[self.rng.below(2) as usize];
        if let Some(tab) = self.hold(event, self.rng.range(1, 2) as usize, &[]).await {
            self.pay(tab).await;
        }
    }

    /// Staff often refund it at once, so that its seat is sold again while a date is behind.
    async fn buy_bundle(&mut self, bundle: EventId) {
        let Some(tab) = self.hold(bundle, 1, &[]).await else { return };
        let Some(order) = self.pay(tab).await else { return };
        self.orders.retain(|own| *own != order);
        let date = self.series.dates[self.rng.below(2) as usize];
        let is_refunded = self.rng.per_mille(700);
        if is_refunded && self.rng.per_mille(500) {
            self.move_subscriber(order, date).await;
        }
        if self.rng.per_mille(400) {
            self.return_date(order, date).await;
        }
        if is_refunded {
            self.refund(order, None).await;
        }
        if self.rng.per_mille(300) {
            self.give_back(bundle).await;
        }
    }

    /// Staff move a bundle's ticket on one date, which may not have issued it yet.
    async fn move_subscriber(&self, order: OrderId, date: EventId) {
        let order = OrderId::of_date(order, date);
        let seats = self.choose(date, 1);
        let invoked_us = self.now_us();
        let moved = self.settle(coordinator(), date.slot(), |backend, write| {
            let tickets = vec![TicketId::of_order(order, 0)];
            let input =
                SeatChangeInput { tickets, seats: seats.clone(), areas: Vec::new(), block: false };
            async move { backend.change_seats(write, order, input).await.map(drop) }
        });
        if moved.await.is_some() {
            self.series.check_exclusive(date, &seats, invoked_us);
        }
    }

    async fn return_date(&self, order: OrderId, date: EventId) {
        let returned = self.settle(coordinator(), order.slot(), move |backend, write| async move {
            let input = RefundInput { dates: Some(vec![date]), ..RefundInput::default() };
            backend.refund(write, order, input).await.map(|written| written.value.id.0)
        });
        let returned = returned.await;
        self.update(order, |purchase| purchase.refunds.extend(returned));
    }

    async fn give_back(&self, bundle: EventId) {
        let seat = self.rng.range(bundle::SEATS_KEPT.into(), u64::from(bundle::SEATS) - 1) as u32;
        self.settle(coordinator(), bundle.slot(), move |backend, write| async move {
            let places = Places { seats: vec![SeatIndex(seat)], areas: Vec::new() };
            backend.give_back(write, bundle, places).await.map(drop)
        })
        .await;
    }

    async fn change_seats(&self, order: OrderId) {
        let before = self.update(order, |purchase| purchase.seated_us = None);
        let seats = self.choose(before.event, before.tickets.len());
        let invoked_us = self.now_us();
        let changed = self.settle(self.caller, order.slot(), |backend, write| {
            let tickets = before.tickets.clone();
            let input =
                SeatChangeInput { tickets, seats: seats.clone(), areas: Vec::new(), block: false };
            async move { backend.change_seats(write, order, input).await.map(drop) }
        });
        if changed.await.is_some() {
            self.series.check_exclusive(before.event, &seats, invoked_us);
            self.update(order, |purchase| {
                purchase.seats = seats;
                purchase.seat_changes += 1;
            });
        }
        self.update(order, |purchase| purchase.seated_us = before.seated_us.map(|_| self.now_us()));
    }

    /// Exchanges all tickets of an order, mostly for the other date.
    async fn exchange(&mut self, order: OrderId) {
        let old = self.series.purchases.lock()[&order].clone();
        let other = self.series.dates[usize::from(old.event == self.series.dates[0])];
        let mut tabs = Vec::new();
        for _ in 0..=u8::from(self.rng.per_mille(300)) {
            let event = if self.rng.per_mille(800) { other } else { old.event };
            tabs.extend(self.hold(event, old.tickets.len(), &old.tickets).await);
        }
        for tab in tabs {
            self.update(order, |purchase| purchase.seated_us = None);
            if self.pay(tab).await.is_some() {
                self.orders.retain(|own| *own != order);
            }
        }
        if self.rng.per_mille(150) {
            self.refund(order, None).await;
        }
    }

    /// Staff refund an amount in cents. Without one, the fan returns all tickets.
    async fn refund(&mut self, order: OrderId, amount: Option<u64>) {
        let is_return = amount.is_none();
        if is_return {
            self.update(order, |purchase| purchase.seated_us = None);
        }
        let is_bundle = Some(self.series.purchases.lock()[&order].event) == self.series.bundle;
        let caller = if is_return && !is_bundle { self.caller } else { coordinator() };
        let refunded = self
            .settle(caller, order.slot(), move |backend, write| async move {
                let input = RefundInput { amount, ..RefundInput::default() };
                backend.refund(write, order, input).await.map(|written| written.value.id.0)
            })
            .await;
        self.update(order, |purchase| purchase.refunds.extend(refunded));
        if is_return && refunded.is_some() {
            self.orders.retain(|own| *own != order);
        }
    }

    async fn hold(&self, event: EventId, count: usize, replaces: &[TicketId]) -> Option<Tab> {
        let seats = self.choose(event, count);
        let invoked_us = self.now_us();
        let held = self.settle(self.caller, event.slot(), |backend, write| {
            let input =
                HoldInput { replaces: replaces.to_vec(), ..hold_input(seats.clone(), None) };
            async move { backend.hold(write, event, input).await }
        });
        let hold = held.await?.value.hold;
        self.series.check_exclusive(event, &seats, invoked_us);
        Some(Tab { event, hold, seats })
    }

    /// Releases the hold if its payment fails.
    async fn pay(&mut self, Tab { event, hold, seats }: Tab) -> Option<OrderId> {
        let paid = self
            .settle(self.caller, event.slot(), move |backend, write| async move {
                match backend.pay(write, event, hold, "card".to_owned(), None).await?.value {
                    Payment::Confirmed(confirmation) => Ok(confirmation.order),
                    Payment::Pending(_) => Err(Failure::Unknown),
                }
            })
            .await;
        let Some(order) = paid else {
            self.settle(self.caller, event.slot(), move |backend, write| async move {
                backend.release_hold(write, event, hold).await
            })
            .await;
            return None;
        };

        let ordinals = 0..seats.len() as u16;
        let purchase = Purchase {
            event,
            tickets: ordinals.map(|ordinal| TicketId::of_order(order, ordinal)).collect(),
            seats,
            seat_changes: 0,
            refunds: BTreeSet::new(),
            seated_us: Some(self.now_us()),
        };
        self.series.purchases.lock().insert(order, purchase);
        self.orders.push(order);
        Some(order)
    }

    /// Repeats a write with one key at any replica, until it succeeds or is refused (`None`).
    async fn settle<T, F>(
        &self,
        caller: Caller,
        slot: Slot,
        call: impl Fn(Arc<dyn Backend>, WriteContext) -> F,
    ) -> Option<T>
    where
        T: Send + 'static,
        F: Future<Output = BackendResult<T>> + Send + 'static,
    {
        let world = &self.series.world;
        let request = fresh_request(&self.rng);
        loop {
            if let Some(node) = any_replica(world, &self.rng, slot) {
                let cx = context(&self.rng, Freshness::Local);
                let write = WriteContext { cx, caller, request };
                let response = world.ask(node, |backend| call(backend, write)).await;
                // Any response may be lost.
                match response.filter(|_| !self.rng.per_mille(100)) {
                    Some(Ok(done)) => return Some(done),
                    // The read may be stale: see `World::read`.
                    Some(Err(Failure::NotFound(_))) if world.has_reverted_node() => {}
                    Some(Err(failure)) => {
                        world.trace.log(|| format!("a fan got {failure:?}"));
                        if is_final(&failure.first()) {
                            return None;
                        }
                    }
                    None => {}
                }
            }
            sleep(Duration::from_millis(self.rng.range(50, 600))).await;
        }
    }

    /// Adjacent seats, which may be taken.
    fn choose(&self, event: EventId, count: usize) -> Vec<SeatIndex> {
        let seats = if Some(event) == self.series.bundle { bundle::SEATS } else { SEATS };
        let first = self.rng.range(0, u64::from(seats) - count as u64) as u32;
        (first..).take(count).map(SeatIndex).collect()
    }

    /// Changes the record of an order, and returns it as it was before.
    fn update(&self, order: OrderId, change: impl FnOnce(&mut Purchase)) -> Purchase {
        let mut purchases = self.series.purchases.lock();
        let purchase = purchases.get_mut(&order).expect("the fan has bought it");
        let before = purchase.clone();
        change(purchase);
        before
    }

    fn now_us(&self) -> u64 {
        self.series.world.trace.now_us()
    }
}
