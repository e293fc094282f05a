//! Promo codes and allocations.

use boxoffice_ledger::ids::EventId;
use boxoffice_ledger::model::plan::{AreaIndex, SeatIndex};
use boxoffice_ledger::model::promos::{PromoAction, PromoState, PromoTerms};
use boxoffice_ledger::money::Currency;
use boxoffice_ledger::seats::{AllocationView, CodeUser, CodeView, Tally};
use boxoffice_ledger::time::Timestamp;
use boxoffice_macros::async_trait;

use crate::backend::{BackendResult, Caller, Context, Page, Problem, Read, WriteContext, Written};

/// A promo code as the event's coordinator sees it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PromoView {
    pub code: String,
    pub terms: PromoTerms,
    /// Whether staff have it switched on.
    pub active: bool,
    pub state: PromoState,
    pub created_at: Timestamp,
    /// Number of its uses, and the total of its discounts.
    pub tally: Tally,
    pub currency: Currency,
    /// Set if it is a presale code that can let nobody buy early.
    pub warning: Option<Problem>,
}

/// Seats and places to set aside, or to put back on sale.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct AllocationInput {
    pub name: String,
    /// Whether to put them back on sale.
    pub put_back: bool,
    pub seats: Vec<SeatIndex>,
    /// Areas, with the number of places in each.
    pub areas: Vec<(AreaIndex, u32)>,
}

/// Promo codes and allocations for events of the caller. Buyers use them with `Backend::hold`.
#[async_trait]
pub trait Promotions: Send + Sync + 'static {
    /// Creates, enables or disables a code. Returns its new state.
    async fn put_promo(
        &self,
        write: WriteContext,
        event: EventId,
        action: PromoAction,
    ) -> BackendResult<Written<PromoView>>;
    /// Creates codes with the terms of `code`, all or none.
    async fn copy_promo(
        &self,
        write: WriteContext,
        event: EventId,
        code: String,
        codes: Vec<String>,
    ) -> BackendResult<Written<()>>;
    /// The codes, oldest first.
    async fn promos(
        &self,
        cx: Context,
        caller: Caller,
        event: EventId,
        limit: usize,
        cursor: Option<&str>,
    ) -> BackendResult<Read<Page<PromoView>>>;
    /// One code. `code` is in its normal form.
    async fn promo(
        &self,
        cx: Context,
        caller: Caller,
        event: EventId,
        code: &str,
    ) -> BackendResult<Read<PromoView>>;
    /// What a code in its normal form opens, for anyone who knows it. Fails with the refusal that a
    /// hold would get.
    async fn view_code(
        &self,
        cx: Context,
        event: EventId,
        code: &str,
        by: CodeUser,
    ) -> BackendResult<Read<CodeView>>;
    /// Sets seats and places aside, or puts them back on sale. Returns the new state of the
    /// allocation.
    async fn allocate(
        &self,
        write: WriteContext,
        event: EventId,
        input: AllocationInput,
    ) -> BackendResult<Written<AllocationView>>;
    /// The allocations, oldest first.
    async fn allocations(
        &self,
        cx: Context,
        caller: Caller,
        event: EventId,
    ) -> BackendResult<Read<Vec<AllocationView>>>;
}
