//! Everything that a node can ask of a group. Each line becomes a method of [`Ask`], which the
//! method of [`Local`] with the same name responds, here or on a node of the group's shard.

use std::time::Duration;

use boxoffice_api::backend::{BackendResult, MailKeys, Read};
use boxoffice_api::limits::proofs::OpenedKeys;
use boxoffice_cluster_config::ids::GroupId;
use boxoffice_ledger::accounts::{Account, ClusterIdentity};
use boxoffice_ledger::command::{Delivery, OrderRecord};
use boxoffice_ledger::feature_level::FeatureLevel;
use boxoffice_ledger::ids::{
    AttemptId, BackupId, EventId, HoldId, MediaHash, OrderId, PersonId, PlanHash, RefundId,
    Request, SessionId, TicketId, UserId,
};
use boxoffice_ledger::model::bundles::Subscription;
use boxoffice_ledger::model::change::ChangeId;
use boxoffice_ledger::model::gates::Gate;
use boxoffice_ledger::model::merkle::Tree;
use boxoffice_ledger::model::orders::{
    DateRefunds, Exchange, JournalLine, Order, Receipt, ShareTotals,
};
use boxoffice_ledger::model::questions::{AnswerSet, AnswersKey};
use boxoffice_ledger::model::queue::QueueTerms;
use boxoffice_ledger::model::tickets::{TicketRecord, TicketState};
use boxoffice_ledger::money::Currency;
use boxoffice_ledger::outcome::HoldInfo;
use boxoffice_ledger::seats::{ListedFile, Reservation};
use boxoffice_ledger::time::Timestamp;
use boxoffice_raft::peers::calls::CallResponse;
use minicbor::bytes::ByteVec;

use super::ask::Ask;
use super::replies::{
    AccountState, Activity, AddressChange, AddressOwner, ArchiveCounts, Contact, CurrentTerms,
    CustomerEntry, EndedHolds, Figures, FoundOrder, Grants, GroupMembers, GroupTakings,
    JournalRange, KeptList, LoanCounts, MapState, OldClaim, OrderBatch, PendingRefund, SaleFacts,
    SnapshotHead, StepOutcome, TicketEpoch, TokenState, TypedTicket, WaitlistEntry, WireEntry,
    WireEntryId, WireHeaders, WirePlace, WireResponse,
};
use super::wire;
use super::wire::Streamed;
use crate::backup::retention::Condition;
use crate::changes::journal::JournalRows;
use crate::cluster::inspect::check::{Compared, Expected};
use crate::mail::{Refusal, RenderedEmail};
use crate::service::Service;
use crate::service::responder::Local;

/// `NUMBER [once] fn NAME(ARGUMENTS) -> REPLY;`. A query is repeated at another replica if its
/// response is lost, unless it is marked `once`.
macro_rules! queries {
    ($(
        $(#[$doc:meta])*
        $number:literal $([$once:ident])?
        fn $name:ident($($argument:ident: $type:ty),*) -> $reply:ty;
    )*) => {
        impl Ask<'_> {$(
            $(#[$doc])*
            pub async fn $name(self, $($argument: $type),*) -> BackendResult<$reply> {
                if self.is_local() {
                    return self.local().$name($($argument),*).await;
                }
                // Without the box, the futures of all local queries would be large enough for it.
                Box::pin(self.send(
                    $number,
                    !concat!($(stringify!($once))?).is_empty(),
                    ($($argument,)*),
                ))
                .await
            }
        )*}

        /// Responds to the query of another node.
        pub async fn respond(service: &Service, group: GroupId, request: &[u8]) -> CallResponse {
            let Some(wire::Query { number, cx, arguments }) = wire::open(request) else {
                return wire::unknown_query();
            };
            let local = Local { service, cx, group };
            let responding: futures::future::BoxFuture<'_, CallResponse> = match number {
                $($number => {
                    let Ok(($($argument,)*)) = minicbor::decode::<($($type,)*)>(arguments) else {
                        return wire::unknown_query();
                    };
                    Box::pin(async move { wire::respond(local.$name($($argument),*).await) })
                })*
                _ => return wire::unknown_query(),
            };
            responding.await
        }
    };
}

