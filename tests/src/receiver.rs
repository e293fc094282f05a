//! An HTTP server that records the webhooks it receives, and responds with a status that the test
//! chooses.

use std::sync::atomic::{AtomicU16, Ordering};
use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Duration, Instant};

use serde_json::Value;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::{TcpListener, TcpStream};

/// A received request.
#[derive(Clone, Debug)]
pub struct Message {
    head: String,
    pub body: String,
    /// The body as it was sent, which may not be text.
    pub bytes: Vec<u8>,
    /// Whether the response was a success.
    pub taken: bool,
    pub arrived_at: Instant,
}

impl Message {
    /// A header's value; empty if it is missing.
    pub fn header(&self, name: &str) -> &str {
        header(&self.head, name)
    }

    /// The body as JSON.
    pub fn json(&self) -> Value {
        serde_json::from_str(&self.body).unwrap_or(Value::Null)
    }
}

#[derive(Default)]
struct Inbox {
    status: AtomicU16,
    messages: Mutex<Vec<Message>>,
    refused: Mutex<Option<&'static str>>,
    delay: Mutex<Duration>,
    /// Further lines of the response's head.
    headers: Mutex<String>,
}

/// It runs as long as the runtime of its test.
pub struct Receiver {
    url: String,
    inbox: Arc<Inbox>,
}

impl Receiver {
    /// Starts a receiver that responds with this status.
    pub async fn start(status: u16) -> anyhow::Result<Self> {
        let listener = TcpListener::bind("127.0.0.1:0").await?;
        let url = format!("http://{}/in", listener.local_addr()?);
        let inbox = Arc::new(Inbox { status: AtomicU16::new(status), ..Inbox::default() });
        let kept = Arc::clone(&inbox);
        tokio::spawn(async move {
            while let Ok((stream, _)) = listener.accept().await {
                tokio::spawn(serve(stream, Arc::clone(&kept)));
            }
        });
        Ok(Self { url, inbox })
    }

    pub fn url(&self) -> &str {
        &self.url
    }

    /// Changes the status of the responses.
    pub fn set_status(&self, status: u16) {
        self.inbox.status.store(status, Ordering::SeqCst);
    }

    /// Waits this long before each response.
    pub fn set_delay(&self, delay: Duration) {
        *self.inbox.delay.lock().unwrap_or_else(PoisonError::into_inner) = delay;
    }

    /// Adds this `Retry-After` to each response.
    pub fn set_retry_after(&self, value: &str) {
        let line = format!("retry-after: {value}\r\n");
        *self.inbox.headers.lock().unwrap_or_else(PoisonError::into_inner) = line;
    }

    /// Responds with 500 to the requests whose body contains this text.
    pub fn refuse(&self, text: Option<&'static str>) {
        *self.inbox.refused.lock().unwrap_or_else(PoisonError::into_inner) = text;
    }

    /// All requests so far.
    pub fn requests(&self) -> Vec<Message> {
        self.inbox.messages.lock().unwrap_or_else(PoisonError::into_inner).clone()
    }

    /// The accepted requests, in order. Of several with the same id in their body, only the first
    /// one.
    pub fn accepted(&self) -> Vec<Message> {
        let mut taken: Vec<Message> = Vec::new();
        for message in self.requests().into_iter().filter(|message| message.taken) {
            if taken.iter().all(|known| known.json()["id"] != message.json()["id"]) {
                taken.push(message);
            }
        }
        taken
    }
}

fn header<'a>(head: &'a str, name: &str) -> &'a str {
    let mut lines = head.lines().filter_map(|line| line.split_once(':'));
    lines
        .find(|(known, _)| known.eq_ignore_ascii_case(name))
        .map(|(_, value)| value.trim())
        .unwrap_or_default()
}

/// Responds to the requests of a connection, one after the other.
async fn serve(mut stream: TcpStream, inbox: Arc<Inbox>) -> Option<()> {
    let mut bytes = Vec::new();
    loop {
        let head_end = loop {
            if let Some(end) = bytes.windows(4).position(|window| window == b"\r\n\r\n") {
                break end + 4;
            }
            read(&mut stream, &mut bytes).await?;
        };
        let head = String::from_utf8_lossy(&bytes[..head_end]).into_owned();
        let end = head_end + header(&head, "content-length").parse::<usize>().unwrap_or(0);
        while bytes.len() < end {
            read(&mut stream, &mut bytes).await?;
        }
        let body = String::from_utf8_lossy(&bytes[head_end..end]).into_owned();
        let sent = bytes.drain(..end).skip(head_end).collect();
        let refused = *inbox.refused.lock().unwrap_or_else(PoisonError::into_inner);
        let is_refused = refused.is_some_and(|text| body.contains(text));
        let status = if is_refused { 500 } else { inbox.status.load(Ordering::SeqCst) };
        let headers = inbox.headers.lock().unwrap_or_else(PoisonError::into_inner).clone();
        let delay = *inbox.delay.lock().unwrap_or_else(PoisonError::into_inner);
        let taken = (200..300).contains(&status);
        let message = Message { head, body, bytes: sent, taken, arrived_at: Instant::now() };
        inbox.messages.lock().unwrap_or_else(PoisonError::into_inner).push(message);
        if !delay.is_zero() {
            tokio::time::sleep(delay).await;
        }
        let response = format!("HTTP/1.1 {status} Said\r\n{headers}content-length: 0\r\n\r\n");
        stream.write_all(response.as_bytes()).await.ok()?;
    }
}

async fn read(stream: &mut TcpStream, bytes: &mut Vec<u8>) -> Option<()> {
    let mut piece = [0; 4096];
    let count = stream.read(&mut piece).await.ok().filter(|count| *count > 0)?;
    bytes.extend_from_slice(&piece[..count]);
    Some(())
}
