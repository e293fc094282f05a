//! Request bodies. Unknown fields are refused. The routes check what serde cannot express.

use std::borrow::Cow;
use std::fmt;

use boxoffice_ledger::command::RefundWho;
use boxoffice_ledger::ids::{MediaHash, PerformerId, TicketId, VenueId};
use boxoffice_ledger::limits::{
    BLOCK_SEATS_MAX, DESCRIPTION_BYTES_MAX, IMAGES_MAX, LABEL_BYTES_MAX, NAME_BYTES_MAX, PAYMENT_METHOD_BYTES_MAX, PERFORMERS_MAX,
    PRICE_MAX, REASON_BYTES_MAX,
};
use boxoffice_ledger::plan::SeatIndex;
use schemars::{JsonSchema, Schema, SchemaGenerator, json_schema};
use serde::de::{DeserializeOwned, IgnoredAny, Visitor};
use serde::{Deserialize, Deserializer};
use serde_json::error::Category;

use super::{Named, PricePolicyBody, Text, TotalBody};
use crate::backend::SaleRound;
use crate::bounds::{CORRECTION_BYTES_MAX, HOLD_TTL_S_MAX, HOLD_TTL_S_MIN, HOURS_BEFORE_MAX, LAPSES_MAX, PER_USER_MAX, REFUND_TICKETS_MAX};
use crate::error::{Code, HttpProblem};

/// One line of text that is not blank.
pub(super) const LINE: &str = r"^[^\x00-\x1f\x7f-\x9f]*\S[^\x00-\x1f\x7f-\x9f]*$";

/// Parses a JSON body. An empty body counts as `{}`.
///
/// # Errors
/// 400 if it is not JSON or is nested too deeply. 422 with a pointer if a field is unknown, missing or of the wrong type.
pub fn parse<T: DeserializeOwned>(body: &[u8]) -> Result<T, HttpProblem> {
    let body = if body.is_empty() { b"{}" } else { body };
    // Serde would accept an array with the values of the fields in order.
    if body.trim_ascii_start().first() != Some(&b'{') {
        return Err(no_object(body));
    }
    match serde_json::from_slice(body) {
        Ok(value) => Ok(value),
        Err(error) if error.classify() == Category::Data => Err(wrong_field::<T>(body)),
        Err(error) => Err(HttpProblem::new(Code::MalformedRequest, format!("The body is not valid JSON: {error}."))),
    }
}

#[cold]
fn no_object(body: &[u8]) -> HttpProblem {
    // serde does not check the UTF-8 of text that it skips.
    let Ok(text) = std::str::from_utf8(body) else {
        return HttpProblem::new(Code::MalformedRequest, "The body is not valid JSON: it is not UTF-8.");
    };
    match serde_json::from_str::<IgnoredAny>(text) {
        Ok(_) => HttpProblem::field("", "wrong_type", "must be an object"),
        Err(error) => HttpProblem::new(Code::MalformedRequest, format!("The body is not valid JSON: {error}.")),
    }
}

/// Parses the body again, with a slower parser that reports which field is wrong.
#[cold]
fn wrong_field<T: DeserializeOwned>(body: &[u8]) -> HttpProblem {
    if let Err(error) = serde_json::from_slice::<IgnoredAny>(body) {
        return HttpProblem::new(Code::MalformedRequest, format!("The body is not valid JSON: {error}."));
    }
    let mut deserializer = serde_json::Deserializer::from_slice(body);
    let Err(error) = serde_path_to_error::deserialize::<_, T>(&mut deserializer) else {
        return HttpProblem::new(Code::MalformedRequest, "The body contains data after the JSON object.");
    };
    let mut pointer = String::new();
    for segment in error.path() {
        match segment {
            serde_path_to_error::Segment::Seq { index } => pointer.push_str(&format!("/{index}")),
            serde_path_to_error::Segment::Map { key } => pointer.push_str(&format!("/{}", key.replace('~', "~0").replace('/', "~1"))),
            serde_path_to_error::Segment::Enum { .. } | serde_path_to_error::Segment::Unknown => {}
        }
    }
    let text = error.into_inner().to_string();
    let detail = text.rsplit_once(" at line ").map_or(text.as_str(), |(detail, _)| detail);
    let code = if detail.starts_with("unknown field") {
        "unknown_field"
    } else if detail.starts_with("missing field") || detail.starts_with("duplicate field") {
        // These are detected at the end of the object, so only the message contains the field's name.
        if let Some(name) = detail.split('`').nth(1) {
            pointer.push_str(&format!("/{name}"));
        }
        if detail.starts_with("missing") { "missing" } else { "duplicate" }
    } else {
        "wrong_type"
    };
    HttpProblem::field(pointer, code, detail)
}

