//! Commands of a user group: accounts, sessions, passwords, e-mails, API keys and the identity of
//! the cluster.
//!
//! Secrets never reach a command. The node that receives a secret hashes it, and the ledger
//! compares only hashes.

use alloc::string::String;
use alloc::vec::Vec;

use super::{AccessCommand, Audited, Delivery, ErasureCommand, Role, Scopes};
use crate::feature_level::FeatureLevel;
use crate::ids::{EventId, KeyId, OrderId, Request, SecretHash, SessionId, UserId, WebhookId};
use crate::model::backup::LostOrder;
use crate::model::language::Language;
use crate::model::questions::{AnswerSet, AnswersKey};
use crate::time::{Steady, Timestamp};
use minicbor::{CborLen, Decode, Encode};

/// Commands of a user group.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
#[cbor(flat)]
pub enum AccountCommand {
    /// Create an account. Refused if the e-mail address is taken.
    #[n(0)]
    Register {
        #[n(0)]
        request: Request,
        /// The new account's id. Its slot is that of the e-mail address.
        #[n(1)]
        user: UserId,
        /// Normalised (trimmed, lower case), at most 254 bytes.
        #[n(2)]
        email: String,
        /// For display, at most 120 characters.
        #[n(3)]
        name: String,
        /// The password hash in PHC form.
        #[n(4)]
        password_hash: String,
        #[n(5)]
        role: Role,
        #[n(7)]
        language: Option<Language>,
    },
    /// Change an account's role. Access tokens that were issued before can no longer write.
    #[n(1)]
    SetRole {
        #[n(0)]
        request: Request,
        #[n(1)]
        user: UserId,
        #[n(2)]
        role: Role,
        /// The account that sends the command.
        #[n(3)]
        actor: UserId,
        /// The address by which the account was chosen. Refused if it has another one by now.
        #[n(4)]
        email: Option<String>,
    },
    /// Records from an event group's outbox.
    #[n(2)]
    Deliver {
        #[cbor(n(0), decode_with = "crate::codec::exact")]
        records: Vec<Delivery>,
    },
    /// Only advances the time.
    #[n(3)]
    Pulse,
    /// Raise the group's feature level. No effect if the group has reached it.
    #[n(4)]
    Raise(#[n(0)] FeatureLevel),
    #[n(5)]
    Session {
        #[n(0)]
        user: UserId,
        #[n(1)]
        command: SessionCommand,
    },
    #[n(6)]
    Password {
        #[n(0)]
        user: UserId,
        #[n(1)]
        command: PasswordCommand,
    },
    /// The e-mail address of an account, or an address that this group owns.
    #[n(7)]
    Email {
        #[n(0)]
        user: UserId,
        #[n(1)]
        command: EmailCommand,
    },
    #[n(8)]
    Guest {
        #[n(0)]
        user: UserId,
        #[n(1)]
        command: GuestCommand,
    },
    /// An API key of an account.
    #[n(9)]
    Key {
        #[n(0)]
        user: UserId,
        #[n(1)]
        command: KeyCommand,
    },
    /// The identity of the cluster. Only in the group of slot 0.
    #[n(10)]
    Cluster(#[n(0)] ClusterCommand),
    /// A wrong password was tried for this address, whether or not it has an account. Sent to the
    /// group of the address.
    #[n(11)]
    WrongPassword {
        /// The address, or a name with a space for guesses that are counted apart.
        #[n(0)]
        name: String,
        /// The account and its role, for the audit trail. It may be in another group.
        #[n(1)]
        account: Option<(UserId, Role)>,
        /// The client's network address.
        #[n(2)]
        address: String,
    },
    /// An event changed in a way that everybody with a ticket must be notified of.
    #[n(12)]
    EventChanged {
        #[n(0)]
        request: Request,
        #[n(1)]
        event: EventId,
        /// The start time that ticket holders know.
        #[n(2)]
        known_start: Timestamp,
        #[n(3)]
        starts_at: Timestamp,
        /// If there are any, these people on its waiting list are notified instead.
        #[n(4)]
        waiting: Vec<UserId>,
        #[n(5)]
        topics: super::Topics,
    },
    /// The e-mails of the notices with these numbers were sent, or are not needed any more.
    #[n(13)]
    Mailed {
        #[n(0)]
        numbers: Vec<u64>,
    },
    /// The e-mails of the notices with these numbers have failed.
    #[n(50)]
    MailFailed {
        #[n(0)]
        failures: Vec<(u64, MailFailure)>,
    },
    /// Queue the e-mails that were given up again, as new notices. Those that wait after an unknown
    /// outcome are due at once.
    #[n(51)]
    RepeatEmails {
        #[n(0)]
        request: Request,
    },
    /// Mail an account the tickets of an order again. Without an order, mail a guest the link to
    /// all of theirs.
    #[n(31)]
    MailTickets {
        #[n(0)]
        user: UserId,
        #[n(1)]
        order: Option<OrderId>,
    },
    /// A privileged command, with the account and address that sent it.
    #[n(99)]
    Audited(#[cbor(n(0), with = "crate::codec::audited")] Audited<AccountCommand>),
    /// A request was denied for lack of permission. Recorded in a separate audit trail. The sender
    /// limits the number of these commands.
    #[n(15)]
    Denied {
        #[n(0)]
        actor: UserId,
        /// The network address that the request came from; empty = unknown.
        #[n(1)]
        address: String,
        /// The denied request, such as `POST /event`.
        #[n(2)]
        what: String,
        /// Number of such requests since the last record, from 1.
        #[n(3)]
        times: u32,
    },
    /// A webhook of this account was disabled: its deliveries failed, or its receiver is gone.
    #[n(17)]
    WebhookDisabled {
        #[n(0)]
        request: Request,
        #[n(1)]
        user: UserId,
        #[n(2)]
        webhook: WebhookId,
    },
    /// Change an account's name, to at most 120 bytes.
    #[n(18)]
    Rename {
        #[n(0)]
        request: Request,
        #[n(1)]
        user: UserId,
        #[n(2)]
        name: String,
    },
    /// Change the language of an account's e-mails and tickets.
    #[n(36)]
    SetLanguage {
        #[n(0)]
        user: UserId,
        #[n(1)]
        language: Language,
    },
    #[n(19)]
    Erasure {
        #[n(0)]
        user: UserId,
        #[n(1)]
        command: ErasureCommand,
    },
    /// Mail a buyer that a restore has lost their order. It may have lost their account too.
    #[n(30)]
    OrderLost {
        #[n(0)]
        request: Request,
        #[n(1)]
        email: String,
        #[n(2)]
        order: LostOrder,
    },
    #[n(20)]
    Access {
        #[n(0)]
        user: UserId,
        #[n(1)]
        command: AccessCommand,
    },
    /// The result of a review of idle guests. Both lists together have at most
    /// [`REVIEWS_MAX`](crate::accounts::REVIEWS_MAX) ids.
    #[n(32)]
    Forget {
        /// A time before the event groups were read. Accounts that were not due then, or have been
        /// used since, stay as they are.
        #[n(0)]
        due_at: Steady,
        #[n(1)]
        unneeded: Vec<UserId>,
        /// These are reviewed again later.
        #[n(2)]
        needed: Vec<UserId>,
    },
    /// Set or delete the listed answers of a set. Its other answers stay.
    #[n(37)]
    SetAnswers {
        #[n(0)]
        request: Request,
        /// With an order, this is a correction or a transfer after the purchase.
        #[n(1)]
        set: AnswerSet,
    },
    /// The result of a review of answers. Both lists together have at most
    /// [`REVIEWS_MAX`](crate::accounts::REVIEWS_MAX) items.
    #[n(38)]
    ReviewAnswers {
        /// Those whose holds became these orders.
        #[n(0)]
        ordered: Vec<(AnswersKey, OrderId)>,
        /// These are deleted.
        #[n(1)]
        unneeded: Vec<AnswersKey>,
    },
    /// A step of an import of orders or subscribers.
    #[n(39)]
    Import(#[n(0)] super::ImportCommand),
}

impl AccountCommand {
    /// The account that it creates or acts for; `None` for deliveries and other background work.
    pub(crate) fn used_account(&self) -> Option<UserId> {
        match self {
            Self::Guest { command: GuestCommand::Leave { .. }, .. } => None,
            Self::Email { user, command } if !command.is_about_an_address() => Some(*user),
            Self::Register { user, .. }
            | Self::Rename { user, .. }
            | Self::SetLanguage { user, .. }
            | Self::SetRole { user, .. }
            | Self::Access { user, .. }
            | Self::Session { user, .. }
            | Self::Password { user, .. }
            | Self::MailTickets { user, .. }
            | Self::Guest { user, .. }
            | Self::Key { user, .. } => Some(*user),
            Self::SetAnswers { set, .. } => Some(set.key.user),
            Self::Email { .. }
            | Self::Deliver { .. }
            | Self::Pulse
            | Self::Raise(_)
            | Self::Cluster(_)
            | Self::WrongPassword { .. }
            | Self::EventChanged { .. }
            | Self::OrderLost { .. }
            | Self::Mailed { .. }
            | Self::MailFailed { .. }
            | Self::RepeatEmails { .. }
            | Self::Audited(_)
            | Self::Denied { .. }
            | Self::WebhookDisabled { .. }
            | Self::Erasure { .. }
            | Self::ReviewAnswers { .. }
            | Self::Import(_)
            | Self::Forget { .. } => None,
        }
    }
}

/// A failure of an e-mail that a restarted node or a new leader must know.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
#[cbor(flat)]
pub enum MailFailure {
    /// The e-mail stays in its queue.
    #[n(0)]
    Unconfirmed(#[n(0)] Unconfirmed),
    /// The e-mail is given up, because the mail server kept failing.
    #[n(1)]
    Lost,
    /// The e-mail is given up because of its recipient, such as a mistyped address.
    #[n(2)]
    Bounced,
}

/// The tries of an e-mail with an unknown outcome. Each may have reached the recipient.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Encode, Decode, CborLen)]
pub struct Unconfirmed {
    #[n(0)]
    pub tries: u32,
    /// The end of the last try. It is wall time, because a restart of an idle group loses steady
    /// time.
    #[n(1)]
    pub at: Timestamp,
}

/// Commands for a guest's account: a buyer with an e-mail address and no password. Guest accounts
/// are not indexed by e-mail address. Several can share one, and the address stays free for an
/// account with a password.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
#[cbor(flat)]
pub enum GuestCommand {
    /// Create the account. Guests who bought nothing are deleted after a while.
    #[n(0)]
    Open {
        /// Normalised. Its slot is that of the account.
        #[n(0)]
        email: String,
        /// For display, at most 120 characters; may be empty.
        #[n(1)]
        name: String,
        /// Hash of the token in the link that the e-mails about orders will have.
        #[n(2)]
        link: SecretHash,
        /// Opens the guest's first session in the same entry.
        #[n(3)]
        session: Option<SessionCommand>,
        #[n(4)]
        language: Option<Language>,
    },
    /// A new link to the guest's tickets is about to be mailed.
    #[n(1)]
    Ask {
        /// Hash of the token in the link.
        #[n(0)]
        token: SecretHash,
    },
    /// Turn the guest into a customer with a password, using the mailed link. Refused if the e-mail
    /// address has an account, or the guest has joined one.
    #[n(4)]
    Claim {
        #[n(0)]
        request: Request,
        /// Hash of the token in the link.
        #[n(1)]
        token: SecretHash,
        /// The password hash in PHC form.
        #[n(2)]
        hash: String,
        /// Whether the link was a short-lived one, which proves the address.
        #[n(3)]
        is_proved: Option<bool>,
    },
    /// The account that the guest has joined is about to change something of theirs. End the
    /// guest's sessions and links for good. Refused for another account, and a suspended guest.
    #[n(5)]
    TakeOver {
        #[n(0)]
        account: UserId,
    },
    /// The account that the guest has joined is being erased, and the guest is still needed.
    #[n(6)]
    Leave {
        #[n(0)]
        account: UserId,
    },
}

/// Commands for sessions. Each session is identified by its id, so a repeat changes nothing.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
#[cbor(flat)]
pub enum SessionCommand {
    /// Start a session after a log-in. If the account has too many sessions, the one unused the
    /// longest ends.
    #[n(0)]
    Open {
        #[n(0)]
        session: SessionId,
        /// The account's version when the password was checked.
        #[n(1)]
        version: u32,
        /// Hash of the first refresh token.
        #[n(2)]
        token: SecretHash,
        /// The client's network address, for display; at most 64 bytes.
        #[n(3)]
        address: String,
        /// The client's user agent, for display; at most 160 bytes.
        #[n(4)]
        agent: String,
        /// The time step of the code that was checked. Required if the account has a second factor,
        /// and later than every step before.
        #[n(5)]
        totp_step: Option<u64>,
    },
    /// Exchange a refresh token for the next one. Reuse of an older token ends the session.
    #[n(1)]
    Rotate {
        #[n(0)]
        session: SessionId,
        /// Hash of the token that the client presented.
        #[n(1)]
        old: SecretHash,
        /// Hash of the next token, which is derived from the old one.
        #[n(2)]
        new: SecretHash,
    },
    /// End one session.
    #[n(2)]
    End {
        #[n(0)]
        session: SessionId,
    },
    /// End all sessions and revoke all other access, including access tokens, API keys and mailed
    /// links.
    #[n(3)]
    EndAll {
        #[n(0)]
        request: Request,
    },
}

#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
#[cbor(flat)]
pub enum PasswordCommand {
    /// Change the password. All sessions but one end, and access tokens can no longer write.
    #[n(0)]
    Set {
        #[n(0)]
        request: Request,
        /// The account's version when the old password was checked.
        #[n(1)]
        version: u32,
        /// The new password hash in PHC form.
        #[n(2)]
        hash: String,
        /// The session that stays open.
        #[n(3)]
        keep: Option<SessionId>,
    },
    /// Hash the same password with current parameters.
    #[n(1)]
    Rehash {
        /// The account's version when the password was checked.
        #[n(0)]
        version: u32,
        /// The new password hash in PHC form.
        #[n(1)]
        hash: String,
    },
    /// A link to set a new password is about to be mailed. It is valid for 30 minutes.
    #[n(2)]
    AskReset {
        /// Hash of the token in the link.
        #[n(0)]
        token: SecretHash,
        /// Where the link is mailed to. Refused if the account no longer has this address.
        #[n(1)]
        email: String,
    },
    /// Set a new password, using the mailed link.
    #[n(3)]
    Reset {
        #[n(0)]
        request: Request,
        /// Hash of the token in the link.
        #[n(1)]
        token: SecretHash,
        /// The new password hash in PHC form.
        #[n(2)]
        hash: String,
    },
}

/// The steps of an e-mail change. The account stays in its group. The new address is reserved in
/// the group of that address, then the account switches to it. The old address stays reserved while
/// the change can be undone. `change` is the number of the account's confirmed changes.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
#[cbor(flat)]
pub enum EmailCommand {
    /// A link to confirm the new address is about to be mailed to it. It is valid for a day. In the
    /// account's group.
    #[n(0)]
    Ask {
        /// The new address, normalised.
        #[n(0)]
        email: String,
        /// Hash of the token in the link.
        #[n(1)]
        token: SecretHash,
    },
    /// The link was opened: from here on the change either completes or is refused, even after a
    /// crash. In the account's group.
    #[n(1)]
    Confirm {
        /// Hash of the token in the link.
        #[n(0)]
        token: SecretHash,
    },
    /// In the new address's group: reserve the address for the account, unless it is taken.
    #[n(2)]
    Reserve {
        #[n(0)]
        email: String,
        #[n(1)]
        change: u32,
    },
    /// In the account's group: switch to the reserved address.
    #[n(3)]
    Switch {
        #[n(0)]
        change: u32,
    },
    /// In the account's group: the new address is taken, so drop the change.
    #[n(4)]
    Abandon {
        #[n(0)]
        change: u32,
    },
    /// In the group of an address that the account no longer needs: release it, unless a later
    /// change has reserved it again.
    #[n(5)]
    Release {
        #[n(0)]
        email: String,
        #[n(1)]
        change: u32,
    },
    /// In the account's group: the owner opened a link that was mailed to this address, which
    /// confirms it.
    #[n(6)]
    Own {
        /// Has no effect if the account's address has changed since.
        #[n(0)]
        email: String,
    },
    /// In the account's group: forget the former addresses whose changes can no longer be undone,
    /// so that they can be released.
    #[n(7)]
    Expire,
    /// In the account's group: go back to a former address, set a new password, and end all other
    /// access.
    #[n(8)]
    Undo {
        #[n(0)]
        request: Request,
        /// The [`FormerAddress::link`](crate::accounts::FormerAddress::link) that was mailed to
        /// that address.
        #[n(1)]
        link: u64,
        /// The new password hash in PHC form.
        #[n(2)]
        hash: String,
    },
    /// In the account's group: the owner is logged in, and opened the link of a
    /// [`PasswordCommand::AskReset`]. That proves the address.
    #[n(9)]
    Prove {
        /// Hash of the token in the link.
        #[n(0)]
        token: SecretHash,
    },
    /// In the group of an address that points to the account: whether its guests join the account.
    #[n(10)]
    Announce {
        #[n(0)]
        email: String,
        #[n(1)]
        state: ProofState,
    },
    /// In the account's group: the groups of its addresses have this revision of its proof.
    #[n(11)]
    Announced {
        #[n(0)]
        revision: u32,
    },
}

/// An account's proof of an address.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct ProofState {
    /// Rises with each change of the account's address or proof.
    #[n(0)]
    pub revision: u32,
    /// Whether the account has the address, and has proved it.
    #[n(1)]
    pub is_proved: bool,
}

impl EmailCommand {
    /// Whether it concerns an address of the group, not one of its accounts.
    pub(crate) fn is_about_an_address(&self) -> bool {
        matches!(self, Self::Reserve { .. } | Self::Release { .. } | Self::Announce { .. })
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
#[cbor(flat)]
pub enum KeyCommand {
    /// Create an API key.
    #[n(0)]
    Create {
        #[n(0)]
        request: Request,
        #[n(1)]
        key: KeyId,
        /// For display, at most 80 characters.
        #[n(2)]
        name: String,
        /// Hash of the secret that the program presents.
        #[n(3)]
        secret: SecretHash,
        #[n(4)]
        scopes: Scopes,
        #[n(5)]
        expires_at: Option<Timestamp>,
    },
    #[n(1)]
    Revoke {
        #[n(0)]
        key: KeyId,
        #[n(1)]
        actor: UserId,
    },
}

/// Commands for the identity of the cluster.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
#[cbor(flat)]
pub enum ClusterCommand {
    /// Reserve the first-admin link for this account. Refused if the cluster has had an admin.
    #[n(0)]
    Claim {
        #[n(0)]
        user: UserId,
    },
    /// An account becomes admin, which disables the first-admin link. Refused if the cluster has
    /// had an admin.
    #[n(1)]
    EndClaim {
        #[n(0)]
        request: Request,
    },
}
