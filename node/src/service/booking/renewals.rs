//! Reserves the seats of an earlier bundle for its buyers. That takes several entries, and each can
//! be repeated, so a second request continues an interrupted one.

use std::collections::{BTreeMap, BTreeSet};

use boxoffice_api::backend::{
    BackendResult, Caller, Context, Failure, People, Read, Renewals, SkippedRenewal, WriteContext,
    Written,
};
use boxoffice_ledger::command::{BundleAction, EventStatus, SeatCommand};
use boxoffice_ledger::ids::{EventId, HoldId, TicketId};
use boxoffice_ledger::limits::RENEWALS_MAX;
use boxoffice_ledger::model::bundles::{Renewal, Subscription};
use boxoffice_ledger::model::orders::{TicketPlace, order_of};
use boxoffice_ledger::model::plan::SeatIndex;
use boxoffice_ledger::money::Money;
use boxoffice_ledger::seats::{EventSale, RenewalObstacle, moved_subscriptions};
use boxoffice_ledger::time::Timestamp;

use crate::service::Service;
use crate::service::base::context::linearizable;
use crate::service::base::input::invalid;
use crate::service::base::users::people_of;

/// What a request for renewals must send, and its result if no place is taken meanwhile.
pub(super) struct RenewalPlan {
    old: Season,
    /// Those of one order are next to each other.
    new: Vec<Renewal>,
    /// The reservations of earlier requests that are still open.
    open: BTreeSet<HoldId>,
    pub result: Renewals,
}

/// The tickets of the earlier bundle.
struct Season {
    bought: Vec<Subscription>,
    /// The present places of the subscribers who were moved.
    moved: BTreeMap<TicketId, Subscription>,
}

impl Service {
    async fn read_season(&self, cx: Context, bundle: EventId) -> BackendResult<Season> {
        let bought = self.ask_event(cx, bundle).subscriptions(bundle, None).await?.value;
        let mut dates = Vec::new();
        for date in self.view_of_sale(bundle)?.dates {
            let id = date.event.id;
            if date.event.status != EventStatus::Cancelled {
                dates.push(self.ask_event(cx, id).subscriptions(id, Some(bundle)).await?.value);
            }
        }
        self.scan_sale(cx, move || Season { moved: moved_subscriptions(&bought, &dates), bought })
            .await
    }

    pub(super) async fn plan_renewals(
        &self,
        cx: Context,
        caller: Caller,
        event: EventId,
        from: EventId,
    ) -> BackendResult<Read<RenewalPlan>> {
        let cx = linearizable(cx);
        let bundle = self.event_to_manage(cx, caller, event).await?;
        bundle.bundle().ok_or(Failure::NotFound("bundle"))?;
        if self.bundle_terms(from).is_none() || from == event {
            return Err(invalid("/from", "invalid", "must be the id of another bundle"));
        }
        let sale = self.frozen_sale(cx, event).await?;
        let renewable = sale.value.check_renewable(self.clock());
        renewable.map_err(|refusal| Failure::Rejected(refusal, sale.revision))?;

        let old = self.read_season(cx, from).await?;
        // A buyer who seemed to have no address would never get the link.
        let buyers = old.bought.iter().map(|one| one.buyer).collect();
        let people = people_of(self.present_contacts(linearizable(cx), buyers).await?);
        self.scan_sale(cx, move || sale.map(|sale| plan(&sale, old, people))).await
    }

    pub(super) async fn renew_subscriptions(
        &self,
        write: WriteContext,
        event: EventId,
        from: EventId,
        expires_at: Timestamp,
    ) -> BackendResult<Written<Renewals>> {
        let RenewalPlan { old, new, open, result } =
            self.plan_renewals(write.cx, write.caller, event, from).await?.value;
        let written = self.send_renewals(write, event, &new, open, expires_at).await?;

        // A place of the plan may have been taken meanwhile.
        let sale = self.frozen_sale(linearizable(write.renewed().cx), event).await?.value;
        let mut after = plan(&sale, old, result.people).result;
        let is_done = |one: &SkippedRenewal| sale.has_renewed(one.subscription.ticket);
        after
            .skipped
            .extend(result.skipped.into_iter().filter(|one| one.instead.is_some() && is_done(one)));
        let value = Renewals { recipients: result.recipients, prices: result.prices, ..after };
        Ok(Written { value, revision: written.revision, replayed: false })
    }

    /// Extends the `open` reservations, and makes new ones. The renewals of one reservation must be
    /// next to each other.
    pub(super) async fn send_renewals(
        &self,
        write: WriteContext,
        event: EventId,
        new: &[Renewal],
        open: BTreeSet<HoldId>,
        expires_at: Timestamp,
    ) -> BackendResult<Written<()>> {
        let send = |renewals, extended| {
            let action = BundleAction::Renew { renewals, expires_at, extended };
            self.staff_write(write.renewed(), event, SeatCommand::Bundle { event, action })
        };
        let open = Vec::from_iter(open);
        let mut extensions = open.chunks(RENEWALS_MAX);
        // Even an empty command is sent, so that the caller learns of a wrong expiry.
        let mut written = send(Vec::new(), extensions.next().unwrap_or_default().to_vec()).await?;
        for extended in extensions {
            written = send(Vec::new(), extended.to_vec()).await?;
        }
        for renewals in batches(new, event) {
            written = send(renewals, Vec::new()).await?;
        }
        Ok(written)
    }
}

