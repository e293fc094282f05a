//! Receipt numbers. They are consecutive within an event, except across a restore.
//!
//! Nobody knows how many numbers a restore has lost, or how often the same backup was restored
//! before. So the numbers continue above all that the event could have issued from its creation
//! until the restore.

use crate::model::orders::Receipt;
use crate::seats::SeatLedger;
use crate::seats::transaction::Transaction;
use crate::time::Timestamp;

/// More orders than an event can confirm in a second.
pub(crate) const PER_SECOND_MAX: u64 = 10_000;

impl SeatLedger {
    /// Records a restore. Call it on the state from which the first snapshot of all replicas is
    /// written.
    pub fn mark_restored(&mut self, at: Timestamp) {
        self.restored_at = Some(at);
    }
}

impl Transaction<'_> {
    pub(crate) fn next_receipt(&mut self) -> Receipt {
        let age_ms = self
            .restored_at
            .map_or(0, |at| at.as_millis().saturating_sub(self.sale.id.made_at_ms()));
        self.digest.remove(self.sale.head_hash());
        self.sale.head.receipts =
            self.sale.head.receipts.max(age_ms.div_ceil(1000) * PER_SECOND_MAX) + 1;
        self.digest.add(self.sale.head_hash());
        Receipt { prefix: self.sale.terms.receipt_prefix, serial: self.sale.head.receipts }
    }
}
