//! Finds the ticket of an earlier import for each row of an order, and gives the row its position.
//!
//! Rows come and go, and change their sequence. So a row is known by its code, or else by its
//! position if the file has those, or else by its seat, or else by its person. Its line counts only
//! among equals.

use std::collections::{BTreeSet, HashMap};

use boxoffice_ledger::model::orders::{CodeHash, IMPORT_TICKETS_MAX, TicketPlace};

use self::Mark::{Code, Email, Name, Person, Place, Position, Price, Seat, Sharing};
use super::questions::folded;
use super::rows::POSITION_STEP;
use super::{SoldOrder, SoldTicket};

/// What a ticket can be known by. Each text may be empty.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Marks {
    pub position: u32,
    /// Its first code, or the one that it shares.
    pub code: Option<CodeHash>,
    pub is_code_shared: bool,
    pub place: Option<TicketPlace>,
    pub email: String,
    /// The name on the ticket.
    pub name: String,
    pub buyer_name: String,
    /// What was paid, in minor units.
    pub price: Option<u64>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Mark {
    Code,
    Sharing,
    Position,
    Seat,
    /// A seat or an area.
    Place,
    /// Address and name, or the buyer's name if both are empty.
    Person,
    Name,
    /// It may be empty.
    Email,
    Price,
}

/// The value of a [`Mark`].
#[derive(PartialEq, Eq, Hash)]
enum Value {
    Code([u8; 32]),
    Number(u64),
    Text(String),
}

/// Each pass joins the rows and tickets that are left, and agree in these marks.
/// Equal tickets come before equal positions, because an earlier file may have had none.
const WITH_POSITIONS: [&[Mark]; 10] = [
    &[Code, Position],
    &[Code, Sharing, Place],
    &[Code],
    &[Position, Email, Name, Place, Price],
    &[Email, Name, Place, Price],
    &[Position, Email, Place, Price],
    &[Email, Place, Price],
    &[Position],
    &[Email, Seat],
    &[Email, Place],
];
const WITHOUT_POSITIONS: [&[Mark]; 12] = [
    &[Code, Sharing, Place],
    &[Code, Place],
    &[Code],
    &[Seat],
    &[Person, Place, Price],
    &[Person, Place],
    &[Person],
    &[Name],
    &[Email, Place, Price],
    &[Email, Place],
    &[Email],
    &[Place],
];

impl SoldOrder {
    /// Gives each row the position of its ticket, or one that no ticket has. Of equal tickets in
    /// `known`, the earlier one gets a row first.
    pub fn match_tickets(&mut self, known: &[Marks]) {
        let paid = Vec::from_iter(self.paid.iter().map(SoldTicket::marks));
        let rows = Vec::from_iter(paid.iter().chain(&self.unpaid));
        let mut left = BTreeSet::from_iter(0..known.len());
        let mut positions = vec![None; rows.len()];
        let passes = if self.has_positions { &WITH_POSITIONS[..] } else { &WITHOUT_POSITIONS };
        for pass in passes {
            let mut candidates = HashMap::<_, Vec<usize>>::new();
            for &at in left.iter().rev() {
                let Some(key) = known[at].values(pass) else { continue };
                candidates.entry(key).or_default().push(at);
            }
            for (nth, (row, position)) in rows.iter().zip(&mut positions).enumerate() {
                if position.is_some() || left.is_empty() {
                    continue;
                }
                let equals = row.values(pass).and_then(|key| candidates.get_mut(&key));
                let Some(equals) = equals else { continue };
                let is_paid = nth < paid.len();
                let fits = |at: &usize| self.may_match(pass, row, is_paid, &known[*at]);
                if let Some(found) = equals.iter().rposition(fits).map(|at| equals.remove(at)) {
                    left.remove(&found);
                    *position = Some(known[found].position);
                }
            }
        }

        let mut taken = BTreeSet::from_iter(known.iter().map(|ticket| ticket.position));
        let mut numbers = 1..;
        let own = self.paid.iter_mut().map(|row| &mut row.position);
        let own = own.chain(self.unpaid.iter_mut().map(|row| &mut row.position));
        let mut displaced = Vec::new();
        for (own, found) in own.zip(positions) {
            match found {
                Some(position) => *own = position,
                None if taken.insert(*own) => (),
                None => displaced.push(own),
            }
        }
        for own in displaced {
            *own = numbers.find(|number| !taken.contains(number)).expect("numbers never end");
        }

        if self.left_out.is_empty() {
            let surplus = self.surplus(left.iter().map(|at| &known[*at]));
            self.unpaid.extend(surplus);
        }
        // A row with a mistake may be that of any ticket, which is not missing then.
        if !self.has_positions && !self.left_out.is_empty() {
            self.left_out = left.into_iter().map(|at| known[at].position).collect();
        }
    }

