//! Bearer credentials: refresh tokens, API keys, mailed links. Each names its account, so that any
//! node finds its group, and holds 256 random bits. A MAC with a key of the cluster rejects forged
//! ones without a look-up or a log entry. The ledger stores only hashes.

use std::net::IpAddr;

use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD as BASE64;
use boxoffice_cluster_config::ids::ClusterId;
use boxoffice_ledger::ids::{EventId, HoldId, Request, SecretHash, UserId};
use boxoffice_ledger::model::merkle::Hash;
use boxoffice_ledger::model::origin::Origin;

use crate::new_id;

/// The purpose of a credential. It is valid for no other. The MAC covers the number of the kind, so
/// numbers never change.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    /// A refresh token of a session.
    Refresh = 0,
    /// An API key.
    Key = 1,
    /// A link to set a password.
    Reset = 2,
    /// A link to confirm a new e-mail address.
    Email = 3,
    /// A link to a guest's tickets.
    Guest = 4,
    /// The token with which a node joins; names the admin who invited it.
    Join = 5,
    /// A link that proves access to the mailbox of an address. Names no account.
    Address = 6,
    /// Part of the device cookie: proves that the account has logged in on this device. Its object
    /// is the account's version at that time.
    Device = 7,
    /// A link that undoes a change of the e-mail address. Its object identifies the change.
    Undo = 8,
    /// A short-lived link with which a guest becomes an account. Its object is the guest's version,
    /// and the time when it expires.
    NewAccount = 9,
}

/// The subject of a credential.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Named {
    pub user: UserId,
    /// The session or the API key; 0 for links.
    pub object: u128,
}

/// Bytes: account, object, secret, MAC.
const BYTES: usize = 16 + 16 + 32 + 32;

/// Creates and verifies credentials. Every node of a cluster gets the same results.
pub struct Credentials {
    seal: [u8; 32],
    hash: [u8; 32],
    follow: [u8; 32],
    draw: [u8; 32],
    reservation: [u8; 32],
    first_admin: String,
}

impl Credentials {
    /// For the cluster with this secret.
    pub fn new(secret: &[u8; 32]) -> Self {
        Self {
            seal: blake3::derive_key("boxoffice 2026 credential seal", secret),
            reservation: blake3::derive_key("boxoffice 2026 reservation link", secret),
            hash: blake3::derive_key("boxoffice 2026 credential hash", secret),
            follow: blake3::derive_key("boxoffice 2026 credential secret that follows", secret),
            draw: blake3::derive_key("boxoffice 2026 draw of a queue", secret),
            first_admin: first_admin_token(secret),
        }
    }

    /// The token in the link of a reservation: its id and a MAC of 16 bytes, in base64url. The MAC
    /// also covers the event. Nothing about it is stored.
    pub fn reservation_token(&self, event: EventId, reservation: HoldId) -> String {
        let id = reservation.0.to_be_bytes();
        let mac = blake3::keyed_hash(&self.reservation, &[event.0.to_be_bytes(), id].concat());
        BASE64.encode([&id, &mac.as_bytes()[..16]].concat())
    }

    /// The reservation of a token; `None` if it was not issued for this event.
    pub fn reservation_of(&self, event: EventId, token: &str) -> Option<HoldId> {
        let id = HoldId(u128::from_be_bytes(*BASE64.decode(token).ok()?.first_chunk()?));
        // Comparing `blake3::Hash` values takes constant time.
        let expected = blake3::hash(self.reservation_token(event, id).as_bytes());
        (blake3::hash(token.as_bytes()) == expected).then_some(id)
    }

    /// The id of the guest for a text that identifies an imported buyer, in the slot of that text.
    /// It is keyed, so that the id of an erased guest does not reveal who they were.
    pub fn imported_guest(&self, buyer: &str, generation: u32) -> UserId {
        let mut hasher = blake3::Hasher::new_keyed(&self.follow);
        hasher.update(b"imported").update(&generation.to_le_bytes()).update(buyer.as_bytes());
        let mut seed = [0; 16];
        hasher.finalize_xof().fill(&mut seed);
        UserId(new_id::in_slot(u128::from_le_bytes(seed), new_id::slot_of_email(buyer)))
    }

    /// A new credential with a random secret.
    pub fn draw(&self, kind: Kind, named: Named) -> String {
        let mut secret = [0; 32];
        secret[..16].copy_from_slice(&new_id::entropy().to_le_bytes());
        secret[16..].copy_from_slice(&new_id::entropy().to_le_bytes());
        self.text(kind, named, &secret)
    }

    /// A credential that is always the same, for links that are mailed repeatedly.
    pub fn stable(&self, kind: Kind, named: Named) -> String {
        let mut hasher = blake3::Hasher::new_keyed(&self.follow);
        hasher
            .update(b"lasting")
            .update(&named.user.0.to_le_bytes())
            .update(&named.object.to_le_bytes());
        self.text(kind, named, hasher.finalize().as_bytes())
    }

