//! The HTTP API of a node. It is set up once at start and responds to every request.

use std::net::IpAddr;
use std::sync::Arc;

use axum::Router;
use axum::extract::Request;
use axum::http::{StatusCode, header};
use axum::response::Response;
use futures::FutureExt;
use futures::future::BoxFuture;
use tower_service::Service;

use super::{fast_path, router, shedding};
use crate::auth::audit_denials::Denials;
use crate::auth::member::MemberTokens;
use crate::auth::pass::Passes;
use crate::auth::{KeyError, Tokens};
use crate::backend::{Backend, ForwardedRequest, ForwardedResponse};
use crate::config::ApiConfig;
use crate::endpoint::Class;
use crate::endpoint::extract::ClientAddress;
use crate::http::cursor::Cursors;
use crate::http::idempotency::Requests;
use crate::http::request_log::RequestLog;
use crate::layout::PriceLists;
use crate::limits::Limits;
use crate::limits::client_address::client;
use crate::limits::visitor::VisitorMarks;
use crate::live::Hub;
use crate::metrics::Metrics;
use crate::openapi;
use crate::pages::content_policy::ContentPolicies;
use crate::pages::page_cache::PageCache;
use crate::pages::queue_page::TermSignatures;
use crate::pages::texts::Texts;
use crate::route::routes;
use crate::state::{App, AppState, RequestIds};

/// The HTTP API, ready to serve. Clones share one [`AppState`].
#[derive(Clone)]
pub struct Api {
    app: App,
    router: Router,
    /// The router of the port for probes, which serves no other routes.
    probes: Router,
}

/// An error of [`Api::new`].
#[derive(Debug, thiserror::Error)]
pub enum SetupError {
    #[error(transparent)]
    Key(#[from] KeyError),
    #[error("cannot read the system's random source: {0}")]
    Random(getrandom::Error),
    #[error(transparent)]
    Texts(anyhow::Error),
}

impl Api {
    /// Sets up the API. `hub` is the hub to which the node's state machines publish changes. It is
    /// bound to `backend` here.
    ///
    /// # Errors
    /// If keys cannot be derived, the random source cannot be read, or the language has no texts.
    pub fn new(
        backend: Arc<dyn Backend>,
        config: ApiConfig,
        hub: Arc<Hub>,
    ) -> Result<Self, SetupError> {
        let mut process = [0_u8; 16];
        getrandom::fill(&mut process).map_err(SetupError::Random)?;
        hub.bind(Arc::clone(&backend));
        let app = Arc::new(AppState {
            tokens: Tokens::new(&config.cluster_id, &config.secret)?,
            policies: ContentPolicies::new(&config.media_base),
            requests: Requests::new(&config.secret, process),
            limits: Limits::new(&config),
            denials: Denials::default(),
            price_lists: PriceLists::default(),
            cursors: Cursors::new(&config.secret),
            pages: PageCache::new(Arc::clone(&config.clock)),
            texts: Texts::of(&config.site.language).map_err(SetupError::Texts)?,
            queue_terms: TermSignatures::default(),
            passes: Passes::new(&config.secret),
            member_tokens: MemberTokens::new(&config.secret),
            visitors: VisitorMarks::new(&config.secret),
            request_log: RequestLog::default(),
            openapi: openapi::text,
            ids: RequestIds::new(process),
            metrics: Metrics::default(),
            outcomes: Arc::default(),
            backend,
            config,
            hub,
        });
        let probes =
            router::new(&app, routes().all.iter().filter(|route| route.class == Class::Probe));
        Ok(Self { router: router::new(&app, routes().all.iter()), probes, app })
    }

    /// Responds to a request that arrived on a connection from this address. Joins, polls and the
    /// holds that an overload sheds do not reach the router.
    pub fn respond(
        &self,
        request: Request,
        from: IpAddr,
    ) -> impl Future<Output = Response> + use<> {
        let (from, claimed) = client(request.headers(), from, &self.app.config.proxies);
        if let Some(claimed) = claimed.filter(|_| !self.app.limits.trusts(from)) {
            self.app.limits.unlisted_proxies.note(from, claimed);
        }
        self.respond_to_client(request, from)
    }

    /// Responds to a request that another node has forwarded for the client at this address. `None`
    /// if it is not valid HTTP.
    pub fn respond_to_peer(
        &self,
        request: ForwardedRequest,
        from: IpAddr,
    ) -> BoxFuture<'_, Option<ForwardedResponse>> {
        super::forward::serve(request, from, |request, from| self.respond_to_client(request, from))
            .boxed()
    }

    fn respond_to_client(
        &self,
        request: Request,
        from: IpAddr,
    ) -> impl Future<Output = Response> + use<> {
        if let Some(response) = fast_path::respond(&self.app, &request, from) {
            return response.left_future();
        }
        // Boxed, because every open connection reserves memory for the largest of these futures.
        match shedding::reason(&self.app, &request) {
            Some(reason) => {
                shedding::refuse(&self.app, request, from, reason).boxed().right_future()
            }
            None => route(&self.router, request, from).boxed().right_future(),
        }
    }

    /// Responds to a request at the port for probes.
    pub async fn respond_to_probe(&self, request: Request, from: IpAddr) -> Response {
        route(&self.probes, request, from).await
    }

    /// The state that all routes share.
    pub fn state(&self) -> &App {
        &self.app
    }
}

fn route(
    router: &Router,
    mut request: Request,
    from: IpAddr,
) -> impl Future<Output = Response> + use<> {
    request.extensions_mut().insert(ClientAddress(from));
    router.clone().call(request).map(|Ok(mut response)| {
        // axum sets the length 0, but that of a 304 would have to be the length of the client's
        // copy (RFC 9110, section 8.6).
        if response.status() == StatusCode::NOT_MODIFIED {
            response.headers_mut().remove(header::CONTENT_LENGTH);
        }
        response
    })
}
