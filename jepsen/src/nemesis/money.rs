//! Faults of money: what Stripe, its dashboard and the buyers' banks can do to a payment. They last
//! for the whole run, so they overlap with each other and with all other faults.
//!
//! Days are scaled to seconds, in Stripe's order: a late request is executed long before its key is
//! forgotten, and a refund can stay pending, or fail, after that.

use std::collections::{BTreeMap, BTreeSet};
use std::convert::Infallible;
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use anyhow::Context;
use serde_json::{Value, json};

use super::{Fault, InjectedFault};
use crate::cluster::Cluster;
use crate::draw::Draw;
use crate::provider::{Intent, Provider, Refund};
use crate::recorder::Recorder;

/// How long the provider keeps an idempotency key, in milliseconds.
const KEY_TTL_MS: u64 = 6_000;
/// The pause between two refunds at the provider, and between two steps of disputes.
const PAUSE: Duration = Duration::from_millis(400);
/// Victims are among this many of the newest payments, which their buyers refund too.
const HOT: usize = 30;
/// The balance is empty for this many steps, and then full for as many.
const BALANCE_STEPS: u64 = 10;
/// A balance that covers all refunds of a run, in cents.
const TOP_UP: u64 = 1_000_000_000;

/// The faults of money in a run.
pub struct MoneyFaults<'a> {
    faults: Vec<Fault>,
    provider: Provider,
    recorder: &'a Recorder,
    draw: Draw,
    /// The provider's settings that make up these faults.
    pub settings: Value,
    /// When they started, in nanoseconds since the run started.
    from: u64,
    /// The highest counts that the provider has reported. A restart resets its own.
    counts: BTreeMap<String, u64>,
    /// The faults that have shown all their required effects.
    effective: BTreeSet<Fault>,
    steps: u64,
}

impl<'a> MoneyFaults<'a> {
    /// Enables the faults.
    pub async fn start(
        cluster: &Cluster,
        recorder: &'a Recorder,
        faults: Vec<Fault>,
        mut draw: Draw,
    ) -> anyhow::Result<Self> {
        let provider = Provider::of(cluster)?;
        let settings = faults.iter().fold(json!({"seed": draw.below(1 << 32)}), |all, fault| {
            merged(all, &settings(*fault))
        });
        provider
            .control("faults", &settings)
            .await
            .context("cannot enable the provider's faults")?;
        faults
            .iter()
            .for_each(|fault| recorder.fault(&format!("enable {}", fault.name()), Value::Null));
        Ok(Self {
            faults,
            provider,
            recorder,
            draw,
            settings,
            from: recorder.now(),
            counts: BTreeMap::new(),
            effective: BTreeSet::new(),
            steps: 0,
        })
    }

    /// Refunds and disputes payments until the future is dropped.
    pub async fn act(&mut self) -> Infallible {
        if self.faults.is_empty() {
            std::future::pending::<()>().await;
        }
        loop {
            // Other faults kill the provider and lose its responses. What has happened is read from
            // its ledger.
            let _ = self.step().await;
            tokio::time::sleep(PAUSE).await;
        }
    }

    /// Disables the faults, and reports what each has done. Keys are still forgotten early: a
    /// refund waits for that after a stored 500.
    pub async fn stop(mut self) -> anyhow::Result<Vec<InjectedFault>> {
        if self.faults.is_empty() {
            return Ok(Vec::new());
        }
        let calm =
            self.settings.get("key_ttl_ms").map_or(json!({}), |ttl| json!({"key_ttl_ms": ttl}));
        self.provider
            .control("faults", &calm)
            .await
            .context("cannot disable the provider's faults")?;
        self.set_balance(TOP_UP).await.context("cannot top up the balance")?;
        let intents = self.observe().await?;
        let report = |&fault: &Fault| {
            self.recorder.fault(&format!("disable {}", fault.name()), Value::Null);
            let (required, further) = self.effects(fault, &intents);
            let note: Vec<String> = required
                .iter()
                .chain(&further)
                .map(|(what, count)| format!("{what}: {count}"))
                .collect();
            let is_real = self.effective.contains(&fault);
            InjectedFault {
                fault,
                from: self.from,
                to: self.recorder.now(),
                is_real,
                note: note.join(", "),
                without_writes: None,
            }
        };
        Ok(self.faults.iter().map(report).collect())
    }

