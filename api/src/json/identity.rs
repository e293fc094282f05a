//! Accounts, sessions, API keys and the audit trail as JSON.

use boxoffice_ledger::accounts::KEY_NAME_BYTES_MAX;
use boxoffice_ledger::audit::{AuditAction, AuditEntry};
use boxoffice_ledger::command::{Role, Scope};
use boxoffice_ledger::ids::{SessionId, UserId};
use boxoffice_ledger::limits::PERSON_NAME_BYTES_MAX;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::request::LINE;
use super::{ListOut, Named, Rfc3339, Text};
use crate::backend::{Account, AuditPage, Opened, Revision};
use crate::password;

/// Body of `POST /user`.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct RegisterBody {
    #[schemars(email, length(max = 254))]
    pub email: String,
    #[schemars(length(max = PERSON_NAME_BYTES_MAX), pattern(LINE))]
    pub name: String,
    #[schemars(length(min = *password::CHARS.start(), max = *password::CHARS.end()))]
    pub password: String,
}

/// Body of `POST /session`.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct LoginBody {
    pub email: String,
    pub password: String,
    /// Whether to return the refresh token in the response instead of a cookie.
    #[serde(default)]
    pub refresh: bool,
}

/// Body of `POST /session/refresh`. Without a token, the cookie is used.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct RefreshBody {
    pub refresh_token: Option<String>,
}

/// Body of `POST /user/{id}/role`.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct RoleBody {
    #[schemars(extend("enum" = ["customer", "gate", "coordinator", "operator", "admin"]))]
    pub role: String,
}

/// Body of `POST /user/password`.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct PasswordBody {
    pub old_password: String,
    #[schemars(length(min = *password::CHARS.start(), max = *password::CHARS.end()))]
    pub password: String,
}

/// Body of `POST /user/password/reset`.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ResetBody {
    #[schemars(email, length(max = 254))]
    pub email: String,
}

/// Body of `POST /user/password/reset/confirm`.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ResetConfirmBody {
    pub token: String,
    #[schemars(length(min = *password::CHARS.start(), max = *password::CHARS.end()))]
    pub password: String,
}

/// Body of `POST /user/email`.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct EmailBody {
    #[schemars(email, length(max = 254))]
    pub email: String,
    /// Required unless the caller is a guest, who has no password.
    pub password: Option<String>,
}

/// Body of `POST /user/email/confirm`.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct EmailConfirmBody {
    pub token: String,
}

/// Body of `POST /key`.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct KeyBody {
    #[schemars(length(max = KEY_NAME_BYTES_MAX), pattern(LINE))]
    pub name: String,
    #[schemars(with = "Vec<Named<Scope>>", length(min = 1))]
    pub scopes: Vec<String>,
    #[schemars(extend("format" = "date-time"))]
    pub expires_at: Option<String>,
}

/// Body of `POST /admin/claim`.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ClaimBody {
    pub token: String,
    #[schemars(email, length(max = 254))]
    pub email: String,
    #[schemars(length(max = PERSON_NAME_BYTES_MAX), pattern(LINE))]
    pub name: String,
    #[schemars(length(min = *password::CHARS.start(), max = *password::CHARS.end()))]
    pub password: String,
}

/// An account.
#[derive(Serialize, JsonSchema)]
pub struct AccountOut<'a> {
    #[schemars(extend("const" = "user"))]
    object: &'static str,
    id: Text<UserId>,
    email: &'a str,
    name: &'a str,
    role: Named<Role>,
    #[serde(skip_serializing_if = "Option::is_none")]
    revision: Option<Text<Revision>>,
}

impl<'a> AccountOut<'a> {
    pub fn new(account: &'a Account, revision: Option<Revision>) -> Self {
        Self {
            object: "user",
            id: Text(account.user),
            email: &account.email,
            name: &account.name,
            role: Named(account.role),
            revision: revision.map(Text),
        }
    }
}

/// A new access token.
#[derive(Serialize, JsonSchema)]
pub struct SessionOut<'a> {
    #[schemars(extend("const" = "session"))]
    object: &'static str,
    #[serde(skip_serializing_if = "Option::is_none")]
    id: Option<Text<SessionId>>,
    access_token: &'a str,
    #[schemars(extend("const" = "Bearer"))]
    token_type: &'static str,
    expires_in: u64,
    #[serde(skip_serializing_if = "Option::is_none")]
    refresh_token: Option<&'a str>,
    user: AccountOut<'a>,
}

