//! Layers in the three largest crates: a module imports only modules that come before it in its crate's list, so that each crate can be
//! read from one end to the other.

use std::collections::BTreeSet;

use super::source::{files, none, production_code};

const API: &str = "
    wire beacon backend config changes cache bare_handler cursor audit_denials event_version palette poster proxy_protocol request_log
    connections visitor content_policy text wake api_key calendar client_address compression cors headers layout error
    check idempotency limits metrics pass password json
    auth change_message live page_cache queue_page state refusal
    endpoint extract response export assets authenticate page_response route shop client
    exchange forward middleware fast_path shedding openapi router api server
";

const LEDGER: &str = "
    planted codec money time states ids demand limits cow digest visitors merkle origin queue
    pricing plan promos ticket_types tickets level orders change
    snapshot journal audit members backups webhooks outcome command
    requests blobs outbox machine
    accounts catalog seats
";

const RAFT: &str = "
    blocking builds crash freshness histogram incarnation options peer_log refusals runtime settings stamp
    disk state_machine progress files log error synced types address_book
    codec env planted queue readers entries identity log_store snapshot time transport adapter
    data_dir merged_log peer_records history peers
    blobs calls bootstrap core reverts rescue batcher digests install network read status
    group housekeeping supervise balance membership handler node
";

/// Modules outside the layers, with the reason.
const EXEMPT: [(&str, &str); 3] = [
    ("ledger/src/next_level.rs", "adds to every layer, for the test of a rolling upgrade only"),
    ("api/src/fuzz.rs", "shows the insides to the fuzz tests"),
    ("raft/src/fuzz.rs", "shows the insides to the fuzz tests"),
];

/// The crate's modules that this code imports, in paths and in lists such as `use crate::{one, two::Thing}`.
fn imported(code: &str) -> BTreeSet<String> {
    let first_word =
        |text: &str| text.trim_start().split(|letter: char| !(letter.is_alphanumeric() || letter == '_')).next().map(str::to_owned);
    let mut found = BTreeSet::new();
    for (at, _) in code.match_indices("crate::") {
        let path = &code[at + "crate::".len()..];
        match path.strip_prefix('{') {
            None => found.extend(first_word(path)),
            Some(list) => {
                let mut depth = 0;
                let parts = list.split(|letter| {
                    depth += i32::from(letter == '{') - i32::from(letter == '}');
                    letter == ',' && depth == 0 || depth < 0
                });
                let end = list.find(';').unwrap_or(list.len());
                let parts = parts.take_while(|part| part.as_ptr() as usize - (list.as_ptr() as usize) < end);
                found.extend(parts.filter_map(first_word));
            }
        }
    }
    found
}

#[test]
fn modules_import_only_lower_layers() {
    let mut complaints = Vec::new();
    for (folder, list) in [("api/src", API), ("ledger/src", LEDGER), ("raft/src", RAFT)] {
        let order: Vec<&str> = list.split_whitespace().collect();
        let place = |module: &str| order.iter().position(|known| *known == module);
        for (path, text) in files(folder, &["rs"]) {
            let inside = path.strip_prefix(folder).unwrap_or_default().trim_start_matches('/');
            let module = inside.split(['/', '.']).next().unwrap_or_default();
            let is_test = inside.split(['/', '.']).any(|part| ["tests", "tables", "testing"].contains(&part));
            if module == "lib" || is_test || EXEMPT.iter().any(|(exempt, _)| *exempt == path) {
                continue;
            }
            let Some(own) = place(module) else {
                complaints.push(format!("{path}: a new module: say in tidy/layers.rs after which ones it comes"));
                continue;
            };
            for name in imported(&production_code(&text)) {
                if let Some(other) = place(&name).filter(|other| *other > own) {
                    complaints.push(format!("{path}: imports {}, which comes after {module} in tidy/layers.rs", order[other]));
                }
            }
        }
    }
    none(&complaints);
}

#[test]
fn imports_are_found_in_paths_and_lists() {
    let code = "use crate::{one, two::{Three, Four}, five as six};\nuse crate::seven::Eight;\nfn f() { crate::nine::ten(); }";
    let expected = ["five", "nine", "one", "seven", "two"];
    assert!(imported(code).iter().eq(expected.iter()), "{:?}", imported(code));
}
