//! Warnings about seats that lie on each other. Buyers can pick only one of them on the map.

use std::collections::{BTreeMap, HashMap};

use boxoffice_ledger::model::plan::Plan;

use super::Problems;
use super::draft::add_notice;

/// Adds one warning for each pair of sections that have seats at the same position, and for each
/// section whose own seats do.
pub(super) fn warn(plan: &Plan, warnings: &mut Problems) {
    let mut section_at = HashMap::new();
    let mut counts = BTreeMap::new();
    for section in &plan.sections {
        for seat in section.rows.iter().flat_map(|row| &row.seats) {
            if let Some(under) = section_at.insert((seat.at.x, seat.at.y), &section.name) {
                *counts.entry((&section.name, under)).or_insert(0_u32) += 1;
            }
        }
    }

    for ((section, under), count) in counts {
        let detail = format!(
            "Seats of {section:?} lie on other seats of {under:?} ({count} in all), so the map \
             hides some. Move them apart before you publish."
        );
        add_notice(warnings, "", detail);
    }
}
