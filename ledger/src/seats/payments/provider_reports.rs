//! Refunds and disputes as the provider reports them. The provider is the truth about money, so the
//! order follows the reports.
//!
//! Reports may be late, repeated or out of order: each refund and dispute only moves forward, and
//! void tickets stay void.

use alloc::vec::Vec;

use super::pay::{Decision, wrong};
use super::refund::CHARGE_DISPUTED;
use super::refund_quote::sum_of;
use crate::command::{Delivery, Incident, IncidentKind};
use crate::digest::RecordHasher;
use crate::ids::{EventId, OrderId, RefundId, TicketId};
use crate::model::change::Change;
use crate::model::orders::{
    Actor, DISPUTES_MAX, DashboardMatch, Dispute, DisputeState, INSUFFICIENT_FUNDS, Order, Refund,
    RefundReport, is_rate_difference, push_exact,
};
use crate::outcome::{Rejection, Reply, SeatOutcome};
use crate::seats::booking::lifecycle::not_found;
use crate::seats::event::EventSale;
use crate::seats::transaction::Transaction;
use crate::seats::{first_level, third_level};
use crate::states::RefundState;
use crate::time::Timestamp;

impl Transaction<'_> {
    /// Records the provider's refunds of an order, oldest first. A refund that the buyer or staff
    /// asked for voids only the tickets that it names. All tickets become void if a refund that was
    /// made at the provider, or that a restore has lost, leaves nothing of the payment.
    pub(crate) fn record_refunds(&mut self, id: OrderId, reports: &[RefundReport]) -> Decision {
        let mut order = self.captured_order(id)?;
        let mut void = Vec::new();
        let mut may_void_all = Vec::new();
        for report in reports {
            reopen_settled(&mut order, report, self.now.at);
            let known = order.refunds.len();
            let owed = order.unpaid_refunds();
            self.merge_or_settle(&mut order, report, &mut void);
            let added = order.refunds.get(known);
            // A return proves that parts of a bundle outlived the earlier refunds.
            if added.is_some_and(|added| added.returned.is_some()) {
                may_void_all.clear();
                continue;
            }
            // A refund that only pays a debt repeats an earlier one, which has named its tickets.
            // What staff "paid in another way" does not count, because it may be this very refund.
            let takes_the_rest =
                order.refunded_at_provider() >= order.total && report.amount > owed;
            let added = added.filter(|added| added.by == Actor::System || takes_the_rest);
            may_void_all.extend(added.map(|added| added.id));
        }

        if order.refunded_at_provider() > order.total {
            return Err(wrong("the refunds are more than the payment"));
        }
        let mut rest = order.valid_ordinals();
        rest.retain(|ordinal| !void.contains(ordinal));
        let is_all_back =
            order.refunded_at_provider().saturating_add(order.paid_elsewhere()) >= order.total;
        let may_void_all = first_level::refunds_that_may_void_all(self.feature_level, &order)
            .unwrap_or(may_void_all);
        let unasked = order.refunds.iter_mut().rfind(|refund| {
            matches!(refund.by, Actor::Provider | Actor::System)
                && refund.is_at_provider()
                && may_void_all.contains(&refund.id)
        });
        if let Some(refund) = unasked.filter(|_| is_all_back) {
            refund.tickets.extend(&rest);
            refund.tickets.sort_unstable();
            void.extend(rest);
        }
        void.sort_unstable();
        self.store(order, &void)
    }

    /// Like [`merge`], but a refund from the dashboard may be the one that an open refund owes.
    fn merge_or_settle(&self, order: &mut Order, report: &RefundReport, void: &mut Vec<u16>) {
        let may_repeat = !third_level::adds_to_waiting_refunds(self.feature_level)
            && order.refunds.iter().all(|known| *known.reference != report.reference);
        match order.repeated_by(report).filter(|_| may_repeat) {
            Some(position) if order.refunds[position].needs_another_try() => {
                let reference = report.reference.as_str().into();
                order.refunds[position].settle(reference, report.amount, report.state);
            }
            Some(position) => {
                let theirs = Refund {
                    state: report.state,
                    dashboard: Some(DashboardMatch::Repeats(position as u32)),
                    ..made_at_provider(order, &report.reference, report.amount, self.now.at)
                };
                push_exact(&mut order.refunds, theirs);
            }
            None => merge(self.sale, order, report, self.now.at, void),
        }
        order.resolve_repeats();
    }

    /// Records that the provider refused to create a refund of this amount.
    pub(crate) fn record_refusal(
        &mut self,
        id: OrderId,
        refund: RefundId,
        amount: u64,
        code: &str,
        try_number: Option<u32>,
    ) -> Decision {
        let mut order = self.captured_order(id)?;
        let is_disputed = order.is_disputed();
        let known = order
            .refunds
            .iter_mut()
            .find(|known| known.id == refund)
            .ok_or_else(|| not_found("refund"))?;
        let is_present = known.amount == amount && known.present_try() == try_number.unwrap_or(0);
        match try_number {
            _ if !(known.is_unsent() && is_present) => (),
            Some(_) if code == INSUFFICIENT_FUNDS => known.end_unfunded_try(is_disputed),
            _ => known.fail(code),
        }
        self.store(order, &[])
    }

    /// Records a dispute, or its new state. A lost one voids all tickets. The house then owes
    /// what it still has for those that were not used, or for the `coming` dates of a bundle.
    pub(crate) fn record_dispute(
        &mut self,
        id: OrderId,
        dispute: &str,
        state: DisputeState,
        amount: u64,
        coming: &[EventId],
    ) -> Decision {
        let mut order = self.captured_order(id)?;
        let lost_before = order.disputed(DisputeState::Lost);
        let covers_rate_difference =
            (!third_level::owes_every_rest(self.feature_level)).then_some(true);
        let number = match order.disputes.iter().position(|known| &*known.id == dispute) {
            Some(number) if order.disputes[number].state >= state => {
                return Ok(Reply::repeat(SeatOutcome::Done));
            }
            Some(number) => {
                order.disputes[number].state = state;
                order.disputes[number].amount = amount;
                order.disputes[number].covers_rate_difference = covers_rate_difference;
                number
            }
            None => {
                order.disputes.drain(..(order.disputes.len() + 1).saturating_sub(DISPUTES_MAX));
                order.disputes.push(Dispute {
                    id: dispute.into(),
                    state,
                    amount,
                    opened_at: self.now.at,
                    covers_rate_difference,
                });
                order.disputes.len() - 1
            }
        };
        self.changes.push(Change::Dispute { event: self.sale.id, order: id, state });
        self.notify(Incident {
            order: id,
            kind: IncidentKind::Dispute(state),
            amount,
            number: number as u32,
        });
        if state == DisputeState::Open {
            // The provider does the same with the refunds that it holds.
            let waiting = order.refunds.iter_mut().filter(|refund| refund.is_turned_down());
            waiting.for_each(|refund| refund.fail(CHARGE_DISPUTED));
        }
        let void = if state == DisputeState::Lost { order.valid_ordinals() } else { Vec::new() };
        if let Some(terms) = self.sale.bundle().filter(|_| state == DisputeState::Lost) {
            order.return_to_bank(terms, coming, self.now.at);
        }
        if order.disputed(DisputeState::Lost) != lost_before
            && !first_level::debts_ignore_disputes(self.feature_level)
        {
            self.owe_rest_of_chargeback(&mut order);
        }
        self.store(order, &void)
    }

    /// A bank may take back only a part of a payment, or return it to the house later. The buyer
    /// would then have neither tickets nor money, so the difference becomes a failed refund, which
    /// staff pay or write off. A difference that an exchange rate explains is no debt.
    fn owe_rest_of_chargeback(&self, order: &mut Order) {
        // Unsent refunds would otherwise shrink for good.
        let unsent = order.refunds.iter_mut().filter(|refund| refund.is_unsent());
        unsent.for_each(|refund| refund.fail(CHARGE_DISPUTED));
        order.resolve_repeats();

        let is_lost = |ordinal: &u16| {
            self.sale.entries(TicketId::of_order(order.id, *ordinal)) == 0
                && order.refunds.iter().all(|refund| !refund.tickets.contains(ordinal))
        };
        let lost: Vec<u16> = (0..order.tickets.len() as u16).filter(is_lost).collect();
        let worth = sum_of(&order.worths(), &lost);
        let worth = self.sale.bundle().map_or(worth, |_| worth.min(order.returned_to_bank()));
        let taken = order.disputed(DisputeState::Lost);
        let rest = worth.saturating_sub(taken);
        let is_repaid =
            is_rate_difference(worth, taken) && !third_level::owes_every_rest(self.feature_level);
        if rest > 0 && !is_repaid {
            let at = self.now.at;
            let id = order.next_refund_id(at);
            let reason = "a dispute voided the tickets, but did not return this amount";
            let mut debt = Refund::new(id, rest, Actor::Provider, reason, at);
            debt.fail(CHARGE_DISPUTED);
            push_exact(&mut order.refunds, debt);
        }
    }

    /// A copy of an order whose payment was captured.
    fn captured_order(&self, id: OrderId) -> Result<Order, Rejection> {
        let order = self.sale.orders.get(&id).ok_or_else(|| not_found("order"))?;
        order.captured().map(|_| order.clone()).ok_or_else(|| wrong("the money was not captured"))
    }

    /// Stores the refunds and disputes of a changed copy of an order, and voids these tickets.
    /// Tells staff of each new failure, and of what their dashboard has done to a waiting refund.
    fn store(&mut self, mut order: Order, void: &[u16]) -> Decision {
        let id = order.id;
        order.resolve_repeats();
        order.recount_refunds();
        let before = self.sale.orders.get(&id).ok_or_else(|| not_found("order"))?;
        if *before == order && void.is_empty() {
            return Ok(Reply::repeat(SeatOutcome::Done));
        }

        let has_moved = |refund: &Refund| {
            before.refund(refund.id).is_none_or(|known| known.state != refund.state)
        };
        let moved = order.refunds.iter().zip(0_u32..).filter(|(refund, _)| has_moved(refund));
        let moved: Vec<_> = moved
            .map(|(refund, number)| (refund.id, refund.state, refund.amount, number))
            .collect();
        let from_dashboard = dashboard_incidents(before, &order);
        // The buyer would read that a refund has failed, but its repeat pays them.
        let has_lost_repeat = order.repeats() < before.repeats()
            && order.refunded < before.refunded
            && order.owed() <= before.owed()
            && order.state_by_refunds() == before.state;
        let concerns_buyer = !void.is_empty()
            || order.refunded != before.refunded
            || order.state_by_refunds() != before.state;
        let change = |stored: &mut Order| {
            stored.refunds = order.refunds;
            stored.disputes = order.disputes;
            stored.refunded = order.refunded;
            stored.state = stored.state_by_refunds();
        };
        if has_lost_repeat && void.is_empty() {
            self.void_quietly(id, void, change);
        } else if concerns_buyer {
            self.void(id, void, false, change);
        } else {
            self.change_order(id, change);
            self.schedule_refunds(id);
        }

        from_dashboard.into_iter().for_each(|incident| self.notify(incident));
        for (refund, state, amount, number) in moved {
            self.emit_refund(id, refund, state);
            if state == RefundState::Failed {
                self.notify(Incident {
                    order: id,
                    kind: IncidentKind::RefundFailed,
                    amount,
                    number,
                });
            }
        }
        Ok(Reply::first(SeatOutcome::Done))
    }

    pub(super) fn notify(&mut self, incident: Incident) {
        let record = Delivery::Incident { event: self.sale.id, incident };
        self.deliver(record.user(), [record]);
    }
}

