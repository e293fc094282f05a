//! Access tokens, which identify the caller. They are JWTs signed with Ed25519. The algorithm is
//! pinned, and the keys are derived from the cluster's secret.
//!
//! Signing keys have epochs. The newest key signs, and older keys stay valid until their last token
//! has expired. The key after the newest is already valid, so a node that has not learned of a
//! rotation accepts tokens from the nodes that have. One more key is for clients with the cluster's
//! secret (the command line), which do not know the epoch. Its tokens end with the next rotation,
//! by their time of issue. It is the only one that a restored copy shares with its original.
//!
//! A token is cached when this node issues it for a session, or first verifies its signature. Until
//! it expires or the keys change, a check then costs one hash and one look-up.

pub(crate) mod api_key;
pub(crate) mod audit_denials;
mod crypto;
pub(crate) mod member;
pub mod pass;
pub mod password;
mod ring;

use std::collections::HashMap;
use std::sync::Arc;
use std::time::Duration;

use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD as BASE64;
use boxoffice_cluster_config::ids::ClusterId;
use boxoffice_ledger::catalog::KeyEpoch;
use boxoffice_ledger::command::{Role, Scope, Scopes};
use boxoffice_ledger::ids::{SessionId, UserId};
use boxoffice_ledger::time::Timestamp;
use jsonwebtoken::{Algorithm, Header, Validation};
use parking_lot::{Mutex, RwLock};
use serde::{Deserialize, Serialize};
use serde_json::Value;

pub use self::ring::KeyError;
use self::ring::{Ring, SigningKey};
use crate::backend::{Caller, Grant};

/// The longest lifetime of a token. Tokens with a longer one are refused.
pub const TTL_MAX: Duration = Duration::from_secs(30 * 24 * 3600);

/// Longest token that is checked, in bytes.
const TOKEN_BYTES_MAX: usize = 1024;
const SHARDS: usize = 32;
/// Cached tokens per shard. A full shard drops its expired tokens, or all tokens if none has
/// expired.
const SHARD_TOKENS_MAX: usize = 4096;
/// How far another node's clock may be ahead, in seconds.
const CLOCK_SKEW_S: u64 = 60;

/// Issues and checks access tokens.
pub struct Tokens {
    cluster: String,
    secret: [u8; 32],
    /// The key for clients with the cluster's secret.
    standing: SigningKey,
    /// The key for what queues publish. It is never rotated, because a saved state must stay
    /// evidence for months. No token is valid with it.
    queues: SigningKey,
    ring: RwLock<Arc<Ring>>,
    validation: Validation,
    cache_key: [u8; 32],
    seen: Vec<Mutex<HashMap<TokenHash, VerifiedToken>>>,
}

type TokenHash = [u8; 16];

#[derive(Clone, Copy)]
struct VerifiedToken {
    grant: Grant,
    expires_s: u64,
    /// When it was issued, in milliseconds since the Unix epoch, if it ends with a rotation.
    issued_ms: Option<u64>,
}

#[derive(Serialize, Deserialize)]
struct Claims {
    iss: String,
    aud: String,
    sub: String,
    role: String,
    iat: u64,
    /// `iat` in milliseconds, to tell the tokens from just before a rotation from those just after
    /// it.
    #[serde(default)]
    iat_ms: u64,
    nbf: u64,
    exp: u64,
    jti: String,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    ver: Option<u32>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    sid: Option<String>,
    /// The bits of its scopes.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    scp: Option<u32>,
    /// [`Grant::factor_at`], in microseconds since the Unix epoch.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    factor_us: Option<u64>,
}

impl Tokens {
    /// The tokens of a cluster. The same name and secret give the same keys on every node.
    ///
    /// # Errors
    /// If the cryptographic library refuses the derived key.
    pub fn new(cluster: &str, secret: &[u8; 32]) -> Result<Self, KeyError> {
        let mut validation = Validation::new(Algorithm::EdDSA);
        validation.set_issuer(&[cluster]);
        validation.set_audience(&[cluster]);
        validation.set_required_spec_claims(&["iss", "aud", "sub", "exp"]);

        // Checked below, against the app's own clock and without leeway.
        validation.validate_exp = false;
        Ok(Self {
            cluster: cluster.into(),
            secret: *secret,
            standing: SigningKey::cluster_key(secret)?,
            queues: SigningKey::queue_key(secret)?,
            ring: RwLock::new(Arc::new(Ring::new(secret, None, &[KeyEpoch::default()])?)),
            validation,
            cache_key: blake3::derive_key("boxoffice 2026 token cache", secret),
            seen: (0..SHARDS).map(|_| Mutex::default()).collect(),
        })
    }

