//! The page where a buyer accepts or declines a payment, in place of a bank's page.

use super::amounts;
use super::call::{Call, Reply};
use super::form::Form;
use super::provider::Provider;
use super::record::{Intent, Status};

/// Shows the page, or handles the buyer's decision and redirects to the shop.
pub async fn handle(provider: &Provider, call: &Call, id: &str) -> Reply {
    let Some(intent) = provider.intent(id) else { return html(404, "<p>Payment not found.</p>") };
    match call.method.as_str() {
        "GET" => show(&intent),
        "POST" => match Form::parse(&call.body).get("decision") {
            Some(decision @ ("accept" | "decline")) => {
                match provider.decide(id, decision == "accept").await {
                    Ok(intent) => redirect_to_shop(&intent),
                    Err(_) => html(409, "<p>This payment does not wait for a decision.</p>"),
                }
            }
            _ => html(400, "<p>Send decision=accept or decision=decline.</p>"),
        },
        _ => html(405, "<p>This page supports only GET and POST.</p>"),
    }
}

fn show(intent: &Intent) -> Reply {
    if intent.status != Status::RequiresAction {
        return html(
            200,
            &format!(
                "<p>Nothing to do: the payment has the status {}.</p>",
                intent.status.into_str()
            ),
        );
    }
    let by = if intent.is_paypal() { " with PayPal" } else { "" };
    let total = match amounts::charged(&intent.currency, intent.amount) {
        Some(total) => total.to_string(),
        None => format!("{} {}", intent.amount, intent.currency),
    };
    html(
        200,
        &format!(
            "<p>Accept the payment of <strong>{total}</strong>{by}? No money moves.</p>\
             <form method=\"post\"><button name=\"decision\" value=\"accept\">Accept</button> \
             <button name=\"decision\" value=\"decline\">Decline</button></form>"
        ),
    )
}

/// Redirects to the shop, with the parameters that Stripe adds to the URL.
fn redirect_to_shop(intent: &Intent) -> Reply {
    let result =
        if intent.status == Status::RequiresPaymentMethod { "failed" } else { "succeeded" };
    let Some(url) = intent
        .return_url
        .as_deref()
        .filter(|url| url.starts_with("https://") || url.starts_with("http://"))
    else {
        return html(200, &format!("<p>The payment {result}.</p>"));
    };
    let joint = if url.contains('?') { '&' } else { '?' };
    let target = format!("{url}{joint}payment_intent={}&redirect_status={result}", intent.id);
    Reply { header: Some(("location", target)), ..html(303, "<p>Returning to the shop.</p>") }
}

fn html(status: u16, body: &str) -> Reply {
    let page = format!(include_str!("page.html"), body = body, style = include_str!("page.css"));
    Reply { status, kind: "text/html; charset=utf-8", header: None, body: page.into() }
}
