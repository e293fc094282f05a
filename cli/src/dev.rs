//! `boxoffice dev`: a whole cluster on this machine. Three real node processes for each shard, with
//! their own ports and data directories, a sandbox provider for payments, and the events of the
//! demo.

mod cluster;
mod data_dir;
pub mod demo;
mod proxy;
pub mod sandbox;
mod tour;

use std::io::{IsTerminal, Write};
use std::path::PathBuf;
use std::pin::pin;
use std::process::ExitCode;
use std::sync::Arc;
use std::time::{Duration, Instant};

use boxoffice_api::auth::TTL_MAX;
use boxoffice_cluster_config::file::Config;
use boxoffice_cluster_config::shell::quote;
use boxoffice_ledger::command::Role;
use boxoffice_node::process::stderr;
use clap::Args;
use serde_json::{Value, json};

use super::accounts::token;
use crate::launcher::LocalCluster;
use boxoffice_sandbox::methods::METHODS;
use data_dir::DataDir;
use demo::{Crowd, DemoEvent};
use tour::Tour;

/// How long after its start `dev` waits for the demo's first sales. On a slow machine, they go on
/// while the shop is open.
const FIRST_SALES_WAIT: Duration = Duration::from_secs(12);

/// Arguments.
#[derive(Args)]
#[command(
    after_help = "Examples:\n  boxoffice dev\n  boxoffice dev --fresh --data-dir demo-data | head \
                  -1    (one JSON line when ready)"
)]
pub struct DevArgs {
    /// The cluster's data directory. Kept between starts.
    #[arg(long, default_value = "boxoffice-data", value_name = "DIR")]
    data_dir: PathBuf,
    /// Delete the data of earlier runs first.
    #[arg(long)]
    fresh: bool,
    /// Divide the events and accounts among this many shards, with three nodes each.
    #[arg(
        long,
        value_name = "N",
        default_value_t = 1,
        value_parser = clap::value_parser!(u16).range(1..=4)
    )]
    shards: u16,
    /// The port of the shop. The next ones are for each node's HTTP, each node's peers, and the
    /// sandbox provider. If one is taken, the next free block is used. 0 = any free ports.
    #[arg(long, default_value_t = 7480)]
    port: u16,
    /// Do not create the demo events.
    #[arg(long)]
    empty: bool,
    /// Do not encrypt the traffic between nodes, to measure what TLS costs.
    #[arg(long)]
    insecure_peers: bool,
    /// Also print all nodes, events and test payment methods.
    #[arg(long)]
    verbose: bool,
}

/// Starts the cluster, and runs until it is stopped.
///
/// # Errors
/// When the data directory is in use, or a node does not start.
pub fn run(args: DevArgs) -> anyhow::Result<ExitCode> {
    let begun = Instant::now();
    let data = DataDir::lock(&args.data_dir)?;
    if args.fresh {
        data.clear()?;
    }

    let (cluster, listener) = cluster::start(&args, &data)?;
    let cluster = Arc::new(cluster);
    let web = &format!("http://{}", listener.local_addr()?);
    let outcome = super::runtime(1)?.block_on(async {
        let urls: Vec<String> = (1..=cluster.size()).map(|node| cluster.url(node)).collect();
        let config = cluster.settings(1);
        let coordinator = token::sign(config, Role::Coordinator, None, TTL_MAX)?;
        let operator = token::sign(config, Role::Operator, None, TTL_MAX)?;
        let crowd = Arc::new(Crowd::new(web)?);
        let events = if args.empty {
            Vec::new()
        } else {
            demo::seed(&cluster.dir, &urls, &coordinator).await?
        };
        let first = events.first().map(|event| event.id.clone());
        proxy::spawn(listener, &cluster, Tour::routes(cluster.clone(), crowd.clone(), first)?)?;
        let claim = claim_link(config, &urls).await?;
        let mut first_sales = pin!(crowd.buy_shares(&events));
        let is_selling =
            tokio::time::timeout_at((begun + FIRST_SALES_WAIT).into(), &mut first_sales)
                .await
                .is_err();
        let coordinator = &coordinator;
        let operator = &operator;
        let claim = claim.as_deref();
        let stop = crate::serve::stop_signal()?;
        Ready {
            web,
            urls: &urls,
            cluster: &cluster,
            events: &events,
            coordinator,
            operator,
            claim,
        }
        .print(begun.elapsed(), args.verbose);
        let live = async {
            if is_selling {
                first_sales.await;
                stderr::print("the demo's first tickets are sold");
            }
            if let Some(event) = events.first() {
                crowd.keep_buying(event).await;
            }
            std::future::pending().await
        };
        tokio::select! {
            outcome = cluster::watch(&cluster) => outcome,
            () = stop => Ok(()),
            () = live => Ok(()),
        }
    });
    outcome.map(|()| ExitCode::SUCCESS)
}

