//! Checks for operators: whether Stripe behaves as `docs/payments.md` assumes, and whether two keys
//! belong together. They need no cluster.

use std::fmt::Debug;
use std::sync::Arc;
use std::time::{Duration, Instant};

use anyhow::{Result, anyhow, bail, ensure};
use boxoffice_cluster_config::payment::PaymentMethod::{Card, Paypal};
use boxoffice_ledger::ids::{AttemptId, EventId, OrderId, RefundId};
use boxoffice_ledger::money::Money;

use super::wire::{ApiResponse, Wire};
use super::{Access, StripeProvider, reading};
use crate::new_id::entropy;
use crate::payments::ProviderStatus::{
    Authorized, Cancelled, Captured, Declined, RateLimited, RequiresAction,
};
use crate::payments::events::Subject;
use crate::payments::pacer::PAUSE;
use crate::payments::{
    Charge, NewRefund, NoResponse, Origin, PaymentProvider, ProviderAttempt, Refunding,
};
use crate::standby::Standby;

/// How long an event may take to appear, and a rate limit to end.
const PATIENCE: Duration = Duration::from_secs(30);

/// The one result that may fail, because PayPal is optional.
pub const HAS_PAYPAL: &str = "the account takes PayPal in this currency";

/// Whether the secret key can read a token that the publishable key has created, as every purchase
/// requires. The token has a made-up id number instead of a card, so this works in live mode too.
///
/// # Errors
/// When Stripe does not tell: it does not respond, or the secret key may not read tokens.
pub async fn is_key_pair(base_url: &str, secret: &str, publishable: &str) -> Result<bool> {
    if matches!(
        (secret.get(2..8), publishable.get(2..8)),
        (Some("_test_"), Some("_live_")) | (Some("_live_"), Some("_test_"))
    ) {
        return Ok(false);
    }

    let wire = |key: &str| Wire::new(base_url, key, Arc::default(), Standby::default());
    let token = match wire(publishable)?
        .post("/v1/tokens", None, &[("pii[id_number]", "000000000")])
        .await?
    {
        ApiResponse::Denied(error) if error.is_object() => return Ok(false),
        response => created_id(response)?,
    };
    let found = wire(secret)?.get(&format!("/v1/tokens/{token}"), &[]).await;
    Ok(found.map_err(|_no_response| anyhow!("the secret key could not read a token"))?.is_some())
}

/// Makes five test payments of `total`. Returns each behaviour with its result. Those that build on
/// a failed one are left out.
///
/// # Errors
/// When the key is no test key: nothing was sent then. Also when Stripe does not respond, or
/// refuses the key.
pub async fn run(
    base_url: &str,
    key: &str,
    total: Money,
) -> Result<Vec<(&'static str, Result<()>)>> {
    let is_test_key = key.starts_with("sk_test_") || key.starts_with("rk_test_");
    ensure!(
        is_test_key,
        "this check makes payments, so it needs a test key: use one that starts with sk_test_ \
         or rk_test_"
    );
    let stripe = StripeProvider::new(Access {
        base_url: base_url.into(),
        key: key.into(),
        webhook_secrets: Vec::new(),
        return_url: "https://example.com/tickets".into(),
        request_three_d_secure: false,
        // Clusters ignore the payments and webhooks of another name.
        cluster: format!("check-stripe-{:x}", entropy()),
        pacer: Arc::default(),
        standby: Standby::default(),
    })?;
    // The time is always 0 here, so that no cursor is too old.
    let start = stripe.events("", 0, 0).await.map_err(|_no_response| {
        anyhow!("cannot read the events at {base_url}: check the network and the key")
    })?;
    let mut list = Checklist { stripe, total, results: Vec::new() };

    // Every form of a cursor ends with the newest event.
    let paid = list.payment(start.next.rsplit('/').next().unwrap_or_default()).await;
    let ends = [
        ("a payment", paid),
        ("a decline", list.decline().await),
        ("3-D Secure", list.bank().await),
        ("PayPal", list.paypal().await),
    ];
    for (name, end) in ends.into_iter().chain([("a cancellation", list.cancellation().await)]) {
        list.results.extend(end.is_err().then_some((name, end)));
    }
    Ok(list.results)
}

