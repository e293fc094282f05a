//! Schemas for texts that are one of several names or match a pattern. A schema lists exactly the names that the API writes.

use std::borrow::Cow;
use std::fmt::Display;

use boxoffice_ledger::change::ChangeId;
use boxoffice_ledger::ids::{
    AttemptId, BackupId, EventId, HoldId, KeyId, MediaHash, OrderId, PerformerId, PersonId, PlanHash, RefundId, SessionId, TicketId,
    UserId, VenueId, WebhookId,
};
use boxoffice_ledger::merkle::Hash;
use schemars::{JsonSchema, Schema, SchemaGenerator, json_schema};
use serde::{Serialize, Serializer};
use strum::VariantNames;

use super::{Code, Position, Rfc3339, Text};
use crate::backend::{Revision, SaleRound};

/// A variant of an enum, by its name. A field that holds the name as a text gets the same schema from `#[schemars(with = "Named<T>")]`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Named<T>(pub T);

impl<T: Copy + Into<&'static str>> Serialize for Named<T> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_str(self.0.into())
    }
}

impl<T: VariantNames> JsonSchema for Named<T> {
    fn inline_schema() -> bool {
        true
    }

    fn schema_name() -> Cow<'static, str> {
        "Named".into()
    }

    fn json_schema(_: &mut SchemaGenerator) -> Schema {
        json_schema!({"type": "string", "enum": T::VARIANTS})
    }
}

impl VariantNames for crate::changes::Kind {
    const VARIANTS: &'static [&'static str] = &crate::changes::KINDS;
}

/// The four public states of a seat.
pub struct PublicSeatState;

impl VariantNames for PublicSeatState {
    const VARIANTS: &'static [&'static str] = &super::STATE_NAMES;
}

/// A type whose text form matches a pattern.
pub trait TextForm {
    /// A regular expression for the whole text.
    fn pattern() -> String;
}

impl<T: TextForm> JsonSchema for Text<T> {
    fn inline_schema() -> bool {
        true
    }

    fn schema_name() -> Cow<'static, str> {
        "Text".into()
    }

    fn json_schema(_: &mut SchemaGenerator) -> Schema {
        json_schema!({"type": "string", "pattern": T::pattern()})
    }
}

/// The pattern of ids with this prefix.
fn id_pattern(prefix: impl Display) -> String {
    format!("^{prefix}[0-7][0-9a-hjkmnp-tv-z]{{25}}$")
}

macro_rules! id_forms {
    ($($id:ident),+) => {$(
        impl TextForm for $id {
            fn pattern() -> String {
                id_pattern($id::PREFIX)
            }
        }
    )+};
}

id_forms!(AttemptId, BackupId, EventId, HoldId, KeyId, OrderId, PerformerId, RefundId, SessionId, TicketId, UserId, VenueId, WebhookId);

impl TextForm for MediaHash {
    fn pattern() -> String {
        "^img_[0-9a-f]{64}$".into()
    }
}

impl TextForm for PlanHash {
    fn pattern() -> String {
        "^lay_[0-9a-f]{64}$".into()
    }
}

impl TextForm for ChangeId {
    fn pattern() -> String {
        "^chg_[0-9]+_[0-9]+_[0-9]+$".into()
    }
}

impl TextForm for Revision {
    fn pattern() -> String {
        "^[0-9]+:[0-9]+(:[0-9]+)?$".into()
    }
}

impl TextForm for SaleRound {
    fn pattern() -> String {
        "^[0-9]{1,19}[.][0-9]{1,19}$".into()
    }
}

impl TextForm for Hash {
    fn pattern() -> String {
        "^[0-9a-f]{64}$".into()
    }
}

impl TextForm for PersonId {
    fn pattern() -> String {
        "^[0-9a-f]{32}$".into()
    }
}

impl TextForm for Position {
    fn pattern() -> String {
        "^[0-9a-f]{16}$".into()
    }
}

impl TextForm for Code {
    fn pattern() -> String {
        "^[A-Z]{3}$".into()
    }
}

impl JsonSchema for Rfc3339 {
    fn inline_schema() -> bool {
        true
    }

    fn schema_name() -> Cow<'static, str> {
        "Rfc3339".into()
    }

    fn json_schema(_: &mut SchemaGenerator) -> Schema {
        json_schema!({"type": "string", "format": "date-time"})
    }
}

#[cfg(test)]
mod tests {
    use boxoffice_ledger::audit::AuditAction;
    use boxoffice_ledger::command::{Role, Scope};
    use boxoffice_ledger::states::HoldState;
    use boxoffice_ledger::tickets::ScanReason;

    use super::*;

    #[test]
    fn names_are_unique() {
        for names in [Role::VARIANTS, Scope::VARIANTS, HoldState::VARIANTS, AuditAction::VARIANTS, ScanReason::VARIANTS] {
            let mut seen = names.to_vec();
            seen.sort_unstable();
            seen.dedup();
            assert_eq!(seen.len(), names.len(), "{names:?}");
        }
    }

    #[test]
    fn ids_match_their_schema() {
        assert_eq!(EventId::pattern(), "^evt_[0-7][0-9a-hjkmnp-tv-z]{25}$");
        assert_eq!(EventId(u128::MAX).to_string().len(), "evt_".len() + 26);
    }
}
