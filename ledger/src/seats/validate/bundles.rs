//! Validation of the commands between a bundle and its dates.

use alloc::{format, vec};

use super::{check_areas, check_seats, malformed};
use crate::command::BundleAction;
use crate::feature_level::FeatureLevel;
use crate::ids::EventId;
use crate::limits::{ISSUE_TICKETS_MAX, RENEWALS_MAX};
use crate::model::bundles::{BundleOrder, Places};
use crate::model::orders::TicketPlace;
use crate::outcome::Rejection;
use crate::seats::event::EventSale;
use crate::seats::second_level;

pub(super) fn check(
    action: &BundleAction,
    sale: Option<&EventSale>,
    feature_level: FeatureLevel,
) -> Result<(), Rejection> {
    let seats_max = second_level::bundle_seats_max(feature_level);
    match action {
        BundleAction::Lend { places, .. } | BundleAction::Reduce { to: places, .. } => {
            check_is_date(sale)?;
            check_places(places, sale, seats_max)
        }
        BundleAction::Issue { orders, .. } => {
            check_is_date(sale)?;
            check_orders(orders, sale, second_level::order_tickets_max(feature_level))
        }
        BundleAction::EndLoan { blocked, .. } => {
            check_is_date(sale)?;
            check_places(
                &Places { seats: blocked.clone().unwrap_or_default(), areas: vec![] },
                sale,
                seats_max,
            )
        }
        BundleAction::DateBlocked { seats, .. } => {
            check_places(&Places { seats: seats.clone(), areas: vec![] }, sale, seats_max)
        }
        BundleAction::BlocksReported { .. }
        | BundleAction::CancellationReported { .. }
        | BundleAction::ReportShortage { .. } => check_is_date(sale),
        BundleAction::Lent { places, .. } | BundleAction::GiveBack { places, .. } => {
            check_places(places, sale, seats_max)
        }
        BundleAction::Renew { renewals, extended, .. }
            if renewals.len().max(extended.len()) > RENEWALS_MAX =>
        {
            Err(malformed("/renewals", format!("at most {RENEWALS_MAX}")))
        }
        BundleAction::Renew { .. }
        | BundleAction::Reduced { .. }
        | BundleAction::Issued { .. }
        | BundleAction::Stop
        | BundleAction::LoanEnded { .. }
        | BundleAction::DateCancelled { .. } => Ok(()),
    }
}

/// Checks the dates that a refund names.
pub(crate) fn check_dates(dates: &[EventId], sale: Option<&EventSale>) -> Result<(), Rejection> {
    let Some(sale) = sale else { return Ok(()) };
    let terms = sale.bundle().ok_or_else(|| malformed("/dates", "only a bundle has dates"))?;
    match dates.iter().position(|date| !terms.dates.contains(date)) {
        Some(at) => Err(malformed(format!("/dates/{at}"), "is no date of the bundle")),
        None => Ok(()),
    }
}

/// A cancellation and a dispute cannot be repeated, so they must say which dates are coming.
pub(super) fn check_coming(
    dates: Option<&[EventId]>,
    sale: Option<&EventSale>,
) -> Result<(), Rejection> {
    match dates {
        Some(dates) => check_dates(dates, sale),
        None if sale.and_then(EventSale::bundle).is_none() => Ok(()),
        None => Err(malformed("/dates", "name the coming dates of the bundle")),
    }
}

fn check_is_date(sale: Option<&EventSale>) -> Result<(), Rejection> {
    match sale.and_then(EventSale::bundle) {
        Some(_) => Err(malformed("/event", "a bundle cannot be the date of a bundle")),
        None => Ok(()),
    }
}

fn check_places(places: &Places, sale: Option<&EventSale>, most: usize) -> Result<(), Rejection> {
    if places.seats.len() > most || !places.is_normalised() {
        let detail = format!("at most {most} seats, ascending, without duplicates");
        return Err(malformed("/places", detail));
    }
    check_seats(&places.seats, sale)?;
    check_areas(&places.areas, sale)
}

fn check_orders(
    orders: &[BundleOrder],
    sale: Option<&EventSale>,
    most: u32,
) -> Result<(), Rejection> {
    let tickets = || orders.iter().flat_map(|order| &order.tickets);
    let fits = |order: &BundleOrder| (1..=most as usize).contains(&order.tickets.len());
    if tickets().count() > ISSUE_TICKETS_MAX || !orders.iter().all(fits) {
        let detail = format!("1 to {most} tickets each, and {ISSUE_TICKETS_MAX} in all");
        return Err(malformed("/orders", detail));
    }
    tickets().try_for_each(|ticket| match ticket.place {
        TicketPlace::Seat(seat) => check_seats(&[seat], sale),
        TicketPlace::Area(area) => check_areas(&[(area, 1)], sale),
    })
}
