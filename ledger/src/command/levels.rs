//! The lowest feature level at which each command may be proposed. The matches have no default, so
//! a new command does not compile until it is listed here. Never add one to a frozen level.
//!
//! Nothing is sold below level 3. Until a cluster has risen to it, nodes propose only the commands
//! of level 1, which operators need: logging in, removing a node, backups and restores. Old logs
//! have other commands at that level too.

use super::{
    AccessCommand, AccountCommand, ArchiveCommand, BlockAction, BundleAction, CatalogCommand,
    Choice, ClusterCommand, Delivery, EmailCommand, ErasureCommand, GuestCommand, ImportAction,
    IncidentKind, KeyCommand, OrderRecord, PasswordCommand, PaymentCommand, QueueCommand,
    ReservationAction, SaleAction, SaleTerms, Scope, SeatCommand, SessionCommand,
};
use crate::feature_level::FeatureLevel;
use crate::limits::{BLOCK_SEATS_MAX, HOLD_ITEMS_MAX};
use crate::model::backup::BackupCommand;
use crate::model::bundles::BundleTerms;
use crate::model::members::MemberCommand;
use crate::model::orders::{ListedOrder, Tender, failure};
use crate::model::promos::PromoAction;
use crate::model::questions::Question;
use crate::model::queue::QueueAction;
use crate::model::tickets::{TicketAction, TicketRecord};
use crate::model::webhooks::WebhookCommand;

/// Lists the variants of each level, and then the arms for those whose level depends on a field.
macro_rules! levels {
    ($name:ident { $($level:literal: $($variant:ident)+;)+ } $(else { $($arms:tt)+ })?) => {
        impl $name {
            pub(crate) fn feature_level(&self) -> FeatureLevel {
                match self {
                    $($($arms)+)?
                    $($(Self::$variant { .. })|+ => FeatureLevel($level),)+
                }
            }
        }
    };
}

/// Whether a bundle has more seats than level 2 allows.
fn is_large(bundle: &BundleTerms) -> bool {
    bundle.places.seats.len() > BLOCK_SEATS_MAX
}

/// Whether it has more places than level 3 allows for the link of a reservation.
fn exceeds_hold(choice: &Choice) -> bool {
    let Choice::Chosen { seats, areas } = choice else { return false };
    let places = areas.iter().map(|(_, count)| u64::from(*count)).sum::<u64>();
    seats.len() as u64 + places > HOLD_ITEMS_MAX.into()
}

fn ties_type(terms: &SaleTerms) -> bool {
    terms.ticket_types.iter().any(|one| one.is_for_companion_seats.is_some())
}

fn is_reworded(question: &Question) -> bool {
    question.first_label.is_some()
}

