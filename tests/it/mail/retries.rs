//! An e-mail that is due arrives, in few copies that share their `Message-ID`.

use boxoffice_tests::binary;
use boxoffice_tests::shop::eventually;

use super::house::House;
use super::*;

fn hanging_up() -> Behaviour {
    Behaviour { hangs_up: true, ..Behaviour::default() }
}

fn refusing() -> Behaviour {
    Behaviour { refusals: usize::MAX, ..Behaviour::default() }
}

impl House {
    /// `None` without libfaketime.
    async fn with_clock(environment: Vec<(&'static str, String)>) -> Option<Self> {
        if faketime::library().is_none() {
            skip("faketime", "install libfaketime");
            return None;
        }
        let options = Options { clocks: vec!["+0".into()], environment, ..Options::default() };
        Some(Self::start_with(options).await)
    }

    /// Waits for at least this many e-mails to an address that contain these words.
    async fn copies(&self, to: &str, words: &str, count: usize) -> Vec<String> {
        eventually(&format!("{count} e-mails with {words:?}"), TIMEOUT, async || {
            let copies = self.messages(to).into_iter().filter(|email| email.contains(words));
            Some(Vec::from_iter(copies)).filter(|copies| copies.len() >= count)
        })
        .await
    }

    /// Runs a command as an admin, with the node's clock. Returns all that it prints.
    fn run(&self, words: &str) -> String {
        let mut command = self.cluster.command_with_clock(1, binary::boxoffice());
        command.args(words.split(' ')).arg("--config").arg(self.cluster.config(1));
        let done = command.output().expect("the command runs");
        String::from_utf8_lossy(&[done.stdout, done.stderr].concat()).trim().to_owned()
    }

    fn admin(&self) -> Client {
        self.cluster.anonymous_client(1).with_token(&self.run("token --role admin"))
    }

    async fn await_problem(&self, kind: &str, is_listed: bool) {
        let admin = self.admin();
        eventually(kind, TIMEOUT, async || {
            let problems = admin.get("/status").await.expect(200)["problems"].to_string();
            (problems.contains(kind) == is_listed).then_some(())
        })
        .await;
    }

    /// Cancels the order of a new guest while the mail server hangs up. Returns their address.
    async fn cancel_unconfirmed(&self) -> String {
        let event = self.event().await;
        let (buyer, order) = self.sell(&event, &[0], "pm_test_ok").await;
        shop::await_capture(&self.staff, &order).await;
        self.copies(&buyer, "Your tickets", 1).await;
        self.send_all().await;
        self.server.set(hanging_up());
        self.cancel(&event).await;
        buyer
    }

    /// Moves the clock by more than a day after each try, until the only e-mail has had this many
    /// tries or is given up.
    async fn await_tries(&self, count: usize) {
        eventually("the tries", 3 * TIMEOUT, async || {
            let log = self.cluster.log(1);
            let tries = log.matches("an e-mail was not confirmed").count();
            if tries >= count || log.contains("gave up an e-mail") {
                return Some(());
            }
            self.cluster.set_clock(1, &format!("+{}h", 25 * tries));
            None
        })
        .await;
    }

    /// Repeats the one e-mail that is lost.
    async fn repeat_cancellation(&self, buyer: &str) {
        let is_kept = async || (self.run("email status") == "1 lost, 0 bounced").then_some(());
        eventually("the lost e-mail", TIMEOUT, is_kept).await;
        self.await_problem("email_given_up", true).await;
        let copies = self.copies(buyer, "Cancelled", 9).await;
        // A crash may lose the record of the last try.
        assert!(copies.len() <= 10 && message_ids(&copies).len() == 1, "{copies:?}");

        self.server.set(Behaviour::default());
        assert_eq!(self.run("email repeat"), "e-mails queued again: 1");
        let copies = self.copies(buyer, "Cancelled", copies.len() + 1).await;
        assert_eq!(message_ids(&copies).len(), 2);
        self.await_problem("email_given_up", false).await;
        assert_eq!(self.run("email repeat"), "e-mails queued again: 0");
        let trail = self.admin().get("/admin/audit?group=2&trail=staff").await.expect(200);
        assert_eq!(trail.to_string().matches("emails_repeated").count(), 1, "{trail}");
    }
}

#[tokio::test]
#[ignore = "campaign"]
async fn all_buyers_learn_of_a_cancellation_although_the_server_hangs_up_for_six_seconds() {
    let house = House::start().await;
    let event = shop::put_on_sale(&house.staff, &Terms::free(30)).await;
    let mut buyers = BTreeSet::new();
    for seat in 0..30 {
        buyers.insert(house.sell(&event, &[seat], "pm_test_ok").await.0);
    }
    house.await_deliveries().await;
    house.send_all().await;
    house.server.set(hanging_up());
    house.cancel(&event).await;
    let has_begun = async || house.server.messages().into_iter().nth(30);
    eventually("the first try", TIMEOUT, has_begun).await;
    tokio::time::sleep(Duration::from_secs(6)).await;

    house.server.set(Behaviour::default());
    house.server.take_arrivals();
    let mut missing = buyers.clone();
    eventually("a confirmed e-mail to each buyer", TIMEOUT, async || {
        house.server.take_arrivals().iter().for_each(|(to, _)| _ = missing.remove(to));
        missing.is_empty().then_some(())
    })
    .await;
    for buyer in &buyers {
        let copies = house.copies(buyer, "Cancelled", 1).await;
        assert!(copies.len() <= 2 && message_ids(&copies).len() == 1, "{copies:?}");
    }
    assert_eq!(message_ids(&house.server.messages()).len(), 60);
}

#[tokio::test]
#[ignore = "campaign"]
async fn a_retry_has_the_same_message_id_unless_it_says_something_else() {
    let house = House::start().await;
    let (ada, ada_email) = house.confirmed().await;
    let [event, changing] = [house.event().await, house.event().await];
    let order = shop::buy(&ada, &event, 0).await;
    house.copies(&ada_email, "Your tickets", 1).await;
    house.server.set(hanging_up());

    let friend = new_email("cat");
    let transfer =
        format!("/user/ticket/{}/transfer", order["tickets"][0].as_str().expect("an id"));
    let _ = ada.post(&transfer, &json!({"to": friend})).await.expect(201);
    let _ = ada.post("/user/password/reset", &json!({"email": ada_email})).await.expect(202);
    let (buyer, _) = house.sell(&event, &[1], "pm_test_ok").await;
    let (other, _) = house.sell(&changing, &[0], "pm_test_ok").await;
    house.copies(&other, "Your tickets", 1).await;
    let _ = shop::change(&house.staff, &changing, &json!({"name": "Norma"})).await.expect(200);

    for (to, words) in [(&friend, "is waiting"), (&ada_email, "/reset/"), (&buyer, "ticket-1.pdf")]
    {
        assert_eq!(message_ids(&house.copies(to, words, 2).await).len(), 1, "{words}");
    }
    house.copies(&other, "Your tickets for Norma", 1).await;
    assert_eq!(message_ids(&house.copies(&other, "Your tickets for", 2).await).len(), 2);
}

#[tokio::test]
#[ignore = "campaign"]
async fn a_link_that_expires_while_it_waits_is_renewed_or_dropped() {
    let Some(house) = House::with_clock(Vec::new()).await else { return };
    let (ada, email) = account(&house.cluster, 1).await;
    let (_, forgetful) = account(&house.cluster, 1).await;
    house.server.set(refusing());
    let _ = ada.post("/user/password/reset", &json!({"email": forgetful})).await.expect(202);
    let _ =
        ada.post("/user/email", &json!({"email": email, "password": PASSWORD})).await.expect(202);
    house.await_unsent("urgent", 2).await;
    house.cluster.set_clock(1, "+1h");
    house.await_unsent("urgent", 1).await;

    house.send_all().await;
    assert_eq!(house.messages(&email), [""; 0]);
    let token = people::token(&house.messages(&forgetful)[0], "reset");
    let reset = json!({"token": token, "password": "another horse battery"});
    let visitor = house.cluster.anonymous_client(1);
    assert_eq!(visitor.post("/user/password/reset/confirm", &reset).await.status, 204);
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "long campaign"]
async fn an_e_mail_is_given_up_after_nine_tries_in_spite_of_crashes_and_can_be_repeated() {
    let Some(house) = House::with_clock(Vec::new()).await else { return };
    let crash = || {
        house.cluster.kill(1);
        house.cluster.spawn(1).and_then(|()| house.cluster.wait_ready()).expect("it starts again");
    };
    let buyer = house.cancel_unconfirmed().await;
    house.await_tries(4).await;
    house.await_problem("email_failing", true).await;
    let alerts = house.copies("ops@example.net", "Problem: email_failing", 2).await;
    assert_eq!(message_ids(&alerts).len(), 1, "an alert is retried too");

    crash();
    house.await_tries(usize::MAX).await;
    let is_recorded = async || house.run("email status").starts_with('1').then_some(());
    eventually("the record", TIMEOUT, is_recorded).await;
    crash();
    house.repeat_cancellation(&buyer).await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "long campaign"]
async fn an_e_mail_that_is_given_up_during_an_upgrade_can_be_repeated_after_finalizing() {
    let Some(house) = House::with_clock(vec![("FOUNDING_LEVEL", "3".into())]).await else { return };
    let buyer = house.cancel_unconfirmed().await;
    house.await_tries(usize::MAX).await;
    house.await_problem("email_given_up", true).await;
    let refused = house.admin().post("/email/repeat", &json!({})).await;
    assert!(refused.status == 503 && refused.text.contains("finalized"), "{}", refused.text);

    house.run("cluster finalize --yes");
    house.repeat_cancellation(&buyer).await;
}
