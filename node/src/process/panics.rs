//! Passes the place of the last panic from the panic hook to the list of problems. The message
//! stays in the log, because it may contain personal data. Simulations have no such hook.

use std::fs;
use std::path::PathBuf;
use std::sync::OnceLock;

use parking_lot::Mutex;

static LAST: Mutex<Option<String>> = Mutex::new(None);
static FILE: OnceLock<PathBuf> = OnceLock::new();

/// `place` is a position in the source, such as `node/src/start.rs:10:5`.
pub fn record(place: String) {
    *LAST.lock() = Some(place);
}

/// `None` if nothing has panicked since the last call.
pub fn take() -> Option<String> {
    LAST.lock().take()
}

/// Chooses the file for [`save`], and records the panic that the previous process left in it.
pub fn keep_in(file: PathBuf) {
    if let Ok(place) = fs::read_to_string(&file) {
        record(place);
        let _ = fs::remove_file(&file);
    }
    FILE.get_or_init(|| file);
}

/// Leaves the last panic to the next process, if the disk allows it.
pub fn save() {
    if let Some((file, place)) = FILE.get().zip(take()) {
        let _ = fs::write(file, place);
    }
}
