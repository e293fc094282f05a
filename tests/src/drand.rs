//! A server that stands in for drand. It signs every round, also future ones, with a test key.

use std::io::{BufRead, BufReader, Write};
use std::net::{TcpListener, TcpStream};
use std::sync::LazyLock;

use blst::min_sig::SecretKey;
use boxoffice_api::beacon::DOMAIN;
use boxoffice_ledger::ids::Hex;
use boxoffice_ledger::model::merkle::sha256;
use boxoffice_ledger::model::queue::drand::{self, Signature};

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

/// The addresses that nodes ask. Nothing is found at the first one, and the second one lies.
pub fn endpoints() -> Vec<String> {
    vec![format!("{}/elsewhere", *URL), format!("{}/liar", *URL), (*URL).clone()]
}

/// The key of this beacon. Nodes and `boxoffice queue verify` trust it only if they are told to.
pub fn public_key() -> String {
    Hex(&secret_key().sk_to_pk().compress()).to_string()
}

fn secret_key() -> SecretKey {
    SecretKey::key_gen(&[7; 32], &[]).expect("32 bytes are enough")
}

/// The signature of a round.
pub fn signature(round: u64) -> Signature {
    Signature(secret_key().sign(&sha256(&[&round.to_be_bytes()]).0, DOMAIN, &[]).compress())
}

/// What a server would invent: a valid signature, but of another round.
pub fn invented(round: u64) -> Signature {
    signature(round + 1)
}

/// Responds to one request.
fn respond(mut stream: TcpStream) -> std::io::Result<()> {
    let mut head = BufReader::new(stream.try_clone()?)
        .lines()
        .take_while(|line| line.as_ref().is_ok_and(|line| !line.is_empty()));
    let first = head.next().transpose()?.unwrap_or_default();
    head.for_each(drop);
    let path = first.split(' ').nth(1).unwrap_or_default();
    let (path, is_liar) = path.strip_prefix("/liar").map_or((path, false), |path| (path, true));
    let round = path
        .rsplit('/')
        .next()
        .and_then(|round| round.parse().ok())
        .filter(|round| drand::path(*round) == path);
    let (status, body) = match round {
        Some(round) => {
            let signature = if is_liar { invented(round) } else { signature(round) };
            (
                "200 OK",
                format!(
                    r#"{{"round":{round},"randomness":"{}","signature":"{signature}"}}"#,
                    signature.value()
                ),
            )
        }
        None => ("404 Not Found", String::new()),
    };
    write!(
        stream,
        "HTTP/1.1 {status}\r\ncontent-length: {}\r\nconnection: close\r\n\r\n{body}",
        body.len()
    )
}
