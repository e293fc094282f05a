//! Imports, as text.
//!
//! `import N1/1:A1:3900:c1 N1/2:- N2/1:?A3 [id=o5]` has a row for each old number and position. A
//! paid row has a seat or an area. Its price (default: 3900), its codes (`c1+c2`), its buyer
//! (default: `u1`) and its type follow in any order, and so do a shared code (`&c1`), `later` if it
//! is not paid yet, and its last scan (`in` or `out`). `-` is a cancelled row, and `?A3` a pending
//! one. New orders get the first free names from `id` on (default: `o1`).
//!
//! `importpaid o1 o2` records that their debts are paid. `scanold c1 [out]` scans an old code,
//! with the words of `scan`. `importkeys 1 3` adds the first three keys of old clusters.
//! `importchoices Parking T-shirt` remembers those products.
//!
//! Queries: `tryimport ...` (the orders and the result of each command of a dry run), `imported`,
//! `choices`, `shownprices` (of the tickets, as user groups have them), `report`, `pending`,
//! `oldcodes` (each as the ticket for which it stands), `mails` (what user groups would queue for
//! the outbox), `needed user=1` (whether an idle guest is kept).

use boxoffice_ledger::accounts::{AccountLedger, Mail};
use boxoffice_ledger::command::{
    AccountCommand, BundleAction, Delivery, ImportAction, SeatCommand,
};
use boxoffice_ledger::feature_level::FeatureLevel;
use boxoffice_ledger::ids::{Request, TicketId};
use boxoffice_ledger::machine::Machine;
use boxoffice_ledger::model::bundles::Renewal;
use boxoffice_ledger::model::orders::{
    CodeHash, IMPORT_TICKETS_MAX, ImportChoice, ImportedSums, ListedOrder, ListedTicket, OldKey,
    OldScan, Receipt, TicketPlace,
};
use boxoffice_ledger::model::tickets::{Direction, Scan, TicketAction};
use boxoffice_ledger::outcome::{Rejection, SeatOutcome};
use boxoffice_ledger::seats::{EventSale, SeatLedger};

use crate::house::{self, START};
use crate::script::{self, Script, Words, number, order_id, raw_order, repeated, user_id};
use crate::{render, staff};

pub fn command(sale: &EventSale, words: &Words<'_>, request: Request) -> SeatCommand {
    let names = &words.plain[1..];
    let event = words.event();
    let staff = user_id(9);
    let action = match words.plain[0] {
        "import" => {
            let seed = raw_order(words.get("id").unwrap_or("o1"));
            ImportAction::Orders { staff, seed, orders: listed(sale, names) }
        }
        "importkeys" => {
            let key = |nth: u128| OldKey(CodeHash::of(&nth.to_string()).0);
            ImportAction::Keys((number(names[0])..=number(names[1])).map(key).collect())
        }
        "importchoices" => {
            let choice = |name: &&str| ImportChoice {
                topic: "products".into(),
                key: repeated(name),
                answer: String::new(),
            };
            ImportAction::Choices(names.iter().map(choice).collect())
        }
        "importpaid" => ImportAction::RecordPaid {
            staff,
            orders: names.iter().copied().map(order_id).collect(),
        },
        _ => {
            let unread = Words {
                plain: vec!["scan", names.get(1).copied().unwrap_or("in"), "bad"],
                named: words.named.clone(),
            };
            let code = CodeHash::of(names[0]);
            let claim = sale.claims_of(code).next();
            let shared_code = (!sale.sharers_of(code).is_empty()).then_some(code);
            let scan = Scan { claim, shared_code, ..script::scan(&unread, request.id.0) };
            return SeatCommand::Ticket { request, event, action: TicketAction::Scan(scan) };
        }
    };
    SeatCommand::Import { event, action }
}

