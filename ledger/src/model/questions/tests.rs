//! Tests of the rules for questions and for answering them.

use alloc::vec;

use super::*;

fn questions() -> Vec<Question> {
    let question = |id, label: &str, kind, per, is_required| Question {
        first_label: None,
        id: QuestionId(id),
        label: label.into(),
        kind,
        per,
        choices: Vec::new(),
        is_required,
        is_active: true,
    };
    let choices = vec!["Fish".into(), "Vegan".into()];
    vec![
        question(0, "Name", QuestionKind::Name, Per::Ticket, true),
        Question { choices, ..question(1, "Meal", QuestionKind::Choice, Per::Ticket, false) },
        question(2, "18/over", QuestionKind::Checkbox, Per::Order, true),
        Question { is_active: false, ..question(3, "Fax", QuestionKind::Text, Per::Order, true) },
    ]
}

/// Two tickets. The first is Ada's, with a meal that is no longer offered.
fn form() -> Form {
    let answer = |question, text: &str| Answer {
        field: Field { ticket: Some(0), question: QuestionId(question) },
        text: text.into(),
    };
    Form {
        questions: questions(),
        tickets: 2,
        locked_tickets: Vec::new(),
        answers: vec![answer(0, "Ada"), answer(1, "Beef")],
        locked_names: Vec::new(),
        may_skip: false,
    }
}

fn words(errors: &[FormError]) -> String {
    Vec::from_iter(errors.iter().map(|error| format!("{} {}", error.code, error.pointer))).join(" ")
}

/// Submits entries such as `0.Name=Ada`. Returns the new texts, or the errors.
fn submit(form: &Form, entries: &str) -> String {
    let entries = entries.split_whitespace().map(|entry| {
        let (ticket, rest) = entry.split_once('.').unwrap();
        let (label, text) = rest.split_once('=').unwrap();
        let value = text.parse().map_or(EntryValue::Text(text.into()), EntryValue::Checkbox);
        let asked = form.questions.iter().find(|asked| asked.label == label);
        let question = asked.map_or(label.into(), |asked| format!("{}", asked.id.0));
        Entry { ticket: ticket.parse().ok(), question, value }
    });
    match form.submit(&Submission { tickets: 2, entries: entries.collect() }) {
        Ok(answers) => Vec::from_iter(answers.into_iter().map(|answer| answer.text)).join(","),
        Err(errors) => words(&errors),
    }
}

#[test]
fn a_buyer_must_answer_what_is_required() {
    assert_eq!(words(&form().missing()), "missing /order/2 missing /tickets/1/0");
    for (first, expected) in [
        ("", "yes,Ada,,Max,"),
        ("0.Meal=Beef 1.Meal=Fish .Fax=1", "yes,Ada,Beef,Max,Fish"),
        ("1.Meal=Beef", "invalid /tickets/1/1"),
        ("0.Name=\u{200b}\u{3164} 1.Name=-", "invalid /tickets/0/0 invalid /tickets/1/0"),
        ("1.Name=王", "yes,Ada,,王,"),
        ("1.Name=", "missing /tickets/1/0"),
        (".18/over=false", "missing /order/2"),
        (".18/over=no 0.Name=true", "invalid /order/2 invalid /tickets/0/0"),
        (".Meal=Fish 0.Age=3", "unknown /order/1 unknown /tickets/0/Age"),
    ] {
        let entries = format!("{first} .18/over=true 0.Name=Ada 1.Name=Max");
        assert_eq!(submit(&form(), &entries), expected, "{first}");
    }
    assert_eq!(submit(&Form { tickets: 3, ..form() }, ""), "wrong_length /tickets");
    assert_eq!(submit(&Form { may_skip: true, ..form() }, ""), ",,,,");
}

#[test]
fn fixed_names_and_locked_tickets_are_never_written() {
    let fixed = Form { locked_names: vec![0, 1], ..form() };
    for (names, expected) in [
        ("0.Name=Ada", "yes,,"),
        ("0.Name=", "yes,,"),
        ("", "yes,,"),
        ("0.Name=Eve 1.Name=Max", "frozen /tickets/0/0 frozen /tickets/1/0"),
    ] {
        assert_eq!(submit(&fixed, &format!(".18/over=true {names}")), expected, "{names}");
    }
    let locked = Form { locked_tickets: vec![0], ..form() };
    assert_eq!(submit(&locked, ".18/over=true 0.Name=Ada 1.Name=Max"), "yes,Max,");
    assert_eq!(submit(&locked, ".18/over=true 0.Name=Eve 1.Name=Max"), "frozen /tickets/0/0");
}

