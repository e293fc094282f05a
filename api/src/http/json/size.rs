//! Measures a JSON body before it is parsed. A value of two bytes can take hundreds in memory, so
//! the limit of a body's bytes is not enough.

use std::ops::Range;

use serde::de::{DeserializeOwned, IgnoredAny};

use crate::http::error::HttpProblem;

/// Most values of a body. The longest list that a route takes has 60,000.
const VALUES_MAX: usize = 100_000;
/// Longest string, in bytes. Messages about a wrong one quote it.
const STRING_BYTES_MAX: usize = 1024 * 1024;

/// What a JSON text has. For invalid JSON, it is at least what a parser reads before it fails.
#[derive(Debug, Default, PartialEq, Eq)]
struct Size {
    /// Objects and arrays.
    containers: usize,
    commas: usize,
    /// In bytes.
    longest_string: usize,
}

impl Size {
    fn of(json: &[u8]) -> Self {
        let mut size = Self::default();
        let mut string_start = None;
        let mut bytes = json.iter().enumerate();
        while let Some((at, byte)) = bytes.next() {
            match (string_start, byte) {
                (None, b'"') => string_start = Some(at + 1),
                (None, b'{' | b'[') => size.containers += 1,
                (None, b',') => size.commas += 1,
                (Some(_), b'\\') => drop(bytes.next()),
                (Some(start), b'"') => {
                    size.longest_string = size.longest_string.max(at - start);
                    string_start = None;
                }
                _ => {}
            }
        }
        size
    }
}

/// # Errors
/// 422 if a body has too many values, or too long a string.
pub fn check_size(json: &[u8]) -> Result<(), HttpProblem> {
    if json.len() <= VALUES_MAX {
        return Ok(());
    }
    let Size { containers, commas, longest_string } = Size::of(json);
    // Each value is the first of its container, or follows a comma.
    let detail = if containers + commas > VALUES_MAX {
        format!("must have at most {VALUES_MAX} values")
    } else if longest_string > STRING_BYTES_MAX {
        format!("must have at most {STRING_BYTES_MAX} bytes in a string")
    } else {
        return Ok(());
    };
    Err(HttpProblem::field("", "too_large", detail))
}

/// Whether a body has more objects and arrays than a seating plan of a few megabytes.
pub fn has_many_containers(json: &[u8]) -> bool {
    json.len() > VALUES_MAX && Size::of(json).containers > VALUES_MAX
}

/// A body whose field `plan` is an object. A seating plan has more values than any other body, and
/// its own reader, which counts them.
pub struct WithPlan {
    /// The body, with an empty object in place of the plan.
    pub rest: Vec<u8>,
    /// Where the plan is in the body.
    pub plan: Range<usize>,
}

impl WithPlan {
    pub fn split(body: &[u8]) -> Option<Self> {
        let mut at = after(body, 0, b'{')?;
        loop {
            let (name, end) = value_at::<String>(body, at)?;
            let start = after(body, end, b':')?;
            let (IgnoredAny, end) = value_at(body, start)?;
            if name == "plan" {
                after(body, start, b'{')?;
                let rest = [&body[..start], b"{}", &body[end..]].concat();
                return Some(Self { rest, plan: start..end });
            }
            at = after(body, end, b',')?;
        }
    }
}

/// The position after this mark, if it is the next one.
fn after(json: &[u8], at: usize, mark: u8) -> Option<usize> {
    Some(json.len() - json[at..].trim_ascii_start().strip_prefix(&[mark])?.len())
}

/// The next value, and the position after it.
fn value_at<T: DeserializeOwned>(json: &[u8], at: usize) -> Option<(T, usize)> {
    let mut values = serde_json::Deserializer::from_slice(&json[at..]).into_iter();
    Some((values.next()?.ok()?, at + values.byte_offset()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn marks_in_strings_do_not_count() {
        let size = Size::of(br#"{"a": ["[,\"{", "\\"], "b": {}}"#);
        assert_eq!(size, Size { containers: 3, commas: 2, longest_string: 5 });
    }

    #[test]
    fn only_the_plan_of_the_body_itself_is_split_off() {
        let body = br#" {"a": {"plan": {}}, "b": 1, "pl\u0061n" : {"x": "}"}, "c": null}"#;
        let WithPlan { rest, plan } = WithPlan::split(body).unwrap();
        assert_eq!(rest, br#" {"a": {"plan": {}}, "b": 1, "pl\u0061n" :{}, "c": null}"#);
        assert_eq!(&body[plan], br#" {"x": "}"}"#);
        for body in [r#"{"plan": "id"}"#, r#"{"plan": {"#, "{}", "[]", ""] {
            assert!(WithPlan::split(body.as_bytes()).is_none(), "{body}");
        }
    }
}
