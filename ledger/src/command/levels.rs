//! The feature level of every command. The matches have no default, so a new command does not
//! compile until it is listed here. Never add one to a level that was released.

use super::{
    AccessCommand, AccountCommand, ArchiveCommand, BlockAction, BundleAction, CatalogCommand,
    ClusterCommand, Delivery, EmailCommand, ErasureCommand, Event, GuestCommand, IncidentKind,
    KeyCommand, PasswordCommand, PaymentCommand, QueueCommand, ReservationAction, SaleAction,
    SaleSummary, SaleTerms, SeatCommand, SessionCommand,
};
use crate::feature_level::FeatureLevel;
use crate::model::backup::BackupCommand;
use crate::model::members::MemberCommand;
use crate::model::pricing::Policy;
use crate::model::promos::{PromoAction, PromoTerms};
use crate::model::queue::QueueAction;
use crate::model::tickets::TicketAction;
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

levels!(SeatCommand {
    1: PlanChunk Extend Release PayBegin PayFail PayUnknown Captured Void
       Reprice SetCapacity SetTypes OutboxAck Pulse Raise;
    2: SetDates ExpireReservations;
} else {
    Self::SetPolicy { policy, .. } => policy.feature_level(),
    Self::CreateEvent { terms, .. } | Self::SetTerms { terms, .. } => terms.feature_level(),
    Self::Hold { replaces, bounds, .. } => {
        second_if(replaces.is_some() || bounds.proof.is_some() || bounds.is_by_link())
    }
    Self::Confirm { tender, .. } => second_if(tender.is_some()),
    Self::SetSale { coming_dates: Some(_), .. } => FeatureLevel::SECOND,
    Self::SetSale { action, .. } => action.feature_level(),
    Self::Payment(command) => command.feature_level(),
    Self::Block { action, .. } => action.feature_level(),
    Self::Reservation { action, .. } => action.feature_level(),
    Self::Ticket { action, .. } => action.feature_level(),
    Self::Promo { action, .. } => action.feature_level(),
    Self::Bundle { action, .. } => action.feature_level(),
    Self::Queue(command) => command.feature_level(),
    Self::Archive(command) => command.feature_level(),
    Self::Audited(audited) => match &*audited.command {
        // Level 1 has no entry in the audit trail for this.
        Self::Ticket { action: TicketAction::Reissue { .. }, .. } => FeatureLevel::SECOND,
        command => command.feature_level(),
    },
});
levels!(AccountCommand {
    1: SetRole Pulse Raise WrongPassword EventChanged Mailed MailTickets Denied
       WebhookDisabled Rename OrderLost;
    2: Forget SetAnswers ReviewAnswers SetLanguage;
} else {
    Self::Register { language, .. } => second_if(language.is_some()),
    Self::Deliver { records, .. } => {
        records.iter().map(Delivery::feature_level).max().unwrap_or_default()
    }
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
    1: PlanChunk PutVenue PutPerformer DeleteEvent Exported MarkNotified
       Views Pulse Raise PaymentCursor RotateKey;
    2: ChangeBrand ChangeGate;
} else {
    Self::PutEvent { event, .. } => event.feature_level(),
    Self::Provisioned { summary, .. } => of_summaries(summary.as_slice()),
    Self::Summaries(summaries) => of_summaries(summaries),
    Self::Webhook(command) => command.feature_level(),
    Self::Member(command) => command.feature_level(),
    Self::BackupStatus(command) => command.feature_level(),
    Self::Audited(audited) => audited.command.feature_level(),
});
levels!(SaleAction { 1: Open Pause Resume Close Cancel; });
levels!(PaymentCommand {
    1: Note Queue Voided CaptureFailed RefundRefused CloseDebt SellInPerson RefundNext;
    2: RefundReplaced EndExchange;
} else {
    Self::Refund { dates, .. } | Self::Dispute { coming_dates: dates, .. } => {
        second_if(dates.is_some())
    }
    Self::RefundsReported { refunds, .. } => {
        second_if(refunds.iter().any(|report| report.parts.is_some()))
    }
});
levels!(BlockAction { 1: Block Unblock Kill; });
levels!(ReservationAction { 1: Release; } else {
    Self::Create { expires_at, .. } => second_if(expires_at.is_some()),
});
levels!(TicketAction {
    1: SetGate AddScanner UndoScan Decline EraseReasons;
    2: ChangeSeats SetGateSections;
} else {
    Self::Scan(scan) => second_if(scan.series.is_some()),
    Self::Offer { all_dates, .. }
    | Self::Withdraw { all_dates, .. }
    | Self::Claim { all_dates, .. }
    | Self::Reissue { all_dates, .. } => second_if(all_dates.is_some()),
});
levels!(PromoAction { 1: Allocate; } else {
    Self::Create { terms, .. } => terms.feature_level(),
    Self::Change { terms, .. } => {
        terms.as_ref().map_or(FeatureLevel::FIRST, PromoTerms::feature_level)
    }
});
levels!(QueueCommand {
    1: Create Join Close Draw Enter Restored JoinWaitlist LeaveWaitlist SalesEnd Watch Void;
} else {
    Self::Admit { brake, .. } => second_if(brake.is_some()),
    Self::Control { action, .. } => action.feature_level(),
});
levels!(BundleAction {
    2: Lend Lent Reduce Reduced Issue Issued Stop EndLoan LoanEnded DateCancelled
       CancellationReported Renew GiveBack ReportShortage;
});
levels!(ArchiveCommand { 1: Archive Recall Fence; });
levels!(SessionCommand { 1: Open Rotate End EndAll; });
levels!(PasswordCommand { 1: Set Rehash AskReset Reset; });
levels!(EmailCommand { 1: Ask Confirm Reserve Switch Abandon Release Own Expire Undo; });
levels!(GuestCommand {
    1: Ask Claim;
} else {
    Self::Open { language: Some(_), .. } => FeatureLevel::SECOND,
    Self::Open { session, .. } => {
        session.as_ref().map_or(FeatureLevel::FIRST, SessionCommand::feature_level)
    }
});
levels!(KeyCommand { 1: Create Revoke; });
levels!(ClusterCommand { 1: Claim EndClaim; });
levels!(ErasureCommand { 1: Close ForgetAddress Reopen Decide Finish; });
levels!(AccessCommand { 1: EnrolTotp UseTotp RemoveTotp Suspend; });
levels!(WebhookCommand { 1: Put Rotate Delete Seek Report MarkNotified; });
levels!(MemberCommand { 1: Found Invite Join Runs Activate Drain Undrain Remove Gone; });
levels!(BackupCommand { 1: Ask Note Restored Reconciled Shipped Activate; });
levels!(QueueAction { 1: Pause Resume Drain Bypass Change Remove; });
levels!(Delivery { 1: SeatsHeld WaitlistEnded; 2: ExchangeRefused Renewal Shortage; } else {
    Self::Ticket(ticket) => second_if(ticket.bundle.is_some()),
    Self::Order(order) => second_if(order.bundle.is_some()),
    Self::Incident { incident, .. } => incident.kind.feature_level(),
});
levels!(IncidentKind { 1: RefundFailed Dispute; 2: ExchangeRefused; });

