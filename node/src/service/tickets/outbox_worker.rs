//! Delivers records from an event group's outbox to the user groups, at least once. The receiver
//! keeps the newest epoch.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use boxoffice_cluster_config::ids::GroupId;
use boxoffice_cluster_config::limits::{BATCH_BYTES_MAX, COMMAND_BYTES_MAX};
use boxoffice_ledger::accounts::AccountLedger;
use boxoffice_ledger::command::{AccountCommand, Delivery, SeatCommand};
use boxoffice_ledger::ids::Slot;
use boxoffice_ledger::outcome::AccountOutcome;
use boxoffice_ledger::seats::SeatLedger;
use futures::future::{BoxFuture, join_all};
use futures::stream::FuturesUnordered;
use futures::{FutureExt, StreamExt};
use tokio::time::{Instant, sleep_until, timeout_at};

use crate::service::Service;
use crate::service::base::items::Failed;
use crate::service::base::workers::{PAUSE, Worker, leads, wait_for_work, write};

/// A command takes no more records from this size on, so that two commands fit into one entry. A
/// ticket has about 150 bytes.
const FULL_BYTES: usize = BATCH_BYTES_MAX * 3 / 8;

/// A full command still takes the rest of an order's tickets, up to this size. Their holder then
/// gets one e-mail about a change of them all.
const WHOLE_ORDER_BYTES: usize = COMMAND_BYTES_MAX / 4;

/// Commands per user group and round. With four user groups, that is 60,000 tickets per second.
const COMMANDS_MAX: usize = 16;

/// Minimum time between two rounds. After a quiet period the first delivery is immediate. A round
/// costs an entry in each group that it serves, so more rounds would cost as much as the sales
/// themselves.
const ROUND_INTERVAL: Duration = Duration::from_millis(150);
/// While records wait for at least [`BUSY_SLOTS`] slots, the user groups take turns. Each is served
/// within this many intervals. If all were served together, applying their records would delay the
/// sales on the same nodes.
const TURN_EVERY: usize = 4;
const BUSY_SLOTS: usize = 100;

/// How long a round waits for a user group. After that, the others go on without it.
const ROUND_WAIT: Duration = Duration::from_millis(500);

/// The last record of each slot that a command has delivered.
type Arrived = Vec<(u32, u64)>;

/// The commands that user groups have not answered yet.
#[derive(Default)]
struct InFlight<'a> {
    commands: FuturesUnordered<BoxFuture<'a, (GroupId, Arrived)>>,
    receivers: BTreeSet<GroupId>,
}

impl<'a> InFlight<'a> {
    fn push(&mut self, receiver: GroupId, commands: impl Future<Output = Arrived> + Send + 'a) {
        self.receivers.insert(receiver);
        self.commands.push(commands.map(move |arrived| (receiver, arrived)).boxed());
    }

    /// Waits for the `new` receivers, at most for [`ROUND_WAIT`]. Returns all that has arrived.
    async fn arrived(&mut self, mut new: BTreeSet<GroupId>) -> BTreeMap<u32, u64> {
        let deadline = Instant::now() + ROUND_WAIT;
        let mut arrived = BTreeMap::new();
        loop {
            let until = if new.is_empty() { Instant::now() } else { deadline };
            let Ok(Some((receiver, cursors))) = timeout_at(until, self.commands.next()).await
            else {
                return arrived;
            };
            self.receivers.remove(&receiver);
            new.remove(&receiver);
            arrived.extend(cursors);
        }
    }
}

/// Where the next round continues.
#[derive(Default)]
struct Cursor {
    /// The first slot for which the last round had no room, or else 0.
    slot: u32,
    /// The last user group that was served, and when.
    last: Option<(GroupId, Instant)>,
}

