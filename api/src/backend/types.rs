//! Values that several traits of the [`Backend`](super::Backend) share.

use std::fmt;
use std::net::IpAddr;
use std::sync::Arc;
use std::time::{Duration, Instant};

use boxoffice_cluster_config::request_tag::RequestTag;
use boxoffice_ledger::command::{Event, Performer, Role, Venue};
use boxoffice_ledger::feature_level::FeatureLevel;
use boxoffice_ledger::ids::{EventId, PerformerId, Request, UserId, VenueId};
use boxoffice_ledger::model::bundles::BundleTerms;
use boxoffice_ledger::model::language::Language;
use boxoffice_ledger::model::orders::{Confirmation, Order, Receipt};
use boxoffice_ledger::model::tickets::{ScanReason, TicketRecord, TicketState};
use boxoffice_ledger::money::Currency;
use boxoffice_ledger::outcome::{HoldInfo, Rejection};
use boxoffice_ledger::time::Timestamp;
use strum::{EnumString, VariantNames};

use super::{HoldView, SaleView};
use crate::wire::{TextForm, parse_digits};

/// The hash of an e-mail's purpose, mailbox and client, and that of its content if other clients
/// can ask for the same.
pub type MailKeys = (u64, Option<u64>);

/// An e-mail that a client has asked for.
#[derive(Clone, Copy, Debug)]
pub struct MailClaim {
    /// The client; `None` = a trusted one.
    pub from: Option<IpAddr>,
    pub keys: MailKeys,
}

/// The account that a request acts for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Caller {
    pub user: UserId,
    pub role: Role,
}

/// A position in a group's history. Its text form is `<group>:<index>`, or
/// `<group>:<index>:<incarnation>` after a restore.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Revision {
    /// The incarnation of the cluster. Every restore increases it.
    pub incarnation: u64,
    pub group: u32,
    pub index: u64,
}

impl fmt::Display for Revision {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}:{}", self.group, self.index)?;
        if self.incarnation == 0 { Ok(()) } else { write!(f, ":{}", self.incarnation) }
    }
}

impl TextForm for Revision {
    fn pattern() -> String {
        "^[0-9]+:[0-9]+(:[0-9]+)?$".into()
    }
}

impl Revision {
    /// Parses the text form.
    pub fn parse(text: &str) -> Option<Self> {
        let mut parts = text.split(':').map(parse_digits::<u64>);
        let group = u32::try_from(parts.next()??).ok()?;
        let index = parts.next()??;
        let incarnation = parts.next().unwrap_or(Some(0))?;
        parts.next().is_none().then_some(Self { incarnation, group, index })
    }
}

/// How fresh a read must be.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Freshness {
    /// The state that this node has applied.
    Local,
    /// At least this revision of its group. The read waits for it briefly.
    AtLeast(Revision),
    /// At least both revisions, for reads from two groups.
    AtLeastBoth(Revision, Revision),
    /// Not older than any write that was acknowledged before the read started. Needs a quorum.
    Linearizable,
    /// Linearizable, and at least both revisions, which may be the same. A quorum alone would not
    /// notice a revision that a restore has lost.
    LinearizableAtLeast(Revision, Revision),
}

impl Freshness {
    pub fn is_linearizable(self) -> bool {
        matches!(self, Self::Linearizable | Self::LinearizableAtLeast(..))
    }

    /// Adds the demand for a linearizable read, and keeps the required revisions.
    pub fn and_linearizable(self) -> Self {
        match self {
            Self::Local => Self::Linearizable,
            Self::AtLeast(one) => Self::LinearizableAtLeast(one, one),
            Self::AtLeastBoth(one, other) => Self::LinearizableAtLeast(one, other),
            Self::Linearizable | Self::LinearizableAtLeast(..) => self,
        }
    }

    /// The required revisions.
    pub fn at_least(self) -> impl Iterator<Item = Revision> {
        let (one, other) = match self {
            Self::AtLeast(revision) => (Some(revision), None),
            Self::AtLeastBoth(one, other) | Self::LinearizableAtLeast(one, other) => {
                (Some(one), Some(other))
            }
            Self::Local | Self::Linearizable => (None, None),
        };
        one.into_iter().chain(other)
    }
}

