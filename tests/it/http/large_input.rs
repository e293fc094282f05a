//! The memory for a file or a body grows no faster than its size, whatever its shape. The inputs
//! are smaller than the limits allow, so that these tests are quick.

use std::collections::BTreeMap;
use std::fmt::Write;

use boxoffice_import::message::Reason;
use boxoffice_import::sold::{self, Choices, Orders, Target, Topic};
use boxoffice_import::{Fix, listings, members, read_plan, subscribers};
use boxoffice_ledger::model::plan::Plan;
use boxoffice_ledger::money::Currency;
use boxoffice_ledger::time::Timestamp;

use crate::meter::peak_of;

const MB: usize = 1 << 20;
/// These files have no dates.
const NOW: Timestamp = Timestamp(0);

fn plan(shape: &str) -> Plan {
    let order = format!(r#"{{"{shape}": {{"capacity": 200}}}}"#);
    read_plan(order.as_bytes(), Fix::None).expect("a plan").plan
}

fn rows(header: &str, count: usize, row: impl Fn(usize) -> String) -> String {
    (0..count).fold(format!("{header}\n"), |mut text, nth| {
        writeln!(text, "{}", row(nth)).expect("it is in memory");
        text
    })
}

fn import(file: &str, event: Option<&str>) -> Result<Orders, Reason> {
    let mut choices = Choices::default();
    event.inspect(|event| choices.answers.insert(Topic::EventValue, "", event));
    let currency = Currency::parse("EUR").expect("a currency");
    let target = Target {
        plan: &plan("standing"),
        ticket_types: &[],
        currency,
        name: "Opening",
        other_names: &[],
        starts_at: NOW,
        time_zone: "UTC",
        are_doors_open: false,
    };
    let list = sold::read(file.as_bytes().into(), choices);
    list.and_then(|list| list.orders(target, NOW)).map_err(|error| error.reason)
}

#[track_caller]
fn within<T>(bytes_max: usize, run: impl FnOnce() -> T) -> T {
    let (result, peak) = peak_of(run);
    assert!(peak <= bytes_max, "{} MB", peak / MB);
    result
}

#[test]
fn a_long_heading_is_not_copied_into_each_message() {
    let price = format!("price{}", "!".repeat(50_000));
    let file = rows(&format!("order,{price}"), 2_000, |nth| format!("{nth},x"));
    assert_eq!(within(4 * MB, || import(&file, None)).expect("a list").skipped.len(), 2_000);

    let file = rows(&format!("name,start,venue,city,timezone,{price}"), 2_000, |_| "a".into());
    let read = || listings::read(file.as_bytes().into(), &listings::Options::default());
    assert_eq!(within(8 * MB, read).expect("a list").total, 2_000);
}

#[test]
fn the_cells_of_a_row_are_counted_while_they_are_read() {
    let file = format!("order,price\n{}", "a,".repeat(3 * MB));
    assert_eq!(within(48 * MB, || import(&file, None)), Err(Reason::TooManyCells));
}

#[test]
fn empty_cells_take_little_memory() {
    let file = rows("order,price", 2_000, |nth| format!("{nth},1{}x", ",".repeat(490)));
    within(7 * MB, || import(&file, None)).expect("a list");
}

#[test]
fn a_list_can_have_exactly_a_hundred_thousand_rows() {
    let tickets = rows("A title\norder,price", 100_000, |nth| format!("{nth},1"));
    assert_eq!(import(&tickets, None).map(|read| read.orders.len()), Ok(100_000));
    assert_eq!(import(&(tickets + "A,1"), None), Err(Reason::TooManyRows));

    let count = |file: &str| {
        let list = members::read(file.as_bytes().into(), None);
        list.map(|list| list.sheet.rows.len()).map_err(|error| error.reason)
    };
    let people = rows("Friends", 100_000, |nth| format!("{nth}@a.b"));
    assert_eq!(count(&people), Ok(100_000));
    assert_eq!(count(&(people + "x@a.b")), Err(Reason::TooManyRows));
    assert_eq!(
        count(&format!("{}\n", "x@a.b ".repeat(1_001)).repeat(100)),
        Err(Reason::TooManyRows)
    );
}

#[test]
fn the_rows_of_other_events_are_dropped_while_reading() {
    let event = |nth| if nth % 1_000 == 999 { "Gala" } else { "Ball" };
    let file = rows("event,order,price", 110_000, |nth| format!("{},{nth},1", event(nth)));
    let chosen = within(2 * file.len(), || import(&file, Some("Gala")));
    assert_eq!(chosen.map(|read| read.orders.len()), Ok(110));

    let list = sold::read(file.as_bytes().into(), Choices::default()).expect("a list");
    let events = list.preview(NOW).expect("a preview").events;
    assert_eq!(events, [("Ball".into(), 109_890), ("Gala".into(), 110)]);
}

#[test]
fn a_list_that_repeats_its_seats_has_a_bounded_number_of_messages() {
    let plan = plan("hall");
    let (section, row) = (&plan.sections[0], &plan.sections[0].rows[0]);
    let seats = vec![row.seats[0].name.as_str(); 100].join("+");
    let line = format!("Ada,{},{},{seats}", section.name, row.name);
    let file = rows("name,section,row,seat", 2_500, |_| line.clone());
    let list = subscribers::read(file.as_bytes().into(), BTreeMap::new()).expect("a list");
    let skipped = list.subscribers(&plan).skipped;
    assert_eq!(skipped.last().map(|message| message.reason), Some(Reason::TooManyPlaces));
}

#[test]
fn a_plan_of_tiny_values_takes_little_memory() {
    let tiny = [("sections", r#"{"x":0}"#), ("sections", "[[0]]"), ("subChartFloors", "0")];
    for (field, value) in tiny {
        let file = format!(r#"{{"{field}":[{}0]}}"#, format!("{value},").repeat(MB / value.len()));
        within(40 * MB, || read_plan(file.as_bytes(), Fix::None)).expect_err("no plan");
    }
}

#[test]
fn the_plan_in_an_event_is_left_to_the_reader_of_plans() {
    let routes = boxoffice_api::routes();
    let route = routes.all.iter().find(|route| route.operation.id == "createEvent");
    let parses = route.and_then(|route| route.operation.body.as_ref()).expect("a body").parses;
    let body = format!(r#"{{"plan":{{"sections":[{}0]}}}}"#, r#"{"x":0},"#.repeat(MB / 8));
    assert!(within(2 * MB, || parses(body.as_bytes())));
}
