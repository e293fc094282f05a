//! The sale: people enter when their turn comes, choose seats and pay. It is an open loop:
//! latencies count from the moment at which somebody wanted to send a request. Times are those of
//! real buyers, divided by the speed.

use std::rc::Rc;
use std::time::{Duration, Instant};

use anyhow::Context;
use boxoffice_ledger::command::Role;
use boxoffice_ledger::ids::OrderId;
use serde::Deserialize;
use tokio::task::JoinSet;
use tokio::time::sleep;

use super::check::{Purchase, Visit};
use super::crowd::{Crowd, TIMEOUT, summarize};
use super::front_door::open_guest;
use super::people::is_tout;
use super::preparation::SPREAD_S_MAX;
use super::tally::{Kind, add};
use super::touts;
use crate::http::connection::{Reply, number_field, text_field};
use crate::provider::Sandbox;

/// How many people of a hundred want 1, 2, 3, 4 or 5 seats.
const BASKETS: [u64; 5] = [51, 27, 14, 5, 3];
/// How many holds of a hundred are released instead of paid.
const ABANDONED: u64 = 22;
/// How many payments of a hundred are confirmed at the bank.
const AT_BANK: u32 = 30;
/// The longest time until a page notices that its turn has come.
const NOTICE: Duration = Duration::from_secs(5);
/// The threshold rises once a second at any speed. With a shorter time, everyone of that second
/// would come at once.
const NOTICE_MIN: Duration = Duration::from_secs(1);
/// The mean times to choose seats, and to pay or change one's mind.
pub const CHOOSE: Duration = Duration::from_secs(45);
pub const PAY: Duration = Duration::from_secs(100);
/// The mean time to confirm a total that has risen.
const CONFIRM: Duration = Duration::from_secs(3);
/// Nobody takes longer than this many times the mean, so that no hold expires.
const SLOWEST: f64 = 3.0;
/// Until when people who find nothing try again, and the pause between two tries. These are not
/// divided by the speed: seats come back when others change their minds.
const TRY_AGAIN_FOR: Duration = Duration::from_secs(10);
pub const TRY_AGAIN_AFTER: Duration = Duration::from_millis(500);
/// The interval at which the page reads a hold whose payment is in progress.
const READ_HOLD_AFTER: Duration = Duration::from_secs(1);
/// The interval at which the threshold is compared with the positions of people who wait.
pub const POLL_INTERVAL: Duration = Duration::from_millis(100);
/// The sale ends if nothing happens for this long.
const STALLED: Duration = Duration::from_secs(180);

/// Lets people enter and buy. `line` has the people whose turn comes first, with their positions,
/// in order. Returns when every seat is sold, everyone had their turn, or nothing happens any more.
///
/// # Errors
/// When a buyer's token cannot be signed.
pub async fn sell(crowd: &Rc<Crowd>, line: Vec<(u64, u32)>) -> anyhow::Result<()> {
    let mut waiting = line.into_iter().peekable();
    let mut buyers = JoinSet::new();
    let mut last = None;
    let mut since = Instant::now();
    while !crowd.is_over() {
        let threshold = crowd.situation.borrow().threshold;
        while let Some((_, person)) = waiting.next_if(|(position, _)| *position < threshold) {
            buyers.spawn_local(visit(Rc::clone(crowd), person));
        }
        while let Some(ended) = buyers.try_join_next() {
            ended.context("a buyer panicked")??;
        }
        if waiting.peek().is_none() && buyers.is_empty() {
            break;
        }
        let now = Some((threshold, crowd.tally.sold.get(), crowd.tally.inside.get()));
        if now != last {
            last = now;
            since = Instant::now();
        } else if since.elapsed() > timeout(threshold, crowd.speed) {
            break;
        }
        sleep(POLL_INTERVAL).await;
    }
    crowd.is_closed.set(true);
    while let Some(ended) = buyers.join_next().await {
        ended.context("a buyer panicked")??;
    }
    Ok(())
}

