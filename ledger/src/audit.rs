//! The audit trail of a group: who did what, in the order of the log. Each entry's hash covers the
//! one before, so that no entry can be changed or removed unnoticed. Above a limit, the oldest
//! entries are deleted. The hash of the last deleted entry is kept as the start of the chain.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use core::ops::Range;

use crate::codec::{self, CodecError};
use crate::cow::CowQueue;
use crate::digest::{Accumulator, RecordHasher};
use crate::ids::UserId;
use crate::snapshot::FrameWriter;
use crate::time::Timestamp;
use minicbor::{CborLen, Decode, Encode};
use strum::{EnumString, IntoStaticStr, VariantNames};

/// The most entries that a trail keeps.
pub const ENTRIES_MAX: usize = 10_000;

/// The longest object, detail and address, in bytes. Longer texts are truncated.
pub const TEXT_BYTES_MAX: usize = 200;

#[derive(
    Clone, Copy, Debug, PartialEq, Eq, Encode, Decode, CborLen, IntoStaticStr, VariantNames,
)]
#[cbor(index_only)]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum AuditAction {
    /// The role of an account changed.
    #[n(0)]
    RoleChanged,
    /// The owner changed the password.
    #[n(1)]
    PasswordChanged,
    /// The password was set with a mailed link.
    #[n(2)]
    PasswordReset,
    /// The e-mail address of an account changed.
    #[n(3)]
    EmailChanged,
    /// The owner ended all sessions.
    #[n(4)]
    SessionsEnded,
    /// A refresh token was reused, so its session ended.
    #[n(5)]
    TokenReused,
    /// An API key was created.
    #[n(6)]
    KeyCreated,
    /// An API key was revoked.
    #[n(7)]
    KeyRevoked,
    /// An account opened the first-admin link.
    #[n(8)]
    AdminClaimed,
    /// The signing key was rotated.
    #[strum(serialize = "signing_key_rotated")]
    #[n(9)]
    KeyRotated,
    /// Staff changed the state of a sale.
    #[n(10)]
    SaleStateChanged,
    /// Staff took seats off sale or put them back.
    #[n(11)]
    SeatsBlocked,
    /// Staff refunded an order or some of its tickets.
    #[n(12)]
    OrderRefunded,
    /// An event was created or changed, or a draft was deleted.
    #[n(13)]
    EventChanged,
    /// A venue was created or changed.
    #[n(14)]
    VenueChanged,
    /// A performer was created or changed.
    #[n(15)]
    PerformerChanged,
    /// A request was denied. These entries have a separate trail, so that a flood of them does not
    /// displace the others.
    #[n(16)]
    RequestDenied,
    /// A promo code was created or changed.
    #[n(17)]
    PromoChanged,
    /// Staff set seats aside for an allocation, or put them back on sale.
    #[n(18)]
    SeatsAllocated,
    /// A coordinator changed the price or the price policy of a level.
    #[n(19)]
    PricePolicyChanged,
    /// The state of a node changed: it was invited, drained, activated again or removed.
    #[n(20)]
    MemberChanged,
    /// Staff requested a backup.
    #[n(21)]
    BackupRequested,
    /// A gate was registered or closed, or its staff or sections changed.
    #[n(22)]
    GateChanged,
    /// Staff created, paused, resumed or drained a queue, let someone bypass it, or entered the
    /// beacon's value.
    #[n(23)]
    QueueChanged,
    /// A change of an account's e-mail address was undone with the link that was mailed to the old
    /// address.
    #[n(30)]
    EmailChangeUndone,
    /// The owner of an account had it erased.
    #[n(31)]
    AccountErased,
    /// Staff changed the capacity of an area.
    #[n(40)]
    CapacityChanged,
    /// Staff sold tickets at the box office.
    #[n(41)]
    SoldInPerson,
    /// Staff took back the entry of a ticket.
    #[n(42)]
    ScanUndone,
    /// Staff exported orders or tickets, loaded a door list, or printed or mailed the tickets of an
    /// order.
    #[n(43)]
    DataExported,
    /// An operator activated a restored cluster.
    #[n(44)]
    RestoreActivated,
    /// Staff reserved seats under a name, or released them. The entry leaves out the name.
    #[n(47)]
    ReservationChanged,
    /// Staff moved tickets to other seats.
    #[n(48)]
    SeatsChanged,
    /// Staff gave a ticket a new code.
    #[n(49)]
    CodeReplaced,
    /// A member of the staff logged in.
    #[n(60)]
    LoggedIn,
    /// A wrong password or code was tried for an account.
    #[n(61)]
    LogInFailed,
    /// The owner set up a second factor, or an admin removed it.
    #[n(62)]
    SecondFactorChanged,
    /// An admin suspended an account, or ended that.
    #[n(63)]
    SuspensionChanged,
    /// An admin changed the house's logo or colour.
    #[n(70)]
    BrandChanged,
    /// Staff changed the names or other answers of an order. The entry leaves them out.
    #[n(71)]
    AnswersChanged,
    /// Staff imported orders of another ticket system.
    #[n(72)]
    OrdersImported,
    /// Staff had the e-mails that were given up sent again.
    #[n(80)]
    EmailsRepeated,
}

