//! Orders, for their buyers and for the staff of their event.

use axum::extract::State;
use boxoffice_cluster_config::payment::PaymentMethod;
use boxoffice_ledger::command::{OrderRecord, Role};
use boxoffice_ledger::ids::{EventId, HoldId, OrderId, TicketId};
use boxoffice_ledger::model::bundles::{BundleOrigin, BundleTerms};
use boxoffice_ledger::model::orders::{Confirmation, DisputeState, Order, Receipt, Tender};
use boxoffice_ledger::money::{Currency, Money};
use boxoffice_ledger::states::OrderState;
use schemars::JsonSchema;
use serde::Serialize;
use strum::VariantNames;

use super::included::IncludedOut;
use crate::backend::{
    AttemptView, BackendResult, Caller, Context, DisputeView, ExchangeView, OrderView, People,
    PersonOut, Progress, RefundView, Revision,
};
use crate::endpoint::extract::{Linearizable, OnlyReads, Paging, Path};
use crate::endpoint::response::{JsonResponse, JsonResult};
use crate::endpoint::{GUEST, Routes, TICKETS};
use crate::http::json::{ListOut, MoneyOut, Named, Rfc3339, Text, money};
use crate::state::App;

pub fn routes(routes: &mut Routes) {
    routes
        .get("/order/{id}", GUEST, TICKETS, show)
        .also_for_read_keys()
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
        .description(
            "The list is the account's copy of the orders. Retrieve an order for its hold, promo \
             code, payment and single refunds, and for what is owed, written off or charged back. \
             A bundle is one order: those that its dates have issued are not listed.",
        )
        .response(200, "A page of orders, newest first.")
        .read()
        .paged();
}

async fn show(
    State(app): State<App>,
    Linearizable(cx): Linearizable,
    caller: Caller,
    only_reads: OnlyReads,
    Path(order): Path<OrderId>,
) -> JsonResult<OrderOut> {
    let found = app.backend.order(cx, caller, order).await?;
    let out = OrderOut::for_caller(&app, cx, caller, &found.value).await?;
    Ok(JsonResponse::read(&found, out.shown_to(only_reads)))
}

async fn list(
    State(app): State<App>,
    Linearizable(cx): Linearizable,
    caller: Caller,
    paging: Paging,
) -> JsonResult<ListOut<OrderOut>> {
    let found = app.backend.orders(cx, caller, paging.limit, paging.cursor()).await?;
    Ok(JsonResponse::page(&found, &paging, OrderOut::new))
}