/// The refunds that a change has settled or doubled.
fn dashboard_incidents(before: &Order, after: &Order) -> Vec<Incident> {
    let incident = |(position, refund): (usize, &Refund)| {
        let was_settled = before.refunds.get(position).is_some_and(Refund::is_settled_by_dashboard);
        let kind = if refund.is_settled_by_dashboard() && !was_settled {
            IncidentKind::RefundSettled
        } else if after.is_doubled(position) && !before.is_doubled(position) {
            IncidentKind::RefundDoubled
        } else {
            return None;
        };
        Some(Incident { order: after.id, kind, amount: refund.amount, number: position as u32 })
    };
    after.refunds.iter().enumerate().filter_map(incident).collect()
}

/// Separates a settled refund from the dashboard's again, if the report is about a try of ours that
/// was under way, or says that the balance has not covered the dashboard's refund either.
fn reopen_settled(order: &mut Order, report: &RefundReport, at: Timestamp) {
    let is_meant = |ours: &Refund| {
        ours.is_settled_by_dashboard()
            && (report.refund == Some(ours.id) || *ours.reference == report.reference)
    };
    let position = order.refunds.iter().position(is_meant);
    let Some(position) = position.filter(|_| !order.is_ended_try(report)) else { return };
    let is_unfunded = report.state == RefundState::Failed && report.code == INSUFFICIENT_FUNDS;
    let is_disputed = order.is_disputed();
    let ours = &order.refunds[position];
    let theirs = Refund {
        state: ours.state,
        code: ours.code.clone(),
        dashboard: Some(DashboardMatch::Repeats(position as u32)),
        ..made_at_provider(order, &ours.reference, ours.amount, at)
    };

    let ours = &mut order.refunds[position];
    match (report.refund, is_unfunded) {
        (Some(_), true) => ours.try_number = report.try_number.map(|ended| ended.saturating_add(1)),
        (Some(_), false) => {
            ours.wait_again();
            push_exact(&mut order.refunds, theirs);
        }
        (None, true) if ours.state == RefundState::Requested && !is_disputed => ours.wait_again(),
        (None, _) => (),
    }
}

