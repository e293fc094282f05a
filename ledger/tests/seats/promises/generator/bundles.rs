//! What happens only to bundles. All other moves take them for ordinary events.

use super::{ACTIONS_PER_SEED, Action, BUNDLES, DATES, Move, Turn, buyers, staff};

/// Each with its weight.
pub(super) const MOVES: [(usize, Move); 6] =
    [(14, work), (7, repeat), (8, buy), (10, use_date_ticket), (2, renew), (3, interrupt)];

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
    let first = turn.pick(["A2 A3 A4 A5 A6 Floor*4", "A1 A2 A3 A4 A5 A6", "A4 A5 A6 Floor*7"]);
    let second = turn.pick(["A6 A7 A8 Floor*2 dates=3+1", "Floor*3 dates=1+2"]);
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
    turn.theatre.dates.sale(BUNDLES[0]).subscriptions().first()?;
    turn.request(format!("renew from={}", BUNDLES[0]));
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

/// A date is cancelled, or staff move the end of the sale, or look at the reports.
fn interrupt(turn: &mut Turn<'_>) -> Option<()> {
    choose_bundle(turn)?;
    match turn.rng.u8(..4) {
        0 => {
            turn.date = turn.pick(DATES);
            turn.request("cancel");
        }
        1 if turn.number > ACTIONS_PER_SEED / 2 => {
            let ends = turn.theatre.seconds() + turn.pick([0, 10, 90_000]);
            turn.request(format!("correct start={}s ends={ends}s", turn.start()));
        }
        2 => turn.request("refundnext limit=1"),
        _ => turn.actions.push(Action::Settle),
    }
    Some(())
}

/// Mostly, the bundles first return their seats. Then the events are cancelled in any order.
pub(super) fn end_season(turn: &mut Turn<'_>) -> Option<()> {
    turn.actions.push(Action::Settle);
    if !turn.one_in(3) {
        turn.actions.extend([Action::Wait(200_000), Action::Settle]);
        turn.actions.extend([DATES[0], BUNDLES[0]].map(Action::Archive));
        (0..5).for_each(|_| _ = repeat(turn));
    }
    let mut events = turn.theatre.dates.created();
    turn.rng.shuffle(&mut events);
    turn.actions.extend(events.into_iter().map(Action::Cancel));
    turn.actions.push(Action::Restart);
    Some(())
}

/// `None` = none is published.
pub(super) fn choose_bundle(turn: &mut Turn<'_>) -> Option<()> {
    let mut bundles = vec![BUNDLES[0], BUNDLES[0], BUNDLES[1]];
    bundles.retain(|bundle| turn.theatre.dates.created().contains(bundle));
    turn.date = turn.rng.choice(bundles)?;
    Some(())
}
