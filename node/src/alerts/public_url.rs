//! Fetches a page of the shop as a buyer would: through the DNS, the proxy and its certificate.

use std::error::Error;
use std::time::Duration;

use boxoffice_tls::certificate::Certificate;
use reqwest::tls::TlsInfo;
use reqwest::{Response, StatusCode};

const TIMEOUT: Duration = Duration::from_secs(15);
/// Its response has `Cache-Control: no-store`.
const PAGE: &str = "/healthz";
/// What the page of a node contains, and that of another server does not.
const MARK: &str = r#""object":"health""#;
const PAGE_BYTES_MAX: usize = 1024;

pub struct Visitor {
    url: String,
    http: reqwest::Client,
}

/// The result of one fetch.
pub struct Visit {
    pub outcome: Outcome,
    /// `None` without a response, or without TLS.
    pub certificate: Option<Certificate>,
}

#[derive(Debug, PartialEq, Eq)]
pub enum Outcome {
    Reached,
    /// A firewall or a rate limit has turned this client away, and may let buyers pass.
    TurnedAway(String),
    Failed(String),
}

impl Visitor {
    /// Blocks on the disk, to read the root certificates.
    ///
    /// # Errors
    /// When the machine has none, and `url` needs them.
    pub fn new(url: &str) -> anyhow::Result<Self> {
        // Buyers make new connections, and only those show a new certificate.
        let builder = boxoffice_api::client::http()
            .pool_max_idle_per_host(0)
            .tls_info(true)
            .timeout(TIMEOUT)
            .user_agent("boxoffice")
            .redirect(reqwest::redirect::Policy::none());
        let builder =
            if url.starts_with("https://") { builder } else { builder.tls_certs_only([]) };
        Ok(Self { url: format!("{url}{PAGE}"), http: builder.build()? })
    }

    pub async fn visit(&self) -> Visit {
        let response = match self.http.get(&self.url).send().await {
            Ok(response) => response,
            Err(error) => return Visit { outcome: failure(&error), certificate: None },
        };
        let shown = response.extensions().get::<TlsInfo>().and_then(TlsInfo::peer_certificate);
        let certificate = shown.and_then(|der| Certificate::read(der).ok());
        let outcome = judge(response).await.unwrap_or_else(|error| failure(&error));
        Visit { outcome, certificate }
    }
}

async fn judge(mut response: Response) -> reqwest::Result<Outcome> {
    let status = response.status();
    let why = format!("it responds with {status}");
    match status {
        StatusCode::OK => {}
        StatusCode::FORBIDDEN | StatusCode::TOO_MANY_REQUESTS => {
            return Ok(Outcome::TurnedAway(why));
        }
        _ => return Ok(Outcome::Failed(why)),
    }

    let mut page = Vec::new();
    while page.len() < PAGE_BYTES_MAX
        && let Some(chunk) = response.chunk().await?
    {
        page.extend_from_slice(&chunk);
    }
    if String::from_utf8_lossy(&page).contains(MARK) {
        return Ok(Outcome::Reached);
    }
    Ok(Outcome::Failed("another server than boxoffice responds".into()))
}

/// Only the innermost error says what is wrong.
fn failure(error: &(dyn Error + 'static)) -> Outcome {
    let root = std::iter::successors(Some(error), |&error| error.source()).last();
    Outcome::Failed(root.unwrap_or(error).to_string())
}

#[cfg(test)]
mod tests {
    use std::io::{BufRead, BufReader, Write};

    use super::*;

    async fn outcome_of(status: u16, page: &'static str) -> Outcome {
        let listener = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
        let url = format!("http://{}", listener.local_addr().unwrap());
        std::thread::spawn(move || {
            let (mut stream, _) = listener.accept().unwrap();
            BufReader::new(&stream).lines().map_while(Result::ok).find(String::is_empty);
            write!(stream, "HTTP/1.1 {status} X\r\ncontent-length: {}\r\n\r\n{page}", page.len())
        });
        Visitor::new(&url).unwrap().visit().await.outcome
    }

    #[tokio::test]
    async fn only_the_page_of_a_node_is_the_shop_and_a_firewall_is_no_outage() {
        assert_eq!(outcome_of(200, MARK).await, Outcome::Reached);
        for status in [403, 429] {
            assert!(matches!(outcome_of(status, "").await, Outcome::TurnedAway(_)), "{status}");
        }
        for (status, page) in [(200, "This domain is for sale"), (301, ""), (404, ""), (503, MARK)]
        {
            assert!(matches!(outcome_of(status, page).await, Outcome::Failed(_)), "{status}");
        }
    }
}
