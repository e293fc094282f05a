//! Refunds of orders and tickets.

use axum::extract::State;
use axum::http::StatusCode;
use boxoffice_ledger::command::Role;
use boxoffice_ledger::ids::{EventId, OrderId, TicketId};
use boxoffice_ledger::limits::{BUNDLE_DATES_RANGE, REASON_CHARS_MAX};
use boxoffice_ledger::model::orders::order_of;
use boxoffice_ledger::money::Currency;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::json;

use crate::backend::{
    Caller, Context, Freshness, Funds, OrderOptions, RefundInput, RefundView, SaleStatus,
    WriteContext,
};
use crate::endpoint::extract::{Json, Linearizable, Path, Query};
use crate::endpoint::payer::Payer;
use crate::endpoint::response::{HttpResult, JsonResponse, JsonResult};
use crate::endpoint::{BOOK, COORDINATOR, Charge, EVENTS, GUEST, Routes, TICKETS};
use crate::http::check::Check;
use crate::http::error::Code::{PaymentInProgress, PaymentsUnavailable, WrongState};
use crate::http::error::HttpProblem;
use crate::http::json::{AmountBody, Text};
use crate::limits::allowances::{Charged, Verdict};
use crate::route::catalog::event_body::distinct;
use crate::state::{App, AppState};

/// Most tickets in one refund.
pub const REFUND_TICKETS_MAX: usize = boxoffice_ledger::limits::ORDER_TICKETS_MAX as usize;

const DATES_MAX: usize = *BUNDLE_DATES_RANGE.end();

/// About as many tickets as take the bytes of a guest.
const TICKETS_PER_RECORD: usize = 5;

pub fn routes(routes: &mut Routes) {
    routes
        .get("/order/{id}/options", GUEST, TICKETS, options)
        .summary("getOrderOptions", "Ask what a refund would pay, and what else tickets allow")
        .description("Available to the buyer, to staff, and to the holder of the named tickets.")
        .response(200, "The result of the ledger's rules at this moment.")
        .read();
    routes
        .post("/order/{id}/refund", GUEST, BOOK, refund_order)
        .charges_in_handler(&[Charge::Record])
        .summary("refundOrder", "Refund an order, or some of its tickets")
        .description(
            "The event's refund policy applies to buyers, but not to its staff. Only staff can set \
             `amount` and `block`. Without `tickets` and `amount`, the whole order is refunded. To \
             repeat a failed refund, staff send the amount that the order has as `owed`. While the \
             payment is disputed, refunds are refused. On a bundle, a refund returns `dates`, \
             unless it has only an `amount`. A date's order from a bundle passes the refund on to \
             the order of the bundle, as the return of that date.",
        )
        .request(json!({"reason": "We are ill."}))
        .response(201, "The refund.")
        .written()
        .problems(&[WrongState, PaymentInProgress, PaymentsUnavailable]);
    routes
        .post("/user/ticket/{id}/refund", GUEST, BOOK, refund_ticket)
        .charges_in_handler(&[Charge::Record])
        .summary("refundTicket", "Refund a ticket")
        .request(json!({"reason": "We are ill."}))
        .response(201, "The refund.")
        .written()
        .problems(&[WrongState, PaymentInProgress, PaymentsUnavailable]);
    routes
        .post("/event/{id}/refund/repeat", COORDINATOR, EVENTS, repeat)
        .summary("repeatRefunds", "Repeat all that the orders of an event owe")
        .description(
            "Refunds what each order has as `owed`, and sends the refunds that wait for the \
             balance again at once. It leaves out orders of the box office, disputed ones, and \
             payments that are too old. No buyer gets more than they are owed, also if it is \
             sent twice. A cancelled date also repeats the failed refunds of its subscribers.",
        )
        .response(200, "The state of the sale afterwards.")
        .written()
        .problems(&[WrongState]);
    routes
        .get("/payment/balance", COORDINATOR, EVENTS, balance)
        .summary("getBalance", "Retrieve the balance at the payment provider")
        .description("Refunds are paid from it. Those that it does not cover wait for a top-up.")
        .response(200, "The balance, if the provider names it.")
        .local();
}

