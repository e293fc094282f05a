//! This build opens the data directory and restores the backup of every version in
//! `tests/data/corpus`, and responds as that version did. `ledger/tests/corpus` replays their
//! commands.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use boxoffice_cluster_config::backup::Backup;
use boxoffice_cluster_config::file::Config;
use boxoffice_cluster_config::groups::GroupCounts;
use boxoffice_ledger::command::Role;
use boxoffice_tests::binary;
use boxoffice_tests::cluster::{Cluster, Options};
use boxoffice_tests::dates::year;
use boxoffice_tests::http::{Client, TIMEOUT};
use boxoffice_tests::people::{self, PASSWORD, as_person, log_in};
use boxoffice_tests::shop::{self, Terms, eventually, id};
use serde_json::{Value, json};

use crate::archive::{self, move_start};
use crate::backup::{configs, json_of, reopened, shipped};
use crate::booking::{moving_in, prices, reservation_links};
use crate::bundles::{self, Season};
use crate::payments::{exchange, questions};
use crate::tickets::scan::SOON;

/// Fields of responses that depend on the moment of the request, or that a restore changes.
const VOLATILE: [&str; 2] = ["revision", "sale_round"];

/// Where a corpus that is kept is made. Every Linux machine has this folder, so its path tells
/// nothing about the one that was used.
pub const NEUTRAL_FOLDER: &str = "/dev/shm";

const ADVICE: &str = "Data of an earlier version must give the same responses. Undo the change of \
                      the format, or put the new rule behind a feature level: see \"The frozen \
                      corpus\" in CONTRIBUTING.md.";

/// One node with its files in this folder.
fn options(folder: &Path) -> Options {
    Options {
        nodes: 1,
        groups: GroupCounts { events: 1, users: 1 },
        folder: Some(folder.into()),
        ..Options::default()
    }
}

/// A tar file keeps file modes and empty folders, and compresses the preallocated log.
pub fn tar(mode: &str, corpus: &Path, folder: &Path, more: &[&str]) {
    let status = Command::new("tar")
        .arg(mode)
        .arg(corpus.join("node.tar.gz"))
        .arg("-C")
        .arg(folder)
        .args(more)
        .status();
    assert!(status.expect("tar runs").success());
}

pub fn text(value: &Value) -> &str {
    value.as_str().expect("a string")
}

pub async fn read(client: &Client, path: &str) -> Value {
    client.get(&format!("{path}?consistency=linearizable")).await.expect(200)
}

/// Sells a bundle with a return and a give-back, and tickets with an exchange, a presale, a price
/// by scarcity and answers to questions. Leaves a reservation with an expiry open.
/// Returns the orders, and the paths at which staff see these sales.
async fn sell_with_every_feature(staff: &Client, buyer: &Client) -> (Vec<Value>, Vec<String>) {
    let at = |day: &str| format!("{}-{day}T19:30:00Z", year() + 70);
    let venue = shop::build_venue(staff, bundles::SEATS).await;
    let date = async |day, mut more: Value| {
        more["starts_at"] = json!(at(day));
        bundles::date(staff, &venue, more).await
    };

    let run = json!({"series": "run", "exchange": {"keep_fixed": 200}});
    let dates = vec![date("06-01", run.clone()).await, date("06-02", run).await];
    let season = Season::of(staff, dates.clone(), json!({})).await;
    let pass = exchange::buy(buyer, &season.bundle, &json!({"seats": [0]})).await;
    season.tickets(buyer).await;
    let returned = json!({"dates": [dates[1]]});
    let _ = staff.post(&format!("/order/{}/refund", id(&pass)), &returned).await.expect(201);
    exchange::reaches(buyer, &pass["id"], "/refunds/0/state", "done").await;
    let _ = season.give_back(json!({"seats": [3]})).await.expect(204);
    season.wait_for_loans(3).await;
    season.settled("selling").await;
    reservation_links::reserve(staff, &dates[0], &[7], Some(&at("05-01"))).await;

    let old = exchange::buy(buyer, &dates[0], &json!({"seats": [5]})).await;
    let new = json!({"seats": [6], "replaces": old["tickets"]});
    let new = exchange::buy(buyer, &dates[1], &new).await;
    exchange::reaches(buyer, &old["id"], "/refunds/0/state", "done").await;

    let more = json!({
        "on_sale_at": at("01-01"),
        "pricing": [{"type": "scarcity", "ceiling": 8_000}],
        "questions": [{"label": "Name", "kind": "name", "required": true}],
    });
    let popular = date("06-03", more).await;
    let code = json!({"code": "FANS", "presale": true, "from": "2020-01-01T00:00:00Z"});
    let _ = staff.post(&format!("/event/{popular}/promo"), &code).await.expect(201);
    let held = questions::hold(buyer, &popular, json!({"seats": [0], "promo": "FANS"})).await;
    let answers = json!({"tickets": [{"0": "Grace Hopper"}]});
    let _ = buyer.put(&format!("{held}/answers"), &answers).await.expect(200);
    let early = shop::pay_with(buyer, &held, shop::CARD_THAT_PAYS).await.expect(200);
    exchange::reaches(buyer, &early["id"], "/payment", "captured").await;
    assert_eq!(prices::price(buyer, &popular).await["price"]["amount"], 4_600);

    let events = [&season.bundle, &dates[0], &dates[1], &popular];
    let mut paths = events.map(|event| paths_of(event)).concat();
    paths.push(format!("/event/{}/bundle", season.bundle));
    paths.push(format!("/event/{}/lent", dates[0]));
    paths
        .extend(["price", "price/history", "promo"].map(|part| format!("/event/{popular}/{part}")));
    (vec![pass, old, new, early], paths)
}

