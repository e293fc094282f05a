//! Past events leave memory. Their orders read as before, a late change brings the event back, and
//! a lost file is repaired.

mod rules;

use std::path::PathBuf;

use boxoffice_cluster_config::archive::Archive;
use boxoffice_cluster_config::backup::Backup;
use boxoffice_cluster_config::file::Config;
use boxoffice_ledger::command::Role;
use boxoffice_ledger::ids::ArchiveId;
use boxoffice_tests::check;
use boxoffice_tests::cluster::{Cluster, Options};
use boxoffice_tests::http::{Client, TIMEOUT, new_key};
use boxoffice_tests::people::{self, PASSWORD, as_person, log_in};
use boxoffice_tests::shop::{self, Terms, eventually, id};
use serde_json::{Value, json};

use crate::backup::{
    config_of, configs, flip, json_of, other, refusal_of, reopened, shipped, write_config,
};
use crate::payments::order_search::search;
use crate::tickets::scan::at_second;

const PRICE: u64 = 2_500;

pub async fn put_on_sale(staff: &Client) -> String {
    let more = json!({"refunds": {"who": "buyer"}, "entry": {"doors_after_s": 0}});
    shop::put_on_sale(staff, &Terms { more, ..Terms::free(8).priced(PRICE) }).await
}

/// Changes the start of an event. Its doors close and its sale ends at that time.
pub async fn move_start(staff: &Client, event: &str, in_seconds: i64) {
    eventually("the new start", TIMEOUT, async || {
        // On a slow machine, a near start may have passed when the request arrives.
        let fields = json!({"starts_at": at_second(in_seconds), "allow_overlap": true});
        (shop::change(staff, event, &fields).await.status == 200).then_some(())
    })
    .await;
}

/// Archives an event as soon as it is over and settled, and waits until all running nodes know.
/// Returns the name of its file.
pub async fn archive(cluster: &Cluster, event: &str) -> String {
    let operator = cluster.client(1, Role::Operator);
    let path = format!("/event/{event}/archive");
    let file = eventually("the archiving", TIMEOUT, async || {
        operator.post(&path, &json!({})).await.body["file"].as_str().map(Into::into)
    });
    let file = file.await;
    for node in 1..=cluster.size() {
        let _ = cluster
            .anonymous_client(node)
            .get(&format!("/event/{event}/seat?consistency=linearizable"))
            .await
            .problem(410, "event_archived");
    }
    file
}

pub fn path_of(cluster: &Cluster, node: u64, file: &str) -> PathBuf {
    let slot = file.parse::<ArchiveId>().expect("the name of a file").slot().number();
    cluster.data_dir(node).join(format!("archive/{slot}/{file}"))
}

async fn metric(cluster: &Cluster, node: u64, name: &str) -> f64 {
    let text = cluster.anonymous_client(node).get("/metrics").await.text;
    let name = format!("boxoffice_archive_{name} ");
    text.lines().find_map(|line| line.strip_prefix(&name)?.parse().ok()).expect("the metric")
}

/// The responses to these requests at one node.
async fn read_all(cluster: &Cluster, node: u64, reads: &[(&Client, String)]) -> Vec<Value> {
    let mut bodies = Vec::new();
    for (client, path) in reads {
        bodies.push(
            client
                .moved_to(&cluster.url(node))
                .get(&format!("{path}?consistency=linearizable"))
                .await
                .expect(200),
        );
    }
    bodies
}

/// The files of tickets and of movements, with which a house moves out.
async fn exports(cluster: &Cluster, event: &str) -> [String; 2] {
    let admin = cluster.client(1, Role::Admin);
    let file = async |name| admin.get(&format!("/event/{event}/export/{name}")).await.text;
    [file("tickets").await, file("movements").await]
}

fn start_with_no_cache_on_node_3() -> Cluster {
    let cluster = Cluster::prepare(Options::default()).expect("configurations are written");
    write_config(
        &cluster.config(3),
        &Config {
            archive: Archive { cache_mib: 0, ..Archive::default() },
            ..config_of(&cluster, 3)
        },
    );
    cluster.provider().spawn().expect("the provider starts");
    (1..=3).for_each(|node| cluster.spawn(node).expect("the node starts"));
    cluster.bootstrap().and_then(|()| cluster.wait_ready()).expect("the cluster is ready");
    cluster
}

pub async fn lose_dispute(cluster: &Cluster, staff: &Client, order: &Value) {
    let disputed = format!("/order/{}", id(order));
    let lost = json!({
        "payment_intent": staff.get(&disputed).await.expect(200)["attempts"][0]["provider_id"],
        "status": "lost",
    });
    let _ = cluster.provider().client().post("/sandbox/dispute", &lost).await.expect(200);
    eventually("the chargeback", TIMEOUT, async || {
        (staff.get(&disputed).await.body["state"] == "charged_back").then_some(())
    })
    .await;
}

