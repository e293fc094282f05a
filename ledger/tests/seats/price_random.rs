//! Random sales at prices that change. Prices stay within their bounds, each change follows from
//! its inputs, and holds keep their quote. A replay and a restored snapshot lead to the same state.
//! Sales begin at feature level 2, which has prices by demand, and most rise to level 3.

use boxoffice_ledger::command::{
    BlockAction, Choice, HoldBounds, PaymentCommand, SaleAction, SaleTerms, SeatCommand,
};
use boxoffice_ledger::feature_level::FeatureLevel;
use boxoffice_ledger::ids::{Request, RequestId};
use boxoffice_ledger::machine::Machine;
use boxoffice_ledger::model::change::Change;
use boxoffice_ledger::model::orders::Actor;
use boxoffice_ledger::model::plan::{AreaIndex, LevelIndex, SeatIndex};
use boxoffice_ledger::model::pricing::{Demand, Policy, PriceCause, PriceChange, Tier, Trail};
use boxoffice_ledger::outcome::{Rejection, Reply, SeatOutcome};
use boxoffice_ledger::seats::SeatLedger;
use boxoffice_ledger::time::Millis;
use proptest::prelude::*;

use crate::house::{self, event, through_snapshot};
use crate::money::refund_id;
use crate::price;
use crate::script::{Words, attempt_id, hold_id, order_id, user_id};

const HOUSE: &str = "S A=6 B=6 | T/1 A=5 | Floor*12/1";
const SEATS: u32 = 17;

/// Policies for a level at a price of 5,000. Some do not fit within the bounds of others.
fn policy(number: u8) -> Policy {
    let tiers = |tiers: &[(u32, u64)]| {
        Policy::Tiers(tiers.iter().map(|&(places, price)| Tier::new(places, price)).collect())
    };
    match number {
        0 => Policy::Fixed,
        1 => tiers(&[(2, 5000), (3, 5500), (0, 6000)]),
        2 => tiers(&[(4, 5000), (0, 4500)]),
        3 => Policy::Demand(price::demand()),
        4 => Policy::Demand(Demand {
            floor: 4900,
            ceiling: 5100,
            gain_bps: 100_000,
            interval: Millis::from_secs(1),
            ..price::demand()
        }),
        7 => price::policy("scarcity:base=5000/floor=4500/ceiling=6000/0s=0,90000s=9000"),
        8 => price::policy("tiers:Early/3/200s=5000,2/50000s=5500,Door=6000"),
        _ => Policy::Demand(Demand {
            floor: 1,
            ceiling: 9000,
            step_max: 9000,
            gain_bps: 100_000,
            band_bps: 10_000,
            ..price::demand()
        }),
    }
}

