//! Tests of CSV files, as spreadsheets save them in different countries.

use super::*;
use crate::{listings, zones};

const GERMAN: &str = "TITEL;Datum;Beginn;Ende;Spielstätte;Stadt;Land;Kapazität;Preis\r\n\
                      \"Müller; live\";01.05.2031;19:30;01:00;Alte \
                      Halle;Köln;Deutschland;1.200;1.234,50 €\r\n;;;;;;;;\r\n";

fn read(bytes: &[u8]) -> Result<Listings, Message> {
    read_in(bytes, "Europe/Berlin")
}

/// Reads with defaults, which must not replace what the file states.
fn read_in(bytes: &[u8], zone: &str) -> Result<Listings, Message> {
    listings::read(
        bytes.into(),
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
fn a_german_file_gives_the_same_event_however_it_is_saved() {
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

    let windows: Vec<u8> =
        GERMAN.chars().map(|letter| if letter == '€' { 0x80 } else { letter as u8 }).collect();
    let titled = format!("Spielplan 2031;;\r\n;;\r\n{GERMAN}");
    for file in [&windows[..], titled.as_bytes()] {
        assert_eq!(read(file).unwrap().listings[0].to_json(None), event);
    }
}

#[test]
fn dates_and_times() {
    let zone = zones::find("Europe/Berlin").unwrap();
    let moment = |text, order| {
        let (day, clock) = cells::date_and_time(text, order)?;
        cells::moment(day.ok_or(Reason::NotDate)?, clock.ok_or(Reason::NotTime)?, &zone).map(at)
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
    assert_eq!(found.skipped.iter().map(Message::pointer).collect::<Vec<_>>(), expected);
    assert_eq!((found.total, found.listings.len(), found.listings[0].line), (4, 1, 2));
    assert_eq!(found.warnings[0].to_string(), "unknown columns were ignored: Notes");

    let error = |file: &str| read(file.as_bytes()).unwrap_err().to_string();
    assert_eq!(
        error("sep=;\nname;start;city;country;price"),
        "line 2: these columns are missing: venue"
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
        listings::read(file[..].into(), &Options::default()).unwrap_err().to_string(),
        "line 1: these columns are missing: time_zone"
    );
    let Listings { listings, warnings, .. } = read_in(file, "America/New_York").unwrap();
    assert_eq!(
        (&*listings[0].place.name, &*at(listings[0].starts_at_us)),
        ("Hall", "2031-05-02T00:00:00Z")
    );
    assert!(warnings[0].other == "windows-1252" && warnings[1].value == "location", "{warnings:?}");
}

#[test]
fn duplicates_are_left_out_and_long_texts_are_cut() {
    let line = " A\u{7}  talk ,,2031-05-01 19:30,Hall,Bonn,9";
    let long = "n".repeat(100_000);
    let file = format!(
        "name,description,start,venue,city,capacity\n{line}\n{line}\n\
         {long},{long},2031-05-01 19:30,Hall,Ulm,9"
    );
    let found = read(file.as_bytes()).unwrap();
    assert_eq!((found.listings[0].name.as_str(), found.listings[0].price), ("A talk", Some(1)));
    assert_eq!(
        (found.listings[1].name.len(), found.listings[1].description.len()),
        (NAME_CHARS_MAX, DESCRIPTION_CHARS_MAX)
    );
    assert_eq!(found.skipped, [Message::new(Reason::RepeatedEvent).at(3).other(2)]);
    assert!(
        found.warnings[2].detail().contains("cities got the time zone Europe/Berlin"),
        "{:?}",
        found.warnings
    );
}

#[test]
fn other_formats_are_refused() {
    for file in
        ["", r#"{"programs": []}"#, r#"["name", "start"]"#, "BEGIN:VCALENDAR", "<a/>", "a,b\n1,2"]
    {
        assert_eq!(read(file.as_bytes()), Err(Message::new(Reason::NoHeader)), "{file}");
    }
}

/// Options that leave only the name and the times to a file.
fn house() -> Options {
    Options {
        venue: Some("Mill".into()),
        city: Some("Accra".into()),
        time_zone: Some("UTC".into()),
        price: Some(900),
        currency: Some("EUR".into()),
        ..Options::default()
    }
}

fn read_with(file: &str, options: &Options) -> Listings {
    listings::read(file.as_bytes().into(), options).unwrap()
}

/// The start and the end of the first line, such as `01 19:30-01 22:00`, or its error.
fn times(lines: &str, half_of_day: Option<HalfOfDay>) -> Result<String, Reason> {
    let lines = Vec::from_iter(lines.lines().map(|line| format!("Play;{line}"))).join("\n");
    let file = format!("name;date;time;end;end date\n{lines}");
    let found = read_with(&file, &Options { half_of_day, ..house() });
    if let Some(error) = found.skipped.first() {
        return Err(error.reason);
    }
    let Listing { starts_at_us, ends_at_us, .. } = found.listings[0];
    let short = |us: u64| at(us)[8..16].replace('T', " ");
    Ok(Vec::from_iter([starts_at_us].into_iter().chain(ends_at_us).map(short)).join("-"))
}

#[test]
fn an_hour_without_am_or_pm_must_be_confirmed() {
    for cells in ["7:30", "07:30:00", "8 Uhr", "10:30", "7:30\n2031-05-02;19:30"] {
        let found = times(&format!("2031-05-01;{cells}"), None);
        assert_eq!(found, Err(Reason::AmbiguousHour), "{cells}");
    }
    let mixed = times("2031-05-01;7:30\n2031-05-02;11:00", Some(HalfOfDay::Pm));
    assert_eq!(mixed, Err(Reason::Matinee));
    for (cells, half, expected) in [
        ("7:30", Some(HalfOfDay::Am), "01 07:30"),
        ("11:00", Some(HalfOfDay::Pm), "01 23:00"),
        ("7:30", Some(HalfOfDay::Pm), "01 19:30"),
        ("7:30 am", Some(HalfOfDay::Pm), "01 07:30"),
        ("07:30:00Z", None, "01 07:30"),
        ("09:00", None, "01 09:00"),
        ("11 Uhr", None, "01 11:00"),
        ("10:30\n2031-05-02;19:30", None, "01 10:30"),
        ("12:30", None, "01 12:30"),
        ("7:30 pm;10:00", None, "01 19:30-01 22:00"),
        ("7:30 pm;12:00", None, "01 19:30-02 00:00"),
        ("9 pm;1:00", None, "01 21:00-02 01:00"),
        ("11 am;1:00", None, "01 11:00-01 13:00"),
        ("20:00;9:00", None, "01 20:00-02 09:00"),
    ] {
        assert_eq!(times(&format!("2031-05-01;{cells}"), half).as_deref(), Ok(expected), "{cells}");
    }
}

#[test]
fn what_spreadsheets_add_to_dates_and_times_is_ignored() {
    for (cells, expected) in [
        ("2031-05-01 00:00:00;19:30:00", Ok("01 19:30")),
        ("2031-05-01;1899-12-30 19:30:00", Ok("01 19:30")),
        ("2031-05-01;19:30;;2031-05-03 00:00:00", Ok("01 19:30-03 23:59")),
        ("2031-05-01;0:00", Ok("01 00:00")),
        ("2031-05-01 00:00:00", Err(Reason::Midnight)),
        ("2031-05-01 18:00;19:30", Err(Reason::Contradiction)),
    ] {
        assert_eq!(times(cells, None), expected.map(String::from), "{cells}");
    }
}

#[test]
fn defaults_fill_missing_columns_and_empty_cells() {
    let file = "Name;Start;Venue;Preis (€);MwSt.\n\
                A;2031-05-01 19:30\nB;2031-05-02 19:30;Barn;frei;8,875 %\n\
                C;2031-05-03 19:30;;12;19\nD;2031-05-04 19:30;;12;0.07";
    let found = read_with(file, &Options { tax_ppm: Some(70_000), ..house() });
    let terms =
        found.listings.iter().map(|one| (&*one.place.name, one.price.unwrap(), one.tax_ppm));
    assert_eq!(
        Vec::from_iter(terms),
        [("Mill", 900, Some(70_000)), ("Barn", 0, Some(88_750)), ("Mill", 1200, Some(190_000))]
    );
    assert_eq!((found.listings[0].place.capacity, found.skipped[0].reason), (None, Reason::NotTax));

    let yen = read_with("name,start,price,currency\nA,2031-05-01 19:30,,JPY", &house());
    assert_eq!(yen.skipped[0].reason, Reason::Empty);
}

#[test]
fn the_dates_of_a_play_are_a_series() {
    let series = |file: &str, options: &Options| {
        Vec::from_iter(read_with(file, options).listings.into_iter().map(|one| one.series))
    };
    let file = "name,start\nDie Räuber,2031-05-01 19:30\nDIE RÄUBER,2031-05-02 19:30\n\
                Gala,2031-05-03 19:30";
    let found = series(file, &house());
    assert!(found[0].is_some() && found[0] == found[1] && found[2].is_none(), "{found:?}");
    assert_eq!(boxoffice_ledger::catalog::series_problem(found[0].as_ref().unwrap()), None);

    let file = "name,start,series\nA,2031-05-01 19:30,Ring\nB,2031-05-02 19:30,ring\n\
                A,2031-05-03 19:30";
    let ring = Some("Ring".to_owned());
    assert_eq!(series(file, &house()), [ring.clone(), ring, None]);
    let options = Options { series: Some("spring".into()), ..house() };
    assert_eq!(series(file, &options)[2].as_deref(), Some("spring"));
}

#[test]
fn each_price_level_has_its_column() {
    let file = "Title;Start;Venue;City;Price (Stalls);Circle price;PK3;Price includes\n\
                Nora;01.05.2031 19:30;Loft;Ulm;40 €;25,50;;a drink\n\
                Nora;02.05.2031 19:30;Loft;Ulm;40 €;2o;12;\n";
    let options = Options { time_zone: Some("Europe/Berlin".into()), ..Options::default() };
    let found = listings::read(file.as_bytes().into(), &options).unwrap();
    let event = found.listings[0].to_json(None);
    assert_eq!(
        [&event["level_prices"], &event["price"], &event["currency"]],
        [
            &json!([{"level": "Stalls", "price": 4000}, {"level": "Circle", "price": 2550}]),
            &Value::Null,
            &json!("EUR")
        ]
    );
    assert_eq!(
        (found.skipped[0].reason, &*found.skipped[0].heading),
        (Reason::NotPrice, "Circle price")
    );
    assert_eq!(found.warnings[0].other, "Price includes");
}

#[test]
fn the_events_of_pretix_are_read_in_its_languages() {
    let options = Options { city: Some("Ulm".into()), price: Some(1), ..Options::default() };
    for (header, start, end) in [
        (
            "Event name,Short form,Shop is live,Event currency,Timezone,Event start time,\
             Event end time,Admission time,Start of presale,Location",
            "2031-05-01 19:30",
            "2031-05-01 22:00",
        ),
        (
            "Veranstaltungstitel,Kurzform,Shop ist live,Veranstaltungswährung,Zeitzone,\
             Veranstaltungsbeginn,Veranstaltungsende,Einlass,Beginn des Vorverkaufs,\
             Veranstaltungsort",
            "01.05.2031 19:30",
            "01.05.2031 22:00",
        ),
    ] {
        let file = format!(
            "{header}\nNora,nora,Yes,CHF,Europe/Zurich,{start},{end},,,\"Loft\nMain Street 1\"\n"
        );
        let found = listings::read(file.as_bytes().into(), &options).unwrap();
        let event = found.listings[0].to_json(None);
        assert_eq!(
            ["/key", "/name", "/currency", "/starts_at", "/ends_at", "/venue/name"]
                .map(|pointer| event.pointer(pointer).unwrap().as_str().unwrap()),
            ["csv:nora", "Nora", "CHF", "2031-05-01T17:30:00Z", "2031-05-01T20:00:00Z", "Loft"]
        );
    }
}
