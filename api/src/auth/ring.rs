//! Signing keys. They are derived from the cluster's secret, so only the numbers of their epochs
//! are stored.

use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD as BASE64;
use boxoffice_cluster_config::ids::ClusterId;
use boxoffice_ledger::catalog::KeyEpoch;
use boxoffice_ledger::time::Timestamp;
use jsonwebtoken::{DecodingKey, EncodingKey};
use serde_json::{Value, json};

use super::crypto;

/// A signing key could not be created or used.
#[derive(Debug, thiserror::Error)]
#[error("cannot use the token signing key of the cluster")]
pub struct KeyError(#[from] pub jsonwebtoken::errors::Error);

/// One Ed25519 key.
pub struct SigningKey {
    /// Its id: a hash of the public key.
    pub id: String,
    pub signing: EncodingKey,
    pub checking: DecodingKey,
    public: String,
}

impl SigningKey {
    /// The key for clients with the cluster's secret.
    pub fn cluster_key(secret: &[u8; 32]) -> Result<Self, KeyError> {
        Self::of_seed(&blake3::derive_key("boxoffice 2026 access token ed25519 seed", secret))
    }

    /// The key for what queues publish.
    pub fn queue_key(secret: &[u8; 32]) -> Result<Self, KeyError> {
        Self::of_seed(&blake3::derive_key("boxoffice 2026 queue record ed25519 seed", secret))
    }

    /// The key of an epoch. A restored copy has the same secret and epochs as its original, so the
    /// cluster's id keeps their sessions apart.
    fn of_epoch(
        secret: &[u8; 32],
        cluster_id: Option<ClusterId>,
        number: u32,
    ) -> Result<Self, KeyError> {
        let cluster_id = cluster_id.map_or(0, ClusterId::to_wire);
        let material = [&secret[..], &number.to_le_bytes(), &cluster_id.to_le_bytes()].concat();
        Self::of_seed(&blake3::derive_key(
            "boxoffice 2026 access token ed25519 seed of an epoch",
            &material,
        ))
    }

    fn of_seed(seed: &[u8; 32]) -> Result<Self, KeyError> {
        crypto::install();
        let signing = EncodingKey::from_ed_der(&pkcs8(seed));
        let public = BASE64.encode(crypto::public(seed)?);
        let checking = DecodingKey::from_ed_components(&public)?;
        let id = blake3::hash(public.as_bytes()).to_hex()[..16].to_string();
        Ok(Self { id, signing, checking, public })
    }

    /// The public key as a JSON Web Key (RFC 8037).
    pub fn public(&self) -> Value {
        json!({
            "kty": "OKP",
            "crv": "Ed25519",
            "use": "sig",
            "alg": "EdDSA",
            "kid": self.id,
            "x": self.public,
        })
    }
}

/// The valid keys, and the next one.
pub struct Ring {
    cluster_id: Option<ClusterId>,
    epochs: Vec<KeyEpoch>,
    /// One per epoch.
    live: Vec<SigningKey>,
    next: SigningKey,
}

impl Ring {
    pub fn new(
        secret: &[u8; 32],
        cluster_id: Option<ClusterId>,
        epochs: &[KeyEpoch],
    ) -> Result<Self, KeyError> {
        let epochs = if epochs.is_empty() { vec![KeyEpoch::default()] } else { epochs.to_vec() };
        let live = epochs
            .iter()
            .map(|epoch| SigningKey::of_epoch(secret, cluster_id, epoch.number))
            .collect::<Result<_, _>>()?;
        let next = SigningKey::of_epoch(
            secret,
            cluster_id,
            epochs[epochs.len() - 1].number.wrapping_add(1),
        )?;
        Ok(Self { cluster_id, epochs, live, next })
    }

    pub fn is_for(&self, cluster_id: Option<ClusterId>, epochs: &[KeyEpoch]) -> bool {
        self.cluster_id == cluster_id && self.epochs == epochs
    }

    /// The time of the last rotation; zero if there was none.
    pub fn rotated_at(&self) -> Timestamp {
        self.epochs.last().map_or(Timestamp(0), |epoch| epoch.since)
    }

    /// The key that signs.
    pub fn newest(&self) -> &SigningKey {
        self.live.last().unwrap_or(&self.next)
    }

    /// The valid keys, and the next one.
    pub fn keys(&self) -> impl Iterator<Item = &SigningKey> {
        self.live.iter().chain([&self.next])
    }

    /// The key with this id, and when it expires, in microseconds since the Unix epoch. `None` = no
    /// expiry is set.
    pub fn find(&self, id: &str) -> Option<(&SigningKey, Option<u64>)> {
        if self.next.id == id {
            return Some((&self.next, None));
        }
        let place = self.live.iter().position(|key| key.id == id)?;
        Some((&self.live[place], self.epochs[place].until.map(|until| until.0)))
    }
}

/// An Ed25519 seed of 32 bytes in PKCS#8 version 1 (RFC 8410): a fixed prefix and the seed.
fn pkcs8(seed: &[u8; 32]) -> [u8; 48] {
    const HEAD: [u8; 16] = [
        0x30, 0x2e, 0x02, 0x01, 0x00, 0x30, 0x05, 0x06, 0x03, 0x2b, 0x65, 0x70, 0x04, 0x22, 0x04,
        0x20,
    ];
    let mut der = [0_u8; 48];
    der[..16].copy_from_slice(&HEAD);
    der[16..].copy_from_slice(seed);
    der
}
