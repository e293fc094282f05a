//! Restores in the middle of each step between a bundle and a date on another shard.
//!
//! One cluster runs a whole season. Its logs give the timestamp of each step's first command, and
//! its backup is restored to each of them. The provider is not restored: it has everything that
//! the lost cluster did until the end of that step.

use std::time::Instant;

use ::jepsen::check::bundles::{self, Books, Sale, check_books};
use ::jepsen::workload::bundle::is_ended;
use boxoffice_cluster_config::backup::Backup;
use boxoffice_ledger::command::Role;
use boxoffice_tests::budget::{Load, permit};
use boxoffice_tests::cluster::{Cluster, Options};

use super::*;
use crate::backup::{ACCEPT_LOSS, config_of, configs, json_of, reopened_with, shipped};

/// A season in the original cluster, or in a restored one.
struct House {
    cluster: Cluster,
    season: Season,
}

/// The log entry of a command.
#[derive(Debug)]
struct Entry {
    group: u32,
    index: u64,
    at: String,
}

/// A restore that keeps one command and loses the next.
struct Cut {
    name: &'static str,
    kept: Entry,
    lost: Entry,
    /// The provider's journal when the cluster is lost.
    journal: Vec<u8>,
    /// The seats of the valid bundles after the restore.
    sold: &'static [u32],
}

/// The cut that loses the return of a date, which the provider has paid.
const LOST_RETURN: &str = "lost return";
/// Staff give this seat of the bundle back.
const GIVEN_BACK: u32 = 2;
/// Staff move the first subscriber to this seat on one date.
const MOVED_TO: u32 = 6;

#[tokio::test(flavor = "multi_thread")]
#[ignore = "long campaign"]
async fn no_seat_has_two_tickets_after_a_restore_in_the_middle_of_each_step() {
    let _permit = permit(Load::Heavy);
    let place = tempfile::tempdir().expect("a folder");
    let from = place.path().display().to_string();
    let backup = Backup { dir: Some(place.path().into()), ship_interval_s: 1, ..Backup::default() };
    let cluster = Cluster::start(Options { backup, ..two_shards() }).expect("the cluster starts");
    shipped(&cluster).await;
    let original = House::open(cluster).await;
    let cuts = run_season(&original).await;
    shipped(&original.cluster).await;
    (1..=2).for_each(|node| original.cluster.kill(node));

    for cut in cuts {
        println!("restoring to: {}", cut.name);
        let restored = original.restore(&from, &cut).await;
        let season = restored.settled().await;
        let sold = season.bundle.valid_tickets().map(|ticket| &ticket["seat"]["index"]);
        let mut sold = Vec::from_iter(sold.filter_map(Value::as_u64));
        sold.sort_unstable();
        assert_eq!(json!(sold), json!(cut.sold));

        if cut.name == "move" {
            let tickets = season.dates.iter().flat_map(Sale::valid_tickets);
            assert_eq!(tickets.filter(|one| one["seat"]["index"] == MOVED_TO).count(), 1);
        }
        if cut.name == LOST_RETURN {
            restored.cancel_returned_date(&season).await;
        }
        restored.sell_again(&restored.settled().await).await;
        if !season.is_ended {
            // An open sale would stop late, by the time since the cut.
            let close = format!("/event/{}/close", season.bundle.event);
            let _ = restored.season.staff.post(&close, &json!({})).await.expect(200);
            restored.season.end_in(2).await;
        }
        restored.settled().await;
        for what in ["ledger", "payments"] {
            let output = restored.cluster.command(&["check", what]);
            assert!(output.status.success(), "{output:?}");
        }
    }
}

