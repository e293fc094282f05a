//! The staff: who manages what.

use boxoffice_api::backend::Caller;
use boxoffice_ledger::command::Role;
use boxoffice_ledger::ids::UserId;

use super::Service;

impl Service {
    /// Whether the caller manages an event, a venue or a performer with this owner; `None` = it belongs to the operators. Operators manage
    /// everything. Coordinators manage what they own, and with `single_organiser` everything else too.
    pub(super) fn manages(&self, caller: Caller, owner: Option<UserId>) -> bool {
        caller.role >= Role::Operator || (caller.role >= Role::Coordinator && (self.single_organiser || owner == Some(caller.user)))
    }
}
