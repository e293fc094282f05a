//! Texts in any script: one form for each, limits in characters, and tickets that lose no letter.

use boxoffice_tests::people::{self, as_person, new_email};
use boxoffice_tests::shop::{self, Terms};
use serde_json::json;

use crate::shared::{cluster, coordinator};

#[tokio::test]
async fn texts_work_in_any_script_and_any_form() {
    let staff = coordinator();
    let visitor = cluster().anonymous_client(2);
    let email = new_email("zoe");
    let account = json!({
        "email": email,
        "name": "\u{7f8e}".repeat(120),
        "password": "drei P\u{e4}ssw\u{f6}rter im Schnee",
    });
    let _ = visitor.post("/user", &account).await.expect(201);
    let zoe = as_person(
        &visitor,
        &people::log_in(&visitor, &email, "drei Pa\u{308}sswo\u{308}rter im Schnee")
            .await
            .expect(201),
    );

    let name = "\u{516c}".repeat(200);
    let event =
        shop::put_on_sale(&staff, &Terms { name: format!("\u{200f}{name}"), ..Terms::free(2) })
            .await;
    let shown = visitor.get(&format!("/event/{event}?consistency=linearizable")).await.expect(200);
    assert_eq!(shown["name"], name);

    let promo = staff
        .post(
            &format!("/event/{event}/promo"),
            &json!({"code": "fr\u{fc}hling", "percent_bps": 1000}),
        )
        .await;
    assert_eq!(
        promo.header("location"),
        Some(format!("/event/{event}/promo/FR%C3%9CHLING").as_str())
    );
    assert_eq!(
        staff.get(&format!("/event/{event}/promo/fru%CC%88hling")).await.expect(200)["code"],
        "FR\u{dc}HLING"
    );

    shop::buy(&zoe, &event, 0).await;
    let ticket = &zoe.get("/user/ticket").await.expect(200)["data"][0];
    assert!(ticket["code"].is_string(), "{ticket}");
    assert_eq!(zoe.get(&format!("/user/ticket/{}.pdf", shop::id(ticket))).await.status, 200);
}
