//! The options of `cluster init` that make a cluster fit for customers, and their sections of the
//! configuration. A setting without its option becomes a comment with an example.

use std::fmt::Display;
use std::path::{Path, PathBuf};

use anyhow::Context;
use boxoffice_cluster_config::file::Config;
use boxoffice_cluster_config::live::Need;
use clap::Args;

/// Options for production.
#[derive(Args)]
#[command(
    next_help_heading = "Production (what is left out becomes a comment; secret files are copied \
                         to each node's folder)"
)]
pub struct Production {
    /// The address at which buyers reach the shop (public_url). https:// needs --proxy or
    /// --https-certificate-file.
    #[arg(long, value_name = "URL")]
    public_url: Option<String>,
    /// Addresses or networks of your load balancers, comma separated (limits.proxies).
    #[arg(long, value_name = "NETWORK", value_delimiter = ',')]
    proxy: Vec<String>,
    /// Addresses or networks of Prometheus, comma separated (limits.metrics_readers).
    #[arg(long, value_name = "NETWORK", value_delimiter = ',')]
    metrics_reader: Vec<String>,
    /// A certificate with which the nodes serve HTTPS themselves (tls.clients).
    #[arg(long, value_name = "FILE", requires = "https_key_file")]
    https_certificate_file: Option<PathBuf>,
    /// The key of that certificate.
    #[arg(long, value_name = "FILE", requires = "https_certificate_file")]
    https_key_file: Option<PathBuf>,
    /// The directory for backups, on a disk that all nodes mount (backup.dir). They are encrypted
    /// with a new key, backup.key.
    #[arg(long, value_name = "DIR", conflicts_with = "backup_bucket", value_parser = absolute)]
    backup_dir: Option<PathBuf>,
    /// An S3 bucket for backups instead (backup.s3).
    #[arg(
        long,
        value_name = "NAME",
        requires_all = ["s3_region", "s3_access_key_file", "s3_secret_key_file"]
    )]
    backup_bucket: Option<String>,
    /// The bucket's region.
    #[arg(long, value_name = "REGION", requires = "backup_bucket")]
    s3_region: Option<String>,
    /// The address of the bucket's service, if that is not AWS.
    #[arg(long, value_name = "URL", requires = "backup_bucket")]
    s3_endpoint: Option<String>,
    /// A file with the id of the bucket's access key.
    #[arg(long, value_name = "FILE", requires = "backup_bucket")]
    s3_access_key_file: Option<PathBuf>,
    /// A file with the bucket's secret key.
    #[arg(long, value_name = "FILE", requires = "backup_bucket")]
    s3_secret_key_file: Option<PathBuf>,
    /// The mail server, such as smtps://mail.example.net (mail.smtp).
    #[arg(long, value_name = "URL", requires = "mail_from")]
    smtp: Option<String>,
    /// The user name at the mail server.
    #[arg(long, value_name = "NAME", requires_all = ["smtp", "smtp_password_file"])]
    smtp_user: Option<String>,
    /// A file with the password at the mail server.
    #[arg(long, value_name = "FILE", requires = "smtp_user")]
    smtp_password_file: Option<PathBuf>,
    /// The sender of e-mails, such as "Arena Tickets <tickets@example.net>" (mail.from).
    #[arg(long, value_name = "ADDRESS")]
    mail_from: Option<String>,
    /// The payment provider (payment.provider).
    #[arg(
        long,
        value_parser = ["stripe", "sandbox"],
        requires_all = ["payment_key_file", "payment_webhook_secret_file"]
    )]
    payment: Option<String>,
    /// The provider's address (payment.base_url). Default: Stripe's.
    #[arg(long, value_name = "URL", requires = "payment", required_if_eq("payment", "sandbox"))]
    payment_url: Option<String>,
    /// A file with the provider's secret key.
    #[arg(long, value_name = "FILE", requires = "payment")]
    payment_key_file: Option<PathBuf>,
    /// A file with the secret that signs the provider's webhooks.
    #[arg(long, value_name = "FILE", requires = "payment")]
    payment_webhook_secret_file: Option<PathBuf>,
    /// Stripe's publishable key, pk_... (payment.publishable_key).
    #[arg(long, value_name = "KEY", requires = "payment", required_if_eq("payment", "stripe"))]
    payment_publishable_key: Option<String>,
    /// Take real money without these, comma separated: mail, public_url, backups
    /// (payment.live_without).
    #[arg(
        long,
        value_name = "NEED",
        value_delimiter = ',',
        value_parser = |name: &str| Need::try_from(name.to_owned())
    )]
    live_without: Vec<Need>,
    /// The name in the header of pages and e-mails (site.name).
    #[arg(long, value_name = "NAME")]
    site_name: Option<String>,
    /// The legal name of the seller (site.seller_name).
    #[arg(long, value_name = "NAME")]
    seller_name: Option<String>,
    /// The seller's postal address (site.seller_address).
    #[arg(long, value_name = "ADDRESS")]
    seller_address: Option<String>,
    /// The seller's tax id (site.tax_id).
    #[arg(long, value_name = "ID")]
    tax_id: Option<String>,
    /// The e-mail address at which buyers reach the seller (site.contact_email).
    #[arg(long, value_name = "ADDRESS")]
    contact_email: Option<String>,
    /// The address of the terms of sale (site.terms_url).
    #[arg(long, value_name = "URL")]
    terms_url: Option<String>,
    /// The address of the privacy policy (site.privacy_url).
    #[arg(long, value_name = "URL")]
    privacy_url: Option<String>,
}

