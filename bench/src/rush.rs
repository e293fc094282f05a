//! `boxoffice-bench rush`: performs a whole on-sale against a running cluster, and checks the
//! result.
//!
//! ```text
//! join early -> the list is closed, the draw -> join late -> everyone looks once
//!            -> enter, choose, pay -> checks -> report
//! ```
//! - Everyone is another person, with a pass that is made from the cluster's secret, as a partner
//!   would make it. Joins and polls are a closed loop. Buyers are an open loop, with baskets and
//!   times like those of real people.
//! - With `--front-door`, they get their passes as real people do: see `front_door`.
//! - Some people are touts, who try to get more seats than the limit.
//! - Before the sale, some people join the queue of another event. This shows how long early
//!   joining must last.
//! - Of each person, only the number in the join list is kept. So ten million of them fit into 100
//!   MB.
//! - `check` has the rules. `evidence` reads what is compared with them, and `examination` applies
//!   them.

pub mod buying;
pub mod check;
pub mod crowd;
pub mod evidence;
pub mod examination;
pub mod faults;
pub mod front_door;
pub mod observer;
pub mod people;
pub mod plot;
pub mod preparation;
pub mod report;
pub mod screen;
pub mod tally;
pub mod timeline;
pub mod touts;

use std::ops::Range;
use std::path::PathBuf;
use std::process::ExitCode;
use std::rc::Rc;
use std::sync::Arc;
use std::time::{Duration, Instant};

use anyhow::{Context, ensure};
use boxoffice_api::client::Client;
use boxoffice_ledger::command::Role;
use clap::Args;
use tokio::task::{LocalSet, spawn_local};
use tokio::time::sleep;

use super::Output;
use super::booking::report::own_cpu_us;
use super::setup::{self, Cluster};
use crate::local;
use crate::mail_server::{Behaviour, MailServer};
use crate::nginx::Nginx;
use boxoffice_node::new_id;
use crowd::Crowd;
use examination::{SaleObservations, examine};
use faults::{Fault, FaultPhase, Machines, Plan, Program};
use front_door::FrontDoor;
use observer::{Nodes, Observer, total_terms};
use people::Draw;
use preparation::Sale;
use report::Outcome;
use screen::Screen;
use timeline::Timeline;

/// The timeout of the draw after everyone has joined early.
const DRAW_MAX: Duration = Duration::from_secs(900);
/// The interval at which the state of the queue is compared with the expected one.
const POLL_INTERVAL: Duration = Duration::from_millis(200);
/// Every seat is sold before so many people for each of them have entered.
const LINE_PER_SEAT: usize = 4;
/// The least number of people whose turn can come.
const LINE_MIN: usize = 1_000;

/// Arguments.
#[derive(Args, Debug)]
#[command(
    after_help = "Examples:\n  boxoffice-bench rush --local rush-data --report rush.html\n  \
                  boxoffice-bench rush --config n1.toml --people 10000000 --seats 94000 --report \
                  rush.html\n  \
                  boxoffice-bench rush --local rush-data --fault kill-leader@join:50% --fault \
                  kill-leader@sold:40%"
)]
pub struct RushArgs {
    /// A node's configuration, for the cluster's name, secret and addresses.
    #[arg(long, env = "BOXOFFICE_CONFIG", value_name = "FILE", required_unless_present = "local")]
    config: Option<PathBuf>,
    /// Start three nodes and a sandbox payment provider for this run, with their files in this new
    /// directory.
    #[arg(long, value_name = "DIR")]
    local: Option<PathBuf>,
    /// With --local: start this many shards, with three nodes each.
    #[arg(
        long,
        value_name = "N",
        default_value_t = 1,
        requires = "local",
        value_parser = clap::value_parser!(u16).range(1..=4)
    )]
    shards: u16,
    /// With --local: people load the waiting page through nginx, which must be installed, get a
    /// code by e-mail, and buy as guests.
    #[arg(long, requires = "local")]
    front_door: bool,
    /// With --front-door: add this many front nodes, and let nginx send everyone to them.
    #[arg(
        long,
        value_name = "N",
        default_value_t = 0,
        requires = "front_door",
        value_parser = clap::value_parser!(u16).range(0..=16)
    )]
    front_nodes: u16,
    /// Number of people who want seats.
    #[arg(
        long,
        default_value_t = 20_000,
        value_parser = clap::value_parser!(u32).range(1..=100_000_000)
    )]
    people: u32,
    /// The share of them who join after the draw.
    #[arg(long, default_value = "1%", value_name = "PERCENT", value_parser = faults::percent)]
    late: f64,
    /// Number of seats.
    #[arg(
        long,
        default_value_t = 900,
        value_parser = clap::value_parser!(u32).range(
            1..=i64::from(crate::seating_plan::SEATS_MAX),
        )
    )]
    seats: u32,
    /// How many times faster than in reality people choose and pay.
    #[arg(long, default_value_t = 60.0, value_parser = speed)]
    speed: f64,
    /// Kill the leader of the event's group or a front node, when this share of the people has
    /// joined, or of the seats is sold. Can be given several times. It is started again after 5 s.
    #[arg(long, value_name = "kill-leader|kill-front@join|sold:PERCENT")]
    fault: Vec<Fault>,
    /// A program that kills and starts nodes, for faults without --local. It is called with `kill`
    /// or `start`, and the number of the node.
    #[arg(long, value_name = "PROGRAM")]
    on_fault: Option<PathBuf>,
    /// Concurrent connections of people who join or wait. Default: 1,000 to 3,000, by the number of
    /// people.
    #[arg(long, value_parser = clap::value_parser!(u64).range(1..=50_000))]
    connections: Option<u64>,
    /// Write a report with plots to this file, as HTML.
    #[arg(long, value_name = "FILE")]
    report: Option<PathBuf>,
    /// How to print the result.
    #[arg(short, long, value_enum, default_value_t = Output::Table)]
    output: Output,
}

