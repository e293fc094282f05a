//! Notices: pending e-mails to users. The entry that changes a user's orders, tickets or access
//! also queues a notice, and a worker removes it after the mail server accepted the e-mail. So a
//! crash loses none, and a burst only makes the queue longer. Notices are sent in the order of
//! their [`Mail`], so that an order confirmation does not wait for 80,000 e-mails about a new date.

use alloc::boxed::Box;
use alloc::collections::BTreeSet;
use alloc::string::{String, ToString};
use alloc::vec::Vec;
use core::ops::Bound::{Excluded, Included, Unbounded};

use super::purchase::Purchase;
use super::{Account, AccountLedger, Mail, NOTICE, Notices, hash_record, third_level};
use crate::command::{Delivery, Incident, OrderRecord, Role, Topics};
use crate::cow::CowKey;
use crate::ids::{
    EventId, HoldId, KeyId, OrderId, Request, RequestId, SessionId, TicketId, UserId, WebhookId,
};
use crate::model::backup::LostOrder;
use crate::model::tickets::{AllDates, TicketRecord, TicketState};
use crate::outcome::{AccountOutcome, Reply};
use crate::states::OrderState;
use crate::time::{Now, Steady, Timestamp};
use minicbor::{CborLen, Decode, Encode};

/// The last epoch of a ticket at which an offer of it causes e-mails. Each offer and each
/// withdrawal raises the epoch, so nobody can fill the queue by repeating them.
const OFFER_EPOCH_MAX: u32 = 20;

/// A pending e-mail.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct Notice {
    #[n(0)]
    pub user: UserId,
    /// The event that the e-mail describes; `None` if it describes none.
    #[n(1)]
    pub event: Option<EventId>,
    #[n(2)]
    pub news: NoticeKind,
    /// The recipient's address; `None` = the address that the account has when the e-mail is
    /// written. A thief may change that address, so e-mails about access to the account go to the
    /// one that it had before.
    #[n(3)]
    pub to: Option<String>,
}