/// A text as a string of TOML.
pub fn quoted(text: impl Display) -> String {
    toml::Value::from(text.to_string()).to_string()
}

/// Parses a path that is used on the nodes, where a relative one would depend on the working
/// directory.
pub fn absolute(path: &str) -> Result<PathBuf, &'static str> {
    if path.starts_with('/') { Ok(path.into()) } else { Err("write an absolute path on the nodes") }
}

/// Refuses a live key in a configuration that lacks something, and names the options for that.
pub fn check_needs(config: &Config) -> anyhow::Result<()> {
    let line = |need: Need| {
        let options = match need {
            Need::Mail => "--smtp and --mail-from",
            Need::PublicUrl => "--public-url",
            Need::Backups => "--backup-bucket, or --backup-dir outside the data directory",
        };
        format!("\n  {}: add {options}, or --live-without {}", need.harm(), need.into_str())
    };
    let lines: String = config.unmet_needs().into_iter().map(line).collect();
    anyhow::ensure!(lines.is_empty(), "with a live key, the shop takes real money, but{lines}");
    Ok(())
}

/// The line of a setting: active with `value`, or else a comment with `example`.
fn text(name: &str, value: Option<&String>, example: &str) -> String {
    line(value.is_some(), name, &quoted(value.map_or(example, String::as_str)))
}

fn networks(name: &str, values: &[String], example: &str) -> String {
    let list =
        if values.is_empty() { vec![example] } else { values.iter().map(String::as_str).collect() };
    line(!values.is_empty(), name, &toml::Value::from(list).to_string())
}

fn line(is_active: bool, name: &str, value: &str) -> String {
    format!("{}{name} = {value}", if is_active { "" } else { "# " })
}

