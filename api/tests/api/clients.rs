//! The typed client against the real server, and with nodes that are down or drop connections.

use boxoffice_api::backend::{Failure, Freshness};
use boxoffice_api::client::{Client, ClientError, Paid};
use boxoffice_ledger::command::Role;
use boxoffice_ledger::ids::PersonId;
use boxoffice_ledger::states::SeatState;
use tokio::net::TcpListener;

use super::fake::{event_id, plan_hash};
use super::harness::config;
use super::server::sockets::Server;

fn client(server: &Server) -> Client {
    Client::new(vec![server.url()], None).unwrap()
}

#[tokio::test]
async fn the_client_buys_tickets() {
    let server = Server::start(config()).await;
    let client = client(&server);
    let account =
        serde_json::json!({"email": "ada@example.org", "name": "Ada", "password": "correct horse"});
    client.post("/user", &account, "k0").await.unwrap();
    let session = client.log_in("ada@example.org", "correct horse", None).await.unwrap();
    assert_eq!((session.expires_in, session.user.email.as_str()), (900, "ada@example.org"));
    let user = client.with_token(&session.access_token);
    let event = user.search("radio & co").await.unwrap().data.remove(0);
    assert_eq!((event.id.clone(), event.layout), (event_id().to_string(), plan_hash().to_string()));
    assert_eq!(
        user.event(&event.id).await.unwrap().sale.unwrap().from_price.unwrap().amount,
        9_900
    );

    let hold = user.hold(&event.id, &[2, 3], "k1").await.unwrap();
    assert_eq!(hold.revision.as_deref(), Some("3:102"));
    assert_eq!(user.hold(&event.id, &[2, 3], "k1").await.unwrap().id, hold.id);
    let states = user.seats(&event.id).await.unwrap().unpack().unwrap();
    assert_eq!((states[1], states[2], states[3], states.len()), (0, 1, 1, 20));
    match user.hold(&event.id, &[3], "k2").await.unwrap_err() {
        ClientError::Refused { status, code, problem, .. } => {
            assert_eq!(
                (status, code.as_str(), problem["conflicts"][0]["seat"].as_str()),
                (409, "seat_unavailable", Some("A-1-4"))
            );
        }
        other => panic!("{other}"),
    }
    let pending = user.pay(&event.id, &hold.id, "slow", "k4").await.unwrap();
    assert!(matches!(&pending, Paid::Hold(hold) if hold.state == "paying"), "{pending:?}");
    let Paid::Order(order) = user.pay(&event.id, &hold.id, "pm_card_visa", "k5").await.unwrap()
    else {
        panic!("it is paid")
    };
    assert_eq!((order.receipt.as_deref(), order.tickets.len()), (Some("000001-17"), 2));
    user.release(&event.id, &hold.id, "k7").await.unwrap();
}

#[tokio::test]
async fn coordinators_and_operators_have_their_calls() {
    let server = Server::start(config()).await;
    let staff = client(&server).with_token(&server.app.token(Role::Admin, 9));
    let venue = staff.create_venue("Hall", "Berlin", "DE", "Europe/Berlin", "k1").await.unwrap();
    assert_eq!(staff.order_plan(&venue, "bowl", "B", 2_000, "k2").await.unwrap().levels, 2);
    staff.create_performer("X", "", "k3").await.unwrap();
    assert_eq!(staff.digest(3, Some(50)).await.unwrap().index, 50);
    assert_eq!(staff.status().await.unwrap().groups[0].role, "leader");
    assert!(staff.is_ready().await);

    let stranger = client(&server).status().await.unwrap_err();
    assert!(
        matches!(
            &stranger,
            ClientError::Refused { status: 401, code, .. } if code == "unauthenticated"
        ),
        "{stranger}"
    );
}

#[tokio::test]
async fn a_retry_at_another_node_has_the_same_key() {
    let server = Server::start(config()).await;
    let gone = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let gone_url = format!("http://{}", gone.local_addr().unwrap());
    drop(gone);
    let cutter = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let cutter_url = format!("http://{}", cutter.local_addr().unwrap());
    tokio::spawn(async move { while cutter.accept().await.is_ok() {} });
    let token = Some(server.app.token(Role::Customer, 1));
    let event = event_id().to_string();
    let client =
        Client::new(vec![gone_url.clone(), cutter_url.clone(), server.url()], token.clone())
            .unwrap();
    assert_eq!(client.hold(&event, &[1], "k").await.unwrap().seats[0].index, 1);
    assert_eq!(server.app.fake.inner.lock().seats[1], SeatState::Held);

    let nobody = Client::new(vec![gone_url.clone()], token.clone()).unwrap();
    let error = nobody.hold(&event, &[1], "k").await.unwrap_err();
    assert!(matches!(error, ClientError::Unavailable(_)), "{error}");
    // The last attempt got no connection, but an earlier one may have been executed.
    let cut = Client::new(vec![cutter_url, gone_url], token).unwrap();
    let error = cut.hold(&event, &[1], "k").await.unwrap_err();
    assert!(matches!(error, ClientError::Unknown), "{error}");
}

