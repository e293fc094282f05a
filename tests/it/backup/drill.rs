//! A restore harms nobody: not as a drill beside the live cluster, not when it goes back too far,
//! and not when it is repeated.

use boxoffice_bench::mail_server::MailServer;
use boxoffice_tests::people;
use boxoffice_tests::receiver::Receiver;

use super::*;

/// A guest's purchase.
struct Sale {
    email: String,
    receipt: u64,
    code: Value,
}

/// The live cluster, and the world around it.
struct House {
    live: Cluster,
    backups: tempfile::TempDir,
    mail: MailServer,
    receiver: Receiver,
    event: String,
    /// The response to a log-in before the first backup.
    session: Value,
}

impl House {
    async fn open() -> Self {
        let backups = tempfile::tempdir().expect("a folder");
        let mail = MailServer::start(0).await.expect("a mail server");
        let backup = Backup {
            dir: Some(backups.path().to_owned()),
            ship_interval_s: 1,
            ..Backup::default()
        };
        let live = Cluster::start(Options {
            nodes: 1,
            backup,
            smtp: Some(mail.url()),
            ..Options::default()
        })
        .expect("it starts");
        let staff = live.client(1, Role::Coordinator);
        let receiver = Receiver::start(200).await.expect("a receiver");
        let terms = Terms {
            more: json!({"starts_at": at_second(1800), "entry": {"doors_before_s": 3600}}),
            ..Terms::free(8).priced(2_500)
        };
        let event = shop::put_on_sale(&staff, &terms).await;
        let _ = staff
            .post("/webhook", &json!({"url": receiver.url(), "types": ["ticket.void"]}))
            .await
            .expect(201);
        let visitor = live.anonymous_client(1);
        let email = people::register(&visitor, "eve").await.email;
        let session = people::log_in(&visitor, &email, people::PASSWORD).await.expect(201);
        shipped(&live).await;
        Self { live, backups, mail, receiver, event, session }
    }

    /// Returns when the money is captured, and the e-mail has arrived.
    async fn sell(&self, cluster: &Cluster, name: &str, seat: u32) -> Sale {
        let email = people::new_email(name);
        let guest = people::guest(&cluster.anonymous_client(1), &email).await;
        let receipt = shop::buy(&guest, &self.event, seat).await["receipt"].take();
        let receipt = receipt
            .as_str()
            .and_then(|text| text.split_once('-')?.1.parse().ok())
            .expect("a number");
        let sale = Sale { email, receipt, code: shop::tickets(&guest).await.0[0]["code"].take() };
        self.await_mail(&sale, "Your tickets").await;
        let is_captured = async || {
            self.live
                .provider()
                .ledger()
                .await
                .iter()
                .all(|line| line["captured"] == 2_500)
                .then_some(())
        };
        shop::eventually("the capture", TIMEOUT, is_captured).await;
        sale
    }

    async fn await_mail(&self, sale: &Sale, words: &str) {
        let fits = |message: &String| {
            message.contains(&format!("To: {}", sale.email)) && message.contains(words)
        };
        shop::eventually(words, TIMEOUT, async || {
            self.mail.messages().iter().any(fits).then_some(())
        })
        .await;
    }

    /// Restores and starts a cluster with the settings of the live one.
    fn restore(&self, options: &[&str]) -> Cluster {
        let copy = other(1, &self.live);
        let Config { mail, backup, .. } = config_of(&self.live, 1);
        write_config(&copy.config(1), &Config { mail, backup, ..config_of(&copy, 1) });
        json_of(
            &[&["restore", "--config", &configs(&copy), "--into", &configs(&copy)], options]
                .concat(),
        );
        copy.spawn(1).and_then(|()| copy.wait_ready()).expect("it starts");
        copy
    }

    /// The provider's books, and the numbers of e-mails, webhook calls and clusters with backups.
    async fn effects(&self) -> (Vec<Value>, [usize; 3]) {
        let clusters = std::fs::read_dir(self.backups.path()).expect("it is there").count();
        (
            self.live.provider().ledger().await,
            [self.mail.messages().len(), self.receiver.requests().len(), clusters],
        )
    }