/// Sells two bundles and refunds one. Moves the other on one date and returns that date, gives a
/// seat back, cancels another date, and ends the loans.
async fn run_season(house: &House) -> Vec<Cut> {
    let House { cluster, season } = house;
    let Season { staff, dates, bundle } = season;
    let is_remote = |date: &&String| cluster.group_of_event(date) != cluster.group_of_event(bundle);
    let remote = Vec::from_iter(dates[1..].iter().filter(is_remote));
    let (date, cancelled) = (remote[0].as_str(), remote[1].as_str());
    let at_date = async |name| house.entry(name, &[date, bundle]).await;
    let of_date = async |name| house.entry(name, &[bundle, date]).await;
    let at_bundle = async |name| house.entry(name, &[bundle]).await;
    let mut cuts = Vec::new();
    let mut cut = |name, kept, lost, sold| {
        let journal = std::fs::read(cluster.provider().journal()).expect("the journal");
        cuts.push(Cut { name, kept, lost, journal, sold });
    };

    house.settled().await;
    cut("borrow", at_date("lend").await, of_date("lent").await, &[]);
    cut("surplus", at_date("reduce").await, of_date("reduced").await, &[]);

    let buyer = cluster.client(1, Role::Customer);
    let first = id(&shop::buy(&buyer, bundle, 0).await);
    house.settled().await;
    // Correct books then have no ticket, the 100 euros back, and the seat still lent.
    cut("lost order", of_date("reduced").await, at_bundle("hold").await, &[]);
    cut("sale", at_bundle("confirm").await, at_date("issue").await, &[0]);
    cut("issue", at_date("issue").await, of_date("issued").await, &[0]);

    let second = id(&shop::buy(&buyer, bundle, 1).await);
    house.settled().await;
    let _ = staff.post(&format!("/order/{second}/refund"), &json!({})).await.expect(201);
    house.settled().await;
    cut("refund", at_bundle("refund").await, at_date("issue").await, &[0]);
    cut("void", at_date("issue").await, of_date("issued").await, &[0]);

    let found = staff.get(&format!("/event/{date}/ticket?q={first}")).await.expect(200);
    let of_first = format!("/order/{}", text(&found["data"][0]["order"]));
    let moved = json!({"tickets": [found["data"][0]["id"]], "seats": [MOVED_TO]});
    let _ = staff.post(&format!("{of_first}/seats"), &moved).await.expect(200);
    let give_back = format!("/event/{bundle}/give-back");
    let _ = staff.post(&give_back, &json!({"seats": [GIVEN_BACK]})).await.expect(204);
    house.settled().await;
    house.wait_for_acknowledgement(date).await;
    let moved = house.entry("ticket_change_seats", &[date]).await;
    cut("move", moved, at_bundle("give_back").await, &[0]);
    cut("give-back", at_bundle("give_back").await, at_date("reduce").await, &[0]);
    cut("smaller loan", at_date("reduce").await, of_date("reduced").await, &[0]);

    let _ = staff.post(&format!("{of_first}/refund"), &json!({})).await.expect(201);
    house.settled().await;
    cut(LOST_RETURN, of_date("reduced").await, at_bundle("refund").await, &[0]);
    cut("returned date", at_bundle("refund").await, at_date("issue").await, &[0]);

    let _ = staff.post(&format!("/event/{cancelled}/cancel"), &json!({})).await.expect(200);
    let reported = house.entry("cancellation_reported", &[cancelled]).await;
    house.settled().await;
    let cancellation = house.entry("set_sale", &[cancelled, "cancel"]).await;
    cut("cancellation", cancellation, at_bundle("date_cancelled").await, &[0]);
    cut("cancelled date", at_bundle("date_cancelled").await, reported, &[0]);
    let paid = house.entry("refunds_reported", &[bundle, &first]).await;
    cut("share", at_bundle("refund_next").await, paid, &[0]);

    season.end_in(3).await;
    house.settled().await;
    cut("stop", at_bundle("stop").await, at_date("end_loan").await, &[0]);
    cut("return", at_date("end_loan").await, of_date("loan_ended").await, &[0]);
    cuts
}

/// Each shard has one node and one event group.
fn two_shards() -> Options {
    Options { nodes: 2, shards: 2, ..Options::default() }
}

impl House {
    /// The first date has sold seat 3, so the others lend a surplus. Each shard has two of those.
    async fn open(cluster: Cluster) -> Self {
        let staff = cluster.client(1, Role::Coordinator);
        let venue = shop::build_venue(&staff, SEATS).await;
        let mut dates = Vec::new();
        while dates.len() < 5 {
            let start = format!("{}{}T19:30:00Z", dated("YYYY-05-1"), dates.len());
            let date = date(&staff, &venue, json!({"starts_at": start})).await;
            if cluster.group_of_event(&date) == 1 + dates.len() as u32 % 2 {
                dates.push(date);
            }
        }
        shop::buy(&cluster.client(1, Role::Customer), &dates[0], 3).await;
        Self { season: Season::of(&staff, dates, json!({})).await, cluster }
    }

    /// Waits for a command with this name and these details, the first of which is its event.
    /// Returns the newest entry that has one.
    async fn entry(&self, name: &str, about: &[&str]) -> Entry {
        let group = self.cluster.group_of_event(about[0]);
        let is_meant = |command: &Value| {
            let has = |value: &&str| items(&command["about"]).any(|one| one["value"] == *value);
            command["name"] == name && about.iter().all(has)
        };
        eventually(&format!("{name} in the log"), TIMEOUT, async || {
            let show = ["log", "show", "--group", &group.to_string(), "-o", "json"];
            let log = self.cluster.json(&show).expect("the log");
            let entry = items(&log).rfind(|entry| items(&entry["commands"]).any(is_meant))?;
            Some(Entry { group, index: entry["index"].as_u64()?, at: entry["at"].as_str()?.into() })
        })
        .await
    }

    /// Waits until the bundle has recorded the newest `reduce` of a date.
    async fn wait_for_acknowledgement(&self, date: &str) {
        let bundle = self.season.bundle.as_str();
        let sent = self.entry("reduce", &[date, bundle]).await;
        let is_recorded = async || self.entry("reduced", &[bundle, date]).await.at > sent.at;
        eventually("its record", TIMEOUT, async || is_recorded().await.then_some(())).await;
    }

