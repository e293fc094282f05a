//! The payment adapter against the sandbox provider over real connections: every payment method, crashes, random faults, webhooks.

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::{Duration, Instant};

use boxoffice_ledger::command::Role;
use boxoffice_ledger::ids::{AttemptId, EventId, OrderId, RefundId, Slot};
use boxoffice_ledger::money::{Currency, Money};
use boxoffice_node::payment::pacer::Pacer;
use boxoffice_node::payment::stripe::{Access, StripeProvider};
use boxoffice_node::payment::webhook::{Inbox, Received, Subject};
use boxoffice_node::payment::{Charge, NoResponse, PaymentProvider, ProviderAttempt, ProviderRefundStatus, ProviderStatus};
use boxoffice_tests::binary;
use boxoffice_tests::cluster::{Cluster, Options};
use boxoffice_tests::http::TIMEOUT;
use boxoffice_tests::provider::Provider;
use boxoffice_tests::receiver::{Message, Receiver};
use boxoffice_tests::shop::{self, Terms};
use serde_json::json;

const TOTAL: u64 = 2_500;

struct Bench {
    _folder: tempfile::TempDir,
    provider: Provider,
    pacer: Arc<Pacer>,
    stripe: StripeProvider,
}

fn bench(webhooks: Vec<String>) -> Bench {
    let folder = tempfile::Builder::new().prefix("provider-").tempdir_in(binary::scratch()).expect("a folder");
    let since = Instant::now();
    let provider = Provider::start(folder.path(), webhooks).expect("the provider starts");
    println!("the provider started in {:?}", since.elapsed());
    let pacer = Arc::new(Pacer::new(None));
    let stripe = adapter(&provider, provider.key(), &pacer);
    Bench { _folder: folder, provider, pacer, stripe }
}

fn adapter(provider: &Provider, key: &str, pacer: &Arc<Pacer>) -> StripeProvider {
    StripeProvider::new(Access {
        base_url: provider.url(),
        key: key.to_owned(),
        webhook_secrets: vec![provider.webhook_secret().to_owned()],
        return_url: "http://127.0.0.1/back".into(),
        cluster: "test".into(),
        pacer: Arc::clone(pacer),
    })
    .expect("an adapter")
}

fn charge(number: u128, method: &str) -> Charge {
    Charge {
        attempt: AttemptId::new(1, Slot::new(7), number),
        order: OrderId::for_tickets(1, Slot::new(7), number << 16),
        event: EventId::new(1, Slot::new(7), 1),
        total: Money { amount: TOTAL, currency: Currency::parse("EUR").expect("a currency") },
        method: method.to_owned(),
        reference: None,
    }
}

fn declined(code: &str) -> ProviderStatus {
    ProviderStatus::Declined { code: code.into() }
}

const AUTHORIZED: ProviderStatus = ProviderStatus::Authorized { amount: TOTAL };
const CAPTURED: ProviderStatus = ProviderStatus::Captured { amount: TOTAL, refunded: 0 };

impl Bench {
    /// Polls a payment until it is decided.
    async fn decided(&self, charge: &Charge) -> ProviderStatus {
        shop::eventually("a decision of the provider", TIMEOUT, async || match self.stripe.fetch_state(charge).await {
            Ok((ProviderStatus::Processing, _)) | Err(NoResponse) => None,
            Ok((standing, _)) => Some(standing),
        })
        .await
    }

    async fn captured(&self, charge: &Charge) -> ProviderStatus {
        shop::eventually("a capture", TIMEOUT, async || self.stripe.capture(charge).await.ok()).await
    }
}