impl Event {
    /// The feature level that a command with this event needs.
    pub fn feature_level(&self) -> FeatureLevel {
        self.terms.feature_level().max(second_if(self.questions.is_some()))
    }
}

impl SaleTerms {
    /// The feature level that a command with these terms needs.
    pub fn feature_level(&self) -> FeatureLevel {
        let own =
            second_if(self.exchange.is_some() || self.moves.is_some() || self.bundle.is_some());
        self.pricing.iter().map(Policy::feature_level).fold(own, FeatureLevel::max)
    }
}

impl PromoTerms {
    fn feature_level(&self) -> FeatureLevel {
        second_if(self.presale.is_some() || self.personal.is_some())
    }
}

impl Policy {
    /// The feature level that a command with this policy needs.
    pub fn feature_level(&self) -> FeatureLevel {
        second_if(self.needs_dates() || self.tiers().iter().any(|tier| tier.name.is_some()))
    }
}

fn of_summaries(summaries: &[SaleSummary]) -> FeatureLevel {
    let has_bundles = |one: &SaleSummary| one.from_bundles.is_some() || one.lent.is_some();
    second_if(summaries.iter().any(|one| one.presale.is_some() || has_bundles(one)))
}

fn second_if(has_new_field: bool) -> FeatureLevel {
    if has_new_field { FeatureLevel::SECOND } else { FeatureLevel::FIRST }
}
