//! Simulated buyers of the demo's events. Some buy tickets during setup, others continue while `dev` runs.

use std::time::Duration;

use anyhow::Context;
use boxoffice_api::client::{Client, ClientError};
use boxoffice_cluster_config::file::Config;
use boxoffice_ledger::command::Role;
use boxoffice_ledger::ids::UserId;
use futures::{StreamExt, TryStreamExt, stream};

use super::DemoEvent;
use crate::token;
use boxoffice_node::new_id;

/// Tickets per order.
const ORDER: usize = 8;
/// Concurrent orders.
const AT_ONCE: usize = 16;
/// The interval between purchases while `dev` runs.
const PACE: Duration = Duration::from_secs(3);
/// A payment method of the sandbox provider that always succeeds.
const CARD: &str = "pm_test_ok";
/// The timeout until a new event is on sale.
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
        Ok(self.client.with_token(&token::sign(self.config, Role::Customer, Some(user), Duration::from_secs(600))?))
    }

    /// Buys this percentage of the free seats, row by row.
    pub(super) async fn buy_share(&self, event: &DemoEvent, share: usize) -> anyhow::Result<()> {
        let free = tokio::time::timeout(TIMEOUT, self.free(event)).await.context("the event is not on sale")??;
        let wanted = free.len() * share / 100;
        let orders = free[..wanted].chunks(ORDER).map(|seats| async move {
            let buyer = self.buyer()?;
            let hold = buyer.hold(&event.id, seats, "demo-hold").await?;
            buyer.pay(&event.id, &hold.id, CARD, "demo-pay").await?;
            anyhow::Ok(())
        });
        stream::iter(orders).buffer_unordered(AT_ONCE).try_collect().await
    }

    /// The event's free seats. Waits until the event is on sale.
    async fn free(&self, event: &DemoEvent) -> anyhow::Result<Vec<u32>> {
        loop {
            match self.client.seats(&event.id).await {
                Ok(map) if map.sale == "on_sale" => {
                    let states = map.unpack().context("the seat map is damaged")?;
                    return Ok((0..).zip(states).filter(|(_, state)| *state == 0).map(|(seat, _)| seat).collect());
                }
                Ok(_) => {}
                Err(ClientError::Refused { status: 404, .. }) => {}
                Err(error) => return Err(error.into()),
            }
            tokio::time::sleep(Duration::from_millis(50)).await;
        }
    }

    /// Buys a few tickets of an event every few seconds, so that its seat map changes. Returns when it is sold out.
    pub async fn keep_buying(&self, event: &DemoEvent) {
        for number in 1_u32.. {
            tokio::time::sleep(PACE).await;
            let Ok(buyer) = self.buyer() else { return };
            match buyer.hold_best(&event.id, number % 4 + 1, "demo-hold").await {
                Ok(hold) => drop(buyer.pay(&event.id, &hold.id, CARD, "demo-pay").await),
                Err(ClientError::Refused { .. }) => return,
                Err(_) => {}
            }
        }
    }
}
