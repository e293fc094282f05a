//! Commands about money, as text: `note o1 p1 [ref=x] [url=x] [bank=SECONDS]`, `voided o1 p1`,
//! `nocapture o1 p1`, `refund o1 [o1/0 ...] [amount=N] [block] id=r1`, `norefund o1 r1 amount=N`,
//! `elsewhere o1 r1`, `refundnext [limit=N] [step=N]`, `dispute o1 d1 Open amount=N`, and
//! `reported o1 r1:5000:Done ...`. Reported refunds that are named `x1`, `x2`, ... were made at the
//! provider. A fourth part, as in `r1:5000:Done:0`, is a ticket.
//!
//! `r1~2:5000:Failed!` is the try with the number 2, and `!` says that it lacks funds. So does
//! `norefund o1 r1 amount=N try=2 code=insufficient_funds`. `repeat o1 o2` repeats their refunds.
//!
//! A refund of a bundle takes `dates=1+2`. The report `r1:5000:Done@1+2/-/2` carries a return's
//! parts: dates 1 and 2 of the first ticket, none of the second, and date 2 of the third.

use boxoffice_ledger::command::PaymentCommand;
use boxoffice_ledger::ids::{RefundId, Request};
use boxoffice_ledger::model::bundles::DateSet;
use boxoffice_ledger::model::orders::{DisputeState, INSUFFICIENT_FUNDS, RefundReport};
use boxoffice_ledger::seats::EventSale;
use boxoffice_ledger::states::RefundState;

use crate::dates::{event_of, numbers};
use crate::house::SLOT;
use crate::script::{
    Words, actor, attempt_id, moment, number, order_id, repeated, ticket_id, user_id,
};

pub fn refund_id(name: &str) -> RefundId {
    RefundId::new(1, SLOT, number(name))
}

pub fn command(
    sale: &EventSale,
    kind: &str,
    names: &[&str],
    words: &Words<'_>,
    request: Request,
) -> PaymentCommand {
    let event = words.event();
    let order = || order_id(names[0]);
    let attempt = || attempt_id(names[1]);
    let code = || words.get("code").map_or_else(|| "no".into(), repeated);
    match kind {
        "note" => PaymentCommand::Note {
            event,
            order: order(),
            attempt: attempt(),
            reference: words.get("ref").map_or_else(String::new, repeated),
            action: words.get("url").map(repeated),
            bank_time_ms: words.number("bank").unwrap_or(600) * 1000,
        },
        "postponed" => PaymentCommand::Queue { event, order: order(), attempt: attempt() },
        "voided" => PaymentCommand::Voided { event, order: order(), attempt: attempt() },
        "nocapture" => PaymentCommand::CaptureFailed {
            event,
            order: order(),
            attempt: attempt(),
            code: code(),
        },
        "refund" => PaymentCommand::Refund {
            request,
            event,
            order: order(),
            refund: refund_id(words.get("id").unwrap_or("r1")),
            tickets: names[1..]
                .iter()
                .filter(|name| name.contains('/'))
                .map(|name| ticket_id(name))
                .collect(),
            amount: words.number("amount"),
            actor: actor(words),
            reason: words.get("reason").map_or_else(|| "because".into(), repeated),
            block: words.has("block"),
            until: words.get("until").map(moment),
            step: words.get("step").map_or(0, |text| text.parse().unwrap()),
            dates: words.get("dates").map(|text| numbers(text).map(event_of).collect()),
        },
        "reported" => {
            let refunds = names[1..].iter().map(|text| report(sale, names[0], text)).collect();
            PaymentCommand::RefundsReported { event, order: order(), refunds }
        }
        "norefund" => {
            let refund = refund_of(sale, names[0], names[1]);
            let amount = words.number("amount").unwrap_or(0);
            let try_number = words.number("try").map(|number| number as u32);
            let code = code();
            PaymentCommand::RefundRefused {
                event,
                order: order(),
                refund,
                amount,
                code,
                try_number,
            }
        }
        "repeat" => PaymentCommand::RepeatRefunds {
            event,
            orders: names.iter().map(|name| order_id(name)).collect(),
            staff: user_id(9),
        },
        "elsewhere" => PaymentCommand::CloseDebt {
            request,
            event,
            order: order(),
            refund: refund_id(names[1]),
            staff: user_id(9),
            is_paid: !words.has("unpaid"),
            reason: code(),
        },
        "refundnext" => PaymentCommand::RefundNext {
            event,
            limit: words.number("limit").unwrap_or(100) as u32,
            step: words.number("step").unwrap_or(0),
        },
        "dispute" => {
            use DisputeState::{Closed, Inquiry, Lost, Open, Won};
            let state = named([Inquiry, Closed, Open, Lost, Won], names[2]);
            let amount = words.number("amount").unwrap();
            PaymentCommand::Dispute {
                event,
                order: order(),
                dispute: repeated(names[1]),
                state,
                amount,
                coming_dates: None,
            }
        }
        other => panic!("no such command: {other}"),
    }
}

fn named<T: std::fmt::Debug>(all: impl IntoIterator<Item = T>, name: &str) -> T {
    all.into_iter().find(|one| format!("{one:?}") == name).unwrap()
}

fn report(sale: &EventSale, order: &str, text: &str) -> RefundReport {
    let (text, returned) = text.split_once('@').map_or((text, None), |(own, of)| (own, Some(of)));
    let date_set = |text| match text {
        "-" => DateSet::NONE,
        _ => sale.bundle().unwrap().date_set(&Vec::from_iter(numbers(text).map(event_of))),
    };
    let parts: Vec<&str> = text.split(':').collect();
    let name = parts[0].split('~').next().unwrap();
    let state = parts[2].trim_end_matches('!');
    RefundReport {
        reference: format!("re_{}", parts[0]),
        refund: (!name.starts_with('x')).then(|| refund_of(sale, order, name)),
        try_number: parts[0].split_once('~').map(|(_, number)| number.parse().unwrap()),
        tickets: parts[3..].iter().map(|ordinal| ordinal.parse().unwrap()).collect(),
        amount: parts[1].parse().unwrap(),
        state: named([RefundState::Requested, RefundState::Done, RefundState::Failed], state),
        code: if state == parts[2] { "" } else { INSUFFICIENT_FUNDS }.into(),
        parts: returned.map(|text| text.split('/').map(date_set).collect()),
    }
}

/// `r1`, `k1` for `void key=k1`, `for2` for the exchange by `o2`, `event` for a cancellation, or
/// `n2` for the order's second refund.
fn refund_of(sale: &EventSale, order: &str, name: &str) -> RefundId {
    if name.starts_with('k') {
        return RefundId(number(name));
    }
    if name.starts_with('n') {
        return sale.order_ref(order_id(order)).unwrap().refunds[number(name) as usize - 1].id;
    }
    if name.starts_with("for") {
        return RefundId(order_id(name).0 | 0xfffe);
    }
    if name == "event" { RefundId(order_id(order).0 | 0xffff) } else { refund_id(name) }
}
