//! E-mails that were given up.

use boxoffice_macros::async_trait;
use schemars::JsonSchema;
use serde::Serialize;

use super::{BackendResult, Context, WriteContext, Written};
use crate::wire::object;

/// The e-mails that were given up in the last 30 days, and not repeated since.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(tag = "object", rename = "given_up_emails")]
#[schemars(rename = "GivenUpEmails", transform = object("given_up_emails"))]
pub struct GivenUpEmails {
    /// How many the mail server refused, or did not confirm, for three days.
    pub lost: usize,
    /// How many failed because of their recipients, such as mistyped addresses.
    pub bounced: usize,
}

/// The result of a repeat.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(tag = "object", rename = "repeated_emails")]
#[schemars(rename = "RepeatedEmails", transform = object("repeated_emails"))]
pub struct RepeatedEmails {
    /// How many e-mails are due again. Those that are no longer true will be dropped.
    pub count: u64,
}

#[async_trait]
pub trait Emails: Send + Sync + 'static {
    async fn given_up_emails(&self, cx: Context) -> BackendResult<GivenUpEmails>;
    /// Writes to every user group. After [`Failure::Unknown`](super::Failure::Unknown), some may
    /// have repeated theirs.
    async fn repeat_emails(&self, write: WriteContext) -> BackendResult<Written<RepeatedEmails>>;
}
