//! One server, set up as in `docs/one-server.md`, ages by five years. Nobody looks after it, except
//! when it asks for help.

use std::fs::{self, File};
use std::path::PathBuf;
use std::process::{Child, Command, Stdio};
use std::time::{Duration, Instant};

use boxoffice::launcher::process::Program;
use boxoffice_bench::mail_server::{Behaviour, MailServer};
use boxoffice_ledger::ids::ArchiveId;
use boxoffice_tests::budget::{Load, permit};
use boxoffice_tests::cluster::skip;
use boxoffice_tests::http::{Client, TIMEOUT};
use boxoffice_tests::moto::Moto;
use boxoffice_tests::ports::free_ports;
use boxoffice_tests::process::{self, Signal};
use boxoffice_tests::queue::Queue;
use boxoffice_tests::receiver::Receiver;
use boxoffice_tests::shop::{self, Terms, eventually};
use boxoffice_tests::{binary, faketime, people};
use jiff::{SignedDuration, Timestamp};
use serde_json::{Value, json};

use crate::backup::flip;

const CONTACT: &str = "help@example.net";
const PRICE: u64 = 2_500;
const CONFIG: &str = "club/n1/node.toml";
const DAY: SignedDuration = SignedDuration::from_hours(24);

/// A process that is killed when this is dropped.
struct Running(Child);

impl Drop for Running {
    fn drop(&mut self) {
        let _ = self.0.kill();
        let _ = self.0.wait();
    }
}

/// The server, and the world around it. All its processes share one clock.
struct Club {
    dir: PathBuf,
    ahead: SignedDuration,
    url: String,
    node: Option<Running>,
    provider: Option<Running>,
    bucket: Moto,
    mail: MailServer,
    pings: Receiver,
}

struct Sale {
    event: String,
    buyer: String,
    month: String,
}

impl Club {
    async fn open() -> Option<Self> {
        let dir = tempfile::Builder::new().prefix("years-").tempdir_in(binary::scratch());
        let dir = dir.expect("a folder").keep();
        process::remove_at_exit(dir.clone());
        let ports = free_ports(3).expect("free ports");
        let [peer, http, provider] = [0, 1, 2].map(|at| format!("127.0.0.1:{}", ports[at]));
        let mut club = Self {
            bucket: Moto::start(&dir).await?,
            mail: MailServer::start(0).await.expect("a mail server"),
            pings: Receiver::start(200).await.expect("a receiver"),
            url: format!("http://{http}"),
            ahead: SignedDuration::ZERO,
            node: None,
            provider: None,
            dir,
        };
        club.pass(SignedDuration::ZERO);
        fs::write(club.dir.join("provider-key"), "k".repeat(64)).expect("it is written");
        club.provider = Some(club.spawn(
            &format!(
                "sandbox-provider --listen {provider} --data-dir provider --key-file provider-key \
                 --webhook-secret-file provider-key --webhook {}/payment/webhook",
                club.url
            ),
            "provider.log",
        ));
        let bucket = club.bucket.create_bucket("tickets").await.endpoint.expect("an address");
        club.run(&format!(
            "cluster init --dir club --cluster club --node {peer},{url} --public-url {url} \
             --backup-bucket tickets --s3-endpoint {bucket} --s3-region us-east-1 \
             --s3-access-key-file key --s3-secret-key-file key \
             --smtp {smtp} --mail-from tickets@example.net --contact-email {CONTACT} \
             --payment sandbox --payment-url http://{provider} --payment-key-file provider-key \
             --payment-webhook-secret-file provider-key",
            url = club.url,
            smtp = club.mail.url(),
        ));
        club.start_unit();
        eventually("the node to listen", TIMEOUT, async || {
            Client::at(&club.url).try_get("/healthz").await.ok()
        })
        .await;
        club.run(&format!("cluster bootstrap --config {CONFIG}"));
        club.await_ready().await;
        Some(club)
    }

    fn now(&self) -> Timestamp {
        Timestamp::now() + self.ahead
    }

    /// Lets time pass for all processes.
    fn pass(&mut self, time: SignedDuration) {
        self.ahead += time;
        let next = self.dir.join("clock.new");
        fs::write(&next, format!("+{}", self.ahead.as_secs())).expect("it is written");
        fs::rename(next, self.dir.join("clock")).expect("it is replaced");
    }

    fn command(&self, arguments: &str) -> Command {
        let mut command = Program::at(binary::boxoffice().into()).command();
        faketime::with_offset(&mut command, &self.dir.join("clock"));
        command.args(arguments.split_whitespace()).current_dir(&self.dir).stdin(Stdio::null());
        command.envs([
            ("BOXOFFICE_CONFIG", CONFIG),
            ("BOXOFFICE_ALERTS__PING_URL", self.pings.url()),
            ("BOXOFFICE_BACKUP__SHIP_INTERVAL_S", "1"),
            ("BOXOFFICE_GROUPS__EVENTS", "2"),
            ("BOXOFFICE_GROUPS__USERS", "1"),
        ]);
        command
    }

