//! Import of many events in one request.

mod file;

use std::collections::BTreeSet;

use axum::extract::State;
use boxoffice_ledger::ids::EventId;
use boxoffice_ledger::limits::{
    DESCRIPTION_CHARS_MAX, EVENT_DURATION_MAX, LABEL_CHARS_MAX, NAME_CHARS_MAX, PERFORMERS_MAX,
    PRICE_MAX,
};
use boxoffice_ledger::model::orders::TaxRate;
use boxoffice_ledger::money::Currency;
use boxoffice_ledger::time::{Millis, Timestamp};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::json;

use super::event_body::{PER_USER, PER_USER_MAX};
use crate::backend::{
    Caller, Context, ImportItem, ImportMode, ImportOutcome, ImportPerformer, ImportPlace,
    ImportReport, ImportTally, MissingEvent, Problem,
};
use crate::endpoint::extract::{Json, Query};
use crate::endpoint::list_file::{FileMessageOut, ListFile, SkippedEntryOut};
use crate::endpoint::response::{HttpResult, JsonResponse, JsonResult};
use crate::endpoint::{BodyKind, COORDINATOR, EVENTS, Routes};
use crate::http::check::{Check, SERIES};
use crate::http::error::HttpProblem;
use crate::http::json::{AmountBody, Named, Text};
use crate::state::App;
use crate::zones;
use file::{Fee, FileQuery, Upload};

/// Most events in one request.
const EVENTS_MAX: usize = 500;
/// Largest body, in bytes.
const IMPORT_BYTES_MAX: usize = 2 * 1024 * 1024;
/// Longest key, in characters.
const KEY_CHARS_MAX: usize = 300;
/// Largest capacity of a venue without numbered seats.
const CAPACITY_MAX: u64 = 1_000_000;

pub fn routes(routes: &mut Routes) {
    routes
        .post("/event/import", COORDINATOR, EVENTS, import)
        .body_max(IMPORT_BYTES_MAX)
        .body_kind(BodyKind::JsonOrCsv)
        .summary("importEvents", "Import events")
        .description(
            "Creates drafts of the events that do not exist yet, with their venues and performers. \
             `key` is the id of an event at its source and identifies it permanently. An entry \
             that differs from its existing event is refused, unless that is a draft which was \
             edited since. Each event has its own result.\n\n\
             The body can also be a CSV file with at most 500 events. The query supplies what the \
             file lacks. CSV needs the columns `name`, `start` (in the venue's local time), \
             `venue`, `city`, `time_zone`, `price` (such as 25.00 or 25,00) and `currency`. It may \
             have `capacity`, `tax`, `series`, `country`, `end`, `description`, `category`, \
             `performers`, `key`, and a column for each price level, such as `price Stalls`. \
             Entries that cannot be read are in `skipped`. If none can be \
             read, the response is 422.",
        )
        .request(json!({
            "events": [{
                "key": "season-2031:14934",
                "name": "An Evening of Quartets",
                "starts_at": "2031-05-01T19:30:00+02:00",
                "venue": {
                    "name": "Old Hall",
                    "city": "Berlin",
                    "country": "DE",
                    "time_zone": "Europe/Berlin",
                    "capacity": 450,
                },
                "performers": [{"name": "The Quartet", "genre": "string quartet"}],
                "currency": "EUR",
                "price": 4500,
            }],
        }))
        .response(200, "The result for each event.")
        .written();
}

async fn import(
    State(app): State<App>,
    cx: Context,
    caller: Caller,
    Query(query): Query<FileQuery>,
    list: ListFile,
    json: HttpResult<Json<ImportBody>>,
) -> JsonResult<ImportOut<'static>> {
    let mode = match (query.publish, query.allow_overlap) {
        (Some(true), Some(true)) => ImportMode::PublishAll,
        (Some(true), _) => ImportMode::Publish,
        _ => ImportMode::Drafts,
    };
    let capacity = query.capacity.as_ref().map(|capacity| capacity.0);
    let fee = query.fee()?;
    let options = query.options()?;
    let mut body = match json {
        Ok(Json(body)) => Upload { events: body.events, ..Upload::default() },
        Err(_) => file::read(list, options).await?,
    };
    if body.events.is_empty() || body.events.len() > EVENTS_MAX {
        return Err(HttpProblem::field(
            "/events",
            "out_of_range",
            format!("must contain 1 to {EVENTS_MAX} events"),
        ));
    }

    let mut keys = BTreeSet::new();
    let mut items = Vec::new();
    let mut wrong = Vec::new();
    for (number, event) in body.events.iter().enumerate() {
        match item(event, !keys.insert(event.key.trim()), capacity, fee, app.now()) {
            Ok(item) => items.push(item),
            Err(problems) => wrong.push((number, problems)),
        }
    }

    let mut done = app.backend.import_events(cx.renewed(), caller, items, mode).await?;
    // Ascending positions, so that each insertion restores the order of the request.
    for (number, problems) in wrong {
        done.value.outcomes.insert(number, ImportOutcome::Refused(problems));
    }
    body.warnings.append(&mut done.value.warnings);
    Ok(JsonResponse::written(&done, ImportOut::new(&body, &done.value)))
}