impl Cursor {
    /// The user groups that a round serves. `waiting` has the group of each slot with records.
    fn receivers(&mut self, waiting: &[GroupId], now: Instant) -> Vec<GroupId> {
        let mut receivers: Vec<GroupId> =
            waiting.iter().copied().collect::<BTreeSet<_>>().into_iter().collect();
        if let Some((last, at)) =
            self.last.filter(|_| self.slot == 0 && waiting.len() >= BUSY_SLOTS)
        {
            // A round that is late makes up for those that it has missed.
            let intervals =
                (now - at).div_duration_f64(ROUND_INTERVAL).round().clamp(1.0, TURN_EVERY as f64)
                    as usize;
            let served = receivers.partition_point(|receiver| *receiver <= last);
            receivers.rotate_left(served);
            receivers.truncate((receivers.len() * intervals).div_ceil(TURN_EVERY));
        }
        self.last = receivers.last().map(|last| (*last, now));
        receivers
    }
}

pub async fn run(service: Arc<Service>, group: GroupId) {
    let note = |waits| {
        if let Some(wakers) = service.feed.wakers(group) {
            wakers.note_outbox(waits);
        }
    };
    let mut turn = Cursor::default();
    loop {
        note(false);
        wait_for_work(service.feed.wakers(group).map(|wakers| &wakers.outbox)).await;
        let mut in_flight = InFlight::default();
        while leads(&service, group) {
            let begun = Instant::now();
            let round = round(&service, group, &mut turn, &mut in_flight).await;
            note(round != Some(0));
            match round {
                Some(0) => break,
                Some(_) => sleep_until(begun + ROUND_INTERVAL).await,
                None if !in_flight.receivers.is_empty() => {
                    sleep_until(begun + ROUND_INTERVAL).await
                }
                None => sleep_until(begun + PAUSE).await,
            }
        }
    }
}

/// One pass over the outbox. The user groups whose turn it is get their commands, then one entry
/// acknowledges what arrived. Returns the number of slots that received records, or `None` when
/// nothing arrived although records are waiting.
async fn round<'a>(
    service: &'a Service,
    group: GroupId,
    turn: &mut Cursor,
    in_flight: &mut InFlight<'a>,
) -> Option<usize> {
    let mut loads = BTreeMap::<_, Vec<_>>::new();
    for load in take(service, group, turn, &in_flight.receivers) {
        loads.entry(load.receiver).or_default().push(deliver(service, group, load));
    }
    if loads.is_empty() && in_flight.receivers.is_empty() {
        return Some(0);
    }

    let new = loads.keys().copied().collect();
    for (receiver, commands) in loads {
        in_flight.push(receiver, join_all(commands).map(|arrived| arrived.concat()));
    }
    let arrived = in_flight.arrived(new).await;
    if arrived.is_empty() {
        return None;
    }

    let count = arrived.len();
    let acks = SeatCommand::OutboxAck { acks: arrived.into_iter().collect() };
    write::<SeatLedger>(service, group, &acks).await.ok()?;
    Some(count)
}

async fn deliver(service: &Service, group: GroupId, load: Payload) -> Arrived {
    let Payload { receiver, records, cursors, .. } = load;
    let work = async move {
        let command = AccountCommand::Deliver { records };
        match write::<AccountLedger>(service, receiver, &command).await?.outcome {
            AccountOutcome::Done => Ok(cursors),
            other => Err(Failed::outage(format!("the group replied {other:?}"))),
        }
    };
    let id = format!("{group} to {receiver}");
    service.run_item(Worker::Outbox, id, work).await.unwrap_or_default()
}

/// The waiting records of the user groups whose turn it is, unless they are `busy`.
fn take(
    service: &Service,
    group: GroupId,
    turn: &mut Cursor,
    busy: &BTreeSet<GroupId>,
) -> Vec<Payload> {
    let Some(replica) = service.replicas.events.get(&group) else { return Vec::new() };
    let ledger = replica.read();
    let outbox = ledger.outbox();
    let receiver = |target: u32| service.user_slot_group(Slot::new(target as u16));
    let waiting = outbox.targets().map(receiver).filter(|receiver| !busy.contains(receiver));
    let receivers = turn.receivers(&waiting.collect::<Vec<_>>(), Instant::now());
    let due = outbox.targets().filter(|target| receivers.contains(&receiver(*target)));
    let (later, sooner): (Vec<u32>, Vec<u32>) = due.partition(|target| *target < turn.slot);
    let (loads, left_out) = pack(
        sooner.into_iter().chain(later).map(|target| (target, outbox.records(target))),
        receiver,
        |load, target, records| {
            let id = std::fmt::from_fn(|id| write!(id, "{group} to slot {target}"));
            service.compute_item(Worker::Outbox, id, || load.add(target, records));
        },
    );
    turn.slot = left_out;
    loads
}

