//! Tests of notices.

use super::*;
use crate::accounts::Mail;
use crate::command::{EmailCommand, KeyCommand, PasswordCommand, Scope, Scopes, SessionCommand};
use crate::ids::{HoldId, KeyId, SessionId, WebhookId};
use crate::model::tickets::TicketOffer;

const ADA: u64 = 1;
const BOB: u64 = 2;

/// An order of two tickets in this state.
fn bought(user: u64, revision: u32, state: OrderState, refunded: u64) -> Delivery {
    let Delivery::Order(record) = order(user, 5, revision.into()) else { unreachable!("an order") };
    Delivery::Order(OrderRecord { state, refunded, ..record })
}

fn moved(delivery: Delivery) -> Delivery {
    let Delivery::Ticket(record) = delivery else { unreachable!("a ticket") };
    Delivery::Ticket(TicketRecord { moved: true, ..record })
}

fn waiting(ledger: &AccountLedger, mail: Mail) -> Vec<Notice> {
    ledger.notices().waiting(mail).map(|queued| queued.notice.clone()).collect()
}

fn deliver(ledger: &mut AccountLedger, records: Vec<Delivery>) -> Vec<(u64, NoticeKind)> {
    let waiting = |ledger: &AccountLedger| {
        [Mail::Transactional, Mail::Urgent, Mail::Bulk].map(|mail| waiting(ledger, mail))
    };
    let before = waiting(ledger).map(|queue| queue.len());
    apply_recorded(ledger, Timestamp(9), &AccountCommand::Deliver { records }, &mut vec![]);
    let new = waiting(ledger)
        .into_iter()
        .zip(before)
        .flat_map(|(queue, before)| queue.into_iter().skip(before));
    new.map(|notice| (notice.user.0 as u64, notice.news)).collect()
}

#[test]
fn each_change_of_orders_and_tickets_queues_one_notice() {
    let mut ledger = AccountLedger::fresh();
    let id = order_id(5);
    let sale = vec![
        bought(ADA, 1, OrderState::Confirmed, 0),
        ticket(ADA, 10, 1, false),
        ticket(ADA, 11, 1, false),
    ];
    assert_eq!(deliver(&mut ledger, sale.clone()), [(ADA, NoticeKind::Ordered(id))]);
    assert_eq!(deliver(&mut ledger, sale), []);
    assert_eq!(
        deliver(&mut ledger, vec![ticket(ADA, 10, 2, false)]),
        [(ADA, NoticeKind::NewCode(ticket_id(10)))]
    );

    let given = vec![moved(ticket(ADA, 10, 3, false)), ticket(BOB, 10, 3, false)];
    assert_eq!(
        deliver(&mut ledger, given),
        [(ADA, NoticeKind::Given(ticket_id(10))), (BOB, NoticeKind::Received(ticket_id(10)))]
    );

    let back =
        vec![bought(ADA, 2, OrderState::PartiallyRefunded, 12_500), ticket(BOB, 10, 4, true)];
    assert_eq!(
        deliver(&mut ledger, back),
        [
            (ADA, NoticeKind::Refunded { order: id, amount: 12_500, tax: 0, position: None }),
            (BOB, NoticeKind::Lost(ticket_id(10)))
        ]
    );

    let back = vec![bought(ADA, 3, OrderState::Refunded, 25_000), ticket(ADA, 11, 2, true)];
    assert_eq!(
        deliver(&mut ledger, back),
        [(ADA, NoticeKind::Refunded { order: id, amount: 12_500, tax: 0, position: None })]
    );

    let refused = vec![bought(ADA, 4, OrderState::Refunded, 12_500)];
    assert_eq!(
        deliver(&mut ledger, refused),
        [(ADA, NoticeKind::RefundFailed { order: id, amount: 12_500 })]
    );

    let failed = vec![
        bought(BOB, 1, OrderState::Confirmed, 0),
        bought(BOB, 2, OrderState::CaptureFailed, 0),
    ];
    assert_eq!(
        deliver(&mut ledger, failed),
        [(BOB, NoticeKind::Ordered(id)), (BOB, NoticeKind::PaymentFailed(id))]
    );
    assert_eq!(
        deliver(&mut ledger, vec![bought(ADA, 5, OrderState::ChargedBack, 0)]),
        [(ADA, NoticeKind::ChargedBack(id))]
    );
    ledger.check_invariants().unwrap();
}

