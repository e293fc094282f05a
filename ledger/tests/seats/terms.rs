//! The terms of a sale, as text.
//!
//! `limit=4`, `lapses=3`, `ttl=8m`, `offer=60m`, `orphan`, `prices=1,2`, `pricing=fixed|tiers:...`
//! (see `price.rs`), `opens=10s|now`, `by-hand=true`, `tax=190000`. Refunds: `refunds=buyer`,
//! `until=10s`, `before=10s`, `keep=1000+50`. Entry: `times=2`, `out-then-in`, `daily`, `stay`,
//! `stay-from=10s`. `exchange=200|off` is the fee. `ends=9s` is when a bundle stops selling.
//!
//! `fee=400+250@190000` is a booking fee of 4.00 and 2.5 %, with a tax of 19 %. The share and the
//! rate can be left out. `fee=off` removes it.
//!
//! `type=Child:50%` or `type=Flat:1500` adds or replaces a ticket type. It may go on with `:max2`,
//! `:accompanied` and `:off`.

use std::sync::Arc;

use boxoffice_ledger::command::{RefundWho, SaleTerms};
use boxoffice_ledger::model::orders::{BookingFee, ExchangeTerms, TaxRate};
use boxoffice_ledger::model::ticket_types::{TicketType, TypePrice};
use boxoffice_ledger::model::tickets::Reentry;
use boxoffice_ledger::time::Millis;

use crate::house::START;
use crate::price;
use crate::script::moment;

pub fn changed<'a>(mut terms: SaleTerms, words: impl Iterator<Item = &'a str>) -> SaleTerms {
    words
        .map(|word| word.split_once('=').unwrap_or((word, "")))
        .for_each(|word| change(&mut terms, word));
    terms
}

pub fn change(terms: &mut SaleTerms, word: (&str, &str)) {
    match word {
        ("limit", value) => terms.per_user_limit = value.parse().unwrap(),
        ("lapses", value) => terms.abandoned_holds_max = value.parse().unwrap(),
        ("ttl", value) => {
            terms.hold_ttl = Millis::from_mins(value.strip_suffix('m').unwrap().parse().unwrap())
        }
        ("offer", value) => {
            terms.offer_ttl =
                Some(Millis::from_mins(value.strip_suffix('m').unwrap().parse().unwrap()))
        }
        ("prices", value) => {
            terms.prices = value.split(',').map(|price| price.parse().unwrap()).collect()
        }
        ("opens", value) => terms.opens_at = (value != "now").then(|| moment(value)),
        ("by-hand", value) => terms.opens_by_hand = value.parse().unwrap(),
        ("refunds", value) => terms.refunds.who = value.parse::<RefundWho>().unwrap(),
        ("until", value) => terms.refunds.until = Some(moment(value)),
        ("before", value) => {
            terms.refunds.until = None;
            terms.refunds.before_start = Some(moment(value).since(START));
        }
        ("keep", value) => {
            let (bps, fixed) = value.split_once('+').unwrap();
            terms.refunds.keep_bps = bps.parse().unwrap();
            terms.refunds.keep_fixed = fixed.parse().unwrap();
        }
        ("exchange", fee) => {
            terms.exchange = fee.parse().ok().map(|keep_fixed| ExchangeTerms {
                keep_fixed,
                before_start: Millis(0),
                until: None,
            })
        }
        ("ends", value) => Arc::make_mut(terms.bundle.as_mut().unwrap()).until = moment(value),
        ("tax", value) => terms.tax.0 = value.parse().unwrap(),
        ("fee", value) => terms.booking_fee = (value != "off").then(|| booking_fee(value)),
        ("orphan", _) => terms.orphan_rule = true,
        ("times", value) => terms.entry.reentry = Reentry::Times(value.parse().unwrap()),
        ("out-then-in", _) => terms.entry.reentry = Reentry::OutThenIn,
        ("daily", _) => terms.entry.reentry = Reentry::Daily,
        ("scans-from", value) => terms.entry.scans_from = Some(moment(value)),
        ("kept-at", value) => terms.entry.kept_at = Some(moment(value)),
        ("stay", _) => terms.entry.transfer = false,
        ("stay-from", value) => terms.entry.transfer_until = Some(moment(value)),
        ("pricing", value) => terms.pricing = value.split('|').map(price::policy).collect(),
        ("type", value) => {
            let new = ticket_type(value);
            match terms.type_named(&new.name) {
                Some(known) => terms.ticket_types[known.index()] = new,
                None => terms.ticket_types.push(new),
            }
        }
        other => panic!("no such term: {other:?}"),
    }
}

fn booking_fee(text: &str) -> BookingFee {
    let (amount, tax) = text.split_once('@').map_or((text, None), |(own, tax)| (own, Some(tax)));
    let (fixed, share) = amount.split_once('+').unwrap_or((amount, "0"));
    BookingFee {
        fixed: fixed.parse().unwrap(),
        share_bps: share.parse().unwrap(),
        tax: tax.map(|ppm| TaxRate(ppm.parse().unwrap())),
    }
}

pub fn ticket_type(text: &str) -> TicketType {
    let parts: Vec<&str> = text.split(':').collect();
    let price = match parts[1].strip_suffix('%') {
        Some(percent) => TypePrice::Percent(percent.parse::<u32>().unwrap() * 100),
        None => TypePrice::Fixed(parts[1].parse().unwrap()),
    };
    TicketType {
        name: parts[0].into(),
        price,
        per_order_max: parts
            .iter()
            .find_map(|part| part.strip_prefix("max"))
            .map(|most| most.parse().unwrap()),
        is_accompanied: parts.contains(&"accompanied"),
        is_for_companion_seats: parts.contains(&"companion").then_some(true),
        gate_note: String::new(),
        is_active: !parts.contains(&"off"),
    }
}
