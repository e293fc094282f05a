//! `boxoffice sandbox-provider`: a payment provider for tests and development, with the API of
//! Stripe. No money moves.

use std::path::PathBuf;
use std::process::ExitCode;

use clap::Args;

use boxoffice_node::process::secret;
use boxoffice_sandbox::{self, Options, methods::METHODS};

/// Arguments.
#[derive(Args)]
#[command(after_help = after_help())]
pub struct SandboxArgs {
    /// Its data directory, kept between starts.
    #[arg(long, value_name = "DIR")]
    data_dir: PathBuf,
    /// The address to listen on.
    #[arg(long, value_name = "HOST:PORT", default_value = "127.0.0.1:7490")]
    listen: String,
    /// Its URL for clients and buyers, if it differs from the address.
    #[arg(long, value_name = "URL")]
    public_url: Option<String>,
    /// A URL that receives its events. Can be given several times: each attempt goes to the next
    /// one.
    #[arg(long, value_name = "URL")]
    webhook: Vec<String>,
    /// A file with the secret that its events are signed with.
    #[arg(long, value_name = "FILE")]
    webhook_secret_file: PathBuf,
    /// A file with the key that callers authenticate with.
    #[arg(long, value_name = "FILE")]
    key_file: PathBuf,
    /// Stop when standard input is closed, so that the provider does not outlive its parent
    /// process.
    #[arg(long, hide = true)]
    until_stdin_closes: bool,
}

fn after_help() -> String {
    let methods: String =
        METHODS.iter().map(|method| format!("  {:<42}{}\n", method.token, method.note)).collect();
    format!(
        "Payment methods:\n{methods}\n\
         Example:\n  boxoffice sandbox-provider --data-dir provider --webhook \
         http://127.0.0.1:7480/payment/webhook \\\n    \
         --webhook-secret-file provider/webhook-secret --key-file provider/key"
    )
}

/// Runs the provider until it is stopped.
///
/// # Errors
/// When its files cannot be read or written, or its address cannot be bound.
pub fn run(args: SandboxArgs) -> anyhow::Result<ExitCode> {
    boxoffice_node::process::telemetry::start(None);
    let options = Options {
        data: Some(args.data_dir),
        listen: args.listen,
        public_url: args.public_url,
        webhooks: args.webhook,
        webhook_secret: secret::read_text(&args.webhook_secret_file)?,
        key: secret::read_text(&args.key_file)?,
    };
    let until_stdin_closes = args.until_stdin_closes;
    let runtime = crate::runtime(2)?;
    crate::serve::ignore_hangups(&runtime)?;
    runtime.block_on(async {
        boxoffice_sandbox::run(options, crate::serve::stop(until_stdin_closes)).await
    })?;
    Ok(ExitCode::SUCCESS)
}
