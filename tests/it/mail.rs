//! People get an e-mail about everything that affects their tickets and their account: orders, new
//! dates, cancellations, refunds, offers, new passwords. No e-mail is lost when a leader crashes or
//! the mail server refuses e-mails temporarily.

mod house;
mod outdated;
mod retries;

use std::collections::BTreeSet;
use std::time::Duration;

use base64::prelude::{BASE64_STANDARD, Engine};
use boxoffice_bench::mail_server::{Behaviour, MailServer};
use boxoffice_ledger::command::Role;
use boxoffice_tests::cluster::{Cluster, Options, has_program, skip};
use boxoffice_tests::dates::dated;
use boxoffice_tests::faketime;
use boxoffice_tests::http::{Client, TIMEOUT};
use boxoffice_tests::people::{self, PASSWORD, as_person, new_email};
use boxoffice_tests::shop::{self, Terms};
use serde_json::{Value, json};

use crate::shared::{cluster, coordinator};

/// Creates an account and logs in at a node. Returns the client and the e-mail address.
async fn account(cluster: &Cluster, node: u64) -> (Client, String) {
    let client = cluster.anonymous_client(node);
    let person = people::register(&client, "ada").await;
    let session = people::log_in(&client, &person.email, PASSWORD).await.expect(201);
    (as_person(&client, &session), person.email)
}

#[track_caller]
pub fn says(message: &str, words: &[&str]) {
    for word in words {
        assert!(message.contains(word), "{word:?} is missing in {message}");
    }
}

/// The distinct values of the header `Message-ID`.
pub fn message_ids(messages: &[String]) -> BTreeSet<&str> {
    let ids = messages.iter().map(|message| {
        message.lines().find_map(|line| line.strip_prefix("Message-ID: ")).expect("an id")
    });
    ids.collect()
}

#[tokio::test]
async fn buyers_get_e_mails_about_orders_dates_cancellations_and_refunds() {
    let cluster = cluster();
    let staff = coordinator();
    let (ada, email) = account(cluster, 1).await;
    let event =
        shop::put_on_sale(&staff, &Terms { name: "Tosca".into(), ..Terms::free(4).priced(2550) })
            .await;
    let order = shop::buy(&ada, &event, 1).await;
    let ordered = cluster
        .email_with(&email, "Your tickets for Tosca")
        .await
        .expect("an e-mail about the order");
    says(
        &ordered,
        &[
            dated("Thursday, 1 May YYYY, 21:30"),
            "Test Hall, Testville",
            "seat 2",
            "Total: 25.50 EUR",
        ],
    );

    let order = shop::id(&order);
    says(&ordered, &[&format!("Order number: {order}"), "text/html", "Content-Type: image/png"]);
    says(
        &ordered,
        &[
            "-1\r\nDate of purchase: ",
            "seat 2: 25.50 EUR",
            "Content-Type: application/pdf",
            "ticket-1.pdf",
        ],
    );
    let _ = staff
        .post(
            &format!("/order/{order}/refund"),
            &json!({"amount": 500, "reason": "The queue was long."}),
        )
        .await
        .expect(201);
    let goodwill = cluster
        .email_with(&email, "Your refund for Tosca")
        .await
        .expect("an e-mail about the money");
    says(&goodwill, &["refunding 5.00 EUR", "Your tickets stay valid"]);

    let new_date = json!({"reason": "The roof leaks.", "starts_at": dated("YYYY-06-08T17:00:00Z")});
    let _ = staff.post(&format!("/event/{event}/postpone"), &new_date).await.expect(200);
    let moved =
        cluster.email_with(&email, "New date: Tosca").await.expect("an e-mail about the new date");
    says(
        &moved,
        &[
            "The roof leaks.",
            dated("Sunday, 8 June YYYY, 19:00"),
            dated("Thursday, 1 May YYYY, 21:30"),
            "stay valid",
        ],
    );
    let shown = staff.get(&format!("/event/{event}?consistency=linearizable")).await.expect(200);
    assert_eq!(shown["previous_start"], dated("YYYY-05-01T19:30:00Z"), "{shown}");

    let cancelled = staff
        .post(&format!("/event/{event}/cancel"), &json!({"reason": "The singer is ill."}))
        .await;
    assert!(matches!(cancelled.status, 200 | 202), "{}", cancelled.text);
    let over = cluster
        .email_with(&email, "Cancelled: Tosca")
        .await
        .expect("an e-mail about the cancellation");
    says(
        &over,
        &["refunding 20.50 EUR", "The singer is ill.", dated("Sunday, 8 June YYYY, 19:00")],
    );
}

