//! A bug in an item of a worker costs only that item, and the operator hears of it.

use boxoffice_cluster_config::accounts::Accounts;
use boxoffice_cluster_config::alerts::Alerts;
use boxoffice_cluster_config::archive::Archive;
use boxoffice_cluster_config::backup::Backup;
use boxoffice_cluster_config::file::Config;
use boxoffice_ledger::command::Role;
use boxoffice_ledger::model::queue::drand;
use boxoffice_node::Worker;
use boxoffice_tests::cluster::{Cluster, Options};
use boxoffice_tests::http::{Client, TIMEOUT};
use boxoffice_tests::people::{self, PASSWORD, new_email};
use boxoffice_tests::queue::Queue;
use boxoffice_tests::receiver::Receiver;
use boxoffice_tests::shop::{self, Terms, eventually};
use serde_json::{Value, json};

use crate::backup::{
    ACCEPT_LOSS, config_of, configs, json_of, other, reopened_with, shipped, write_config,
};
use crate::tickets::scan::at_second;

/// How the id of an item of this worker starts. A new worker needs a row, and work in the test.
fn item_of(worker: Worker) -> &'static str {
    match worker {
        Worker::AddressChanges | Worker::Erasures | Worker::GuestErasures => "usr_",
        Worker::AfterRestore => "pi_",
        Worker::Alerts => "this node",
        Worker::Archiving | Worker::CatalogNews | Worker::Draws | Worker::JoinLists => "evt_",
        Worker::Joins | Worker::Prices | Worker::Provisioning | Worker::QueueSteps => "evt_",
        Worker::ProviderReports | Worker::Reservations | Worker::Search => "evt_",
        Worker::Summaries => "evt_",
        Worker::ArchiveFiles => "arc_",
        Worker::Backups => "the round",
        Worker::Bundles => "date evt_",
        Worker::FirstAdmin | Worker::Registry => "the loop",
        Worker::Images => "img_",
        Worker::Invariants => "the check of g",
        Worker::Forgetting | Worker::Levels | Worker::Members | Worker::Outbox => "g",
        Worker::Mail => "notice",
        Worker::Payments => "pay_",
        Worker::Replicas => "the check of the files",
        Worker::Views => "the new visitors",
        Worker::Webhooks => "whk_",
    }
}

fn has_panicked(log: &str, worker: Worker) -> bool {
    let lines = log.lines().filter_map(|line| serde_json::from_str::<Value>(line).ok());
    lines.map(|mut line| line["fields"].take()).any(|fields| {
        fields["worker"] == worker.into_str()
            && fields["why"] == "panic: a planted bug"
            && fields["item"].as_str().is_some_and(|item| item.starts_with(item_of(worker)))
    })
}

pub fn restart(cluster: &Cluster) {
    let stopped = cluster.stop(1);
    stopped
        .and_then(|()| cluster.spawn(1))
        .and_then(|()| cluster.wait_ready())
        .expect("it restarts");
}

/// Sends a request that crashes the node at this point, and starts the node again.
async fn interrupt(cluster: &Cluster, point: &str, client: &Client, call: [&str; 2], body: Value) {
    cluster.arm(point).expect("it is armed");
    let reply = client.send_once(client.request(call[0], call[1]).json(&body)).await;
    assert!(reply.is_err(), "{reply:?}");
    eventually("the crash", TIMEOUT, async || cluster.has_died(1).then_some(())).await;
    cluster.spawn(1).and_then(|()| cluster.wait_ready()).expect("the node starts again");
}

/// Lets workers complete a change of an address, and then an erasure.
async fn interrupt_account(cluster: &Cluster) {
    let visitor = cluster.anonymous_client(1);
    let (ada, _) = people::with_role(cluster, 1, "customer").await;
    let email = new_email("ada");
    let asked = ada.post("/user/email", &json!({"email": email, "password": PASSWORD})).await;
    assert_eq!(asked.status, 202);
    let token = json!({"token": people::link(cluster, &email, "email").await});
    interrupt(cluster, "email.after_confirm", &ada, ["POST", "/user/email/confirm"], token).await;
    let has_moved = async || (ada.get("/user").await.body["email"] == *email).then_some(());
    eventually("the new address", TIMEOUT, has_moved).await;

    let (bob, person) = people::with_role(cluster, 1, "customer").await;
    let password = json!({"password": PASSWORD});
    interrupt(cluster, "erasure.after_close", &bob, ["DELETE", "/user"], password).await;
    let again = json!({"email": person.email, "name": "Bob", "password": PASSWORD});
    let is_free = async || (visitor.post("/user", &again).await.status == 201).then_some(());
    eventually("the erasure", TIMEOUT, is_free).await;
}

