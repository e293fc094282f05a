//! An account acts for the guests who have joined it: see `ledger/src/accounts/joining.rs`. Event
//! groups know only the guest, so commands about their orders name the guest.

use boxoffice_api::backend::{
    BackendResult, Caller, Context, Failure, Freshness, Read, TicketFilter, When,
};
use boxoffice_cluster_config::ids::GroupId;
use boxoffice_ledger::accounts::Account;
use boxoffice_ledger::command::{AccountCommand, GuestCommand, OrderRecord, Role};
use boxoffice_ledger::ids::{OrderId, TicketId, UserId};
use boxoffice_ledger::model::tickets::TicketRecord;
use futures::future::{join_all, try_join_all};

use super::context::{linearizable, with_half_the_time};
use crate::service::Service;

/// What several groups have answered about an account's guests.
pub struct OfGuests<T> {
    pub items: Vec<T>,
    /// Why one of them has not.
    pub failure: Option<Failure>,
}

impl<T> OfGuests<T> {
    pub fn from_reads(reads: Vec<BackendResult<Read<Vec<T>>>>) -> Self {
        let failure = reads.iter().find_map(|read| read.as_ref().err().cloned());
        Self { items: reads.into_iter().flatten().flat_map(|read| read.value).collect(), failure }
    }
}

impl Service {
    /// The groups that may have guests of an account. Those of its first address are in its own.
    pub fn guest_groups(&self, account: &Account) -> Vec<GroupId> {
        let own = self.user_group(account.id);
        let may_have =
            |group: &GroupId| account.proof.is_some() && (account.moved || *group == own);
        self.counts.user_groups().filter(may_have).collect()
    }

    /// The caller as the owner of an order or a ticket, if that is a guest who has joined their
    /// account. Otherwise the caller as they are. Before a write, call [`Service::take_over`].
    pub async fn acting_for(
        &self,
        cx: Context,
        caller: Caller,
        owner: UserId,
    ) -> BackendResult<Caller> {
        let has_joined = match caller.role {
            _ if owner == caller.user => false,
            Role::Guest => false,
            Role::Customer | Role::Gate => {
                let select =
                    |guest: Account, _| guest.joined_account().filter(|to| *to == caller.user);
                Box::pin(self.find_in_account(cx, owner, select)).await?.is_some()
            }
            _ => Box::pin(self.has_joined_staff(cx, caller.user, owner)).await,
        };
        Ok(if has_joined { Caller { user: owner, ..caller } } else { caller })
    }

    /// Staff mostly handle the orders of others, and must not depend on the shards of all buyers.
    /// So this asks no quorum, and no group that cannot have their guests.
    async fn has_joined_staff(&self, cx: Context, staff: UserId, guest: UserId) -> bool {
        let cx = Context { freshness: Freshness::Local, ..with_half_the_time(cx) };
        let read = async |user| self.ask_user(cx, user).account(user).await.ok()?.value.account;
        let groups = read(staff).await.map(|staff| self.guest_groups(&staff)).unwrap_or_default();
        groups.contains(&self.user_group(guest))
            && read(guest).await.is_some_and(|guest| guest.joined_account() == Some(staff))
    }

    /// Ends the sessions and links of the guest for whom the caller is about to write: somebody
    /// else may have typed the address, or got the order's e-mail. Does nothing for the caller.
    pub async fn take_over(&self, cx: Context, caller: Caller, user: UserId) -> BackendResult<()> {
        if user == caller.user {
            return Ok(());
        }
        let command = GuestCommand::TakeOver { account: caller.user };
        let command = AccountCommand::Guest { user, command };
        let guest =
            Box::pin(self.account_now(cx, user)).await?.ok_or(Failure::NotFound("order"))?;
        let is_done = guest.is_taken_over() && guest.joined_account() == Some(caller.user);
        if is_done && !guest.is_suspended {
            return Ok(());
        }
        match Box::pin(self.write_account(cx, user, &command)).await {
            // The request itself has had no effect yet.
            Err(Failure::Unknown) => Err(Failure::NoQuorum(1_000)),
            applied => applied?.check(),
        }
    }

    /// All guests of an account, confirmed by a quorum.
    pub async fn guests_of(&self, cx: Context, account: &Account) -> BackendResult<Vec<Account>> {
        let ask = |group| self.ask(linearizable(cx), group).joined_guests(account.id);
        let reads = try_join_all(self.guest_groups(account).into_iter().map(ask)).await?;
        Ok(reads.into_iter().flat_map(|read| read.value).collect())
    }

    /// The `limit` newest tickets of an account's guests in each group.
    pub async fn tickets_of_guests(
        &self,
        cx: Context,
        account: &Account,
        filter: TicketFilter,
        after: Option<TicketId>,
        limit: usize,
    ) -> OfGuests<TicketRecord> {
        let is_past = filter.when.map(|when| when == When::Past);
        let ask = |group| {
            let ask = self.ask(with_half_the_time(cx), group);
            ask.joined_tickets(account.id, filter.event, is_past, after, limit)
        };
        OfGuests::from_reads(join_all(self.guest_groups(account).into_iter().map(ask)).await)
    }

    /// The same for orders. It fails if a group does not respond.
    pub async fn orders_of_guests(
        &self,
        cx: Context,
        account: &Account,
        after: Option<OrderId>,
        limit: usize,
    ) -> BackendResult<Vec<OrderRecord>> {
        let ask = |group| self.ask(cx, group).joined_orders(account.id, after, limit);
        let reads = try_join_all(self.guest_groups(account).into_iter().map(ask)).await?;
        Ok(reads.into_iter().flat_map(|read| read.value).collect())
    }
}