fn created_id(response: ApiResponse) -> Result<String> {
    match response {
        ApiResponse::Object { object, .. } => Ok(reading::id(&object)?.to_owned()),
        ApiResponse::Refused(error) | ApiResponse::Denied(error) => {
            bail!("Stripe refused to create a token: {}", error["message"])
        }
        ApiResponse::RateLimited | ApiResponse::KeySpent => Err(NoResponse.into()),
    }
}

struct Checklist {
    stripe: StripeProvider,
    total: Money,
    results: Vec<(&'static str, Result<()>)>,
}

impl Checklist {
    fn record(&mut self, behaviour: &'static str, holds: bool, found: &dyn Debug) {
        self.results
            .push((behaviour, if holds { Ok(()) } else { Err(anyhow!("found {found:?}")) }));
    }

    /// Waits while Stripe limits the rate. On a node, the payment waits in the ledger instead.
    async fn authorize(&self, charge: &Charge) -> Result<ProviderAttempt> {
        let since = Instant::now();
        while since.elapsed() < PATIENCE {
            match self.stripe.authorize(charge).await? {
                (RateLimited, _) => tokio::time::sleep(PAUSE).await,
                attempt => return Ok(attempt),
            }
        }
        bail!(
            "Stripe limits the rate of payments: try again when nothing else uses the test account"
        )
    }

    /// Pays as the checkout does, with a confirmation token. Source of the methods:
    /// <https://docs.stripe.com/testing>.
    async fn pay(&self, method: &str) -> Result<(Charge, ProviderAttempt)> {
        let (parameter, methods) = match method {
            "paypal" => ("payment_method_data[type]", vec![Card, Paypal]),
            _ => ("payment_method", vec![Card]),
        };
        let method = created_id(
            self.stripe
                .wire
                .post("/v1/test_helpers/confirmation_tokens", None, &[(parameter, method)])
                .await?,
        )?;
        let origin = Origin {
            attempt: AttemptId(entropy()),
            order: OrderId(entropy()),
            event: EventId(entropy()),
        };
        let event_name = "boxoffice check".into();
        let email = Some("buyer@example.com".into());
        let charge = Charge {
            origin,
            total: self.total,
            method,
            begun_s: 0,
            event_name,
            email,
            methods,
            replaces: None,
        };
        let attempt = self.authorize(&charge).await?;
        ensure!(!attempt.1.is_empty(), "Stripe created no payment: {:?}", attempt.0);
        Ok((charge, attempt))
    }

    async fn payment(&mut self, cursor: &str) -> Result<()> {
        let (charge, (status, reference)) = self.pay("pm_card_visa").await?;
        let total = self.total.amount;
        self.record(
            "a confirmation token reserves the amount",
            matches!(status, Authorized { amount, .. } if amount == total),
            &status,
        );
        self.record(
            "the charge has the card's fingerprint",
            matches!(status, Authorized { card: Some(_), .. }),
            &status,
        );
        let again = self.authorize(&charge).await?;
        self.record("a repeated key returns the first payment", again.1 == reference, &again);
        let renamed =
            self.authorize(&Charge { event_name: "renamed".into(), ..charge.clone() }).await?;
        self.record(
            "with other parameters, the list has that payment",
            renamed.1 == reference,
            &renamed,
        );
        let stripe = &self.stripe;
        let steps = [
            stripe.capture(&reference).await?,
            stripe.capture(&reference).await?,
            stripe.cancel(&reference).await?,
        ];
        let is_captured = steps
            .iter()
            .all(|status| *status == Captured { amount: total, refunded: 0, tender: None });
        self.record("a capture takes the money once, and for good", is_captured, &steps);
        if is_captured { self.refund(charge.origin, &reference, cursor).await } else { Ok(()) }
    }

