//! Typed 128-bit ids. The node that receives a request generates them, and commands carry them.
//! Nothing here reads a clock or a random source.
//!
//! Layout, most significant bit first: 48 bits of milliseconds since the Unix epoch, 12 bits of
//! slot, 68 bits of entropy. So ids sort by time, and an id alone identifies its slot. The slot
//! table maps the slot to its group.

use alloc::string::String;
use core::fmt;
use minicbor::{CborLen, Decode, Encode};

/// Number of slots in the key space. It never changes. The slot table (in cluster-config) maps
/// slots to groups.
pub const SLOT_COUNT: u16 = 4096;

/// One of [`SLOT_COUNT`] partitions of the key space.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Slot(u16);

impl Slot {
    /// The slot with this number, modulo [`SLOT_COUNT`].
    pub const fn new(number: u16) -> Self {
        Self(number % SLOT_COUNT)
    }

    /// The slot's number, below [`SLOT_COUNT`].
    pub const fn number(self) -> u16 {
        self.0
    }
}

/// The text is not a valid id.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct IdError;

impl fmt::Display for IdError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(
            "not an id of this kind: expected the type's prefix and 26 lower-case \
             base-32 characters",
        )
    }
}

impl core::error::Error for IdError {}

/// Crockford's base 32 in lower case, without i, l, o and u.
pub(crate) const ALPHABET: &[u8; 32] = b"0123456789abcdefghjkmnpqrstvwxyz";
const PREFIX_LENGTH: usize = 4;
const TEXT_LENGTH: usize = 26;

/// The value of each letter, by its byte; [`NO_DIGIT`] for all other bytes. Nearly every request
/// has ids to parse.
const DIGITS: [u8; 256] = {
    let mut digits = [NO_DIGIT; 256];
    let mut value = 0;
    while value < ALPHABET.len() {
        digits[ALPHABET[value] as usize] = value as u8;
        value += 1;
    }
    digits
};
const NO_DIGIT: u8 = u8::MAX;

fn write_id(prefix: &str, value: u128, f: &mut fmt::Formatter<'_>) -> fmt::Result {
    let mut text = [0_u8; PREFIX_LENGTH + TEXT_LENGTH];
    text[..PREFIX_LENGTH].copy_from_slice(prefix.as_bytes());
    let mut rest = value;
    for place in text[PREFIX_LENGTH..].iter_mut().rev() {
        *place = ALPHABET[(rest & 31) as usize];
        rest >>= 5;
    }
    f.write_str(core::str::from_utf8(&text).map_err(|_invalid| fmt::Error)?)
}

fn read_base32(text: &str) -> Result<u128, IdError> {
    if text.len() != TEXT_LENGTH {
        return Err(IdError);
    }
    let mut value: u128 = 0;
    for (place, byte) in text.bytes().enumerate() {
        let digit = DIGITS[usize::from(byte)];
        // 26 digits hold 130 bits, so the first digit has at most three.
        if digit == NO_DIGIT || (place == 0 && digit > 7) {
            return Err(IdError);
        }
        value = (value << 5) | u128::from(digit);
    }
    Ok(value)
}

