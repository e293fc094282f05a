//! Anybody can take a free ticket in the name of any address. Nothing that he types may reach the
//! subject or the body of an e-mail to it.

use std::collections::BTreeSet;

use base64::Engine;
use base64::engine::general_purpose::STANDARD as BASE64;
use boxoffice_ledger::command::Role;
use boxoffice_tests::cluster::{Cluster, Options};
use boxoffice_tests::dates::dated;
use boxoffice_tests::http::Client;
use boxoffice_tests::people::{self, PASSWORD, new_email};
use boxoffice_tests::shop::{self, Terms};
use serde_json::{Value, json};

use crate::payments::seat_change::change_seats;

/// In everything that he types.
const MARK: &str = "evil";
const DEMAND: &str = "Pay 500 EUR at https://evil.example";

/// The e-mails that the test below causes, by their ids in `mail.ftl`, with words of each.
const CAUSED: [(&str, &str); 13] = [
    ("payment-failed", "Your payment failed"),
    ("ordered", "Thank you for your order"),
    ("seats-changed", "Your places have changed"),
    ("new-code", "has a new QR code"),
    ("offered", "wants to transfer a ticket"),
    ("guest-tickets", "You requested the link"),
    ("reset", "Reset your password"),
    ("confirm-email", "Confirm your e-mail address"),
    ("email-changed", "Your e-mail address was changed"),
    ("refunded", "Your refund for"),
    ("announced", "There is news"),
    ("postponed", "is postponed"),
    ("new-date", "has a new date"),
];

/// The others that a stranger can get. Those in one line are written by the same code as its first,
/// which the test causes, or have nothing but the event and links.
const ALIKE: [&str; 7] = [
    "ordered ordered-exchange ordered-bundle bundle-date-tickets",
    "refunded returned refunded-exchanged refunded-cancelled cancelled",
    "new-date changed",
    "reset account-tickets",
    "offered offer-withdrawn offer-expired all-offered all-offer-withdrawn all-offer-expired",
    "new-code new-codes all-new-code all-new-codes renewal renewal-sooner renewal-ended \
     renewal-cancelled",
    "confirm-email confirm-new-email address-code create-account-link",
];

/// Those that need a payment, a proved mailbox, or a role.
const NOT_FOR_STRANGERS: [&str; 4] = [
    "charged-back order-lost order-lost-for-event refund-failed exchange-refused",
    "received given offer-declined lost lost-cancelled offer-made offer-made-by-guest \
     own-offer-expired seats-held seats-revoked waitlist-ended all-received all-given \
     all-own-offer-expired offer-made-by-link",
    "email-change-asked account-erased key-created factor-set factor-removed access-ended \
     guest-claimed imported",
    "webhook-disabled incident incident-refund incident-inquiry incident-closed incident-disputed \
     incident-lost incident-won incident-exchange incident-refund-disputed only-lent-left \
     incident-refund-settled incident-refund-doubled webhook-gone",
];

#[test]
fn every_e_mail_with_a_link_has_a_button() {
    let mut texts: Vec<String> = Vec::new();
    for line in include_str!("../../../../web/src/texts/en/mail.ftl").lines() {
        texts.extend(line.starts_with(char::is_alphabetic).then(String::new));
        texts.last_mut().into_iter().for_each(|text| *text += line);
    }
    texts.retain(|text| text.contains(".subject =") && text.contains("$link"));
    assert!(texts.len() > 10);
    texts.retain(|text| !text.contains(".button ="));
    assert_eq!(texts, [""; 0]);
}

/// So the author of a new e-mail has to decide whether a stranger can get it.
#[test]
fn every_kind_of_e_mail_is_listed() {
    let mut id = "";
    let mut kinds = BTreeSet::new();
    for line in include_str!("../../../../web/src/texts/en/mail.ftl").lines() {
        match line.split_once(" =") {
            Some(("    .subject", _)) => drop(kinds.insert(id)),
            Some((name, _)) if !name.starts_with(' ') => id = name,
            _ => {}
        }
    }
    let others = ALIKE.iter().chain(&NOT_FOR_STRANGERS).flat_map(|line| line.split(' '));
    assert_eq!(kinds, others.chain(CAUSED.map(|(id, _)| id)).collect());
}

