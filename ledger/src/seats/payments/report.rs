//! Adds up the movements of an event's orders.

use alloc::collections::BTreeMap;
use alloc::vec::Vec;

use crate::ids::UserId;
use crate::model::orders::{
    ImportedSums, JournalLine, MonthSum, Movement, Settlement, Takings, TaxRate, Tender,
};
use crate::model::plan::LevelIndex;
use crate::model::ticket_types::TypeNumber;
use crate::seats::event::EventSale;
use crate::time::Timestamp;

/// The takings of an event. Each breakdown except the one by seller adds up to the total.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Report<Day> {
    /// The number of confirmed orders.
    pub orders: u64,
    /// The number of orders that still have a valid ticket.
    pub valid_orders: u64,
    pub total: Takings,
    pub settlement: Settlement,
    /// A refund or dispute counts on its own day, not on that of the sale.
    pub by_day: BTreeMap<Day, Takings>,
    pub by_level: BTreeMap<LevelIndex, Takings>,
    pub by_type: BTreeMap<Option<TypeNumber>, Takings>,
    /// `None` = online, by card or free.
    pub by_tender: BTreeMap<Option<Tender>, Takings>,
    /// A booking fee counts at its own rate.
    pub by_tax_rate: BTreeMap<TaxRate, Takings>,
    /// What each member of staff sold and refunded at the box office.
    pub by_seller: BTreeMap<Till<Day>, Takings>,
    /// What staff must still pay buyers, in minor units.
    pub owed: BTreeMap<Option<Tender>, u64>,
    /// No other sum has their money, except `owed`.
    pub imported: ImportedSums,
}

/// A seller's takings are counted apart for each day and means of payment.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Till<Day> {
    pub day: Day,
    pub seller: UserId,
    pub tender: Tender,
}

impl EventSale {
    /// The start of each day in UTC on which its orders have movements, ascending. Reads no order.
    pub fn movement_days(&self) -> impl Iterator<Item = Timestamp> {
        self.movement_days.iter().copied()
    }

    /// The takings of all months, ascending. Tickets from bundles and imports are left out, because
    /// they were sold elsewhere. Reads all orders.
    pub fn month_sums(&self, month_of: impl Fn(Timestamp) -> u32) -> Vec<MonthSum> {
        let mut sums = BTreeMap::<_, Takings>::new();
        for order in self.orders().filter(|order| order.is_sold_here()) {
            let tender = order.tender();
            for movement in order.movements() {
                let month = month_of(movement.at);
                for (rate, part) in order.by_rate(movement.takings) {
                    *sums.entry((month, tender, rate)).or_default() += part;
                }
            }
        }
        sums.retain(|_, sum| *sum != Takings::default());
        let sum = |((month, tender, tax), takings)| MonthSum { month, tender, tax, takings };
        sums.into_iter().map(sum).collect()
    }

    /// Each change of money at a wanted time, oldest first. It has the same orders as
    /// [`Self::month_sums`]. Reads all orders.
    pub fn journal(&self, is_wanted: impl Fn(Timestamp) -> bool) -> Vec<JournalLine> {
        let mut lines = Vec::new();
        for order in self.orders().filter(|order| order.is_sold_here()) {
            order.write_journal(&is_wanted, &mut lines);
        }
        lines.sort_by_key(|line| (line.at, line.receipt.serial));
        lines
    }

    /// Reads all orders. The ledger knows no time zones, so the caller says to which day a moment
    /// belongs.
    pub fn report<Day: Copy + Default + Ord>(
        &self,
        day_of: impl Fn(Timestamp) -> Day,
    ) -> Report<Day> {
        let mut report = Report::<Day>::default();
        for order in self.orders() {
            report.orders += u64::from(order.is_confirmed());
            report.valid_orders += u64::from(order.is_confirmed() && order.has_valid_ticket());
            let tender = order.tender();
            let owed = report.owed.entry(tender).or_default();
            *owed = owed.saturating_add(order.due());
            report.imported.add(order);
            report.settlement.add(order);
            for Movement { ordinal, at, by, takings, .. } in order.booked_movements() {
                let Some(ticket) = order.tickets.get(ordinal) else { continue };
                report.total += takings;
                *report.by_day.entry(day_of(at)).or_default() += takings;
                *report.by_level.entry(ticket.level).or_default() += takings;
                *report.by_type.entry(ticket.ticket_type).or_default() += takings;
                *report.by_tender.entry(tender).or_default() += takings;
                for (rate, part) in order.by_rate(takings) {
                    *report.by_tax_rate.entry(rate).or_default() += part;
                }
                if let Some((seller, tender)) =
                    by.zip(tender.filter(|tender| tender.is_in_person()))
                {
                    *report
                        .by_seller
                        .entry(Till { day: day_of(at), seller, tender })
                        .or_default() += takings;
                }
            }
        }
        report
    }
}