fn command() -> impl Strategy<Value = SeatCommand> {
    let small = (
        0_u64..8,
        0_u64..3,
        0_u8..9,
        prop::collection::btree_set(0..SEATS, 1..4),
        0_u32..4,
        any::<bool>(),
    );
    let request = (0_u128..400).prop_map(|id| Request { id: RequestId(id), fingerprint: 0 });
    (0_u8..42, small, request).prop_map(
        |(kind, (hold, user, number, seats, places, flag), request)| {
            let event = event();
            let id = hold_id(&format!("h{hold}"));
            let order = order_id(&format!("o{hold}"));
            let attempt = attempt_id(&format!("p{hold}"));
            let owner = user_id(user);
            let level = LevelIndex(u16::from(number % 2));
            let of_areas = if places == 0 { vec![] } else { vec![(AreaIndex(0), places)] };
            let expect_total = flag.then_some(5000 * seats.len() as u64);
            let hold_of = |choice| SeatCommand::Hold {
                request,
                event,
                hold: id,
                user: owner,
                choice,
                expect_total,
                promo: None,
                bounds: HoldBounds::default(),
                replaces: None,
            };
            let seats: Vec<SeatIndex> = seats.into_iter().map(SeatIndex).collect();
            match kind {
                0..=12 => hold_of(Choice::Chosen { seats, areas: of_areas }),
                13 => hold_of(Choice::Best {
                    quantity: places + 1,
                    section: None,
                    max_price: Some(5500),
                    split: flag,
                    accessible: false,
                }),
                14..=16 => SeatCommand::Release { request, event, hold: id, actor: Actor::System },
                17..=20 => SeatCommand::PayBegin {
                    request,
                    event,
                    hold: id,
                    user: owner,
                    order,
                    attempt,
                    method: "tok".into(),
                    expect_total: None,
                },
                // `Run::step` fills in the authorized amount, and the price at which a step starts.
                21..=24 => SeatCommand::Confirm {
                    event,
                    order,
                    attempt,
                    authorized: 0,
                    reference: "ref".into(),
                    card: None,
                    tender: None,
                },
                25 => SeatCommand::PayFail { event, order, attempt, code: "no".into() },
                26 => SeatCommand::Captured { event, order, attempt },
                27 => SeatCommand::Payment(PaymentCommand::Refund {
                    request,
                    event,
                    order,
                    refund: refund_id(&format!("r{}", request.id.0)),
                    tickets: vec![],
                    amount: None,
                    actor: Actor::Staff(owner),
                    reason: String::new(),
                    block: flag,
                    until: None,
                    step: 0,
                    dates: None,
                }),
                28..=34 => {
                    SeatCommand::Reprice { event, level, version: u32::from(number == 6), from: 0 }
                }
                35 | 36 => {
                    let price = flag.then_some(4000 + 500 * u64::from(places));
                    SeatCommand::SetPolicy {
                        request,
                        event,
                        level,
                        policy: policy(number),
                        reason: "why".into(),
                        price,
                    }
                }
                37 if number == 6 => SeatCommand::SetSale {
                    request,
                    event,
                    action: [SaleAction::Pause, SaleAction::Resume][usize::from(flag)],
                    coming_dates: None,
                },
                37 => SeatCommand::SetSale {
                    request,
                    event,
                    action: SaleAction::Open,
                    coming_dates: None,
                },
                38 => SeatCommand::Pulse,
                39 if flag => SeatCommand::Raise(FeatureLevel::THIRD),
                40 => price::set_dates(&Words::of(&format!("v={hold} start={}d", places + 1))),
                _ => {
                    let action = [
                        BlockAction::Block,
                        BlockAction::Unblock,
                        BlockAction::Unblock,
                        BlockAction::Kill,
                    ][places as usize];
                    SeatCommand::Block { request, event, seats, action, reason: String::new() }
                }
            }
        },
    )
}

fn entries(count: usize) -> impl Strategy<Value = Vec<(u64, SeatCommand)>> {
    let pause = prop_oneof![6 => 0_u64..5, 3 => 5_u64..130, 1 => Just(40_000_u64)];
    prop::collection::vec((pause, command()), 1..count)
}

struct Run {
    ledger: SeatLedger,
    /// The price of each level, according to the emitted changes alone.
    trails: Vec<Trail>,
}

impl Run {
    fn new(first: u8, second: u8) -> Self {
        let pricing = vec![policy(first), policy(second)];
        let terms = SaleTerms {
            prices: vec![5000, 5000],
            hold_ttl: Millis::from_mins(2),
            pricing: pricing.clone(),
            ..house::terms()
        };
        let trails =
            pricing.into_iter().map(|policy| Trail { version: 0, price: 5000, policy }).collect();
        let ledger = house::published_at(FeatureLevel::SECOND, &house::plan(HOUSE), &terms);
        Self { ledger, trails }
    }

    fn restored(&self) -> Self {
        Self { ledger: through_snapshot(&self.ledger), trails: self.trails.clone() }
    }

