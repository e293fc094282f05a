//! The outbox of an event group: records that it must still deliver to user groups. Part of the
//! replicated state, written by the same entry that sells the seats.
//!
//! Each target slot has a separate queue with consecutive sequence numbers from 1, which are never
//! reused. Acknowledged records are deleted. So an unavailable target does not delay the others.

use alloc::collections::{BTreeMap, VecDeque};
use alloc::sync::Arc;
use alloc::vec::Vec;

use crate::command::Delivery;
use crate::ids::UserId;
use crate::model::tickets::TicketRecord;

/// Records per chunk. Snapshots share whole chunks.
const CHUNK: usize = 64;

#[derive(Clone, Debug, Default)]
pub struct Outbox {
    targets: BTreeMap<u32, Arc<Queue>>,
    waiting: u64,
}

/// How far the delivery to a target has come.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Cursor {
    pub target: u32,
    /// The number of the last acknowledged record.
    pub acknowledged: u64,
    /// The number of the last record.
    pub last: u64,
}

/// The queue of one target.
#[derive(Clone, Debug, Default)]
struct Queue {
    /// Sequence number of the last acknowledged record.
    acknowledged: u64,
    /// Sequence number of the last record.
    last: u64,
    /// Number of acknowledged records in the first chunk.
    skip: usize,
    /// The unacknowledged records, after `skip` acknowledged ones. Every chunk but the last has
    /// [`CHUNK`] records.
    chunks: VecDeque<Arc<Vec<Delivery>>>,
}

impl Queue {
    fn iter(&self) -> impl Iterator<Item = (u64, &Delivery)> {
        self.chunks
            .iter()
            .flat_map(|chunk| chunk.iter())
            .skip(self.skip)
            .zip(self.acknowledged + 1..)
            .map(|(record, number)| (number, record))
    }

    fn push(&mut self, record: Delivery) -> u64 {
        match self.chunks.back_mut() {
            Some(chunk) if chunk.len() < CHUNK => Arc::make_mut(chunk).push(record),
            _ => {
                let mut chunk = Vec::with_capacity(4);
                chunk.push(record);
                self.chunks.push_back(Arc::new(chunk));
            }
        }
        self.last += 1;
        self.last
    }

    /// Removes the first record.
    fn pop(&mut self) {
        self.acknowledged += 1;
        self.skip += 1;
        if self.skip == CHUNK || self.acknowledged == self.last {
            self.chunks.pop_front();
            self.skip = 0;
        }
    }
}

impl Outbox {
    /// Appends a record. Returns its sequence number.
    pub(crate) fn push(&mut self, target: u32, record: Delivery) -> u64 {
        self.waiting += 1;
        Arc::make_mut(self.targets.entry(target).or_default()).push(record)
    }

    /// Removes the target's records up to number `upto`, and calls `forgotten` for each. A number
    /// that was already acknowledged has no effect; one beyond the last record counts as the last
    /// record.
    pub(crate) fn acknowledge(
        &mut self,
        target: u32,
        upto: u64,
        mut forgotten: impl FnMut(u64, &Delivery),
    ) {
        let Some(queue) = self.targets.get_mut(&target) else { return };
        let upto = upto.min(queue.last);
        if upto <= queue.acknowledged {
            return;
        }
        let queue = Arc::make_mut(queue);
        let count = upto - queue.acknowledged;
        for (number, record) in queue.iter().take(usize::try_from(count).unwrap_or(usize::MAX)) {
            forgotten(number, record);
        }
        for _ in 0..count {
            queue.pop();
        }
        self.waiting -= count;
    }

    /// Sequence number of the last record that the target acknowledged.
    pub fn acknowledged(&self, target: u32) -> u64 {
        self.targets.get(&target).map_or(0, |queue| queue.acknowledged)
    }

    /// The number of unacknowledged records, over all targets.
    pub fn waiting(&self) -> u64 {
        self.waiting
    }