async fn repeat(
    State(app): State<App>,
    write: WriteContext,
    Path(event): Path<EventId>,
) -> JsonResult<SaleStatus> {
    Ok(JsonResponse::from(app.backend.repeat_refunds(write, event).await?))
}

async fn balance(State(app): State<App>, cx: Context) -> JsonResult<BalanceOut> {
    Ok(JsonResponse::new(BalanceOut {
        object: "balance",
        available: app.backend.balance(cx).await,
    }))
}

/// The house's balance at the payment provider.
#[derive(Serialize, JsonSchema)]
struct BalanceOut {
    #[schemars(extend("const" = "balance"))]
    object: &'static str,
    /// Absent if the key may not read it, or the provider does not respond.
    #[serde(skip_serializing_if = "Option::is_none")]
    available: Option<Vec<Funds>>,
}

#[derive(Deserialize, JsonSchema)]
struct OptionsQuery {
    /// Ids of tickets, separated by commas. By default, the refund is that of the whole order.
    tickets: Option<String>,
    /// For a bundle: ids of its dates, separated by commas. By default, the coming ones.
    dates: Option<String>,
}

async fn options(
    State(app): State<App>,
    Linearizable(cx): Linearizable,
    caller: Caller,
    Path(order): Path<OrderId>,
    Query(query): Query<OptionsQuery>,
) -> JsonResult<OrderOptions> {
    let mut check = Check::default();
    let named: Vec<String> =
        query.tickets.unwrap_or_default().split_terminator(',').map(str::to_owned).collect();
    let tickets = tickets_of(order, &mut check, "?tickets", &named);
    let dates = query.dates.map(|list| Vec::from_iter(list.split(',').map(str::to_owned)));
    let dates = dates.map(|named| distinct(&mut check, "?dates", &named, DATES_MAX, Check::id));
    check.done()?;
    let read = app.backend.order_options(cx, caller, order, tickets, dates).await?;
    Ok(JsonResponse::read(&read, read.value.clone()))
}

/// Parses the ids of distinct tickets of an order.
pub fn tickets_of(
    order: OrderId,
    check: &mut Check,
    pointer: &str,
    named: &[String],
) -> Vec<TicketId> {
    if named.len() > REFUND_TICKETS_MAX {
        check.add_problem(
            pointer,
            "too_many",
            format!("must contain at most {REFUND_TICKETS_MAX} tickets"),
        );
    }

    let mut tickets: Vec<TicketId> = Vec::with_capacity(named.len().min(REFUND_TICKETS_MAX));
    for (at, text) in named.iter().take(REFUND_TICKETS_MAX).enumerate() {
        match check.id::<TicketId>(&format!("{pointer}/{at}"), text) {
            Some(ticket) if order_of(ticket).0 != order => check.add_problem(
                format!("{pointer}/{at}"),
                "wrong_order",
                "belongs to another order",
            ),
            Some(ticket) if tickets.contains(&ticket) => {
                check.add_problem(format!("{pointer}/{at}"), "duplicate", "is listed twice")
            }
            Some(ticket) => tickets.push(ticket),
            None => {}
        }
    }
    tickets
}

async fn refund_order(
    State(app): State<App>,
    write: WriteContext,
    payer: Payer,
    Path(order): Path<OrderId>,
    Json(body): Json<RefundBody>,
) -> JsonResult<RefundView> {
    let mut check = Check::default();
    let named = body.tickets.unwrap_or_default();
    let tickets = tickets_of(order, &mut check, "/tickets", &named);
    let amount = body.amount.map(|given| given.checked(&mut check, "/amount", Currency::NONE));
    let currency = body.amount.and_then(|given| given.currency);
    let dates =
        body.dates.map(|named| distinct(&mut check, "/dates", &named, DATES_MAX, Check::id));
    if amount == Some(0) && named.is_empty() && dates.is_none() {
        check.add_problem("/amount", "out_of_range", "must be at least 1 minor unit");
    }

    let reason = check.optional_line(
        "/reason",
        body.reason.as_deref().unwrap_or_default(),
        REASON_CHARS_MAX,
    );
    let block = body.block.unwrap_or_default();
    // Taken as absent, these would refund the whole order.
    for (pointer, flag) in
        [("/paid_elsewhere", body.paid_elsewhere), ("/write_off", body.write_off)]
    {
        if flag == Some(false) {
            check.add_problem(pointer, "invalid", "must be true, or left out");
        }
    }
    let paid_elsewhere = body.paid_elsewhere.unwrap_or_default();
    let write_off = body.write_off.unwrap_or_default();
    let is_refund = block || body.amount.is_some() || !named.is_empty() || dates.is_some();
    if (paid_elsewhere && write_off) || (is_refund && (paid_elsewhere || write_off)) {
        let pointer = if write_off { "/write_off" } else { "/paid_elsewhere" };
        check.add_problem(pointer, "conflict", "can only be combined with reason");
    }
    check.done()?;
    refund(
        &app,
        write,
        payer,
        order,
        RefundInput { tickets, dates, amount, currency, reason, block, paid_elsewhere, write_off },
    )
    .await
}