fn speed(text: &str) -> Result<f64, String> {
    let speed = text.parse::<f64>().ok().filter(|speed| (1.0..=1_000.0).contains(speed));
    speed.ok_or_else(|| format!("{text}: expected a number from 1 to 1000"))
}

/// Performs the on-sale and prints the result. Exit code 8 when a check found a violation, 9 when
/// something could not be checked.
///
/// # Errors
/// When the cluster cannot be reached or prepared, or a fault cannot be caused.
pub fn run(args: &RushArgs) -> anyhow::Result<ExitCode> {
    boxoffice_node::process::files::raise_limit();
    let kills_front = args.fault.iter().any(|fault| fault.is_front);
    ensure!(args.front_nodes > 0 || !kills_front, "kill-front needs --front-nodes");
    args.front_door.then(Nginx::check_installed).transpose()?;
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
    let behaviour = Behaviour { latency: front_door::MAIL_LATENCY, ..Behaviour::default() };
    let listen = || runtime.block_on(MailServer::listen("127.0.0.1:0", behaviour));
    let mail = args.front_door.then(listen).transpose()?;
    let start = |dir| {
        local::for_rush(dir, args.shards, args.front_nodes, |config| {
            mail.iter().for_each(|mail| front_door::configure(config, mail))
        })
    };
    let own = args.local.as_deref().map(start).transpose()?.map(Arc::new);
    let config = own.as_ref().map(|own| own.config(1)).or_else(|| args.config.clone());
    let config = config.context("name a node's configuration with --config, or use --local")?;
    let machines: Option<Arc<dyn Machines>> = match (&own, &args.on_fault) {
        (Some(own), _) => Some(own.clone()),
        (None, Some(program)) => Some(Arc::new(Program(program.clone()))),
        (None, None) => None,
    };
    ensure!(args.fault.is_empty() || machines.is_some(), "--fault needs --local or --on-fault");
    let urls = own.iter().flat_map(|own| (1..=own.size()).map(|node| own.url(node)));
    let cluster = Rc::new(Cluster::open(&config, &Vec::from_iter(urls))?);
    let mut door = None;
    if let Some((own, mail)) = own.as_ref().zip(mail) {
        let first = if args.front_nodes > 0 { cluster.config.members.len() } else { 0 };
        let nginx = Nginx::start(
            &own.dir.join("nginx"),
            &cluster.endpoints[first..],
            local::spare_ports(0)?,
        )?;
        let files = boxoffice_api::pages::waiting_page_files();
        door = Some(Rc::new(FrontDoor { nginx, mail, files }));
    }
    let outcome = LocalSet::new().block_on(&runtime, perform(args, &cluster, door, machines))?;
    if let Some(path) = &args.report {
        let command: Vec<String> = std::env::args().skip(1).collect();
        let page = outcome.html(&format!("boxoffice-bench {}", command.join(" ")));
        std::fs::write(path, page).with_context(|| format!("cannot write {}", path.display()))?;
    }
    match args.output {
        Output::Table => println!("{}", outcome.table()),
        Output::Json => println!("{}", outcome.json()),
    }
    Ok(outcome.exit_code())
}

