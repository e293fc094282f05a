//! The terms of the sale in the body of an event: limits, opening, refunds, entry and ticket types.

use boxoffice_ledger::command::{Event, EventStatus, RefundWho, SaleTerms};
use boxoffice_ledger::limits::{HOLD_ITEMS_MAX, HOLD_TTL_RANGE, OFFER_TTL_MAX, PRICE_MAX};
use boxoffice_ledger::model::orders::{BookingFee, ExchangeTerms, TaxRate};
use boxoffice_ledger::model::pricing::{BPS, Policy};
use boxoffice_ledger::model::ticket_types::{
    GATE_NOTE_CHARS_MAX, TYPE_NAME_CHARS_MAX, TYPES_MAX, TicketType, TypePrice,
};
use boxoffice_ledger::model::tickets::{DOORS_MAX, EntryTerms, Reentry};
use boxoffice_ledger::money::Currency;
use boxoffice_ledger::time::Millis;
use schemars::JsonSchema;
use serde::Deserialize;

use super::EventBody;
use super::deadlines::HOURS_BEFORE_MAX;
use crate::http::check::{Check, Variant};
use crate::http::json::{AmountBody, LINE, clearable, nullable};

/// Default limit of tickets per user.
pub const PER_USER: u32 = 8;
/// Longest lifetime of a hold, in seconds.
pub const HOLD_TTL_S_MAX: u64 = HOLD_TTL_RANGE.end().0 / 1000;
/// Longest lifetime of an offer to the waiting list, in seconds.
pub const OFFER_TTL_S_MAX: u64 = OFFER_TTL_MAX.0 / 1000;
/// Highest limit of tickets per buyer that an event can have.
pub const PER_USER_MAX: u32 = 100_000;
/// Highest number of expired holds that an event can allow before a buyer has to wait.
pub const ABANDONED_HOLDS_MAX: u32 = 100_000;

/// The rules for entry. Fields that are left out stay as they are.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct EntryBody {
    /// `out_then_in` admits again after an exit scan. `daily` also admits again on each day, from
    /// 5:00 at the venue.
    reentry: Option<Variant<Reentry>>,
    /// With `times`: how often a ticket admits in total.
    #[schemars(range(min = 1))]
    times: Option<u32>,
    /// How many seconds before the start the doors open; by default, an hour.
    #[schemars(range(max = DOORS_MAX.0 / 1000))]
    doors_before_s: Option<u64>,
    /// How many seconds after the start the doors close; by default, at `ends_at`, or after
    /// 12 hours without one.
    #[serde(default, deserialize_with = "nullable")]
    #[schemars(transform = clearable, range(max = DOORS_MAX.0 / 1000))]
    doors_after_s: Option<Option<u64>>,
    /// Can be sent back as it was read. `doors_before_s` changes it.
    #[schemars(extend("format" = "date-time"))]
    doors_open_at: Option<String>,
    /// Can be sent back as it was read. `doors_after_s` changes it.
    #[schemars(extend("format" = "date-time"))]
    doors_close_at: Option<String>,
    /// Whether tickets can be transferred.
    transfer: Option<bool>,
    /// Tickets can no longer be transferred from this time on.
    #[serde(default, deserialize_with = "nullable")]
    #[schemars(transform = clearable, extend("format" = "date-time"))]
    pub transfer_until: Option<Option<String>>,
}

/// The refund policy. Fields that are left out stay as they are.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct RefundPolicyBody {
    /// By default, only staff.
    who: Option<Variant<RefundWho>>,
    /// The deadline for buyers: by default and at the latest, when the doors open. It moves with
    /// the start, on the venue's clock.
    #[serde(default, deserialize_with = "nullable")]
    #[schemars(transform = clearable, extend("format" = "date-time"))]
    pub until: Option<Option<String>>,
    /// The same, in hours before the start. With it, `until` must match or be as it was read.
    #[serde(default, deserialize_with = "nullable")]
    #[schemars(transform = clearable, range(max = HOURS_BEFORE_MAX))]
    pub until_hours_before: Option<Option<u64>>,
    #[schemars(range(max = BPS))]
    keep_bps: Option<u32>,
    keep_fixed: Option<AmountBody>,
}

/// The terms of exchange. Fields that are left out stay as they are.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ExchangeBody {
    /// By default and at the latest, an hour before the doors open. It moves with the start, on
    /// the venue's clock.
    #[serde(default, deserialize_with = "nullable")]
    #[schemars(transform = clearable, extend("format" = "date-time"))]
    pub until: Option<Option<String>>,
    /// The same, in hours before the start; 0 = the default. With it, `until` must match or be as
    /// it was read.
    #[serde(default, deserialize_with = "nullable")]
    #[schemars(transform = clearable, range(max = HOURS_BEFORE_MAX))]
    pub until_hours_before: Option<Option<u64>>,
    /// The deduction for each ticket.
    keep_fixed: Option<AmountBody>,
}

