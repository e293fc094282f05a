//! The connection to a running cluster: the same options for all commands.

use std::path::PathBuf;
use std::time::Duration;

use boxoffice_api::backend::MemberView;
use boxoffice_api::client::Client;
use boxoffice_cluster_config::file::Config;
use boxoffice_ledger::command::Role;
use clap::Args;

use super::accounts::token::sign;
use super::context::Contexts;
use super::serve::read_config_anywhere;

/// The URL that is used when nothing names a cluster.
const DEFAULT_ENDPOINT: &str = "http://127.0.0.1:7480";
/// The lifetime of a token that a command signs for itself: a day of waiting, and an hour for nodes
/// whose clock is ahead.
const TOKEN_TTL: Duration = Duration::from_secs(25 * 3600);

/// The options of a command that talks to a cluster.
// clap does not read the variables, because each option must override all of them.
#[derive(Args, Clone, Debug)]
pub struct Connection {
    /// Base URLs of the cluster's nodes, comma separated. The first that responds is used. If no
    /// option names a cluster: BOXOFFICE_ENDPOINT, BOXOFFICE_CONTEXT, BOXOFFICE_CONFIG, the current
    /// context, or http://127.0.0.1:7480, in this order.
    #[arg(long, value_delimiter = ',')]
    endpoint: Vec<String>,
    /// The name of a context, as set by `boxoffice context set`.
    #[arg(long, value_name = "NAME", conflicts_with_all = ["endpoint", "config"])]
    context: Option<String>,
    /// A node's configuration. It names the nodes, and its secret, which may be beside the file,
    /// signs an admin's token.
    #[arg(long, value_name = "FILE")]
    config: Option<PathBuf>,
    /// An access token; see `boxoffice token`. Default: that of --config, BOXOFFICE_TOKEN, or that
    /// of the context or BOXOFFICE_CONFIG.
    #[arg(long)]
    token: Option<String>,
}

/// The endpoints and the token that result from the options, the environment and the contexts.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Target {
    /// Base URLs. The first one is preferred.
    pub endpoints: Vec<String>,
    pub token: Option<String>,
}

impl Connection {
    /// Finds the endpoints and the token, in the order that the options describe. With named
    /// endpoints, the current context and BOXOFFICE_CONFIG are ignored, so that their tokens never
    /// go to another cluster.
    ///
    /// # Errors
    /// When there is no context of that name, or the configuration, its secret or the context's
    /// token cannot be read.
    pub fn target(&self) -> anyhow::Result<Target> {
        self.find(true)
    }

    fn find(&self, needs_token: bool) -> anyhow::Result<Target> {
        let Self { endpoint, context, config, token } = self.with_variables();
        if let Some(url) = endpoint.iter().find(|url| !url.contains("://")) {
            anyhow::bail!("the endpoint `{url}` is not a URL: begin it with http:// or https://");
        }

        let lacks_token = needs_token && token.is_none();
        if let Some(path) = config {
            let config = read_config_anywhere(&path)?;
            let endpoints = if endpoint.is_empty() {
                config.members.iter().map(|member| member.http.clone()).collect()
            } else {
                endpoint
            };
            return Ok(Target {
                endpoints,
                token: if lacks_token { Some(admin_token(&config)?) } else { token },
            });
        }
        if !endpoint.is_empty() {
            return Ok(Target { endpoints: endpoint, token });
        }

        let contexts = Contexts::open()?;
        let Some((_, context)) = contexts.chosen(context.as_deref())? else {
            return Ok(Target { endpoints: vec![DEFAULT_ENDPOINT.to_owned()], token });
        };
        Ok(Target {
            endpoints: context.endpoint.clone(),
            token: if lacks_token { context.token()? } else { token },
        })
    }

    /// The options, completed by the variables that apply.
    fn with_variables(&self) -> Self {
        let mut all = self.clone();
        if all.config.is_some() {
            return all;
        }
        all.token = all.token.or_else(|| variable("BOXOFFICE_TOKEN"));
        if all.endpoint.is_empty() && all.context.is_none() {
            match (variable("BOXOFFICE_ENDPOINT"), variable("BOXOFFICE_CONTEXT")) {
                (Some(urls), _) => all.endpoint = urls.split(',').map(str::to_owned).collect(),
                (None, Some(name)) => all.context = Some(name),
                (None, None) => all.config = self.config_path(),
            }
        }
        all
    }

    /// The path in `--config` or BOXOFFICE_CONFIG, for commands that also read this machine's
    /// files.
    pub fn config_path(&self) -> Option<PathBuf> {
        self.config.clone().or_else(default_config)
    }

    /// The configuration at [`Self::config_path`]. Fails if it cannot be read or is not valid.
    pub fn config(&self) -> anyhow::Result<Option<Config>> {
        self.config_path().map(|path| read_config_anywhere(&path)).transpose()
    }

    /// A client for these nodes.
    ///
    /// # Errors
    /// See [`Self::target`]. Also when no client can be created for the addresses.
    pub fn client(&self) -> anyhow::Result<Client> {
        let target = self.target()?;
        Ok(Client::new(target.endpoints, target.token)?)
    }

    /// A client for calls that need no token. It sends none, so that an old token cannot make them
    /// fail.
    ///
    /// # Errors
    /// When there is no such context, or no client can be created for the addresses.
    pub fn client_without_token(&self) -> anyhow::Result<Client> {
        Ok(Client::new(self.find(false)?.endpoints, None)?)
    }

    /// One client per node, each with the node's address. A configuration lists only the founders,
    /// so the cluster is asked for its members.
    pub async fn each(&self) -> anyhow::Result<Vec<(String, Client)>> {
        let mut target = self.target()?;
        let named = self.with_variables();
        if named.config.is_some() && named.endpoint.is_empty() {
            let is_serving = |member: &MemberView| {
                member.is_serving() && (member.reachable || !member.is_front())
            };
            match self.client()?.members().await {
                Ok(members) => {
                    target.endpoints =
                        members.into_iter().filter(is_serving).map(|member| member.http).collect()
                }
                Err(error) => eprintln!(
                    "warning: cannot look up the members, so only the founders are asked: {error}"
                ),
            }
        }
        target
            .endpoints
            .into_iter()
            .map(|url| Ok((url.clone(), Client::new(vec![url], target.token.clone())?)))
            .collect()
    }
}

/// Signs an admin's token for a command's own requests. Fails if the secret cannot be read.
pub fn admin_token(config: &Config) -> anyhow::Result<String> {
    sign(config, Role::Admin, None, TOKEN_TTL)
}

/// The path in BOXOFFICE_CONFIG.
pub fn default_config() -> Option<PathBuf> {
    variable("BOXOFFICE_CONFIG").map(PathBuf::from)
}

fn variable(name: &str) -> Option<String> {
    std::env::var(name).ok().filter(|value| !value.is_empty())
}
