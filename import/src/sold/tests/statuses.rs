//! A ticket admits only if it did in the old system.

use super::*;

const REFUNDED: &str = "Order #,Ticket Type,Barcode #,Price,Attendee Status\n\
    A,Entry,5501,20.00,Attending\nB,Entry,5502,20.00,Not Attending\nC,Entry,5503,20.00,attending";

#[test]
fn staff_name_the_column_of_the_status_and_say_what_its_values_mean() {
    assert_eq!(answered(REFUNDED, &[]).open(), [(Topic::Headings, "Attendee Status")]);

    let mut said = vec![(Topic::Headings, "attendee status", "status")];
    let keys = ["Attendee Status: Attending", "Attendee Status: Not Attending"];
    let found = answered(REFUNDED, &said);
    assert_eq!(
        (found.open(), found.orders.len()),
        (keys.map(|key| (Topic::Statuses, key)).into(), 0)
    );

    said.extend([
        (Topic::Statuses, keys[0], "paid"),
        (Topic::Statuses, "Not Attending", "cancelled"),
    ]);
    let found = answered(REFUNDED, &said);
    assert_eq!(
        (found.admitted(), &positions(&found.orders[1].unpaid)[..]),
        ("AC".into(), &[1][..])
    );

    let by_number = Choices { columns: [(Field::Status, Some(4))].into(), ..answers(&said[1..]) };
    assert_eq!(import(REFUNDED.as_bytes(), &club(), by_number).unwrap().orders, found.orders);
}

#[test]
fn an_answer_must_be_one_of_the_choices() {
    for topic in [Topic::Statuses, Topic::Headings] {
        let wrong = import(b"order,price\nA,1", &club(), answers(&[(topic, "Attending", "fine")]));
        assert_eq!(wrong.unwrap_err().reason, Reason::NotChoice);
    }
}

#[test]
fn of_several_statuses_the_one_that_admits_least_counts() {
    let text = "order,price,status,Refunded on\n\
        A,1,paid,\nB,1,paid,2031-01-02\nC,1,paid,2031-01-09 10:12\nD,1,pending,\nE,1,,";
    let mut said = vec![(Topic::Headings, "Refunded on", "status")];
    let open = [(Topic::Statuses, "status:"), (Topic::Statuses, "Refunded on: *")];
    assert_eq!(answered(text, &said).open(), open);
    said.extend([(Topic::Statuses, "status:", "paid"), (Topic::Statuses, "*", "cancelled")]);
    assert_eq!(answered(text, &said).admitted(), "AE");
}

#[test]
fn a_confirmed_order_admits_before_it_is_paid() {
    let text = "order,price,status\nA,8,pending (confirmed)\nB,8,ausstehend (bestätigt)\nC,8,paid";
    let unpaid = |found: Orders| Vec::from_iter(found.tickets().iter().map(|one| one.is_unpaid));
    assert_eq!(unpaid(answered(text, &[])), [true, true, false]);
    let overruled = [(Topic::Statuses, "pending (confirmed)", "pending")];
    assert_eq!(unpaid(answered(text, &overruled)), [true, false]);
}

#[test]
fn a_checked_in_ticket_has_entered_only_once_the_doors_have_opened() {
    let text = "order,price,code,status,Check-in lists\n\
        A,1,a,checked_in,\nB,1,b,checked_out,\nC,1,c,paid,Main door\nD,1,d,paid,";
    let scans = |now, said: &[_]| {
        let found = import_at(now, text.as_bytes(), &club(), answers(said)).unwrap();
        (Vec::from_iter(found.tickets().iter().map(|one| one.scan)), found.warns().len())
    };
    let [inside, outside] = [Some(Direction::In), Some(Direction::Out)];
    assert_eq!(scans(NOW, &[]), (vec![None; 4], 3));
    assert_eq!(scans(START, &[]), (vec![inside, outside, inside, None], 0));
    let season_cards = [(Topic::Statuses, "Check-in lists: *", "paid")];
    assert_eq!(scans(START, &season_cards).0, [inside, outside, None, None]);
}

#[test]
fn a_negative_row_cancels_the_ticket_with_its_amount_and_its_code_or_seat() {
    let found = orders(
        "order,email,row,seat,price,code\nA,,B,1,38,a\nB,,B,2,38,b\nC,c@x.org,B,3,20,\n\
         D,d@x.org,B,3,20,\nA,,B,1,-38.00,a\nX,,B,2,-5,b\nY,c@x.org,B,3,(20),",
    );
    assert_eq!(found.admitted(), "BD");
    assert_eq!(found.orders[0].unpaid.len(), 1, "an earlier import's ticket is voided");
    assert!(found.skips().contains(&(7, Reason::NotPrice)));
}

#[test]
fn a_file_whose_names_may_be_unread_says_so() {
    let warns = |heading| answered(&format!("order,price,code,{heading}\nA,5,a,Ada"), &[]).warns();
    assert_eq!([warns("Klant"), warns("Name")], [vec![(0, Reason::NoNames)], vec![]]);
}
