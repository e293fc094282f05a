//! The fake's promo codes: one with a discount of 3.00, one that is used up, and a personal one.

use boxoffice_ledger::model::promos::{Discount, PromoAction, PromoReason, PromoState, PromoTerms};
use boxoffice_ledger::outcome::Rejection;
use boxoffice_ledger::seats::{AllocationView, CodeUser, CodeView, Tally};
use boxoffice_macros::async_trait;

use super::*;

impl Fake {
    /// The discount of a code, in minor units.
    pub fn discount(&self, promo: Option<&str>) -> BackendResult<u64> {
        let reason = match promo {
            None | Some("CLUB") => return Ok(0),
            Some("SUMMER") => return Ok(300),
            Some("GONE") => PromoReason::UsedUp,
            Some(_) => PromoReason::Unknown,
        };
        Err(Failure::Rejected(Rejection::PromoRefused { reason }, self.revision()))
    }

    fn the_promo(&self, code: &str, terms: PromoTerms, active: bool) -> PromoView {
        let tally = Tally { held: 1, used: 2, reserved: 300, spent: 600, tickets: 0 };
        PromoView {
            code: code.into(),
            terms,
            active,
            state: PromoState::Active,
            created_at: EXPIRES,
            tally,
            currency: euro(),
            warning: None,
        }
    }

    fn summer(&self) -> PromoTerms {
        PromoTerms { discount: Discount::Fixed(300), budget: Some(9_000), ..PromoTerms::default() }
    }
}

#[async_trait]
impl Promotions for Fake {
    async fn copy_promo(
        &self,
        _: WriteContext,
        _: EventId,
        _: String,
        _: Vec<String>,
    ) -> BackendResult<Written<()>> {
        self.stub()
    }

    async fn put_promo(
        &self,
        _: WriteContext,
        event: EventId,
        action: PromoAction,
    ) -> BackendResult<Written<PromoView>> {
        self.enter(&format!("put_promo {action:?}"))?;
        self.known(event)?;
        match action {
            PromoAction::Create { code, terms, .. } => {
                self.written(self.the_promo(&code, terms, true))
            }
            PromoAction::Change { code, active, terms } => self.written(self.the_promo(
                &code,
                terms.unwrap_or(self.summer()),
                active.unwrap_or(true),
            )),
            PromoAction::Allocate { .. } | PromoAction::Duplicate { .. } => Err(Failure::Unknown),
        }
    }

    async fn promos(
        &self,
        cx: Context,
        _: Caller,
        event: EventId,
        _: usize,
        _: Option<&str>,
    ) -> BackendResult<Read<Page<PromoView>>> {
        self.enter("promos")?;
        self.known(event)?;
        self.read(
            cx,
            Page {
                items: vec![self.the_promo("SUMMER", self.summer(), true)],
                next: Some("1".into()),
            },
        )
    }

    async fn promo(
        &self,
        cx: Context,
        _: Caller,
        event: EventId,
        code: &str,
    ) -> BackendResult<Read<PromoView>> {
        self.enter("promo")?;
        self.known(event)?;
        let terms = match code {
            "SUMMER" => self.summer(),
            "CLUB" => PromoTerms { personal: Some(true), ..PromoTerms::default() },
            _ => return Err(Failure::NotFound("code")),
        };
        self.read(cx, self.the_promo(code, terms, true))
    }

    async fn view_code(
        &self,
        cx: Context,
        event: EventId,
        code: &str,
        _: CodeUser,
    ) -> BackendResult<Read<CodeView>> {
        self.enter("view_code")?;
        self.known(event)?;
        self.discount(Some(code))?;
        self.read(cx, CodeView { terms: self.summer(), ..CodeView::default() })
    }

    async fn allocate(
        &self,
        _: WriteContext,
        event: EventId,
        input: AllocationInput,
    ) -> BackendResult<Written<AllocationView>> {
        self.enter(&format!(
            "allocate {} {} {:?}",
            input.put_back,
            input.seats.len(),
            input.areas
        ))?;
        self.known(event)?;
        let free = input.seats.len() as u32;
        self.written(AllocationView {
            name: input.name.as_str().into(),
            seats: input.seats,
            free,
            areas: input.areas,
        })
    }

    async fn allocations(
        &self,
        cx: Context,
        _: Caller,
        event: EventId,
    ) -> BackendResult<Read<Vec<AllocationView>>> {
        self.enter("allocations")?;
        self.known(event)?;
        self.read(
            cx,
            vec![AllocationView {
                name: "Fans".into(),
                seats: vec![SeatIndex(3)],
                free: 1,
                areas: vec![(AreaIndex(0), 5)],
            }],
        )
    }
}
