//! Checks of commands for an event's queue and waiting list.

use alloc::format;

use super::{chars_at_most, malformed};
use crate::command::QueueCommand;
use crate::limits::{HOLD_ITEMS_MAX, QUEUE_JOINS_MAX, QUEUE_VOIDS_MAX, REASON_CHARS_MAX};
use crate::model::invalid_field::InvalidField;
use crate::model::queue::QueueAction;
use crate::outcome::Rejection;

pub(super) fn check(command: &QueueCommand) -> Result<(), Rejection> {
    match command {
        QueueCommand::Create { terms, .. } => {
            terms.invalid_field().map_or(Ok(()), |InvalidField { pointer, detail }| {
                Err(malformed(format!("/terms{pointer}"), detail))
            })
        }
        QueueCommand::Join { people, .. }
            if people.is_empty() || people.len() > QUEUE_JOINS_MAX =>
        {
            Err(malformed(
                "/people",
                format!("{} people: 1 to {QUEUE_JOINS_MAX} are allowed", people.len()),
            ))
        }
        QueueCommand::Control {
            action: QueueAction::Change { active_max, rate_max, .. }, ..
        } if [*active_max, *rate_max].contains(&Some(0)) => Err(malformed(
            if *active_max == Some(0) { "/active_max" } else { "/rate_max" },
            "at least 1",
        )),
        QueueCommand::Void { people, .. }
            if people.is_empty() || people.len() > QUEUE_VOIDS_MAX =>
        {
            Err(malformed(
                "/people",
                format!("{} people: 1 to {QUEUE_VOIDS_MAX} are allowed", people.len()),
            ))
        }
        QueueCommand::Control { reason, .. } | QueueCommand::Void { reason, .. } => {
            chars_at_most("/reason", reason, REASON_CHARS_MAX)
        }
        QueueCommand::JoinWaitlist { quantity, .. } if !(1..=HOLD_ITEMS_MAX).contains(quantity) => {
            Err(malformed("/quantity", format!("{quantity}: 1 to {HOLD_ITEMS_MAX} are allowed")))
        }
        QueueCommand::Join { .. }
        | QueueCommand::Watch { .. }
        | QueueCommand::Close { .. }
        | QueueCommand::Draw { .. }
        | QueueCommand::Enter { .. }
        | QueueCommand::Admit { .. }
        | QueueCommand::Restored { .. }
        | QueueCommand::JoinWaitlist { .. }
        | QueueCommand::LeaveWaitlist { .. }
        | QueueCommand::SalesEnd { .. } => Ok(()),
    }
}
