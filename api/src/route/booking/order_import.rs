//! Imports the tickets that another system has sold, and what staff do with them afterwards.

mod questions;

use std::collections::BTreeMap;

use axum::extract::State;
use boxoffice_import::sold::{self, FILE_BYTES_MAX, Note, Orders, Question, Target, Topic};
use boxoffice_ledger::feature_level::FeatureLevel;
use boxoffice_ledger::ids::EventId;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use self::questions::{AnswerQuery, FileQuery, ImportQuestionOut, RememberedColumnOut};
use crate::backend::{
    Caller, EventView, Failure, ImportCounts, ImportedBuyers, MissingTicket, OrderImport,
    OrderImportReport, WriteContext,
};
use crate::endpoint::extract::{Linearizable, Number, Path, Query};
use crate::endpoint::list_file::{FileMessageOut, LISTED_MAX, ListFile, SkippedEntryOut};
use crate::endpoint::response::{JsonResponse, JsonResult};
use crate::endpoint::step_up::StepUp;
use crate::endpoint::{BodyKind, COORDINATOR, EVENTS, Routes};
use crate::http::error::Code::{Upgrading, WrongState};
use crate::http::error::HttpProblem;
use crate::http::json::{MoneyOut, money};
use crate::state::App;

pub fn routes(routes: &mut Routes) {
    routes
        .post("/order-list", COORDINATOR, EVENTS, preview)
        .no_idempotency_key()
        .body_max(FILE_BYTES_MAX)
        .body_kind(BodyKind::Csv)
        .summary("previewOrderList", "Show how a file of sold tickets is read")
        .description("For choosing the columns and the event of POST /event/{id}/order/import.")
        .response(200, "The columns and events of the file. Nothing is stored.");
    routes
        .post("/event/{id}/order/import", COORDINATOR, EVENTS, import)
        .step_up(StepUp::Always)
        .no_idempotency_key()
        .body_max(FILE_BYTES_MAX)
        .body_kind(BodyKind::Csv)
        .summary("importOrders", "Import the tickets that another system has sold")
        .description(
            "The body is a list with one row for each ticket: pretix's order positions, or \
             the `tickets.csv` of an export. It is a dry run unless you send `dry_run=false`. The \
             event must be published, but its sale need not be open. No e-mail is sent.\n\n\
             A dry run lists `questions` about what may change who gets in. While one is open, it \
             counts nothing, and a real import is refused. The event remembers the answers of a \
             real import.\n\n\
             Within its old order, a ticket is known by its code, position, seat or person, so a \
             repeat changes only what has changed in the file. A request that fails may have \
             imported a part: send it again.",
        )
        .response(200, "What is imported, and what is not.")
        .header("Boxoffice-Revision", true)
        .problems(&[WrongState]);
    routes
        .get("/event/{id}/order/import/mail", COORDINATOR, EVENTS, count_buyers)
        .summary("countImportedBuyers", "Ask how many buyers of imported tickets would be mailed")
        .response(200, "The result of a POST at this moment.")
        .problems(&[WrongState])
        .read();
    routes
        .post("/event/{id}/order/import/mail", COORDINATOR, EVENTS, mail)
        .summary("mailImportedTickets", "Mail the buyers of imported orders their tickets")
        .description("Their old codes stay valid. Each request mails all of them.")
        .response(200, "The e-mails are queued.")
        .header("Boxoffice-Revision", true)
        .problems(&[WrongState]);
    routes
        .post("/event/{id}/order/import/paid", COORDINATOR, EVENTS, record_paid)
        .summary("recordImportedDebtsPaid", "Record that all imported debts are paid")
        .description(
            "Send it once you have refunded the buyers of a cancelled event in the other system. \
             No money moves here. Each buyer is told by e-mail.",
        )
        .response(200, "The debts that this request has closed.")
        .header("Boxoffice-Revision", true);
}

#[derive(Deserialize, JsonSchema)]
struct ImportQuery {
    /// Default: true.
    dry_run: Option<bool>,
    /// The `missing_count` of the dry run, to void those tickets and release those pending orders.
    /// If more are missing by now, nothing is imported.
    void_missing: Option<Number<u32>>,
}

async fn preview(
    State(app): State<App>,
    Query(query): Query<FileQuery>,
    body: ListFile,
) -> JsonResult<SoldListOut> {
    let (choices, now) = (query.choices(AnswerQuery::default())?, app.now());
    let list = body.parse(move |file| sold::read(file, choices)?.preview(now)).await?;
    let headings = list.headings.into_iter();
    Ok(JsonResponse::new(SoldListOut {
        object: "order_list",
        rows: list.rows,
        headings: headings.map(|(heading, example)| HeadingOut { heading, example }).collect(),
        columns: list.columns.into_iter().map(|(field, at)| (field.into(), at + 1)).collect(),
        event_column: list.event_column.map(|at| at + 1),
        events: (list.events.into_iter().take(LISTED_MAX))
            .map(|(value, rows)| ListedEventOut { value, rows })
            .collect(),
        warnings: list.warnings.iter().map(FileMessageOut::new).collect(),
    }))
}

