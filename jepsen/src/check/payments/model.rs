//! What a sold order must look like, derived from the clients' history and the provider's ledger,
//! not from the cluster's own refunds.
//!
//! - A ticket is void once a refund that named it was acknowledged, even if that refund fails.
//! - All tickets are void once a dispute is lost, or once a refund that was made at the provider
//!   itself leaves nothing of the payment, unless it only pays a debt or a refund that waited.
//! - Nothing else voids a ticket.
//! - The buyer gets the price of each returned ticket once, or the order shows it as owed.
//!   Its share of earlier goodwill counts towards that price.

use std::collections::BTreeSet;

use super::{Case, Finding, PRICE, cents, items, text};
use crate::history::{Kind, Op};
use crate::provider::{Intent, Refund};

pub(super) fn findings(case: &Case<'_>) -> Vec<Finding> {
    let acknowledged: Vec<&Op> =
        case.ops.iter().copied().filter(|op| op.f == "refund" && op.end == Kind::Ok).collect();
    let returned: BTreeSet<&str> =
        acknowledged.iter().flat_map(|op| items(&op.asked["tickets"])).map(text).collect();
    let mut found = check_tickets(case, &returned);
    found.extend(check_requests(case, &acknowledged));
    if case.is_captured() {
        found.extend(check_worth(case, &acknowledged));
        let goodwill = acknowledged.iter().filter_map(|op| op.asked["goodwill"].as_u64()).sum();
        found.extend(check_payout(case, returned.len() as u64 * PRICE, goodwill));
    }
    found
}

fn check_tickets(case: &Case<'_>, returned: &BTreeSet<&str>) -> Vec<Finding> {
    // The provider has no record of the refunds that it refused.
    let debt_max: u64 = failed_amounts(case).sum();
    let settles_ours = |made_there: &Refund| {
        let mut shown = items(&case.order["refunds"]);
        shown.find(|one| one["provider_id"] == made_there.id).is_some_and(|one| {
            case.ops.iter().any(|op| op.got["refund"].is_string() && op.got["refund"] == one["id"])
        })
    };
    let is_reversed = |intent: &&Intent| {
        let alive = intent.refunds.iter().filter(|refund| !refund.has_failed());
        intent.charged_back > 0
            || taker_of_the_rest(intent, alive)
                .is_some_and(|last| last.amount > debt_max && !settles_ours(last))
    };
    let are_all_void = !case.is_captured() || case.intents.iter().any(is_reversed);

    // The nodes may have seen it before one of the refunds failed, or not.
    let may_all_be_void = case.intents.iter().any(|intent| was_all_back(intent));
    let mut found = Vec::new();
    if case.tickets.len() as u64 * PRICE != cents(&case.order["total"]) {
        found.push((
            "tickets_are_not_the_order",
            format!("its buyer has {} tickets for {}", case.tickets.len(), case.order["total"]),
        ));
    }

    for ticket in &case.tickets {
        let is_void = are_all_void || returned.contains(ticket.id.as_str());
        let name = if is_void && (ticket.is_valid || !ticket.is_revoked) {
            "ticket_without_money"
        } else if !is_void && !may_all_be_void && (!ticket.is_valid || ticket.is_revoked) {
            "ticket_void_without_reason"
        } else if ticket.is_valid == ticket.is_revoked {
            "gates_and_buyer_differ"
        } else {
            continue;
        };
        found.push((
            name,
            format!(
                "{}: valid for its buyer = {}, revoked at the gates = {}",
                ticket.id, ticket.is_valid, ticket.is_revoked
            ),
        ));
    }
    found
}

/// The amount of each failed refund that the order shows, in cents.
fn failed_amounts(case: &Case<'_>) -> impl Iterator<Item = u64> {
    let failed = items(&case.order["refunds"]).filter(|refund| refund["state"] == "failed");
    failed.map(|refund| cents(&refund["amount"]))
}

/// The last of these refunds, if it was made at the provider and they return the whole payment.
fn taker_of_the_rest<'a>(
    intent: &Intent,
    refunds: impl Iterator<Item = &'a Refund> + Clone,
) -> Option<&'a Refund> {
    let total: u64 = refunds.clone().map(|refund| refund.amount).sum();
    refunds.last().filter(|last| last.refund.is_none() && total == intent.captured)
}