    /// Applies a command. A confirmation has authorized the order's total, and a price step starts
    /// at the current price and mostly at the current version.
    fn step(
        &mut self,
        (pause, command): &(u64, SeatCommand),
    ) -> Result<(Reply<SeatOutcome>, Vec<Change>), TestCaseError> {
        let mut command = command.clone();
        match &mut command {
            SeatCommand::Confirm { event, order, authorized, .. } => {
                *authorized = self.ledger.order(*event, *order).map_or(0, |view| view.order.total);
            }
            SeatCommand::Reprice { level, version, from, .. } => {
                let view = self.ledger.event(event()).unwrap().price_view(*level).unwrap();
                *version += view.version;
                *from = view.price;
            }
            _ => (),
        }

        let mut at = self.ledger.at().plus(Millis::from_secs(*pause));
        at.0 += 1;
        // Holds may expire, and a tier may end by time, before the entry takes its seats. A hold
        // that finds no seat has only those effects.
        let mut before = self.ledger.clone();
        let mut futile = command.clone();
        if let SeatCommand::Hold { choice, .. } = &mut futile {
            *choice = Choice::Best {
                quantity: 1,
                section: None,
                max_price: Some(0),
                split: false,
                accessible: false,
            };
            before.apply(at, &futile, &mut Vec::new());
        }
        let mut changes = Vec::new();
        let reply = self.ledger.apply(at, &command, &mut changes);
        self.follow(&changes)?;
        self.check_quote(&command, &reply, &before)?;
        Ok((reply, changes))
    }

    /// Every change follows from its inputs, and the prices match the changes. The one that
    /// replaces demand keeps price and bounds.
    fn follow(&mut self, changes: &[Change]) -> Result<(), TestCaseError> {
        for change in changes {
            if let Change::Price { level, change, .. } = change {
                let trail = &mut self.trails[usize::from(level.0)];
                let bounds = trail.policy.bounds(trail.price);
                let checked = trail.check(change);
                if matches!(&change.cause, PriceCause::Policy { reason, .. } if reason != "why") {
                    prop_assert_eq!((change.from, bounds), (change.to, trail.policy.bounds(0)));
                }
                prop_assert!(checked.is_ok(), "{:?}: {:?}", checked, change);
            }
        }

        let sale = self.ledger.event(event()).unwrap();
        for (level, trail) in (0_u16..).zip(&self.trails) {
            let view = sale.price_view(LevelIndex(level)).unwrap();
            prop_assert_eq!(
                (view.version, view.price, &view.policy),
                (trail.version, trail.price, &trail.policy)
            );
            prop_assert!(
                view.bounds.min <= view.price && view.price <= view.bounds.max,
                "{:?}",
                view
            );
            let is_raised = self.ledger.feature_level() >= FeatureLevel::THIRD;
            prop_assert!(!(is_raised && matches!(view.policy, Policy::Demand(_))), "{:?}", view);
        }
        Ok(())
    }

    /// A hold costs what the prices and tiers said before the command, and never more than the
    /// buyer expected.
    fn check_quote(
        &self,
        command: &SeatCommand,
        reply: &Reply<SeatOutcome>,
        before: &SeatLedger,
    ) -> Result<(), TestCaseError> {
        let SeatCommand::Hold { expect_total, choice, .. } = command else { return Ok(()) };
        match &reply.outcome {
            SeatOutcome::Hold(hold) if !reply.replayed => {
                let first = hold.seats.iter().filter(|seat| seat.0 < 12).count() as u32;
                let places: u32 = hold.areas.iter().map(|&(_, count)| count).sum();
                let second = hold.seats.len() as u32 - first + places;
                let is_split = before.feature_level() >= FeatureLevel::THIRD;
                let mut prices = Vec::new();
                for (level, count) in [(0, first), (1, second)] {
                    let view =
                        before.event(event()).unwrap().price_view(LevelIndex(level)).unwrap();
                    prices.extend(
                        (0..count).map(|at| price::of_place(&view, at * u32::from(is_split))),
                    );
                }
                prop_assert_eq!(hold.total, prices.iter().sum::<u64>());
                if let Choice::Best { max_price: Some(most), .. } = choice {
                    prop_assert!(prices.iter().all(|price| price <= most));
                }
                prop_assert!(expect_total.is_none_or(|most| hold.total <= most));
            }
            SeatOutcome::Rejected(Rejection::PriceChanged { total, .. }) if !reply.replayed => {
                prop_assert!(expect_total.is_some_and(|most| *total > most));
            }
            _ => (),
        }
        Ok(())
    }

