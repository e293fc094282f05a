//! E-mails: how they are composed and sent. They go to the configured mail server, or into files if
//! there is none.

mod amounts;
pub mod bundles;
pub mod exchanges;
mod files;
mod html;
pub mod incidents;
mod message;
pub mod notices;
pub mod outdated;
mod pool;
mod refusals;
mod smtp;
mod stats;
pub mod strangers;
pub mod unconfirmed;

use std::sync::Arc;

use boxoffice_api::backend::BrandView;
use boxoffice_api::backend::Failure;
use boxoffice_api::pages::palette::Colors;
use boxoffice_cluster_config::file::Config;
use boxoffice_ledger::model::language::Language;
use boxoffice_ledger::time::Timestamp;
use boxoffice_macros::async_trait;
use fluent_bundle::{FluentArgs, FluentValue};
use minicbor::bytes::ByteVec;
use minicbor::{Decode, Encode};

use crate::brand::PaperLogo;
use crate::new_id;
use crate::texts::Texts;
use files::FileMailer;
use message::Sender;
pub use refusals::Refusals;
pub use smtp::SEND_TIME_MAX;
use smtp::SmtpMailer;
pub use stats::MailStats;

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Email {
    /// The same in all tries of this e-mail, and in no other. The `Message-ID` is derived from it.
    pub id: u128,
    /// The recipient's normalised address.
    pub to: String,
    /// The language of its text, which the footer and the attachments follow; `None` = the house's.
    pub language: Option<Language>,
    pub subject: String,
    /// Plain text. It may contain a link that gives access: never log it.
    pub text: String,
    /// The link in the text that the HTML form shows as a button.
    pub button: Option<Button>,
    /// Tickets whose codes the HTML form shows, and whose pages are attached.
    pub tickets: Vec<MailedTicket>,
    pub letterhead: Letterhead,
    /// Somebody waits for it, so it may use the connection that the others leave free.
    pub is_urgent: bool,
    /// From this time on it is not sent, because its link expires.
    pub send_before: Option<Timestamp>,
}

/// The brand in an e-mail: in its HTML form, and as the name of its sender.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Letterhead {
    pub brand: BrandView,
    pub logo: Option<PaperLogo>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Button {
    pub label: String,
    pub url: String,
}

/// A ticket that admits.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MailedTicket {
    pub event: String,
    /// The start and the venue.
    pub when_and_where: String,
    /// Section, row, seat and ticket type.
    pub place: String,
    /// The name on the ticket, if it has one.
    pub name: Option<String>,
    pub colors: Colors,
    /// Its QR code.
    pub png: Vec<u8>,
    /// Its page for printers.
    pub pdf: Vec<u8>,
}

impl Email {
    pub fn new(to: String, subject: impl Into<String>, text: String) -> Self {
        Self {
            id: new_id::entropy(),
            to,
            language: None,
            subject: subject.into(),
            text,
            button: None,
            tickets: Vec::new(),
            letterhead: Letterhead::default(),
            is_urgent: false,
            send_before: None,
        }
    }

    /// Adds a paragraph after the first one.
    pub fn add_note(&mut self, note: &str) {
        let at = self.text.find("\n\n").unwrap_or(self.text.len());
        self.text.insert_str(at, &format!("\n\n{note}"));
    }
}

/// An e-mail in its final form, which another node can send.
#[derive(Clone, Encode, Decode)]
pub struct RenderedEmail {
    #[n(0)]
    to: String,
    /// The message as RFC 5322 defines it, in ASCII, so that any mail server accepts it.
    #[n(1)]
    message: ByteVec,
    /// See [`Email::is_urgent`].
    #[n(2)]
    is_urgent: Option<bool>,
    /// See [`Email::send_before`].
    #[n(3)]
    pub send_before: Option<Timestamp>,
}

