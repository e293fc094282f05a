//! Builds the `axum::Router` from the routes, with the middleware around each handler.

use std::collections::BTreeMap;
use std::convert::Infallible;
use std::task::{Context, Poll};

use axum::Router;
use axum::extract::{Request, State};
use axum::http::{HeaderMap, Method, Uri, header};
use axum::response::{IntoResponse, Response};
use axum::routing::MethodRouter;
use futures::future::{BoxFuture, FutureExt, NeverError};
use tower_service::Service;

use super::exchange::{Exchange, set_headers};
use super::{cors, middleware};
use crate::endpoint::extract::ClientAddress;
use crate::endpoint::response::HttpResult;
use crate::endpoint::{Class, Route, Verb, payer};
use crate::http::compression::{self, Coding};
use crate::http::error::{Code, HttpProblem};
use crate::limits::client_address::UNKNOWN;
use crate::pages::assets::Assets;
use crate::pages::brand;
use crate::pages::page_response::{PageReader, Source};
use crate::pages::shop::Page;
use crate::state::App;

/// A router for these routes. Each request needs a [`ClientAddress`] in its extensions.
///
/// # Panics
/// If two routes have the same method and path.
pub fn new(app: &App, routes: impl Iterator<Item = &'static Route>) -> Router {
    let mut paths: BTreeMap<&str, Vec<&Route>> = BTreeMap::new();
    routes.for_each(|route| paths.entry(route.path).or_default().push(route));
    let mut router = Router::new();
    for (path, routes) in paths {
        let allow = allow_header(&routes);
        let mut methods = MethodRouter::new()
            .fallback(move |app, from, request| method_not_allowed(app, from, allow, request));
        for route in routes {
            let guarded = Guarded { app: app.clone(), route };
            methods = match route.method {
                Verb::Get => methods.get_service(guarded),
                Verb::Post => methods.post_service(guarded),
                Verb::Put => methods.put_service(guarded),
                Verb::Patch => methods.patch_service(guarded),
                Verb::Delete => methods.delete_service(guarded),
            };
        }
        router = router.route(path, methods);
    }
    router.fallback(not_found).with_state(app.clone())
}

/// A route inside the middleware.
#[derive(Clone)]
struct Guarded {
    app: App,
    route: &'static Route,
}

impl Service<Request> for Guarded {
    type Response = Response;
    type Error = Infallible;
    type Future = NeverError<BoxFuture<'static, Response>>;

    fn poll_ready(&mut self, _: &mut Context<'_>) -> Poll<Result<(), Infallible>> {
        Poll::Ready(Ok(()))
    }

    fn call(&mut self, request: Request) -> Self::Future {
        let from = request.extensions().get::<ClientAddress>().map_or(UNKNOWN, |from| from.0);
        middleware::guard(self.app.clone(), self.route, from, request).boxed().never_error()
    }
}

fn allow_header(routes: &[&Route]) -> String {
    let mut methods: Vec<Verb> = routes.iter().map(|route| route.method).collect();
    methods.sort_unstable();
    methods
        .iter()
        .map(|&method| if method == Verb::Get { "GET, HEAD" } else { method.name() })
        .collect::<Vec<_>>()
        .join(", ")
}

async fn not_found(State(app): State<App>, from: ClientAddress, request: Request) -> Response {
    if let Some(page) = Page::at(request.uri().path()).filter(|_| is_read(&request)) {
        return shop_page(&app, from, page, request.uri(), request.headers()).await;
    }
    if is_read(&request) {
        return file(&app, from, request.uri(), request.headers()).await;
    }
    unrouted(&app, from, &request, unknown_path())
}

fn unknown_path() -> HttpProblem {
    HttpProblem::new(Code::NotFound, "This path does not exist.")
}

/// Responds with a page of the shop. Links can carry parameters of other sites, so the query is
/// ignored.
async fn shop_page(
    app: &App,
    ClientAddress(from): ClientAddress,
    page: Page<'_>,
    uri: &Uri,
    headers: &HeaderMap,
) -> Response {
    let exchange = Exchange::begin(app, Verb::Get, "/{page}", Class::Normal, headers);
    let responding = async {
        payer::count_request(app, from, None, headers).await?;
        let _permit = app.limits.request()?;
        let pages = PageReader::anonymous(app, uri, headers);
        let response = page.respond(app, exchange.context(app, from), &pages).await;
        Ok(middleware::not_modified(response, headers.get(header::IF_NONE_MATCH)))
    };
    let outcome = exchange.catch_panic(responding).await;
    compression::pack(Coding::accepted(headers), exchange.end(app, &uri.path(), outcome))
}

/// Responds with a file of the shop or of the brand.
async fn file(
    app: &App,
    ClientAddress(from): ClientAddress,
    uri: &Uri,
    headers: &HeaderMap,
) -> Response {
    let responding = async {
        app.limits.light(from)?;
        if uri.path().starts_with(brand::PREFIX) {
            brand::respond(app, uri.path()).await
        } else {
            asset(app, uri, headers).await
        }
    };
    complete(app, uri, headers, responding.await)
}

async fn asset(app: &App, uri: &Uri, headers: &HeaderMap) -> HttpResult {
    let assets = Assets::current();
    let brand = &app.backend.local_brand();
    let key = assets.key(uri.path(), brand).ok_or_else(unknown_path)?;
    let render = async {
        let mut file = assets.response(uri.path(), brand).ok_or_else(unknown_path)?;
        file.headers_mut().insert(header::CONTENT_SECURITY_POLICY, app.policies.strict.clone());
        Ok(file)
    };
    let file = PageReader::anonymous(app, uri, headers).page(Source::Fixed, key, render).await?;
    Ok(middleware::not_modified(file, headers.get(header::IF_NONE_MATCH)))
}

fn is_read(request: &Request) -> bool {
    matches!(*request.method(), Method::GET | Method::HEAD)
}

async fn method_not_allowed(
    State(app): State<App>,
    from: ClientAddress,
    allow: String,
    request: Request,
) -> Response {
    let problem =
        HttpProblem::new(Code::MethodNotAllowed, "The Allow header lists the supported methods.");
    ([(header::ALLOW, allow)], unrouted(&app, from, &request, problem)).into_response()
}

/// Responds to a request without a route: as to a CORS preflight, or else with `problem`.
fn unrouted(
    app: &App,
    ClientAddress(from): ClientAddress,
    request: &Request,
    problem: HttpProblem,
) -> Response {
    let outcome =
        app.limits.light(from).and_then(|()| cors::preflight(&app.config, request).ok_or(problem));
    complete(app, request.uri(), request.headers(), outcome)
}

/// Completes a response that is neither counted nor logged.
fn complete(app: &App, uri: &Uri, request: &HeaderMap, outcome: HttpResult) -> Response {
    let id = app.ids.take(request);
    let mut response = outcome
        .unwrap_or_else(|problem| problem.response(uri.path(), id.to_str().unwrap_or_default()));
    set_headers(app, response.headers_mut(), id);
    response
}