/// An order.
#[derive(Serialize, JsonSchema)]
pub struct OrderOut {
    #[schemars(extend("const" = "order"))]
    object: &'static str,
    id: Text<OrderId>,
    event: Text<EventId>,
    #[serde(skip_serializing_if = "Option::is_none")]
    hold: Option<Text<HoldId>>,
    buyer: PersonOut,
    /// The time of the purchase. Absent until the order is confirmed.
    #[serde(skip_serializing_if = "Option::is_none")]
    confirmed_at: Option<Rfc3339>,
    state: Named<OrderState>,
    #[serde(flatten)]
    payment: Option<Progress>,
    #[serde(skip_serializing_if = "Option::is_none")]
    promo: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    discount: Option<MoneyOut>,
    total: MoneyOut,
    #[serde(flatten)]
    included: IncludedOut,
    /// How it was paid, if it was sold at the box office, or `imported` if by another system. Staff
    /// hand back its refunds.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(with = "Option<Named<StaffTenders>>")]
    in_person: Option<Named<Tender>>,
    /// The number of an imported order in the other system.
    #[serde(skip_serializing_if = "Option::is_none")]
    old_order: Option<String>,
    /// The prices of the tickets that an import has voided. They cannot be refunded here.
    #[serde(skip_serializing_if = "Option::is_none")]
    voided_by_import: Option<MoneyOut>,
    /// How it was paid, if through the provider.
    #[serde(skip_serializing_if = "Option::is_none")]
    payment_method: Option<Named<PaymentMethod>>,
    #[serde(skip_serializing_if = "Option::is_none")]
    replaces: Option<ExchangeView>,
    /// Only if a date has issued it for a bundle. It then has no money, receipt or answers.
    #[serde(skip_serializing_if = "Option::is_none")]
    bundle: Option<OrderBundleOut>,
    /// All refunds except failed ones, including those made at the payment provider.
    refunded: MoneyOut,
    /// The amount of lost disputes.
    #[serde(skip_serializing_if = "Option::is_none")]
    charged_back: Option<MoneyOut>,
    /// What the buyer lacks because refunds failed, or wait at the box office. Staff must refund
    /// this amount.
    #[serde(skip_serializing_if = "Option::is_none")]
    owed: Option<MoneyOut>,
    /// What the buyer lacks too, but may get from their bank. Do not pay it: it becomes `owed` only
    /// if the house wins the open dispute.
    #[serde(skip_serializing_if = "Option::is_none")]
    withheld: Option<MoneyOut>,
    /// What was owed, until staff closed the debt without paying it.
    #[serde(skip_serializing_if = "Option::is_none")]
    written_off: Option<MoneyOut>,
    #[serde(skip_serializing_if = "Option::is_none")]
    receipt: Option<Text<Receipt>>,
    tickets: Vec<Text<TicketId>>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    refunds: Vec<RefundView>,
    /// Only for staff.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    disputes: Vec<DisputeView>,
    /// Only for staff.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    attempts: Vec<AttemptView>,
    #[serde(skip_serializing_if = "Option::is_none")]
    revision: Option<Text<Revision>>,
}

/// A bundle, and the order that has paid for it.
#[derive(Serialize, JsonSchema)]
struct OrderBundleOut {
    event: Text<EventId>,
    order: Text<OrderId>,
    receipt: Text<Receipt>,
}

impl OrderBundleOut {
    fn new(origin: &BundleOrigin) -> Self {
        Self { event: Text(origin.event), order: Text(origin.order), receipt: Text(origin.receipt) }
    }
}

/// Those for which [`Tender::is_in_person`] holds.
pub struct InPersonTenders;

impl VariantNames for InPersonTenders {
    const VARIANTS: &'static [&'static str] =
        &[Tender::Cash.into_str(), Tender::Terminal.into_str(), Tender::Free.into_str()];
}

/// Those whose refunds staff hand back.
struct StaffTenders;

impl VariantNames for StaffTenders {
    const VARIANTS: &'static [&'static str] = &[
        Tender::Cash.into_str(),
        Tender::Terminal.into_str(),
        Tender::Free.into_str(),
        Tender::Imported.into_str(),
    ];
}

impl OrderOut {
    /// What every response says about an order.
    pub fn new(order: &OrderRecord) -> Self {
        let money = |amount| money(amount, order.currency);
        let receipt = order.receipt.issued();
        let ticket = |ordinal| Text(TicketId::of_order(order.id, ordinal as u16));
        Self {
            object: "order",
            id: Text(order.id),
            event: Text(order.event),
            hold: None,
            buyer: PersonOut::unnamed(order.user),
            confirmed_at: receipt.map(|_| Rfc3339(order.confirmed_at)),
            state: Named(order.state),
            payment: None,
            promo: None,
            discount: (order.discount > 0).then(|| money(order.discount)),
            total: money(order.total),
            included: IncludedOut::new(
                Money { amount: order.total, currency: order.currency },
                order.tax,
                order.fee,
            ),
            in_person: None,
            old_order: None,
            voided_by_import: None,
            payment_method: None,
            replaces: None,
            bundle: order.bundle.as_deref().map(OrderBundleOut::new),
            refunded: money(order.refunded),
            charged_back: None,
            owed: None,
            withheld: None,
            written_off: None,
            receipt: receipt.map(Text),
            tickets: (0..order.tickets).map(ticket).collect(),
            refunds: Vec::new(),
            disputes: Vec::new(),
            attempts: Vec::new(),
            revision: None,
        }
    }

