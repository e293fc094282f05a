//! The waiting page of a queue. One document serves everyone, for all events: its script reads the
//! public state of the queue and computes the rest (`web/src/wait`). For browsers without scripts,
//! the node computes it, a cookie has the pass, and the page reloads itself.

use std::net::IpAddr;
use std::sync::LazyLock;

use askama::filters::{Html, escape};
use axum::body::Body;
use axum::extract::State;
use axum::http::{HeaderMap, HeaderValue, Uri, header};
use axum::response::Response;
use base64::Engine;
use base64::engine::general_purpose::STANDARD as BASE64;
use boxoffice_ledger::ids::{EventId, PersonId};
use boxoffice_ledger::model::merkle::sha256;
use boxoffice_ledger::model::queue::{Positions, late_position, people_before};
use boxoffice_ledger::seats::QueueState;
use serde::Deserialize;
use serde_json::json;

use super::pass::{QueuePassBody, prove};
use crate::auth::pass::Pass;
use crate::backend::{Context, DrawView, QueuePlace, QueueView, SaleStage};
use crate::endpoint::authenticate::{cookie, cross_site};
use crate::endpoint::extract::{ClientAddress, Path, RawBody, number};
use crate::endpoint::response::HttpResult;
use crate::endpoint::schemas::SchemaOf;
use crate::endpoint::{BodyKind, Charge, NO_SCOPE, PUBLIC, Routes};
use crate::http::compression::Coding;
use crate::http::error::{Code, HttpProblem};
use crate::http::text;
use crate::pages::page_cache::Variants;
use crate::route::accounts::sessions;
use crate::state::{App, AppState};

/// After an upgrade, caches serve the previous document for some minutes.
const CACHED: HeaderValue =
    HeaderValue::from_static("public, max-age=300, stale-while-revalidate=3600");

/// The cookie of a browser without scripts: `<pass>.<number>.<incarnation>`, followed by `.0` for
/// the position of a bypass. It is sent to the event's waiting page only.
const COOKIE: &str = "boxoffice_queue";

const COOKIE_TTL_S: u64 = 90 * 24 * 60 * 60;
/// The range of the time after which the page without scripts reloads itself, in seconds.
const RELOAD_S: (u64, u64) = (5, 120);

/// The action leaves out the query of [`JOIN_AGAIN`].
const EMAIL_FORM: &str = "<form method=\"post\" action=\"plain\"><label>E-mail<input \
                          name=\"email\" type=\"email\" required></label><button>Send me a \
                          code</button></form>";

/// The cookie does not tell whether the place has changed since. This leads to the form, which
/// finds the present one.
const JOIN_AGAIN: &str = "<p>Have you used this place, or has the organiser sent you a new code? \
                          <a href=\"?join\">Join again</a>. You lose nothing.</p>";

/// Shown while no ordinary seat is free.
const NONE_FREE: &str = "<p>Nothing is left at the moment, except perhaps accessible seats. Once \
                         all other seats are sold, those that come back go to the waiting list \
                         first. To join it, open the event's page in a browser with \
                         JavaScript.</p>";

/// Shown during a pause to people whose turn has come. The cookie does not tell whether they have
/// entered.
const PAUSED: &str = "<h2>The queue is paused</h2><p>It is your turn when it continues. If you \
                      have already entered, you can still choose seats: open this page in a \
                      browser with JavaScript, and join with the same e-mail address there.</p>";

pub fn routes(routes: &mut Routes) {
    let html: SchemaOf = |_| json!({"type": "string", "contentMediaType": "text/html"});
    routes
        .get("/event/{id}/wait", PUBLIC, NO_SCOPE, show)
        .ignore_query()
        .summary("getWaitingPage", "Open the waiting page")
        .description(
            "The document is the same for everyone and all events, so that caches can serve it. A \
             link can contain a proof of identity behind `#`: `email` and `code`, or `name` and \
             `signature` of a partner.",
        )
        .local()
        .response(200, "The web page.")
        .media("text/html", html)
        .compressed()
        .etag();
    routes
        .get("/event/{id}/wait/plain", PUBLIC, NO_SCOPE, show_plain)
        .ignore_query()
        .summary("getPlainWaitingPage", "Open the waiting page for browsers without JavaScript")
        .description("A cookie identifies the person. The page reloads itself.")
        .local()
        .response(200, "The web page.")
        .media("text/html", html);
    routes
        .post("/event/{id}/wait/plain", PUBLIC, NO_SCOPE, join)
        .no_idempotency_key()
        .body_kind(BodyKind::Form)
        .ignore_query()
        .charges_in_handler(&[Charge::Email])
        .summary("joinOnWaitingPage", "Join a queue without JavaScript")
        .description(
            "The form of the waiting page, with `email` and `code`. Programs should use POST \
             /event/{id}/queue.",
        )
        .response(200, "The web page.")
        .media("text/html", html);
}

