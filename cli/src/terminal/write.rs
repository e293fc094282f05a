//! Common to commands that write: the key that makes a retry safe, and the confirmation before
//! something is destroyed.

use std::io::{IsTerminal as _, Write as _};

use anyhow::bail;
use boxoffice_api::client::ClientError;
use boxoffice_cluster_config::shell::quote;
use clap::Args;

use boxoffice_node::new_id;

/// The idempotency key of a write.
#[derive(Args, Clone, Debug, Default)]
pub struct Attempt {
    /// A command that is repeated with the same key takes effect only once. Default: a new key.
    #[arg(long, value_name = "KEY")]
    idempotency_key: Option<String>,
}

impl Attempt {
    /// The given key, or a new random one.
    pub fn key(&self) -> String {
        self.idempotency_key.clone().unwrap_or_else(|| format!("cli-{:032x}", new_id::entropy()))
    }
}

/// Returns the result of a write. If the outcome is unknown, prints how to retry safely.
///
/// # Errors
/// The error of the write.
pub fn definite_result<T>(key: &str, written: Result<T, ClientError>) -> anyhow::Result<T> {
    if matches!(written, Err(ClientError::Unknown)) {
        eprintln!(
            "hint: to retry safely, repeat the command with --idempotency-key {}",
            quote(key)
        );
    }
    Ok(written?)
}

/// Options of commands that destroy something.
#[derive(Args, Clone, Copy, Debug)]
pub struct Consent {
    /// Do not ask for confirmation.
    #[arg(long)]
    yes: bool,
    /// Print what would be done, but do nothing.
    #[arg(long, conflicts_with = "yes")]
    dry_run: bool,
}

impl Consent {
    pub fn is_dry_run(self) -> bool {
        self.dry_run
    }

    /// Whether to do what `what` describes, such as "cancel evt_1". Asks for confirmation unless
    /// the options decide.
    ///
    /// # Errors
    /// When confirmation is needed, but standard input is not a terminal.
    pub fn confirm(self, what: &str) -> anyhow::Result<bool> {
        if self.dry_run {
            eprintln!("dry run: would {what}");
            return Ok(false);
        }
        if self.yes {
            return Ok(true);
        }
        if !std::io::stdin().is_terminal() {
            bail!("confirmation needed: use --yes to {what}");
        }
        eprint!("{what}? [y/N] ");
        std::io::stderr().flush()?;
        let mut response = String::new();
        std::io::stdin().read_line(&mut response)?;
        let agreed = matches!(response.trim(), "y" | "Y" | "yes");
        if !agreed {
            eprintln!("cancelled");
        }
        Ok(agreed)
    }
}
