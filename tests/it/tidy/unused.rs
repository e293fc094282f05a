//! Public functions that nothing calls, or only tests. The compiler does not report them. This
//! check compares names, so it misses a function whose name also means something else.

use std::collections::HashSet;

use super::source::{files, members, none};

const RUST: [&str; 3] = ["pub fn ", "pub const fn ", "pub async fn "];
const JAVASCRIPT: [&str; 4] =
    ["export function ", "export async function ", "export const ", "export class "];

/// Comments and imports name a function without using it.
const NOT_A_USE: [&str; 5] = ["//", "/*", "use ", "pub use ", "import "];

/// Functions that stay, in the order of their files.
const KEPT: [&str; 3] = [
    // The code that minicbor derives calls it.
    "ledger/src/codec/shared.rs: is_nil",
    // Tests in three crates verify a queue's proofs with it.
    "ledger/src/model/merkle.rs: root_by_path",
    // The tests of retries cannot reach the real limit.
    "ledger/src/seats/apply.rs: set_request_limit",
];

/// Returns `path: name` for each unused definition. A use by a test counts only for test helpers.
fn unused(sources: &[(String, String)], definitions: &[&str]) -> Vec<String> {
    let mut defined = Vec::new();
    let mut in_programs = HashSet::new();
    let mut in_tests = HashSet::new();
    for (path, text) in sources {
        let is_in = |names: &[&str]| path.split(['/', '.', '_']).any(|part| names.contains(&part));
        let has_helpers = is_in(&["tests", "testing", "sim", "fuzz"]);
        let mut is_test = is_in(&["test", "tests", "browser"]) && !path.starts_with("tests/src");
        let mut previous = "";
        for line in text.lines().map(str::trim) {
            let is_marked = std::mem::replace(&mut previous, line) == "#[cfg(test)]";
            is_test |= is_marked && line.contains("mod ") && line.ends_with('{');
            if NOT_A_USE.iter().any(|start| line.starts_with(start)) {
                continue;
            }

            let definition = definitions.iter().find_map(|start| line.strip_prefix(start));
            let mut words = definition
                .unwrap_or(line)
                .split(|letter: char| !letter.is_ascii_alphanumeric() && letter != '_');
            if let Some(name) =
                definition.and_then(|_| words.next()).filter(|name| !name.is_empty())
            {
                defined.push((path, name, has_helpers || is_test || is_marked));
            }
            let used = if is_test { &mut in_tests } else { &mut in_programs };
            used.extend(words.filter(|word| !word.is_empty()));
        }
    }

    defined.retain(|&(_, name, is_helper)| {
        !(in_programs.contains(name) || (is_helper && in_tests.contains(name)))
    });
    defined.iter().map(|(path, name, _)| format!("{path}: {name}")).collect()
}

#[test]
fn public_functions_have_a_caller() {
    let mut rust = files("fuzz", &["rs"]);
    rust.extend(members().iter().flat_map(|member| files(member, &["rs", "html"])));
    assert_eq!(unused(&rust, &RUST), KEPT, "delete the function, or mark it `#[cfg(test)]`");
    none(&unused(&files("web", &["js", "mjs", "html"]), &JAVASCRIPT));
}

#[test]
fn a_test_is_a_caller_only_of_helpers() {
    let text = "pub fn a() { b() }\npub fn b() {}\n// a\n#[cfg(test)]\nmod tests {\na()\n}";
    let found = |path: &str| unused(&[(path.to_owned(), text.to_owned())], &RUST);
    assert_eq!(found("src/lib.rs"), ["src/lib.rs: a"]);
    assert!(found("src/testing.rs").is_empty());
}
