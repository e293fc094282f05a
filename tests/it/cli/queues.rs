//! The commands for queues. `crate::queue` has the verification of a whole draw.

use boxoffice_ledger::command::Role;
use boxoffice_tests::http::TIMEOUT;
use boxoffice_tests::people::new_email;
use boxoffice_tests::queue::Queue;
use boxoffice_tests::shop::{self, Terms};
use serde_json::{Value, json};

use super::run::Caller;
use crate::shared::{buyer, cluster};
use crate::tickets::scan::at_second;

#[tokio::test]
async fn staff_run_a_queue_from_the_command_line() {
    let cluster = cluster();
    let staff = Caller {
        endpoint: cluster.url(1),
        token: cluster.new_token(Role::Coordinator).token,
        ..Caller::default()
    };
    let stranger = Caller { endpoint: cluster.url(2), ..Caller::default() };
    let client = cluster.anonymous_client(1).with_token(&staff.token);
    let event = shop::put_on_sale(&client, &Terms::free(4)).await;
    let end = at_second(3600);
    let create =
        ["queue", "create", &event, "--closes-at", &end, "--active-max", "50", "--rate-max", "50"];
    let terms = staff.ok(&[
        &create[..],
        &["--identities", "partner,mail", "--session", "300", "-o", "json"],
    ]
    .concat());
    let made: Value = serde_json::from_str(&terms).expect("JSON");
    assert_eq!(
        (&made["identities"], &made["session_s"]),
        (&json!(["mail", "partner"]), &json!(300)),
        "{made:#}"
    );
    assert!(staff.refused(4, &create).contains("already has a queue"));

    let reason = ["--reason", "This is a test."];
    for verb in ["pause", "resume"] {
        assert_eq!(staff.ok(&[&["queue", verb, &event][..], &reason].concat()), "");
    }
    assert!(
        stranger
            .refused(5, &[&["queue", "pause", &event][..], &reason].concat())
            .contains("unauthenticated")
    );
    assert!(staff.refused(1, &["queue", "beacon", &event, "07ab"]).contains("has no beacon"));
    staff.ok(&[&["queue", "bypass", &event, "--email", &new_email("ida")][..], &reason].concat());
    shop::eventually("the bypass", TIMEOUT, async || {
        let status = staff.json(&["queue", "show", "--staff", &event]);
        (status["bypasses"] == 1).then_some(())
    })
    .await;

    let early = stranger.run(&["queue", "verify", &event]);
    assert!(
        early.code == 9 && early.out.contains("not checked: the draw"),
        "{}{}",
        early.out,
        early.err
    );
    let other = Queue::open(&client, 1, || at_second(3600)).await;
    let other = shop::eventually("the other queue", TIMEOUT, async || {
        Some(stranger.run(&["queue", "show", &other.event, "--terms", "-o", "json"]))
            .filter(|shown| shown.code == 0)
    });
    check_evidence(&stranger, &event, &terms, &other.await.out);

    let drain = [&["queue", "drain", &event][..], &reason].concat();
    assert!(staff.refused(1, &drain).contains("--yes"));
    staff.ok(&[&drain[..], &["--yes"]].concat());
    shop::eventually("the drained queue", TIMEOUT, async || {
        let state = stranger.json(&["queue", "show", &event]);
        (state["state"] == "drained").then_some(())
    })
    .await;
    staff.ok(&["queue", "remove", &event, "--yes"]);
    shop::buy(&buyer(1), &event, 0).await;
}

/// Nobody can accuse an honest operator with a file that they changed, or with the terms of another
/// queue.
fn check_evidence(stranger: &Caller, event: &str, terms: &str, other_terms: &str) {
    let scratch = tempfile::tempdir().expect("a folder");
    let file = scratch.path().join("saved.json").display().to_string();
    let verify = |text: &str| {
        std::fs::write(&file, text).expect("written");
        stranger.run(&["queue", "verify", event, "--saved", &file])
    };
    let state = stranger.ok(&["queue", "show", event, "-o", "json"]);
    for (text, field) in [(state.as_str(), "root"), (terms, "commitment")] {
        let real = verify(text);
        assert!(
            real.code == 9 && real.out.contains("no contradictions"),
            "{}{}",
            real.out,
            real.err
        );
        let value: Value = serde_json::from_str(text).expect("JSON");
        let forged = verify(&text.replace(value[field].as_str().expect("a hash"), &"0".repeat(64)));
        assert!(
            forged.code == 1
                && forged.err.contains("is not evidence, because it has a wrong signature"),
            "{}{}",
            forged.out,
            forged.err
        );
    }

    let foreign = verify(other_terms);
    assert!(
        foreign.code == 1 && foreign.err.contains("is about another event"),
        "{}{}",
        foreign.out,
        foreign.err
    );
}
