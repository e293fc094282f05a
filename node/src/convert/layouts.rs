//! Rewrites single records from the layouts of 0.2.0-dev to those of 0.2.0-rc.1. Each change looks
//! at the record first, so one that has the new layout stays as it is.

use boxoffice_cluster_config::groups::GroupKind;
use boxoffice_ledger::command::Role;
use boxoffice_ledger::feature_level::FeatureLevel;
use boxoffice_ledger::ids::{EventId, HoldId};
use boxoffice_ledger::model::bundles::{DateSet, Places};
use boxoffice_ledger::model::pricing::SaleProgress;
use boxoffice_ledger::model::questions::Occasion;
use boxoffice_ledger::states::SaleState;

use super::fields::Fields;
use super::orders;
use super::records::{self, Record};

/// What records and commands say about the builds that wrote them.
#[derive(Clone, Copy, Default)]
pub struct Signs {
    /// Something that only 0.2.0-dev writes.
    pub has_old: bool,
    /// Something that it cannot read.
    pub has_new: bool,
    /// The highest feature level.
    pub level: FeatureLevel,
}

impl Signs {
    /// Notes a value whose layout has changed, and passes `is_old` on.
    pub fn note(&mut self, is_old: bool) -> bool {
        self.has_old |= is_old;
        self.has_new |= !is_old;
        is_old
    }
}

/// Takes the records of one snapshot or archive file, in their order.
pub struct Rewriter<'a> {
    group: GroupKind,
    signs: &'a mut Signs,
    /// The dates of the last event, if it is a bundle.
    dates: Vec<EventId>,
    is_cancelled: bool,
}

type Change<'a> = fn(&mut Rewriter<'a>, &mut Fields) -> anyhow::Result<()>;

impl<'a> Rewriter<'a> {
    pub fn new(group: GroupKind, signs: &'a mut Signs) -> Self {
        Self { group, signs, dates: Vec::new(), is_cancelled: false }
    }

