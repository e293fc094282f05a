//! The search for a buyer's orders in all events.

use axum::extract::State;
use axum::response::IntoResponse;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::orders::OrderOut;
use crate::backend::{OrderSearch, PrintedNumber};
use crate::endpoint::extract::{Linearizable, Paging, Query};
use crate::endpoint::response::{HttpResult, JsonResponse};
use crate::endpoint::{EVENTS, Routes, SELLER};
use crate::http::check;
use crate::http::error::HttpProblem;
use crate::http::json::{Expand, ListOut};
use crate::route::catalog::events::EventOut;
use crate::state::App;

/// Nobody types a longer number or code.
const NUMBER_BYTES_MAX: usize = 300;

pub fn routes(routes: &mut Routes) {
    routes
        .get("/order", SELLER, EVENTS, search)
        .also_for_read_keys()
        .summary("searchOrders", "Find a buyer's orders in all events")
        .description(
            "An address finds the orders of its account and of all its guests that were ever \
             confirmed, also those of the box office and of archived events. A bundle is one \
             order. These are the buyers' copies, which follow a sale or refund by a moment. \
             Retrieve an order for its payment and single refunds.",
        )
        .response(200, "A page of orders with their events, newest first.")
        .json::<ListOut<OrderMatchOut<'_>>>()
        .read()
        .paged();
}

#[derive(Deserialize, JsonSchema)]
struct SearchQuery {
    /// Required. The buyer's whole e-mail address, a receipt number, or the id of an order or of
    /// one of its tickets. Case and spaces are ignored, and an id needs no prefix. For an imported
    /// order, also its old number or an old code, unless its event is archived.
    q: Option<String>,
}

/// An order that a search found, and its event without `sale`.
#[derive(Serialize, JsonSchema)]
struct OrderMatchOut<'a> {
    #[schemars(extend("const" = "order_match"))]
    object: &'static str,
    order: OrderOut,
    event: EventOut<'a>,
}

async fn search(
    State(app): State<App>,
    Linearizable(cx): Linearizable,
    paging: Paging,
    Query(query): Query<SearchQuery>,
) -> HttpResult {
    let invalid = || {
        let detail = "must be a whole e-mail address, receipt number or id, or the old number of \
                      an imported order";
        HttpProblem::field("?q", "invalid", detail)
    };
    let search = query.q.as_deref().and_then(parse).ok_or_else(invalid)?;
    // Old numbers have any form, so only the result tells one from a name.
    let is_unknown =
        matches!(&search, OrderSearch::Number(text) if PrintedNumber::read(text).is_none());
    let after = paging.position(|text| text.parse().ok())?;
    let found = app.backend.search_orders(cx, search, after, paging.limit).await?;
    if is_unknown && after.is_none() && found.value.items.is_empty() {
        return Err(invalid());
    }
    let buyers = found.value.items.iter().map(|one| one.order.user).collect();
    let people = app.backend.people(cx, buyers).await?;
    let page = JsonResponse::page(&found, &paging, |one| OrderMatchOut {
        object: "order_match",
        order: OrderOut::with_buyer(&one.order, &people),
        event: EventOut::new(&one.event, Expand::default()),
    });
    Ok(page.into_response())
}

/// Reads an address or a number as somebody types it who hears it on the telephone.
fn parse(text: &str) -> Option<OrderSearch> {
    if text.contains('@') {
        let address = text.split_whitespace().collect::<String>().to_lowercase();
        return check::email(&address).map(OrderSearch::Email);
    }
    let text = text.trim();
    (1..=NUMBER_BYTES_MAX).contains(&text.len()).then(|| OrderSearch::Number(text.into()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn addresses_are_read_as_people_type_them() {
        for text in ["ada@example.org", " Ada@Example.ORG ", "ada @ example.\u{a0}org"] {
            assert_eq!(parse(text), Some(OrderSearch::Email("ada@example.org".into())), "{text}");
        }
        for text in [" ", "ada@", "1".repeat(NUMBER_BYTES_MAX + 1).as_str()] {
            assert_eq!(parse(text), None, "{text}");
        }
    }
}
