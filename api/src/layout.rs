//! Seating plans as the API needs them: seat by index or label, and what each event sells. Plans
//! are cached by their hash, the rest by event.

use std::ops::Range;
use std::sync::Arc;

use boxoffice_ledger::ids::{EventId, PlanHash};
use boxoffice_ledger::model::plan::{
    AreaIndex, LocatedSeat, Plan, PlanIndex, SeatIndex, SectionIndex,
};
use boxoffice_ledger::money::Currency;
use boxoffice_ledger::outcome::Rejection;

use crate::backend::{Backend, BackendResult, Context, Failure, Freshness};
use crate::cache::Cache;

/// Offers in the cache. Each is small and shares its layout.
const EVENTS_MAX: usize = 4096;
/// Layouts in the cache. A large one takes several megabytes.
const LAYOUTS_MAX: usize = 128;

/// A seating plan with its indexes.
pub struct Layout {
    /// The hash of its content.
    pub hash: PlanHash,
    index: Arc<PlanIndex>,
}

impl Layout {
    fn new(hash: PlanHash, index: &Arc<PlanIndex>) -> Self {
        Self { hash, index: Arc::clone(index) }
    }

    pub fn plan(&self) -> &Plan {
        self.index.plan()
    }

    /// Number of numbered seats.
    pub fn seat_count(&self) -> u32 {
        self.index.seat_count()
    }

    /// The seat at an index.
    pub fn place(&self, index: SeatIndex) -> Option<LocatedSeat<'_>> {
        self.index.parts(index)
    }

    /// The seat with this label, `SECTION-ROW-SEAT`.
    pub fn seat_by_label(&self, label: &str) -> Option<SeatIndex> {
        self.index.find(label)
    }

    /// The seat indexes of a section. Empty if there is no such section.
    pub fn section_seats(&self, section: SectionIndex) -> Range<u32> {
        self.index.section_seats(section).unwrap_or(0..0)
    }

    /// The section with this name.
    pub fn section_by_name(&self, name: &str) -> Option<SectionIndex> {
        let at = self.plan().sections.iter().position(|section| section.name == name)?;
        u16::try_from(at).ok().map(SectionIndex)
    }

    /// The area with this name.
    pub fn area_by_name(&self, name: &str) -> Option<AreaIndex> {
        let at = self.plan().areas.iter().position(|area| area.name == name)?;
        u16::try_from(at).ok().map(AreaIndex)
    }
}

/// The layout and the currency of a published event, which never change.
#[derive(Clone)]
pub struct PriceList {
    pub layout: Arc<Layout>,
    /// Price of each level, in minor units. Empty unless the caller has added the current ones:
    /// staff can correct any price.
    pub prices: Arc<[u64]>,
    pub currency: Currency,
    /// Reduced prices are multiples of this.
    pub step: u64,
}

impl PriceList {
    /// The price of a seat, in minor units.
    pub fn price(&self, seat: SeatIndex) -> Option<u64> {
        let level = self.layout.place(seat)?.seat.level;
        self.prices.get(usize::from(level.0)).copied()
    }

    /// The total price of these seats, in minor units.
    pub fn total(&self, seats: &[SeatIndex]) -> Option<u64> {
        seats.iter().try_fold(0_u64, |sum, &seat| sum.checked_add(self.price(seat)?))
    }
}

/// Offers by event and layouts by hash.
pub struct PriceLists {
    events: Cache<EventId, Arc<PriceList>>,
    layouts: Cache<PlanHash, Arc<Layout>>,
}

impl Default for PriceLists {
    fn default() -> Self {
        Self { events: Cache::new(EVENTS_MAX), layouts: Cache::new(LAYOUTS_MAX) }
    }
}

impl PriceLists {
    /// The offer of an event, if it is cached.
    pub fn cached(&self, event: EventId) -> Option<Arc<PriceList>> {
        self.events.get(&event)
    }

    /// The offer of an event. The backend is asked once per event, with a linearizable read: a
    /// client that knows of an event finds it even on a node that has not applied it yet.
    ///
    /// # Errors
    /// Those of [`seat_map`](crate::backend::Catalog::seat_map), except that an archived event is
    /// found.
    pub async fn of_event(
        &self,
        backend: &dyn Backend,
        cx: Context,
        event: EventId,
    ) -> BackendResult<Arc<PriceList>> {
        if let Some(price_list) = self.events.get(&event) {
            return Ok(price_list);
        }
        Box::pin(self.load(backend, cx, event)).await
    }

    async fn load(
        &self,
        backend: &dyn Backend,
        cx: Context,
        event: EventId,
    ) -> BackendResult<Arc<PriceList>> {
        let cx = Context { freshness: Freshness::Linearizable, ..cx };
        let map = match backend.seat_map(cx, event).await {
            // Staff can still read and change such an event. Nothing is sold, so it needs no
            // prices.
            Err(Failure::Rejected(Rejection::Archived, _)) => {
                let event = backend.event(cx, None, event).await?.value.event;
                let layout = self.layout(backend, cx, event.plan).await?;
                return Ok(Arc::new(PriceList {
                    layout,
                    prices: Vec::new().into(),
                    currency: event.terms.currency,
                    step: 1,
                }));
            }
            found => found?.value,
        };
        let layout = self.layout_of(map.layout, &map.index);
        let step = backend.price_step(map.currency);
        let price_list =
            Arc::new(PriceList { layout, prices: Vec::new().into(), currency: map.currency, step });
        self.events.put(event, Arc::clone(&price_list));
        Ok(price_list)
    }

    /// The layout with this hash. Its plan is read from the backend once.
    ///
    /// # Errors
    /// Those of [`layout`](crate::backend::Catalog::layout).
    pub async fn layout(
        &self,
        backend: &dyn Backend,
        cx: Context,
        hash: PlanHash,
    ) -> BackendResult<Arc<Layout>> {
        if let Some(layout) = self.layouts.get(&hash) {
            return Ok(layout);
        }
        let plan = backend.layout(cx, hash).await?;
        Ok(self.layout_of(hash, &plan))
    }

    /// The layout of this plan.
    pub fn layout_of(&self, hash: PlanHash, plan: &Arc<PlanIndex>) -> Arc<Layout> {
        if let Some(layout) = self.layouts.get(&hash) {
            return layout;
        }
        let layout = Arc::new(Layout::new(hash, plan));
        self.layouts.put(hash, Arc::clone(&layout));
        layout
    }
}
