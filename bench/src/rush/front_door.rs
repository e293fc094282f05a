//! People who do what the waiting page does (`web/src/wait/wait.js`): they load it through nginx,
//! ask for a code, read it in their e-mail, and exchange it for a pass.

use std::net::Ipv4Addr;
use std::time::Duration;

use boxoffice_cluster_config::file::Config;
use serde_json::{Value, json};
use tokio::time::{sleep, timeout};

use super::crowd::{Crowd, TIMEOUT, summarize};
use crate::booking::load::Buyer;
use crate::http::connection::Reply;
use crate::http::sender::Sender;
use crate::mail_server::MailServer;
use crate::nginx::Nginx;

/// The time that the mail server takes for each e-mail, and a node's connections to it.
pub const MAIL_LATENCY: Duration = Duration::from_millis(100);
const MAIL_CONNECTIONS: usize = 200;
/// After this time without an e-mail, people ask again. A killed node loses its codes.
const MAIL_PATIENCE: Duration = Duration::from_secs(20);
/// How often they ask at most.
const ATTEMPTS_MAX: u32 = 8;

/// What stands between people and the nodes.
pub struct FrontDoor {
    pub nginx: Nginx,
    pub mail: MailServer,
    /// The URLs of the scripts, styles and texts of the waiting page.
    pub files: Vec<String>,
}

/// Lets a node use this mail server, and trust nginx. The limits of each address stay the default.
pub fn configure(config: &mut Config, mail: &MailServer) {
    config.limits.proxies = vec!["127.0.0.1".into()];
    config.mail.dir = None;
    config.mail.smtp = Some(mail.url());
    config.mail.from = Some("tickets@example.net".into());
    config.mail.connections = MAIL_CONNECTIONS;
}

/// The headers of the browser with this number. Each has its own address.
pub fn headers(browser: u32) -> String {
    let address = Ipv4Addr::from_bits(10 << 24 | browser.wrapping_mul(257) & 0xff_ffff);
    format!("Host: boxoffice\r\nX-Forwarded-For: {address}\r\n")
}

impl FrontDoor {
    /// The pass of a person, or the unexpected response.
    pub async fn prove(
        &self,
        crowd: &Crowd,
        sender: &mut Sender,
        person: u32,
    ) -> Result<String, String> {
        let event = crowd.event;
        let headers = headers(person);
        let pages = ["/wait", "/queue", "?expand=venue", "/queue/draw"];
        let pages = pages.map(|page| format!("/event/{event}{page}"));
        for page in pages.iter().chain(&self.files) {
            let request =
                format!("GET {page} HTTP/1.1\r\n{headers}Accept-Encoding: gzip, zstd\r\n\r\n");
            let read = |reply: Reply<'_>| (reply.status != 200).then(|| summarize(page, &reply));
            sender
                .send(request.as_bytes(), TIMEOUT, read)
                .await
                .ok_or("page: no definite response")?
                .map_or(Ok(()), Err)?;
        }

        let path = format!("/event/{event}/queue/pass");
        let email = crowd.people.email(person);
        let mut inbox = self.mail.next_to(&email);
        for attempt in 0..ATTEMPTS_MAX {
            sender.gives_up = true;
            let asked = post(sender, &headers, &path, json!({"email": email})).await;
            sender.gives_up = false;
            if asked?["object"] != "queue_code" {
                let after = sender.retry_after().unwrap_or_default();
                sender.retries += 1;
                let pause = back_off(attempt, after, crowd.rng.borrow_mut().f64());
                sleep(pause).await;
            } else if let Ok(Ok(message)) = timeout(MAIL_PATIENCE, &mut inbox).await {
                let message = String::from_utf8_lossy(&message);
                let proof = json!({"email": email, "code": code_in(&message)});
                return text(&post(sender, &headers, &path, proof).await?["pass"]);
            }
        }
        Err("code: no e-mail".into())
    }
}

/// A new guest with the address of a person, as the page opens one when they enter.
pub async fn open_guest(crowd: &Crowd, headers: &str, person: u32) -> Result<Buyer, String> {
    let mut sender = crowd.take_sender();
    let body = json!({"email": crowd.people.email(person)});
    let session = post(&mut sender, headers, "/user/guest", body).await?;
    crowd.put_back(sender);
    Ok(Buyer { user: text(&session["user"]["id"])?, token: text(&session["access_token"])? })
}

/// As in `web/src/shared/backoff.js`.
fn back_off(attempt: u32, after: Duration, random: f64) -> Duration {
    let own = Duration::from_secs((4 << attempt).min(60)).mul_f64(0.5 + random / 2.0);
    own.max(after.mul_f64(1.0 + random / 4.0))
}

async fn post(
    sender: &mut Sender,
    headers: &str,
    path: &str,
    body: Value,
) -> Result<Value, String> {
    let body = body.to_string();
    let request = format!(
        "POST {path} HTTP/1.1\r\n{headers}Content-Type: application/json\r\n\
         Content-Length: {}\r\n\r\n{body}",
        body.len()
    );
    let read = |reply: Reply<'_>| match reply.status {
        200..300 | 503 => serde_json::from_slice(reply.body).map_err(|error| error.to_string()),
        _ => Err(summarize(path, &reply)),
    };
    sender.send(request.as_bytes(), TIMEOUT, read).await.ok_or("proof: no definite response")?
}

fn text(field: &Value) -> Result<String, String> {
    Ok(field.as_str().ok_or("proof: a field of the response is missing")?.to_owned())
}

/// The code in an e-mail to a person who wants to join.
pub fn code_in(message: &str) -> Option<&str> {
    let is_code = |line: &&str| line.len() == 11 && line.as_bytes()[5] == b' ';
    message.lines().map(str::trim).find(is_code)
}
