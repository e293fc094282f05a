//! Accounts, sessions, passwords, API keys, and the cluster's signing keys.

use boxoffice_cluster_config::ids::ClusterId;
use boxoffice_ledger::audit::{AuditEntry, Trail};
use boxoffice_ledger::catalog::KeyEpoch;
use boxoffice_ledger::command::{Role, Scope, Scopes};
use boxoffice_ledger::ids::{KeyId, Request, SessionId, UserId};
use boxoffice_ledger::time::{Millis, Timestamp};
use boxoffice_macros::async_trait;
use schemars::JsonSchema;
use serde::Serialize;

use crate::backend::{
    Account, BackendResult, Caller, Context, NewAccount, Read, WriteContext, Written,
};
use crate::wire::{Named, Rfc3339, Text, object};

/// The content of an access token.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Grant {
    pub caller: Caller,
    /// The account's version when the token was issued; `None` for tokens that were issued with the
    /// cluster's secret.
    pub version: Option<u32>,
    /// The session that the token belongs to.
    pub session: Option<SessionId>,
    /// Limits the token like an API key with these scopes; `None` = no limit.
    pub scopes: Option<Scopes>,
    /// When the client entered a code of the second factor; `None` = not for this token.
    pub factor_at: Option<Timestamp>,
    /// Not in the token: whether the account's address is confirmed, once the token's status was
    /// checked.
    pub email_confirmed: Option<bool>,
}

/// Whether an access token may still be used.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TokenStatus {
    /// This node knows nothing that forbids it.
    Good,
    /// This node does not know the session: it is too new, or has ended.
    Unsure,
    /// The account's password or role has changed since.
    Over,
}

/// What one replica knows about an access token and its account.
#[derive(Clone, Copy, Debug)]
pub struct TokenCheck {
    pub status: TokenStatus,
    /// `None` if the replica does not know the account.
    pub email_confirmed: Option<bool>,
}

/// What somebody who asks for a link by e-mail wants.
#[derive(Clone, Copy, Debug, PartialEq, Eq, strum::EnumString, strum::VariantNames)]
#[strum(serialize_all = "snake_case")]
pub enum LinkPurpose {
    Password,
    Tickets,
    /// To prove the address, for its account or for a new one.
    Account,
}

/// The client that logs in, for the list of sessions.
#[derive(Clone, Debug, Default)]
pub struct Visitor {
    /// Its address, at most 64 bytes.
    pub address: String,
    /// Its user agent, at most 160 bytes.
    pub user_agent: String,
    /// Its device credential, from an earlier login with the password.
    pub device: Option<String>,
}

/// A session that was opened or refreshed.
#[derive(Clone, Debug)]
pub struct OpenedSession {
    pub account: Account,
    pub session: SessionId,
    /// The refresh token to use next; a secret.
    pub refresh_token: String,
    /// The new device credential, after a login with the password.
    pub device: Option<String>,
}

/// A session in the list of its owner.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(tag = "object", rename = "session")]
#[schemars(rename = "SessionEntry", transform = object("session"))]
pub struct SessionView {
    pub id: Text<SessionId>,
    pub created_at: Rfc3339,
    pub last_used_at: Rfc3339,
    pub expires_at: Rfc3339,
    pub address: String,
    pub user_agent: String,
    // Whether this session sent the request.
    pub current: bool,
}

/// The input for a new API key.
#[derive(Clone, Debug)]
pub struct NewKey {
    pub name: String,
    pub scopes: Scopes,
    /// When it expires.
    pub expires_at: Option<Timestamp>,
}

/// An API key.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(tag = "object", rename = "key")]
#[schemars(rename = "Key", transform = object("key"))]
pub struct KeyView {
    pub id: Text<KeyId>,
    pub name: String,
    pub scopes: Vec<Named<Scope>>,
    /// The secret. It is returned only once, when the key is created.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub key: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub created_at: Option<Rfc3339>,
    pub expires_at: Option<Rfc3339>,
}

impl KeyView {
    /// A key without its secret and its time of creation.
    pub fn new(id: KeyId, NewKey { name, scopes, expires_at }: NewKey) -> Self {
        let scopes = scopes.iter().map(Named).collect();
        Self {
            id: Text(id),
            name,
            scopes,
            key: None,
            created_at: None,
            expires_at: expires_at.map(Rfc3339),
        }
    }
}

/// A page of a group's audit trail.
#[derive(Clone, Debug)]
pub struct AuditPage {
    pub group: u32,
    /// Groups that have an audit trail.
    pub groups: Vec<u32>,
    /// Number of the first entry that is kept.
    pub first: u64,
    /// Hash of the entry before that; zeros if no entry has been dropped.
    pub root: [u8; 32],
    /// Entries in the order of the log.
    pub entries: Vec<AuditEntry>,
    /// Whether there are more entries.
    pub more: bool,
}

