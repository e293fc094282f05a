//! The load: clients that each hold one seat and pay for it. Some attempts ask for seats that are
//! taken. In a closed loop, a client starts its next attempt when the last one is complete. In an
//! open loop, attempts start on a schedule and latency counts from the scheduled time, so that a
//! slow server cannot hide its delays.
//!
//! A request without a definite response is sent again with the same key, to the next node, until
//! the outcome is definite. Holds name the sale round that the client knows. If seats are on sale
//! in a newer one, the client sends another hold for that.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::rc::Rc;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::{Duration, Instant};

use fastrand::Rng;
use hdrhistogram::Histogram;
use tokio::sync::{mpsc, oneshot};
use tokio::task::LocalSet;

use super::schedule::{Idle, Schedule};
use crate::http::connection::{Reply, text_field};
use crate::http::sender::Sender;

/// How long a client retries a request without a definite response.
const TIMEOUT: Duration = Duration::from_secs(60);
/// The longest pause before a retry. It is short, so that interruptions are measured precisely.
const BACK_OFF: Duration = Duration::from_millis(25);
/// How long an idle thread sleeps when it generates an overload. It then reads many refusals at
/// once. Otherwise nodes on the same machine would spend their time on waking it. Latencies include
/// the pause.
const IDLE_PAUSE: Duration = Duration::from_millis(1);

/// A buyer.
#[derive(Clone, Debug)]
pub struct Buyer {
    pub user: String,
    pub token: String,
}

/// The parameters of a run.
#[derive(Clone)]
pub struct Workload {
    /// `host:port` of the nodes. Clients are spread over them.
    pub endpoints: Vec<String>,
    pub event: String,
    /// The number of its seats. They are sold in the order of their indexes.
    pub seats: u32,
    /// One client for each buyer.
    pub buyers: Arc<Vec<Buyer>>,
    /// The payment method's token. Any text for a free event.
    pub payment_method: String,
    /// The percentage of attempts that ask for a sold seat.
    pub refused_percent: u64,
    pub arrivals: Arrivals,
    /// The time limit, if seats are left.
    pub at_most: Option<Duration>,
    /// Operating-system threads that generate load.
    pub threads: usize,
    /// Separates the idempotency keys of this run from those of others.
    pub run: u64,
}

/// When attempts start.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Arrivals {
    /// When a client's last attempt is complete.
    Closed,
    /// This many per second, over all clients.
    Open(f64),
    /// The same, but a buyer gives up if their hold gets 503. The next one asks for that seat.
    OpenWithoutRetry(f64),
}

/// The progress of a run. It can be read during the run.
#[derive(Debug)]
pub struct Progress {
    began: Instant,
    next_seat: AtomicU64,
}

impl Default for Progress {
    fn default() -> Self {
        Self { began: Instant::now(), next_seat: AtomicU64::new(0) }
    }
}

impl Progress {
    /// The time since the run started.
    pub fn elapsed(&self) -> Duration {
        self.began.elapsed()
    }

    /// The next seat that nobody has asked for, of an event with this many.
    fn take_seat(&self, seats: u32) -> Option<u32> {
        u32::try_from(self.next_seat.fetch_add(1, Ordering::Relaxed))
            .ok()
            .filter(|seat| *seat < seats)
    }

    /// Whether somebody has asked for each seat of an event with this many.
    fn is_sold_out(&self, seats: u32) -> bool {
        self.next_seat.load(Ordering::Relaxed) >= u64::from(seats)
    }
}

/// An acknowledged sale.
#[derive(Clone, Debug)]
pub struct Sale {
    /// The seat's index in the layout.
    pub seat: u32,
    /// When its hold was first sent, since the run started.
    pub begun: Duration,
    /// When its hold was acknowledged, since the run started.
    pub held: Duration,
    /// When the sale was acknowledged, since the run started.
    pub at: Duration,
}

