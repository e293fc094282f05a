//! Sends e-mails by SMTP to the configured mail server.
//!
//! This uses lettre's connection instead of its transport, which does not say at which step an
//! e-mail was refused, and waits for a reply without a time limit.

use std::net::IpAddr;
use std::time::Duration;

use anyhow::Context as _;
use boxoffice_cluster_config::mail::{Encryption, Mail, MailServer};
use boxoffice_macros::async_trait;
use futures::TryFutureExt;
use lettre::Address;
use lettre::transport::smtp::authentication::{Credentials, DEFAULT_MECHANISMS};
use lettre::transport::smtp::client::{AsyncSmtpConnection, TlsParameters};
use lettre::transport::smtp::extension::{ClientId, Extension, MailBodyParameter, MailParameter};
use lettre::transport::smtp::{Error, commands};

use super::message::{Sender, recipient, undeliverable};
use super::pool::Pool;
use super::{Email, IsCurrent, Mailer, Refusal, RenderedEmail, SendError};

/// The time limit of a TCP connection, before the server says anything.
const CONNECT_TIMEOUT: Duration = Duration::from_secs(15);
/// The time limits of RFC 5321, 4.5.3.2: for the greeting and for the envelope, for the command
/// `DATA`, and for sending the message (3 minutes) and its confirmation (10 minutes). Servers check
/// a message before they confirm it, and deliver it even if the client has hung up by then.
const STEP_TIMEOUT: Duration = Duration::from_mins(5);
const DATA_TIMEOUT: Duration = Duration::from_mins(2);
const MESSAGE_TIMEOUT: Duration = Duration::from_mins(13);
/// The sum of those limits.
pub const SEND_TIME_MAX: Duration = Duration::from_mins(25);
/// The time limit of a test of the server. Its failure stops no e-mail.
const PROBE_TIMEOUT: Duration = Duration::from_secs(30);

pub struct SmtpMailer {
    server: MailServer,
    /// `None` if the connection is never encrypted.
    tls: Option<TlsParameters>,
    hello: ClientId,
    credentials: Option<Credentials>,
    sender: Sender,
    pool: Pool,
}

struct NotConnected {
    step: String,
    error: Error,
}

impl From<NotConnected> for SendError {
    fn from(failed: NotConnected) -> Self {
        unavailable(&failed.step, &failed.error)
    }
}

impl SmtpMailer {
    /// Does not connect yet.
    ///
    /// # Errors
    /// When the password file or the machine's root certificates cannot be read.
    pub fn new(
        server: MailServer,
        config: &Mail,
        public_url: Option<&str>,
        sender: Sender,
    ) -> anyhow::Result<Self> {
        let mut credentials = None;
        if let (Some(user), Some(file)) = (&config.smtp_user, &config.smtp_password_file) {
            let password = std::fs::read_to_string(file).with_context(|| {
                format!("cannot read mail.smtp_password_file {}", file.display())
            })?;
            credentials = Some(Credentials::new(user.clone(), password.trim_end().to_owned()));
        }
        let tls = (server.encryption != Encryption::None)
            .then(|| TlsParameters::new(server.host.clone()));
        let tls = tls.transpose().context("cannot set up TLS for mail.smtp")?;
        let name = server.hello_name.clone().or_else(|| public_url.and_then(public_host));
        let hello = ClientId::Domain(name.unwrap_or_else(|| sender.address().domain().to_owned()));
        Ok(Self { server, tls, hello, credentials, sender, pool: Pool::new(config.connections) })
    }

    /// `message` learns whether the server accepts bytes that are not ASCII. Returns whether the
    /// e-mail was still current, and so was sent.
    async fn deliver(
        &self,
        to: &Address,
        is_urgent: bool,
        message: impl Fn(bool) -> Result<Vec<u8>, SendError>,
        is_current: IsCurrent<'_>,
    ) -> Result<bool, SendError> {
        loop {
            let mut lease = self.pool.lease(is_urgent).await;
            let (mut connection, is_reused) = match lease.connection.take() {
                Some(connection) => (connection, true),
                None => match Box::pin(in_time(STEP_TIMEOUT, self.connect())).await {
                    Ok(connection) => (connection, false),
                    Err(error) => {
                        lease.refused().then_some(()).ok_or(error)?;
                        continue;
                    }
                },
            };
            let message =
                message(connection.server_info().supports_feature(Extension::EightBitMime))?;
            match in_time(
                STEP_TIMEOUT,
                self.start_transaction(&mut connection, to.clone(), !message.is_ascii()),
            )
            .await
            {
                // Servers end a connection after some time, or some e-mails.
                Err(SendError::Unavailable(_)) if is_reused => continue,
                started => started?,
            }
            if !is_current() {
                return Ok(false);
            }
            Self::transmit(&mut connection, &message).await?;
            lease.connection = Some(connection);
            return Ok(true);
        }
    }

