//! Writes the e-mails of the notification queue from the present state of the ledgers.

use std::collections::BTreeSet;
use std::sync::Arc;

use boxoffice_api::backend::{BackendResult, Context, EventView};
use boxoffice_cluster_config::groups::CATALOG;
use boxoffice_cluster_config::ids::GroupId;
use boxoffice_ledger::accounts::{AccessEnded, Account, Mail, Notice, NoticeKind, TransferStep};
use boxoffice_ledger::command::{Event, EventStatus, IncidentKind, Role};
use boxoffice_ledger::ids::{EventId, TicketId, WebhookId};
use boxoffice_ledger::model::members::MemberState;
use boxoffice_ledger::model::orders::Order;
use boxoffice_ledger::model::tickets::{TicketOffer, TicketRecord};
use boxoffice_ledger::model::webhooks::Webhook;
use boxoffice_ledger::states::HoldState;
use fluent_bundle::FluentArgs;

use super::email_id;
use crate::mail::outdated::{Holdings, is_settled};
use crate::mail::{
    Compose, Email, MailedTicket, SendError, bundles, exchanges, incidents, notices, strangers,
};
use crate::service::Service;
use crate::service::base::context::{context_of_system, linearizable, with_half_the_time};
use crate::service::base::replies::Grants;
use crate::service::changes::webhooks::allows_calls;
use crate::texts::{Texts, args};

/// Maximum number of items in an e-mail about what was set up with an account.
const LISTED_MAX: usize = 30;

impl Service {
    /// Sends the e-mail for a notice of a group. Returns false if it is not needed any more.
    pub(super) async fn mail_notice(
        &self,
        group: GroupId,
        number: u64,
        kind: Mail,
    ) -> Result<bool, SendError> {
        let accounts = self.account_ledger(group)?;
        let Some(queued) = accounts.read().notices().get(number).cloned() else {
            return Ok(false);
        };
        let id = email_id(group, &queued);
        let notice = queued.notice;
        let basis = || {
            let holdings = Holdings::of(&notice, &accounts.read());
            let catalog = self.replicas.catalog.read();
            let event = notice.event.and_then(|event| catalog.event(event));
            (holdings, event.map(|event| (event.status, event.starts_at, event.is_undated)))
        };
        // A server may take minutes to get ready. If things change meanwhile, it is written again.
        loop {
            let before = basis();
            let Some(email) = self.render(group, &notice).await? else { return Ok(false) };
            if self.send_with_letterhead(Email { id, ..email }, kind, &|| basis() == before).await?
            {
                return Ok(true);
            }
        }
    }

    async fn render(&self, group: GroupId, notice: &Notice) -> BackendResult<Option<Email>> {
        if let (NoticeKind::OrderLost(order), Some(to)) = (&notice.news, &notice.to) {
            let event = self.event_view(order.event);
            let language = Box::pin(self.language_at(context_of_system(), to)).await;
            return Ok(Some(notices::order_lost(
                self.languages.of(language),
                to.clone(),
                order,
                event.as_ref(),
                &self.base_url,
            )));
        }
        if let (NoticeKind::Incident(incident), Some(event)) = (&notice.news, notice.event) {
            // No money is at stake, and a stranger can cause this with free tickets.
            if incident.kind == IncidentKind::ExchangeRefused && incident.amount == 0 {
                return Ok(None);
            }
            let asked = self.ask_event(linearizable(context_of_system()), event);
            let order = Box::pin(asked.order(event, incident.order)).await?.value;
            if order.as_ref().is_some_and(|found| is_settled(*incident, &found.order)) {
                return Ok(None);
            }
            let is_disputed = order.is_some_and(|found| found.order.withheld() > 0);
            let event = self.view_of_sale(event)?;
            let texts = self.languages.house();
            return Ok(Box::pin(self.house_address()).await?.map(|to| {
                incidents::render(texts, to, &event, *incident, is_disputed, &self.base_url)
            }));
        }
        if let (NoticeKind::Shortage(bundle), Some(date)) = (&notice.news, notice.event) {
            return Box::pin(self.shortage_email(date, *bundle)).await;
        }
        if let (NoticeKind::WebhookDisabled(webhook), None) = (&notice.news, &notice.to) {
            let Some(to) = Box::pin(self.house_address()).await? else { return Ok(None) };
            let texts = self.languages.house();
            return Box::pin(self.webhook_email(context_of_system(), texts, to, *webhook)).await;
        }

        let account = self.account_ledger(group)?.read().user(notice.user).cloned();
        // Guests of the box office may have no address.
        let Some(account) = account.filter(|account| !account.email.is_empty()) else {
            return Ok(None);
        };
        let cx = context_of_system();
        if Box::pin(self.is_withheld(cx, group, notice, &account)).await? {
            return Ok(None);
        }
        let account = Box::pin(self.with_present_address(cx, account)).await?;
        let mut email = Box::pin(self.email_to(cx, group, notice, &account)).await?;
        if let Some(email) = &mut email
            && outdates_wallet_files(notice)
            && self.wallet_signer().is_some()
        {
            email.add_note(&self.languages.of(email.language).get("wallet-add-again"));
        }
        Ok(email)
    }

