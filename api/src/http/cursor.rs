//! Cursors of lists. They are opaque to clients and signed for their list, so that clients cannot
//! construct them.

use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD as BASE64;

/// Bytes of the signature in a cursor.
const TAG_BYTES: usize = 8;

/// Signs and opens cursors. All nodes of a cluster accept the same cursors.
pub struct Cursors {
    key: [u8; 32],
}

impl Cursors {
    /// Derives the key from the cluster's secret.
    pub fn new(secret: &[u8; 32]) -> Self {
        Self { key: blake3::derive_key("boxoffice 2026-11 cursors of lists", secret) }
    }

    /// The cursor for a position in a list.
    pub fn seal(&self, list: &str, place: &str) -> String {
        BASE64.encode([&self.tag(list, place)[..], place.as_bytes()].concat())
    }

    /// The position of a cursor. `None` if the cursor does not belong to this list.
    pub fn open(&self, list: &str, cursor: &str) -> Option<String> {
        let bytes = BASE64.decode(cursor).ok()?;
        let (tag, place) = bytes.split_at_checked(TAG_BYTES)?;
        let place = std::str::from_utf8(place).ok()?;
        (tag == self.tag(list, place)).then(|| place.to_owned())
    }

    fn tag(&self, list: &str, place: &str) -> [u8; TAG_BYTES] {
        let mut hasher = blake3::Hasher::new_keyed(&self.key);
        hasher.update(list.as_bytes()).update(b"\0").update(place.as_bytes());
        let mut tag = [0; TAG_BYTES];
        tag.copy_from_slice(&hasher.finalize().as_bytes()[..TAG_BYTES]);
        tag
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_cursor_is_valid_for_its_own_list_only() {
        let cursors = Cursors::new(&[7; 32]);
        let sealed = cursors.seal("events by start", "5.0.evt_1");
        assert_eq!(cursors.open("events by start", &sealed).as_deref(), Some("5.0.evt_1"));
        assert_eq!(cursors.open("events", &sealed), None);
        assert_eq!(Cursors::new(&[8; 32]).open("events by start", &sealed), None);
        for bad in ["", "5.0.evt_1", "AAAAAAAAAAA", "????"] {
            assert_eq!(cursors.open("events by start", bad), None, "{bad}");
        }
    }
}
