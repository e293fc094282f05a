//! Tests of the fault tests: a correct cluster passes, and a planted bug is found.

mod liveness;
mod planted;

use std::collections::BTreeSet;
use std::path::PathBuf;
use std::process::Command;
use std::time::Duration;

use ::jepsen::check::run::effects_of;
use ::jepsen::check::{Anomaly, Verdict};
use ::jepsen::disk::Disk;
use ::jepsen::goal::Goal;
use ::jepsen::history::{self, BOOKS, END, FINDINGS, Kind, Record};
use ::jepsen::nemesis::Fault;
use ::jepsen::nemesis::size::{Fixed, Victims};
use ::jepsen::net::Net;
use ::jepsen::run::{Outcome, Plan, run};
use ::jepsen::shard::Groups;
use ::jepsen::store::recheck;
use ::jepsen::workload::Workload;
use boxoffice_tests::budget::{Load, permit};
use boxoffice_tests::{binary, cluster};

/// A run that ends when each fault has had an effect, and it has these counts.
fn plan(workload: Workload, faults: &[Fault], counts: &[(&str, u64)]) -> (tempfile::TempDir, Plan) {
    let folder = tempfile::Builder::new()
        .prefix("jepsen-")
        .tempdir_in(binary::scratch())
        .expect("a folder can be made");
    let effects = faults.iter().map(|fault| (effects_of(&fault.name()), 1));
    let counts = [("successful operations", 21)].iter().chain(counts);
    let counts = counts.map(|(name, count)| ((*name).to_owned(), *count)).chain(effects).collect();
    let plan = Plan {
        binary: PathBuf::from(binary::boxoffice()),
        store: folder.path().join("store"),
        workload,
        faults: faults.to_vec(),
        fixed: Fixed::default(),
        // Only the warm-up.
        time: Duration::from_secs(3),
        finish_round: true,
        goal: Goal { counts, anomalies: Vec::new() },
        seed: 7,
        nodes: 3,
        shards: 1,
        groups: Groups::FEW,
        clients: 12,
        // A busy machine completes fewer operations, which does not affect the checks.
        rate: 40.0,
        fault_lasts: Duration::from_secs(2),
        fault_pause: Duration::from_secs(2),
        environment: Vec::new(),
        net: Net::Links,
    };
    (folder, plan)
}

/// A drawn round trip could be too short to matter, or so long that nothing happens.
fn with_slow_links(plan: Plan) -> Plan {
    Plan { fixed: Fixed::of(Fault::SlowLinks, "120ms", Victims::All).expect("a size"), ..plan }
}

/// The run has reached its goal, and its stored history gets the same verdict.
fn assert_complete(outcome: &Outcome, plan: &Plan) {
    assert_eq!(plan.goal.lacking(&outcome.verdict), Vec::<String>::new(), "{outcome:#?}");
    assert_eq!(recheck(&plan.store).expect("a stored run").0, outcome.verdict);
}

fn assert_good(outcome: &Outcome, plan: &Plan) {
    assert!(outcome.verdict.is_valid(), "{outcome:#?}");
    assert_complete(outcome, plan);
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
}

#[test]
fn a_goal_says_what_is_lacking() {
    let counts = |kills| [("effects of kill".to_owned(), kills)].into();
    let goal = Goal { counts: counts(2), anomalies: vec!["stale_read".into()] };
    let verdict = |kills, anomaly| Verdict {
        counts: counts(kills),
        anomalies: vec![Anomaly::new(anomaly, String::new(), Vec::new())],
        unknown: Vec::new(),
    };
    assert_eq!(
        goal.lacking(&verdict(1, "panic")),
        ["the run has only 1 of 2 effects of kill", "the run found no stale_read"]
    );
    assert!(goal.lacking(&verdict(2, "stale_read")).is_empty());
    assert!(goal.check_faults(&[Fault::Kill]).is_ok());
    assert!(goal.check_faults(&[Fault::Pause]).is_err());
    assert!(goal.is_needed(Fault::Kill, &verdict(1, "stale_read")));
    assert!(!goal.is_needed(Fault::Pause, &verdict(1, "stale_read")));
    assert!(goal.is_needed(Fault::Pause, &verdict(2, "panic")));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "long campaign"]
async fn a_history_is_edn_has_bound_clients_and_is_unknown_if_a_fault_is_missing() {
    let _permit = permit(Load::Heavy);
    let (_folder, mut plan) = plan(Workload::Seat, &[Fault::PauseLeader], &[]);
    // A bridge needs five nodes.
    plan.faults.push(Fault::Bridge);
    let outcome = run(&plan).await.expect("the run comes to its end");
    assert_complete(&outcome, &plan);
    let (again, text) = recheck(&plan.store).expect("a stored run");
    assert_eq!([outcome.valid.as_str(), again.word()], ["unknown"; 2], "{text}");
    assert!(text.contains("the fault bridge never happened"), "{text}");

    let records = history::read(&plan.store.join("history.jsonl")).expect("a history");
    // Process 0 is the operator, and the clients follow.
    let reads =
        records.iter().filter(|record| record.f == "read" && record.process <= plan.clients);
    let readers: BTreeSet<_> = reads.filter_map(|read| Some((read.node?, read.process))).collect();
    assert_eq!(readers.iter().map(|(node, _)| *node).collect::<Vec<_>>(), [1, 2, 3], "{readers:?}");

    let python = |script: &str| {
        Command::new("python3").args(["-c", script]).current_dir(&plan.store).output()
    };
    if !python("import edn_format").is_ok_and(|output| output.status.success()) {
        return cluster::skip("edn", "install the parser with `pip install edn_format`");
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
        &[("operations on seats searched", 21)],
    );
    let outcome = run(&plan).await.expect("the run comes to its end");
    assert_good(&outcome, &plan);
}

