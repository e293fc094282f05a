//! Corrections race with holds, payments and refunds. A model remembers what each buyer was told,
//! and computes prices by itself.
//!
//! - The total that a buyer was last told is the one that is authorized, confirmed and refunded.
//! - The refund policy never gets worse for someone who holds or owns tickets.
//! - A new hold is within the limit that is in force, and no area has more buyers than places.

use std::cell::RefCell;
use std::collections::BTreeMap;

use boxoffice_ledger::command::{RefundPolicy, RefundWho, SaleTerms};
use boxoffice_ledger::machine::Machine;
use boxoffice_ledger::outcome::{HoldInfo, Rejection, SeatOutcome};
use boxoffice_ledger::states::HoldState;
use proptest::prelude::*;
use proptest::test_runner::TestRunner;

use crate::house::{self, through_snapshot};
use crate::script::{Script, hold_id, order_id, ticket_id};
use crate::terms;

/// Seats are at level 0, and places at level 1.
const HOUSE: &str = "S A=12 | Floor*8/1";
const SELLER: u64 = 9;
const TYPES: [&str; 3] = ["full", "Child", "Flat"];

/// The kind of a step, and three numbers from which its details are taken.
type Step = (u8, usize, u64, u64);

#[derive(Clone, Copy)]
struct Ticket {
    full_price: u64,
    price: u64,
    /// Its index in [`TYPES`].
    kind: usize,
    is_void: bool,
    entries: u32,
}

/// What the buyer of a hold was told. Its index in the model is the number of the hold and of its
/// order.
struct Promise {
    user: u64,
    tickets: Vec<Ticket>,
    total: u64,
    refunds: RefundPolicy,
    attempts: u32,
    is_sold: bool,
    refunded: u64,
}

struct Model {
    script: Script,
    /// It gets the same lines, from a snapshot on.
    twin: Option<Script>,
    promises: Vec<Promise>,
    prices: [u64; 2],
    child_percent: u64,
    flat_price: u64,
    limit: u64,
    capacity: u64,
    /// What happened, for the check that the steps are not all refused.
    seen: Vec<&'static str>,
}

impl Model {
    fn new() -> Self {
        let terms: SaleTerms = terms::changed(
            house::terms(),
            "ttl=2m limit=5 keep=2000+0 type=Child:50% type=Flat:1500".split(' '),
        );
        let mut script = Script::new(house::on_sale(&house::plan(HOUSE), &terms));
        script.run("code FIVE fixed=500 each=2");
        let promises = Vec::new();
        let seen = Vec::new();
        Self {
            script,
            twin: None,
            promises,
            prices: [5000, 3000],
            child_percent: 50,
            flat_price: 1500,
            limit: 5,
            capacity: 8,
            seen,
        }
    }

    /// Runs a line. Returns its outcome, unless it is refused.
    fn run(&mut self, what: &'static str, line: &str) -> Option<SeatOutcome> {
        let reply = self.script.run(line);
        if let Some(twin) = &mut self.twin {
            assert_eq!(twin.run(line), reply, "{line}, after a snapshot");
        }
        match &self.script.outcome {
            SeatOutcome::Rejected(Rejection::AmountMismatch { expected }) => {
                panic!("{line}: the order now costs {expected}")
            }
            SeatOutcome::Rejected(_) => None,
            outcome => {
                self.seen.push(what);
                Some(outcome.clone())
            }
        }
    }

    fn hold_info(&self, number: usize) -> HoldInfo {
        self.script.sale().hold(hold_id(&format!("h{number}")), self.script.ledger.now()).unwrap()
    }

    /// The number of seats and places that are held or owned because of this promise.
    fn live(&self, number: usize) -> usize {
        let promise = &self.promises[number];
        let is_live = promise.is_sold
            || matches!(self.hold_info(number).state, HoldState::Active | HoldState::Paying);
        promise.tickets.iter().filter(|ticket| is_live && !ticket.is_void).count()
    }

    /// One of the live promises that are sold, or one of those that are not.
    fn pick(&self, is_sold: bool, pick: usize) -> Option<usize> {
        let fits =
            |number: &usize| self.promises[*number].is_sold == is_sold && self.live(*number) > 0;
        let all: Vec<usize> = (0..self.promises.len()).filter(fits).collect();
        all.get(pick % all.len().max(1)).copied()
    }

