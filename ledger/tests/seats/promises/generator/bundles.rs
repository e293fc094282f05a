//! What happens only to bundles. All other moves take them for ordinary events.

use boxoffice_ledger::model::orders::DisputeState::{Lost, Won};
use boxoffice_ledger::model::orders::{Order, TicketPlace};
use boxoffice_ledger::states::SeatState;

use super::buyers::number_of;
use super::{
    ACTIONS_PER_SEED, Action, BUNDLES, DATES, Move, Turn, buyers, payments, reservations, staff,
};
use crate::promises::provider::Incident;
use crate::promises::workers::Luck;
use crate::render::{order_name, seat_name};
use crate::script::ticket_id;

/// Each with its weight.
pub(super) const MOVES: [(usize, Move); 13] = [
    (14, work),
    (7, repeat),
    (8, buy),
    (10, use_date_ticket),
    (5, renew),
    (3, interrupt),
    (6, return_dates),
    (3, find_lost_return),
    (2, lose_dispute),
    (3, give_back),
    (4, move_subscriber),
    (2, play_date),
    (4, block_lent_seat),
];

/// The dates sell a little first, so that they lend different seats.
pub(super) const OPENING: [Move; 9] = [
    |turn| staff::open_dates(turn, true),
    buyers::buy,
    staff::change_seating,
    publish,
    work,
    buyers::buy,
    work,
    work,
    catch_up,
];

/// The first bundle has all dates. The second has two, and may want some of the same seats.
fn publish(turn: &mut Turn<'_>) -> Option<()> {
    let places = turn.pick(["A2 A3 A4 A5 A6 Floor*4", "A1 A2 A3 A4 A5 A6", "A4 A5 A6 Floor*5"]);
    let first = &format!("{places} weights={}", turn.pick(["1+1+1", "30+120+0", "7+11+13"]))[..];
    let second = turn.pick(["A6 A7 A8 Floor*2 dates=3+1 weights=1+2", "Floor*3 dates=1+2"]);
    let count = turn.pick([1, 2]);
    for (bundle, places) in BUNDLES.into_iter().zip([first, second]).take(count) {
        turn.date = bundle;
        let ends = turn.pick([2_000, 150_000, 199_000]);
        staff::open_sale(turn, &format!("bundle {places} ends={ends}s"), true)?;
    }
    Some(())
}

fn catch_up(turn: &mut Turn<'_>) -> Option<()> {
    turn.actions.extend(BUNDLES.map(Action::WorkOnBundle));
    Some(())
}

fn work(turn: &mut Turn<'_>) -> Option<()> {
    choose_bundle(turn)?;
    let name = turn.rng.choice(turn.theatre.dates.step_names(turn.date))?;
    let arriving = turn.pick([0, 1, 2]);
    let one = Action::TakeStep(turn.date, name, arriving);
    let action = if turn.one_in(4) { Action::WorkOnBundle(turn.date) } else { one };
    turn.actions.push(action);
    Some(())
}

fn repeat(turn: &mut Turn<'_>) -> Option<()> {
    let count = turn.theatre.step_messages.len().min(turn.pick([6, usize::MAX]));
    let age = turn.rng.choice(0..count)?;
    turn.actions.push(Action::RepeatStep(age));
    if age > 0 && turn.one_in(2) {
        turn.actions.push(Action::RepeatStep(age - 1));
    }
    Some(())
}

fn buy(turn: &mut Turn<'_>) -> Option<()> {
    choose_bundle(turn)?;
    buyers::buy(turn)?;
    if turn.one_in(2) {
        turn.actions.push(Action::WorkOnBundle(turn.date));
    }
    Some(())
}

