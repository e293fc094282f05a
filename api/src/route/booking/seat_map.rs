//! The seats of an event. `layout` says where they are.

use axum::extract::State;
use axum::response::IntoResponse;
use base64::Engine;
use base64::engine::general_purpose::STANDARD as BASE64;
use boxoffice_ledger::ids::{EventId, PlanHash};
use boxoffice_ledger::model::plan::{AreaIndex, LocatedSeat, SeatIndex, SeatKind};
use boxoffice_ledger::model::tickets::TicketRecord;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize, Serializer};
use strum::VariantNames;

use crate::backend::{Context, Freshness, Revision, SaleRound, SaleStage, SeatMap, SectionCount};
use crate::endpoint::extract::{Number, Paging, Path, Query, number};
use crate::endpoint::response::{HttpResult, JsonResponse, JsonResult};
use crate::endpoint::{NO_SCOPE, PUBLIC, Routes};
use crate::http::check::Variant;
use crate::http::error::Code::ChangesGone;
use crate::http::error::HttpProblem;
use crate::http::json::{self, ListOut, MoneyOut, Named, PublicSeatState, Text};
use crate::layout::Layout;
use crate::pages::page_cache::Key;
use crate::pages::page_response::{PageKind, PageReader, Rendered, Source};
use crate::state::{App, AppState};

pub fn routes(routes: &mut Routes) {
    routes
        .get("/event/{id}/seat", PUBLIC, NO_SCOPE, map)
        .summary("getSeats", "Retrieve the seats of an event")
        .description(
            "Returns the state of every seat in two bits. With `section`, `state`, `max_price`, \
             `as_of`, `limit` or `cursor`, the response also lists seats as objects.",
        )
        .response(200, "The map.")
        .json::<MapOut>()
        .problems(&[ChangesGone])
        .read()
        .compressed()
        .paged()
        .etag();
}

#[derive(Deserialize, Hash, JsonSchema)]
struct SeatQuery {
    /// Only return seats in the section with this name.
    section: Option<String>,
    /// Only return seats in this state.
    state: Option<Variant<PublicSeatState>>,
    /// Only return seats at this price or less, in minor units.
    max_price: Option<Number<u64>>,
    /// Return the seats as of this Boxoffice-Revision of the event. Nodes only keep recent
    /// revisions.
    #[schemars(pattern("^[0-9]+:[0-9]+(:[0-9]+)?$"))]
    as_of: Option<String>,
}

async fn map(
    State(app): State<App>,
    cx: Context,
    freshness: Option<Freshness>,
    pages: PageReader,
    Path(event): Path<EventId>,
    Query(query): Query<SeatQuery>,
    paging: Paging,
) -> HttpResult {
    if query.as_of.is_some() && freshness.is_some() {
        // The revision already selects the state.
        return Err(HttpProblem::field(
            "?as_of",
            "invalid",
            "must not be combined with consistency or min_index",
        ));
    }
    if paging.is_requested
        || !matches!(query, SeatQuery { section: None, state: None, max_price: None, as_of: None })
    {
        let render = map_with_list(&app, cx, event, &query, &paging);
        let key = Key::query(("seats", event, &query, paging.key()));
        let response = match query.as_of {
            Some(_) => render.await?,
            None => pages.json(Source::Sale(event), key, render).await?,
        };
        return Ok(response.into_response());
    }

    let render = async |cx| {
        let found = app.backend.seat_map(cx, event).await?;
        let layout = app.price_lists.layout_of(found.value.layout, &found.value.index);
        let body = serde_json::to_vec(&out(&found.value, &layout, None)).unwrap_or_default();
        Ok(Rendered {
            body,
            version: None,
            public: true,
            until: found.value.stage.1,
            shows: [0, found.revision.index],
            age_ms: found.age_ms,
        })
    };
    pages.event_page(cx, event, PageKind::Map, render).await
}

