//! The field `bundle` in the body of an event, and what a bundle takes from its dates. The catalog
//! decides whether these dates can be sold together.

use std::collections::BTreeSet;
use std::sync::Arc;

use boxoffice_import::zones;
use boxoffice_ledger::command::{Event, EventStatus, RefundPolicy};
use boxoffice_ledger::ids::EventId;
use boxoffice_ledger::limits::{BUNDLE_DATES_RANGE, BUNDLE_SEATS_MAX};
use boxoffice_ledger::model::bundles::{BundleTerms, Places};
use boxoffice_ledger::model::tickets::EntryTerms;
use schemars::JsonSchema;
use serde::Deserialize;

use super::place::found;
use super::{EventBody, distinct};
use crate::backend::{Context, EventView, Freshness, WriteContext};
use crate::endpoint::response::HttpResult;
use crate::http::check::Check;
use crate::http::error::HttpProblem;
use crate::http::json::{PlacesBody, SeatRef, Text};
use crate::layout::Layout;
use crate::pages::palette;
use crate::route::booking::resolve::{resolve_areas, resolve_seats};
use crate::state::App;

const DATES_MIN: usize = *BUNDLE_DATES_RANGE.start();
const DATES_MAX: usize = *BUNDLE_DATES_RANGE.end();
const WEIGHT_MAX: u64 = i64::MAX.unsigned_abs();

/// What a bundle sells. A new one needs `dates`, `until`, and `seats` or `areas`. Fields that are
/// left out stay as they are. After publishing, only `until` can change.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct BundleBody {
    /// Published events with the same plan and currency.
    #[schemars(length(min = DATES_MIN, max = DATES_MAX))]
    dates: Option<Vec<DateRef>>,
    /// The seats that it borrows. It sells those that are free on all dates.
    #[schemars(length(max = BUNDLE_SEATS_MAX))]
    seats: Option<Vec<SeatRef>>,
    /// The same for places in areas.
    areas: Option<Vec<PlacesBody>>,
    /// When it stops selling for good, and its unsold seats go on sale at the dates. Leave the
    /// first date time to sell them. The latest is when its doors close. It cannot change once it
    /// has passed.
    #[schemars(extend("format" = "date-time"))]
    until: Option<String>,
}

#[derive(Debug, Deserialize, JsonSchema)]
#[serde(
    untagged,
    expecting = "a date must be the id of an event, or have an id and a whole number as its weight"
)]
#[schemars(inline)]
enum DateRef {
    Id(#[schemars(with = "Text<EventId>")] String),
    /// A date with a weight, or as it was read. Other fields are ignored.
    Read {
        #[schemars(with = "Text<EventId>")]
        id: String,
        /// A ticket's price is divided among the dates in this proportion. Give one to every date,
        /// or to none: by default, it is what the bundle's places cost on that date.
        #[schemars(range(max = WEIGHT_MAX))]
        weight: Option<u64>,
    },
}

impl DateRef {
    fn id(&self) -> &str {
        let (Self::Id(id) | Self::Read { id, .. }) = self;
        id
    }

