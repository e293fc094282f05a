//! Forbidden words: libraries outside their crate, clocks and hash order in the ledger, leftovers,
//! paths of one machine.

use std::path::Path;

use super::source::{files, has_word, members, none, production_code, read, root, rust_files};

/// Where a word is allowed, as the start of a path. Words that are not listed are allowed
/// everywhere.
const HOMES: [(&str, &[&str]); 20] = [
    // HTTP belongs to the edge. Tests and fault tests are clients.
    ("axum", &["api/", "cli/src/dev/", "tests/"]),
    ("hyper", &["api/", "cli/src/dev/", "sandbox/src"]),
    ("hyper_util", &["api/", "cli/src/dev/", "sandbox/src", "raft/src/transport"]),
    (
        "http_body_util",
        &[
            "sandbox/src",
            "api/src/client/upload.rs",
            "api/src/server/body.rs",
            "api/src/server/forward.rs",
            "node/src/media/bucket",
        ],
    ),
    (
        "reqwest",
        &[
            "api/",
            "cli/src/launcher",
            "tests/",
            "jepsen/",
            "sandbox/",
            "node/src/payments",
            "node/src/alerts/public_url.rs",
            "node/src/media/bucket",
            "node/src/changes/webhooks",
            "node/src/queue/beacon.rs",
        ],
    ),
    ("jsonwebtoken", &["api/"]),
    // JSON, too. But the output of commands for scripts is JSON: the CLI, the ready line of `dev`,
    // the load generator.
    (
        "serde_json",
        &[
            "api/",
            "tests/",
            "jepsen/",
            "cli/",
            "bench/",
            "sandbox/",
            "import/",
            "node/src/payments",
            "node/src/queue/beacon.rs",
            "node/src/backup/location.rs",
            "node/src/backup/reach.rs",
            "node/src/tickets/wallet.rs",
        ],
    ),
    ("blst", &["api/src/beacon.rs", "tests/"]),
    ("openraft", &["raft/"]),
    ("tonic", &["raft/", "tests/it/cluster/traces.rs"]),
    ("rustls", &["tls/", "jepsen/src/client.rs"]),
    ("tokio_rustls", &["tls/"]),
    ("x509_cert", &["tls/"]),
    ("rcgen", &["tls/"]),
    ("crc32c", &["raft/"]),
    (
        "prost",
        &[
            "ledger/",
            "raft/",
            "node/src/backup",
            "node/src/convert",
            "node/src/service/responder/groups.rs",
            "node/src/service/backup/remote_history.rs",
            "tests/it/backup/unattended.rs",
            "tests/it/cluster/traces.rs",
            "tests/src/sim/network.rs",
        ],
    ),
    ("opentelemetry", &["cli/src/traces"]),
    ("tantivy", &["search/"]),
    ("sled", &["node/src/archive"]),
    ("bincode", &["node/src/archive"]),
];

/// Where the clock of a single machine may be read: ids, certificates, e-mails, commands in a
/// terminal. Cluster time comes from a quorum: `Service::clock` for points in time,
/// `Service::steady` for durations.
const LOCAL_CLOCK: [(&str, &[&str]); 3] = [
    (
        "SystemTime",
        &[
            "raft/src/env.rs",
            "node/src/new_id.rs",
            "node/src/backup/restore.rs",
            "api/src/config.rs",
            "tls/",
            "tests/",
            "jepsen/",
        ],
    ),
    ("Timestamp::now", &["node/src/mail", "cli/", "bench/", "sandbox/", "tests/"]),
    ("now_ms()", &["node/src/new_id.rs", "node/src/mail", "cli/", "bench/", "sandbox/"]),
];

/// What the ledger must not use: clocks, randomness, floats, I/O, hash order.
const NOT_IN_LEDGER: [&str; 15] = [
    "SystemTime",
    "Instant",
    "HashMap",
    "HashSet",
    "RandomState",
    "f32",
    "f64",
    "getrandom",
    "rand",
    "tokio",
    "std::fs",
    "std::net",
    "std::thread",
    "std::env",
    "std::io",
];

/// Leftovers that must not be committed.
const LEFTOVERS: [&str; 6] = ["#[ignore", "todo!(", "unimplemented!(", "dbg!(", "FIXME", "TODO"];

