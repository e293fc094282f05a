//! The payment adapter against the sandbox provider over real connections: every payment method,
//! crashes, random faults, webhooks.

mod paypal;

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::{Duration, Instant};

use boxoffice_cluster_config::payment::PaymentMethod;
use boxoffice_ledger::command::Role;
use boxoffice_ledger::ids::{AttemptId, EventId, OrderId, RefundId, Slot};
use boxoffice_ledger::model::orders::failure;
use boxoffice_ledger::money::{Currency, Money};
use boxoffice_ledger::states::RefundState;
use boxoffice_node::payments::events::Subject;
use boxoffice_node::payments::pacer::{Limited, Pacer};
use boxoffice_node::payments::stripe::{API_VERSION, Access, StripeProvider, amounts};
use boxoffice_node::payments::{
    Charge, NewRefund, NoResponse, Origin, PaymentProvider, ProviderAttempt, ProviderStatus,
    Refunding,
};
use boxoffice_node::standby::Standby;
use boxoffice_sandbox::amounts as sandbox;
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
    boxoffice_tests::budget::start_stopwatch();
    let folder = tempfile::Builder::new()
        .prefix("provider-")
        .tempdir_in(binary::scratch())
        .expect("a folder");
    let since = Instant::now();
    let provider = Provider::start(folder.path(), webhooks).expect("the provider starts");
    println!("the provider started in {:?}", since.elapsed());
    let pacer = Arc::default();
    let stripe = adapter(&provider, provider.key(), &pacer);
    Bench { _folder: folder, provider, pacer, stripe }
}

fn adapter(provider: &Provider, key: &str, pacer: &Arc<Pacer>) -> StripeProvider {
    StripeProvider::new(access(provider, key, pacer)).expect("an adapter")
}

fn access(provider: &Provider, key: &str, pacer: &Arc<Pacer>) -> Access {
    Access {
        base_url: provider.url(),
        key: key.to_owned(),
        webhook_secrets: vec![provider.webhook_secret().to_owned()],
        return_url: "http://127.0.0.1/back".into(),
        cluster: "test".into(),
        pacer: Arc::clone(pacer),
        standby: Default::default(),
        request_three_d_secure: false,
    }
}

fn charge(number: u128, method: &str) -> Charge {
    let slot = Slot::new(7);
    let attempt = AttemptId::new(1, slot, number);
    let order = OrderId::for_tickets(1, slot, number << 16);
    let total = Money { amount: TOTAL, currency: Currency::parse("EUR").expect("a currency") };
    let origin = Origin { attempt, order, event: EventId::new(1, slot, 1) };
    Charge {
        origin,
        total,
        method: method.to_owned(),
        methods: vec![PaymentMethod::Card],
        begun_s: 0,
        event_name: "Aida".into(),
        email: None,
        replaces: None,
    }
}

fn declined(code: &str) -> ProviderStatus {
    ProviderStatus::Declined { code: code.into() }
}

const AUTHORIZED: ProviderStatus =
    ProviderStatus::Authorized { amount: TOTAL, card: None, tender: None };
const CAPTURED: ProviderStatus =
    ProviderStatus::Captured { amount: TOTAL, refunded: 0, tender: None };

impl Bench {
    /// Repeats a payment until it is decided.
    async fn decided(&self, charge: &Charge) -> ProviderAttempt {
        let is_decided = |(status, _): &ProviderAttempt| *status != ProviderStatus::Processing;
        shop::eventually("a decision of the provider", TIMEOUT, async || {
            self.stripe.authorize(charge).await.ok().filter(is_decided)
        })
        .await
    }

    /// Authorizes and captures a payment. Returns its state afterwards.
    async fn captured(&self, charge: &Charge) -> ProviderAttempt {
        let (_, reference) = self.decided(charge).await;
        (
            shop::eventually("a capture", TIMEOUT, async || {
                self.stripe.capture(&reference).await.ok()
            })
            .await,
            reference,
        )
    }

    /// Refunds a captured payment. Returns the state of the refund, or the code of its refusal.
    async fn refund(
        &self,
        charge: &Charge,
        number: u128,
        amount: u64,
    ) -> Result<RefundState, String> {
        let reference = self.decided(charge).await.1;
        let amount = Money { amount, ..charge.total };
        let refund = NewRefund {
            id: RefundId(number),
            try_number: 0,
            origin: charge.origin,
            reference: &reference,
            amount,
            tickets: &[],
            parts: None,
        };
        match self.stripe.refund(&refund).await.expect("a response") {
            Refunding::Created(report) => Ok(report.state),
            Refunding::Refused(code) => Err(code),
            Refunding::Undecided => Err("undecided".into()),
        }
    }

