//! What needs an operator: the kinds of problems, and the remedy of each.

use strum::{IntoStaticStr, VariantArray};

/// The page that has a section for every kind.
pub const EMERGENCIES: &str = "docs/emergencies.md";

/// A kind of problem. Operators' alerts match on its name, so do not rename one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, IntoStaticStr, VariantArray)]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum Kind {
    GroupHalted,
    BrokenInvariant,
    DamagedFile,
    BackupFailing,
    NotReady,
    NodeDown,
    ReplicasDiffer,
    DiskFilling,
    CertificateExpiring,
    WalletCertificate,
    PaymentAccount,
    ProviderUnreachable,
    CardTesting,
    RefundFailed,
    RefundsWaiting,
    PaypalInactive,
    EmailFailing,
    EmailGivenUp,
    StartShifted,
    SetupIncomplete,
    WorkStuck,
    RequestsFailing,
    PaymentsFailing,
    UnknownPaymentMethods,
    ShopUnreachable,
    ShopCertificate,
    CrashLoop,
    Panic,
}

impl Kind {
    /// What the operator should do.
    pub fn remedy(self) -> &'static str {
        match self {
            Self::GroupHalted => {
                "If it has halted for all nodes, report the bug, and install a version that fixes \
                 it; delete nothing. If it has halted only on this node, restart the node. See \"A \
                 halted group\" in docs/operations.md."
            }
            Self::BrokenInvariant => {
                "This is a bug in boxoffice: report it, and pause the sale that is named. Before \
                 you restart a node, read \"A broken invariant\" in docs/backup.md."
            }
            Self::DamagedFile => {
                "For a backup, see `boxoffice backup list`, and run `boxoffice backup verify` once \
                 a newer one exists. Its storage may be faulty, unless version 0.2.0 made it. For \
                 any other file, check the node's disk and memory. The node replaces that file by \
                 itself if it can; do not restart it before that. See \"Damaged files\" in \
                 docs/operations.md."
            }
            Self::BackupFailing => {
                "Repair the cause, such as the bucket's key or the mount, and run `boxoffice \
                 backup create`. See \"Backups fail\" in docs/backup.md."
            }
            Self::NotReady => {
                "This node sells nothing. See BoxofficeNotReady in docs/operations.md."
            }
            Self::NodeDown => {
                "If other nodes reach that node, repair the link to it. If not, start it, or do \
                 what `boxoffice cluster status` advises."
            }
            Self::ReplicasDiffer => "See \"Replicas that differ\" in docs/operations.md.",
            Self::DiskFilling => {
                "Free some space, or enlarge the disk. Sales stop when it is full."
            }
            Self::CertificateExpiring => {
                "Replace its files, for example with `boxoffice cluster cert renew`. The node \
                 loads them by itself."
            }
            Self::WalletCertificate => {
                "Get a new certificate from Apple, and replace the files of [wallet]: see \
                 docs/wallet.md. Sales go on, and tickets that are in wallets stay valid."
            }
            Self::PaymentAccount => {
                "Nobody can pay, unless other nodes have a valid key. Check the key and the \
                 account; the node's log has the provider's reason."
            }
            Self::ProviderUnreachable => {
                "Other nodes handle this node's payments. Check its network, DNS, proxy and \
                 payment.key_file."
            }
            Self::CardTesting => {
                "Somebody may be testing stolen cards. If an address is named, block it at your \
                 proxy or firewall. Otherwise set payment.request_three_d_secure = true, and \
                 restart the nodes one by one. Sales go on."
            }
            Self::RefundFailed => {
                "Refund again, or pay these buyers in another way. The console lists their orders. \
                 `boxoffice check payments` lists payments that have no order."
            }
            Self::RefundsWaiting => {
                "Top up the balance in the provider's dashboard. The refunds are then paid by \
                 themselves. Do not pay these buyers in another way."
            }
            Self::PaypalInactive => {
                "Activate PayPal in the provider's dashboard, or remove it from payment.methods. \
                 Buyers can pay by card meanwhile."
            }
            Self::EmailFailing => {
                "Check the mail server, its quota and the section [mail]. The e-mails are retried \
                 for at least three days."
            }
            Self::EmailGivenUp => {
                "Repair the mail server, and run `boxoffice email repeat` within 30 days. If an \
                 upgrade is not finalized, run `boxoffice cluster finalize` first. Buyers still \
                 find their tickets in the shop."
            }
            Self::StartShifted => {
                "This version has newer rules for the venue's time zone. Open each event in the \
                 console, and choose its start."
            }
            Self::SetupIncomplete => {
                "The shop takes real money, and sales go on. Change the configuration of each \
                 node, and restart them one by one."
            }
            Self::RequestsFailing => {
                "Search the node's log for \"request failed\". Status 500 is a bug: report it. For \
                 503 and 504, check the disks and the network between the nodes."
            }
            Self::PaymentsFailing => {
                "Buyers cannot pay. Check the provider's status page and dashboard, the network \
                 and the node's log."
            }
            Self::UnknownPaymentMethods => {
                "Try to buy a ticket. If that fails, payment.publishable_key is not of the account \
                 of payment.key_file. If it works, a stranger has sent made-up methods."
            }
            Self::ShopUnreachable => {
                "Open the shop from outside. If it fails, check the proxy, its certificate and the \
                 DNS. If it works, check this node's way to the internet."
            }
            Self::ShopCertificate => {
                "Get a new certificate, and install it on every proxy. Once it has expired, \
                 browsers refuse the shop."
            }
            Self::CrashLoop => {
                "Read the node's log before each start. If it has no reason, check whether the \
                 system kills the process for lack of memory."
            }
            Self::Panic => "This is a bug in boxoffice: report it with the node's log.",
            Self::WorkStuck => {
                "The work is retried, and other work goes on. Remove the cause. A panic is a bug: \
                 report it with the node's log."
            }
        }
    }

    /// An anchor in [`EMERGENCIES`], without the `#`.
    pub fn section(self) -> &'static str {
        match self {
            Self::GroupHalted => "a-group-has-halted",
            Self::BrokenInvariant => "an-invariant-is-broken",
            Self::DamagedFile => "a-file-is-damaged",
            Self::BackupFailing => "backups-fail",
            Self::NotReady => "a-node-is-not-ready",
            Self::NodeDown => "a-node-is-down",
            Self::ReplicasDiffer => "replicas-differ",
            Self::DiskFilling => "a-disk-is-full-or-slow",
            Self::CertificateExpiring => "a-certificate-expires",
            Self::WalletCertificate => "the-wallet-certificate-expires",
            Self::PaymentAccount => "nobody-can-pay",
            Self::ProviderUnreachable => "a-node-cannot-reach-the-provider",
            Self::CardTesting => "somebody-tests-stolen-cards",
            Self::RefundFailed => "a-refund-has-failed",
            Self::RefundsWaiting => "refunds-wait-for-the-balance",
            Self::PaypalInactive => "paypal-is-not-active",
            Self::EmailFailing | Self::EmailGivenUp => "e-mails-do-not-arrive",
            Self::StartShifted => "an-event-shows-the-wrong-time",
            Self::SetupIncomplete => "the-setup-is-incomplete",
            Self::WorkStuck => "background-work-is-stuck",
            Self::RequestsFailing => "requests-fail",
            Self::PaymentsFailing | Self::UnknownPaymentMethods => "nobody-can-pay",
            Self::ShopUnreachable => "nobody-reaches-the-shop",
            Self::ShopCertificate => "the-certificate-of-the-shop-expires",
            Self::CrashLoop | Self::Panic => "a-node-crashes-or-panics",
        }
    }

    /// A name that only a newer node knows gets the first section.
    pub fn section_of(name: &str) -> &'static str {
        Self::named(name).map_or("start-here", Self::section)
    }

    /// `None` for a name that only a newer node knows.
    pub fn named(name: &str) -> Option<Self> {
        Self::VARIANTS.iter().copied().find(|kind| kind.into_str() == name)
    }

    /// False for work of the staff, gaps in the setup, and what strangers cause. These can last for
    /// days, during which a monitor that is already alarmed would hide a dead server.
    pub fn stops_ping(self) -> bool {
        match self {
            Self::CardTesting
            | Self::UnknownPaymentMethods
            | Self::RefundFailed
            | Self::RefundsWaiting
            | Self::PaypalInactive
            | Self::EmailGivenUp
            | Self::StartShifted
            | Self::SetupIncomplete
            | Self::WalletCertificate => false,
            Self::GroupHalted
            | Self::BrokenInvariant
            | Self::DamagedFile
            | Self::BackupFailing
            | Self::NotReady
            | Self::NodeDown
            | Self::ReplicasDiffer
            | Self::DiskFilling
            | Self::CertificateExpiring
            | Self::PaymentAccount
            | Self::ProviderUnreachable
            | Self::EmailFailing
            | Self::WorkStuck
            | Self::RequestsFailing
            | Self::PaymentsFailing
            | Self::ShopUnreachable
            | Self::ShopCertificate
            | Self::CrashLoop
            | Self::Panic => true,
        }
    }

    /// The kinds during which this one is expected, and gets no e-mail of its own.
    pub fn explained_by(self) -> &'static [Self] {
        match self {
            Self::NodeDown
            | Self::BackupFailing
            | Self::WorkStuck
            | Self::RequestsFailing
            | Self::ShopUnreachable => &[Self::NotReady],
            Self::PaymentsFailing => &[Self::PaymentAccount, Self::ProviderUnreachable],
            _ => &[],
        }
    }

    /// `cause` says what is wrong and where. It must not contain personal data.
    pub fn because(self, cause: impl Into<String>) -> Problem {
        Problem { kind: self, cause: cause.into(), count: 1 }
    }
}

/// One thing that is wrong now.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Problem {
    pub kind: Kind,
    pub cause: String,
    /// How many things have this cause.
    pub count: usize,
}