/// The result of a run.
#[derive(Debug)]
pub struct Tally {
    /// Latency of successful holds, in microseconds.
    pub hold: Histogram<u64>,
    /// Latency of payments, in microseconds.
    pub pay: Histogram<u64>,
    /// Latency of refusals, in microseconds.
    pub refuse: Histogram<u64>,
    /// From the start of an attempt to the ticket, in microseconds.
    pub sale: Histogram<u64>,
    /// All acknowledged sales.
    pub sales: Vec<Sale>,
    /// Attempts on sold seats that were refused, as expected.
    pub refused: u64,
    /// When buyers gave up after a 503, since the run started.
    pub gave_up: Vec<Duration>,
    /// Requests that were sent again.
    pub retries: u64,
    /// Seats with an unknown outcome.
    pub unknown: Vec<u32>,
    /// Unexpected responses, with their numbers.
    pub wrong: BTreeMap<String, u64>,
    /// The duration of the run.
    pub took: Duration,
}

impl Tally {
    fn new() -> Self {
        let histogram = || Histogram::new_with_max(120_000_000, 3).expect("the bounds are legal");
        Self {
            hold: histogram(),
            pay: histogram(),
            refuse: histogram(),
            sale: histogram(),
            sales: Vec::new(),
            refused: 0,
            gave_up: Vec::new(),
            retries: 0,
            unknown: Vec::new(),
            wrong: BTreeMap::new(),
            took: Duration::ZERO,
        }
    }

    fn merge(&mut self, other: Self) {
        self.hold += &other.hold;
        self.pay += &other.pay;
        self.refuse += &other.refuse;
        self.sale += &other.sale;
        self.sales.extend(other.sales);
        self.refused += other.refused;
        self.gave_up.extend(other.gave_up);
        self.retries += other.retries;
        self.unknown.extend(other.unknown);
        for (what, count) in other.wrong {
            *self.wrong.entry(what).or_default() += count;
        }
        self.took = self.took.max(other.took);
    }
}

/// Runs the load on separate threads until it is complete.
///
/// # Errors
/// When a generator thread cannot be started.
pub fn run(workload: &Workload, progress: &Arc<Progress>) -> std::io::Result<Tally> {
    let threads = workload.threads.clamp(1, workload.buyers.len().max(1));
    let mut tally = Tally::new();
    std::thread::scope(|scope| {
        let parts: Vec<_> = (0..threads)
            .map(|part| scope.spawn(move || run_part(workload, progress, part, threads)))
            .collect();
        for part in parts {
            tally.merge(
                part.join()
                    .map_err(|_panic| std::io::Error::other("a generator thread panicked"))??,
            );
        }
        Ok(tally)
    })
}

/// Runs the clients of one thread.
fn run_part(
    workload: &Workload,
    progress: &Arc<Progress>,
    part: usize,
    parts: usize,
) -> std::io::Result<Tally> {
    let mut builder = tokio::runtime::Builder::new_current_thread();
    if let Arrivals::OpenWithoutRetry(_) = workload.arrivals {
        builder.on_thread_park(|| std::thread::sleep(IDLE_PAUSE));
    }

    Ok(builder.enable_all().build()?.block_on(run_clients(workload, progress, part, parts)))
}

/// Runs one of `parts` equal shares of the clients on the caller's runtime. `part` counts from 0.
pub async fn run_clients(
    workload: &Workload,
    progress: &Arc<Progress>,
    part: usize,
    parts: usize,
) -> Tally {
    let tally = Rc::new(RefCell::new(Tally::new()));
    let clients = LocalSet::new();
    let numbers = (part..workload.buyers.len()).step_by(parts);
    let (idle, returning) = mpsc::unbounded_channel();
    if let Arrivals::Open(rate) | Arrivals::OpenWithoutRetry(rate) = workload.arrivals {
        let end = workload.at_most.map(|limit| progress.began + limit);
        let schedule = Schedule {
            per_second: rate / parts as f64,
            end,
            clients: numbers.len(),
            nodes: workload.endpoints.len(),
        };
        let progress = Arc::clone(progress);
        let seats = workload.seats;
        clients.spawn_local(schedule.run(returning, move || progress.is_sold_out(seats)));
    }

    for number in numbers {
        clients.spawn_local(
            Client::new(workload.clone(), Arc::clone(progress), Rc::clone(&tally), number)
                .work(idle.clone()),
        );
    }
    drop(idle);
    clients.await;
    let mut tally = Rc::into_inner(tally).expect("every client has ended").into_inner();
    tally.took = progress.began.elapsed();
    tally
}

