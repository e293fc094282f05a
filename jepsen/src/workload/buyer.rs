//! A client that retries as the documentation recommends, and records its requests and the
//! responses.

use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Duration, Instant};

use reqwest::Method;
use serde_json::{Value, json};

use super::seat::Behaviour;
use crate::client::{CallResult, Http, Reply, Request};
use crate::cluster::Cluster;
use crate::draw::Draw;
use crate::history::Kind;
use crate::recorder::{Details, Recorder};

/// How long a client retries a write. After that, its outcome is resolved at the end of the run.
const RETRY_TIMEOUT: Duration = Duration::from_secs(10);
/// The timeout of a node for a read that can go to other nodes.
const READ_TIMEOUT: Duration = Duration::from_millis(700);
/// How long an unknown outcome is retried at the end of the run.
const RESOLVE: Duration = Duration::from_secs(60);

/// The state that all clients of a run share.
pub struct Shared {
    pub cluster: Arc<Cluster>,
    pub http: Http,
    pub recorder: Arc<Recorder>,
    /// Writes with an unknown outcome.
    pub open: Mutex<Vec<UnresolvedWrite>>,
    /// The next process number.
    pub processes: std::sync::atomic::AtomicU64,
}

/// A write, with everything that is needed to repeat it.
#[derive(Clone, Debug)]
pub struct Write {
    /// `hold`, `confirm`, ...
    pub f: &'static str,
    /// The parameters for the history.
    pub asked: Value,
    pub method: Method,
    pub path: String,
    /// The idempotency key.
    pub key: String,
    pub body: Value,
    pub token: String,
    /// The expected version of the object to change, if the API requires it.
    pub if_match: Option<u64>,
    /// The pass of the buyer, if the event has a queue.
    pub pass: Option<String>,
}

#[derive(Clone, Debug)]
pub struct Read<'a> {
    /// `read`, ...
    pub f: &'a str,
    /// The parameters for the history.
    pub asked: Value,
    pub path: &'a str,
    pub token: Option<&'a str>,
    /// The result for the history when the response is 404. Without it, a 404 is unexpected.
    pub absent: Option<Value>,
}

/// A write with an unknown outcome, and its process.
pub struct UnresolvedWrite {
    process: u64,
    write: Write,
}

pub struct Buyer {
    /// The state it shares with the others.
    pub shared: Arc<Shared>,
    /// Its random generator.
    pub draw: Draw,
    /// Its process in the history.
    pub process: u64,
    /// How often every write is sent.
    copies: u64,
    /// Its number among the workload's clients, which binds it to a node. `None` = it uses any.
    number: Option<u64>,
}

/// The outcome of a write.
pub enum Outcome {
    /// A definite response.
    Reply(Reply),
    /// Nothing happened.
    Nothing,
    /// The outcome is unknown.
    Open,
}

impl Buyer {
    /// A client for the time before and after the faults. It uses random nodes.
    pub fn new(shared: &Arc<Shared>, draw: Draw) -> Self {
        Self {
            shared: shared.clone(),
            draw,
            process: shared.next_process(),
            copies: 1,
            number: None,
        }
    }

    /// The workload's client with this number. It is [bound to a node](Cluster::nodes_of_client).
    pub fn bound(shared: &Arc<Shared>, number: u64, habits: &Behaviour) -> Self {
        let draw = Draw::of(habits.seed, "client", number);
        Self { copies: habits.copies, number: Some(number), ..Self::new(shared, draw) }
    }

    /// The node for its next request.
    pub fn node(&mut self) -> u64 {
        self.nodes()[0]
    }

    /// That node, and a second one for requests that go to two nodes at once.
    pub fn nodes(&mut self) -> [u64; 2] {
        let number = self.number.unwrap_or_else(|| self.draw.below(1 << 16));
        self.shared.cluster.nodes_of_client(number)
    }

    /// Executes a write. `value` converts a definite response into the result for the history, or
    /// into the reason of the failure.
    pub async fn write(
        &mut self,
        write: Write,
        value: impl Fn(&Reply) -> Result<Value, (String, Value)>,
    ) -> Outcome {
        let shared = self.shared.clone();
        shared.recorder.note(
            self.process,
            Kind::Invoke,
            write.f,
            write.asked.clone(),
            Details::default(),
        );
        let since = Instant::now();
        let mut unknown = false;
        let mut last = String::new();
        while since.elapsed() < RETRY_TIMEOUT {
            // A retry must work at a node that never saw the first attempt.
            let node = if unknown { *self.draw.pick(&shared.cluster.nodes()) } else { self.node() };
            match self.send(&write, node).await {
                CallResult::Definite(reply) => {
                    shared.complete(self.process, &write, &reply, Some(node), value(&reply));
                    return Outcome::Reply(reply);
                }
                // A 503 promises that nothing happened. A buyer who believes it does not ask again,
                // so a wrong one leaves a seat held.
                CallResult::Again(why)
                    if write.f == "hold" && !unknown && why.starts_with("503") =>
                {
                    last = why;
                    break;
                }
                CallResult::Again(why) => last = why,
                CallResult::Unknown(why) => {
                    unknown = true;
                    last = why;
                }
            }
            tokio::time::sleep(Duration::from_millis(20 + self.draw.below(150))).await;
        }

        // A refused hold takes no effect when it is repeated. At the end of a long run it could,
        // because refusals are kept for 15 minutes.
        if !unknown || write.f == "repeat" {
            let details =
                Details { error: Some(format!("not executed: {last}")), ..Details::default() };
            shared.recorder.note(self.process, Kind::Fail, write.f, Value::Null, details);
            return Outcome::Nothing;
        }
        shared
            .open
            .lock()
            .unwrap_or_else(PoisonError::into_inner)
            .push(UnresolvedWrite { process: self.process, write });
        self.process = shared.next_process();
        Outcome::Open
    }

