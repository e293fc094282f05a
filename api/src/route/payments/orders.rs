//! Orders, for their buyers and for the staff of their event.

use axum::extract::State;
use boxoffice_ledger::command::OrderRecord;
use boxoffice_ledger::ids::{EventId, HoldId, OrderId, TicketId};
use boxoffice_ledger::model::orders::{Receipt, Tender};
use boxoffice_ledger::states::OrderState;
use schemars::JsonSchema;
use serde::ser::SerializeSeq;
use serde::{Serialize, Serializer};

use crate::backend::{
    AttemptView, Caller, DisputeView, OrderView, Payment, Progress, RefundView, Revision,
};
use crate::endpoint::extract::{Linearizable, Paging, Path};
use crate::endpoint::response::{JsonResponse, JsonResult};
use crate::endpoint::{GUEST, Routes, TICKETS};
use crate::http::json::{ListOut, MoneyOut, Named, Rfc3339, Text, money};
use crate::state::App;

pub fn routes(routes: &mut Routes) {
    routes
        .get("/order/{id}", GUEST, TICKETS, show)
        .summary("getOrder", "Retrieve an order")
        .description(
            "Available to its buyer and to the staff of its event. Read it when the buyer returns \
             from their bank: that asks the payment provider for the result.",
        )
        .response(200, "The order.")
        .read();
    routes
        .get("/user/order", GUEST, TICKETS, list)
        .summary("listOrders", "List the caller's orders")
        .response(200, "A page of orders, newest first.")
        .read()
        .paged();
}

async fn show(
    State(app): State<App>,
    Linearizable(cx): Linearizable,
    caller: Caller,
    Path(order): Path<OrderId>,
) -> JsonResult<OrderOut> {
    let found = app.backend.order(cx, caller, order).await?;
    Ok(JsonResponse::read(&found, OrderOut::new(&found.value)))
}

async fn list(
    State(app): State<App>,
    Linearizable(cx): Linearizable,
    caller: Caller,
    paging: Paging,
) -> JsonResult<ListOut<OrderRecordOut>> {
    let found = app.backend.orders(cx, caller, paging.limit, paging.cursor()).await?;
    Ok(JsonResponse::page(&found, &paging, OrderRecordOut::new))
}

/// An order.
#[derive(Serialize, JsonSchema)]
pub struct OrderOut {
    #[schemars(extend("const" = "order"))]
    object: &'static str,
    id: Text<OrderId>,
    event: Text<EventId>,
    hold: Text<HoldId>,
    state: Named<OrderState>,
    #[serde(flatten)]
    payment: Option<Progress>,
    #[serde(skip_serializing_if = "Option::is_none")]
    promo: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    discount: Option<MoneyOut>,
    total: MoneyOut,
    /// The rate of the tax that the total includes, in parts per million.
    #[serde(skip_serializing_if = "Option::is_none")]
    tax_ppm: Option<u32>,
    /// The tax that the total includes.
    #[serde(skip_serializing_if = "Option::is_none")]
    tax: Option<MoneyOut>,
    /// How it was paid, if it was sold at the box office. Staff hand back its refunds.
    #[serde(skip_serializing_if = "Option::is_none")]
    in_person: Option<Named<Tender>>,
    /// All refunds except failed ones, including those made at the payment provider.
    refunded: MoneyOut,
    /// The amount of lost disputes.
    #[serde(skip_serializing_if = "Option::is_none")]
    charged_back: Option<MoneyOut>,
    /// What the buyer lacks because refunds failed, or wait at the box office. Staff must refund
    /// this amount.
    #[serde(skip_serializing_if = "Option::is_none")]
    owed: Option<MoneyOut>,
    #[serde(skip_serializing_if = "Option::is_none")]
    receipt: Option<Text<Receipt>>,
    #[schemars(with = "Vec<Text<TicketId>>")]
    tickets: Tickets,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    refunds: Vec<RefundView>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    disputes: Vec<DisputeView>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    attempts: Vec<AttemptView>,
    #[serde(skip_serializing_if = "Option::is_none")]
    revision: Option<Text<Revision>>,
}

