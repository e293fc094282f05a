//! The waiting page of a queue. One document serves everyone, for all events: its script reads the
//! public state of the queue and computes the rest (`web/src/wait`). For browsers without scripts,
//! the node computes it, a cookie has the pass, and the page reloads itself.

use askama::Template;
use axum::extract::State;
use axum::http::{HeaderMap, HeaderValue, Uri, header};
use axum::response::Response;
use boxoffice_cluster_config::site::Site;
use boxoffice_ledger::ids::{EventId, PersonId};
use boxoffice_ledger::model::queue::{Positions, late_position, people_before};
use boxoffice_ledger::money::{Currency, Money};
use boxoffice_ledger::seats::QueueState;
use bytes::Bytes;
use serde::Deserialize;
use serde_json::json;

use super::pass::{QueuePassBody, prove};
use crate::args;
use crate::auth::pass::Pass;
use crate::backend::{BrandView, Context, DrawView, PriceBounds, QueuePlace, QueueView, SaleStage};
use crate::endpoint::authenticate::{cookie, cross_site};
use crate::endpoint::extract::{Path, RawBody, number};
use crate::endpoint::payer::Payer;
use crate::endpoint::response::{HttpResult, with_media_type};
use crate::endpoint::schemas::SchemaOf;
use crate::endpoint::{BodyKind, Charge, NO_SCOPE, PUBLIC, Routes};
use crate::http::error::{Code, HttpProblem};
use crate::http::{headers, text};
use crate::limits::SHARED_ADDRESS;
use crate::pages::assets::Assets;
use crate::pages::brand::LogoUrls;
use crate::pages::page_cache::Key;
use crate::pages::page_response::{PageReader, Source};
use crate::pages::texts::Texts;
use crate::route::accounts::sessions;
use crate::state::{App, AppState};

/// After an upgrade or a new brand, caches serve the previous document for some minutes.
const CACHED: HeaderValue =
    HeaderValue::from_static("public, max-age=300, stale-while-revalidate=3600");

/// The cookie of a browser without scripts: `<pass>.<number>.<incarnation>`, followed by `.0` for
/// the position of a bypass. It is sent to the event's waiting page only.
const COOKIE: &str = "boxoffice_queue";

const COOKIE_TTL_S: u64 = 90 * 24 * 60 * 60;
/// The range of the time after which the page without scripts reloads itself, in seconds.
const RELOAD_S: (u64, u64) = (5, 120);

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

#[derive(Template)]
#[template(path = "wait/page.html")]
struct Document<'a> {
    site: &'a Site,
    brand: &'a BrandView,
    logo: Option<LogoUrls>,
    texts: &'a Texts,
    assets: &'a Assets,
    modules: Vec<String>,
}

#[derive(Template)]
#[template(path = "wait/plain.html")]
struct PlainDocument<'a> {
    site: &'a Site,
    brand: &'a BrandView,
    logo: Option<LogoUrls>,
    texts: &'a Texts,
    assets: &'a Assets,
    event: EventId,
    name: String,
    page: PlainPage,
}

fn html_response(app: &AppState, html: Bytes) -> Response {
    let mut response = with_media_type("text/html; charset=utf-8", html);
    response.headers_mut().insert(header::CONTENT_SECURITY_POLICY, app.policies.strict.clone());
    response
}

