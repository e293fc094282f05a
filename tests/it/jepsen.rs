//! Tests of the fault tests: a correct cluster passes, and a planted bug is found.

mod planted;

use std::collections::BTreeSet;
use std::path::PathBuf;
use std::process::Command;
use std::time::Duration;

use ::jepsen::disk::Disk;
use ::jepsen::nemesis::Fault;
use ::jepsen::net::Net;
use ::jepsen::run::{Outcome, Plan, run};
use ::jepsen::workload::Workload;
use boxoffice_tests::budget::{Load, permit};
use boxoffice_tests::{binary, cluster};

fn plan(workload: Workload, faults: &[Fault], bug: Option<&str>) -> (tempfile::TempDir, Plan) {
    let folder = tempfile::Builder::new()
        .prefix("jepsen-")
        .tempdir_in(binary::scratch())
        .expect("a folder can be made");
    let environment = bug.map(|bug| ("BOXOFFICE_PLANTED".to_owned(), bug.to_owned()));
    let plan = Plan {
        binary: PathBuf::from(binary::boxoffice()),
        store: folder.path().join("store"),
        workload,
        faults: faults.to_vec(),
        time: Duration::from_secs(10),
        finish_round: true,
        seed: 7,
        nodes: 3,
        shards: 1,
        clients: 12,
        // A busy machine completes fewer operations, which does not affect the checks.
        rate: 40.0,
        fault_lasts: Duration::from_secs(2),
        fault_pause: Duration::from_secs(2),
        environment: environment.into_iter().collect(),
        net: Net::Links,
    };
    (folder, plan)
}

