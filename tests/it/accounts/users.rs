//! "Log in": accounts can be created and used at any node, and passwords are never returned.

use std::time::Duration;

use boxoffice_ledger::command::Role;
use boxoffice_tests::cluster::{Cluster, Options};
use boxoffice_tests::http::{Client, Reply, TIMEOUT, new_key};
use boxoffice_tests::people::{self, PASSWORD, as_person, link, log_in, new_email, register};
use boxoffice_tests::shop;
use serde_json::json;

use crate::shared::{cluster, own_cluster};

#[tokio::test]
async fn an_account_opened_at_one_node_logs_in_at_another() {
    let email = format!("ada-{}@example.com", new_key());
    let body = json!({"email": email, "name": "Ada", "password": "correct horse battery"});
    let opened = Client::at(&cluster().url(1)).post("/user", &body).await;
    assert!(!opened.text.contains("battery") && !opened.text.contains("argon2"), "{}", opened.text);

    let account = opened.expect(201);
    assert_eq!(account["role"], "customer");
    for node in 1..=3 {
        let client = Client::at(&cluster().url(node));
        let session = client
            .post("/session", &json!({"email": email, "password": "correct horse battery"}))
            .await;
        assert!(matches!(session.status, 200 | 201), "{}", session.text);
        let token = session.body["access_token"].as_str().expect("a token").to_owned();
        let me = shop::eventually("the account", TIMEOUT, async || {
            Some(client.with_token(&token).get("/user").await).filter(|reply| reply.status == 200)
        })
        .await;
        assert_eq!((&me.body["id"], &me.body["email"]), (&account["id"], &email.as_str().into()));
    }

    let client = Client::at(&cluster().url(2));
    let wrong =
        client.post("/session", &json!({"email": email, "password": "wrong horse battery"})).await;
    let nobody = client
        .post(
            "/session",
            &json!({"email": "nobody@example.com", "password": "wrong horse battery"}),
        )
        .await;
    assert_eq!(
        (wrong.status, &wrong.body["code"], &wrong.body["detail"]),
        (401, &nobody.body["code"], &nobody.body["detail"])
    );
    let again = Client::at(&cluster().url(3)).post("/user", &body).await;
    let _ = again.problem(409, "email_taken");
}

#[tokio::test]
async fn passwords_that_are_easy_to_guess_are_refused() {
    let refused = |reply: Reply| {
        assert_eq!(reply.problem(422, "validation_failed")["errors"][0]["code"], "too_common")
    };
    for password in ["Passw0rd!", "Zuleika1815"] {
        refused(
            at(1)
                .post(
                    "/user",
                    &json!({"email": new_email("ada"), "name": "Zuleika", "password": password}),
                )
                .await,
        );
    }

    // This request does not contain the name.
    let person = as_person(
        &at(1),
        &log_in(&at(1), &register(&at(1), "zuleika").await.email, PASSWORD).await.expect(201),
    );
    refused(
        person
            .post("/user/password", &json!({"old_password": PASSWORD, "password": "Zuleika1815"}))
            .await,
    );
}

#[tokio::test]
async fn a_token_is_checked() {
    let good = cluster().new_token(Role::Customer).token;
    let client = Client::at(&cluster().url(1));
    let mut forged = good.clone();
    let middle = forged.len() / 2;
    let letter = if forged.as_bytes()[middle] == b'A' { "B" } else { "A" };
    forged.replace_range(middle..=middle, letter);
    for token in [forged.as_str(), "", "nonsense", &good[..good.len() - 3]] {
        let reply = client.with_token(token).get("/user/ticket").await;
        assert_eq!(reply.status, 401, "{token}: {}", reply.text);
    }
    assert_eq!(client.with_token(&good).get("/user/ticket").await.status, 200);
}

#[tokio::test]
async fn the_token_command_issues_a_token_for_a_role() {
    for (role, status) in [("coordinator", 422), ("operator", 422), ("customer", 403)] {
        let output = std::process::Command::new(boxoffice_tests::binary::boxoffice())
            .args(["token", "--role", role, "--config"])
            .arg(cluster().config(2))
            .output()
            .expect("the command runs");
        assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
        let token = String::from_utf8(output.stdout).expect("text");
        // An empty event is invalid for roles that can create events, and forbidden for others.
        let reply =
            Client::at(&cluster().url(1)).with_token(token.trim()).post("/event", &json!({})).await;
        assert_eq!(reply.status, status, "{role}: {}", reply.text);
    }
}

fn at(node: u64) -> Client {
    Client::at(&cluster().url(node))
}

