//! Events as everyone reads them: in JSON, as linked data, or as a calendar entry. `event_edit`
//! creates and changes them.

use std::fmt;

use axum::extract::{Request, State};
use axum::response::{IntoResponse, Redirect};
use boxoffice_ledger::command::{Event, EventStatus, Palette};
use boxoffice_ledger::ids::{EventId, MediaHash, PerformerId, PlanHash, VenueId};
use boxoffice_ledger::money::Currency;
use boxoffice_ledger::time::Timestamp;
use schemars::JsonSchema;
use serde::{Serialize, Serializer};
use serde_json::{Value, json};
use strum::{IntoStaticStr, VariantNames};

use super::event_body::OrganiserJson;
use super::event_bundles::{BundleOfferOut, BundleTermsOut};
use super::event_terms::{
    BookingFeeOut, EntryTermsOut, ExchangeTermsOut, QuestionOut, RefundPolicyOut, TicketTypeOut,
};
use super::linked_data;
use super::performers::PerformerOut;
use super::venues::VenueOut;
use crate::backend::{
    Caller, Context, EventView, LentView, Read, Revision, SaleRound, SaleStage, SaleView,
};
use crate::endpoint::extract::{Path, PathParam};
use crate::endpoint::response::HttpResult;
use crate::endpoint::schemas::SchemaOf;
use crate::endpoint::{EVENTS, OPTIONAL, Routes};
use crate::http::headers::preferred_type;
use crate::http::json::{Expand, MoneyOut, Named, PricePolicyOut, Rfc3339, Text, money};
use crate::pages::calendar;
use crate::pages::page_response::{PageKind, PageReader, Rendered};
use crate::pages::palette::{self, Colors};
use crate::state::App;
use crate::wire::TextForm;

pub fn routes(routes: &mut Routes) {
    let linked_data: SchemaOf =
        |_| json!({"type": "object", "description": "A schema.org `Event`."});
    let calendar: SchemaOf = |_| {
        json!({
            "type": "string",
            "description": "An iCalendar file (RFC 5545) with the event, or a bundle's dates.",
        })
    };
    routes
        .get("/event/{id}", OPTIONAL, EVENTS, show)
        .also_for_read_keys()
        .any_origin()
        .summary("getEvent", "Retrieve an event")
        .description(
            "Only those who manage it can see a draft. Add `.jsonld` to the id, or send `Accept: \
             application/ld+json`, to get schema.org data. Add `.ics`, or send `Accept: \
             text/calendar`, to get a calendar entry. The revision has two parts: that of the \
             catalog and that of the event's group.",
        )
        .response(200, "The event.")
        .json::<EventOut>()
        .media("application/ld+json", linked_data)
        .media("text/calendar", calendar)
        .read()
        .compressed()
        .etag()
        .response(303, "The client prefers HTML. `Location` is the event's page in the shop.")
        .location();
}

/// The id of an event in a path, with the representation that its extension selects.
pub struct EventFile(pub EventId, pub Option<PageKind>);

impl PathParam for EventFile {
    const OBJECT: &str = "event";

    fn parse(text: &str) -> Option<Self> {
        let (id, kind) = match text.split_once('.') {
            None => (text, None),
            Some((id, "ics")) => (id, Some(PageKind::Calendar)),
            Some((id, "jsonld")) => (id, Some(PageKind::LinkedData)),
            Some(_) => return None,
        };
        Some(Self(id.parse().ok()?, kind))
    }

    fn describe() -> (String, Value) {
        (
            "Id of the event.".into(),
            json!({
                "type": "string",
                "pattern": EventId::pattern().replace('$', r"(\.jsonld|\.ics)?$"),
            }),
        )
    }
}

