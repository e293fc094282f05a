//! A function whose name reads as a question returns a `bool` and changes nothing. One that refuses is named `check_...`, and one that
//! records something `mark_...`.

use super::source::{none, rust_files, without_comment};

const QUESTIONS: [&str; 4] = ["is_", "has_", "may_", "can_"];

/// What is wrong with a signature, given from the function's name up to its body.
fn problem(signature: &str) -> Option<&'static str> {
    if signature.starts_with("must_") {
        return Some("name it check_...");
    }
    if !QUESTIONS.iter().any(|question| signature.starts_with(question)) {
        return None;
    }
    if signature.contains("&mut self") {
        return Some("a question must not take &mut self");
    }
    let returned = signature.rsplit_once(") -> ").map_or("", |(_, returned)| returned.trim());
    let is_bool = returned == "bool" || returned.ends_with("<bool>") || returned.contains("Result<bool, ");
    (!is_bool).then_some("a question must return a bool")
}

/// The signatures of a file's functions, except those of tests, whose names are sentences.
fn signatures(text: &str) -> Vec<String> {
    let code = text.lines().map(without_comment).collect::<Vec<_>>().join("\n") + "\n";
    let is_test = |at: usize| code[..at].rsplit('\n').take(3).any(|line| line.contains("#[test]") || line.contains("#[tokio::test"));
    let starts = code.match_indices("fn ").map(|(at, _)| at).filter(|&at| !is_test(at));
    let signature = |rest: &str| rest[..[" {", ";\n", "\nwhere"].iter().filter_map(|end| rest.find(end)).min().unwrap_or(0)].to_owned();
    starts.map(|at| signature(&code[at + 3..])).collect()
}

#[test]
fn questions_return_a_bool_and_change_nothing() {
    let mut complaints = Vec::new();
    for (path, text) in rust_files().iter().filter(|(path, _)| !path.starts_with("tests/it/tidy/")) {
        complaints.extend(signatures(text).iter().filter_map(|signature| Some(format!("{path}: {signature}: {}", problem(signature)?))));
    }
    none(&complaints);
}

#[test]
fn misleading_names_are_found() {
    let count = |text: &str| signatures(text).iter().filter_map(|signature| problem(signature)).count();
    assert_eq!(count("fn has_chosen(&mut self) -> bool {\n}"), 1);
    assert_eq!(count("fn may_hold(\n    &self,\n) -> Result<(), Rejection>;\n"), 1);
    assert_eq!(count("fn is_due(ask: impl Fn() -> bool) {\n}"), 1);
    assert_eq!(count("fn is_open(&self, id: [u8; 16]) -> bool {\n}\nfn is_up(&self) -> io::Result<bool> {\n}"), 0);
    assert_eq!(count("#[test]\nfn can_be_read_again() {\n}"), 0);
}
