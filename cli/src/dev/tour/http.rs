//! The routes of the tour. They need no login, so no other site may reach them.

use std::sync::Arc;

use axum::Router;
use axum::extract::Request;
use axum::http::{HeaderMap, HeaderValue, StatusCode, header};
use axum::response::{IntoResponse, Response};
use axum::routing::any;
use rust_embed::RustEmbed;
use serde_json::{Value, json};

use super::outage::Victims;
use super::{Tour, inbox};
use crate::dev::proxy::problem;

const POLICY: HeaderValue = HeaderValue::from_static("default-src 'self'; frame-ancestors 'none'");

#[derive(RustEmbed)]
#[folder = "../web/tour/"]
struct Files;

pub fn routes(tour: Arc<Tour>) -> Router {
    let handler = any(async move |request: Request| {
        let (head, _) = request.into_parts();
        let path =
            head.uri.path().strip_prefix("/tour").unwrap_or_default().trim_start_matches('/');
        // A link from another site may open the page, which that site cannot read.
        if !is_local(&head.headers, path.is_empty()) {
            let detail = "The tour serves only its own page. Open the address that dev printed.";
            return problem(StatusCode::FORBIDDEN, "forbidden", detail);
        }
        let mut response =
            respond(tour, head.method.as_str(), path).await.unwrap_or_else(|error| {
                problem(StatusCode::CONFLICT, "wrong_state", &format!("{error:#}"))
            });
        response.headers_mut().insert(header::CONTENT_SECURITY_POLICY, POLICY);
        response.headers_mut().insert(header::CACHE_CONTROL, HeaderValue::from_static("no-store"));
        response
    });
    ["/tour", "/tour/", "/tour/{*path}"]
        .iter()
        .fold(Router::new(), |routes, path| routes.route(path, handler.clone()))
}

async fn respond(tour: Arc<Tour>, method: &str, path: &str) -> anyhow::Result<Response> {
    let body: Value = match (method, path) {
        ("GET", "state") => tour.state().await?,
        ("GET", "mail" | "mail/own") => {
            let with_crowd = path == "mail";
            let read = move || inbox::newest(&tour.cluster.dir.join("mail"), with_crowd);
            tokio::task::spawn_blocking(read).await?
        }
        ("POST", "rush") => tour.start_rush()?.into(),
        ("POST", "kill-leader") => tour.kill(Victims::Leader).await?.into(),
        ("POST", "kill-two") => tour.kill(Victims::Majority).await?.into(),
        ("POST", "restart") => tour.restart().await?.into(),
        ("POST", "check") => json!(tour.check().await?),
        _ => {
            let missing = || problem(StatusCode::NOT_FOUND, "not_found", "Open /tour.");
            return Ok(file(path)
                .filter(|_| matches!(method, "GET" | "HEAD"))
                .unwrap_or_else(missing));
        }
    };
    Ok(([(header::CONTENT_TYPE, "application/json")], body.to_string()).into_response())
}

fn file(path: &str) -> Option<Response> {
    let path = if path.is_empty() { "index.html" } else { path };
    let media_type = match path.split_once('.')?.1 {
        "html" => "text/html; charset=utf-8",
        "css" => "text/css",
        "js" => "text/javascript",
        _ => return None,
    };
    Some(([(header::CONTENT_TYPE, media_type)], Files::get(path)?.data).into_response())
}

/// Whether a request names this machine, which rules out DNS rebinding, and comes from no page of
/// another origin.
fn is_local(headers: &HeaderMap, allows_links: bool) -> bool {
    let text = |name| headers.get(name).map(|value| value.to_str().unwrap_or_default());
    let host = text("host").unwrap_or_default();
    matches!(host.split(':').next(), Some("127.0.0.1" | "localhost"))
        && text("origin").is_none_or(|origin| origin.strip_prefix("http://") == Some(host))
        && (allows_links || matches!(text("sec-fetch-site"), None | Some("same-origin" | "none")))
}