async fn show(
    State(app): State<App>,
    cx: Context,
    caller: Option<Caller>,
    Path(EventFile(event, kind)): Path<EventFile>,
    expand: Expand,
    pages: PageReader,
    request: Request,
) -> HttpResult {
    let kind = match (kind, preferred_type(request.headers())) {
        (Some(kind), _) => kind,
        (None, Some("text/html")) => {
            return Ok(Redirect::to(&format!("/e/{event}")).into_response());
        }
        (None, Some("application/ld+json")) => PageKind::LinkedData,
        (None, Some("text/calendar")) => PageKind::Calendar,
        (None, _) => PageKind::Event(Expand { event: false, ..expand }),
    };
    let render = async |cx| {
        let found = app.backend.event(cx, caller, event).await?;
        let view = &found.value;
        let body = match kind {
            PageKind::Calendar => calendar::entry(view, &app.texts).into_bytes(),
            PageKind::LinkedData => {
                linked_data::document(view, &app.config.public_url).to_string().into_bytes()
            }
            _ => serde_json::to_vec(&EventOut::new(view, expand)).unwrap_or_default(),
        };
        Ok(rendered(&found, body))
    };
    pages.event_page(cx, event, kind, render).await
}

/// A representation of this event, for the page cache.
pub fn rendered(found: &Read<EventView>, body: Vec<u8>) -> Rendered {
    let EventView { event, sale, bundles, .. } = &found.value;
    let sales = sale.iter().chain(bundles.iter().map(|offer| &offer.sale));
    let until = sales.filter_map(|sale| sale.until).min();
    let shows = [found.revision.index, sale.as_ref().map_or(0, |sale| sale.index)];
    Rendered {
        body,
        version: Some(event.version),
        public: event.status != EventStatus::Draft,
        until,
        shows,
        age_ms: found.age_ms,
    }
}