    /// Reads the provider's events to their end. Returns what they are about, and moves the cursor.
    async fn follow(&self, cursor: &mut String, in_days: u64) -> Vec<Subject> {
        let now_s = jiff::Timestamp::now().as_second().unsigned_abs() + in_days * 86_400;
        let mut all = Vec::new();
        loop {
            let page = self.stripe.events(cursor, 0, now_s).await.expect("a response");
            all.extend(page.events.into_iter().map(|event| event.about));
            *cursor = page.next;
            if !page.has_more {
                return all;
            }
        }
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
        ("pm_unheard_of", declined(failure::UNKNOWN_METHOD)),
        ("pm_test_duplicate_webhook", AUTHORIZED),
        ("pm_test_dispute", AUTHORIZED),
        ("pm_test_processing", ProviderStatus::Processing),
        ("pm_test_stolen_card", declined("generic_decline")),
    ];
    for (number, (method, fate)) in fates.into_iter().enumerate() {
        let charge = charge(number as u128, method);
        let (status, reference) = bench.stripe.authorize(&charge).await.expect("a response");
        assert_eq!(status, fate, "{method}");
        assert_eq!(reference.is_empty(), method == "pm_unheard_of");
        // A repeated call and a search have the same result. A payment in progress may be decided
        // by then.
        let is_same = |(status, known): ProviderAttempt| {
            known == reference
                && (status == fate || (fate == ProviderStatus::Processing && status == AUTHORIZED))
        };
        assert!(bench.stripe.authorize(&charge).await.is_ok_and(is_same), "{method}");
        assert_eq!(
            bench.stripe.find(&charge).await.expect("a response").is_some_and(is_same),
            !reference.is_empty(),
            "{method}"
        );
        let origin = bench
            .stripe
            .payment(&reference)
            .await
            .expect("a response")
            .map(|payment| payment.origin);
        assert_eq!(origin, (!reference.is_empty()).then_some(charge.origin));
    }
    assert_eq!(bench.decided(&charge(8, "pm_test_processing")).await.0, AUTHORIZED);
    assert_eq!(bench.provider.ledger().await.len(), 9, "one intent an attempt");
    assert_eq!(bench.stripe.payment("pi_none").await, Ok(None));
}

#[tokio::test]
async fn payments_are_captured_and_refunded_only_once() {
    let bench = bench(Vec::new());
    let stripe = &bench.stripe;
    let paid = charge(1, "pm_test_ok");
    let (_, reference) = bench.captured(&paid).await;
    assert_eq!(stripe.capture(&reference).await, Ok(CAPTURED));
    assert_eq!(stripe.cancel(&reference).await, Ok(CAPTURED), "a capture that won stays");
    for (refund, amount, result) in [
        (1, 1_000, Ok(RefundState::Done)),
        (1, 1_000, Ok(RefundState::Done)),
        (2, 1_501, Err("amount_too_large".into())),
        (2, 1_500, Ok(RefundState::Done)),
        (4, 1, Err("charge_already_refunded".into())),
    ] {
        assert_eq!(bench.refund(&paid, refund, amount).await, result, "{refund}");
    }
    let listed: Vec<_> = stripe
        .refunds(&reference)
        .await
        .expect("a response")
        .into_iter()
        .map(|one| (one.refund, one.amount))
        .collect();
    assert_eq!(listed, [(Some(RefundId(1)), 1_000), (Some(RefundId(2)), 1_500)]);

    let (_, unwanted) = bench.decided(&charge(2, "pm_test_ok")).await;
    for _ in 0..2 {
        assert_eq!(stripe.cancel(&unwanted).await, Ok(ProviderStatus::Cancelled));
    }
    assert_eq!(stripe.capture(&unwanted).await, Ok(ProviderStatus::Cancelled));
    assert_eq!(
        bench.captured(&charge(3, "pm_test_capture_fails")).await.0,
        ProviderStatus::Cancelled
    );
    for (number, method, result) in [
        (5, "pm_test_refund_fails", Ok(RefundState::Failed)),
        (6, "pm_test_refund_pending", Ok(RefundState::Requested)),
        (7, "pm_test_dispute", Err("charge_disputed".into())),
    ] {
        bench.captured(&charge(number, method)).await;
        assert_eq!(bench.refund(&charge(number, method), number, TOTAL).await, result, "{method}");
    }
}

