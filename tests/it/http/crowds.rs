//! With the default limits, honest people behind one address are served, whatever somebody else
//! does there.

mod for_hours;

use std::time::Duration;

use boxoffice_tests::budget::{Load, permit};
use boxoffice_tests::dates::dated;
use boxoffice_tests::http::{Client, Reply, TIMEOUT, new_key};
use boxoffice_tests::people::{self, PASSWORD, new_email};
use boxoffice_tests::shop::{self, CARD_THAT_PAYS, Terms};
use futures::future::join_all;
use serde_json::{Value, json};

use super::house::{HOUR, House, best, limit_of, within_request_limits};

const CODE: &str = "FRIENDS";
const TYPO: &str = "FREINDS";
const BAD_CARD: &str = "pm_test_declined";
const MEMBER: &str = "boxoffice-member";

#[tokio::test]
#[ignore = "long campaign"]
async fn only_ten_of_240_concurrent_guesses_are_answered() {
    let _permit = permit(Load::Heavy);
    let house = House::start().await;
    let event = presale(&house, 100, json!({})).await;
    for (number, route) in [(1, CodeRoute::Hold), (2, CodeRoute::Read)] {
        let wifi = house.neighbour(number);
        let member = people::guest(&wifi, &new_email("member")).await;
        assert_eq!(guess_codes(&wifi, &event, route).await, 10, "{route:?}");

        // This refills the limit of all requests, but not a whole guess.
        house.cluster.refill_for(Duration::from_secs(1));
        let right = route.send(&member, &event, CODE).await;
        let wrong = route.send(&member, &event, TYPO).await;
        assert_eq!([limit_of(&right), limit_of(&wrong)], [Some("promo"); 2]);
        assert_eq!((right.status, &right.body["detail"]), (wrong.status, &wrong.body["detail"]));

        house.cluster.refill_for(retry_after(&right) + Duration::from_secs(1));
        for _ in 0..3 {
            let served = route.send(&member, &event, CODE).await;
            assert!(served.status < 300, "a right code costs nothing: {}", served.text);
        }
        assert_eq!(guess_codes(&wifi, &event, route).await, 1, "and it earns nothing");
    }
}

#[tokio::test]
#[ignore = "long campaign"]
async fn sixty_buyers_open_their_ticket_links_at_once() {
    let _permit = permit(Load::Heavy);
    let house = House::start().await;
    Audience::gather(&house, 60).await.open_links(&house.neighbour(1)).await;
}

#[tokio::test]
#[ignore = "long campaign"]
async fn all_150_members_with_personal_links_buy_at_once() {
    let _permit = permit(Load::Heavy);
    let house = House::start().await;
    members_buy_with_links(&house, &house.neighbour(1), 150).await;
}

#[tokio::test]
#[ignore = "long campaign"]
async fn all_150_members_with_a_shared_code_buy_within_ten_minutes() {
    let _permit = permit(Load::Heavy);
    let house = House::start().await;
    members_buy_with_shared_code(&house, &house.neighbour(1), 150).await;
}

#[tokio::test]
#[ignore = "long campaign"]
async fn thirty_pupils_register_and_log_in_at_once() {
    let _permit = permit(Load::Heavy);
    let house = House::start().await;
    pupils_register_and_log_in(&house.neighbour(1)).await;
}

#[tokio::test]
#[ignore = "long campaign"]
async fn a_gate_scans_while_a_phone_floods_its_wifi() {
    let _permit = permit(Load::Heavy);
    let house = House::start().await;
    Audience::gather(&house, 30).await.enter_during_flood(&house, &house.neighbour(1)).await;
}

#[tokio::test]
#[ignore = "long campaign"]
async fn earlier_customers_pay_although_their_network_tests_cards() {
    let Some(house) = House::start_with_clock().await else { return };
    let customers = Customer::five(&house).await;
    house.skip_to_tomorrow().await;
    assert_eq!(test_cards(&house).await, 45, "of 56");
    customers_pay(&house, &customers, &house.neighbour(1)).await;
}

