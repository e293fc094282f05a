//! Paying a hold, and the payment provider: its name for checkout pages, and the webhook that it
//! calls.

use axum::extract::State;
use axum::http::{HeaderMap, StatusCode};
use boxoffice_cluster_config::payment::ProviderKind;
use boxoffice_ledger::ids::{EventId, HoldId};
use boxoffice_ledger::limits::{PAYMENT_METHOD_BYTES_MAX, PERSON_NAME_CHARS_MAX};
use boxoffice_ledger::model::orders::Tender;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::json;

use super::charges::OnlinePayment;
use super::orders::{InPersonTenders, OrderOut};
use crate::backend::{Context, Failure, InPersonSale, Payment, Person, WriteContext};
use crate::endpoint::extract::{Json, Path, RawBody};
use crate::endpoint::payer::Payer;
use crate::endpoint::response::{HttpResult, JsonResponse, JsonResult, NoContent, OneOf};
use crate::endpoint::schemas::SchemaOf;
use crate::endpoint::{BOOK, Charge, GUEST, NO_SCOPE, PUBLIC, Routes};
use crate::http::check::{Check, email};
use crate::http::error::Code::{
    AmountMismatch, BadSignature, CardLimit, HoldEnded, HoldExpired, PaymentDeclined,
    PaymentInProgress, PaymentsUnavailable, PriceChanged, Restoring, SaleNotOpen, WrongState,
};
use crate::http::error::{Code, HttpProblem};
use crate::http::json::{AmountBody, Named};
use crate::http::refusal::from_failure;
use crate::layout::PriceList;
use crate::pages::page_cache::Key;
use crate::pages::page_response::{PageReader, Source};
use crate::route::booking::hold::HoldOut;
use crate::state::App;

/// The header with the provider's signature over the raw body.
const SIGNATURE: &str = "stripe-signature";

pub fn routes(routes: &mut Routes) {
    let message: SchemaOf =
        |_| json!({"type": "object", "description": "An event object of the provider's API."});
    routes
        .post("/event/{id}/hold/{hold}/pay", GUEST, BOOK, pay)
        .charges_in_handler(&[Charge::Payment, Charge::Decline, Charge::Email])
        .summary("payHold", "Pay a hold")
        .description(
            "If the total is zero, no payment method is needed. If the buyer must confirm the \
             payment, `next_action.url` is the page for that. Until then, another payment replaces \
             it. If more people pay than the provider accepts, `payment` is `queued`: the seats \
             stay held, and the payment is sent in its turn.",
        )
        .request(json!({"payment_method": "pm_test_ok"}))
        .response(200, "The order, with its tickets.")
        .written()
        .response(202, "The payment is pending. Poll the hold.")
        .written()
        .location()
        .problems(&[
            PaymentDeclined,
            Code::TooManyDeclines,
            CardLimit,
            HoldExpired,
            HoldEnded,
            PaymentInProgress,
            PriceChanged,
            AmountMismatch,
            PaymentsUnavailable,
            Restoring,
            SaleNotOpen,
            WrongState,
        ]);
    routes
        .get("/payment/provider", PUBLIC, NO_SCOPE, provider)
        .summary("getPaymentProvider", "Retrieve the payment provider")
        .description("For checkout pages, which get a buyer's payment method from the provider.")
        .local()
        .response(200, "The provider.");
    routes
        .post("/payment/webhook", PUBLIC, NO_SCOPE, receive_event)
        .no_idempotency_key()
        .charges(&[])
        .summary("receivePaymentEvent", "Receive a webhook of the payment provider")
        .description(
            "For the payment provider. Messages may be lost, repeated or out of order: the cluster \
             also lists the provider's events.",
        )
        .request_header("Stripe-Signature", true, "The provider's signature over the raw body.")
        .request_schema(message)
        .request(json!({
            "id": "evt_1",
            "type": "payment_intent.succeeded",
            "data": {"object": {"id": "pi_1"}},
        }))
        .response(204, "The message is received.")
        .problems(&[BadSignature, PaymentsUnavailable]);
}

async fn pay(
    State(app): State<App>,
    write: WriteContext,
    payer: Payer,
    Path((event, hold)): Path<(EventId, HoldId)>,
    Json(body): Json<PayBody>,
) -> HttpResult<OneOf<OrderOut, HoldOut<'static>>> {
    let price_list = || app.price_lists.cached(event);
    let mut expect_total = None;
    if let Some(total) = body.expect_total {
        let currency = app.price_lists.of_event(&*app.backend, write.cx, event).await?.currency;
        let mut check = Check::default();
        expect_total = Some(total.checked(&mut check, "/expect_total", currency));
        check.done()?;
    }
    let paid = match body.in_person_sale(expect_total)? {
        Some(sale) => app.backend.sell_in_person(write, event, hold, sale).await,
        None => {
            let payment =
                OnlinePayment { app: app.clone(), payer, write, event, hold, expect_total };
            payment.pay(body.payment_method.unwrap_or_default()).await?
        }
    };
    let done = paid.map_err(|failure| not_paid(&app, failure, price_list().as_deref()))?;
    match &done.value {
        Payment::Confirmed(paid) => {
            let order = OrderOut::paid(event, paid, Some(done.revision));
            Ok(OneOf::First(JsonResponse::written(&done, order)))
        }
        Payment::Pending(view) => {
            let price_list = price_list();
            let out = HoldOut::new(&app, &view.hold, price_list.as_deref(), Some(event))
                .paying(view.payment.as_ref())
                .at(done.revision);
            let response = JsonResponse::written(&done, out).status(StatusCode::ACCEPTED);
            Ok(OneOf::Second(
                response.location(format_args!("/event/{event}/hold/{}", view.hold.hold)),
            ))
        }
    }
}

