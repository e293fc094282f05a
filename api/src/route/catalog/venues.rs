//! Venues and their seating plans.

use std::sync::Arc;

use axum::extract::State;
use axum::http::StatusCode;
use boxoffice_import::{Fix, ImportError, Imported, Problems, zones};
use boxoffice_ledger::command::Venue;
use boxoffice_ledger::ids::{PlanHash, VenueId};
use boxoffice_ledger::limits::{LABEL_CHARS_MAX, NAME_CHARS_MAX, STREET_ADDRESS_CHARS_MAX};
use bytes::Bytes;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::json;

use crate::backend::{Context, Problem, Revision, VenueInput, WriteContext, Written};
use crate::bugs;
use crate::endpoint::extract::{IfMatch, Json, Paging, Path, Query, RawBody};
use crate::endpoint::response::{HttpResult, JsonResponse, JsonResult};
use crate::endpoint::schemas::SchemaOf;
use crate::endpoint::{COORDINATOR, EVENTS, NO_SCOPE, PUBLIC, Routes};
use crate::http::check::{Check, Variant};
use crate::http::error::Code::{FieldFrozen, PreconditionRequired, VersionMismatch, WrongState};
use crate::http::error::{Code, HttpProblem};
use crate::http::json::{ListOut, Text};
use crate::http::text;
use crate::pages::page_cache::Key;
use crate::pages::page_response::{PageReader, Source};
use crate::state::App;

pub fn routes(routes: &mut Routes) {
    let plan: SchemaOf = |_| {
        json!({
            "type": "object",
            "description": "A layout, a pretix seating plan, a seats.io chart, or the size of a \
                            plan to generate: `{\"standing\": {\"capacity\": 500}}`, and likewise \
                            `hall` or `bowl`. A layout has the form that `GET /layout/{hash}` \
                            returns, but needs only `sections` or `areas`. Its seats are `[name, \
                            level, x, y]`, optionally with the kind `accessible`, `companion` or \
                            `restricted`. In every format, the positions decide the order of the \
                            seats and the aisles: leave out one seat to draw an aisle. Errors are \
                            listed with JSON pointers.",
        })
    };
    routes
        .get("/venue", PUBLIC, NO_SCOPE, list)
        .summary("listVenues", "List venues")
        .response(200, "A page of venues.")
        .read()
        .paged();
    routes
        .get("/venue/{id}", PUBLIC, NO_SCOPE, show)
        .summary("getVenue", "Retrieve a venue")
        .response(200, "The venue.")
        .read()
        .etag();
    routes
        .post("/venue", COORDINATOR, EVENTS, create)
        .summary("createVenue", "Create a venue")
        .description("`name`, `city` and `time_zone` are required.")
        .request(json!({
            "name": "Arena North",
            "city": "Bergen",
            "country": "NO",
            "time_zone": "Europe/Oslo",
        }))
        .response(201, "The venue.")
        .written()
        .location()
        .etag()
        .problems(&[WrongState]);
    routes
        .patch("/venue/{id}", COORDINATOR, EVENTS, change)
        .summary("changeVenue", "Update a venue")
        .description(
            "`time_zone` is fixed while the venue has events, because their local times \
             would change.",
        )
        .request(json!({"name": "Arena North West"}))
        .response(200, "The venue.")
        .written()
        .etag()
        .problems(&[VersionMismatch, PreconditionRequired, FieldFrozen, WrongState]);
    routes
        .post("/venue/{id}/plan", COORDINATOR, EVENTS, put_plan)
        .body_max(boxoffice_import::UPLOAD_BYTES_MAX)
        .summary("putPlan", "Upload the seating plan of a venue")
        .description("Existing events keep the plan that they were created with.")
        .request_schema(plan)
        .request(json!({
            "name": "Hall",
            "categories": [{"name": "Stalls", "color": "#7f4a91"}],
            "zones": [{
                "name": "A",
                "position": {"x": 0, "y": 0},
                "rows": [{
                    "row_number": "1",
                    "position": {"x": 0, "y": 0},
                    "seats": [{
                        "seat_number": "1",
                        "category": "Stalls",
                        "position": {"x": 0, "y": 0},
                    }],
                }],
            }],
        }))
        .response(201, "The venue, with warnings about the plan.")
        .written()
        .etag()
        .problems(&[WrongState]);
}

/// The route for plans that belong to no venue.
pub fn layout_routes(routes: &mut Routes) {
    routes
        .post("/layout", COORDINATOR, EVENTS, put_layout)
        .no_idempotency_key()
        .body_max(boxoffice_import::UPLOAD_BYTES_MAX)
        .summary("createLayout", "Upload a seating plan for events")
        .description("Use its id as the `plan` of an event. The same plan always gets the same id.")
        .request_schema(|_| {
            json!({
                "type": "object",
                "description": "A plan in any format of POST /venue/{id}/plan.",
            })
        })
        .request(json!({"standing": {"capacity": 500}}))
        .response(201, "The layout, with warnings about the plan.")
        .location();
}

