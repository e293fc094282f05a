//! Seat maps of the past: the current map, with later changes from the change journal undone.
//!
//! Every change includes the previous state of its seats. So a seat's state at an index is the
//! previous state in its first change after that index, or its current state if there is no such
//! change. This holds no matter how far the current map has advanced, provided that the journal has
//! every change that the map has.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use boxoffice_api::backend::{BackendResult, Context, Failure, Freshness, Read, Revision, SeatMap};
use boxoffice_api::bugs;
use boxoffice_cluster_config::ids::GroupId;
use boxoffice_ledger::ids::EventId;
use boxoffice_ledger::model::change::{Change, ChangeId};
use boxoffice_ledger::model::plan::{AreaIndex, SeatIndex};
use boxoffice_ledger::states::SaleState;
use bytes::Bytes;

use crate::changes::journal::{Journal, WHOLE};
use crate::service::Service;
use crate::service::base::input::invalid;

/// Bytes per read of the journal, and the maximum number of reads. An older map is not available.
const READ_BYTES: usize = 1024 * 1024;
const READS_MAX: usize = 64;
/// Changes are published right after they are applied. This is how often that is checked.
const POLL_INTERVAL: Duration = Duration::from_millis(1);

/// The previous states in the first changes after an index.
#[derive(Debug, Default, PartialEq, Eq)]
struct PreviousStates {
    seats: BTreeMap<SeatIndex, u8>,
    areas: BTreeMap<AreaIndex, [u32; 3]>,
    sale: Option<SaleState>,
    /// Previous price and version by level.
    prices: BTreeMap<u16, (u64, u32)>,
}

impl Service {
    /// The map at a revision of the event's group.
    pub async fn seat_map_as_of(
        &self,
        cx: Context,
        id: EventId,
        revision: Revision,
    ) -> BackendResult<Read<SeatMap>> {
        let group = self.event_group(id);
        if revision.group != group.0 {
            return Err(invalid(
                "?as_of",
                "invalid",
                &format!("the seats of this event are in group {group}"),
            ));
        }

        let cx = Context { freshness: Freshness::AtLeast(revision), ..cx };
        let Read { value: mut map, revision: now, age_ms } = self.current_seat_map(cx, id).await?;
        let replica = self.seats(id)?;
        let last = replica.index();
        while !replica.has_published(last) {
            if Instant::now() > cx.deadline {
                return Err(Failure::Overloaded(1_000));
            }
            tokio::time::sleep(POLL_INTERVAL).await;
        }

        let feed = self.feed.clone();
        let applied = now.index;
        let read = move || before(feed.journal(), id, group, revision.index, applied);
        let before = bugs::joined(tokio::task::spawn_blocking(read)).await?;
        let Some(before) = before else { return Err(self.changes_gone(cx, vec![group]).await) };
        undo_changes(&mut map, &before);
        Ok(Read { value: map, revision: Revision { index: revision.index, ..now }, age_ms })
    }
}

/// Reads the journal from an index to its end; `None` when the journal does not go back that far.
fn before(
    journal: &Journal,
    event: EventId,
    group: GroupId,
    index: u64,
    applied: u64,
) -> Option<PreviousStates> {
    if !journal.flush(group) {
        return None;
    }
    let mut found = PreviousStates::default();
    let mut after = ChangeId { group: group.0, index, number: WHOLE };
    for _ in 0..READS_MAX {
        let batch = journal.read(after, applied, READ_BYTES).ok()?;
        for row in &batch.rows {
            row.changes.iter().for_each(|(_, change)| found.note(event, change));
            after.index = row.index;
        }
        if batch.is_end {
            return Some(found);
        }
    }
    None
}

impl PreviousStates {
    fn note(&mut self, event: EventId, change: &Change) {
        match change {
            Change::Seats { event: of, seats, from, .. } if *of == event => {
                for &seat in seats {
                    self.seats.entry(seat).or_insert(from.two_bits());
                }
            }
            Change::Area { event: of, area, before, .. } if *of == event => {
                self.areas.entry(*area).or_insert(*before);
            }
            Change::Sale { event: of, from, .. } if *of == event => {
                self.sale.get_or_insert(*from);
            }
            Change::Price { event: of, level, change } if *of == event => {
                self.prices
                    .entry(level.0)
                    .or_insert((change.from, change.version.saturating_sub(1)));
            }
            _ => {}
        }
    }
}

fn undo_changes(map: &mut SeatMap, before: &PreviousStates) {
    if let Some(state) = before.sale {
        map.state = state;
        map.stage = (state.into(), None);
    }

    // The journal does not say what tiers had left.
    map.tiers.clear();
    for (&level, &(price, version)) in &before.prices {
        map.prices.get_mut(usize::from(level)).into_iter().for_each(|now| *now = price);
        map.price_versions.get_mut(usize::from(level)).into_iter().for_each(|now| *now = version);
    }
    let sections = map.index.plan().sections.len();
    let mut states = map.states.to_vec();
    for (&seat, &state) in &before.seats {
        let at = seat.0 as usize / 4;
        let shift = seat.0 % 4 * 2;
        let (Some(byte), Some(section)) =
            (states.get_mut(at), map.index.place(seat).map(|place| place.section))
        else {
            continue;
        };
        let count = map.counts.get_mut(usize::from(section.0));
        let now = *byte >> shift & 3;
        *byte = *byte & !(3 << shift) | state << shift;
        let Some(count) = count else { continue };
        for (state, by) in [(now, -1), (state, 1)] {
            let figure = [&mut count.available, &mut count.held, &mut count.sold]
                .into_iter()
                .nth(usize::from(state));
            if let Some(figure) = figure {
                *figure = figure.saturating_add_signed(by);
            }
        }
    }
    map.states = Bytes::from(states);
    for (area, &figures) in &before.areas {
        if let Some(count) = map.counts.get_mut(sections + usize::from(area.0)) {
            [count.available, count.held, count.sold] = figures;
        }
    }
}