pub fn ask(ledger: &SeatLedger, words: &Words<'_>) -> Option<String> {
    let sale = ledger.event(words.event()).unwrap();
    let parts = match words.plain[0] {
        "tryimport" => dry_run(ledger, sale, &words.plain[1..]),
        "imported" => {
            let ImportedSums { tickets, paid, refunded } = sale.report(|_| 0).imported;
            vec![format!("tickets={tickets} paid={paid} refunded={refunded}")]
        }
        "choices" => sale.import_choices().map(|choice| choice.key.clone()).collect(),
        "shownprices" => delivered(ledger).tickets().map(|one| one.price.to_string()).collect(),
        "report" => vec![report(sale)],
        "pending" => {
            let all = sale.pending_imports().into_iter();
            let mut all =
                Vec::from_iter(all.map(|one| format!("{}*{}", one.name, one.places.len())));
            all.sort();
            all
        }
        "oldcodes" => {
            let owner = |code: String| {
                let claim = sale.claim_of(CodeHash::of(&code))?;
                Some(format!("{code}={}", render::ticket_name(claim.ticket)))
            };
            (1..10).filter_map(|number| owner(format!("c{number}"))).collect()
        }
        "mails" => mails(ledger),
        "needed" => {
            let guest = (user_id(words.number("user").unwrap()), String::new());
            vec![(!ledger.needed_among(&[guest], ledger.at()).is_empty()).to_string()]
        }
        _ => return None,
    };
    Some(if parts.is_empty() { "nothing".into() } else { parts.join("; ") })
}

/// The rows of a list of subscribers, such as `A1:u1 Floor:u2`.
pub fn subscribers(sale: &EventSale, rows: &[&str]) -> Vec<Renewal> {
    let mut renewals = Vec::<Renewal>::new();
    for row in rows {
        let (place, buyer) = row.split_once(':').unwrap();
        let (place, buyer) = (place_named(sale, place), user_id(number(buyer) as u64));
        let nth = renewals.iter().filter(|one| (one.place, one.buyer) == (place, buyer)).count();
        renewals.push(Renewal {
            ticket: TicketId::of_listed(place, buyer, nth as u32),
            buyer,
            receipt: Receipt::default(),
            place,
            has_address: true,
            is_listed: Some(true),
        });
    }
    renewals
}

fn listed(sale: &EventSale, rows: &[&str]) -> Vec<ListedOrder> {
    let mut orders = Vec::<ListedOrder>::new();
    for row in rows {
        let parts = Vec::from_iter(row.split(':'));
        let (number, position) = parts[0].split_once('/').unwrap();
        let (number, position) = (repeated(number), position.parse().unwrap());
        if orders.last().is_none_or(|last| last.number != number) {
            orders.push(ListedOrder { number, ..ListedOrder::default() });
        }

        let order = orders.last_mut().unwrap();
        let pending = parts[1].strip_prefix('?');
        if parts[1] == "-" || pending.is_some() {
            order.unpaid.push(position);
            order.pending.extend(pending.map(|name| place_named(sale, name)));
            order.pending.sort();
        } else {
            order.paid.push(paid_row(sale, position, &parts[1..]));
        }
    }
    orders
}

fn paid_row(sale: &EventSale, position: u32, parts: &[&str]) -> ListedTicket {
    let place = place_named(sale, parts[0]);
    let buyer = user_id(1);
    let mut row = ListedTicket {
        position,
        buyer,
        place,
        price: 3900,
        ticket_type: None,
        codes: Vec::new(),
        shared_code: None,
        is_unpaid: None,
        last_scan: None,
    };
    for part in &parts[1..] {
        match part.as_bytes()[0] {
            b'0'..=b'9' => row.price = part.parse().unwrap(),
            b'c' => row.codes = part.split('+').map(CodeHash::of).collect(),
            b'&' => row.shared_code = Some(CodeHash::of(&part[1..])),
            b'l' => row.is_unpaid = Some(true),
            b'i' => row.last_scan = Some(OldScan { direction: Direction::In, at: START }),
            b'o' => row.last_scan = Some(OldScan { direction: Direction::Out, at: START }),
            b'u' => row.buyer = user_id(number(part) as u64),
            _ => row.ticket_type = Some(sale.terms().type_named(part).unwrap()),
        }
    }
    row.codes.sort();
    row
}