/// Escapes text for HTML.
fn escaped(text: &str) -> String {
    let Ok(safe) = escape(text, Html);
    safe.to_string()
}

/// The text of a file in `web/`.
macro_rules! web {
    ($path:literal) => {
        include_str!(concat!(env!("CARGO_MANIFEST_DIR"), "/../web/", $path))
    };
}

static PAGE: LazyLock<Page> = LazyLock::new(Page::new);

/// The document as it is sent.
struct Page {
    document: Variants,
    /// Allows only the document's own style and script.
    policy: HeaderValue,
    /// Its start, up to the end of its style.
    head: String,
}

impl Page {
    fn new() -> Self {
        // Each module comes after those that it imports.
        let modules = [
            web!("src/shared/backoff.js"),
            web!("src/wait/sha256.js"),
            web!("src/wait/draw.js"),
            web!("src/wait/status.js"),
            web!("src/wait/wait.js"),
        ];

        // Comments and indentation are for those who read the source.
        let code = without(&without(&modules.concat(), "/**", "*/"), "\nimport ", ";");
        let source =
            web!("templates/wait.html").replace("</script>", &format!("\n{code}</script>"));
        let lines = source
            .lines()
            .map(str::trim)
            .filter(|line| !line.is_empty() && !line.starts_with("//"));
        let text = lines.collect::<Vec<_>>().join("\n");
        let hash = |from, to| BASE64.encode(sha256(&[between(&text, from, to).as_bytes()]).0);
        let script = hash("<script type=\"module\">", "</script>");
        let style = hash("<style>", "</style>");
        let policy = format!(
            "default-src 'none'; script-src 'sha256-{script}'; style-src 'sha256-{style}'; img-src \
             data:; connect-src 'self'; base-uri 'none'; form-action 'self'; frame-ancestors 'none'"
        );
        let head = text.split("<noscript>").next().unwrap_or_default().to_owned();
        let policy =
            HeaderValue::try_from(policy).unwrap_or(HeaderValue::from_static("default-src 'none'"));
        Self { document: Variants::new(text.into_bytes(), None), policy, head }
    }

    fn response(&self, body: Body) -> Response {
        let mut response = Response::new(body);
        response
            .headers_mut()
            .insert(header::CONTENT_TYPE, HeaderValue::from_static("text/html; charset=utf-8"));
        response.headers_mut().insert(header::CONTENT_SECURITY_POLICY, self.policy.clone());
        response
    }
}

/// Removes every part that starts with `from` and ends with `to`.
fn without(text: &str, from: &str, to: &str) -> String {
    let mut parts = text.split(from);
    parts
        .next()
        .into_iter()
        .chain(parts.map(|part| part.split_once(to).map_or("", |(_, rest)| rest)))
        .collect()
}

/// The text between two others; empty if they are not there.
fn between<'a>(text: &'a str, from: &str, to: &str) -> &'a str {
    text.split_once(from).and_then(|(_, rest)| rest.split_once(to)).map_or("", |(inside, _)| inside)
}

async fn show(_: Path<EventId>, coding: Coding) -> Response {
    let variant = PAGE.document.get(coding);
    let mut response = PAGE.response(variant.bytes.clone().into());
    let headers = response.headers_mut();
    headers.insert(header::CACHE_CONTROL, CACHED);
    if let Some(coding) = variant.coding.header() {
        headers.insert(header::CONTENT_ENCODING, coding);
    }
    headers.insert(header::ETAG, variant.tag.clone());
    response
}

/// The place of a person, as the cookie has it.
#[derive(Clone, Copy, PartialEq, Eq)]
struct CookiePlace {
    pass: Pass,
    person: PersonId,
    number: u64,
    /// The incarnation of the cluster in which the place was last found.
    incarnation: u64,
    is_bypass: bool,
}

/// What the page without scripts shows, as HTML, and after how many seconds it reloads itself.
type PlainPage = (String, Option<u64>);

