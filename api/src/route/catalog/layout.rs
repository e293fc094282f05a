//! Layouts: the seating plans from which clients draw a map.

use axum::extract::State;
use axum::http::header;
use boxoffice_ledger::ids::PlanHash;
use boxoffice_ledger::model::plan::{Plan, Point, SeatKind};
use schemars::{Schema, json_schema};
use serde_json::{Value, json};
use strum::VariantNames;

use crate::backend::Context;
use crate::endpoint::extract::{Path, PathParam};
use crate::endpoint::response::{HttpResult, with_media_type};
use crate::endpoint::schemas::SchemaOf;
use crate::endpoint::{NO_SCOPE, PUBLIC, Routes};
use crate::http::headers;
use crate::pages::page_cache::Key;
use crate::pages::page_response::{PageReader, Source};
use crate::route::booking::seat_map::SpecialSeatKinds;
use crate::state::App;
use crate::wire::TextForm;

pub fn routes(routes: &mut Routes) {
    let plain: SchemaOf =
        |schemas| schemas.put("Layout", |_| layout_schema(Form::Plain).to_value());
    let compact: SchemaOf =
        |schemas| schemas.put("CompactLayout", |_| layout_schema(Form::Compact).to_value());
    routes
        .get("/layout/{hash}", PUBLIC, NO_SCOPE, |app, pages, cx, hash| {
            show(app, pages, cx, hash, Form::Plain)
        })
        .summary("getLayout", "Retrieve a layout")
        .description("A layout never changes, so clients can cache it permanently.")
        .local()
        .response(200, "The layout.")
        .media("application/json", plain)
        .etag();
    routes
        .get("/layout/{hash}/compact", PUBLIC, NO_SCOPE, |app, pages, cx, hash| {
            show(app, pages, cx, hash, Form::Compact)
        })
        .summary("getCompactLayout", "Retrieve a layout with relative positions")
        .description(
            "Each seat's `x` and `y` are relative to the previous seat, also across rows and \
             sections. All other positions are absolute. This form compresses to about a third of \
             the other one.",
        )
        .local()
        .response(200, "The layout.")
        .media("application/json", compact)
        .etag();
}

/// How the positions of seats are written.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
enum Form {
    Plain,
    /// Relative to the previous seat. The steps along a row repeat, so they compress well.
    Compact,
}

impl Form {
    fn object(self) -> &'static str {
        if self == Self::Compact { "compact_layout" } else { "layout" }
    }
}

impl PathParam for PlanHash {
    const OBJECT: &str = "layout";

    fn parse(text: &str) -> Option<Self> {
        Self::parse(text).ok()
    }

    fn describe() -> (String, Value) {
        ("Id of the layout.".into(), json!({"type": "string", "pattern": Self::pattern()}))
    }
}

async fn show(
    State(app): State<App>,
    pages: PageReader,
    cx: Context,
    Path(hash): Path<PlanHash>,
    form: Form,
) -> HttpResult {
    let render = async {
        let layout = app.price_lists.layout(&*app.backend, cx, hash).await?;
        let json = layout_bytes(hash, layout.plan(), form);
        let mut response = with_media_type("application/json", json);
        response.headers_mut().insert(header::CACHE_CONTROL, headers::CACHE_FOREVER);
        headers::set_etag(response.headers_mut(), hash);
        Ok(response)
    };
    pages.page(Source::Fixed, Key::file(("layout", hash, form)), render).await
}