    fn step(&mut self, (kind, pick, a, b): Step) {
        match (kind, self.pick(false, pick), self.pick(true, pick)) {
            (0..=5, ..) => self.hold(if kind < 4 { pick as u64 % 3 } else { SELLER }, a, b),
            (6..=8, Some(number), _) => self.choose_types(number, a),
            (9..=16, Some(number), _) => self.pay(number, a, b),
            (17, Some(number), _) => {
                drop(self.run(
                    "release",
                    &format!("{} h{number}", ["release", "extend"][a as usize % 2]),
                ))
            }
            (18..=20, _, Some(number)) => self.refund(number, a as usize, kind == 18),
            (21..=24, _, Some(number)) => self.scan(number, a, b),
            _ => self.correct(pick, a, b),
        }
    }

    fn hold(&mut self, user: u64, a: u64, b: u64) {
        let number = self.promises.len();
        let places = b % 3;
        let has_code = b.is_multiple_of(5);
        let floor = if places > 0 { format!("Floor*{places}") } else { String::new() };
        let office = if user == SELLER { "office=yes" } else { "" };
        let code = if has_code { "promo=FIVE" } else { "" };
        let line = format!("hold A{} {floor} user={user} id=h{number} {office} {code}", 1 + a % 12);
        let Some(SeatOutcome::Hold(quoted)) =
            self.run(if user == SELLER { "hold in person" } else { "hold" }, &line)
        else {
            return;
        };
        let ticket =
            |price| Ticket { full_price: price, price, kind: 0, is_void: false, entries: 0 };
        let tickets: Vec<Ticket> =
            (0..=places).map(|at| ticket(self.prices[usize::from(at > 0)])).collect();
        let total =
            tickets.iter().map(|ticket| ticket.price).sum::<u64>() - if has_code { 500 } else { 0 };
        assert_eq!(quoted.total, total, "{line}");

        let refunds = self.script.sale().terms().refunds;
        self.promises.push(Promise {
            user,
            tickets,
            total,
            refunds,
            attempts: 0,
            is_sold: false,
            refunded: 0,
        });
        let has: usize = (0..=number)
            .filter(|other| self.promises[*other].user == user)
            .map(|other| self.live(other))
            .sum();
        assert!(
            user == SELLER || self.limit == 0 || has as u64 <= self.limit,
            "{line}: {has} of at most {}",
            self.limit
        );
    }

    fn choose_types(&mut self, number: usize, choice: u64) {
        let promise = &self.promises[number];
        let kinds: Vec<usize> =
            (0..promise.tickets.len()).map(|at| (choice as usize >> at) % 3).collect();
        let names: Vec<&str> = kinds.iter().map(|kind| TYPES[*kind]).collect();
        let line = format!("types h{number} {} user={}", names.join(" "), promise.user);
        let Some(SeatOutcome::Hold(quoted)) = self.run("types", &line) else { return };
        let promise = &mut self.promises[number];
        assert_eq!(promise.attempts, 0, "{line}: a payment has been started");

        for (ticket, kind) in
            promise.tickets.iter_mut().zip(kinds).filter(|(ticket, kind)| ticket.kind != *kind)
        {
            let full = ticket.full_price;
            let price = [full, full * self.child_percent / 100, self.flat_price.min(full)][kind];
            promise.total = promise.total + price - ticket.price;
            ticket.kind = kind;
            ticket.price = price;
        }
        assert_eq!(quoted.total, promise.total, "{line}");
    }

