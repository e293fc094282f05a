//! What paying a hold costs of the buyer's allowances. Everything is charged before the work, and
//! the result decides what is kept:
//!
//! | result | kept |
//! |---|---|
//! | declined | `Payment` and `Decline` |
//! | paid, or failed without a decline | `Payment` |
//! | pending | `Payment`. `Decline` is charged again if it is declined later |
//! | a free order | `Email`, unless the buyer's address is confirmed |
//! | refused or replayed | nothing |

use std::time::{Duration, Instant};

use boxoffice_ledger::ids::{EventId, HoldId};
use boxoffice_ledger::model::orders::failure;
use boxoffice_ledger::outcome::Rejection;
use boxoffice_ledger::states::HoldState;
use tracing::Instrument;

use crate::backend::{
    BackendResult, Context, Failure, Freshness, LocalPayment, Payment, PaymentResult, WriteContext,
    Written,
};
use crate::bugs;
use crate::endpoint::payer::Payer;
use crate::endpoint::response::HttpResult;
use crate::http::error::Code;
use crate::limits::allowances::{Charge, Charged};
use crate::state::App;

/// How often a pending payment is read from this node's replica.
const POLL_INTERVAL: Duration = Duration::from_secs(1);
/// An attempt that is missing in this many reads has never begun.
const MISSES_MAX: u32 = 120;

type Paid = BackendResult<Written<Payment>>;

/// A request to pay, other than at the box office.
pub(super) struct OnlinePayment {
    pub app: App,
    pub payer: Payer,
    pub write: WriteContext,
    pub event: EventId,
    pub hold: HoldId,
    /// The total that the buyer saw, in minor units.
    pub expect_total: Option<u64>,
}

#[derive(Default)]
struct Charges {
    email: Option<Charged>,
    decline: Option<Charged>,
    payment: Option<Charged>,
}

/// What a request has caused.
#[derive(Clone, Copy)]
enum Effect {
    Nothing,
    FreeOrder,
    Decided(PaymentResult),
    Pending,
    /// Any of the others.
    Unknown,
}

impl OnlinePayment {
    /// `method` is empty if the client sent none. The outer error is that of an allowance.
    pub async fn pay(mut self, method: String) -> HttpResult<Paid> {
        if self.app.limits.trusts(self.payer.from) || self.is_repeated() {
            return Ok(self.send(method).await);
        }

        let waits_since = Instant::now();
        let mut charges = Charges::default();
        if let Err(problem) = self.charge(&method, &mut charges).await {
            give_back([charges.email, charges.decline]);
            if problem.code == Code::TooManyDeclines {
                self.app.limits.declines.count_blocked();
            }
            return Err(problem);
        }
        self.write.cx.deadline += waits_since.elapsed();

        // The task goes on if the client hangs up, so a lost connection is no decline.
        let work = async move {
            let paid = self.send(method).await;
            self.settle(Effect::of(&paid), charges);
            paid
        };
        let done = bugs::joined(tokio::spawn(work.in_current_span())).await;
        Ok(done.unwrap_or(Err(Failure::Unknown)))
    }

    async fn send(&self, method: String) -> Paid {
        self.app.backend.pay(self.write, self.event, self.hold, method, self.expect_total).await
    }

    fn local(&self) -> Option<LocalPayment> {
        self.app.backend.local_payment(self.write, self.event, self.hold)
    }

    /// Whether the request can only return an earlier result. No allowance may hide that.
    fn is_repeated(&self) -> bool {
        self.local().is_some_and(|known| {
            known.attempt.is_some() || known.hold.state == HoldState::Converted
        })
    }

    fn is_email_confirmed(&self) -> bool {
        self.write.cx.grant.is_some_and(|grant| grant.email_confirmed == Some(true))
    }

    /// After an error, `charges` has those that were taken before it.
    async fn charge(&self, method: &str, charges: &mut Charges) -> HttpResult<()> {
        let may_be_free =
            method.is_empty() || self.local().is_none_or(|known| known.hold.total == 0);
        if may_be_free && !self.is_email_confirmed() {
            charges.email = self.charge_email().await?;
        }
        if !method.is_empty() {
            charges.decline = Some(self.payer.charge(&self.app, &[Charge::Decline]).await?);
            charges.payment = Some(self.payer.charge(&self.app, &[Charge::Payment]).await?);
        }
        Ok(())
    }

