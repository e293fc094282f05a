//! `boxoffice-bench breadth`: times what staff, fans and workers do besides booking, in a house of
//! one size and in one of ten times that size, and prints how much each time grows.
//!
//! A new feature adds its steps to one of the modules below.

mod fans;
mod moving;
mod staff;
mod workers;

use std::cell::RefCell;
use std::time::Instant;

use anyhow::Context;
use boxoffice_api::client::Client;
use boxoffice_cluster_config::file::Config;
use boxoffice_ledger::command::Role;
use clap::{Args, value_parser};
use futures::{StreamExt, TryStreamExt, stream};
use serde_json::{Value, json};

use crate::mail_server::MailServer;
use crate::provider::Sandbox;
use crate::purchase::visit::Browser;
use crate::purchase::{PRICE, Sale, arrivals};
use crate::setup::{self, Cluster};
use crate::{Output, figures, local};

/// The large house has this many times the orders of the small one.
const FACTOR: u32 = 10;
/// Clients at a time, where many people act.
const CLIENTS: usize = 64;
/// How often a request is timed. The median counts.
const SAMPLES: usize = 5;

#[derive(Args, Debug)]
pub(crate) struct BreadthArgs {
    /// Orders of the small house, of two seats each. Its other sizes follow from this.
    #[arg(long, default_value_t = 2_000, value_parser = value_parser!(u32).range(10..=2_000))]
    orders: u32,
    /// How to print the result.
    #[arg(short, long, value_enum, default_value_t = Output::Table)]
    output: Output,
}

/// A cluster with one event whose first seats are sold, and the times that were taken in it.
struct House<'a> {
    cluster: Cluster,
    admin: Client,
    mail: &'a MailServer,
    /// Its plan has three seats for each order, and the last third is free.
    venue: String,
    sale: Sale,
    orders: u32,
    /// In milliseconds.
    times: RefCell<Vec<(String, f64)>>,
}

/// Prints the result. Fails if a request is refused, or a worker does not finish.
pub(crate) fn run(args: &BreadthArgs) -> anyhow::Result<()> {
    let (small, large) = (measure(args.orders)?, measure(args.orders * FACTOR)?);
    if args.output == Output::Table {
        println!("{:<58}{:>9}{:>9}  growth", "ms, by orders", args.orders, args.orders * FACTOR);
    }
    for ((step, small), (_, large)) in small.into_iter().zip(large) {
        let growth = large / small;
        match args.output {
            Output::Table => println!("{step:<58}{small:>9.1}{large:>9.1}{growth:>8.1}"),
            Output::Json => {
                println!("{}", json!({"step": step, "ms": [small, large], "growth": growth}));
            }
        }
    }
    Ok(())
}

fn measure(orders: u32) -> anyhow::Result<Vec<(String, f64)>> {
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
    let mail = runtime.block_on(MailServer::start(0))?;
    let configure = |config: &mut Config| {
        config.mail.smtp = Some(mail.url());
        config.mail.from = Some("tickets@example.net".into());
        config.webhooks.allow_private = true;
    };
    local::in_temp_dir(|dir| {
        let own = local::for_benchmark(dir, 1, configure)?;
        let cluster = Cluster::open(&own.config(1), &[])?;
        runtime.block_on(async {
            eprintln!("selling {orders} orders ...");
            let house = House::open(cluster, &mail, orders).await?;
            staff::time(&house).await?;
            fans::time(&house).await?;
            moving::time(&house).await?;
            workers::time(&house).await?;
            Ok(house.times.take())
        })
    })
}

impl<'a> House<'a> {
    async fn open(cluster: Cluster, mail: &'a MailServer, orders: u32) -> anyhow::Result<Self> {
        let admin = cluster.client(Role::Admin)?;
        let venue = setup::build_venue(&admin, 3 * orders).await?;
        let terms = json!({"exchange": {"keep_fixed": 0}, "orphan_rule": false});
        let event = setup::create_event(&admin, &venue, 3 * orders, PRICE, terms).await?;
        let sandbox = Sandbox::of(&cluster.config.payment)?;
        let sale = Sale { nodes: cluster.endpoints.clone(), event, sandbox };
        let buy = async |buyer| Browser::new(&sale, buyer).buy(buyer + 1, false).await;
        for_each(orders, buy).await?;
        let house = Self { cluster, admin, mail, venue, sale, orders, times: RefCell::default() };
        house.wait_for_emails().await?;
        Ok(house)
    }

    /// Waits until each buyer has had another e-mail.
    async fn wait_for_emails(&self) -> anyhow::Result<()> {
        let mut missing = self.orders as usize;
        while missing > 0 {
            let new = arrivals(self.mail, missing).await;
            anyhow::ensure!(!new.is_empty(), "{missing} e-mails are missing");
            let to_buyers = new.keys().filter(|to| to.contains(&self.sale.event)).count();
            missing = missing.saturating_sub(to_buyers);
        }
        Ok(())
    }

    /// Times a step that can be done only once.
    async fn once<T>(
        &self,
        step: &str,
        work: impl Future<Output = anyhow::Result<T>>,
    ) -> anyhow::Result<T> {
        let begun = Instant::now();
        let result = work.await.with_context(|| step.to_owned())?;
        self.times.borrow_mut().push((step.to_owned(), begun.elapsed().as_secs_f64() * 1e3));
        Ok(result)
    }

    /// Times a step [`SAMPLES`] times. It gets the number of the sample.
    async fn sample<T>(
        &self,
        step: &str,
        work: impl AsyncFn(usize) -> anyhow::Result<T>,
    ) -> anyhow::Result<()> {
        let mut times = Vec::new();
        for number in 0..SAMPLES {
            let begun = Instant::now();
            work(number).await.with_context(|| step.to_owned())?;
            times.push(begun.elapsed().as_secs_f64() * 1e3);
        }
        self.times.borrow_mut().push((step.to_owned(), figures::median(times)));
        Ok(())
    }

    /// Another event at the venue, of which nothing is sold.
    async fn new_event(&self, more: Value) -> anyhow::Result<String> {
        setup::create_event(&self.admin, &self.venue, 3 * self.orders, PRICE, more).await
    }

    /// The first tickets of the sale, oldest first.
    async fn tickets(&self, count: usize) -> anyhow::Result<Vec<Value>> {
        let path = format!("/event/{}/ticket?limit={count}", self.sale.event);
        Ok(serde_json::from_value(self.admin.get(&path).await?["data"].take())?)
    }
}

async fn post(client: &Client, path: &str, body: Value) -> anyhow::Result<Value> {
    let response = client.post_for_bytes(path, &body, &setup::new_key()).await?;
    Ok(if response.is_empty() { Value::Null } else { serde_json::from_slice(&response)? })
}

/// Lets `count` people act, [`CLIENTS`] at a time.
async fn for_each<T>(
    count: u32,
    act: impl AsyncFn(u32) -> anyhow::Result<T>,
) -> anyhow::Result<()> {
    let acts = stream::iter(0..count).map(|person| act(person)).buffer_unordered(CLIENTS);
    acts.map_ok(drop).try_collect().await
}

fn text(value: &Value) -> anyhow::Result<&str> {
    value.as_str().context("a response lacks a field")
}