#[tokio::test]
#[ignore = "long campaign"]
async fn only_an_old_paid_order_gives_three_declines_or_wrong_codes_a_day() {
    let Some(house) = House::start_with_clock().await else { return };
    let event = &house.event;
    let earlier = Customer::buy(&house, event, 0).await;
    let refunded = Customer::buy(&house, event, 1).await;
    let path = format!("/order/{}/refund", shop::id(&refunded.order));
    let refund = shop::eventually("the refund", TIMEOUT, async || {
        (house.staff.post(&path, &json!({})).await.status == 201).then_some(())
    });
    house.with_email(&refunded.email, refund).await;
    let free_event = shop::put_on_sale(&house.staff, &Terms::free(3)).await;
    let free = Customer::buy(&house, &free_event, 2).await;
    house.skip_to_tomorrow().await;
    let fresh = Customer::buy(&house, event, 3).await;

    let wifi = house.neighbour(1);
    let earlier = earlier.return_at(&wifi).await;
    let others = join_all([&refunded, &free, &fresh].map(|other| other.return_at(&wifi))).await;
    for declines in [3, 1, 0] {
        test_cards(&house).await;
        guess_codes(&wifi, event, CodeRoute::Hold).await;
        house.cluster.refill_for(Duration::from_secs(1));
        for _ in 0..declines {
            house.try_card(&earlier, BAD_CARD).await.problem(402, "payment_declined");
        }
        for _ in declines..3 {
            CodeRoute::Read.send(&earlier, event, TYPO).await.problem(422, "promo_refused");
        }
        for buyer in others.iter().chain([&earlier]) {
            house.try_card(buyer, BAD_CARD).await.problem(429, "too_many_declines");
            assert_eq!(limit_of(&CodeRoute::Read.send(buyer, event, TYPO).await), Some("promo"));
        }
        house.cluster.refill_for(24 * HOUR);
    }
}

#[tokio::test]
#[ignore = "long campaign"]
async fn a_personal_link_pays_only_at_its_own_event_until_that_is_over() {
    let house = House::start().await;
    let event = shop::put_on_sale(&house.staff, &Terms::free(9).priced(2_000)).await;
    let promo = json!({"code": CODE, "personal": true, "percent_bps": 1_000});
    house.staff.post(&format!("/event/{event}/promo"), &promo).await.expect(201);
    let token = member_tokens(&house, &event, 1).await.remove(0);
    test_cards(&house).await;

    let wifi = house.neighbour(1).with_header(MEMBER, &token);
    let member = people::guest(&wifi, &new_email("member")).await;
    house.try_card(&member, BAD_CARD).await.problem(429, "too_many_declines");
    assert_eq!(guess_codes(&wifi, &house.event, CodeRoute::Read).await, 10, "those of the address");
    let held = shop::hold(&member, &event, &[0]).await.expect(201);
    let hold = format!("/event/{event}/hold/{}", shop::id(&held));
    shop::pay_with(&member, &hold, BAD_CARD).await.problem(402, "payment_declined");

    // Paying a released hold costs nothing, but needs an allowance.
    member.delete(&hold).await.expect(204);
    assert_eq!(shop::pay_with(&member, &hold, BAD_CARD).await.status, 410);
    shop::start_soon(&house.staff, &event).await;
    shop::eventually("the end of the link's allowance", TIMEOUT, async || {
        let pay = async || shop::pay_with(&member, &hold, BAD_CARD).await;
        let reply = within_request_limits(&house.cluster, pay).await;
        (reply.body["code"] == "too_many_declines").then_some(())
    })
    .await;
}

/// The tokens in the links of this many members.
async fn member_tokens(house: &House, event: &str, count: u32) -> Vec<String> {
    let names = Vec::from_iter((0..count).map(|number| format!("member {number}")));
    let path = format!("/event/{event}/promo/{CODE}/links");
    let links = house.staff.post(&path, &json!({"members": names})).await.expect(200);
    let token = |row: &Value| Some(row["link"].as_str()?.split_once("&member=")?.1.to_owned());
    links["data"].as_array().into_iter().flatten().filter_map(token).collect()
}