    /// The same with the buyer's name and address, for staff.
    pub fn with_buyer(order: &OrderRecord, people: &People) -> Self {
        Self { buyer: PersonOut::new(order.user, people), ..Self::new(order) }
    }

    /// Staff also see the buyer's name and address, the attempts and the disputes.
    pub async fn for_caller(
        app: &App,
        cx: Context,
        caller: Caller,
        view: &OrderView,
    ) -> BackendResult<Self> {
        let OrderView { event, currency, order, bundle } = view;
        let bundle = bundle.as_deref();
        if caller.role < Role::Seller {
            return Ok(Self::for_buyer(*event, *currency, bundle, order));
        }
        let people = app.backend.people(cx, vec![order.user]).await?;
        Ok(Self::for_staff(*event, *currency, bundle, order, &people))
    }

    fn for_buyer(
        event: EventId,
        currency: Currency,
        bundle: Option<&BundleTerms>,
        order: &Order,
    ) -> Self {
        let unless_zero = |amount: u64| (amount > 0).then(|| money(amount, currency));
        let refunds =
            order.refunds.iter().map(|one| RefundView::new(order.id, one, currency, bundle));
        Self {
            state: Named(order.state),
            confirmed_at: order.was_confirmed().then_some(Rfc3339(order.confirmed_at)),
            bundle: order.bundle.as_deref().map(OrderBundleOut::new),
            old_order: order.import.as_ref().map(|import| import.number.to_string()),
            voided_by_import: unless_zero(order.dropped()),
            payment: Progress::of(order),
            refunded: money(order.refunded, currency),
            charged_back: unless_zero(order.disputed(DisputeState::Lost)),
            owed: unless_zero(order.due()),
            withheld: unless_zero(order.withheld()),
            written_off: unless_zero(order.written_off()),
            refunds: refunds.collect(),
            ..Self::paid(event, &order.confirmation(currency), None)
        }
    }

    pub fn for_staff(
        event: EventId,
        currency: Currency,
        bundle: Option<&BundleTerms>,
        order: &Order,
        people: &People,
    ) -> Self {
        Self {
            buyer: PersonOut::new(order.user, people),
            disputes: order.disputes.iter().map(|one| DisputeView::new(one, currency)).collect(),
            attempts: order.attempts.iter().map(AttemptView::new).collect(),
            ..Self::for_buyer(event, currency, bundle, order)
        }
    }

    /// A key that only reads gets neither the promo code nor the link to the buyer's bank.
    pub fn shown_to(mut self, OnlyReads(only_reads): OnlyReads) -> Self {
        if only_reads {
            self.promo = None;
            self.payment.iter_mut().for_each(|payment| payment.next_action = None);
        }
        self
    }

    /// An order at the moment of its confirmation.
    pub fn paid(event: EventId, paid: &Confirmation, revision: Option<Revision>) -> Self {
        let record = OrderRecord {
            id: paid.order,
            revision: 1,
            user: paid.buyer,
            event,
            total: paid.total,
            discount: paid.promo.as_ref().map_or(0, |applied| applied.discount),
            refunded: 0,
            currency: paid.currency,
            receipt: paid.receipt,
            tickets: paid.tickets,
            confirmed_at: paid.at,
            state: OrderState::Confirmed,
            tax: paid.tax,
            fee: paid.fee,
            bundle: None,
            new_refund: None,
            is_quiet: None,
        };
        Self {
            hold: Some(Text(paid.hold)),
            promo: paid.promo.as_ref().map(|applied| applied.code.to_string()),
            in_person: paid
                .tender
                .filter(|tender| tender.is_in_person() || *tender == Tender::Imported)
                .map(Named),
            payment_method: match paid.tender {
                Some(Tender::Paypal) => Some(Named(PaymentMethod::Paypal)),
                None if paid.total > 0 && paid.tickets > 0 => Some(Named(PaymentMethod::Card)),
                _ => None,
            },
            replaces: paid.replaces.as_ref().map(|old| ExchangeView::new(old, paid.currency)),
            revision: revision.map(Text),
            ..Self::new(&record)
        }
    }
}