#[tokio::test]
async fn each_payment_method_has_its_result() {
    let bench = bench(Vec::new());
    let fates = [
        ("pm_test_ok", AUTHORIZED),
        ("pm_card_visa", AUTHORIZED),
        ("pm_test_declined", declined("generic_decline")),
        ("pm_test_insufficient_funds", declined("insufficient_funds")),
        ("pm_test_expired_card", declined("expired_card")),
        ("pm_unheard_of", declined("resource_missing")),
        ("pm_test_duplicate_webhook", AUTHORIZED),
        ("pm_test_dispute", AUTHORIZED),
        ("pm_test_processing", ProviderStatus::Processing),
    ];
    for (number, (method, fate)) in fates.into_iter().enumerate() {
        let charge = charge(number as u128, method);
        let (standing, reference) = bench.stripe.authorize(&charge).await.expect("a response");
        assert_eq!(standing, fate, "{method}");
        assert_eq!(reference.is_empty(), method == "pm_unheard_of");
        // A repeated call, with or without the reference, has the same result. A payment in progress may be decided by then.
        let is_same = |(standing, known): ProviderAttempt| {
            known == reference && (standing == fate || (fate == ProviderStatus::Processing && standing == AUTHORIZED))
        };
        assert!(bench.stripe.authorize(&charge).await.is_ok_and(is_same), "{method}");
        if !reference.is_empty() {
            let known = Charge { reference: Some(reference.clone()), ..charge.clone() };
            assert!(bench.stripe.fetch_state(&known).await.is_ok_and(is_same), "{method}");
            let origin = bench.stripe.origin(&reference).await.expect("a response").expect("it is ours");
            assert_eq!((origin.attempt, origin.order, origin.event), (charge.attempt, charge.order, charge.event));
        }
    }
    assert_eq!(bench.decided(&charge(8, "pm_test_processing")).await, AUTHORIZED);
    assert_eq!(bench.provider.ledger().await.len(), 8, "one intent an attempt");
    assert_eq!(bench.stripe.origin("pi_none").await, Ok(None));
}

#[tokio::test]
async fn payments_are_captured_and_refunded_only_once() {
    let bench = bench(Vec::new());
    let (stripe, paid) = (&bench.stripe, charge(1, "pm_test_ok"));
    for _ in 0..2 {
        assert_eq!(stripe.capture(&paid).await, Ok(CAPTURED));
    }
    assert_eq!(stripe.cancel(&paid).await, Ok(CAPTURED), "a capture that won stays");
    for (refund, amount, standing) in [
        (RefundId(1), 1_000, ProviderRefundStatus::Done),
        (RefundId(1), 1_000, ProviderRefundStatus::Done),
        (RefundId(2), 1_501, ProviderRefundStatus::Failed { code: "amount_too_large".into() }),
        (RefundId(3), 1_500, ProviderRefundStatus::Done),
        (RefundId(4), 1, ProviderRefundStatus::Failed { code: "charge_already_refunded".into() }),
    ] {
        assert_eq!(stripe.refund(&paid, refund, amount).await, Ok(standing), "{refund}");
    }
    assert_eq!(bench.decided(&paid).await, ProviderStatus::Captured { amount: TOTAL, refunded: TOTAL });

    let unwanted = charge(2, "pm_test_ok");
    for _ in 0..2 {
        assert_eq!(stripe.cancel(&unwanted).await, Ok(ProviderStatus::Cancelled));
    }
    assert_eq!(stripe.capture(&unwanted).await, Ok(ProviderStatus::Cancelled));
    assert_eq!(stripe.capture(&charge(3, "pm_test_capture_fails")).await, Ok(ProviderStatus::Cancelled));
    assert_eq!(stripe.capture(&charge(4, "pm_test_declined")).await, Ok(declined("generic_decline")));

    let stubborn = charge(5, "pm_test_refund_fails");
    assert_eq!(stripe.capture(&stubborn).await, Ok(CAPTURED));
    assert!(matches!(stripe.refund(&stubborn, RefundId(5), TOTAL).await, Ok(ProviderRefundStatus::Failed { .. })));
    let slow = charge(6, "pm_test_refund_pending");
    assert_eq!(stripe.capture(&slow).await, Ok(CAPTURED));
    assert_eq!(stripe.refund(&slow, RefundId(6), TOTAL).await, Ok(ProviderRefundStatus::Pending));
    shop::eventually("the refund", TIMEOUT, async || {
        (stripe.refund(&slow, RefundId(6), TOTAL).await == Ok(ProviderRefundStatus::Done)).then_some(())
    })
    .await;
    let ledger = bench.provider.ledger().await;
    let sum = |name: &str| ledger.iter().map(|line| line[name].as_u64().expect("an amount")).sum::<u64>();
    assert_eq!((ledger.len(), sum("captured"), sum("refunded"), sum("reserved")), (6, 3 * TOTAL, 2 * TOTAL, 0));
}