/// An event.
#[derive(Serialize, JsonSchema)]
pub struct EventOut<'a> {
    #[schemars(extend("const" = "event"))]
    object: &'static str,
    id: Text<EventId>,
    name: &'a str,
    description: &'a str,
    /// The organiser's message to the audience, in plain text. For a cancelled event, the
    /// explanation.
    #[serde(skip_serializing_if = "Option::is_none")]
    announcement: Option<&'a str>,
    category: &'a str,
    /// The key that all dates of its production share. GET /event?series= lists them.
    #[serde(skip_serializing_if = "Option::is_none")]
    series: Option<&'a str>,
    /// With `collapse=series`: the number of other upcoming dates in its series, whether or not
    /// they match. Left out if there are none.
    #[serde(skip_serializing_if = "Option::is_none")]
    more_dates: Option<usize>,
    /// Present if the event is a bundle, such as a season ticket. It then starts with its first
    /// date, ends with its last, and has no doors.
    #[serde(skip_serializing_if = "Option::is_none")]
    bundle: Option<BundleTermsOut<'a>>,
    /// Only from GET /event/{id}: the bundles with this date whose sale has not ended.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    bundles: Vec<BundleOfferOut<'a>>,
    state: Named<PublicStatus>,
    starts_at: Rfc3339,
    time_zone: &'a str,
    /// The start in the local time of the event's city, with the offset from UTC.
    #[schemars(with = "Rfc3339")]
    starts_local: LocalTime,
    /// The local start that the organiser chose, such as `2031-05-01T19:30`. Present only if newer
    /// rules of the time zone give another one. Setting the start again removes it.
    #[serde(skip_serializing_if = "Option::is_none")]
    planned_local: Option<&'a str>,
    /// When the event ends, if that is known.
    #[serde(skip_serializing_if = "Option::is_none")]
    ends_at: Option<Rfc3339>,
    /// The last day at the venue, such as `2031-05-04`, if the event has several days. A night
    /// belongs to the evening before, so a concert that ends at 01:00 has none.
    #[serde(skip_serializing_if = "Option::is_none")]
    last_day: Option<String>,
    /// The start before the event was postponed.
    #[serde(skip_serializing_if = "Option::is_none")]
    previous_start: Option<Rfc3339>,
    /// Whether the event is postponed to a date that is not known yet. `starts_at` is then the old
    /// start, and the doors, the end of the sale and other times that follow the start are left
    /// out.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    date_unknown: bool,
    venue: Ref<VenueId, VenueOut<'a>>,
    performers: Vec<Ref<PerformerId, PerformerOut<'a>>>,
    layout: Text<PlanHash>,
    /// The current prices. A tier that ends by the opening of the sale is left out.
    prices: Vec<PriceOut>,
    /// Whether a price can change by itself. GET /event/{id}/price has the details.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    dynamic_pricing: bool,
    /// The price policies of a draft, by level.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pricing: Vec<PricePolicyOut>,
    /// What buyers can choose at checkout, besides the full price.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    ticket_types: Vec<TicketTypeOut<'a>>,
    /// What the checkout asks. Send the answers with PUT /event/{id}/hold/{hold}/answers.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    questions: Vec<QuestionOut<'a>>,
    /// The rate of the tax that the prices include, in parts per million.
    #[serde(skip_serializing_if = "Option::is_none")]
    tax_ppm: Option<u32>,
    #[serde(skip_serializing_if = "Option::is_none")]
    booking_fee: Option<BookingFeeOut>,
    /// Whether the sale opens by itself.
    open_sale: bool,
    per_user_limit: u32,
    abandoned_holds_max: u32,
    hold_ttl_s: u64,
    #[serde(skip_serializing_if = "Option::is_none")]
    offer_ttl_s: Option<u64>,
    orphan_rule: bool,
    refunds: RefundPolicyOut,
    /// Absent if buyers cannot exchange tickets.
    #[serde(skip_serializing_if = "Option::is_none")]
    exchange: Option<ExchangeTermsOut>,
    #[serde(skip_serializing_if = "Option::is_none")]
    on_sale_at: Option<Rfc3339>,
    #[serde(skip_serializing_if = "Option::is_none")]
    sales_end_at: Option<Rfc3339>,
    entry: EntryTermsOut,
    /// Images, the main one first. If there are none, show the poster.
    images: Vec<ImageOut>,
    /// A generated drawing for the event.
    poster: String,
    /// The organiser's choice, or one that follows from the name.
    palette: Named<Palette>,
    colors: Colors,
    #[serde(skip_serializing_if = "Option::is_none")]
    organiser: Option<OrganiserJson>,
    /// The minimum age, in years.
    #[serde(skip_serializing_if = "Option::is_none")]
    min_age: Option<u8>,
    #[serde(skip_serializing_if = "Option::is_none")]
    sale: Option<SaleOut>,
    version: u64,
    #[serde(skip_serializing_if = "Option::is_none")]
    revision: Option<Text<Revision>>,
}

/// The public status of an event.
#[derive(Clone, Copy, IntoStaticStr, VariantNames)]
#[strum(serialize_all = "snake_case")]
pub enum PublicStatus {
    Draft,
    Published,
    Cancelled,
    /// Published, and moved to another start.
    Postponed,
}

