//! Lists of orders, as other systems export them.

mod dates;
mod events;
mod files;
mod places;
mod quantities;
mod repeats;
mod statuses;
mod tickets;
mod unread;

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

fn positions(rows: &[Marks]) -> Vec<u32> {
    rows.iter().map(|row| row.position).collect()
}

/// When the event of these tests starts, in Berlin.
const START: &str = "2031-05-01T19:30+02:00";
/// When its tickets are imported.
const NOW: &str = "2031-03-20T12:00+01:00";

fn at(text: &str) -> Timestamp {
    Timestamp(text.parse::<jiff::Timestamp>().unwrap().as_microsecond().unsigned_abs())
}

fn import(bytes: &[u8], plan: &Plan, choices: Choices) -> Result<Orders, Message> {
    import_at(NOW, bytes, plan, choices)
}

/// The doors open an hour before [`START`].
fn import_at(now: &str, bytes: &[u8], plan: &Plan, choices: Choices) -> Result<Orders, Message> {
    let reduced = TicketType {
        name: "Reduced".into(),
        price: TypePrice::Percent(5_000),
        per_order_max: None,
        is_accompanied: false,
        is_for_companion_seats: None,
        gate_note: String::new(),
        is_active: true,
    };
    let event = Target {
        plan,
        ticket_types: &[reduced],
        currency: Currency::parse("EUR").unwrap(),
        name: "Quartets",
        other_names: &["Quartets".into(), "Peer Gynt".into()],
        starts_at: at(START),
        time_zone: "Europe/Berlin",
        are_doors_open: at(now).0 + 3_600_000_000 >= at(START).0,
    };
    read(bytes.into(), choices)?.orders(event, at(now))
}

fn preview(text: &str) -> Preview {
    read(text.as_bytes().into(), Choices::default()).unwrap().preview(at(NOW)).unwrap()
}

/// A room without seats.
fn club() -> Plan {
    Plan { sections: Vec::new(), ..hall(&["Floor"]) }
}

/// Each answer has its topic and key.
fn answers(all: &[(Topic, &str, &str)]) -> Choices {
    let mut choices = Choices::default();
    all.iter().for_each(|&(topic, key, answer)| choices.answers.insert(topic, key, answer));
    choices
}

/// The orders of a file for the [`club`].
fn answered(text: &str, all: &[(Topic, &str, &str)]) -> Orders {
    import(text.as_bytes(), &club(), answers(all)).unwrap()
}

/// The orders of a file for a hall with one area.
fn orders(text: &str) -> Orders {
    import(text.as_bytes(), &hall(&["Floor"]), Choices::default()).unwrap()
}

impl Orders {
    /// The topic and the key of each open question.
    fn open(&self) -> Vec<(Topic, &str)> {
        let open = self.questions.iter().filter(|question| question.is_open());
        open.map(|question| (question.topic, question.key.as_str())).collect()
    }

    /// The numbers of the orders with tickets.
    fn admitted(&self) -> String {
        let paid = self.orders.iter().filter(|order| !order.paid.is_empty());
        paid.map(|order| order.number.as_str()).collect()
    }

    fn prices(&self) -> Vec<u64> {
        self.tickets().iter().map(|ticket| ticket.price).collect()
    }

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
