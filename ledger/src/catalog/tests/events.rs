//! The doors and deadlines of an event follow its start and its duration.

use super::*;
use crate::command::RefundPolicy;
use crate::feature_level::FeatureLevel;
use crate::model::pricing::{Policy, Tier};
use crate::model::tickets::{Doors, Reentry};

pub(super) fn hours(count: u64) -> Millis {
    Millis::from_mins(count * 60)
}

pub(super) fn hour(number: u64) -> Timestamp {
    Timestamp(0).plus(hours(number))
}

/// A published event that starts at hour 100.
fn published() -> Event {
    published_at(FeatureLevel::newest())
}

pub(super) fn published_at(feature_level: FeatureLevel) -> Event {
    let event = full().event(EventId(1)).cloned().unwrap();
    let mut event = Event { starts_at: hour(100), first_start: Some(hour(100)), ..event };
    if feature_level != FeatureLevel::FIRST {
        event.upgrade_deadlines();
    }
    event
}

#[test]
fn doors_stay_open_until_the_event_ends_unless_the_terms_close_them() {
    let mut event = published();
    assert_eq!(event.doors(), Doors { open: hour(99), close: hour(112) });
    event.set_duration(Some(hours(2)));
    assert_eq!((event.doors().close, event.terms.entry.reentry), (hour(102), Reentry::None));
    event.set_duration(Some(hours(72)));
    assert_eq!((event.doors().close, event.terms.entry.reentry), (hour(172), Reentry::Daily));
    event.terms.entry.doors_after = Some(hours(1));
    event.terms.entry.reentry = Reentry::None;
    event.set_duration(Some(hours(96)));
    assert_eq!(
        (event.doors().close, event.terms.entry.reentry),
        (hour(101), Reentry::None),
        "the organiser's choices stay"
    );
}

#[test]
fn the_ends_of_the_sale_and_of_transfers_move_with_the_start() {
    for (status, until, previous) in
        [(EventStatus::Published, 120, Some(hour(100))), (EventStatus::Draft, 120, None)]
    {
        let mut event = Event { status, sales_end: Some(hour(101)), ..published() };
        event.terms.entry.transfer_until = Some(hour(98));
        event.terms.refunds.until = Some(hour(70));
        event.move_start(hour(150), |_| None);
        assert_eq!(
            (event.sales_end(), event.terms.entry.transfer_until),
            (hour(151), Some(hour(148)))
        );
        assert_eq!(
            (event.terms.refunds.until, event.previous_start),
            (Some(hour(until)), previous)
        );
    }
}

#[test]
fn no_deadline_passes_while_an_event_has_no_date() {
    let policy = RefundPolicy {
        who: RefundWho::Buyer,
        before_start: Some(hours(24)),
        ..RefundPolicy::default()
    };
    let mut event = Event { is_undated: true, sales_end: Some(hour(99)), ..published() };
    let times = [
        event.sales_end(),
        event.over_at(),
        event.doors().open,
        event.refunds_until(&policy).unwrap(),
    ];
    assert!(times.iter().all(|time| *time > hour(1000 * 365 * 24)), "{times:?}");
    assert_eq!(Event { status: EventStatus::Cancelled, ..event.clone() }.over_at(), hour(100));
    event.move_start(hour(200), |_| None);
    assert_eq!(
        (event.is_undated, event.sales_end(), event.refunds_until(&policy)),
        (false, hour(199), Some(hour(176)))
    );
}

#[test]
fn tiers_keep_their_order_across_a_clock_change() {
    let until = |number| Tier { until: Some(hour(number)), ..Tier::new(0, 50) };
    let mut draft = Event { status: EventStatus::Draft, ..published() };
    draft.terms.pricing = vec![Policy::Tiers(vec![until(2), until(3), Tier::new(0, 80)])];
    draft.move_start(hour(124), |time| (time <= hour(3)).then_some(hour(26)));
    assert_eq!(draft.terms.pricing[0].invalid_field(None), None);
}

#[test]
fn scans_count_after_a_delay_but_not_after_a_postponement() {
    for (start, is_postponed, opened) in [(90, false, 89), (106, false, 99), (107, true, 106)] {
        let event = Event { starts_at: hour(start), ..published() };
        assert_eq!(
            (event.is_postponed_from(hour(100)), event.doors_before_delay().open),
            (is_postponed, hour(opened))
        );
    }
    assert!(Event { is_undated: true, ..published() }.is_postponed_from(hour(100)));
}

#[test]
fn published_events_have_their_own_receipt_prefixes_and_keep_them() {
    let mut ledger = full();
    let prefixes = [(71, 0), (72, 0), (71, 1)].map(|(id, version)| {
        let event =
            Event { id: EventId(id), version, status: EventStatus::Published, ..published() };
        let request = Request { id: RequestId(id + 100 * u128::from(version)), fingerprint: 0 };
        assert!(
            apply(
                &mut ledger,
                9,
                &CatalogCommand::PutEvent { request, event, allow_overlap: true }
            )
            .starts_with("stored")
        );
        ledger.event(EventId(id)).unwrap().terms.receipt_prefix
    });
    assert!(prefixes[0] < prefixes[1] && prefixes[0] == prefixes[2], "{prefixes:?}");
}
