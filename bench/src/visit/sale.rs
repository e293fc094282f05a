//! A sale at a steady rate: each buyer takes two seats somewhere in the stadium, and pays by card.
//! Buyers have signed tokens, and call another node than the visitors.

use std::cell::{Cell, RefCell};
use std::time::Duration;

use anyhow::{Context, anyhow, bail};
use boxoffice_api::client::{Client, ClientError, Hold, Paid};
use boxoffice_ledger::command::Role;
use futures::{StreamExt, TryStreamExt, stream};
use tokio::time::{Instant, sleep, sleep_until};

use crate::demo::Demo;
use crate::setup;

/// The most orders in flight.
const CONCURRENCY: usize = 256;
/// How often a buyer asks for the result of a slow payment.
const POLL_INTERVAL: Duration = Duration::from_millis(200);

pub struct Sale<'a> {
    demo: &'a Demo,
    client: Client,
    /// Free seats that nobody has asked for, in random order.
    pairs: RefCell<Vec<Vec<u32>>>,
    orders: Cell<u32>,
}

impl<'a> Sale<'a> {
    pub async fn prepare(demo: &'a Demo) -> anyhow::Result<Self> {
        let client = setup::client(demo.cluster.endpoints.last().unwrap_or(&demo.node), None)?;
        let states = client.seats(&demo.event).await?.unpack().context("invalid seat map")?;
        let free: Vec<u32> =
            (0..).zip(states).filter(|(_, state)| *state == 0).map(|(seat, _)| seat).collect();
        let mut pairs: Vec<Vec<u32>> = free.chunks(2).map(<[u32]>::to_vec).collect();
        fastrand::Rng::with_seed(0).shuffle(&mut pairs);
        Ok(Self { demo, client, pairs: RefCell::new(pairs), orders: Cell::new(0) })
    }

    /// The number of confirmed orders so far.
    pub fn orders(&self) -> u32 {
        self.orders.get()
    }

    /// Starts this many orders per second, until one fails.
    pub async fn run(&self, rate: u32) -> anyhow::Error {
        let begun = Instant::now();
        let orders = stream::iter(0_u64..).map(|order| async move {
            sleep_until(begun + Duration::from_secs(order) / rate).await;
            self.buy().await
        });
        let sold = orders.buffer_unordered(CONCURRENCY).try_collect::<()>().await;
        sold.err().unwrap_or_else(|| anyhow!("no buyer is left"))
    }

    async fn buy(&self) -> anyhow::Result<()> {
        let buyer = self.client.with_token(&self.demo.cluster.buyer(Role::Customer)?.token);
        let hold = self.hold(&buyer).await?;
        loop {
            match buyer.pay(&self.demo.event, &hold.id, "pm_test_ok", "pay").await? {
                Paid::Order(_) => break,
                Paid::Hold(now) if now.state == "paying" => sleep(POLL_INTERVAL).await,
                Paid::Hold(now) => bail!("a hold is {} after its payment", now.state),
            }
        }
        self.orders.set(self.orders.get() + 1);
        Ok(())
    }

    async fn hold(&self, buyer: &Client) -> anyhow::Result<Hold> {
        loop {
            let seats = self.pairs.borrow_mut().pop().context("no seats are left")?;
            match buyer.hold(&self.demo.event, &seats, &setup::new_key()).await {
                // A companion seat is refused while its wheelchair space is free.
                Err(ClientError::Refused { status: 409 | 422, .. }) => {}
                held => return Ok(held?),
            }
        }
    }
}
