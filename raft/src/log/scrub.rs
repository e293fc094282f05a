//! Finds damage while the log is open, so that it is gone before a start would refuse it.
//!
//! A damaged segment is condemned, with all older ones. The writer moves their live entries to the
//! head and deletes them. An entry that is damaged itself cannot be moved: its group must take a
//! snapshot and purge it, see [`GroupLog::unreadable`].

use std::io::ErrorKind;
use std::path::PathBuf;

use super::format::FrameKind;
use super::recovery::Window;
use super::segments::Segment;
use super::{GroupLog, Log};

impl Log {
    /// Reads all synced frames from the disk, and verifies them. This blocks. `pace` gets the size
    /// of each frame in bytes, and may sleep.
    pub fn scrub(&self, pace: &mut dyn FnMut(usize)) {
        let shared = &self.handle.shared;
        let (active, end) = *shared.tail.lock();
        for number in shared.segments.oldest().unwrap_or(active)..=active {
            let end = (number == active).then_some(end);
            let verified = match shared.segments.reopen(number) {
                Ok(segment) => verify(number, &segment, end, pace),
                Err(error) if error.kind() == ErrorKind::NotFound => Err(error.to_string()),
                Err(error) => {
                    tracing::warn!(segment = number, %error, "failed to open a log segment");
                    continue;
                }
            };
            // A segment that was retired in the meantime may be reused already.
            if let (Err(reason), Some(_)) = (verified, shared.segments.get(number)) {
                shared.mark_damaged(number, &reason);
            }
        }
    }

    /// The segments that are damaged, or were replaced for that reason since the last call.
    pub fn take_damaged(&self) -> Vec<PathBuf> {
        let shared = &self.handle.shared;
        let mut damaged = shared.damaged.lock();
        let paths = damaged.iter().map(|number| shared.segments.path(*number)).collect();
        damaged.retain(|number| shared.segments.get(*number).is_some());
        paths
    }
}

impl GroupLog {
    /// The entry up to which the group must purge before a damaged segment can be deleted.
    pub fn unreadable(&self) -> Option<u64> {
        let index = self.handle.shared.unreadable.lock().get(&self.id()).copied();
        index.filter(|index| self.state().purged.is_none_or(|purged| purged.index < *index))
    }
}

/// Follows the frames of a segment up to `end`, or else up to its seal.
fn verify(
    number: u64,
    segment: &Segment,
    end: Option<u64>,
    pace: &mut dyn FnMut(usize),
) -> Result<(), String> {
    segment.file.drop_cache(end.unwrap_or(segment.bytes));
    let mut window = Window::new(number, segment);
    let mut at = 0;
    while end.is_none_or(|end| at < end) {
        let frame = window.frame(at).map_err(|error| error.to_string())?;
        let (header, _) = frame.ok_or_else(|| format!("no valid frame at byte {at}"))?;
        if header.kind == FrameKind::Seal {
            break;
        }
        at += header.frame_bytes();
        pace(header.frame_bytes() as usize);
    }
    Ok(())
}
