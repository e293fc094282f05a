//! Tests of the rule of feature level 1 for deadlines. All other tests use the newest level.

use super::events::{hour, hours, published_at};
use super::*;
use crate::command::{Deadline, RefundPolicy};
use crate::feature_level::FeatureLevel;

#[test]
fn a_fixed_deadline_for_refunds_only_moves_forward() {
    let relative = RefundPolicy {
        who: RefundWho::Buyer,
        before_start: Some(hours(24)),
        ..RefundPolicy::default()
    };
    let fixed = RefundPolicy { until: Some(hour(70)), ..relative };
    let mut event = published_at(FeatureLevel::FIRST);
    for (start, deadlines) in [(100, (76, 70)), (2260, (2236, 70)), (90, (66, 60))] {
        event.move_start(hour(start), |_| None);
        assert_eq!(
            (event.refunds_until(&relative), event.refunds_until(&fixed)),
            (Some(hour(deadlines.0)), Some(hour(deadlines.1)))
        );
    }
}

#[test]
fn a_deadline_that_moved_at_the_first_level_survives_a_copy_and_the_upgrade() {
    let mut event = published_at(FeatureLevel::FIRST);
    event.terms.refunds.until = Some(hour(70));
    event.move_start(hour(90), |_| None);
    assert_eq!((event.terms.refunds.until, event.terms.moves), (Some(hour(70)), None));

    let mut copy = Event { status: EventStatus::Draft, ..event.clone() };
    copy.forget_moves();
    event.upgrade_deadlines();
    for mut event in [copy, event] {
        assert_eq!(event.deadline(Deadline::Refunds), Some(hour(60)));
        event.move_start(hour(200), |_| None);
        assert_eq!(event.deadline(Deadline::Refunds), Some(hour(170)));
    }
}
