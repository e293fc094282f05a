//! What staff do. They share the account 9.

use boxoffice_ledger::model::orders::Order;
use boxoffice_ledger::model::plan::LevelIndex;
use boxoffice_ledger::states::SeatState;

use super::{ACTIONS_PER_SEED, Action, BUYERS, DATES, Turn, buyers, imports, payments};
use crate::price;
use crate::render::order_name;
use crate::script::ticket_id;

const TYPES: &str =
    "type=Child:50% type=Flat:1500 type=Baby:0:max1:accompanied type=Carer:0:companion";

const CODES: [&str; 4] = [
    "ONCE percent=5000 each=1",
    "ODD fixed=501 uses=3",
    "FREE percent=10000 tickets=3",
    "CLUB percent=1000 opens=Club",
];

/// They begin at a price of 40, and need level 2.
const POLICIES: [&str; 5] = [
    "tiers:1=4000,Flash/3=3500,rest=5500",
    "scarcity",
    "scarcity:floor=2000/ceiling=5500/unit=1",
    "tiers:Early/2/150s=4000,Regular/3/90000s=4500,Door=5500",
    "tiers:Early/600s=4000,Regular/2=5000,Door=5500",
];

/// Booking fees: at the event's rate, at their own, at none, and above some prices.
const FEES: [&str; 5] =
    ["fee=400@190000", "fee=99+333@190000", "fee=150+1000", "fee=0+750@0", "fee=3500@70000"];

/// Without bundles, one season in three begins at feature level 1. Most of those are
/// upgraded later.
pub(super) fn open_season(turn: &mut Turn<'_>) -> Option<()> {
    let is_raised = !turn.one_in(3);
    open_dates(turn, is_raised)
}

pub(super) fn finalize_upgrade(turn: &mut Turn<'_>) -> Option<()> {
    turn.actions.push(Action::Raise);
    turn.request(format!("correct start={}s exchange=200", turn.start()));
    Some(())
}

pub(super) fn open_dates(turn: &mut Turn<'_>, is_raised: bool) -> Option<()> {
    turn.actions.extend((!is_raised).then_some(Action::BeginAtFirstLevel));
    for date in DATES {
        turn.date = date;
        open_sale(turn, "date", is_raised)?;
    }
    Some(())
}

/// `create` is the line that creates it, without the usual terms.
pub(super) fn open_sale(turn: &mut Turn<'_>, create: &str, is_raised: bool) -> Option<()> {
    let has_presale = is_raised && turn.one_in(4);
    let policy = if is_raised { turn.pick(POLICIES) } else { "demand" };
    let moving = format!("prices=4000,3000 pricing={policy}|fixed");
    let fee = turn.pick(FEES);
    let terms = [
        turn.pick([
            "prices=10000,3000",
            "prices=10000,3000",
            "prices=4000,0",
            "prices=4000,3333 pricing=tiers:2=4000,rest=5500|fixed",
            "pricing=demand|fixed",
            &moving,
            &moving,
            &moving,
        ]),
        turn.pick(["", "", "limit=2", "limit=4"]),
        turn.pick(["", "keep=0+500", "keep=333+20", "refunds=staff"]),
        turn.pick(["", "tax=88750", "orphan", "out-then-in"]),
        if is_raised { turn.pick(["exchange=200", "exchange=200", "exchange=0"]) } else { "" },
        if is_raised { turn.pick(["", fee, fee]) } else { "" },
        if has_presale { "opens=80s" } else { "" },
    ];
    // No date has this type.
    let own = if create.starts_with("bundle") { "type=Club:80%" } else { "" };
    turn.request(format!("{create} start=200000s {} {TYPES} {own}", terms.join(" ")));
    turn.request("dates v=1 start=200000s");
    turn.request("open");
    if has_presale && turn.one_in(2) {
        presell_with_queue(turn);
    }
    let code = if has_presale {
        turn.pick(["FANS presale since=0s tickets=6", "FANS presale personal since=0s each=2"])
    } else {
        turn.rng.choice(&CODES[..3])?
    };
    turn.request(format!("code {code}"));
    if is_raised {
        turn.request("code CLASS personal each=1");
    }
    Some(())
}

