//! Promo codes as buyers use them: what one opens, and what a guess costs.

use std::convert::Infallible;

use axum::extract::{FromRequestParts, State};
use axum::http::request::Parts;
use boxoffice_ledger::command::Role;
use boxoffice_ledger::ids::EventId;
use boxoffice_ledger::model::promos::{PromoReason, Proof, normalize};
use boxoffice_ledger::model::queue::Identity;
use boxoffice_ledger::outcome::Rejection;
use boxoffice_ledger::seats::{CodeUser, CodeView};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use super::allocation::AllocatedAreaOut;
use crate::auth::member::{CodeMember, MEMBER};
use crate::backend::{Caller, Context, Failure};
use crate::endpoint::extract::{Path, PathParam, Query};
use crate::endpoint::payer::Payer;
use crate::endpoint::response::{HttpResult, JsonResponse, JsonResult};
use crate::endpoint::{BOOK, Charge, Describe, OPTIONAL, Routes};
use crate::http::error::Code::{Forbidden, PromoRefused};
use crate::http::error::HttpProblem;
use crate::http::json::{MoneyOut, Named, Rfc3339, money};
use crate::http::refusal::promo_refused;
use crate::layout::PriceList;
use crate::limits::allowances::Charged;
use crate::state::{App, AppState};

/// The description of the header `Boxoffice-Member`.
pub(super) const MEMBER_HEADER: &str = "For a personal code: the `member` of the buyer's link.";

pub fn routes(routes: &mut Routes) {
    routes
        .get("/event/{id}/code/{code}", OPTIONAL, BOOK, show)
        .charges_in_handler(&[Charge::Promo])
        .summary("getCode", "Show what a promo code opens")
        .description(
            "Returns the discount and the free seats of a code, or the refusal that a hold with it \
             would get. The state of the sale is not checked. After too many unknown codes, every \
             code without a member's link gets 429.",
        )
        .request_header("Boxoffice-Member", false, MEMBER_HEADER)
        .response(200, "The code can be used.")
        .read()
        .problems(&[PromoRefused, Forbidden]);
}

async fn show(
    State(app): State<App>,
    cx: Context,
    caller: Option<Caller>,
    payer: Payer,
    Path((event, TypedCode(text))): Path<(EventId, TypedCode)>,
    member: MemberHeader,
    Query(query): Query<CodeQuery>,
) -> JsonResult<CodeOut<'static>> {
    let is_in_person = query.in_person == Some(true);
    if is_in_person && caller.is_none_or(|caller| caller.role < Role::Seller) {
        return Err(HttpProblem::new(Forbidden, "Only staff can sell at the box office."));
    }
    let price_list = app.price_lists.of_event(&*app.backend, cx, event).await?;
    let user = caller.map(|caller| caller.user);
    let by = CodeUser { user, proof: member.proof(event, &text), is_in_person };

    let attempt = CodeAttempt::begin(&app, payer, &member, event, &text).await?;
    let code = attempt.code.clone();
    let result = app.backend.view_code(attempt.charged.after_wait(cx), event, &code, by).await;
    attempt.finish(result.as_ref().err());
    let found = result?;
    Ok(JsonResponse::read(&found, CodeOut::new(&code, &found.value, &price_list)))
}

/// A request with a code, which is charged as a guess until its result shows that it was none.
/// Dropping it keeps the charge.
pub(super) struct CodeAttempt {
    /// In its normal form.
    pub code: String,
    /// Nothing with a member's link to this code.
    pub charged: Charged,
}

impl CodeAttempt {
    /// # Errors
    /// 422 for a damaged link or a malformed code. 429 after too many wrong codes, whatever this
    /// one is.
    pub async fn begin(
        app: &AppState,
        payer: Payer,
        member: &MemberHeader,
        event: EventId,
        text: &str,
    ) -> HttpResult<Self> {
        if matches!(member, MemberHeader::Damaged) {
            return Err(promo_refused(PromoReason::LinkInvalid));
        }
        let charged = match member.proof(event, text) {
            Some(_) => Charged::NOTHING,
            None => payer.charge(app, &[Charge::Promo]).await?,
        };
        let code = normalize(text).ok_or_else(|| promo_refused(PromoReason::Unknown))?;
        Ok(Self { code, charged })
    }

    /// Gives the charge back, unless the code was wrong or may have been.
    pub fn finish(self, failure: Option<&Failure>) {
        if !failure.is_some_and(may_be_guess) {
            self.charged.give_back();
        }
    }
}