#[tokio::test]
async fn payments_and_refunds_have_amounts_that_stripe_accepts() {
    let bench = bench(Vec::new());
    let money = |amount, code| Money { amount, currency: Currency::parse(code).expect("a currency") };
    for (number, total, code) in [
        (1, money(5_000, "GHS"), "invalid_currency"),
        (2, money(49, "EUR"), "amount_too_small"),
        (3, money(100_000_000, "EUR"), "amount_too_large"),
    ] {
        let refused = Charge { total, ..charge(number, "pm_test_ok") };
        assert_eq!(bench.stripe.authorize(&refused).await, Ok((declined(code), String::new())), "{total}");
    }
    assert!(bench.provider.ledger().await.is_empty());
    for (number, total, refund, refunded) in [
        (4, money(3_500, "JPY"), 1, 1),
        (5, money(50_000, "UGX"), 5, 5),
        (6, money(990, "ISK"), 7, 7),
        (7, money(500_000, "MGA"), 133_333, 133_300),
        (8, money(20_000, "KWD"), 13_333, 13_330),
    ] {
        let paid = Charge { total, ..charge(number, "pm_test_ok") };
        let captured = ProviderStatus::Captured { amount: total.amount, refunded: 0 };
        assert_eq!(bench.stripe.capture(&paid).await, Ok(captured), "{total}");
        assert_eq!(bench.stripe.refund(&paid, RefundId(number), refund).await, Ok(ProviderRefundStatus::Done), "{total}");
        assert_eq!(bench.decided(&paid).await, ProviderStatus::Captured { amount: total.amount, refunded }, "{total}");
    }
}

#[tokio::test]
async fn the_buyer_accepts_declines_or_abandons_a_payment() {
    let bench = bench(Vec::new());
    for (number, word, after) in
        [(1, Some(true), AUTHORIZED), (2, Some(false), declined("authentication_required")), (3, None, ProviderStatus::Cancelled)]
    {
        let asked = charge(number, "pm_test_3ds");
        let Ok((ProviderStatus::RequiresAction { url }, _)) = bench.stripe.authorize(&asked).await else {
            panic!("no action is asked for")
        };
        match word {
            Some(accepts) => {
                let back = bench.provider.act(&url, accepts).await;
                assert_eq!(back.status, 303);
                assert!(back.header("location").is_some_and(|target| target.starts_with("http://127.0.0.1/back?payment_intent=")));
                assert_eq!(bench.stripe.authorize(&asked).await.map(|(standing, _)| standing), Ok(after));
            }
            None => assert_eq!(bench.stripe.cancel(&asked).await, Ok(after)),
        }
        assert_eq!(bench.provider.act(&url, true).await.status, 409, "the page is closed");
    }
}

