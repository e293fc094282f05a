//! The contract test: scripted requests, then random ones, to a real node.

use std::panic::AssertUnwindSafe;
use std::time::Instant;

use boxoffice_ledger::command::Role;
use boxoffice_tests::budget::{Load, permit};
use boxoffice_tests::cluster::{Cluster, Options};
use boxoffice_tests::people;
use fastrand::Rng;
use futures::FutureExt;
use serde_json::Value;

use super::ask::{Ask, Checker};
use super::generate::Generator;
use super::probes::Probes;
use super::rules::{Operation, Rules};
use super::script::Script;

/// The default seed of the random requests. `CONTRACT_SEED` overrides it.
const SEED: u64 = 20_261_126;

/// Operations that may have no successful response in this test, with the reason.
const NEVER_DONE: [(&str, &str); 7] = [
    ("activateRestore", "it needs a restored cluster, which `backup` has"),
    ("bootstrapCluster", "it succeeds once, when the cluster of this test is started"),
    ("drainMember", "the last node that decides has to stay; `members` drains one of several"),
    ("undrainMember", "as `drainMember`"),
    (
        "enterQueueBeacon",
        "the value of a beacon counts only a minute after early joining was closed",
    ),
    (
        "openSale",
        "the cluster opens sales by itself, so that there is none to be opened a moment after its \
         event is published",
    ),
    ("receivePaymentEvent", "only the provider can sign; its messages are taken in `payments`"),
];

/// Operations that affect others. They are tested last.
const LAST: [&str; 6] =
    ["closeSale", "cancelEvent", "archiveEvent", "setRole", "logOut", "rotateSigningKey"];

/// The minimum number of requests. With fewer, a part of the test did not run.
const REQUESTS_MIN: usize = 5000;

#[tokio::test]
#[ignore = "long campaign"]
async fn a_node_responds_as_documented() {
    check_node_1(Options { nodes: 1, ..Options::default() }).await;
}

#[tokio::test]
#[ignore = "long campaign"]
async fn a_node_that_holds_only_the_catalog_responds_as_documented() {
    check_node_1(Options::with_catalog_apart()).await;
}

