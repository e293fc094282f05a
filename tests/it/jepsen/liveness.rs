//! Every group commits, purchases succeed, nodes stay ready and a queue moves, while the leader of
//! a sale keeps a fault, or all nodes are slow.

use ::jepsen::namespaces;

use super::*;

/// The faults that have a test of their own in the long tier.
fn long_tier() -> [Fault; 3] {
    [hanging_disk(), Fault::ProviderCut, Fault::CutLink]
}

/// Only root can freeze a file system. Other users block the node's syncs.
fn hanging_disk() -> Fault {
    if Disk::why_unavailable().is_none() { Fault::DiskHang } else { Fault::SyncHang }
}

/// Runs one lasting fault on a new cluster. Returns what went wrong.
async fn problems_during(fault: Fault, fixed: Fixed, groups: Groups) -> Vec<String> {
    let _permit = permit(Load::Heavy);
    let workload = Workload::Liveness;
    let (_folder, plan) = plan(workload, &[fault], &[]);
    let has_namespaces = fault == Fault::ClientCut && namespaces::why_unavailable().is_none();
    let plan = Plan {
        fixed,
        groups,
        rate: workload.rate(),
        fault_lasts: workload.fault_lasts(),
        fault_pause: Duration::ZERO,
        net: if has_namespaces { Net::Namespaces } else { Net::Links },
        ..plan
    };
    if let Some(why) = fault.why_unavailable(&plan) {
        cluster::skip("root", &format!("{}: {why}", fault.name()));
        return Vec::new();
    }

    let outcome = run(&plan).await.expect("the run comes to its end");
    assert_complete(&outcome, &plan);
    let Verdict { anomalies, unknown, .. } = outcome.verdict;
    let problems = anomalies.into_iter().map(|found| found.detail).chain(unknown);
    problems.map(|problem| format!("{}: {problem}", fault.name())).collect()
}

/// Runs each fault in its size, on a new cluster with the groups of production.
async fn assert_sale_goes_on(victims: Victims, faults: &[(Fault, &str)]) {
    let _permit = permit(Load::Heavy);
    let mut problems = Vec::new();
    for &(fault, size) in faults {
        let fixed = Fixed::of(fault, size, victims).expect("a size");
        problems.extend(problems_during(fault, fixed, Groups::PRODUCTION).await);
    }
    assert!(problems.is_empty(), "{problems:#?}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "long campaign"]
async fn the_other_nodes_sell_while_the_leaders_disk_hangs() {
    // With 13 groups, the victim has several to give up.
    let problems = problems_during(hanging_disk(), Fixed::default(), Groups::PRODUCTION).await;
    assert!(problems.is_empty(), "{problems:#?}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "long campaign"]
async fn all_nodes_sell_while_the_leader_cannot_reach_the_provider() {
    let problems = problems_during(Fault::ProviderCut, Fixed::default(), Groups::FEW).await;
    assert!(problems.is_empty(), "{problems:#?}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "long campaign"]
async fn all_nodes_sell_while_one_link_is_cut() {
    let problems = problems_during(Fault::CutLink, Fixed::default(), Groups::FEW).await;
    assert!(problems.is_empty(), "{problems:#?}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "release campaign"]
async fn the_sale_goes_on_during_every_other_lasting_fault_without_a_size() {
    let _permit = permit(Load::Heavy);
    let mut problems = Vec::new();
    let without_size = Fault::all_lasting().filter(|fault| fault.scale().is_none());
    for fault in without_size.filter(|fault| !long_tier().contains(fault)) {
        problems.extend(problems_during(fault, Fixed::default(), Groups::FEW).await);
    }
    assert!(problems.is_empty(), "{problems:#?}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "long campaign"]
async fn the_other_nodes_sell_while_one_is_150_ms_away() {
    // Replies come after the next heartbeat is due.
    assert_sale_goes_on(Victims::One, &[(Fault::SlowLinks, "150ms")]).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "long campaign"]
async fn the_other_nodes_sell_while_one_is_450_ms_away() {
    // Replies come after the lease has ended.
    assert_sale_goes_on(Victims::One, &[(Fault::SlowLinks, "450ms")]).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "release campaign"]
async fn the_other_nodes_sell_while_one_is_80_or_3000_ms_away() {
    assert_sale_goes_on(Victims::One, &[(Fault::SlowLinks, "80ms"), (Fault::SlowLinks, "3s")])
        .await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "release campaign"]
async fn the_other_nodes_sell_while_one_is_slow_in_another_way() {
    assert_sale_goes_on(
        Victims::One,
        &[
            (Fault::LossyLinks, "20%"),
            (Fault::NarrowLinks, "200kbit"),
            (Fault::SlowSync, "500ms"),
            (Fault::Stutter, "300ms"),
        ],
    )
    .await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "release campaign"]
async fn a_node_that_lacks_9_mb_catches_up_over_5_mbit() {
    assert_sale_goes_on(Victims::One, &[(Fault::CatchUp, "5mbit")]).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "release campaign"]
async fn all_nodes_sell_at_the_limits_of_the_supported_range() {
    assert_sale_goes_on(
        Victims::All,
        &[
            (Fault::SlowLinks, "200ms"),
            (Fault::LossyLinks, "5%"),
            (Fault::NarrowLinks, "5mbit"),
            (Fault::SlowSync, "100ms"),
        ],
    )
    .await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "release campaign"]
async fn the_cluster_recovers_from_beyond_the_supported_range() {
    assert_sale_goes_on(Victims::All, &[(Fault::SlowLinks, "3s"), (Fault::LossyLinks, "50%")])
        .await;
}
