//! Payments, refunds and disputes, as values for the [`Backend`](crate::backend::Backend) trait.

use boxoffice_ledger::ids::{AttemptId, EventId, OrderId, RefundId, TicketId};
use boxoffice_ledger::model::bundles::BundleTerms;
use boxoffice_ledger::model::orders::{
    Attempt, Dispute, DisputeState, Exchange, ExchangeState, Order, Refund, Takings,
};
use boxoffice_ledger::money::Currency;
use boxoffice_ledger::outcome::HoldInfo;
use boxoffice_ledger::states::{AttemptState, RefundState};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::backend::SaleStage;
use crate::wire::{CurrencyCode, MoneyOut, Named, Rfc3339, Text, money, object};

/// The state of a payment, and the buyer's next step. These are fields of the hold or order that is
/// paid.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
#[schemars(rename = "Payment")]
pub struct Progress {
    pub payment: Named<AttemptState>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub next_action: Option<NextAction>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub decline_code: Option<String>,
    /// Set instead of `decline_code` if neither the buyer nor their card is the reason:
    /// `provider_error`, `unknown_payment_method` or `payment_methods_changed`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub error_code: Option<String>,
}

// A page that the buyer has to open (3-D Secure).
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
pub struct NextAction {
    pub url: String,
}

impl Progress {
    /// The state of an order's payment; `None` for free orders, and before the first attempt.
    pub fn of(order: &Order) -> Option<Self> {
        let last = order.attempts.last()?;
        let (decline_code, error_code) = codes(last);
        Some(Self {
            error_code,
            ..Self::new(last.state, last.action.as_deref().map(ToOwned::to_owned), decline_code)
        })
    }

    pub fn new(state: AttemptState, url: Option<String>, decline_code: Option<String>) -> Self {
        Self {
            payment: Named(state),
            next_action: url.map(|url| NextAction { url }),
            decline_code,
            error_code: None,
        }
    }
}

/// A payment attempt as staff see it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(tag = "object", rename = "payment_attempt")]
#[schemars(rename = "Attempt", transform = object("payment_attempt"))]
pub struct AttemptView {
    pub id: Text<AttemptId>,
    pub state: Named<AttemptState>,
    pub started_at: Rfc3339,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub decided_at: Option<Rfc3339>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub pinned_ms: Option<u64>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub decline_code: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub error_code: Option<String>,
    /// The payment provider's id of the attempt.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub provider_id: Option<String>,
}

impl AttemptView {
    pub fn new(attempt: &Attempt) -> Self {
        let decided_at = Some(attempt.decided_at).filter(|at| at.0 != 0);
        let (decline_code, error_code) = codes(attempt);
        Self {
            id: Text(attempt.id),
            state: Named(attempt.state),
            started_at: Rfc3339(attempt.started_at),
            decided_at: decided_at.map(Rfc3339),
            pinned_ms: decided_at
                .map(|at| at.as_millis().saturating_sub(attempt.started_at.as_millis())),
            decline_code,
            error_code,
            provider_id: non_empty(&attempt.reference),
        }
    }
}

/// The code of a failed attempt: first if it is a decline, second if the buyer is not the reason.
fn codes(attempt: &Attempt) -> (Option<String>, Option<String>) {
    let code = non_empty(&attempt.code);
    if attempt.is_our_failure() { (None, code) } else { (code, None) }
}

fn non_empty(text: &str) -> Option<String> {
    (!text.is_empty()).then(|| text.to_owned())
}

/// A hold with the progress of its payment.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct HoldView {
    pub hold: HoldInfo,
    /// Its last payment attempt, if there was one.
    pub payment: Option<Progress>,
}

/// The input for a refund.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct RefundInput {
    /// The tickets to refund. Without tickets and amount, all remaining tickets of the order are
    /// refunded.
    pub tickets: Vec<TicketId>,
    /// The dates of a bundle to return; `None` = the coming ones.
    pub dates: Option<Vec<EventId>>,
    /// The amount to refund, in minor units. For staff only.
    pub amount: Option<u64>,
    /// The currency of `amount`, if the caller named it.
    pub currency: Option<Currency>,
    pub reason: String,
    /// Whether the seats are taken off sale instead of being put back on sale. For staff only.
    pub block: bool,
    /// Whether staff paid what failed refunds owed in another way. No money moves.
    pub paid_elsewhere: bool,
    /// Whether staff close what is owed without paying it.
    pub write_off: bool,
}

