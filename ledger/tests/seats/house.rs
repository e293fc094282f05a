//! Small seating plans from one line of text, and ledgers that sell events on them.
//!
//! `S A=10 B=..acr | T/1 A=4 | Floor*50/1` means: section S has row A with ten seats and row B with
//! five (`.` standard, `a` accessible, `c` companion, `r` restricted view). Section T is at price
//! level 1. Area Floor has 50 places at level 1.
//!
//! `_` is an aisle as wide as a seat, and a row `-` is a gangway as deep as a row. The rows are
//! centred, one behind the other, a metre apart. The focal point is in front of the first row.

use boxoffice_ledger::command::{
    Audited, BlobChunk, PaymentCommand, RefundPolicy, RefundWho, SaleAction, SaleTerms, SeatCommand,
};
use boxoffice_ledger::feature_level::FeatureLevel;
use boxoffice_ledger::ids::{EventId, PlanHash, Request, RequestId, Slot, UserId};
use boxoffice_ledger::machine::Machine;
use boxoffice_ledger::model::change::Change;
use boxoffice_ledger::model::plan::encode_plan;
use boxoffice_ledger::model::plan::{
    Area, Level, LevelIndex, Plan, Point, Row, Seat, SeatKind, Section,
};
use boxoffice_ledger::model::tickets::TicketAction;
use boxoffice_ledger::money::Currency;
use boxoffice_ledger::outcome::{Reply, SeatOutcome};
use boxoffice_ledger::seats::SeatLedger;
use boxoffice_ledger::testing::record;
use boxoffice_ledger::time::Timestamp;

pub const SLOT: Slot = Slot::new(7);

/// The time at which tests start.
pub const START: Timestamp = Timestamp(1_790_000_000_000_000);

pub fn event() -> EventId {
    EventId::new(1, SLOT, 1)
}

pub fn terms() -> SaleTerms {
    SaleTerms {
        per_user_limit: 0,
        abandoned_holds_max: 0,
        refunds: RefundPolicy { who: RefundWho::Buyer, ..RefundPolicy::default() },
        ..SaleTerms::new(Currency::parse("EUR").unwrap(), vec![5000, 3000])
    }
}

pub fn plan(text: &str) -> Plan {
    let levels =
        vec![Level { name: "One".into(), color: 0 }, Level { name: "Two".into(), color: 1 }];
    let mut plan =
        Plan { name: "House".into(), levels, focal: Point { x: 0, y: -100 }, ..Plan::default() };
    let mut depth = 0;
    for part in text.split('|').map(str::trim) {
        let mut words = part.split_whitespace();
        let head = words.next().unwrap();
        let (name, level) =
            head.split_once('/').map_or((head, 0), |(name, level)| (name, level.parse().unwrap()));
        let level = LevelIndex(level);
        if let Some((name, capacity)) = name.split_once('*') {
            let at = Point { x: 0, y: 100 * plan.areas.len() as i32 };
            plan.areas.push(Area {
                name: name.into(),
                capacity: capacity.parse().unwrap(),
                level,
                at,
            });
            continue;
        }
        let rows = words.filter_map(|row| {
            depth += 1;
            (row != "-").then(|| self::row(row, level, 100 * (depth - 1)))
        });
        plan.sections.push(Section { name: name.into(), rows: rows.collect() });
    }
    plan
}

fn row(text: &str, level: LevelIndex, y: i32) -> Row {
    let (name, seats) = text.split_once('=').unwrap();
    let seats = seats.parse().map_or_else(|_| seats.to_string(), |count| ".".repeat(count));
    let width = seats.len() as i32;
    let seat = |(number, (place, kind)): (usize, (usize, char))| Seat {
        name: (number + 1).to_string(),
        level,
        at: Point { x: 50 * (2 * place as i32 + 1 - width), y },
        kind: match kind {
            '.' => SeatKind::Standard,
            'a' => SeatKind::Accessible,
            'c' => SeatKind::Companion,
            'r' => SeatKind::Restricted,
            other => panic!("no such kind of seat: {other}"),
        },
    };
    Row {
        name: name.into(),
        seats: seats
            .chars()
            .enumerate()
            .filter(|&(_, kind)| kind != '_')
            .enumerate()
            .map(seat)
            .collect(),
    }
}