#[tokio::test]
async fn buyers_at_the_box_office_get_e_mails_that_name_no_card() {
    let cluster = cluster();
    let staff = coordinator();
    let email = new_email("ada");
    let more = json!({
        "tax_ppm": 190_000,
        "organiser": {"name": "The Opera", "email": "help@example.org"},
    });
    let event = shop::put_on_sale(
        &staff,
        &Terms { name: "Elektra".into(), more, ..Terms::free(4).priced(1190) },
    )
    .await;
    let held = staff
        .post(&format!("/event/{event}/hold"), &json!({"seats": [0], "in_person": true}))
        .await
        .expect(201);
    let path = format!("/event/{event}/hold/{}/pay", shop::id(&held));
    let order = shop::id(
        &staff.post(&path, &json!({"in_person": "cash", "email": email})).await.expect(200),
    );
    let details = [
        "including 1.90 EUR tax (19%)",
        "Receipt number: ",
        "Organiser: The Opera, help@example.org",
        "ticket-1.pdf",
    ];
    says(
        &cluster
            .email_with(&email, "Thank you for your order")
            .await
            .expect("an e-mail about the order"),
        &details,
    );
    let _ = crate::catalog::corrections::change(&staff, &event, json!({"tax_ppm": 70_000}))
        .await
        .expect(200);
    let resent = staff.post(&format!("/order/{order}/resend"), &json!({})).await;
    assert_eq!(resent.status, 202, "{}", resent.text);
    says(
        &shop::eventually("the order once more", TIMEOUT, async || {
            cluster.emails_to(&email).into_iter().nth_back(1)
        })
        .await,
        &details,
    );

    let _ = staff.post(&format!("/event/{event}/postpone"), &json!({})).await.expect(200);
    let postponed =
        cluster.email_with(&email, "Postponed: Elektra").await.expect("an e-mail about the date");
    says(
        &postponed,
        &[dated("does not take place on Thursday, 1 May YYYY"), "new date to be announced"],
    );

    let cancelled = staff
        .post(&format!("/event/{event}/cancel"), &json!({"reason": "No date was found."}))
        .await;
    assert!(matches!(cancelled.status, 200 | 202), "{}", cancelled.text);
    let over = cluster
        .email_with(&email, dated("Cancelled: Elektra, Thursday, 1 May YYYY"))
        .await
        .expect("an e-mail about the cancellation");
    says(&over, &["The box office hands 11.90 EUR back"]);
    assert!(!over.contains("payment method"), "{over}");
}

