//! `boxoffice user`: manages accounts. Passwords come from files or standard input, never from the
//! command line.

use std::path::PathBuf;
use std::process::ExitCode;

use boxoffice_cluster_config::file::Config;
use boxoffice_cluster_config::shell::quote;
use clap::{Args, Subcommand};
use serde_json::json;

use crate::connection::Connection;
use crate::terminal::list::{percent, print_object};
use crate::terminal::output::{Output, cell};
use crate::terminal::write::{Attempt, definite_result};

/// Works with accounts.
#[derive(Subcommand)]
pub enum UserCommand {
    /// Create an account.
    #[command(after_help = "Example:\n  boxoffice user create --email ada@example.org --name Ada \
                            --password-file - < password")]
    Create(CreateArgs),
    /// Log in, and print an access token.
    #[command(after_help = "Example:\n  export BOXOFFICE_TOKEN=$(boxoffice user login --email \
                            ada@example.org --password-file password)")]
    Login(LoginArgs),
    /// Show the token's account.
    #[command(after_help = "Example:\n  boxoffice user get -o json")]
    Get(GetArgs),
    /// Change the role of an account. Needs an admin's token.
    #[command(after_help = "Example:\n  boxoffice user role usr_01k8... coordinator")]
    Role(RoleArgs),
    /// Suspend an account: end its sessions and API keys, and refuse its log-ins. Needs an admin's
    /// token.
    #[command(after_help = "Example:\n  boxoffice user suspend ada@example.org")]
    Suspend(AccountArgs),
    /// Let a suspended account log in again. Needs an admin's token.
    #[command(after_help = "Example:\n  boxoffice user unsuspend ada@example.org")]
    Unsuspend(AccountArgs),
    /// Remove the second factor of an account whose device is lost. Needs an admin's token.
    #[command(after_help = "Example:\n  boxoffice user remove-totp ada@example.org")]
    RemoveTotp(AccountArgs),
    /// Print the link that creates the first admin. It works only until the cluster has had one.
    #[command(
        after_help = "Example:\n  boxoffice user admin-link --config /etc/boxoffice/node.toml"
    )]
    AdminLink(AdminLinkArgs),
}

#[derive(Args)]
struct Common {
    #[command(flatten)]
    connection: Connection,
    /// How to print the result.
    #[arg(short, long, value_enum, default_value_t = Output::Table)]
    output: Output,
}

/// The credentials of an account.
#[derive(Args)]
struct Person {
    /// The e-mail address.
    #[arg(long)]
    email: String,
    /// A file with the password on a single line; `-` = standard input.
    #[arg(long, value_name = "FILE")]
    password_file: String,
}

/// Arguments of `user create`.
#[derive(Args)]
pub struct CreateArgs {
    #[command(flatten)]
    common: Common,
    #[command(flatten)]
    attempt: Attempt,
    #[command(flatten)]
    person: Person,
    /// The user's name.
    #[arg(long)]
    name: String,
}

/// Arguments of `user login`.
#[derive(Args)]
pub struct LoginArgs {
    #[command(flatten)]
    connection: Connection,
    #[command(flatten)]
    person: Person,
    /// The present code of the second factor, if the account has one.
    #[arg(long)]
    code: Option<String>,
}

/// Arguments of `user get`.
#[derive(Args)]
pub struct GetArgs {
    #[command(flatten)]
    common: Common,
}

/// Arguments of `user role`.
#[derive(Args)]
pub struct RoleArgs {
    #[command(flatten)]
    common: Common,
    #[command(flatten)]
    attempt: Attempt,
    /// The account's id.
    user: String,
    /// The new role.
    #[arg(value_parser = ["customer", "gate", "seller", "coordinator", "operator", "admin"])]
    role: String,
}

/// Arguments of the commands with which an admin changes an account.
#[derive(Args)]
pub struct AccountArgs {
    #[command(flatten)]
    common: Common,
    #[command(flatten)]
    attempt: Attempt,
    /// The account's id or e-mail address.
    user: String,
}

