//! The terms of an event in responses: entry, refunds, ticket types and questions.

use boxoffice_ledger::command::{Deadline, Due, Event, RefundWho, SaleTerms};
use boxoffice_ledger::model::questions::{Per, Question, QuestionKind};
use boxoffice_ledger::model::ticket_types::{TicketType, TypeNumber, TypePrice};
use boxoffice_ledger::model::tickets::{Doors, Reentry};
use schemars::JsonSchema;
use serde::Serialize;

use crate::http::json::{MoneyOut, Named, Rfc3339, money};

/// The rules for entry to an event. Without a date, the doors have no times, and are closed.
/// A bundle has no doors: the rules of its dates apply.
#[derive(Serialize, JsonSchema)]
pub struct EntryTermsOut {
    reentry: Named<Reentry>,
    #[serde(skip_serializing_if = "Option::is_none")]
    times: Option<u32>,
    #[serde(skip_serializing_if = "Option::is_none")]
    doors_open_at: Option<Rfc3339>,
    #[serde(skip_serializing_if = "Option::is_none")]
    doors_close_at: Option<Rfc3339>,
    /// Only while the event has no date: how long before the new start the doors will open.
    #[serde(skip_serializing_if = "Option::is_none")]
    doors_before_s: Option<u64>,
    /// Absent if the doors close when the event ends.
    #[serde(skip_serializing_if = "Option::is_none")]
    doors_after_s: Option<u64>,
    transfer: bool,
    #[serde(skip_serializing_if = "Option::is_none")]
    transfer_until: Option<Rfc3339>,
}

impl EntryTermsOut {
    pub fn new(event: &Event) -> Self {
        let terms = &event.terms.entry;
        let Doors { open, close } = event.doors();
        let shown = |time| event.known_time(time).filter(|_| event.bundle().is_none()).map(Rfc3339);
        let times = if let Reentry::Times(times) = terms.reentry { Some(times) } else { None };
        Self {
            reentry: Named(terms.reentry),
            times,
            doors_open_at: shown(open),
            doors_close_at: shown(close),
            doors_before_s: (event.is_undated && event.bundle().is_none())
                .then_some(terms.doors_before.0 / 1000),
            doors_after_s: terms.doors_after.map(|after| after.0 / 1000),
            transfer: terms.transfer,
            transfer_until: event.known_deadline(Deadline::Transfers).map(Rfc3339),
        }
    }
}

/// The `until_hours_before` of a deadline; `None` if it has a fixed time, or no such field.
pub fn hours_before(event: &Event, deadline: Deadline) -> Option<u64> {
    match event.due(deadline) {
        Due::Before(span) => Some(span.0 / 3_600_000),
        Due::Unset => (deadline != Deadline::Sale && event.has_default(deadline)).then_some(0),
        Due::At(_) => None,
    }
}

/// An event's refund policy.
#[derive(Serialize, JsonSchema)]
pub struct RefundPolicyOut {
    who: Named<RefundWho>,
    #[serde(skip_serializing_if = "Option::is_none")]
    until: Option<Rfc3339>,
    /// Absent if the deadline was set as a time; 0 = when the doors open.
    #[serde(skip_serializing_if = "Option::is_none")]
    until_hours_before: Option<u64>,
    keep_bps: u32,
    keep_fixed: MoneyOut,
}

impl RefundPolicyOut {
    pub fn new(event: &Event) -> Self {
        let SaleTerms { refunds, currency, .. } = &event.terms;
        Self {
            who: Named(refunds.who),
            until: event.known_deadline(Deadline::Refunds).map(Rfc3339),
            until_hours_before: hours_before(event, Deadline::Refunds),
            keep_bps: refunds.keep_bps,
            keep_fixed: money(refunds.keep_fixed, *currency),
        }
    }
}

/// The fee that the price of each ticket includes: `fixed` and `share_bps` together, rounded down,
/// and at most the price.
#[derive(Serialize, JsonSchema)]
pub struct BookingFeeOut {
    fixed: MoneyOut,
    /// A share of the price that is paid, in basis points.
    share_bps: u32,
    /// Absent if it has the event's rate.
    #[serde(skip_serializing_if = "Option::is_none")]
    tax_ppm: Option<u32>,
}