#[test]
fn an_exchange_inherits_by_label_and_kind_and_keeps_a_name_locked() {
    let mut old = Form { locked_names: vec![0, 1], ..form() };
    old.answers[1].text = "Fish".into();
    let other_ids = |all: &mut Vec<Question>| all.iter_mut().for_each(|asked| asked.id.0 += 4);
    let other_words = |all: &mut Vec<Question>| {
        all[0].label = "Full name".into();
        all[1].label = "Dish".into();
    };
    let reworded = |all: &mut Vec<Question>| {
        for label in ["Dsih", "Dish"] {
            let old = all[1].clone();
            all[1].label = label.into();
            all[1].take_origin(&old);
        }
    };
    for (questions, replaced, expected) in [
        (changed(reworded), [0, 1], "0.0=Ada 0.1=Fish, locked [0]"),
        (questions(), [0, 1], "0.0=Ada 0.1=Fish, locked [0]"),
        (questions(), [1, 0], "1.0=Ada 1.1=Fish, locked [1]"),
        (changed(other_ids), [0, 1], "0.4=Ada 0.5=Fish, locked [0]"),
        (changed(other_words), [0, 1], "0.0=Ada, locked [0]"),
        (changed(|all| all[1].choices[0] = "Eel".into()), [0, 1], "0.0=Ada, locked [0]"),
        (changed(|all| all[0].is_active = false), [0, 1], "0.1=Fish, locked []"),
    ] {
        let mut new = Form { questions, answers: Vec::new(), ..form() };
        let inherited = new.inherit(&old, &replaced).into_iter().map(|Answer { field, text }| {
            format!("{}.{}={text}", field.ticket.unwrap(), field.question.0)
        });
        let inherited = Vec::from_iter(inherited).join(" ");
        assert_eq!(format!("{inherited}, locked {:?}", new.locked_names), expected);
    }

    let mut new = form();
    new.inherit(&form(), &[0, 1]);
    assert!(new.locked_names.is_empty(), "the old name could still change");
}

fn changed(change: fn(&mut Vec<Question>)) -> Vec<Question> {
    let mut all = questions();
    change(&mut all);
    all
}

#[test]
fn invalid_questions_are_named() {
    assert_eq!(invalid_questions_field(&questions()), None);
    for (all, pointer) in [
        (changed(|all| all[0].per = Per::Order), "/questions/0/per"),
        (changed(|all| all[3].kind = QuestionKind::Name), "/questions/3/kind"),
        (changed(|all| all[1].label = "Name".into()), "/questions/1/label"),
        (changed(|all| all[3].id = QuestionId(0)), "/questions/3/id"),
        (changed(|all| all[3].id = QuestionId(10)), "/questions/3/id"),
        (changed(|all| all[1].choices[1] = "Fish".into()), "/questions/1/choices"),
        (changed(|all| all[1].kind = QuestionKind::Text), "/questions/1/choices"),
        ([questions(), questions(), questions()].concat(), "/questions"),
    ] {
        assert_eq!(invalid_questions_field(&all).unwrap().pointer, pointer);
    }
}

#[test]
fn a_change_must_keep_the_field_of_every_answer() {
    let keeps = |new: Vec<Question>| keeps_questions(&questions()[..3], &new);
    assert!(keeps(changed(|all| all[0].label = "Full name".into())));
    assert!(keeps(changed(|all| all[1].is_active = false)));
    assert!(keeps(changed(|all| all[2].label = "I am over 18".into())));
    assert!(keeps(changed(|all| all.swap(0, 1))));
    assert!(!keeps(changed(|all| all[2].id = QuestionId(7))));
    assert!(!keeps(changed(|all| all[2].kind = QuestionKind::Text)));
    assert!(!keeps(changed(|all| all[2].per = Per::Ticket)));
    assert!(!keeps(changed(|all| all.truncate(2))));
}