    pub fn rewrite(&mut self, record: &mut Record) -> anyhow::Result<()> {
        let change: Change<'a> = match (self.group, record.kind) {
            (_, records::HEADER) => Self::header,
            (GroupKind::Catalog, records::CATALOG_EVENT) => Self::catalog_event,
            (GroupKind::Users, records::ACCOUNT) => Self::account,
            (GroupKind::Users, records::ANSWERS) => Self::answers,
            (GroupKind::Events, records::EVENT) => Self::event,
            (GroupKind::Events, records::PRICE_CHANGE) => Self::price_change,
            (GroupKind::Events, records::LOAN) => Self::loan,
            (GroupKind::Events, records::BUNDLE_BOOK) => Self::bundle_book,
            (GroupKind::Events, records::HOLD) => |this, hold| orders::hold(hold, this.signs),
            (GroupKind::Events, records::ORDER) => {
                |this, order| orders::order(order, &this.dates, this.signs)
            }
            (GroupKind::Events, records::REMEMBERED) => {
                |this, remembered| orders::reply(remembered, this.signs)
            }
            _ => return Ok(()),
        };
        let mut fields = Fields::of(&record.bytes)?;
        change(self, &mut fields)?;
        record.bytes = fields.to_bytes();
        Ok(())
    }

    fn header(&mut self, header: &mut Fields) -> anyhow::Result<()> {
        const LEVEL: usize = 4;
        self.signs.level = self.signs.level.max(header.get(LEVEL)?);
        Ok(())
    }

    /// Answers referred to a question by its position, so that becomes its id.
    fn catalog_event(&mut self, event: &mut Fields) -> anyhow::Result<()> {
        const TERMS: usize = 13;
        const QUESTIONS: usize = 31;
        const ID: usize = 6;
        event.edit(TERMS, |terms| self.terms(terms))?;

        let mut questions = event.list(QUESTIONS)?;
        if questions.first().is_some_and(|first| self.signs.note(!first.has(ID))) {
            (0_u8..).zip(&mut questions).for_each(|(id, question)| question.set(ID, id));
            event.set_list(QUESTIONS, &questions);
        }
        Ok(())
    }

    /// Accounts with a password were forgotten too, unless their address was confirmed.
    fn account(&mut self, account: &mut Fields) -> anyhow::Result<()> {
        const ROLE: usize = 4;
        const IDLE: usize = 24;
        if account.has(IDLE) && account.get::<Role>(ROLE)? != Role::Guest {
            self.signs.has_old = true;
            account.clear(IDLE);
        }
        Ok(())
    }

    /// All answers were those of a checkout.
    fn answers(&mut self, set: &mut Fields) -> anyhow::Result<()> {
        const KEY: usize = 0;
        const OCCASION: usize = 2;
        set.edit(KEY, |key| {
            if self.signs.note(!key.is_nested(OCCASION)) {
                key.set(OCCASION, Occasion::Checkout(key.get::<HoldId>(OCCASION)?));
            }
            Ok(())
        })
    }

    fn event(&mut self, event: &mut Fields) -> anyhow::Result<()> {
        const TERMS: usize = 2;
        const STATE: usize = 3;
        self.is_cancelled = event.get::<SaleState>(STATE)? == SaleState::Cancelled;
        event.edit(TERMS, |terms| self.terms(terms))
    }

    /// All dates of a bundle had the same share of its price.
    fn terms(&mut self, terms: &mut Fields) -> anyhow::Result<()> {
        const PROGRESS: usize = 21;
        const BUNDLE: usize = 23;
        const DATES: usize = 0;
        const WEIGHTS: usize = 3;
        self.opening(terms, PROGRESS)?;
        self.dates.clear();
        terms.edit(BUNDLE, |bundle| {
            self.dates = bundle.get(DATES)?;
            if self.signs.note(!bundle.has(WEIGHTS)) {
                bundle.set(WEIGHTS, vec![1_u64; self.dates.len()]);
            }
            Ok(())
        })
    }

    fn price_change(&mut self, record: &mut Fields) -> anyhow::Result<()> {
        const CHANGE: usize = 1;
        const SCARCITY: usize = 5;
        const PROGRESS: usize = 3;
        record.edit(CHANGE, |change| change.edit(SCARCITY, |inputs| self.opening(inputs, PROGRESS)))
    }

    /// The progress of a sale was only the time of its opening.
    fn opening(&mut self, fields: &mut Fields, at: usize) -> anyhow::Result<()> {
        if fields.has(at) && self.signs.note(!fields.is_nested(at)) {
            fields.set(at, SaleProgress::opening(fields.get(at)?));
        }
        Ok(())
    }

    fn loan(&mut self, loan: &mut Fields) -> anyhow::Result<()> {
        const IS_SHORTAGE_REPORTED: usize = 4;
        if self.signs.note(!loan.has(IS_SHORTAGE_REPORTED)) {
            loan.set(IS_SHORTAGE_REPORTED, false);
        }
        Ok(())
    }

    /// A cancelled bundle refunded all dates, played or not. A date only noted whether it had
    /// reduced its loan to the bundle's places.
    fn bundle_book(&mut self, book: &mut Fields) -> anyhow::Result<()> {
        const HEAD: usize = 0;
        const DATES: usize = 1;
        const PLACES: usize = 0;
        const CALLED_OFF: usize = 2;
        const OFFERED: usize = 1;
        const LENT: usize = 2;
        let head = book.nested(HEAD)?;
        if !self.signs.note(!head.has(CALLED_OFF)) {
            return Ok(());
        }

        let called_off = DateSet::at((0..self.dates.len()).filter(|_| self.is_cancelled));
        book.edit(HEAD, |head| {
            head.set(CALLED_OFF, called_off);
            Ok(())
        })?;

        let places = head.get::<Places>(PLACES)?.count();
        let mut dates = book.list(DATES)?;
        for date in &mut dates {
            let offered = date.get::<Option<u32>>(OFFERED)?.unwrap_or(0);
            let is_reduced: bool = date.get(LENT)?;
            date.set(LENT, if is_reduced { offered.min(places) } else { offered });
        }
        book.set_list(DATES, &dates);
        Ok(())
    }
}
