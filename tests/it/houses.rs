//! What a house stored opens in this build. `tests/data/houses/COMMIT/` has the files of one node
//! that the binary of that commit wrote, and its responses. The archive there has these folders:
//!
//! ```text
//! killed, stopped     the data directory after kill -9, and after a later clean stop
//! backups, provider   its encrypted backups, and the sandbox provider's state
//! restored-*          0.2.0-dev: what its restore made of killed, stopped and backups
//! presale             b9bdde1e: another cluster, with three orders in a presale and no snapshot
//! mixed*              the same, and its backups, after 918faec9 has sold there
//! ```

mod freeze;
mod sales;
mod steps;

use std::fs;
use std::path::{Path, PathBuf};
use std::process::{Command, Output};

use boxoffice_cluster_config::groups::GroupCounts;
use boxoffice_ledger::command::Role;
use boxoffice_tests::binary;
use boxoffice_tests::cluster::{Cluster, Options};
use boxoffice_tests::http::{Client, TIMEOUT, new_key};
use boxoffice_tests::people::{PASSWORD, as_person, log_in};
use boxoffice_tests::shop::{self, eventually};
use serde_json::{Value, json};
use tempfile::TempDir;

use crate::backup::clusters::files_in;
use crate::backup::{ACCEPT_LOSS, configs, json_of, refusal_of, reopened, reopened_with};
use crate::booking::prices;
use crate::corpus::{differences, read, text};
use crate::payments::exchange::reaches;
use crate::tickets::scan::{SOON, at_second};

/// Lets a node start on data of feature level 1 or 2.
const RAISE: &str = "BOXOFFICE_RAISE_FEATURE_LEVEL";

/// The builds that houses have run, oldest first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Build {
    /// 0.1.0.
    First,
    /// 0.2.0-dev, with presales and exchanges.
    Exchanges,
    /// 0.2.0-dev, with scarcity, questions and bundles.
    Bundles,
    /// 0.2.0-rc.1.
    Candidate,
    /// 0.2.0.
    Release,
}

impl Build {
    fn commit(self) -> &'static str {
        ["e752c3c9", "99ab8576", "b9bdde1e", "918faec9", "ff22dda2"][self as usize]
    }

    fn is_converted(self) -> bool {
        matches!(self, Self::Exchanges | Self::Bundles)
    }

    /// Builds it, unless it is cached.
    pub fn binary(self) -> PathBuf {
        let script = binary::source_tree().join("scripts/previous-release");
        succeeded(Command::new(script).arg(self.commit())).trim().into()
    }

    fn frozen(self) -> PathBuf {
        binary::source_tree().join("tests/data/houses").join(self.commit())
    }
}

fn options(folder: &Path) -> Options {
    Options {
        nodes: 1,
        groups: GroupCounts { events: 2, users: 1 },
        folder: Some(folder.into()),
        ..Options::default()
    }
}

/// The output of a command that must succeed.
#[track_caller]
fn succeeded(command: &mut Command) -> String {
    let Output { status, stdout, stderr } = command.output().expect("the command runs");
    let stdout = String::from_utf8_lossy(&stdout).into_owned();
    assert!(status.success(), "{command:?}\n{stdout}\n{}", String::from_utf8_lossy(&stderr));
    stdout
}

fn convert(dir: &Path) -> Output {
    let mut command = Command::new(binary::boxoffice());
    command.args(["convert", "data"]).arg(dir).output().expect("the command runs")
}

/// Starts a node that must exit and change no file. Returns its error.
async fn refusal(cluster: &Cluster, variables: &[(&str, &str)]) -> String {
    let before = files_in(&cluster.data_dir(1));
    let logged = cluster.log(1).len();
    cluster.spawn_with(1, variables).expect("the process starts");
    eventually("its end", TIMEOUT, async || {
        assert!(!cluster.is_ready(1), "it has opened the data");
        cluster.has_died(1).then_some(())
    })
    .await;
    assert!(files_in(&cluster.data_dir(1)) == before, "the refusal has changed the data");
    let log = cluster.log(1);
    log[logged..].split_once("error: ").expect("an error").1.into()
}

/// An unpacked house, whose provider runs and whose node does not.
struct House {
    cluster: Cluster,
    frozen: Value,
    folder: TempDir,
}

