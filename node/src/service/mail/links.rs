//! Sends the links that people asked for, but none that has stopped working.

use boxoffice_api::backend::{BackendResult, Context};
use boxoffice_ledger::accounts::{EMAIL_LINK_TTL, EmailStep, Mail, RESET_TTL};
use boxoffice_ledger::time::{Millis, Timestamp};

use crate::accounts::credentials::Kind;
use crate::mail::{Email, SendError};
use crate::service::Service;
use crate::service::base::links::{Draft, LinkRequest};

/// How long a link must still work when it is sent, so that the recipient can open it.
const TIME_TO_OPEN: Millis = Millis::from_mins(5);

/// How long the link of an e-mail works.
#[derive(Clone, Copy)]
enum Validity {
    /// The e-mail has no short-lived link.
    Lasting,
    Until(Timestamp),
    /// The link was used or replaced.
    Ended,
}

impl Service {
    /// Handles a request, and returns whether it has sent an e-mail. Runs in the sender, so that
    /// the client cannot time it.
    pub(super) async fn mail_link(&self, cx: Context, number: u64) -> Result<bool, SendError> {
        let draft = self.links.requests.lock().get(number).cloned();
        let Some(Draft { request, id, earlier }) = draft else { return Ok(false) };
        let (address, purpose, guest) = match request {
            LinkRequest::Written(email) => {
                let validity = self.validity(cx, &email).await?;
                return self.send_while_valid(*email, validity).await;
            }
            LinkRequest::Recovery(address, purpose, guest) => (address, purpose, guest),
        };
        if let Some(email) = earlier {
            let validity = self.validity(cx, &email).await?;
            if !matches!(validity, Validity::Until(until) if last_chance(until) <= self.clock()) {
                return self.send_while_valid(*email, validity).await;
            }
        }

        let Some(email) = self.recovery_email(cx, &address, purpose, guest).await? else {
            return Ok(false);
        };
        let email = Email { id, ..email };
        let validity = self.validity(cx, &email).await?;
        if matches!(validity, Validity::Until(_)) {
            self.links.requests.lock().keep(number, &email);
        }
        self.send_while_valid(email, validity).await
    }

    /// If the link expires while the mail server gets ready, the next try decides what follows.
    async fn send_while_valid(&self, email: Email, validity: Validity) -> Result<bool, SendError> {
        let send_before = match validity {
            Validity::Lasting => None,
            Validity::Until(until) if self.clock() < last_chance(until) => Some(last_chance(until)),
            Validity::Until(_) | Validity::Ended => return Ok(false),
        };
        let email = Email { send_before, ..email };
        if self.send_with_letterhead(email, Mail::Urgent, &|| true).await? {
            return Ok(true);
        }
        Err(SendError::Unavailable("the mail server was not ready before the link expired".into()))
    }

    /// Judges the token at the end of the button's link.
    async fn validity(&self, cx: Context, email: &Email) -> BackendResult<Validity> {
        let token = email.button.as_ref().and_then(|button| button.url.rsplit('/').next());
        let token = token.unwrap_or_default();
        let read = |kind| self.credentials.read(kind, token);
        if let Some(named) = read(Kind::NewAccount) {
            return Ok(Validity::Until(Timestamp(named.object as u64)));
        }
        let Some(named) = read(Kind::Reset).or_else(|| read(Kind::Email)) else {
            return Ok(Validity::Lasting);
        };
        let Some(account) = self.account_now(cx, named.user).await? else {
            return Ok(Validity::Ended);
        };

        let resets = account.resets.iter().map(|one| (one.token, one.asked_at.plus(RESET_TTL)));
        let change = account.email_change.iter().filter(|one| one.step == EmailStep::Asked);
        let change = change.map(|one| (one.token, one.asked_at.plus(EMAIL_LINK_TTL)));
        let hash = self.credentials.hash(token);
        let found = resets.chain(change).find(|(token, _)| *token == hash);
        Ok(found.map_or(Validity::Ended, |(_, until)| Validity::Until(until)))
    }
}

/// The [`Email::send_before`] for a link that works until this time.
fn last_chance(until: Timestamp) -> Timestamp {
    Timestamp(until.0.saturating_sub(TIME_TO_OPEN.0 * 1000))
}
