//! The sandbox provider's state in memory: every object by id and by age, and what is due. It is
//! rebuilt from the journal at start.

use std::collections::{BTreeMap, BTreeSet, HashMap};

use super::balance::Funds;
use super::faults::Faults;
use super::record::{
    Delivery, Dispute, Event, Intent, Key, LateRequest, Record, Refund, RefundStatus,
};
use super::table::Table;

/// Something that changes by itself after a while.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Settling {
    /// An intent in `processing`.
    Intent(String),
    /// A refund that is `pending`, or is going to fail.
    Refund(String),
    /// The late request with this `seq`.
    Request(u64),
}

#[derive(Default)]
pub struct ProviderState {
    intents: Table<Intent>,
    refunds: Table<Refund>,
    disputes: Table<Dispute>,
    events: Table<Event>,
    late: BTreeMap<u64, LateRequest>,
    undelivered: BTreeSet<(u64, u64)>,
    settling: BTreeSet<(u64, Settling)>,
    keys: HashMap<String, Key>,
    balances: BTreeMap<String, Funds>,
    faults: Faults,
    newest: u64,
}

impl ProviderState {
    /// Applies a change.
    pub fn apply(&mut self, record: Record) {
        match record {
            Record::Intent(intent) => self.put_intent(*intent),
            Record::Refund(refund) => self.put_refund(refund),
            Record::Dispute(dispute) => {
                self.newest = self.newest.max(dispute.seq);
                self.disputes.put(dispute);
            }
            Record::Event(event) => self.put_event(event),
            Record::Delivery(delivery) => self.put_delivery(delivery),
            Record::Key(key) => drop(self.keys.insert(key.key.clone(), key)),
            Record::Late(request) => {
                self.newest = self.newest.max(request.seq);
                self.track_settling(None, Some(request.due_ms), Settling::Request(request.seq));
                self.late.insert(request.seq, request);
            }
            Record::Executed(seq) => {
                let due_ms = self.late.remove(&seq).map(|request| request.due_ms);
                self.track_settling(due_ms, None, Settling::Request(seq));
            }
            Record::Expire(now_ms) => self.expire(now_ms),
            Record::Balance(code, sum) => self.balances.entry(code).or_default().payments = sum,
            Record::Prefunding(code, sum) => {
                self.balances.entry(code).or_default().prefunding = sum
            }
            Record::Faults(faults) => self.faults = *faults,
        }
    }

    /// The current state as records.
    pub fn records(&self) -> impl Iterator<Item = Record> {
        std::iter::once(Record::Faults(Box::new(self.faults.clone())))
            .chain(self.intents.all().map(|intent| Record::Intent(intent.clone().into())))
            .chain(self.refunds.all().cloned().map(Record::Refund))
            .chain(self.disputes.all().cloned().map(Record::Dispute))
            .chain(self.events.all().cloned().map(Record::Event))
            .chain(self.late.values().cloned().map(Record::Late))
            .chain(self.keys.values().cloned().map(Record::Key))
            .chain(self.balances.iter().flat_map(|(code, funds)| funds.records(code)))
    }

    /// The next sequence number.
    pub fn next_seq(&self) -> u64 {
        self.newest + 1
    }

    /// The active faults.
    pub fn faults(&self) -> &Faults {
        &self.faults
    }

    /// The balances that were set, by currency.
    pub fn balances(&self) -> &BTreeMap<String, Funds> {
        &self.balances
    }

    pub fn intents(&self) -> &Table<Intent> {
        &self.intents
    }

    pub fn refunds(&self) -> &Table<Refund> {
        &self.refunds
    }

    pub fn disputes(&self) -> &Table<Dispute> {
        &self.disputes
    }

    /// The dispute of an intent.
    pub fn dispute_of(&self, intent: &str) -> Option<&Dispute> {
        self.disputes.of(intent).next()
    }

    pub fn late_request(&self, seq: u64) -> Option<&LateRequest> {
        self.late.get(&seq)
    }

