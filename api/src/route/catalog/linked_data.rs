//! An event in the vocabulary of schema.org, for search engines and link previews.

use boxoffice_ledger::command::{Event, EventStatus};
use boxoffice_ledger::money::{Decimal, Money};
use serde_json::{Value, json};

use super::events::{LocalTime, present_prices};
use crate::backend::{BundleDate, EventView, SaleStage};

/// The JSON-LD document of an event. `base` is the public address of the site, without a trailing
/// slash.
pub fn document(view: &EventView, base: &str) -> Value {
    let event = &view.event;
    let venue = &view.venue;
    // The page for people. The `@id` is the URL of the data.
    let path = format!("{base}/e/{}", event.id);
    let performers: Vec<Value> = view
        .performers
        .iter()
        .map(|performer| json!({"@type": "PerformingGroup", "name": performer.name}))
        .collect();
    let mut out = json!({
        "@context": "https://schema.org",
        "@type": if event.bundle().is_some() { "EventSeries" } else { kind(&event.category) },
        "@id": format!("{base}/event/{}", event.id),
        "url": path,
        "identifier": event.id.to_string(),
        "name": event.name,
        "image": preview_url(view, base),
        "startDate": LocalTime::new(event.starts_at, &venue.time_zone).to_string(),
        "eventAttendanceMode": "https://schema.org/OfflineEventAttendanceMode",
        "eventStatus": status(event),
        "location": {
            "@type": "Place",
            "name": venue.name,
            "address": {
                "@type": "PostalAddress",
                "addressLocality": venue.city,
                "addressCountry": venue.country,
            },
            "maximumAttendeeCapacity": venue.capacity,
        },
        "offers": offers(view, &path),
    });
    if let Some(end) = event.ends_at() {
        out["endDate"] = LocalTime::new(end, &venue.time_zone).to_string().into();
    }
    if !event.description.is_empty() {
        out["description"] = event.description.as_str().into();
    }
    if !performers.is_empty() {
        out["performer"] = performers.into();
    }
    if let Some(previous) = event.previous_start {
        out["previousStartDate"] = LocalTime::new(previous, &venue.time_zone).to_string().into();
    }
    if let Some(address) = &venue.address {
        out["location"]["address"]["streetAddress"] = address.as_str().into();
    }
    if let Some(organiser) = &event.organiser {
        out["organizer"] =
            json!({"@type": "Organization", "name": organiser.name, "email": organiser.email});
    }
    if let Some(age) = event.min_age {
        out["typicalAgeRange"] = format!("{age}-").into();
    }
    if !view.dates.is_empty() {
        out["subEvent"] = view.dates.iter().map(|date| sub_event(date, base)).collect();
    }
    out
}

fn sub_event(BundleDate { event, venue }: &BundleDate, base: &str) -> Value {
    json!({
        "@type": kind(&event.category),
        "@id": format!("{base}/event/{}", event.id),
        "url": format!("{base}/e/{}", event.id),
        "name": event.name,
        "startDate": LocalTime::new(event.starts_at, &venue.time_zone).to_string(),
        "eventStatus": status(event),
        "location": {"@type": "Place", "name": venue.name, "address": venue.city},
    })
}

/// The absolute URL of the picture for link previews: the event's main image, or else its poster.
pub fn preview_url(view: &EventView, base: &str) -> String {
    match view.event.images.first() {
        Some(image) => format!(
            "{}/media/{image}?width=1280",
            if view.media_base.is_empty() { base } else { &view.media_base }
        ),
        None => format!("{base}/event/{}/poster.png", view.event.id),
    }
}

/// The schema.org type for a category.
fn kind(category: &str) -> &'static str {
    match category.to_lowercase().as_str() {
        "concert" | "music" | "classical" => "MusicEvent",
        "sport" | "sports" => "SportsEvent",
        "theatre" | "theater" => "TheaterEvent",
        "comedy" => "ComedyEvent",
        "dance" | "club" => "DanceEvent",
        "festival" => "Festival",
        "conference" | "business" => "BusinessEvent",
        "exhibition" => "ExhibitionEvent",
        _ => "Event",
    }
}

fn status(event: &Event) -> &'static str {
    match event.status {
        EventStatus::Cancelled => "https://schema.org/EventCancelled",
        // With this status, `startDate` is the old start.
        _ if event.is_undated => "https://schema.org/EventPostponed",
        _ if event.previous_start.is_some() => "https://schema.org/EventRescheduled",
        _ => "https://schema.org/EventScheduled",
    }
}

fn offers(view: &EventView, path: &str) -> Value {
    let terms = &view.event.terms;
    let prices = present_prices(view);
    let code = terms.currency.code();
    let amount = |amount: u64| Decimal(Money { amount, currency: terms.currency }).to_string();
    let mut offers = json!({"@type": "AggregateOffer", "priceCurrency": code, "url": path});
    let lowest = view
        .sale
        .as_ref()
        .and_then(|sale| sale.from_price)
        .or_else(|| prices.iter().min().copied());
    if let (Some(lowest), Some(highest)) = (lowest, prices.iter().max()) {
        offers["lowPrice"] = amount(lowest).into();
        offers["highPrice"] = amount(*highest).into();
    }
    if let Some(opens) = terms.opens_at {
        offers["validFrom"] = LocalTime::new(opens, &view.venue.time_zone).to_string().into();
    }
    if let Some(sale) = &view.sale {
        offers["availability"] = match sale.stage {
            _ if sale.available == 0 && sale.lent.is_some() => "https://schema.org/OutOfStock",
            _ if sale.available == 0 => "https://schema.org/SoldOut",
            SaleStage::OnSale => "https://schema.org/InStock",
            SaleStage::Published | SaleStage::Scheduled => "https://schema.org/PreOrder",
            SaleStage::Paused | SaleStage::Closed | SaleStage::Cancelled => {
                "https://schema.org/Discontinued"
            }
        }
        .into();
        offers["offerCount"] = sale.available.into();
    }
    offers
}
