//! Denied requests are recorded in the audit trail, repeated ones once.

use boxoffice_ledger::command::Role;

use crate::harness::TestApp;

#[tokio::test]
async fn denied_requests_are_noted_once_and_open_ones_are_not() {
    let app = TestApp::new();
    for _ in 0..5 {
        assert_eq!(app.user("POST", "/event", "{}").await.code(), "forbidden");
    }
    assert_eq!(app.as_role(Role::Gate, "GET", "/status", "").await.status, 403);
    assert_eq!(app.get("/status").await.status, 401, "nobody said who they are");
    assert_eq!(app.user("GET", "/user", "").await.status, 200);
    while app.fake.denied.lock().len() < 2 {
        tokio::task::yield_now().await;
    }
    assert_eq!(*app.fake.denied.lock(), ["Customer POST /event 1", "Gate GET /status 1"]);
}
