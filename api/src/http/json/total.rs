//! The total that buyers send back: the amount alone, or the money object that they received.

use std::borrow::Cow;
use std::fmt;

use schemars::{JsonSchema, Schema, SchemaGenerator, json_schema};
use serde::de::{Error as _, MapAccess, Visitor, value::MapAccessDeserializer};
use serde::{Deserialize, Deserializer};

/// A total in minor units, alone or with its currency.
#[derive(Debug, PartialEq, Eq)]
pub struct TotalBody {
    /// In minor units.
    pub amount: u64,
    /// ISO 4217 code. If present, it must be the event's currency.
    pub currency: Option<String>,
}

impl<'de> Deserialize<'de> for TotalBody {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        #[derive(Deserialize)]
        #[serde(deny_unknown_fields)]
        struct Whole {
            amount: u64,
            currency: String,
            // Part of the money objects in responses. Ignored here.
            #[serde(rename = "decimals")]
            _decimals: Option<u32>,
        }
        struct Either;
        impl<'de> Visitor<'de> for Either {
            type Value = TotalBody;

            fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                f.write_str("an amount in minor units, or {\"amount\", \"currency\"}")
            }

            fn visit_u64<E: serde::de::Error>(self, amount: u64) -> Result<TotalBody, E> {
                Ok(TotalBody { amount, currency: None })
            }

            fn visit_map<A: MapAccess<'de>>(self, map: A) -> Result<TotalBody, A::Error> {
                let whole = Whole::deserialize(MapAccessDeserializer::new(map))
                    .map_err(A::Error::custom)?;
                Ok(TotalBody { amount: whole.amount, currency: Some(whole.currency) })
            }
        }
        deserializer.deserialize_any(Either)
    }
}

impl JsonSchema for TotalBody {
    fn schema_name() -> Cow<'static, str> {
        "TotalBody".into()
    }

    fn json_schema(_: &mut SchemaGenerator) -> Schema {
        let amount = json_schema!({"type": "integer", "minimum": 0, "maximum": u64::MAX});
        let decimals = json_schema!({"type": "integer", "minimum": 0, "maximum": u32::MAX});
        json_schema!({
            "description": "A total in minor units, alone or with its currency.",
            "anyOf": [
                amount,
                {
                    "type": "object",
                    "properties": {
                        "amount": amount,
                        "currency": {"type": "string"},
                        "decimals": decimals,
                    },
                    "required": ["amount", "currency"],
                    "additionalProperties": false,
                },
            ],
        })
    }
}
