//! Takes tickets through every order of a fan's steps, and checks after each who has them.

use std::collections::BTreeSet;
use std::sync::atomic::{AtomicU32, Ordering};

use boxoffice_ledger::command::Role;
use boxoffice_tests::budget::{Load, permit};
use boxoffice_tests::cluster::Cluster;
use boxoffice_tests::http::Client;
use boxoffice_tests::people::{self, PASSWORD, as_person, log_in};
use boxoffice_tests::shop::{self, Terms, id};
use futures::StreamExt;
use serde_json::json;

use super::{addresses, ask_for, register, ticket_ids, ticket_of, two_shards};

const HIS_PASSWORD: &str = "plum violin harbour";

/// The address of each of her three guests: the first or the second one, in another shard.
const ADDRESS_OF_GUEST: [usize; 3] = [0, 0, 1];

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Step {
    /// She buys as each guest, and forwards the e-mail of the first to a friend.
    Buy,
    Register,
    /// She opens the link that she has asked for. Unless she is logged in, it sets a password.
    Confirm,
    LogIn,
    ChangeAddress,
    Erase,
    /// A stranger registers her first address.
    Squat,
    /// Her friend makes an account of the forwarded link.
    Claim,
}

use Step::{Buy, ChangeAddress, Claim, Confirm, Erase, LogIn, Register, Squat};

/// What she has been promised.
#[derive(Clone, Copy, Debug, Default)]
struct Expected {
    has_bought: bool,
    account: Option<ExpectedAccount>,
}

#[derive(Clone, Copy, Debug, Default)]
struct ExpectedAccount {
    is_hers: bool,
    is_logged_in: bool,
    address: usize,
    is_proved: bool,
    can_undo: bool,
    /// The guest that it was made of.
    made_of: Option<usize>,
    has_ticket: [bool; 3],
}

impl ExpectedAccount {
    fn of_guest(guest: usize) -> Self {
        let has_ticket = [0, 1, 2].map(|other| other == guest);
        Self { made_of: Some(guest), has_ticket, ..Self::default() }
    }
}

impl Expected {
    /// `None` if the step cannot be taken now.
    fn after(mut self, step: Step) -> Option<Self> {
        let new = ExpectedAccount::default();
        self.account = match (step, self.account) {
            (Buy, account) => account,
            (Register, None) => Some(ExpectedAccount { is_hers: true, ..new }),
            (Squat, None) => Some(new),
            (Claim, None) if self.has_bought => Some(ExpectedAccount::of_guest(0)),
            (Confirm, account) => {
                let account = account.or(self.has_bought.then(|| ExpectedAccount::of_guest(1)))?;
                Some(ExpectedAccount { is_hers: true, is_proved: true, ..account })
            }
            (LogIn, Some(old)) if old.is_hers => {
                Some(ExpectedAccount { is_logged_in: true, ..old })
            }
            (ChangeAddress, Some(old)) if old.is_logged_in => Some(ExpectedAccount {
                address: 1,
                is_proved: true,
                can_undo: old.is_proved,
                ..old
            }),
            // Only the account's own tickets, and a change that can be undone, prevent it.
            (Erase, Some(old)) if old.is_logged_in => {
                Some(old).filter(|old| old.made_of.is_some() || old.can_undo)
            }
            _ => return None,
        };
        self.has_bought |= step == Buy;
        if let Some(account) = self.account.as_mut().filter(|one| one.is_proved && self.has_bought)
        {
            for (has, address) in account.has_ticket.iter_mut().zip(ADDRESS_OF_GUEST) {
                *has |= address == account.address;
            }
        }
        Some(self)
    }
}

fn permutations(steps: &[Step]) -> Vec<Vec<Step>> {
    let with_last = |last: &Step| {
        let others = Vec::from_iter(steps.iter().copied().filter(|step| step != last));
        Vec::from_iter(permutations(&others).into_iter().map(|one| [one, vec![*last]].concat()))
    };
    if steps.is_empty() { vec![Vec::new()] } else { steps.iter().flat_map(with_last).collect() }
}