/// How long nothing may happen at this threshold. Nobody's turn comes before everyone had the time
/// to look once. Later, the slowest buyer may be the only one inside.
fn timeout(threshold: u64, speed: f64) -> Duration {
    STALLED
        + if threshold == 0 {
            Duration::from_secs_f64(SPREAD_S_MAX)
        } else {
            (CHOOSE + PAY).mul_f64(SLOWEST / speed)
        }
}

async fn visit(crowd: Rc<Crowd>, person: u32) -> anyhow::Result<()> {
    let share = crowd.rng.borrow_mut().f64();
    sleep(NOTICE.div_f64(crowd.speed).max(NOTICE_MIN).mul_f64(share)).await;
    if is_tout(person) {
        return touts::visit(crowd, person).await;
    }
    let mut buyer = Buyer::new(&crowd, person).await?;
    if buyer.enter().await {
        add(&crowd.tally.inside);
        buyer.shop().await;
        crowd.tally.inside.set(crowd.tally.inside.get() - 1);
    }
    Ok(())
}

/// An account of somebody whose turn has come.
pub struct Buyer {
    pub crowd: Rc<Crowd>,
    /// The id of the account.
    pub user: String,
    person: u32,
    /// Headers of all requests.
    headers: String,
    /// The header with the pass for holds; empty until the account has entered.
    session: String,
    requests: u32,
}

/// Held seats.
#[derive(Deserialize)]
pub struct Held {
    id: String,
    seats: Vec<Seat>,
    total: Total,
}

#[derive(Deserialize)]
struct Total {
    amount: u64,
}

#[derive(Deserialize)]
struct Seat {
    index: u32,
}

/// The result of a request for seats.
pub enum HoldResult {
    Seats(Held),
    /// Fewer seats are left than the buyer wants.
    Less,
    Nothing,
    /// The person would have more seats than the limit.
    OverLimit,
    /// Seats are on sale in this round.
    Round(Option<String>),
    /// The time to buy is over.
    TooLate,
    Wrong(String),
}

impl Buyer {
    /// A new account of a person.
    ///
    /// # Errors
    /// When its token cannot be signed, or no guest can be opened.
    pub async fn new(crowd: &Rc<Crowd>, person: u32) -> anyhow::Result<Self> {
        let browser = crowd.headers(crowd.rng.borrow_mut().u32(..));
        let account = match crowd.door {
            Some(_) => open_guest(crowd, &browser, person).await.map_err(anyhow::Error::msg)?,
            None => crowd.cluster.buyer(Role::Customer)?,
        };
        let headers = format!("{browser}Authorization: Bearer {}\r\n", account.token);
        Ok(Self {
            crowd: Rc::clone(crowd),
            user: account.user,
            person,
            headers,
            session: String::new(),
            requests: 0,
        })
    }

