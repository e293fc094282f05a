//! The caller's tickets.

use serde_json::json;

use crate::error::Code::{EmailUnconfirmed, NotFound, TooOften, TooSoon, WrongState};
use crate::json::{KeysOut, ListOut, TicketOut, TransferBody, TransferOut};
use crate::openapi::operation::{Operation, delete, get, post};
use crate::openapi::schemas::{SchemaOf, answer, body};

pub fn operations() -> Vec<Operation> {
    let drawing: SchemaOf = |_| json!({"type": "string", "contentMediaType": "image/svg+xml"});
    let page: SchemaOf = |_| json!({"type": "string", "contentMediaType": "application/pdf"});
    vec![
        get("/user/ticket", "listTickets", "List the caller's tickets")
            .gives(200, "A page of tickets, newest first. `complete` says whether all groups could be read.", answer::<ListOut<TicketOut>>)
            .read()
            .paged(),
        get("/user/ticket/{id}", "getTicket", "Retrieve a ticket")
            .says("Add `.svg` or `.pdf` to the id to get the ticket with its QR code, for a screen or a printer.")
            .gives(200, "The ticket. It includes the code if the ticket admits.", answer::<TicketOut>)
            .media("image/svg+xml", drawing)
            .media("application/pdf", page)
            .read()
            .with("Content-Disposition", false)
            .refused(&[WrongState]),
        post("/user/ticket/{id}/transfer", "offerTicket", "Offer a ticket to another person")
            .says(
                "The response is the same whether or not the e-mail address has an account. The ticket does not admit while the offer \
                 is open.",
            )
            .takes(body::<TransferBody>, json!({"to": "friend@example.com"}))
            .gives(201, "The offer.", answer::<TransferOut>)
            .written()
            .located()
            .refused(&[WrongState, TooOften, TooSoon]),
        post("/user/ticket/{id}/reissue", "reissueTicket", "Replace the code of a ticket")
            .says("Use it if somebody else may have a copy of the code. Printouts and screenshots of the old code no longer admit.")
            .answers(204, "The ticket has a new code.")
            .written()
            .refused(&[WrongState]),
        delete("/user/ticket/{id}/transfer", "withdrawOffer", "Withdraw the offer of a ticket")
            .answers(204, "The ticket admits again.")
            .with("Boxoffice-Revision", true)
            .refused(&[WrongState]),
        get("/user/transfer", "listOffers", "List the tickets offered to the caller")
            .gives(200, "The tickets that the caller can accept.", answer::<ListOut<TicketOut>>)
            .read()
            .refused(&[EmailUnconfirmed, NotFound]),
        post("/user/transfer/{id}/accept", "acceptOffer", "Accept an offered ticket")
            .gives(200, "The ticket, with a new code.", answer::<TicketOut>)
            .written()
            .refused(&[EmailUnconfirmed, WrongState, TooOften, TooSoon]),
        get("/.well-known/ticket-keys.json", "getTicketKeys", "Retrieve the public keys for ticket codes").local().gives(
            200,
            "A JWK set.",
            answer::<KeysOut>,
        ),
    ]
}