    /// The credential that a request creates. A retry of the request gets the same one.
    pub fn of_request(&self, kind: Kind, named: Named, request: Request) -> String {
        let mut hasher = blake3::Hasher::new_keyed(&self.follow);
        hasher
            .update(b"request")
            .update(&request.id.0.to_le_bytes())
            .update(&named.user.0.to_le_bytes());
        self.text(kind, named, hasher.finalize().as_bytes())
    }

    /// The refresh token that replaces another one. It is always the same, so that a lost response
    /// can be repeated. A restored copy has another one: otherwise it would turn a used token into
    /// the current one of its original.
    pub fn next(&self, cluster_id: ClusterId, named: Named, token: &str) -> String {
        let mut hasher = blake3::Hasher::new_keyed(&self.follow);
        hasher.update(b"next").update(&cluster_id.to_wire().to_le_bytes()).update(token.as_bytes());
        self.text(Kind::Refresh, named, hasher.finalize().as_bytes())
    }

    /// Verifies a credential for this use, and returns its subject.
    pub fn read(&self, kind: Kind, text: &str) -> Option<Named> {
        let body = text.strip_prefix(prefix(kind))?;
        if body.len() != BYTES.div_ceil(3) * 4 {
            return None;
        }
        let bytes: [u8; BYTES] = BASE64.decode(body).ok()?.try_into().ok()?;
        let given = blake3::Hash::from_bytes(bytes[64..].try_into().ok()?);
        // Comparing `blake3::Hash` values takes constant time.
        if self.sealed(kind, &bytes[..64]) != given {
            return None;
        }
        let number =
            |from: usize| Some(u128::from_be_bytes(bytes[from..from + 16].try_into().ok()?));
        Some(Named { user: UserId(number(0)?), object: number(16)? })
    }

    /// A credential to mail to an address: it proves access to that mailbox until this time, in
    /// milliseconds since the Unix epoch.
    pub fn of_address(&self, email: &str, until_ms: u64) -> String {
        self.stable(Kind::Address, Named { user: self.address(email), object: until_ms.into() })
    }

    /// Whether a credential proves access to the mailbox of this address.
    pub fn proves_address(&self, text: &str, email: &str, now_ms: u64) -> bool {
        let named = self.read(Kind::Address, text);
        named.is_some_and(|named| {
            named.user == self.address(email) && u128::from(now_ms) < named.object
        })
    }

    /// A hash that replaces the address in such a credential, which others may see.
    fn address(&self, email: &str) -> UserId {
        let mut bytes = [0; 16];
        bytes.copy_from_slice(&self.hash(email).0[..16]);
        UserId(u128::from_le_bytes(bytes))
    }

    /// Identifies an address and its network without revealing them. An IPv6 address counts by its
    /// first 56 bits, which is one household.
    pub fn origin(&self, address: IpAddr) -> Origin {
        let [network, address] = match address.to_canonical() {
            IpAddr::V4(address) => [8, 0].map(|bits| u128::from(address.to_bits() >> bits << bits)),
            IpAddr::V6(address) => [80, 72].map(|bits| address.to_bits() >> bits << bits),
        };
        Origin::new(
            self.short_hash(&network.to_le_bytes()),
            self.short_hash(&address.to_le_bytes()),
        )
    }

    /// A short keyed hash: the ledger recognises a value that others must not learn. Never zero,
    /// which means none.
    pub fn short_hash(&self, known: &[u8]) -> u64 {
        let hash = blake3::keyed_hash(&self.hash, known);
        let bytes = hash.as_bytes();
        u64::from_le_bytes([
            bytes[0], bytes[1], bytes[2], bytes[3], bytes[4], bytes[5], bytes[6], bytes[7],
        ])
        .max(1)
    }

    /// The hash of a credential that the ledger stores.
    pub fn hash(&self, text: &str) -> SecretHash {
        SecretHash(*blake3::keyed_hash(&self.hash, text.as_bytes()).as_bytes())
    }

    /// The secret of the draw in the queue of an event. Each incarnation of the cluster has another
    /// one, because two restores of one backup must not share it.
    pub fn draw_secret(&self, event: EventId, incarnation: u64) -> Hash {
        let mut hasher = blake3::Hasher::new_keyed(&self.draw);
        hasher.update(&event.0.to_le_bytes()).update(&incarnation.to_le_bytes());
        Hash(*hasher.finalize().as_bytes())
    }

    /// The key of a second factor, of the 160 bits that RFC 4226 recommends.
    pub fn totp_key(&self, user: UserId, seed: u64) -> [u8; 20] {
        let mut hasher = blake3::Hasher::new_keyed(&self.follow);
        let mut key = [0; 20];
        hasher
            .update(b"totp")
            .update(&user.0.to_le_bytes())
            .update(&seed.to_le_bytes())
            .finalize_xof()
            .fill(&mut key);
        key
    }

    /// Whether a text is the token that creates the first admin.
    pub fn is_first_admin(&self, text: &str) -> bool {
        blake3::hash(text.as_bytes()) == blake3::hash(self.first_admin.as_bytes())
    }

