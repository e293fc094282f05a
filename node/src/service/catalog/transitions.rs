//! Publishing, postponing and cancelling an event in the catalog. Unlike an edit, these name no
//! version: each is made on the newest one.

use boxoffice_api::backend::{
    BackendResult, Context, Entries, Failure, SavedEvent, WriteContext, Written,
};
use boxoffice_api::zones;
use boxoffice_cluster_config::groups::CATALOG;
use boxoffice_ledger::command::{Event, EventStatus};
use boxoffice_ledger::ids::EventId;
use boxoffice_ledger::model::questions::{Per, QUESTIONS_MAX, Question, QuestionId, QuestionKind};
use boxoffice_ledger::outcome::Rejection;
use boxoffice_ledger::time::Timestamp;

use crate::service::Service;
use crate::service::base::context::linearizable;
use crate::service::base::input::{invalid, part_of};
use crate::service::base::writes::unconfirmed;

/// Repeats a transition while other writes come between its read and its write, until the request's
/// deadline. The ledger remembers each refusal, so every attempt has its own request id. A client's
/// retry replays the same attempts, and ends with the same reply.
pub(super) async fn retry_if_changed<T, Attempt: Future<Output = BackendResult<T>>>(
    mut write: WriteContext,
    attempt: impl Fn(WriteContext) -> Attempt,
) -> BackendResult<T> {
    loop {
        match attempt(write).await {
            Err(failure) if is_version_mismatch(&failure) => write = part_of(write, "again"),
            result => return result,
        }
    }
}

fn is_version_mismatch(failure: &Failure) -> bool {
    match failure {
        Failure::Replayed(first) => is_version_mismatch(first),
        failure => matches!(failure, Failure::Rejected(Rejection::VersionMismatch { .. }, _)),
    }
}

impl Service {
    pub(super) async fn publish(
        &self,
        write: WriteContext,
        id: EventId,
        open: Option<bool>,
        allow_overlap: bool,
    ) -> BackendResult<Written<SavedEvent>> {
        let WriteContext { cx, caller, request } = write;
        let mut event = self.event_to_manage(linearizable(cx), caller, id).await?;
        if event.starts_at <= self.clock() && event.bundle().is_none() {
            let refusal = invalid(
                "/starts_at",
                "in_the_past",
                "the event would already have started: change its start first",
            );
            self.refuse_if_new(cx, CATALOG, request, refusal).await?;
        }
        if open == Some(false) && event.terms.opens_at.is_some() {
            return Err(invalid(
                "/open_sale",
                "conflict",
                "the event has an on_sale_at: its sale opens automatically",
            ));
        }
        if event.status == EventStatus::Draft {
            event.terms.opens_by_hand = open.map_or(event.terms.opens_by_hand, |open| !open);
            event.terms.replace_demand();
        }
        event.status = EventStatus::Published;
        self.put_event(write, event, allow_overlap).await
    }

    pub(super) async fn postpone(
        &self,
        write: WriteContext,
        id: EventId,
        starts_at: Option<Timestamp>,
        reason: Option<&str>,
        allow_overlap: bool,
        entries: Option<Entries>,
    ) -> BackendResult<Written<SavedEvent>> {
        let WriteContext { cx, caller, request } = write;
        let mut event = self.event_to_manage(linearizable(cx), caller, id).await?;
        event.announcement = reason.map_or(event.announcement, str::to_owned);
        event.upgrade_deadlines();
        let refusal = match starts_at {
            _ if event.status != EventStatus::Published => {
                let detail = format!(
                    "the event is {}: only a published event can be postponed",
                    event.status.into_str()
                );
                Some(Failure::Rejected(
                    Rejection::WrongState { detail },
                    self.fresh(cx, CATALOG).await?.0,
                ))
            }
            Some(start) if start == event.starts_at && !event.is_undated => Some(invalid(
                "/starts_at",
                "invalid",
                "must differ from the current start of the event",
            )),
            Some(start) => {
                let venue = self.replicas.catalog.read().venue(event.venue).cloned();
                let zone = venue.ok_or(Failure::NotFound("venue"))?.time_zone;
                zones::move_start(&mut event, start, &zone, &zone);
                // The catalog refuses to postpone a bundle, and gives the better reason.
                self.start_error(&event).filter(|_| event.bundle().is_none())
            }
            None => {
                event.is_undated = true;
                None
            }
        };
        if let Some(refusal) = refusal {
            self.refuse_if_new(cx, CATALOG, request, refusal).await?;
        }
        self.settle_entries(write, &mut event, entries).await?;
        self.put_event(write, event, allow_overlap).await
    }

