//! Money in requests: the amount alone, or a money object as responses have it.

use std::borrow::Cow;
use std::fmt;

use boxoffice_ledger::money::Currency;
use schemars::{JsonSchema, Schema, SchemaGenerator, json_schema};
use serde::de::{Error as _, MapAccess, Visitor, value::MapAccessDeserializer};
use serde::{Deserialize, Deserializer};

use crate::backend::Problem;
use crate::http::check::Check;
use crate::wire::{CurrencyCode, TextForm, decimals};

/// An amount in minor units, alone or with its currency.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct AmountBody {
    /// In minor units.
    pub amount: u64,
    pub currency: Option<Currency>,
    decimals: Option<u32>,
    /// The price level, if this is one of the `prices` of an event.
    pub level: Option<u16>,
}

impl AmountBody {
    /// The amount in minor units. Adds a problem if it is in another currency than the event.
    /// `of_event` is [`Currency::NONE`] if that is not known here.
    pub fn checked(self, check: &mut Check, pointer: &str, of_event: Currency) -> u64 {
        if let Some(problem) = Problem::of_currency(pointer, self.currency, of_event) {
            check.add_problem(problem.pointer, problem.code, problem.detail);
        }
        if let (Some(given), Some(right)) = (self.decimals, self.currency.map(decimals))
            && given != right
        {
            check.add_problem(format!("{pointer}/decimals"), "invalid", format!("must be {right}"));
        }
        self.amount
    }
}

impl<'de> Deserialize<'de> for AmountBody {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        #[derive(Deserialize)]
        #[serde(deny_unknown_fields)]
        struct Whole {
            amount: u64,
            currency: String,
            decimals: Option<u32>,
            level: Option<u16>,
        }
        struct Either;
        impl<'de> Visitor<'de> for Either {
            type Value = AmountBody;

            fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                f.write_str("an amount in minor units, or {\"amount\", \"currency\"}")
            }

            fn visit_u64<E: serde::de::Error>(self, amount: u64) -> Result<AmountBody, E> {
                Ok(AmountBody { amount, currency: None, decimals: None, level: None })
            }

            fn visit_map<A: MapAccess<'de>>(self, map: A) -> Result<AmountBody, A::Error> {
                let whole = Whole::deserialize(MapAccessDeserializer::new(map))
                    .map_err(A::Error::custom)?;
                let currency = Currency::parse(&whole.currency)
                    .ok_or_else(|| A::Error::custom("currency must be a code such as EUR"))?;
                let Whole { amount, decimals, level, .. } = whole;
                Ok(AmountBody { amount, currency: Some(currency), decimals, level })
            }
        }
        deserializer.deserialize_any(Either)
    }
}

impl JsonSchema for AmountBody {
    fn schema_name() -> Cow<'static, str> {
        "AmountBody".into()
    }

    fn json_schema(_: &mut SchemaGenerator) -> Schema {
        let amount = json_schema!({"type": "integer", "minimum": 0, "maximum": u64::MAX});
        let decimals = json_schema!({"type": "integer", "minimum": 0, "maximum": u32::MAX});
        json_schema!({
            "description": "An amount in minor units, alone or with its currency.",
            "anyOf": [
                amount,
                {
                    "type": "object",
                    "properties": {
                        "amount": amount,
                        "currency": {"type": "string", "pattern": CurrencyCode::pattern()},
                        "decimals": decimals,
                        "level": {"type": "integer", "minimum": 0, "maximum": u16::MAX},
                    },
                    "required": ["amount", "currency"],
                    "additionalProperties": false,
                },
            ],
        })
    }
}
