//! Copies of holds reach replicas of different ages in any order, some of them late. After one copy
//! was refused, none succeeds. After one succeeded, none is refused. The same search finds what
//! goes wrong with weaker rules.

use std::collections::VecDeque;

use boxoffice_ledger::command::{BlockAction, Choice, HoldBounds, SaleAction, SeatCommand};
use boxoffice_ledger::ids::{HoldId, Request, RequestId};
use boxoffice_ledger::machine::Machine;
use boxoffice_ledger::model::orders::Actor;
use boxoffice_ledger::model::plan::SeatIndex;
use boxoffice_ledger::outcome::{Rejection, Reply, SeatOutcome};
use boxoffice_ledger::seats::SeatLedger;
use boxoffice_ledger::time::{Millis, Now, Timestamp};

use crate::house::{self, SLOT, START, event};
use crate::script::user_id;

/// The most entries that a replica lacks.
const LAG: usize = 10;
const SEATS: u64 = 2;
const STEPS: u32 = 150;
const RUNS: u64 = 250;

/// The rules of a run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Rules {
    /// Those of the product.
    Right,
    /// A round begins again under its old number.
    NumbersRepeat,
    /// Nodes do not look up the request before they refuse it.
    NoLookup,
    /// Each node fills in the round that it knows, instead of the client.
    NodePicks,
    /// Clients send no round, and a node refuses what its replica cannot give.
    NoRounds,
}

/// A hold of one buyer, and the outcome that a copy of it had.
struct Tracked {
    request: Request,
    hold: HoldId,
    choice: Choice,
    round: Option<u64>,
    has_succeeded: Option<bool>,
}

struct World {
    rules: Rules,
    rng: fastrand::Rng,
    now: Timestamp,
    ledger: SeatLedger,
    /// The states after the last entries, oldest first.
    replicas: VecDeque<SeatLedger>,
    holds: Vec<Tracked>,
    /// Copies on their way to the log: the number of the hold, and the round that the copy names.
    travelling: Vec<(usize, Option<u64>)>,
    entries: u128,
}

/// What went wrong, as text.
type Contradiction = String;

impl World {
    fn new(rules: Rules, seed: u64) -> Self {
        let ledger = house::on_sale(&house::plan(&format!("S A={SEATS}")), &house::terms());
        let replicas = VecDeque::from([ledger.clone()]);
        let rng = fastrand::Rng::with_seed(seed);
        Self {
            rules,
            rng,
            now: START,
            ledger,
            replicas,
            holds: Vec::new(),
            travelling: Vec::new(),
            entries: 0,
        }
    }

    /// A replica that lacks any number of entries.
    fn replica(&mut self) -> SeatLedger {
        let age = self.rng.usize(..self.replicas.len());
        self.replicas[age].clone()
    }

    fn append(&mut self, command: &SeatCommand) -> Reply<SeatOutcome> {
        self.now = self.now.plus(Millis(self.rng.u64(..300)));
        let reply = self.ledger.apply(self.now, command, &mut Vec::new());
        if self.replicas.len() > LAG {
            self.replicas.pop_front();
        }
        self.replicas.push_back(self.ledger.clone());
        reply
    }

    fn next_request(&mut self) -> Request {
        self.entries += 1;
        Request { id: RequestId(self.entries << 64), fingerprint: 1 }
    }

    /// A buyer wants a seat, mostly in the sale round that some node shows.
    fn want(&mut self) {
        let request = self.next_request();
        let seat = self.rng.u64(..SEATS);
        let now = Now::from(self.now);
        let names_round = self.rules != Rules::NoRounds && self.rng.u64(..8) > 0;
        let round = self.replica().sale_round(event(), now).filter(|_| names_round);
        let choice = match self.rng.u64(..4) {
            0 => Choice::Best {
                quantity: 1,
                section: None,
                max_price: None,
                split: false,
                accessible: false,
            },
            _ => Choice::Chosen { seats: vec![SeatIndex(seat as u32)], areas: vec![] },
        };
        self.holds.push(Tracked {
            request,
            hold: HoldId::new(2, SLOT, self.entries),
            choice,
            round,
            has_succeeded: None,
        });
    }

    /// A copy reaches a node, which decides it or sends it to the log.
    fn arrive_at_node(&mut self) -> Result<(), Contradiction> {
        let node = self.replica();
        let now = Now::from(self.now);
        let number = self.rng.usize(..self.holds.len());
        let Tracked { request, choice, round, .. } = &self.holds[number];
        let mut request = *request;
        let mut round = *round;
        match self.rules {
            Rules::NodePicks => round = node.sale_round(event(), now),
            Rules::NoLookup => request.id = RequestId(u128::MAX - 1),
            Rules::Right | Rules::NumbersRepeat | Rules::NoRounds => {}
        }

        let decided = match self.rules {
            Rules::NoRounds if node.event(event()).is_some_and(|sale| sale.is_sold_out(now)) => {
                Some(Reply { outcome: SeatOutcome::Rejected(Rejection::SoldOut), replayed: false })
            }
            _ => node.decided_hold(request, event(), choice, round, now),
        };
        match decided {
            Some(reply) => self.note(number, &reply, "a node"),
            None => {
                self.travelling.push((number, round));
                Ok(())
            }
        }
    }