/// The two bundles share a date, so only standing places can be renewed.
fn renew(turn: &mut Turn<'_>) -> Option<()> {
    turn.date = turn.theatre.dates.created().into_iter().find(|event| *event == BUNDLES[1])?;
    if turn.sale().has_open_renewals() && !turn.one_in(4) {
        return reservations::next(turn);
    }
    let is_standing = |order: &&Order| {
        order.tickets.iter().any(|one| !one.void && matches!(one.place, TicketPlace::Area(_)))
    };
    let old = turn.theatre.dates.sale(BUNDLES[0]).orders().filter(is_standing).last()?;
    if !turn.one_in(4) {
        turn.request("policy 0 fixed price=1999");
        turn.request("policy 1 fixed price=1999");
    }
    let expires = turn.theatre.seconds() + turn.pick([60, 900]);
    let unmailed = turn.pick(["", "unmailed=3"]);
    turn.request(format!("renew from={} expires={expires}s {unmailed}", BUNDLES[0]));
    if turn.one_in(2) {
        let hold = format!("h{}", turn.number);
        let link = format!("reservation={}@{}", order_name(old.id), turn.date);
        turn.request(format!("hold Floor*1 user=1 id={hold} {link}"));
        buyers::pay(turn, &hold, 1);
    }
    Some(())
}

/// Staff take back some dates of some tickets, often for less.
fn return_dates(turn: &mut Turn<'_>) -> Option<()> {
    choose_bundle(turn)?;
    let order = turn.order(Order::has_valid_ticket)?;
    let tickets = if turn.one_in(2) { String::new() } else { turn.tickets(order).join(" ") };
    let dates = turn.pick(["1", "1", "2", "3", "1+2", "1+3", "1+2+3"]);
    let extra = turn.pick(["", "", "", "amount=0", "amount=500", "amount=500", "block"]);
    staff::refund_of(turn, order, &format!("{tickets} dates={dates} {extra}"));
    Some(())
}

/// Often, staff have just returned the same date again.
fn find_lost_return(turn: &mut Turn<'_>) -> Option<()> {
    choose_bundle(turn)?;
    let payments = &turn.theatre.provider.payments;
    let order = turn.order(|order| payments.contains_key(&order.id))?.id;
    let date = turn.pick(DATES);
    if turn.one_in(2) {
        let dates = turn.pick([date.to_string(), "1+2+3".into()]);
        let name = order_name(order);
        turn.request(format!("refund {name} dates={dates} staff=9 id=r{}", turn.number));
    }
    turn.actions.push(Action::FindLostReturn(order, date));
    Some(())
}

/// The bank may keep only a part, or give the money back later.
fn lose_dispute(turn: &mut Turn<'_>) -> Option<()> {
    choose_bundle(turn)?;
    let payments = &turn.theatre.provider.payments;
    let order = turn.order(|order| payments.contains_key(&order.id))?.id;
    let state = if payments[&order].charged_back() > 0 { Won } else { Lost };
    let incident = Incident::Dispute(state, turn.pick([20, 100]));
    turn.actions.extend([Action::AtProvider(order, incident), Action::Work(order, Luck::Good)]);
    payments::follow_up(turn, order, 1);
    Some(())
}

fn give_back(turn: &mut Turn<'_>) -> Option<()> {
    choose_bundle(turn)?;
    let line = match turn.rng.u8(..3) {
        0 => format!("capacity Floor {}", turn.sale().area_counts()[0].total().checked_sub(1)?),
        1 => "giveback Floor*1".into(),
        _ => format!("giveback {}", turn.seats(1, SeatState::Available)?),
    };
    turn.request(format!("audited {line}"));
    Some(())
}

/// At a date or in the bundle. Staff often change their minds.
fn block_lent_seat(turn: &mut Turn<'_>) -> Option<()> {
    choose_bundle(turn)?;
    let bundle = turn.date;
    let seat = turn.seats(1, SeatState::Available)?;
    turn.date = turn.pick([bundle, DATES[0], DATES[2]]);
    turn.request(format!("audited block {seat}"));
    if turn.one_in(2) {
        turn.actions.push(Action::WorkOnBundle(bundle));
    }
    if turn.one_in(2) {
        turn.request(format!("audited unblock {seat}"));
    }
    Some(())
}

