//! Customers' webhooks. The catalog stores them, their secrets are derived from the cluster's, and
//! `webhooks_worker` delivers the changes.

use std::sync::Arc;

use boxoffice_api::backend::{
    BackendResult, Caller, Context, DeliveryView, Failure, Freshness, Read, Replay, Replayed,
    WebhookAdmin, WebhookInput, WebhookPatch, WebhookView, WriteContext, Written,
};
use boxoffice_api::changes::message::{message, test_message};
use boxoffice_cluster_config::groups::CATALOG;
use boxoffice_cluster_config::ids::GroupId;
use boxoffice_ledger::accounts::Account;
use boxoffice_ledger::catalog::CatalogLedger;
use boxoffice_ledger::command::{CatalogCommand, Role};
use boxoffice_ledger::ids::{Request, RequestId, Slot, WebhookId};
use boxoffice_ledger::model::change::ChangeId;
use boxoffice_ledger::model::webhooks::{Webhook, WebhookCommand};
use boxoffice_ledger::outcome::CatalogOutcome;
use boxoffice_ledger::time::Timestamp;
use boxoffice_macros::async_trait;

use super::feed::Scope;
use crate::changes::journal::WHOLE;
use crate::changes::webhooks::{Sent, check_url, sign};
use crate::new_id;
use crate::service::Service;
use crate::service::base::access::check_role;
use crate::service::base::input::invalid;
use crate::service::base::writes::{Applied, unconfirmed};

#[async_trait]
impl WebhookAdmin for Service {
    async fn create_webhook(
        &self,
        write: WriteContext,
        new: WebhookInput,
    ) -> BackendResult<Written<WebhookView>> {
        let WriteContext { cx, caller, request } = write;
        check_role(caller, Role::Coordinator)?;
        self.check_url(&new.url)?;
        if let Some(event) = new.event {
            self.event_to_manage(cx, caller, event).await?;
        }

        let webhook = Webhook {
            id: WebhookId::new(new_id::now_ms(), Slot::new(0), new_id::entropy()),
            owner: caller.user,
            url: new.url,
            types: new.types,
            event: new.event,
            active: true,
            secret_epoch: 1,
            old_secret_until: Timestamp(0),
            created_at: Timestamp(0),
            disabled_at: None,
            version: 0,
            set_at: Timestamp(0),
            unnotified: None,
            is_gone: None,
            deferred_until: None,
        };
        let after = self
            .change_ranges(cx, self.followable_groups().collect())
            .await?
            .into_iter()
            .map(|range| range.newest)
            .collect();
        let applied = self.put_webhook(cx, request, webhook, after).await?;
        self.written_webhook(cx, &applied, true).await
    }

    async fn webhooks(&self, cx: Context, caller: Caller) -> BackendResult<Read<Vec<WebhookView>>> {
        check_role(caller, Role::Coordinator)?;
        let now = self.clock();
        let select = |catalog: &CatalogLedger| {
            catalog
                .webhooks()
                .all()
                .filter(|hook| may_use(hook, caller))
                .map(|hook| view(catalog, hook, now))
                .collect()
        };
        let Read::<Vec<WebhookView>> { value, revision, age_ms } =
            self.read(cx, &self.replicas.catalog, select).await?;
        let value = futures::future::try_join_all(
            value.into_iter().map(|hook| self.effective_webhook(cx, hook)),
        )
        .await?;
        Ok(Read { value, revision, age_ms })
    }

    async fn webhook(
        &self,
        cx: Context,
        caller: Caller,
        id: WebhookId,
    ) -> BackendResult<Read<WebhookView>> {
        check_role(caller, Role::Coordinator)?;
        let now = self.clock();
        let select = |catalog: &CatalogLedger| {
            let hook = catalog.webhooks().get(id).filter(|hook| may_use(hook, caller))?;
            Some(view(catalog, hook, now))
        };
        let hook = self
            .find(cx, &self.replicas.catalog, select)
            .await?
            .ok_or(Failure::NotFound("webhook"))?;
        Ok(Read { value: self.effective_webhook(cx, hook.value).await?, ..hook })
    }

    async fn change_webhook(
        &self,
        write: WriteContext,
        id: WebhookId,
        patch: WebhookPatch,
    ) -> BackendResult<Written<WebhookView>> {
        let WriteContext { cx, caller, request } = write;
        if let Some(url) = &patch.url {
            self.check_url(url)?;
        }
        let mut webhook = Webhook::clone(&*self.own_webhook(cx, caller, id).await?);
        webhook.url = patch.url.unwrap_or(webhook.url);
        webhook.types = patch.types.unwrap_or(webhook.types);
        webhook.active = patch.active.unwrap_or(webhook.active);
        let applied = self.put_webhook(cx, request, webhook, Vec::new()).await?;
        self.written_webhook(cx, &applied, false).await
    }

    async fn rotate_webhook(
        &self,
        write: WriteContext,
        id: WebhookId,
    ) -> BackendResult<Written<WebhookView>> {
        let WriteContext { cx, caller, request } = write;
        self.own_webhook(cx, caller, id).await?;
        let applied =
            self.webhook_write(cx, WebhookCommand::Rotate { request, webhook: id }).await?;
        self.written_webhook(cx, &applied, true).await
    }

