//! The public record of a queue, for everyone who verifies its draw.

use axum::extract::State;
use axum::http::header;
use boxoffice_ledger::ids::EventId;
use boxoffice_ledger::model::merkle::Hash;
use boxoffice_ledger::model::queue::{Identity, QueueTerms, drand};
use boxoffice_ledger::seats::Closing;
use schemars::JsonSchema;
use serde::Serialize;
use serde_json::{Value, json};

use super::not_signed;
use crate::backend::{
    Context, DrawView, QueueCloseTime, QueueClosing, QueueEntry, QueueProof, QueueTile,
};
use crate::endpoint::extract::{Paging, Path, PathParam, number};
use crate::endpoint::response::{HttpResult, JsonResponse, JsonResult, with_media_type};
use crate::endpoint::schemas::SchemaOf;
use crate::endpoint::{NO_SCOPE, PUBLIC, Routes};
use crate::http::headers;
use crate::http::json::{ListOut, Named, Rfc3339, Text};
use crate::pages::page_cache::Key;
use crate::pages::page_response::{PageReader, Source};
use crate::state::App;

pub fn routes(routes: &mut Routes) {
    let ids: SchemaOf = |_| json!({"type": "string", "description": "16 bytes for each id."});
    routes
        .get("/event/{id}/queue/draw", PUBLIC, NO_SCOPE, draw)
        .summary("getQueueDraw", "Retrieve the terms and the draw of a queue")
        .description(
            "The response is signed. With the join list, everyone can recompute the position of \
             everyone from it.",
        )
        .local()
        .response(200, "The terms and the draw.");
    routes
        .get("/event/{id}/queue/tile/{tile}", PUBLIC, NO_SCOPE, tile)
        .summary("getQueueTile", "Retrieve a part of the join list")
        .description(
            "The ids of 65,536 people, in the order in which they joined. The last tile has fewer.",
        )
        .local()
        .response(200, "The ids.")
        .media("application/octet-stream", ids);
    routes
        .get("/event/{id}/queue/proof/{number}", PUBLIC, NO_SCOPE, proof)
        .summary("getQueueProof", "Retrieve the proof for a place in the join list")
        .description(
            "Leads from the person with this number to the root, as in RFC 9162. Once early \
             joining has ended, the proof for someone who joined early is about the list \
             at that time.",
        )
        .local()
        .response(200, "The proof.");
    routes
        .get("/event/{id}/queue/entry", PUBLIC, NO_SCOPE, entries)
        .summary("listQueueEntries", "List the people who entered")
        .description(
            "In order, with the threshold at that moment, so that everyone can check that nobody \
             entered too early.",
        )
        .response(200, "A page of entries.")
        .read()
        .paged();
}

async fn draw(
    State(app): State<App>,
    pages: PageReader,
    cx: Context,
    Path(event): Path<EventId>,
) -> JsonResult<QueueDrawOut<'static>> {
    let render = async {
        let found = app.backend.queue_draw(cx, event).await?;
        Ok(JsonResponse::new(
            QueueDrawOut::new(event, &found.value, found.revision.incarnation).signed(&app)?,
        )
        .cacheable())
    };
    pages.json(Source::Sale(event), Key::event(("draw", event)), render).await
}

/// The number of a part of the join list, in a path.
struct Tile(u64);

impl PathParam for Tile {
    const OBJECT: &str = "tile";

    fn parse(text: &str) -> Option<Self> {
        number(text).map(Self)
    }

    fn describe() -> (String, Value) {
        (
            "Number of the part, from 0.".into(),
            json!({"type": "integer", "minimum": 0, "maximum": u64::MAX}),
        )
    }
}

async fn tile(
    State(app): State<App>,
    pages: PageReader,
    cx: Context,
    Path((event, Tile(tile))): Path<(EventId, Tile)>,
) -> HttpResult {
    let render = async {
        let QueueTile { ids, is_complete } = app.backend.queue_tile(cx, event, tile).await?;
        let mut response = with_media_type("application/octet-stream", ids);
        response.headers_mut().insert(
            header::CACHE_CONTROL,
            if is_complete { headers::CACHE_FOREVER } else { headers::CACHE_BRIEFLY },
        );
        Ok(response)
    };
    pages.page(Source::Sale(event), Key::query(("tile", event, tile)), render).await
}

/// A person's number in the join list, in a path.
struct JoinNumber(u64);

impl PathParam for JoinNumber {
    const OBJECT: &str = "number";

    fn parse(text: &str) -> Option<Self> {
        number(text).map(Self)
    }

    fn describe() -> (String, Value) {
        (
            "The person's number, from 0.".into(),
            json!({"type": "integer", "minimum": 0, "maximum": u64::MAX}),
        )
    }
}

async fn proof(
    State(app): State<App>,
    cx: Context,
    Path((event, number)): Path<(EventId, JoinNumber)>,
) -> JsonResult<QueueProof> {
    let proof = app.backend.queue_proof(cx, event, number.0).await?;
    Ok(JsonResponse::new(proof).cacheable())
}

