//! Replays `requests.txt` with the headers of Chromium, and checks each response.

use std::cell::RefCell;
use std::time::Duration;

use anyhow::{Context, bail, ensure};
use serde_json::json;
use tokio::time::timeout;

use crate::demo::Demo;
use crate::http::connection::{Connection, Reply, find, text_field};
use crate::http::socket::Socket;

const REQUESTS: &str = include_str!("requests.txt");
/// Those of a page's `fetch`. No response in the list depends on `Accept` or `Sec-Fetch-*`.
const HEADERS: &str = "\
    Connection: keep-alive\r\n\
    Accept: */*\r\n\
    Accept-Encoding: gzip, deflate, br, zstd\r\n\
    Accept-Language: en-GB\r\n\
    User-Agent: Mozilla/5.0 (X11; Linux x86_64) AppleWebKit/537.36 (KHTML, like Gecko) \
        Chrome/156.0.0.0 Safari/537.36\r\n\
    Sec-CH-UA: \"Not:A-Brand\";v=\"8\", \"Chromium\";v=\"156\"\r\n\
    Sec-CH-UA-Mobile: ?0\r\n\
    Sec-CH-UA-Platform: \"Linux\"\r\n\
    Sec-Fetch-Dest: empty\r\n\
    Sec-Fetch-Mode: cors\r\n\
    Sec-Fetch-Site: same-origin\r\n";
/// The first bytes of a compressed body.
const ZSTD_MAGIC: [u8; 4] = [0x28, 0xb5, 0x2f, 0xfd];
/// The timeout of a response, and of the live map's first update.
const TIMEOUT: Duration = Duration::from_secs(60);

/// The requests of a visit to one node.
pub struct Script {
    node: String,
    /// The last one reads the seat map.
    requests: Vec<Request>,
    /// The path of the live map.
    live: String,
}

impl Script {
    pub fn new(demo: &Demo, has_static_files: bool) -> anyhow::Result<Self> {
        let mut requests: Vec<Request> = REQUESTS
            .lines()
            .filter(|line| !line.is_empty() && !line.starts_with('#'))
            .filter(|line| has_static_files || !line.starts_with("{static}"))
            .map(|line| Request::new(&demo.node, &demo.fill(line)))
            .collect();
        let live = requests.pop().context("the list of requests is empty")?.target;
        Ok(Self { node: demo.node.clone(), requests, live })
    }

    /// Includes the handshake of the live map.
    pub fn request_count(&self) -> usize {
        self.requests.len() + 1
    }

    /// Sends the requests one after the other, on a new connection. Returns the live map,
    /// subscribed from the revision of the seat map.
    pub async fn replay(&self) -> anyhow::Result<Socket> {
        let mut connection = Connection::new(self.node.clone());
        for request in &self.requests {
            let reply = connection.exchange(request.text.as_bytes(), TIMEOUT).await;
            let checked = reply.ok().context("no response").and_then(|reply| request.check(&reply));
            checked.with_context(|| format!("invalid run: GET {}", request.target))?;
        }

        let since = connection.log_index().context("invalid run: the seat map has no revision")?;
        let mut socket = timeout(TIMEOUT, Socket::open(&self.node, &self.live))
            .await?
            .context("invalid run: cannot open the live map")?;
        socket.send(&json!({"type": "subscribe", "since": since}).to_string()).await?;
        Ok(socket)
    }
}

/// Waits until a live map gets seats, and closes it.
pub async fn wait_for_update(mut socket: Socket) -> anyhow::Result<()> {
    while let Ok(Ok(Some(message))) = timeout(TIMEOUT, socket.next()).await {
        if matches!(text_field(message, "type"), Some("delta" | "snapshot")) {
            return Ok(());
        }
    }
    bail!("invalid run: a live map got no update")
}

struct Request {
    target: String,
    /// As it is sent.
    text: String,
    /// What the body must contain.
    expected: String,
    /// The last correct body. Most responses repeat it, and need not be decompressed.
    correct: RefCell<Vec<u8>>,
}

impl Request {
    fn new(node: &str, line: &str) -> Self {
        let (target, expected) = line.split_once(' ').unwrap_or((line, ""));
        Self {
            target: target.to_owned(),
            text: format!("GET {target} HTTP/1.1\r\nHost: {node}\r\n{HEADERS}\r\n"),
            expected: expected.to_owned(),
            correct: RefCell::default(),
        }
    }

    fn check(&self, reply: &Reply<'_>) -> anyhow::Result<()> {
        let Reply { status, body } = *reply;
        ensure!(status == 200, "status {status}: {}", String::from_utf8_lossy(body));
        ensure!(!body.is_empty(), "the response is empty");
        if *self.correct.borrow() == body {
            return Ok(());
        }

        let plain =
            if body.starts_with(&ZSTD_MAGIC) { zstd::decode_all(body)? } else { body.to_vec() };
        let expected = &self.expected;
        ensure!(find(&plain, expected.as_bytes()).is_some(), "the response lacks {expected}");
        self.correct.replace(body.to_vec());
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_wrong_response_is_noticed_also_after_correct_ones() {
        let request = Request::new("node", "/event Final");
        let is_correct = |status: u16, body: &[u8]| request.check(&Reply { status, body }).is_ok();
        let compress = |text: &str| zstd::encode_all(text.repeat(50).as_bytes(), 1).unwrap();

        assert!(!is_correct(200, b""));
        assert!(is_correct(200, &compress("Cup Final")));
        assert!(is_correct(200, b"Cup Final"));
        assert!(!is_correct(503, b"Cup Final"));
        assert!(!is_correct(200, b"Seagull"));
        assert!(!is_correct(200, &compress("Seagull")));
    }
}