    /// `None` if the allowance is used up, but the order turns out not to need it.
    async fn charge_email(&self) -> HttpResult<Option<Charged>> {
        let problem = match self.payer.charge(&self.app, &[Charge::Email]).await {
            Ok(charged) => return Ok(Some(charged)),
            Err(problem) => problem,
        };

        let backend = &self.app.backend;
        let caller = self.write.caller;
        let cx = Context { freshness: Freshness::Linearizable, ..self.write.cx.renewed() };
        let hold = backend.get_hold(cx, caller, self.event, self.hold).await?.value.hold;
        let is_exempt = hold.total > 0
            || hold.state != HoldState::Active
            || backend.queue_email(cx, caller, None).await.is_ok();
        if is_exempt { Ok(None) } else { Err(problem) }
    }

    /// Refunds the charges that do not apply to this effect. A charge that is dropped stays.
    fn settle(self, effect: Effect, Charges { email, decline, payment }: Charges) {
        match effect {
            Effect::Nothing => give_back([email, decline, payment]),
            Effect::FreeOrder if email.is_some() => {
                give_back([decline, payment]);
                tokio::spawn(self.record_email());
            }
            Effect::FreeOrder if self.is_email_confirmed() => give_back([decline, payment]),
            // A change of ticket types can make a hold free during its request. That must not be
            // a way to send e-mails at no cost.
            Effect::FreeOrder => {}
            Effect::Decided(result) => {
                // An earlier request with this key may have ended without a result.
                self.app.limits.declines.take_pending(self.write.request.id);
                self.count(result);
                give_back([email, decline.filter(|_| !result.is_decline())]);
            }
            Effect::Pending => {
                give_back([email]);
                self.defer(decline);
            }
            Effect::Unknown => self.defer(decline),
        }
    }

    /// Lets the link in the e-mail with the tickets earn its charge back.
    async fn record_email(self) {
        let cx = self.write.cx.renewed();
        if let Ok(account) = self.app.backend.account(cx, self.write.caller.user).await {
            self.app.limits.proofs.mailed(&account.value.email, self.payer.from);
        }
    }

    fn defer(self, decline: Option<Charged>) {
        let Some(decline) = decline else { return };
        let request = self.write.request.id;
        self.app.limits.declines.add_pending(request, decline.deferred());
        decline.give_back();
        tokio::spawn(async move {
            let result = self.await_result().await;
            let Some(decline) = self.app.limits.declines.take_pending(request) else { return };
            if result.is_decline() {
                decline.charge();
            }
            self.count(result);
        });
    }

    /// Follows this request's own attempt, whatever happens to the hold afterwards. The ledger
    /// ends every attempt at its deadline.
    async fn await_result(&self) -> PaymentResult {
        let mut misses = 0;
        while misses < MISSES_MAX {
            tokio::time::sleep(POLL_INTERVAL).await;
            let attempt = self.local().and_then(|known| known.attempt);
            if let Some(result) = attempt.as_ref().and_then(PaymentResult::of) {
                return result;
            }
            misses += u32::from(attempt.is_none());
        }
        PaymentResult::Failed
    }

    fn count(&self, result: PaymentResult) {
        let Self { app, payer, .. } = self;
        app.backend.count_payment_from(payer.from, result);
        match result {
            PaymentResult::Paid => app.limits.proofs.paid(payer.from),
            PaymentResult::Declined | PaymentResult::UnknownMethod => {
                app.limits.declines.count_declined()
            }
            PaymentResult::Failed => {}
        }
    }
}

impl Effect {
    fn of(paid: &Paid) -> Self {
        let failed = |code: &str| Self::Decided(PaymentResult::of_failure(code));
        match paid {
            Ok(Written { value, replayed: false, .. }) => match value {
                Payment::Confirmed(order) if order.total == 0 => Self::FreeOrder,
                Payment::Confirmed(_) => Self::Decided(PaymentResult::Paid),
                Payment::Pending(_) => Self::Pending,
            },
            Err(Failure::Declined { code, .. }) => failed(code),
            Err(Failure::Invalid(fields)) if fields.iter().any(|one| one.code == "unknown") => {
                failed(failure::UNKNOWN_METHOD)
            }
            Err(Failure::Invalid(fields))
                if fields.iter().any(|one| one.code == failure::METHODS_CHANGED) =>
            {
                failed(failure::METHODS_CHANGED)
            }
            Err(Failure::Rejected(Rejection::CardLimit { .. }, _)) => failed(failure::CARD_LIMIT),
            Err(Failure::ProviderError) => failed(failure::PROVIDER_ERROR),
            Err(Failure::Unknown | Failure::Internal) => Self::Unknown,
            _ => Self::Nothing,
        }
    }
}

fn give_back(charges: impl IntoIterator<Item = Option<Charged>>) {
    charges.into_iter().flatten().for_each(Charged::give_back);
}