/// The map with a page of seats as objects.
async fn map_with_list(
    app: &AppState,
    cx: Context,
    event: EventId,
    query: &SeatQuery,
    paging: &Paging,
) -> JsonResult<MapOut<'static>> {
    let found = match &query.as_of {
        None => app.backend.seat_map(cx, event).await?,
        Some(text) => {
            let invalid = || {
                HttpProblem::field(
                    "?as_of",
                    "invalid",
                    "must be a Boxoffice-Revision of the event, such as 3:81263",
                )
            };
            let revision = Revision::parse(text).ok_or_else(invalid)?;
            app.backend.seat_map_as_of(cx, event, revision).await?
        }
    };
    let layout = app.price_lists.layout_of(found.value.layout, &found.value.index);
    let list = list_seats(query, paging, &found.value, &layout)?;
    let next = list.next_cursor().map(str::to_owned);
    let response = JsonResponse::read(&found, out(&found.value, &layout, Some(list)));

    // Time changes the stage without a new revision.
    let version = format!("{}-{}", found.revision, found.value.stage.0.into_str());
    Ok(response.next_page(paging, next.as_deref()).etag(version).cacheable())
}

fn list_seats<'a>(
    query: &SeatQuery,
    paging: &Paging,
    map: &SeatMap,
    layout: &'a Layout,
) -> HttpResult<ListOut<SeatOut<'a>>> {
    let no_section =
        || HttpProblem::field("?section", "no_such_section", "this event has no such section");
    let section = query
        .section
        .as_deref()
        .map(|name| layout.section_by_name(name).ok_or_else(no_section))
        .transpose()?;
    let wanted = query.state.map(|name| name.checked("?state")).transpose()?;

    let after = paging.position(|cursor| number(cursor.strip_prefix("seat-")?))?.unwrap_or(0);
    let all = section.map_or(0..layout.seat_count(), |section| layout.section_seats(section));
    let mut data = Vec::with_capacity(paging.limit);
    for index in (all.start.max(after)..all.end).map(SeatIndex) {
        let Some(place) = layout.place(index) else { continue };
        let state = PublicSeatState::from_two_bits(map.seat_state(index));
        let price = map.prices.get(usize::from(place.seat.level.0)).copied();
        let is_affordable =
            query.max_price.is_none_or(|Number(most)| price.is_some_and(|price| price <= most));
        if !is_affordable || wanted.is_some_and(|wanted| wanted != state) {
            continue;
        }
        if data.len() == paging.limit {
            return Ok(json::list(data, Some(format!("seat-{}", index.0))));
        }
        data.push(SeatOut::on_map(
            index,
            place,
            state,
            price.map(|amount| json::money(amount, map.currency)),
        ));
    }
    Ok(json::list(data, None))
}

/// The seats of an event. `states` has two bits per seat in layout order, lowest bits of each byte
/// first, in Base64: 0 available, 1 held, 2 sold, 3 not for sale.
#[derive(Serialize, JsonSchema)]
#[schemars(rename = "SeatMapOut")]
struct MapOut<'a> {
    #[schemars(extend("const" = "seat_map"))]
    object: &'static str,
    event: Text<EventId>,
    layout: Text<PlanHash>,
    sale: Named<SaleStage>,
    /// Send it with each hold.
    #[serde(skip_serializing_if = "Option::is_none")]
    sale_round: Option<Text<SaleRound>>,
    seats: u32,
    states: String,
    counts: &'a [SectionCount],
    prices: Vec<LevelOut<'a>>,
    /// Seats as objects, when the query asks for them.
    #[serde(skip_serializing_if = "Option::is_none")]
    list: Option<ListOut<SeatOut<'a>>>,
}

#[derive(Serialize, JsonSchema)]
struct LevelOut<'a> {
    level: usize,
    name: &'a str,
    #[schemars(pattern(r"^#[0-9a-f]{6}$"))]
    color: String,
    price: MoneyOut,
    /// Rises with each change of the price. Absent if all prices are fixed.
    #[serde(skip_serializing_if = "Option::is_none")]
    version: Option<u32>,
    #[serde(flatten)]
    outlook: json::TierOutlookOut,
}

fn out<'a>(map: &'a SeatMap, layout: &Layout, list: Option<ListOut<SeatOut<'a>>>) -> MapOut<'a> {
    MapOut {
        object: "seat_map",
        event: Text(map.event),
        layout: Text(map.layout),
        sale: Named(map.stage.0),
        sale_round: map.round.map(Text),
        seats: layout.seat_count(),
        states: BASE64.encode(&map.states),
        counts: &map.counts,
        prices: prices(map),
        list,
    }
}

fn prices(map: &SeatMap) -> Vec<LevelOut<'_>> {
    let line = |(level, &amount): (usize, &u64)| {
        let (name, color) = map
            .index
            .plan()
            .levels
            .get(level)
            .map_or(("", 0), |level| (level.name.as_str(), level.color & 0x00ff_ffff));
        let version = map.price_versions.get(level).copied();
        let outlook = map.tiers.iter().find(|(of, _)| usize::from(of.0) == level);
        LevelOut {
            outlook: json::TierOutlookOut::new(outlook.map(|(_, outlook)| outlook)),
            level,
            name,
            color: format!("#{color:06x}"),
            price: json::money(amount, map.currency),
            version,
        }
    };
    map.prices.iter().enumerate().map(line).collect()
}

