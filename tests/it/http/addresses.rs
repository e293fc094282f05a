//! Limits per address. Behind proxies and load balancers, clients are distinguished by their own
//! addresses. A single address gets only its share of a node's connections and of an event's seats,
//! regardless of its number of guests.

use std::net::{Ipv4Addr, SocketAddr};

use boxoffice_cluster_config::file::Limits;
use boxoffice_ledger::command::Role;
use boxoffice_tests::cluster::{Cluster, Options};
use boxoffice_tests::http::Client;
use boxoffice_tests::people::{self, PASSWORD, new_email};
use boxoffice_tests::shop::{self, Terms};
use serde_json::json;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::{TcpSocket, TcpStream};

/// The address of the test's load balancer.
const BALANCER: Ipv4Addr = Ipv4Addr::new(127, 0, 0, 2);

fn start(limits: Limits) -> Cluster {
    Cluster::start(Options::without_refill(limits)).expect("the node starts")
}

/// The statuses of `count` requests that a proxy forwards with these addresses.
async fn statuses(client: &Client, forwarded: &str, count: usize) -> Vec<u16> {
    let mut statuses = Vec::with_capacity(count);
    for _ in 0..count {
        statuses.push(
            client
                .send(client.request("GET", "/event").header("X-Forwarded-For", forwarded))
                .await
                .expect("a response")
                .status,
        );
    }
    statuses
}

#[tokio::test]
#[ignore = "campaign"]
async fn clients_behind_a_proxy_have_limits_of_their_own() {
    let cluster = start(Limits {
        address_per_minute: 60,
        proxies: vec!["127.0.0.0/8".into()],
        ..Limits::default()
    });
    let client = cluster.anonymous_client(1);
    assert_eq!(statuses(&client, "198.51.100.1", 21).await[19..], [200, 429]);
    assert_eq!(
        statuses(&client, "198.51.100.2", 10).await,
        [200; 10],
        "another client of the same proxy"
    );

    // An address that the client writes into the header itself comes before its real one, and has
    // no effect.
    assert_eq!(statuses(&client, "203.0.113.9, 198.51.100.1", 1).await, [429]);
    // The header counts only from a proxy.
    let cluster = start(Limits::default());
    let mut all = Vec::new();
    for last in 1..=60 {
        all.extend(statuses(&cluster.anonymous_client(1), &format!("198.51.100.{last}"), 10).await);
    }
    assert!(all.contains(&429));
}

/// Opens a connection from a local address.
async fn connect(node: SocketAddr, from: Ipv4Addr) -> std::io::Result<TcpStream> {
    let socket = TcpSocket::new_v4()?;
    socket.bind((from, 0).into())?;
    socket.connect(node).await
}

/// The status of `GET /event` on a connection that the load balancer opens for a client.
async fn through_the_balancer(node: SocketAddr, client: Ipv4Addr) -> std::io::Result<u16> {
    let mut stream = connect(node, BALANCER).await?;
    let mut bytes = b"\r\n\r\n\0\r\nQUIT\n\x21\x11\0\x0c".to_vec();
    bytes.extend(client.octets());
    bytes.extend([127, 0, 0, 1, 0x12, 0x34, 0, 80]);
    bytes.extend(b"GET /event HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n");
    stream.write_all(&bytes).await?;
    let mut response = Vec::new();
    stream.read_to_end(&mut response).await?;
    let response = String::from_utf8_lossy(&response);
    Ok(response.split(' ').nth(1).and_then(|status| status.parse().ok()).unwrap_or(0))
}

#[tokio::test]
#[ignore = "campaign"]
async fn the_proxy_protocol_provides_the_clients_address() {
    let proxies = vec![format!("{BALANCER}/32")];
    let cluster = start(Limits {
        address_per_minute: 60,
        proxies,
        proxy_protocol: true,
        exempt: vec!["127.0.0.1".into()],
        ..Limits::default()
    });
    let node: SocketAddr = cluster.address(1).parse().expect("an address");
    let [one, other] = [1, 2].map(|last| Ipv4Addr::new(198, 51, 100, last));
    let mut first = Vec::new();
    for _ in 0..21 {
        first.push(through_the_balancer(node, one).await.expect("a response"));
    }
    assert_eq!(first[19..], [200, 429]);
    assert_eq!(through_the_balancer(node, other).await.expect("a response"), 200);
}