impl House {
    /// The node gets the folder `state` as its data directory.
    fn unpack(frozen: &Path, state: Option<&str>) -> Self {
        println!("{}, {state:?}", frozen.display());
        let folder = tempfile::tempdir_in(binary::scratch()).expect("a folder");
        let mut tar = Command::new("tar");
        tar.arg("-xzf").arg(frozen.join("house.tar.gz")).arg("--no-same-owner").arg("-C");
        succeeded(tar.arg(folder.path()));
        let mut options = options(folder.path());
        if !frozen.ends_with(Build::Release.commit()) {
            options.environment.push((RAISE, "true".into()));
        }
        let cluster = Cluster::prepare(options).expect("a configuration");
        cluster.provider().spawn().expect("the provider starts");
        if let Some(state) = state {
            fs::rename(folder.path().join(state), cluster.data_dir(1)).expect("it is frozen");
        }
        let responses = fs::read(folder.path().join("responses.json")).expect("it is frozen");
        Self { cluster, frozen: serde_json::from_slice(&responses).expect("JSON"), folder }
    }

    /// The options that name a folder with backups.
    fn place(&self, backups: &str) -> [String; 4] {
        let path = |name| self.folder.path().join(name).display().to_string();
        ["--from".into(), path(backups), "--key-file".into(), path("backup-key")]
    }

    /// Checks that verifying and restoring its backups is refused. Returns the latter's error.
    fn refusal_of_backups(&self, backups: &str) -> String {
        let place = self.place(backups);
        let place = place.each_ref().map(String::as_str);
        let into = configs(&self.cluster);
        let before = files_in(Path::new(place[1]));
        let mut error = String::new();
        for command in [
            &["verify"][..],
            &["restore", "--into", &into, "--new-secret", "--accept-broken-invariants"],
            &["restore", "--into", &into, "--new-secret"],
        ] {
            let code;
            (code, error) = refusal_of(&[command, &place].concat());
            assert!(code != Some(0) && error.contains("convert data"), "{error}");
            assert!(!error.contains("--accept-broken-invariants"), "{error}");
        }
        assert!(files_in(Path::new(place[1])) == before, "the refusal has changed a backup");
        assert!(!self.cluster.data_dir(1).exists(), "it has restored something");
        error
    }
}

/// Compares a running cluster with what the old build responded, and lets its tickets in.
async fn check(cluster: &Cluster, frozen: &Value) {
    let visitor = cluster.anonymous_client(1);
    let mut found = Vec::new();
    for (email, responses) in frozen["responses"].as_object().expect("responses by person") {
        let person = as_person(&visitor, &log_in(&visitor, email, PASSWORD).await.expect(201));
        for (path, old) in responses.as_object().expect("responses by path") {
            found.extend(differences(
                path,
                &as_of_today(old),
                &as_of_today(&read(&person, path).await),
            ));
        }
    }
    assert!(found.is_empty(), "{}", found.join("\n"));
    cluster.json(&["check", "ledger", "-o", "json"]).expect("the invariants hold");
    cluster.json(&["check", "payments", "-o", "json"]).expect("the money is the provider's");
    for event in frozen["priced"].as_array().expect("events") {
        prices::assert_verified(&cluster.url(1), text(event), 1).await;
    }

    let staff = log_in(&visitor, text(&frozen["staff"]), PASSWORD).await.expect(201);
    let staff = as_person(&visitor, &staff);
    let buyer = cluster.client(1, Role::Customer);
    let plain = text(&frozen["plain"]);
    let _ = shop::hold(&buyer, plain, &[0]).await.expect(409);
    shop::buy(&buyer, plain, 15).await;
    for (event, scans) in frozen["scans"].as_object().expect("scans by event") {
        admit(&staff, event, scans).await;
    }

    if frozen["lost_order"].is_string() {
        let order = reaches(&staff, &frozen["lost_order"], "/state", "refunded").await;
        assert_eq!(order["refunded"], order["total"]);
    }

    // A late refund brings the archived event back.
    let refund = format!("/order/{}/refund", text(&frozen["archived_order"]));
    let _ = staff.post(&refund, &json!({"amount": 100})).await.expect(201);
    cluster.json(&["check", "ledger", "-o", "json"]).expect("the invariants still hold");
}

