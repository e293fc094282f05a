//! Queues: waiting rooms of events. The event's group decides who may enter. Nodes find people in
//! their join lists, so that most requests need no log entry, and send joins in batches.

use std::io;
use std::net::IpAddr;
use std::sync::Arc;

use boxoffice_api::backend::{
    BackendResult, Caller, Context, DrawView, Failure, Freshness, Joining, MailClaim, Page,
    PriceBounds, QueuePlace, QueueProof, QueueStatus, QueueTile, QueueView, Queues, Read, Revision,
    SaleRound, WriteContext, Written,
};
use boxoffice_api::wire::Text;
use boxoffice_ledger::command::{QueueCommand, SeatCommand};
use boxoffice_ledger::ids::{EventId, PersonId, UserId};
use boxoffice_ledger::model::language::Language;
use boxoffice_ledger::model::merkle::TILE;
use boxoffice_ledger::model::plan::LevelIndex;
use boxoffice_ledger::model::pricing::PriceRange;
use boxoffice_ledger::model::queue::drand::Signature;
use boxoffice_ledger::model::queue::{
    BEACON_DELAY, CLOSE_DELAY, Commitment, Identity, QueueAction, QueueReason, QueueSession,
    QueueTerms, commitment, drand,
};
use boxoffice_ledger::outcome::{Rejection, SeatOutcome};
use boxoffice_ledger::seats::{
    EventSale, Incarnation, Inside, Queue, QueueEntry, QueueState, SeatLedger,
};
use boxoffice_ledger::states::SaleState;
use boxoffice_ledger::time::{Millis, Timestamp};
use boxoffice_macros::async_trait;

use crate::mail::Compose;
use crate::process::blocking::compute;
use crate::queue::join_list::{ID_BYTES, JoinLists, is_kept};
use crate::service::Service;
use crate::service::base::input::invalid;
use crate::service::base::links::LinkRequest;
use crate::service::base::pages::bad_cursor;
use crate::service::base::writes::{Applied, audited};
use crate::service::views::sales::{check_sale_not_over, stage};
use crate::texts::args;

/// How late the beacon's value can be before people are told.
const BEACON_GRACE: Millis = Millis::from_secs(30);

/// What a node can tell a person who wants to enter.
enum EntryDecision {
    /// They have a session, and it does not change.
    Session(QueueSession),
    /// The ledger decides, given this number.
    Number(u64),
}

#[async_trait]
impl Queues for Service {
    async fn create_queue(
        &self,
        write: WriteContext,
        event: EventId,
        terms: QueueTerms,
    ) -> BackendResult<Written<DrawView>> {
        let WriteContext { cx, caller, request } = write;
        self.event_to_manage(cx, caller, event).await?;
        check_close(&terms, self.sale_end(event), "/closes_at")?;
        // A new node does not know the incarnation of the cluster before it has data.
        self.barrier(cx, self.event_group(event)).await?;
        let commitment = self.next_commitment(event)?;
        let applied = self
            .queue_write(
                cx,
                Some(caller),
                QueueCommand::Create { request, event, terms, commitment },
            )
            .await?;
        let view =
            self.read_after_write(cx, event, &applied, |sale| sale.queue().map(draw_view)).await?;
        Ok(applied.written(view))
    }

    async fn control_queue(
        &self,
        write: WriteContext,
        event: EventId,
        action: QueueAction,
        reason: String,
    ) -> BackendResult<Written<()>> {
        let WriteContext { cx, caller, request } = write;
        self.event_to_manage(cx, caller, event).await?;
        if let QueueAction::Change { closes_at: Some(closes_at), .. } = action {
            let terms = self
                .read_queue(cx, event, |queue, _| QueueTerms { closes_at, ..queue.terms().clone() })
                .await?
                .value;
            check_close(&terms, self.sale_end(event), "/closes_at")?;
        }
        let applied = self
            .queue_write(cx, Some(caller), QueueCommand::Control { request, event, action, reason })
            .await?;
        Ok(applied.written(()))
    }

