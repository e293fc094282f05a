//! The HTTP API of a node. It is set up once at start and answers every request.

use std::net::IpAddr;
use std::sync::Arc;
use std::time::Duration;

use axum::body::Body;
use axum::extract::Request;
use axum::http::Response;

use crate::audit_denials::Denials;
use crate::auth::{KeyError, Tokens};
use crate::backend::{Backend, Caller};
use crate::client_address::client;
use crate::compression::Packed;
use crate::config::ApiConfig;
use crate::cursor::Cursors;
use crate::dispatch;
use crate::edge::{Edge, RequestIds};
use crate::idempotency::Requests;
use crate::layout::Offers;
use crate::limits::Limits;
use crate::live::Hub;
use crate::metrics::Metrics;
use crate::openapi;
use crate::page_cache::PageCache;
use crate::pass::Passes;
use crate::queue_page::QueuePages;
use crate::request_log::RequestLog;
use crate::route::site;

/// The HTTP API, ready to serve. Clones share one [`Edge`].
#[derive(Clone)]
pub struct Api {
    edge: Arc<Edge>,
}

/// An error of [`Api::new`].
#[derive(Debug, thiserror::Error)]
pub enum SetupError {
    #[error(transparent)]
    Key(#[from] KeyError),
    #[error("cannot read the system's random source: {0}")]
    Random(getrandom::Error),
}

impl Api {
    /// Sets up the API. `hub` is the hub to which the node's state machines publish changes. It is bound to `backend` here.
    ///
    /// # Errors
    /// If keys cannot be derived or the random source cannot be read.
    pub fn new(backend: Arc<dyn Backend>, config: ApiConfig, hub: Arc<Hub>) -> Result<Self, SetupError> {
        let mut process = [0_u8; 16];
        getrandom::fill(&mut process).map_err(SetupError::Random)?;
        hub.bind(Arc::clone(&backend));
        let edge = Arc::new(Edge {
            tokens: Tokens::new(&config.cluster_id, &config.secret)?,
            policy: site::policy(&config.media_base),
            requests: Requests::new(&config.secret, process),
            limits: Limits::new(&config),
            denials: Denials::default(),
            offers: Offers::default(),
            cursors: Cursors::new(&config.secret),
            packed: Packed::default(),
            pages: PageCache::default(),
            queues: QueuePages::default(),
            passes: Passes::new(&config.secret),
            request_log: RequestLog::default(),
            openapi: openapi::text,
            ids: RequestIds::new(process),
            metrics: Metrics::default(),
            backend,
            config,
            hub,
        });
        Ok(Self { edge })
    }

    /// Answers a request that arrived on a connection from this address.
    pub fn answer(&self, request: Request, from: IpAddr) -> impl Future<Output = Response<Body>> + use<> {
        let from = client(request.headers(), from, &self.edge.config.proxies);
        dispatch::answer(&self.edge, request, from)
    }

    /// Answers a request at the port for probes, which serves no other routes.
    pub async fn answer_probe(&self, request: Request, from: IpAddr) -> Response<Body> {
        dispatch::answer_probe(&self.edge, request, from).await
    }

    /// The state that all routes share.
    pub fn edge(&self) -> &Arc<Edge> {
        &self.edge
    }

    /// Issues an access token for this caller that belongs to no session. A development cluster prints such tokens.
    pub fn issue_token(&self, caller: Caller, ttl: Duration) -> Result<String, KeyError> {
        self.edge.tokens.issue(caller, ttl, self.edge.config.now_us())
    }
}