/// Makes e-mails from texts.
pub(crate) trait Compose {
    /// The e-mail with the text `id` and its `.subject`. A variable `link` must end a line, and
    /// becomes the `.button`.
    fn email(&self, to: String, id: &str, args: &FluentArgs<'_>) -> Email;
}

impl Compose for Texts {
    fn email(&self, to: String, id: &str, args: &FluentArgs<'_>) -> Email {
        let button = match args.get("link") {
            Some(FluentValue::String(url)) => Some(Button {
                label: self.format(&format!("{id}.button"), args),
                url: url.to_string(),
            }),
            _ => None,
        };
        Email {
            button,
            language: Language::parse(&self.language()),
            ..Email::new(
                to,
                self.format(&format!("{id}.subject"), args),
                self.format(id, args) + "\n",
            )
        }
    }
}

/// Why an e-mail was not sent.
#[derive(Debug, thiserror::Error)]
pub enum SendError {
    /// No e-mail can be sent at the moment: the mail server is unreachable, or refuses our password
    /// or our sender.
    #[error("{0}")]
    Unavailable(String),
    /// The mail server refused this e-mail, and may accept others.
    #[error("{0}")]
    Refused(String, Refusal),
    /// The mail server has received this e-mail, and not said whether it accepts it. Another try
    /// may send a second copy.
    #[error("{0}, so the e-mail may have been sent")]
    Unconfirmed(String),
    /// It could not be written, such as without a quorum.
    #[error("the e-mail could not be written: {0:?}")]
    Unwritten(Failure),
}

/// Whose fault a refusal is.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode)]
#[cbor(index_only)]
pub enum Refusal {
    /// The recipient does not exist, or the address cannot be used.
    #[n(0)]
    Undeliverable,
    /// The recipient's, such as a full mailbox or a domain that is not found.
    #[n(1)]
    Recipient,
    /// The server refuses the recipient, and does not say why in a form that programs can read.
    #[n(2)]
    Unexplained,
    /// Ours, such as a quota, or that we may not relay.
    #[n(3)]
    Ours,
}

impl From<Failure> for SendError {
    fn from(failure: Failure) -> Self {
        Self::Unwritten(failure)
    }
}

/// Whether an e-mail that was written earlier is still true.
pub type IsCurrent<'a> = &'a (dyn Fn() -> bool + Sync);

#[async_trait]
pub trait Mailer: Send + Sync {
    /// Sends an e-mail, or stores it for sending. Once this returns, a crash of this node does not
    /// lose it.
    async fn send(&self, email: Email) -> Result<(), SendError>;

    /// Like [`Self::send`], unless the e-mail is outdated by the time that the server is ready for
    /// it. Returns whether it was sent.
    async fn send_if(&self, email: Email, _is_current: IsCurrent<'_>) -> Result<bool, SendError> {
        self.send(email).await.map(|()| true)
    }

    /// Prepares an e-mail for [`Self::send_rendered`], on any node.
    fn render(&self, email: &Email) -> Result<RenderedEmail, SendError>;

    /// Like [`Self::send_if`].
    async fn send_rendered(
        &self,
        email: RenderedEmail,
        is_current: IsCurrent<'_>,
    ) -> Result<bool, SendError>;

    /// Connects and logs in. A server that replies "try again later" passes, because quotas do so.
    async fn check_connection(&self) -> Result<(), SendError> {
        Ok(())
    }

    /// How many e-mails it sends at a time.
    fn connections(&self) -> usize {
        4
    }

    /// Closes connections that have not been used for a while.
    fn close_idle(&self) {}

    /// Tests whether e-mails can be sent, without sending one. Returns where they go, for people.
    async fn probe(&self) -> Result<String, SendError>;
}

/// The mailer that a configuration asks for. It does not connect yet.
///
/// # Errors
/// When an address in `[mail]` or the language is not valid, or the password file cannot be read.
pub fn open(config: &Config) -> anyhow::Result<Arc<dyn Mailer>> {
    let sender = Sender::new(&config.mail, &config.site)?;
    Ok(match config.mail.server() {
        Some(server) => {
            Arc::new(SmtpMailer::new(server, &config.mail, config.public_url.as_deref(), sender)?)
        }
        None => Arc::new(FileMailer::new(
            config.mail.dir.clone().unwrap_or_else(|| config.data_dir.join("mail")),
            sender,
        )),
    })
}