    async fn draw_with_beacon(
        &self,
        cx: Context,
        caller: Caller,
        event: EventId,
        signature: Signature,
    ) -> BackendResult<Written<()>> {
        self.event_to_manage(cx, caller, event).await?;
        // Which round counts is known only after the close, and this node may be behind.
        self.barrier(cx, self.event_group(event)).await?;
        let Read { value: closing, revision, .. } =
            self.read_queue(cx, event, |queue, _| queue.closing()).await?;
        let too_early = Rejection::WrongState {
            detail: "the draw is not due: people can still join early".into(),
        };
        let round = drand::round(closing.ok_or(Failure::Rejected(too_early, revision))?.at);
        if !self.queue.beacon.has_signed(round, &signature) {
            return Err(invalid(
                "/signature",
                "invalid",
                &format!("must be the signature of round {round}: see {}", drand::url(round)),
            ));
        }

        let draw = self.draw_command(event, Some(signature)).await?;
        let applied = self.queue_write(cx, Some(caller), draw).await?;
        Ok(applied.written(()))
    }

    async fn queue_status(
        &self,
        cx: Context,
        caller: Caller,
        event: EventId,
    ) -> BackendResult<Read<QueueStatus>> {
        self.event_to_manage(cx, caller, event).await?;
        let status = |queue: &Queue, sale: &EventSale| QueueStatus {
            entered: queue.entered(),
            holding: sale.users_holding(),
            bypasses: queue.bypasses(),
            voided: queue.voided(),
            limited_by: sale.admission_limit(self.clock()),
        };
        self.read_queue(cx, event, status).await
    }

    async fn queue_inside(
        &self,
        cx: Context,
        caller: Caller,
        event: EventId,
        limit: usize,
    ) -> BackendResult<Read<Vec<Inside>>> {
        self.event_to_manage(cx, caller, event).await?;
        let Read { value: sale, revision, age_ms } =
            self.read_queue(cx, event, |_, sale| sale.clone()).await?;
        let value = self
            .read_for_client(cx, move |_| Ok(sale.inside().into_iter().take(limit).collect()))
            .await?;
        Ok(Read { value, revision, age_ms })
    }

    async fn void_places(
        &self,
        write: WriteContext,
        event: EventId,
        people: Vec<PersonId>,
        reason: String,
    ) -> BackendResult<Written<()>> {
        let WriteContext { cx, caller, request } = write;
        self.event_to_manage(cx, caller, event).await?;
        self.barrier(cx, self.event_group(event)).await?;
        for (at, person) in people.iter().enumerate() {
            if self.numbers_of(event, *person).await?.ok_or(Failure::Overloaded(1_000))?.is_empty()
            {
                return Err(invalid(
                    &format!("/people/{at}"),
                    "no_such_person",
                    "is not in the join list",
                ));
            }
        }
        Ok(self
            .queue_write(cx, Some(caller), QueueCommand::Void { request, event, people, reason })
            .await?
            .written(()))
    }

    async fn queue(&self, cx: Context, event: EventId) -> BackendResult<Read<QueueView>> {
        let group = self.event_group(event);
        let end = self.sale_end(event);
        let incarnation = self.group(group)?.incarnation();
        let now = self.times(group);
        let view = |queue: &Queue, sale: &EventSale| {
            let prices = sale.public_prices();
            let Incarnation { number: since, first_join: kept } = queue.incarnation();
            QueueView {
                state: queue.state(),
                sale: stage(sale, end, now.clock),
                closes_at: queue.terms().closes_at,
                count: queue.list().count(),
                early: queue.early(),
                distinct: queue.distinct(),
                threshold: queue.threshold(),
                beacon_late: lacks_beacon(queue, now.clock),
                per_minute: queue.per_minute(),
                free: sale.ordinary_free(),
                prices: PriceRange {
                    min: prices.iter().min().copied().unwrap_or(0),
                    max: prices.iter().max().copied().unwrap_or(0),
                },
                price_bounds: price_bounds(sale),
                currency: sale.terms().currency,
                round: Some(SaleRound { incarnation, number: sale.sale_round(now) }),
                incarnation,
                // Until the group knows of a restore, all joins that it has were kept.
                kept: if since == incarnation { kept } else { queue.list().count() },
                root: queue.list().root(),
                as_of: now.clock,
            }
        };
        self.read_queue(cx, event, view).await
    }

    async fn queue_draw(&self, cx: Context, event: EventId) -> BackendResult<Read<DrawView>> {
        self.read_queue(cx, event, |queue, _| draw_view(queue)).await
    }

    async fn queue_terms(&self, cx: Context, event: EventId) -> BackendResult<QueueTerms> {
        if !self.has_group(self.event_group(event)) {
            return self.remote_terms(cx, event).await;
        }
        Ok(self.read_queue(cx, event, |queue, _| queue.terms().clone()).await?.value)
    }

