//! Guests: their accounts, the links that are mailed to them, and what these links do.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use boxoffice_api::backend::{
    BackendResult, Caller, Context, Failure, Freshness, Guests, LinkPurpose, OpenedSession,
    Visitor, Written, unproved_session,
};
use boxoffice_ledger::accounts::Account;
use boxoffice_ledger::command::{AccountCommand, GuestCommand, OrderRecord, Role, SessionCommand};
use boxoffice_ledger::ids::{EventId, OrderId, Request, SecretHash, SessionId, UserId};
use boxoffice_ledger::model::language::Language;
use boxoffice_ledger::outcome::{AccountOutcome, Rejection};
use boxoffice_ledger::time::Millis;
use boxoffice_macros::async_trait;

use super::passwords::done_by_link;
use super::proofs::GuestLink;
use crate::accounts::credentials::{Kind, Named};
use crate::mail::{Compose, Email, notices};
use crate::new_id;
use crate::service::Service;
use crate::service::base::context::{linearizable, with_half_the_time};
use crate::service::base::replies::AccountState;
use crate::service::base::writes::refused;
use crate::texts::{Texts, args};

/// Maximum number of a guest's orders in one e-mail.
const ORDERS_MAX: usize = 100;

/// Maximum number of guests with the same address whose links are in one e-mail. Each purchase
/// without a session and each imported order creates another guest.
const GUESTS_MAX: usize = 500;

/// A link that expires within this time is extended when it is mailed again.
const RENEW_BEFORE: Millis = Millis::from_mins(90 * 24 * 60);

/// The guests of an address whose links may be mailed to it.
struct MailedGuests {
    /// Each with their orders. The guest of the newest order is first.
    guests: Vec<(Account, Vec<OrderRecord>)>,
    /// Whether the address has more than [`GUESTS_MAX`].
    is_cut: bool,
}

#[async_trait]
impl Guests for Service {
    async fn open_guest(
        &self,
        cx: Context,
        email: &str,
        name: String,
        visitor: Visitor,
    ) -> BackendResult<OpenedSession> {
        let user = UserId::new(new_id::now_ms(), new_id::slot_of_email(email), new_id::entropy());
        let language = cx.language;
        let mut account =
            boxoffice_api::backend::Account::new(user, email.into(), name.clone(), Role::Guest);
        account.language = language;
        let create = |session| AccountCommand::Guest {
            user,
            command: self.new_guest(user, email.into(), name, language, Some(session)),
        };
        self.guest_session(cx, account, unproved_session(user), visitor, create).await
    }

    async fn open_guest_link(&self, cx: Context, token: &str) -> BackendResult<OpenedSession> {
        let account = self.guest_of_link(cx, &self.read_guest_link(token).token).await?;
        let session = SessionId::new(new_id::now_ms(), account.id.slot(), new_id::entropy());
        // A stranger may have created this guest, so the session does not record where the owner of
        // the address is.
        let open = |command| AccountCommand::Session { user: account.id, command };
        let view = self.follow_language(cx, self.account_view(&account)).await;
        self.guest_session(cx, view, session, Visitor::default(), open).await
    }

    async fn other_guest_of_link(
        &self,
        cx: Context,
        caller: Caller,
        token: &str,
    ) -> BackendResult<Option<String>> {
        let user = self.credentials.read(Kind::Guest, token).ok_or(Failure::LinkExpired)?.user;
        let joined = self.account_now(cx, user).await?.and_then(|guest| guest.joined_account());
        if user == caller.user || joined == Some(caller.user) {
            return Ok(None);
        }
        self.guest_of_link(cx, token).await.map(|guest| Some(guest.email.to_string()))
    }

    async fn claim_guest(
        &self,
        cx: Context,
        request: Request,
        token: &str,
        password: String,
    ) -> BackendResult<Written<()>> {
        let GuestLink { token: lasting, is_proof } = self.read_guest_link(token);
        let user = self.credentials.read(Kind::Guest, &lasting).ok_or(Failure::LinkExpired)?.user;
        let account = self.account_now(cx, user).await?.ok_or(Failure::LinkExpired)?;
        let hash = self.hash_new_password(&account, password).await?;
        let is_retry = self.ask_user(linearizable(cx), user).reply_exists(request).await?.value;
        // By the time of a retry the account is not a guest any more, so only the first request
        // checks the link.
        if !is_retry {
            let guest = self.guest_of_link(cx, &lasting).await?;
            self.credit_opened(&guest.email, token);
            self.free_if_stale(cx, &guest.email).await?;
        }
        let token = self.credentials.hash(&lasting);
        let is_proved = is_proof.then_some(true);
        let command = GuestCommand::Claim { request, token, hash, is_proved };
        done_by_link(self.write_account(cx, user, &AccountCommand::Guest { user, command }).await?)
    }

