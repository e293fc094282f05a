//! The work whose instructions are counted. The buyers are those of `boxoffice-bench`, with its
//! numbers of clients and seats. A warm-up, which is not counted, fills the caches.

use std::cell::Cell;
use std::ops::Range;
use std::sync::Arc;
use std::time::Duration;

use anyhow::{Context, ensure};
use boxoffice_bench::booking::{load, report, verify};
use boxoffice_bench::mail_server::MailServer;
use boxoffice_bench::provider::Sandbox;
use boxoffice_bench::purchase::visit::Browser;
use boxoffice_bench::purchase::{PRICE, Sale, arrivals, settle};
use boxoffice_bench::setup::{self, Cluster};
use boxoffice_ledger::command::Role;
use boxoffice_node::process::secret;
use futures::{StreamExt, TryStreamExt, stream};
use serde_json::json;
use tokio::time::{sleep, timeout};

const BOOKING_CLIENTS: u32 = 256;
const BOOKING_SEATS: u32 = 20_000;
const PURCHASE_CLIENTS: usize = 128;
const PURCHASE_SEATS: u32 = 6_100;
/// Purchases that are not counted: two at each node.
const WARM_UP: u32 = 6;
/// The time that workers get to complete the sales. It is counted.
const AFTERMATH: Duration = Duration::from_millis(300);
/// The same for a busy outbox, which serves the user groups in turns.
const DELIVERY: Duration = Duration::from_millis(800);
/// Enough for one request, but not for polling.
const ONE_REQUEST: Duration = Duration::from_millis(50);

#[derive(Clone, Copy, Debug, clap::ValueEnum)]
pub enum Workload {
    /// As in `boxoffice-bench book`.
    Booking,
    /// As in `boxoffice-bench purchase`.
    Purchase,
    /// A second without requests.
    IdleSecond,
}

impl Workload {
    /// Sets `is_counting` for the work itself, without its preparation and its checks.
    pub async fn run(
        self,
        cluster: &Cluster,
        mail: &MailServer,
        count: u32,
        is_counting: &Cell<bool>,
    ) -> anyhow::Result<()> {
        match self {
            Self::Booking => book(cluster, count, is_counting).await?,
            Self::Purchase => purchase(cluster, mail, count, is_counting).await?,
            Self::IdleSecond => {
                is_counting.set(true);
                sleep(Duration::from_secs(count.into())).await;
                is_counting.set(false);
            }
        }
        Ok(())
    }
}

async fn book(cluster: &Cluster, count: u32, is_counting: &Cell<bool>) -> anyhow::Result<()> {
    let clients = count.min(BOOKING_CLIENTS);
    let seats = (clients + count).max(BOOKING_SEATS);
    let event = setup::put_on_sale(&cluster.client(Role::Coordinator)?, seats, 0).await?;
    let (group, replica) = cluster.replica_of(&event).await?;
    let buyers = (0..clients).map(|_| cluster.buyer(Role::Customer));
    // Each buyer books once, so that their node has verified their token, as in most of a long run.
    let warm_up = load::Workload {
        endpoints: cluster.endpoints.clone(),
        event: event.clone(),
        seats: clients,
        buyers: Arc::new(buyers.collect::<anyhow::Result<_>>()?),
        payment_method: "pm_test_ok".into(),
        refused_percent: 20,
        arrivals: load::Arrivals::Closed,
        at_most: None,
        threads: 1,
        run: 1,
    };
    let progress = Arc::default();
    sleep(AFTERMATH).await;
    let earlier = load::run_clients(&warm_up, &progress, 0, 1).await;
    let workload = load::Workload { seats: clients + count, run: 2, ..warm_up };
    sleep(DELIVERY).await;

    is_counting.set(true);
    let mut tally = load::run_clients(&workload, &progress, 0, 1).await;
    sleep(DELIVERY).await;
    is_counting.set(false);

    let delivered = timeout(ONE_REQUEST, report::wait_for_deliveries(&replica, group)).await;
    delivered.context("tickets were not delivered in the counted time")??;
    ensure!(tally.wrong.is_empty(), "unexpected responses: {:?}", tally.wrong);
    ensure!(tally.retries == 0, "{} requests were repeated", tally.retries);
    ensure!(tally.sales.len() == count as usize, "only {} seats were sold", tally.sales.len());
    tally.sales.extend(earlier.sales);
    let nodes = cluster.clients(Role::Operator)?;
    let violations = verify::check(&nodes, &event, seats as usize, &tally).await?;
    ensure!(violations.is_empty(), "{}", violations.join("; "));
    Ok(())
}

async fn purchase(
    cluster: &Cluster,
    mail: &MailServer,
    count: u32,
    is_counting: &Cell<bool>,
) -> anyhow::Result<()> {
    let payment = &cluster.config.payment;
    let sandbox = Sandbox::of(payment)?;
    let key = secret::read_text(payment.key_file.as_ref().context("the provider has no key")?)?;
    let provider = setup::client(&sandbox.address, Some(key))?;
    let staff = cluster.client(Role::Coordinator)?;
    let seats = PURCHASE_SEATS.max(2 * (WARM_UP + count));
    let event = setup::put_on_sale_with(&staff, seats, PRICE, json!({"per_user_limit": 2})).await?;
    let sale = Sale { nodes: cluster.endpoints.clone(), event, sandbox };
    let buy = async |buyers: Range<u32>| {
        let visit = async |buyer: u32| {
            Browser::new(&sale, buyer).buy(buyer + 1, buyer.is_multiple_of(2)).await
        };
        let visits = stream::iter(buyers.clone()).map(visit).buffer_unordered(PURCHASE_CLIENTS);
        visits.try_collect::<Vec<_>>().await?;
        let mailed = arrivals(mail, buyers.len()).await.len();
        ensure!(mailed == buyers.len(), "only {mailed} e-mails have arrived");
        let cents = settle(&provider, &sale.event, u64::from(buyers.end) * 2 * PRICE).await?;
        ensure!(cents == 0, "the captured payments are off by {cents} cents");
        sleep(AFTERMATH).await;
        Ok(())
    };
    sleep(AFTERMATH).await;
    buy(0..WARM_UP).await?;

    is_counting.set(true);
    buy(WARM_UP..WARM_UP + count).await?;
    is_counting.set(false);

    let has_tickets = |message: &String| message.matches("application/pdf").count() == 2;
    ensure!(mail.messages().iter().all(has_tickets), "an e-mail lacks its two PDFs");
    Ok(())
}
