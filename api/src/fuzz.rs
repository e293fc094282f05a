//! Entry points for fuzzers. Each function parses bytes of a request, returns whether they were
//! accepted, and panics if the parsed value breaks an invariant. [`seeds`] returns valid input to
//! start with.

use axum::http::{HeaderName, HeaderValue, Request, Uri};
use boxoffice_ledger::ids::{
    EventId, HoldId, MediaHash, OrderId, PerformerId, PersonId, TicketId, UserId, VenueId,
};
use boxoffice_ledger::model::change::ChangeId;

use crate::auth::Tokens;
use crate::auth::api_key;
use crate::auth::pass::{Pass, Passes};
use crate::backend::{Caller, Revision};
use crate::config::Network;
use crate::endpoint::{authenticate, extract};
use crate::http::check::{self, Check};
use crate::http::cursor::Cursors;
use crate::http::idempotency;
use crate::http::json;
use crate::route::booking::price_policy::body::{LevelTerms, PricePolicyBody};
use crate::route::routes;

const SECRET: [u8; 32] = [7; 32];
const NOW_US: u64 = 1_790_000_000_000_000;

fn policy(body: &[u8]) -> bool {
    let Ok(body) = json::parse::<PricePolicyBody>(body) else { return false };
    let mut check = Check::default();
    let terms = LevelTerms { price: Some(1000), ..LevelTerms::UNKNOWN };
    let _ = body.policy(&mut check, "/policy", terms);
    check.done().is_ok()
}

/// Parses a request body. The input is the id of an operation, or `policy` for a price policy with
/// its checks, then a space and the body.
pub fn request_body(bytes: &[u8]) -> bool {
    let mut parts = bytes.splitn(2, |byte| *byte == b' ');
    let id = parts.next().unwrap_or_default();
    let body = parts.next().unwrap_or_default();
    if id == b"policy" {
        return policy(body);
    }
    let route = routes().all.iter().find(|route| route.operation.id.as_bytes() == id);
    route
        .and_then(|route| route.operation.body.as_ref())
        .is_some_and(|expected| (expected.parses)(body))
}

/// Parses the head of a request: the target in the first line, and headers in the others.
pub fn request_head(bytes: &[u8]) -> bool {
    let mut lines = bytes.split(|byte| *byte == b'\n');
    let Some(uri) = lines.next().and_then(|line| Uri::try_from(line).ok()) else { return false };
    let mut request = Request::builder().uri(uri);
    for line in lines {
        let Some(colon) = line.iter().position(|byte| *byte == b':') else { continue };
        let name = HeaderName::from_bytes(line[..colon].trim_ascii());
        let value = HeaderValue::from_bytes(line[colon + 1..].trim_ascii());
        if let (Ok(name), Ok(value)) = (name, value) {
            request = request.header(name, value);
        }
    }

    let Ok(request) = request.body(()) else { return false };
    let (parts, ()) = request.into_parts();
    let key = idempotency::key_of(&parts.headers);
    if let Ok(Some(key)) = key {
        assert!((1..=255).contains(&key.len()));
    }

    let _ = authenticate::prefixed_cookie(&parts.headers, "", "session");
    let query = extract::check_query(&parts.uri, &["limit", "cursor", "q", "from", "to", "city"]);
    key.is_ok()
        && query.is_ok()
        && extract::requested_freshness(&parts.headers, parts.uri.query()).is_ok()
}

/// Asserts that the text form of a parsed value parses to the same value. Returns whether the text
/// was accepted.
fn same<T: ToString, E>(text: &str, read: impl Fn(&str) -> Result<T, E>) -> bool {
    let Ok(value) = read(text) else { return false };
    let again = read(&value.to_string()).map(|again| again.to_string());
    assert_eq!(again.ok(), Some(value.to_string()), "{text:?}");
    true
}

/// Parses a text that identifies something: an id, a revision, a time, an address.
pub fn word(bytes: &[u8]) -> bool {
    let Ok(text) = std::str::from_utf8(bytes) else { return false };
    let _ = (
        check::timestamp(text),
        check::timestamp_or_day(text),
        api_key::is_key(text),
        extract::number::<u64>(text),
    );
    let named = [
        same(text, EventId::parse),
        same(text, HoldId::parse),
        same(text, OrderId::parse),
        same(text, TicketId::parse),
        same(text, UserId::parse),
        same(text, VenueId::parse),
        same(text, PerformerId::parse),
        same(text, str::parse::<MediaHash>),
        same(text, |text| ChangeId::parse(text).ok_or(())),
        same(text, |text| Revision::parse(text).ok_or(())),
    ];
    let email = check::email(text);
    assert!(
        email.as_ref().is_none_or(|email| check::email(email).as_ref() == Some(email)),
        "{text:?}"
    );
    named.contains(&true) || email.is_some() || Network::parse(text).is_some()
}

