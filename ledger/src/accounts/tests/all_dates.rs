//! Tests of the notices about one seat on all dates of a bundle.

use super::notices::{emails, registered};
use super::*;
use crate::accounts::TransferStep;
use crate::model::tickets::{AllDates, TicketOffer};

const ADA: u64 = 1;
const BOB: u64 = 2;

/// The records of the tickets 10 and 11. The command for the first one mails for both.
fn seat(user: u64, epoch: u64, edit: fn(&mut TicketRecord)) -> Vec<Delivery> {
    let record = |(id, role)| {
        let Delivery::Ticket(record) = ticket(user, id, epoch, false) else {
            unreachable!("a ticket")
        };
        let mut record = TicketRecord { all_dates: Some(role), ..record };
        edit(&mut record);
        Delivery::Ticket(record)
    };
    [(10, AllDates::First), (11, AllDates::Quiet)].map(record).into()
}

fn offer(record: &mut TicketRecord) {
    let all_dates = record.all_dates;
    record.offer =
        Some(TicketOffer { to: "bob@b".into(), until: Timestamp(50), is_silent: false, all_dates });
}

fn deliver(records: Vec<Delivery>) -> AccountCommand {
    AccountCommand::Deliver { records }
}

/// The e-mails that a command adds.
fn mailed(
    ledger: &mut AccountLedger,
    at: u64,
    command: AccountCommand,
) -> Vec<(String, NoticeKind)> {
    let known = emails(ledger).len();
    apply_recorded(ledger, Timestamp(at), &command, &mut vec![]);
    ledger.check_invariants().unwrap();
    emails(ledger).split_off(known)
}

fn about(to: &str, step: TransferStep) -> (String, NoticeKind) {
    (to.into(), NoticeKind::AllDates(ticket_id(10), step))
}

/// A ledger in which Ada has offered the seat until 50.
fn offering() -> AccountLedger {
    let mut ledger = registered();
    mailed(&mut ledger, 9, deliver(vec![ticket(ADA, 10, 1, false), ticket(ADA, 11, 1, false)]));
    let made = ("ada@b".into(), NoticeKind::OfferMade { receiver: "bob@b".into() });
    assert_eq!(
        mailed(&mut ledger, 9, deliver(seat(ADA, 2, offer))),
        [made, about("bob@b", TransferStep::Offered)]
    );
    ledger
}

#[test]
fn each_side_hears_once_that_a_seat_was_accepted_or_has_new_codes() {
    let mut ledger = offering();
    let accepted = [seat(ADA, 3, |record| record.moved = true), seat(BOB, 3, |_| ())].concat();
    assert_eq!(
        mailed(&mut ledger, 9, deliver(accepted)),
        [about("", TransferStep::Given), about("", TransferStep::Received)]
    );
    assert_eq!(
        mailed(&mut ledger, 9, deliver(seat(BOB, 4, |_| ()))),
        [about("", TransferStep::NewCode)]
    );
}

#[test]
fn each_side_hears_once_that_an_offer_was_withdrawn() {
    assert_eq!(
        mailed(&mut offering(), 9, deliver(seat(ADA, 3, |_| ()))),
        [about("", TransferStep::NewCode), about("bob@b", TransferStep::OfferWithdrawn)]
    );
}

#[test]
fn each_side_hears_once_that_an_offer_has_expired_also_after_a_restart() {
    let commands = [deliver(seat(ADA, 2, offer))];
    let mut ledger = check_round_trips("all-dates", &commands, &[], &offering());
    assert_eq!(
        mailed(&mut ledger, 50, AccountCommand::Pulse),
        [about("", TransferStep::OfferExpired), about("bob@b", TransferStep::OfferExpired)]
    );
}
