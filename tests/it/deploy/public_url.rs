//! The operator hears of a dead proxy, and of its certificate.

use boxoffice_ledger::command::Role;
use boxoffice_tests::cluster::{Cluster, Options, skip};
use boxoffice_tests::faketime;
use boxoffice_tests::http::TIMEOUT;
use boxoffice_tests::shop::eventually;

use super::balancer::{self, Balancer};
use crate::cluster::damage::wait_for_problems;

const OPERATOR: &str = "ops@example.net";

/// Waits until the node reports an error with these words.
async fn await_warning(cluster: &Cluster, words: &str) {
    let operator = cluster.client(1, Role::Operator);
    eventually(words, TIMEOUT, async || {
        let status = operator.try_get("/status").await.ok()?.body;
        status["public_url_error"].as_str()?.contains(words).then_some(())
    })
    .await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "long campaign"]
async fn a_dead_proxy_is_a_problem_only_if_it_has_ever_worked_and_so_is_its_last_tenth() {
    if !balancer::is_installed("haproxy") {
        return;
    }
    if faketime::library().is_none() {
        return skip("faketime", "install libfaketime");
    }
    let mut options = Options { nodes: 1, clocks: vec!["+0".into()], ..Options::default() };
    options.limits.proxies = vec!["127.0.0.1".into()];
    options.environment = vec![("BOXOFFICE_ALERTS__EMAIL", OPERATOR.into())];
    let cluster = Cluster::start(options).expect("the cluster starts");
    let ca = cluster.dir.join("public-ca.pem");
    let start_proxy = || {
        let proxy = Balancer::start("haproxy", &vec![cluster.address(1); 3]);
        std::fs::copy(&proxy.ca, &ca).expect("a copy");
        proxy
    };
    let restart = |url: &str| {
        cluster.stop(1).expect("it stops");
        let variables = [("BOXOFFICE_PUBLIC_URL", url), ("SSL_CERT_FILE", &ca.to_string_lossy())];
        cluster.spawn_with(1, &variables).and_then(|()| cluster.wait_ready()).expect("it starts");
    };
    let proxy = start_proxy();
    let url = proxy.url();

    // The certificate is not for this name.
    restart(&url.replace("127.0.0.1", "localhost"));
    await_warning(&cluster, "has never reached").await;
    let report = String::from_utf8(cluster.command(&["doctor"]).stdout).expect("text");
    let warns = |line: &str| line.starts_with("warn ") && line.contains("public url");
    assert!(report.lines().any(warns), "{report}");

    restart(&url);
    let reached = cluster.data_dir(1).join("reached-url");
    eventually("the shop", TIMEOUT, async || reached.exists().then_some(())).await;
    assert!(cluster.emails_to(OPERATOR).is_empty());

    drop(proxy);
    restart(&url);
    await_warning(&cluster, "cannot reach").await;
    wait_for_problems(&cluster, 1, "shop_unreachable", false).await;
    cluster.set_clock(1, "+5m");
    cluster.email_with(OPERATOR, "Problem: shop_unreachable").await.expect("an alert");
    assert!(cluster.is_ready(1));

    // Its certificate is valid for three days, of which two are left.
    let proxy = start_proxy();
    restart(&proxy.url());
    cluster.set_clock(1, "+42h");
    cluster.email_with(OPERATOR, "Problem: shop_certificate").await.expect("an alert");
}