/// The code that an imported ticket had in the old system.
const OLD_CODE: &str = "old-Code-7";

/// Imports an order of `event` for this address, and sells tickets with a booking fee to a guest
/// with it. Both guests join the account, which has proved the address.
/// Returns their orders, and the paths at which staff see the fee.
async fn sell_to_guests(
    cluster: &Cluster,
    staff: &Client,
    event: &str,
    email: &str,
) -> (Vec<Value>, Vec<String>) {
    let list = format!("order,email,row,seat,price,code\nA1,{email},1,8,39,{OLD_CODE}\n");
    let path = format!("/event/{event}/order/import?dry_run=false");
    let _ = moving_in::send_list(staff, &path, &list).await.expect("a response").expect(200);
    let imported = staff.get(&format!("/event/{event}/order?q=A1")).await.expect(200);
    assert_eq!(imported["data"][0]["in_person"], "imported");

    let more = json!({
        "starts_at": format!("{}-07-01T19:30:00Z", year() + 70),
        "tax_ppm": 70_000,
        "booking_fee": {"fixed": 400, "tax_ppm": 190_000},
    });
    let with_fee = shop::put_on_sale(staff, &Terms { more, ..Terms::free(4).priced(4_400) }).await;
    let guest = people::guest(&cluster.anonymous_client(1), email).await;
    let order = exchange::buy(&guest, &with_fee, &json!({"seats": [0, 1]})).await;
    let returned = json!({"tickets": [order["tickets"][0]]});
    let _ = staff.post(&format!("/order/{}/refund", id(&order)), &returned).await.expect(201);
    exchange::reaches(&guest, &order["id"], "/refunds/0/state", "done").await;
    let report = format!("/event/{with_fee}/report");
    assert_eq!(read(staff, &report).await["total"]["booking_fee"], 400);

    let mut paths = Vec::from(paths_of(&with_fee));
    paths.extend([report, format!("/event/{event}/report")]);
    (vec![imported["data"][0].clone(), order], paths)
}

fn paths_of(event: &str) -> [String; 3] {
    ["", "/ticket", "/order"].map(|part| format!("/event/{event}{part}"))
}

