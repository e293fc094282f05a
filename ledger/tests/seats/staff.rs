//! Corrections, ticket types, the box office and the gate's tools, as text.
//!
//! Commands: `correct [v=N] [start=1000s] ...` with the words of `terms.rs` (default: the next
//! version), `capacity Floor 10`, `types h1 Child full user=1`,
//! `sell h1 cash user=9 to=1 [order=o1]`, `scanner North user=5`, `undo o1/0 [gate=North] [by=5]`,
//! `admits North [Stalls Floor]`.
//!
//! Queries: `audit`, `revenue`, `days` (of 1,000 s), `quotes h1`, `tickets o1`, `takings o1`,
//! `movements o1`, `lastscan o1/0`, `limits`, `reservations`, `archived` (the reservations in the
//! event's file), `copied` (the blocked seats of a copy), `lent` (a date's free places that are
//! kept for bundles), `shares 2` (what a bundle would return if that date were cancelled),
//! `typenames o1` (the types that its tickets show).
//!
//! The lines about imports are in `imports.rs`, and those about the booking fee in `fees.rs`.

use boxoffice_ledger::command::{PaymentCommand, SaleTerms, SeatCommand};
use boxoffice_ledger::ids::Request;
use boxoffice_ledger::model::gates::{GateAccess, SeriesGrant};
use boxoffice_ledger::model::orders::{InPerson, Movement, ShareTotals, Takings};
use boxoffice_ledger::model::ticket_types::{TYPES_MAX, TypeNumber};
use boxoffice_ledger::model::tickets::TicketAction;
use boxoffice_ledger::seats::{EventSale, SeatLedger};

use crate::dates::{event_of, number_of};
use crate::script::{
    Words, area, bounds, hold_id, moment, order_id, raw_order, repeated, ticket_id, user_id,
};
use crate::{fees, imports, money, render, terms};

/// One of the commands above, or else one about imports or money.
pub fn command(sale: &EventSale, words: &Words<'_>, request: Request) -> SeatCommand {
    let names = &words.plain[1..];
    let event = words.event();
    let user = |name| user_id(words.number(name).unwrap());
    match words.plain[0] {
        "correct" => SeatCommand::SetTerms {
            event,
            terms: corrected(sale, words),
            start: moment(words.get("start").unwrap_or("1000s")),
        },
        "capacity" => SeatCommand::SetCapacity {
            request,
            event,
            area: area(sale, names[0]),
            capacity: names[1].parse().unwrap(),
        },
        "types" => {
            let known = |name: &&str| {
                (*name != "full")
                    .then(|| sale.terms().type_named(name).or(TypeNumber::at(TYPES_MAX)).unwrap())
            };
            let types = names[1..].iter().map(known).collect();
            SeatCommand::SetTypes {
                request,
                event,
                hold: hold_id(names[0]),
                user: user("user"),
                types,
                bounds: bounds(words),
            }
        }
        "sell" => {
            let order = raw_order(words.get("order").unwrap_or(&names[0].replace('h', "o")));
            let sale = InPerson { seller: user("user"), tender: names[1].parse().unwrap() };
            SeatCommand::Payment(PaymentCommand::SellInPerson {
                request,
                event,
                hold: hold_id(names[0]),
                order,
                buyer: user("to"),
                sale,
                expect_total: words.number("expect"),
            })
        }
        "scanner" => SeatCommand::Ticket {
            request,
            event,
            action: TicketAction::AddScanner {
                gate: repeated(names[0]),
                user: user("user"),
                creator: user("user"),
            },
        },
        "admits" => {
            let sections = names[1..].iter().copied().map(repeated);
            let sections = (names.len() > 1).then(|| sections.collect());
            let action = TicketAction::SetGateSections { gate: repeated(names[0]), sections };
            SeatCommand::Ticket { request, event, action }
        }
        "undo" => {
            let ticket = ticket_id(names[0]);
            let gate = words.get("gate").map(repeated);
            let by = words.number("by").map(user_id);
            SeatCommand::Ticket {
                request,
                event,
                action: TicketAction::UndoScan { ticket, gate, by },
            }
        }
        "import" | "importchoices" | "importkeys" | "importpaid" | "scanold" => {
            imports::command(sale, words, request)
        }
        other => SeatCommand::Payment(money::command(sale, other, names, words, request)),
    }
}

/// In a scan, `series=scan|upload|denied [admits=Floor]` is what the series' gate allows.
pub fn series_grant(words: &Words<'_>) -> Option<SeriesGrant> {
    let access = match words.get("series")? {
        "scan" => GateAccess::Scan,
        "upload" => GateAccess::Upload,
        _ => GateAccess::Denied,
    };
    Some(SeriesGrant { access, sections: words.get("admits").map(|name| vec![name.into()]) })
}

