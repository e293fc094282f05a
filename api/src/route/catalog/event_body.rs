//! The body of `POST /event` and `PATCH /event/{id}`. Both apply it to an event, a blank or an
//! existing one, and collect all problems.

mod blocks;
mod bundle;
mod deadlines;
mod extract;
mod place;
mod questions;
mod terms;

use std::collections::BTreeMap;

use boxoffice_import::{Problems, zones};
use boxoffice_ledger::command::{Event, EventStatus, Organiser, Palette, Venue};
use boxoffice_ledger::ids::{EventId, MediaHash, PerformerId, PlanHash};
use boxoffice_ledger::limits::{
    ANNOUNCEMENT_CHARS_MAX, DESCRIPTION_CHARS_MAX, EMAIL_BYTES_MAX, EVENT_DURATION_MAX, IMAGES_MAX,
    LABEL_CHARS_MAX, MIN_AGE_MAX, NAME_CHARS_MAX, PERFORMERS_MAX, PRICE_MAX,
};
use boxoffice_ledger::model::invalid_field::InvalidField;
use boxoffice_ledger::model::orders::TaxRate;
use boxoffice_ledger::model::plan::{Plan, encode_plan};
use boxoffice_ledger::model::pricing::invalid_policies_field;
use boxoffice_ledger::model::questions::QUESTIONS_MAX;
use boxoffice_ledger::model::ticket_types::TYPES_MAX;
use boxoffice_ledger::money::Currency;
use boxoffice_ledger::time::{Millis, Timestamp};
use bytes::Bytes;
use jiff::tz::TimeZone;
use schemars::JsonSchema;
use serde::de::IgnoredAny;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::backend::{Entries, EventInput, PerformerRef, WriteContext};
use crate::config::HOLD_TTL_S_MIN;
use crate::endpoint::response::HttpResult;
use crate::http::check::{Check, SERIES, Variant, email};
use crate::http::json::{AmountBody, LINE, Named, Text, clearable, nullable};
use crate::route::booking::price_policy::body::{LevelTerms, PricePolicyBody, policies};
use crate::state::App;
use terms::{
    ABANDONED_HOLDS_MAX, EntryBody, HOLD_TTL_S_MAX, OFFER_TTL_S_MAX, RefundPolicyBody,
    TicketTypeBody,
};
pub use terms::{PER_USER, PER_USER_MAX};

