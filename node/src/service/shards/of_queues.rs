//! The answers to the queries about the way into a queue.

use boxoffice_api::backend::{BackendResult, QueuePlace, Queues, Read};
use boxoffice_ledger::ids::{EventId, PersonId};
use boxoffice_ledger::model::queue::QueueTerms;
use futures::future::join_all;
use minicbor::{Decode, Encode};

use super::Local;
use super::wire::WireFailure;

/// The outcome of one person's join: the fields of a [`QueuePlace`], or a failure.
#[derive(Encode, Decode)]
#[cbor(transparent)]
pub struct WirePlace(Result<(u64, bool, u64, Option<u64>), WireFailure>);

impl From<WirePlace> for BackendResult<QueuePlace> {
    fn from(place: WirePlace) -> Self {
        let (number, early, incarnation, position) = place.0?;
        Ok(QueuePlace { number, early, incarnation, position })
    }
}

impl Local<'_> {
    pub(super) async fn queue_terms(self, event: EventId) -> BackendResult<Read<QueueTerms>> {
        Ok(self.service.queue_draw(self.cx, event).await?.map(|draw| draw.terms))
    }

    pub(super) async fn join_all(
        self,
        event: EventId,
        people: Vec<PersonId>,
    ) -> BackendResult<Read<Vec<WirePlace>>> {
        let joins = people.into_iter().map(|one| self.service.join_queue(self.cx, event, one));
        let fields = |one: QueuePlace| (one.number, one.early, one.incarnation, one.position);
        let places = join_all(joins).await.into_iter();
        self.done(places.map(|place| WirePlace(place.map(fields).map_err(Into::into))).collect())
    }
}