/// Sells seats for money while each of these faults is injected at least once.
async fn assert_sale_survives(groups: Groups, faults: &[Fault]) {
    let _permit = permit(Load::Heavy);
    let (_folder, plan) = plan(Workload::Sale, faults, &[("orders acknowledged", 30)]);
    let plan = Plan { groups, ..plan };
    let outcome = run(&plan).await.expect("the run comes to its end");
    assert_good(&outcome, &plan);
    let count = |name: &str| outcome.verdict.counts[name];
    assert!(count("orders compared with the provider's ledger") >= 30, "{outcome:#?}");
    assert_eq!(count("groups with equal replicas"), 1 + groups.events + groups.users);
    assert_final_reads_are_judged(&plan);
}

/// Changes the final reads in the stored history of a good sale.
fn assert_final_reads_are_judged(plan: &Plan) {
    let file = plan.store.join("history.jsonl");
    let good = history::read(&file).expect("a history");
    let verdict_after = |f: &str, change: fn(&mut Record)| {
        let mut records = good.clone();
        records
            .iter_mut()
            .filter(|record| record.f == f && record.kind == Kind::Ok)
            .for_each(change);
        history::write(&file, &records).expect("the history is written");
        recheck(&plan.store).expect("a stored run").0
    };
    let lost_money = verdict_after(BOOKS, |books| {
        for intent in books.value["intents"].as_array_mut().expect("the provider's ledger") {
            intent["captured"] =
                intent["captured"].as_u64().expect("cents").saturating_sub(1).into();
        }
    });
    assert!(
        lost_money.anomalies.iter().any(|found| found.name == "money_is_not_the_order"),
        "{lost_money:#?}"
    );
    let diverged = verdict_after(FINDINGS, |findings| {
        let anomaly = Anomaly::new("replicas_differ", String::new(), Vec::new());
        findings.value["anomalies"] = serde_json::json!([anomaly]);
    });
    assert_eq!(diverged.word(), "false");

    for missing in [BOOKS, FINDINGS, END] {
        let rest: Vec<Record> = good.iter().filter(|record| record.f != missing).cloned().collect();
        assert_eq!(plan.workload.check_history(&rest).word(), "unknown", "without {missing}");
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "release campaign"]
async fn a_sale_with_the_13_groups_of_production_survives_kills_and_partitions() {
    let faults = [Fault::KillLeader, Fault::KillAll, Fault::Halves, Fault::ProviderFaults];
    assert_sale_survives(Groups::PRODUCTION, &faults).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "campaign"]
async fn orders_match_the_providers_ledger_after_kills_and_faults_of_the_provider() {
    assert_sale_survives(
        Groups::FEW,
        &[Fault::Kill, Fault::KillLeader, Fault::KillAll, Fault::Provider, Fault::ProviderFaults],
    )
    .await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "long campaign"]
async fn money_and_tickets_follow_the_provider_through_errors_refunds_disputes_and_failovers() {
    let _permit = permit(Load::Heavy);
    let money = [
        Fault::ProviderErrors,
        Fault::ForgottenKeys,
        Fault::FailedRefunds,
        Fault::ProviderRefunds,
        Fault::Disputes,
        Fault::EmptyBalance,
    ];
    let (_folder, plan) = plan(
        Workload::Sale,
        &[&money[..], &[Fault::KillLeader, Fault::Halves]].concat(),
        &[("refunds by buyers and staff", 21), ("failed refunds that staff tried again", 1)],
    );
    let plan = Plan { clients: 24, fault_pause: Duration::from_secs(5), ..plan };
    let outcome = run(&plan).await.expect("the run comes to its end");
    assert_good(&outcome, &plan);
    assert!(
        outcome.verdict.counts["milliseconds of the longest pin"] <= 40_000,
        "30 s and a failover: {outcome:#?}"
    );
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "long campaign"]
async fn everything_acknowledged_survives_a_power_cut() {
    if let Some(why) = Disk::why_unavailable() {
        return cluster::skip("root", &format!("{why}; run it as root, with e2fsprogs installed"));
    }
    assert_sale_survives(Groups::FEW, &[Fault::PowerCut, Fault::PowerCutAll]).await;
}

/// Sells seats while past events are archived, read and refunded, and each of these faults is
/// injected.
async fn assert_archive_survives(faults: &[Fault]) {
    let _permit = permit(Load::Heavy);
    let counts = [("reads of archived orders", 1), ("refunds of archived orders", 1)];
    let (_folder, plan) = plan(Workload::Sale, &[&[Fault::ArchiveNow], faults].concat(), &counts);
    let plan = Plan { fault_lasts: Duration::from_millis(1500), ..plan };
    let outcome = run(&plan).await.expect("the run comes to its end");
    assert_good(&outcome, &plan);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "long campaign"]
async fn archived_orders_survive_lost_and_damaged_files() {
    assert_archive_survives(&[Fault::LoseArchive, Fault::FlipArchive]).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "long campaign"]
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
#[ignore = "long campaign"]
async fn archived_orders_survive_a_replaced_node() {
    assert_archive_survives(&[Fault::LoseArchive, Fault::ReplaceKilled]).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "long campaign"]
async fn a_cluster_grows_to_two_shards_during_a_sale_while_leaders_are_killed() {
    let _permit = permit(Load::Heavy);
    let (_folder, plan) =
        plan(Workload::Sale, &[Fault::Grow, Fault::KillLeader], &[("orders acknowledged", 30)]);
    // The sale and the kills go on until the cluster has grown, and no time remains to go back.
    let plan = Plan { clients: 6, rate: 15.0, fault_pause: Duration::from_secs(4), ..plan };
    let outcome = run(&plan).await.expect("the run comes to its end");
    assert_good(&outcome, &plan);
    let count = |name: &str| outcome.verdict.counts[name];
    assert_eq!(
        (count("shards in the registry"), count("nodes in the registry")),
        (2, 6),
        "{outcome:#?}"
    );
    assert!(
        count("orders compared with the provider's ledger") > 10 && count("valid tickets") > 0,
        "{outcome:#?}"
    );
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "long campaign"]
async fn tickets_have_one_owner_and_admit_once_during_failovers() {
    let _permit = permit(Load::Heavy);
    let (_folder, plan) = plan(
        Workload::Ticket,
        &[Fault::KillLeader, Fault::CrashPoint],
        &[("operations on tickets searched", 21)],
    );
    let outcome = run(&plan).await.expect("the run comes to its end");
    assert_good(&outcome, &plan);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "long campaign"]
async fn live_maps_match_the_ledger_on_every_node() {
    let _permit = permit(Load::Heavy);
    let (_folder, plan) =
        plan(Workload::Live, &[Fault::Kill, Fault::SlowLinks], &[("messages of maps", 50)]);
    let plan = with_slow_links(plan);
    let outcome = run(&plan).await.expect("the run comes to its end");
    assert_good(&outcome, &plan);
    assert!(
        outcome.verdict.counts["maps compared with an earlier state of the ledger"] > 0,
        "{outcome:#?}"
    );
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "long campaign"]
async fn people_keep_their_places_in_queues_during_failovers() {
    let _permit = permit(Load::Heavy);
    let (_folder, plan) = plan(
        Workload::Queue,
        &[Fault::KillLeader, Fault::PauseLeader],
        &[("people who got a session", 2)],
    );
    // The first list is closed after 15 s. The faults go on while people enter.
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
#[ignore = "long campaign"]
async fn tickets_are_exchanged_between_two_shards_during_kills_and_partitions() {
    let _permit = permit(Load::Heavy);
    let (_folder, plan) = plan(
        Workload::Exchange,
        &[Fault::KillLeader, Fault::Kill, Fault::Halves],
        &[
            ("exchanges for a cheaper seat", 1),
            ("tickets transferred", 1),
            ("orders of cancelled dates", 1),
        ],
    );
    // Dates are cancelled after half of the time, which is in the middle of the faults.
    let plan = Plan { shards: 2, time: Duration::from_secs(16), rate: 15.0, ..plan };
    let outcome = run(&plan).await.expect("the run comes to its end");
    assert_good(&outcome, &plan);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "long campaign"]
async fn bundles_and_single_seats_are_sold_on_two_shards_during_kills_and_partitions() {
    let _permit = permit(Load::Heavy);
    let counts = [
        ("bundles acknowledged", 20),
        ("single seats acknowledged", 20),
        ("bundles resold", 2),
        ("shares refunded", 3),
        ("single dates returned", 3),
        ("seats given back", 2),
        ("subscribers moved", 3),
        ("tickets issued on another shard", 20),
        ("tickets voided on another shard", 3),
        ("returned seats sold on another shard", 2),
    ];
    let faults = [Fault::KillLeader, Fault::KillShard, Fault::Halves, Fault::IsolateShard];
    let (_folder, plan) = plan(Workload::Bundle, &faults, &counts);
    // Most of these faults stop the catalog, which the organisers need in between.
    let plan = Plan { shards: 2, rate: 30.0, fault_pause: Duration::from_secs(6), ..plan };
    let outcome = run(&plan).await.expect("the run comes to its end");
    assert_good(&outcome, &plan);
}