async fn refund_ticket(
    State(app): State<App>,
    write: WriteContext,
    payer: Payer,
    Path(ticket): Path<TicketId>,
    Json(body): Json<TicketRefundBody>,
) -> JsonResult<RefundView> {
    let mut check = Check::default();
    let reason = check.optional_line(
        "/reason",
        body.reason.as_deref().unwrap_or_default(),
        REASON_CHARS_MAX,
    );
    check.done()?;
    refund(
        &app,
        write,
        payer,
        order_of(ticket).0,
        RefundInput { tickets: vec![ticket], reason, ..RefundInput::default() },
    )
    .await
}

async fn refund(
    app: &AppState,
    write: WriteContext,
    payer: Payer,
    order: OrderId,
    input: RefundInput,
) -> JsonResult<RefundView> {
    let charged = charge_if_free(app, write, payer, order, input.tickets.len()).await?;
    let write = WriteContext { cx: charged.after_wait(write.cx), ..write };
    let done = app.backend.refund(write, order, input).await.map_err(HttpProblem::from);
    charged.decide(Verdict::of_write(&done));
    Ok(JsonResponse::from(done?).status(StatusCode::CREATED))
}

/// Free tickets that come back can be ordered again, and each order is kept. So only their return
/// costs records: no allowance stands between a buyer and their money. `named` is zero for all
/// tickets.
async fn charge_if_free(
    app: &AppState,
    write: WriteContext,
    payer: Payer,
    order: OrderId,
    named: usize,
) -> HttpResult<Charged> {
    if write.caller.role > Role::Customer {
        return Ok(Charged::NOTHING);
    }
    let cx = Context { freshness: Freshness::Linearizable, ..write.cx };
    // If the order cannot be read, the refund says why.
    let found = app.backend.order(cx, write.caller, order).await.ok();
    let Some(free) = found.map(|found| found.value.order).filter(|order| order.total == 0) else {
        return Ok(Charged::NOTHING);
    };
    let tickets = if named == 0 { free.tickets.len() } else { named };
    payer.charge_many(app, &[Charge::Record], 1 + (tickets / TICKETS_PER_RECORD) as u32).await
}

/// Body of `POST /order/{id}/refund`. An `amount` alone is goodwill. With `tickets` or `dates`, it
/// replaces what they are worth. Only the return of a bundle can have 0.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct RefundBody {
    #[schemars(with = "Option<Vec<Text<TicketId>>>", length(min = 1, max = REFUND_TICKETS_MAX))]
    tickets: Option<Vec<String>>,
    /// For a bundle: the dates to return. By default, those that are not played.
    #[schemars(with = "Option<Vec<Text<EventId>>>", length(min = 1, max = DATES_MAX))]
    dates: Option<Vec<String>>,
    amount: Option<AmountBody>,
    #[schemars(length(max = REASON_CHARS_MAX))]
    reason: Option<String>,
    block: Option<bool>,
    /// For staff who have paid what the order has as `owed` in another way, such as by bank
    /// transfer. It is then no longer owed.
    paid_elsewhere: Option<bool>,
    /// For coordinators, if the buyer does not claim what the order has as `owed`. It is then no
    /// longer owed, and stays in the takings. It can still be refunded as an `amount`.
    write_off: Option<bool>,
}

/// Body of `POST /user/ticket/{id}/refund`.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct TicketRefundBody {
    #[schemars(length(max = REASON_CHARS_MAX))]
    reason: Option<String>,
}
