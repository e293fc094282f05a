//! The node on which crowds and strangers meet, with a payment provider and a mail server.

use std::collections::BTreeMap;
use std::time::Duration;

use boxoffice_bench::mail_server::MailServer;
use boxoffice_cluster_config::file::Limits;
use boxoffice_ledger::command::Role;
use boxoffice_tests::cluster::{Cluster, Options, skip};
use boxoffice_tests::faketime;
use boxoffice_tests::http::{Client, Reply, TIMEOUT};
use boxoffice_tests::queue::{Queue, code_in};
use boxoffice_tests::shop::{self, Terms};
use serde_json::{Value, json};

pub const MINUTE: Duration = Duration::from_mins(1);
pub const HOUR: Duration = Duration::from_hours(1);

/// One node behind a proxy, so that clients can have any address.
pub struct House {
    pub cluster: Cluster,
    pub mail: MailServer,
    /// A coordinator to whom no limit by address applies.
    pub staff: Client,
    /// On sale, with 2,000 seats that have a price.
    pub event: String,
    /// Belongs to another event.
    pub queue: Queue,
    visitor: Client,
}

impl House {
    /// With the default limits, which refill only when the test lets time pass.
    pub async fn start() -> Self {
        Self::start_with(Options::without_refill(Limits::default())).await
    }

    /// Like [`House::start`], for [`House::skip_to_tomorrow`]. `None` if the test is skipped.
    pub async fn start_with_clock() -> Option<Self> {
        if faketime::library().is_none() {
            skip("faketime", "install libfaketime");
            return None;
        }
        let options = Options::without_refill(Limits::default());
        Some(Self::start_with(Options { clocks: vec!["+0".into()], ..options }).await)
    }

    pub async fn start_with(mut options: Options) -> Self {
        let mail = MailServer::start(0).await.expect("a port");
        options.limits.proxies = vec!["127.0.0.1".into()];
        let options = Options { nodes: 1, smtp: Some(mail.url()), ..options };
        let cluster = Cluster::start(options).expect("the node starts");
        let staff = cluster.client(1, Role::Coordinator);
        let event = shop::put_on_sale(&staff, &Terms::free(2_000).priced(2_000)).await;
        let queue = Queue::open(&staff, 10, shop::in_an_hour).await;
        Self { visitor: cluster.anonymous_client(1), cluster, mail, staff, event, queue }
    }

    pub fn client(&self, address: &str) -> Client {
        self.visitor.at_address(address)
    }

    /// A visitor at one of the addresses (/56) of the same IPv6 network (/40).
    pub fn neighbour(&self, number: u8) -> Client {
        self.client(&format!("2001:db8:0:{number:x}00::1"))
    }

    /// A visitor in a network of their own.
    pub fn elsewhere(&self, number: u32) -> Client {
        self.client(&format!("10.0.{number}.1"))
    }

    /// Runs an action. Returns its result, and the next e-mail to an address.
    pub async fn with_email<T>(&self, to: &str, action: impl Future<Output = T>) -> (T, String) {
        let inbox = self.mail.next_to(to);
        let result = action.await;
        let message = tokio::time::timeout(TIMEOUT, inbox).await.expect("an e-mail in time");
        (result, String::from_utf8_lossy(&message.expect("an e-mail")).into_owned())
    }

    /// Asks for the code of the queue, which must be granted. Returns the e-mail.
    pub async fn ask_for_code(&self, client: &Client, email: &str) -> String {
        let path = format!("{}/pass", self.queue.path());
        let ask = async { client.post(&path, &json!({"email": email})).await.expect(202) };
        self.with_email(email, ask).await.1
    }

    /// Joins the queue with a mailed code.
    pub async fn join_queue(&self, client: &Client, email: &str) {
        let message = self.ask_for_code(client, email).await;
        let proof = json!({"email": email, "code": code_in(&message)});
        self.queue.fan(client.clone(), &proof).await.join().await;
    }

    /// Holds any seat and tries to pay. Releases the seat if that fails.
    pub async fn try_card(&self, buyer: &Client, method: &str) -> Reply {
        let holds = format!("/event/{}/hold", self.event);
        let held = buyer.post(&holds, &best(1)).await.expect(201);
        let hold = format!("{holds}/{}", shop::id(&held));
        let paid = shop::pay_with(buyer, &hold, method).await;
        if paid.status != 200 {
            buyer.delete(&hold).await;
        }
        paid
    }

    /// Sets the wall clock 25 hours ahead, which ends all access tokens. It works only once, and
    /// refills nothing.
    pub async fn skip_to_tomorrow(&self) {
        self.cluster.set_clock(1, "+25h");
        let has_followed = async || self.cluster.log(1).find("cluster time follows");
        shop::eventually("the new time", TIMEOUT, has_followed).await;
    }

    /// Takes a snapshot of every group, and returns their total size.
    pub async fn state_bytes(&self) -> u64 {
        // The request of a backup causes the snapshots. Polling it must not use up a limit.
        let operator = || self.visitor.with_token(&self.cluster.new_token(Role::Operator).token);
        let backup = operator().post("/backup", &json!({})).await.expect(202);
        let path = format!("/backup/{}", shop::id(&backup));
        let is_done = async || (operator().get(&path).await.body["state"] == "done").then_some(());
        shop::eventually("the backup", TIMEOUT, is_done).await;

        // A name starts with the group and the index, so the newest of each group comes last.
        let folder = std::fs::read_dir(self.cluster.data_dir(1).join("snapshots"));
        let files: BTreeMap<String, u64> = folder
            .expect("it is there")
            .flatten()
            .filter_map(|file| {
                Some((file.file_name().into_string().ok()?, file.metadata().ok()?.len()))
            })
            .filter(|(name, _)| name.ends_with(".snap"))
            .collect();
        let mut newest = BTreeMap::new();
        newest.extend(files.iter().map(|(name, bytes)| (name.split('-').next(), *bytes)));
        newest.values().sum()
    }
}

/// Repeats a request while the limits that count every request refuse it, and lets them refill for
/// a second each time. That hardly refills an allowance.
pub async fn within_request_limits(cluster: &Cluster, send: impl AsyncFn() -> Reply) -> Reply {
    loop {
        let reply = send().await;
        if !matches!(limit_of(&reply), Some("address" | "user" | "login_account")) {
            return reply;
        }
        cluster.refill_for(Duration::from_secs(1));
    }
}

/// The body of a hold of any seats.
pub fn best(quantity: u32) -> Value {
    json!({"best": {"quantity": quantity}})
}

/// The name of the limit that refused a request.
pub fn limit_of(reply: &Reply) -> Option<&str> {
    reply.header("ratelimit")?.split('"').nth(1)
}