/// The data that is printed when the cluster is ready.
struct Ready<'a> {
    /// The address that outlives any node.
    web: &'a str,
    urls: &'a [String],
    cluster: &'a LocalCluster,
    events: &'a [DemoEvent],
    coordinator: &'a str,
    operator: &'a str,
    /// The link to become the first admin, while there is none.
    claim: Option<&'a str>,
}

/// The link to become the first admin, if there is none yet.
async fn claim_link(config: &Config, urls: &[String]) -> anyhow::Result<Option<String>> {
    let claim =
        boxoffice_api::client::Client::new(urls.to_vec(), None)?.get("/admin/claim").await?;
    (claim["claimed"] == false).then(|| super::accounts::user::admin_link(config)).transpose()
}

impl Ready<'_> {
    fn print(&self, took: Duration, verbose: bool) {
        let text = if std::io::stdout().is_terminal() {
            self.for_people(took, verbose)
        } else {
            self.json()
        };
        // The cluster runs even if standard output is full or closed.
        std::thread::spawn(move || writeln!(std::io::stdout(), "{text}"));
    }

    fn json(&self) -> String {
        let provider = &self.cluster.provider;
        let node = |(node, url): (u64, &String)| {
            let dir = self.cluster.data_dir(node).display().to_string();
            json!({"id": node, "url": url, "pid": self.cluster.pid(node), "data_dir": dir})
        };
        let event =
            |event: &DemoEvent| json!({"id": event.id, "name": event.name, "seats": event.seats});
        json!({
            "ready": true,
            "web": format!("{}/", self.web),
            "tour": format!("{}/tour", self.web),
            "nodes": (1..).zip(self.urls).map(node).collect::<Value>(),
            "provider": {
                "url": provider.url(),
                "pid": provider.process.pid(),
                "key_file": provider.key_file().to_string_lossy(),
            },
            "events": self.events.iter().map(event).collect::<Value>(),
            "tokens": {"coordinator": self.coordinator, "operator": self.operator},
            "claim": self.claim,
        })
        .to_string()
    }

    fn for_people(&self, took: Duration, verbose: bool) -> String {
        let web = self.web;
        let nodes = match self.cluster.settings(1).members[0].shard.count() {
            1 => "three nodes".to_owned(),
            shards => format!("{shards} shards of three nodes"),
        };
        let mut lines = vec![format!(
            "boxoffice {}: {nodes} and a sandbox for payments. No money moves.\n",
            env!("CARGO_PKG_VERSION")
        )];
        lines.push(format!("  Tour   {web}/tour   Start here: run a rush, and kill nodes."));
        lines.push(format!("  Shop   {web}/"));
        lines.extend(self.claim.map(|link| format!("  Admin  {link}")));
        lines.push(format!("  Mail   {web}/tour#inbox"));
        lines.push(format!("  API    {web}/docs"));
        lines.push(format!("  Try    curl -s {web}/event/search/final\n"));
        if verbose {
            lines.extend(self.details());
        } else {
            lines.push(
                "--verbose lists nodes, events and test payment methods. --fresh deletes the data \
                 and starts over."
                    .into(),
            );
        }
        lines.push(format!("ready in {:.1} s. Ctrl-C stops everything.", took.as_secs_f64()));
        lines.join("\n")
    }

    fn details(&self) -> Vec<String> {
        let data = quote(self.cluster.dir.display());
        let provider = self.cluster.provider.url();
        let mut lines: Vec<String> =
            self.urls.iter().map(|url| format!("  Node   {url}")).collect();
        lines.push(format!("  Logs   {data}/n1.log to n{}.log, provider.log", self.urls.len()));
        lines.extend(
            self.events.iter().map(|event| {
                format!("  Event  {}  {}, {} seats", event.id, event.name, event.seats)
            }),
        );
        lines.push(format!("\n  The sandbox provider is at {provider}. Payment methods:"));
        let methods = METHODS.iter().filter(|method| method.token.starts_with("pm_test_"));
        lines.extend(methods.map(|method| format!("        {:<29} {}", method.token, method.note)));
        lines.push(format!(
            "  Its ledger:  curl -s -H \"Authorization: Bearer $(cat {data}/provider/key)\" \
             {provider}/sandbox/ledger"
        ));
        lines
            .push("  To create events, send `Authorization: Bearer TOKEN`. To get a token:".into());
        lines.push(format!("        boxoffice token --config {data}/n1.toml --role coordinator\n"));
        lines
    }
}
