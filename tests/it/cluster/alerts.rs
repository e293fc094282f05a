//! The operator hears of what keeps failing, once, and the monitor's ping means that sales work.

use std::time::{Duration, Instant};

use boxoffice_cluster_config::backup::Backup;
use boxoffice_ledger::command::Role;
use boxoffice_tests::cluster::{Cluster, Options, skip};
use boxoffice_tests::http::{Client, TIMEOUT, new_key};
use boxoffice_tests::receiver::Receiver;
use boxoffice_tests::shop::{self, Terms, eventually};
use boxoffice_tests::{faketime, people};
use serde_json::json;

use super::damage::wait_for_problems;
use crate::workers::restart;

const OPERATOR: &str = "ops@example.net";

struct Watched {
    cluster: Cluster,
    monitor: Receiver,
    event: String,
}

impl Watched {
    async fn start(options: Options) -> Self {
        let monitor = Receiver::start(200).await.expect("a monitor");
        let environment = vec![
            ("BOXOFFICE_ALERTS__EMAIL", OPERATOR.to_owned()),
            ("BOXOFFICE_ALERTS__PING_URL", monitor.url().to_owned()),
        ];
        let cluster = Cluster::start(Options { environment, ..options }).expect("it starts");
        let admin = cluster.client(1, Role::Admin);
        let event = shop::put_on_sale(&admin, &Terms::free(10).priced(2_500)).await;
        eventually("a ping", TIMEOUT, async || monitor.requests().pop()).await;
        Self { cluster, monitor, event }
    }

    /// A new guest tries once to pay for each seat.
    async fn pay(&self, seats: std::ops::Range<u32>, method: &str) {
        self.pay_from(&self.cluster.anonymous_client(1), seats, method).await;
    }

    async fn pay_from(&self, visitor: &Client, seats: std::ops::Range<u32>, method: &str) {
        for seat in seats {
            let email = people::new_email("fan");
            let guest = people::guest(visitor, &email).await;
            let hold = shop::id(&shop::hold(&guest, &self.event, &[seat]).await.expect(201));
            let path = format!("/event/{}/hold/{hold}/pay", self.event);
            let body = json!({"payment_method": method});
            let _ = guest.try_post(&path, &new_key(), &body).await.expect("a response");
        }
    }

    fn alerts_with(&self, words: &str) -> usize {
        self.cluster.emails_to(OPERATOR).iter().filter(|email| email.contains(words)).count()
    }

    async fn await_alerts(&self, words: &str, count: usize) {
        eventually(words, TIMEOUT, async || (self.alerts_with(words) == count).then_some(())).await;
    }

    fn crash(&self) {
        self.cluster.kill(1);
        self.cluster.spawn(1).and_then(|()| self.cluster.wait_ready()).expect("it starts again");
    }

    /// A node pings as soon as it is ready, unless it has a problem.
    async fn restart_and_await_ping(&self) {
        let pings = self.monitor.requests().len();
        restart(&self.cluster);
        let has_pinged = async || (self.monitor.requests().len() > pings).then_some(());
        eventually("another ping", TIMEOUT, has_pinged).await;
    }
}

fn one_node() -> Options {
    Options { nodes: 1, ..Options::default() }
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "long campaign"]
async fn failing_payments_are_mailed_when_they_begin_end_and_begin_again() {
    if faketime::library().is_none() {
        return skip("faketime", "install libfaketime");
    }
    let club = Watched::start(Options { clocks: vec!["+0".into()], ..one_node() }).await;
    club.pay(0..3, "pm_test_error").await;
    club.await_alerts("Problem: payments_failing", 1).await;

    club.pay(3..4, "pm_test_ok").await;
    wait_for_problems(&club.cluster, 1, "payments_failing", false).await;
    club.cluster.set_clock(1, "+8h");
    club.await_alerts("Now over: payments_failing", 1).await;

    club.pay(4..7, "pm_test_error").await;
    club.await_alerts("Problem: payments_failing", 2).await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "long campaign"]
