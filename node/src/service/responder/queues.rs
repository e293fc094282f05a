//! The responses to the queries about the way into a queue.

use boxoffice_api::backend::{BackendResult, QueuePlace, Queues, Read};
use boxoffice_ledger::ids::{EventId, PersonId};
use boxoffice_ledger::model::queue::QueueTerms;
use futures::future::join_all;

use super::Local;
use crate::service::base::replies::WirePlace;

impl Local<'_> {
    pub async fn queue_terms(self, event: EventId) -> BackendResult<Read<QueueTerms>> {
        Ok(self.service.queue_draw(self.cx, event).await?.map(|draw| draw.terms))
    }

    pub async fn join_all(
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
