//! Finds the places of a plan by the names that people and other systems give them. It forgives
//! spelling, but never chooses between two seats.

use std::collections::{BTreeMap, HashMap, HashSet};

use boxoffice_ledger::model::orders::TicketPlace;
use boxoffice_ledger::model::plan::{AreaIndex, LocatedSeat, Plan, SeatIndex};

use crate::message::{Message, Reason};
use crate::sheet;

pub const SECTION_NAMES: &str =
    "# seatzone sitzbereich section block zone bereich area platzgruppe";
pub const ROW_NAMES: &str = "# seatrow sitzreihe row reihe rownumber";
pub const SEAT_NAMES: &str = "# seatnumber sitzplatznummer seat seats seatno seatnumbers platz \
    plätze platznummer platznr sitzplatz sitzplätze sitz sitznummer";
pub const QUANTITY_NAMES: &str = "# quantity qty anzahl menge";

/// The most places that one cell lists.
pub const ROW_PLACES_MAX: usize = 100;

/// Words that do not tell one row or seat from another.
const FILLERS: [&str; 6] = ["row", "reihe", "seat", "platz", "sitz", "nr"];

/// The names of a section, a row and a seat. Any of them may be empty.
pub type SeatName<'a> = [&'a str; 3];

/// Seats by the [`key`]s of their names; `None` if several seats have those.
type ByKey = HashMap<[String; 3], Option<SeatIndex>>;

pub struct Seats<'a> {
    pub plan: &'a Plan,
    /// By [`SeatIndex`].
    located: Vec<LocatedSeat<'a>>,
    exact: HashMap<SeatName<'a>, SeatIndex>,
    by_section: ByKey,
    /// By the pretix zone of their section. The import of a plan divides a zone with repeated rows
    /// into numbered sections, such as "Stalls 1" and "Stalls 2".
    by_zone: ByKey,
    /// The keys of sections and zones.
    sections: HashSet<String>,
    /// The keys of all rows, and of all seats.
    rows: HashSet<String>,
    numbers: HashSet<String>,
    /// By their keys; `None` if several areas have one.
    areas: HashMap<String, Option<AreaIndex>>,
    /// A warning for each unknown section whose seats were found without it.
    assumed: BTreeMap<String, Message>,
}

impl<'a> Seats<'a> {
    pub fn new(plan: &'a Plan) -> Self {
        let mut seats = Self {
            plan,
            located: Vec::new(),
            exact: HashMap::new(),
            by_section: HashMap::new(),
            by_zone: HashMap::new(),
            sections: HashSet::new(),
            rows: HashSet::new(),
            numbers: HashSet::new(),
            areas: HashMap::new(),
            assumed: BTreeMap::new(),
        };
        for section in &plan.sections {
            for row in &section.rows {
                row.seats.iter().for_each(|seat| seats.add(LocatedSeat { section, row, seat }));
            }
        }
        for (index, area) in plan.areas.iter().enumerate() {
            let entry = seats.areas.entry(key(&area.name));
            entry.and_modify(|known| *known = None).or_insert(Some(AreaIndex(index as u16)));
        }
        seats
    }

    /// The seat with this name. If its section is missing or unknown, its row and number must be
    /// unique in the plan. `line` is the line that names it.
    pub fn find(&mut self, name: SeatName<'_>, line: u64) -> Result<SeatIndex, Message> {
        if let Some(seat) = self.exact.get(&name) {
            return Ok(*seat);
        }
        let mut keys = name.map(key);
        let is_assumed = !keys[0].is_empty() && !self.sections.contains(&keys[0]);
        if is_assumed {
            keys[0].clear();
        }

        let error = |reason| Message::new(reason).at(line).value(&written(name));
        let found = self.by_section.get(&keys).or_else(|| self.by_zone.get(&keys));
        let found = found.ok_or_else(|| error(Reason::NotInPlan))?;
        let seat = found.ok_or_else(|| error(Reason::AmbiguousSeat))?;
        if is_assumed {
            let ours = &self.located[seat.0 as usize].section.name;
            self.assumed.entry(name[0].to_owned()).or_insert_with(|| {
                Message::new(Reason::SectionAssumed).at(line).value(name[0]).other(ours)
            });
        }
        Ok(seat)
    }

    /// The area with this name.
    pub fn area(&self, name: &str) -> Option<AreaIndex> {
        self.areas.get(&key(name))?.or_else(|| {
            let index = self.plan.areas.iter().position(|area| area.name == name)?;
            Some(AreaIndex(index as u16))
        })
    }

    /// Whether this is the name of numbered seating.
    pub fn has_section(&self, name: &str) -> bool {
        self.sections.contains(&key(name))
    }

    pub fn has_row(&self, name: &str) -> bool {
        self.rows.contains(&key(name))
    }

    /// Whether this is the name of some seat, or has that of a row and ends with that of a seat.
    pub fn may_be_seat(&self, name: &str) -> bool {
        let runs = runs(name);
        self.numbers.contains(&key(name))
            || runs.split_last().is_some_and(|(number, others)| {
                self.numbers.contains(&key(number)) && others.iter().any(|run| self.has_row(run))
            })
    }

    /// The label of a seat, or the name of an area, that this lookup has returned.
    pub fn label(&self, place: TicketPlace) -> String {
        match place {
            TicketPlace::Seat(seat) => self.located[seat.0 as usize].label(),
            TicketPlace::Area(area) => self.plan.areas[usize::from(area.0)].name.clone(),
        }
    }

