//! The command line interface, with one file per command, sorted by area. stdout is for data,
//! stderr for everything else.

mod accounts;
mod archive;
mod backup;
pub mod booking;
pub mod catalog;
mod cluster;
mod completions;
mod config;
mod connection;
mod context;
mod convert;
mod dev;
mod doctor;
mod export;
pub mod launcher;
mod mail;
mod orders;
mod queue;
mod serve;
mod terminal;
mod tickets;
mod traces;

#[cfg(test)]
#[path = "../../tests/deadline.rs"]
mod _deadline;

use std::process::ExitCode;
use std::sync::LazyLock;

use boxoffice_ledger::feature_level::FeatureLevel;
use clap::{Parser, Subcommand};

pub use dev::demo::seed as seed_demo;
pub use terminal::exit;

const ABOUT: &str = "A ticketing cluster in one binary: seats are never sold twice.";

/// build.rs finds the commit.
pub const VERSION: &str = concat!(env!("CARGO_PKG_VERSION"), " (", env!("BOXOFFICE_COMMIT"), ")");

/// Also names the oldest data and the oldest peer that this build accepts.
static LONG_VERSION: LazyLock<String> = LazyLock::new(|| {
    let named = |level: FeatureLevel| {
        format!("{} (feature level {})", level.version().unwrap_or_default(), level.0)
    };
    let data = named(FeatureLevel::FIRST);
    let peer = named(FeatureLevel::OLDEST_SERVED);
    format!("{VERSION}\noldest data: {data}, with --raise-feature-level\noldest peer: {peer}")
});

#[derive(Parser)]
#[command(
    name = "boxoffice",
    bin_name = "boxoffice",
    version = VERSION,
    long_version = LONG_VERSION.as_str(),
    about = ABOUT,
    after_help = format!("Benchmarks and `rush` are in boxoffice-bench.\n\n{}", exit::EXIT_CODES)
)]
struct Cli {
    #[command(subcommand)]
    command: Command,
}

#[derive(Subcommand)]
enum Command {
    /// Start a three-node cluster on this machine, with demo events on sale.
    Dev(dev::DevArgs),
    /// Run one node of a cluster.
    Serve(serve::ServeArgs),
    /// Run a payment provider for tests and development. No money moves.
    SandboxProvider(dev::sandbox::SandboxArgs),
    /// Print an access token signed with the cluster secret.
    Token(accounts::token::TokenArgs),
    /// Print a new cluster secret.
    #[command(after_help = "Example:\n  boxoffice secret > /etc/boxoffice/secret")]
    Secret,
    /// Check the ledgers for broken invariants, or compare payments with the provider.
    #[command(subcommand)]
    Check(cluster::check::CheckCommand),
    /// Check and show configuration files.
    #[command(subcommand)]
    Config(config::ConfigCommand),
    /// Read the log of a group.
    #[command(subcommand)]
    Log(cluster::log::LogCommand),
    /// Check this machine and a cluster for problems, and say how to fix them.
    Doctor(doctor::DoctorArgs),
    /// Show live statistics of a cluster: nodes, leaders, rates, queues.
    Top(cluster::top::TopArgs),
    /// Rebuild the state of a group at a point in time.
    Replay(cluster::replay::ReplayArgs),
    /// Create a cluster, show its status, add and remove nodes.
    #[command(subcommand)]
    Cluster(cluster::ClusterCommand),
    /// Print the OpenAPI document of this build.
    #[command(after_help = "Example:\n  boxoffice openapi > openapi.json")]
    Openapi,
    /// Create, list, verify and restore backups.
    #[command(subcommand)]
    Backup(backup::BackupCommand),
    /// Convert the data of version 0.2.0-dev.
    #[command(subcommand)]
    Convert(convert::ConvertCommand),
    /// Inspect and repair the archive of past events.
    #[command(subcommand)]
    Archive(archive::ArchiveCommand),
    /// Count and repeat the e-mails that were given up.
    #[command(subcommand)]
    Email(mail::EmailCommand),
    /// Manage events.
    #[command(subcommand)]
    Event(catalog::event::EventCommand),
    /// Manage venues.
    #[command(subcommand)]
    Venue(catalog::venue::VenueCommand),
    /// Manage accounts.
    #[command(subcommand)]
    User(accounts::user::UserCommand),
    /// Hold seats and pay for them.
    #[command(subcommand)]
    Hold(booking::hold::HoldCommand),
    /// Import the orders of another ticket system.
    #[command(subcommand)]
    Order(orders::OrderCommand),
    /// Manage tickets.
    #[command(subcommand)]
    Ticket(tickets::TicketCommand),
    /// Show and verify dynamic prices.
    #[command(subcommand)]
    Price(booking::price::PriceCommand),
    /// Create, control and verify queues for large on-sales.
    #[command(subcommand)]
    Queue(queue::QueueCommand),
    /// Import a seating plan, or the export of a house.
    #[command(subcommand)]
    Import(catalog::import::ImportCommand),
    /// Write the whole house to a folder: events, orders, tickets and customers.
    Export(export::ExportArgs),
    /// Manage named connections to clusters.
    #[command(subcommand)]
    Context(context::ContextCommand),
    /// Print shell completions.
    Completions(completions::CompletionsArgs),
    /// Print a manual page.
    Man(completions::ManArgs),
    /// Explain the exit codes.
    #[command(after_help = exit::EXIT_CODES)]
    ExitCodes,
    /// Print the version and commit of this build, and the oldest data and peer that it accepts.
    #[command(after_help = "Example:\n  boxoffice version")]
    Version,
}