/// Checks one event of the request. The pointers in problems are relative to the event.
fn item(
    body: &ImportEventBody,
    repeated: bool,
    default_capacity: Option<u32>,
    fee: Fee,
    now: Timestamp,
) -> Result<ImportItem, Vec<Problem>> {
    let mut check = Check::default();
    if repeated {
        check.add_problem("/key", "duplicate", "another event in this request has the same key");
    }

    let currency = check.currency("/currency", &body.currency);
    let (price, level_prices) = prices(&mut check, body, currency.unwrap_or(Currency::NONE));
    check.range(
        "/per_user_limit",
        u64::from(body.per_user_limit.unwrap_or(0)),
        0,
        PER_USER_MAX.into(),
    );
    let performers = body.performers.as_deref().unwrap_or_default();
    if performers.len() > PERFORMERS_MAX {
        check.add_problem(
            "/performers",
            "too_many",
            format!("must contain at most {PERFORMERS_MAX} performers"),
        );
    }

    let mut named = Vec::new();
    for (at, performer) in performers.iter().take(PERFORMERS_MAX).enumerate() {
        let name = check.line(&format!("/performers/{at}/name"), &performer.name, NAME_CHARS_MAX);
        let genre = performer.genre.as_deref().unwrap_or_default();
        let genre = check.optional_line(&format!("/performers/{at}/genre"), genre, LABEL_CHARS_MAX);
        named.push(ImportPerformer { name, genre: Some(genre) });
    }

    let key = check.line("/key", &body.key, KEY_CHARS_MAX);
    let name = check.line("/name", &body.name, NAME_CHARS_MAX);
    let description = check.lines(
        "/description",
        body.description.as_deref().unwrap_or_default(),
        DESCRIPTION_CHARS_MAX,
    );
    let category = check.optional_line(
        "/category",
        body.category.as_deref().unwrap_or_default(),
        LABEL_CHARS_MAX,
    );
    let series = check.series("/series", body.series.as_deref());
    let tax = body.tax_ppm.map(TaxRate);
    check.range("/tax_ppm", body.tax_ppm.unwrap_or(0).into(), 0, TaxRate::PPM_MAX.into());
    let place = place(&mut check, &body.venue, default_capacity);
    let starts_at = check.future("/starts_at", &body.starts_at, now);
    let duration = body.ends_at.as_deref().map(|text| duration(&mut check, starts_at, text));
    check.found()?;
    // An invalid currency was refused above.
    let currency = currency.ok_or_else(Vec::new)?;
    Ok(ImportItem {
        key,
        name,
        description,
        category,
        series,
        joins_series: body.joins_series == Some(true),
        place,
        performers: named,
        starts_at,
        duration,
        currency,
        price,
        level_prices,
        tax,
        fee: fee.of(currency),
        replaces_fee: fee.is_replacing,
        per_user_limit: body.per_user_limit.unwrap_or(PER_USER),
    })
}

/// The price of every place, and those of single levels.
fn prices(
    check: &mut Check,
    body: &ImportEventBody,
    currency: Currency,
) -> (Option<u64>, Vec<(String, u64)>) {
    let checked = |check: &mut Check, pointer: &str, price: AmountBody| {
        let price = price.checked(check, pointer, currency);
        check.range(pointer, price, 0, PRICE_MAX);
        price
    };
    let levels = body.level_prices.as_deref().unwrap_or_default();
    if body.price.is_none() && levels.is_empty() {
        check.add_problem("/price", "missing", "is required without level_prices");
    }
    let mut level_prices = Vec::new();
    for (at, LevelPriceBody { level, price }) in levels.iter().enumerate() {
        let level = check.line(&format!("/level_prices/{at}/level"), level, NAME_CHARS_MAX);
        level_prices.push((level, checked(check, &format!("/level_prices/{at}/price"), *price)));
    }
    (body.price.map(|price| checked(check, "/price", price)), level_prices)
}