    async fn erase_guest_by_link(&self, cx: Context, token: &str) -> BackendResult<Written<()>> {
        let guest = self.guest_of_link(cx, token).await?;
        if guest.joined.is_some() {
            let revision = self.ask_user(cx, guest.id).position().await?.revision;
            let detail = "these orders are in an account: delete it on its account page".into();
            return refused(Rejection::WrongState { detail }, revision, false);
        }
        self.erase_guest_on_request(cx, &guest, None).await
    }

    async fn erase_guest(
        &self,
        cx: Context,
        admin: Caller,
        guest: UserId,
    ) -> BackendResult<Written<()>> {
        let found = self.ask_user(linearizable(cx), guest).account(guest).await?;
        let guest = found.value.account.ok_or(Failure::NotFound("user"))?;
        if guest.role != Role::Guest || guest.joined.is_some() {
            let detail =
                "this person has an account: ask them to delete it on their account page".into();
            return refused(Rejection::WrongState { detail }, found.revision, false);
        }
        self.erase_guest_on_request(cx, &guest, Some(admin)).await
    }

    async fn is_earlier_customer(&self, cx: Context, user: UserId) -> BackendResult<bool> {
        let cx = Context { freshness: Freshness::Local, ..cx };
        Ok(self.ask_user(cx, user).paid_earlier(user).await?.value)
    }
}

impl Service {
    /// The e-mail for somebody who lost their password or tickets, or wants them in an account. The
    /// request is charged for one e-mail, so that has all links of the address. Tickets without an
    /// account are queued as a notice to the guest `asker`, or else the newest one. This then
    /// returns `None`.
    pub async fn recovery_email(
        &self,
        cx: Context,
        email: &str,
        purpose: LinkPurpose,
        asker: Option<UserId>,
    ) -> BackendResult<Option<Email>> {
        let wants_proof = purpose == LinkPurpose::Account;
        let Some(account) = self.account_at(cx, email).await? else {
            let found = self.mailed_guests(cx, email, None).await?;
            let guests = found.guests.into_iter().map(|(guest, _)| guest);
            let guest = guests.min_by_key(|guest| Some(guest.id) != asker);
            let Some(guest) = guest else { return Ok(None) };
            if wants_proof {
                return self.new_account_email(cx, &guest).await.map(Some);
            }
            let command = AccountCommand::MailTickets { user: guest.id, order: None };
            return self.write_account(cx, guest.id, &command).await.map(|_| None);
        };
        if wants_proof {
            return self.proof_email(cx, &account, "confirm").await.map(Some);
        }

        let (id, path) = if purpose == LinkPurpose::Password {
            ("reset", format!("#/reset/{}", self.reset_token(cx, &account).await?))
        } else {
            ("account-tickets", "tickets".into())
        };
        let texts = self.languages.of(account.language);
        let link = format!("{}/{path}", self.base_url);
        let mut message = texts.email(email.into(), id, &args!(link));
        let guests = self.mailed_guests(cx, email, Some(account.id)).await?;
        message.text += &self.guest_links(cx, texts, "guest-links", &guests).await?;
        Ok(Some(message))
    }

    /// The e-mail for the notice that [`Self::recovery_email`] queues.
    pub async fn guest_recovery_email(&self, cx: Context, guest: &Account) -> BackendResult<Email> {
        let mut others = self.mailed_guests(cx, &guest.email, None).await?;
        others.guests.retain(|(other, _)| other.id != guest.id);
        let mut email = self.guest_email(cx, guest, "guest-asked").await?;
        let texts = self.languages.of(email.language);
        email.text += &self.guest_links(cx, texts, "earlier-guest-links", &others).await?;
        Ok(email)
    }

