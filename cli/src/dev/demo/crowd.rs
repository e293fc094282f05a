//! Simulated buyers of the demo's events. Some buy tickets during setup, others continue while
//! `dev` runs.

use std::time::Duration;

use anyhow::Context;
use boxoffice_api::client::{Client, ClientError, SeatMap};
use boxoffice_cluster_config::file::Config;
use boxoffice_ledger::command::Role;
use boxoffice_ledger::ids::UserId;
use futures::{StreamExt, TryStreamExt, stream};

use super::DemoEvent;
use crate::accounts::token;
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

/// Buyers on a cluster that runs on this machine.
pub struct Crowd<'a> {
    config: &'a Config,
    client: Client,
}

impl<'a> Crowd<'a> {
    /// Creates buyers that call these nodes.
    ///
    /// # Errors
    /// When no client can be created for the addresses.
    pub fn new(config: &'a Config, urls: &[String]) -> anyhow::Result<Self> {
        Ok(Self { config, client: Client::new(urls.to_vec(), None)? })
    }

    /// A client with the token of a new customer.
    fn buyer(&self) -> anyhow::Result<Client> {
        let user = UserId::new(0, new_id::random_slot(), new_id::entropy());
        Ok(self.client.with_token(&token::sign(
            self.config,
            Role::Customer,
            Some(user),
            Duration::from_secs(600),
        )?))
    }

    /// Buys the first tickets of new events. A failure is only reported, because somebody may have
    /// stopped a sale or a node.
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
            let first = (new_id::entropy() % free.len() as u128) as usize;
            // A node may be down.
            let _ = self.try_to_buy(event, &free[first..free.len().min(first + quantity)]).await;
        }
    }

    /// Buys these seats, unless they cannot be held.
    async fn try_to_buy(&self, event: &DemoEvent, seats: &[u32]) -> anyhow::Result<()> {
        let buyer = self.buyer()?;
        let hold = match buyer.hold(&event.id, seats, "demo-hold").await {
            Err(ClientError::Refused { status: 409 | 422, .. }) => return Ok(()),
            held => held?,
        };
        buyer.pay(&event.id, &hold.id, CARD, "demo-pay").await?;
        Ok(())
    }

    /// The event's free seats.
    async fn free(&self, event: &DemoEvent) -> anyhow::Result<Vec<u32>> {
        let states =
            seat_map(&self.client, event).await?.unpack().context("the seat map is damaged")?;
        Ok((0..).zip(states).filter(|(_, state)| *state == 0).map(|(seat, _)| seat).collect())
    }
}

/// The seat map of a new event. Waits until its sale is open or scheduled.
pub(super) async fn seat_map(client: &Client, event: &DemoEvent) -> anyhow::Result<SeatMap> {
    let waiting = async {
        loop {
            match client.seats(&event.id).await {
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