/// A seat by index or by label `SECTION-ROW-SEAT`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum SeatRef {
    /// Index in the layout.
    Index(SeatIndex),
    Label(String),
}

/// An area, section or price level by index or by name.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum AreaRef {
    /// Index in the layout.
    Index(u32),
    Name(String),
}

/// Parses an index below 2^32 or a text.
struct IndexOrText(&'static str);

impl Visitor<'_> for IndexOrText {
    type Value = AreaRef;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.0)
    }

    fn visit_u64<E: serde::de::Error>(self, value: u64) -> Result<AreaRef, E> {
        u32::try_from(value).map(AreaRef::Index).map_err(|_| E::invalid_value(serde::de::Unexpected::Unsigned(value), &self))
    }

    fn visit_str<E: serde::de::Error>(self, value: &str) -> Result<AreaRef, E> {
        Ok(AreaRef::Name(value.into()))
    }
}

impl<'de> Deserialize<'de> for SeatRef {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        Ok(match deserializer.deserialize_any(IndexOrText("the index of a seat in the layout, or its label SECTION-ROW-SEAT"))? {
            AreaRef::Index(index) => Self::Index(SeatIndex(index)),
            AreaRef::Name(label) => Self::Label(label),
        })
    }
}

impl<'de> Deserialize<'de> for AreaRef {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_any(IndexOrText("an index in the layout, or a name"))
    }
}

/// The schema for an index below 2^32 or a text.
fn index_or_text(what: &str) -> Schema {
    json_schema!({"description": what, "anyOf": [{"type": "integer", "minimum": 0, "maximum": u32::MAX}, {"type": "string"}]})
}

impl JsonSchema for SeatRef {
    fn schema_name() -> Cow<'static, str> {
        "SeatRef".into()
    }

    fn json_schema(_: &mut SchemaGenerator) -> Schema {
        index_or_text("A seat: its index in the layout, or its label `SECTION-ROW-SEAT`.")
    }
}

impl JsonSchema for AreaRef {
    fn schema_name() -> Cow<'static, str> {
        "AreaRef".into()
    }

    fn json_schema(_: &mut SchemaGenerator) -> Schema {
        index_or_text("A section, area or price level: its index in the layout, or its name.")
    }
}

/// Body of `POST /event/{id}/hold`.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct HoldBody {
    /// Numbered seats.
    pub seats: Option<Vec<SeatRef>>,
    /// Places in areas.
    pub areas: Option<Vec<PlacesBody>>,
    /// Request the best available seats instead of specific ones.
    pub best: Option<BestBody>,
    /// The total that the buyer saw. The request is refused if the total is higher now.
    pub expect_total: Option<TotalBody>,
    /// A promo code.
    pub promo: Option<String>,
    /// The `sale_round` that the buyer saw with the event or its seats. Holds that name it are refused faster when nothing is left.
    #[schemars(with = "Option<Text<SaleRound>>")]
    pub sale_round: Option<String>,
}

/// Places in an area.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct PlacesBody {
    /// The area.
    pub area: AreaRef,
    /// Number of places.
    #[schemars(range(min = 1))]
    pub quantity: u32,
}

/// A request for the best available seats.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct BestBody {
    /// Number of seats.
    #[schemars(range(min = 1))]
    pub quantity: u32,
    /// Only seats in this section.
    pub section: Option<AreaRef>,
    /// Highest price of a seat, in minor units.
    pub max_price: Option<u64>,
    /// Whether the party may be split.
    #[serde(default)]
    pub split: bool,
    /// Whether the seats must be accessible.
    #[serde(default)]
    pub accessible: bool,
}

/// Body of `POST /event/{id}/hold/{hold}/pay`.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct PayBody {
    /// The payment provider's token for the buyer's payment method. Not needed if the total is zero.
    #[schemars(length(max = PAYMENT_METHOD_BYTES_MAX))]
    pub payment_method: Option<String>,
}

/// Body of `POST /event/{id}/block`.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct BlockBody {
    /// The seats.
    #[schemars(length(min = 1, max = BLOCK_SEATS_MAX))]
    pub seats: Vec<SeatRef>,
    /// `block`, `unblock` or `kill`.
    #[schemars(extend("enum" = ["block", "unblock", "kill"]))]
    pub action: String,
    /// The reason, for the audit trail.
    #[schemars(length(max = REASON_BYTES_MAX), pattern(LINE))]
    pub reason: String,
}

