//! What buyers see through real HAProxy and nginx, while nodes restart and die. The clients here
//! never repeat a request.

use std::io::Write;
use std::net::IpAddr;
use std::process::{Command, Stdio};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU32, Ordering::Relaxed};

use boxoffice_cluster_config::file::Limits;
use boxoffice_ledger::command::Role;
use boxoffice_tests::budget::{Load, permit};
use boxoffice_tests::cluster::{Cluster, Options};
use boxoffice_tests::http::{Client, Reply, TIMEOUT, new_key};
use boxoffice_tests::people;
use boxoffice_tests::ports::free_ports;
use boxoffice_tests::shop::{self, Terms};
use futures::{SinkExt, StreamExt};
use serde_json::json;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpListener;
use tokio::runtime::Runtime;
use tokio_tungstenite::WebSocketStream;
use tokio_tungstenite::tungstenite::protocol::Role::Client as AsClient;

use super::balancer::{self, Balancer};
use super::wait_until;

/// The only address that may read the metrics.
const PROMETHEUS: &str = "127.0.0.3";
/// How often a rolling restart is tried. On a busy machine, a node may be too slow for a request
/// without any fault.
const ROLLS: usize = 3;

#[test]
#[ignore = "long campaign"]
fn haproxy_hides_restarts_and_outages() {
    let _permit = permit(Load::Heavy);
    examine("haproxy");
}

#[test]
#[ignore = "long campaign"]
fn nginx_hides_restarts_and_outages_and_caches_only_what_is_public() {
    let _permit = permit(Load::Heavy);
    examine("nginx");
}

#[tokio::test]
#[ignore = "long campaign"]
async fn a_write_that_was_sent_is_never_repeated() {
    boxoffice_tests::budget::start_stopwatch();
    // One node is down. The others pass the health checks, but die before they respond to anything
    // else.
    let heard = Arc::new(AtomicU32::new(0));
    let listener = TcpListener::bind("127.0.0.1:0").await.expect("a port");
    let dying = listener.local_addr().expect("an address").to_string();
    let count = Arc::clone(&heard);
    tokio::spawn(async move {
        while let Ok((mut stream, _)) = listener.accept().await {
            let mut request = [0; 4096];
            let _ = stream.read(&mut request).await;
            if request.starts_with(b"GET /readyz") {
                let _ = stream.write_all(b"HTTP/1.1 200 OK\r\ncontent-length: 0\r\n\r\n").await;
            } else if request[0] != 0 {
                count.fetch_add(1, Relaxed);
            }
        }
    });
    let nodes = [format!("127.0.0.1:{}", free_ports(1).expect("a port")[0]), dying.clone(), dying];
    for program in
        ["haproxy", "nginx"].into_iter().filter(|program| balancer::is_installed(program))
    {
        for method in ["POST", "PATCH", "PUT", "DELETE"] {
            let balancer = Balancer::start(program, &nodes);
            // Over HTTP/2, HAProxy resets the stream, and the client itself would try again.
            let request = client_at(&balancer, "127.0.0.1")
                .request(method.parse().expect("a method"), balancer.url() + "/event/1");
            let status = request.send().await.expect("a response").status().as_u16();
            assert_eq!((status, heard.swap(0, Relaxed)), (502, 1), "{method} through {program}");
        }
    }
}