#[tokio::test]
async fn an_announcement_is_mailed_once_to_each_address_and_does_not_explain_a_cancellation() {
    let cluster = cluster();
    let staff = coordinator();
    let email = new_email("gus");
    let late = new_email("lea");
    let event = shop::put_on_sale(&staff, &Terms::free(4)).await;
    let buy = async |email: &str, seat| {
        shop::buy(&people::guest(&cluster.anonymous_client(1), email).await, &event, seat).await
    };
    buy(&email, 0).await;
    buy(&email, 1).await;
    assert_eq!(staff.get(&format!("/event/{event}/recipients")).await.expect(200)["count"], 1);

    for _ in 0..2 {
        let _ = crate::catalog::corrections::change(
            &staff,
            &event,
            json!({"announcement": "Bring a coat."}),
        )
        .await
        .expect(200);
        says(
            &cluster.email_with(&email, "Subject: Announcement").await.expect("the announcement"),
            &["Bring a coat."],
        );
    }
    buy(&late, 2).await;
    says(&cluster.email_with(&late, "Thank you").await.expect("the tickets"), &["Bring a coat."]);
    let _ = staff.post(&format!("/event/{event}/cancel"), &json!({})).await.expect(200);
    assert!(
        !cluster
            .email_with(&email, "Subject: Cancelled")
            .await
            .expect("the cancellation")
            .contains("Bring a coat.")
    );
    assert_eq!(
        cluster
            .emails_to(&email)
            .iter()
            .filter(|message| message.contains("Subject: Announcement"))
            .count(),
        1
    );
}

#[tokio::test]
async fn buyers_get_an_e_mail_when_a_refund_fails() {
    let cluster = cluster();
    let staff = coordinator();
    let (ada, email) = account(cluster, 3).await;
    let event =
        shop::put_on_sale(&staff, &Terms { name: "Fidelio".into(), ..Terms::free(4).priced(2000) })
            .await;
    let held = shop::hold(&ada, &event, &[0, 1]).await.expect(201);
    let path = format!("/event/{event}/hold/{}", shop::id(&held));
    let order = shop::pay_with(&ada, &path, "pm_test_refund_fails").await.expect(200);
    let refund = json!({"tickets": [order["tickets"][0]], "reason": "One of us is ill."});
    let _ = staff.post(&format!("/order/{}/refund", shop::id(&order)), &refund).await.expect(201);
    let promised = cluster
        .email_with(&email, "Your refund for Fidelio\r\n")
        .await
        .expect("an e-mail about the money");
    says(&promised, &["20.00 EUR", "seat 1: returned", "seat 2: stays valid"]);
    let failed =
        cluster.email_with(&email, "Your refund for Fidelio failed").await.expect("another one");
    says(&failed, &["could not refund 20.00 EUR"]);

    let path = format!(
        "/event/{event}/hold/{}",
        shop::id(&shop::hold(&ada, &event, &[3]).await.expect(201))
    );
    let order = format!(
        "/order/{}",
        shop::id(&shop::pay_with(&ada, &path, "pm_test_dispute").await.expect(200))
    );
    shop::eventually("the dispute", TIMEOUT, async || {
        staff.get(&order).await.body.get("disputes").cloned()
    })
    .await;
    let _ = staff
        .post(&format!("/event/{event}/cancel"), &json!({"reason": "The singer is ill."}))
        .await
        .expect(200);
    says(
        &cluster.email_with(&email, "your bank decides").await.expect("an e-mail about the money"),
        &["Cancelled: Fidelio"],
    );
}