/// A new refund with this id of the provider, which boxoffice has not asked for.
fn made_at_provider(order: &Order, reference: &str, amount: u64, at: Timestamp) -> Refund {
    let hash = RecordHasher::new(0).bytes(reference.as_bytes()).finish();
    let id = RefundId::new(at.as_millis(), order.id.slot(), hash);
    Refund {
        reference: reference.into(),
        ..Refund::new(id, amount, Actor::Provider, "refunded at the payment provider", at)
    }
}

/// Merges one report into an order. Adds the tickets that it voids to `void`.
fn merge(
    sale: &EventSale,
    order: &mut Order,
    report: &RefundReport,
    at: Timestamp,
    void: &mut Vec<u16>,
) {
    if order.is_ended_try(report) {
        return;
    }
    let is_lost = report.refund.is_some_and(|id| order.refund(id).is_none());
    let is_unfunded = report.state == RefundState::Failed && report.lacks_funds();
    if !order.refunds.iter().any(|known| *known.reference == report.reference) {
        match order
            .refunds
            .iter_mut()
            .find(|known| Some(known.id) == report.refund && known.reference.is_empty())
        {
            // Staff may have paid its debt since, so it must not be sent again.
            Some(ours) if ours.state != RefundState::Requested && is_unfunded => return,
            // The provider's amount counts. The refund may have shrunk or been refused while an
            // earlier request was under way.
            Some(ours) => {
                ours.reference = report.reference.as_str().into();
                ours.try_number = report.try_number.filter(|number| *number > 0);
                ours.amount = report.amount;
                ours.state = RefundState::Requested;
                ours.code = Default::default();
                ours.owed = 0;
            }
            // A restore has lost a refund that still waits.
            None if is_lost && report.lacks_funds() => {
                let open = RefundReport { state: RefundState::Requested, ..report.clone() };
                add(sale, order, &open, at, void);
            }
            None => return add(sale, order, report, at, void),
        }
    }
    let is_disputed = order.is_disputed();
    let Some(known) = order.refunds.iter_mut().find(|known| *known.reference == report.reference)
    else {
        return;
    };
    let is_open_try = known.state == RefundState::Requested && report.refund == Some(known.id);
    match report.state {
        RefundState::Failed if is_open_try && is_unfunded => known.end_unfunded_try(is_disputed),
        RefundState::Requested if is_open_try => {
            known.code = if report.lacks_funds() { INSUFFICIENT_FUNDS } else { "" }.into();
        }
        state if !known.is_before(state) => (),
        RefundState::Failed => known.fail(&report.code),
        state => (known.state, known.code) = (state, Default::default()),
    }
}

