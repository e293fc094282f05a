//! Who may see and change which answers of a hold or an order, and in which sets they are.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use boxoffice_api::backend::{
    AnswersOf, AnswersView, BackendResult, Caller, Context, Failure, Freshness, Read,
};
use boxoffice_ledger::command::{Deadline, Event, EventStatus, Role};
use boxoffice_ledger::ids::{EventId, OrderId, TicketId, UserId};
use boxoffice_ledger::model::orders::{Order, order_of};
use boxoffice_ledger::model::questions::{Answer, AnswerSet, AnswersKey, Form, Occasion, Per};
use boxoffice_ledger::model::tickets::TicketRecord;
use boxoffice_ledger::outcome::{HoldInfo, Rejection, StateReason};
use boxoffice_ledger::states::HoldState;
use futures::future::try_join_all;

use crate::service::Service;
use crate::service::base::context::linearizable;

/// A hold or an order, and what one caller may do with its answers.
pub(super) struct Subject {
    pub order: Option<OrderId>,
    pub form: Form,
    /// Why the caller can change nothing.
    pub refusal: Option<Rejection>,
    /// The answers of the form that come from the old tickets of an exchange, and are not stored.
    pub inherited: Vec<Answer>,
    /// The set of each position that the caller can see; `None` is the order itself.
    keys: BTreeMap<Option<u16>, AnswersKey>,
    /// Whether the order's own answers cannot change.
    is_order_locked: bool,
    /// For a date's order from a bundle: the bundle, and the order there.
    bundle: Option<(Arc<Event>, OrderId)>,
}

impl Subject {
    pub fn into_view(self) -> AnswersView {
        let ticket = |ordinal| Some(TicketId::of_order(self.order?, ordinal));
        let terms = self.bundle.as_ref().and_then(|(bundle, _)| bundle.bundle());
        AnswersView {
            may_change: self.refusal.is_none(),
            tickets: (0..self.form.tickets).filter_map(ticket).collect(),
            dates: terms.map_or(1, |terms| terms.dates.len()),
            form: self.form,
        }
    }

    /// The sets to write for these new answers: one for each that the caller can change.
    pub fn sets_with(&self, answers: &[Answer]) -> Vec<AnswerSet> {
        let is_new = |old: &&Answer| answers.iter().all(|new| new.field != old.field);
        let all = answers.iter().chain(self.inherited.iter().filter(is_new));
        let set = |key| {
            let own = all.clone().filter(|one| self.keys.get(&one.field.ticket) == Some(&key));
            AnswerSet { key, order: self.order, answers: own.cloned().collect(), imported: None }
        };
        let open = self.keys.iter().filter(|(position, _)| self.is_open(**position));
        BTreeSet::from_iter(open.map(|(_, key)| *key)).into_iter().map(set).collect()
    }

    /// The sets that give the `answers` for another date to the same person's tickets on this one.
    pub fn sets_like(&self, other: &Self, answers: &[Answer]) -> Vec<AnswerSet> {
        let user = |subject: &Self, position| subject.keys.get(&position).map(|key| key.user);
        let is_copied = |Answer { field, .. }: &&Answer| {
            user(self, field.ticket) == user(other, field.ticket)
                && !self.form.is_locked_name(*field)
        };
        let mut sets = self.sets_with(&Vec::from_iter(answers.iter().filter(is_copied).cloned()));
        sets.retain(|set| self.refusal.is_none() && !set.answers.is_empty());
        sets
    }

    fn is_open(&self, position: Option<u16>) -> bool {
        position.map_or(!self.is_order_locked, |at| !self.form.locked_tickets.contains(&at))
    }
}

impl Service {
    pub(super) async fn subject_of_answers(
        &self,
        cx: Context,
        caller: Caller,
        of: AnswersOf,
    ) -> BackendResult<Read<Subject>> {
        match of {
            AnswersOf::Hold(event, hold) => {
                let event = self.event_with_questions(cx, event).await?;
                let found = self.own_hold(cx, caller, event.id, hold).await?;
                let subject = self.subject_of_hold(cx, caller, &event, &found.value.hold).await?;
                Ok(found.map(|_| subject))
            }
            AnswersOf::Order { id, .. } => {
                let found = self.find_order(cx, id, Some(caller.user)).await?;
                let found = found.ok_or(Failure::NotFound("order"))?.value;
                let local = Context { freshness: Freshness::Local, ..cx };
                let sale = self.frozen_sale(local, found.event).await?;
                let tickets = found.order.tickets().filter_map(|(id, _)| sale.value.ticket(id));
                let tickets = Vec::from_iter(tickets);
                let subject =
                    self.subject_of_order(cx, caller, found.event, &found.order, &tickets);
                let subject = subject.await?.ok_or(Failure::NotFound("order"))?;
                Ok(sale.map(|_| subject))
            }
        }
    }

