//! `boxoffice-bench rush --local`: a whole on-sale on nodes that the command starts itself. Its own
//! checks decide whether it succeeded.

use std::path::Path;
use std::process::Stdio;
use std::sync::{Mutex, PoisonError};

use boxoffice_tests::budget::{Load, permit};
use boxoffice_tests::cluster::{has_program, skip};
use boxoffice_tests::{binary, process};
use serde_json::Value;

const PEOPLE: &str = "20000";
const SEATS: &str = "900";

const CHECKS: [&str; 13] = [
    "joins",
    "draw",
    "admission",
    "threshold",
    "order of arrival",
    "seats",
    "payments",
    "prices",
    "touts",
    "sale",
    "replicas",
    "costs",
    "responses",
];

#[test]
#[ignore = "long campaign"]
fn an_on_sale_passes_every_check_although_a_leader_is_killed() {
    let _permit = permit(Load::Heavy);
    let folder =
        tempfile::Builder::new().prefix("rush-").tempdir_in(binary::scratch()).expect("a folder");
    let report = folder.path().join("report.html");
    let fault = "kill-leader@join:50%";
    let run = rush(
        folder.path(),
        &[
            "--people",
            PEOPLE,
            "--seats",
            SEATS,
            "--fault",
            fault,
            "--report",
            &report.to_string_lossy(),
        ],
    );

    let checks = run["checks"].as_array().expect("a list");
    assert_eq!(
        checks.iter().map(|check| check["name"].as_str().unwrap_or_default()).collect::<Vec<_>>(),
        CHECKS
    );
    assert!(
        checks.iter().all(|check| check["checked"].as_u64() > Some(0) && check["violated"] == 0),
        "{run}"
    );
    assert_eq!(run["sold"].as_u64(), SEATS.parse().ok());
    let happened = |text: &str| {
        run["marks"]
            .as_array()
            .into_iter()
            .flatten()
            .any(|mark| mark["text"].as_str().unwrap_or_default().contains(text))
    };
    assert!(happened("was killed") && happened("was started again"), "{run}");
    let page = std::fs::read_to_string(&report).expect("the report is written");
    assert!(page.contains("Every check passed.") && page.contains("<svg"), "{page}");
}

#[test]
#[ignore = "long campaign"]
fn people_come_by_the_front_door_although_a_front_node_and_a_leader_are_killed() {
    if !has_program("nginx") {
        return skip("nginx", "install nginx, and add its folder (/usr/sbin) to PATH");
    }
    let _permit = permit(Load::Heavy);
    let folder = tempfile::tempdir_in(binary::scratch()).expect("a folder");
    let words = "--front-door --front-nodes 2 --people 1500 --seats 100 --connections 100 \
                 --fault kill-front@join:30% --fault kill-leader@sold:20%";
    let run = rush(folder.path(), &Vec::from_iter(words.split(' ')));
    assert_eq!(run["sold"], 100);
    assert!(run["requests"]["join"]["count"].as_u64() >= Some(1_500));
}

/// There are more seats than people want, so those who join again get another turn.
#[test]
#[ignore = "long campaign"]
fn touts_who_get_further_turns_stay_within_the_limit() {
    let _permit = permit(Load::Heavy);
    let folder =
        tempfile::Builder::new().prefix("rush-").tempdir_in(binary::scratch()).expect("a folder");
    let run = rush(folder.path(), &["--people", "200", "--seats", SEATS, "--speed", "300"]);
    let count = |name: &str| run["touts"][name].as_u64().expect("a number");
    assert_eq!(count("entered"), 8, "{run}");
    assert!(
        ["further_turns", "refused_holds", "refused_moves"]
            .into_iter()
            .all(|name| count(name) >= 8),
        "{run}"
    );
}

/// The result of a run that passed every check.
fn rush(folder: &Path, arguments: &[&str]) -> Value {
    // Every run uses the same ports.
    static PORTS: Mutex<()> = Mutex::new(());
    let _ports = PORTS.lock().unwrap_or_else(PoisonError::into_inner);
    let mut command = binary::bench();
    command.args(["rush", "--output", "json"]).args(arguments);
    command.arg("--local").arg(folder.join("nodes")).env_remove("BOXOFFICE_CONFIG");
    command.stdin(Stdio::null()).stdout(Stdio::piped()).stderr(Stdio::piped());
    let output = process::spawn(command)
        .and_then(std::process::Child::wait_with_output)
        .expect("the command runs");
    let text = String::from_utf8_lossy(&output.stdout);
    assert!(output.status.success(), "{text}\n{}", String::from_utf8_lossy(&output.stderr));
    let run: Value = serde_json::from_str(&text).expect("one JSON object");
    println!("{run}");
    run
}