/// A guest who has bought a ticket at home.
struct Customer {
    email: String,
    session: Value,
    order: Value,
    /// The token of the mailed link to the ticket.
    link: String,
}

impl Customer {
    async fn five(house: &House) -> Vec<Self> {
        join_all((0..5).map(|home| Self::buy(house, &house.event, home))).await
    }

    async fn buy(house: &House, event: &str, home: u32) -> Self {
        let home = house.elsewhere(home);
        let email = new_email("buyer");
        let guest = json!({"email": email, "refresh": true});
        let session = home.post("/user/guest", &guest).await.expect(201);
        let buyer = people::as_person(&home, &session);
        let held = buyer.post(&format!("/event/{event}/hold"), &best(1)).await.expect(201);
        let pay = async { shop::pay(&buyer, event, &shop::id(&held)).await.expect(200) };
        let (order, message) = house.with_email(&email, pay).await;
        Self { email, session, order, link: people::token(&message, "guest").expect("a link") }
    }

    /// Renews the session. Its refresh token works only once.
    async fn return_at(&self, wifi: &Client) -> Client {
        people::as_person(wifi, &people::refresh(wifi, &self.session).await.expect(200))
    }
}

async fn customers_pay(house: &House, customers: &[Customer], wifi: &Client) {
    let payments = customers.iter().map(async |customer| {
        house.try_card(&customer.return_at(wifi).await, CARD_THAT_PAYS).await.expect(200);
    });
    join_all(payments).await;
}

/// The buyers of an event whose doors are open.
struct Audience {
    event: String,
    buyers: Vec<Customer>,
}

impl Audience {
    async fn gather(house: &House, count: u32) -> Self {
        let terms = Terms { more: json!({"starts_at": shop::in_an_hour()}), ..Terms::free(100) };
        let event = shop::put_on_sale(&house.staff, &terms).await;
        let buyers = join_all((0..count).map(|home| Customer::buy(house, &event, home))).await;
        Self { event, buyers }
    }

    /// All open their links at once, after somebody on the wifi has guessed links and passwords.
    async fn open_links(&self, wifi: &Client) {
        let open =
            async |token: &str| wifi.post("/user/guest/open", &json!({"token": token})).await;
        for number in 0..25 {
            assert!(open(&forge(&self.buyers[0].link, number)).await.status >= 400);
        }
        while people::log_in(wifi, &new_email("anyone"), "a guess").await.status == 401 {}

        let phones = self.buyers.iter().map(async |buyer| {
            let phone = people::as_person(wifi, &open(&buyer.link).await.expect(201));
            assert_eq!(shop::tickets(&phone).await.0.len(), 1);
        });
        join_all(phones).await;
    }

    /// A gate scans all tickets at once, while a phone floods the wifi.
    async fn enter_during_flood(&self, house: &House, wifi: &Client) {
        let path = format!("/event/{}/gate/North/token", self.event);
        let link = house.staff.post(&path, &json!({})).await.expect(201);
        let token = link["token"].as_str().expect("a token");
        let gate = wifi.with_token(token);
        let scans = self.buyers.iter().map(async |buyer| {
            let owner = people::as_person(&house.elsewhere(0), &buyer.session);
            let ticket = buyer.order["tickets"][0].as_str().expect("a ticket");
            let shown = owner.get(&format!("/user/ticket/{ticket}")).await.expect(200);
            let scan = json!({"code": shown["code"], "gate": "North", "nonce": new_key()});
            gate.post("/scan", &scan).await.expect(200);
        });

        let guest = people::guest(wifi, &new_email("flood")).await;
        while wifi.get("/event").await.status == 200 {}
        flood(wifi, &guest, token).await;
        tokio::join!(flood(wifi, &guest, token), join_all(scans));
    }
}