/// The first two buyers are one person. The rest of the season has no queue.
fn presell_with_queue(turn: &mut Turn<'_>) {
    turn.request("queue create closes=80s rate=1");
    turn.request("aside Front Floor*5");
    turn.request("code FIRST presale since=0s opens=Front each=2");
    for _ in 0..4 {
        let buyer = turn.pick(["user=1 pass=p1", "user=2 pass=p1", "user=3 pass=p2", "user=3"]);
        let count = turn.pick([1, 2]);
        let number = turn.number + turn.actions.len();
        turn.request(format!("hold Floor*{count} {buyer} id=h{number} promo=FIRST"));
    }
    turn.request("queue remove");
}

pub(super) fn end_season(turn: &mut Turn<'_>) -> Option<()> {
    turn.actions.extend(DATES.map(Action::Cancel));
    imports::pay_debts(turn);
    turn.actions.push(Action::Restart);
    Some(())
}

pub(super) fn sell(turn: &mut Turn<'_>) -> Option<()> {
    let count = turn.pick([1, 2, 3]);
    let places = format!("{} {}", turn.places(count)?, buyers::code(turn));
    let buyer = turn.pick(BUYERS);
    sell_to(turn, buyer, &places, count);
    Some(())
}

/// At the counter, an exchange is a sale and a refund.
pub(super) fn exchange(turn: &mut Turn<'_>) -> Option<()> {
    let order = turn.order(Order::has_valid_ticket)?;
    let tickets = turn.tickets(order);
    let old_date = turn.date;
    turn.date = turn.pick(DATES);
    let places = turn.places(tickets.len())?;
    sell_to(turn, buyers::number_of(order.user)?, &places, tickets.len());
    turn.date = old_date;
    refund_of(turn, order, &tickets.join(" "));
    Some(())
}

pub(super) fn refund(turn: &mut Turn<'_>) -> Option<()> {
    let order = turn.order(Order::has_valid_ticket)?;
    let tickets = turn.tickets(order).join(" ");
    let goodwill = turn.pick([501, order.total / 2, order.refundable()]).max(1);
    match turn.rng.u8(..8) {
        0 => turn.request(format!("void {tickets} staff=9 key=k{} block", turn.number)),
        1 => refund_of(turn, order, ""),
        2 => refund_of(turn, order, &format!("{tickets} amount=1000")),
        3 | 4 => refund_of(turn, order, &tickets),
        _ => refund_of(turn, order, &format!("amount={goodwill}")),
    }
    Some(())
}

pub(super) fn close_debt(turn: &mut Turn<'_>) -> Option<()> {
    let order = turn.order(|order| order.owed() > 0)?;
    let close = format!("elsewhere {} r{}", order_name(order.id), turn.number);
    match turn.rng.u8(..5) {
        4 => turn.request(format!("repeat {}", order_name(order.id))),
        0 => turn.request(close),
        1 => turn.request(close + " unpaid"),
        2 => refund_of(turn, order, ""),
        _ => refund_of(turn, order, &format!("amount={}", order.owed())),
    }
    Some(())
}

pub(super) fn scan(turn: &mut Turn<'_>) -> Option<()> {
    let order = turn.order(Order::has_valid_ticket)?;
    let ticket = turn.tickets(order).pop()?;
    let epoch = turn.sale().ticket(ticket_id(&ticket))?.epoch;
    let how = turn.pick(["", "hand"]);
    if turn.one_in(3) {
        let sections = turn.pick(["S", "Floor", "S Floor", ""]);
        turn.request(format!("admits North {sections}"));
    }
    turn.request(format!("scan in {ticket} epoch={epoch} {how}"));
    match turn.rng.u8(..5) {
        0 => turn.request(format!("scan out {ticket} epoch={epoch}")),
        1 => turn.request("gate North users=5"),
        2 => turn.request("scanner North user=6"),
        _ => turn.request(format!("undo {ticket}")),
    }
    Some(())
}

/// Some changes postpone the date by a day, and open refunds.
pub(super) fn change_terms(turn: &mut Turn<'_>) -> Option<()> {
    if turn.one_in(4) {
        let start = turn.start() + 86_400;
        turn.request(format!("correct start={start}s refunds=buyer keep=0+0 until={start}s"));
        turn.request(format!("queue ends end={start}s"));
        return postpone_tiers(turn, start);
    }
    let fee = turn.pick(FEES);
    let change = turn.pick([
        fee,
        fee,
        "fee=off",
        "limit=1",
        "limit=6 ttl=2m daily",
        "v=1 limit=50",
        "refunds=buyer",
        "refunds=nobody",
        "keep=2000+0",
        "before=150000s",
        "tax=190000",
        "type=Child:30%",
        "type=Flat:700:off",
        "exchange=100",
        "exchange=off",
    ]);
    turn.request(format!("correct start={}s {change}", turn.start()));
    Some(())
}