async fn show_plain(
    State(app): State<App>,
    cx: Context,
    Path(event): Path<EventId>,
    uri: Uri,
    request: HeaderMap,
) -> HttpResult {
    let known = cookie(&app, &request, COOKIE).and_then(|text| place_in(&app, event, text));
    let mut place = known.filter(|_| uri.query() != Some("join"));
    let shown = plain_view(&app, cx, event, place.as_mut()).await;
    let mut response = page_response(&app, cx, event, shown).await?;
    if let Some(place) = place.filter(|place| Some(*place) != known) {
        set_cookie(&app, &mut response, event, place);
    }
    Ok(response)
}

/// With an address, it mails a code; with the code, the person joins.
async fn join(
    State(app): State<App>,
    cx: Context,
    ClientAddress(from): ClientAddress,
    Path(event): Path<EventId>,
    request: HeaderMap,
    RawBody(body): RawBody,
) -> HttpResult {
    // Another site could replace the cookie with that of somebody else. `Origin` does not help:
    // browsers hide it for this page's forms.
    if request.get("sec-fetch-site").is_some_and(|site| site == "cross-site" || site == "same-site")
    {
        return Err(cross_site());
    }

    let Form { email, code } = serde_urlencoded::from_bytes(&body).unwrap_or_default();
    let email = text::normalize(&email).into_owned();
    let code_form = format!(
        "<p>We are sending you a code. This can take some minutes.</p><form method=\"post\"><input \
         type=\"hidden\" name=\"email\" value=\"{}\"><label>Code from the e-mail<input \
         name=\"code\" required></label><button>Join the queue</button></form>",
        escaped(&email)
    );
    let proof = QueuePassBody {
        email: Some(email),
        code: Some(code).filter(|code| !code.is_empty()),
        work: None,
        partner: None,
    };
    let shown = match add(&app, cx, from, event, &proof).await {
        Ok(Some(mut place)) => {
            let shown = plain_view(&app, cx, event, Some(&mut place)).await;
            let mut response = page_response(&app, cx, event, shown).await?;
            set_cookie(&app, &mut response, event, place);
            return Ok(response);
        }
        Ok(None) => (code_form, None),
        Err(problem) if problem.code == Code::NotFound => return Err(problem),
        Err(problem) => {
            let wait = match problem.code {
                Code::Overloaded => format!(" Try again in {} seconds.", retry_s(&problem).max(2)),
                _ => String::new(),
            };
            let form: &str = if proof.code.is_some() { &code_form } else { EMAIL_FORM };
            (
                format!(
                    "<p class=\"error\">{}{wait}</p>{form}",
                    escaped(problem.detail.trim_start_matches('/'))
                ),
                None,
            )
        }
    };
    page_response(&app, cx, event, Ok(shown)).await
}

/// The fields of the page's forms.
#[derive(Default, Deserialize)]
#[serde(default)]
struct Form {
    email: String,
    code: String,
}

/// The place of a person who proves who they are; `None` if a code was mailed.
async fn add(
    app: &AppState,
    cx: Context,
    from: IpAddr,
    event: EventId,
    proof: &QueuePassBody,
) -> HttpResult<Option<CookiePlace>> {
    let Some((person, pass)) = prove(app, cx, None, from, event, proof).await? else {
        return Ok(None);
    };
    let incarnation = app.backend.queue(cx, event).await?.value.incarnation;
    find_place(app, cx, event, (person, pass), incarnation).await.map(Some)
}

/// Adds a person to the queue, or finds their place. `incarnation` is the present one of the
/// cluster.
async fn find_place(
    app: &AppState,
    cx: Context,
    event: EventId,
    (person, pass): (PersonId, Pass),
    incarnation: u64,
) -> HttpResult<CookiePlace> {
    let QueuePlace { number, position, .. } = app.backend.join_queue(cx, event, person).await?;
    Ok(CookiePlace { pass, person, number, incarnation, is_bypass: position == Some(0) })
}

fn set_cookie(app: &AppState, response: &mut Response, event: EventId, place: CookiePlace) {
    let position = if place.is_bypass { ".0" } else { "" };
    let text = format!(
        "{}.{}.{}{position}",
        app.passes.issue(event, place.pass),
        place.number,
        place.incarnation
    );
    sessions::set_cookie(
        app,
        response.headers_mut(),
        COOKIE,
        &format!("/event/{event}/wait"),
        &text,
        COOKIE_TTL_S,
    );
}

