//! `boxoffice-bench renewals`: how long it takes to renew a season, and whether the e-mails to its
//! subscribers delay the tickets of other buyers. Guests buy as in `purchase`.

use std::ops::Range;
use std::path::Path;
use std::time::{Duration, Instant};

use anyhow::{Context, ensure};
use boxoffice_cluster_config::file::Config;
use boxoffice_ledger::command::Role;
use clap::{Args, value_parser};
use futures::{StreamExt, TryStreamExt, stream};
use serde_json::{Value, json};

use crate::mail_server::{Behaviour, MailServer};
use crate::provider::Sandbox;
use crate::purchase::visit::Browser;
use crate::purchase::{PRICE, Sale, arrivals};
use crate::setup::{self, Cluster};
use crate::{Output, bundle, figures, local};

/// Subscribers who buy the first season at a time.
const CLIENTS: usize = 32;
/// Buyers of another event before the renewals, and again after them.
const BUYERS: u32 = 20;
const EMAIL_TIMEOUT: Duration = Duration::from_secs(600);

#[derive(Args, Debug)]
pub(crate) struct RenewalsArgs {
    /// Subscribers, with two seats each.
    #[arg(long, default_value_t = 5_000, value_parser = value_parser!(u32).range(1..=30_000))]
    subscribers: u32,
    /// How long the mail server takes for each e-mail, in milliseconds.
    #[arg(long, default_value_t = 50, value_name = "MS")]
    mail_ms: u64,
    /// How to print the result.
    #[arg(short, long, value_enum, default_value_t = Output::Table)]
    output: Output,
}

/// Prints the result. Fails if a seat is not reserved, or an e-mail does not arrive.
pub(crate) fn run(args: &RenewalsArgs) -> anyhow::Result<()> {
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
    let mail = runtime.block_on(MailServer::start(0))?;
    let configure = |config: &mut Config| {
        config.mail.smtp = Some(mail.url());
        config.mail.from = Some("tickets@example.net".into());
    };
    let report = local::in_temp_dir(|dir| {
        let own = local::for_benchmark(dir, 1, configure)?;
        runtime.block_on(measure(args, &own.config(1), &mail))
    })?;
    figures::print(&report, args.output);
    Ok(())
}

async fn measure(args: &RenewalsArgs, config: &Path, mail: &MailServer) -> anyhow::Result<Value> {
    let cluster = Cluster::open(config, &[])?;
    let staff = cluster.client(Role::Coordinator)?;
    let sale_of = |event| {
        let sandbox = Sandbox::of(&cluster.config.payment)?;
        anyhow::Ok(Sale { nodes: cluster.endpoints.clone(), event, sandbox })
    };
    let (count, seats) = (args.subscribers as usize, 2 * args.subscribers);
    let other = sale_of(setup::put_on_sale(&staff, 4 * BUYERS, PRICE).await?)?;
    let venue = setup::build_venue(&staff, seats).await?;
    let old = sale_of(bundle::put_on_sale(&staff, &venue, seats, 2).await?.0)?;
    let subscribe = async |buyer| Browser::new(&old, buyer).buy(buyer + 1, false).await.map(drop);
    let purchases = stream::iter(0..args.subscribers).map(subscribe).buffer_unordered(CLIENTS);
    purchases.try_collect::<()>().await?;
    emails_to_buyers(&old, count, mail).await.context("a receipt is missing")?;

    let (new, _) = bundle::put_on_sale(&staff, &venue, seats, 2).await?;
    mail.set(Behaviour { latency: Duration::from_millis(args.mail_ms), ..Behaviour::default() });
    let before = ticket_delays(&other, 0..BUYERS, mail).await?;

    let begun = Instant::now();
    let expires_at = jiff::Timestamp::now() + Duration::from_secs(86_400);
    let body = json!({"from": old.event, "expires_at": expires_at});
    let report = staff.post(&format!("/event/{new}/renewals"), &body, &setup::new_key()).await?;
    let took = begun.elapsed();
    ensure!(report["reserved"] == seats, "seats were skipped: {}", report["skipped"]);
    let meanwhile = ticket_delays(&other, BUYERS..2 * BUYERS, mail).await?;
    let bought_at = Instant::now();

    let links = emails_to_buyers(&old, count, mail).await.context("a link is missing")?;
    let last = links.iter().max().context("no link has arrived")?;
    Ok(json!({
        "subscribers": count,
        "renewals_ms": took.as_millis(),
        "all_links_ms": (*last - begun).as_millis(),
        "tickets_before_ms": figures::percentiles_ms(before),
        "tickets_meanwhile_ms": figures::percentiles_ms(meanwhile),
        "links_after_last_ticket": links.iter().filter(|at| **at > bought_at).count(),
    }))
}

/// Waits for an e-mail to each buyer of a sale, and returns when they arrived. Others go to the
/// house, because all places of the dates are lent.
async fn emails_to_buyers(sale: &Sale, count: usize, mail: &MailServer) -> Option<Vec<Instant>> {
    let mut times = Vec::new();
    while times.len() < count {
        let new = arrivals(mail, count - times.len()).await;
        if new.is_empty() {
            return None;
        }
        times.extend(new.into_iter().filter(|(to, _)| to.contains(&sale.event)).map(|(_, at)| at));
    }
    Some(times)
}

/// Lets these guests buy, one after the other. Returns how long each waited for their e-mail.
async fn ticket_delays(
    sale: &Sale,
    buyers: Range<u32>,
    mail: &MailServer,
) -> anyhow::Result<Vec<Duration>> {
    let mut delays = Vec::new();
    for buyer in buyers {
        let email = mail.next_to(&sale.email(buyer));
        let (_, sold_at) = Browser::new(sale, buyer).buy(buyer + 1, false).await?;
        tokio::time::timeout(EMAIL_TIMEOUT, email).await.context("tickets are missing")??;
        delays.push(sold_at.elapsed());
    }
    Ok(delays)
}
