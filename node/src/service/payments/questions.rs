//! Answering an event's questions. A request runs in the event's shard, which has the hold or the
//! order, and reads and writes the answers in the buyer's user group.

use std::sync::Arc;

use boxoffice_api::backend::{
    AnswersOf, AnswersView, BackendResult, Caller, Context, Failure, Freshness, Problem, Questions,
    Read, SaleAnswers, WriteContext, Written,
};
use boxoffice_ledger::command::{AccountCommand, Deadline, Event, EventStatus, Role};
use boxoffice_ledger::ids::{EventId, HoldId, OrderId};
use boxoffice_ledger::model::questions::{
    Answer, AnswerSet, AnswersKey, Form, FormError, Submission,
};
use boxoffice_ledger::outcome::{Rejection, StateReason};
use boxoffice_ledger::seats::EventSale;
use boxoffice_ledger::states::HoldState;
use boxoffice_macros::async_trait;

use crate::service::Service;
use crate::service::base::context::{linearizable, with_half_the_time};
use crate::service::base::writes::{audited, unconfirmed};
use crate::service::views::records::FoundOrder;

/// A hold or an order, and what one caller may do with its answers.
struct Subject {
    key: AnswersKey,
    order: Option<OrderId>,
    /// Without answers, until [`Service::load_answers`] adds them.
    form: Form,
    /// The positions of tickets that the buyer no longer has.
    transferred: Vec<u16>,
    /// Why the caller can change nothing.
    refusal: Option<Rejection>,
}

impl Subject {
    fn into_view(self) -> AnswersView {
        AnswersView { form: self.form, may_change: self.refusal.is_none() }
    }
}

