//! Turns a list of subscribers into renewals. A seat is reserved once, whoever is listed for it, so
//! a repeated list only adds new seats, and extends what is open.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use boxoffice_api::backend::{BackendResult, Failure, ListedRenewals, Read, WriteContext};
use boxoffice_api::lists::message::{Message, Reason};
use boxoffice_api::lists::subscribers::ListedPlace;
use boxoffice_ledger::ids::{EventId, HoldId, TicketId, UserId};
use boxoffice_ledger::model::bundles::Renewal;
use boxoffice_ledger::model::orders::{Receipt, TicketPlace};
use boxoffice_ledger::seats::{EventSale, RenewalObstacle};
use boxoffice_ledger::time::Timestamp;

use crate::service::Service;
use crate::service::booking::renewals::{FreePlaces, price_range};

/// What a list must send, and its result if no place is taken meanwhile.
struct ListPlan {
    /// Their buyers are keys of guests.
    new: Vec<Renewal>,
    /// The reservations of earlier lists that are still open.
    open: BTreeSet<HoldId>,
    result: ListedRenewals,
}

impl Service {
    pub(super) async fn renew_from_list(
        &self,
        write: WriteContext,
        event: EventId,
        places: Vec<ListedPlace>,
        expires_at: Option<Timestamp>,
    ) -> BackendResult<Read<ListedRenewals>> {
        let bundle = self.event_to_manage(write.cx, write.caller, event).await?;
        bundle.bundle().ok_or(Failure::NotFound("bundle"))?;
        let with_key = |one: ListedPlace| (self.subscriber_key(event, &one.buyer), one);
        let list = Arc::new(Vec::from_iter(places.into_iter().map(with_key)));
        let plan_now = async || {
            let cx = write.renewed().cx;
            let sale = self.frozen_sale(cx, event).await?;
            let renewable = sale.value.check_renewable(self.clock());
            renewable.map_err(|refusal| Failure::Rejected(refusal, sale.revision))?;
            let list = Arc::clone(&list);
            self.scan_sale(cx, move || sale.map(|sale| plan(&sale, &list))).await
        };
        let before = plan_now().await?;
        let Some(expires_at) = expires_at else { return Ok(before.map(|plan| plan.result)) };

        let ListPlan { mut new, open, result } = before.value;
        let waiting = BTreeSet::from_iter(new.iter().map(|renewal| renewal.buyer));
        let rows = list.iter().rev().filter(|(key, _)| waiting.contains(key));
        let buyers = rows.map(|(key, one)| (*key, &one.buyer)).collect();
        let guests = self.open_guests(write.cx, buyers).await?;
        new.iter_mut().for_each(|renewal| renewal.buyer = guests[&renewal.buyer]);
        new.sort_by_key(|renewal| renewal.buyer);
        self.send_renewals(write, event, &new, open, expires_at).await?;

        // A place of the plan may have been taken meanwhile.
        let ListedRenewals { recipients, prices, .. } = result;
        Ok(plan_now().await?.map(|after| ListedRenewals { recipients, prices, ..after.result }))
    }
}

/// `list` has the key of each row's guest.
fn plan(sale: &EventSale, list: &[(UserId, ListedPlace)]) -> ListPlan {
    let renewed = sale.reservations().filter(|one| one.buyer.is_some());
    let of_seats = renewed.flat_map(|one| one.seats().map(move |seat| (seat, one.id)));
    let of_seats = BTreeMap::from_iter(of_seats);
    let mut free = FreePlaces::of(sale);
    let mut counts = BTreeMap::<(UserId, TicketPlace), u32>::new();
    let (mut new, mut skipped) = (Vec::new(), Vec::new());
    let (mut open, mut mailed) = (BTreeSet::new(), BTreeSet::new());
    let mut without_address = BTreeMap::new();

    for &(buyer, ListedPlace { line, place, ref label, buyer: ref person }) in list {
        let mut skip = |reason| skipped.push(Message::new(reason).at(line).value(label));
        let nth = counts.entry((buyer, place)).and_modify(|nth| *nth += 1).or_default();
        let ticket = TicketId::of_listed(place, buyer, *nth);
        let own = HoldId::of_subscriber(buyer, sale.id());
        let is_open = sale.reservation(own).is_some();
        let has_address = !person.email.is_empty();
        if sale.has_renewed(ticket) {
            let reservation = match place {
                TicketPlace::Seat(seat) => of_seats.get(&seat).copied(),
                TicketPlace::Area(_) => is_open.then_some(own),
            };
            open.extend(reservation);
            if reservation != Some(own) {
                reservation.inspect(|_| skip(Reason::RenewedForOther));
                continue;
            }
        } else if let Err(obstacle) = sale.check_free(place).and_then(|()| free.take(place)) {
            skip(match obstacle {
                RenewalObstacle::NotInPlan => Reason::NotInPlan,
                RenewalObstacle::NotInBundle => Reason::NotInBundle,
                RenewalObstacle::Taken | RenewalObstacle::BuyerErased => Reason::RenewalTaken,
            });
            continue;
        } else {
            let (receipt, is_listed) = (Receipt::default(), Some(true));
            new.push(Renewal { ticket, buyer, receipt, place, has_address, is_listed });
            open.extend(is_open.then_some(own));
            mailed.extend((has_address && !is_open).then_some(own));
        }
        if !has_address {
            without_address.entry(buyer).or_insert_with(|| (line, person.name.clone()));
        }
    }

    let still_reserved = open.iter().filter_map(|&id| Some(sale.reservation(id)?.places.len()));
    let mut without_address = Vec::from_iter(without_address.into_values());
    without_address.sort_unstable();
    let result = ListedRenewals {
        reserved: still_reserved.sum::<usize>() + new.len(),
        recipients: mailed.len(),
        prices: price_range(sale, &new),
        skipped,
        without_address,
    };
    ListPlan { new, open, result }
}
