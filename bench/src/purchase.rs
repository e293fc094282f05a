//! `boxoffice-bench purchase`: guests buy as they do in the shop, from the event's page to the
//! e-mail with their tickets. This process is their browsers and the mail server. A run ends when
//! every payment is captured and every e-mail has arrived.

pub mod visit;

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use anyhow::Context;
use boxoffice_api::client::Client;
use boxoffice_cluster_config::file::Config;
use boxoffice_cluster_config::payment::RateLimits;
use boxoffice_ledger::command::Role;
use boxoffice_node::process::secret;
use clap::{Args, value_parser};
use futures::{StreamExt, TryStreamExt, stream};
use serde_json::{Value, json};
use tokio::time::{sleep, sleep_until};

use crate::Output;
use crate::figures::{self, percentiles_ms, rate};
use crate::mail_server::{Behaviour, MailServer};
use crate::provider::Sandbox;
use crate::scale::work::Sample;
use crate::setup::{self, Cluster};
use visit::Browser;

/// The price of a seat, in cents.
pub const PRICE: u64 = 4_500;
/// Each buyer takes the event's limit, and a card can pay for two buyers.
const ORDERS_PER_CARD: usize = 2;
/// E-mails and captures count as lost if none arrives for this long.
const STALLED: Duration = Duration::from_secs(90);

#[derive(Args, Debug)]
pub(crate) struct PurchaseArgs {
    /// Buyers, of two seats each.
    #[arg(long, default_value_t = 3_000, value_parser = value_parser!(u32).range(1..=90_000))]
    orders: u32,
    /// Buyers at a time.
    #[arg(long, default_value_t = 128, value_parser = value_parser!(u32).range(1..))]
    clients: u32,
    /// Instead, this many buyers arrive per second.
    #[arg(long, conflicts_with = "clients", value_parser = value_parser!(u32).range(1..))]
    rate: Option<u32>,
    /// Percentage of buyers who confirm at their bank (3-D Secure).
    #[arg(long, default_value_t = 50, value_parser = value_parser!(u32).range(0..=100))]
    bank_percent: u32,
    /// Percentage of buyers who share a card, beyond its limit.
    #[arg(long, default_value_t = 0, value_parser = value_parser!(u32).range(0..=100))]
    tout_percent: u32,
    /// Give the provider the rate limits and latencies of Stripe.
    #[arg(long)]
    stripe_limits: bool,
    /// The provider sends no webhooks.
    #[arg(long)]
    lose_webhooks: bool,
    /// How long the mail server takes for each e-mail, in milliseconds.
    #[arg(long, default_value_t = 0, value_name = "MS")]
    mail_ms: u64,
    /// Afterwards, this many people ask for the code of a queue.
    #[arg(long, default_value_t = 0)]
    codes: u32,
    /// Use a running cluster on this machine instead of a new one. This command listens at its
    /// `mail.smtp`.
    #[arg(long)]
    config: Option<PathBuf>,
    /// How to print the result.
    #[arg(short, long, value_enum, default_value_t = Output::Table)]
    output: Output,
}

/// An event whose seats cost [`PRICE`], and where to buy them.
pub struct Sale {
    /// `host:port` of each node.
    pub nodes: Vec<String>,
    pub event: String,
    pub sandbox: Sandbox,
}

impl Sale {
    pub(crate) fn email(&self, buyer: u32) -> String {
        format!("{buyer}.{}@example.net", self.event)
    }
}

