//! Tests of CSV files, as spreadsheets save them in different countries.

use super::*;
use crate::{listings, zones};

const GERMAN: &str = "TITEL;Datum;Beginn;Ende;Spielstätte;Stadt;Land;Kapazität;Preis\r\n\
                      \"Müller; live\";01.05.2031;19:30;01:00;Alte \
                      Halle;Köln;Deutschland;1.200;1.234,50 €\r\n;;;;;;;;\r\n";

fn read(bytes: &[u8]) -> Result<Listings, ListingError> {
    read_in(bytes, "Europe/Berlin")
}

/// Reads with defaults, which must not replace what the file states.
fn read_in(bytes: &[u8], zone: &str) -> Result<Listings, ListingError> {
    listings::read(
        bytes,
        &Options {
            time_zone: Some(zone.into()),
            price: Some(1),
            currency: Some("USD".into()),
            ..Options::default()
        },
    )
}

fn at(us: u64) -> String {
    jiff::Timestamp::from_microsecond(us as i64).unwrap().to_string()
}

#[test]
fn every_encoding_and_separator_gives_the_same_event() {
    let expected = read(GERMAN.as_bytes()).unwrap();
    let event = expected.listings[0].to_json(None);
    assert_eq!(
        (expected.total, &event["name"], &event["price"], &event["currency"]),
        (1, &json!("Müller; live"), &json!(123_450), &json!("EUR"))
    );
    assert_eq!(
        (&event["starts_at"], &event["ends_at"]),
        (&json!("2031-05-01T17:30:00Z"), &json!("2031-05-01T23:00:00Z"))
    );
    assert_eq!(
        event["venue"],
        json!({
            "name": "Alte Halle",
            "city": "Köln",
            "country": "DE",
            "time_zone": "Europe/Berlin",
            "capacity": 1200,
        })
    );

    let marked = format!("\u{feff}{GERMAN}");
    let files: [Vec<u8>; 8] = [
        marked.encode_utf16().flat_map(u16::to_le_bytes).collect(),
        marked.encode_utf16().flat_map(u16::to_be_bytes).collect(),
        GERMAN.encode_utf16().flat_map(u16::to_le_bytes).collect(),
        GERMAN.chars().map(|letter| if letter == '€' { 0x80 } else { letter as u8 }).collect(),
        GERMAN.replace(';', "\t").replace("\t live", "; live").into(),
        GERMAN.replace("\r\n", "\r").into(),
        format!("sep=|\r\n{}", GERMAN.replace(';', "|").replace("| live", "; live")).into(),
        marked.into(),
    ];
    for (number, file) in files.iter().enumerate() {
        assert_eq!(read(file).unwrap().listings[0].to_json(None), event, "file {number}");
    }
}

#[test]
fn dates_and_times() {
    let zone = zones::find("Europe/Berlin").unwrap();
    let moment = |text, order| {
        let (day, clock) = cells::date_and_time(text, order)?;
        cells::moment(day.ok_or("no day")?, clock.ok_or("no time")?, &zone).map(at)
    };
    for text in [
        "2031-05-13 19:30",
        "2031-05-13T19:30:00",
        "2031-05-13T17:30:00.000Z",
        "2031-05-13T13:30:00-04:00",
        "2031/5/13 19:30",
        "2031. 05. 13. 19:30",
        "13.5.31 19.30 Uhr",
        "13/05/2031 19h30",
        "13-05-2031 19:30",
        "5/13/2031, 7:30 PM",
        "May 13, 2031 7:30pm",
        "Dienstag, 13. Mai 2031, 19:30 Uhr",
    ] {
        assert_eq!(moment(text, None).as_deref(), Ok("2031-05-13T17:30:00Z"), "{text}");
    }
    assert_eq!(
        moment("01/05/2031 12 AM", Some(DateOrder::Dmy)).as_deref(),
        Ok("2031-04-30T22:00:00Z")
    );
    assert_eq!(
        moment("01/05/31 12:00", Some(DateOrder::Mdy)).as_deref(),
        Ok("2031-01-05T11:00:00Z")
    );
    assert_eq!(
        moment("05.01.2028 12:00", Some(DateOrder::Mdy)).as_deref(),
        Ok("2028-05-01T10:00:00Z")
    );

    let ambiguous = [
        "01/05/2031 19:30",
        "13/05/31 19:30",
        "2031-03-30 02:30",
        "2031-10-26 02:30",
        "13.05.2031 10:00-12:00",
    ];
    for text in ambiguous.into_iter().chain([
        "30.02.2031 19:30",
        "13.05.2031",
        "13.05.2031 25:00",
        "13.05. 19:30",
        "47981",
        "é",
        "1.é",
        "",
    ]) {
        assert!(moment(text, None).is_err(), "{text}");
    }
}

#[test]
fn a_date_and_its_time_can_be_in_two_columns() {
    for (cells, start) in [
        ("October 25, 2031;8:00pm", "2031-10-25T18:00:00Z"),
        ("Samstag, 25.10.2031;20:00 Uhr", "2031-10-25T18:00:00Z"),
        ("25. Okt. 2031;20.10", "2031-10-25T18:10:00Z"),
    ] {
        let found = read(GERMAN.replace("01.05.2031;19:30", cells).as_bytes()).unwrap();
        assert_eq!(at(found.listings[0].starts_at_us), start, "{cells}");
    }
}

