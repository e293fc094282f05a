//! The requests of the shop for one purchase, in the order in which a browser sends them. Scripts,
//! styles and images are left out.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use anyhow::{Context, bail};
use serde_json::{Value, json};
use tokio::time::sleep;

use super::{PRICE, Sale};
use crate::http::connection::{Connection, text_field};
use crate::http::socket::Socket;

/// How long a request is repeated, and the pause in between.
const RETRIES: (Duration, Duration) = (Duration::from_secs(60), Duration::from_millis(200));
/// How often the checkout reads a hold whose payment is pending.
const POLL_INTERVAL: Duration = Duration::from_secs(1);
const TICKETS: &str = "/user/ticket?limit=100&expand=event";

/// A browser with its own connection and cookies.
pub struct Browser<'a> {
    sale: &'a Sale,
    number: u32,
    node: usize,
    connection: Option<Connection>,
    cookies: BTreeMap<String, String>,
    /// The header with the access token, or nothing.
    authorization: String,
    requests: u32,
}

impl<'a> Browser<'a> {
    pub fn new(sale: &'a Sale, number: u32) -> Self {
        let node = number as usize % sale.nodes.len();
        Self {
            sale,
            number,
            node,
            connection: None,
            cookies: BTreeMap::new(),
            authorization: String::new(),
            requests: 0,
        }
    }

    /// Buys two seats. Returns when the buyer pressed "Pay", and when they learnt of the sale.
    ///
    /// # Errors
    /// The code of a refusal, or what else went wrong.
    pub async fn buy(&mut self, card: u32, asks_bank: bool) -> anyhow::Result<(Instant, Instant)> {
        let event = &self.sale.event;
        let id = self.hold().await?;
        let hold = format!("/event/{event}/hold/{id}");
        self.open_page(&format!("/checkout/{event}/{id}")).await?;
        for path in [&format!("/event/{event}?expand=venue,performers"), "/payment/provider", &hold]
        {
            self.get(path).await?;
        }

        let pressed_at = Instant::now();
        let token = self.sale.sandbox.token(card, asks_bank).await?;
        let paid = self.post(&format!("{hold}/pay"), &json!({"payment_method": token})).await?;
        let mut seen = self.wait(&hold, paid, true).await?;
        let order = field(&seen, "order").or_else(|_| field(&seen, "id"))?;
        if let Ok(url) = field(&seen, "url") {
            self.sale.sandbox.accept(&url).await?;
            if self.show_order(&order).await? {
                return Ok((pressed_at, Instant::now()));
            }
            self.open_page(&format!("/checkout/{event}/{id}")).await?;
            seen = self.get(&hold).await?;
            self.wait(&hold, seen, false).await?;
        }
        let sold_at = Instant::now();
        self.show_order(&order).await.map(|_| (pressed_at, sold_at))
    }

    /// Reloads "Your tickets" until it has both seats on each of these dates.
    pub(crate) async fn wait_for_tickets(&mut self, dates: &[String]) -> anyhow::Result<()> {
        poll("the tickets of all dates", async || {
            let page: Value = serde_json::from_slice(&self.get(TICKETS).await?)?;
            let tickets = page["data"].as_array().context("a response has no data")?;
            let count =
                |date: &str| tickets.iter().filter(|one| one["event"]["id"] == date).count();
            Ok(dates.iter().all(|date| count(date) == 2))
        })
        .await
    }

    /// From the event's page to the id of a guest's hold.
    async fn hold(&mut self) -> anyhow::Result<String> {
        let event = format!("/event/{}", self.sale.event);
        let expanded = format!("{event}?expand=venue,performers");
        for path in
            [&format!("/e/{}", self.sale.event), &expanded, &format!("{event}/price"), &expanded]
        {
            self.get(path).await?;
        }

        let map = self.get(&format!("{event}/seat")).await?;
        let since = self.connection.as_ref().and_then(Connection::log_index);
        self.get(&format!("/layout/{}/compact", field(&map, "layout")?)).await?;

        // The page works without its live map.
        let mut live =
            Socket::open(&self.sale.nodes[self.node], &format!("{event}/seat/live")).await;
        if let Ok(live) = &mut live {
            let _ = live.send(&json!({"type": "subscribe", "since": since}).to_string()).await;
        }
        self.post(
            "/user/guest",
            &json!({"email": self.sale.email(self.number), "name": "Ada Lovelace"}),
        )
        .await?;
        let seats = [2 * self.number, 2 * self.number + 1];
        let total = json!({"amount": 2 * PRICE, "currency": "EUR", "decimals": 2});
        let body = json!({
            "seats": seats,
            "expect_total": total,
            "sale_round": field(&map, "sale_round")?,
        });
        field(&self.post(&format!("{event}/hold"), &body).await?, "id")
    }

