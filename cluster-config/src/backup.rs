//! The section `[backup]`: target, schedule and number of backups.

use std::path::PathBuf;

use serde::{Deserialize, Serialize};

use crate::media::Bucket;

#[derive(Clone, Debug, PartialEq, Eq, Deserialize, Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields, default)]
pub struct Backup {
    /// Whether backups are made on a schedule.
    pub enabled: bool,
    /// The target directory, preferably on another disk or machine. It must exist. Default:
    /// `backups` in `data_dir`, which is lost together with the data.
    pub dir: Option<PathBuf>,
    /// Hours between two full backups, 1 to 8,760.
    pub interval_hours: u32,
    /// How often new writes are added to the latest backup, in seconds, 1 to 86,400. If all nodes
    /// are lost, so are the writes since then.
    pub ship_interval_s: u32,
    /// The number of full backups to keep, 1 to 1,000.
    pub keep: u32,
    /// The highest rate at which a backup reads and compresses data, in MiB per second, 1 to
    /// 100,000. It keeps backups from slowing down sales.
    pub mib_per_second: u32,
    /// A file with the encryption key of the backups: 64 hexadecimal digits. Backups cannot be read
    /// without it, so keep a copy elsewhere. Default: no encryption.
    pub key_file: Option<PathBuf>,
    /// An S3-compatible bucket for backups, instead of `backup.dir`.
    pub s3: Option<Bucket>,
}

impl Default for Backup {
    fn default() -> Self {
        let interval_hours = 24;
        let ship_interval_s = 60;
        let keep = 7;
        let mib_per_second = 16;
        Self {
            enabled: true,
            dir: None,
            interval_hours,
            ship_interval_s,
            keep,
            mib_per_second,
            key_file: None,
            s3: None,
        }
    }
}

/// One year in hours, and one day in seconds.
const INTERVAL_HOURS_MAX: u32 = 8_760;
const SHIP_INTERVAL_S_MAX: u32 = 86_400;

impl Backup {
    /// All mistakes in the section.
    pub(crate) fn errors(&self) -> Vec<String> {
        let mut found = Vec::new();
        if self.dir.is_some() && self.s3.is_some() {
            found.push("backup: set either dir or s3, not both".into());
        }
        found.extend(self.s3.as_ref().and_then(|bucket| bucket.error("backup")));
        let numbers = [
            ("interval_hours", self.interval_hours, INTERVAL_HOURS_MAX),
            ("ship_interval_s", self.ship_interval_s, SHIP_INTERVAL_S_MAX),
            ("keep", self.keep, 1_000),
            ("mib_per_second", self.mib_per_second, 100_000),
        ];
        for (name, number, most) in numbers {
            if !(1..=most).contains(&number) {
                found.push(format!("backup.{name} = {number}: use 1 to {most}"));
            }
        }
        found
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_defaults_are_valid_and_mistakes_are_reported() {
        assert_eq!(Backup::default().errors(), Vec::<String>::new());
        let text = "dir = \"x\"\nkeep = 0\nship_interval_s = 100000\n\
                    [s3]\nbucket = \"b\"\nregion = \"r\"\nendpoint = \"x\"\n\
                    access_key_file = \"a\"\nsecret_key_file = \"s\"\n";
        let backup: Backup = toml::from_str(text).unwrap();
        assert_eq!(backup.errors().len(), 4, "{:?}", backup.errors());
        assert_eq!(toml::from_str::<Backup>(&toml::to_string(&backup).unwrap()).unwrap(), backup);
    }
}
