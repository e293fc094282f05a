//! The setup of workloads: accounts, venues and events on sale.

use std::time::{Duration, Instant, SystemTime, UNIX_EPOCH};

use anyhow::{Context, bail};
use serde_json::{Value, json};

use crate::client::{CallResult, Http, Reply, Request};
use crate::cluster::Cluster;
use crate::history::Position;

/// The timeout of each step, on a busy machine.
const TIMEOUT: Duration = Duration::from_secs(60);

/// An account.
#[derive(Clone, Debug)]
pub struct Person {
    pub id: String,
    /// Its access token.
    pub token: String,
    /// The pass of its session, after it entered from the event's queue.
    pub pass: Option<String>,
}

/// Repeats a POST request on one node after the other until a response is definite.
///
/// # Errors
/// When it is not a success.
pub async fn post_until_definite(
    cluster: &Cluster,
    http: &Http,
    token: Option<&str>,
    path: &str,
    key: &str,
    body: &Value,
) -> anyhow::Result<Reply> {
    let since = Instant::now();
    let nodes = cluster.nodes();
    let mut last = String::new();
    let mut turn = 0;
    while since.elapsed() < TIMEOUT {
        let base = cluster.url(nodes[turn % nodes.len()]);
        turn += 1;
        let method = reqwest::Method::POST;
        let request = Request {
            method,
            base: &base,
            path,
            token,
            key: Some(key),
            body: Some(body),
            ..Request::default()
        };
        match http.send(&request).await {
            CallResult::Definite(reply) if (200..300).contains(&reply.status) => return Ok(reply),
            CallResult::Definite(reply) => bail!("POST {path}: {} {}", reply.status, reply.body),
            CallResult::Again(why) | CallResult::Unknown(why) => last = why,
        }
        tokio::time::sleep(Duration::from_millis(100)).await;
    }
    bail!("POST {path}: no definite outcome in time; last: {last}")
}

/// Creates an account.
pub async fn person(cluster: &Cluster, http: &Http, name: &str) -> anyhow::Result<Person> {
    let email = format!("{name}@example.com");
    let account = json!({"email": email, "name": name, "password": "correct horse battery"});
    let id =
        id(&post_until_definite(cluster, http, None, "/user", &format!("open {name}"), &account)
            .await?)?;
    // Unlike a session's token, this one is valid for the whole run.
    let token = cluster.token("customer", Some(&id))?;
    Ok(Person { id, token, pass: None })
}

/// Confirms an account's e-mail address. Without that, it cannot accept tickets.
pub async fn confirm(
    cluster: &Cluster,
    http: &Http,
    person: &Person,
    name: &str,
) -> anyhow::Result<()> {
    let email = format!("{name}@example.com");
    let by = Some(person.token.as_str());
    let asked = json!({"email": email, "password": "correct horse battery"});
    post_until_definite(cluster, http, by, "/user/email", &format!("ask {name}"), &asked).await?;
    let link =
        link(cluster, &email).await.with_context(|| format!("no link was mailed to {email}"))?;
    post_until_definite(
        cluster,
        http,
        by,
        "/user/email/confirm",
        &format!("confirm {name}"),
        &json!({"token": link}),
    )
    .await
    .map(drop)
}

/// Waits for the e-mail to this address and returns the token of its link.
async fn link(cluster: &Cluster, email: &str) -> Option<String> {
    let since = Instant::now();
    while since.elapsed() < TIMEOUT {
        if let Some(link) = mailed_link(cluster, email) {
            return Some(link);
        }
        tokio::time::sleep(Duration::from_millis(100)).await;
    }
    None
}

/// Each node stores the e-mails that it sends in its data directory.
fn mailed_link(cluster: &Cluster, email: &str) -> Option<String> {
    let messages = (1..=cluster.size()).flat_map(|node| {
        std::fs::read_dir(cluster.data(node).join("mail")).into_iter().flatten().flatten()
    });
    let mut texts = messages.filter_map(|message| std::fs::read_to_string(message.path()).ok());
    let message = texts
        .find(|text| text.contains(&format!("To: {email}\r\n")) && text.contains("/#/email/"))?;
    message.split_once("/#/email/")?.1.split_whitespace().next().map(str::to_owned)
}

/// Creates an event on sale, with one row of `seats` seats. Returns its id.
pub async fn event(
    cluster: &Cluster,
    http: &Http,
    coordinator: &str,
    name: &str,
    seats: u64,
    price: u64,
) -> anyhow::Result<String> {
    let venue = venue(cluster, http, coordinator, name, seats).await?;
    let body = event_body(name, &venue, price);
    id(&post_until_definite(
        cluster,
        http,
        Some(coordinator),
        "/event",
        &format!("event {name}"),
        &body,
    )
    .await?)
}