/// Accounts, sessions and keys.
#[async_trait]
pub trait Identity: Send + Sync + 'static {
    /// Creates an account with the role Customer.
    async fn register(
        &self,
        cx: Context,
        request: Request,
        account: NewAccount,
    ) -> BackendResult<Written<Account>>;
    async fn account(&self, cx: Context, user: UserId) -> BackendResult<Read<Account>>;
    /// Changes an account's role. For admins.
    async fn set_role(
        &self,
        write: WriteContext,
        user: UserId,
        role: Role,
    ) -> BackendResult<Written<Account>>;

    /// Checks the credentials and opens a session. Takes the same time whether or not the account
    /// exists.
    async fn log_in(
        &self,
        cx: Context,
        email: &str,
        password: String,
        code: Option<String>,
        visitor: Visitor,
    ) -> BackendResult<OpenedSession>;
    /// Exchanges a refresh token for the next one. If a token is used a second time, its session
    /// ends.
    async fn refresh(&self, cx: Context, token: &str) -> BackendResult<OpenedSession>;
    /// The account with this address, if it has logged in on the device with this credential.
    async fn known_device(
        &self,
        cx: Context,
        email: &str,
        device: Option<&str>,
    ) -> BackendResult<Option<UserId>>;
    /// A new credential for a device on which the owner of this account has entered the password.
    /// `known` is the device's present credential, which stays valid for other accounts.
    fn new_device(&self, account: &Account, known: Option<&str>) -> String;
    /// The session of a refresh token that this cluster issued, even if the session has ended.
    fn session_of(&self, token: &str) -> Option<(UserId, SessionId)>;
    async fn sessions(&self, cx: Context, user: UserId) -> BackendResult<Read<Vec<SessionView>>>;
    async fn end_session(
        &self,
        cx: Context,
        user: UserId,
        session: SessionId,
    ) -> BackendResult<Written<()>>;
    /// Ends all sessions of the caller and revokes their access tokens. `device` is the credential
    /// of the caller's device. If the account had logged in there, returns a new one, because the
    /// present one is no longer valid.
    async fn end_sessions(
        &self,
        write: WriteContext,
        device: Option<&str>,
    ) -> BackendResult<Written<Option<String>>>;
    /// Whether a token may still be used, by what one replica has applied. Cheap enough for every
    /// request.
    ///
    /// # Errors
    /// `NoQuorum` if the account is in another shard, and no replica responds.
    async fn token_status(&self, cx: Context, grant: &Grant) -> BackendResult<TokenCheck>;

    /// Like [`Identity::token_status`], but confirmed by a quorum.
    async fn confirmed_token_status(
        &self,
        cx: Context,
        grant: &Grant,
    ) -> BackendResult<TokenStatus>;

    /// Sets a new password, given the present one. All sessions but `keep` end.
    async fn change_password(
        &self,
        write: WriteContext,
        keep: Option<SessionId>,
        old: String,
        new: String,
    ) -> BackendResult<Written<Account>>;
    /// E-mails a link, if the address has an account or an order. Returns at once, whether or not
    /// it does. `from` is the client, unless its address is trusted.
    fn request_password_reset(
        &self,
        email: String,
        purpose: LinkPurpose,
        guest: Option<UserId>,
        from: Option<std::net::IpAddr>,
    );
    /// Sets a new password, given the token of a mailed link. Returns the new device credential.
    async fn reset_password(
        &self,
        cx: Context,
        request: Request,
        token: &str,
        new: String,
    ) -> BackendResult<Written<String>>;
    /// E-mails a link to a new address, given the password.
    async fn request_email_change(
        &self,
        cx: Context,
        caller: Caller,
        password: String,
        email: String,
    ) -> BackendResult<()>;
    /// Changes the e-mail address, given the token of the mailed link.
    async fn change_email(
        &self,
        cx: Context,
        caller: Option<Caller>,
        token: &str,
    ) -> BackendResult<Account>;
    /// Goes back to a former address and sets a new password, given the token of the link that was
    /// mailed to that address. Returns the new device credential.
    async fn undo_email_change(
        &self,
        cx: Context,
        request: Request,
        token: &str,
        new: String,
    ) -> BackendResult<Written<String>>;

    /// Creates an API key for the caller.
    async fn create_key(&self, write: WriteContext, new: NewKey)
    -> BackendResult<Written<KeyView>>;
    async fn keys(&self, cx: Context, user: UserId) -> BackendResult<Read<Vec<KeyView>>>;
    /// Revokes an API key of the caller.
    async fn revoke_key(
        &self,
        cx: Context,
        caller: Caller,
        key: KeyId,
    ) -> BackendResult<Written<()>>;
    /// The account that a key acts for, and the key's scopes, as this node knows them. `None` if
    /// the key is not valid.
    async fn key_owner(&self, cx: Context, text: &str) -> BackendResult<Option<(Caller, Scopes)>>;

    /// The cluster's id, once it has one, and its valid signing keys in ascending order. The last
    /// one signs. Cheap.
    fn signing_epochs(&self) -> (Option<ClusterId>, Vec<KeyEpoch>);
    /// Starts signing with a new key. The present one stays valid for `overlap`. Returns the new
    /// epoch.
    async fn rotate_signing_key(
        &self,
        write: WriteContext,
        overlap: Millis,
    ) -> BackendResult<Written<u32>>;
    /// Whether the first admin of the cluster has been created.
    async fn claimed(&self, cx: Context) -> BackendResult<bool>;
    /// Creates the first admin, given the token of the link from `boxoffice user admin-link`.
    async fn claim(
        &self,
        cx: Context,
        request: Request,
        token: &str,
        account: NewAccount,
    ) -> BackendResult<Written<Account>>;
    /// Entries of an audit trail after a number. The default group is the one with the cluster's
    /// own trail.
    async fn audit(
        &self,
        cx: Context,
        group: Option<u32>,
        trail: Trail,
        after: Option<u64>,
        limit: usize,
    ) -> BackendResult<Read<AuditPage>>;
    /// Records denied requests of a caller in the audit trail. `times` is their number since the
    /// last record. Best effort: a lost record is logged.
    async fn note_denied(&self, cx: Context, caller: Caller, what: String, times: u32);
}