    /// If this version postpones its event, makes it do with the entries what the request says.
    /// Nothing restores entries, so a request that says nothing is refused if there are any.
    pub(super) async fn settle_entries(
        &self,
        WriteContext { cx, request, .. }: WriteContext,
        event: &mut Event,
        entries: Option<Entries>,
    ) -> BackendResult<()> {
        let old = self.replicas.catalog.read().shared_event(event.id);
        if !old.is_some_and(|old| old.provisioned && event.undoes_entries_of(&old)) {
            return Ok(());
        }
        match entries {
            Some(Entries::Undo) => (),
            Some(Entries::Keep) => event.terms.entry.kept_at = Some(self.clock()),
            None => {
                if let Err(refusal) = self.check_no_entries(cx, event).await {
                    self.refuse_if_new(cx, CATALOG, request, refusal).await?;
                }
            }
        }
        Ok(())
    }

    async fn check_no_entries(&self, cx: Context, event: &Event) -> BackendResult<()> {
        self.recall_if_running(cx, event).await?;
        let sale = self.ask_event(linearizable(cx), event.id).sale(event.id).await?.value;
        let Some(count @ 1..) = sale.and_then(|sale| sale.admitted) else { return Ok(()) };
        let detail = format!(
            "is required, because tickets have entered ({count}): `undo` lets them admit again, \
             and with `keep` they stay used"
        );
        Err(invalid("/entries", "has_entries", &detail))
    }

    /// Why an event cannot have its new start. The end of the sale has moved with it.
    fn start_error(&self, event: &Event) -> Option<Failure> {
        let end = event.sales_end();
        if end <= self.clock() {
            return Some(invalid(
                "/sales_end_at",
                "in_the_past",
                "the sale would end in the past: change sales_end_at, too",
            ));
        }
        let is_too_early = event.terms.opens_at.is_some_and(|opens_at| opens_at >= end);
        is_too_early
            .then(|| invalid("/starts_at", "too_early", "the sale would end before it opens"))
    }

    pub(super) async fn store_cancel_reason(
        &self,
        write: WriteContext,
        id: EventId,
        reason: &str,
    ) -> BackendResult<()> {
        let event = self.event_to_manage(linearizable(write.cx), write.caller, id).await?;
        if event.status == EventStatus::Published && event.cancel_reason != reason {
            self.put_event(write, Event { cancel_reason: reason.into(), ..event }, false).await?;
        }
        Ok(())
    }

    /// The question is switched off, so buyers are not asked.
    pub(super) async fn add_name_question(
        &self,
        write: WriteContext,
        id: EventId,
    ) -> BackendResult<()> {
        let mut event = self.event_to_manage(linearizable(write.cx), write.caller, id).await?;
        let takes_import = event.status == EventStatus::Published && event.bundle().is_none();
        if !takes_import || event.name_question().is_some() {
            return Ok(());
        }
        let is_free = |id: &QuestionId| event.questions().iter().all(|asked| asked.id != *id);
        let id = (0..QUESTIONS_MAX as u8).map(QuestionId).find(is_free).ok_or_else(|| {
            let detail = "the event has no room for a question for names: add name:0";
            invalid("?columns", "too_many", detail)
        })?;
        event.questions.get_or_insert_default().push(Question {
            id,
            label: "Name".into(),
            kind: QuestionKind::Name,
            per: Per::Ticket,
            choices: Vec::new(),
            is_required: false,
            is_active: false,
            first_label: None,
        });
        self.put_event(write, event, false).await.map(drop)
    }

    /// Tells the catalog that the sale is cancelled. Returns false if another request has done so.
    pub(super) async fn mark_cancelled(
        &self,
        write: WriteContext,
        id: EventId,
    ) -> BackendResult<bool> {
        let cx = linearizable(write.cx);
        let event = self.event_to_manage(cx, write.caller, id).await.map_err(unconfirmed)?;
        if event.status == EventStatus::Cancelled {
            let is_new = self.ask(cx, CATALOG).request_is_new(write.request).await;
            if is_new.map_err(unconfirmed)?.value {
                return Ok(false);
            }
        }
        self.put_event(write, Event { status: EventStatus::Cancelled, ..event }, false).await?;
        Ok(true)
    }
}