async fn import(
    State(app): State<App>,
    Linearizable(cx): Linearizable,
    caller: Caller,
    Path(id): Path<EventId>,
    (Query(file), Query(answers), Query(query)): (
        Query<FileQuery>,
        Query<AnswerQuery>,
        Query<ImportQuery>,
    ),
    body: ListFile,
) -> JsonResult<OrderImportOut> {
    let mut choices = file.choices(answers)?;
    let is_dry_run = query.dry_run != Some(false);
    // The upload may have used up the time of the request.
    let cx = cx.renewed();
    let EventView { event, venue, .. } = app.backend.event(cx, Some(caller), id).await?.value;
    let layout = app.price_lists.layout(&*app.backend, cx, event.plan).await?;
    let setting = app.backend.import_setting(cx, caller, id).await?;
    choices.answers.memory = setting.choices.into_iter().collect();
    let (currency, now) = (event.terms.currency, app.now());
    let read = body.parse(move |file| {
        let target = Target {
            plan: layout.plan(),
            ticket_types: &event.terms.ticket_types,
            currency,
            name: &event.name,
            other_names: &setting.event_names,
            starts_at: event.starts_at,
            time_zone: &venue.time_zone,
            are_doors_open: !event.is_undated && event.doors().open <= now,
        };
        sold::read(file, choices)?.orders(target, now)
    });
    let Orders {
        rows,
        event_name,
        event_start,
        questions,
        recalled_columns,
        choices,
        orders,
        keys,
        mut skipped,
        mut warnings,
    } = read.await?;
    let open_questions = questions.iter().filter(|question| question.is_open()).count();
    if !is_dry_run {
        questions::check_answered(&questions)?;
    }

    let mut tickets = orders.iter().flat_map(|order| &order.paid);
    if !is_dry_run && tickets.any(|ticket| !ticket.name.is_empty()) {
        app.backend.keep_names(cx.renewed(), caller, id).await?;
    }
    let unpaid = orders.iter().flat_map(|order| &order.paid).filter(|ticket| ticket.is_unpaid);
    let unpaid: u64 = unpaid.map(|ticket| ticket.price).sum();
    let void_missing = query.void_missing.filter(|_| open_questions == 0);
    let void_missing = void_missing.map(|most| most.0 as usize);
    let import = OrderImport { orders, keys, choices, is_dry_run, void_missing };
    let done = app.backend.import_orders(cx.renewed(), caller, id, import).await;
    let done = done.map_err(with_cause)?;

    let OrderImportReport { counts, paid, missing, .. } = &done.value;
    // Without the file's orders, everything would be missing.
    let missing = if open_questions == 0 { &missing[..] } else { &[] };
    skipped.extend_from_slice(&done.value.skipped);
    warnings.extend_from_slice(&done.value.warnings);
    let out = OrderImportOut {
        object: "order_import",
        dry_run: is_dry_run,
        rows,
        counts: *counts,
        paid: money(*paid, currency),
        unpaid: money(unpaid, currency),
        file_event: event_name,
        file_start: event_start,
        open_questions,
        questions: ImportQuestionOut::first_of(&questions),
        remembered_columns: recalled_columns.into_iter().map(RememberedColumnOut::new).collect(),
        products: questions.iter().filter_map(ProductOut::new).take(LISTED_MAX).collect(),
        skipped_count: skipped.len(),
        skipped: NoteOut::first_of(skipped),
        warning_count: warnings.len(),
        warnings: NoteOut::first_of(warnings),
        change_count: done.value.changes.len(),
        changes: NoteOut::first_of(done.value.changes.clone()),
        missing_count: missing.len(),
        missing: missing.iter().take(LISTED_MAX).cloned().collect(),
    };
    Ok(JsonResponse::read(&done, out))
}

/// Says what in a file needs the upgrade.
fn with_cause(failure: Failure) -> HttpProblem {
    if !matches!(failure, Failure::Upgrading(FeatureLevel::FOURTH)) {
        return failure.into();
    }
    let detail = "The file has a code for several tickets, an unpaid ticket that admits, a ticket \
                  that has entered, or another address or price for a ticket. Those can be \
                  imported once the operator has finalized the upgrade to version 0.3.0.";
    HttpProblem::new(Upgrading, detail).after_ms(10_000)
}

async fn count_buyers(
    State(app): State<App>,
    Linearizable(cx): Linearizable,
    caller: Caller,
    Path(event): Path<EventId>,
) -> JsonResult<ImportMailOut> {
    let found = app.backend.imported_buyers(cx, caller, event).await?;
    Ok(JsonResponse::read(&found, ImportMailOut { object: "import_mail", buyers: found.value }))
}

async fn mail(
    State(app): State<App>,
    write: WriteContext,
    Path(event): Path<EventId>,
) -> JsonResult<ImportMailOut> {
    let done = app.backend.mail_imported(write, event).await?;
    Ok(JsonResponse::written(&done, ImportMailOut { object: "import_mail", buyers: done.value }))
}

