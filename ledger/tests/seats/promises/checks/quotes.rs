//! Promise 2: what a quote said is what is paid or refunded. What is offered as possible succeeds,
//! if nothing changed meanwhile.

use boxoffice_ledger::command::{PaymentCommand, RefundWho, SeatCommand};
use boxoffice_ledger::ids::OrderId;
use boxoffice_ledger::machine::Machine;
use boxoffice_ledger::model::orders::{Order, Tender, order_of};
use boxoffice_ledger::outcome::SeatOutcome;
use boxoffice_ledger::seats::{EventSale, RefundQuote, RefundRequest};
use boxoffice_ledger::states::{HoldState, SaleState};

use super::{Balance, Checked, Step, Theatre, accounted_for, require};
use crate::dates::exchange::new_order_of;
use crate::render::order_name;

pub fn check_step(theatre: &Theatre, step: &Step<'_>) -> Checked {
    if let Some(SeatOutcome::Confirmed(sold)) = step.outcome {
        check_prices(theatre, theatre.order(sold.order))?;
    }
    if let Some(new) = new_order_of(step.command).filter(|_| step.outcome.is_some()) {
        check_exchange(theatre, step, new)?;
    }
    check_hold(step)?;
    check_refund(theatre, step)?;
    check_terms(step)
}

pub fn check_settled(theatre: &Theatre, order: &Order) -> Checked {
    let name = order_name(order.id);
    let paid = Balance::of(theatre, order).paid;
    let is_released = paid == 0 && !order.has_valid_ticket();
    require!(paid == order.total || is_released, "the quoted total is paid", "{name} paid {paid}");

    let promised = theatre.books.accounts[&order.id].promised.min(paid);
    let back = accounted_for(theatre, order);
    require!(
        back >= promised,
        "a promised refund is paid or owed",
        "{name} got {back} of {promised}"
    );
    Ok(())
}

fn check_prices(theatre: &Theatre, order: &Order) -> Checked {
    let quote = &theatre.books.quote_of(order.id).hold;
    let total = if order.tender() == Some(Tender::Free) { 0 } else { quote.total };
    require!(order.total == total, "the quoted total is paid", "it was {total}");

    // A discount or a carried value is divided among the tickets, so all move in its direction.
    let lines = quote.tickets.iter().flatten();
    let direction = total.cmp(&lines.clone().map(|line| line.price).sum());
    for (line, ticket) in lines.zip(order.tickets.iter()) {
        let has_price = ticket.price == line.price || ticket.price.cmp(&line.price) == direction;
        require!(
            has_price && ticket.ticket_type == line.ticket_type,
            "a ticket has its quoted type and price",
            "{line:?} became {ticket:?}"
        );
    }
    Ok(())
}

fn check_hold(step: &Step<'_>) -> Checked {
    match (step.command, step.outcome) {
        (SeatCommand::Hold { expect_total: Some(seen), .. }, Some(SeatOutcome::Hold(hold))) => {
            require!(hold.total <= *seen, "a hold costs no more than the buyer saw", "{seen}");
        }
        (SeatCommand::PayBegin { hold, .. }, Some(SeatOutcome::Rejected(why))) => {
            let state = step.after.hold(*hold, step.now).map(|hold| hold.state);
            require!(state != Some(HoldState::Active), "an active hold can be paid", "{why:?}");
        }
        (SeatCommand::Confirm { order, attempt, .. }, Some(SeatOutcome::Rejected(why))) => {
            let mut attempts =
                step.after.order_ref(*order).into_iter().flat_map(|one| &one.attempts);
            let is_live = attempts.any(|one| one.id == *attempt && one.is_live());
            require!(!is_live, "an active hold can be paid", "{why:?}");
        }
        _ => (),
    }
    Ok(())
}

fn check_refund(theatre: &Theatre, step: &Step<'_>) -> Checked {
    let &SeatCommand::Payment(PaymentCommand::Refund {
        order,
        ref tickets,
        amount,
        actor,
        until,
        block,
        ref dates,
        ..
    }) = step.command
    else {
        return Ok(());
    };
    let Some(buyer) = step.before.order_ref(order).map(|order| order.user) else { return Ok(()) };
    let wanted = RefundRequest {
        order,
        amount,
        actor,
        block,
        dates: dates.as_deref(),
        ..RefundRequest::of_buyer(buyer, tickets, until, 0)
    };
    let quote = step
        .before
        .quote_refund(&wanted, theatre.dates.ledger(step.date).feature_level(), step.now)
        .ok();
    let made = step.new_refunds().next().map(|(_, made)| RefundQuote {
        tickets: made.tickets.clone(),
        amount: made.amount,
        returned: made.returned.clone(),
    });
    require!(quote == made, "a refund is as quoted", "the quote was {quote:?}");
    Ok(())
}

fn check_exchange(theatre: &Theatre, step: &Step<'_>, new: OrderId) -> Checked {
    let quote = theatre.books.quote_of(new);
    let offer = theatre.books.exchange_of(step.command).unwrap();
    let old = order_of(offer.tickets[0]).0;
    let then = quote.old_sale.as_deref().unwrap();

    if let Some(&SeatOutcome::Voided { refund, .. }) = step.outcome {
        // Money that has gone back since the quote does not go back again.
        let known = &then.order_ref(old).unwrap().refunds;
        let later = &step.before.order_ref(old).unwrap().refunds[known.len()..];
        let since: u64 = later.iter().map(|one| one.amount + one.paid_elsewhere).sum();
        require!(
            refund + since >= offer.refund,
            "an exchange refunds what was quoted",
            "the quote was {}",
            offer.refund
        );
    }

    let facts = |sale: &EventSale| {
        let order = sale.order_ref(old).unwrap();
        let entries: Vec<_> = offer.tickets.iter().map(|id| sale.entries(*id)).collect();
        (order.tickets.clone(), order.disputes.clone(), entries)
    };
    let has_changed = facts(then) != facts(step.before)
        || theatre.order(new).tickets.iter().any(|ticket| ticket.void)
        || [step.before.state(), theatre.dates.sale(quote.date).state()]
            .contains(&SaleState::Cancelled)
        || step.now.at >= theatre.dates.start(step.date);
    require!(
        has_changed || !step.is_refused(),
        "an exchange that was offered succeeds",
        "{} is paid",
        order_name(new)
    );
    Ok(())
}

fn check_terms(step: &Step<'_>) -> Checked {
    let SeatCommand::SetTerms { start, .. } = *step.command else { return Ok(()) };
    let then = step.before.terms().refunds;
    let now = step.after.terms().refunds;
    let is_no_worse = match then.who {
        RefundWho::Nobody => true,
        RefundWho::Staff => now.who != RefundWho::Nobody,
        RefundWho::Buyer => {
            now.who == RefundWho::Buyer
                && now.keep_bps <= then.keep_bps
                && now.keep_fixed <= then.keep_fixed
                && now.deadline(start) >= then.deadline(start)
        }
    };
    let has_buyers = [step.before, step.after].iter().all(|sale| {
        sale.totals().held + sale.totals().sold > sale.summary().from_bundles.unwrap_or(0)
    });
    require!(
        is_no_worse || !has_buyers,
        "a buyer's terms of refund never get worse",
        "they were {then:?}"
    );
    Ok(())
}
