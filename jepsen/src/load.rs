//! Full load without a history: clients hold and release seats as fast as the cluster allows, and
//! others repeat one operation and record when it succeeded. The gaps between successes show
//! outages.

use std::sync::atomic::{AtomicBool, AtomicU64, Ordering::Relaxed};
use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Duration, Instant};

use anyhow::Context;
use futures::{StreamExt as _, TryStreamExt as _};
use reqwest::Method;
use serde_json::{Value, json};
use tokio::task::JoinHandle;

use crate::client::{CallResult, Http, Reply, Request};
use crate::cluster::Cluster;

use crate::workload::setup::{self, Person};

/// Number of seats of the event.
const SEATS: u64 = 900;
/// Accounts that are created at the same time.
const ACCOUNTS_IN_FLIGHT: usize = 8;
/// How long a client waits for a node before it tries again.
const TIMEOUT: Duration = Duration::from_secs(1);
/// The pause before a retry, and between two reads.
const PAUSE: Duration = Duration::from_millis(10);

/// The operation that a client repeats.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Activity {
    /// Holds a seat and releases it.
    Book,
    /// Does the same, but waits and retries as the shop's pages do. Its times begin with the first
    /// attempt.
    BookPatiently,
    /// Reads the event.
    Event,
    /// Searches for the event.
    Search,
    /// Reads its seat map.
    Map,
}

/// Successful operations: when the successful request was sent, and when its response arrived.
pub type Times = Arc<Mutex<Vec<(Instant, Instant)>>>;

