//! The language of a person: how an account gets it, and how it is found for an address.

use boxoffice_api::backend::{Account, Context};
use boxoffice_ledger::command::AccountCommand;
use boxoffice_ledger::model::language::Language;
use boxoffice_ledger::outcome::AccountOutcome;

use crate::new_id;
use crate::service::Service;
use crate::service::base::context::with_half_the_time;

impl Service {
    /// Stores the client's language if the account has another one, and returns the account. A
    /// failure must not cost the session, so it is left to the next refresh.
    pub(super) async fn follow_language(&self, cx: Context, mut account: Account) -> Account {
        let new = cx.language.filter(|new| account.language != Some(*new));
        let Some(language) = new else { return account };
        let command = AccountCommand::SetLanguage { user: account.user, language };
        let write = self.write_account(with_half_the_time(cx), account.user, &command);
        if Box::pin(write).await.is_ok_and(|applied| applied.outcome == AccountOutcome::Done) {
            account.language = new;
        }
        account
    }

    /// The language of the account with this address, or else of its newest guest. `None` also if
    /// their group does not respond, because an e-mail in another language is better than none.
    pub async fn language_at(&self, cx: Context, email: &str) -> Option<Language> {
        let cx = with_half_the_time(cx);
        let group = self.user_slot_group(new_id::slot_of_email(email));
        match self.account_at(cx, email).await.ok()? {
            Some(account) => account.language,
            None => {
                let guests = self.ask(cx, group).guests_at(email.into(), 1).await.ok()?.value;
                guests.first()?.language
            }
        }
    }
}
