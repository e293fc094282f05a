//! Lists of orders, as other systems export them.

mod events;
mod files;
mod places;
mod tickets;

use boxoffice_ledger::model::plan::{Area, LevelIndex, Point, Row, Seat, SeatKind, Section};
use boxoffice_ledger::model::ticket_types::TypePrice;

use super::seats::Seats;
use super::*;

/// A section whose rows all have these seats.
pub fn section(name: &str, rows: &[&str], seats: impl IntoIterator<Item = u32> + Clone) -> Section {
    let seat = |number: u32| Seat {
        name: number.to_string(),
        level: LevelIndex(0),
        at: Point::default(),
        kind: SeatKind::Standard,
    };
    let seats = || seats.clone().into_iter().map(seat).collect();
    let rows = rows.iter().map(|name| Row { name: (*name).into(), seats: seats() }).collect();
    Section { name: name.into(), rows }
}

/// A hall with these areas. Only its row A is in two sections.
pub fn hall(areas: &[&str]) -> Plan {
    let area = |name: &&str| Area { name: (*name).into(), capacity: 100, ..Area::default() };
    let sections =
        vec![section("Stalls", &["A", "B"], 1..=12), section("Circle", &["A", "7"], 1..=4)];
    Plan { sections, areas: areas.iter().map(area).collect(), ..Plan::default() }
}

/// The line and the reason of each message.
pub fn reasons<'a>(messages: impl IntoIterator<Item = &'a Message>) -> Vec<(u64, Reason)> {
    messages.into_iter().map(|message| (message.line.unwrap_or(0), message.reason)).collect()
}

fn import(bytes: &[u8], plan: &Plan, choices: Choices) -> Result<Orders, Message> {
    let reduced = TicketType {
        name: "Reduced".into(),
        price: TypePrice::Percent(5_000),
        per_order_max: None,
        is_accompanied: false,
        gate_note: String::new(),
        is_active: true,
    };
    let currency = Currency::parse("EUR").unwrap();
    read(bytes.into(), choices)?.orders(Target { plan, ticket_types: &[reduced], currency })
}

/// The orders of a file for a hall with one area.
fn orders(text: &str) -> Orders {
    import(text.as_bytes(), &hall(&["Floor"]), Choices::default()).unwrap()
}

impl Orders {
    fn tickets(&self) -> Vec<&SoldTicket> {
        self.orders.iter().flat_map(|order| &order.paid).collect()
    }

    fn labels(&self, plan: &Plan) -> Vec<String> {
        let seats = Seats::new(plan);
        self.tickets().iter().map(|ticket| seats.label(ticket.place)).collect()
    }

    fn skips(&self) -> Vec<(u64, Reason)> {
        reasons(self.skipped.iter().map(|note| &note.message))
    }

    fn warns(&self) -> Vec<(u64, Reason)> {
        reasons(self.warnings.iter().map(|note| &note.message))
    }
}