    async fn queue_tile(&self, cx: Context, event: EventId, tile: u64) -> BackendResult<QueueTile> {
        let tree = self.read_queue(cx, event, |queue, _| queue.list().clone()).await?.value;
        if tile >= tree.count().div_ceil(TILE) || !self.keeps_list(event) {
            return Err(Failure::NotFound("tile"));
        }
        let ids = self.read_for_client(cx, move |lists| lists.tile(event, &tree, tile)).await?;
        let is_complete = ids.len() as u64 == TILE * ID_BYTES;
        Ok(QueueTile { ids, is_complete })
    }

    async fn queue_proof(
        &self,
        cx: Context,
        event: EventId,
        number: u64,
    ) -> BackendResult<QueueProof> {
        let select = |queue: &Queue, _: &EventSale| {
            (queue.list().clone(), queue.closing().map(|closing| closing.early))
        };
        let (tree, early) = self.read_queue(cx, event, select).await?.value;
        let count = early.filter(|early| number < *early).unwrap_or(tree.count());
        if number >= count || !self.keeps_list(event) {
            return Err(Failure::NotFound("number"));
        }

        let (person, path) =
            self.read_for_client(cx, move |lists| lists.proof(event, &tree, number, count)).await?;
        Ok(QueueProof {
            person: Text(person),
            number,
            count,
            path: path.into_iter().map(Text).collect(),
        })
    }

    async fn queue_entries(
        &self,
        cx: Context,
        event: EventId,
        limit: usize,
        cursor: Option<&str>,
    ) -> BackendResult<Read<Page<QueueEntry>>> {
        let from: u32 =
            cursor.map_or(Ok(0), |text| text.parse().map_err(|_invalid| bad_cursor()))?;
        let entries = |queue: &Queue, _: &EventSale| {
            let mut items: Vec<QueueEntry> = queue.entries(from).take(limit + 1).copied().collect();
            let next = (items.len() > limit).then(|| (from as usize + limit).to_string());
            items.truncate(limit);
            Page { items, next }
        };
        self.read_queue(cx, event, entries).await
    }

    async fn queue_email(
        &self,
        cx: Context,
        caller: Caller,
        opened_before: Option<Timestamp>,
    ) -> BackendResult<String> {
        let known = self.ask_user(cx, caller.user).account(caller.user).await?.value.account;
        let account = match known {
            Some(account) if account.email_confirmed => account,
            // This replica may not have applied the registration or the confirmation yet.
            _ => self.account_now(cx, caller.user).await?.ok_or(Failure::NotFound("user"))?,
        };
        if !account.email_confirmed {
            return Err(Failure::EmailUnconfirmed);
        }
        // Otherwise, one old account could join with one address after the other.
        if opened_before.is_some_and(|before| account.address_since >= before) {
            return Err(Failure::Forbidden(
                "this account was opened, or got its e-mail address, too late to join the queue",
            ));
        }
        Ok(account.email.to_string())
    }

    fn check_mail_capacity(&self, from: Option<IpAddr>) -> BackendResult<()> {
        self.check_room_for_code(from)
    }

    fn mail_queue_code(
        &self,
        event: EventId,
        email: String,
        code: String,
        language: Option<Language>,
        claim: Option<MailClaim>,
    ) -> BackendResult<()> {
        let name = self
            .replicas
            .catalog
            .read()
            .event(event)
            .map_or_else(String::new, |event| event.name.clone());

        // The browser does not send the part after the # to any server.
        let address: String = form_urlencoded::byte_serialize(email.as_bytes()).collect();
        let link = format!("{}/event/{event}/wait#email={address}&code={code}", self.base_url);
        let (first, rest) = code.split_at_checked(code.len() / 2).unwrap_or((code.as_str(), ""));
        let code = format!("{first} {rest}");
        let email =
            self.languages.of(language).email(email, "address-code", &args!(name, code, link));
        self.mail_soon(LinkRequest::Written(Box::new(email)), claim)
    }

