//! Ticket types: reduced prices for the same seat, such as for children. Buyers choose them after
//! the hold; see `seats/booking/typed_prices.rs`.

use alloc::format;
use alloc::string::String;
use core::num::NonZeroU8;

use super::pricing::BPS;
use crate::limits::PRICE_MAX;
use crate::model::invalid_field::InvalidField;
use minicbor::{CborLen, Decode, Encode};
use strum::{IntoStaticStr, VariantNames};

/// The most ticket types of an event, including those that are switched off.
pub const TYPES_MAX: usize = 8;

/// The longest name of a type, in characters.
pub const TYPE_NAME_CHARS_MAX: usize = 40;

/// The longest note for the gate, in characters.
pub const GATE_NOTE_CHARS_MAX: usize = 80;

/// The position of a type in its event's terms, from 1. A ticket without one has the full price.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Encode, Decode, CborLen)]
#[cbor(transparent)]
pub struct TypeNumber(#[n(0)] NonZeroU8);

#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct TicketType {
    /// Unique within the event.
    #[n(0)]
    pub name: String,
    #[n(1)]
    pub price: TypePrice,
    /// The most tickets of this type in one order, at least 1; `None` = no limit.
    #[n(2)]
    pub per_order_max: Option<u32>,
    /// Whether its order must also have a ticket of a type without this condition, or one at the
    /// full price.
    #[n(3)]
    pub is_accompanied: bool,
    /// What the gate shows with such a ticket, such as "Check student card"; may be empty.
    #[n(4)]
    pub gate_note: String,
    /// Whether it can be chosen. Holds and tickets keep a type that is switched off.
    #[n(5)]
    pub is_active: bool,
    /// `Some(true)` if buyers get it only for a companion seat. From feature level 4 on.
    #[n(6)]
    pub is_for_companion_seats: Option<bool>,
}

/// How the price of a type follows from the price of the seat.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
#[cbor(flat)]
pub enum TypePrice {
    /// This share of it, in basis points: 0 to 10,000.
    #[n(0)]
    Percent(#[n(0)] u32),
    /// This amount in minor units, or the price of the seat if that is lower.
    #[n(1)]
    Fixed(#[n(0)] u64),
}

/// One ticket of a hold, before any discount.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct TicketQuote {
    /// The price of the seat when it was held, in minor units.
    #[n(0)]
    pub full_price: u64,
    /// The price for its type, in minor units.
    #[n(1)]
    pub price: u64,
    #[n(2)]
    pub ticket_type: Option<TypeNumber>,
}

/// The condition of a type that a choice breaks.
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, Encode, Decode, CborLen, IntoStaticStr, VariantNames,
)]
#[cbor(index_only)]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum TypeReason {
    #[n(0)]
    TooMany,
    #[n(1)]
    Unaccompanied,
    #[n(2)]
    NoCompanionSeat,
}

impl TypeNumber {
    /// The number of the type at this index of the terms; `None` if there cannot be so many.
    pub fn at(index: usize) -> Option<Self> {
        NonZeroU8::new(u8::try_from(index).ok()?.checked_add(1)?).map(Self)
    }

    /// The type's index in the terms.
    pub fn index(self) -> usize {
        usize::from(self.0.get()) - 1
    }
}

impl TypePrice {
    /// The price for a seat that costs `full`, in minor units. A reduced price is rounded down to a
    /// multiple of `step`; 0 = any amount.
    pub fn of(self, full: u64, step: u64) -> u64 {
        let price = match self {
            Self::Percent(bps) => {
                (u128::from(full) * u128::from(bps.min(BPS)) / u128::from(BPS)) as u64
            }
            Self::Fixed(amount) => amount,
        };
        if price >= full { full } else { price - price % step.max(1) }
    }
}

/// The first invalid field of a list of types, as a JSON pointer relative to the list, and a
/// description.
pub(crate) fn invalid_types_field(types: &[TicketType]) -> Option<InvalidField> {
    if types.len() > TYPES_MAX {
        return Some(InvalidField::new("", format!("at most {TYPES_MAX} types")));
    }
    types.iter().enumerate().find_map(|(at, one)| {
        let (field, detail) = match one.price {
            _ if !(1..=TYPE_NAME_CHARS_MAX).contains(&one.name.chars().count()) => {
                ("name", "1 to 40 characters")
            }
            _ if types[..at].iter().any(|other| other.name == one.name) => {
                ("name", "another type has this name")
            }
            _ if one.gate_note.chars().count() > GATE_NOTE_CHARS_MAX => {
                ("gate_note", "at most 80 characters")
            }
            _ if one.per_order_max == Some(0) => ("per_order_max", "at least 1"),
            TypePrice::Percent(bps) if bps > BPS => ("percent_bps", "at most 10,000 basis points"),
            TypePrice::Fixed(amount) if amount > PRICE_MAX => {
                ("amount", "at most 1,000,000,000,000 minor units")
            }
            _ => return None,
        };
        Some(InvalidField::new(format!("/{at}/{field}"), detail))
    })
}
