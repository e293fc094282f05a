//! Answers to an event's questions: given for a hold, and corrected on its order by whoever has
//! its tickets.

use std::collections::BTreeMap;

use axum::extract::State;
use boxoffice_ledger::ids::{EventId, HoldId, OrderId, TicketId};
use boxoffice_ledger::limits::ORDER_TICKETS_MAX;
use boxoffice_ledger::model::questions::{
    ANSWER_CHARS_MAX, Answer, Entry, EntryValue, QUESTIONS_MAX, QuestionKind, Submission,
    answer_pointer,
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::json;

use crate::backend::{AnswersOf, AnswersView, Caller, WriteContext};
use crate::endpoint::extract::{Json, Linearizable, Path, Query};
use crate::endpoint::payer::Payer;
use crate::endpoint::response::{HttpResult, JsonResponse, JsonResult};
use crate::endpoint::{BOOK, Charge, GUEST, Routes, TICKETS};
use crate::http::check::Check;
use crate::http::error::Code::{HoldEnded, HoldExpired, WrongState};
use crate::http::error::HttpProblem;
use crate::http::json::Text;
use crate::limits::allowances::Verdict;
use crate::route::catalog::event_terms::QuestionOut;
use crate::state::App;

/// The memory that one `Charge::Record` pays for.
const RECORD_BYTES: usize = 1_000;

pub fn routes(routes: &mut Routes) {
    let example = json!({
        "order": {"2": true},
        "tickets": [{"0": "Ada Lovelace", "1": "Fish"}, {"0": "Mary Somerville"}],
    });
    routes
        .get("/event/{id}/hold/{hold}/answers", GUEST, BOOK, show_of_hold)
        .summary("getHoldAnswers", "Retrieve the answers for a hold")
        .response(200, "The answers.")
        .read()
        .problems(&[HoldExpired, HoldEnded]);
    routes
        .put("/event/{id}/hold/{hold}/answers", GUEST, BOOK, set_of_hold)
        .charges_in_handler(&[Charge::Record])
        .summary("setHoldAnswers", "Answer the event's questions")
        .description(
            "Replaces all answers for the hold. It cannot be paid online until every required \
             question has an answer. At the box office, sell first, and answer on the order. \
             The hold of an exchange starts with the answers of the old tickets.",
        )
        .request(example.clone())
        .response(200, "The answers.")
        .written()
        .problems(&[HoldExpired, HoldEnded]);
    routes
        .get("/order/{id}/answers", GUEST, TICKETS, show_of_order)
        .summary("getOrderAnswers", "Retrieve the answers for an order")
        .description(
            "Sellers see all answers. The buyer and the recipients of transfers see those of the \
             tickets that they have, and the buyer also those for the order.",
        )
        .response(200, "The answers.")
        .read();
    routes
        .put("/order/{id}/answers", GUEST, BOOK, set_of_order)
        .charges_in_handler(&[Charge::Record])
        .summary("setOrderAnswers", "Correct the answers for an order")
        .description(
            "Replaces all answers that the caller may change. Holders can do so until the doors \
             open, and change names only while tickets can be transferred. Sellers can at any \
             time, and may leave out required answers.",
        )
        .request(example)
        .response(200, "The answers.")
        .written()
        .problems(&[WrongState]);
}

async fn show_of_hold(
    State(app): State<App>,
    Linearizable(cx): Linearizable,
    caller: Caller,
    Path((event, hold)): Path<(EventId, HoldId)>,
) -> JsonResult<AnswersOut<'static>> {
    let found = app.backend.get_answers(cx, caller, AnswersOf::Hold(event, hold)).await?;
    Ok(JsonResponse::read(&found, AnswersOut::new(&found.value)))
}

async fn show_of_order(
    State(app): State<App>,
    Linearizable(cx): Linearizable,
    caller: Caller,
    Path(order): Path<OrderId>,
) -> JsonResult<AnswersOut<'static>> {
    let of = AnswersOf::Order { id: order, all_dates: false };
    let found = app.backend.get_answers(cx, caller, of).await?;
    Ok(JsonResponse::read(&found, AnswersOut::new(&found.value)))
}

async fn set_of_hold(
    State(app): State<App>,
    write: WriteContext,
    payer: Payer,
    Path((event, hold)): Path<(EventId, HoldId)>,
    Json(body): Json<AnswersBody>,
) -> JsonResult<AnswersOut<'static>> {
    set(&app, write, payer, AnswersOf::Hold(event, hold), body, 1).await
}

#[derive(Deserialize, JsonSchema)]
struct OrderAnswersQuery {
    /// `true`: give the same answers on all coming dates of the order's bundle, where the same
    /// person has received these tickets. What a date no longer allows to change stays as it is.
    /// After 503 or 504, repeat the request with the same Idempotency-Key.
    all_dates: Option<bool>,
}

async fn set_of_order(
    State(app): State<App>,
    write: WriteContext,
    payer: Payer,
    Path(order): Path<OrderId>,
    Query(query): Query<OrderAnswersQuery>,
    Json(body): Json<AnswersBody>,
) -> JsonResult<AnswersOut<'static>> {
    let all_dates = query.all_dates == Some(true);
    let of = AnswersOf::Order { id: order, all_dates };
    let mut copies = 1;
    if all_dates {
        copies = app.backend.get_answers(write.cx, write.caller, of).await?.value.dates;
    }
    set(&app, write, payer, of, body, copies).await
}