async fn list(
    State(app): State<App>,
    pages: PageReader,
    cx: Context,
    paging: Paging,
) -> JsonResult<ListOut<VenueOut<'static>>> {
    let render = async {
        let found = app.backend.venues(cx, paging.limit, paging.cursor()).await?;
        Ok(JsonResponse::page(&found, &paging, |venue| VenueOut::new(venue)).cacheable())
    };
    pages.json(Source::Catalog, Key::query(("venues", paging.key())), render).await
}

async fn show(
    State(app): State<App>,
    pages: PageReader,
    cx: Context,
    Path(venue): Path<VenueId>,
) -> JsonResult<VenueOut<'static>> {
    let render = async {
        let found = app.backend.venue(cx, venue).await?;
        Ok(JsonResponse::read(&found, VenueOut::new(&found.value))
            .etag(found.value.version)
            .cacheable())
    };
    pages.json(Source::Catalog, Key::query(("venue", venue)), render).await
}

async fn create(
    State(app): State<App>,
    write: WriteContext,
    Json(body): Json<VenueInput>,
) -> JsonResult<VenueOut<'static>> {
    let done = app.backend.put_venue(write, None, checked(&body, true)?).await?;
    Ok(written(&done).created(format_args!("/venue/{}", done.value.id)))
}

async fn change(
    State(app): State<App>,
    write: WriteContext,
    Path(venue): Path<VenueId>,
    IfMatch(version): IfMatch,
    Json(body): Json<VenueInput>,
) -> JsonResult<VenueOut<'static>> {
    Ok(written(
        &app.backend.put_venue(write, Some((venue, version)), checked(&body, false)?).await?,
    ))
}

fn written(done: &Written<Arc<Venue>>) -> JsonResponse<VenueOut<'static>> {
    JsonResponse::written(done, VenueOut::new(&done.value).at(done.revision))
        .etag(done.value.version)
}

#[derive(Deserialize, JsonSchema)]
struct PlanQuery {
    /// Correct errors in the upload automatically.
    fix: Option<Variant<Fix>>,
}

async fn put_plan(
    State(app): State<App>,
    write: WriteContext,
    Path(venue): Path<VenueId>,
    Query(query): Query<PlanQuery>,
    RawBody(body): RawBody,
) -> JsonResult<VenuePlanOut<'static>> {
    let imported = query.read(body).await?;
    let done = app.backend.put_plan(write.renewed(), venue, imported.plan).await?;
    let venue = VenueOut::new(&done.value).at(done.revision);
    Ok(JsonResponse::written(&done, VenuePlanOut::new(venue, &imported.warnings))
        .status(StatusCode::CREATED)
        .etag(done.value.version))
}

async fn put_layout(
    State(app): State<App>,
    cx: Context,
    Query(query): Query<PlanQuery>,
    RawBody(body): RawBody,
) -> JsonResult<StoredLayoutOut<'static>> {
    let Imported { plan, warnings } = query.read(body).await?;
    let hash = app.backend.store_plan(cx, &plan).await?;
    let levels = plan.levels.iter().map(|level| level.name.as_str()).collect();
    let warnings = WarningOut::list(&warnings);
    let out = StoredLayoutOut {
        object: "layout",
        id: Text(hash),
        capacity: plan.capacity(),
        levels,
        warnings,
    };
    Ok(JsonResponse::new(out).created(format_args!("/layout/{hash}")))
}

impl PlanQuery {
    async fn read(&self, upload: Bytes) -> HttpResult<Imported> {
        let fix = self.fix.map_or(Ok(Fix::None), |name| name.checked("?fix"))?;
        read_plan(upload, fix).await?.map_err(refused)
    }
}

/// Reads an uploaded plan on another thread: parsing several megabytes would block one that serves
/// other requests.
pub async fn read_plan(upload: Bytes, fix: Fix) -> HttpResult<Result<Imported, ImportError>> {
    let read = tokio::task::spawn_blocking(move || {
        let json = boxoffice_import::text::decode(&upload, None);
        boxoffice_import::read_plan(&text::normalize_json(json.as_bytes()), fix)
    });
    let read = bugs::joined(read).await?;
    if let Ok(Err(problems)) = read.as_ref().map(|imported| imported.plan.validate()) {
        let problems: Vec<Problem> = problems
            .iter()
            .map(|problem| Problem {
                pointer: String::new(),
                code: "invalid_plan",
                detail: problem.to_string(),
            })
            .collect();
        return Err(HttpProblem::invalid(&problems));
    }
    Ok(read)
}

/// A stored seating plan. GET /layout/{hash} has its seats.
#[derive(Serialize, JsonSchema)]
struct StoredLayoutOut<'a> {
    #[schemars(extend("const" = "layout"))]
    object: &'static str,
    id: Text<PlanHash>,
    capacity: u32,
    /// The names of its price levels.
    levels: Vec<&'a str>,
    warnings: Vec<WarningOut>,
}

