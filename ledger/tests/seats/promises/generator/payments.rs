//! What the workers, the provider and the clock do.

use boxoffice_ledger::ids::OrderId;
use boxoffice_ledger::model::orders::DisputeState::{Closed, Inquiry, Lost, Open, Won};

use super::{Action, Turn};
use crate::promises::provider::Incident;
use crate::promises::workers::Luck;
use crate::render::order_name;

pub(super) fn work(turn: &mut Turn<'_>) -> Option<()> {
    let order = turn.order(|_| true)?;
    follow_up(turn, order.id, 1);
    Some(())
}

pub(super) fn repeat(turn: &mut Turn<'_>) -> Option<()> {
    let (order, messages) = turn.rng.choice(&turn.theatre.messages)?;
    turn.actions.push(Action::Repeat(*order, turn.rng.usize(..messages.len())));
    Some(())
}

pub(super) fn incident(turn: &mut Turn<'_>) -> Option<()> {
    let payments = &turn.theatre.provider.payments;
    let order = turn.order(|order| payments.contains_key(&order.id))?.id;
    let incident = match turn.rng.u8(..6) {
        0..=2 if payments[&order].is_withdrawn() => Incident::Dispute(turn.pick([Lost, Won]), 100),
        0 | 1 if turn.sale().bundle().is_some() => Incident::Dashboard(100),
        0..=2 => Incident::Dashboard(turn.pick([7, 25, 50, 50, 100])),
        3 | 4 => Incident::RefundFails(turn.rng.choice(0..payments[&order].refunds.len())?),
        _ => Incident::Dispute(
            turn.pick([Inquiry, Closed, Open, Open, Lost, Won]),
            turn.pick([50, 99, 99, 100, 100, 101]),
        ),
    };
    if matches!(incident, Incident::Dispute(Lost, _)) && turn.one_in(2) {
        // The dispute overtakes a refund that the workers have not sent yet.
        turn.request(format!(
            "refund {} amount=501 staff=9 id=r{}",
            order_name(order),
            turn.number
        ));
        turn.actions.extend([Action::AtProvider(order, incident), Action::ReportDispute(order)]);
    } else {
        turn.actions.push(Action::AtProvider(order, incident));
    }
    follow_up(turn, order, 1);
    Some(())
}

pub(super) fn pay_out(turn: &mut Turn<'_>) -> Option<()> {
    turn.actions.push(Action::PayOut);
    let payments = &turn.theatre.provider.payments;
    if turn.one_in(2)
        && let Some(order) = turn.order(|order| payments.contains_key(&order.id))
    {
        // Staff grant some money, see that it waits, and refund it in the dashboard.
        let amount = turn.pick([300, 400, 500]);
        let name = order_name(order.id);
        turn.request(format!("refund {name} amount={amount} staff=9 id=r{}", turn.number));
        follow_up(turn, order.id, 1);
        turn.actions.push(Action::AtProvider(order.id, Incident::DashboardForWaiting));
        follow_up(turn, order.id, 2);
    }
    Some(())
}

pub(super) fn pass_time(turn: &mut Turn<'_>) -> Option<()> {
    let seconds = turn.pick([70, 70, 600, 90_000]);
    let action =
        turn.pick([Action::Wait(seconds), Action::Wait(seconds), Action::Settle, Action::Restart]);
    turn.actions.extend([action, Action::Reprice]);
    Some(())
}

/// The workers mostly take their next steps at once.
pub(super) fn follow_up(turn: &mut Turn<'_>, order: OrderId, steps: usize) {
    for _ in 0..steps {
        let luck = match turn.rng.u8(..16) {
            0 | 1 => continue,
            2 => Luck::Refused,
            3 => Luck::Undecided,
            4 | 5 => Luck::Delayed,
            _ => Luck::Good,
        };
        turn.actions.push(Action::Work(order, luck));
    }
}
