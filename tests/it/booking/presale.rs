//! Presales with the default limits: a tout gets one person's share, members at his address get
//! theirs, and a code shows what it opens.

use boxoffice_cluster_config::file::Limits;
use boxoffice_ledger::command::Role;
use boxoffice_tests::cluster::{Cluster, Options};
use boxoffice_tests::dates::dated;
use boxoffice_tests::http::{Client, Reply, new_key};
use boxoffice_tests::people::{self, new_email};
use boxoffice_tests::queue;
use boxoffice_tests::shop::{self, Terms};
use serde_json::{Value, json};

const MEMBER: &str = "Boxoffice-Member";

/// One node with one event.
struct House {
    _cluster: Cluster,
    staff: Client,
    /// All buyers share its address.
    visitor: Client,
    /// The path of the event.
    event: String,
}

impl House {
    async fn new(terms: &Terms) -> Self {
        let limits = Limits { proxies: vec!["127.0.0.0/8".into()], ..Limits::default() };
        let cluster = Cluster::start(Options::without_refill(limits)).expect("the node starts");
        let staff = cluster.client(1, Role::Coordinator);
        let visitor = cluster.anonymous_client(1).at_address("198.51.100.1");
        let event = format!("/event/{}", shop::put_on_sale(&staff, terms).await);
        Self { _cluster: cluster, staff, visitor, event }
    }

    /// 200 of 400 seats are set aside for the presale code FANS, which also has these terms.
    async fn with_presale(mut code: Value) -> Self {
        let opening = dated("YYYY-04-01T10:00:00Z");
        let more = json!({"on_sale_at": opening});
        let house = Self::new(&Terms { per_user_limit: 4, more, ..Terms::free(400) }).await;
        let queue = json!({
            "closes_at": opening,
            "identities": ["partner"],
            "active_max": 50,
            "rate_max": 50,
        });
        house.post("queue", queue, 201).await;
        let seats = Vec::from_iter(0..200);
        house.post("allocation", json!({"name": "F", "action": "add", "seats": seats}), 200).await;
        code["code"] = json!("FANS");
        code["allocation"] = json!("F");
        code["presale"] = json!(true);
        code["from"] = json!("2020-01-01T00:00:00Z");
        house.post("promo", code, 201).await;
        house
    }

    async fn post(&self, path: &str, body: Value, status: u16) -> Value {
        self.staff.post(&format!("{}/{path}", self.event), &body).await.expect(status)
    }

    async fn read(&self, code: &str, header: Option<(&str, &str)>) -> Reply {
        let request = self.visitor.request("GET", &format!("{}/code/{code}", self.event));
        self.send(request, header).await
    }

    /// Holds four seats with the code, as a new guest.
    async fn hold(&self, header: Option<(&str, &str)>) -> Reply {
        let guest = people::guest(&self.visitor, &new_email("gus")).await;
        let body = json!({"best": {"quantity": 4, "split": true}, "promo": "fans"});
        let request = guest.request("POST", &format!("{}/hold", self.event));
        self.send(request.header("Idempotency-Key", new_key()).json(&body), header).await
    }

    async fn send(
        &self,
        mut request: reqwest::RequestBuilder,
        header: Option<(&str, &str)>,
    ) -> Reply {
        if let Some((name, value)) = header {
            request = request.header(name, value);
        }
        self.visitor.send(request).await.expect("a response")
    }

    async fn pass(&self, name: &str) -> String {
        let status = self.staff.get(&format!("{}/queue/status", self.event)).await.expect(200);
        let proof = queue::proof(status["partner_key"].as_str().expect("a key"), name);
        let pass = self.visitor.post(&format!("{}/queue/pass", self.event), &proof).await;
        pass.expect(200)["pass"].as_str().expect("a pass").to_owned()
    }
}

fn reason(reply: Reply) -> Value {
    reply.problem(422, "promo_refused")["reason"].clone()
}

#[tokio::test]
#[ignore = "long campaign"]
async fn a_tout_with_a_shared_code_gets_4_of_200_seats() {
    let house = House::with_presale(json!({})).await;
    assert_eq!(reason(house.hold(None).await), "pass_required");
    let tout = house.pass("tout").await;
    let _ = house.hold(Some(("Boxoffice-Pass", &tout))).await.expect(201);
    for _ in 1..50 {
        let _ = house.hold(Some(("Boxoffice-Pass", &tout))).await.problem(409, "limit_reached");
    }
    let neighbour = house.pass("neighbour").await;
    let _ = house.hold(Some(("Boxoffice-Pass", &neighbour))).await.expect(201);
}

#[tokio::test]
#[ignore = "long campaign"]
async fn members_at_one_address_each_get_their_limit_once() {
    let house = House::with_presale(json!({"personal": true})).await;
    let members = Vec::from_iter((0..50_000).map(|number| format!("fan{number}@example.com")));
    let links = house.post("promo/FANS/links", json!({"members": members}), 200).await;
    let link = |number: usize| {
        let link = links["data"][number]["link"].as_str().expect("a link");
        (MEMBER, link.split_once("#code=FANS&member=").expect("a token").1)
    };
    assert_eq!(reason(house.hold(None).await), "link_required");
    assert_eq!(reason(house.hold(Some((MEMBER, "cut"))).await), "link_invalid");
    let _ = house.staff.get(&format!("{}/code/FANS?in_person=true", house.event)).await.expect(200);
    for _ in 0..10 {
        assert_eq!(reason(house.read("GUESS", None).await), "unknown");
    }

    let _ = house.hold(Some(link(49_999))).await.expect(201);
    let _ = house.hold(Some(link(49_999))).await.problem(409, "limit_reached");
    for number in 0..49 {
        let _ = house.hold(Some(link(number))).await.expect(201);
    }
    assert_eq!(
        house.read("FANS", Some(link(50))).await.expect(200)["allocation"]["seats"],
        json!([])
    );
}

#[tokio::test]
#[ignore = "long campaign"]
async fn a_presale_code_shows_its_seats_until_it_is_used_up() {
    let house = House::with_presale(json!({"tickets_max": 4})).await;
    let shown = house.read("fans", None).await.expect(200);
    assert_eq!(shown["allocation"]["seats"], json!(Vec::from_iter(0..200)));
    assert_eq!((&shown["presale"], &shown["identities"]), (&json!(true), &json!(["partner"])));
    let pass = house.pass("ada").await;
    let _ = house.hold(Some(("Boxoffice-Pass", &pass))).await.expect(201);
    assert_eq!(reason(house.read("FANS", None).await), "used_up");
}

#[tokio::test]
#[ignore = "long campaign"]
async fn a_code_shows_its_places_in_a_sold_out_event() {
    let more = json!({"plan": {"standing": {"capacity": 10}}});
    let house = House::new(&Terms { more, ..Terms::free(1) }).await;
    let areas = json!([{"area": 0, "quantity": 4}]);
    house.post("allocation", json!({"name": "F", "action": "add", "areas": areas}), 200).await;
    house.post("promo", json!({"code": "FANS", "allocation": "F"}), 201).await;
    house.post("hold", json!({"best": {"quantity": 6}}), 201).await;
    let shown = house.read("FANS", None).await.expect(200);
    assert_eq!(shown["allocation"]["areas"][0]["available"], 4);
    let _ = house.hold(None).await.expect(201);
}