fn place_named(sale: &EventSale, name: &str) -> TicketPlace {
    if name.starts_with("Floor") || name.starts_with("area#") {
        return TicketPlace::Area(script::area(sale, name));
    }
    TicketPlace::Seat(script::seat(sale, name))
}

fn dry_run(ledger: &SeatLedger, sale: &EventSale, rows: &[&str]) -> Vec<String> {
    let batches = sale.import_batches(listed(sale, rows), ledger.now()).unwrap();
    let (results, _) = sale.try_import(&batches, ledger.now()).unwrap();
    let texts = batches.iter().zip(&results).map(|(orders, result)| {
        let numbers = Vec::from_iter(orders.iter().map(|order| order.number.as_str()));
        format!("[{}] {}", numbers.join(" "), render::imported(result))
    });
    texts.collect()
}

/// The event's total, what the months and the tills have, and what staff must pay.
fn report(sale: &EventSale) -> String {
    let report = sale.report(|_| 0);
    let months = Vec::from_iter(sale.month_sums(|_| 1).iter().map(|sum| sum.takings.net()));
    let tills = Vec::from_iter(report.by_seller.values().map(|takings| takings.net()));
    let owed: u64 = report.owed.values().sum();
    format!("{} months={months:?} tills={tills:?} owed={owed}", staff::takings(report.total))
}

/// A user group that has got all records of the outbox. An order comes with its first ticket.
fn delivered(ledger: &SeatLedger) -> AccountLedger {
    let mut accounts = AccountLedger::default();
    accounts.apply(START, &AccountCommand::Raise(ledger.feature_level()), &mut Vec::new());
    for target in ledger.outbox_targets() {
        let all = ledger.outbox_records(target, usize::MAX);
        let all = Vec::from_iter(all.into_iter().map(|(_, record)| record.clone()));
        for records in all
            .chunk_by(|one, next| matches!((one, next), (Delivery::Order(_), Delivery::Ticket(_))))
        {
            let records = records.to_vec();
            accounts.apply(START, &AccountCommand::Deliver { records }, &mut Vec::new());
        }
    }
    accounts
}

fn mails(ledger: &SeatLedger) -> Vec<String> {
    let accounts = delivered(ledger);
    let kinds = [Mail::Urgent, Mail::Transactional, Mail::Bulk].into_iter();
    let texts = kinds.flat_map(|mail| accounts.notices().waiting(mail)).map(|queued| {
        let news = format!("{:?}", queued.notice.news);
        let kind = news.split([' ', '(']).next().unwrap();
        format!("{kind} to {}", render::user_name(queued.notice.user))
    });
    texts.collect()
}

fn script_on(plan: &str) -> Script {
    Script::new(house::on_sale(&house::plan(plan), &house::terms()))
}

/// One order for each number, with a place in the area and a code.
fn standing(numbers: std::ops::Range<usize>) -> String {
    Vec::from_iter(numbers.map(|number| format!("N{number}/1:Floor:c{number}"))).join(" ")
}

#[test]
fn everything_about_imports_needs_the_third_level() {
    let mut script = script_on("S A=2");
    for line in [
        "import N1/1:A1",
        "audited import N1/1:A1",
        "importpaid o1",
        "sell h1 imported user=9 to=1",
        "confirm o1 p1 100 by=imported",
    ] {
        let command = script.parse(line, &Words::of(line.trim_start_matches("audited ")));
        assert_eq!(SeatLedger::needed_level(&command), FeatureLevel::THIRD, "{line}");
    }

    let renewals = subscribers(script.sale(), &["A1:u1"]);
    let action = BundleAction::Renew { renewals, expires_at: START, extended: Vec::new() };
    let renew = SeatCommand::Bundle { event: house::event(), action };
    assert_eq!(SeatLedger::needed_level(&renew), FeatureLevel::THIRD);
}

