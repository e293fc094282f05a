//! Files with several events.

use super::*;

const SEASON: &str = "Event slug,Order code,Start date,Price\n\
    hamlet,A,2031-05-01 19:30,1\n\
    hamlet,B,2031-05-02 19:30,1\n\
    faust,C,2031-05-02 19:30,1\n\
    hamlet,D,2031-05-01 19:30,1\n\
    party,E,,1";

fn numbers(
    text: &str,
    column: Option<Option<usize>>,
    value: Option<&str>,
) -> Result<String, Message> {
    let chosen = Vec::from_iter(value.map(|value| (Topic::EventValue, "", value)));
    let mut choices = Choices { event_column: column, ..answers(&chosen) };
    choices.answers.insert(Topic::ConfirmStart, "", "2031-05-02 19:30");
    let found = import(text.as_bytes(), &hall(&["Floor"]), choices)?;
    let open = found.questions.iter().find(|question| question.is_open());
    open.map_or_else(|| Ok(found.admitted()), |question| Err(question.message.clone()))
}

#[test]
fn events_that_share_a_date_or_a_name_are_told_apart() {
    let preview = preview(SEASON);
    assert_eq!(preview.event_column, Some(2));
    let expected = [
        ("2031-05-01 19:30", "AD"),
        ("2031-05-02 19:30 / hamlet", "B"),
        ("2031-05-02 19:30 / faust", "C"),
        ("party", "E"),
    ];
    assert_eq!(preview.events, expected.map(|(name, orders)| (name.to_owned(), orders.len())));
    for (name, orders) in expected {
        assert_eq!(numbers(SEASON, Some(Some(2)), Some(name)).unwrap(), orders);
        assert_eq!(numbers(SEASON, None, Some(name)).unwrap(), orders);
    }
    assert_eq!(numbers(SEASON, None, Some("faust")).unwrap(), "C");
    assert_eq!(numbers(SEASON, Some(Some(0)), Some("hamlet / 2031-05-02 19:30")).unwrap(), "B");
}

#[test]
fn the_event_is_never_guessed() {
    let error = numbers(SEASON, None, None).unwrap_err();
    assert_eq!(error.reason, Reason::SeveralEvents);
    assert!(error.detail().contains("\"2031-05-01 19:30\""), "{error}");
    for value in ["hamlet", "2031-05-02 19:30", "macbeth"] {
        assert_eq!(numbers(SEASON, None, Some(value)).unwrap_err().reason, Reason::NoSuchEvent);
    }
    let one = "event,order,price\nGala,A,1";
    assert_eq!(numbers(one, None, None).unwrap(), "A");
    assert_eq!(numbers(one, None, Some("Ball")).unwrap_err().reason, Reason::NoSuchEvent);
    let none = numbers("order,price\nA,1", None, Some("Ball"));
    assert_eq!(none.unwrap_err().reason, Reason::NoEventColumn);
}

#[test]
fn staff_can_choose_the_column_or_none() {
    let text = "Day,Event,Order,Price\n1 May,Gala,A,1\n1 May,Gala,B,1\n2 May,Ball,C,1";
    assert_eq!(numbers(text, Some(None), None).unwrap(), "ABC");
    assert_eq!(numbers(text, Some(Some(1)), Some("Gala")).unwrap(), "AB");
}

#[test]
fn a_column_that_has_the_name_of_the_event_tells_events_apart() {
    let text = "order,status,price,Spectacle\nA,paid,1,Solo\nB,paid,1,QUARTETS";
    assert_eq!(numbers(text, None, None).unwrap_err().reason, Reason::SeveralEvents);
    assert_eq!(numbers(text, None, Some("QUARTETS")).unwrap(), "B");
}

#[test]
fn the_file_of_another_event_of_the_house_is_confirmed() {
    for heading in ["Event name", "Voorstelling"] {
        let text = format!("order,status,price,{heading},Start\nA,paid,1,PEER  GYNT,1.5.2031");
        assert_eq!(numbers(&text, None, None).unwrap_err().reason, Reason::OtherEvent);
        assert_eq!(numbers(&text, None, Some("PEER GYNT")).unwrap(), "A");
        assert_eq!(numbers(&text, Some(None), None).unwrap(), "A");
        for name in ["Quartets", "An evening of quartets"] {
            assert_eq!(numbers(&text.replace("PEER  GYNT", name), None, None).unwrap(), "A");
        }
    }
}

#[test]
fn staff_say_that_a_column_names_events() {
    let text = "order,price,Spectacle\nA,1,Solo\nB,1,Quatuors";
    let mut said = vec![(Topic::Headings, "Spectacle", "event")];
    assert_eq!(answered(text, &said).open(), [(Topic::EventValue, "")]);
    said.push((Topic::EventValue, "", "Quatuors"));
    assert_eq!(answered(text, &said).admitted(), "B");
}

#[test]
fn a_row_without_an_event_skips_its_order() {
    let text = "event,order,price\nGala,A,1\n,A,1\nGala,B,1\nBall,C,1";
    assert_eq!(numbers(text, None, Some("Gala")).unwrap(), "B");
}