macro_rules! id_type {
    ($(#[$doc:meta])* $name:ident, $prefix:literal) => {
        $(#[$doc])*
        #[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Encode, Decode, CborLen)]
        #[cbor(transparent)]
        pub struct $name(#[cbor(n(0), with = "crate::codec::wide")] pub u128);

        impl $name {
            /// The prefix of the text form.
            pub const PREFIX: &'static str = $prefix;

            /// Builds an id. Only the low 68 bits of `entropy` are used.
            pub const fn new(at_ms: u64, slot: Slot, entropy: u128) -> Self {
                let time = (at_ms as u128 & 0xffff_ffff_ffff) << 80;
                let slot = (slot.number() as u128) << 68;
                Self(time | slot | (entropy & ((1 << 68) - 1)))
            }

            /// The slot that owns this id.
            pub const fn slot(self) -> Slot {
                Slot::new(((self.0 >> 68) & 0xfff) as u16)
            }

            /// When the id was generated, in milliseconds since the Unix epoch.
            pub const fn made_at_ms(self) -> u64 {
                (self.0 >> 80) as u64
            }

            /// Parses the text form.
            ///
            /// # Errors
            /// [`IdError`] when the prefix, the length or a character is wrong.
            pub fn parse(text: &str) -> Result<Self, IdError> {
                read_base32(text.strip_prefix($prefix).ok_or(IdError)?).map(Self)
            }
        }

        impl fmt::Display for $name {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                const { assert!($prefix.len() == PREFIX_LENGTH) };
                write_id($prefix, self.0, f)
            }
        }

        impl fmt::Debug for $name {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                fmt::Display::fmt(self, f)
            }
        }

        impl core::str::FromStr for $name {
            type Err = IdError;
            fn from_str(text: &str) -> Result<Self, IdError> {
                Self::parse(text)
            }
        }
    };
}

id_type!(
    /// A show that is sold. Its slot is chosen at random.
    EventId,
    "evt_"
);
id_type!(
    /// An account. Its slot is derived from its e-mail address, so one group can check that the
    /// address is unique.
    UserId,
    "usr_"
);
id_type!(
    /// A temporary reservation of seats. Has the slot of its event.
    HoldId,
    "hld_"
);
id_type!(
    /// An order. Has the slot of its event; the low 16 bits are zero (see [`TicketId::of_order`]).
    OrderId,
    "ord_"
);
id_type!(
    /// Admission for one person. Has the slot of its event.
    TicketId,
    "tkt_"
);
id_type!(
    /// A place where events happen.
    VenueId,
    "ven_"
);
id_type!(
    /// An artist or a team.
    PerformerId,
    "prf_"
);
id_type!(
    /// One attempt to pay an order; also the idempotency key at the payment provider.
    AttemptId,
    "pay_"
);
id_type!(
    /// A refund; also the idempotency key at the payment provider.
    RefundId,
    "rfd_"
);
id_type!(
    /// One log-in of an account, from its first refresh token to its last. Has the slot of the
    /// account.
    SessionId,
    "ses_"
);
id_type!(
    /// An API key of an account. Has the slot of the account.
    KeyId,
    "key_"
);

id_type!(
    /// A customer's webhook.
    WebhookId,
    "whk_"
);

id_type!(
    /// A backup of the whole cluster.
    BackupId,
    "bck_"
);

impl OrderId {
    /// Like [`OrderId::new`], but clears the low 16 bits for the numbers of the order's tickets.
    pub const fn for_tickets(at_ms: u64, slot: Slot, entropy: u128) -> Self {
        Self(Self::new(at_ms, slot, entropy).0 & !0xffff)
    }
}

impl RefundId {
    /// The id of the refund that an order gets when its event is cancelled. It ends with an ordinal
    /// that no ticket has.
    pub const fn of_cancellation(order: OrderId) -> Self {
        Self(order.0 | 0xffff)
    }
}

impl TicketId {
    /// The id of an order's ticket with this ordinal, from 0. A pure function, so every replica
    /// issues the same ids.
    pub const fn of_order(order: OrderId, ordinal: u16) -> Self {
        Self(order.0 | ordinal as u128)
    }
}

/// A 256-bit hash of a secret: a refresh token, an API key or the token of a mailed link.
#[derive(Clone, Copy, PartialEq, Eq, Encode, Decode, CborLen)]
#[cbor(transparent)]
pub struct SecretHash(#[cbor(n(0), with = "minicbor::bytes")] pub [u8; 32]);

impl fmt::Debug for SecretHash {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("SecretHash(..)")
    }
}

/// The content address of a seating plan: a 256-bit hash of its encoding, computed before the plan
/// is proposed.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Encode, Decode, CborLen)]
#[cbor(transparent)]
pub struct PlanHash(#[cbor(n(0), with = "minicbor::bytes")] pub [u8; 32]);

impl fmt::Display for PlanHash {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("lay_")?;
        fmt::Display::fmt(&Hex(&self.0), f)
    }
}

impl fmt::Debug for PlanHash {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, f)
    }
}

impl PlanHash {
    /// Parses `lay_` and 64 lower-case hexadecimal digits. Each hash has exactly one text form.
    ///
    /// # Errors
    /// [`IdError`] when the text has another form.
    pub fn parse(text: &str) -> Result<Self, IdError> {
        text.strip_prefix("lay_").ok_or(IdError).and_then(hex_bytes).map(Self)
    }
}

/// The content address of an image: a 256-bit hash of the stored file, computed before the image is
/// proposed.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Encode, Decode, CborLen)]
#[cbor(transparent)]
pub struct MediaHash(#[cbor(n(0), with = "minicbor::bytes")] pub [u8; 32]);

impl fmt::Display for MediaHash {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("img_")?;
        fmt::Display::fmt(&Hex(&self.0), f)
    }
}

impl fmt::Debug for MediaHash {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, f)
    }
}

impl core::str::FromStr for MediaHash {
    type Err = IdError;

    /// Parses `img_` and 64 lower-case hexadecimal digits. Each hash has exactly one text form.
    fn from_str(text: &str) -> Result<Self, IdError> {
        text.strip_prefix("img_").ok_or(IdError).and_then(hex_bytes).map(Self)
    }
}

/// The name of an archive file: two bytes for the slot of its event, then the first 22 bytes of a
/// hash of the file.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Encode, Decode, CborLen)]
#[cbor(transparent)]
pub struct ArchiveId(#[cbor(n(0), with = "minicbor::bytes")] pub [u8; 24]);

impl ArchiveId {
    pub fn new(slot: Slot, hash: &[u8; 32]) -> Self {
        let mut id = [0; 24];
        id[..2].copy_from_slice(&slot.number().to_be_bytes());
        id[2..].copy_from_slice(&hash[..22]);
        Self(id)
    }

    pub const fn slot(self) -> Slot {
        Slot::new(u16::from_be_bytes([self.0[0], self.0[1]]))
    }
}

impl fmt::Display for ArchiveId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("arc_")?;
        fmt::Display::fmt(&Hex(&self.0), f)
    }
}

impl fmt::Debug for ArchiveId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, f)
    }
}

