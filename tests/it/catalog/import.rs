//! Imported listings: repeated imports create no duplicates. Every node finds them by words, days
//! and filters, counts them in facets, and suggests them. Sales update the index, and a node
//! without an index rebuilds it.

use std::fs;
use std::path::Path;
use std::process::Command;

use boxoffice_ledger::command::Role;
use boxoffice_tests::binary;
use boxoffice_tests::cluster::Cluster;
use boxoffice_tests::dates::dated;
use boxoffice_tests::http::{Client, TIMEOUT};
use boxoffice_tests::shop::{self, Terms};
use serde_json::{Value, json};

use crate::shared::own_cluster;

const CONFERENCES: &str = "\
name,category,description,start,end,venue,city,country,capacity
Compiler Days,conference,Conference in Zürich,YYYY-06-14 09:00,YYYY-06-15,Lake \
    Hall,Zürich,Switzerland,1000
Compiler Days,conference,Conference in Zürich,YYYY-06-14 09:00,YYYY-06-15,Lake \
    Hall,Zürich,Switzerland,1000
Data Night,conference,Conference in Kraków,YYYY-07-01 09:00,,Cloth Hall,Kraków,Poland,1000
Somewhere Online,conference,,YYYY-07-01 09:00,,Online,,,1000
Long Ago,conference,,2020-07-01 09:00,,Cloth Hall,Kraków,Poland,1000
";

#[tokio::test]
#[ignore = "campaign"]
async fn listings_are_imported_once_and_found_everywhere() {
    let cluster = own_cluster();
    let file = cluster.config(1).with_file_name("conferences.csv");
    fs::write(&file, dated(CONFERENCES)).expect("the file can be written");
    let token = cluster.new_token(Role::Coordinator).token;
    let first = import(&cluster, 1, &token, &file);
    assert_eq!(
        (&first["read"], &first["created"], &first["existing"]),
        (&json!(5), &json!(2), &json!(0)),
        "{first}"
    );
    assert_eq!(first["venues"], json!({"created": 2, "reused": 0}));
    let reasons: Vec<&str> = first["skipped"]
        .as_array()
        .expect("a list")
        .iter()
        .map(|skip| skip["code"].as_str().expect("a code"))
        .collect();
    assert_eq!(reasons, ["duplicate", "invalid", "over"]);
    let again = import(&cluster, 2, &token, &file);
    assert_eq!(
        (&again["created"], &again["existing"]),
        (&json!(0), &json!(2)),
        "nothing is made twice: {again}"
    );
    assert_eq!(again["venues"], json!({"created": 0, "reused": 2}));

    a_file_without_events_fails(&cluster, &token, &file);

    for node in 1..=3 {
        finds_listings(&Client::at(&cluster.url(node))).await;
    }
    sales_reach_the_index(&cluster).await;
    what_is_hidden_is_not_found(&cluster).await;
    measured_on_a_cluster(&cluster);
    a_missing_index_is_rebuilt(&cluster).await;
}

/// Runs the command against a node. Returns its report.
fn import(cluster: &Cluster, node: u64, token: &str, file: &Path) -> Value {
    let output = Command::new(binary::boxoffice())
        .args(["event", "import", "--output", "json", "--endpoint", &cluster.url(node)])
        .args(["--publish", "--price", "5000", "--currency", "USD", "--time-zone", "Europe/Zurich"])
        .arg(file)
        .env("BOXOFFICE_TOKEN", token)
        .output()
        .expect("the command runs");
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    assert!(String::from_utf8_lossy(&output.stderr).contains("2 of 2 events"), "progress is told");
    serde_json::from_slice(&output.stdout).expect("one JSON object")
}

