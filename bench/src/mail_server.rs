//! A mail server for benchmarks and tests. It can be slow, refuse e-mails temporarily, and limit
//! its connections.

use std::collections::HashMap;
use std::io;
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::{Duration, Instant};

use parking_lot::Mutex;
use tokio::io::{AsyncBufReadExt, AsyncReadExt, AsyncWriteExt, BufReader};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::oneshot;

/// Every e-mail to an address that starts with this is refused.
pub const NOBODY: &str = "nobody";

/// The number of e-mails whose content is kept, and the most of one connection.
const KEPT_MAX: usize = 1_000;
const PER_CONNECTION_MAX: usize = 100;

/// It runs as long as its runtime.
pub struct MailServer {
    pub address: SocketAddr,
    state: Arc<Mutex<State>>,
}

#[derive(Clone, Copy, Default)]
pub struct Behaviour {
    /// How many e-mails are refused with "try again later".
    pub refusals: usize,
    /// How many more e-mails are accepted. Then the server replies as Exchange and Exim do.
    pub quota: Option<usize>,
    /// The time that each e-mail takes.
    pub latency: Duration,
    /// Further connections get a 421.
    pub connections_max: Option<usize>,
    /// While this is set, the server does not respond to recipients.
    pub is_stalled: bool,
    /// The server keeps each e-mail, and hangs up instead of confirming it.
    pub hangs_up: bool,
}

#[derive(Default)]
struct State {
    behaviour: Behaviour,
    stalled: usize,
    messages: Vec<String>,
    arrivals: Vec<(String, Instant)>,
    readers: HashMap<String, oneshot::Sender<Vec<u8>>>,
}

impl MailServer {
    /// Starts a server on a free port that refuses the first `refusals` e-mails.
    pub async fn start(refusals: usize) -> io::Result<Self> {
        Self::listen("127.0.0.1:0", Behaviour { refusals, ..Behaviour::default() }).await
    }

    pub async fn listen(address: &str, behaviour: Behaviour) -> io::Result<Self> {
        let listener = TcpListener::bind(address).await?;
        let state = Arc::new(Mutex::new(State { behaviour, ..State::default() }));
        let server = Self { address: listener.local_addr()?, state: Arc::clone(&state) };
        tokio::spawn(async move {
            let mut open = tokio::task::JoinSet::new();
            while let Ok((mut stream, _)) = listener.accept().await {
                while open.try_join_next().is_some() {}
                if state.lock().behaviour.connections_max.is_none_or(|most| open.len() < most) {
                    open.spawn(serve(stream, Arc::clone(&state)));
                } else {
                    let _ = stream.write_all(b"421 4.7.0 too many connections\r\n").await;
                }
            }
        });
        Ok(server)
    }

    pub fn set(&self, behaviour: Behaviour) {
        self.state.lock().behaviour = behaviour;
    }

    /// Its URL for the setting `mail.smtp`.
    pub fn url(&self) -> String {
        format!("smtp://{}", self.address)
    }

    /// How many e-mails have met [`Behaviour::is_stalled`].
    pub fn stalled(&self) -> usize {
        self.state.lock().stalled
    }

    /// The first accepted e-mails, with their headers.
    pub fn messages(&self) -> Vec<String> {
        self.state.lock().messages.clone()
    }

    /// The next e-mail to an address, with its headers. The server keeps no record of that one.
    pub fn next_to(&self, address: &str) -> oneshot::Receiver<Vec<u8>> {
        let (reader, message) = oneshot::channel();
        self.state.lock().readers.insert(address.to_owned(), reader);
        message
    }

    /// The recipient and the time of each e-mail that was accepted since the last call.
    pub fn take_arrivals(&self) -> Vec<(String, Instant)> {
        std::mem::take(&mut self.state.lock().arrivals)
    }
}

/// The part of RFC 5321 that a client needs to send plain text.
async fn serve(stream: TcpStream, state: Arc<Mutex<State>>) -> io::Result<()> {
    let mut stream = BufReader::new(stream);
    let mut response = "220 test\r\n";
    let mut to = String::new();
    let mut count = 0;
    loop {
        let mut line = String::new();
        stream.write_all(response.as_bytes()).await?;
        stream.read_line(&mut line).await?;
        response = match line.split_whitespace().next().unwrap_or("QUIT").to_uppercase().as_str() {
            "MAIL" if count == PER_CONNECTION_MAX => {
                return stream.write_all(b"421 too many messages in this connection\r\n").await;
            }
            "DATA" => {
                stream.write_all(b"354 go on\r\n").await?;
                count += 1;
                let reply = receive(&mut stream, &state, &to).await?;
                if state.lock().behaviour.hangs_up {
                    return Ok(());
                }
                reply
            }
            "RCPT" => {
                to = line.split(['<', '>']).nth(1).unwrap_or_default().to_owned();
                stall(&state).await;
                match state.lock().behaviour.quota {
                    _ if to.starts_with(NOBODY) => "550 no such mailbox\r\n",
                    Some(0) if to.len().is_multiple_of(2) || to.starts_with("postmaster@") => {
                        "550 exceeded hour limit\r\n"
                    }
                    _ => "250 ok\r\n",
                }
            }
            "QUIT" => return stream.write_all(b"221 bye\r\n").await,
            _ => "250 ok\r\n",
        };
    }
}

async fn stall(state: &Mutex<State>) {
    let is_stalled = || state.lock().behaviour.is_stalled;
    if is_stalled() {
        state.lock().stalled += 1;
    }
    while is_stalled() {
        tokio::time::sleep(Duration::from_millis(20)).await;
    }
}

async fn receive(
    stream: &mut BufReader<TcpStream>,
    state: &Mutex<State>,
    to: &str,
) -> io::Result<&'static str> {
    let mut message = Vec::with_capacity(64 * 1024);
    let latency = state.lock().behaviour.latency;
    while !message.ends_with(b"\r\n.\r\n") {
        if stream.read_buf(&mut message).await? == 0 {
            return Err(io::ErrorKind::UnexpectedEof.into());
        }
    }
    tokio::time::sleep(latency).await;
    let mut state = state.lock();
    if state.behaviour.refusals > 0 {
        state.behaviour.refusals -= 1;
        return Ok("451 try again later\r\n");
    }
    if state.behaviour.quota == Some(0) {
        return Ok("554 5.2.0 STOREDRV.Submission.Exception\r\n");
    }
    state.behaviour.quota = state.behaviour.quota.map(|left| left - 1);
    if let Some(reader) = state.readers.remove(to) {
        let _ = reader.send(message);
        return Ok("250 kept\r\n");
    }
    state.arrivals.push((to.to_owned(), Instant::now()));
    if state.messages.len() < KEPT_MAX {
        state.messages.push(String::from_utf8_lossy(&message).into_owned());
    }
    Ok("250 kept\r\n")
}
