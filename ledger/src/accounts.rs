//! Accounts, and copies of their orders and tickets, which event groups deliver through their
//! outboxes. Records for unknown accounts are stored, too: a group that was restored to an earlier
//! time gets those accounts back later. Repeated or late records change nothing.

mod access;
mod account;
mod check;
mod cluster;
mod emails;
mod erasure;
mod first_level;
mod forgetting;
mod given_up;
mod guests;
mod holdings;
mod joining;
mod keys;
mod moving_in;
mod notice_queues;
mod notices;
mod order_search;
mod passwords;
mod proofs;
mod purchase;
mod questions;
mod second_level;
mod sessions;
mod store;
mod third_level;
mod till_names;
mod wrong_passwords;

use alloc::collections::BTreeSet;
use alloc::format;
use alloc::string::String;
use alloc::sync::Arc;
use alloc::vec::Vec;

use crate::audit::{AuditAction, Trail, Trails};
use crate::codec::{self, CodecError};
use crate::command::{AccountCommand, Audited, ProofState, Role};
use crate::cow::{CowMap, CowSet};
use crate::digest::{Accumulator, Digest, RecordHasher, hash_record};
use crate::feature_level::FeatureLevel;
use crate::ids::{Request, UserId};
use crate::machine::{Machine, Violation};
use crate::model::change::Change;
use crate::model::language::Language;
use crate::model::questions::AnswerSet;
use crate::outcome::{AccountOutcome, Rejection, Reply};
use crate::requests::{Requests, Write};
use crate::snapshot::{FrameReader, FrameWriter, Header};
use crate::time::{Now, Steady, Timestamp};

pub use account::{Account, EmailChange, EmailStep, FormerAddress, Key, Reset, Session};
pub use check::{
    ADDRESS_BYTES_MAX, AGENT_BYTES_MAX, KEY_NAME_CHARS_MAX, PASSWORD_HASH_BYTES_MAX, RECORDS_MAX,
};
pub use cluster::ClusterIdentity;
pub use emails::{EMAIL_LINK_TTL, FORMER_ADDRESSES_MAX, UNDO_TTL};
pub use erasure::Erasure;
pub use forgetting::{Idle, REVIEWS_MAX};
pub use given_up::{GIVEN_UP_KEPT_FOR, GivenUp, GivenUpNotices};
pub use guests::GUEST_LINK_TTL;
use holdings::Holdings;
pub use joining::Joined;
pub use keys::KEYS_MAX;
use minicbor::{CborLen, Decode, Encode};
pub use moving_in::IMPORT_BATCH_MAX;
pub use notice_queues::{Mail, Notices, QueuedNotice};
pub use notices::{AccessEnded, Notice, NoticeKind, TransferStep};
pub use passwords::{RESET_TTL, RESETS_MAX};
pub use proofs::Proof;
pub use sessions::{ROTATION_REPEAT, SESSION_TTL, SESSIONS_MAX};
pub use wrong_passwords::{FREE_GUESSES, GuessLog};

const MACHINE: &str = "accounts";

/// Record kinds in snapshots, also used as digest tags.
const ACCOUNT: u8 = 16;
const PURCHASE: u8 = 17;
const ERASED: u8 = 18;
const POINTER: u8 = 19;
const CLUSTER: u8 = 20;
const AUDIT_ROOT: u8 = 21;
const AUDIT_ENTRY: u8 = 22;
const GUESSES: u8 = 24;
const NOTICES: u8 = 25;
const NOTICE: u8 = 26;
const TILL_NAME: u8 = 27;
const ANSWERS: u8 = 28;
const UNCONFIRMED: u8 = 40;
const GIVEN_UP: u8 = 41;
const CLOCK: u32 = 15;