fn corrected(sale: &EventSale, words: &Words<'_>) -> SaleTerms {
    let mut new = terms::changed(sale.terms().clone(), words.plain[1..].iter().copied());
    words
        .named
        .iter()
        .filter(|(name, _)| !["v", "start", "at", "on"].contains(name))
        .for_each(|word| terms::change(&mut new, *word));
    SaleTerms {
        version: words.number("v").map_or(new.version + 1, |version| version as u32),
        ..new
    }
}

pub fn ask(ledger: &SeatLedger, words: &Words<'_>) -> Option<String> {
    let sale = ledger.event(words.event()).unwrap();
    let name = words.plain.get(1).copied().unwrap_or_default();
    let order = || sale.order_ref(order_id(name)).unwrap();
    let priced = |number: Option<TypeNumber>, price: u64| {
        format!(
            "{}={price}",
            number.map_or("full", |number| sale.terms().ticket_type(number).unwrap().name.as_str())
        )
    };
    let reservations = |sale: &EventSale| {
        let texts = sale.reservations().map(|one| {
            let until = one.expires_at.map(|at| format!(" until {}", render::time(at)));
            format!("{:?}*{}{}", one.name, one.places.len(), until.unwrap_or_default())
        });
        texts.collect::<Vec<_>>()
    };
    let parts: Vec<String> = match words.plain[0] {
        "audit" => ledger
            .audit()
            .entries()
            .iter()
            .map(|entry| format!("{:?} {}", entry.action, entry.detail).trim_end().into())
            .collect(),
        "reservations" => reservations(sale),
        "archived" => {
            let file = ledger.archive_codec().encode(sale).unwrap();
            reservations(&ledger.archive_codec().decode(&file.content, file.file_digest).unwrap())
        }
        "copied" => vec![format!("{:?}", sale.current_terms().blocked)],
        "lent" => Vec::from_iter(
            sale.lent().map(|lent| format!("{} for {}", lent.count, number_of(lent.bundle))),
        ),
        "shares" => {
            let date = event_of(name.parse().unwrap());
            let ShareTotals { online, in_person, by_hand, .. } =
                sale.quote_shares(date, 0, ledger.now().clock);
            vec![format!("online={online} in_person={in_person} by_hand={by_hand}")]
        }
        "revenue" => vec![sale.revenue().to_string()],
        "quotes" => {
            let quotes =
                sale.hold(hold_id(name), ledger.now()).unwrap().tickets.unwrap_or_default();
            quotes.iter().map(|quote| priced(quote.ticket_type, quote.price)).collect()
        }
        "tickets" => {
            order().tickets.iter().map(|ticket| priced(ticket.ticket_type, ticket.price)).collect()
        }
        "typenames" => {
            let records = order().tickets().map(|(id, _)| sale.ticket(id).unwrap());
            records.map(|one| one.type_name(sale.terms()).unwrap_or("full").into()).collect()
        }
        "takings" => vec![takings(order().takings())],
        "movements" => order().movements().map(|one| movement(&one)).collect(),
        "days" => sale
            .report(|at| at.since(moment("0s")).0 / 1_000_000)
            .by_day
            .into_values()
            .map(takings)
            .collect(),
        "lastscan" => {
            let last = sale.last_scan(ticket_id(name)).into_iter();
            last.map(|last| {
                format!("{} {} by_hand={}", last.gate, render::time(last.at), last.is_by_hand)
            })
            .collect()
        }
        "limits" => {
            let terms = sale.queue().unwrap().terms();
            vec![format!("active={} rate={}", terms.active_max, terms.rate_max)]
        }
        _ => return fees::ask(ledger, words).or_else(|| imports::ask(ledger, words)),
    };
    Some(if parts.is_empty() { "nothing".into() } else { parts.join("; ") })
}

fn movement(movement: &Movement) -> String {
    let by = movement.by.map_or_else(String::new, |by| format!(" by {}", render::user_name(by)));
    format!("#{}{by} net={} tax={}", movement.ordinal, movement.takings.net(), movement.takings.tax)
}

/// The sums that are not zero.
pub fn takings(sums: Takings) -> String {
    let Takings {
        tickets,
        refunded_tickets,
        gross,
        discounts,
        refunded,
        charged_back,
        disputed,
        tax,
        ..
    } = sums;
    let all = [
        ("tickets", tickets),
        ("void", refunded_tickets),
        ("gross", gross),
        ("discounts", discounts),
        ("refunded", refunded),
        ("charged_back", charged_back),
        ("disputed", disputed),
    ];
    let named: Vec<String> = all
        .iter()
        .filter(|(_, sum)| *sum != 0)
        .map(|(name, sum)| format!("{name}={sum}"))
        .collect();
    format!("{} net={} tax={tax}", named.join(" "), sums.net())
}
