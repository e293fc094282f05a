//! Bundles in the catalog. The dates 1, 2 and 3 start at the hours 100, 200 and 7,400, and their
//! doors close twelve hours later. Event 9 is their bundle.

use super::*;
use crate::limits::DATE_BUNDLES_MAX;
use crate::model::bundles::{BundleTerms, Places};
use crate::model::orders::ExchangeTerms;
use crate::model::plan::{AreaIndex, SeatIndex};
use crate::testing::checks::restore;

const HOUR_US: u64 = 3_600_000_000;

type Edit = fn(&mut Event);

fn hour(number: u64) -> Timestamp {
    Timestamp(number * HOUR_US)
}

fn sold(bundle: &mut Event) -> &mut BundleTerms {
    Arc::make_mut(bundle.terms.bundle.as_mut().unwrap())
}

fn set_dates(bundle: &mut Event, dates: &[u128]) {
    sold(bundle).dates = dates.iter().copied().map(EventId).collect();
    sold(bundle).weights = vec![1; dates.len()];
}

fn cancel(event: &mut Event) {
    event.status = EventStatus::Cancelled;
}

#[derive(Default)]
struct House {
    ledger: CatalogLedger,
    now: Timestamp,
    steps: u64,
    /// The events that the last command reported.
    reported: Vec<u128>,
}

impl House {
    fn new() -> Self {
        let mut house = Self::default();
        for line in ["plan hash=1", "plan hash=2", "venue id=1", "venue id=2"] {
            house.run(line);
        }
        for (id, start) in [(1, 100), (2, 200), (3, 7_400)] {
            house.run(&format!("event id={id} status=published starts={}", hour(start).0));
        }
        house
    }

    fn with_bundle(until: u64) -> Self {
        let mut house = Self::new();
        assert_eq!(house.create(|bundle| sold(bundle).until = hour(until)), "stored 9 v1");
        house.run("provisioned id=9");
        house
    }

    fn apply(&mut self, command: &CatalogCommand) -> String {
        let mut changes = vec![];
        let reply = apply_recorded(&mut self.ledger, self.now, command, &mut changes);
        self.ledger.check_invariants().unwrap();
        self.steps += 1;
        self.reported.clear();
        for change in changes {
            if let Change::CatalogEvent { event, .. } = change {
                self.reported.push(event.0);
            }
        }
        words(&reply)
    }

    fn run(&mut self, line: &str) -> String {
        self.apply(&tables::commands(&[line], |line, _| command(line, self.steps))[0])
    }

    fn change(&mut self, id: u128, edit: impl FnOnce(&mut Event)) -> String {
        let mut event = self.ledger.event(EventId(id)).unwrap().clone();
        edit(&mut event);
        let request = Request { id: RequestId(self.steps.into()), fingerprint: 0 };
        self.apply(&CatalogCommand::PutEvent { request, event, allow_overlap: false })
    }

    fn create(&mut self, edit: impl FnOnce(&mut Event)) -> String {
        self.change(2, |event| {
            let places = Places { seats: vec![SeatIndex(6)], areas: vec![(AreaIndex(0), 500)] };
            let dates = [1, 2, 3].map(EventId).to_vec();
            event.terms.bundle = Some(Arc::new(BundleTerms {
                dates,
                places,
                until: hour(100),
                weights: vec![1; 3],
            }));
            event.id = EventId(9);
            event.version = 0;
            edit(event);
        })
    }

    fn bundle(&self) -> &Event {
        self.ledger.event(EventId(9)).unwrap()
    }

    /// The hours of the bundle's start, its end, and the end of its sale.
    fn hours(&self) -> [u64; 3] {
        let bundle = self.bundle();
        [bundle.starts_at, bundle.period().end, bundle.sales_end()].map(|at| at.0 / HOUR_US)
    }
}

