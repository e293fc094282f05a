//! The crowd of a simulated on-sale: what its tasks share, and the closed loops in which everyone
//! joins the queue and asks for its state. All tasks run on one thread.

use std::cell::{Cell, RefCell};
use std::collections::BTreeMap;
use std::io::Write;
use std::ops::Range;
use std::rc::Rc;
use std::time::{Duration, Instant};

use anyhow::Context;
use boxoffice_ledger::ids::EventId;
use fastrand::Rng;
use tokio::task::spawn_local;
use tokio::time::sleep;

use super::check::{Arrival, Purchase, Visit};
use super::front_door::{self, FrontDoor};
use super::observer::SaleProgress;
use super::people::{People, QueuePlace};
use super::tally::{Kind, Tally};
use crate::http::connection::{Reply, find, number_field, text_field};
use crate::http::sender::Sender;
use crate::setup::Cluster;

/// How long somebody repeats a request without a definite response.
pub const TIMEOUT: Duration = Duration::from_secs(60);
/// The longest pause before a retry. A shorter one would flood the nodes while a group has no
/// leader.
const BACK_OFF_MAX: Duration = Duration::from_millis(400);
/// The pause of people who wait before they ask for the state again.
const POLL_INTERVAL: Duration = Duration::from_secs(1);

/// See the module.
pub struct Crowd {
    pub cluster: Rc<Cluster>,
    /// `None` = people have passes already, and go straight to the nodes.
    pub door: Option<Rc<FrontDoor>>,
    pub event: EventId,
    pub people: People,
    pub tally: Tally,
    pub rng: RefCell<Rng>,
    /// How many times faster than in reality people choose and pay.
    pub speed: f64,
    pub situation: RefCell<SaleProgress>,
    /// Set when nobody can buy any more.
    pub is_closed: Cell<bool>,
    /// People who joined after the draw.
    pub arrivals: RefCell<Vec<Arrival>>,
    /// People who tried to enter.
    pub visits: RefCell<Vec<Visit>>,
    pub purchases: RefCell<Vec<Purchase>>,
    /// The accounts that touts used, each with its person.
    pub tout_accounts: RefCell<BTreeMap<String, u32>>,
    began: Instant,
    senders: RefCell<Vec<Sender>>,
    sender_count: Cell<usize>,
}

impl Crowd {
    pub fn new(
        cluster: &Rc<Cluster>,
        door: Option<Rc<FrontDoor>>,
        event: EventId,
        people: u32,
        speed: f64,
        seed: u64,
    ) -> Self {
        let people = People::new(event, cluster.passes(), people);
        Self {
            people: if door.is_some() { people.with_mailboxes() } else { people },
            door,
            cluster: Rc::clone(cluster),
            event,
            tally: Tally::default(),
            rng: RefCell::new(Rng::with_seed(seed)),
            speed,
            situation: RefCell::default(),
            is_closed: Cell::new(false),
            arrivals: RefCell::default(),
            visits: RefCell::default(),
            purchases: RefCell::default(),
            tout_accounts: RefCell::default(),
            began: Instant::now(),
            senders: RefCell::default(),
            sender_count: Cell::new(0),
        }
    }

    /// The time since the crowd gathered.
    pub fn elapsed(&self) -> Duration {
        self.began.elapsed()
    }

    /// Whether nobody can buy any more.
    pub fn is_over(&self) -> bool {
        self.is_closed.get() || self.situation.borrow().is_sold_out()
    }

    /// Connections that are free. The first node differs from one to the next.
    pub fn take_sender(&self) -> Sender {
        self.senders.borrow_mut().pop().unwrap_or_else(|| {
            let number = self.sender_count.replace(self.sender_count.get() + 1);
            let nginx = self.door.as_ref().map(|door| std::slice::from_ref(&door.nginx.address));
            Sender::new(nginx.unwrap_or(&self.cluster.endpoints), number, BACK_OFF_MAX)
        })
    }

    /// The first headers of the requests of a browser.
    pub fn headers(&self, browser: u32) -> String {
        if self.door.is_some() {
            front_door::headers(browser)
        } else {
            "Host: boxoffice\r\n".into()
        }
    }

    /// Makes connections free again.
    pub fn put_back(&self, mut sender: Sender) {
        self.tally.retries.set(self.tally.retries.get() + std::mem::take(&mut sender.retries));
        self.senders.borrow_mut().push(sender);
    }

    /// Notes where a person is in the join list.
    fn mark_joined(&self, person: u32, place: QueuePlace, begun: Duration) {
        self.people.set_place(person, place);
        if !place.is_early {
            self.arrivals.borrow_mut().push(Arrival::new(place.number, begun, self.elapsed()));
        }
    }
}

