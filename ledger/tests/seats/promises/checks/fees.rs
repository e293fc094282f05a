//! Promise 3: once everything is cancelled and settled, each buyer is short of only the fees that
//! they were told. It is checked by order, so that a gain on one cannot hide a loss on another.

use boxoffice_ledger::model::orders::Order;
use boxoffice_ledger::states::SaleState;

use super::{Balance, Checked, Theatre, accounted_for, require};
use crate::dates::DATES;
use crate::render::order_name;

pub fn check_settled(theatre: &Theatre, order: &Order) -> Checked {
    let is_cancelled = |date| theatre.dates.sale(date).state() == SaleState::Cancelled;
    let account = &theatre.books.accounts[&order.id];
    // The parts of its dates add up to a bundle, so that need not be cancelled itself.
    let mut dates = theatre.dates.created().into_iter().filter(|date| DATES.contains(date));
    if account.has_old_goodwill || !dates.all(is_cancelled) {
        return Ok(());
    }
    let short = Balance::of(theatre, order).paid.saturating_sub(accounted_for(theatre, order));
    require!(
        short <= account.fees,
        "a buyer is short of only the fees that they were told",
        "{} is short of {short}, with fees of {}",
        order_name(order.id),
        account.fees
    );
    Ok(())
}
