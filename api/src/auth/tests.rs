//! Tests with valid and invalid tokens.

use boxoffice_ledger::command::Role;
use boxoffice_ledger::ids::Slot;
use boxoffice_ledger::time::Timestamp;

use super::*;

const NOW_US: u64 = 1_790_000_000_000_000;
const TTL: Duration = Duration::from_secs(900);

fn tokens() -> Tokens {
    Tokens::new("test", &[1; 32]).unwrap()
}

fn caller() -> Caller {
    Caller { user: UserId::new(5, Slot::new(7), 9), role: Role::Coordinator }
}

/// The grant of a token that was issued with the cluster's secret.
fn ada() -> Grant {
    Grant {
        caller: caller(),
        version: None,
        session: None,
        scopes: None,
        factor_at: None,
        email_confirmed: None,
    }
}

/// A token with any header and claims, signed by `sign`.
fn forged(header: &str, claims: &str, sign: impl Fn(&str) -> String) -> String {
    let message = format!("{}.{}", BASE64.encode(header), BASE64.encode(claims));
    let signature = sign(&message);
    format!("{message}.{signature}")
}

fn claims() -> String {
    format!(
        concat!(
            r#"{{"iss":"test","aud":"test","sub":"{}","role":"operator","#,
            r#""iat":1,"nbf":{},"jti":"x","exp":{}}}"#
        ),
        caller().user,
        NOW_US / 1_000_000,
        NOW_US / 1_000_000 + 60
    )
}

#[test]
fn a_token_identifies_its_caller_on_every_node() {
    let token = tokens().issue(caller(), TTL, NOW_US).unwrap();
    let node = tokens();
    assert_eq!(node.check(&token, NOW_US), Some(ada()));
    assert_eq!(node.check(&token, NOW_US), Some(ada()), "from memory");
    assert!(token.len() < 512, "{}", token.len());
}

#[test]
fn an_expired_token_is_refused_even_if_it_is_cached() {
    let node = tokens();
    let token = node.issue(caller(), TTL, NOW_US).unwrap();
    let last = NOW_US + 899 * 1_000_000;
    assert_eq!(node.check(&token, last), Some(ada()));
    assert_eq!(node.check(&token, last + 1_000_000), None);
    assert_eq!(tokens().check(&token, last + 1_000_000), None);
}

#[test]
fn tokens_of_other_clusters_and_keys_are_refused() {
    let token = Tokens::new("test", &[2; 32]).unwrap().issue(caller(), TTL, NOW_US).unwrap();
    assert_eq!(tokens().check(&token, NOW_US), None);
    let token = Tokens::new("other", &[1; 32]).unwrap().issue(caller(), TTL, NOW_US).unwrap();
    assert_eq!(tokens().check(&token, NOW_US), None);
}

#[test]
fn every_changed_byte_is_noticed() {
    let node = tokens();
    let token = node.issue(caller(), TTL, NOW_US).unwrap();
    for at in (0..token.len()).step_by(7) {
        let mut bytes = token.clone().into_bytes();
        bytes[at] = if bytes[at] == b'A' { b'B' } else { b'A' };
        let changed = String::from_utf8(bytes).unwrap();
        // The last character of a base-64 part may hold unused bits; those do not change the
        // token's meaning.
        if changed != token && node.check(&changed, NOW_US).is_some() {
            assert!(at + 1 == token.len(), "byte {at}");
        }
    }
}

