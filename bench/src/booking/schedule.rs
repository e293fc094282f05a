//! The schedule of an open loop: gives each attempt to an idle client when it is due.
//!
//! The nodes take turns. Of a node's clients, the one that became idle last is used first, as in
//! the connection pools of load balancers. So only as many connections are in use as the load
//! needs, however many there are in reserve.

use std::time::{Duration, Instant};

use tokio::sync::{mpsc, oneshot};
use tokio::time::sleep_until;

/// A client that waits for its next attempt: its number, and the receiver of the time at which the
/// attempt was due.
pub type Idle = (usize, oneshot::Sender<Instant>);

/// The attempts of one thread.
pub struct Schedule {
    pub per_second: f64,
    /// No attempt is due from then on.
    pub end: Option<Instant>,
    pub clients: usize,
    /// Client `n` uses node `n % nodes`, until that fails.
    pub nodes: usize,
}

impl Schedule {
    /// Starts when all clients are idle for the first time, so that opening their connections does
    /// not count as latency. If no client is idle, attempts start late, and that counts. Returns at
    /// the end, once `is_over` holds, or when all clients have stopped.
    pub async fn run(
        self,
        mut returning: mpsc::UnboundedReceiver<Idle>,
        is_over: impl Fn() -> bool,
    ) {
        let mut idle: Vec<Vec<oneshot::Sender<Instant>>> =
            (0..self.nodes.max(1)).map(|_| Vec::new()).collect();
        let nodes = idle.len();
        for _ in 0..self.clients {
            let Some((number, client)) = returning.recv().await else { return };
            idle[number % nodes].push(client);
        }

        let began = Instant::now();
        for attempt in (0_usize..).take_while(|_| !is_over()) {
            let due = began + Duration::from_secs_f64(attempt as f64 / self.per_second);
            if let Some(end) = self.end.filter(|end| *end <= due) {
                return sleep_until(end.into()).await;
            }
            if due > Instant::now() {
                sleep_until(due.into()).await;
            }
            while let Ok((number, client)) = returning.try_recv() {
                idle[number % nodes].push(client);
            }
            let client = match (attempt..attempt + nodes).find_map(|node| idle[node % nodes].pop())
            {
                Some(client) => client,
                None => match returning.recv().await {
                    Some((_, client)) => client,
                    None => return,
                },
            };
            // Clients wait until they get a response.
            let _ = client.send(due);
        }
    }
}

#[cfg(test)]
mod tests {
    use std::cell::RefCell;

    use futures::future::{join, join_all};

    use super::*;

    #[tokio::test]
    async fn attempts_are_due_on_time_even_if_all_clients_are_busy_and_nodes_take_turns() {
        let attempts = RefCell::new(Vec::new());
        let (idle, returning) = mpsc::unbounded_channel();
        let client = async |number: usize| loop {
            let (start, due) = oneshot::channel();
            let Some(()) = idle.send((number, start)).ok() else { return };
            let Ok(due) = due.await else { return };
            attempts.borrow_mut().push((due, number));
            tokio::time::sleep(Duration::from_millis(20)).await;
        };
        let schedule = Schedule { per_second: 1_024.0, end: None, clients: 4, nodes: 2 };
        join(
            schedule.run(returning, || attempts.borrow().len() >= 8),
            join_all((0..4).map(client)),
        )
        .await;
        let mut attempts = attempts.into_inner();
        attempts.sort_unstable();
        assert_eq!([attempts[0].1, attempts[1].1], [2, 3], "the last idle client of each node");
        assert!(
            attempts.len() >= 8
                && attempts.windows(2).all(|pair| (pair[1].0 - pair[0].0).as_micros() == 976),
            "{attempts:?}"
        );
    }
}