#[tokio::test]
async fn a_payment_without_a_response_is_found_later() {
    let bench = bench(Vec::new());
    let lost = charge(1, "pm_test_lost_answer");
    assert_eq!(bench.stripe.authorize(&lost).await, Err(NoResponse));
    assert_eq!(bench.stripe.authorize(&lost).await.map(|(standing, _)| standing), Ok(AUTHORIZED));

    let slow = charge(2, "pm_test_slow");
    let since = Instant::now();
    assert_eq!(bench.stripe.authorize(&slow).await, Err(NoResponse));
    // The provider would respond after 30 s, so the adapter must have given up before.
    let waited = since.elapsed();
    println!("given up after {waited:?}");
    assert!(waited >= Duration::from_secs(9), "it is given up after 10 s: {waited:?}");
    assert_eq!(bench.stripe.fetch_state(&slow).await.map(|(standing, _)| standing), Ok(AUTHORIZED));

    let stranger = adapter(&bench.provider, "sk_wrong", &bench.pacer);
    assert_eq!(stranger.authorize(&charge(3, "pm_test_ok")).await, Err(NoResponse), "a wrong key says nothing about the attempt");
    bench.provider.start_outage(Duration::from_secs(3600)).await;
    assert_eq!(bench.stripe.authorize(&charge(4, "pm_test_ok")).await, Err(NoResponse));
    bench.provider.kill();
    assert_eq!(bench.stripe.fetch_state(&lost).await, Err(NoResponse));
    bench.provider.spawn().expect("it starts again");
    bench.provider.start_outage(Duration::from_secs(1)).await;
    assert_eq!(bench.decided(&charge(4, "pm_test_ok")).await, AUTHORIZED, "it comes back by itself");
    assert_eq!(bench.provider.ledger().await.len(), 3);
}

#[tokio::test]
async fn a_payment_that_is_refused_for_the_rate_succeeds_later() {
    let bench = bench(Vec::new());
    let paid = charge(1, "pm_test_ok");
    bench.provider.set_faults(&json!({"too_many": 1.0})).await;
    assert_eq!(bench.stripe.authorize(&paid).await, Err(NoResponse));
    assert_eq!(bench.pacer.limited(), (1, 0), "fewer people are let in from queues");
    bench.provider.set_faults(&json!({})).await;
    assert_eq!(bench.stripe.capture(&paid).await, Ok(CAPTURED));
    assert_eq!(bench.pacer.limited(), (1, 0));
}

#[tokio::test]
async fn an_attempt_with_changed_parameters_is_found_by_its_metadata() {
    let bench = bench(Vec::new());
    let first = charge(1, "pm_test_ok");
    let seen = bench.stripe.authorize(&first).await.expect("a response");
    let changed = Charge { method: "pm_card_visa".into(), ..first };
    assert_eq!(bench.stripe.fetch_state(&changed).await, Ok(seen));
    assert_eq!(bench.provider.ledger().await.len(), 1);
}

/// Payments during repeated crashes of the provider, which also loses some responses. Each must be captured exactly once.
#[tokio::test]
async fn crashes_and_faults_neither_lose_nor_repeat_a_payment() {
    const ATTEMPTS: u128 = 60;
    let bench = bench(Vec::new());
    bench.provider.set_faults(&json!({"lost_answer": 0.1, "lost_request": 0.1, "down": 0.1, "slow": 0.1, "slow_ms": 50, "seed": 7})).await;
    let captured = AtomicU64::new(0);
    let pay = async |numbers: std::ops::Range<u128>| {
        for number in numbers {
            let charge = charge(number, "pm_test_ok");
            assert_eq!(bench.decided(&charge).await, AUTHORIZED);
            assert_eq!(bench.captured(&charge).await, CAPTURED);
            captured.fetch_add(1, Ordering::Relaxed);
        }
    };
    // The provider is killed each time some more payments are complete, while others are in progress.
    let kills = async {
        for round in 1..10 {
            let is_time = async || (captured.load(Ordering::Relaxed) >= 6 * round).then_some(());
            shop::eventually("attempts that get through", TIMEOUT, is_time).await;
            bench.provider.kill();
            bench.provider.spawn().expect("it starts again");
        }
    };
    tokio::join!(pay(0..20), pay(20..40), pay(40..ATTEMPTS), kills);
    bench.provider.set_faults(&json!({})).await;
    let ledger = bench.provider.ledger().await;
    assert_eq!(ledger.len() as u128, ATTEMPTS, "one intent an attempt");
    assert!(ledger.iter().all(|line| line["captured"] == TOTAL && line["reserved"] == 0));
}

