//! Converts the data of 0.2.0-dev. Those builds had feature level 2 with other layouts and rules
//! than 0.2.0-rc.1, which froze it. Their rules are not kept, so only they can replay their logs.
//!
//! ```text
//!  data directory -- old binary: backup create --offline --.
//!                                                          +--> old binary: restore --> convert
//!  last backup ----- without what 0.2.0-rc.1 has added ----'
//! ```
//! `signs` recognises such data. `restored` converts a directory, `group` a snapshot with its
//! archive files, and `layouts` a record. Nothing outside this module knows the old layouts.

mod fields;
mod group;
mod last_backup;
mod layouts;
mod orders;
mod records;
mod restored;
mod signs;

pub use last_backup::copy_last_backup;
pub use restored::convert;
pub use signs::{OldData, Origin, Writer, check_replayable, origin_of_backup};