fn place_in(app: &AppState, event: EventId, text: &str) -> Option<CookiePlace> {
    let mut parts = text.split('.');
    let pass = app.passes.read(event, parts.next()?)?;
    let mut next_number = || number(parts.next()?);
    let number = next_number()?;
    let incarnation = next_number()?;
    Some(CookiePlace {
        pass,
        person: pass.person()?,
        number,
        incarnation,
        is_bypass: parts.next() == Some("0"),
    })
}

/// The page around its content.
async fn page_response(
    app: &AppState,
    cx: Context,
    event: EventId,
    shown: Result<PlainPage, HttpProblem>,
) -> HttpResult {
    let (content, reload_s) = match shown {
        // A browser does not repeat a failed request by itself, but it reloads a page.
        Err(problem) if problem.code != Code::NotFound => (
            format!("<p>{}</p>", escaped(&problem.detail)),
            Some(retry_s(&problem).max(RELOAD_S.0)),
        ),
        shown => shown?,
    };
    let name = app
        .backend
        .event(cx, None, event)
        .await
        .map_or_else(|_| "Queue".to_owned(), |found| escaped(&found.value.event.name));
    let reload = reload_s.map_or_else(String::new, |seconds| {
        format!("<meta http-equiv=\"refresh\" content=\"{seconds}\">")
    });
    let text = format!(
        "{}{reload}</head><body><header><a href=\"/\">boxoffice</a></header><main><h1>{name}</h1>\
         <section class=\"card\">{content}</section></main></body></html>\n",
        PAGE.head
    );
    Ok(PAGE.response(text.into()))
}

fn retry_s(problem: &HttpProblem) -> u64 {
    problem.more.retry_after_ms.unwrap_or(0).div_ceil(1000)
}

/// What a person sees who has this place, or none. After a restore, it updates the place.
async fn plain_view(
    app: &AppState,
    cx: Context,
    event: EventId,
    place: Option<&mut CookiePlace>,
) -> HttpResult<PlainPage> {
    let queue = app.backend.queue(cx, event).await?.value;
    if queue.state == QueueState::Removed {
        return Ok((
            format!(
                "<h2>You no longer need to wait</h2><p><a href=\"/e/{event}\">Go to the \
                 event</a></p>"
            ),
            None,
        ));
    }

    let Some(place) = place else {
        let text = "<h2>Join the queue</h2><p>Without JavaScript, you can join with your e-mail \
                    address and keep your place.</p>";
        return Ok((format!("{text}{EMAIL_FORM}"), None));
    };

    // A restore from a backup may have lost the join. If it was kept, the person gets the same
    // number.
    if place.incarnation != queue.incarnation && !is_over(&queue) {
        *place = find_place(app, cx, event, (place.person, place.pass), queue.incarnation).await?;
    }

    let draw = app.backend.queue_draw(cx, event).await?.value;
    let (text, wait_s) = status_text(&queue, position(&draw, *place));
    // People who joined at the same time do not reload at the same time.
    let jitter = (place.person.0 % 8) as u64;
    let text = if is_over(&queue) { text } else { text + JOIN_AGAIN };
    Ok((text, wait_s.map(|wait_s| (wait_s / 12).clamp(RELOAD_S.0, RELOAD_S.1 - 8) + jitter)))
}

/// The position of a place, once it is known.
fn position(draw: &DrawView, place: CookiePlace) -> Option<u64> {
    if place.is_bypass {
        return Some(0);
    }
    let early = draw.closing?.early;
    if place.number >= early {
        return Some(late_position(place.number, early));
    }
    draw.seed.map(|seed| Positions::new(&seed).of(place.person))
}

fn is_over(queue: &QueueView) -> bool {
    matches!(queue.sale, SaleStage::Closed | SaleStage::Cancelled)
}