#[test]
fn the_house_is_told_of_each_incident_once() {
    let mut ledger = AccountLedger::fresh();
    let incident = |number| crate::command::Incident {
        order: OrderId(7),
        kind: crate::command::IncidentKind::RefundFailed,
        amount: 500,
        number,
    };
    let record = |number| Delivery::Incident { event: EventId(900), incident: incident(number) };
    assert_eq!(deliver(&mut ledger, vec![record(0)]), [(0, NoticeKind::Incident(incident(0)))]);
    assert_eq!(
        deliver(&mut ledger, vec![record(0), record(1)]),
        [(0, NoticeKind::Incident(incident(1)))]
    );
}

#[test]
fn a_buyer_on_a_waiting_list_is_notified_of_each_hold_once() {
    let mut ledger = AccountLedger::fresh();
    let held = |hold| Delivery::SeatsHeld {
        user: UserId(ADA.into()),
        event: EventId(900),
        hold: HoldId(hold),
        is_revoked: false,
    };
    assert_eq!(deliver(&mut ledger, vec![held(7)]), [(ADA, NoticeKind::SeatsHeld(HoldId(7)))]);
    assert_eq!(
        deliver(&mut ledger, vec![held(7), held(8)]),
        [(ADA, NoticeKind::SeatsHeld(HoldId(8)))]
    );
    ledger.check_invariants().unwrap();
    let command = AccountCommand::Deliver { records: vec![held(7)] };
    assert_eq!(emails(&check_round_trips("seats-held", &[command], &[], &ledger)), emails(&ledger));
}

#[test]
fn ticket_holders_are_notified_of_a_new_start_once_and_sent_notices_are_removed() {
    let mut ledger = AccountLedger::fresh();
    let guests = ["guest user=1 email=a@b", "guest user=2 email=b@b", "guest user=3 email=a@b"];
    for command in tables::commands(&guests, super::identity::parse) {
        apply_recorded(&mut ledger, Timestamp(1), &command, &mut vec![]);
    }
    deliver(&mut ledger, vec![ticket(3, 13, 1, false)]);
    deliver(
        &mut ledger,
        vec![ticket(ADA, 10, 1, false), ticket(ADA, 11, 1, false), ticket(BOB, 12, 1, true)],
    );
    let request = Request { id: RequestId(7), fingerprint: 0 };
    let known_start = Timestamp(5);
    let starts_at = Timestamp(6);
    let topics = crate::command::Topics { has_details: true, announcement: Some(1) };
    let command = AccountCommand::EventChanged {
        request,
        event: EventId(900),
        known_start,
        starts_at,
        waiting: vec![],
        topics,
    };
    for _ in 0..2 {
        apply_recorded(&mut ledger, Timestamp(10), &command, &mut vec![]);
    }

    let news = NoticeKind::Changed { known_start, starts_at, is_waiting: false, topics };
    let changed = Notice { user: UserId(ADA.into()), event: Some(EventId(900)), news, to: None };
    assert_eq!(waiting(&ledger, Mail::Bulk), [changed]);
    assert!(restore(&ledger).notices().all().eq(ledger.notices().all()));
    let received = waiting(&ledger, Mail::Transactional);
    let bulk = ledger.notices().waiting(Mail::Bulk).next().unwrap().clone();
    assert_eq!(bulk.queued_at, Steady(10));
    apply_recorded(
        &mut ledger,
        Timestamp(11),
        &AccountCommand::Mailed { numbers: vec![bulk.number] },
        &mut vec![],
    );
    assert_eq!(
        (waiting(&ledger, Mail::Bulk), waiting(&ledger, Mail::Transactional)),
        (vec![], received)
    );
    restore(&ledger);
    ledger.check_invariants().unwrap();
}

#[test]
fn notices_are_removed_while_an_older_one_waits() {
    let mut ledger = AccountLedger::fresh();
    deliver(&mut ledger, (0..4).map(|id| ticket(ADA, id, 1, false)).collect());
    for _ in 0..2 {
        apply_recorded(
            &mut ledger,
            Timestamp(11),
            &AccountCommand::Mailed { numbers: vec![1, 3, 99] },
            &mut vec![],
        );
    }
    let mut ledger = restore(&ledger);
    deliver(&mut ledger, vec![ticket(ADA, 4, 1, false)]);
    assert_eq!(ledger.notices().all().map(|queued| queued.number).collect::<Vec<_>>(), [0, 2, 4]);
    ledger.check_invariants().unwrap();
}

