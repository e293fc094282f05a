//! The connection to a running cluster: the same options for all commands.

use boxoffice_api::client::Client;
use clap::Args;

use super::context::{Context, Contexts};

/// The URL that is used when neither an endpoint nor a context is given.
const DEFAULT_ENDPOINT: &str = "http://127.0.0.1:7480";

/// The options of a command that talks to a cluster.
#[derive(Args, Clone, Debug)]
pub struct Connection {
    /// Base URLs of the cluster's nodes, comma separated. The first that responds is used. Default: those of the current context, or
    /// http://127.0.0.1:7480.
    #[arg(long, env = "BOXOFFICE_ENDPOINT", value_delimiter = ',')]
    endpoint: Vec<String>,
    /// The name of a context, as set by `boxoffice context set`.
    #[arg(long, env = "BOXOFFICE_CONTEXT", value_name = "NAME", conflicts_with = "endpoint")]
    context: Option<String>,
    /// An access token; see `boxoffice token`. Default: the context's.
    #[arg(long, env = "BOXOFFICE_TOKEN", hide_env_values = true)]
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
    /// Finds the endpoints and the token. Options and environment variables override the context, and a context given by name overrides the
    /// current one. The current context is ignored when an endpoint is given, so that its token never goes to another cluster.
    ///
    /// # Errors
    /// When there is no context of that name, or its token cannot be read.
    pub fn target(&self) -> anyhow::Result<Target> {
        self.find(Context::token)
    }

    fn find(&self, token_of: impl Fn(&Context) -> anyhow::Result<Option<String>>) -> anyhow::Result<Target> {
        let token = self.token.clone();
        if !self.endpoint.is_empty() {
            return Ok(Target { endpoints: self.endpoint.clone(), token });
        }
        let contexts = Contexts::open()?;
        let Some((_, context)) = contexts.chosen(self.context.as_deref())? else {
            return Ok(Target { endpoints: vec![DEFAULT_ENDPOINT.to_owned()], token });
        };
        let token = match token {
            Some(token) => Some(token),
            None => token_of(context)?,
        };
        Ok(Target { endpoints: context.endpoint.clone(), token })
    }

    /// The endpoints that the options or the environment name; none if the context or the default applies.
    pub fn named_endpoints(&self) -> &[String] {
        &self.endpoint
    }

    /// A client for these nodes.
    ///
    /// # Errors
    /// See [`Self::target`]. Also when no client can be created for the addresses.
    pub fn client(&self) -> anyhow::Result<Client> {
        let target = self.target()?;
        Ok(Client::new(target.endpoints, target.token)?)
    }

    /// A client for calls that need no token. It sends none, so that an old token cannot make them fail.
    ///
    /// # Errors
    /// When there is no such context, or no client can be created for the addresses.
    pub fn client_without_token(&self) -> anyhow::Result<Client> {
        Ok(Client::new(self.find(|_| Ok(None))?.endpoints, None)?)
    }

    /// One client per node, each with the node's address.
    pub fn each(&self) -> anyhow::Result<Vec<(String, Client)>> {
        let target = self.target()?;
        target.endpoints.into_iter().map(|url| Ok((url.clone(), Client::new(vec![url], target.token.clone())?))).collect()
    }
}