/// An event. In a change, `null` clears a field that may be null.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct EventBody {
    /// Makes a new event a copy of this one, with its current prices, capacities and blocked seats.
    /// Only the start is required then. A price that follows scarcity starts at its base again.
    #[schemars(with = "Option<Text<EventId>>")]
    pub copy_of: Option<String>,
    #[schemars(length(max = NAME_CHARS_MAX), pattern(LINE))]
    name: Option<String>,
    #[schemars(length(max = DESCRIPTION_CHARS_MAX))]
    description: Option<String>,
    /// Plain text for the event's page and tickets. A new text is mailed to ticket holders: GET
    /// /event/{id}/recipients counts them.
    #[serde(default, deserialize_with = "nullable")]
    #[schemars(transform = clearable, length(max = ANNOUNCEMENT_CHARS_MAX))]
    announcement: Option<Option<String>>,
    #[schemars(length(max = LABEL_CHARS_MAX))]
    category: Option<String>,
    /// A key of your choice that all dates of one production share. It is not shown. A copy
    /// inherits it.
    #[serde(default, deserialize_with = "nullable")]
    #[schemars(transform = clearable, pattern(SERIES))]
    series: Option<Option<String>>,
    /// Makes a new event a bundle, such as a season ticket: one seat for several dates. It has
    /// their venue, plan, currency and times, and by default their tax, category, organiser,
    /// colours and minimum age. Buyers cannot refund or exchange it.
    bundle: Option<bundle::BundleBody>,
    /// The id of a venue, or a venue as in POST /venue. That is created unless you or the operators
    /// have one with its name in its city.
    #[schemars(with = "Option<place::VenueSchema>")]
    venue: Option<Value>,
    /// The id of a layout, or a plan in any format of POST /layout. By default, the plan of the
    /// venue.
    #[schemars(with = "Option<place::PlanSchema>")]
    plan: Option<Value>,
    /// The text of a plan that is an object. `plan` is an empty one then.
    #[serde(skip)]
    plan_text: Option<Bytes>,
    /// Ids or names. A name is created unless you or the operators have a performer with it.
    #[schemars(length(max = PERFORMERS_MAX))]
    performers: Option<Vec<String>>,
    /// A new start also moves the end of the event, its deadlines and the times of its price
    /// tiers. They keep their distance from it on the venue's clock.
    #[schemars(extend("format" = "date-time"))]
    starts_at: Option<String>,
    /// Instead of `starts_at`: the time at the venue, such as `2031-05-01T19:30`.
    starts_local: Option<String>,
    /// Accepts that a new event has started, such as a festival that moves in from another system.
    allow_past_start: Option<bool>,
    /// Makes a new event wait for a date, like POST /event/{id}/postpone without one. Its start is
    /// the old one, and can be past.
    date_unknown: Option<bool>,
    /// When the event ends. By default, the doors and the box office close then, and tickets of an
    /// event that is longer than a day admit daily.
    #[serde(default, deserialize_with = "nullable")]
    #[schemars(transform = clearable, extend("format" = "date-time"))]
    ends_at: Option<Option<String>>,
    /// ISO 4217. The payment provider must support it, unless the event is free.
    #[schemars(extend("pattern" = "^[A-Z]{3}$"))]
    currency: Option<String>,
    prices: Option<PricesBody>,
    /// Price policies by level index. Levels without a policy have a fixed price. The base of a
    /// `scarcity` policy is always the level's amount in `prices`.
    pricing: Option<Vec<PricePolicyBody>>,
    /// Reduced prices that buyers choose at checkout. A type is identified by its name. After
    /// publishing, types that are left out are switched off.
    #[schemars(length(max = TYPES_MAX))]
    ticket_types: Option<Vec<TicketTypeBody>>,
    /// What the checkout asks, in this order. After publishing, questions that are left out are
    /// switched off.
    #[schemars(length(max = QUESTIONS_MAX))]
    questions: Option<Vec<questions::QuestionBody>>,
    /// The rate of the tax that the prices include, in parts per million: 190000 is 19 %. 0 = no
    /// tax. Earlier orders keep theirs.
    #[serde(default, deserialize_with = "nullable")]
    #[schemars(transform = clearable, range(max = TaxRate::PPM_MAX))]
    tax_ppm: Option<Option<u32>>,
    /// The fee that each price includes. Earlier orders keep theirs.
    #[serde(default, deserialize_with = "nullable")]
    #[schemars(transform = clearable)]
    booking_fee: Option<Option<terms::BookingFeeBody>>,
    /// Most tickets per buyer; 0 = no limit. By default, 8.
    #[schemars(range(max = PER_USER_MAX))]
    per_user_limit: Option<u32>,
    #[schemars(range(max = ABANDONED_HOLDS_MAX))]
    abandoned_holds_max: Option<u32>,
    #[schemars(range(min = HOLD_TTL_S_MIN, max = HOLD_TTL_S_MAX))]
    hold_ttl_s: Option<u64>,
    /// How long seats are held for a buyer on the waiting list. By default, a twelfth of what is
    /// left of the sale: 30 minutes to 24 hours.
    #[serde(default, deserialize_with = "nullable")]
    #[schemars(transform = clearable, range(min = HOLD_TTL_S_MIN, max = OFFER_TTL_S_MAX))]
    offer_ttl_s: Option<Option<u64>>,
    orphan_rule: Option<bool>,
    /// Whether the sale opens by itself. Otherwise, POST /event/{id}/open opens it.
    open_sale: Option<bool>,
    /// When the sale opens; by default, when the event is published.
    #[serde(default, deserialize_with = "nullable")]
    #[schemars(transform = clearable, extend("format" = "date-time"))]
    on_sale_at: Option<Option<String>>,
    /// When the online sale ends; by default, at the start of the event, or at `bundle.until`.
    #[serde(default, deserialize_with = "nullable")]
    #[schemars(transform = clearable, extend("format" = "date-time"))]
    sales_end_at: Option<Option<String>>,
    entry: Option<EntryBody>,
    refunds: Option<RefundPolicyBody>,
    /// Lets buyers exchange tickets for others of this event or its series. It is off by default.
    #[serde(default, deserialize_with = "nullable")]
    #[schemars(transform = clearable)]
    exchange: Option<Option<terms::ExchangeBody>>,
    /// For a new event: the indexes of the seats that are blocked from the beginning. They replace
    /// those of `copy_of`.
    #[schemars(length(min = 1))]
    blocked_seats: Option<Vec<u32>>,
    /// The same for seats that are never sold, as after `kill` in POST /event/{id}/block.
    #[schemars(length(min = 1))]
    killed_seats: Option<Vec<u32>>,
    /// Whether a new event is a draft. POST /event/{id}/publish publishes it.
    pub draft: Option<bool>,
    /// Accepts that the venue has another event at that time.
    allow_overlap: Option<bool>,
    /// Required if tickets have entered, and the start moves more than six hours later or to an
    /// unknown date: `undo` lets them admit again, and with `keep` they stay used. Any other change
    /// keeps them.
    entries: Option<Variant<Entries>>,
    #[schemars(with = "Option<Vec<Text<MediaHash>>>", length(max = IMAGES_MAX))]
    images: Option<Vec<String>>,
    #[serde(default, deserialize_with = "nullable")]
    #[schemars(transform = clearable)]
    organiser: Option<Option<OrganiserJson>>,
    /// The colours of its page, poster and tickets. If it was never set, they follow from the name.
    palette: Option<Named<Palette>>,
    /// The minimum age in years, which is shown to buyers; 0 = no limit.
    #[serde(default, deserialize_with = "nullable")]
    #[schemars(transform = clearable, range(max = MIN_AGE_MAX))]
    min_age: Option<Option<u8>>,
}