/// The commands that store a plan and create an event on it.
pub fn provision(plan: &Plan, terms: &SaleTerms) -> Vec<SeatCommand> {
    let bytes = encode_plan(plan);
    let hash = PlanHash([1; 32]);
    let total = bytes.len() as u32;
    let chunks = bytes.chunks(32 * 1024).enumerate().map(|(number, bytes)| {
        SeatCommand::PlanChunk(BlobChunk {
            hash,
            total,
            offset: number as u32 * 32 * 1024,
            bytes: bytes.to_vec(),
        })
    });
    chunks
        .chain([SeatCommand::CreateEvent { event: event(), plan: hash, terms: terms.clone() }])
        .collect()
}

/// Applies a command. With `FREEZE_CORPUS` set, also prints it for `scripts/freeze-corpus`.
pub fn apply_recorded(
    ledger: &mut SeatLedger,
    at: Timestamp,
    command: &SeatCommand,
    changes: &mut Vec<Change>,
) -> Reply<SeatOutcome> {
    if std::env::var_os("FREEZE_CORPUS").is_none() {
        return ledger.apply(at, command, changes);
    }
    let (reply, line) = record::apply(ledger, at, command, changes);
    println!("{line}");
    reply
}

/// A ledger without events.
pub fn empty(feature_level: FeatureLevel) -> SeatLedger {
    let mut ledger = SeatLedger::default();
    apply_recorded(&mut ledger, START, &SeatCommand::Raise(feature_level), &mut Vec::new());
    ledger
}

/// A ledger at the newest feature level, with an event on this plan that is not on sale yet.
pub fn published(plan: &Plan, terms: &SaleTerms) -> SeatLedger {
    published_at(FeatureLevel::newest(), plan, terms)
}

pub fn published_at(feature_level: FeatureLevel, plan: &Plan, terms: &SaleTerms) -> SeatLedger {
    let mut ledger = empty(feature_level);
    for command in provision(plan, terms) {
        let reply = apply_recorded(&mut ledger, START, &command, &mut Vec::new());
        assert_eq!(reply.outcome, SeatOutcome::Done);
    }
    ledger
}

/// A ledger at the newest feature level, with an event on this plan that is on sale.
pub fn on_sale(plan: &Plan, terms: &SaleTerms) -> SeatLedger {
    opened(published(plan, terms))
}

/// Opens the sale of a published event.
pub fn opened(mut ledger: SeatLedger) -> SeatLedger {
    let request = Request { id: RequestId(u128::MAX), fingerprint: 0 };
    let open = SeatCommand::SetSale {
        request,
        event: event(),
        action: SaleAction::Open,
        coming_dates: None,
    };
    apply_recorded(&mut ledger, START, &open, &mut Vec::new());
    ledger
}

/// Turns every other command of staff into an audited one. Other commands stay as they are.
pub fn by_staff(command: SeatCommand) -> SeatCommand {
    let request = match &command {
        SeatCommand::SetSale { request, .. }
        | SeatCommand::Block { request, .. }
        | SeatCommand::Void { request, .. }
        | SeatCommand::SetCapacity { request, .. }
        | SeatCommand::SetPolicy { request, .. }
        | SeatCommand::Ticket {
            request,
            action: TicketAction::UndoScan { .. } | TicketAction::AddScanner { .. },
            ..
        }
        | SeatCommand::Payment(
            PaymentCommand::Refund { request, .. } | PaymentCommand::SellInPerson { request, .. },
        ) => request.id.0,
        _ => return command,
    };
    if request % 2 == 0 {
        return command;
    }
    audited(UserId(request), command)
}

pub fn audited(actor: UserId, command: SeatCommand) -> SeatCommand {
    SeatCommand::Audited(Audited {
        actor,
        address: "192.0.2.7".into(),
        version: None,
        command: Box::new(command),
    })
}

/// The snapshot of a ledger.
pub fn frames(ledger: &SeatLedger) -> Vec<Vec<u8>> {
    let mut frames = Vec::new();
    ledger.write_snapshot(&mut |frame| frames.push(frame.to_vec()));
    frames
}

/// A ledger that was read from this one's snapshot. Also checks that its settled events can be
/// archived.
pub fn through_snapshot(ledger: &SeatLedger) -> SeatLedger {
    for sale in ledger.events().filter(|sale| sale.check_settled(ledger.at()).is_ok()) {
        ledger.archive_codec().encode(sale).unwrap();
    }
    SeatLedger::read_snapshot(&mut frames(ledger).into_iter()).unwrap()
}
