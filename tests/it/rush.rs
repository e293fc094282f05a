//! `boxoffice rush --own`: a whole on-sale on nodes that the command starts itself. Its own checks decide whether it succeeded.

use std::process::{Command, Stdio};

use boxoffice_tests::budget::permit;
use boxoffice_tests::{binary, process};
use serde_json::Value;

const PEOPLE: &str = "20000";
const SEATS: &str = "900";

const CHECKS: [&str; 11] =
    ["joins", "draw", "admission", "threshold", "order of arrival", "seats", "payments", "sale", "replicas", "costs", "responses"];

#[test]
#[ignore = "campaign"]
fn an_on_sale_passes_every_check_although_a_leader_is_killed() {
    let _permit = permit();
    let folder = tempfile::Builder::new().prefix("rush-").tempdir_in(binary::scratch()).expect("a folder");
    let report = folder.path().join("report.html");
    let mut command = Command::new(binary::boxoffice());
    command.args(["rush", "--people", PEOPLE, "--seats", SEATS]);
    command.args(["--fault", "kill-leader@join:50%", "--output", "json"]).arg("--report").arg(&report);
    command.arg("--own").arg(folder.path().join("nodes")).env_remove("BOXOFFICE_CONFIG");
    command.stdin(Stdio::null()).stdout(Stdio::piped()).stderr(Stdio::piped());
    let output = process::spawn(command).and_then(std::process::Child::wait_with_output).expect("the command runs");
    let text = String::from_utf8_lossy(&output.stdout);
    assert!(output.status.success(), "{text}\n{}", String::from_utf8_lossy(&output.stderr));
    let run: Value = serde_json::from_str(&text).expect("one JSON object");
    println!("{run}");

    let checks = run["checks"].as_array().expect("a list");
    assert_eq!(checks.iter().map(|check| check["name"].as_str().unwrap_or_default()).collect::<Vec<_>>(), CHECKS);
    assert!(checks.iter().all(|check| check["checked"].as_u64() > Some(0) && check["violated"] == 0), "{run}");
    assert_eq!(run["sold"].as_u64(), SEATS.parse().ok());
    let happened =
        |text: &str| run["marks"].as_array().into_iter().flatten().any(|mark| mark["text"].as_str().unwrap_or_default().contains(text));
    assert!(happened("was killed") && happened("was started again"), "{run}");
    let page = std::fs::read_to_string(&report).expect("the report is written");
    assert!(page.contains("Every check passed.") && page.contains("<svg"), "{page}");
}
