//! The commands that can take access away. Nodes apply them before they acknowledge them.

use super::{
    AccessCommand, AccountCommand, CatalogCommand, EmailCommand, ErasureCommand, GuestCommand,
    KeyCommand, PasswordCommand, SeatCommand, SessionCommand,
};
use crate::model::gates::GateChange;
use crate::model::tickets::TicketAction;

impl AccountCommand {
    pub(crate) fn is_revocation(&self) -> bool {
        match self {
            Self::Audited(audited) => audited.command.is_revocation(),
            Self::Access { command, .. } => !matches!(command, AccessCommand::UseTotp { .. }),
            Self::SetRole { .. }
            | Self::Session {
                command: SessionCommand::End { .. } | SessionCommand::EndAll { .. },
                ..
            }
            | Self::Password {
                command: PasswordCommand::Set { .. } | PasswordCommand::Reset { .. },
                ..
            }
            | Self::Email {
                command: EmailCommand::Switch { .. } | EmailCommand::Undo { .. },
                ..
            }
            | Self::Guest {
                command: GuestCommand::Claim { .. } | GuestCommand::TakeOver { .. },
                ..
            }
            | Self::Key { command: KeyCommand::Revoke { .. }, .. }
            | Self::Erasure { command: ErasureCommand::Close { .. }, .. } => true,
            _ => false,
        }
    }
}

impl CatalogCommand {
    pub(crate) fn is_revocation(&self) -> bool {
        match self {
            Self::Audited(audited) => audited.command.is_revocation(),
            Self::ChangeGate { change, .. } => !matches!(change, GateChange::AddLink { .. }),
            other => matches!(other, Self::RotateKey { .. }),
        }
    }
}

impl SeatCommand {
    pub(crate) fn is_revocation(&self) -> bool {
        match self {
            Self::Audited(audited) => audited.command.is_revocation(),
            Self::Ticket { action, .. } => matches!(
                action,
                TicketAction::SetGate { .. } | TicketAction::SetGateSections { .. }
            ),
            _ => false,
        }
    }
}
