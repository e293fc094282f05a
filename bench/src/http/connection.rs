//! A keep-alive HTTP/1.1 connection with very little overhead, for measurements only. The caller
//! builds the bytes of a request. Of a response, only the status line, `connection`,
//! `content-length` and the body are parsed.

use std::io;
use std::time::{Duration, Instant};

use anyhow::bail;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpStream;
use tokio::time::{sleep, timeout};

/// Bytes read at a time.
const READ_BYTES: usize = 16 * 1024;
/// A longer head is not from a boxoffice node.
const HEAD_BYTES_MAX: usize = 64 * 1024;
/// The timeout of connecting.
const CONNECT_TIMEOUT: Duration = Duration::from_secs(2);
/// The pause before a request is sent again.
const RETRY_PAUSE: Duration = Duration::from_millis(50);

/// Why there is no response.
#[derive(Debug, PartialEq, Eq)]
pub enum Lost {
    /// The request was not sent: nothing happened.
    NotSent,
    /// The request was sent, but no response came: it may have happened.
    NoResponse,
}

/// A response. The body stays in the connection's buffer until the next exchange.
#[derive(Debug)]
pub struct Reply<'a> {
    pub status: u16,
    pub body: &'a [u8],
}

/// A connection to one node. It is opened on first use, and again after a failure.
pub struct Connection {
    address: String,
    stream: Option<TcpStream>,
    inbox: Vec<u8>,
}

impl Connection {
    /// A connection to `host:port` that is not open yet.
    pub fn new(address: String) -> Self {
        Self { address, stream: None, inbox: Vec::new() }
    }

    /// Sends a request and waits for the response.
    ///
    /// # Errors
    /// [`Lost`] says whether the request may have taken effect.
    pub async fn exchange(
        &mut self,
        request: &[u8],
        time_limit: Duration,
    ) -> Result<Reply<'_>, Lost> {
        if self.stream.is_none() {
            match timeout(CONNECT_TIMEOUT, TcpStream::connect(&self.address)).await {
                Ok(Ok(stream)) => {
                    stream.set_nodelay(true).map_err(|_disconnected| Lost::NotSent)?;
                    self.stream = Some(stream);
                }
                _ => return Err(Lost::NotSent),
            }
        }
        match timeout(time_limit, self.round_trip(request)).await {
            Ok(Ok(head)) => Ok(Reply {
                status: head.status,
                body: &self.inbox[head.bytes..head.bytes + head.body],
            }),
            _ => {
                self.stream = None;
                Err(Lost::NoResponse)
            }
        }
    }

    /// Sends a request, and passes the body of the response to `read`. Repeats the request for up
    /// to `time_limit` while the cluster is unavailable, as in an election, so it must be
    /// idempotent.
    ///
    /// # Errors
    /// If there is no response within `time_limit`, or it does not have this `status`.
    pub async fn send<T>(
        &mut self,
        request: &[u8],
        status: u16,
        time_limit: Duration,
        read: impl FnOnce(&[u8]) -> T,
    ) -> anyhow::Result<T> {
        let mut failed_at = None;
        loop {
            let (other, text) = match self.exchange(request, time_limit).await {
                Ok(reply) if reply.status == status => return Ok(read(reply.body)),
                Ok(reply) => (reply.status, String::from_utf8_lossy(reply.body).into_owned()),
                Err(_) => bail!("no response from {}", self.address),
            };
            match other {
                503 | 504 if failed_at.get_or_insert_with(Instant::now).elapsed() < time_limit => {
                    sleep(RETRY_PAUSE).await
                }
                429 => bail!(
                    "{} returned 429: {text}; check that this machine is in limits.exempt",
                    self.address
                ),
                _ => bail!("{} returned {other}: {text}", self.address),
            }
        }
    }

    /// The header lines of the last response.
    pub fn headers(&self) -> Vec<String> {
        String::from_utf8_lossy(&self.inbox[..find(&self.inbox, b"\r\n\r\n").unwrap_or(0)])
            .lines()
            .skip(1)
            .map(str::to_owned)
            .collect()
    }

    /// The log index in the revision of the last response, if it has one.
    pub fn log_index(&self) -> Option<u64> {
        let headers = self.headers();
        let revision = headers.iter().find_map(|line| line.strip_prefix("boxoffice-revision: "))?;
        revision.split(':').nth(1)?.parse().ok()
    }

    async fn round_trip(&mut self, request: &[u8]) -> io::Result<Head> {
        let stream = self.stream.as_mut().ok_or(io::ErrorKind::NotConnected)?;
        self.inbox.clear();
        // A node refuses a body that is too large before it has read all of it. Then the write
        // fails, but there is a response.
        let is_sent = stream.write_all(request).await.is_ok();
        loop {
            if let Some(head) = Head::parse(&self.inbox)?
                && self.inbox.len() >= head.bytes + head.body
            {
                if head.close || !is_sent {
                    self.stream = None;
                }
                return Ok(head);
            }
            self.inbox.reserve(READ_BYTES);
            if stream.read_buf(&mut self.inbox).await? == 0 {
                return Err(io::ErrorKind::UnexpectedEof.into());
            }
        }
    }
}

/// The relevant parts of a response's head.
#[derive(Debug, PartialEq, Eq)]
struct Head {
    status: u16,
    bytes: usize,
    body: usize,
    close: bool,
}

