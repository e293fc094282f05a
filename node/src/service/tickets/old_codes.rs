//! Scans of the codes that another system has issued. Such a code does not name its event, and a
//! season card has the same one on each of its dates.

use boxoffice_api::backend::{
    BackendResult, Caller, Context, Failure, ScanInput, ScanMethod, ScanView, Written,
};
use boxoffice_ledger::ids::EventId;
use boxoffice_ledger::model::tickets::{Direction, ScanReason};
use boxoffice_ledger::outcome::Rejection;
use futures::future::join_all;

use super::gates::{DoorEvent, in_a_hurry};
use super::scan::GateScan;
use crate::service::Service;
use crate::service::base::context::{linearizable, with_half_the_time};
use crate::service::base::replies::OldClaim;

const BAD_CODE: Failure = Failure::NotAdmitted(ScanReason::BadCode);

impl Service {
    /// `named` is the event that the gate has named.
    pub(super) async fn scan_old_code(
        &self,
        cx: Context,
        caller: Caller,
        input: &ScanInput,
        named: Option<DoorEvent>,
    ) -> BackendResult<Written<ScanView>> {
        let Some(door) = named else { return self.scan_at_any_date(cx, caller, input).await };
        if let Some(old) = self.old_claim_at(cx, &input.shown, door.view.event.id).await? {
            let scan = GateScan::online(&door, input, old.claim).sharing(old.shared_code);
            return self.scan_claim(cx, scan, old.claim).await;
        }
        let (elsewhere, _) = self.old_claims(in_a_hurry(cx), &input.shown).await;
        Err(elsewhere.first().map_or(BAD_CODE, |old| self.wrong_event(&door, old.claim.event)))
    }

    /// What an old code stands for at one event.
    pub(super) async fn old_claim_at(
        &self,
        cx: Context,
        shown: &ScanMethod,
        event: EventId,
    ) -> BackendResult<Option<OldClaim>> {
        let ScanMethod::Code(text) = shown else { return Ok(None) };
        let found = self.ask_event(cx, event).old_claims(text.clone(), Some(event)).await?;
        Ok(found.value.first().copied())
    }

    /// Takes the earliest unused ticket among the dates whose doors are open, or for an exit the
    /// earliest used one. If there is no such date, the nearest gives the refusal.
    async fn scan_at_any_date(
        &self,
        cx: Context,
        caller: Caller,
        input: &ScanInput,
    ) -> BackendResult<Written<ScanView>> {
        let (found, mut refusal) = self.old_claims(with_half_the_time(cx), &input.shown).await;
        let now = self.clock();
        let mut dates = Vec::new();
        for old in found {
            let doors = self.event_view(old.claim.event).map(|view| view.event.doors());
            let is_open = doors.is_some_and(|doors| doors.open <= now && now < doors.close);
            if is_open || dates.is_empty() {
                match self.door_of_ticket(cx, caller, input, old.claim.event).await {
                    Ok(door) => dates.push((door, old)),
                    Err(failure) => _ = refusal.get_or_insert(failure),
                }
            }
        }

        // A retry must find the date of its first attempt, whose ticket is used by now.
        let mut ranked = Vec::new();
        for (door, OldClaim { claim, is_used, shared_code }) in &dates {
            let scan = GateScan::online(door, input, *claim).sharing(*shared_code);
            let asked = self.ask_event(linearizable(cx), claim.event);
            let is_new = dates.len() == 1 || asked.request_is_new(scan.request()).await?.value;
            let fits = *is_used == (input.direction == Direction::Out);
            ranked.push(((is_new, !fits, door.view.event.starts_at), scan, *claim));
        }
        ranked.sort_by_key(|(rank, ..)| *rank);
        let mut first = None;
        for (_, scan, claim) in ranked {
            match self.scan_claim(cx, scan, claim).await {
                Err(failure) if is_refusal(&failure) => _ = first.get_or_insert(failure),
                result => return result,
            }
        }
        Err(first.or(refusal).unwrap_or(BAD_CODE))
    }

    /// The tickets of all events that have an old code: the coming ones by their start, and then
    /// the past ones. The failure is that of a group that has not responded.
    async fn old_claims(
        &self,
        cx: Context,
        shown: &ScanMethod,
    ) -> (Vec<OldClaim>, Option<Failure>) {
        let ScanMethod::Code(text) = shown else { return (Vec::new(), None) };
        let ask = |group| self.ask(cx, group).old_claims(text.clone(), None);
        let (mut found, mut failure) = (Vec::new(), None);
        for reply in join_all(self.counts.event_groups().map(ask)).await {
            match reply {
                Ok(read) => found.extend(read.value),
                Err(cause) => failure = Some(cause),
            }
        }
        let now = self.clock();
        found.sort_by_cached_key(|old| {
            let event = self.event_view(old.claim.event).map(|view| view.event);
            event.map(|event| (event.doors().close <= now, event.starts_at.0.abs_diff(now.0)))
        });
        (found, failure)
    }
}

/// Whether a date has refused its ticket, so that another may admit.
fn is_refusal(failure: &Failure) -> bool {
    match failure {
        Failure::Replayed(first) => is_refusal(first),
        Failure::Rejected(Rejection::TicketRefused { .. }, _) | Failure::WrongGate { .. } => true,
        _ => false,
    }
}