    /// The total of an intent's refunds with this status, in minor units.
    pub fn refund_total(&self, intent: &str, status: RefundStatus) -> u64 {
        self.refunds
            .of(intent)
            .filter(|refund| refund.status == status)
            .map(|refund| refund.amount)
            .sum()
    }

    /// The events, including expired ones that are not removed yet.
    pub fn events(&self) -> &Table<Event> {
        &self.events
    }

    /// Events that were created before this time have expired, in milliseconds since the Unix
    /// epoch.
    pub fn events_kept_from_ms(&self, now_ms: u64) -> u64 {
        (now_ms + 1).saturating_sub(self.faults.event_ttl_ms)
    }

    /// The first response for an idempotency key.
    pub fn key(&self, key: &str, now_ms: u64) -> Option<&Key> {
        self.keys
            .get(key)
            .filter(|known| now_ms.saturating_sub(known.at_ms) < self.faults.key_ttl_ms)
    }

    /// Whether a key has expired since the last restart or change of the settings.
    pub fn has_forgotten(&self, key: &str, now_ms: u64) -> bool {
        self.keys.contains_key(key) && self.key(key, now_ms).is_none()
    }

    /// At most `most` events that are due for delivery, the most overdue first.
    pub fn due_events(&self, now_ms: u64, most: usize) -> Vec<Event> {
        let due = self.undelivered.iter().take_while(|(due_ms, _)| *due_ms <= now_ms).take(most);
        due.filter_map(|(_, seq)| self.events.at(*seq)).cloned().collect()
    }

    /// The objects to decide now.
    pub fn due_settling(&self, now_ms: u64) -> Vec<Settling> {
        self.settling
            .iter()
            .take_while(|(due_ms, _)| *due_ms <= now_ms)
            .map(|(_, what)| what.clone())
            .collect()
    }

    /// The time of the next delivery or decision, in milliseconds since the Unix epoch.
    pub fn next_due_ms(&self) -> Option<u64> {
        let delivery = self.undelivered.first().map(|(due_ms, _)| *due_ms);
        let settling = self.settling.first().map(|(due_ms, _)| *due_ms);
        delivery.into_iter().chain(settling).min()
    }

    fn put_intent(&mut self, intent: Intent) {
        self.newest = self.newest.max(intent.seq);
        let id = intent.id.clone();
        let settles_ms = intent.settles_ms;
        let before = self.intents.put(intent).and_then(|before| before.settles_ms);
        self.track_settling(before, settles_ms, Settling::Intent(id));
    }

    fn put_refund(&mut self, refund: Refund) {
        self.newest = self.newest.max(refund.seq);
        let id = refund.id.clone();
        let settles_ms = refund.settles_ms;
        let before = self.refunds.put(refund);
        self.track_settling(
            before.and_then(|before| before.settles_ms),
            settles_ms,
            Settling::Refund(id),
        );
    }

    fn track_settling(&mut self, before: Option<u64>, after: Option<u64>, what: Settling) {
        if let Some(before) = before {
            self.settling.remove(&(before, what.clone()));
        }
        if let Some(after) = after {
            self.settling.insert((after, what));
        }
    }

    fn put_event(&mut self, event: Event) {
        self.newest = self.newest.max(event.seq);
        if event.delivery.copies > 0 {
            self.undelivered.insert((event.delivery.due_ms, event.seq));
        }
        self.events.put(event);
    }

    fn expire(&mut self, now_ms: u64) {
        self.keys.retain(|_, key| now_ms.saturating_sub(key.at_ms) < self.faults.key_ttl_ms);
        let kept_from_ms = self.events_kept_from_ms(now_ms);
        while let Some(event) = self.events.pop_oldest_if(|event| event.created_ms < kept_from_ms) {
            self.undelivered.remove(&(event.delivery.due_ms, event.seq));
        }
    }

    fn put_delivery(&mut self, delivery: Delivery) {
        let Some(event) = self.events.at_mut(delivery.seq) else { return };
        self.undelivered.remove(&(event.delivery.due_ms, event.seq));
        event.delivery = delivery;
        if delivery.copies > 0 {
            self.undelivered.insert((delivery.due_ms, delivery.seq));
        }
    }
}