/// The part of each ticket's price that is the house's fee: `fixed` and `share_bps` together,
/// rounded down, and at most the price. The two replace both earlier ones.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, expecting = "an object with fixed or share_bps")]
pub struct BookingFeeBody {
    fixed: Option<AmountBody>,
    /// A share of the price that is paid, in basis points.
    #[schemars(range(max = BPS))]
    share_bps: Option<u32>,
    /// The rate of the tax that the fee includes, in parts per million; by default, the event's.
    /// An earlier fee's rate stays if this is left out.
    #[serde(default, deserialize_with = "nullable")]
    #[schemars(transform = clearable, range(max = TaxRate::PPM_MAX))]
    tax_ppm: Option<Option<u32>>,
}

/// A ticket type. It needs `percent_bps` or `amount`.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct TicketTypeBody {
    #[schemars(length(max = TYPE_NAME_CHARS_MAX), pattern(LINE))]
    name: String,
    /// The share of the seat's price that it costs, in basis points: 7500 is three quarters, and 0
    /// is free.
    #[schemars(range(max = BPS))]
    percent_bps: Option<u32>,
    /// A fixed price in minor units. It must not exceed the highest price of the event. A seat that
    /// costs less keeps its price.
    amount: Option<AmountBody>,
    /// Most tickets of this type in one order. By default 1 for a free type that is `accompanied`,
    /// and otherwise no limit.
    #[schemars(range(min = 1, max = HOLD_ITEMS_MAX))]
    per_order_max: Option<u32>,
    /// Whether it is only sold together with a ticket that does not have this condition, as for a
    /// companion.
    accompanied: Option<bool>,
    /// Whether buyers get it only for a seat of the kind `companion`.
    companion_seats_only: Option<bool>,
    /// What the gate shows with such a ticket, such as "Check student card".
    #[schemars(length(max = GATE_NOTE_CHARS_MAX))]
    gate_note: Option<String>,
    /// Whether buyers can choose it; by default, they can.
    active: Option<bool>,
}

pub fn apply(body: &EventBody, check: &mut Check, event: &mut Event, hold_ttl_min_s: u64) {
    if let Some(refunds) = &body.refunds {
        refunds.apply(check, event);
    }
    let terms = &mut event.terms;
    if let Some(ppm) = body.tax_ppm {
        terms.tax = TaxRate(ppm.unwrap_or(0));
        check.range("/tax_ppm", terms.tax.0.into(), 0, TaxRate::PPM_MAX.into());
    }
    if let Some(fee) = &body.booking_fee {
        terms.booking_fee = fee.as_ref().and_then(|fee| fee.checked(check, terms));
    }
    if let Some(seconds) = body.hold_ttl_s {
        check.range("/hold_ttl_s", seconds, hold_ttl_min_s, HOLD_TTL_S_MAX);
        terms.hold_ttl = Millis::from_secs(seconds.min(HOLD_TTL_S_MAX));
    }
    if let Some(seconds) = body.offer_ttl_s {
        check.range(
            "/offer_ttl_s",
            seconds.unwrap_or(hold_ttl_min_s),
            hold_ttl_min_s,
            OFFER_TTL_S_MAX,
        );
        terms.offer_ttl = seconds.map(|seconds| Millis::from_secs(seconds.min(OFFER_TTL_S_MAX)));
    }
    check.range("/per_user_limit", body.per_user_limit.unwrap_or(0).into(), 0, PER_USER_MAX.into());
    check.range(
        "/abandoned_holds_max",
        body.abandoned_holds_max.unwrap_or(0).into(),
        0,
        ABANDONED_HOLDS_MAX.into(),
    );
    terms.per_user_limit = body.per_user_limit.unwrap_or(terms.per_user_limit);
    terms.abandoned_holds_max = body.abandoned_holds_max.unwrap_or(terms.abandoned_holds_max);
    terms.orphan_rule = body.orphan_rule.unwrap_or(terms.orphan_rule);
    match (&body.on_sale_at, body.open_sale) {
        (Some(Some(_)), Some(false)) => {
            check.add_problem("/open_sale", "conflict", "must not be false if on_sale_at is set")
        }
        (Some(Some(text)), _) => {
            terms.opens_at = Some(check.timestamp("/on_sale_at", text));
            terms.opens_by_hand = false;
        }
        (_, Some(false)) => {
            terms.opens_at = None;
            terms.opens_by_hand = true;
        }
        (time, open) => {
            terms.opens_at = terms.opens_at.filter(|_| time.is_none());
            terms.opens_by_hand &= open.is_none();
        }
    }
    if let Some(entry) = &body.entry {
        entry.apply(check, &mut terms.entry);
    }
    if let Some(bodies) = &body.ticket_types {
        let kept = if event.status == EventStatus::Draft { &[][..] } else { &terms.ticket_types };
        terms.ticket_types = ticket_types(check, bodies, kept, terms.currency);
    }
    if let Some(exchange) = &body.exchange {
        event.terms.exchange = exchange.as_ref().map(|body| body.terms(check, event));
    }
}