/// A definite response.
struct Definite {
    status: u16,
    /// The `id` of a hold, or the `code` of a problem.
    text: String,
    /// The `sale_round` of a problem.
    round: Option<String>,
}

struct Client {
    workload: Workload,
    progress: Arc<Progress>,
    tally: Rc<RefCell<Tally>>,
    number: usize,
    sender: Sender,
    /// Headers that do not change.
    fixed: String,
    /// The event's sale round; `None` = it has none.
    round: Option<String>,
    /// The seat for which the last buyer gave up.
    unsold: Option<u32>,
    request: Vec<u8>,
    keys: u64,
    rng: RefCell<Rng>,
}

impl Client {
    fn new(
        workload: Workload,
        progress: Arc<Progress>,
        tally: Rc<RefCell<Tally>>,
        number: usize,
    ) -> Self {
        let token = &workload.buyers[number].token;
        let mut sender = Sender::new(&workload.endpoints, number, BACK_OFF);
        sender.repeats_pending = true;
        Self {
            fixed: format!(
                "Host: boxoffice\r\nAuthorization: Bearer {token}\r\n\
                 Content-Type: application/json\r\n"
            ),
            sender,
            round: None,
            unsold: None,
            request: Vec::with_capacity(1024),
            keys: 0,
            rng: RefCell::new(Rng::with_seed(number as u64 ^ workload.run)),
            workload,
            progress,
            tally,
            number,
        }
    }

    async fn work(mut self, idle: mpsc::UnboundedSender<Idle>) {
        self.round = self.read_round().await;
        while let Some(begun) = self.next_start(&idle).await {
            if self.rng.borrow_mut().u64(..100) < self.workload.refused_percent
                && let Some(taken) = self.some_sold_seat()
            {
                self.try_taken(taken, begun).await;
                continue;
            }
            let Some(seat) =
                self.unsold.take().or_else(|| self.progress.take_seat(self.workload.seats))
            else {
                return;
            };
            self.buy(seat, begun).await;
        }
    }

    /// Waits until the next attempt is due. `None` when the run is over.
    async fn next_start(&self, idle: &mpsc::UnboundedSender<Idle>) -> Option<Instant> {
        let start = match self.workload.arrivals {
            Arrivals::Closed => Instant::now(),
            Arrivals::Open(_) | Arrivals::OpenWithoutRetry(_) => {
                let (start, due) = oneshot::channel();
                idle.send((self.number, start)).ok()?;
                due.await.ok()?
            }
        };
        let over =
            self.workload.at_most.is_some_and(|limit| self.progress.began.elapsed() >= limit)
                || self.progress.is_sold_out(self.workload.seats);
        (!over).then_some(start)
    }

    /// The event's sale round. Without it, holds work, too.
    async fn read_round(&mut self) -> Option<String> {
        let request = format!(
            "GET /event/{} HTTP/1.1\r\n{}Content-Length: 0\r\n\r\n",
            self.workload.event, self.fixed
        );
        self.sender
            .send(request.as_bytes(), TIMEOUT, |reply| {
                text_field(reply.body, "sale_round").map(str::to_owned)
            })
            .await?
    }

    async fn hold(&mut self, seat: u32) -> Option<Definite> {
        let path = format!("/event/{}/hold", self.workload.event);
        loop {
            let round = self
                .round
                .as_ref()
                .map_or_else(String::new, |round| format!(",\"sale_round\":\"{round}\""));
            let gives_up = matches!(self.workload.arrivals, Arrivals::OpenWithoutRetry(_));
            let response =
                self.send(&path, &format!("{{\"seats\":[{seat}]{round}}}"), gives_up).await?;
            if response.text != "sale_round_changed" {
                return Some(response);
            }
            self.round = response.round;
        }
    }

