//! `boxoffice token`: an access token for any role, signed locally with the cluster secret.

use std::path::PathBuf;
use std::process::ExitCode;
use std::time::Duration;

use boxoffice_api::auth::{TTL_MAX, Tokens};
use boxoffice_api::backend::Caller;
use boxoffice_cluster_config::file::Config;
use boxoffice_ledger::command::Role;
use boxoffice_ledger::ids::UserId;
use clap::{Args, ValueEnum};

use boxoffice_node::new_id;

/// Arguments.
#[derive(Args)]
#[command(
    after_help = "Example:\n  boxoffice token --config node.toml --role coordinator --hours 12"
)]
pub struct TokenArgs {
    /// A configuration file of the cluster.
    #[arg(long, env = "BOXOFFICE_CONFIG", value_name = "FILE")]
    config: PathBuf,
    /// The role of the token.
    #[arg(long, value_enum)]
    role: RoleArg,
    /// The account to act as. Default: a fixed account for the role.
    #[arg(long)]
    user: Option<UserId>,
    /// How long it is valid, in hours: at most 720, which is 30 days. A rotation of the signing key
    /// ends it earlier.
    #[arg(
        long,
        default_value_t = 1,
        value_parser = clap::value_parser!(u64).range(1..=TTL_MAX.as_secs() / 3600)
    )]
    hours: u64,
}

#[derive(Clone, Copy, ValueEnum)]
enum RoleArg {
    Customer,
    Gate,
    Seller,
    Coordinator,
    Operator,
    Admin,
}

/// Prints a token.
///
/// # Errors
/// When the configuration or the secret cannot be read.
pub fn run(args: &TokenArgs) -> anyhow::Result<ExitCode> {
    let config = crate::serve::read_config_anywhere(&args.config)?;
    let role = match args.role {
        RoleArg::Customer => Role::Customer,
        RoleArg::Gate => Role::Gate,
        RoleArg::Seller => Role::Seller,
        RoleArg::Coordinator => Role::Coordinator,
        RoleArg::Operator => Role::Operator,
        RoleArg::Admin => Role::Admin,
    };
    println!("{}", sign(&config, role, args.user, Duration::from_secs(args.hours * 3600))?);
    Ok(ExitCode::SUCCESS)
}

/// Signs an access token.
///
/// # Errors
/// When the secret cannot be read.
pub fn sign(
    config: &Config,
    role: Role,
    user: Option<UserId>,
    ttl: Duration,
) -> anyhow::Result<String> {
    let secret = boxoffice_node::process::secret::read(&config.secret_file)?;
    let user = user.unwrap_or_else(|| default_account(role));
    Ok(Tokens::new(&config.cluster.0, &secret)?.issue(
        Caller { user, role },
        ttl,
        new_id::now_ms() * 1000,
    )?)
}

/// The default account of a role. It is the same each time, so that it keeps access to what it has
/// created.
fn default_account(role: Role) -> UserId {
    let name = format!("{role:?}@cluster");
    let hash = blake3::hash(name.as_bytes());
    let mut bytes = [0; 16];
    bytes.copy_from_slice(&hash.as_bytes()[..16]);
    UserId::new(0, new_id::slot_of_email(&name), u128::from_le_bytes(bytes))
}
