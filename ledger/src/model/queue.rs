//! The queue of an event: a waiting room for more people than there are seats (`docs/queue.md`).
//! Anyone who joins before a published time takes part in a draw; later joiners follow in order of
//! arrival. The functions of the draw are pure, so that everyone can recompute it. The records and
//! rules are in `seats/queue.rs` and `seats/queue`.
//!
//! ```text
//!  position  0 ................ 2^63 - 1 | 2^63, 2^63 + 1, ...
//!            people who joined early     | people who joined late
//!                    ^ threshold: people with a lower position may enter
//! ```

mod admission;
pub mod drand;
pub(crate) mod packed;

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use ring::hmac;
use strum::{EnumString, IntoStaticStr, VariantNames};

use super::merkle::{Hash, sha256};
use crate::ids::{PersonId, UserId};
use crate::limits::{QUEUE_SESSION_RANGE, QUEUE_SPREAD_MAX};
use crate::model::invalid_field::InvalidField;
use crate::time::{Millis, Timestamp};
use minicbor::{CborLen, Decode, Encode};

pub(crate) use admission::{Admission, AdmissionInputs, buyers_for};
pub use packed::{pack, unpack};

/// The first position of people who joined late.
pub const FIRST_LATE: u64 = 1 << 63;

/// The time between the end of early joining and the closing of the list. Joins that were accepted
/// in time are in the log by then, even if a leader failed.
pub const CLOSE_DELAY: Millis = Millis::from_secs(10);

/// The least time between the closing of the list and the publication of the beacon's value, so
/// that nobody knows the value while the list can change.
pub const BEACON_DELAY: Millis = Millis::from_secs(60);

/// The least time for early joining after a restore, so that people whose joins were lost can join
/// again.
pub const REJOIN_TIME: Millis = Millis::from_mins(10);

/// A bypass, or a payment that failed, can extend a session to this many times its length.
pub(crate) const SESSIONS_MAX: u32 = 3;

/// How people prove that they are one person.
#[derive(
    Clone,
    Copy,
    Debug,
    PartialEq,
    Eq,
    PartialOrd,
    Ord,
    Encode,
    Decode,
    CborLen,
    IntoStaticStr,
    VariantNames,
    EnumString,
)]
#[cbor(index_only)]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum Identity {
    /// A log-in. The id is derived from the account's e-mail address, as with [`Identity::Mail`].
    #[n(0)]
    Account,
    /// A code that was sent by e-mail.
    #[n(1)]
    Mail,
    /// A proof of work. One person can have several.
    #[n(2)]
    Work,
    /// A statement that a partner signed, such as a fan club's.
    #[n(3)]
    Partner,
}

/// The terms of a queue. They are public. Staff can change only `active_max` and `rate_max`, and
/// postpone `closes_at`.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct QueueTerms {
    /// When early joining ends. Until the list is closed, it can move to a later time: see
    /// [`CloseCause`].
    #[n(0)]
    pub closes_at: Timestamp,
    /// The accepted proofs of identity, ascending. The nodes check them.
    #[n(1)]
    pub identities: Vec<Identity>,
    /// With [`Identity::Account`]: accounts that were opened or changed their e-mail address after
    /// this time cannot join.
    #[n(2)]
    pub opened_before: Option<Timestamp>,
    /// How many people may choose seats or hold them at a time. It is a target: everyone whose turn
    /// has come may enter.
    #[n(3)]
    pub active_max: u32,
    /// The most people whose turn comes within one second.
    #[n(4)]
    pub rate_max: u32,
    /// How long a person can hold seats after entering. Only seconds in which the sale is on count.
    #[n(5)]
    pub session: Millis,
    /// Within this time after the opening, all pages ask for their turn once. Nobody's turn comes
    /// before it is over, so asking early gains nothing.
    #[n(6)]
    pub spread: Millis,
    /// The public random value that goes into the draw: [`drand::NAME`]; `None` = the draw has no
    /// beacon.
    #[n(7)]
    pub beacon: Option<String>,
}

