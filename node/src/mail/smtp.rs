//! Sends e-mails by SMTP to the configured mail server.

use std::io;
use std::time::Duration;

use anyhow::Context as _;
use async_trait::async_trait;
use boxoffice_cluster_config::file::Mail;
use lettre::address::Envelope;
use lettre::transport::smtp::authentication::Credentials;
use lettre::{AsyncSmtpTransport, AsyncTransport, Tokio1Executor};

use super::message::message;
use super::{Email, Mailer};

/// Timeout of each command to the mail server. A proposal to correct a venue waits for its e-mail.
const TIMEOUT: Duration = Duration::from_secs(10);

pub struct SmtpMailer {
    server: AsyncSmtpTransport<Tokio1Executor>,
    from: String,
}

impl SmtpMailer {
    /// Does not connect yet.
    ///
    /// # Errors
    /// When the server's address is invalid, or the password file cannot be read.
    pub fn new(server: &str, config: &Mail) -> anyhow::Result<Self> {
        let mut builder = AsyncSmtpTransport::<Tokio1Executor>::from_url(server)
            .with_context(|| format!("invalid mail.smtp {server:?}: use smtps://host or smtp://host?tls=required"))?;
        if let (Some(user), Some(file)) = (&config.smtp_user, &config.smtp_password_file) {
            let password =
                std::fs::read_to_string(file).with_context(|| format!("cannot read mail.smtp_password_file {}", file.display()))?;
            builder = builder.credentials(Credentials::new(user.clone(), password.trim_end().to_owned()));
        }
        Ok(Self { server: builder.timeout(Some(TIMEOUT)).build(), from: config.from.clone() })
    }
}

#[async_trait]
impl Mailer for SmtpMailer {
    async fn send(&self, email: Email) -> io::Result<()> {
        let invalid = |error: lettre::address::AddressError| io::Error::new(io::ErrorKind::InvalidInput, error);
        let (from, to) = (self.from.parse().map_err(io::Error::other)?, email.to.parse().map_err(invalid)?);
        let envelope = Envelope::new(Some(from), vec![to]).map_err(io::Error::other)?;
        let text = message(&self.from, &email)?;
        match self.server.send_raw(&envelope, text.as_bytes()).await {
            Ok(_) => Ok(()),
            Err(error) if error.is_permanent() => Err(io::Error::new(io::ErrorKind::PermissionDenied, error)),
            Err(error) => Err(io::Error::other(error)),
        }
    }
}
