//! Generates a plan by its capacity: `{"bowl": {"name": "...", "capacity": 82500}}` for a stadium,
//! `hall` for a concert hall or theatre, `standing` for a club without seats.

use std::ops::RangeInclusive;

use boxoffice_ledger::model::plan::{Area, Plan};

use super::draft;
use super::json::Located;
use super::problem::{Code, Problems};
use super::{ImportError, Imported, bowl, hall};

/// The fields that are read.
pub(super) const FIELDS: &[&str] = &["bowl", "hall", "standing", "capacity", "name"];

/// This shape cannot have the requested number of seats.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("a {shape} must have from {} to {} seats", .allowed.start(), .allowed.end())]
pub struct CapacityOutOfRange {
    /// `bowl` or `hall`.
    pub shape: &'static str,
    /// The possible numbers of seats.
    pub allowed: RangeInclusive<u32>,
}

/// Generates the requested plan.
///
/// # Errors
/// If the capacity is missing, or out of range for the shape.
pub(super) fn read(
    root: &Located<'_>,
    shape: &'static str,
    mut problems: Problems,
) -> Result<Imported, ImportError> {
    let order = root.field(shape);
    if shape == "standing" {
        return standing(&order, problems);
    }

    let name = order.field("name").label(&mut problems).unwrap_or_else(|| "Seats".to_owned());
    let capacity = order.field("capacity");
    let asked =
        capacity.whole_number().and_then(|capacity| u32::try_from(capacity).ok()).unwrap_or(0);
    match draw(shape, &name, asked) {
        Ok(plan) if problems.total() == 0 => Ok(Imported { plan, warnings: Problems::default() }),
        Ok(_) => Err(ImportError::Invalid(problems)),
        Err(error) => {
            problems.add(Code::BadCapacity, || (capacity.pointer(), error.to_string()));
            Err(ImportError::Invalid(problems))
        }
    }
}

fn standing(order: &Located<'_>, mut problems: Problems) -> Result<Imported, ImportError> {
    let name = order.field("name").label(&mut problems).unwrap_or_else(|| "Standing".to_owned());
    let area = Area {
        name: name.clone(),
        capacity: draft::capacity(&order.field("capacity"), &mut problems),
        ..Area::default()
    };
    let plan =
        Plan { name, levels: vec![draft::default_level()], areas: vec![area], ..Plan::default() };
    if problems.total() == 0 {
        Ok(Imported { plan, warnings: Problems::default() })
    } else {
        Err(ImportError::Invalid(problems))
    }
}

fn draw(shape: &str, name: &str, capacity: u32) -> Result<Plan, CapacityOutOfRange> {
    if shape == "hall" { hall::hall(name, capacity) } else { bowl::bowl(name, capacity) }
}
