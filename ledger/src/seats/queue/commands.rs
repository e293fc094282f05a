//! Commands of an event's queue, and its effects on holds and payments. Those of the waiting list
//! are in `waitlist`, and those of the close in `close`.

use alloc::sync::Arc;

use super::{
    Closing, Draw, Queue, QueueEntry, QueueState, QueueStep, hash_bypass, hash_entry, hash_queue,
};
use crate::command::QueueCommand;
use crate::ids::{PersonId, UserId};
use crate::limits::QUEUE_PEOPLE_MAX;
use crate::model::change::Change;
use crate::model::origin::Origin;
use crate::model::queue::{
    Brake, Commitment, Identity, QueueAction, QueueReason, QueueSession, QueueTerms, SESSIONS_MAX,
};
use crate::outcome::{Rejection, Reply, SeatOutcome, StateReason};
use crate::seats::booking::lifecycle::not_found;
use crate::seats::booking::waitlist::{NO_PLACE, Waiting};
use crate::seats::payments::pay::{Decision, wrong};
use crate::seats::transaction::Transaction;
use crate::states::SaleState;

const DONE: Decision = Ok(Reply::first(SeatOutcome::Done));

/// The command was carried out before.
const DONE_BEFORE: Decision = Ok(Reply::repeat(SeatOutcome::Done));

fn refused(reason: QueueReason) -> Rejection {
    Rejection::QueueRefused { reason }
}

