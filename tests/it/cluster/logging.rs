//! Nothing that happens to a node's output stops it, and a node never runs on without one of its
//! background tasks.

use std::io::Read;
use std::process::{Child, Command, ExitStatus, Stdio};

use boxoffice_ledger::command::Role;
use boxoffice_tests::binary;
use boxoffice_tests::cluster::{Cluster, Options};
use boxoffice_tests::http::{Client, TIMEOUT};
use boxoffice_tests::process::{self, Signal};
use boxoffice_tests::shop::{self, Terms};

/// Starts node 1 with this environment variable. Its output goes into pipes.
fn serve(cluster: &Cluster, name: &str, value: &str) -> Child {
    let mut command = Command::new(binary::boxoffice());
    command.arg("serve").arg("--config").arg(cluster.config(1)).env(name, value);
    command.stdin(Stdio::null()).stdout(Stdio::piped()).stderr(Stdio::piped());
    process::spawn(command).expect("the node starts")
}

async fn exit_status(node: &mut Child) -> ExitStatus {
    shop::eventually("the node to exit", TIMEOUT, async || node.try_wait().expect("it is a child"))
        .await
}

async fn has_dropped_lines(client: &Client) -> bool {
    let metrics = client.get("/metrics").await.text;
    let count = metrics
        .lines()
        .find_map(|line| line.strip_prefix("boxoffice_process_log_lines_dropped_total "));
    count.expect("the metric exists") != "0"
}

#[tokio::test]
#[ignore = "campaign"]
async fn a_full_pipe_a_closed_pipe_and_sighup_cost_only_log_lines() {
    let cluster = Cluster::start(Options { nodes: 1, takes_payments: false, ..Options::default() })
        .expect("the cluster starts");
    let event = shop::put_on_sale(&cluster.client(1, Role::Coordinator), &Terms::free(2)).await;
    cluster.stop(1).expect("the node stops");
    for (seat, is_closed) in [(0, false), (1, true)] {
        let mut node = serve(&cluster, "BOXOFFICE_LOG", "info,boxoffice::requests=debug");
        if is_closed {
            drop((node.stdout.take(), node.stderr.take()));
        }
        shop::eventually("the node to be ready", TIMEOUT, async || {
            cluster.is_ready(1).then_some(())
        })
        .await;
        let visitor = cluster.anonymous_client(1);
        let long_path = format!("/event/{}", "x".repeat(20_000));
        shop::eventually("dropped lines", TIMEOUT, async || {
            for _ in 0..10 {
                assert_eq!(visitor.get(&long_path).await.status, 414);
            }
            has_dropped_lines(&visitor).await.then_some(())
        })
        .await;
        process::signal(&node, Signal::Hangup);
        let _ = shop::buy(&cluster.client(1, Role::Customer), &event, seat).await;
        process::signal(&node, Signal::Terminate);
        let status = exit_status(&mut node).await;
        assert!(status.success(), "closed: {is_closed}, {status}");
    }
}

#[tokio::test]
#[ignore = "campaign"]
async fn a_background_task_that_panics_ends_the_process() {
    let cluster = Cluster::start(Options { takes_payments: false, ..Options::default() })
        .expect("the cluster starts");
    cluster.kill(1);
    let mut node = serve(&cluster, "BOXOFFICE_PLANTED", "ping-panics");
    assert!(!exit_status(&mut node).await.success());
    let mut log = String::new();
    node.stderr.take().expect("a pipe").read_to_string(&mut log).expect("it is text");
    assert!(
        log.contains("planted in the task that pings")
            && log.contains("a background task panicked"),
        "{log}"
    );
}