/// The content of a command to a user group.
struct Payload {
    receiver: GroupId,
    records: Vec<Delivery>,
    bytes: usize,
    /// The last record of each slot.
    cursors: Vec<(u32, u64)>,
}

impl Payload {
    fn is_full(&self) -> bool {
        self.bytes >= FULL_BYTES
    }

    fn takes(&self, record: &Delivery) -> bool {
        match (self.records.last(), record) {
            (Some(Delivery::Ticket(last)), Delivery::Ticket(next)) if last.order == next.order => {
                self.bytes < WHOLE_ORDER_BYTES
            }
            _ => !self.is_full(),
        }
    }

    /// Adds the next records of a slot, as many as fit.
    fn add<'a>(&mut self, target: u32, records: impl Iterator<Item = (u64, &'a Delivery)>) {
        let mut last = None;
        for (sequence, record) in records {
            if !self.takes(record) {
                break;
            }
            self.bytes += record.encoded_len();
            self.records.push(record.clone());
            last = Some((target, sequence));
        }
        self.cursors.extend(last);
    }
}

/// Packs the records of each slot into commands to its user group. Also returns the first slot for
/// which there was no room, or else 0.
///
/// In one round, a slot has records in only one command. So they arrive in order, and if another
/// command fails, none is acknowledged before an earlier one has arrived.
fn pack<'a, R: Iterator<Item = (u64, &'a Delivery)>>(
    waiting: impl Iterator<Item = (u32, R)>,
    receiver: impl Fn(u32) -> GroupId,
    add: impl Fn(&mut Payload, u32, R),
) -> (Vec<Payload>, u32) {
    let mut loads: BTreeMap<GroupId, Vec<Payload>> = BTreeMap::new();
    let mut left_out = None;
    for (target, records) in waiting {
        let receiver = receiver(target);
        let of_group = loads.entry(receiver).or_default();
        if of_group.last().is_none_or(Payload::is_full) {
            if of_group.len() == COMMANDS_MAX {
                left_out = left_out.or(Some(target));
                continue;
            }
            of_group.push(Payload { receiver, records: Vec::new(), bytes: 0, cursors: Vec::new() });
        }
        if let Some(load) = of_group.last_mut() {
            add(load, target, records);
        }
    }
    let loads = loads.into_values().flatten().filter(|load| !load.cursors.is_empty());
    (loads.collect(), left_out.unwrap_or(0))
}

#[cfg(test)]
mod tests {
    use boxoffice_ledger::command::OrderRecord;
    use boxoffice_ledger::ids::{EventId, OrderId, SLOT_COUNT, UserId};
    use boxoffice_ledger::money::Currency;
    use boxoffice_ledger::states::OrderState;
    use boxoffice_ledger::time::Timestamp;

    use super::*;

    #[tokio::test(start_paused = true)]
    async fn a_silent_user_group_delays_one_round_and_no_later_one() {
        let [silent, well] = [GroupId(1), GroupId(2)];
        let mut in_flight = InFlight::default();
        in_flight.push(silent, tokio::time::sleep(Duration::from_secs(5)).map(|()| vec![(1, 1)]));
        let begun = Instant::now();
        for (sequence, new) in (1..).zip([vec![silent, well], vec![well], vec![well]]) {
            in_flight.push(well, async move { vec![(2, sequence)] });
            assert_eq!(in_flight.arrived(new.into_iter().collect()).await, [(2, sequence)].into());
        }
        assert!(begun.elapsed() < ROUND_WAIT + ROUND_INTERVAL);

        tokio::time::sleep(Duration::from_secs(5)).await;
        assert_eq!(in_flight.arrived(BTreeSet::new()).await, [(1, 1)].into());
        assert!(in_flight.receivers.is_empty());
    }

