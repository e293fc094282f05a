//! `boxoffice dev`: one command starts three nodes with events on sale. Scripts get one line of
//! JSON when the cluster is ready. The commands of "First steps" run against it, unchanged.

mod reopened;

use std::fs;
use std::io::{BufRead, BufReader, Read};
use std::os::unix::fs::{PermissionsExt, symlink};
use std::path::Path;
use std::process::{Child, Command, Output, Stdio};
use std::sync::mpsc;
use std::time::{Duration, Instant};

use boxoffice_tests::budget::{Load, permit};
use boxoffice_tests::http::{self, Client};
use boxoffice_tests::process::{self, Signal};
use boxoffice_tests::{binary, faketime, requirements, shop};
use serde_json::Value;

/// The timeout of `dev`. It puts a stadium with 80,000 seats on sale, here without optimisation.
const TIMEOUT: Duration = Duration::from_secs(360);

const GUIDE: &str = "docs/first-steps.md";

/// A file beside the data. If it exists, it has the offset of the clock.
const CLOCK: &str = "clock";

/// A folder with the binary where `cargo run` leaves it.
fn checkout() -> tempfile::TempDir {
    let folder =
        tempfile::Builder::new().prefix("dev-").tempdir_in(binary::scratch()).expect("a folder");
    let debug = folder.path().join("target/debug");
    fs::create_dir_all(&debug).expect("a folder");
    symlink(binary::boxoffice(), debug.join("boxoffice")).expect("a link");
    folder
}

/// A shell in a [`checkout`], which stops at the first error. `cargo run --` builds nothing there.
fn shell(folder: &Path, script: &str) -> Command {
    let script = format!("cargo() {{ shift 2; exec target/debug/boxoffice \"$@\"; }}\n{script}");
    let mut command = Command::new("sh");
    command.args(["-euc", &script]).current_dir(folder).stdin(Stdio::null());
    if folder.join(CLOCK).exists() {
        faketime::with_offset(&mut command, &folder.join(CLOCK));
        // The offset is fixed while it runs, and reading the file at every call is slow.
        command.env_remove("FAKETIME_NO_CACHE");
    }
    command
}

fn run(folder: &Path, script: &str) -> Output {
    shell(folder, script).output().expect("sh runs")
}

/// Whether curl has all options that the guides use. Reports a skip if not.
fn find_curl() -> bool {
    let is_found = requirements::has_version("curl", [7, 52]);
    if !is_found {
        requirements::skip("curl", "the guides need curl 7.52 or newer: install curl");
    }
    is_found
}

struct Dev {
    child: Child,
    ready: Value,
    took: Duration,
}

impl Dev {
    fn start(folder: &Path) -> Self {
        let mut command = shell(folder, "cargo run -- dev");
        command.stdout(Stdio::piped()).stderr(Stdio::piped());
        let since = Instant::now();
        let mut child = process::spawn(command).expect("dev starts");
        let (sender, lines) = mpsc::channel();
        let stdout = BufReader::new(child.stdout.take().expect("its output is piped"));
        std::thread::spawn(move || {
            stdout.lines().map_while(Result::ok).try_for_each(|line| sender.send(line))
        });
        let mut stderr = child.stderr.take().expect("its errors are piped");
        let errors = std::thread::spawn(move || {
            let mut text = String::new();
            let _ = stderr.read_to_string(&mut text);
            text
        });
        let Ok(line) = lines.recv_timeout(TIMEOUT) else {
            process::signal(&child, Signal::Kill);
            panic!("dev is not ready: {}", errors.join().unwrap_or_default());
        };
        let ready: Value =
            serde_json::from_str(&line).unwrap_or_else(|error| panic!("{error}: {line}"));
        Self { child, ready, took: since.elapsed() }
    }

    fn web(&self) -> &str {
        self.ready["web"].as_str().expect("an address").trim_end_matches('/')
    }

    fn event_ids(&self) -> Vec<String> {
        self.ready["events"].as_array().expect("a list").iter().map(shop::id).collect()
    }

    /// Stops it like Ctrl-C. Its nodes must stop, too.
    async fn stop(mut self) {
        let nodes = self.ready["nodes"].as_array().expect("a list").iter();
        let pids: Vec<u64> = nodes
            .chain([&self.ready["provider"]])
            .filter_map(|process| process["pid"].as_u64())
            .collect();
        assert_eq!(pids.len(), 4, "three nodes and the sandbox provider");
        process::signal(&self.child, Signal::Terminate);
        let status = self.child.wait().expect("dev ends");
        assert!(status.success(), "{status}");
        for pid in pids {
            let probe = format!("kill -0 {pid}");
            let is_gone = async || (!run(Path::new("/"), &probe).status.success()).then_some(());
            shop::eventually("the end of a process", http::TIMEOUT, is_gone).await;
        }
    }
}