#[tokio::test]
async fn buyers_get_an_e_mail_about_a_new_name_or_venue() {
    let cluster = cluster();
    let staff = coordinator();
    let (ada, email) = account(cluster, 2).await;
    let event = shop::put_on_sale(&staff, &Terms { name: "Norma".into(), ..Terms::free(4) }).await;
    shop::buy(&ada, &event, 0).await;

    // The venue of another event is changed, because notices about the same event are at least ten
    // minutes apart.
    let other = shop::put_on_sale(&staff, &Terms { name: "Medea".into(), ..Terms::free(4) }).await;
    shop::buy(&ada, &other, 0).await;
    let shown = staff.get(&format!("/event/{event}?consistency=linearizable")).await.expect(200);
    let change = async |path: String, version: &Value, body: Value| {
        let asked =
            staff.request("PATCH", &path).header("If-Match", format!("\"{version}\"")).json(&body);
        staff.send(asked).await.expect("a response").expect(200)
    };
    change(
        format!("/event/{event}"),
        &shown["version"],
        json!({"name": "Norma, with another Norma", "min_age": 18}),
    )
    .await;
    let renamed = cluster
        .email_with(&email, "Changed: Norma, with another Norma")
        .await
        .expect("an e-mail about the name");
    says(&renamed, &["stay valid", "Minimum age: 18", "Test Hall, Testville"]);
    let shown = staff.get(&format!("/event/{event}?consistency=linearizable")).await.expect(200);
    change(format!("/event/{event}"), &shown["version"], json!({"name": "Norma once more"})).await;
    let shown = staff.get(&format!("/event/{other}?consistency=linearizable")).await.expect(200);
    let venue = shown["venue"].as_str().expect("an id");
    let version = &staff.get(&format!("/venue/{venue}?consistency=linearizable")).await.expect(200)
        ["version"];
    change(format!("/venue/{venue}"), version, json!({"name": "Other Hall", "city": "Elsewhere"}))
        .await;
    let elsewhere = cluster
        .email_with(&email, "Other Hall, Elsewhere")
        .await
        .expect("an e-mail about the place");
    says(&elsewhere, &["Changed: Medea", dated("Thursday, 1 May YYYY, 21:30")]);
    // The second change of the first event came too early for another e-mail.
    assert!(!cluster.emails_to(&email).iter().any(|message| message.contains("Norma once more")));
}

#[tokio::test]
#[ignore = "campaign"]
async fn a_link_overtakes_a_backlog_which_survives_a_crash_and_a_server_with_five_connections() {
    let slow = Behaviour {
        latency: Duration::from_secs(3),
        connections_max: Some(5),
        ..Behaviour::default()
    };
    let server = MailServer::listen("127.0.0.1:0", slow).await.expect("a mail server");
    let cluster = Cluster::start(Options { smtp: Some(server.url()), ..Options::default() })
        .expect("the cluster starts");
    let staff = cluster.client(1, Role::Coordinator);
    let event = shop::put_on_sale(
        &staff,
        &Terms { more: json!({"per_user_limit": 0}), ..Terms::free(120) },
    )
    .await;
    let (ada, _) = account(&cluster, 1).await;
    let (_, forgetful) = account(&cluster, 1).await;
    for first in (0..120).step_by(10) {
        futures::future::join_all((first..first + 10).map(|seat| shop::buy(&ada, &event, seat)))
            .await;
    }
    let leader = cluster
        .leader(cluster.group_of_user(&shop::id(&ada.get("/user").await.expect(200))))
        .await
        .expect("a leader");
    assert_eq!(
        cluster
            .anonymous_client(leader)
            .post("/user/password/reset", &json!({"email": forgetful}))
            .await
            .status,
        202
    );
    let mut sent = server.take_arrivals();
    let before = sent.len();
    server.set(Behaviour { latency: Duration::from_millis(200), ..slow });
    let place = shop::eventually("the link", TIMEOUT, async || {
        sent.extend(server.take_arrivals());
        sent.iter().position(|(to, _)| *to == forgetful)
    });
    assert!(place.await - before < 40, "only e-mails that had begun may come first");

    let _ = staff
        .post(
            &format!("/event/{event}/postpone"),
            &json!({"starts_at": dated("YYYY-06-08T17:00:00Z")}),
        )
        .await
        .expect(200);
    cluster.kill(leader);
    server.set(Behaviour { latency: Duration::ZERO, ..slow });
    let mut missing: Vec<String> = (1..=120)
        .map(|number| format!("-{number}\r\nDate of purchase"))
        .chain(["New date".into()])
        .collect();
    shop::eventually("all e-mails", TIMEOUT, async || {
        let messages = server.messages();
        missing.retain(|words| !messages.iter().any(|message| message[..2_000].contains(words)));
        missing.is_empty().then_some(())
    })
    .await;
}

