//! Refuses `null` and empty lists that would pass for a missing field. A missing field often means
//! "all" or "no limit", but these two are what a client sends by mistake: JavaScript writes `NaN`
//! as `null`, and a filter can match nothing.

use schemars::Schema;
use serde_json::Value;

use super::{WithPlan, check_size};
use crate::http::check::Check;
use crate::http::error::HttpProblem;
use crate::http::text;

/// The keyword that marks the schema of a field that `null` clears.
pub const CLEARABLE: &str = "x-clearable";

/// For `#[schemars(transform)]`: lets `null` reach a field that [`super::nullable`] parses.
pub fn clearable(schema: &mut Schema) {
    schema.remove("default");
    schema.insert(CLEARABLE.into(), true.into());
}

/// Checks a body against its schema, which has no references. Other faults are left to the parser.
///
/// # Errors
/// 422 for `null` in a field that is not [`clearable`], and for an empty list with `minItems`.
pub fn check_blanks(body: &[u8], schema: &Value) -> Result<(), HttpProblem> {
    if !may_have_blanks(body) {
        return Ok(());
    }
    let with_plan = WithPlan::split(body);
    let body = with_plan.as_ref().map_or(body, |split| &split.rest);
    let mut check = Check::default();
    if check_size(body).is_ok()
        && let Ok(value) = serde_json::from_slice(&text::normalize_json(body))
    {
        visit(&mut check, "", &value, schema);
    }
    check.done()
}

/// Spares most requests a second parse.
fn may_have_blanks(body: &[u8]) -> bool {
    body.windows(4).any(|word| word == b"null")
        || body.split(|byte| *byte == b'[').any(|rest| rest.trim_ascii_start().starts_with(b"]"))
}

fn visit(check: &mut Check, pointer: &str, value: &Value, schema: &Value) {
    for choice in schema["anyOf"].as_array().into_iter().flatten() {
        visit(check, pointer, value, choice);
    }
    for (name, field) in schema["properties"].as_object().into_iter().flatten() {
        let Some(member) = value.get(name) else { continue };
        let pointer = format!("{pointer}/{name}");
        if member.is_null() && field[CLEARABLE] != true {
            check.add_problem(&pointer, "wrong_type", "must not be null");
        }
        visit(check, &pointer, member, field);
    }

    let (Some(items), Some(of_items)) = (value.as_array(), schema.get("items")) else { return };
    if items.is_empty() && schema["minItems"].as_u64() > Some(0) {
        check.add_problem(pointer, "empty", "must not be empty");
    }
    for (at, item) in items.iter().enumerate() {
        visit(check, &format!("{pointer}/{at}"), item, of_items);
    }
}
