//! The records of an event's sale other than orders: holds, seats, and the counters of areas and
//! users.

use alloc::sync::Arc;
use alloc::vec::Vec;
use core::iter::repeat_n;
use core::slice;

use crate::command::SaleTerms;
use crate::ids::{HoldId, OrderId, UserId};
use crate::limits::ORDER_TICKETS_MAX;
use crate::model::orders::{Exchange, TicketPlace, divide, signed};
use crate::model::origin::Origin;
use crate::model::plan::{AreaIndex, SeatIndex};
use crate::model::promos::{AllocationIndex, Applied, Shares};
use crate::model::ticket_types::TicketQuote;
use crate::outcome::HoldInfo;
use crate::states::{HoldEnd, HoldState, SeatState};
use crate::time::{Millis, Now, Steady, Timestamp};
use minicbor::{CborLen, Decode, Decoder, Encode, Encoder};

/// The hard limit of a hold, in TTLs after its creation. No extension goes beyond it, and a payment
/// that fails after it ends the hold.
pub(crate) const TTLS_MAX: u64 = 3;

/// One line of a hold: a seat, or several places of an area, at the price fixed for each.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct Item {
    #[n(0)]
    pub place: TicketPlace,
    /// Always 1 for a seat.
    #[n(1)]
    pub count: u32,
    /// The price of each, in minor units.
    #[n(2)]
    pub price: u64,
}

/// The lines of a hold, ascending, seats before areas. An area has a line for each of its prices.
/// A single line needs no heap memory.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Items {
    One(Item),
    Many(Arc<[Item]>),
}

impl Items {
    pub(crate) fn new(mut items: Vec<Item>) -> Self {
        items.sort_by_key(|item| item.place);
        match items[..] {
            [item] => Self::One(item),
            _ => Self::Many(items.into()),
        }
    }

    pub(crate) fn as_slice(&self) -> &[Item] {
        match self {
            Self::One(item) => slice::from_ref(item),
            Self::Many(items) => items,
        }
    }

    pub(crate) fn seats(&self) -> impl Iterator<Item = SeatIndex> + '_ {
        self.as_slice().iter().filter_map(|item| item.place.seat())
    }

    pub(crate) fn areas(&self) -> impl Iterator<Item = (AreaIndex, u32)> + '_ {
        let places = self.as_slice().chunk_by(|left, right| left.place == right.place);
        places.filter_map(|lines| match lines.first()?.place {
            TicketPlace::Area(area) => Some((area, lines.iter().map(|line| line.count).sum())),
            TicketPlace::Seat(_) => None,
        })
    }

    /// Number of seats and places.
    pub(crate) fn count(&self) -> u32 {
        self.as_slice().iter().fold(0, |sum, item| sum.saturating_add(item.count))
    }

    /// The total price before any discount, in minor units.
    pub(crate) fn total(&self) -> u64 {
        self.as_slice().iter().fold(0, |sum, item| {
            sum.saturating_add(item.price.saturating_mul(u64::from(item.count)))
        })
    }
}

impl<C> Encode<C> for Items {
    fn encode<W: minicbor::encode::Write>(
        &self,
        encoder: &mut Encoder<W>,
        context: &mut C,
    ) -> Result<(), minicbor::encode::Error<W::Error>> {
        self.as_slice().encode(encoder, context)
    }
}

impl<'b, C> Decode<'b, C> for Items {
    fn decode(decoder: &mut Decoder<'b>, context: &mut C) -> Result<Self, minicbor::decode::Error> {
        let items: Vec<Item> = Vec::decode(decoder, context)?;
        let is_sound = |item: &Item| {
            item.count == 1
                || (matches!(item.place, TicketPlace::Area(_)) && item.count <= ORDER_TICKETS_MAX)
        };
        if items.iter().all(is_sound) {
            Ok(Self::new(items))
        } else {
            Err(minicbor::decode::Error::message("a duplicate seat"))
        }
    }
}

impl<C> CborLen<C> for Items {
    fn cbor_len(&self, context: &mut C) -> usize {
        self.as_slice().cbor_len(context)
    }
}

