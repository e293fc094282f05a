//! Checks the dependencies between crates, the place of versions, and that every dependency is used
//! and explained.

use std::collections::{BTreeMap, BTreeSet};

use super::source::{files, has_word, members, none, root, toml};

/// The allowed dependencies between the workspace's crates.
const EDGES: &[(&str, &[&str])] = &[
    ("ledger", &[]),
    ("cluster-config", &[]),
    ("tls", &[]),
    ("macros", &[]),
    ("raft", &["macros", "cluster-config", "tls"]),
    ("search", &["import"]),
    ("import", &["ledger"]),
    ("api", &["macros", "ledger", "cluster-config", "tls", "import"]),
    ("node", &["macros", "ledger", "cluster-config", "tls", "raft", "search", "api"]),
    // Never `node`: the sandbox must be able to disagree with our Stripe client.
    ("sandbox", &["ledger", "tls"]),
    ("bench", &["ledger", "cluster-config", "search", "import", "api", "node", "cli"]),
    ("cli", &["ledger", "cluster-config", "tls", "raft", "import", "api", "node", "sandbox"]),
    ("jepsen", &[]),
    (
        "tests",
        &[
            "macros",
            "ledger",
            "cluster-config",
            "tls",
            "raft",
            "search",
            "import",
            "api",
            "node",
            "sandbox",
            "bench",
            "cli",
            "jepsen",
        ],
    ),
];

const TABLES: [&str; 3] = ["dependencies", "dev-dependencies", "build-dependencies"];

/// Every dependency of a member as (table, name, specification).
fn dependencies(member: &str) -> Vec<(&'static str, String, toml::Value)> {
    let manifest = toml(&format!("{member}/Cargo.toml"));
    let tables = TABLES.iter().filter_map(|&table| Some((table, manifest.get(table)?.as_table()?)));
    tables
        .flat_map(|(table, entries)| {
            entries.iter().map(move |(name, value)| (table, name.clone(), value.clone()))
        })
        .collect()
}

/// The folder of a workspace crate by its package name.
fn folder_of(package: &str) -> Option<&str> {
    match package {
        "boxoffice" => Some("cli"),
        "jepsen" => Some("jepsen"),
        _ => package.strip_prefix("boxoffice-"),
    }
}

#[test]
fn crates_depend_in_one_direction() {
    let edges = BTreeMap::from_iter(EDGES.iter().copied());
    let mut complaints = Vec::new();
    for member in members() {
        let Some(allowed) = edges.get(member.as_str()) else {
            complaints
                .push(format!("{member}: a new crate: say in tidy/crates.rs what it may use"));
            continue;
        };
        for (table, name, _) in dependencies(&member) {
            if let Some(used) = folder_of(&name).filter(|used| !allowed.contains(used)) {
                complaints.push(format!(
                    "{member}: [{table}] uses {used}, against the direction of the crates"
                ));
            }
        }
    }
    none(&complaints);
}

#[test]
fn versions_are_written_in_one_place() {
    let mut complaints = Vec::new();
    for member in members() {
        for (table, name, value) in dependencies(&member) {
            if value.get("workspace").and_then(toml::Value::as_bool) != Some(true) {
                complaints.push(format!(
                    "{member}: [{table}] {name}: write {name}.workspace = true, its version in the \
                     root Cargo.toml"
                ));
            }
        }
        if toml(&format!("{member}/Cargo.toml"))
            .get("lints")
            .and_then(|lints| lints.get("workspace"))
            .is_none()
        {
            complaints.push(format!("{member}: [lints] workspace = true is missing"));
        }
    }

    for (name, value) in workspace_dependencies() {
        if value.get("git").is_some() {
            complaints.push(format!("{name}: comes from git; use a release of a registry"));
        }
    }
    none(&complaints);
}

#[test]
fn every_dependency_is_used_and_explained() {
    let manifest = super::source::read(&root().join("Cargo.toml"));
    let explained: BTreeSet<&str> = (manifest.lines().zip(manifest.lines().skip(1)))
        .filter(|(before, _)| before.starts_with("# "))
        .filter_map(|(_, line)| Some(line.split_once(" = ")?.0))
        .collect();
    let used: BTreeSet<String> =
        members().iter().flat_map(|member| dependencies(member)).map(|(_, name, _)| name).collect();
    let mut complaints = Vec::new();
    let listed = workspace_dependencies();
    for name in listed.keys().filter(|name| folder_of(name).is_none()) {
        if !explained.contains(name.as_str()) {
            complaints.push(format!("{name}: has no comment with its purpose in Cargo.toml"));
        }
        if !used.contains(name) {
            complaints.push(format!("{name}: no crate uses it"));
        }
    }
    none(&complaints);
}

#[test]
fn a_crate_lists_only_what_its_code_names() {
    // Used only by generated code or for feature selection, or listed to pin a version. No source
    // line names them.
    let silent = ["tonic-prost", "prost", "idna_adapter"];
    let for_features = ["memchr", "num-traits", "regex", "regex-automata", "sha1"];
    let mut complaints = Vec::new();
    for member in members() {
        let text: String =
            files(&member, &["rs", "proto"]).into_iter().map(|(_, text)| text).collect();
        for (table, name, _) in dependencies(&member) {
            let is_silent = silent.contains(&name.as_str())
                || (member == "cli" && for_features.contains(&name.as_str()));
            if !is_silent && !has_word(&text, &name.replace('-', "_")) {
                complaints.push(format!("{member}: [{table}] {name}: no source file names it"));
            }
        }
    }
    none(&complaints);
}

#[test]
fn test_programs_that_can_wait_have_a_deadline() {
    // The first four only compute, and the last has a deadline for each test.
    let exempt = ["ledger", "cluster-config", "macros", "import", "tests"];
    let mut complaints = Vec::new();
    for member in members().iter().filter(|member| !exempt.contains(&member.as_str())) {
        for (path, text) in files(member, &["rs"]) {
            let parts: Vec<&str> = path.split('/').skip(1).collect();
            let is_root =
                matches!(parts[..], ["src", "lib.rs"] | ["tests", _] | ["tests", _, "main.rs"]);
            if is_root && !text.contains("mod _deadline;") {
                complaints.push(format!("{path}: include tests/deadline.rs, as that file says"));
            }
        }
    }
    none(&complaints);
}

fn workspace_dependencies() -> BTreeMap<String, toml::Value> {
    let manifest = toml("Cargo.toml");
    let table = manifest["workspace"]["dependencies"].as_table().expect("a table");
    table.iter().map(|(name, value)| (name.clone(), value.clone())).collect()
}