    /// Those of the tickets without a row that a row had, before its quantity was lowered.
    fn surplus<'a>(&self, left: impl Iterator<Item = &'a Marks>) -> Vec<Marks> {
        let rows = || self.paid.iter().map(SoldTicket::marks).chain(self.unpaid.iter().cloned());
        let mut left = left.peekable();
        if left.peek().is_none() {
            return Vec::new();
        }
        let codes = BTreeSet::from_iter(rows().filter_map(|row| row.code));
        let firsts = BTreeSet::from_iter(rows().map(|row| row.position % POSITION_STEP));
        let is_surplus = |ticket: &&Marks| {
            ticket.code.is_some_and(|code| codes.contains(&code))
                || firsts.contains(&(ticket.position % POSITION_STEP))
        };
        let room = IMPORT_TICKETS_MAX.saturating_sub(rows().count() + self.pending.len());
        left.filter(is_surplus).take(room).cloned().collect()
    }

    /// Whether nothing speaks against a pair that agrees in the marks of a pass. A row that voids
    /// its ticket needs better reasons than one that changes it.
    fn may_match(&self, pass: &[Mark], row: &Marks, is_paid: bool, ticket: &Marks) -> bool {
        let has_other_code = row.code.zip(ticket.code).is_some_and(|(own, other)| own != other);
        let has_other_seat = row.seat().is_some() && row.seat() != ticket.seat();
        match pass[0] {
            Code | Position => true,
            _ if !is_paid => {
                let is_sure = pass[0] == Seat || self.left_out.is_empty();
                is_sure && !has_other_code && !has_other_seat
            }
            Seat | Person | Name => true,
            _ => !has_other_code,
        }
    }
}

impl SoldTicket {
    pub(super) fn marks(&self) -> Marks {
        Marks {
            position: self.position,
            code: self.codes.first().copied().or(self.shared_code),
            is_code_shared: self.shared_code.is_some(),
            place: Some(self.place),
            email: self.buyer.email.clone(),
            name: self.name.clone(),
            buyer_name: self.buyer.name.clone(),
            price: Some(if self.is_unpaid { 0 } else { self.price }),
        }
    }
}

impl Marks {
    /// `None` if it lacks one of them.
    fn values(&self, marks: &[Mark]) -> Option<Vec<Value>> {
        marks.iter().map(|mark| self.value(*mark)).collect()
    }

    fn value(&self, mark: Mark) -> Option<Value> {
        let Self { email, name, buyer_name, .. } = self;
        let text = |text: &str| Some(folded(text)).filter(|text| !text.is_empty()).map(Value::Text);
        match mark {
            Code => self.code.map(|code| Value::Code(code.0)),
            Sharing => Some(Value::Number(self.is_code_shared.into())),
            Position => Some(Value::Number(self.position.into())),
            Seat => self.seat().map(Value::Number),
            Place => self.place.map(|place| match place {
                TicketPlace::Seat(seat) => Value::Number(seat.0.into()),
                TicketPlace::Area(area) => Value::Number(u64::MAX - u64::from(area.0)),
            }),
            Person if email.is_empty() && name.is_empty() => {
                text(buyer_name).and(text(&format!("bought by {buyer_name}")))
            }
            Person => text(&format!("{email} {name}")),
            Name => text(name),
            Email => Some(Value::Text(email.clone())),
            Price => self.price.map(Value::Number),
        }
    }

    fn seat(&self) -> Option<u64> {
        Some(self.place?.seat()?.0.into())
    }
}