/// A refund.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(tag = "object", rename = "refund")]
#[schemars(rename = "Refund", transform = object("refund"))]
pub struct RefundView {
    pub id: Text<RefundId>,
    pub order: Text<OrderId>,
    pub state: Named<RefundState>,
    pub amount: MoneyOut,
    /// What staff paid the buyer in another way. It cannot be refunded again.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub paid_elsewhere: Option<MoneyOut>,
    /// The debt that staff closed without paying it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub written_off: Option<MoneyOut>,
    pub tickets: Vec<Text<TicketId>>,
    #[serde(skip_serializing_if = "String::is_empty")]
    pub reason: String,
    /// The order for which the tickets were exchanged.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub replaced_by: Option<Text<OrderId>>,
    /// For a return in the order of a bundle: what it has ended.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub parts: Vec<PartsView>,
    pub requested_at: Rfc3339,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub failure_code: Option<String>,
    /// Only while the house's balance at the provider does not cover it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub waits_for_funds: Option<bool>,
    /// The payment provider's id of the refund. A refund that has it and is still `requested` is
    /// pending there.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub provider_id: Option<String>,
}

/// A ticket of a bundle, with the dates for which it is no longer valid.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
#[schemars(rename = "ReturnedParts")]
pub struct PartsView {
    pub ticket: Text<TicketId>,
    pub dates: Vec<Text<EventId>>,
}

impl RefundView {
    /// `bundle` has the terms of the order's event, if that is a bundle.
    pub fn new(
        order: OrderId,
        refund: &Refund,
        currency: Currency,
        bundle: Option<&BundleTerms>,
    ) -> Self {
        let tickets = (0..).zip(refund.returned.iter().flat_map(|returned| &returned.tickets));
        let parts =
            tickets.filter(|(_, parts)| !parts.dates.is_empty()).filter_map(|(at, parts)| {
                let dates = bundle?.dates_in(parts.dates).map(Text).collect();
                Some(PartsView { ticket: Text(TicketId::of_order(order, at)), dates })
            });
        Self {
            id: Text(refund.id),
            order: Text(order),
            amount: money(refund.amount, currency),
            paid_elsewhere: (refund.paid_elsewhere > 0)
                .then(|| money(refund.paid_elsewhere, currency)),
            written_off: (refund.written_off > 0).then(|| money(refund.written_off, currency)),
            tickets: refund
                .tickets
                .iter()
                .map(|&ordinal| Text(TicketId::of_order(order, ordinal)))
                .collect(),
            reason: refund.reason.to_string(),
            replaced_by: refund.replaced_by.map(Text),
            parts: parts.collect(),
            state: Named(refund.state),
            requested_at: Rfc3339(refund.requested_at),
            failure_code: non_empty(&refund.code).filter(|_| !refund.waits_for_funds()),
            waits_for_funds: refund.waits_for_funds().then_some(true),
            provider_id: non_empty(&refund.reference),
        }
    }
}

/// The tickets that a purchase replaces.
#[derive(Serialize, JsonSchema)]
#[schemars(rename = "Exchange")]
pub struct ExchangeView {
    event: Text<EventId>,
    order: Option<Text<OrderId>>,
    tickets: Vec<Text<TicketId>>,
    /// `pending` until the new order is captured. After `refused`, the buyer has paid for both.
    /// `cancelled`: an event is cancelled, or the new order has no tickets.
    state: Named<ExchangeState>,
    /// What the old tickets had left of their prices. The new total is at least this much.
    worth: MoneyOut,
    fee: MoneyOut,
    /// What goes back to the old payment: `worth` less `fee` while the exchange is pending, and
    /// then what it has refunded.
    refund: MoneyOut,
    /// Whether the buyer could have refunded the old tickets. An exchange adds no such right.
    refundable: bool,
}

impl ExchangeView {
    pub fn new(old: &Exchange, currency: Currency) -> Self {
        Self {
            event: Text(old.event),
            order: old.order().map(Text),
            tickets: old.tickets.iter().copied().map(Text).collect(),
            state: Named(old.state),
            worth: money(old.worth, currency),
            fee: money(old.fee, currency),
            refund: money(old.refund(), currency),
            refundable: old.refund_fees.is_some(),
        }
    }
}

/// A dispute.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(tag = "object", rename = "dispute")]
#[schemars(rename = "Dispute", transform = object("dispute"))]
pub struct DisputeView {
    pub id: String,
    pub state: Named<DisputeState>,
    pub amount: MoneyOut,
    pub opened_at: Rfc3339,
}

impl DisputeView {
    pub fn new(dispute: &Dispute, currency: Currency) -> Self {
        Self {
            id: dispute.id.to_string(),
            state: Named(dispute.state),
            amount: money(dispute.amount, currency),
            opened_at: Rfc3339(dispute.opened_at),
        }
    }
}

