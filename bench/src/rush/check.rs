//! The checks after a simulated on-sale. They are pure functions of what people were told, what a
//! quorum showed during the run, and the records that everyone can read afterwards. No node is
//! believed: whatever can be computed is computed again.

pub mod queue;
pub mod sale;
#[cfg(test)]
mod tests;

use std::time::Duration;

use boxoffice_ledger::ids::OrderId;
use serde_json::{Value, json};

/// The number of violations that are described.
const REPORTED_MAX: usize = 10;

/// The result of a check.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Check {
    pub name: &'static str,
    /// The rule in words.
    pub rule: &'static str,
    /// How many records were compared with the rule.
    pub checked: u64,
    pub violated: u64,
    /// Descriptions of the first violations.
    pub violations: Vec<String>,
    /// Why something could not be checked.
    pub unchecked: Option<String>,
}

impl Check {
    pub fn new(name: &'static str, rule: &'static str) -> Self {
        Self { name, rule, checked: 0, violated: 0, violations: Vec::new(), unchecked: None }
    }

    /// Compares a record with the rule.
    pub fn expect(&mut self, is_right: bool, violation: impl FnOnce() -> String) {
        self.checked += 1;
        if !is_right {
            self.violated += 1;
            if self.violations.len() < REPORTED_MAX {
                self.violations.push(violation());
            }
        }
    }

    /// Whether there was no violation, and nothing was left out.
    pub fn is_passed(&self) -> bool {
        self.violated == 0 && self.unchecked.is_none()
    }

    /// The result in one word.
    pub fn verdict(&self) -> &'static str {
        match (self.violated, &self.unchecked) {
            (0, None) => "passed",
            (0, Some(_)) => "incomplete",
            _ => "VIOLATED",
        }
    }

    pub fn json(&self) -> Value {
        json!({
            "name": self.name,
            "rule": self.rule,
            "checked": self.checked,
            "violated": self.violated,
            "violations": self.violations,
            "unchecked": self.unchecked,
        })
    }
}

/// Somebody who joined after the draw. Times are in milliseconds since the crowd gathered.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Arrival {
    pub number: u32,
    pub begun_ms: u32,
    pub ended_ms: u32,
}

impl Arrival {
    /// Between these times, the person sent the request and got this number.
    pub fn new(number: u32, begun: Duration, ended: Duration) -> Self {
        let ms = |time: Duration| u32::try_from(time.as_millis()).unwrap_or(u32::MAX);
        Self { number, begun_ms: ms(begun), ended_ms: ms(ended).saturating_add(1) }
    }
}

/// Somebody who tried to enter from the queue, with their first turn. Times count since the crowd
/// gathered.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Visit {
    pub person: u32,
    pub begun: Duration,
    /// When a node let them in; `None` = no node said so.
    pub ended: Option<Duration>,
}

/// A threshold that a quorum confirmed between these times.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ObservedThreshold {
    pub begun: Duration,
    pub ended: Duration,
    pub threshold: u64,
}

/// Seats that somebody paid for.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Purchase {
    /// The acknowledged order; `None` = there was no definite response.
    pub order: Option<OrderId>,
    pub seats: Vec<u32>,
    /// The total of the hold, in cents.
    pub total: u64,
}
