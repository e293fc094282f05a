//! Answers about events, venues, performers and layouts.

use boxoffice_ledger::command::{Event, EventStatus, Performer, Venue};
use boxoffice_ledger::ids::{EventId, HoldId, PerformerId, PlanHash, VenueId};
use boxoffice_ledger::plan::{Plan, SeatKind};
use boxoffice_ledger::states::SaleState;
use schemars::{JsonSchema, Schema, json_schema};
use serde::Serialize;
use serde_json::{Value, json};
use strum::{IntoStaticStr, VariantNames};

use super::{EntryOut, ImageOut, LocalTime, MoneyOut, Named, PolicyOut, Rfc3339, Text, money};
use crate::backend::{EventView, Revision, SaleRound, SaleStage, SaleView};
use boxoffice_import::Problems;

/// The references that are expanded to whole objects.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Expand {
    pub venue: bool,
    pub performers: bool,
    pub event: bool,
}

/// An event.
#[derive(Serialize, JsonSchema)]
pub struct EventOut<'a> {
    #[schemars(extend("const" = "event"))]
    object: &'static str,
    id: Text<EventId>,
    name: &'a str,
    description: &'a str,
    category: &'a str,
    status: Named<PublicStatus>,
    starts_at: Rfc3339,
    time_zone: &'a str,
    /// The start in the local time of the event's city, with the offset from UTC.
    #[schemars(with = "Rfc3339")]
    starts_local: LocalTime,
    /// When the event ends, if that is known.
    #[serde(skip_serializing_if = "Option::is_none")]
    ends_at: Option<Rfc3339>,
    /// The start before the event was postponed.
    #[serde(skip_serializing_if = "Option::is_none")]
    previous_start: Option<Rfc3339>,
    venue: Ref<VenueId, VenueOut<'a>>,
    performers: Vec<Ref<PerformerId, PerformerOut<'a>>>,
    layout: Text<PlanHash>,
    /// The current prices.
    prices: Vec<PriceOut>,
    /// Whether a price can change. GET /event/{id}/price has the details.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    moving_prices: bool,
    per_user_limit: u32,
    lapses_max: u32,
    hold_ttl_s: u64,
    orphan_rule: bool,
    refunds: PolicyOut,
    #[serde(skip_serializing_if = "Option::is_none")]
    on_sale_at: Option<Rfc3339>,
    sales_end_at: Rfc3339,
    entry: EntryOut,
    /// Images, the main one first. If there are none, show the poster.
    images: Vec<ImageOut>,
    /// A generated drawing for the event.
    poster: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    sale: Option<SaleOut>,
    version: u64,
    #[serde(skip_serializing_if = "Option::is_none")]
    revision: Option<Text<Revision>>,
}

/// The public status of an event.
#[derive(Clone, Copy, IntoStaticStr, VariantNames)]
#[strum(serialize_all = "snake_case")]
enum PublicStatus {
    Draft,
    Published,
    Cancelled,
    /// Published, and moved to another start.
    Postponed,
}

impl PublicStatus {
    fn of(event: &Event) -> Self {
        match event.status {
            EventStatus::Draft => Self::Draft,
            EventStatus::Published if event.previous_start.is_some() => Self::Postponed,
            EventStatus::Published => Self::Published,
            EventStatus::Cancelled => Self::Cancelled,
        }
    }
}

#[derive(Serialize, JsonSchema)]
#[serde(untagged, bound = "I: std::fmt::Display, O: Serialize")]
#[schemars(bound = "Text<I>: JsonSchema, O: JsonSchema", inline)]
enum Ref<I, O> {
    Id(Text<I>),
    Whole(O),
}

#[derive(Serialize, JsonSchema)]
struct PriceOut {
    level: usize,
    #[serde(flatten)]
    price: MoneyOut,
}

#[derive(Serialize, JsonSchema)]
struct SaleOut {
    state: Named<SaleStage>,
    /// Send it with each hold.
    #[serde(skip_serializing_if = "Option::is_none")]
    sale_round: Option<Text<SaleRound>>,
    /// Whether buyers must enter from the event's queue: GET /event/{id}/queue.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    queue: bool,
    available: u32,
    held: u32,
    sold: u32,
    capacity: u32,
    #[serde(skip_serializing_if = "Option::is_none")]
    from_price: Option<MoneyOut>,
}