#[tokio::test]
#[ignore = "long campaign"]
async fn every_worker_survives_a_panic_in_each_of_its_items_and_completes_them() {
    let backups = tempfile::tempdir().expect("a folder");
    let options = Options {
        nodes: 1,
        planted: "first-try-panics",
        can_be_armed: true,
        accounts: Accounts {
            erase_guests_after_days: Some(0),
            require_second_factor: false,
            ..Accounts::default()
        },
        archive: Archive { after_days: 0, ..Archive::default() },
        backup: Backup {
            dir: Some(backups.path().into()),
            ship_interval_s: 1,
            ..Backup::default()
        },
        ..Options::default()
    };
    let cluster = Cluster::start(options).expect("the node starts");
    let (staff, _) = people::organiser(&cluster, 1).await;
    let receiver = Receiver::start(200).await.expect("a receiver");
    let webhook = json!({"url": receiver.url(), "types": ["ticket.issued"]});
    let _ = staff.post("/webhook", &webhook).await.expect(201);
    let picture = crate::media::picture(800, 600, image::ImageFormat::Png);
    let image = crate::media::uploaded(&staff, "image/png", picture).await["id"].take();
    let more = json!({"images": [image], "entry": {"doors_after_s": 0}});
    let past = shop::put_on_sale(&staff, &Terms { more, ..Terms::free(4).priced(900) }).await;
    let tiers = json!([{"places": 2, "price": 900}, {"price": 1500}]);
    let more = json!({"pricing": [{"type": "tiers", "tiers": tiers}]});
    let coming = shop::put_on_sale(&staff, &Terms { more, ..Terms::free(4).priced(900) }).await;
    crate::bundles::Season::on_sale(&staff).await;
    crate::booking::reservation_links::reserve_briefly(&staff, &coming, &[3]).await;
    let queue = Queue::with_beacon(&staff, 4, || at_second(20), Some(drand::NAME)).await;
    let fan = queue.person(cluster.client(1, Role::Customer), "fan").await;
    fan.join().await;
    let email = new_email("gus");
    shop::buy(&people::guest(&cluster.anonymous_client(1), &email).await, &past, 0).await;
    cluster.email_with(&email, "Your tickets").await.expect("the tickets");
    eventually("the webhook", TIMEOUT, async || receiver.accepted().pop()).await;
    crate::archive::move_start(&staff, &past, 2).await;
    let is_erased = async || cluster.log(1).contains("erased guests").then_some(());
    eventually("the guest's erasure", TIMEOUT, is_erased).await;
    interrupt_account(&cluster).await;

    let is_archived = async || cluster.log(1).contains("event archived").then_some(());
    eventually("the archiving", TIMEOUT, is_archived).await;
    let file = crate::archive::archive(&cluster, &past).await;
    let cut = shipped(&cluster).await;
    std::fs::remove_file(crate::archive::path_of(&cluster, 1, &file)).expect("it is there");
    shop::buy(&cluster.client(1, Role::Customer), &coming, 0).await;
    let missing = |log: &str| -> Vec<Worker> {
        Worker::ALL.iter().copied().filter(|worker| !has_panicked(log, *worker)).collect()
    };
    let mut left = Vec::new();
    eventually("a panic in every worker", 2 * TIMEOUT, async || {
        if std::mem::replace(&mut left, missing(&cluster.log(1))) != left {
            println!("no panic yet in {left:?}");
        }
        (left == [Worker::AfterRestore]).then_some(())
    })
    .await;
    fan.enter_in_turn().await;
    assert!(!cluster.has_died(1));

    cluster.kill(1);
    let mut copy = other(1, &cluster);
    copy.plant("first-try-panics");
    json_of(&[
        "restore",
        "--config",
        &configs(&cluster),
        "--into",
        &configs(&copy),
        "--until",
        &cut,
    ]);
    reopened_with(&copy, ACCEPT_LOSS).await;
    assert!(has_panicked(&copy.log(1), Worker::AfterRestore));
    let is_returned = async || {
        let payment = cluster.provider().ledger().await.pop()?;
        (payment["refunded"] == payment["captured"]).then_some(())
    };
    eventually("the refund", TIMEOUT, is_returned).await;
}

#[tokio::test]
#[ignore = "campaign"]
async fn an_e_mail_that_always_panics_delays_no_other_and_is_reported_once() {
    let monitor = Receiver::start(200).await.expect("a monitor");
    let options = Options { nodes: 1, planted: "first-notice-panics", ..Options::default() };
    let cluster = Cluster::start(options).expect("the node starts");
    let operator = new_email("ops");
    let alerts = Alerts { email: Some(operator.clone()), ping_url: Some(monitor.url().into()) };
    write_config(&cluster.config(1), &Config { alerts, ..config_of(&cluster, 1) });
    restart(&cluster);
    eventually("a ping", TIMEOUT, async || monitor.requests().pop()).await;

    let admin = cluster.client(1, Role::Admin);
    let event = shop::put_on_sale(&admin, &Terms::free(4)).await;
    let sell = async |seat| {
        let email = new_email("gus");
        shop::buy(&people::guest(&cluster.anonymous_client(1), &email).await, &event, seat).await;
        email
    };
    let problem = async || admin.get("/status").await.body["problems"].get(0).cloned();
    let unlucky = sell(0).await;
    let alert = cluster.email_with(&operator, "work_stuck").await.expect("an alert");
    assert!(alert.contains("mail: notice ") && alert.contains("Remedy: "), "{alert}");
    assert!(alert.contains("Runbook: docs/emergencies.md#"), "{alert}");
    let doctor = cluster.command(&["doctor"]);
    let said = String::from_utf8_lossy(&doctor.stdout);
    assert!(!doctor.status.success() && said.contains("has been failing for"), "{said}");
    assert!(admin.get("/metrics").await.text.contains("problems{kind=\"work_stuck\"} 1"));

    let mailed = config_of(&cluster, 1).data_dir.join("alerts");
    eventually("a record of the alert", TIMEOUT, async || {
        std::fs::read_to_string(&mailed).ok().filter(|kinds| kinds.contains("work_stuck"))
    })
    .await;
    // The planted bug takes the first notice after a start, so there must be no other one yet.
    restart(&cluster);
    eventually("the problem", TIMEOUT, problem).await;
    cluster.email_to(&sell(1).await).await.expect("the next buyer's tickets");
    let pings = monitor.requests().len();
    // The third try comes after three rounds of the alerts.
    let is_later = async || {
        (cluster.log(1).rsplit("serving").next()?.contains("\"failures\":4")).then_some(())
    };
    eventually("more tries", TIMEOUT, is_later).await;
    assert_eq!((cluster.emails_to(&operator).len(), monitor.requests().len()), (1, pings));
    assert!(cluster.emails_to(&unlucky).is_empty());
}