/// A response in a few words.
pub fn summarize(what: &str, reply: &Reply<'_>) -> String {
    format!("{what}: {} {}", reply.status, text_field(reply.body, "code").unwrap_or_default())
}

/// The people of a closed loop. Each connection takes the next one.
struct Turns {
    next: Cell<u32>,
    end: u32,
    until: Option<Instant>,
}

impl Turns {
    fn new(people: Range<u32>, until: Option<Instant>) -> Rc<Self> {
        Rc::new(Self { next: Cell::new(people.start), end: people.end, until })
    }

    fn take(&self) -> Option<u32> {
        let person = self.next.get();
        if person >= self.end || self.until.is_some_and(|until| Instant::now() >= until) {
            return None;
        }
        self.next.set(person + 1);
        Some(person)
    }
}

/// Runs this number of clients until all have ended.
async fn run_clients<Work: Future<Output = ()> + 'static>(
    clients: usize,
    work: impl Fn() -> Work,
) -> anyhow::Result<()> {
    let clients: Vec<_> = (0..clients).map(|_| spawn_local(work())).collect();
    for client in clients {
        client.await.context("a client panicked")?;
    }
    Ok(())
}

/// Lets people join the queue, each as soon as a connection is free. After `until`, nobody else
/// joins.
pub async fn join(
    crowd: &Rc<Crowd>,
    people: Range<u32>,
    connections: usize,
    until: Option<Instant>,
) -> anyhow::Result<()> {
    let turns = Turns::new(people, until);
    run_clients(connections, || join_in_turn(Rc::clone(crowd), Rc::clone(&turns))).await
}

async fn join_in_turn(crowd: Rc<Crowd>, turns: Rc<Turns>) {
    let mut sender = crowd.take_sender();
    let mut request = Vec::<u8>::with_capacity(256);
    while let Some(person) = turns.take() {
        if let Some(door) = &crowd.door {
            match door.prove(&crowd, &mut sender, person).await {
                Ok(pass) => crowd.people.keep_pass(person, pass),
                Err(what) => {
                    crowd.tally.count_unexpected(what);
                    continue;
                }
            }
        }
        let headers = crowd.headers(person);
        request.clear();
        let event = crowd.event;
        let pass = crowd.people.pass(person);
        // Writing to memory cannot fail.
        let _ = write!(
            request,
            "POST /event/{event}/queue/join HTTP/1.1\r\n{headers}\
             Boxoffice-Pass: {pass}\r\nContent-Length: 0\r\n\r\n"
        );
        let begun = crowd.elapsed();
        let response = sender.send(&request, TIMEOUT, read_place).await;
        crowd.tally.note(Kind::Join, crowd.elapsed().saturating_sub(begun));
        match response {
            Some(Ok(place)) => crowd.mark_joined(person, place, begun),
            Some(Err(what)) => crowd.tally.count_unexpected(what),
            None => crowd.tally.count_unexpected("join: no definite response".into()),
        }
    }
    crowd.put_back(sender);
}

fn read_place(reply: Reply<'_>) -> Result<QueuePlace, String> {
    let number = number_field(reply.body, "number").and_then(|number| u32::try_from(number).ok());
    match number.filter(|_| reply.status == 200) {
        Some(number) => {
            Ok(QueuePlace { number, is_early: find(reply.body, b"\"early\":true").is_some() })
        }
        None => Err(summarize("join", &reply)),
    }
}

/// Lets everyone ask for the state of the queue once, each as soon as a connection is free. Then as
/// many as there are connections ask again and again until the sale is over.
pub async fn poll(crowd: &Rc<Crowd>, connections: usize) -> anyhow::Result<()> {
    let turns = Turns::new(0..crowd.people.count(), None);
    run_clients(connections, || poll_in_turn(Rc::clone(crowd), Rc::clone(&turns))).await
}

async fn poll_in_turn(crowd: Rc<Crowd>, turns: Rc<Turns>) {
    let mut sender = crowd.take_sender();
    let request = format!("GET /event/{}/queue HTTP/1.1\r\nHost: boxoffice\r\n\r\n", crowd.event);
    loop {
        if turns.take().is_none() {
            if crowd.is_over() {
                break;
            }
            sleep(POLL_INTERVAL).await;
        }
        let begun = crowd.elapsed();
        let read = |reply: Reply<'_>| (reply.status != 200).then(|| summarize("poll", &reply));
        let wrong = sender.send(request.as_bytes(), TIMEOUT, read).await;
        crowd.tally.note(Kind::Poll, crowd.elapsed().saturating_sub(begun));
        if let Some(what) = wrong.unwrap_or_else(|| Some("poll: no definite response".into())) {
            crowd.tally.count_unexpected(what);
        }
    }
    crowd.put_back(sender);
}
