//! Typed calls for prices that change. Each change has its inputs, so that clients can compute it
//! again.

use boxoffice_ledger::model::pricing::{Inputs, Policy, PriceCause, PriceChange, Trail};
use boxoffice_ledger::money::Currency;
use serde::Deserialize;
use serde_json::Value;

use super::booking::typed;
use super::{Client, ClientError};
use crate::http::check::Check;
use crate::http::json::{PriceInputsOut, Rfc3339};
use crate::route::booking::price_policy::PricePolicyBody;

/// Price changes in a page.
const PAGE: usize = 100;

/// The prices of an event.
#[derive(Clone, Debug, Deserialize)]
pub struct Prices {
    pub levels: Vec<LevelPrice>,
}

/// The price of a level.
#[derive(Clone, Debug, Deserialize)]
pub struct LevelPrice {
    pub level: u16,
    pub name: String,
    pub price: super::Money,
    pub version: u32,
    /// Lowest price that the policy allows.
    pub floor: super::Money,
    /// Highest price that the policy allows.
    pub ceiling: super::Money,
    /// Number of held and sold places.
    pub taken: u32,
    /// Number of free places.
    pub free: u32,
    policy: PricePolicyBody,
    history_from: From,
}

#[derive(Clone, Debug, Deserialize)]
struct From {
    version: u32,
    price: u64,
    policy: PricePolicyBody,
}

/// A price change, as the API returns it.
#[derive(Deserialize)]
struct Change {
    level: u16,
    version: u32,
    at: Rfc3339,
    from: u64,
    to: u64,
    cause: String,
    inputs: Option<PriceInputsOut>,
    tier: Option<u16>,
    taken: Option<u32>,
    policy: Option<PricePolicyBody>,
    reason: Option<String>,
    corrected_price: Option<u64>,
}

impl Client {
    /// Computes every price of an event again from the recorded inputs. Returns the number of
    /// changes that are correct, and a description for each level with a wrong one.
    ///
    /// # Errors
    /// If the cluster cannot be reached or its responses are not understood.
    pub async fn verify_prices(&self, event: &str) -> Result<(usize, Vec<String>), ClientError> {
        let prices = self.prices(event).await?;
        let changes = self.price_changes(event).await?;
        let mut count = 0;
        let mut wrong = Vec::new();
        for level in &prices.levels {
            match level.verify(&changes) {
                Ok(more) => count += more,
                Err(what) => wrong.push(format!("price level {}: {what}", level.level)),
            }
        }
        Ok((count, wrong))
    }
}

impl LevelPrice {
    /// The level's price policy.
    ///
    /// # Errors
    /// If this build does not know the policy.
    pub fn policy(&self) -> Result<Policy, ClientError> {
        policy(&self.policy)
    }

    /// The state from which the level's history starts.
    ///
    /// # Errors
    /// If this build does not know the policy of that time.
    fn root(&self) -> Result<Trail, ClientError> {
        let from = &self.history_from;
        Ok(Trail { version: from.version, price: from.price, policy: policy(&from.policy)? })
    }

    /// Computes every price of this level again from the recorded inputs. Changes that are newer
    /// than the prices are checked too. Returns the number of checked changes.
    ///
    /// # Errors
    /// A description of the first error.
    pub fn verify(&self, changes: &[(u16, PriceChange)]) -> Result<usize, String> {
        let mut trail = self.root().map_err(|error| error.to_string())?;
        let mut seen = trail.version == self.version && trail.price == self.price.amount;
        let mut count = 0;
        for (_, change) in changes.iter().filter(|(level, _)| *level == self.level) {
            trail.check(change)?;
            seen |= trail.version == self.version && trail.price == self.price.amount;
            count += 1;
        }
        if seen {
            Ok(count)
        } else {
            Err(format!(
                "the history does not lead to version {} at {}",
                self.version, self.price.amount
            ))
        }
    }
}

impl Client {
    /// The prices of an event.
    ///
    /// # Errors
    /// `not_found` among others; see [`ClientError`].
    pub async fn prices(&self, event: &str) -> Result<Prices, ClientError> {
        typed(self.get(&format!("/event/{event}/price")).await?)
    }

    /// All recorded price changes of an event by level, oldest first within a level.
    pub async fn price_changes(&self, event: &str) -> Result<Vec<(u16, PriceChange)>, ClientError> {
        let lines = self.price_history(event, None).await?;
        lines.into_iter().map(|line| read_change(typed(line)?)).collect()
    }