#[tokio::test]
async fn zbar_reads_the_mailed_codes() {
    if !has_program("zbarimg") || !has_program("pdftoppm") {
        return skip("zbarimg", "install zbar-tools and poppler-utils");
    }
    let email = new_email("gus");
    let folder = tempfile::tempdir().expect("a folder");
    let name = "Sonata in E\u{266d}, H\u{e0} N\u{1ed9}i";
    let more = json!({"organiser": {"name": "The Opera", "email": "help@example.org"}});
    let event =
        shop::put_on_sale(&coordinator(), &Terms { name: name.into(), more, ..Terms::free(2) })
            .await;
    let guest = people::guest(&cluster().anonymous_client(1), &email).await;
    let _ = shop::pay(
        &guest,
        &event,
        &shop::id(&shop::hold(&guest, &event, &[0, 1]).await.expect(201)),
    )
    .await
    .expect(200);
    let message = cluster().email_to(&email).await.expect("the tickets");
    let codes: BTreeSet<_> = shop::tickets(&guest)
        .await
        .0
        .iter()
        .map(|ticket| format!("{}\n", ticket["code"].as_str().expect("a code")))
        .collect();
    for (kind, convert) in [
        ("image/png", "cp file code.png"),
        ("application/pdf", "pdftoppm -png -singlefile file code"),
    ] {
        let read = message.split("\r\n--").filter(|part| part.contains(kind)).map(|part| {
            let file = BASE64_STANDARD
                .decode(part.split_once("\r\n\r\n").expect("a body").1.replace("\r\n", ""))
                .expect("base64");
            std::fs::write(folder.path().join("file"), file).expect("it is written");
            let script =
                format!("{convert} && zbarimg -q --raw -Sdisable -Sqrcode.enable code.png");
            String::from_utf8(
                std::process::Command::new("sh")
                    .args(["-c", &script])
                    .current_dir(&folder)
                    .output()
                    .expect("it runs")
                    .stdout,
            )
        });
        assert_eq!(
            (read.flatten().collect::<BTreeSet<_>>(), 2),
            (codes.clone(), codes.len()),
            "{kind}"
        );
    }

    let text = std::process::Command::new("pdftotext")
        .args(["file", "-"])
        .current_dir(&folder)
        .output()
        .expect("it runs")
        .stdout;
    let text = String::from_utf8_lossy(&text).replace('\n', " ");
    says(&text, &[name, "Organiser: The Opera, help@example.org"]);
}

#[tokio::test]
#[ignore = "campaign"]
async fn refused_e_mails_are_sent_again() {
    let server = MailServer::start(2).await.expect("a mail server");
    let options = Options { nodes: 1, smtp: Some(server.url()), ..Options::default() };
    let cluster = Cluster::start(options).expect("the node starts");
    let event = shop::put_on_sale(
        &cluster.client(1, Role::Coordinator),
        &Terms { name: "Lulu".into(), ..Terms::free(2) },
    )
    .await;

    // The server always refuses e-mails to this address.
    let client = cluster.anonymous_client(1);
    let nobody = people::register(&client, boxoffice_bench::mail_server::NOBODY).await;
    let nobody =
        as_person(&client, &people::log_in(&client, &nobody.email, PASSWORD).await.expect(201));
    shop::buy(&nobody, &event, 1).await;
    let (buyer, email) = account(&cluster, 1).await;
    shop::buy(&buyer, &event, 0).await;
    let message = shop::eventually("the e-mail about the order", TIMEOUT, async || {
        server.messages().into_iter().find(|message| message.contains("Your tickets for Lulu"))
    })
    .await;
    says(&message, &[&format!("To: {email}"), "Test Hall"]);

    // Only the e-mail that is always refused stays in its queue, and it alarms nobody.
    let operator = cluster.client(1, Role::Operator);
    let lines = [
        "boxoffice_emails_unsent{queue=\"transactional\"} 1",
        "boxoffice_email_unsent_age_seconds{queue=\"transactional\"} 0.0\n",
        "boxoffice_email_attempts_total{result=\"sent\"} 1",
    ];
    shop::eventually("one unsent e-mail", TIMEOUT, async || {
        let metrics = operator.get("/metrics").await.text;
        lines.iter().all(|line| metrics.contains(line)).then_some(())
    })
    .await;

    // A server over its quota accepts an e-mail now and then.
    server.set(Behaviour { quota: Some(0), ..Behaviour::default() });
    let event = shop::put_on_sale(&cluster.client(1, Role::Coordinator), &Terms::free(4)).await;
    for (seat, name) in (0..).zip(["a", "bb", "ccc", "dddd"]) {
        shop::buy(&people::guest(&client, &new_email(name)).await, &event, seat).await;
    }
    for count in 2..=5 {
        server.set(Behaviour { quota: Some(1), ..Behaviour::default() });
        let has_arrived = async || (server.messages().len() == count).then_some(());
        shop::eventually("another buyer's tickets", TIMEOUT, has_arrived).await;
    }
}