    /// Those whose links may be mailed to an address, which now has this `account`. The guests of
    /// an account that has left the address are not among them.
    async fn mailed_guests(
        &self,
        cx: Context,
        email: &str,
        account: Option<UserId>,
    ) -> BackendResult<MailedGuests> {
        let group = self.user_slot_group(new_id::slot_of_email(email));
        let ask = || self.ask(linearizable(cx), group);
        let mut all = ask().guests_at(email.into(), GUESTS_MAX + 1).await?.value;
        let is_cut = all.len() > GUESTS_MAX;
        all.retain(|guest| {
            !guest.is_taken_over() && guest.joined_account().is_none_or(|to| Some(to) == account)
        });

        let mut orders = BTreeMap::<UserId, Vec<OrderRecord>>::new();
        for order in ask().orders_at(email.into(), None, None, 2 * GUESTS_MAX).await?.value {
            orders.entry(order.user).or_default().push(order);
        }
        let mut guests = Vec::from_iter(all.into_iter().map(|guest| {
            let own = orders.remove(&guest.id).unwrap_or_default();
            (guest, own)
        }));
        // The ids of imported guests have no time in them.
        guests.sort_by_key(|(_, orders)| Reverse(orders.first().map(|order| order.id)));
        guests.truncate(GUESTS_MAX);
        Ok(MailedGuests { guests, is_cut })
    }

    /// The command that creates a guest. It has their link, so that the e-mail about an order needs
    /// no entry for that.
    pub fn new_guest(
        &self,
        user: UserId,
        email: String,
        name: String,
        language: Option<Language>,
        session: Option<SessionCommand>,
    ) -> GuestCommand {
        GuestCommand::Open { email, name, link: self.first_guest_link(user), session, language }
    }

    /// What the ledger stores of a new guest's link.
    pub fn first_guest_link(&self, user: UserId) -> SecretHash {
        self.credentials.hash(&self.guest_token(user, 0))
    }

    pub(super) fn guest_token(&self, user: UserId, version: u32) -> String {
        self.credentials.stable(Kind::Guest, Named { user, object: version.into() })
    }

    /// The e-mail to a guest with the link to their tickets, and their orders. `reason` is the id
    /// of its first sentence.
    pub async fn guest_email(
        &self,
        cx: Context,
        guest: &Account,
        reason: &str,
    ) -> BackendResult<Email> {
        let link = self.guest_link(cx, guest).await?;
        let texts = self.languages.of(guest.language);
        let (text, orders) = self.newest_orders(cx, guest).await?;
        let tickets = self.mailed_orders(cx, guest, &orders).await?;
        let closing = texts.format(notices::link_text(guest), &args!(link = link.as_str()));
        let args = args!(reason = texts.get(reason), link, closing, orders = text);
        Ok(Email { tickets, ..texts.email(guest.email.to_string(), "guest-tickets", &args) })
    }

    /// The link to a guest's tickets. It is the same in all e-mails, until the guest ends all
    /// access. Once their account has taken over, the link leads to that.
    pub async fn guest_link(&self, cx: Context, guest: &Account) -> BackendResult<String> {
        if guest.is_taken_over() {
            return Ok(format!("{}/tickets", self.base_url));
        }
        let token = self.guest_token(guest.id, guest.version);
        let hash = self.credentials.hash(&token);
        if !guest.is_guest_link(hash, self.clock().plus(RENEW_BEFORE)) {
            self.guest_write(cx, guest.id, GuestCommand::Ask { token: hash }).await?;
        }
        Ok(format!("{}/#/guest/{token}", self.base_url))
    }

    /// The paragraph with the links of the other guests who have an account's address and tickets
    /// for an event; empty if there are none. News of the event is mailed only once to an address.
    pub async fn other_guest_links(
        &self,
        cx: Context,
        account: &Account,
        event: EventId,
    ) -> BackendResult<String> {
        let guests = {
            let accounts = self.account_ledger(self.user_group(account.id))?.read();
            let owner = account.proved_recipient();
            let joined = owner.into_iter().flat_map(|owner| accounts.guests_of(owner));
            let alone = accounts.guests_at(&account.email).filter(|guest| guest.joined.is_none());
            let others = joined
                .chain(alone.filter(|_| owner.is_none()))
                .filter(|guest| guest.id != account.id && !guest.is_taken_over());
            let mut holders = others.filter(|guest| {
                let mut tickets = accounts.tickets_of(guest.id, None);
                tickets.any(|ticket| ticket.event == event && !ticket.void && !ticket.moved)
            });
            let listed = holders.by_ref().take(GUESTS_MAX).map(|guest| (guest.clone(), Vec::new()));
            MailedGuests { guests: listed.collect(), is_cut: holders.next().is_some() }
        };
        self.guest_links(cx, self.languages.of(account.language), "other-guest-links", &guests)
            .await
    }

