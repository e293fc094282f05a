//! Promise 11: a reservation keeps its seats until they are sold or released, or its time is over.

use boxoffice_ledger::command::{ImportAction, ReservationAction, SeatCommand};
use boxoffice_ledger::feature_level::FeatureLevel;
use boxoffice_ledger::ids::HoldId;
use boxoffice_ledger::outcome::{Rejection, SeatOutcome};
use boxoffice_ledger::states::SaleState;

use super::{Checked, Step, Theatre, require};
use crate::dates::Date;
use crate::render::hold_name;

pub fn check_step(step: &Step<'_>) -> Checked {
    for old in step.before.reservations() {
        let left = step.after.reservation(old.id).map_or(0, |new| new.places.len());
        let is_over = old.expires_at.is_some_and(|at| at <= step.now.clock);
        let may_lose = match (step.command, step.outcome) {
            _ if step.after.is_bundle_stopped() => old.places.len(),
            (SeatCommand::Reservation { id, action: ReservationAction::Release { .. }, .. }, _)
                if *id == old.id =>
            {
                old.places.len()
            }
            (SeatCommand::Import { event, action: ImportAction::Orders { orders, .. } }, _) => {
                let mut ids = orders.iter().map(|order| HoldId::of_pending(*event, &order.number));
                if ids.any(|id| id == old.id) { old.places.len() } else { 0 }
            }
            (SeatCommand::ExpireReservations { .. }, _) if is_over => old.places.len(),
            (_, Some(SeatOutcome::Confirmed(sold))) if Some(sold.hold) == old.hold => {
                sold.tickets as usize
            }
            _ => 0,
        };
        let name = hold_name(old.id);
        require!(left + may_lose >= old.places.len(), "a reservation keeps its seats", "{name}");
        if let Some(new) = step.after.reservation(old.id) {
            let is_kept = new.expires_at.is_none() || new.expires_at >= old.expires_at;
            require!(is_kept, "the deadline of a reservation only moves later", "{name}");
        }

        if let SeatCommand::Hold { bounds, .. } = step.command
            && bounds.is_by_link()
            && bounds.reservation == Some(old.id)
        {
            require!(!is_over || step.is_refused(), "an expired link holds nothing", "{name}");
            let is_closed = matches!(
                step.outcome,
                Some(SeatOutcome::Rejected(Rejection::SaleNotOpen {
                    state: SaleState::Closed,
                    ..
                }))
            );
            let ends = [step.before.bundle().map(|terms| terms.until), bounds.sales_end];
            let has_time = old.expires_at.is_some()
                && step.feature_level >= FeatureLevel::THIRD
                && !step.before.is_bundle_stopped()
                && ends.into_iter().flatten().all(|end| step.now.clock < end);
            require!(!(is_closed && has_time), "a link works until its deadline", "{name}");
        }
    }
    Ok(())
}

pub fn check_settled(theatre: &Theatre, date: Date) -> Checked {
    let now = theatre.dates.now();
    for reservation in theatre.dates.sale(date).reservations().filter(|one| one.hold.is_none()) {
        require!(
            reservation.expires_at.is_none_or(|at| now < at),
            "an expired reservation is released",
            "{}",
            hold_name(reservation.id)
        );
    }
    Ok(())
}
