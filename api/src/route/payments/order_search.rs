//! The search for a buyer's orders in all events.

use axum::extract::State;
use axum::response::IntoResponse;
use boxoffice_ledger::ids::{OrderId, TicketId};
use boxoffice_ledger::model::orders::order_of;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::orders::OrderOut;
use crate::backend::OrderSearch;
use crate::endpoint::extract::{Linearizable, Paging, Query};
use crate::endpoint::response::{HttpResult, JsonResponse};
use crate::endpoint::{EVENTS, Routes, SELLER};
use crate::http::check;
use crate::http::error::HttpProblem;
use crate::http::json::{Expand, ListOut};
use crate::route::catalog::events::EventOut;
use crate::state::App;

pub fn routes(routes: &mut Routes) {
    routes
        .get("/order", SELLER, EVENTS, search)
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
    /// Required. The buyer's whole e-mail address, or the id of an order or of one of its tickets.
    /// Case and spaces are ignored, and an order's id needs no `ord_`.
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
    let search = query.q.as_deref().and_then(parse).ok_or_else(|| {
        HttpProblem::field("?q", "invalid", "must be a whole e-mail address, or an order's id")
    })?;
    let after = paging.position(|text| text.parse().ok())?;
    let found = app.backend.search_orders(cx, search, after, paging.limit).await?;
    let buyers = found.value.items.iter().map(|one| one.order.user).collect();
    let people = app.backend.people(cx, buyers).await?;
    let page = JsonResponse::page(&found, &paging, |one| OrderMatchOut {
        object: "order_match",
        order: OrderOut::with_buyer(&one.order, &people),
        event: EventOut::new(&one.event, Expand::default()),
    });
    Ok(page.into_response())
}

/// Reads an address or an id as somebody types it who hears it on the telephone.
fn parse(text: &str) -> Option<OrderSearch> {
    let text = text.split_whitespace().collect::<String>().to_lowercase();
    if text.contains('@') {
        return check::email(&text).map(OrderSearch::Email);
    }
    // Ids have none of these letters, because they look like digits.
    let id = |prefix: &str| {
        let rest = text.strip_prefix(prefix).unwrap_or(&text);
        format!("{prefix}{}", rest.replace('o', "0").replace(['i', 'l'], "1"))
    };
    let order = OrderId::parse(&id(OrderId::PREFIX))
        .or_else(|_| TicketId::parse(&id(TicketId::PREFIX)).map(|ticket| order_of(ticket).0));
    order.ok().map(OrderSearch::Id)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn addresses_and_ids_are_read_as_people_type_them() {
        for text in ["ada@example.org", " Ada@Example.ORG ", "ada @ example.\u{a0}org"] {
            assert_eq!(parse(text), Some(OrderSearch::Email("ada@example.org".into())), "{text}");
        }
        let order = OrderId::parse("ord_01k5xw3e9gq8r1m2n4p6s70000").unwrap();
        for text in [
            "ord_01k5xw3e9gq8r1m2n4p6s70000",
            " ORD_01K5 XW3E 9GQ8 R1M2 N4P6 S700 00",
            "Olk5xw3e9gq8rIm2n4p6s7oooo",
            &TicketId::of_order(order, 3).to_string(),
        ] {
            assert_eq!(parse(text), Some(OrderSearch::Id(order)), "{text}");
        }
        for text in [" ", "ada", "ada@", "0XK3F9-12", "ord_01k5", "evt_01k5xw3e9gq8r1m2n4p6s70000"]
        {
            assert_eq!(parse(text), None, "{text}");
        }
    }
}
