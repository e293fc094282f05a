//! Passes of queues: short texts that prove something to every node of the cluster, without a
//! look-up. Nothing about them is stored.
//!
//! ```text
//!  identity pass   its owner is one person    } kind (1 byte), person or account (16),
//!  session pass    an account has entered     } MAC that also covers the event (32):
//!                                             } 66 characters in base64url
//! ```
//! A person is a keyed hash of their proof of identity, so the join list does not reveal who they
//! are. Every node derives the same one.

use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD as BASE64;
use boxoffice_ledger::ids::{EventId, PersonId, UserId};
use boxoffice_ledger::model::merkle::{Hash, sha256};
use boxoffice_ledger::model::queue::Identity;
use ring::hmac;

use crate::http::check::mailbox;

/// Bits that must be zero at the start of the hash of a proof of work. It takes about a million
/// tries, and fewer in this crate's tests.
pub const WORK_BITS: u32 = if cfg!(test) { 16 } else { 20 };

/// Letters and digits that people do not confuse.
const LETTERS: &[u8; 32] = b"0123456789abcdefghjkmnpqrstvwxyz";

/// Letters of a mailed code. A guess is right with a probability of 2^-50.
const CODE_LETTERS: u32 = 10;

/// What distinguishes a person from others.
#[derive(Clone, Copy, Debug)]
pub enum Subject<'a> {
    /// A normalised e-mail address that belongs to them. All addresses of a mailbox are the same
    /// person.
    Email(&'a str),
    /// A proof of work. One person can have several.
    Work(Work),
    /// The name that a partner uses for them.
    Partner(&'a str),
}

/// A solution of the proof of work: the SHA-256 hash of `<event>:<hour>:<nonce>` begins with
/// [`WORK_BITS`] zeros.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Work {
    /// Hours since the Unix epoch. Solutions are valid in the hour before and after, so they cannot
    /// be collected for a long time.
    pub hour: u64,
    pub nonce: u64,
}

/// The content of a pass.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Pass {
    /// The person with a certain e-mail address. Only an account or a guest with this address can
    /// enter for them.
    Email(PersonId),
    /// The same, proved by a session. It needs an account that has confirmed the address, so a
    /// thief loses it with the session.
    Account(PersonId),
    /// Somebody who solved a proof of work.
    Work(PersonId),
    /// A person whom a partner identified.
    Partner(PersonId),
    /// An account that has entered, and can send holds.
    Session(UserId),
}

impl Pass {
    /// The owner of an identity pass.
    pub fn person(self) -> Option<PersonId> {
        self.identity().map(|(person, _)| person)
    }

    /// The owner of an identity pass, and how they proved who they are.
    pub fn identity(self) -> Option<(PersonId, Identity)> {
        match self {
            Self::Email(person) => Some((person, Identity::Mail)),
            Self::Account(person) => Some((person, Identity::Account)),
            Self::Work(person) => Some((person, Identity::Work)),
            Self::Partner(person) => Some((person, Identity::Partner)),
            Self::Session(_) => None,
        }
    }
}

/// Issues and reads passes.
pub struct Passes {
    key: [u8; 32],
}

impl Passes {
    /// The passes of the cluster with this secret.
    pub fn new(secret: &[u8; 32]) -> Self {
        Self { key: blake3::derive_key("boxoffice 2026 queue pass", secret) }
    }

    /// The id of a person in an event's queue.
    pub fn person(&self, event: EventId, subject: Subject<'_>) -> PersonId {
        let hash = match subject {
            Subject::Email(email) => self.hash(b"email", event, mailbox(email).as_bytes()),
            Subject::Work(Work { hour, nonce }) => {
                self.hash(b"work", event, &[hour.to_be_bytes(), nonce.to_be_bytes()].concat())
            }
            Subject::Partner(name) => self.hash(b"partner", event, name.as_bytes()),
        };
        let mut id = [0; 16];
        id.copy_from_slice(&hash.as_bytes()[..16]);
        PersonId(u128::from_be_bytes(id))
    }

    /// The text form of a pass for an event.
    pub fn issue(&self, event: EventId, pass: Pass) -> String {
        let (kind, id) = match pass {
            Pass::Email(person) => (0, person.0),
            Pass::Work(person) => (1, person.0),
            Pass::Session(user) => (2, user.0),
            Pass::Account(person) => (3, person.0),
            Pass::Partner(person) => (4, person.0),
        };
        let mut bytes = [0; 49];
        bytes[0] = kind;
        bytes[1..17].copy_from_slice(&id.to_be_bytes());
        let seal = self.hash(b"pass", event, &bytes[..17]);
        bytes[17..].copy_from_slice(seal.as_bytes());
        BASE64.encode(bytes)
    }

