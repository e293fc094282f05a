//! Lists of events, and the availability of many events at once.

use axum::extract::State;
use boxoffice_ledger::ids::{EventId, PerformerId, VenueId};
use boxoffice_ledger::limits::{LABEL_CHARS_MAX, PRICE_MAX};
use schemars::{JsonSchema, Schema, SchemaGenerator, json_schema};
use serde::{Deserialize, Serialize};
use serde_json::json;
use strum::{EnumString, VariantNames};

use super::events::EventOut;
use crate::backend::{Availability, Context, EventAvailability, EventFilter, SaleStage, Sort};
use crate::endpoint::extract::{Json, Paging, Query, number};
use crate::endpoint::response::{HttpResult, JsonResponse, JsonResult};
use crate::endpoint::{NO_SCOPE, PUBLIC, Routes};
use crate::http::check::{Check, Flag, SERIES, Variant, timestamp_or_day};
use crate::http::json::{self, Expand, ListOut, MoneyOut, Named, Text, money};
use crate::pages::page_cache::Key;
use crate::pages::page_response::{PageReader, Source};
use crate::state::App;

/// Most events in one request for availability.
const AVAILABILITY_MAX: usize = 1_000;

pub fn routes(routes: &mut Routes) {
    routes
        .get("/event", PUBLIC, NO_SCOPE, list)
        .any_origin()
        .summary("listEvents", "List events")
        .description(
            "Lists published events by demand, start or name. Price filters apply to the lowest \
             price that is still available. A cursor continues where its page ended, even if \
             events have changed since.",
        )
        .response(200, "A page of events.")
        .read()
        .paged();
    routes
        .post("/event/availability", PUBLIC, NO_SCOPE, availability)
        .no_idempotency_key()
        .charges(&[])
        .summary("getAvailability", "Retrieve the availability of many events")
        .description(
            "Returns what this node knows of up to 1,000 events. Unknown events and those that are \
             not public are left out.",
        )
        .request(json!({"events": ["evt_00000000000000000000000000"]}))
        .local()
        .response(200, "The availability of each event, in the order of the request.");
}

#[derive(Deserialize, JsonSchema)]
struct ListQuery {
    /// Sort by demand (the default), start or name. `start_desc` has the latest start first.
    sort: Option<Variant<Sort>>,
    /// `true` only returns events whose sale opens later, at their `on_sale_at`.
    sale_soon: Option<Variant<Flag>>,
}

async fn list(
    State(app): State<App>,
    pages: PageReader,
    cx: Context,
    paging: Paging,
    Query(ListQuery { sort, sale_soon }): Query<ListQuery>,
    Query(filter): Query<FilterQuery>,
    expand: Expand,
) -> JsonResult<ListOut<EventOut<'static>>> {
    let mut check = Check::default();
    let filter = EventFilter {
        sale_soon: check.variant("?sale_soon", sale_soon).is_some(),
        ..filter.parse(sort)?
    };
    check.done()?;

    // A cursor is valid only for the sort order that it was issued for.
    let name = match filter.sort {
        Sort::Popular => "events by demand",
        Sort::Start => "events by start",
        Sort::StartDesc => "events by start, descending",
        Sort::Name => "events by name",
    };
    let render = async {
        let position = paging.position(|cursor| app.cursors.open(name, cursor))?;
        let mut found =
            app.backend.list_events(cx, &filter, paging.limit, position.as_deref()).await?;
        found.value.next = found.value.next.map(|position| app.cursors.seal(name, &position));
        Ok(JsonResponse::page(&found, &paging, |view| {
            EventOut::listed(&app, view, expand, filter.collapse)
        })
        .cacheable())
    };
    let key = Key::query(("events", &filter, paging.key(), expand));
    pages.json(Source::Catalog, key, render).await
}

/// The filters of lists and searches.
#[derive(Deserialize, JsonSchema)]
pub struct FilterQuery {
    /// Only return events in this city.
    #[schemars(length(min = 1, max = LABEL_CHARS_MAX))]
    city: Option<String>,
    /// Only return events in this category.
    #[schemars(length(min = 1, max = LABEL_CHARS_MAX))]
    category: Option<String>,
    /// Only return events at this venue.
    #[schemars(with = "Text<VenueId>")]
    venue: Option<String>,
    /// Only return events with this performer.
    #[schemars(with = "Text<PerformerId>")]
    performer: Option<String>,
    /// Only return the dates of this series.
    #[schemars(pattern(SERIES))]
    series: Option<String>,
    /// `series` returns one event for each series, across all pages: the next matching date,
    /// preferably one with tickets on sale.
    collapse: Option<Variant<Collapse>>,
    /// Only return events that start at this time or later, or that have several days and still run
    /// then. A date is local to the event's city.
    #[schemars(schema_with = "time_or_date")]
    from: Option<String>,
    /// Only return events that start before this time.
    #[schemars(schema_with = "time_or_date")]
    to: Option<String>,
    /// Only return events with prices in this currency (ISO 4217).
    #[schemars(pattern("^[A-Z]{3}$"))]
    currency: Option<String>,
    /// Only return events whose lowest price is at least this, in minor units of `currency`.
    #[schemars(with = "u64", range(max = PRICE_MAX))]
    min_price: Option<String>,
    /// Only return events whose lowest price is at most this, in minor units of `currency`.
    #[schemars(with = "u64", range(max = PRICE_MAX))]
    max_price: Option<String>,
    /// `true` only returns events with available seats or places.
    available: Option<Variant<Flag>>,
    /// `true` only returns events whose sale is open.
    on_sale: Option<Variant<Flag>>,
}

#[derive(Clone, Copy, Debug, EnumString, VariantNames)]
#[strum(serialize_all = "snake_case")]
enum Collapse {
    Series,
}

