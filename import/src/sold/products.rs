//! Decides what a row without a seat is: a place in an area, or something that admits nobody, such
//! as a programme. Each product is a question, which is open unless the file makes it plain.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use boxoffice_ledger::model::orders::TicketPlace;
use boxoffice_ledger::model::plan::AreaIndex;

use super::questions::{self, Answers, Choice, Question, Topic};
use super::seats::Seats;
use crate::message::{Message, Reason};
use crate::text::one_line;

/// The answer for a product that admits nobody.
const NOBODY: &str = "";

/// The area of a product; `None` if it admits nobody.
type Admission = Option<AreaIndex>;

/// What a row has bought. Any text may be empty.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct Item<'a> {
    pub product: &'a str,
    pub variation: &'a str,
    pub section: &'a str,
    pub is_add_on: bool,
    /// Whether the product has the name of one of the event's ticket types.
    pub is_ticket_type: bool,
}

pub struct Products<'a> {
    answers: &'a Answers,
    /// The products that have a seat in some row.
    seated: BTreeSet<&'a str>,
    /// The products that some row has without a seat, and not as an add-on.
    standing: BTreeSet<&'a str>,
    /// Whether more than one product may admit, with those of earlier imports.
    has_several: bool,
    choices: Arc<[Choice]>,
    /// By name.
    pub questions: BTreeMap<String, Question>,
}

impl<'a> Products<'a> {
    /// `standing` has the items without a seat.
    ///
    /// # Errors
    /// If a chosen area is not in the plan.
    pub fn new(
        answers: &'a Answers,
        seated: BTreeSet<&'a str>,
        standing: &BTreeSet<Item<'a>>,
        seats: &Seats<'_>,
    ) -> Result<Self, Message> {
        let is_unknown = |area: &&str| *area != NOBODY && seats.area(area).is_none();
        if let Some(area) = answers.of(Topic::Products).find(is_unknown) {
            return Err(Message::new(Reason::NoSuchArea).value(area));
        }
        let areas = seats.plan.areas.iter().map(|area| area.name.as_str());
        let sold_alone = standing.iter().filter(|item| !item.is_add_on);
        let mut products = Self {
            answers,
            seated,
            standing: sold_alone.map(|item| item.product).collect(),
            has_several: false,
            choices: questions::choices(areas.chain([NOBODY])),
            questions: BTreeMap::new(),
        };
        // Where an add-on admits, the product that it belongs to may be a mere package.
        let admits = |item: &Item<'_>| products.answer(*item).is_some_and(|area| area != NOBODY);
        let has_add_ons = standing.iter().any(|item| item.is_add_on && admits(item));
        products.has_several =
            products.standing.len() > 1 || has_add_ons || answers.memory.has(Topic::Products);
        Ok(products)
    }

    /// Variations and sections may be different areas, so each has a name of its own. So has an
    /// add-on that is also sold alone.
    pub fn name(&self, item: Item<'_>) -> String {
        let parts = [item.product, item.variation, item.section].into_iter();
        let name = one_line(&Vec::from_iter(parts.filter(|part| !part.is_empty())).join(" / "));
        if self.is_also_alone(item) { format!("{name} (add-on)").trim().to_owned() } else { name }
    }

    /// Decides about one row, and counts it.
    pub fn admit(
        &mut self,
        item: Item<'_>,
        line: u64,
        seats: &Seats<'_>,
    ) -> Result<Admission, Message> {
        let name = self.name(item);
        let chosen = self.answer(item).map(|area| seats.area(area).filter(|_| area != NOBODY));
        let admission = chosen.map_or_else(|| self.propose(item, seats), Ok);
        let message = |reason| Message::new(reason).at(line).value(&name);
        if admission != Err(Reason::NoSeat) {
            let label = |area| seats.label(TicketPlace::Area(area));
            let new = || Question {
                key: name.clone(),
                answer: admission.ok().map(|area| area.map_or_else(|| NOBODY.to_owned(), label)),
                ..Question::new(Topic::Products, 0, self.choices.clone(), message(Reason::NoArea))
            };
            self.questions.entry(name.clone()).or_insert_with(new).rows += 1;
        }
        admission.map_err(message)
    }

    fn is_also_alone(&self, item: Item<'_>) -> bool {
        item.is_add_on && self.standing.contains(item.product)
    }

    /// An answer for a product covers its variations.
    fn answer(&self, item: Item<'_>) -> Option<&'a str> {
        let names = [item, Item { variation: "", section: "", ..item }].map(|one| self.name(one));
        let said = names.iter().find_map(|name| self.answers.said(Topic::Products, name));
        said.or_else(|| self.answers.memory.answer(Topic::Products, &names[0]))
    }

    fn propose(&self, item: Item<'_>, seats: &Seats<'_>) -> Result<Admission, Reason> {
        let Item { product, variation, section, .. } = item;
        let named = [section, product, variation].into_iter().find_map(|name| seats.area(name));
        let is_ticket = product.is_empty() || item.is_ticket_type || self.seated.contains(product);
        match seats.plan.areas.len() {
            _ if item.is_add_on => Ok(None),
            _ if named.is_some() => Ok(named),
            _ if seats.has_section(section) => Err(Reason::NoSeat),
            0 if is_ticket => Err(Reason::NoSeat),
            0 => Ok(None),
            // Beside seats or other products, one that never has a seat may as well be a T-shirt.
            1 if is_ticket || (seats.plan.sections.is_empty() && !self.has_several) => {
                Ok(Some(AreaIndex(0)))
            }
            _ => Err(Reason::NoArea),
        }
    }
}