    /// A guest who has joined an account has the address of that account in e-mails. Their own may
    /// be somebody else's by now, so the e-mail waits for the account's group.
    async fn with_present_address(&self, cx: Context, user: Account) -> BackendResult<Account> {
        let Some(joined) = user.joined_account() else { return Ok(user) };
        let Some(owner) = self.account_now(cx, joined).await? else { return Ok(user) };
        Ok(Account { email: owner.email, language: user.language.or(owner.language), ..user })
    }

    /// Whether a stranger may have caused the notice without a charge.
    async fn is_withheld(
        &self,
        cx: Context,
        group: GroupId,
        notice: &Notice,
        account: &Account,
    ) -> BackendResult<bool> {
        if !strangers::is_stranger(&self.account_ledger(group)?.read(), account) {
            return Ok(false);
        }
        let found = match (&notice.news, notice.event) {
            (NoticeKind::Refunded { order, .. }, Some(event)) => {
                self.ask_event(linearizable(cx), event).order(event, *order).await?.value
            }
            _ => None,
        };
        let sold = found.as_ref().map(|found| &found.order);
        Ok(strangers::is_uncharged(&notice.news, account.role, sold))
    }

    /// Who gets e-mails about money: `site.contact_email`, or else somebody who is an admin now.
    pub(super) async fn house_address(&self) -> BackendResult<Option<String>> {
        if let Some(address) = &self.site_settings.contact_email {
            return Ok(Some(address.clone()));
        }
        for group in self.counts.user_groups() {
            let staff = self.ask(linearizable(context_of_system()), group).staff().await?.value;
            let is_admin = |one: &&Account| one.role == Role::Admin && !one.is_suspended;
            if let Some(admin) = staff.iter().find(is_admin) {
                return Ok(Some(admin.email.to_string()));
            }
        }
        Ok(None)
    }

    async fn email_to(
        &self,
        cx: Context,
        group: GroupId,
        notice: &Notice,
        account: &Account,
    ) -> BackendResult<Option<Email>> {
        // An order reports no change of its event, so any state of that will do.
        if let (NoticeKind::Ordered(_), Some(event)) =
            (&notice.news, notice.event.and_then(|event| self.event_view(event)))
        {
            return self.email_about_event(cx, group, notice, account, &event).await;
        }

        // The e-mail must include the change that it reports, which this node may not have applied
        // yet.
        self.barrier(cx, CATALOG).await?;
        let Some(event) = notice.event else {
            return self.email_about_account(cx, notice, account).await;
        };

        // The event's group cancels the sale first, and the catalog follows.
        let sale = self.newest_sale(linearizable(cx), event).await?;
        match self.event_view(event) {
            Some(event) => {
                self.email_about_event(cx, group, notice, account, &EventView { sale, ..event })
                    .await
            }
            None => Ok(None),
        }
    }

    /// A notice with its own address goes to a friend who was offered a ticket. If we do not know
    /// their language, the sender's is the best guess.
    async fn texts_about_event(&self, notice: &Notice, account: &Account) -> &Texts {
        let of_friend = match &notice.to {
            Some(to) => Box::pin(self.language_at(context_of_system(), to)).await,
            None => None,
        };
        self.languages.of(of_friend.or(account.language))
    }

