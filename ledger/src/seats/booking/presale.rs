//! Presales: a code lets those who have it buy before a scheduled sale opens. Every other rule
//! applies.

use crate::model::promos::{Presale, PromoTerms};
use crate::outcome::Rejection;
use crate::seats::event::EventSale;
use crate::seats::payments::pay::wrong;
use crate::states::SaleState;
use crate::time::Timestamp;

impl EventSale {
    /// Whether the event has a presale code, and only the opening time keeps its sale closed.
    pub fn takes_presale_codes(&self, clock: Timestamp) -> bool {
        self.head.state == SaleState::OnSale
            && !self.has_opened(clock)
            && self.promos.codes.iter().any(|promo| promo.terms.is_presale())
    }

    pub(crate) fn active_presale_codes(&self) -> impl Iterator<Item = &PromoTerms> {
        let active = self.promos.codes.iter().filter(|promo| promo.active);
        active.map(|promo| &promo.terms).filter(|terms| terms.is_presale())
    }

    /// Whether a presale code that has not expired lets nobody buy early from `clock` on.
    pub fn has_no_presale_for(&self, code: &PromoTerms, clock: Timestamp) -> bool {
        code.is_presale()
            && code.until.is_none_or(|until| until > clock)
            && self.terms.opens_at <= code.from.max(Some(clock))
    }

    pub(crate) fn presale(&self) -> Option<Presale> {
        let opens_at = self.terms.opens_at?;
        let early = || self.active_presale_codes().filter(|terms| terms.from < Some(opens_at));
        let from = early().filter_map(|terms| terms.from).min()?;
        let until = early().map(|terms| terms.until.unwrap_or(opens_at)).max()?;
        Some(Presale { from, until: until.min(opens_at) })
    }

    /// Refuses a code that could sell out the event while people wait in its queue.
    pub(crate) fn check_fits_queue(
        &self,
        code: &PromoTerms,
        clock: Timestamp,
    ) -> Result<(), Rejection> {
        let is_over = self.has_opened(clock) || code.until.is_some_and(|until| until <= clock);
        if code.is_presale() && code.allocation.is_none() && !is_over {
            return Err(wrong("with a queue, each active presale code needs an allocation"));
        }
        Ok(())
    }
}