/// Refuses to take the amounts of the old terms into another currency.
pub fn check_amounts_replaced(body: &EventBody, check: &mut Check, old: &SaleTerms) {
    let kept = [
        ("/prices", body.prices.is_none() && old.prices.iter().any(|price| *price > 0)),
        (
            "/pricing",
            body.pricing.is_none() && old.pricing.iter().any(|policy| *policy != Policy::Fixed),
        ),
        (
            "/ticket_types",
            body.ticket_types.is_none()
                && old.ticket_types.iter().any(|one| matches!(one.price, TypePrice::Fixed(1..))),
        ),
        (
            "/refunds/keep_fixed",
            body.refunds.as_ref().is_none_or(|refunds| refunds.keep_fixed.is_none())
                && old.refunds.keep_fixed > 0,
        ),
        (
            "/booking_fee",
            body.booking_fee.is_none() && old.booking_fee.is_some_and(|fee| fee.fixed > 0),
        ),
        (
            "/exchange/keep_fixed",
            matches!(body.exchange, None | Some(Some(ExchangeBody { keep_fixed: None, .. })))
                && old.exchange.is_some_and(|old| old.keep_fixed > 0),
        ),
    ];
    for (pointer, _) in kept.into_iter().filter(|(_, is_kept)| *is_kept) {
        check.add_problem(
            pointer,
            "missing",
            "is required with another currency: amounts are not converted",
        );
    }
}

/// The types in the body, merged by name with those that must be kept.
fn ticket_types(
    check: &mut Check,
    bodies: &[TicketTypeBody],
    kept: &[TicketType],
    currency: Currency,
) -> Vec<TicketType> {
    let mut types: Vec<TicketType> =
        kept.iter().map(|old| TicketType { is_active: false, ..old.clone() }).collect();
    for (at, body) in bodies.iter().enumerate().take(TYPES_MAX + 1) {
        let new = body.ticket_type(check, &format!("/ticket_types/{at}"), currency);
        if bodies[..at].iter().any(|other| other.name.trim() == new.name) {
            check.add_problem(
                format!("/ticket_types/{at}/name"),
                "duplicate",
                "another type has this name",
            );
        }
        match types.iter_mut().find(|old| old.name == new.name) {
            Some(old) => *old = new,
            None => types.push(new),
        }
    }
    if types.len() > TYPES_MAX {
        check.add_problem(
            "/ticket_types",
            "too_many",
            format!("an event has at most {TYPES_MAX} types, including those switched off"),
        );
    }
    types
}

impl TicketTypeBody {
    fn ticket_type(&self, check: &mut Check, pointer: &str, currency: Currency) -> TicketType {
        let field = |name| format!("{pointer}/{name}");
        check.range(&field("percent_bps"), self.percent_bps.unwrap_or(0).into(), 0, BPS.into());
        let amount = self.amount.map(|amount| amount.checked(check, &field("amount"), currency));
        check.range(&field("amount"), amount.unwrap_or(0), 0, PRICE_MAX);
        check.range(
            &field("per_order_max"),
            self.per_order_max.unwrap_or(1).into(),
            1,
            HOLD_ITEMS_MAX.into(),
        );
        if self.percent_bps.is_some() == self.amount.is_some() {
            check.add_problem(
                field("percent_bps"),
                "invalid",
                "exactly one of percent_bps and amount is required",
            );
        }
        let is_accompanied = self.accompanied.unwrap_or(false);
        let price =
            amount.map_or(TypePrice::Percent(self.percent_bps.unwrap_or(BPS)), TypePrice::Fixed);
        let is_free = matches!(price, TypePrice::Percent(0) | TypePrice::Fixed(0));
        TicketType {
            name: check.line(&field("name"), &self.name, TYPE_NAME_CHARS_MAX),
            price,
            per_order_max: self.per_order_max.or((is_free && is_accompanied).then_some(1)),
            is_accompanied,
            is_for_companion_seats: self.companion_seats_only.filter(|is_tied| *is_tied),
            gate_note: check.optional_line(
                &field("gate_note"),
                self.gate_note.as_deref().unwrap_or_default(),
                GATE_NOTE_CHARS_MAX,
            ),
            is_active: self.active.unwrap_or(true),
        }
    }
}

