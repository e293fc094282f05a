//! Rate limits for clients, and limits for requests and sockets in progress. What a request causes
//! beyond its response is limited by [`allowances`].

pub mod allowances;
pub mod client_address;
pub mod connections;
pub mod declines;
pub mod look_ups;
pub mod mailboxes;
pub mod proofs;
pub mod refill;
mod terms;
pub mod unlisted_proxies;
pub mod uploads;
pub mod visitor;

use std::net::IpAddr;
use std::num::NonZeroU32;
use std::sync::Arc;
use std::time::Duration;

use axum::http::{HeaderName, HeaderValue};
use boxoffice_ledger::ids::UserId;
use governor::clock::Clock;
use governor::state::keyed::DashMapStateStore;
use governor::{Quota, RateLimiter};

use crate::backend::{Caller, MailClaim};
use crate::config::{ApiConfig, Network, Rate};
use crate::http::error::{Code, HttpProblem};
use allowances::{Allowances, Holder};
use connections::{Share, Shares, household};
use look_ups::LookUps;
use mailboxes::{Counted, Mailboxes};
use refill::RefillClock;
use tokio::sync::{OwnedSemaphorePermit, Semaphore, SemaphorePermit};

/// All limits for incoming requests.
pub struct Limits {
    exempt: Vec<Network>,
    proxies: Vec<Network>,
    address: Bucket<IpAddr>,
    light: Bucket<IpAddr>,
    user: Bucket<UserId>,
    staff: Bucket<UserId>,
    buyer: Bucket<Holder>,
    login_account: Bucket<(u64, Source)>,
    mailboxes: Mailboxes,
    pub allowances: Arc<Allowances>,
    /// Whether an account is an earlier customer.
    pub customers: LookUps<UserId, bool>,
    /// By the hash of an API key.
    pub key_owners: LookUps<blake3::Hash, Option<Caller>>,
    pub declines: declines::Declines,
    pub proofs: Arc<proofs::Proofs>,
    pub unlisted_proxies: unlisted_proxies::UnlistedProxies,
    pub uploads: uploads::Uploads,
    requests: Semaphore,
    sockets: Arc<Semaphore>,
    sockets_max: usize,
    socket_shares: Arc<Shares>,
}

struct Bucket<K: Clone + Eq + std::hash::Hash> {
    policy: Policy,
    limiter: RateLimiter<K, DashMapStateStore<K>, RefillClock>,
}

impl<K: Clone + Eq + std::hash::Hash> Bucket<K> {
    fn new(name: &'static str, rate: Rate) -> Self {
        let quota =
            Quota::per_minute(at_least_one(rate.per_minute)).allow_burst(at_least_one(rate.burst));
        Self {
            policy: Policy { name, count: rate.per_minute, seconds: 60 },
            limiter: RateLimiter::dashmap_with_clock(quota, RefillClock),
        }
    }

    fn take(&self, key: &K) -> Result<(), HttpProblem> {
        self.limiter
            .check_key(key)
            .map_err(|until| self.policy.exceeded(until.wait_time_from(self.limiter.clock().now())))
    }

    fn remove_idle(&self) {
        self.limiter.retain_recent();
        self.limiter.shrink_to_fit();
    }
}

fn at_least_one(number: u32) -> NonZeroU32 {
    NonZeroU32::new(number).unwrap_or(NonZeroU32::MIN)
}

/// A rate limit as clients see it: this many requests in this many seconds.
struct Policy {
    name: &'static str,
    count: u32,
    seconds: u32,
}

impl Policy {
    /// 429 with the time to wait.
    fn exceeded(&self, wait: Duration) -> HttpProblem {
        let Self { name, count, seconds } = self;
        let policy = format!("\"{name}\";q={count};w={seconds}");
        let wait_ms = u64::try_from(wait.as_millis()).unwrap_or(u64::MAX).max(1);
        let wait_s = wait_ms.div_ceil(1000);
        let state = format!("\"{name}\";r=0;t={wait_s}");
        let mut problem = HttpProblem::new(
            Code::RateLimited,
            format!("Too many requests (rate limit {name}). Retry in {wait_s} s."),
        )
        .after_ms(wait_ms);
        for (header, value) in [("ratelimit-policy", policy), ("ratelimit", state)] {
            if let Ok(value) = HeaderValue::try_from(value) {
                problem = problem.header(HeaderName::from_static(header), value);
            }
        }
        problem
    }
}