impl AccountArgs {
    async fn path(&self, action: &str) -> anyhow::Result<String> {
        if !self.user.contains('@') {
            return Ok(format!("/user/{}/{action}", percent(&self.user)));
        }
        let found = self
            .common
            .connection
            .client()?
            .get(&format!("/staff?email={}", percent(&self.user)))
            .await?;
        let id = found["data"][0]["id"]
            .as_str()
            .ok_or_else(|| anyhow::anyhow!("no account has the address {}", self.user))?;
        Ok(format!("/user/{id}/{action}"))
    }

    async fn post(&self, action: &str) -> anyhow::Result<()> {
        let key = self.attempt.key();
        let path = self.path(action).await?;
        print_object(
            self.common.output,
            &definite_result(
                &key,
                self.common.connection.client()?.post(&path, &json!({}), &key).await,
            )?,
        );
        Ok(())
    }
}

/// Arguments of `user admin-link`.
#[derive(Args)]
pub struct AdminLinkArgs {
    /// A configuration file of the cluster.
    #[arg(long, env = "BOXOFFICE_CONFIG", value_name = "FILE")]
    config: PathBuf,
}

/// Runs a command.
pub fn run(command: UserCommand) -> anyhow::Result<ExitCode> {
    crate::runtime(1)?.block_on(async {
        match command {
            UserCommand::Create(args) => {
                let password = crate::terminal::input::secret(&args.person.password_file)?;
                let body =
                    json!({"email": args.person.email, "name": args.name, "password": password});
                let key = args.attempt.key();
                let made = definite_result(
                    &key,
                    args.common.connection.client_without_token()?.post("/user", &body, &key).await,
                )?;
                print_object(args.common.output, &made);
                eprintln!(
                    "next: boxoffice user login --email {} --password-file FILE",
                    quote(&args.person.email)
                );
            }
            UserCommand::Login(args) => {
                let password = crate::terminal::input::secret(&args.person.password_file)?;
                let session = args
                    .connection
                    .client_without_token()?
                    .log_in(&args.person.email, &password, args.code.as_deref())
                    .await?;
                println!("{}", session.access_token);
                eprintln!(
                    "valid for {} s, logged in as {} ({})",
                    session.expires_in, session.user.id, session.user.role
                );
            }
            UserCommand::Get(args) => print_object(
                args.common.output,
                &args.common.connection.client()?.get("/user").await?,
            ),
            UserCommand::Role(args) => {
                let key = args.attempt.key();
                let path = format!("/user/{}/role", percent(&args.user));
                let done = definite_result(
                    &key,
                    args.common
                        .connection
                        .client()?
                        .post(&path, &json!({"role": args.role}), &key)
                        .await,
                )?;
                print_object(args.common.output, &done);
                eprintln!(
                    "{} now has the role {}; access tokens issued earlier can no longer write",
                    args.user,
                    cell(&done["role"])
                );
            }
            UserCommand::Suspend(args) => args.post("suspend").await?,
            UserCommand::Unsuspend(args) => args.post("unsuspend").await?,
            UserCommand::RemoveTotp(args) => {
                let key = args.attempt.key();
                let path = args.path("totp").await?;
                definite_result(&key, args.common.connection.client()?.delete(&path, &key).await)?;
                eprintln!(
                    "{} can log in with the password alone, and set up a new second factor",
                    args.user
                );
            }
            UserCommand::AdminLink(args) => {
                println!("{}", admin_link(&crate::serve::read_config_anywhere(&args.config)?)?)
            }
        }
        Ok(ExitCode::SUCCESS)
    })
}

/// The link that creates the first admin.
///
/// # Errors
/// When the cluster's secret cannot be read.
pub fn admin_link(config: &Config) -> anyhow::Result<String> {
    let secret = boxoffice_node::process::secret::read(&config.secret_file)?;
    Ok(format!(
        "{}/#/claim/{}",
        config.public_url_base(),
        boxoffice_node::first_admin_token(&secret)
    ))
}