/// Every other failure either comes before the check of the code, or shows that it was right.
fn may_be_guess(failure: &Failure) -> bool {
    match failure {
        Failure::Replayed(first) => may_be_guess(first),
        Failure::Rejected(Rejection::PromoRefused { reason: PromoReason::Unknown }, _)
        | Failure::Unknown
        | Failure::Internal => true,
        _ => false,
    }
}

/// Extracts the header `Boxoffice-Member`.
pub(super) enum MemberHeader {
    Absent,
    Damaged,
    Valid(CodeMember),
}

impl MemberHeader {
    /// `None` unless the link is for this event and this code, as the buyer typed it.
    pub fn proof(&self, event: EventId, text: &str) -> Option<Proof> {
        let Self::Valid(member) = self else { return None };
        (member.event == event && member.code == normalize(text)?)
            .then_some(Proof::Link(member.person))
    }
}

impl Describe for MemberHeader {}

impl FromRequestParts<App> for MemberHeader {
    type Rejection = Infallible;

    async fn from_request_parts(parts: &mut Parts, app: &App) -> Result<Self, Infallible> {
        if !parts.headers.contains_key(MEMBER) {
            return Ok(Self::Absent);
        }
        Ok(app.member_tokens.read(&parts.headers).map_or(Self::Damaged, Self::Valid))
    }
}

/// Any text, so that a malformed code is refused like an unknown one.
struct TypedCode(String);

impl PathParam for TypedCode {
    const OBJECT: &str = "code";

    fn parse(text: &str) -> Option<Self> {
        Some(Self(text.into()))
    }

    fn describe() -> (String, Value) {
        ("The promo code. Case does not matter.".into(), json!({"type": "string", "minLength": 1}))
    }
}

#[derive(Deserialize, JsonSchema)]
struct CodeQuery {
    /// For staff: check the code for a sale at the box office, which needs no link and no pass.
    in_person: Option<bool>,
}

/// A promo code as a buyer sees it.
#[derive(Serialize, JsonSchema)]
struct CodeOut<'a> {
    #[schemars(extend("const" = "code"))]
    object: &'static str,
    code: &'a str,
    /// Whether it needs a member's link.
    personal: bool,
    /// Whether it opens the sale early at this time.
    presale: bool,
    #[serde(skip_serializing_if = "Option::is_none")]
    percent_bps: Option<u32>,
    /// The discount for a whole hold.
    #[serde(skip_serializing_if = "Option::is_none")]
    amount: Option<MoneyOut>,
    /// For all buyers together. Absent if there is no such limit.
    #[serde(skip_serializing_if = "Option::is_none")]
    tickets_left: Option<u32>,
    #[serde(skip_serializing_if = "Option::is_none")]
    until: Option<Rfc3339>,
    /// Present if a hold needs a pass from `POST /event/{id}/queue/pass`: the accepted proofs.
    #[serde(skip_serializing_if = "Option::is_none")]
    identities: Option<Vec<Named<Identity>>>,
    /// If present, the code buys only these. The seat map shows them as not for sale.
    #[serde(skip_serializing_if = "Option::is_none")]
    allocation: Option<CodeAllocationOut<'a>>,
}

/// What is free in the allocation of a code.
#[derive(Serialize, JsonSchema)]
struct CodeAllocationOut<'a> {
    /// Indices, ascending.
    seats: Vec<u32>,
    areas: Vec<AllocatedAreaOut<'a>>,
}

impl<'a> CodeOut<'a> {
    fn new(code: &'a str, view: &CodeView, price_list: &'a PriceList) -> Self {
        let terms = &view.terms;
        Self {
            object: "code",
            code,
            personal: terms.is_personal(),
            presale: view.is_early,
            percent_bps: terms.discount.percent_bps(),
            amount: terms.discount.amount().map(|amount| money(amount, price_list.currency)),
            tickets_left: view.tickets_left,
            until: terms.until.map(Rfc3339),
            identities: view
                .identities
                .as_ref()
                .map(|all| all.iter().copied().map(Named).collect()),
            allocation: view.allocation.as_ref().map(|free| CodeAllocationOut {
                seats: free.seats.iter().map(|seat| seat.0).collect(),
                areas: AllocatedAreaOut::list(&free.areas, price_list),
            }),
        }
    }
}
