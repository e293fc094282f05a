//! Full tables of remembered requests, and retries of requests that were forgotten.

use boxoffice_ledger::command::{Choice, HoldBounds, SaleTerms, SeatCommand};
use boxoffice_ledger::ids::{HoldId, Request, RequestId};
use boxoffice_ledger::machine::Machine;
use boxoffice_ledger::model::plan::{AreaIndex, SeatIndex};
use boxoffice_ledger::model::tickets::{EntryTerms, Reentry};
use boxoffice_ledger::outcome::{Rejection, SeatOutcome};
use boxoffice_ledger::requests::Kind;
use boxoffice_ledger::states::AttemptState;
use proptest::prelude::*;

use crate::house::{self, SLOT, event};
use crate::script::{Script, order_id, user_id};

/// A sale that remembers few requests.
fn sale(limit: u64) -> Script {
    let entry = EntryTerms { reentry: Reentry::OutThenIn, ..EntryTerms::default() };
    let mut ledger = house::on_sale(
        &house::plan("S A=12 | Floor*5000/1"),
        &SaleTerms { entry, ..house::terms() },
    );
    ledger.set_request_limit(limit);
    Script::new(ledger)
}

/// Holds one seat or place, with `key` as the number of the request.
fn hold(script: &mut Script, key: u128, choice: Choice) -> SeatOutcome {
    let request = Request { id: RequestId(key << 64), fingerprint: 1 };
    let hold = HoldId::new(2, SLOT, key);
    let command = SeatCommand::Hold {
        request,
        event: event(),
        hold,
        user: user_id(2),
        choice,
        expect_total: None,
        promo: None,
        bounds: HoldBounds::default(),
        replaces: None,
    };
    script.ledger.apply(script.ledger.at(), &command, &mut Vec::new()).outcome
}

fn seat(number: u32) -> Choice {
    Choice::Chosen { seats: vec![SeatIndex(number)], areas: vec![] }
}

fn place() -> Choice {
    Choice::Chosen { seats: vec![], areas: vec![(AreaIndex(0), 1)] }
}

#[test]
fn a_hold_can_be_paid_after_ten_thousand_refused_holds() {
    let mut script = sale(1000);
    script.run("hold A1 user=1 id=h1");
    for key in 0..10_000 {
        let refused = hold(&mut script, key, seat(0));
        assert!(
            matches!(refused, SeatOutcome::Rejected(Rejection::SeatsUnavailable { .. })),
            "{refused:?}"
        );
    }
    assert_eq!(
        script.run("pay h1 user=1 attempt=p1"),
        "Paying h1 [A1] total=5000 until=481s order=o1"
    );
    assert_eq!(script.run("confirm o1 p1 5000"), "confirmed o1 receipt=1 tickets=1 total=5000");

    let requests = script.ledger.requests();
    assert!(requests.len(Kind::Refusal) <= 250 && requests.forgotten_early(Kind::Refusal) >= 9_750);
    assert_eq!((requests.len(Kind::Creation), requests.forgotten_early(Kind::Creation)), (1, 0));
}

#[test]
fn a_full_table_of_holds_refuses_new_holds_only_and_only_for_ten_minutes() {
    let mut script = sale(1000);
    script.run("hold A1 A2 user=1 id=h1");
    script.run("hold A3 user=1 id=h2");
    for key in 2..1000 {
        assert!(matches!(hold(&mut script, key, place()), SeatOutcome::Hold(_)));
    }
    assert_eq!(hold(&mut script, 1000, place()), SeatOutcome::Rejected(Rejection::RequestsFull));
    assert_eq!(script.run("extend h2 user=1"), "Active h2 [A3] total=5000 until=483s");
    assert_eq!(
        script.run("pay h1 user=1 attempt=p1"),
        "Paying h1 [A1 A2] total=10000 until=481s order=o1"
    );
    assert_eq!(script.run("confirm o1 p1 10000"), "confirmed o1 receipt=1 tickets=2 total=10000");
    assert_eq!(script.run("scan in o1/0"), "scanned o1/0 user1 entries=1 at=6s");
    assert_eq!(script.run("refund o1 o1/1 user=1"), "voided o1 refund=5000");
    assert_eq!(script.run("release h2 user=1"), "Released h2 [A3] total=5000 until=483s");
    script.run("pulse at=599s");
    assert_eq!(hold(&mut script, 1000, place()), SeatOutcome::Rejected(Rejection::RequestsFull));
    script.run("pulse at=601s");
    assert!(matches!(hold(&mut script, 1000, place()), SeatOutcome::Hold(_)));
    assert_eq!(script.ledger.check_invariants(), Ok(()));
}