    async fn delete_webhook(
        &self,
        write: WriteContext,
        id: WebhookId,
    ) -> BackendResult<Written<()>> {
        let WriteContext { cx, caller, request } = write;
        self.own_webhook(cx, caller, id).await?;
        let applied =
            self.webhook_write(cx, WebhookCommand::Delete { request, webhook: id }).await?;
        Ok(applied.written(()))
    }

    async fn test_webhook(
        &self,
        cx: Context,
        caller: Caller,
        id: WebhookId,
    ) -> BackendResult<Replayed> {
        let webhook = self.own_webhook(cx, caller, id).await?;
        let name = format!("msg_{:032x}", new_id::entropy());
        let body = test_message(&name, self.clock());
        let sent = self.call_webhook(&webhook, &name, body).await;
        Ok(Replayed::sent(name, sent.status, sent.error))
    }

    async fn replay_webhook(
        &self,
        write: WriteContext,
        id: WebhookId,
        replay: Replay,
    ) -> BackendResult<Replayed> {
        let WriteContext { cx, caller, request } = write;
        let webhook = self.own_webhook(cx, caller, id).await?;
        match replay {
            Replay::One(change) => self.send_again(cx, &webhook, change).await,
            Replay::After(after) => {
                self.first_after(cx, &webhook, after).await?;
                self.webhook_write(cx, WebhookCommand::Seek { request, webhook: id, after })
                    .await?;
                Ok(Replayed::scheduled(after))
            }
        }
    }

    async fn deliveries(
        &self,
        cx: Context,
        caller: Caller,
        id: WebhookId,
    ) -> BackendResult<Read<Vec<DeliveryView>>> {
        let found = self.webhook(cx, caller, id).await?;
        let catalog = self.replicas.catalog.read();
        let deferred_until = found.value.webhook.deferred_until.unwrap_or(Timestamp(0));
        let mut all = Vec::new();
        for cursor in catalog.webhooks().cursors(id) {
            let waits = |error: &str| {
                (!error.is_empty() && cursor.failures > 0 && found.value.webhook.active)
                    .then_some(cursor.next_try.max(deferred_until))
            };
            all.extend(
                cursor
                    .recent
                    .iter()
                    .map(|one| DeliveryView { next_try: waits(&one.error), delivery: one.clone() }),
            );
        }
        all.sort_by_key(|one| std::cmp::Reverse(one.delivery.at));
        Ok(Read { value: all, revision: found.revision, age_ms: found.age_ms })
    }
}

impl Service {
    /// Sends a message to a webhook, signed with its current secrets.
    pub(super) async fn call_webhook(&self, webhook: &Webhook, id: &str, body: Vec<u8>) -> Sent {
        if self.changes.standby.is_on() {
            return Sent::lost("not sent: the cluster is on standby after a restore");
        }
        let now = self.clock();
        let at_s = now.as_millis() / 1000;
        let signature = sign(&self.changes.secrets.current(webhook, now), id, at_s, &body);
        self.changes.sender.send(webhook.id, &webhook.url, id, at_s, &signature, body).await
    }

    /// Whether a webhook may still be called; see [`allows_calls`].
    pub(super) async fn may_call(&self, cx: Context, webhook: &Webhook) -> BackendResult<bool> {
        let owner = self
            .ask_user(Context { freshness: Freshness::Local, ..cx }, webhook.owner)
            .account(webhook.owner)
            .await?
            .value
            .account;
        Ok(allows_calls(owner.as_ref(), webhook))
    }

    /// A webhook that is not active. A quorum confirms that it was enabled again, or deleted.
    pub async fn disabled_webhook(
        &self,
        cx: Context,
        id: WebhookId,
    ) -> BackendResult<Option<Arc<Webhook>>> {
        let select = |catalog: &CatalogLedger| {
            catalog.webhooks().get(id).filter(|hook| !hook.active).cloned()
        };
        Ok(self.find(cx, &self.replicas.catalog, select).await?.map(|found| found.value))
    }

    /// Shows a webhook that may not be called as disabled. Its owner can enable it again.
    async fn effective_webhook(
        &self,
        cx: Context,
        view: WebhookView,
    ) -> BackendResult<WebhookView> {
        if !view.webhook.active || self.may_call(cx, &view.webhook).await? {
            return Ok(view);
        }
        Ok(WebhookView {
            webhook: Arc::new(Webhook { active: false, ..Webhook::clone(&view.webhook) }),
            ..view
        })
    }

    fn check_url(&self, url: &str) -> BackendResult<()> {
        check_url(url, self.changes.sender.allows_private())
            .map(drop)
            .map_err(|why| invalid("/url", "invalid", why))
    }

    /// A webhook that the caller may manage, confirmed by a quorum.
    async fn own_webhook(
        &self,
        cx: Context,
        caller: Caller,
        id: WebhookId,
    ) -> BackendResult<Arc<Webhook>> {
        let fresh = Context { freshness: Freshness::Linearizable, ..cx };
        Ok(self.webhook(fresh, caller, id).await?.value.webhook)
    }