    /// Switches to the signing keys of this cluster and these epochs. Returns whether they differ
    /// from the previous ones.
    ///
    /// # Errors
    /// If the cryptographic library refuses a derived key.
    pub fn use_keys(
        &self,
        cluster_id: Option<ClusterId>,
        epochs: &[KeyEpoch],
    ) -> Result<bool, KeyError> {
        if self.ring.read().is_for(cluster_id, epochs) {
            return Ok(false);
        }
        let ring = Ring::new(&self.secret, cluster_id, epochs)?;
        *self.ring.write() = Arc::new(ring);
        self.seen.iter().for_each(|shard| shard.lock().clear());
        Ok(true)
    }

    /// Issues a token for this caller, signed with the key for clients with the cluster's secret.
    /// It is valid for `ttl` from `now_us` (microseconds since the Unix epoch), or until the next
    /// rotation. The account need not exist.
    pub fn issue(&self, caller: Caller, ttl: Duration, now_us: u64) -> Result<String, KeyError> {
        self.issue_with_scopes(caller, None, ttl, now_us)
    }

    /// Like [`Tokens::issue`], for the device of a steward: the token can do nothing but scan.
    pub fn issue_for_scans(
        &self,
        user: UserId,
        ttl: Duration,
        now_us: u64,
    ) -> Result<String, KeyError> {
        let caller = Caller { user, role: Role::Gate };
        self.issue_with_scopes(caller, Some(Scopes::from_iter([Scope::Scan])), ttl, now_us)
    }

    fn issue_with_scopes(
        &self,
        caller: Caller,
        scopes: Option<Scopes>,
        ttl: Duration,
        now_us: u64,
    ) -> Result<String, KeyError> {
        let grant = Grant {
            caller,
            version: None,
            session: None,
            scopes,
            factor_at: None,
            email_confirmed: None,
        };
        self.claims(&grant, ttl, now_us)?.sign(&self.standing)
    }

    /// Issues a token of a session, signed with the newest key.
    pub fn grant(&self, grant: &Grant, ttl: Duration, now_us: u64) -> Result<String, KeyError> {
        let claims = self.claims(grant, ttl, now_us)?;
        // The lock is held until the token is cached, so that a change of keys removes it.
        let ring = self.ring.read();
        let token = claims.sign(ring.newest())?;
        if let Some(grant) = claims.grant(now_us) {
            let seen = VerifiedToken { grant, expires_s: claims.exp, issued_ms: None };
            self.remember(self.hash(&token), seen, claims.iat);
        }
        Ok(token)
    }

    fn claims(&self, grant: &Grant, ttl: Duration, now_us: u64) -> Result<Claims, KeyError> {
        let now_s = now_us / 1_000_000;
        let mut name = [0_u8; 16];
        getrandom::fill(&mut name)
            .map_err(|_invalid| KeyError(jsonwebtoken::errors::ErrorKind::InvalidToken.into()))?;
        Ok(Claims {
            iss: self.cluster.clone(),
            aud: self.cluster.clone(),
            sub: grant.caller.user.to_string(),
            role: grant.caller.role.into_str().into(),
            iat: now_s,
            iat_ms: now_us / 1000,
            nbf: now_s,
            exp: now_s.saturating_add(ttl.as_secs()),
            jti: BASE64.encode(name),
            ver: grant.version,
            sid: grant.session.map(|session| session.to_string()),
            scp: grant.scopes.map(Scopes::bits),
            factor_us: grant.factor_at.map(|at| at.0),
        })
    }

    /// The grant of a token at `now_us`. `None` if the token is malformed, expired, ended by a
    /// rotation, not valid yet, or not from this cluster.
    pub fn check(&self, token: &str, now_us: u64) -> Option<Grant> {
        self.accept(token, now_us).map(|seen| seen.grant)
    }

    /// Like [`Tokens::check`], but updates the keys where the result depends on the last rotation:
    /// for all but the valid tokens of sessions. `follow_keys` returns whether they changed.
    pub fn check_with_current_keys(
        &self,
        token: &str,
        now_us: u64,
        follow_keys: impl Fn() -> bool,
    ) -> Option<Grant> {
        match self.accept(token, now_us) {
            Some(seen) if seen.grant.version.is_some() => Some(seen.grant),
            Some(seen) => {
                // Whatever it returns: another request may have changed them just now.
                follow_keys();
                self.is_valid(&seen, now_us / 1_000_000).then_some(seen.grant)
            }
            None if follow_keys() => self.check(token, now_us),
            None => None,
        }
    }

