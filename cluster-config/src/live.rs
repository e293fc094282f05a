//! What a shop needs before it takes real money.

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
        let is_elsewhere = |dir: &std::path::PathBuf| !dir.starts_with(&config.data_dir);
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

impl Config {
    /// What this shop lacks and has not waived. Empty unless it has a live key.
    pub fn unmet_needs(&self) -> Vec<Need> {
        let payment = &self.payment;
        let is_live = payment.provider == ProviderKind::Stripe && payment.has_live_key();
        let waived = payment.live_without.as_deref().unwrap_or_default();
        Need::all().filter(|need| is_live && !need.is_met(self) && !waived.contains(need)).collect()
    }
}