/// Sells tickets for a past and a distant event, and with every feature. Writes the node's
/// files and its responses to `corpus`. The node runs in a folder below `parent`, whose path its
/// files record.
async fn freeze(corpus: &Path, parent: &Path) {
    let folder =
        tempfile::Builder::new().prefix("boxoffice-").tempdir_in(parent).expect("a folder");
    let dir = folder.path().join("backups");
    let key = folder.path().join("backup-key");
    fs::create_dir(&dir).and_then(|()| fs::write(&key, "5a".repeat(32))).expect("they are new");
    let backup =
        Backup { dir: Some(dir), key_file: Some(key), ship_interval_s: 1, ..Backup::default() };
    let cluster =
        Cluster::start(Options { backup, ..options(folder.path()) }).expect("the node starts");
    let config = fs::read_to_string(cluster.config(1)).expect("a configuration");
    let config = config.replace(&*folder.path().to_string_lossy(), "/etc/boxoffice");
    fs::write(corpus.join("node.toml"), config).expect("it is new");
    let visitor = cluster.anonymous_client(1);
    let (staff, organiser) = people::organiser(&cluster, 1).await;
    let ada = people::register(&visitor, "ada").await;
    let buyer = as_person(&visitor, &log_in(&visitor, &ada.email, PASSWORD).await.expect(201));
    // A corpus can be checked until this event starts.
    let start = format!("{}-05-01T19:30:00Z", year() + 70);
    let more = json!({"starts_at": start, "refunds": {"who": "buyer"}});
    let event = shop::put_on_sale(&staff, &Terms { more, ..Terms::free(8).priced(2_500) }).await;
    let past = archive::put_on_sale(&staff).await;
    let mut orders = vec![
        shop::buy(&buyer, &event, 0).await,
        shop::buy(&buyer, &event, 1).await,
        shop::buy(&buyer, &past, 0).await,
    ];
    let (mut more_orders, mut of_staff) = sell_with_every_feature(&staff, &buyer).await;
    people::confirm(&cluster, &buyer, &ada.email).await;
    let (of_guests, fee_paths) = sell_to_guests(&cluster, &staff, &event, &ada.email).await;
    eventually("the guests' tickets in the account", TIMEOUT, async || {
        let listed = Vec::from_iter(shop::tickets(&buyer).await.0.iter().map(id));
        let last = |order: &Value| order["tickets"].as_array()?.last()?.as_str().map(String::from);
        of_guests
            .iter()
            .all(|order| last(order).is_some_and(|one| listed.contains(&one)))
            .then_some(())
    })
    .await;
    more_orders.extend(of_guests);
    of_staff.extend(fee_paths);
    move_start(&staff, &past, 2).await;
    archive::archive(&cluster, &past).await;
    json_of(&[
        "create",
        "--endpoint",
        &cluster.url(1),
        "--token",
        &cluster.new_token(Role::Operator).token,
    ]);

    // The backup made every group take a snapshot. The rest is only in the log, and in the rounds
    // of the backup.
    orders.push(shop::buy(&buyer, &event, 2).await);
    let mut scans = vec![json!({"code": OLD_CODE, "status": 200})];
    let ticket = |order: &Value| format!("/user/ticket/{}", text(&order["tickets"][0]));
    for (order, status, reason) in [(0, 200, None), (1, 409, Some("void")), (3, 200, None)] {
        scans.push(json!({
            "code": read(&buyer, &ticket(&orders[order])).await["code"],
            "status": status,
            "reason": reason,
        }));
    }
    let refunded = format!("/order/{}", id(&orders[1]));
    let _ = buyer.post(&format!("{refunded}/refund"), &json!({})).await.expect(201);
    let _ = staff
        .post(&format!("/event/{event}/gate"), &json!({"name": "North", "users": [organiser.id]}))
        .await
        .expect(204);
    let key =
        buyer.post("/key", &json!({"name": "Shop", "scopes": ["book"]})).await.expect(201)["key"]
            .take();
    eventually("the refund", TIMEOUT, async || {
        (read(&buyer, &refunded).await["refunds"][0]["state"] == "done").then_some(())
    })
    .await;
    cluster.email_with(&ada.email, "Your refund").await.expect("an e-mail");
    shipped(&cluster).await;

    let mut of_buyer = vec!["/user".to_owned(), "/user/order".to_owned()];
    of_buyer
        .extend(orders.iter().flat_map(|order| [format!("/order/{}", id(order)), ticket(order)]));
    of_buyer.extend(more_orders.iter().map(|order| format!("/order/{}", id(order))));
    of_buyer.push("/user/ticket".into());
    of_staff.extend([&event, &past].map(|event| paths_of(event)).concat());
    let mut frozen = json!({"event": event, "password": PASSWORD, "api_key": key, "scans": scans});
    for (who, client, email, paths) in
        [("buyer", &buyer, &ada.email, of_buyer), ("staff", &staff, &organiser.email, of_staff)]
    {
        frozen[who]["email"] = json!(email);
        for path in paths {
            frozen[who]["responses"][&path] = read(client, &path).await;
        }
    }
    shipped(&cluster).await;
    drop(cluster);
    fs::write(corpus.join("responses.json"), format!("{frozen:#}\n")).expect("it is written");
    tar("-czf", corpus, folder.path(), &["n1", "secret", "backups", "backup-key", "provider"]);
}

/// The places at which a response differs from the frozen one. New fields are allowed.
pub fn differences(place: &str, frozen: &Value, now: &Value) -> Vec<String> {
    match (frozen, now) {
        (Value::Object(fields), Value::Object(_)) => {
            let stable = fields.iter().filter(|(name, _)| !VOLATILE.contains(&name.as_str()));
            stable
                .flat_map(|(name, value)| {
                    differences(&format!("{place}.{name}"), value, &now[name])
                })
                .collect()
        }
        (Value::Array(old), Value::Array(new)) if old.len() == new.len() => (0..old.len())
            .flat_map(|at| differences(&format!("{place}[{at}]"), &old[at], &new[at]))
            .collect(),
        _ if frozen == now => Vec::new(),
        _ => vec![format!("{place}: was {frozen}, is {now}")],
    }
}

/// Logs in with a frozen password, and compares that person's responses.
async fn check_responses(visitor: &Client, frozen: &Value, who: &str) -> Client {
    let person = as_person(
        visitor,
        &log_in(visitor, text(&frozen[who]["email"]), text(&frozen["password"])).await.expect(201),
    );
    let mut found = Vec::new();
    for (path, response) in frozen[who]["responses"].as_object().expect("responses by path") {
        found.extend(differences(path, response, &read(&person, path).await));
    }
    assert!(found.is_empty(), "{}\n{ADVICE}", found.join("\n"));
    person
}

