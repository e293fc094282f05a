//! What a purchase costs, in counts that do not depend on the machine, and that it succeeds within
//! Stripe's limits. If a count has a good reason to grow, raise its bound here. If it has shrunk,
//! lower it.

use std::io::Read;
use std::os::unix::net::UnixStream;
use std::path::Path;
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

/// Starts a node that reports its allocations at this socket.
fn start_counting(socket: &Path) -> Cluster {
    let environment = vec![("REPORT_ALLOCATIONS", socket.display().to_string())];
    Cluster::start(Options { nodes: 1, environment, ..Options::default() })
        .expect("the node starts")
}

/// The number of the node's allocations so far, and of their bytes.
fn allocations(socket: &Path) -> [u64; 2] {
    let mut counts = [[0; 8]; 2];
    UnixStream::connect(socket)
        .and_then(|mut node| node.read_exact(counts.as_flattened_mut()))
        .expect("the node reports");
    counts.map(u64::from_le_bytes)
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
    let cluster = start_counting(&socket);
    let event =
        shop::put_on_sale(&cluster.client(1, Role::Coordinator), &Terms::free(200).priced(2_000))
            .await;
    let read = || allocations(&socket);

    // Background work only adds to a count, so the least one is that of the request. A busy machine
    // needs many tries to count a payment before its capture begins.
    let bounds = [[29, 20_800], [108, 40_000], [520, 152_000]];
    let mut least = [[u64::MAX; 2]; 3];
    let page = format!("/event/{event}");
    for seat in 0..200 {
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

        let mut counts = least.as_flattened().iter().zip(bounds.as_flattened());
        if counts.all(|(count, bound)| count <= bound) {
            println!("allocations and bytes of a page, a hold and a payment: {least:?}");
            return;
        }
    }
    panic!("{least:?} must be at most {bounds:?}");
}

/// Finds copies of plans, seat maps and sales. A scan need not allocate, so the ledger has its own
/// test for those: `seats/tests/counters.rs`.
#[tokio::test]
#[ignore = "long campaign"]
async fn only_the_seat_map_allocates_more_in_a_larger_venue() {
    const SEATS: u32 = 20_000;
    let folder = tempfile::tempdir().expect("a folder");
    let socket = folder.path().join("allocations");
    let cluster = start_counting(&socket);
    let staff = cluster.client(1, Role::Coordinator);
    let measure = async |seats| {
        let buyer = cluster.client(1, Role::Customer);
        let event = shop::put_on_sale(&staff, &Terms::free(seats).priced(2_000)).await;
        let page = format!("/event/{event}");
        let promo = json!({"code": "FANS", "percent_bps": 1000});
        staff.post(&format!("{page}/promo"), &promo).await.expect(201);
        let venue = buyer.get(&page).await.expect(200)["venue"].as_str().expect("an id").to_owned();
        let order = shop::id(&shop::buy(&buyer, &event, 0).await);
        let hold = shop::id(&shop::hold(&buyer, &event, &[1]).await.expect(201));

        let parts =
            ["", ".jsonld", ".ics", "/price", "/price/history", "/poster.svg", "/code/FANS"];
        let paths = parts.map(|part| format!("{page}{part}")).into_iter().chain([
            format!("{page}/hold/{hold}"),
            format!("{page}/seat"),
            format!("/e/{event}"),
            format!("/event?venue={venue}&consistency=linearizable"),
            format!("/venue/{venue}?consistency=linearizable"),
            format!("/order/{order}"),
        ]);
        let mut least = Vec::from_iter(paths.map(|path| (path, u64::MAX)));
        for seat in 2..22 {
            // After a hold, the event's pages are not in the cache.
            shop::hold(&cluster.client(1, Role::Customer), &event, &[seat]).await.expect(201);
            for (path, bytes) in &mut least {
                let before = allocations(&socket)[1];
                assert_eq!(buyer.get(path).await.status, 200, "{path}");
                *bytes = (*bytes).min(allocations(&socket)[1] - before);
            }
        }
        least
    };

    for ((path, small), (_, large)) in measure(400).await.into_iter().zip(measure(SEATS).await) {
        println!("{path}: {small} and {large} bytes");
        let has_a_bit_for_each_seat = large > small + u64::from(SEATS / 8);
        assert_eq!(has_a_bit_for_each_seat, path.ends_with("/seat"), "{path}");
    }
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
