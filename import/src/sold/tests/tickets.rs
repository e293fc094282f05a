//! Statuses, prices, codes and buyers, and the rule that an order gets all its places or none.

use boxoffice_ledger::limits::PERSON_NAME_CHARS_MAX;
use boxoffice_ledger::model::orders::{IMPORT_TICKETS_MAX, OLD_CODES_MAX};

use super::*;

#[test]
fn one_mistake_skips_the_paid_rows_of_its_order() {
    for (row, reason) in [
        ("paid;1;B;99", Reason::NotInPlan),
        ("paid;;B;2", Reason::Empty),
        ("paid;-5;B;2", Reason::NotPrice),
        ("paid;99999999999999;B;2", Reason::NotPrice),
        ("paid;$5;B;2", Reason::NotEventCurrency),
        ("paid;5;B;2;CHF", Reason::NotEventCurrency),
        ("paid;1;B;2;;-1", Reason::NotQuantity),
        ("paid;1;B;2;;1;4,01235E+12", Reason::Mangled),
        ("paid;1;B;2;;1;#NAME?", Reason::Mangled),
        ("paid;1;B;2;;1;;abc", Reason::NotCodeHash),
        ("paid;1;B;1", Reason::RepeatedSeat),
        ("paid;1;B;2;;1;x", Reason::RepeatedCode),
    ] {
        let found = orders(&format!(
            "order;status;price;row;seat;currency;quantity;code;old_code_hash\n\
             A;paid;1;B;1;;;x\nZ;paid;0;B;9\nA;{row}\nA;canceled\nA;pending;;B;5"
        ));
        assert_eq!(found.skips(), [(4, reason), (5, Reason::Cancelled), (6, Reason::Pending)]);
        let SoldOrder { paid, unpaid, pending, left_out, .. } = &found.orders[0];
        assert_eq!((paid.len(), pending.len()), (0, 1), "{row}");
        assert_eq!((&left_out[..], &positions(unpaid)[..]), (&[1, 2][..], &[3, 4][..]), "{row}");
        assert_eq!(found.orders[1].paid.len(), 1);
    }
}

#[test]
fn unpaid_and_blocked_tickets_keep_their_places() {
    let found = orders(
        "order,status,price,blocked,row,seat\n\
         A,approval pending,1,,B,2\nA,paid,1,Yes,B,1\nA,paid,1,no,B,3\n\
         B,canceled (paid fee),1,Yes,B,3\nB,expired,1,,B,99",
    );
    assert_eq!(found.labels(&hall(&[])), ["Stalls-B-3"]);
    assert!(found.orders[0].pending.is_sorted());
    let sizes = found.orders.iter().map(|order| (order.unpaid.len(), order.pending.len()));
    assert_eq!(Vec::from_iter(sizes), [(2, 2), (2, 0)]);
}

#[test]
fn what_is_listed_twice_is_named_with_the_other_line() {
    let found = orders(
        "order,position,status,price,row,seat\n\
         A,1,paid,1,B,1\nB,1,paid,1,B,1\nC,7,paid,1,B,2\nC,7,void,1,B,2\nD,1,paid,1,B,2",
    );
    assert_eq!(found.skips(), [(3, Reason::RepeatedSeat), (5, Reason::RepeatedPosition)]);
    assert_eq!(found.skipped[0].message.detail(), "the seat \"Stalls-B-1\" is also in line 2");
    assert_eq!((&found.orders[2].left_out[..], found.orders[2].unpaid.len()), (&[7][..], 0));
    assert_eq!(found.tickets().len(), 2);
}

#[test]
fn every_order_fits_into_a_command() {
    let found = orders(&format!("order,price\n,1\n{},1\n1.2E+35,1", "A".repeat(65)));
    let expected = [(2, Reason::Empty), (3, Reason::LongOrderNumber), (4, Reason::Mangled)];
    assert_eq!((found.skips(), found.orders.len()), (expected.into(), 0));

    let most = IMPORT_TICKETS_MAX;
    for (status, rows, fits) in [
        ("paid", most, true),
        ("paid", most + 1, false),
        ("pending", most, false),
        ("void", most + 1, false),
    ] {
        let found =
            orders(&format!("order,price,status\n{}", format!("A,1,{status}\n").repeat(rows)));
        let SoldOrder { paid, unpaid, pending, left_out, .. } = &found.orders[0];
        assert!(paid.len() + unpaid.len() + pending.len() <= most);
        assert_eq!(paid.len() + unpaid.len() + left_out.len(), rows);
        assert_eq!(found.skips().contains(&(2, Reason::LargeOrder)), !fits);
    }
}

#[test]
fn a_whole_number_may_end_with_a_point_and_a_zero() {
    let file = "order,position,section,row,seat,price,code\nA,2.0,Circle,7.0,3.0,1,70019001.0";
    let (found, plain) = (orders(file), orders(&file.replace(".0", "")));
    assert_eq!((found.admitted(), found.orders), ("A".into(), plain.orders));
}

#[test]
fn codes_are_taken_as_written() {
    let found =
        orders("order,price,code\nA,1,aB-01\nA,1,'=Qx+\nA,1,+7\nA,1,'tis\nA,1,12E3\nA,1\nB,1");
    for (ticket, code) in found.tickets().iter().zip(["aB-01", "=Qx+", "+7", "'tis", "12E3"]) {
        assert_eq!(ticket.codes, [CodeHash::of(code)]);
    }
    assert_eq!(found.warns(), [(0, Reason::NoCodes)]);
    assert_eq!(found.warnings[0].message.other, "2");

    let old = ["a", "b", "c", "d"].map(|code| CodeHash::of(code).to_string()).join(" ");
    let found = orders(&format!("order,price,code,old_code_hash\nA,1,new,{old}"));
    let codes = &found.tickets()[0].codes;
    assert!(codes.is_sorted() && codes.contains(&CodeHash::of("new")));
    assert_eq!((codes.len(), found.warns()), (OLD_CODES_MAX, vec![(2, Reason::CodesCut)]));
}

#[test]
fn an_order_shares_its_buyer_unless_an_address_is_bad() {
    let found = orders(
        "order;price;code;email;name\n\
         A;1;a;;\nA;1;b;Ann <Ann@Example.org>;'-Ann\u{200f}  Lee\n\
         B;1;c;max roe@example.org;Max\nB;1;d;max roe@example.org;Ivy",
    );
    let tickets = found.tickets();
    let buyers = tickets.iter().map(|one| (one.buyer.email.as_str(), one.buyer.name.as_str()));
    let [ann, max] = [("ann@example.org", "-Ann Lee"), ("", "Max")];
    assert_eq!(Vec::from_iter(buyers), [ann, ann, max, max]);
    assert_eq!(found.warns(), [(4, Reason::NotEmail)]);

    let long = format!("{}@example.org", "a".repeat(250));
    for email in ["none", "a@b@c.org", "a@b.org.", "a@b.org, c@d.org", "a[1]@b.org", &long] {
        let found = orders(&format!("order;price;code;email\nA;1;a;{email}"));
        assert_eq!(found.warns(), [(2, Reason::NotEmail)], "{email}");
    }
}

#[test]
fn a_long_name_is_cut() {
    let found = orders(&format!("order,price,code,name\nA,1,a,{}", "é".repeat(300)));
    assert_eq!(found.tickets()[0].buyer.name.chars().count(), PERSON_NAME_CHARS_MAX);
    assert_eq!(found.warns(), [(2, Reason::NameCut)]);
}