/// The problem for a failed payment. A declined one shows the hold, which can be paid in another
/// way.
fn not_paid(app: &App, failure: Failure, price_list: Option<&PriceList>) -> HttpProblem {
    let problem = from_failure(failure.clone(), price_list);
    let Failure::Declined { hold, .. } = failure.first() else { return problem };
    problem.with("hold", json!(HoldOut::new(app, &hold, price_list, None)))
}

async fn provider(State(app): State<App>, pages: PageReader) -> JsonResult<ProviderOut> {
    let render = async {
        let name = Named(app.config.provider);
        let publishable_key = app.config.publishable_key.clone();
        Ok(JsonResponse::new(ProviderOut { object: "payment_provider", name, publishable_key }))
    };
    pages.json(Source::Fixed, Key::file("payment provider"), render).await
}

async fn receive_event(
    State(app): State<App>,
    cx: Context,
    headers: HeaderMap,
    RawBody(body): RawBody,
) -> HttpResult<NoContent> {
    let signature = headers.get(SIGNATURE).and_then(|value| value.to_str().ok());
    let signature = signature.ok_or_else(|| {
        HttpProblem::new(Code::MalformedRequest, "The Stripe-Signature header is missing.")
    })?;
    app.backend.payment_event(cx, &body, signature).await?;
    Ok(NoContent::default())
}

/// The payment provider.
#[derive(Serialize, JsonSchema)]
struct ProviderOut {
    #[schemars(extend("const" = "payment_provider"))]
    object: &'static str,
    /// `sandbox` moves no money, and accepts test methods such as `pm_test_ok`. With `none`, only
    /// free orders can be paid.
    name: Named<ProviderKind>,
    /// The key for Stripe.js. Always present with `stripe`.
    #[serde(skip_serializing_if = "Option::is_none")]
    publishable_key: Option<String>,
}

/// Body of `POST /event/{id}/hold/{hold}/pay`.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct PayBody {
    /// A confirmation token from Stripe.js (`ctoken_...`), or the id of a payment method
    /// (`pm_...`). Not needed if the total is zero.
    #[schemars(length(max = PAYMENT_METHOD_BYTES_MAX))]
    pub payment_method: Option<String>,
    /// The total that the buyer or the seller saw. The request is refused if the total is higher
    /// now, because another request has changed the ticket types.
    expect_total: Option<AmountBody>,
    /// For those who manage the event: how the buyer pays at the box office. The order is confirmed
    /// at once, without the provider.
    #[schemars(with = "Option<Named<InPersonTenders>>")]
    in_person: Option<Named<Tender>>,
    /// With `in_person`: the buyer's name, for the door list.
    #[schemars(length(max = PERSON_NAME_CHARS_MAX))]
    name: Option<String>,
    /// With `in_person`: the address to which the tickets are mailed. Without one, POST
    /// /order/{id}/print has them.
    email: Option<String>,
}

impl PayBody {
    /// Checks the body. `None` for a payment through the provider.
    fn in_person_sale(&self, expect_total: Option<u64>) -> HttpResult<Option<InPersonSale>> {
        let mut check = Check::default();
        check.optional_line(
            "/payment_method",
            self.payment_method.as_deref().unwrap_or_default(),
            PAYMENT_METHOD_BYTES_MAX,
        );
        for (pointer, field) in [("/name", &self.name), ("/email", &self.email)] {
            if field.is_some() && self.in_person.is_none() {
                check.add_problem(pointer, "conflict", "is only for a sale with in_person");
            }
        }
        if self.in_person.is_some_and(|Named(tender)| !tender.is_in_person()) {
            check.add_problem("/in_person", "invalid", "must be cash, terminal or free");
        }
        if self.in_person.is_some() && self.payment_method.is_some() {
            check.add_problem("/payment_method", "conflict", "must not be combined with in_person");
        }

        let name = check.optional_line(
            "/name",
            self.name.as_deref().unwrap_or_default(),
            PERSON_NAME_CHARS_MAX,
        );
        let email = self
            .email
            .as_deref()
            .filter(|text| !text.trim().is_empty())
            .map_or(Some(String::new()), email);
        if email.is_none() {
            check.add_problem(
                "/email",
                "invalid",
                "must be an e-mail address of at most 254 bytes",
            );
        }
        check.done()?;
        Ok(self.in_person.map(|Named(tender)| InPersonSale {
            tender,
            buyer: Person { name, email: email.unwrap_or_default() },
            expect_total,
        }))
    }
}