/// Prices in minor units: one for all levels, an array by level index, or an object by level name.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(untagged)]
enum PricesBody {
    /// For all levels.
    Single(AmountBody),
    /// By level index.
    ByIndex(#[schemars(length(min = 1))] Vec<AmountBody>),
    /// By level name.
    ByName(BTreeMap<String, AmountBody>),
    /// Anything else, such as 25.5. It is reported together with the other invalid values.
    #[schemars(skip)]
    Invalid(IgnoredAny),
}

/// The public contact for questions about an event.
#[derive(Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(inline)]
pub struct OrganiserJson {
    #[schemars(length(max = NAME_CHARS_MAX), pattern(LINE))]
    pub name: String,
    #[schemars(email, length(max = EMAIL_BYTES_MAX))]
    pub email: String,
}

impl EventBody {
    /// The event with these fields and everything that is wrong with them, and the warnings about a
    /// new plan. `venue` is that of an existing event.
    ///
    /// # Errors
    /// Those of the backend, and 422 if the dates of a bundle are unknown.
    pub async fn apply(
        self,
        app: &App,
        write: WriteContext,
        mut event: Event,
        venue: Option<&Venue>,
    ) -> HttpResult<(EventInput, Problems)> {
        let mut check = Check::default();
        self.check_presence(&mut check, &event);
        let first_date = bundle::apply_dates(app, write, &self, &mut event).await?;
        let venue = first_date.as_ref().map(|date| &*date.venue).or(venue);
        let derived = event.bundle().map(|_| event.clone());
        let old_plan = event.plan;
        let place = place::resolve(app, write, &mut check, &self, &mut event, venue).await?;
        let hash = |plan| PlanHash(*blake3::hash(&encode_plan(plan)).as_bytes());
        if !event.terms.blocked.is_empty()
            && place.new_plan.as_ref().map_or(event.plan, hash) != old_plan
        {
            event.terms.blocked.clear();
        }
        blocks::apply(&self, &mut check, &mut event, place.plan());
        self.apply_display(&mut check, &mut event);
        if let Some(bodies) = &self.questions {
            questions::apply(bodies, &mut check, &mut event);
        }
        let read = event.clone();
        self.apply_times(app, &mut check, &mut event, venue, place.zone.as_ref());
        let moved = event.clone();
        if let Some(bundle) = &self.bundle {
            bundle.apply(&mut check, &mut event, place.layout.as_deref());
        }
        self.apply_prices(app, &mut check, &mut event, place.plan());
        if event.status == EventStatus::Draft {
            event.terms.replace_demand();
        }
        terms::apply(&self, &mut check, &mut event, app.config.hold_ttl_min_s);
        if let Some(entry) = &self.entry {
            entry.check_doors(&mut check, [&read, &event]);
        }
        let earlier = deadlines::Earlier { read: &read, moved: &moved };
        // No deadline passes while an event waits for a date.
        let now = if self.date_unknown == Some(true) { Timestamp(0) } else { app.now() };
        deadlines::apply(&self, &mut check, &mut event, earlier, now);
        if let Some(derived) = &derived {
            bundle::check_derived(&mut check, derived, &event, &self);
        }
        self.check_sale_times(&mut check, &event, now);
        event.is_undated |= self.date_unknown == Some(true);
        if self.copy_of.is_some() && self.pricing.is_none() {
            let from = event.terms.opens_at.unwrap_or(app.now());
            let until = event.starts_at;
            event.terms.pricing.iter_mut().for_each(|policy| policy.fit_curve(from, until));
        }

        let performers = self
            .performers
            .as_deref()
            .map(|texts| distinct(&mut check, "/performers", texts, PERFORMERS_MAX, performer));
        Ok((
            EventInput {
                event,
                moved_terms: Some(Box::new(moved.terms)),
                venue: place.new_venue,
                plan: place.new_plan,
                performers,
                allow_overlap: self.allow_overlap == Some(true),
                entries: check.variant("/entries", self.entries),
                problems: check.into_problems(),
            },
            place.warnings,
        ))
    }

