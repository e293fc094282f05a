//! The time for which one node makes the backups, and what it tells the catalog meanwhile.
//!
//! A deposed leader can write to the target for any length of time. It cannot report a backup,
//! though, so later leaders may delete what it has not reported.

use boxoffice_cluster_config::groups::CATALOG;
use boxoffice_ledger::catalog::CatalogLedger;
use boxoffice_ledger::command::CatalogCommand;
use boxoffice_ledger::machine::Machine;
use boxoffice_ledger::model::backup::BackupCommand;
use boxoffice_raft::error::ProposeError;

use crate::service::Service;
use crate::service::base::workers::context;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Tenure {
    /// This node leads the catalog in this term.
    Leader(u64),
    /// The catalog has halted, so it records nothing. This node has most of its log.
    StandIn,
}

impl Tenure {
    /// `None` if another node makes the backups.
    pub fn of(service: &Service) -> Option<Self> {
        if service.raft.halted_replica(CATALOG) == Some(service.node) {
            return Some(Self::StandIn);
        }
        let leadership = *service.groups.get(&CATALOG)?.leadership().borrow();
        leadership.is_leader.then_some(Self::Leader(leadership.term))
    }

    /// Whether this tenure lasts. If so, this node has applied all reports of earlier leaders.
    pub async fn is_confirmed(self, service: &Service) -> bool {
        let is_current = self == Self::StandIn || service.barrier(context(), CATALOG).await.is_ok();
        is_current && Self::of(service) == Some(self)
    }

    /// Writes commands as one entry of the catalog, unless this tenure is over.
    pub async fn report(
        self,
        service: &Service,
        commands: &[BackupCommand],
    ) -> Result<(), ProposeError> {
        let (Self::Leader(term), Some(catalog)) = (self, service.groups.get(&CATALOG)) else {
            return Err(ProposeError::Halted);
        };
        let encode = |command: &BackupCommand| {
            CatalogLedger::encode_command(&CatalogCommand::BackupStatus(command.clone())).into()
        };
        let commands = commands.iter().map(encode).collect();
        catalog.propose_in_term(term, commands, context().deadline.into()).await
    }
}