#[async_trait]
impl Questions for Service {
    async fn get_answers(
        &self,
        cx: Context,
        caller: Caller,
        of: AnswersOf,
    ) -> BackendResult<Read<AnswersView>> {
        let mut found = self.subject_of_answers(cx, caller, of).await?;
        if let Some(ended @ Rejection::HoldEnded { .. }) = &found.value.refusal {
            return Err(Failure::Rejected(ended.clone(), found.revision));
        }
        self.load_answers(cx, &mut found.value).await?;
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
        let Read { value: mut subject, revision, .. } =
            self.subject_of_answers(linearizable(cx), caller, of).await?;
        self.load_answers(linearizable(cx), &mut subject).await?;
        let buyer = subject.key.user;
        let checked = match &subject.refusal {
            Some(refusal) => Err(Failure::Rejected(refusal.clone(), revision)),
            None => subject.form.submit(&sent).map_err(invalid_answers),
        };
        let answers = match checked {
            Ok(answers) => answers,
            Err(refusal) => {
                self.refuse_if_new(cx, self.user_group(buyer), request, refusal).await?;
                Vec::new()
            }
        };

        let set = AnswerSet { key: subject.key, order: subject.order, answers };
        let mut command = AccountCommand::SetAnswers { request, set };
        if subject.order.is_some() && caller.role >= Role::Seller {
            command = AccountCommand::Audited(audited(cx, caller, command));
        }
        let applied = self.write_account(cx, buyer, &command).await?;
        applied.check()?;
        let fresh = Context { freshness: Freshness::AtLeast(applied.revision), ..cx };
        self.load_answers(fresh, &mut subject).await.map_err(unconfirmed)?;
        Ok(applied.written(subject.into_view()))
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
    /// Whether a payment needs [`Service::check_answered`]. It does if this node lacks the event.
    pub(super) fn may_require_answers(&self, event: EventId) -> bool {
        self.replicas.catalog.read().event(event).is_none_or(Event::has_required_question)
    }

    /// Refuses a new payment while a required answer is missing, or cannot be read. The refusal is
    /// not in the log, so the same request can succeed later.
    pub(super) async fn check_answered(
        &self,
        write: WriteContext,
        event: EventId,
        hold: HoldId,
    ) -> BackendResult<()> {
        let WriteContext { cx, caller, request } = write;
        let missing = async {
            let cx = with_half_the_time(cx);
            let mut subject = self.subject_of_hold(cx, caller, event, hold).await?.value;
            if subject.refusal.is_some() {
                // The ledger tells how the hold has ended.
                return Ok(Vec::new());
            }
            self.load_answers(linearizable(cx), &mut subject).await?;
            Ok::<_, Failure>(subject.form.missing())
        };
        let refusal = match missing.await {
            Ok(missing) if missing.is_empty() => return Ok(()),
            Ok(missing) => invalid_answers(missing),
            Err(failure) => failure,
        };
        self.refuse_if_new(cx, self.event_group(event), request, refusal).await
    }

    async fn subject_of_answers(
        &self,
        cx: Context,
        caller: Caller,
        of: AnswersOf,
    ) -> BackendResult<Read<Subject>> {
        match of {
            AnswersOf::Hold(event, hold) => self.subject_of_hold(cx, caller, event, hold).await,
            AnswersOf::Order(order) => self.subject_of_order(cx, caller, order).await,
        }
    }

    async fn subject_of_hold(
        &self,
        cx: Context,
        caller: Caller,
        event: EventId,
        hold: HoldId,
    ) -> BackendResult<Read<Subject>> {
        let questions = self.event_with_questions(cx, event).await?.questions().to_vec();
        let found = self.own_hold(cx, caller, event, hold).await?;
        let held = &found.value.hold;
        let places: u32 = held.areas.iter().map(|(_, quantity)| quantity).sum();
        let form = Form {
            questions,
            tickets: held.seats.len() as u16 + places as u16,
            locked_tickets: Vec::new(),
            answers: Vec::new(),
            may_change_names: true,
            may_skip: false,
        };
        let is_live = matches!(held.state, HoldState::Active | HoldState::Paying);
        let refusal = (!is_live).then_some(Rejection::HoldEnded { state: held.state });
        let key = AnswersKey { user: caller.user, event, hold };
        Ok(found.map(|_| Subject { key, order: None, form, transferred: Vec::new(), refusal }))
    }

    async fn subject_of_order(
        &self,
        cx: Context,
        caller: Caller,
        id: OrderId,
    ) -> BackendResult<Read<Subject>> {
        let FoundOrder { event, order, .. } = self.order_of(cx, caller, id).await?.value;
        let key = AnswersKey { user: order.user, event, hold: order.hold };
        let event = self.event_with_questions(cx, event).await?;
        let is_erased = !event.questions().is_empty()
            && self.ask_user(cx, key.user).account_is_erased(key.user).await?.value;

        let local = Context { freshness: Freshness::Local, ..cx };
        let sale = self.frozen_sale(local, key.event).await?;
        let mut transferred = Vec::new();
        let mut locked_tickets = Vec::new();
        for (ordinal, (ticket_id, ticket)) in (0_u16..).zip(order.tickets()) {
            let is_transferred = sale.value.holder_of(&order, ticket_id) != order.user;
            transferred.extend(is_transferred.then_some(ordinal));
            locked_tickets.extend((is_transferred || ticket.void).then_some(ordinal));
        }

        let now = self.clock();
        let is_staff = caller.role >= Role::Seller;
        let refusal = match () {
            () if is_erased => {
                Some(Rejection::WrongState { detail: "the buyer's data is erased".into() })
            }
            () if order.bundle.is_some() => {
                Some(StateReason::FromBundle.refusal("answer on the order of the bundle"))
            }
            () if !order.was_confirmed() => {
                Some(StateReason::Void.refusal("the order is not paid: answer on its hold"))
            }
            () if is_staff => None,
            () if event.status == EventStatus::Cancelled => {
                Some(StateReason::EventCancelled.refusal("the event is cancelled"))
            }
            () if !order.has_valid_ticket() => {
                Some(StateReason::Void.refusal("the order has no valid ticket"))
            }
            () if event.doors().open <= now => {
                Some(StateReason::DoorsOpen.refusal("the doors are open: ask the box office"))
            }
            () => None,
        };
        let form = Form {
            questions: event.questions().to_vec(),
            tickets: order.tickets.len() as u16,
            locked_tickets,
            answers: Vec::new(),
            may_change_names: is_staff || self.may_buyers_rename(&event),
            may_skip: is_staff,
        };
        Ok(sale.map(|_| Subject { key, order: Some(id), form, transferred, refusal }))
    }

    /// A new name hands a ticket to somebody else, as a transfer does. On a bundle, it does that on
    /// every date.
    fn may_buyers_rename(&self, event: &Event) -> bool {
        let now = self.clock();
        let may_transfer = |event: &Event| {
            event.terms.entry.transfer
                && event.deadline(Deadline::Transfers).is_none_or(|until| now < until)
        };
        let Some(bundle) = event.bundle() else { return may_transfer(event) };
        let catalog = self.replicas.catalog.read();
        let dates = bundle.dates.iter().filter_map(|&date| catalog.event(date));
        dates.filter(|date| date.status != EventStatus::Cancelled).all(may_transfer)
    }

    /// Reads this node's catalog, so that a sale goes on without the catalog's quorum.
    async fn event_with_questions(&self, cx: Context, id: EventId) -> BackendResult<Arc<Event>> {
        let cx = Context { freshness: Freshness::Local, ..cx };
        let found =
            self.find(cx, &self.replicas.catalog, |catalog| self.listing(catalog, id)).await?;
        Ok(found.ok_or(Failure::NotFound("event"))?.value.event)
    }

    async fn load_answers(&self, cx: Context, subject: &mut Subject) -> BackendResult<()> {
        if subject.form.questions.is_empty() {
            return Ok(());
        }
        let sets = self.ask_user(cx, subject.key.user).stored_answers(vec![subject.key]).await?;
        let is_shown = |answer: &Answer| {
            answer.field.ticket.is_none_or(|ticket| !subject.transferred.contains(&ticket))
        };
        subject.form.answers =
            sets.value.into_iter().flat_map(|set| set.answers).filter(is_shown).collect();
        Ok(())
    }
}

fn invalid_answers(errors: Vec<FormError>) -> Failure {
    let problem = |FormError { pointer, code, detail }| Problem { pointer, code, detail };
    Failure::Invalid(errors.into_iter().map(problem).collect())
}
