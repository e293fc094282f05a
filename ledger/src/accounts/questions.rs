//! Stores what buyers and the recipients of tickets answered. Answers go with their account when it
//! is erased or forgotten. Otherwise a review deletes them: after their hold has lapsed, or long
//! after their event.

use alloc::format;
use alloc::string::String;
use alloc::sync::Arc;
use alloc::vec::Vec;

use super::second_level::answered_tickets_max;
use super::{ANSWERS, AccountLedger, REVIEWS_MAX, check};
use crate::digest::{Accumulator, hash_record};
use crate::feature_level::FeatureLevel;
use crate::ids::{OrderId, Request, UserId};
use crate::model::questions::{
    ANSWER_CHARS_MAX, ANSWERS_BYTES_MAX, Answer, AnswerSet, AnswersKey, QUESTIONS_MAX,
};
use crate::outcome::{AccountOutcome, Rejection, Reply};
use crate::states::HoldState;

/// Read access.
impl AccountLedger {
    /// `None` if the set was never written, or is deleted.
    pub fn answer_set(&self, key: AnswersKey) -> Option<&AnswerSet> {
        let sets = self.answers.get(&key.user)?;
        sets.binary_search_by_key(&key, |set| set.key).ok().map(|at| &*sets[at])
    }

    /// The answers of one account, by event and occasion.
    pub fn answer_sets_of(&self, user: UserId) -> impl Iterator<Item = &AnswerSet> {
        self.answers.get(&user).into_iter().flat_map(|sets| sets.iter()).map(|set| &**set)
    }

    /// All answers in the group, ordered by their keys.
    pub fn answer_sets(&self) -> impl Iterator<Item = &AnswerSet> {
        self.answers.sorted().into_iter().flat_map(|(_, sets)| sets.iter()).map(|set| &**set)
    }
}

impl AccountLedger {
    pub(super) fn set_answers(
        &mut self,
        request: Request,
        sent: &AnswerSet,
    ) -> Reply<AccountOutcome> {
        let write = request.changes(sent.key.user.slot());
        self.run_once(write, check_size(&sent.answers, self.level), |ledger| {
            ledger.merge_answers(sent)
        })
    }

    fn merge_answers(&mut self, sent: &AnswerSet) -> Result<AccountOutcome, Rejection> {
        let old = self.answer_set(sent.key);
        if old.is_some_and(|old| old.order.is_some() && old.order != sent.order) {
            return Err(Rejection::HoldEnded { state: HoldState::Converted });
        }

        // The sort is stable, so the new text of a field is the one that stays.
        let mut answers = sent.answers.clone();
        answers.extend(old.into_iter().flat_map(|old| &old.answers).cloned());
        answers.sort_by_key(|answer| answer.field);
        answers.dedup_by_key(|answer| answer.field);
        answers.retain(|answer| !answer.text.is_empty());
        answers.shrink_to_fit();
        check_size(&answers, self.level)?;

        let imported = self.remove_answers(sent.key).and_then(|old| old.imported.clone());
        self.store_answers(AnswerSet { key: sent.key, order: sent.order, answers, imported });
        Ok(AccountOutcome::Done)
    }

    pub(super) fn review_answers(
        &mut self,
        ordered: &[(AnswersKey, OrderId)],
        unneeded: &[AnswersKey],
    ) -> Result<AccountOutcome, Rejection> {
        if ordered.len() + unneeded.len() > REVIEWS_MAX {
            return Err(check::malformed("", "too many answers"));
        }
        for &(key, order) in ordered {
            if let Some(old) = self.remove_answers(key) {
                self.store_answers(AnswerSet { order: Some(order), ..Arc::unwrap_or_clone(old) });
            }
        }
        for &key in unneeded {
            self.remove_answers(key);
        }
        Ok(AccountOutcome::Done)
    }

    /// Returns `false`, and stores nothing, if the key has answers already.
    pub(super) fn store_answers(&mut self, set: AnswerSet) -> bool {
        let sets = Arc::make_mut(self.answers.get_or_insert_with(set.key.user, Arc::default));
        let Err(at) = sets.binary_search_by_key(&set.key, |other| other.key) else { return false };
        self.digest.add(hash_record(ANSWERS, &set));
        sets.insert(at, Arc::new(set));
        true
    }

    pub(super) fn remove_answers(&mut self, key: AnswersKey) -> Option<Arc<AnswerSet>> {
        let sets = self.answers.get_mut(&key.user)?;
        let at = sets.binary_search_by_key(&key, |set| set.key).ok()?;
        let old = Arc::make_mut(sets).remove(at);
        if sets.is_empty() {
            self.answers.remove(&key.user);
        }
        self.digest.remove(hash_record(ANSWERS, &*old));
        Some(old)
    }

    pub(super) fn remove_answers_of(&mut self, user: UserId) {
        for key in Vec::from_iter(self.answer_sets_of(user).map(|set| set.key)) {
            self.remove_answers(key);
        }
    }

    /// Checks all answers, and adds them to the digest.
    pub(super) fn check_answers(&self, digest: &mut Accumulator) -> Result<(), String> {
        for set in self.answer_sets() {
            digest.add(hash_record(ANSWERS, set));
            if self.is_erased(set.key.user) {
                return Err(format!("the erased account {} has answers", set.key.user));
            }
            if check_size(&set.answers, self.level).is_err() {
                return Err(format!("answers of the account {} are too large", set.key.user));
            }
        }
        Ok(())
    }
}

pub(super) fn check_size(answers: &[Answer], level: FeatureLevel) -> Result<(), Rejection> {
    let fits = |Answer { field, text }: &Answer| {
        usize::from(field.question.0) < QUESTIONS_MAX
            && field.ticket.is_none_or(|ticket| u32::from(ticket) < answered_tickets_max(level))
            && text.chars().count() <= ANSWER_CHARS_MAX
    };
    let bytes: usize = answers.iter().map(|answer| answer.text.len()).sum();
    if bytes <= ANSWERS_BYTES_MAX && answers.iter().all(fits) {
        return Ok(());
    }
    let detail = format!(
        "shorten the answers to {ANSWER_CHARS_MAX} characters each, and {ANSWERS_BYTES_MAX} bytes \
         together"
    );
    Err(check::malformed("/tickets", &detail))
}