    fn accept(&self, token: &str, now_us: u64) -> Option<VerifiedToken> {
        if token.is_empty() || token.len() > TOKEN_BYTES_MAX {
            return None;
        }
        let now_s = now_us / 1_000_000;
        let hash = self.hash(token);
        let cached = self.shard(hash).lock().get(&hash).copied();
        if let Some(seen) = cached {
            return self.is_valid(&seen, now_s).then_some(seen);
        }

        let seen = self.verify(token, now_us)?;
        if !self.is_valid(&seen, now_s) {
            return None;
        }
        self.remember(hash, seen, now_s);
        Some(seen)
    }

    fn hash(&self, token: &str) -> TokenHash {
        let hash = blake3::keyed_hash(&self.cache_key, token.as_bytes());
        std::array::from_fn(|at| hash.as_bytes()[at])
    }

    fn shard(&self, hash: TokenHash) -> &Mutex<HashMap<TokenHash, VerifiedToken>> {
        &self.seen[usize::from(hash[0]) % SHARDS]
    }

    fn remember(&self, hash: TokenHash, seen: VerifiedToken, now_s: u64) {
        let mut shard = self.shard(hash).lock();
        if shard.len() >= SHARD_TOKENS_MAX {
            shard.retain(|_, seen| seen.expires_s > now_s);
            if shard.len() >= SHARD_TOKENS_MAX {
                shard.clear();
            }
        }
        shard.insert(hash, seen);
    }

    /// Signs the state or the terms of a queue. Returns the id of the key and the signature in
    /// base64url.
    pub fn sign_queue_text(&self, text: &[u8]) -> Result<String, KeyError> {
        Ok(format!(
            "{}.{}",
            self.queues.id,
            jsonwebtoken::crypto::sign(text, &self.queues.signing, Algorithm::EdDSA)?
        ))
    }

    /// The public keys, as `GET /.well-known/jwks.json` lists them.
    pub fn public_keys(&self) -> Vec<Value> {
        let ring = Arc::clone(&self.ring.read());
        ring.keys().chain([&self.standing, &self.queues]).map(SigningKey::public).collect()
    }

    fn is_valid(&self, token: &VerifiedToken, now_s: u64) -> bool {
        // A rotation in the future was made while clocks were ahead. It must not lock out the
        // operator who corrects them.
        let is_rotated = |issued_ms: u64| {
            let rotated_ms = self.ring.read().rotated_at().as_millis();
            issued_ms < rotated_ms && rotated_ms / 1000 <= now_s + CLOCK_SKEW_S
        };
        now_s < token.expires_s && !token.issued_ms.is_some_and(is_rotated)
    }

    fn verify(&self, token: &str, now_us: u64) -> Option<VerifiedToken> {
        let header = jsonwebtoken::decode_header(token).ok()?;
        if header.alg != Algorithm::EdDSA {
            return None;
        }

        let kid = header.kid?;
        let ring = Arc::clone(&self.ring.read());
        let is_standing = kid == self.standing.id;
        let (key, until_us) = if is_standing { (&self.standing, None) } else { ring.find(&kid)? };
        if until_us.is_some_and(|until| until <= now_us) {
            return None;
        }

        let claims =
            jsonwebtoken::decode::<Claims>(token, &key.checking, &self.validation).ok()?.claims;
        // The result is cached no longer than the key is valid.
        let expires_s = until_us.map_or(claims.exp, |until| claims.exp.min(until / 1_000_000));
        Some(VerifiedToken {
            grant: claims.grant(now_us)?,
            expires_s,
            issued_ms: is_standing.then_some(claims.iat_ms),
        })
    }
}

impl Claims {
    fn sign(&self, key: &SigningKey) -> Result<String, KeyError> {
        let header = Header { kid: Some(key.id.clone()), ..Header::new(Algorithm::EdDSA) };
        Ok(jsonwebtoken::encode(&header, self, &key.signing)?)
    }

    /// `None` if the claims are malformed, not valid yet, or valid for too long.
    fn grant(&self, now_us: u64) -> Option<Grant> {
        if self.nbf > now_us / 1_000_000 + CLOCK_SKEW_S
            || self.exp.saturating_sub(self.nbf) > TTL_MAX.as_secs()
        {
            return None;
        }
        Some(Grant {
            email_confirmed: None,
            caller: Caller { user: UserId::parse(&self.sub).ok()?, role: self.role.parse().ok()? },
            version: self.ver,
            factor_at: self.factor_us.map(Timestamp),
            session: self.sid.as_deref().map(SessionId::parse).transpose().ok()?,
            scopes: self.scp.map(|bits| Scopes::from_bits(bits).unwrap_or_default()),
        })
    }
}

#[cfg(test)]
mod tests;