async fn entries(
    State(app): State<App>,
    pages: PageReader,
    cx: Context,
    Path(event): Path<EventId>,
    paging: Paging,
) -> JsonResult<ListOut<QueueEntry>> {
    let render = async {
        let found = app.backend.queue_entries(cx, event, paging.limit, paging.cursor()).await?;
        Ok(JsonResponse::page(&found, &paging, QueueEntry::from).cacheable())
    };
    let key = Key::query(("queue entries", event, paging.key()));
    pages.json(Source::Sale(event), key, render).await
}

/// The terms of a queue and its draw. With the join list, everyone can recompute all positions from
/// it.
#[derive(Serialize, JsonSchema)]
pub struct QueueDrawOut<'a> {
    #[schemars(extend("const" = "queue_draw"))]
    object: &'static str,
    event: Text<EventId>,
    closes_at: Rfc3339,
    identities: Vec<Named<Identity>>,
    #[serde(skip_serializing_if = "Option::is_none")]
    opened_before: Option<Rfc3339>,
    /// Staff can change it at any time.
    active_max: u32,
    /// Staff can change it at any time.
    rate_max: u32,
    session_s: u64,
    spread_s: u64,
    /// The name of the public beacon, if the draw has one.
    #[serde(skip_serializing_if = "Option::is_none")]
    beacon: Option<&'a str>,
    /// SHA-256 hash of the secret.
    commitment: Text<Hash>,
    /// Every end of early joining that was announced, oldest first. The last one is in force.
    closes: Vec<QueueCloseTime>,
    /// Rises when the cluster is restored from a backup.
    incarnation: u64,
    /// Present once early joining has ended.
    #[serde(skip_serializing_if = "Option::is_none")]
    closing: Option<ClosingOut>,
    /// Present once the draw has taken place. If nobody joined early, there is none.
    #[serde(skip_serializing_if = "Option::is_none")]
    draw: Option<ResultOut>,
    /// `<kid>.<signature>`: signs the text of the response up to the comma before this member, with
    /// a key of `/.well-known/jwks.json`.
    #[serde(skip_serializing_if = "Option::is_none")]
    signature: Option<String>,
}

/// The list of people who joined early.
#[derive(Serialize, JsonSchema)]
#[schemars(rename = "QueueClosingOut")]
struct ClosingOut {
    #[serde(flatten)]
    closing: QueueClosing,
    /// Where drand publishes this round.
    #[serde(skip_serializing_if = "Option::is_none")]
    beacon_url: Option<String>,
}

impl ClosingOut {
    fn new(closing: Closing, beacon: Option<&str>) -> Self {
        let Closing { at, early, root } = closing;
        let round = beacon.map(|_| drand::round(at));
        Self {
            closing: QueueClosing { at, early, root, beacon_round: round },
            beacon_url: round.map(drand::url),
        }
    }
}

/// The result of a draw.
#[derive(Serialize, JsonSchema)]
#[schemars(rename = "QueueDrawResultOut")]
struct ResultOut {
    secret: Text<Hash>,
    /// The SHA-256 hash of `beacon_signature`. It goes into the seed as text.
    #[serde(skip_serializing_if = "Option::is_none")]
    beacon_value: Option<String>,
    /// drand's signature of the round `beacon_round`.
    #[serde(skip_serializing_if = "Option::is_none")]
    beacon_signature: Option<Text<drand::Signature>>,
    distinct: u64,
    #[serde(skip_serializing_if = "Option::is_none")]
    seed: Option<Text<Hash>>,
}

impl<'a> QueueDrawOut<'a> {
    pub fn new(event: EventId, view: &'a DrawView, incarnation: u64) -> Self {
        let QueueTerms {
            closes_at,
            identities,
            opened_before,
            active_max,
            rate_max,
            session,
            spread,
            beacon,
        } = &view.terms;
        let result = view.draw.as_ref().map(|draw| ResultOut {
            secret: Text(draw.secret),
            beacon_value: draw.beacon.as_ref().map(drand::Signature::value),
            beacon_signature: draw.beacon.map(Text),
            distinct: draw.distinct,
            seed: view.seed.map(Text),
        });
        Self {
            object: "queue_draw",
            event: Text(event),
            closes_at: Rfc3339(*closes_at),
            identities: identities.iter().copied().map(Named).collect(),
            opened_before: opened_before.map(Rfc3339),
            active_max: *active_max,
            rate_max: *rate_max,
            session_s: session.0 / 1000,
            spread_s: spread.0 / 1000,
            beacon: beacon.as_deref(),
            commitment: Text(view.commitment),
            closes: view.closes.iter().map(QueueCloseTime::from).collect(),
            incarnation,
            closing: view.closing.map(|closing| ClosingOut::new(closing, beacon.as_deref())),
            draw: result,
            signature: None,
        }
    }

    pub fn signed(self, app: &App) -> HttpResult<Self> {
        Ok(Self {
            signature: Some(app.queue_terms.sign(&self, &app.tokens).map_err(not_signed)?),
            ..self
        })
    }
}