/// The context of a call.
#[derive(Clone, Copy, Debug)]
pub struct Context {
    /// When the call must have returned.
    pub deadline: Instant,
    /// How fresh reads must be.
    pub freshness: Freshness,
    /// The client's address; `None` for the node's own work.
    pub from: Option<IpAddr>,
    /// Identifies the request in the logs of other nodes.
    pub request: RequestTag,
    /// The grant of the caller's access token; `None` for visitors, API keys and the node's own
    /// work.
    pub grant: Option<super::Grant>,
    /// The language in which the client shows the shop, if it says so.
    pub language: Option<Language>,
}

impl Context {
    /// The same context with at least five seconds left. Use it after work that grows with an
    /// upload: a retry repeats that work, and would run out of time at the same point.
    #[must_use]
    pub fn renewed(self) -> Self {
        Self { deadline: self.deadline.max(Instant::now() + Duration::from_secs(5)), ..self }
    }
}

/// The context of a write that takes an Idempotency-Key.
#[derive(Clone, Copy, Debug)]
pub struct WriteContext {
    pub cx: Context,
    pub caller: Caller,
    /// Identifies the write: a retry with the same id gets the first outcome.
    pub request: Request,
}

impl WriteContext {
    /// See [`Context::renewed`].
    #[must_use]
    pub fn renewed(self) -> Self {
        Self { cx: self.cx.renewed(), ..self }
    }
}

/// The result of a read.
#[derive(Clone, Debug)]
pub struct Read<T> {
    pub value: T,
    /// The revision that the value reflects. A list of many objects can contain newer ones, but
    /// never older ones.
    pub revision: Revision,
    /// Time since this node last knew that it was up to date, in milliseconds; 0 for linearizable
    /// reads.
    pub age_ms: u64,
}

impl<T> Read<T> {
    /// Replaces the value and keeps the rest.
    pub fn map<U>(self, change: impl FnOnce(T) -> U) -> Read<U> {
        Read { value: change(self.value), revision: self.revision, age_ms: self.age_ms }
    }
}

/// The result of a write.
#[derive(Clone, Debug)]
pub struct Written<T> {
    pub value: T,
    /// The revision of the write.
    pub revision: Revision,
    /// Whether this is the outcome of an earlier request with the same key.
    pub replayed: bool,
}