    async fn email_about_event(
        &self,
        cx: Context,
        group: GroupId,
        notice: &Notice,
        account: &Account,
        event: &EventView,
    ) -> BackendResult<Option<Email>> {
        let accounts = self.account_ledger(group)?;
        let holdings = Holdings::of(notice, &accounts.read());
        if holdings.has_outdated(notice, notices::is_cancelled(event))
            || Box::pin(self.has_left_waitlist(cx, notice)).await?
        {
            return Ok(None);
        }
        let texts = self.texts_about_event(notice, account).await;
        let to = notice.to.clone().unwrap_or_else(|| account.email.to_string());
        match notice.news {
            NoticeKind::Offered(ticket) => {
                let ticket = accounts.read().ticket(notice.user, ticket);
                let stands = |offer: &TicketOffer| offer.to == to && offer.until > self.clock();
                let offer = ticket.as_ref().and_then(|one| one.offer.clone()).filter(stands);
                let Some((ticket, offer)) = ticket.zip(offer) else { return Ok(None) };
                let link = self.offer_link(&offer, event.event.id);
                let args = args!(sender = self.sender_of(texts, account, &ticket)?, link);
                let email = notices::about_event(texts, to, event, "offered", args);
                Ok(Some(Email { send_before: Some(offer.until), ..email }))
            }
            NoticeKind::AllDates(ticket, step) => {
                Box::pin(self.all_dates_email(cx, texts, notice, account, (ticket, step))).await
            }
            NoticeKind::Renewal(id) => Box::pin(self.renewal_email(cx, texts, to, event, id)).await,
            NoticeKind::RenewalChanged(id, _) => {
                let link = self.reservation_link(event.event.id, id);
                Ok(bundles::renewal_changed(texts, to, event, &notice.news, self.clock(), &link))
            }
            NoticeKind::SeatsHeld(hold) => {
                let held = self
                    .ask_event(linearizable(cx), event.event.id)
                    .hold(event.event.id, hold)
                    .await?
                    .value;
                let link = format!("{}/tickets", self.base_url);
                Ok(held
                    .filter(|held| held.state == HoldState::Active)
                    .map(|held| notices::seats_held(texts, to, event, &held, &link)))
            }
            NoticeKind::SeatsRevoked(_) => Ok(Some(notices::seats_revoked(texts, to, event))),
            NoticeKind::WaitlistEnded => {
                let mut email =
                    notices::about_event(texts, to, event, "waitlist-ended", FluentArgs::new());
                email.text += &notices::organiser_message(texts, event, &notice.news);
                Ok(Some(email))
            }
            NoticeKind::OfferWithdrawn(_) => Ok(Some(notices::about_event(
                texts,
                to,
                event,
                "offer-withdrawn",
                FluentArgs::new(),
            ))),
            NoticeKind::OfferExpired(ticket) => {
                self.offer_expired(cx, texts, notice, account, ticket, event).await
            }
            _ => {
                let tickets = self.tickets_link(cx, account).await?;
                let sold = self.order_of_notice(cx, &event.event, notice).await?;
                let other = sold.as_ref().and_then(|sold| self.other_event(group, notice, sold));
                let mut email = notices::render(
                    texts,
                    notice,
                    &accounts.read(),
                    event,
                    &tickets,
                    sold.as_ref(),
                    other.as_ref(),
                );
                if let (NoticeKind::Changed { .. }, Some(email)) = (&notice.news, &mut email) {
                    email.text += &self.other_guest_links(cx, account, event.event.id).await?;
                }
                let tickets = match notice.news {
                    NoticeKind::Ordered(order)
                    | NoticeKind::SeatsChanged(order)
                    | NoticeKind::NewCodes(order)
                    | NoticeKind::Imported(order) => {
                        self.mailed_orders(cx, account, &[order]).await?
                    }
                    NoticeKind::Received(ticket) | NoticeKind::NewCode(ticket) => {
                        self.mailed_ticket(cx, account, ticket).await?
                    }
                    _ => Vec::new(),
                };
                let is_outdated = matches!(
                    notice.news,
                    NoticeKind::NewCode(_) | NoticeKind::NewCodes(_) | NoticeKind::SeatsChanged(_)
                ) && tickets.is_empty();
                Ok(email.filter(|_| !is_outdated).map(|email| Email { to, tickets, ..email }))
            }
        }
    }