/// The problem for a refused upload. It names a fix if that fix alone corrects the upload.
fn refused(error: ImportError) -> HttpProblem {
    let detail = error.to_string();
    match error {
        ImportError::TooLarge => HttpProblem::new(Code::PayloadTooLarge, detail),
        ImportError::Malformed(_) => HttpProblem::new(Code::MalformedRequest, detail),
        ImportError::UnknownFormat => HttpProblem::field("", "unknown_format", detail),
        ImportError::Invalid(problems) => {
            let problem = HttpProblem::new(Code::ValidationFailed, detail)
                .with(
                    "errors",
                    serde_json::to_value(WarningOut::list(&problems)).unwrap_or_default(),
                )
                .with("errors_total", problems.total().into());
            match problems.fix() {
                Some(fix) => problem.with("fix", format!("?fix={fix}").into()),
                None => problem,
            }
        }
    }
}

fn checked(body: &VenueInput, is_new: bool) -> HttpResult<VenueInput> {
    let mut check = Check::default();
    let input = body.checked(&mut check, "", is_new);
    check.done()?;
    Ok(input)
}

impl VenueInput {
    /// Checks the fields. `pointer` is that of the body within its request.
    pub(super) fn checked(&self, check: &mut Check, pointer: &str, is_new: bool) -> Self {
        let field = |name| format!("{pointer}/{name}");
        for (name, value) in
            [("name", &self.name), ("city", &self.city), ("time_zone", &self.time_zone)]
        {
            if is_new && value.is_none() {
                check.add_problem(field(name), "missing", "is required for a new venue");
            }
        }

        let input = Self {
            name: self.name.as_deref().map(|text| check.line(&field("name"), text, NAME_CHARS_MAX)),
            city: self
                .city
                .as_deref()
                .map(|text| check.line(&field("city"), text, LABEL_CHARS_MAX)),
            country: self.country.clone(),
            time_zone: self.time_zone.clone(),
            address: self
                .address
                .as_deref()
                .map(|text| check.optional_line(&field("address"), text, STREET_ADDRESS_CHARS_MAX)),
        };
        if let Some(country) = &input.country
            && !country.is_empty()
            && !(country.len() == 2 && country.bytes().all(|byte| byte.is_ascii_uppercase()))
        {
            check.add_problem(
                field("country"),
                "invalid",
                "must be an ISO 3166 alpha-2 code such as DE",
            );
        }
        if input.time_zone.as_deref().is_some_and(|zone| zones::find(zone).is_none()) {
            check.add_problem(
                field("time_zone"),
                "invalid",
                "must be an IANA time zone such as Europe/Berlin",
            );
        }
        input
    }
}

/// A venue.
#[derive(Serialize, JsonSchema)]
pub struct VenueOut<'a> {
    #[schemars(extend("const" = "venue"))]
    object: &'static str,
    id: Text<VenueId>,
    name: &'a str,
    #[serde(skip_serializing_if = "Option::is_none")]
    address: Option<&'a str>,
    city: &'a str,
    country: &'a str,
    time_zone: &'a str,
    #[serde(skip_serializing_if = "Option::is_none")]
    layout: Option<Text<PlanHash>>,
    capacity: u32,
    version: u64,
    #[serde(skip_serializing_if = "Option::is_none")]
    revision: Option<Text<Revision>>,
}

impl<'a> VenueOut<'a> {
    pub fn new(venue: &'a Venue) -> Self {
        Self {
            object: "venue",
            id: Text(venue.id),
            name: &venue.name,
            address: venue.address.as_deref(),
            city: &venue.city,
            country: &venue.country,
            time_zone: &venue.time_zone,
            layout: venue.plan.map(Text),
            capacity: venue.capacity,
            version: venue.version,
            revision: None,
        }
    }

    /// Adds the revision that wrote the venue.
    pub fn at(mut self, revision: Revision) -> Self {
        self.revision = Some(Text(revision));
        self
    }
}

/// A venue with the warnings about its new plan.
#[derive(Serialize, JsonSchema)]
struct VenuePlanOut<'a> {
    #[serde(flatten)]
    venue: VenueOut<'a>,
    warnings: Vec<WarningOut>,
    warnings_total: usize,
}

/// Something that was accepted, but may be a mistake.
#[derive(Serialize, JsonSchema)]
pub struct WarningOut {
    pointer: String,
    code: &'static str,
    detail: String,
}

impl<'a> VenuePlanOut<'a> {
    fn new(venue: VenueOut<'a>, warnings: &'a Problems) -> Self {
        Self { venue, warnings: WarningOut::list(warnings), warnings_total: warnings.total() }
    }
}

impl WarningOut {
    pub fn new(problem: &crate::backend::Problem) -> Self {
        Self {
            pointer: problem.pointer.clone(),
            code: problem.code,
            detail: problem.detail.clone(),
        }
    }

    /// The first warnings.
    pub fn list(problems: &Problems) -> Vec<Self> {
        problems
            .listed
            .iter()
            .map(|one| Self {
                pointer: one.pointer.clone(),
                code: one.code.into_str(),
                detail: one.detail.clone(),
            })
            .collect()
    }
}