/// A group has several trails, so that what is easy to repeat displaces no decisions, and customers
/// displace nothing about staff.
#[derive(Clone, Copy, Debug, PartialEq, Eq, EnumString, IntoStaticStr, VariantNames)]
#[strum(serialize_all = "snake_case")]
pub enum Trail {
    /// Decisions about roles, events, refunds and nodes.
    Done = 0,
    /// What all staff can repeat at will: log-ins, changes of their own accounts, sales at the
    /// counter, undone scans, exports.
    Staff = 1,
    /// What customers did to their own accounts, and failed log-ins to these.
    Customers = 2,
    /// Requests that were denied.
    Denied = 3,
}

impl AuditAction {
    /// The trail of an action in the catalog or in a group of events.
    pub(crate) fn trail(self) -> Trail {
        if matches!(
            self,
            Self::SoldInPerson
                | Self::OrdersImported
                | Self::ReservationChanged
                | Self::SeatsChanged
                | Self::CodeReplaced
                | Self::ScanUndone
                | Self::DataExported
        ) {
            Trail::Staff
        } else {
            Trail::Done
        }
    }
}

/// All trails of a group.
#[derive(Clone, Debug, Default)]
pub struct Trails([Audit; 4]);

impl Trails {
    pub fn get(&self, trail: Trail) -> &Audit {
        &self.0[trail as usize]
    }

    pub(crate) fn get_mut(&mut self, trail: Trail) -> &mut Audit {
        &mut self.0[trail as usize]
    }

    /// The entries of all trails, oldest first.
    pub fn entries(&self) -> Vec<&AuditEntry> {
        let mut all: Vec<&AuditEntry> =
            self.0.iter().flat_map(|trail| trail.entries.iter()).collect();
        all.sort_by_key(|entry| entry.at);
        all
    }

    pub(crate) fn accumulator(&self) -> Accumulator {
        let mut digest = Accumulator::default();
        self.0.iter().for_each(|trail| digest.merge(trail.accumulator()));
        digest
    }

    pub(crate) fn check(&self) -> Result<(), String> {
        self.0.iter().try_for_each(Audit::check)
    }

    /// Writes the start of each trail that was ever used (kind `root`), and its entries (kind
    /// `entry`).
    pub(crate) fn write_snapshot(&self, writer: &mut FrameWriter<'_>, root: u8, entry: u8) {
        for (number, trail) in
            (0_u8..).zip(&self.0).filter(|(_, trail)| trail.entries.next_number() > 0)
        {
            writer.record(
                root,
                &(number, Root { first: trail.entries.first_number(), hash: trail.root }),
            );
            trail.entries.iter().for_each(|one| writer.record(entry, &(number, one)));
        }
    }

    pub(crate) fn read_root(&mut self, bytes: &[u8]) -> Result<(), CodecError> {
        let (number, root) = codec::read_record(bytes)?;
        self.numbered(number)?.restore_root(&root)
    }