fn duration(check: &mut Check, starts_at: Timestamp, ends_at: &str) -> Millis {
    let ends_at = check.timestamp("/ends_at", ends_at);
    let duration = ends_at.since(starts_at);
    // A time that is not valid reads as 0, and already has its problem.
    if starts_at.min(ends_at) > Timestamp(0)
        && (duration == Millis(0) || duration > EVENT_DURATION_MAX)
    {
        check.add_problem(
            "/ends_at",
            "out_of_range",
            "must be after the start, by at most 366 days",
        );
    }
    duration
}

fn place(check: &mut Check, venue: &ImportVenueBody, default_capacity: Option<u32>) -> ImportPlace {
    let country = venue.country.clone().unwrap_or_default();
    if !(country.is_empty()
        || (country.len() == 2 && country.bytes().all(|byte| byte.is_ascii_uppercase())))
    {
        check.add_problem(
            "/venue/country",
            "invalid",
            "must be an ISO 3166 alpha-2 code such as DE",
        );
    }
    if zones::find(&venue.time_zone).is_none() {
        check.add_problem(
            "/venue/time_zone",
            "unknown_time_zone",
            "must be an IANA time zone such as America/New_York",
        );
    }
    if let Some(capacity) = venue.capacity.or(default_capacity) {
        check.range("/venue/capacity", capacity.into(), 1, CAPACITY_MAX);
    }
    ImportPlace {
        name: check.line("/venue/name", &venue.name, NAME_CHARS_MAX),
        city: check.optional_line("/venue/city", &venue.city, LABEL_CHARS_MAX),
        country,
        time_zone: venue.time_zone.clone(),
        capacity: venue.capacity,
        default_capacity,
    }
}

/// Events to import. An existing draft only gains a tax rate and a series that it lacks.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct ImportBody {
    /// At most 500.
    #[schemars(length(min = 1, max = 500))]
    events: Vec<ImportEventBody>,
}

/// An event with its key at the source.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct ImportEventBody {
    /// Id of the event at its source, at most 300 characters. It identifies the event permanently,
    /// across all files and callers.
    key: String,
    /// The name that buyers see.
    name: String,
    /// The description that buyers see.
    description: Option<String>,
    /// Such as "concert".
    category: Option<String>,
    /// The key of its series, as in POST /event.
    #[schemars(pattern(SERIES))]
    series: Option<String>,
    /// Makes it one series with the coming events of its name at its venue. `series` then counts
    /// only if they have none.
    joins_series: Option<bool>,
    /// The venue is found by name, city and time zone, or created.
    venue: ImportVenueBody,
    /// Performers are found by name, or created; at most 32.
    performers: Option<Vec<ImportPerformer>>,
    /// RFC 3339 with an offset from UTC.
    starts_at: String,
    /// When the event ends, in the same form.
    ends_at: Option<String>,
    /// ISO 4217 code.
    currency: String,
    /// Price of every place whose level is not in `level_prices`, in minor units.
    price: Option<AmountBody>,
    /// The prices of single levels.
    #[schemars(length(min = 1))]
    level_prices: Option<Vec<LevelPriceBody>>,
    /// The tax that the price includes, in parts per million: 70000 is 7 %.
    #[schemars(range(max = TaxRate::PPM_MAX))]
    tax_ppm: Option<u32>,
    /// Most tickets per user; 0 = no limit.
    per_user_limit: Option<u32>,
}

/// The price of one level of the seating plan.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct LevelPriceBody {
    /// Its name. A number stands for the level whose name ends with it, or else for that position
    /// in the plan, from 1.
    level: String,
    /// In minor units.
    price: AmountBody,
}

/// A venue. A new one has no numbered seats.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct ImportVenueBody {
    /// The name that buyers see.
    name: String,
    /// City.
    city: String,
    /// ISO 3166 alpha-2 code.
    country: Option<String>,
    /// IANA name.
    time_zone: String,
    /// Number of places. By default, those of the venue's seating plan.
    capacity: Option<u32>,
}

