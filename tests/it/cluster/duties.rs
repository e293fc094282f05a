//! E-mails and backups go on while one node lacks the mail server, or the disk for backups.

use std::time::Duration;

use boxoffice_bench::mail_server::{Behaviour, MailServer};
use boxoffice_cluster_config::backup::Backup;
use boxoffice_ledger::command::Role;
use boxoffice_tests::cluster::{Cluster, Options, skip};
use boxoffice_tests::http::TIMEOUT;
use boxoffice_tests::ports::free_ports;
use boxoffice_tests::shop::{self, Terms, eventually};
use boxoffice_tests::{faketime, people};
use serde_json::json;

/// Only a minute of failures counts.
const MOVE_TIME: Duration = TIMEOUT.saturating_add(Duration::from_mins(1));
/// With balanced leaders, node 1 has the catalog and this user group.
const USERS: u32 = 3;

/// Node 1 gets this variable.
async fn start(options: Options, fault: (&str, &str)) -> Cluster {
    let cluster = Cluster::prepare(options).expect("the configurations");
    cluster.provider().spawn().expect("the provider starts");
    cluster.spawn_with(1, &[fault]).expect("the node starts");
    cluster.spawn(2).and_then(|()| cluster.spawn(3)).expect("the others start");
    cluster.bootstrap().and_then(|()| cluster.wait_ready()).expect("they are ready");
    eventually("balanced leaders", TIMEOUT, async || {
        (leads(&cluster, 0).await && leads(&cluster, USERS).await).then_some(())
    })
    .await;
    cluster
}

async fn leads(cluster: &Cluster, group: u32) -> bool {
    cluster.leader(group).await.expect("a leader") == 1
}

async fn await_move(cluster: &Cluster, group: u32, fault: &str) {
    let has_moved = async || (!leads(cluster, group).await).then_some(());
    eventually("another leader", MOVE_TIME, has_moved).await;
    let said = cluster.command(&["cluster", "status"]).stderr;
    assert!(String::from_utf8_lossy(&said).contains(&format!("n1: {fault}")));
}

async fn await_repair(cluster: &Cluster, field: &str) {
    let operator = cluster.client(1, Role::Operator);
    let is_repaired = async || (operator.get("/status").await.body[field] != false).then_some(());
    eventually("the node to notice the repair", TIMEOUT, is_repaired).await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "long campaign"]
async fn tickets_links_and_alerts_arrive_although_one_node_cannot_mail() {
    if faketime::library().is_none() {
        return skip("faketime", "install libfaketime");
    }
    let server = MailServer::start(0).await.expect("a mail server");
    let blocked = format!("127.0.0.1:{}", free_ports(1).expect("a port")[0]);
    // Like a firewall that drops packets, it lets every attempt run into its time limit.
    let silent = std::net::TcpListener::bind(&blocked).expect("the port");
    let options = Options {
        smtp: Some(server.url()),
        clocks: vec!["+0".into(); 3],
        environment: vec![("BOXOFFICE_ALERTS__EMAIL", "ops@example.net".into())],
        ..Options::default()
    };
    let cluster = start(options, ("BOXOFFICE_MAIL__SMTP", &format!("smtp://{blocked}"))).await;
    let await_email = async |to: &str, words: &str| {
        let fits = |email: &String| email.contains(&format!("To: {to}")) && email.contains(words);
        eventually(words, MOVE_TIME, async || server.messages().iter().any(fits).then_some(()))
            .await;
    };

    let event = shop::put_on_sale(&cluster.client(1, Role::Admin), &Terms::free(12)).await;
    let visitor = cluster.anonymous_client(1);
    let buyers = [(); 12].map(|()| people::new_email("fan"));
    for (seat, email) in (0..).zip(&buyers) {
        shop::buy(&people::guest(&visitor, email).await, &event, seat).await;
    }
    let ada = people::register(&visitor, "ada").await.email;
    let _ = visitor.post("/user/password/reset", &json!({"email": ada})).await.expect(202);
    for email in &buyers {
        await_email(email, "application/pdf").await;
    }
    await_email(&ada, "/reset/").await;
    await_move(&cluster, USERS, "it cannot reach the mail server").await;
    assert!(leads(&cluster, 0).await);

    (1..=3).for_each(|node| cluster.set_clock(node, "+5m"));
    await_email("ops@example.net", "email_failing on n1").await;

    // Node 1 sends links itself, so it must learn of their unknown outcome from the other node.
    let bob = people::register(&visitor, "bob").await.email;
    server.set(Behaviour { hangs_up: true, ..Behaviour::default() });
    let _ = visitor.post("/user/password/reset", &json!({"email": bob})).await.expect(202);
    let copies = eventually("the second try", TIMEOUT, async || {
        let copies = server.messages().into_iter().filter(|email| email.contains(&bob));
        Some(Vec::from_iter(copies)).filter(|copies| copies.len() > 1)
    })
    .await;
    assert!(cluster.log(1).contains("an e-mail was not confirmed"));
    assert_eq!(crate::mail::message_ids(&copies).len(), 1);
    drop(silent);
    let _opened = MailServer::listen(&blocked, Behaviour::default()).await.expect("the port");
    await_repair(&cluster, "can_mail").await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "long campaign"]
async fn backups_are_made_although_the_first_leader_lacks_their_disk() {
    let disk = tempfile::tempdir().expect("a folder");
    let missing = disk.path().join("mount");
    let dir = Some(disk.path().to_owned());
    let backup = Backup { dir, ship_interval_s: 1, ..Backup::default() };
    let fault = ("BOXOFFICE_BACKUP__DIR", &*missing.to_string_lossy());
    let cluster = start(Options { backup, ..Options::default() }, fault).await;

    await_move(&cluster, 0, "it cannot write backups").await;
    assert!(leads(&cluster, USERS).await);
    crate::backup::shipped(&cluster).await;
    let schedule = cluster.client(1, Role::Operator).get("/backup").await.expect(200);
    assert!(schedule["failure"].is_null(), "{schedule}");
    std::fs::create_dir(&missing).expect("a folder");
    await_repair(&cluster, "can_back_up").await;
}
