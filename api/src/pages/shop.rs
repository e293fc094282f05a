//! The URLs of the shop, the console and the gate. One template serves all of them: it names the
//! page's scripts, and has its first data and its link preview. The scripts in `web/src` draw the
//! rest. A page is the same for all visitors, so caches can serve it.

use askama::Template;
use axum::http::{StatusCode, header};
use axum::response::Response;
use boxoffice_cluster_config::site::Site;
use boxoffice_ledger::ids::EventId;
use serde::Serialize;

use super::assets::Assets;
use super::brand::LogoUrls;
use super::page_cache::Key;
use super::page_response::{PageKind, PageReader, Source};
use super::texts::Texts;
use crate::backend::{BrandView, Context, EventView};
use crate::endpoint::response::{HttpResult, with_media_type};
use crate::http::error::HttpProblem;
use crate::http::headers;
use crate::http::json::Expand;
use crate::route::catalog::events::{EventOut, rendered};
use crate::route::catalog::linked_data;
use crate::state::AppState;

/// The longest part of a description in a link preview, in characters.
const SUMMARY_CHARS_MAX: usize = 200;

const HTML: &str = "text/html; charset=utf-8";

/// A URL of the shop.
#[derive(Clone, Copy)]
pub struct Page<'a> {
    /// The name of its module in `web/src`.
    view: &'static str,
    /// The id of the event that it shows, as it was written.
    event: Option<&'a str>,
}

impl<'a> Page<'a> {
    pub fn at(path: &'a str) -> Option<Self> {
        let segments: Vec<&str> = path.strip_prefix('/')?.splitn(4, '/').collect();
        let (view, event) = match *segments.as_slice() {
            [""] => ("home", None),
            ["search"] => ("search", None),
            ["e", event] => ("event", Some(event)),
            ["e", event, "seats"] => ("seats", Some(event)),
            ["checkout", _, _] => ("checkout", None),
            ["tickets"] | ["tickets", _] => ("tickets", None),
            ["login"] => ("login", None),
            ["account"] => ("account", None),
            ["console", ..] => ("console", None),
            ["gate"] => ("gate", None),
            _ => return None,
        };
        Some(Self { view, event })
    }

    /// If the event cannot be read, the response has the status of that problem, and is the page
    /// without the event. Its script says why.
    pub async fn respond(self, app: &AppState, cx: Context, pages: &PageReader) -> Response {
        let page = match self.event.map(str::parse) {
            None => self.without_event(app, pages).await,
            Some(Err(_)) => Err(HttpProblem::not_found("event")),
            Some(Ok(event)) => self.with_event(app, cx, event, pages).await,
        };
        let mut response = page.unwrap_or_else(|problem| self.with_problem(app, &problem));
        let policy =
            if self.view == "checkout" { &app.policies.checkout } else { &app.policies.strict };
        response.headers_mut().insert(header::CONTENT_SECURITY_POLICY, policy.clone());
        response
    }

    async fn with_event(
        self,
        app: &AppState,
        cx: Context,
        event: EventId,
        pages: &PageReader,
    ) -> HttpResult {
        let brand = &app.backend.local_brand();
        let kind = PageKind::Shop(self.view, brand.version);
        let render = async |cx| {
            let found = app.backend.event(cx, None, event).await?;
            Ok(rendered(&found, self.html(app, brand, Some(&found.value)).into_bytes()))
        };
        pages.event_page(cx, event, kind, render).await
    }

    async fn without_event(self, app: &AppState, pages: &PageReader) -> HttpResult {
        let brand = &app.backend.local_brand();
        let render = async {
            let html = self.html(app, brand, None);
            let version = headers::content_version(html.as_bytes());
            let mut response = with_media_type(HTML, html);
            response.headers_mut().insert(header::CACHE_CONTROL, headers::REVALIDATE);
            headers::set_etag(response.headers_mut(), version);
            Ok(response)
        };
        let key = Key::file(("shop", self.view, Assets::current().version(brand)));
        pages.page(Source::Fixed, key, render).await
    }

    fn with_problem(self, app: &AppState, problem: &HttpProblem) -> Response {
        let mut response = with_media_type(HTML, self.html(app, &app.backend.local_brand(), None));
        *response.status_mut() = StatusCode::from_u16(problem.code.entry().status)
            .unwrap_or(StatusCode::INTERNAL_SERVER_ERROR);
        response
    }

    fn html(self, app: &AppState, brand: &BrandView, event: Option<&EventView>) -> String {
        let assets = Assets::current();
        let config = &app.config;
        let site = &brand.site(&config.site);
        let expand = Expand { venue: true, performers: true, event: false };
        let folder = if matches!(self.view, "console" | "gate") { self.view } else { "shop" };
        let document = Document {
            site: &site.name,
            brand,
            texts: &app.texts,
            assets: &assets,
            modules: assets.modules(&["app.js", &format!("{folder}/{}.js", self.view)]),
            data: script_json(&FirstData {
                site,
                version: assets.version(brand),
                logo: brand.logo(),
                event: event.map(|event| EventOut::new(event, expand)),
            }),
            event: event.map(|event| Preview::new(event, &config.public_url, &app.texts)),
        };
        document.to_string()
    }
}

#[derive(Template)]
#[template(path = "page.html")]
struct Document<'a> {
    site: &'a str,
    brand: &'a BrandView,
    texts: &'a Texts,
    assets: &'a Assets,
    modules: Vec<String>,
    data: String,
    event: Option<Preview<'a>>,
}

#[derive(Serialize)]
struct FirstData<'a> {
    site: &'a Site,
    /// The service worker stores only a page of its own version.
    version: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    logo: Option<LogoUrls>,
    #[serde(skip_serializing_if = "Option::is_none")]
    event: Option<EventOut<'a>>,
}

/// What search engines and messengers show of an event.
struct Preview<'a> {
    name: &'a str,
    summary: String,
    url: String,
    image: String,
    linked_data: String,
}

impl<'a> Preview<'a> {
    fn new(view: &'a EventView, base: &str, texts: &Texts) -> Self {
        let event = &view.event;
        let venue = &view.venue;
        let start = if event.is_undated {
            texts.get("page-postponed")
        } else {
            texts.span(event, &venue.time_zone)
        };
        let place = if venue.city.is_empty() {
            venue.name.clone()
        } else {
            format!("{}, {}", venue.name, venue.city)
        };
        let mut description = event.description.split_whitespace().collect::<Vec<_>>().join(" ");
        if let Some((end, _)) = description.char_indices().nth(SUMMARY_CHARS_MAX) {
            description.replace_range(end.., "\u{2026}");
        }
        Self {
            name: &event.name,
            summary: format!("{start}, {place}. {description}").trim_end().to_owned(),
            url: format!("{base}/e/{}", event.id),
            image: linked_data::preview_url(view, base),
            linked_data: script_json(&linked_data::document(view, base)),
        }
    }
}

/// JSON for a `<script>` element. Without `<`, no text in it can end the element.
fn script_json(value: &impl Serialize) -> String {
    serde_json::to_string(value).unwrap_or_default().replace('<', "\\u003c")
}
