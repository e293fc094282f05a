//! Converts the failures of the backend to problems. Covers every [`Failure`] and [`Rejection`].

use axum::http::header::WWW_AUTHENTICATE;
use boxoffice_ledger::feature_level::FeatureLevel;
use boxoffice_ledger::model::promos::PromoReason;
use boxoffice_ledger::model::queue::QueueReason;
use boxoffice_ledger::model::ticket_types::TypeReason;
use boxoffice_ledger::model::tickets::{LastScan, ScanReason};
use boxoffice_ledger::outcome::{Obstacle, Rejection, StateReason};
use boxoffice_ledger::states::{HoldState, SaleState};
use serde_json::{Value, json};

use super::error::seats::{Alternative, AreaConflict, ProblemSeat, RefusedSeats, SeatConflict};
use super::error::{Code, HttpProblem};
use super::headers::BEARER;
use super::json::{Rfc3339, money};
use crate::backend::{Failure, Problem, SaleRound, SaleStage};
use crate::layout::PriceList;

/// A node that refuses an attempt does not know what an earlier one did. So no text here may say
/// that nothing happened, or advise a new key, unless the ledger has the outcome for this key.
fn retry_shortly(code: Code, after_ms: u64) -> HttpProblem {
    HttpProblem::new(code, "Try again shortly.").advise_key(KEEP_KEY).after_ms(after_ms)
}

const KEEP_KEY: &str = "Keep the Idempotency-Key.";

impl From<Failure> for HttpProblem {
    fn from(failure: Failure) -> Self {
        from_failure(failure, None)
    }
}