    /// Whether news for a waiting list is addressed to somebody who is no longer on it.
    async fn has_left_waitlist(&self, cx: Context, notice: &Notice) -> BackendResult<bool> {
        let (NoticeKind::Changed { is_waiting: true, .. }, Some(event)) =
            (&notice.news, notice.event)
        else {
            return Ok(false);
        };
        let entries = self.ask_event(linearizable(cx), event).waitlists(notice.user).await?.value;
        Ok(entries.iter().all(|entry| entry.event != event))
    }

    /// With the event's id, the page can show the event before the recipient logs in. The link
    /// expires with the offer, so it is the same in each try. It confirms the address, but may have
    /// been forwarded, so it is no proof.
    pub(super) fn offer_link(&self, offer: &TicketOffer, event: EventId) -> String {
        let token = self.credentials.of_address(&offer.to, offer.until.as_millis());
        format!("{}/#/tickets/{token}/{event}", self.base_url)
    }

    /// The name of the account that offers a ticket, if it may be quoted.
    pub(super) fn sender_of(
        &self,
        texts: &Texts,
        account: &Account,
        ticket: &TicketRecord,
    ) -> BackendResult<String> {
        let accounts = self.account_ledger(self.user_group(account.id))?;
        let is_paid = ticket.price > 0 || strangers::has_paid(&accounts.read(), account);
        Ok(notices::sender(texts, account, is_paid))
    }

    /// The order of a notice about a refund, or about a purchase that may be an exchange. Only the
    /// event's group knows where it was sold, what it replaces, and whether it is disputed.
    async fn order_of_notice(
        &self,
        cx: Context,
        event: &Event,
        notice: &Notice,
    ) -> BackendResult<Option<Order>> {
        let id = event.id;
        let found = match notice.news {
            NoticeKind::Refunded { order, .. } | NoticeKind::RefundFailed { order, .. } => {
                Box::pin(self.ask_event(linearizable(cx), id).order(id, order)).await?.value
            }
            // The tickets are mailed even while that group is down.
            NoticeKind::Ordered(order)
                if event.series.is_some() || event.terms.exchange.is_some() =>
            {
                let cx = linearizable(with_half_the_time(cx));
                let read = Box::pin(self.ask_event(cx, id).order(id, order)).await;
                read.ok().and_then(|read| read.value)
            }
            _ => None,
        };
        Ok(found.map(|found| found.order))
    }

    /// For a notice about one order of an exchange: the event of the other order. For one about a
    /// date's order from a bundle: that bundle.
    fn other_event(&self, group: GroupId, notice: &Notice, sold: &Order) -> Option<EventView> {
        let event = if let Some(bundle) = &sold.bundle {
            bundle.event
        } else if let NoticeKind::Refunded { amount, .. } = notice.news {
            let new = exchanges::refund(sold, amount)?.replaced_by?;
            self.account_ledger(group).ok()?.read().order(notice.user, new)?.event
        } else {
            exchanges::replaced(sold)?.event
        };
        self.event_view(event)
    }

    pub(super) async fn tickets_link(
        &self,
        cx: Context,
        account: &Account,
    ) -> BackendResult<String> {
        if account.role == Role::Guest {
            self.guest_link(cx, account).await
        } else {
            Ok(format!("{}/tickets", self.base_url))
        }
    }

    /// The same for one ticket.
    async fn mailed_ticket(
        &self,
        cx: Context,
        holder: &Account,
        ticket: TicketId,
    ) -> BackendResult<Vec<MailedTicket>> {
        let user = holder.id;
        let ticket = self.account_ledger(self.user_group(user))?.read().ticket(user, ticket);
        self.draw_for_mail(cx, holder, Vec::from_iter(ticket)).await
    }

    /// The e-mail about an expired offer; `None` if the ticket was accepted at the last moment or
    /// offered again, or the event has started.
    async fn offer_expired(
        &self,
        cx: Context,
        texts: &Texts,
        notice: &Notice,
        account: &Account,
        ticket: TicketId,
        event: &EventView,
    ) -> BackendResult<Option<Email>> {
        let id = event.event.id;
        let is_to_come = event.event.expected_start() > self.clock();
        let (known, at) = {
            let accounts = self.account_ledger(self.user_group(notice.user))?.read();
            (accounts.ticket(notice.user, ticket), accounts.at())
        };
        let epoch = self
            .ask_event(linearizable(cx), id)
            .ticket(id, ticket)
            .await?
            .value
            .map(|found| found.ticket.epoch);
        let unchanged = known.filter(|known| Some(known.epoch) == epoch && is_to_come);
        let Some(offer) = unchanged.and_then(|known| known.offer).filter(|offer| offer.until <= at)
        else {
            return Ok(None);
        };
        Ok(Some(match &notice.to {
            Some(to) => {
                notices::about_event(texts, to.clone(), event, "offer-expired", FluentArgs::new())
            }
            None => {
                let to = account.email.to_string();
                let link = self.tickets_link(cx, account).await?;
                let email = notices::about_event(
                    texts,
                    to,
                    event,
                    "own-offer-expired",
                    args!(receiver = notices::receiver(texts, account, &offer.to), link),
                );
                Email { tickets: self.mailed_ticket(cx, account, ticket).await?, ..email }
            }
        }))
    }

