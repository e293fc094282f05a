//! One step of a cart: send the ledger's decision to the event groups or the provider, and record their answers. It never guesses: without
//! an answer the state stays as it is, and the step is repeated with the same keys.

use std::time::Instant;

use boxoffice_api::backend::{Context, Freshness};
use boxoffice_cluster_config::request_tag::RequestTag;
use boxoffice_ledger::carts::{Cart, CartItem, CartState, ItemState, pin_request, pinned_by};
use boxoffice_ledger::command::{AccountCommand, CartCommand, ItemNews, MoneyCommand, PaymentNews, SeatCommand};
use boxoffice_ledger::ids::EventId;
use boxoffice_ledger::limits::PAYMENT_CODE_BYTES_MAX;
use boxoffice_ledger::money::Money;
use boxoffice_ledger::orders::Attempt;
use boxoffice_ledger::outcome::{AccountOutcome, Rejection, SeatOutcome};
use boxoffice_ledger::seats::SeatLedger;
use boxoffice_ledger::states::{AttemptState, HoldState};
use boxoffice_raft::crash_point;
use futures::future::join_all;

use super::super::reconcile::{Ended, WRITE_TIME, clip, confirms, decline_of};
use super::super::{Applied, Service};
use super::Moved;
use crate::payment::{Charge, NoAnswer, Standing};

/// The result of a step.
pub(super) enum StepResult {
    Moved(Box<Moved>),
    /// The provider or the buyer needs more time, or another node has done the step.
    Waits,
    NoAnswer,
}

impl Service {
    /// Runs the next step of a cart.
    pub(super) async fn step_cart(&self, cart: &Cart) -> StepResult {
        let Some(attempt) = cart.last() else { return StepResult::Waits };
        match cart.state {
            CartState::Pinning | CartState::Selling | CartState::Settling | CartState::Releasing => self.step_items(cart, attempt).await,
            CartState::Paying => self.step_payment(cart, attempt, self.ask(cart, attempt).await).await,
            CartState::Capturing => self.step_payment(cart, attempt, self.take(cart, attempt).await).await,
            CartState::Open | CartState::Confirmed | CartState::Released => StepResult::Waits,
        }
    }

    /// Runs the next step of all items concurrently, and records the answers.
    async fn step_items(&self, cart: &Cart, attempt: &Attempt) -> StepResult {
        let told = cart.items.iter().enumerate().map(|(place, item)| self.step_item(cart, attempt, place, item));
        let told = join_all(told).await.into_iter().zip(0_u32..);
        let news: Vec<(u32, ItemNews)> = told.filter_map(|(news, place)| Some((place, news?))).collect();
        crash_point!("cart.after_items");
        if news.is_empty() {
            return StepResult::NoAnswer;
        }
        self.tell_cart(cart, CartCommand::Items { attempt: attempt.id, news }).await
    }

    /// Runs the next step of an item. `None` when there is none, or there was no answer.
    async fn step_item(&self, cart: &Cart, attempt: &Attempt, place: usize, item: &CartItem) -> Option<ItemNews> {
        match (cart.state, item.state) {
            // Before a hold can be released, it must be known whether it was pinned.
            (CartState::Pinning | CartState::Releasing, ItemState::Waiting) => self.pin(cart, attempt, place, item).await,
            (CartState::Selling, ItemState::Pinned) => self.sell(attempt, item).await,
            (CartState::Releasing, ItemState::Pinned) => self.free(attempt, item).await.then_some(ItemNews::Freed),
            (CartState::Settling, ItemState::Sold) if item.total > 0 => self.settle_item(attempt, item).await,
            _ => None,
        }
    }

    async fn pin(&self, cart: &Cart, attempt: &Attempt, place: usize, item: &CartItem) -> Option<ItemNews> {
        let command = MoneyCommand::Pin {
            request: pin_request(attempt.id, place, item.hold),
            event: item.event,
            hold: item.hold,
            user: cart.user,
            order: item.order,
            cart: pinned_by(attempt.id),
            card: self.card_of(item.event, &attempt.method).await,
        };
        let answer = self.tell_event(item.event, &SeatCommand::Money(command)).await;
        crash_point!("cart.after_pin");
        match answer? {
            SeatOutcome::Paying(info) => Some(ItemNews::Pinned { order: info.order.unwrap_or(item.order), total: info.total }),
            SeatOutcome::Rejected(Rejection::RequestsFull) => None,
            SeatOutcome::Rejected(rejection) => Some(ItemNews::Refused { code: refusal(&rejection).into() }),
            _ => None,
        }
    }