    /// Sends an e-mail whose transaction has started.
    async fn transmit(
        connection: &mut AsyncSmtpConnection,
        message: &[u8],
    ) -> Result<(), SendError> {
        let data = connection.command(commands::Data).map_err(|error| refused(Step::Data, &error));
        in_time(DATA_TIMEOUT, data).await?;
        match tokio::time::timeout(MESSAGE_TIMEOUT, connection.message(message)).await {
            Ok(Ok(_)) => Ok(()),
            Ok(Err(error)) if error.status().is_some() => Err(refused(Step::Data, &error)),
            Ok(Err(error)) => Err(SendError::Unconfirmed(format!(
                "the connection to the mail server failed after the message: {error}"
            ))),
            Err(_elapsed) => Err(SendError::Unconfirmed(silent_for(MESSAGE_TIMEOUT))),
        }
    }

    async fn connect(&self) -> Result<AsyncSmtpConnection, NotConnected> {
        let failed = |step: &str, error| NotConnected { step: step.to_owned(), error };
        let MailServer { host, port, encryption, .. } = &self.server;
        let tls = self.tls.clone().filter(|_| *encryption == Encryption::Tls);
        let connected = AsyncSmtpConnection::connect_tokio1(
            (host.as_str(), *port),
            Some(CONNECT_TIMEOUT),
            &self.hello,
            tls,
            None,
        )
        .await;
        let mut connection = connected
            .map_err(|error| failed(&format!("cannot connect to {host}:{port}"), error))?;
        let upgrades = *encryption == Encryption::StartTls || connection.can_starttls();
        if let Some(tls) = self.tls.clone().filter(|_| upgrades) {
            connection
                .starttls(tls, &self.hello)
                .await
                .map_err(|error| failed("cannot start TLS", error))?;
        }
        if let Some(credentials) = &self.credentials {
            let accepted = connection.auth(DEFAULT_MECHANISMS, credentials).await;
            accepted.map_err(|error| failed("cannot log in at the mail server", error))?;
        }
        Ok(connection)
    }

    /// Names the sender and the recipient.
    async fn start_transaction(
        &self,
        connection: &mut AsyncSmtpConnection,
        to: Address,
        is_8bit: bool,
    ) -> Result<(), SendError> {
        let from = self.sender.address();
        let has = |extension| connection.server_info().supports_feature(extension);
        let mut parameters = Vec::new();
        if !from.user().is_ascii() || !to.user().is_ascii() {
            const WHY: &str =
                "the mail server has no SMTPUTF8, which an address that is not ASCII needs";
            if !has(Extension::SmtpUtfEight) {
                return Err(if from.user().is_ascii() {
                    undeliverable(WHY)
                } else {
                    SendError::Unavailable(WHY.into())
                });
            }
            parameters.push(MailParameter::SmtpUtfEight);
        }
        if is_8bit && has(Extension::EightBitMime) {
            parameters.push(MailParameter::Body(MailBodyParameter::EightBitMime));
        }

        let accepted =
            connection.command(commands::Mail::new(Some(from.clone()), parameters)).await;
        accepted.map_err(|error| unavailable("the mail server refuses the sender", &error))?;
        match name_recipient(connection, to).await {
            // Every server must accept its postmaster (RFC 5321, 4.5.1). The same refusal for that
            // address is about us.
            Err(SendError::Refused(why, Refusal::Unexplained)) => {
                let postmaster =
                    Address::new("postmaster", from.domain()).unwrap_or_else(|_| from.clone());
                let second = name_recipient(connection, postmaster).await;
                let is_ours = second.is_err_and(|second| second.to_string() == why);
                Err(SendError::Refused(
                    why,
                    if is_ours { Refusal::Ours } else { Refusal::Unexplained },
                ))
            }
            named => named,
        }
    }

    /// Starts an e-mail to the sender, because many servers check the sender and the greeting only
    /// when they know the recipient.
    async fn try_transaction(&self) -> Result<String, SendError> {
        let mut connection = self.connect().await?;
        match self.start_transaction(&mut connection, self.sender.address().clone(), false).await {
            // The sender need not have a mailbox.
            Err(SendError::Refused(_, refusal)) if refusal != Refusal::Ours => {}
            started => started?,
        }

        let tls = if connection.is_encrypted() { "with" } else { "without" };
        connection.abort().await;
        Ok(format!(
            "{}:{} accepts e-mails from {}, {tls} TLS",
            self.server.host,
            self.server.port,
            self.sender.address()
        ))
    }
}