    async fn admits(&self, cluster: &Cluster, sale: &Sale) -> bool {
        let scan = json!({
            "code": sale.code,
            "gate": "North",
            "nonce": format!("nonce-{:08}", sale.receipt),
            "event": self.event,
        });
        let gate = cluster.client(1, Role::Admin);
        let reply = gate.send(gate.request("POST", "/scan").json(&scan)).await.expect("a response");
        assert!(reply.status < 300 || reply.body["code"] == "ticket_refused", "{}", reply.text);
        reply.status < 300
    }

    /// A session goes on in a copy, but its tokens from there are worth nothing at the original.
    async fn check_sessions_are_apart(&self, copy: &Cluster) {
        let [there, here] = [copy, &self.live].map(|cluster| cluster.anonymous_client(1));
        let refresh = json!({"refresh_token": self.session["refresh_token"]});
        let mut renewed = Vec::new();
        for (own, other) in [(&there, &here), (&here, &there)] {
            let session = own.post("/session/refresh", &refresh).await;
            assert_eq!(people::as_person(own, &session.body).get("/user").await.status, 200);
            assert_eq!(people::as_person(other, &session.body).get("/user").await.status, 401);
            renewed.push(session.body["refresh_token"].clone());
        }
        assert_ne!(renewed[0], renewed[1]);
    }

    /// Gives a copy every reason to reach the outside: a lost payment, and a cancelled event with
    /// its refunds, e-mails and webhooks.
    async fn rehearse(&self, cut: &str, kept: &Sale, lost: &Sale) {
        let before = self.effects().await;
        let copy = self.restore(&["--until", cut]);
        assert!(self.admits(&copy, kept).await);
        self.check_sessions_are_apart(&copy).await;
        let _ = shop::hold(&copy.client(1, Role::Customer), &self.event, &[7])
            .await
            .problem(503, "restoring");
        let admin = copy.client(1, Role::Admin);
        let _ = admin
            .post(&format!("/event/{}/cancel", self.event), &json!({"reason": "a drill"}))
            .await
            .expect(200);
        let is_held_back = async || {
            let metrics = admin.get("/metrics").await.text;
            let age_s = metrics.lines().find_map(|line| {
                line.strip_prefix("boxoffice_email_unsent_age_seconds{queue=\"bulk\"} ")
            })?;
            (age_s.parse::<f64>().ok()? > 2.0).then_some(())
        };
        shop::eventually("the e-mail about the refund to be overdue", TIMEOUT, is_held_back).await;
        for command in [&["cluster", "status"][..], &["doctor"]] {
            assert!(
                String::from_utf8_lossy(&copy.command(command).stdout).contains("backup activate"),
                "{command:?}"
            );
        }

        let unconfirmed = copy.command(&["backup", "activate", "--force"]);
        let said = String::from_utf8_lossy(&unconfirmed.stdout)
            + String::from_utf8_lossy(&unconfirmed.stderr);
        assert!(
            !unconfirmed.status.success()
                && said.contains(&lost.email)
                && said.contains("refund 1 payment of 25.00"),
            "{said}"
        );
        shipped(&self.live).await;
        assert_refused(&copy, ACCEPT_LOSS, "it has backed up since the restore");
        assert_eq!(self.effects().await, before);
    }
}

/// Returns the message of an activation with these options.
#[track_caller]
pub(super) fn assert_refused(copy: &Cluster, options: &[&str], why: &str) -> String {
    let output = copy.command(&[&["backup", "activate", "--yes"], options].concat());
    let said = String::from_utf8_lossy(&output.stderr);
    assert!(!output.status.success() && said.contains(why), "{said}");
    said.into_owned()
}