/// A hold. It is kept for a day after it ends, so that its owner can see how it ended. Its times
/// are steady times: correcting a clock neither ends nor extends it.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct Hold {
    #[n(0)]
    pub(crate) id: HoldId,
    #[n(1)]
    pub(crate) user: UserId,
    #[n(2)]
    pub(crate) state: HoldState,
    #[n(3)]
    pub(crate) items: Items,
    #[n(4)]
    pub(crate) created_at: Steady,
    #[n(5)]
    pub(crate) expires_at: Steady,
    /// Time of the last extension; zero = never.
    #[n(6)]
    pub(crate) extended_at: Steady,
    /// Time of its end; zero = it is live.
    #[n(7)]
    pub(crate) ended_at: Steady,
    #[n(8)]
    pub(crate) order: Option<OrderId>,
    #[cbor(n(9), with = "crate::codec::shared", has_nil)]
    pub(crate) promo: Option<Arc<Applied>>,
    /// `None` for staff and trusted addresses.
    #[n(10)]
    pub(crate) origin: Option<Origin>,
    /// Whether the buyer can extend it before a payment starts, because they confirmed their e-mail
    /// address.
    #[n(11)]
    pub(crate) extends_unpaid: bool,
    /// Whether it offers seats to a buyer on the waiting list.
    #[n(12)]
    pub(crate) is_offer: bool,
    #[cbor(n(13), with = "crate::codec::shared", has_nil)]
    pub(crate) extras: Option<Arc<Extras>>,
    /// Set if it ended without a sale, from feature level 3 on.
    #[n(14)]
    pub(crate) end: Option<HoldEnd>,
    /// How often the count of tiers had restarted when it was made; `None` = never.
    #[n(15)]
    pub(crate) tier_restarts: Option<u32>,
}

/// What only some holds have. It is separate so that the others stay small.
#[derive(Clone, Debug, Default, PartialEq, Eq, Encode, Decode, CborLen)]
pub(crate) struct Extras {
    /// One for each ticket, in the order of the hold's lines; empty until types are chosen.
    #[n(0)]
    pub(crate) quotes: Vec<TicketQuote>,
    /// Whether it was made at the box office.
    #[n(1)]
    pub(crate) is_in_person: bool,
    /// When the box office closes. It cannot sell the hold after that.
    #[n(2)]
    pub(crate) sales_end: Option<Timestamp>,
    /// The reservation to which its seats and places return unless they are sold.
    #[n(3)]
    pub(crate) reservation: Option<HoldId>,
    #[cbor(n(4), with = "crate::codec::shared", has_nil)]
    pub(crate) replaces: Option<Arc<Exchange>>,
}

impl Hold {
    /// Whether it still has its seats.
    pub(crate) fn is_live(&self) -> bool {
        matches!(self.state, HoldState::Active | HoldState::Paying)
    }

    /// Whether it was released or expired.
    pub(crate) fn is_lapsed(&self) -> bool {
        matches!(self.state, HoldState::Released | HoldState::Expired)
    }

    /// The discount of its promo code, in minor units.
    pub(crate) fn discount(&self) -> u64 {
        self.promo.as_ref().map_or(0, |applied| applied.discount)
    }

    /// The amount to pay, in minor units.
    pub(crate) fn total(&self) -> u64 {
        self.subtotal().saturating_sub(self.discount()).max(self.carried_worth())
    }

    /// The worth of the tickets that it replaces, in minor units.
    pub(crate) fn carried_worth(&self) -> u64 {
        self.extras.as_ref().and_then(|extras| extras.replaces.as_ref()).map_or(0, |old| old.worth)
    }

    /// Each ticket's share of the carried worth beyond their prices, in minor units; empty if there
    /// is none.
    fn surpluses(&self) -> Vec<u64> {
        let surplus = self.carried_worth().saturating_sub(self.subtotal());
        if surplus == 0 {
            return Vec::new();
        }
        let prices: Vec<i64> = self.quotes().map(|quote| signed(quote.price)).collect();
        divide(signed(surplus), &prices).into_iter().map(i64::unsigned_abs).collect()
    }

    /// Gives its tickets these types and prices.
    pub(crate) fn set_quotes(&mut self, quotes: Vec<TicketQuote>) {
        Arc::make_mut(self.extras.get_or_insert_default()).quotes = quotes;
    }

    /// The price of its tickets before the discount, in minor units.
    pub(crate) fn subtotal(&self) -> u64 {
        self.quotes().fold(0, |sum, quote| sum.saturating_add(quote.price))
    }

