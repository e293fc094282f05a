//! Commands of bundles that no ledger has planned, between ordinary ones. None may panic, break an
//! invariant, or leave a state that does not load. `promises.rs` plays the planned ones.

use boxoffice_ledger::command::{BundleAction, SeatCommand};
use boxoffice_ledger::ids::{OrderId, Request, RequestId, TicketId};
use boxoffice_ledger::model::bundles::{BundleOrder, BundleTicket, Places, Renewal};
use boxoffice_ledger::model::orders::{Receipt, TicketPlace};
use boxoffice_ledger::model::plan::{AreaIndex, SeatIndex};
use boxoffice_ledger::time::Timestamp;
use proptest::prelude::*;

use crate::dates::{Dates, event_of, group_of};
use crate::hostile::edge;
use crate::house;
use crate::script::{hold_id, moment, order_id, user_id};
use crate::tables::check_snapshot;

const LINES: [&str; 16] = [
    "work on=4",
    "work on=4",
    "buy A1 Floor*1 id=h1 on=4",
    "hold A2 Floor*1 user=2 id=h3 on=4",
    "buy A2 Floor*2 id=h2 on=3",
    "refund o1 staff=9 on=4",
    "refund o1 dates=3 amount=0 staff=9 id=r2 on=4",
    "captured o1 p1 on=4",
    "reported o1 r3:1000:Done@1+3/2/1 on=4",
    "dispute o1 d1 Lost amount=1000 on=4",
    "reseat A4 tickets=o1@3/0 staff=9 on=3",
    "hold Floor*1 user=2 id=h4 reservation=o1@4 on=4",
    "expire on=4",
    "refundnext on=4",
    "capacity Floor 4 on=3",
    "block A3 on=3",
];

proptest! {
    #![proptest_config(ProptestConfig {
        cases: 48,
        failure_persistence: None,
        ..ProptestConfig::default()
    })]

    #[test]
    fn no_unplanned_step_breaks_a_ledger(
        turns in prop::collection::vec((0..2 * LINES.len(), 3_u64..5, action()), 1..50),
    ) {
        let plan = house::plan("S A=4 | Floor*6");
        let mut dates = Dates::new(house::on_sale(&plan, &house::terms()));
        for line in ["season", "bundle A1 A2 A3 Floor*3 ends=30s on=4", "open on=4"] {
            assert!(!dates.run(line).starts_with("refused"), "{line}");
        }
        for (line, event, action) in turns {
            if let Some(line) = LINES.get(line) {
                dates.run(line);
            }
            let command = SeatCommand::Bundle { event: event_of(event), action };
            dates.groups[group_of(event)].apply(&format!("{command:?}"), &command);
        }
        check_snapshot(&dates.groups[group_of(4)], "unplanned steps");
    }
}

fn action() -> impl Strategy<Value = BundleAction> {
    let number = prop_oneof![9 => 0_u64..5, 1 => edge()];
    let bundle = prop_oneof![4 => Just(4), 1 => 3_u64..6].prop_map(event_of);
    let date = (1_u64..5).prop_map(event_of);
    let numbers = prop::collection::vec(number.clone(), 0..4);
    (0..22, bundle, date, number, numbers).prop_map(|(kind, bundle, date, number, mut numbers)| {
        numbers.sort();
        let places = Places {
            seats: numbers.iter().map(|seat| SeatIndex(*seat as u32)).collect(),
            areas: vec![(AreaIndex((number / 5) as u16), number as u32)],
        };
        let orders = numbers.iter().map(|id| order(*id, &numbers, number));
        match kind {
            0 | 1 => BundleAction::Lend { bundle, places },
            2 => BundleAction::Lent { date, places },
            3 => BundleAction::Reduce { bundle, to: places },
            4 => BundleAction::Reduced { date, count: number as u32 },
            5 => BundleAction::Issued { date, through: number },
            6 => BundleAction::Stop,
            7 => BundleAction::EndLoan { bundle, blocked: (number > 1).then_some(places.seats) },
            8 => BundleAction::LoanEnded { date },
            9 => BundleAction::DateCancelled { date },
            10 => BundleAction::CancellationReported { bundle },
            11 | 12 => BundleAction::Renew {
                renewals: orders.map(|old| renewal(&old)).collect(),
                expires_at: Timestamp(moment("26s").0.wrapping_add(number)),
                extended: vec![hold_id("o1@4"), hold_id("h3")],
            },
            13 => {
                let request = Request { id: RequestId(number.into()), fingerprint: number };
                BundleAction::GiveBack { request, places }
            }
            14 => BundleAction::ReportShortage { bundle },
            15 | 16 => {
                BundleAction::DateBlocked { date, version: number as u32, seats: places.seats }
            }
            17 => BundleAction::BlocksReported { bundle, version: number as u32 },
            _ => BundleAction::Issue { bundle, orders: orders.collect() },
        }
    })
}

/// `void` has a bit for each ticket.
fn order(number: u64, places: &[u64], void: u64) -> BundleOrder {
    let ticket = |(ordinal, place): (u32, &u64)| BundleTicket {
        place: match place.wrapping_add(number) {
            3..8 => TicketPlace::Area(AreaIndex(0)),
            8 => TicketPlace::Area(AreaIndex(u16::MAX)),
            seat => TicketPlace::Seat(SeatIndex(seat as u32)),
        },
        void: (void >> ordinal) & 1 == 1,
        ticket_type: (void > 3).then(|| "\0\u{1F3AB}".into()),
    };
    BundleOrder {
        id: if number < 5 { order_id(&format!("o{number}")) } else { OrderId(number.into()) },
        hold: hold_id(&format!("h{number}")),
        user: user_id(1),
        receipt: Receipt { prefix: void as u32, serial: number },
        tickets: (0..).zip(places).map(ticket).collect(),
    }
}

fn renewal(old: &BundleOrder) -> Renewal {
    let BundleOrder { id, user: buyer, receipt, .. } = *old;
    let has_address = receipt.serial != 2;
    Renewal {
        ticket: TicketId(id.0),
        buyer,
        receipt,
        place: old.tickets[0].place,
        has_address,
        is_listed: None,
    }
}