impl RefundPolicyBody {
    fn apply(&self, check: &mut Check, event: &mut Event) {
        let policy = &mut event.terms.refunds;
        policy.who = check.variant("/refunds/who", self.who).unwrap_or(policy.who);
        check.range("/refunds/keep_bps", self.keep_bps.unwrap_or(0).into(), 0, BPS.into());
        policy.keep_bps = self.keep_bps.unwrap_or(policy.keep_bps);
        if let Some(fee) = self.keep_fixed {
            policy.keep_fixed = fee.checked(check, "/refunds/keep_fixed", event.terms.currency);
            check.range("/refunds/keep_fixed", policy.keep_fixed, 0, PRICE_MAX);
        }
    }
}

impl BookingFeeBody {
    /// `None` if it is nothing.
    fn checked(&self, check: &mut Check, old: &SaleTerms) -> Option<BookingFee> {
        let currency = old.currency;
        let fixed =
            self.fixed.map_or(0, |fixed| fixed.checked(check, "/booking_fee/fixed", currency));
        let share_bps = self.share_bps.unwrap_or(0);
        check.range("/booking_fee/fixed", fixed, 0, PRICE_MAX);
        check.range("/booking_fee/share_bps", share_bps.into(), 0, BPS.into());
        let ppm = self.tax_ppm.flatten().unwrap_or(0).into();
        check.range("/booking_fee/tax_ppm", ppm, 0, TaxRate::PPM_MAX.into());
        let kept = old.booking_fee.and_then(|fee| fee.tax);
        let tax = self.tax_ppm.map_or(kept, |ppm| ppm.map(TaxRate));
        (fixed > 0 || share_bps > 0).then_some(BookingFee { fixed, share_bps, tax })
    }
}

impl ExchangeBody {
    fn terms(&self, check: &mut Check, event: &Event) -> ExchangeTerms {
        let mut terms = event.terms.exchange.unwrap_or_default();
        if let Some(fee) = self.keep_fixed {
            terms.keep_fixed = fee.checked(check, "/exchange/keep_fixed", event.terms.currency);
            check.range("/exchange/keep_fixed", terms.keep_fixed, 0, PRICE_MAX);
        }
        terms
    }
}

impl EntryBody {
    /// Refuses times of the doors that the event has neither before nor after the request.
    pub fn check_doors(&self, check: &mut Check, events: [&Event; 2]) {
        let doors = events.map(Event::doors);
        for (pointer, text, known) in [
            ("/entry/doors_open_at", &self.doors_open_at, doors.map(|doors| doors.open)),
            ("/entry/doors_close_at", &self.doors_close_at, doors.map(|doors| doors.close)),
        ] {
            if text.as_ref().is_some_and(|text| !known.contains(&check.timestamp(pointer, text))) {
                let detail = "cannot be set: use doors_before_s and doors_after_s";
                check.add_problem(pointer, "invalid", detail);
            }
        }
    }

    fn apply(&self, check: &mut Check, terms: &mut EntryTerms) {
        match (check.variant("/entry/reentry", self.reentry), self.times) {
            (Some(Reentry::Times(_)), Some(times @ 1..)) => terms.reentry = Reentry::Times(times),
            (Some(Reentry::Times(_)), _) => {
                check.add_problem("/entry/times", "out_of_range", "must be at least 1")
            }
            (Some(reentry), None) => terms.reentry = reentry,
            (_, Some(_)) if !check.has_problem("/entry/reentry") => {
                check.add_problem("/entry/reentry", "invalid", "must be times with the field times")
            }
            _ => (),
        }

        let mut doors = |pointer, seconds: u64| {
            check.range(pointer, seconds, 0, DOORS_MAX.0 / 1000);
            Millis::from_secs(seconds.min(DOORS_MAX.0 / 1000))
        };
        if let Some(seconds) = self.doors_before_s {
            terms.doors_before = doors("/entry/doors_before_s", seconds);
        }
        if let Some(seconds) = self.doors_after_s {
            terms.doors_after = seconds.map(|seconds| doors("/entry/doors_after_s", seconds));
        }
        terms.transfer = self.transfer.unwrap_or(terms.transfer);
    }
}
