//! What a house does with an old build: everything that the build can. Nothing in it ends by itself
//! within decades, so its responses stay true.

use boxoffice_ledger::command::Role;
use boxoffice_tests::cluster::Cluster;
use boxoffice_tests::dates::year;
use boxoffice_tests::http::{Client, TIMEOUT, new_key};
use boxoffice_tests::people::{self, new_email};
use boxoffice_tests::queue::Queue;
use boxoffice_tests::shop::{self, Terms, eventually, id};
use serde_json::{Value, json};

use super::Build;
use crate::archive;
use crate::backup::shipped;
use crate::bundles;
use crate::corpus::{read, text};
use crate::payments::exchange::{buy, reaches};
use crate::payments::questions::hold;

/// The labels of the questions, in the order of their ids.
pub const QUESTIONS: [&str; 3] = ["Name", "Meal", "Phone"];
const SEATS: u32 = 16;

struct Sales<'a> {
    cluster: &'a Cluster,
    build: Build,
    staff: Client,
    buyer: Client,
    friend: Client,
    friend_email: String,
    venue: String,
    events: Vec<String>,
    /// Those with a history of prices.
    priced: Vec<String>,
    /// Those that are cancelled or past.
    closed: Vec<String>,
    /// The buyer's.
    orders: Vec<String>,
    /// The event and the code of tickets that are void, or have another code now.
    dead_codes: Vec<(String, Value)>,
}

fn at(day: &str) -> String {
    format!("{}-{day}T19:30:00Z", year() + 70)
}

/// Sells before and after a full backup. Returns what `check` compares.
pub async fn sell(cluster: &Cluster, build: Build) -> Value {
    let visitor = cluster.anonymous_client(1);
    let (staff, organiser) = people::organiser(cluster, 1).await;
    let (buyer, buyer_email) = people::confirmed(cluster, &visitor, "ada").await;
    let (friend, friend_email) = people::confirmed(cluster, &visitor, "grace").await;
    let mut sales = Sales {
        cluster,
        build,
        venue: shop::build_venue(&staff, SEATS).await,
        staff,
        buyer,
        friend,
        friend_email,
        events: Vec::new(),
        priced: Vec::new(),
        closed: Vec::new(),
        orders: Vec::new(),
        dead_codes: Vec::new(),
    };

    let plain = sales.plain_sale().await;
    let archived_order = sales.past_sale().await;
    sales.prices_and_queue().await;
    if build >= Build::Exchanges {
        sales.exchanges().await;
    }
    let mut lost_order = Value::Null;
    if build >= Build::Bundles {
        sales.season().await;
        lost_order = sales.lost_season().await;
    }
    if build >= Build::Release {
        sales.booking_fee(&buyer_email).await;
    }
    crate::backup::json_of(&[
        "create",
        "--endpoint",
        &cluster.url(1),
        "--token",
        &cluster.new_token(Role::Operator).token,
    ]);

    // The backup made every group take a snapshot. The rest is only in the log.
    sales.buy(&plain, json!({"seats": [8]})).await;
    if build >= Build::Exchanges {
        sales.presale().await;
    }
    shipped(cluster).await;
    let mut frozen = sales.responses([&organiser.email, &buyer_email]).await;
    shipped(cluster).await;
    frozen["staff"] = json!(organiser.email);
    frozen["lost_order"] = lost_order;
    frozen["plain"] = json!(plain);
    frozen["archived_order"] = json!(archived_order);
    frozen
}

/// Puts an event into a presale with the code `FANS`. `more` adds fields.
pub async fn put_on_presale(staff: &Client, mut more: Value) -> String {
    more["starts_at"] = json!(at("08-01"));
    more["on_sale_at"] = json!(at("01-01"));
    let event = shop::put_on_sale(staff, &Terms { more, ..Terms::free(8).priced(4_000) }).await;
    let code = json!({"code": "FANS", "presale": true, "from": "2020-01-01T00:00:00Z"});
    let _ = staff.post(&format!("/event/{event}/promo"), &code).await.expect(201);
    event
}