    /// Reads the hold until its payment has succeeded, or has a page of the bank that the buyer
    /// `wants`.
    async fn wait(
        &mut self,
        hold: &str,
        mut seen: Vec<u8>,
        wants: bool,
    ) -> anyhow::Result<Vec<u8>> {
        while field(&seen, "state")? == "paying" && !(wants && field(&seen, "url").is_ok()) {
            sleep(POLL_INTERVAL).await;
            seen = self.get(hold).await?;
        }
        field(&seen, "decline_code")
            .or_else(|_| field(&seen, "error_code"))
            .map_or(Ok(seen), |code| bail!(code))
    }

    /// The page after a payment, to which the bank leads too. Returns whether the order is
    /// confirmed.
    async fn show_order(&mut self, order: &str) -> anyhow::Result<bool> {
        self.open_page(&format!("/tickets?order={order}&event={}", self.sale.event)).await?;
        self.get(TICKETS).await?;
        let is_confirmed =
            field(&self.get(&format!("/order/{order}")).await?, "state")? == "confirmed";
        if is_confirmed {
            self.get(TICKETS).await?;
        }
        Ok(is_confirmed)
    }

    /// A new page has no access token yet.
    async fn open_page(&mut self, path: &str) -> anyhow::Result<()> {
        self.authorization.clear();
        self.get(path).await?;
        self.send("POST", "/session/refresh", "").await.map(drop)
    }

    async fn get(&mut self, path: &str) -> anyhow::Result<Vec<u8>> {
        self.send("GET", path, "").await
    }

    pub async fn post(&mut self, path: &str, body: &Value) -> anyhow::Result<Vec<u8>> {
        self.send("POST", path, &body.to_string()).await
    }

    /// Returns the body of a success. If a node fails, the request goes to the next one, as behind
    /// a load balancer.
    async fn send(&mut self, method: &str, path: &str, body: &str) -> anyhow::Result<Vec<u8>> {
        self.requests += 1;
        let cookies: String =
            self.cookies.iter().map(|(name, value)| format!("{name}={value}; ")).collect();
        let Self { authorization, requests, .. } = &self;
        let request = format!(
            "{method} {path} HTTP/1.1\r\nHost: shop\r\nAccept-Encoding: gzip, deflate, br, zstd\r\n\
             Sec-Fetch-Site: same-origin\r\n\
             Cookie: {cookies}\r\n{authorization}Idempotency-Key: {requests}\r\n\
             Content-Type: application/json\r\n\
             Content-Length: {}\r\n\r\n{body}",
            body.len()
        );
        let since = Instant::now();
        let mut body = loop {
            let connection = self
                .connection
                .get_or_insert_with(|| Connection::new(self.sale.nodes[self.node].clone()));
            if let Ok(reply) = connection.exchange(request.as_bytes(), RETRIES.0).await {
                match (reply.status, text_field(reply.body, "code")) {
                    (..300, _) => break reply.body.to_vec(),
                    (429 | 503 | 504, code) if code != Some("payments_unavailable") => {}
                    (status, code) => bail!(code.map_or(status.to_string(), str::to_owned)),
                }
            }
            anyhow::ensure!(since.elapsed() < RETRIES.0, "no definite response");
            self.node = (self.node + 1) % self.sale.nodes.len();
            self.connection = None;
            sleep(RETRIES.1).await;
        };
        if !path.starts_with("/layout/") && self.header("content-encoding: ") == ["zstd"] {
            body = zstd::decode_all(&body[..])?;
        }

        for cookie in self.header("set-cookie: ") {
            self.cookies.extend(
                cookie
                    .split(';')
                    .next()
                    .and_then(|pair| pair.split_once('='))
                    .map(|pair| (pair.0.into(), pair.1.into())),
            );
        }
        if let Some(token) = text_field(&body, "access_token") {
            self.authorization = format!("Authorization: Bearer {token}\r\n");
        }
        Ok(body)
    }

    /// The values of a header in the last response.
    fn header(&self, start: &str) -> Vec<String> {
        self.connection
            .iter()
            .flat_map(Connection::headers)
            .filter_map(|line| line.strip_prefix(start).map(str::to_owned))
            .collect()
    }
}

/// Asks five times a second until something is done, for up to a minute.
pub(crate) async fn poll(
    what: &str,
    mut is_done: impl AsyncFnMut() -> anyhow::Result<bool>,
) -> anyhow::Result<()> {
    let since = Instant::now();
    while !is_done().await? {
        anyhow::ensure!(since.elapsed() < RETRIES.0, "timed out waiting for {what}");
        sleep(RETRIES.1).await;
    }
    Ok(())
}

fn field(body: &[u8], name: &str) -> anyhow::Result<String> {
    text_field(body, name).map(str::to_owned).with_context(|| format!("a response has no {name}"))
}