/// The `reason` of a 429 whose limit everybody at the client's address shares.
pub const SHARED_ADDRESS: &str = "shared_address";

fn with_shared_address(problem: HttpProblem) -> HttpProblem {
    let detail = format!(
        "{} Your whole network shares this limit, so another connection may help, such as mobile \
         data.",
        problem.detail
    );
    HttpProblem { detail: detail.into(), ..problem }.with("reason", SHARED_ADDRESS.into())
}

impl Limits {
    /// The limits of a configuration.
    pub fn new(config: &ApiConfig) -> Self {
        let allowances = Arc::new(Allowances::new(config));
        let Rate { per_minute, burst } = config.limits.address;
        let light = Rate {
            per_minute: per_minute.saturating_mul(LIGHT),
            burst: burst.saturating_mul(LIGHT),
        };
        Self {
            exempt: config.exempt.clone(),
            proxies: config.proxies.clone(),
            address: Bucket::new("address", config.limits.address),
            light: Bucket::new("light", light),
            user: Bucket::new("user", config.limits.user),
            staff: Bucket::new("staff", config.limits.user),
            buyer: Bucket::new("buyer", BUYER_REQUESTS),
            login_account: Bucket::new("login_account", config.limits.login_account),
            mailboxes: Mailboxes::new(config.limits.mail),
            declines: declines::Declines::default(),
            proofs: Arc::new(proofs::Proofs::new(Arc::clone(&allowances))),
            allowances,
            unlisted_proxies: Default::default(),
            customers: LookUps::default(),
            key_owners: LookUps::default(),
            uploads: uploads::Uploads::default(),
            requests: Semaphore::new(config.requests_max),
            sockets: Arc::new(Semaphore::new(config.sockets_max)),
            sockets_max: config.sockets_max,
            socket_shares: Shares::scaled(
                SOCKETS_PER_ADDRESS,
                config.allowance_scale,
                config.sockets_max,
            ),
        }
    }

    /// Counts a request of an address.
    ///
    /// # Errors
    /// 429 if the address sends too many.
    pub fn address(&self, address: IpAddr) -> Result<(), HttpProblem> {
        self.take_shared(&self.address, address)
    }

    /// Counts a request that costs little: a health check, a file of the page, or an unknown path.
    /// These have a separate, wider limit, so that a client above the usual one still gets its
    /// health checks served.
    ///
    /// # Errors
    /// 429 if the address sends too many.
    pub fn light(&self, address: IpAddr) -> Result<(), HttpProblem> {
        self.take_shared(&self.light, address)
    }

    fn take_shared(&self, bucket: &Bucket<IpAddr>, address: IpAddr) -> Result<(), HttpProblem> {
        if self.trusts(address) {
            return Ok(());
        }
        bucket.take(&household(address)).map_err(with_shared_address)
    }

    /// Counts a request of an account.
    ///
    /// # Errors
    /// 429 if the account sends too many.
    pub fn user(&self, user: UserId) -> Result<(), HttpProblem> {
        self.user.take(&user)
    }

    /// Counts a request whose address is above its limit. Returns whether the holder's own limit
    /// has room for it.
    pub fn admits_own(&self, holder: Holder) -> bool {
        match holder {
            Holder::Staff(user) => self.staff.take(&user).is_ok(),
            _ => self.buyer.take(&holder).is_ok(),
        }
    }

    /// Counts a login to an account, whether or not the account exists. `account` is its normalised
    /// e-mail, or another name for it. The ledger counts the logins from all addresses together.
    ///
    /// # Errors
    /// 429 if there are too many.
    pub fn login_account(
        &self,
        account: &str,
        device: Option<UserId>,
        address: IpAddr,
    ) -> Result<(), HttpProblem> {
        self.login_account.take(&(hash(account), Source::of(device, address)))
    }