    /// Sends a write once, to this node. For requests that can be repeated without a key, so that
    /// each of them is an operation of its own.
    pub async fn write_once(
        &mut self,
        node: u64,
        write: &Write,
        within: Option<Duration>,
        value: impl Fn(&Write, &Reply) -> Result<Value, (String, Value)>,
    ) -> Outcome {
        let shared = self.shared.clone();
        let f = write.f;
        let base = self.shared.cluster.url(node);
        shared.recorder.note(
            self.process,
            Kind::Invoke,
            f,
            write.asked.clone(),
            Details::default(),
        );
        let token = Some(write.token.as_str());
        let pass = write.pass.as_deref();
        let body = (!write.body.is_null()).then_some(&write.body);
        let method = write.method.clone();
        let request = Request {
            method,
            base: &base,
            path: &write.path,
            token,
            pass,
            body,
            within,
            ..Request::default()
        };
        let details =
            |error: String| Details { node: Some(node), error: Some(error), position: None };
        match shared.http.send(&request).await {
            CallResult::Definite(reply) => {
                shared.complete(self.process, write, &reply, Some(node), value(write, &reply));
                Outcome::Reply(reply)
            }
            CallResult::Again(why) => {
                shared.recorder.note(
                    self.process,
                    Kind::Fail,
                    f,
                    Value::Null,
                    details(format!("not executed: {why}")),
                );
                Outcome::Nothing
            }
            CallResult::Unknown(why) => {
                shared.recorder.note(self.process, Kind::Info, f, Value::Null, details(why));
                self.process = shared.next_process();
                Outcome::Open
            }
        }
    }

    /// Sends the copies of a write at the same time, to this node and to its second one. If the
    /// responses differ, returns a definite response that reports this.
    async fn send(&mut self, write: &Write, node: u64) -> CallResult {
        let shared = self.shared.clone();
        let nodes = [node, self.nodes()[1]].into_iter().cycle().take(self.copies as usize);
        let sent = nodes.map(|node| shared.send(write, node));
        let mut definite: Vec<Reply> = Vec::new();
        let mut other = None;
        for response in futures::future::join_all(sent).await {
            match response {
                CallResult::Definite(reply) => definite.push(reply),
                CallResult::Unknown(why) => other = Some(CallResult::Unknown(why)),
                CallResult::Again(why) => other = other.or(Some(CallResult::Again(why))),
            }
        }

        // The response that is not a replay has the position of the effect.
        definite.sort_by_key(|reply| reply.replayed);
        let differs = definite.windows(2).any(|pair| !are_consistent(&pair[0], &pair[1]));
        match definite.into_iter().next() {
            Some(mut reply) if differs => {
                reply.status = 599;
                reply.body = json!({"code": "responses to one key differ"});
                CallResult::Definite(reply)
            }
            Some(reply) => CallResult::Definite(reply),
            None => other.unwrap_or(CallResult::Again("nothing was sent".into())),
        }
    }

    /// Reads from its node. `value` converts the response into the result for the history.
    pub async fn read(
        &mut self,
        read: Read<'_>,
        value: impl Fn(&Reply) -> Option<Value>,
    ) -> Option<Reply> {
        let node = self.node();
        self.read_at(read, value, &[node], None).await
    }

    /// Like [`read`](Self::read), but tries other nodes when one does not respond within
    /// `READ_TIMEOUT`.
    pub async fn read_from_any(
        &mut self,
        read: Read<'_>,
        value: impl Fn(&Reply) -> Option<Value>,
    ) -> Option<Reply> {
        let mut nodes = self.shared.cluster.nodes();
        self.draw.shuffle(&mut nodes);
        let own = self.node();
        nodes.sort_by_key(|node| *node != own);
        // Each node is tried twice, because it may restart while the others are tried.
        let nodes = [nodes.clone(), nodes].concat();
        self.read_at(read, value, &nodes, Some(READ_TIMEOUT)).await
    }

