//! The fake's diagnostics: a check that found one violation, and a log with one entry of each kind.

use boxoffice_api::backend::{
    BackendResult, CommandDetail, CommandView, Context, EntryKind, EntryView, Failure, Finding,
    GroupCheck, Inspection, LogPage, Page, PaymentRecord, PaymentRecords, Read,
};
use boxoffice_api::wire::{Named, Rfc3339};
use boxoffice_ledger::time::Timestamp;
use boxoffice_macros::async_trait;

use super::{Fake, GROUP};

#[async_trait]
impl Inspection for Fake {
    async fn check_group(&self, _: Context, group: u32) -> BackendResult<GroupCheck> {
        self.enter("check_group")?;
        if group != GROUP {
            return Err(Failure::NotFound("group"));
        }
        let mut seats = Finding::new("tickets", "no seat has two valid tickets");
        seats.record(None);
        seats.record(Some("seat 7 of evt_x has two tickets".into()));
        let at = Timestamp(1_790_000_000_000_000);
        Ok(GroupCheck::new(1, group, "events", 77, at, 0xfeed, vec![seats]))
    }

    async fn log_page(
        &self,
        _: Context,
        group: u32,
        from: u64,
        limit: usize,
    ) -> BackendResult<LogPage> {
        self.enter("log_page")?;
        if group != GROUP {
            return Err(Failure::NotFound("group"));
        }

        let hold = CommandView {
            name: "hold".into(),
            about: vec![CommandDetail { name: "quantity", value: "2".into() }],
        };
        let entry = |index, kind| EntryView {
            index,
            term: 2,
            leader: 1,
            kind: Named(kind),
            ..EntryView::default()
        };
        let all = [
            EntryView {
                voters: Some(vec![vec![1, 2, 3]]),
                nodes: Some(vec![1, 2, 3]),
                ..entry(1, EntryKind::Membership)
            },
            entry(2, EntryKind::Blank),
            EntryView {
                at: Some(Rfc3339(Timestamp(1_790_000_000_000_000))),
                commands: Some(vec![hold]),
                ..entry(3, EntryKind::Batch)
            },
        ];
        Ok(LogPage::new(
            1,
            3,
            all.into_iter().filter(|entry| entry.index >= from).take(limit).collect(),
        ))
    }
}

#[async_trait]
impl PaymentRecords for Fake {
    async fn ledger_payments(
        &self,
        _: Context,
        _: usize,
        _: Option<&str>,
    ) -> BackendResult<Read<Page<PaymentRecord>>> {
        self.stub()
    }

    async fn provider_payments(
        &self,
        _: Context,
        _: Option<&str>,
    ) -> BackendResult<Read<Page<PaymentRecord>>> {
        self.stub()
    }
}
