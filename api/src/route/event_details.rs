//! The optional details of an event that are only shown: organiser, palette and minimum age.

use boxoffice_ledger::command::{Organiser, Palette};
use boxoffice_ledger::limits::{EMAIL_BYTES_MAX, MIN_AGE_MAX, NAME_CHARS_MAX};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::backend::EventDetails;
use crate::check::{Check, email};
use crate::json::{LINE, Named};

/// Checks the fields `organiser`, `palette` and `min_age` of a request.
pub fn details(check: &mut Check, organiser: Option<&OrganiserJson>, palette: Option<Named<Palette>>, min_age: Option<u8>) -> EventDetails {
    check.range("/min_age", min_age.unwrap_or(0).into(), 0, MIN_AGE_MAX.into());
    let organiser = organiser.map(|organiser| Organiser {
        name: check.line("/organiser/name", &organiser.name, NAME_CHARS_MAX),
        email: email(&organiser.email).unwrap_or_else(|| {
            check.add_problem("/organiser/email", "invalid", "must be an e-mail address of at most 254 bytes");
            String::new()
        }),
    });
    EventDetails { organiser, palette: palette.map(|palette| palette.0), min_age }
}

/// The public contact for questions about an event.
#[derive(Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(inline)]
pub struct OrganiserJson {
    #[schemars(length(max = NAME_CHARS_MAX), pattern(LINE))]
    name: String,
    #[schemars(email, length(max = EMAIL_BYTES_MAX))]
    email: String,
}

impl OrganiserJson {
    pub fn new(organiser: &Organiser) -> Self {
        Self { name: organiser.name.clone(), email: organiser.email.clone() }
    }
}
