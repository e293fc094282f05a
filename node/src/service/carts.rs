//! Carts: created from holds, paid together, released. Each step is recorded in the user's group first, so that the payment worker of that
//! group can continue after a crash at any point.

mod drive;
mod steps;

use std::time::Duration;

use async_trait::async_trait;
use boxoffice_api::backend::{Answer, Booking, Caller, Carts, Context, Failure, Freshness, HoldView, Read, Revision, Written};
use boxoffice_ledger::accounts::AccountLedger;
use boxoffice_ledger::carts::{Cart, CartState};
use boxoffice_ledger::command::{AccountCommand, CartCommand, NewItem, PaymentNews};
use boxoffice_ledger::ids::{AttemptId, CartId, EventId, HoldId, OrderId, Request, Slot};
use boxoffice_ledger::outcome::{AccountOutcome, Rejection};
use boxoffice_ledger::requests::Seen;
use boxoffice_ledger::states::{AttemptState, HoldState};
use boxoffice_raft::crash_point;

pub use drive::is_owned;
use steps::StepResult;

use super::booking::belongs;
use super::events::invalid;
use super::{Applied, Service, refused};
use crate::new_id;

/// Part of a request's time that is reserved for its response.
const ANSWER_TIME: Duration = Duration::from_millis(500);

#[async_trait]
impl Carts for Service {
    async fn open_cart(&self, cx: Context, caller: Caller, request: Request, items: Vec<(EventId, HoldId)>) -> Answer<Written<Cart>> {
        let fresh = Context { freshness: Freshness::Linearizable, ..cx };
        let holds = items.iter().map(|&(event, hold)| async move {
            belongs(event, hold)?;
            self.get_hold(fresh, caller, event, hold).await
        });
        let holds = futures::future::try_join_all(holds).await?;
        for read in &holds {
            if let Some(rejection) = cannot_be_paid(&read.value) {
                // A retry gets the first answer, whatever has happened to its holds since.
                return match self.first_cart(cx, caller, request).await? {
                    Some(first) => Ok(Written { value: first, revision: read.revision, replayed: true }),
                    None => refused(rejection, read.revision, true),
                };
            }
        }
        let currency = holds.first().ok_or_else(|| invalid("/items", "empty", "at least one hold"))?.value.hold.currency;
        if let Some(place) = holds.iter().position(|read| read.value.hold.currency != currency) {
            let detail = "all holds of a cart must be in the same currency";
            return Err(invalid(&format!("/items/{place}"), "mixed_currency", detail));
        }
        let items: Vec<NewItem> = items.iter().zip(&holds).map(|(&(event, hold), read)| new_item(event, hold, &read.value)).collect();
        let total = items.iter().fold(0_u64, |sum, item| sum.saturating_add(item.total));
        if let Some(detail) = self.price_fault(currency, total) {
            return Err(invalid("/items", "not_payable", &detail));
        }
        let cart = CartId::new(new_id::now_ms(), caller.user.slot(), new_id::entropy());
        let applied = self.write_cart(cx, caller, cart, CartCommand::Open { request, currency, items }).await?;
        crash_point!("cart.after_open");
        cart_in(applied)
    }

    async fn cart(&self, cx: Context, caller: Caller, cart: CartId) -> Answer<Read<Cart>> {
        let group = self.user_group(caller.user);
        let accounts = self.accounts(group)?;
        let own = |ledger: &AccountLedger| {
            ledger.carts().get(cart).filter(|cart| cart.user == caller.user).map(|cart| cart.clone().seen(ledger.now()))
        };
        self.find(cx, accounts, own).await?.ok_or(Failure::NotFound("cart"))
    }

    async fn carts(&self, cx: Context, caller: Caller) -> Answer<Read<Vec<Cart>>> {
        let accounts = self.accounts(self.user_group(caller.user))?;
        self.read(cx, accounts, |ledger| ledger.carts().of(caller.user).map(|cart| cart.clone().seen(ledger.now())).collect()).await
    }

