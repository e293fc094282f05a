//! What a shop needs before it takes real money.

use std::path::{Component, Path, PathBuf};

use serde::{Deserialize, Serialize};
use strum::{IntoStaticStr, VariantArray};

use crate::file::Config;
use crate::payment::ProviderKind;

/// Something that a shop with a live key must have, unless its operator waives it.
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, Deserialize, Serialize, IntoStaticStr, VariantArray,
)]
#[cfg_attr(test, derive(schemars::JsonSchema), schemars(!try_from))]
#[serde(rename_all = "snake_case", try_from = "String")]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum Need {
    Mail,
    PublicUrl,
    Backups,
}

impl TryFrom<String> for Need {
    type Error = &'static str;

    fn try_from(name: String) -> Result<Self, Self::Error> {
        Self::all().find(|need| need.into_str() == name).ok_or("write mail, public_url or backups")
    }
}

impl Need {
    pub fn all() -> impl Iterator<Item = Self> {
        Self::VARIANTS.iter().copied()
    }

    pub fn is_met(self, config: &Config) -> bool {
        let backup = &config.backup;
        let data_dir = without_parents(&config.data_dir);
        let is_elsewhere = |dir: &PathBuf| !without_parents(dir).starts_with(&data_dir);
        match self {
            Self::Mail => config.mail.smtp.is_some(),
            Self::PublicUrl => config.public_url.is_some(),
            Self::Backups => {
                backup.enabled && (backup.s3.is_some() || backup.dir.iter().any(is_elsewhere))
            }
        }
    }

    /// What happens without it.
    pub fn harm(self) -> &'static str {
        match self {
            Self::Mail => "buyers get no e-mails",
            Self::PublicUrl => "links in e-mails lead to a single node",
            Self::Backups => "no backup leaves the nodes",
        }
    }

    /// How to meet it in a configuration.
    pub fn advice(self) -> &'static str {
        match self {
            Self::Mail => "fill in [mail]",
            Self::PublicUrl => "set public_url",
            Self::Backups => "enable [backup], with a bucket or a dir outside data_dir",
        }
    }

    /// The harm, and both ways to end the complaint.
    pub fn complaint(self) -> String {
        let (harm, advice, name) = (self.harm(), self.advice(), self.into_str());
        format!("{harm}: {advice}, or add \"{name}\" to payment.live_without")
    }
}

/// Resolves each `..` without reading the disk, because a backup's mount may hang.
fn without_parents(path: &Path) -> PathBuf {
    path.components().fold(PathBuf::new(), |mut plain, part| {
        if !(part == Component::ParentDir && plain.file_name().is_some() && plain.pop()) {
            plain.push(part);
        }
        plain
    })
}

impl Config {
    /// What this shop lacks and has not waived. Empty unless it has a live key.
    pub fn unmet_needs(&self) -> Vec<Need> {
        let payment = &self.payment;
        let is_live = payment.provider == ProviderKind::Stripe && payment.has_live_key();
        let waived = payment.live_without.as_deref().unwrap_or_default();
        Need::all().filter(|need| is_live && !need.is_met(self) && !waived.contains(need)).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_detour_leads_to_the_same_folder() {
        assert_eq!(without_parents(Path::new("/srv/x/../data/./b")), Path::new("/srv/data/b"));
        assert_eq!(without_parents(Path::new("../../b")), Path::new("../../b"));
    }
}
