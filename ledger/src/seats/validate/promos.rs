//! Validation of commands about promo codes and allocations.

use alloc::format;
use alloc::vec::Vec;

use super::{EventSale, check_areas, check_seats, first_repeat, malformed};
use crate::limits::{BLOCK_SEATS_MAX, PRICE_MAX};
use crate::model::promos::{
    ALLOCATION_CHARS_MAX, BPS_MAX, DUPLICATES_MAX, Discount, PromoAction, PromoTerms, is_normalized,
};
use crate::outcome::Rejection;

/// See `check` in the parent module.
pub(super) fn check(action: &PromoAction, sale: Option<&EventSale>) -> Result<(), Rejection> {
    match action {
        PromoAction::Create { code, terms, currency } => {
            check_code("/code", code)?;
            if sale.zip(*currency).is_some_and(|(sale, currency)| sale.terms.currency != currency) {
                return Err(malformed("/currency", "the event is sold in another currency"));
            }
            check_terms(terms)
        }
        PromoAction::Change { code, terms, .. } => {
            check_code("/code", code).and(terms.as_ref().map_or(Ok(()), check_terms))
        }
        PromoAction::Duplicate { code, codes } => {
            check_code("/code", code)?;
            if !(1..=DUPLICATES_MAX).contains(&codes.len()) {
                return Err(malformed("/codes", format!("1 to {DUPLICATES_MAX} are allowed")));
            }
            codes.iter().try_for_each(|code| check_code("/codes", code))?;
            match first_repeat(&Vec::from_iter(codes)) {
                Some(at) => Err(malformed(format!("/codes/{at}"), "the code is listed twice")),
                None => Ok(()),
            }
        }
        PromoAction::Allocate { name, seats, areas, .. } => {
            check_name("/name", name)?;
            if (seats.is_empty() && areas.is_empty()) || seats.len() > BLOCK_SEATS_MAX {
                return Err(malformed(
                    "/seats",
                    format!("{} seats: 1 to {BLOCK_SEATS_MAX} are allowed", seats.len()),
                ));
            }
            check_seats(seats, sale)?;
            check_areas(areas, sale)
        }
    }
}

/// Checks that a promo code is in its normal form.
pub(super) fn check_code(pointer: &str, code: &str) -> Result<(), Rejection> {
    if is_normalized(code) {
        Ok(())
    } else {
        Err(malformed(pointer, "3 to 40 letters, digits, - and _"))
    }
}

fn check_name(pointer: &str, name: &str) -> Result<(), Rejection> {
    let fits = !name.trim().is_empty() && name.chars().count() <= ALLOCATION_CHARS_MAX;
    if fits {
        Ok(())
    } else {
        Err(malformed(pointer, format!("1 to {ALLOCATION_CHARS_MAX} characters")))
    }
}

fn check_terms(terms: &PromoTerms) -> Result<(), Rejection> {
    match terms.discount {
        Discount::Percent(bps) if bps == 0 || bps > BPS_MAX => {
            return Err(malformed("/percent_bps", "from 1 to 10,000 basis points"));
        }
        Discount::Fixed(amount) if amount == 0 || amount > PRICE_MAX => {
            return Err(malformed("/amount", format!("from 1 to {PRICE_MAX} minor units")));
        }
        Discount::None
            if terms.allocation.is_none() && !terms.is_presale() && !terms.is_personal() =>
        {
            return Err(malformed("", "a code must give a discount, open an allocation, or both"));
        }
        Discount::None if terms.budget.is_some() => {
            return Err(malformed("/budget", "a budget needs a discount"));
        }
        _ => (),
    }
    terms.allocation.as_deref().map_or(Ok(()), |name| check_name("/allocation", name))?;
    let limits = [
        ("/uses_max", terms.uses_max),
        ("/per_user_max", terms.per_user_max),
        ("/tickets_max", terms.tickets_max),
    ];
    if let Some((pointer, _)) = limits.into_iter().find(|(_, most)| *most == Some(0)) {
        return Err(malformed(pointer, "at least 1"));
    }
    if terms.is_presale() && terms.from.is_none() {
        return Err(malformed("/from", "a presale needs the time at which it begins"));
    }
    if terms.budget == Some(0) {
        return Err(malformed("/budget", "at least 1 minor unit"));
    }
    if terms.from.zip(terms.until).is_some_and(|(from, until)| from >= until) {
        return Err(malformed("/until", "must be later than from"));
    }
    Ok(())
}
