//! Bundles in the responses about events: the dates of a bundle, and the bundles of a date.

use boxoffice_ledger::command::EventStatus;
use boxoffice_ledger::ids::{EventId, VenueId};
use boxoffice_ledger::model::bundles::BundleTerms;
use schemars::JsonSchema;
use serde::Serialize;

use super::events::PublicStatus;
use crate::backend::{BundleDate, BundleOffer, EventView, SaleStage};
use crate::http::json::{MoneyOut, Named, Rfc3339, Text, money};

/// What a bundle sells: the same seat on each of its dates.
#[derive(Serialize, JsonSchema)]
pub struct BundleTermsOut<'a> {
    /// When it stops selling for good, also at the box office.
    until: Rfc3339,
    /// Ascending by start. Those that wait for a new date come last.
    dates: Vec<IncludedDateOut<'a>>,
    /// Only for a draft: the indexes of the seats that it will borrow.
    #[serde(skip_serializing_if = "Option::is_none")]
    seats: Option<Vec<u32>>,
    /// Only for a draft: the places that it will borrow.
    #[serde(skip_serializing_if = "Option::is_none")]
    areas: Option<Vec<RequestedPlacesOut>>,
}

/// A date of a bundle.
#[derive(Serialize, JsonSchema)]
struct IncludedDateOut<'a> {
    id: Text<EventId>,
    name: &'a str,
    state: Named<PublicStatus>,
    starts_at: Rfc3339,
    time_zone: &'a str,
    /// Whether it waits for a new date. `starts_at` is then the old start.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    date_unknown: bool,
    venue: Text<VenueId>,
    venue_name: &'a str,
    /// Its part of a ticket's price is in this proportion. Absent in a draft with default weights.
    #[serde(skip_serializing_if = "Option::is_none")]
    weight: Option<u64>,
}

#[derive(Serialize, JsonSchema)]
#[schemars(inline)]
struct RequestedPlacesOut {
    area: u16,
    quantity: u32,
}

/// A bundle that includes an event. Its sale is shown with a delay of about a second.
#[derive(Serialize, JsonSchema)]
pub struct BundleOfferOut<'a> {
    id: Text<EventId>,
    name: &'a str,
    /// The number of its dates, without cancelled ones.
    date_count: usize,
    sale: Named<SaleStage>,
    sold_out: bool,
    #[serde(skip_serializing_if = "Option::is_none")]
    on_sale_at: Option<Rfc3339>,
    #[serde(skip_serializing_if = "Option::is_none")]
    from_price: Option<MoneyOut>,
}

impl<'a> BundleTermsOut<'a> {
    pub fn of(view: &'a EventView) -> Option<Self> {
        let terms = view.event.bundle()?;
        let places = (view.event.status == EventStatus::Draft).then_some(&terms.places);
        Some(Self {
            until: Rfc3339(terms.until),
            dates: view.dates.iter().map(|date| IncludedDateOut::new(date, terms)).collect(),
            seats: places.map(|places| places.seats.iter().map(|seat| seat.0).collect()),
            areas: places.map(|places| {
                let areas = places.areas.iter();
                areas
                    .map(|&(area, quantity)| RequestedPlacesOut { area: area.0, quantity })
                    .collect()
            }),
        })
    }
}

impl<'a> IncludedDateOut<'a> {
    fn new(BundleDate { event, venue }: &'a BundleDate, terms: &BundleTerms) -> Self {
        let position = terms.dates.iter().position(|date| *date == event.id);
        Self {
            id: Text(event.id),
            name: &event.name,
            state: Named(PublicStatus::of(event)),
            starts_at: Rfc3339(event.starts_at),
            time_zone: &venue.time_zone,
            date_unknown: event.is_undated,
            venue: Text(venue.id),
            venue_name: &venue.name,
            weight: position.and_then(|at| terms.weights.get(at).copied()),
        }
    }
}

impl<'a> BundleOfferOut<'a> {
    pub fn new(BundleOffer { event, sale, date_count }: &'a BundleOffer) -> Self {
        Self {
            id: Text(event.id),
            name: &event.name,
            date_count: *date_count,
            sale: Named(sale.stage),
            sold_out: sale.available == 0,
            on_sale_at: event.terms.opens_at.map(Rfc3339),
            from_price: sale.from_price.map(|amount| money(amount, event.terms.currency)),
        }
    }
}