impl Transaction<'_> {
    pub(crate) fn queue_command(&mut self, command: &QueueCommand) -> Decision {
        let is_removed = self.sale.queue().is_some_and(|queue| queue.is_removed);
        match command {
            QueueCommand::Create { .. } if is_removed => {
                Err(wrong("people had joined the removed queue, and an event has only one draw"))
            }
            QueueCommand::Join { .. }
            | QueueCommand::Enter { .. }
            | QueueCommand::Control { .. }
                if is_removed =>
            {
                Err(not_found("queue"))
            }
            QueueCommand::Create { terms, commitment, .. } => self.create_queue(terms, *commitment),
            QueueCommand::Join { people, .. } => self.join(people),
            QueueCommand::Close { .. } => self.close_queue(),
            QueueCommand::Draw { secret, beacon, distinct, .. } => {
                self.draw(Draw { secret: *secret, beacon: *beacon, distinct: *distinct })
            }
            QueueCommand::Enter { person, number, user, proof, origin, .. } => {
                self.enter(*person, *number, *user, *proof, origin.map_or(0, Origin::network))
            }
            QueueCommand::Watch { term, .. } => self.watch_queue(*term),
            QueueCommand::Void { people, .. } => self.void_places(people),
            QueueCommand::Admit { is_slow, brake, .. } => self.admit(*is_slow, *brake),
            QueueCommand::Control { action, .. } => self.control_queue(*action),
            QueueCommand::Restored { commitment, .. } => self.queue_restored(*commitment),
            QueueCommand::JoinWaitlist {
                user,
                position,
                quantity,
                max_price,
                bounds,
                person,
                mailbox,
                ..
            } => {
                let position = position.unwrap_or(NO_PLACE);
                let since = self.now.steady;
                self.join_waitlist(
                    Waiting {
                        position,
                        since,
                        user: *user,
                        quantity: *quantity,
                        max_price: *max_price,
                    },
                    *person,
                    *mailbox,
                    *bounds,
                )
            }
            QueueCommand::LeaveWaitlist { user, .. } => self.leave_waitlist(*user),
            QueueCommand::SalesEnd { at, .. } => {
                self.set_sales_end(Some(*at));
                DONE
            }
        }
    }

    pub(crate) fn queue(&self) -> Result<&Queue, Rejection> {
        self.sale.queue().ok_or_else(|| not_found("queue"))
    }

    /// Changes the queue's own record.
    pub(crate) fn change_queue(&mut self, change: impl FnOnce(&mut Queue)) {
        let event = self.sale.id;
        let Some(queue) = self.sale.queue.as_mut().map(Arc::make_mut) else { return };
        let served = queue.serves_waitlist();
        self.digest.remove(hash_queue(event, queue));
        change(queue);
        self.digest.add(hash_queue(event, queue));
        self.sale.waitlist.is_outdated |= queue.serves_waitlist() != served;
    }

    fn change_entry(&mut self, number: u32, change: impl FnOnce(&mut QueueEntry)) {
        let event = self.sale.id;
        let queue = self.sale.queue.as_mut().map(Arc::make_mut);
        let Some(entry) = queue.and_then(|queue| queue.entries.get_mut(&number)) else { return };
        self.digest.remove(hash_entry(event, number, entry));
        change(entry);
        self.digest.add(hash_entry(event, number, entry));
    }

    /// Refuses a step that is not the next one, or not due.
    pub(crate) fn check_step_due(&self, step: QueueStep) -> Result<(), Rejection> {
        if self.sale.queue_step(self.now) == Some(step) {
            Ok(())
        } else {
            Err(wrong("this step of the queue is not due"))
        }
    }

    fn check_sale_not_over(&self) -> Result<(), Rejection> {
        match self.sale.head.state {
            state @ (SaleState::Closed | SaleState::Cancelled) => {
                Err(Rejection::SaleNotOpen { state, opens_at: None })
            }
            _ => Ok(()),
        }
    }

    fn create_queue(&mut self, terms: &QueueTerms, commitment: Commitment) -> Decision {
        self.check_sale_not_over()?;
        if self.sale.queue.is_some() {
            return Err(wrong("the event already has a queue"));
        }
        for code in self.sale.active_presale_codes() {
            self.sale.check_fits_queue(code, self.now.clock)?;
        }
        let queue = Queue::new(terms.clone(), commitment, self.now.clock);
        self.digest.add(hash_queue(self.sale.id, &queue));
        self.sale.queue = Some(Arc::new(queue));
        self.sale.holding = self.sale.holding_in_queue();
        self.changes.push(Change::Queue { event: self.sale.id });
        DONE
    }

    fn join(&mut self, people: &[PersonId]) -> Decision {
        self.check_sale_not_over()?;
        let queue = self.queue()?;
        let first = queue.list.count();
        let early = queue.closing.is_none();
        if first.saturating_add(people.len() as u64) > QUEUE_PEOPLE_MAX {
            return Err(StateReason::QueueFull.refusal("the queue is full"));
        }
        self.change_queue(|queue| queue.list.extend(people));
        self.changes.push(Change::Joined { event: self.sale.id, first, people: people.to_vec() });
        Ok(Reply::first(SeatOutcome::Joined { first, early }))
    }

    fn draw(&mut self, draw: Draw) -> Decision {
        let queue = self.queue()?;
        if queue.draw.as_ref() == Some(&draw) {
            return DONE_BEFORE;
        }
        self.check_step_due(QueueStep::Draw).map_err(|_not_due| {
            match (&queue.closing, &queue.draw) {
                (None, _) => wrong("the draw is not due: people can still join early"),
                (_, Some(_)) => wrong("the draw has already taken place"),
                (Some(Closing { early: 0, .. }), _) => {
                    wrong("there is no draw, because nobody joined early")
                }
                _ => wrong(
                    "the draw is not due: the beacon's value counts from a minute after the close",
                ),
            }
        })?;
        if !queue.is_valid(&draw) {
            return Err(wrong(
                "the draw does not match the commitment, the terms or the join list",
            ));
        }
        self.change_queue(|queue| queue.draw = Some(draw));
        DONE
    }

    fn admit(&mut self, is_slow: bool, brake: Option<Brake>) -> Decision {
        self.check_step_due(QueueStep::Admit)?;
        if !self.queue()?.serves_waitlist() {
            self.defer_waitlist();
        }
        let crowd = self.sale.admission_inputs(self.queue()?, is_slow);
        let now = self.now.steady;
        self.change_queue(|queue| {
            queue.admission.step(now, &queue.terms, &crowd);
            queue.admission.record_brake(brake, &queue.terms);
        });
        DONE
    }

    fn control_queue(&mut self, action: QueueAction) -> Decision {
        if let QueueAction::Change { closes_at: Some(closes_at), .. } = action {
            self.postpone_close(closes_at)?;
        }
        let queue = self.queue()?;
        if action == QueueAction::Remove
            && queue.list.count() > 0
            && queue.state() != QueueState::Drained
        {
            return Err(wrong(
                "people have joined the queue: drain it first, which lets them all enter, and \
                 then remove it",
            ));
        }
        if let QueueAction::Bypass(person) = action {
            if queue.bypasses.contains(person) {
                return DONE_BEFORE;
            }
            self.digest.add(hash_bypass(self.sale.id, person));
        }
        self.change_queue(|queue| match action {
            QueueAction::Pause => queue.is_paused = true,
            QueueAction::Resume => queue.is_paused = false,
            QueueAction::Drain => {
                queue.is_paused = false;
                queue.admission.threshold = u64::MAX;
            }
            QueueAction::Remove => queue.is_removed = true,
            QueueAction::Bypass(person) => _ = queue.bypasses.insert(person),
            QueueAction::Change { active_max, rate_max, .. } => {
                queue.terms.active_max = active_max.unwrap_or(queue.terms.active_max);
                queue.terms.rate_max = rate_max.unwrap_or(queue.terms.rate_max);
                queue.admission.limit_rate(queue.terms.rate_max);
            }
        });
        if action == QueueAction::Remove {
            self.delete_queue_if_empty();
            self.changes.push(Change::Queue { event: self.sale.id });
        }
        DONE
    }

    /// A queue that nobody joined has no list, and has not revealed its secret. So the event can
    /// get another one.
    fn delete_queue_if_empty(&mut self) {
        let Some(queue) = self.sale.queue.take_if(|queue| queue.list.count() == 0) else { return };
        queue.hashes(self.sale.id).for_each(|hash| self.digest.remove(hash));
        self.sale.holding = self.sale.holding_in_queue();
        self.sale.waitlist.is_outdated = true;
    }

    fn enter(
        &mut self,
        person: PersonId,
        number: u64,
        user: UserId,
        proof: Identity,
        network: u32,
    ) -> Decision {
        let queue = self.queue()?;
        if let Some(session) =
            queue.session(user, self.now).or_else(|| queue.session_of(person, self.now))
        {
            return self.resume_session(session, user, network);
        }
        self.check_on_sale(None)?;
        if queue.is_paused {
            return Err(refused(QueueReason::Paused));
        }
        if number >= queue.list.count() || queue.is_used_up(person, number) {
            return Err(refused(QueueReason::NotInQueue));
        }
        if !queue.may_enter(person, number) {
            return Err(refused(QueueReason::NotYourTurn));
        }

        let is_bypass = queue.bypasses.contains(person);
        let is_proven = queue.terms.is_strong(proof);
        let length =
            queue.terms.session_seconds().saturating_mul(if is_bypass { SESSIONS_MAX } else { 1 });
        let until = queue.admission.second.saturating_add(length);
        let entry = QueueEntry {
            user,
            number,
            until,
            is_bypass,
            is_proven,
            network,
            ..queue.new_entry(person)
        };
        self.take_bypass(person);
        self.admit_person(entry)
    }

    pub(crate) fn take_bypass(&mut self, person: PersonId) {
        if self.sale.queue().is_some_and(|queue| queue.bypasses.contains(person)) {
            self.change_queue(|queue| _ = queue.bypasses.remove(person));
            self.digest.remove(hash_bypass(self.sale.id, person));
        }
    }

    /// A person with an open session enters again. If they use another account now, such as that of
    /// a guest on another device, the session moves to it, unless the previous account holds seats.
    /// Each move takes a second of the session, so nobody can add records forever.
    fn resume_session(&mut self, session: QueueSession, user: UserId, network: u32) -> Decision {
        let queue = self.queue()?;
        let joined = queue.list.count();
        let threshold = queue.admission.threshold;
        let second = queue.admission.second;
        let moves = session.user != user && self.sale.user_count(session.user).held == 0;
        let last = queue.entry_of(session.user).map(|(number, last)| (number, *last));
        let Some((number, last)) =
            last.filter(|(_, last)| moves && last.until.saturating_sub(1) > second)
        else {
            return Ok(Reply::repeat(SeatOutcome::Entered(session)));
        };
        self.mark_chosen(session.user);
        self.change_entry(number, |entry| entry.until = 0);
        let until = last.until - 1;
        let entered = self.admit_person(QueueEntry {
            user,
            joined,
            threshold,
            second,
            until,
            has_held: false,
            is_moved: true,
            network,
            ..last
        });

        // Otherwise a bot could change devices to count as choosing for its whole session.
        self.mark_chosen(user);
        entered
    }

    pub(crate) fn add_entry(&mut self, entry: QueueEntry) {
        let Some(queue) = self.sale.queue.as_mut().map(Arc::make_mut) else { return };
        self.digest.add(hash_entry(self.sale.id, queue.push(entry), &entry));
    }

    fn admit_person(&mut self, entry: QueueEntry) -> Decision {
        self.change_queue(|queue| queue.admission.enter());
        self.add_entry(entry);
        self.set_person(entry.user, entry.person);
        let session =
            self.queue()?.session_of(entry.person, self.now).ok_or_else(|| not_found("session"))?;
        Ok(Reply::first(SeatOutcome::Entered(session)))
    }

    /// Refuses buyers who have not entered, if the event has a queue.
    pub(crate) fn check_admitted(&self, user: UserId) -> Result<(), Rejection> {
        match self.sale.active_queue() {
            Some(queue) if queue.session(user, self.now).is_none() => {
                Err(refused(QueueReason::AdmissionRequired))
            }
            _ => Ok(()),
        }
    }

    /// Notes that a person holds seats, and is no longer choosing.
    pub(crate) fn mark_chosen(&mut self, user: UserId) {
        let Some((number, entry)) = self.sale.queue().and_then(|queue| queue.entry_of(user)) else {
            return;
        };
        if entry.has_held {
            return;
        }
        let entered = entry.second;
        self.change_entry(number, |entry| entry.has_held = true);
        self.change_queue(|queue| {
            if let Some(second) = queue.admission.second_mut(entered) {
                second.choosing = second.choosing.saturating_sub(1);
            }
        });
    }

    /// Ends the session of a person who bought seats. Their place in the queue no longer counts on
    /// the waiting list, for any account.
    pub(crate) fn mark_bought(&mut self, user: UserId) {
        let waits_with =
            self.sale.waitlist.buyers.get(&user).map_or(NO_PLACE, |entry| entry.waiting.position);
        self.use_up_place(waits_with);
        self.end_session(user);
    }

    /// Ends the session of an account, and uses up its place in the queue.
    pub(crate) fn end_session(&mut self, user: UserId) {
        let Some(queue) = self.sale.queue() else { return };
        let Some((number, entry)) = queue.entry_of(user) else { return };
        let position = queue.position(entry.person, entry.number);
        self.change_entry(number, |entry| entry.until = 0);
        self.use_up_place(position.unwrap_or(NO_PLACE));
    }

    /// After a payment that failed, the person has time to choose other seats, even if the session
    /// ended in the meantime.
    pub(crate) fn extend_session_after_failure(&mut self, user: UserId) {
        let Some(queue) = self.sale.queue() else { return };
        let Some((number, entry)) = queue.entry_of(user).filter(|(_, entry)| entry.until != 0)
        else {
            return;
        };
        let latest =
            entry.second.saturating_add(queue.terms.session_seconds().saturating_mul(SESSIONS_MAX));
        let until =
            queue.admission.second.saturating_add(queue.terms.choosing_seconds()).min(latest);
        self.change_entry(number, |entry| entry.until = entry.until.max(until));
    }
}
