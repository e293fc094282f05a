//! Holds, payments, orders and refunds.

use serde_json::json;

use crate::backend::RefundView;
use crate::error::Code::{
    AddressLimit, AdmissionRequired, AmountMismatch, BadSignature, CardLimit, HoldEnded, HoldExpired, LimitReached, NothingFits,
    OrphanSeats, PaymentDeclined, PaymentInProgress, PaymentsUnavailable, PriceChanged, PromoRefused, Restoring, SaleNotOn,
    SaleRoundChanged, SeatUnavailable, SoldOut, TooOften, TooSoon, WrongState,
};
use crate::json::{CancelBody, HoldBody, HoldOut, ListOut, OrderOut, OrderRecordOut, PayBody, ProviderOut, RefundBody, TicketRefundBody};
use crate::openapi::operation::{Operation, delete, get, post};
use crate::openapi::schemas::{SchemaOf, answer, body};

pub fn operations() -> Vec<Operation> {
    let mut all = holds();
    all.extend(orders());
    all
}

fn holds() -> Vec<Operation> {
    vec![
        post("/event/{id}/hold", "createHold", "Hold seats")
            .says(
                "Holds all requested seats or none. List seats (by index or label) and places in areas, or request the best available \
                 seats. After 409, send a new request with a new Idempotency-Key. After 429, 503, 504 or no response, repeat the same \
                 request with the same key.",
            )
            .header(&[("Boxoffice-Pass", false, "The pass from POST /event/{id}/queue/enter, if the event has a queue.")])
            .takes(body::<HoldBody>, json!({"best": {"quantity": 2, "max_price": 5000}}))
            .gives(201, "The hold.", answer::<HoldOut>)
            .written()
            .located()
            .refused(&[
                AdmissionRequired,
                SeatUnavailable,
                NothingFits,
                OrphanSeats,
                AddressLimit,
                LimitReached,
                PriceChanged,
                PromoRefused,
                SaleNotOn,
                SoldOut,
                SaleRoundChanged,
                Restoring,
                WrongState,
            ]),
        get("/event/{id}/hold/{hold}", "getHold", "Retrieve a hold")
            .gives(200, "The hold, with the state of its payment.", answer::<HoldOut>)
            .read()
            .refused(&[HoldExpired, HoldEnded]),
        delete("/event/{id}/hold/{hold}", "releaseHold", "Release a hold")
            .answers(204, "The hold is released, and its seats are available again.")
            .with("Boxoffice-Revision", true)
            .refused(&[HoldExpired, HoldEnded, PaymentInProgress, WrongState]),
        post("/event/{id}/hold/{hold}/extend", "extendHold", "Extend a hold")
            .says(
                "A hold can last at most three times its original duration. Guests, and accounts without a confirmed e-mail address, \
                 can extend it only after a payment attempt.",
            )
            .gives(200, "The hold.", answer::<HoldOut>)
            .written()
            .refused(&[HoldExpired, HoldEnded, PaymentInProgress, TooOften, TooSoon, SaleNotOn, WrongState]),
        post("/event/{id}/hold/{hold}/pay", "payHold", "Pay a hold")
            .says(
                "If the total is zero, no payment method is needed. If the buyer must confirm the payment, `next_action.url` is the \
                 page for that. Until then, another payment replaces it.",
            )
            .takes(body::<PayBody>, json!({"payment_method": "pm_test_ok"}))
            .gives(200, "The order, with its tickets.", answer::<OrderOut>)
            .written()
            .gives(202, "The payment is pending. Poll the hold.", answer::<HoldOut>)
            .written()
            .located()
            .refused(&[
                PaymentDeclined,
                CardLimit,
                HoldExpired,
                HoldEnded,
                PaymentInProgress,
                AmountMismatch,
                PaymentsUnavailable,
                Restoring,
                SaleNotOn,
                WrongState,
            ]),
    ]
}

fn orders() -> Vec<Operation> {
    let message: SchemaOf = |_| json!({"type": "object", "description": "An event object of the provider's API."});
    vec![
        get("/order/{id}", "getOrder", "Retrieve an order")
            .says("Available to its buyer and to the staff of its event.")
            .gives(200, "The order.", answer::<OrderOut>)
            .read(),
        get("/user/order", "listOrders", "List the caller's orders")
            .gives(200, "A page of orders, newest first.", answer::<ListOut<OrderRecordOut>>)
            .read()
            .paged(),
        post("/order/{id}/refund", "refundOrder", "Refund an order, or some of its tickets")
            .says(
                "The event's refund policy applies to buyers, but not to its staff. Only staff can set `amount` and `block`. Without \
                 `tickets` and `amount`, the whole order is refunded.",
            )
            .takes(body::<RefundBody>, json!({"reason": "We are ill."}))
            .gives(201, "The refund.", answer::<RefundView>)
            .written()
            .refused(&[WrongState, PaymentInProgress, PaymentsUnavailable]),
        post("/order/{id}/cancel", "cancelOrder", "Cancel an order")
            .says(
                "For staff of the event. Refunds everything that has not been refunded yet. With `block`, the seats do not go back on \
                 sale.",
            )
            .takes(body::<CancelBody>, json!({"reason": "Bought by a bot."}))
            .gives(201, "The refund.", answer::<RefundView>)
            .written()
            .refused(&[WrongState, PaymentInProgress, PaymentsUnavailable]),
        post("/user/ticket/{id}/refund", "refundTicket", "Refund a ticket")
            .takes(body::<TicketRefundBody>, json!({"reason": "We are ill."}))
            .gives(201, "The refund.", answer::<RefundView>)
            .written()
            .refused(&[WrongState, PaymentInProgress, PaymentsUnavailable]),
        get("/payment/provider", "getPaymentProvider", "Retrieve the payment provider")
            .says("For checkout pages, which get a buyer's payment method from the provider.")
            .local()
            .gives(200, "The provider.", answer::<ProviderOut>),
        post("/payment/webhook", "receivePaymentEvent", "Receive a webhook of the payment provider")
            .says(
                "For the payment provider. The cluster does not trust the content of a message. It asks the provider for the state of \
                 the payment instead.",
            )
            .header(&[("Stripe-Signature", true, "The provider's signature over the raw body.")])
            .takes(message, json!({"id": "evt_1", "type": "payment_intent.succeeded", "data": {"object": {"id": "pi_1"}}}))
            .answers(204, "The message is received.")
            .refused(&[BadSignature, PaymentsUnavailable]),
    ]
}