    async fn set_balance(&self, amount: u64) -> anyhow::Result<()> {
        self.provider.control("balance", &json!({"currency": "eur", "amount": amount})).await
    }

    async fn step(&mut self) -> anyhow::Result<()> {
        if self.faults.contains(&Fault::EmptyBalance) {
            self.steps += 1;
            self.set_balance(self.steps / BALANCE_STEPS % 2 * TOP_UP).await?;
        }
        let mut captured = self.observe().await?;
        captured.retain(|intent| intent.captured > 0);
        let hot = &captured[captured.len().saturating_sub(HOT)..];
        if hot.is_empty() {
            return Ok(());
        }
        if self.faults.contains(&Fault::Disputes) {
            // Some disputes stay open until the end.
            let open: Vec<&Intent> =
                captured.iter().filter(|intent| intent.has_open_dispute()).collect();
            let is_refunding = |intent: &&Intent| {
                intent.dispute.is_none() && intent.refunds.iter().any(|one| one.status == "pending")
            };
            let refunding = captured.iter().rfind(is_refunding).filter(|_| self.draw.chance(30));
            let (intent, status) = match open.len() > 2 {
                true => (*self.draw.pick(&open), *self.draw.pick(&["won", "lost"])),
                false => (refunding.unwrap_or(self.draw.pick(hot)), "needs_response"),
            };
            if intent.dispute.is_none() || intent.has_open_dispute() {
                self.provider
                    .control("dispute", &json!({"payment_intent": intent.id, "status": status}))
                    .await?;
            }
        }
        if self.faults.contains(&Fault::ProviderRefunds) && self.draw.chance(70) {
            let intent = self.draw.pick(hot);
            let left = intent.captured.saturating_sub(intent.refunded());
            let amount = if self.draw.chance(40) { left } else { 1 + self.draw.below(left) };
            self.provider.refund(&intent.id, amount).await?;
        }
        Ok(())
    }

    /// Records the faults that have had their effects by now. Returns the provider's ledger.
    async fn observe(&mut self) -> anyhow::Result<Vec<Intent>> {
        for (name, count) in self.provider.counts().await? {
            let known = self.counts.entry(name).or_default();
            *known = count.max(*known);
        }
        let intents = self.provider.ledger().await?;
        for &fault in &self.faults {
            let (required, _) = self.effects(fault, &intents);
            if required.iter().all(|(_, count)| *count > 0) && self.effective.insert(fault) {
                self.recorder.effect(fault);
            }
        }
        Ok(intents)
    }

