//! Which e-mails a later change has made untrue. They wait in queues of different priority, and
//! those that the mail server defers are overtaken, so none may rely on a later one to correct it.
//!
//! An outdated e-mail is dropped, because the change has its own. E-mails about access to an
//! account never are: a thief could undo their step to keep it secret.

use boxoffice_ledger::accounts::{AccountLedger, Notice, NoticeKind, TransferStep};
use boxoffice_ledger::command::{Incident, IncidentKind, OrderRecord};
use boxoffice_ledger::ids::EventId;
use boxoffice_ledger::model::orders::{DisputeState, Order};
use boxoffice_ledger::model::tickets::TicketRecord;
use boxoffice_ledger::states::OrderState;

/// What the recipient has now of the things that a notice is about.
#[derive(PartialEq, Eq)]
pub struct Holdings {
    order: Option<OrderRecord>,
    tickets: Vec<TicketRecord>,
    /// Whether all tickets that the notice stands for are void or transferred.
    are_gone: bool,
}

impl Holdings {
    pub fn of(notice: &Notice, ledger: &AccountLedger) -> Self {
        use NoticeKind as Kind;
        let user = notice.user;
        let (order, tickets) = match notice.news {
            Kind::Ordered(id)
            | Kind::Refunded { order: id, .. }
            | Kind::RefundFailed { order: id, .. }
            | Kind::ExchangeRefused(id)
            | Kind::Imported(id)
            | Kind::SeatsChanged(id) => (ledger.order(user, id), ledger.tickets_in(user, id)),
            Kind::Received(id)
            | Kind::Given(id)
            | Kind::NewCode(id)
            | Kind::Offered(id)
            | Kind::OfferWithdrawn(id)
            | Kind::OfferExpired(id)
            | Kind::OfferDeclined(id)
            | Kind::AllDates(id, _) => (None, Vec::from_iter(ledger.ticket(user, id))),
            _ => (None, Vec::new()),
        };
        let bundle_of = |ticket: &TicketRecord| ticket.bundle.as_ref().map(|bundle| bundle.event);
        let are_gone = match (&notice.news, notice.event, &tickets[..]) {
            (Kind::Changed { .. }, Some(event), _) => !has_holder(ledger, notice, event),
            // The other dates outlast the cancellation of this one.
            (Kind::AllDates(..), _, [named]) if named.void && !named.moved => !ledger
                .tickets_of(user, None)
                .any(|other| is_held(&other) && bundle_of(&other) == bundle_of(named)),
            _ => !tickets.is_empty() && !tickets.iter().any(is_held),
        };
        Self { order, tickets, are_gone }
    }

    /// `is_cancelled` is about the notice's event.
    pub fn has_outdated(&self, notice: &Notice, is_cancelled: bool) -> bool {
        use NoticeKind as Kind;
        use TransferStep as Step;
        let any = |holds: fn(&TicketRecord) -> bool| self.tickets.iter().any(holds);
        // The buyer's record of a ticket that was passed on stays as it is after a refund.
        let is_undone = self.order.as_ref().is_some_and(|order| {
            !matches!(order.state, OrderState::Confirmed | OrderState::PartiallyRefunded)
        });
        match notice.news {
            // A buyer who has passed on all tickets still needs the receipt.
            Kind::Ordered(_) => {
                is_cancelled || (self.are_gone && (is_undone || any(|one| one.void)))
            }
            Kind::ExchangeRefused(_)
            | Kind::SeatsChanged(_)
            | Kind::Imported(_)
            | Kind::Received(_)
            | Kind::NewCode(_)
            | Kind::Offered(_)
            | Kind::OfferDeclined(_)
            | Kind::OfferExpired(_)
            | Kind::Changed { is_waiting: false, .. } => is_cancelled || self.are_gone,
            Kind::AllDates(
                _,
                Step::Offered | Step::OfferExpired | Step::Received | Step::NewCode,
            ) => self.are_gone,
            Kind::Given(_) | Kind::AllDates(_, Step::Given) => any(|ticket| !ticket.moved),
            // The recipient may have got another offer, and accepted it.
            Kind::OfferWithdrawn(_) | Kind::AllDates(_, Step::OfferWithdrawn) => {
                let mut offers = self.tickets.iter().filter_map(|ticket| ticket.offer.as_ref());
                any(|ticket| ticket.moved) || offers.any(|one| Some(&one.to) == notice.to.as_ref())
            }
            Kind::SeatsHeld(_) | Kind::Renewal(_) => is_cancelled,
            _ => false,
        }
    }
}

fn is_held(ticket: &TicketRecord) -> bool {
    !ticket.void && !ticket.moved
}

/// Whether anybody whose mail goes to the recipient has a ticket. News is mailed once for them all.
fn has_holder(ledger: &AccountLedger, notice: &Notice, event: EventId) -> bool {
    let Some(account) = ledger.user(notice.user) else { return false };
    let others = ledger.user_by_email(&account.email).into_iter();
    let owner = account.proved_recipient().into_iter();
    let joined = owner.flat_map(|id| ledger.user(id).into_iter().chain(ledger.guests_of(id)));
    let guests = ledger.guests_at(&account.email);
    let mut all = [account].into_iter().chain(others).chain(guests).chain(joined);
    all.any(|one| ledger.tickets_of(one.id, None).any(|has| has.event == event && is_held(&has)))
}

/// Whether staff or the bank have dealt with what an e-mail to the house asks for.
pub fn is_settled(incident: Incident, order: &Order) -> bool {
    match incident.kind {
        IncidentKind::RefundFailed => order.owed() == 0,
        IncidentKind::Dispute(state @ (DisputeState::Inquiry | DisputeState::Open)) => {
            order.disputes.iter().all(|dispute| dispute.state != state)
        }
        _ => false,
    }
}