async fn perform(
    args: &RushArgs,
    cluster: &Rc<Cluster>,
    door: Option<Rc<FrontDoor>>,
    machines: Option<Arc<dyn Machines>>,
) -> anyhow::Result<Outcome> {
    let cpu_before = own_cpu_us()?;
    let run = new_id::entropy() as u64;
    let timeline = Timeline::new(Screen::new(args.seats));
    let token = cluster.buyer(Role::Coordinator)?.token;
    let staff = setup::client(&cluster.endpoints[0], Some(token.clone()))?;
    let urls = cluster.endpoints.iter().map(|endpoint| format!("http://{endpoint}")).collect();
    let api = Client::new(urls, Some(token))?;
    let nodes = Nodes::new(cluster)?;
    spawn_local(Rc::clone(&nodes).run());

    let late = (f64::from(args.people) * args.late) as u32;
    let kills = args.fault.iter().filter(|fault| fault.during == FaultPhase::Join).count() as u32;
    let sale = Sale {
        people: args.people,
        early: args.people - late,
        seats: args.seats,
        speed: args.speed,
        kills,
        has_codes: door.is_some(),
    };
    let most = if sale.has_codes { 1_000 } else { 3_000 };
    let connections =
        args.connections.unwrap_or((args.people / 100).clamp(1_000, most).into()) as usize;
    timeline.mark("some people join another queue, to measure how fast that is");
    let rate = preparation::rehearse(cluster, door.clone(), &staff, &sale, connections).await?;
    let event = preparation::put_on_sale(&staff, &sale).await?;
    let before = nodes.settled().await;
    let promised = preparation::open_queue(&staff, event, &sale, rate).await?;

    let crowd = Rc::new(Crowd::new(cluster, door, event, sale.people, sale.speed, run));
    let observer = Observer::new(&api);
    spawn_local(Rc::clone(&observer).run(Rc::clone(&crowd)));
    spawn_local(Rc::clone(&timeline).run(Rc::clone(&crowd), Rc::clone(&nodes)));
    let faults = machines.map(|machines| {
        let faults = args.fault.clone();
        let nodes = Rc::clone(&nodes);
        let timeline = Rc::clone(&timeline);
        let group = cluster.config.groups.of_event_slot(event.slot().number()).0;
        spawn_local(
            Plan { faults, machines, nodes, timeline, group, early: sale.early, seats: sale.seats }
                .run(Rc::clone(&crowd)),
        )
    });

    timeline.mark("people join");
    crowd::join(&crowd, 0..sale.early, connections, None).await?;
    let after = nodes.settled().await;
    timeline.mark("everyone who comes early has joined");
    let draw = wait_for_draw(&crowd, &api, sale.early..sale.people, connections).await?;
    timeline.mark("the draw has taken place, and the others have joined");
    let line = crowd.people.first_in_line(&draw, sale.seats as usize * LINE_PER_SEAT + LINE_MIN);
    timeline.mark("people look for their turn, enter and buy");
    tokio::try_join!(buying::sell(&crowd, line), crowd::poll(&crowd, connections))?;
    timeline.mark("the sale is over");
    let skipped = match faults {
        Some(faults) => faults.await??,
        None => 0,
    };
    nodes.wait_until_ready().await?;

    let joining =
        before.iter().zip(&after).map(|(before, after)| after.used.since(before.used)).collect();
    let course = SaleObservations { draw, promised, joining, seen: observer.seen.take() };
    let mut checks = examine(&crowd, &sale, &api, &nodes, &course).await?;
    checks.extend(faults::skipped(skipped));
    timeline.mark("everything is checked");
    let own_cpu_us = own_cpu_us()?.saturating_sub(cpu_before);
    let elections = total_terms(&nodes.states()).saturating_sub(total_terms(&before));
    Ok(Outcome::new(
        &crowd,
        &sale,
        &course.joining,
        timeline.course(),
        own_cpu_us,
        elections,
        checks,
    ))
}

/// Waits for the draw, and lets the others join as soon as the list of those who came early is
/// closed.
async fn wait_for_draw(
    crowd: &Rc<Crowd>,
    api: &Client,
    late: Range<u32>,
    connections: usize,
) -> anyhow::Result<Draw> {
    let since = Instant::now();
    while matches!(crowd.situation.borrow().queue.as_str(), "" | "joining") {
        ensure!(since.elapsed() < DRAW_MAX, "the join list was not closed");
        sleep(POLL_INTERVAL).await;
    }
    crowd::join(crowd, late, connections, None).await?;
    let path = format!("/event/{}/queue/draw", crowd.event);
    loop {
        // While a group has no leader, there may be no response.
        if let Ok(response) = api.get(&path).await
            && let Some(draw) = Draw::read(&response)?
        {
            return Ok(draw);
        }
        ensure!(since.elapsed() < DRAW_MAX, "the draw did not take place");
        sleep(POLL_INTERVAL).await;
    }
}
