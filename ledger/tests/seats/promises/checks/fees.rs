//! Promise 3: once everything is cancelled and settled, each buyer is short of only the fees that
//! they were told. It is checked by order, so that a gain on one cannot hide a loss on another.

use boxoffice_ledger::model::orders::Order;
use boxoffice_ledger::states::SaleState;

use super::{Balance, Checked, Theatre, accounted_for, require};
use crate::render::order_name;

pub fn check_settled(theatre: &Theatre, order: &Order) -> Checked {
    let is_cancelled = |date| theatre.dates.sale(date).state() == SaleState::Cancelled;
    let account = &theatre.books.accounts[&order.id];
    if account.has_old_goodwill || !theatre.dates.created().into_iter().all(is_cancelled) {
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
