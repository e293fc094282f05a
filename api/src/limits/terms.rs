//! What is charged, who holds an allowance, and how large it is. `docs/security.md` has the same
//! figures, and a test compares them.

use std::time::Duration;

use boxoffice_ledger::ids::{PersonId, UserId};
use strum::{IntoStaticStr, VariantArray};

use super::connections::Block;
use crate::backend::Written;
use crate::config::{ApiConfig, Rate};
use crate::http::error::{Code, HttpProblem};

const MINUTE: u32 = 60;
const HOUR: u32 = 60 * MINUTE;
const DAY: u32 = 24 * HOUR;

/// A network has the allowances of this many addresses.
const NETWORK_FACTOR: f64 = 3.0;

/// What is charged. Its name is that of the limit in a 429.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, IntoStaticStr, VariantArray)]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum Charge {
    /// About a kilobyte that every replica stores, such as a guest, a hold or an API key.
    Record,
    /// A new account, or the knowledge that an e-mail address has one.
    Registration,
    /// A hold, and its order if that is free or fails.
    Hold,
    Email,
    /// An attempt at the payment provider.
    Payment,
    /// A payment that the bank refused, or whose method the provider does not know.
    Decline,
    /// A promo code that does not exist.
    Promo,
    /// A search for many or long words, each of which may have typing errors.
    Search,
    /// A wrong password, or a wrong code of a second factor.
    #[strum(serialize = "login_address")]
    Login,
    /// A place at the threads that hash passwords. It is always given back, so it limits only the
    /// requests in progress.
    Hashing,
}

/// How a charged request ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Verdict {
    Done,
    /// It got the response of an earlier request.
    Replayed,
    Failed(Code),
    /// Nobody decided, as when the client hangs up. It may learn the result in another way.
    Abandoned,
}

impl Verdict {
    pub fn of<T>(result: &Result<T, HttpProblem>) -> Self {
        result.as_ref().err().map_or(Self::Done, |problem| Self::Failed(problem.code))
    }

    pub fn of_write<T>(result: &Result<Written<T>, HttpProblem>) -> Self {
        match result {
            Ok(Written { replayed: true, .. }) => Self::Replayed,
            _ => Self::of(result),
        }
    }
}

/// What earns charges back.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Credit {
    PaidOrder,
    /// Covers what a purchase costs at a node that does not handle its hold and its payment.
    PaidAtAnotherNode,
    /// A mailed link was opened, or a mailed code entered.
    OpenedMail,
}

impl Charge {
    pub(super) fn is_kept(self, verdict: Verdict) -> bool {
        match (self, verdict) {
            (Self::Hashing, _) | (_, Verdict::Replayed) | (Self::Login, Verdict::Done) => false,
            (_, Verdict::Done | Verdict::Abandoned)
            | (Self::Login, Verdict::Failed(Code::BadCredentials | Code::WrongCode))
            | (Self::Registration, Verdict::Failed(Code::EmailTaken)) => true,
            // It tells that the password differs from that of the key's first request.
            (Self::Registration | Self::Login, Verdict::Failed(Code::IdempotencyKeyReused)) => true,
            // The ledger keeps only a bounded number of refusals.
            (_, Verdict::Failed(code)) => matches!(code, Code::OutcomeUnknown | Code::Internal),
        }
    }

    /// How many of these charges a credit pays. A paid order also pays for some people who gave up.
    pub(super) fn earned_by(self, credit: Credit) -> f64 {
        let (paid, paid_elsewhere, opened) = match self {
            Self::Record => (6.0, 6.0, 2.0),
            Self::Registration | Self::Email => (1.0, 1.0, 1.0),
            Self::Hold => (2.0, 0.0, 1.0),
            Self::Payment => (1.5, 0.0, 0.0),
            Self::Decline => (0.5, 0.0, 0.0),
            Self::Promo => (1.0, 0.0, 0.0),
            Self::Search | Self::Login | Self::Hashing => (0.0, 0.0, 0.0),
        };
        match credit {
            Credit::PaidOrder => paid,
            Credit::PaidAtAnotherNode => paid_elsewhere,
            Credit::OpenedMail => opened,
        }
    }

    /// How long a request waits for undecided charges. Hashing the passwords of a school class
    /// takes seconds.
    pub(super) fn wait_max(self) -> Duration {
        Duration::from_secs(if self == Self::Hashing { 10 } else { 5 })
    }
}

/// Who has an allowance.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Holder {
    /// Everybody at an address, or in a network.
    Shared(Block),
    /// One of the staff, or a gate.
    Staff(UserId),
    /// The owner of a personal link, until its event is over, and not at other events.
    Member(PersonId),
    /// A guest or account with a paid order that is a day old and not refunded.
    Customer(UserId),
    /// The browsers in which an account has logged in before. They pay only for log-ins to it.
    Devices(UserId),
    /// An account, by a hash of its e-mail address. It pays only for its own sessions.
    Account(u64),
}

impl Holder {
    /// `email` is normalised, and need not have an account.
    pub fn account(email: &str) -> Self {
        Self::Account(super::hash(email))
    }