    /// A copy reaches the log. It may arrive again later.
    fn arrive_in_log(&mut self) -> Result<(), Contradiction> {
        let place = self.rng.usize(..self.travelling.len());
        let (number, mut round) = self.travelling[place];
        if self.rng.u64(..2) == 0 {
            self.travelling.swap_remove(place);
        }
        if self.rules == Rules::NumbersRepeat {
            round = self.ledger.sale_round(event(), Now::from(self.now));
        }
        let Tracked { request, hold, choice, .. } = &self.holds[number];
        let command = hold_of(*request, *hold, choice.clone(), round);
        let reply = self.append(&command);
        self.note(number, &reply, "the log")
    }

    fn note(
        &mut self,
        number: usize,
        reply: &Reply<SeatOutcome>,
        by: &str,
    ) -> Result<(), Contradiction> {
        let has_succeeded = matches!(reply.outcome, SeatOutcome::Hold(_));
        let known = self.holds[number].has_succeeded.get_or_insert(has_succeeded);
        if *known == has_succeeded {
            Ok(())
        } else {
            Err(format!("first it was {known}, then {reply:?} by {by}"))
        }
    }

    /// Something else happens to the event.
    fn live_on(&mut self) {
        let request = self.next_request();
        let event = event();
        let command = match self.rng.u64(..12) {
            0..6 => {
                let held = self
                    .holds
                    .iter()
                    .filter(|hold| hold.has_succeeded == Some(true))
                    .map(|hold| hold.hold);
                let held: Vec<HoldId> =
                    held.filter(|hold| self.ledger.hold(event, *hold).is_some()).collect();
                let Some(last) = held.len().checked_sub(1) else { return };
                let hold = held[last - self.rng.u64(..held.len().min(4) as u64) as usize];
                SeatCommand::Release { request, event, hold, actor: Actor::System }
            }
            6 => SeatCommand::SetSale {
                request,
                event,
                action: SaleAction::Pause,
                coming_dates: None,
            },
            7 | 8 => SeatCommand::SetSale {
                request,
                event,
                action: SaleAction::Resume,
                coming_dates: None,
            },
            number @ (9 | 10) => {
                let seats = vec![SeatIndex(0)];
                let action = if number == 9 { BlockAction::Block } else { BlockAction::Unblock };
                SeatCommand::Block { request, event, seats, action, reason: String::new() }
            }
            _ => return self.crowd(),
        };
        self.append(&command);
    }

    /// Many buyers without a sale round want the same seat. If one gets it, it comes back later.
    fn crowd(&mut self) {
        let mut held = None;
        for _ in 0..25 {
            let request = self.next_request();
            let choice = Choice::Chosen { seats: vec![SeatIndex(1)], areas: vec![] };
            let hold = HoldId::new(3, SLOT, self.entries);
            if matches!(
                self.append(&hold_of(request, hold, choice, None)).outcome,
                SeatOutcome::Hold(_)
            ) {
                held = Some(hold);
            }
        }
        if let Some(hold) = held {
            let request = self.next_request();
            self.append(&SeatCommand::Release {
                request,
                event: event(),
                hold,
                actor: Actor::System,
            });
        }
        self.now = self.now.plus(Millis(self.rng.u64(..6_000)));
    }

    fn run(mut self) -> Result<(), Contradiction> {
        self.want();
        for _ in 0..STEPS {
            match self.rng.u64(..10) {
                0 => self.want(),
                1..5 => self.arrive_at_node()?,
                5..8 if !self.travelling.is_empty() => self.arrive_in_log()?,
                _ => self.live_on(),
            }
        }
        self.ledger.check_invariants()
    }
}

fn hold_of(request: Request, hold: HoldId, choice: Choice, sale_round: Option<u64>) -> SeatCommand {
    let bounds = HoldBounds { sale_round, ..HoldBounds::default() };
    SeatCommand::Hold {
        request,
        event: event(),
        hold,
        user: user_id(1),
        choice,
        expect_total: None,
        promo: None,
        bounds,
        replaces: None,
    }
}

/// The first contradiction of all runs.
fn search(rules: Rules) -> Option<Contradiction> {
    (0..RUNS).find_map(|seed| {
        World::new(rules, seed).run().err().map(|what| format!("run {seed}: {what}"))
    })
}

#[test]
fn a_refused_hold_never_succeeds_later() {
    assert_eq!(search(Rules::Right), None);
}

#[test]
fn weaker_rules_are_found_out() {
    for rules in [Rules::NumbersRepeat, Rules::NoLookup, Rules::NodePicks, Rules::NoRounds] {
        assert!(search(rules).is_some(), "{rules:?}");
    }
}