async fn refused_captures_are_mailed_until_one_succeeds_at_any_node() {
    let club = Watched::start(Options::default()).await;
    let group = club.cluster.group_of_event(&club.event);
    let leader = async || club.cluster.leader(group).await.expect("a leader");
    club.pay(0..6, "pm_test_capture_fails").await;
    let is_mailed = async || (club.alerts_with("refused to capture") > 0).then_some(());
    eventually("an alert", TIMEOUT, is_mailed).await;

    let first = leader().await;
    let drained = club.cluster.command(&["cluster", "drain", &first.to_string(), "--yes"]);
    assert!(drained.status.success(), "{drained:?}");
    eventually("another leader", TIMEOUT, async || (leader().await != first).then_some(())).await;
    club.pay(6..7, "pm_test_ok").await;
    for node in 1..=3 {
        wait_for_problems(&club.cluster, node, "payments_failing", false).await;
    }
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "long campaign"]
async fn unknown_methods_of_several_networks_are_mailed_and_do_not_stop_the_ping() {
    const KIND: &str = "unknown_payment_methods";
    if faketime::library().is_none() {
        return skip("faketime", "install libfaketime");
    }
    let mut options = Options { clocks: vec!["+0".into()], ..one_node() };
    options.limits.proxies = vec!["127.0.0.1".into()];
    let club = Watched::start(options).await;
    let at = |address| club.cluster.anonymous_client(1).at_address(address);
    let await_ping = async |offset| {
        let pings = club.monitor.requests().len();
        club.cluster.set_clock(1, offset);
        let has_pinged = async || (club.monitor.requests().len() > pings).then_some(());
        eventually("another ping", TIMEOUT, has_pinged).await;
    };

    club.pay_from(&at("192.0.2.1"), 0..4, "pm_of_another_account").await;
    club.pay_from(&at("192.0.2.2"), 4..7, "pm_of_another_account").await;
    await_ping("+6m").await;
    assert_eq!(club.alerts_with("Problem: "), 0);

    club.pay_from(&at("198.51.100.1"), 7..8, "pm_of_another_account").await;
    club.pay_from(&at("203.0.113.1"), 8..9, "pm_of_another_account").await;
    club.await_alerts(&format!("Problem: {KIND}"), 1).await;

    // A free order proves nothing about the key.
    let free = shop::put_on_sale(&club.cluster.client(1, Role::Admin), &Terms::free(1)).await;
    shop::buy(&club.cluster.client(1, Role::Customer), &free, 0).await;
    await_ping("+12m").await;
    wait_for_problems(&club.cluster, 1, KIND, true).await;
    club.pay(9..10, "pm_test_ok").await;
    wait_for_problems(&club.cluster, 1, KIND, false).await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "long campaign"]
async fn a_panic_in_every_payment_is_mailed() {
    let club = Watched::start(Options { planted: "payment-panics", ..one_node() }).await;
    club.pay(0..3, "pm_test_ok").await;
    for words in ["Problem: panic", "POST /event/{id}/hold/{hold}/pay"] {
        club.cluster.email_with(OPERATOR, words).await.expect("an alert");
    }

    // A panic in a node's log fails every test.
    club.cluster.kill(1);
    let log = club.cluster.log(1).replace("panicked at node/src/testing/planted/", "");
    std::fs::write(club.cluster.dir.join("n1.log"), log).expect("it is written");
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "long campaign"]
async fn a_crash_loop_is_mailed_once_and_stops_the_ping() {
    let club = Watched::start(one_node()).await;
    (0..3).for_each(|_| club.crash());
    let mailed = crate::backup::config_of(&club.cluster, 1).data_dir.join("alerts");
    eventually("a record of the alert", TIMEOUT, async || {
        std::fs::read_to_string(&mailed).ok().filter(|kinds| kinds.contains("crash_loop"))
    })
    .await;
    let pings = club.monitor.requests().len();
    for _ in 0..2 {
        club.crash();
        wait_for_problems(&club.cluster, 1, "crash_loop", true).await;
    }
    assert_eq!((club.alerts_with("crash_loop"), club.monitor.requests().len()), (1, pings));
    club.restart_and_await_ping().await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "long campaign"]
async fn an_owed_refund_is_mailed_and_does_not_stop_the_ping() {
    let club = Watched::start(one_node()).await;
    let buyer = club.cluster.client(1, Role::Customer);
    let hold = shop::id(&shop::hold(&buyer, &club.event, &[0]).await.expect(201));
    let path = format!("/event/{}/hold/{hold}", club.event);
    let paid = shop::pay_with(&buyer, &path, "pm_test_refund_fails_later").await.expect(200);
    let order = format!("/order/{}", shop::id(&paid));
    let admin = club.cluster.client(1, Role::Admin);
    shop::await_capture(&admin, &paid).await;
    let _ = admin.post(&format!("{order}/refund"), &json!({})).await.expect(201);
    club.await_alerts("Problem: refund_failed", 1).await;
    club.restart_and_await_ping().await;
}

/// It takes over five minutes, because a node without a quorum ignores a jump of its clock.
#[tokio::test(flavor = "multi_thread")]
#[ignore = "long campaign"]
async fn a_lost_quorum_is_one_e_mail() {
    let arena = Watched::start(Options { backup: Backup::default(), ..Options::default() }).await;
    arena.cluster.kill(2);
    arena.cluster.kill(3);
    let is_mailed = async || (arena.alerts_with("Problem: not_ready") > 0).then_some(());
    eventually("the alert", Duration::from_mins(5) + TIMEOUT, is_mailed).await;
    let since = Instant::now();
    eventually("half a minute without another alert", TIMEOUT, async || {
        assert_eq!(arena.alerts_with("Problem: "), 1);
        (since.elapsed() > Duration::from_secs(30)).then_some(())
    })
    .await;
}
