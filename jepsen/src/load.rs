//! Full load without a history: clients hold and release seats as fast as the cluster allows, and
//! others repeat one operation and record when it succeeded. The gaps between successes show
//! outages.

use std::sync::atomic::{AtomicBool, AtomicU64, Ordering::Relaxed};
use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Duration, Instant};

use anyhow::Context;
use reqwest::Method;
use serde_json::{Value, json};
use tokio::task::JoinHandle;

use crate::client::{CallResult, Http, Reply, Request};
use crate::cluster::Cluster;
use crate::draw::Draw;
use crate::workload::setup::{self, Person};

/// Number of seats of the event.
const SEATS: u64 = 900;
/// How long a client waits for a node before it tries another one.
const TIMEOUT: Duration = Duration::from_secs(1);
/// The pause before a retry, and between two reads.
const PAUSE: Duration = Duration::from_millis(10);

/// The operation that a client repeats.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Activity {
    /// Holds a seat and releases it.
    Book,
    /// Reads the event.
    Event,
    /// Searches for the event.
    Search,
    /// Reads its seat map.
    Map,
}

/// Successful operations: when the successful request was sent, and when its response arrived.
pub type Times = Arc<Mutex<Vec<(Instant, Instant)>>>;

/// An event on sale, and the clients that use it.
pub struct Load {
    cluster: Arc<Cluster>,
    event: String,
    group: u64,
    stop: Arc<AtomicBool>,
    done: Arc<AtomicU64>,
    tasks: Vec<JoinHandle<()>>,
}

impl Load {
    /// Puts an event on sale and starts clients that book as fast as they can.
    pub async fn begin(cluster: &Arc<Cluster>, clients: u64, seed: u64) -> anyhow::Result<Self> {
        let http = Http::new()?;
        let coordinator = cluster.token("coordinator", None)?;
        let event = setup::event(cluster, &http, &coordinator, "Full House", SEATS, 0).await?;
        let position =
            setup::position_of(cluster, &event).await.context("no node has the event")?;
        let stop = Arc::default();
        let done = Arc::default();
        let mut load = Self {
            cluster: cluster.clone(),
            event,
            group: position.group.into(),
            stop,
            done,
            tasks: Vec::new(),
        };
        for number in 0..clients {
            let _ = load
                .client(Activity::Book, &format!("load-{number}"), seed, Duration::ZERO)
                .await?;
        }
        Ok(load)
    }

    /// The group of the event.
    pub fn group(&self) -> u64 {
        self.group
    }

    /// The number of bookings so far.
    pub fn done(&self) -> u64 {
        self.done.load(Relaxed)
    }

    /// Starts another client. Returns the times of its successes.
    ///
    /// # Errors
    /// When its account cannot be created.
    pub async fn client(
        &mut self,
        doing: Activity,
        name: &str,
        seed: u64,
        pause: Duration,
    ) -> anyhow::Result<Times> {
        let times = Times::default();
        let http = Http::new()?;
        let client = Client {
            person: setup::person(&self.cluster, &http, name).await?,
            http,
            cluster: self.cluster.clone(),
            event: self.event.clone(),
            draw: Draw::of(seed, name, 0),
            times: times.clone(),
            keeps: pause > Duration::ZERO,
        };
        let stop = self.stop.clone();
        let done = self.done.clone();
        self.tasks.push(tokio::spawn(client.run(doing, pause, stop, done)));
        Ok(times)
    }

    /// Starts a client with a short pause between its operations.
    ///
    /// # Errors
    /// See [`client`](Self::client).
    pub async fn watch(&mut self, doing: Activity) -> anyhow::Result<Times> {
        self.client(doing, &format!("watch-{doing:?}").to_lowercase(), 0, PAUSE).await
    }

    /// Stops all clients.
    pub async fn end(self) {
        self.stop.store(true, Relaxed);
        for task in self.tasks {
            let _ = task.await;
        }
    }
}

struct Client {
    cluster: Arc<Cluster>,
    http: Http,
    person: Person,
    event: String,
    draw: Draw,
    times: Times,
    /// Whether it records its successes.
    keeps: bool,
}

impl Client {
    async fn run(
        mut self,
        doing: Activity,
        pause: Duration,
        stop: Arc<AtomicBool>,
        done: Arc<AtomicU64>,
    ) {
        let mut turn = 0_u64;
        while !stop.load(Relaxed) {
            turn += 1;
            let worked = match doing {
                Activity::Book => self.book(turn, &stop).await,
                Activity::Event => self.timed_get(&format!("/event/{}", self.event)).await,
                Activity::Search => self.timed_get("/event/search/full%20house").await,
                Activity::Map => self.timed_get(&format!("/event/{}/seat", self.event)).await,
            };
            if let Some(times) = worked.filter(|_| self.keeps) {
                self.times.lock().unwrap_or_else(PoisonError::into_inner).push(times);
            }
            done.fetch_add(u64::from(worked.is_some() && doing == Activity::Book), Relaxed);
            tokio::time::sleep(if worked.is_some() { pause } else { PAUSE }).await;
        }
    }

