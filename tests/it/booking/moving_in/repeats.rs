//! A house repeats its import with a newer file. `import/src/sold/tests/repeats.rs` has the rules
//! by which rows are matched and choices remembered.

use boxoffice_ledger::command::Role;
use boxoffice_tests::http::{Client, TIMEOUT};
use boxoffice_tests::people::new_email;
use boxoffice_tests::shop::{self, eventually, id};
use serde_json::{Value, json};

use super::{counts, orders, scan, send_list};
use crate::payments::questions::csv;
use crate::shared::{cluster, coordinator};
use crate::tickets::scan::{SOON, at_second};

/// An event whose doors are open, with the row "A" of twelve seats, and the area "Floor".
pub async fn hall(staff: &Client) -> String {
    let seats = Vec::from_iter((1..=12).map(|nth| json!([nth.to_string(), 0, 50 * nth, 0])));
    let event = json!({
        "name": "Moved In",
        "starts_at": at_second(SOON),
        "allow_overlap": true,
        "currency": "EUR",
        "prices": 2500,
        "venue": {"name": "Moving Hall", "city": "Ulm", "time_zone": "Europe/Berlin"},
        "plan": {
            "sections": [{"name": "Stalls", "rows": [{"name": "A", "seats": seats}]}],
            "areas": [{"name": "Floor", "capacity": 50}],
        },
    });
    id(&staff.post("/event", &event).await.expect(201))
}

/// A real import, which voids what the file lacks.
pub async fn import(staff: &Client, event: &str, query: &str, file: &str) -> Value {
    let path = format!("/event/{event}/order/import?dry_run=false&void_missing=99&{query}");
    send_list(staff, &path, file).await.expect("a response").expect(200)
}

fn reasons(notes: &Value) -> Vec<&str> {
    let notes = notes.as_array().expect("a list").iter();
    notes.map(|note| note["message"]["reason"].as_str().expect("a reason")).collect()
}

#[tokio::test]
async fn the_ticket_whose_row_is_gone_is_voided_and_the_other_is_owed() {
    let staff = coordinator();
    let event = hall(&staff).await;
    let header = "Order ID,Name,Section,Price,Barcode\n";
    let (ada, bo) = ("7001,Ada,Floor,30.00,first\n", "7001,Bo,Floor,15.00,second\n");
    import(&staff, &event, "", &format!("{header}{ada}{bo}")).await;
    let done = import(&staff, &event, "", &format!("{header}{bo}")).await;
    assert_eq!(counts(&done), [0, 0, 1, 1, 1]);
    scan(&staff, Some(&event), "1", "first").await.expect(409);
    scan(&staff, Some(&event), "2", "second").await.expect(200);

    staff.post(&format!("/event/{event}/cancel"), &json!({})).await.expect(200);
    let owed =
        async || Some(orders(&staff, &event, "7001").await[0].get("owed")?["amount"].clone());
    assert_eq!(eventually("the debt", TIMEOUT, owed).await, 1_500);
}

#[tokio::test]
async fn a_ticket_that_was_changed_here_keeps_its_seat_when_an_earlier_row_is_gone() {
    let staff = coordinator();
    let event = hall(&staff).await;
    let header = "order,row,seat,price\n";
    import(&staff, &event, "", &format!("{header}K,A,1,20\nK,A,2,20\nK,A,3,20\n")).await;
    let second = orders(&staff, &event, "K").await[0]["tickets"][1].clone();
    let by_hand = json!({"event": event, "gate": "North", "nonce": "1", "ticket": second});
    staff.post("/scan", &by_hand).await.expect(200);

    let done = import(&staff, &event, "", &format!("{header}K,A,2,20\nK,A,3,20\n")).await;
    assert_eq!((counts(&done), &done["skipped_count"]), ([0, 0, 2, 1, 1], &json!(0)));
    let states = shop::seat_states(&staff, &event, 3).await;
    assert!(states[0] != states[1] && states[1] == states[2], "{states:?}");
}

#[tokio::test]
async fn a_repeat_remembers_products_and_columns_but_not_the_voiding() {
    let staff = coordinator();
    let event = hall(&staff).await;
    let first = "Order,Product,Amount,Code\nA,Standing,20,in\nA,Parking,5,car\nB,Standing,20,b\n";
    let choices = r#"columns=price:3&products={"Standing":"Floor","Parking":null}"#;
    import(&staff, &event, choices, first).await;

    let path = format!("/event/{event}/order/import");
    let tried = async |file| send_list(&staff, &path, file).await.expect("a response").expect(200);
    let repeat = tried("Amount,Order,Code,Product\n5,A,car,Parking\n20,A,in,Standing\n").await;
    assert_eq!((counts(&repeat), &repeat["open_questions"]), ([0, 0, 1, 0, 1], &json!(0)));
    let price = json!([{"field": "price", "column": 1, "heading": "Amount"}]);
    assert_eq!(
        [&repeat["remembered_columns"], &repeat["questions"][0]["remembered"]],
        [&price, &json!(true)]
    );
    assert_eq!(tried("Order,Product,Amount,Code\nC,Gift card,50,c\n").await["open_questions"], 1);
}

#[tokio::test]
async fn a_new_address_gets_the_ticket_and_the_dry_run_lists_each_change() {
    let admin = cluster().client(1, Role::Admin);
    let event = hall(&admin).await;
    let [typo, ada, bo, cy] = ["typo", "ada", "bo", "cy"].map(new_email);
    let file = |rows: String| format!("order,email,row,seat,price,code\n{rows}");
    let first = format!("K,{typo},A,1,20,k1\nK,,A,2,20,k2\nL,{bo},A,3,20,l1\nL,{cy},A,4,20,l2\n");
    import(&admin, &event, "", &file(first + "M,,A,5,20,m\n")).await;
    let refund = format!("/order/{}/refund", id(&orders(&admin, &event, "M").await[0]));
    admin.post(&refund, &json!({"reason": "ill"})).await.expect(201);

    let second = format!("K,{ada},A,1,20,k3\nK,,A,2,20,k2\nL,{bo},A,6,15,l1\nL,,A,4,20,l2\n");
    let second = file(second + "M,,A,5,20,m\n");
    let path = format!("/event/{event}/order/import");
    let tried = send_list(&admin, &path, &second).await.expect("a response").expect(200);
    assert_eq!(
        reasons(&tried["changes"]),
        ["new_code", "new_place", "new_price", "new_address", "new_address"]
    );
    assert_eq!(
        (counts(&tried), reasons(&tried["skipped"])),
        ([0, 3, 1, 0, 0], vec!["refunded_here"])
    );
    assert_eq!(import(&admin, &event, "", &second).await["changes"], tried["changes"]);
    assert_eq!(counts(&import(&admin, &event, "", &second).await), [0, 0, 4, 0, 0]);

    let exported = csv(&admin, &event, "export/tickets").await;
    let valid = |email: &str| {
        exported.lines().filter(|line| line.contains(",issued,") && line.contains(email)).count()
    };
    assert_eq!([&typo, &ada, &bo, &cy].map(|email| valid(email)), [0, 2, 1, 1], "{exported}");
}
