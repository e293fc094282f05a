//! Rules for new passwords: long enough, and not easy to guess. There are no rules about kinds of
//! characters.
//!
//! An attacker tries common words first, with the usual disguises. So a password is split into the
//! pieces that are cheapest to guess, such as `P@ssw0rd`, `qwerty` and `2024!`, and refused if
//! their points add up to less than `POINTS_MIN`.

use std::collections::HashMap;
use std::sync::OnceLock;

use crate::backend::Problem;

/// Allowed length, in characters.
pub const CHARS: std::ops::RangeInclusive<usize> = 8..=128;

/// More than a common word with digits on both sides has, and as many as two of them with a space.
const POINTS_MIN: u32 = 9;

/// Common passwords and names without the digits around them, most frequent first. Source and
/// licence: `password/LICENSE.zxcvbn`.
static COMMON: &str = include_str!("password/common.txt");
/// How many of them everybody tries first.
const MOST_COMMON: usize = 30;

/// The shortest and longest piece that is looked up, in characters.
const PIECE_CHARS: std::ops::RangeInclusive<usize> = 3..=40;
/// The most digits and symbols at either end that count as one piece, such as a date.
const EDGE_CHARS_MAX: usize = 8;
/// Characters that people put between the letters of a word.
const SEPARATORS: [char; 4] = [' ', '.', '-', '_'];

/// Sequences, and walks across keyboards.
const WALKS: [&str; 10] = [
    "abcdefghijklmnopqrstuvwxyz",
    "01234567890",
    "qwertyuiopasdfghjklzxcvbnm",
    "qwertzuiopasdfghjklyxcvbnm",
    "azertyuiopqsdfghjklmwxcvbn",
    "1qaz2wsx3edc4rfv5tgb6yhn7ujm8ik,9ol.0p",
    "qazwsxedcrfvtgbyhnujmikolp",
    "1q2w3e4r5t6y7u8i9o0p",
    "a1b2c3d4e5f6g7h8i9",
    "147258369",
];

/// What is wrong with the field `password` as a new password. `personal` has the name and the
/// e-mail address of its owner, if known.
pub fn problem(password: &str, personal: &[&str]) -> Option<Problem> {
    let (code, detail) = if !CHARS.contains(&password.chars().count()) {
        ("out_of_range", "the password must have 8 to 128 characters")
    } else if points(password, personal) < POINTS_MIN {
        (
            "too_common",
            "this password is too easy to guess; use three or more unrelated words, and not your \
             name or address",
        )
    } else {
        return None;
    };
    Some(Problem { pointer: "/password".into(), code, detail: detail.into() })
}

/// The points of the cheapest split into pieces.
fn points(password: &str, personal: &[&str]) -> u32 {
    let password = password.to_lowercase();
    let parts = personal
        .iter()
        .flat_map(|text| text.split(|letter: char| !letter.is_alphabetic()).chain([*text]));
    let personal: Vec<String> = parts.map(|part| undisguised(&part.to_lowercase())).collect();
    let bounds: Vec<usize> =
        password.char_indices().map(|(at, _)| at).chain([password.len()]).collect();
    let has_letters = password.contains(char::is_alphabetic);

    // The points of each prefix, by its number of characters.
    let mut cheapest = vec![0];
    for end in 1..bounds.len() {
        let with_last_piece = |start: usize| {
            let piece = &password[bounds[start]..bounds[end]];
            let chars = end - start;
            let is_plain = !piece.contains(char::is_alphabetic);
            let is_edge = has_letters
                && is_plain
                && chars <= EDGE_CHARS_MAX
                && (start == 0 || end == bounds.len() - 1);
            let points = match chars {
                1 => Some(if is_plain { 1 } else { 2 }),
                _ if PIECE_CHARS.contains(&chars) => {
                    pattern(piece, &password[..bounds[end - 1]], &personal)
                }
                _ => None,
            };
            Some(cheapest[start] + points.into_iter().chain(is_edge.then_some(2)).min()?)
        };
        let least = (end.saturating_sub(*PIECE_CHARS.end())..end).filter_map(with_last_piece).min();
        cheapest.push(least.unwrap_or(0));
    }
    cheapest.pop().unwrap_or(0)
}

