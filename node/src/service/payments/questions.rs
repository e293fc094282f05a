//! Answering an event's questions. A request runs in the event's shard, which has the hold or the
//! order, and reads and writes the answers in the user groups of the tickets' holders.

mod subjects;

use std::collections::BTreeMap;
use std::sync::Arc;

use boxoffice_api::backend::{
    AnswersOf, AnswersView, BackendResult, Caller, Context, Failure, Problem, Questions, Read,
    SaleAnswers, WriteContext, Written,
};
use boxoffice_ledger::accounts::Account;
use boxoffice_ledger::command::{AccountCommand, Event, Role};
use boxoffice_ledger::ids::{EventId, HoldId, OrderId, Request, RequestId};
use boxoffice_ledger::model::questions::{
    Answer, AnswerSet, AnswersKey, FormError, Occasion, Submission,
};
use boxoffice_ledger::model::tickets::TicketRecord;
use boxoffice_ledger::outcome::Rejection;
use boxoffice_ledger::seats::EventSale;
use boxoffice_macros::async_trait;
use futures::future::{join_all, try_join_all};

use super::exchange::may_replace;
use crate::new_id;
use crate::service::Service;
use crate::service::base::context::{linearizable, with_half_the_time};
use crate::service::base::groups::by_group;
use crate::service::base::writes::{audited, unconfirmed};
use subjects::Subject;

#[async_trait]
impl Questions for Service {
    async fn get_answers(
        &self,
        cx: Context,
        caller: Caller,
        of: AnswersOf,
    ) -> BackendResult<Read<AnswersView>> {
        let found = self.subject_of_answers(cx, caller, of).await?;
        if let Some(ended @ Rejection::HoldEnded { .. }) = &found.value.refusal {
            return Err(Failure::Rejected(ended.clone(), found.revision));
        }
        Ok(found.map(Subject::into_view))
    }

    async fn set_answers(
        &self,
        write: WriteContext,
        of: AnswersOf,
        sent: Submission,
    ) -> BackendResult<Written<AnswersView>> {
        let WriteContext { cx, caller, request } = write;
        // A replica that is behind would take a paid hold for a live one, whose names can change.
        let Read { value: subject, revision, .. } =
            self.subject_of_answers(linearizable(cx), caller, of).await?;
        let checked = match &subject.refusal {
            Some(refusal) => Err(Failure::Rejected(refusal.clone(), revision)),
            None => subject.form.submit(&sent).map_err(invalid_answers),
        };
        let answers = match checked {
            Ok(answers) => answers,
            Err(refusal) => {
                // A retry gets its first reply, also if the rules refuse it by now.
                let Some(set) = subject.sets_with(&[]).into_iter().next() else {
                    return Err(refusal);
                };
                let group = self.user_group(set.key.user);
                self.refuse_if_new(cx, group, request_for(request, set.key), refusal).await?;
                let Written { revision, replayed, .. } = self.write_answers(write, set).await?;
                return Ok(Written { value: subject.into_view(), revision, replayed });
            }
        };

        let mut sets = subject.sets_with(&answers);
        if let AnswersOf::Order { all_dates: true, .. } = of {
            let dates = self.subjects_of_other_dates(cx, caller, &subject).await?;
            sets.extend(dates.iter().flat_map(|date| date.sets_like(&subject, &answers)));
        }
        let Written { revision, replayed, .. } = self.write_all_answers(write, sets).await?;
        let saved = self.subject_of_answers(linearizable(cx), caller, of).await;
        Ok(Written { value: saved.map_err(unconfirmed)?.value.into_view(), revision, replayed })
    }

    async fn sale_answers(
        &self,
        cx: Context,
        event: Arc<Event>,
        sale: Arc<EventSale>,
        orders: Vec<OrderId>,
    ) -> BackendResult<SaleAnswers> {
        Ok(self.find_answers(cx, event, sale, orders).await)
    }
}

impl Service {
    /// Whether a payment needs [`Service::complete_answers`]. It does if this node lacks the event.
    pub(super) fn may_need_answers(&self, event: EventId) -> bool {
        self.replicas.catalog.read().event(event).is_none_or(|event| {
            event.has_required_question() || (may_replace(event) && !event.questions().is_empty())
        })
    }