impl QueueTerms {
    /// JSON pointer to the first invalid field, and the allowed values.
    pub fn invalid_field(&self) -> Option<InvalidField> {
        let (shortest, longest) = QUEUE_SESSION_RANGE.into_inner();
        if self.identities.is_empty() || !self.identities.is_sorted_by(|left, right| left < right) {
            return Some(InvalidField::new(
                "/identities",
                "at least one, ascending, without duplicates",
            ));
        }

        let is_strict =
            |identity: &Identity| matches!(identity, Identity::Account | Identity::Partner);
        if self.opened_before.is_some()
            && !(self.identities.contains(&Identity::Account)
                && self.identities.iter().all(is_strict))
        {
            let detail = "needs `identities` with `account`, and without `mail` and `work`: with \
                          those, newer accounts could still join";
            return Some(InvalidField::new("/opened_before", detail));
        }
        if self.active_max == 0 {
            return Some(InvalidField::new("/active_max", "at least 1"));
        }
        if self.rate_max == 0 {
            return Some(InvalidField::new("/rate_max", "at least 1"));
        }
        if self.session < shortest || self.session > longest {
            return Some(InvalidField::new(
                "/session",
                format!("{} ms: 10 seconds to 60 minutes are allowed", self.session.0),
            ));
        }
        if self.spread > QUEUE_SPREAD_MAX {
            return Some(InvalidField::new(
                "/spread",
                format!("{} ms: at most 10 minutes are allowed", self.spread.0),
            ));
        }

        let is_known = self.beacon.as_ref().is_none_or(|name| name == drand::NAME);
        (!is_known)
            .then(|| InvalidField::new("/beacon", format!("the only beacon is {}", drand::NAME)))
    }

    /// Whether a tout cannot get this proof by the hundred. People with such a proof have no limits
    /// by address.
    pub(crate) fn is_strong(&self, proof: Identity) -> bool {
        proof == Identity::Partner || (proof == Identity::Account && self.opened_before.is_some())
    }

    /// The length of a session in seconds.
    pub(crate) fn session_seconds(&self) -> u32 {
        seconds(self.session)
    }

    /// The seconds that people usually need to choose seats. Anyone who holds nothing after that
    /// probably left.
    pub(crate) fn choosing_seconds(&self) -> u32 {
        (self.session_seconds() / 5).max(1)
    }
}

/// Whole seconds.
fn seconds(interval: Millis) -> u32 {
    u32::try_from(interval.0 / 1000).unwrap_or(u32::MAX)
}

/// The promise to use a certain secret in a draw: it is published before anyone joins.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct Commitment {
    /// The cluster's incarnation in which the promise was made. The secret is derived from it, the
    /// event and the cluster's secret: two restores of one backup must not share a secret, because
    /// the first can reveal it.
    #[n(0)]
    pub incarnation: u64,
    /// [`commitment`] of the secret.
    #[n(1)]
    pub hash: Hash,
}

/// An announcement of when early joining ends.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct CloseTime {
    /// When it was announced.
    #[n(0)]
    pub at: Timestamp,
    /// The length of the join list at that time.
    #[n(1)]
    pub joined: u64,
    #[n(2)]
    pub closes_at: Timestamp,
    /// The commitment from then on. Only a restore changes it.
    #[n(3)]
    pub commitment: Hash,
    #[n(4)]
    pub cause: CloseCause,
}

/// Why the end of early joining was announced.
#[derive(
    Clone,
    Copy,
    Debug,
    PartialEq,
    Eq,
    Encode,
    Decode,
    CborLen,
    IntoStaticStr,
    VariantNames,
    EnumString,
    strum::Display,
)]
#[cbor(index_only)]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum CloseCause {
    /// The queue was created.
    #[n(0)]
    Created,
    /// Staff postponed it.
    #[n(1)]
    Postponed,
    /// Nobody could join for a while in the last minute.
    #[n(2)]
    Outage,
    /// The cluster was restored from a backup.
    #[n(3)]
    Restored,
    /// Staff took back a close that was announced while clocks were ahead.
    #[n(4)]
    ClockReset,
}