    fn record(receipt: u64) -> Delivery {
        Delivery::Order(OrderRecord {
            id: OrderId(receipt.into()),
            revision: 1,
            user: UserId(1),
            event: EventId(1),
            total: 0,
            discount: 0,
            refunded: 0,
            currency: Currency::parse("EUR").unwrap(),
            receipt: Default::default(),
            tax: Default::default(),
            fee: None,
            tickets: 1,
            confirmed_at: Timestamp(1),
            state: OrderState::Confirmed,
            bundle: None,
            new_refund: None,
            is_quiet: None,
        })
    }

    #[test]
    fn user_groups_take_turns_only_while_many_slots_wait_and_rounds_keep_up() {
        let mut turn = Cursor::default();
        let mut now = Instant::now();
        let busy: Vec<GroupId> = (0..BUSY_SLOTS as u32).map(|slot| GroupId(slot % 4)).collect();
        let mut after = |intervals: u32, waiting: &[GroupId], left_out: u32| {
            now += ROUND_INTERVAL * intervals;
            turn.slot = left_out;
            turn.receivers(waiting, now).iter().map(|group| group.0).collect::<Vec<_>>()
        };
        assert_eq!(after(0, &busy, 0), [0, 1, 2, 3], "the first delivery is immediate");
        assert_eq!([(); 5].map(|()| after(1, &busy, 0)), [[0], [1], [2], [3], [0]]);
        assert_eq!(after(2, &busy, 0), [1, 2], "the last round was slow");
        assert_eq!(after(100, &busy, 0), [3, 0, 1, 2]);
        assert_eq!(after(1, &busy, 7), [0, 1, 2, 3], "the last round had no room for all records");
        assert_eq!(after(1, &busy[1..], 0), [0, 1, 2, 3]);
        assert_eq!(
            after(1, &[GroupId(3); BUSY_SLOTS], 0),
            [3],
            "a round is empty only if the outbox is"
        );
    }

    /// More records wait than fit into a round, and every fifth command fails.
    #[test]
    fn every_slot_has_its_turn_and_is_acknowledged_without_gaps() {
        let records: Vec<Delivery> = (1..=10).map(record).collect();
        let slots = u32::from(SLOT_COUNT);
        let mut arrived = vec![0; slots as usize];
        let mut first = 0;
        let mut rounds = 0;
        let mut failed = 0;
        while arrived.iter().any(|last| *last < records.len()) {
            let left = |slot: u32| (1_u64..).zip(&records).skip(arrived[slot as usize]);
            let waiting =
                (first..slots).chain(0..first).filter(|slot| left(*slot).next().is_some());
            let (loads, next) = pack(
                waiting.map(|slot| (slot, left(slot))),
                |slot| GroupId(slot % 4),
                Payload::add,
            );
            assert!(
                loads.len() <= 4 * COMMANDS_MAX && (rounds > 0 || next > 0),
                "the first round leaves something out"
            );
            let mut seen = BTreeMap::new();
            for (number, load) in loads.into_iter().enumerate() {
                assert!(
                    load.bytes < BATCH_BYTES_MAX / 2
                        && load.cursors.iter().all(|(slot, _)| GroupId(slot % 4) == load.receiver)
                );
                let before: usize =
                    load.cursors.iter().map(|(slot, _)| arrived[*slot as usize]).sum();
                let after: usize = load.cursors.iter().map(|(_, last)| *last as usize).sum();
                assert_eq!(load.records.len(), after - before, "no record is left out");
                for (slot, last) in load.cursors {
                    assert_eq!(seen.insert(slot, last), None, "a slot has one command");
                    if (number + rounds) % 5 > 0 {
                        arrived[slot as usize] = last as usize;
                    } else {
                        failed += 1;
                    }
                }
            }
            first = next;
            rounds += 1;
        }
        assert!(failed > 0 && rounds < 20, "{rounds} rounds");
    }
}
