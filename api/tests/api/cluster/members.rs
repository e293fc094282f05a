//! The members of the cluster: invite, join, drain and remove them.

use boxoffice_ledger::command::Role;
use serde_json::json;

use crate::fake::members::TOKEN;
use crate::harness::TestApp;

#[tokio::test]
async fn nodes_are_listed_invited_and_join_once() {
    let app = TestApp::new();
    let list = app.as_role(Role::Operator, "GET", "/cluster/member", "").await;
    assert_eq!((&list.json["object"], &list.json["data"][1]["state"]), (&json!("list"), &json!("invited")), "{}", list.text);
    assert_eq!(list.json["data"][0]["voter_groups"], 13);
    let new = r#"{"peer":"box4:7580","http":"http://box4:7480"}"#;
    let invited = app.as_role(Role::Admin, "POST", "/cluster/member", new).await;
    assert_eq!((invited.status.as_u16(), &invited.json["node"], &invited.json["token"]), (201, &json!(4), &json!(TOKEN)));
    assert!(app.fake.inner.lock().calls.contains(&"invite_member box4:7580 http://box4:7480 86400000".to_owned()));
    let join = |token: &str| json!({"node": 4, "level": 1, "token": token}).to_string();
    let joined = app.send("POST", "/cluster/join", &["idempotency-key: j1"], &join(TOKEN)).await;
    assert_eq!((joined.status.as_u16(), &joined.json["event_groups"], &joined.json["removed"]), (200, &json!(8), &json!([3])));
    let again = app.send("POST", "/cluster/join", &["idempotency-key: j2"], &join("bon_other")).await;
    assert_eq!((again.status.as_u16(), again.code()), (410, "link_expired"));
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
        assert_eq!((reply.status.as_u16(), &reply.json["errors"][0]["pointer"]), (422, &json!(pointer)), "{bad}");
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
    let moved = app.as_role(Role::Operator, "POST", "/cluster/group/3/leader", r#"{"node":2}"#).await;
    assert_eq!((moved.status.as_u16(), &moved.json["group"], &moved.json["node"]), (200, &json!(3), &json!(2)));
}
