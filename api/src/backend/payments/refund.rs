//! Refunds.

use boxoffice_ledger::ids::{EventId, OrderId, TicketId};
use boxoffice_ledger::outcome::StateReason;
use boxoffice_macros::async_trait;
use schemars::JsonSchema;
use serde::Serialize;

use crate::backend::{
    BackendResult, Caller, Context, Read, RefundInput, RefundView, SaleStatus, WriteContext,
    Written,
};
use crate::wire::{CurrencyCode, MoneyOut, Named, Text, object};

/// What the caller can do with tickets of an order now.
#[derive(Clone, Debug, Serialize, JsonSchema)]
#[serde(tag = "object", rename = "order_options")]
#[schemars(rename = "OrderOptions", transform = object("order_options"))]
pub struct OrderOptions {
    /// What a refund would pay. Absent if it would be refused.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub refund: Option<MoneyOut>,
    /// For a bundle, or a date's order from one: the dates that the refund would return.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub returned_dates: Option<Vec<Text<EventId>>>,
    /// Why a refund would be refused.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub refund_refusal: Option<Named<StateReason>>,
    /// For staff. `payment_too_old`: the provider will refuse the refund, so it becomes `owed`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub refund_warning: Option<Named<StateReason>>,
    /// Whether the caller holds the named tickets, and can offer them to others.
    pub transferable: bool,
    /// Whether the caller can exchange the named tickets: see `replaces` of a hold.
    pub exchangeable: bool,
    /// Only if they are `exchangeable`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub exchange: Option<ExchangeQuote>,
    /// Why an exchange would be refused.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub exchange_refusal: Option<Named<StateReason>>,
    /// Whether the caller can move the named tickets to free seats of their price levels. If the
    /// event has a queue, a buyer must enter from it first.
    pub seats_changeable: bool,
    /// Why a change of seats would be refused.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub seat_change_refusal: Option<Named<StateReason>>,
    /// Only if the seats can be changed, and are from an allocation.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub allocation: Option<FreeInAllocation>,
}

/// The amounts of an exchange that begins now.
#[derive(Clone, Debug, Serialize, JsonSchema)]
pub struct ExchangeQuote {
    /// What the tickets have left of their prices. The new ones cost at least this much together.
    pub worth: MoneyOut,
    pub fee: MoneyOut,
    /// What goes back to the old payment: `worth` less `fee`.
    pub refund: MoneyOut,
}

/// Where tickets from an allocation can move. Seat maps show it as not for sale.
#[derive(Clone, Debug, Serialize, JsonSchema)]
pub struct FreeInAllocation {
    /// Labels, as `SECTION-ROW-SEAT`.
    pub seats: Vec<String>,
    pub areas: Vec<FreeInArea>,
}

/// A number of places without seats.
#[derive(Clone, Debug, Serialize, JsonSchema)]
pub struct FreeInArea {
    /// Its index in the layout.
    pub area: u16,
    pub quantity: u32,
}

/// What the house has available at the payment provider in one currency.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
pub struct Funds {
    pub currency: Text<CurrencyCode>,
    /// In minor units. It can be negative.
    pub amount: i64,
}

#[async_trait]
pub trait Refunds: Send + Sync + 'static {
    /// For the buyer, staff, and the holder of these tickets. Without tickets, the refund is that
    /// of the whole order.
    async fn order_options(
        &self,
        cx: Context,
        caller: Caller,
        order: OrderId,
        tickets: Vec<TicketId>,
        dates: Option<Vec<EventId>>,
    ) -> BackendResult<Read<OrderOptions>>;
    /// Refunds an order or some of its tickets. The event's refund policy applies to the buyer, but
    /// not to staff of the event.
    async fn refund(
        &self,
        write: WriteContext,
        order: OrderId,
        input: RefundInput,
    ) -> BackendResult<Written<RefundView>>;
    /// Sends again what the orders of an event owe, as far as the provider can pay it.
    async fn repeat_refunds(
        &self,
        write: WriteContext,
        event: EventId,
    ) -> BackendResult<Written<SaleStatus>>;
    /// `None` if the provider does not say.
    async fn balance(&self, cx: Context) -> Option<Vec<Funds>>;
}