    /// Reads a pass. `None` if it is not valid for this event.
    pub fn read(&self, event: EventId, text: &str) -> Option<Pass> {
        let (bytes, pass) = decoded(text)?;
        let (content, seal) = bytes.split_at(17);
        // Comparing `blake3::Hash` values takes constant time.
        let is_valid =
            self.hash(b"pass", event, content) == blake3::Hash::from_bytes(seal.try_into().ok()?);
        is_valid.then_some(pass)
    }

    /// The code that is mailed to an address, to prove that the mailbox is theirs. It is always the
    /// same for an event and a mailbox, so it need not be stored, and it does not matter which of
    /// several e-mails arrives.
    pub fn code(&self, event: EventId, email: &str) -> String {
        let hash = self.hash(b"code", event, mailbox(email).as_bytes());
        let bits =
            hash.as_bytes().iter().take(8).fold(0_u64, |bits, &byte| bits << 8 | u64::from(byte));
        (0..CODE_LETTERS)
            .map(|place| char::from(LETTERS[(bits >> (5 * place)) as usize % LETTERS.len()]))
            .collect()
    }

    /// Whether a text is the code for this address. Case, spaces and hyphens do not matter.
    pub fn is_code(&self, event: EventId, email: &str, text: &str) -> bool {
        let typed: String =
            text.chars().filter(char::is_ascii_alphanumeric).map(correct_letter).collect();
        blake3::hash(typed.as_bytes()) == blake3::hash(self.code(event, email).as_bytes())
    }

    /// The key with which a partner signs the names of people for an event.
    pub fn partner_key(&self, event: EventId) -> Hash {
        Hash(*self.hash(b"partner key", event, &[]).as_bytes())
    }

    /// Whether a partner signed this name: `signature` is its HMAC-SHA-256 with the partner's key.
    pub fn is_signed(&self, event: EventId, name: &str, signature: &Hash) -> bool {
        let key = hmac::Key::new(hmac::HMAC_SHA256, &self.partner_key(event).0);
        hmac::verify(&key, name.as_bytes(), &signature.0).is_ok()
    }

    fn hash(&self, purpose: &[u8], event: EventId, content: &[u8]) -> blake3::Hash {
        let mut hasher = blake3::Hasher::new_keyed(&self.key);
        hasher
            .update(&[purpose.len() as u8])
            .update(purpose)
            .update(&event.0.to_be_bytes())
            .update(content);
        hasher.finalize()
    }
}

/// The owner of an identity pass. Only a node can tell whether the pass is valid.
pub fn owner(text: &str) -> Option<PersonId> {
    decoded(text)?.1.person()
}

/// The bytes of a pass, and its content.
fn decoded(text: &str) -> Option<([u8; 49], Pass)> {
    let mut bytes = [0; 49];
    BASE64.decode_slice(text, &mut bytes).ok().filter(|length| *length == 49)?;
    let id = u128::from_be_bytes(bytes[1..17].try_into().ok()?);
    let pass = match bytes[0] {
        0 => Pass::Email(PersonId(id)),
        1 => Pass::Work(PersonId(id)),
        2 => Pass::Session(UserId(id)),
        3 => Pass::Account(PersonId(id)),
        4 => Pass::Partner(PersonId(id)),
        _ => return None,
    };
    Some((bytes, pass))
}

/// The letter of a code that a person meant.
fn correct_letter(letter: char) -> char {
    match letter.to_ascii_lowercase() {
        'o' => '0',
        'i' | 'l' => '1',
        other => other,
    }
}

impl Work {
    /// Whether it is a solution for this event, at this hour.
    pub fn is_valid_for(self, event: EventId, now: u64) -> bool {
        self.hour.abs_diff(now) <= 1 && is_solution(&format!("{event}:{}:", self.hour), self.nonce)
    }

    /// Finds a solution. Takes about a second on one core.
    pub fn find(event: EventId, hour: u64) -> Self {
        let prefix = format!("{event}:{hour}:");
        let nonce = (0..u64::MAX).find(|&nonce| is_solution(&prefix, nonce));
        Self { hour, nonce: nonce.unwrap_or(u64::MAX) }
    }
}

fn is_solution(prefix: &str, nonce: u64) -> bool {
    let Hash([a, b, c, d, ..]) = sha256(&[prefix.as_bytes(), nonce.to_string().as_bytes()]);
    u32::from_be_bytes([a, b, c, d]).leading_zeros() >= WORK_BITS
}

