//! Passes of queues: how people prove who they are to get one, and how requests show it.

use std::convert::Infallible;
use std::net::IpAddr;

use axum::extract::{FromRequestParts, State};
use axum::http::request::Parts;
use axum::http::{HeaderName, HeaderValue, StatusCode};
use boxoffice_ledger::command::Role;
use boxoffice_ledger::ids::{EventId, PersonId};
use boxoffice_ledger::model::merkle::Hash;
use boxoffice_ledger::model::queue::{Identity, QueueTerms};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::json;

use crate::auth::pass::{Pass, Subject, Work};
use crate::backend::{Caller, Context, Failure, MailClaim};
use crate::endpoint::extract::{Json, Path};
use crate::endpoint::payer::Payer;
use crate::endpoint::response::{HttpResult, JsonResponse, OneOf};
use crate::endpoint::{BOOK, Charge, Describe, OPTIONAL, Routes};
use crate::http::check::{Check, mailbox};
use crate::http::error::Code::{EmailUnconfirmed, Forbidden};
use crate::http::error::HttpProblem;
use crate::http::json::{LINE, Text};
use crate::route::accounts::users::email_field;
use crate::state::{App, AppState};

/// The header with a pass.
pub const PASS: HeaderName = HeaderName::from_static("boxoffice-pass");
const HOUR_US: u64 = 3_600_000_000;
/// The longest name that a partner can use for a person, in characters.
const PARTNER_NAME_CHARS_MAX: usize = 200;

pub fn routes(routes: &mut Routes) {
    routes
        .post("/event/{id}/queue/pass", OPTIONAL, BOOK, create)
        .no_idempotency_key()
        .charges_in_handler(&[Charge::Email])
        .summary("createQueuePass", "Prove who you are")
        .takes_language()
        .description(
            "Returns a pass, which the client keeps. The proof is one of these, if the queue \
             accepts it: the caller's account (without a body), `email`, `work` or `partner`. With \
             `email` alone, a code is mailed to the address; repeat the request with this `code`. \
             The same person always gets the same place in the queue.",
        )
        .request(json!({"email": "ada@example.com"}))
        .response(200, "The pass.")
        .response(202, "The code is mailed.")
        .problems(&[EmailUnconfirmed, Forbidden]);
}

async fn create(
    State(app): State<App>,
    cx: Context,
    caller: Option<Caller>,
    payer: Payer,
    Path(event): Path<EventId>,
    Json(body): Json<QueuePassBody>,
) -> HttpResult<OneOf<QueuePassOut, QueueCodeOut>> {
    Ok(match prove(&app, cx, caller, payer, event, &body).await? {
        Some((person, pass)) => OneOf::First(JsonResponse::new(QueuePassOut::new(
            app.passes.issue(event, pass),
            person,
        ))),
        None => {
            OneOf::Second(JsonResponse::new(QueueCodeOut::default()).status(StatusCode::ACCEPTED))
        }
    })
}

/// The person who proves who they are, and their pass. `None` if a code for the proof was mailed.
///
/// # Errors
/// If the proof is not valid, or not accepted by this queue.
pub async fn prove(
    app: &AppState,
    cx: Context,
    caller: Option<Caller>,
    payer: Payer,
    event: EventId,
    body: &QueuePassBody,
) -> HttpResult<Option<(PersonId, Pass)>> {
    let terms = app.backend.queue_terms(cx, event).await?;
    let pass = match proof_of(body)? {
        Identity::Mail => {
            prove_by_mail(app, cx, payer, event, &terms, body).await?.map(Pass::Email)
        }
        Identity::Account => {
            Some(Pass::Account(prove_by_account(app, cx, caller, event, &terms).await?))
        }
        Identity::Work => Some(Pass::Work(prove_by_work(app, event, &terms, body)?)),
        Identity::Partner => Some(Pass::Partner(prove_by_partner(app, event, &terms, body)?)),
    };
    Ok(pass.and_then(|pass| Some((pass.person()?, pass))))
}

/// The proof that a body contains.
fn proof_of(body: &QueuePassBody) -> HttpResult<Identity> {
    let QueuePassBody { email, code, work, partner } = body;
    match (email, work, partner) {
        (None, None, None) if code.is_none() => Ok(Identity::Account),
        (Some(_), None, None) => Ok(Identity::Mail),
        (None, Some(_), None) if code.is_none() => Ok(Identity::Work),
        (None, None, Some(_)) if code.is_none() => Ok(Identity::Partner),
        (None, None, None) => Err(HttpProblem::field(
            "/email",
            "missing",
            "must be set, because the code was sent to it",
        )),
        _ => Err(HttpProblem::field(
            "",
            "conflict",
            "must have only one proof: email (with code), work or partner",
        )),
    }
}

