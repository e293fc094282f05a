//! The people inside a queue's sale, who choose or hold seats: how they slow the admission, and how
//! staff remove them.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::vec::Vec;
use core::cmp::Reverse;

use super::{Queue, QueueEntry, QueueState};
use crate::cow::CowSet;
use crate::ids::{PersonId, UserId};
use crate::model::queue::{AdmissionInputs, AdmissionLimit, SESSIONS_MAX, buyers_for};
use crate::outcome::{Reply, SeatOutcome};
use crate::seats::event::EventSale;
use crate::seats::payments::pay::{Decision, wrong};
use crate::seats::records::Hold;
use crate::seats::transaction::Transaction;
use crate::states::{HoldEnd, HoldState, SaleState};
use crate::time::Timestamp;

/// The people of one network fill at most one of so many parts of `active_max`, and of the room
/// that the free seats leave. More of them may be inside, but do not keep others out: they could be
/// bots, or the phones of one carrier.
const NETWORK_PARTS: u32 = 4;

/// A person with an open session or with held seats.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Inside {
    pub entry: QueueEntry,
    /// The seats and places that their account holds.
    pub held: u32,
    /// How many people inside entered from the same network, including them.
    pub in_network: u32,
}

impl EventSale {
    /// The number of users who hold seats or places.
    pub fn users_holding(&self) -> u32 {
        self.users_holding
    }

    /// Everyone who is inside, those of the most crowded networks first. Reads all entries of the
    /// queue.
    pub fn inside(&self) -> Vec<Inside> {
        let Some(queue) = self.queue() else { return Vec::new() };
        let choosing = queue.entries(0).filter(|entry| {
            entry.until > queue.admission.second && !self.holding.contains(entry.user)
        });
        let entries: Vec<&QueueEntry> = choosing
            .chain(self.holding.iter().filter_map(|user| queue.last_entry_with(user)))
            .collect();
        let networks = by_network(entries.iter().copied());
        let inside = |entry: &QueueEntry| {
            let in_network = networks.get(&entry.network).copied().unwrap_or(1);
            Inside { entry: *entry, held: self.user_count(entry.user).held, in_network }
        };
        let mut all: Vec<Inside> = entries.into_iter().map(inside).collect();
        all.sort_by_key(|one| (Reverse(one.in_network), one.entry.network, one.entry.second));
        all
    }

    /// The users who hold seats, if the event has a queue. Reads all users.
    pub(crate) fn holding_in_queue(&self) -> CowSet<UserId> {
        let mut users = CowSet::new();
        if self.queue.is_some() {
            self.users
                .sorted_where(|has| has.held > 0)
                .into_iter()
                .for_each(|(&user, _)| _ = users.insert(user));
        }
        users
    }

    /// The free seats for which people are admitted. Most people cannot use accessible seats, so
    /// these count only when the others are gone.
    pub(crate) fn free_for_admission(&self, queue: &Queue) -> u32 {
        let ordinary = self.ordinary_free();
        let are_gone = ordinary == 0 && (self.totals.held == 0 || queue.waitlist_from.is_some());
        if are_gone { self.totals.available } else { ordinary }
    }

    /// Whether a step of the admission would only count a second that nobody needs. The leader
    /// then proposes none, although the ledger would accept it.
    pub fn is_admission_idle(&self) -> bool {
        let Some(queue) = self.queue() else { return true };
        let admission = &queue.admission;
        let crowd = self.admission_inputs(queue, false);
        let longest = queue.terms.session_seconds().saturating_mul(SESSIONS_MAX);
        let mut recent = (0..queue.entries.len() as u32)
            .rev()
            .map_while(|at| queue.entries.get(&at))
            .take_while(|entry| entry.second.saturating_add(longest) > admission.second);
        // While people await their turn, each step would defer the waiting list again.
        let is_waitlist_near = queue.waitlist_from.is_some_and(|from| from > admission.second)
            && !admission.is_awaited(&crowd);
        admission.is_idle(&queue.terms, &crowd)
            && !is_waitlist_near
            && recent.all(|entry| entry.until <= admission.second)
    }

    /// What keeps the queue from admitting people faster; `None` if nothing does, or if the queue
    /// does not admit yet or any more.
    pub fn admission_limit(&self, clock: Timestamp) -> Option<AdmissionLimit> {
        let queue = self.queue()?;
        match queue.state() {
            QueueState::Paused => Some(AdmissionLimit::Pause),
            QueueState::Open if self.head.state == SaleState::Paused => Some(AdmissionLimit::Pause),
            QueueState::Open if self.check_open(clock).is_ok() => {
                queue.admission.limit(&queue.terms, &self.admission_inputs(queue, false))
            }
            _ => None,
        }
    }