/// What the page says, as HTML, and how many seconds the person has to wait; `None` once the sale
/// is over.
fn status_text(queue: &QueueView, position: Option<u64>) -> PlainPage {
    if is_over(queue) {
        return ("<h2>Sales have ended</h2>".into(), None);
    }
    let is_open = queue.sale == SaleStage::OnSale && queue.state != QueueState::Paused;
    let none_free = if queue.free == 0 { NONE_FREE } else { "" };

    // A drained queue has the highest threshold, also while it is paused.
    if queue.sale == SaleStage::OnSale
        && (queue.threshold == u64::MAX
            || position.is_some_and(|position| position < queue.threshold))
    {
        if queue.state == QueueState::Paused {
            return (format!("{PAUSED}{none_free}"), Some(u64::MAX));
        }
        let text = "<h2>It is your turn</h2><p>To choose seats, open this page in a browser with \
                    JavaScript, and join with the same e-mail address there. Your turn does not \
                    expire, but seats can run out.</p>";
        return (format!("{text}{none_free}"), Some(u64::MAX));
    }

    let Some(position) = position else {
        let text = "<h2>You are in the queue</h2><p>A draw decides the order. It does not matter \
                    when you joined.</p>";
        return (text.into(), Some(u64::MAX));
    };
    let drawn = if queue.distinct == 0 { queue.early } else { queue.distinct };
    let before = people_before(position, drawn);
    let below = people_before(queue.threshold, drawn);
    let ahead = before.saturating_sub(below);

    // Usually, three seats are enough for two people whose turn comes.
    let last = rounded(below.saturating_add(u64::from(queue.free) * 2 / 3));
    let chance = if before < last { "up to about" } else { "above" };
    let often = if before < last { "usually" } else { "rarely" };
    let text = format!(
        "<h2>You are number {}</h2><p>Seats left: {}. Numbers {chance} {} {often} get one. People \
         before you: {}.</p>{none_free}",
        grouped(before.saturating_add(1)),
        grouped(queue.free.into()),
        grouped(last),
        grouped(ahead)
    );
    let wait_s =
        if is_open { ahead.saturating_mul(60) / queue.per_minute.max(1) } else { u64::MAX };
    (text, Some(wait_s))
}

/// Rounds an estimate down: 62,667 to 60,000.
fn rounded(number: u64) -> u64 {
    let step = (10_u64.pow(number.max(1).ilog10()) / 2).max(1);
    number / step * step
}

/// A number with commas between its groups of three digits.
fn grouped(number: u64) -> String {
    let digits = number.to_string();
    let first = digits.len() % 3;
    let commas =
        |(at, digit): (usize, char)| [Some(',').filter(|_| at > 0 && at % 3 == first), Some(digit)];
    digits.chars().enumerate().flat_map(commas).flatten().collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use boxoffice_ledger::model::merkle::Hash;
    use boxoffice_ledger::model::pricing::PriceRange;
    use boxoffice_ledger::money::Currency;
    use boxoffice_ledger::time::Timestamp;

    #[test]
    fn people_learn_their_chances_without_a_script() {
        let queue = QueueView {
            closes_at: Timestamp(0),
            state: QueueState::Open,
            sale: SaleStage::OnSale,
            count: 10_000_000,
            early: 9_900_000,
            distinct: 9_899_870,
            threshold: 6,
            beacon_late: false,
            per_minute: 1800,
            free: 94_000,
            prices: PriceRange { min: 4_500, max: 18_900 },
            currency: Currency::parse("EUR").unwrap(),
            round: None,
            incarnation: 0,
            kept: 0,
            root: Hash::default(),
            as_of: Timestamp(0),
        };
        let (text, wait_s) = status_text(&queue, Some(0x296d_6c4b_671b_9615));
        assert!(
            text.contains("You are number 3,204,112")
                && text.contains("Numbers above 60,000 rarely get one."),
            "{text}"
        );
        assert_eq!(wait_s, Some(3_204_111 * 60 / 1800));
        assert!(status_text(&queue, Some(5)).0.contains("It is your turn"));

        for position in [5, 6] {
            assert!(!status_text(&queue, Some(position)).0.contains(NONE_FREE));
            assert!(
                status_text(&QueueView { free: 0, ..queue.clone() }, Some(position))
                    .0
                    .contains(NONE_FREE)
            );
        }

        let paused = QueueView { state: QueueState::Paused, ..queue.clone() };
        assert_eq!(status_text(&paused, Some(5)).0, PAUSED);
        assert!(status_text(&paused, Some(6)).0.contains("You are number 1<"));
        assert_eq!(status_text(&QueueView { threshold: u64::MAX, ..paused }, None).0, PAUSED);
        assert!(
            status_text(&QueueView { state: QueueState::Drawing, ..queue.clone() }, None)
                .0
                .contains("You are in the queue")
        );
        assert_eq!(status_text(&QueueView { sale: SaleStage::Closed, ..queue }, Some(5)).1, None);
    }
}