#[tokio::test]
async fn random_faults_repeat_with_their_seed() {
    let mut runs = Vec::new();
    for seed in [3, 3, 4] {
        let bench = bench(Vec::new());
        bench.provider.set_faults(&json!({"decline": 0.3, "lost_answer": 0.2, "seed": seed})).await;
        let mut run = Vec::new();
        for number in 0..30 {
            run.push(bench.stripe.authorize(&charge(number, "pm_test_ok")).await.map(|(standing, _)| standing));
        }
        runs.push(run);
    }
    assert_eq!(runs[0], runs[1]);
    assert_ne!(runs[0], runs[2]);
    assert!(runs[0].contains(&Err(NoResponse)) && runs[0].contains(&Ok(AUTHORIZED)));
}

/// The content of the accepted events, each event once. Verifies their signatures.
fn accepted(receiver: &Receiver, inbox: &Inbox) -> Vec<Subject> {
    let now_s = std::time::SystemTime::now().duration_since(std::time::UNIX_EPOCH).expect("a time").as_secs();
    let read = |message: Message| match inbox.receive(message.body.as_bytes(), message.header("stripe-signature"), now_s) {
        Ok(Received::Fresh(event)) => event.about,
        other => panic!("{other:?}"),
    };
    receiver.accepted().into_iter().map(read).collect()
}

#[tokio::test]
async fn webhooks_are_signed_and_repeated_until_accepted_even_after_a_crash() {
    let receiver = Receiver::start(503).await.expect("a receiver");
    let bench = bench(vec![receiver.url().to_owned()]);
    let inbox = Inbox::new(vec!["an older one".into(), bench.provider.webhook_secret().to_owned()], "test".into());
    let doubled = charge(1, "pm_test_duplicate_webhook");
    let _ = bench.stripe.authorize(&doubled).await.expect("a response");
    bench.provider.kill();
    let before = receiver.requests().len();
    bench.provider.spawn().expect("it starts again");
    let is_repeated = async || (receiver.requests().len() >= before + 2).then_some(());
    shop::eventually("refused events to be sent again", TIMEOUT, is_repeated).await;
    receiver.set_status(200);
    let copies = async || (receiver.requests().iter().filter(|message| message.taken).count() >= 2).then_some(());
    shop::eventually("both copies of the event", TIMEOUT, copies).await;
    assert_eq!(accepted(&receiver, &inbox), [Subject::Attempt(AUTHORIZED)]);

    let disputed = charge(3, "pm_test_dispute");
    assert_eq!(bench.stripe.capture(&disputed).await, Ok(CAPTURED));
    let abouts =
        shop::eventually("three more events", TIMEOUT, async || Some(accepted(&receiver, &inbox)).filter(|abouts| abouts.len() == 4)).await;
    assert!(abouts[1..].contains(&Subject::Attempt(AUTHORIZED)) && abouts[1..].contains(&Subject::Attempt(CAPTURED)), "{abouts:?}");
    assert!(abouts.iter().any(|about| matches!(about, Subject::Dispute { amount: TOTAL, .. })), "{abouts:?}");
}

#[tokio::test]
async fn a_cluster_without_a_provider_sells_free_tickets() {
    let cluster = Cluster::start(Options { takes_payments: false, nodes: 1, ..Options::default() }).expect("the cluster starts");
    let coordinator = cluster.client(1, Role::Coordinator);
    let buyer = cluster.client(1, Role::Customer);
    let free = shop::put_on_sale(&coordinator, &Terms::free(1)).await;
    shop::buy(&buyer, &free, 0).await;
    let priced = shop::put_on_sale(&coordinator, &Terms::free(1).priced(1_000)).await;
    let held = shop::hold(&buyer, &priced, &[0]).await.expect(201);
    let _ = shop::pay(&buyer, &priced, &shop::id(&held)).await.problem(503, "payments_unavailable");
    let hold = buyer.get(&format!("/event/{priced}/hold/{}", shop::id(&held))).await.expect(200);
    assert_eq!(hold["state"], "active", "nothing is pinned");
}