    /// The hold of an exchange has the old answers until it has its own, and always those names
    /// that the buyer could not change.
    pub(super) async fn subject_of_hold(
        &self,
        cx: Context,
        caller: Caller,
        event: &Event,
        held: &HoldInfo,
    ) -> BackendResult<Subject> {
        let places: u32 = held.areas.iter().map(|(_, quantity)| quantity).sum();
        let mut form = Form {
            questions: event.questions().to_vec(),
            tickets: held.seats.len() as u16 + places as u16,
            locked_tickets: Vec::new(),
            locked_names: Vec::new(),
            answers: Vec::new(),
            may_skip: false,
        };
        let occasion = Occasion::Checkout(held.hold);
        let key = AnswersKey { user: caller.user, event: event.id, occasion };
        let is_live = matches!(held.state, HoldState::Active | HoldState::Paying);

        let mut inherited = Vec::new();
        if is_live && !form.questions.is_empty() {
            let stored = self.read_answers(cx, [key].into_iter()).await?.remove(&key);
            if let Some(old) = &held.replaces
                && let Some(&first) = old.tickets.first()
                && let Some(subject) =
                    self.subject_of_any_order(cx, caller, old.event, order_of(first).0).await?
            {
                let replaced = Vec::from_iter(old.tickets.iter().map(|&id| order_of(id).1));
                inherited = form.inherit(&subject.form, &replaced);
            }
            if let Some(stored) = stored {
                inherited.retain(|old| form.is_locked_name(old.field) && !stored.contains(old));
                form.answers = stored;
                form.answers.retain(|own| inherited.iter().all(|old| old.field != own.field));
            }
            form.answers.extend(inherited.iter().cloned());
        }

        let positions = [None].into_iter().chain((0..form.tickets).map(Some));
        Ok(Subject {
            order: None,
            keys: positions.map(|position| (position, key)).collect(),
            form,
            refusal: (!is_live).then_some(Rejection::HoldEnded { state: held.state }),
            inherited,
            is_order_locked: false,
            bundle: None,
        })
    }

    /// The orders for the same seats on the other coming dates of a subject's bundle.
    pub(super) async fn subjects_of_other_dates(
        &self,
        cx: Context,
        caller: Caller,
        subject: &Subject,
    ) -> BackendResult<Vec<Subject>> {
        let Some((bundle, order)) = &subject.bundle else { return Ok(Vec::new()) };
        let dates = self.coming_dates(cx, bundle.id).await?.unwrap_or_default();
        let orders = dates.into_iter().map(|date| (date, OrderId::of_date(*order, date)));
        let others = orders
            .filter(|(_, id)| Some(*id) != subject.order)
            .map(|(date, id)| self.subject_of_any_order(linearizable(cx), caller, date, id));
        Ok(try_join_all(others).await?.into_iter().flatten().collect())
    }

    /// As [`Service::subject_of_order`], for an order that may be in another shard.
    async fn subject_of_any_order(
        &self,
        cx: Context,
        caller: Caller,
        event: EventId,
        id: OrderId,
    ) -> BackendResult<Option<Subject>> {
        let Some(found) = self.ask_event(cx, event).order(event, id).await?.value else {
            return Ok(None);
        };
        let tickets = self.ask_event(cx, event).order_tickets(event, id).await?.value;
        self.subject_of_order(cx, caller, event, &found.order, &tickets).await
    }

