//! Sells a house to a model of buyers, through the ledger and with the default policy, and compares
//! the revenue with that of a fixed price. `docs/pricing.md` describes the model and has the table.

use std::collections::VecDeque;
use std::f64::consts::TAU;
use std::fmt::Write as _;

use boxoffice_ledger::command::{Choice, HoldBounds, QueueCommand, SeatCommand};
use boxoffice_ledger::ids::{PersonId, Request, RequestId};
use boxoffice_ledger::machine::Machine;
use boxoffice_ledger::model::plan::AreaIndex;
use boxoffice_ledger::model::queue::{FIRST_LATE, Identity};
use boxoffice_ledger::outcome::SeatOutcome;
use boxoffice_ledger::seats::{EventSale, SeatLedger};
use boxoffice_ledger::time::{Millis, Timestamp};
use fastrand::Rng;

use crate::house::{self, START, event};
use crate::script::{Script, Words, attempt_id, hold_id, order_id, user_id};
use crate::{price, terms};

const PLACES: usize = 500;
const PRICE: u64 = 4000;
const SEEDS: u64 = 5;
const DAY_S: f64 = 86_400.0;
const SALE_S: f64 = 90.0 * DAY_S;
const RUSH_S: f64 = 1800.0;

/// How long a presale lasts. It is the first part of the 90 days.
const PRESALE_S: f64 = 7.0 * DAY_S;

/// A postponed event is first set for day 45. It loses that date on day 40, and gets day 90 as its
/// new one on day 50.
const FIRST_DATE_S: f64 = 45.0 * DAY_S;
const POSTPONEMENT: [(f64, &str); 2] = [(40.0 * DAY_S, "v=2 undated"), (50.0 * DAY_S, "v=3")];

/// Leaves time to set up a queue.
const OPENING_S: u64 = 60;

/// From a hold to its payment.
const CHECKOUT_S: u64 = 120;

/// A node admits every second, which gives the same prices and a slower test.
const QUEUE_STEP_S: u64 = 10;

/// An event with at least this many visitors counts as popular.
const POPULAR: usize = 2500;

#[derive(Clone, Copy, PartialEq)]
enum Arrival {
    Even,
    Late,
    BothEnds,
    Rush,
    /// Some come during a presale, and the others late.
    WithPresale,
    /// Half come late for a first date, and half for the one to which it is postponed.
    AfterPostponement,
}

struct Visitor {
    /// Since the first seat was offered.
    second: u64,
    /// The most that they pay, in minor units.
    limit: u64,
}

struct Checkout {
    due_second: u64,
    visitor: u64,
    total: u64,
}

struct Sale {
    ledger: SeatLedger,
    /// Since the first seat was offered.
    second: u64,
    free: usize,
    checkouts: VecDeque<Checkout>,
}

#[test]
fn the_default_policy_earns_more_than_a_fixed_price() {
    let mut missed = Vec::new();
    let mut ratio = |count: usize, arrival: Arrival| {
        let crowds: Vec<_> = (0..SEEDS).map(|seed| visitors(count, arrival, seed)).collect();
        let fixed: u64 = crowds.iter().map(|crowd| fixed_revenue(crowd)).sum();
        let earned: u64 = std::thread::scope(|scope| {
            let sales: Vec<_> = crowds
                .iter()
                .map(|crowd| scope.spawn(move || revenue("scarcity", arrival, crowd)))
                .collect();
            sales.into_iter().map(|sale| sale.join().unwrap()).sum()
        });
        let ratio = earned as f64 / fixed as f64;
        let ratio_min = match arrival {
            _ if count < POPULAR => 0.93,
            // The plan stays as far as it was before the first date, which keeps the price low.
            Arrival::AfterPostponement => 1.1,
            _ => 1.25,
        };
        if ratio < ratio_min {
            missed.push((count, arrival.label()));
        }
        ratio
    };
    let mut table = String::from("| they come | 400 visitors | 850 | 2,500 |\n|---|---|---|---|\n");
    for arrival in [
        Arrival::Even,
        Arrival::Late,
        Arrival::BothEnds,
        Arrival::WithPresale,
        Arrival::AfterPostponement,
    ] {
        let [few, some, many] = [400, 850, POPULAR].map(|count| ratio(count, arrival));
        writeln!(table, "| {} | {few:.2} | {some:.2} | {many:.2} |", arrival.label()).unwrap();
    }
    let [few, many] = [4000, 20_000].map(|count| ratio(count, Arrival::Rush));
    writeln!(table, "\nA rush of 4,000 gives {few:.2}, and one of 20,000 {many:.2}.").unwrap();

    println!("{table}");
    assert!(missed.is_empty(), "{missed:?} earn too little");
    let page = concat!(env!("CARGO_MANIFEST_DIR"), "/../docs/pricing.md");
    let page = std::fs::read_to_string(page).unwrap();
    assert!(page.contains(&table), "copy this table to docs/pricing.md");
}