    async fn refund(&mut self, origin: Origin, reference: &str, cursor: &str) -> Result<()> {
        let refund = NewRefund {
            id: RefundId(entropy()),
            try_number: 0,
            origin,
            reference,
            amount: self.total,
            tickets: &[0, 1],
            parts: None,
        };
        let sent = [self.stripe.refund(&refund).await?, self.stripe.refund(&refund).await?];
        self.record(
            "a repeated key returns the first refund",
            matches!(sent[0], Refunding::Created(_)) && sent[0] == sent[1],
            &sent,
        );
        let listed = self.stripe.refunds(reference).await?;
        self.record(
            "the list has the refund, with its metadata",
            matches!(&listed[..], [one] if one.refund == Some(refund.id)),
            &listed,
        );
        let status = self.stripe.payment(reference).await?.map(|payment| payment.status);
        let amount = self.total.amount;
        self.record(
            "the charge counts the refund",
            status == Some(Captured { amount, refunded: amount, tender: None }),
            &status,
        );
        let excess = self.stripe.refund(&NewRefund { id: RefundId(entropy()), ..refund }).await?;
        self.record(
            "refunds cannot exceed the payment",
            matches!(excess, Refunding::Refused(_)),
            &excess,
        );
        let disputes = self.stripe.disputes(reference).await?;
        self.record("the key can read disputes", disputes.is_empty(), &disputes);
        let since = Instant::now();
        loop {
            let events = self.stripe.events(cursor, 0, 0).await?.events;
            let ours: Vec<Subject> = events
                .into_iter()
                .filter(|event| event.reference == reference)
                .map(|event| event.about)
                .collect();
            let has_both =
                ours.iter().any(|about| matches!(about, Subject::Attempt(Authorized { .. })))
                    && ours
                        .iter()
                        .any(|about| matches!(about, Subject::Refund(_) | Subject::Refunded(_)));
            if has_both || since.elapsed() > PATIENCE {
                self.record("events report the payment and the refund", has_both, &ours);
                return Ok(());
            }
            tokio::time::sleep(Duration::from_secs(1)).await;
        }
    }

    async fn decline(&mut self) -> Result<()> {
        let (_, (status, reference)) =
            self.pay("pm_card_visa_chargeDeclinedInsufficientFunds").await?;
        self.record(
            "a decline has the bank's code",
            status == Declined { code: "insufficient_funds".into() },
            &status,
        );
        self.cancel("a declined payment can be cancelled", &reference).await
    }

    async fn bank(&mut self) -> Result<()> {
        let (_, (status, reference)) = self.pay("pm_card_authenticationRequired").await?;
        self.record(
            "3-D Secure starts with a redirect",
            matches!(status, RequiresAction { .. }),
            &status,
        );
        self.cancel("a payment at the bank can be cancelled", &reference).await
    }

    /// The approval at PayPal needs a person, so it ends before that.
    async fn paypal(&mut self) -> Result<()> {
        let (_, (status, reference)) = match self.pay("paypal").await {
            Ok(paid) => paid,
            Err(error) => {
                self.results.push((HAS_PAYPAL, Err(error)));
                return Ok(());
            }
        };
        self.record(
            "PayPal starts with a redirect",
            matches!(status, RequiresAction { .. }),
            &status,
        );
        self.cancel("a payment at PayPal can be cancelled", &reference).await
    }

    async fn cancellation(&mut self) -> Result<()> {
        let (_, (status, reference)) = self.pay("pm_card_visa").await?;
        ensure!(matches!(status, Authorized { .. }), "the payment was not authorized: {status:?}");
        self.cancel("a cancelled authorization cannot be captured", &reference).await
    }

    async fn cancel(&mut self, behaviour: &'static str, reference: &str) -> Result<()> {
        let steps = [self.stripe.cancel(reference).await?, self.stripe.capture(reference).await?];
        self.record(behaviour, steps == [Cancelled, Cancelled], &steps);
        Ok(())
    }
}