    /// Its tickets, in the order of its lines.
    pub(crate) fn quotes(&self) -> impl Iterator<Item = TicketQuote> + '_ {
        let typed = self.extras.as_ref().map_or(&[][..], |extras| &extras.quotes);
        let full = |item: &Item| {
            repeat_n(
                TicketQuote { full_price: item.price, price: item.price, ticket_type: None },
                item.count as usize,
            )
        };
        let untyped = if typed.is_empty() { self.items.as_slice() } else { &[] };
        typed.iter().copied().chain(untyped.iter().flat_map(full))
    }

    /// Its tickets with the prices that are paid for them, if they cost `total` together.
    pub(crate) fn paid_quotes(&self, total: u64) -> impl Iterator<Item = TicketQuote> + '_ {
        let subtotal = self.subtotal();
        let mut surpluses = self.surpluses().into_iter();
        let mut shares = Shares::new(subtotal.saturating_sub(total), subtotal);
        self.quotes().map(move |quote| {
            let surplus = surpluses.next().unwrap_or(0);
            TicketQuote { price: shares.next_amount(quote.price).saturating_add(surplus), ..quote }
        })
    }

    pub(crate) fn is_in_person(&self) -> bool {
        self.extras.as_ref().is_some_and(|extras| extras.is_in_person)
    }

    pub(crate) fn replaces(&self) -> Option<Arc<Exchange>> {
        self.extras.as_ref()?.replaces.clone()
    }

    pub(crate) fn reservation(&self) -> Option<HoldId> {
        self.extras.as_ref()?.reservation
    }

    /// The allocation that its seats and places belong to.
    pub(crate) fn allocation(&self) -> Option<AllocationIndex> {
        self.promo.as_ref().and_then(|applied| applied.allocation)
    }

    /// The latest time to which the hold can be extended. `ttl` is that of the event's holds, which
    /// may have been shortened since.
    pub(crate) fn hard_limit(&self, ttl: Millis) -> Steady {
        // An offer cannot be extended, because others are waiting.
        let longest =
            if self.is_offer { Millis(0) } else { Millis(ttl.0.saturating_mul(TTLS_MAX)) };
        self.created_at.plus(longest).max(self.expires_at)
    }

    /// The hold as its owner sees it at `now`.
    pub(crate) fn info(&self, terms: &SaleTerms, now: Now) -> HoldInfo {
        HoldInfo {
            hold: self.id,
            user: self.user,
            state: self.state,
            seats: self.items.seats().collect(),
            areas: self.items.areas().collect(),
            total: self.total(),
            discount: self.discount(),
            promo: self.promo.as_ref().map(|applied| (*applied.code).into()),
            currency: terms.currency,
            tax: terms.tax.ppm().map(|_| terms.tax),
            expires_at: now.moment(self.expires_at),
            order: self.order,
            end: self.end,
            fee: terms.booking_fee.and_then(|fee| {
                fee.included_in(self.paid_quotes(self.total()).map(|paid| paid.price), terms.tax)
            }),
            replaces: self.replaces(),
            tickets: (!terms.ticket_types.is_empty() || self.replaces().is_some())
                .then(|| self.quotes().collect()),
            type_prices: (!terms.ticket_types.is_empty()).then(|| {
                terms.ticket_types.iter().map(|one| (one.name.clone(), one.price)).collect()
            }),
        }
    }
}

/// The state of one seat, and its owner: a hold (Held, Pinned), a ticket (Sold) or an allocation
/// (Blocked); zero = none.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Cell {
    pub(super) owner: [u64; 2],
    pub(crate) state: SeatState,
}

impl Cell {
    pub(crate) const FREE: Self = Self { owner: [0; 2], state: SeatState::Available };
    /// Blocked by the organiser, and not given out.
    pub(crate) const BLOCKED: Self = Self::new(SeatState::Blocked, 0);
    /// Blocked for one of the reservations, which list their seats.
    pub(crate) const RESERVED: Self = Self::new(SeatState::Blocked, u128::MAX);
    /// Blocked for one of the loans to bundles, which list their seats.
    pub(crate) const LENT: Self = Self::new(SeatState::Blocked, u128::MAX - 1);

    pub(crate) const fn new(state: SeatState, owner: u128) -> Self {
        Self { owner: [(owner >> 64) as u64, owner as u64], state }
    }

    pub(crate) const fn owner(self) -> u128 {
        (self.owner[0] as u128) << 64 | self.owner[1] as u128
    }
}