    fn check_presence(&self, check: &mut Check, event: &Event) {
        let is_copy = self.copy_of.is_some();
        let is_bundle = self.bundle.is_some() || event.bundle().is_some();
        // The price of one date is not that of a bundle.
        let copies_prices = is_copy && is_bundle == event.bundle().is_some();
        let required = [
            ("/name", self.name.is_some() || is_copy),
            ("/venue", self.venue.is_some() || is_copy || is_bundle),
            ("/starts_at", self.starts_at.is_some() || self.starts_local.is_some() || is_bundle),
            ("/currency", self.currency.is_some() || is_copy || is_bundle),
            ("/prices", self.prices.is_some() || copies_prices),
            ("/bundle", self.bundle.is_some() || !is_bundle),
        ];
        let only_for_new = [
            ("/allow_past_start", self.allow_past_start.is_some()),
            ("/date_unknown", self.date_unknown.is_some()),
            ("/blocked_seats", self.blocked_seats.is_some()),
            ("/killed_seats", self.killed_seats.is_some()),
        ];
        for (pointer, is_given) in only_for_new {
            if is_given && (event.version != 0 || is_bundle) {
                let detail = "is allowed only for a new event that is no bundle";
                check.add_problem(pointer, "invalid", detail);
            }
        }
        if self.date_unknown == Some(true) && self.draft == Some(true) {
            check.add_problem("/date_unknown", "conflict", "a draft must have a date");
        }
        if event.version == 0 {
            required
                .iter()
                .filter(|(_, is_given)| !is_given)
                .for_each(|(pointer, _)| check.add_problem(*pointer, "missing", "is required"));
        } else if self.copy_of.is_some() {
            check.add_problem("/copy_of", "invalid", "is allowed only for a new event");
        } else if self.draft.is_some_and(|draft| draft != (event.status == EventStatus::Draft)) {
            check.add_problem(
                "/draft",
                "invalid",
                "cannot be changed: POST /event/{id}/publish publishes a draft",
            );
        }
    }

