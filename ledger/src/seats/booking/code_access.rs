//! Who can use a promo code, and what it opens for them. Holds and the read of a code share this
//! rule, so that a page offers only what a hold can get.

use alloc::vec::Vec;

use super::promo_codes::refused;
use crate::feature_level::FeatureLevel;
use crate::ids::UserId;
use crate::model::bundles::Places;
use crate::model::promos::{AllocationIndex, PromoReason, PromoTerms, Proof};
use crate::model::queue::Identity;
use crate::outcome::Rejection;
use crate::seats::event::EventSale;
use crate::seats::first_level;
use crate::time::Timestamp;

/// Who wants to use a code.
#[derive(Clone, Copy, Debug)]
pub struct CodeUser {
    /// `None` for a visitor who is not yet a guest.
    pub user: Option<UserId>,
    pub proof: Option<Proof>,
    /// Whether staff use it at the box office, where no proof is needed.
    pub is_in_person: bool,
}

/// A code as a buyer who can use it sees it.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct CodeView {
    pub terms: PromoTerms,
    /// Whether it opens the sale early at this time.
    pub is_early: bool,
    /// `None` = no limit.
    pub tickets_left: Option<u32>,
    /// The proofs that the queue accepts, if a hold needs an identity pass.
    pub identities: Option<Vec<Identity>>,
    /// `None` = it buys what is on sale.
    pub allocation: Option<Places>,
}

/// A code that a buyer can use.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Usable {
    pub(super) number: usize,
    pub(super) allocation: Option<AllocationIndex>,
    pub(super) is_presale: bool,
    /// Whether it is a shared code that skips a queue.
    pub(super) needs_pass: bool,
    /// The buyer's proof, if the code needs that kind.
    pub(super) proof: Option<Proof>,
}

impl EventSale {
    /// What a code in its normal form opens. The state of the sale and the queue may still refuse
    /// a hold.
    ///
    /// # Errors
    /// If every hold of this buyer with the code would be refused, even with an identity pass.
    pub fn view_code(
        &self,
        code: &str,
        by: CodeUser,
        clock: Timestamp,
    ) -> Result<CodeView, Rejection> {
        let usable = self.check_code(code, by, clock, FeatureLevel::SECOND)?;
        let (promo, tally) = self.promo(code).ok_or_else(|| refused(PromoReason::Unknown))?;
        let queue = self.active_queue().filter(|_| usable.needs_pass);
        Ok(CodeView {
            terms: promo.terms.clone(),
            is_early: usable.is_presale && self.takes_presale_codes(clock),
            tickets_left: tally.tickets_left(&promo.terms),
            identities: queue.map(|queue| queue.terms().identities.clone()),
            allocation: usable.allocation.and_then(|number| self.free_in_allocation(number)),
        })
    }

    /// Checks everything about a code that does not depend on the choice of seats.
    pub(super) fn check_code(
        &self,
        code: &str,
        by: CodeUser,
        clock: Timestamp,
        feature_level: FeatureLevel,
    ) -> Result<Usable, Rejection> {
        let book = &self.promos;
        let unknown = || refused(PromoReason::Unknown);
        let number = book.number(code).ok_or_else(unknown)?;
        let promo = book.codes.get(number).filter(|promo| promo.active).ok_or_else(unknown)?;
        let terms = &promo.terms;
        let needs_link = terms.is_personal() && !by.is_in_person;
        let skips_queue =
            terms.is_presale() && self.takes_presale_codes(clock) && self.active_queue().is_some();
        let needs_pass = skips_queue && !terms.is_personal() && !by.is_in_person;
        let proof = by.proof.filter(|proof| match proof {
            Proof::Link(_) => needs_link,
            Proof::Pass(..) => needs_pass,
        });

        if let Some(from) = terms.from.filter(|from| clock < *from) {
            let is_member = matches!(proof, Some(Proof::Link(_)));
            return Err(if is_member { Rejection::PromoNotStarted { from } } else { unknown() });
        }
        if terms.until.is_some_and(|until| until <= clock) {
            return Err(refused(PromoReason::Expired));
        }
        if needs_link {
            self.check_member(by.user, proof)?;
        }

        let tally = book.tallies.get(number).copied().unwrap_or_default();
        let is_spent =
            tally.is_spent(terms) && !first_level::checks_spent_codes_late(feature_level);
        if is_spent || tally.has_no_use_left(terms) {
            return Err(refused(PromoReason::UsedUp));
        }
        let by_user = by.user.and_then(|user| book.users.get(&(number as u16, user)));
        let by_person = proof.and_then(|proof| book.persons.get(&(number as u16, proof.person())));
        let own = by_user.max(by_person).copied().unwrap_or(0);
        if terms.per_user_max.is_some_and(|most| own >= most) {
            return Err(refused(PromoReason::AlreadyUsed));
        }
        Ok(Usable {
            number,
            allocation: promo.allocation,
            is_presale: terms.is_presale(),
            needs_pass,
            proof,
        })
    }

    /// Refuses a buyer without a link, and an account whose seats would not count for its member.
    fn check_member(&self, user: Option<UserId>, link: Option<Proof>) -> Result<(), Rejection> {
        let member = link.ok_or_else(|| refused(PromoReason::LinkRequired))?.person();
        let bound =
            user.and_then(|user| self.members.bound_to(user, self.user_count(user).total()));
        if bound.is_some_and(|other| other != member) {
            return Err(refused(PromoReason::OtherMember));
        }
        Ok(())
    }
}