#[test]
fn shared_codes_late_payments_and_entries_need_the_fourth_level() {
    let mut script = script_on("Floor*4");
    script.run("import N1/1:Floor:c1 N1/2:Floor:&c1");
    for line in
        ["import N2/1:Floor:&c1", "import N2/1:Floor:later", "import N2/1:Floor:in", "scanold c1"]
    {
        let command = script.parse(line, &Words::of(line));
        assert_eq!(SeatLedger::needed_level(&command), FeatureLevel::FOURTH, "{line}");
    }
}

#[test]
fn an_import_recalls_an_archived_event() {
    let mut script = script_on("S A=2");
    let archived = SeatOutcome::Rejected(Rejection::Archived);
    for line in ["import N1/1:A1", "importpaid o1"] {
        let command = script.parse(line, &Words::of(line));
        assert_eq!(SeatLedger::event_to_recall(&command, &archived), Some(house::event()));
    }
}

#[test]
fn a_large_file_is_divided_and_a_large_command_is_refused() {
    let mut script = script_on("Floor*4000");
    let rows = standing(0..450);
    let orders = listed(script.sale(), &Vec::from_iter(rows.split(' ')));
    let batches = script.sale().import_batches(orders, script.ledger.now()).unwrap();
    assert_eq!(Vec::from_iter(batches.iter().map(Vec::len)), [200, 200, 50]);

    let reply = script.run(&format!("import {}", standing(0..IMPORT_TICKETS_MAX + 1)));
    assert_eq!(reply, "refused malformed /orders: at most 3000 tickets");
}

#[test]
fn a_large_old_order_becomes_several_orders() {
    let mut script = script_on("Floor*500");
    let rows = Vec::from_iter((0..450).map(|position| format!("N1/{position}:Floor")));
    assert_eq!(script.run(&format!("import {}", rows.join(" "))), "orders=1 added=450");
    let sizes = Vec::from_iter(script.sale().orders().map(|order| order.tickets.len()));
    assert_eq!(sizes, [200, 200, 50]);

    let rows = Vec::from_iter((0..450).map(|position| format!("N1/{position}:-")));
    assert_eq!(script.run(&format!("import {}", rows.join(" "))), "voided=450");
}

#[test]
fn the_order_that_gives_up_a_code_comes_before_the_one_that_takes_it() {
    let mut script = script_on("Floor*500");
    script.run("import X/1:Floor:c0");
    let rows = format!("{} X/1:Floor:cx", standing(0..300));
    let sale = script.sale();
    let now = script.ledger.now();
    let batches = sale.import_batches(listed(sale, &Vec::from_iter(rows.split(' '))), now).unwrap();
    let (results, _) = sale.try_import(&batches, now).unwrap();
    assert_eq!(results.iter().map(|result| result.added).sum::<u32>(), 300);
}

/// Imports a file in commands of at most `most` rows, each in its own entry.
fn import_in_commands(script: &mut Script, rows: &[String], most: usize) {
    let orders = listed(script.sale(), &Vec::from_iter(rows.iter().map(String::as_str)));
    let now = script.ledger.now();
    for orders in script.sale().import_batches_of(orders, now, most).unwrap() {
        assert!(orders.iter().map(ListedOrder::size).sum::<usize>() <= most);
        let seed = raw_order(&format!("o{}", 1 + script.sale().orders().count()));
        let action = ImportAction::Orders { staff: user_id(9), seed, orders };
        let command = SeatCommand::Import { event: house::event(), action };
        let outcome = script.ledger.apply(now, &command, &mut Vec::new()).outcome;
        let SeatOutcome::Imported(result) = outcome else { panic!("{outcome:?}") };
        assert_eq!(result.obstacles, []);
        assert_eq!(script.sale().totals().held, 0, "the waiting list has got a place");
    }
}

