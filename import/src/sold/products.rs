//! Decides what a row without a seat is: a place in an area, or something that admits nobody, such
//! as a programme.

use std::collections::{BTreeMap, BTreeSet};

use boxoffice_ledger::model::orders::TicketPlace;
use boxoffice_ledger::model::plan::AreaIndex;

use super::Product;
use super::seats::Seats;
use crate::message::{Message, Reason};
use crate::text::one_line;

/// The area of a product; `None` if it admits nobody.
type Admission = Option<AreaIndex>;

/// What a row has bought. Any part may be empty.
#[derive(Clone, Copy)]
pub struct Item<'a> {
    pub product: &'a str,
    pub variation: &'a str,
    pub section: &'a str,
}

pub struct Products<'a> {
    /// What staff have decided, by name.
    chosen: BTreeMap<String, Admission>,
    /// The products that have a seat in some row.
    seated: BTreeSet<&'a str>,
    /// By name.
    pub found: BTreeMap<String, Product>,
}

impl Item<'_> {
    /// Variations and sections may be different areas, so each has a name of its own.
    pub fn name(self) -> String {
        let parts = [self.product, self.variation, self.section].into_iter();
        one_line(&Vec::from_iter(parts.filter(|part| !part.is_empty())).join(" / "))
    }
}

impl<'a> Products<'a> {
    /// # Errors
    /// If a chosen area is not in the plan.
    pub fn new(
        choices: &BTreeMap<String, Option<String>>,
        seated: BTreeSet<&'a str>,
        seats: &Seats<'_>,
    ) -> Result<Self, Message> {
        let find = |area: &str| {
            seats.area(area).ok_or_else(|| Message::new(Reason::NoSuchArea).value(area))
        };
        let mut chosen = BTreeMap::new();
        for (name, area) in choices {
            chosen.insert(one_line(name), area.as_deref().map(find).transpose()?);
        }
        Ok(Self { chosen, seated, found: BTreeMap::new() })
    }

    /// Decides about one row, and counts it.
    pub fn admit(&mut self, item: Item<'_>, seats: &Seats<'_>) -> Result<Admission, Reason> {
        let name = item.name();
        let chosen = self.chosen.get(&name).or_else(|| self.chosen.get(&one_line(item.product)));
        let admission = chosen.map_or_else(|| self.propose(item, seats), |chosen| Ok(*chosen));
        let product = self.found.entry(name).or_insert_with_key(|name| Product {
            name: name.clone(),
            rows: 0,
            area: admission.ok().flatten().map(|area| seats.label(TicketPlace::Area(area))),
            admits_nobody: admission == Ok(None),
        });
        product.rows += 1;
        admission
    }

    fn propose(&self, item: Item<'_>, seats: &Seats<'_>) -> Result<Admission, Reason> {
        let Item { product, variation, section } = item;
        let named = [section, product, variation].into_iter().find_map(|name| seats.area(name));
        let is_ticket = product.is_empty() || self.seated.contains(product);
        match seats.plan.areas.len() {
            _ if named.is_some() => Ok(named),
            _ if seats.has_section(section) => Err(Reason::NoSeat),
            0 if is_ticket => Err(Reason::NoSeat),
            0 => Ok(None),
            // Beside seats, a product that never has one may as well be a T-shirt.
            1 if seats.plan.sections.is_empty() || is_ticket => Ok(Some(AreaIndex(0))),
            _ => Err(Reason::NoArea),
        }
    }
}