    /// Stores what the hold of an exchange has inherited. Refuses a new payment while a required
    /// answer is missing, or cannot be read. The refusal is not in the log, so the same request can
    /// succeed later.
    pub(super) async fn complete_answers(
        &self,
        write: WriteContext,
        event: EventId,
        hold: HoldId,
    ) -> BackendResult<()> {
        let WriteContext { cx, caller, request } = write;
        let complete = async {
            let cx = with_half_the_time(cx);
            let held = self.own_hold(cx, caller, event, hold).await?.value.hold;
            let event = self.event_with_questions(cx, event).await?;
            if held.replaces.is_none() && !event.has_required_question() {
                return Ok(());
            }
            let subject = self.subject_of_hold(linearizable(cx), caller, &event, &held).await?;
            if subject.refusal.is_some() {
                // The ledger tells how the hold has ended.
                return Ok(());
            }
            let missing = subject.form.missing();
            if !missing.is_empty() {
                return Err(invalid_answers(missing));
            }
            if !subject.inherited.is_empty() {
                // Each attempt writes what it has just read, so none repeats an earlier one.
                let request = Request { id: RequestId(new_id::entropy()), fingerprint: 0 };
                let write = WriteContext { cx, caller, request };
                self.write_all_answers(write, subject.sets_with(&[])).await.map_err(definite)?;
            }
            Ok(())
        };
        let Err(refusal) = complete.await else { return Ok(()) };
        self.refuse_if_new(cx, self.event_group(event), request, refusal).await
    }

    /// Starts the answers of a ticket's next holder. Call it before the ticket is theirs, so that
    /// it never lacks its name. The set counts only if the transfer follows.
    pub async fn begin_answers(
        &self,
        write: WriteContext,
        recipient: &Account,
        ticket: &TicketRecord,
    ) -> BackendResult<()> {
        let asking = ticket.bundle.as_ref().map_or(ticket.event, |origin| origin.event);
        let event = self.event_with_questions(write.cx, asking).await?;
        let questions = event.questions();
        let set =
            AnswerSet::for_recipient(recipient.id, &recipient.name, asking, questions, ticket.id);
        let Some(set) = set else { return Ok(()) };
        let command =
            AccountCommand::SetAnswers { request: request_for(write.request, set.key), set };
        self.write_account(write.cx, recipient.id, &command).await.map_err(definite)?.check()
    }

    /// Returns the result of the first set. If only some are written, the outcome is unknown.
    async fn write_all_answers(
        &self,
        write: WriteContext,
        sets: Vec<AnswerSet>,
    ) -> BackendResult<Written<()>> {
        let mut sets = sets.into_iter();
        let first = sets.next().ok_or(Failure::NotFound("order"))?;
        let written = self.write_answers(write, first).await?;
        let others = join_all(sets.map(|set| self.write_answers(write, set))).await;
        others.into_iter().collect::<BackendResult<Vec<_>>>().map_err(unconfirmed)?;
        Ok(written)
    }

    async fn write_answers(
        &self,
        WriteContext { cx, caller, request }: WriteContext,
        set: AnswerSet,
    ) -> BackendResult<Written<()>> {
        let user = set.key.user;
        let is_audited = set.order.is_some() && caller.role >= Role::Seller;
        if caller.role < Role::Seller {
            self.take_over(cx, caller, user).await?;
        }
        let mut command =
            AccountCommand::SetAnswers { request: request_for(request, set.key), set };
        if is_audited {
            command = AccountCommand::Audited(audited(cx, caller, command));
        }
        let applied = self.write_account(cx, user, &command).await?;
        applied.check()?;
        Ok(applied.written(()))
    }

    /// Those of these sets that are stored.
    async fn read_answers(
        &self,
        cx: Context,
        keys: impl Iterator<Item = AnswersKey>,
    ) -> BackendResult<BTreeMap<AnswersKey, Vec<Answer>>> {
        let groups = by_group(keys, |key| self.user_group(key.user));
        let asked =
            groups.into_iter().map(|(group, keys)| self.ask(cx, group).stored_answers(keys));
        let sets = try_join_all(asked).await?.into_iter().flat_map(|read| read.value);
        Ok(sets.map(|set| (set.key, set.answers)).collect())
    }
}

/// One request can write several sets. Each has an id of its own, which a retry repeats.
fn request_for(request: Request, key: AnswersKey) -> Request {
    let occasion = match key.occasion {
        Occasion::Checkout(hold) => hold.0,
        Occasion::Transfer(ticket) => ticket.0,
    };
    let derived = new_id::request(b"answers", request.id.0, &occasion.to_le_bytes());
    Request { id: derived.id, ..request }
}

/// The failure of a write that only prepares the request, which has therefore had no effect.
fn definite(failure: Failure) -> Failure {
    if matches!(failure, Failure::Unknown) { Failure::NoQuorum(1_000) } else { failure }
}

fn invalid_answers(errors: Vec<FormError>) -> Failure {
    let problem = |FormError { pointer, code, detail }| Problem { pointer, code, detail };
    Failure::Invalid(errors.into_iter().map(problem).collect())
}