impl Production {
    /// The scheme that the nodes serve.
    pub fn scheme(&self) -> &'static str {
        if self.https_key_file.is_some() { "https" } else { "http" }
    }

    /// The name and the content of each secret file that every node gets.
    ///
    /// # Errors
    /// When a file cannot be read, or is empty.
    pub fn secrets(&self) -> anyhow::Result<Vec<(&'static str, String)>> {
        let given = [
            ("https.pem", &self.https_certificate_file),
            ("https.key", &self.https_key_file),
            ("s3-access-key", &self.s3_access_key_file),
            ("s3-secret-key", &self.s3_secret_key_file),
            ("smtp-password", &self.smtp_password_file),
            ("payment-key", &self.payment_key_file),
            ("payment-webhook-secret", &self.payment_webhook_secret_file),
        ];
        let mut secrets = Vec::new();
        for (name, path) in
            given.into_iter().filter_map(|(name, path)| Some((name, path.as_ref()?)))
        {
            // The path is not shown, because it may be the secret itself.
            let content = std::fs::read_to_string(path)
                .with_context(|| format!("cannot read the file that was given for {name}"))?;
            anyhow::ensure!(
                !content.trim().is_empty(),
                "{} is empty: put the secret into it",
                path.display()
            );
            secrets.push((name, content));
        }
        if self.has_backups() {
            secrets.push(("backup.key", boxoffice_node::process::secret::fresh()?));
        }
        Ok(secrets)
    }

    fn has_backups(&self) -> bool {
        self.backup_dir.is_some() || self.backup_bucket.is_some()
    }

    /// The last top-level setting, and the sections. `at` is the directory of the files on a node.
    pub fn sections(&self, at: &Path) -> String {
        let file = |is_active: bool, name: &str, file: &str| {
            line(is_active, name, &quoted(at.join(file).display()))
        };
        let pays = self.payment.is_some();
        let has_bucket = self.backup_bucket.is_some();
        let has_tls = self.https_key_file.is_some();
        let waived = Vec::from_iter(self.live_without.iter().map(|need| need.into_str()));
        let comment = |is_active: bool| if is_active { "" } else { "# " };
        [
            "# Where buyers reach the shop. https:// needs limits.proxies or [tls.clients]."
                .to_owned(),
            text("public_url", self.public_url.as_ref(), "https://tickets.example.net"),
            "\n[site]".to_owned(),
            text("name", self.site_name.as_ref(), "Arena Tickets"),
            text("language", None, "en"),
            text("seller_name", self.seller_name.as_ref(), "Arena Events Ltd"),
            text("seller_address", self.seller_address.as_ref(), "1 Arena Way, London E20 2ST"),
            text("tax_id", self.tax_id.as_ref(), "GB123456789"),
            text("contact_email", self.contact_email.as_ref(), "help@example.net"),
            text("legal_notice_url", None, "https://example.net/legal"),
            text("terms_url", self.terms_url.as_ref(), "https://example.net/terms"),
            text("privacy_url", self.privacy_url.as_ref(), "https://example.net/privacy"),
            "\n# Your load balancers, and Prometheus. Without `proxies`, all clients of a proxy \
             share one rate limit.\n[limits]"
                .to_owned(),
            networks("proxies", &self.proxy, "10.0.0.0/24"),
            networks("metrics_readers", &self.metrics_reader, "10.0.1.0/24"),
            "\n# Without a provider, only free tickets can be sold. Its webhooks go to \
             /payment/webhook.\n[payment]"
                .to_owned(),
            text("provider", self.payment.as_ref(), "stripe"),
            line(
                pays,
                "base_url",
                &quoted(self.payment_url.as_deref().unwrap_or("https://api.stripe.com")),
            ),
            text("publishable_key", self.payment_publishable_key.as_ref(), "pk_live_replace_me"),
            line(!waived.is_empty(), "live_without", &toml::Value::from(waived).to_string()),
            file(pays, "key_file", "payment-key"),
            line(
                pays,
                "webhook_secret_files",
                &format!("[{}]", quoted(at.join("payment-webhook-secret").display())),
            ),
            "\n# Without a mail server, e-mails are only written to files.\n[mail]".to_owned(),
            text("smtp", self.smtp.as_ref(), "smtps://mail.example.net"),
            text("smtp_user", self.smtp_user.as_ref(), "tickets"),
            file(self.smtp_user.is_some(), "smtp_password_file", "smtp-password"),
            text("from", self.mail_from.as_ref(), "Arena Tickets <tickets@example.net>"),
            "\n# Problems are mailed to site.contact_email by default. A monitor notices a dead \
             node.\n[alerts]"
                .to_owned(),
            text("email", None, "ops@example.net"),
            text("ping_url", None, "https://monitor.example.net/KEY/{node}"),
            "\n# Without `dir` or a bucket, backups are lost with their node. `boxoffice secret` \
             prints a key.\n[backup]"
                .to_owned(),
            text(
                "dir",
                self.backup_dir.as_ref().map(|dir| dir.display().to_string()).as_ref(),
                "/mnt/backups",
            ),
            file(self.has_backups(), "key_file", "backup.key"),
            format!("\n{}[backup.s3]", comment(has_bucket)),
            text("bucket", self.backup_bucket.as_ref(), "tickets-backup"),
            text("region", self.s3_region.as_ref(), "eu-central-1"),
            text("endpoint", self.s3_endpoint.as_ref(), "https://s3.example.net"),
            file(has_bucket, "access_key_file", "s3-access-key"),
            file(has_bucket, "secret_key_file", "s3-secret-key"),
            format!(
                "\n# For HTTPS without a proxy. The members' `http` then starts with https://.\n\
                 {}[tls.clients]",
                comment(has_tls)
            ),
            file(has_tls, "certificate", "https.pem"),
            file(has_tls, "key", "https.key"),
        ]
        .join("\n")
    }
}
