//! Staff give free places of a bundle back to its dates. The bundle only forgets them here. `steps`
//! then finds that each date lends more than the bundle has.

use alloc::sync::Arc;
use alloc::vec;

use crate::command::BlockAction;
use crate::model::bundles::Places;
use crate::model::plan::AreaIndex;
use crate::outcome::Rejection;
use crate::seats::booking::lifecycle::not_found;
use crate::seats::payments::pay::wrong;
use crate::seats::transaction::Transaction;

impl Transaction<'_> {
    /// Skips what is sold, held, reserved, blocked or set aside.
    pub(super) fn give_back(&mut self, wanted: &Places) -> Result<(), Rejection> {
        self.sale.bundle().ok_or_else(|| not_found("bundle"))?;
        self.sale.check_not_borrowing()?;
        if self.sale.is_bundle_stopped() {
            return Err(wrong("the bundle has stopped, so its free places go back by themselves"));
        }
        let Places { seats, areas } = self.sale.free_among(wanted);
        if seats.is_empty() && areas.is_empty() {
            return Err(wrong("none of these seats and places is free in the bundle"));
        }

        self.remove_from_bundle(&Places { seats: seats.clone(), areas: vec![] });
        self.block(&seats, BlockAction::Kill)?;
        for (area, count) in areas {
            self.set_capacity(area, self.sale.areas[usize::from(area.0)].capacity - count)?;
        }
        Ok(())
    }

    /// Gives up the places of an area that are beyond a bundle's new capacity.
    pub(crate) fn shrink_bundle_to(&mut self, area: AreaIndex, capacity: u32) {
        let Some(book) = &self.sale.bundle_book else { return };
        let surplus = book.head.places.in_area(area).saturating_sub(capacity);
        self.remove_from_bundle(&Places { seats: vec![], areas: vec![(area, surplus)] });
    }

    fn remove_from_bundle(&mut self, places: &Places) {
        self.change_bundle_head(|head| Arc::make_mut(&mut head.places).remove(places));
    }
}
