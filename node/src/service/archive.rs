//! Past events: when they leave memory, and how they are read and recalled.

mod admin;
mod archiving;
pub mod archiving_worker;
pub mod files_worker;

use tokio::sync::Mutex;

pub struct State {
    /// How long a finished event stays in memory.
    after_days: u16,
    /// An event is recalled under one of these, so that requests for it do not send the same
    /// pieces.
    recalling: [Mutex<()>; 8],
}

impl State {
    pub fn new(after_days: u16) -> Self {
        Self { after_days, recalling: Default::default() }
    }
}