#[tokio::test]
async fn an_email_changes_though_it_decides_the_group() {
    let ada = people::register_confirmed(cluster(), "ada").await;
    let mut address = ada.email.clone();
    // The first change starts from the account's original address, the second from one that was
    // reserved for it.
    for (round, node) in [(1, 2), (2, 3)] {
        let person = as_person(&at(1), &log_in(&at(1), &address, PASSWORD).await.expect(201));
        let next = new_email("ada-moved");
        let ask = |password: &str| json!({"email": next, "password": password});
        let _ = person.post("/user/email", &ask("wrong")).await.problem(401, "bad_credentials");
        let asked = person.post("/user/email", &ask(PASSWORD)).await;
        assert_eq!(asked.status, 202, "{}", asked.text);
        cluster().email_with(&address, &next).await.expect("a notice to the old address");
        let token = link(cluster(), &next, "email").await;
        // The user may have entered somebody else's address, so the link alone is not enough to
        // confirm it.
        let _ = at(node)
            .post("/user/email/confirm", &json!({"token": token}))
            .await
            .problem(401, "unauthenticated");
        let person = person.moved_to(&cluster().url(node));
        let _ = person
            .post("/user/email/confirm", &json!({"token": format!("{token}x")}))
            .await
            .problem(410, "link_expired");
        for _ in 0..2 {
            let changed =
                person.post("/user/email/confirm", &json!({"token": token})).await.expect(200);
            assert_eq!(
                (&changed["id"], &changed["email"]),
                (&json!(ada.id), &json!(next)),
                "round {round}"
            );
        }
        let _ = log_in(&at(node), &address, PASSWORD).await.problem(401, "bad_credentials");
        let session = log_in(&at(node), &next, PASSWORD).await.expect(201);
        assert_eq!(session["user"]["id"], ada.id);
        // The new address is taken, and the old one stays reserved while the change can be undone.
        let open = |email: &str| json!({"email": email, "name": "Other", "password": PASSWORD});
        let _ = at(1).post("/user", &open(&next)).await.problem(409, "email_taken");
        let _ = at(1).post("/user", &open(&address)).await.problem(409, "email_taken");
        address = next;
    }
}

#[tokio::test]
async fn a_taken_email_is_revealed_only_with_its_link() {
    let ada = register(&at(1), "ada").await;
    let bob = register(&at(2), "bob").await;
    let person = as_person(&at(1), &log_in(&at(1), &ada.email, PASSWORD).await.expect(201));
    let asked =
        person.post("/user/email", &json!({"email": bob.email, "password": PASSWORD})).await;
    assert_eq!(asked.status, 202, "the same response as for a free one: {}", asked.text);

    let token = link(cluster(), &bob.email, "email").await;
    let victim = as_person(&at(3), &log_in(&at(3), &bob.email, PASSWORD).await.expect(201));
    let _ = victim
        .post("/user/email/confirm", &json!({"token": token}))
        .await
        .problem(410, "link_expired");
    let person = person.moved_to(&cluster().url(3));
    let _ = person
        .post("/user/email/confirm", &json!({"token": token}))
        .await
        .problem(409, "email_taken");
    let _ = person
        .post("/user/email/confirm", &json!({"token": token}))
        .await
        .problem(410, "link_expired");
    assert_eq!(log_in(&at(2), &ada.email, PASSWORD).await.expect(201)["user"]["id"], ada.id);
    assert_eq!(log_in(&at(2), &bob.email, PASSWORD).await.expect(201)["user"]["id"], bob.id);
}

#[tokio::test]
#[ignore = "campaign"]
async fn the_first_admin_comes_from_a_link_that_is_in_no_log() {
    let cluster = Cluster::start(Options::default()).expect("the cluster starts");
    let client = Client::at(&cluster.url(1));
    assert_eq!(client.get("/admin/claim").await.expect(200)["claimed"], false);
    let token = people::first_admin_token(&cluster);
    shop::eventually("the advice in the log", TIMEOUT, async || {
        cluster.log(2).contains("boxoffice user admin-link").then_some(())
    })
    .await;
    assert!((1..=3).all(|node| !cluster.log(node).contains(&token)), "many people read logs");
    let claim = |token: &str, email: &str| {
        json!({
            "token": token,
            "email": email,
            "name": "Root",
            "password": PASSWORD,
        })
    };
    let _ = client
        .post("/admin/claim", &claim("guess", "root@example.com"))
        .await
        .problem(410, "link_expired");
    let key = new_key();
    let admin = client
        .post_with("/admin/claim", &key, &claim(&token, "root@example.com"))
        .await
        .expect(201);
    assert_eq!(admin["role"], "admin");
    // The response may have been lost, so the same request returns it again. Any other use of the
    // link is refused.
    let third = Client::at(&cluster.url(3));
    assert_eq!(
        third.post_with("/admin/claim", &key, &claim(&token, "root@example.com")).await.expect(201)
            ["id"],
        admin["id"]
    );
    for email in ["root@example.com", "eve@example.com"] {
        let _ =
            third.post("/admin/claim", &claim(&token, email)).await.problem(410, "link_expired");
    }
    shop::eventually("the node to know that the cluster is claimed", TIMEOUT, async || {
        (third.get("/admin/claim").await.expect(200)["claimed"] == true).then_some(())
    })
    .await;

    let session = log_in(&client, "root@example.com", PASSWORD).await.expect(201);
    let root = as_person(&client, &session);
    let gus = register(&client, "gus").await;
    let role = format!("/user/{}/role", gus.id);
    assert_eq!(root.post(&role, &json!({"role": "gate"})).await.expect(200)["role"], "gate");
    let gate = as_person(&client, &log_in(&client, &gus.email, PASSWORD).await.expect(201));
    let _ = gate.post(&role, &json!({"role": "admin"})).await.problem(403, "forbidden");
    let _ = gate.get("/admin/audit").await.problem(403, "forbidden");

    // The audit trail has the change with its author, and is the same on every node.
    let mut trails = Vec::new();
    for node in 1..=3 {
        let reader = root.moved_to(&cluster.url(node));
        let home = reader.get("/admin/audit").await.expect(200);
        assert_eq!(home["data"][0]["action"], "admin_claimed");
        let group = cluster.group_of_user(&gus.id);
        let page = reader.get(&format!("/admin/audit?group={group}")).await.expect(200);
        let entry = page["data"]
            .as_array()
            .and_then(|all| all.iter().rev().find(|entry| entry["target"] == gus.id))
            .expect("an entry");
        assert_eq!((&entry["action"], &entry["actor"]), (&json!("role_changed"), &admin["id"]));
        trails.push(page["data"].clone());
    }
    assert!(trails.iter().all(|trail| *trail == trails[0]), "{trails:?}");
}

