//! The sandbox provider: a payment provider for tests and development that moves no money. It
//! implements the part of Stripe's public API that boxoffice needs, keeps its state through
//! crashes, and injects faults on demand.
//!
//! ```text
//!  server  HTTP            page     the buyer's page      control  faults, ledger
//!     |                      |                               |
//!  provider  one request: faults, idempotency, change, wait until durable <-- webhooks  sends what
//!     |            |                                                                    is due
//!  call, intents, refunds, disputes, lists  what a request changes: a draft of records
//!     |            |
//!  books (memory)  journal (disk)
//! ```
//! **Invariant:** no client learns of a change before it is durable.
//!
//! **Invariant:** its rules come from Stripe's documentation and never from our Stripe client, so
//! that a mistake in the client fails a test.

pub mod amounts;
mod api_error;
mod balance;
mod call;
mod control;
mod disputes;
mod draft;
mod faults;
mod form;
mod intents;
mod journal;
mod limits;
mod lists;
pub mod methods;
mod objects;
mod page;
mod provider;
mod record;
mod refunds;
mod server;
mod state;
mod table;
mod tokens;
mod webhooks;

#[cfg(test)]
mod tests;

#[cfg(test)]
#[path = "../../tests/deadline.rs"]
mod _deadline;

use std::future::Future;
use std::path::PathBuf;
use std::sync::Arc;

use anyhow::Context;
use tokio::net::TcpListener;

use journal::Journal;
pub use objects::API_VERSION;
use provider::Provider;
use record::Record;
use state::ProviderState;
use webhooks::WebhookSender;

/// The key with which browsers create confirmation tokens.
pub const PUBLISHABLE_KEY: &str = "pk_test_sandbox";

/// The options of a sandbox provider.
pub struct Options {
    /// The folder of its journal. `None` keeps its state only in memory.
    pub data: Option<PathBuf>,
    /// The address to listen on, `host:port`.
    pub listen: String,
    /// The URL for clients and buyers. Default: the address it listens on.
    pub public_url: Option<String>,
    /// The URLs that receive events: the same route on one or several nodes.
    pub webhooks: Vec<String>,
    /// The secret that signs events.
    pub webhook_secret: String,
    /// The key that callers authenticate with.
    pub key: String,
}

/// Runs a sandbox provider until `stop` completes.
///
/// # Errors
/// When its journal cannot be read or written, or its address cannot be bound.
pub async fn run(options: Options, stop: impl Future<Output = ()>) -> anyhow::Result<()> {
    let (books, journal) = match &options.data {
        Some(data) => open(data)?,
        None => (ProviderState::default(), Journal::discarding()),
    };
    let listener = TcpListener::bind(&options.listen)
        .await
        .with_context(|| format!("cannot listen on {}", options.listen))?;
    let address = listener.local_addr().context("cannot read the address of the listener")?;
    let site = options.public_url.unwrap_or_else(|| format!("http://{address}"));
    let provider =
        Arc::new(Provider::new(books, journal, options.key, site.trim_end_matches('/').to_owned()));
    let http = webhooks::client(&options.webhooks).context("cannot create an HTTP client")?;
    let sender = WebhookSender { urls: options.webhooks, secret: options.webhook_secret, http };
    tokio::spawn(sender.run(Arc::clone(&provider)));
    let data = options.data.as_deref().and_then(std::path::Path::to_str);
    tracing::info!(%address, data, "the sandbox provider is serving");
    server::serve(listener, provider, stop).await;
    Ok(())
}

/// Reads the state from the folder's journal, and replaces the journal by a compact one.
fn open(data: &std::path::Path) -> anyhow::Result<(ProviderState, Journal)> {
    std::fs::create_dir_all(data).with_context(|| format!("cannot create {}", data.display()))?;
    let mut books = ProviderState::default();
    for text in journal::read(data)? {
        let records: Vec<Record> =
            serde_json::from_str(&text).context("cannot read a line of the journal")?;
        records.into_iter().for_each(|record| books.apply(record));
    }
    books.apply(Record::Expire(now_ms()));
    let texts = books.records().map(|record| serde_json::to_string(&[record]).unwrap_or_default());
    let journal = Journal::create(data, texts)?;
    Ok((books, journal))
}

/// Milliseconds since the Unix epoch, by this machine's clock.
fn now_ms() -> u64 {
    u64::try_from(jiff::Timestamp::now().as_millisecond()).unwrap_or(0)
}

fn entropy() -> u128 {
    let mut bytes = [0; 16];
    getrandom::fill(&mut bytes).expect("the operating system has a random source");
    u128::from_le_bytes(bytes)
}