/// The state of an event's sale, for its coordinator.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(tag = "object", rename = "sale")]
#[schemars(rename = "SaleStatus", transform = object("sale"))]
pub struct SaleStatus {
    pub event: Text<EventId>,
    pub state: Named<SaleStage>,
    pub available: u32,
    pub held: u32,
    pub sold: u32,
    pub capacity: u32,
    /// Progress of the refunds for a cancelled event.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub refunds: Option<RefundCounts>,
    pub incidents: Incidents,
    /// The sum of the refunds that wait for the house's balance, in minor units.
    pub refunds_waiting: u64,
    /// The number of buyers on the waiting list.
    pub waiting: usize,
    pub currency: Text<CurrencyCode>,
    pub takings: TakingsOut,
}

/// Sums of tickets and money. Amounts are in minor units.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, JsonSchema)]
#[schemars(rename = "Takings")]
pub struct TakingsOut {
    /// Tickets that were issued, including those that were refunded later.
    pub tickets: i64,
    pub refunded_tickets: i64,
    /// What buyers paid, after discounts.
    pub gross: i64,
    /// What promo codes took off.
    pub discounts: i64,
    /// What buyers got back or will. A refund that fails is reversed on that day.
    pub refunded: i64,
    /// Lost disputes.
    pub charged_back: i64,
    /// Disputes that are not decided yet. They are still part of `net`.
    pub disputed: i64,
    /// `gross` less `refunded` and `charged_back`. The provider's fees are not deducted.
    pub net: i64,
    /// The tax that `net` includes. It is rounded once for each order and rate.
    pub tax: i64,
    /// The booking fees that `net` includes; absent if 0.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub booking_fee: Option<i64>,
    /// The part of `tax` that is on those fees; absent if 0.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub booking_fee_tax: Option<i64>,
}

impl From<Takings> for TakingsOut {
    fn from(takings: Takings) -> Self {
        let Takings {
            tickets,
            refunded_tickets,
            gross,
            discounts,
            refunded,
            charged_back,
            disputed,
            tax,
            ..
        } = takings;
        Self {
            tickets,
            refunded_tickets,
            gross,
            discounts,
            refunded,
            charged_back,
            disputed,
            net: takings.net(),
            tax,
            booking_fee: Some(takings.fee()).filter(|fee| *fee != 0),
            booking_fee_tax: Some(takings.fee_tax()).filter(|tax| *tax != 0),
        }
    }
}

/// Orders that staff should look at.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, JsonSchema)]
pub struct Incidents {
    /// The buyer is owed money: a refund failed, or waits at the box office.
    pub refund_failed: OrderList,
    /// A refund waits until the house's balance at the provider covers it.
    pub refund_waiting: OrderList,
    /// A dispute is not decided.
    pub disputed: OrderList,
    /// A dispute was lost.
    pub charged_back: OrderList,
    /// The tickets that it replaces could not be refunded, so the buyer has paid for both.
    pub exchange_refused: OrderList,
}

/// Most ids in an [`OrderList`].
const LISTED_MAX: usize = 100;

/// A number of orders, with the ids of the oldest 100.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, JsonSchema)]
pub struct OrderList {
    pub count: usize,
    pub orders: Vec<Text<OrderId>>,
}

impl From<Vec<OrderId>> for OrderList {
    fn from(orders: Vec<OrderId>) -> Self {
        Self {
            count: orders.len(),
            orders: orders.into_iter().take(LISTED_MAX).map(Text).collect(),
        }
    }
}

// The orders of a cancelled event, by the state of their refunds.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
pub struct RefundCounts {
    pub orders: u64,
    pub done: u64,
    pub pending: u64,
    // A failed refund is still owed. Staff must act.
    pub failed: u64,
}

/// The money of one payment attempt, according to the ledger or to the payment provider.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(tag = "object", rename = "payment_record")]
#[schemars(rename = "PaymentRecord", transform = object("payment_record"))]
pub struct PaymentRecord {
    /// The provider's id of the payment. Empty if the ledger does not know it.
    pub provider_id: String,
    pub order: String,
    pub attempt: String,
    pub currency: String,
    pub amounts: PaymentAmounts,
    /// Whether the cluster still has to send a request about it, so that the two sides may differ.
    /// Only in the ledger's records.
    pub in_progress: bool,
}

/// Amounts in minor units.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct PaymentAmounts {
    /// Authorized, and not captured.
    pub reserved: u64,
    pub captured: u64,
    /// All refunds except failed ones.
    pub refunded: u64,
    /// Withdrawn for disputes that are not decided.
    pub disputed: u64,
    /// Lost in disputes.
    pub charged_back: u64,
}