    /// How often each effect of a fault has happened: those without which it is void, and those
    /// that depend on how the nodes retry.
    fn effects(&self, fault: Fault, intents: &[Intent]) -> (Effects, Effects) {
        let counted = |name: &str| self.counts.get(name).copied().unwrap_or(0);
        let payments = |is_meant: &dyn Fn(&Intent) -> bool| {
            intents.iter().filter(|intent| is_meant(intent)).count() as u64
        };
        let refunds = |is_meant: &dyn Fn(&Intent, &Refund) -> bool| {
            intents
                .iter()
                .map(|intent| {
                    intent.refunds.iter().filter(|refund| is_meant(intent, refund)).count() as u64
                })
                .sum::<u64>()
        };
        let is_foreign = |intent: &Intent| {
            intent.refunds.iter().any(|refund| refund.refund.is_none() && !refund.has_failed())
        };
        let now_ms =
            SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default().as_millis() as u64;
        let outlasts_key = |intent: &Intent, refund: &Refund| {
            let was_pending = intent.has_fault("refund_pending") && !refund.has_failed_at_once();
            was_pending && refund.refund.is_some() && refund.created_ms + KEY_TTL_MS < now_ms
        };
        let required = match fault {
            Fault::ProviderErrors => vec![
                ("500 without an effect", counted("error_before")),
                ("500 after the effect", counted("error_after")),
                ("500 with a late effect", counted("error_late")),
            ],
            Fault::ForgottenKeys => {
                vec![("refunds pending for longer than their key", refunds(&outlasts_key))]
            }
            Fault::FailedRefunds => vec![
                ("failed at once", refunds(&|_, refund| refund.has_failed_at_once())),
                (
                    "failed after their success",
                    refunds(&|_, refund| {
                        refund.has_failed()
                            && !refund.has_failed_at_once()
                            && refund.cause.is_none()
                    }),
                ),
            ],
            Fault::ProviderRefunds => vec![
                (
                    "partly refunded",
                    payments(&|intent| is_foreign(intent) && intent.refunded() < intent.captured),
                ),
                (
                    "fully refunded",
                    payments(&|intent| is_foreign(intent) && intent.refunded() == intent.captured),
                ),
                (
                    "without webhooks",
                    payments(&|intent| is_foreign(intent) && intent.has_fault("lost_webhook")),
                ),
            ],
            Fault::Disputes => vec![
                ("open", payments(&Intent::has_open_dispute)),
                ("won", payments(&|intent| intent.dispute.as_deref() == Some("won"))),
                ("lost", payments(&|intent| intent.charged_back > 0)),
                (
                    "pending refunds that they failed",
                    refunds(&|_, refund| {
                        refund.cause.as_deref() == Some("charge_for_pending_refund_disputed")
                    }),
                ),
                (
                    "without webhooks",
                    payments(&|intent| {
                        intent.dispute.is_some() && intent.has_fault("lost_webhook")
                    }),
                ),
            ],
            Fault::EmptyBalance => {
                vec![("expired refunds that were sent again and paid", refunds(&is_paid_later))]
            }
            _ => Vec::new(),
        };
        let further = match fault {
            Fault::ProviderErrors => vec![("500 replayed", counted("error_replayed"))],
            Fault::ForgottenKeys => {
                vec![("requests with a forgotten key", counted("key_forgotten"))]
            }
            _ => Vec::new(),
        };
        (required, further)
    }
}

/// Whether a refund of the cluster has expired, and a later try of it has succeeded.
fn is_paid_later(intent: &Intent, expired: &Refund) -> bool {
    let is_paid = |one: &Refund| one.refund == expired.refund && one.status == "succeeded";
    expired.has_expired() && expired.refund.is_some() && intent.refunds.iter().any(is_paid)
}

type Effects = Vec<(&'static str, u64)>;

fn settings(fault: Fault) -> Value {
    match fault {
        Fault::ProviderErrors => {
            json!({
                "error_before": 0.05,
                "error_after": 0.05,
                "error_late": 0.05,
                "late_ms": 1_000,
                "key_ttl_ms": KEY_TTL_MS,
            })
        }
        // A node gives up on a slow response after 20 s. By then, the key is forgotten.
        Fault::ForgottenKeys => json!({
            "key_ttl_ms": KEY_TTL_MS,
            "refund_pending": 0.4,
            "refund_pending_ms": KEY_TTL_MS + 3_000,
            "lost_answer": 0.05,
            "slow": 0.01,
            "slow_ms": 25_000,
        }),
        Fault::FailedRefunds => {
            json!({
                "refund_fails": 0.15,
                "refund_fails_later": 0.4,
                "refund_fails_after_ms": KEY_TTL_MS + 1_000,
                "lost_webhook": 0.5,
            })
        }
        Fault::ProviderRefunds => json!({"lost_webhook": 0.5}),
        Fault::Disputes => json!({"lost_webhook": 0.5, "refund_pending": 0.4}),
        Fault::EmptyBalance => json!({"refund_held_ms": 1_500}),
        _ => json!({}),
    }
}

/// The provider's settings `base`, with those of `further` added or replaced.
pub fn merged(mut base: Value, further: &Value) -> Value {
    for (name, value) in further.as_object().into_iter().flatten() {
        base[name] = value.clone();
    }
    base
}
