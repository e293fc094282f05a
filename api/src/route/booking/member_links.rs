//! Turns a list of members into links to a personal code. Neither of them is stored.

use axum::extract::State;
use axum::response::IntoResponse;
use boxoffice_import::members::{self, FirstRow, Identity, MemberList};
use boxoffice_import::sheet;
use boxoffice_ledger::ids::EventId;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::json;

use super::promos::PromoCode;
use crate::backend::{Caller, Context};
use crate::bugs;
use crate::endpoint::export::{self, Cell, Export, Row};
use crate::endpoint::extract::{Json, Number, Path, Query};
use crate::endpoint::list_file::{self, FileMessageOut, ListFile};
use crate::endpoint::response::{HttpResult, JsonResponse, JsonResult};
use crate::endpoint::step_up::StepUp;
use crate::endpoint::{BodyKind, COORDINATOR, EVENTS, Routes};
use crate::http::check::{Check, Variant};
use crate::http::error::Code::WrongState;
use crate::http::error::HttpProblem;
use crate::http::json::{LINE, ListOut, list};
use crate::http::text;
use crate::state::App;

/// The most members in one request.
const MEMBERS_MAX: usize = 50_000;
/// Enough for any e-mail address.
const MEMBER_CHARS_MAX: usize = 254;

/// The most lines without a member that a preview names.
const LINES_MAX: usize = 20;

pub fn routes(routes: &mut Routes) {
    routes
        .post("/event/{id}/promo/{promo}/links", COORDINATOR, EVENTS, create)
        .step_up(StepUp::Always)
        .no_idempotency_key()
        .body_max(boxoffice_import::UPLOAD_BYTES_MAX)
        .body_kind(BodyKind::JsonOrCsv)
        .summary("createMemberLinks", "Create links to a personal code")
        .description(
            "A member always gets the same link, so you can repeat the request, or send a list in \
             parts. The audit trail records only the number of links.\n\n\
             The body can also be a file. If `Accept` then asks for a file, the response is \
             that list with a column `link`.",
        )
        .request(json!({"members": ["ada@example.com", "bob@example.com"]}))
        .response(200, "A link for each member, in the order of the request.")
        .json::<ListOut<MemberLinkOut>>()
        .media("text/csv", export::schema)
        .media(export::XLSX, export::schema)
        .problems(&[WrongState]);
    routes
        .post("/member-list", COORDINATOR, EVENTS, preview)
        .no_idempotency_key()
        .body_max(boxoffice_import::UPLOAD_BYTES_MAX)
        .body_kind(BodyKind::Csv)
        .summary("previewMemberList", "Show how a list of members is read")
        .description("For choosing the `column` of POST /event/{id}/promo/{promo}/links.")
        .response(200, "The columns of the list. Nothing is stored.");
}

#[derive(Deserialize, JsonSchema)]
struct ListQuery {
    /// What the first row is, below any title. By default, its content decides.
    first_row: Option<Variant<FirstRow>>,
}

#[derive(Deserialize, JsonSchema)]
struct LinksQuery {
    /// For a file: as in POST /member-list.
    first_row: Option<Variant<FirstRow>>,
    /// For a file: the column that identifies a member, from 1; 0 for the whole row. It is required
    /// unless the file has one column, or exactly one of e-mail addresses.
    column: Option<Number<u32>>,
}

/// Parses on another thread: a large file would block one that serves other requests.
async fn read<T: Send + 'static>(
    body: ListFile,
    first_row: Option<Variant<FirstRow>>,
    then: impl FnOnce(MemberList) -> HttpResult<T> + Send + 'static,
) -> HttpResult<T> {
    let first_row = first_row.map(|name| name.checked("?first_row")).transpose()?;
    let work = move || match members::read(body.file(), first_row) {
        Ok(list) => then(list),
        Err(error) => Err(list_file::refused(&error)),
    };
    bugs::joined(tokio::task::spawn_blocking(work)).await?
}

async fn preview(Query(query): Query<ListQuery>, body: ListFile) -> JsonResult<MemberListOut> {
    let describe = |list: MemberList| {
        let sheet::Sheet { header, rows, warnings } = &list.sheet;
        let column = |identity: Identity| {
            let members = list.members(identity);
            let heading = match (identity, header) {
                (Identity::Column(at), Some(names)) => names.cell(at),
                _ => "",
            };
            MemberColumnOut {
                heading: heading.to_owned(),
                members: members::count(&members),
                lines_without: (rows.iter().zip(&members).filter(|(_, one)| one.is_empty()))
                    .map(|(row, _)| row.line)
                    .take(LINES_MAX)
                    .collect(),
                example: members.into_iter().find(|one| !one.is_empty()).unwrap_or_default(),
            }
        };
        let identities = || (0..=list.width).map(identity_of);
        let proposal = list.proposal();
        Ok(MemberListOut {
            object: "member_list",
            has_header: header.is_some(),
            rows: rows.len(),
            columns: identities().map(column).collect(),
            column: identities().position(|identity| Some(identity) == proposal),
            warnings: warnings.iter().map(FileMessageOut::new).collect(),
        })
    };
    Ok(JsonResponse::new(read(body, query.first_row, describe).await?))
}

fn identity_of(column: usize) -> Identity {
    column.checked_sub(1).map_or(Identity::WholeRow, Identity::Column)
}

