//! Typed calls for prices that change. Each change has its inputs, so that clients can compute it
//! again.

use boxoffice_ledger::model::pricing::{
    Inputs, Policy, PriceCause, PriceChange, SaleProgress, ScarcityInputs, TierStart, Trail,
};
use serde::Deserialize;
use serde_json::Value;

use super::booking::typed;
use super::{Client, ClientError};
use crate::http::check::Check;
use crate::http::json::{PriceInputsOut, Rfc3339, ScarcityInputsOut, TierStartOut};
use crate::route::booking::price_policy::body::PricePolicyBody;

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
    scarcity: Option<ScarcityInputsOut>,
    tier_start: Option<TierStartOut>,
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
        let (count, wrong) = prices.verify(&changes);
        if wrong.is_empty() {
            return Ok((count, wrong));
        }

        // Between the reads, the history may have dropped its oldest changes, or a lagging node
        // may have responded. Histories from before and after a read of the prices cover it.
        let path = format!("/event/{event}/price");
        let prices: Prices = typed(self.get(&format!("{path}?consistency=linearizable")).await?)?;
        let history = format!("{path}/history?limit={PAGE}&consistency=linearizable");
        let later = read_changes(self.history_pages(&history).await?)?;
        Ok(prices.verify(&prices.join(&changes, &later)))
    }
}

impl Prices {
    fn verify(&self, changes: &[(u16, PriceChange)]) -> (usize, Vec<String>) {
        let mut count = 0;
        let mut wrong = Vec::new();
        for level in &self.levels {
            match level.verify(changes) {
                Ok(more) => count += more,
                Err(what) => wrong.push(format!("price level {}: {what}", level.level)),
            }
        }
        (count, wrong)
    }

    /// One history from two reads, which starts at each level's `history_from`.
    fn join(
        &self,
        earlier: &[(u16, PriceChange)],
        later: &[(u16, PriceChange)],
    ) -> Vec<(u16, PriceChange)> {
        let mut joined = Vec::new();
        for level in &self.levels {
            let mut version = level.history_from.version;
            for read in [earlier, later] {
                let known = version;
                let own = read.iter().filter(|(of, _)| *of == level.level);
                for (_, change) in own.skip_while(|(_, change)| change.version <= known) {
                    version = change.version;
                    joined.push((level.level, change.clone()));
                }
            }
        }
        joined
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
        read_changes(self.price_history(event, None).await?)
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
        self.history_pages(&path).await
    }