/// Prints the result. Returns false if a good card failed, a card exceeded its limit, or money or
/// an e-mail is missing.
pub(crate) fn run(args: &PurchaseArgs) -> anyhow::Result<bool> {
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
    let listen = |address: &str| {
        let behaviour =
            Behaviour { latency: Duration::from_millis(args.mail_ms), ..Behaviour::default() };
        runtime
            .block_on(MailServer::listen(address, behaviour))
            .with_context(|| format!("cannot listen for e-mails on {address}"))
    };
    let report = if let Some(config) = &args.config {
        let server = Cluster::open(config, &[])?.config.mail.server();
        let server = server.context(
            "the cluster has no mail.smtp: set it to a free port of this machine, or leave \
             out --config",
        )?;
        runtime.block_on(measure(
            args,
            config,
            &listen(&format!("{}:{}", server.host, server.port))?,
        ))?
    } else {
        let mail = listen("127.0.0.1:0")?;
        let configure = |config: &mut Config| {
            config.mail.smtp = Some(format!("smtp://{}", mail.address));
            config.mail.from = Some("tickets@example.net".into());
            if args.stripe_limits {
                config.payment.requests_per_second = RateLimits::STRIPE.account;
                config.payment.endpoint_requests_per_second = RateLimits::STRIPE.endpoint;
            }
        };
        crate::local::in_temp_dir(|dir| {
            let own = crate::local::for_benchmark(dir, 1, configure)?;
            runtime.block_on(measure(args, &own.config(1), &mail))
        })?
    };
    figures::print(&report, args.output);
    Ok(report["violations"] == json!({}))
}

async fn measure(args: &PurchaseArgs, config: &Path, mail: &MailServer) -> anyhow::Result<Value> {
    let cluster = Cluster::open(config, &[])?;
    let staff = cluster.client(Role::Coordinator)?;
    let nodes = cluster.clients(Role::Operator)?;
    let sandbox = Sandbox::of(&cluster.config.payment)?;
    let key = cluster.config.payment.key_file.clone().unwrap_or_default();
    let provider = setup::client(&sandbox.address, Some(secret::read_text(&key)?))?;
    let event =
        setup::put_on_sale_with(&staff, 2 * args.orders + 100, PRICE, json!({"per_user_limit": 2}))
            .await?;
    let sale = &Sale { nodes: cluster.endpoints.clone(), event, sandbox };
    provider
        .post(
            "/sandbox/faults",
            &json!({
                "stripe_limits": args.stripe_limits,
                "lost_webhook": u8::from(args.lose_webhooks),
            }),
            &setup::new_key(),
        )
        .await?;
    let before = Sample::take(&nodes).await?;
    let calls_before = provider.get("/sandbox/counts").await?;
    let begun = Instant::now();

    let is_among = |buyer: u32, percent: u32| buyer * percent % 100 < percent;
    let card = |buyer| {
        (
            if is_among(buyer / 2, args.tout_percent) { 0 } else { buyer + 1 },
            is_among(buyer, args.bank_percent),
        )
    };
    let visits = stream::iter(0..args.orders).map(|buyer| async move {
        sleep_until(
            (begun
                + args
                    .rate
                    .map_or(Duration::ZERO, |rate| Duration::from_secs(buyer.into()) / rate))
            .into(),
        )
        .await;
        (buyer, Browser::new(sale, buyer).buy(card(buyer).0, card(buyer).1).await)
    });
    let visits: Vec<_> = visits
        .buffer_unordered(args.rate.map_or(args.clients, |_| args.orders) as usize)
        .collect()
        .await;
    let selling = begun.elapsed();
    let mut violations = BTreeMap::<String, u64>::new();
    let mut orders = Vec::new();
    for (buyer, visit) in visits {
        match visit {
            Ok((pressed_at, sold_at)) => orders.push((buyer, sold_at - pressed_at, sold_at)),
            Err(error) if card(buyer).0 == 0 && error.to_string() == "card_limit" => {}
            Err(error) => *violations.entry(format!("failed with {error:#}")).or_default() += 1,
        }
    }
    let arrivals = arrivals(mail, orders.len()).await;
    let cents = settle(&provider, &sale.event, orders.len() as u64 * 2 * PRICE).await?;
    // A node may have been killed on purpose.
    let after = Sample::take(&nodes).await.ok();
    let calls = provider.get("/sandbox/counts").await?;
    let took = begun.elapsed();
    provider.post("/sandbox/faults", &json!({}), &setup::new_key()).await?;

    let delays: Vec<_> = orders
        .iter()
        .filter_map(|(buyer, _, sold_at)| Some(*arrivals.get(&sale.email(*buyer))? - *sold_at))
        .collect();
    let beyond = |bank| {
        orders
            .iter()
            .filter(|order| card(order.0) == (0, bank))
            .count()
            .saturating_sub(ORDERS_PER_CARD) as u64
    };
    let lost = (orders.len() - delays.len()) as u64;
    let checks = [
        ("e-mails lost", lost),
        ("cents of difference", cents),
        ("orders beyond a card's limit", beyond(false) + beyond(true)),
    ];
    violations.extend(
        checks
            .into_iter()
            .filter(|check| check.1 > 0)
            .map(|(what, count)| (what.to_owned(), count)),
    );
    let count = |name: &str| {
        calls[name].as_f64().unwrap_or(0.0) - calls_before[name].as_f64().unwrap_or(0.0)
    };
    let per_order = |total: f64| (total / orders.len().max(1) as f64 * 100.0).round() / 100.0;
    let mut report = json!({
        "orders": orders.len(),
        "orders_per_second": rate(orders.len(), took),
        "orders_per_second_until_paid": rate(orders.len(), selling),
        "cpu_ms_per_order": after.as_ref().map(
            |after| per_order((after.cpu_seconds() - before.cpu_seconds()).max(0.0) * 1e3),
        ),
        "log_entries_per_order": after.map(|after| per_order(after.entries() - before.entries())),
        "provider_calls_per_order": per_order(count("requests") - count("event_lists")),
        "provider_event_lists": count("event_lists") as u64,
        "provider_429s": count("rate_limited") as u64,
        "payment_ms": percentiles_ms(orders.iter().map(|order| order.1).collect()),
        "email_delay_ms": percentiles_ms(delays),
        "violations": violations,
    });
    if args.codes > 0 {
        report["codes_per_second"] = mail_codes(args.codes, sale, &staff, mail).await?.into();
    }
    Ok(report)
}

