//! The read of a code shows what a hold with it gets.

use boxoffice_ledger::command::SeatCommand;
use boxoffice_ledger::model::promos::PromoReason::{
    AlreadyUsed, Expired, LinkRequired, OtherMember, Unknown,
};
use boxoffice_ledger::outcome::{Rejection, SeatOutcome};
use boxoffice_ledger::seats::CodeUser;

use super::{Checked, Step, require};

pub fn check_step(step: &Step<'_>) -> Checked {
    let SeatCommand::Hold { promo: Some(code), user, bounds, .. } = step.command else {
        return Ok(());
    };
    let by = CodeUser { user: Some(*user), proof: bounds.proof, is_in_person: bounds.is_in_person };
    match step.outcome {
        Some(SeatOutcome::Hold(hold)) => {
            // The entry may first expire holds, which gives back their seats and uses.
            let taken = hold.seats.len() as u32 + hold.areas.iter().map(|area| area.1).sum::<u32>();
            if step.after.totals().held != step.before.totals().held + taken
                || step.before.waiting_users().next().is_some()
            {
                return Ok(());
            }
            let shown = step.before.view_code(code, by, step.now.clock);
            let is_shown = shown.as_ref().is_ok_and(|view| {
                view.allocation
                    .iter()
                    .all(|free| hold.seats.iter().all(|seat| free.seats.contains(seat)))
            });
            require!(is_shown, "a code shows what it can buy", "{shown:?}");
        }
        Some(SeatOutcome::Rejected(Rejection::PromoRefused {
            reason: Unknown | Expired | AlreadyUsed | LinkRequired | OtherMember,
        })) => {
            let shown = step.after.view_code(code, by, step.now.clock);
            require!(shown.is_err(), "a code is refused at once", "{shown:?}");
        }
        _ => (),
    }
    Ok(())
}