/// Creates a venue with one row of `seats` seats. Returns its id.
pub async fn venue(
    cluster: &Cluster,
    http: &Http,
    coordinator: &str,
    name: &str,
    seats: u64,
) -> anyhow::Result<String> {
    let by = Some(coordinator);
    let venue = json!({
        "name": format!("{name} Hall"),
        "city": "Testville",
        "country": "DE",
        "time_zone": "Europe/Berlin",
    });
    let venue =
        id(&post_until_definite(cluster, http, by, "/venue", &format!("venue {name}"), &venue)
            .await?)?;
    post_until_definite(
        cluster,
        http,
        by,
        &format!("/venue/{venue}/plan"),
        &format!("plan {name}"),
        &plan(seats),
    )
    .await?;
    Ok(venue)
}

/// The body of a request that creates an event in a year, at this price.
pub fn event_body(name: &str, venue: &str, price: u64) -> Value {
    json!({
        "name": name,
        "category": "test",
        "venue": venue,
        "starts_at": time_in(365 * 86_400),
        "allow_overlap": true,
        "currency": "EUR",
        "prices": [price],
        "per_user_limit": 0,
        "abandoned_holds_max": 0,
        "hold_ttl_s": 120,
    })
}

/// The position that an event's seat map reflects, from the first node that reports it.
pub async fn position_of(cluster: &Cluster, event: &str) -> Option<Position> {
    let http = Http::new().ok()?;
    for node in cluster.nodes() {
        let base = cluster.url(node);
        let path = format!("/event/{event}/seat");
        let request = Request { base: &base, path: &path, ..Request::default() };
        if let CallResult::Definite(Reply { position: Some(position), .. }) =
            http.send(&request).await
        {
            return Some(position);
        }
    }
    None
}

/// The id of a created object.
///
/// # Errors
/// When the response has none.
pub fn id(reply: &Reply) -> anyhow::Result<String> {
    Ok(reply.body["id"].as_str().context("the response has no id")?.to_owned())
}

/// The time in this many seconds, in UTC.
pub fn time_in(seconds: u64) -> String {
    let then = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default().as_secs() + seconds;
    let days = then / 86_400;
    let second = then % 86_400;
    // Converts days since 1970 to a date: H. Hinnant, "chrono-compatible low-level date
    // algorithms".
    let shifted = days + 719_468;
    let era = shifted / 146_097;
    let day_of_era = shifted % 146_097;
    let year_of_era =
        (day_of_era - day_of_era / 1460 + day_of_era / 36_524 - day_of_era / 146_096) / 365;
    let day_of_year = day_of_era - (365 * year_of_era + year_of_era / 4 - year_of_era / 100);
    let month = (5 * day_of_year + 2) / 153;
    let day = day_of_year - (153 * month + 2) / 5 + 1;
    let month = if month < 10 { month + 3 } else { month - 9 };
    let year = year_of_era + era * 400 + u64::from(month <= 2);
    format!(
        "{year:04}-{month:02}-{day:02}T{:02}:{:02}:{:02}Z",
        second / 3600,
        second / 60 % 60,
        second % 60
    )
}

/// A seating plan with one row, in the pretix layout.
fn plan(seats: u64) -> Value {
    let place = |seat: u64| {
        let number = (seat + 1).to_string();
        let id = seat.to_string();
        json!({
            "seat_number": number,
            "seat_guid": id,
            "uuid": id,
            "position": {"x": seat * 20, "y": 0},
            "category": "Standard",
        })
    };
    let places: Vec<Value> = (0..seats).map(place).collect();
    json!({
        "name": "Hall",
        "size": {"width": 2000, "height": 2000},
        "categories": [{"name": "Standard", "color": "#4a6fa5"}],
        "zones": [{
            "name": "H",
            "zone_id": "H",
            "position": {"x": 0, "y": 0},
            "areas": [],
            "rows": [{
                "row_number": "1",
                "row_number_position": "both",
                "position": {"x": 0, "y": 0},
                "seats": places,
            }],
        }],
    })
}

#[cfg(test)]
mod tests {
    #[test]
    fn a_time_is_written_as_in_the_api() {
        let now = super::time_in(0);
        assert!(now.len() == 20 && now.starts_with("20") && now.ends_with('Z'), "{now}");
    }
}
