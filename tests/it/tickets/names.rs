//! A named ticket on every way in which it changes its holder, seat or date. After each, everything
//! that shows the ticket must agree on its name and its meal.

use std::fs;

use boxoffice_ledger::command::Role;
use boxoffice_tests::cluster::{Cluster, Options, has_program, skip};
use boxoffice_tests::dates::dated;
use boxoffice_tests::http::Client;
use boxoffice_tests::people;
use boxoffice_tests::shop::{self, CARD_THAT_PAYS, Terms, id};
use serde_json::{Value, json};

use super::wallet::Chain;
use crate::bundles::{self, Season};
use crate::payments::exchange::reaches;
use crate::payments::questions::{MEAL, NAME, csv, hold};

const ADA: usize = 0;
const BOB: usize = 1;
const CAT: usize = 2;

/// The names of the accounts, and all others that the ticket ever has.
const NAMES: [&str; 8] = ["Ada", "Bob", "Cat", "Grace", "Emmy", "Robert", "Mary", "Eve"];

#[derive(Clone, Copy, Debug)]
enum Step {
    Nothing,
    HolderAnswers(&'static str, &'static str),
    StaffAnswer(&'static str, &'static str),
    RenameAccount(&'static str),
    NewCode,
    OfferAndWithdraw,
    TransferTo(usize),
    HolderMovesTo(u32),
    StaffMoveTo(u32),
    /// For this date. The buyer sends no answers.
    ExchangeFor(usize),
    Postpone,
    EndTransfers,
}

/// A step, and the name and the meal after it.
type Row = (Step, &'static str, &'static str);

const SINGLE_TICKET: &[Row] = &[
    (Step::Nothing, "Grace", "Fish"),
    (Step::NewCode, "Grace", "Fish"),
    (Step::HolderMovesTo(4), "Grace", "Fish"),
    (Step::OfferAndWithdraw, "Grace", "Fish"),
    (Step::ExchangeFor(0), "Grace", "Fish"),
    (Step::HolderAnswers("Emmy", "Vegan"), "Emmy", "Vegan"),
    (Step::ExchangeFor(1), "Emmy", "Vegan"),
    (Step::TransferTo(BOB), "Bob", ""),
    (Step::RenameAccount("Robert"), "Bob", ""),
    (Step::HolderAnswers("Mary", "Fish"), "Mary", "Fish"),
    (Step::StaffMoveTo(6), "Mary", "Fish"),
    (Step::NewCode, "Mary", "Fish"),
    (Step::Postpone, "Mary", "Fish"),
    (Step::TransferTo(CAT), "Cat", ""),
    (Step::StaffAnswer("Emmy", "Vegan"), "Emmy", "Vegan"),
    (Step::TransferTo(BOB), "Robert", ""),
    (Step::TransferTo(ADA), "Ada", ""),
    (Step::HolderAnswers("Mary", "Vegan"), "Mary", "Vegan"),
    (Step::EndTransfers, "Mary", "Vegan"),
    (Step::ExchangeFor(0), "Mary", "Vegan"),
];

const TICKET_OF_A_BUNDLE: &[Row] = &[
    (Step::Nothing, "Grace", "Fish"),
    (Step::StaffMoveTo(6), "Grace", "Fish"),
    (Step::OfferAndWithdraw, "Grace", "Fish"),
    (Step::TransferTo(CAT), "Cat", ""),
    (Step::HolderAnswers("Emmy", "Vegan"), "Emmy", "Vegan"),
    (Step::TransferTo(ADA), "Ada", ""),
    (Step::TransferTo(CAT), "Cat", ""),
    (Step::EndTransfers, "Cat", ""),
    (Step::RenameAccount("Eve"), "Cat", ""),
    (Step::StaffAnswer("Mary", "Fish"), "Mary", "Fish"),
];

struct House {
    staff: Client,
    /// With their e-mail addresses.
    people: Vec<(Client, String)>,
    dates: Vec<String>,
    chain: Chain,
}

/// A ticket, and the index of the person who has it.
struct Held {
    ticket: String,
    holder: usize,
}

#[tokio::test]
#[ignore = "campaign"]
async fn everything_that_shows_a_ticket_agrees_after_each_change() {
    if !["openssl", "python3", "pdftotext"].into_iter().all(has_program) {
        return skip("openssl", "install openssl, python3 and poppler-utils");
    }
    let chain = Chain::new();
    let options = Options { nodes: 1, environment: chain.environment(), ..Options::default() };
    let cluster = Cluster::start(options).expect("a cluster");
    let staff = cluster.client(1, Role::Coordinator);
    let mut people = Vec::new();
    for name in &NAMES[..=CAT] {
        let (person, email) =
            people::confirmed(&cluster, &cluster.anonymous_client(1), "fan").await;
        rename(&person, name).await;
        people.push((person, email));
    }

    // The second date has the same questions, with other ids.
    let name = json!({"label": "Name", "kind": "name", "required": true});
    let meal = json!({"label": "Meal", "kind": "text", "per": "ticket", "required": true});
    let wish = json!({"label": "Wish", "kind": "text"});
    let mut dates = Vec::new();
    for questions in [json!([name, meal]), json!([wish, name, meal])] {
        let more = json!({"series": "run", "exchange": {}, "questions": questions});
        dates.push(shop::put_on_sale(&staff, &Terms { more, ..Terms::free(9).priced(900) }).await);
    }
    let house = House { staff, people, dates, chain };
    let order = house.buy(&house.dates[0]).await;
    house.follow(text(&order["tickets"][0]), SINGLE_TICKET).await;

    let dates = bundles::dates(&house.staff).await;
    let season = Season::of(&house.staff, dates, json!({"questions": [name, meal]})).await;
    house.buy(&season.bundle).await;
    let ticket = bundles::ticket(&house.people[ADA].0, &season.dates[2]).await;
    house.follow(id(&ticket), TICKET_OF_A_BUNDLE).await;
}

fn text(value: &Value) -> String {
    value.as_str().unwrap_or_else(|| panic!("not a text: {value}")).into()
}

async fn rename(person: &Client, name: &str) {
    let request = person.request("PATCH", "/user").json(&json!({"name": name}));
    let _ = person.send(request).await.expect("a response").expect(200);
}

async fn pay(buyer: &Client, held: &str) -> Value {
    let order = shop::pay_with(buyer, held, CARD_THAT_PAYS).await.expect(200);
    reaches(buyer, &order["id"], "/payment", "captured").await
}

/// Answers for the only ticket of an order.
async fn answer(caller: &Client, order: &str, name: &str, meal: &str) {
    let path = format!("/order/{order}/answers");
    let read = caller.get(&path).await.expect(200);
    let id_of = |label: &str| {
        let mut questions = read["questions"].as_array().into_iter().flatten();
        questions.find(|asked| asked["label"] == label).expect("it is asked")["id"].to_string()
    };
    let body = json!({"tickets": [{id_of("Name"): name, id_of("Meal"): meal}]});
    let _ = caller.put(&path, &body).await.expect(200);
}

impl House {
    async fn buy(&self, event: &str) -> Value {
        let buyer = &self.people[ADA].0;
        let held = hold(buyer, event, json!({"seats": [0]})).await;
        let answers = json!({"tickets": [{NAME: "Grace", MEAL: "Fish"}]});
        let _ = buyer.put(&format!("{held}/answers"), &answers).await.expect(200);
        pay(buyer, &held).await
    }