    async fn pay_cart(&self, cx: Context, caller: Caller, request: Request, cart: CartId, method: String) -> Answer<Written<Cart>> {
        self.must_be_open()?;
        if !self.provider.takes_payments() && Carts::cart(self, cx, caller, cart).await?.value.total() > 0 {
            return Err(Failure::NoProvider);
        }
        let attempt = attempt_of(request, caller.user.slot());
        self.leave_bank_of_cart(cx, caller, request, cart, attempt).await?;
        let applied = self.write_cart(cx, caller, cart, CartCommand::Pay { request, attempt, method }).await?;
        crash_point!("cart.after_pay");
        let begun = self.now(cx, caller, cart_in(applied)?).await?;
        let driven = self.drive(begun, cx.deadline.checked_sub(ANSWER_TIME).unwrap_or(cx.deadline), answers_payer).await;
        let Written { value, revision, replayed } = driven;
        Ok(Written { value: paid_by(value, attempt)?, revision, replayed })
    }

    async fn release_cart(&self, cx: Context, caller: Caller, request: Request, cart: CartId) -> Answer<Written<Cart>> {
        let applied = self.write_cart(cx, caller, cart, CartCommand::Release { request }).await?;
        crash_point!("cart.after_release");
        let begun = self.now(cx, caller, cart_in(applied)?).await?;
        Ok(self.drive(begun, cx.deadline.checked_sub(ANSWER_TIME).unwrap_or(cx.deadline), |cart| !cart.is_busy()).await)
    }
}

impl Service {
    async fn write_cart(&self, cx: Context, caller: Caller, cart: CartId, command: CartCommand) -> Answer<Applied<AccountOutcome>> {
        self.write_account(cx, caller.user, &AccountCommand::Cart { user: caller.user, cart, command }).await
    }

    /// Like [`Service::leave_bank`], for a cart. The holds are unpinned before the cart can be paid again.
    async fn leave_bank_of_cart(&self, cx: Context, caller: Caller, request: Request, cart: CartId, new: AttemptId) -> Answer<()> {
        let group = self.user_group(caller.user);
        // Another node may have sent the buyer to the bank.
        let (revision, _) = self.barrier(cx, group).await?;
        let paid_by_another = {
            let ledger = self.accounts(group)?.read();
            let known = ledger.carts().get(cart).filter(|cart| cart.user == caller.user && cart.is_busy());
            let is_new = ledger.requests().check(request) == Seen::New;
            known.filter(|cart| is_new && cart.attempts.iter().all(|known| known.id != new)).cloned()
        };
        let Some(cart) = paid_by_another else { return Ok(()) };
        let refusal = Failure::Rejected(Rejection::AttemptLive, revision);
        let Some((left, state)) = cart.last().filter(|_| !cart.ends).map(|last| (last.id, last.state)) else { return Err(refusal) };
        let (value, revision) = match state {
            AttemptState::RequiresAction => {
                match self.tell_cart(&cart, CartCommand::Payment { attempt: left, news: PaymentNews::GiveUp }).await {
                    StepResult::Moved(moved) => *moved,
                    StepResult::Waits | StepResult::NoAnswer => return Err(refusal),
                }
            }
            AttemptState::Cancelling | AttemptState::Failed => (cart, revision),
            _ => return Err(refusal),
        };
        let until = cx.deadline.checked_sub(ANSWER_TIME).unwrap_or(cx.deadline);
        let is_over = |cart: &Cart| !cart.is_busy() || cart.last().is_none_or(|last| last.id != left);
        let cart = self.drive(Written { value, revision, replayed: false }, until, is_over).await.value;
        // The same request may have begun its attempt at another node.
        if !cart.is_busy() || cart.last().is_some_and(|last| last.id == new) { Ok(()) } else { Err(refusal) }
    }

