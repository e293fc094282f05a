//! The tokens in members' links to a personal code. Every node can check one without a look-up,
//! and nothing about them is stored.
//!
//! ```text
//!  MAC (16 bytes), event (16), person (16), code (the rest), in base64url
//! ```
//! The person is a keyed hash of the event and the member, so neither a link nor the ledger reveals
//! who that is. It is the same for all codes of an event, because they share the limit per buyer.

use axum::http::{HeaderMap, HeaderName};
use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD as BASE64;
use boxoffice_ledger::ids::{EventId, PersonId};

/// The header with a token.
pub const MEMBER: HeaderName = HeaderName::from_static("boxoffice-member");

/// Longest token that is checked. A code of 40 letters with four bytes each needs 278.
const TOKEN_BYTES_MAX: usize = 300;

/// The content of a token.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CodeMember {
    pub event: EventId,
    /// In its normal form.
    pub code: String,
    pub person: PersonId,
}

/// Issues and reads tokens.
pub struct MemberTokens {
    person_key: [u8; 32],
    mac_key: [u8; 32],
}

impl MemberTokens {
    /// The tokens of the cluster with this secret.
    pub fn new(secret: &[u8; 32]) -> Self {
        Self {
            person_key: blake3::derive_key("boxoffice 2026 member", secret),
            mac_key: blake3::derive_key("boxoffice 2026 member link", secret),
        }
    }

    /// `member` is the house's name or number for a person. Case and extra spaces do not matter.
    pub fn issue(&self, event: EventId, code: &str, member: &str) -> String {
        let name = member.split_whitespace().collect::<Vec<_>>().join(" ").to_lowercase();
        let event = event.0.to_be_bytes();
        let person = short_hash(&self.person_key, &[&event[..], name.as_bytes()].concat());
        let content = [&event[..], &person[..], code.as_bytes()].concat();
        BASE64.encode([&short_hash(&self.mac_key, &content)[..], &content[..]].concat())
    }

    /// `None` if the request has no token, or a damaged one. Its code may have ended.
    pub fn read(&self, headers: &HeaderMap) -> Option<CodeMember> {
        let token = headers.get(MEMBER).filter(|token| token.len() <= TOKEN_BYTES_MAX)?;
        let bytes = BASE64.decode(token.as_bytes()).ok()?;
        let (mac, content) = bytes.split_first_chunk::<16>()?;
        // Comparing `blake3::Hash` values takes constant time.
        if blake3::hash(mac) != blake3::hash(&short_hash(&self.mac_key, content)) {
            return None;
        }

        let (event, rest) = content.split_first_chunk::<16>()?;
        let (person, code) = rest.split_first_chunk::<16>()?;
        Some(CodeMember {
            event: EventId(u128::from_be_bytes(*event)),
            code: String::from_utf8(code.to_vec()).ok()?,
            person: PersonId(u128::from_be_bytes(*person)),
        })
    }
}

fn short_hash(key: &[u8; 32], content: &[u8]) -> [u8; 16] {
    let mut short = [0; 16];
    short.copy_from_slice(&blake3::keyed_hash(key, content).as_bytes()[..16]);
    short
}

#[cfg(test)]
mod tests {
    use super::*;

    const EVENT: EventId = EventId(7 << 90);

    fn read(token: &str) -> Option<CodeMember> {
        let mut headers = HeaderMap::new();
        headers.insert(MEMBER, token.parse().unwrap());
        MemberTokens::new(&[1; 32]).read(&headers)
    }

    #[test]
    fn only_an_unchanged_token_of_this_cluster_is_valid() {
        let code = "\u{20000}".repeat(40);
        let token = MemberTokens::new(&[1; 32]).issue(EVENT, &code, "ada");
        let member = read(&token).unwrap();
        assert_eq!((member.event, &member.code), (EVENT, &code));
        assert_eq!(read(&MemberTokens::new(&[2; 32]).issue(EVENT, &code, "ada")), None);
        for place in 0..token.len() {
            let (start, end) = token.split_at(place);
            let other = if end.starts_with('A') { 'B' } else { 'A' };
            assert_eq!(read(start), None, "cut at {place}");
            assert_eq!(read(&format!("{start}{other}{}", &end[1..])), None, "letter {place}");
        }
    }

    #[test]
    fn a_member_is_one_person_in_each_event() {
        let tokens = MemberTokens::new(&[1; 32]);
        let person = |event, code, member| read(&tokens.issue(event, code, member)).unwrap().person;
        let ada = person(EVENT, "FANS", "Ada M\u{fc}ller");
        assert_eq!(person(EVENT, "CLUB", " ada \u{a0}M\u{dc}LLER "), ada);
        assert_ne!(person(EVENT, "FANS", "Ada Miller"), ada);
        assert_ne!(person(EventId(8 << 90), "FANS", "Ada M\u{fc}ller"), ada);
    }
}
