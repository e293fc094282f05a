//! Answers to an event's questions: those of one hold or order, and those of many orders for staff.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use boxoffice_ledger::command::Event;
use boxoffice_ledger::ids::{EventId, HoldId, OrderId, TicketId, UserId};
use boxoffice_ledger::model::orders::{Order, order_of};
use boxoffice_ledger::model::questions::{
    Answer, AnswersKey, Field, Form, Per, Question, QuestionKind, Submission,
};
use boxoffice_ledger::seats::EventSale;
use boxoffice_macros::async_trait;

use crate::backend::{BackendResult, Caller, Context, Found, Read, WriteContext, Written};

/// What answers belong to.
#[derive(Clone, Copy, Debug)]
pub enum AnswersOf {
    /// A live hold of the caller.
    Hold(EventId, HoldId),
    /// An order that the caller bought or has a ticket of, or any order for sellers.
    Order {
        id: OrderId,
        /// Whether a write also reaches the same transferred tickets on all coming dates of their
        /// bundle.
        all_dates: bool,
    },
}

/// The answers for a hold or an order, and what the caller may do with them now.
#[derive(Clone, Debug)]
pub struct AnswersView {
    pub form: Form,
    pub may_change: bool,
    /// Those of the order; empty for a hold.
    pub tickets: Vec<TicketId>,
    /// The most dates that one write can reach.
    pub dates: usize,
}

/// The answers for some orders of a sale. An answer is `?` if no replica of its set responded.
pub struct SaleAnswers {
    pub event: Arc<Event>,
    pub sale: Arc<EventSale>,
    /// See [`Found::bundles`].
    pub bundles: Vec<Arc<Event>>,
    pub known: BTreeMap<AnswersKey, Vec<Answer>>,
    pub unreachable: BTreeSet<UserId>,
}

#[async_trait]
pub trait Questions: Send + Sync + 'static {
    /// Fails if a user group with its answers does not respond, or if the hold has ended.
    async fn get_answers(
        &self,
        cx: Context,
        caller: Caller,
        of: AnswersOf,
    ) -> BackendResult<Read<AnswersView>>;
    /// Replaces all answers that the caller may change.
    async fn set_answers(
        &self,
        write: WriteContext,
        of: AnswersOf,
        sent: Submission,
    ) -> BackendResult<Written<AnswersView>>;
    /// Asks no group about orders without questions. The caller must have checked the right to see
    /// the answers.
    async fn sale_answers(
        &self,
        cx: Context,
        event: Arc<Event>,
        sale: Arc<EventSale>,
        orders: Vec<OrderId>,
    ) -> BackendResult<SaleAnswers>;
}

impl<I> Found<I> {
    /// The questions of this kind that the event asks, and then the further ones of its bundles.
    pub fn questions(&self, per: Per) -> Vec<&Question> {
        let is_wanted = |asked: &&Question| asked.per == per;
        let mut all = Vec::from_iter(self.event.event.questions().iter().filter(is_wanted));
        for asked in self.bundles.iter().flat_map(|bundle| bundle.questions()).filter(is_wanted) {
            if !all.iter().any(|known| known.asks_same_as(asked)) {
                all.push(asked);
            }
        }
        all
    }

    /// Whether any ticket of the sale can have a name.
    pub fn asks_names(&self) -> bool {
        self.questions(Per::Ticket).iter().any(|asked| asked.kind == QuestionKind::Name)
    }

    /// Loads the answers for these orders of the sale. An order may be listed several times.
    pub async fn answers(
        &self,
        backend: &dyn Questions,
        cx: Context,
        orders: Vec<OrderId>,
    ) -> BackendResult<SaleAnswers> {
        let event = Arc::clone(&self.event.event);
        backend.sale_answers(cx, event, Arc::clone(&self.sale), orders).await
    }
}

impl SaleAnswers {
    /// The event at whose checkout the buyer has answered: the order's bundle, if it has one.
    pub fn asking_event(&self, order: &Order) -> Option<&Event> {
        let Some(origin) = &order.bundle else { return Some(&self.event) };
        self.bundles.iter().map(Arc::as_ref).find(|bundle| bundle.id == origin.event)
    }

    /// The sets that can have the answers for a ticket. See [`AnswersKey::of_ticket`].
    pub fn keys_of(&self, order: &Order, ticket: TicketId) -> impl Iterator<Item = AnswersKey> {
        AnswersKey::of_ticket(self.event.id, order, ticket, self.sale.holder_of(order, ticket))
    }

    /// The answer to a question that is asked once for an order.
    pub fn of_order(&self, order: OrderId, question: &Question) -> Option<&str> {
        let order = self.sale.order_ref(order)?;
        let question = question.counterpart_in(self.asking_event(order)?.questions())?.id;
        self.text([AnswersKey::of_order(self.event.id, order)], Field { ticket: None, question })
    }

    /// The answer to a question that is asked for each ticket.
    pub fn of_ticket(&self, ticket: TicketId, question: &Question) -> Option<&str> {
        let (order, ordinal) = order_of(ticket);
        let order = self.sale.order_ref(order)?;
        let question = question.counterpart_in(self.asking_event(order)?.questions())?.id;
        self.text(self.keys_of(order, ticket), Field { ticket: Some(ordinal), question })
    }

    /// Whether the question for the name on a ticket is active for an order.
    pub fn asks_name(&self, order: OrderId) -> bool {
        let event = self.sale.order_ref(order).and_then(|order| self.asking_event(order));
        let questions = event.map(Event::questions).unwrap_or_default();
        questions.iter().any(|asked| asked.kind == QuestionKind::Name && asked.is_active)
    }

    /// The name on a ticket.
    pub fn name(&self, ticket: TicketId) -> Option<&str> {
        let (order, ordinal) = order_of(ticket);
        let order = self.sale.order_ref(order)?;
        let question = self.asking_event(order)?.name_question()?;
        self.text(self.keys_of(order, ticket), Field { ticket: Some(ordinal), question })
    }

    fn text(&self, keys: impl IntoIterator<Item = AnswersKey>, field: Field) -> Option<&str> {
        for key in keys {
            if self.unreachable.contains(&key.user) {
                return Some("?");
            }
            if let Some(answers) = self.known.get(&key) {
                return field.text_in(answers);
            }
        }
        None
    }
}
