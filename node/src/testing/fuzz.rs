//! Entry points for fuzzers. Each function parses bytes as they come from a gate, a mailed link, a
//! payment provider or a backup's storage. It returns whether they were accepted, and panics when a
//! value does not survive a round trip. [`seeds`] returns valid inputs.

use boxoffice_cluster_config::file::TicketKeys;
use boxoffice_ledger::ids::{EventId, Slot, TicketId, UserId};
use boxoffice_ledger::time::Timestamp;

use crate::accounts::credentials::{Credentials, Kind, Named};
use crate::payments::{signature, stripe};
use crate::tickets::keys::Keyring;
use crate::tickets::pass::Pass;

pub use crate::backup::fuzz::{backup_frame, backup_object, plain_backup_object};

const SECRET: [u8; 32] = [7; 32];
const NOW_S: u64 = 1_790_000_000;

/// The code of a ticket, as a gate scans it.
pub fn ticket_code(bytes: &[u8]) -> bool {
    let (Ok(text), Ok(keys)) =
        (std::str::from_utf8(bytes), Keyring::new(&SECRET, &TicketKeys::default()))
    else {
        return false;
    };
    let Some(pass) = keys.verify(text) else { return false };
    assert_eq!(keys.sign(&pass), text, "a pass has one code");
    true
}

/// A mailed link, a refresh token, an API key or a join token.
pub fn credential(bytes: &[u8]) -> bool {
    let Ok(text) = std::str::from_utf8(bytes) else { return false };
    let credentials = Credentials::new(&SECRET);
    [Kind::Refresh, Kind::Key, Kind::Reset, Kind::Email, Kind::Guest, Kind::Join]
        .into_iter()
        .any(|kind| credentials.read(kind, text).is_some())
}

/// A webhook message of the payment provider: its signature on the first line, then its body.
pub fn provider_message(bytes: &[u8]) -> bool {
    let Some(end) = bytes.iter().position(|byte| *byte == b'\n') else { return false };
    let Ok(header) = std::str::from_utf8(&bytes[..end]) else { return false };
    stripe::receive(&[b"whsec_1".to_vec()], "arena", &bytes[end + 1..], header, NOW_S).is_ok()
}

/// The body of a message with a valid signature.
pub fn signed_message(body: &[u8]) -> bool {
    let header = signature::sign(b"whsec_1", NOW_S, body);
    stripe::receive(&[b"whsec_1".to_vec()], "arena", body, &header, NOW_S).is_ok()
}

/// Valid inputs, each with the name of the function that accepts it.
///
/// # Errors
/// When the operating system has no random source.
pub fn seeds() -> anyhow::Result<Vec<(&'static str, Vec<u8>)>> {
    let slot = Slot::new(9);
    let pass = Pass {
        event: EventId::new(1_790_000_000_000, slot, 1),
        ticket: TicketId::new(1_790_000_000_000, slot, 2),
        epoch: 3,
        place: 4,
        not_before: Timestamp(NOW_S * 1_000_000),
        not_after: Timestamp((NOW_S + 3600) * 1_000_000),
    };
    let named = Named { user: UserId::new(1, slot, 5), object: 77 };
    let credentials = Credentials::new(&SECRET);
    let message = |kind: &str, object: &str| {
        format!(
            r#"{{"id":"evt_1","type":"{kind}","created":1790000000,"data":{{"object":{object}}}}}"#
        )
        .into_bytes()
    };
    let refund = concat!(
        r#"{"object":"refund","amount":5,"status":"succeeded","payment_intent":"pi_1","#,
        r#""metadata":{"refund":"x"}}"#
    );
    let refund = message("refund.updated", refund);
    let message = message("charge.succeeded", r#"{"object":"charge","payment_intent":"pi_1"}"#);
    let signed =
        [signature::sign(b"whsec_1", NOW_S, &message).as_bytes(), b"\n", &message[..]].concat();
    let mut all = vec![
        ("ticket_code", Keyring::new(&SECRET, &TicketKeys::default())?.sign(&pass).into_bytes()),
        ("credential", credentials.draw(Kind::Join, named).into_bytes()),
        ("credential", credentials.draw(Kind::Refresh, named).into_bytes()),
        ("provider_message", signed),
        ("signed_message", message),
        ("signed_message", refund),
    ];
    all.extend(crate::backup::fuzz::seeds()?);
    Ok(all)
}