/// Opens a queue, and returns how many of its codes arrive per second.
async fn mail_codes(
    count: u32,
    sale: &Sale,
    staff: &Client,
    mail: &MailServer,
) -> anyhow::Result<f64> {
    let queue = &format!("/event/{}/queue", setup::put_on_sale(staff, 100, PRICE).await?);
    let terms = json!({
        "closes_at": jiff::Timestamp::now() + Duration::from_secs(86_400),
        "active_max": 100,
        "rate_max": 100,
    });
    staff.post(queue, &terms, &setup::new_key()).await?;
    let ask = |buyer| async move {
        Browser::new(sale, buyer)
            .post(&format!("{queue}/pass"), &json!({"email": sale.email(buyer)}))
            .await
    };
    let begun = Instant::now();
    stream::iter(0..count).map(ask).buffer_unordered(64).try_collect::<Vec<_>>().await?;
    Ok(rate(arrivals(mail, count as usize).await.len(), begun.elapsed()))
}

/// Waits until `count` addresses have received an e-mail, and returns the first arrival time for
/// each.
pub async fn arrivals(mail: &MailServer, count: usize) -> BTreeMap<String, Instant> {
    let mut arrivals = BTreeMap::new();
    let mut last = Instant::now();
    while arrivals.len() < count && last.elapsed() < STALLED {
        sleep(Duration::from_millis(50)).await;
        mail.take_arrivals()
            .into_iter()
            .for_each(|(to, at)| last = last.max(*arrivals.entry(to).or_insert(at)));
    }
    arrivals
}

/// Waits until the provider has captured exactly these cents for the event, and reserves nothing.
/// Returns the difference that remains.
pub async fn settle(provider: &Client, event: &str, expected: u64) -> anyhow::Result<u64> {
    let mut last = (u64::MAX, Instant::now());
    loop {
        let ledger = provider.get_bytes("/sandbox/ledger").await?;
        let lines: Vec<Value> =
            serde_json::Deserializer::from_slice(&ledger).into_iter().collect::<Result<_, _>>()?;
        let sum = |name: &str| {
            lines
                .iter()
                .filter(|line| line["event"] == event)
                .filter_map(|line| line[name].as_u64())
                .sum::<u64>()
        };
        let difference = sum("captured").abs_diff(expected) + sum("reserved");
        last = last.min((difference, Instant::now()));
        if difference == 0 || last.1.elapsed() > STALLED {
            return Ok(difference);
        }
        sleep(Duration::from_millis(500)).await;
    }
}