#[test]
fn the_ledger_agrees_on_what_a_fixed_price_earns() {
    for (count, arrival) in [(400, Arrival::Late), (20_000, Arrival::Rush)] {
        let crowd = visitors(count, arrival, 0);
        assert_eq!(revenue("fixed", arrival, &crowd), fixed_revenue(&crowd));
    }
}

/// In order of arrival. Their limits are log-normal, with a median of 45 and a sigma of 0.5.
fn visitors(count: usize, arrival: Arrival, seed: u64) -> Vec<Visitor> {
    let mut rng = Rng::with_seed(seed);
    let mut visitors: Vec<_> = (0..count)
        .map(|_| {
            let normal = (-2.0 * (1.0 - rng.f64()).ln()).sqrt() * (TAU * rng.f64()).cos();
            Visitor {
                second: arrival.second(&mut rng),
                limit: (4500.0 * (0.5 * normal).exp()) as u64,
            }
        })
        .collect();
    visitors.sort_by_key(|visitor| visitor.second);
    visitors
}

fn fixed_revenue(visitors: &[Visitor]) -> u64 {
    visitors.iter().filter(|visitor| visitor.limit >= PRICE).take(PLACES).count() as u64 * PRICE
}

fn revenue(policy: &str, arrival: Arrival, visitors: &[Visitor]) -> u64 {
    let mut sale = Sale::new(policy, arrival);
    if arrival == Arrival::Rush {
        sale.sell_through_queue(visitors);
    } else {
        let mut news =
            POSTPONEMENT.iter().filter(|_| arrival == Arrival::AfterPostponement).peekable();
        for (number, visitor) in (0..).zip(visitors) {
            while let Some((second, words)) = news.next_if(|(at, _)| *at as u64 <= visitor.second) {
                sale.wait_until(*second as u64);
                sale.apply(&price::set_dates(&Words::of(&dates(words, SALE_S))));
            }
            sale.wait_until(visitor.second);
            if sale.has_ticket_for(visitor) {
                sale.hold(number, visitor);
            }
        }
    }
    sale.wait_until(sale.second + CHECKOUT_S);
    sale.event().revenue().try_into().unwrap()
}

fn time(second: u64) -> Timestamp {
    START.plus(Millis::from_secs(OPENING_S + second))
}

/// The line of a table that gives the event a start, in seconds since the opening.
fn dates(words: &str, start_s: f64) -> String {
    format!("dates {words} start={}s", OPENING_S + start_s as u64)
}

/// A request whose id differs from those of a script.
fn request(number: u64) -> Request {
    Request { id: RequestId(u128::from(number + 1) << 32), fingerprint: 0 }
}

impl Arrival {
    fn second(self, rng: &mut Rng) -> u64 {
        let uniform = rng.f64();
        let second = match self {
            Self::Even => uniform * SALE_S,
            Self::BothEnds if rng.f64() < 0.35 => uniform * 3.0 * DAY_S,
            Self::WithPresale if rng.f64() < 0.35 => uniform * PRESALE_S,
            Self::WithPresale => PRESALE_S + uniform.sqrt().sqrt() * (SALE_S - PRESALE_S),
            Self::AfterPostponement if rng.bool() => uniform.sqrt().sqrt() * FIRST_DATE_S,
            Self::Late | Self::BothEnds | Self::AfterPostponement => uniform.sqrt().sqrt() * SALE_S,
            Self::Rush => uniform * RUSH_S,
        };
        second as u64
    }

    fn label(self) -> &'static str {
        match self {
            Self::Even => "evenly",
            Self::Late => "late",
            Self::BothEnds => "at both ends",
            Self::Rush => "in a rush",
            Self::WithPresale => "to a presale, and late",
            Self::AfterPostponement => "late, and it is postponed",
        }
    }
}

impl Sale {
    fn new(policy: &str, arrival: Arrival) -> Self {
        let presale_s = if arrival == Arrival::WithPresale { PRESALE_S as u64 } else { 0 };
        let opens_s = OPENING_S + presale_s;
        let words = format!("prices={PRICE},0 pricing={policy}|fixed opens={opens_s}s");
        let terms = terms::changed(house::terms(), words.split(' '));
        let plan = house::plan(&format!("Floor*{PLACES}"));
        let mut script = Script::new(house::on_sale(&plan, &terms));
        let start_s = if arrival == Arrival::AfterPostponement { FIRST_DATE_S } else { SALE_S };
        let dates = dates("v=1", start_s);
        let mut lines = vec![dates.as_str()];
        lines.extend((presale_s > 0).then_some("code FANS presale since=0s"));
        if arrival == Arrival::Rush {
            lines.extend(["queue create closes=10s", "queue close at=30s"]);
        }
        for line in lines {
            assert_eq!(script.run(line), "done", "{line}");
        }
        Self { ledger: script.ledger, second: 0, free: PLACES, checkouts: VecDeque::new() }
    }