/// The problem for a failure. `price_list` provides the labels and prices of seats: a handler whose
/// command names seats or areas must pass it.
pub fn from_failure(failure: Failure, price_list: Option<&PriceList>) -> HttpProblem {
    match failure {
        Failure::Rejected(rejection, revision) => {
            let mut problem = match rejection {
                Rejection::SaleRoundChanged { current } => {
                    let round = SaleRound { incarnation: revision.incarnation, number: current };
                    HttpProblem::new(Code::SaleRoundChanged, "Seats are on sale again.")
                        .with("sale_round", round.to_string().into())
                }
                other => from_rejection(other, price_list),
            };
            problem.more.revision = Some(revision);
            problem
        }
        Failure::Replayed(failure) => {
            let mut problem = from_failure(*failure, price_list);
            problem.more.replayed = true;
            problem
        }
        Failure::Declined { code, .. } => HttpProblem::new(
            Code::PaymentDeclined,
            format!("The payment was not completed: {code}."),
        )
        .with("decline_code", code.into()),
        Failure::NotFound(what) => HttpProblem::not_found(what),
        Failure::EmailUnconfirmed => {
            HttpProblem::new(Code::EmailUnconfirmed, "Confirm your e-mail address first.")
        }
        Failure::Forbidden(why) => HttpProblem::new(Code::Forbidden, why),
        Failure::BadCredentials => bad_credentials(),
        Failure::SecondFactorRequired => HttpProblem::new(
            Code::SecondFactorRequired,
            "Enter the code of your authenticator app.",
        )
        .header(WWW_AUTHENTICATE, BEARER),
        Failure::WrongCode => {
            HttpProblem::new(Code::WrongCode, "Wrong or used code. Enter the next one.")
                .header(WWW_AUTHENTICATE, BEARER)
        }
        Failure::Suspended => {
            HttpProblem::new(Code::AccountSuspended, "This account is suspended.")
        }
        Failure::Guessed { retry_at } => {
            let detail = "Too many failed log-ins. Try again later.";
            let mut problem = HttpProblem::new(Code::RateLimited, detail);
            problem.more.retry_at = Some(retry_at);
            problem
        }
        Failure::LoggedOut => HttpProblem::unauthenticated(),
        Failure::LinkExpired => HttpProblem::new(
            Code::LinkExpired,
            "The link is invalid, has expired, or was already used.",
        ),
        Failure::LinkOfOtherAccount => {
            HttpProblem::new(Code::LinkExpired, "The link is for another account: log in with it.")
                .with("reason", "other_account".into())
        }
        Failure::NotAdmitted(reason) => ticket_refused(reason, None),
        Failure::WrongDate { event, starts_at } => ticket_refused(ScanReason::WrongEvent, None)
            .with("ticket_event", event.to_string().into())
            .with("ticket_starts_at", Rfc3339(starts_at).to_string().into()),
        Failure::WrongGate { section, gates } => ticket_refused(ScanReason::WrongGate, None)
            .with("section", section.into())
            .with("gates", gates.into()),
        Failure::Invalid(problems) => HttpProblem::invalid(&problems),
        Failure::NoProvider => HttpProblem::new(
            Code::PaymentsUnavailable,
            "Without a payment provider, only free tickets are available.",
        ),
        Failure::ProviderError => HttpProblem::new(
            Code::PaymentsUnavailable,
            "The payment provider failed, or refused our account. Nothing was charged. Try again \
             later.",
        )
        .advise_key("Use a new Idempotency-Key."),
        Failure::Restoring => {
            HttpProblem::new(Code::Restoring, "The restored cluster is not open yet.")
                .after_ms(5_000)
        }
        Failure::Upgrading(level) => upgrading(level).after_ms(10_000),
        Failure::NotReady(why) => HttpProblem::new(Code::NotReady, why).after_ms(1_000),
        Failure::ArchiveUnreadable { is_lost } => {
            let detail = "The records of this past event cannot be read at the moment.";
            HttpProblem::new(Code::ArchiveUnavailable, detail).after_ms(if is_lost {
                60_000
            } else {
                2_000
            })
        }
        Failure::NoQuorum(ms) => retry_shortly(Code::NoQuorum, ms),
        Failure::Overloaded(ms) => retry_shortly(Code::Overloaded, ms),
        Failure::BadSignature(why) => HttpProblem::new(Code::BadSignature, why),
        Failure::Internal => HttpProblem::new(Code::Internal, "An unexpected error occurred."),
        Failure::Misrouted => HttpProblem::new(
            Code::Internal,
            "The request reached a node that does not have its data.",
        ),
        Failure::Gone => HttpProblem::new(
            Code::RevisionGone,
            "The cluster was restored from a backup after this revision.",
        ),
        Failure::ChangesGone(oldest) => {
            let oldest: Vec<Value> = oldest.iter().map(|place| place.to_string().into()).collect();
            HttpProblem::new(
                Code::ChangesGone,
                "This node no longer has all changes after this position.",
            )
            .with("oldest", oldest.into())
        }
        Failure::Unknown => HttpProblem::new(
            Code::OutcomeUnknown,
            "The result did not arrive in time. Send the request again.",
        )
        .advise_key(KEEP_KEY)
        // The client has waited already, and usually there is a new leader by now.
        .retry_at_once(),
    }
}

fn upgrading(level: FeatureLevel) -> HttpProblem {
    let detail = match level.version().filter(|_| level > FeatureLevel::OLDEST_SERVED) {
        Some(version) => {
            format!("Available once the operator has finalized the upgrade to version {version}.")
        }
        None => "Nothing can be sold or changed until all nodes run the new version. The operator \
                 sees with `boxoffice doctor` which are missing."
            .to_owned(),
    };
    HttpProblem::new(Code::Upgrading, detail)
}

/// 401 for a wrong e-mail or password. The response does not reveal which one is wrong.
pub fn bad_credentials() -> HttpProblem {
    HttpProblem::new(Code::BadCredentials, "There is no account with this e-mail and password.")
        .header(WWW_AUTHENTICATE, BEARER)
}

