//! `boxoffice bench refuse`: what a refused hold costs one node after everything is sold, see [`compare`](super::compare). Each hold has
//! its own key, and names the sale round in which the event sold out. So the node refuses it without a log entry.

use anyhow::Context;
use boxoffice_ledger::command::Role;
use clap::Args;
use serde_json::json;

use super::client::Client;
use super::compare::{Bench, CompareArgs, NUMBER, Subject, Varied};
use super::setup;
use boxoffice_node::new_id;

/// Arguments.
#[derive(Args, Debug)]
pub struct RefuseArgs {
    #[command(flatten)]
    compare: CompareArgs,
}

/// Runs the benchmark and prints the result.
///
/// # Errors
/// When the node cannot be reached, or does not refuse a hold.
pub fn run(args: &RefuseArgs) -> anyhow::Result<()> {
    let mut bench = Bench::open(&args.compare)?;
    let client = |role| anyhow::Ok(Client::new(bench.node.clone(), bench.cluster.buyer(role)?.token, new_id::entropy() as u64));
    let (mut staff, mut buyer) = (client(Role::Coordinator)?, client(Role::Customer)?);
    let (event, round) = bench.generator.block_on(sell_out(&mut staff, &mut buyer))?;
    let body = json!({"seats": [0], "sale_round": round}).to_string();
    let request = |_| {
        let token = bench.cluster.buyer(Role::Customer)?.token;
        anyhow::Ok(format!(
            "POST /event/{event}/hold HTTP/1.1\r\nHost: {}\r\nAuthorization: Bearer {token}\r\nContent-Type: application/json\r\n\
             Idempotency-Key: {NUMBER}\r\nContent-Length: {}\r\n\r\n{body}",
            bench.node,
            body.len()
        ))
    };
    let requests = (0..args.compare.clients).map(request).collect::<anyhow::Result<_>>()?;
    let varied = Some(Varied::number());
    bench.compare(&Subject { name: "refusal", status: 409, requests, varied, nodes: 1 })
}

/// Sells the only seat of an event. Returns the event and its sale round.
async fn sell_out(staff: &mut Client, buyer: &mut Client) -> anyhow::Result<(String, String)> {
    let event = setup::put_on_sale(staff, 1, 0).await?;
    let round = setup::sale_round(staff, &event).await?;
    let hold = buyer.post(&format!("/event/{event}/hold"), &json!({"seats": [0], "sale_round": round})).await?;
    let hold = hold["id"].as_str().context("the hold has no id")?;
    buyer.post(&format!("/event/{event}/hold/{hold}/pay"), &json!({"payment_method": "any"})).await?;
    Ok((event, round))
}
