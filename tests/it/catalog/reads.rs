//! Reads: a client that sends its last revision never sees older state, on any node and during
//! restarts. Pages are cached, compressed and have ETags. Lists can be sorted by demand and start,
//! and filtered.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::time::{Duration, Instant};

use boxoffice_ledger::command::Role;
use boxoffice_tests::cluster::Cluster;
use boxoffice_tests::dates::{dated, year};
use boxoffice_tests::http::{Client, Reply, TIMEOUT, new_key};
use boxoffice_tests::shop::{self, Terms};
use serde_json::{Value, json};

use crate::shared::{buyer, cluster, coordinator, own_cluster};

const SEATS: u32 = 400;
/// The minimum number of reads and sales for a meaningful test.
const READS_MIN: u32 = 60;
const SOLD_MIN: u64 = 20;

/// The state that a reader has seen so far.
#[derive(Default)]
struct Seen {
    page: Option<String>,
    map: Option<String>,
    sold: u64,
    taken: BTreeSet<u32>,
    reads: u32,
    hops: u32,
}

impl Seen {
    /// Reads the event's page at a node. It must not be older than what was seen before.
    async fn page(&mut self, client: &Client, path: &str) {
        let Some(reply) = fresh(client, path, self.page.as_deref()).await else { return };
        self.page = Some(reply.header("boxoffice-revision").expect("a revision").to_owned());
        let sold = reply.expect(200)["sale"]["sold"].as_u64().expect("a number");
        assert!(sold >= self.sold, "{} were sold, and then {sold}", self.sold);
        self.sold = sold;
        self.reads += 1;
    }

    /// Reads the seat map in the same way.
    async fn map(&mut self, client: &Client, path: &str) {
        let Some(reply) = fresh(client, path, self.map.as_deref()).await else { return };
        self.map = Some(reply.header("boxoffice-revision").expect("a revision").to_owned());
        let states = boxoffice_bench::booking::verify::states(&reply.expect(200), SEATS as usize)
            .expect("states");
        let taken: BTreeSet<u32> =
            (0..).zip(states).filter(|(_, state)| *state == 2).map(|(seat, _)| seat).collect();
        assert!(
            taken.is_superset(&self.taken),
            "seats are free again: {:?}",
            self.taken.difference(&taken)
        );
        self.taken = taken;
        self.reads += 1;
    }
}

/// A response that is at least as new as `least`; `None` when the node is down or behind.
async fn fresh(client: &Client, path: &str, least: Option<&str>) -> Option<Reply> {
    let mut request = client.request("GET", path);
    if let Some(least) = least {
        request = request.header("Boxoffice-Min-Revision", least);
    }
    let reply = client.send_once(request).await.ok()?;
    assert!(matches!(reply.status, 200 | 503), "{path}: {} {}", reply.status, reply.text);
    (reply.status == 200).then_some(reply)
}

/// Buys one seat after the other, on alternating nodes, until it is stopped. Counts the
/// acknowledged sales.
async fn sell(
    urls: Vec<String>,
    buyer: Client,
    event: String,
    sold: Arc<AtomicU64>,
    over: Arc<AtomicBool>,
) {
    for seat in 0..SEATS {
        if over.load(Ordering::SeqCst) {
            return;
        }
        let at = seat as usize % urls.len();
        let order = [&urls[at..], &urls[..at]].concat();
        let held = shop::post_until_definite(
            &buyer,
            &order,
            &format!("/event/{event}/hold"),
            &json!({"seats": [seat]}),
        )
        .await
        .expect(201);
        let pay = format!("/event/{event}/hold/{}/pay", shop::id(&held));
        let paid = shop::post_until_definite(
            &buyer,
            &order,
            &pay,
            &json!({"payment_method": shop::CARD_THAT_PAYS}),
        )
        .await;
        assert!(matches!(paid.status, 200 | 201), "{}", paid.text);
        sold.fetch_add(1, Ordering::SeqCst);
    }
}