    /// Sends a request to a random node.
    async fn send_to_any(
        &mut self,
        method: Method,
        path: &str,
        key: &str,
        body: Option<&Value>,
    ) -> CallResult {
        let base = self.cluster.url(*self.draw.pick(&self.cluster.nodes()));
        let token = Some(self.person.token.as_str());
        let key = (method != Method::GET).then_some(key);
        self.http
            .send(&Request {
                method,
                base: &base,
                path,
                token,
                key,
                body,
                within: Some(TIMEOUT),
                ..Request::default()
            })
            .await
    }

    /// Books a seat. The booking succeeds when the hold is acknowledged. The seat is released
    /// afterwards.
    async fn book(&mut self, turn: u64, stop: &AtomicBool) -> Option<(Instant, Instant)> {
        let path = format!("/event/{}/hold", self.event);
        let body = json!({"best": {"quantity": 1, "split": true}});
        let (held, sent) = self
            .retry_until_definite(Method::POST, &path, &format!("hold-{turn}"), Some(&body), stop)
            .await?;
        let times = (held.status == 201).then(|| (sent, Instant::now()));
        let path = format!("{path}/{}", held.body["id"].as_str()?);
        if self.keeps {
            // Releases the seat in the background, because that is not measured.
            let http = self.http.clone();
            let base = self.cluster.url(*self.draw.pick(&self.cluster.nodes()));
            let token = self.person.token.clone();
            tokio::spawn(async move {
                let method = Method::DELETE;
                let token = Some(token.as_str());
                let key = Some(path.as_str());
                http.send(&Request {
                    method,
                    base: &base,
                    path: &path,
                    token,
                    key,
                    ..Request::default()
                })
                .await
            });
        } else {
            let _ = self
                .retry_until_definite(Method::DELETE, &path, &format!("release-{turn}"), None, stop)
                .await;
        }
        times
    }

    /// Repeats a request with the same key, on random nodes, until a response is definite. Returns
    /// it with the time of the successful request.
    async fn retry_until_definite(
        &mut self,
        method: Method,
        path: &str,
        key: &str,
        body: Option<&Value>,
        stop: &AtomicBool,
    ) -> Option<(Reply, Instant)> {
        while !stop.load(Relaxed) {
            let sent = Instant::now();
            if let CallResult::Definite(reply) =
                self.send_to_any(method.clone(), path, key, body).await
            {
                return Some((reply, sent));
            }
            tokio::time::sleep(PAUSE).await;
        }
        None
    }

    async fn timed_get(&mut self, path: &str) -> Option<(Instant, Instant)> {
        let sent = Instant::now();
        match self.send_to_any(Method::GET, path, "", None).await {
            CallResult::Definite(reply) if reply.status == 200 => Some((sent, Instant::now())),
            _ => None,
        }
    }
}

/// The time from `from` until the response to the first successful request that was sent after it.
pub fn recovery_time(times: &Times, from: Instant) -> Option<Duration> {
    let times = times.lock().unwrap_or_else(PoisonError::into_inner);
    times.iter().find(|(begun, _)| *begun >= from).map(|(_, ended)| *ended - from)
}

/// The longest time without a successful response between `from` and `to`.
pub fn longest_gap(times: &Times, from: Instant, to: Instant) -> Duration {
    let times = times.lock().unwrap_or_else(PoisonError::into_inner);
    let within = times.iter().map(|(_, ended)| *ended).filter(|ended| (from..=to).contains(ended));
    let mut last = from;
    let mut longest = Duration::ZERO;
    for ended in within.chain([to]) {
        longest = longest.max(ended - last);
        last = ended;
    }
    longest
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn failures_show_as_a_gap() {
        let begun = Instant::now();
        let ms = Duration::from_millis;
        let at = |from: u64, to: u64| (begun + ms(from), begun + ms(to));
        // The second request was sent before the leader was killed.
        let times = Times::new(Mutex::new(vec![at(0, 5), at(6, 18), at(400, 900), at(910, 915)]));
        let killed = begun + ms(10);
        assert_eq!(recovery_time(&times, killed), Some(ms(890)));
        assert_eq!(recovery_time(&times, begun + ms(911)), None);
        assert_eq!(longest_gap(&times, killed, begun + ms(1000)), ms(882));
        assert_eq!(longest_gap(&times, begun + ms(916), begun + ms(1000)), ms(84));
    }
}