async fn show(State(app): State<App>, pages: PageReader, _: Path<EventId>) -> HttpResult {
    let assets = &Assets::current();
    let brand = &app.backend.local_brand();
    let render = async {
        let modules = assets.modules(&["wait/wait.js"]);
        let site = &brand.site(&app.config.site);
        let logo = brand.logo();
        let document = Document { site, brand, logo, texts: &app.texts, assets, modules };
        let html = document.to_string();
        let version = headers::content_version(html.as_bytes());
        let mut response = html_response(&app, html.into());
        response.headers_mut().insert(header::CACHE_CONTROL, CACHED);
        headers::set_etag(response.headers_mut(), version);
        Ok(response)
    };
    pages.page(Source::Fixed, Key::file(("waiting page", assets.version(brand))), render).await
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

/// What the page without scripts shows.
#[derive(Default)]
struct PlainPage {
    title: String,
    paragraphs: Vec<String>,
    error: Option<String>,
    next: Option<Step>,
    /// After how many seconds it reloads itself.
    reload_s: Option<u64>,
}

impl PlainPage {
    /// A page with the texts of these ids.
    fn new(texts: &Texts, title: &str, paragraphs: &[&str]) -> Self {
        let paragraphs = paragraphs.iter().map(|id| texts.get(id)).collect();
        Self { title: texts.get(title), paragraphs, ..Self::default() }
    }

    fn form(texts: &Texts, step: Step) -> Self {
        Self { next: Some(step), ..Self::new(texts, "wait-join", &[]) }
    }
}

/// What a person can do next.
enum Step {
    EnterEmail,
    /// Enter the code that was mailed to this address.
    EnterCode(String),
    /// The cookie does not tell whether the place has changed since. Joining finds the present one.
    JoinAgain,
    Leave,
}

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
    payer: Payer,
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
    let code_form = Step::EnterCode(email.clone());
    let proof = QueuePassBody {
        email: Some(email),
        code: Some(code).filter(|code| !code.is_empty()),
        work: None,
        partner: None,
    };
    let shown = match add(&app, cx, payer, event, &proof).await {
        Ok(Some(mut place)) => {
            let shown = plain_view(&app, cx, event, Some(&mut place)).await;
            let mut response = page_response(&app, cx, event, shown).await?;
            set_cookie(&app, &mut response, event, place);
            return Ok(response);
        }
        Ok(None) => PlainPage::form(&app.texts, code_form),
        Err(problem) if problem.code == Code::NotFound => return Err(problem),
        Err(problem) => {
            let step = if proof.code.is_some() { code_form } else { Step::EnterEmail };
            let error = Some(explain(&app.texts, &problem));
            PlainPage { error, ..PlainPage::form(&app.texts, step) }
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
    payer: Payer,
    event: EventId,
    proof: &QueuePassBody,
) -> HttpResult<Option<CookiePlace>> {
    let Some((person, pass)) = prove(app, cx, None, payer, event, proof).await? else {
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
    let texts = &app.texts;
    let page = match shown {
        // A browser does not repeat a failed request by itself, but it reloads a page.
        Err(problem) if problem.code != Code::NotFound => PlainPage {
            error: Some(explain(texts, &problem)),
            reload_s: Some(retry_s(&problem).max(RELOAD_S.0)),
            ..PlainPage::new(texts, "wait-busy", &[])
        },
        shown => shown?,
    };
    let found = app.backend.event(cx, None, event).await;
    let name =
        found.map_or_else(|_| texts.get("wait-queue"), |found| found.value.event.name.clone());
    let assets = &Assets::current();
    let brand = &app.backend.local_brand();
    let site = &brand.site(&app.config.site);
    let logo = brand.logo();
    let document = PlainDocument { site, brand, logo, texts, assets, event, name, page };
    Ok(html_response(app, document.to_string().into()))
}

/// A problem in the site's language. The script of the page chooses among the same texts.
fn explain(texts: &Texts, problem: &HttpProblem) -> String {
    if problem.code.entry().retryable {
        let when = texts.format("page-try-again", &args!(seconds = retry_s(problem).max(2)));
        let is_shared = problem.more.members.contains(&("reason", SHARED_ADDRESS.into()));
        return if is_shared { format!("{when} {}", texts.get("wait-network")) } else { when };
    }
    let reasons = problem.more.members.iter().filter_map(|(name, value)| match *name {
        "errors" => value[0]["code"].as_str(),
        "reason" => value.as_str(),
        _ => None,
    });
    let mut ids = reasons.chain([problem.code.entry().name]).map(|id| format!("wait-error-{id}"));
    texts.get(ids.find(|id| texts.has(id)).as_deref().unwrap_or("wait-error"))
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
    let texts = &app.texts;
    if queue.state == QueueState::Removed {
        let page = PlainPage::new(texts, "page-no-queue", &[]);
        return Ok(PlainPage { next: Some(Step::Leave), ..page });
    }
    let prices = queue.price_bounds.map(|bounds| price_note(texts, bounds, queue.currency));
    let Some(place) = place else {
        let paragraphs = prices.into_iter().collect();
        return Ok(PlainPage { paragraphs, ..PlainPage::form(texts, Step::EnterEmail) });
    };
    match queue.sale {
        SaleStage::Closed => return Ok(PlainPage::new(texts, "wait-closed", &[])),
        SaleStage::Cancelled => return Ok(PlainPage::new(texts, "wait-cancelled", &[])),
        _ => {}
    }

    // A restore from a backup may have lost the join. If it was kept, the person gets the same
    // number.
    if place.incarnation != queue.incarnation {
        *place = find_place(app, cx, event, (place.person, place.pass), queue.incarnation).await?;
    }

    let draw = app.backend.queue_draw(cx, event).await?.value;
    let (mut page, wait_s) = status(texts, &queue, position(&draw, *place));
    page.paragraphs.extend(prices);
    page.next = Some(Step::JoinAgain);
    // People who joined at the same time do not reload at the same time.
    let jitter = (place.person.0 % 8) as u64;
    page.reload_s = Some((wait_s / 12).clamp(RELOAD_S.0, RELOAD_S.1 - 8) + jitter);
    Ok(page)
}

fn price_note(texts: &Texts, bounds: PriceBounds, currency: Currency) -> String {
    let money = |amount| texts.money(Money { amount, currency });
    let id = if bounds.tiers { "wait-price-tiers" } else { "wait-price-moves" };
    texts.format(id, &args!(floor = money(bounds.min), ceiling = money(bounds.max)))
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

/// What the page says until the sale ends, and how many seconds the person has to wait.
fn status(texts: &Texts, queue: &QueueView, position: Option<u64>) -> (PlainPage, u64) {
    let is_open = queue.sale == SaleStage::OnSale && queue.state != QueueState::Paused;
    let none_free = (queue.free == 0).then(|| texts.get("page-none-free"));

    // A drained queue has the highest threshold, also while it is paused.
    if queue.sale == SaleStage::OnSale
        && (queue.threshold == u64::MAX
            || position.is_some_and(|position| position < queue.threshold))
    {
        let mut page = if is_open {
            PlainPage::new(texts, "wait-turn", &["page-turn"])
        } else {
            PlainPage::new(texts, "wait-paused", &["page-paused"])
        };
        page.paragraphs.extend(none_free);
        return (page, u64::MAX);
    }

    let Some(position) = position else {
        return (PlainPage::new(texts, "wait-joined", &["page-draw"]), u64::MAX);
    };
    let drawn = if queue.distinct == 0 { queue.early } else { queue.distinct };
    let before = people_before(position, drawn);
    let below = people_before(queue.threshold, drawn);
    let ahead = before.saturating_sub(below);

    // Usually, three seats are enough for two people whose turn comes.
    let last = rounded(below.saturating_add(u64::from(queue.free) * 2 / 3));
    let chance = if before < last { "wait-likely" } else { "wait-unlikely" };
    let count = |number| grouped(number).replace(',', &texts.get("page-thousands-separator"));
    let title = texts.format("wait-number", &args!(number = count(before.saturating_add(1))));
    let numbers = args!(free = count(queue.free.into()), last = count(last), ahead = count(ahead));
    let chances =
        format!("{} {}", texts.format("page-counts", &numbers), texts.format(chance, &numbers));
    let paragraphs = [chances].into_iter().chain(none_free).collect();
    let wait_s =
        if is_open { ahead.saturating_mul(60) / queue.per_minute.max(1) } else { u64::MAX };
    (PlainPage { title, paragraphs, ..PlainPage::default() }, wait_s)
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
        |(at, digit): (usize, char)| [(at > 0 && at % 3 == first).then_some(','), Some(digit)];
    digits.chars().enumerate().flat_map(commas).flatten().collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use boxoffice_ledger::model::merkle::Hash;
    use boxoffice_ledger::model::pricing::PriceRange;
    use boxoffice_ledger::time::Timestamp;

    #[test]
    fn the_note_on_prices_fits_their_policy() {
        let texts = Texts::of("en").unwrap();
        for (tiers, words) in [(false, "rise and fall"), (true, "in steps")] {
            let bounds = PriceBounds { min: 4_000, max: 8_000, tiers };
            let note = price_note(&texts, bounds, Currency::parse("EUR").unwrap());
            assert!([words, "40.00", "80.00"].iter().all(|part| note.contains(part)), "{note}");
        }
    }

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
            price_bounds: None,
            currency: Currency::parse("EUR").unwrap(),
            round: None,
            incarnation: 0,
            kept: 0,
            root: Hash::default(),
            as_of: Timestamp(0),
        };
        let far = Some(0x296d_6c4b_671b_9615);
        let (page, wait_s) = status(&Texts::of("de").unwrap(), &queue, far);
        assert_eq!(page.title, "Du bist Nummer 3.204.112");
        assert_eq!(wait_s, 3_204_111 * 60 / 1800);

        let texts = Texts::of("en").unwrap();
        let says = |queue: &QueueView, position, words: &str| {
            let (page, _) = status(&texts, queue, position);
            format!("{}. {}", page.title, page.paragraphs.concat()).contains(words)
        };
        assert!(says(&queue, far, "Numbers above 60,000 rarely get one."));
        assert!(says(&queue, Some(5), "It is your turn."));
        assert!(says(&queue, None, "You are in the queue"));
        for position in [Some(5), Some(6)] {
            assert!(!says(&queue, position, "Nothing is left"));
            assert!(says(&QueueView { free: 0, ..queue.clone() }, position, "Nothing is left"));
        }

        let paused = QueueView { state: QueueState::Paused, ..queue };
        assert!(says(&paused, Some(5), "is paused"));
        assert!(says(&paused, Some(6), "You are number 1."));
        assert!(says(&QueueView { threshold: u64::MAX, ..paused }, None, "is paused"));
    }
}
