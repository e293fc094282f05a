//! Prepares a simulated on-sale: measures how fast people join, puts the event on sale, and gives
//! it a queue.

use std::rc::Rc;
use std::time::{Duration, Instant};

use anyhow::Context;
use boxoffice_api::client::Client;
use boxoffice_ledger::ids::EventId;
use boxoffice_ledger::model::merkle::Hash;
use serde_json::{Value, json};

use super::crowd::{self, Crowd};
use super::front_door::FrontDoor;
use super::tally::Kind;
use crate::setup::{self, Cluster};

/// The price of the first seat, and the highest price, in cents.
pub const PRICE: u64 = 5_000;
pub const CEILING: u64 = 2 * PRICE;

/// The most seats for one person. Honest buyers want fewer.
pub const LIMIT: usize = 6;

/// People join another queue first, for a second per million joins, within these bounds. At most
/// this many of them do.
const REHEARSAL_S: (u32, u32) = (2, 15);
const REHEARSAL_PEOPLE: u32 = 1_000_000;
/// Early joining lasts this much longer than expected. Late joiners follow the draw.
const MARGIN: f64 = 1.25;
const RESERVE: Duration = Duration::from_secs(2);
/// The additional time for each leader that is killed while people join.
const FAILOVER: Duration = Duration::from_secs(5);

/// How long real buyers can hold seats and choose them, and the least that the API allows, in
/// seconds.
const HOLD_S: (f64, f64) = (480.0, 120.0);
const SESSION_S: (f64, f64) = (600.0, 30.0);
/// The nodes serve at least this many polls in the time of one join.
const POLLS_PER_JOIN: f64 = 1.5;
/// The longest time in which everyone looks once, in seconds.
pub const SPREAD_S_MAX: f64 = 600.0;

/// The size of the sale.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Sale {
    pub people: u32,
    /// Those of them who join early.
    pub early: u32,
    pub seats: u32,
    /// How many times faster than in reality people choose and pay.
    pub speed: f64,
    /// The number of nodes that are killed while people join.
    pub kills: u32,
    /// Whether people prove who they are with mailed codes.
    pub has_codes: bool,
}

impl Sale {
    /// About how many times the work of a bare join each person causes.
    fn effort(&self) -> f64 {
        if self.has_codes { 10.0 } else { 1.0 }
    }

    /// How long early joining lasts if this number of people can join per second.
    fn joining(&self, rate: f64) -> Duration {
        Duration::from_secs_f64(f64::from(self.early) / rate * MARGIN)
            + RESERVE
            + FAILOVER * self.kills
    }

    /// The terms of the queue.
    fn terms(&self, rate: f64) -> Value {
        let seconds = |(real, least): (f64, f64)| (real / self.speed).max(least) as u64;
        let active_max = (self.seats / 10).clamp(200, 5_000);
        json!({
            "closes_at": (jiff::Timestamp::now() + self.joining(rate)).to_string(),
            "identities": [if self.has_codes { "mail" } else { "partner" }],
            "active_max": active_max,
            // While the system is slow, admission falls to a hundredth of this rate. A small
            // machine must be able to serve that.
            "rate_max": (active_max * 10).min(5_000),
            "session_s": seconds(SESSION_S),
            "spread_s": (f64::from(self.people) / (rate * POLLS_PER_JOIN * self.effort()))
                .min(SPREAD_S_MAX)
                .ceil() as u64,
        })
    }
}

/// Lets people join the queue of another event for a moment. Returns how many joined per second.
pub async fn rehearse(
    cluster: &Rc<Cluster>,
    door: Option<Rc<FrontDoor>>,
    staff: &Client,
    sale: &Sale,
    connections: usize,
) -> anyhow::Result<f64> {
    let millions = (f64::from(sale.people) * sale.effort() / 1e6) as u32;
    let length = Duration::from_secs(millions.clamp(REHEARSAL_S.0, REHEARSAL_S.1).into());
    let sale = Sale { seats: 1, people: sale.people.min(REHEARSAL_PEOPLE), ..*sale };
    let event = put_on_sale(staff, &sale).await?;
    // Slow enough that nobody is too late.
    open_queue(staff, event, &Sale { kills: 100, ..sale }, f64::from(sale.people)).await?;
    let crowd = Rc::new(Crowd::new(cluster, door, event, sale.people, sale.speed, 0));
    crowd::join(&crowd, 0..sale.people, connections, Some(Instant::now() + length)).await?;
    Ok((crowd.tally.count(Kind::Join) as f64 / crowd.elapsed().as_secs_f64()).max(1.0))
}

/// Puts an event on sale whose price follows scarcity.
pub async fn put_on_sale(staff: &Client, sale: &Sale) -> anyhow::Result<EventId> {
    let (real, least) = HOLD_S;
    let more = json!({
        "hold_ttl_s": (real / sale.speed).max(least) as u64,
        "per_user_limit": LIMIT,
        "pricing": [{"type": "scarcity", "ceiling": CEILING}],
    });
    let event = setup::put_on_sale_with(staff, sale.seats, PRICE, more).await?;
    event.parse().context("the event's id is not valid")
}

/// Gives an event a queue. Returns the commitment to the secret of its draw.
pub async fn open_queue(
    staff: &Client,
    event: EventId,
    sale: &Sale,
    rate: f64,
) -> anyhow::Result<Hash> {
    let queue =
        staff.post(&format!("/event/{event}/queue"), &sale.terms(rate), &setup::new_key()).await?;
    queue["commitment"]
        .as_str()
        .and_then(|text| text.parse::<Hash>().ok())
        .context("the queue has no commitment")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_terms_follow_from_the_size_of_the_sale() {
        let sale = Sale {
            people: 10_000_000,
            early: 9_900_000,
            seats: 94_000,
            speed: 60.0,
            kills: 1,
            has_codes: false,
        };
        assert_eq!(sale.joining(66_000.0), Duration::from_secs_f64(194.5));
        let terms = sale.terms(66_000.0);
        let numbers = ["active_max", "rate_max", "session_s", "spread_s"]
            .map(|name| terms[name].as_u64().unwrap());
        assert_eq!(numbers, [5_000, 5_000, 30, 102]);
        let real =
            Sale { people: 20_000, early: 0, seats: 900, speed: 1.0, kills: 0, has_codes: false }
                .terms(1.0);
        assert_eq!([&real["active_max"], &real["session_s"], &real["spread_s"]], [200, 600, 600]);
    }
}