#[cfg(test)]
mod tests {
    use super::*;

    const EVENT: EventId = EventId(7 << 90);
    const OTHER: EventId = EventId(8 << 90);

    #[test]
    fn a_pass_is_valid_on_every_node_for_its_event_only() {
        let one = Passes::new(&[1; 32]);
        let node = Passes::new(&[1; 32]);
        let stranger = Passes::new(&[2; 32]);
        let kinds = [Pass::Email, Pass::Account, Pass::Work, Pass::Partner];
        for pass in
            kinds.map(|kind| kind(PersonId(5))).into_iter().chain([Pass::Session(UserId(5))])
        {
            let text = one.issue(EVENT, pass);
            assert_eq!((text.len(), node.read(EVENT, &text)), (66, Some(pass)));
            assert_eq!(owner(&text), (!matches!(pass, Pass::Session(_))).then_some(PersonId(5)));
            assert_eq!((node.read(OTHER, &text), stranger.read(EVENT, &text)), (None, None));
            for place in 0..text.len() {
                let mut bytes = text.clone().into_bytes();
                bytes[place] = if bytes[place] == b'A' { b'B' } else { b'A' };
                assert_eq!(
                    one.read(EVENT, &String::from_utf8(bytes).unwrap()),
                    None,
                    "letter {place}"
                );
            }
            for bad in [&text[1..], &format!("{text}A"), &format!("{text}="), "", "\u{e4}"] {
                assert_eq!(one.read(EVENT, bad), None, "{bad}");
            }
        }
    }

    #[test]
    fn a_person_has_one_id_in_each_queue() {
        let passes = Passes::new(&[1; 32]);
        let work = |nonce| Subject::Work(Work { hour: 1, nonce });
        let ids = [
            passes.person(EVENT, Subject::Email("ada@example.com")),
            passes.person(EVENT, Subject::Email("bob@example.com")),
            passes.person(EVENT, Subject::Partner("ada@example.com")),
            passes.person(OTHER, Subject::Email("ada@example.com")),
            passes.person(EVENT, work(1)),
            passes.person(EVENT, work(2)),
        ];
        assert_eq!(Passes::new(&[1; 32]).person(EVENT, Subject::Email("ada@example.com")), ids[0]);
        assert!((0..ids.len()).all(|one| !ids[..one].contains(&ids[one])), "{ids:?}");
        assert_eq!(
            passes.person(EVENT, Subject::Email("ada+2@example.com")),
            ids[0],
            "a label is not another mailbox"
        );
    }

    #[test]
    fn a_code_is_read_as_people_type_it() {
        let passes = Passes::new(&[1; 32]);
        let code = passes.code(EVENT, "ada@example.com");
        assert_eq!((code.len(), passes.code(EVENT, "ada@example.com")), (10, code.clone()));
        let typed = format!(
            " {}-{} ",
            code[..5].to_uppercase().replace('0', "O"),
            code[5..].replace('1', "l")
        );
        assert!(passes.is_code(EVENT, "ada@example.com", &typed), "{typed}");
        assert!(
            !passes.is_code(EVENT, "bob@example.com", &code)
                && !passes.is_code(OTHER, "ada@example.com", &code)
        );
        assert!(
            !passes.is_code(EVENT, "ada@example.com", &code[1..])
                && !passes.is_code(EVENT, "ada@example.com", "")
        );
    }

    #[test]
    fn a_partner_signs_names_for_one_event() {
        let passes = Passes::new(&[1; 32]);
        let sign = |event, name: &str| {
            let tag = hmac::sign(
                &hmac::Key::new(hmac::HMAC_SHA256, &passes.partner_key(event).0),
                name.as_bytes(),
            );
            Hash(tag.as_ref().try_into().unwrap())
        };
        assert!(passes.is_signed(EVENT, "fan 1", &sign(EVENT, "fan 1")));
        assert!(
            !passes.is_signed(EVENT, "fan 2", &sign(EVENT, "fan 1"))
                && !passes.is_signed(EVENT, "fan 1", &sign(OTHER, "fan 1"))
        );
    }

    #[test]
    fn a_proof_of_work_is_bound_to_event_and_hour() {
        let work = Work::find(EVENT, 500_000);
        assert!([499_999, 500_000, 500_001].iter().all(|&now| work.is_valid_for(EVENT, now)));
        assert!(!work.is_valid_for(EVENT, 500_002) && !work.is_valid_for(OTHER, 500_000));
        assert!(!Work { nonce: work.nonce + 1, ..work }.is_valid_for(EVENT, 500_000));
    }
}