/// Restarts the nodes in turn, by killing or stopping them.
fn restart(cluster: &Cluster, rounds: u64) {
    for round in 0..rounds {
        let node = round % 3 + 1;
        if round.is_multiple_of(2) {
            cluster.kill(node);
        } else {
            cluster.stop(node).expect("the node stops when asked to");
        }
        std::thread::sleep(Duration::from_millis(300));
        cluster.spawn(node).expect("the node starts again");
        cluster.wait_ready().expect("the node is ready again");
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "campaign"]
async fn reads_on_changing_nodes_never_go_back() {
    let cluster = own_cluster();
    let event = shop::put_on_sale(&cluster.client(1, Role::Coordinator), &Terms::free(SEATS)).await;
    let sold = Arc::new(AtomicU64::new(0));
    let over = Arc::new(AtomicBool::new(false));
    let urls: Vec<String> = (1..=3).map(|node| cluster.url(node)).collect();
    let seller = tokio::spawn(sell(
        urls,
        cluster.client(1, Role::Customer),
        event.clone(),
        Arc::clone(&sold),
        Arc::clone(&over),
    ));
    let clients: Vec<Client> = (1..=3).map(|node| cluster.client(node, Role::Customer)).collect();
    let page = format!("/event/{event}");
    let map = format!("/event/{event}/seat");
    let mut seen = Seen::default();
    std::thread::scope(|scope| {
        let restarts = scope.spawn(|| restart(&cluster, 3));
        tokio::task::block_in_place(|| {
            tokio::runtime::Handle::current().block_on(async {
                let mut rng = fastrand::Rng::with_seed(1);
                let since = Instant::now();
                // On a slow machine, the reads continue after the restarts until there are enough.
                while !restarts.is_finished()
                    || seen.reads < READS_MIN
                    || sold.load(Ordering::SeqCst) < SOLD_MIN
                {
                    let client = &clients[rng.usize(..3)];
                    match rng.u8(..5) {
                        0 | 1 => seen.page(client, &page).await,
                        2 | 3 => seen.map(client, &map).await,
                        _ => {
                            // A linearizable read includes everything that was acknowledged before
                            // it.
                            let before = sold.load(Ordering::SeqCst);
                            if let Some(reply) =
                                fresh(client, &format!("{page}?consistency=linearizable"), None)
                                    .await
                            {
                                let shown = reply.expect(200)["sale"]["sold"].as_u64();
                                assert!(
                                    shown >= Some(before),
                                    "{before} were acknowledged, and {shown:?} shown"
                                );
                                seen.reads += 1;
                            }
                        }
                    }
                    seen.hops += 1;
                    let reads = seen.reads;
                    let sold = sold.load(Ordering::SeqCst);
                    assert!(since.elapsed() < 4 * TIMEOUT, "{reads} reads and {sold} sales only");
                }
            });
        });
        restarts.join().expect("the nodes restart");
    });
    over.store(true, Ordering::SeqCst);
    seller.await.expect("the seller ends");
    println!(
        "{} of {} reads at random nodes responded while {} seats were sold",
        seen.reads,
        seen.hops,
        sold.load(Ordering::SeqCst)
    );

    // In the end, every node shows all sales.
    let total = sold.load(Ordering::SeqCst);
    for client in &clients {
        shop::eventually("all sales are shown", TIMEOUT, async || {
            let reply = client.try_get(&format!("{page}?consistency=linearizable")).await.ok()?;
            (reply.status == 200 && reply.body["sale"]["sold"].as_u64() >= Some(total))
                .then_some(())
        })
        .await;
    }
}

#[tokio::test]
async fn pages_are_compressed_and_have_the_same_etag_on_every_node() {
    let event = shop::put_on_sale(
        &coordinator(),
        &Terms { name: "The Packed Page".into(), ..Terms::free(3_000) },
    )
    .await;
    for part in 2..=3 {
        shop::put_on_sale(
            &coordinator(),
            &Terms { name: format!("The Packed Page, Part {part}"), ..Terms::free(2) },
        )
        .await;
    }

    for path in [format!("/event/{event}"), format!("/event/{event}/seat")] {
        let least = buyer(1)
            .get(&format!("{path}?consistency=linearizable"))
            .await
            .header("boxoffice-revision")
            .expect("a revision")
            .to_owned();
        let mut tags = BTreeSet::new();
        for node in 1..=3 {
            let client = Client::at(&cluster().url(node));
            let ask = |coding: &str, tag: &str| {
                let request = client.request("GET", &path).header("Boxoffice-Min-Revision", &least);
                request.header("Accept-Encoding", coding).header("If-None-Match", tag)
            };
            let plain = client.send(ask("identity", "\"no\"")).await.expect("a response");
            assert_eq!(plain.status, 200, "{}", plain.text);
            for coding in ["gzip", "zstd"] {
                let packed = ask(coding, "\"no\"").send().await.expect("a response");
                assert_eq!(
                    packed
                        .headers()
                        .get("content-encoding")
                        .map(|value| value.to_str().expect("text")),
                    Some(coding),
                    "{path}"
                );
                let tag = packed.headers()["etag"].to_str().expect("text").to_owned();
                let bytes = packed.bytes().await.expect("a body");
                assert!(
                    bytes.len() < plain.text.len() * 3 / 4,
                    "{} of {}",
                    bytes.len(),
                    plain.text.len()
                );
                assert_eq!(client.send(ask(coding, &tag)).await.expect("a response").status, 304);
                tags.insert(tag);
            }
            tags.insert(plain.header("etag").expect("a tag").to_owned());
        }
        assert_eq!(tags.len(), 3, "one tag for each coding, whatever the node: {tags:?}");
    }

    let layout =
        cluster().anonymous_client(1).get(&format!("/event/{event}")).await.expect(200)["layout"]
            .as_str()
            .expect("an id")
            .to_owned();
    let client = cluster().anonymous_client(2);
    shop::eventually("the search to find all parts", TIMEOUT, async || {
        let found = client.get("/event/search/packed?limit=50").await.expect(200);
        (found["data"].as_array().map(Vec::len) >= Some(3)).then_some(())
    })
    .await;
    for path in [
        format!("/layout/{layout}"),
        "/static/any/app.js".into(),
        "/static/any/style.css".into(),
        "/event/search/packed?limit=50&expand=venue".into(),
    ] {
        let ask = async |coding: &str| {
            client
                .request("GET", &path)
                .header("Accept-Encoding", coding)
                .send()
                .await
                .expect("a response")
        };
        let plain = ask("identity").await.bytes().await.expect("a body").len();
        let packed = ask("zstd").await;
        assert_eq!(
            packed.headers().get("content-encoding").and_then(|value| value.to_str().ok()),
            Some("zstd"),
            "{path}"
        );
        let packed = packed.bytes().await.expect("a body").len();
        assert!(packed < plain / 2, "{path}: {packed} of {plain}");
    }

    let calendar = Client::at(&cluster().url(2)).get(&format!("/event/{event}.ics")).await;
    assert!(calendar.text.contains("SUMMARY:The Packed Page\r\n"), "{}", calendar.text);
    let linked =
        Client::at(&cluster().url(3)).get(&format!("/event/{event}.jsonld")).await.expect(200);
    assert_eq!(linked["startDate"], dated("YYYY-05-01T21:30:00+02:00"), "on the clock of Berlin");
}

#[tokio::test]
async fn a_cached_page_is_never_older_than_the_revision_that_its_node_has() {
    let staff = coordinator();
    let event = shop::put_on_sale(&staff, &Terms::free(2)).await;
    let visitor = cluster().anonymous_client(2);
    let index = async |path: &str| {
        let reply = visitor.get(path).await;
        assert_eq!(reply.status, 200, "{}", reply.text);
        let revision = reply.header("boxoffice-revision").expect("a revision");
        revision.split(':').nth(1).expect("an index").parse::<u64>().expect("a number")
    };
    let prices = format!("/event/{event}/price");
    let history = format!("{prices}/history");

    // The second of each pair is another page from the same source.
    let pairs = [
        ("/event?city=Cachewick", "/venue"),
        ("/event/suggest?q=cachewick", "/event/search/cachewick"),
        (prices.as_str(), history.as_str()),
    ];
    for (cached, _) in pairs {
        index(cached).await;
    }
    shop::build_venue(&staff, 1).await;
    let _ = shop::hold(&buyer(1), &event, &[0]).await.expect(201);
    for (cached, other) in pairs {
        let reached = shop::eventually("the node to catch up", TIMEOUT, async || {
            let fresh = visitor.get(&format!("{other}?consistency=linearizable")).await;
            fresh.header("boxoffice-revision")?.split(':').nth(1)?.parse::<u64>().ok()
        })
        .await;
        assert!(index(cached).await >= reached, "{cached}");
    }
}

/// The ids of a list in its order. Each page is read from another node, and `between` is called
/// after the first page.
async fn listed(query: &str, mut between: impl AsyncFnMut()) -> Vec<String> {
    let mut found = Vec::new();
    let mut cursor = String::new();
    for page in 0_u64.. {
        let path = format!("/event?limit=2&{query}{cursor}");
        let reply = Client::at(&cluster().url(page % 3 + 1))
            .get(&format!("{path}&consistency=linearizable"))
            .await
            .expect(200);
        found.extend(reply["data"].as_array().expect("a list").iter().map(shop::id));
        match reply["next_cursor"].as_str() {
            Some(next) => cursor = format!("&cursor={next}"),
            None => break,
        }
        if page == 0 {
            between().await;
        }
    }
    found
}

#[tokio::test]
async fn lists_are_sorted_and_filtered() {
    let owner = coordinator();
    let venue = shop::build_venue(&owner, 4).await;
    let make = async |starts: &str, price: u64, category: &str| {
        let more = json!({
            "starts_at": starts,
            "category": category,
            "name": format!("{} {starts}", category.replace('o', "Ó")),
        });
        let terms = Terms { more, ..Terms::free(4).priced(price) };
        shop::id(
            &shop::post_until_done(&owner, "/event", &new_key(), &shop::event_body(&venue, &terms))
                .await
                .expect(201),
        )
    };
    let late = make(dated("YYYY-12-01T00:00:00Z"), 500, "opera").await;
    let soon = make(dated("YYYY-02-01T00:00:00Z"), 1_500, "opera").await;
    let middle = make(dated("YYYY-06-01T00:00:00Z"), 1_000, "puppets").await;
    let here = format!("venue={venue}");
    let nothing = async || {};
    assert_eq!(
        listed(&format!("{here}&sort=start"), nothing).await,
        [soon.clone(), middle.clone(), late.clone()]
    );
    assert_eq!(
        listed(&format!("{here}&sort=start&category=OPERA"), nothing).await,
        [soon.clone(), late.clone()]
    );
    assert_eq!(
        listed(&format!("{here}&sort=start&currency=EUR&min_price=600&max_price=1000"), nothing)
            .await,
        std::slice::from_ref(&middle)
    );
    assert_eq!(
        listed(dated(&format!("{here}&sort=start&from=YYYY-06-01&to=YYYY-12-01")), nothing).await,
        std::slice::from_ref(&middle)
    );
    assert_eq!(
        listed(&format!("{here}&sort=name"), nothing).await,
        [soon.clone(), late.clone(), middle.clone()]
    );

    // A new event between two pages does not change their order.
    let mut early = String::new();
    let paged = listed(&format!("{here}&sort=start"), async || {
        early = make(dated("YYYY-01-01T00:00:00Z"), 700, "mime").await
    })
    .await;
    assert_eq!(paged, [soon.clone(), middle.clone(), late.clone()]);

    // Sales raise the demand of an event, and a sold-out event is not available.
    for seat in 0..4 {
        shop::buy(&buyer(1), &late, seat).await;
    }
    let by_demand = shop::eventually("the sales are in the lists", TIMEOUT, async || {
        let found = listed(&here, nothing).await;
        (found.first() == Some(&late)).then_some(found)
    })
    .await;
    assert_eq!(by_demand.len(), 4);

    for query in ["available=true", "on_sale=true"] {
        // The numbers of the last sale follow about a second later.
        shop::eventually(query, TIMEOUT, async || {
            let found = listed(&format!("{here}&{query}&sort=start"), nothing).await;
            (found == [early.clone(), soon.clone(), middle.clone()]).then_some(())
        })
        .await;
    }

    // Views count on every node, too. There are only a few here, because many would outweigh the
    // sales.
    for node in 1..=3 {
        let _ = buyer(node).get(&format!("/event/{middle}")).await.expect(200);
    }

    let watched = shop::eventually("views are in the lists", TIMEOUT, async || {
        let found = listed(&here, nothing).await;
        (found.get(1) == Some(&middle)).then_some(found)
    })
    .await;
    assert_eq!(watched[0], late, "a few looks weigh less than four sales");

    let ids: Vec<Value> = [&late, &soon].iter().map(|id| id.as_str().into()).collect();
    shop::eventually("another node to know the classes", TIMEOUT, async || {
        let many = buyer(2).post("/event/availability", &json!({"events": ids})).await.expect(200);
        let classes: Vec<&str> = many["data"]
            .as_array()
            .expect("a list")
            .iter()
            .filter_map(|one| one["availability"].as_str())
            .collect();
        (classes == ["sold_out", "available"]).then_some(())
    })
    .await;
}

/// 5,000 yen are less than 60 euros, but more minor units.
#[tokio::test]
async fn price_filters_apply_to_one_currency() {
    let owner = coordinator();
    let venue = shop::build_venue(&owner, 4).await;
    let make = async |price: u64, currency: &str| {
        let terms = Terms {
            name: "Two Currencies".into(),
            more: json!({"currency": currency}),
            ..Terms::free(4).priced(price)
        };
        shop::id(
            &shop::post_until_done(&owner, "/event", &new_key(), &shop::event_body(&venue, &terms))
                .await
                .expect(201),
        )
    };
    let euros = make(4_000, "EUR").await;
    let yen = make(5_000, "JPY").await;
    for (filter, expected) in
        [("currency=EUR&max_price=6000", &euros), ("currency=JPY&max_price=6000", &yen)]
    {
        let filter = format!("venue={venue}&{filter}");
        assert_eq!(listed(&filter, async || {}).await, std::slice::from_ref(expected));
        shop::eventually("the search to find the same", TIMEOUT, async || {
            let found = Client::at(&cluster().url(2))
                .get(&format!("/event/search?q=currencies&{filter}"))
                .await
                .expect(200);
            let ids: Vec<String> =
                found["data"].as_array().expect("a list").iter().map(shop::id).collect();
            (ids == std::slice::from_ref(expected)).then_some(())
        })
        .await;
    }
}

#[tokio::test]
async fn the_end_of_an_event_is_in_calendars_and_moves_with_its_start() {
    let owner = coordinator();
    let venue = shop::build_venue(&owner, 4).await;
    let create = async |end: &str| {
        let body =
            shop::event_body(&venue, &Terms { more: json!({"ends_at": end}), ..Terms::free(4) });
        // A new cluster supports this only after some seconds.
        shop::eventually("a response", TIMEOUT, async || {
            Some(owner.post("/event", &body).await).filter(|reply| reply.status != 503)
        })
        .await
    };
    for wrong in [dated("YYYY-05-01T19:30:00Z"), &format!("{}-06-01T19:30:00Z", year() + 1)] {
        assert_eq!(
            create(wrong).await.problem(422, "validation_failed")["errors"][0]["pointer"],
            "/ends_at",
            "{wrong}"
        );
    }

    let made = create(dated("YYYY-05-01T22:00:00Z")).await;
    assert!(matches!(made.status, 201 | 202), "{}", made.text);
    assert_eq!(made.body["ends_at"], dated("YYYY-05-01T22:00:00Z"));
    let event = shop::id(&made.body);
    let read = async |ending: &str| {
        buyer(1).get(&format!("/event/{event}{ending}?consistency=linearizable")).await
    };
    assert!(read(".ics").await.text.contains(dated("DTEND:YYYY0501T220000Z\r\n")));
    assert_eq!(read(".jsonld").await.expect(200)["endDate"], dated("YYYY-05-02T00:00:00+02:00"));

    let moved = owner
        .post(
            &format!("/event/{event}/postpone"),
            &json!({"starts_at": dated("YYYY-12-24T18:00:00Z")}),
        )
        .await
        .expect(200);
    assert_eq!(moved["ends_at"], dated("YYYY-12-24T20:30:00Z"));
}

#[tokio::test]
async fn a_postponed_event_keeps_its_tickets_and_shows_its_previous_start() {
    let owner = coordinator();
    let event = shop::put_on_sale(&owner, &Terms::free(3)).await;
    let somebody = buyer(2);
    shop::buy(&somebody, &event, 0).await;
    let path = format!("/event/{event}/postpone");
    let moved = owner.post(&path, &json!({"starts_at": dated("YYYY-12-24T18:00:00Z")})).await;
    let revision = moved.header("boxoffice-revision").expect("a revision").to_owned();
    assert_eq!(moved.expect(200)["state"], "postponed");

    let reader = buyer(3);
    let shown = reader
        .send(
            reader
                .request("GET", &format!("/event/{event}"))
                .header("Boxoffice-Min-Revision", &revision),
        )
        .await;
    let shown = shown.expect("a response").expect(200);
    assert_eq!(
        (&shown["previous_start"], &shown["starts_local"]),
        (&json!(dated("YYYY-05-01T19:30:00Z")), &json!(dated("YYYY-12-24T19:00:00+01:00")))
    );
    assert_eq!(shop::tickets(&somebody).await.0.len(), 1);
    let again = owner.post(&path, &json!({"starts_at": dated("YYYY-12-24T18:00:00Z")})).await;
    assert_eq!(again.problem(422, "validation_failed")["errors"][0]["pointer"], "/starts_at");
}