    /// The fields that are only shown.
    fn apply_display(&self, check: &mut Check, event: &mut Event) {
        if let Some(text) = &self.name {
            event.name = check.line("/name", text, NAME_CHARS_MAX);
        }
        if let Some(text) = &self.description {
            event.description = check.lines("/description", text, DESCRIPTION_CHARS_MAX);
        }
        if let Some(text) = &self.announcement {
            event.announcement = check.lines(
                "/announcement",
                text.as_deref().unwrap_or_default(),
                ANNOUNCEMENT_CHARS_MAX,
            );
        }
        if let Some(text) = &self.category {
            event.category = check.optional_line("/category", text, LABEL_CHARS_MAX);
        }
        if let Some(key) = &self.series {
            event.series = check.series("/series", key.as_deref());
        }
        if let Some(texts) = &self.images {
            event.images = distinct(check, "/images", texts, IMAGES_MAX, Check::id);
        }
        if let Some(organiser) = &self.organiser {
            event.organiser = organiser.as_ref().map(|organiser| {
                Box::new(Organiser {
                    name: check.line("/organiser/name", &organiser.name, NAME_CHARS_MAX),
                    email: email(&organiser.email).unwrap_or_else(|| {
                        check.add_problem(
                            "/organiser/email",
                            "invalid",
                            "must be an e-mail address of at most 254 bytes",
                        );
                        String::new()
                    }),
                })
            });
        }
        check.range("/min_age", self.min_age.flatten().unwrap_or(0).into(), 0, MIN_AGE_MAX.into());
        event.min_age = self.min_age.unwrap_or(event.min_age).filter(|age| *age > 0);
        event.palette = self.palette.map(|palette| palette.0).or(event.palette);
    }

    /// `zone` is `None` if the venue is invalid.
    fn apply_times(
        &self,
        app: &App,
        check: &mut Check,
        event: &mut Event,
        old_venue: Option<&Venue>,
        zone: Option<&TimeZone>,
    ) {
        let (pointer, start) = match (&self.starts_at, &self.starts_local) {
            (Some(_), Some(_)) => {
                check.add_problem(
                    "/starts_local",
                    "conflict",
                    "must not be combined with starts_at",
                );
                ("", None)
            }
            (Some(text), None) => ("/starts_at", Some(check.timestamp("/starts_at", text))),
            (None, Some(text)) => (
                "/starts_local",
                check.local_time("/starts_local", text, zone.unwrap_or(&TimeZone::UTC)),
            ),
            (None, None) => ("", None),
        };
        if let Some(start) = start.filter(|_| !check.has_problem(pointer)) {
            let zone = zone.and_then(TimeZone::iana_name).unwrap_or("UTC");
            if start == event.starts_at && event.version != 0 {
                event.planned_local = Some(zones::clock_time(start, zone));
            } else {
                let may_be_past = [self.allow_past_start, self.date_unknown].contains(&Some(true));
                if start <= app.now() && !may_be_past {
                    check.add_problem(pointer, "in_the_past", "must be in the future");
                }
                let old_zone = old_venue.map_or(zone, |venue| &venue.time_zone);
                event.upgrade_deadlines();
                zones::move_start(event, start, old_zone, zone);
            }
        }
        if let Some(text) = &self.ends_at {
            let duration = text
                .as_deref()
                .map(|text| check.timestamp("/ends_at", text).since(event.starts_at));
            let is_wrong = duration
                .is_some_and(|duration| duration == Millis(0) || duration > EVENT_DURATION_MAX);
            let is_new = duration != event.duration;
            if is_wrong && is_new && has_start(check) && !check.has_problem("/ends_at") {
                check.add_problem(
                    "/ends_at",
                    "out_of_range",
                    "must be after the start, by at most 366 days",
                );
            }
            event.set_duration(duration);
        }
    }

