//! What exists once per cluster: the first admin, in the group of slot 0, and the signing keys, in
//! the catalog.

use boxoffice_api::backend;
use boxoffice_api::backend::{
    BackendResult, Caller, Context, Failure, NewAccount, WriteContext, Written,
};
use boxoffice_api::bugs;
use boxoffice_cluster_config::groups::CATALOG;
use boxoffice_cluster_config::ids::GroupId;
use boxoffice_ledger::accounts::{AccountLedger, ClusterIdentity};
use boxoffice_ledger::catalog::CatalogLedger;
use boxoffice_ledger::command::{AccountCommand, CatalogCommand, ClusterCommand, Role};
use boxoffice_ledger::ids::{Request, Slot};
use boxoffice_ledger::outcome::{AccountOutcome, Rejection};
use boxoffice_ledger::time::Millis;

use super::users::derived_request;
use crate::service::Service;
use crate::service::base::access::check_role;
use crate::service::base::context::linearizable;
use crate::service::base::writes::{Applied, audited};

impl Service {
    /// The group that stores what exists once per cluster.
    pub(super) fn home_group(&self) -> GroupId {
        self.user_slot_group(Slot::new(0))
    }

    /// The account that opened the first admin's link, and whether there has been any admin since.
    async fn first_admin(&self, cx: Context) -> BackendResult<ClusterIdentity> {
        Ok(self.ask(linearizable(cx), self.home_group()).identity().await?.value)
    }

    /// Whether any account has ever been admin.
    pub(super) async fn claimed(&self, cx: Context) -> BackendResult<bool> {
        Ok(self.first_admin(cx).await?.has_had_admin)
    }

    /// Ends the first admin's link, because an account becomes admin. `None` if another request has
    /// ended it before.
    pub(super) async fn end_claim(
        &self,
        write: WriteContext,
    ) -> BackendResult<Option<Applied<AccountOutcome>>> {
        let WriteContext { cx, caller, request } = write;
        let command = AccountCommand::Cluster(ClusterCommand::EndClaim { request });
        let applied = self
            .write::<AccountLedger>(
                cx,
                self.home_group(),
                &AccountCommand::Audited(audited(cx, caller, command)),
            )
            .await?;
        match applied.outcome {
            AccountOutcome::Done => Ok(Some(applied)),
            AccountOutcome::Rejected(Rejection::WrongState { .. }) => Ok(None),
            _ => Err(applied.failure()),
        }
    }

    /// Creates the first admin: registers the account (or uses the one with this e-mail and
    /// password), claims the cluster for it, sets its role, and ends the link. Only one account can
    /// claim the cluster, so after a crash between two steps only that account can continue. Once
    /// the link has ended, only a retry of the original request gets a reply, which is the original
    /// one.
    pub(super) async fn claim_cluster(
        &self,
        cx: Context,
        request: Request,
        token: &str,
        new: NewAccount,
    ) -> BackendResult<Written<backend::Account>> {
        if !self.credentials.is_first_admin(token) {
            return Err(Failure::LinkExpired);
        }
        let ClusterIdentity { claimed_by: first, has_had_admin } = self.first_admin(cx).await?;
        let known = self.account_at(cx, &new.email).await?;
        let is_theirs = first.is_some() && first == known.as_ref().map(|account| account.id);
        if (first.is_some() || has_had_admin) && !is_theirs {
            return Err(Failure::LinkExpired);
        }

        let account = match known {
            Some(account) => {
                self.account_view(&self.with_password(Some(account), new.password).await?)
            }
            None => self.register(cx, request, new).await?.value,
        };
        let user = account.user;
        let caller = Caller { user, role: account.role };
        let end = derived_request(derived_request(request));
        if has_had_admin {
            return self
                .end_claim(WriteContext { cx, caller, request: end })
                .await?
                .map(|applied| applied.written(account))
                .ok_or(Failure::LinkExpired);
        }

        let claim = AccountCommand::Audited(audited(
            cx,
            caller,
            AccountCommand::Cluster(ClusterCommand::Claim { user }),
        ));
        let applied = self.write::<AccountLedger>(cx, self.home_group(), &claim).await?;
        match applied.outcome {
            AccountOutcome::Done => {}
            AccountOutcome::Rejected(Rejection::WrongState { .. }) => {
                return Err(Failure::LinkExpired);
            }
            _ => return Err(applied.failure()),
        }

        let command = AccountCommand::SetRole {
            request: derived_request(request),
            user,
            role: Role::Admin,
            actor: user,
            email: None,
        };
        let admin = self.change_access(cx, caller, user, command).await?;
        self.end_claim(WriteContext { cx, caller, request: end }).await?;
        Ok(admin)
    }

    /// Switches to a new signing key. The old one stays valid for `overlap`.
    pub(super) async fn rotate_signing_key(
        &self,
        write: WriteContext,
        overlap: Millis,
    ) -> BackendResult<Written<u32>> {
        let WriteContext { cx, caller, request } = write;
        check_role(caller, Role::Admin)?;
        let command = CatalogCommand::Audited(audited(
            cx,
            caller,
            CatalogCommand::RotateKey { request, overlap },
        ));
        let applied = self.write::<CatalogLedger>(cx, CATALOG, &command).await?;
        let epoch = self.wait_for_stored(cx, &applied).await?;
        Ok(applied.written(
            u32::try_from(epoch).map_err(|_overflow| bugs::unknown("an epoch is too large"))?,
        ))
    }
}