fn from_rejection(rejection: Rejection, price_list: Option<&PriceList>) -> HttpProblem {
    match rejection {
        Rejection::Malformed { pointer, detail } => {
            HttpProblem::invalid(&[Problem { pointer, code: "invalid", detail }])
        }
        Rejection::RequestReused => HttpProblem::new(
            Code::IdempotencyKeyReused,
            "An earlier request with this key had other content, and may have taken effect. Repeat \
             that request unchanged to get its outcome.",
        ),
        Rejection::RequestsFull => HttpProblem::new(
            Code::Overloaded,
            "There were too many requests of this kind in the last ten minutes.",
        )
        .after_ms(10_000),
        Rejection::NotFound { what } => HttpProblem::not_found(&what),
        Rejection::Archived => {
            HttpProblem::new(Code::EventArchived, "The event is over, and has been archived.")
        }
        Rejection::VersionMismatch { current } => {
            HttpProblem::new(Code::VersionMismatch, format!("The current version is {current}."))
                .with("current", current.into())
        }
        Rejection::Frozen { pointer, detail } => {
            HttpProblem::new(Code::FieldFrozen, detail).with("pointer", pointer.into())
        }
        Rejection::VenueOccupied { event, name, starts_at, time_zone } => {
            let start = crate::zones::local(starts_at, &time_zone).strftime("%F at %H:%M");
            let detail = format!(
                "The venue has {name:?} on {start}. Change the times, or insist with allow_overlap."
            );
            HttpProblem::new(Code::VenueOccupied, detail)
                .with("event", event.to_string().into())
                .with("name", name.into())
                .with("starts_at", Rfc3339(starts_at).to_string().into())
                .with("time_zone", time_zone.into())
        }
        Rejection::EmailTaken => HttpProblem::new(Code::EmailTaken, "Log in instead."),
        Rejection::SaleNotOpen { state, opens_at } => {
            // The coordinator has opened the sale, but its opening time has not come yet.
            let stage =
                if state == SaleState::OnSale { SaleStage::Scheduled } else { state.into() };
            let problem =
                HttpProblem::new(Code::SaleNotOpen, format!("The sale is {}.", stage.into_str()));
            let problem = problem.with("state", stage.into_str().into());
            match opens_at {
                Some(at) => problem.with("opens_at", Rfc3339(at).to_string().into()),
                None => problem,
            }
        }
        Rejection::InvalidSaleTransition { state } => HttpProblem::new(
            Code::InvalidSaleTransition,
            format!("The sale is {}.", state.into_str()),
        )
        .with("state", state.into_str().into()),
        Rejection::HoldEnded { state } => {
            let code =
                if state == HoldState::Expired { Code::HoldExpired } else { Code::HoldEnded };
            HttpProblem::new(code, format!("The hold is {}.", state.into_str()))
                .with("state", state.into_str().into())
        }
        Rejection::AttemptLive => {
            HttpProblem::new(Code::PaymentInProgress, "A payment for this order is in progress.")
                .after_ms(1_000)
        }
        Rejection::TooSoon { retry_at } => too_soon(retry_at),
        Rejection::AmountMismatch { expected } => HttpProblem::new(
            Code::AmountMismatch,
            "The authorized amount differs from the total of the order.",
        )
        .with("expected", expected.into()),
        Rejection::TicketRefused { reason, used } => ticket_refused(reason, used),
        Rejection::PromoRefused { reason } => promo_refused(reason),
        Rejection::PromoNotStarted { from } => {
            promo_refused(PromoReason::NotStarted).with("from", Rfc3339(from).to_string().into())
        }
        Rejection::ErasureRefused { reason } => erasure_refused(reason),
        Rejection::StateRefused { reason, detail } => state_refused(reason, detail),
        Rejection::WrongState { detail } => HttpProblem::new(Code::WrongState, detail),
        Rejection::QueueRefused { reason } => queue_refused(reason),
        choice => from_choice(choice, price_list),
    }
}

