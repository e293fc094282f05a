//! Checks the catalog and the search index: drafts are never shown, acknowledged changes are in the
//! catalog, and in the end every node finds what the catalog has.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::Value;

use super::{Anomaly, Verdict};
use crate::history::{Kind, Op};

/// The writes to one event.
#[derive(Default)]
struct EventWrites<'a> {
    /// The earliest time at which it may have been public.
    public_from: Option<u64>,
    /// The names that it may have in the end: the last acknowledged one, and all later ones with an
    /// unknown outcome.
    words: Vec<&'a str>,
    /// Whether its publication was acknowledged, and its cancellation.
    published: bool,
    cancelled: bool,
}

/// Checks the operations on events.
pub fn check(ops: &[Op]) -> Verdict {
    let mut verdict = Verdict::default();
    let stories = writes_by_event(ops);
    for op in ops.iter().filter(|op| {
        ["search", "show"].contains(&op.f.as_str())
            && op.end == Kind::Ok
            && op.got["name"].is_string()
    }) {
        let event = op.asked["event"].as_str().unwrap_or_default();
        let early = stories
            .get(event)
            .is_none_or(|story| story.public_from.is_none_or(|from| op.to < from));
        if early || op.got["state"] == "draft" {
            let detail = format!("{} shows {event} before any client asked to publish it", op.f);
            verdict.anomalies.push(Anomaly::new("draft_shown", detail, vec![op.index]));
        }
    }

    let mut looked = BTreeSet::new();
    for op in ops.iter().filter(|op| op.f == "final" && op.end == Kind::Ok) {
        let event = op.got["event"].as_str().unwrap_or_default();
        looked.insert(event);
        verdict.count("events compared on all nodes", 1);
        if let Some(detail) = disagreement(&op.got) {
            verdict.anomalies.push(Anomaly::new(
                "search_did_not_converge",
                format!("{event}: {detail}"),
                vec![op.index],
            ));
        }
        if let Some(detail) =
            stories.get(event).and_then(|story| lost_change(story, &op.got["catalog"]))
        {
            verdict.anomalies.push(Anomaly::new(
                "lost_change",
                format!("{event}: {detail}"),
                vec![op.index],
            ));
        }
    }

    let missed = stories.keys().filter(|event| !looked.contains(**event)).count();
    if missed > 0 || stories.is_empty() {
        verdict
            .unknown
            .push(format!("{missed} of {} events were not checked at the end", stories.len()));
    }
    verdict.add(super::realtime::check(ops));
    verdict.anomalies.truncate(20);
    verdict
}

fn writes_by_event(ops: &[Op]) -> BTreeMap<&str, EventWrites<'_>> {
    let mut stories: BTreeMap<&str, EventWrites> = BTreeMap::new();
    for op in ops {
        let is_made = op.f == "make" && op.end == Kind::Ok;
        let event = if is_made { &op.got["event"] } else { &op.asked["event"] };
        let Some(event) = event
            .as_str()
            .filter(|_| is_made || ["publish", "rename", "cancel"].contains(&op.f.as_str()))
        else {
            continue;
        };
        let story = stories.entry(event).or_default();
        let word = op.asked["word"].as_str();
        let happened = op.end == Kind::Ok;
        match op.f.as_str() {
            "make" => {
                story.words.extend(word);
                story.published = op.asked["draft"] != true;
                story.public_from = story.published.then_some(op.from);
            }
            "rename" if op.end != Kind::Fail => {
                if happened {
                    story.words.clear();
                }
                story.words.extend(word);
            }
            "publish" if op.end != Kind::Fail => {
                story.public_from =
                    Some(story.public_from.map_or(op.from, |from| from.min(op.from)));
                story.published |= happened;
            }
            "cancel" => story.cancelled |= happened,
            _ => {}
        }
    }
    stories
}

/// An acknowledged change that is not in the catalog.
fn lost_change(story: &EventWrites, catalog: &Value) -> Option<String> {
    let name = catalog["name"].as_str().unwrap_or_default();
    let status = catalog["state"].as_str().unwrap_or_default();
    if !story.words.contains(&name) {
        return Some(format!("its name is {name}, expected {:?}", story.words));
    }
    if story.published && status == "draft" {
        return Some("it was published, but is a draft".into());
    }
    (story.cancelled && status != "cancelled").then(|| format!("it was cancelled, but is {status}"))
}

/// Whether the final state of an event is correct.
pub fn matches_history(ops: &[Op], seen: &Value) -> bool {
    let story = seen["event"].as_str().and_then(|event| writes_by_event(ops).remove(event));
    disagreement(seen).is_none()
        && story.is_none_or(|story| lost_change(&story, &seen["catalog"]).is_none())
}