/// Each order of her steps: alone, after a stranger, and with a friend who acts at once. It omits
/// the steps that cannot be taken, and the rows with which another one begins.
fn table() -> Vec<Vec<Step>> {
    let mut rows = BTreeSet::new();
    for hers in permutations(&[Buy, Register, Confirm, LogIn, ChangeAddress, Erase]) {
        let claimed = |step: &Step| if *step == Buy { vec![Buy, Claim] } else { vec![*step] };
        let with_friend = Vec::from_iter(hers.iter().flat_map(claimed));
        for mut row in [[vec![Squat], hers.clone()].concat(), with_friend, hers] {
            let mut state = Expected::default();
            row.retain(|step| state.after(*step).map(|next| state = next).is_some());
            rows.insert(row);
        }
    }
    let is_start = |row: &Vec<Step>| rows.iter().any(|one| one != row && one.starts_with(row));
    rows.iter().filter(|row| !is_start(row)).cloned().collect()
}

/// The people of one row.
struct People<'a> {
    cluster: &'a Cluster,
    visitor: Client,
    addresses: [String; 2],
    /// Her devices, each with the ticket that it has bought.
    guests: Vec<(Client, String)>,
    forwarded: String,
    friend: Option<Client>,
    /// The session of the stranger or the friend in the account with her address.
    intruder: Option<Client>,
    /// Reads the account whether or not she is logged in.
    account: Option<Client>,
    session: Option<Client>,
}