/// What buyers and gates would notice if a request were applied twice.
#[derive(Debug, PartialEq, Eq)]
struct Effects {
    /// Attempts that took money, by order.
    charges: Vec<usize>,
    /// Number of refunds and their total amount, by order.
    refunds: Vec<(usize, u64)>,
    scans: u32,
    conflicts: u32,
}

const HOLDS: u64 = 4;

fn effects(script: &Script) -> Effects {
    let sale = script.ledger.event(event()).unwrap();
    let took_money =
        |state: AttemptState| matches!(state, AttemptState::Authorized | AttemptState::Captured);
    let orders = || {
        (1..=HOLDS).filter_map(|number| Some(sale.order(order_id(&format!("o{number}")))?.order))
    };
    Effects {
        charges: orders()
            .map(|order| order.attempts.iter().filter(|one| took_money(one.state)).count())
            .collect(),
        refunds: orders().map(|order| (order.refunds.len(), order.refunded)).collect(),
        scans: sale.gates().iter().map(|gate| gate.ins + gate.outs).sum(),
        conflicts: sale.conflict_count(),
    }
}

/// A new request about hold and order `number`. Its id, its refund and its scan are named after
/// `key`, as in the API.
fn line(kind: u8, number: u64, ticket: u64, key: usize) -> String {
    let order = format!("o{number}");
    let asked = match kind {
        0..=2 => format!("pay h{number} user=1 order={order} attempt=p{key}"),
        3 => format!("refund {order} staff=9 amount=700 id=r{key}"),
        4 => format!("refund {order} {order}/{ticket} user=1 id=r{key}"),
        5 => format!("refund {order} staff=9 id=r{key}"),
        6 => format!("void {order}/{ticket} staff=9"),
        7..=9 => format!("scan in {order}/{ticket} gate=North nonce=n{key}"),
        10..=12 => format!("scan out {order}/{ticket} gate=South nonce=n{key}"),
        13 => format!("scan in {order}/{ticket} gate=West nonce=n{key} offline=5s"),
        14 => format!("extend h{number} user=1"),
        _ => format!("release h{number} user=1"),
    };
    format!("{asked} key=k{key}")
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(96))]

    /// Each retry comes after its request was forgotten, or shortly before.
    #[test]
    fn a_retry_of_a_forgotten_request_has_no_second_effect(
        limit in 1_u64..5,
        steps in proptest::collection::vec(
            (0_u8..40, 1..=HOLDS, 0_u64..3, any::<prop::sample::Index>()),
            1..150,
        ),
    ) {
        let mut script = sale(1000);
        for number in 1..=HOLDS {
            let first = number * 3 - 2;
            script.run(&format!("hold A{first} A{} A{} user=1 id=h{number}", first + 1, first + 2));
        }
        script.ledger.set_request_limit(limit);
        let mut done: Vec<String> = Vec::new();
        for (key, (kind, number, ticket, pick)) in steps.into_iter().enumerate() {
            if kind < 17 {
                let line = line(kind, number, ticket, 10 + key);
                if !script.run(&line).contains("refused") {
                    done.push(line);
                }
            } else if kind < 25 {
                // A message from the provider about the last attempt.
                let last =
                    script.ledger.event(event()).unwrap().order(order_id(&format!("o{number}")));
                let last =
                    last.and_then(|view| view.order.attempts.last().map(|one| one.id.0 & 0xffff));
                let Some(attempt) = last else { continue };
                let word = ["confirm", "confirm", "confirm", "fail", "captured"]
                    [usize::from(kind - 17) % 5];
                script.run(&format!("{word} o{number} p{attempt} 15000"));
            } else if !done.is_empty() {
                let before = effects(&script);
                let line = pick.get(&done);
                let reply = script.run(line);
                prop_assert_eq!(effects(&script), before, "{} -> {}", line, reply);
            }
        }
    }
}
