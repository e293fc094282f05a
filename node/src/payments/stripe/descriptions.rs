//! The texts by which people recognise a payment: accountants in Stripe's dashboard, and buyers on
//! their card statement.
//! Source: <https://docs.stripe.com/get-started/account/statement-descriptors>.

use boxoffice_search::fold;

use crate::payments::Charge;

/// A statement has 22 characters. The account's prefix takes up to 10 of them, and Stripe puts "* "
/// after it.
const SUFFIX_CHARS_MAX: usize = 10;

/// The event's name and the order's id.
pub fn description(charge: &Charge) -> String {
    match charge.event_name.as_str() {
        "" => format!("Order {}", charge.origin.order),
        name => format!("{name}, order {}", charge.origin.order),
    }
}

/// The start of an event's name in the letters A to Z and digits; `None` if that has no letter.
/// Stripe refuses the whole payment for a suffix without a letter, in another script, or with some
/// kinds of punctuation.
pub fn statement_suffix(event_name: &str) -> Option<String> {
    let folded = fold(event_name);
    let is_usable = |word: &&str| word.bytes().all(|byte| byte.is_ascii_alphanumeric());
    let words = folded.split_whitespace().filter(is_usable).collect::<Vec<_>>().join(" ");
    let suffix: String = words.chars().take(SUFFIX_CHARS_MAX).collect();
    suffix
        .contains(|letter: char| letter.is_ascii_alphabetic())
        .then(|| suffix.trim_end().to_ascii_uppercase())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_suffix_obeys_the_rules_of_stripe_or_is_left_out() {
        for (name, expected) in [
            ("Caf\u{e9} Tacvba live", Some("CAFE TACVB")),
            ("\"Nabucco\" <2>", Some("NABUCCO 2")),
            ("Swan Lake on ice", Some("SWAN LAKE")),
            ("\u{41a}\u{438}\u{43d}\u{43e} live", Some("LIVE")),
            ("\u{6771}\u{4eac} 2031", None),
            ("1234567890 Hz", None),
            ("***", None),
            ("", None),
        ] {
            assert_eq!(statement_suffix(name).as_deref(), expected, "{name}");
        }
    }
}