#[test]
fn an_invalid_bundle_is_refused() {
    let cases: [(Edit, &str); 17] = [
        (|new| set_dates(new, &[1]), "/bundle/dates"),
        (|new| set_dates(new, &[1, 2, 1]), "/bundle/dates"),
        (|new| set_dates(new, &[1, 2, 9]), "/bundle/dates"),
        (|new| sold(new).weights.clear(), "/bundle/dates"),
        (|new| sold(new).weights.truncate(2), "/bundle/dates"),
        (|new| new.plan = PlanHash([2; 32]), "/bundle/dates"),
        (|new| new.terms.currency = Currency::parse("USD").unwrap(), "/bundle/dates"),
        (|new| sold(new).places = Places::default(), "/bundle/seats"),
        (|new| sold(new).places.seats.push(SeatIndex(7)), "/bundle/seats"),
        (|new| sold(new).places.areas[0].1 = u32::MAX, "/bundle/areas"),
        (|new| sold(new).places.areas.push((AreaIndex(1), 1)), "/bundle/areas"),
        (|new| sold(new).until = hour(0), "/bundle/until"),
        (|new| sold(new).until = hour(113), "/bundle/until"),
        (|new| new.series = Some("league".into()), "/series"),
        (|new| new.terms.refunds.who = RefundWho::Buyer, "/refunds/who"),
        (|new| new.terms.exchange = Some(ExchangeTerms::default()), "/exchange"),
        (|new| new.terms.entry.transfer = false, "/entry"),
    ];
    let mut house = House::new();
    for (at, (edit, pointer)) in cases.into_iter().enumerate() {
        assert_eq!(house.create(edit), format!("malformed {pointer}"), "case {at}");
    }
    assert_eq!(house.create(|new| sold(new).places.areas[0].1 = 501), "stored 9 v1");
}

#[test]
fn a_date_is_published_and_to_come_and_no_bundle() {
    let mut house = House::new();
    house.run(&format!("event id=4 starts={}", hour(300).0));
    house.run("event id=5 status=published");
    house.create(|other| other.id = EventId(6));
    house.now = hour(13);
    for id in [4, 5, 6].map(EventId) {
        assert!(house.ledger.event(id).is_some());
        assert_eq!(house.create(|new| set_dates(new, &[1, id.0])), "malformed /bundle/dates");
    }

    assert_eq!(house.create(|new| new.status = EventStatus::Draft), "stored 9 v1");
    house.change(2, cancel);
    let publish: Edit = |draft| draft.status = EventStatus::Published;
    assert_eq!(house.change(9, publish), "malformed /bundle/dates");
    house.change(9, |draft| set_dates(draft, &[1, 3]));
    assert_eq!(house.change(9, publish), "stored 9 v3");
}

#[test]
fn a_date_has_a_bounded_number_of_bundles() {
    let mut house = House::new();
    for number in 0..DATE_BUNDLES_MAX as u128 {
        house.create(|new| (new.id, new.status) = (EventId(100 + number), EventStatus::Draft));
    }
    assert_eq!(restore(&house.ledger).bundles_of(EventId(2)).count(), DATE_BUNDLES_MAX);
    assert_eq!(house.create(|_| ()), "malformed /bundle/dates");
    assert_eq!(house.change(100, |_| ()), "stored 100 v2");
    house.run("delete id=100");
    assert_eq!(house.create(|_| ()), "stored 9 v1");
}

#[test]
fn after_publishing_only_until_changes_and_not_once_it_has_passed() {
    let mut house = House::with_bundle(100);
    let cases: [(Edit, &str); 8] = [
        (|new| sold(new).dates.reverse(), "frozen /bundle"),
        (|new| sold(new).weights[0] = 2, "frozen /bundle"),
        (|new| sold(new).places.seats.clear(), "frozen /bundle"),
        (|new| new.terms.bundle = None, "frozen /bundle"),
        (|new| new.is_undated = true, "wrong state"),
        (|new| new.move_start(hour(101), |_| None), "wrong state"),
        (|new| sold(new).until = hour(113), "malformed /bundle/until"),
        (|new| sold(new).until = hour(50), "stored 9 v2"),
    ];
    for (edit, expected) in cases {
        assert_eq!(house.change(9, edit), expected);
    }
    house.now = hour(50);
    assert_eq!(house.change(9, |new| sold(new).until = hour(60)), "frozen /bundle/until");
    assert_eq!(house.change(9, cancel), "stored 9 v3");
}