async fn admit(staff: &Client, event: &str, scans: &Value) {
    let mut soon = json!({"starts_at": at_second(SOON), "allow_overlap": true});
    if read(staff, &format!("/event/{event}")).await["on_sale_at"].as_str() > Some(&at_second(SOON))
    {
        soon["on_sale_at"] = json!("2020-01-02T00:00:00Z");
    }
    let _ = shop::change(staff, event, &soon).await.expect(200);
    let me = staff.get("/user").await.expect(200);
    let gate = json!({"name": "North", "users": [me["id"]]});
    let _ = staff.post(&format!("/event/{event}/gate"), &gate).await.expect(204);
    for scan in scans.as_array().expect("a list") {
        let body =
            json!({"code": scan["code"], "gate": "North", "nonce": new_key(), "event": event});
        let reply = staff.post("/scan", &body).await;
        assert!(scan["status"] == reply.status, "{scan}: {}", reply.text);
    }
}

/// A response with the changes of the API that the changelog lists.
fn as_of_today(old: &Value) -> Value {
    match old {
        Value::Object(fields) => {
            let today = |(name, value): (&String, &Value)| {
                let id = sales::QUESTIONS.iter().position(|label| label == name);
                let is_gone = ["refund_max", "cancelled_date", "may_change_names"];
                (!is_gone.contains(&name.as_str()))
                    .then(|| (id.map_or(name.clone(), |id| id.to_string()), as_of_today(value)))
            };
            fields.iter().filter_map(today).collect()
        }
        Value::Array(items) => items.iter().map(as_of_today).collect(),
        // A link has the address of its node.
        Value::String(link) if link.starts_with("http://") => link.splitn(4, '/').last().into(),
        other => other.clone(),
    }
}

async fn opens_directly(build: Build, frozen: &Path) {
    for state in ["killed", "stopped"] {
        let House { cluster, frozen, .. } = &House::unpack(frozen, Some(state));
        if build < Build::Release {
            let error = refusal(cluster, &[(RAISE, "false")]).await;
            assert!(error.contains("--raise-feature-level"), "{error}");
        }
        cluster.spawn(1).and_then(|()| cluster.wait_ready()).expect("the node opens the data");
        check(cluster, frozen).await;
    }

    let house = House::unpack(frozen, None);
    let place = house.place("backups");
    let into = configs(&house.cluster);
    json_of(&[&["restore", "--into", &into][..], &place.each_ref().map(String::as_str)].concat());
    reopened(&house.cluster).await;
    check(&house.cluster, &house.frozen).await;
}

async fn opens_after_its_conversion(frozen: &Path) {
    for state in ["killed", "stopped"] {
        let House { cluster, .. } = &House::unpack(frozen, Some(state));
        for variable in [(RAISE, "false"), ("BOXOFFICE_ACCEPT_BROKEN_INVARIANTS", "true")] {
            let error = refusal(cluster, &[variable]).await;
            assert!(error.contains("backup create --offline"), "{error}");
        }

        let before = files_in(&cluster.data_dir(1));
        let (_, error) = refusal_of(&["create", "--offline", "--config", &configs(cluster)]);
        assert!(error.contains("convert data"), "{error}");
        assert!(!convert(&cluster.data_dir(1)).status.success(), "it is not freshly restored");
        assert!(files_in(&cluster.data_dir(1)) == before, "a refusal has changed the data");
    }
    House::unpack(frozen, None).refusal_of_backups("backups");

    for state in ["restored-killed", "restored-stopped", "restored-backups"] {
        let House { cluster, frozen, .. } = &House::unpack(frozen, Some(state));
        let error = refusal(cluster, &[(RAISE, "false")]).await;
        assert!(error.contains("convert data") && !error.contains("--offline"), "{error}");
        assert!(error.contains("--raise-feature-level"), "{error}");
        let converted = convert(&cluster.data_dir(1));
        assert!(converted.status.success(), "{converted:?}");
        let error = refusal(cluster, &[(RAISE, "false")]).await;
        assert!(error.contains("is at feature level 2"), "{error}");
        // The backup that was restored is not frozen, so its reach is not known.
        reopened_with(cluster, ACCEPT_LOSS).await;
        check(cluster, frozen).await;
    }
}