fn a_file_without_events_fails(cluster: &Cluster, token: &str, file: &Path) {
    for (content, message) in [
        (r#"[{"@type": "MusicEvent"}]"#, "no list"),
        ("name,start,venue,city,capacity,price\nA,soon", "no event"),
    ] {
        fs::write(file, content).expect("the file can be written");
        let mut command = Command::new(binary::boxoffice());
        command
            .args(["event", "import", "--time-zone=UTC", "--endpoint", &cluster.url(1)])
            .arg(file)
            .env("BOXOFFICE_TOKEN", token);
        let output = command.output().expect("the command runs");
        assert!(
            !output.status.success() && String::from_utf8_lossy(&output.stderr).contains(message),
            "{output:?}"
        );
    }
}

/// The names in a search result, in order.
async fn names(client: &Client, query: &str) -> Vec<String> {
    let page = client.get(&format!("/event/search?{query}")).await.expect(200);
    page["data"]
        .as_array()
        .expect("a list")
        .iter()
        .map(|event| event["name"].as_str().expect("a name").to_owned())
        .collect()
}

/// Like [`names`], with at least this revision. A busy node may respond that its index is not up to
/// date yet.
async fn names_at(client: &Client, query: &str, revision: &str) -> Vec<String> {
    let query = format!("{query}&min_index={revision}");
    let ready =
        async || (client.get(&format!("/event/search?{query}")).await.status == 200).then_some(());
    shop::eventually("the index reflects the revision", TIMEOUT, ready).await;
    names(client, &query).await
}

async fn until_found(client: &Client, query: &str, expected: &[&str]) {
    shop::eventually(&format!("{query} finds {expected:?}"), TIMEOUT, async || {
        (names(client, query).await == expected).then_some(())
    })
    .await;
}

async fn finds_listings(client: &Client) {
    until_found(client, "q=zurich+compiler&on_sale=true&available=true", &["Compiler Days"]).await;
    for (query, expected) in [
        ("q=Z%C3%BCrich", &["Compiler Days"][..]),
        ("q=compilre+days", &["Compiler Days"][..]),
        ("q=saturday+conference", &["Compiler Days"][..]),
        ("q=conference+in+july", &["Data Night"][..]),
        ("q=conference&city=krakow", &["Data Night"][..]),
        ("q=conference&currency=USD&min_price=5001", &[][..]),
        (dated("q=conference&to=YYYY-06-20"), &["Compiler Days"][..]),
    ] {
        until_found(client, query, expected).await;
    }
    let found = client.get("/event/search?q=compiler").await.expect(200);
    let event = client.get(&format!("/event/{}", shop::id(&found["data"][0]))).await.expect(200);
    assert!(
        event["ends_at"].as_str().is_some_and(|end| end.starts_with(dated("YYYY-06-15T"))),
        "it lasts two days: {event}"
    );
    let page = client.get("/event/search?q=conference&facets=city,month,venue&limit=1").await;
    assert!(
        page.header("boxoffice-revision").is_some_and(|revision| revision.starts_with("0:")),
        "it says what it reflects"
    );
    assert!(page.header("boxoffice-age-ms").is_some());
    let page = page.expect(200);
    assert_eq!(
        (page["data"][0]["availability"].as_str(), page["has_more"].as_bool()),
        (Some("available"), Some(true))
    );
    let cities = json!({
        "facet": "city",
        "values": [{"value": "Kraków", "events": 1}, {"value": "Zürich", "events": 1}],
    });
    assert_eq!(page["facets"][0], cities);
    assert_eq!(page["facets"][1]["values"][0]["value"], dated("YYYY-06"));
    assert_eq!(page["facets"][2]["values"].as_array().map(Vec::len), Some(2));
    let rest = client
        .get(&format!(
            "/event/search?q=conference&limit=1&cursor={}",
            page["next_cursor"].as_str().expect("a cursor")
        ))
        .await;
    assert_ne!(rest.expect(200)["data"][0]["id"], page["data"][0]["id"]);

    let suggested = client.get("/event/suggest?q=zur").await.expect(200);
    assert_eq!(
        suggested["data"][0],
        json!({"object": "suggestion", "kind": "city", "text": "Zürich", "events": 1}),
        "{suggested}"
    );
}

async fn sales_reach_the_index(cluster: &Cluster) {
    let terms = Terms { name: "Vanishing Seats".into(), ..Terms::free(2) };
    let event = shop::put_on_sale(&cluster.client(1, Role::Coordinator), &terms).await;
    let other = Client::at(&cluster.url(3));
    until_found(&other, "q=vanishing&available=true", &["Vanishing Seats"]).await;
    let buyer = cluster.client(2, Role::Customer);
    for seat in 0..2 {
        shop::buy(&buyer, &event, seat).await;
    }
    until_found(&other, "q=vanishing&available=true", &[]).await;
    let page = other.get("/event/search?q=vanishing").await.expect(200);
    assert_eq!(page["data"][0]["availability"], "sold_out");
}

/// A search with the revision of a write includes that write on every node. Drafts and cancelled
/// events are never found.
async fn what_is_hidden_is_not_found(cluster: &Cluster) {
    let coordinator = cluster.client(1, Role::Coordinator);
    let venue = shop::build_venue(&coordinator, 2).await;
    let other = Client::at(&cluster.url(2));
    let create = async |name: &str, more: Value| {
        let terms = Terms { name: name.into(), more, ..Terms::free(2) };
        let made = coordinator.post("/event", &shop::event_body(&venue, &terms)).await;
        let revision =
            made.header("boxoffice-revision").expect("a write has a revision").to_owned();
        (shop::id(&made.expect(201)), revision)
    };
    let (shown, revision) = create("Plainly Seen", json!({})).await;
    assert_eq!(names_at(&other, "q=plainly", &revision).await, ["Plainly Seen"]);

    let (draft, revision) = create("Plainly Drafted", json!({"draft": true})).await;
    assert_eq!(names_at(&other, "q=plainly", &revision).await, ["Plainly Seen"]);
    let _ = coordinator
        .post(&format!("/event/{draft}/publish"), &json!({"allow_overlap": true}))
        .await
        .expect(200);
    until_found(&other, "q=drafted", &["Plainly Drafted"]).await;
    let _ = coordinator.post(&format!("/event/{shown}/cancel"), &json!({})).await.expect(200);
    until_found(&other, "q=plainly", &["Plainly Drafted"]).await;
}

/// A short run of `boxoffice-bench search`, to check that it works.
fn measured_on_a_cluster(cluster: &Cluster) {
    let output = binary::bench()
        .args([
            "search",
            "--events",
            "300",
            "--rate",
            "50",
            "--seconds",
            "0.3",
            "--publish",
            "3",
            "--output",
            "json",
            "--config",
        ])
        .arg(cluster.config(1))
        .output()
        .expect("the command runs");
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));

    let text = String::from_utf8_lossy(&output.stdout);
    let figures: Value = serde_json::from_str(&text).expect("one JSON object");
    for name in ["mixed_p99_ms", "ratio", "freshness_p99_ms"] {
        assert!(figures[name].as_f64() > Some(0.0), "{name}: {text}");
    }
    println!("{text}");
}

async fn a_missing_index_is_rebuilt(cluster: &Cluster) {
    let client = Client::at(&cluster.url(3));
    let before = names(&client, "q=compiler").await;
    for gone in [false, true] {
        cluster.stop(3).expect("the node stops when asked to");
        if gone {
            fs::remove_dir_all(cluster.data_dir(3).join("search")).expect("the index was there");
        }
        cluster.spawn(3).expect("the node starts again");
        cluster.wait_ready().expect("the cluster is ready again");
        let expected: Vec<&str> = before.iter().map(String::as_str).collect();
        until_found(&client, "q=compiler", &expected).await;
        assert!(
            !cluster.log(3).contains("index damaged, rebuilding"),
            "an index that is whole is kept"
        );
    }
}