impl Head {
    /// Parses the head at the start of `inbox`; `None` while it is incomplete.
    fn parse(inbox: &[u8]) -> io::Result<Option<Self>> {
        let Some(end) = find(inbox, b"\r\n\r\n") else {
            return if inbox.len() > HEAD_BYTES_MAX {
                Err(io::ErrorKind::InvalidData.into())
            } else {
                Ok(None)
            };
        };
        let head = &inbox[..end];
        let status = head.get(9..12).and_then(decimal).ok_or(io::ErrorKind::InvalidData)?;
        let mut body = None;
        let mut close = false;
        for line in head.split(|&byte| byte == b'\n').skip(1) {
            if let Some(value) = value_of(line, b"content-length:") {
                body = decimal(value);
            } else if let Some(value) = value_of(line, b"connection:") {
                close = value.eq_ignore_ascii_case(b"close");
            }
        }

        let empty = matches!(status, 204 | 304);
        let body = if empty { 0 } else { body.ok_or(io::ErrorKind::InvalidData)? };
        let status = u16::try_from(status).map_err(|_out_of_range| io::ErrorKind::InvalidData)?;
        Ok(Some(Self { status, bytes: end + 4, body, close }))
    }
}

/// The position of the first `needle` in `haystack`.
pub fn find(haystack: &[u8], needle: &[u8]) -> Option<usize> {
    memchr::memmem::find(haystack, needle)
}

/// The text after `"name":"` up to the next quote. Searches bytes instead of parsing JSON.
pub fn text_field<'a>(body: &'a [u8], name: &str) -> Option<&'a str> {
    let mark = format!("\"{name}\":\"");
    let start = find(body, mark.as_bytes())? + mark.len();
    let length = body[start..].iter().position(|&byte| byte == b'"')?;
    std::str::from_utf8(&body[start..start + length]).ok()
}

/// The number after `"name":`. Searches bytes instead of parsing JSON.
pub fn number_field(body: &[u8], name: &str) -> Option<u64> {
    let mark = format!("\"{name}\":");
    let start = find(body, mark.as_bytes())? + mark.len();
    digits(&body[start..]).map(|(number, _)| number)
}

/// The number at the start of a text, and its length.
pub fn digits(text: &[u8]) -> Option<(u64, usize)> {
    let length = text.iter().position(|byte| !byte.is_ascii_digit()).unwrap_or(text.len());
    let number = std::str::from_utf8(&text[..length]).ok()?.parse().ok()?;
    Some((number, length))
}

fn value_of<'a>(line: &'a [u8], name: &[u8]) -> Option<&'a [u8]> {
    let (start, rest) = line.split_at_checked(name.len())?;
    start.eq_ignore_ascii_case(name).then(|| rest.trim_ascii())
}

fn decimal(digits: &[u8]) -> Option<usize> {
    std::str::from_utf8(digits).ok()?.parse().ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_head_is_parsed_once_it_is_complete() {
        let response = b"HTTP/1.1 409 Conflict\r\nContent-Length: 2\r\nconnection: close\r\n\r\n{}";
        assert_eq!(Head::parse(&response[..30]).unwrap(), None);
        let head = Head::parse(response).unwrap().unwrap();
        assert_eq!((head.status, head.body, head.close), (409, 2, true));
        assert_eq!(&response[head.bytes..], b"{}");
    }

    #[test]
    fn a_response_without_a_length_is_refused_unless_it_has_no_body() {
        assert!(Head::parse(b"HTTP/1.1 200 OK\r\nx: y\r\n\r\n").is_err());
        assert_eq!(Head::parse(b"HTTP/1.1 204 No Content\r\n\r\n").unwrap().unwrap().body, 0);
    }

    #[tokio::test]
    async fn a_response_to_an_incomplete_request_is_read() {
        let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
        let mut connection = Connection::new(listener.local_addr().unwrap().to_string());
        tokio::spawn(async move {
            let (mut stream, _) = listener.accept().await.unwrap();
            stream.read_u8().await.unwrap();
            stream
                .write_all(b"HTTP/1.1 413 Payload Too Large\r\ncontent-length: 0\r\n\r\n")
                .await
                .unwrap();
        });
        let reply = connection.exchange(&vec![0; 64 << 20], Duration::from_secs(60)).await;
        assert_eq!(reply.map(|reply| reply.status), Ok(413));
    }

    #[test]
    fn fields_are_found_by_name() {
        let body = br#"{"object":"hold","id":"hld_1","state":"active"}"#;
        assert_eq!(text_field(body, "id"), Some("hld_1"));
        assert_eq!(text_field(body, "nothing"), None);
        assert_eq!(number_field(br#"{"number":8123456,"early":true}"#, "number"), Some(8_123_456));
        assert_eq!(number_field(body, "id"), None, "it is a text");
    }

    #[tokio::test]
    async fn an_election_does_not_end_a_benchmark_but_a_wrong_status_does() {
        let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
        let mut connection = Connection::new(listener.local_addr().unwrap().to_string());
        tokio::spawn(async move {
            let (mut stream, _) = listener.accept().await.unwrap();
            for status in [503, 504, 200, 404] {
                stream.read_u8().await.unwrap();
                stream
                    .write_all(
                        format!("HTTP/1.1 {status} X\r\ncontent-length: 3\r\n\r\n{status}")
                            .as_bytes(),
                    )
                    .await
                    .unwrap();
            }
        });
        let time_limit = Duration::from_secs(60);
        assert_eq!(connection.send(b"?", 200, time_limit, <[u8]>::to_vec).await.unwrap(), b"200");
        let error = connection.send(b"?", 200, time_limit, |_| ()).await.unwrap_err().to_string();
        assert!(error.ends_with("returned 404: 404"), "{error}");
    }
}
