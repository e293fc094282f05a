//! The checks of `doctor`, and where docs/emergencies.md explains each.

use strum::{IntoStaticStr, VariantArray};

#[derive(Clone, Copy, IntoStaticStr, VariantArray)]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum Check {
    Archive,
    Backup,
    BackupKey,
    Certificates,
    Clocks,
    Configuration,
    Connection,
    Disk,
    DiskSync,
    Disputes,
    Draw,
    #[strum(serialize = "e-mails")]
    Emails,
    FirstSale,
    Folders,
    FreeSpace,
    FrontNode,
    GroupTime,
    Leaders,
    LogSync,
    MailRate,
    MailServer,
    Member,
    Networks,
    #[strum(serialize = "on-sale")]
    OnSale,
    OpenFiles,
    PaymentKeys,
    PaymentProvider,
    PaymentRate,
    PaymentWebhooks,
    Payments,
    Permissions,
    Problems,
    Proxies,
    PublicUrl,
    PublishableKey,
    Reachable,
    Ready,
    Replicas,
    Restore,
    RoundTrip,
    Search,
    Settings,
    Version,
    Webhooks,
}

impl Check {
    /// As the report prints it, such as `free space`.
    pub fn name(self) -> String {
        self.into_str().replace('_', " ")
    }

    /// An anchor in docs/emergencies.md, without the `#`.
    pub fn section(self) -> &'static str {
        match self {
            Self::Problems => "start-here",
            Self::Connection => "commands-cannot-reach-the-cluster",
            Self::PublicUrl => "nobody-reaches-the-shop",
            Self::Ready => "a-node-is-not-ready",
            Self::Reachable | Self::Member | Self::FrontNode => "a-node-is-down",
            Self::RoundTrip => "a-node-is-slow",
            Self::Leaders => "a-majority-is-down",
            Self::Replicas => "a-group-has-too-few-nodes",
            Self::Disk | Self::FreeSpace | Self::DiskSync | Self::LogSync => {
                "a-disk-is-full-or-slow"
            }
            Self::Clocks | Self::GroupTime => "clocks-are-wrong",
            Self::Certificates => "a-certificate-expires",
            Self::Version | Self::Settings => "versions-or-settings-differ",
            Self::Configuration
            | Self::Permissions
            | Self::Networks
            | Self::Proxies
            | Self::Folders
            | Self::OpenFiles
            | Self::FirstSale
            | Self::BackupKey => "the-setup-is-incomplete",
            Self::Search => "search-is-behind",
            Self::Archive => "an-archive-file-is-lost",
            Self::Backup => "backups-fail",
            Self::Restore => "all-nodes-are-lost",
            Self::PaymentKeys | Self::PublishableKey => "nobody-can-pay",
            Self::Payments | Self::PaymentProvider | Self::PaymentWebhooks => "payments-are-stuck",
            Self::Disputes => "a-payment-is-disputed",
            Self::MailServer | Self::Emails => "e-mails-do-not-arrive",
            Self::Webhooks => "a-webhook-fails",
            Self::Draw | Self::OnSale | Self::PaymentRate | Self::MailRate => {
                "an-on-sale-goes-wrong"
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use boxoffice_node::problems::Kind;

    use super::*;

    /// The section must name it, so that a new kind cannot borrow a section that ignores it.
    #[test]
    fn every_check_and_kind_of_problem_has_a_section_that_names_it() {
        let page = include_str!("../../../docs/emergencies.md");
        let checks = Check::VARIANTS.iter().map(|check| (check.name(), check.section()));
        let kinds = Kind::VARIANTS.iter().map(|kind| (kind.into_str().to_owned(), kind.section()));
        for (name, anchor) in checks.chain(kinds) {
            let (_, text) = page
                .split("\n## ")
                .filter_map(|section| section.split_once('\n'))
                .find(|(title, _)| title.to_lowercase().replace(' ', "-") == anchor)
                .unwrap_or_else(|| panic!("{name}: docs/emergencies.md has no section #{anchor}"));
            assert!(text.contains(&format!("`{name}`")), "#{anchor} does not name `{name}`");
        }
    }
}