fn time_or_date(_: &mut SchemaGenerator) -> Schema {
    json_schema!({
        "anyOf": [{"type": "string", "format": "date-time"}, {"type": "string", "format": "date"}],
    })
}

impl FilterQuery {
    /// The filter, with this sort order.
    ///
    /// # Errors
    /// 422 with all invalid parameters.
    pub fn parse(&self, sort: Option<Variant<Sort>>) -> HttpResult<EventFilter> {
        let mut check = Check::default();
        let mut filter = EventFilter::default();
        for (pointer, text, bound) in
            [("?from", &self.from, &mut filter.from), ("?to", &self.to, &mut filter.to)]
        {
            *bound = text.as_deref().and_then(timestamp_or_day);
            if text.is_some() && bound.is_none() {
                check.add_problem(
                    pointer,
                    "invalid_time",
                    "must be an RFC 3339 time with an offset, or a date such as 2026-07-19",
                );
            }
        }

        for (pointer, text, label) in [
            ("?city", &self.city, &mut filter.city),
            ("?category", &self.category, &mut filter.category),
        ] {
            let Some(text) = text else { continue };
            // Surrounding spaces count, so that the limit is the `maxLength` in the OpenAPI
            // document.
            if text.chars().count() > LABEL_CHARS_MAX
                && text.trim().chars().count() <= LABEL_CHARS_MAX
            {
                check.add_problem(
                    pointer,
                    "too_long",
                    format!("must have at most {LABEL_CHARS_MAX} characters"),
                );
            }
            *label = Some(check.line(pointer, text, LABEL_CHARS_MAX));
        }
        filter.venue = self.venue.as_deref().and_then(|text| check.id("?venue", text));
        filter.performer = self.performer.as_deref().and_then(|text| check.id("?performer", text));
        [filter.min_price, filter.max_price] =
            [("?min_price", &self.min_price), ("?max_price", &self.max_price)].map(
                |(pointer, text)| {
                    let price = number::<u64>(text.as_deref()?).filter(|price| *price <= PRICE_MAX);
                    if price.is_none() {
                        check.add_problem(
                            pointer,
                            "out_of_range",
                            format!("must be from 0 to {PRICE_MAX}, in minor units"),
                        );
                    }
                    price
                },
            );
        filter.currency =
            self.currency.as_deref().and_then(|code| check.currency("?currency", code));

        // Only zero is the same amount in every currency.
        if filter.min_price.max(filter.max_price) > Some(0) && self.currency.is_none() {
            check.add_problem(
                "?currency",
                "missing",
                "must be set with min_price or max_price, such as EUR",
            );
        }
        filter.series = check.series("?series", self.series.as_deref());
        filter.collapse = check.variant("?collapse", self.collapse).is_some();
        filter.available = check.variant("?available", self.available).is_some();
        filter.on_sale = check.variant("?on_sale", self.on_sale).is_some();
        filter.sort = check.variant("?sort", sort).unwrap_or_default();
        check.done()?;
        Ok(filter)
    }
}

async fn availability(
    State(app): State<App>,
    cx: Context,
    Json(body): Json<AvailabilityBody>,
) -> JsonResult<ListOut<AvailabilityOut>> {
    let mut check = Check::default();
    if body.events.is_empty() || body.events.len() > AVAILABILITY_MAX {
        check.add_problem(
            "/events",
            "out_of_range",
            format!("must contain 1 to {AVAILABILITY_MAX} events"),
        );
    }
    let ids = body.events.iter().take(AVAILABILITY_MAX).enumerate();
    let events: Vec<EventId> =
        ids.filter_map(|(at, text)| check.id(&format!("/events/{at}"), text)).collect();
    check.done()?;
    let found = app.backend.availability(cx, &events).await?;
    Ok(JsonResponse::new(json::list(found.iter().map(AvailabilityOut::new).collect(), None)))
}

/// Body of `POST /event/availability`.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct AvailabilityBody {
    /// The ids of the events.
    #[schemars(with = "Vec<Text<EventId>>", length(min = 1, max = AVAILABILITY_MAX))]
    events: Vec<String>,
}

/// The availability of an event.
#[derive(Serialize, JsonSchema)]
struct AvailabilityOut {
    #[schemars(extend("const" = "availability"))]
    object: &'static str,
    event: Text<EventId>,
    sale: Named<SaleStage>,
    /// `few`: less than a tenth is free. `lent`: all that is free is kept for a bundle.
    /// `sold_out`: nothing is free.
    availability: Named<Availability>,
    #[serde(skip_serializing_if = "Option::is_none")]
    from_price: Option<MoneyOut>,
}

impl AvailabilityOut {
    fn new(found: &EventAvailability) -> Self {
        Self {
            object: "availability",
            event: Text(found.event),
            sale: Named(found.stage),
            availability: Named(match class(found.available, found.capacity) {
                Availability::SoldOut if found.has_lent => Availability::Lent,
                other => other,
            }),
            from_price: found.from_price.map(|price| money(price.amount, price.currency)),
        }
    }
}

fn class(available: u32, capacity: u32) -> Availability {
    match u64::from(available) * 10 {
        0 => Availability::SoldOut,
        tenfold if tenfold < u64::from(capacity) => Availability::Few,
        _ => Availability::Available,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn less_than_a_tenth_is_few() {
        assert_eq!(
            [class(0, 100), class(1, 100), class(9, 100), class(10, 100)],
            [Availability::SoldOut, Availability::Few, Availability::Few, Availability::Available]
        );
        assert_eq!(
            [class(1, 5), class(u32::MAX, u32::MAX)],
            [Availability::Available, Availability::Available]
        );
    }
}