    /// A paragraph that starts with the text `title`; empty without guests. The events of a guest's
    /// orders stand above their link.
    async fn guest_links(
        &self,
        cx: Context,
        texts: &Texts,
        title: &str,
        MailedGuests { guests, is_cut }: &MailedGuests,
    ) -> BackendResult<String> {
        if guests.is_empty() {
            return Ok(String::new());
        }

        let mut text = format!("\n{}\n", texts.get(title));
        for (guest, orders) in guests {
            for event in orders.iter().filter_map(|order| self.event_view(order.event)) {
                text += &format!("\n{}, {}", event.event.name, notices::start(texts, &event));
            }
            text += &format!("\n{}\n", self.guest_link(cx.renewed(), guest).await?);
        }
        if *is_cut {
            let link = format!("{}/tickets", self.base_url);
            text += &format!("\n{}\n", texts.format("more-guest-links", &args!(link)));
        }
        Ok(text)
    }

    /// The text about the newest orders of a guest, for an e-mail, and their ids.
    async fn newest_orders(
        &self,
        cx: Context,
        guest: &Account,
    ) -> BackendResult<(String, Vec<OrderId>)> {
        let group = self.user_group(guest.id);
        let orders: Vec<_> =
            self.account_ledger(group)?.read().orders_of(guest.id, None).take(ORDERS_MAX).collect();
        let texts = self.languages.of(guest.language);
        let mut text = String::new();
        for order in &orders {
            let Some(event) = self.event_view(order.event) else { continue };
            // Only the event's group knows of an import, and the link is mailed while that is down.
            let asked = self.ask_event(with_half_the_time(cx), order.event);
            let sold = asked.order(order.event, order.id).await.ok().and_then(|read| read.value);
            let is_imported = sold.is_some_and(|sold| sold.order.import.is_some());
            let write = if is_imported { notices::purchase } else { notices::ordered };
            text += &write(texts, &self.account_ledger(group)?.read(), &event, order);
            text += "\n\n";
        }
        Ok((text, orders.iter().map(|order| order.id).collect()))
    }

    /// The guest of a mailed link, confirmed by a quorum.
    async fn guest_of_link(&self, cx: Context, token: &str) -> BackendResult<Account> {
        let user = self.credentials.read(Kind::Guest, token).ok_or(Failure::LinkExpired)?.user;
        let AccountState { account, now } =
            self.ask_user(linearizable(cx), user).account(user).await?.value;
        account
            .filter(|account| account.is_guest_link(self.credentials.hash(token), now.at))
            .ok_or(Failure::LinkExpired)
    }

    pub async fn guest_write(
        &self,
        cx: Context,
        user: UserId,
        command: GuestCommand,
    ) -> BackendResult<()> {
        let applied =
            self.write_account(cx, user, &AccountCommand::Guest { user, command }).await?;
        applied.check()?;
        Ok(())
    }

    async fn guest_session(
        &self,
        cx: Context,
        account: boxoffice_api::backend::Account,
        session: SessionId,
        visitor: Visitor,
        wrap: impl FnOnce(SessionCommand) -> AccountCommand,
    ) -> BackendResult<OpenedSession> {
        let user = account.user;
        let refresh_token = self.credentials.draw(Kind::Refresh, Named { user, object: session.0 });
        let Visitor { address, user_agent: agent, .. } = visitor;
        let token = self.credentials.hash(&refresh_token);
        let command = SessionCommand::Open {
            session,
            version: account.version,
            token,
            address,
            agent,
            totp_step: None,
        };
        let applied = self.write_account(cx, user, &wrap(command)).await?;
        match applied.outcome {
            AccountOutcome::Done => {
                Ok(OpenedSession { account, session, refresh_token, device: None })
            }
            AccountOutcome::Rejected(
                Rejection::VersionMismatch { .. } | Rejection::NotFound { .. },
            ) => Err(Failure::LinkExpired),
            _ => Err(applied.failure()),
        }
    }
}