    /// `None` unless the caller is a seller, bought the order, or has one of its `tickets`.
    async fn subject_of_order(
        &self,
        cx: Context,
        caller: Caller,
        event: EventId,
        order: &Order,
        tickets: &[TicketRecord],
    ) -> BackendResult<Option<Subject>> {
        let is_staff = caller.role >= Role::Seller;
        let buyer = if is_staff { caller } else { self.acting_for(cx, caller, order.user).await? };
        let is_own = |user: UserId| is_staff || user == caller.user || user == buyer.user;
        let checkout = AnswersKey::of_order(event, order);
        let mut candidates = BTreeMap::new();
        candidates.extend(is_own(order.user).then(|| (None, vec![checkout])));
        for ticket in tickets.iter().filter(|ticket| is_own(ticket.user)) {
            let keys = AnswersKey::of_ticket(event, order, ticket.id, ticket.user);
            candidates.insert(Some(order_of(ticket.id).1), keys.collect());
        }
        if candidates.is_empty() {
            return Ok(None);
        }

        let asking = self.event_with_questions(cx, checkout.event).await?;
        let event = self.event_with_questions(cx, event).await?;
        let all = BTreeSet::from_iter(candidates.values().flatten().copied());
        let all = if asking.questions().is_empty() { BTreeSet::new() } else { all };
        let stored = self.read_answers(cx, all.iter().copied()).await?;
        let erased = self.erased_among(cx, all.iter().map(|key| key.user).collect()).await?;

        let chosen = candidates.into_iter().filter_map(|(position, keys)| {
            let key = keys.iter().find(|key| stored.contains_key(key)).or(keys.last())?;
            Some((position, *key))
        });
        let keys = BTreeMap::from_iter(chosen);
        let answers = keys.iter().flat_map(|(position, key)| {
            stored.get(key).into_iter().flatten().filter(|one| one.field.ticket == *position)
        });
        // A buyer's set for a bundle holds on all dates, so only its own order changes it.
        let is_locked = |position| {
            keys.get(&position).is_none_or(|key: &AnswersKey| {
                erased.contains(&key.user) || (order.bundle.is_some() && *key == checkout)
            })
        };
        let all_tickets = (0_u16..).zip(order.tickets.iter());
        let locked = all_tickets.filter(|(at, ticket)| ticket.void || is_locked(Some(*at)));
        let count = order.tickets.len() as u16;
        let may_rename = is_staff || self.may_holders_rename(&event);
        let mut form = Form {
            questions: asking.questions().to_vec(),
            tickets: count,
            locked_tickets: locked.map(|(at, _)| at).collect(),
            locked_names: if may_rename { Vec::new() } else { (0..count).collect() },
            answers: answers.cloned().collect(),
            may_skip: is_staff,
        };
        let is_order_locked = is_locked(None);
        form.questions.retain(|asked| asked.per == Per::Ticket || !is_order_locked);

        let has_open_ticket = form.locked_tickets.len() < order.tickets.len();
        let is_all_locked = is_order_locked && !has_open_ticket;
        let refusal = match () {
            () if is_all_locked && !erased.is_empty() => {
                Some(Rejection::WrongState { detail: "the buyer's data is erased".into() })
            }
            () if is_all_locked && order.bundle.is_some() && is_own(order.user) => {
                Some(StateReason::FromBundle.refusal("answer on the order of the bundle"))
            }
            () if !order.was_confirmed() => {
                Some(StateReason::Void.refusal("the order is not paid: answer on its hold"))
            }
            () if is_all_locked => Some(StateReason::Void.refusal("the ticket is void")),
            () if is_staff => None,
            () if event.status == EventStatus::Cancelled => {
                Some(StateReason::EventCancelled.refusal("the event is cancelled"))
            }
            () if !order.has_valid_ticket() => {
                Some(StateReason::Void.refusal("the order has no valid ticket"))
            }
            () if event.doors().open <= self.clock() => {
                Some(StateReason::DoorsOpen.refusal("the doors are open: ask the box office"))
            }
            () => None,
        };
        let bundle = order.bundle.as_ref().map(|origin| (asking, origin.order));
        let inherited = Vec::new();
        let order = Some(order.id);
        Ok(Some(Subject { order, form, refusal, inherited, keys, is_order_locked, bundle }))
    }

    async fn erased_among(
        &self,
        cx: Context,
        users: BTreeSet<UserId>,
    ) -> BackendResult<Vec<UserId>> {
        let asked = users.into_iter().map(|user| async move {
            let is_erased = self.ask_user(cx, user).account_is_erased(user).await?.value;
            Ok::<_, Failure>(is_erased.then_some(user))
        });
        Ok(try_join_all(asked).await?.into_iter().flatten().collect())
    }

    /// A new name hands a ticket to somebody else, as a transfer does. On a bundle, it does that on
    /// every date.
    fn may_holders_rename(&self, event: &Event) -> bool {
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
    pub(super) async fn event_with_questions(
        &self,
        cx: Context,
        id: EventId,
    ) -> BackendResult<Arc<Event>> {
        let cx = Context { freshness: Freshness::Local, ..cx };
        let found =
            self.find(cx, &self.replicas.catalog, |catalog| self.listing(catalog, id)).await?;
        Ok(found.ok_or(Failure::NotFound("event"))?.value.event)
    }
}
