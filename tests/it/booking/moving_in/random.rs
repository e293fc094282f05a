//! A random house keeps changing its tickets in the old system, and imports each state from a file
//! of another layout. In the end, exactly the people of the last file get in, and a cancellation
//! owes each what they have paid. `MOVING_SEED` chooses other houses.

use std::collections::BTreeMap;

use boxoffice_ledger::command::Role;
use boxoffice_ledger::model::orders::CodeHash;
use boxoffice_tests::http::{Client, TIMEOUT};
use boxoffice_tests::shop::eventually;
use fastrand::Rng;
use serde_json::json;

use super::repeats::{hall, import};
use super::{counts, scan};
use crate::payments::questions::csv;
use crate::shared::cluster;

const HOUSES: u64 = 6;
const STATES: usize = 4;
const NAMES: [&str; 4] = ["Ada Müller", "Bo Sample", "Zoë Chén", ""];
/// The columns of a file, and its words for paid, pending and cancelled.
const LANGUAGES: [(&str, [&str; 3]); 2] = [
    (
        "Order|Position|Status|E-mail|Name|Section|Row|Seat|Price|Barcode",
        ["paid", "pending", "refunded"],
    ),
    (
        "Bestellnummer|Pos|Status|E-Mail|Teilnehmer|Bereich|Reihe|Platz|Preis|Ticketcode",
        ["Bezahlt", "Ausstehend", "Storniert"],
    ),
];
const PAID: usize = 0;
const CANCELLED: usize = 2;

#[derive(Clone, Debug)]
struct Ticket {
    order: u32,
    position: u32,
    /// An index of a language's words.
    status: usize,
    email: String,
    name: &'static str,
    /// `None` = a standing place.
    seat: Option<u32>,
    cents: u64,
    code: String,
}

struct House {
    rng: Rng,
    tickets: Vec<Ticket>,
    has_codes: bool,
    /// The number of codes that it has issued.
    codes: u32,
}

impl House {
    fn sell(&mut self) {
        let order = self.rng.u32(1..=4);
        let position = self.tickets.iter().filter(|one| one.order == order).count() as u32 + 1;
        let ticket = Ticket {
            order,
            position,
            status: usize::from(self.rng.u8(..5) == 0),
            email: self.email(),
            name: NAMES[self.rng.usize(..NAMES.len())],
            seat: self.free_seat(),
            cents: self.price(),
            code: self.code(),
        };
        self.tickets.push(ticket);
    }

    fn change(&mut self) {
        let [at, other] = [(); 2].map(|()| self.rng.usize(..self.tickets.len()));
        let is_live = |at: usize| self.tickets[at].status != CANCELLED;
        match self.rng.u8(..8) {
            _ if !is_live(at) => self.sell(),
            0 => self.tickets[at].status = CANCELLED,
            1 => self.tickets[at].status = 1 - self.tickets[at].status,
            2 => self.tickets[at].seat = self.free_seat(),
            3 => self.tickets[at].code = self.code(),
            4 => self.tickets[at].email = self.email(),
            5 => self.tickets[at].cents = self.price(),
            6 if is_live(other) => {
                let seat = self.tickets[at].seat;
                self.tickets[at].seat = std::mem::replace(&mut self.tickets[other].seat, seat);
            }
            _ => self.sell(),
        }
    }

    fn free_seat(&mut self) -> Option<u32> {
        let number = self.rng.u32(1..=12);
        let seat = self.rng.bool().then_some(number);
        let is_taken = |one: &Ticket| one.seat == seat && one.status != CANCELLED;
        seat.filter(|_| !self.tickets.iter().any(is_taken))
    }

    fn email(&mut self) -> String {
        format!("mover{}@example.org", self.rng.u8(..3))
    }

    fn price(&mut self) -> u64 {
        [0, 1_550, 3_000][self.rng.usize(..3)]
    }

    fn code(&mut self) -> String {
        self.codes += 1;
        if self.has_codes { format!("00{}", self.codes) } else { String::new() }
    }