impl core::str::FromStr for ArchiveId {
    type Err = IdError;

    fn from_str(text: &str) -> Result<Self, IdError> {
        text.strip_prefix("arc_").ok_or(IdError).and_then(hex_bytes).map(Self)
    }
}

/// Identifies a person in the queue of one event: a keyed hash of their e-mail address, or of
/// another proof of identity. It does not reveal who it is. Its text form has 32 lower-case
/// hexadecimal digits.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Encode, Decode, CborLen)]
#[cbor(transparent)]
pub struct PersonId(#[cbor(n(0), with = "crate::codec::wide")] pub u128);

impl fmt::Display for PersonId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:032x}", self.0)
    }
}

impl fmt::Debug for PersonId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, f)
    }
}

impl core::str::FromStr for PersonId {
    type Err = IdError;

    fn from_str(text: &str) -> Result<Self, IdError> {
        hex_bytes(text).map(|bytes| Self(u128::from_be_bytes(bytes)))
    }
}

/// Displays bytes as lower-case hexadecimal digits.
#[derive(Clone, Copy, Debug)]
pub struct Hex<'a>(pub &'a [u8]);

impl fmt::Display for Hex<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let digits = self.0.iter().flat_map(|byte| [byte >> 4, byte & 15]);
        f.write_str(&String::from_iter(digits.map(|at| char::from(ALPHABET[usize::from(at)]))))
    }
}

/// Parses `N` bytes as lower-case hexadecimal digits.
pub fn hex_bytes<const N: usize>(text: &str) -> Result<[u8; N], IdError> {
    let digits = Some(text.as_bytes()).filter(|digits| digits.len() == 2 * N).ok_or(IdError)?;
    let mut bytes = [0_u8; N];
    for (byte, &[high, low]) in bytes.iter_mut().zip(digits.as_chunks().0) {
        *byte = hex_digit(high)? << 4 | hex_digit(low)?;
    }
    Ok(bytes)
}

fn hex_digit(letter: u8) -> Result<u8, IdError> {
    match letter {
        b'0'..=b'9' => Ok(letter - b'0'),
        b'a'..=b'f' => Ok(letter - b'a' + 10),
        _ => Err(IdError),
    }
}

/// Identifies one write of one caller, so that retries are recognised: a hash of the caller, the
/// path and the Idempotency-Key.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Encode, Decode, CborLen)]
#[cbor(transparent)]
pub struct RequestId(#[cbor(n(0), with = "crate::codec::wide")] pub u128);

/// A client's write request, as the ledger remembers it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct Request {
    #[n(0)]
    pub id: RequestId,
    /// A hash of method, path and body. The same id with another fingerprint is refused.
    #[n(1)]
    pub fingerprint: u64,
}

/// Formats an id. Exists so that callers need no `format!` import.
pub fn text(id: impl fmt::Display) -> String {
    alloc::format!("{id}")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_id_survives_its_text_form() {
        let id = EventId::new(1_790_000_000_000, Slot::new(4095), u128::MAX);
        assert_eq!(EventId::parse(&text(id)), Ok(id));
        assert_eq!(id.slot().number(), 4095);
        assert_eq!(text(id).len(), 30);
    }

    #[test]
    fn foreign_and_broken_texts_are_refused() {
        let id = EventId::new(1, Slot::new(2), 3);
        let long = alloc::format!("{}0", text(id));
        for bad in [
            "",
            "evt_",
            "usr_00000000000000000000000000",
            "evt_0000000000000000000000000U",
            "evt_80000000000000000000000000",
            &long,
        ] {
            assert_eq!(EventId::parse(bad), Err(IdError), "{bad}");
        }
    }

    #[test]
    fn a_plan_has_one_text_form() {
        let hash = PlanHash(core::array::from_fn(|place| place as u8 * 8 + 3));
        assert_eq!(PlanHash::parse(&text(hash)), Ok(hash));
        let image = MediaHash(hash.0);
        assert_eq!(text(image).parse(), Ok(image));
        assert_eq!(text(hash).parse::<MediaHash>(), Err(IdError));
        let digits = "ab".repeat(31);
        for bad in ["AB", "+1", "1", "abc", " a", "é", "g0"] {
            assert_eq!(
                PlanHash::parse(&alloc::format!("lay_{digits}{bad}")),
                Err(IdError),
                "{bad}"
            );
        }
    }

    #[test]
    fn a_person_has_one_text_form() {
        let person = PersonId(0xab << 100 | 9);
        assert_eq!(text(person).parse(), Ok(person));
        for bad in [
            "",
            "9",
            "0000000000000000000000000000000g",
            "0000000000000000000000000000000A",
            "+0000000000000000000000000000009",
        ] {
            assert_eq!(bad.parse::<PersonId>(), Err(IdError), "{bad}");
        }
    }

    #[test]
    fn tickets_of_an_order_are_distinct_and_keep_the_slot() {
        let order = OrderId::for_tickets(5, Slot::new(77), u128::MAX);
        assert_ne!(TicketId::of_order(order, 0), TicketId::of_order(order, 1));
        assert_eq!(TicketId::of_order(order, 9).slot(), Slot::new(77));
    }
}