    /// Targets with unacknowledged records, ascending.
    pub fn targets(&self) -> impl Iterator<Item = u32> + '_ {
        self.targets
            .iter()
            .filter(|(_, queue)| queue.last > queue.acknowledged)
            .map(|(&target, _)| target)
    }

    /// The unacknowledged records of a target with their sequence numbers, oldest first.
    pub fn records(&self, target: u32) -> impl Iterator<Item = (u64, &Delivery)> {
        self.targets.get(&target).into_iter().flat_map(|queue| queue.iter())
    }

    /// The undelivered records of one user, oldest first. Reads only the queue of that user's slot.
    pub fn undelivered(&self, user: UserId) -> Vec<Delivery> {
        self.records(target_of(user))
            .map(|(_, record)| record)
            .filter(|record| record.user() == user)
            .cloned()
            .collect()
    }

    /// The tickets that wait for any of these users. It reads each of their targets once.
    pub fn undelivered_tickets(&self, mut users: Vec<UserId>) -> Vec<TicketRecord> {
        let mut targets = Vec::from_iter(users.iter().copied().map(target_of));
        targets.sort_unstable();
        targets.dedup();
        users.sort_unstable();
        let records = targets.into_iter().flat_map(|target| self.records(target));
        let tickets = records.filter_map(|(_, record)| match record {
            Delivery::Ticket(ticket) if users.binary_search(&ticket.user).is_ok() => Some(ticket),
            _ => None,
        });
        tickets.cloned().collect()
    }

    /// All targets that ever had records, ascending.
    pub fn cursors(&self) -> impl Iterator<Item = Cursor> + '_ {
        self.targets.iter().map(|(&target, queue)| Cursor {
            target,
            acknowledged: queue.acknowledged,
            last: queue.last,
        })
    }

    /// Restores a target with an empty queue. Its records follow by [`Outbox::push`].
    pub(crate) fn restore(&mut self, target: u32, acknowledged: u64) {
        self.targets.insert(
            target,
            Arc::new(Queue { acknowledged, last: acknowledged, ..Queue::default() }),
        );
    }
}

/// The target slot for a user's records.
pub fn target_of(user: UserId) -> u32 {
    u32::from(user.slot().number())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::command::OrderRecord;
    use crate::ids::{EventId, OrderId, Slot};
    use crate::money::Currency;
    use crate::states::OrderState;
    use crate::time::Timestamp;
    use alloc::vec;

    fn record(user: UserId, receipt: u64) -> Delivery {
        Delivery::Order(OrderRecord {
            discount: 0,
            id: OrderId(receipt.into()),
            revision: 1,
            user,
            event: EventId(1),
            total: 0,
            refunded: 0,
            currency: Currency::parse("EUR").unwrap(),
            receipt: Default::default(),
            tax: Default::default(),
            tickets: 1,
            confirmed_at: Timestamp(1),
            state: OrderState::AwaitingPayment,
            bundle: None,
            new_refund: None,
            is_quiet: None,
            fee: None,
        })
    }

    /// Compares the outbox with a plain list, for batches of many sizes.
    #[test]
    fn numbers_are_consecutive_and_only_acknowledged_records_are_removed() {
        let user = UserId::new(1, Slot::new(4), 1);
        let mut outbox = Outbox::default();
        let mut acknowledged = 0;
        let mut last = 0;
        let mut frozen = (outbox.clone(), 0..0);
        for step in 0..3000_u64 {
            let size = step * 7919 % 97;
            if step % 3 == 0 {
                let upto = acknowledged + size;
                let mut forgotten = vec![];
                outbox.acknowledge(4, upto, |number, _| forgotten.push(number));
                let upto = upto.min(last);
                assert_eq!(forgotten, (acknowledged + 1..=upto).collect::<Vec<_>>());
                acknowledged = acknowledged.max(upto);
            } else {
                for _ in 0..size % 50 {
                    last += 1;
                    assert_eq!(outbox.push(4, record(user, last)), last);
                }
            }
            let seen: Vec<u64> = outbox.records(4).map(|(number, _)| number).collect();
            assert_eq!(seen, (acknowledged + 1..=last).collect::<Vec<_>>());
            assert!(outbox.records(4).all(|(number, one)| *one == record(user, number)));
            assert_eq!(
                (outbox.waiting(), outbox.acknowledged(4)),
                (last - acknowledged, acknowledged)
            );
            if step % 500 == 7 {
                frozen = (outbox.clone(), acknowledged + 1..last + 1);
            }
        }
        assert!(frozen.0.records(4).map(|(number, _)| number).eq(frozen.1));
    }

    #[test]
    fn an_unavailable_target_does_not_delay_others() {
        let users = [
            UserId::new(1, Slot::new(4), 1),
            UserId::new(1, Slot::new(4), 2),
            UserId::new(1, Slot::new(5), 3),
        ];
        let mut outbox = Outbox::default();
        for receipt in 0..300 {
            let user = users[receipt as usize % 3];
            outbox.push(target_of(user), record(user, receipt));
        }
        assert_eq!(outbox.targets().collect::<Vec<_>>(), [4, 5]);
        outbox.acknowledge(5, 100, |_, _| ());
        outbox.acknowledge(6, 1, |_, _| ());
        assert_eq!((outbox.targets().collect::<Vec<_>>(), outbox.waiting()), (vec![4], 200));
        assert_eq!(
            (outbox.undelivered(users[0]).len(), outbox.undelivered(users[2]).len()),
            (100, 0)
        );
        assert_eq!(
            outbox.cursors().collect::<Vec<_>>(),
            [
                Cursor { target: 4, acknowledged: 0, last: 200 },
                Cursor { target: 5, acknowledged: 100, last: 100 }
            ]
        );
    }
}
