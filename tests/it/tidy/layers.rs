//! Layers in the four largest crates: a module imports only modules that come before it in its
//! crate's list, so that each crate can be read from one end to the other. A folder is one layer,
//! except for those of its modules that the list names.

use std::collections::BTreeSet;

use super::source::{files, none, production_code};

const API: &str = "
    color
    wire beacon backend bugs outcomes config cache layout http metrics limits auth changes pages \
        live state endpoint
    pages::brand pages::assets pages::page_response route pages::shop client openapi server fuzz
";

const LEDGER: &str = "
    codec money time states ids limits cow digest feature_level snapshot model audit outcome \
        command requests blobs outbox machine
    accounts catalog seats
";

const NODE: &str = "
    process problems standby new_id download api_config texts accounts booking payments brand \
        tickets mail alerts media archive queue changes
    catalog feed replica cluster backup convert upgrade service start
";

const RAFT: &str = "
    blocking histogram options runtime time::stamp disk state_machine log error types \
        peers::builds peers::address_book
    codec env entries snapshot time storage peers transport group node
";

/// The paths in this crate that the code names, without `crate::`. A list such as
/// `use crate::one::{two, Three}` has one for each entry.
fn imported(code: &str) -> BTreeSet<String> {
    let mut found = BTreeSet::new();
    for rest in code.split("crate::").skip(1) {
        let end = rest
            .find(|letter: char| !(letter.is_alphanumeric() || "_:".contains(letter)))
            .unwrap_or(rest.len());
        let (path, rest) = rest.split_at(end);
        let list = rest
            .strip_prefix('{')
            .and_then(|list| list.split_once("};"))
            .map_or("", |(list, _)| list.trim().trim_end_matches(','));
        found.extend(
            list.split(',').map(|entry| {
                format!("{path}{}", entry.split_whitespace().next().unwrap_or_default())
            }),
        );
    }
    found
}

#[test]
fn modules_import_only_lower_layers() {
    let mut complaints = Vec::new();
    for (folder, list) in
        [("api/src/", API), ("ledger/src/", LEDGER), ("node/src/", NODE), ("raft/src/", RAFT)]
    {
        let order: Vec<&str> = list.split_whitespace().collect();
        let layer = |path: &str| {
            let containing = (0..order.len())
                .filter(|&at| format!("{path}::").starts_with(&format!("{}::", order[at])));
            containing.max_by_key(|&at| order[at].len())
        };
        for (path, text) in files(folder, &["rs"]) {
            let module = path.trim_start_matches(folder).trim_end_matches(".rs").replace('/', "::");
            // Test hooks reach into every layer.
            if module == "lib"
                || module.split("::").any(|part| ["tests", "testing"].contains(&part))
            {
                continue;
            }
            let Some(own) = layer(&module) else {
                complaints.push(format!(
                    "{path}: a new module: say in tidy/layers.rs after which ones it comes"
                ));
                continue;
            };
            let parent =
                module.rsplit_once("::").map_or(String::new(), |(parent, _)| format!("{parent}::"));
            let code =
                production_code(&text).replace("use super::", &format!("use crate::{parent}"));
            for name in imported(&code).iter().filter(|name| layer(name) > Some(own)) {
                complaints.push(format!(
                    "{path}: imports {name}, which comes after {} in tidy/layers.rs",
                    order[own]
                ));
            }
        }
    }
    none(&complaints);
}

#[test]
fn imports_are_found_in_paths_and_lists() {
    let code = "use crate::{one, two as three};
use crate::four::{
 five, Six,
};
fn f() { crate::seven::eight(); }";
    let expected = ["four::Six", "four::five", "one", "seven::eight", "two"];
    assert!(imported(code).iter().eq(expected.iter()), "{:?}", imported(code));
}