fn check_accepted(terms: &QueueTerms, identity: Identity, pointer: &'static str) -> HttpResult<()> {
    if terms.identities.contains(&identity) {
        return Ok(());
    }
    let accepted: Vec<&str> =
        terms.identities.iter().map(|&identity| identity.into_str()).collect();
    Err(HttpProblem::field(
        pointer,
        "not_accepted",
        format!("this queue accepts: {}", accepted.join(", ")),
    ))
}

/// The person whose e-mail address the body has. `None` if the code for it was mailed.
async fn prove_by_mail(
    app: &AppState,
    cx: Context,
    payer: Payer,
    event: EventId,
    terms: &QueueTerms,
    body: &QueuePassBody,
) -> HttpResult<Option<PersonId>> {
    let mut check = Check::default();
    let email = email_field(&mut check, body.email.as_deref().unwrap_or_default());
    check.done()?;
    // Anyone who may bypass the queue gets a code, too, even if the queue does not accept this
    // proof from others.
    if let Some(code) = &body.code {
        let person = app.passes.person(event, Subject::Email(&email));
        let is_right = app.passes.is_code(event, &email, code);
        return if is_right {
            app.limits.proofs.opened(&email, &event.to_string());
            Ok(Some(person))
        } else {
            Err(HttpProblem::field("/code", "wrong_code", "must be the code from the e-mail"))
        };
    }
    check_accepted(terms, Identity::Mail, "/email")?;

    // Requests that are refused during a backlog must not use up the limits.
    app.backend.check_mail_capacity(app.limits.stranger(payer.from))?;
    let charged = payer.charge(app, &[Charge::Email]).await?;
    let mailed = mail_code(app, cx, payer.from, event, &email);
    if matches!(mailed, Ok(true)) {
        charged.keep();
        app.limits.proofs.mailed(&email, payer.from);
    } else {
        charged.give_back();
    }
    mailed.map(|_| None)
}

/// Returns false if others have just requested codes for this mailbox. The code in those e-mails is
/// the same.
fn mail_code(
    app: &AppState,
    cx: Context,
    from: IpAddr,
    event: EventId,
    email: &str,
) -> HttpResult<bool> {
    let counted = app.limits.mail_for("queue", email, from)?;
    let content = format!("queue {event} {}", mailbox(email));
    let Ok(counted_for_all) = app.limits.mail(&content) else { return Ok(false) };
    let claim = MailClaim::new("queue", email, app.limits.stranger(from)).with_content(&content);
    let code = app.passes.code(event, email);
    let queued = app.backend.mail_queue_code(event, email.into(), code, cx.language, Some(claim));
    counted.settle(counted_for_all.settle(queued))?;
    Ok(true)
}

/// The owner of the caller's account.
async fn prove_by_account(
    app: &AppState,
    cx: Context,
    caller: Option<Caller>,
    event: EventId,
    terms: &QueueTerms,
) -> HttpResult<PersonId> {
    check_accepted(terms, Identity::Account, "")?;
    let caller = caller.filter(|caller| caller.role >= Role::Customer);
    let caller = caller.ok_or_else(|| {
        HttpProblem::field("/email", "missing", "must be set, unless you are logged in")
    })?;
    let email = app.backend.queue_email(cx, caller, terms.opened_before).await?;
    Ok(app.passes.person(event, Subject::Email(&email)))
}

fn prove_by_work(
    app: &AppState,
    event: EventId,
    terms: &QueueTerms,
    body: &QueuePassBody,
) -> HttpResult<PersonId> {
    check_accepted(terms, Identity::Work, "/work")?;
    let work = body.work.as_ref().map(|work| Work { hour: work.hour, nonce: work.nonce });
    let done = work.filter(|work| work.is_valid_for(event, app.config.now_us() / HOUR_US));
    let done = done.ok_or_else(|| {
        HttpProblem::field(
            "/work",
            "not_solved",
            "must be a solution for this event and the present hour",
        )
    })?;
    Ok(app.passes.person(event, Subject::Work(done)))
}

fn prove_by_partner(
    app: &AppState,
    event: EventId,
    terms: &QueueTerms,
    body: &QueuePassBody,
) -> HttpResult<PersonId> {
    check_accepted(terms, Identity::Partner, "/partner")?;
    let Some(partner) = &body.partner else { return Err(invalid_pass()) };
    let mut check = Check::default();
    check.line("/partner/name", &partner.name, PARTNER_NAME_CHARS_MAX);
    let is_signed = partner
        .signature
        .parse::<Hash>()
        .is_ok_and(|signature| app.passes.is_signed(event, &partner.name, &signature));
    if !is_signed {
        check.add_problem(
            "/partner/signature",
            "wrong_signature",
            "must be the HMAC-SHA-256 of the name with the partner's key for this event",
        );
    }
    check.done()?;
    Ok(app.passes.person(event, Subject::Partner(&partner.name)))
}

