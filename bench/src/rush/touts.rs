//! The touts in the crowd. Each is one person in the queue, who tries to get more seats than the
//! limit:
//!
//! ```text
//! enter with a new account -> hold as many as possible -> the same with a second account
//!                          -> pay -> join again -> wait -> from the start
//! ```
//! A tout who joins again is at the end of the queue, and gets another turn only if seats are left
//! by then.

use std::rc::Rc;
use std::time::{Duration, Instant};

use tokio::time::sleep;

use super::buying::{Buyer, CHOOSE, Held, HoldResult, PAY, POLL_INTERVAL, TRY_AGAIN_AFTER};
use super::crowd::{Crowd, TIMEOUT, summarize};
use super::observer::position;
use super::people::TOUT_EVERY;
use super::preparation::LIMIT;
use super::tally::{Kind, add};
use crate::http::connection::{Reply, number_field, text_field};

/// A tout gives up after this many turns, so that a sale without a working limit ends too.
const TURNS_MAX: u32 = 4;
/// How long a node may be behind the others, and not know of a purchase or a join.
const BEHIND_MAX: Duration = TIMEOUT;

/// Lets a tout whose first turn has come buy until a turn brings nothing, or the sale is over.
///
/// # Errors
/// When a token cannot be signed.
pub async fn visit(crowd: Rc<Crowd>, person: u32) -> anyhow::Result<()> {
    let mut number = crowd.people.place(person).map_or(0, |place| place.number.into());
    for turn in 0..TURNS_MAX {
        let mut buyer = new_account(&crowd, person).await?;
        let has_entered =
            if turn == 0 { buyer.enter().await } else { enter_again(&mut buyer).await };
        if !has_entered {
            break;
        }
        add(if turn == 0 { &crowd.tally.touts.entered } else { &crowd.tally.touts.further_turns });
        // Every other tout begins with half of the limit, so that a later turn must give the rest
        // and no more.
        let wanted =
            if turn == 0 && (person / TOUT_EVERY).is_multiple_of(2) { LIMIT / 2 } else { LIMIT };
        add(&crowd.tally.inside);
        let has_bought = shop(&mut buyer, new_account(&crowd, person).await?, wanted).await;
        crowd.tally.inside.set(crowd.tally.inside.get() - 1);
        if !has_bought {
            break;
        }
        let Some((next, position)) = join_again(&mut buyer, number).await else { break };
        number = next;
        while crowd.situation.borrow().threshold <= position && !crowd.is_over() {
            sleep(POLL_INTERVAL).await;
        }
    }
    Ok(())
}

async fn new_account(crowd: &Rc<Crowd>, person: u32) -> anyhow::Result<Buyer> {
    let buyer = Buyer::new(crowd, person).await?;
    crowd.tout_accounts.borrow_mut().insert(buyer.user.clone(), person);
    Ok(buyer)
}

/// Takes seats with the account that entered, and tries to move the session to a second one.
/// Returns whether any seats were bought.
async fn shop(first: &mut Buyer, mut second: Buyer, wanted: usize) -> bool {
    first.think(CHOOSE).await;
    let held = hold_most(first, wanted).await;
    let also_held =
        if move_session(&mut second).await { hold_most(&mut second, LIMIT).await } else { None };
    first.think(PAY).await;
    let mut has_bought = false;
    for (buyer, held) in [(first, held), (&mut second, also_held)] {
        if let Some(held) = held {
            has_bought |= buyer.pay(&held).await;
        }
    }
    has_bought
}

/// Holds as many seats as the cluster gives, at most `wanted`.
async fn hold_most(buyer: &mut Buyer, mut wanted: usize) -> Option<Held> {
    while wanted > 0 {
        match buyer.ask_for(wanted).await? {
            HoldResult::Seats(held) => return Some(held),
            HoldResult::Round(round) => buyer.crowd.situation.borrow_mut().round = round,
            HoldResult::Less => wanted -= 1,
            HoldResult::OverLimit => {
                add(&buyer.crowd.tally.touts.refused_holds);
                wanted -= 1;
            }
            HoldResult::Nothing | HoldResult::TooLate => break,
            HoldResult::Wrong(what) => {
                buyer.crowd.tally.count_unexpected(what);
                break;
            }
        }
    }
    None
}

/// Tries once to enter with another account while the person has a session.
async fn move_session(buyer: &mut Buyer) -> bool {
    let read = |reply: Reply<'_>| match (reply.status, text_field(reply.body, "code")) {
        (200, _) => Ok(text_field(reply.body, "pass").map(str::to_owned)),
        // The first account holds seats, or the session has ended, or this node does not know of it
        // yet.
        (409, Some("wrong_state" | "not_in_queue" | "not_your_turn")) => Ok(None),
        _ => Err(summarize("move", &reply)),
    };
    match buyer.send_as_person(Kind::Enter, "/enter", read).await {
        Some(Ok(Some(pass))) => {
            buyer.use_session(&pass);
            return true;
        }
        Some(Ok(None)) => add(&buyer.crowd.tally.touts.refused_moves),
        Some(Err(what)) => buyer.crowd.tally.count_unexpected(what),
        None => {}
    }
    false
}

/// Joins after a purchase. Returns the new number and position. A node that is behind still names
/// the place that is `used`.
async fn join_again(buyer: &mut Buyer, used: u64) -> Option<(u64, u64)> {
    let read = |reply: Reply<'_>| match (reply.status, number_field(reply.body, "number")) {
        (200, Some(number)) if number <= used => Ok(None),
        (200, Some(number)) => Ok(text_field(reply.body, "position")
            .and_then(position)
            .map(|position| (number, position))),
        _ => Err(summarize("join again", &reply)),
    };
    repeat(buyer, Kind::Join, "/join", read).await
}

/// Enters with a place that the tout got by joining again.
async fn enter_again(buyer: &mut Buyer) -> bool {
    let read = |reply: Reply<'_>| match (reply.status, text_field(reply.body, "code")) {
        (200, _) => Ok(text_field(reply.body, "pass").map(str::to_owned)),
        // This node does not know yet of the purchase, the join or the threshold.
        (409, Some("wrong_state" | "not_in_queue" | "not_your_turn")) => Ok(None),
        _ => Err(summarize("enter again", &reply)),
    };
    let pass = repeat(buyer, Kind::Enter, "/enter", read).await;
    pass.map(|pass| buyer.use_session(&pass)).is_some()
}

/// Sends a request to the queue until `read` finds a value. `None` if the sale is over first, or
/// the request failed.
async fn repeat<T>(
    buyer: &mut Buyer,
    kind: Kind,
    action: &str,
    read: impl Fn(Reply<'_>) -> Result<Option<T>, String>,
) -> Option<T> {
    let since = Instant::now();
    while !buyer.crowd.is_over() {
        let what = match buyer.send_as_person(kind, action, &read).await? {
            Ok(Some(value)) => return Some(value),
            Ok(None) if since.elapsed() < BEHIND_MAX => {
                sleep(TRY_AGAIN_AFTER).await;
                continue;
            }
            Ok(None) => format!("{} again: still refused after a minute", kind.into_str()),
            Err(what) => what,
        };
        buyer.crowd.tally.count_unexpected(what);
        break;
    }
    None
}