#[test]
fn data_in_another_format_is_refused_before_anything_is_written() {
    boxoffice_tests::budget::start_stopwatch();
    let folder = tempfile::tempdir().expect("a folder");
    let node = folder.path().join("n2");
    std::fs::create_dir(&node).expect("a folder");
    // The identity of a node whose data has format 2.
    let identity = b"\xaa\x99\x00\x8e\x0a\x03dev\x10\x01\x18\x01\x21\xbb\x8d\x07\xe0\x70\x4f\
        \xf4\xd4\x29\x30\xed\x93\x66\x57\x88\xee\xe8\x38\x02";
    std::fs::write(node.join("identity"), identity).expect("a file");
    let output = Command::new(binary::boxoffice())
        .args(["dev", "--port", "0", "--data-dir"])
        .arg(folder.path())
        .output()
        .expect("dev runs");
    let errors = String::from_utf8_lossy(&output.stderr);
    assert!(
        !output.status.success() && errors.contains("has format 2") && errors.contains("--fresh"),
        "{errors}"
    );
    let files = |folder: &Path| std::fs::read_dir(folder).expect("a folder").count();
    assert_eq!((files(folder.path()), files(&node)), (1, 1));
}

#[tokio::test]
async fn dev_puts_events_on_sale_and_finds_its_data_again() {
    if !find_curl() {
        return;
    }
    let _permit = permit(Load::Heavy);
    let folder = checkout();
    let dev = Dev::start(folder.path());
    assert_eq!(dev.ready["ready"], true);
    let nodes = dev.ready["nodes"].as_array().expect("a list").clone();
    assert_eq!(nodes.len(), 3);
    let events = dev.event_ids();
    let largest = dev.ready["events"]
        .as_array()
        .expect("a list")
        .iter()
        .filter_map(|event| event["seats"].as_u64())
        .max();
    assert!(events.len() >= 2 && largest > Some(60_000), "{}", dev.ready["events"]);
    for node in &nodes {
        assert!(
            Path::new(node["data_dir"].as_str().expect("a folder")).join(".").exists()
                || folder.path().join("boxoffice-data").exists()
        );
        let client = Client::at(node["url"].as_str().expect("an address"));
        for event in &events {
            shop::eventually("the event on sale", http::TIMEOUT, async || {
                let shown = client.get(&format!("/event/{event}")).await.expect(200);
                matches!(shown["sale"]["state"].as_str(), Some("on_sale" | "scheduled"))
                    .then_some(())
            })
            .await;
        }
        let coordinator =
            client.with_token(dev.ready["tokens"]["coordinator"].as_str().expect("a token"));
        assert_eq!(coordinator.post("/event", &serde_json::json!({})).await.status, 422);
        let operator =
            client.with_token(dev.ready["tokens"]["operator"].as_str().expect("a token"));
        assert_eq!(operator.get("/status").await.status, 200);
    }
    assert!(Client::at(dev.web()).get("/").await.text.contains("<html"), "the page is served");
    assert_refused(folder.path(), &format!("already runs at {} ", dev.web()));
    walk_through(folder.path());
    let listed = Client::at(dev.web()).get("/event?limit=100").await.expect(200);
    let has = |pointer: &str| {
        listed["data"]
            .as_array()
            .expect("a list")
            .iter()
            .any(|event| event.pointer(pointer) == Some(&true.into()))
    };
    assert!(has("/sale/queue") && has("/dynamic_pricing"), "{listed}");
    let key = std::fs::read_to_string(dev.ready["provider"]["key_file"].as_str().expect("a file"))
        .expect("the provider's key");
    let provider = Client::at(dev.ready["provider"]["url"].as_str().expect("an address"))
        .with_token(key.trim());
    let books = provider.get("/sandbox/ledger").await;
    assert!(
        books.text.contains("\"order\":\"ord_"),
        "what the walk-through paid stands in the provider's books: {}",
        books.text
    );
    println!("first start: ready after {:?}", dev.took);
    dev.stop().await;
    assert_private(&folder.path().join("boxoffice-data"));

    // The lock of a node that was started by hand, as in the guide.
    let log = fs::File::open(folder.path().join("boxoffice-data/n2/log/lock")).expect("a file");
    log.try_lock().expect("the node has stopped");
    assert_refused(folder.path(), "a node still runs in boxoffice-data/n2");
    log.unlock().expect("it was locked");

    let again = Dev::start(folder.path());
    assert_eq!(again.event_ids(), events, "the second start finds its data again");
    println!("second start: ready after {:?}", again.took);
    let mut sold = Vec::new();
    for event in &events {
        let shown = Client::at(again.web())
            .get(&format!("/event/{event}?consistency=linearizable"))
            .await
            .expect(200);
        sold.push(shown["sale"]["sold"].as_u64());
    }
    assert!(sold.iter().max() >= Some(&Some(2)), "what the walk-through bought is there: {sold:?}");
    let doctor = "cargo run -- doctor --all --config boxoffice-data/n1.toml";
    let report = String::from_utf8(run(folder.path(), doctor).stdout).expect("text");
    assert!(report.contains(" ready ") && !report.contains(" reachable "), "new ports: {report}");
    follow_guide(folder.path());
    again.stop().await;
}

