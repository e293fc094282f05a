//! The start of a row's event, which is found by its content.

use super::*;

/// A file with one order for each row of `cells`.
fn file(headings: &str, cells: &[&str]) -> String {
    let rows = ('A'..).zip(cells).map(|(order, cells)| format!("\n{order};1;{cells}"));
    format!("order;price;{headings}{}", String::from_iter(rows))
}

fn topics(found: &Orders) -> Vec<Topic> {
    found.open().into_iter().map(|(topic, _)| topic).collect()
}

#[test]
fn dates_are_told_apart_in_any_spelling_and_under_any_heading() {
    for [own, other] in [
        ["2031-05-01", "2031-05-02"],
        ["2031-05-01 19:30:00", "2031-05-01 15:00:00"],
        ["2031-05-01T17:30:00.000Z", "2031-05-01T19:30:00.000Z"],
        ["2031-05-01 17:30:00+00", "2031-04-30 17:30:00+00"],
        ["2031-05-01 19:30 CEST", "2031-05-08 19:30 CEST"],
        ["2031-05-01 00:00", "2031-05-02 00:00"],
        ["1.5.31 19.30 Uhr", "2.5.31 19.30 Uhr"],
        ["Do, 01.05.2031", "Fr, 02.05.2031"],
        ["01/05/2031 19:30", "02/05/2031 19:30"],
        ["5/1/31 7:30 PM", "5/1/31 2:30 PM"],
        ["01-May-31", "02-May-31"],
        ["Thu 1st May, 7.30pm - 10pm", "Fri 2nd May, 7.30pm - 10pm"],
        ["May 1, 2031 at 7:30", "May 2, 2031 at 7:30"],
        ["Thu May 01 2031 13:30:00 GMT-0400 (EDT)", "Fri May 02 2031 13:30:00 GMT-0400 (EDT)"],
        ["jeudi 1er mai 2031 à 19h30", "dim. 1er juin 2031 à 19h30"],
        ["1 de mayo de 2031", "2 de mayo de 2031"],
        ["2031年5月1日 19:30", "2031年5月2日 19:30"],
        ["Studio (1 May)", "Studio (2 May)"],
        ["20310501", "20310502"],
        ["47969.8125", "47970.8125"],
        ["1935423000", "1935509400"],
    ] {
        let text = file("Wann", &[own, other, own]);
        assert_eq!(topics(&answered(&text, &[])), [Topic::EventValue], "{own}");
        let found = answered(&text, &[(Topic::EventValue, "", own)]);
        assert_eq!((topics(&found), found.admitted()), (vec![], "AC".into()), "{own}");
        let found = answered(&text, &[(Topic::EventValue, "", other)]);
        assert_eq!(topics(&found), [Topic::ConfirmStart], "{other}");
    }
}

#[test]
fn a_time_in_its_own_column_tells_a_matinee_from_the_evening() {
    for headings in ["Event start date;Event start time", "Jour;Heure"] {
        let rows = ["2031-05-01;19:30:00", "2031-05-01;15:00:00", "2031-05-02;19:30:00"];
        let text = file(headings, &rows);
        assert_eq!(answered(&text, &[]).questions[0].choices.len(), 3);
        let found = answered(&text, &[(Topic::EventValue, "", "2031-05-01 / 19:30:00")]);
        assert_eq!(found.admitted(), "A");
        assert_eq!(topics(&answered(&file(headings, &rows[..2]), &[])), [Topic::EventValue]);
        let past = file(headings, &["2031-02-01;19:30"; 2]);
        assert_eq!(topics(&answered(&past, &[])), [Topic::ConfirmStart]);
    }
}

#[test]
fn another_start_is_confirmed_with_its_text() {
    for (heading, start) in [
        ("Start date", "2031-05-04 19:30:00"),
        ("Start date", "to be announced"),
        ("Séance", "2031-05-01 15:00"),
        ("Séance", "04/04/2031"),
        ("Séance", "1.3.2031 19:30"),
        ("Séance", "1. kesäkuuta 2031"),
        ("Booking date", "2031-06-01"),
    ] {
        let text = file(&format!("Event name;{heading}"), &[format!("Gala;{start}").as_str(); 2]);
        let found = answered(&text, &[(Topic::ConfirmStart, "", "2031-05-09")]);
        assert_eq!(topics(&found), [Topic::ConfirmStart], "{start}");
        let shown = [found.event_name.as_deref(), found.event_start.as_deref()];
        assert_eq!((shown, found.orders.len()), ([Some("Gala"), Some(start)], 0));
        assert_eq!(answered(&text, &[(Topic::ConfirmStart, "", start)]).admitted(), "AB");
    }
}

#[test]
fn other_dates_ask_nothing() {
    for (headings, rows) in [
        ("Date", ["2031-01-02", "2031-01-02", "2031-03-20"]),
        ("Date", ["2031-04-02", "2031-04-09", "2031-04-20"]),
        ("Order date", ["2031-04-02", "2031-04-30", "2031-05-01"]),
        ("Acheté le", ["02/01/2031 10:00", "14/01/2031 11:30", "01/02/2031 19:30"]),
        ("Köpt", ["2031-04-02 10:07:31", "2031-04-02 10:09:02", "2031-05-01 19:01:12"]),
        ("Datum;Uhrzeit", ["2.1.2031;10:07", "3.1.2031;21:13", "3.1.2031;08:59"]),
        ("Born", ["12.06.85", "1.5.1971", "30.11.02"]),
        ("Valid until", ["2031-06-01", "2031-06-01", "2031-12-31"]),
        ("Fee;Total", ["1.05;19.30", "1.05;20.00", "2.05;19.30"]),
        ("Début;Fin", ["2031-05-01 19:30;2031-05-01 22:00"; 3]),
        ("Wann", ["1.5.2031", "01.05.2031", "1 May 2031 19:30"]),
    ] {
        let found = answered(&file(headings, &rows), &[]);
        assert_eq!((found.open(), found.admitted()), (vec![], "ABC".into()), "{headings}");
    }

    let text = file("Date;Event date", &["2031-04-30;2031-05-01", "2031-05-01;2031-05-01"]);
    let tonight = import_at(START, text.as_bytes(), &club(), Choices::default()).unwrap();
    assert_eq!(tonight.admitted(), "AB");
    let text = format!("{text}\nC;1;2031-04-29;2031-05-02");
    let chosen = answers(&[(Topic::EventValue, "", "2031-05-01")]);
    assert_eq!(import_at(START, text.as_bytes(), &club(), chosen).unwrap().admitted(), "AB");
}

#[test]
fn the_dates_of_a_long_season_are_found_after_its_past_ones() {
    let days = jiff::civil::date(2030, 1, 1).series(jiff::Span::new().days(1)).take(500);
    let rows = days.enumerate().map(|(order, day)| format!("\n{order};1;{day}"));
    let text = format!("order;price;Jour{}", String::from_iter(rows));
    assert_eq!(answered(&text, &[(Topic::EventValue, "", "2031-05-01")]).admitted(), "485");
    assert_eq!(topics(&answered(&text, &[])), [Topic::EventValue]);
}