/// An error of a call. All but [`Failure::Unknown`] are definite: this call had no effect.
#[derive(Clone, Debug, PartialEq)]
pub enum Failure {
    /// The ledger refused the command, at this revision.
    Rejected(Rejection, Revision),
    /// The stored failure of an earlier request with the same key.
    Replayed(Box<Failure>),
    /// The provider declined the payment. The hold remains until it expires.
    Declined {
        /// The provider's code.
        code: String,
        /// The present state of the hold.
        hold: Box<HoldInfo>,
    },
    /// The object does not exist, or does not belong to the caller.
    NotFound(&'static str),
    /// The caller may not do this.
    Forbidden(&'static str),
    /// The caller has not confirmed their e-mail address.
    EmailUnconfirmed,
    /// Wrong e-mail or password. The response does not reveal which one is wrong.
    BadCredentials,
    /// The password is right, but the code of the second factor is missing.
    SecondFactorRequired,
    /// The code of the second factor is wrong, or was used before.
    WrongCode,
    /// The password is right, but an admin has suspended the account.
    Suspended,
    /// Too many wrong passwords were tried for this address. Unknown devices have to wait.
    Guessed {
        /// End of the wait.
        retry_at: Timestamp,
    },
    /// The session or the token has ended. The user must log in again.
    LoggedOut,
    /// A mailed link has expired, was already used, or is not valid.
    LinkExpired,
    /// A mailed link was not sent to the caller's address.
    LinkOfOtherAccount,
    /// The ticket does not admit. This was decided without a log entry.
    NotAdmitted(ScanReason),
    /// The ticket is for another date of the same series.
    WrongDate { event: EventId, starts_at: Timestamp },
    /// The ticket would admit at another gate.
    WrongGate {
        /// Its section or area.
        section: String,
        /// The open gates to go to.
        gates: Vec<String>,
    },
    /// Invalid fields of the request.
    Invalid(Vec<Problem>),
    /// No payment provider is configured. Only free tickets are available.
    NoProvider,
    /// The payment provider did not respond, or refused because of our account. The buyer is not
    /// charged.
    ProviderError,
    /// The cluster was restored. Sales are paused until payments after the cut are settled with the
    /// provider.
    Restoring,
    /// The cluster has not risen to this feature level yet.
    Upgrading(FeatureLevel),
    /// This node cannot do this yet, for the given reason. Try again, or at another node.
    NotReady(String),
    /// The file of an archived event cannot be read.
    ArchiveUnreadable {
        /// Whether all nodes lack it. Otherwise one that may have it does not respond.
        is_lost: bool,
    },
    /// There is no quorum. Try again after this many milliseconds.
    NoQuorum(u64),
    /// A queue or the disk is full. Try again after this many milliseconds.
    Overloaded(u64),
    /// The signature of an external message is not valid, or too old.
    BadSignature(&'static str),
    /// The requested revision belongs to an earlier incarnation of the cluster.
    Gone,
    /// This node no longer has some of the requested changes. Contains the positions before the
    /// oldest ones that it has.
    ChangesGone(Vec<boxoffice_ledger::model::change::ChangeId>),
    /// A bug: the call needs a group that this node does not have.
    Misrouted,
    /// Any other bug. The node that found it has logged the cause.
    Internal,
    /// The call may or may not have taken effect. Retry with the same key.
    Unknown,
}

impl Failure {
    /// Marks the failure as the outcome of an earlier request, if `replayed` is set.
    pub fn replayed(self, replayed: bool) -> Self {
        if replayed { Self::Replayed(Box::new(self)) } else { self }
    }

    /// The failure without that mark.
    pub fn first(self) -> Self {
        match self {
            Self::Replayed(failure) => failure.first(),
            failure => failure,
        }
    }
}

/// A problem with one field of a request.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Problem {
    /// JSON pointer of the field.
    pub pointer: String,
    /// Stable code.
    pub code: &'static str,
    /// Describes the problem, and what would be valid.
    pub detail: String,
}

impl Problem {
    /// The problem with the amount at `pointer`, if it names another currency than the event has.
    pub fn of_currency(pointer: &str, given: Option<Currency>, of_event: Currency) -> Option<Self> {
        given.filter(|given| ![*given, Currency::NONE].contains(&of_event)).map(|_| Self {
            pointer: format!("{pointer}/currency"),
            code: "mixed_currency",
            detail: format!("must be {}, the event's currency", of_event.code()),
        })
    }
}

/// The result of a call.
pub type BackendResult<T> = Result<T, Failure>;

/// An event with the objects that it refers to.
#[derive(Clone, Debug)]
pub struct EventView {
    pub event: Arc<Event>,
    pub venue: Arc<Venue>,
    /// Its performers, in the event's order.
    pub performers: Vec<Arc<Performer>>,
    /// Its sale; `None` until it is provisioned.
    pub sale: Option<SaleView>,
    /// Base URL of images, without a trailing slash; empty = this node serves them.
    pub media_base: Arc<str>,
    /// The dates of a bundle, ascending by start, with undated ones last. Empty for other events.
    pub dates: Vec<BundleDate>,
    /// The bundles with this date whose sale has not ended. Set only when one event is read.
    pub bundles: Vec<BundleOffer>,
}

#[derive(Clone, Debug)]
pub struct BundleDate {
    pub event: Arc<Event>,
    pub venue: Arc<Venue>,
}

/// A bundle as the pages of its dates offer it.
#[derive(Clone, Debug)]
pub struct BundleOffer {
    pub event: Arc<Event>,
    pub sale: SaleView,
    /// Without cancelled ones.
    pub date_count: usize,
}

/// The start or end of a time range.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Bound {
    /// A point in time.
    Moment(Timestamp),
    /// The start of a day in the local time of each event's city. The value is the midnight of that
    /// day in UTC.
    Day(Timestamp),
}

/// Selects and orders events.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct EventFilter {
    /// Only in this city. Case and accents do not matter.
    pub city: Option<String>,
    /// Only in this category.
    pub category: Option<String>,
    /// Only at this venue.
    pub venue: Option<VenueId>,
    /// Only events that start at this time or later, or have several days and still run then.
    /// Without `from` and `to`, past events are left out.
    pub from: Option<Bound>,
    /// Only events that start before this time.
    pub to: Option<Bound>,
    /// Only with this performer.
    pub performer: Option<PerformerId>,
    /// Only dates of the series with this key.
    pub series: Option<String>,
    /// Whether one of the matching dates of a series stands for all of them.
    pub collapse: bool,
    /// Only if its prices are in this currency. It is set if one of the following is more than
    /// zero.
    pub currency: Option<Currency>,
    /// Only if the lowest price is at least this, in minor units.
    pub min_price: Option<u64>,
    /// Only if the lowest price is at most this, in minor units.
    pub max_price: Option<u64>,
    /// Only events with free seats or places.
    pub available: bool,
    /// Only events whose seats can be held now.
    pub on_sale: bool,
    /// Only events whose sale opens at a published time that is still to come.
    pub sale_soon: bool,
    pub sort: Sort,
}

