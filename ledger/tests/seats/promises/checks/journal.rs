//! Promise 6, for the journal: it adds up to the takings and to the provider's records, and its
//! past never changes.

use std::collections::BTreeMap;

use boxoffice_ledger::model::orders::{JournalKind, JournalLine, Order, Takings};
use boxoffice_ledger::seats::EventSale;
use boxoffice_ledger::time::Timestamp;

use super::{Checked, Step, Theatre, require};
use crate::dates::Date;
use crate::promises::books::{day_of, is_sold_here};
use crate::render::order_name;

pub fn check_step(step: &Step<'_>) -> Checked {
    if step.changed_orders().next().is_none() {
        return Ok(());
    }
    let past = |sale: &EventSale| {
        // The provider's id of a refund arrives after its line.
        let mut lines = sale.journal(|at| at < step.now.at);
        lines.iter_mut().for_each(|line| line.reference = Default::default());
        let mut sums = sale.month_sums(|at| u32::from(at >= step.now.at));
        sums.retain(|sum| sum.month == 0);
        (lines, sums)
    };
    require!(past(step.before) == past(step.after), "no past line or day changes", "it does");
    Ok(())
}

pub fn check_settled(theatre: &Theatre, date: Date) -> Checked {
    let sale = theatre.dates.sale(date);
    let day = |at: Timestamp| day_of(at) as u32;
    let lines = sale.journal(|_| true);
    let mut sums = BTreeMap::<_, Takings>::new();
    for line in &lines {
        for (rate, part) in &line.parts {
            *sums.entry((day(line.at), line.tender, *rate)).or_default() += *part;
        }
    }
    let money = |sum| Takings { tickets: 0, refunded_tickets: 0, discounts: 0, ..sum };
    let days = sale.month_sums(day).into_iter();
    let mut days: BTreeMap<_, _> =
        days.map(|sum| ((sum.month, sum.tender, sum.tax), money(sum.takings))).collect();
    days.retain(|_, sum| *sum != Takings::default());
    sums.retain(|_, sum| *sum != Takings::default());
    require!(sums == days, "the journal adds up to the takings", "{sums:?}, not {days:?}");

    let online = sale.orders().filter(|order| is_sold_here(order) && order.in_person.is_none());
    for order in online {
        let own: Vec<_> = lines.iter().filter(|line| line.order == order.id).collect();
        check_online(theatre, order, &own)?;
    }
    Ok(())
}

/// Compares an order's lines with the provider's records, id by id.
fn check_online(theatre: &Theatre, order: &Order, lines: &[&JournalLine]) -> Checked {
    let net = |line: &JournalLine| line.parts.iter().map(|(_, part)| part.net()).sum::<i64>();
    let is_old = |line: &&JournalLine| line.kind == JournalKind::Change && net(line) != 0;
    if lines.iter().any(is_old) {
        let is_upgraded = theatre.history.first().is_some_and(|line| line.contains("first_level"));
        require!(is_upgraded, "money moves with a cause", "{}", order_name(order.id));
        return Ok(());
    }

    // The payment itself, and whatever the provider never had, have no id of their own.
    let mut booked = BTreeMap::<String, i64>::new();
    for line in lines {
        let id = if line.kind == JournalKind::PayoutByHand { "by hand" } else { &line.reference };
        *booked.entry(id.into()).or_default() += net(line);
    }
    let by_hand = theatre.books.accounts.get(&order.id).map_or(0, |account| account.handed_back);
    let mut records = BTreeMap::from([("by hand".to_owned(), -(by_hand as i64))]);
    if let Some(payment) = theatre.provider.payments.get(&order.id) {
        let refunds = payment.good_refunds();
        records.extend(refunds.map(|one| (format!("re_{}", one.name), -(one.amount as i64))));
        records.insert(String::new(), payment.amount as i64);
        records.insert("d1".into(), -(payment.charged_back() as i64));
    }
    booked.retain(|_, amount| *amount != 0);
    records.retain(|_, amount| *amount != 0);
    require!(
        booked == records && lines.iter().all(|line| *line.payment == *"pi"),
        "the online lines equal the provider's records",
        "{}: {booked:?}, not {records:?}",
        order_name(order.id)
    );
    Ok(())
}