/// The recipient and the reason of each pending e-mail that is not bulk mail; without a recipient,
/// it goes to the account's address.
pub(super) fn emails(ledger: &AccountLedger) -> Vec<(String, NoticeKind)> {
    let mut all: Vec<_> =
        ledger.notices().all().filter(|queued| queued.notice.news.mail() != Mail::Bulk).collect();
    all.sort_by_key(|queued| queued.number);
    all.into_iter()
        .map(|queued| queued.notice.clone())
        .map(|notice| (notice.to.unwrap_or_default(), notice.news))
        .collect()
}

pub(super) fn registered() -> AccountLedger {
    let mut ledger = AccountLedger::fresh();
    let request = Request { id: RequestId(1), fingerprint: 0 };
    let user = UserId(ADA.into());
    let email = "ada@b".to_string();
    let name = "Ada".to_string();
    let password_hash = "$hash".to_string();
    let command = AccountCommand::Register {
        request,
        user,
        email,
        name,
        password_hash,
        role: Role::Customer,
        language: None,
    };
    apply_recorded(&mut ledger, Timestamp(1), &command, &mut vec![]);
    let command = EmailCommand::Own { email: "ada@b".to_string() };
    apply_recorded(
        &mut ledger,
        Timestamp(1),
        &AccountCommand::Email { user, command },
        &mut vec![],
    );
    ledger
}

fn offered(epoch: u64, to: &str, is_silent: bool) -> Delivery {
    let Delivery::Ticket(record) = ticket(ADA, 10, epoch, false) else { unreachable!("a ticket") };
    Delivery::Ticket(TicketRecord {
        offer: Some(TicketOffer {
            to: to.into(),
            until: Timestamp(50),
            is_silent,
            all_dates: None,
        }),
        ..record
    })
}

#[test]
fn offers_of_tickets_queue_notices_to_both_sides() {
    let mut ledger = registered();
    let ada = "ada@b".to_string();
    let ben = "ben@b".to_string();
    let id = ticket_id(10);
    let made = |to: &str| (ada.clone(), NoticeKind::OfferMade { receiver: to.to_string() });
    deliver(&mut ledger, vec![bought(ADA, 1, OrderState::Confirmed, 0), ticket(ADA, 10, 1, false)]);
    let mut expected = emails(&ledger);
    for _ in 0..2 {
        deliver(&mut ledger, vec![offered(2, &ben, false)]);
    }
    expected.extend([made(&ben), (ben.clone(), NoticeKind::Offered(id))]);
    assert_eq!(emails(&ledger), expected);
    deliver(&mut ledger, vec![ticket(ADA, 10, 3, false)]);
    expected.extend([
        (String::new(), NoticeKind::NewCode(id)),
        (ben.clone(), NoticeKind::OfferWithdrawn(id)),
    ]);
    assert_eq!(emails(&ledger), expected);
    deliver(&mut ledger, vec![offered(4, &ben, true), ticket(ADA, 10, 5, false)]);
    expected.extend([made(&ben), (String::new(), NoticeKind::NewCode(id))]);
    assert_eq!(
        emails(&ledger),
        expected,
        "only the owner hears of an offer whose recipient got too many e-mails"
    );
    deliver(&mut ledger, vec![offered(6, &ben, false), moved(ticket(ADA, 10, 7, false))]);
    expected.extend([
        made(&ben),
        (ben.clone(), NoticeKind::Offered(id)),
        (String::new(), NoticeKind::Given(id)),
    ]);
    assert_eq!(emails(&ledger), expected, "an accepted offer was not withdrawn");

    let again = (8..2000).map(|epoch| {
        if epoch % 2 == 0 { offered(epoch, &ben, false) } else { ticket(ADA, 10, epoch, false) }
    });
    deliver(&mut ledger, again.collect());
    assert_eq!(
        emails(&ledger).len(),
        expected.len() + 7 * 4 + 1,
        "offered and withdrawn seven times, and received back once"
    );
    ledger.check_invariants().unwrap();
}