/// The hash that is published before the secret.
pub fn commitment(secret: &Hash) -> Hash {
    sha256(&[&secret.0])
}

/// The seed of a draw among the first `early` people of the join list, whose Merkle root is `root`.
/// `beacon` is the value of the public beacon as text; empty if the draw has none.
pub fn seed(secret: &Hash, root: &Hash, early: u64, beacon: &str) -> Hash {
    sha256(&[&secret.0, &root.0, &early.to_be_bytes(), beacon.as_bytes()])
}

/// The positions of people who joined early: HMAC-SHA-256 of their ids with the seed as key, cut to
/// 63 bits. The key is prepared once, because a draw has millions of positions.
#[derive(Clone, Debug)]
pub struct Positions(hmac::Key);

impl Positions {
    pub fn new(seed: &Hash) -> Self {
        Self(hmac::Key::new(hmac::HMAC_SHA256, &seed.0))
    }

    /// The position of a person, below [`FIRST_LATE`].
    pub fn of(&self, person: PersonId) -> u64 {
        let hash = hmac::sign(&self.0, &person.0.to_be_bytes());
        hash.as_ref().iter().take(8).fold(0, |position, &byte| position << 8 | u64::from(byte)) >> 1
    }
}

/// The position of the person with this number in the join list, if the first `early` numbers are
/// in the draw and this one is not.
pub fn late_position(number: u64, early: u64) -> u64 {
    FIRST_LATE.saturating_add(number.saturating_sub(early))
}

/// About how many people have a lower position, if this many take part in the draw.
pub fn people_before(position: u64, drawn: u64) -> u64 {
    let of_draw = u128::from(position.min(FIRST_LATE)) * u128::from(drawn) / u128::from(FIRST_LATE);
    (of_draw as u64).saturating_add(position.saturating_sub(FIRST_LATE))
}

/// How staff control a queue.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
#[cbor(flat)]
pub enum QueueAction {
    /// Nobody enters. People who have entered can hold and pay.
    #[n(0)]
    Pause,
    /// Continue after a pause.
    #[n(1)]
    Resume,
    /// From now on, everyone may enter. Final.
    #[n(2)]
    Drain,
    /// Let a person enter once, as soon as anyone may, with three times the usual session: for
    /// people who cannot wait or be quick.
    #[n(3)]
    Bypass(#[n(0)] PersonId),
    /// Change how many people may choose seats at a time and how many turns come within a second,
    /// or postpone the end of early joining; `None` = unchanged. Positions stay.
    #[n(4)]
    Change {
        #[n(0)]
        active_max: Option<u32>,
        #[n(1)]
        rate_max: Option<u32>,
        #[n(2)]
        closes_at: Option<Timestamp>,
    },
    /// Sell without the queue. If people have joined, it must be drained first, and its record
    /// stays, so that its draw can be verified.
    #[n(5)]
    Remove,
}

/// Why the leader lowers the rate of the admission.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
#[cbor(index_only)]
pub enum Brake {
    #[n(0)]
    Overload,
    #[n(1)]
    PaymentProvider,
}

/// What keeps a queue from admitting people faster.
#[derive(Clone, Copy, Debug, PartialEq, Eq, IntoStaticStr, VariantNames)]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum AdmissionLimit {
    /// Staff paused the queue or the sale.
    Pause,
    FreeSeats,
    /// The rate was lowered for [`Brake::Overload`], and has not recovered yet.
    Overload,
    /// The same for [`Brake::PaymentProvider`].
    PaymentProvider,
    ActiveMax,
    RateMax,
}

/// The time in which a person can hold seats.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct QueueSession {
    #[n(0)]
    pub person: PersonId,
    /// The account that holds the seats.
    #[n(1)]
    pub user: UserId,
    /// The earliest time at which it can end. A purchase ends it at once.
    #[n(2)]
    pub until: Timestamp,
}