/// Starts a node from the data directory or the backup of a corpus. Checks its responses, sells a
/// ticket, and scans the old codes.
async fn check(corpus: &Path, from_backup: bool) {
    println!("corpus {}, from its backup: {from_backup}. {ADVICE}", corpus.display());
    let frozen: Value =
        serde_json::from_slice(&fs::read(corpus.join("responses.json")).expect("it is there"))
            .expect("JSON");
    let folder = tempfile::tempdir_in(binary::scratch()).expect("a folder");
    tar("-xzf", corpus, folder.path(), &["--no-same-owner"]);
    let mut options = options(folder.path());
    let must_rise = ["0.1.0", "0.2.0-rc.1"].iter().any(|version| corpus.ends_with(version));
    if must_rise {
        options.environment.push(("BOXOFFICE_RAISE_FEATURE_LEVEL", "true".into()));
    }
    let cluster = Cluster::prepare(options).expect("the configuration is written");
    cluster.provider().spawn().expect("the provider starts");
    if from_backup {
        fs::remove_dir_all(cluster.data_dir(1)).expect("it was unpacked");
        let [from, key] =
            ["backups", "backup-key"].map(|name| folder.path().join(name).display().to_string());
        json_of(&["restore", "--from", &from, "--key-file", &key, "--into", &configs(&cluster)]);
        reopened(&cluster).await;
    } else {
        cluster
            .spawn(1)
            .and_then(|()| cluster.wait_ready())
            .expect("the node opens the data directory");
    }

    let visitor = cluster.anonymous_client(1);
    let event = text(&frozen["event"]);
    let status = cluster.client(1, Role::Operator).get("/status").await.expect(200);
    assert!(!must_rise || status["feature_level"] == 3, "the option does not finalize");
    let buyer = check_responses(&visitor, &frozen, "buyer").await;
    let staff = check_responses(&visitor, &frozen, "staff").await;
    let _ =
        shop::hold(&visitor.with_token(text(&frozen["api_key"])), event, &[0]).await.expect(409);
    shop::buy(&buyer, event, 1).await;
    move_start(&staff, event, SOON).await;
    for (number, scan) in frozen["scans"].as_array().expect("a list").iter().enumerate() {
        let body = json!({
            "code": scan["code"],
            "gate": "North",
            "nonce": format!("scan-{number}"),
            "event": event,
        });
        let reply =
            staff.send(staff.request("POST", "/scan").json(&body)).await.expect("a response");
        assert!(
            scan["status"] == reply.status && scan["reason"] == reply.body["reason"],
            "{scan}: {}",
            reply.text
        );
    }
    cluster.json(&["check", "ledger", "-o", "json"]).expect("the invariants hold");
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "campaign"]
async fn the_data_of_every_version_is_opened_and_restored() {
    let list = |folder: &Path| {
        fs::read_dir(folder)
            .expect("a folder")
            .map(|entry| entry.expect("an entry").path())
            .collect::<Vec<_>>()
    };
    let versions = list(&binary::source_tree().join("tests/data/corpus"));
    assert!(!versions.is_empty(), "there is no corpus: run scripts/freeze-corpus");

    for corpus in versions.iter().filter(|path| path.is_dir()) {
        let bytes: u64 =
            list(corpus).iter().map(|file| file.metadata().expect("a file").len()).sum();
        assert!(
            bytes < 1_500_000,
            "{} has {bytes} bytes: keep a corpus below 1.5 MB",
            corpus.display()
        );
        check(corpus, false).await;
        check(corpus, true).await;
    }
}

/// `scripts/freeze-corpus` keeps the result.
#[tokio::test(flavor = "multi_thread")]
#[ignore = "campaign"]
async fn a_new_corpus_is_frozen() {
    let scratch = tempfile::tempdir().expect("a folder");
    let (corpus, parent) = match std::env::var_os("FREEZE_CORPUS") {
        Some(corpus) => (PathBuf::from(corpus), NEUTRAL_FOLDER.into()),
        None => (scratch.path().into(), binary::scratch()),
    };
    freeze(&corpus, &parent).await;
    check(&corpus, false).await;
    check(&corpus, true).await;
}

#[test]
fn the_configurations_of_earlier_versions_are_valid() {
    for corpus in fs::read_dir(binary::source_tree().join("tests/data/corpus")).expect("a folder") {
        let file = corpus.expect("a version").path().join("node.toml");
        let parsed = Config::parse(&fs::read_to_string(&file).expect("a configuration"));
        assert!(parsed.is_ok(), "{}: {:?}", file.display(), parsed.err());
    }
}
