//! An event as a document of the index.

use boxoffice_import::days::Days;

/// How many places of an event are free.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub enum Availability {
    /// None, or the event is not for sale.
    #[default]
    SoldOut,
    /// Fewer than a tenth.
    Few,
    /// A tenth or more.
    Available,
}

impl Availability {
    /// The availability when `free` of `capacity` places are free.
    pub fn of(free: u32, capacity: u32) -> Self {
        match u64::from(free) {
            0 => Self::SoldOut,
            free if free * 10 < u64::from(capacity) => Self::Few,
            _ => Self::Available,
        }
    }
}

/// An event as a document of the index. Drafts are not indexed.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct EventDoc {
    pub id: u128,
    pub name: String,
    pub description: String,
    pub performers: Vec<String>,
    /// In any order.
    pub performer_ids: Vec<u128>,
    pub venue: String,
    pub venue_id: u128,
    pub city: String,
    /// ISO 3166 alpha-2 code of the venue's country.
    pub country: String,
    /// Such as "football" or "concert".
    pub category: String,
    /// The key of its series, if it is one of several dates.
    pub series: Option<String>,
    /// The start, in microseconds since the Unix epoch.
    pub starts_at_us: u64,
    /// The start in local time, encoded as if local time were UTC.
    pub starts_local_us: u64,
    /// The end, in microseconds since the Unix epoch. From then on, searches for upcoming events do
    /// not find the event.
    pub over_at_us: u64,
    /// `None` while it waits for a new date.
    pub days: Option<Days>,
    /// The end of an event of several days, in microseconds since the Unix epoch.
    pub runs_until_us: Option<u64>,
    /// The ISO 4217 code of the currency of its prices.
    pub currency: [u8; 3],
    /// The lowest price of the free places, in minor units; `None` if no place is free.
    pub from_price: Option<u64>,
    pub availability: Availability,
    /// The time from which places can be held, in microseconds since the Unix epoch; 0 = now.
    /// `None` if the sale has no such time.
    pub on_sale_from_us: Option<u64>,
    /// The end of the sale, in microseconds since the Unix epoch; `None` = never.
    pub sales_end_us: Option<u64>,
    /// A measure of demand. Ranking uses its logarithm.
    pub popularity: u64,
}

/// Fingerprints that show which part of an event's document has changed. They are the same on every
/// node and in every run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Fingerprints {
    /// Hash of the texts, ids and times.
    pub content: u64,
    /// Hash of the fields that sales change: price, availability, start of the sale, and the
    /// logarithm of the popularity.
    pub figures: u64,
}

impl EventDoc {
    /// A time on its last day, encoded as if local time were UTC.
    pub(crate) fn last_day_us(&self) -> u64 {
        self.days.map_or(self.starts_local_us, |days| days.last_midnight().0)
    }

    /// The latest time from which a range still includes the event.
    pub(crate) fn last_moment_us(&self) -> u64 {
        self.runs_until_us.map_or(self.starts_at_us, |end| end.saturating_sub(1))
    }

    pub fn fingerprints(&self) -> Fingerprints {
        let mut content = Fnv::default();
        let texts =
            [&self.name, &self.description, &self.venue, &self.city, &self.country, &self.category];
        texts.into_iter().chain(&self.performers).for_each(|text| content.text(text));
        self.performer_ids
            .iter()
            .chain([&self.venue_id])
            .for_each(|id| content.bytes(&id.to_le_bytes()));
        [self.starts_at_us, self.starts_local_us, self.over_at_us]
            .into_iter()
            .chain([self.last_day_us(), self.last_moment_us()])
            .chain(self.sales_end_us)
            .for_each(|time| content.bytes(&time.to_le_bytes()));
        content.bytes(&self.currency);
        content.text(self.series.as_deref().unwrap_or_default());
        let mut figures = Fnv::default();
        figures.bytes(&[self.availability as u8, popularity_step(self.popularity)]);
        figures.bytes(&self.on_sale_from_us.map_or(0, |from| from.max(1)).to_le_bytes());
        figures.bytes(&[u8::from(self.from_price.is_some())]);
        figures.bytes(&self.from_price.unwrap_or(0).to_le_bytes());
        Fingerprints { content: content.0, figures: figures.0 }
    }
}

/// A currency as the index stores it.
pub(crate) fn currency_number([first, second, third]: [u8; 3]) -> u64 {
    u64::from_be_bytes([0, 0, 0, 0, 0, first, second, third])
}

/// The key of a series as the index stores it. It is never 0, which marks a single event.
pub(crate) fn series_number(key: &str) -> u64 {
    let mut hash = Fnv::default();
    hash.text(key);
    hash.0.max(1)
}

/// The part of the popularity that ranking uses: its number of binary digits.
pub(crate) fn popularity_step(popularity: u64) -> u8 {
    (u64::BITS - popularity.leading_zeros()) as u8
}

/// FNV-1a, which is sufficient to detect accidental differences.
pub(crate) struct Fnv(pub u64);

impl Default for Fnv {
    fn default() -> Self {
        Fnv(0xCBF2_9CE4_8422_2325)
    }
}

impl Fnv {
    /// Adds bytes.
    pub fn bytes(&mut self, bytes: &[u8]) {
        self.0 = bytes
            .iter()
            .fold(self.0, |hash, &byte| (hash ^ u64::from(byte)).wrapping_mul(0x0100_0000_01B3));
    }

    /// Adds a text with its length, so that different lists of texts never have the same bytes.
    fn text(&mut self, text: &str) {
        self.bytes(&(text.len() as u64).to_le_bytes());
        self.bytes(text.as_bytes());
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_tenth_is_enough() {
        let cases = [
            (0, 0, Availability::SoldOut),
            (0, 9, Availability::SoldOut),
            (9, 100, Availability::Few),
        ];
        for (free, capacity, class) in cases {
            assert_eq!(Availability::of(free, capacity), class);
        }
        assert_eq!(Availability::of(10, 100), Availability::Available);
        assert_eq!(Availability::of(u32::MAX, u32::MAX), Availability::Available);
    }

    #[test]
    fn prints_show_what_changed() {
        let event =
            EventDoc { name: "ab".into(), venue: "c".into(), popularity: 5, ..EventDoc::default() };
        let prints = event.fingerprints();
        assert_ne!(
            EventDoc { name: "a".into(), venue: "bc".into(), ..event.clone() }
                .fingerprints()
                .content,
            prints.content
        );
        assert_eq!(
            EventDoc { popularity: 7, ..event.clone() }.fingerprints(),
            prints,
            "the same number of digits"
        );

        let sold = EventDoc { popularity: 8, ..event.clone() }.fingerprints();
        assert_eq!((sold.content, sold.figures == prints.figures), (prints.content, false));
        assert_ne!(
            EventDoc { from_price: Some(0), ..event }.fingerprints().figures,
            prints.figures
        );
    }
}
