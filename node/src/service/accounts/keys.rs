//! API keys.

use boxoffice_api::backend::{
    BackendResult, Caller, Context, Failure, KeyView, NewKey, Read, WriteContext, Written,
};
use boxoffice_api::wire::Rfc3339;
use boxoffice_ledger::accounts::{Account, Key};
use boxoffice_ledger::command::{AccountCommand, KeyCommand, Scopes};
use boxoffice_ledger::ids::{KeyId, UserId};
use boxoffice_ledger::outcome::{AccountOutcome, Rejection};
use boxoffice_ledger::time::Now;

use crate::accounts::credentials::{Kind, Named};
use crate::new_id;
use crate::service::Service;
use crate::service::base::replies::AccountState;
use crate::service::base::writes::audited;

impl Service {
    /// Creates a key. A repeated request gets the same text, which is derived from the request, and
    /// the id from the first reply.
    pub(super) async fn create_key(
        &self,
        write: WriteContext,
        new: NewKey,
    ) -> BackendResult<Written<KeyView>> {
        let WriteContext { cx, caller, request } = write;
        let user = caller.user;
        // The id in the text is only informative. The key is identified by the hash of the whole
        // text.
        let named = Named { user, object: request.id.0 };
        let text = self.credentials.of_request(Kind::Key, named, request);
        let command = KeyCommand::Create {
            request,
            key: KeyId::new(new_id::now_ms(), user.slot(), new_id::entropy()),
            name: new.name.clone(),
            secret: self.credentials.hash(&text),
            scopes: new.scopes,
            expires_at: new.expires_at,
        };
        let command =
            AccountCommand::Audited(audited(cx, caller, AccountCommand::Key { user, command }));
        let applied = self.write_account(cx, user, &command).await?;
        match &applied.outcome {
            AccountOutcome::KeyCreated { key } => {
                Ok(applied.written(KeyView { key: Some(text), ..KeyView::new(*key, new) }))
            }
            AccountOutcome::Rejected(Rejection::VersionMismatch { .. }) => Err(Failure::LoggedOut),
            _ => Err(applied.failure()),
        }
    }

    /// The keys of an account, newest first.
    pub(super) async fn keys(
        &self,
        cx: Context,
        user: UserId,
    ) -> BackendResult<Read<Vec<KeyView>>> {
        Ok(self.ask_user(cx, user).account(user).await?.map(|AccountState { account, now }| {
            let keys = account.map(|account| account.keys).unwrap_or_default();
            keys.iter().rev().filter(|key| !key.is_expired(now.at)).map(view).collect()
        }))
    }

    /// Revokes one of the caller's keys.
    pub(super) async fn revoke_key(
        &self,
        cx: Context,
        caller: Caller,
        key: KeyId,
    ) -> BackendResult<Written<()>> {
        let user = caller.user;
        let command =
            AccountCommand::Key { user, command: KeyCommand::Revoke { key, actor: user } };
        let applied = self
            .write_account(cx, user, &AccountCommand::Audited(audited(cx, caller, command)))
            .await?;
        applied.check()?;
        Ok(applied.written(()))
    }

    /// The account and the scopes of a key. Finds keys that another node has just created, too.
    pub(super) async fn key_owner(
        &self,
        cx: Context,
        text: &str,
    ) -> BackendResult<Option<(Caller, Scopes)>> {
        let Some(named) = self.credentials.read(Kind::Key, text) else { return Ok(None) };
        let user = named.user;
        let secret = self.credentials.hash(text);
        let now = self.clock();
        let select = |account: Account, applied: Now| {
            let key = account
                .key(secret, now.max(applied.clock))
                .filter(|_| account.erasure.is_none())?;
            Some((Caller { user, role: self.account_view(&account).rights() }, key.scopes))
        };
        Ok(self.find_in_account(cx, user, select).await?.map(|found| found.value))
    }
}

fn view(key: &Key) -> KeyView {
    let new = NewKey { name: key.name.clone(), scopes: key.scopes, expires_at: key.expires_at };
    KeyView { created_at: Some(Rfc3339(key.created_at)), ..KeyView::new(key.id, new) }
}