    pub(crate) fn read_entry(&mut self, bytes: &[u8]) -> Result<(), CodecError> {
        let (number, entry) = codec::read_record(bytes)?;
        self.numbered(number)?.restore_entry(entry)
    }

    fn numbered(&mut self, number: u8) -> Result<&mut Audit, CodecError> {
        self.0
            .get_mut(usize::from(number))
            .ok_or_else(|| CodecError::broken("an unknown audit trail"))
    }
}

/// An entry of the audit trail.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct AuditEntry {
    /// Consecutive, from 0.
    #[n(0)]
    pub number: u64,
    #[n(1)]
    pub at: Timestamp,
    /// The account that did it; `None` = the system, or a request with a mailed link or a token.
    #[n(2)]
    pub actor: Option<UserId>,
    #[n(3)]
    pub action: AuditAction,
    #[n(4)]
    pub object: String,
    #[n(5)]
    pub detail: String,
    /// The network address that the request came from; empty = unknown.
    #[n(6)]
    pub address: String,
    /// Hash over the previous entry's hash and all fields above.
    #[cbor(skip)]
    pub hash: [u8; 32],
}

/// The highest valid number of a first entry. A larger one means that the snapshot is damaged.
const FIRST_MAX: u64 = 1 << 62;

/// The start of the trail in a snapshot.
#[derive(Encode, Decode, CborLen)]
struct Root {
    #[n(0)]
    first: u64,
    /// The hash of the entry before `first`.
    #[cbor(n(1), with = "minicbor::bytes")]
    hash: [u8; 32],
}

#[derive(Clone, Debug, Default)]
pub struct Audit {
    /// Hash of the entry before the first one that is kept.
    root: [u8; 32],
    /// Hash of the last entry.
    head: [u8; 32],
    entries: CowQueue<AuditEntry>,
    digest: Accumulator,
}

impl Audit {
    pub fn push(
        &mut self,
        at: Timestamp,
        actor: Option<UserId>,
        action: AuditAction,
        object: &str,
        detail: &str,
        address: &str,
    ) {
        let number = self.entries.next_number();
        let object = truncate_text(object);
        let detail = truncate_text(detail);
        let address = truncate_text(address);
        let mut entry =
            AuditEntry { number, at, actor, action, object, detail, address, hash: [0; 32] };
        entry.hash = chain_hash(&self.head, &entry);
        self.store(entry);
        if self.entries.len() > ENTRIES_MAX
            && let Some(oldest) = self.entries.pop()
        {
            self.digest.remove(hash_entry(&oldest));
            self.root = oldest.hash;
        }
    }

    /// The hash before the first entry that is kept; zeros if none was deleted.
    pub fn root(&self) -> [u8; 32] {
        self.root
    }

    /// The number of the first entry that is kept, and the number of the next new one.
    pub fn range(&self) -> Range<u64> {
        self.entries.first_number()..self.entries.next_number()
    }

    pub fn entry(&self, number: u64) -> Option<&AuditEntry> {
        self.entries.get(number)
    }

    /// The trail's contribution to the state's digest. Empty until the first entry is added.
    pub fn accumulator(&self) -> Accumulator {
        let mut digest = self.digest;
        if self.entries.next_number() > 0 {
            digest.add(
                RecordHasher::new(ROOT_TAG)
                    .u64(self.entries.first_number())
                    .bytes(&self.root)
                    .finish(),
            );
        }
        digest
    }

    /// Checks the chain of hashes.
    ///
    /// # Errors
    /// The first entry that breaks the chain.
    pub fn check(&self) -> Result<(), String> {
        let mut last = self.root;
        let mut digest = Accumulator::default();
        for (number, entry) in (self.entries.first_number()..).zip(self.entries.iter()) {
            if entry.number != number || entry.hash != chain_hash(&last, entry) {
                return Err(format!("audit entry {number} breaks the chain"));
            }
            last = entry.hash;
            digest.add(hash_entry(entry));
        }
        if last == self.head && digest == self.digest {
            Ok(())
        } else {
            Err(String::from("the last hash or the digest of the audit trail does not match"))
        }
    }