/// The mail server is down while a ticket is offered and an account changes, and then the node
/// crashes.
#[tokio::test]
#[ignore = "campaign"]
async fn no_e_mail_about_offers_and_accounts_is_lost() {
    let server = MailServer::start(0).await.expect("a mail server");
    let options = Options { nodes: 1, smtp: Some(server.url()), ..Options::default() };
    let cluster = Cluster::start(options).expect("the node starts");
    let event = shop::put_on_sale(
        &cluster.client(1, Role::Coordinator),
        &Terms { name: "Jenufa".into(), ..Terms::free(2) },
    )
    .await;
    let ada = account(&cluster, 1).await;
    let bob = account(&cluster, 1).await;
    // Only a confirmed address gets notices about its account.
    for (person, email) in [&ada, &bob] {
        let _ = person.post("/user/email", &json!({"email": email, "password": PASSWORD})).await;
        let token = shop::eventually("the link to confirm", TIMEOUT, async || {
            let own = server.messages().into_iter().find(|message| message.contains(email))?;
            people::token(&own, "email")
        })
        .await;
        let _ = person.post("/user/email/confirm", &json!({"token": token})).await.expect(200);
    }
    server.set(Behaviour { refusals: usize::MAX, ..Behaviour::default() });
    let friend = new_email("cat");
    let order = shop::buy(&ada.0, &event, 0).await;
    let ticket = order["tickets"][0].as_str().expect("a ticket");
    let _ = ada
        .0
        .post(&format!("/user/ticket/{ticket}/transfer"), &json!({"to": friend}))
        .await
        .expect(201);
    let change = json!({"email": new_email("bob-moved"), "password": PASSWORD});
    assert_eq!(bob.0.post("/user/email", &change).await.status, 202);

    let _ = bob
        .0
        .post(
            "/user/password",
            &json!({"old_password": PASSWORD, "password": "another horse battery"}),
        )
        .await
        .expect(200);
    cluster.kill(1);
    server.set(Behaviour::default());
    cluster.spawn(1).expect("it starts again");
    cluster.wait_ready().expect("it gets ready");
    for (to, subject) in [
        (&ada.1, "You offered a ticket"),
        (&friend, "A ticket is waiting for you"),
        (&bob.1, "Your e-mail address is about to change"),
        (&bob.1, "Your password was changed"),
    ] {
        shop::eventually(subject, TIMEOUT, async || {
            let mut messages = server.messages().into_iter();
            messages.find(|message| {
                message.contains(&format!("To: {to}\r\n"))
                    && message.contains(&format!("Subject: {subject}\r\n"))
            })
        })
        .await;
    }
}