/// The account that has, had or is about to get an e-mail address, unless the account still has its
/// first address and this is it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct Pointer {
    /// The account, which may be in another group.
    #[n(0)]
    pub user: UserId,
    /// The value of the account's `email_changes` that reserved the address.
    #[n(1)]
    pub change: u32,
    /// What the account last announced about the address.
    #[n(2)]
    pub proof: Option<ProofState>,
}

/// The state of a user group.
#[derive(Clone, Debug, Default)]
pub struct AccountLedger {
    now: Now,
    level: FeatureLevel,
    accounts: CowMap<UserId, Arc<Account>>,
    /// The accounts that still have their first address.
    emails: CowMap<Arc<str>, UserId>,
    /// All other addresses.
    pointers: CowMap<Arc<str>, Pointer>,
    /// Accounts with an e-mail change in progress, or a proof to announce.
    moving: BTreeSet<UserId>,
    /// Guests who bought nothing, by the time their account was created.
    guests: BTreeSet<(Steady, UserId)>,
    /// Guests who bought something, by e-mail address; ascending.
    buyers: CowMap<Arc<str>, Arc<[UserId]>>,
    /// Each account, which may be in another group, with each guest who has joined it.
    joined: CowSet<(UserId, UserId)>,
    /// Guests and accounts that may be forgotten, by the time of their next review.
    reviews: CowSet<(Steady, UserId)>,
    /// Accounts with an erasure in progress.
    erasing: BTreeSet<UserId>,
    erased: CowMap<UserId, ()>,
    till_names: CowMap<UserId, String>,
    identity: ClusterIdentity,
    audit: Trails,
    /// The network address that the current command came from; empty between commands.
    asked_from: String,
    holdings: CowMap<UserId, Arc<Holdings>>,
    /// What each buyer answered at checkouts, ordered by key. No list is empty.
    answers: CowMap<UserId, Arc<Vec<Arc<AnswerSet>>>>,
    /// Tickets with an offer that was neither withdrawn nor accepted, by the time when it expires.
    offers: BTreeSet<notices::OfferKey>,
    guesses: GuessLog,
    /// Pending e-mails.
    notices: Notices,
    given_up: GivenUpNotices,
    requests: Requests,
    /// Covers accounts, erased ids, pointers, the cluster's identity, purchases and answers. The
    /// other fields have their own digests.
    digest: Accumulator,
}

/// Read access.
impl AccountLedger {
    /// Creates a ledger that remembers at most `limit` requests. The limit must be the same on
    /// every replica.
    pub fn with_request_limit(limit: u64) -> Self {
        Self { requests: Requests::with_limit(limit), ..Self::default() }
    }

    /// The wall time of the last applied entry.
    pub fn at(&self) -> Timestamp {
        self.now.at
    }

    /// The times of the last applied entry.
    pub fn now(&self) -> Now {
        self.now
    }

    /// The number of accounts.
    pub fn user_count(&self) -> usize {
        self.accounts.len()
    }

    /// The accounts with a role from `gate` up, by id. It reads all accounts.
    pub fn staff(&self) -> impl Iterator<Item = &Account> {
        self.accounts
            .sorted_where(|account| account.role >= Role::Gate && account.erasure.is_none())
            .into_iter()
            .map(|(_, account)| &**account)
    }

    pub fn user(&self, id: UserId) -> Option<&Account> {
        self.accounts.get(&id).map(|account| &**account)
    }

    /// The account with this normalised e-mail, if it is the account's first address.
    pub fn user_by_email(&self, email: &str) -> Option<&Account> {
        self.user(*self.emails.get(email)?)
    }

    /// The account with this normalised e-mail, if it is not the account's first address.
    pub fn pointer(&self, email: &str) -> Option<Pointer> {
        self.pointers.get(email).copied()
    }

    pub fn guesses(&self) -> &GuessLog {
        &self.guesses
    }

    /// Accounts with an e-mail change in progress, or a proof to announce.
    pub fn pending_email_changes(&self) -> impl Iterator<Item = UserId> {
        self.moving.iter().copied()
    }