enum Tickets {
    Listed(Vec<TicketId>),
    OfOrder(OrderId, u32),
}

impl Serialize for Tickets {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        match self {
            Self::Listed(tickets) => {
                let mut list = serializer.serialize_seq(Some(tickets.len()))?;
                tickets.iter().try_for_each(|&ticket| list.serialize_element(&Text(ticket)))?;
                list.end()
            }
            Self::OfOrder(order, count) => {
                let mut list = serializer.serialize_seq(Some(*count as usize))?;
                let count = u16::try_from(*count).unwrap_or(u16::MAX);
                (0..count).try_for_each(|ordinal| {
                    list.serialize_element(&Text(TicketId::of_order(*order, ordinal)))
                })?;
                list.end()
            }
        }
    }
}

impl OrderOut {
    pub fn new(order: &OrderView) -> Self {
        Self {
            object: "order",
            id: Text(order.order),
            event: Text(order.event),
            hold: Text(order.hold),
            state: Named(order.state),
            payment: order.payment.clone(),
            promo: order.promo.clone(),
            discount: order.promo.as_ref().map(|_| money(order.discount, order.currency)),
            total: money(order.total, order.currency),
            tax_ppm: order.tax.ppm(),
            tax: order.tax.ppm().map(|_| money(order.tax.included_in(order.total), order.currency)),
            in_person: order.in_person.map(Named),
            refunded: money(order.refunded, order.currency),
            charged_back: (order.charged_back > 0)
                .then(|| money(order.charged_back, order.currency)),
            owed: (order.owed > 0).then(|| money(order.owed, order.currency)),
            receipt: order.receipt.map(Text),
            tickets: Tickets::Listed(order.tickets.clone()),
            refunds: order.refunds.clone(),
            disputes: order.disputes.clone(),
            attempts: order.attempts.clone(),
            revision: None,
        }
    }

    /// The order of a paid hold. `None` while the payment is pending.
    pub fn paid(payment: &Payment, event: EventId, revision: Revision) -> Option<Self> {
        let Payment::Confirmed(paid) = payment else { return None };
        Some(Self {
            object: "order",
            id: Text(paid.order),
            event: Text(event),
            hold: Text(paid.hold),
            state: Named(OrderState::Confirmed),
            payment: None,
            promo: None,
            discount: None,
            total: money(paid.total, paid.currency),
            tax_ppm: None,
            tax: None,
            in_person: None,
            refunded: money(0, paid.currency),
            charged_back: None,
            owed: None,
            receipt: Some(Text(paid.receipt)),
            tickets: Tickets::OfOrder(paid.order, paid.tickets),
            refunds: Vec::new(),
            disputes: Vec::new(),
            attempts: Vec::new(),
            revision: Some(Text(revision)),
        })
    }
}

/// An order in the list of its buyer.
#[derive(Serialize, JsonSchema)]
pub struct OrderRecordOut {
    #[schemars(extend("const" = "order"))]
    object: &'static str,
    id: Text<OrderId>,
    event: Text<EventId>,
    state: Named<OrderState>,
    #[serde(skip_serializing_if = "Option::is_none")]
    discount: Option<MoneyOut>,
    total: MoneyOut,
    refunded: MoneyOut,
    receipt: Text<Receipt>,
    ticket_count: u32,
    confirmed_at: Rfc3339,
}

impl OrderRecordOut {
    /// An order as the buyer's group stores it.
    pub fn new(order: &OrderRecord) -> Self {
        Self {
            object: "order",
            id: Text(order.id),
            event: Text(order.event),
            state: Named(order.state),
            discount: (order.discount > 0).then(|| money(order.discount, order.currency)),
            total: money(order.total, order.currency),
            refunded: money(order.refunded, order.currency),
            receipt: Text(order.receipt),
            ticket_count: order.tickets,
            confirmed_at: Rfc3339(order.confirmed_at),
        }
    }
}