async fn pupils_register_and_log_in(wifi: &Client) {
    let pupils = (0..30).map(async |_| {
        let email = new_email("pupil");
        let account = json!({"email": email, "name": "Pupil", "password": PASSWORD});
        let log_in = json!({"email": email, "password": PASSWORD});
        for (path, body) in [("/user", account), ("/session", log_in)] {
            // On a very slow machine, the wait for a turn ends with a 429 that names no limit.
            let reply = shop::eventually("a turn", TIMEOUT, async || {
                let reply = wifi.post(path, &body).await;
                (reply.status != 429 || limit_of(&reply).is_some()).then_some(reply)
            });
            reply.await.expect(201);
        }
    });
    join_all(pupils).await;
}

/// All buy at once in a small hall, after one in five has typed a wrong code without their link.
async fn members_buy_with_links(house: &House, wifi: &Client, count: u32) {
    let event = presale(house, 200, json!({"personal": true})).await;
    let tokens = member_tokens(house, &event, count).await;
    join_all((0..count / 5).map(|_| CodeRoute::Read.send(wifi, &event, TYPO))).await;

    let purchases = (0..count).map(async |seat| {
        let phone = wifi.with_header(MEMBER, &tokens[seat as usize]);
        let mut member = Member { phone, email: new_email("member"), seat, next: Step::ReadCode };
        let refusal = member.go_on(&event).await;
        assert!(refusal.is_none(), "{refusal:?}");
    });
    join_all(purchases).await;
}

/// All start at once, and one in five mistypes the code. Like the page, they repeat a refused
/// request after its `Retry-After`.
async fn members_buy_with_shared_code(house: &House, wifi: &Client, count: u32) {
    // Guests at one address may hold a twentieth of the seats.
    let event = presale(house, 20 * count, json!({})).await;
    let mut members = Vec::from_iter((0..count).map(|seat| {
        let next = if seat.is_multiple_of(5) { Step::Mistype } else { Step::ReadCode };
        Member { phone: wifi.clone(), email: new_email("member"), seat, next }
    }));

    let mut waited = Duration::ZERO;
    loop {
        let refusals = join_all(members.iter_mut().map(|member| member.go_on(&event))).await;
        let Some(wait) = refusals.iter().flatten().map(retry_after).max() else { break };
        waited += wait;
        let last = refusals.iter().flatten().next_back();
        assert!(waited <= Duration::from_mins(10), "{last:?}");
        house.cluster.refill_for(wait);
    }
    println!("{count} members with a shared code waited at most {waited:?}");
}

struct Member {
    phone: Client,
    email: String,
    seat: u32,
    next: Step,
}

enum Step {
    Mistype,
    ReadCode,
    BecomeGuest,
    Hold,
    Pay { path: String, key: String },
    Done,
}

impl Member {
    /// Continues the purchase until it is paid, or returns the 429 that stopped it.
    async fn go_on(&mut self, event: &str) -> Option<Reply> {
        let holds = format!("/event/{event}/hold");
        loop {
            let phone = &self.phone;
            let reply = match &self.next {
                Step::Mistype => CodeRoute::Read.send(phone, event, TYPO).await,
                Step::ReadCode => CodeRoute::Read.send(phone, event, CODE).await,
                Step::BecomeGuest => phone.post("/user/guest", &json!({"email": self.email})).await,
                Step::Hold => {
                    phone.post(&holds, &json!({"seats": [self.seat], "promo": CODE})).await
                }
                Step::Pay { path, key } => {
                    let card = json!({"payment_method": CARD_THAT_PAYS});
                    shop::post_until_done(phone, path, key, &card).await
                }
                Step::Done => return None,
            };
            self.next = match (&self.next, reply.status) {
                (_, 429) => return Some(reply),
                (Step::Mistype, 422) => Step::ReadCode,
                (Step::ReadCode, 200) => Step::BecomeGuest,
                (Step::BecomeGuest, 201) => {
                    self.phone = people::as_person(phone, &reply.body);
                    Step::Hold
                }
                (Step::Hold, 201) => {
                    let path = format!("{holds}/{}/pay", shop::id(&reply.body));
                    Step::Pay { path, key: new_key() }
                }
                (Step::Pay { .. }, 200) => Step::Done,
                _ => panic!("{}", reply.text),
            };
        }
    }
}

