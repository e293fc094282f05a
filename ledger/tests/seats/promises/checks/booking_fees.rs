//! Promise 6, for the booking fee: it is fixed at the sale, it and the rest add up to the net
//! amount, and each rate's tax is rounded once for each order.

use std::collections::BTreeMap;

use boxoffice_ledger::model::orders::{EarnedShare, Order, Takings, TaxRate, Tender};
use boxoffice_ledger::outcome::SeatOutcome;
use boxoffice_ledger::seats::EventSale;

use super::{Checked, Step, Theatre, require};
use crate::dates::Date;
use crate::promises::books::{day_of, is_sold_here};
use crate::render::order_name;

pub fn check_step(step: &Step<'_>) -> Checked {
    if let Some(SeatOutcome::Confirmed(confirmation)) = step.outcome {
        let order = step.after.order_ref(confirmation.order).unwrap();
        let shown = step.before.hold(order.hold, step.now).and_then(|hold| hold.fee);
        let shown = shown.filter(|_| order.tender() != Some(Tender::Free));
        let terms = step.before.terms().booking_fee.filter(|_| order.total > 0);
        require!(
            (confirmation.fee, order.included_fee()) == (shown, shown)
                && shown.map_or(0, |fee| fee.amount as i64) == order.takings().fee()
                && order.fee.as_ref().map(|fee| fee.terms) == terms,
            "an order has the fee that its hold showed",
            "{:?}, not {shown:?}",
            confirmation.fee
        );
    }
    for (old, new) in step.changed_orders() {
        require!(old.fee == new.fee, "no order's fee changes", "{}", order_name(old.id));
        check_fee(step.after, new)?;
        check_tax_of_tickets(old, new)?;
    }
    Ok(())
}

pub fn check_settled(theatre: &Theatre, date: Date) -> Checked {
    let sale = theatre.dates.sale(date);
    let mut expected = BTreeMap::<TaxRate, (i64, i64)>::new();
    for order in sale.orders().filter(|order| is_sold_here(order)) {
        check_fee(sale, order)?;
        for (rate, amount) in amounts_by_rate(order) {
            let sum = expected.entry(rate).or_default();
            *sum = (sum.0 + amount, sum.1 + tax_in(amount, rate));
        }
    }

    let report = sale.report(day_of);
    let mut total = Takings::default();
    report.by_tax_rate.values().for_each(|line| total += *line);
    let lines = report.by_tax_rate.iter().map(|(rate, line)| (*rate, (line.net(), line.tax)));
    let mut reported: BTreeMap<_, _> = lines.collect();
    reported.retain(|_, sums| *sums != (0, 0));
    expected.retain(|_, sums| *sums != (0, 0));
    require!(
        reported == expected && total == report.total,
        "each rate has its amount and its tax",
        "{reported:?}, not {expected:?}"
    );
    check_shares(sale)
}

/// Each ticket earns what the rule says, and the order's tax is that of its amounts.
fn check_fee(sale: &EventSale, order: &Order) -> Checked {
    let terms = order.fee.as_ref().map(|fee| fee.terms).unwrap_or_default();
    for (ticket, sums) in order.tickets.iter().zip(by_ticket(order)) {
        let price = ticket.price as i64;
        let fee = price.min(terms.fixed as i64 + price * i64::from(terms.share_bps) / 10_000);
        let net = sums.net().max(0);
        let earned = if sale.bundle().is_some() { fee * net / price.max(1) } else { fee.min(net) };
        require!(
            sums.fee() == earned,
            "a ticket earns its fee as far as its net amount covers it",
            "{} earns {} of {net}, not {earned}",
            order_name(order.id),
            sums.fee()
        );
    }

    let takings = order.takings();
    let tax: i64 = amounts_by_rate(order).iter().map(|(rate, sum)| tax_in(*sum, *rate)).sum();
    require!(
        takings.tax == tax
            && takings.fee_tax() == tax_in(takings.fee(), terms.tax.unwrap_or(order.tax))
            && (0..=takings.net().max(0)).contains(&takings.fee()),
        "tax is rounded once for each order and rate",
        "{}: {takings:?}, not {tax}",
        order_name(order.id)
    );
    Ok(())
}

/// Without a fee, an entry rounds the tax ticket by ticket, however many causes it has.
fn check_tax_of_tickets(old: &Order, new: &Order) -> Checked {
    let mut net = old.takings().net();
    for (was, is) in by_ticket(old).into_iter().zip(by_ticket(new)).filter(|_| new.fee.is_none()) {
        let before = tax_in(net, new.tax);
        net += is.net() - was.net();
        require!(
            is.tax - was.tax == tax_in(net, new.tax) - before,
            "causes change no ticket's tax",
            "{}",
            order_name(new.id)
        );
    }
    Ok(())
}

fn check_shares(sale: &EventSale) -> Checked {
    let (takings, parts) = (sale.takings(), sale.report(|_| ()).settlement);
    let owed = sale.orders().filter(|order| order.import.is_none()).map(|order| order.owed());
    require!(
        parts.fee + parts.artist_share + parts.owed + parts.written_off == takings.net()
            && parts.owed == owed.sum::<u64>() as i64,
        "the net is divided into what is earned, owed and written off",
        "{parts:?} of {takings:?}"
    );

    let Some(terms) = sale.bundle() else { return Ok(()) };
    let mut total = EarnedShare::default();
    for date in &terms.dates {
        total += sale.quote_shares(*date, 0, crate::house::START).earned.unwrap();
    }
    let open = |order: &Order| -> u64 {
        let parts = (0..order.tickets.len()).map(|ordinal| order.open_parts(terms, ordinal));
        parts.map(|dates| u64::from(dates.0.count_ones())).sum()
    };
    let expected = EarnedShare {
        tickets: sale.orders().map(open).sum(),
        amount: parts.artist_share,
        tax: parts.artist_share_tax,
    };
    require!(
        total == expected,
        "the shares of the dates add up to the artist's share of the bundle",
        "{total:?}, not {expected:?}"
    );
    Ok(())
}

fn by_ticket(order: &Order) -> Vec<Takings> {
    let mut sums = vec![Takings::default(); order.tickets.len()];
    order.booked_movements().for_each(|one| sums[one.ordinal] += one.takings);
    sums
}

fn amounts_by_rate(order: &Order) -> BTreeMap<TaxRate, i64> {
    let takings = order.takings();
    let fee_rate = order.included_fee().map_or(order.tax, |fee| fee.tax);
    let mut amounts = BTreeMap::from([(order.tax, takings.net() - takings.fee())]);
    *amounts.entry(fee_rate).or_default() += takings.fee();
    amounts
}

/// Half a minor unit is rounded up. An amount below zero has no tax.
fn tax_in(amount: i64, rate: TaxRate) -> i64 {
    let (ppm, whole) = (i64::from(rate.0), 1_000_000 + i64::from(rate.0));
    (2 * amount.max(0) * ppm + whole) / (2 * whole)
}