    /// Visitors join as they arrive. When their turn comes, they enter if the price suits them.
    fn sell_through_queue(&mut self, visitors: &[Visitor]) {
        let event = event();
        let mut joined = 0;
        for (number, visitor) in (0..).zip(visitors) {
            if self.free == 0 {
                return;
            }
            while number >= joined
                || self.event().queue().unwrap().threshold() <= FIRST_LATE + number
            {
                assert!(self.second < DAY_S as u64, "the queue admits nobody");
                self.wait_until(self.second + QUEUE_STEP_S);
                let arrived = visitors.partition_point(|one| one.second < self.second) as u64;
                if arrived > joined {
                    let people = (joined..arrived).map(|id| PersonId(id.into())).collect();
                    self.apply(&SeatCommand::Queue(QueueCommand::Join { event, people }));
                    joined = arrived;
                }
                self.apply(&SeatCommand::Queue(QueueCommand::Admit {
                    event,
                    is_slow: false,
                    brake: None,
                }));
            }
            if self.has_ticket_for(visitor) {
                self.apply(&SeatCommand::Queue(QueueCommand::Enter {
                    event,
                    person: PersonId(number.into()),
                    number,
                    user: user_id(number),
                    proof: Identity::Mail,
                    origin: None,
                }));
                self.hold(number, visitor);
            }
        }
    }

    fn has_ticket_for(&self, visitor: &Visitor) -> bool {
        self.free > 0 && self.event().prices()[0] <= visitor.limit
    }

    fn hold(&mut self, number: u64, visitor: &Visitor) {
        let outcome = self.apply(&SeatCommand::Hold {
            request: request(2 * number),
            event: event(),
            hold: hold_id(&number.to_string()),
            user: user_id(number),
            choice: Choice::Chosen { seats: Vec::new(), areas: vec![(AreaIndex(0), 1)] },
            expect_total: Some(visitor.limit),
            promo: (!self.event().has_opened(time(self.second))).then(|| "FANS".into()),
            bounds: HoldBounds::default(),
            replaces: None,
        });
        let SeatOutcome::Hold(hold) = outcome else { panic!("{outcome:?}") };
        self.free -= 1;
        let due_second = self.second + CHECKOUT_S;
        self.checkouts.push_back(Checkout { due_second, visitor: number, total: hold.total });
    }

    fn pay(&mut self, checkout: &Checkout) {
        let name = checkout.visitor.to_string();
        let event = event();
        let order = order_id(&name);
        let attempt = attempt_id(&name);
        self.apply(&SeatCommand::PayBegin {
            request: request(2 * checkout.visitor + 1),
            event,
            hold: hold_id(&name),
            user: user_id(checkout.visitor),
            order,
            attempt,
            method: "tok".into(),
            expect_total: None,
        });
        self.apply(&SeatCommand::Confirm {
            event,
            order,
            attempt,
            authorized: checkout.total,
            reference: String::new(),
            card: None,
            tender: None,
        });
    }

    /// Meanwhile, buyers pay and the worker takes its steps.
    fn wait_until(&mut self, second: u64) {
        while self.checkouts.front().is_some_and(|next| next.due_second <= second) {
            let checkout = self.checkouts.pop_front().unwrap();
            self.reprice_until(checkout.due_second);
            self.pay(&checkout);
        }
        self.reprice_until(second);
    }

    /// Takes each step in the second in which it becomes due. A step stays due until the next
    /// command, so a binary search finds that second.
    fn reprice_until(&mut self, end: u64) {
        while let Some(step) = price::due_step(&self.ledger, event(), time(end)) {
            let mut due = end;
            while self.second < due {
                let middle = self.second.midpoint(due);
                match price::due_step(&self.ledger, event(), time(middle)) {
                    Some(_) => due = middle,
                    None => self.second = middle + 1,
                }
            }
            let before = self.event().prices();
            self.apply(&step);
            assert_ne!(self.event().prices(), before, "a step changed nothing");
        }
        self.second = end;
    }

    fn apply(&mut self, command: &SeatCommand) -> SeatOutcome {
        let outcome = self.ledger.apply(time(self.second), command, &mut Vec::new()).outcome;
        assert!(!matches!(outcome, SeatOutcome::Rejected(_)), "{command:?}: {outcome:?}");
        outcome
    }

    fn event(&self) -> &EventSale {
        self.ledger.event(event()).unwrap()
    }
}