/// Adds a refund that the order does not have: it was made at the provider, or by this cluster
/// after the backup that it was restored from.
fn add(
    sale: &EventSale,
    order: &mut Order,
    report: &RefundReport,
    at: Timestamp,
    void: &mut Vec<u16>,
) {
    let mut refund = match report.refund.filter(|id| order.refund(*id).is_none()) {
        Some(id) => Refund {
            try_number: report.try_number.filter(|number| *number > 0),
            ..Refund::new(
                id,
                report.amount,
                Actor::System,
                "refunded after the restored backup",
                at,
            )
        },
        None => made_at_provider(order, &report.reference, report.amount, at),
    };
    refund.reference = report.reference.as_str().into();
    refund.state = report.state;
    let mut ended = report.tickets.clone();
    let mut shrunk = Vec::new();
    if let Some((terms, parts)) = sale.bundle().zip(report.parts.as_deref()) {
        let returned;
        (returned, shrunk) = order.take_over_parts(terms, parts);
        ended.extend(order.tickets_ended_by(terms, &returned));
        refund.returned = Some(returned.into());
    }
    refund.tickets = order.valid_ordinals();
    refund.tickets.retain(|ordinal| ended.contains(ordinal) && !void.contains(ordinal));
    void.extend(&refund.tickets);
    match report.state {
        RefundState::Failed if refund.is_free_amount() => refund.code = report.code.as_str().into(),
        RefundState::Failed => refund.fail(&report.code),
        _ if refund.is_free_amount() => order.make_up(report.amount),
        _ => (),
    }
    push_exact(&mut order.refunds, refund);
    if let Some(terms) = sale.bundle() {
        order.requote_returns(terms, &shrunk);
    }
}
