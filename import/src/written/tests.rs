//! Checks the table of spellings in `cases.txt`.

use super::{Written, WrittenDay, read};
use crate::message::Message;

fn meaning(written: Written) -> String {
    let day = written.day.map(|WrittenDay { year, month, day }| match year {
        Some(year) => format!("{year}-{month:02}-{day:02}"),
        None => format!("{month:02}-{day:02}"),
    });
    let time = written.clock.map(|(time, _)| time.strftime("%H:%M").to_string());
    day.into_iter().chain(time).collect::<Vec<_>>().join(" ")
}

#[test]
fn dates_and_times_are_read_as_people_write_them() {
    let mut wrong = Vec::new();
    let lines = include_str!("cases.txt").lines();
    for line in lines.filter(|line| !line.is_empty() && !line.starts_with('#')) {
        let (expected, texts) = line.split_once(" = ").unwrap();
        for text in texts.split("; ") {
            let found = read(text, None).map(meaning);
            let is_right = match &found {
                Ok(meaning) => meaning == expected,
                Err(reason) => expected
                    .strip_prefix('!')
                    .is_some_and(|part| Message::new(*reason).detail().contains(part)),
            };
            if !is_right {
                wrong.push(format!("{text}: {found:?}, expected {expected}"));
            }
        }
    }
    assert!(wrong.is_empty(), "{wrong:#?}");
}

#[test]
fn unusual_spaces_and_separate_accents_are_read() {
    let found = read("1.\u{a0}Ma\u{308}rz 2031, 8:00\u{202f}PM", None).map(meaning);
    assert_eq!(found.as_deref(), Ok("2031-03-01 20:00"));
}
