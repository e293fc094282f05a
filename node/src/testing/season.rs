//! Sells events in one event group, in simulated time and without Raft, for unit tests that need
//! realistic orders.

use std::ops::RangeInclusive;

use anyhow::{Context, bail};
use boxoffice_ledger::command::{Choice, HoldBounds, SaleAction, SaleTerms, SeatCommand};
use boxoffice_ledger::feature_level::FeatureLevel;
use boxoffice_ledger::ids::{
    AttemptId, EventId, HoldId, OrderId, PlanHash, Request, RequestId, Slot, UserId,
};
use boxoffice_ledger::machine::Machine;
use boxoffice_ledger::model::plan::{
    Level, LevelIndex, Plan, Point, Row, Seat, SeatIndex, SeatKind, Section, encode_plan,
};
use boxoffice_ledger::money::Currency;
use boxoffice_ledger::outcome::SeatOutcome;
use boxoffice_ledger::seats::SeatLedger;
use boxoffice_ledger::time::{Millis, Timestamp};

use crate::service::catalog::venues::chunks;

const PLAN: PlanHash = PlanHash([1; 32]);
const PRICE: u64 = 4_500;
const ROW_SEATS: u32 = 40;
const SECTION_ROWS: u32 = 50;

pub struct Season {
    pub seats: SeatLedger,
    at: Timestamp,
    random: blake3::OutputReader,
}

impl Season {
    /// An empty ledger, with the plan of a hall that has at least this many seats.
    pub fn new(seats: u32) -> anyhow::Result<Self> {
        let at = Timestamp(1_790_000_000_000_000);
        let random = blake3::Hasher::new().finalize_xof();
        let mut season = Self { seats: SeatLedger::default(), at, random };
        season.apply(&SeatCommand::Raise(FeatureLevel::newest()))?;
        for chunk in chunks(PLAN, &encode_plan(&hall(seats))) {
            season.apply(&SeatCommand::PlanChunk(chunk))?;
        }
        Ok(season)
    }

    /// Creates an event, and sells this many paid orders to random ones of `buyers` people. The
    /// orders have each size in turn.
    pub fn sell(
        &mut self,
        orders: u32,
        sizes: RangeInclusive<u32>,
        buyers: u64,
    ) -> anyhow::Result<EventId> {
        // One of eight groups has an eighth of the slots.
        let event =
            EventId::new(self.at.as_millis(), Slot::new(self.draw() as u16 & !7), self.draw());
        let terms = SaleTerms {
            per_user_limit: 0,
            abandoned_holds_max: 0,
            ..SaleTerms::new(Currency::parse("EUR").context("not a currency")?, vec![PRICE])
        };
        self.apply(&SeatCommand::CreateEvent { event, plan: PLAN, terms })?;
        let request = self.request();
        self.apply(&SeatCommand::SetSale {
            request,
            event,
            action: SaleAction::Open,
            coming_dates: None,
        })?;
        let mut sold = 0;
        for size in sizes.cycle().take(orders as usize) {
            let buyer = self.draw() % u128::from(buyers);
            self.buy(
                event,
                UserId::new(1, Slot::new(buyer as u16), buyer),
                (sold..sold + size).map(SeatIndex).collect(),
            )?;
            sold += size;
        }
        Ok(event)
    }

    fn buy(&mut self, event: EventId, user: UserId, seats: Vec<SeatIndex>) -> anyhow::Result<()> {
        let ms = self.at.as_millis();
        let slot = event.slot();
        let authorized = PRICE * seats.len() as u64;
        let hold = HoldId::new(ms, slot, self.draw());
        let attempt = AttemptId::new(ms, slot, self.draw());
        let order = OrderId::for_tickets(ms, slot, self.draw());

        // As long and as random as Stripe's ids.
        let method = format!("pm_{:024x}", self.draw() >> 32);
        let reference = format!("pi_{:024x}", self.draw() >> 32);
        let choice = Choice::Chosen { seats, areas: Vec::new() };
        let bounds = HoldBounds::default();
        let commands = [
            SeatCommand::Hold {
                request: self.request(),
                event,
                hold,
                user,
                choice,
                expect_total: None,
                promo: None,
                bounds,
                replaces: None,
            },
            SeatCommand::PayBegin {
                request: self.request(),
                event,
                hold,
                user,
                order,
                attempt,
                method,
                expect_total: None,
            },
            SeatCommand::Confirm {
                event,
                order,
                attempt,
                authorized,
                reference,
                card: Some(self.draw() as u64),
                tender: None,
            },
            SeatCommand::Captured { event, order, attempt },
        ];
        commands.iter().try_for_each(|command| self.apply(command))
    }

    fn apply(&mut self, command: &SeatCommand) -> anyhow::Result<()> {
        self.at = self.at.plus(Millis(1));
        match self.seats.apply(self.at, command, &mut Vec::new()).outcome {
            SeatOutcome::Rejected(rejection) => {
                bail!("the ledger refused a command: {rejection:?}")
            }
            _ => Ok(()),
        }
    }

    fn request(&mut self) -> Request {
        Request { id: RequestId(self.draw()), fingerprint: 0 }
    }

    /// The same numbers in every run.
    fn draw(&mut self) -> u128 {
        let mut bytes = [0; 16];
        self.random.fill(&mut bytes);
        u128::from_le_bytes(bytes)
    }
}

fn hall(seats: u32) -> Plan {
    let seat = |row: u32, place: u32| Seat {
        name: (place + 1).to_string(),
        level: LevelIndex(0),
        at: Point {
            x: (row / SECTION_ROWS * 2_500 + place * 50) as i32,
            y: (row % SECTION_ROWS * 100) as i32,
        },
        kind: SeatKind::Standard,
    };
    let row = |row: u32| Row {
        name: (row % SECTION_ROWS + 1).to_string(),
        seats: (0..ROW_SEATS).map(|place| seat(row, place)).collect(),
    };
    let rows: Vec<Row> = (0..seats.div_ceil(ROW_SEATS)).map(row).collect();
    let sections = (101..)
        .zip(rows.chunks(SECTION_ROWS as usize))
        .map(|(number, rows)| Section { name: format!("Block {number}"), rows: rows.to_vec() });
    Plan {
        name: "Hall".into(),
        levels: vec![Level { name: "All".into(), color: 0 }],
        sections: sections.collect(),
        ..Plan::default()
    }
}
