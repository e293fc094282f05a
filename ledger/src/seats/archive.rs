//! Moves settled events out of memory, and back. An event is in memory as a whole or not at all, so
//! no other rule knows about the archive.
//!
//! ```text
//!  in memory -- Archive: every replica has the file,    --> a stub
//!               the event is unchanged and settled
//!  a stub    -- Recall, piece by piece: the content has --> in memory
//!               the digest that the stub expects
//! ```
//! Apply never reads a file: the content comes back through the log. See
//! `docs/decisions/0030-past-events-are-files.md`.

pub mod stubs;

use alloc::format;
use alloc::sync::Arc;
use alloc::vec::Vec;

use super::SeatLedger;
use super::booking::lifecycle::not_found;
use super::event::EventSale;
use super::payments::pay::wrong;
use super::validate::event_of;
use crate::command::{
    ArchiveCommand, ArchiveFile, BundleAction, PaymentCommand, QueueCommand, SaleSummary,
    SeatCommand,
};
use crate::digest::Digest;
use crate::ids::{ArchiveId, EventId, OrderId};
use crate::model::change::Change;
use crate::model::orders::{Attempt, MonthSum, Order};
use crate::model::promos::PromoAction;
use crate::model::tickets::TicketAction;
use crate::outcome::Rejection;
use crate::states::{RefundState, SaleState};
use crate::time::Timestamp;
use stubs::{Stub, Stubs};

/// The event that a command brings back if it is archived: staff and the payment provider do,
/// buyers and gates do not. The queue and the promo codes of a past event matter only to staff,
/// whose commands are audited.
#[deny(clippy::wildcard_enum_match_arm)]
pub(super) fn event_to_recall(command: &SeatCommand) -> Option<EventId> {
    use PromoAction::{Allocate, Change, Create, Duplicate};
    let recalls = match command {
        SeatCommand::Audited(audited) => return event_of(&audited.command),
        SeatCommand::Confirm { .. } | SeatCommand::SetTerms { .. } | SeatCommand::Import { .. } => {
            true
        }
        SeatCommand::Payment(command) => match command {
            PaymentCommand::Refund { .. }
            | PaymentCommand::RefundNext { .. }
            | PaymentCommand::RepeatRefunds { .. }
            | PaymentCommand::EndExchange { .. }
            | PaymentCommand::Queue { .. } => false,
            PaymentCommand::Note { .. }
            | PaymentCommand::Voided { .. }
            | PaymentCommand::CaptureFailed { .. }
            | PaymentCommand::RefundsReported { .. }
            | PaymentCommand::RefundRefused { .. }
            | PaymentCommand::RefundReplaced { .. }
            | PaymentCommand::CloseDebt { .. }
            | PaymentCommand::SellInPerson { .. }
            | PaymentCommand::Dispute { .. } => true,
        },
        SeatCommand::Bundle { action, .. } => match action {
            // A date must remember both ends of a loan, and a bundle must return the parts.
            BundleAction::Lend { .. }
            | BundleAction::EndLoan { .. }
            | BundleAction::DateCancelled { .. } => true,
            // The date may get a new start, and then a returned ticket must not admit.
            BundleAction::Issue { orders, .. } => {
                orders.iter().flat_map(|order| &order.tickets).any(|ticket| ticket.void)
            }
            BundleAction::Lent { .. }
            | BundleAction::Reduce { .. }
            | BundleAction::Reduced { .. }
            | BundleAction::DateBlocked { .. }
            | BundleAction::BlocksReported { .. }
            | BundleAction::Issued { .. }
            | BundleAction::Renew { .. }
            | BundleAction::GiveBack { .. }
            | BundleAction::ReportShortage { .. }
            | BundleAction::Stop
            | BundleAction::LoanEnded { .. }
            | BundleAction::CancellationReported { .. } => false,
        },
        SeatCommand::Ticket { action, .. } => match action {
            TicketAction::Scan(_)
            | TicketAction::SetGate { .. }
            | TicketAction::SetGateSections { .. }
            | TicketAction::AddScanner { .. }
            | TicketAction::UndoScan { .. }
            | TicketAction::Offer { .. }
            | TicketAction::Withdraw { .. }
            | TicketAction::Claim { .. }
            | TicketAction::Reissue { .. }
            | TicketAction::ReissueAll { .. }
            | TicketAction::ChangeSeats(_)
            | TicketAction::Decline { .. }
            | TicketAction::EraseReasons { .. } => false,
        },
        SeatCommand::Queue(
            QueueCommand::Create { .. }
            | QueueCommand::Join { .. }
            | QueueCommand::Close { .. }
            | QueueCommand::Draw { .. }
            | QueueCommand::Enter { .. }
            | QueueCommand::Admit { .. }
            | QueueCommand::Control { .. }
            | QueueCommand::Restored { .. }
            | QueueCommand::JoinWaitlist { .. }
            | QueueCommand::LeaveWaitlist { .. }
            | QueueCommand::SalesEnd { .. }
            | QueueCommand::Watch { .. }
            | QueueCommand::Void { .. },
        )
        | SeatCommand::Promo {
            action: Create { .. } | Duplicate { .. } | Change { .. } | Allocate { .. },
            ..
        }
        | SeatCommand::PlanChunk(_)
        | SeatCommand::CreateEvent { .. }
        | SeatCommand::SetSale { .. }
        | SeatCommand::Hold { .. }
        | SeatCommand::Extend { .. }
        | SeatCommand::Release { .. }
        | SeatCommand::PayBegin { .. }
        | SeatCommand::PayFail { .. }
        | SeatCommand::PayUnknown { .. }
        | SeatCommand::Captured { .. }
        | SeatCommand::Void { .. }
        | SeatCommand::Block { .. }
        | SeatCommand::Reservation { .. }
        | SeatCommand::Reprice { .. }
        | SeatCommand::SetDates { .. }
        | SeatCommand::ExpireReservations { .. }
        | SeatCommand::SetPolicy { .. }
        | SeatCommand::SetCapacity { .. }
        | SeatCommand::SetTypes { .. }
        | SeatCommand::OutboxAck { .. }
        | SeatCommand::Pulse
        | SeatCommand::Raise(_)
        | SeatCommand::Archive(
            ArchiveCommand::Archive { .. } | ArchiveCommand::Recall { .. } | ArchiveCommand::Fence,
        ) => false,
    };
    event_of(command).filter(|_| recalls)
}

