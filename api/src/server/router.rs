//! Builds the `axum::Router` from the routes, with the middleware around each handler.

use std::collections::BTreeMap;

use axum::Router;
use axum::extract::{Request, State};
use axum::http::{HeaderMap, Method, Uri, header};
use axum::response::{IntoResponse, Response};
use axum::routing::MethodRouter;

use super::exchange::{Exchange, set_headers};
use super::{cors, middleware};
use crate::endpoint::extract::ClientAddress;
use crate::endpoint::{Class, Route, Verb, payer};
use crate::http::compression::Coding;
use crate::http::error::{Code, HttpProblem};
use crate::pages::assets::Assets;
use crate::pages::brand;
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
            let guarded =
                move |State(app), from, request| middleware::guard(app, route, from, request);
            methods = match route.method {
                Verb::Get => methods.get(guarded),
                Verb::Post => methods.post(guarded),
                Verb::Put => methods.put(guarded),
                Verb::Patch => methods.patch(guarded),
                Verb::Delete => methods.delete(guarded),
            };
        }
        router = router.route(path, methods);
    }
    router.fallback(not_found).with_state(app.clone())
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
    if is_read(&request) && request.uri().path().starts_with(brand::PREFIX) {
        return brand_file(&app, from, request.uri().path(), request.headers()).await;
    }
    unrouted(&app, from, &request, HttpProblem::new(Code::NotFound, "This path does not exist."))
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
        payer::count_request(app, from, headers).await?;
        let _permit = app.limits.request()?;
        let response = page.respond(app, exchange.context(app, from), headers).await;
        Ok(middleware::not_modified(response, headers.get(header::IF_NONE_MATCH)))
    };
    let outcome = exchange.catch_panic(responding).await;
    app.packed.pack(Coding::accepted(headers), exchange.end(app, &uri.path(), outcome))
}

async fn brand_file(
    app: &App,
    ClientAddress(from): ClientAddress,
    path: &str,
    headers: &HeaderMap,
) -> Response {
    let id = app.ids.take(headers);
    let responding = async {
        app.limits.light(from)?;
        brand::respond(app, path).await
    };
    let mut response = responding
        .await
        .unwrap_or_else(|problem| problem.response(path, id.to_str().unwrap_or_default()));
    set_headers(app, response.headers_mut(), id);
    response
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

/// Responds to a request without a route: as to a CORS preflight, with a file of the shop, or else
/// with `problem`.
fn unrouted(
    app: &App,
    ClientAddress(from): ClientAddress,
    request: &Request,
    problem: HttpProblem,
) -> Response {
    let id = app.ids.take(request.headers());
    let path = request.uri().path();
    let file = || {
        let brand = app.backend.local_brand();
        let mut file = is_read(request).then(|| Assets::current().response(path, brand))??;
        file.headers_mut().insert(header::CONTENT_SECURITY_POLICY, app.policies.strict.clone());
        Some(middleware::not_modified(file, request.headers().get(header::IF_NONE_MATCH)))
    };
    let found = app
        .limits
        .light(from)
        .and_then(|()| cors::preflight(&app.config, request).or_else(file).ok_or(problem));
    let mut response =
        found.unwrap_or_else(|problem| problem.response(path, id.to_str().unwrap_or_default()));
    set_headers(app, response.headers_mut(), id);
    app.packed.pack(Coding::accepted(request.headers()), response)
}
