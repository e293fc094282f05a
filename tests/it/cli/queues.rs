//! The commands for queues. `crate::queue` has the verification of a whole draw.

use boxoffice_ledger::command::Role;
use boxoffice_tests::http::TIMEOUT;
use boxoffice_tests::people::new_email;
use boxoffice_tests::shop::{self, Terms};
use serde_json::{Value, json};

use super::run::Caller;
use crate::gate::at_second;
use crate::shared::cluster;

#[tokio::test]
async fn staff_run_a_queue_from_the_command_line() {
    let cluster = cluster();
    let staff = Caller { endpoint: cluster.url(1), token: cluster.new_token(Role::Coordinator).token, ..Caller::default() };
    let stranger = Caller { endpoint: cluster.url(2), ..Caller::default() };
    let client = cluster.anonymous_client(1).with_token(&staff.token);
    let event = shop::put_on_sale(&client, &Terms::free(4)).await;
    let end = at_second(3600);
    let create = ["queue", "create", &event, "--closes-at", &end, "--active-max", "50", "--rate-max", "50"];
    let made = staff.json(&[&create[..], &["--identities", "partner,mail", "--session", "300"]].concat());
    assert_eq!((&made["identities"], &made["session_s"]), (&json!(["mail", "partner"]), &json!(300)), "{made:#}");
    assert!(staff.refused(4, &create).contains("already has a queue"));

    let reason = ["--reason", "This is a test."];
    for verb in ["pause", "resume"] {
        assert_eq!(staff.ok(&[&["queue", verb, &event][..], &reason].concat()), "");
    }
    assert!(stranger.refused(5, &[&["queue", "pause", &event][..], &reason].concat()).contains("unauthenticated"));
    assert!(staff.refused(1, &["queue", "beacon", "--yes", &event, "07ab"]).contains("has no beacon"));
    staff.ok(&[&["queue", "bypass", &event, "--email", &new_email("ida")][..], &reason].concat());
    shop::eventually("the bypass", TIMEOUT, async || {
        let status = staff.json(&["queue", "show", "--staff", &event]);
        (status["bypasses"] == 1).then_some(())
    })
    .await;

    let early = stranger.run(&["queue", "verify", &event]);
    assert!(early.code == 9 && early.out.contains("not checked: the draw"), "{}{}", early.out, early.err);
    let mut state: Value = serde_json::from_str(&stranger.ok(&["queue", "show", &event, "-o", "json"])).expect("JSON");
    state["root"] = "0".repeat(64).into();
    let scratch = tempfile::tempdir().expect("a folder");
    let file = scratch.path().join("state.json");
    std::fs::write(&file, state.to_string()).expect("written");
    let changed = stranger.run(&["queue", "verify", &event, "--saved", &file.display().to_string()]);
    assert!(changed.code == 8 && changed.out.contains("the join list does not begin with"), "{}{}", changed.out, changed.err);

    let drain = [&["queue", "drain", &event][..], &reason].concat();
    assert!(staff.refused(1, &drain).contains("--yes"));
    staff.ok(&[&drain[..], &["--yes"]].concat());
    shop::eventually("the drained queue", TIMEOUT, async || {
        let state = stranger.json(&["queue", "show", &event]);
        (state["state"] == "drained").then_some(())
    })
    .await;
}