fn move_subscriber(turn: &mut Turn<'_>) -> Option<()> {
    turn.date = turn.pick(DATES);
    turn.is_from_bundle = true;
    let order = turn.order(Order::has_valid_ticket)?;
    let ticket = turn.tickets(order).pop()?;
    let old = seat_name(turn.sale(), turn.sale().ticket(ticket_id(&ticket))?.seat?);
    let new = turn.seats(1, SeatState::Available)?;
    let block = turn.pick(["", "", "block=yes"]);
    turn.request(format!("reseat {new} tickets={ticket} staff=9 {block}"));
    if turn.one_in(2) {
        turn.request(format!("reseat {old} tickets={ticket} staff=9 block=yes"));
    }
    Some(())
}

/// A date's start moves into the past. Staff may postpone it again later.
fn play_date(turn: &mut Turn<'_>) -> Option<()> {
    turn.date = turn.pick([2, 3]);
    turn.request(format!("correct start={}s", turn.theatre.seconds()));
    Some(())
}

fn use_date_ticket(turn: &mut Turn<'_>) -> Option<()> {
    turn.date = turn.pick(DATES);
    turn.is_from_bundle = true;
    let next: Move = turn.pick([
        buyers::transfer,
        buyers::transfer,
        buyers::transfer,
        buyers::refund,
        buyers::exchange,
        buyers::change_seats,
        staff::refund,
        staff::refund,
        staff::scan,
    ]);
    next(turn)
}

/// A date or the bundle is cancelled, or staff move the end of the sale, or look at the reports.
fn interrupt(turn: &mut Turn<'_>) -> Option<()> {
    choose_bundle(turn)?;
    match turn.rng.u8(..5) {
        0 => {
            turn.date = turn.pick(DATES);
            turn.request("cancel");
        }
        1 if turn.number > ACTIONS_PER_SEED / 2 => {
            let ends = turn.theatre.seconds() + turn.pick([0, 10, 90_000]);
            turn.request(format!("correct start={}s ends={ends}s", turn.start()));
        }
        2 => turn.request("refundnext limit=1"),
        3 if turn.number > ACTIONS_PER_SEED / 2 => turn.request("cancel"),
        _ => turn.actions.push(Action::Settle),
    }
    Some(())
}

/// Mostly, the bundles first return their seats. Then the events are cancelled in any order.
pub(super) fn end_season(turn: &mut Turn<'_>) -> Option<()> {
    turn.actions.push(Action::Settle);
    if turn.one_in(3) {
        // The bundle is cancelled after a date was played, and while a friend has a ticket.
        give_to_friend(turn);
        play_date(turn);
        turn.actions.push(Action::Cancel(BUNDLES[0]));
    } else if !turn.one_in(4) {
        turn.actions.extend([Action::Wait(200_000), Action::Settle]);
        turn.actions.extend([DATES[0], BUNDLES[0]].map(Action::Archive));
        move_subscriber(turn);
        (0..5).for_each(|_| _ = repeat(turn));
    }
    let mut events = turn.theatre.dates.created();
    turn.rng.shuffle(&mut events);
    turn.actions.extend(events.into_iter().map(Action::Cancel));
    turn.actions.push(Action::Restart);
    Some(())
}

fn give_to_friend(turn: &mut Turn<'_>) -> Option<()> {
    turn.date = DATES[0];
    turn.is_from_bundle = true;
    let order = turn.order(Order::has_valid_ticket)?;
    let ticket = turn.tickets(order).pop()?;
    let user = number_of(order.user)?;
    turn.request(format!("offer {ticket} user={user} to=friend@x"));
    turn.request(format!("claim {ticket} user={} email=friend@x", user % 3 + 1));
    Some(())
}

/// `None` = none is published.
pub(super) fn choose_bundle(turn: &mut Turn<'_>) -> Option<()> {
    let mut bundles = vec![BUNDLES[0], BUNDLES[0], BUNDLES[1]];
    bundles.retain(|bundle| turn.theatre.dates.created().contains(bundle));
    turn.date = turn.rng.choice(bundles)?;
    Some(())
}
