//! The JSON message of a change, for `GET /changes` and webhooks. It depends on the change alone,
//! so every node writes the same bytes.

use boxoffice_ledger::ids::{EventId, HoldId, OrderId, RefundId, TicketId, UserId};
use boxoffice_ledger::model::change::{Change, ChangeId};
use schemars::JsonSchema;
use serde::Serialize;

use super::{Kind, event, kind};
use crate::backend::{ChangeView, Revision};
use crate::http::json::{Named, PriceChangeOut, Rfc3339, Text, seat_state};

/// A change.
#[derive(Serialize, JsonSchema)]
pub struct ChangeOut {
    id: Text<ChangeId>,
    #[serde(rename = "type")]
    #[schemars(with = "Named<Kind>")]
    kind: &'static str,
    created_at: Rfc3339,
    event: Option<Text<EventId>>,
    revision: Text<Revision>,
    data: ChangeData,
}

#[derive(Default, Serialize, JsonSchema)]
struct ChangeData {
    #[serde(skip_serializing_if = "Option::is_none")]
    seats: Option<Vec<u32>>,
    #[serde(skip_serializing_if = "Option::is_none")]
    area: Option<Places>,
    #[serde(skip_serializing_if = "Option::is_none")]
    hold: Option<Text<HoldId>>,
    #[serde(skip_serializing_if = "Option::is_none")]
    order: Option<Text<OrderId>>,
    #[serde(skip_serializing_if = "Option::is_none")]
    refund: Option<Text<RefundId>>,
    #[serde(skip_serializing_if = "Option::is_none")]
    ticket: Option<Text<TicketId>>,
    #[serde(skip_serializing_if = "Option::is_none")]
    state: Option<&'static str>,
    #[serde(skip_serializing_if = "Option::is_none")]
    user: Option<Text<UserId>>,
    #[serde(skip_serializing_if = "Option::is_none")]
    price: Option<PriceChangeOut>,
}

#[derive(Serialize, JsonSchema)]
struct Places {
    index: u16,
    available: u32,
    held: u32,
    sold: u32,
}

impl ChangeData {
    fn new(view: &ChangeView) -> Self {
        match &view.change {
            Change::Sale { state, .. } => Self { state: Some(state.into_str()), ..Self::default() },
            Change::Price { level, change, .. } => Self {
                price: view.currency.map(|currency| PriceChangeOut::new(*level, change, currency)),
                ..Self::default()
            },
            Change::Seats { seats, state, .. } => {
                let seats = seats.iter().map(|seat| seat.0).collect();
                Self { seats: Some(seats), state: Some(seat_state(*state)), ..Self::default() }
            }
            Change::Area { area, available, held, sold, .. } => {
                let places =
                    Places { index: area.0, available: *available, held: *held, sold: *sold };
                Self { area: Some(places), ..Self::default() }
            }
            Change::Hold { hold, user, state, .. } => Self {
                hold: Some(Text(*hold)),
                state: Some(state.into_str()),
                user: Some(Text(*user)),
                ..Self::default()
            },
            Change::Order { order, user, state, .. } => Self {
                order: Some(Text(*order)),
                state: Some(state.into_str()),
                user: Some(Text(*user)),
                ..Self::default()
            },
            Change::Refund { order, refund, .. } => {
                Self { order: Some(Text(*order)), refund: Some(Text(*refund)), ..Self::default() }
            }
            Change::Dispute { order, state, .. } => {
                Self { order: Some(Text(*order)), state: Some(state.into_str()), ..Self::default() }
            }
            Change::Ticket { ticket, user, .. } => {
                Self { ticket: Some(Text(*ticket)), user: Some(Text(*user)), ..Self::default() }
            }
            _ => Self::default(),
        }
    }
}

impl ChangeOut {
    /// The message of a change. `None` for internal changes.
    pub fn new(view: &ChangeView) -> Option<Self> {
        Some(Self {
            id: Text(view.id),
            kind: kind(&view.change)?,
            created_at: Rfc3339(view.at),
            event: event(&view.change).map(Text),
            revision: Text(Revision { incarnation: 0, group: view.id.group, index: view.id.index }),
            data: ChangeData::new(view),
        })
    }
}