    /// The cart in its current state. A replayed answer has the state at the time of the first request.
    async fn now(&self, cx: Context, caller: Caller, said: Written<Cart>) -> Answer<Written<Cart>> {
        if !said.replayed {
            return Ok(said);
        }
        let fresh = Context { freshness: Freshness::Linearizable, ..cx };
        let read = Carts::cart(self, fresh, caller, said.value.id).await.map_err(|_| Failure::Unknown)?;
        Ok(Written { value: read.value, revision: read.revision, replayed: true })
    }

    /// The cart that a request created, if the request is a retry.
    async fn first_cart(&self, cx: Context, caller: Caller, request: Request) -> Answer<Option<Cart>> {
        let group = self.user_group(caller.user);
        self.barrier(cx, group).await?;
        Ok(match self.accounts(group)?.read().first_answer(request).map(|answer| answer.outcome) {
            Some(AccountOutcome::Cart(cart)) => Some(*cart),
            _ => None,
        })
    }
}

fn cart_in(applied: Applied<AccountOutcome>) -> Answer<Written<Cart>> {
    let Applied { outcome, replayed, revision } = applied;
    match outcome {
        AccountOutcome::Cart(cart) => Ok(Written { value: *cart, revision, replayed }),
        AccountOutcome::Rejected(rejection) => refused(rejection, revision, replayed),
        _ => Err(Failure::Unknown),
    }
}

/// Why a hold cannot be paid now. Its group makes the final decision when it is pinned.
fn cannot_be_paid(view: &HoldView) -> Option<Rejection> {
    match view.hold.state {
        HoldState::Active => None,
        HoldState::Paying => Some(Rejection::AttemptLive),
        state => Some(Rejection::HoldEnded { state }),
    }
}

fn new_item(event: EventId, hold: HoldId, view: &HoldView) -> NewItem {
    let new = || OrderId::for_tickets(new_id::now_ms(), event.slot(), new_id::entropy());
    NewItem { event, hold, order: view.hold.order.unwrap_or_else(new), total: view.hold.total }
}

/// Whether the payer can get an answer: paid, not paid, or waiting for the provider or the buyer.
fn answers_payer(cart: &Cart) -> bool {
    match cart.state {
        CartState::Pinning | CartState::Selling | CartState::Releasing => false,
        CartState::Paying => cart.last().is_some_and(|last| !matches!(last.state, AttemptState::Created | AttemptState::Cancelling)),
        CartState::Open | CartState::Capturing | CartState::Settling | CartState::Confirmed | CartState::Released => true,
    }
}

/// The cart, if this attempt has paid it or still may. Otherwise the reason why not.
fn paid_by(cart: Cart, attempt: AttemptId) -> Answer<Cart> {
    let Some(tried) = cart.attempts.iter().find(|known| known.id == attempt) else { return Err(Failure::Unknown) };
    let nothing_sold = cart.state == CartState::Capturing && !cart.is_paid();
    let code = match tried.state {
        AttemptState::Failed => tried.code.to_string(),
        AttemptState::CaptureFailed if !cart.is_paid() => tried.code.to_string(),
        AttemptState::Voided if !cart.is_paid() => EVENT_CANCELLED.into(),
        AttemptState::Authorized if nothing_sold => EVENT_CANCELLED.into(),
        _ => return Ok(cart),
    };
    let hold = cart.items.iter().any(|item| *item.code == *code);
    Err(Failure::CartFailed { code, hold, cart: cart.into() })
}

/// The ledger's code for a hold whose event was cancelled before the sale.
const EVENT_CANCELLED: &str = "event_cancelled";

/// The id of the attempt that a request starts. It is derived from the request's id, so a retry finds the same attempt.
fn attempt_of(request: Request, slot: Slot) -> AttemptId {
    const SLOT_BITS: u128 = 0xfff << 68;
    AttemptId((request.id.0 & !SLOT_BITS) | (u128::from(slot.number()) << 68))
}

/// A cart after a step, with the revision of that step.
type Moved = (Cart, Revision);
