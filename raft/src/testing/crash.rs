//! Named points at which a test can abort the process: `crash_point!("log.after_write")`.
//!
//! `BOXOFFICE_CRASH=log.after_write:7` aborts the process on the 7th hit of that point (`:1` may be
//! omitted). With `BOXOFFICE_CRASH=@FILE`, each hit reads the point from that file, so that a
//! running process can be armed. The file is removed before the process aborts.
//!
//! Only test programs read that variable and call [`arm`]. Without debug assertions, the points
//! compile to nothing.

use std::sync::OnceLock;
use std::sync::atomic::{AtomicU64, Ordering};

static SETTING: OnceLock<String> = OnceLock::new();

/// Aborts the process here if this point is armed, see [`crash`](super::crash).
#[macro_export]
macro_rules! crash_point {
    ($name:literal) => {
        $crate::testing::crash::hit($name)
    };
}

/// Arms a point: `name`, `name:n` or `@FILE`. Only the first call of a process counts.
pub fn arm(setting: String) {
    let _ = SETTING.set(setting);
}

/// Counts a hit of the point `name` and aborts if it is the armed one. Called by
/// [`crash_point!`](crate::crash_point).
#[inline]
pub fn hit(name: &str) {
    static HITS: AtomicU64 = AtomicU64::new(0);
    let Some(setting) = cfg!(debug_assertions).then(|| SETTING.get()).flatten() else { return };
    let is_due = match setting.strip_prefix('@') {
        Some(file) => {
            std::fs::read_to_string(file).is_ok_and(|point| point == name)
                && std::fs::remove_file(file).is_ok()
        }
        None => parse(setting).is_some_and(|(armed, on_hit)| {
            armed == name && HITS.fetch_add(1, Ordering::Relaxed) + 1 == on_hit
        }),
    };
    if is_due {
        tracing::error!(point = name, "crash point reached, aborting");
        boxoffice_cluster_config::critical::abort(name);
    }
}

/// Reads `name` or `name:n`, n counted from 1.
fn parse(text: &str) -> Option<(String, u64)> {
    let (name, count) = text.rsplit_once(':').unwrap_or((text, "1"));
    let count: u64 = count.parse().ok()?;
    (!name.is_empty() && count > 0).then(|| (name.to_owned(), count))
}

#[cfg(test)]
mod tests {
    use super::parse;

    #[test]
    fn reads_name_and_count() {
        assert_eq!(parse("log.after_write:7"), Some(("log.after_write".to_owned(), 7)));
        assert_eq!(parse("log.after_write"), Some(("log.after_write".to_owned(), 1)));
        assert_eq!(parse("log.after_write:x"), None);
        assert_eq!(parse(":3"), None);
        assert_eq!(parse("a:0"), None);
    }
}
