//! The cryptography for tokens: Ed25519 from ring. TLS uses ring too, so the binary contains only
//! one cryptographic library.
//!
//! The token library uses the provider that the process installs. This one supports only Ed25519
//! and returns an error for every other algorithm.

use std::num::NonZeroUsize;
use std::sync::{Arc, LazyLock};

use jsonwebtoken::crypto::{CryptoProvider, JwtSigner, JwtVerifier, KeyUtils};
use jsonwebtoken::errors::{ErrorKind, Result};
use jsonwebtoken::signature::{Error, Signer, Verifier};
use jsonwebtoken::{Algorithm, DecodingKey, EncodingKey};
use lru::LruCache;
use parking_lot::Mutex;
use ring::signature::{ED25519, Ed25519KeyPair, KeyPair, UnparsedPublicKey};

static PROVIDER: CryptoProvider = CryptoProvider {
    signer_factory: signer,
    verifier_factory: verifier,
    key_utils: KeyUtils::new_unimplemented(),
};

/// The key pairs in use, by the hash of their private key. The token library asks for a new signer
/// for each token, and deriving a pair takes as long as signing.
static PAIRS: LazyLock<Mutex<LruCache<blake3::Hash, Arc<Ed25519KeyPair>>>> =
    LazyLock::new(|| Mutex::new(LruCache::new(PAIRS_MAX)));
const PAIRS_MAX: NonZeroUsize = NonZeroUsize::new(4).expect("it is not zero");

/// Installs the provider for this process. Must be called before the token library signs or
/// verifies. Further calls have no effect.
pub fn install() {
    let _ = PROVIDER.install_default();
}

/// The public key for this seed.
///
/// # Errors
/// If the library refuses the seed.
pub fn public(seed: &[u8; 32]) -> Result<[u8; 32]> {
    let pair =
        Ed25519KeyPair::from_seed_unchecked(seed).map_err(|_invalid| ErrorKind::InvalidEddsaKey)?;
    let bytes = pair
        .public_key()
        .as_ref()
        .try_into()
        .map_err(|_wrong_length| ErrorKind::InvalidEddsaKey)?;
    Ok(bytes)
}

fn signer(algorithm: &Algorithm, key: &EncodingKey) -> Result<Box<dyn JwtSigner>> {
    only_eddsa(*algorithm)?;
    // Keys are created from a seed alone, so there is no public key to compare with.
    let derive = || Ed25519KeyPair::from_pkcs8_maybe_unchecked(key.as_bytes()).map(Arc::new);
    let pair = PAIRS.lock().try_get_or_insert(blake3::hash(key.as_bytes()), derive).cloned();
    Ok(Box::new(Ed25519Signer(pair.map_err(|_invalid| ErrorKind::InvalidEddsaKey)?)))
}

fn verifier(algorithm: &Algorithm, key: &DecodingKey) -> Result<Box<dyn JwtVerifier>> {
    only_eddsa(*algorithm)?;
    let public = key.try_get_as_bytes()?.to_vec();
    Ok(Box::new(Ed25519Verifier(UnparsedPublicKey::new(&ED25519, public))))
}

fn only_eddsa(algorithm: Algorithm) -> Result<()> {
    if algorithm == Algorithm::EdDSA { Ok(()) } else { Err(ErrorKind::InvalidAlgorithm.into()) }
}

struct Ed25519Signer(Arc<Ed25519KeyPair>);

impl Signer<Vec<u8>> for Ed25519Signer {
    fn try_sign(&self, message: &[u8]) -> std::result::Result<Vec<u8>, Error> {
        Ok(self.0.sign(message).as_ref().to_vec())
    }
}

impl JwtSigner for Ed25519Signer {
    fn algorithm(&self) -> Algorithm {
        Algorithm::EdDSA
    }
}

struct Ed25519Verifier(UnparsedPublicKey<Vec<u8>>);

impl Verifier<Vec<u8>> for Ed25519Verifier {
    fn verify(&self, message: &[u8], signature: &Vec<u8>) -> std::result::Result<(), Error> {
        self.0.verify(message, signature).map_err(|_mismatch| Error::new())
    }
}

impl JwtVerifier for Ed25519Verifier {
    fn algorithm(&self) -> Algorithm {
        Algorithm::EdDSA
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn no_other_algorithm_signs_or_checks() {
        for algorithm in [Algorithm::HS256, Algorithm::RS256, Algorithm::ES256] {
            assert!(signer(&algorithm, &EncodingKey::from_secret(b"secret").unwrap()).is_err());
            assert!(verifier(&algorithm, &DecodingKey::from_secret(b"secret").unwrap()).is_err());
        }
        assert!(signer(&Algorithm::EdDSA, &EncodingKey::from_ed_der(b"no key")).is_err());
    }
}