/// A seat by index and, if the layout is known, by label.
#[derive(Serialize, JsonSchema)]
pub struct SeatOut<'a> {
    index: u32,
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(with = "Option<String>")]
    seat: Option<Label<'a>>,
    #[serde(skip_serializing_if = "Option::is_none")]
    section: Option<&'a str>,
    #[serde(skip_serializing_if = "Option::is_none")]
    row: Option<&'a str>,
    #[serde(skip_serializing_if = "Option::is_none")]
    name: Option<&'a str>,
    #[serde(skip_serializing_if = "Option::is_none")]
    level: Option<u16>,
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(with = "Option<Named<SpecialSeatKinds>>")]
    kind: Option<Named<SeatKind>>,
    #[serde(skip_serializing_if = "Option::is_none")]
    state: Option<Named<PublicSeatState>>,
    #[serde(skip_serializing_if = "Option::is_none")]
    price: Option<MoneyOut>,
}

/// All but the first, `standard`, which responses leave out.
pub struct SpecialSeatKinds;

impl VariantNames for SpecialSeatKinds {
    const VARIANTS: &'static [&'static str] = SeatKind::VARIANTS.split_at(1).1;
}

/// `SECTION-ROW-SEAT`, serialised without building the text first.
pub struct Label<'a>(&'a str, &'a str, &'a str);

impl Serialize for Label<'_> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_str(&format_args!("{}-{}-{}", self.0, self.1, self.2))
    }
}

impl<'a> SeatOut<'a> {
    /// A seat with its names and kind.
    pub fn named(index: SeatIndex, place: Option<LocatedSeat<'a>>) -> Self {
        let mut seat = Self {
            index: index.0,
            seat: None,
            section: None,
            row: None,
            name: None,
            level: None,
            kind: None,
            state: None,
            price: None,
        };
        if let Some(place) = place {
            seat.seat = Some(Label(&place.section.name, &place.row.name, &place.seat.name));
            seat.section = Some(&place.section.name);
            seat.row = Some(&place.row.name);
            seat.name = Some(&place.seat.name);
            seat.kind = (place.seat.kind != SeatKind::Standard).then_some(Named(place.seat.kind));
        }
        seat
    }

    /// The seat of a ticket.
    pub fn of_ticket(ticket: &'a TicketRecord) -> Option<Self> {
        let mut seat = Self::named(ticket.seat?, None);
        seat.seat = Some(Label(&ticket.section, &ticket.row, &ticket.seat_name));
        seat.section = Some(&ticket.section);
        seat.row = Some(&ticket.row);
        seat.name = Some(&ticket.seat_name);
        Some(seat)
    }

    /// A seat for the map, with its state and price.
    pub fn on_map(
        index: SeatIndex,
        place: LocatedSeat<'a>,
        state: PublicSeatState,
        price: Option<MoneyOut>,
    ) -> Self {
        Self { state: Some(Named(state)), ..Self::priced(index, place, price) }
    }

    /// A seat with its level and price.
    pub fn priced(index: SeatIndex, place: LocatedSeat<'a>, price: Option<MoneyOut>) -> Self {
        let mut seat = Self::named(index, Some(place));
        seat.level = Some(place.seat.level.0);
        seat.price = price;
        seat
    }
}

/// An area.
#[derive(Serialize, JsonSchema)]
pub struct AreaOut<'a> {
    pub index: u16,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub area: Option<&'a str>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub quantity: Option<u32>,
}

impl<'a> AreaOut<'a> {
    /// A number of places, with the name of their area.
    pub fn named(index: AreaIndex, quantity: u32, layout: Option<&'a Layout>) -> Self {
        let area = layout.and_then(|layout| layout.plan().areas.get(usize::from(index.0)));
        Self { index: index.0, area: area.map(|area| area.name.as_str()), quantity: Some(quantity) }
    }

    /// The area of a ticket.
    pub fn of_ticket(ticket: &'a TicketRecord) -> Option<Self> {
        ticket.area.map(|area| Self { index: area.0, area: Some(&ticket.section), quantity: None })
    }
}