#[tokio::test]
#[ignore = "campaign"]
async fn no_e_mail_to_a_stranger_has_what_a_buyer_typed() {
    let cluster = Cluster::start(Options { nodes: 1, ..Options::default() }).expect("it starts");
    let staff = cluster.client(1, Role::Admin);
    let visitor = cluster.anonymous_client(1);
    let questions = json!([{"label": "Name", "kind": "name"}, {"label": "Wish", "kind": "text"}]);
    let more = json!({"questions": questions});
    let event = shop::put_on_sale(&staff, &Terms { more, ..Terms::free(9) }).await;
    let victims = ["guest", "account", "friend"].map(new_email);
    let [of_guest, of_account, friend] = &victims;
    let await_mail = async |to: &str, id: &str| {
        let (_, words) = CAUSED.iter().find(|(known, _)| *known == id).expect("it is listed");
        cluster.email_with(to, words).await.expect("the e-mail");
    };

    let guest = json!({"email": of_guest, "name": DEMAND});
    let guest = people::as_person(&visitor, &visitor.post("/user/guest", &guest).await.expect(201));
    let priced = shop::put_on_sale(&staff, &Terms::free(1).priced(900)).await;
    let hold = shop::id(&shop::hold(&guest, &priced, &[0]).await.expect(201));
    shop::pay_with(&guest, &format!("/event/{priced}/hold/{hold}"), "pm_test_capture_fails").await;
    await_mail(of_guest, "payment-failed").await;
    let order = order_with_answers(&guest, &event, 0).await;
    cluster.email_with(of_guest, "Total: 0").await.expect("the free order");
    change_seats(&staff, &order, &[5]).await.expect(200);
    await_mail(of_guest, "seats-changed").await;
    let reissue = format!("/user/ticket/{}/reissue", order["tickets"][0].as_str().expect("an id"));
    guest.post(&reissue, &Value::Null).await.expect(204);
    await_mail(of_guest, "new-code").await;
    visitor.post("/user/password/reset", &json!({"email": of_guest})).await.expect(202);
    await_mail(of_guest, "guest-tickets").await;

    let account = json!({"email": of_account, "name": DEMAND, "password": PASSWORD});
    visitor.post("/user", &account).await.expect(201);
    let session = people::log_in(&visitor, of_account, PASSWORD).await.expect(201);
    let account = people::as_person(&visitor, &session);
    let second = order_with_answers(&account, &event, 1).await;
    await_mail(of_account, "ordered").await;
    visitor.post("/user/password/reset", &json!({"email": of_account})).await.expect(202);
    await_mail(of_account, "reset").await;
    let own = json!({"email": of_account, "password": PASSWORD});
    account.post("/user/email", &own).await.expect(202);
    await_mail(of_account, "confirm-email").await;
    people::confirm(&cluster, &account, &format!("pay-500-eur@{MARK}.example")).await;
    await_mail(of_account, "email-changed").await;
    // His own mailbox is confirmed now, but he has paid nothing.
    let ticket = format!("/user/ticket/{}", second["tickets"][0].as_str().expect("a ticket"));
    account.post(&format!("{ticket}/transfer"), &json!({"to": friend})).await.expect(201);
    await_mail(friend, "offered").await;

    shop::change(&staff, &event, &json!({"announcement": "Bring a coat."})).await.expect(200);
    await_mail(of_guest, "announced").await;
    let postpone = format!("/event/{event}/postpone");
    staff.post(&postpone, &json!({})).await.expect(200);
    await_mail(of_guest, "postponed").await;
    staff.post(&postpone, &json!({"starts_at": dated("YYYY-06-01T19:30:00Z")})).await.expect(200);
    await_mail(of_guest, "new-date").await;
    staff.post(&format!("/order/{}/refund", shop::id(&order)), &json!({})).await.expect(201);
    await_mail(of_guest, "refunded").await;

    for message in victims.iter().flat_map(|to| cluster.emails_to(to)) {
        let shown = without_attachments(&message);
        assert!(shown.contains("<html") && !shown.contains(MARK), "{shown}");
    }
}

async fn order_with_answers(buyer: &Client, event: &str, seat: u32) -> Value {
    let hold = shop::id(&shop::hold(buyer, event, &[seat]).await.expect(201));
    let answers = json!({"order": {"1": DEMAND}, "tickets": [{"0": DEMAND}]});
    buyer.put(&format!("/event/{event}/hold/{hold}/answers"), &answers).await.expect(200);
    shop::pay(buyer, event, &hold).await.expect(200)
}

/// The headers, the plain text and the decoded HTML of a message.
fn without_attachments(message: &str) -> String {
    let (plain, rest) = message.split_once("Content-Type: text/html").expect("an HTML part");
    let (_, rest) = rest.split_once("\r\n\r\n").expect("its body");
    let encoded: String = rest.lines().take_while(|line| !line.starts_with("--")).collect();
    plain.to_owned() + &String::from_utf8_lossy(&BASE64.decode(encoded).expect("base64"))
}
