//! Answers to an event's questions: those of one hold or order, and those of many orders for staff.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use boxoffice_ledger::command::Event;
use boxoffice_ledger::ids::{EventId, HoldId, OrderId, TicketId, UserId};
use boxoffice_ledger::model::orders::{Order, order_of};
use boxoffice_ledger::model::questions::{
    Answer, Field, Form, Per, Question, QuestionKind, Submission,
};
use boxoffice_ledger::seats::EventSale;
use boxoffice_macros::async_trait;

use crate::backend::{BackendResult, Caller, Context, Found, People, Read, WriteContext, Written};

/// What answers belong to.
#[derive(Clone, Copy, Debug)]
pub enum AnswersOf {
    /// A live hold of the caller.
    Hold(EventId, HoldId),
    /// An order of the caller, or any order for sellers.
    Order(OrderId),
}

/// The answers for a hold or an order, and what the caller may do with them now.
#[derive(Clone, Debug)]
pub struct AnswersView {
    /// Without the answers for transferred tickets.
    pub form: Form,
    pub may_change: bool,
}

/// The answers for some orders of a sale. An answer is `?` if no replica of its buyer responded.
pub struct SaleAnswers {
    pub event: Arc<Event>,
    pub sale: Arc<EventSale>,
    /// See [`Found::bundles`].
    pub bundles: Vec<Arc<Event>>,
    /// By buyer and hold.
    pub known: BTreeMap<(UserId, HoldId), Vec<Answer>>,
    pub unreachable: BTreeSet<UserId>,
}

#[async_trait]
pub trait Questions: Send + Sync + 'static {
    /// Fails if the buyer's user group does not respond, or if the hold has ended.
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
        let events = std::iter::once(&self.event.event).chain(&self.bundles);
        let mut all: Vec<&Question> = Vec::new();
        for asked in events.flat_map(|event| event.questions()) {
            if asked.per == per && !all.iter().any(|known| known.is_same_as(asked)) {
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

    /// The answer to a question that is asked once for an order.
    pub fn of_order(&self, order: OrderId, question: &Question) -> Option<&str> {
        self.text(self.sale.order_ref(order)?, None, question)
    }

    /// The answer for a ticket. A transferred one has only a name: that of its holder in `people`.
    pub fn of_ticket<'a>(
        &'a self,
        ticket: TicketId,
        question: &Question,
        people: &'a People,
    ) -> Option<&'a str> {
        let (id, ordinal) = order_of(ticket);
        let order = self.sale.order_ref(id)?;
        let holder = self.sale.holder_of(order, ticket);
        if holder == order.user {
            return self.text(order, Some(ordinal), question);
        }
        let name = people.get(&holder)?.name.as_str();
        (question.kind == QuestionKind::Name && !name.is_empty()).then_some(name)
    }

    /// The name on a ticket.
    pub fn name<'a>(&'a self, ticket: TicketId, people: &'a People) -> Option<&'a str> {
        let event = self.asking_event(self.sale.order_ref(order_of(ticket).0)?)?;
        self.of_ticket(ticket, event.questions().get(usize::from(event.name_question()?))?, people)
    }

    fn text(&self, order: &Order, ticket: Option<u16>, wanted: &Question) -> Option<&str> {
        let mut asked = (0_u8..).zip(self.asking_event(order)?.questions());
        let (question, _) = asked.find(|(_, asked)| asked.is_same_as(wanted))?;
        if self.unreachable.contains(&order.user) {
            return Some("?");
        }
        Field { ticket, question }.text_in(self.known.get(&(order.user, order.hold))?)
    }
}