pub fn scarcity() -> Value {
    json!({"pricing": [{"type": "scarcity", "ceiling": 8_000}]})
}

/// The body of a hold in that presale, at the price that is shown.
pub async fn early_hold(buyer: &Client, event: &str, seat: u32) -> Value {
    let price = crate::booking::prices::price(buyer, event).await["price"]["amount"].take();
    json!({"seats": [seat], "promo": "FANS", "expect_total": price})
}

impl Sales<'_> {
    async fn event(&mut self, day: &str, price: u64, mut more: Value) -> String {
        more["starts_at"] = json!(at(day));
        let body =
            shop::event_body(&self.venue, &Terms { more, ..Terms::free(SEATS).priced(price) });
        self.publish(&body).await
    }

    async fn publish(&mut self, body: &Value) -> String {
        let event = shop::post_until_done(&self.staff, "/event", &new_key(), body).await;
        self.events.push(id(&event.expect(201)));
        self.events[self.events.len() - 1].clone()
    }

    async fn buy(&mut self, event: &str, body: Value) -> Value {
        let order = buy(&self.buyer, event, &body).await;
        self.orders.push(id(&order));
        order
    }

    /// Buys two seats, with answers to all questions if the build has them.
    async fn buy_for_two(&mut self, event: &str, seats: [u32; 2]) -> Value {
        let held = hold(&self.buyer, event, json!({"seats": seats})).await;
        if self.build >= Build::Bundles {
            let [name, meal, phone] =
                if self.build == Build::Bundles { QUESTIONS } else { ["0", "1", "2"] };
            let tickets = json!([{name: "Ada Lovelace", meal: "Fish"}, {name: "Charles Babbage"}]);
            let answers = json!({"order": {phone: "030 1234"}, "tickets": tickets});
            let _ = self.buyer.put(&format!("{held}/answers"), &answers).await.expect(200);
        }
        let order = shop::pay_with(&self.buyer, &held, shop::CARD_THAT_PAYS).await.expect(200);
        self.orders.push(id(&order));
        reaches(&self.buyer, &order["id"], "/payment", "captured").await
    }

    fn with_questions(&self, mut more: Value) -> Value {
        let [name, meal, phone] = QUESTIONS;
        if self.build >= Build::Bundles {
            more["questions"] = json!([
                {"label": name, "kind": "name", "required": true},
                {"label": meal, "kind": "choice", "per": "ticket", "choices": ["Fish", "Vegan"]},
                {"label": phone, "kind": "text"},
            ]);
        }
        more
    }

    async fn post(&self, path: &str, body: Value) -> Value {
        let reply = self.staff.post(path, &body).await;
        assert!(reply.status < 300, "{path}: {}", reply.text);
        reply.body
    }

    /// Waits until the refund of an order at this position is paid.
    async fn refunded(&self, order: &Value, position: usize) {
        reaches(&self.staff, &order["id"], &format!("/refunds/{position}/state"), "done").await;
    }

    /// Remembers the code of one of the buyer's tickets, which is about to end.
    async fn note_dead(&mut self, ticket: &Value) {
        let path = format!("/user/ticket/{}", text(ticket));
        let found = eventually("the ticket", TIMEOUT, async || {
            Some(self.buyer.get(&path).await).filter(|reply| reply.status == 200)
        });
        let mut ticket = found.await.body;
        self.dead_codes.push((text(&ticket["event"]).into(), ticket["code"].take()));
    }

    async fn transfer(&mut self, ticket: &Value) {
        self.note_dead(ticket).await;
        let ticket = text(ticket);
        let path = format!("/user/ticket/{ticket}/transfer");
        let offered = self.buyer.post(&path, &json!({"to": self.friend_email})).await;
        assert!(offered.status < 300, "{}", offered.text);
        let accept = format!("/user/transfer/{ticket}/accept");
        let _ = self.friend.post(&accept, &json!({})).await.expect(200);
    }

    /// Refunds, a transfer, a promo code, a guest, the box office and a reservation.
    async fn plain_sale(&mut self) -> String {
        let more = self.with_questions(json!({"refunds": {"who": "buyer"}}));
        let named = self.event("05-01", 2_500, more).await;
        let order = self.buy_for_two(&named, [0, 1]).await;
        self.transfer(&order["tickets"][1]).await;

        let event = self.event("05-02", 2_500, json!({"tax_ppm": 70_000})).await;
        let order = self.buy(&event, json!({"seats": [0, 1]})).await;
        self.note_dead(&order["tickets"][1]).await;
        let refund = format!("/order/{}/refund", id(&order));
        for (position, body) in [json!({"tickets": [order["tickets"][1]]}), json!({"amount": 300})]
            .into_iter()
            .enumerate()
        {
            self.post(&refund, body).await;
            self.refunded(&order, position).await;
        }
        let code = json!({"code": "HALF", "percent_bps": 5_000});
        self.post(&format!("/event/{event}/promo"), code).await;
        self.buy(&event, json!({"seats": [2], "promo": "HALF"})).await;
        let guest = people::guest(&self.cluster.anonymous_client(1), &new_email("guest")).await;
        buy(&guest, &event, &json!({"seats": [3]})).await;

        let held = hold(&self.staff, &event, json!({"seats": [4], "in_person": true})).await;
        self.post(&format!("{held}/pay"), json!({"in_person": "cash"})).await;
        let held = hold(&self.staff, &event, json!({"seats": [5, 6], "in_person": true})).await;
        self.post(&format!("{held}/reserve"), json!({"name": "Alan Turing"})).await;
        event
    }

    /// A guest with the buyer's address pays a booking fee, and joins the buyer's account.
    async fn booking_fee(&mut self, email: &str) {
        let fee = json!({"booking_fee": {"fixed": 400, "tax_ppm": 190_000}});
        let event = self.event("05-03", 4_400, fee).await;
        let guest = people::guest(&self.cluster.anonymous_client(1), email).await;
        let order = buy(&guest, &event, &json!({"seats": [0, 1]})).await;
        self.note_dead(&order["tickets"][1]).await;
        let refund = json!({"tickets": [order["tickets"][1]]});
        self.post(&format!("/order/{}/refund", id(&order)), refund).await;
        self.refunded(&order, 0).await;
        self.orders.push(id(&order));
    }

    /// An archived event, with an exchange where there are any. Returns an order of it.
    async fn past_sale(&mut self) -> String {
        let mut more = json!({"entry": {"doors_after_s": 0}});
        if self.build >= Build::Exchanges {
            more["series"] = json!("past");
            more["exchange"] = json!({"keep_fixed": 100});
        }
        let past = self.event("04-01", 2_500, more.clone()).await;
        let order = self.buy(&past, json!({"seats": [0]})).await;
        if self.build >= Build::Exchanges {
            let other = self.event("04-02", 2_500, more).await;
            let old = self.buy(&other, json!({"seats": [0]})).await;
            self.exchange(&old, &past, 1).await;
        }
        archive::move_start(&self.staff, &past, 2).await;
        archive::archive(self.cluster, &past).await;
        self.closed.push(past);
        id(&order)
    }

    async fn price_moves(&self, event: &str) {
        eventually("a new price", TIMEOUT, async || {
            let history = read(&self.staff, &format!("/event/{event}/price/history")).await;
            history["data"].get(0).map(drop)
        })
        .await;
    }

    async fn prices_and_queue(&mut self) {
        let tiers = json!([{"places": 1, "price": 3_000}, {"price": 4_000}]);
        let curve = json!([{"at": at("01-01"), "sold_bps": 0}]);
        let mut policies = vec![json!({"type": "tiers", "tiers": tiers})];
        if self.build < Build::Release {
            policies.push(json!({"type": "demand", "curve": curve, "floor": 2_000,
                                 "ceiling": 4_100, "step_max": 100, "interval_s": 1}));
        }
        if self.build >= Build::Bundles {
            policies.push(scarcity()["pricing"][0].take());
        }
        for policy in policies {
            let price = if policy["type"] == "tiers" { 3_000 } else { 4_000 };
            let event = self.event("07-01", price, json!({"pricing": [policy]})).await;
            self.buy(&event, json!({"seats": [0, 1]})).await;
            self.price_moves(&event).await;
            self.priced.push(event);
        }
        if self.build >= Build::Bundles {
            // The plan has sold everything, which leaves 5 % only since 0.2.0-rc.1.
            let curve = json!([{"at": "2020-01-01T00:00:00Z", "sold_bps": 10_000}]);
            let policy = json!({"type": "scarcity", "floor": 100, "ceiling": 8_000, "unit": 10,
                                "curve": curve});
            let event = self.event("07-02", 4_000, json!({"pricing": [policy]})).await;
            self.buy(&event, json!({"seats": [0]})).await;
            self.price_moves(&event).await;
        }

        let event = self.event("07-03", 2_500, json!({})).await;
        let closes_at = || format!("{:.0}", jiff::Timestamp::now() + TIMEOUT);
        let queue = Queue::for_event(&self.staff, event, closes_at, None).await;
        queue.person(self.friend.clone(), "grace").await.join().await;
    }

    async fn exchange(&mut self, old: &Value, event: &str, seat: u32) -> Value {
        self.note_dead(&old["tickets"][0]).await;
        let new = self.buy(event, json!({"seats": [seat], "replaces": old["tickets"]})).await;
        self.refunded(old, 0).await;
        reaches(&self.buyer, &new["id"], "/replaces/state", "done").await
    }

    /// To a dearer date, and from there to a cheaper one.
    async fn exchanges(&mut self) {
        let run = json!({"series": "run", "exchange": {"keep_fixed": 200}});
        let cheap = self.event("06-01", 4_000, run.clone()).await;
        let dear = self.event("06-02", 5_500, run).await;
        let first = self.buy(&cheap, json!({"seats": [0]})).await;
        let second = self.exchange(&first, &dear, 0).await;
        let third = self.exchange(&second, &cheap, 1).await;
        // This one is not paid, and its hold expires.
        hold(&self.buyer, &dear, json!({"seats": [1], "replaces": third["tickets"]})).await;
    }

    async fn bundle(&mut self, dates: &[String], seats: &[u32], more: Value) -> String {
        let bundle = json!({"dates": dates, "seats": seats, "until": at("08-30")});
        let mut body = json!({"name": "The Season", "prices": [10_000], "bundle": bundle});
        body.as_object_mut()
            .expect("an object")
            .extend(more.as_object().cloned().unwrap_or_default());
        let bundle = self.publish(&body).await;
        self.settled(&bundle).await;
        bundle
    }

    async fn settled(&self, bundle: &str) {
        let season =
            bundles::Season { staff: self.staff.clone(), dates: Vec::new(), bundle: bundle.into() };
        season.settled("selling").await;
    }

    /// A season with a reduced loan, a transfer, refunds, a cancelled date and renewals.
    async fn season(&mut self) {
        let mut dates = Vec::new();
        for day in ["09-01", "09-02", "09-03", "10-01", "10-02"] {
            dates.push(self.event(day, 4_000, json!({})).await);
        }
        self.buy(&dates[0], json!({"seats": [5]})).await;
        let season = self.bundle(&dates[..3], &[0, 1, 2, 3, 4, 5], self.with_questions(json!({})));
        let season = season.await;
        let whole = self.buy_for_two(&season, [0, 1]).await;
        let ticket = bundles::ticket(&self.buyer, &dates[1]).await;
        self.transfer(&ticket["id"]).await;
        let half = self.buy_for_two(&season, [2, 3]).await;
        let refund = json!({"tickets": [half["tickets"][1]]});
        self.post(&format!("/order/{}/refund", id(&half)), refund).await;
        self.refunded(&half, 0).await;
        self.settled(&season).await;

        self.post(&format!("/event/{}/cancel", dates[2]), json!({})).await;
        self.closed.push(dates[2].clone());
        self.refunded(&whole, 0).await;
        self.refunded(&half, 1).await;
        self.settled(&season).await;

        let next = self.bundle(&dates[3..], &[0, 1, 2, 3], json!({})).await;
        let mut renewals = json!({"from": season});
        if self.build >= Build::Candidate {
            renewals["expires_at"] = json!(at("08-01"));
        }
        self.post(&format!("/event/{next}/renewals"), renewals).await;
    }

    /// A bundle whose dates are all cancelled. Returns its order, which is refunded in full.
    async fn lost_season(&mut self) -> Value {
        let known = self.events.len();
        let dates = [
            self.event("11-01", 4_000, json!({})).await,
            self.event("11-02", 4_000, json!({})).await,
        ];
        let season = self.bundle(&dates, &[0, 1], json!({})).await;
        let order =
            buy(&self.cluster.client(1, Role::Customer), &season, &json!({"seats": [0]})).await;
        for (position, date) in dates.iter().enumerate() {
            self.post(&format!("/event/{date}/cancel"), json!({})).await;
            self.refunded(&order, position).await;
        }
        // b9bdde1e left its ticket valid, so its responses change.
        self.events.truncate(known);
        order["id"].clone()
    }

    async fn presale(&mut self) {
        let more = if self.build >= Build::Bundles { scarcity() } else { json!({}) };
        let event = put_on_presale(&self.staff, more).await;
        for seat in 0..3 {
            let body = early_hold(&self.buyer, &event, seat).await;
            self.buy(&event, body).await;
        }
        self.events.push(event);
    }

    /// All orders and tickets as staff and buyers see them, and how gates treat each code.
    async fn responses(&self, [staff, buyer]: [&str; 2]) -> Value {
        let mut frozen = json!({"priced": self.priced});
        let parts = ["order", "ticket", "reservation", "promo"];
        let events = self.events.iter();
        let of_staff = events.flat_map(|event| parts.map(|part| format!("/event/{event}/{part}")));
        let mut of_buyer = vec!["/user".to_owned()];
        for order in &self.orders {
            of_buyer.push(format!("/order/{order}"));
            let answers = format!("/order/{order}/answers");
            if self.buyer.get(&answers).await.body["tickets"][0] != Value::Null {
                of_buyer.push(answers);
            }
        }

        let mut scans = Vec::from_iter(self.dead_codes.iter().cloned().map(|code| (code, 409)));
        for (client, email, mut paths) in [
            (&self.staff, staff, of_staff.collect()),
            (&self.buyer, buyer, of_buyer),
            (&self.friend, &self.friend_email, Vec::new()),
        ] {
            for ticket in shop::tickets(client).await.0 {
                paths.push(format!("/user/ticket/{}", id(&ticket)));
                if ticket["code"].is_string() {
                    scans.push(((text(&ticket["event"]).into(), ticket["code"].clone()), 200));
                }
            }
            for path in paths {
                let is_gone = client.get(&path).await.status == 410;
                if !is_gone {
                    frozen["responses"][email][&path] = read(client, &path).await;
                }
            }
        }
        for ((event, code), status) in scans.iter().filter(|one| !self.closed.contains(&one.0.0)) {
            let list = &mut frozen["scans"][event];
            let scan = json!({"code": code, "status": status});
            *list = list.as_array().into_iter().flatten().cloned().chain([scan]).collect();
        }
        frozen
    }
}
