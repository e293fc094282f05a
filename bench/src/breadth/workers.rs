//! The work that goes on after its request: webhooks, e-mails, refunds and erasures. It ends with
//! the cancellation of the house's event.

use std::sync::Arc;
use std::sync::atomic::AtomicU32;
use std::sync::atomic::Ordering::Relaxed;
use std::time::{Duration, Instant};

use serde_json::{Value, json};
use tokio::io::{AsyncBufReadExt, AsyncReadExt, AsyncWriteExt, BufReader};
use tokio::net::{TcpListener, TcpStream};
use tokio::time::sleep;

use super::{House, SAMPLES, post, text};

/// The time that the receiver of the webhook takes for each message.
const RECEIVER_TIME: Duration = Duration::from_millis(100);
/// A worker counts as stuck if its count has not changed for this long.
const STALLED: Duration = Duration::from_secs(90);

pub(super) async fn time(house: &House<'_>) -> anyhow::Result<()> {
    let admin = &house.admin;
    let event = format!("/event/{}", house.sale.event);
    webhook(house).await?;

    let tickets = house.tickets(2 * SAMPLES).await?;
    house.mail.take_arrivals();
    let cancel = async {
        post(admin, &format!("{event}/cancel"), json!({"reason": "Benchmark"})).await?;
        house.wait_for_emails().await
    };
    house.once("a cancellation, until all buyers have their e-mail", cancel).await?;
    let pending = async || {
        let sale = admin.get(&format!("{event}/sale")).await?;
        Ok(sale["refunds"]["pending"].as_u64().unwrap_or(u64::MAX))
    };
    house.once("from then, until all are refunded", count_down(pending)).await?;

    let erase = async |at: usize| {
        let path = format!("/user/{}/erase", text(&tickets[2 * at]["holder"]["id"])?);
        post(admin, &path, json!({})).await
    };
    house.sample("the erasure of a buyer", erase).await
}

async fn webhook(house: &House<'_>) -> anyhow::Result<()> {
    let House { admin, sale, .. } = house;
    let listener = TcpListener::bind("127.0.0.1:0").await?;
    let url = format!("http://{}/", listener.local_addr()?);
    let received = Arc::new(AtomicU32::new(0));
    let count = Arc::clone(&received);
    tokio::spawn(async move {
        while let Ok((stream, _)) = listener.accept().await {
            tokio::spawn(receive(stream, Arc::clone(&count)));
        }
    });

    let body = json!({"url": url, "types": ["order.confirmed"], "event": sale.event});
    let hook = post(admin, "/webhook", body).await?;
    let changes =
        admin.get_bytes(&format!("/changes?event={}&type=hold.active", sale.event)).await?;
    let first = serde_json::Deserializer::from_slice(&changes).into_iter::<Value>().next();
    let after = first.transpose()?.unwrap_or_default()["id"].take();
    let replay = async {
        let path = format!("/webhook/{}/replay", text(&hook["id"])?);
        post(admin, &path, json!({"after": after})).await?;
        count_down(async || Ok(house.orders.saturating_sub(received.load(Relaxed)).into())).await
    };
    house.once("all orders reach a webhook that needs 100 ms for each", replay).await
}

/// Counts the requests of one connection, and confirms each after [`RECEIVER_TIME`].
async fn receive(stream: TcpStream, count: Arc<AtomicU32>) -> anyhow::Result<()> {
    let mut stream = BufReader::new(stream);
    let (mut line, mut length) = (String::new(), 0);
    while stream.read_line(&mut line).await? > 0 {
        if let Some(value) = line.to_lowercase().strip_prefix("content-length:") {
            length = value.trim().parse()?;
        } else if line == "\r\n" {
            stream.read_exact(&mut vec![0; length]).await?;
            sleep(RECEIVER_TIME).await;
            count.fetch_add(1, Relaxed);
            stream.write_all(b"HTTP/1.1 204 No Content\r\n\r\n").await?;
        }
        line.clear();
    }
    Ok(())
}

/// Waits until a worker has nothing left.
pub(super) async fn count_down(left: impl AsyncFn() -> anyhow::Result<u64>) -> anyhow::Result<()> {
    let (mut known, mut since) = (left().await?, Instant::now());
    while known > 0 {
        anyhow::ensure!(since.elapsed() < STALLED, "{known} are left");
        sleep(Duration::from_millis(50)).await;
        let now = left().await?;
        if now != known {
            (known, since) = (now, Instant::now());
        }
    }
    Ok(())
}
