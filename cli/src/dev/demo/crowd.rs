//! Simulated buyers of the demo's events. Some buy tickets during setup, others continue while
//! `dev` runs.

use std::time::Duration;

use anyhow::Context;
use boxoffice_api::client::{Client, ClientError, Hold, Paid, SeatMap, text_of};
use futures::{StreamExt, TryStreamExt, stream};
use parking_lot::Mutex;
use serde_json::json;

use super::DemoEvent;
use boxoffice_node::new_id;
use boxoffice_node::process::stderr;

/// Tickets per order.
const ORDER: usize = 8;
/// Concurrent orders. They are few, because somebody may be using the shop already.
const CONCURRENCY: usize = 4;
/// The interval between purchases while `dev` runs.
const PACE: Duration = Duration::from_secs(4);
/// A payment method of the sandbox provider that always succeeds.
const CARD: &str = "pm_test_ok";
/// The timeout until the sale of a new event exists.
const TIMEOUT: Duration = Duration::from_secs(60);
/// The pause between two tries of a request. Buyers wait out any outage.
pub(super) const PAUSE: Duration = Duration::from_millis(500);
/// The domain of the buyers' e-mail addresses.
pub const DOMAIN: &str = "crowd.example.com";
const FIRST_NAMES: &str = "Ada Amir Ben Carla Chen Dario Elif Emma Femi Greta Hugo Ines Jonas \
                           Keiko Lars Maya Nils Olga Priya Rosa Sam Tomas Vera Yusuf";
const LAST_NAMES: &str = "Adeyemi Bauer Costa Dubois Evans Fischer Garcia Haddad Ito Jensen \
                          Kaya Lindgren Murphy Nowak Patel Rossi Schmidt Tran Visser Weber";

/// A purchase, as the cluster acknowledged it to its buyer.
#[derive(Clone)]
pub struct Sale {
    pub event: String,
    pub order: String,
    /// Has the seats and the total.
    pub hold: Hold,
    /// In milliseconds since the Unix epoch.
    pub at_ms: u64,
}

/// Buyers on a cluster that runs on this machine.
pub struct Crowd {
    /// Calls the shop's address without a token, and repeats requests until they are answered.
    pub client: Client,
    /// All their purchases since `dev` started, oldest first.
    pub sales: Mutex<Vec<Sale>>,
}

impl Crowd {
    /// Creates buyers that call this address.
    ///
    /// # Errors
    /// When no client can be created for it.
    pub fn new(url: &str) -> anyhow::Result<Self> {
        let client = Client::new(vec![url.to_owned()], None)?.with_retries(Duration::MAX, PAUSE);
        Ok(Self { client, sales: Mutex::default() })
    }

    /// A client with the token of a new guest.
    pub(super) async fn buyer(&self) -> anyhow::Result<Client> {
        let [first, last] = [FIRST_NAMES, LAST_NAMES].map(|names| {
            let names: Vec<&str> = names.split(' ').collect();
            names[random_below(names.len())]
        });
        let email = format!("{first}.{last}{}@{DOMAIN}", random_below(10_000)).to_lowercase();
        let guest = json!({"name": format!("{first} {last}"), "email": email});
        let session = self.client.post("/user/guest", &guest, &email).await?;
        Ok(self.client.with_token(&text_of(&session, "access_token")?))
    }

    /// Pays a hold, waits for the result, and records the sale.
    pub(super) async fn pay(&self, buyer: &Client, event: &str, hold: Hold) -> anyhow::Result<()> {
        loop {
            match buyer.pay(event, &hold.id, CARD, "demo-pay").await? {
                Paid::Order(order) => {
                    let sale = Sale {
                        event: event.into(),
                        order: order.id,
                        hold,
                        at_ms: new_id::now_ms(),
                    };
                    self.sales.lock().push(sale);
                    return Ok(());
                }
                Paid::Hold(now) if now.state == "paying" => tokio::time::sleep(PAUSE).await,
                Paid::Hold(now) => anyhow::bail!("the hold is {}", now.state),
            }
        }
    }

    /// Buys the first tickets of new events. A failure is only reported, because somebody may have
    /// stopped a sale.
    pub async fn buy_shares(&self, events: &[DemoEvent]) {
        let events: Vec<&DemoEvent> =
            events.iter().filter(|event| event.percent_to_sell > 0).collect();
        if !events.is_empty() {
            stderr::print(&format!("the demo's buyers start on {} events", events.len()));
        }
        for event in events {
            if let Err(error) = self.buy_share(event, event.percent_to_sell).await {
                stderr::print(&format!("cannot sell tickets of {}: {error:#}", event.name));
            }
        }
    }

    /// Buys this percentage of the seats, in groups all over the venue. Seats that are sold already
    /// count.
    async fn buy_share(&self, event: &DemoEvent, percent: usize) -> anyhow::Result<()> {
        // A companion seat is refused while its wheelchair space is free. The second round gets
        // those that are left.
        for _ in 0..2 {
            let free = self.free(event).await?;
            let wanted = free.len().saturating_sub(event.seats as usize * (100 - percent) / 100);
            let mut groups: Vec<&[u32]> = free.chunks(ORDER).collect();
            groups.sort_by_cached_key(|_| new_id::entropy());
            let orders = groups
                .into_iter()
                .take(wanted.div_ceil(ORDER))
                .map(|seats| self.try_to_buy(event, seats));
            stream::iter(orders).buffer_unordered(CONCURRENCY).try_collect::<()>().await?;
        }
        Ok(())
    }

    /// Buys a few neighbouring seats of an event every few seconds, so that its map and its prices
    /// change. Leaves the last fifth to people.
    pub async fn keep_buying(&self, event: &DemoEvent) {
        for quantity in (1..=4).cycle() {
            tokio::time::sleep(PACE).await;
            let Ok(free) = self.free(event).await else { continue };
            if free.len() as u64 <= event.seats / 5 {
                return;
            }
            let first = random_below(free.len());
            // Somebody may have stopped the sale.
            let _ = self.try_to_buy(event, &free[first..free.len().min(first + quantity)]).await;
        }
    }

    /// Buys these seats, unless they cannot be held.
    async fn try_to_buy(&self, event: &DemoEvent, seats: &[u32]) -> anyhow::Result<()> {
        let buyer = self.buyer().await?;
        let hold = match buyer.hold(&event.id, seats, "demo-hold").await {
            Err(ClientError::Refused { status: 409 | 422, .. }) => return Ok(()),
            held => held?,
        };
        self.pay(&buyer, &event.id, hold).await
    }

    /// The event's free seats.
    async fn free(&self, event: &DemoEvent) -> anyhow::Result<Vec<u32>> {
        let states =
            seat_map(&self.client, &event.id).await?.unpack().context("the seat map is damaged")?;
        Ok((0..).zip(states).filter(|(_, state)| *state == 0).map(|(seat, _)| seat).collect())
    }
}

/// The seat map of a new event. Waits until its sale is open or scheduled.
pub(super) async fn seat_map(client: &Client, event: &str) -> anyhow::Result<SeatMap> {
    let waiting = async {
        loop {
            match client.seats(event).await {
                Ok(map) if map.sale != "published" => return Ok(map),
                Ok(_) | Err(ClientError::Refused { status: 404, .. }) => {
                    tokio::time::sleep(Duration::from_millis(50)).await
                }
                Err(error) => return Err(error.into()),
            }
        }
    };
    tokio::time::timeout(TIMEOUT, waiting).await.context("its sale was not prepared in time")?
}

pub(super) fn random_below(end: usize) -> usize {
    (new_id::entropy() % end as u128) as usize
}