    fn join_queue(&self, cx: Context, event: EventId, person: PersonId) -> Joining<'_> {
        if !self.has_group(self.event_group(event)) {
            return self.add_to_batch(&cx, event, person);
        }
        // Nearly everyone is new, and this node can tell that without waiting.
        let may_join = cx.freshness == Freshness::Local
            && matches!(self.place(event, person, Some(&[])), Ok(None));
        if may_join && self.lists().get(event).lacks(person) {
            return self.add_to_batch(&cx, event, person);
        }
        Joining::Other(Box::pin(async move {
            self.check_has_queue(&cx, event).await?;
            if !self.lists().get(event).lacks(person) {
                // This node may be behind: perhaps they have used up their place, and need a new
                // one.
                self.barrier(cx, self.event_group(event)).await?;
            }
            match self.place(event, person, self.numbers_of(event, person).await?.as_deref())? {
                Some(place) => Ok(place),
                None => self.add_to_batch(&cx, event, person).await,
            }
        }))
    }

    async fn enter_queue(
        &self,
        cx: Context,
        user: UserId,
        event: EventId,
        person: PersonId,
        proof: Identity,
    ) -> BackendResult<QueueSession> {
        self.check_has_queue(&cx, event).await?;
        let mut turn = self.entry_decision(event, person, user).await;
        if matches!(
            turn,
            Ok(EntryDecision::Session(_))
                | Err(Failure::Rejected(
                    Rejection::QueueRefused { reason: QueueReason::NotInQueue },
                    _
                ))
        ) {
            // This node may be behind: perhaps a purchase has ended the session, or another node
            // has added them.
            self.barrier(cx, self.event_group(event)).await?;
            turn = self.entry_decision(event, person, user).await;
        }

        let number = match turn? {
            EntryDecision::Session(session) => return Ok(session),
            EntryDecision::Number(number) => number,
        };
        let origin = cx.from.map(|address| self.credentials.origin(address));
        let applied = self
            .queue_write(
                cx,
                None,
                QueueCommand::Enter { event, person, number, user, proof, origin },
            )
            .await?;
        match applied.outcome {
            SeatOutcome::Entered(session) => Ok(session),
            _ => Err(applied.failure()),
        }
    }
}

impl Service {
    /// The join lists of this node.
    pub fn lists(&self) -> &Arc<JoinLists> {
        self.feed.lists()
    }

    /// Whether the join list of an event is still kept.
    pub fn keeps_list(&self, event: EventId) -> bool {
        self.replicas.catalog.read().event(event).is_none_or(|event| is_kept(event, self.clock()))
    }

    /// Whether early joining ends or has ended within [`CLOSE_DELAY`], and the list is still open.
    pub(super) fn is_closing(&self, event: EventId) -> bool {
        let (now, Ok(replica)) = (self.clock(), self.seats(event)) else { return false };
        queue_in(&replica.read(), event).is_ok_and(|(_, queue)| {
            let closes_at = queue.terms().closes_at;
            queue.state() == QueueState::Joining
                && closes_at < now.plus(CLOSE_DELAY)
                && now < closes_at.plus(CLOSE_DELAY)
        })
    }

    /// Refuses a new end of the sale that would come before the draw of the event's queue.
    pub async fn check_end_after_draw(
        &self,
        cx: Context,
        event: EventId,
        end: Timestamp,
    ) -> BackendResult<()> {
        let joining =
            self.ask_event(cx, event).sale(event).await?.value.and_then(|sale| sale.joining);
        joining.map_or(Ok(()), |terms| check_close(&terms, end, "/sales_end_at"))
    }

    async fn check_has_queue(&self, cx: &Context, event: EventId) -> BackendResult<()> {
        let has_queue = |ledger: &SeatLedger| ledger.event(event)?.queue().is_some().then_some(());
        let replica = self.seats(event)?;
        // This node nearly always knows the queue. `find` would also determine how old its state
        // is, which costs more than the look-up.
        if cx.freshness == Freshness::Local && has_queue(&replica.read()).is_some() {
            return Ok(());
        }
        Box::pin(self.find_in_memory(*cx, event, has_queue))
            .await?
            .map(|_| ())
            .ok_or(Failure::NotFound("queue"))
    }

    /// Reads a queue with its sale. If this node does not know it, a quorum confirms that it does
    /// not exist.
    async fn read_queue<T>(
        &self,
        cx: Context,
        event: EventId,
        select: impl Fn(&Queue, &EventSale) -> T,
    ) -> BackendResult<Read<T>> {
        let find = |ledger: &SeatLedger| {
            ledger.event(event).and_then(|sale| Some(select(sale.queue()?, sale)))
        };
        self.find_in_memory(cx, event, find).await?.ok_or(Failure::NotFound("queue"))
    }