impl<'a> SessionOut<'a> {
    /// An access token that is valid for `expires_in` seconds.
    pub fn new(token: &'a str, expires_in: u64, account: &'a Account, session: Option<SessionId>) -> Self {
        let user = AccountOut::new(account, None);
        let id = session.map(Text);
        Self { object: "session", id, access_token: token, token_type: "Bearer", expires_in, refresh_token: None, user }
    }

    /// Adds the refresh token, for clients that store it themselves.
    pub fn with_refresh(mut self, opened: &'a Opened) -> Self {
        self.refresh_token = Some(&opened.refresh_token);
        self
    }
}

/// A page of an audit trail.
#[derive(Serialize, JsonSchema)]
pub struct AuditOut<'a> {
    #[serde(flatten)]
    list: ListOut<AuditEntryOut<'a>>,
    group: u32,
    groups: &'a [u32],
    first: u64,
    root: String,
}

#[derive(Serialize, JsonSchema)]
struct AuditEntryOut<'a> {
    #[schemars(extend("const" = "audit_entry"))]
    object: &'static str,
    number: u64,
    at: Rfc3339,
    actor: Option<Text<UserId>>,
    action: Named<AuditAction>,
    target: &'a str,
    /// The client's address, if it is known.
    address: Option<&'a str>,
    detail: &'a str,
    hash: String,
}

impl<'a> AuditOut<'a> {
    pub fn new(page: &'a AuditPage) -> Self {
        let next = if page.more { page.entries.last().map(|entry| entry.number.to_string()) } else { None };
        let list = super::list(page.entries.iter().map(AuditEntryOut::new).collect(), next);
        Self { list, group: page.group, groups: &page.groups, first: page.first, root: hex(&page.root) }
    }

    /// The cursor of the next page.
    pub fn next_cursor(&self) -> Option<&str> {
        self.list.next_cursor()
    }
}

impl<'a> AuditEntryOut<'a> {
    fn new(entry: &'a AuditEntry) -> Self {
        Self {
            object: "audit_entry",
            number: entry.number,
            at: Rfc3339(entry.at),
            actor: entry.actor.map(Text),
            action: Named(entry.action),
            target: &entry.object,
            address: Some(entry.address.as_str()).filter(|address| !address.is_empty()),
            detail: &entry.detail,
            hash: hex(&entry.hash),
        }
    }
}

/// Whether the first admin of the cluster has been created.
#[derive(Serialize, JsonSchema)]
pub struct ClaimOut {
    #[schemars(extend("const" = "claim"))]
    object: &'static str,
    claimed: bool,
}

impl ClaimOut {
    pub fn new(claimed: bool) -> Self {
        Self { object: "claim", claimed }
    }
}

/// A new signing key.
#[derive(Serialize, JsonSchema)]
pub struct SigningKeyOut {
    #[schemars(extend("const" = "signing_key"))]
    object: &'static str,
    epoch: u32,
}

impl SigningKeyOut {
    pub fn new(epoch: u32) -> Self {
        Self { object: "signing_key", epoch }
    }
}

/// A link to set a new password is sent, if the account exists.
#[derive(Serialize, JsonSchema)]
pub struct PasswordResetOut {
    #[schemars(extend("const" = "password_reset"))]
    object: &'static str,
    #[schemars(extend("const" = "if there is an account"))]
    mailed: &'static str,
}

impl Default for PasswordResetOut {
    fn default() -> Self {
        Self { object: "password_reset", mailed: "if there is an account" }
    }
}

/// A link to confirm the new e-mail address is sent to that address.
#[derive(Serialize, JsonSchema)]
pub struct EmailChangeOut<'a> {
    #[schemars(extend("const" = "email_change"))]
    object: &'static str,
    email: &'a str,
}

impl<'a> EmailChangeOut<'a> {
    pub fn new(email: &'a str) -> Self {
        Self { object: "email_change", email }
    }
}

fn hex(bytes: &[u8]) -> String {
    bytes.iter().map(|byte| format!("{byte:02x}")).collect()
}
