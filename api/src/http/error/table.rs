//! Every problem code with its status, title and advice, in one table.

/// The codes of all problems. Their names are part of the API.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Code {
    MalformedRequest,
    IdempotencyKeyRequired,
    Unauthenticated,
    BadCredentials,
    SecondFactorRequired,
    WrongCode,
    BadSignature,
    PaymentDeclined,
    AccountSuspended,
    Forbidden,
    StepUpRequired,
    EmailUnconfirmed,
    AdmissionRequired,
    CrossSite,
    NotFound,
    MethodNotAllowed,
    WorkbookTooLarge,
    RequestTimeout,
    SeatUnavailable,
    NoMatchingSeats,
    OrphanSeats,
    LimitReached,
    AddressLimit,
    CardLimit,
    PriceChanged,
    SaleNotOpen,
    SoldOut,
    SaleRoundChanged,
    NotYourTurn,
    NotInQueue,
    InvalidSaleTransition,
    PaymentInProgress,
    QuotaExceeded,
    AmountMismatch,
    TicketTypeRefused,
    WrongState,
    TicketRefused,
    ErasureRefused,
    FieldFrozen,
    VenueOccupied,
    EmailTaken,
    HoldExpired,
    HoldEnded,
    LinkExpired,
    EventArchived,
    RevisionGone,
    ChangesGone,
    VersionMismatch,
    PayloadTooLarge,
    UriTooLong,
    UnsupportedMediaType,
    ValidationFailed,
    IdempotencyKeyReused,
    PromoRefused,
    PreconditionRequired,
    TooSoon,
    TooManyDeclines,
    RateLimited,
    Internal,
    NoQuorum,
    Overloaded,
    NotReady,
    ArchiveUnavailable,
    PaymentsUnavailable,
    Restoring,
    Upgrading,
    OutcomeUnknown,
}

/// An entry of the table.
pub struct Entry {
    pub code: Code,
    /// Its name in the API, which never changes.
    pub name: &'static str,
    pub status: u16,
    /// The same text for every occurrence.
    pub title: &'static str,
    /// Whether the same request with the same key may succeed later.
    pub retryable: bool,
    /// Advice for the caller, shown on the help page.
    pub help: &'static str,
}

const fn entry(
    code: Code,
    name: &'static str,
    status: u16,
    title: &'static str,
    retryable: bool,
    help: &'static str,
) -> Entry {
    Entry { code, name, status, title, retryable, help }
}