    pub fn identity(&self) -> &ClusterIdentity {
        &self.identity
    }

    /// The audit trail.
    pub fn audit(&self) -> &Trails {
        &self.audit
    }

    pub fn requests(&self) -> &Requests {
        &self.requests
    }

    /// The remembered reply to a request: its first reply, or the refusal of another fingerprint.
    pub fn first_reply(&self, request: Request) -> Option<Reply<AccountOutcome>> {
        self.requests
            .first_reply(request, codec::decode)
            .unwrap_or_else(|rejection| Some(rejected(rejection)))
    }
}

fn not_found(what: &str) -> Rejection {
    Rejection::NotFound { what: what.into() }
}

fn rejected(rejection: Rejection) -> Reply<AccountOutcome> {
    Reply::first(AccountOutcome::Rejected(rejection))
}

fn reply_of(outcome: Result<AccountOutcome, Rejection>) -> Reply<AccountOutcome> {
    outcome.map_or_else(rejected, Reply::first)
}

impl AccountLedger {
    /// Runs `act` once per request; a repeat gets the first reply.
    fn run_once(
        &mut self,
        write: Write,
        well_formed: Result<(), Rejection>,
        act: impl FnOnce(&mut Self) -> Result<AccountOutcome, Rejection>,
    ) -> Reply<AccountOutcome> {
        match well_formed.and_then(|()| self.requests.admit(write, self.now.steady, codec::decode))
        {
            Err(rejection) => return rejected(rejection),
            Ok(Some(first)) => return first,
            Ok(None) => {}
        }
        let reply = reply_of(act(self));
        let was_refused = matches!(reply.outcome, AccountOutcome::Rejected(_));
        self.requests
            .remember(write, self.now.steady, was_refused, |bytes| codec::write(&reply, bytes));
        reply
    }

    fn register(
        &mut self,
        account: Account,
        changes: &mut Vec<Change>,
    ) -> Result<AccountOutcome, Rejection> {
        if self.emails.contains(&*account.email) || self.pointers.contains(&*account.email) {
            return Err(Rejection::EmailTaken);
        }
        if self.accounts.contains(&account.id) {
            return Err(Rejection::WrongState { detail: "an account with this id exists".into() });
        }
        let user = account.id;
        self.store(account);
        changes.push(Change::Account { user });
        Ok(AccountOutcome::Registered { user })
    }

    fn set_language(
        &mut self,
        user: UserId,
        language: Language,
        changes: &mut Vec<Change>,
    ) -> Result<AccountOutcome, Rejection> {
        self.change(user, changes, |account| {
            account.language = Some(language);
            Ok(AccountOutcome::Done)
        })
    }

    fn rename(
        &mut self,
        user: UserId,
        name: &str,
        changes: &mut Vec<Change>,
    ) -> Result<AccountOutcome, Rejection> {
        self.keep_till_name(user);
        self.change(user, changes, |account| {
            account.name = name.into();
            Ok(AccountOutcome::Done)
        })
    }
}

impl AccountLedger {
    fn execute(
        &mut self,
        command: &AccountCommand,
        changes: &mut Vec<Change>,
    ) -> Reply<AccountOutcome> {
        let reply = self.dispatch(command, changes);
        let is_accepted = !reply.replayed && !matches!(reply.outcome, AccountOutcome::Rejected(_));
        if let Some(user) = command.used_account().filter(|_| is_accepted) {
            self.note_use(user);
        }
        reply
    }

