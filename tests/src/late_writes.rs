//! A proxy in front of a bucket that holds back single writes. A held write takes effect when the
//! test delivers it, also if its sender has given up or died meanwhile.

use std::io::{self, BufRead, BufReader, Read, Write};
use std::net::{TcpListener, TcpStream};
use std::sync::Arc;

use parking_lot::Mutex;

pub struct LateWrites {
    url: String,
    state: Arc<State>,
}

struct State {
    /// The bucket's host and port.
    bucket: String,
    /// Words of the next write to hold, and how many such writes pass first.
    wanted: Mutex<Option<(String, u64)>>,
    held: Mutex<Vec<Request>>,
}

struct Request {
    /// Such as `PUT /bucket/name HTTP/1.1`.
    line: String,
    bytes: Vec<u8>,
    sender: TcpStream,
}

impl LateWrites {
    /// The server at `url` must close each connection after its response, as moto does.
    pub fn before(url: &str) -> Self {
        let listener = TcpListener::bind("127.0.0.1:0").expect("a free port");
        let bucket = url.trim_start_matches("http://").to_owned();
        let url = format!("http://{}", listener.local_addr().expect("an address"));
        let state = Arc::new(State { bucket, wanted: Mutex::default(), held: Mutex::default() });
        let shared = Arc::clone(&state);
        std::thread::spawn(move || {
            for sender in listener.incoming().flatten() {
                let state = Arc::clone(&shared);
                std::thread::spawn(move || state.handle(Request::read(sender)?));
            }
        });
        Self { url, state }
    }

    pub fn url(&self) -> &str {
        &self.url
    }

    /// Holds one write or deletion whose first line has these words, after `skipped` others.
    pub fn hold(&self, words: &str, skipped: u64) {
        *self.state.wanted.lock() = Some((words.to_owned(), skipped));
    }

    /// Whether the write that [`Self::hold`] has named has arrived.
    pub fn is_holding(&self) -> bool {
        self.state.wanted.lock().is_none()
    }

    /// Passes on all held writes, and returns once the bucket has executed them.
    pub fn deliver(&self) {
        let held = std::mem::take(&mut *self.state.held.lock());
        for request in held {
            println!("late: {}", request.line);
            request.forward(&self.state.bucket).expect("the bucket responds");
        }
    }
}

impl State {
    fn handle(&self, request: Request) -> io::Result<()> {
        let is_write = !request.line.starts_with("GET") && !request.line.starts_with("HEAD");
        let mut wanted = self.wanted.lock();
        match wanted.as_mut().filter(|(words, _)| is_write && request.line.contains(words)) {
            Some((_, 0)) => {
                *wanted = None;
                self.held.lock().push(request);
                return Ok(());
            }
            Some((_, skipped)) => *skipped -= 1,
            None => {}
        }
        drop(wanted);
        request.forward(&self.bucket)
    }
}

impl Request {
    fn read(sender: TcpStream) -> io::Result<Self> {
        let mut reader = BufReader::new(&sender);
        let mut head = String::new();
        while !head.ends_with("\r\n\r\n") {
            if reader.read_line(&mut head)? == 0 {
                return Err(io::ErrorKind::UnexpectedEof.into());
            }
        }
        let length =
            head.lines().find_map(|line| line.strip_prefix("content-length: ")?.parse().ok());
        let mut body = vec![0; length.unwrap_or(0)];
        reader.read_exact(&mut body)?;
        let line = head.lines().next().unwrap_or_default().to_owned();
        Ok(Self { line, bytes: [head.into_bytes(), body].concat(), sender })
    }

    fn forward(mut self, bucket: &str) -> io::Result<()> {
        let mut bucket = TcpStream::connect(bucket)?;
        bucket.write_all(&self.bytes)?;
        let mut response = Vec::new();
        bucket.read_to_end(&mut response)?;
        // The sender may be gone.
        let _ = self.sender.write_all(&response);
        Ok(())
    }
}