    async fn email_about_account(
        &self,
        cx: Context,
        notice: &Notice,
        account: &Account,
    ) -> BackendResult<Option<Email>> {
        let to = notice.to.clone().unwrap_or_else(|| account.email.to_string());
        let texts = self.languages.of(account.language);
        Ok(Some(match &notice.news {
            NoticeKind::AccessEnded(_) | NoticeKind::LinkAsked if account.is_taken_over() => {
                return Ok(None);
            }
            // The links in a guest's earlier e-mails no longer work.
            NoticeKind::AccessEnded(_) if account.role == Role::Guest => {
                self.guest_email(cx, account, "guest-logged-out").await?
            }
            NoticeKind::LinkAsked if account.role == Role::Guest => {
                self.guest_recovery_email(cx, account).await?
            }
            NoticeKind::AccessEnded(ended) => self.access_ended(cx, to, account, ended).await?,
            NoticeKind::OfferMade { receiver }
                if account.joined.is_some() && !account.is_taken_over() =>
            {
                let link = format!("{}/tickets", self.base_url);
                texts.email(to, "offer-made-by-link", &args!(receiver, link))
            }
            NoticeKind::OfferMade { receiver }
                if account.role == Role::Guest && account.joined.is_none() =>
            {
                let link = self.guest_link(cx, account).await?;
                texts.email(to, "offer-made-by-guest", &args!(receiver, link))
            }
            NoticeKind::OfferMade { receiver } => texts.email(
                to,
                "offer-made",
                &args!(receiver, link = format!("{}/account", self.base_url)),
            ),
            NoticeKind::EmailChangeAsked { email } => {
                texts.email(to, "email-change-asked", &args!(email))
            }
            // The old address may be a stranger's, so the new one is not quoted. A confirmed owner
            // has it in the e-mail above.
            NoticeKind::EmailChanged { link, .. }
                if account.undoable_changes(self.clock()).any(|former| former.link == *link) =>
            {
                texts.email(to, "email-changed", &args!(link = self.undo_link(account.id, *link)))
            }
            NoticeKind::KeyCreated(key) => texts.email(
                to,
                "key-created",
                &args!(key = key.to_string(), link = format!("{}/account", self.base_url)),
            ),
            NoticeKind::GuestClaimed => {
                texts.email(to, "guest-claimed", &args!(link = format!("{}/login", self.base_url)))
            }
            NoticeKind::SecondFactorSet => texts.email(to, "factor-set", &FluentArgs::new()),
            NoticeKind::SecondFactorRemoved => {
                texts.email(to, "factor-removed", &FluentArgs::new())
            }
            NoticeKind::WebhookDisabled(webhook) => {
                return self.webhook_email(cx, texts, to, *webhook).await;
            }
            _ => return Ok(None),
        }))
    }

    async fn webhook_email(
        &self,
        cx: Context,
        texts: &Texts,
        to: String,
        webhook: WebhookId,
    ) -> BackendResult<Option<Email>> {
        Ok(self.disabled_webhook(cx, webhook).await?.map(|hook| {
            let id = if hook.is_gone.is_some() { "webhook-gone" } else { "webhook-disabled" };
            texts.email(to, id, &args!(webhook = webhook.to_string()))
        }))
    }

