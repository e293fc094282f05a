//! Choosing the ticket types of a hold. A type's price follows from the price at which the seat was
//! held, and is fixed from then on.

use alloc::format;
use alloc::vec::Vec;

use crate::command::{HoldBounds, SaleTerms};
use crate::ids::{HoldId, UserId};
use crate::model::orders::Actor;
use crate::model::plan::SeatIndex;
use crate::model::ticket_types::{TicketQuote, TicketType, TypeNumber, TypeReason};
use crate::money::Money;
use crate::outcome::{Rejection, SeatOutcome, StateReason};
use crate::seats::event::EventSale;
use crate::seats::records::Hold;
use crate::seats::transaction::Transaction;

impl Transaction<'_> {
    /// Gives each ticket of a hold a type. The box office is not bound by the conditions of the
    /// types.
    pub(crate) fn set_types(
        &mut self,
        id: HoldId,
        user: UserId,
        types: &[Option<TypeNumber>],
        bounds: &HoldBounds,
    ) -> Result<SeatOutcome, Rejection> {
        let hold = self.active_hold(id, Actor::User(user))?;
        if hold.order.is_some() {
            return Err(StateReason::PaymentStarted.refusal(
                "a payment has been started, so the total is fixed: release the hold and \
                 choose again",
            ));
        }

        let typed = with_types(hold, self.sale, types, bounds)?;
        self.change_hold(id, |hold| *hold = typed);
        self.hold_outcome(id)
    }
}

impl EventSale {
    /// The type, if buyers get it only for a companion seat.
    pub(crate) fn companion_type(&self, number: Option<TypeNumber>) -> Option<&TicketType> {
        self.terms.ticket_type(number?).filter(|one| one.is_for_companion_seats == Some(true))
    }

    /// Checks that a buyer can have a type on this seat, or without a seat.
    pub(crate) fn check_type_fits(
        &self,
        number: Option<TypeNumber>,
        seat: Option<SeatIndex>,
    ) -> Result<(), Rejection> {
        match self.companion_type(number) {
            Some(tied) if !seat.is_some_and(|seat| self.seating.is_companion(seat)) => {
                let name = tied.name.clone();
                Err(Rejection::TypeRefused { reason: TypeReason::NoCompanionSeat, name })
            }
            _ => Ok(()),
        }
    }
}

/// Gives a new hold the types of the tickets that it replaces, by their names. A ticket keeps the
/// full price if the buyer could not choose its type.
pub(super) fn inherit_types(hold: &mut Hold, sale: &EventSale, bounds: &HoldBounds) {
    let Some(old) = hold.replaces() else { return };
    let mut types = alloc::vec![None; old.types.len()];
    for (index, name) in old.types.iter().enumerate() {
        let Some(number) = name.as_deref().and_then(|name| sale.terms.type_named(name)) else {
            continue;
        };
        types[index] = Some(number);
        match with_types(hold, sale, &types, bounds) {
            Ok(typed) => *hold = typed,
            Err(_) => types[index] = None,
        }
    }
}

/// A copy of a hold with these types, if they are allowed.
fn with_types(
    hold: &Hold,
    sale: &EventSale,
    types: &[Option<TypeNumber>],
    bounds: &HoldBounds,
) -> Result<Hold, Rejection> {
    let terms = &*sale.terms;
    let quotes = quote(hold, terms, types, bounds.total_step)?;
    if hold.discount() > 0 && quotes.iter().any(|quote| quote.price < quote.full_price) {
        return Err(StateReason::Discounted
            .refusal("reduced tickets cannot be combined with a discount code"));
    }
    if !hold.is_in_person() {
        check_conditions(terms, &quotes)?;
        let seats = hold.items.seats().map(Some).chain(core::iter::repeat(None));
        types
            .iter()
            .zip(seats)
            .try_for_each(|(number, seat)| sale.check_type_fits(*number, seat))?;
    }

    let mut typed = hold.clone();
    typed.set_quotes(quotes);
    if !hold.is_in_person() && !bounds.allow(typed.total()) {
        let total = Money { amount: typed.total(), currency: terms.currency };
        return Err(StateReason::AmountUnpayable.refusal(&format!(
            "a total of {total} cannot be paid: choose other types, or more seats"
        )));
    }
    Ok(typed)
}

/// The tickets of a hold with these types. A ticket that keeps its type keeps its price, even if
/// the type was changed since.
fn quote(
    hold: &Hold,
    terms: &SaleTerms,
    types: &[Option<TypeNumber>],
    step: u64,
) -> Result<Vec<TicketQuote>, Rejection> {
    if types.len() != hold.items.count() as usize {
        return Err(StateReason::TypeCount.refusal(&format!(
            "the hold has {} tickets: give one type for each",
            hold.items.count()
        )));
    }
    let priced = |(known, &ticket_type): (TicketQuote, &Option<TypeNumber>)| {
        let price = match ticket_type {
            _ if ticket_type == known.ticket_type => known.price,
            None => known.full_price,
            Some(number) => {
                let chosen = terms.ticket_type(number).filter(|chosen| chosen.is_active);
                chosen
                    .ok_or_else(|| {
                        StateReason::TypeNotOnSale.refusal("this ticket type is not on sale")
                    })?
                    .price
                    .of(known.full_price, step)
            }
        };
        Ok(TicketQuote { price, ticket_type, ..known })
    };
    hold.quotes().zip(types).map(priced).collect()
}

fn check_conditions(terms: &SaleTerms, quotes: &[TicketQuote]) -> Result<(), Rejection> {
    for (number, chosen) in quotes
        .iter()
        .filter_map(|quote| Some((quote.ticket_type, terms.ticket_type(quote.ticket_type?)?)))
    {
        let count = quotes.iter().filter(|other| other.ticket_type == number).count();
        if chosen.per_order_max.is_some_and(|most| count > most as usize) {
            return Err(Rejection::TypeRefused {
                reason: TypeReason::TooMany,
                name: chosen.name.clone(),
            });
        }
    }

    let tickets = quotes.iter().map(|quote| TypedPrice {
        ticket_type: quote.ticket_type,
        price: quote.price,
        full_price: quote.full_price,
    });
    let Some(alone) = unaccompanied(terms, tickets) else { return Ok(()) };
    Err(Rejection::TypeRefused { reason: TypeReason::Unaccompanied, name: alone.name.clone() })
}

/// The price of a ticket, with its type and without it.
pub(crate) struct TypedPrice {
    pub(crate) ticket_type: Option<TypeNumber>,
    pub(crate) price: u64,
    pub(crate) full_price: u64,
}

/// A type that needs company, if these tickets have none for it. A ticket that is free by its type
/// is no company, and a cheap place is none for an expensive seat: the reduction is at most the
/// company's full price.
pub(crate) fn unaccompanied(
    terms: &SaleTerms,
    tickets: impl Iterator<Item = TypedPrice>,
) -> Option<&TicketType> {
    let mut company = None;
    let mut accompanied = Vec::new();
    for TypedPrice { ticket_type: number, price, full_price } in tickets {
        match number.and_then(|number| terms.ticket_type(number)) {
            Some(chosen) if chosen.is_accompanied => {
                accompanied.push((chosen, full_price.saturating_sub(price)))
            }
            Some(_) if price == 0 && full_price > 0 => (),
            _ => company = company.max(Some(full_price)),
        }
    }
    accompanied
        .into_iter()
        .find(|(_, reduction)| Some(*reduction) > company)
        .map(|(chosen, _)| chosen)
}