    /// Audits the commands that do not name their sender, because customers send them too.
    fn audit_staff(&mut self, asked: &Audited<AccountCommand>, outcome: &AccountOutcome) {
        let (trail, action, object, detail) = match &*asked.command {
            _ if let AccountOutcome::EmailsRepeated { count: count @ 1.. } = outcome => {
                (Trail::Staff, AuditAction::EmailsRepeated, format!("{count} e-mails"), "")
            }
            _ if *outcome != AccountOutcome::Done => return,
            AccountCommand::Erasure { user, .. } => {
                (Trail::Done, AuditAction::AccountErased, format!("{user}"), "started by an admin")
            }
            AccountCommand::SetAnswers { set: AnswerSet { order: Some(order), .. }, .. } => {
                (Trail::Staff, AuditAction::AnswersChanged, format!("{order}"), "")
            }
            _ => return,
        };
        let trail = self.audit.get_mut(trail);
        trail.push(self.now.at, Some(asked.actor), action, &object, detail, &asked.address);
    }

    fn dispatch(
        &mut self,
        command: &AccountCommand,
        changes: &mut Vec<Change>,
    ) -> Reply<AccountOutcome> {
        match command {
            _ if self.is_closed_to(command) => rejected(not_found("user")),
            AccountCommand::Rename { request, user, name } => {
                self.run_once(request.changes(user.slot()), check::name(name), |ledger| {
                    ledger.rename(*user, name, changes)
                })
            }
            AccountCommand::SetLanguage { user, language } => {
                reply_of(self.set_language(*user, *language, changes))
            }
            AccountCommand::Erasure { user, command } => {
                reply_of(self.erasure(*user, command, changes))
            }
            AccountCommand::Forget { due_at, unneeded, needed } => {
                reply_of(self.forget_idle(*due_at, unneeded, needed))
            }
            AccountCommand::Import(command) => self.import(command, changes),
            AccountCommand::SetAnswers { request, set } => self.set_answers(*request, set),
            AccountCommand::ReviewAnswers { ordered, unneeded } => {
                reply_of(self.review_answers(ordered, unneeded))
            }
            AccountCommand::Register {
                request,
                user,
                email,
                name,
                password_hash,
                role,
                language,
            } => {
                let well_formed = check::register(email, name, password_hash)
                    .and_then(|()| check::not_guest(*role));
                self.run_once(request.changes(user.slot()), well_formed, |ledger| {
                    let email = Arc::from(email.as_str());
                    let hash = password_hash.clone();
                    let new = Account::new(*user, email, name.clone(), hash, *role, ledger.now);
                    ledger.register(Account { language: *language, ..new }, changes)
                })
            }
            AccountCommand::SetRole { request, user, role, actor, email } => {
                self.run_once(request.changes(user.slot()), Ok(()), |ledger| {
                    ledger.set_role(*user, email.as_deref(), *role, *actor, changes)
                })
            }
            AccountCommand::Access { user, command } => self.access(*user, command, changes),
            AccountCommand::Deliver { records } => reply_of(check::deliver(records).map(|()| {
                self.deliver(records, changes);
                AccountOutcome::Done
            })),
            AccountCommand::Pulse => reply_of(Ok(AccountOutcome::Done)),
            AccountCommand::Raise(level) => {
                self.level = self.level.max(*level);
                reply_of(Ok(AccountOutcome::Done))
            }
            // Guests have no password and no API keys.
            AccountCommand::Password { user, .. } | AccountCommand::Key { user, .. }
                if self.is_guest(*user) =>
            {
                rejected(not_found("user"))
            }
            AccountCommand::Email { user, command }
                if self.is_guest(*user) && !command.is_about_an_address() =>
            {
                rejected(not_found("user"))
            }
            AccountCommand::WrongPassword { name, account, address } => {
                reply_of(Ok(self.count_guess(name, *account, address)))
            }
            AccountCommand::EventChanged {
                request,
                event,
                known_start,
                starts_at,
                waiting,
                topics,
            } => self.run_once(request.changes(event.slot()), Ok(()), |ledger| {
                ledger.queue_event_notices(*event, *known_start, *starts_at, *topics, waiting);
                Ok(AccountOutcome::Done)
            }),
            AccountCommand::WebhookDisabled { request, user, webhook } => {
                self.run_once(request.changes(user.slot()), Ok(()), |ledger| {
                    ledger.queue_webhook_notice(*user, *webhook);
                    Ok(AccountOutcome::Done)
                })
            }
            AccountCommand::OrderLost { request, email, order } => {
                self.queue_lost_order(*request, email, *order)
            }
            AccountCommand::MailTickets { user, order } => {
                self.queue_tickets(*user, *order);
                reply_of(Ok(AccountOutcome::Done))
            }
            AccountCommand::Mailed { numbers } => {
                self.notices.remove(numbers);
                reply_of(Ok(AccountOutcome::Done))
            }
            AccountCommand::MailFailed { failures } => reply_of(Ok(self.mail_failed(failures))),
            AccountCommand::RepeatEmails { request } => self.repeat_emails(*request),
            AccountCommand::Session { user, command } => self.session(*user, command, changes),
            AccountCommand::Password { user, command } => self.password(*user, command, changes),
            AccountCommand::Email { user, command } => self.email(*user, command, changes),
            AccountCommand::Guest { user, command } => self.guest(*user, command, changes),
            AccountCommand::Key { user, command } => self.key(*user, command, changes),
            AccountCommand::Cluster(command) => self.cluster(command),
            AccountCommand::Audited(_) => rejected(check::malformed(
                "",
                "an audited command cannot contain another audited command",
            )),
            AccountCommand::Denied { actor, address, what, times } => {
                let detail = format!("{times} times");
                self.audit.get_mut(Trail::Denied).push(
                    self.now.at,
                    Some(*actor),
                    AuditAction::RequestDenied,
                    what,
                    &detail,
                    address,
                );
                reply_of(Ok(AccountOutcome::Done))
            }
        }
    }
}

