//! An empty balance fails no refund, and staff pay nothing that the buyer's bank may pay too.

use boxoffice_ledger::model::orders::{DisputeState, INSUFFICIENT_FUNDS, Order};

use super::{Checked, Step, require};
use crate::promises::theatre::Theatre;
use crate::render::order_name;

pub fn check_step(theatre: &Theatre, step: &Step<'_>) -> Checked {
    for (old, new) in step.changed_orders().filter(|_| !theatre.is_at_first_level()) {
        let of_bank = new.disputed(DisputeState::Open) + new.disputed(DisputeState::Lost);
        let at_most = new.refunded + new.paid_elsewhere() + of_bank;
        require!(
            new.paid_elsewhere() == old.paid_elsewhere() || at_most <= new.total,
            "nobody is paid by staff and by their bank",
            "{} may get {at_most} of {}",
            order_name(new.id),
            new.total
        );
    }
    Ok(())
}

pub fn check_settled(order: &Order) -> Checked {
    let lacks_funds = order.refunds.iter().any(|refund| *refund.code == *INSUFFICIENT_FUNDS);
    require!(
        !lacks_funds || !order.disputes.is_empty(),
        "after a top-up, every refund is paid",
        "{} has one that lacks funds",
        order_name(order.id)
    );
    Ok(())
}