    /// Sells an item. If it cannot be sold, such as after the event was cancelled, its hold is released.
    async fn sell(&self, attempt: &Attempt, item: &CartItem) -> Option<ItemNews> {
        let (event, order, reference) = (item.event, item.order, attempt.reference.to_string());
        let command = MoneyCommand::CartConfirm { event, order, cart: pinned_by(attempt.id), attempt: attempt.id, reference };
        let answer = self.tell_event(event, &SeatCommand::Money(command)).await;
        crash_point!("cart.after_sale");
        match answer? {
            SeatOutcome::Confirmed(_) => Some(ItemNews::Sold),
            SeatOutcome::Rejected(rejection) => {
                tracing::warn!(%event, %order, ?rejection, "an order of a paid cart cannot be sold, its part is not captured");
                self.free(attempt, item).await.then_some(ItemNews::Dropped)
            }
            _ => None,
        }
    }

    /// Releases a hold. Returns whether it is certain that it is no longer pinned.
    async fn free(&self, attempt: &Attempt, item: &CartItem) -> bool {
        let (event, order) = (item.event, item.order);
        let command = MoneyCommand::CartRelease { event, order, cart: pinned_by(attempt.id) };
        let answer = self.tell_event(event, &SeatCommand::Money(command)).await;
        crash_point!("cart.after_free");
        match answer {
            Some(SeatOutcome::Hold(_) | SeatOutcome::Rejected(Rejection::NotFound { .. })) => true,
            Some(outcome) => {
                tracing::error!(%event, %order, ?outcome, "failed to release a hold of a cart");
                false
            }
            None => false,
        }
    }

    /// Records the result of the payment in an order's group.
    async fn settle_item(&self, attempt: &Attempt, item: &CartItem) -> Option<ItemNews> {
        let (event, order, code) = (item.event, item.order, attempt.code.to_string());
        let command = match attempt.state {
            AttemptState::CaptureFailed => SeatCommand::Money(MoneyCommand::CaptureFailed { event, order, attempt: attempt.id, code }),
            _ => SeatCommand::Captured { event, order, attempt: attempt.id },
        };
        let answer = self.tell_event(event, &command).await;
        crash_point!("cart.after_settle");
        if let SeatOutcome::Rejected(rejection) = answer? {
            tracing::error!(%event, %order, ?rejection, "failed to record the payment of a cart in one of its orders");
        }
        Some(ItemNews::Settled)
    }

    /// Authorizes or cancels the payment at the provider.
    async fn ask(&self, cart: &Cart, attempt: &Attempt) -> Result<Option<PaymentNews>, NoAnswer> {
        let charge = charge_of(cart, attempt);
        if attempt.state == AttemptState::Cancelling {
            let ended = self.end_at_provider(charge).await?;
            crash_point!("cart.after_cancel");
            return Ok(ended.map(|ended| PaymentNews::Failed {
                code: match ended {
                    Ended::Declined(code) => code,
                    Ended::Cancelled => "canceled".into(),
                    Ended::Refunded => "refunded".into(),
                },
            }));
        }
        let seen = self.provider.look(&charge).await;
        crash_point!("cart.after_authorize");
        let is_new = attempt.state == AttemptState::Created;
        let (standing, reference) = match seen {
            Ok(seen) => seen,
            Err(NoAnswer) if is_new => return Ok(Some(PaymentNews::Unknown)),
            Err(NoAnswer) => return Err(NoAnswer),
        };
        let is_named = attempt.reference.is_empty() && !reference.is_empty();
        Ok(match standing {
            Standing::Authorized { amount } | Standing::Captured { amount, .. } if confirms(&standing, cart.total()) => {
                Some(PaymentNews::Authorized { amount, reference })
            }
            Standing::Authorized { amount } | Standing::Captured { amount, .. } => {
                tracing::error!(cart = %cart.id, attempt = %attempt.id, amount, total = cart.total(), "provider reports another amount");
                Some(PaymentNews::GiveUp)
            }
            Standing::Declined { .. } | Standing::Cancelled => Some(PaymentNews::Failed { code: decline_of(&standing) }),
            Standing::RequiresAction { .. } if self.is_too_long_at_bank(self.user_group(cart.user), attempt) => Some(PaymentNews::GiveUp),
            Standing::RequiresAction { url } => {
                let action = Some(clip(&url, 2048));
                let is_known = !is_named && attempt.action.as_deref() == action.as_deref();
                (!is_known).then_some(PaymentNews::Note { reference, action })
            }
            Standing::Processing => (is_named || is_new).then_some(PaymentNews::Note { reference, action: None }),
        })
    }

