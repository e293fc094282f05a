//! A mail server that stores e-mails, and can refuse some temporarily.

use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Arc, Mutex, PoisonError};

use tokio::io::{AsyncBufReadExt, AsyncWriteExt, BufReader};
use tokio::net::{TcpListener, TcpStream};

/// Every e-mail to an address that starts with this is refused.
pub const NOBODY: &str = "nobody";

/// It runs as long as the runtime of its test.
pub struct MailServer {
    url: String,
    kept: Arc<Kept>,
}

#[derive(Default)]
struct Kept {
    messages: Mutex<Vec<String>>,
    /// How many more e-mails are refused temporarily.
    refusals: AtomicUsize,
}

impl MailServer {
    /// Starts a server that refuses the first `refusals` e-mails with "try again later".
    pub async fn start(refusals: usize) -> anyhow::Result<Self> {
        let listener = TcpListener::bind("127.0.0.1:0").await?;
        let url = format!("smtp://{}", listener.local_addr()?);
        let kept = Arc::new(Kept { refusals: AtomicUsize::new(refusals), ..Kept::default() });
        let shared = Arc::clone(&kept);
        tokio::spawn(async move {
            while let Ok((stream, _)) = listener.accept().await {
                tokio::spawn(serve(stream, Arc::clone(&shared)));
            }
        });
        Ok(Self { url, kept })
    }

    /// Refuses no more e-mails, except those to [`NOBODY`].
    pub fn recover(&self) {
        self.kept.refusals.store(0, Ordering::SeqCst);
    }

    /// Its URL for the setting `mail.smtp`.
    pub fn url(&self) -> &str {
        &self.url
    }

    /// The accepted e-mails, with their headers.
    pub fn messages(&self) -> Vec<String> {
        self.kept.messages.lock().unwrap_or_else(PoisonError::into_inner).clone()
    }
}

/// The part of RFC 5321 that a client needs to send plain text.
async fn serve(stream: TcpStream, kept: Arc<Kept>) -> std::io::Result<()> {
    let mut stream = BufReader::new(stream);
    stream.write_all(b"220 test\r\n").await?;
    loop {
        let mut line = String::new();
        if stream.read_line(&mut line).await? == 0 {
            return Ok(());
        }
        let response = match line.split_whitespace().next().unwrap_or_default().to_uppercase().as_str() {
            "DATA" => {
                stream.write_all(b"354 go on\r\n").await?;
                let mut message = String::new();
                while !message.ends_with("\r\n.\r\n") {
                    if stream.read_line(&mut message).await? == 0 {
                        return Ok(());
                    }
                }
                let refuses = kept.refusals.fetch_update(Ordering::SeqCst, Ordering::SeqCst, |left| left.checked_sub(1)).is_ok();
                if !refuses {
                    kept.messages.lock().unwrap_or_else(PoisonError::into_inner).push(message);
                }
                if refuses { "451 try again later\r\n" } else { "250 kept\r\n" }
            }
            "RCPT" if line.contains(NOBODY) => "550 no such mailbox\r\n",
            "QUIT" => {
                return stream.write_all(b"221 bye\r\n").await;
            }
            _ => "250 ok\r\n",
        };
        stream.write_all(response.as_bytes()).await?;
    }
}
