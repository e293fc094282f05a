//! The requests of the console, the gates and the CLI's checks.

use serde_json::{Value, json};

use super::{House, post, text};
use crate::bundle;

pub(super) async fn time(house: &House<'_>) -> anyhow::Result<()> {
    reads(house).await?;
    large_writes(house).await
}

async fn reads(house: &House<'_>) -> anyhow::Result<()> {
    let event = format!("/event/{}", house.sale.event);
    let (group, _) = house.cluster.replica_of(&house.sale.event).await?;
    let month = jiff::Timestamp::now().strftime("%Y-%m").to_string();
    for (step, path) in [
        ("the state of a sale", format!("{event}/sale")),
        ("an event's report", format!("{event}/report")),
        ("the takings of a month", format!("/takings?month={month}")),
        ("the journal of a month", format!("/journal?month={month}")),
        ("a page of orders", format!("{event}/order")),
        ("an event's orders, by name", format!("{event}/order?q=lovelace")),
        ("the orders of an address, in all events", format!("/order?q={}", house.sale.email(1))),
        ("a page of the door list", format!("{event}/gate/ticket")),
        ("the recipients of an announcement", format!("{event}/recipients")),
        ("`check ledger`, for the event's group", format!("/check/{}", group.0)),
        ("`check payments`, for the ledger", "/check/payment/ledger".into()),
    ] {
        house.sample(step, async |_| Ok(house.admin.get_bytes(&path).await?)).await?;
    }
    Ok(())
}

/// At the larger size, each of these is at its limit.
async fn large_writes(house: &House<'_>) -> anyhow::Result<()> {
    let House { admin, orders, .. } = house;
    let event = format!("/event/{}", house.new_event(Value::Null).await?);
    let count = (orders / 100).max(1);
    let sell = async |number: usize| {
        let first = number as u32 * count;
        let seats = Vec::from_iter(first..first + count);
        let body = json!({"seats": seats, "in_person": true});
        let hold = post(admin, &format!("{event}/hold"), body).await?;
        let path = format!("{event}/hold/{}/pay", text(&hold["id"])?);
        post(admin, &path, json!({"in_person": "cash"})).await
    };
    house.sample("a sale at the counter, of orders / 100 seats", sell).await?;

    let seats = Vec::from_iter(*orders..orders + orders / 2);
    let block = json!({"seats": seats, "action": "block", "reason": "Benchmark"});
    house.once("blocking orders / 2 seats", post(admin, &format!("{event}/block"), block)).await?;

    post(admin, &format!("{event}/promo"), json!({"code": "FIRST", "percent_bps": 1000})).await?;
    let codes = Vec::from_iter((1..*orders).map(|number| format!("CODE-{number}")));
    let create = async {
        for part in codes.chunks(boxoffice_ledger::model::promos::DUPLICATES_MAX) {
            post(admin, &format!("{event}/promo/FIRST/copies"), json!({"codes": part})).await?;
        }
        Ok(())
    };
    house.once("creating a code for each order", create).await?;

    let lend = bundle::put_on_sale(admin, &house.venue, 3 * orders, 4);
    house.once("four dates, and a bundle of 3 × orders seats", lend).await.map(drop)
}
