//! API keys.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::check;
use super::first_level;
use super::{Account, AccountLedger, Key, NoticeKind, not_found};
use crate::audit::AuditAction;
use crate::command::KeyCommand;
use crate::ids::SecretHash;
use crate::ids::{UserId, text};
use crate::model::change::Change;
use crate::outcome::{AccountOutcome, Rejection, Reply, StateReason};
use crate::time::Timestamp;

/// The most API keys of one account.
pub const KEYS_MAX: usize = 20;

impl Key {
    /// Whether the key has expired.
    pub fn is_expired(&self, at: Timestamp) -> bool {
        self.expires_at.is_some_and(|end| at >= end)
    }
}

impl Account {
    /// The API key with this secret, if it is valid at this time.
    pub fn key(&self, secret: SecretHash, at: Timestamp) -> Option<&Key> {
        self.keys.iter().find(|key| key.secret == secret && !key.is_expired(at))
    }
}

impl AccountLedger {
    pub(super) fn key(
        &mut self,
        user: UserId,
        command: &KeyCommand,
        changes: &mut Vec<Change>,
    ) -> Reply<AccountOutcome> {
        match command {
            KeyCommand::Create { request, key, name, secret, scopes, expires_at } => {
                self.run_once(request.creates(user.slot()), check::key(name, *scopes), |ledger| {
                    let id = *key;
                    let at = ledger.now.at;
                    let new = Key {
                        id,
                        name: name.clone(),
                        secret: *secret,
                        scopes: *scopes,
                        created_at: at,
                        expires_at: *expires_at,
                    };
                    let made = ledger.change(user, changes, |account| add(account, new, at))?;
                    ledger.add_audit_entry(
                        user,
                        Some(user),
                        AuditAction::KeyCreated,
                        text(id),
                        name,
                    );
                    if !first_level::announces_no_keys(ledger.level) {
                        ledger.queue_access_notice(user, NoticeKind::KeyCreated(id));
                    }
                    Ok(made)
                })
            }
            KeyCommand::Revoke { key, actor } => {
                let mut name: Option<String> = None;
                let done = self.change(user, changes, |account| {
                    let place = account
                        .keys
                        .iter()
                        .position(|known| known.id == *key)
                        .ok_or_else(|| not_found("key"))?;
                    name = Some(account.keys.remove(place).name);
                    Ok(AccountOutcome::Done)
                });
                if let Some(name) = name {
                    self.add_audit_entry(
                        user,
                        Some(*actor),
                        AuditAction::KeyRevoked,
                        text(*key),
                        &name,
                    );
                }
                super::reply_of(done)
            }
        }
    }
}

fn add(account: &mut Account, new: Key, at: Timestamp) -> Result<AccountOutcome, Rejection> {
    account.keys.retain(|key| !key.is_expired(at));
    if account.keys.iter().any(|key| key.id == new.id) {
        return Err(Rejection::WrongState { detail: "a key with this id exists".into() });
    }
    if account.keys.len() >= KEYS_MAX {
        return Err(StateReason::TooManyKeys
            .refusal(&format!("an account has at most {KEYS_MAX} keys: revoke one first")));
    }
    let key = new.id;
    account.keys.push(new);
    Ok(AccountOutcome::KeyCreated { key })
}
