//! Responses without a body.

use crate::harness::TestApp;

#[tokio::test]
async fn head_is_like_get_without_the_body() {
    let app = TestApp::new();
    let whole = app.get("/healthz").await;
    let head = app.send("HEAD", "/healthz", &[], "").await;
    assert_eq!((head.status.as_u16(), head.text.as_str()), (200, ""));
    assert_eq!(head.header("content-length"), whole.text.len().to_string());
    assert_eq!(app.send("HEAD", "/nowhere", &[], "").await.status.as_u16(), 404);
}

#[tokio::test]
async fn not_modified_has_no_length() {
    let app = TestApp::new();
    let known = format!("if-none-match: {}", app.get("/docs").await.header("etag"));
    for method in ["GET", "HEAD"] {
        let response = app.send(method, "/docs", &[&known], "").await;
        assert_eq!(
            (response.status.as_u16(), response.header("content-length")),
            (304, ""),
            "{method}"
        );
    }
}
