//! The record of an account.

use alloc::boxed::Box;
use alloc::string::String;
use alloc::sync::Arc;
use alloc::vec::Vec;

use super::{Erasure, Idle, Joined, Proof};
use crate::command::{Role, Scopes, Totp};
use crate::ids::SecretHash;
use crate::ids::{KeyId, SessionId, UserId};
use crate::model::language::Language;
use crate::time::{Steady, Timestamp};
use minicbor::{CborLen, Decode, Encode};

#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct Account {
    /// The slot is that of the account's first e-mail address.
    #[n(0)]
    pub id: UserId,
    /// Normalised. Unique in the cluster, except for guests.
    #[cbor(n(1), with = "crate::codec::shared")]
    pub email: Arc<str>,
    #[n(2)]
    pub name: String,
    /// The password hash in PHC form; empty for a guest.
    #[n(3)]
    pub password_hash: String,
    #[n(4)]
    pub role: Role,
    #[n(5)]
    pub opened_at: Timestamp,
    /// Incremented when the password or role changes or all sessions end. Access tokens of an older
    /// version cannot write.
    #[n(6)]
    pub version: u32,
    /// Oldest first. Expired sessions count as ended.
    #[n(7)]
    pub sessions: Vec<Session>,
    /// API keys, oldest first.
    #[n(8)]
    pub keys: Vec<Key>,
    /// Mailed links to set a password or to see a guest's tickets, oldest first.
    #[n(9)]
    pub resets: Vec<Reset>,
    /// Whether the e-mail address has changed. The account is then found by a pointer in the group
    /// of its current address.
    #[n(10)]
    pub moved: bool,
    /// The number of confirmed e-mail changes.
    #[n(11)]
    pub email_changes: u32,
    /// The last requested e-mail change.
    #[n(12)]
    pub email_change: Option<EmailChange>,
    /// Whether the owner has opened a link that was mailed to the address. Anybody can register
    /// with any address. The link may have been forwarded, so this is less than a [`Proof`].
    #[n(13)]
    pub email_confirmed: bool,
    /// When the owner last revoked all other access; zero = never. Actions that were started in
    /// their name before that are no longer valid.
    #[n(14)]
    pub access_ended_at: Timestamp,
    /// When the account got its present e-mail address.
    #[n(17)]
    pub address_since: Timestamp,
    /// Addresses that the account has left, oldest first. No other account can get them. See
    /// [`Account::undoable_changes`].
    #[n(18)]
    pub former_addresses: Vec<FormerAddress>,
    /// Set while the account is being erased.
    #[n(19)]
    pub erasure: Option<Erasure>,
    /// `opened_at` in steady time.
    #[n(20)]
    pub opened: Steady,
    /// The second factor. While there is one, every session has entered a code.
    #[n(21)]
    pub totp: Option<Totp>,
    /// A suspended account cannot log in. Its tickets stay valid.
    #[n(22)]
    pub is_suspended: bool,
    /// When it last lost the right to manage events; zero = never. The gate links that it created
    /// before have ended.
    #[n(23)]
    pub demoted_at: Timestamp,
    /// `None` = it is no guest, or was last used below feature level 2.
    #[n(24)]
    pub idle: Option<Idle>,
    /// The language in which its owner last used the shop; `None` = the house's.
    #[n(25)]
    pub language: Option<Language>,
    /// `None` if it has never proved an address, and so has no guests.
    #[n(26)]
    pub proof: Option<Box<Proof>>,
    /// Only for a guest.
    #[n(27)]
    pub joined: Option<Box<Joined>>,
}

/// An address that an account has left. It got a link that undoes the change.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct FormerAddress {
    #[cbor(n(0), with = "crate::codec::shared")]
    pub email: Arc<str>,
    /// Identifies the link among those of the account. It is no secret: the node seals it.
    #[n(1)]
    pub link: u64,
    /// When the link expires.
    #[n(2)]
    pub until: Timestamp,
}

#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct Session {
    #[n(0)]
    pub id: SessionId,
    /// Hash of the current refresh token.
    #[n(1)]
    pub token: SecretHash,
    /// Hash of the previous refresh token. It can be used again for a short time, because the reply
    /// may have been lost.
    #[n(2)]
    pub previous: Option<SecretHash>,
    /// When the user logged in.
    #[n(3)]
    pub opened_at: Timestamp,
    /// When the refresh token was last exchanged.
    #[n(4)]
    pub used_at: Timestamp,
    /// The network address of the log-in, for display.
    #[n(5)]
    pub address: String,
    #[n(6)]
    pub agent: String,
}

/// An API key.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct Key {
    #[n(0)]
    pub id: KeyId,
    #[n(1)]
    pub name: String,
    /// Hash of the secret that the program presents.
    #[n(2)]
    pub secret: SecretHash,
    #[n(3)]
    pub scopes: Scopes,
    #[n(4)]
    pub created_at: Timestamp,
    #[n(5)]
    pub expires_at: Option<Timestamp>,
}

/// A mailed link to set a password or to see a guest's tickets.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct Reset {
    #[n(0)]
    pub token: SecretHash,
    #[n(1)]
    pub asked_at: Timestamp,
}

/// An e-mail change.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct EmailChange {
    /// Hash of the token in the link.
    #[n(0)]
    pub token: SecretHash,
    #[n(1)]
    pub asked_at: Timestamp,
    /// The new address.
    #[cbor(n(2), with = "crate::codec::shared")]
    pub email: Arc<str>,
    #[n(3)]
    pub step: EmailStep,
}

impl EmailChange {
    /// Whether the account still has its old address, so that the change can be dropped.
    pub(super) fn can_be_dropped(&self) -> bool {
        self.step != EmailStep::Done
    }
}

/// The steps of an e-mail change.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
#[cbor(index_only)]
pub enum EmailStep {
    /// The link was mailed.
    #[n(0)]
    Asked,
    /// Confirmed. The new address must be reserved.
    #[n(1)]
    Reserving,
    /// The account has switched.
    #[n(2)]
    Done,
}