impl<'a> Ask<'a> {
    fn local(&self) -> Local<'a> {
        Local { service: self.service, cx: self.cx, group: self.group }
    }
}

queries! {
    /// A forwarded GET request of the client at this address.
    1 fn http_read(from: String, target: String, headers: WireHeaders) -> WireResponse;
    /// Any other forwarded request.
    2 [once] fn http_write(
        from: String, target: String, headers: WireHeaders, method: String, body: ByteVec
    ) -> WireResponse;
    /// Commits an encoded command that needs this feature level, and returns the ledger's encoded
    /// reply.
    3 [once] fn commit(needed: FeatureLevel, command: ByteVec) -> Read<ByteVec>;
    /// Only the revision.
    4 fn position() -> Read<()>;
    /// Whether the ledger has no reply to a request.
    5 fn request_is_new(request: Request) -> Read<bool>;
    /// The members of the group, as one replica knows them.
    6 fn members() -> Read<GroupMembers>;
    /// One step from a membership towards these voters and members. Returns the members that are
    /// behind if the target is reached, `None` after a change, or else what the step waits for.
    7 fn change_members(from: WireEntryId, voters: Vec<u64>, members: Vec<u64>)
        -> Read<Result<Option<Vec<u64>>, String>>;
    /// Moves the leadership to the preferred node. Returns that node, unless it led already.
    8 fn rebalance() -> Read<Option<u64>>;
    /// Sets the group's time back if it is ahead. Returns by how many microseconds.
    9 fn reset_time() -> Read<u64>;
    /// The change journal after a position. With `marks_end`, the newest rows are followed by an
    /// empty one at the last applied entry.
    10 fn journal(after: ChangeId, marks_end: bool) -> Read<JournalRows>;
    /// The positions before the oldest change in the journal, and after the newest.
    11 fn journal_range() -> Read<JournalRange>;
    /// The end of the history for a backup, and the digest there if the replica has it.
    12 fn digest() -> Read<Option<[u8; 16]>>;
    /// A new snapshot, followed by its frames.
    13 fn snapshot() -> Streamed<Option<SnapshotHead>>;
    /// The log entries from `first` on, up to the revision of the context. `None` if they are
    /// purged.
    14 fn entries(first: u64, end: u64, bytes_max: usize) -> Read<Option<Vec<WireEntry>>>;
    /// What the group needs outside its ledger, and this node does not have; for people. The
    /// catalog also needs `images`.
    15 fn missing_copies(images: Vec<MediaHash>) -> Read<Vec<String>>;
    /// The images that this node stores.
    16 fn images() -> Read<Vec<MediaHash>>;
    /// See [`Pacer::reserve`](crate::payments::pacer::Pacer::reserve).
    17 fn reserve_provider_call(endpoint: String, ahead: Duration) -> Read<Option<Duration>>;
    /// Counts e-mails towards the limits of their mailboxes. Returns which may be sent.
    18 [once] fn admit_mail(keys: Vec<MailKeys>) -> Read<Vec<bool>>;
    /// Whether this node is waiting for the provider to authorize an attempt.
    19 fn is_authorizing(attempt: AttemptId) -> Read<bool>;
    /// Makes this node check whether the provider accepts PayPal for this total.
    170 fn doubt_paypal(amount: u64, currency: Currency) -> Read<()>;
    /// Checks all invariants of a replica. Returns whether they are known to hold.
    90 fn is_sound() -> Read<bool>;
    /// Opened e-mails, and the client addresses of paid orders, for this node's allowances.
    100 [once] fn credit_proofs(opened: Vec<OpenedKeys>, paid: Vec<String>) -> Read<()>;
    /// Sends an e-mail for a node that cannot. An error has the reason, and whose fault it is if
    /// the mail server has refused it.
    125 [once] fn send_rendered_email(email: RenderedEmail)
        -> Read<Result<(), (String, Option<Refusal>)>>;
    /// The backups up to this one in the node's directories.
    160 fn stored_backups(last: BackupId) -> Read<Vec<(BackupId, Condition)>>;
    /// See [`Service::trusted_lead_us`].
    161 fn trusted_lead_us() -> Read<i64>;

    20 fn token_state(user: UserId, version: u32, session: Option<SessionId>) -> Read<TokenState>;
    21 fn account(user: UserId) -> Read<AccountState>;
    /// The account that still has this as its first address, or else the pointer to another one.
    22 fn address(email: String) -> Read<AddressOwner>;
    /// Until when unknown devices must wait before they try another password for this name.
    23 fn password_wait(name: String) -> Read<Option<Timestamp>>;
    24 fn identity() -> Read<ClusterIdentity>;
    /// The names and addresses of those of these accounts that exist.
    25 fn people(users: Vec<UserId>) -> Read<Vec<Contact>>;
    26 fn staff() -> Read<Vec<Account>>;
    /// The next customers and guests of the group, by id.
    220 fn customer_entries(after: Option<UserId>, limit: usize) -> Read<Vec<CustomerEntry>>;
    /// The newest guests who have bought with an address.
    27 fn guests_at(email: String, limit: usize) -> Read<Vec<Account>>;
    /// All guests with an address, also those who bought nothing.
    28 fn all_guests_at(email: String) -> Read<Vec<Account>>;
    /// The addresses that point to an account, each with the number of its change.
    29 fn pointers_to(user: UserId) -> Read<Vec<AddressChange>>;
    /// The newest tickets of an account.
    30 fn tickets_of(user: UserId, limit: usize) -> Read<Vec<TicketRecord>>;
    31 fn orders_of(user: UserId) -> Read<Vec<(EventId, OrderId)>>;
    /// A page of the orders of the guests with an address, and of its account.
    135 fn orders_at(email: String, account: Option<UserId>, after: Option<OrderId>, limit: usize)
        -> Read<Vec<OrderRecord>>;
    /// The event of an order that this account has bought.
    32 fn event_of_order(user: UserId, order: OrderId) -> Read<Option<EventId>>;
    /// Checks that the accounts see these records.
    35 fn check_delivered(records: Vec<Expected>) -> Read<Compared>;
    /// Whether a request repeats an earlier one, with the same content.
    36 fn reply_exists(request: Request) -> Read<bool>;
    /// Whether an account has lost the right to manage events at some point after this time.
    37 fn demoted_since(user: UserId, at: Timestamp) -> Read<bool>;
    /// The name that the till keeps of an account.
    38 fn till_name(user: UserId) -> Read<Option<String>>;
    /// The number of people in the group who get an announcement of an event.
    39 fn count_recipients(event: EventId) -> Read<u64>;
    /// Whether a guest or account is an earlier customer.
    95 fn paid_earlier(user: UserId) -> Read<bool>;
    /// Those of these sets that are stored.
    101 fn stored_answers(keys: Vec<AnswersKey>) -> Read<Vec<AnswerSet>>;
    /// The set of a transfer, or else the buyer's set if it is known to belong to this order.
    102 fn answers_of_ticket(transfer: AnswersKey, order: OrderId) -> Read<Option<AnswerSet>>;
    /// How many e-mails were given up as lost, and as bounced. It needs feature level 4.
    240 fn given_up() -> Read<(usize, usize)>;
    103 fn account_is_erased(user: UserId) -> Read<bool>;
    /// The guests who have joined an account.
    176 fn joined_guests(account: UserId) -> Read<Vec<Account>>;
    171 fn joined_ids(account: UserId) -> Read<Vec<UserId>>;
    /// A page of their tickets, of one event or all, and of past events, coming ones or both.
    172 fn joined_tickets(
        account: UserId, event: Option<EventId>, is_past: Option<bool>, after: Option<TicketId>,
        limit: usize
    ) -> Read<Vec<TicketRecord>>;
    173 fn joined_orders(account: UserId, after: Option<OrderId>, limit: usize)
        -> Read<Vec<OrderRecord>>;
    174 fn joined_answers(account: UserId) -> Read<Vec<AnswerSet>>;

    40 fn sale(event: EventId) -> Read<Option<SaleFacts>>;
    41 fn figures(event: EventId) -> Read<Figures>;
    /// The states of the seats; `None` if the replica has applied nothing after this index.
    42 fn seat_states(event: EventId, after: Option<u64>) -> Read<Option<MapState>>;
    43 fn plan_exists(plan: PlanHash) -> Read<bool>;
    44 fn hold(event: EventId, hold: HoldId) -> Read<Option<HoldInfo>>;
    /// A ticket of an event in memory, with its type. A quorum confirms that there is none.
    45 fn ticket(event: EventId, ticket: TicketId) -> Read<Option<TypedTicket>>;
    /// The tickets that have a scanned text as their old code, at one event or at all in memory.
    /// At one that has old codes, a quorum confirms that there is none.
    200 fn old_claims(text: String, event: Option<EventId>) -> Read<Vec<OldClaim>>;
    /// The gates of an event in memory. Fails if it is archived or unknown.
    46 fn gates(event: EventId) -> Read<Vec<Gate>>;
    /// The gates that tickets in these sections name.
    146 fn ticket_gates(sections: Vec<(EventId, String)>) -> Read<Vec<Vec<String>>>;
    /// The active promo codes and the gates of an event; none unless it is in memory.
    47 fn grants(event: EventId) -> Read<Grants>;
    /// An order, from memory or from the archive.
    48 fn order(event: EventId, order: OrderId) -> Read<Option<FoundOrder>>;
    /// An order of any event of the group, from memory or from the archive.
    136 fn order_record(order: OrderId) -> Read<Option<OrderRecord>>;
    /// The order that has this receipt number, from memory or from the archive.
    195 fn order_with_receipt(event: EventId, receipt: Receipt) -> Read<Option<OrderRecord>>;
    /// A page of the imported orders in memory that had this number, or a ticket with this code.
    250 fn orders_with_old_number(text: String, after: Option<OrderId>, limit: usize)
        -> Read<Vec<OrderRecord>>;
    /// Those of these orders whose events are in memory.
    49 fn orders_in_memory(orders: Vec<(EventId, OrderId)>) -> Read<Vec<(EventId, Order)>>;
    /// The events that may have orders, from this one on.
    50 fn events_with_orders(from: EventId) -> Read<Vec<EventId>>;
    /// The orders of an event after this one, until they have `attempts` attempts.
    51 fn orders_after(event: EventId, after: OrderId, attempts: usize) -> Read<OrderBatch>;
    /// The records for an account that wait in the outbox.
    52 fn undelivered(user: UserId) -> Read<Vec<Delivery>>;
    /// The tickets for these users that wait in the outbox.
    175 fn undelivered_tickets(users: Vec<UserId>) -> Read<Vec<TicketRecord>>;
    /// The present states of tickets with these epochs; `None` where the replica has another epoch.
    53 fn ticket_states(tickets: Vec<TicketEpoch>) -> Read<Vec<Option<TicketState>>>;
    /// The state that a ticket had when its event was archived; `None` if the event is back.
    54 fn past_ticket_state(event: EventId, ticket: TicketId) -> Read<Option<TicketState>>;
    /// The tickets that are offered to an address.
    55 fn offers(email: String) -> Read<Vec<TicketRecord>>;
    /// The same, including expired offers.
    56 fn addressed_to(email: String) -> Read<Vec<(EventId, TicketId)>>;
    /// The entries of an account in waiting lists.
    57 fn waitlists(user: UserId) -> Read<Vec<WaitlistEntry>>;
    58 fn activity(user: UserId) -> Read<Activity>;
    /// Brings an archived event back.
    59 fn recall(event: EventId) -> Read<()>;
    /// Waits until everything that is in the outbox now has been delivered.
    60 fn await_deliveries() -> Read<()>;
    /// The same, only for the slots of these users.
    231 fn await_deliveries_to(users: Vec<UserId>) -> Read<()>;
    /// Runs the next step of an attempt, if it is open.
    61 fn reconcile(event: EventId, order: OrderId, attempt: AttemptId) -> Read<StepOutcome>;
    /// Runs a step of every open attempt, if there is a provider. Returns their number.
    62 fn reconcile_all() -> Read<u64>;
    /// The first refund from this one on that is pending at the provider.
    63 fn pending_refund(from: RefundId) -> Read<Option<PendingRefund>>;
    /// The events whose join lists are kept.
    64 fn queues() -> Read<Vec<KeptList>>;
    /// The tree of a join list, followed by its tiles.
    65 fn join_list(event: EventId) -> Streamed<Option<Tree>>;
    66 fn archive_counts() -> Read<ArchiveCounts>;
    /// The archive files of the group. Their number only grows, so there are none if it is still
    /// `known`.
    67 fn archive_files(known: usize) -> Read<Vec<ListedFile>>;
    68 fn archive_file(file: ListedFile) -> Read<ByteVec>;
    /// Lets a node store an archive file. Returns whether there is nothing left to do for it.
    69 fn copy_file(file: ListedFile, to: u64) -> Read<bool>;
    /// Checks that these tickets and orders were issued.
    70 fn check_issued(records: Vec<Delivery>) -> Read<Compared>;
    /// Checks that these events exist.
    71 fn check_provisioned(events: Vec<EventId>) -> Read<Compared>;
    /// Asks the provider about an attempt, if it waits at a bank.
    72 fn check_bank(event: EventId, order: OrderId, attempt: AttemptId, is_reported: bool)
        -> Read<StepOutcome>;
    /// Whether any payment keeps seats pinned.
    73 fn live_attempt_exists() -> Read<bool>;
    /// The terms of a sale with its current prices and blocked seats, and the capacity of each
    /// area.
    80 fn current_terms(event: EventId) -> Read<CurrentTerms>;
    /// The people on a waiting list after this one, by id.
    81 fn waiting_users(event: EventId, after: Option<UserId>, limit: usize) -> Read<Vec<UserId>>;
    /// The takings of a month, such as 203105.
    82 fn takings(month: u32) -> Read<GroupTakings>;
    /// The journal of a month, by event.
    230 fn month_journal(month: u32) -> Read<Vec<(EventId, Vec<JournalLine>)>>;
    83 fn queue_terms(event: EventId) -> Read<QueueTerms>;
    /// Adds people to a queue, unless they have a place. Returns the outcomes in the same order.
    84 [once] fn join_all(event: EventId, people: Vec<PersonId>) -> Read<Vec<WirePlace>>;
    /// What an exchange of a buyer's tickets would refund.
    85 fn exchange_quote(buyer: UserId, tickets: Vec<TicketId>) -> Read<Exchange>;
    /// Handles a webhook for a node that does not reach the provider. Returns whether that worked.
    86 fn payment_webhook(body: ByteVec, signature: String) -> Read<bool>;
    /// Those of these accounts, each with its address, that must not be forgotten.
    96 fn needed_accounts(accounts: Vec<(UserId, String)>) -> Read<Vec<UserId>>;
    /// What became of the holds of these checkouts, in memory or archived.
    104 fn ended_holds(event: EventId, keys: Vec<AnswersKey>) -> Read<EndedHolds>;
    /// What a date in memory has lent to a bundle.
    110 fn loan(date: EventId, bundle: EventId) -> Read<Option<LoanCounts>>;
    /// The valid tickets of a bundle, in memory or archived. For a date, its changed tickets from
    /// the bundle `from`.
    118 fn subscriptions(event: EventId, from: Option<EventId>) -> Read<Vec<Subscription>>;
    /// What a bundle would refund if this date were cancelled.
    120 fn quote_shares(bundle: EventId, date: EventId) -> Read<ShareTotals>;
    /// Each ticket of a bundle, in memory or archived, with this date's part of its price, and what
    /// refunds have left of that part, in minor units.
    221 fn parts_of_date(bundle: EventId, date: EventId) -> Read<Vec<(TicketId, u64, u64)>>;
    /// How far a bundle has refunded a cancelled date.
    196 fn date_refunds(bundle: EventId, date: EventId) -> Read<DateRefunds>;
    /// What a seat of each level costs without an early discount or a surcharge, in minor units.
    121 fn regular_prices(event: EventId) -> Read<Vec<u64>>;
    /// A reservation that is neither sold nor released.
    122 fn open_reservation(event: EventId, id: HoldId) -> Read<Option<Reservation>>;
    /// All tickets of an order of an event in memory, by position.
    115 fn order_tickets(event: EventId, order: OrderId) -> Read<Vec<TicketRecord>>;
}
