//! The e-mails that were given up, or are not confirmed: the problems that they are, and the step
//! that repeats them.

use boxoffice_api::backend::{
    BackendResult, Context, Emails, Failure, GivenUpEmails, RepeatedEmails, WriteContext, Written,
};
use boxoffice_ledger::accounts::{AccountLedger, Notice, NoticeKind};
use boxoffice_ledger::command::AccountCommand;
use boxoffice_ledger::feature_level::FeatureLevel;
use boxoffice_ledger::outcome::AccountOutcome;
use boxoffice_macros::async_trait;
use futures::future::{join_all, try_join_all};

use crate::mail::unconfirmed;
use crate::problems::{Kind, Problem};
use crate::service::Service;
use crate::service::base::workers::leads;
use crate::service::base::writes::{self, audited};

/// The numbers of e-mails whose failures only the sender of this node knows: links, and notices
/// below feature level 4.
#[derive(Clone, Copy, Default)]
pub struct Unrecorded {
    /// See [`unconfirmed::is_lasting`].
    pub unconfirmed: usize,
    pub lost: usize,
}

#[async_trait]
impl Emails for Service {
    async fn given_up_emails(&self, cx: Context) -> BackendResult<GivenUpEmails> {
        let mut all = GivenUpEmails::default();
        if self.records_mail_failures() {
            let asked = self.counts.user_groups().map(|group| self.ask(cx, group).given_up());
            for (lost, bounced) in try_join_all(asked).await?.into_iter().map(|read| read.value) {
                all.lost += lost;
                all.bounced += bounced;
            }
        }
        Ok(all)
    }

    async fn repeat_emails(&self, write: WriteContext) -> BackendResult<Written<RepeatedEmails>> {
        let WriteContext { cx, caller, request } = write;
        self.check_supported(cx, FeatureLevel::FOURTH).await?;
        let command =
            &AccountCommand::Audited(audited(cx, caller, AccountCommand::RepeatEmails { request }));
        let repeats = self.counts.user_groups().map(|group| async move {
            let applied = self.write::<AccountLedger>(cx, group, command).await?;
            match applied.outcome {
                AccountOutcome::EmailsRepeated { count } => Ok(applied.written(count)),
                _ => Err(applied.failure()),
            }
        });
        let results: Vec<BackendResult<Written<u64>>> = join_all(repeats).await;

        // A failure is definite only if no group has repeated anything.
        let has_effect = results.iter().any(|result| match result {
            Ok(written) => written.value > 0,
            Err(failure) => *failure == Failure::Unknown,
        });
        let done: Vec<_> = results
            .into_iter()
            .collect::<BackendResult<_>>()
            .map_err(|failure| if has_effect { writes::unconfirmed(failure) } else { failure })?;
        Ok(Written {
            value: RepeatedEmails { count: done.iter().map(|written| written.value).sum() },
            revision: done[0].revision,
            replayed: done.iter().all(|written| written.replayed),
        })
    }
}

impl Service {
    /// Whether the ledgers take [`AccountCommand::MailFailed`].
    pub(super) fn records_mail_failures(&self) -> bool {
        self.cluster_level() >= FeatureLevel::FOURTH
    }

    /// Those of this node's links, and of the groups that it leads.
    pub fn mail_problems(&self) -> impl Iterator<Item = Problem> {
        let Unrecorded { mut unconfirmed, mut lost } = *self.mail.unrecorded.lock();
        let mut example = String::new();
        for (_, replica) in self.replicas.users.iter().filter(|(group, _)| leads(self, **group)) {
            let accounts = replica.read();
            let tries = accounts.notices().all_unconfirmed();
            unconfirmed += tries.filter(|(_, tries)| unconfirmed::is_lasting(*tries)).count();
            lost += accounts.given_up().lost();
            if lost > 0
                && let Some(oldest) = accounts.given_up().all().find(|one| !one.has_bounced)
            {
                example = format!(", such as {}", subject_of(&oldest.notice));
            }
        }

        let step = match self.records_mail_failures() {
            true => "`boxoffice email repeat`",
            false => "a restart of this node",
        };
        let failing = Kind::EmailFailing.because(format!(
            "the mail server takes e-mails without confirming them. Their next try can be a day \
             away, and {step} starts it at once"
        ));
        let given_up =
            Kind::EmailGivenUp.because(format!("e-mails failed for three days{example}"));
        let problems =
            [Problem { count: unconfirmed, ..failing }, Problem { count: lost, ..given_up }];
        problems.into_iter().filter(|problem| problem.count > 0)
    }
}

/// Names an e-mail by its order, or else its account, so that staff can find the recipient.
pub(super) fn subject_of(notice: &Notice) -> String {
    match notice.news {
        NoticeKind::Ordered(order)
        | NoticeKind::Refunded { order, .. }
        | NoticeKind::RefundFailed { order, .. } => format!("an e-mail about {order}"),
        _ => format!("an e-mail to {}", notice.user),
    }
}
