//! The map of a watched event: states, counts, differences between revisions, and their JSON.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write;
use std::sync::Arc;

use base64::Engine;
use base64::engine::general_purpose::STANDARD as BASE64;
use boxoffice_ledger::ids::PlanHash;
use boxoffice_ledger::model::plan::{LevelIndex, PlanIndex, SeatIndex};
use boxoffice_ledger::model::pricing::TierOutlook;
use boxoffice_ledger::money::Currency;
use boxoffice_ledger::states::SaleState;

use super::feed::Item;
use crate::backend::SeatMap;
use crate::http::json::TierOutlookOut;

/// Number of free, held and sold seats.
pub type Counts = [u32; 3];

/// The levels whose next buyers may pay another price.
pub type Tiers = Vec<(LevelIndex, TierOutlook)>;

/// The map at one revision.
pub struct Map {
    layout: PlanHash,
    index: Arc<PlanIndex>,
    /// Packed like [`SeatMap::states`].
    states: Vec<u8>,
    /// Sections in plan order, then areas.
    counts: Vec<Counts>,
    prices: Vec<u64>,
    tiers: Tiers,
    currency: Currency,
    sale: SaleState,
}

/// The changes between two revisions. Later states replace earlier ones.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Difference {
    /// The new states of seats.
    pub seats: BTreeMap<u32, u8>,
    /// Indexes of the sections and areas whose counts changed.
    pub counts: BTreeSet<usize>,
    /// The new state of the sale, if it changed.
    pub sale: Option<SaleState>,
    /// Price changes, oldest first.
    pub prices: Vec<Repriced>,
    pub has_new_tiers: bool,
}

/// A price change of a level, in minor units.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Repriced {
    pub level: u16,
    /// The new version of the price; 0 = unknown, because the change was found by comparing two
    /// maps.
    pub version: u32,
    pub from: u64,
    pub to: u64,
    /// Name of the cause.
    pub cause: &'static str,
}

impl Difference {
    pub fn is_empty(&self) -> bool {
        self.seats.is_empty()
            && self.counts.is_empty()
            && self.sale.is_none()
            && self.prices.is_empty()
            && !self.has_new_tiers
    }

    /// Adds the changes that followed.
    pub fn extend(&mut self, later: &Self) {
        self.seats.extend(&later.seats);
        self.counts.extend(&later.counts);
        self.sale = later.sale.or(self.sale);
        self.prices.extend(&later.prices);
        self.has_new_tiers |= later.has_new_tiers;
    }
}

impl Map {
    /// Creates the map from that of the backend.
    pub fn new(map: &SeatMap) -> Self {
        Self {
            layout: map.layout,
            index: Arc::clone(&map.index),
            states: map.states.to_vec(),
            counts: map.counts.iter().map(|one| [one.available, one.held, one.sold]).collect(),
            prices: map.prices.clone(),
            tiers: map.tiers.clone(),
            currency: map.currency,
            sale: map.state,
        }
    }

    /// Replaces the map with a later one from the backend. Returns the difference.
    pub fn replace(&mut self, map: &SeatMap) -> Difference {
        let mut old = std::mem::replace(self, Self::new(map));
        let mut difference = Difference {
            counts: differing(&old.counts, &self.counts),
            sale: Some(self.sale).filter(|state| *state != old.sale),
            has_new_tiers: old.tiers != self.tiers,
            ..Difference::default()
        };
        for byte in differing(&old.states, &self.states) {
            for seat in (byte as u32 * 4..).take(4).map(SeatIndex) {
                if old.replace_state(seat, map.seat_state(seat)).is_some() {
                    difference.seats.insert(seat.0, map.seat_state(seat));
                }
            }
        }

        let moved =
            (0_u16..).zip(old.prices.iter().zip(&map.prices)).filter(|(_, (from, to))| from != to);
        let version = |level: u16| map.price_versions.get(usize::from(level)).copied().unwrap_or(0);
        difference.prices = moved
            .map(|(level, (&from, &to))| Repriced {
                level,
                version: version(level),
                from,
                to,
                cause: "seen_later",
            })
            .collect();
        difference
    }

    /// Applies a change and adds its effect to `difference`.
    pub fn apply(&mut self, item: &Item, difference: &mut Difference) {
        match item {
            Item::Seats(seats, state) => {
                seats.iter().for_each(|&seat| self.set(seat, *state, difference))
            }
            Item::Area(area, counts) => {
                let at = self.index.plan().sections.len() + usize::from(area.0);
                if let Some(known) = self.counts.get_mut(at).filter(|known| *known != counts) {
                    *known = *counts;
                    difference.counts.insert(at);
                }
            }
            Item::Sale(state) if *state != self.sale => {
                self.sale = *state;
                difference.sale = Some(*state);
            }
            Item::Tiers(tiers) if *tiers != self.tiers => {
                self.tiers.clone_from(tiers);
                difference.has_new_tiers = true;
            }
            Item::Sale(_) | Item::Tiers(_) => {}
            Item::Price(change) => {
                if let Some(price) = self.prices.get_mut(usize::from(change.level)) {
                    *price = change.to;
                    difference.prices.push(*change);
                }
            }
        }
    }

