//! Tests of the suite's parts, and of its page.

use serde_json::{Value, json};

use super::*;

fn suite(folder: &Path) -> Suite {
    let minute = Duration::from_secs(60);
    Suite {
        binary: PathBuf::new(),
        folder: folder.into(),
        cell: minute,
        long: minute,
        seed: 1,
        nodes: 3,
        only: Vec::new(),
        part: Part::WHOLE,
    }
}

/// Stores a valid run with two kills, changed by `edit`. All such runs overlap in time.
fn store_run(suite: &Suite, name: &str, edit: impl FnOnce(&mut Value)) {
    let kill = |seconds: f64| json!({"fault": "kill", "without_service_s": seconds});
    let mut outcome = json!({
        "valid": "true", "void": [], "skipped": [], "faults": [kill(2.5), kill(0.25)],
        "operations": 100, "ok": 80, "reads": {"all": 30, "failed": 1},
        "verdict": crate::check::Verdict::default(),
    });
    edit(&mut outcome);
    let folder = suite.folder.join(name);
    std::fs::create_dir(&folder).unwrap();
    std::fs::write(folder.join("results.json"), outcome.to_string()).unwrap();
    let origin = Origin {
        build: "boxoffice 0.2.0 (0123456789abcd)".into(),
        machine: "2 cores".into(),
        command: "jepsen suite".into(),
        from_ms: 1,
        to_ms: 2,
    };
    origin.write(&folder).unwrap();
}

#[test]
fn the_parts_have_every_run_once() {
    let suite = suite(Path::new(""));
    let names = |part: &str| {
        Vec::from_iter(part.parse::<Part>().unwrap().select(suite.cells()).map(|cell| cell.name))
    };
    let [mut whole, mut parts] = [names("1/1"), ["1/3", "2/3", "3/3"].map(names).concat()];
    whole.sort();
    whole.dedup();
    parts.sort();
    assert_eq!(parts, whole);
    for wrong in ["0/3", "4/3", "1/0", "3", "a/b", ""] {
        assert!(wrong.parse::<Part>().is_err(), "{wrong}");
    }
}

#[test]
fn the_page_calls_no_run_valid_that_proves_nothing() {
    let folder = tempfile::tempdir().unwrap();
    let suite = suite(folder.path());
    let shows = |expected: WorstResult, lines: &[&str]| {
        let (page, worst) = suite.page().unwrap();
        lines.iter().for_each(|line| assert!(page.contains(line), "no {line:?} in:\n{page}"));
        assert_eq!(worst, expected);
    };

    store_run(&suite, "seat-kill", |_| {});
    store_run(&suite, "seat-crash-point", |run| {
        run["skipped"] = json!(["no test build"]);
        run["verdict"]["unknown"] = json!(["it never happened"]);
    });
    shows(
        WorstResult::Valid,
        &[
            "| seat-kill | kill | valid | 100, 80 | 2 | 2.5 s | 30, 1 | 01234567 |",
            "- seat-crash-point, skipped: no test build",
            "| seat-pause | | **not run** |",
            "| 2 | boxoffice 0.2.0 (0123456789abcd) | 2 cores | `jepsen suite` |",
            "Up to 2 runs went on at once",
        ],
    );

    store_run(&suite, "seat-ring", |run| run["void"] = json!(["no effect"]));
    store_run(&suite, "seat-wipe", |run| run["verdict"]["unknown"] = json!(["no final read"]));
    let lines = ["- seat-ring, void: no effect", "- seat-wipe, unknown: no", "| valid | 1 |"];
    shows(WorstResult::Unknown, &lines);

    std::fs::create_dir(folder.path().join("seat-pause")).unwrap();
    std::fs::write(folder.path().join("seat-pause").join(FAILED), "no start\nlog").unwrap();
    shows(WorstResult::Failed, &["- seat-pause, failed: no start\n"]);

    store_run(&suite, "sale-kill", |run| {
        run["skipped"] = json!(["another fault"]);
        run["verdict"]["anomalies"] = json!([{"name": "twice", "detail": "seat 1", "ops": []}]);
    });
    shows(WorstResult::Anomaly, &["- sale-kill, anomaly: twice: seat 1"]);
}
