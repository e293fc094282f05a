//! What every route must withstand: bad input, abuse and floods.

mod abuse;
mod addresses;
mod bad_input;
mod rate_limits;
mod strangers;
mod texts;