/// The difference between the catalog and what nodes find, if there is one.
fn disagreement(seen: &Value) -> Option<String> {
    let name = &seen["catalog"]["name"];
    let status = seen["catalog"]["state"].as_str().unwrap_or_default();
    let views = seen["views"].as_array().map(Vec::as_slice).unwrap_or_default();
    if views.is_empty() || !name.is_string() {
        return Some("no node was asked".into());
    }

    for line in views {
        let node = &line["node"];
        let word = &line["word"];
        let found = &line["found"];
        if !found.is_object() {
            return Some(format!("node {node} does not respond to a search"));
        }
        let hit = &found["name"];
        // Searches may omit an event that is over, or show it with its status.
        let is_right = match status {
            "draft" => hit.is_null(),
            "cancelled" => hit.is_null() || found["state"] == "cancelled",
            _ if word == name => hit == name && found["state"] == status,
            _ => hit.is_null() || hit == name,
        };
        if !is_right {
            return Some(format!(
                "node {node} finds {found} for {word}, but the catalog has {name}, {status}"
            ));
        }
    }
    None
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[derive(Default)]
    struct HistoryBuilder(Vec<Op>);

    impl HistoryBuilder {
        fn op(mut self, f: &str, asked: Value, end: Kind, got: Value) -> Self {
            let index = self.0.len() as u64;
            let to = if end == Kind::Info { u64::MAX } else { index * 10 + 5 };
            self.0.push(Op {
                index,
                process: 0,
                f: f.into(),
                asked,
                from: index * 10,
                to,
                end,
                got,
                position: None,
                error: None,
            });
            self
        }

        fn made(draft: bool) -> Self {
            Self::default().op(
                "make",
                json!({"word": "one", "draft": draft}),
                Kind::Ok,
                json!({"event": "e"}),
            )
        }

        fn wrote(self, f: &str, end: Kind) -> Self {
            self.op(f, json!({"event": "e", "word": "two"}), end, json!({}))
        }

        fn shown(self, f: &str, name: Value, status: &str) -> Self {
            self.op(
                f,
                json!({"event": "e", "word": name}),
                Kind::Ok,
                json!({"name": name, "state": status}),
            )
        }

        fn ends(self, name: &str, status: &str, found: Value) -> Vec<String> {
            let views = json!([{"node": 1, "word": name, "found": found}]);
            let got =
                json!({"event": "e", "catalog": {"name": name, "state": status}, "views": views});
            let ops = self.op("final", json!({"event": "e"}), Kind::Ok, got).0;
            check(&ops).anomalies.into_iter().map(|anomaly| anomaly.name).collect()
        }
    }

    fn hit(name: &str, status: &str) -> Value {
        json!({"name": name, "state": status})
    }

    #[test]
    fn a_published_and_renamed_event_is_good() {
        let tale = HistoryBuilder::made(true)
            .shown("search", Value::Null, "")
            .wrote("publish", Kind::Ok)
            .shown("show", json!("one"), "published")
            .wrote("rename", Kind::Ok);
        assert_eq!(tale.ends("two", "published", hit("two", "published")), Vec::<String>::new());
    }

    #[test]
    fn a_draft_that_is_shown_is_found() {
        let tale = || HistoryBuilder::made(true).shown("search", json!("one"), "draft");
        assert_eq!(tale().ends("one", "draft", json!({"name": null})), ["draft_shown"]);
        let early = HistoryBuilder::made(true)
            .shown("show", json!("one"), "published")
            .wrote("publish", Kind::Ok);
        assert_eq!(early.ends("one", "published", hit("one", "published")), ["draft_shown"]);
        assert_eq!(
            HistoryBuilder::made(true).ends("one", "draft", hit("one", "draft")),
            ["search_did_not_converge"]
        );
    }

    #[test]
    fn an_event_with_an_unknown_publication_may_be_shown() {
        let tale = HistoryBuilder::made(true).wrote("publish", Kind::Info).shown(
            "show",
            json!("one"),
            "published",
        );
        assert_eq!(tale.ends("one", "published", hit("one", "published")), Vec::<String>::new());
    }

    #[test]
    fn a_stale_index_is_found() {
        assert_eq!(
            HistoryBuilder::made(false).ends("one", "published", json!({"name": null})),
            ["search_did_not_converge"]
        );
        let renamed = || HistoryBuilder::made(false).wrote("rename", Kind::Ok);
        assert_eq!(
            renamed().ends("two", "published", hit("one", "published")),
            ["search_did_not_converge"]
        );
        assert_eq!(
            HistoryBuilder::made(false).ends("one", "published", Value::Null),
            ["search_did_not_converge"]
        );
    }

    #[test]
    fn lost_changes_are_found() {
        let renamed = || HistoryBuilder::made(false).wrote("rename", Kind::Ok);
        assert_eq!(renamed().ends("one", "published", hit("one", "published")), ["lost_change"]);
        let published = HistoryBuilder::made(true).wrote("publish", Kind::Ok);
        assert_eq!(published.ends("one", "draft", json!({"name": null})), ["lost_change"]);
        let over = HistoryBuilder::made(false).wrote("cancel", Kind::Ok);
        assert_eq!(over.ends("one", "published", hit("one", "published")), ["lost_change"]);
    }

    #[test]
    fn an_event_without_a_final_read_is_not_judged() {
        assert_eq!(check(&HistoryBuilder::made(false).0).unknown.len(), 1);
        assert_eq!(check(&[]).unknown.len(), 1);
    }
}
