//! The promises about imports. A repeat changes nothing, and a dry run tells what happens. An
//! import mails nobody and owes nothing. An old code is one ticket with ours. Imported money is
//! never in takings, tax or a till. `tickets.rs` checks that no seat is sold twice.

use boxoffice_ledger::command::{Delivery, ImportAction, SeatCommand};
use boxoffice_ledger::machine::Machine;
use boxoffice_ledger::model::orders::{
    CodeHash, ImportObstacle, ImportResult, ListedOrder, Order, Takings,
};
use boxoffice_ledger::model::tickets::{AllDates, Claim, TicketAction};
use boxoffice_ledger::outcome::SeatOutcome;
use boxoffice_ledger::seats::EventSale;
use boxoffice_ledger::states::SaleState;

use super::{Checked, Step, Theatre, require};
use crate::dates::Date;
use crate::promises::generator::{BUYERS, OLD_CODES};
use crate::render::{order_name, ticket_name};
use crate::script::user_id;

pub fn check_step(theatre: &Theatre, step: &Step<'_>) -> Checked {
    if let SeatCommand::Import { action: ImportAction::Orders { orders, .. }, .. } = step.command
        && let Some(SeatOutcome::Imported(result)) = step.outcome
    {
        check_repeat(theatre, step)?;
        check_dry_run(step, orders, result)?;
        check_whole_orders(step, orders)?;
        check_buyers_and_prices(step, orders, result)?;
        check_silence(theatre, step)?;
        check_no_sale(step)?;
        return check_used_codes(step);
    }
    check_replaced_codes(step)?;
    check_shared_code(step)
}

pub fn check_settled(theatre: &Theatre, date: Date) -> Checked {
    let sale = theatre.dates.sale(date);
    for order in sale.orders().filter(|order| order.import.is_some()) {
        let name = order_name(order.id);
        require!(
            order
                .old_tickets()
                .all(|(_, ticket, old)| old.is_unpaid.is_none() || ticket.price == 0),
            "nothing is owed for an unpaid ticket",
            "{name}"
        );
        let Takings { tickets, refunded_tickets, .. } = order.takings();
        require!(
            order.takings() == Takings { tickets, refunded_tickets, ..Takings::default() }
                && order.tax.ppm().is_none(),
            "imported money is never in takings or tax",
            "{name} has {:?}",
            order.takings()
        );
        let back = order.refunded + order.paid_elsewhere() + order.owed();
        require!(back <= order.total, "nobody gets back more than they paid", "{name} gets {back}");
        require!(
            sale.state() != SaleState::Cancelled || !order.has_valid_ticket(),
            "a cancellation voids imported tickets",
            "{name}"
        );
    }

    let months = sale.month_sums(|_| 1);
    let net: i64 = months.iter().map(|sum| sum.takings.net()).sum();
    require!(net == sale.revenue(), "imported money is in no month", "{months:?}");
    Ok(())
}

fn check_repeat(theatre: &Theatre, step: &Step<'_>) -> Checked {
    let ledger = theatre.dates.ledger(step.date);
    let mut copy = ledger.clone();
    let again = copy.apply(theatre.dates.now(), step.command, &mut Vec::new()).outcome;
    require!(
        matches!(&again, SeatOutcome::Imported(result) if !result.has_effect())
            && copy.digest() == ledger.digest(),
        "a repeated import changes nothing",
        "it replies {again:?}"
    );
    Ok(())
}

/// The dry run leaves out the orders that equal their tickets.
fn check_dry_run(step: &Step<'_>, orders: &[ListedOrder], result: &ImportResult) -> Checked {
    // The entry may first expire holds.
    if step.before.totals().held > 0 {
        return Ok(());
    }
    let sent = step.before.import_batches(orders.to_vec(), step.now).unwrap().concat();
    let differing = orders.iter().filter(|order| sent.contains(order)).cloned().collect();
    let tried = step.before.try_import(&[differing], step.now).unwrap().0.remove(0);
    let facts = |result: &ImportResult| {
        let obstacles = Vec::from_iter(result.obstacles.iter().map(|(_, at, why)| (*at, *why)));
        (ImportResult { obstacles: Vec::new(), ..result.clone() }, obstacles)
    };
    require!(facts(&tried) == facts(result), "a dry run tells what happens", "it told {tried:?}");
    Ok(())
}

fn check_whole_orders(step: &Step<'_>, orders: &[ListedOrder]) -> Checked {
    for order in orders {
        let left = step.after.new_tickets(order).count();
        require!(
            left == 0 || left == step.before.new_tickets(order).count(),
            "an order gets all its places, or is skipped",
            "{} lacks {left}",
            order.number
        );
    }
    Ok(())
}