    /// Creates or changes a webhook. If the caller's access ended in the meantime, the webhook is
    /// deleted again, because it would stay active.
    async fn put_webhook(
        &self,
        cx: Context,
        request: Request,
        webhook: Webhook,
        after: Vec<ChangeId>,
    ) -> BackendResult<Applied<CatalogOutcome>> {
        let applied =
            self.webhook_write(cx, WebhookCommand::Put { request, webhook, after }).await?;
        if let (Err(failure), CatalogOutcome::Stored { id, .. }) =
            (self.check_access_remains(cx).await, &applied.outcome)
        {
            let request = Request { id: RequestId(new_id::entropy()), fingerprint: 0 };
            self.webhook_write(cx, WebhookCommand::Delete { request, webhook: WebhookId(*id) })
                .await?;
            return Err(failure);
        }
        Ok(applied)
    }

    async fn webhook_write(
        &self,
        cx: Context,
        command: WebhookCommand,
    ) -> BackendResult<Applied<CatalogOutcome>> {
        let applied =
            self.write::<CatalogLedger>(cx, CATALOG, &CatalogCommand::Webhook(command)).await?;
        applied.check()?;
        Ok(applied)
    }

    /// A webhook after a write; with its secret if `shows`.
    async fn written_webhook(
        &self,
        cx: Context,
        applied: &Applied<CatalogOutcome>,
        shows: bool,
    ) -> BackendResult<Written<WebhookView>> {
        let CatalogOutcome::Stored { id, .. } = applied.outcome else {
            return Err(applied.failure());
        };
        let fresh = Context { freshness: Freshness::AtLeast(applied.revision), ..cx };
        self.fresh(fresh, CATALOG).await.map_err(unconfirmed)?;
        let now = self.clock();
        let catalog = self.replicas.catalog.read();
        let hook = catalog.webhooks().get(WebhookId(id)).ok_or(Failure::NotFound("webhook"))?;
        let secret = shows.then(|| self.changes.secrets.text(hook.id, hook.secret_epoch));
        Ok(applied.written(WebhookView { secret, ..view(&catalog, hook, now) }))
    }

    /// The first change after a position that a webhook gets.
    async fn first_after(
        &self,
        cx: Context,
        webhook: &Webhook,
        after: ChangeId,
    ) -> BackendResult<Option<boxoffice_api::backend::ChangeView>> {
        let group = GroupId(after.group);
        if !self.followable_groups().any(|known| known == group) {
            return Err(Failure::NotFound("change"));
        }
        let stretch = self.read_batch(cx, after, &scope_of(webhook), 1).await?;
        let Ok(stretch) = stretch else { return Err(self.changes_gone(cx, vec![group]).await) };
        Ok(stretch.items.into_iter().next())
    }

    async fn send_again(
        &self,
        cx: Context,
        webhook: &Webhook,
        change: ChangeId,
    ) -> BackendResult<Replayed> {
        let before = match change {
            ChangeId { number: 0, index, group } => {
                ChangeId { group, index: index.saturating_sub(1), number: WHOLE }
            }
            ChangeId { number, .. } => ChangeId { number: number - 1, ..change },
        };
        let found = self
            .first_after(cx, webhook, before)
            .await?
            .filter(|view| view.id == change)
            .ok_or(Failure::NotFound("change"))?;
        let name = change.to_string();
        let body = message(&found);
        let sent = self.call_webhook(webhook, &name, body).await;
        Ok(Replayed::sent(name, sent.status, sent.error))
    }
}

/// Whether a webhook with this owner may be called. The owner must still be a coordinator, and must
/// not have ended all access to the account since the webhook was last changed: an attacker may
/// have changed it.
pub fn allows_calls(owner: Option<&Account>, webhook: &Webhook) -> bool {
    let stands =
        |ended: Timestamp| ended == Timestamp(0) || ended < webhook.set_at.max(webhook.created_at);
    owner.is_none_or(|account| account.role >= Role::Coordinator && stands(account.access_ended_at))
}

/// The changes that a webhook gets.
pub fn scope_of(webhook: &Webhook) -> Scope<'_> {
    Scope { event: webhook.event, types: &webhook.types }
}

/// A webhook is personal. It stops when its owner loses access, so a colleague who could change its
/// URL would keep getting changes after they have left.
fn may_use(webhook: &Webhook, caller: Caller) -> bool {
    webhook.owner == caller.user || caller.role >= Role::Operator
}

fn view(catalog: &CatalogLedger, webhook: &Arc<Webhook>, now: Timestamp) -> WebhookView {
    let failing = catalog.webhooks().cursors(webhook.id).filter(|cursor| cursor.failures > 0);
    WebhookView {
        webhook: Arc::clone(webhook),
        failing_since: failing.map(|cursor| cursor.failing_since).min(),
        lag_s: catalog.webhooks().lag(webhook.id, now).0 / 1000,
        secret: None,
    }
}