#[tokio::test]
async fn payments_and_refunds_have_amounts_that_stripe_accepts() {
    let bench = bench(Vec::new());
    let money =
        |amount, code| Money { amount, currency: Currency::parse(code).expect("a currency") };
    for (number, total) in
        [(1, money(5_000, "GHS")), (2, money(49, "EUR")), (3, money(1_000_000_000_000, "EUR"))]
    {
        let refused = Charge { total, ..charge(number, "pm_test_ok") };
        assert_eq!(
            bench.stripe.authorize(&refused).await,
            Ok((declined(failure::PROVIDER_ERROR), String::new())),
            "{total}"
        );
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
        assert_eq!(
            bench.captured(&paid).await.0,
            ProviderStatus::Captured { amount: total.amount, refunded: 0, tender: None },
            "{total}"
        );
        assert_eq!(bench.refund(&paid, number, refund).await, Ok(RefundState::Done), "{total}");
        assert_eq!(
            bench.decided(&paid).await.0,
            ProviderStatus::Captured { amount: total.amount, refunded, tender: None },
            "{total}"
        );
    }
}

#[tokio::test]
async fn no_event_is_skipped_even_if_the_provider_has_deleted_it() {
    let bench = bench(Vec::new());
    let mut cursor = String::new();
    assert_eq!(bench.follow(&mut cursor, 0).await, []);
    // More than a page, before there is a cursor and after.
    for numbers in [0..105, 105..210] {
        for number in numbers {
            bench.decided(&charge(number, "pm_test_ok")).await;
        }
        assert_eq!(bench.follow(&mut cursor, 0).await, vec![Subject::Attempt(AUTHORIZED); 105]);
    }
    assert_eq!(bench.follow(&mut cursor, 0).await, []);
    bench.captured(&charge(500, "pm_test_dispute")).await;
    bench.captured(&charge(0, "pm_test_ok")).await;
    assert_eq!(bench.refund(&charge(0, "pm_test_ok"), 1, 700).await, Ok(RefundState::Done));
    bench.provider.set_faults(&json!({"event_ttl_ms": 1})).await;
    let has_expired = async || {
        (bench.provider.client().get("/v1/events").await.body["data"] == json!([])).then_some(())
    };
    shop::eventually("the end of all events", TIMEOUT, has_expired).await;
    // Payments are read after an outage, as far as they can have news, and not after quiet days.
    let [mut early, mut late] = [cursor.clone(), cursor];
    for (is_early, in_days, payments) in [(true, 20, 0), (true, 60, 0), (false, 40, 211)] {
        let cursor = if is_early { &mut early } else { &mut late };
        let swept = bench.follow(cursor, in_days).await;
        assert!(matches!(&swept[payments..], [Subject::Refund(refund), Subject::Dispute]
            if refund.amount == 700));
        assert_eq!(bench.follow(cursor, in_days).await, [], "only once");
    }
}

#[tokio::test]
async fn a_cancellation_that_standby_keeps_back_does_not_end_a_payment() {
    let bench = bench(Vec::new());
    let access = access(&bench.provider, bench.provider.key(), &bench.pacer);
    let on_standby = StripeProvider::new(Access { standby: Standby::until(|| false), ..access })
        .expect("an adapter");
    for (number, method) in [(1, "pm_test_ok"), (2, "pm_test_3ds"), (3, "pm_test_declined")] {
        let (_, reference) = bench.decided(&charge(number, method)).await;
        let kept_back = on_standby.cancel(&reference).await.expect("a response");
        let has_ended =
            matches!(kept_back, ProviderStatus::Declined { .. } | ProviderStatus::Cancelled);
        assert!(!has_ended, "{method}: {kept_back:?}");
        assert_eq!(bench.stripe.cancel(&reference).await, Ok(ProviderStatus::Cancelled));
        assert_eq!(on_standby.cancel(&reference).await, Ok(ProviderStatus::Cancelled));
    }
}

