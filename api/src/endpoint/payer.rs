//! Decides whose allowance pays for a request. Everybody at an address shares one, which a stranger
//! can use up. So gates, staff, members and earlier customers also have their own.

use std::net::IpAddr;
use std::time::Instant;

use axum::http::{HeaderMap, Uri};
use boxoffice_cluster_config::request_tag::RequestTag;
use boxoffice_ledger::command::Role;
use boxoffice_ledger::ids::{EventId, PersonId, UserId};

use super::Route;
use super::authenticate::{SESSION_COOKIE, bearer, cookie};
use super::response::HttpResult;
use crate::auth::api_key;
use crate::backend::{Caller, Context, Freshness};
use crate::limits::allowances::{Charge, Charged, Holder, Source};
use crate::state::AppState;

/// The sender of a request, as the limits know them.
#[derive(Clone, Copy)]
pub struct Payer {
    pub from: IpAddr,
    /// Also set on public routes, whose handlers see no caller.
    account: Option<Caller>,
    member: Option<PersonId>,
}

impl Payer {
    /// `event` is the [id in the request's path](event_in_path). A personal link counts only at its
    /// own event, and only until that is over: old links cost a card tester nothing.
    pub fn new(
        app: &AppState,
        from: IpAddr,
        account: Option<Caller>,
        event: Option<&str>,
        headers: &HeaderMap,
    ) -> Self {
        let member = app.member_tokens.read(headers).filter(|member| {
            event.is_none_or(|id| EventId::parse(id) == Ok(member.event))
                && !app.backend.is_over(member.event)
        });
        Self { from, account, member: member.map(|member| member.person) }
    }

    /// The role that the sender's credentials name. It grants nothing: they may be revoked.
    pub fn role(self) -> Option<Role> {
        self.account.map(|account| account.role)
    }

    /// The holder that the request proves without a look-up.
    fn holder(self) -> Option<Holder> {
        let staff = self.account.filter(|account| account.role > Role::Customer);
        staff.map(|staff| Holder::Staff(staff.user)).or(self.member.map(Holder::Member))
    }

    /// Takes all of these charges or none, from the first allowance that covers them: the caller's
    /// own as staff or a member, that of the address, or their own as an earlier customer. Exempt
    /// addresses pay nothing.
    ///
    /// # Errors
    /// 429, with the time until the address can pay.
    pub async fn charge(self, app: &AppState, charges: &'static [Charge]) -> HttpResult<Charged> {
        self.charge_many(app, charges, 1).await
    }

    /// Like [`Self::charge`], for `count` of each charge.
    pub async fn charge_many(
        self,
        app: &AppState,
        charges: &'static [Charge],
        count: u32,
    ) -> HttpResult<Charged> {
        if charges.is_empty() || app.limits.trusts(self.from) {
            return Ok(Charged::NOTHING);
        }
        let take = |source| app.limits.allowances.take(charges, count, source);
        if let Some(holder) = self.holder()
            && let Ok(charged) = take(Source::Own(holder)).await
        {
            return Ok(charged);
        }
        let refusal = match take(Source::Address(self.from)).await {
            Ok(charged) => return Ok(charged),
            Err(refusal) => refusal,
        };
        match Box::pin(self.earlier_customer(app)).await {
            Some(customer) => take(Source::Own(customer)).await.or(Err(refusal)),
            None => Err(refusal),
        }
    }

    /// Charges the guess of a password. `device` is the account, if this browser has logged in to
    /// it before: then the guesses of others at the address do not stop it.
    ///
    /// # Errors
    /// 429 after too many wrong passwords.
    pub async fn charge_login(self, app: &AppState, device: Option<UserId>) -> HttpResult<Charged> {
        const LOGIN: &[Charge] = &[Charge::Login];
        match (self.charge(app, LOGIN).await, device.map(Holder::Devices)) {
            (Err(refusal), Some(devices)) => {
                app.limits.allowances.take(LOGIN, 1, Source::Own(devices)).await.or(Err(refusal))
            }
            (charged, _) => charged,
        }
    }

    /// Charges the session that a log-in stores. The account pays for its first few of the day, so
    /// that strangers at its address cannot lock it out. `email` is normalised.
    ///
    /// # Errors
    /// 429 if neither the account nor the address has a record left.
    pub async fn charge_session(self, app: &AppState, email: &str) -> HttpResult<Charged> {
        const RECORD: &[Charge] = &[Charge::Record];
        if app.limits.trusts(self.from) {
            return Ok(Charged::NOTHING);
        }
        match app.limits.allowances.take(RECORD, 1, Source::Own(Holder::account(email))).await {
            Err(_) => self.charge(app, RECORD).await,
            charged => charged,
        }
    }

    async fn earlier_customer(self, app: &AppState) -> Option<Holder> {
        let user = self.account?.user;
        let ask =
            async { app.backend.is_earlier_customer(look_up(app), user).await.unwrap_or(false) };
        app.limits.customers.get(user, app.now(), ask).await.then_some(Holder::Customer(user))
    }
}

/// The id of the event that a request is about, as the client wrote it.
pub fn event_in_path<'a>(route: &Route, uri: &'a Uri) -> Option<&'a str> {
    uri.path().split('/').nth(2).filter(|_| route.path.starts_with("/event/{id}"))
}

/// Counts a request for its address or, if that sends too many, for a caller who has a limit of
/// their own. This grants no access: the request is authenticated afterwards, like any other.
///
/// # Errors
/// 429 if neither limit has room.
pub async fn count_request(
    app: &AppState,
    from: IpAddr,
    event: Option<&str>,
    headers: &HeaderMap,
) -> HttpResult<()> {
    let Err(refusal) = app.limits.address(from) else { return Ok(()) };
    let holder = Box::pin(holder_of(app, from, event, headers)).await;
    if holder.is_some_and(|holder| app.limits.admits_own(holder)) { Ok(()) } else { Err(refusal) }
}

/// The context of a look-up, which several requests may share.
fn look_up(app: &AppState) -> Context {
    Context {
        deadline: Instant::now() + app.config.read_deadline,
        freshness: Freshness::Local,
        from: None,
        request: RequestTag::NONE,
        grant: None,
        language: None,
    }
}

/// A flood reaches this function, so it only checks signatures and remembers every look-up.
async fn holder_of(
    app: &AppState,
    from: IpAddr,
    event: Option<&str>,
    headers: &HeaderMap,
) -> Option<Holder> {
    let account = match bearer(headers).ok()?.or_else(|| cookie(app, headers, SESSION_COOKIE)) {
        Some(key) if api_key::is_key(key) => {
            let ask =
                async { Some(api_key::owner(&*app.backend, look_up(app), key).await.ok()??.0) };
            app.limits.key_owners.get(blake3::hash(key.as_bytes()), app.now(), ask).await
        }
        Some(token) => app.tokens.check(token, app.config.now_us()).map(|grant| grant.caller),
        None => None,
    };
    let payer = Payer::new(app, from, account, event, headers);
    match payer.holder() {
        None => payer.earlier_customer(app).await,
        holder => holder,
    }
}