    /// Like [`Client::price_changes`], but as the API returns them, for one level or for all.
    pub async fn price_history(
        &self,
        event: &str,
        level: Option<u16>,
    ) -> Result<Vec<Value>, ClientError> {
        let mut path = format!("/event/{event}/price/history?limit={PAGE}");
        if let Some(level) = level {
            path.push_str(&format!("&level={level}"));
        }
        let mut all = Vec::new();
        let mut next = path.clone();
        loop {
            let mut page = self.get(&next).await?;
            if let Value::Array(lines) = page["data"].take() {
                all.extend(lines);
            }
            let Some(cursor) = page["next_cursor"].as_str() else { return Ok(all) };
            next = format!("{path}&cursor={cursor}");
        }
    }
}

fn policy(body: &PricePolicyBody) -> Result<Policy, ClientError> {
    let mut check = Check::default();
    let policy = body.policy(&mut check, "", None, Currency::NONE);
    match check.found() {
        Ok(()) => Ok(policy),
        Err(problems) => {
            let texts: Vec<String> = problems
                .iter()
                .map(|problem| format!("{}: {}", problem.pointer, problem.detail))
                .collect();
            Err(ClientError::Response(format!("invalid price policy: {}", texts.join("; "))))
        }
    }
}

fn read_change(change: Change) -> Result<(u16, PriceChange), ClientError> {
    let lacks = |what: &str| ClientError::Response(format!("a price change has no {what}"));
    let taken = change.taken.ok_or_else(|| lacks("taken"));
    let tier = change.tier.ok_or_else(|| lacks("tier"));
    let cause = match change.cause.as_str() {
        "demand" => {
            let inputs = change.inputs.ok_or_else(|| lacks("inputs"))?;
            PriceCause::Demand(Inputs {
                capacity: inputs.capacity,
                sold: inputs.sold,
                sold_before: inputs.sold_before,
                since: inputs.since.0,
                held: inputs.held,
                smoothed_held_before: inputs.smoothed_held_before,
                carry: inputs.carry,
            })
        }
        "tier_exhausted" => PriceCause::TierExhausted { tier: tier?, taken: taken? },
        "tier_reopened" => PriceCause::TierReopened { tier: tier?, taken: taken? },
        "policy" => PriceCause::Policy {
            policy: policy(&change.policy.ok_or_else(|| lacks("policy"))?)?,
            taken: taken?,
            reason: change.reason.unwrap_or_default(),
            price: change.corrected_price,
        },
        other => {
            return Err(ClientError::Response(format!("unknown cause of a price change: {other}")));
        }
    };
    let noted = PriceChange {
        version: change.version,
        at: change.at.0,
        from: change.from,
        to: change.to,
        cause,
    };
    Ok((change.level, noted))
}

#[cfg(test)]
mod tests {
    use boxoffice_ledger::model::plan::LevelIndex;
    use boxoffice_ledger::model::pricing::{CurvePoint, Demand, Tier};
    use boxoffice_ledger::money::Currency;
    use boxoffice_ledger::time::{Millis, Timestamp};

    use super::*;
    use crate::http::json::PriceChangeOut;

    #[test]
    fn a_change_is_unchanged_after_a_round_trip() {
        let tiers = Policy::Tiers(vec![Tier { places: 5, price: 1 }, Tier { places: 0, price: 2 }]);
        let since = Timestamp(1_790_000_000_000_000);
        let demand = Policy::Demand(Demand {
            curve: vec![CurvePoint { at: since, sold_bps: 5_000 }],
            floor: 10_000,
            ceiling: 15_000,
            step_max: 500,
            interval: Millis::from_secs(60),
            gain_bps: 5_000,
            band_bps: 2_000,
            unit: 50,
        });
        let euro = Currency::parse("EUR").unwrap();
        let causes = [
            PriceCause::Demand(Inputs {
                capacity: 20,
                sold: 12,
                sold_before: 9,
                since,
                held: 2,
                smoothed_held_before: 0,
                carry: -7,
            }),
            PriceCause::TierExhausted { tier: 1, taken: 5 },
            PriceCause::TierReopened { tier: 0, taken: 4 },
            PriceCause::Policy { policy: tiers, taken: 3, reason: "slow".into(), price: None },
            PriceCause::Policy { policy: demand, taken: 3, reason: "fast".into(), price: None },
            PriceCause::Policy {
                policy: Policy::Fixed,
                taken: 0,
                reason: "enough".into(),
                price: Some(25),
            },
        ];
        for cause in causes {
            let change = PriceChange {
                version: 1,
                at: Timestamp(1_790_000_060_000_001),
                from: 12_000,
                to: 12_500,
                cause,
            };
            let json =
                serde_json::to_value(PriceChangeOut::new(LevelIndex(3), &change, euro)).unwrap();
            assert_eq!(read_change(typed(json).unwrap()).unwrap(), (3, change));
        }
    }
}