impl<'a> EventOut<'a> {
    /// An event. `expand` selects the references that are included as whole objects.
    pub fn new(view: &'a EventView, expand: Expand) -> Self {
        let event = &view.event;
        let currency = event.terms.currency;
        let performers = if expand.performers && view.performers.len() == event.performers.len() {
            view.performers.iter().map(|performer| Ref::Whole(PerformerOut::new(performer))).collect()
        } else {
            event.performers.iter().map(|&performer| Ref::Id(Text(performer))).collect()
        };
        let sale = view.sale.as_ref().map(|sale: &SaleView| SaleOut {
            state: Named(sale.stage),
            sale_round: sale.round.map(Text),
            queue: sale.has_queue,
            available: sale.available,
            held: sale.held,
            sold: sale.sold,
            capacity: sale.capacity,
            from_price: sale.from_price.map(|amount| money(amount, currency)),
        });
        Self {
            object: "event",
            id: Text(event.id),
            name: &event.name,
            description: &event.description,
            category: &event.category,
            status: Named(PublicStatus::of(event)),
            starts_at: Rfc3339(event.starts_at),
            time_zone: &view.venue.time_zone,
            starts_local: LocalTime::new(event.starts_at, &view.venue.time_zone),
            ends_at: event.ends_at().map(Rfc3339),
            previous_start: event.previous_start.map(Rfc3339),
            venue: if expand.venue { Ref::Whole(VenueOut::new(&view.venue)) } else { Ref::Id(Text(event.venue)) },
            performers,
            layout: Text(event.plan),
            prices: present_prices(view)
                .iter()
                .enumerate()
                .map(|(level, &amount)| PriceOut { level, price: money(amount, currency) })
                .collect(),
            moving_prices: !event.terms.pricing.is_empty() || view.sale.as_ref().is_some_and(|sale| !sale.prices.is_empty()),
            per_user_limit: event.terms.per_user_limit,
            lapses_max: event.terms.lapses_max,
            hold_ttl_s: event.terms.hold_ttl.0 / 1000,
            orphan_rule: event.terms.orphan_rule,
            refunds: PolicyOut::new(event),
            on_sale_at: event.terms.opens_at.map(Rfc3339),
            sales_end_at: Rfc3339(event.sales_end()),
            entry: EntryOut::new(&event.terms.entry, event.starts_at),
            images: event.images.iter().map(|&image| ImageOut::new(image, &view.media_base)).collect(),
            poster: format!("/event/{}/poster.svg", event.id),
            sale,
            version: event.version,
            revision: None,
        }
    }

    /// Adds the revision that wrote the event.
    pub fn at(mut self, revision: Revision) -> Self {
        self.revision = Some(Text(revision));
        self
    }
}

/// The present prices of an event, as far as this node knows its sale.
pub(super) fn present_prices(view: &EventView) -> &[u64] {
    let moving = view.sale.as_ref().map(|sale| &*sale.prices).filter(|prices| !prices.is_empty());
    moving.unwrap_or(&view.event.terms.prices)
}

/// A venue.
#[derive(Serialize, JsonSchema)]
pub struct VenueOut<'a> {
    #[schemars(extend("const" = "venue"))]
    object: &'static str,
    id: Text<VenueId>,
    name: &'a str,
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

/// A performer.
#[derive(Serialize, JsonSchema)]
pub struct PerformerOut<'a> {
    #[schemars(extend("const" = "performer"))]
    object: &'static str,
    id: Text<PerformerId>,
    name: &'a str,
    genre: &'a str,
    version: u64,
    #[serde(skip_serializing_if = "Option::is_none")]
    revision: Option<Text<Revision>>,
}

impl<'a> PerformerOut<'a> {
    pub fn new(performer: &'a Performer) -> Self {
        Self {
            object: "performer",
            id: Text(performer.id),
            name: &performer.name,
            genre: &performer.genre,
            version: performer.version,
            revision: None,
        }
    }

    /// Adds the revision that wrote the performer.
    pub fn at(mut self, revision: Revision) -> Self {
        self.revision = Some(Text(revision));
        self
    }
}

/// The new state of an event's sale.
#[derive(Serialize, JsonSchema)]
pub struct SaleMovedOut {
    #[schemars(extend("const" = "sale"))]
    object: &'static str,
    event: Text<EventId>,
    state: Named<SaleState>,
    revision: Text<Revision>,
}

impl SaleMovedOut {
    /// The state of an event's sale since this revision.
    pub fn new(event: EventId, state: SaleState, revision: Revision) -> Self {
        Self { object: "sale", event: Text(event), state: Named(state), revision: Text(revision) }
    }
}

/// Seats that were taken off sale or put back on sale.
#[derive(Serialize, JsonSchema)]
pub struct BlockOut {
    #[schemars(extend("const" = "block"))]
    object: &'static str,
    event: Text<EventId>,
    #[schemars(extend("enum" = ["block", "unblock", "kill"]))]
    action: String,
    seats: usize,
    revoked_holds: Vec<Text<HoldId>>,
    revision: Text<Revision>,
}