/// The link may be in somebody's shell history. It must not create an admin after there has been
/// one, no matter how that one was appointed.
#[tokio::test]
#[ignore = "campaign"]
async fn the_first_admins_link_expires_once_there_was_an_admin() {
    let cluster =
        Cluster::start(Options { nodes: 1, ..Options::default() }).expect("the node starts");
    let client = Client::at(&cluster.url(1));
    let token = people::first_admin_token(&cluster);
    let ada = register(&client, "ada").await;
    let eve = register(&client, "eve").await;

    // Like an operator with the cluster's secret: `boxoffice token --role admin`.
    let operator = cluster.client(1, Role::Admin);
    let set_role = async |person: &Client, user: &str, role: &str| {
        let _ =
            person.post(&format!("/user/{user}/role"), &json!({"role": role})).await.expect(200);
    };
    set_role(&operator, &ada.id, "admin").await;
    let claim =
        |email: &str| json!({"token": token, "email": email, "name": "Root", "password": PASSWORD});
    for email in [&ada.email, &eve.email, &new_email("mallory")] {
        let _ = client.post("/admin/claim", &claim(email)).await.problem(410, "link_expired");
    }
    set_role(&operator, &ada.id, "customer").await;
    let _ = client.post("/admin/claim", &claim(&ada.email)).await.problem(410, "link_expired");
    assert_eq!(client.get("/admin/claim").await.expect(200)["claimed"], true);
}

/// The node crashes at some point of the change. A worker on another node completes it.
#[tokio::test]
#[ignore = "campaign"]
async fn a_change_of_email_survives_a_crash_of_its_node() {
    let cluster = own_cluster();
    let two = Client::at(&cluster.url(2));
    for delay_ms in [4, 12, 30] {
        let ada = people::register_confirmed(&cluster, "ada").await;
        let person = as_person(&two, &log_in(&two, &ada.email, PASSWORD).await.expect(201));
        let next = new_email("ada-moved");
        let asked = person.post("/user/email", &json!({"email": next, "password": PASSWORD})).await;
        assert_eq!(asked.status, 202, "{}", asked.text);
        let body = json!({"token": link(&cluster, &next, "email").await});
        let confirming = tokio::spawn({
            let one = person.moved_to(&cluster.url(1));
            let body = body.clone();
            async move { one.try_post("/user/email/confirm", &new_key(), &body).await }
        });
        tokio::time::sleep(Duration::from_millis(delay_ms)).await;
        cluster.kill(1);
        let _ = confirming.await;
        // It is unknown whether the confirmation was executed. Repeating it is safe in both cases.
        let urls = [cluster.url(2), cluster.url(3)];
        let changed = shop::post_until_definite(&person, &urls, "/user/email/confirm", &body)
            .await
            .expect(200);
        assert_eq!(changed["email"], next.as_str());
        let enter = async |email: &str| {
            shop::post_until_definite(
                &two,
                &urls,
                "/session",
                &json!({"email": email, "password": PASSWORD}),
            )
            .await
        };
        assert_eq!(enter(&next).await.expect(201)["user"]["id"], ada.id);
        let _ = enter(&ada.email).await.problem(401, "bad_credentials");
        link(&cluster, &ada.email, "undo").await;
        cluster.spawn(1).expect("the node starts");
        cluster.wait_ready().expect("the node gets ready");
    }
}