    async fn follow(&self, ticket: String, rows: &[Row]) {
        let mut held = Held { ticket, holder: ADA };
        for (number, &(step, name, meal)) in rows.iter().enumerate() {
            println!("row {number}: {step:?}");
            self.take(step, &mut held).await;
            self.check(&held, name, meal).await;
        }
    }

    async fn take(&self, step: Step, held: &mut Held) {
        let holder = &self.people[held.holder].0;
        let path = format!("/user/ticket/{}", held.ticket);
        let ticket = holder.get(&path).await.expect(200);
        let event = text(&ticket["event"]);
        let order = text(&ticket["order"]);
        let offer = async |to: usize| {
            let body = json!({"to": self.people[to].1});
            let _ = holder.post(&format!("{path}/transfer"), &body).await.expect(201);
        };
        let change_seat = async |caller: &Client, seat: u32| {
            let body = json!({"tickets": [ticket["id"]], "seats": [seat]});
            let _ = caller.post(&format!("/order/{order}/seats"), &body).await.expect(200);
        };
        match step {
            Step::Nothing => (),
            Step::HolderAnswers(name, meal) => answer(holder, &order, name, meal).await,
            Step::StaffAnswer(name, meal) => answer(&self.staff, &order, name, meal).await,
            Step::RenameAccount(name) => rename(holder, name).await,
            Step::NewCode => {
                let path = format!("/ticket/{}/reissue", held.ticket);
                let _ = self.staff.post(&path, &json!({})).await.expect(204);
            }
            Step::OfferAndWithdraw => {
                offer(BOB).await;
                let _ = holder.delete(&format!("{path}/transfer")).await.expect(204);
            }
            Step::TransferTo(friend) => {
                offer(friend).await;
                let accept = format!("/user/transfer/{}/accept", held.ticket);
                let _ = self.people[friend].0.post(&accept, &json!({})).await.expect(200);
                held.holder = friend;
            }
            Step::HolderMovesTo(seat) => change_seat(holder, seat).await,
            Step::StaffMoveTo(seat) => change_seat(&self.staff, seat).await,
            Step::ExchangeFor(date) => {
                let body = json!({"seats": [2], "replaces": [ticket["id"]]});
                let new = pay(holder, &hold(holder, &self.dates[date], body).await).await;
                reaches(holder, &new["id"], "/replaces/state", "done").await;
                held.ticket = text(&new["tickets"][0]);
            }
            Step::Postpone => {
                let body = json!({"starts_at": dated("YYYY-06-01T19:30:00Z")});
                let _ =
                    self.staff.post(&format!("/event/{event}/postpone"), &body).await.expect(200);
            }
            Step::EndTransfers => {
                let body = json!({"entry": {"transfer": false}});
                let _ = shop::change(&self.staff, &event, &body).await.expect(200);
            }
        }
    }

