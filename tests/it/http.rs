//! What every route must withstand: bad input, abuse and floods.

mod abuse;
// Only Linux has more loopback addresses than 127.0.0.1.
#[cfg(target_os = "linux")]
mod addresses;
mod bad_input;
mod crowds;
pub mod house;
mod large_input;
mod mail_quota;
mod rate_limits;
mod strangers;
mod texts;
