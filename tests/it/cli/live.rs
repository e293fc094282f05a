//! What a shop needs before it takes real money. Its live keys go only to the sandbox.
//! Also the commands that `init` prints.

use std::path::Path;
use std::process::{Command, Output};

use boxoffice_tests::binary;
use boxoffice_tests::cluster::{Cluster, Options};

const NEEDS: [&str; 3] = ["mail", "public_url", "backups"];

/// Runs a script in which `boxoffice` is the binary under test.
fn shell(folder: &Path, script: &str) -> Output {
    boxoffice_tests::budget::start_stopwatch();
    let script = format!("boxoffice() {{ \"$0\" \"$@\"; }}\n{script}");
    let mut command = Command::new("sh");
    command.args(["-euc", &script]).arg(binary::boxoffice()).current_dir(folder);
    command.output().expect("it runs")
}

/// The needs that a refusal or a problem names.
fn named(text: &str) -> Vec<&'static str> {
    let words = ["no e-mails", "a single node", "no backup leaves"];
    NEEDS.into_iter().zip(words).filter(|(_, word)| text.contains(word)).map(|one| one.0).collect()
}

#[test]
fn init_refuses_a_live_key_until_each_need_is_met_or_waived() {
    let folder = tempfile::tempdir_in(binary::scratch()).expect("a folder");
    std::fs::write(folder.path().join("key"), "made-up").expect("a file");
    let init = "boxoffice cluster init --dir arena --cluster arena --node box1 --data-dir /data \
                --payment stripe --payment-url http://127.0.0.1:1 --payment-key-file key \
                --payment-webhook-secret-file key --payment-publishable-key";
    let mail = "--smtp smtps://mail.example.net --mail-from tickets@example.net";
    for (options, lacking) in [
        ("pk_live_1", &NEEDS[..]),
        ("pk_live_1 --backup-dir /data/backups --live-without mail", &NEEDS[1..]),
        (&format!("pk_live_1 {mail} --public-url http://box1 --dry-run"), &NEEDS[2..]),
        (&format!("pk_live_1 {mail} --public-url http://box1 --backup-dir /mnt --dry-run"), &[]),
        ("pk_test_1 --dry-run", &[]),
    ] {
        let done = shell(folder.path(), &format!("{init} {options}"));
        let said = String::from_utf8_lossy(&done.stderr);
        assert_eq!(
            (done.status.success(), &*named(&said)),
            (lacking.is_empty(), lacking),
            "{said}"
        );
        assert!(!folder.path().join("arena").exists(), "{options}");
    }

    shell(folder.path(), &format!("{init} pk_live_1 --live-without backups,mail,public_url"));
    let written =
        std::fs::read_to_string(folder.path().join("arena/n1/node.toml")).expect("a file");
    assert!(written.contains(r#"live_without = ["backups", "mail", "public_url"]"#), "{written}");
}

#[test]
fn printed_commands_keep_a_path_as_one_word() {
    let folder = tempfile::tempdir_in(binary::scratch()).expect("a folder");
    let script = r#"dir="it's \$HOME"
        boxoffice cluster init --dir "$dir" --cluster arena --node box1 2>said
        boxoffice cluster cert ca --dir "$dir/other" --cluster arena 2>>said
        boxoffice() { printf '[%s]' "$@"; }
        eval "$(grep -o 'boxoffice .*' said)""#;
    let words = String::from_utf8(shell(folder.path(), script).stdout).expect("text");
    assert_eq!(words.matches("[--config][it's $HOME/n1/node.toml]").count(), 2, "{words}");
    assert!(words.contains("[--dir][it's $HOME/other]"), "{words}");
}

#[tokio::test]
#[ignore = "campaign"]
async fn bootstrap_refuses_an_incomplete_live_shop_and_a_running_one_reports_it() {
    let live = [
        ("BOXOFFICE_PAYMENT__PROVIDER", "stripe"),
        ("BOXOFFICE_PAYMENT__PUBLISHABLE_KEY", "pk_live_sandbox"),
    ];
    let cluster = Cluster::prepare(Options { nodes: 1, ..Options::default() }).expect("its files");
    cluster.provider().spawn().and_then(|()| cluster.spawn_with(1, &live)).expect("they start");
    let said = format!("{:#}", cluster.bootstrap().expect_err("it is refused"));
    assert!(named(&said).contains(&"mail") && named(&said).contains(&"backups"), "{said}");

    cluster.kill(1);
    cluster.spawn(1).and_then(|()| cluster.bootstrap()).expect("the sandbox needs nothing");
    cluster.wait_ready().expect("it gets ready");
    for (waived, lacking) in [("public_url", 2), ("public_url,mail,backups", 0)] {
        cluster.kill(1);
        let variables = [&live[..], &[("BOXOFFICE_PAYMENT__LIVE_WITHOUT", waived)]].concat();
        cluster.spawn_with(1, &variables).and_then(|()| cluster.wait_ready()).expect("it sells");
        let said = String::from_utf8_lossy(&cluster.command(&["doctor"]).stdout).into_owned();
        let problem = said.lines().find(|line| line.contains("setup_incomplete"));
        assert_eq!(named(problem.unwrap_or_default()).len(), lacking, "{said}");
    }
}