impl People<'_> {
    async fn buy(&mut self, event: &str, seats: &AtomicU32) {
        for address in ADDRESS_OF_GUEST {
            let email = &self.addresses[address];
            let guest = people::guest(&self.visitor, email).await;
            let order = shop::buy(&guest, event, seats.fetch_add(1, Ordering::Relaxed)).await;
            let mailed = self.cluster.email_with(email, &id(&order)).await.expect("an e-mail");
            if self.guests.is_empty() {
                self.forwarded = people::token(&mailed, "guest").expect("a link");
            }
            self.guests.push((guest, ticket_of(&order)));
        }
        let opened = self.visitor.post("/user/guest/open", &json!({"token": self.forwarded})).await;
        self.friend = Some(as_person(&self.visitor, &opened.expect(201)));
    }

    async fn confirm(&mut self, account: Option<ExpectedAccount>) {
        let email = &self.addresses[account.map_or(0, |account| account.address)];
        ask_for(&self.visitor, "account", email).await;
        let kind = if account.is_some() { "confirm" } else { "create" };
        let token = people::link(self.cluster, email, kind).await;
        let with_password = json!({"token": token, "password": PASSWORD});
        let confirm =
            async |by: &Client| by.post("/user/email/confirm", &json!({"token": token})).await;
        if let Some(session) = &self.session {
            let _ = confirm(session).await.expect(200);
        } else if account.is_some() {
            assert_eq!(confirm(&self.visitor).await.status, 401);
            let path = "/user/password/reset/confirm";
            let _ = self.visitor.post(path, &with_password).await.expect(204);
        } else {
            self.watch(&self.guests[1].0.clone()).await;
            let _ = self.visitor.post("/user/guest/claim", &with_password).await.expect(204);
        }
    }

    async fn watch(&mut self, person: &Client) {
        let user = id(&person.get("/user").await.expect(200));
        self.account = Some(self.visitor.with_token(&self.cluster.token_of(&user, Role::Customer)));
    }

    async fn log_in(&self, password: &str) -> Client {
        let session = log_in(&self.visitor, &self.addresses[0], password).await;
        as_person(&self.visitor, &session.expect(201))
    }

    async fn take(&mut self, step: Step, after: Expected) {
        match step {
            Register => {
                self.watch(&register(&self.visitor, &self.addresses[0], PASSWORD).await).await
            }
            Squat | Claim => {
                let intruder = if step == Squat {
                    register(&self.visitor, &self.addresses[0], HIS_PASSWORD).await
                } else {
                    let body = json!({"token": self.forwarded, "password": HIS_PASSWORD});
                    let _ = self.visitor.post("/user/guest/claim", &body).await.expect(204);
                    self.log_in(HIS_PASSWORD).await
                };
                self.watch(&intruder).await;
                self.intruder = Some(intruder);
            }
            LogIn => self.session = Some(self.log_in(PASSWORD).await),
            ChangeAddress => {
                let kay = self.session.as_ref().expect("she is logged in");
                people::confirm(self.cluster, kay, &self.addresses[1]).await;
            }
            Erase => {
                let kay = self.session.as_ref().expect("she is logged in");
                let erase = kay.request("DELETE", "/user").json(&json!({"password": PASSWORD}));
                let status = kay.send(erase).await.expect("a response").status;
                // The client repeats a request that has timed out, and then the account is gone.
                let expected: &[u16] = if after.account.is_some() { &[409] } else { &[204, 401] };
                assert!(expected.contains(&status), "the erasure got {status}");
                self.session.take_if(|_| after.account.is_none());
            }
            Buy | Confirm => unreachable!("they have their own methods"),
        }
    }

    async fn check(&self, expected: Expected, steps: &[Step]) {
        let account = expected.account.unwrap_or_default();
        let has = self.guests.iter().zip(account.has_ticket).filter(|(_, has)| *has);
        let mut tickets = Vec::from_iter(has.map(|((_, ticket), _)| ticket.clone()));
        tickets.sort();
        let intruder =
            self.intruder.iter().filter(|_| expected.account.is_some() && !account.is_hers);
        for person in self.account.iter().chain(&self.session).chain(intruder) {
            assert_eq!(ticket_ids(person).await, tickets, "the account after {steps:?}");
        }
        if let Some((person, (_, ticket))) = self.account.as_ref().zip(self.guests.first()) {
            let status = person.get(&format!("/user/ticket/{ticket}")).await.status;
            assert_eq!(status, if account.has_ticket[0] { 200 } else { 404 }, "after {steps:?}");
        }
        if let Some(intruder) = self.intruder.as_ref().filter(|_| account.is_hers) {
            assert_eq!(intruder.get("/user/ticket").await.status, 401, "after {steps:?}");
        }

        // Each guest, and so the forwarded link, has one ticket, unless it has become the account.
        let devices = self.guests.iter().map(|(guest, _)| guest).enumerate();
        for (number, person) in devices.chain(self.friend.iter().map(|friend| (0, friend))) {
            if account.made_of == Some(number) {
                assert_eq!(person.get("/user/ticket").await.status, 401, "after {steps:?}");
            } else {
                let own = std::slice::from_ref(&self.guests[number].1);
                assert_eq!(ticket_ids(person).await, own, "guest {number} after {steps:?}");
            }
        }
    }
}

#[tokio::test]
#[ignore = "long campaign"]
async fn the_right_people_have_a_ticket_after_each_step_in_any_order() {
    let _permit = permit(Load::Heavy);
    let cluster = &two_shards();
    let table = table();
    println!("{} rows", table.len());
    let terms = Terms::free(3 * table.len() as u32);
    let event = &shop::put_on_sale(&cluster.client(1, Role::Coordinator), &terms).await;
    let seats = &AtomicU32::new(0);
    let run = async |(number, steps): (u64, Vec<Step>)| {
        let mut people = People {
            cluster,
            visitor: cluster.anonymous_client(1 + number % 2),
            addresses: addresses(cluster).await,
            guests: Vec::new(),
            forwarded: String::new(),
            friend: None,
            intruder: None,
            account: None,
            session: None,
        };
        let mut expected = Expected::default();
        for (done, &step) in steps.iter().enumerate() {
            let after = expected.after(step).expect("the table has only possible steps");
            match step {
                Buy => people.buy(event, seats).await,
                Confirm => people.confirm(expected.account).await,
                _ => people.take(step, after).await,
            }
            expected = after;
            people.check(expected, &steps[..=done]).await;
        }
    };
    futures::stream::iter((0..).zip(table)).for_each_concurrent(4, run).await;
}