pub(super) fn change_prices(turn: &mut Turn<'_>) -> Option<()> {
    let level = turn.pick([0, 1]);
    let code = turn.pick(CODES);
    let policy = turn.pick(POLICIES);
    turn.actions.push(Action::Reprice);
    match turn.rng.u8(..8) {
        0 => turn.request(format!("policy {level} fixed price=1999")),
        1 => {
            let stop = turn.pick(["pause", "close"]);
            turn.request(stop);
            turn.request(format!("policy {level} fixed price=12000"));
            turn.request("resume");
        }
        2 => turn.request(format!("code {code}")),
        3 => turn.request(format!("policy {level} is={policy} price=4000")),
        4 => postpone_tiers(turn, turn.start())?,
        5 => {
            // A near end lets much of the sale's time pass before the end moves again.
            let (version, start) = (turn.number, turn.start());
            let near = turn.theatre.seconds() + 100;
            turn.request(format!("dates v={version} start={start}s end={near}s"));
            turn.request("policy 0 is=scarcity:floor=2000/ceiling=4000 price=4000");
            turn.actions.extend([Action::Wait(70), Action::Reprice]);
            let end = turn.pick(["undated", "end=1000s", ""]);
            turn.request(format!("dates v={} start={start}s {end}", version + 1));
        }
        _ => {
            let verb = turn.pick(["codeoff", "codeon", "codeset", "codecopy"]);
            let rest = if verb == "codecopy" { "COPY" } else { "fixed=700 each=2" };
            turn.request(format!("{verb} {} {rest}", turn.sale().promos().next()?.0.code));
        }
    }
    Some(())
}

pub(super) fn change_seating(turn: &mut Turn<'_>) -> Option<()> {
    let line =
        match turn.pick(["capacity", "block", "kill", "aside Club", "unblock", "putback Club"]) {
            "capacity" => format!("capacity Floor {}", turn.rng.u8(1..12)),
            verb @ ("unblock" | "putback Club") => {
                format!("{verb} {}", turn.seats(1, SeatState::Blocked)?)
            }
            verb => {
                let state =
                    turn.pick([SeatState::Available, SeatState::Available, SeatState::Held]);
                format!("{verb} {}", turn.seats(1, state)?)
            }
        };
    turn.request(format!("audited {line}"));
    Some(())
}

/// In the second half of a season: an upgrade, a cancellation, or the archive.
pub(super) fn interrupt(turn: &mut Turn<'_>) -> Option<()> {
    if turn.number < ACTIONS_PER_SEED / 2 {
        return None;
    }
    if turn.one_in(2) {
        turn.request("cancel");
        turn.request("refundnext limit=1");
    } else {
        turn.actions.extend([Action::Wait(4000), Action::Settle, Action::Archive(turn.date)]);
    }
    Some(())
}

/// By a day. `start` is that of the date, in seconds.
fn postpone_tiers(turn: &mut Turn<'_>, start: u64) -> Option<()> {
    let ends = price::tier_ends(&turn.sale().price_view(LevelIndex(0))?);
    let moves: Vec<_> = ends
        .split(' ')
        .filter_map(|end| end.strip_suffix('s')?.parse::<u64>().ok())
        .map(|end| format!("{end}s:{}s", end + 86_400))
        .collect();
    turn.request(format!("dates v={} start={start}s moved={}", turn.number, moves.join("+")));
    Some(())
}

pub(super) fn sell_to(turn: &mut Turn<'_>, buyer: u64, places: &str, count: usize) {
    let hold = format!("h{}", turn.number);
    turn.request(format!("hold {places} user=9 id={hold} office=yes"));
    if turn.one_in(3) {
        buyers::choose_types(turn, &hold, 9, count);
    }
    let tender = turn.pick(["cash", "cash", "terminal", "free"]);
    turn.request(format!("sell {hold} {tender} user=9 to={buyer}"));
}

pub(super) fn refund_of(turn: &mut Turn<'_>, order: &Order, what: &str) {
    turn.request(format!("refund {} {what} staff=9 id=r{}", order_name(order.id), turn.number));
    payments::follow_up(turn, order.id, 1);
}