    /// Cancels the date whose return the restore has lost. Its part must not be paid again.
    async fn cancel_returned_date(&self, season: &bundles::Season) {
        let valid = season.bundle.valid_tickets().next().expect("a subscriber");
        let path = format!("/order/{}?consistency=linearizable", text(&valid["order"]));
        let refunds = async || self.season.staff.get(&path).await.expect(200)["refunds"].take();
        let found = refunds().await;
        assert_eq!(found[0]["amount"]["amount"], 2_000, "{found}");
        let date = text(&found[0]["parts"][0]["dates"][0]);

        let cancel = format!("/event/{date}/cancel");
        let _ = self.season.staff.post(&cancel, &json!({})).await.expect(200);
        self.entry("cancellation_reported", &[date]).await;
        self.settled().await;
        assert_eq!(refunds().await, found);
    }

    /// Restores the backup into a new cluster, and activates that.
    async fn restore(&self, from: &str, Cut { kept, lost, journal, .. }: &Cut) -> Self {
        let secret = Some(config_of(&self.cluster, 1).secret_file);
        let cluster = Cluster::prepare(Options { secret, ..two_shards() }).expect("configurations");
        std::fs::write(cluster.provider().journal(), journal).expect("the journal is written");
        cluster.provider().spawn().expect("the provider starts");

        let into = configs(&cluster);
        let restored = json_of(&["restore", "--from", from, "--into", &into, "--until", &kept.at]);
        let has = |entry: &Entry| {
            shop::group(&restored, entry.group)["index"].as_u64() >= Some(entry.index)
        };
        assert!(has(kept) && !has(lost), "not between {kept:?} and {lost:?}: {restored}");
        reopened_with(&cluster, ACCEPT_LOSS).await;

        let Season { staff, dates, bundle } = &self.season;
        let staff = staff.moved_to(&cluster.url(1));
        Self { season: Season { staff, dates: dates.clone(), bundle: bundle.clone() }, cluster }
    }

    /// Tries to buy seats 0 and 1, first on each date and then as bundles. Seat 2 stays unsold.
    /// After the loan, a date sells the seat of a subscriber who has left it.
    async fn sell_again(&self, season: &bundles::Season) {
        let buyer = self.cluster.client(2, Role::Customer);
        for seat in [0, 1] {
            for sale in season.dates.iter().chain([&season.bundle]) {
                let is_date = sale.event != season.bundle.event;
                let is_taken = sale.valid_tickets().any(|one| one["seat"]["index"] == seat);
                if is_date == season.is_ended && !sale.is_cancelled && !is_taken {
                    shop::buy(&buyer, &sale.event, seat).await;
                } else {
                    let refused = shop::hold(&buyer, &sale.event, &[seat]).await;
                    assert!(matches!(refused.status, 409 | 410), "seat {seat}: {}", refused.text);
                }
            }
        }
    }

    /// Waits until the workers are done, and tickets, seats and money are correct.
    async fn settled(&self) -> bundles::Season {
        let Season { staff, dates, bundle } = &self.season;
        let event = staff.get(&format!("/event/{bundle}?consistency=linearizable")).await;
        let is_ended = is_ended(&event.expect(200));
        self.season.settled(if is_ended { "returned" } else { "selling" }).await;

        let since = Instant::now();
        eventually("correct books", TIMEOUT * 2, async || {
            let dates = futures::future::join_all(dates.iter().map(|date| self.sale(date))).await;
            let weights = vec![4_000; dates.len()];
            let bundle = self.sale(bundle).await;
            let season = bundles::Season { bundle, dates, weights, is_ended };
            let intents = serde_json::from_value(self.cluster.provider().ledger().await.into());
            let mut books = Books { seasons: vec![season], intents: intents.expect("payments") };
            let verdict = check_books(&books);
            assert!(verdict.is_valid() || since.elapsed() < TIMEOUT, "{verdict:#?}");
            books.seasons.pop().filter(|_| verdict.is_valid())
        })
        .await
    }

    async fn sale(&self, event: &str) -> Sale {
        let get = async |what| {
            let path = format!("/event/{event}/{what}?consistency=linearizable");
            self.season.staff.get(&path).await.expect(200)
        };
        let map = get("seat").await;
        Sale {
            event: event.into(),
            shard: self.cluster.group_of_event(event) as usize - 1,
            is_cancelled: map["sale"] == "cancelled",
            orders: items(&get("order").await["data"]).cloned().collect(),
            tickets: items(&get("ticket").await["data"]).cloned().collect(),
            seats: shop::states_of(&map, SEATS).into_iter().map(u64::from).collect(),
        }
    }
}

fn items(list: &Value) -> impl DoubleEndedIterator<Item = &Value> {
    list.as_array().into_iter().flatten()
}
