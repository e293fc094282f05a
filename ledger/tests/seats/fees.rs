//! The booking fee and the books, as text. All lines are queries.
//!
//! - `fee h1` and `fee o1` show the fee that a hold or an order includes, and each rate's tax.
//! - `split [o1]` divides the net amount of the event, or of one order, into the fee and the rest.
//! - `settlement` divides it into what is earned, owed and written off.
//! - `rates` is the report by tax rate, and `months` the same for months of 1,000 s.
//! - `journal [month=1]` lists the lines of all months, or of one.
//! - `moved o1 0` is what the order's first refund moved when it was made.
//! - `earned` lists what each date of a bundle has earned.

use boxoffice_ledger::model::orders::{IncludedFee, JournalLine, Takings, TaxRate, tax_parts};
use boxoffice_ledger::seats::SeatLedger;
use boxoffice_ledger::time::Timestamp;

use crate::house::START;
use crate::render::order_name;
use crate::script::{Words, hold_id, order_id};

pub fn ask(ledger: &SeatLedger, words: &Words<'_>) -> Option<String> {
    let sale = ledger.event(words.event()).unwrap();
    let name = words.plain.get(1).copied().unwrap_or_default();
    let order = || sale.order_ref(order_id(name)).unwrap();
    let month_of = |at: Timestamp| (at.since(START).0 / 1_000_000) as u32;
    let parts: Vec<String> = match words.plain[0] {
        "fee" if name.starts_with('h') => {
            let hold = sale.hold(hold_id(name), ledger.now()).unwrap();
            included(hold.total, hold.tax.unwrap_or_default(), hold.fee)
        }
        "fee" => included(order().total, order().tax, order().included_fee()),
        "split" => {
            let sums = if name.is_empty() { sale.takings() } else { order().takings() };
            let (net, fee, fee_tax) = (sums.net(), sums.fee(), sums.fee_tax());
            let tax = sums.tax - fee_tax;
            vec![format!("net={net} fee={fee} rest={} tax={tax}+{fee_tax}", net - fee)]
        }
        "settlement" => {
            let it = sale.report(month_of).settlement;
            let earned =
                format!("fee={} share={} tax={}", it.fee, it.artist_share, it.artist_share_tax);
            vec![format!("{earned}+{} owed={} written_off={}", it.fee_tax, it.owed, it.written_off)]
        }
        "rates" => sale.report(month_of).by_tax_rate.into_iter().map(at_rate).collect(),
        "months" => {
            let sums = sale.month_sums(month_of).into_iter();
            sums.map(|sum| format!("{}: {}", sum.month, at_rate((sum.tax, sum.takings)))).collect()
        }
        "journal" => {
            let month = words.number("month");
            let is_wanted = |at| month.is_none_or(|month| month == u64::from(month_of(at)));
            sale.journal(is_wanted).iter().map(line).collect()
        }
        "moved" => {
            order().refund_parts(words.plain[2].parse().unwrap()).into_iter().map(at_rate).collect()
        }
        "earned" => {
            let dates = sale.bundle().unwrap().dates.iter();
            let shares = dates.filter_map(|date| sale.quote_shares(*date, 0, START).earned);
            shares.map(|it| format!("{} for {} tax={}", it.amount, it.tickets, it.tax)).collect()
        }
        _ => return None,
    };
    Some(if parts.is_empty() { "nothing".into() } else { parts.join("; ") })
}

fn included(total: u64, rate: TaxRate, fee: Option<IncludedFee>) -> Vec<String> {
    let parts = tax_parts(total, rate, fee).into_iter();
    let parts = parts.map(|part| format!("{} of {} is {}", part.rate, part.amount, part.tax));
    [fee.map_or("no fee".into(), |fee| fee.amount.to_string())].into_iter().chain(parts).collect()
}

fn line(line: &JournalLine) -> String {
    let tender = line.tender.map_or("", |tender| tender.into());
    let words =
        [line.kind.into(), &*order_name(line.order), tender, &line.payment, &line.reference];
    let words: Vec<_> = words.into_iter().filter(|word| !word.is_empty()).collect();
    let parts: Vec<_> = line.parts.iter().copied().map(at_rate).collect();
    format!("{} [{}]", words.join(" "), parts.join(", "))
}

/// The amounts that are not zero.
fn at_rate((rate, sums): (TaxRate, Takings)) -> String {
    let all = [
        ("gross", sums.gross),
        ("refunded", sums.refunded),
        ("charged_back", sums.charged_back),
        ("disputed", sums.disputed),
        ("fee", sums.fee()),
        ("tax", sums.tax),
    ];
    let named = all.iter().filter(|(_, sum)| *sum != 0);
    named.fold(rate.to_string(), |text, (name, sum)| format!("{text} {name}={sum}"))
}
