//! E-mails with a link that somebody asked for and is waiting for. They do not wait in the notification queue behind other e-mails. A
//! worker keeps them in memory until the mail server accepts them. A crash loses them, and people can ask again.

use boxoffice_api::backend::{BackendResult, Context, Failure};

use crate::mail::{Email, SendError};
use crate::service::Service;

/// A request for a link by e-mail.
#[derive(Clone, Debug)]
pub enum LinkRequest {
    /// A link to set the password of the account with this address.
    Password(String),
    /// Links to the tickets of the guests with this address.
    Tickets(String),
    /// A link that was already written.
    Written(Email),
}

impl Service {
    /// Passes a request to the worker that mails links.
    ///
    /// # Errors
    /// [`Failure::Overloaded`] during a flood of requests.
    pub fn mail_soon(&self, link: LinkRequest) -> BackendResult<()> {
        self.mail.links.try_send(link).map_err(|_| Failure::Overloaded(5000))
    }

    /// Mails a link. Returns false if there is no account with the address. Runs in a worker, so that its duration reveals nothing to the
    /// client.
    pub(super) async fn mail_link(&self, cx: Context, link: &LinkRequest) -> Result<bool, SendError> {
        let message = match link {
            LinkRequest::Password(email) => self.reset_email(cx, email).await?,
            LinkRequest::Tickets(email) => return self.mail_guests_at(cx, email).await,
            LinkRequest::Written(message) => Some(message.clone()),
        };
        let Some(message) = message else { return Ok(false) };
        self.mail.send(message).await?;
        Ok(true)
    }
}