#[async_trait]
impl Mailer for SmtpMailer {
    async fn send(&self, email: Email) -> Result<(), SendError> {
        self.send_if(email, &|| true).await.map(drop)
    }

    async fn send_if(&self, email: Email, is_current: IsCurrent<'_>) -> Result<bool, SendError> {
        let to = recipient(&email)?;
        let message = |allows_8bit| self.sender.message(&to, &email, allows_8bit);
        self.deliver(&to, email.is_urgent, message, is_current).await
    }

    fn render(&self, email: &Email) -> Result<RenderedEmail, SendError> {
        self.sender.render(email)
    }

    async fn send_rendered(
        &self,
        email: RenderedEmail,
        is_current: IsCurrent<'_>,
    ) -> Result<bool, SendError> {
        let to = email.to.parse().map_err(undeliverable)?;
        let message = |_| Ok(email.message.to_vec());
        self.deliver(&to, email.is_urgent == Some(true), message, is_current).await
    }

    async fn check_connection(&self) -> Result<(), SendError> {
        let check = async {
            match self.connect().await {
                Ok(mut connection) => connection.abort().await,
                Err(failed) if failed.error.is_transient() => {}
                Err(failed) => return Err(failed),
            }
            Ok(())
        };
        in_time(PROBE_TIMEOUT, check).await
    }

    fn connections(&self) -> usize {
        self.pool.size()
    }

    fn close_idle(&self) {
        self.pool.close_idle();
    }

    async fn probe(&self) -> Result<String, SendError> {
        in_time(PROBE_TIMEOUT, self.try_transaction()).await
    }
}

async fn name_recipient(
    connection: &mut AsyncSmtpConnection,
    to: Address,
) -> Result<(), SendError> {
    let accepted = connection.command(commands::Rcpt::new(to, Vec::new())).await;
    accepted.map(drop).map_err(|error| refused(Step::Recipient, &error))
}

async fn in_time<T, E: Into<SendError>>(
    limit: Duration,
    work: impl Future<Output = Result<T, E>>,
) -> Result<T, SendError> {
    let late = |_| Err(SendError::Unavailable(silent_for(limit)));
    tokio::time::timeout(limit, work).await.map_or_else(late, |result| result.map_err(Into::into))
}

fn silent_for(limit: Duration) -> String {
    format!("the mail server did not respond within {} s", limit.as_secs())
}

/// The host of a URL, if it is a name in the DNS. Large mail servers refuse a greeting with any
/// other.
fn public_host(url: &str) -> Option<String> {
    let host = url.split_once("://")?.1.split(['/', ':']).next()?;
    idna::domain_to_ascii(host)
        .ok()
        .filter(|host| host.contains('.') && host.parse::<IpAddr>().is_err())
}

fn unavailable(what: &str, error: &Error) -> SendError {
    SendError::Unavailable(format!("{what}: {error}"))
}

/// A step at which the server knows the recipient.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Step {
    Recipient,
    Data,
}

fn refused(step: Step, error: &Error) -> SendError {
    // 421 ends the connection, and 530 asks for a log-in.
    let Some(code) = error.status().map(u16::from).filter(|code| !matches!(code, 421 | 530)) else {
        return unavailable("the connection to the mail server failed", error);
    };
    let reply = std::error::Error::source(error).map(ToString::to_string).unwrap_or_default();
    // Operators read this, and replies repeat the recipient's address.
    let words = reply.split(' ').map(|word| if word.contains('@') { "ADDRESS" } else { word });
    SendError::Refused(
        format!("the mail server replies {code} {}", words.collect::<Vec<_>>().join(" ")),
        refusal(step, &reply),
    )
}

/// What the enhanced status code (RFC 3463) at the start of a reply means. Words are not read: they
/// differ between servers and languages.
fn refusal(step: Step, reply: &str) -> Refusal {
    let status: Vec<&str> = reply.split(' ').next().unwrap_or_default().split('.').collect();
    match status[..] {
        ["5", "1", "1" | "2" | "3" | "6" | "10"] => Refusal::Undeliverable,
        // After the data, some servers report the sender's quota as a full mailbox.
        _ if step == Step::Data => Refusal::Ours,
        ["4", "1", "1" | "2" | "3"] | ["4" | "5", "2", "1" | "2"] => Refusal::Recipient,
        ["4" | "5", "3" | "5" | "7", _] | [_, "1", "7" | "8"] | [_, "4", "5"] => Refusal::Ours,
        _ => Refusal::Unexplained,
    }
}

#[cfg(test)]
mod tests;
