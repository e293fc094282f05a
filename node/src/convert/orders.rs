//! Rewrites the records with money: the exchanges of 99ab8576, and the shares of cancelled dates of
//! b9bdde1e. No amount that was paid, refunded or promised changes.

use anyhow::Context;
use boxoffice_ledger::ids::{EventId, TicketId};
use boxoffice_ledger::model::bundles::DateSet;
use boxoffice_ledger::model::orders::{Exchange, ExchangeState, Parts, RefundFees, Return, Ticket};
use boxoffice_ledger::model::ticket_types::TicketQuote;
use boxoffice_ledger::seats::Item;
use boxoffice_ledger::states::OrderState;
use boxoffice_ledger::time::Timestamp;
use minicbor::Decode;
use minicbor::bytes::ByteSlice;

use super::fields::Fields;
use super::layouts::Signs;

#[derive(Decode)]
struct OldExchange {
    #[n(0)]
    event: EventId,
    #[n(1)]
    tickets: Vec<TicketId>,
    #[n(2)]
    fee: u64,
    /// The refund if the new tickets cost at least as much. In the end, what was refunded.
    #[n(3)]
    refund_max: u64,
    #[n(4)]
    step: u64,
    #[n(5)]
    refund_fees: Option<RefundFees>,
    #[n(6)]
    state: ExchangeState,
}

/// What a cancelled date refunded for each ticket of a bundle's order.
#[derive(Decode)]
struct Share {
    #[n(0)]
    date: EventId,
    #[n(1)]
    parts: Vec<u64>,
}

/// `dates` are those of the order's event, if it is a bundle.
pub fn order(order: &mut Fields, dates: &[EventId], signs: &mut Signs) -> anyhow::Result<()> {
    const TOTAL: usize = 3;
    const REPLACES: usize = 19;
    if !dates.is_empty() {
        shares(order, dates, signs)?;
    }
    exchange(order, REPLACES, order.get(TOTAL)?, signs)
}

pub fn hold(hold: &mut Fields, signs: &mut Signs) -> anyhow::Result<()> {
    const ITEMS: usize = 3;
    const PROMO: usize = 9;
    const EXTRAS: usize = 13;
    const DISCOUNT: usize = 1;
    const QUOTES: usize = 0;
    const REPLACES: usize = 4;
    let extras = hold.nested(EXTRAS)?;
    if !extras.has(REPLACES) {
        return Ok(());
    }

    let quotes: Vec<TicketQuote> = extras.get(QUOTES)?;
    let items: Vec<Item> = hold.get(ITEMS)?;
    let subtotal: u64 = if quotes.is_empty() {
        items.iter().map(|item| item.price * u64::from(item.count)).sum()
    } else {
        quotes.iter().map(|quote| quote.price).sum()
    };
    let discount = hold.nested(PROMO)?.get::<Option<u64>>(DISCOUNT)?.unwrap_or(0);
    hold.edit(EXTRAS, |extras| exchange(extras, REPLACES, subtotal.saturating_sub(discount), signs))
}

/// A reply that is kept for retries may have a hold.
pub fn reply(remembered: &mut Fields, signs: &mut Signs) -> anyhow::Result<()> {
    const REPLY: usize = 4;
    const OUTCOME: usize = 0;
    const VARIANTS_WITH_HOLD: [u8; 2] = [2, 3];
    const TOTAL: usize = 5;
    const REPLACES: usize = 14;
    let encoded: &ByteSlice = remembered.get(REPLY)?;
    let (&version, rest) = encoded.split_first().context("a reply is empty")?;
    let mut reply = Fields::of(rest)?;
    if !reply.is_nested(OUTCOME) || !VARIANTS_WITH_HOLD.contains(&reply.nested(OUTCOME)?.get(0)?) {
        return Ok(());
    }

    reply.edit(OUTCOME, |outcome| {
        outcome.edit(1, |hold| exchange(hold, REPLACES, hold.get(TOTAL)?, signs))
    })?;
    let encoded = [vec![version], reply.to_bytes()].concat();
    remembered.set(REPLY, <&ByteSlice>::from(encoded.as_slice()));
    Ok(())
}