/// A complete layout as JSON, from which clients draw a map. Seats are arrays
/// `[name, level, x, y, kind]`, without `kind` for standard seats. They get dense indexes in order
/// of appearance.
fn layout_bytes(hash: PlanHash, plan: &Plan, form: Form) -> Vec<u8> {
    let mut origin = Point::default();
    let mut aisles = plan.aisles().into_iter();
    let sections: Vec<Value> = plan
        .sections
        .iter()
        .map(|section| {
            let rows: Vec<Value> = section
                .rows
                .iter()
                .map(|row| {
                    let seats = row.seats.iter().map(|seat| {
                        let name = &seat.name;
                        let level = seat.level.0;
                        let x = i64::from(seat.at.x) - i64::from(origin.x);
                        let y = i64::from(seat.at.y) - i64::from(origin.y);
                        if form == Form::Compact {
                            origin = seat.at;
                        }
                        match seat.kind {
                            SeatKind::Standard => json!([name, level, x, y]),
                            kind => json!([name, level, x, y, kind.into_str()]),
                        }
                    });
                    let mut row =
                        Value::from_iter([("name", json!(row.name)), ("seats", seats.collect())]);
                    if let Some(aisles) = aisles.next().filter(|aisles| !aisles.is_empty()) {
                        row["aisles"] = aisles.into();
                    }
                    row
                })
                .collect();
            // `json!` would copy the rows.
            Value::from_iter([("name", json!(section.name)), ("rows", rows.into())])
        })
        .collect();
    let areas: Vec<Value> = plan
        .areas
        .iter()
        .map(|area| {
            json!({
                "name": area.name,
                "capacity": area.capacity,
                "level": area.level.0,
                "x": area.at.x,
                "y": area.at.y,
            })
        })
        .collect();
    let levels: Vec<Value> = plan
        .levels
        .iter()
        .map(|level| {
            json!({
                "name": level.name,
                "color": format!("#{:06x}", level.color & 0x00ff_ffff),
            })
        })
        .collect();
    let mut layout = json!({
        "object": form.object(),
        "id": hash.to_string(),
        "name": plan.name,
        "levels": levels,
        "focal": [plan.focal.x, plan.focal.y],
    });
    layout["sections"] = sections.into();
    layout["areas"] = areas.into();
    serde_json::to_vec(&layout).unwrap_or_default()
}

/// The schema for the output of [`layout_bytes`].
fn layout_schema(form: Form) -> Schema {
    let number = json_schema!({"type": "integer"});
    let name = json_schema!({"type": "string"});
    let seat = json_schema!({
        "type": "array",
        "minItems": 4,
        "maxItems": 5,
        "description": "`[name, level, x, y, kind]`. Standard seats have no kind.",
        "prefixItems": [
            name,
            number,
            number,
            number,
            {"enum": SpecialSeatKinds::VARIANTS},
        ],
    });
    let row = json_schema!({
        "type": "object",
        "required": ["name", "seats"],
        "properties": {
            "name": name,
            "seats": {"type": "array", "items": seat},
            "aisles": {
                "type": "array",
                "items": number,
                "description": "The seats that have an aisle before them, counted from 0 in this \
                                row. Aisles follow from the positions.",
            },
        },
    });
    let section = json_schema!({
        "type": "object",
        "required": ["name", "rows"],
        "properties": {"name": name, "rows": {"type": "array", "items": row}},
    });
    let area = json_schema!({
        "type": "object",
        "required": ["name", "capacity", "level", "x", "y"],
        "properties": {"name": name, "capacity": number, "level": number, "x": number, "y": number},
    });
    let level = json_schema!({
        "type": "object",
        "required": ["name", "color"],
        "properties": {"name": name, "color": {"type": "string", "pattern": "^#[0-9a-f]{6}$"}},
    });
    let list = |items: &Schema| json_schema!({"type": "array", "items": items});
    json_schema!({
        "type": "object",
        "description": "A seating plan. Seats are numbered in order of appearance, from 0.",
        "required": ["object", "id", "name", "levels", "focal", "sections", "areas"],
        "properties": {
            "object": {"const": form.object()},
            "id": {"type": "string", "pattern": "^lay_[0-9a-f]{64}$"},
            "name": name,
            "levels": list(&level),
            "focal": {"type": "array", "items": number, "minItems": 2, "maxItems": 2},
            "sections": list(&section),
            "areas": list(&area),
        },
    })
}
