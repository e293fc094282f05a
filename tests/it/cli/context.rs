//! Named clusters: the cluster that a command connects to, and the token it uses.

use boxoffice_ledger::command::Role;
use serde_json::json;

use super::run::Caller;
use crate::shared::cluster;

#[test]
fn a_command_connects_to_the_selected_context() {
    let scratch = tempfile::tempdir().expect("a folder");
    let place = |name: &str| scratch.path().join(name).display().to_string();
    let caller = Caller { contexts: place("contexts.toml"), ..Caller::default() };
    assert_eq!(caller.json(&["context", "list"])["data"], json!([]));
    std::fs::write(place("token"), cluster().new_token(Role::Operator).token).expect("written");

    // The first context becomes the current one. Nothing listens at its address.
    caller.ok(&["context", "set", "gone", "--endpoint", "http://127.0.0.1:1"]);
    caller.refused(6, &["cluster", "members"]);
    let urls = format!("{},{}", cluster().url(1), cluster().url(2));
    caller.ok(&["context", "set", "arena", "--endpoint", &urls, "--token-file", &place("token")]);
    let listed = caller.json(&["context", "list"]);
    let used = |name: &str| {
        listed["data"]
            .as_array()
            .expect("a list")
            .iter()
            .find(|line| line["name"] == name)
            .expect("a line")["current"]
            .clone()
    };
    assert_eq!((used("gone"), used("arena")), (json!(true), json!(false)));

    // Selected by option, by environment variable, and as the current context. `log show` needs the
    // token.
    let looked = ["log", "show", "--group", "0", "-o", "jsonl"];
    assert!(!caller.ok(&[&looked[..], &["--context", "arena"]].concat()).is_empty());
    caller.ok(&["context", "use", "arena"]);
    assert!(!caller.ok(&looked).is_empty());
    let other = Caller { token: cluster().new_token(Role::Customer).token, ..caller.clone() };
    other.refused(5, &looked);
    // An explicit endpoint overrides the current context, and does not get its token.
    let direct = Caller { endpoint: cluster().url(3), ..caller.clone() };
    direct.refused(5, &looked);

    // Exit code 5 means that the token is missing or the customer's.
    caller.ok(&["context", "use", "gone"]);
    let config = cluster().config(1).display().to_string();
    let url = cluster().url(3);
    let file = ("BOXOFFICE_CONFIG", config.as_str());
    let customer = ("BOXOFFICE_TOKEN", other.token.as_str());
    let code = |variables: &[(&str, &str)], options: &[&str]| {
        caller.run_with(variables, &[&looked[..], options].concat()).code
    };
    assert_eq!(
        code(&[("BOXOFFICE_ENDPOINT", "http://127.0.0.1:1"), customer], &["--config", &config]),
        0
    );
    assert_eq!(code(&[("BOXOFFICE_ENDPOINT", "http://127.0.0.1:1")], &["--context", "arena"]), 0);
    assert_eq!(
        [code(&[file], &[]), code(&[file, customer], &[]), code(&[file], &["--endpoint", &url])],
        [0, 5, 5]
    );
    assert_eq!(
        code(&[("BOXOFFICE_CONFIG", "missing.toml"), ("BOXOFFICE_CONTEXT", "arena")], &[]),
        0
    );
    for (option, value, expected) in [
        ("--endpoint", url.as_str(), 0),
        ("--token", other.token.as_str(), 5),
        ("--context", "arena", 2),
    ] {
        assert_eq!(code(&[], &["--config", &config, option, value]), expected, "{option}");
    }
    caller.ok(&["context", "use", "arena"]);

    let unknown = caller.refused(1, &["cluster", "members", "--context", "hall"]);
    assert!(
        unknown.contains("arena, gone") && unknown.contains("boxoffice context set hall"),
        "{unknown}"
    );
    caller.refused(1, &["context", "set", "a b", "--endpoint", "http://127.0.0.1:1"]);
    caller.refused(1, &["context", "set", "hall", "--endpoint", "127.0.0.1:1"]);
    caller.refused(
        1,
        &[
            "context",
            "set",
            "hall",
            "--endpoint",
            "http://127.0.0.1:1",
            "--token-file",
            &place("none"),
        ],
    );
    caller.ok(&["context", "remove", "arena"]);
    let left = caller.json(&["context", "list"]);
    assert_eq!(
        (left["data"].as_array().map(Vec::len), &left["data"][0]["current"]),
        (Some(1), &json!(false))
    );
}
