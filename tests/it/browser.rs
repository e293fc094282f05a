//! The web page in a real browser, and its modules under Node.js. The tests are skipped with a
//! message if these are not installed.

use std::path::PathBuf;
use std::process::Command;

use boxoffice_tests::binary::{boxoffice, source_tree};
use boxoffice_tests::budget::{Load, permit};
use boxoffice_tests::cluster::{Cluster, Options, has_program, skip};
use boxoffice_tests::people::{PASSWORD, organiser};

#[test]
fn the_pages_modules_pass_their_tests() {
    if !has_program("node") {
        return skip("node", "install Node.js");
    }
    let output = Command::new("node")
        .args(["--test", "web/test/"])
        .current_dir(source_tree())
        .output()
        .expect("node runs");
    let text = String::from_utf8_lossy(&output.stdout);
    assert!(output.status.success(), "{text}\n{}", String::from_utf8_lossy(&output.stderr));
    assert!(
        !text.contains("# tests 0") && !text.contains("tests 0\n"),
        "no test was found: {text}"
    );
}

#[test]
fn a_skipped_test_says_what_to_install() {
    let name = "browser::the_pages_modules_pass_their_tests";
    let mut command =
        Command::new(std::env::current_exe().expect("the operating system knows this executable"));
    command
        .args(["--exact", name])
        .env("PATH", "")
        .env_remove("BOXOFFICE_REQUIRE")
        .env_remove("RUST_TEST_NOCAPTURE");
    let errors =
        String::from_utf8_lossy(&command.output().expect("the test runs").stderr).into_owned();
    assert!(errors.contains(&format!("SKIPPED {name}: install Node.js")), "{errors}");
}

/// The folder of the browser tests, if they can run here.
fn browser_tests() -> Option<PathBuf> {
    let folder = source_tree().join("web");
    if !has_program("chromium") || !has_program("node") {
        skip("chromium", "install Node.js and Chromium, then run npm ci in web");
    } else if !folder.join("node_modules").exists() {
        skip("chromium", "run npm ci in web");
    } else {
        return Some(folder);
    }
    None
}

#[tokio::test]
async fn a_guest_buys_in_a_browser() {
    let report = run_scenarios("browser:purchase").await;
    assert!(
        report.is_none_or(|report| report.contains("pass 1\n")),
        "the name of the scenario has changed"
    );
}

#[tokio::test]
#[ignore = "campaign"]
async fn shop_console_and_gate_work_in_a_browser() {
    if !has_program("oathtool") {
        skip("oathtool", "install oathtool for the scenario of the second factor");
    }
    run_scenarios("browser").await;
}

#[tokio::test]
#[ignore = "campaign"]
async fn a_ticket_is_bought_and_scanned_in_webkit() {
    if !["WebKitWebDriver", "xvfb-run", "dbus-launch"].into_iter().all(has_program) {
        return skip("webkit", "install webkit2gtk-driver, xvfb, xauth and dbus-x11");
    }
    run_scenarios("browser:webkit").await;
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
    let output = Command::new("npm")
        .args(["run", script, "--silent"])
        .current_dir(folder)
        .env("BASE_URL", cluster.url(1))
        .env("SANDBOX_URL", cluster.provider().url())
        .env("MAIL_DIR", cluster.mail_folder())
        .env("STAFF_EMAIL", &staff.email)
        .env("STAFF_PASSWORD", PASSWORD)
        .env("OTHER_NODES", others.join(" "))
        .env("BOXOFFICE", boxoffice())
        .env("TIMEOUT_MS", "120000")
        .output()
        .expect("npm runs");
    let out = String::from_utf8_lossy(&output.stdout);
    let err = String::from_utf8_lossy(&output.stderr);
    assert!(output.status.success(), "{out}\n{err}");
    println!("{out}");
    Some(out.into_owned())
}
