//! The keys that sign tickets. There is one per epoch, derived from the cluster's secret, so that
//! every node has the same. Verifiers get only the public keys.
//!
//! To change the key, raise `tickets.signing_epoch` on one node after the other: every node already
//! accepts codes of the next epoch. Codes of old epochs stay valid until `tickets.oldest_epoch` is
//! raised past them.

use std::num::NonZeroUsize;

use boxoffice_cluster_config::file::TicketKeys;
use boxoffice_ledger::ids::Hex;
use boxoffice_ledger::model::orders::OldKey;
use lru::LruCache;
use parking_lot::Mutex;
use ring::signature::{ED25519, Ed25519KeyPair, KeyPair, UnparsedPublicKey};

use super::base45;
use super::pass::{BODY_BYTES, Pass, SIGNATURE_BYTES};

/// Prefix of the signed bytes, so that no other signature of this cluster can be used for a ticket.
const DOMAIN: &[u8] = b"boxoffice ticket code\0";

/// Length of every code.
const CODE_CHARS: usize = 176;

/// Maximum length of a text that is parsed, in bytes.
pub const CODE_CHARS_MAX: usize = 256;

/// How many codes are cached, in about 1 MB. A buyer's pages and e-mail need the same code within
/// seconds.
const CACHED_CODES_MAX: NonZeroUsize = NonZeroUsize::new(4096).expect("it is not zero");

/// The keys could not be derived.
#[derive(Debug, thiserror::Error)]
#[error("cannot derive the ticket signing keys from the cluster secret")]
pub struct KeyError;

/// The keys of all valid epochs.
pub struct Keyring {
    keys: Vec<Key>,
    /// Index of the key that signs.
    signing: usize,
    /// Recent codes, by their signed bytes. Those have the key's id and the ticket's epoch, and
    /// Ed25519 is deterministic, so an entry is never outdated.
    codes: Mutex<LruCache<[u8; BODY_BYTES], String>>,
}

struct Key {
    id: [u8; 4],
    pair: Ed25519KeyPair,
    public: [u8; 32],
}

impl Keyring {
    /// Derives the keys of a cluster.
    ///
    /// # Errors
    /// When the cryptographic library refuses a derived key.
    pub fn new(secret: &[u8; 32], epochs: &TicketKeys) -> Result<Self, KeyError> {
        let range = epochs.oldest_epoch..=epochs.signing_epoch.saturating_add(1);
        let keys = range.map(|epoch| Key::of(secret, epoch)).collect::<Result<Vec<_>, _>>()?;
        let signing =
            epochs.signing_epoch.checked_sub(epochs.oldest_epoch).ok_or(KeyError)? as usize;
        Ok(Self { keys, signing, codes: Mutex::new(LruCache::sparse(CACHED_CODES_MAX)) })
    }

    /// The code of a pass: the content of its QR symbol.
    pub fn sign(&self, pass: &Pass) -> String {
        let key = &self.keys[self.signing];
        let body = pass.write(key.id);
        if let Some(code) = self.codes.lock().get(&body) {
            return code.clone();
        }
        let signature = key.pair.sign(&[DOMAIN, &body[..]].concat());
        let code = base45::encode(&[&body[..], signature.as_ref()].concat());
        self.codes.lock().put(body, code.clone());
        code
    }

    /// The pass in a code, if one of the keys signed it.
    pub fn verify(&self, code: &str) -> Option<Pass> {
        verify(code, |id| Some(self.keys.iter().find(|key| key.id == id)?.public))
    }

    /// Id and public key of every valid epoch, oldest first.
    pub fn public(&self) -> impl Iterator<Item = (String, [u8; 32])> + '_ {
        self.keys.iter().map(|key| (Hex(&key.id).to_string(), key.public))
    }
}

/// Whether one of these keys of another cluster has signed a code.
pub fn is_signed_by(code: &str, mut keys: impl Iterator<Item = OldKey>) -> bool {
    verify(code, |id| Some(keys.find(|key| id_of(&key.0) == id)?.0)).is_some()
}

/// The id by which codes name a public key.
pub fn id_of(public: &[u8; 32]) -> [u8; 4] {
    let [a, b, c, d, ..] = *blake3::hash(public).as_bytes();
    [a, b, c, d]
}

fn verify(code: &str, public_key: impl FnOnce([u8; 4]) -> Option<[u8; 32]>) -> Option<Pass> {
    if code.len() > CODE_CHARS_MAX {
        return None;
    }
    let bytes = base45::decode(code)?;
    let (body, signature) = bytes.split_first_chunk::<BODY_BYTES>()?;
    if signature.len() != SIGNATURE_BYTES {
        return None;
    }
    let (id, pass) = Pass::read(body)?;
    let public = UnparsedPublicKey::new(&ED25519, public_key(id)?);
    public.verify(&[DOMAIN, &body[..]].concat(), signature).ok().map(|()| pass)
}

/// Extracts the code from a scanner's keyboard input. The input may end with a new line or a tab,
/// and is in lower case while caps lock is on. All codes have the same length and none ends with a
/// space, so leading spaces of the code can be told from additional ones.
pub fn from_keyboard_input(text: &str) -> String {
    let text = text.trim_start_matches(|one: char| one.is_control() || one == '\u{FEFF}');
    // Some scanners send the type of the symbol first, such as `]Q3`.
    let text = text.strip_prefix(']').and_then(|rest| rest.get(2..)).unwrap_or(text);
    let text = text.trim_end_matches(|one: char| one.is_control() || one == ' ');
    let added = text.len().saturating_sub(CODE_CHARS);
    let text = text.to_ascii_uppercase();
    text.strip_prefix(&" ".repeat(added)).unwrap_or(&text).to_owned()
}

impl Key {
    fn of(secret: &[u8; 32], epoch: u32) -> Result<Self, KeyError> {
        let seed = blake3::derive_key(
            "boxoffice 2026 ticket code ed25519 seed",
            &[&secret[..], &epoch.to_be_bytes()[..]].concat(),
        );
        let pair = Ed25519KeyPair::from_seed_unchecked(&seed).map_err(|_invalid| KeyError)?;
        let public: [u8; 32] =
            pair.public_key().as_ref().try_into().map_err(|_wrong_length| KeyError)?;
        Ok(Self { id: id_of(&public), pair, public })
    }
}