    /// Captures the money for the items that were sold. If there are none, the whole authorization is voided.
    async fn take(&self, cart: &Cart, attempt: &Attempt) -> Result<Option<PaymentNews>, NoAnswer> {
        let (charge, amount) = (charge_of(cart, attempt), cart.sold_total());
        if amount == 0 {
            let ended = self.end_at_provider(charge).await?;
            crash_point!("cart.after_void");
            return Ok(ended.map(|_| PaymentNews::Voided));
        }
        let standing = self.provider.capture(&charge, amount).await?;
        crash_point!("cart.after_capture");
        Ok(match standing {
            Standing::Captured { amount: taken, .. } => {
                if taken != amount {
                    tracing::error!(cart = %cart.id, attempt = %attempt.id, taken, amount, "the provider captured another amount");
                }
                Some(PaymentNews::Captured)
            }
            Standing::Declined { .. } | Standing::Cancelled => {
                let code = clip(&decline_of(&standing), PAYMENT_CODE_BYTES_MAX);
                tracing::warn!(cart = %cart.id, code, "capture failed, the orders of the cart are cancelled");
                Some(PaymentNews::CaptureFailed { code })
            }
            Standing::Authorized { .. } | Standing::Processing | Standing::RequiresAction { .. } => None,
        })
    }

    async fn step_payment(&self, cart: &Cart, attempt: &Attempt, news: Result<Option<PaymentNews>, NoAnswer>) -> StepResult {
        match news {
            Ok(Some(news)) => self.tell_cart(cart, CartCommand::Payment { attempt: attempt.id, news }).await,
            Ok(None) => StepResult::Waits,
            Err(NoAnswer) => StepResult::NoAnswer,
        }
    }

    /// Records news about a cart in its group. If another node has changed the cart before, continue from its current state.
    pub(super) async fn tell_cart(&self, cart: &Cart, command: CartCommand) -> StepResult {
        let command = AccountCommand::Cart { user: cart.user, cart: cart.id, command };
        let written = self.write_account(in_time(), cart.user, &command).await;
        crash_point!("cart.after_tell");
        match written {
            Ok(Applied { outcome: AccountOutcome::Cart(now), revision, .. }) if *now != *cart => {
                StepResult::Moved(Box::new((*now, revision)))
            }
            Ok(_) => StepResult::Waits,
            Err(_) => StepResult::NoAnswer,
        }
    }

    /// Sends a command to an event's group; `None` without an answer.
    async fn tell_event(&self, event: EventId, command: &SeatCommand) -> Option<SeatOutcome> {
        self.write::<SeatLedger>(in_time(), self.event_group(event), command).await.ok().map(|applied| applied.outcome)
    }
}

/// The context of a write that must not be lost when the buyer stops waiting.
fn in_time() -> Context {
    Context { deadline: Instant::now() + WRITE_TIME, freshness: Freshness::Local, from: None, request: RequestTag::NONE, grant: None }
}

/// The code that the cart stores when a hold cannot be pinned.
fn refusal(rejection: &Rejection) -> &'static str {
    match rejection {
        Rejection::HoldEnded { state: HoldState::Expired } => "hold_expired",
        Rejection::HoldEnded { .. } => "hold_ended",
        Rejection::AttemptLive => "payment_in_progress",
        Rejection::CardLimit { .. } => "card_limit",
        Rejection::NotFound { .. } => "not_found",
        _ => "wrong_state",
    }
}

fn charge_of(cart: &Cart, attempt: &Attempt) -> Charge {
    Charge {
        attempt: attempt.id,
        order: cart.id.to_string(),
        event: None,
        total: Money { amount: cart.total(), currency: cart.currency },
        method: attempt.method.to_string(),
        reference: Some(attempt.reference.to_string()).filter(|reference| !reference.is_empty()),
    }
}