impl BlockOut {
    /// The result of an action on a number of seats, with the holds that it ended.
    pub fn new(event: EventId, action: String, seats: usize, revoked: &[HoldId], revision: Revision) -> Self {
        let revoked_holds = revoked.iter().copied().map(Text).collect();
        Self { object: "block", event: Text(event), action, seats, revoked_holds, revision: Text(revision) }
    }
}

/// A venue with the warnings about its new plan.
#[derive(Serialize, JsonSchema)]
pub struct VenuePlanOut<'a> {
    #[serde(flatten)]
    venue: VenueOut<'a>,
    warnings: Vec<WarningOut<'a>>,
    warnings_total: usize,
}

/// A warning about an upload.
#[derive(Serialize, JsonSchema)]
pub struct WarningOut<'a> {
    pointer: &'a str,
    code: &'static str,
    detail: &'a str,
}

impl<'a> VenuePlanOut<'a> {
    pub fn new(venue: VenueOut<'a>, warnings: &'a Problems) -> Self {
        Self { venue, warnings: WarningOut::list(warnings), warnings_total: warnings.total() }
    }
}

impl<'a> WarningOut<'a> {
    /// The first warnings.
    pub fn list(problems: &'a Problems) -> Vec<Self> {
        problems.listed.iter().map(|one| Self { pointer: &one.pointer, code: one.code.into_str(), detail: &one.detail }).collect()
    }
}

/// A complete layout as JSON, from which clients draw a map. Seats are arrays `[name, level, x, y, kind]`, without `kind` for standard
/// seats. They get dense indexes in order of appearance.
pub fn layout_bytes(hash: PlanHash, plan: &Plan) -> Vec<u8> {
    let sections: Vec<Value> = plan
        .sections
        .iter()
        .map(|section| {
            let rows: Vec<Value> = section
                .rows
                .iter()
                .map(|row| {
                    let seats = row.seats.iter().map(|seat| {
                        let (name, level, x, y) = (&seat.name, seat.level.0, seat.at.x, seat.at.y);
                        match seat.kind {
                            SeatKind::Standard => json!([name, level, x, y]),
                            kind => json!([name, level, x, y, kind.into_str()]),
                        }
                    });
                    json!({"name": row.name, "seats": seats.collect::<Vec<_>>()})
                })
                .collect();
            json!({"name": section.name, "rows": rows})
        })
        .collect();
    let areas: Vec<Value> = plan
        .areas
        .iter()
        .map(|area| json!({"name": area.name, "capacity": area.capacity, "level": area.level.0, "x": area.at.x, "y": area.at.y}))
        .collect();
    let levels: Vec<Value> =
        plan.levels.iter().map(|level| json!({"name": level.name, "color": format!("#{:06x}", level.color & 0x00ff_ffff)})).collect();
    let layout = json!({
        "object": "layout", "id": hash.to_string(), "name": plan.name, "levels": levels, "focal": [plan.focal.x, plan.focal.y],
        "sections": sections, "areas": areas,
    });
    serde_json::to_vec(&layout).unwrap_or_default()
}

/// The schema for the output of [`layout_bytes`].
pub fn layout_schema() -> Schema {
    let number = json_schema!({"type": "integer"});
    let name = json_schema!({"type": "string"});
    let seat = json_schema!({
        "type": "array", "minItems": 4, "maxItems": 5,
        "description": "`[name, level, x, y, kind]`. Standard seats have no kind.",
        "prefixItems": [name, number, number, number, {"enum": ["accessible", "companion", "restricted"]}],
    });
    let row = json_schema!({
        "type": "object", "required": ["name", "seats"],
        "properties": {"name": name, "seats": {"type": "array", "items": seat}},
    });
    let section = json_schema!({
        "type": "object", "required": ["name", "rows"],
        "properties": {"name": name, "rows": {"type": "array", "items": row}},
    });
    let area = json_schema!({
        "type": "object", "required": ["name", "capacity", "level", "x", "y"],
        "properties": {"name": name, "capacity": number, "level": number, "x": number, "y": number},
    });
    let level = json_schema!({
        "type": "object", "required": ["name", "color"],
        "properties": {"name": name, "color": {"type": "string", "pattern": "^#[0-9a-f]{6}$"}},
    });
    let list = |items: &Schema| json_schema!({"type": "array", "items": items});
    json_schema!({
        "type": "object", "description": "A seating plan. Seats are numbered in order of appearance, from 0.",
        "required": ["object", "id", "name", "levels", "focal", "sections", "areas"],
        "properties": {
            "object": {"const": "layout"}, "id": {"type": "string", "pattern": "^lay_[0-9a-f]{64}$"}, "name": name,
            "levels": list(&level), "focal": {"type": "array", "items": number, "minItems": 2, "maxItems": 2},
            "sections": list(&section), "areas": list(&area),
        },
    })
}
