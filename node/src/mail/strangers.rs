//! The e-mails that a stranger could cause without being charged. Anybody can get a free ticket in
//! the name of any address, so these are sent only for accounts that have proved a mailbox or paid.
//! The others quote nothing that a buyer typed.

use boxoffice_api::backend::unproved_session;
use boxoffice_ledger::accounts::{Account, AccountLedger, NoticeKind, TransferStep};
use boxoffice_ledger::command::Role;
use boxoffice_ledger::model::orders::{Actor, Order};
use boxoffice_ledger::states::OrderState;

/// Whether the account has neither opened a mailed link nor paid for an order.
pub fn is_stranger(ledger: &AccountLedger, account: &Account) -> bool {
    let has_opened_link = account.role == Role::Guest
        && (account.is_taken_over()
            || account.sessions.iter().any(|session| session.id != unproved_session(account.id)));
    !(account.has_trusted_address() || has_opened_link || has_paid(ledger, account))
}

pub fn has_paid(ledger: &AccountLedger, account: &Account) -> bool {
    let mut orders = ledger.orders_of(account.id, None);
    orders.any(|order| order.total > 0 && order.state != OrderState::CaptureFailed)
}

/// Whether a stranger can cause this e-mail with a request that is not charged for it. `sold` is
/// the order of a refund.
pub fn is_uncharged(news: &NoticeKind, role: Role, sold: Option<&Order>) -> bool {
    use TransferStep::{Given, NewCode, NewCodes, OfferExpired, OfferWithdrawn, Offered, Received};
    match news {
        NoticeKind::Refunded { .. } => sold
            .and_then(|sold| sold.refunds.last())
            .is_some_and(|refund| matches!(refund.by, Actor::User(_))),
        NoticeKind::ExchangeRefused(_) => true,
        // The end of an offer. A guest needs their link to make one.
        NoticeKind::OfferWithdrawn(_)
        | NoticeKind::OfferExpired(_)
        | NoticeKind::OfferDeclined(_)
        | NoticeKind::AllDates(_, OfferWithdrawn | OfferExpired | NewCode | NewCodes)
        | NoticeKind::NewCodes(_)
        | NoticeKind::NewCode(_) => role != Role::Guest,
        // A guest gets a second session only with their link.
        NoticeKind::AccessEnded(ended) => role == Role::Guest && ended.sessions <= 1,
        // Their requests are charged.
        NoticeKind::Ordered(_)
        | NoticeKind::SeatsChanged(_)
        | NoticeKind::Offered(_)
        | NoticeKind::AllDates(_, Offered)
        | NoticeKind::LinkAsked
        // These need a payment.
        | NoticeKind::RefundFailed { .. }
        | NoticeKind::PaymentFailed(_)
        | NoticeKind::ChargedBack(_)
        | NoticeKind::OrderLost(_)
        | NoticeKind::Incident(_)
        // These need a confirmed address.
        | NoticeKind::Received(_)
        | NoticeKind::Given(_)
        | NoticeKind::AllDates(_, Received | Given)
        | NoticeKind::Lost(_)
        | NoticeKind::OfferMade { .. }
        | NoticeKind::EmailChangeAsked { .. }
        | NoticeKind::EmailChanged { .. }
        | NoticeKind::KeyCreated(_)
        | NoticeKind::SecondFactorSet
        | NoticeKind::SecondFactorRemoved
        | NoticeKind::GuestClaimed
        | NoticeKind::SeatsHeld(_)
        | NoticeKind::SeatsRevoked(_)
        | NoticeKind::WaitlistEnded
        // These need staff.
        | NoticeKind::Changed { .. }
        | NoticeKind::Imported(_)
        | NoticeKind::Renewal(_)
        | NoticeKind::RenewalChanged(..)
        | NoticeKind::Shortage(_)
        | NoticeKind::WebhookDisabled(_) => false,
    }
}