    fn text(&self, kind: Kind, named: Named, secret: &[u8; 32]) -> String {
        let mut bytes = [0; BYTES];
        bytes[..16].copy_from_slice(&named.user.0.to_be_bytes());
        bytes[16..32].copy_from_slice(&named.object.to_be_bytes());
        bytes[32..64].copy_from_slice(secret);
        let seal = self.sealed(kind, &bytes[..64]);
        bytes[64..].copy_from_slice(seal.as_bytes());
        format!("{}{}", prefix(kind), BASE64.encode(bytes))
    }

    fn sealed(&self, kind: Kind, bytes: &[u8]) -> blake3::Hash {
        let mut hasher = blake3::Hasher::new_keyed(&self.seal);
        hasher.update(&[kind as u8]).update(bytes);
        hasher.finalize()
    }
}

/// The token that creates the first admin of the cluster with this secret.
pub fn first_admin_token(secret: &[u8; 32]) -> String {
    BASE64.encode(blake3::derive_key("boxoffice 2026 first admin", secret))
}

fn prefix(kind: Kind) -> &'static str {
    match kind {
        Kind::Key => "bo_live_",
        Kind::Join => "bo_join_",
        Kind::Refresh
        | Kind::Reset
        | Kind::Email
        | Kind::Address
        | Kind::Guest
        | Kind::Device
        | Kind::Undo
        | Kind::NewAccount => "",
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use boxoffice_ledger::ids::RequestId;

    const NAMED: Named = Named { user: UserId(7 << 90), object: 9 };

    #[test]
    fn a_credential_is_valid_on_every_node_and_for_its_use_only() {
        let one = Credentials::new(&[1; 32]);
        let other = Credentials::new(&[1; 32]);
        const ALL: [Kind; 8] = [
            Kind::Refresh,
            Kind::Key,
            Kind::Reset,
            Kind::Email,
            Kind::Address,
            Kind::Guest,
            Kind::Join,
            Kind::Device,
        ];
        for kind in ALL {
            let text = one.draw(kind, NAMED);
            assert_eq!(other.read(kind, &text), Some(NAMED));
            assert_ne!(one.draw(kind, NAMED), text);
            assert_eq!(one.hash(&text), other.hash(&text));
            for wrong in ALL.into_iter().filter(|wrong| *wrong != kind) {
                assert_eq!(one.read(wrong, &text), None);
            }
            assert_eq!(Credentials::new(&[2; 32]).read(kind, &text), None);
        }
    }

    #[test]
    fn a_changed_credential_is_refused() {
        let credentials = Credentials::new(&[1; 32]);
        let text = credentials.draw(Kind::Key, NAMED);
        for place in 8..text.len() {
            let mut bytes = text.clone().into_bytes();
            bytes[place] = if bytes[place] == b'A' { b'B' } else { b'A' };
            assert_eq!(
                credentials.read(Kind::Key, &String::from_utf8(bytes).unwrap()),
                None,
                "byte {place}"
            );
        }

        for bad in
            ["", "bo_live_", "bo_live_x", &text[..text.len() - 1], &format!("{text}A"), "\u{e4}"]
        {
            assert_eq!(credentials.read(Kind::Key, bad), None, "{bad}");
        }
    }

    #[test]
    fn proof_of_an_address_is_bound_to_it_and_expires() {
        let credentials = Credentials::new(&[1; 32]);
        let text = credentials.of_address("ada@example.com", 1_000);
        assert!(credentials.proves_address(&text, "ada@example.com", 999));
        assert!(
            !credentials.proves_address(&text, "eve@example.com", 999)
                && !credentials.proves_address(&text, "ada@example.com", 1_000)
        );
    }

    #[test]
    fn derived_credentials_are_always_the_same() {
        let credentials = Credentials::new(&[1; 32]);
        let first = credentials.draw(Kind::Refresh, NAMED);
        let [id, of_copy] = [1, 2].map(ClusterId::from_random);
        let second = credentials.next(id, NAMED, &first);
        assert_ne!(credentials.next(of_copy, NAMED, &first), second);
        assert_eq!(credentials.next(id, NAMED, &first), second);
        assert_eq!(credentials.read(Kind::Refresh, &second), Some(NAMED));
        assert_ne!(credentials.next(id, NAMED, &second), second);
        let request = Request { id: RequestId(5), fingerprint: 0 };
        assert_eq!(
            credentials.of_request(Kind::Key, NAMED, request),
            credentials.of_request(Kind::Key, NAMED, request)
        );
    }

    #[test]
    fn every_incarnation_of_a_cluster_has_its_own_draws() {
        let secret = |cluster, event, incarnation| {
            Credentials::new(&[cluster; 32]).draw_secret(EventId(event), incarnation)
        };
        assert_eq!(secret(1, 1, 0), secret(1, 1, 0));
        assert!(
            [secret(2, 1, 0), secret(1, 2, 0), secret(1, 1, 1)]
                .iter()
                .all(|other| *other != secret(1, 1, 0))
        );
    }

    #[test]
    fn there_is_one_first_admin_token() {
        let credentials = Credentials::new(&[1; 32]);
        assert!(credentials.is_first_admin(&first_admin_token(&[1; 32])));
        assert!(
            !credentials.is_first_admin(&first_admin_token(&[2; 32]))
                && !credentials.is_first_admin("")
        );
    }
}
