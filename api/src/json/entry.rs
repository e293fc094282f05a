//! The rules for entry to an event: when its doors are open, and how often a ticket admits.

use boxoffice_ledger::tickets::{DOORS_MAX, EntryTerms, Reentry};
use boxoffice_ledger::time::{Millis, Timestamp};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::Rfc3339;
use crate::check::Check;

/// The rules for entry in `POST /event`.
#[derive(Debug, Default, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct EntryBody {
    /// `none`, `out_then_in` or `times`.
    #[schemars(extend("enum" = ["none", "out_then_in", "times", null]))]
    pub reentry: Option<String>,
    /// With `times`: how often a ticket admits in total.
    #[schemars(range(min = 1))]
    pub times: Option<u32>,
    /// How many seconds before the start the doors open.
    #[schemars(range(max = DOORS_MAX.0 / 1000))]
    pub doors_before_s: Option<u64>,
    /// How many seconds after the start the doors close.
    #[schemars(range(max = DOORS_MAX.0 / 1000))]
    pub doors_after_s: Option<u64>,
    /// Whether tickets can be transferred.
    pub transfer: Option<bool>,
    /// Tickets can no longer be transferred from this time on.
    #[schemars(extend("format" = "date-time"))]
    pub transfer_until: Option<String>,
}

impl EntryBody {
    /// The terms, with defaults for missing fields.
    pub fn terms(&self, check: &mut Check) -> EntryTerms {
        let usual = EntryTerms::default();
        let times = self.times.unwrap_or(0);
        let reentry = match (self.reentry.as_deref(), self.times) {
            (None | Some("none"), None) => Reentry::None,
            (Some("out_then_in"), None) => Reentry::OutThenIn,
            (Some("times"), _) if times > 0 => Reentry::Times(times),
            (Some("times"), _) => {
                check.wrong("/entry/times", "out_of_range", "must be at least 1");
                Reentry::None
            }
            _ => {
                check.wrong("/entry/reentry", "invalid", "must be none, out_then_in, or times together with the field times");
                Reentry::None
            }
        };
        let mut doors = |pointer, seconds: Option<u64>, usual: Millis| {
            check.range(pointer, seconds.unwrap_or(0), 0, DOORS_MAX.0 / 1000);
            seconds.map_or(usual, Millis::from_secs)
        };
        let doors_before = doors("/entry/doors_before_s", self.doors_before_s, usual.doors_before);
        let doors_after = doors("/entry/doors_after_s", self.doors_after_s, usual.doors_after);
        let transfer_until = self.transfer_until.as_deref().map(|text| check.moment("/entry/transfer_until", text));
        EntryTerms { reentry, doors_before, doors_after, transfer: self.transfer.unwrap_or(usual.transfer), transfer_until }
    }
}

/// The rules for entry to an event.
#[derive(Serialize, JsonSchema)]
pub struct EntryOut {
    #[schemars(extend("enum" = ["none", "out_then_in", "times"]))]
    reentry: &'static str,
    #[serde(skip_serializing_if = "Option::is_none")]
    times: Option<u32>,
    doors_open_at: Rfc3339,
    doors_close_at: Rfc3339,
    transfer: bool,
    #[serde(skip_serializing_if = "Option::is_none")]
    transfer_until: Option<Rfc3339>,
}

impl EntryOut {
    /// The rules for an event with this start.
    pub fn new(terms: &EntryTerms, starts_at: Timestamp) -> Self {
        let (open, close) = terms.doors(starts_at);
        let (reentry, times) = match terms.reentry {
            Reentry::None => ("none", None),
            Reentry::OutThenIn => ("out_then_in", None),
            Reentry::Times(times) => ("times", Some(times)),
        };
        Self {
            reentry,
            times,
            doors_open_at: Rfc3339(open),
            doors_close_at: Rfc3339(close),
            transfer: terms.transfer,
            transfer_until: terms.transfer_until.map(Rfc3339),
        }
    }
}