#[tokio::test]
async fn the_buyer_accepts_declines_or_abandons_a_payment() {
    let bench = bench(Vec::new());
    for (number, word, after) in [
        (1, Some(true), AUTHORIZED),
        (2, Some(false), declined("authentication_required")),
        (3, None, ProviderStatus::Cancelled),
    ] {
        let asked = charge(number, "pm_test_3ds");
        let Ok((ProviderStatus::RequiresAction { url }, reference)) =
            bench.stripe.authorize(&asked).await
        else {
            panic!("no action is asked for")
        };
        match word {
            Some(accepts) => {
                let back = bench.provider.act(&url, accepts).await;
                assert_eq!(back.status, 303);
                let start = format!(
                    "http://127.0.0.1/back?order={}&event={}&payment_intent=",
                    asked.origin.order, asked.origin.event
                );
                assert!(
                    back.header("location").is_some_and(|target| target.starts_with(&start)),
                    "{:?}",
                    back.header("location")
                );
                assert_eq!(
                    bench.stripe.authorize(&asked).await.map(|(status, _)| status),
                    Ok(after)
                );
            }
            None => assert_eq!(bench.stripe.cancel(&reference).await, Ok(after)),
        }
        assert_eq!(bench.provider.act(&url, true).await.status, 409, "the page is closed");
    }
}

#[tokio::test]
async fn a_payment_without_a_response_is_found_later() {
    let bench = bench(Vec::new());
    let lost = charge(1, "pm_test_lost_answer");
    assert_eq!(bench.stripe.authorize(&lost).await, Err(NoResponse));
    assert_eq!(bench.stripe.authorize(&lost).await.map(|(status, _)| status), Ok(AUTHORIZED));

    let slow = charge(2, "pm_test_slow");
    let since = Instant::now();
    assert_eq!(bench.stripe.authorize(&slow).await, Err(NoResponse));
    // The provider would respond after 30 s, so the adapter must have given up before.
    let waited = since.elapsed();
    println!("given up after {waited:?}");
    assert!(waited >= Duration::from_secs(9), "it is given up after 10 s: {waited:?}");
    assert_eq!(
        bench.stripe.find(&slow).await.map(|found| found.map(|(status, _)| status)),
        Ok(Some(AUTHORIZED))
    );

    let stranger = adapter(&bench.provider, "sk_wrong", &bench.pacer);
    assert_eq!(
        stranger.authorize(&charge(3, "pm_test_ok")).await,
        Ok((declined(failure::PROVIDER_ERROR), String::new()))
    );
    assert_eq!(
        (stranger.find(&lost).await, stranger.requests().account_errors),
        (Err(NoResponse), 2),
        "a wrong key finds nothing"
    );
    bench.provider.start_outage(Duration::from_secs(3600)).await;
    assert_eq!(bench.stripe.authorize(&charge(4, "pm_test_ok")).await, Err(NoResponse));
    bench.provider.kill();
    assert_eq!(bench.stripe.find(&lost).await, Err(NoResponse));
    bench.provider.spawn().expect("it starts again");
    bench.provider.start_outage(Duration::from_secs(1)).await;
    assert_eq!(
        bench.decided(&charge(4, "pm_test_ok")).await.0,
        AUTHORIZED,
        "it comes back by itself"
    );
    assert_eq!(bench.provider.ledger().await.len(), 3);
}

#[tokio::test]
async fn many_payments_without_a_response_cause_few_searches() {
    let bench = bench(Vec::new());
    let lost: Vec<Charge> = (1..=20).map(|number| charge(number, "pm_test_lost_answer")).collect();
    for charge in &lost {
        assert_eq!(bench.stripe.authorize(charge).await, Err(NoResponse));
    }

    let found = futures::future::try_join_all(lost.iter().map(|charge| bench.stripe.find(charge)))
        .await
        .expect("responses");
    assert_eq!((found.iter().flatten().count(), bench.stripe.requests().responded), (4, 4));
    for charge in &lost {
        assert!(
            bench.stripe.find(charge).await.expect("a response").is_some(),
            "a single search is never skipped"
        );
        assert_eq!(bench.stripe.authorize(charge).await.map(|(status, _)| status), Ok(AUTHORIZED));
    }
    assert_eq!(bench.provider.ledger().await.len(), lost.len());
}

