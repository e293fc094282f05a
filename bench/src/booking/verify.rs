//! Verifies a run: every node must show exactly the acknowledged sales as sold.

use std::collections::BTreeSet;
use std::time::{Duration, Instant};

use anyhow::Context;
use boxoffice_api::client::Client;
use serde_json::Value;

use super::load::Tally;

/// How long a node may take to catch up with the acknowledged sales.
const TIMEOUT: Duration = Duration::from_secs(20);

/// All differences, as text.
pub async fn check(
    nodes: &[Client],
    event: &str,
    seats: usize,
    tally: &Tally,
) -> anyhow::Result<Vec<String>> {
    let mut violations = Vec::new();
    let mut sold = BTreeSet::new();
    for sale in &tally.sales {
        if !sold.insert(sale.seat) {
            violations.push(format!("seat number {} was sold twice", sale.seat));
        }
    }

    let unknown: BTreeSet<u32> = tally.unknown.iter().copied().collect();
    for (node, client) in nodes.iter().enumerate() {
        let since = Instant::now();
        let found = loop {
            let map = client.get(&format!("/event/{event}/seat")).await?;
            let states = states(&map, seats)?;
            let found = differences(&states, &sold, &unknown);
            if found.is_empty() || since.elapsed() > TIMEOUT {
                break found;
            }
            tokio::time::sleep(Duration::from_millis(50)).await;
        };
        violations.extend(found.into_iter().map(|what| format!("node {}: {what}", node + 1)));
    }
    Ok(violations)
}

/// The state of each seat in a seat map: 0 free, 1 held, 2 sold, 3 not for sale. The map packs them
/// into two bits per seat.
///
/// # Errors
/// When the map has another format.
pub fn states(map: &Value, seats: usize) -> anyhow::Result<Vec<u8>> {
    let text = map["states"].as_str().context("the seat map has no states")?;
    let bytes = base64(text).context("the seat map's states are not base64")?;
    (0..seats)
        .map(|seat| {
            bytes
                .get(seat / 4)
                .map(|byte| byte >> (seat % 4 * 2) & 3)
                .context("the seat map's states are too short")
        })
        .collect()
}

fn differences(states: &[u8], sold: &BTreeSet<u32>, unknown: &BTreeSet<u32>) -> Vec<String> {
    let mut missing = 0;
    let mut phantom = 0;
    for (seat, state) in states.iter().enumerate() {
        let seat = seat as u32;
        match (sold.contains(&seat), *state == 2) {
            (true, false) => missing += 1,
            (false, true) if !unknown.contains(&seat) => phantom += 1,
            _ => {}
        }
    }

    let mut found = Vec::new();
    if missing > 0 {
        found.push(format!("{missing} seats with an acknowledged sale are not sold"));
    }
    if phantom > 0 {
        found.push(format!("{phantom} seats are sold without an acknowledged sale"));
    }
    found
}

/// Decodes Base64; `None` when the text is not valid.
pub fn base64(text: &str) -> Option<Vec<u8>> {
    let digits = text.trim_end_matches('=');
    let mut bytes = Vec::with_capacity(digits.len() * 3 / 4);
    let mut bits = 0_u32;
    let mut count = 0;
    for digit in digits.bytes() {
        let value = match digit {
            b'A'..=b'Z' => digit - b'A',
            b'a'..=b'z' => digit - b'a' + 26,
            b'0'..=b'9' => digit - b'0' + 52,
            b'+' => 62,
            b'/' => 63,
            _ => return None,
        };
        bits = bits << 6 | u32::from(value);
        count += 6;
        if count >= 8 {
            count -= 8;
            bytes.push((bits >> count) as u8);
        }
    }
    Some(bytes)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn states_are_unpacked_lowest_bits_first() {
        let map = serde_json::json!({"states": "4wI="}); // 0b11_10_00_11, 0b10
        assert_eq!(states(&map, 5).unwrap(), [3, 0, 2, 3, 2]);
        assert!(states(&map, 9).is_err());
    }

    #[test]
    fn lost_and_phantom_sales_are_found() {
        let set = |seats: &[u32]| seats.iter().copied().collect::<BTreeSet<u32>>();
        assert!(differences(&[2, 0, 2], &set(&[0]), &set(&[2])).is_empty());
        assert_eq!(differences(&[0, 2], &set(&[0]), &set(&[])).len(), 2);
    }
}