async fn opens(build: Build, frozen: &Path) {
    if build.is_converted() {
        opens_after_its_conversion(frozen).await;
    } else {
        opens_directly(build, frozen).await;
    }
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "campaign"]
async fn the_house_of_e752c3c9_opens() {
    opens(Build::First, &Build::First.frozen()).await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "campaign"]
async fn the_house_of_99ab8576_opens() {
    opens(Build::Exchanges, &Build::Exchanges.frozen()).await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "campaign"]
async fn the_house_of_b9bdde1e_opens() {
    opens(Build::Bundles, &Build::Bundles.frozen()).await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "campaign"]
async fn the_house_of_918faec9_opens() {
    opens(Build::Candidate, &Build::Candidate.frozen()).await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "campaign"]
async fn the_house_of_ff22dda2_opens() {
    opens(Build::Release, &Build::Release.frozen()).await;
}

/// Every command of that log decodes, but the rules of today would refuse two of its three holds.
#[tokio::test(flavor = "multi_thread")]
#[ignore = "campaign"]
async fn a_log_without_any_old_layout_is_recognised() {
    let house = House::unpack(&Build::Bundles.frozen(), Some("presale"));
    let error = refusal(&house.cluster, &[]).await;
    assert!(error.starts_with("0.2.0-dev wrote") && error.contains("create --offline"), "{error}");
    assert!(error.contains("that is commit b9bdde1e"), "{error}");

    // A report on that replay would call the ledger clean.
    let [dir, config] = [house.cluster.data_dir(1), house.cluster.config(1)];
    let [dir, config] = [dir, config].map(|path| path.display().to_string());
    for command in [
        &["check", "ledger", "--data-dir", &dir][..],
        &["replay", "--data-dir", &dir, "--group", "1"],
        &["config", "check"],
    ] {
        let mut process = Command::new(binary::boxoffice());
        let output = process.args(command).args(["--config", &config]).output().expect("it runs");
        let said = String::from_utf8_lossy(&output.stderr);
        assert!(!output.status.success() && said.contains("0.2.0-dev wrote"), "{said}");
    }
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "campaign"]
async fn once_the_candidate_has_written_the_steps_begin_with_the_last_backup() {
    let house = House::unpack(&Build::Bundles.frozen(), Some("mixed"));
    let of_data = refusal(&house.cluster, &[]).await;
    fs::remove_dir_all(house.cluster.data_dir(1)).expect("it was unpacked");
    for error in [of_data, house.refusal_of_backups("mixed-backups")] {
        let first = steps::commands(&error)[0];
        assert!(first.contains("convert last-backup"), "{error}");
    }
}

/// An interruption leaves any of the snapshots replaced, and perhaps both files of an archived
/// event.
#[tokio::test(flavor = "multi_thread")]
#[ignore = "campaign"]
async fn an_interrupted_conversion_is_refused_and_its_repetition_has_the_same_result() {
    let unpack = || House::unpack(&Build::Bundles.frozen(), Some("restored-killed"));
    let content = |dir: &Path| {
        let relative =
            |(path, bytes): (PathBuf, _)| Some((path.strip_prefix(dir).ok()?.into(), bytes));
        files_in(dir).into_iter().filter_map(relative).collect::<Vec<(PathBuf, Vec<u8>)>>()
    };
    let whole = {
        let house = unpack();
        assert!(convert(&house.cluster.data_dir(1)).status.success());
        content(&house.cluster.data_dir(1))
    };

    for replaced in ["snapshots/g0", "snapshots/g1", "snapshots/g3", "snapshots/"] {
        let house = unpack();
        let dir = house.cluster.data_dir(1);
        fs::create_dir_all(dir.join("converting/snapshots")).expect("it is new");
        for (path, bytes) in &whole {
            if [replaced, "archive/"].iter().any(|start| path.to_string_lossy().starts_with(start))
            {
                fs::write(dir.join(path), bytes).expect("it is written");
            }
        }
        assert!(refusal(&house.cluster, &[]).await.contains("convert data"));
        for _ in 0..2 {
            assert!(convert(&dir).status.success());
            let now = content(&dir);
            assert!(whole.iter().all(|file| now.contains(file)), "{replaced}");
        }
    }
}