#[rustfmt::skip]
static TABLE: &[Entry] = &[
    entry(Code::MalformedRequest, "malformed_request", 400, "Malformed request", false,
        "The path, the query, a header or the JSON body is malformed. detail says where."),
    entry(Code::IdempotencyKeyRequired, "idempotency_key_required", 400,
        "Idempotency-Key header missing", false,
        "Send an Idempotency-Key header of 1 to 255 printable ASCII characters. Use a new key for \
         each operation, and repeat it in retries."),
    entry(Code::Unauthenticated, "unauthenticated", 401, "Not logged in", false,
        "The access token is missing or no longer valid. Get one with POST /session and send it as \
         Authorization: Bearer."),
    entry(Code::BadCredentials, "bad_credentials", 401, "Wrong e-mail or password", false,
        "Check both, or register with POST /user. The response is the same whether or not the \
         account exists."),
    entry(Code::SecondFactorRequired, "second_factor_required", 401, "Code required", false,
        "The account has a second factor. Log in again, and send the present code of its \
         authenticator app as code."),
    entry(Code::WrongCode, "wrong_code", 401, "Wrong code", false,
        "Each code works once. Wait for the next one, and check the clock of the device. An admin \
         can remove a lost factor."),
    entry(Code::BadSignature, "bad_signature", 401, "Invalid signature", false,
        "Stripe-Signature must sign this body with a configured webhook secret, and must be at \
         most five minutes old."),
    entry(Code::PaymentDeclined, "payment_declined", 402, "Payment declined", false,
        "decline_code is the provider's reason. The seats stay held until expires_at: pay again \
         with another method and key."),
    entry(Code::AccountSuspended, "account_suspended", 403, "Account suspended", false,
        "An admin has suspended the account. Its tickets stay valid. Contact the organiser."),
    entry(Code::Forbidden, "forbidden", 403, "Not allowed for your role", false,
        "The request needs another role, which an admin can give with POST /user/{id}/role, or a \
         key with another scope."),
    entry(Code::StepUpRequired, "step_up_required", 403, "Recent code required", false,
        "Send a code of the account's authenticator app to POST /session/step-up. Then repeat the \
         request with the new access token. If it had an Idempotency-Key, keep that."),
    entry(Code::EmailUnconfirmed, "email_unconfirmed", 403, "E-mail address not confirmed", false,
        "Log in and open the link that was mailed to the address. POST /user/email with the same \
         address mails another one."),
    entry(Code::AdmissionRequired, "admission_required", 403, "Enter from the queue first", false,
        "Buyers of this event enter from a queue. Join it with POST /event/{id}/queue/join. When \
         it is your turn, POST /event/{id}/queue/enter returns a pass: send it as Boxoffice-Pass \
         with each hold."),
    entry(Code::CrossSite, "cross_site", 403, "Cross-site request refused", false,
        "A session cookie is only accepted for changes that come from this site's own pages. \
         Programs send Authorization: Bearer instead."),
    entry(Code::NotFound, "not_found", 404, "Not found", false,
        "It does not exist, or it belongs to someone else."),
    entry(Code::MethodNotAllowed, "method_not_allowed", 405, "Method not allowed", false,
        "The Allow header lists the methods of this path."),
    entry(Code::WorkbookTooLarge, "workbook_too_large", 406, "Too large for a workbook", false,
        "A worksheet has at most 1,048,576 rows, and 32,767 characters in a cell. Send \
         Accept: text/csv, which has no such limits."),
    entry(Code::RequestTimeout, "request_timeout", 408, "Request timed out", true,
        "The body did not arrive within ten seconds. An upload of staff may take longer, but it \
         must bring 4 KiB in each ten seconds."),
    entry(Code::SeatUnavailable, "seat_unavailable", 409, "Seats already taken", false,
        "No seat was held. conflicts lists the seats that are taken, and alternatives lists free \
         ones, as of revision."),
    entry(Code::NoMatchingSeats, "no_matching_seats", 409, "No free seats fit the request", false,
        "Request fewer seats, another section or a higher max_price, or set split to true."),
    entry(Code::OrphanSeats, "orphan_seats", 409, "Single seat left over", false,
        "Single free seats between taken ones are not allowed here. seats lists those that would \
         be left. Add them, or choose other seats."),
    entry(Code::LimitReached, "limit_reached", 409, "Ticket limit reached", false,
        "limit is the number of tickets that one buyer can have for this event. have is the number \
         that you hold or own. With a queue or a waiting list, it includes those of your \
         other accounts."),
    entry(Code::AddressLimit, "address_limit", 409, "Too many unpaid seats from your network", true,
        "Buyers in one network share a limit on unpaid and free seats. Try again later, or from \
         another connection. Without a queue, the limit is higher for accounts with a confirmed \
         e-mail address."),
    entry(Code::CardLimit, "card_limit", 409, "Card limit reached", false,
        "One card or PayPal account can pay for at most twice the ticket limit of an event. The \
         seats are still held: pay with another one."),
    entry(Code::PriceChanged, "price_changed", 409, "Price changed", false,
        "The price is higher than expect_total. total is the current price: send it as \
         expect_total to accept it."),
    entry(Code::SaleNotOpen, "sale_not_open", 409, "Sale not open", false,
        "state is the state of the sale. opens_at is the time when it opens, if that is known."),
    entry(Code::SoldOut, "sold_out", 409, "Sold out", false,
        "Nothing is left at the moment. If seats come back, they go on sale in a new sale round."),
    entry(Code::SaleRoundChanged, "sale_round_changed", 409, "New sale round", false,
        "The sale_round of the request is over, and this request will never succeed. Seats are on \
         sale again in the given sale_round: send a new request with it and a new \
         Idempotency-Key."),
    entry(Code::NotYourTurn, "not_your_turn", 409, "Not your turn yet", true,
        "reason says what to do. wait: try again when your position is below the threshold. \
         paused: nobody enters at the moment."),
    entry(Code::NotInQueue, "not_in_queue", 409, "No place in the queue", false,
        "You have not joined, or your place was used up, voided or lost in a restore. Join the \
         queue, and enter when your turn comes."),
    entry(Code::InvalidSaleTransition, "invalid_sale_transition", 409,
        "Sale cannot change to this state", false,
        "state is the state of the sale. For example, only a paused sale can be resumed, and a \
         cancelled sale stays cancelled."),
    entry(Code::PaymentInProgress, "payment_in_progress", 409, "Payment in progress", true,
        "Wait for the current payment: poll the hold until its state is no \
         longer paying."),
    entry(Code::QuotaExceeded, "quota_exceeded", 409, "Limit reached", false,
        "A hold can last at most three times its original duration. Guests, and accounts without a \
         confirmed e-mail address, can extend it only after a payment attempt."),
    entry(Code::AmountMismatch, "amount_mismatch", 409, "Amount does not match the order", false,
        "The authorized amount differs from the total of the order. Nothing was sold."),
    entry(Code::TicketTypeRefused, "ticket_type_refused", 409, "Ticket type refused", false,
        "ticket_type names the type, and reason the condition that the choice breaks. The hold \
         is unchanged."),
    entry(Code::WrongState, "wrong_state", 409, "Not possible in this state", false,
        "detail explains it to people. Refusals that buyers and sellers meet also have a reason \
         for programs, such as used or waitlist_full."),
    entry(Code::TicketRefused, "ticket_refused", 409, "Ticket refused", false,
        "reason says why: bad_code, wrong_event, unknown_ticket, void, transferred, outside_doors, \
         already_used, no_reentry, not_inside, gate_removed, future_time, wrong_gate."),
    entry(Code::ErasureRefused, "erasure_refused", 409, "Account still needed", false,
        "reason says why: staff, email_change, tickets, hold, refund, events, changing. \
         detail says what to do."),
    entry(Code::FieldFrozen, "field_frozen", 409, "Field can no longer be changed", false,
        "pointer names the field. An event's plan, terms and venue are fixed once its seats \
         can be sold."),
    entry(Code::VenueOccupied, "venue_occupied", 409, "Venue has another event at that time", false,
        "event, name and starts_at describe the other event. One without an end counts as three \
         hours long. Change the times, or send allow_overlap to sell the seats for both."),
    entry(Code::EmailTaken, "email_taken", 409, "E-mail address already registered", false,
        "Log in with POST /session instead."),
    entry(Code::HoldExpired, "hold_expired", 410, "Hold expired", false,
        "The seats are back on sale, and nothing was charged. Create a new hold."),
    entry(Code::HoldEnded, "hold_ended", 410, "Hold ended", false,
        "state says how it ended: converted (it was paid), released, or revoked."),
    entry(Code::LinkExpired, "link_expired", 410, "Link expired or already used", false,
        "Links and invitations work once and expire. Request a new one. With the reason \
         other_account, log in with the account that the link was sent to."),
    entry(Code::EventArchived, "event_archived", 410, "Event archived", false,
        "The event is over. Its page, orders and tickets can still be read, but only its organiser \
         can change them."),
    entry(Code::RevisionGone, "revision_gone", 410, "Revision predates a restore", false,
        "The cluster has been restored from a backup since. Discard cached data and read again."),
    entry(Code::ChangesGone, "changes_gone", 410, "Changes no longer available", false,
        "oldest lists the oldest change of each group on this node. Another node may have older \
         ones: try it before you start over."),
    entry(Code::VersionMismatch, "version_mismatch", 412, "Changed since you read it", false,
        "current is the current version. Read the object again, and repeat your change with the \
         new ETag in If-Match."),
    entry(Code::PayloadTooLarge, "payload_too_large", 413, "Body too large", false,
        "detail gives the limit. It is 64 KiB for most requests, 16 MiB for seating plans, and \
         48 MiB for sold tickets."),
    entry(Code::UriTooLong, "uri_too_long", 414, "URL too long", false,
        "Path and query can have at most 8,000 bytes together."),
    entry(Code::UnsupportedMediaType, "unsupported_media_type", 415,
        "Unsupported media type", false,
        "Send Content-Type: application/json, without compression."),
    entry(Code::ValidationFailed, "validation_failed", 422, "Invalid field", false,
        "errors lists each invalid field by JSON pointer and says what is valid."),
    entry(Code::IdempotencyKeyReused, "idempotency_key_reused", 422,
        "Idempotency-Key already used for another request", false,
        "The first request with this key may have taken effect. Repeat it unchanged to get its \
         outcome. With another key, the action can take effect a second time."),
    entry(Code::PromoRefused, "promo_refused", 422, "Promo code refused", false,
        "reason says why. No seat was held. Try again with fewer tickets, without the code, or \
         with another one."),
    entry(Code::PreconditionRequired, "precondition_required", 428,
        "If-Match header missing", false,
        "Read the object first and send its ETag in If-Match, so that no one else's \
         change is lost."),
    entry(Code::TooSoon, "too_soon", 429, "Too soon", true,
        "Try again after the time in Retry-After."),
    entry(Code::TooManyDeclines, "too_many_declines", 429, "Too many declined payments", true,
        "Too many payments from your address or network were declined. The seats stay held: pay \
         again after Retry-After."),
    entry(Code::RateLimited, "rate_limited", 429, "Too many requests", true,
        "Try again after the time in Retry-After. RateLimit-Policy has the limit. With the reason \
         shared_address, others in your network may have used it up."),
    entry(Code::Internal, "internal", 500, "Internal error", false,
        "Please report it with the request_id. If it was a write, check the current state before \
         you repeat it."),
    entry(Code::NoQuorum, "no_quorum", 503, "No quorum", true,
        "The node cannot reach a majority of the cluster, or of a shard that the request needs. \
         Events and search still work. Try again after the time in Retry-After, or at another \
         node."),
    entry(Code::Overloaded, "overloaded", 503, "Overloaded", true,
        "Try again after the time in Retry-After, or at another node."),
    entry(Code::NotReady, "not_ready", 503, "Node not ready", true,
        "The node is starting, catching up or draining. Use another node."),
    entry(Code::ArchiveUnavailable, "archive_unavailable", 503, "Archive unavailable", true,
        "The file of an archived event cannot be read. Try again later. \
         Operators run `boxoffice archive repair`."),
    entry(Code::PaymentsUnavailable, "payments_unavailable", 503, "Payments unavailable", false,
        "The payment provider failed, or the cluster has none. The buyer is not the cause, and the \
         seats stay held. Pay again later, with a new Idempotency-Key. Operators find the cause \
         with `boxoffice doctor`."),
    entry(Code::Restoring, "restoring", 503, "Sales paused after a restore", true,
        "The cluster was restored from a backup. Reads work. Sales resume once an operator has \
         activated it, and recent payments are checked."),
    entry(Code::Upgrading, "upgrading", 503, "Cluster upgrade in progress", true,
        "This needs the new version. It works once all nodes run that, and the operator has \
         finalized the upgrade. `boxoffice doctor` names the missing step."),
    entry(Code::OutcomeUnknown, "outcome_unknown", 504, "Outcome unknown", true,
        "The request may or may not have taken effect. Repeat it. If it had an Idempotency-Key, \
         keep that: then it takes effect at most once."),
];

impl Code {
    /// The code's entry in the table.
    pub fn entry(self) -> &'static Entry {
        &TABLE[self as usize]
    }

    /// The code with this name.
    pub fn by_name(name: &str) -> Option<Self> {
        TABLE.iter().find(|entry| entry.name == name).map(|entry| entry.code)
    }

    pub fn all() -> impl Iterator<Item = Self> {
        TABLE.iter().map(|entry| entry.code)
    }
}
