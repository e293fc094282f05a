//! The Markdown files: their links resolve, a reader can find every page, and a script takes their
//! pictures.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::Path;
use std::process::Command;

use super::source::{files, none, read, root};

/// The page from which all others in its folder must be reachable.
const START: &str = "docs/README.md";
/// Has a line that starts with `picture("NAME"` for each file `NAME.png` in [`IMAGES`].
const PICTURES: &str = "web/browser/pictures.mjs";
const IMAGES: &str = "docs/images";

#[test]
fn every_link_resolves() {
    check_links(&root(), &pages());
}

#[test]
#[ignore = "campaign"]
fn every_link_in_the_archive_of_a_release_resolves() {
    let folder = tempfile::tempdir().expect("a folder");
    let script = r#""$0"/scripts/archive all.tar.gz "$0"/LICENSE && tar -xzf all.tar.gz"#;
    let status = Command::new("sh").args(["-c", script]).arg(root()).current_dir(&folder).status();
    assert!(status.expect("the shell runs").success());
    let packed =
        |path: String| Some((path.clone(), fs::read_to_string(folder.path().join(path)).ok()?));
    let pages = BTreeMap::from_iter(pages().into_keys().filter_map(packed));
    assert!(pages[START].contains("](first-steps.md)"), "links within the archive stay");
    check_links(folder.path(), &pages);
}

fn check_links(folder: &Path, pages: &BTreeMap<String, String>) {
    let mut complaints = Vec::new();
    for (path, text) in pages {
        for (target, anchor) in links(path, text) {
            if !folder.join(&target).exists() {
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

/// Released programs name these sections, so their headings stay when their text moves.
#[test]
fn the_sections_that_releases_print_exist() {
    let pages = pages();
    for (page, anchor) in [
        ("docs/archive.md", "a-file-is-lost"),
        ("docs/backup.md", "a-broken-invariant"),
        ("docs/backup.md", "backups-fail"),
        ("docs/backup.md", "with-shards"),
        ("docs/emergencies.md", "a-majority-is-lost-for-good"),
        ("docs/members.md", "a-dead-node"),
        ("docs/one-server.md", "grow-to-three-nodes"),
        ("docs/operations.md", "a-halted-group"),
        ("docs/operations.md", "damaged-files"),
        ("docs/operations.md", "replicas-that-differ"),
        ("docs/payments.md", "monitoring"),
    ] {
        assert!(has_anchor(&pages[page], anchor), "{page} has no heading #{anchor}");
    }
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
fn the_script_takes_exactly_the_pictures_that_pages_show() {
    let shown: BTreeSet<String> =
        pages().iter().flat_map(|(path, text)| pictures(path, text)).collect();
    let taken: BTreeSet<String> = read(&root().join(PICTURES))
        .lines()
        .filter_map(|line| line.strip_prefix("picture(\"")?.split_once('"'))
        .map(|(name, _)| format!("{IMAGES}/{name}.png"))
        .collect();
    let stored: BTreeSet<String> = fs::read_dir(root().join(IMAGES))
        .expect("the folder is there")
        .map(|entry| entry.expect("a readable folder").file_name())
        .map(|name| format!("{IMAGES}/{}", name.display()))
        .collect();

    let mut complaints = Vec::new();
    for path in shown.difference(&taken) {
        complaints.push(format!("{path}: a page shows it, so add it to {PICTURES}"));
    }
    for path in taken.difference(&stored) {
        complaints.push(format!("{path} does not exist: run scripts/pictures"));
    }
    for path in taken.union(&stored).filter(|path| !shown.contains(*path)) {
        complaints.push(format!("{path}: no page shows it, so delete it, also in {PICTURES}"));
    }
    none(&complaints);
}

#[test]
fn pictures_are_found_in_markdown_and_in_html() {
    let text = "![a](b.png) [c](d.md) <img alt=\"e\" src=\"../f.png\">\n```\n![g](h.png)\n```";
    assert_eq!(pictures("docs/a.md", text), ["docs/b.png", "f.png"]);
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

/// The files that a page shows with `![]()` or `<img>`, as paths from the root.
fn pictures(page: &str, text: &str) -> Vec<String> {
    let mut found = Vec::new();
    for (start, before, after) in [("![", "](", ')'), ("<img ", "src=\"", '"')] {
        let targets = prose(text)
            .flat_map(|line| line.split(start).skip(1))
            .filter_map(|rest| rest.split_once(before)?.1.split_once(after));
        found.extend(targets.map(|(file, _)| resolve(page, file)));
    }
    found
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