impl PublicStatus {
    pub fn of(event: &Event) -> Self {
        match event.status {
            EventStatus::Draft => Self::Draft,
            EventStatus::Published if event.previous_start.is_some() || event.is_undated => {
                Self::Postponed
            }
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
    /// While the sale is `scheduled`: when a hold succeeds with the code of a presale.
    #[serde(skip_serializing_if = "Option::is_none")]
    presale: Option<PresaleOut>,
    available: u32,
    /// While there are any, the event is not sold out.
    #[serde(skip_serializing_if = "Option::is_none")]
    lent: Option<LentView>,
    held: u32,
    sold: u32,
    capacity: u32,
    /// The number of numbered seats. The rest of the capacity is in areas.
    seats: u32,
    #[serde(skip_serializing_if = "Option::is_none")]
    from_price: Option<MoneyOut>,
}

#[derive(Serialize, JsonSchema)]
struct PresaleOut {
    from: Rfc3339,
    until: Rfc3339,
}

impl SaleOut {
    fn new(sale: &SaleView, currency: Currency) -> Self {
        Self {
            state: Named(sale.stage),
            sale_round: sale.round.map(Text),
            queue: sale.has_queue,
            presale: sale
                .presale
                .filter(|_| sale.stage == SaleStage::Scheduled)
                .map(|time| PresaleOut { from: Rfc3339(time.from), until: Rfc3339(time.until) }),
            available: sale.available,
            lent: sale.lent,
            held: sale.held,
            sold: sale.sold,
            capacity: sale.capacity,
            seats: sale.seats,
            from_price: sale.from_price.map(|amount| money(amount, currency)),
        }
    }
}

impl<'a> EventOut<'a> {
    /// An event. `expand` selects the references that are included as whole objects.
    pub fn new(view: &'a EventView, expand: Expand) -> Self {
        let event = &view.event;
        let currency = event.terms.currency;
        let palette = palette::of(event);
        let performers = if expand.performers && view.performers.len() == event.performers.len() {
            view.performers
                .iter()
                .map(|performer| Ref::Whole(PerformerOut::new(performer)))
                .collect()
        } else {
            event.performers.iter().map(|&performer| Ref::Id(Text(performer))).collect()
        };
        Self {
            object: "event",
            id: Text(event.id),
            name: &event.name,
            description: &event.description,
            announcement: Some(event.announcement.as_str()).filter(|text| !text.is_empty()),
            category: &event.category,
            series: event.series.as_deref(),
            more_dates: None,
            bundle: BundleTermsOut::of(view),
            bundles: view.bundles.iter().map(BundleOfferOut::new).collect(),
            state: Named(PublicStatus::of(event)),
            starts_at: Rfc3339(event.starts_at),
            time_zone: &view.venue.time_zone,
            starts_local: LocalTime::new(event.starts_at, &view.venue.time_zone),
            planned_local: crate::zones::shifted_from(event, &view.venue.time_zone),
            ends_at: event.ends_at().map(Rfc3339),
            last_day: last_day(view),
            previous_start: event.previous_start.map(Rfc3339),
            date_unknown: event.is_undated,
            venue: if expand.venue {
                Ref::Whole(VenueOut::new(&view.venue))
            } else {
                Ref::Id(Text(event.venue))
            },
            performers,
            layout: Text(event.plan),
            prices: present_prices(view)
                .iter()
                .enumerate()
                .map(|(level, &amount)| PriceOut { level, price: money(amount, currency) })
                .collect(),
            dynamic_pricing: view
                .sale
                .as_ref()
                .map_or(!event.terms.pricing.is_empty(), |sale| sale.has_dynamic_pricing),
            pricing: draft_policies(event),
            ticket_types: event.terms.ticket_types.iter().map(TicketTypeOut::new).collect(),
            questions: event.questions().iter().map(QuestionOut::new).collect(),
            tax_ppm: event.terms.tax.ppm(),
            booking_fee: BookingFeeOut::new(&event.terms),
            open_sale: !event.terms.opens_by_hand,
            per_user_limit: event.terms.per_user_limit,
            abandoned_holds_max: event.terms.abandoned_holds_max,
            hold_ttl_s: event.terms.hold_ttl.0 / 1000,
            offer_ttl_s: event.terms.offer_ttl.map(|ttl| ttl.0 / 1000),
            orphan_rule: event.terms.orphan_rule,
            refunds: RefundPolicyOut::new(event),
            exchange: ExchangeTermsOut::of(event),
            on_sale_at: event.terms.opens_at.map(Rfc3339),
            sales_end_at: event.known_time(event.sales_end()).map(Rfc3339),
            entry: EntryTermsOut::new(event),
            images: event
                .images
                .iter()
                .map(|&image| ImageOut::new(image, &view.media_base))
                .collect(),
            poster: format!("/event/{}/poster.svg", event.id),
            palette: Named(palette),
            colors: Colors::of(palette),
            organiser: event.organiser.as_ref().map(|known| OrganiserJson {
                name: known.name.clone(),
                email: known.email.clone(),
            }),
            min_age: event.min_age,
            sale: view.sale.as_ref().map(|sale| SaleOut::new(sale, currency)),
            version: event.version,
            revision: None,
        }
    }

    /// An event in a list. If the list is collapsed, the event has the number of its other dates.
    pub fn listed(app: &App, view: &'a EventView, expand: Expand, is_collapsed: bool) -> Self {
        let more_dates =
            is_collapsed.then(|| app.backend.more_dates(&view.event)).filter(|count| *count > 0);
        Self { more_dates, ..Self::new(view, expand) }
    }

    /// Adds the revision that wrote the event.
    pub fn at(mut self, revision: Revision) -> Self {
        self.revision = Some(Text(revision));
        self
    }
}

/// The field `last_day` of an event.
pub fn last_day(view: &EventView) -> Option<String> {
    crate::days::last_of_several(&view.event, &view.venue.time_zone).map(|day| day.to_string())
}

/// The present prices of an event, as far as this node knows its sale.
pub fn present_prices(view: &EventView) -> &[u64] {
    let moving = view.sale.as_ref().map(|sale| &*sale.prices).filter(|prices| !prices.is_empty());
    moving.unwrap_or(&view.event.terms.prices)
}

/// A time in RFC 3339 with the offset of a time zone. In UTC if the zone is unknown.
pub struct LocalTime(jiff::ZonedDateTime);

impl LocalTime {
    /// A time in an IANA time zone.
    pub fn new(at: Timestamp, zone: &str) -> Self {
        Self(crate::zones::local(at, zone))
    }
}

impl fmt::Display for LocalTime {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.timestamp().display_with_offset(self.0.offset()).fmt(f)
    }
}

impl Serialize for LocalTime {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_str(self)
    }
}