    /// Takes the next step towards a sale.
    fn pay(&mut self, number: usize, a: u64, b: u64) {
        let Promise { user, total, attempts, .. } = self.promises[number];
        let tender = ["cash", "terminal", "free"][a as usize % 3];
        let (what, line) = match self.hold_info(number).state {
            _ if user == SELLER => {
                ("sell", format!("sell h{number} {tender} user={SELLER} to={}", b % 3))
            }
            HoldState::Paying if a.is_multiple_of(5) => {
                ("fail", format!("fail o{number} p{attempts}"))
            }
            HoldState::Paying => ("confirm", format!("confirm o{number} p{attempts} {total}")),
            _ => ("pay", format!("pay h{number} user={user} attempt=p{}", attempts + 1)),
        };
        let outcome = self.run(what, &line);
        assert!(outcome.is_some() || what != "confirm", "{line}: {:?}", self.script.outcome);

        let promise = &mut self.promises[number];
        match outcome {
            Some(SeatOutcome::Paying(quoted)) => {
                promise.attempts += 1;
                assert_eq!(quoted.total, total, "{line}");
            }
            Some(SeatOutcome::Confirmed(sold)) => {
                if user == SELLER {
                    promise.user = b % 3;
                    promise.total = if tender == "free" { 0 } else { total };
                }
                assert_eq!(sold.total, promise.total, "{line}");
                // A discount is divided among the tickets. Without one, each costs what the buyer
                // was told.
                let is_discounted =
                    promise.total < promise.tickets.iter().map(|ticket| ticket.price).sum::<u64>();
                for (quoted, issued) in promise
                    .tickets
                    .iter_mut()
                    .zip(self.script.sale().order_ref(sold.order).unwrap().tickets.iter())
                {
                    assert!(
                        issued.price == quoted.price
                            || (is_discounted && issued.price < quoted.price),
                        "{line}: {issued:?}"
                    );
                    assert_eq!(
                        issued.ticket_type.map_or(0, |number| number.index() + 1),
                        quoted.kind,
                        "{line}"
                    );
                    quoted.price = issued.price;
                }
                promise.is_sold = true;
            }
            _ => (),
        }
    }

    fn refund(&mut self, number: usize, ordinal: usize, is_buyer: bool) {
        let promise = &self.promises[number];
        let ordinal = ordinal % promise.tickets.len();
        let ticket = promise.tickets[ordinal];
        let policy = promise.refunds;
        let actor =
            if is_buyer { format!("user={}", promise.user) } else { format!("staff={SELLER}") };
        let line = format!("refund o{number} o{number}/{ordinal} {actor} id=r{ordinal}");
        let Some(SeatOutcome::Voided { refund, .. }) = self.run("refund", &line) else { return };
        let least = match (is_buyer, policy.who) {
            (false, _) => ticket.price,
            (true, RefundWho::Buyer) => {
                ticket.price - (ticket.price * u64::from(policy.keep_bps)).div_ceil(10_000)
            }
            (true, _) => 0,
        };
        assert!(
            !ticket.is_void && (least..=ticket.price).contains(&refund),
            "{line}: {refund} of {}",
            ticket.price
        );
        self.promises[number].tickets[ordinal].is_void = true;
        self.promises[number].refunded += refund;
    }

    fn scan(&mut self, number: usize, a: u64, day: u64) {
        let is_undo = self.promises[number].tickets[0].entries > 0 && a.is_multiple_of(2);
        let (what, line) = match (is_undo, a % 3) {
            (true, _) => ("undo", format!("undo o{number}/0")),
            (false, 0) => {
                ("scan by hand", format!("scan in o{number}/0 hand epoch=0 day={}s", day * 9))
            }
            (false, _) => ("scan", format!("scan in o{number}/0 day={}s", day * 9)),
        };
        if self.run(what, &line).is_some() {
            let entries = &mut self.promises[number].tickets[0].entries;
            *entries = if is_undo { *entries - 1 } else { *entries + 1 };
        }
        assert_eq!(
            self.script.sale().entries(ticket_id(&format!("o{number}/0"))),
            self.promises[number].tickets[0].entries,
            "{line}"
        );
    }

    fn correct(&mut self, kind: usize, a: u64, b: u64) {
        match kind % 16 {
            0..=3 => self.correct_price(a as usize % 2, 1000 + 100 * b),
            4 | 5 => {
                self.child_percent = a;
                self.flat_price = 70 * b;
                let off = if b.is_multiple_of(7) { ":off" } else { "" };
                self.run(
                    "type prices",
                    &format!("correct type=Child:{a}% type=Flat:{}{off}", self.flat_price),
                )
                .unwrap();
            }
            6 => {
                self.limit = a % 7;
                self.run(
                    "limit",
                    &format!("correct limit={} ttl={}m daily", self.limit, 1 + b % 4),
                )
                .unwrap();
                self.run("old terms", "correct v=1 limit=50 type=Child:100%").unwrap();
            }
            7 | 8 => {
                let who = ["buyer", "buyer", "buyer", "staff", "nobody"][a as usize % 5];
                let deadline = if a.is_multiple_of(2) {
                    format!("until={}s", 700 + 5 * b)
                } else {
                    format!("before={}s", 5 * b)
                };
                self.run(
                    "refund terms",
                    &format!("correct refunds={who} keep={}+0 {deadline}", a * 50),
                )
                .unwrap();
            }
            9 | 10 => {
                self.capacity = self
                    .run("capacity", &format!("capacity Floor {}", a % 20))
                    .map_or(self.capacity, |_| a % 20)
            }
            11 => drop(self.run(
                "change code",
                &format!("codeset FIVE fixed=500 each={} tickets={}", 1 + a % 3, 1 + b % 12),
            )),
            12 => drop(self.run("scanner", &format!("scanner North user={}", a % 4))),
            13 => drop(self.run(
                "block",
                &format!("{} A{}", ["block", "unblock"][b as usize % 2], 1 + a % 12),
            )),
            _ => {
                // Only a sale that is not running can raise a price that has buyers.
                self.run("stop", ["pause", "close"][a as usize % 2]).unwrap();
                self.correct_price(b as usize % 2, 4000 + 50 * a);
                self.run("reopen", "resume").unwrap();
            }
        }
    }