/// Checks a text that requires the secret to create: a cursor, a pass of a queue or an access
/// token.
pub fn sealed(bytes: &[u8]) -> bool {
    let Ok(text) = std::str::from_utf8(bytes) else { return false };
    if let Some(pass) = text.strip_prefix("pass ") {
        let passes = Passes::new(&SECRET);
        let event = EventId(7);
        let found = passes.read(event, pass);
        assert!(found.is_none_or(|found| passes.issue(event, found) == pass), "{text:?}");
        return found.is_some();
    }
    match text.strip_prefix("cursor ") {
        Some(cursor) => Cursors::new(&SECRET).open("events", cursor).is_some(),
        None => {
            Tokens::new("arena", &SECRET).is_ok_and(|tokens| tokens.check(text, NOW_US).is_some())
        }
    }
}

/// Valid input, with the name of the function that parses it.
pub fn seeds() -> Vec<(&'static str, Vec<u8>)> {
    let bodies = [
        concat!(
            r#"createHold {"seats":[3,"A-1-2"],"expect_total":{"amount":5,"currency":"EUR"},"#,
            r#""promo":"EARLY"}"#
        ),
        r#"createHold {"areas":[{"area":"Floor","quantity":2}]}"#,
        concat!(
            r#"createEvent {"name":"A","venue":"ven_1","starts_at":"2031-01-01T19:00:00Z","#,
            r#""currency":"EUR","prices":{"Floor":1}}"#
        ),
        r#"policy {"type":"tiers","tiers":[{"places":2,"price":1000},{"price":1500}]}"#,
        concat!(
            r#"policy {"type":"tiers","tiers":[{"name":"Early","until":"2031-01-01T00:00:00Z","#,
            r#""price":1000},{"price":1500}]}"#
        ),
        r#"policy {"type":"scarcity","floor":800,"ceiling":2000}"#,
    ];

    // Some routes take no JSON, or parse it themselves.
    let examples = routes()
        .all
        .iter()
        .map(|route| format!("{} {}", route.operation.id, route.operation.example));
    let examples = examples.filter(|example| request_body(example.as_bytes()));
    let mut all: Vec<_> = bodies
        .map(String::from)
        .into_iter()
        .chain(examples)
        .map(|body| ("request_body", body.into_bytes()))
        .collect();
    let heads = [
        "/event?limit=5&consistency=linearizable\nIdempotency-Key: a-key\nX-Request-Id: 7",
        "/event/search/evening?q=a%20b&from=2031-01-01&min_index=3:81263\n\
         Cookie: session=abc; other=1",
        "/event/evt_00000000000000000000000000/seat?cursor=AAAA\n\
         Boxoffice-Min-Revision: 3:81263,1:7\nIf-Match: \"3\"",
    ];
    all.extend(heads.map(|head| ("request_head", head.as_bytes().to_vec())));
    let event = EventId::new(1_790_000_000_000, boxoffice_ledger::ids::Slot::new(9), 1).to_string();
    let change = ChangeId { group: 3, index: 81_263, number: 7 }.to_string();
    for word in [
        event.as_str(),
        &change,
        "3:81263",
        "12:9:4",
        "ada@example.com",
        "10.0.0.0/8",
        "fe80::1/64",
    ] {
        all.push(("word", word.as_bytes().to_vec()));
    }
    all.push((
        "sealed",
        format!("pass {}", Passes::new(&SECRET).issue(EventId(7), Pass::Email(PersonId(5))))
            .into_bytes(),
    ));
    all.push((
        "sealed",
        format!("cursor {}", Cursors::new(&SECRET).seal("events", "5.0.evt_1")).into_bytes(),
    ));
    let caller = Caller {
        user: UserId::new(0, boxoffice_ledger::ids::Slot::new(3), 5),
        role: boxoffice_ledger::command::Role::Customer,
    };
    let token = Tokens::new("arena", &SECRET)
        .and_then(|tokens| tokens.issue(caller, std::time::Duration::from_secs(900), NOW_US));
    all.extend(token.map(|token| ("sealed", token.into_bytes())));
    all
}