    fn set(&mut self, seat: SeatIndex, state: u8, difference: &mut Difference) {
        let Some(place) = self.index.place(seat) else { return };
        let Some(before) = self.replace_state(seat, state) else { return };
        let section = usize::from(place.section.0);
        if let Some(count) = self.counts[section].get_mut(usize::from(before)) {
            *count -= 1;
        }
        if let Some(count) = self.counts[section].get_mut(usize::from(state)) {
            *count += 1;
        }
        difference.seats.insert(seat.0, state);
        difference.counts.insert(section);
    }

    /// Returns the seat's previous state, if that was another one.
    fn replace_state(&mut self, seat: SeatIndex, state: u8) -> Option<u8> {
        let byte = self.states.get_mut(seat.0 as usize / 4)?;
        let shift = seat.0 % 4 * 2;
        let before = *byte >> shift & 3;
        *byte ^= (before ^ state) << shift;
        (before != state).then_some(before)
    }

    /// The delta message from `prev` to `rev`. Its counts are the present ones.
    pub fn delta(&self, prev: u64, rev: u64, difference: &Difference) -> String {
        let mut text = format!("{{\"type\":\"delta\",\"prev\":{prev},\"rev\":{rev},\"set\":[");
        for (number, (seat, state)) in difference.seats.iter().enumerate() {
            let comma = if number == 0 { "" } else { "," };
            let _ = write!(text, "{comma}[{seat},{state}]");
        }
        text.push(']');
        if !difference.counts.is_empty() {
            text.push_str(",\"agg\":{");
            self.write_counts(&mut text, difference.counts.iter().copied());
            text.push('}');
        }
        if let Some(sale) = difference.sale {
            let _ = write!(text, ",\"sale\":\"{}\"", sale.into_str());
        }
        if !difference.prices.is_empty() {
            write_prices(&mut text, self.currency, &difference.prices);
        }
        if difference.has_new_tiers {
            self.write_tiers(&mut text);
        }
        text.push('}');
        text
    }

    /// The snapshot message.
    pub fn snapshot(&self, rev: u64) -> String {
        let mut text = format!(
            "{{\"type\":\"snapshot\",\"rev\":{rev},\"layout\":\"{}\",\"seats\":{},\
             \"sale\":\"{}\",\"state\":\"{}\",\"currency\":\"{}\",\"prices\":{{",
            self.layout,
            self.index.seat_count(),
            self.sale.into_str(),
            BASE64.encode(&self.states),
            self.currency.code(),
        );
        for (level, price) in self.prices.iter().enumerate() {
            let comma = if level == 0 { "" } else { "," };
            let _ = write!(text, "{comma}\"{level}\":{price}");
        }
        text.push_str("},\"agg\":{");
        self.write_counts(&mut text, 0..self.counts.len());
        text.push('}');
        if !self.tiers.is_empty() {
            self.write_tiers(&mut text);
        }
        text.push('}');
        text
    }

    fn write_tiers(&self, text: &mut String) {
        let levels =
            self.tiers.iter().map(|(level, one)| (level.0, TierOutlookOut::new(Some(one))));
        let json = serde_json::to_string(&levels.collect::<BTreeMap<_, _>>()).unwrap_or_default();
        let _ = write!(text, ",\"tiers\":{json}");
    }

    fn write_counts(&self, text: &mut String, which: impl Iterator<Item = usize>) {
        let plan = self.index.plan();
        let name = |at: usize| match plan.sections.get(at) {
            Some(section) => section.name.as_str(),
            None => plan.areas.get(at - plan.sections.len()).map_or("", |area| area.name.as_str()),
        };
        for (number, at) in which.enumerate() {
            let comma = if number == 0 { "" } else { "," };
            let [available, held, sold] = self.counts[at];
            let name = serde_json::to_string(name(at)).unwrap_or_default();
            let _ = write!(text, "{comma}{name}:[{available},{held},{sold}]");
        }
    }
}

/// Writes the price changes of a delta.
fn write_prices(text: &mut String, currency: Currency, changes: &[Repriced]) {
    let _ = write!(text, ",\"currency\":\"{}\",\"prices\":[", currency.code());
    for (number, change) in changes.iter().enumerate() {
        let comma = if number == 0 { "" } else { "," };
        let Repriced { level, version, from, to, cause } = change;
        let _ = write!(
            text,
            "{comma}{{\"level\":{level},\"amount\":{to},\"from\":{from},\
             \"version\":{version},\"cause\":\"{cause}\"}}"
        );
    }
    text.push(']');
}

/// The positions at which two lists differ.
fn differing<T: PartialEq>(old: &[T], new: &[T]) -> BTreeSet<usize> {
    let pairs = old.iter().zip(new).enumerate();
    pairs.filter(|(_, (old, new))| old != new).map(|(at, _)| at).collect()
}