    /// Refuses a sale that ends before it opens, or goes on when tickets no longer admit.
    fn check_sale_times(&self, check: &mut Check, event: &Event, now: Timestamp) {
        if !has_start(check)
            || ["/sales_end_at", "/on_sale_at"].iter().any(|pointer| check.has_problem(pointer))
        {
            return;
        }

        let end = event.sales_end();
        let has_moved =
            (self.starts_at.is_some() || self.starts_local.is_some()) && event.bundle().is_none();
        let must_sell =
            event.status != EventStatus::Cancelled && has_moved && event.starts_at > now;
        if must_sell && end <= now {
            check.add_problem("/sales_end_at", "in_the_past", "the sale would end in the past");
        } else if event.terms.opens_at.is_some_and(|opens_at| opens_at >= end) {
            match (&self.on_sale_at, &self.sales_end_at) {
                (Some(_), _) => check.add_problem(
                    "/on_sale_at",
                    "too_late",
                    "must be before the end of the sale",
                ),
                (None, Some(_)) => check.add_problem(
                    "/sales_end_at",
                    "too_early",
                    "the sale would end before it opens",
                ),
                (None, None) => check.add_problem(
                    if event.bundle().is_some() { "/bundle/until" } else { "/starts_at" },
                    "too_early",
                    "the sale would end before it opens",
                ),
            }
        } else if end > event.doors().close && event.bundle().is_none() {
            check.add_problem(
                "/sales_end_at",
                "too_late",
                "must not be after the doors close: see entry.doors_after_s",
            );
        }
    }