    /// What the lookups so far have assumed.
    pub fn warnings(&self) -> impl Iterator<Item = Message> {
        self.assumed.values().cloned()
    }

    fn add(&mut self, located: LocatedSeat<'a>) {
        let LocatedSeat { section, row, seat } = located;
        let index = SeatIndex(self.located.len() as u32);
        let name = [section.name.as_str(), row.name.as_str(), seat.name.as_str()];
        self.located.push(located);
        self.exact.insert(name, index);

        let [section_key, row_key, seat_key] = name.map(key);
        let insert = |seats: &mut ByKey, section: &str, row: &str| {
            let entry = seats.entry([section, row, seat_key.as_str()].map(str::to_owned));
            entry.and_modify(|known| *known = None).or_insert(Some(index));
        };
        insert(&mut self.by_section, &section_key, &row_key);
        insert(&mut self.by_section, "", &row_key);
        // The only row of a box or a table goes without saying.
        if section.rows.len() == 1 {
            insert(&mut self.by_section, &section_key, "");
        }
        let numbered = section.name.rsplit_once(' ');
        if let Some((zone, _)) = numbered.filter(|(_, number)| number.parse::<u32>().is_ok()) {
            insert(&mut self.by_zone, &key(zone), &row_key);
            self.sections.insert(key(zone));
        }
        self.sections.insert(section_key);
        self.rows.insert(row_key);
        self.numbers.insert(seat_key);
    }
}

/// The seats of a cell. A seat's own name outranks its reading as a list.
pub fn listed(
    name: SeatName<'_>,
    line: u64,
    seats: &mut Seats<'_>,
) -> Result<Vec<SeatIndex>, Message> {
    let unknown = match seats.find(name, line) {
        Ok(seat) => return Ok(vec![seat]),
        Err(unknown) => unknown,
    };
    let [section, row, numbers] = name;
    let list = numbers.replace(" and ", ",").replace(" und ", ",").replace(" bis ", "-");
    let parts = list.split([',', ';', '+', '&', '/', '\n']).map(str::trim);
    let mut found = Vec::new();
    for part in parts.filter(|part| !part.is_empty()) {
        found.extend(run_of_seats([section, row, part], line, seats)?);
        if found.len() > ROW_PLACES_MAX {
            let error = Message::new(Reason::NotQuantity).at(line).value(numbers);
            return Err(error.other(ROW_PLACES_MAX));
        }
    }
    if found.is_empty() { Err(unknown) } else { Ok(found) }
}

/// One seat, or a run such as "5-8". The seats with a run's numbers must be adjacent: where odd and
/// even numbers are on opposite sides, "5-9" may be three seats or five.
fn run_of_seats(
    name: SeatName<'_>,
    line: u64,
    seats: &mut Seats<'_>,
) -> Result<Vec<SeatIndex>, Message> {
    let [section, row, numbers] = name;
    let ends = numbers.split_once(['-', '\u{2013}']).and_then(|(first, last)| {
        Some((first.trim().parse::<usize>().ok()?, last.trim().parse::<usize>().ok()?))
    });
    let Some((first, last)) = ends else { return Ok(vec![seats.find(name, line)?]) };

    let mut find = |number: usize| seats.find([section, row, &number.to_string()], line);
    let span = find(first)?.0.abs_diff(find(last)?.0) as usize;
    let between = (first..=last).take(2 * ROW_PLACES_MAX);
    let run = Vec::from_iter(between.filter_map(|number| find(number).ok()));
    let is_adjacent = run.windows(2).all(|pair| pair[0].0.abs_diff(pair[1].0) == 1);
    if is_adjacent && run.len() == span + 1 {
        Ok(run)
    } else {
        Err(Message::new(Reason::AmbiguousSeats).at(line).value(numbers))
    }
}

/// A name for a message.
pub fn written(name: SeatName<'_>) -> String {
    Vec::from_iter(name.into_iter().filter(|part| !part.is_empty())).join(", ")
}

/// A cell of a seat's name, or empty if it only has a dash in place of one.
pub fn part(cell: &str) -> &str {
    if matches!(cell, "-" | "\u{2013}" | "\u{2014}") { "" } else { super::table::whole(cell) }
}

/// A name without its letter case, punctuation, leading zeros and [`FILLERS`]. Only two numbers
/// keep a space between them: seats "5, 6" are not seat 56.
fn key(name: &str) -> String {
    let mut words = runs(name);
    if words.iter().any(|word| !FILLERS.contains(&word.as_str())) {
        words.retain(|word| !FILLERS.contains(&word.as_str()));
    }

    let is_digit = |letter: char| letter.is_ascii_digit();
    let mut key = String::new();
    for word in &words {
        if key.ends_with(is_digit) && word.starts_with(is_digit) {
            key.push(' ');
        }
        key.push_str(
            Some(word.trim_start_matches('0')).filter(|rest| !rest.is_empty()).unwrap_or("0"),
        );
    }
    if key.is_empty() { name.to_owned() } else { key }
}

/// The words of a name in lower case, with digits apart from letters.
fn runs(name: &str) -> Vec<String> {
    let mut words = Vec::<String>::new();
    for word in sheet::words(name) {
        let letters = Vec::from_iter(word.chars());
        let runs = letters.chunk_by(|left, right| left.is_ascii_digit() == right.is_ascii_digit());
        words.extend(runs.map(String::from_iter));
    }
    words
}
