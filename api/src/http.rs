//! The conventions that all routes share: JSON, problems, headers, cursors and idempotency keys.

pub(crate) mod check;
pub(crate) mod compression;
pub(crate) mod cursor;
pub mod error;
pub(crate) mod headers;
pub(crate) mod idempotency;
pub(crate) mod json;
pub(crate) mod refusal;
pub(crate) mod request_log;
pub(crate) mod text;