fn check_buyers_and_prices(
    step: &Step<'_>,
    orders: &[ListedOrder],
    result: &ImportResult,
) -> Checked {
    for (index, order) in (0..).zip(orders) {
        for row in &order.paid {
            let id = step.after.imported_ticket(&order.number, row.position);
            let Some(ticket) = id.and_then(|id| step.after.ticket(id)) else { continue };
            let buyer = step.after.order_ref(ticket.order).unwrap().user;
            let obstacle = (index, row.position, ImportObstacle::ChangedHere);
            require!(
                ticket.void
                    || (buyer, ticket.price) == (row.buyer, row.paid())
                    || result.obstacles.contains(&obstacle),
                "a ticket has the buyer and the price of its row, or the import lists it",
                "{}",
                ticket_name(ticket.id)
            );
        }
    }
    Ok(())
}

/// Every record that is newer than the sale before the import is quiet.
fn check_silence(theatre: &Theatre, step: &Step<'_>) -> Checked {
    let ledger = theatre.dates.ledger(step.date);
    let targets = ledger.outbox_targets().into_iter();
    for (_, record) in targets.flat_map(|target| ledger.outbox_records(target, usize::MAX)) {
        let is_mailed = match &record {
            Delivery::Order(new) if new.event == step.after.id() => {
                let old = step.before.order_ref(new.id);
                old.is_none_or(|old| old.revision < new.revision) && new.is_quiet.is_none()
            }
            Delivery::Ticket(new) if new.event == step.after.id() => {
                step.before.ticket(new.id).is_none_or(|old| old.epoch < new.epoch)
                    && new.all_dates != Some(AllDates::Quiet)
            }
            _ => false,
        };
        require!(!is_mailed, "an import mails nobody", "{record:?}");
    }
    Ok(())
}

fn check_no_sale(step: &Step<'_>) -> Checked {
    let facts = |sale: &EventSale| {
        let Takings { gross, refunded, tax, .. } = sale.takings();
        let owned = BUYERS.map(|user| sale.user_count(user_id(user)).owned);
        let debts: u64 = sale.orders().map(Order::owed).sum();
        (gross, refunded, tax, owned, debts)
    };
    require!(
        facts(step.before) == facts(step.after),
        "an import moves no money and uses no limit",
        "{:?} became {:?}",
        facts(step.before),
        facts(step.after)
    );
    Ok(())
}

fn old_codes() -> impl Iterator<Item = CodeHash> {
    (1..=OLD_CODES).map(|number| CodeHash::of(&format!("c{number}")))
}

/// The gate counts entries by ticket, so a used code must stay with a used ticket. If a file
/// divides the codes of one ticket among several, one of those is used.
fn check_used_codes(step: &Step<'_>) -> Checked {
    let ticket_of = |sale: &EventSale, code| sale.claim_of(code).map(|claim| claim.ticket);
    let tickets = old_codes().filter_map(|code| ticket_of(step.before, code));
    for used in tickets.filter(|ticket| step.before.entries(*ticket) > 0) {
        let codes = old_codes().filter(|code| ticket_of(step.before, *code) == Some(used));
        let mut heirs = codes.filter_map(|code| ticket_of(step.after, code));
        require!(
            heirs.any(|heir| step.after.entries(heir) > 0),
            "an old code admits once",
            "that of {} admits again",
            ticket_name(used)
        );
    }
    Ok(())
}

/// Only an import changes what an old code stands for. So it ends with its ticket's own code.
fn check_replaced_codes(step: &Step<'_>) -> Checked {
    for code in old_codes() {
        let claim = step.after.claim_of(code);
        require!(step.before.claim_of(code) == claim, "an old code keeps its epoch", "{claim:?}");
    }
    if let SeatCommand::Ticket { action: TicketAction::Scan(scan), .. } = step.command
        && let Some(claim) = scan.claim.filter(|_| !scan.is_by_hand && scan.shared_code.is_none())
        && step.after.entries(claim.ticket) > step.before.entries(claim.ticket)
    {
        let ticket = step.before.ticket(claim.ticket).unwrap();
        require!(
            ticket.epoch == claim.epoch && !ticket.void,
            "a replaced code does not admit",
            "{claim:?}"
        );
    }
    Ok(())
}

/// A scan of a shared code counts once, for a valid ticket.
fn check_shared_code(step: &Step<'_>) -> Checked {
    let SeatCommand::Ticket { action: TicketAction::Scan(scan), .. } = step.command else {
        return Ok(());
    };
    let Some(code) = scan.shared_code else { return Ok(()) };
    let claims = Vec::from_iter(step.before.claims_of(code));
    let gain = |claim: &Claim| step.after.entries(claim.ticket) - step.before.entries(claim.ticket);
    let is_valid = |claim: &Claim| {
        step.before.ticket(claim.ticket).is_some_and(|one| !one.void && one.epoch == claim.epoch)
    };
    let counted: u32 = claims.iter().map(gain).sum();
    require!(
        counted == u32::from(!step.is_refused())
            && claims.iter().all(|claim| gain(claim) == 0 || is_valid(claim)),
        "a shared code admits one valid ticket at a time",
        "it counts {counted}"
    );
    Ok(())
}
