//! The first tier of CI picks its campaigns by name, so a renamed test would leave it unnoticed.

use super::source::{files, none, read, root};

/// An end-to-end test that the first tier can run.
struct Test {
    /// With its modules, as the test program lists it.
    name: String,
    is_campaign: bool,
    body: String,
}

/// The default tests and the light campaigns.
fn tests() -> Vec<Test> {
    let mut tests = Vec::new();
    for (path, text) in files("tests/it", &["rs"]) {
        let module = path["tests/it/".len()..].trim_end_matches(".rs").replace('/', "::");
        for item in text.replace("\n#[tokio::test", "\n#[test").split("\n#[test").skip(1) {
            let (marks, function) = item.split_once("fn ").expect("a function");
            let (name, rest) = function.split_once('(').expect("its name");
            let body = rest.split("\n}\n").next().unwrap_or_default().to_owned();
            let is_campaign = marks.contains("#[ignore = \"campaign\"]");
            if is_campaign || !marks.contains("#[ignore") {
                tests.push(Test { name: format!("{module}::{name}"), is_campaign, body });
            }
        }
    }
    tests
}

fn filters() -> Vec<String> {
    let tiers = read(&root().join(".ci/tiers.sh"));
    let (_, list) = tiers.split_once("first_campaigns=(").expect("the list");
    list.split(')').next().unwrap_or_default().split_whitespace().map(Into::into).collect()
}

#[test]
fn each_filter_of_the_first_tier_finds_a_light_campaign() {
    let tests = tests();
    let mut unused = filters();
    unused.retain(|filter| !tests.iter().any(|one| one.is_campaign && one.name.contains(filter)));
    assert!(unused.is_empty(), ".ci/tiers.sh names no light campaign with {unused:?}");
}

#[test]
fn the_first_tier_crashes_a_node_at_each_crash_point_of_a_payment() {
    let filters = filters();
    let mut tests = tests();
    tests.retain(|one| !one.is_campaign || filters.iter().any(|filter| one.name.contains(filter)));

    let sources = files("node/src/service/payments", &["rs"]);
    let points: Vec<&str> = sources
        .iter()
        .flat_map(|(_, text)| text.split("crash_point!(").skip(1))
        .filter_map(|rest| rest.split(')').next())
        .collect();
    assert!(!points.is_empty(), "the crash points have moved");
    let complaints: Vec<String> = points
        .iter()
        .filter(|point| !tests.iter().any(|test| test.body.contains(**point)))
        .map(|point| format!("no test of the first tier arms {point}: see .ci/tiers.sh"))
        .collect();
    none(&complaints);
}