    /// The allowance that pays a charge. A buyer has one for declines and wrong codes together.
    pub(super) fn allowance_for(self, charge: Charge) -> Charge {
        match (self, charge) {
            (Self::Member(_) | Self::Customer(_), Charge::Promo) => Charge::Decline,
            _ => charge,
        }
    }
}

/// A token bucket: it holds `burst` charges, and gains `refill` in each `period_s` seconds.
#[derive(Clone, Copy)]
pub(super) struct Terms {
    pub burst: f64,
    pub refill: f64,
    pub period_s: u32,
}

impl Terms {
    fn new(burst: u32, refill: u32, period_s: u32) -> Self {
        Self { burst: burst.max(1).into(), refill: refill.max(1).into(), period_s }
    }

    fn daily(count: u32) -> Self {
        Self::new(count, count, DAY)
    }

    fn times(self, factor: f64) -> Self {
        Self { burst: self.burst * factor, refill: self.refill * factor, ..self }
    }

    pub fn per_second(self) -> f64 {
        self.refill / f64::from(self.period_s)
    }
}

/// The terms of all allowances, with a node's settings.
pub(super) struct Tariff {
    scale: f64,
    logins: Rate,
    user: Rate,
}

impl Tariff {
    pub fn new(config: &ApiConfig) -> Self {
        let limits = config.limits;
        Self { scale: config.allowance_scale, logins: limits.login_address, user: limits.user }
    }

    pub fn terms(&self, charge: Charge, holder: Holder) -> Terms {
        match holder {
            Holder::Shared(Block::Household(_)) => self.of_address(charge),
            Holder::Shared(Block::Network(_)) => self.of_address(charge).times(NETWORK_FACTOR),
            Holder::Staff(_) => self.of_staff(charge),
            Holder::Member(_) | Holder::Customer(_) => of_buyer(charge),
            Holder::Devices(_) | Holder::Account(_) => Terms::daily(8),
        }
    }

    /// Whatever a guest's purchase or a queue needs refills within a minute, so that a stranger who
    /// has left keeps nobody out.
    fn of_address(&self, charge: Charge) -> Terms {
        let scaled = |burst, refill, period| Terms::new(burst, refill, period).times(self.scale);
        match charge {
            Charge::Record => scaled(700, 30, MINUTE),
            Charge::Registration => scaled(60, 1, HOUR),
            Charge::Hold => scaled(300, 15, MINUTE),
            Charge::Email => scaled(200, 10, MINUTE),
            Charge::Payment => scaled(200, 10, MINUTE),
            Charge::Decline => scaled(15, 2, MINUTE),
            Charge::Promo => scaled(10, 6, MINUTE),
            Charge::Search => scaled(60, 120, MINUTE),
            Charge::Login => Terms::new(self.logins.burst, self.logins.per_minute, MINUTE),
            Charge::Hashing => Terms::daily(16),
        }
    }

    /// One key may sell for a whole chain of shops, so selling is bounded like its requests.
    fn of_staff(&self, charge: Charge) -> Terms {
        match charge {
            Charge::Record | Charge::Hold | Charge::Payment => {
                Terms::new(self.user.per_minute, self.user.per_minute, MINUTE)
            }
            Charge::Email | Charge::Decline => Terms::new(200, 10, MINUTE).times(self.scale),
            Charge::Registration
            | Charge::Promo
            | Charge::Search
            | Charge::Login
            | Charge::Hashing => self.of_address(charge),
        }
    }
}

fn of_buyer(charge: Charge) -> Terms {
    Terms::daily(match charge {
        Charge::Record => 40,
        Charge::Hold | Charge::Payment | Charge::Search => 20,
        Charge::Email | Charge::Login => 10,
        Charge::Decline | Charge::Promo => 3,
        Charge::Registration | Charge::Hashing => 1,
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_guide_has_the_default_terms() {
        let guide = concat!(env!("CARGO_MANIFEST_DIR"), "/../docs/security.md");
        let guide = std::fs::read_to_string(guide).unwrap();
        let tariff = Tariff::new(&ApiConfig::new("c", [0; 32]));
        for &charge in Charge::VARIANTS {
            let cell = |Terms { burst, refill, period_s }| match period_s {
                _ if charge == Charge::Hashing => format!("{burst} at once"),
                MINUTE => format!("{burst}, then {refill} a minute"),
                HOUR => format!("{burst}, then {refill} an hour"),
                _ => format!("{burst} a day"),
            };
            let terms = [tariff.of_address(charge), of_buyer(charge), tariff.of_staff(charge)];
            let earned = match [Credit::PaidOrder, Credit::OpenedMail].map(|c| charge.earned_by(c))
            {
                [0.0, 0.0] => String::new(),
                [paid, opened] => format!("{paid} / {opened} "),
            };
            let cells = format!("| {} | {earned}|", terms.map(cell).join(" | "));
            let name = format!("| `{}` |", charge.into_str());
            let is_listed =
                guide.lines().any(|row| row.starts_with(&name) && row.ends_with(&cells));
            assert!(is_listed, "docs/security.md needs the row {name} ... {cells}");
        }
    }
}