/// A ledger with a ticket that is offered until 50.
fn offering(is_silent: bool) -> AccountLedger {
    let mut ledger = registered();
    deliver(&mut ledger, vec![offered(2, "ben@b", is_silent)]);
    ledger
}

fn expired(ledger: &AccountLedger) -> Vec<String> {
    let emails = emails(ledger)
        .into_iter()
        .filter(|(_, news)| *news == NoticeKind::OfferExpired(ticket_id(10)));
    emails.map(|(to, _)| to).collect()
}

#[test]
fn both_sides_are_notified_once_when_an_offer_expires() {
    let mut ledger = offering(false);
    assert_eq!(ledger.next_deadline(), Some(Steady(50)));
    apply_recorded(&mut ledger, Timestamp(49), &AccountCommand::Pulse, &mut vec![]);
    assert_eq!(expired(&ledger), Vec::<String>::new());
    let mut copy = restore(&ledger);
    for ledger in [&mut ledger, &mut copy] {
        for at in [50, 50, 51, 40, 49] {
            apply_recorded(ledger, Timestamp(at), &AccountCommand::Pulse, &mut vec![]);
        }
        // The address of the ticket's owner is read when the e-mail is written.
        assert_eq!(expired(ledger), ["", "ben@b"]);
        ledger.check_invariants().unwrap();
    }
    assert_eq!(copy.digest(), ledger.digest());
}

#[test]
fn offers_that_end_in_another_way_do_not_expire() {
    let after = |is_silent, records: Vec<Delivery>| {
        let mut ledger = offering(is_silent);
        deliver(&mut ledger, records);
        apply_recorded(&mut ledger, Timestamp(60), &AccountCommand::Pulse, &mut vec![]);
        ledger.check_invariants().unwrap();
        expired(&ledger)
    };
    assert_eq!(after(true, vec![]), [""], "the other person got no e-mail about the offer");
    assert_eq!(after(false, vec![ticket(ADA, 10, 3, false)]), Vec::<String>::new(), "withdrawn");
    assert_eq!(after(false, vec![ticket(ADA, 10, 3, true)]), Vec::<String>::new(), "refunded");
    assert_eq!(
        after(false, vec![moved(ticket(ADA, 10, 3, false)), ticket(BOB, 10, 3, false)]),
        Vec::<String>::new(),
        "accepted"
    );
}

/// One command for each kind of access to the account, then those that end all access.
fn takeover() -> Vec<AccountCommand> {
    let user = UserId(ADA.into());
    let request = |id| Request { id: RequestId(id), fingerprint: 0 };
    let hash = super::identity::hash;
    let open = |session, version| {
        let address = String::new();
        let agent = String::new();
        let command = SessionCommand::Open {
            session: SessionId(session),
            version,
            token: hash("s"),
            address,
            agent,
            totp_step: None,
        };
        AccountCommand::Session { user, command }
    };
    let name = "Backdoor".to_string();
    let scopes = Scopes::from_iter([Scope::Book]);
    let key = KeyCommand::Create {
        request: request(2),
        key: KeyId(5),
        name,
        secret: hash("k"),
        scopes,
        expires_at: None,
    };
    let set = PasswordCommand::Set {
        request: request(4),
        version: 1,
        hash: "$new".to_string(),
        keep: Some(SessionId(8)),
    };
    vec![
        open(6, 0),
        open(7, 0),
        AccountCommand::Key { user, command: key },
        AccountCommand::Email {
            user,
            command: EmailCommand::Ask { email: "eve@b".to_string(), token: hash("e") },
        },
        AccountCommand::Password {
            user,
            command: PasswordCommand::AskReset { token: hash("r"), email: "ada@b".to_string() },
        },
        AccountCommand::Deliver { records: vec![offered(2, "eve@b", true)] },
        AccountCommand::Session { user, command: SessionCommand::EndAll { request: request(3) } },
        open(8, 1),
        AccountCommand::Password { user, command: set },
        AccountCommand::WebhookDisabled { request: request(5), user, webhook: WebhookId(9) },
    ]
}