/// A client that does [`Activity::BookPatiently`] at one node.
pub struct PatientBuyer {
    pub node: u64,
    pub times: Times,
}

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
    pub async fn begin(cluster: &Arc<Cluster>, clients: u64) -> anyhow::Result<Self> {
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
        for (number, person) in (0..).zip(load.people(clients).await?) {
            load.client(Activity::Book, number, person, None)?;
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

    /// Creates the accounts of the next clients.
    async fn people(&self, count: u64) -> anyhow::Result<Vec<Person>> {
        let http = Http::new()?;
        let person = async |number: u64| {
            let name = format!("load-{}", self.tasks.len() as u64 + number);
            setup::person(&self.cluster, &http, &name).await
        };
        futures::stream::iter((0..count).map(person))
            .buffered(ACCOUNTS_IN_FLIGHT)
            .try_collect()
            .await
    }

    /// Starts a client, whose number binds it to a node. With `times`, it records its successes,
    /// and pauses between them.
    fn client(
        &mut self,
        doing: Activity,
        number: u64,
        person: Person,
        times: Option<Times>,
    ) -> anyhow::Result<()> {
        let http = Http::new()?;
        let pause = if times.is_some() { PAUSE } else { Duration::ZERO };
        let client = Client {
            person,
            http,
            base: self.cluster.url(self.cluster.nodes_of_client(number)[0]),
            event: self.event.clone(),
            times,
        };
        let stop = self.stop.clone();
        let done = self.done.clone();
        self.tasks.push(tokio::spawn(client.run(doing, pause, stop, done)));
        Ok(())
    }

    /// Starts a client at each node. Returns the times of their successes.
    ///
    /// # Errors
    /// When their accounts cannot be created.
    pub async fn watch(&mut self, doing: Activity) -> anyhow::Result<Times> {
        let times = Times::default();
        for (number, person) in (0..).zip(self.people(self.cluster.size()).await?) {
            self.client(doing, number, person, Some(times.clone()))?;
        }
        Ok(times)
    }

    /// Starts this many buyers at each node.
    pub async fn patient_buyers(&mut self, each: u64) -> anyhow::Result<Vec<PatientBuyer>> {
        let mut buyers = Vec::new();
        for (number, person) in (0..).zip(self.people(each * self.cluster.size()).await?) {
            let times = Times::default();
            self.client(Activity::BookPatiently, number, person, Some(times.clone()))?;
            buyers.push(PatientBuyer { node: self.cluster.nodes_of_client(number)[0], times });
        }
        Ok(buyers)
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
    /// The URL of its node.
    base: String,
    http: Http,
    person: Person,
    event: String,
    times: Option<Times>,
}

impl Client {
    async fn run(
        self,
        doing: Activity,
        pause: Duration,
        stop: Arc<AtomicBool>,
        done: Arc<AtomicU64>,
    ) {
        let mut turn = 0_u64;
        while !stop.load(Relaxed) {
            turn += 1;
            let worked = match doing {
                Activity::Book | Activity::BookPatiently => self.book(doing, turn, &stop).await,
                Activity::Event => self.timed_get(&format!("/event/{}", self.event)).await,
                Activity::Search => self.timed_get("/event/search/full%20house").await,
                Activity::Map => self.timed_get(&format!("/event/{}/seat", self.event)).await,
            };
            if let Some((times, success)) = self.times.as_ref().zip(worked) {
                times.lock().unwrap_or_else(PoisonError::into_inner).push(success);
            }
            done.fetch_add(u64::from(worked.is_some() && doing == Activity::Book), Relaxed);
            tokio::time::sleep(if worked.is_some() { pause } else { PAUSE }).await;
        }
    }

    async fn send(
        &self,
        method: Method,
        path: &str,
        key: &str,
        body: Option<&Value>,
    ) -> CallResult {
        let token = Some(self.person.token.as_str());
        let key = (method != Method::GET).then_some(key);
        self.http
            .send(&Request {
                method,
                base: &self.base,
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
    async fn book(
        &self,
        doing: Activity,
        turn: u64,
        stop: &AtomicBool,
    ) -> Option<(Instant, Instant)> {
        let path = format!("/event/{}/hold", self.event);
        let body = json!({"best": {"quantity": 1, "split": true}});
        let key = format!("hold-{turn}");
        let (held, sent) = if doing == Activity::BookPatiently {
            let sent = Instant::now();
            let request = Request {
                method: Method::POST,
                base: &self.base,
                path: &path,
                token: Some(&self.person.token),
                key: Some(&key),
                body: Some(&body),
                ..Request::default()
            };
            match self.http.send_with_retries(&request, turn).await {
                CallResult::Definite(held) if held.status == 201 => (held, sent),
                // A buyer who gets no seat has waited too.
                _ => return Some((sent, Instant::now())),
            }
        } else {
            self.retry_until_definite(Method::POST, &path, &key, Some(&body), stop).await?
        };
        let times = (held.status == 201).then(|| (sent, Instant::now()));
        let path = format!("{path}/{}", held.body["id"].as_str()?);
        if self.times.is_some() {
            // Releases the seat in the background, because that is not measured.
            let http = self.http.clone();
            let base = self.base.clone();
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

    /// Repeats a request with the same key until a response is definite. Returns
    /// it with the time of the successful request.
    async fn retry_until_definite(
        &self,
        method: Method,
        path: &str,
        key: &str,
        body: Option<&Value>,
        stop: &AtomicBool,
    ) -> Option<(Reply, Instant)> {
        while !stop.load(Relaxed) {
            let sent = Instant::now();
            if let CallResult::Definite(reply) = self.send(method.clone(), path, key, body).await {
                return Some((reply, sent));
            }
            tokio::time::sleep(PAUSE).await;
        }
        None
    }

    async fn timed_get(&self, path: &str) -> Option<(Instant, Instant)> {
        let sent = Instant::now();
        match self.send(Method::GET, path, "", None).await {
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

/// The duration of the slowest operation that ended after `from`.
pub fn longest_wait(times: &Times, from: Instant) -> Option<Duration> {
    let times = times.lock().unwrap_or_else(PoisonError::into_inner);
    times.iter().filter(|(_, ended)| *ended >= from).map(|(begun, ended)| *ended - *begun).max()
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
        assert_eq!(longest_wait(&times, begun + ms(800)), Some(ms(500)));
        assert_eq!(longest_wait(&times, begun + ms(901)), Some(ms(5)));
    }
}
