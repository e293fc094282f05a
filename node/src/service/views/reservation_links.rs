//! The links with which buyers pay reservations.

use boxoffice_api::backend::{BackendResult, Failure};
use boxoffice_ledger::ids::{EventId, HoldId};

use crate::service::Service;

impl Service {
    /// The token is in the fragment, so that no log or referrer has it.
    pub fn reservation_link(&self, event: EventId, reservation: HoldId) -> String {
        let token = self.credentials.reservation_token(event, reservation);
        format!("{}/e/{event}#reservation={token}", self.base_url)
    }

    /// # Errors
    /// `NotFound`, unless this cluster has issued the token for this event.
    pub fn reservation_of_link(&self, event: EventId, token: &str) -> BackendResult<HoldId> {
        self.credentials.reservation_of(event, token).ok_or(Failure::NotFound("reservation"))
    }
}
