//! A server with the values of drand for every round. They are not real: a signature only repeats the number of its round.

use std::io::{BufRead, BufReader, Write};
use std::net::{TcpListener, TcpStream};
use std::sync::LazyLock;

use boxoffice_ledger::queue::drand;

/// The server's URL. It runs as long as this process.
static URL: LazyLock<String> = LazyLock::new(|| {
    let listener = TcpListener::bind("127.0.0.1:0").expect("a free port");
    let url = format!("http://{}", listener.local_addr().expect("an address"));
    std::thread::spawn(move || {
        while let Ok((stream, _)) = listener.accept() {
            let _ = respond(stream);
        }
    });
    url
});

/// The addresses that nodes ask. Nothing is found at the first one.
pub fn endpoints() -> Vec<String> {
    vec![format!("{}/elsewhere", *URL), (*URL).clone()]
}

fn signature(round: u64) -> String {
    format!("{round:016x}").repeat(6)
}

/// The value of a round.
pub fn value(round: u64) -> String {
    drand::value(&signature(round)).expect("a signature").to_string()
}

/// Responds to one request.
fn respond(mut stream: TcpStream) -> std::io::Result<()> {
    let mut head = BufReader::new(stream.try_clone()?).lines().take_while(|line| line.as_ref().is_ok_and(|line| !line.is_empty()));
    let first = head.next().transpose()?.unwrap_or_default();
    head.for_each(drop);
    let path = first.split(' ').nth(1).unwrap_or_default();
    let round = path.rsplit('/').next().and_then(|round| round.parse().ok()).filter(|round| drand::path(*round) == path);
    let (status, body) = match round {
        Some(round) => ("200 OK", format!(r#"{{"round":{round},"randomness":"{}","signature":"{}"}}"#, value(round), signature(round))),
        None => ("404 Not Found", String::new()),
    };
    write!(stream, "HTTP/1.1 {status}\r\ncontent-length: {}\r\nconnection: close\r\n\r\n{body}", body.len())
}