#[tokio::test]
#[ignore = "campaign"]
async fn every_buyer_ends_with_a_valid_ticket_or_with_her_money_and_an_e_mail() {
    let house = House::open().await;
    let ada = house.sell(&house.live, "ada", 0).await;
    let cut = shipped(&house.live).await;
    let bea = house.sell(&house.live, "bea", 1).await;
    shipped(&house.live).await;
    house.rehearse(&cut, &ada, &bea).await;

    let live_id =
        house.live.client(1, Role::Operator).get("/status").await.expect(200)["cluster_id"].take();
    house.live.kill(1);
    let early = house.restore(&["--until", &cut]);
    assert_refused(&early, &[], "--accept-lost-sales");
    activated(&early, &[1], ACCEPT_LOSS).await;
    house.await_mail(&bea, "no longer valid").await;
    let cat = house.sell(&early, "cat", 1).await;
    drop(early);

    // It cannot know whether the discarded cluster got to send its e-mails.
    let again = house.restore(&["--cluster-id", live_id.as_str().expect("an id"), "--until", &cut]);
    activated(&again, &[1], ACCEPT_LOSS).await;
    let told = || {
        house
            .mail
            .messages()
            .iter()
            .filter(|text| text.contains(&bea.email) && text.contains("no longer valid"))
            .count()
    };
    shop::eventually("a second e-mail", TIMEOUT, async || (told() >= 2).then_some(())).await;
    drop(again);

    let last = house.restore(&["--cluster-id", live_id.as_str().expect("an id")]);
    activated(&last, &[1], &[]).await;
    house.await_mail(&cat, "no longer valid").await;
    house.await_mail(&bea, "Your refund").await;
    let dot = house.sell(&last, "dot", 1).await;
    let sales = [ada, bea, cat, dot];
    assert!(
        sales.is_sorted_by(|before, after| before.receipt < after.receipt),
        "no number is used twice"
    );
    for ((sale, payment), is_valid) in
        sales.iter().zip(house.live.provider().ledger().await).zip([true, false, false, true])
    {
        assert_eq!(
            (house.admits(&last, sale).await, &payment["refunded"]),
            (is_valid, &json!(if is_valid { 0 } else { 2_500 }))
        );
    }
    shop::eventually("a webhook of the active cluster", TIMEOUT, async || {
        house.receiver.accepted().pop()
    })
    .await;
    for what in ["ledger", "payments"] {
        last.json(&["check", what, "-o", "json"]).expect("it is clean");
    }
}

#[tokio::test]
#[ignore = "campaign"]
async fn a_late_sale_needs_force_and_operators_learn_that_it_was_not_refunded() {
    let house = House::open().await;
    let cut = shipped(&house.live).await;
    house.live.provider().set_faults(&json!({"refund_fails_later": 1.0})).await;
    house.live.kill(1);
    let copy = house.restore(&["--until", &cut]);
    let away = house.backups.path().with_extension("away");
    std::fs::rename(house.backups.path(), &away).expect("it was there");
    assert_refused(&copy, &[], "its backups cannot be read");
    std::fs::rename(&away, house.backups.path()).expect("it was there");

    house.live.spawn(1).and_then(|()| house.live.wait_ready()).expect("it starts again");
    house.sell(&house.live, "ada", 0).await;
    house.live.kill(1);
    assert_refused(&copy, ACCEPT_LOSS, "it has sold tickets since the restore");
    copy.json(&["backup", "activate", "--yes", "--force", "-o", "json"]).expect("it is activated");
    let is_told = async || {
        String::from_utf8_lossy(&copy.command(&["doctor"]).stdout)
            .contains("could not be refunded")
            .then_some(())
    };
    shop::eventually("the doctor's warning", TIMEOUT, is_told).await;
}

#[tokio::test]
#[ignore = "campaign"]
async fn sales_open_although_a_refund_fails_and_it_is_paid_once_after_a_restart() {
    let house = House::open().await;
    let provider = house.live.provider();
    let cut = shipped(&house.live).await;
    let ada = house.sell(&house.live, "ada", 0).await;
    house.live.kill(1);
    provider.set_faults(&json!({"error_before": 1.0})).await;
    let copy = house.restore(&["--until", &cut]);
    activated(&copy, &[1], ACCEPT_LOSS).await;
    house.await_mail(&ada, "no longer valid").await;

    // The provider repeats its error until it forgets the key.
    provider.set_faults(&json!({})).await;
    house.sell(&copy, "bea", 0).await;
    copy.kill(1);
    let refunded = async || {
        Vec::from_iter(provider.ledger().await.iter_mut().map(|line| line["refunded"].take()))
    };
    assert_eq!(refunded().await, [0, 0]);
    provider.set_faults(&json!({"key_ttl_ms": 1})).await;
    copy.spawn(1).expect("it starts again");
    let is_paid = async || (refunded().await == [2_500, 0]).then_some(());
    shop::eventually("the refund", TIMEOUT, is_paid).await;
}
