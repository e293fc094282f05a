//! A purchase: what one user has of one order. Purchases stay in memory for ever, so they are
//! stored packed, in CBOR, without the fields that an order and its tickets share. Snapshots and
//! the digest use the same bytes.

use alloc::boxed::Box;
use alloc::sync::Arc;
use alloc::vec::Vec;

use minicbor::{CborLen, Decode, Encode};

use crate::codec::{self, CodecError};
use crate::command::OrderRecord;
use crate::ids::{EventId, OrderId, TicketId, UserId};
use crate::model::bundles::BundleOrigin;
use crate::model::orders::{IncludedFee, Receipt, TaxRate, order_of};
use crate::model::plan::{AreaIndex, LevelIndex, SeatIndex};
use crate::model::ticket_types::TypeNumber;
use crate::model::tickets::{TicketOffer, TicketRecord};
use crate::money::Currency;
use crate::states::OrderState;
use crate::time::Timestamp;

/// Where the ids of the order and the event start in a packed purchase. The array and each id have
/// a head of one byte.
const ORDER_AT: usize = 2;
const EVENT_AT: usize = 19;

/// The records of one user about one order.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Purchase {
    /// `None` if another user bought the tickets.
    pub order: Option<OrderRecord>,
    /// The tickets that the user has or had, ascending by id.
    pub tickets: Vec<TicketRecord>,
}

/// The encoding of a purchase. Always valid.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Packed(Box<[u8]>);

/// A purchase from a snapshot.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct Restored {
    pub packed: Packed,
    /// Whether one of its tickets is offered to somebody.
    pub has_offer: bool,
}

#[derive(Encode, Decode, CborLen)]
struct Fields<'a> {
    #[n(0)]
    id: OrderId,
    #[n(1)]
    event: EventId,
    #[n(2)]
    currency: Currency,
    #[n(3)]
    confirmed_at: Timestamp,
    #[n(4)]
    order: Option<OrderFields>,
    #[b(5)]
    tickets: Vec<TicketFields<'a>>,
    #[n(6)]
    bundle: Option<BundleOrigin>,
}

#[derive(Encode, Decode, CborLen)]
struct OrderFields {
    #[n(0)]
    revision: u32,
    #[n(1)]
    total: u64,
    #[n(2)]
    discount: u64,
    #[n(3)]
    refunded: u64,
    #[n(4)]
    receipt: Receipt,
    #[n(5)]
    tickets: u32,
    #[n(6)]
    state: OrderState,
    #[n(7)]
    tax: TaxRate,
    #[n(8)]
    fee: Option<IncludedFee>,
}

#[derive(Encode, Decode, CborLen)]
struct TicketFields<'a> {
    #[n(0)]
    ordinal: u16,
    #[n(1)]
    epoch: u32,
    #[n(2)]
    seat: Option<SeatIndex>,
    #[n(3)]
    area: Option<AreaIndex>,
    /// `None` = that of the previous ticket.
    #[b(4)]
    section: Option<&'a str>,
    #[b(5)]
    row: &'a str,
    #[b(6)]
    seat_name: &'a str,
    #[n(7)]
    level: LevelIndex,
    #[n(8)]
    price: u64,
    #[n(9)]
    void: bool,
    #[n(10)]
    moved: bool,
    #[n(11)]
    offer: Option<TicketOffer>,
    #[n(12)]
    ticket_type: Option<TypeNumber>,
}

impl Purchase {
    pub fn ticket(&self, id: TicketId) -> Option<&TicketRecord> {
        self.tickets.get(self.tickets.binary_search_by_key(&id, |ticket| ticket.id).ok()?)
    }

    /// Inserts or replaces a ticket of this order.
    pub fn put_ticket(&mut self, ticket: TicketRecord) {
        match self.tickets.binary_search_by_key(&ticket.id, |known| known.id) {
            Ok(place) => self.tickets[place] = ticket,
            Err(place) => self.tickets.insert(place, ticket),
        }
    }

