//! The commands for operators on two shards: they cover every group, and none reports success while
//! a shard is down.

use boxoffice_cluster_config::file::Config;
use boxoffice_ledger::command::Role;
use boxoffice_tests::cluster::{Cluster, Options};
use boxoffice_tests::shop::{self, Terms};
use serde_json::{Value, json};

use super::run::Caller;

/// What commands say when shard 2/2 is down.
const MISSING: &str = "no replica of g2 g4 responds";

#[test]
fn init_gives_the_founders_their_shards_in_turn() {
    let folder = tempfile::tempdir().expect("a folder");
    let dir = folder.path().display().to_string();
    let mut words = vec!["cluster", "init", "--dir", &dir, "--cluster", "arena", "--shards", "2"];
    words.extend(
        ["box1", "box2", "box3", "box4", "box5"].into_iter().flat_map(|host| ["--node", host]),
    );
    assert!(Caller::default().refused(1, &words).contains("5 nodes do not fit --shards 2"));
    words.extend(["--node", "box6"]);
    Caller::default().ok(&words);
    let text =
        std::fs::read_to_string(folder.path().join("n4/node.toml")).expect("a configuration");
    let members = Config::parse(&text).expect("it is valid").members;
    assert_eq!(
        members.iter().map(|member| member.shard.to_string()).collect::<Vec<_>>(),
        ["1/2", "2/2"].repeat(3)
    );
}

#[tokio::test]
#[ignore = "campaign"]
async fn commands_cover_all_shards_and_fail_without_one() {
    let cluster =
        Cluster::start(Options { nodes: 6, shards: 2, ..Options::default() }).expect("a cluster");
    sell_a_ticket_in_each_shard(&cluster).await;
    // Node 1 holds shard 1/2, so the commands must find the other shard by themselves.
    let admin = Caller {
        endpoint: cluster.url(1),
        token: cluster.new_token(Role::Admin).token,
        ..Caller::default()
    };
    reports_cover_all_groups(&admin);
    changes_of_members_keep_three_replicas(&admin);

    [2, 4, 6].into_iter().for_each(|node| cluster.kill(node));
    let commands: [(&[&str], i32); 8] = [
        (&["cluster", "status"], 8),
        (&["doctor"], 8),
        (&["check", "ledger"], 9),
        (&["check", "payments"], 1),
        (&["top"], 9),
        (&["archive", "verify"], 9),
        (&["archive", "repair"], 9),
        (&["cluster", "reset-time", "--dry-run"], 9),
    ];
    // Each command retries the dead nodes for some seconds, so they run at the same time.
    std::thread::scope(|scope| {
        for (words, code) in commands {
            let admin = &admin;
            scope.spawn(move || {
                let done = admin.run(words);
                let said = done.out + &done.err;
                assert!(
                    done.code == code && said.contains(MISSING),
                    "{words:?} exits with {}: {said}",
                    done.code
                );
                assert!(
                    !said.contains("cluster replace"),
                    "{words:?} advises what is refused without a quorum: {said}"
                );
            });
        }
    });
}

async fn sell_a_ticket_in_each_shard(cluster: &Cluster) {
    let staff = cluster.client(1, Role::Coordinator);
    let mut groups = vec![1, 2];
    while !groups.is_empty() {
        let event = shop::put_on_sale(&staff, &Terms::free(4)).await;
        if let Some(place) =
            groups.iter().position(|group| *group == cluster.group_of_event(&event))
        {
            groups.remove(place);
            shop::buy(&cluster.client(1, Role::Customer), &event, 1).await;
        }
    }
}

/// One field of every item of a list.
fn column(list: &Value, field: &str) -> Value {
    list.as_array().expect("a list").iter().map(|item| item[field].clone()).collect()
}

fn reports_cover_all_groups(admin: &Caller) {
    let shards = json!(["1/2", "2/2"].repeat(3));
    let status = admin.json(&["cluster", "status"]);
    assert_eq!(
        (&column(&status["nodes"], "shard"), &status["missing_groups"]),
        (&shards, &json!([]))
    );
    assert!(
        admin
            .ok(&["cluster", "members"])
            .lines()
            .any(|line| line.split_whitespace().take(3).eq(["4", "2/2", "active"]))
    );

    let check = admin.json(&["check", "ledger"]);
    assert_eq!(
        (&check["nodes"], &check["groups"]),
        (&json!([1, 2, 3, 4, 5, 6]), &json!([0, 1, 2, 3, 4]))
    );
    let replicas = check["findings"]
        .as_array()
        .expect("a list")
        .iter()
        .find(|line| line["invariant"] == "replicas");
    assert_eq!(
        replicas.expect("they were compared")["checked"],
        5 + 4 * 2,
        "six replicas of the catalog, three of the others"
    );

    let top = admin.json(&["top"]);
    assert_eq!((&column(&top["nodes"], "shard"), &top["tickets_sold"]), (&shards, &json!(2)));
    for action in ["status", "verify"] {
        assert_eq!(
            column(&admin.json(&["archive", action])["nodes"], "node"),
            json!([1, 2, 3, 4, 5, 6])
        );
    }
    assert!(admin.ok(&["log", "show", "--group", "2"]).contains("create_event"));

    // This cluster has no backups, and the speed of its disk and its links depends on the machine.
    let doctor: Value =
        serde_json::from_str(&admin.run(&["doctor", "-o", "json"]).out).expect("JSON");
    let findings = doctor["findings"].as_array().expect("a list");
    let is_expected = |found: &Value| {
        found["verdict"] == "ok"
            || ["backup", "log sync", "round trip", "open files"]
                .iter()
                .any(|it| found["check"] == *it)
    };
    assert!(findings.iter().all(is_expected), "{doctor:#}");
    assert!(
        findings.iter().any(|found| found["detail"] == "all 5 groups have a leader"),
        "{doctor:#}"
    );
}

fn changes_of_members_keep_three_replicas(admin: &Caller) {
    let nothing = admin.run(&["cluster", "plan", "--shards", "2"]);
    assert!(
        nothing.code == 0 && nothing.out.is_empty() && nothing.err.starts_with("nothing to do"),
        "{}",
        nothing.err
    );

    let add = "boxoffice cluster add --shard 1/1 --peer HOST:7580 --http http://HOST:7480\n";
    let round = |first: u64| {
        format!("{add}boxoffice cluster remove {first}\nboxoffice cluster remove {}\n", first + 1)
    };
    assert_eq!(admin.ok(&["cluster", "plan", "--shards", "1"]), [1, 3, 5].map(round).concat());

    let plan = admin.json(&["cluster", "plan", "--shards", "4"]);
    assert_eq!((&plan["machines"], &plan["steps"][0]["shard"]), (&json!(13), &json!("1/4")));
    assert!(
        admin
            .refused(1, &["cluster", "plan", "--shards", "5"])
            .contains("only 4 event and user groups")
    );

    let add = [
        "cluster",
        "add",
        "--peer",
        "127.0.0.7:7580",
        "--http",
        "http://box7:7480",
        "--dry-run",
        "--shard",
        "5/5",
    ];
    assert!(admin.refused(1, &add).contains("only 4 event and user groups"));
    assert!(admin.run(&add[..7]).err.contains("the node will hold every group"));

    for verb in ["drain", "remove"] {
        let warned = admin.run(&["cluster", verb, "2", "--dry-run"]).err;
        assert!(warned.contains("without n2, fewer than 3 active nodes hold g2 g4,"), "{warned}");
    }
}