async fn check_node_1(options: Options) {
    let _permit = permit(Load::Heavy);
    let since = Instant::now();
    let seed =
        std::env::var("CONTRACT_SEED").ok().and_then(|text| text.parse().ok()).unwrap_or(SEED);
    let cluster = Cluster::start(options).expect("the cluster starts");
    let rules = Rules::new(served(&cluster).await);
    let mut checker = Checker::new(&rules);
    let mut script = Script::new(&mut checker, &cluster);
    let mut stops = Stops::default();
    stops.part("nodes", script.nodes()).await;
    stops.part("accounts", script.accounts()).await;
    let venue = stops.part("catalog", script.catalog()).await.unwrap_or_default();
    stops.part("events", script.events(&venue)).await;
    stops.part("bookings", script.bookings(&venue)).await;
    stops.part("tickets", script.tickets(&venue)).await;
    stops.part("images", script.images(&venue)).await;
    stops.part("promo codes", script.promos(&venue)).await;
    stops.part("bundles", script.bundles()).await;
    stops.part("prices", script.prices(&venue)).await;
    stops.part("console", script.console()).await;
    stops.part("guests", script.guests(&venue)).await;
    stops.part("queues", script.queues(&venue)).await;
    stops.part("waiting lists", script.waitlists(&venue)).await;
    stops.part("changes and webhooks", script.changes()).await;
    stops.part("nodes that come and go", script.members()).await;
    let Script { visitor, buyer, coordinator, pool, .. } = script;

    let others = [Role::Guest, Role::Gate, Role::Operator, Role::Admin]
        .map(|role| (role, cluster.client(1, role)));
    let mut callers = vec![(Role::Customer, buyer), (Role::Coordinator, coordinator)];
    callers.extend(others);
    callers.sort_by_key(|(role, _)| *role);
    let generator = Generator { document: &rules.document, rng: Rng::with_seed(seed), pool };
    let mut probes = Probes { checker: &mut checker, generator, visitor, callers };
    let mut operations: Vec<&Operation> = rules.operations.iter().collect();
    operations.sort_by_key(|operation| LAST.iter().position(|last| operation.id == *last));
    // Only the campaign has time for all operations. But with shards, nothing keeps a random
    // request from taking away the node that this test talks to. So the single node gets those two
    // operations.
    let is_campaign = cluster.size() > 1;
    operations.retain(|operation| {
        is_campaign != ["removeMember", "drainMember"].contains(&operation.id.as_str())
    });
    for operation in operations {
        if operation.id == "rotateSigningKey" {
            // A rotation ends the callers' tokens, but not that of a session.
            let (admin, _) = people::with_role(&cluster, 1, "admin").await;
            *probes.callers.last_mut().expect("the highest role") = (Role::Admin, admin);
        }
        probes.probe(operation).await;
    }

    println!("seed {seed}: {} requests in {:.1} s", checker.sent, since.elapsed().as_secs_f64());
    let mut complaints = checker.complaints();
    complaints.extend(stops.0);
    assert!(
        complaints.is_empty(),
        "seed {seed}, {} kinds of failures:\n{}",
        complaints.len(),
        complaints.join("\n")
    );
    if !is_campaign {
        return;
    }
    let missing = |operation: &&Operation| !checker.done.contains(&operation.id);
    let never: Vec<&str> =
        rules.operations.iter().filter(missing).map(|operation| operation.id.as_str()).collect();
    let unexpected: Vec<&&str> =
        never.iter().filter(|id| NEVER_DONE.iter().all(|(known, _)| known != *id)).collect();
    assert!(
        unexpected.is_empty(),
        "operations that never responded that all is well: {unexpected:?}"
    );
    assert!(never.contains(&"receivePaymentEvent"), "who can sign?");
    assert!(checker.sent > REQUESTS_MIN, "{} requests only", checker.sent);
}

/// Parts of the script that panicked. The random requests run nevertheless.
#[derive(Default)]
struct Stops(Vec<String>);

impl Stops {
    async fn part<T>(&mut self, name: &str, part: impl Future<Output = T>) -> Option<T> {
        let ended = AssertUnwindSafe(part).catch_unwind().await;
        if ended.is_err() {
            self.0.push(format!("the script of {name} stopped: see the panic above"));
        }
        ended.ok()
    }
}

/// The document that the node serves.
async fn served(cluster: &Cluster) -> Value {
    let client = cluster.client(1, Role::Customer);
    let document = client.get("/openapi.json").await.expect(200);
    assert_eq!(document, super::document::printed(), "the node serves what the program prints");
    document
}

/// Proves that the test can fail: a changed document does not match the node.
#[tokio::test]
#[ignore = "long campaign"]
async fn a_wrong_document_is_found() {
    let mut document = super::document::printed();
    let schema = &mut document["components"]["schemas"]["Claim"];
    assert!(schema.is_object(), "the schema that is changed is there");
    schema["properties"]["claimed"]["type"] = "string".into();
    let rules = Rules::new(document);
    let mut checker = Checker::new(&rules);
    let visitor = boxoffice_tests::http::Client::at(&crate::shared::cluster().url(1));
    for id in ["getClaim", "getHealth", "getUser"] {
        let operation = rules.operation(id);
        checker.send_checked(&visitor, operation, &Ask::new(operation)).await;
    }

    let operation = rules.operation("getUser");
    checker.expect(&visitor, operation, &Ask::new(operation), 403, "forbidden").await;
    let complaints = checker.complaints();
    assert!(
        complaints.len() == 2
            && complaints[0].contains("claimed")
            && complaints[1].contains("should be 403"),
        "{complaints:?}"
    );
}