/// Why a queue refuses a person.
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, Encode, Decode, CborLen, IntoStaticStr, VariantNames,
)]
#[cbor(index_only)]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum QueueReason {
    /// The event has a queue, and the buyer has no session.
    #[n(0)]
    AdmissionRequired,
    /// Staff paused the queue.
    #[n(1)]
    Paused,
    /// The number is not in the join list since a restore, or its session is over. The person can
    /// join again, at the end of the queue.
    #[n(2)]
    NotInQueue,
    /// The position is not below the threshold yet.
    #[strum(serialize = "wait")]
    #[n(3)]
    NotYourTurn,
}

#[cfg(test)]
mod tests {
    use super::*;
    use alloc::string::ToString;
    use alloc::vec;

    /// Computed with the Python program in `docs/queue.md`.
    #[test]
    fn a_draw_gives_the_same_positions_everywhere() {
        let secret = Hash([7; 32]);
        assert_eq!(
            commitment(&secret).to_string(),
            "4bb06f8e4e3a7715d201d573d0aa423762e55dabd61a2c02278fa56cc6d294e0"
        );

        let root =
            "5baea394e9ec0ec21a0409b768e25f60f767547f0566db4526ad405cfe8a304f".parse().unwrap();
        let positions = |beacon| {
            let positions = Positions::new(&seed(&secret, &root, 5, beacon));
            [0, 1, 4].map(|number| positions.of(PersonId(number)))
        };
        assert_eq!(
            positions(""),
            [0x4724_97b5_96e4_fc3d, 0x203b_bf5c_d8f9_4449, 0x51dd_e9b7_c3f4_8216]
        );
        assert_eq!(
            positions("0123abcd"),
            [0x17d7_2dec_16ef_0d6d, 0x3a63_2af7_8e44_51f1, 0x0382_6445_c3af_087f]
        );
        assert_eq!(
            [late_position(5, 5), late_position(9, 5), late_position(u64::MAX, 0)],
            [FIRST_LATE, FIRST_LATE + 4, u64::MAX]
        );
    }

    #[test]
    fn terms_have_bounds() {
        let good = QueueTerms {
            closes_at: Timestamp(1),
            identities: vec![Identity::Account, Identity::Mail],
            opened_before: None,
            active_max: 1,
            rate_max: 1,
            session: Millis::from_mins(10),
            spread: Millis(0),
            beacon: Some("drand quicknet".to_string()),
        };
        let fault = |change: fn(&mut QueueTerms)| {
            let mut terms = good.clone();
            change(&mut terms);
            terms.invalid_field().map(|field| field.pointer)
        };
        assert_eq!(fault(|_| ()), None);
        assert_eq!(fault(|terms| terms.identities = vec![]).as_deref(), Some("/identities"));
        assert_eq!(
            fault(|terms| terms.identities = vec![Identity::Mail; 2]).as_deref(),
            Some("/identities")
        );
        assert_eq!(
            fault(|terms| terms.opened_before = Some(Timestamp(1))).as_deref(),
            Some("/opened_before")
        );
        assert_eq!(
            fault(|terms| (terms.opened_before, terms.identities) =
                (Some(Timestamp(1)), vec![Identity::Account])),
            None
        );
        assert_eq!(fault(|terms| terms.active_max = 0).as_deref(), Some("/active_max"));
        assert_eq!(fault(|terms| terms.rate_max = 0).as_deref(), Some("/rate_max"));
        assert_eq!(fault(|terms| terms.session = Millis(9_999)).as_deref(), Some("/session"));
        assert_eq!(
            fault(|terms| terms.session = Millis::from_mins(61)).as_deref(),
            Some("/session")
        );
        assert_eq!(fault(|terms| terms.spread = Millis::from_mins(11)).as_deref(), Some("/spread"));
        assert_eq!(fault(|terms| terms.beacon = Some(String::new())).as_deref(), Some("/beacon"));
        assert_eq!(
            fault(|terms| terms.beacon = Some("lottery".into())).as_deref(),
            Some("/beacon")
        );
    }
}