/// The message of a change as JSON text. Empty for internal changes.
pub fn message(view: &ChangeView) -> Vec<u8> {
    ChangeOut::new(view).and_then(|out| serde_json::to_vec(&out).ok()).unwrap_or_default()
}

/// A message without data, to test a webhook.
pub fn test_message(id: &str, at: boxoffice_ledger::time::Timestamp) -> Vec<u8> {
    let message = serde_json::json!({
        "id": id,
        "type": TEST_KIND,
        "created_at": Rfc3339(at).to_string(),
        "event": null,
        "data": {},
    });
    message.to_string().into_bytes()
}

/// The message that some changes of a group are no longer available: clients must read its events
/// again.
pub fn gap_message(
    id: &str,
    after: ChangeId,
    next: ChangeId,
    at: boxoffice_ledger::time::Timestamp,
) -> Vec<u8> {
    let data = serde_json::json!({
        "group": after.group,
        "after": after.to_string(),
        "resumed_after": next.to_string(),
    });
    let message = serde_json::json!({
        "id": id,
        "type": GAP_KIND,
        "created_at": Rfc3339(at).to_string(),
        "event": null,
        "data": data,
    });
    message.to_string().into_bytes()
}

/// Type of [`test_message`].
pub const TEST_KIND: &str = "webhook.test";
/// Type of [`gap_message`].
pub const GAP_KIND: &str = "webhook.gap";

#[cfg(test)]
mod tests {
    use super::*;
    use boxoffice_ledger::model::plan::{LevelIndex, SeatIndex};
    use boxoffice_ledger::model::pricing::{PriceCause, PriceChange};
    use boxoffice_ledger::money::Currency;
    use boxoffice_ledger::states::{OrderState, SeatState};
    use boxoffice_ledger::time::Timestamp;

    #[test]
    fn a_message_is_always_the_same_bytes() {
        let change = Change::Seats {
            event: EventId(1),
            seats: vec![SeatIndex(3), SeatIndex(4)],
            from: SeatState::Held,
            state: SeatState::Pinned,
        };
        let id = ChangeId { group: 3, index: 81_263, number: 2 };
        let view = ChangeView { id, at: Timestamp(1_790_000_000_000_001), change, currency: None };
        assert_eq!(
            String::from_utf8(message(&view)).unwrap(),
            concat!(
                r#"{"id":"chg_3_81263_2","type":"seat.held","#,
                r#""created_at":"2026-09-21T14:13:20.000001Z","#,
                r#""event":"evt_00000000000000000000000001","revision":"3:81263","#,
                r#""data":{"seats":[3,4],"state":"held"}}"#
            )
        );

        let order = Change::Order {
            event: EventId(1),
            order: OrderId(5),
            user: UserId(6),
            state: OrderState::Confirmed,
        };
        let order: serde_json::Value =
            serde_json::from_slice(&message(&ChangeView { change: order, ..view })).unwrap();
        assert_eq!(order["data"]["user"], UserId(6).to_string());
    }

    #[test]
    fn amounts_have_a_currency() {
        let change = PriceChange {
            version: 1,
            at: Timestamp(5),
            from: 900,
            to: 950,
            cause: PriceCause::TierExhausted { tier: 1, taken: 2 },
            scarcity: None,
            tier_start: None,
        };
        let change =
            Change::Price { event: EventId(1), level: LevelIndex(0), change: change.into() };
        let id = ChangeId { group: 3, index: 5, number: 0 };
        let view = ChangeView { id, at: Timestamp(5), change, currency: Currency::parse("JPY") };
        let price =
            &serde_json::from_slice::<serde_json::Value>(&message(&view)).unwrap()["data"]["price"];
        assert_eq!((&price["to"], &price["currency"]), (&950.into(), &"JPY".into()));
    }
}