    /// The address, unless it is trusted.
    pub fn stranger(&self, address: IpAddr) -> Option<IpAddr> {
        (!self.trusts(address)).then_some(address)
    }

    /// Counts an e-mail to an address, whether or not the address has an account.
    ///
    /// # Errors
    /// 429 if too many were sent to it.
    pub fn mail(&self, email: &str) -> Result<Counted<'_>, HttpProblem> {
        self.mailboxes.take_recent(hash(email))
    }

    /// Counts an e-mail that a client at `from` causes to `to`, who may be another person.
    ///
    /// # Errors
    /// 429 if this address caused too many, in a short time or within a day.
    pub fn mail_for(
        &self,
        purpose: &str,
        to: &str,
        from: IpAddr,
    ) -> Result<Counted<'_>, HttpProblem> {
        self.mailboxes.take(MailClaim::new(purpose, to, Some(from)).keys.0)
    }

    /// Admits one more request for as long as the permit is held.
    ///
    /// # Errors
    /// 503 if too many are in progress.
    pub fn request(&self) -> Result<SemaphorePermit<'_>, HttpProblem> {
        let full = |_| {
            HttpProblem::new(Code::Overloaded, "This node has too many requests in progress.")
                .after_ms(1_000)
        };
        self.requests.try_acquire().map_err(full)
    }

    /// Admits one more live socket of an address for as long as the permit is held.
    ///
    /// # Errors
    /// 503 if too many are open, in total or for this address.
    pub fn socket(&self, address: IpAddr) -> Result<SocketPermit, HttpProblem> {
        let full = |detail| HttpProblem::new(Code::Overloaded, detail).after_ms(5_000);
        let share = self.socket_shares.take(household(address));
        if share.is_none() && !self.trusts(address) {
            return Err(full("Too many live connections from your address are open."));
        }
        let permit = Arc::clone(&self.sockets)
            .try_acquire_owned()
            .map_err(|_full| full("Too many live connections are open on this node."))?;
        Ok(SocketPermit { _permit: permit, _share: share })
    }

    /// Number of open live sockets.
    pub fn sockets_open(&self) -> usize {
        self.sockets_max.saturating_sub(self.sockets.available_permits())
    }

    /// Removes the counters of clients that have sent nothing for a while.
    pub fn remove_idle(&self) {
        self.address.remove_idle();
        self.light.remove_idle();
        self.user.remove_idle();
        self.staff.remove_idle();
        self.buyer.remove_idle();
        self.login_account.remove_idle();
        self.mailboxes.remove_idle();
        self.proofs.remove_idle();
        self.allowances.remove_idle();
    }

    /// Whether an address is exempt from per-address limits.
    pub fn trusts(&self, address: IpAddr) -> bool {
        self.exempt.iter().any(|network| network.contains(address)) || self.is_proxy(address)
    }

    /// Whether an address is one of our proxies.
    pub fn is_proxy(&self, address: IpAddr) -> bool {
        self.proxies.iter().any(|network| network.contains(address))
    }
}

/// Most live sockets of one address.
const SOCKETS_PER_ADDRESS: u32 = 64;

/// The requests of a member or an earlier customer, beyond those of their address.
const BUYER_REQUESTS: Rate = Rate { per_minute: 120, burst: 60 };

/// How many times more light requests than others an address may send.
const LIGHT: u32 = 10;

/// How often [`Limits::remove_idle`] should run.
pub const TIDY_EVERY: Duration = Duration::from_secs(60);

/// The source of a login.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum Source {
    Address(IpAddr),
    /// All devices of one account. They count together because anyone can get more of them by
    /// logging in to their own account.
    Device(UserId),
}

impl Source {
    fn of(device: Option<UserId>, address: IpAddr) -> Self {
        device.map_or_else(|| Self::Address(household(address)), Self::Device)
    }
}

fn hash(text: &str) -> u64 {
    let mut key = [0_u8; 8];
    key.copy_from_slice(&blake3::hash(text.as_bytes()).as_bytes()[..8]);
    u64::from_le_bytes(key)
}

