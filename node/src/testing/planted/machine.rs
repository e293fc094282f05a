//! State machines that get other commands, times and snapshots than those of the log.
//!
//! - `follower-skips`: followers do not apply every 29th entry
//! - `snapshot-leaves-out`: snapshots lack their first frame
//! - `local-clock`: ledgers go by the clock of their node, not by the time in the log
//! - `holds-by-wall-time`: holds last by wall time, so a correction of all clocks ends them
//! - `ack-before-commit`: the release of a hold is acknowledged and never happens
//! - `forget-idempotency`: a hold that is requested again with the same key is a new request
//! - `rounds-repeat`: a sale round begins again under its old number
//! - `join-before-commit`: people who join a queue get their place although only the leader has
//!   them in its list
//! - `number-not-checked`: people enter from a queue with the first number of the join list, not
//!   with their own
//! - `threshold-before-commit`: the leader lets people enter from a queue by a threshold that the
//!   other nodes do not know
//! - `draw-has-strangers`: somebody who never joined is added to the join list, and takes part in
//!   the draw
//! - `draw-miscounts`: the draw counts only one person, so the first step of the threshold lets
//!   everyone in
//! - `outbox-forgets`: tickets and orders count as delivered to their accounts, but are not stored
//!   there
//! - `exchange-drops-worth`: the hold of an exchange forgets what the old tickets are worth, so a
//!   cheaper seat pays out the difference
//! - `seat-change-forgotten`: a change of seats is acknowledged and never happens
//! - `bundle-assumes-loan`: a bundle records the seats that it asked for instead of those that a
//!   date has lent, so it sells seats that the date has sold

use std::io;
use std::sync::Arc;

use boxoffice_ledger::accounts::AccountLedger;
use boxoffice_ledger::command::{AccountCommand, BundleAction, QueueCommand, SeatCommand};
use boxoffice_ledger::ids::{PersonId, RequestId};
use boxoffice_ledger::machine::Machine;
use boxoffice_ledger::model::tickets::TicketAction;
use boxoffice_ledger::outcome::{Reply, SeatOutcome};
use boxoffice_ledger::seats::SeatLedger;
use boxoffice_raft::env::{SystemClock, WallClock};
use boxoffice_raft::state_machine::{Frozen, Halt, Machines, Position, Stamp, StateMachine};
use boxoffice_raft::testing::planted::has;
use bytes::Bytes;

use crate::replica::Replica;
use crate::replica::Replicas;

pub fn wrap(replicas: &Replicas, machines: Machines) -> Machines {
    let events = replicas.events.clone();
    let users = replicas.users.clone();
    Arc::new(move |group| {
        let seats = events.get(&group).cloned();
        let has_accounts = users.contains_key(&group);
        Box::new(PlantedMachine { machine: machines(group), seats, has_accounts })
    })
}

struct PlantedMachine {
    machine: Box<dyn StateMachine>,
    /// The ledger of an event group.
    seats: Option<Replica<SeatLedger>>,
    /// Whether this is a user group.
    has_accounts: bool,
}

/// A command for the ledger, and the reply that its caller gets if that is not the ledger's.
type Changed = (Bytes, Option<Bytes>);

impl PlantedMachine {
    /// `leads`: this node has proposed the command.
    fn change(&self, command: &Bytes, leads: bool) -> Changed {
        let changed = match &self.seats {
            Some(seats) => change_for_seats(seats, command, leads),
            None if self.has_accounts => change_for_accounts(command),
            None => None,
        };
        changed.unwrap_or_else(|| (command.clone(), None))
    }

    /// The next step of the admission of each queue.
    fn admissions(&self) -> Vec<Bytes> {
        let Some(seats) = &self.seats else { return Vec::new() };
        let ledger = seats.read();
        let queues = ledger.events().filter(|sale| sale.queue().is_some());
        let admit = queues.map(|sale| {
            SeatCommand::Queue(QueueCommand::Admit {
                event: sale.id(),
                is_slow: false,
                brake: None,
            })
        });
        admit.map(|command| SeatLedger::encode_command(&command).into()).collect()
    }
}

