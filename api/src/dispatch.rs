//! Finds the route of a request. The table of routes becomes a tree of paths, which is built once.

use std::net::IpAddr;
use std::sync::{Arc, LazyLock};

use axum::body::Body;
use axum::extract::Request;
use axum::http::{HeaderValue, Method, Response, StatusCode, header};
use futures::future::{BoxFuture, Either};

use crate::call::Params;
use crate::edge::Edge;
use crate::endpoint::{Class, Route, Verb};
use crate::error::Code;
use crate::fast_path;
use crate::pipeline;
use crate::router::ROUTES;
use crate::shedding;

/// Routes of one path, by method.
type Methods = [Option<&'static Route>; 4];

/// All paths of the table. Input from clients cannot make the construction fail: the table is a constant, and every test of a route builds
/// the same tree.
static PATHS: LazyLock<matchit::Router<Methods>> = LazyLock::new(|| {
    let mut paths = matchit::Router::new();
    let mut names: Vec<&str> = ROUTES.iter().map(|route| route.path).collect();
    names.sort_unstable();
    names.dedup();
    for name in names {
        let mut methods = Methods::default();
        for route in ROUTES.iter().filter(|route| route.path == name) {
            methods[route.method as usize] = Some(route);
        }
        paths.insert(name, methods).expect("no two paths of the table clash");
    }
    paths
});

/// Answers a request from the client at this address.
pub fn answer(edge: &Arc<Edge>, request: Request, from: IpAddr) -> impl Future<Output = Response<Body>> + use<> {
    match fast_path::answer(edge, &request, from) {
        Some(answer) => Either::Left(answer),
        None => Either::Right(route(edge, request, from)),
    }
}

/// Answers a request by its route. The future is large, so it is boxed at once: each future around it would copy it, and every open
/// connection would reserve memory for it.
fn route(edge: &Arc<Edge>, request: Request, from: IpAddr) -> BoxFuture<'static, Response<Body>> {
    if let Some(reason) = shedding::reason(edge, &request) {
        return Box::pin(shedding::refuse(edge, request, from, reason));
    }
    let response = match PATHS.at(request.uri().path()) {
        Err(_) => pipeline::unrouted(edge, &request, Code::NotFound, from),
        Ok(found) => match verb(request.method()).and_then(|verb| found.value[verb as usize]) {
            Some(route) => {
                let params = Params::decode(&found.params);
                return Box::pin(pipeline::run(Arc::clone(edge), route, params, request, from));
            }
            None => {
                let mut response = pipeline::unrouted(edge, &request, Code::MethodNotAllowed, from);
                if response.status() == StatusCode::METHOD_NOT_ALLOWED {
                    response.headers_mut().insert(header::ALLOW, allowed(found.value));
                }
                response
            }
        },
    };
    Box::pin(std::future::ready(if request.method() == Method::HEAD { pipeline::without_body(response) } else { response }))
}

/// Answers a request at the port for probes, which serves no other routes.
pub async fn answer_probe(edge: &Arc<Edge>, request: Request, from: IpAddr) -> Response<Body> {
    let is_probe = ROUTES.iter().any(|route| route.class == Class::Probe && route.path == request.uri().path());
    match is_probe {
        true => answer(edge, request, from).await,
        false => pipeline::unrouted(edge, &request.map(|_| Body::empty()), Code::NotFound, from),
    }
}

fn verb(method: &Method) -> Option<Verb> {
    match *method {
        Method::GET | Method::HEAD => Some(Verb::Get),
        Method::POST => Some(Verb::Post),
        Method::PATCH => Some(Verb::Patch),
        Method::DELETE => Some(Verb::Delete),
        _ => None,
    }
}

/// The `Allow` header of a path.
fn allowed(methods: &Methods) -> HeaderValue {
    let names = methods.iter().flatten().map(|route| match route.method {
        Verb::Get => "GET, HEAD",
        Verb::Post => "POST",
        Verb::Patch => "PATCH",
        Verb::Delete => "DELETE",
    });
    HeaderValue::try_from(names.collect::<Vec<_>>().join(", ")).unwrap_or(HeaderValue::from_static(""))
}

#[cfg(test)]
mod tests {
    use crate::tests::harness::Edge;

    #[tokio::test]
    async fn head_is_answered_like_get_without_the_body() {
        let edge = Edge::new();
        let (whole, head) = (edge.get("/healthz").await, edge.send("HEAD", "/healthz", &[], "").await);
        assert_eq!((head.status.as_u16(), head.text.as_str()), (200, ""));
        assert_eq!(head.header("content-length"), whole.text.len().to_string());
        assert_eq!(edge.send("HEAD", "/nowhere", &[], "").await.status.as_u16(), 404);
    }
}