/// A full house with a waiting list: any place that is free between two commands is lost.
#[test]
fn places_pass_from_order_to_order_however_many_commands_that_takes() {
    const SEATS: usize = 40;
    const PLACES: usize = 52;
    for seed in 0..40 {
        let mut rng = fastrand::Rng::with_seed(seed);
        let mut script = script_on(&format!("S A={SEATS} | Floor*{}/1", PLACES - SEATS));
        let place = |nth: usize| if nth < SEATS { format!("A{}", nth + 1) } else { "Floor".into() };
        let row = |order: usize, nth: usize, at: usize| {
            format!("N{order}/{nth}:{}:c{order}-{nth}", place(at))
        };
        let first = Vec::from_iter((0..PLACES).map(|nth| row(nth / 3, nth, nth)));
        import_in_commands(&mut script, &first, PLACES);
        assert_eq!(script.run("queue wait user=5 best=1"), "done");

        // A shift by some places, or any order. Of the tickets, none, some or all are sold again.
        let mut targets = Vec::from_iter(0..PLACES);
        if seed % 2 == 0 {
            targets.rotate_left(rng.usize(1..PLACES))
        } else {
            rng.shuffle(&mut targets)
        }
        let resold_percent = [0, 10, 50, 100][seed as usize / 2 % 4];
        let (mut second, mut new) = (Vec::new(), Vec::new());
        for (nth, at) in targets.into_iter().enumerate() {
            if rng.u8(..100) < resold_percent {
                second.push(format!("N{}/{nth}:-", nth / 3));
                new.push(row(100 + new.len() / 2, nth, at));
            } else {
                second.push(row(nth / 3, nth, at));
            }
        }
        second.splice(0..0, new);
        import_in_commands(&mut script, &second, 8);
        assert_eq!(script.run(&format!("import {}", second.join(" "))), "no change", "seed {seed}");
        script.ledger.check_invariants().unwrap();
    }
}

#[test]
fn an_order_that_takes_more_places_than_a_command_frees_needs_a_paused_sale() {
    let mut script = script_on("Floor*6");
    let rows = |order, place| (0..6).map(move |nth| format!("{order}/{nth}:{place}"));
    import_in_commands(&mut script, &Vec::from_iter(rows("N1", "Floor")), 8);
    assert_eq!(script.run("queue wait user=5 best=1"), "done");

    let resold = Vec::from_iter(rows("N2", "Floor").chain(rows("N1", "-")));
    let orders = listed(script.sale(), &Vec::from_iter(resold.iter().map(String::as_str)));
    let refusal = script.sale().import_batches_of(orders, script.ledger.now(), 8).unwrap_err();
    assert!(matches!(refusal, Rejection::WrongState { detail } if detail.contains("order N2")));
    assert_eq!(script.run("pause"), "Paused");
    import_in_commands(&mut script, &resold, 8);
    assert_eq!(script.run(&format!("import {}", resold.join(" "))), "no change");
}

#[test]
fn imported_tickets_are_sold_elsewhere_in_the_summary() {
    let mut script = script_on("S A=4");
    script.run("import N1/1:A1 N1/2:A2");
    script.run("buy A3 id=h9");
    let summary = script.sale().summary();
    assert_eq!((summary.sold, summary.from_bundles), (3, Some(2)));
}

#[test]
fn a_code_counts_as_it_is_written() {
    let hash = CodeHash::of("aB 3");
    assert_eq!(CodeHash::of(" aB 3\n"), hash);
    assert!(["ab 3", "aB3", "aB 03"].iter().all(|other| CodeHash::of(other) != hash));
    assert_eq!(CodeHash::parse(&hash.to_string().to_uppercase()), Some(hash));
    assert_eq!(CodeHash::parse("abc"), None);
}