/// Prices: an array by level index, or an object by level name.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(untagged, expecting = "must be a list of amounts by level, or an object from level name to amount, in minor units")]
pub enum PricesBody {
    /// By level index.
    ByIndex(Vec<u64>),
    /// By level name.
    ByName(std::collections::BTreeMap<String, u64>),
}

/// Body of `POST /event`.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct EventBody {
    #[schemars(length(max = NAME_BYTES_MAX), pattern(LINE))]
    pub name: String,
    #[schemars(length(max = DESCRIPTION_BYTES_MAX))]
    pub description: Option<String>,
    #[schemars(length(max = LABEL_BYTES_MAX))]
    pub category: Option<String>,
    #[schemars(with = "Text<VenueId>")]
    pub venue: String,
    #[schemars(with = "Option<Vec<Text<PerformerId>>>", length(max = PERFORMERS_MAX))]
    pub performers: Option<Vec<String>>,
    #[schemars(extend("format" = "date-time"))]
    pub starts_at: String,
    /// When the event ends, for calendars. It moves with the start.
    #[schemars(extend("format" = "date-time"))]
    pub ends_at: Option<String>,
    /// ISO 4217. The payment provider must support it, unless the event is free.
    #[schemars(extend("pattern" = "^[A-Z]{3}$"))]
    pub currency: String,
    pub prices: PricesBody,
    #[schemars(range(max = PER_USER_MAX))]
    pub per_user_limit: Option<u32>,
    #[schemars(range(max = LAPSES_MAX))]
    pub lapses_max: Option<u32>,
    #[schemars(range(min = HOLD_TTL_S_MIN, max = HOLD_TTL_S_MAX))]
    pub hold_ttl_s: Option<u64>,
    pub orphan_rule: Option<bool>,
    /// Whether the sale opens when the event is published. Otherwise, POST /event/{id}/open opens it.
    pub open_sale: Option<bool>,
    #[schemars(extend("format" = "date-time"))]
    pub on_sale_at: Option<String>,
    /// When the sale ends; by default, at the start of the event.
    #[schemars(extend("format" = "date-time"))]
    pub sales_end_at: Option<String>,
    pub entry: Option<super::EntryBody>,
    pub draft: Option<bool>,
    pub refunds: Option<PolicyBody>,
    /// Price policies by level index. Levels without a policy have a fixed price.
    pub pricing: Option<Vec<PricePolicyBody>>,
    #[schemars(with = "Option<Vec<Text<MediaHash>>>", length(max = IMAGES_MAX))]
    pub images: Option<Vec<String>>,
}

/// An event's refund policy.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct PolicyBody {
    #[schemars(with = "Named<RefundWho>")]
    pub who: String,
    #[schemars(extend("format" = "date-time"))]
    pub until: Option<String>,
    #[schemars(range(max = HOURS_BEFORE_MAX))]
    pub until_hours_before: Option<u64>,
    #[schemars(range(max = 10_000))]
    pub keep_bps: Option<u32>,
    #[schemars(range(max = PRICE_MAX))]
    pub keep_fixed: Option<u64>,
}

/// Body of `POST /order/{id}/refund`.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct RefundBody {
    #[schemars(with = "Option<Vec<Text<TicketId>>>", length(max = REFUND_TICKETS_MAX))]
    pub tickets: Option<Vec<String>>,
    #[schemars(range(min = 1))]
    pub amount: Option<u64>,
    #[schemars(length(max = REASON_BYTES_MAX))]
    pub reason: Option<String>,
    pub block: Option<bool>,
}

/// Body of `POST /user/ticket/{id}/refund`.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct TicketRefundBody {
    #[schemars(length(max = REASON_BYTES_MAX))]
    pub reason: Option<String>,
}

/// Body of `POST /order/{id}/cancel`.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct CancelBody {
    #[schemars(length(max = REASON_BYTES_MAX), pattern(LINE))]
    pub reason: String,
    pub block: Option<bool>,
}

/// Body of `PATCH /event/{id}`.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct EventPatchBody {
    #[schemars(length(max = NAME_BYTES_MAX), pattern(LINE))]
    pub name: Option<String>,
    #[schemars(length(max = DESCRIPTION_BYTES_MAX))]
    pub description: Option<String>,
    #[schemars(length(max = LABEL_BYTES_MAX))]
    pub category: Option<String>,
    /// A new start also moves the end of the event and of its sale, by the same time.
    #[schemars(extend("format" = "date-time"))]
    pub starts_at: Option<String>,
    #[schemars(extend("format" = "date-time"))]
    pub ends_at: Option<String>,
    #[schemars(extend("format" = "date-time"))]
    pub sales_end_at: Option<String>,
    #[schemars(with = "Option<Vec<Text<PerformerId>>>", length(max = PERFORMERS_MAX))]
    pub performers: Option<Vec<String>>,
    /// As in a new event. Only drafts can be changed here; for other events, use PATCH /event/{id}/price.
    pub pricing: Option<Vec<PricePolicyBody>>,
    #[schemars(with = "Option<Vec<Text<MediaHash>>>", length(max = IMAGES_MAX))]
    pub images: Option<Vec<String>>,
}

