//! Lists of subscribers, as theatres keep them.

use super::*;
use crate::sold::tests::{hall, reasons, section};

fn subscribers(bytes: &[u8]) -> Subscribers {
    let mut plan = hall(&["Floor"]);
    plan.sections.push(section("Sides", &["S"], [5, 3, 1, 2, 4, 6]));
    plan.sections.push(section("Left", &["L"], [1, 3, 5, 7]));
    read(bytes.into(), BTreeMap::new()).unwrap().subscribers(&plan)
}

fn labels(found: &Subscribers) -> String {
    Vec::from_iter(found.places.iter().map(|place| place.label.as_str())).join(" ")
}

#[test]
fn a_list_is_the_same_however_it_is_saved() {
    let german = "Abo 2031\n\nName;Vorname;Adresse;E-Mail;Block;Reihe;Platz\r\n\
        Müller;Jörg;Hauptstraße 1;Joerg@Example.org;stalls;Reihe A;05\r\n;;;\r\n";
    let utf16 = format!("\u{feff}{}", german.replace(';', "\t"));
    for bytes in [
        "name,email,section,row,seat\nJörg Müller,joerg@example.org,Stalls,A,5".into(),
        "FIRST NAME|LAST NAME|E-MAIL ADDRESS|ROW|SEAT\nJörg|Müller|joerg@example.org|A|5".into(),
        "Name,First name,Email,Row,Seat\nJörg Müller,Jörg,joerg@example.org,A,5".into(),
        encoding_rs::WINDOWS_1252.encode(german).0.into_owned(),
        utf16.encode_utf16().flat_map(u16::to_le_bytes).collect(),
    ] {
        let found = subscribers(&bytes);
        let Buyer { email, name, .. } = &found.places[0].buyer;
        assert_eq!((email.as_str(), name.as_str()), ("joerg@example.org", "Jörg Müller"));
        assert_eq!(labels(&found), "Stalls-A-5");
    }
}

#[test]
fn a_row_has_several_places_if_they_are_unambiguous() {
    for (row, expected) in [
        (";B;1, 2", Ok("Stalls-B-1 Stalls-B-2")),
        (";B;5+6;2", Ok("Stalls-B-5 Stalls-B-6")),
        (";B;1 - 3 und 9", Ok("Stalls-B-1 Stalls-B-2 Stalls-B-3 Stalls-B-9")),
        ("Left;;3-7", Ok("Left-L-3 Left-L-5 Left-L-7")),
        ("Floor", Ok("Floor")),
        ("floor;;;2", Ok("Floor Floor")),
        ("Sides;S;1-5", Err(Reason::AmbiguousSeats)),
        (";B;8-5", Err(Reason::AmbiguousSeats)),
        (";B;11-13", Err(Reason::NotInPlan)),
        (";B;1, 99", Err(Reason::NotInPlan)),
        (";B;05. Aug", Err(Reason::NotInPlan)),
        (";A;1", Err(Reason::AmbiguousSeat)),
        (";B;5;2", Err(Reason::Contradiction)),
        ("Floor;;2", Err(Reason::Contradiction)),
        ("Floor;;;0", Err(Reason::NotQuantity)),
        ("Roof", Err(Reason::NotInPlan)),
        ("Stalls", Err(Reason::NoSeat)),
        ("", Err(Reason::NoSeat)),
    ] {
        let found = subscribers(format!("name;section;row;seat;quantity\nAnn;{row}").as_bytes());
        let result = found.skipped.first().map_or(Ok(labels(&found)), |error| Err(error.reason));
        assert_eq!(result, expected.map(str::to_owned), "{row}");
    }
}

#[test]
fn a_seat_has_one_subscriber_with_a_name_or_an_address() {
    let found = subscribers(b"name,email,row,seat\nAnn,none,B,1\n,max@example.org,B,1+2\n,,B,3");
    assert_eq!((found.rows, labels(&found).as_str()), (3, "Stalls-B-1 Stalls-B-2"));
    assert_eq!(reasons(&found.skipped), [(3, Reason::RepeatedSeat), (4, Reason::NoSubscriber)]);
    assert_eq!(found.skipped[0].other, "2");
    assert_eq!(reasons(&found.warnings), [(2, Reason::NotEmail)]);
}

#[test]
fn unknown_headings_are_assigned_by_hand() {
    let file = File::from("Nom;Rang;Fauteuil\nLéa;B;4".as_bytes());
    let error = read(file, BTreeMap::new()).unwrap_err();
    assert_eq!(error.detail(), "these columns are missing: name, seat");
    let columns = [(Field::Name, Some(0)), (Field::Row, Some(1)), (Field::Seat, Some(2))];
    assert_eq!(labels(&read(file, columns.into()).unwrap().subscribers(&hall(&[]))), "Stalls-B-4");
}
