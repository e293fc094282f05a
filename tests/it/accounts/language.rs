//! E-mails and PDFs are in the language in which a person uses the shop.

use base64::prelude::{BASE64_STANDARD, Engine};
use boxoffice_tests::http::Client;
use boxoffice_tests::people::{self, as_person, new_email};
use boxoffice_tests::shop::{self, Terms};
use serde_json::json;

use crate::shared::{cluster, coordinator};

fn shop_in(language: &str) -> Client {
    cluster().anonymous_client(1).with_header("boxoffice-language", language)
}

/// The decoded HTML form and attachments of the e-mail with these words.
async fn parts_of_email(to: &str, words: &str) -> String {
    let message = cluster().email_with(to, words).await.expect("an e-mail");
    let lines = message.lines().filter_map(|line| BASE64_STANDARD.decode(line).ok());
    String::from_utf8_lossy(&lines.flatten().collect::<Vec<u8>>()).into_owned()
}

#[tokio::test]
async fn a_guest_gets_the_language_of_the_shop_and_it_follows_them() {
    let event = shop::put_on_sale(&coordinator(), &Terms::free(4)).await;
    let email = new_email("gus");
    let guest = json!({"email": email, "refresh": true});
    let session = shop_in("de").post("/user/guest", &guest).await.expect(201);
    let gus = as_person(&cluster().anonymous_client(2), &session);
    let order = shop::buy(&gus, &event, 0).await;
    let parts = parts_of_email(&email, "Deine Tickets").await;
    assert!(parts.contains("<html lang=\"de\"") && parts.contains("/Lang(de)"));
    let pdf = format!("/user/ticket/{}.pdf", order["tickets"][0].as_str().expect("a ticket"));
    assert!(gus.get(&pdf).await.text.contains("/Lang(de)"));
    assert_eq!(gus.get("/user/export").await.expect(200)["user"]["language"], "de");

    let session = people::refresh(&cluster().anonymous_client(1), &session).await.expect(200);
    assert_eq!(session["user"]["language"], "de", "a request without a language changes nothing");
    let _ = people::refresh(&shop_in("en"), &session).await.expect(200);
    assert!(gus.get(&pdf).await.text.contains("/Lang(en)"));
    shop::buy(&gus, &event, 1).await;
    assert!(parts_of_email(&email, "Thank you for your order").await.contains("/Lang(en)"));
}

#[tokio::test]
async fn a_friend_gets_their_own_language_or_else_that_of_the_sender() {
    let event = shop::put_on_sale(&coordinator(), &Terms::free(4)).await;
    let (ada, _) = people::confirmed(cluster(), &shop_in("de"), "ada").await;
    let known = people::register(&shop_in("en"), "bob").await.email;
    for (seat, to, language) in [(0, known, "en"), (1, new_email("eve"), "de")] {
        let order = shop::buy(&ada, &event, seat).await;
        let ticket = order["tickets"][0].as_str().expect("a ticket");
        let offer = ada.post(&format!("/user/ticket/{ticket}/transfer"), &json!({"to": to})).await;
        assert!(offer.status < 300, "{}", offer.text);
        let html = parts_of_email(&to, "Test Hall").await;
        assert!(html.contains(&format!("<html lang=\"{language}\"")), "{html}");
    }
}

#[tokio::test]
async fn the_counter_uses_the_language_of_the_house() {
    let seller = coordinator().with_header("boxoffice-language", "de");
    let event = shop::put_on_sale(&seller, &Terms::free(4).priced(1000)).await;
    let seats = json!({"seats": [0], "in_person": true});
    let held = seller.post(&format!("/event/{event}/hold"), &seats).await.expect(201);
    let email = new_email("ada");
    let pay = format!("/event/{event}/hold/{}/pay", shop::id(&held));
    let _ = seller.post(&pay, &json!({"in_person": "cash", "email": email})).await.expect(200);
    assert!(parts_of_email(&email, "Thank you for your order").await.contains("/Lang(en)"));
}