/// Body of `POST /event/{id}/publish`.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct PublishBody {
    /// Whether the sale opens too; by default, as set when the event was created.
    pub open_sale: Option<bool>,
}

/// Body of `POST /event/{id}/postpone`.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct PostponeBody {
    /// The new start.
    #[schemars(extend("format" = "date-time"))]
    pub starts_at: String,
}

/// Body of `POST /venue/{id}/correction`.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct CorrectionBody {
    /// Describes the error and the correct value.
    #[schemars(length(max = CORRECTION_BYTES_MAX))]
    pub text: String,
}

/// Body of `POST /venue` and `PATCH /venue/{id}`.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct VenueBody {
    #[schemars(length(max = NAME_BYTES_MAX), pattern(LINE))]
    pub name: Option<String>,
    #[schemars(length(max = LABEL_BYTES_MAX), pattern(LINE))]
    pub city: Option<String>,
    #[schemars(extend("pattern" = "^([A-Z]{2})?$"))]
    pub country: Option<String>,
    pub time_zone: Option<String>,
}

/// Body of `POST /performer` and `PATCH /performer/{id}`.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct PerformerBody {
    #[schemars(length(max = NAME_BYTES_MAX), pattern(LINE))]
    pub name: Option<String>,
    #[schemars(length(max = LABEL_BYTES_MAX))]
    pub genre: Option<String>,
}

#[cfg(test)]
mod tests {
    use super::*;

    fn refused(body: &str) -> (Code, String) {
        let problem = parse::<HoldBody>(body.as_bytes()).unwrap_err();
        let pointer = problem.more.members.iter().find(|(name, _)| *name == "errors").map(|(_, errors)| errors[0]["pointer"].clone());
        (problem.code, pointer.and_then(|pointer| pointer.as_str().map(String::from)).unwrap_or_default())
    }

    #[test]
    fn bodies_are_parsed() {
        let body: HoldBody = parse(br#"{"seats":[3,"A-1-2"],"expect_total":{"amount":5,"currency":"EUR"}}"#).unwrap();
        assert_eq!(body.seats.unwrap(), [SeatRef::Index(SeatIndex(3)), SeatRef::Label("A-1-2".into())]);
        assert_eq!(body.expect_total, Some(TotalBody { amount: 5, currency: Some("EUR".into()) }));
        assert!(parse::<PayBody>(b"").unwrap().payment_method.is_none());
    }

    #[test]
    fn errors_point_to_the_field() {
        let deep = "[".repeat(100_000);
        for (body, code, pointer) in [
            ("{", Code::MalformedRequest, ""),
            ("{\"seats\":[1]} x", Code::MalformedRequest, ""),
            (deep.as_str(), Code::MalformedRequest, ""),
            ("{\"seats\":[1e400]}", Code::MalformedRequest, ""),
            ("{\"seats\":[NaN]}", Code::MalformedRequest, ""),
            ("[]", Code::ValidationFailed, ""),
            ("{\"seats\":[0,-1]}", Code::ValidationFailed, "/seats/1"),
            ("{\"seats\":[4294967296]}", Code::ValidationFailed, "/seats/0"),
            ("{\"seats\":[1.5]}", Code::ValidationFailed, "/seats/0"),
            ("{\"seats\":[null]}", Code::ValidationFailed, "/seats/0"),
            ("{\"seats\":7}", Code::ValidationFailed, "/seats"),
            ("{\"best\":{\"quantity\":2147483648000}}", Code::ValidationFailed, "/best/quantity"),
            ("{\"best\":{\"quantity\":-1}}", Code::ValidationFailed, "/best/quantity"),
            ("{\"best\":{}}", Code::ValidationFailed, "/best/quantity"),
            ("{\"price\":0}", Code::ValidationFailed, "/price"),
            ("{\"seats\":[],\"seats\":[]}", Code::ValidationFailed, "/seats"),
            ("{\"expect_total\":-5}", Code::ValidationFailed, "/expect_total"),
        ] {
            let shown: String = body.chars().take(60).collect();
            assert_eq!(refused(body), (code, pointer.to_owned()), "{shown}");
        }
    }
}