/// The points of a piece that follows a pattern. `before` is the password up to the piece's last
/// character.
fn pattern(piece: &str, before: &str, personal: &[String]) -> Option<u32> {
    if before.contains(piece) {
        return Some(0);
    }
    let is_word = !piece.starts_with(SEPARATORS) && !piece.ends_with(SEPARATORS);
    let words = if is_word { both_ways(undisguised(piece)).to_vec() } else { Vec::new() };
    let is_year =
        piece.len() == 4 && piece.parse::<u16>().is_ok_and(|year| (1900..2100).contains(&year));
    if is_year || words.iter().any(|word| personal.contains(word)) {
        return Some(1);
    }

    let keys = both_ways(replaced(piece, "!@#$%^&*()", "1234567890"));
    if WALKS.iter().any(|walk| keys.iter().any(|keys| walk.contains(keys.as_str()))) {
        return Some(2);
    }
    words
        .iter()
        .filter_map(|word| rank(word))
        .min()
        .map(|rank| if rank < MOST_COMMON { 2 } else { 4 })
}

/// The place of an undisguised word among the common ones, from 0.
fn rank(word: &str) -> Option<usize> {
    static RANKS: OnceLock<HashMap<String, usize>> = OnceLock::new();
    RANKS
        .get_or_init(|| COMMON.split_whitespace().map(undisguised).zip(0..).collect())
        .get(word)
        .copied()
}

/// One spelling for all disguises of a word in lower case: `p@55-w0rd` becomes `password`. `1` can
/// mean `i` or `l`, so these are alike.
fn undisguised(word: &str) -> String {
    replaced(&word.replace(SEPARATORS, ""), "4@8(3961!|l05$7+2", "aabceggiiiiossttz")
}

/// The text with each of the characters in `from` replaced by that at the same place in `to`. Both
/// are ASCII.
fn replaced(text: &str, from: &str, to: &str) -> String {
    text.chars()
        .map(|letter| from.find(letter).map_or(letter, |place| to.as_bytes()[place].into()))
        .collect()
}

fn both_ways(text: String) -> [String; 2] {
    [text.chars().rev().collect(), text]
}

#[cfg(test)]
mod tests {
    use super::*;

    fn code(password: &str) -> Option<&'static str> {
        problem(password, &["Augusta Lovelace", "countess1815@analytical.example"])
            .map(|problem| problem.code)
    }

    #[test]
    fn variants_of_common_passwords_are_refused() {
        let plain = ["password", "12345678", "Trustno1", "iloveyou"];
        let disguised = [
            "Passw0rd!",
            "P@$$w0rd2024!",
            "L3tm31n!!",
            "drowssap1",
            "p.a.s.s.w.o.r.d",
            "Passwort1!",
        ];
        let decorated = [
            "Summer2027!",
            "Porsche#4821",
            "!!M0nk3y!!",
            "Michael12041987",
            "Liverpool_2019",
            "Welcome@123",
            "MyPassword1!",
        ];
        let repeated = [
            "aaaaaaaaaaaa",
            "passwordpassword",
            "xkcdxkcdxkcd",
            "Monkey!Monkey!",
            "19871987",
            "AdminPassword1",
        ];
        let walks = [
            "qwertyuiop",
            "1qaz!QAZ",
            "zaq1@WSX",
            "!@#$%^&*",
            "Abcd@1234",
            "9876543210",
            "Qwerty123456!",
        ];
        let personal = [
            "Countess1815@analytical.example",
            "Augusta Lovelace",
            "L0velace1815!",
            "analytical-2026",
        ];
        for bad in [&plain[..], &disguised, &decorated, &repeated, &walks, &personal].concat() {
            assert_eq!(code(bad), Some("too_common"), "{bad}");
        }
    }

    #[test]
    fn phrases_and_random_passwords_are_accepted() {
        let phrases = [
            "correct horse",
            "long enough",
            "blue-tiger-coffee",
            "summer rain in lisbon",
            "my password is a long sentence",
        ];
        let others = [
            "x7Kq9mPz",
            "vbtqhzkw",
            "830571946283",
            "p\u{e4}ssw\u{f6}rter",
            "\u{130}\u{4e16}\u{754c}\u{1f3ad}\u{4f60}\u{597d}\u{5417}\u{1f3ab}",
        ];
        for good in [phrases, others].concat() {
            assert_eq!(code(good), None, "{good}");
        }
    }

    #[test]
    fn the_length_is_limited() {
        assert_eq!([code("x7Kq9mP"), code(&"ab".repeat(65))], [Some("out_of_range"); 2]);
    }
}
