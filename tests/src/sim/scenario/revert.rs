//! A running node is saved with its memory, sells a seat, and is reverted. Then another buyer asks
//! it for the same seat. A minority is down all the time, so the second sale needs the
//! acknowledgement of nodes that know the first.

use std::sync::Arc;
use std::time::Duration;

use boxoffice_api::backend::{Backend, Context, Freshness};
use boxoffice_ledger::ids::{EventId, Slot, UserId};
use boxoffice_ledger::model::plan::SeatIndex;
use tokio::task::JoinHandle;
use tokio::time::{sleep, timeout};

use crate::sim::client::{context, fresh_request, perform};
use crate::sim::history::{Intent, Op};
use crate::sim::nemesis::Nemesis;
use crate::sim::stage;

/// How long it may take to put the event on sale.
const STAGE_MAX: Duration = Duration::from_secs(120);
/// The deadline of a buyer's call. It outlasts the time that is lost.
const CALL_MAX: Duration = Duration::from_secs(30);
/// Attempts of the first buyer, and the pause between them.
const TRIES: u32 = 20;
const PAUSE: Duration = Duration::from_millis(200);
/// How long the reverted node gets for the second sale.
const SECOND_SALE_MAX: Duration = Duration::from_secs(3);

impl Nemesis {
    /// Reverts a node, which stays down afterwards. There are no other faults meanwhile.
    pub async fn revert(&mut self) {
        // A disk fault that has just ended can still stop its node.
        self.end_current_faults().await;
        self.wait(1000).await;
        self.end_current_faults().await;
        let world = Arc::clone(&self.world);
        let Ok(events) = timeout(STAGE_MAX, stage::set(&world, "revert")).await else {
            return world.trace.violation(
                "stuck",
                "no new event is on sale, although there are no faults".to_owned(),
            );
        };
        let event = events[0];
        let group = world.event_group(events[0]);
        let up = world.up_with(group);
        let leader = world.leader(group).filter(|_| self.rng.per_mille(750));
        let Some(node) = leader.or(self.rng.pick(&up)) else { return };
        let away: Vec<u64> =
            up.iter().copied().filter(|other| *other != node).take(up.len() / 2).collect();
        world.trace.log(|| format!("node {node} will be reverted; nodes down: {away:?}"));
        self.kill(&away);
        self.wait(1000).await;
        self.sell_twice(node, event).await;
        self.kill(&[node]);
        self.refused.push(node);
        self.restart(&away).await;
    }

    async fn sell_twice(&mut self, node: u64, event: EventId) {
        let world = Arc::clone(&self.world);
        let Some(original) = world.inspect(node, |live| live.backend()) else { return };
        let saved = match world.save(node).await {
            Ok(saved) => saved,
            Err(error) => {
                return world.trace.violation(
                    "refused_to_start",
                    format!("the stand-in of node {node}: {error:#}"),
                );
            }
        };
        let first = self.buyer(event);
        let second = self.buyer(event);

        // A leader that is asked before it reaches a peer has filled its log again by then.
        let early = self.rng.per_mille(600).then(|| self.hold(Arc::clone(&original), &second));
        let is_sold = self.hold_until_sold(node, &first).await;
        world.revert(saved);
        let second = early.unwrap_or_else(|| self.hold(original, &second));
        let is_sold_again = matches!(timeout(SECOND_SALE_MAX, second).await, Ok(Ok(true)));
        world.trace.log(|| format!("sold before the revert: {is_sold}, after it: {is_sold_again}"));
        if is_sold && is_sold_again {
            world.trace.violation(
                "double_sale",
                format!("the reverted node {node} gave seat 0 of {event:?} to a second buyer"),
            );
        } else if is_sold {
            self.expect_refusal(node).await;
        }
    }

    /// A new buyer's request for the first seat.
    fn buyer(&self, event: EventId) -> Intent {
        let user = UserId::new(0, Slot::new(5), u128::from(self.rng.next()));
        let op = Op::Hold(event, vec![SeatIndex(0)], None);
        Intent {
            user,
            request: fresh_request(&self.rng),
            op,
            invoked_us: self.world.trace.now_us(),
        }
    }

    /// Sends a request once. The result is whether the buyer got the seat.
    fn hold(&self, backend: Arc<dyn Backend>, intent: &Intent) -> JoinHandle<bool> {
        let cx = Context {
            deadline: std::time::Instant::now() + CALL_MAX,
            ..context(&self.rng, Freshness::Local)
        };
        let intent = intent.clone();
        tokio::spawn(async move { perform(backend.as_ref(), cx, intent).await.is_ok() })
    }

    /// Repeats a request at a node. Returns whether the buyer got the seat.
    async fn hold_until_sold(&self, node: u64, intent: &Intent) -> bool {
        for _ in 0..TRIES {
            let cx = context(&self.rng, Freshness::Local);
            let intent = intent.clone();
            if let Some(Ok(_)) = self
                .world
                .ask(node, |backend| async move { perform(backend.as_ref(), cx, intent).await })
                .await
            {
                return true;
            }
            sleep(PAUSE).await;
        }
        false
    }
}