async fn record_paid(
    State(app): State<App>,
    write: WriteContext,
    Path(event): Path<EventId>,
) -> JsonResult<ImportPaidOut> {
    let done = app.backend.record_imported_paid(write, event).await?;
    let (orders, sum) = done.value;
    let amount = money(sum.amount, sum.currency);
    Ok(JsonResponse::written(&done, ImportPaidOut { object: "import_paid", orders, amount }))
}

/// How a file of sold tickets is read.
#[derive(Serialize, JsonSchema)]
struct SoldListOut {
    #[schemars(extend("const" = "order_list"))]
    object: &'static str,
    /// The number of rows below the header.
    rows: usize,
    headings: Vec<HeadingOut>,
    /// The column of each field that has one, from 1.
    columns: BTreeMap<&'static str, usize>,
    /// The column that tells events apart, from 1.
    #[serde(skip_serializing_if = "Option::is_none")]
    event_column: Option<usize>,
    /// The first 1,000 texts in that column.
    events: Vec<ListedEventOut>,
    warnings: Vec<FileMessageOut>,
}

/// A column of a file.
#[derive(Serialize, JsonSchema)]
struct HeadingOut {
    heading: String,
    /// Its first text.
    example: String,
}

/// One of the events in a file.
#[derive(Serialize, JsonSchema)]
struct ListedEventOut {
    /// Send it as `event_value`.
    value: String,
    rows: usize,
}

/// What an import has done, or would do. Each list has at most 1,000 entries.
#[derive(Serialize, JsonSchema)]
struct OrderImportOut {
    #[schemars(extend("const" = "order_import"))]
    object: &'static str,
    dry_run: bool,
    /// The rows of this event.
    rows: usize,
    #[serde(flatten)]
    counts: ImportCounts,
    /// What the added tickets have cost.
    paid: MoneyOut,
    /// The prices of the file's tickets that admit, although they are not paid yet.
    unpaid: MoneyOut,
    /// The name of the rows' event, as the file has it.
    #[serde(skip_serializing_if = "Option::is_none")]
    file_event: Option<String>,
    /// Their start, as the file has it.
    #[serde(skip_serializing_if = "Option::is_none")]
    file_start: Option<String>,
    /// The number of `questions` without an answer. Unless it is 0, nothing else is counted.
    open_questions: usize,
    /// Answers can lead to further questions.
    questions: Vec<ImportQuestionOut>,
    /// The columns that an earlier import has assigned. `columns` overrules them.
    remembered_columns: Vec<RememberedColumnOut>,
    /// The products that have rows without a seat.
    products: Vec<ProductOut>,
    skipped_count: usize,
    /// Rows that give no ticket, and changes that are not applied.
    skipped: Vec<NoteOut>,
    warning_count: usize,
    warnings: Vec<NoteOut>,
    change_count: usize,
    /// Each new seat, code, address, name, price and entry of an earlier import's tickets.
    changes: Vec<NoteOut>,
    missing_count: usize,
    /// What earlier imports have brought, and the file lacks. It stays without `void_missing`.
    missing: Vec<MissingTicket>,
}

/// A product of the other system. If it has no area but admits, choose one with `products`.
#[derive(Serialize, JsonSchema)]
struct ProductOut {
    name: String,
    rows: usize,
    #[serde(skip_serializing_if = "Option::is_none")]
    area: Option<String>,
    admits_nobody: bool,
}

impl ProductOut {
    fn new(Question { topic, key, rows, answer, .. }: &Question) -> Option<Self> {
        (*topic == Topic::Products).then(|| Self {
            name: key.clone(),
            rows: *rows,
            area: answer.clone().filter(|area| !area.is_empty()),
            admits_nobody: answer.as_deref() == Some(""),
        })
    }
}

/// A message about an order of a file.
#[derive(Serialize, JsonSchema)]
struct NoteOut {
    /// Its number in the other system; empty if the message is about the whole file.
    order: String,
    #[serde(flatten)]
    entry: SkippedEntryOut,
}

impl NoteOut {
    /// Faults come first, because an ordinary file may have thousands of cancelled rows.
    fn first_of(mut notes: Vec<Note>) -> Vec<Self> {
        let mut counts = BTreeMap::<&str, usize>::new();
        notes.iter().for_each(|note| *counts.entry(note.message.reason.into()).or_default() += 1);
        notes.sort_by_cached_key(|Note { message, .. }| {
            let reason = <&str>::from(message.reason);
            (counts[reason], reason, message.line)
        });
        let out =
            |note: Note| Self { entry: SkippedEntryOut::new(&note.message), order: note.order };
        notes.into_iter().take(LISTED_MAX).map(out).collect()
    }
}

/// The buyers of an event's valid imported tickets.
#[derive(Serialize, JsonSchema)]
struct ImportMailOut {
    #[schemars(extend("const" = "import_mail"))]
    object: &'static str,
    #[serde(flatten)]
    buyers: ImportedBuyers,
}

/// The debts of imported orders that are recorded as paid.
#[derive(Serialize, JsonSchema)]
struct ImportPaidOut {
    #[schemars(extend("const" = "import_paid"))]
    object: &'static str,
    orders: usize,
    amount: MoneyOut,
}