async fn create(
    State(app): State<App>,
    cx: Context,
    caller: Caller,
    Path((event, PromoCode(code))): Path<(EventId, PromoCode)>,
    Query(LinksQuery { first_row, column }): Query<LinksQuery>,
    Export(format): Export,
    (body, json): (ListFile, HttpResult<Json<MemberLinksBody>>),
) -> HttpResult {
    let Wanted { members, file } = if body.is_list {
        let chosen = column.map(|column| identity_of(column.0 as usize));
        read(body, first_row, move |list| Wanted::of(list, chosen)).await?
    } else {
        Wanted { members: checked(&json?.0.members)?, file: None }
    };
    if !app.backend.promo(cx, caller, event, &code).await?.value.terms.is_personal() {
        return Err(HttpProblem::new(WrongState, "Only a personal code has links for members."));
    }
    let what = format!("{} links to the code {code}", members::count(&members));
    app.backend.record_export(cx, caller, event, &what).await?;

    let signed = tokio::task::spawn_blocking(move || {
        let encoded: String = form_urlencoded::byte_serialize(code.as_bytes()).collect();
        let page = format!("{}/e/{event}#code={encoded}", app.config.public_url);
        let link = |member: &str| match member {
            "" => String::new(),
            _ => format!("{page}&member={}", app.member_tokens.issue(event, &code, member)),
        };
        if let Some((format, file)) = format.zip(file) {
            let links = members.iter().map(|member| link(member));
            return export::whole("links", format, &titles(&file), with_links(&file, links));
        }
        let members = members.into_iter().filter(|member| !member.is_empty());
        let links = members.map(|member| MemberLinkOut { link: link(&member), member });
        Ok(JsonResponse::new(list(links.collect::<Vec<_>>(), None)).into_response())
    });
    bugs::joined(signed).await?
}

/// The members that get links.
struct Wanted {
    /// With a file, one for each of its rows; empty if the row has none.
    members: Vec<String>,
    file: Option<MemberList>,
}

impl Wanted {
    fn of(list: MemberList, chosen: Option<Identity>) -> HttpResult<Self> {
        let identity = chosen.or(list.proposal()).ok_or_else(|| {
            let detail = "is required, because the list has no single column of e-mail addresses";
            HttpProblem::field("?column", "missing", detail)
        })?;
        let members = list.members(identity);
        if members::count(&members) == 0 {
            return Err(HttpProblem::field("?column", "empty", "has no members"));
        }
        let members = members.iter().map(|member| text::normalize(member).into_owned()).collect();
        Ok(Self { members, file: Some(list) })
    }
}

fn titles(list: &MemberList) -> Vec<String> {
    let title = |at: usize| match &list.sheet.header {
        Some(names) => names.cell(at).to_owned(),
        None if at == 0 => "member".to_owned(),
        None => format!("member_{}", at + 1),
    };
    (0..list.width).map(title).chain(["link".to_owned()]).collect()
}

fn with_links(
    list: &MemberList,
    links: impl ExactSizeIterator<Item = String>,
) -> impl ExactSizeIterator<Item = Row> {
    list.sheet.rows.iter().zip(links).map(|(row, link)| {
        (0..list.width).map(|at| Cell::from(row.cell(at))).chain([link.into()]).collect()
    })
}

fn checked(members: &[String]) -> HttpResult<Vec<String>> {
    if !(1..=MEMBERS_MAX).contains(&members.len()) {
        let detail = format!("must contain 1 to {MEMBERS_MAX} members");
        return Err(HttpProblem::field("/members", "out_of_range", detail));
    }
    let mut check = Check::default();
    let members = members
        .iter()
        .enumerate()
        .map(|(at, member)| check.line(&format!("/members/{at}"), member, MEMBER_CHARS_MAX))
        .collect();
    check.done()?;
    Ok(members)
}

/// Body of `POST /event/{id}/promo/{promo}/links`.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct MemberLinksBody {
    /// What identifies each member, such as an e-mail address or a number. Case and extra spaces do
    /// not matter.
    #[schemars(length(min = 1, max = MEMBERS_MAX))]
    #[schemars(inner(length(max = MEMBER_CHARS_MAX), pattern(LINE)))]
    members: Vec<String>,
}

/// A member's link to a personal code.
#[derive(Serialize, JsonSchema)]
struct MemberLinkOut {
    member: String,
    /// The event's page, with `#code=...&member=...`. Whoever has it can buy as this member.
    link: String,
}

/// How a list of members is read.
#[derive(Serialize, JsonSchema)]
struct MemberListOut {
    #[schemars(extend("const" = "member_list"))]
    object: &'static str,
    has_header: bool,
    /// The number of rows below the header.
    rows: usize,
    /// What can identify a member: first the whole row, and then each column.
    columns: Vec<MemberColumnOut>,
    /// The index in `columns` that is used by default. Absent if it must be chosen.
    #[serde(skip_serializing_if = "Option::is_none")]
    column: Option<usize>,
    warnings: Vec<FileMessageOut>,
}

/// What a list gives if this column identifies its members.
#[derive(Serialize, JsonSchema)]
struct MemberColumnOut {
    /// Empty if it has none.
    heading: String,
    /// The first member.
    example: String,
    /// The number of different members.
    members: usize,
    /// The first 20 lines that have no member, and so get no link.
    lines_without: Vec<u64>,
}
