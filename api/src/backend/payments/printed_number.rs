//! The numbers that tickets and receipts show, as people type them.

use boxoffice_ledger::ids::{OrderId, TicketId};
use boxoffice_ledger::model::orders::{Receipt, order_of};

/// A number that a ticket or a receipt shows.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PrintedNumber {
    Order(OrderId),
    Ticket(TicketId),
    Receipt(Receipt),
}

impl PrintedNumber {
    /// Reads a number as somebody types it who hears it on the telephone: case, spaces and
    /// punctuation do not matter, and an id needs no prefix.
    pub fn read(text: &str) -> Option<Self> {
        let compact = alphanumerics(text);
        let without = |prefix: &str| compact.strip_prefix(prefix.trim_end_matches('_'));
        let ticket =
            |digits: &str| TicketId::parse(&format!("{}{}", TicketId::PREFIX, unconfused(digits)));
        if let Some(Ok(ticket)) = without(TicketId::PREFIX).map(ticket) {
            return Some(Self::Ticket(ticket));
        }
        // An order has the digits of its first ticket.
        if let Ok(ticket) = ticket(without(OrderId::PREFIX).unwrap_or(&compact)) {
            let (order, ordinal) = order_of(ticket);
            return Some(if ordinal == 0 { Self::Order(order) } else { Self::Ticket(ticket) });
        }
        // Only ids have an underscore, so this is a part of one.
        if text.contains('_') {
            return None;
        }

        // A prefix has six letters, unless the hyphen follows the seventh.
        let is_long = text.split_once('-').is_some_and(|(head, _)| alphanumerics(head).len() == 7);
        let compact = unconfused(&compact);
        let (prefix, serial) = compact.split_at_checked(if is_long { 7 } else { 6 })?;
        Receipt::from_parts(prefix, serial.parse().ok()?).map(Self::Receipt)
    }
}

fn alphanumerics(text: &str) -> String {
    text.to_lowercase().replace(|letter: char| !letter.is_alphanumeric(), "")
}

/// Numbers have none of these letters, because they look like digits.
fn unconfused(text: &str) -> String {
    text.replace('o', "0").replace(['i', 'l'], "1")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn ids_are_read_as_people_type_them() {
        let order = OrderId::parse("ord_01k5xw3e9gq8r1m2n4p6s70000").unwrap();
        for text in [
            "ord_01k5xw3e9gq8r1m2n4p6s70000",
            " ORD_01K5 XW3E 9GQ8 R1M2 N4P6 S700 00",
            "Olk5xw3e9gq8rIm2n4p6s7oooo",
        ] {
            assert_eq!(PrintedNumber::read(text), Some(PrintedNumber::Order(order)), "{text}");
        }
        for ticket in [0, 3].map(|ordinal| TicketId::of_order(order, ordinal)) {
            let typed = ticket.to_string().to_uppercase().replace('_', " ");
            assert_eq!(PrintedNumber::read(&typed), Some(PrintedNumber::Ticket(ticket)));
        }
    }

    #[test]
    fn receipt_numbers_are_read_as_people_type_them() {
        let read = |text| match PrintedNumber::read(text) {
            Some(PrintedNumber::Receipt(receipt)) => receipt.to_string(),
            other => format!("{other:?}"),
        };
        for text in ["0XK3F9-12", " oxk3f9 l2", "#0XK3F9\u{2013}12", "0XK3F912", "0XK 3F9 - 12"] {
            assert_eq!(read(text), "0XK3F9-12", "{text}");
        }
        assert_eq!(read("10XK3F9-12"), "10XK3F9-12");
        for text in [" ", "ada", "12", "0XK3F9", "0XK3F9-0", "ZZZZZZZ-1", "M\u{fc}ller 2"] {
            assert_eq!(read(text), "None", "{text}");
        }
    }
}