#[tokio::test]
#[ignore = "long campaign"]
async fn a_shed_read_is_repeated_at_most_once_and_keeps_its_retry_after() {
    boxoffice_tests::budget::start_stopwatch();
    let heard = Arc::new(AtomicU32::new(0));
    let shedding = async || {
        let listener = TcpListener::bind("127.0.0.1:0").await.expect("a port");
        let address = listener.local_addr().expect("an address").to_string();
        let heard = Arc::clone(&heard);
        tokio::spawn(async move {
            while let Ok((mut stream, _)) = listener.accept().await {
                let mut request = [0; 4096];
                let _ = stream.read(&mut request).await;
                let is_shed = String::from_utf8_lossy(&request).contains(" /event");
                heard.fetch_add(is_shed.into(), Relaxed);
                let status = if is_shed { "503 Overloaded\r\nretry-after: 1" } else { "200 OK" };
                let rest = "connection: close\r\ncontent-length: 0\r\n\r\n";
                let _ = stream.write_all(format!("HTTP/1.1 {status}\r\n{rest}").as_bytes()).await;
            }
        });
        address
    };
    let alive = [shedding().await, shedding().await, shedding().await];
    let dead = free_ports(2).expect("ports").into_iter().map(|port| format!("127.0.0.1:{port}"));
    let last_alive = Vec::from_iter(alive[..1].iter().cloned().chain(dead));
    for program in
        ["haproxy", "caddy", "nginx"].into_iter().filter(|one| balancer::is_installed(one))
    {
        for nodes in [&alive[..], &last_alive] {
            let balancer = Balancer::start(program, nodes);
            let client = client_at(&balancer, "127.0.0.1");
            for (method, sent_max) in [("GET", 2), ("GET", 2), ("POST", 1)].repeat(7) {
                let url = balancer.url() + "/event";
                let request = client.request(method.parse().expect("a method"), url);
                let response = request.send().await.expect("a response");
                let seen = (response.status().as_u16(), response.headers().get("retry-after"));
                let sent = heard.swap(0, Relaxed);
                let is_right = seen.0 == 503 && seen.1.is_some() && sent <= sent_max;
                assert!(
                    is_right,
                    "{method} through {program} to {nodes:?}: {seen:?}, {sent} times"
                );
            }
        }
    }
}

#[test]
#[ignore = "long campaign"]
fn no_proxy_keeps_huge_or_unfinished_headers() {
    boxoffice_tests::budget::start_stopwatch();
    let nodes = vec![format!("127.0.0.1:{}", free_ports(1).expect("a port")[0]); 3];
    let examine = |program: &str| {
        let balancer = Balancer::start(program, &nodes);
        // With -quiet, it waits until the server closes the connection.
        let is_closed_within = |seconds: u32, lines: usize| {
            let mut command = Command::new("timeout");
            command.args([&seconds.to_string(), "openssl", "s_client", "-quiet", &balancer.https]);
            let mut client = command
                .stdin(Stdio::piped())
                .stdout(Stdio::null())
                .stderr(Stdio::null())
                .spawn()
                .expect("openssl");
            let head = format!("X: {}\r\n", "x".repeat(1_000)).repeat(lines);
            let _ = write!(client.stdin.take().expect("a pipe"), "GET / HTTP/1.1\r\n{head}");
            client.wait().expect("a status").code() != Some(124)
        };
        assert!(is_closed_within(9, 30), "{program} keeps 30 kB of headers");
        assert!(!is_closed_within(1, 1), "{program} must wait for a slow phone");
        assert!(is_closed_within(30, 1), "{program} waits too long");
    };
    std::thread::scope(|scope| {
        for program in ["haproxy", "nginx", "caddy"] {
            if balancer::is_installed(program) {
                scope.spawn(move || examine(program));
            }
        }
    });
}

fn examine(program: &str) {
    if !balancer::is_installed(program) {
        return;
    }
    let limits = Limits {
        proxies: vec!["127.0.0.1".into()],
        metrics_readers: vec![PROMETHEUS.into()],
        ..Options::default().limits
    };
    let cluster =
        Cluster::start(Options { limits, ..Options::default() }).expect("the cluster starts");
    let balancer = Balancer::start(program, &[1, 2, 3].map(|node| cluster.address(node)));
    let runtime = Runtime::new().expect("a runtime");
    let coordinator = balancer.client().with_token(&cluster.new_token(Role::Coordinator).token);
    let event = runtime.block_on(shop::put_on_sale(&coordinator, &Terms::free(8_000)));
    runtime.block_on(async {
        clients_get_tls_and_keep_their_address(&balancer).await;
        a_websocket_shows_a_hold(&cluster, &balancer, &event).await;
        private_responses_are_not_shared(&balancer).await;
    });
    if program == "nginx" {
        runtime.block_on(shop::eventually("a response from the cache", TIMEOUT, async || {
            (balancer.client().get(&format!("/event/{event}")).await.header("x-cache")
                == Some("HIT"))
            .then_some(())
        }));
    }

    let mut rolls =
        (0..ROLLS).map(|_| failures_of_a_rolling_restart(&runtime, &cluster, &balancer, &event));
    assert!(rolls.any(|failures| failures == 0), "every rolling restart failed a request");
    runtime.block_on(reads_survive_the_loss_of_a_majority(&cluster, &balancer, &event, program));
}