#[test]
fn a_bundle_follows_its_dates_without_a_notice_but_until_never_moves_later() {
    // `until`, the date and its change, and then the bundle's hours.
    let cases: [(u64, u128, Edit, [u64; 3]); 9] = [
        (100, 1, |date| date.starts_at = hour(150), [150, 7_403, 100]),
        (90, 1, |date| date.starts_at = hour(150), [150, 7_403, 90]),
        (90, 2, |date| date.starts_at = hour(50), [50, 7_403, 50]),
        (110, 2, |date| date.starts_at = hour(50), [50, 7_403, 62]),
        (110, 1, |date| date.duration = Some(Millis::from_mins(120)), [100, 7_403, 102]),
        (100, 1, |date| date.starts_at = hour(20_000), [200, 20_003, 100]),
        (100, 1, |date| date.is_undated = true, [200, 7_403, 100]),
        (100, 1, cancel, [200, 7_403, 100]),
        (100, 3, cancel, [100, 203, 100]),
    ];
    for (until, date, edit, hours) in cases {
        let mut house = House::with_bundle(until);
        house.change(date, edit);
        assert_eq!(house.hours(), hours);
        let is_corrected = house.ledger.unprovisioned().any(|id| id.0 == 9);
        assert_eq!(is_corrected, hours[2] != until, "its group gets a new `until`");
        assert_eq!(house.change(9, |new| new.name = "Season".into()), "stored 9 v3");
        house.run("venue id=1 v=1 name=Arena");
        assert_eq!(house.bundle().news, 0);
    }
}

#[test]
fn a_stopped_bundle_stays_stopped_and_lasts_while_a_date_is_unknown() {
    let mut house = House::with_bundle(100);
    house.now = hour(100);
    assert!(!house.bundle().is_past(hour(7_411)) && house.bundle().is_past(hour(7_412)));
    house.change(1, |date| date.is_undated = true);
    assert_eq!(house.hours(), [200, 7_403, 100]);
    assert!(!house.bundle().is_past(hour(100_000)));
    house.change(1, cancel);
    assert!(house.bundle().is_past(hour(7_412)));
}

#[test]
fn a_bundle_waits_with_its_dates_for_a_new_start_and_keeps_until() {
    let mut house = House::with_bundle(100);
    for date in 1..=3 {
        house.change(date, |date| date.is_undated = true);
    }
    house.now = hour(8_000);
    assert!(house.bundle().is_undated);
    assert_eq!(house.change(9, |new| new.name = "Season".into()), "stored 9 v5");
    assert_eq!(house.change(9, |new| new.move_start(hour(9_000), |_| None)), "wrong state");

    house.change(2, |date| date.move_start(hour(9_100), |_| None));
    house.change(1, |date| date.move_start(hour(9_000), |_| None));
    assert_eq!(house.hours(), [9_000, 9_103, 100]);
    assert!(!house.bundle().is_undated);
}

#[test]
fn cancelling_all_dates_cancels_the_bundle() {
    let mut house = House::with_bundle(100);
    house.now = hour(7);
    for date in 1..=3 {
        assert_eq!(house.bundle().status, EventStatus::Published);
        house.change(date, cancel);
    }
    assert_eq!(house.bundle().status, EventStatus::Cancelled);
    assert_eq!(house.bundle().sales_end(), hour(7));
}

#[test]
fn a_date_is_played_once_it_has_started_unless_it_is_cancelled_or_undated() {
    let mut house = House::with_bundle(100);
    let coming = |house: &House, at| {
        let dates = house.ledger.coming_dates(EventId(9), hour(at)).unwrap();
        dates.into_iter().map(|date| date.0).collect::<Vec<_>>()
    };
    assert_eq!(coming(&house, 99), [1, 2, 3]);
    assert_eq!(coming(&house, 200), [3]);
    house.change(1, cancel);
    house.change(2, |date| date.is_undated = true);
    assert_eq!(coming(&house, 8_000), [1, 2]);
    assert_eq!(house.ledger.coming_dates(EventId(1), hour(0)), None);
}

#[test]
fn a_bundle_occupies_no_venue_and_leaves_it_with_its_last_date() {
    let mut house = House::with_bundle(100);
    let between = format!("event id=4 status=published starts={}", hour(300).0);
    assert_eq!(house.run(&between), "stored 4 v1");
    for (date, venue) in [(1, 1), (2, 1), (3, 2)] {
        house.change(date, |date| date.venue = VenueId(2));
        assert_eq!(house.bundle().venue, VenueId(venue));
    }
}

#[test]
fn changes_are_reported_for_the_pages_that_show_them() {
    let mut house = House::with_bundle(100);
    house.change(2, |date| date.name = "Derby".into());
    assert_eq!(house.reported, [2, 1, 2, 3, 9]);
    house.change(9, |bundle| bundle.name = "Season".into());
    assert_eq!(house.reported, [9, 1, 2, 3]);
    for (available, count) in [(5, 4), (4, 1), (0, 4)] {
        house.run(&format!("summary id=9 available={available}"));
        assert_eq!(house.reported.len(), count, "{available} available");
    }
}