/// Runs the command that the arguments name, and returns its exit code.
pub fn main() -> ExitCode {
    boxoffice_node::process::permissions::create_privately();
    exit::on_failed_output();
    let cli = Cli::parse();
    let is_server =
        matches!(cli.command, Command::Dev(_) | Command::Serve(_) | Command::SandboxProvider(_));
    if matches!(cli.command, Command::Secret | Command::Token(_)) {
        boxoffice_node::process::permissions::print_privately();
    }

    let result = match cli.command {
        Command::Dev(args) => dev::run(args),
        Command::Serve(args) => serve::run(&args),
        Command::SandboxProvider(args) => dev::sandbox::run(args),
        Command::Token(args) => accounts::token::run(&args),
        Command::Secret => boxoffice_node::process::secret::fresh()
            .map(|secret| print!("{secret}"))
            .map(|()| ExitCode::SUCCESS),
        Command::Check(command) => cluster::check::run(command),
        Command::Config(command) => config::run(command),
        Command::Log(command) => cluster::log::run(command),
        Command::Doctor(args) => doctor::run(&args),
        Command::Top(args) => cluster::top::run(&args),
        Command::Replay(args) => cluster::replay::run(&args),
        Command::Cluster(command) => cluster::run(command),
        Command::Openapi => openapi(),
        Command::Backup(command) => backup::run(command),
        Command::Convert(command) => convert::run(command),
        Command::Archive(command) => archive::run(command),
        Command::Email(command) => mail::run(command),
        Command::Event(command) => catalog::event::run(command),
        Command::Venue(command) => catalog::venue::run(command),
        Command::User(command) => accounts::user::run(command),
        Command::Hold(command) => booking::hold::run(command),
        Command::Order(command) => orders::run(command),
        Command::Ticket(command) => tickets::run(command),
        Command::Price(command) => booking::price::run(command),
        Command::Queue(command) => queue::run(command),
        Command::Import(command) => catalog::import::run(command),
        Command::Export(args) => export::run(&args),
        Command::Context(command) => context::run(command),
        Command::Completions(args) => completions::completions(&args),
        Command::Man(args) => completions::man(&args),
        Command::ExitCodes => print_line(exit::EXIT_CODES),
        Command::Version => print_line(&format!("boxoffice {}", *LONG_VERSION)),
    };
    exit::report(result, is_server)
}

fn print_line(text: &str) -> anyhow::Result<ExitCode> {
    println!("{text}");
    Ok(ExitCode::SUCCESS)
}

fn openapi() -> anyhow::Result<ExitCode> {
    println!("{}", serde_json::to_string_pretty(&boxoffice_api::openapi::document())?);
    Ok(ExitCode::SUCCESS)
}

/// A runtime with this number of worker threads. One is enough for commands that talk to a cluster.
fn runtime(threads: usize) -> anyhow::Result<tokio::runtime::Runtime> {
    Ok(tokio::runtime::Builder::new_multi_thread().worker_threads(threads).enable_all().build()?)
}