fn assert_private(path: &Path) {
    let metadata = fs::symlink_metadata(path).expect("it exists");
    assert_eq!(metadata.permissions().mode() & 0o077, 0, "others have access to {path:?}");
    if metadata.is_dir() {
        for entry in fs::read_dir(path).expect("a folder") {
            assert_private(&entry.expect("an entry").path());
        }
    }
}

/// Each `cargo run` in the text of the first steps fails with this error, and changes nothing.
fn assert_refused(folder: &Path, error: &str) {
    let guide =
        fs::read_to_string(binary::source_tree().join(GUIDE)).expect("the document is there");
    let commands: Vec<&str> =
        guide.split('`').filter(|code| code.starts_with("cargo run")).collect();
    assert!(commands.contains(&"cargo run -- dev --fresh"), "{commands:?}");
    let files = || {
        ["secret", "url", "n1.toml", "n1/identity"]
            .map(|name| fs::read(folder.join("boxoffice-data").join(name)).expect(name))
    };
    let before = files();
    for command in commands {
        let output = run(folder, command);
        let errors = String::from_utf8_lossy(&output.stderr);
        assert!(!output.status.success() && errors.contains(error), "{command}: {errors}");
        assert!(files() == before, "{command} has changed files");
    }
}

/// The blocks of `sh` in a document.
pub fn shell_blocks(path: &str) -> Vec<String> {
    let text =
        std::fs::read_to_string(binary::source_tree().join(path)).expect("the document is there");
    text.split("```sh\n")
        .skip(1)
        .filter_map(|rest| rest.split("```").next())
        .map(str::to_owned)
        .collect()
}

/// Runs the guide's blocks that harm no node: they book two tickets, and create an event.
fn walk_through(folder: &Path) {
    let script: String =
        shell_blocks(GUIDE).into_iter().take_while(|block| !block.contains("kill -9")).collect();
    let output = run(folder, &script);
    let out = String::from_utf8_lossy(&output.stdout);
    let err = String::from_utf8_lossy(&output.stderr);
    // curl also reports the responses that ask it to repeat a request.
    let is_busy = |line: &str| {
        ["error: 429", "error: 503", "error: 504"].iter().any(|status| line.contains(status))
    };
    assert!(
        output.status.success()
            && err.lines().all(is_busy)
            && out.matches("Ada bought tkt_").count() == 2
            && out.contains("/e/evt_"),
        "--- printed\n{out}\n--- errors\n{err}"
    );
}

/// Runs all blocks of the guide, unchanged. One node is down afterwards.
fn follow_guide(folder: &Path) {
    if !requirements::has_program("ps") {
        return requirements::skip("ps", "the guide needs ps: install procps");
    }
    let script = shell_blocks(GUIDE).concat();
    // The node that the guide starts must end even if a step fails.
    let script = format!("trap 'set +u; kill $! 2>/dev/null || true; wait' EXIT\n{script}");
    let output = run(folder, &script);
    let out = String::from_utf8_lossy(&output.stdout);
    let err = String::from_utf8_lossy(&output.stderr);
    let transcript = format!("--- printed\n{out}\n--- errors\n{err}");
    assert!(output.status.success(), "{transcript}");

    let [bought, kept] = ["Ada bought tkt_", "Ada still has tkt_"]
        .map(|start| out.lines().filter_map(|line| line.strip_prefix(start)).collect::<Vec<_>>());
    assert!(bought.len() == 2 && kept == bought, "{transcript}");
    for line in [
        "Killed node ",
        "Her seat: seat_unavailable",
        "Another seat: active",
        "Club Night: active",
        "\nclean",
    ] {
        assert!(out.contains(line), "{line:?} is missing\n{transcript}");
    }
}
