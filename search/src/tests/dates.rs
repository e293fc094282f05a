//! Written dates in queries, names that look like dates, and events of several days.

use boxoffice_import::days::Days;
use tempfile::TempDir;

use super::HOUR;
use crate::{Availability, EventDoc, Facet, Index, Query};

/// Names, first days and last days. The id of an event is its position.
const EVENTS: [(&str, &str, &str); 14] = [
    ("Hamlet", "2031-10-31", "2031-10-31"),
    ("Hamlet", "2031-12-12", "2031-12-12"),
    ("Hamlet", "2031-12-31", "2031-12-31"),
    ("Hamlet", "2032-03-04", "2032-03-04"),
    ("Hamlet", "2032-04-03", "2032-04-03"),
    ("Frost Festival", "2031-12-30", "2032-01-03"),
    ("Frost Festival", "2032-02-06", "2032-02-07"),
    ("Brian May", "2031-10-25", "2031-10-25"),
    ("Sun Ra", "2031-10-25", "2031-10-25"),
    ("1984", "2031-10-25", "2031-10-25"),
    ("Maroon 5", "2032-06-20", "2032-06-20"),
    ("Born on the 4th of July", "2031-11-11", "2031-11-11"),
    ("2PM", "2031-11-11", "2031-11-11"),
    ("24/7", "2031-11-11", "2031-11-11"),
];

fn days(first: &str, last: &str) -> Days {
    Days { first: first.parse().unwrap(), last: last.parse().unwrap() }
}

fn midnight(day: &str) -> u64 {
    days(day, day).last_midnight().0
}

/// Each event starts at 20:00 UTC, and its sale ends then.
fn filled(dir: &TempDir) -> Index {
    let event = |(id, (name, first, last)): (u128, (&str, &str, &str))| {
        let start = midnight(first) + 20 * HOUR;
        let runs_until_us = (first != last).then(|| midnight(last) + 23 * HOUR);
        EventDoc {
            id,
            name: name.into(),
            description: "Our box office is closed on 31.12.".into(),
            series: Some(name.into()),
            starts_at_us: start,
            starts_local_us: start,
            days: Some(days(first, last)),
            runs_until_us,
            over_at_us: runs_until_us.unwrap_or(start),
            availability: Availability::Available,
            on_sale_from_us: Some(0),
            sales_end_us: Some(start),
            ..EventDoc::default()
        }
    };
    let index = Index::open(dir.path()).unwrap();
    index.apply((0..).zip(EVENTS).map(event).collect(), Vec::new(), 1).unwrap();
    index
}

fn query(text: &str, today: &str) -> Query {
    Query { text: text.into(), now_us: midnight(today), upcoming_only: true, ..Query::default() }
}

/// The events that match the whole query, best first.
fn found(index: &Index, query: &Query) -> Vec<u128> {
    let hits = index.search(query, 20, None).unwrap();
    hits.hits.iter().filter(|_| !hits.is_partial).map(|hit| hit.id).collect()
}

#[test]
fn written_dates_find_their_day_and_names_stay_names() {
    let dir = TempDir::new().unwrap();
    let index = filled(&dir);
    let cases: [(&str, &[u128]); 19] = [
        ("hamlet 31.12.; 31.12.31 hamlet; hamlet 12/31; hamlet 2031-12-31; hamlet (31.12)", &[2]),
        ("hamlet Wed 31st Dec; Hamlet am Mi., 31. Dez. 2031 um 20 Uhr; hamlet Dec 31, 8pm", &[2]),
        ("hamlet 31 Dec 20 Uhr; hamlet mittwoch; hamlte 31.12.; \"hamlet\" 31.12.", &[2]),
        ("hamlet 12.12; hamlet 12. Dezember", &[1]),
        ("hamlet im März; hamlet maerz; hamlet 4.3.", &[3]),
        ("hamlet 3/4/2032; hamlet 4/3", &[3, 4]),
        ("hamlet 30.12.; hamlet 31.12.2032; hamlet 31.12. 3pm; hamlet Montag 31.12.2031", &[]),
        ("31.12.; am 31.12.; on the 31st of December", &[5, 2]),
        ("frost 1.1.; frost 3 Jan 2032; frost thursday; frost januar; frost december", &[5]),
        ("frost 4.1.; frost 30 January; frost 2.1.2031; frost monday", &[]),
        ("brian may; brian may 2031; brian may 25 oct; brian may 25.10.", &[7]),
        ("sun ra; 25 oct sun ra; sun ra Sat 25th Oct", &[8]),
        ("1984; 1984 25.10.; 25 Oct 1984", &[9]),
        ("maroon 5; maroon 5 june; maroon 5 june 20", &[10]),
        ("born on the 4th of july; 4th of July; \"the 4th of July\"", &[11]),
        ("2pm; 2PM 11.11.", &[12]),
        ("24/7", &[13]),
        ("maroon \"closed on 31.12. \"", &[10]),
        ("hamlet 8pm", &[0, 1, 2, 3, 4]),
    ];
    for (texts, expected) in cases {
        for text in texts.split("; ") {
            assert_eq!(found(&index, &query(text, "2031-10-01")), expected, "{text}");
        }
    }
    assert_eq!(found(&index, &query("hamlet 31.10.2031", "2031-11-05")), [0], "a past day");
    assert!(found(&index, &query("hamlet 31.10.", "2031-11-05")).is_empty());
}

#[test]
fn a_festival_is_found_on_each_of_its_days() {
    let dir = TempDir::new().unwrap();
    let index = filled(&dir);
    let begun = |text: &str| query(text, "2031-12-31");
    for word in ["today", "tomorrow", "weekend", "heute", "morgen", "übermorgen", "am Wochenende"]
    {
        assert_eq!(found(&index, &begun(&format!("frost {word}"))), [5], "{word}");
    }
    assert!(found(&index, &query("frost tomorrow", "2032-01-03")).is_empty());

    for (day, count) in [("2031-12-29", 0), ("2031-12-31", 1), ("2032-01-03", 1), ("2032-01-04", 0)]
    {
        let from = Some(midnight(day));
        let to = Some(midnight(day) + 24 * HOUR);
        let by_day = Query { from_day_us: from, to_day_us: to, ..begun("frost") };
        let by_time = Query { from_us: from, to_us: to, ..begun("frost") };
        assert_eq!([by_day, by_time].map(|one| found(&index, &one).len()), [count; 2], "{day}");
    }

    assert_eq!(found(&index, &begun("frost")), [5, 6], "it ranks first while it runs");
    assert_eq!(found(&index, &Query { collapse: true, ..begun("frost") }), [6], "still on sale");
    assert_eq!(found(&index, &Query { on_sale_only: true, ..begun("frost") }), [6]);
    for collapse in [false, true] {
        let query = Query { facets: vec![Facet::Month], collapse, ..begun("frost") };
        let months = ["2031-12", "2032-01", "2032-02"].map(|month| (month.to_owned(), 1));
        assert_eq!(index.search(&query, 1, None).unwrap().facets[0].values, months);
    }
}
