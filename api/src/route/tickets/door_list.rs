//! The door list: who has which ticket, so that a gate can admit people by name and decide while it
//! is offline.

use axum::extract::State;
use boxoffice_ledger::ids::{EventId, OrderId, TicketId};
use boxoffice_ledger::model::orders::{Order, Receipt};
use boxoffice_ledger::model::tickets::TicketState;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::my_tickets::LastScanOut;
use super::records::{StaffTicket, StaffTickets};
use crate::backend::{Caller, Context};
use crate::endpoint::extract::{Path, Query};
use crate::endpoint::response::{JsonResponse, JsonResult};
use crate::endpoint::{GATE, Routes, SCAN};
use crate::http::error::Code::WrongState;
use crate::http::error::HttpProblem;
use crate::http::json::{self, ListOut, Named, Text};
use crate::state::App;

/// Tickets per page. A stadium takes fewer than a hundred requests.
const PAGE: usize = 1_000;

pub fn routes(routes: &mut Routes) {
    routes
        .get("/event/{id}/gate/ticket", GATE, SCAN, list)
        .summary("listDoorTickets", "Retrieve the door list")
        .description(
            "For everyone who may scan at the event, until its doors close. It has names, but no \
             addresses. Each reader is recorded in the audit trail, once an hour.",
        )
        .response(200, "A page of up to 1,000 tickets, including void ones, ordered by id.")
        .read()
        .problems(&[WrongState]);
}

#[derive(Deserialize, JsonSchema)]
struct DoorQuery {
    /// The `next_cursor` of the previous page.
    cursor: Option<String>,
}

async fn list(
    State(app): State<App>,
    cx: Context,
    caller: Caller,
    Path(event): Path<EventId>,
    Query(query): Query<DoorQuery>,
) -> JsonResult<ListOut<DoorListEntryOut<'static>>> {
    let invalid = |_| {
        HttpProblem::field(
            "?cursor",
            "bad_cursor",
            "use the next_cursor of the previous page, unchanged",
        )
    };
    let after = query.cursor.map(|text| TicketId::parse(&text).map_err(invalid)).transpose()?;
    let read = app.backend.door_list(cx, caller, event, after, PAGE).await?;
    let sale = &*read.value.sale;
    let StaffTickets { tickets, people } = StaffTickets::load(&app, cx, &read.value).await?;
    let data = tickets.iter().map(|StaffTicket { record, state, last_scan, name, lacks_name }| {
        let order = sale.order_ref(record.order);
        let old = order.and_then(|order| order.old_ticket(record.id));
        let old = old.filter(|old| old.all_codes().next().is_some());
        DoorListEntryOut {
            id: Text(record.id),
            epoch: record.epoch,
            state: Named(*state),
            name: name
                .as_ref()
                .or(people.get(&record.user).map(|holder| &holder.name))
                .map_or("", String::as_str),
            lacks_name: *lacks_name,
            receipt: Text(order.map(Order::buyers_receipt).unwrap_or_default()),
            old_order: order.and_then(|order| Some(&*order.import.as_ref()?.number)),
            old_codes: old
                .iter()
                .flat_map(|old| old.all_codes())
                .map(ToString::to_string)
                .collect(),
            old_code_epoch: old.map(|old| old.epoch),
            bundle_order: record.bundle.as_ref().map(|origin| Text(origin.order)),
            section: &record.section,
            row: &record.row,
            seat: &record.seat_name,
            ticket_type: record.type_name(sale.terms()),
            gate_note: (record.bundle.as_ref())
                .and_then(|_| app.backend.type_at_gate(record))
                .map(|known| known.gate_note)
                .filter(|note| !note.is_empty()),
            entries: sale.entries(record.id),
            last_scan: last_scan.as_ref().map(LastScanOut::new),
        }
    });
    Ok(JsonResponse::read(&read, json::list(data.collect(), read.value.next_cursor())))
}

/// A ticket in the door list.
#[derive(Serialize, JsonSchema)]
struct DoorListEntryOut<'a> {
    id: Text<TicketId>,
    /// Codes with another epoch are not valid.
    epoch: u32,
    state: Named<TicketState>,
    /// The name on the ticket, or else that of its holder; empty if it is unknown.
    name: &'a str,
    /// Whether the event asks for names, but this ticket has none. Holders can change the name of
    /// their account at any time, so `name` then proves nothing.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    lacks_name: bool,
    /// The receipt number of its order, or of its bundle's order.
    receipt: Text<Receipt>,
    /// The number of its order in the system from which it was imported.
    #[serde(skip_serializing_if = "Option::is_none")]
    old_order: Option<&'a str>,
    /// The SHA-256 of each code that another system has issued for it, in hexadecimal. A code is
    /// hashed in UTF-8, without white space at its ends.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    old_codes: Vec<String>,
    /// The epoch for which the old codes stand.
    #[serde(skip_serializing_if = "Option::is_none")]
    old_code_epoch: Option<u32>,
    /// The order of the bundle for which it was issued.
    #[serde(skip_serializing_if = "Option::is_none")]
    bundle_order: Option<Text<OrderId>>,
    /// The section or area.
    section: &'a str,
    /// Empty in an area.
    row: &'a str,
    /// Empty in an area.
    seat: &'a str,
    /// Absent for the full price.
    #[serde(skip_serializing_if = "Option::is_none")]
    ticket_type: Option<&'a str>,
    /// Only for a ticket from a bundle, whose type the event may lack: what the steward should
    /// check. For other tickets, the note is in the event's `ticket_types`.
    #[serde(skip_serializing_if = "Option::is_none")]
    gate_note: Option<String>,
    /// How often it has admitted.
    entries: u32,
    #[serde(skip_serializing_if = "Option::is_none")]
    last_scan: Option<LastScanOut<'a>>,
}
