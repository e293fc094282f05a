//! The state machine of the tests: it adds numbers, remembers them, and fails on command.

use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::sync::Arc;

use boxoffice_raft::state_machine::{Frozen, Halt, Position, Stamp, StateMachine};
use bytes::Bytes;
use parking_lot::Mutex;

/// The state of a counter.
#[derive(Clone, Default, Debug)]
pub struct State {
    pub sum: u64,
    /// Number of additions. It is greater than the size of `numbers` if one was executed twice.
    pub count: u64,
    pub numbers: BTreeSet<u64>,
    /// The sum after the addition with each key.
    keys: BTreeMap<u64, u64>,
    pub due_us: Option<u64>,
    digest: u64,
    /// The stamp of the last batch. The counter's deadlines are in steady time.
    pub last: Stamp,
    bulk: Vec<u8>,
}

/// Commands are text: `+7` adds, `+7 3` adds once for the key 3, `due 5` sets a deadline 5
/// milliseconds after its batch, `pulse` does nothing, `halt` halts, `panic` adds 1 and panics,
/// `bulk 1000` adds 1000 bytes to the state. Tests can access the state.
pub struct Counter(pub Arc<Mutex<State>>);

impl Counter {
    /// A new counter that keeps its state in `view`.
    pub fn shown_in(view: Arc<Mutex<State>>) -> Self {
        *view.lock() = State::default();
        Self(view)
    }
}

impl State {
    fn run(&mut self, steady_us: u64, command: &str) -> Result<String, Halt> {
        if self.due_us.is_some_and(|due| due <= steady_us) {
            self.due_us = None;
        }
        match command.split_once(' ') {
            Some(("due", ms)) => {
                self.due_us = Some(steady_us + ms.parse::<u64>().unwrap_or(0) * 1000)
            }
            Some(("bulk", bytes)) => {
                self.bulk.resize(self.bulk.len() + bytes.parse::<usize>().unwrap_or(0), 7)
            }
            None if command == "pulse" => {}
            None if command == "halt" => return Err(Halt::new("told to halt")),
            None if command == "panic" => {
                self.sum += 1;
                panic!("told to panic")
            }
            Some((number, key)) => {
                let key = key.parse::<u64>().unwrap_or(0);
                if !self.keys.contains_key(&key) {
                    self.add(number);
                    self.keys.insert(key, self.sum);
                }
                return Ok(format!("{}", self.keys[&key]));
            }
            None => self.add(command),
        }
        Ok(format!("{}", self.sum))
    }

    fn add(&mut self, number: &str) {
        let number = number.trim_start_matches('+').parse::<u64>().unwrap_or(0);
        self.sum += number;
        self.count += 1;
        self.numbers.insert(number);
    }
}

impl StateMachine for Counter {
    fn apply(
        &mut self,
        position: Position,
        stamp: Stamp,
        commands: &[Bytes],
        mut replies: Option<&mut Vec<Bytes>>,
    ) -> Result<(), Halt> {
        let mut state = self.0.lock();
        let last = std::mem::replace(&mut state.last, stamp);
        let at_us = stamp.at_us;
        assert!(
            at_us > last.at_us || stamp.resets > last.resets,
            "time must move on: {stamp:?} after {last:?}"
        );
        assert!(
            stamp.steady_us >= last.steady_us,
            "steady time never goes back: {stamp:?} after {last:?}"
        );

        for command in commands {
            let text =
                std::str::from_utf8(command).map_err(|error| Halt::new(error.to_string()))?;
            let reply = state.run(stamp.steady_us, text)?;
            if let Some(replies) = &mut replies {
                replies.push(reply.into());
            }
            let mixed = state.digest
                ^ position.index
                ^ at_us.rotate_left(32)
                ^ u64::from(crc32c::crc32c(command));
            state.digest = mixed.wrapping_mul(0x9E37_79B9_7F4A_7C15).rotate_left(17);
        }
        Ok(())
    }

    fn deadline_us(&self) -> Option<u64> {
        self.0.lock().due_us
    }

    fn pulse(&self) -> Bytes {
        Bytes::from_static(b"pulse")
    }

    fn digest(&self) -> u128 {
        let state = self.0.lock();
        u128::from(state.digest) << 64 | u128::from(state.sum)
    }

    fn freeze(&self) -> Box<dyn Frozen> {
        Box::new(self.0.lock().clone())
    }

    fn restore(
        &mut self,
        _: u64,
        frames: &mut dyn Iterator<Item = io::Result<Vec<u8>>>,
    ) -> io::Result<()> {
        let mut state = State::default();
        let numbers = frames.next().ok_or(io::ErrorKind::UnexpectedEof)??;
        let mut numbers = numbers.as_chunks().0.iter().copied().map(u64::from_le_bytes);
        let mut next = || numbers.next().unwrap_or(0);
        state.sum = next();
        state.count = next();
        state.digest = next();
        state.last = Stamp {
            at_us: next(),
            steady_us: next(),
            resets: u32::try_from(next()).unwrap_or(0),
            clock_us: next(),
        };
        state.due_us = Some(next()).filter(|due| *due != 0);
        state.keys = (0..next()).map(|_| (next(), next())).collect();
        state.numbers = numbers.collect();
        for frame in frames {
            state.bulk.extend(frame?);
        }
        *self.0.lock() = state;
        Ok(())
    }
}

impl Frozen for State {
    fn write(&mut self, sink: &mut dyn FnMut(&[u8]) -> io::Result<()>) -> io::Result<()> {
        let Stamp { at_us, steady_us, resets, clock_us } = self.last;
        let stamp = [at_us, steady_us, resets.into(), clock_us];
        let head = [self.sum, self.count, self.digest]
            .into_iter()
            .chain(stamp)
            .chain([self.due_us.unwrap_or(0), self.keys.len() as u64]);
        let keys = self.keys.iter().flat_map(|(key, sum)| [*key, *sum]);
        let numbers: Vec<u8> = head
            .chain(keys)
            .chain(self.numbers.iter().copied())
            .flat_map(u64::to_le_bytes)
            .collect();
        sink(&numbers)?;
        self.bulk.chunks(64 * 1024).try_for_each(sink)
    }
}