    /// The items of all pages. `path` must have a query.
    async fn history_pages(&self, path: &str) -> Result<Vec<Value>, ClientError> {
        let mut all = Vec::new();
        let mut next = path.to_owned();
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
    let policy = body.stored_policy(&mut check);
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

fn read_changes(lines: Vec<Value>) -> Result<Vec<(u16, PriceChange)>, ClientError> {
    lines.into_iter().map(|line| read_change(typed(line)?)).collect()
}

fn read_change(change: Change) -> Result<(u16, PriceChange), ClientError> {
    let lacks = |what: &str| ClientError::Response(format!("a price change has no {what}"));
    let taken = change.taken.ok_or_else(|| lacks("taken"));
    let tier = change.tier.ok_or_else(|| lacks("tier"));
    let body = change.policy.ok_or_else(|| lacks("policy"));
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
        "tier_ended" => PriceCause::TierEnded { tier: tier?, taken: taken? },
        "scarcity" => PriceCause::Scarcity,
        "rescheduled" => PriceCause::Rescheduled { policy: policy(&body?)? },
        "policy" => PriceCause::Policy {
            policy: policy(&body?)?,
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
        scarcity: change.scarcity.map(|inputs| ScarcityInputs {
            capacity: inputs.capacity,
            sold: inputs.sold,
            clock: inputs.clock.0,
            progress: SaleProgress { at: inputs.counted_from.0, elapsed_ppm: inputs.elapsed_ppm },
            ends_at: inputs.ends_at.map(|at| at.0),
        }),
        tier_start: change.tier_start.map(|start| TierStart {
            tier: start.tier,
            taken: start.taken,
            sold: start.sold,
        }),
    };
    Ok((change.level, noted))
}

#[cfg(test)]
mod tests {
    use boxoffice_ledger::model::plan::LevelIndex;
    use boxoffice_ledger::model::pricing::{CurvePoint, Demand, Scarcity, Tier};
    use boxoffice_ledger::money::Currency;
    use boxoffice_ledger::time::{Millis, Timestamp};
    use serde_json::json;

    use super::*;
    use crate::http::json::PriceChangeOut;

    #[test]
    fn a_history_that_moves_between_two_reads_verifies_unless_it_has_a_gap() {
        let fixed = json!({"type": "fixed"});
        let money = json!({"amount": 5, "currency": "EUR", "decimals": 2});
        let level = json!({
            "level": 0, "name": "Floor", "version": 5, "taken": 0, "free": 9,
            "price": money, "floor": money, "ceiling": money, "policy": fixed,
            "history_from": {"version": 2, "price": 2, "policy": fixed},
        });
        let prices: Prices = typed(json!({"levels": [level]})).unwrap();
        let change = |version: u32| {
            json!({
                "level": 0, "version": version, "at": "2020-01-01T00:00:00Z", "taken": 0,
                "from": version - 1, "to": version, "corrected_price": version,
                "cause": "policy", "policy": fixed,
            })
        };
        let read = |versions: [u32; 3]| read_changes(versions.map(change).to_vec()).unwrap();
        let verify = |earlier, later| prices.verify(&prices.join(&read(earlier), &read(later)));
        assert_eq!(verify([2, 3, 4], [4, 5, 6]), (4, Vec::new()));
        assert_eq!(verify([2, 3, 5], [3, 5, 6]).1.len(), 1);
        assert_eq!(verify([3, 3, 4], [4, 5, 6]).1.len(), 1);
    }

    #[test]
    fn a_change_is_unchanged_after_a_round_trip() {
        let since = Timestamp(1_790_000_000_000_000);
        let early = Tier { name: Some("Early bird".into()), until: Some(since), ..Tier::new(5, 1) };
        let tiers = Policy::Tiers(vec![early, Tier::new(0, 2)]);
        let scarcity = |floor, curve| PriceCause::Policy {
            policy: Policy::Scarcity(Scarcity { base: 40, floor, ceiling: 80, unit: 5, curve }),
            taken: 3,
            reason: "popular".into(),
            price: None,
        };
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
            PriceCause::Scarcity,
            scarcity(None, Vec::new()),
            scarcity(Some(20), vec![CurvePoint { at: since, sold_bps: 5_000 }]),
            PriceCause::Rescheduled { policy: tiers.clone() },
            PriceCause::TierEnded { tier: 1, taken: 2 },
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
            let change =
                PriceChange {
                    version: 1,
                    at: Timestamp(1_790_000_060_000_001),
                    from: 12_000,
                    to: 12_500,
                    scarcity: (cause == PriceCause::Scarcity).then_some(ScarcityInputs {
                        capacity: 20,
                        sold: 12,
                        clock: Timestamp(since.0 + 1),
                        progress: SaleProgress { at: since, elapsed_ppm: 250_000 },
                        ends_at: Some(Timestamp(since.0 + 2)),
                    }),
                    tier_start: matches!(cause, PriceCause::TierEnded { .. })
                        .then_some(TierStart { tier: 1, taken: 2, sold: Some(vec![2, 0]) }),
                    cause,
                };
            let json =
                serde_json::to_value(PriceChangeOut::new(LevelIndex(3), &change, euro)).unwrap();
            assert_eq!(read_change(typed(json).unwrap()).unwrap(), (3, change));
        }
    }
}