#[test]
fn owners_are_notified_of_what_ended_at_the_address_that_they_had() {
    let mut ledger = registered();
    for command in takeover() {
        let reply = apply_recorded(&mut ledger, Timestamp(9), &command, &mut vec![]);
        assert!(!matches!(reply.outcome, AccountOutcome::Rejected(_)), "{reply:?}");
        // A retry queues no second notice.
        let again = apply_recorded(&mut ledger, Timestamp(9), &command, &mut vec![]);
        assert!(
            again.replayed || !matches!(command, AccountCommand::WebhookDisabled { .. }),
            "{again:?}"
        );
    }

    let ended = AccessEnded {
        has_new_password: false,
        sessions: 2,
        keys: 1,
        email_change: Some("eve@b".to_string()),
        had_reset_links: true,
        offers: 1,
    };
    let later = AccessEnded {
        has_new_password: true,
        sessions: 0,
        keys: 0,
        email_change: None,
        had_reset_links: false,
        offers: 1,
    };
    let asked = NoticeKind::EmailChangeAsked { email: "eve@b".to_string() };
    let expected = [
        NoticeKind::KeyCreated(KeyId(5)),
        asked.clone(),
        asked,
        NoticeKind::OfferMade { receiver: "eve@b".to_string() },
        NoticeKind::AccessEnded(ended.into()),
        NoticeKind::AccessEnded(later.into()),
        NoticeKind::WebhookDisabled(WebhookId(9)),
    ];

    // The e-mail about the new ticket is another matter.
    let emails: Vec<_> = emails(&ledger)
        .into_iter()
        .filter(|(_, news)| !matches!(news, NoticeKind::Received(_)))
        .collect();
    assert_eq!(emails, expected.map(|news| ("ada@b".to_string(), news)));
    ledger.check_invariants().unwrap();
}

pub(super) fn new_key() -> AccountCommand {
    takeover().into_iter().find(|one| matches!(one, AccountCommand::Key { .. })).unwrap()
}

#[test]
fn a_new_key_is_reported_once() {
    let mut ledger = registered();
    for command in [new_key(), new_key()] {
        apply_recorded(&mut ledger, Timestamp(9), &command, &mut vec![]);
    }
    assert_eq!(emails(&ledger), [("ada@b".to_string(), NoticeKind::KeyCreated(KeyId(5)))]);
}

#[test]
fn a_guest_is_told_of_an_account_from_a_link_that_may_have_been_forwarded() {
    for (claim, expected) in [
        ("guest-claim user=1 token=first", vec![("a@b".to_string(), NoticeKind::GuestClaimed)]),
        ("guest-claim user=1 token=first proved=1", Vec::new()),
    ] {
        let mut ledger = AccountLedger::fresh();
        for command in tables::commands(&["guest user=1 email=a@b", claim], super::identity::parse)
        {
            apply_recorded(&mut ledger, Timestamp(9), &command, &mut vec![]);
        }
        assert_eq!(emails(&ledger), expected);
    }
}

#[test]
fn notices_survive_encoding() {
    let mut ledger = registered();
    takeover()
        .iter()
        .for_each(|command| drop(apply_recorded(&mut ledger, Timestamp(9), command, &mut vec![])));
    assert_eq!(emails(&check_round_trips("notices", &takeover(), &[], &ledger)), emails(&ledger));
    let mut ledger = offering(false);
    apply_recorded(&mut ledger, Timestamp(60), &AccountCommand::Pulse, &mut vec![]);
    assert_eq!(expired(&check_round_trips("expired", &[], &[], &ledger)), expired(&ledger));
}

#[test]
fn the_bulk_e_mails_of_events_take_turns() {
    let mut ledger = AccountLedger::fresh();
    let ended =
        |user: u128, event| Delivery::WaitlistEnded { user: UserId(user), event: EventId(event) };
    deliver(&mut ledger, (1..=100).map(|user| ended(user, 900)).chain([ended(7, 901)]).collect());
    let first = |ledger: &AccountLedger| {
        let notices = ledger.notices().in_turns(Mail::Bulk).take(3);
        Vec::from_iter(notices.map(|(turn, queued)| (turn, queued.number)))
    };
    assert_eq!(first(&ledger), [(0, 0), (0, 100), (1, 1)]);
    apply_recorded(
        &mut ledger,
        Timestamp(99),
        &AccountCommand::Mailed { numbers: vec![0, 100] },
        &mut vec![],
    );
    assert_eq!(first(&ledger), [(0, 1), (1, 2), (2, 3)]);
}

