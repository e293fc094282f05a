//! `boxoffice dev`: one command starts three nodes with events on sale. Scripts get one line of
//! JSON when the cluster is ready. The guide's first steps and the tutorial run against
//! it, unchanged.

use std::io::{BufRead, BufReader, Read};
use std::path::Path;
use std::process::{Child, Command, Stdio};
use std::sync::mpsc;
use std::time::{Duration, Instant};

use boxoffice_tests::budget::{Load, permit};
use boxoffice_tests::http::{self, Client};
use boxoffice_tests::process::{self, Signal};
use boxoffice_tests::{binary, requirements, shop};
use serde_json::Value;

/// The timeout of `dev`. It puts a stadium with 80,000 seats on sale, here without optimisation.
const TIMEOUT: Duration = Duration::from_secs(360);

/// How often the first steps are repeated on a busy machine.
const WALKS: usize = 5;

struct Dev {
    child: Child,
    ready: Value,
    took: Duration,
}

impl Dev {
    fn start(folder: &Path) -> Self {
        let mut command = Command::new(binary::boxoffice());
        command
            .arg("dev")
            .current_dir(folder)
            .stdin(Stdio::null())
            .stdout(Stdio::piped())
            .stderr(Stdio::piped());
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
            let is_gone = async || (!Path::new(&format!("/proc/{pid}")).exists()).then_some(());
            shop::eventually("the end of a process", http::TIMEOUT, is_gone).await;
        }
    }
}

#[test]
fn data_in_another_format_is_refused_before_anything_is_written() {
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
    let _permit = permit(Load::Heavy);
    let folder =
        tempfile::Builder::new().prefix("dev-").tempdir_in(binary::scratch()).expect("a folder");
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
    walk_through(dev.web(), folder.path());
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
    let exposed = Command::new("find")
        .arg(folder.path().join("boxoffice-data"))
        .args(["-perm", "/077"])
        .output()
        .expect("find runs");
    assert!(
        exposed.status.success() && exposed.stdout.is_empty(),
        "other users have access: {exposed:?}"
    );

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
    follow_tutorial(&again, folder.path());
    again.stop().await;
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

/// Runs the curl commands of the first steps, with only the address and the path of the binary
/// changed.
fn walk_through(base: &str, folder: &Path) {
    let script =
        shell_blocks("docs/first-steps.md").concat().replace("http://127.0.0.1:7480", base);
    let script = script.replace("target/debug/boxoffice", &binary::boxoffice().to_string_lossy());
    assert!(script.contains(base), "the block names the address that dev prints");
    for walk in 1..=WALKS {
        let output = Command::new("sh")
            .args(["-e", "-u", "-c", &script])
            .current_dir(folder)
            .output()
            .expect("sh runs");
        let out = String::from_utf8_lossy(&output.stdout);
        let err = String::from_utf8_lossy(&output.stderr);
        if output.status.success()
            && err.is_empty()
            && out.matches("Ticket: tkt_").count() == 2
            && out.contains("/e/evt_")
        {
            return;
        }
        let transcript = format!("{script}\n--- printed\n{out}\n--- errors\n{err}");
        // A busy node may respond like this, or leave the payment in progress. A reader would run
        // the block again.
        let is_busy = ["error: 503", "error: 504"].iter().any(|word| err.contains(word))
            || (err.is_empty() && out.contains("Hold: hld_"));
        assert!(is_busy && walk < WALKS, "{transcript}");
        eprintln!("walks again after: {transcript}");
    }
}

/// Runs the tutorial's blocks, with only the addresses and the path of the binary changed. It kills
/// one node.
fn follow_tutorial(dev: &Dev, folder: &Path) {
    if !requirements::has_program("ps") {
        return requirements::skip("ps", "the tutorial needs ps: install procps");
    }
    let mut script = shell_blocks("docs/tutorial.md")
        .concat()
        .replace("target/debug/boxoffice", &binary::boxoffice().to_string_lossy());
    let nodes = dev.ready["nodes"].as_array().expect("a list").iter();
    let urls = [dev.web()].into_iter().chain(nodes.filter_map(|node| node["url"].as_str()));
    for (port, url) in (7480..).zip(urls) {
        script = script.replace(&format!("http://127.0.0.1:{port}"), url);
    }
    // The node that the tutorial starts must end even if a step fails.
    let script = format!("trap 'kill $! 2>/dev/null || true; wait' EXIT\n{script}");
    let output = Command::new("sh")
        .args(["-e", "-c", &script])
        .current_dir(folder)
        .output()
        .expect("sh runs");
    let out = String::from_utf8_lossy(&output.stdout);
    let err = String::from_utf8_lossy(&output.stderr);
    let transcript = format!("--- printed\n{out}\n--- errors\n{err}");
    assert!(output.status.success(), "{transcript}");

    let ticket = out.lines().find_map(|line| line.strip_prefix("Ada bought ")).unwrap_or_default();
    for line in [
        "Killed node ",
        &format!("Ada still has {ticket}"),
        "has tkt_",
        "Her seat: seat_unavailable",
        "The other seat: active",
    ] {
        assert!(out.contains(line), "{line:?} is missing\n{transcript}");
    }
}