    fn correct_price(&mut self, level: usize, price: u64) {
        let is_raised = price > self.prices[level];
        let outcome = self.run(
            if is_raised { "raise price" } else { "lower price" },
            &format!("policy {level} fixed price={price}"),
        );
        assert!(outcome.is_some() || is_raised, "a price can always be lowered");
        self.prices[level] = outcome.map_or(self.prices[level], |_| price);
    }

    fn check(&self) {
        let sale = self.script.sale();
        for (number, promise) in self.promises.iter().enumerate() {
            if let Some(order) = sale.order_ref(order_id(&format!("o{number}"))) {
                assert_eq!(
                    (order.total, order.refunded),
                    (promise.total, promise.refunded),
                    "o{number}"
                );
            }
            assert!(
                promise.is_sold || self.hold_info(number).total == promise.total,
                "h{number} was promised for {}",
                promise.total
            );
            let now = sale.terms().refunds;
            let then = promise.refunds;
            assert!(
                self.live(number) == 0 || is_no_worse(now, then),
                "h{number} was promised {then:?}, not {now:?}"
            );
        }

        let sold = self.promises.iter().filter(|promise| promise.is_sold);
        assert_eq!(
            sale.revenue() as u64,
            sold.map(|promise| promise.total - promise.refunded).sum::<u64>()
        );
        let floor = sale.area_counts()[0];
        assert_eq!(u64::from(floor.available + floor.held + floor.sold), self.capacity);
    }
}

fn is_no_worse(now: RefundPolicy, then: RefundPolicy) -> bool {
    let start = crate::script::moment("1000s").0;
    let deadline = |policy: RefundPolicy| {
        policy
            .until
            .map_or(start - policy.before_start.map_or(0, |ms| ms.0 * 1000), |until| until.0)
    };
    match then.who {
        RefundWho::Nobody => true,
        RefundWho::Staff => now.who != RefundWho::Nobody,
        RefundWho::Buyer => {
            now.who == RefundWho::Buyer
                && now.keep_bps <= then.keep_bps
                && deadline(now) >= deadline(then)
        }
    }
}

#[test]
fn a_correction_never_changes_what_a_buyer_was_promised() {
    let config =
        ProptestConfig { cases: 40, failure_persistence: None, ..ProptestConfig::default() };
    let steps = prop::collection::vec((0_u8..34, 0_usize..48, 0_u64..60, 0_u64..60), 1..160);
    let seen = RefCell::new(BTreeMap::<&str, u32>::new());
    let result =
        TestRunner::new(config).run(&(steps, any::<prop::sample::Index>()), |(steps, cut)| {
            let mut model = Model::new();
            let cut = cut.index(steps.len());
            for (number, step) in steps.into_iter().enumerate() {
                if number == cut {
                    model.twin.insert(model.script.clone()).ledger =
                        through_snapshot(&model.script.ledger);
                }
                model.step(step);
                model.check();
            }
            prop_assert_eq!(model.twin.unwrap().ledger.digest(), model.script.ledger.digest());
            prop_assert_eq!(
                through_snapshot(&model.script.ledger).digest(),
                model.script.ledger.digest()
            );
            model.seen.iter().for_each(|what| *seen.borrow_mut().entry(what).or_default() += 1);
            Ok(())
        });
    result.unwrap();
    let seen = seen.into_inner();
    assert!(
        seen.len() == 24 && seen.values().all(|count| *count >= 10),
        "some steps rarely succeed: {seen:?}"
    );
}