// The only ways to ignore a test: each names the tier in which `scripts/campaigns` runs it.
const LIGHT: &str = "#[ignore = \"campaign\"]";
const LONG: &str = "#[ignore = \"long campaign\"]";
const RELEASE: &str = "#[ignore = \"release campaign\"]";

/// Folders of one machine.
const MACHINE_PATHS: [&str; 4] = ["/work/", "/root/", "/home/", "/tmp/"];

/// Code about nodes and groups, as the start of a path.
const CLUSTER_CODE: [&str; 9] = [
    "raft/",
    "api/src/server",
    "cli/src/backup",
    "cli/src/cluster",
    "jepsen/src/cluster",
    "node/src/backup",
    "node/src/service/backup",
    "node/src/service/base",
    "node/src/service/cluster",
];

fn is_tidy(path: &str) -> bool {
    path.starts_with("tests/it/tidy/")
}

#[test]
fn libraries_stay_in_their_crates() {
    let mut complaints = Vec::new();
    for (path, text) in rust_files().iter().filter(|(path, _)| !is_tidy(path)) {
        let code = production_code(text);
        for (word, homes) in HOMES {
            if has_word(&code, word) && !homes.iter().any(|home| path.starts_with(home)) {
                complaints
                    .push(format!("{path}: names {word}, which belongs to {}", homes.join(", ")));
            }
        }
        if path.starts_with("raft/src/log") && has_word(&code, "openraft") {
            complaints.push(format!("{path}: names openraft; the log knows nothing of consensus"));
        }
    }
    none(&complaints);
}

/// A rule that asks for the feature level itself reads as two rules.
#[test]
fn only_the_modules_of_old_rules_compare_feature_levels() {
    let compares =
        |line: &str| ["< FeatureLevel::", ">= FeatureLevel::"].iter().any(|one| line.contains(one));
    let old_rules = ["/first_level.rs", "/second_level.rs", "/third_level.rs"];
    let has_old_rules = |path: &str| old_rules.iter().any(|end| path.ends_with(end));
    let complaints: Vec<_> = rust_files()
        .iter()
        .filter(|(path, _)| path.starts_with("ledger/src") && !has_old_rules(path))
        .filter(|(_, text)| production_code(text).lines().any(compares))
        .map(|(path, _)| format!("{path}: move the old rule to the module of its feature level"))
        .collect();
    none(&complaints);
}

/// The numbers of such an enum are stored or hashed. One that followed from a position would change
/// when a variant is inserted.
#[test]
fn an_enum_with_numbers_states_all_of_them() {
    let mut complaints = Vec::new();
    for (path, text) in rust_files()
        .iter()
        .filter(|(path, _)| path.starts_with("ledger/src") || path.starts_with("node/src"))
    {
        for item in
            text.split("\n}\n").filter_map(|item| item.rsplit_once("enum ")).map(|(_, item)| item)
        {
            let variants = item
                .lines()
                .filter_map(|line| line.strip_prefix("    "))
                .filter(|line| line.starts_with(char::is_uppercase));
            let (numbered, others): (Vec<&str>, Vec<&str>) =
                variants.partition(|line| line.split(' ').nth(1) == Some("="));
            if !numbered.is_empty() {
                complaints.extend(
                    others
                        .iter()
                        .map(|variant| format!("{path}: {variant} needs the next free number")),
                );
            }
        }
    }
    none(&complaints);
}

#[test]
fn cluster_decisions_do_not_use_a_local_clock() {
    let mut complaints = Vec::new();
    for (path, text) in rust_files().iter().filter(|(path, _)| !is_tidy(path)) {
        let code = production_code(text);
        for (word, homes) in
            LOCAL_CLOCK.iter().filter(|(_, homes)| !homes.iter().any(|home| path.starts_with(home)))
        {
            // An id starts with the time of its creation, by any clock.
            let reads = code.lines().filter(|line| {
                line.contains(word)
                    && !line.contains("Id::new(")
                    && !line.contains("Id::for_tickets(")
            });
            complaints.extend(reads.map(|line| {
                format!("{path}: {}: only {} may read a local clock", line.trim(), homes.join(", "))
            }));
        }
    }
    none(&complaints);
}

