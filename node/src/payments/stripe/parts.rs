//! The parts of a return in a refund's metadata: for each ticket, its dates as a hexadecimal number
//! of fixed width.

use boxoffice_ledger::limits::BUNDLE_DATES_RANGE;
use boxoffice_ledger::model::bundles::DateSet;

const DIGITS: usize = 10;

const _: () = assert!(DIGITS * 4 >= *BUNDLE_DATES_RANGE.end());

pub fn write(parts: &[DateSet]) -> String {
    Vec::from_iter(parts.iter().map(|dates| format!("{:0DIGITS$x}", dates.0))).concat()
}

/// `None` if the text is empty, or was edited at the provider.
pub fn read(text: &str) -> Option<Vec<DateSet>> {
    if text.is_empty() || !text.len().is_multiple_of(DIGITS) {
        return None;
    }
    let dates = |digits| u64::from_str_radix(str::from_utf8(digits).ok()?, 16).ok().map(DateSet);
    text.as_bytes().chunks(DIGITS).map(dates).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn parts_survive_the_provider_and_other_texts_are_no_parts() {
        let parts = vec![DateSet::at([1]), DateSet::NONE, DateSet::at(0..40)];
        assert_eq!(write(&parts), "00000000020000000000ffffffffff");
        assert_eq!(read(&write(&parts)), Some(parts));
        for text in ["", "2", "000000000x", "00000000\u{e9}"] {
            assert_eq!(read(text), None, "{text}");
        }
    }
}