    /// Runs a command that must succeed, and returns its output.
    #[track_caller]
    fn run(&self, arguments: &str) -> String {
        let done = self.command(arguments).output().expect("the command runs");
        assert!(done.status.success(), "{arguments}: {}", String::from_utf8_lossy(&done.stderr));
        String::from_utf8_lossy(&done.stdout).trim().to_owned()
    }

    fn spawn(&self, arguments: &str, log: &str) -> Running {
        let log = File::options().create(true).append(true).open(self.dir.join(log));
        let mut command = self.command(arguments);
        command.stdout(Stdio::null()).stderr(log.expect("a log"));
        Running(process::spawn(command).expect("it starts"))
    }

    /// Runs the commands of the shipped unit, as systemd does.
    fn start_unit(&mut self) {
        let unit = fs::read_to_string(binary::source_tree().join("ops/boxoffice.service"));
        let unit = unit.expect("the unit is shipped");
        let [check, serve] = ["ExecStartPre", "ExecStart"].map(|name| {
            let start = format!("{name}=/usr/bin/boxoffice ");
            unit.lines().find_map(|line| line.strip_prefix(&start)).expect("a command")
        });
        self.run(check);
        self.node = Some(self.spawn(serve, "node.log"));
    }

    async fn restart(&mut self) {
        let mut node = self.node.take().expect("it runs");
        process::signal(&node.0, Signal::Terminate);
        assert!(node.0.wait().expect("it ends").success());
        self.start_unit();
        self.await_ready().await;
    }

    async fn await_ready(&self) {
        eventually("the node to be ready", TIMEOUT, async || {
            Client::at(&self.url).try_get("/readyz").await.ok().filter(|reply| reply.status == 200)
        })
        .await;
    }

    /// A client with a new token, once the node has the time of its machine.
    async fn admin(&self) -> Client {
        let admin = Client::at(&self.url).with_token(&self.run("token --role admin"));
        let is_valid = async || (admin.get("/status").await.status == 200).then_some(());
        eventually("the node to follow the clock", TIMEOUT, is_valid).await;
        admin
    }

    /// Puts a show on sale for next week, and sells a ticket to a guest.
    async fn sell(&self) -> Sale {
        let more = json!({"starts_at": format!("{:.0}", self.now() + DAY * 7)});
        let terms = Terms { more, ..Terms::free(2).priced(PRICE) };
        let admin = self.admin().await;
        let event = shop::put_on_sale(&admin, &terms).await;
        let buyer = people::new_email("fan");
        shop::buy(&people::guest(&Client::at(&self.url), &buyer).await, &event, 0).await;
        let report = admin.get(&format!("/event/{event}/report")).await.expect(200);
        let month = report["by_day"][0]["key"].as_str().expect("a day")[..7].to_owned();
        Sale { event, buyer, month }
    }

    fn mails_to(&self, address: &str) -> Vec<String> {
        let to = format!("To: {address}");
        self.mail.messages().into_iter().filter(|mail| mail.contains(&to)).collect()
    }

    async fn await_mail(&self, address: &str, words: &str) {
        eventually(&format!("an e-mail with {words:?}"), TIMEOUT, async || {
            self.mails_to(address).into_iter().find(|mail| mail.contains(words))
        })
        .await;
    }

    /// Lets minutes pass until something happens.
    async fn minutes_until(&mut self, what: &str, mut is_done: impl AsyncFnMut(&Self) -> bool) {
        self.admin().await;
        let mut passed_at = Instant::now();
        eventually(what, TIMEOUT, async || {
            if is_done(self).await {
                return Some(());
            }
            if passed_at.elapsed() > Duration::from_secs(3) {
                self.pass(SignedDuration::from_mins(20));
                self.admin().await;
                passed_at = Instant::now();
            }
            None
        })
        .await;
    }

    async fn problems(&self) -> Vec<Value> {
        let status = self.admin().await.get("/status").await.expect(200);
        status["problems"]
            .as_array()
            .expect("a list")
            .iter()
            .map(|one| one["kind"].clone())
            .collect()
    }

    async fn await_alert(&mut self, kind: &str) {
        let is_told = async |club: &Self| club.mails_to(CONTACT).concat().contains(kind);
        self.minutes_until(&format!("the alert {kind}"), is_told).await;
    }

    /// Waits until everything so far, and the next second, is in the backup.
    async fn await_backup(&self) {
        let admin = self.admin().await;
        let now = format!("{:.0}", self.now() + SignedDuration::from_secs(1));
        eventually("the backup", TIMEOUT, async || {
            let status = admin.get("/backup").await.expect(200);
            (status["shipped_until"].as_str()?[..19] > now[..19]).then_some(())
        })
        .await;
    }

    async fn await_calm(&self) {
        self.await_backup().await;
        let is_well = async || self.problems().await.is_empty().then_some(());
        eventually("the end of all problems", TIMEOUT, is_well).await;
    }

    async fn revoke_the_buckets_key(&mut self) -> Sale {
        self.bucket.refuse_keys(true).await;
        let sale = self.sell().await;
        self.await_alert("backup_failing").await;
        self.bucket.refuse_keys(false).await;
        sale
    }