    /// The amount paid is the amount quoted, even if the price has changed since.
    fn check_orders(&self) -> Result<(), TestCaseError> {
        let sale = self.ledger.event(event()).unwrap();
        for number in 0..8 {
            let hold = sale.hold(hold_id(&format!("h{number}")), self.ledger.now());
            let order = sale.order(order_id(&format!("o{number}")));
            let Some((hold, view)) = hold.zip(order) else { continue };
            if hold.order == Some(view.order.id) {
                prop_assert_eq!(hold.total, view.order.total);
            }
        }
        Ok(())
    }
}

/// Recomputes the price history of each level from its first version that is kept.
fn explained(ledger: &SeatLedger) -> Result<(), String> {
    let sale = ledger.event(event()).unwrap();
    for level in [LevelIndex(0), LevelIndex(1)] {
        let view = sale.price_view(level).unwrap();
        let changes: Vec<PriceChange> = sale.price_changes(level, 0, usize::MAX);
        let mut trail = view.root.clone();
        changes.iter().try_for_each(|change| trail.check(change))?;
        if trail.price != view.price {
            return Err(format!(
                "level {} costs {}, its history says {}",
                level.0, view.price, trail.price
            ));
        }
    }
    Ok(())
}

proptest! {
    #![proptest_config(ProptestConfig {
        cases: 64,
        failure_persistence: None,
        ..ProptestConfig::default()
    })]

    #[test]
    fn prices_stay_within_their_bounds_whatever_happens(
        entries in entries(200),
        cut in 0.0..1.0_f64,
        first in 0_u8..9,
        second in 0_u8..9,
    ) {
        let cut = (entries.len() as f64 * cut) as usize;
        let mut live = Run::new(first, second);
        let mut other = None;
        for (number, entry) in entries.iter().enumerate() {
            if number == cut {
                other = Some(live.restored());
            }
            let said = live.step(entry)?;
            if let Err(what) = live.ledger.check_invariants() {
                prop_assert!(false, "after {:?}: {}", entry, what);
            }
            live.check_orders()?;
            if let Some(other) = &mut other {
                prop_assert_eq!(
                    &other.step(entry)?,
                    &said,
                    "restored from a snapshot at {}, entry {}",
                    cut,
                    number
                );
            }
        }
        prop_assert_eq!(explained(&live.ledger), Ok(()));
        let mut again = Run::new(first, second);
        for entry in &entries {
            again.step(entry)?;
        }
        prop_assert_eq!(again.ledger.digest(), live.ledger.digest());
        if let Some(other) = other {
            prop_assert_eq!(other.ledger.digest(), live.ledger.digest());
        }
        prop_assert_eq!(through_snapshot(&live.ledger).digest(), live.ledger.digest());
    }

    #[test]
    fn nothing_about_prices_makes_it_panic(
        numbers in any::<(u64, u64, u64, u64)>(),
        small in any::<(u32, u32, u16, u32)>(),
        kind in 0_u8..4,
        reason in "[a-z]{0,300}",
    ) {
        let (a, b, c, d) = numbers;
        let (e, f, level, version) = small;
        let mut ledger = house::on_sale(&house::plan(HOUSE), &house::terms());
        let demand = Demand {
            floor: a,
            ceiling: b,
            step_max: c,
            interval: Millis(d),
            gain_bps: e,
            band_bps: f,
            ..price::demand()
        };
        let policy = match kind {
            0 => Policy::Demand(demand),
            1 => Policy::Tiers(vec![Tier::new(e, a), Tier::new(f, b)]),
            _ => policy(kind),
        };
        let level = LevelIndex(level % 3);
        let request = Request { id: RequestId(1), fingerprint: 1 };
        let commands = [
            SeatCommand::SetPolicy {
                request,
                event: event(),
                level,
                policy,
                reason,
                price: (kind > 0).then_some(a >> (f % 64)),
            },
            SeatCommand::Reprice { event: event(), level, version, from: c },
            SeatCommand::Reprice { event: event(), level, version: 1, from: 5000 },
        ];
        for command in commands {
            prop_assert_eq!(
                &SeatLedger::decode_command(&SeatLedger::encode_command(&command)).unwrap(),
                &command
            );
            ledger.apply(house::START, &command, &mut Vec::new());
            prop_assert!(ledger.check_invariants().is_ok(), "{:?}", ledger.check_invariants());
        }
        prop_assert_eq!(through_snapshot(&ledger).digest(), ledger.digest());
    }
}