    async fn check(&self, held: &Held, name: &str, meal: &str) {
        let holder = &self.people[held.holder].0;
        let path = format!("/user/ticket/{}", held.ticket);
        let ticket = holder.get(&path).await.expect(200);
        assert_eq!(ticket["name"], name, "the ticket");
        let event = text(&ticket["event"]);
        let is_it = |one: &&Value| one["id"] == held.ticket;

        let pdf = holder.request("GET", &format!("{path}.pdf")).send().await.expect("a response");
        fs::write(self.chain.path("ticket.pdf"), pdf.bytes().await.expect("a body"))
            .expect("a file");
        let printed = String::from_utf8(self.chain.run("pdftotext ticket.pdf -")).expect("UTF-8");
        let is_printed = |one: &&str| printed.split_whitespace().any(|word| word == *one);
        assert_eq!(Vec::from_iter(NAMES.into_iter().filter(is_printed)), [name], "the PDF");
        let path_of_order = format!("/order/{}", text(&ticket["order"]));
        let order = self.staff.get(&path_of_order).await.expect(200);
        let receipt = text(order.get("receipt").unwrap_or(&order["bundle"]["receipt"]));
        assert!(printed.contains(&format!("Receipt number: {receipt}")), "{printed}");

        let pass = self.chain.download(holder, &path).await.to_string();
        let is_in_pass = |one: &&str| pass.contains(&format!("\"value\":\"{one}\""));
        assert_eq!(Vec::from_iter(NAMES.into_iter().filter(is_in_pass)), [name], "the wallet file");
        assert!(pass.contains(&format!("\"value\":\"{receipt}\"")), "{pass}");

        for list in ["gate/ticket".to_owned(), format!("ticket?q={name}")] {
            let found = self.staff.get(&format!("/event/{event}/{list}")).await.expect(200);
            let found = found["data"].as_array().and_then(|all| all.iter().find(is_it).cloned());
            assert_eq!(found.expect("it is listed")["name"], name, "{list}");
        }

        let rows = csv(&self.staff, &event, "ticket").await;
        let row = rows.lines().find(|row| row.starts_with(&held.ticket)).expect("its row");
        assert!(row.ends_with(&format!(",{name},{meal}")), "the export: {rows}");

        // Nobody else sees the answers, not even the buyer.
        let answers = format!("/order/{}/answers", text(&ticket["order"]));
        for (index, (person, _)) in self.people.iter().enumerate() {
            let shown = person.get(&answers).await.body["tickets"].to_string();
            assert_eq!(shown.contains(name), index == held.holder, "person {index}: {shown}");
        }
    }
}