    /// Its tickets in a random language, with a random separator and order of rows and columns.
    /// Positions and cancelled rows may be left out.
    fn file(&mut self) -> String {
        let rng = &mut self.rng;
        let language = rng.usize(..LANGUAGES.len());
        let (headings, statuses) = LANGUAGES[language];
        let lists_cancelled = rng.bool();
        let listed = self.tickets.iter().filter(|one| lists_cancelled || one.status != CANCELLED);
        let mut rows = Vec::from_iter(listed.map(|one| {
            let [section, row] = if one.seat.is_some() { ["Stalls", "A"] } else { ["Floor", ""] };
            vec![
                format!("K{}", one.order),
                one.position.to_string(),
                statuses[one.status].to_owned(),
                one.email.clone(),
                one.name.to_owned(),
                section.to_owned(),
                row.to_owned(),
                one.seat.map(|seat| seat.to_string()).unwrap_or_default(),
                format!("{}{}{:02}", one.cents / 100, [".", ","][language], one.cents % 100),
                one.code.clone(),
            ]
        }));
        rng.shuffle(&mut rows);
        rows.insert(0, headings.split('|').map(str::to_owned).collect());

        let has_positions = rng.u8(..3) == 0;
        let mut columns = Vec::from_iter((0..rows[0].len()).filter(|at| has_positions || *at != 1));
        rng.shuffle(&mut columns);
        let separator = [";", "\t"][rng.usize(..2)];
        let line =
            |row: &Vec<String>| Vec::from_iter(columns.iter().map(|at| &*row[*at])).join(separator);
        Vec::from_iter(rows.iter().map(line)).join("\n")
    }

    fn paid(&self) -> impl Iterator<Item = &Ticket> {
        self.tickets.iter().filter(|one| one.status == PAID)
    }
}

/// The address, the seat and the hash of the old code of each valid ticket, sorted.
async fn admitted(admin: &Client, event: &str) -> Vec<[String; 3]> {
    let file = csv(admin, event, "export/tickets").await;
    let mut lines = file.trim_start_matches('\u{feff}').lines().map(|line| line.split(','));
    let headings = lines.next().expect("a header");
    let rows = lines.map(|cells| BTreeMap::from_iter(headings.clone().zip(cells)));
    let valid = rows.filter(|row| row["status"] == "issued");
    let mut all = Vec::from_iter(
        valid.map(|row| ["email", "seat", "old_code_hash"].map(|it| row[it].to_owned())),
    );
    all.sort();
    all
}

async fn move_in(seed: u64) {
    let admin = cluster().client(1, Role::Admin);
    let event = hall(&admin).await;
    let mut house = House {
        rng: Rng::with_seed(seed),
        tickets: Vec::new(),
        has_codes: !seed.is_multiple_of(3),
        codes: 0,
    };
    (0..8).for_each(|_| house.sell());
    let mut files = String::new();
    for _ in 0..STATES {
        (0..6).for_each(|_| house.change());
        let file = house.file();
        files += &format!("\n{file}\n");
        import(&admin, &event, "", &file).await;
    }
    let file = house.file();
    let again = import(&admin, &event, "", &file).await;
    let unchanged = house.paid().count() as u64;
    assert_eq!(counts(&again), [0, 0, unchanged, 0, 0], "seed {seed}: {files}\n{file}\n{again}");

    let mut expected = Vec::from_iter(house.paid().map(|one| {
        let hash = house.has_codes.then(|| CodeHash::of(&one.code).to_string());
        let seat = one.seat.map(|seat| seat.to_string());
        [one.email.clone(), seat.unwrap_or_default(), hash.unwrap_or_default()]
    }));
    expected.sort();
    assert_eq!(admitted(&admin, &event).await, expected, "seed {seed}: {files}");
    for code in (1..=house.codes).filter(|_| house.has_codes).map(|nth| format!("00{nth}")) {
        let admits = scan(&admin, Some(&event), &code, &code).await.status == 200;
        assert_eq!(admits, house.paid().any(|one| one.code == code), "seed {seed}: {code}");
    }

    let mut paid = BTreeMap::<String, u64>::new();
    for one in house.paid().filter(|one| one.cents > 0) {
        *paid.entry(one.email.clone()).or_default() += one.cents;
    }
    admin.post(&format!("/event/{event}/cancel"), &json!({})).await.expect(200);
    eventually(&format!("seed {seed} owes {paid:?}"), TIMEOUT, async || {
        let mut owed = BTreeMap::<String, u64>::new();
        let orders = admin.get(&format!("/event/{event}/order?limit=100")).await.expect(200);
        for order in orders["data"].as_array()? {
            let Some(amount) = order["owed"]["amount"].as_u64() else { continue };
            *owed.entry(order["buyer"]["email"].as_str()?.to_owned()).or_default() += amount;
        }
        (owed == paid).then_some(())
    })
    .await;
}

#[tokio::test]
async fn after_any_history_of_imports_the_people_of_the_last_file_get_in() {
    let first = std::env::var("MOVING_SEED").map_or(0, |text| text.parse().expect("a number"));
    futures::future::join_all((first..first + HOUSES).map(move_in)).await;
}
