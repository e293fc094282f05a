//! Commands and optional fields that no table uses. The corpus freezes what they do here.

use alloc::boxed::Box;

use super::*;
use crate::command::{Organiser, Palette};
use crate::feature_level::FeatureLevel;
use crate::model::orders::{BookingFee, ExchangeTerms, TaxRate};
use crate::model::promos::Presale;
use crate::model::questions::{Per, Question, QuestionId, QuestionKind};
use crate::testing::checks::restore;

fn request(number: u128) -> Request {
    Request { id: RequestId(number << 32), fingerprint: 0 }
}

/// The usual catalog after this command, which must succeed.
fn after(command: &CatalogCommand) -> CatalogLedger {
    let mut ledger = full();
    let outcome = apply_recorded(&mut ledger, Timestamp(99), command, &mut vec![]).outcome;
    assert!(!matches!(outcome, CatalogOutcome::Rejected(_)), "{command:?}: {outcome:?}");
    restore(&ledger)
}

#[test]
fn an_event_keeps_its_optional_fields() {
    let old = full().event(EventId(1)).cloned().unwrap();
    let name = Question {
        id: QuestionId(0),
        label: "Name".into(),
        kind: QuestionKind::Name,
        per: Per::Ticket,
        choices: Vec::new(),
        is_required: true,
        is_active: true,
        first_label: Some("Nmae".into()),
    };
    let until = Some(old.starts_at);
    let exchange = Some(ExchangeTerms { before_start: Millis(0), keep_fixed: 200, until });
    let event = Event {
        organiser: Some(Box::new(Organiser { name: "The club".into(), email: "club@b".into() })),
        palette: Some(Palette::Wine),
        planned_local: Some("2031-05-02T19:30:00".into()),
        questions: Some(vec![name]),
        sales_end: until,
        terms: SaleTerms { exchange, ..old.terms.clone() },
        ..old
    };
    let put =
        CatalogCommand::PutEvent { request: request(1), event: event.clone(), allow_overlap: true };
    let optional = |event: &Event| {
        let Event { organiser, palette, planned_local, questions, sales_end, .. } = event.clone();
        (organiser, palette, planned_local, questions, sales_end, event.terms.exchange)
    };
    assert_eq!(optional(after(&put).event(event.id).unwrap()), optional(&event));
}

#[test]
fn an_event_keeps_its_fee_from_the_third_level_on() {
    let mut event = full().event(EventId(1)).cloned().unwrap();
    let fee = Some(BookingFee { fixed: 400, share_bps: 250, tax: Some(TaxRate(190_000)) });
    event.terms.booking_fee = fee;
    let put = CatalogCommand::PutEvent { request: request(1), event, allow_overlap: true };
    assert_eq!(CatalogLedger::needed_level(&put), FeatureLevel::THIRD);
    assert_eq!(after(&put).event(EventId(1)).unwrap().terms.booking_fee, fee);
}

#[test]
fn a_venue_keeps_its_address() {
    let old = full().venue(VenueId(1)).cloned().unwrap();
    let venue = Venue { address: Some("1 Quay Street".into()), ..old };
    let ledger = after(&CatalogCommand::PutVenue { request: request(2), venue: venue.clone() });
    assert_eq!(ledger.venue(venue.id).unwrap().address, venue.address);
}

#[test]
fn a_new_sale_reports_its_presale() {
    let CatalogCommand::Summaries(summaries) =
        tables::commands(&["summary id=1 available=3"], command).remove(0)
    else {
        panic!("a summary")
    };
    let summary = SaleSummary {
        from_price: Some(2_500),
        opens_at: Some(Timestamp(200)),
        presale: Some(Presale { from: Timestamp(100), until: Timestamp(200) }),
        ..summaries[0].clone()
    };
    let event = summary.event;
    after(&CatalogCommand::Provisioned { event, terms: 0, summary: Some(summary.clone()) });
    let ledger = after(&CatalogCommand::Summaries(vec![summary.clone()]));
    assert_eq!(ledger.summary(event), Some(&summary));
}

#[test]
fn the_cursor_of_the_providers_events_is_kept() {
    assert_eq!(after(&CatalogCommand::PaymentCursor("evt_1".into())).payment_cursor(), "evt_1");
}