impl BookingFeeOut {
    pub fn new(terms: &SaleTerms) -> Option<Self> {
        terms.booking_fee.map(|fee| Self {
            fixed: money(fee.fixed, terms.currency),
            share_bps: fee.share_bps,
            tax_ppm: fee.tax.map(|rate| rate.0),
        })
    }
}

/// The terms on which buyers exchange tickets.
#[derive(Serialize, JsonSchema)]
pub struct ExchangeTermsOut {
    /// Absent while the event has no date.
    #[serde(skip_serializing_if = "Option::is_none")]
    until: Option<Rfc3339>,
    /// Absent if the deadline was set as a time; 0 = an hour before the doors open.
    #[serde(skip_serializing_if = "Option::is_none")]
    until_hours_before: Option<u64>,
    keep_fixed: MoneyOut,
}

impl ExchangeTermsOut {
    pub fn of(event: &Event) -> Option<Self> {
        event.terms.exchange.map(|terms| Self {
            until: event.known_deadline(Deadline::Exchanges).map(Rfc3339),
            until_hours_before: hours_before(event, Deadline::Exchanges),
            keep_fixed: money(terms.keep_fixed, event.terms.currency),
        })
    }
}

/// A ticket type, with the fields with which it was created.
#[derive(Serialize, JsonSchema)]
pub struct TicketTypeOut<'a> {
    name: &'a str,
    /// The share of the seat's price that it costs, in basis points.
    #[serde(skip_serializing_if = "Option::is_none")]
    percent_bps: Option<u32>,
    /// Its price in minor units, unless the seat costs less.
    #[serde(skip_serializing_if = "Option::is_none")]
    amount: Option<u64>,
    #[serde(skip_serializing_if = "Option::is_none")]
    per_order_max: Option<u32>,
    accompanied: bool,
    /// Only if buyers get it for no other seat than one of the kind `companion`.
    #[serde(skip_serializing_if = "Option::is_none")]
    companion_seats_only: Option<bool>,
    gate_note: &'a str,
    active: bool,
}

impl<'a> TicketTypeOut<'a> {
    pub fn new(one: &'a TicketType) -> Self {
        let (percent_bps, amount) = match one.price {
            TypePrice::Percent(bps) => (Some(bps), None),
            TypePrice::Fixed(amount) => (None, Some(amount)),
        };
        let TicketType { name, per_order_max, is_accompanied, gate_note, is_active, .. } = one;
        Self {
            name,
            percent_bps,
            amount,
            per_order_max: *per_order_max,
            accompanied: *is_accompanied,
            companion_seats_only: one.is_for_companion_seats,
            gate_note,
            active: *is_active,
        }
    }
}

/// The name of a ticket's type; `None` for the full price.
pub fn type_name(terms: &SaleTerms, number: Option<TypeNumber>) -> Option<&str> {
    terms.ticket_type(number?).map(|known| known.name.as_str())
}

/// A question at the checkout, with the fields with which it was created.
#[derive(Serialize, JsonSchema)]
pub struct QuestionOut<'a> {
    /// Identifies it within the event. Answers and corrections refer to it.
    id: u8,
    label: &'a str,
    /// The label before its first rewording. It identifies the question among copies of the event.
    #[serde(skip_serializing_if = "Option::is_none")]
    first_label: Option<&'a str>,
    kind: Named<QuestionKind>,
    per: Named<Per>,
    /// Only for the kind `choice`.
    #[serde(skip_serializing_if = "Option::is_none")]
    choices: Option<&'a [String]>,
    required: bool,
    active: bool,
}

impl<'a> QuestionOut<'a> {
    pub fn new(asked: &'a Question) -> Self {
        Self {
            id: asked.id.0,
            label: &asked.label,
            first_label: asked.first_label.as_deref(),
            kind: Named(asked.kind),
            per: Named(asked.per),
            choices: (!asked.choices.is_empty()).then_some(&asked.choices[..]),
            required: asked.is_required,
            active: asked.is_active,
        }
    }
}
