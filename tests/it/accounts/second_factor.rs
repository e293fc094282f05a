//! Staff have their rights only with a second factor, which neither their password nor their
//! mailbox removes.

use boxoffice_cluster_config::accounts::Accounts;
use boxoffice_ledger::command::Role;
use boxoffice_tests::cluster::{Cluster, Options};
use boxoffice_tests::people::{self, PASSWORD, totp_code};
use boxoffice_tests::shop::{self, Terms};
use serde_json::json;

#[tokio::test]
#[ignore = "campaign"]
async fn the_factor_is_required_survives_a_reset_and_is_removed_by_an_admin() {
    let cluster =
        Cluster::start(Options { nodes: 1, accounts: Accounts::default(), ..Options::default() })
            .expect("the node starts");
    let visitor = cluster.anonymous_client(1);
    let (first, olga) = people::organiser(&cluster, 1).await;
    let api_key =
        first.post("/key", &json!({"name": "way round", "scopes": ["events"]})).await.expect(201);
    let program = visitor.with_token(api_key["key"].as_str().expect("a key"));
    assert_eq!(
        [first.get("/user/event").await.status, program.get("/user/event").await.status],
        [403; 2]
    );
    let _ = first
        .post("/user/totp", &json!({"password": "a guess"}))
        .await
        .problem(401, "bad_credentials");

    let second = people::as_person(
        &visitor,
        &people::log_in(&visitor, &olga.email, PASSWORD).await.expect(201),
    );
    let (enrolled, key) = people::enrol(&second).await;
    for (client, status) in [(&enrolled, 200), (&program, 401)] {
        assert_eq!(client.get("/user/event").await.status, status);
    }
    assert_eq!(first.get("/user").await.status, 401);

    let _ = visitor.post("/user/password/reset", &json!({"email": olga.email})).await.expect(202);
    let reset =
        json!({"token": people::link(&cluster, &olga.email, "reset").await, "password": PASSWORD});
    let _ = visitor.post("/user/password/reset/confirm", &reset).await.expect(204);
    let _ = people::log_in(&visitor, &olga.email, PASSWORD)
        .await
        .problem(401, "second_factor_required");
    let body = json!({"email": olga.email, "password": PASSWORD, "code": totp_code(&key, 1)});
    let _ = visitor.post("/session", &body).await.expect(201);
    let _ = visitor.post("/session", &body).await.problem(401, "wrong_code");

    assert!(cluster.command(&["user", "remove-totp", &olga.email]).status.success());
    assert_eq!(
        cluster.client(1, Role::Admin).get("/staff").await.expect(200)["data"][0]["second_factor"],
        "required"
    );

    cluster.email_with(&olga.email, "second factor was removed").await.expect("an e-mail");

    // A seller needs a factor too, and moves it to a new phone.
    let (seller, sam) = people::with_role(&cluster, 1, "seller").await;
    assert_eq!(seller.get("/user/event").await.status, 403);
    let (seller, old) = people::enrol(&seller).await;
    cluster.email_with(&sam.email, "new second factor").await.expect("an e-mail");
    let mut body = json!({"password": PASSWORD});
    let _ = seller.post("/user/totp", &body).await.problem(401, "second_factor_required");
    body["code"] = totp_code(&old, 1).into();
    let new = seller.post("/user/totp", &body).await.expect(200);
    let _ = seller.post("/user/totp", &body).await.problem(401, "wrong_code");
    let _ =
        seller.post("/user/totp/confirm", &json!({"code": totp_code(&new, 0)})).await.expect(200);
    for (key, status) in [(&old, 401), (&new, 201)] {
        let body = json!({"email": sam.email, "password": PASSWORD, "code": totp_code(key, 1)});
        assert_eq!(visitor.post("/session", &body).await.status, status);
    }

    let (guesser, _) = people::organiser(&cluster, 1).await;
    for guess in 0..=10 {
        let reply = guesser
            .try_post("/user/totp/confirm", "guess", &json!({"code": "wrong"}))
            .await
            .expect("a response");
        assert_eq!(reply.status, if guess < 10 { 401 } else { 429 });
    }
}

#[tokio::test]
#[ignore = "long campaign"]
async fn a_stolen_session_makes_no_key_and_the_owner_hears_of_each_new_one() {
    let accounts = Accounts::default();
    let cluster = Cluster::start(Options { accounts, ..Options::default() }).expect("they start");
    let visitor = cluster.anonymous_client(1);
    let (_, olga) = people::organiser(&cluster, 1).await;
    let session = people::log_in(&visitor, &olga.email, PASSWORD).await.expect(201);
    let (owner, key) = people::enrol(&people::as_person(&visitor, &session)).await;
    let code = json!({"code": totp_code(&key, 1)});
    let recent = owner.post("/session/step-up", &code).await.expect(200);

    let stolen = people::refresh(&visitor, &session).await.expect(200);
    let thief = people::as_person(&cluster.anonymous_client(2), &stolen);
    let body = json!({"name": "Shop", "scopes": ["events"]});
    let _ = thief.post("/key", &body).await.problem(403, "step_up_required");
    let _ = thief.post("/session/step-up", &code).await.problem(401, "wrong_code");

    let owner = people::as_person(&cluster.anonymous_client(3), &recent);
    let made = owner.post("/key", &body).await.expect(201);
    cluster.email_with(&olga.email, "new API key").await.expect("an e-mail");

    // A script has a key, which needs no code.
    let script = visitor.with_token(made["key"].as_str().expect("a key"));
    let event = shop::put_on_sale(&script, &Terms::free(2)).await;
    let cancel = format!("/event/{event}/cancel");
    let reason = json!({"reason": "The singer is ill."});
    let _ = thief.post(&cancel, &reason).await.problem(403, "step_up_required");
    let _ = script.post(&cancel, &reason).await.expect(200);
    let _ = thief.delete(&format!("/key/{}", shop::id(&made))).await.expect(204);

    let guess = json!({"code": "wrong"});
    for count in 0..=10 {
        let reply = thief.try_post("/session/step-up", "guess", &guess).await.expect("a response");
        assert_eq!(reply.status, if count < 10 { 401 } else { 429 });
    }
}