impl SeatLedger {
    pub fn stubs(&self) -> &Stubs {
        &self.stubs
    }

    /// Whether the event is in memory or archived.
    pub fn has_event(&self, event: EventId) -> bool {
        self.events.contains_key(&event) || self.stubs.get(event).is_some()
    }

    /// The figures of a sale, in memory or archived.
    pub fn summary(&self, event: EventId) -> Option<SaleSummary> {
        self.event(event)
            .map(EventSale::summary)
            .or_else(|| self.stubs.archived(event).map(Stub::summary))
    }

    /// Why a command is refused whose event is not in memory.
    pub(super) fn absent(&self, event: EventId, command: &SeatCommand) -> Rejection {
        match (self.stubs.archived(event), command) {
            (None, _) => not_found("event"),
            (Some(stub), SeatCommand::Hold { .. }) => {
                Rejection::SaleNotOpen { state: stub.final_state(), opens_at: None }
            }
            (Some(_), _) => Rejection::Archived,
        }
    }

    pub(super) fn run_archive(
        &mut self,
        command: &ArchiveCommand,
        changes: &mut Vec<Change>,
    ) -> Result<(), Rejection> {
        match *command {
            ArchiveCommand::Archive { event, file, digest, fences, ref months, ref sums } => {
                self.archive(event, file, digest, fences, (months.clone(), sums.clone()), changes)
            }
            ArchiveCommand::Recall { event, file, offset, ref bytes } => {
                self.recall(event, file, offset, bytes, changes)
            }
            ArchiveCommand::Fence => {
                self.stubs.fence();
                Ok(())
            }
        }
    }

    fn archive(
        &mut self,
        event: EventId,
        file: ArchiveFile,
        digest: Digest,
        fences: u64,
        (months, sums): (Option<Vec<u32>>, Option<Vec<MonthSum>>),
        changes: &mut Vec<Change>,
    ) -> Result<(), Rejection> {
        if self.stubs.archived(event).is_some() {
            return Ok(());
        }
        let sale = self.events.get(&event).ok_or_else(|| not_found("event"))?;
        if fences != self.stubs.fences() {
            return Err(wrong("a node joined while the event's file was written: try again"));
        }
        if self
            .outbox
            .targets()
            .any(|target| self.outbox.records(target).any(|(_, record)| record.event() == event))
        {
            return Err(wrong(
                "tickets or orders of the event are on their way to their owners: try again",
            ));
        }
        sale.check_settled(self.now.at)?;
        if sale.recount_digest().digest() != digest {
            return Err(wrong("the event changed while its file was written: try again"));
        }

        let stub = Stub::of(sale, file, months, sums, self.stubs.get(event));
        self.stubs.put(stub);
        self.events.remove(&event);
        self.digest.remove(digest.0);
        // A settled event has nothing else on the schedule.
        if let Some(schedule) = &mut self.schedule {
            schedule.ended.retain(|ended| ended.event != event);
            schedule.watched.remove(&event);
            schedule.offers.retain(|(_, of, _)| *of != event);
        }
        changes.push(Change::Archive { event });
        Ok(())
    }