/// Numbers of seats and places by state, for a section, an area or a whole event.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct Counts {
    #[n(0)]
    pub available: u32,
    /// Held or being paid.
    #[n(1)]
    pub held: u32,
    #[n(2)]
    pub sold: u32,
    /// Off sale: blocked, killed, or kept for an allocation or a bundle.
    #[n(3)]
    pub blocked: u32,
}

impl Counts {
    pub fn total(&self) -> u32 {
        self.available
            .saturating_add(self.held)
            .saturating_add(self.sold)
            .saturating_add(self.blocked)
    }

    /// Held or sold.
    pub(crate) fn taken(&self) -> u32 {
        self.held.saturating_add(self.sold)
    }

    pub(crate) fn plus(self, other: Self) -> Self {
        Self {
            available: self.available.saturating_add(other.available),
            held: self.held.saturating_add(other.held),
            sold: self.sold.saturating_add(other.sold),
            blocked: self.blocked.saturating_add(other.blocked),
        }
    }

    pub(crate) fn of(&mut self, state: SeatState) -> &mut u32 {
        match state {
            SeatState::Available => &mut self.available,
            SeatState::Held | SeatState::Pinned => &mut self.held,
            SeatState::Sold => &mut self.sold,
            SeatState::Blocked | SeatState::Killed => &mut self.blocked,
        }
    }

    pub(crate) fn shift(&mut self, from: SeatState, to: SeatState, count: u32) {
        let source = self.of(from);
        *source = source.saturating_sub(count);
        let target = self.of(to);
        *target = target.saturating_add(count);
    }
}

/// The places of an area by state. Pinned places are counted separately here; [`Counts`] counts
/// them as held.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct AreaCell {
    /// The sum of the other fields: the capacity in the plan, unless staff corrected it.
    pub(crate) capacity: u32,
    pub(crate) available: u32,
    pub(crate) held: u32,
    pub(crate) pinned: u32,
    pub(crate) sold: u32,
    pub(crate) blocked: u32,
}

impl AreaCell {
    pub(crate) fn of(&mut self, state: SeatState) -> &mut u32 {
        match state {
            SeatState::Available => &mut self.available,
            SeatState::Held => &mut self.held,
            SeatState::Pinned => &mut self.pinned,
            SeatState::Sold => &mut self.sold,
            SeatState::Blocked | SeatState::Killed => &mut self.blocked,
        }
    }

    pub(crate) fn counts(&self) -> Counts {
        Counts {
            available: self.available,
            held: self.held.saturating_add(self.pinned),
            sold: self.sold,
            blocked: self.blocked,
        }
    }
}

/// What one user holds and owns of an event.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct UserCount {
    /// Seats and places in live holds.
    pub held: u32,
    /// Tickets that the user bought and that are not void, including those transferred to others.
    pub owned: u32,
    pub lapses: Lapses,
}

/// A user's holds of an event that were released or expired within the last day. Holding again and
/// again without paying keeps seats from other buyers. So after
/// [`crate::command::SaleTerms::abandoned_holds_max`] lapses the user must wait before the next
/// hold: until 10 minutes after the last lapse, then 20, and so on up to an hour. Derived from the
/// holds.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Lapses {
    pub count: u32,
    /// Time of the last lapse; zero = none.
    pub last: Steady,
}

/// The waiting time after reaching the limit. Each further lapse adds the same again, up to
/// `COOL_DOWNS_MAX` times this.
const COOL_DOWN: Millis = Millis::from_mins(10);
const COOL_DOWNS_MAX: u64 = 6;

impl Lapses {
    pub(crate) fn add(&mut self, ended_at: Steady) {
        self.count = self.count.saturating_add(1);
        self.last = self.last.max(ended_at);
    }

    /// Removes the oldest lapse.
    pub(crate) fn forget(&mut self) {
        self.count = self.count.saturating_sub(1);
        if self.count == 0 {
            self.last = Steady(0);
        }
    }

    /// The time at which the user may hold again, if the limit is `most` lapses (0 = no limit);
    /// `None` = at once.
    pub(crate) fn waits_until(self, most: u32) -> Option<Steady> {
        let over = u64::from(self.count.checked_sub(most).filter(|_| most > 0)?) + 1;
        Some(self.last.plus(Millis(COOL_DOWN.0 * over.min(COOL_DOWNS_MAX))))
    }
}

impl UserCount {
    /// What counts towards the per-user limit.
    pub fn total(self) -> u32 {
        self.held.saturating_add(self.owned)
    }
}
