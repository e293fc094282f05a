//! Holds: seats that are set aside while a buyer pays.

use std::collections::BTreeSet;

use boxoffice_ledger::command::{Choice, ReservationAction};
use boxoffice_ledger::ids::{EventId, HoldId, TicketId};
use boxoffice_ledger::model::bundles::Subscription;
use boxoffice_ledger::model::plan::SeatIndex;
use boxoffice_ledger::model::promos::Proof;
use boxoffice_ledger::money::Money;
use boxoffice_ledger::outcome::HoldInfo;
use boxoffice_ledger::seats::{RenewalObstacle, Reservation};
use boxoffice_ledger::time::Timestamp;
use boxoffice_macros::async_trait;

use crate::backend::{
    BackendResult, Caller, Context, HoldView, InPersonSale, Page, Payment, People, Person, Read,
    SaleRound, WriteContext, Written,
};

/// What a buyer wants to hold, and on which terms.
#[derive(Clone, Debug)]
pub struct HoldInput {
    pub choice: Choice,
    /// The total that the buyer saw, in minor units. The hold is refused if it costs more.
    pub expect_total: Option<u64>,
    /// A promo code in its normal form.
    pub promo: Option<String>,
    /// Who uses that code.
    pub proof: Option<Proof>,
    /// The sale round that the buyer saw. The hold is refused in any other one.
    pub sale_round: Option<SaleRound>,
    /// Whether the request proves that the buyer has entered from the event's queue. If there is a
    /// queue, other holds are refused.
    pub has_entered: bool,
    /// Whether the caller holds the seats at the box office. They must manage the event.
    pub is_in_person: bool,
    /// With `is_in_person`: the reservation that has the chosen seats.
    pub reservation: Option<HoldId>,
    /// Without `is_in_person`: the token in the link of that reservation, as the buyer sent it.
    pub reservation_link: Option<String>,
    /// The tickets of one order that its purchase refunds.
    pub replaces: Vec<TicketId>,
}

/// A reservation must meet all conditions that are set.
#[derive(Clone, Debug)]
pub struct ReservationFilter {
    /// Parts of its name, address or note.
    pub text: Option<String>,
    /// Its own, or that of the hold that sells it.
    pub id: Option<HoldId>,
    /// It has one of these.
    pub seats: Option<BTreeSet<SeatIndex>>,
    pub after: Option<HoldId>,
    pub limit: usize,
}

#[derive(Clone, Debug)]
pub struct ReservationView {
    pub reservation: Reservation,
    /// The subscriber of a renewal, or else the caller, who has no address.
    pub person: Person,
    pub link: String,
    /// Whether its hold is that of the link, and not of a seller.
    pub is_held_online: bool,
}

/// A reservation as its link shows it.
#[derive(Clone, Debug)]
pub struct LinkedReservation {
    pub reservation: Reservation,
    /// When a tier ends one of its prices, if that is before the link ends.
    pub prices_until: Option<Timestamp>,
}

/// What becomes of the valid tickets of an earlier bundle.
#[derive(Clone, Debug)]
pub struct Renewals {
    /// The seats and places that are reserved afterwards, also by earlier requests.
    pub reserved: usize,
    /// The number of new reservations whose link is mailed.
    pub recipients: usize,
    /// The lowest and the highest price of a newly reserved place; `None` if there is none.
    pub prices: Option<(Money, Money)>,
    pub skipped: Vec<SkippedRenewal>,
    /// One ticket of each order that is reserved for a buyer without an address.
    pub without_address: Vec<Subscription>,
    /// The buyers of the earlier bundle.
    pub people: People,
}

#[derive(Clone, Debug)]
pub struct SkippedRenewal {
    pub subscription: Subscription,
    /// For a subscriber who was moved: the place that they bought, if that is reserved instead.
    pub instead: Option<String>,
    pub reason: RenewalObstacle,
}

#[async_trait]
pub trait Booking: Send + Sync + 'static {
    /// Holds seats.
    async fn hold(
        &self,
        write: WriteContext,
        event: EventId,
        input: HoldInput,
    ) -> BackendResult<Written<HoldInfo>>;
    /// Fails if [`Booking::hold`] would shed a hold of this event now, for a caller who has not
    /// entered from a queue. The failure counts as a refused hold.
    fn check_hold_capacity(&self, event: EventId) -> BackendResult<()>;
    /// A hold of the caller, with the state of its payment. Holds of others are not found.
    async fn get_hold(
        &self,
        cx: Context,
        caller: Caller,
        event: EventId,
        hold: HoldId,
    ) -> BackendResult<Read<HoldView>>;
    /// Gives each ticket of a hold a type, by its name; `None` = the full price.
    async fn set_ticket_types(
        &self,
        write: WriteContext,
        event: EventId,
        hold: HoldId,
        names: Vec<Option<String>>,
    ) -> BackendResult<Written<HoldInfo>>;
    async fn extend_hold(
        &self,
        write: WriteContext,
        event: EventId,
        hold: HoldId,
    ) -> BackendResult<Written<HoldInfo>>;
    async fn release_hold(
        &self,
        write: WriteContext,
        event: EventId,
        hold: HoldId,
    ) -> BackendResult<Written<HoldInfo>>;
}

/// Sales in person, and the seats that sellers keep under a caller's name.
#[async_trait]
pub trait BoxOffice: Send + Sync + 'static {
    /// Sells a hold of the caller, who must be a seller, to a new guest.
    async fn sell_in_person(
        &self,
        write: WriteContext,
        event: EventId,
        hold: HoldId,
        sale: InPersonSale,
    ) -> BackendResult<Written<Payment>>;

    /// The open reservations of an event, oldest first.
    async fn reservations(
        &self,
        cx: Context,
        event: EventId,
        filter: ReservationFilter,
    ) -> BackendResult<Read<Page<ReservationView>>>;
    /// The reservation that a link names, if the link can hold it now.
    async fn linked_reservation(
        &self,
        cx: Context,
        event: EventId,
        token: &str,
    ) -> BackendResult<Read<LinkedReservation>>;
    /// What [`BoxOffice::renew`] would do now.
    async fn preview_renewals(
        &self,
        cx: Context,
        caller: Caller,
        event: EventId,
        from: EventId,
    ) -> BackendResult<Read<Renewals>>;
    /// Reserves the seats of the bundle `from` for its buyers, and mails them the links. It may
    /// fail after some of them.
    async fn renew(
        &self,
        write: WriteContext,
        event: EventId,
        from: EventId,
        expires_at: Timestamp,
    ) -> BackendResult<Written<Renewals>>;
    /// Creates a reservation from the hold with this id, or releases some of it.
    async fn change_reservation(
        &self,
        write: WriteContext,
        event: EventId,
        id: HoldId,
        action: ReservationAction,
    ) -> BackendResult<Written<()>>;
}