/// These macros wait for a full pipe, and panic on a closed one.
#[test]
fn servers_do_not_print() {
    let mut complaints = Vec::new();
    for (path, text) in ["raft/src", "node/src", "api/src", "search/src", "tls/src"]
        .iter()
        .flat_map(|folder| files(folder, &["rs"]))
    {
        let code = production_code(&text);
        if !path.contains("/tests")
            && ["print!(", "println!("].iter().any(|word| code.contains(word))
        {
            complaints.push(format!("{path}: prints; log with tracing, or use stderr::print"));
        }
    }
    none(&complaints);
}

#[test]
fn the_ledger_is_pure() {
    let mut complaints = Vec::new();
    let test_file = |path: &str| path.ends_with("/tests.rs") || path.contains("/tests/");
    for (path, text) in files("ledger/src", &["rs"]).iter().filter(|(path, _)| !test_file(path)) {
        let code = production_code(text);
        let found = NOT_IN_LEDGER.iter().filter(|word| has_word(&code, word));
        complaints.extend(found.map(|word| {
            format!(
                "{path}: names {word}: the ledger has no clock, chance, float, I/O or hash order"
            )
        }));
    }
    none(&complaints);
}

#[test]
fn a_node_is_not_called_a_holder() {
    let mut complaints = Vec::new();
    for (path, text) in rust_files() {
        if CLUSTER_CODE.iter().any(|start| path.starts_with(start))
            && text.to_lowercase().replace("placeholder", "").contains("holder")
        {
            complaints.push(format!("{path}: a holder owns a ticket; say replica or node"));
        }
    }
    none(&complaints);
}

#[test]
fn nothing_is_left_behind() {
    let mut complaints = Vec::new();
    for (path, text) in rust_files().iter().filter(|(path, _)| !is_tidy(path)) {
        let text = text.replace(LIGHT, "").replace(LONG, "").replace(RELEASE, "");
        complaints.extend(
            LEFTOVERS
                .iter()
                .filter(|word| text.contains(**word))
                .map(|word| format!("{path}: {word}")),
        );
    }
    none(&complaints);
}

/// The light tier does not compile modules behind the feature `campaign`, and `scripts/campaigns`
/// runs only the ignored tests of two programs.
#[test]
fn every_test_is_run_by_one_of_the_tiers() {
    let files = rust_files();
    let mut gated = Vec::new();
    for (path, text) in &files {
        let folder = path.trim_end_matches("/main.rs").trim_end_matches(".rs");
        for rest in text.split("#[cfg(feature = \"campaign\")]\n").skip(1) {
            let declaration = rest.split(';').next().unwrap_or_default();
            gated
                .extend(declaration.split_once("mod ").map(|(_, name)| format!("{folder}/{name}")));
        }
    }

    let mut complaints = Vec::new();
    for (path, text) in &files {
        let [light, long, release] = [LIGHT, LONG, RELEASE].map(|mark| text.matches(mark).count());
        let tests = text.matches("#[test]").count() + text.matches("#[tokio::test").count();
        let module = Path::new(path.trim_end_matches(".rs"));
        if gated.iter().any(|gated| module.starts_with(gated)) && long + release < tests {
            complaints.push(format!("{path}: mark every test with {LONG}"));
        }
        if light + long + release > 0
            && !module.starts_with("tests/it")
            && !module.starts_with("raft/tests/nodes")
        {
            complaints.push(format!("{path}: scripts/campaigns does not run this program"));
        }
    }
    none(&complaints);
}

#[test]
fn nothing_names_a_folder_of_one_machine() {
    let kinds = ["rs", "toml", "md", "js", "mjs", "json", "proto", "txt", "html", "css"];
    let mut all: Vec<_> = members()
        .iter()
        .chain(&["docs".into(), "web".into()])
        .flat_map(|folder| files(folder, &kinds))
        .collect();
    for folder in ["scripts", ".ci"] {
        for entry in std::fs::read_dir(root().join(folder)).expect("the folder is there") {
            let path = entry.expect("a readable folder").path();
            all.push((path.display().to_string(), read(&path)));
        }
    }

    let mut complaints = Vec::new();
    for (path, text) in all.iter().filter(|(path, _)| !is_tidy(path)) {
        complaints.extend(
            MACHINE_PATHS
                .iter()
                .filter(|word| text.contains(**word))
                .map(|word| format!("{path}: {word}")),
        );
    }
    none(&complaints);
}