/// Whether a refund that was made at the provider left nothing when it was created.
fn was_all_back(intent: &Intent) -> bool {
    intent.refunds.iter().enumerate().any(|(place, newest)| {
        let is_alive = |refund: &&Refund| {
            !refund.has_failed_at_once()
                && refund.failed_ms.is_none_or(|at| at >= newest.created_ms)
        };
        taker_of_the_rest(intent, intent.refunds[..=place].iter().filter(is_alive)).is_some()
    })
}

/// Each refund that the cluster made at the provider was asked for, and is paid once.
fn check_requests(case: &Case<'_>, acknowledged: &[&Op]) -> Vec<Finding> {
    let mut found = Vec::new();
    if case.has_open_dispute() && cents(&case.order["owed"]) > 0 {
        found.push(("owed_during_dispute", "staff are told to pay what a bank may pay".into()));
    }
    let mut paid = BTreeSet::new();
    for (id, refund) in
        case.refunds().filter_map(|refund| Some((refund.refund.as_deref()?, refund)))
    {
        if !acknowledged.iter().any(|op| op.got["refund"] == id) {
            found.push((
                "refund_without_request",
                format!("no client was told of {id}, which is {} at the provider", refund.id),
            ));
        }
        if !refund.has_failed() && !paid.insert(id) {
            found.push((
                "refunded_twice",
                format!("the provider paid {id} again, as {}", refund.id),
            ));
        }
    }
    found
}

/// No ticket gets back its share of earlier goodwill again. Orders with a failed refund are left to
/// [`check_payout`], because their goodwill may have paid a debt.
fn check_worth(case: &Case<'_>, acknowledged: &[&Op]) -> Option<Finding> {
    if failed_amounts(case).next().is_some() {
        return None;
    }
    let paid = |op: &Op| {
        let id = Some(text(&op.got["refund"]));
        case.refunds().find(|one| one.refund.as_deref() == id).map_or(0, |one| one.amount)
    };
    // Rounding can take a cent from a share.
    let share = |op: &&Op| (paid(op) / case.tickets.len().max(1) as u64).saturating_sub(1);
    acknowledged.iter().find_map(|op| {
        let count = op.asked["tickets"].as_array()?.len() as u64;
        // A request with an unknown outcome is repeated later, as another operation.
        let invoked =
            case.ops.iter().filter(|one| one.asked == op.asked).map(|one| one.from).min()?;
        let earlier =
            acknowledged.iter().filter(|one| one.asked["goodwill"].is_u64() && one.to < invoked);
        let worth = count * PRICE.saturating_sub(earlier.map(share).sum());
        let amount = paid(op);
        let detail = format!("{amount} was refunded for tickets that had at most {worth} left");
        (amount > worth).then_some(("goodwill_paid_again", detail))
    })
}

/// `returned` is the price of the returned tickets, and `goodwill` what staff refunded in addition.
/// Retries add to neither.
fn check_payout(case: &Case<'_>, returned: u64, goodwill: u64) -> Option<Finding> {
    let sum = |is_meant: fn(&Refund) -> bool| {
        case.refunds().filter(|refund| is_meant(refund)).map(|refund| refund.amount).sum::<u64>()
    };
    let promised = cents(&case.order["owed"]) + cents(&case.order["withheld"]) + case.postponed();
    let charged_back: u64 = case.intents.iter().map(|intent| intent.charged_back).sum();
    let in_any_way = sum(|refund| !refund.has_failed()) + charged_back + promised;
    if in_any_way < returned {
        return Some((
            "buyer_has_neither_ticket_nor_money",
            format!("tickets for {returned} were returned, but {in_any_way} is paid or owed"),
        ));
    }

    // Staff may also repeat a failed refund that was made at the provider.
    let most = returned + goodwill + sum(|refund| refund.refund.is_none() && refund.has_failed());
    let by_cluster = sum(|refund| refund.refund.is_some() && !refund.has_failed()) + promised;
    (by_cluster > most).then(|| {
        (
            "refunded_too_much",
            format!("{by_cluster} is paid or owed, but at most {most} was asked for"),
        )
    })
}