#[tokio::test(flavor = "multi_thread")]
async fn an_archived_event_reads_as_before_and_comes_back_for_late_changes() {
    let cluster = start_with_no_cache_on_node_3();
    let visitor = cluster.anonymous_client(1);
    let staff = cluster.client(1, Role::Coordinator);
    let event = put_on_sale(&staff).await;
    let ada = people::register(&visitor, "ada").await;
    let buyer = as_person(&visitor, &log_in(&visitor, &ada.email, PASSWORD).await.expect(201));
    let guest = as_person(
        &visitor,
        &visitor.post("/user/guest", &json!({"email": ada.email})).await.expect(201),
    );
    let paid = shop::buy(&buyer, &event, 0).await;
    let of_guest = shop::buy(&guest, &event, 1).await;
    let hold =
        format!("/event/{event}/hold/{}", id(&shop::hold(&buyer, &event, &[2]).await.expect(201)));
    assert_eq!(shop::pay_with(&buyer, &hold, "pm_test_declined").await.status, 402);
    let unpaid = buyer.get(&hold).await.expect(200)["order"].as_str().expect("an order").to_owned();
    assert!(buyer.delete(&hold).await.status < 300);
    // The provider's report of the decline is a late change too, if it arrives after the archiving.
    let is_reported = async || {
        staff.get(&format!("/order/{unpaid}")).await.body["attempts"][0]["provider_id"]
            .is_string()
            .then_some(())
    };
    eventually("the report of the decline", TIMEOUT, is_reported).await;
    let early = cluster.command(&["archive", "run", "--event", &event]);
    assert!(
        early.status.code() == Some(4)
            && String::from_utf8_lossy(&early.stderr).contains("is not over"),
        "{early:?}"
    );

    let order = format!("/order/{}", id(&paid));
    let ticket = format!("/user/ticket/{}", paid["tickets"][0].as_str().expect("a ticket"));
    let of_staff =
        ["ticket", "scan", "sale", "allocation"].map(|report| format!("/event/{event}/{report}"));
    let mut reads = vec![
        (&buyer, order.clone()),
        (&buyer, ticket.clone()),
        (&buyer, format!("/order/{unpaid}")),
        (&staff, order.clone()),
    ];
    reads.extend(of_staff.map(|path| (&staff, path)));
    reads.push((&staff, "/takings".into()));
    move_start(&staff, &event, 2).await;
    archive(&cluster, &event).await;
    assert_eq!(
        cluster
            .json(&["archive", "recall", "--event", &event, "-o", "json"])
            .expect("it comes back")["archived"],
        false
    );
    let in_memory = read_all(&cluster, 1, &reads).await;
    let exported = exports(&cluster, &event).await;
    assert!(exported.iter().all(|file| file.lines().count() == 3), "{exported:?}");
    archive(&cluster, &event).await;
    let loads = metric(&cluster, 1, "loads_total").await;
    let other = staff.get("/takings?month=2001-01").await.expect(200);
    assert!(other["lines"] == json!([]) && other["first_month"].is_string(), "{other}");
    assert_eq!(Some(&staff.get("/takings").await.expect(200)), in_memory.last());
    assert_eq!(metric(&cluster, 1, "loads_total").await, loads, "no month needs the file");
    for node in 1..=3 {
        let loads = metric(&cluster, node, "loads_total").await;
        assert_eq!(read_all(&cluster, node, &reads).await, in_memory, "node {node}");
        assert!(
            (1.0..=loads + 1.0).contains(&metric(&cluster, node, "loads_total").await),
            "all reads share one load"
        );
    }
    assert_eq!(exports(&cluster, &event).await, exported);
    eventually("the cache", TIMEOUT, async || {
        (metric(&cluster, 2, "cache_bytes").await > 0.0).then_some(())
    })
    .await;
    assert_eq!(
        (read_all(&cluster, 2, &reads).await, metric(&cluster, 3, "cache_bytes").await),
        (in_memory, 0.0)
    );
    assert_eq!(shop::tickets(&buyer).await.0[0]["state"], "past");
    assert_eq!(search(&staff, &ada.email).await, [id(&of_guest), id(&paid)]);
    assert_eq!(search(&staff, &unpaid).await, [unpaid.as_str()]);
    assert_eq!(
        visitor.get(&format!("/event/{event}")).await.expect(200)["sale"]["state"],
        "closed"
    );
    let _ = cluster.client(2, Role::Customer).get(&order).await.problem(404, "not_found");
    let _ = buyer.post(&format!("{order}/refund"), &json!({})).await.problem(410, "event_archived");
    let _ = shop::hold(&buyer.moved_to(&cluster.url(3)), &event, &[3])
        .await
        .problem(409, "sale_not_open");

    // A late refund. Node 2 has the order from before it in its cache.
    let _ = staff
        .moved_to(&cluster.url(3))
        .post(&format!("{order}/refund"), &json!({"amount": 700}))
        .await
        .expect(201);
    archive(&cluster, &event).await;
    assert_eq!(read_all(&cluster, 2, &reads).await[0]["refunded"]["amount"], 700);
    assert!(
        cluster.email_with(&ada.email, "Your refund").await.expect("an e-mail").contains("7.00")
    );

    lose_dispute(&cluster, &staff, &of_guest).await;
    archive(&cluster, &event).await;
    assert_eq!(
        cluster.json(&["check", "payments", "-o", "json"]).expect("both sides agree")["totals"][0]
            ["ledger"]["refunded"],
        700
    );
    cluster.json(&["check", "ledger", "-o", "json"]).expect("the invariants hold");

    move_start(&staff, &event, 3600).await;
    eventually("a sale on the new date", TIMEOUT, async || {
        (shop::hold(&buyer, &event, &[3]).await.status == 201).then_some(())
    })
    .await;
    assert_eq!(
        cluster
            .emails_to(&ada.email)
            .iter()
            .filter(|email| email.contains("Subject: Your refund"))
            .count(),
        1
    );
    check::replicas_agree(&cluster).await.expect("the replicas agree");
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "campaign"]
async fn files_are_repaired_copied_to_new_nodes_and_restored() {
    let dir = tempfile::tempdir().expect("a folder");
    let backup = Backup { dir: Some(dir.path().into()), ship_interval_s: 1, ..Backup::default() };
    let from = dir.path().display().to_string();
    let at_once = Archive { after_days: 0, cache_mib: 0 };
    let mut cluster = Cluster::start(Options { backup, archive: at_once, ..Options::default() })
        .expect("the cluster starts");
    let staff = cluster.client(1, Role::Coordinator);
    let user = cluster.new_token(Role::Customer).user;
    let buyer_at = |cluster: &Cluster, node| {
        cluster.anonymous_client(node).with_token(&cluster.token_of(&user, Role::Customer))
    };
    let event = put_on_sale(&staff).await;
    let order = format!("/order/{}", id(&shop::buy(&buyer_at(&cluster, 1), &event, 0).await));
    move_start(&staff, &event, 2).await;
    eventually("the worker to archive it", TIMEOUT, async || {
        (metric(&cluster, 1, "events").await == 1.0).then_some(())
    })
    .await;
    let file = archive(&cluster, &event).await;
    shipped(&cluster).await;

    flip(&path_of(&cluster, 1, &file));
    std::fs::remove_file(path_of(&cluster, 2, &file)).expect("every node has the file");
    let receipt = buyer_at(&cluster, 1).get(&order).await.expect(200);
    eventually("the repair", TIMEOUT, async || {
        cluster.command(&["archive", "verify"]).status.success().then_some(())
    })
    .await;

    // Only node 1 has the event loaded. A background repair may copy the file once more while it is
    // removed.
    eventually("the loss on all nodes", TIMEOUT, async || {
        (1..=3)
            .filter(|node| std::fs::remove_file(path_of(&cluster, *node, &file)).is_ok())
            .count()
            .eq(&0)
            .then_some(())
    })
    .await;
    let reader = buyer_at(&cluster, 2);
    let _ = reader
        .send_once(reader.request("GET", &order))
        .await
        .expect("a response")
        .problem(503, "archive_unavailable");
    assert_eq!(
        (
            metric(&cluster, 2, "files_missing").await,
            cluster.command(&["archive", "verify"]).status.code()
        ),
        (1.0, Some(8))
    );
    assert!(
        String::from_utf8_lossy(&cluster.command(&["doctor"]).stdout)
            .contains("n2 lacks the files of 1 events")
    );
    let postpone = staff
        .request("POST", &format!("/event/{event}/postpone"))
        .header("Idempotency-Key", new_key());
    let postponed = staff.send_once(postpone.json(&json!({"starts_at": at_second(3600)}))).await;
    let _ = postponed.expect("a response").problem(503, "archive_unavailable");
    cluster.json(&["archive", "repair", "-o", "json"]).expect("the backup has the file");
    assert_eq!(
        (reader.get(&order).await.expect(200), metric(&cluster, 2, "files_missing").await),
        (receipt.clone(), 0.0)
    );

    let node = cluster.add_node().expect("a node joins");
    let operator = cluster.client(1, Role::Operator);
    let is_active = async || {
        (operator.get("/cluster/member").await.body["data"][3]["state"] == "active").then_some(())
    };
    eventually("the new node to be active", TIMEOUT, is_active).await;
    assert!(path_of(&cluster, node, &file).exists());

    (1..=node).for_each(|node| cluster.kill(node));
    let restored = other(1, &cluster);
    let restore = ["restore", "--from", &from, "--into", &configs(&restored)];
    let copy = dir
        .path()
        .join(json_of(&["list", "--from", &from])["data"][0]["cluster_id"].as_str().expect("an id"))
        .join("archive")
        .join(&file);
    flip(&copy);
    let (code, error) = refusal_of(&restore);
    assert!(
        code == Some(1) && error.contains(&event) && error.contains("--without-archive"),
        "{error}"
    );
    json_of(&[&restore[..], &["--without-archive", "--dry-run"]].concat());
    flip(&copy);
    json_of(&restore);
    reopened(&restored).await;
    assert_eq!(buyer_at(&restored, 1).get(&order).await.expect(200), receipt);
    assert_eq!(
        cluster.provider().ledger().await[0]["refunded"],
        0,
        "the restored cluster knows the payment"
    );
}