    fn weight(&self) -> Option<u64> {
        if let Self::Read { weight, .. } = self { *weight } else { None }
    }
}

/// Gives a bundle the dates in the body, with their venue, plan, currency and times. Returns the
/// first date, or `None` if the dates stay as they are.
///
/// # Errors
/// 422 if a date is missing or unknown, because all other checks depend on the dates.
pub async fn apply_dates(
    app: &App,
    write: WriteContext,
    body: &EventBody,
    event: &mut Event,
) -> HttpResult<Option<EventView>> {
    let Some(bundle) = &body.bundle else { return Ok(None) };
    let known = event.terms.bundle.clone();
    if known.is_none() && event.version != 0 {
        return Err(HttpProblem::field("/bundle", "invalid", "is allowed only for a new event"));
    }
    if known.is_some() && bundle.dates.is_none() {
        return Ok(None);
    }

    let views = read_dates(app, write, bundle.dates.as_deref().unwrap_or_default()).await?;
    let Some(first) = views.first() else {
        return Err(HttpProblem::field("/bundle/dates", "missing", "is required"));
    };
    let dates: Vec<EventId> = views.iter().map(|view| view.event.id).collect();
    if known.as_ref().is_some_and(|old| BTreeSet::from_iter(&old.dates) == dates.iter().collect()) {
        return Ok(None);
    }

    if event.version == 0 && body.tax_ppm.is_none() {
        check_one_tax_rate(first, &views)?;
    }

    let start = first.event.starts_at;
    let until = known.as_ref().map_or(start, |old| old.until);
    let places = match known {
        Some(old) if event.plan == first.event.plan => old.places.clone(),
        _ => Places::default(),
    };
    if event.bundle().is_none() {
        set_defaults(event, &views);
    } else if event.version == 0 {
        // A copy for the next season takes its price tiers along.
        zones::move_start(event, start, &first.venue.time_zone, &first.venue.time_zone);
    }
    if event.status == EventStatus::Draft {
        event.plan = first.event.plan;
    }
    event.span_dates(&views.iter().map(|view| &*view.event).collect::<Vec<_>>());
    event.terms.bundle = Some(Arc::new(BundleTerms { dates, places, until, weights: Vec::new() }));
    Ok(Some(first.clone()))
}

/// An order has one tax rate, and only the house can say which.
fn check_one_tax_rate(first: &EventView, dates: &[EventView]) -> HttpResult<()> {
    let first = &first.event;
    let Some(other) =
        dates.iter().map(|date| &date.event).find(|date| date.terms.tax != first.terms.tax)
    else {
        return Ok(());
    };
    let detail = format!(
        "is required, because the date \"{}\" ({}) has {} tax, and the first date {}",
        other.name, other.id, other.terms.tax, first.terms.tax
    );
    Err(HttpProblem::field("/tax_ppm", "mixed_tax", detail))
}

/// The events, ascending by start.
async fn read_dates(
    app: &App,
    write: WriteContext,
    refs: &[DateRef],
) -> HttpResult<Vec<EventView>> {
    let mut check = Check::default();
    let texts: Vec<String> = refs.iter().map(|date| date.id().into()).collect();
    let ids: Vec<EventId> = distinct(&mut check, "/bundle/dates", &texts, DATES_MAX, Check::id);
    check.done()?;

    // A local read does not fail if the shard of a date is down.
    let cx = Context { freshness: Freshness::Local, ..write.cx };
    let reads = ids.into_iter().map(|id| app.backend.event(cx, Some(write.caller), id));
    let mut check = Check::default();
    let mut views = Vec::new();
    for (at, read) in futures::future::join_all(reads).await.into_iter().enumerate() {
        match found(read)? {
            Some(date) => views.push(date.value),
            None => {
                let pointer = format!("/bundle/dates/{at}");
                check.add_problem(pointer, "no_such_event", "this event does not exist");
            }
        }
    }
    check.done()?;
    views.sort_by_key(|view| view.event.expected_start());
    Ok(views)
}

/// Prepares a blank event, or the copy of a date, to be a bundle of these dates.
fn set_defaults(event: &mut Event, dates: &[EventView]) {
    let Some(EventView { event: first, .. }) = dates.first() else { return };
    event.venue = first.venue;
    event.category.clone_from(&first.category);
    event.organiser.clone_from(&first.organiser);
    event.palette = Some(palette::of(first));
    event.min_age = dates.iter().filter_map(|date| date.event.min_age).max();
    event.series = None;
    event.sales_end = None;
    event.is_undated = false;

    let terms = &mut event.terms;
    terms.currency = first.terms.currency;
    terms.tax = first.terms.tax;
    terms.pricing.clear();
    terms.blocked.clear();
    terms.refunds = RefundPolicy::default();
    terms.exchange = None;
    terms.entry = EntryTerms::default();
}

impl BundleBody {
    /// Sets the places, the weights and `until`. `layout` is `None` if the plan is invalid.
    pub fn apply(&self, check: &mut Check, event: &mut Event, layout: Option<&Layout>) {
        let is_draft = event.status == EventStatus::Draft;
        if event.version == 0 && self.until.is_none() {
            let detail = "is required: say when unsold seats go back to the dates";
            check.add_problem("/bundle/until", "missing", detail);
        }
        let Some((terms, layout)) = event.terms.bundle.as_mut().zip(layout) else { return };
        let BundleTerms { dates, places, until, weights } = Arc::make_mut(terms);
        let mut own = Check::default();
        if let Some(refs) = &self.dates {
            let given = |date: &EventId| {
                refs.iter()
                    .find(|one| one.id().parse().ok() == Some(*date))
                    .and_then(DateRef::weight)
            };
            let given: Vec<u64> = dates.iter().filter_map(given).collect();
            for &weight in &given {
                own.range("/dates", weight, 0, WEIGHT_MAX);
            }
            if is_draft || !given.is_empty() {
                *weights = given;
            }
        }
        match self.seats.as_deref() {
            Some(seats) if seats.len() > BUNDLE_SEATS_MAX => {
                let detail = format!("must have at most {BUNDLE_SEATS_MAX} seats");
                own.add_problem("/seats", "too_many", detail);
            }
            Some(seats) => places.seats = resolve_seats(&mut own, layout, seats),
            None => (),
        }
        if let Some(areas) = &self.areas {
            places.areas = resolve_areas(&mut own, layout, areas);
        }
        places.seats.sort_unstable();
        places.areas.sort_unstable();
        if let Some(text) = &self.until {
            *until = own.timestamp("/until", text);
        }
        for problem in own.into_problems() {
            check.add_problem(format!("/bundle{}", problem.pointer), problem.code, problem.detail);
        }
    }
}

/// Refuses changes of what a bundle takes from its dates. `derived` is the bundle before the other
/// fields of the body were applied.
pub fn check_derived(check: &mut Check, derived: &Event, event: &Event, body: &EventBody) {
    let is_object = |field: &Option<serde_json::Value>| field.iter().any(|one| one.is_object());
    for (pointer, differs) in [
        ("/venue", derived.venue != event.venue || is_object(&body.venue)),
        ("/plan", derived.plan != event.plan || is_object(&body.plan)),
        ("/starts_at", derived.starts_at != event.starts_at),
        ("/ends_at", body.ends_at.is_some() && derived.duration != event.duration),
        ("/entry", body.entry.is_some() && derived.terms.entry != event.terms.entry),
    ] {
        if differs {
            check.add_problem(pointer, "invalid", "a bundle has that of its dates: leave it out");
        }
    }
    if event.sales_end != derived.sales_end && event.sales_end > Some(event.sales_end()) {
        check.add_problem("/sales_end_at", "too_late", "must not be after bundle.until");
    }
}