/// A client at this address that speaks only HTTP/1.1, and follows no redirect.
fn client_at(balancer: &Balancer, address: &str) -> reqwest::Client {
    boxoffice_tls::install();
    let ca = reqwest::Certificate::from_pem(&std::fs::read(&balancer.ca).expect("the CA"))
        .expect("a certificate");
    let builder = reqwest::Client::builder()
        .no_proxy()
        .http1_only()
        .redirect(reqwest::redirect::Policy::none())
        .tls_certs_only([ca]);
    builder.local_address(address.parse::<IpAddr>().expect("an address")).build().expect("a client")
}

async fn clients_get_tls_and_keep_their_address(balancer: &Balancer) {
    let status = async |from: &str, url: String| {
        let request = client_at(balancer, from).get(url).header("X-Forwarded-For", PROMETHEUS);
        request.send().await.expect("a response").status().as_u16()
    };
    assert_eq!(status("127.0.0.2", format!("http://{}/", balancer.http)).await, 308);
    assert_eq!(status(PROMETHEUS, format!("{}/metrics", balancer.url())).await, 200);
    assert_eq!(
        status("127.0.0.2", format!("{}/metrics", balancer.url())).await,
        401,
        "the header is forged"
    );
}

async fn a_websocket_shows_a_hold(cluster: &Cluster, balancer: &Balancer, event: &str) {
    let request =
        client_at(balancer, "127.0.0.2").get(format!("{}/event/{event}/seat/live", balancer.url()));
    let headers = [
        ("Connection", "Upgrade"),
        ("Upgrade", "websocket"),
        ("Origin", &balancer.url()),
        ("Sec-WebSocket-Version", "13"),
        ("Sec-WebSocket-Key", "dGhlIHNhbXBsZSBub25jZQ=="),
        ("Sec-WebSocket-Protocol", "boxoffice.seat.v1"),
    ];
    let response = headers
        .iter()
        .fold(request, |request, (name, value)| request.header(*name, *value))
        .send()
        .await
        .expect("a response");
    assert_eq!(response.status(), 101);

    let mut socket = WebSocketStream::from_raw_socket(
        response.upgrade().await.expect("an upgrade"),
        AsClient,
        None,
    )
    .await;
    socket.send(r#"{"type":"subscribe"}"#.into()).await.expect("it is sent");
    let mut wait_for = async |kind: &str| {
        let mut next = async || {
            tokio::time::timeout(TIMEOUT, socket.next())
                .await
                .expect(kind)
                .expect("an open socket")
                .expect("a message")
        };
        while !next().await.to_string().contains(kind) {}
    };
    wait_for("snapshot").await;
    let _ = shop::hold(&cluster.client(1, Role::Customer), event, &[0]).await.expect(201);
    wait_for("delta").await;
}

async fn private_responses_are_not_shared(balancer: &Balancer) {
    let visitor = balancer.client();
    for name in ["ada", "bob"] {
        let person = people::register(&visitor, name).await;
        let session = visitor
            .post("/session", &json!({"email": person.email, "password": people::PASSWORD}))
            .await;
        let cookies = session
            .headers
            .get_all("set-cookie")
            .iter()
            .filter_map(|cookie| cookie.to_str().ok()?.split(';').next());
        let by_cookie = visitor
            .request("GET", "/user")
            .header("Cookie", cookies.collect::<Vec<_>>().join("; "));
        assert_eq!(
            visitor.send(by_cookie).await.expect("a response").expect(200)["email"],
            person.email
        );
        let session = people::log_in(&visitor, &person.email, people::PASSWORD).await.expect(201);
        assert_eq!(
            people::as_person(&visitor, &session).get("/user").await.expect(200)["email"],
            person.email
        );
        assert_eq!(visitor.get("/user").await.status, 401);
    }
}

/// Restarts one node after the other while people buy. Returns how many requests the nodes could
/// not decide in time.
fn failures_of_a_rolling_restart(
    runtime: &Runtime,
    cluster: &Cluster,
    balancer: &Balancer,
    event: &str,
) -> u32 {
    let enough = AtomicBool::new(false);
    let bought = AtomicU32::new(0);
    let failures = AtomicU32::new(0);
    let buy_on = async |buyer: Client| {
        let succeeded = |reply: reqwest::Result<Reply>| {
            let reply = reply.expect("a response");
            assert!(reply.status < 300 || reply.is_undecided(), "{} {}", reply.status, reply.text);
            if reply.is_undecided() {
                eprintln!("failed: {}", reply.text);
                failures.fetch_add(1, Relaxed);
            }
            (reply.status < 300).then_some(reply.body)
        };
        while !enough.load(Relaxed) {
            succeeded(buyer.try_get(&format!("/event/{event}")).await);
            let hold = async || {
                let held = buyer
                    .try_post(
                        &format!("/event/{event}/hold"),
                        &new_key(),
                        &json!({"best": {"quantity": 1}}),
                    )
                    .await;
                succeeded(held).map(|hold| format!("/event/{event}/hold/{}", shop::id(&hold)))
            };
            let Some(released) = hold().await else { continue };
            succeeded(buyer.send_once(buyer.request("DELETE", &released)).await);
            let Some(paid) = hold().await else { continue };
            succeeded(buyer.try_post(&format!("{paid}/pay"), &new_key(), &json!({})).await);
            bought.fetch_add(1, Relaxed);
            tokio::time::sleep(std::time::Duration::from_millis(50)).await;
        }
    };
    std::thread::scope(|scope| {
        let buyers = [(); 3].map(|()| {
            buy_on(balancer.client().with_token(&cluster.new_token(Role::Customer).token))
        });
        let operator = scope.spawn(|| {
            let progress = || {
                let wanted = bought.load(Relaxed) + 10;
                wait_until("purchases", || bought.load(Relaxed) >= wanted);
            };
            for node in 1..=3 {
                progress();
                cluster.stop(node).expect("it stops in order");
                cluster.spawn(node).expect("it starts");
                cluster.wait_ready().expect("it gets ready");
            }
            progress();
        });
        let end = shop::eventually("the last restart", TIMEOUT * 3, async || {
            operator.is_finished().then(|| enough.store(true, Relaxed))
        });
        runtime.block_on(futures::future::join(futures::future::join_all(buyers), end));
    });
    failures.into_inner()
}

async fn reads_survive_the_loss_of_a_majority(
    cluster: &Cluster,
    balancer: &Balancer,
    event: &str,
    program: &str,
) {
    let visitor = balancer.client();
    let buyer = visitor.with_token(&cluster.new_token(Role::Customer).token);
    // The token keeps the cache out of it.
    let read = async || {
        for path in
            [format!("/event/{event}"), "/event".to_owned(), "/event/search/test".to_owned()]
        {
            for client in [&visitor, &buyer] {
                let _ = client.try_get(&path).await.expect("a response").expect(200);
            }
        }
    };
    let fallbacks = || balancer.daemon.log().matches("Running on backup").count();
    let before = fallbacks();
    cluster.kill(1);
    cluster.kill(2);
    shop::eventually("the last node to be given up for bookings", TIMEOUT, async || {
        read().await;
        (!cluster.is_ready(3) && (program == "nginx" || fallbacks() > before)).then_some(())
    })
    .await;
    for _ in 0..2 {
        assert!(
            buyer
                .try_get(&format!("/event/{event}?consistency=linearizable"))
                .await
                .expect("a response")
                .status
                >= 500
        );
        read().await;
    }

    let refused = buyer
        .try_post(&format!("/event/{event}/hold"), &new_key(), &json!({"best": {"quantity": 1}}))
        .await;
    let _ = refused.expect("a response").problem(503, "no_quorum");
}