    async fn access_ended(
        &self,
        cx: Context,
        to: String,
        account: &Account,
        ended: &AccessEnded,
    ) -> BackendResult<Email> {
        #[rustfmt::skip]
        let AccessEnded {
            has_new_password, sessions, keys, email_change, had_reset_links, offers,
        } = ended;
        let texts = self.languages.of(account.language);
        let grants = self.grants_of(cx, account).await?;
        let why = texts.get(if *has_new_password { "password-changed" } else { "logged-out" });
        let mut list = Vec::new();
        list.extend(
            (*sessions > 0).then(|| texts.format("ended-sessions", &args!(count = *sessions))),
        );
        list.extend((*keys > 0).then(|| texts.format("ended-keys", &args!(count = *keys))));
        list.extend(
            email_change.as_deref().map(|email| texts.format("ended-email-change", &args!(email))),
        );
        list.extend(had_reset_links.then(|| texts.get("ended-reset-links")));
        list.extend((*offers > 0).then(|| texts.format("ended-offers", &args!(count = *offers))));
        list.extend(
            self.paused_webhooks(account)
                .iter()
                .map(|hook| texts.format("ended-webhook", &args!(url = &*hook.url))),
        );
        let lists = [("ended", list), ("active", grants)]
            .into_iter()
            .filter(|(_, items)| !items.is_empty());
        let lists: String = lists
            .map(|(title, items)| format!("{}\n\n- {}\n\n", texts.get(title), items.join("\n- ")))
            .collect();
        Ok(texts.email(to, "access-ended", &args!(why, lists)))
    }

    /// An account's webhooks that may no longer be called.
    fn paused_webhooks(&self, owner: &Account) -> Vec<Arc<Webhook>> {
        let is_paused = |hook: &&Arc<Webhook>| {
            hook.owner == owner.id && hook.active && !allows_calls(Some(owner), hook)
        };
        self.replicas.catalog.read().webhooks().all().filter(is_paused).cloned().collect()
    }

    /// Things that a coordinator's account has set up and that give rights to others, as text. They
    /// do not end with its sessions.
    async fn grants_of(&self, cx: Context, account: &Account) -> BackendResult<Vec<String>> {
        let now = self.clock();
        let texts = self.languages.of(account.language);
        let (mut found, events) = {
            let catalog = self.replicas.catalog.read();
            let is_to_come = |event: &&Event| {
                event.owner == account.id
                    && event.status == EventStatus::Published
                    && event.over_at() > now
            };
            // The gates of a series are listed once, with its first date.
            let mut seen = BTreeSet::new();
            let events: Vec<_> = catalog
                .events()
                .filter(is_to_come)
                .map(|event| {
                    let series = event.series.as_deref().filter(|key| seen.insert(*key));
                    (event.id, event.name.clone(), catalog.series_gates(series))
                })
                .collect();
            let invited = catalog.members().all().filter(|member| {
                account.role == Role::Admin && member.state == MemberState::Invited
            });
            (
                invited
                    .map(|member| texts.format("active-invitation", &args!(peer = &*member.peer)))
                    .collect::<Vec<_>>(),
                events,
            )
        };
        for (id, name, series_gates) in events {
            let Grants { promo_codes, gates } = self.ask_event(cx, id).grants(id).await?.value;
            found.extend(promo_codes.iter().map(|code| {
                texts.format("active-promo", &args!(code = code.to_string(), name = &name))
            }));
            let gates = gates.iter().chain(series_gates.iter());
            let gates = gates.filter(|gate| !gate.is_closed && !gate.users.is_empty());
            found.extend(gates.map(|gate| {
                texts.format(
                    "active-gate",
                    &args!(gate = &*gate.name, name = &name, count = gate.users.len()),
                )
            }));
            if found.len() > LISTED_MAX {
                found.truncate(LISTED_MAX);
                found.push(texts.get("active-more"));
                break;
            }
        }
        Ok(found)
    }
}

/// Whether the recipient's wallet files now show an old code, seat or date. Nothing updates them.
fn outdates_wallet_files(notice: &Notice) -> bool {
    match notice.news {
        NoticeKind::NewCode(_) | NoticeKind::NewCodes(_) | NoticeKind::SeatsChanged(_) => true,
        NoticeKind::AllDates(_, TransferStep::NewCode | TransferStep::NewCodes) => true,
        NoticeKind::OfferExpired(_) | NoticeKind::AllDates(_, TransferStep::OfferExpired) => {
            notice.to.is_none()
        }
        NoticeKind::Changed { is_waiting, topics, .. } => topics.has_details && !is_waiting,
        _ => false,
    }
}