    /// `plan` is `None` if it is invalid. This runs after the start has moved, so that the times
    /// of tiers in the request stay as they were sent.
    fn apply_prices(&self, app: &App, check: &mut Check, event: &mut Event, plan: Option<&Plan>) {
        let terms = &mut event.terms;
        if let Some(currency) =
            self.currency.as_deref().and_then(|code| check.currency("/currency", code))
        {
            if event.status == EventStatus::Draft
                && ![Currency::NONE, currency].contains(&terms.currency)
            {
                terms::check_amounts_replaced(self, check, terms);
            }
            terms.currency = currency;
        }

        let Some(plan) = plan else { return };
        let has_other_levels = terms.prices.len() != plan.levels.len();
        match (&self.prices, terms.prices.first()) {
            (Some(body), _) => terms.prices = body.by_level(check, plan, terms.currency),
            (None, Some(&price))
                if has_other_levels && terms.prices.iter().all(|other| *other == price) =>
            {
                terms.prices = vec![price; plan.levels.len()];
            }
            (None, Some(_)) if has_other_levels => check.add_problem(
                "/prices",
                "missing",
                "is required: the new plan has other levels",
            ),
            (None, _) => (),
        }
        if check.has_problem("/prices") {
            return;
        }
        if let Some(bodies) = &self.pricing {
            let level = LevelTerms::new(app, terms.currency);
            terms.pricing = policies(check, bodies, &terms.prices, level);
            return;
        }

        for (policy, &price) in terms.pricing.iter_mut().zip(&terms.prices) {
            policy.set_base(price);
        }
        if let Some(InvalidField { pointer, detail }) =
            invalid_policies_field(&terms.pricing, &terms.prices)
        {
            let detail = format!("does not fit the prices ({detail}): send pricing, too");
            check.add_problem(format!("/pricing{pointer}"), "invalid", detail);
        }
    }
}

impl PricesBody {
    fn by_level(&self, check: &mut Check, plan: &Plan, currency: Currency) -> Vec<u64> {
        let levels = &plan.levels;
        let prices = match self {
            Self::Invalid(_) => {
                let detail = "must be a whole amount in minor units, a list of them by level, or \
                              an object from level name to amount";
                check.add_problem("/prices", "wrong_type", detail);
                vec![0; levels.len()]
            }
            Self::Single(price) => vec![price.checked(check, "/prices", currency); levels.len()],
            Self::ByIndex(prices) if prices.len() == 1 && prices[0].level.is_none() => {
                vec![prices[0].checked(check, "/prices/0", currency); levels.len()]
            }
            Self::ByIndex(prices) => {
                if prices.len() != levels.len() {
                    let detail = format!(
                        "must have one price, or one for each of the plan's {} levels",
                        levels.len()
                    );
                    check.add_problem("/prices", "wrong_length", detail);
                }
                let checked = prices.iter().enumerate().map(|(at, price)| {
                    let pointer = format!("/prices/{at}");
                    if price.level.is_some_and(|level| usize::from(level) != at) {
                        check.add_problem(
                            &pointer,
                            "invalid",
                            "must be in the order of the levels",
                        );
                    }
                    price.checked(check, &pointer, currency)
                });
                checked.collect()
            }
            Self::ByName(prices) => {
                for (name, price) in prices {
                    let pointer = format!("/prices/{}", name.replace('~', "~0").replace('/', "~1"));
                    price.checked(check, &pointer, currency);
                    if !levels.iter().any(|level| level.name == *name) {
                        check.add_problem(
                            pointer,
                            "no_such_level",
                            "the plan has no such price level",
                        );
                    }
                }
                for level in levels.iter().filter(|level| !prices.contains_key(&level.name)) {
                    check.add_problem(
                        "/prices",
                        "missing",
                        format!("has no price for the level {:?}", level.name),
                    );
                }
                levels
                    .iter()
                    .map(|level| prices.get(&level.name).map_or(0, |price| price.amount))
                    .collect()
            }
        };
        if prices.iter().any(|&price| price > PRICE_MAX) {
            check.add_problem(
                "/prices",
                "out_of_range",
                format!("each price must be at most {PRICE_MAX} minor units"),
            );
        }
        prices
    }
}

fn has_start(check: &Check) -> bool {
    !check.has_problem("/starts_at") && !check.has_problem("/starts_local")
}

/// A text that looks like any id must be that of a performer. All others are names.
fn performer(check: &mut Check, pointer: &str, text: &str) -> Option<PerformerRef> {
    let is_id =
        |(kind, rest): (&str, &str)| kind.len() == 3 && rest.len() == 26 && !rest.contains(' ');
    if text.starts_with(PerformerId::PREFIX) || text.split_once('_').is_some_and(is_id) {
        return check.id(pointer, text).map(PerformerRef::Id);
    }
    Some(PerformerRef::Name(check.line(pointer, text, NAME_CHARS_MAX)))
}

/// Parses a list. A duplicate is an error.
pub fn distinct<T: PartialEq>(
    check: &mut Check,
    pointer: &str,
    texts: &[String],
    most: usize,
    parse: fn(&mut Check, &str, &str) -> Option<T>,
) -> Vec<T> {
    if texts.len() > most {
        check.add_problem(pointer, "too_many", format!("must have at most {most} items"));
    }
    let mut found: Vec<T> = Vec::with_capacity(texts.len().min(most));
    for (at, text) in texts.iter().take(most).enumerate() {
        match parse(check, &format!("{pointer}/{at}"), text) {
            Some(item) if found.contains(&item) => {
                check.add_problem(format!("{pointer}/{at}"), "duplicate", "is listed twice")
            }
            Some(item) => found.push(item),
            None => {}
        }
    }
    found
}