/// Charges for as many `copies` of the answers as may be stored.
async fn set(
    app: &App,
    write: WriteContext,
    payer: Payer,
    of: AnswersOf,
    body: AnswersBody,
    copies: usize,
) -> JsonResult<AnswersOut<'static>> {
    let sent = body.checked()?;
    let bytes: usize = sent.entries.iter().map(stored_bytes).sum();
    let records = u32::try_from(1 + bytes * copies / RECORD_BYTES).unwrap_or(u32::MAX);
    let charged = payer.charge_many(app, &[Charge::Record], records).await?;
    let write = WriteContext { cx: charged.after_wait(write.cx), ..write };
    let done = app.backend.set_answers(write, of, sent).await.map_err(HttpProblem::from);
    charged.decide(Verdict::of_write(&done));
    let done = done?;
    Ok(JsonResponse::written(&done, AnswersOut::new(&done.value)))
}

fn stored_bytes(entry: &Entry) -> usize {
    match &entry.value {
        EntryValue::Text(text) if !text.is_empty() => size_of::<Answer>() + text.len(),
        EntryValue::Checkbox(true) => size_of::<Answer>(),
        EntryValue::Text(_) | EntryValue::Checkbox(false) => 0,
    }
}

/// Answers by the ids of their questions.
type ById = BTreeMap<String, AnswerValue>;

/// A boolean for a checkbox, and otherwise one line of at most 200 characters.
#[derive(Deserialize, Serialize, JsonSchema)]
#[serde(untagged, expecting = "must be a string, true or false")]
#[schemars(inline)]
enum AnswerValue {
    Text(String),
    Checkbox(bool),
}

/// All answers for a hold or an order. An empty string, `false` and a missing id are no answer.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct AnswersBody {
    /// The answers to questions per order, by id.
    order: Option<ById>,
    /// The same for each ticket: first the hold's seats, then the places in its areas. The order's
    /// `tickets` have the same positions.
    #[schemars(length(max = ORDER_TICKETS_MAX))]
    tickets: Option<Vec<ById>>,
}

impl AnswersBody {
    fn checked(self) -> HttpResult<Submission> {
        let tickets = self.tickets.unwrap_or_default();
        let mut sent = Submission { tickets: tickets.len(), entries: Vec::new() };
        if sent.tickets > ORDER_TICKETS_MAX as usize {
            let detail = "must have one object for each ticket";
            return Err(HttpProblem::field("/tickets", "wrong_length", detail));
        }

        let mut check = Check::default();
        let of_order = self.order.map(|answers| (None, answers));
        for (ticket, answers) in of_order.into_iter().chain((0_u16..).map(Some).zip(tickets)) {
            // One id too many is enough to be refused, and bounds the list of errors.
            for (question, value) in answers.into_iter().take(QUESTIONS_MAX + 1) {
                let value = match value {
                    AnswerValue::Checkbox(is_ticked) => EntryValue::Checkbox(is_ticked),
                    AnswerValue::Text(text) => {
                        let pointer = answer_pointer(ticket, &question);
                        EntryValue::Text(check.optional_line(&pointer, &text, ANSWER_CHARS_MAX))
                    }
                };
                sent.entries.push(Entry { ticket, question, value });
            }
        }
        check.done()?;
        Ok(sent)
    }
}

/// The answers for a hold or an order. Questions without an answer are absent.
#[derive(Serialize, JsonSchema)]
struct AnswersOut<'a> {
    #[schemars(extend("const" = "answers"))]
    object: &'static str,
    /// What the caller is asked. A ticket from a bundle has the questions of the bundle.
    questions: Vec<QuestionOut<'a>>,
    /// The answers to questions per order, by id.
    order: ById,
    /// The same for each ticket. Those of other people show none, except to sellers.
    tickets: Vec<ById>,
    /// For an order: the id of the ticket at each position.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    ticket_ids: Vec<Text<TicketId>>,
    /// The positions, from 0, of tickets whose answers the caller cannot change here, such as void
    /// ones and those of other people. Send `{}` for them.
    locked_tickets: Vec<u16>,
    /// The positions of tickets whose names only sellers can change.
    locked_names: Vec<u16>,
    /// Whether the caller can change answers now.
    may_change: bool,
}

impl<'a> AnswersOut<'a> {
    fn new(AnswersView { form, may_change, tickets, .. }: &'a AnswersView) -> Self {
        let entry = |answer: &Answer| {
            let asked = form.questions.iter().find(|asked| asked.id == answer.field.question)?;
            let value = match asked.kind {
                QuestionKind::Checkbox => AnswerValue::Checkbox(true),
                _ => AnswerValue::Text(answer.text.clone()),
            };
            Some((asked.id.0.to_string(), value))
        };
        let of = |ticket: Option<u16>| -> ById {
            let own = form.answers.iter().filter(|answer| answer.field.ticket == ticket);
            own.filter_map(entry).collect()
        };
        Self {
            object: "answers",
            questions: form.questions.iter().map(QuestionOut::new).collect(),
            order: of(None),
            tickets: (0..form.tickets).map(Some).map(of).collect(),
            ticket_ids: tickets.iter().copied().map(Text).collect(),
            locked_tickets: form.locked_tickets.clone(),
            locked_names: form.locked_names.clone(),
            may_change: *may_change,
        }
    }
}