    fn recall(
        &mut self,
        event: EventId,
        file: ArchiveId,
        offset: u32,
        bytes: &[u8],
        changes: &mut Vec<Change>,
    ) -> Result<(), Rejection> {
        let Some(stub) = self.stubs.archived(event).filter(|stub| stub.file.id == file).cloned()
        else {
            return Ok(());
        };
        if offset as usize != self.stubs.recalled_bytes(event) || bytes.is_empty() {
            return Ok(());
        }
        self.stubs.add_piece(event, bytes);
        if self.stubs.recalled_bytes(event) < stub.file.bytes as usize {
            return Ok(());
        }

        let content = self.stubs.take_pieces(event);
        let sale = self
            .decode_event(&content, stub.file.digest)
            .map_err(|error| wrong(&format!("the archived event is damaged: {error}")))?;
        self.digest.add(stub.file.digest.0);
        if let Some(schedule) = &mut self.schedule {
            schedule.note_sale(&sale);
        }
        self.events.insert(event, Arc::new(sale));
        self.stubs.put(Stub { is_archived: false, recalled_at: self.now.at, ..stub });
        changes.push(Change::Archive { event });
        self.replace_demand(event, changes);
        Ok(())
    }
}

impl EventSale {
    /// Checks that nothing about the event waits for a buyer, the payment provider or staff. Reads
    /// all orders.
    ///
    /// # Errors
    /// [`Rejection::WrongState`], with what is still open.
    pub fn check_settled(&self, now: Timestamp) -> Result<(), Rejection> {
        if let Some((hold, _)) = self.holds.sorted().into_iter().find(|(_, hold)| hold.is_live()) {
            return Err(wrong(&format!("the event is not settled: {hold} holds seats")));
        }
        if let Some((ticket, _)) = self
            .book
            .holders
            .sorted()
            .into_iter()
            .find(|(ticket, _)| self.live_offer(**ticket, now).is_some())
        {
            return Err(wrong(&format!(
                "the event is not settled: {ticket} is offered to someone"
            )));
        }
        self.check_loans_settled()?;
        match self.orders().find_map(|order| Some((order.id, self.open_business(order)?))) {
            Some((order, what)) => Err(wrong(&format!("the event is not settled: {order} {what}"))),
            None => Ok(()),
        }
    }

    fn open_business(&self, order: &Order) -> Option<&'static str> {
        Some(match () {
            () if order.attempts.iter().any(Attempt::is_open) => "has a payment in progress",
            () if order.refunds.iter().any(|refund| refund.state == RefundState::Requested) => {
                "has a refund in progress"
            }
            () if order.is_exchange_due() => "has an exchange in progress",
            () if order.owed() > 0 => "has a refund that is still owed: pay it, or write it off",
            () if order.has_undecided_dispute() => "has an undecided dispute",
            () if self.is_refund_due(order) => "must still be refunded",
            () => return None,
        })
    }
}

impl Stub {
    fn of(
        sale: &EventSale,
        file: ArchiveFile,
        months: Option<Vec<u32>>,
        sums: Option<Vec<MonthSum>>,
        before: Option<&Self>,
    ) -> Self {
        let orders = sale.orders.sorted();
        let orders = orders
            .first()
            .zip(orders.last())
            .map_or((OrderId(0), OrderId(0)), |(first, last)| (*first.0, *last.0));
        Self {
            event: sale.id,
            is_archived: true,
            recalled_at: before.map_or(Timestamp(0), |before| before.recalled_at),
            file,
            earlier_files: before
                .into_iter()
                .flat_map(Self::files)
                .map(|listed| listed.id)
                .filter(|id| *id != file.id)
                .collect(),
            state: sale.state(),
            totals: sale.totals(),
            from_price: sale.from_price(),
            has_queue: sale.queue().is_some(),
            orders,
            revenue: sale.revenue(),
            months,
            sums,
        }
    }

    /// The state of the sale as buyers see it: it is over, even if nobody closed it.
    pub fn final_state(&self) -> SaleState {
        if self.state == SaleState::Cancelled { SaleState::Cancelled } else { SaleState::Closed }
    }
}