/// The problems for a buyer's choice of seats or terms.
fn from_choice(rejection: Rejection, price_list: Option<&PriceList>) -> HttpProblem {
    match rejection {
        Rejection::SoldOut => HttpProblem::new(Code::SoldOut, "Nothing is left at the moment."),
        Rejection::SeatsUnavailable { conflicts, areas, alternatives } => {
            let conflict = |(seat, state)| SeatConflict::new(seat, state, price_list);
            let area = |(area, free)| AreaConflict::new(area, free, price_list);
            let alternatives = alternatives.iter().map(|seats| Alternative::new(seats, price_list));
            let seats = RefusedSeats::Unavailable {
                conflicts: conflicts.into_iter().map(conflict).collect(),
                areas: areas.into_iter().map(area).collect(),
                alternatives: alternatives.collect(),
            };
            HttpProblem::of_seats(Code::SeatUnavailable, seats)
        }
        Rejection::NoMatchingSeats => {
            HttpProblem::new(Code::NoMatchingSeats, "No free seats fit the request.")
        }
        Rejection::Orphans { seats } => {
            let seats = seats.iter().map(|&seat| ProblemSeat::new(seat, price_list)).collect();
            HttpProblem::of_seats(Code::OrphanSeats, RefusedSeats::Orphans { seats })
        }
        Rejection::LimitReached { limit, have } => HttpProblem::new(
            Code::LimitReached,
            format!("You have {have} of {limit} tickets. This request would exceed the limit."),
        )
        .with("limit", limit.into())
        .with("current", have.into()),
        Rejection::AddressLimit { limit } => {
            let detail = format!(
                "Buyers in your network may have {limit} unpaid or free seats together, and have \
                 reached that. Use another connection, such as mobile data, or wait until \
                 others have paid."
            );
            HttpProblem::new(Code::AddressLimit, detail).with("limit", limit.into())
        }
        Rejection::CardLimit { limit } => HttpProblem::new(
            Code::CardLimit,
            format!("One payment method can pay for at most {limit} tickets of this event."),
        )
        .with("limit", limit.into()),
        Rejection::TypeRefused { reason, name } => {
            let detail = match reason {
                TypeReason::TooMany => {
                    format!("The order has too many tickets of the type \"{name}\".")
                }
                TypeReason::NoCompanionSeat => {
                    format!("\"{name}\" is only sold for a companion seat.")
                }
                TypeReason::Unaccompanied => format!(
                    "\"{name}\" is only sold together with a regular ticket that is worth \
                     its reduction."
                ),
            };
            HttpProblem::new(Code::TicketTypeRefused, detail)
                .with("reason", reason.into_str().into())
                .with("ticket_type", name.into())
        }
        Rejection::PriceChanged { total, currency } => {
            HttpProblem::new(Code::PriceChanged, "The total is higher than expect_total.")
                .with("total", json!(money(total, currency)))
        }
        other => HttpProblem::new(Code::WrongState, format!("{other:?}")),
    }
}

/// 409 `wrong_state` with a `reason`.
pub fn state_refused(reason: StateReason, detail: String) -> HttpProblem {
    HttpProblem::new(Code::WrongState, detail).with("reason", reason.into_str().into())
}

fn erasure_refused(reason: Obstacle) -> HttpProblem {
    let detail = match reason {
        Obstacle::Staff => {
            "A staff account cannot be erased. Ask an admin to take away your role first."
        }
        Obstacle::EmailChange => {
            "The change of your e-mail address can still be undone. Try again a week after it."
        }
        Obstacle::Tickets => {
            "You have tickets for a coming event. Return or transfer them, or try again \
             after the event."
        }
        Obstacle::Hold => "Seats are held for you. Release them, or wait until the hold has ended.",
        Obstacle::Refund => "A refund to you is not complete. Try again when you have the money.",
        Obstacle::Events => "You organise a coming event. Cancel it, or try again after the event.",
        Obstacle::Changing => "An order or a ticket of yours is changing. Try again in a moment.",
    };
    HttpProblem::new(Code::ErasureRefused, detail).with("reason", reason.into_str().into())
}