    /// `None` if there are no records. All records of an order have the same event, currency,
    /// time and bundle.
    pub fn pack(&self) -> Option<Packed> {
        let (id, event, currency, confirmed_at, bundle) = match (&self.order, self.tickets.first())
        {
            (Some(order), _) => {
                (order.id, order.event, order.currency, order.confirmed_at, &order.bundle)
            }
            (None, ticket) => ticket.map(|ticket| {
                (
                    order_of(ticket.id).0,
                    ticket.event,
                    ticket.currency,
                    ticket.issued_at,
                    &ticket.bundle,
                )
            })?,
        };
        let order = self.order.as_ref().map(
            |&OrderRecord {
                 revision,
                 total,
                 discount,
                 refunded,
                 receipt,
                 tax,
                 tickets,
                 state,
                 fee,
                 ..
             }| OrderFields {
                revision,
                total,
                discount,
                refunded,
                receipt,
                tax,
                tickets,
                state,
                fee,
            },
        );
        let mut previous = "";
        let tickets = self.tickets.iter().map(|ticket| {
            let TicketRecord { epoch, seat, area, level, price, void, moved, ticket_type, .. } =
                *ticket;
            let section = (core::mem::replace(&mut previous, &ticket.section) != ticket.section)
                .then_some(ticket.section.as_str());
            let ordinal = order_of(ticket.id).1;
            let offer = ticket.offer.clone();
            let row = ticket.row.as_str();
            let seat_name = ticket.seat_name.as_str();
            TicketFields {
                ordinal,
                epoch,
                seat,
                area,
                section,
                row,
                seat_name,
                level,
                price,
                void,
                moved,
                offer,
                ticket_type,
            }
        });
        Some(Packed(
            codec::record(&Fields {
                id,
                event,
                currency,
                confirmed_at,
                order,
                tickets: tickets.collect(),
                bundle: bundle.as_deref().cloned(),
            })
            .into(),
        ))
    }
}

impl Packed {
    /// Checks the bytes of a snapshot.
    ///
    /// # Errors
    /// If they are not the encoding of a purchase.
    pub fn read(bytes: &[u8]) -> Result<Restored, CodecError> {
        let fields: Fields<'_> = minicbor::decode(bytes)?;
        if minicbor::len(&fields) != bytes.len() {
            return Err(CodecError::unknown("a field of a purchase"));
        }

        let packed = Self(bytes.into());
        let is_sorted = fields.tickets.is_sorted_by(|left, right| left.ordinal < right.ordinal);
        let has_records = if fields.tickets.is_empty() {
            fields.order.is_some()
        } else {
            order_of(TicketId(fields.id.0)).1 == 0
        };
        if !is_sorted || !has_records || (packed.id(), packed.event()) != (fields.id, fields.event)
        {
            return Err(CodecError::broken("an invalid purchase"));
        }
        let has_offer = fields.tickets.iter().any(|ticket| ticket.offer.is_some());
        Ok(Restored { packed, has_offer })
    }

    pub fn bytes(&self) -> &[u8] {
        &self.0
    }

    /// The order, without unpacking.
    pub fn id(&self) -> OrderId {
        OrderId(self.id_at(ORDER_AT))
    }

    /// The event, without unpacking.
    pub fn event(&self) -> EventId {
        EventId(self.id_at(EVENT_AT))
    }

    fn id_at(&self, start: usize) -> u128 {
        self.0
            .get(start..)
            .and_then(|rest| rest.first_chunk())
            .map_or(0, |bytes| u128::from_be_bytes(*bytes))
    }

    /// The records, which belong to this user.
    pub fn unpack(&self, user: UserId) -> Purchase {
        let Fields { id, event, currency, confirmed_at, order, tickets, bundle } =
            minicbor::decode(&self.0).expect("packed or checked here");
        let bundle = bundle.map(Arc::new);
        let order = order.map(
            |OrderFields {
                 revision,
                 total,
                 discount,
                 refunded,
                 receipt,
                 tax,
                 tickets,
                 state,
                 fee,
             }| {
                OrderRecord {
                    id,
                    revision,
                    user,
                    event,
                    total,
                    discount,
                    refunded,
                    currency,
                    receipt,
                    tax,
                    tickets,
                    confirmed_at,
                    state,
                    bundle: bundle.clone(),
                    new_refund: None,
                    is_quiet: None,
                    fee,
                }
            },
        );
        let mut section = "";
        let tickets = tickets.into_iter().map(|ticket| {
            section = ticket.section.unwrap_or(section);
            TicketRecord {
                id: TicketId::of_order(id, ticket.ordinal),
                epoch: ticket.epoch,
                user,
                event,
                order: id,
                seat: ticket.seat,
                area: ticket.area,
                section: section.into(),
                row: ticket.row.into(),
                seat_name: ticket.seat_name.into(),
                level: ticket.level,
                price: ticket.price,
                currency,
                void: ticket.void,
                issued_at: confirmed_at,
                moved: ticket.moved,
                offer: ticket.offer,
                ticket_type: ticket.ticket_type,
                bundle: bundle.clone(),
                all_dates: None,
            }
        });
        Purchase { order, tickets: tickets.collect() }
    }
}

