//! What a purchase costs, in counts that do not depend on the machine, and that it succeeds within
//! Stripe's limits. If a count has a good reason to grow, raise its bound here. If it has shrunk,
//! lower it.

use std::io::Read;
use std::os::unix::net::UnixStream;
use std::process::{Child, Stdio};

use boxoffice_ledger::command::Role;
use boxoffice_tests::binary;
use boxoffice_tests::budget::{Load, permit};
use boxoffice_tests::cluster::{Cluster, Options};
use boxoffice_tests::http::TIMEOUT;
use boxoffice_tests::ports::free_ports;
use boxoffice_tests::shop::{self, Terms};
use serde_json::{Value, json};

fn start(options: Options) -> Cluster {
    let smtp = Some(format!("smtp://127.0.0.1:{}", free_ports(1).expect("a port")[0]));
    Cluster::start(Options { smtp, ..options }).expect("the cluster starts")
}

fn bench(cluster: &Cluster, arguments: &str) -> Child {
    let mut command = binary::bench();
    command
        .args(["purchase", "-o", "json", "--config"])
        .arg(cluster.config(1))
        .args(arguments.split(' '));
    command.stdout(Stdio::piped()).spawn().expect("the command runs")
}

fn report(bench: Child) -> Value {
    let report: Value =
        serde_json::from_slice(&bench.wait_with_output().expect("it ends").stdout).expect("JSON");
    println!("{report}");
    assert_eq!(report["violations"], json!({}));
    report
}

#[test]
#[ignore = "campaign"]
fn a_purchase_needs_few_log_entries_and_provider_calls() {
    let cluster = start(Options { nodes: 1, ..Options::default() });
    // Half a unit is for retries on a busy machine.
    for (more, entries, calls) in
        [("0 --codes 3", 10.5, 2.5), ("100", 11.5, 3.5), ("100 --lose-webhooks", 11.5, 3.5)]
    {
        let report =
            report(bench(&cluster, &format!("--orders 12 --clients 1 --bank-percent {more}")));
        assert!(
            report["log_entries_per_order"].as_f64() < Some(entries)
                && report["provider_calls_per_order"].as_f64() < Some(calls)
        );
    }
}

#[tokio::test]
#[ignore = "campaign"]
async fn a_page_a_hold_and_a_payment_allocate_little() {
    let folder = tempfile::tempdir().expect("a folder");
    let socket = folder.path().join("allocations");
    let environment = vec![("REPORT_ALLOCATIONS", socket.display().to_string())];
    let cluster = Cluster::start(Options { nodes: 1, environment, ..Options::default() })
        .expect("the node starts");
    let event =
        shop::put_on_sale(&cluster.client(1, Role::Coordinator), &Terms::free(40).priced(2_000))
            .await;
    let read = || {
        let mut counts = [[0; 8]; 2];
        UnixStream::connect(&socket)
            .and_then(|mut node| node.read_exact(counts.as_flattened_mut()))
            .expect("the node reports");
        counts.map(u64::from_le_bytes)
    };

    // Background work only adds to a count, so the least one is that of the request.
    let mut least = [[u64::MAX; 2]; 3];
    let page = format!("/event/{event}");
    for seat in 0..40 {
        let buyer = cluster.client(1, Role::Customer);
        let _ = buyer.get(&page).await;
        let before = read();
        buyer.get(&page).await.expect(200);
        let paged = read();
        let hold = shop::id(&shop::hold(&buyer, &event, &[seat]).await.expect(201));
        let held = read();
        let order = shop::id(&shop::pay(&buyer, &event, &hold).await.expect(200));
        let paid = read();
        for (least, (from, to)) in
            least.iter_mut().zip([(before, paged), (paged, held), (held, paid)])
        {
            *least = [0, 1].map(|kind| least[kind].min(to[kind] - from[kind]));
        }
        let is_captured = async || {
            (buyer.get(&format!("/order/{order}")).await.body["payment"] == "captured")
                .then_some(())
        };
        shop::eventually("the capture", TIMEOUT, is_captured).await;
    }

    let bounds = [[29, 21_000], [110, 42_000], [560, 160_000]];
    let fits =
        least.as_flattened().iter().zip(bounds.as_flattened()).all(|(count, bound)| count <= bound);
    assert!(
        fits,
        "allocations and bytes of a page, a hold and a payment: {least:?}, at most {bounds:?}"
    );
}

/// More buyers than Stripe accepts, while a leader dies and no webhook arrives. The nodes do not
/// know the limits.
#[tokio::test]
#[ignore = "long campaign"]
async fn no_good_card_fails_at_stripes_limits() {
    let _permit = permit(Load::Heavy);
    let cluster = start(Options::default());
    let running =
        bench(&cluster, "--orders 400 --rate 50 --tout-percent 4 --stripe-limits --lose-webhooks");
    let payment = shop::eventually("a backlog", TIMEOUT, async || {
        cluster.provider().ledger().await.get(60).cloned()
    })
    .await;
    let leader = cluster
        .leader(cluster.group_of_event(payment["event"].as_str().expect("an id")))
        .await
        .expect("a leader");
    cluster.kill(leader);
    cluster.spawn(leader).expect("it starts again");
    assert_eq!(report(running)["orders"], 400 - 16 + 4, "two shared cards pay twice each");
    shop::eventually("agreement of the books", TIMEOUT, async || {
        cluster.json(&["check", "payments", "-o", "json"]).ok()
    })
    .await;
}