/// The reason for an e-mail.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
#[cbor(flat)]
pub enum NoticeKind {
    /// The user bought this order.
    #[n(0)]
    Ordered(#[n(0)] OrderId),
    /// An order was refunded. Free orders have an amount of zero.
    #[n(1)]
    Refunded {
        #[n(0)]
        order: OrderId,
        /// In minor units.
        #[n(1)]
        amount: u64,
        /// The tax that the amount includes.
        #[n(2)]
        tax: u64,
        /// Its position among the order's refunds. From feature level 3 on.
        #[n(3)]
        position: Option<u32>,
    },
    /// The payment provider refused a refund.
    #[n(2)]
    RefundFailed {
        #[n(0)]
        order: OrderId,
        /// In minor units.
        #[n(1)]
        amount: u64,
    },
    /// The money for a confirmed order could not be captured. Its tickets are void.
    #[n(3)]
    PaymentFailed(#[n(0)] OrderId),
    /// The user's bank reversed the payment of an order. Its tickets are void.
    #[n(40)]
    ChargedBack(#[n(0)] OrderId),
    /// An order needs the attention of staff. The notice belongs to no account.
    #[n(41)]
    Incident(#[n(0)] Incident),
    /// The user received a ticket from another user.
    #[n(4)]
    Received(#[n(0)] TicketId),
    /// The ticket that the user offered was accepted.
    #[n(5)]
    Given(#[n(0)] TicketId),
    /// A ticket that the user had received from another user was voided.
    #[n(6)]
    Lost(#[n(0)] TicketId),
    /// The event was rescheduled, has a new announcement, or something else about it changed.
    #[n(7)]
    Changed {
        /// The start time that the user knows.
        #[n(0)]
        known_start: Timestamp,
        #[n(1)]
        starts_at: Timestamp,
        /// Whether the user is on the waiting list, and has no ticket.
        #[n(2)]
        is_waiting: bool,
        #[n(3)]
        topics: Topics,
    },
    /// The user offered a ticket to someone.
    #[n(8)]
    OfferMade {
        /// The address that it was offered to.
        #[n(0)]
        receiver: String,
    },
    /// The user's ticket is offered to the recipient, who may have no account.
    #[n(9)]
    Offered(#[n(0)] TicketId),
    /// The offer of the user's ticket to the recipient was withdrawn.
    #[n(10)]
    OfferWithdrawn(#[n(0)] TicketId),
    /// The user set a new password or logged out everywhere.
    #[n(11)]
    AccessEnded(#[n(0)] Box<AccessEnded>),
    /// Someone requested to change the address of the user's account.
    #[n(12)]
    EmailChangeAsked {
        /// The new address.
        #[n(0)]
        email: String,
    },
    /// The address of the user's account has changed. The recipient is the old address, which can
    /// undo that.
    #[n(30)]
    EmailChanged {
        /// The new address.
        #[n(0)]
        email: String,
        /// The [`FormerAddress::link`](super::FormerAddress::link) of the old one.
        #[n(1)]
        link: u64,
    },
    /// A webhook of the user was disabled, because its deliveries failed or its receiver is gone.
    #[n(13)]
    WebhookDisabled(#[n(0)] WebhookId),
    /// Nobody accepted the user's ticket in time. The recipient is the person whom it was offered
    /// to, or the user if there is none.
    #[n(14)]
    OfferExpired(#[n(0)] TicketId),
    /// Seats are held for the user, who was on the event's waiting list.
    #[n(15)]
    SeatsHeld(#[n(0)] HoldId),
    /// These seats are no longer held, because staff took them or cancelled the event.
    #[n(16)]
    SeatsRevoked(#[n(0)] HoldId),
    /// The offer of the user's ticket ended, because the account of its recipient is erased.
    #[n(17)]
    OfferDeclined(#[n(0)] TicketId),
    /// The event was cancelled while the user was on its waiting list.
    #[n(18)]
    WaitlistEnded,
    /// A restore has lost this order of the recipient. The notice belongs to no account.
    #[n(19)]
    OrderLost(#[n(0)] LostOrder),
    /// Somebody asked for the link to the guest's tickets.
    #[n(20)]
    LinkAsked,
    /// The user's ticket has a new code, because they asked for one or its offer ended.
    #[n(31)]
    NewCode(#[n(0)] TicketId),
    /// The user's account has its first second factor, or another one.
    #[n(32)]
    SecondFactorSet,
    #[n(33)]
    SecondFactorRemoved,
    /// The user's account has a new API key. Its name is left out, because a thief may have chosen
    /// it. From feature level 2 on.
    #[n(34)]
    KeyCreated(#[n(0)] KeyId),
    /// This order is paid, but the tickets that it replaces were not refunded.
    #[n(42)]
    ExchangeRefused(#[n(0)] OrderId),
    /// Tickets that the user has of this order have other seats and new codes.
    #[n(43)]
    SeatsChanged(#[n(0)] OrderId),
    /// A bundle has reserved the user's seats of the last season.
    #[n(44)]
    Renewal(#[n(0)] HoldId),
    /// All free places of the event are lent to this bundle. The notice belongs to no account.
    #[n(45)]
    Shortage(#[n(0)] EventId),
    /// This happened to a ticket, and to its seat on the other coming dates of its bundle.
    #[n(46)]
    AllDates(#[n(0)] TicketId, #[n(1)] TransferStep),
    /// The guest became an account through a link that may have been forwarded. From feature level
    /// 3 on.
    #[n(35)]
    GuestClaimed,
    /// The user's renewal ends at this time, before the deadline that they were given.
    #[n(50)]
    RenewalChanged(#[n(0)] HoldId, #[n(1)] Timestamp),
    /// Staff send the user the tickets of an imported order. From feature level 3 on.
    #[n(51)]
    Imported(#[n(0)] OrderId),
    /// Several of the user's tickets of this order have new codes. From feature level 4 on.
    #[n(52)]
    NewCodes(#[n(0)] OrderId),
}

/// What happened to a ticket, as in the [`NoticeKind`] of the same name.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
#[cbor(index_only)]
pub enum TransferStep {
    #[n(0)]
    Offered,
    #[n(1)]
    OfferWithdrawn,
    #[n(2)]
    OfferExpired,
    #[n(3)]
    Given,
    #[n(4)]
    Received,
    #[n(5)]
    NewCode,
    /// The same for several seats of its order. From feature level 4 on.
    #[n(6)]
    NewCodes,
}

/// The access to an account that ended with a new password, or when the user logged out everywhere.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct AccessEnded {
    #[n(0)]
    pub has_new_password: bool,
    /// The number of sessions.
    #[n(1)]
    pub sessions: u32,
    /// The number of API keys. Their names are left out, because a thief may have chosen them.
    #[n(2)]
    pub keys: u32,
    /// The new address of an unfinished change of the e-mail address.
    #[n(3)]
    pub email_change: Option<String>,
    /// Whether there were mailed links to set a password.
    #[n(4)]
    pub had_reset_links: bool,
    /// The number of tickets that were offered to others.
    #[n(5)]
    pub offers: u32,
}

impl Account {
    /// Whether its address gets notices about access. Anybody can register with the address of a
    /// victim, so it must be confirmed, or belong to somebody whom an admin has appointed.
    pub fn has_trusted_address(&self) -> bool {
        self.email_confirmed || self.role > Role::Customer
    }
}

impl NoticeKind {
    /// The queue for this notice. Refunds come in large numbers when an event is cancelled.
    pub(super) fn mail(&self) -> Mail {
        match self {
            Self::Changed { .. }
            | Self::Refunded { .. }
            | Self::Lost(_)
            | Self::Incident(_)
            | Self::Renewal(_)
            | Self::Imported(_)
            | Self::RenewalChanged(..)
            | Self::WaitlistEnded => Mail::Bulk,
            Self::Offered(_)
            | Self::AllDates(_, TransferStep::Offered)
            | Self::SeatsHeld(_)
            | Self::LinkAsked => Mail::Urgent,
            _ => Mail::Transactional,
        }
    }

    /// The notice that takes its place if its command has a role among those for all dates.
    fn in_role(self, role: Option<AllDates>) -> Option<Self> {
        Some(match (role, self) {
            (Some(AllDates::Quiet), _) => return None,
            (Some(_), Self::Offered(id)) => Self::AllDates(id, TransferStep::Offered),
            (Some(_), Self::OfferWithdrawn(id)) => Self::AllDates(id, TransferStep::OfferWithdrawn),
            (Some(_), Self::OfferExpired(id)) => Self::AllDates(id, TransferStep::OfferExpired),
            (Some(_), Self::Given(id)) => Self::AllDates(id, TransferStep::Given),
            (Some(_), Self::Received(id)) => Self::AllDates(id, TransferStep::Received),
            (Some(_), Self::NewCode(id)) => Self::AllDates(id, TransferStep::NewCode),
            (_, other) => other,
        })
    }
}

impl AccountLedger {
    /// Pending e-mails.
    pub fn notices(&self) -> &Notices {
        &self.notices
    }

    pub(super) fn queue(&mut self, notice: Notice) {
        self.notices.push(notice, self.now.steady);
    }

    /// Queues a notice about a ticket to its user, or to another address.
    fn queue_about(
        &mut self,
        ticket: &TicketRecord,
        role: Option<AllDates>,
        news: NoticeKind,
        to: Option<String>,
    ) {
        if let Some(news) = news.in_role(role) {
            self.queue(Notice { user: ticket.user, event: Some(ticket.event), news, to });
        }
    }

    /// Queues one notice if these records of a purchase move tickets to other seats, and returns
    /// whether they do. Only staff can repeat that at will, so the epoch does not limit it.
    pub(super) fn queue_seat_change(&mut self, records: &[Delivery], known: &Purchase) -> bool {
        let reseated = records.iter().find_map(|record| {
            let Delivery::Ticket(new) = record else { return None };
            let old = known.ticket(new.id).filter(|old| old.epoch < new.epoch)?;
            let is_quiet = new.all_dates == Some(AllDates::Quiet)
                && !super::second_level::mails_quiet_seat_changes(self.level);
            let is_kept = !(old.moved || new.moved || new.void || is_quiet);
            (is_kept && (old.seat, old.area) != (new.seat, new.area)).then_some(new)
        });
        if let Some(&TicketRecord { user, event, order, .. }) = reseated {
            let news = NoticeKind::SeatsChanged(order);
            self.queue(Notice { user, event: Some(event), news, to: None });
        }
        reseated.is_some()
    }

    /// Queues one notice if these records of a purchase give several tickets new codes, and returns
    /// whether they do.
    pub(super) fn queue_new_codes(&mut self, records: &[Delivery], known: &Purchase) -> bool {
        let recoded = Vec::from_iter(records.iter().filter_map(|record| {
            let Delivery::Ticket(new) = record else { return None };
            let old = known.ticket(new.id).filter(|old| old.epoch < new.epoch);
            (is_mailed(new) && has_new_code(old, new)).then_some(new)
        }));
        let Some(first) = recoded.first() else { return false };
        let is_alike = |other: &&TicketRecord| other.all_dates == first.all_dates;
        if third_level::mails_each_new_code(self.level)
            || recoded.iter().all(|other| other.id == first.id)
            || !recoded.iter().all(is_alike)
        {
            return false;
        }
        let news = match first.all_dates {
            Some(_) => NoticeKind::AllDates(first.id, TransferStep::NewCodes),
            None => NoticeKind::NewCodes(first.order),
        };
        self.queue(Notice { user: first.user, event: Some(first.event), news, to: None });
        true
    }

    /// Queues a notice if a record changes something in this purchase, and others if the offer or
    /// code of a ticket changes. If `has_codes`, a notice about the purchase has the new codes.
    pub(super) fn queue_notice(&mut self, record: &Delivery, known: &Purchase, has_codes: bool) {
        let news = match *record {
            Delivery::Order(ref order) => {
                if let Some(news) = of_order(known.order.as_ref(), order) {
                    self.queue(Notice {
                        user: order.user,
                        event: Some(order.event),
                        news,
                        to: None,
                    });
                }
                return;
            }
            Delivery::Ticket(ref ticket) => {
                let old = known.ticket(ticket.id);
                if let Some(news) = of_ticket(old, ticket, known.order.is_some()) {
                    self.queue_about(ticket, ticket.all_dates, news, None);
                }
                return self.queue_offer_notice(old, ticket, has_codes);
            }
            Delivery::SeatsHeld { hold, is_revoked: true, .. } => NoticeKind::SeatsRevoked(hold),
            Delivery::SeatsHeld { hold, .. } => NoticeKind::SeatsHeld(hold),
            Delivery::Incident { incident, .. } => NoticeKind::Incident(incident),
            Delivery::ExchangeRefused { order, .. } => NoticeKind::ExchangeRefused(order),
            Delivery::WaitlistEnded { .. } => NoticeKind::WaitlistEnded,
            Delivery::Renewal { reservation, .. } => NoticeKind::Renewal(reservation),
            Delivery::RenewalChanged { reservation, until, .. } => {
                NoticeKind::RenewalChanged(reservation, until)
            }
            Delivery::Shortage { bundle, .. } => NoticeKind::Shortage(bundle),
        };
        self.queue_once(record.user(), record.event(), news);
    }

    pub(super) fn queue_lost_order(
        &mut self,
        request: Request,
        email: &str,
        order: LostOrder,
    ) -> Reply<AccountOutcome> {
        self.run_once(request.changes(order.id.slot()), super::check::email(email), |ledger| {
            ledger.queue(Notice {
                user: UserId(0),
                event: None,
                news: NoticeKind::OrderLost(order),
                to: Some(email.into()),
            });
            Ok(AccountOutcome::Done)
        })
    }

    /// An order that has not arrived yet gets its e-mail when it does.
    pub(super) fn queue_tickets(&mut self, user: UserId, order: Option<OrderId>) {
        match order.map(|order| self.order(user, order)) {
            Some(Some(order)) => self.queue(Notice {
                user,
                event: Some(order.event),
                news: NoticeKind::Ordered(order.id),
                to: None,
            }),
            Some(None) => {}
            None => self.queue_access_notice(user, NoticeKind::LinkAsked),
        }
    }

    /// Queues a notice that belongs to no stored record. A repeated delivery queues nothing.
    fn queue_once(&mut self, user: UserId, event: EventId, news: NoticeKind) {
        let request =
            Request { id: RequestId(hash_record(NOTICE, &(user, event, &news))), fingerprint: 0 };
        self.run_once(request.changes(user.slot()), Ok(()), |ledger| {
            ledger.queue(Notice { user, event: Some(event), news, to: None });
            Ok(AccountOutcome::Done)
        });
    }

    fn queue_offer_notice(
        &mut self,
        old: Option<&TicketRecord>,
        new: &TicketRecord,
        has_codes: bool,
    ) {
        let role = new.all_dates;
        if !is_mailed(new) {
            return;
        }
        let before = old.and_then(|old| old.offer.clone());
        if has_new_code(old, new) && !has_codes {
            self.queue_about(new, role, NoticeKind::NewCode(new.id), None);
        }
        match (&new.offer, before) {
            (Some(made), before) if before.as_ref() != Some(made) => {
                let receiver = made.to.clone();
                self.queue_access_notice(new.user, NoticeKind::OfferMade { receiver });
                if !made.is_silent {
                    self.queue_about(new, role, NoticeKind::Offered(new.id), Some(made.to.clone()));
                }
            }
            // An expired offer is not withdrawn, and neither is one that was accepted.
            (None, Some(offer)) if !new.moved && offer.until > self.now.at && !offer.is_silent => {
                self.queue_about(new, role, NoticeKind::OfferWithdrawn(new.id), Some(offer.to));
            }
            _ => {}
        }
    }

    /// Updates the index of offers before a ticket is stored.
    pub(super) fn index_offer(&mut self, old: Option<&TicketRecord>, new: &TicketRecord) {
        if let Some(old) = old.and_then(offer_key) {
            self.offers.remove(&old);
        }
        self.offers.extend(offer_key(new));
    }

    /// Advances the time, and queues notices to both sides of each offer that expires meanwhile.
    /// Event groups treat an expired offer as none, without an entry that they could deliver.
    pub(super) fn advance(&mut self, now: Now) {
        let before = self.now.at;
        self.now = self.now.next(now);
        if self.now.at <= before {
            return;
        }

        let expired = self
            .offers
            .range((Excluded(last_offer_key(before)), Included(last_offer_key(self.now.at))));
        let expired: Vec<(UserId, TicketId)> =
            expired.map(|key| (key.sender, key.ticket)).collect();
        for (user, id) in expired {
            let Some(ticket) =
                self.ticket(user, id).filter(|ticket| ticket.epoch <= OFFER_EPOCH_MAX)
            else {
                continue;
            };
            let Some(offer) = ticket.offer.clone() else { continue };
            self.queue_about(&ticket, offer.all_dates, NoticeKind::OfferExpired(id), None);
            if !offer.is_silent {
                let news = NoticeKind::OfferExpired(id);
                self.queue_about(&ticket, offer.all_dates, news, Some(offer.to));
            }
        }
    }

    /// When the next offer expires, as far as wall time and steady time advance alike.
    pub(super) fn next_expired_offer(&self) -> Option<Steady> {
        let OfferKey { until, .. } =
            self.offers.range((Excluded(last_offer_key(self.now.at)), Unbounded)).next()?;
        Some(Steady(self.now.steady.0.saturating_add(until.0 - self.now.at.0)))
    }

    /// Queues a notice about access to an account, to the address that the account has now. A
    /// guest's address may have been mistyped, so guests get it at the one that they have when it
    /// is written.
    pub(super) fn queue_access_notice(&mut self, user: UserId, news: NoticeKind) {
        let Some(account) = self.user(user) else { return };
        // The notices of guests carry the link to their tickets.
        let has_tickets = news == NoticeKind::LinkAsked || !self.purchases(user).is_empty();
        if !(account.has_trusted_address() || (account.role == Role::Guest && has_tickets)) {
            return;
        }
        let to = (account.role != Role::Guest).then(|| account.email.to_string());
        self.queue(Notice { user, event: None, news, to });
    }

    /// The owner of a webhook may have no trusted address, or only an operator's token. The notice
    /// then names no address, and goes to the house.
    pub(super) fn queue_webhook_notice(&mut self, owner: UserId, webhook: WebhookId) {
        let news = NoticeKind::WebhookDisabled(webhook);
        if self.user(owner).is_some_and(Account::has_trusted_address)
            || third_level::tells_only_owners_of_webhooks(self.level)
        {
            self.queue_access_notice(owner, news);
        } else {
            self.queue(Notice { user: owner, event: None, news, to: None });
        }
    }

    /// The access that ends if all sessions of an account but `keep` end.
    pub(super) fn access_of(
        &self,
        account: &Account,
        keep: Option<SessionId>,
        has_new_password: bool,
    ) -> AccessEnded {
        let at = self.now.at;
        let sessions = account
            .sessions
            .iter()
            .filter(|session| Some(session.id) != keep && at < session.expires_at(account.role));
        let tickets = self.tickets_of(account.id, None);
        AccessEnded {
            has_new_password,
            sessions: sessions.count() as u32,
            keys: account.keys.iter().filter(|key| !key.is_expired(at)).count() as u32,
            email_change: account
                .email_change
                .as_ref()
                .filter(|change| change.can_be_dropped())
                .map(|change| change.email.to_string()),
            had_reset_links: !account.resets.is_empty(),
            offers: tickets.filter(|ticket| ticket.state(at) == TicketState::Offered).count()
                as u32,
        }
    }

    /// Who gets news of an event: one ticket holder for each e-mail address or proved account,
    /// which several guests may share. Scans all purchases.
    pub fn recipients_of(&self, event: EventId) -> BTreeSet<UserId> {
        let mut users = self.holders_of(event);
        let mut seen = BTreeSet::new();
        users.retain(|user| {
            self.user(*user).is_some_and(|account| {
                !account.email.is_empty()
                    && seen.insert(account.proved_recipient().ok_or(&*account.email))
            })
        });
        users
    }

    /// Queues a notice about an event for everybody with a valid ticket, or else for those in
    /// `waiting` who have none.
    pub(super) fn queue_event_notices(
        &mut self,
        event: EventId,
        known_start: Timestamp,
        starts_at: Timestamp,
        topics: Topics,
        waiting: &[UserId],
    ) {
        let is_waiting = !waiting.is_empty();
        let users = if is_waiting {
            waiting.iter().copied().filter(|user| !self.has_valid_ticket(*user, event)).collect()
        } else {
            self.recipients_of(event)
        };
        for user in users {
            let news = NoticeKind::Changed { known_start, starts_at, is_waiting, topics };
            self.queue(Notice { user, event: Some(event), news, to: None });
        }
    }
}

/// An offer in the index, which is sorted by expiry.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct OfferKey {
    pub(super) until: Timestamp,
    pub(super) sender: UserId,
    pub(super) ticket: TicketId,
    pub(super) address_hash: u64,
}

/// The place of a ticket in the index of offers; `None` if it is not offered.
pub(super) fn offer_key(ticket: &TicketRecord) -> Option<OfferKey> {
    let offer = ticket.offer.as_ref().filter(|_| !ticket.void && !ticket.moved)?;
    Some(OfferKey {
        until: offer.until,
        sender: ticket.user,
        ticket: ticket.id,
        address_hash: offer.to.hash64(),
    })
}

/// The last possible place in the index of an offer that expires at this time.
const fn last_offer_key(until: Timestamp) -> OfferKey {
    OfferKey {
        until,
        sender: UserId(u128::MAX),
        ticket: TicketId(u128::MAX),
        address_hash: u64::MAX,
    }
}

fn of_order(old: Option<&OrderRecord>, new: &OrderRecord) -> Option<NoticeKind> {
    let before = old.map_or(OrderState::AwaitingPayment, |old| old.state);
    let refunded_before = old.map_or(0, |old| old.refunded);
    let refunded = new.refunded.saturating_sub(refunded_before);
    // As in the takings, the tax is rounded once per order.
    let tax_left = |refunded| new.tax.included_in(new.total.saturating_sub(refunded));
    let tax = tax_left(refunded_before).saturating_sub(tax_left(new.refunded));
    let refund =
        NoticeKind::Refunded { order: new.id, amount: refunded, tax, position: new.new_refund };
    match new.state {
        _ if new.is_quiet.is_some() => None,
        // The bundle's receipt covers all of its dates.
        _ if old.is_none() && new.bundle.is_some() => None,
        OrderState::CaptureFailed if before != OrderState::CaptureFailed => {
            Some(NoticeKind::PaymentFailed(new.id))
        }
        OrderState::ChargedBack if before != OrderState::ChargedBack => {
            Some(NoticeKind::ChargedBack(new.id))
        }
        _ if new.refunded < refunded_before => {
            Some(NoticeKind::RefundFailed { order: new.id, amount: refunded_before - new.refunded })
        }
        OrderState::RefundOwed => Some(refund),
        // Staff have closed the debt.
        _ if before == OrderState::RefundOwed && refunded == 0 => None,
        OrderState::PartiallyRefunded | OrderState::Refunded | OrderState::RefundWrittenOff
            if refunded > 0 || before != new.state =>
        {
            Some(refund)
        }
        _ if old.is_none() => Some(NoticeKind::Ordered(new.id)),
        // A return without money may leave the state as it is.
        _ if new.new_refund.is_some() && new.bundle.is_none() => Some(refund),
        _ => None,
    }
}

fn of_ticket(old: Option<&TicketRecord>, new: &TicketRecord, is_buyer: bool) -> Option<NoticeKind> {
    let had = old.is_some_and(|old| !old.moved && !old.void);
    match (new.moved, new.void) {
        (true, _) if had => Some(NoticeKind::Given(new.id)),
        // The buyer is notified of the refund instead.
        (false, true) if had && !is_buyer => Some(NoticeKind::Lost(new.id)),
        (false, false) if !had && (new.epoch > 1 || !is_buyer) => {
            Some(NoticeKind::Received(new.id))
        }
        _ => None,
    }
}

/// Whether a new offer or code of this ticket causes an e-mail.
fn is_mailed(new: &TicketRecord) -> bool {
    new.epoch <= OFFER_EPOCH_MAX + u32::from(new.offer.is_none())
        && new.all_dates != Some(AllDates::Quiet)
}

/// Whether a ticket stays with its holder, and admits with the code of its `new` record.
fn has_new_code(old: Option<&TicketRecord>, new: &TicketRecord) -> bool {
    let is_held = |ticket: &TicketRecord| !ticket.moved && !ticket.void;
    old.is_some_and(is_held) && is_held(new) && new.offer.is_none()
}