/// The result of an import.
#[derive(Serialize, JsonSchema)]
struct ImportOut<'a> {
    #[schemars(extend("const" = "import"))]
    object: &'static str,
    created: usize,
    existing: usize,
    refused: usize,
    venues: ImportTally,
    performers: ImportTally,
    data: Vec<ImportEventOut<'a>>,
    /// The entries of a file that could not be read, at most 1,000. They are not in `data`.
    skipped: &'a [SkippedEntryOut],
    /// The coming events of earlier imports that this one lacks, such as a date before its
    /// correction. They stay as they are.
    missing: Vec<MissingEventOut<'a>>,
    /// What was assumed or left out, and the events that overlap others at their venue.
    warnings: Vec<String>,
    /// The parts of each of `warnings`.
    warning_messages: Vec<FileMessageOut>,
}

/// An event that an import lacks.
#[derive(Serialize, JsonSchema)]
struct MissingEventOut<'a> {
    id: Text<EventId>,
    name: &'a str,
    /// At its venue, as in `2031-05-01 19:30`.
    starts_local: &'a str,
}

/// The result for one event.
#[derive(Serialize, JsonSchema)]
struct ImportEventOut<'a> {
    key: &'a str,
    /// Where the event is in a file, such as "line 3".
    #[serde(skip_serializing_if = "Option::is_none")]
    source: Option<String>,
    /// The number of that line.
    #[serde(skip_serializing_if = "Option::is_none")]
    line: Option<u64>,
    #[schemars(with = "Named<ImportOutcome>")]
    state: &'static str,
    #[serde(skip_serializing_if = "Option::is_none")]
    id: Option<Text<EventId>>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    errors: Vec<ImportProblemOut<'a>>,
}

/// A problem with an event.
#[derive(Serialize, JsonSchema)]
struct ImportProblemOut<'a> {
    pointer: &'a str,
    code: &'a str,
    detail: &'a str,
    /// For `no_summer_time`: the time zone that was probably meant.
    #[serde(skip_serializing_if = "Option::is_none")]
    proposal: Option<&'static str>,
}

impl<'a> ImportOut<'a> {
    fn new(upload: &'a Upload, report: &'a ImportReport) -> Self {
        let ImportReport { outcomes, venues, performers, .. } = report;
        let count = |test: fn(&ImportOutcome) -> bool| {
            outcomes.iter().filter(|outcome| test(outcome)).count()
        };
        Self {
            object: "import",
            created: count(|outcome| matches!(outcome, ImportOutcome::Created(_))),
            existing: count(|outcome| matches!(outcome, ImportOutcome::Existing(_))),
            refused: count(|outcome| matches!(outcome, ImportOutcome::Refused(_))),
            venues: *venues,
            performers: *performers,
            data: (upload.events.iter().zip(outcomes).enumerate())
                .map(|(at, (body, outcome))| event(body, upload.lines.get(at).copied(), outcome))
                .collect(),
            skipped: &upload.skipped,
            missing: (report.missing.iter())
                .map(|MissingEvent { id, name, starts_local }| MissingEventOut {
                    id: Text(*id),
                    name,
                    starts_local,
                })
                .collect(),
            warnings: upload.warnings.iter().map(ToString::to_string).collect(),
            warning_messages: upload.warnings.iter().map(FileMessageOut::new).collect(),
        }
    }
}

fn event<'a>(
    body: &'a ImportEventBody,
    line: Option<u64>,
    outcome: &'a ImportOutcome,
) -> ImportEventOut<'a> {
    let problem = |problem: &'a Problem| ImportProblemOut {
        pointer: &problem.pointer,
        code: problem.code,
        detail: &problem.detail,
        proposal: zones::instead_of(&body.venue.time_zone)
            .filter(|_| problem.code == "no_summer_time"),
    };
    let (id, errors) = match outcome {
        ImportOutcome::Created(id) => (Some(Text(*id)), Vec::new()),
        ImportOutcome::Existing(id) => (Some(Text(*id)), Vec::new()),
        ImportOutcome::Refused(problems) => (None, problems.iter().map(problem).collect()),
    };
    let source = line.map(|line| format!("line {line}"));
    ImportEventOut { key: body.key.trim(), source, line, state: outcome.into(), id, errors }
}
