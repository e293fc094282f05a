//! How ids, names, times and amounts are written in JSON, and their schemas.

use std::borrow::Cow;
use std::fmt::{self, Display};
use std::str::FromStr;

use boxoffice_ledger::ids::{
    AttemptId, BackupId, EventId, HoldId, KeyId, MediaHash, OrderId, PerformerId, PersonId,
    PlanHash, RefundId, SessionId, TicketId, UserId, VenueId, WebhookId,
};
use boxoffice_ledger::model::change::ChangeId;
use boxoffice_ledger::model::merkle::Hash;
use boxoffice_ledger::model::orders::Receipt;
use boxoffice_ledger::model::queue::drand;
use boxoffice_ledger::money::Currency;
use boxoffice_ledger::time::Timestamp;
use schemars::{JsonSchema, Schema, SchemaGenerator, json_schema};
use serde::de::Error as _;
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use serde_json::{Value, json};
use strum::VariantNames;

/// One line of text that is not blank.
pub const LINE: &str = r"^[^\x00-\x1f\x7f-\x9f]*\S[^\x00-\x1f\x7f-\x9f]*$";

/// Parses a whole number that a pattern writes as `[0-9]+`. [`str::parse`] would also take `+5`.
pub(crate) fn parse_digits<T: FromStr>(text: &str) -> Option<T> {
    text.parse().ok().filter(|_| text.bytes().all(|byte| byte.is_ascii_digit()))
}

/// Serialises a value as its text form.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Text<T>(pub T);

impl<T: Display> Serialize for Text<T> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_str(&self.0)
    }
}

/// A type whose text form matches a pattern.
pub trait TextForm {
    /// A regular expression for the whole text.
    fn pattern() -> String;
}

impl TextForm for Receipt {
    fn pattern() -> String {
        "^[0-9A-Z]+-[0-9]+$".into()
    }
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

/// A variant of an enum, by its name. A field that holds the name as a text gets the same schema
/// from `#[schemars(with = "Named<T>")]`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Named<T>(pub T);

impl<T: Copy + Into<&'static str>> Serialize for Named<T> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_str(self.0.into())
    }
}

impl<'de, T: FromStr> Deserialize<'de> for Named<T> {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let name = String::deserialize(deserializer)?;
        name.parse().map(Self).map_err(|_invalid| D::Error::custom(format!("unknown name {name}")))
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

/// A time in RFC 3339, in UTC.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Rfc3339(pub Timestamp);

impl Rfc3339 {
    /// Parses a time with any offset from UTC.
    pub fn parse(text: &str) -> Option<Self> {
        let at: jiff::Timestamp = text.parse().ok()?;
        u64::try_from(at.as_microsecond()).ok().map(Timestamp).map(Self)
    }
}

impl Display for Rfc3339 {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let micros = i64::try_from(self.0.0).unwrap_or(i64::MAX);
        match jiff::Timestamp::from_microsecond(micros) {
            Ok(at) => at.fmt(f),
            Err(_) => f.write_str("9999-12-31T23:59:59Z"),
        }
    }
}

impl Serialize for Rfc3339 {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_str(self)
    }
}

impl<'de> Deserialize<'de> for Rfc3339 {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let text = String::deserialize(deserializer)?;
        Self::parse(&text)
            .ok_or_else(|| D::Error::custom(format!("{text} is not an RFC 3339 time")))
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

/// A position in a queue, or its threshold.
pub struct Position(pub u64);

impl TextForm for Position {
    fn pattern() -> String {
        "^[0-9a-f]{16}$".into()
    }
}

impl Display for Position {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:016x}", self.0)
    }
}

/// An amount with its currency.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, JsonSchema)]
pub struct MoneyOut {
    /// Amount in minor units. Only a revenue or a share of one can be negative.
    pub amount: i64,
    /// ISO 4217 code.
    pub currency: Text<CurrencyCode>,
    /// Decimal places of the currency. 2 means that the amount is in hundredths.
    pub decimals: u32,
}

/// A currency's code.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct CurrencyCode(pub Currency);

impl Display for CurrencyCode {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.0.code())
    }
}

pub fn money(amount: u64, currency: Currency) -> MoneyOut {
    MoneyOut {
        amount: amount.try_into().unwrap_or(i64::MAX),
        currency: Text(CurrencyCode(currency)),
        decimals: decimals(currency),
    }
}

pub fn decimals(currency: Currency) -> u32 {
    currency.decimals().unwrap_or(2)
}

/// For `#[serde(with)]`: a plain field that is written like a [`Text`].
pub(crate) mod as_text {
    use super::*;

    pub fn serialize<T: Display, S: Serializer>(
        value: &T,
        serializer: S,
    ) -> Result<S::Ok, S::Error> {
        serializer.collect_str(value)
    }

    pub fn deserialize<'de, T: FromStr<Err: Display>, D: Deserializer<'de>>(
        deserializer: D,
    ) -> Result<T, D::Error> {
        String::deserialize(deserializer)?.parse().map_err(D::Error::custom)
    }
}

/// For `#[serde(with)]`: a timestamp that is written like an [`Rfc3339`].
pub(crate) mod as_time {
    use super::*;

    pub fn serialize<S: Serializer>(value: &Timestamp, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_str(&Rfc3339(*value))
    }

    pub fn deserialize<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Timestamp, D::Error> {
        Rfc3339::deserialize(deserializer).map(|at| at.0)
    }
}

/// For `#[serde(with)]`: a number that is written like a [`Position`].
pub(crate) mod as_position {
    use super::*;

    pub fn serialize<S: Serializer>(value: &u64, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_str(&Position(*value))
    }

    pub fn deserialize<'de, D: Deserializer<'de>>(deserializer: D) -> Result<u64, D::Error> {
        u64::from_str_radix(&String::deserialize(deserializer)?, 16).map_err(D::Error::custom)
    }
}

/// Adds the member `object` to the schema of a struct with `#[serde(tag = "object")]`, which
/// schemars ignores.
pub fn object(name: &'static str) -> impl FnMut(&mut Schema) {
    move |schema| {
        let schema = schema.ensure_object();
        schema["properties"]["object"] = json!({"type": "string", "const": name});
        if let Value::Array(required) = schema.entry("required").or_insert_with(|| json!([])) {
            required.insert(0, "object".into());
        }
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

id_forms!(
    AttemptId,
    BackupId,
    EventId,
    HoldId,
    KeyId,
    OrderId,
    PerformerId,
    RefundId,
    SessionId,
    TicketId,
    UserId,
    VenueId,
    WebhookId
);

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

impl TextForm for Hash {
    fn pattern() -> String {
        "^[0-9a-f]{64}$".into()
    }
}

impl TextForm for drand::Signature {
    fn pattern() -> String {
        "^[0-9a-f]{96}$".into()
    }
}

impl TextForm for PersonId {
    fn pattern() -> String {
        "^[0-9a-f]{32}$".into()
    }
}

impl TextForm for CurrencyCode {
    fn pattern() -> String {
        "^[A-Z]{3}$".into()
    }
}

#[cfg(test)]
mod tests {
    use boxoffice_ledger::audit::AuditAction;
    use boxoffice_ledger::command::{Role, Scope};
    use boxoffice_ledger::model::tickets::ScanReason;
    use boxoffice_ledger::states::HoldState;

    use super::*;

    #[test]
    fn names_are_unique() {
        for names in [
            Role::VARIANTS,
            Scope::VARIANTS,
            HoldState::VARIANTS,
            AuditAction::VARIANTS,
            ScanReason::VARIANTS,
        ] {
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
