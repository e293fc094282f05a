//! Events, their sales and their seats.

use serde_json::json;

use crate::backend::SaleStatus;
use crate::error::Code::{ChangesGone, FieldFrozen, PreconditionRequired, SaleMoveRefused, SeatUnavailable, VersionMismatch, WrongState};
use crate::json::{
    AvailabilityBody, AvailabilityOut, BlockBody, BlockOut, EventBody, EventOut, EventPatchBody, ListOut, PostponeBody, PublishBody,
    SaleMovedOut, layout_schema,
};
use crate::openapi::operation::{Operation, get, patch, post};
use crate::openapi::schemas::{SchemaOf, answer, body};
use crate::route::seat::MapOut;

/// The `If-Match` header, which names the version that a write changes.
pub const IF_MATCH: &[(&str, bool, &str)] = &[("If-Match", true, "The ETag of the version that you read.")];

pub fn operations() -> Vec<Operation> {
    let mut all = looks();
    all.extend(changes());
    all.extend(sale());
    all.extend(seats());
    all
}

fn looks() -> Vec<Operation> {
    let linked_data: SchemaOf = |_| json!({"type": "object", "description": "A schema.org `Event`."});
    let calendar: SchemaOf = |_| json!({"type": "string", "description": "An iCalendar file (RFC 5545) with one event."});
    vec![
        get("/event", "listEvents", "List events")
            .says(
                "Lists published events by demand, start or name. Price filters apply to the lowest price that is still available. A \
                 cursor continues where its page ended, even if events have changed since.",
            )
            .gives(200, "A page of events.", answer::<ListOut<EventOut>>)
            .read()
            .paged(),
        post("/event/availability", "getAvailability", "Retrieve the availability of many events")
            .says("Returns what this node knows of up to 1,000 events. Unknown events and those that are not public are left out.")
            .takes(body::<AvailabilityBody>, json!({"events": ["evt_00000000000000000000000000"]}))
            .local()
            .gives(200, "The availability of each event, in the order of the request.", answer::<ListOut<AvailabilityOut>>),
        get("/event/{id}", "getEvent", "Retrieve an event")
            .says(
                "Only its owner and operators can see a draft. Add `.jsonld` to the id, or send `Accept: application/ld+json`, to get \
                 schema.org data. Add `.ics`, or send `Accept: text/calendar`, to get a calendar entry. The revision has two parts: \
                 that of the catalog and that of the event's group.",
            )
            .gives(200, "The event.", answer::<EventOut>)
            .media("application/ld+json", linked_data)
            .media("text/calendar", calendar)
            .read()
            .packed()
            .tagged(),
    ]
}

fn changes() -> Vec<Operation> {
    vec![
        post("/event", "createEvent", "Create an event")
            .says(
                "The venue must have a seating plan. `prices` is a list by price level, or an object from level name to amount. Prices \
                 are fixed unless `pricing` sets a price policy.",
            )
            .takes(
                body::<EventBody>,
                json!({
                    "name": "An Evening of Quartets", "venue": "ven_00000000000000000000000000", "starts_at": "2031-05-01T19:30:00+02:00",
                    "currency": "EUR", "prices": [4500, 2500], "per_user_limit": 8,
                }),
            )
            .gives(201, "The event. Its seats can be held as soon as the sale is open.", answer::<EventOut>)
            .written()
            .located()
            .tagged()
            .gives(202, "The event is created, but its sale is still being prepared.", answer::<EventOut>)
            .written()
            .located()
            .tagged()
            .refused(&[WrongState]),
        patch("/event/{id}", "changeEvent", "Update an event")
            .says("Seating plan, terms and venue can no longer change once tickets can be sold.")
            .header(IF_MATCH)
            .takes(body::<EventPatchBody>, json!({"description": "With an interval of twenty minutes."}))
            .gives(200, "The event.", answer::<EventOut>)
            .written()
            .tagged()
            .refused(&[VersionMismatch, PreconditionRequired, FieldFrozen, WrongState]),
        post("/event/{id}/postpone", "postponeEvent", "Postpone an event")
            .says(
                "Tickets stay valid, and the times of the doors move with the start. The event gets the status `postponed` and shows \
                 its previous start. Buyers can get refunds according to the refund policy, whose deadline does not move. Staff can \
                 refund more.",
            )
            .takes(body::<PostponeBody>, json!({"starts_at": "2031-09-01T19:30:00+02:00"}))
            .gives(200, "The event.", answer::<EventOut>)
            .written()
            .tagged()
            .refused(&[VersionMismatch, FieldFrozen, WrongState]),
        post("/event/{id}/publish", "publishEvent", "Publish a draft")
            .takes(body::<PublishBody>, json!({}))
            .gives(200, "The event.", answer::<EventOut>)
            .written()
            .tagged()
            .refused(&[VersionMismatch, FieldFrozen, WrongState, SaleMoveRefused]),
    ]
}