    /// No alert can be mailed meanwhile, so the operator learns of it from the missing pings.
    async fn exhaust_the_mail_quota(&mut self) -> Sale {
        self.mail.set(Behaviour { quota: Some(0), ..Behaviour::default() });
        let sale = self.sell().await;
        self.minutes_until("the problem", async |club| !club.problems().await.is_empty()).await;
        let pings = self.pings.requests().len();
        self.pass(SignedDuration::from_mins(20));
        self.await_backup().await;
        assert_eq!(self.problems().await, ["email_failing"]);
        assert_eq!(self.pings.requests().len(), pings);

        self.mail.set(Behaviour::default());
        self.await_mail(CONTACT, "email_failing").await;
        sale
    }

    /// The only copy of a past event is damaged, so the operator must fetch it from the backup.
    async fn flip_a_bit(&mut self, past: &Sale) -> Sale {
        let admin = self.admin().await;
        let path = format!("/event/{}/archive", past.event);
        let file = admin.post(&path, &json!({})).await.expect(200)["file"].take();
        let file = file.as_str().expect("a file");
        let slot = file.parse::<ArchiveId>().expect("a name").slot().number();
        self.await_backup().await;
        flip(&self.dir.join(format!("club/n1/data/archive/{slot}/{file}")));
        self.pass(DAY);
        self.await_alert("damaged_file").await;

        self.run("archive repair");
        self.restart().await;
        self.sell().await
    }

    /// Even with a queue that is open.
    async fn check_that_idleness_writes_nothing(&self) {
        let admin = self.admin().await;
        let more = json!({"starts_at": format!("{:.0}", self.now() + DAY * 7)});
        let event = shop::put_on_sale(&admin, &Terms { more, ..Terms::free(2) }).await;
        let soon = || format!("{:.0}", self.now() + SignedDuration::from_secs(5));
        let queue = Queue::for_event(&admin, event, soon, None).await;
        let is_open =
            async || (admin.get(&queue.path()).await.body["state"] == "open").then_some(());
        eventually("the queue to open", TIMEOUT, is_open).await;

        let mut last = (Vec::new(), Instant::now());
        eventually("three seconds without an entry", TIMEOUT, async || {
            let status = admin.get("/status").await.expect(200);
            let applied: Vec<u64> = (0..4).map(|group| shop::applied(&status, group)).collect();
            if applied != last.0 {
                last = (applied, Instant::now());
            }
            (last.1.elapsed() > Duration::from_secs(3)).then_some(())
        })
        .await;
    }
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "long campaign"]
async fn one_server_sells_for_five_years_and_its_operator_hears_of_every_mishap() {
    if faketime::library().is_none() {
        return skip("faketime", "install libfaketime");
    }
    let _permit = permit(Load::Light);
    let Some(mut club) = Club::open().await else { return };
    club.check_that_idleness_writes_nothing().await;

    let mut sales = Vec::new();
    for year in 1..=5 {
        let alerts = club.mails_to(CONTACT).len();
        let pings = club.pings.requests().len();
        club.pass(DAY * 366);
        club.await_calm().await;
        let has_pinged = async || (club.pings.requests().len() > pings).then_some(());
        eventually("a ping", TIMEOUT, has_pinged).await;
        club.restart().await;
        assert_eq!(club.mails_to(CONTACT)[alerts..], [""; 0], "all was well in year {year}");

        let (sale, mishaps) = match year {
            2 => (club.revoke_the_buckets_key().await, 1),
            3 => (club.exhaust_the_mail_quota().await, 1),
            4 => (club.flip_a_bit(&sales[0]).await, 1),
            _ => (club.sell().await, 0),
        };
        club.await_mail(&sale.buyer, "Your tickets").await;
        club.await_calm().await;
        if mishaps > 0 {
            club.pass(SignedDuration::from_hours(1));
            let is_over =
                async |club: &Club| club.mails_to(CONTACT)[alerts..].concat().contains("Now over");
            club.minutes_until("the e-mail that it is over", is_over).await;
        }
        let told = club.mails_to(CONTACT).split_off(alerts);
        assert_eq!(told.len(), 2 * mishaps, "year {year}: {told:#?}");
        sales.push(sale);
    }

    club.node = None;
    fs::remove_dir_all(club.dir.join("club/n1/data")).expect("it was there");
    club.run(&format!("backup restore --config {CONFIG} --into {CONFIG}"));
    club.start_unit();
    club.await_ready().await;
    club.run("check ledger");
    let admin = club.admin().await;
    for Sale { event, month, .. } in &sales {
        let takings = admin.get(&format!("/takings?month={month}")).await.expect(200);
        let lines = takings["lines"].as_array().expect("a list");
        let line = lines.iter().find(|line| line["event"]["id"] == *event).unwrap_or(&Value::Null);
        assert_eq!(line["takings"]["net"], PRICE, "{takings}");
        assert!(takings["first_month"].as_str().is_some_and(|first| *first <= *sales[0].month));
    }
}