#[test]
fn everyone_on_a_waiting_list_is_told_of_a_cancellation_once() {
    let mut ledger = AccountLedger::fresh();
    deliver(
        &mut ledger,
        [ADA, BOB, ADA]
            .map(|user| Delivery::WaitlistEnded { user: UserId(user.into()), event: EventId(900) })
            .into(),
    );
    assert_eq!(waiting(&ledger, Mail::Bulk).len(), 2);
}

#[test]
fn a_renewal_is_bulk_mail_and_a_shortage_goes_to_staff_and_both_are_queued_once() {
    let mut ledger = AccountLedger::fresh();
    let event = EventId(900);
    let records = vec![
        Delivery::Shortage { event, bundle: EventId(9) },
        Delivery::Renewal { user: UserId(ADA.into()), event, reservation: HoldId(7) },
    ];
    assert_eq!(
        deliver(&mut ledger, records.clone()),
        [(0, NoticeKind::Shortage(EventId(9))), (ADA, NoticeKind::Renewal(HoldId(7)))]
    );
    assert_eq!(deliver(&mut ledger, records.clone()), []);
    assert_eq!(waiting(&ledger, Mail::Bulk).len(), 1);
    check_round_trips("bundles", &[AccountCommand::Deliver { records }], &[], &ledger);
}

#[test]
fn new_codes_for_several_tickets_queue_one_notice() {
    let mut ledger = AccountLedger::fresh();
    let both = |epoch| vec![ticket(ADA, 10, epoch, false), ticket(ADA, 11, epoch, false)];
    deliver(&mut ledger, both(1));
    assert_eq!(deliver(&mut ledger, both(2)), [(ADA, NoticeKind::NewCodes(order_id(5)))]);
    assert_eq!(deliver(&mut ledger, both(2)), []);
}

#[test]
fn a_change_of_seats_queues_one_notice_at_any_epoch() {
    let mut ledger = AccountLedger::fresh();
    deliver(&mut ledger, vec![ticket(ADA, 10, 1, false), ticket(ADA, 11, 1, false)]);
    for epoch in [2, 99] {
        let Delivery::Ticket(old) = ticket(ADA, 10, epoch, false) else { unreachable!("a ticket") };
        let new = TicketRecord { seat: Some(SeatIndex(old.epoch)), ..old };
        let change = vec![ticket(ADA, 11, epoch, false), Delivery::Ticket(new)];
        assert_eq!(
            deliver(&mut ledger, change.clone()),
            [(ADA, NoticeKind::SeatsChanged(order_id(5)))]
        );
        assert_eq!(deliver(&mut ledger, change), []);
    }
}

#[test]
fn a_return_without_money_queues_a_notice_that_names_it() {
    let mut ledger = AccountLedger::fresh();
    let unchanged = |revision, new_refund| {
        let Delivery::Order(record) = bought(ADA, revision, OrderState::PartiallyRefunded, 0)
        else {
            unreachable!("an order")
        };
        vec![Delivery::Order(OrderRecord { new_refund, ..record })]
    };
    deliver(&mut ledger, unchanged(1, None));
    assert_eq!(deliver(&mut ledger, unchanged(2, None)), []);

    let news = NoticeKind::Refunded { order: order_id(5), amount: 0, tax: 0, position: Some(1) };
    assert_eq!(deliver(&mut ledger, unchanged(3, Some(1))), [(ADA, news)]);
    assert_eq!(deliver(&mut ledger, unchanged(3, Some(1))), []);
}

#[test]
fn the_house_is_told_of_a_disabled_webhook_whose_owner_has_no_address() {
    use crate::feature_level::FeatureLevel;

    let request = Request { id: RequestId(5), fingerprint: 1 };
    let webhook = WebhookId(9);
    let command = AccountCommand::WebhookDisabled { request, user: UserId(77), webhook };
    let told = [FeatureLevel::THIRD, FeatureLevel::FOURTH].map(|level| {
        let mut ledger = AccountLedger::fresh_at(level);
        apply_recorded(&mut ledger, Timestamp(9), &command, &mut vec![]);
        ledger.check_invariants().unwrap();
        emails(&ledger)
    });
    assert_eq!(told, [vec![], vec![(String::new(), NoticeKind::WebhookDisabled(webhook))]]);
}