#[test]
fn prices() {
    let price = |text, decimals| {
        cells::split_price(text).and_then(|(number, _)| cells::amount(number, decimals))
    };
    for text in [
        "1234.5",
        "1234,50",
        "1.234,50",
        "$1,234.50",
        "1\u{202f}234,50 €",
        "CHF 1'234.50",
        "1 234,5 kr.",
    ] {
        assert_eq!(price(text, 2), Ok(123_450), "{text}");
    }

    for (text, decimals, expected) in [
        ("25,-", 2, 2_500),
        ("0", 2, 0),
        ("1.250", 2, 125_000),
        ("¥3,500", 0, 3_500),
        ("3500.00", 0, 3_500),
        ("1.250", 3, 1_250),
    ] {
        assert_eq!(price(text, decimals), Ok(expected), "{text}");
    }

    for text in [
        "",
        "-5",
        "$.50",
        "0.125",
        "1234.567",
        "1,2,3",
        "25 - 40",
        "10 20",
        "from 25",
        "1e3",
        "99999999999999999999",
    ] {
        assert!(price(text, 2).is_err(), "{text}");
    }
    assert!(price("35.5", 0).is_err() && price("1,250", 3).is_err());
}

#[test]
fn errors_name_their_line_and_column() {
    let file = "Name,Start,Venue,City,Country,Capacity,Price,Currency,Notes\n\
                A,2031-05-01 19:30,Hall,Oslo,NO,500,250,NOK,\"two\nlines\"\n\n\
                ,01/05/2031 19:30,Hall,Oslo,NO,many,25 €,NOK\n\
                C,2031-05-01 19:30,Hall,Oslo,NO,500,25,50,NOK,x\n\
                D,2031-05-01 19:30,Hall,Springfield,USA,500,$25,EUR\n";
    let found = read(file.as_bytes()).unwrap();
    let expected = [
        "line 5, column 1 (Name)",
        "line 5, column 6 (Capacity)",
        "line 5, column 2 (Start)",
        "line 5, column 7 (Price)",
        "line 6, column 10",
        "line 7, column 7 (Price)",
    ];
    assert_eq!(
        found.skipped.iter().map(|skip| skip.pointer.as_str()).collect::<Vec<_>>(),
        expected
    );
    assert_eq!(
        (found.total, found.listings.len(), found.listings[0].pointer.as_str()),
        (4, 1, "line 2")
    );
    assert_eq!(found.warnings, ["unknown columns were ignored: Notes"]);

    let error = |file: &str| read(file.as_bytes()).unwrap_err().to_string();
    assert_eq!(
        error("sep=;\nname;start;city;country;price"),
        "line 2: these columns are missing: venue, capacity"
    );
    assert_eq!(
        error(&file.replace("lines\"", "lines")),
        "line 2: a quotation mark is never closed"
    );
}

#[test]
fn a_time_zone_must_be_stated_and_assumptions_are_reported() {
    let file = b"name;start;location;venue;city;country;capacity;price\n\
                 Dvo\xF8\xE1k;2031-05-01 20:00;East;Hall;Knoxville, TN;US;9;5 USD";
    assert_eq!(
        listings::read(file, &Options::default()).unwrap_err().to_string(),
        "line 1: these columns are missing: time_zone"
    );
    let Listings { listings, warnings, .. } = read_in(file, "America/New_York").unwrap();
    assert_eq!(
        (&*listings[0].place.name, &*at(listings[0].starts_at_us)),
        ("Hall", "2031-05-02T00:00:00Z")
    );
    assert!(
        warnings[0].contains("\"location\" was ignored") && warnings[1].contains("Windows-1252"),
        "{warnings:?}"
    );
}

#[test]
fn duplicates_are_left_out_and_long_texts_are_cut() {
    let line = " A\0  talk ,,2031-05-01 19:30,Hall,Bonn,9";
    let long = "n".repeat(100_000);
    let file = format!(
        "name,description,start,venue,city,capacity\n{line}\n{line}\n\
         {long},{long},2031-05-01 19:30,Hall,Ulm,9"
    );
    let found = read(file.as_bytes()).unwrap();
    assert_eq!((found.listings[0].name.as_str(), found.listings[0].price), ("A talk", 1));
    assert_eq!(
        (found.listings[1].name.len(), found.listings[1].description.len()),
        (NAME_CHARS_MAX, DESCRIPTION_CHARS_MAX)
    );
    assert_eq!(
        found.skipped,
        [Skip {
            pointer: "line 3".into(),
            code: SkipCode::Duplicate,
            detail: "the same event as line 2".into()
        }]
    );
    assert!(
        found.warnings[2].contains("2 cities got the time zone Europe/Berlin"),
        "{:?}",
        found.warnings
    );
}

#[test]
fn other_formats_are_refused() {
    for file in [
        "",
        r#"{"programs": []}"#,
        r#"["name", "start"]"#,
        "BEGIN:VCALENDAR",
        "<events/>",
        "PK\u{3}\u{4}\0",
        "a,b\n1,2",
    ] {
        assert_eq!(read(file.as_bytes()), Err(ListingError::UnknownFormat), "{file}");
    }
}