impl Machine for AccountLedger {
    type Command = AccountCommand;
    type Outcome = AccountOutcome;

    fn apply(
        &mut self,
        now: impl Into<Now>,
        command: &AccountCommand,
        changes: &mut Vec<Change>,
    ) -> Reply<AccountOutcome> {
        self.advance(now.into());
        self.requests.prune(self.now.steady);
        self.given_up.prune(self.now.steady);
        match command {
            AccountCommand::Audited(asked) => {
                let is_over = |account: &Account| {
                    asked.version.is_some_and(|version| version < account.version)
                };
                if let Some(account) = self.user(asked.actor).filter(|account| is_over(account)) {
                    return rejected(Rejection::VersionMismatch {
                        current: account.version.into(),
                    });
                }
                self.asked_from.clone_from(&asked.address);
                let reply = self.execute(&asked.command, changes);
                self.asked_from.clear();
                if !reply.replayed {
                    self.audit_staff(asked, &reply.outcome);
                }
                reply
            }
            plain => self.execute(plain, changes),
        }
    }

    fn feature_level(&self) -> FeatureLevel {
        self.level
    }

    fn needed_level(command: &AccountCommand) -> FeatureLevel {
        command.feature_level()
    }

    fn is_revocation(command: &AccountCommand, outcome: &AccountOutcome) -> bool {
        command.is_revocation()
            || matches!(
                outcome,
                AccountOutcome::VersionRaised { .. } | AccountOutcome::SessionEnded
            )
    }

    fn raise(level: FeatureLevel) -> AccountCommand {
        AccountCommand::Raise(level)
    }

    fn next_deadline(&self) -> Option<Steady> {
        self.next_expired_offer()
    }

    fn digest(&self) -> Digest {
        let mut digest = self.digest;
        digest.merge(self.requests.accumulator());
        digest.merge(self.audit.accumulator());
        digest.merge(self.guesses.accumulator());
        digest.merge(self.notices.accumulator());
        digest.merge(self.given_up.accumulator());
        digest.add(self.level.hash());
        digest.add(RecordHasher::new(CLOCK).now(self.now).u64(self.requests.limit()).finish());
        digest.digest()
    }