/// New tickets for `total` could be cheaper than the old ones, and then refunded less. Now they
/// cost at least the worth that they carry, so that worth is at most their total.
fn exchange(fields: &mut Fields, at: usize, total: u64, signs: &mut Signs) -> anyhow::Result<()> {
    const TYPES: usize = 2;
    if !fields.has(at) || fields.nested(at)?.is_nested(TYPES) {
        return Ok(());
    }
    signs.has_old = true;

    let OldExchange { event, mut tickets, fee, refund_max, step, refund_fees, state } =
        fields.get(at)?;
    let is_pending = state == ExchangeState::Pending;
    let quote = total.saturating_sub(fee).min(refund_max);
    let refund = if is_pending { quote - quote % step.max(1) } else { refund_max };
    let worth = refund.saturating_add(fee).min(total);
    tickets.sort_unstable();
    let new = Exchange {
        event,
        types: vec![None; tickets.len()],
        tickets,
        worth,
        fee: worth.saturating_sub(refund),
        step,
        refund_fees,
        quoted_at: Timestamp(0),
        earlier_exchanges: 0,
        state,
        refunded: if is_pending { 0 } else { refund },
    };
    fields.set(at, new);
    Ok(())
}

/// A share becomes a return of its date, for the tickets that were valid at the time.
fn shares(order: &mut Fields, dates: &[EventId], signs: &mut Signs) -> anyhow::Result<()> {
    const STATE: usize = 6;
    const TICKETS: usize = 11;
    const REFUNDS: usize = 13;
    const VOIDED: usize = 2;
    const RETURNED: usize = 13;
    let tickets: Vec<Ticket> = order.get(TICKETS)?;
    let state: OrderState = order.get(STATE)?;
    let mut open = vec![DateSet::at(0..dates.len()); tickets.len()];
    let mut refunds = Vec::new();
    for mut refund in order.list(REFUNDS)? {
        if refund.has(RETURNED) && signs.note(!refund.nested(RETURNED)?.is_nested(0)) {
            // A share of nothing only marked its date. The ledger repeats it as a return.
            if state == OrderState::Confirmed {
                continue;
            }
            refund.set(RETURNED, return_of(&refund.get(RETURNED)?, dates, &tickets, &mut open));
        }
        for ordinal in refund.get::<Vec<usize>>(VOIDED)? {
            *open.get_mut(ordinal).context("a refund has an unknown ticket")? = DateSet::NONE;
        }
        refunds.push(refund);
    }
    order.set_list(REFUNDS, &refunds);
    Ok(())
}

/// Ends the share's date in the `open` parts of each ticket. A valid ticket keeps its last part,
/// although that is paid: the ledger then returns it for the worth that is left, voids the ticket,
/// and tells its holder.
fn return_of(share: &Share, dates: &[EventId], tickets: &[Ticket], open: &mut [DateSet]) -> Return {
    let date = DateSet::at(dates.iter().position(|date| *date == share.date));
    let parts = tickets.iter().zip(open).zip(&share.parts).map(|((ticket, open), &value)| {
        let is_last = !ticket.void && *open == date;
        let dates = if is_last { DateSet::NONE } else { *open & date };
        *open = *open - dates;
        Parts { dates, value }
    });
    Return { tickets: parts.collect(), step: 1 }
}

#[cfg(test)]
mod tests {
    use super::super::fields::encode;
    use super::*;

    /// Converts a pending exchange with a fee of 200, for new tickets that cost `total`.
    fn pending(refund_max: u64, step: u64, total: u64) -> Exchange {
        let tickets = [TicketId(2), TicketId(1)];
        let old = (EventId(7), tickets, 200, refund_max, step, (0, 50), ExchangeState::Pending);
        let mut fields = Fields::of(&encode([old])).unwrap();
        for _ in 0..2 {
            exchange(&mut fields, 0, total, &mut Signs::default()).unwrap();
        }
        fields.get(0).unwrap()
    }

    #[test]
    fn a_pending_exchange_keeps_its_quote_and_carries_at_most_the_new_total() {
        for (refund_max, step, total, quote) in [
            (3_800, 0, 5_500, 3_800),
            (5_300, 0, 4_000, 3_800),
            (3_850, 100, 5_500, 3_800),
            (3_800, 0, 150, 0),
        ] {
            let new = pending(refund_max, step, total);
            assert_eq!((new.refund(), new.tickets), (quote, vec![TicketId(1), TicketId(2)]));
            assert!(new.worth <= total);
        }
    }
}
