//! A reader of a live seat map in `live`. It updates its map as the web page does.

use crate::booking::verify::base64;
use crate::http::connection::{digits, find, number_field, text_field};

/// The map of a reader.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Watched {
    /// The revision of the map; 0 = no snapshot yet.
    pub rev: u64,
    /// Two bits per seat, lowest bits of each byte first.
    pub states: Vec<u8>,
    /// How often it had to start over with a new snapshot.
    pub resyncs: u64,
}

/// A delta that was applied.
#[derive(Debug, PartialEq, Eq)]
pub struct Delta {
    pub rev: u64,
    /// The seats that it marks as sold.
    pub sold: Vec<u32>,
}

/// A message does not follow the previous ones.
#[derive(Debug, PartialEq, Eq)]
pub struct Gap;

impl Watched {
    /// Applies a message. Returns the delta if it was a new one.
    ///
    /// # Errors
    /// When the message does not follow the previous ones.
    pub fn take(&mut self, text: &[u8]) -> Result<Option<Delta>, Gap> {
        match text_field(text, "type") {
            Some("snapshot") => {
                self.rev = number_field(text, "rev").ok_or(Gap)?;
                self.states = text_field(text, "state").and_then(base64).ok_or(Gap)?;
            }
            Some("delta") => {
                let prev = number_field(text, "prev").ok_or(Gap)?;
                let rev = number_field(text, "rev").ok_or(Gap)?;
                if prev > self.rev {
                    return Err(Gap);
                }
                if rev > self.rev {
                    return self.follow(rev, text).map(Some);
                }
            }
            Some("resync") => self.resyncs += 1,
            _ => {}
        }
        Ok(None)
    }

    fn follow(&mut self, rev: u64, text: &[u8]) -> Result<Delta, Gap> {
        let mut sold = Vec::new();
        for (seat, state) in pairs(text).ok_or(Gap)? {
            self.set(seat, state).ok_or(Gap)?;
            if state == 2 {
                sold.push(seat);
            }
        }
        self.rev = rev;
        Ok(Delta { rev, sold })
    }

    fn set(&mut self, seat: u32, state: u8) -> Option<()> {
        let place = seat as usize / 4;
        let shift = seat % 4 * 2;
        let byte = self.states.get_mut(place)?;
        *byte = *byte & !(3 << shift) | (state & 3) << shift;
        Some(())
    }

    /// The number of seats whose state differs from `states`, which has one byte per seat.
    pub fn differences(&self, states: &[u8]) -> usize {
        let own = |seat: usize| self.states.get(seat / 4).map(|byte| byte >> (seat % 4 * 2) & 3);
        states.iter().enumerate().filter(|(seat, state)| own(*seat) != Some(**state)).count()
    }
}

/// Parses the pairs of `"set":[[seat,state],...]`.
fn pairs(text: &[u8]) -> Option<Vec<(u32, u8)>> {
    const MARK: &[u8] = b"\"set\":[";
    let mut rest = &text[find(text, MARK)? + MARK.len()..];
    let mut found = Vec::new();
    while let Some(inner) = rest.strip_prefix(b"[") {
        let (seat, length) = digits(inner)?;
        let inner = inner[length..].strip_prefix(b",")?;
        let (state, length) = digits(inner)?;
        found.push((u32::try_from(seat).ok()?, u8::try_from(state).ok()?));
        let after = inner[length..].strip_prefix(b"]")?;
        rest = after.strip_prefix(b",").unwrap_or(after);
    }
    rest.first().filter(|byte| **byte == b']').map(|_| found)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_map_follows_its_messages() {
        let mut map = Watched::default();
        let snapshot = b"{\"type\":\"snapshot\",\"rev\":10,\"layout\":\"lay_1\",\"seats\":5,\
            \"sale\":\"on_sale\",\"state\":\"4wI=\",\"prices\":{\"0\":5},\"agg\":{}}";
        assert_eq!(map.take(snapshot), Ok(None));
        assert_eq!((map.rev, map.differences(&[3, 0, 2, 3, 2])), (10, 0));

        let delta =
            br#"{"type":"delta","prev":10,"rev":12,"set":[[0,1],[4,2]],"agg":{"A":[1,2,3]}}"#;
        assert_eq!(map.take(delta), Ok(Some(Delta { rev: 12, sold: vec![4] })));
        assert_eq!((map.rev, map.differences(&[1, 0, 2, 3, 2])), (12, 0));
        assert_eq!(
            map.take(br#"{"type":"delta","prev":8,"rev":11,"set":[[0,0]]}"#),
            Ok(None),
            "it is older"
        );
        assert_eq!(map.take(br#"{"type":"delta","prev":14,"rev":15,"set":[]}"#), Err(Gap));
        assert_eq!(map.take(br#"{"type":"delta","prev":12,"rev":14,"set":[[99,1]]}"#), Err(Gap));
        assert_eq!((map.take(br#"{"type":"resync"}"#), map.resyncs), (Ok(None), 1));
    }

    #[test]
    fn malformed_lists_are_rejected() {
        for text in
            [r#"{"set":[[1,2]"#, r#"{"set":[[1]]}"#, r#"{"set":[[a,1]]}"#, r#"{"nothing":1}"#]
        {
            assert_eq!(pairs(text.as_bytes()), None, "{text}");
        }
    }
}
