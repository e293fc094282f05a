//! Commands and optional fields that no table uses. The corpus freezes what they do here.

use alloc::sync::Arc;

use super::*;
use crate::command::{ClusterCommand, GuestCommand, KeyCommand, Scope};
use crate::feature_level::FeatureLevel;
use crate::ids::{KeyId, SecretHash};
use crate::model::backup::LostOrder;
use crate::model::bundles::BundleOrigin;
use crate::model::orders::{IncludedFee, TaxRate};
use crate::model::ticket_types::TypeNumber;

const ADA: UserId = UserId(1);

fn request(number: u128) -> Request {
    Request { id: RequestId(number), fingerprint: 0 }
}

/// Ada's account after these commands, each of which must succeed.
fn after(commands: &[AccountCommand]) -> AccountLedger {
    let mut ledger: AccountLedger =
        ledger_after(&tables::commands(&["register user=1 email=ada@b"], identity::parse));
    for command in commands {
        let outcome = apply_recorded(&mut ledger, Timestamp(9), command, &mut vec![]).outcome;
        assert!(!matches!(outcome, AccountOutcome::Rejected(_)), "{command:?}: {outcome:?}");
    }
    restore(&ledger)
}

#[test]
fn records_of_a_bundle_keep_their_origin() {
    let origin = BundleOrigin {
        event: EventId(901),
        order: order_id(4),
        receipt: Default::default(),
        types: Some(vec![Some("Student".into())]),
    };
    let bundle = Some(Arc::new(origin));
    let (Delivery::Order(order), Delivery::Ticket(ticket)) =
        (order(1, 5, 1), ticket(1, 0, 1, false))
    else {
        panic!("an order and a ticket")
    };
    let ticket = TicketRecord { bundle: bundle.clone(), ticket_type: TypeNumber::at(0), ..ticket };
    let records =
        vec![Delivery::Order(OrderRecord { bundle, ..order }), Delivery::Ticket(ticket.clone())];
    let ledger = after(&[AccountCommand::Deliver { records }]);
    assert_eq!(ledger.ticket(ADA, ticket.id), Some(ticket));
}

#[test]
fn an_order_keeps_its_fee_from_the_third_level_on() {
    let Delivery::Order(plain) = order(1, 5, 1) else { panic!("an order") };
    let fee = Some(IncludedFee { amount: 800, tax: TaxRate(190_000) });
    let record = OrderRecord { fee, ..plain };
    let deliver = AccountCommand::Deliver { records: vec![Delivery::Order(record.clone())] };
    assert_eq!(AccountLedger::needed_level(&deliver), FeatureLevel::THIRD);
    assert_eq!(after(&[deliver]).order(ADA, record.id), Some(record));
}

#[test]
fn a_key_that_reads_needs_the_third_level() {
    let secret = SecretHash([7; 32]);
    for (scope, level) in
        [(Scope::Events, FeatureLevel::SECOND), (Scope::Read, FeatureLevel::THIRD)]
    {
        let command = KeyCommand::Create {
            request: request(9),
            key: KeyId(5),
            name: "Accountant".into(),
            secret,
            scopes: [scope].into_iter().collect(),
            expires_at: None,
        };
        let create = AccountCommand::Key { user: ADA, command };
        assert_eq!(AccountLedger::needed_level(&create), level);

        let ledger = after(&[create]);
        let key = ledger.user(ADA).unwrap().key(secret, Timestamp(9)).unwrap();
        assert!(key.scopes.iter().eq([scope]));
    }
}

#[test]
fn each_earlier_end_of_a_renewal_is_mailed_once() {
    let (event, reservation) = (EventId(901), crate::ids::HoldId(7));
    let ends =
        |at| Delivery::RenewalChanged { user: ADA, event, reservation, until: Timestamp(at) };
    let count = |records| after(&[AccountCommand::Deliver { records }]).notices().all().count();
    assert_eq!(count(vec![ends(90), ends(90), ends(80)]), count(vec![ends(90)]) + 1);
}

#[test]
fn lost_orders_and_tickets_on_request_are_mailed() {
    let currency = Currency::parse("EUR").unwrap();
    let lost = LostOrder { id: order_id(6), event: EventId(900), total: 2_500, currency };
    let delivery =
        AccountCommand::Deliver { records: vec![order(1, 5, 1), ticket(1, 0, 1, false)] };
    let count = |more: &[AccountCommand]| {
        let sent = AccountCommand::Mailed { numbers: vec![0, 1] };
        after(&[&[delivery.clone(), sent], more].concat()).notices().all().count()
    };
    let again = AccountCommand::MailTickets { user: ADA, order: Some(order_id(5)) };
    let lost = AccountCommand::OrderLost { request: request(2), email: "c@d".into(), order: lost };
    assert_eq!([count(&[]), count(&[again]), count(&[lost])], [0, 1, 1]);
}

#[test]
fn a_guest_can_be_opened_with_a_session() {
    let lines =
        tables::commands(&["guest user=2", "open user=2 session=5 token=a"], identity::parse);
    let [
        AccountCommand::Guest { user, mut command },
        AccountCommand::Session { command: open, .. },
    ] = <[_; 2]>::try_from(lines).unwrap()
    else {
        panic!("a guest and a session")
    };
    if let GuestCommand::Open { session, .. } = &mut command {
        *session = Some(open);
    }
    let ledger = after(&[AccountCommand::Guest { user, command }]);
    assert_eq!(ledger.user(user).unwrap().sessions.len(), 1);
}

#[test]
fn wrong_passwords_and_the_end_of_the_claim_change_no_account() {
    let account = Some((ADA, Role::Customer));
    let wrong =
        AccountCommand::WrongPassword { name: "ada@b".into(), account, address: String::new() };
    let end = AccountCommand::Cluster(ClusterCommand::EndClaim { request: request(3) });
    assert_eq!(after(&[wrong, end]).user(ADA), after(&[]).user(ADA));
}
