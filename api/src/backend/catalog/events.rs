//! Events and their sales.

use boxoffice_ledger::command::{BlockAction, Event, SaleAction, SaleTerms};
use boxoffice_ledger::ids::{EventId, HoldId, OrderId, PerformerId};
use boxoffice_ledger::model::orders::Receipt;
use boxoffice_ledger::model::plan::{AreaIndex, Plan, SeatIndex};
use boxoffice_ledger::states::SaleState;
use boxoffice_ledger::time::Timestamp;
use boxoffice_macros::async_trait;
use schemars::JsonSchema;
use serde::Serialize;
use strum::{EnumString, VariantNames};

use crate::backend::{
    BackendResult, Caller, Context, EventFilter, EventView, Page, Problem, Read, VenueInput, When,
    WriteContext, Written,
};
use crate::wire::Text;

/// An event to store, with the objects to create for it.
#[derive(Clone, Debug)]
pub struct EventInput {
    /// With version 0, the event is new and gets an id. Otherwise the version is the one that the
    /// change is based on.
    pub event: Event,
    /// The old terms with their deadlines moved to the new start, which is what buyers can rely
    /// on; `None` = the stored terms.
    pub moved_terms: Option<Box<SaleTerms>>,
    /// A venue to create for the event.
    pub venue: Option<VenueInput>,
    /// A plan to store for the event.
    pub plan: Option<Plan>,
    /// Replaces the event's performers.
    pub performers: Option<Vec<PerformerRef>>,
    /// Whether the venue may have another event at that time.
    pub allow_overlap: bool,
    /// What becomes of its entries, if the new start postpones it.
    pub entries: Option<Entries>,
    /// What is wrong with the request so far. The backend adds what it finds, and writes nothing if
    /// there is any.
    pub problems: Vec<Problem>,
}

/// What becomes of the entries of an event that is postponed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, EnumString, VariantNames)]
#[strum(serialize_all = "snake_case")]
pub enum Entries {
    /// Used tickets stay used.
    Keep,
    /// Used tickets admit again.
    Undo,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum PerformerRef {
    Id(PerformerId),
    /// The performer is found by this name, or created.
    Name(String),
}

/// The result of storing an event.
#[derive(Clone, Debug)]
pub struct SavedEvent {
    pub view: EventView,
    /// Whether its sale exists and has these terms. Otherwise it soon will (202). Always true for a
    /// draft.
    pub ready: bool,
    /// The deadlines and presale codes that leave buyers no time.
    pub warnings: Vec<Problem>,
}

/// An event with the figures that only its staff see.
#[derive(Clone, Debug)]
pub struct ManagedEvent {
    pub view: EventView,
    /// What buyers paid and did not get back, in minor units.
    pub revenue: i64,
    /// The number of orders with a failed refund that is still owed.
    pub failed_refunds: usize,
    /// The number of orders with an undecided dispute.
    pub open_disputes: usize,
}

/// Whom e-mails about an event reach, and whom staff must tell in another way.
#[derive(Clone, Debug, Default, Serialize, JsonSchema)]
#[schemars(inline)]
pub struct Recipients {
    /// The e-mail addresses of people with a valid ticket; 0 if the event is a draft, cancelled or
    /// over.
    pub count: u64,
    /// The orders with a valid ticket whose buyer left no address at the box office. Reservations
    /// have no address either: GET /event/{id}/reservation lists them.
    pub unreachable: Vec<UnreachableBuyer>,
}

/// A buyer without an e-mail address.
#[derive(Clone, Debug, Serialize, JsonSchema)]
pub struct UnreachableBuyer {
    pub order: Text<OrderId>,
    pub receipt: Text<Receipt>,
    /// Empty if it is unknown.
    pub name: String,
}

#[async_trait]
pub trait Events: Send + Sync + 'static {
    /// Published events, in the order of the filter.
    async fn list_events(
        &self,
        cx: Context,
        filter: &EventFilter,
        limit: usize,
        cursor: Option<&str>,
    ) -> BackendResult<Read<Page<EventView>>>;
    /// The number of other dates in the event's series that are published and not over, as far as
    /// this node knows.
    fn more_dates(&self, event: &Event) -> usize;
    /// Whether the event is over, cancelled or unknown, as far as this node knows.
    fn is_over(&self, event: EventId) -> bool;
    /// One event. Only those who manage it see a draft.
    async fn event(
        &self,
        cx: Context,
        caller: Option<Caller>,
        event: EventId,
    ) -> BackendResult<Read<EventView>>;
    /// The events that the caller manages, including drafts: upcoming ones with the next first,
    /// then past ones with the last first.
    async fn managed_events(
        &self,
        cx: Context,
        caller: Caller,
        when: Option<When>,
        series: Option<&str>,
        limit: usize,
        cursor: Option<&str>,
    ) -> BackendResult<Read<Page<ManagedEvent>>>;
    /// Creates or changes an event. Returns when its sale has the terms, or earlier with
    /// `ready: false`. A retry creates nothing twice.
    async fn save_event(
        &self,
        write: WriteContext,
        input: EventInput,
    ) -> BackendResult<Written<SavedEvent>>;
    /// An unsaved draft that equals an event, with the current prices, capacities and blocked seats
    /// of its sale.
    async fn copy_of_event(&self, write: WriteContext, event: EventId) -> BackendResult<EventView>;
    async fn delete_draft(&self, write: WriteContext, event: EventId)
    -> BackendResult<Written<()>>;
    /// Changes the number of places in an area of a published event.
    async fn set_capacity(
        &self,
        write: WriteContext,
        event: EventId,
        area: AreaIndex,
        capacity: u32,
    ) -> BackendResult<Written<()>>;
    /// Publishes a draft and waits until its seats can be held. `open` determines whether the sale
    /// opens now; `None` = as the event's terms say.
    async fn publish_event(
        &self,
        write: WriteContext,
        event: EventId,
        open: Option<bool>,
        allow_overlap: bool,
    ) -> BackendResult<Written<SavedEvent>>;
    /// Moves a published event to another start, or to one that is not known yet. Tickets stay
    /// valid. A `reason` becomes its announcement.
    async fn postpone_event(
        &self,
        write: WriteContext,
        event: EventId,
        starts_at: Option<Timestamp>,
        reason: Option<String>,
        allow_overlap: bool,
        entries: Option<Entries>,
    ) -> BackendResult<Written<SavedEvent>>;
    /// Opens, pauses, resumes, closes or cancels the sale of an event. Cancelling also removes the
    /// event from lists.
    async fn move_sale(
        &self,
        write: WriteContext,
        event: EventId,
        action: SaleAction,
    ) -> BackendResult<Written<SaleState>>;
    /// Cancels the sale with an explanation for the audience, which may be empty.
    async fn cancel_event(
        &self,
        write: WriteContext,
        event: EventId,
        reason: String,
    ) -> BackendResult<Written<SaleState>>;
    /// Gives a published event a question for the names on its tickets, unless it has one. Buyers
    /// are not asked it.
    async fn keep_names(&self, cx: Context, caller: Caller, event: EventId) -> BackendResult<()>;
    /// Whom a new announcement would reach. Fails if any user group does not respond.
    async fn count_recipients(
        &self,
        cx: Context,
        caller: Caller,
        event: EventId,
    ) -> BackendResult<Read<Recipients>>;
    /// Blocks, unblocks or kills seats. Returns the revoked holds.
    async fn block_seats(
        &self,
        write: WriteContext,
        event: EventId,
        seats: Vec<SeatIndex>,
        action: BlockAction,
        reason: String,
    ) -> BackendResult<Written<Vec<HoldId>>>;
}