    /// Reads join lists for a client, with few others at a time.
    async fn read_for_client<T: Send + 'static>(
        &self,
        cx: Context,
        work: impl FnOnce(&JoinLists) -> io::Result<T> + Send + 'static,
    ) -> BackendResult<T> {
        let permit =
            tokio::time::timeout_at(cx.deadline.into(), self.lists().reads.acquire()).await;
        let Ok(Ok(_permit)) = permit else { return Err(Failure::Overloaded(1_000)) };
        let lists = Arc::clone(self.lists());
        read_list(move || work(&lists)).await
    }

    /// Proposes a command of a queue. Those of staff are audited.
    pub async fn queue_write(
        &self,
        cx: Context,
        caller: Option<Caller>,
        command: QueueCommand,
    ) -> BackendResult<Applied<SeatOutcome>> {
        let group = self.event_group(command.event());
        let command = SeatCommand::Queue(command);
        let command = match caller {
            Some(caller) => SeatCommand::Audited(audited(cx, caller, command)),
            None => command,
        };
        let applied = self.write::<SeatLedger>(cx, group, &command).await?;
        applied.check()?;
        Ok(applied)
    }

    /// The promise for the draw in the present incarnation of the cluster.
    pub(super) fn next_commitment(&self, event: EventId) -> BackendResult<Commitment> {
        let incarnation = self.group(self.event_group(event))?.incarnation();
        Ok(Commitment {
            incarnation,
            hash: commitment(&self.credentials.draw_secret(event, incarnation)),
        })
    }

    /// The command that performs the draw. Its secret is the promised one. The caller must have
    /// checked the signature.
    pub(super) async fn draw_command(
        &self,
        event: EventId,
        beacon: Option<Signature>,
    ) -> BackendResult<QueueCommand> {
        let (early, promised) = {
            let ledger = self.seats(event)?.read();
            let (_, queue) = queue_in(&ledger, event)?;
            (queue.closing().map_or(0, |closing| closing.early), queue.commitment())
        };
        let secret = self.credentials.draw_secret(event, promised.incarnation);
        if commitment(&secret) != promised.hash {
            return Err(Failure::Forbidden(
                "the secret of the cluster is not the one with which the queue was created",
            ));
        }

        let list = self.lists().get(event);
        if early > 0 && !list.is_verified() {
            return Err(Failure::Overloaded(1_000));
        }
        let distinct = read_list(move || list.distinct(early)).await?;
        Ok(QueueCommand::Draw { event, secret, beacon, distinct })
    }

    fn add_to_batch(&self, cx: &Context, event: EventId, person: PersonId) -> Joining<'static> {
        let joins =
            self.queue.joins.get(&self.event_group(event)).ok_or(Failure::NotFound("event"));
        match joins.and_then(|joins| joins.add(event, person, cx.deadline.into())) {
            Ok(place) => Joining::InBatch(place),
            Err(failure) => Joining::Other(Box::pin(std::future::ready(Err(failure)))),
        }
    }

    /// The place of a person, given the result of [`Self::numbers_of`]. `None` if they can join
    /// now.
    fn place(
        &self,
        event: EventId,
        person: PersonId,
        numbers: Option<&[u64]>,
    ) -> BackendResult<Option<QueuePlace>> {
        let group = self.event_group(event);
        let replica = self.seats(event)?;
        let incarnation = self.group(group)?.incarnation();
        let end = self.sale_end(event);
        let now = self.clock();
        let ledger = replica.read();
        let (sale, queue) = queue_in(&ledger, event)?;
        if let Some(place) = place_in(queue, person, numbers.unwrap_or_default(), incarnation) {
            return Ok(Some(place));
        }

        let revision = Revision { incarnation, group: group.0, index: replica.index() };
        check_sale_not_over(sale, end, now)
            .map_err(|rejection| Failure::Rejected(rejection, revision))?;
        // After a restore, the group must first know that numbers are given again.
        if numbers.is_none() || queue.incarnation().number != incarnation {
            return Err(Failure::Overloaded(1_000));
        }

        // Anyone joining now would still take part in the draw.
        if queue.state() == QueueState::Joining && now >= queue.terms().closes_at {
            return Err(Failure::Overloaded(CLOSE_DELAY.0));
        }
        Ok(None)
    }

    /// Whether a person can enter. Needs no log entry for most of those who cannot, and for those
    /// who have entered.
    async fn entry_decision(
        &self,
        event: EventId,
        person: PersonId,
        user: UserId,
    ) -> BackendResult<EntryDecision> {
        let group = self.event_group(event);
        let replica = self.seats(event)?;
        let numbers = self.numbers_of(event, person).await?;
        let incarnation = self.group(group)?.incarnation();
        let end = self.sale_end(event);
        let now = self.times(group);
        let ledger = replica.read();
        let revision = Revision { incarnation, group: group.0, index: replica.index() };
        let refused = |rejection| Failure::Rejected(rejection, revision);
        let (sale, queue) = queue_in(&ledger, event)?;
        if let Some(session) = queue.session(user, now).or_else(|| queue.session_of(person, now)) {
            // It moves to this account, unless the other one holds seats. If it ends first, this
            // number does not let them in again.
            let moves = session.user != user && sale.user_count(session.user).held == 0;
            return Ok(if moves {
                EntryDecision::Number(u64::MAX)
            } else {
                EntryDecision::Session(session)
            });
        }
        check_sale_not_over(sale, end, now.clock).map_err(refused)?;
        let state = sale.state();
        let opens_at = sale.terms().opens_at;
        if state != SaleState::OnSale || opens_at.is_some_and(|opens_at| opens_at > now.clock) {
            return Err(refused(Rejection::SaleNotOpen { state, opens_at }));
        }

        let mut numbers = numbers.ok_or(Failure::Overloaded(1_000))?.into_iter();
        let reason = match numbers.find(|&number| !queue.is_used_up(person, number)) {
            None => QueueReason::NotInQueue,
            Some(_) if queue.state() == QueueState::Paused => QueueReason::Paused,
            Some(number) if queue.may_enter(person, number) => {
                return Ok(EntryDecision::Number(number));
            }
            Some(_) => QueueReason::NotYourTurn,
        };
        Err(refused(Rejection::QueueRefused { reason }))
    }
}

