//! The members of the cluster: invite, drain and remove them.

use boxoffice_ledger::command::Role;
use serde_json::json;

use crate::harness::TestApp;

#[tokio::test]
async fn an_invitation_lasts_for_a_day() {
    let app = TestApp::new();
    let new = r#"{"peer":"box4:7580","http":"http://box4:7480"}"#;
    assert_eq!(app.as_role(Role::Admin, "POST", "/cluster/member", new).await.status, 201);
    assert!(
        app.fake
            .inner
            .lock()
            .calls
            .contains(&"invite_member box4:7580 http://box4:7480 86400000".to_owned())
    );
}

#[tokio::test]
async fn invalid_members_are_refused() {
    let app = TestApp::new();
    for (bad, pointer) in [
        (r#"{"peer":"box4","http":"http://box4:7480"}"#, "/peer"),
        (r#"{"peer":":1","http":"http://box4:7480"}"#, "/peer"),
        (r#"{"peer":"box4:7580","http":"box4:7480"}"#, "/http"),
        (r#"{"peer":"box4:7580","http":"http://box 4"}"#, "/http"),
        (r#"{"peer":"box4:7580","http":"http://box4:7480","ttl_s":0}"#, "/ttl_s"),
    ] {
        let reply = app.as_role(Role::Admin, "POST", "/cluster/member", bad).await;
        assert_eq!(
            (reply.status.as_u16(), &reply.json["errors"][0]["pointer"]),
            (422, &json!(pointer)),
            "{bad}"
        );
    }

    for (method, path, status) in [
        ("POST", "/cluster/member/1/drain", 200),
        ("POST", "/cluster/member/1/undrain", 200),
        ("POST", "/cluster/member/7/drain", 404),
        ("POST", "/cluster/member/one/drain", 404),
        ("DELETE", "/cluster/member/2", 204),
        ("DELETE", "/cluster/member/1", 409),
        ("DELETE", "/cluster/member/01", 404),
        ("POST", "/cluster/rebalance", 200),
        ("POST", "/cluster/reset-time", 200),
    ] {
        let reply = app.as_role(Role::Admin, method, path, "").await;
        assert_eq!(reply.status.as_u16(), status, "{method} {path}: {}", reply.text);
    }

    let moved =
        app.as_role(Role::Operator, "POST", "/cluster/group/3/leader", r#"{"node":2}"#).await;
    assert_eq!(
        (moved.status.as_u16(), &moved.json["group"], &moved.json["node"]),
        (200, &json!(3), &json!(2))
    );
}
