//! An empty balance fails no refund, and staff pay nothing that the buyer's bank may pay too.
//! An exchange rate causes no debt, and the dashboard settles a refund that waits.

use boxoffice_ledger::command::{PaymentCommand, SeatCommand};
use boxoffice_ledger::model::orders::{DisputeState, INSUFFICIENT_FUNDS, Order, RefundReport};
use boxoffice_ledger::states::RefundState;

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
        let lost = new.disputed(DisputeState::Lost);
        require!(
            lost == old.disputed(DisputeState::Lost)
                || lost * 100 < new.total * 98
                || new.owed() == 0,
            "a rest of 2 % after a lost dispute is no debt",
            "{} owes {}",
            order_name(new.id),
            new.owed()
        );
        if let SeatCommand::Payment(PaymentCommand::RefundsReported { refunds, .. }) = step.command
        {
            check_dashboard(old, new, refunds)?;
        }
    }
    Ok(())
}

fn check_dashboard(old: &Order, new: &Order, reports: &[RefundReport]) -> Checked {
    let news = Vec::from_iter(reports.iter().filter(|report| old.is_news(report)));
    let [report] = news[..] else { return Ok(()) };
    let is_new = old.refunds.iter().all(|known| *known.reference != report.reference);
    let is_paid_there = is_new && report.refund.is_none() && report.state != RefundState::Failed;
    let mut waiting = old.refunds.iter().filter(|one| one.is_unsent() && one.waits_for_funds());
    let repeats =
        is_paid_there && old.owed() == 0 && waiting.any(|one| one.amount == report.amount);
    require!(
        !repeats || (new.refunded, new.worths()) == (old.refunded, old.worths()),
        "the dashboard settles a waiting refund of the same amount",
        "{} has refunded {} instead of {}",
        order_name(new.id),
        new.refunded,
        old.refunded
    );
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