    async fn buy(&mut self, seat: u32, begun: Instant) {
        let Some(held) = self.hold(seat).await else {
            self.tally.borrow_mut().unknown.push(seat);
            return;
        };
        if held.status == 503 {
            self.unsold = Some(seat);
            return self.tally.borrow_mut().gave_up.push(self.progress.elapsed());
        }
        if held.status != 201 {
            self.count_unexpected("hold", &held);
            return;
        }

        let hold_us = micros(begun.elapsed());
        let paying = Instant::now();
        let path = format!("/event/{}/hold/{}/pay", self.workload.event, held.text);
        let body = format!("{{\"payment_method\":\"{}\"}}", self.workload.payment_method);
        let Some(paid) = self.send(&path, &body, false).await else {
            self.tally.borrow_mut().unknown.push(seat);
            return;
        };
        if !matches!(paid.status, 200 | 201) {
            self.count_unexpected("pay", &paid);
            return;
        }

        let mut tally = self.tally.borrow_mut();
        tally.hold.saturating_record(hold_us);
        tally.pay.saturating_record(micros(paying.elapsed()));
        tally.sale.saturating_record(micros(begun.elapsed()));
        tally.sales.push(Sale {
            seat,
            begun: begun.saturating_duration_since(self.progress.began),
            held: paying.saturating_duration_since(self.progress.began),
            at: self.progress.began.elapsed(),
        });
    }

    /// Tries to hold a sold seat. The request must be refused because of the seat, or because
    /// nothing is left.
    async fn try_taken(&mut self, seat: u32, begun: Instant) {
        match self.hold(seat).await {
            Some(response)
                if response.status == 409
                    && matches!(response.text.as_str(), "seat_unavailable" | "sold_out") =>
            {
                let mut tally = self.tally.borrow_mut();
                tally.refused += 1;
                tally.refuse.saturating_record(micros(begun.elapsed()));
            }
            Some(response) => self.count_unexpected("hold of a sold seat", &response),
            None => {}
        }
    }

    /// Sends a write, and repeats it with the same key until its outcome is definite. With
    /// `gives_up`, a 503 ends it, too.
    async fn send(&mut self, path: &str, body: &str, gives_up: bool) -> Option<Definite> {
        self.keys += 1;
        let Self { fixed, workload, number, keys, .. } = self;
        self.request.clear();
        let run = workload.run;
        let length = body.len();
        self.request.extend_from_slice(
            format!(
                "POST {path} HTTP/1.1\r\n{fixed}Idempotency-Key: {run:x}-{number}-{keys}\r\n\
                 Content-Length: {length}\r\n\r\n{body}"
            )
            .as_bytes(),
        );
        let read = |reply: Reply<'_>| {
            let field = if reply.status < 300 { "id" } else { "code" };
            let text = text_field(reply.body, field).unwrap_or_default().to_owned();
            let round = if text == "sale_round_changed" {
                text_field(reply.body, "sale_round")
            } else {
                None
            };
            Definite { status: reply.status, text, round: round.map(str::to_owned) }
        };
        self.sender.gives_up = gives_up;
        let response = self.sender.send(&self.request, TIMEOUT, read).await;
        self.tally.borrow_mut().retries += std::mem::take(&mut self.sender.retries);
        response
    }

    fn some_sold_seat(&self) -> Option<u32> {
        self.rng.borrow_mut().choice(&self.tally.borrow().sales).map(|sale| sale.seat)
    }

    fn count_unexpected(&self, what: &str, response: &Definite) {
        let what = format!("{what}: {} {}", response.status, response.text);
        *self.tally.borrow_mut().wrong.entry(what).or_default() += 1;
    }
}

fn micros(time: Duration) -> u64 {
    u64::try_from(time.as_micros()).unwrap_or(u64::MAX)
}
