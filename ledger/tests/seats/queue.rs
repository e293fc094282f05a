//! Commands about the queue, as text:
//! - `queue create closes=10s [active=N] [rate=N] [session=600s] [spread=0s] [beacon=drand]
//!   [incarnation=1]`
//! - `queue join p1 p2`, `queue join from=10 many=50`
//! - `queue close`, `queue draw distinct=2 [incarnation=1] [beacon=7]`
//! - `queue enter p1 number=0 user=1`, `queue pause|resume|drain`
//! - `queue admit [slow] [brake=overload|provider]`
//! - `queue bypass p1`, `queue limit [active=N] [rate=N] [closes=20s]`
//! - `queue restored incarnation=2`, `queue watch term=1`, `queue void p1 p2`
//!
//! `create` may have `old` for `opened_before`, and `enter` may have `proof=partner` and `net=3`.
//!
//! Those about the waiting list:
//! - `queue wait user=1 best=2 [max=N] [position=N] [person=p1] [until=600s]`
//! - `queue leave user=1`, `queue ends end=600s`
//!
//! The secret of the draw has 32 times the byte 7 + `incarnation`, and the signature of its beacon
//! 48 times the byte `beacon`.

use boxoffice_ledger::command::QueueCommand;
use boxoffice_ledger::ids::{PersonId, Request};
use boxoffice_ledger::model::merkle::Hash;
use boxoffice_ledger::model::origin::Origin;
use boxoffice_ledger::model::queue::{
    Brake, Commitment, Identity, QueueAction, QueueTerms, commitment, drand,
};
use boxoffice_ledger::seats::Queue;
use boxoffice_ledger::time::Millis;

use crate::house::START;
use crate::script::{Words, bounds, moment, number, repeated, user_id};

pub fn person(name: &str) -> PersonId {
    PersonId(number(name))
}

pub fn secret(incarnation: u64) -> Hash {
    Hash([7 + incarnation as u8; 32])
}

pub fn promise(number: u64) -> Commitment {
    Commitment { incarnation: number, hash: commitment(&secret(number)) }
}

fn terms(words: &Words<'_>) -> QueueTerms {
    let interval = |name, default| {
        let text = words.get(name).map(|text| text.strip_suffix('s').unwrap().parse().unwrap());
        Millis::from_secs(text.unwrap_or(default))
    };
    QueueTerms {
        closes_at: moment(words.get("closes").unwrap()),
        identities: vec![
            Identity::Account,
            if words.has("old") { Identity::Partner } else { Identity::Mail },
        ],
        opened_before: words.has("old").then(|| moment("0s")),
        active_max: words.number("active").unwrap_or(1000) as u32,
        rate_max: words.number("rate").unwrap_or(1000) as u32,
        session: interval("session", 600),
        spread: interval("spread", 0),
        beacon: words
            .get("beacon")
            .map(|name| if name == "drand" { drand::NAME } else { name }.into()),
    }
}

pub fn command(words: &Words<'_>, request: Request) -> QueueCommand {
    let event = words.event();
    let incarnation = words.number("incarnation").unwrap_or(0);
    let reason = words.get("reason").map_or_else(|| "because".into(), repeated);
    let control = |action| QueueCommand::Control { request, event, action, reason: reason.clone() };
    let user = || user_id(words.number("user").unwrap());
    let people = || words.plain[2..].iter().map(|name| person(name));
    match words.plain[1] {
        "create" => QueueCommand::Create {
            request,
            event,
            terms: terms(words),
            commitment: promise(incarnation),
        },
        "join" => {
            let from = words.number("from").unwrap_or(0);
            let many = words.number("many").unwrap_or(0);
            QueueCommand::Join {
                event,
                people: people()
                    .chain((from..from + many).map(|number| PersonId(number.into())))
                    .collect(),
            }
        }
        "close" => QueueCommand::Close { event },
        "draw" => {
            let beacon = words.number("beacon").map(|byte| drand::Signature([byte as u8; 48]));
            QueueCommand::Draw {
                event,
                secret: secret(incarnation),
                beacon,
                distinct: words.number("distinct").unwrap(),
            }
        }
        "enter" => QueueCommand::Enter {
            event,
            person: person(words.plain[2]),
            number: words.number("number").unwrap(),
            user: user(),
            proof: words.get("proof").map_or(Identity::Mail, |name| name.parse().unwrap()),
            origin: words.number("net").map(|network| Origin::new(network, 1)),
        },
        "watch" => QueueCommand::Watch { event, term: words.number("term").unwrap() },
        "void" => QueueCommand::Void { request, event, people: people().collect(), reason },
        "admit" => {
            let brake = words.get("brake").map(|name| match name {
                "overload" => Brake::Overload,
                "provider" => Brake::PaymentProvider,
                other => panic!("{other} is no brake"),
            });
            QueueCommand::Admit { event, is_slow: words.has("slow"), brake }
        }
        "pause" => control(QueueAction::Pause),
        "resume" => control(QueueAction::Resume),
        "drain" => control(QueueAction::Drain),
        "remove" => control(QueueAction::Remove),
        "bypass" => control(QueueAction::Bypass(person(words.plain[2]))),
        "limit" => {
            let limit = |name| words.number(name).map(|limit| limit as u32);
            control(QueueAction::Change {
                active_max: limit("active"),
                rate_max: limit("rate"),
                closes_at: words.get("closes").map(moment),
            })
        }
        "restored" => QueueCommand::Restored { event, commitment: promise(incarnation) },
        "wait" => QueueCommand::JoinWaitlist {
            request,
            event,
            user: user(),
            position: words.number("position"),
            quantity: words.number("best").unwrap() as u32,
            max_price: words.number("max"),
            bounds: bounds(words),
            person: words.get("person").map(person),
            mailbox: words.get("person").map(person),
        },
        "leave" => QueueCommand::LeaveWaitlist { request, event, user: user() },
        "ends" => QueueCommand::SalesEnd { event, at: moment(words.get("end").unwrap()) },
        other => panic!("the queue does not {other}"),
    }
}

pub fn view(queue: &Queue) -> String {
    let count = queue.list().count();
    let early = queue.early();
    let distinct = queue.distinct();
    let state = queue.state();
    let threshold = queue.threshold();
    let entered = queue.entered();
    let moves = queue.closes()[1..]
        .iter()
        .map(|close| format!(" {:?}={}s", close.cause, close.closes_at.since(START).0 / 1000));
    let moves: String = moves.collect();
    format!(
        "{state:?} count={count} early={early} distinct={distinct} threshold={threshold:016x} \
         entered={entered}{moves}"
    )
}