/// A ticket is offered for a week, and a former address stays reserved for as long.
#[tokio::test]
#[ignore = "campaign"]
async fn both_sides_get_an_e_mail_when_an_offer_expires() {
    if faketime::library().is_none() {
        return skip("faketime", "install libfaketime");
    }
    let cluster =
        Cluster::start(Options { nodes: 1, clocks: vec!["+0".into()], ..Options::default() })
            .expect("the node starts");
    let event = shop::put_on_sale(
        &cluster.client(1, Role::Coordinator),
        &Terms { name: "Salome".into(), ..Terms::free(2) },
    )
    .await;
    let (ada, email) = people::confirmed(&cluster, &cluster.anonymous_client(1), "ada").await;
    let friend = new_email("cat");
    let order = shop::buy(&ada, &event, 0).await;
    let ticket = order["tickets"][0].as_str().expect("a ticket");
    let _ = ada
        .post(&format!("/user/ticket/{ticket}/transfer"), &json!({"to": friend}))
        .await
        .expect(201);
    let (bob, former) = account(&cluster, 1).await;
    people::confirm(&cluster, &bob, &new_email("bob-moved")).await;
    cluster.set_clock(1, "+8d");
    let expired = shop::eventually("the e-mail to the friend", TIMEOUT, async || {
        // The node follows its clock after some seconds, and the group with its next entry, such as
        // that of a log-in.
        let status = people::log_in(&cluster.anonymous_client(1), &email, PASSWORD).await.status;
        assert!(matches!(status, 201 | 429), "{status}");
        cluster
            .emails_to(&friend)
            .into_iter()
            .find(|message| message.contains("Ticket offer expired"))
    })
    .await;
    says(&expired, &["Salome", "You can no longer accept it"]);
    let kept = cluster
        .email_with(&email, "Your ticket was not accepted")
        .await
        .expect("an e-mail to the owner");
    says(&kept, &["Salome", "you keep it", &friend, "ticket-1.pdf"]);
    let _ = cluster
        .anonymous_client(1)
        .post("/user", &json!({"email": former, "name": "Other", "password": PASSWORD}))
        .await
        .expect(201);
}

/// People ask for a link while the mail server is down. It is mailed when the server is back,
/// without another request.
#[tokio::test]
#[ignore = "campaign"]
async fn a_link_that_the_mail_server_refused_is_mailed_later() {
    let server = MailServer::start(1).await.expect("a mail server");
    let options = Options { nodes: 1, smtp: Some(server.url()), ..Options::default() };
    let cluster = Cluster::start(options).expect("the node starts");
    let client = cluster.anonymous_client(1);
    let ada = people::register(&client, "ada").await;
    assert_eq!(client.post("/user/password/reset", &json!({"email": ada.email})).await.status, 202);

    let token = shop::eventually("the link", TIMEOUT, async || {
        server.messages().iter().find_map(|message| people::token(message, "reset"))
    })
    .await;
    let reset = client
        .post(
            "/user/password/reset/confirm",
            &json!({"token": token, "password": "another horse battery"}),
        )
        .await;
    assert_eq!(reset.status, 204, "{}", reset.text);
}

#[tokio::test]
#[ignore = "campaign"]
async fn a_second_new_date_is_mailed_without_a_long_delay() {
    let staff = coordinator();
    let visitor = cluster().anonymous_client(2);
    let email = new_email("gus");
    let event = shop::put_on_sale(&staff, &Terms::free(1)).await;
    shop::buy(
        &as_person(
            &visitor,
            &visitor.post("/user/guest", &json!({"email": email})).await.expect(201),
        ),
        &event,
        0,
    )
    .await;
    cluster().email_with(&email, dated("1 May YYYY")).await.expect("the tickets");
    for (start, day) in [
        (dated("YYYY-06-12T19:30:00Z"), dated("12 June YYYY")),
        (dated("YYYY-07-13T19:30:00Z"), dated("13 July YYYY")),
    ] {
        let _ = staff
            .post(&format!("/event/{event}/postpone"), &json!({"starts_at": start}))
            .await
            .expect(200);
        cluster().email_with(&email, day).await.expect("an e-mail with the new date");
    }
}