/// 422 for a promo code that cannot be used.
pub fn promo_refused(reason: PromoReason) -> HttpProblem {
    let detail = match reason {
        PromoReason::Unknown => "This promo code does not exist or is not active.",
        PromoReason::Expired => "This promo code has expired.",
        PromoReason::UsedUp => "This promo code has reached its usage limit.",
        PromoReason::NotForTheseSeats => {
            "This promo code is for other seats, or all its places are taken."
        }
        PromoReason::AlreadyUsed => {
            "This buyer has used this promo code as often as one buyer may."
        }
        PromoReason::TooManyTickets => "This promo code covers fewer tickets. Choose fewer.",
        PromoReason::NoDiscount => "This promo code saves nothing in this exchange. Remove it.",
        PromoReason::LinkRequired => "This promo code is personal. Open the link that you got.",
        PromoReason::LinkInvalid => "This link is damaged. Open it again, or copy all of it.",
        PromoReason::NotStarted => "This promo code is not valid yet.",
        PromoReason::OtherMember => {
            "This account has seats of another member. Use this link as a new guest."
        }
        PromoReason::PassRequired => {
            "This presale needs a pass from POST /event/{id}/queue/pass, in Boxoffice-Pass."
        }
        PromoReason::OverBudget => {
            "The budget of this promo code is too small for any of these tickets."
        }
    };
    let errors = json!([{"pointer": "/promo", "code": reason.into_str(), "detail": detail}]);
    HttpProblem::new(Code::PromoRefused, detail)
        .with("reason", reason.into_str().into())
        .with("errors", errors)
}

/// The problem for a person whom a queue does not let in.
pub fn queue_refused(reason: QueueReason) -> HttpProblem {
    let (code, detail) = match reason {
        QueueReason::AdmissionRequired => {
            return HttpProblem::new(
                Code::AdmissionRequired,
                "Buyers of this event enter from a queue, for a limited time. Join the queue or \
                 enter first.",
            );
        }
        QueueReason::Paused => {
            (Code::NotYourTurn, "The queue is paused. Nobody loses their place.")
        }
        QueueReason::NotInQueue => (
            Code::NotInQueue,
            "Join the queue again. Your time to buy is over, the organiser voided your place, or a \
             restore lost it.",
        ),
        QueueReason::NotYourTurn => (Code::NotYourTurn, "Other people are before you."),
    };
    HttpProblem::new(code, detail).with("reason", reason.into_str().into())
}

fn ticket_refused(reason: ScanReason, used: Option<LastScan>) -> HttpProblem {
    let detail = match reason {
        ScanReason::BadCode => "This is not a valid ticket code.",
        ScanReason::WrongEvent => "This ticket is for another event.",
        ScanReason::UnknownTicket => "This ticket does not exist.",
        ScanReason::Void => "This ticket was refunded or cancelled.",
        ScanReason::Transferred => {
            "This code is outdated: the ticket has a new code, was transferred, or is offered \
             to someone."
        }
        ScanReason::OutsideDoors => "The doors are closed.",
        ScanReason::AlreadyUsed => "This ticket was already used.",
        ScanReason::NoReentry => {
            "The ticket holder has left, and this event does not allow re-entry."
        }
        ScanReason::NotInside => "The ticket holder is not inside.",
        ScanReason::GateRemoved => {
            "The gate was closed, or the account was removed from it, before the scan was uploaded."
        }
        ScanReason::FutureTime => "The scan is dated in the future.",
        ScanReason::WrongGate => "This ticket is for another gate. It is still valid.",
    };
    let problem =
        HttpProblem::new(Code::TicketRefused, detail).with("reason", reason.into_str().into());
    match used {
        Some(used) => problem
            .with("used_at", Rfc3339(used.at).to_string().into())
            .with("used_gate", used.gate.into()),
        None => problem,
    }
}

fn too_soon(retry_at: Option<boxoffice_ledger::time::Timestamp>) -> HttpProblem {
    match retry_at {
        Some(moment) => {
            let at = Rfc3339(moment).to_string();
            let mut problem =
                HttpProblem::new(Code::TooSoon, format!("Try again at {at} or later."))
                    .with("retry_at", at.into());
            problem.more.retry_at = Some(moment);
            problem
        }
        None => {
            HttpProblem::new(Code::QuotaExceeded, "This hold has reached its maximum duration.")
        }
    }
}