levels!(SeatCommand {
    1: Pulse Raise;
    2: PlanChunk CreateEvent SetTerms SetPolicy SetDates Reprice SetCapacity SetTypes Hold Extend
       Release PayBegin PayFail PayUnknown Confirm Captured Void OutboxAck ExpireReservations;
} else {
    Self::Hold { choice, bounds, .. } if bounds.is_by_link() && exceeds_hold(choice) => {
        FeatureLevel::FOURTH
    }
    Self::CreateEvent { terms, .. } | Self::SetTerms { terms, .. } if ties_type(terms) => {
        FeatureLevel::FOURTH
    }
    Self::PayBegin { expect_total: Some(_), .. } => FeatureLevel::THIRD,
    Self::PayFail { code, .. } if code == failure::METHODS_CHANGED => FeatureLevel::FOURTH,
    Self::Confirm { tender: Some(Tender::Imported), .. } => FeatureLevel::THIRD,
    Self::SetTerms { terms, .. } if terms.entry.kept_at.is_some() => FeatureLevel::THIRD,
    Self::CreateEvent { terms, .. } if terms.bundle.as_deref().is_some_and(is_large) => {
        FeatureLevel::THIRD
    }
    Self::CreateEvent { terms, .. } | Self::SetTerms { terms, .. }
        if terms.booking_fee.is_some() =>
    {
        FeatureLevel::THIRD
    }
    Self::SetSale { action, .. } => action.feature_level(),
    Self::Payment(command) => command.feature_level(),
    Self::Block { action, .. } => action.feature_level(),
    Self::Reservation { action, .. } => action.feature_level(),
    Self::Ticket { action, .. } => action.feature_level(),
    Self::Promo { action, .. } => action.feature_level(),
    Self::Bundle { action, .. } => action.feature_level(),
    Self::Import { action, .. } => action.feature_level(),
    Self::Queue(command) => command.feature_level(),
    Self::Archive(command) => command.feature_level(),
    Self::Audited(audited) => audited.command.feature_level(),
});
levels!(AccountCommand {
    1: Pulse Raise WrongPassword Denied;
    2: Register SetRole EventChanged Mailed MailTickets WebhookDisabled Rename OrderLost Forget
       SetAnswers ReviewAnswers SetLanguage;
    3: Import;
    4: MailFailed RepeatEmails;
} else {
    Self::Deliver { records, .. } => {
        records.iter().map(Delivery::feature_level).fold(FeatureLevel::SECOND, FeatureLevel::max)
    }
    Self::SetAnswers { set, .. } if set.imported.is_some() => FeatureLevel::THIRD,
    Self::Session { command, .. } => command.feature_level(),
    Self::Password { command, .. } => command.feature_level(),
    Self::Email { command, .. } => command.feature_level(),
    Self::Guest { command, .. } => command.feature_level(),
    Self::Key { command, .. } => command.feature_level(),
    Self::Cluster(command) => command.feature_level(),
    Self::Audited(audited) => audited.command.feature_level(),
    Self::Erasure { command, .. } => command.feature_level(),
    Self::Access { command, .. } => command.feature_level(),
});
levels!(CatalogCommand {
    1: Pulse Raise;
    2: PlanChunk PutVenue PutPerformer PutEvent DeleteEvent Provisioned Summaries Exported
       MarkNotified Views PaymentCursor RotateKey ChangeBrand ChangeGate;
} else {
    Self::PutEvent { event, .. } if ties_type(&event.terms) => FeatureLevel::FOURTH,
    Self::PutEvent { event, .. } if event.questions().iter().any(is_reworded) => {
        FeatureLevel::THIRD
    }
    Self::PutEvent { event, .. } if event.bundle().is_some_and(is_large) => FeatureLevel::THIRD,
    Self::PutEvent { event, .. } if event.terms.entry.kept_at.is_some() => FeatureLevel::THIRD,
    Self::PutEvent { event, .. } if event.terms.booking_fee.is_some() => FeatureLevel::THIRD,
    Self::Exported { event: None, .. } => FeatureLevel::THIRD,
    Self::Webhook(command) => command.feature_level(),
    Self::Member(command) => command.feature_level(),
    Self::BackupStatus(command) => command.feature_level(),
    Self::Audited(audited) => audited.command.feature_level(),
});
levels!(SaleAction { 2: Open Pause Resume Close Cancel; });
levels!(PaymentCommand {
    2: Note Queue Voided CaptureFailed Refund RefundRefused RefundsReported RefundNext
       RefundReplaced Dispute CloseDebt SellInPerson EndExchange;
    3: RepeatRefunds;
} else {
    Self::RefundRefused { try_number: Some(_), .. } => FeatureLevel::THIRD,
    Self::RefundsReported { refunds, .. } if refunds.iter().any(|one| one.try_number.is_some()) => {
        FeatureLevel::THIRD
    }
    Self::SellInPerson { expect_total: Some(_), .. } => FeatureLevel::THIRD,
    Self::SellInPerson { sale, .. } if sale.tender == Tender::Imported => FeatureLevel::THIRD,
});
levels!(BlockAction { 2: Block Unblock Kill; });
levels!(ReservationAction { 2: Create Release; 3: Extend; });
levels!(TicketAction {
    2: SetGate SetGateSections AddScanner Scan UndoScan Offer Withdraw Claim Decline Reissue
       ChangeSeats EraseReasons;
    4: ReissueAll;
} else {
    Self::Scan(scan) if scan.shared_code.is_some() => FeatureLevel::FOURTH,
});
levels!(ImportAction { 3: RecordPaid Keys; 4: Choices; } else {
    Self::Orders { orders, .. } => {
        orders.iter().map(ListedOrder::feature_level).fold(FeatureLevel::THIRD, Ord::max)
    }
});
levels!(PromoAction { 2: Create Change Allocate; 3: Duplicate; });
levels!(QueueCommand {
    2: Create Join Close Draw Admit Enter Restored JoinWaitlist LeaveWaitlist SalesEnd Watch Void;
} else {
    Self::Control { action, .. } => action.feature_level(),
});
levels!(BundleAction {
    2: Lend Lent Reduce Reduced Issue Issued Stop EndLoan LoanEnded DateCancelled
       CancellationReported Renew GiveBack ReportShortage;
    3: DateBlocked BlocksReported;
} else {
    Self::EndLoan { blocked: Some(_), .. } => FeatureLevel::THIRD,
    Self::Renew { renewals, .. } if renewals.iter().any(|one| one.is_listed.is_some()) => {
        FeatureLevel::THIRD
    }
});
levels!(ArchiveCommand { 2: Archive Recall Fence; } else {
    Self::Archive { sums: Some(_), .. } => FeatureLevel::THIRD,
});
levels!(SessionCommand { 1: Open Rotate End EndAll; });
levels!(PasswordCommand { 1: Rehash; 2: Set AskReset Reset; });
levels!(EmailCommand {
    2: Ask Confirm Reserve Switch Abandon Release Own Expire Undo;
    3: Prove Announce Announced;
});
levels!(GuestCommand {
    2: Ask Claim;
    3: TakeOver Leave;
} else {
    Self::Claim { is_proved: Some(_), .. } => FeatureLevel::THIRD,
    Self::Open { session, .. } => {
        session.iter().map(SessionCommand::feature_level).fold(FeatureLevel::SECOND, Ord::max)
    }
});
levels!(KeyCommand { 1: Revoke; 2: Create; } else {
    Self::Create { scopes, .. } if scopes.contains(Scope::Read) => FeatureLevel::THIRD,
});
levels!(ClusterCommand { 2: Claim EndClaim; });
levels!(ErasureCommand { 2: Close ForgetAddress Reopen Decide Finish; });
levels!(AccessCommand { 1: EnrolTotp UseTotp RemoveTotp Suspend; });
levels!(WebhookCommand { 2: Put Rotate Delete Seek Report MarkNotified; 4: Gone Defer; } else {
    Self::Put { webhook, .. } if webhook.is_gone.is_some() || webhook.deferred_until.is_some() => {
        FeatureLevel::FOURTH
    }
    Self::Report(report) if report.waiting_since.is_some() => FeatureLevel::THIRD,
});
// A node joins only after the rise, so its data directory never needs consent.
levels!(MemberCommand { 1: Found Invite Runs Activate Drain Undrain Remove Gone; 2: Join; });
levels!(BackupCommand { 1: Ask Note Restored Shipped Activate; 2: Reconciled; });
levels!(QueueAction { 2: Pause Resume Drain Bypass Change Remove; });
levels!(Delivery {
    2: Ticket Order SeatsHeld WaitlistEnded ExchangeRefused Renewal Shortage;
    3: RenewalChanged;
} else {
    Self::Ticket(TicketRecord { bundle: Some(origin), .. })
    | Self::Order(OrderRecord { bundle: Some(origin), .. })
        if origin.types.is_some() =>
    {
        FeatureLevel::THIRD
    }
    Self::Order(OrderRecord { new_refund: Some(_), .. }) => FeatureLevel::THIRD,
    Self::Order(OrderRecord { is_quiet: Some(_), .. }) => FeatureLevel::THIRD,
    Self::Order(OrderRecord { fee: Some(_), .. }) => FeatureLevel::THIRD,
    Self::Incident { incident, .. } => incident.kind.feature_level(),
});
levels!(IncidentKind { 2: RefundFailed Dispute ExchangeRefused; 4: RefundSettled RefundDoubled; });