    fn restore_root(&mut self, root: &Root) -> Result<(), CodecError> {
        if self.entries.next_number() > 0 {
            return Err(CodecError::broken("a duplicate start of the audit trail"));
        }
        if root.first > FIRST_MAX {
            return Err(CodecError::broken("an audit trail of invalid length"));
        }
        self.entries = CowQueue::starting_at(root.first);
        self.root = root.hash;
        self.head = root.hash;
        Ok(())
    }

    fn restore_entry(&mut self, mut entry: AuditEntry) -> Result<(), CodecError> {
        entry.hash = chain_hash(&self.head, &entry);
        if entry.number != self.entries.next_number() {
            return Err(CodecError::broken("an audit entry out of order"));
        }
        self.store(entry);
        Ok(())
    }

    fn store(&mut self, entry: AuditEntry) {
        self.digest.add(hash_entry(&entry));
        self.head = entry.hash;
        self.entries.push(entry);
    }
}

const ENTRY_TAG: u32 = 40;
const ROOT_TAG: u32 = 41;

/// The hash of an entry that follows one with the hash `before`.
pub fn chain_hash(before: &[u8; 32], entry: &AuditEntry) -> [u8; 32] {
    let mut hasher = blake3::Hasher::new();
    hasher.update(before);
    hasher.update(&codec::record(entry));
    *hasher.finalize().as_bytes()
}

fn hash_entry(entry: &AuditEntry) -> u128 {
    RecordHasher::new(ENTRY_TAG).u64(entry.number).bytes(&entry.hash).finish()
}

fn truncate_text(text: &str) -> String {
    let end = (0..=TEXT_BYTES_MAX.min(text.len())).rev().find(|&end| text.is_char_boundary(end));
    text[..end.unwrap_or(0)].into()
}

/// The entries after number `after`, at most `limit`.
pub fn page(audit: &Audit, after: Option<u64>, limit: usize) -> Vec<&AuditEntry> {
    let Range { start: first, end: next } = audit.range();
    let from = after.map_or(first, |after| after.saturating_add(1).max(first));
    (from..next).take(limit).filter_map(|number| audit.entry(number)).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn trail(count: u64) -> Audit {
        let mut audit = Audit::default();
        for number in 0..count {
            audit.push(
                Timestamp(number),
                Some(UserId(7)),
                AuditAction::RoleChanged,
                "usr_1",
                "customer -> gate",
                "",
            );
        }
        audit
    }

    #[test]
    fn an_entry_covers_all_before_it() {
        let one = trail(3);
        let other = {
            let mut audit = trail(1);
            audit.push(
                Timestamp(1),
                None,
                AuditAction::RoleChanged,
                "usr_1",
                "customer -> gate",
                "",
            );
            audit.push(
                Timestamp(2),
                Some(UserId(7)),
                AuditAction::RoleChanged,
                "usr_1",
                "customer -> gate",
                "",
            );
            audit
        };
        assert_ne!(one.entry(2).unwrap().hash, other.entry(2).unwrap().hash);
        assert_eq!(one.entry(0).unwrap().hash, other.entry(0).unwrap().hash);
        one.check().unwrap();
        other.check().unwrap();
    }

    #[test]
    fn the_oldest_are_forgotten_and_the_chain_goes_on() {
        let audit = trail(ENTRIES_MAX as u64 + 5);
        assert_eq!(audit.range(), 5..ENTRIES_MAX as u64 + 5);
        assert_ne!(audit.root(), [0; 32]);
        audit.check().unwrap();
        assert_eq!(
            page(&audit, None, 2).iter().map(|entry| entry.number).collect::<Vec<_>>(),
            [5, 6]
        );
        assert_eq!(
            page(&audit, Some(9), 2).iter().map(|entry| entry.number).collect::<Vec<_>>(),
            [10, 11]
        );
        assert!(page(&audit, Some(u64::MAX), 2).is_empty());
    }

    #[test]
    fn long_texts_are_cut_at_a_character() {
        let mut audit = Audit::default();
        audit.push(Timestamp(0), None, AuditAction::KeyCreated, &"\u{e4}".repeat(150), "", "");
        assert_eq!(audit.entry(0).unwrap().object.len(), TEXT_BYTES_MAX);
    }
}