fn sale() -> Vec<Operation> {
    let moves = [
        ("/event/{id}/open", "openSale", "Open the sale", ""),
        ("/event/{id}/pause", "pauseSale", "Pause the sale", "Stops new holds. Existing holds can still be paid."),
        ("/event/{id}/resume", "resumeSale", "Resume a paused sale", ""),
        ("/event/{id}/close", "closeSale", "Close the sale", ""),
        (
            "/event/{id}/cancel",
            "cancelEvent",
            "Cancel the event",
            "Cannot be undone. Every paid order is refunded. GET /event/{id}/sale shows the progress.",
        ),
    ];
    let described = moves.map(|(path, id, summary, text)| {
        post(path, id, summary)
            .says(text)
            .gives(200, "The new state of the sale.", answer::<SaleMovedOut>)
            .written()
            .refused(&[SaleMoveRefused, WrongState])
    });
    let mut all = Vec::from(described);
    all.push(
        get("/event/{id}/sale", "getSale", "Retrieve the state of the sale")
            .gives(200, "The numbers of seats and, after a cancellation, of refunds.", answer::<SaleStatus>)
            .read(),
    );
    all.push(
        post("/event/{id}/block", "blockSeats", "Block or unblock seats")
            .says(
                "`block` takes seats off sale, and `unblock` puts them back on sale. `kill` removes seats permanently and revokes \
                 their holds.",
            )
            .takes(body::<BlockBody>, json!({"seats": ["A-1-2"], "action": "block", "reason": "Reserved for a camera."}))
            .gives(200, "The action, with the holds that it revoked.", answer::<BlockOut>)
            .written()
            .refused(&[SeatUnavailable, WrongState]),
    );
    all
}

fn seats() -> Vec<Operation> {
    let stream: SchemaOf =
        |_| json!({"type": "string", "description": "Events `snapshot`, `delta`, `resync`, `bye`. Each id is a revision."});
    let layout: SchemaOf = |schemas| schemas.put("Layout", |_| layout_schema().to_value());
    vec![
        get("/event/{id}/seat", "getSeats", "Retrieve the seats of an event")
            .says(
                "Returns the state of every seat in two bits. With `section`, `state`, `max_price`, `as_of`, `limit` or `cursor`, the \
                 response also lists seats as objects.",
            )
            .gives(200, "The map.", answer::<MapOut>)
            .refused(&[ChangesGone])
            .read()
            .packed()
            .paged()
            .tagged(),
        get("/event/{id}/seat/live", "watchSeats", "Watch seats over a WebSocket")
            .says(
                "The subprotocol is `boxoffice.seat.v1`. Send `{\"type\":\"subscribe\",\"since\":81244}`; `since` and `token` are \
                 optional. The server sends `snapshot`, `delta` (`set` lists `[index, state]`), `resync` and `bye` messages. Close \
                 codes: 1008 invalid message, 1012 node is draining, 4401 invalid token, 4404 event not found, 4408 client too slow.",
            )
            .local()
            .answers(101, "The WebSocket is open."),
        get("/event/{id}/seat/stream", "streamSeats", "Watch seats with server-sent events")
            .says("Sends the same messages as the WebSocket. `Last-Event-ID` resumes the stream, like `since`.")
            .local()
            .answers(200, "The stream of messages.")
            .media("text/event-stream", stream),
        get("/layout/{hash}", "getLayout", "Retrieve a layout")
            .says("A layout never changes, so clients can cache it permanently.")
            .local()
            .gives(200, "The layout.", layout)
            .tagged(),
    ]
}
