//! The fake's revisions, seat map and availability. The catalog and the event always have the same
//! index.

use std::sync::Arc;

use boxoffice_api::backend::{
    BackendResult, Context, EventAvailability, Failure, ForwardedRequest, ForwardedResponse, Owner,
    Read, ReadPosition, Reads, Revision, SaleStage, SeatMap, SectionCount, Shards,
};
use boxoffice_ledger::ids::EventId;
use boxoffice_ledger::model::plan::PlanIndex;
use boxoffice_ledger::money::Money;
use boxoffice_ledger::states::{SaleState, SeatState};
use boxoffice_macros::async_trait;
use bytes::Bytes;

use super::{Fake, ROUND, euro, event_id, plan_hash};

#[async_trait]
impl Reads for Fake {
    fn catalog_applied(&self) -> u64 {
        self.inner.lock().catalog_applied
    }

    fn read_position(&self, _: EventId) -> ReadPosition {
        ReadPosition {
            catalog: Revision { group: 0, ..self.revision() },
            sale: self.revision(),
            age_ms: 12,
        }
    }

    async fn fresh_read_position(
        &self,
        cx: Context,
        event: EventId,
    ) -> BackendResult<ReadPosition> {
        self.enter("reached")?;
        let reach = self.read_position(event);
        self.inner.lock().freshness = Some(cx.freshness);
        Ok(reach)
    }

    async fn seat_map_as_of(
        &self,
        cx: Context,
        event: EventId,
        revision: Revision,
    ) -> BackendResult<Read<SeatMap>> {
        self.enter("seat_map_as_of")?;
        self.known(event)?;
        Ok(Read { revision, ..self.read_map(cx, event)? })
    }

    async fn newer_seat_map(
        &self,
        cx: Context,
        event: EventId,
        after: u64,
    ) -> BackendResult<Option<Read<SeatMap>>> {
        Ok(Some(self.read_map(cx, event)?).filter(|map| map.revision.index > after))
    }

    async fn availability(
        &self,
        _: Context,
        events: &[EventId],
    ) -> BackendResult<Vec<EventAvailability>> {
        self.enter("availability")?;
        let from_price = Some(Money { amount: 9_900, currency: euro() });
        let one = |event: EventId| EventAvailability {
            event,
            stage: SaleStage::OnSale,
            available: 5,
            has_lent: false,
            capacity: 120,
            from_price,
        };
        Ok(events.iter().copied().filter(|event| *event == event_id()).map(one).collect())
    }
}

/// The other shard responds to every request about the event with an empty public page.
#[async_trait]
impl Shards for Fake {
    fn holds(&self, _: Owner) -> bool {
        self.holds_all()
    }

    fn holds_all(&self) -> bool {
        !self.inner.lock().is_elsewhere
    }

    async fn forward(
        &self,
        _: Context,
        owner: Owner,
        _: ForwardedRequest,
    ) -> BackendResult<ForwardedResponse> {
        self.enter("forward")?;
        let Owner::Event(event) = owner else { return Err(Failure::Misrouted) };
        let status = if event == event_id() { 200 } else { 404 };
        let headers = [("cache-control", "public"), ("boxoffice-age-ms", "12")]
            .map(|(name, value)| (name.to_owned(), value.as_bytes().to_vec()));
        Ok(ForwardedResponse { status, headers: headers.into(), body: Vec::new(), stream: None })
    }
}

impl Fake {
    /// The current seat map.
    pub(super) fn map(&self, event: EventId) -> SeatMap {
        let seats = self.inner.lock().seats.clone();
        let mut states = vec![0_u8; seats.len().div_ceil(4)];
        for (at, &state) in seats.iter().enumerate() {
            states[at / 4] |= state.two_bits() << (at % 4 * 2);
        }

        let count = |name: &str, all: &[SeatState]| SectionCount {
            section: name.into(),
            available: all.iter().filter(|&&state| state == SeatState::Available).count() as u32,
            held: all.iter().filter(|&&state| state.two_bits() == 1).count() as u32,
            sold: all.iter().filter(|&&state| state == SeatState::Sold).count() as u32,
            capacity: all.len() as u32,
        };
        let floor = SectionCount {
            section: "Floor".into(),
            available: 98,
            held: 1,
            sold: 1,
            capacity: 100,
        };
        SeatMap {
            event,
            layout: plan_hash(),
            index: Arc::new(PlanIndex::new(Arc::clone(&self.plan))),
            states: Bytes::from(states),
            counts: vec![count("A", &seats[..10]), count("B", &seats[10..]), floor],
            prices: vec![12_500, 9_900],
            price_versions: vec![],
            tiers: vec![],
            currency: euro(),
            state: SaleState::OnSale,
            stage: (SaleStage::OnSale, None),
            round: Some(ROUND),
        }
    }
}
