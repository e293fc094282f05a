//! The accountant's journal: one line for each change of an order's money. A line is the sum of the
//! movements that have the same time and cause, so the lines add up to the takings.

use alloc::sync::Arc;
use alloc::vec::Vec;

use minicbor::{CborLen, Decode, Encode};
use strum::{IntoStaticStr, VariantNames};

use super::{Cause, Movement, Order, Receipt, Takings, TaxRate, Tender};
use crate::ids::OrderId;
use crate::time::Timestamp;

/// What has changed an order's money.
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, Encode, Decode, CborLen, IntoStaticStr, VariantNames,
)]
#[cbor(index_only)]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum JournalKind {
    /// The order was confirmed.
    #[n(0)]
    Sale,
    /// The reserved money could not be captured, which reverses the sale.
    #[n(1)]
    CaptureFailed,
    /// A refund was granted, through the provider or at the box office.
    #[n(2)]
    Refund,
    /// A refund failed, which reverses it.
    #[n(3)]
    RefundFailed,
    /// A refund shrank before the provider had it, because the buyer got the money in another way.
    #[n(4)]
    RefundReduced,
    /// Staff paid the buyer of an online order without the provider.
    #[n(5)]
    PayoutByHand,
    /// A bank began an inquiry or a dispute. The net amount stays.
    #[n(6)]
    DisputeOpened,
    /// An inquiry ended without a chargeback.
    #[n(7)]
    DisputeClosed,
    /// The bank decided for the house. If the dispute was lost before, the money returns.
    #[n(8)]
    DisputeWon,
    #[n(9)]
    DisputeLost,
    /// Any other change, and every change after a sale that was recorded below feature level 3.
    #[n(10)]
    Change,
}

/// One change of an order's money.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct JournalLine {
    #[n(0)]
    pub at: Timestamp,
    #[n(1)]
    pub order: OrderId,
    #[n(2)]
    pub receipt: Receipt,
    /// How the order was paid; `None` = online, by card.
    #[n(3)]
    pub tender: Option<Tender>,
    #[n(4)]
    pub kind: JournalKind,
    /// The provider's id of the payment; empty at the box office.
    #[cbor(n(5), with = "crate::codec::shared")]
    pub payment: Arc<str>,
    /// The provider's id of the refund or dispute; empty if it has none, or none yet.
    #[cbor(n(6), with = "crate::codec::shared")]
    pub reference: Arc<str>,
    /// The money at each rate at which any has moved, first that of the tickets. Tickets and
    /// discounts are not counted.
    #[n(7)]
    pub parts: Vec<(TaxRate, Takings)>,
}

impl Order {
    /// What the refund at this position moved when it was made, as in [`JournalLine::parts`]. Empty
    /// if it moved no money then, or was made below feature level 3.
    pub fn refund_parts(&self, position: usize) -> Vec<(TaxRate, Takings)> {
        let Some(refund) = self.refunds.get(position) else { return Vec::new() };
        let is_own = |cause: &Cause| cause.refund == Some(position as u32);
        let own = self.changes().find(|change| change[0].cause.as_ref().is_some_and(is_own));
        own.filter(|change| change[0].at == refund.requested_at)
            .map_or_else(Vec::new, |change| self.money_by_rate(change.iter().map(|it| it.takings)))
    }

    /// Appends its lines of the wanted times, oldest first.
    pub(crate) fn write_journal(
        &self,
        is_wanted: impl Fn(Timestamp) -> bool,
        lines: &mut Vec<JournalLine>,
    ) {
        let mut write = |at, cause: Option<&Cause>, kind, parts: Vec<_>| {
            if parts.is_empty() {
                return;
            }
            lines.push(JournalLine {
                at,
                order: self.id,
                receipt: self.receipt,
                tender: self.tender(),
                kind,
                payment: self.attempts.last().map(|it| it.reference.clone()).unwrap_or_default(),
                reference: cause.and_then(|cause| self.reference_of(cause)).unwrap_or_default(),
                parts,
            });
        };

        if is_wanted(self.confirmed_at) {
            let parts = self.money_by_rate([self.sum_of_sale()].into_iter());
            write(self.confirmed_at, None, JournalKind::Sale, parts);
        }
        for change in self.changes().filter(|change| is_wanted(change[0].at)) {
            let cause = change[0].cause.as_ref();
            let kind = cause.map_or(JournalKind::Change, |cause| cause.kind);
            write(
                change[0].at,
                cause,
                kind,
                self.money_by_rate(change.iter().map(|it| it.takings)),
            );
        }
    }

    /// The movements of each change after the sale. No list is empty.
    fn changes(&self) -> impl Iterator<Item = &[Movement]> {
        self.adjustments.chunk_by(|left, right| left.at == right.at && left.cause == right.cause)
    }

    fn money_by_rate(&self, moved: impl Iterator<Item = Takings>) -> Vec<(TaxRate, Takings)> {
        let mut sums = [self.tax, self.fee_rate()].map(|rate| (rate, Takings::default()));
        for takings in moved {
            let money = Takings { tickets: 0, refunded_tickets: 0, discounts: 0, ..takings };
            sums.iter_mut().zip(self.by_rate(money)).for_each(|(sum, part)| sum.1 += part.1);
        }
        sums.into_iter().filter(|(_, sum)| *sum != Takings::default()).collect()
    }

    fn reference_of(&self, cause: &Cause) -> Option<Arc<str>> {
        match cause.refund {
            Some(position) => Some(self.refunds.get(position as usize)?.reference.clone()),
            None => cause.dispute.clone(),
        }
    }
}