#[tokio::test]
async fn unknown_and_definite_failures_are_told_apart() {
    let server = Server::start(config()).await;
    let user = client(&server).with_token(&server.app.token(Role::Customer, 1));
    let event = event_id().to_string();
    user.hold(&event, &[0], "k0").await.unwrap();
    server.app.fake.fail(Some(Failure::Unknown));
    assert!(matches!(user.hold(&event, &[1], "k1").await.unwrap_err(), ClientError::Unknown));
    server.app.fake.fail(Some(Failure::NoQuorum(1)));
    let definite = user.hold(&event, &[1], "k1").await.unwrap_err();
    assert!(
        matches!(&definite, ClientError::Refused { status: 503, code, .. } if code == "no_quorum"),
        "{definite}"
    );

    // The client retries until the server recovers.
    let held = tokio::spawn(async move { user.hold(&event, &[2], "k2").await });
    tokio::task::yield_now().await;
    server.app.fake.fail(None);
    assert_eq!(held.await.unwrap().unwrap().seats[0].index, 2);
}

#[tokio::test]
async fn the_record_of_a_queue_is_downloaded() {
    let server = Server::start(config()).await;
    server.app.fake.inner.lock().index = 1;
    let arrived = std::cell::Cell::new((0, 0));
    let client = client(&server);
    let event = event_id().to_string();
    let keys = client.queue_keys().await.unwrap();
    let record = client
        .queue_record(&event, &keys, Vec::new(), |people, of| arrived.set((people, of)))
        .await
        .unwrap();
    assert_eq!((record.state.count, record.state.threshold), (1, 0x00a1_f3c2_5b7e_9d04));
    assert_eq!(
        (record.people, arrived.get()),
        (vec![PersonId(u128::from_be_bytes([5; 16]))], (1, 1))
    );
    assert_eq!(
        server.app.fake.inner.lock().freshness,
        Some(Freshness::Linearizable),
        "the draw is not older than the entries"
    );

    let other_keys = serde_json::from_value(serde_json::json!({"keys": []})).unwrap();
    let error = client
        .queue_record(&event, &other_keys, Vec::new(), |_, _| ())
        .await
        .unwrap_err()
        .to_string();
    assert!(error.contains("names a key that the cluster does not publish"), "{error}");
}

#[tokio::test]
async fn only_the_exact_text_about_this_queue_is_evidence() {
    use boxoffice_ledger::catalog::KeyEpoch;

    use boxoffice_api::client::{Saved, SignatureError};

    let server = Server::start(config()).await;
    let client = client(&server);
    let event = event_id().to_string();
    for (path, is_state) in [("queue", true), ("queue/draw", false)] {
        let text = String::from_utf8(
            client.get_bytes(&format!("/event/{event}/{path}")).await.unwrap().into(),
        )
        .unwrap();
        let tokens = &server.app.api.state().tokens;
        tokens
            .use_keys(None, &[KeyEpoch { number: 7 + u32::from(is_state), ..KeyEpoch::default() }])
            .unwrap();
        let keys: boxoffice_api::client::QueueKeys =
            serde_json::from_value(serde_json::json!({"keys": tokens.public_keys()})).unwrap();
        let read = |event: &str, text: &str| {
            keys.read_saved(event, text.as_bytes()).map(|saved| matches!(saved, Saved::State(_)))
        };
        assert_eq!(
            read(&event, &format!("{text}\n")),
            Ok(is_state),
            "also after a rotation of the keys for tokens"
        );
        assert_eq!(read("evt_other", &text), Err(SignatureError::OtherEvent));
        assert_eq!(
            read(&event, &text.replace("\"incarnation\":", "\"incarnation\":1")),
            Err(SignatureError::Wrong)
        );
        assert_eq!(
            read(&event, &text.replace("\"signature\":\"", "\"signature\":\"0")),
            Err(SignatureError::UnknownKey)
        );
        assert_eq!(
            read(&event, &format!("{},\"count\":7}}", &text[..text.len() - 1])),
            Err(SignatureError::Missing)
        );
    }
}