    /// Enters from the queue, with the person's first turn. `false` if the sale is over or the
    /// request failed.
    pub async fn enter(&mut self) -> bool {
        let crowd = Rc::clone(&self.crowd);
        if crowd.is_over() {
            return false;
        }

        let place = crowd.visits.borrow().len();
        crowd.visits.borrow_mut().push(Visit {
            person: self.person,
            begun: crowd.elapsed(),
            ended: None,
        });
        loop {
            let read = |reply: Reply<'_>| match (reply.status, text_field(reply.body, "reason")) {
                (200, _) => Ok(text_field(reply.body, "pass").map(str::to_owned)),
                // This node does not know yet that the threshold has risen.
                (409, Some("wait")) => Ok(None),
                _ => Err(summarize("enter", &reply)),
            };
            match self.send_as_person(Kind::Enter, "/enter", read).await {
                Some(Ok(Some(pass))) => {
                    crowd.visits.borrow_mut()[place].ended = Some(crowd.elapsed());
                    self.use_session(&pass);
                    return true;
                }
                Some(Ok(None)) if !crowd.is_over() => sleep(TRY_AGAIN_AFTER).await,
                Some(Ok(None)) | None => return false,
                Some(Err(what)) => {
                    crowd.tally.count_unexpected(what);
                    return false;
                }
            }
        }
    }

    /// Sends this pass with holds from now on.
    pub fn use_session(&mut self, pass: &str) {
        self.session = format!("Boxoffice-Pass: {pass}\r\n");
    }

    /// Chooses seats, and pays for them or releases them.
    async fn shop(&mut self) {
        self.think(CHOOSE).await;
        let Some(held) = self.hold().await else { return };
        self.think(PAY).await;
        if self.crowd.rng.borrow_mut().u64(..100) < ABANDONED {
            let path = format!("/event/{}/hold/{}", self.crowd.event, held.id);
            let read =
                |reply: Reply<'_>| (reply.status != 204).then(|| summarize("release", &reply));
            if let Some(Some(what)) = self.send(None, "DELETE", &path, "", "", read).await {
                self.crowd.tally.count_unexpected(what);
            }
            add(&self.crowd.tally.abandoned);
        } else {
            self.pay(&held).await;
        }
    }

    /// Pays for held seats. Returns whether the order was acknowledged.
    pub async fn pay(&mut self, held: &Held) -> bool {
        let paid =
            self.try_card(held).await.unwrap_or_else(|error| Some(Err(format!("pay: {error:#}"))));
        let seats: Vec<u32> = held.seats.iter().map(|seat| seat.index).collect();
        let order = match paid {
            Some(Ok(order)) => {
                self.crowd.tally.sold.set(self.crowd.tally.sold.get() + seats.len() as u32);
                Some(order)
            }
            Some(Err(what)) => {
                self.crowd.tally.count_unexpected(what);
                return false;
            }
            // The seats may have been sold.
            None => None,
        };
        self.crowd.purchases.borrow_mut().push(Purchase { order, seats, total: held.total.amount });
        order.is_some()
    }

    /// Pays with a new card, and visits the bank if that asks. Like the page, the buyer reads their
    /// hold while the payment is in progress. An inner error is an unexpected response: every card
    /// is good. `None` without a definite response.
    async fn try_card(&mut self, held: &Held) -> anyhow::Result<Option<Result<OrderId, String>>> {
        let sandbox = Sandbox::of(&self.crowd.cluster.config.payment)?;
        let card = self.crowd.rng.borrow_mut().u32(..);
        let body = format!(
            r#"{{"payment_method":"{}"}}"#,
            sandbox.token(card, card % 100 < AT_BANK).await?
        );
        let hold = format!("/event/{}/hold/{}", self.crowd.event, held.id);
        let begun = Instant::now();
        let mut payment =
            self.send(None, "POST", &format!("{hold}/pay"), "", &body, Payment::of).await;
        let mut has_accepted = false;
        let paid = loop {
            match payment {
                None => break None,
                Some(Payment::Paid(order)) => break Some(Ok(order)),
                Some(Payment::Wrong(what)) => break Some(Err(what)),
                Some(_) if begun.elapsed() > TIMEOUT => {
                    self.crowd.tally.count_unexpected("pay: still in progress".into());
                    break None;
                }
                Some(Payment::AtBank { url, order }) if !has_accepted => {
                    has_accepted = true;
                    sandbox.accept(&url).await?;
                    self.send(None, "GET", &format!("/order/{order}"), "", "", |_| ()).await;
                }
                Some(Payment::AtBank { .. } | Payment::InProgress) => sleep(READ_HOLD_AFTER).await,
            }
            payment = self.send(None, "GET", &hold, "", "", Payment::of).await;
        };
        self.crowd.tally.note(Kind::Pay, begun.elapsed());
        Ok(paid)
    }

    /// Holds the best seats. If fewer are left than the buyer wants, they take what they can get.
    /// `None` if there is nothing.
    async fn hold(&mut self) -> Option<Held> {
        let crowd = Rc::clone(&self.crowd);
        let since = Instant::now();
        let mut quantity = basket(crowd.rng.borrow_mut().u64(..100));
        loop {
            match self.ask_for(quantity).await? {
                HoldResult::Seats(held) => return Some(held),
                HoldResult::Less if quantity > 1 => quantity -= 1,
                HoldResult::Round(round) => crowd.situation.borrow_mut().round = round,
                HoldResult::Less | HoldResult::Nothing
                    if !crowd.is_over() && since.elapsed() < TRY_AGAIN_FOR =>
                {
                    sleep(TRY_AGAIN_AFTER).await
                }
                HoldResult::Less | HoldResult::Nothing | HoldResult::TooLate => {
                    add(&crowd.tally.found_no_seats);
                    return None;
                }
                HoldResult::OverLimit => {
                    crowd.tally.count_unexpected(
                        "hold: 409 limit_reached, for a buyer within the limit".into(),
                    );
                    return None;
                }
                HoldResult::Wrong(what) => {
                    crowd.tally.count_unexpected(what);
                    return None;
                }
            }
        }
    }

    /// Asks for this number of the best seats at the price that pages show, and confirms the total
    /// if it has risen. `None` if there is no definite response.
    pub async fn ask_for(&mut self, quantity: usize) -> Option<HoldResult> {
        let round = self
            .crowd
            .situation
            .borrow()
            .round
            .as_ref()
            .map_or_else(String::new, |round| format!(",\"sale_round\":\"{round}\""));
        let best = format!(r#""best":{{"quantity":{quantity},"split":true}}"#);
        let path = format!("/event/{}/hold", self.crowd.event);
        let session = self.session.clone();
        let mut total = self.crowd.situation.borrow().price * quantity as u64;
        loop {
            let body = format!(r#"{{{best},"expect_total":{total}{round}}}"#);
            let read = move |reply: Reply<'_>| match risen_total(&reply, total) {
                Some(risen) => Err(risen),
                None => Ok(found(reply, total)),
            };
            match self.send(Some(Kind::Hold), "POST", &path, &session, &body, read).await? {
                Ok(result) => return Some(result),
                Err(risen) => total = risen,
            }
            self.think(CONFIRM).await;
        }
    }

    /// Sends a request to the queue with the person's pass. `action` is the rest of its path.
    pub async fn send_as_person<T>(
        &mut self,
        kind: Kind,
        action: &str,
        read: impl FnOnce(Reply<'_>) -> T,
    ) -> Option<T> {
        let path = format!("/event/{}/queue{action}", self.crowd.event);
        let pass = format!("Boxoffice-Pass: {}\r\n", self.crowd.people.pass(self.person));
        self.send(Some(kind), "POST", &path, &pass, "", read).await
    }

    /// Waits as long as a person needs for something. Most need less than the mean.
    pub async fn think(&self, mean: Duration) {
        let times = (-self.crowd.rng.borrow_mut().f64().ln()).min(SLOWEST);
        sleep(mean.div_f64(self.crowd.speed).mul_f64(times)).await;
    }

    /// Sends a request with a key of its own. `None` if there is no definite response.
    async fn send<T>(
        &mut self,
        kind: Option<Kind>,
        method: &str,
        path: &str,
        headers: &str,
        body: &str,
        read: impl FnOnce(Reply<'_>) -> T,
    ) -> Option<T> {
        self.requests += 1;
        let Self { crowd, person, headers: own, requests, .. } = self;
        let media = if body.is_empty() { "" } else { "Content-Type: application/json\r\n" };
        let request = format!(
            "{method} {path} HTTP/1.1\r\n\
             {own}{headers}{media}Idempotency-Key: rush-{person}-{requests}\r\n\
             Content-Length: {}\r\n\r\n{body}",
            body.len()
        );
        let mut sender = crowd.take_sender();
        let begun = Instant::now();
        let response = sender.send(request.as_bytes(), TIMEOUT, read).await;
        if let Some(kind) = kind {
            crowd.tally.note(kind, begun.elapsed());
        }
        crowd.put_back(sender);
        if response.is_none() {
            crowd.tally.count_unexpected(format!(
                "{method} {}: no definite response",
                kind.map_or("hold or order", Into::into)
            ));
        }
        response
    }
}

/// What a buyer knows about their payment.
enum Payment {
    InProgress,
    AtBank {
        url: String,
        order: OrderId,
    },
    Paid(OrderId),
    /// It failed, or the response is not documented.
    Wrong(String),
}

impl Payment {
    /// Reads the response to a payment, or the hold afterwards.
    fn of(reply: Reply<'_>) -> Self {
        let field = |name| text_field(reply.body, name);
        let order = |name| field(name).and_then(|id| id.parse::<OrderId>().ok());
        let known = match (reply.status, field("object"), field("state")) {
            (200 | 202, Some("hold"), Some("paying")) => match field("url") {
                Some(url) => order("order").map(|order| Self::AtBank { url: url.into(), order }),
                None => Some(Self::InProgress),
            },
            (200, Some("hold"), Some("converted")) => order("order").map(Self::Paid),
            (200, Some("order"), _) => order("id").map(Self::Paid),
            _ => None,
        };
        known.unwrap_or_else(|| Self::Wrong(summarize("pay", &reply)))
    }
}

/// The number of seats that somebody wants. `percentile` is a number below 100.
fn basket(percentile: u64) -> usize {
    let mut rest = percentile;
    for (place, share) in BASKETS.iter().enumerate() {
        match rest.checked_sub(*share) {
            Some(less) => rest = less,
            None => return place + 1,
        }
    }
    BASKETS.len()
}

/// The new total in cents, if a hold was refused because it costs more than `expected`.
fn risen_total(reply: &Reply<'_>, expected: u64) -> Option<u64> {
    let is_refused = reply.status == 409 && text_field(reply.body, "code") == Some("price_changed");
    number_field(reply.body, "amount").filter(|total| is_refused && *total > expected)
}

fn found(reply: Reply<'_>, expected: u64) -> HoldResult {
    match (reply.status, text_field(reply.body, "code").unwrap_or_default()) {
        (201, _) => match serde_json::from_slice::<Held>(reply.body) {
            Ok(held) if held.total.amount <= expected => HoldResult::Seats(held),
            Ok(_) => HoldResult::Wrong("hold: the total is above expect_total".into()),
            Err(error) => HoldResult::Wrong(format!("hold: {error}")),
        },
        (409, "sale_round_changed") => {
            HoldResult::Round(text_field(reply.body, "sale_round").map(str::to_owned))
        }
        (409, "no_matching_seats") => HoldResult::Less,
        (409, "limit_reached") => HoldResult::OverLimit,
        (409, "sold_out") => HoldResult::Nothing,
        (403, "admission_required") => HoldResult::TooLate,
        _ => HoldResult::Wrong(summarize("hold", &reply)),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn baskets_have_their_shares() {
        let baskets: Vec<usize> = (0..100).map(basket).collect();
        assert_eq!(
            (1..=5)
                .map(|size| baskets.iter().filter(|basket| **basket == size).count() as u64)
                .collect::<Vec<_>>(),
            BASKETS
        );
    }

    #[test]
    fn responses_to_holds_are_told_apart() {
        let found = |status, body: &str| found(Reply { status, body: body.as_bytes() }, 90);
        let held = found(
            201,
            concat!(
                r#"{"object":"hold","id":"hld_1","total":{"amount":90},"#,
                r#""seats":[{"index":5,"seat":"A-1-5"},{"index":6}],"areas":[]}"#
            ),
        );
        assert!(matches!(
            held,
            HoldResult::Seats(held) if held.id == "hld_1" && held.seats[1].index == 6
        ));
        let changed = found(409, r#"{"code":"sale_round_changed","sale_round":"0.7"}"#);
        assert!(matches!(changed, HoldResult::Round(Some(round)) if round == "0.7"));
        assert!(matches!(found(409, r#"{"code":"sold_out"}"#), HoldResult::Nothing));
        assert!(matches!(found(500, "{}"), HoldResult::Wrong(what) if what == "hold: 500 "));
        let dearer = found(201, r#"{"id":"hld_1","total":{"amount":91},"seats":[]}"#);
        assert!(matches!(dearer, HoldResult::Wrong(what) if what.contains("expect_total")));
    }

    #[test]
    fn only_a_higher_total_is_confirmed() {
        let body = br#"{"code":"price_changed","total":{"amount":90}}"#;
        let reply = Reply { status: 409, body };
        assert_eq!([89, 90].map(|expected| risen_total(&reply, expected)), [Some(90), None]);
    }
}
