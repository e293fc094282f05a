//! Reads the files that staff bring: seating plans and lists, with pure functions from bytes to
//! their content or to the list of all problems.
//!
//! ```text
//!  bytes --json--> bounded values --layout|pretix|seatsio--> Draft
//!  Draft --join rows, [renumber]--> check --arrange--> Plan + notices
//!                                     \--> every problem, and the fix for them
//! ```
//! No I/O and no clock. `bowl` and `hall` draw plans of a given capacity, and `race_track` one for
//! the demo. `sheet` reads every list, and `listings`, `members`, `sold` and `subscribers` know
//! their columns. `zones`, `days` and `written` have the rules for local times and written dates,
//! which other crates share.

#![cfg_attr(test, allow(clippy::unwrap_used))]

mod arrange;
pub mod bowl;
pub mod days;
mod draft;
mod floors;
pub mod formulas;
pub mod hall;
mod ignored;
mod json;
mod layout;
pub mod listings;
pub mod members;
pub mod message;
mod order;
mod overlaps;
mod pretix;
mod problem;
pub mod race_track;
mod renumber;
mod rings;
mod seatsio;
pub mod sheet;
pub mod sold;
pub mod subscribers;
pub mod text;
pub mod written;
pub mod zones;

#[cfg(test)]
mod tests;

use boxoffice_ledger::model::plan::Plan;
use strum::{Display, EnumString, VariantNames};

use draft::Draft;
use json::{Located, Value};
pub use problem::{Code, LISTED_MAX, Problem, Problems};

/// Largest upload, in bytes.
pub const UPLOAD_BYTES_MAX: usize = 16 * 1024 * 1024;

/// A format that can be imported.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Format {
    /// Our own layout, as the API returns it.
    Layout,
    /// The pretix seating-plan layout.
    Pretix,
    /// A seats.io chart.
    Seatsio,
    /// Not a drawing, but a request to generate one, by its shape: `{"bowl": {"capacity": 82500}}`,
    /// `hall` or `standing`.
    Order(&'static str),
}

/// The changes that the import may make.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Display, EnumString, VariantNames)]
#[strum(serialize_all = "snake_case")]
pub enum Fix {
    /// Nothing. A plan with a problem is refused.
    #[default]
    None,
    /// Missing and duplicate labels are replaced. The same upload always gives the same plan.
    Renumber,
}

/// An imported plan.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Imported {
    /// The plan, in a form that the ledger accepts.
    pub plan: Plan,
    /// Everything that was changed by a fix, left out, or set by default.
    pub warnings: Problems,
}

/// The reason for refusing an upload. Nothing was changed.
#[derive(Clone, Debug, thiserror::Error, PartialEq, Eq)]
pub enum ImportError {
    /// The upload has more than [`UPLOAD_BYTES_MAX`].
    #[error("the upload is larger than {UPLOAD_BYTES_MAX} bytes")]
    TooLarge,
    /// The upload is not JSON, is nested too deeply, or has too many values.
    #[error("the upload is malformed: {0}")]
    Malformed(String),
    /// The upload is JSON, but in none of the formats.
    #[error(
        "the upload is not a layout, a pretix seating plan, a seats.io chart, or a size such as \
         {{\"standing\": {{\"capacity\": 500}}}}"
    )]
    UnknownFormat,
    /// All problems of the upload. `fix()` returns the fix that solves all of them, if there is
    /// one.
    #[error("the seating plan is invalid: {0}")]
    Invalid(Problems),
}

/// Detects the format by a field that only this format has.
fn detect(value: &Value) -> Option<Format> {
    if value.field("subChart").is_object() || value.field("subChartFloors").is_array() {
        Some(Format::Seatsio)
    } else if value.field("zones").is_array() {
        Some(Format::Pretix)
    } else if ["sections", "areas"].into_iter().any(|list| value.field(list).is_array()) {
        Some(Format::Layout)
    } else {
        ["bowl", "hall", "standing"]
            .into_iter()
            .find(|&shape| value.field(shape).is_object())
            .map(Format::Order)
    }
}

/// Reads a plan in any known format, from UTF-8. [`text::decode`] makes that of a file.
///
/// # Errors
/// See [`ImportError`]. The same bytes and fix always give the same result.
pub fn read_plan(bytes: &[u8], fix: Fix) -> Result<Imported, ImportError> {
    if bytes.len() > UPLOAD_BYTES_MAX {
        return Err(ImportError::TooLarge);
    }
    let fields = [
        layout::FIELDS,
        pretix::FIELDS,
        seatsio::FIELDS,
        order::FIELDS,
        &ignored::FOREIGN.map(|(name, _)| name),
    ]
    .concat();
    let (value, names) =
        json::parse(bytes, &fields).map_err(|error| ImportError::Malformed(error.to_string()))?;
    let format = detect(&value).ok_or(ImportError::UnknownFormat)?;
    let mut imported = read_as(format, &value, fix)?;
    ignored::warn(format, &value, &names, &mut imported.warnings);
    Ok(imported)
}

fn read_as(format: Format, value: &Value, fix: Fix) -> Result<Imported, ImportError> {
    let mut problems = Problems::default();
    let mut warnings = Problems::default();
    let root = Located::root(value);
    let mut draft: Draft = match format {
        Format::Layout => layout::read(root, &mut problems),
        Format::Pretix => pretix::read(root, &mut problems, &mut warnings),
        Format::Seatsio => seatsio::read(root, &mut problems, &mut warnings),
        Format::Order(shape) => return order::read(&root, shape, problems),
    };
    draft.check_levels(&mut problems, &mut warnings);
    draft.drop_empty(&mut warnings);
    draft.sections.iter_mut().for_each(arrange::join_rows);
    if fix == Fix::Renumber
        || (format != Format::Layout && renumber::has_only_repeated_blocks(&draft))
    {
        renumber::renumber(&mut draft, &mut warnings);
    }
    draft.check(&mut problems);
    if problems.total() > 0 {
        return Err(ImportError::Invalid(problems));
    }

    let plan = draft.into_plan(&mut problems);
    if problems.total() > 0 {
        Err(ImportError::Invalid(problems))
    } else {
        overlaps::warn(&plan, &mut warnings);
        Ok(Imported { plan, warnings })
    }
}