/// Returns a new event that only [`CODE`] opens. `promo` has further fields of the code.
async fn presale(house: &House, seats: u32, mut promo: Value) -> String {
    let more = json!({"on_sale_at": dated("YYYY-04-01T10:00:00Z")});
    let terms = Terms { more, ..Terms::free(seats).priced(2_000) };
    let event = shop::put_on_sale(&house.staff, &terms).await;
    promo["code"] = json!(CODE);
    promo["presale"] = json!(true);
    promo["from"] = json!("2020-01-01T00:00:00Z");
    house.staff.post(&format!("/event/{event}/promo"), &promo).await.expect(201);
    event
}

fn retry_after(refusal: &Reply) -> Duration {
    let seconds = refusal.header("retry-after").and_then(|text| text.parse::<u64>().ok());
    Duration::from_secs(seconds.expect("a time to wait").max(1))
}

/// The requests that tell whether a code exists.
#[derive(Clone, Copy, Debug)]
enum CodeRoute {
    Read,
    Hold,
}

impl CodeRoute {
    async fn send(self, client: &Client, event: &str, code: &str) -> Reply {
        match self {
            Self::Read => client.get(&format!("/event/{event}/code/{code}")).await,
            Self::Hold => {
                let body = json!({"best": {"quantity": 1}, "promo": code});
                client.post(&format!("/event/{event}/hold"), &body).await
            }
        }
    }
}

/// Sends 240 wrong codes at once. Returns how many were answered.
async fn guess_codes(wifi: &Client, event: &str, route: CodeRoute) -> usize {
    // One guest alone would reach the limit of an account's requests.
    let guessers = match route {
        CodeRoute::Read => vec![wifi.clone(); 2],
        CodeRoute::Hold => {
            join_all((0..2).map(async |_| people::guest(wifi, &new_email("tout")).await)).await
        }
    };
    let guesses = (0..240_usize).map(async |number| {
        route.send(&guessers[number % 2], event, &format!("GUESS{number}")).await
    });
    join_all(guesses).await.iter().filter(|reply| reply.status != 429).count()
}

/// Sends 14 bad payments from one neighbouring address after the other, until the network is
/// refused. Returns how many reached a bank.
async fn test_cards(house: &House) -> usize {
    let mut declined = 0;
    for number in 100..150 {
        let tester = people::guest(&house.neighbour(number), &new_email("tester")).await;
        let replies = join_all((0..14).map(|_| house.try_card(&tester, BAD_CARD))).await;
        declined += replies.iter().filter(|reply| reply.status == 402).count();
        if replies.iter().any(|reply| reply.body["code"] == "too_many_declines") {
            return declined;
        }
    }
    panic!("{declined} cards were tested");
}

/// Sends requests from an address that is at its limit: without a token, as a guest, and with more
/// forgeries of a gate's token than the gate's own limit. All must be refused.
async fn flood(wifi: &Client, guest: &Client, gate_token: &str) {
    let others = [wifi.clone(), guest.clone(), wifi.with_header(MEMBER, gate_token)];
    let forgeries = (0..250).map(|number| wifi.with_token(&forge(gate_token, number)));
    for phone in forgeries.chain(others.iter().cycle().take(90).cloned()) {
        assert_eq!(limit_of(&phone.post("/scan", &json!({})).await), Some("address"));
    }
}

/// A token with the same content, and a signature that is well-formed but wrong.
fn forge(token: &str, number: u32) -> String {
    let mut forged = token.to_owned();
    forged.replace_range(token.len() - 14..token.len() - 4, &format!("{number:010}"));
    forged
}