    /// What decides the next step of the admission.
    pub(crate) fn admission_inputs(&self, queue: &Queue, is_slow: bool) -> AdmissionInputs {
        let since = queue.admission.choosing_since(&queue.terms);
        let recent = (0..queue.entries.len() as u32)
            .rev()
            .map_while(|at| queue.entries.get(&at).filter(|entry| entry.second >= since));
        let holding = self.holding.iter().filter_map(|user| queue.last_entry_with(user));
        let choosing = recent.filter(|entry| !entry.has_held);
        let free = self.free_for_admission(queue);
        let beyond_part = |networks: BTreeMap<u32, u32>, room: u32| {
            networks
                .values()
                .map(|people| people.saturating_sub((room / NETWORK_PARTS).max(1)))
                .sum()
        };
        let (idle, active): (Vec<_>, Vec<_>) = choosing
            .clone()
            .chain(holding)
            .partition(|entry| entry.second < queue.admission.idle_before);
        let beyond_active: u32 =
            beyond_part(by_network(active.into_iter()), queue.terms.active_max);
        AdmissionInputs {
            free,
            holding: self.users_holding,
            uncounted_active: beyond_active.saturating_add(idle.len() as u32),
            uncounted_choosing: beyond_part(by_network(choosing), buyers_for(free)),
            drawn: queue.distinct(),
            late: queue.list.count().saturating_sub(queue.early()),
            is_slow,
            is_paused: queue.is_paused,
        }
    }
}

/// The number of entries from each network that is not trusted.
fn by_network<'a>(entries: impl Iterator<Item = &'a QueueEntry>) -> BTreeMap<u32, u32> {
    let mut networks = BTreeMap::new();
    entries
        .filter(|entry| entry.network != 0)
        .for_each(|entry| *networks.entry(entry.network).or_default() += 1);
    networks
}

impl Transaction<'_> {
    /// Voids all places that these people have. Tickets stay valid, and so do holds that are being
    /// paid.
    pub(crate) fn void_places(&mut self, people: &[PersonId]) -> Decision {
        if self.queue()?.state() == QueueState::Joining {
            return Err(wrong(
                "places can be voided once early joining has ended: until then, people would get \
                 the same place again",
            ));
        }

        let people: BTreeSet<PersonId> = people.iter().copied().collect();
        let queue = self.queue()?;
        let is_theirs = |hold: &Hold| {
            queue.last_entry_with(hold.user).is_some_and(|entry| people.contains(&entry.person))
        };
        let holds = self.sale.holds.sorted_where(|hold| {
            hold.state == HoldState::Active && !hold.is_offer && is_theirs(hold)
        });
        let holds: Vec<_> = holds.into_iter().map(|(&id, _)| id).collect();
        holds.into_iter().for_each(|hold| self.end_hold(hold, HoldEnd::QueuePlaceVoided));
        for person in people {
            let queue = self.queue()?;
            let last = queue.last_entry(person).copied();
            let drawn = queue.position(person, 0).filter(|_| queue.early() > 0);
            let entry = QueueEntry { has_held: true, is_void: true, ..queue.new_entry(person) };
            if let Some(last) = last.filter(|last| {
                queue.entry_of(last.user).is_some_and(|(_, entry)| entry.person == person)
            }) {
                self.mark_chosen(last.user);
                self.end_session(last.user);
            }
            drawn.into_iter().for_each(|position| self.use_up_place(position));
            self.take_bypass(person);
            self.add_entry(entry);
        }
        Ok(Reply::first(SeatOutcome::Done))
    }

    /// Lets staff put more seats on sale. They go to the queue instead of the waiting list, if
    /// people there await their turn.
    pub(crate) fn release_wave(&mut self, release: impl FnOnce(&mut Self)) {
        let before = self.sale.totals.available;
        release(self);
        if self.sale.totals.available > before {
            self.defer_waitlist();
        }
    }

    /// If people await their turn, the waiting list gets nothing for the length of a session, or
    /// until everything is sold again.
    pub(crate) fn defer_waitlist(&mut self) {
        let Some(queue) = self.sale.queue().filter(|queue| queue.waitlist_from.is_some()) else {
            return;
        };
        let is_undrawn = matches!(queue.state(), QueueState::Joining | QueueState::Drawing);
        if is_undrawn || queue.admission.is_awaited(&self.sale.admission_inputs(queue, false)) {
            self.change_queue(|queue| {
                queue.waitlist_from =
                    Some(queue.admission.second.saturating_add(queue.terms.session_seconds()))
            });
        }
    }

    /// Notes when everything is sold.
    pub(crate) fn mark_sold_out(&mut self) {
        let is_new = self.sale.queue().is_some_and(|queue| queue.waitlist_from != Some(0));
        let has_sold_all = |sale: &EventSale| {
            sale.users_holding() == 0 && sale.sold_directly() > 0 && sale.ordinary_free() == 0
        };
        if is_new && has_sold_all(self.sale) && self.check_on_sale(None).is_ok() {
            self.change_queue(|queue| queue.waitlist_from = Some(0));
        }
    }
}
