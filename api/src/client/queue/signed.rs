//! Reads what a queue has signed: its state, and its terms with the draw. A text without a valid
//! signature is never compared with anything, because anyone could have written it to accuse an
//! honest operator.

use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD as BASE64;
use ring::signature::{ED25519, UnparsedPublicKey};
use serde::Deserialize;
use serde::de::DeserializeOwned;
use serde_json::Value;

use super::{PublishedQueue, QueueDraw};

/// The public keys of a cluster, from `GET /.well-known/jwks.json`.
#[derive(Clone, Debug, Deserialize)]
pub struct QueueKeys {
    keys: Vec<Key>,
}

#[derive(Clone, Debug, Deserialize)]
struct Key {
    kid: String,
    /// The Ed25519 key, in base64url.
    x: String,
}

/// Something that the cluster published earlier, and signed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Saved {
    State(PublishedQueue),
    Terms(Box<QueueDraw>),
}

/// Why a text is not evidence. Each message continues a sentence that names the text.
#[derive(Debug, PartialEq, Eq, thiserror::Error)]
pub enum SignatureError {
    #[error("does not end with a signature: it must be the exact text of the response")]
    Missing,
    #[error("names a key that the cluster does not publish")]
    UnknownKey,
    #[error("has a wrong signature: it must be the exact text of the response")]
    Wrong,
    #[error("is about another event")]
    OtherEvent,
    #[error("is not the state or the terms of a queue")]
    OtherObject,
}

impl QueueKeys {
    /// Reads a saved response of `GET .../queue`, `GET .../queue/draw` or `POST .../queue`
    /// for this event.
    pub fn read_saved(&self, event: &str, text: &[u8]) -> Result<Saved, SignatureError> {
        match self.read("queue", event, text) {
            Err(SignatureError::OtherObject) => {
                self.read("queue_draw", event, text).map(|(terms, _)| Saved::Terms(terms))
            }
            state => state.map(|(state, _)| Saved::State(state)),
        }
    }

    /// Reads the signed part of a text. Also returns the key that signed it.
    pub(super) fn read<T: DeserializeOwned>(
        &self,
        object: &str,
        event: &str,
        text: &[u8],
    ) -> Result<(T, &str), SignatureError> {
        let (signed, id, signature) = split(text).ok_or(SignatureError::Missing)?;
        let key = self.keys.iter().find(|key| key.kid == id).ok_or(SignatureError::UnknownKey)?;
        let (public, signature) = BASE64
            .decode(&key.x)
            .ok()
            .zip(BASE64.decode(signature).ok())
            .ok_or(SignatureError::Wrong)?;
        UnparsedPublicKey::new(&ED25519, public)
            .verify(signed.as_bytes(), &signature)
            .map_err(|_mismatch| SignatureError::Wrong)?;
        let value: Value = serde_json::from_str(&format!("{signed}}}"))
            .map_err(|_invalid| SignatureError::OtherObject)?;
        if value["object"] != object {
            return Err(SignatureError::OtherObject);
        }

        // One key signs for all events.
        if value["event"] != event {
            return Err(SignatureError::OtherEvent);
        }
        Ok((serde_json::from_value(value).map_err(|_invalid| SignatureError::OtherObject)?, &key.x))
    }
}

impl Saved {
    pub(super) fn state(&self) -> Option<&PublishedQueue> {
        if let Self::State(state) = self { Some(state) } else { None }
    }

    pub(super) fn terms(&self) -> Option<&QueueDraw> {
        if let Self::Terms(terms) = self { Some(terms) } else { None }
    }
}

/// The signed part of a text, the id of the key, and the signature.
fn split(text: &[u8]) -> Option<(&str, &str, &str)> {
    let (signed, rest) =
        str::from_utf8(text).ok()?.trim().strip_suffix("\"}")?.rsplit_once(",\"signature\":\"")?;
    let (id, signature) = rest.split_once('.')?;
    Some((signed, id, signature))
}