#[tokio::test]
async fn a_payment_that_is_refused_for_the_rate_succeeds_later() {
    let bench = bench(Vec::new());
    let paid = charge(1, "pm_test_ok");
    bench.provider.set_faults(&json!({"too_many": 1.0})).await;
    assert_eq!(
        bench.stripe.authorize(&paid).await,
        Ok((ProviderStatus::RateLimited, String::new()))
    );
    assert_eq!(
        bench.pacer.limited(),
        Limited { refused: 1, postponed: 0 },
        "fewer people are let in from queues"
    );
    bench.provider.set_faults(&json!({})).await;
    assert_eq!(bench.captured(&paid).await.0, CAPTURED);
    assert_eq!(bench.pacer.limited(), Limited { refused: 1, postponed: 0 });
}

#[tokio::test]
async fn an_attempt_with_changed_parameters_is_found_by_its_metadata() {
    let bench = bench(Vec::new());
    let first = charge(1, "pm_test_ok");
    let seen = bench.stripe.authorize(&first).await.expect("a response");
    let renamed = Charge { event_name: "Nabucco".into(), ..first.clone() };
    assert_eq!(bench.stripe.authorize(&renamed).await, Ok(seen.clone()));
    let usual = access(&bench.provider, bench.provider.key(), &bench.pacer);
    let strict =
        StripeProvider::new(Access { request_three_d_secure: true, ..usual }).expect("an adapter");
    assert_eq!(strict.authorize(&first).await, Ok(seen.clone()));
    let changed = Charge { method: "pm_card_visa".into(), ..first };
    assert_eq!(bench.stripe.authorize(&changed).await, Ok(seen));
    assert_eq!(bench.provider.ledger().await.len(), 1);
}

/// Payments during repeated crashes of the provider, which also loses some responses. Each must be
/// captured exactly once.
#[tokio::test]
async fn crashes_and_faults_neither_lose_nor_repeat_a_payment() {
    const ATTEMPTS: u128 = 60;
    let bench = bench(Vec::new());
    bench
        .provider
        .set_faults(&json!({
            "lost_answer": 0.1,
            "lost_request": 0.1,
            "down": 0.1,
            "slow": 0.1,
            "slow_ms": 50,
            "seed": 7,
        }))
        .await;
    let captured = AtomicU64::new(0);
    let pay = async |numbers: std::ops::Range<u128>| {
        for number in numbers {
            let charge = charge(number, "pm_test_ok");
            assert_eq!(bench.captured(&charge).await.0, CAPTURED);
            captured.fetch_add(1, Ordering::Relaxed);
        }
    };

    // The provider is killed each time some more payments are complete, while others are in
    // progress.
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
            run.push(
                bench
                    .stripe
                    .authorize(&charge(number, "pm_test_ok"))
                    .await
                    .map(|(status, _)| status),
            );
        }
        runs.push(run);
    }
    assert_eq!(runs[0], runs[1]);
    assert_ne!(runs[0], runs[2]);
    assert!(runs[0].contains(&Err(NoResponse)) && runs[0].contains(&Ok(AUTHORIZED)));
}

/// The content of the accepted events, each event once. Verifies their signatures.
fn accepted(receiver: &Receiver, stripe: &StripeProvider) -> Vec<Subject> {
    let now_s = std::time::SystemTime::now()
        .duration_since(std::time::UNIX_EPOCH)
        .expect("a time")
        .as_secs();
    let read = |message: Message| match stripe.receive(
        message.body.as_bytes(),
        message.header("stripe-signature"),
        now_s,
    ) {
        Ok(Some(event)) => event.about,
        other => panic!("{other:?}"),
    };
    receiver.accepted().into_iter().map(read).collect()
}

#[tokio::test]
async fn webhooks_are_signed_and_repeated_until_accepted_even_after_a_crash() {
    let receiver = Receiver::start(503).await.expect("a receiver");
    let bench = bench(vec![receiver.url().to_owned()]);
    let doubled = charge(1, "pm_test_duplicate_webhook");
    let _ = bench.stripe.authorize(&doubled).await.expect("a response");
    bench.provider.kill();
    let before = receiver.requests().len();
    bench.provider.spawn().expect("it starts again");
    let is_repeated = async || (receiver.requests().len() >= before + 2).then_some(());
    shop::eventually("refused events to be sent again", TIMEOUT, is_repeated).await;
    receiver.set_status(200);
    let copies = async || {
        (receiver.requests().iter().filter(|message| message.taken).count() >= 2).then_some(())
    };
    shop::eventually("both copies of the event", TIMEOUT, copies).await;
    assert_eq!(accepted(&receiver, &bench.stripe), [Subject::Attempt(AUTHORIZED)]);

    let disputed = charge(3, "pm_test_dispute");
    assert_eq!(bench.captured(&disputed).await.0, CAPTURED);
    let abouts = shop::eventually("three more events", TIMEOUT, async || {
        Some(accepted(&receiver, &bench.stripe)).filter(|abouts| abouts.len() == 4)
    })
    .await;
    assert!(
        abouts[1..].contains(&Subject::Attempt(AUTHORIZED))
            && abouts[1..].contains(&Subject::Attempt(CAPTURED)),
        "{abouts:?}"
    );
    assert!(abouts.contains(&Subject::Dispute), "{abouts:?}");
}