/// Held while a live socket is open.
pub struct SocketPermit {
    _permit: OwnedSemaphorePermit,
    _share: Option<Share>,
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test(start_paused = true)]
    async fn a_burst_passes_and_then_it_is_429() {
        let mut config = ApiConfig::new("c", [0; 32]);
        config.limits.address = Rate { per_minute: 1, burst: 3 };
        config.exempt = vec![Network::parse("10.0.0.0/8").unwrap()];
        let limits = Limits::new(&config);
        let stranger = "9.9.9.9".parse().unwrap();
        let friend = "10.1.1.1".parse().unwrap();
        for _ in 0..3 {
            limits.address(stranger).unwrap();
        }

        let problem = limits.address(stranger).unwrap_err();
        assert_eq!(problem.code, Code::RateLimited);
        assert!(problem.more.retry_after_ms.unwrap() > 30_000);
        assert!(
            problem
                .more
                .headers
                .iter()
                .any(|(name, value)| name == "ratelimit-policy" && value == "\"address\";q=1;w=60")
        );
        assert!((0..100).all(|_| limits.address(friend).is_ok()));
        limits.address("9.9.9.8".parse().unwrap()).unwrap();

        tokio::time::advance(Duration::from_secs(60)).await;
        assert_eq!((0..9).filter(|_| limits.address(stranger).is_ok()).count(), 1, "the refill");
    }

    #[tokio::test(start_paused = true)]
    async fn strangers_do_not_use_up_the_e_mails_of_an_address() {
        let limits = Limits::new(&ApiConfig::new("c", [0; 32]));
        let stranger = "192.0.2.1".parse().unwrap();
        let owner = "192.0.2.2".parse().unwrap();
        assert!((0..9).any(|_| limits.mail_for("confirm", "ada@b", stranger).is_err()));
        limits.mail_for("confirm", "ada@b", owner).unwrap();
    }

    #[tokio::test(start_paused = true)]
    async fn one_address_causes_few_e_mails_a_day_to_the_same_person() {
        let mut config = ApiConfig::new("c", [0; 32]);
        config.limits.mail = Rate { per_minute: 1_000_000, burst: 1_000 };
        let limits = Limits::new(&config);
        let stranger = "192.0.2.1".parse().unwrap();
        let owner = "192.0.2.2".parse().unwrap();
        assert_eq!(
            (0..200).filter(|_| limits.mail_for("reset", "ada@b", stranger).is_ok()).count(),
            24
        );
        limits.mail_for("reset", "ada@b", owner).unwrap();
        limits.mail_for("reset", "bob@b", stranger).unwrap();
        assert!(limits.mail_for("reset", "ada+25@b", stranger).is_err(), "it is the same mailbox");
    }

    #[tokio::test(start_paused = true)]
    async fn a_known_device_does_not_wait_for_its_neighbours() {
        let mut config = ApiConfig::new("c", [0; 32]);
        config.limits.login_account = Rate { per_minute: 1, burst: 2 };
        let limits = Limits::new(&config);
        let home: IpAddr = "192.0.2.1".parse().unwrap();
        assert_eq!((0..9).filter(|_| limits.login_account("ada@b", None, home).is_ok()).count(), 2);
        limits.login_account("ada@b", Some(UserId(7)), home).unwrap();
    }

    #[test]
    fn a_refusal_rounds_every_wait_up() {
        let policy = Policy { name: "mail", count: 3, seconds: 60 };
        for (ms, seconds) in [(0, 1), (10_000, 10), (10_001, 11)] {
            let problem = policy.exceeded(Duration::from_millis(ms));
            let (_, state) = problem.more.headers.iter().find(|(n, _)| n == "ratelimit").unwrap();
            assert_eq!(*state, format!("\"mail\";r=0;t={seconds}"));
            assert_eq!(problem.more.retry_after_ms.unwrap().div_ceil(1000), seconds);
            assert!(problem.detail.ends_with(&format!("Retry in {seconds} s.")));
        }
    }
}