/// The free places of a bundle that a plan has not given away yet.
pub(super) struct FreePlaces {
    in_areas: Vec<u32>,
    taken: BTreeSet<SeatIndex>,
}

impl FreePlaces {
    pub fn of(sale: &EventSale) -> Self {
        let in_areas = sale.area_counts().iter().map(|area| area.available).collect();
        Self { in_areas, taken: BTreeSet::new() }
    }

    /// The place must be free in the sale.
    pub fn take(&mut self, place: TicketPlace) -> Result<(), RenewalObstacle> {
        let is_left = match place {
            TicketPlace::Area(area) => {
                let free = &mut self.in_areas[usize::from(area.0)];
                free.checked_sub(1).map(|left| *free = left).is_some()
            }
            TicketPlace::Seat(seat) => self.taken.insert(seat),
        };
        is_left.then_some(()).ok_or(RenewalObstacle::Taken)
    }
}

/// The lowest and the highest price of these places.
pub(super) fn price_range(sale: &EventSale, new: &[Renewal]) -> Option<(Money, Money)> {
    let money = |amount| Money { amount, currency: sale.terms().currency };
    let prices = new.iter().map(|renewal| sale.price_of(renewal.place));
    prices.clone().min().map(money).zip(prices.max().map(money))
}

/// Finds a place for each ticket that is not renewed yet. A subscriber whose present seat cannot be
/// reserved gets the one that they bought, unless that is another subscriber's now.
fn assign_places(
    sale: &EventSale,
    old: &Season,
    people: &People,
) -> (BTreeMap<TicketId, TicketPlace>, Vec<SkippedRenewal>) {
    let mut free = FreePlaces::of(sale);
    let mut take_place = |one: &Subscription| {
        people.get(&one.buyer).ok_or(RenewalObstacle::BuyerErased)?;
        let place = sale.place_of(one)?;
        free.take(place).map(|()| place)
    };

    let mut places = BTreeMap::new();
    let mut refused = Vec::new();
    for bought in old.bought.iter().filter(|one| !sale.has_renewed(one.ticket)) {
        let present = old.moved.get(&bought.ticket).unwrap_or(bought);
        match take_place(present) {
            Ok(place) => _ = places.insert(bought.ticket, place),
            Err(reason) => refused.push((bought, present, reason)),
        }
    }

    let mut skipped = Vec::new();
    for (bought, present, reason) in refused {
        let place = take_place(bought).ok();
        places.extend(place.map(|place| (bought.ticket, place)));
        let instead = place.map(|_| bought.label.clone());
        skipped.push(SkippedRenewal { subscription: present.clone(), reason, instead });
    }
    (places, skipped)
}

fn plan(sale: &EventSale, old: Season, people: People) -> RenewalPlan {
    let (places, skipped) = assign_places(sale, &old, &people);
    let mut new = Vec::new();
    let mut open = BTreeSet::new();
    let mut mailed = BTreeSet::new();
    let mut without_address = Vec::new();
    for one in &old.bought {
        let Subscription { ticket, buyer, receipt, .. } = *one;
        let id = HoldId::of_renewal(ticket, sale.id());
        let is_open = sale.reservation(id).is_some();
        let has_address = people.get(&buyer).is_none_or(|person| !person.email.is_empty());
        open.extend(is_open.then_some(id));
        let mut is_waiting = is_open;
        if let Some(&place) = places.get(&ticket) {
            new.push(Renewal { ticket, buyer, receipt, place, has_address, is_listed: None });
            mailed.extend((has_address && !is_open).then_some(id));
            is_waiting = true;
        }
        without_address.extend((is_waiting && !has_address).then(|| one.clone()));
    }
    without_address.dedup_by_key(|one| order_of(one.ticket).0);

    let still_reserved = open.iter().filter_map(|&id| Some(sale.reservation(id)?.places.len()));
    let result = Renewals {
        reserved: still_reserved.sum::<usize>() + new.len(),
        recipients: mailed.len(),
        prices: price_range(sale, &new),
        skipped,
        without_address,
        people,
    };
    RenewalPlan { old, new, open, result }
}

/// Keeps the places of a reservation in one command, so that its e-mail lists them all.
fn batches(renewals: &[Renewal], bundle: EventId) -> Vec<Vec<Renewal>> {
    let mut batches: Vec<Vec<Renewal>> = Vec::new();
    let orders =
        renewals.chunk_by(|left, right| left.reservation(bundle) == right.reservation(bundle));
    for order in orders.flat_map(|order| order.chunks(RENEWALS_MAX)) {
        match batches.last_mut().filter(|last| last.len() + order.len() <= RENEWALS_MAX) {
            Some(last) => last.extend(order),
            None => batches.push(order.to_vec()),
        }
    }
    batches
}
