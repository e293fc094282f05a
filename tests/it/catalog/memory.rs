//! The memory of an event that has sold nothing. A catalog can have tens of thousands of them.

use boxoffice_ledger::command::{BlobChunk, SaleTerms, SeatCommand};
use boxoffice_ledger::ids::{EventId, PlanHash, Slot};
use boxoffice_ledger::machine::Machine;
use boxoffice_ledger::model::plan::{Area, Level, LevelIndex, Plan, Point, encode_plan};
use boxoffice_ledger::money::Currency;
use boxoffice_ledger::outcome::SeatOutcome;
use boxoffice_ledger::seats::SeatLedger;
use boxoffice_ledger::time::Timestamp;

use crate::meter;

const SALES: usize = 200;
const SALE_BYTES_MAX: usize = 1_900;

fn apply(ledger: &mut SeatLedger, command: &SeatCommand) {
    assert_eq!(ledger.apply(Timestamp(1), command, &mut Vec::new()).outcome, SeatOutcome::Done);
}

#[test]
fn an_empty_sale_is_small_and_no_worker_watches_it() {
    let floor =
        Area { name: "Floor".into(), capacity: 500, level: LevelIndex(0), at: Point::default() };
    let bytes = encode_plan(&Plan {
        name: "Club".into(),
        levels: vec![Level { name: "Standard".into(), color: 0 }],
        areas: vec![floor],
        ..Plan::default()
    });
    let plan = PlanHash([1; 32]);
    let chunk = BlobChunk { hash: plan, total: bytes.len() as u32, offset: 0, bytes };
    let mut ledger = SeatLedger::default();
    apply(&mut ledger, &SeatCommand::PlanChunk(chunk));

    let ((), bytes) = meter::peak_of(|| {
        for number in 1..=SALES {
            let event = EventId::new(0, Slot::new(0), number as u128);
            let terms = SaleTerms::new(Currency::NONE, vec![0]);
            apply(&mut ledger, &SeatCommand::CreateEvent { event, plan, terms });
        }
    });
    println!("{} bytes for each sale", bytes / SALES);
    assert!(bytes / SALES <= SALE_BYTES_MAX);
    assert_eq!((ledger.events().count(), ledger.watched_events().count()), (SALES, 0));
}
