//! Encoding of seating plans. It is compact (a stadium of 82,500 seats takes 250 kB) and safe to
//! decode from untrusted input.
//!
//! Rows are compressed where they are regular: consecutive names, runs of levels, and coordinates
//! as second differences, which are zero along a straight row. The decoder reads sections one by
//! one, so that it never allocates more than the limits of a plan allow.

mod row;

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use minicbor::encode::Write;
use minicbor::{Decoder, Encoder};

use super::{Area, LEVELS_MAX, Level, NAME_BYTES_MAX, Plan, Row, SEATS_MAX, SECTIONS_MAX, Section};
use crate::codec::{CodecError, VERSION, check_version};

/// Number of fields of a plan and of a section.
const PLAN_FIELDS: u64 = 5;
const SECTION_FIELDS: u64 = 2;

/// Encodes a plan. Equal plans have equal bytes, so the hash of the bytes identifies the plan.
pub fn encode_plan(plan: &Plan) -> Vec<u8> {
    let mut encoder = Encoder::new(alloc::vec![VERSION]);
    let written = write(plan, &mut encoder);
    // Writing to a vector cannot fail.
    debug_assert!(written.is_ok());
    encoder.into_writer()
}

fn write<W: Write>(
    plan: &Plan,
    encoder: &mut Encoder<W>,
) -> Result<(), minicbor::encode::Error<W::Error>> {
    encoder
        .array(PLAN_FIELDS)?
        .str(&plan.name)?
        .encode(&plan.levels)?
        .array(plan.sections.len() as u64)?;
    for section in &plan.sections {
        encoder.array(SECTION_FIELDS)?.str(&section.name)?.array(section.rows.len() as u64)?;
        for row in &section.rows {
            encoder.encode(row::pack(row))?;
        }
    }
    encoder.encode(&plan.areas)?.encode(plan.focal)?.ok()
}

/// Decodes a plan. The result is within the size limits, but [`Plan::validate`] has not checked it
/// yet.
///
/// # Errors
/// [`CodecError::Unknown`] for another version or an unknown field; [`CodecError::Broken`] if the
/// bytes are not a plan or the plan exceeds the limits.
pub fn decode_plan(bytes: &[u8]) -> Result<Plan, CodecError> {
    let mut decoder = Decoder::new(check_version(bytes)?);
    fields(&mut decoder, PLAN_FIELDS)?;
    let mut plan = Plan { name: name(&mut decoder)?, ..Plan::default() };
    for _ in 0..count(&mut decoder, "levels", LEVELS_MAX)? {
        fields(&mut decoder, 2)?;
        plan.levels.push(Level { name: name(&mut decoder)?, color: decoder.u32()? });
    }

    let mut rows_left = SEATS_MAX as usize;
    let mut seats_left = SEATS_MAX as usize;
    for _ in 0..count(&mut decoder, "sections", SECTIONS_MAX)? {
        plan.sections.push(section(&mut decoder, &mut rows_left, &mut seats_left)?);
    }

    for _ in 0..count(&mut decoder, "areas", SECTIONS_MAX)? {
        fields(&mut decoder, 4)?;
        let name = name(&mut decoder)?;
        plan.areas.push(Area {
            name,
            capacity: decoder.u32()?,
            level: decoder.decode()?,
            at: decoder.decode()?,
        });
    }
    plan.focal = decoder.decode()?;
    if decoder.position() == decoder.input().len() {
        Ok(plan)
    } else {
        Err(CodecError::unknown("data after the end of a plan"))
    }
}

fn section(
    decoder: &mut Decoder<'_>,
    rows_left: &mut usize,
    seats_left: &mut usize,
) -> Result<Section, CodecError> {
    fields(decoder, SECTION_FIELDS)?;
    let mut section = Section { name: name(decoder)?, rows: Vec::new() };
    for _ in 0..count(decoder, "rows", *rows_left)? {
        let row: Row = row::decode(decoder, *seats_left)?;
        *rows_left -= 1;
        *seats_left -= row.seats.len();
        section.rows.push(row);
    }
    Ok(section)
}

/// Starts to read a structure with this number of fields.
fn fields(decoder: &mut Decoder<'_>, known: u64) -> Result<(), CodecError> {
    match decoder.array()? {
        Some(count) if count == known => Ok(()),
        Some(count) if count > known => Err(CodecError::unknown("a field of a plan")),
        _ => Err(CodecError::broken("a field of a plan is missing")),
    }
}

/// Reads the length of a list. Refuses lists that are too long.
fn count(decoder: &mut Decoder<'_>, what: &str, most: usize) -> Result<usize, CodecError> {
    let count = decoder.array()?.and_then(|count| usize::try_from(count).ok());
    count
        .filter(|count| *count <= most)
        .ok_or_else(|| CodecError::Broken(format!("more {what} than {most}")))
}

fn name(decoder: &mut Decoder<'_>) -> Result<String, CodecError> {
    let text = decoder.str()?;
    if text.len() <= NAME_BYTES_MAX {
        Ok(text.into())
    } else {
        Err(CodecError::broken("a name is too long"))
    }
}

#[cfg(test)]
mod tests;