#[tokio::test]
#[ignore = "campaign"]
async fn a_cluster_without_a_provider_sells_free_tickets() {
    let cluster = Cluster::start(Options { takes_payments: false, nodes: 1, ..Options::default() })
        .expect("the cluster starts");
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

/// What the checkout page sends: a token from Stripe.js, instead of a payment method.
#[tokio::test]
async fn a_confirmation_token_names_its_card_pays_once_and_leads_to_the_bank() {
    let bench = bench(Vec::new());
    let token = async |number: &str| bench.provider.token(number, &["card"]).await;
    let first = token("4242424242424242").await;
    let again = token("4242424242424242").await;
    let other = token("4000002760003184").await;
    let paid = bench.decided(&charge(1, &first)).await;
    assert_eq!(bench.decided(&charge(1, &first)).await, paid, "a retry finds the same payment");
    assert_eq!(
        bench.stripe.find(&charge(1, &first)).await,
        Ok(Some(paid.clone())),
        "and so does a search"
    );
    assert_eq!(bench.decided(&charge(4, &again)).await.0, paid.0, "the same card");
    assert_ne!(bench.decided(&charge(5, &token("5555555555554444").await)).await.0, paid.0);
    assert_eq!(bench.decided(&charge(2, &first)).await.0, declined(failure::UNKNOWN_METHOD));

    let at_the_bank = charge(3, &other);
    let (status, reference) = bench.decided(&at_the_bank).await;
    assert!(
        matches!(&status, ProviderStatus::RequiresAction { url } if url.ends_with(&reference)),
        "{status:?}"
    );
    let provider =
        boxoffice_tests::http::Client::at(&bench.provider.url()).with_token(bench.provider.key());
    let intent = provider.get(&format!("/v1/payment_intents/{reference}")).await.expect(200);
    let Origin { order, event, .. } = at_the_bank.origin;
    assert_eq!(
        intent["next_action"]["redirect_to_url"]["return_url"],
        format!("http://127.0.0.1/back?order={order}&event={event}")
    );
}

#[tokio::test]
async fn the_adapter_and_the_sandbox_agree_on_every_currency() {
    assert_eq!(API_VERSION, boxoffice_sandbox::API_VERSION);
    let bench = bench(Vec::new());
    let letters = || 'a'..='z';
    let pairs = letters().flat_map(|first| letters().map(move |next| format!("{first}{next}")));
    for code in pairs.flat_map(|pair| letters().map(move |last| format!("{pair}{last}"))) {
        let currency = Currency::parse(&code.to_uppercase()).expect("three letters");
        let ours = bench.stripe.payable(currency);
        let theirs = sandbox::rules(&code);
        assert_eq!(ours.is_some(), theirs.is_some(), "{code}");
        let Some((ours, theirs)) = ours.zip(theirs) else { continue };

        let sent = |amount| -> u64 {
            amounts::write(Money { amount, currency }).parse().expect("a number")
        };
        assert_eq!((sent(ours.least), sent(ours.step)), (theirs.total_min, theirs.step), "{code}");
        let has_paypal = bench.stripe.offers(PaymentMethod::Paypal, currency);
        assert_eq!(has_paypal, theirs.paypal_total_max.is_some(), "{code}");
        // The adapter has one maximum for all methods, so it may be lower than that of cards.
        let total_max = theirs.paypal_total_max.unwrap_or(theirs.card_total_max);
        assert!(sent(ours.most) <= total_max, "{code}");
        for amount in [ours.step, ours.most] {
            assert_eq!(sandbox::charged(&code, sent(amount)), Some(Money { amount, currency }));
            let read = amounts::read(&json!({"currency": code}), &json!(sent(amount)));
            assert_eq!(read, Ok(amount), "{code}");
        }
    }
}
