//! The web page in a real browser, and its modules under Node.js. The tests are skipped with a message if these are not installed.

use std::path::{Path, PathBuf};
use std::process::Command;

use boxoffice_tests::binary::source_tree;
use boxoffice_tests::cluster::{has_program, skip};
use boxoffice_tests::http::{Client, TIMEOUT};
use boxoffice_tests::people::{PASSWORD, new_email, organiser};
use boxoffice_tests::queue::code_in;
use boxoffice_tests::shop::{self, Terms};
use serde_json::json;

use crate::shared::{cluster, coordinator};

#[test]
fn the_pages_modules_pass_their_tests() {
    if !has_program("node") {
        return skip("node", "install Node.js");
    }
    let output = Command::new("node").args(["--test", "api/page/test/"]).current_dir(source_tree()).output().expect("node runs");
    let text = String::from_utf8_lossy(&output.stdout);
    assert!(output.status.success(), "{text}\n{}", String::from_utf8_lossy(&output.stderr));
    assert!(!text.contains("# tests 0") && !text.contains("tests 0\n"), "no test was found: {text}");
}

#[test]
fn a_skipped_test_says_what_to_install() {
    let name = "browser::the_pages_modules_pass_their_tests";
    let mut command = Command::new(std::env::current_exe().expect("the operating system knows this executable"));
    command.args(["--exact", name]).env("PATH", "").env_remove("BOXOFFICE_REQUIRE").env_remove("RUST_TEST_NOCAPTURE");
    let errors = String::from_utf8_lossy(&command.output().expect("the test runs").stderr).into_owned();
    assert!(errors.contains(&format!("SKIPPED {name}: install Node.js")), "{errors}");
}

/// The folder of the browser tests, if they can run here.
fn flows() -> Option<PathBuf> {
    let folder = source_tree().join("tests/browser");
    if !has_program("chromium") || !has_program("node") {
        skip("chromium", "install Node.js and Chromium, then run npm ci in tests/browser");
    } else if !folder.join("node_modules").exists() {
        skip("chromium", "run npm ci in tests/browser");
    } else {
        return Some(folder);
    }
    None
}

/// Runs a browser test at a node of the shared cluster.
fn run(flows: &Path, script: &str, node: u64, variables: &[(&str, &str)]) {
    let output = Command::new("node")
        .arg(script)
        .current_dir(flows)
        .env("BASE_URL", cluster().url(node))
        .env("TIMEOUT_MS", "120000")
        .envs(variables.iter().copied())
        .output()
        .expect("node runs");
    let (out, err) = (String::from_utf8_lossy(&output.stdout), String::from_utf8_lossy(&output.stderr));
    assert!(output.status.success(), "{out}\n{err}");
    println!("{out}");
}

#[tokio::test]
async fn the_documentation_can_be_read_offline() {
    let Some(flows) = flows() else { return };
    run(&flows, "docs.mjs", 1, &[]);
}

#[tokio::test]
async fn a_person_waits_and_enters_in_the_browser() {
    let Some(flows) = flows() else { return };
    let (staff, olga) = organiser(cluster(), 1).await;
    let event = shop::put_on_sale(&staff, &Terms::free(40)).await;
    let (path, email) = (format!("/event/{event}/queue"), new_email("ada"));
    let step = |name: &str, person: &[(&str, &str)]| {
        run(&flows, "wait.mjs", 3, &[person, &[("EVENT", event.as_str()), ("STEP", name)]].concat());
    };
    let account = [("EMAIL", olga.email.as_str()), ("PASSWORD", PASSWORD)];
    step("create", &account);
    let _ = staff.post(&format!("{path}/pass"), &json!({"email": email})).await.expect(202);
    let message = cluster().email_with(&email, "Your code for the queue").await.expect("an e-mail");
    let person = [("EMAIL", email.as_str()), ("CODE", code_in(&message).expect("a code"))];
    step("join", &person);
    step("drain", &account);
    let visitor = Client::at(&cluster().url(3));
    shop::eventually("everyone may enter", TIMEOUT, async || {
        let state = visitor.get(&path).await.expect(200);
        (state["state"] == "drained").then_some(())
    })
    .await;
    step("enter", &person);
}

#[tokio::test]
async fn a_person_books_a_seat_in_the_browser() {
    let Some(flows) = flows() else { return };
    let terms = Terms { name: "Browser Night".into(), ..Terms::free(120).priced(1500) };
    let event = shop::put_on_sale(&coordinator(), &terms).await;
    // The page searches only once, so the event must already be in the index.
    let visitor = Client::at(&cluster().url(2));
    shop::eventually("the node finds the event", TIMEOUT, async || {
        let page = visitor.get("/event/search/browser%20night").await.expect(200);
        page["data"].as_array().expect("a list").iter().any(|found| found["id"] == event.as_str()).then_some(())
    })
    .await;
    run(&flows, "flow.mjs", 2, &[("EVENT", &terms.name)]);
}