fn assert_good(outcome: &Outcome, plan: &Plan) {
    let verdict = &outcome.verdict;
    assert!(verdict.is_valid() && outcome.ok > 20, "{outcome:#?}");
    assert_eq!(outcome.skipped, Vec::<String>::new());
    for name in [
        "history.jsonl",
        "history.edn",
        "results.json",
        "results.txt",
        "index.html",
        "latency.svg",
        "rate.svg",
        "n1/log",
    ] {
        assert!(plan.store.join(name).exists(), "{name} is missing");
    }

    // The stored history leads to the same verdict.
    let (again, text) =
        ::jepsen::store::recheck(&plan.store).expect("the stored run can be judged");
    assert!(again.is_valid(), "{text}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "campaign"]
async fn a_history_is_edn_has_bound_clients_and_is_unknown_if_a_fault_is_missing() {
    let _permit = permit(Load::Heavy);
    // A bridge needs five nodes.
    let (_folder, plan) = plan(Workload::Seat, &[Fault::PauseLeader, Fault::Bridge], None);
    let outcome = run(&plan).await.expect("the run comes to its end");
    let (again, text) = ::jepsen::store::recheck(&plan.store).expect("a stored run");
    assert_eq!([outcome.valid.as_str(), again.word()], ["unknown"; 2], "{text}");
    assert!(text.contains("the fault bridge never happened"), "{text}");

    let records = ::jepsen::history::read(&plan.store.join("history.jsonl")).expect("a history");
    let reads = records.iter().filter(|record| record.f == "read" && record.process < plan.clients);
    let readers: BTreeSet<_> = reads.filter_map(|read| Some((read.node?, read.process))).collect();
    assert_eq!(readers.iter().map(|(node, _)| *node).collect::<Vec<_>>(), [1, 2, 3], "{readers:?}");

    let python = |script: &str| {
        Command::new(binary::source_tree().join("target/tools/python/bin/python3"))
            .args(["-c", script])
            .current_dir(&plan.store)
            .output()
    };
    if !python("import edn_format").is_ok_and(|output| output.status.success()) {
        return cluster::skip("edn", ".ci/install installs the parser edn_format");
    }
    let parsed = python(
        "from edn_format import *\n\
         for op in loads_all(open('history.edn').read()): print(op[Keyword('f')].name)",
    )
    .expect("python runs");
    let names = String::from_utf8_lossy(&parsed.stdout);
    assert!(
        names.lines().count() == records.len() && names.contains("start-pause-leader\n"),
        "{parsed:?}"
    );
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[cfg_attr(not(target_os = "linux"), ignore = "jepsen needs /proc")]
async fn a_good_cluster_passes_kills_and_partitions() {
    let _permit = permit(Load::Heavy);
    let (_folder, plan) = plan(
        Workload::Seat,
        &[Fault::KillLeader, Fault::IsolateLeader, Fault::RefuseFollower],
        None,
    );
    let outcome = run(&plan).await.expect("the run comes to its end");
    assert_good(&outcome, &plan);
    assert!(
        !outcome.faults.is_empty() && outcome.verdict.counts["operations on seats searched"] > 20,
        "{outcome:#?}"
    );
}

/// Sells seats for money while each of these faults is injected at least once.
async fn assert_sale_survives(faults: &[Fault]) {
    let _permit = permit(Load::Heavy);
    let (_folder, plan) = plan(Workload::Sale, faults, None);
    let plan = Plan { time: Duration::from_secs(4 + 5 * faults.len() as u64), ..plan };
    let outcome = run(&plan).await.expect("the run comes to its end");
    assert_good(&outcome, &plan);
    assert!(
        !outcome.faults.is_empty()
            && outcome.verdict.counts["orders compared with the provider's ledger"] > 10,
        "{outcome:#?}"
    );
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "campaign"]
async fn orders_match_the_providers_ledger_after_kills_and_faults_of_the_provider() {
    assert_sale_survives(&[
        Fault::Kill,
        Fault::KillLeader,
        Fault::KillAll,
        Fault::Provider,
        Fault::ProviderFaults,
    ])
    .await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "campaign"]
async fn money_and_tickets_follow_the_provider_through_errors_refunds_disputes_and_failovers() {
    let _permit = permit(Load::Heavy);
    let money = [
        Fault::ProviderErrors,
        Fault::ForgottenKeys,
        Fault::FailedRefunds,
        Fault::ProviderRefunds,
        Fault::Disputes,
    ];
    let (_folder, plan) =
        plan(Workload::Sale, &[&money[..], &[Fault::KillLeader, Fault::Halves]].concat(), None);
    let plan = Plan {
        time: Duration::from_secs(32),
        clients: 24,
        fault_pause: Duration::from_secs(5),
        ..plan
    };
    let outcome = run(&plan).await.expect("the run comes to its end");
    assert_good(&outcome, &plan);
    for name in plan.faults.iter().map(|fault| fault.name()) {
        let has_no_effect = outcome.void.iter().any(|why| why.starts_with(&name));
        assert!(
            outcome.faults.iter().any(|fault| fault["fault"] == name) && !has_no_effect,
            "{name}: {outcome:#?}"
        );
    }

    let count = |name: &str| outcome.verdict.counts[name];
    assert!(
        count("refunds by buyers and staff") > 20
            && count("failed refunds that staff tried again") > 0,
        "{outcome:#?}"
    );
    assert!(
        count("milliseconds of the longest pin") <= 40_000,
        "30 s and a failover: {outcome:#?}"
    );
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "campaign"]
async fn everything_acknowledged_survives_a_power_cut() {
    if let Some(why) = Disk::why_unavailable() {
        return cluster::skip("root", &format!("{why}; run it as root, with e2fsprogs installed"));
    }
    assert_sale_survives(&[Fault::PowerCut, Fault::PowerCutAll]).await;
}

/// Sells seats while past events are archived, read and refunded, and each of these faults is
/// injected. A run is only valid if archived orders were read and refunded, so a slow machine gets
/// a second, longer one.
async fn assert_archive_survives(faults: &[Fault]) {
    let _permit = permit(Load::Heavy);
    for factor in [1, 3] {
        let (_folder, plan) = plan(Workload::Sale, &[&[Fault::ArchiveNow], faults].concat(), None);
        let fault_lasts = Duration::from_millis(1500);
        let time = Duration::from_secs(4 + 4 * faults.len() as u64);
        let plan = Plan {
            time: time * factor,
            fault_lasts,
            fault_pause: plan.fault_pause * factor,
            ..plan
        };
        let outcome = run(&plan).await.expect("the run comes to its end");
        let had_effect = outcome.verdict.unknown.is_empty()
            && !outcome.void.iter().any(|why| why.contains("no visible effect"));
        if had_effect || !outcome.verdict.anomalies.is_empty() {
            assert_good(&outcome, &plan);
            return assert!(
                outcome.verdict.counts["refunds of archived orders"] > 0,
                "{outcome:#?}"
            );
        }
        assert_eq!(factor, 1, "{outcome:#?}");
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "campaign"]
async fn archived_orders_survive_lost_and_damaged_files() {
    assert_archive_survives(&[Fault::LoseArchive, Fault::FlipArchive]).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "campaign"]
async fn archived_orders_survive_failovers_partitions_and_power_cuts() {
    let mut faults = vec![Fault::LoseArchive, Fault::FlipArchive, Fault::KillLeader, Fault::Halves];
    match Disk::why_unavailable() {
        Some(why) => {
            cluster::skip("root", &format!("{why}; run it as root, with e2fsprogs installed"))
        }
        None => faults.push(Fault::PowerCut),
    }
    assert_archive_survives(&faults).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "campaign"]
async fn archived_orders_survive_a_replaced_node() {
    assert_archive_survives(&[Fault::LoseArchive, Fault::ReplaceKilled]).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "campaign"]
async fn a_cluster_grows_to_two_shards_during_a_sale_while_leaders_are_killed() {
    let _permit = permit(Load::Heavy);
    let (_folder, plan) = plan(Workload::Sale, &[Fault::Grow, Fault::KillLeader], None);
    // The sale and the kills go on until the cluster has grown, and no time remains to go back.
    let plan = Plan {
        time: Duration::from_secs(3),
        clients: 6,
        rate: 15.0,
        fault_pause: Duration::from_secs(4),
        ..plan
    };
    let outcome = run(&plan).await.expect("the run comes to its end");
    assert_good(&outcome, &plan);
    let count = |name: &str| outcome.verdict.counts[name];
    assert_eq!(
        (count("shards in the registry"), count("nodes in the registry")),
        (2, 6),
        "{outcome:#?}"
    );
    assert!(outcome.faults.iter().any(|fault| fault["fault"] == "kill-leader"), "{outcome:#?}");
    assert!(
        count("orders compared with the provider's ledger") > 10 && count("valid tickets") > 0,
        "{outcome:#?}"
    );
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "campaign"]
async fn tickets_have_one_owner_and_admit_once_during_failovers() {
    let _permit = permit(Load::Heavy);
    let (_folder, plan) = plan(Workload::Ticket, &[Fault::KillLeader, Fault::CrashPoint], None);
    let outcome = run(&plan).await.expect("the run comes to its end");
    assert_good(&outcome, &plan);
    assert!(outcome.verdict.counts["operations on tickets searched"] > 20, "{outcome:#?}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "campaign"]
async fn live_maps_match_the_ledger_on_every_node() {
    let _permit = permit(Load::Heavy);
    let (_folder, plan) = plan(Workload::Live, &[Fault::Kill, Fault::SlowLinks], None);
    let outcome = run(&plan).await.expect("the run comes to its end");
    assert_good(&outcome, &plan);
    assert!(
        outcome.verdict.counts["maps compared with an earlier state of the ledger"] > 0,
        "{outcome:#?}"
    );
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "campaign"]
async fn people_keep_their_places_in_queues_during_failovers() {
    let _permit = permit(Load::Heavy);
    let (_folder, plan) = plan(Workload::Queue, &[Fault::KillLeader, Fault::PauseLeader], None);
    // The first list is closed after 15 s, and then people enter.
    let plan = Plan { time: Duration::from_secs(24), ..plan };
    let outcome = run(&plan).await.expect("the run comes to its end");
    assert_good(&outcome, &plan);
    let count = |name: &str| outcome.verdict.counts[name];
    assert!(
        count("draws that were recomputed") > 0 && count("people who entered from queues") > 1,
        "{outcome:#?}"
    );
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "campaign"]
async fn tickets_are_exchanged_between_two_shards_during_kills_and_partitions() {
    let _permit = permit(Load::Heavy);
    // A slow machine needs longer until everything has happened.
    for seconds in [24, 72, 144] {
        let (_folder, plan) =
            plan(Workload::Exchange, &[Fault::KillLeader, Fault::Kill, Fault::Halves], None);
        let plan = Plan { shards: 2, time: Duration::from_secs(seconds), rate: 15.0, ..plan };
        let outcome = run(&plan).await.expect("the run comes to its end");
        assert_good(&outcome, &plan);
        println!("{:#?}", outcome.verdict.counts);
        let kinds = ["exchanges done", "tickets transferred", "orders of cancelled dates"];
        if kinds.iter().all(|kind| outcome.verdict.counts.get(*kind) > Some(&0)) {
            return;
        }
    }
    panic!("no run had exchanges, transfers and cancellations");
}
