//! Privileged commands of the catalog. They run like any other command and are recorded in the
//! audit trail if they changed something.
#![deny(clippy::wildcard_enum_match_arm)]

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::CatalogLedger;
use crate::audit::{AuditAction, Trails};
use crate::command::{Audited, CatalogCommand};
use crate::ids::{BackupId, EventId, PerformerId, VenueId, text};
use crate::model::backup::BackupCommand;
use crate::model::change::Change;
use crate::model::members::MemberCommand;
use crate::outcome::{CatalogOutcome, Reply};

impl CatalogLedger {
    /// The audit trail.
    pub fn audit(&self) -> &Trails {
        &self.audit
    }

    pub(super) fn execute_audited(
        &mut self,
        asked: &Audited<CatalogCommand>,
        changes: &mut Vec<Change>,
    ) -> Reply<CatalogOutcome> {
        let reply = self.carry_out(&asked.command, changes);
        if let CatalogOutcome::Stored { id, version } = reply.outcome
            && !reply.replayed
            && let Some((action, object, what)) = audit_details(&asked.command, id, version)
        {
            self.audit.get_mut(action.trail()).push(
                self.now.at,
                Some(asked.actor),
                action,
                &object,
                &what,
                &asked.address,
            );
        }
        reply
    }
}

/// The action, object and detail of the audit entry. `id` is the object's id, which the command
/// lacks for new objects.
fn audit_details(
    command: &CatalogCommand,
    id: u128,
    version: u64,
) -> Option<(AuditAction, String, String)> {
    let (action, object, what) = match command {
        CatalogCommand::DeleteEvent { event, .. } => {
            return Some((AuditAction::EventChanged, text(*event), "deleted: draft".into()));
        }
        CatalogCommand::Exported { event, what, .. } => {
            let object = event.map_or_else(|| "house".into(), text);
            return Some((AuditAction::DataExported, object, what.clone()));
        }
        CatalogCommand::ChangeGate { series, gate, change, .. } => {
            return Some((AuditAction::GateChanged, series.clone(), change.describe(gate)));
        }
        CatalogCommand::ChangeBrand { .. } => {
            return Some((AuditAction::BrandChanged, "brand".into(), String::new()));
        }
        CatalogCommand::RotateKey { .. } => {
            return Some((AuditAction::KeyRotated, format!("{id}"), String::new()));
        }
        CatalogCommand::BackupStatus(BackupCommand::Activate { .. }) => {
            return Some((AuditAction::RestoreActivated, text(BackupId(id)), String::new()));
        }
        CatalogCommand::PutVenue { venue, .. } => {
            (AuditAction::VenueChanged, text(VenueId(id)), venue.name.clone())
        }
        CatalogCommand::PutPerformer { performer, .. } => {
            (AuditAction::PerformerChanged, text(PerformerId(id)), performer.name.clone())
        }
        CatalogCommand::PutEvent { event, .. } => {
            let status = event.status.into_str();
            (AuditAction::EventChanged, text(EventId(id)), format!("{status}, {}", event.name))
        }
        CatalogCommand::Member(command) => {
            (AuditAction::MemberChanged, format!("n{id}"), member_audit_detail(command)?)
        }
        CatalogCommand::BackupStatus(BackupCommand::Ask { .. }) => {
            (AuditAction::BackupRequested, text(BackupId(id)), String::from("a full backup"))
        }
        CatalogCommand::BackupStatus(
            BackupCommand::Note(_)
            | BackupCommand::Restored(_)
            | BackupCommand::Reconciled { .. }
            | BackupCommand::Shipped(_),
        )
        | CatalogCommand::PlanChunk(_)
        | CatalogCommand::Provisioned { .. }
        | CatalogCommand::MarkNotified { .. }
        | CatalogCommand::Summaries(_)
        | CatalogCommand::Views(_)
        | CatalogCommand::Webhook(_)
        | CatalogCommand::Pulse
        | CatalogCommand::Raise(_)
        | CatalogCommand::PaymentCursor(_)
        | CatalogCommand::Audited(_) => return None,
    };
    Some((action, object, format!("{}: {what}", if version == 1 { "created" } else { "changed" })))
}

/// The audit detail of a membership change; `None` for changes that the cluster makes by itself.
fn member_audit_detail(command: &MemberCommand) -> Option<String> {
    Some(match command {
        MemberCommand::Invite { peer, .. } => format!("invited, {peer}"),
        MemberCommand::Drain { .. } => String::from("draining"),
        MemberCommand::Undrain { .. } => String::from("active"),
        MemberCommand::Remove { .. } => String::from("removed"),
        MemberCommand::Gone { .. }
        | MemberCommand::Found(_)
        | MemberCommand::Join { .. }
        | MemberCommand::Activate { .. }
        | MemberCommand::Runs { .. } => return None,
    })
}
