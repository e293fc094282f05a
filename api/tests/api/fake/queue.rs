//! The fake's queue: one person waits, and it is the turn of everyone whose id is even.

use boxoffice_api::backend::{MailClaim, PriceBounds, QueueTile};
use boxoffice_ledger::model::language::Language;
use boxoffice_ledger::model::merkle::{Hash, sha256};
use boxoffice_ledger::model::pricing::PriceRange;
use boxoffice_ledger::model::queue::drand::Signature;
use boxoffice_ledger::model::queue::{
    AdmissionLimit, CloseCause, CloseTime, Identity, QueueAction, QueueReason, QueueSession,
    QueueTerms,
};
use boxoffice_ledger::outcome::Rejection;
use boxoffice_ledger::seats::{Inside, QueueEntry, QueueState};
use boxoffice_macros::async_trait;
use bytes::Bytes;

use super::*;

impl Fake {
    fn the_draw(&self, terms: Option<QueueTerms>) -> DrawView {
        let terms = terms.unwrap_or_else(|| QueueTerms {
            closes_at: EXPIRES,
            identities: vec![Identity::Account, Identity::Mail, Identity::Work, Identity::Partner],
            opened_before: None,
            active_max: 100,
            rate_max: 10,
            session: Millis::from_mins(10),
            spread: Millis::from_secs(30),
            beacon: None,
        });
        let at = Timestamp(0);
        let commitment = sha256(&[&[7; 32]]);
        let closes = vec![CloseTime {
            at,
            joined: 0,
            closes_at: terms.closes_at,
            commitment,
            cause: CloseCause::Created,
        }];
        DrawView {
            terms,
            commitment,
            closes,
            closing: None,
            draw: None,
            seed: None,
            is_removed: false,
        }
    }
}

#[async_trait]
impl Queues for Fake {
    async fn create_queue(
        &self,
        _: WriteContext,
        event: EventId,
        terms: QueueTerms,
    ) -> BackendResult<Written<DrawView>> {
        self.enter("create_queue")?;
        self.known(event)?;
        self.written(self.the_draw(Some(terms)))
    }

    async fn control_queue(
        &self,
        _: WriteContext,
        event: EventId,
        action: QueueAction,
        reason: String,
    ) -> BackendResult<Written<()>> {
        let action = if let QueueAction::Bypass(_) = action {
            "Bypass".into()
        } else {
            format!("{action:?}")
        };
        self.enter(&format!("control_queue {action} {reason}"))?;
        self.known(event)?;
        self.written(())
    }

    async fn draw_with_beacon(
        &self,
        _: Context,
        _: Caller,
        event: EventId,
        signature: Signature,
    ) -> BackendResult<Written<()>> {
        self.enter(&format!("draw_with_beacon {signature}"))?;
        self.known(event)?;
        self.written(())
    }

    async fn queue_status(
        &self,
        cx: Context,
        _: Caller,
        event: EventId,
    ) -> BackendResult<Read<QueueStatus>> {
        self.enter("queue_status")?;
        self.known(event)?;
        let limited_by = Some(AdmissionLimit::ActiveMax);
        self.read(cx, QueueStatus { entered: 3, holding: 2, bypasses: 1, voided: 0, limited_by })
    }

    async fn queue_inside(
        &self,
        _: Context,
        _: Caller,
        _: EventId,
        _: usize,
    ) -> BackendResult<Read<Vec<Inside>>> {
        self.stub()
    }

    async fn void_places(
        &self,
        _: WriteContext,
        _: EventId,
        _: Vec<PersonId>,
        _: String,
    ) -> BackendResult<Written<()>> {
        self.stub()
    }

    async fn queue(&self, cx: Context, event: EventId) -> BackendResult<Read<QueueView>> {
        self.enter("queue")?;
        self.known(event)?;
        let count = self.inner.lock().index;
        let incarnation = self.inner.lock().queue_incarnation;
        self.read(
            cx,
            QueueView {
                state: QueueState::Open,
                sale: SaleStage::OnSale,
                closes_at: EXPIRES,
                count,
                early: 90,
                distinct: 89,
                threshold: 0x00a1_f3c2_5b7e_9d04,
                beacon_late: false,
                per_minute: 5,
                free: 41,
                prices: PriceRange { min: 9_900, max: 12_500 },
                price_bounds: Some(PriceBounds { min: 9_900, max: 15_000, tiers: false }),
                currency: euro(),
                round: Some(ROUND),
                incarnation,
                kept: 0,
                root: Hash([9; 32]),
                as_of: EXPIRES,
            },
        )
    }

    async fn queue_draw(&self, cx: Context, event: EventId) -> BackendResult<Read<DrawView>> {
        self.enter("queue_draw")?;
        self.known(event)?;
        self.read(cx, self.the_draw(None))
    }

    async fn queue_tile(&self, _: Context, event: EventId, tile: u64) -> BackendResult<QueueTile> {
        self.enter("queue_tile")?;
        self.known(event)?;
        if tile == 0 {
            Ok(QueueTile { ids: Bytes::from_static(&[5; 16]), is_complete: false })
        } else {
            Err(Failure::NotFound("tile"))
        }
    }

    async fn queue_proof(&self, _: Context, _: EventId, _: u64) -> BackendResult<QueueProof> {
        self.stub()
    }

    async fn queue_entries(
        &self,
        cx: Context,
        event: EventId,
        _: usize,
        _: Option<&str>,
    ) -> BackendResult<Read<Page<QueueEntry>>> {
        self.enter("queue_entries")?;
        self.known(event)?;
        self.read(cx, Page { items: vec![], next: None })
    }

    async fn queue_email(
        &self,
        _: Context,
        _: Caller,
        _: Option<Timestamp>,
    ) -> BackendResult<String> {
        self.enter("queue_email")?;
        Ok("ada@example.org".into())
    }

    async fn queue_terms(&self, cx: Context, event: EventId) -> BackendResult<QueueTerms> {
        Ok(self.queue_draw(cx, event).await?.value.terms)
    }

    fn check_mail_capacity(&self, _: Option<std::net::IpAddr>) -> BackendResult<()> {
        if self.inner.lock().has_mail_backlog { Err(Failure::Overloaded(5000)) } else { Ok(()) }
    }

    fn mail_queue_code(
        &self,
        _: EventId,
        email: String,
        code: String,
        _: Option<Language>,
        _: Option<MailClaim>,
    ) -> BackendResult<()> {
        self.enter(&format!("mail_queue_code {email} {code}"))
    }

    fn join_queue(&self, _: Context, event: EventId, _: PersonId) -> Joining<'_> {
        Joining::Other(Box::pin(async move {
            self.enter("join_queue")?;
            self.known(event)?;
            let position = if self.inner.lock().has_bypass { 0 } else { 5 };
            Ok(QueuePlace { number: 7, early: true, incarnation: 0, position: Some(position) })
        }))
    }

    async fn enter_queue(
        &self,
        _: Context,
        user: UserId,
        event: EventId,
        person: PersonId,
        _: Identity,
    ) -> BackendResult<QueueSession> {
        self.enter("enter_queue")?;
        self.known(event)?;
        if person.0 % 2 == 1 {
            return Err(Failure::Rejected(
                Rejection::QueueRefused { reason: QueueReason::NotYourTurn },
                self.revision(),
            ));
        }
        Ok(QueueSession { person, user, until: EXPIRES })
    }
}