/// An image of an event.
#[derive(Serialize, JsonSchema)]
struct ImageOut {
    id: Text<MediaHash>,
    /// URL of the image. `?width=` with 320, 640 or 1280 returns a smaller version.
    url: String,
}

impl ImageOut {
    /// An image. `base` is the start of its URL.
    fn new(image: MediaHash, base: &str) -> Self {
        Self { id: Text(image), url: format!("{base}/media/{image}") }
    }
}

/// The policies with which a draft would go on sale. A published event has them in its prices.
fn draft_policies(event: &Event) -> Vec<PricePolicyOut> {
    if event.status != EventStatus::Draft {
        return Vec::new();
    }
    let mut terms = event.terms.clone();
    terms.replace_demand();
    terms.pricing.iter().map(PricePolicyOut::new).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_show_is_at_eight_in_its_city_in_winter_and_in_summer() {
        let local = |text: &str, zone: &str| {
            let at = text.parse::<jiff::Timestamp>().unwrap().as_microsecond();
            LocalTime::new(Timestamp(u64::try_from(at).unwrap()), zone).to_string()
        };
        assert_eq!(local("2031-01-15T19:00:00Z", "Europe/Berlin"), "2031-01-15T20:00:00+01:00");
        assert_eq!(local("2031-07-15T18:00:00Z", "Europe/Berlin"), "2031-07-15T20:00:00+02:00");
        assert_eq!(local("2031-07-16T00:00:00Z", "America/New_York"), "2031-07-15T20:00:00-04:00");
        assert_eq!(local("2031-07-15T14:30:00Z", "Asia/Kolkata"), "2031-07-15T20:00:00+05:30");

        // This hour occurs twice in the night in which the clocks go back.
        assert_eq!(local("2031-10-26T00:30:00Z", "Europe/Berlin"), "2031-10-26T02:30:00+02:00");
        assert_eq!(local("2031-10-26T01:30:00Z", "Europe/Berlin"), "2031-10-26T02:30:00+01:00");
        assert_eq!(local("2031-07-15T18:00:00Z", "Nowhere/Land"), "2031-07-15T18:00:00+00:00");
        assert_eq!(
            local("2028-01-16T03:00:00Z", "America/Vancouver"),
            "2028-01-15T20:00:00-07:00",
            "whatever files the host has"
        );
    }
}