#[tokio::test]
#[ignore = "campaign"]
async fn idle_connections_leave_room_for_everybody_else() {
    let cluster = start(Limits { connections_max: 300, ..Limits::default() });
    let node: SocketAddr = cluster.address(1).parse().expect("an address");
    let one = (0..400).map(|_| Ipv4Addr::new(127, 0, 9, 1));
    let many = (1..=100).flat_map(|last| [Ipv4Addr::new(127, 1, last, 1); 3]);
    let mut open = Vec::new();
    for from in one.chain(many) {
        open.push(connect(node, from).await.expect("the node listens"));
    }
    // Other clients can still connect, and the log accepts what they buy.
    let event = shop::put_on_sale(&cluster.client(1, Role::Coordinator), &Terms::free(50)).await;
    for seat in 0..20 {
        assert_eq!(cluster.anonymous_client(1).get("/healthz").await.status, 200);
        shop::buy(&cluster.client(1, Role::Customer), &event, seat).await;
    }
    drop(open);
}

/// An account with an unconfirmed e-mail address has the same limits as a guest.
#[tokio::test]
#[ignore = "campaign"]
async fn unconfirmed_accounts_of_one_address_cannot_hold_all_seats() {
    let cluster = start(Limits { proxies: vec!["127.0.0.0/8".into()], ..Limits::default() });
    let event = shop::put_on_sale(
        &cluster.client(1, Role::Coordinator),
        &Terms { per_user_limit: 8, ..Terms::free(200) },
    )
    .await;
    let visitor = cluster.anonymous_client(1);
    let mut refused = None;
    for first in (0..32).step_by(8) {
        let person = people::register(&visitor, "eve").await;
        let session = people::log_in(&visitor, &person.email, PASSWORD).await.expect(201);
        let buyer = people::as_person(&visitor, &session);
        let seats: Vec<u32> = (first..first + 8).collect();
        let asked = buyer
            .request("POST", &format!("/event/{event}/hold"))
            .header("x-forwarded-for", "198.51.100.1");
        let reply = buyer
            .send(asked.header("Idempotency-Key", new_email("key")).json(&json!({"seats": seats})))
            .await
            .expect("a response");
        if reply.status != 201 {
            let _ = reply.problem(409, "address_limit");
            refused = Some((first, buyer, person.email, seats));
            break;
        }
    }

    let (held, buyer, email, seats) = refused.expect("a limit");
    assert_eq!(held, 24, "of 200 seats");
    people::confirm(&cluster, &buyer, &email).await;
    let _ = shop::hold(&buyer, &event, &seats).await.expect(201);
}

#[tokio::test]
#[ignore = "campaign"]
async fn guests_of_one_address_do_not_hold_the_whole_house() {
    let cluster = start(Limits { proxies: vec!["127.0.0.0/8".into()], ..Limits::default() });
    let event = shop::put_on_sale(
        &cluster.client(1, Role::Coordinator),
        &Terms { per_user_limit: 4, ..Terms::free(200) },
    )
    .await;
    let visitor = cluster.anonymous_client(1);
    let hold = async |from: &str, first: u32| {
        let guest = people::guest(&visitor.at_address(from), &new_email("gus")).await;
        shop::hold(&guest, &event, &[first, first + 1, first + 2, first + 3]).await
    };
    let mut held = 0;
    for (addresses, most) in [(1, 24), (9, 60)] {
        for number in 0..20 {
            let reply = hold(&format!("198.51.100.{}", 1 + number % addresses), held).await;
            match reply.status {
                201 => held += 4,
                _ => drop(reply.problem(409, "address_limit")),
            }
        }
        assert_eq!(held, most, "of 200 seats, from {addresses} addresses of one network");
    }
    assert_eq!(hold("198.51.101.2", 100).await.status, 201, "a guest from elsewhere");
}

#[tokio::test]
#[ignore = "campaign"]
async fn doctor_warns_of_a_cdn_that_is_not_listed_as_a_proxy() {
    let cluster = start(Limits { proxies: vec!["127.0.0.1".into()], ..Limits::default() });
    let client = cluster.anonymous_client(1);
    let doctor = || String::from_utf8(cluster.command(&["doctor"]).stdout).expect("text");
    for fan in 0..100 {
        statuses(&client, &format!("10.0.{fan}.1"), 1).await;
        statuses(&client, &format!("10.0.{}.1, 198.51.100.7", fan % 19), 1).await;
    }
    assert!(!doctor().contains("limits.proxies"), "a listed proxy, and one with few clients");

    for fan in 0..100 {
        statuses(&client, &format!("10.0.{fan}.1, 203.0.113.9"), 1).await;
    }
    let report = doctor();
    let line = report.lines().find(|line| line.contains("limits.proxies")).expect("a warning");
    assert!(line.starts_with("warn") && line.contains("behind 203.0.113.9,"), "{line}");
    let status = cluster.client(1, Role::Operator).get("/status").await.expect(200);
    assert_eq!(status["problems"], json!([]), "a forged header must send no alert");
}