#[test]
fn the_algorithm_is_not_the_tokens_to_choose() {
    let node = tokens();
    let public = node.standing.public()["x"].as_str().unwrap().to_owned();
    let none = forged(r#"{"alg":"none","typ":"JWT"}"#, &claims(), |_| String::new());
    assert_eq!(node.check(&none, NOW_US), None);

    let unsigned =
        forged(&format!(r#"{{"alg":"EdDSA","kid":"{}"}}"#, node.standing.id), &claims(), |_| {
            String::new()
        });
    assert_eq!(node.check(&unsigned, NOW_US), None);

    for secret in [public.as_bytes().to_vec(), BASE64.decode(&public).unwrap()] {
        let key = ::ring::hmac::Key::new(::ring::hmac::HMAC_SHA256, &secret);
        let hmac = forged(
            &format!(r#"{{"alg":"HS256","kid":"{}"}}"#, node.standing.id),
            &claims(),
            |message| BASE64.encode(::ring::hmac::sign(&key, message.as_bytes())),
        );
        assert_eq!(node.check(&hmac, NOW_US), None);
    }
}

#[test]
fn a_key_id_is_only_compared() {
    let node = tokens();
    for kid in ["../../etc/passwd", "' or 1=1 --", "", "0123456789abcdef"] {
        let header = Header { kid: Some(kid.into()), ..Header::new(Algorithm::EdDSA) };
        let claims: Claims = serde_json::from_str(&claims()).unwrap();
        let token = jsonwebtoken::encode(&header, &claims, &node.standing.signing).unwrap();
        assert_eq!(node.check(&token, NOW_US), None, "{kid}");
    }
}

#[test]
fn a_session_token_contains_its_grant() {
    let grant = Grant { version: Some(7), session: Some(SessionId(5)), ..ada() };
    let token = tokens().grant(&grant, TTL, NOW_US).unwrap();
    assert_eq!(tokens().check(&token, NOW_US), Some(grant));
    assert_ne!(
        tokens().grant(&grant, TTL, NOW_US).unwrap(),
        token,
        "each token has a name of its own"
    );
    assert_eq!(
        tokens().check(&token, NOW_US - 61_000_000),
        None,
        "not before it was made, but for the clocks' difference"
    );
    assert!(token.len() < 600, "{}", token.len());
}

#[test]
fn the_issuer_caches_a_token_and_accepts_no_more_than_other_nodes() {
    let node = tokens();
    let grant = Grant { session: Some(SessionId(5)), email_confirmed: Some(true), ..ada() };
    let token = node.grant(&grant, TTL, NOW_US).unwrap();
    let hash = node.hash(&token);
    assert!(node.shard(hash).lock().contains_key(&hash));
    for at in [NOW_US, NOW_US + 899_000_000, NOW_US + 900_000_000] {
        assert_eq!(node.check(&token, at), tokens().check(&token, at));
    }
    assert_eq!(node.check(&node.grant(&grant, 2 * TTL_MAX, NOW_US).unwrap(), NOW_US), None);

    node.use_keys(None, &[rotated(NOW_US)]).unwrap();
    assert_eq!(node.check(&token, NOW_US), None, "its key is gone");
}

#[test]
fn a_rotated_key_is_valid_until_its_last_token_has_expired() {
    let node = tokens();
    let late = tokens();
    let old = node.grant(&ada(), TTL, NOW_US).unwrap();
    let until = NOW_US + 900_000_000;
    let epochs =
        [KeyEpoch { until: Some(Timestamp(until)), ..KeyEpoch::default() }, rotated(NOW_US)];
    assert!(node.use_keys(None, &epochs).unwrap() && !node.use_keys(None, &epochs).unwrap());

    let new = node.grant(&ada(), TTL, NOW_US + 1).unwrap();
    assert_eq!((node.check(&old, until - 1_000_000), node.check(&old, until)), (Some(ada()), None));
    // A node that has not learned of the rotation already accepts the next key.
    assert_eq!(late.check(&new, NOW_US + 1), Some(ada()));
    // A node that starts after the old key has expired does not know it.
    let fresh = tokens();
    fresh.use_keys(None, &epochs[1..]).unwrap();
    assert_eq!((fresh.check(&old, NOW_US), fresh.check(&new, NOW_US + 1)), (None, Some(ada())));
    assert_eq!(node.public_keys().len(), 5);
}

#[test]
fn a_restored_copy_shares_the_tokens_of_operators_and_gates_but_not_of_sessions() {
    let [original, other_node, copy] = [1, 1, 2].map(|id| {
        let node = tokens();
        node.use_keys(ClusterId::from_wire(id), &[KeyEpoch::default()]).unwrap();
        node
    });
    let session = original.grant(&ada(), TTL, NOW_US).unwrap();
    assert!(other_node.check(&session, NOW_US).is_some());
    assert_eq!((copy.check(&session, NOW_US), tokens().check(&session, NOW_US)), (None, None));
    for token in [
        original.issue(caller(), TTL, NOW_US),
        original.issue_for_scans(caller().user, TTL, NOW_US),
    ] {
        assert!(copy.check(&token.unwrap(), NOW_US).is_some());
    }
}

/// The key of the first rotation, at this time.
fn rotated(at_us: u64) -> KeyEpoch {
    KeyEpoch { number: 1, until: None, since: Timestamp(at_us) }
}

#[test]
fn tokens_of_the_command_line_end_with_a_rotation() {
    let node = tokens();
    let fresh = tokens();
    let [before, after] =
        [NOW_US, NOW_US + 2000].map(|at| tokens().issue(caller(), TTL, at).unwrap());
    assert_eq!(node.check(&before, NOW_US), Some(ada()), "now it is cached");
    for node in [node, fresh] {
        node.use_keys(None, &[rotated(NOW_US + 1000)]).unwrap();
        assert_eq!(
            [&before, &after].map(|token| node.check(token, NOW_US + 2000)),
            [None, Some(ada())]
        );
    }
}

#[test]
fn a_rotation_counts_even_if_another_request_has_just_read_it() {
    let node = tokens();
    let token = node.issue(caller(), TTL, NOW_US).unwrap();
    assert_eq!(node.check_with_current_keys(&token, NOW_US, || false), Some(ada()));
    let overtaken = || {
        node.use_keys(None, &[rotated(NOW_US + 1000)]).unwrap();
        false
    };
    assert_eq!(node.check_with_current_keys(&token, NOW_US + 2000, overtaken), None);
}

#[test]
fn a_rotation_by_clocks_that_were_ahead_does_not_lock_operators_out() {
    let node = tokens();
    node.use_keys(None, &[rotated(NOW_US + 3600 * 1_000_000)]).unwrap();
    assert_eq!(node.check(&node.issue(caller(), TTL, NOW_US).unwrap(), NOW_US), Some(ada()));
}

#[test]
fn a_token_for_more_than_30_days_is_refused() {
    let grant =
        |ttl, now_us| tokens().check(&tokens().issue(caller(), ttl, NOW_US).unwrap(), now_us);
    assert_eq!(grant(TTL_MAX, NOW_US), Some(ada()));
    let longer = TTL_MAX + Duration::from_secs(1);
    assert_eq!(
        [grant(longer, NOW_US), grant(longer, NOW_US + 5_000_000), grant(Duration::MAX, NOW_US)],
        [None; 3]
    );
}

#[test]
fn nonsense_is_refused() {
    let node = tokens();
    let long = "a".repeat(100_000);
    for text in ["", ".", "..", "a.b.c", "\u{0}", &long] {
        assert_eq!(node.check(text, NOW_US), None);
    }
}

#[test]
fn memory_is_bounded() {
    let node = tokens();
    let shard = &node.seen[0];
    for number in 0..2 * SHARD_TOKENS_MAX as u128 {
        let mut hash = [0_u8; 16];
        hash[8..].copy_from_slice(&(number as u64).to_le_bytes());
        shard
            .lock()
            .insert(hash, VerifiedToken { grant: ada(), expires_s: u64::MAX, issued_ms: None });
        if shard.lock().len() >= SHARD_TOKENS_MAX {
            break;
        }
    }

    for number in 0..200 {
        let token = node.issue(caller(), Duration::from_secs(900 + number), NOW_US).unwrap();
        assert!(node.check(&token, NOW_US).is_some());
    }
    assert!(shard.lock().len() <= SHARD_TOKENS_MAX);
}