    async fn read_at(
        &mut self,
        read: Read<'_>,
        value: impl Fn(&Reply) -> Option<Value>,
        nodes: &[u64],
        within: Option<Duration>,
    ) -> Option<Reply> {
        let Read { f, asked, path, token, absent } = read;
        let shared = self.shared.clone();
        shared.recorder.note(self.process, Kind::Invoke, f, asked, Details::default());
        let mut reply = None;
        let mut error = None;
        let mut node = 0;
        for at in nodes {
            node = *at;
            let base = shared.cluster.url(node);
            let request = Request { base: &base, path, token, within, ..Request::default() };
            match shared.http.send(&request).await {
                CallResult::Definite(definite) => reply = Some(definite),
                CallResult::Again(why) | CallResult::Unknown(why) => error = Some(why),
            }
            if reply.is_some() {
                error = None;
                break;
            }
        }

        let read = match &reply {
            Some(reply) if reply.status == 404 => absent,
            Some(reply) if reply.status == 200 => value(reply),
            _ => None,
        };
        let position = reply.as_ref().and_then(|reply| reply.position);
        let status = || {
            reply.as_ref().map(|reply| {
                format!("unexpected response to a read: {} {}", reply.status, reply.code())
            })
        };
        match read {
            Some(value) => shared.recorder.note(
                self.process,
                Kind::Ok,
                f,
                value,
                Details { position, node: Some(node), error: None },
            ),
            None => {
                let details =
                    Details { position: None, node: Some(node), error: error.or_else(status) };
                shared.recorder.note(self.process, Kind::Fail, f, Value::Null, details)
            }
        };
        reply
    }
}

/// Whether two responses to one key can be right. A node does not remember a hold that it refused
/// because of its sale round, so each copy can get another reason, but none may succeed.
fn are_consistent(a: &Reply, b: &Reply) -> bool {
    let is_about_the_round =
        |reply: &Reply| matches!(reply.code(), "sold_out" | "sale_round_changed" | "sale_not_open");
    if is_about_the_round(a) || is_about_the_round(b) {
        return a.status >= 400 && b.status >= 400;
    }
    a.status == b.status && a.body["id"] == b.body["id"] && a.code() == b.code()
}

impl Shared {
    /// A new process number.
    pub fn next_process(&self) -> u64 {
        self.processes.fetch_add(1, std::sync::atomic::Ordering::Relaxed)
    }

    /// Records the result of a final read, as an operation of its own process.
    pub fn record_read(&self, f: &str, found: impl serde::Serialize) {
        let process = self.next_process();
        self.recorder.note(process, Kind::Invoke, f, json!({}), Details::default());
        self.recorder.note(process, Kind::Ok, f, json!(found), Details::default());
    }

    async fn send(&self, write: &Write, node: u64) -> CallResult {
        let base = self.cluster.url(node);
        let token = Some(write.token.as_str());
        let key = Some(write.key.as_str());
        let body = (write.method != Method::DELETE).then_some(&write.body);
        let method = write.method.clone();
        let path = write.path.as_str();
        let if_match = write.if_match;
        let pass = write.pass.as_deref();
        self.http
            .send(&Request {
                method,
                base: &base,
                path,
                token,
                key,
                pass,
                body,
                if_match,
                within: None,
            })
            .await
    }

    fn complete(
        &self,
        process: u64,
        write: &Write,
        reply: &Reply,
        node: Option<u64>,
        value: Result<Value, (String, Value)>,
    ) {
        let position = reply.position;
        let (kind, value, error) = match value {
            Ok(mut value) => {
                if reply.replayed && value.is_object() {
                    value["replayed"] = true.into();
                }
                (Kind::Ok, value, None)
            }
            Err((why, value)) => (Kind::Fail, value, Some(why)),
        };
        let position = position.filter(|_| !reply.replayed);
        self.recorder.note(process, kind, write.f, value, Details { position, node, error });
    }

    /// Repeats all writes with an unknown outcome, with the same keys, after the faults are over.
    /// Records the outcomes, and returns the number of those that are still unknown.
    pub async fn resolve(
        &self,
        value: impl Fn(&Write, &Reply) -> Result<Value, (String, Value)>,
    ) -> u64 {
        let open = std::mem::take(&mut *self.open.lock().unwrap_or_else(PoisonError::into_inner));
        let mut left = 0;
        for UnresolvedWrite { process, write } in open {
            let since = Instant::now();
            let mut turn = 0;
            let mut node = 0;
            let mut reply = None;
            while reply.is_none() && since.elapsed() < RESOLVE {
                let nodes = self.cluster.nodes();
                node = nodes[turn % nodes.len()];
                turn += 1;
                match self.send(&write, node).await {
                    CallResult::Definite(found) => reply = Some(found),
                    _ => tokio::time::sleep(Duration::from_millis(50)).await,
                }
            }
            match reply {
                Some(reply) => {
                    self.complete(process, &write, &reply, Some(node), value(&write, &reply))
                }
                None => {
                    left += 1;
                    self.recorder.note(
                        process,
                        Kind::Info,
                        write.f,
                        Value::Null,
                        Details::default(),
                    );
                }
            }
        }
        left
    }
}
