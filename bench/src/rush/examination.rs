//! Applies the checks to a simulated on-sale that is over.

use std::collections::BTreeMap;

use anyhow::Context;
use boxoffice_api::client::Client;
use boxoffice_ledger::command::Role;
use boxoffice_ledger::ids::OrderId;
use boxoffice_ledger::model::merkle::Hash;

use super::check::queue::{JoinList, admission, order_of_arrival, threshold};
use super::check::sale::{
    Ticket, costs, payments, prices, replicas, responses, seats, sold_out, touts,
};
use super::check::{Check, ObservedThreshold};
use super::crowd::Crowd;
use super::evidence::{self, Books};
use super::observer::{Nodes, Usage};
use super::people::Draw;
use super::preparation::{LIMIT, Sale};
use super::tally::Kind;

/// What was noted during the sale, apart from what people were told.
pub struct SaleObservations {
    pub draw: Draw,
    /// The commitment that was published before anyone joined.
    pub promised: Hash,
    /// What each node used while people joined early.
    pub joining: Vec<Usage>,
    /// The thresholds that a quorum confirmed.
    pub seen: Vec<ObservedThreshold>,
}

/// Reads the evidence and checks everything.
///
/// # Errors
/// When a response is missing, or not as documented.
pub async fn examine(
    crowd: &Crowd,
    sale: &Sale,
    api: &Client,
    nodes: &Nodes,
    course: &SaleObservations,
) -> anyhow::Result<Vec<Check>> {
    let event = crowd.event;
    let SaleObservations { draw, promised, joining, seen } = course;
    let clients = crowd.cluster.clients(Role::Operator)?;
    let queue = api.get(&format!("/event/{event}/queue?consistency=linearizable")).await?;
    let count = queue["count"].as_u64().context("the queue has no count")?;
    let root = queue["root"]
        .as_str()
        .and_then(|text| text.parse::<Hash>().ok())
        .context("the queue has no root")?;
    let mut list = JoinList::new(&crowd.people, draw.early, count);
    evidence::read_list(&clients, event, count, &mut list).await?;
    let mut checks = Vec::from(list.finish(draw, *promised, root));

    let entries = evidence::entries(api, event).await?;
    let visits = crowd.visits.take();
    checks.push(admission(&list, draw, &entries, &visits));
    checks.push(threshold(&crowd.people, &entries, &visits, seen));
    checks.push(order_of_arrival(&crowd.arrivals.take()));

    let books = Books::open(&crowd.cluster.config.payment)?;
    let read = async || {
        let paid = match &books {
            Some(books) => Some(books.paid(event).await?),
            None => None,
        };
        anyhow::Ok((evidence::tickets(api, event).await?, paid))
    };
    let (tickets, paid) = evidence::retry_until_equal(read, is_settled).await?;
    let maps = evidence::maps(&clients, event, sale.seats).await?;
    let purchases = crowd.purchases.take();
    checks.push(seats(&purchases, &tickets, &maps));
    checks.push(match paid {
        Some(paid) => payments(&paid, &tickets),
        None => Check {
            unchecked: Some("the payment provider is not the sandbox".into()),
            ..payments(&BTreeMap::new(), &[])
        },
    });
    let verified = api.verify_prices(&event.to_string()).await?;
    checks.push(prices(&verified, &purchases, &tickets, sale.seats.into()));
    checks.push(touts(&crowd.tout_accounts.take(), &tickets, LIMIT));
    let waiting = u64::from(sale.people).saturating_sub(visits.len() as u64);
    checks.push(sold_out(sale.seats.into(), tickets.len() as u64, waiting));
    let (digests, missing) = evidence::digests(nodes.clients(), crowd.cluster.config.groups).await;
    checks.push(replicas(&digests, &missing));
    checks.push(costs(sale.early.into(), joining));
    checks.push(responses(
        Kind::ALL.iter().map(|&kind| crowd.tally.count(kind)).sum(),
        &crowd.tally.all_unexpected(),
    ));
    Ok(checks)
}

/// Whether the provider has taken the right amounts, if its ledger can be read.
fn is_settled((tickets, paid): &(Vec<Ticket>, Option<BTreeMap<OrderId, u64>>)) -> bool {
    paid.as_ref().is_none_or(|paid| payments(paid, tickets).is_passed())
}