    fn check_invariants(&self) -> Result<(), String> {
        self.requests.check_invariants()?;
        self.audit.check()?;
        self.guesses.check()?;
        self.notices.check()?;
        self.given_up.check()?;
        let mut digest = self.check_accounts()?;
        self.check_purchases(&mut digest)?;
        self.check_answers(&mut digest)?;
        if digest == self.digest {
            Ok(())
        } else {
            Err(String::from("the digest of the accounts does not match"))
        }
    }

    fn write_snapshot(&self, sink: &mut dyn FnMut(&[u8])) {
        let header = Header {
            machine: MACHINE,
            now: self.now,
            request_limit: self.requests.limit(),
            level: self.level,
        };
        let mut writer = FrameWriter::new(sink, &header);
        self.accounts
            .sorted()
            .into_iter()
            .for_each(|(_, account)| writer.record(ACCOUNT, &**account));
        self.write_purchases(&mut writer);
        self.answer_sets().for_each(|set| writer.record(ANSWERS, set));
        self.erased.sorted().into_iter().for_each(|(user, ())| writer.record(ERASED, user));
        self.till_names.sorted().iter().for_each(|name| writer.record(TILL_NAME, name));
        for (email, pointer) in self.pointers.sorted() {
            writer.record(POINTER, &(&**email, *pointer));
        }
        if self.identity != ClusterIdentity::default() {
            writer.record(CLUSTER, &self.identity);
        }
        self.audit.write_snapshot(&mut writer, AUDIT_ROOT, AUDIT_ENTRY);
        self.guesses.records().for_each(|record| writer.record(GUESSES, &record));
        writer.record(NOTICES, &self.notices.next_number());
        self.notices.all().for_each(|queued| writer.record(NOTICE, queued));
        self.notices.all_unconfirmed().for_each(|tries| writer.record(UNCONFIRMED, &tries));
        self.given_up.all().for_each(|given_up| writer.record(GIVEN_UP, given_up));
        self.requests.write_snapshot(&mut writer);
        writer.finish(self.digest());
    }

    fn load_snapshot(
        frames: &mut dyn Iterator<Item = Vec<u8>>,
    ) -> Result<(Self, Vec<Violation>), CodecError> {
        let (mut reader, header) = FrameReader::new(frames, MACHINE)?;
        let mut ledger = Self {
            now: header.now,
            level: header.level,
            ..Self::with_request_limit(header.request_limit)
        };
        while let Some((kind, bytes)) = reader.next_record()? {
            ledger.read_record(kind, bytes)?;
        }
        let violation = (reader.finish()? != ledger.digest()).then(Violation::of_digest);
        Ok((ledger, violation.into_iter().collect()))
    }

    fn encode_command(command: &AccountCommand) -> Vec<u8> {
        codec::encode(command)
    }

    fn decode_command(bytes: &[u8]) -> Result<AccountCommand, CodecError> {
        let command = codec::decode(bytes)?;
        if let AccountCommand::Raise(level) = &command {
            level.check_supported()?;
        }
        Ok(command)
    }

    fn encode_reply(reply: &Reply<AccountOutcome>) -> Vec<u8> {
        codec::encode(reply)
    }

    fn decode_reply(bytes: &[u8]) -> Result<Reply<AccountOutcome>, CodecError> {
        codec::decode(bytes)
    }

    fn malformed(detail: &str) -> Reply<AccountOutcome> {
        rejected(check::malformed("", detail))
    }

    fn pulse() -> AccountCommand {
        AccountCommand::Pulse
    }
}

fn hash_account(account: &Account) -> u128 {
    hash_record(ACCOUNT, account)
}

fn hash_pointer(email: &str, pointer: Pointer) -> u128 {
    hash_record(POINTER, &(email, pointer))
}

fn hash_identity(cluster: &ClusterIdentity) -> u128 {
    hash_record(CLUSTER, cluster)
}

#[cfg(test)]
mod tests;
