//! Transfers of tickets: the owner offers a ticket, and the recipient accepts it.

use axum::extract::State;
use boxoffice_ledger::command::Role;
use boxoffice_ledger::ids::TicketId;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use super::all_dates::{self, AllDatesOut, AllDatesQuery, WithDates, no_content_or_dates};
use super::my_tickets::TicketOut;
use crate::backend::{
    Caller, Changed, Failure, Revision, Transfer, WriteContext, unproved_session,
};
use crate::endpoint::extract::{ClientAddress, Json, Linearizable, Path, PathParam, Query};
use crate::endpoint::response::{HttpResult, JsonResponse, JsonResult};
use crate::endpoint::{Charge, GUEST, NO_SCOPE, Routes, TICKETS, USER};
use crate::http::check::email;
use crate::http::error::Code::{EmailUnconfirmed, NotFound, QuotaExceeded, TooSoon, WrongState};
use crate::http::error::HttpProblem;
use crate::http::json::{self, ListOut, Rfc3339, Text};
use crate::state::App;
use crate::wire::TextForm;

pub fn routes(routes: &mut Routes) {
    routes
        .post("/user/ticket/{id}/transfer", GUEST, NO_SCOPE, offer)
        .charges(&[Charge::Email])
        .summary("offerTicket", "Offer a ticket to another person")
        .description(
            "The response is the same whether or not the e-mail address has an account. The ticket \
             does not admit while the offer is open. A guest needs a session from their mailed \
             link, and otherwise gets `email_unconfirmed`.",
        )
        .request(json!({"to": "friend@example.com"}))
        .response(201, "The offer.")
        .written()
        .location()
        .problems(&[EmailUnconfirmed, WrongState, QuotaExceeded, TooSoon]);
    routes
        .delete("/user/ticket/{id}/transfer", GUEST, NO_SCOPE, withdraw)
        .summary("withdrawOffer", "Withdraw the offer of a ticket")
        .response(204, "The ticket admits again.")
        .header("Boxoffice-Revision", true)
        .response(200, all_dates::RESULT)
        .json::<AllDatesOut>()
        .written()
        .problems(&[WrongState]);
    routes
        .get("/user/transfer", USER, TICKETS, list)
        .summary("listOffers", "List the tickets offered to the caller")
        .response(200, "The tickets that the caller can accept.")
        .read()
        .problems(&[EmailUnconfirmed, NotFound]);
    routes
        .post("/user/transfer/{id}/accept", USER, NO_SCOPE, accept)
        .charges(&[])
        .summary("acceptOffer", "Accept an offered ticket")
        .response(200, "The ticket, with a new code.")
        .written()
        .problems(&[EmailUnconfirmed, WrongState, QuotaExceeded, TooSoon]);
}

async fn offer(
    State(app): State<App>,
    write: WriteContext,
    ClientAddress(from): ClientAddress,
    Path(ticket): Path<TicketId>,
    Query(query): Query<AllDatesQuery>,
    Json(body): Json<TransferBody>,
) -> JsonResult<WithDates<TransferOut<'static>>> {
    let to = email(&body.to).ok_or_else(|| {
        HttpProblem::field("/to", "invalid", "must be an e-mail address of at most 254 bytes")
    })?;
    // Anybody can type an address, and would send offers in the name of its owner.
    if write.caller.role == Role::Guest
        && write.cx.grant.and_then(|grant| grant.session)
            == Some(unproved_session(write.caller.user))
    {
        return Err(Failure::EmailUnconfirmed.into());
    }

    // One e-mail leads to all offers for its recipient. Above the limit, the offer is made without
    // another e-mail.
    let target = query.target(ticket);
    let done = match app.limits.mail_for("offer", &to, from) {
        Ok(counted) => {
            counted.settle_write(app.backend.offer_ticket(write, target, to, true).await)?
        }
        Err(_) => app.backend.offer_ticket(write, target, to, false).await?,
    };
    let Changed { first, all_dates } = &done.value;
    if !done.replayed {
        app.limits.proofs.mailed(&first.to, from);
    }
    let out =
        WithDates { first: TransferOut::new(first, done.revision), all_dates: all_dates.clone() };
    Ok(JsonResponse::written(&done, out).created(format_args!("/user/ticket/{}", first.ticket)))
}

async fn withdraw(
    State(app): State<App>,
    write: WriteContext,
    Path(ticket): Path<TicketId>,
    Query(query): Query<AllDatesQuery>,
) -> HttpResult {
    Ok(no_content_or_dates(&app.backend.withdraw_offer(write, query.target(ticket)).await?))
}

async fn list(
    State(app): State<App>,
    Linearizable(cx): Linearizable,
    caller: Caller,
) -> JsonResult<ListOut<TicketOut<'static>>> {
    let found = app.backend.offers(cx, caller).await?;
    let data = found.value.page.items.iter().map(|ticket| TicketOut::new(ticket, false)).collect();
    Ok(JsonResponse::read(&found, json::list(data, None).complete(found.value.complete)))
}

/// A transfer in a path. It has the id of its ticket.
struct TransferId(TicketId);

impl PathParam for TransferId {
    const OBJECT: &str = "offer";

    fn parse(text: &str) -> Option<Self> {
        text.parse().ok().map(Self)
    }

    fn describe() -> (String, Value) {
        ("Id of the transfer.".into(), json!({"type": "string", "pattern": TicketId::pattern()}))
    }
}

async fn accept(
    State(app): State<App>,
    write: WriteContext,
    Path(TransferId(ticket)): Path<TransferId>,
    Query(query): Query<AllDatesQuery>,
) -> JsonResult<WithDates<TicketOut<'static>>> {
    let done = app.backend.accept_offer(write, query.target(ticket)).await?;
    let Changed { first, all_dates } = &done.value;
    let out = WithDates { first: TicketOut::new(first, false), all_dates: all_dates.clone() };
    Ok(JsonResponse::written(&done, out))
}

/// Body of `POST /user/ticket/{id}/transfer`.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct TransferBody {
    /// E-mail address of the new owner.
    #[schemars(email, length(max = 254))]
    to: String,
}

/// An offer of a ticket.
#[derive(Serialize, JsonSchema)]
struct TransferOut<'a> {
    #[schemars(extend("const" = "transfer"))]
    object: &'static str,
    ticket: Text<TicketId>,
    #[schemars(extend("const" = "pending"))]
    state: &'static str,
    to: &'a str,
    expires_at: Rfc3339,
    revision: Text<Revision>,
}

impl<'a> TransferOut<'a> {
    fn new(transfer: &'a Transfer, revision: Revision) -> Self {
        let ticket = Text(transfer.ticket);
        let expires_at = Rfc3339(transfer.until);
        Self {
            object: "transfer",
            ticket,
            state: "pending",
            to: &transfer.to,
            expires_at,
            revision: Text(revision),
        }
    }
}