#[cfg(test)]
mod tests {
    use alloc::format;
    use alloc::string::String;

    use proptest::prelude::*;

    use super::*;

    const USER: UserId = UserId(7);

    /// An order of adjacent seats in a stadium.
    fn purchase(id: OrderId, event: EventId, count: u16) -> Purchase {
        let currency = Currency::parse("EUR").unwrap();
        let confirmed_at = Timestamp(1_790_000_000_000_000);
        let ticket = |ordinal: u16| TicketRecord {
            id: TicketId::of_order(id, ordinal),
            epoch: 1,
            user: USER,
            event,
            order: id,
            seat: Some(SeatIndex(40_000 + u32::from(ordinal))),
            area: None,
            section: "Lower Tier 112".into(),
            row: "23".into(),
            seat_name: format!("{}", 10 + ordinal),
            level: LevelIndex(1),
            price: 12_500,
            currency,
            void: false,
            issued_at: confirmed_at,
            moved: false,
            offer: None,
            ticket_type: None,
            bundle: None,
            all_dates: None,
        };
        let total = 12_500 * u64::from(count);
        let tickets = count.into();
        let state = OrderState::Confirmed;
        let revision = 1;
        let discount = 0;
        let refunded = 0;
        let receipt = Receipt { prefix: 1 << 25, serial: 20_000 };
        let tax = TaxRate(190_000);
        let order = OrderRecord {
            id,
            revision,
            user: USER,
            event,
            total,
            discount,
            refunded,
            currency,
            receipt,
            tax,
            tickets,
            confirmed_at,
            state,
            bundle: None,
            new_refund: None,
            is_quiet: None,
            fee: None,
        };
        Purchase { order: Some(order), tickets: (0..count).map(ticket).collect() }
    }

    #[test]
    fn a_ticket_in_an_order_of_two_or_three_takes_at_most_80_bytes() {
        for count in [2, 3] {
            let packed = purchase(OrderId(1 << 100), EventId(1 << 100), count).pack().unwrap();
            // Allocators round up, and the user's list has an entry for the purchase.
            let bytes = packed.bytes().len().next_multiple_of(16) + size_of::<Packed>();
            assert!(bytes <= 80 * usize::from(count), "{bytes} bytes for {count} tickets");
        }
    }

    proptest! {
        #[test]
        fn a_purchase_unpacks_to_the_records_that_were_packed(
            ids in any::<(u128, u128)>(),
            amounts in proptest::option::of(any::<(u32, [u64; 4])>()),
            tickets in proptest::collection::vec(
                (
                    any::<(u32, Option<u32>, Option<u16>, u16, u64, [bool; 3])>(),
                    "[ab]?",
                    ".{0,30}",
                    proptest::option::of(".{0,9}"),
                ),
                1..6,
            ),
        ) {
            let id = OrderId(ids.0 & !0xffff);
            let event = EventId(ids.1);
            let mut purchase = purchase(id, event, tickets.len() as u16);
            purchase.order = purchase.order.zip(amounts).map(
                |(order, (revision, [total, discount, refunded, serial]))| {
                    let receipt = Receipt { serial, ..order.receipt };
                    let tax = TaxRate(revision);
                    OrderRecord {
                        revision,
                        total,
                        discount,
                        refunded,
                        receipt,
                        state: OrderState::PartiallyRefunded,
                        fee: (total % 2 == 1).then_some(IncludedFee { amount: total, tax }),
                        ..order
                    }
                },
            );
            for (ticket, (numbers, section, row, to)) in purchase.tickets.iter_mut().zip(tickets) {
                let (epoch, seat, area, level, price, [void, moved, is_silent]) = numbers;
                let seat = seat.map(SeatIndex);
                let area = area.map(AreaIndex);
                let level = LevelIndex(level);
                let until = Timestamp(price);
                let offer =
                    to.map(|to: String| TicketOffer { to, until, is_silent, all_dates: None });
                *ticket = TicketRecord {
                    epoch,
                    seat,
                    area,
                    level,
                    price,
                    void,
                    moved,
                    section,
                    row,
                    offer,
                    ..ticket.clone()
                };
            }
            let packed = purchase.pack().unwrap();
            let has_offer = purchase.tickets.iter().any(|ticket| ticket.offer.is_some());
            let restored = Restored { packed: packed.clone(), has_offer };
            prop_assert_eq!(Packed::read(packed.bytes()), Ok(restored));
            prop_assert_eq!(
                (packed.id(), packed.event(), packed.unpack(USER)),
                (id, event, purchase)
            );
        }
    }
}
