//! Promise 4: nobody gets back more than they paid, and no ticket more than its share.

use boxoffice_ledger::model::orders::Order;

use super::{Balance, Checked, Step, Theatre, require};
use crate::promises::books::{price, worth};
use crate::render::order_name;

pub fn check_step(theatre: &Theatre, step: &Step<'_>) -> Checked {
    for (order, refund) in step.new_refunds().filter(|_| !step.has_chosen_amount()) {
        let share = if let Some(returned) = &refund.returned {
            let all = 0..order.tickets.len() as u16;
            let named = all.filter(|ordinal| !returned.dates_of(usize::from(*ordinal)).is_empty());
            worth(order, &named.collect::<Vec<_>>())
        } else if order.bundle.is_some() {
            0
        } else if order.import.is_none() && theatre.books.accounts[&order.id].has_old_goodwill {
            price(order, &refund.tickets)
        } else {
            worth(order, &refund.tickets)
        };
        require!(
            step.without_debt(order, refund) <= share,
            "no ticket gets back more than its share",
            "{} {:?} had {share} left",
            order_name(order.id),
            refund.tickets
        );
    }
    Ok(())
}

pub fn check_settled(theatre: &Theatre, order: &Order) -> Checked {
    let Balance { paid, refunded, .. } = Balance::of(theatre, order);
    // Nothing can stop staff from paying a debt both by hand and in the dashboard.
    let refunds =
        theatre.provider.payments.get(&order.id).into_iter().flat_map(|one| one.good_refunds());
    let in_dashboard = refunds.filter(|one| one.is_from_dashboard()).map(|one| one.amount).sum();
    let twice = theatre.books.accounts[&order.id].handed_back.min(in_dashboard);

    let back = refunded + order.owed();
    require!(
        back <= paid + twice,
        "nobody gets back more than they paid",
        "{} gets {back} of {paid}",
        order_name(order.id)
    );
    Ok(())
}
