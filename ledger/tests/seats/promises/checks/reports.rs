//! Promise 6: the reports equal the provider's books and the till, and their past never changes.

use std::collections::BTreeMap;

use boxoffice_ledger::command::SeatCommand;
use boxoffice_ledger::model::orders::{Order, Takings};
use boxoffice_ledger::model::tickets::{Direction, Scan, TicketAction};

use super::{Balance, Checked, Step, Theatre, require};
use crate::dates::Date;
use crate::promises::books::day_of;
use crate::render::order_name;

pub fn check_step(step: &Step<'_>) -> Checked {
    let past = |order: &Order| {
        let movements: Vec<_> = order.movements().filter(|one| one.at < step.now.at).collect();
        (order.receipt, order.total, order.tax, movements)
    };
    for (old, new) in step.changed_orders() {
        // Another system decides the total of an imported order, which no report books.
        let is_paid_there = matches!(step.command, SeatCommand::Import { .. })
            && old.receipt == new.receipt
            && old.takings().net() == new.takings().net();
        require!(
            past(old) == past(new) || is_paid_there,
            "no receipt and no past movement changes",
            "{}",
            order_name(old.id)
        );
    }
    check_entries(step)
}

pub fn check_settled(theatre: &Theatre, date: Date) -> Checked {
    let sale = theatre.dates.sale(date);
    let mut exported = Takings::default();
    let mut by_tender = BTreeMap::new();
    let mut by_day = BTreeMap::<_, Takings>::new();
    for order in sale.orders().filter(|order| !order.tickets.is_empty()) {
        let row = order.takings();
        let balance = Balance::of(theatre, order);
        let is_equal =
            row.net() == balance.net() && row.charged_back == balance.charged_back as i64;
        require!(
            is_equal,
            "an order has the amounts of the provider and the till",
            "{}: {row:?}, {balance:?}",
            order_name(order.id)
        );
        exported += row;
        *by_tender.entry(order.tender()).or_default() += row;
        for one in order.booked_movements() {
            *by_day.entry(day_of(one.at)).or_default() += one.takings;
        }
    }

    let report = sale.report(day_of);
    let is_sum = report.total == exported
        && report.by_tender == by_tender
        && report.by_day == by_day
        && sale.revenue() == exported.net();
    require!(is_sum, "the report is the sum of the orders", "{report:?}");

    for day in 0..=day_of(theatre.dates.now()) {
        let sellers = report.by_seller.iter().filter(|(till, _)| till.day == day);
        let reported: i64 = sellers.map(|(_, takings)| takings.net()).sum();
        let counted = theatre.books.till.get(&(date, day)).copied().unwrap_or(0);
        require!(reported == counted, "the report equals the till", "{reported}, not {counted}");
    }
    Ok(())
}

fn check_entries(step: &Step<'_>) -> Checked {
    let SeatCommand::Ticket { action, .. } = step.command else { return Ok(()) };
    let (ticket, change) = match action {
        // `imports.rs` checks those.
        TicketAction::Scan(Scan { shared_code: Some(_), .. }) => return Ok(()),
        TicketAction::Scan(Scan { claim: Some(claim), direction: Direction::In, .. }) => {
            (claim.ticket, 1)
        }
        TicketAction::UndoScan { ticket, .. } => (*ticket, -1),
        _ => return Ok(()),
    };
    let counted = i64::from(step.after.entries(ticket)) - i64::from(step.before.entries(ticket));
    require!(
        counted == if step.is_refused() { 0 } else { change },
        "each entry counts once",
        "it counts {counted}"
    );
    if let TicketAction::Scan(scan) = action
        && let Some(gate) = step.before.gates().iter().find(|gate| *gate.name == *scan.gate)
        && let Some(sections) = &gate.sections
        && let Some(record) = step.before.ticket(ticket)
    {
        let section = &record.section;
        require!(
            counted == 0 || sections.contains(section),
            "a gate admits only its sections",
            "it admitted {section}"
        );
    }
    Ok(())
}
