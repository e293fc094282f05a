//! A house moves in and out: imports of sold tickets and subscribers, old codes, and the export.

use std::cell::Cell;
use std::fmt::Write;
use std::time::Instant;

use serde_json::{Value, json};

use super::{House, post, text};
use crate::seating_plan::seat_names;
use crate::{bundle, setup};

pub(super) async fn time(house: &House<'_>) -> anyhow::Result<()> {
    let House { admin, orders, .. } = house;
    let tonight = jiff::Timestamp::now() + jiff::SignedDuration::from_mins(30);
    let id = house.new_event(json!({"starts_at": format!("{tonight:.0}")})).await?;
    let event = format!("/event/{id}");
    let file = sold_tickets(3 * orders)?;
    let import = async |query: &str| {
        Ok(admin.post_csv(&format!("{event}/order/import?{query}"), file.as_bytes()).await?)
    };
    house.once("the dry run of an import of 3 × orders tickets", import("dry_run=true")).await?;

    let other = house.new_event(Value::Null).await?;
    let is_done = Cell::new(false);
    let real = async {
        let report = house.once("that import", import("dry_run=false")).await;
        is_done.set(true);
        anyhow::ensure!(report?["added"] == 3 * orders, "the import has skipped tickets");
        Ok(())
    };
    let ((), slowest) = tokio::try_join!(real, slowest_hold(house, &other, &is_done))?;
    house.times.borrow_mut().push(("meanwhile, the slowest hold of another event".into(), slowest));
    house.once("the same import again", import("dry_run=false")).await?;

    let export = async {
        let mut download = admin.download_csv(&format!("{event}/export/tickets")).await?;
        let mut file = Vec::new();
        while let Some(bytes) = download.next_bytes().await? {
            file.extend_from_slice(&bytes);
        }
        Ok(String::from_utf8(file)?)
    };
    let exported = house.once("the export of those tickets with their codes", export).await?;
    // No cell of this file has a comma.
    let mut rows = exported.lines().map(|line| line.split(','));
    let column = rows.next().and_then(|mut titles| titles.position(|title| title == "code"));
    let ours = rows.rev().filter_map(|mut cells| Some(cells.nth(column?)?.trim_matches('"')));
    let ours = Vec::from_iter(ours.map(String::from));
    let old = Vec::from_iter((0..3 * orders).map(secret));
    for (step, codes) in [("a scan of one of our codes", ours), ("a scan of an old code", old)] {
        let scan = async |at: usize| {
            let body =
                json!({"event": id, "gate": "A", "nonce": setup::new_key(), "code": codes[at]});
            post(admin, "/scan", body).await
        };
        house.sample(step, scan).await?;
    }
    subscribers(house).await
}

async fn subscribers(house: &House<'_>) -> anyhow::Result<()> {
    let seats = house.orders / 2;
    let (bundle, _) = bundle::put_on_sale(&house.admin, &house.venue, seats, 2).await?;
    let mut list = String::from("name,email,section,row,seat\n");
    for seat in 0..seats {
        let place = seat_names(seat).join(",");
        writeln!(list, "Subscriber {0},subscriber{0}@example.net,{place}", seat / 2)?;
    }
    let until = jiff::Timestamp::now() + jiff::SignedDuration::from_hours(1);
    let path = format!("/event/{bundle}/renewals/import?dry_run=false&expires_at={until:.0}");
    let renew = async { Ok(house.admin.post_csv(&path, list.as_bytes()).await?) };
    house.once("renewals for a list of orders / 4 subscribers", renew).await.map(drop)
}

/// Holds and releases a seat until `is_done`. Returns the longest wait for a hold, in milliseconds.
async fn slowest_hold(house: &House<'_>, event: &str, is_done: &Cell<bool>) -> anyhow::Result<f64> {
    let path = format!("/event/{event}/hold");
    let mut slowest = 0.0_f64;
    while !is_done.get() {
        let begun = Instant::now();
        let hold = post(&house.admin, &path, json!({"seats": [0]})).await?;
        slowest = slowest.max(begun.elapsed().as_secs_f64() * 1e3);
        house.admin.delete(&format!("{path}/{}", text(&hold["id"])?), &setup::new_key()).await?;
        tokio::time::sleep(std::time::Duration::from_millis(50)).await;
    }
    Ok(slowest)
}

/// A file with the headings of pretix. Each order has two tickets and its own buyer.
fn sold_tickets(count: u32) -> anyhow::Result<String> {
    let mut file = String::from(
        "Order code,Position ID,Status,Email,Price,Attendee name,Ticket secret,\
         Seat zone,Seat row,Seat number\n",
    );
    for seat in 0..count {
        let (order, position, place) = (seat / 2, seat % 2 + 1, seat_names(seat).join(","));
        let buyer = format!("moved{order}@example.net");
        let code = secret(seat);
        writeln!(file, "N{order},{position},paid,{buyer},39.00,Fan {seat},{code},{place}")?;
    }
    Ok(file)
}

fn secret(seat: u32) -> String {
    format!("secret{seat:026}")
}