/// Extracts the header `Boxoffice-Pass`.
pub struct PassHeader(pub Option<HeaderValue>);

impl Describe for PassHeader {}

impl FromRequestParts<App> for PassHeader {
    type Rejection = Infallible;

    async fn from_request_parts(parts: &mut Parts, _: &App) -> Result<Self, Infallible> {
        Ok(Self(parts.headers.get(PASS).cloned()))
    }
}

impl PassHeader {
    /// The pass; `None` if there is none, or one that is not valid for this event.
    pub fn read(&self, app: &AppState, event: EventId) -> Option<Pass> {
        app.passes.read(event, self.0.as_ref()?.to_str().ok()?)
    }

    /// The person for whom the caller can act with this pass, and how they proved who they are.
    ///
    /// # Errors
    /// 422 if the pass does not identify a person, or belongs to somebody else.
    pub async fn identity(
        &self,
        app: &AppState,
        cx: Context,
        caller: Caller,
        event: EventId,
    ) -> HttpResult<(PersonId, Identity)> {
        let (person, proof) =
            self.read(app, event).and_then(Pass::identity).ok_or_else(invalid_pass)?;
        // Anyone can register with an address that leads to the same mailbox, but only its owner
        // can confirm it.
        if proof == Identity::Account && !is_confirmed(app, cx, caller).await? {
            return Err(HttpProblem::field(
                "Boxoffice-Pass",
                "other_person",
                "belongs to an account: log in to use it",
            ));
        }

        // Otherwise, a place in the queue could be sold.
        if matches!(proof, Identity::Account | Identity::Mail) {
            let account = app.backend.account(cx, caller.user).await?.value;
            if app.passes.person(event, Subject::Email(&account.email)) != person {
                let detail = "belongs to another e-mail address than your account: log in, or \
                              continue as a guest, with that address";
                return Err(HttpProblem::field("Boxoffice-Pass", "other_person", detail));
            }
        }
        Ok((person, proof))
    }
}

pub fn invalid_pass() -> HttpProblem {
    HttpProblem::field(
        "Boxoffice-Pass",
        "invalid",
        "must be a pass for this event, from POST /event/{id}/queue/pass",
    )
}

/// Whether the caller has an account with a confirmed e-mail address.
async fn is_confirmed(app: &AppState, cx: Context, caller: Caller) -> HttpResult<bool> {
    match app.backend.queue_email(cx, caller, None).await {
        Ok(_) => Ok(caller.role >= Role::Customer),
        Err(Failure::EmailUnconfirmed) => Ok(false),
        Err(failure) => Err(failure.into()),
    }
}

/// Body of `POST /event/{id}/queue/pass`. Set one proof. Without any, the caller's account is the
/// proof.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct QueuePassBody {
    #[schemars(email, length(max = 254))]
    pub email: Option<String>,
    /// The code that was mailed to `email`. Without it, the code is mailed.
    pub code: Option<String>,
    pub work: Option<WorkBody>,
    pub partner: Option<PartnerBody>,
}

/// A proof of work.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "QueueWorkBody")]
pub struct WorkBody {
    /// Hours since the Unix epoch.
    hour: u64,
    nonce: u64,
}

/// A person whom a partner has identified.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "QueuePartnerBody")]
pub struct PartnerBody {
    #[schemars(length(max = PARTNER_NAME_CHARS_MAX), pattern(LINE))]
    name: String,
    /// HMAC-SHA-256 of the name with the partner's key.
    #[schemars(with = "Text<Hash>")]
    signature: String,
}

/// An identity pass.
#[derive(Serialize, JsonSchema)]
struct QueuePassOut {
    #[schemars(extend("const" = "queue_pass"))]
    object: &'static str,
    /// Send it in the header `Boxoffice-Pass`.
    pass: String,
    /// The id of its owner in the join list.
    person: Text<PersonId>,
}

impl QueuePassOut {
    fn new(pass: String, person: PersonId) -> Self {
        Self { object: "queue_pass", pass, person: Text(person) }
    }
}

/// A code is mailed to the given address.
#[derive(Serialize, JsonSchema)]
struct QueueCodeOut {
    #[schemars(extend("const" = "queue_code"))]
    object: &'static str,
}

impl Default for QueueCodeOut {
    fn default() -> Self {
        Self { object: "queue_code" }
    }
}
