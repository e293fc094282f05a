//! The connections of a node to the mail server. The server may allow fewer than are configured,
//! and counts those of all nodes. The last one is kept for urgent e-mails, because a message can
//! occupy its connection for ten minutes.

use std::time::{Duration, Instant};

use lettre::transport::smtp::client::AsyncSmtpConnection;
use parking_lot::Mutex;
use tokio::sync::Notify;

/// How long an unused connection stays open.
const IDLE_TIME: Duration = Duration::from_secs(2);
/// How long the pool stays smaller after the server has refused a connection.
const SHRUNK_TIME: Duration = Duration::from_secs(10);

#[derive(Default)]
pub struct Pool {
    state: Mutex<State>,
    /// E-mails wait here in order: the ordinary ones, and the urgent ones.
    lines: [tokio::sync::Mutex<()>; 2],
    released: Notify,
}

#[derive(Default)]
struct State {
    configured: usize,
    shrunk: Option<(usize, Instant)>,
    leased: usize,
    /// How many of the leases are for urgent e-mails.
    urgent: usize,
    idle: Vec<(AsyncSmtpConnection, Instant)>,
}

impl State {
    fn size(&self) -> usize {
        self.shrunk
            .filter(|(_, at)| at.elapsed() < SHRUNK_TIME)
            .map_or(self.configured, |(size, _)| size)
    }

    fn has_room(&self, is_urgent: bool) -> bool {
        let ordinary_max = (self.size() - 1).max(1);
        self.leased < self.size() && (is_urgent || self.leased - self.urgent < ordinary_max)
    }
}

/// The right to use one connection.
pub struct Lease<'a> {
    pool: &'a Pool,
    is_urgent: bool,
    /// An idle connection. What is here when the lease ends goes back to the pool.
    pub connection: Option<AsyncSmtpConnection>,
}

impl Pool {
    pub fn new(configured: usize) -> Self {
        Self { state: Mutex::new(State { configured, ..State::default() }), ..Self::default() }
    }

    /// How many connections may be open at the moment.
    pub fn size(&self) -> usize {
        self.state.lock().size()
    }

    pub async fn lease(&self, is_urgent: bool) -> Lease<'_> {
        let _first = self.lines[usize::from(is_urgent)].lock().await;
        loop {
            let released = self.released.notified();
            if let Some(mut state) =
                Some(self.state.lock()).filter(|state| state.has_room(is_urgent))
            {
                state.leased += 1;
                state.urgent += usize::from(is_urgent);
                return Lease {
                    pool: self,
                    is_urgent,
                    connection: state.idle.pop().map(|(connection, _)| connection),
                };
            }
            released.await;
        }
    }

    pub fn close_idle(&self) {
        self.state
            .lock()
            .idle
            .extract_if(.., |(_, since)| since.elapsed() > IDLE_TIME)
            .for_each(|(connection, _)| close(connection));
    }
}

impl Lease<'_> {
    /// Ends a lease whose connection could not be opened. Returns whether there are others to wait
    /// for. The pool gives up one of those too, so that no node keeps the other nodes out.
    pub fn refused(self) -> bool {
        let mut state = self.pool.state.lock();
        let others = state.leased - 1 + state.idle.len();
        state.shrunk = Some((others.saturating_sub(1).max(1), Instant::now()));
        others > 0
    }
}

impl Drop for Lease<'_> {
    fn drop(&mut self) {
        let mut state = self.pool.state.lock();
        state.leased -= 1;
        state.urgent -= usize::from(self.is_urgent);
        match self.connection.take() {
            Some(connection) if state.leased + state.idle.len() < state.size() => {
                state.idle.push((connection, Instant::now()))
            }
            surplus => surplus.into_iter().for_each(close),
        }
        self.pool.released.notify_waiters();
    }
}

fn close(mut connection: AsyncSmtpConnection) {
    tokio::spawn(async move { tokio::time::timeout(IDLE_TIME, connection.abort()).await });
}