/// Row 31 of the list in `tests/abuse-list.md`: an account holds as many seats as it can,
/// releases them, and repeats this. Compared with a sale without it, the price differs by no more
/// than the weight of one account.
#[test]
fn one_account_cannot_push_a_price_with_holds() {
    let sold_at = |gamed: bool| {
        let mut run = Run::new(5, 0);
        let mut request = 1_000_u128;
        let mut next = || {
            request += 1;
            Request { id: RequestId(request), fingerprint: 0 }
        };
        let event = event();
        let level = LevelIndex(0);
        run.step(&(
            0,
            SeatCommand::SetSale {
                request: next(),
                event,
                action: SaleAction::Open,
                coming_dates: None,
            },
        ))
        .unwrap();
        let mut prices = Vec::new();
        for round in 0_u32..6 {
            let hold = |request, id: u32, user, seats: &[u32]| SeatCommand::Hold {
                request,
                event,
                hold: hold_id(&format!("h{id}")),
                user: user_id(user),
                choice: Choice::Chosen {
                    seats: seats.iter().copied().map(SeatIndex).collect(),
                    areas: vec![],
                },
                expect_total: None,
                promo: None,
                bounds: HoldBounds::default(),
                replaces: None,
            };
            if gamed {
                run.step(&(1, hold(next(), 100 + round, 9, &[6, 7, 8, 9, 10, 11]))).unwrap();
            }
            // In each round, one ticket is sold to another account.
            let order = order_id(&format!("o{round}"));
            let attempt = attempt_id("p1");
            run.step(&(1, hold(next(), round, 1, &[round]))).unwrap();
            let id = hold_id(&format!("h{round}"));
            let user = user_id(1);
            run.step(&(
                1,
                SeatCommand::PayBegin {
                    request: next(),
                    event,
                    hold: id,
                    user,
                    order,
                    attempt,
                    method: "tok".into(),
                    expect_total: None,
                },
            ))
            .unwrap();
            run.step(&(
                1,
                SeatCommand::Confirm {
                    event,
                    order,
                    attempt,
                    authorized: 0,
                    reference: String::new(),
                    card: None,
                    tender: None,
                },
            ))
            .unwrap();
            run.step(&(10, SeatCommand::Reprice { event, level, version: 0, from: 0 })).unwrap();
            if gamed {
                let hold = hold_id(&format!("h{}", 100 + round));
                let actor = Actor::User(user_id(9));
                run.step(&(1, SeatCommand::Release { request: next(), event, hold, actor }))
                    .unwrap();
            }
            prices.push(run.ledger.event(event).unwrap().prices()[0]);
        }
        prices
    };
    let quiet = sold_at(false);
    let gamed = sold_at(true);
    assert_eq!(quiet.len(), gamed.len());
    assert!(quiet.iter().any(|&price| price != 5000), "{quiet:?}");

    // The six seats of one account count as two of twelve. So they change the price by at most a
    // sixth of its maximum, times the gain.
    let policy = policy(5);
    let Policy::Demand(demand) = &policy else { unreachable!() };
    for (quiet, gamed) in quiet.iter().zip(&gamed) {
        let most = 9000_u64 * u64::from(demand.gain_bps) / 10_000 * 2 / 12;
        assert!(gamed.abs_diff(*quiet) <= most.min(9000), "{quiet} without, {gamed} with");
    }
}
