//! The Markdown files: their links resolve, and a reader can find every page.

use std::collections::{BTreeMap, BTreeSet};

use super::source::{files, none, root};

/// The page from which all others in its folder must be reachable.
const START: &str = "docs/README.md";

#[test]
fn every_link_resolves() {
    let pages = pages();
    let mut complaints = Vec::new();
    for (path, text) in &pages {
        for (target, anchor) in links(path, text) {
            if !root().join(&target).exists() {
                complaints.push(format!("{path}: {target} does not exist"));
            } else if let Some(anchor) = anchor
                .filter(|anchor| !pages.get(&target).is_some_and(|page| has_anchor(page, anchor)))
            {
                complaints.push(format!("{path}: {target} has no heading #{anchor}"));
            }
        }
    }
    none(&complaints);
}

#[test]
fn every_page_is_reachable_from_the_start_page() {
    let mut unreached = pages();
    unreached.retain(|path, _| path.starts_with("docs/"));
    let mut next = BTreeSet::from([START.to_owned()]);
    while let Some(path) = next.pop_first() {
        if let Some(text) = unreached.remove(&path) {
            next.extend(links(&path, &text).into_iter().map(|(target, _)| target));
        }
    }
    none(
        &unreached
            .keys()
            .map(|path| format!("{path}: no link leads here from {START}"))
            .collect::<Vec<_>>(),
    );
}

#[test]
fn links_and_anchors_are_read_as_a_browser_reads_them() {
    let text = "## 1. The `seat` map\n[a](../b.md#c), [d](https://e.example), [f](#g)\n```\n\
                # [h](i.md)\n```";
    let expected = [("b.md".to_owned(), Some("c")), ("docs/a.md".to_owned(), Some("g"))];
    assert_eq!(links("docs/a.md", text), expected);
    assert!(has_anchor(text, "1-the-seat-map") && !has_anchor(text, "himd"));
}

/// The text of every Markdown file, by its path.
fn pages() -> BTreeMap<String, String> {
    files("", &["md"]).into_iter().collect()
}

/// The lines outside code blocks.
fn prose(text: &str) -> impl Iterator<Item = &str> {
    text.split("```").step_by(2).flat_map(str::lines)
}

/// The relative links of a page, as (path from the root, anchor).
fn links<'a>(page: &str, text: &'a str) -> Vec<(String, Option<&'a str>)> {
    let targets = prose(text)
        .flat_map(|line| line.split("](").skip(1))
        .filter_map(|rest| Some(rest.split_once(')')?.0));
    let split = |target: &'a str| {
        target.split_once('#').map_or((target, None), |(file, anchor)| (file, Some(anchor)))
    };
    targets
        .filter(|target| !target.contains(':'))
        .map(split)
        .map(|(file, anchor)| (resolve(page, file), anchor))
        .collect()
}

/// The path from the root of a file that `page` links to. An empty name means the page itself.
fn resolve(page: &str, file: &str) -> String {
    let mut parts: Vec<&str> = page.split('/').collect();
    if !file.is_empty() {
        parts.pop();
        for part in file.split('/') {
            if part != ".." || parts.pop().is_none() {
                parts.push(part);
            }
        }
    }
    parts.join("/")
}

/// Whether a heading has this anchor, by GitHub's rule: lower case, hyphens for spaces, no
/// punctuation.
fn has_anchor(text: &str, anchor: &str) -> bool {
    prose(text).filter(|line| line.starts_with('#')).any(|heading| {
        let title = heading.trim_start_matches('#').trim().to_lowercase().replace(' ', "-");
        title
            .chars()
            .filter(|letter| letter.is_alphanumeric() || matches!(letter, '-' | '_'))
            .eq(anchor.chars())
    })
}
