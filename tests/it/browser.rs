//! The web page in a real browser, and its modules under Node.js. The tests are skipped with a
//! message if these are not installed.

use std::os::unix::fs::symlink;
use std::path::{Path, PathBuf};
use std::process::Command;

use boxoffice_tests::binary::{boxoffice, source_tree};
use boxoffice_tests::budget::{Load, permit, start_stopwatch};
use boxoffice_tests::cluster::{Cluster, Options};
use boxoffice_tests::people::{PASSWORD, organiser};
use boxoffice_tests::requirements::{has_program, has_version, skip};

/// Whether a usable Node.js is installed. If not, reports the test as skipped.
fn require_node() -> bool {
    let is_usable = has_version("node", [26, 0]);
    if !is_usable {
        skip("node", "install Node.js 26 or newer");
    }
    is_usable
}

#[test]
fn the_pages_modules_pass_their_tests() {
    if !require_node() {
        return;
    }
    start_stopwatch();
    let output = Command::new("node")
        .args(["--test", "--test-timeout=300000", "--test-reporter=tap", "web/test/*.test.mjs"])
        .current_dir(source_tree())
        .output()
        .expect("node runs");
    let text = String::from_utf8_lossy(&output.stdout);
    assert!(output.status.success(), "{text}\n{}", String::from_utf8_lossy(&output.stderr));
    assert!(text.contains("\nok "), "no test was found");
}

#[test]
fn a_test_says_what_to_install_if_a_tool_is_missing_or_too_old() {
    let name = "browser::the_pages_modules_pass_their_tests";
    let programs = tempfile::tempdir().expect("a folder");
    let assert_skipped = || {
        let output = Command::new(std::env::current_exe().expect("the path of this executable"))
            .args(["--exact", name])
            .env("PATH", programs.path())
            .env_remove("BOXOFFICE_REQUIRE")
            .env_remove("RUST_TEST_NOCAPTURE")
            .output()
            .expect("the test runs");
        let errors = String::from_utf8_lossy(&output.stderr);
        assert!(errors.contains(&format!("SKIPPED {name}: install Node.js")), "{errors}");
    };
    assert_skipped();

    // Our own version is far below 26.
    symlink(boxoffice(), programs.path().join("node")).expect("a link");
    assert_skipped();
}

/// The folder of the browser tests, if they can run here.
fn browser_tests() -> Option<PathBuf> {
    let folder = source_tree().join("web");
    if !has_program("chromium") || !has_program("npm") {
        skip("chromium", "install Node.js and Chromium, then run npm ci in web");
    } else if !folder.join("node_modules").exists() {
        skip("chromium", "run npm ci in web");
    } else if require_node() {
        return Some(folder);
    }
    None
}

#[tokio::test]
async fn a_guest_buys_in_a_browser() {
    run_one_scenario("browser:purchase", "phone: a guest finds an event").await;
}

#[tokio::test]
#[ignore = "campaign"]
async fn an_organiser_puts_an_event_on_sale_in_a_browser() {
    run_one_scenario("browser:console", "the first admin").await;
}

#[tokio::test]
#[ignore = "long campaign"]
async fn shop_console_and_gate_work_in_a_browser() {
    if !has_program("oathtool") {
        skip("oathtool", "install oathtool for the scenario of the second factor");
    }
    run_scenarios("browser").await;
}

#[tokio::test]
#[ignore = "long campaign"]
async fn a_ticket_is_bought_and_scanned_in_webkit() {
    if !["WebKitWebDriver", "xvfb-run", "dbus-launch"].into_iter().all(has_program) {
        return skip("webkit", "install webkit2gtk-driver, xvfb, xauth and dbus-x11");
    }
    run_scenarios("browser:webkit").await;
}

/// Each story starts its own `boxoffice dev`.
#[test]
#[ignore = "long campaign"]
fn a_club_a_stadium_and_a_festival_sell_and_admit_through_the_pages() {
    let Some(folder) = browser_tests() else { return };
    let _permit = permit(Load::Heavy);
    output_of(&mut npm_run(&folder, "browser:stories"));
}

/// Runs a script that selects a scenario by the start of its name. Node.js also succeeds if no
/// scenario has that name.
async fn run_one_scenario(script: &str, name: &str) {
    let Some(report) = run_scenarios(script).await else { return };
    let has_passed =
        |line: &str| line.starts_with("ok ") && line.contains(name) && !line.contains("# SKIP");
    assert!(report.lines().any(has_passed), "the name of the scenario has changed");
}

/// Runs a script of `web/package.json`, and returns its output unless it is skipped. The browser's
/// node holds only the catalog, so it needs the others for nearly everything. `web/README.md`
/// explains the variables.
async fn run_scenarios(script: &str) -> Option<String> {
    let folder = browser_tests()?;
    let _permit = permit(Load::Heavy);
    let cluster = Cluster::start(Options::with_catalog_apart()).expect("the cluster starts");
    let (_, staff) = organiser(&cluster, 1).await;
    let others = [2, 3].map(|node| cluster.pid(node).expect("the node runs").to_string());
    let mut command = npm_run(&folder, script);
    command
        .env("BASE_URL", cluster.url(1))
        .env("SANDBOX_URL", cluster.provider().url())
        .env("MAIL_DIR", cluster.mail_folder())
        .env("STAFF_EMAIL", &staff.email)
        .env("STAFF_PASSWORD", PASSWORD)
        .env("OTHER_NODES", others.join(" "));
    Some(output_of(&mut command))
}

fn npm_run(folder: &Path, script: &str) -> Command {
    let mut command = Command::new("npm");
    command
        .args(["run", script, "--silent"])
        .current_dir(folder)
        .env("BOXOFFICE", boxoffice())
        .env("TIMEOUT_MS", "120000");
    command
}

/// Runs a script, which must succeed, and returns what it has printed.
fn output_of(command: &mut Command) -> String {
    let output = command.output().expect("npm runs");
    let out = String::from_utf8_lossy(&output.stdout);
    let err = String::from_utf8_lossy(&output.stderr);
    assert!(output.status.success(), "{out}\n{err}");
    println!("{out}");
    out.into_owned()
}