/// Refuses a queue whose draw would not take place before this end of the sale.
fn check_close(terms: &QueueTerms, end: Timestamp, pointer: &str) -> BackendResult<()> {
    let drawn_at = terms.closes_at.plus(CLOSE_DELAY).plus(if terms.beacon.is_some() {
        BEACON_DELAY
    } else {
        Millis(0)
    });
    let detail = "the queue's draw must take place before the end of the sale, or nobody could buy";
    if drawn_at >= end { Err(invalid(pointer, "out_of_range", detail)) } else { Ok(()) }
}

pub(super) fn queue_in(ledger: &SeatLedger, event: EventId) -> BackendResult<(&EventSale, &Queue)> {
    ledger
        .event(event)
        .and_then(|sale| Some((sale, sale.queue()?)))
        .ok_or(Failure::NotFound("queue"))
}

/// The place of a person who has these numbers in the join list, ascending. `None` if they must
/// join again.
pub(super) fn place_in(
    queue: &Queue,
    person: PersonId,
    numbers: &[u64],
    incarnation: u64,
) -> Option<QueuePlace> {
    let (number, position) = queue.place(person, numbers)?;
    let incarnation = queue.incarnation_of(number).unwrap_or(incarnation);
    Some(QueuePlace { number, early: number < queue.early(), incarnation, position })
}

/// Whether the draw waits for a value of its beacon that should be published.
pub(super) fn lacks_beacon(queue: &Queue, now: Timestamp) -> bool {
    let is_waiting = queue.state() == QueueState::Drawing && queue.terms().beacon.is_some();
    is_waiting
        && queue
            .closing()
            .is_some_and(|closing| closing.at.plus(BEACON_DELAY).plus(BEACON_GRACE) <= now)
}

fn price_bounds(sale: &EventSale) -> Option<PriceBounds> {
    let levels = (0..=u16::MAX).map_while(|level| sale.price_view(LevelIndex(level)));
    PriceBounds::of(&levels.collect::<Vec<_>>())
}

fn draw_view(queue: &Queue) -> DrawView {
    DrawView {
        terms: queue.terms().clone(),
        commitment: queue.commitment().hash,
        closes: queue.closes().to_vec(),
        closing: queue.closing(),
        draw: queue.draw().cloned(),
        seed: queue.seed(),
        is_removed: queue.state() == QueueState::Removed,
    }
}

/// Reads a join list on a thread that may block. Fails while this node is fetching the list from
/// others.
pub(super) async fn read_list<T: Send + 'static>(
    work: impl FnOnce() -> io::Result<T> + Send + 'static,
) -> BackendResult<T> {
    compute(work).await?.map_err(|error| {
        tracing::debug!(%error, "join list not readable");
        Failure::Overloaded(1_000)
    })
}
