//! Past events: when they leave memory, and how they are read and recalled.

mod admin;
mod archiving;
pub mod archiving_worker;
pub mod files_worker;
pub mod reads;

use std::sync::Arc;

use tokio::sync::Mutex;

use crate::archive::Archive;

pub struct State {
    files: Arc<Archive>,
    /// How long a finished event stays in memory.
    after_days: u16,
    /// An event is recalled under one of these, so that requests for it do not send the same
    /// pieces.
    recalling: [Mutex<()>; 8],
}

impl State {
    pub fn new(files: Arc<Archive>, after_days: u16) -> Self {
        Self { files, after_days, recalling: Default::default() }
    }

    /// The files of archived events, for copies to new replicas.
    pub fn files(&self) -> &Archive {
        &self.files
    }
}