fn change_for_seats(seats: &Replica<SeatLedger>, command: &[u8], leads: bool) -> Option<Changed> {
    let mut command = SeatLedger::decode_command(command).ok()?;
    match &mut command {
        SeatCommand::Hold { request, hold, .. } if has("forget-idempotency") => {
            // Each try has another hold.
            request.id = RequestId(hold.0);
            Some((SeatLedger::encode_command(&command).into(), None))
        }
        SeatCommand::Hold { bounds, .. } if has("rounds-repeat") && bounds.sale_round.is_some() => {
            // The ledger compares the number with that of the open round. If numbers repeat, they
            // are equal.
            bounds.sale_round = None;
            Some((SeatLedger::encode_command(&command).into(), None))
        }
        SeatCommand::Hold { replaces: Some(old), .. } if has("exchange-drops-worth") => {
            old.worth = old.fee;
            Some((SeatLedger::encode_command(&command).into(), None))
        }
        SeatCommand::Ticket { action: TicketAction::ChangeSeats(_), .. }
            if has("seat-change-forgotten") =>
        {
            let reply = Reply { outcome: SeatOutcome::Done, replayed: false };
            Some((
                SeatLedger::encode_command(&SeatCommand::Pulse).into(),
                Some(SeatLedger::encode_reply(&reply).into()),
            ))
        }
        SeatCommand::Bundle { event, action: BundleAction::Lent { places, .. } }
            if has("bundle-assumes-loan") =>
        {
            *places = seats.read().event(*event)?.bundle()?.places.clone();
            Some((SeatLedger::encode_command(&command).into(), None))
        }
        SeatCommand::Release { event, hold, .. } if has("ack-before-commit") => {
            let reply = Reply {
                outcome: SeatOutcome::Hold(seats.read().hold(*event, *hold)?),
                replayed: false,
            };
            Some((
                SeatLedger::encode_command(&SeatCommand::Pulse).into(),
                Some(SeatLedger::encode_reply(&reply).into()),
            ))
        }
        SeatCommand::Queue(QueueCommand::Join { .. }) if has("join-before-commit") && !leads => {
            Some((SeatLedger::encode_command(&SeatCommand::Pulse).into(), None))
        }
        SeatCommand::Queue(QueueCommand::Join { people, .. }) if has("draw-has-strangers") => {
            people.push(PersonId(!people.first()?.0));
            Some((SeatLedger::encode_command(&command).into(), None))
        }
        SeatCommand::Queue(QueueCommand::Draw { distinct, .. }) if has("draw-miscounts") => {
            *distinct = 1;
            Some((SeatLedger::encode_command(&command).into(), None))
        }
        SeatCommand::Queue(QueueCommand::Enter { number, .. }) if has("number-not-checked") => {
            *number = 0;
            Some((SeatLedger::encode_command(&command).into(), None))
        }
        _ => super::archive::change(&seats.read(), command)
            .map(|command| (SeatLedger::encode_command(&command).into(), None)),
    }
}

fn change_for_accounts(command: &[u8]) -> Option<Changed> {
    match AccountLedger::decode_command(command).ok()? {
        AccountCommand::Deliver { .. } if has("outbox-forgets") => Some((
            AccountLedger::encode_command(&AccountCommand::Deliver { records: Vec::new() }).into(),
            None,
        )),
        _ => None,
    }
}

impl StateMachine for PlantedMachine {
    fn apply(
        &mut self,
        position: Position,
        mut stamp: Stamp,
        commands: &[Bytes],
        mut replies: Option<&mut Vec<Bytes>>,
    ) -> Result<(), Halt> {
        if has("follower-skips") && replies.is_none() && position.index.is_multiple_of(29) {
            return self.machine.apply(position, stamp, &[], None);
        }
        if has("local-clock") {
            stamp.at_us = SystemClock.now_us();
        }
        if has("holds-by-wall-time") {
            stamp.steady_us = stamp.at_us;
        }

        let leads = replies.is_some();
        let changed = commands.iter().map(|command| self.change(command, leads));
        let (mut commands, results): (Vec<Bytes>, Vec<Option<Bytes>>) = changed.unzip();
        if has("threshold-before-commit") && leads {
            commands.extend(self.admissions());
        }
        self.machine.apply(position, stamp, &commands, replies.as_deref_mut())?;
        if let Some(replies) = &mut replies {
            // Nobody asked for the others.
            replies.truncate(results.len());
        }

        for (reply, result) in replies.into_iter().flatten().zip(results) {
            if let Some(result) = result {
                *reply = result;
            }
        }
        Ok(())
    }

    fn deadline_us(&self) -> Option<u64> {
        self.machine.deadline_us()
    }

    fn pulse(&self) -> Bytes {
        self.machine.pulse()
    }

    fn digest(&self) -> u128 {
        self.machine.digest()
    }

    fn freeze(&self) -> Box<dyn Frozen> {
        Box::new(PlantedSnapshot(self.machine.freeze()))
    }

    fn restore(
        &mut self,
        index: u64,
        frames: &mut dyn Iterator<Item = io::Result<Vec<u8>>>,
    ) -> io::Result<()> {
        self.machine.restore(index, frames)
    }

    fn is_repaired(&self) -> bool {
        self.machine.is_repaired()
    }
}

struct PlantedSnapshot(Box<dyn Frozen>);

impl Frozen for PlantedSnapshot {
    fn write(&mut self, sink: &mut dyn FnMut(&[u8]) -> io::Result<()>) -> io::Result<()> {
        let mut leaves_out = has("snapshot-leaves-out");
        self.0
            .write(&mut |frame| if std::mem::take(&mut leaves_out) { Ok(()) } else { sink(frame) })
    }
}