/// The order of a list of events.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, EnumString, VariantNames)]
#[strum(serialize_all = "snake_case")]
pub enum Sort {
    /// Highest demand first.
    #[default]
    Popular,
    /// Earliest start first.
    Start,
    /// Latest start first.
    StartDesc,
    /// By name, from a to z. Case and accents do not matter.
    Name,
}

/// A page of a list.
#[derive(Clone, Debug)]
pub struct Page<T> {
    pub items: Vec<T>,
    /// Cursor of the next page, if there is one.
    pub next: Option<String>,
}

/// An order with its event.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct OrderView {
    pub event: EventId,
    pub currency: Currency,
    pub order: Order,
    /// Set if the event is a bundle.
    pub bundle: Option<Arc<BundleTerms>>,
}

/// A ticket with its event.
#[derive(Clone, Debug)]
pub struct TicketView {
    pub ticket: TicketRecord,
    /// Its event with venue, if this node's catalog has it.
    pub event: Option<EventView>,
    /// Whether the ticket is still on its way to the user's group. It was read from the event's
    /// group.
    pub pending: bool,
    pub state: TicketState,
    /// Its code, if the ticket is valid for entry and its owner asked for it.
    pub code: Option<String>,
    /// The name on the ticket, if its event asks for names.
    pub name: Option<String>,
    /// The receipt number of its order, or of its bundle's. Only drawings have it.
    pub receipt: Option<Receipt>,
    /// Whether it has a code, and this node can sign a wallet file for it.
    pub has_wallet_file: bool,
    /// The names of the gates to go to, if only some admit it.
    pub gates: Vec<String>,
    /// The bundle for which its date has issued it.
    pub bundle: Option<Arc<Event>>,
    /// Whether the reader may know the order of that bundle: its buyer and staff may.
    pub shows_bundle_order: bool,
    /// Whether somebody else bought it. Only its holder is told.
    pub is_received: bool,
}

/// A page of a user's tickets.
#[derive(Clone, Debug)]
pub struct TicketPage {
    /// Newest first. Pending tickets are at the start of the first page.
    pub page: Page<TicketView>,
    /// Whether all event groups could be asked for undelivered tickets. If not, tickets may be
    /// missing, and the response must say so.
    pub complete: bool,
}

/// The result of paying.
#[allow(clippy::large_enum_variant)] // It is returned once, and never stored.
#[derive(Clone, Debug)]
pub enum Payment {
    /// The hold is paid, and the tickets are issued.
    Confirmed(Confirmation),
    /// The provider has not decided yet, or the buyer has to act. The hold is pinned.
    Pending(HoldView),
}

/// An account as its owner sees it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Account {
    pub user: UserId,
    pub email: String,
    pub name: String,
    pub role: Role,
    /// Increases when its access tokens are revoked.
    pub version: u32,
    pub second_factor: SecondFactor,
    pub is_suspended: bool,
    /// Of its e-mails and tickets; `None` = the house's.
    pub language: Option<Language>,
    /// Whether the guests with its address join it; `None` for a guest.
    pub is_proved: Option<bool>,
}

/// Whether an account has a second factor.
#[derive(Clone, Copy, Debug, PartialEq, Eq, strum::IntoStaticStr, strum::VariantNames)]
#[strum(serialize_all = "snake_case")]
pub enum SecondFactor {
    Enabled,
    /// It has none, and its role counts only with one.
    Required,
    None,
}

impl Account {
    /// A customer or a guest who has just been created.
    pub fn new(user: UserId, email: String, name: String, role: Role) -> Self {
        Self {
            user,
            email,
            name,
            role,
            version: 0,
            second_factor: SecondFactor::None,
            is_suspended: false,
            is_proved: None,
            language: None,
        }
    }

    /// The role with which its sessions and API keys act.
    pub fn rights(&self) -> Role {
        if self.second_factor == SecondFactor::Required { Role::Customer } else { self.role }
    }
}

/// The input for a new account.
#[derive(Clone, Debug)]
pub struct NewAccount {
    /// The normalised e-mail address.
    pub email: String,
    pub name: String,
    /// In clear text. The backend hashes it outside the async threads.
    pub password: String,
}
