//! Rows of the change journal: the public changes of one applied entry.

use alloc::vec::Vec;

use minicbor::{CborLen, Decode, Encode};

use super::change::{Change, EventChange};
use crate::codec::{self, CodecError};
use crate::digest::Digest;
use crate::time::Timestamp;

#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct JournalRow {
    #[n(0)]
    pub index: u64,
    /// The entry's wall time.
    #[n(1)]
    pub at: Timestamp,
    /// The public changes of the entry with their numbers within it, ascending.
    #[n(2)]
    pub changes: Vec<(u32, Change)>,
    /// On a checkpoint row: the digest of a state whose changes are all in earlier rows.
    #[n(3)]
    pub digest: Option<Digest>,
}

/// Whether the journal contains this change.
pub fn is_public(change: &Change) -> bool {
    match change {
        Change::Attempt { .. } | Change::Outbox { .. } | Change::Account { .. } => false,
        Change::Joined { .. }
        | Change::Queue { .. }
        | Change::Presale { .. }
        | Change::Archive { .. } => false,
        Change::CatalogVenue { .. } | Change::CatalogPerformer { .. } => false,
        Change::CatalogEvent { what, .. } => {
            !matches!(what, EventChange::Provisioned | EventChange::Figures | EventChange::Related)
        }
        _ => true,
    }
}

pub fn encode_row(row: &JournalRow) -> Vec<u8> {
    codec::record(row)
}

/// Decodes a row. Fails if this build does not know its format.
pub fn decode_row(bytes: &[u8]) -> Result<JournalRow, CodecError> {
    codec::read_record(bytes)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::ids::{EventId, HoldId, OrderId, RefundId, TicketId, UserId};
    use crate::model::change::TicketChange;
    use crate::model::plan::{AreaIndex, SeatIndex};
    use crate::states::{HoldState, OrderState, RefundState, SaleState, SeatState};
    use crate::testing::checks::write_seeds;
    use alloc::vec;

    fn row() -> JournalRow {
        let event = EventId(1 << 100);
        let user = UserId(7);
        let changes = vec![
            Change::Seats {
                event,
                seats: vec![SeatIndex(0), SeatIndex(700)],
                from: SeatState::Pinned,
                state: SeatState::Sold,
            },
            Change::Area {
                event,
                area: AreaIndex(2),
                available: 5,
                held: 1,
                sold: 3,
                before: [6, 0, 3],
            },
            Change::Hold { event, hold: HoldId(5), user, state: HoldState::Converted },
            Change::Order { event, order: OrderId(6 << 16), user, state: OrderState::Confirmed },
            Change::Refund {
                event,
                order: OrderId(6 << 16),
                refund: RefundId(8),
                state: RefundState::Done,
            },
            Change::Ticket { event, ticket: TicketId(9), user, what: TicketChange::Transferred },
            Change::Sale { event, from: SaleState::OnSale, state: SaleState::Paused },
            Change::CatalogEvent { event, what: EventChange::Postponed },
        ];
        assert!(changes.iter().all(is_public));
        JournalRow {
            index: 81_263,
            at: Timestamp(5),
            changes: (0_u32..).step_by(2).zip(changes).collect(),
            digest: None,
        }
    }

    fn check_round_trip(name: &str, row: JournalRow) {
        write_seeds("journal_row", name, vec![encode_row(&row)]);
        assert_eq!(decode_row(&encode_row(&row)), Ok(row));
    }

    #[test]
    fn rows_survive_encoding() {
        let mark = JournalRow { changes: vec![], digest: Some(Digest(1 << 77)), ..row() };
        check_round_trip("row", row());
        check_round_trip("mark", mark);
    }

    #[test]
    fn changes_of_prices_survive_encoding() {
        use crate::model::plan::LevelIndex;
        use crate::model::pricing::{Inputs, Policy, PriceCause, PriceChange, Tier};
        let inputs = Inputs {
            capacity: 9,
            sold: 5,
            sold_before: 4,
            since: Timestamp(7),
            held: 2,
            smoothed_held_before: 1500,
            carry: 0,
        };
        let policy = Policy::Tiers(vec![Tier::new(4, 80), Tier::new(0, 90)]);
        let causes = [
            PriceCause::Demand(inputs),
            PriceCause::TierExhausted { tier: 1, taken: 4 },
            PriceCause::TierReopened { tier: 0, taken: 3 },
            PriceCause::Policy { policy, taken: 4, reason: "slow".into(), price: None },
        ];
        let changes = (1_u32..).zip(causes).map(|(number, cause)| {
            let change = PriceChange {
                version: number,
                at: Timestamp(900),
                from: 80,
                to: 90,
                cause,
                scarcity: None,
                tier_start: None,
            };
            (
                number,
                Change::Price {
                    event: EventId(1 << 100),
                    level: LevelIndex(2),
                    change: change.into(),
                },
            )
        });
        let row = JournalRow { changes: changes.collect(), ..row() };
        assert!(row.changes.iter().all(|(_, change)| is_public(change)));
        check_round_trip("prices", row);
    }

    #[test]
    fn invalid_rows_are_refused() {
        let good = encode_row(&row());
        for cut in 1..good.len() {
            // A truncated row must not decode to the original.
            assert_ne!(decode_row(&good[..cut]), Ok(row()));
        }
        assert!(matches!(decode_row(&[good, vec![0]].concat()), Err(CodecError::Unknown(_))));
    }
}
