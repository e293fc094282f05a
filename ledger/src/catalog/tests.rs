//! Tests of the catalog.

use super::*;
use crate::codec::VERSION;
use crate::command::{BlobChunk, EventStatus, EventViews, RefundWho, SaleTerms};
use crate::ids::{MediaHash, RequestId, UserId};
use crate::model::orders::BookingFee;
use crate::model::plan::encode_plan;
use crate::model::plan::tests::small;
use crate::model::ticket_types::{TicketType, TypePrice};
use crate::money::Currency;
use crate::testing::checks::{
    Fresh, apply_recorded, check_replay, check_round_trips, frames, ledger_after,
};
use crate::testing::tables::{self, Line};
use crate::time::Millis;
use alloc::string::ToString;
use alloc::vec;
use proptest::prelude::*;

mod audited;
mod backups;
mod bundles;
mod demand;
mod events;
mod first_level;
mod members;
mod rare;
mod series_gates;
mod webhooks;

fn plan_chunk(hash: u8) -> CatalogCommand {
    let bytes = encode_plan(&small());
    CatalogCommand::PlanChunk(BlobChunk {
        hash: PlanHash([hash; 32]),
        total: bytes.len() as u32,
        offset: 0,
        bytes,
    })
}

fn numbers(line: &Line<'_>, key: &str, default: &str) -> Vec<u64> {
    let text = line.repeated(key, default);
    text.split(',')
        .filter(|number| !number.is_empty())
        .map(|number| number.parse().unwrap())
        .collect()
}

fn status(line: &Line<'_>) -> EventStatus {
    match line.text("status") {
        None | Some("draft") => EventStatus::Draft,
        Some("published") => EventStatus::Published,
        _ => EventStatus::Cancelled,
    }
}

fn terms(line: &Line<'_>) -> SaleTerms {
    SaleTerms {
        offer_ttl: Some(Millis::from_mins(30)),
        blocked: Vec::new(),
        abandoned_holds_max: 0,
        hold_ttl: Millis::from_secs(line.number("ttl", 480)),
        orphan_rule: true,
        entry: crate::model::tickets::EntryTerms {
            kept_at: line.text("kept").map(|_| Timestamp(line.number("kept", 0))),
            ..Default::default()
        },
        ticket_types: line
            .text("types")
            .map_or_else(Vec::new, |names| names.split(',').map(free_type).collect()),
        version: line.number("terms", 0) as u32,
        booking_fee: line
            .text("fee")
            .map(|_| BookingFee { fixed: line.number("fee", 0), ..BookingFee::default() }),
        ..SaleTerms::new(
            Currency::parse(line.text("currency").unwrap_or("EUR")).unwrap(),
            numbers(line, "prices", "100,200"),
        )
    }
}

fn free_type(name: &str) -> TicketType {
    let name = name.into();
    let price = TypePrice::Fixed(0);
    TicketType {
        name,
        price,
        per_order_max: None,
        is_accompanied: false,
        is_for_companion_seats: None,
        gate_note: String::new(),
        is_active: true,
    }
}

fn event(line: &Line<'_>) -> Event {
    Event {
        id: EventId(line.number("id", 0).into()),
        name: line.repeated("name", "Name"),
        description: line.repeated("description", ""),
        category: line.repeated("category", "concert"),
        venue: VenueId(u128::from(line.number("venue", 1))),
        performers: numbers(line, "performers", "")
            .into_iter()
            .map(|id| PerformerId(u128::from(id)))
            .collect(),
        starts_at: Timestamp(line.number("starts", 5)),
        previous_start: line.text("before").map(|_| Timestamp(line.number("before", 0))),
        sales_end: line.text("end").map(|_| Timestamp(line.number("end", 0))),
        first_start: None,
        news: 0,
        known_start: None,
        announcement: line.repeated("says", ""),
        cancel_reason: line.repeated("reason", ""),
        topics: crate::command::Topics::default(),
        plan: PlanHash([line.number("plan", 1) as u8; 32]),
        terms: terms(line),
        owner: UserId(u128::from(line.number("owner", 1))),
        status: status(line),
        provisioned: true,
        version: line.number("v", 0),
        images: numbers(line, "images", "")
            .into_iter()
            .map(|image| MediaHash([image as u8; 32]))
            .collect(),
        duration: line.text("lasts").map(|_| Millis(line.number("lasts", 0))),
        organiser: None,
        palette: None,
        min_age: line.text("age").map(|_| line.number("age", 0) as u8),
        delivered_terms: 0,
        series: line.text("series").map(Into::into),
        is_undated: line.text("undated").is_some(),
        past_zones: Vec::new(),
        planned_local: None,
        last_doors_close: None,
        questions: None,
    }
}

fn command(line: &Line<'_>, step: u64) -> CatalogCommand {
    let id = u128::from(line.number("id", 0));
    let number = u128::from(line.number("r", 1000 + step));
    let request = Request { id: RequestId(number), fingerprint: line.number("fingerprint", 1) };
    let version = line.number("v", 0);
    let name = line.repeated("name", "Name");
    let hash = |key: &str, default| PlanHash([line.number(key, default) as u8; 32]);
    let summary = |event| SaleSummary {
        event: EventId(event),
        available: line.number("available", 0) as u32,
        from_price: None,
        sold: line.number("sold", 0) as u32,
        held: 0,
        capacity: 10,
        seats: 10,
        state: crate::states::SaleState::OnSale,
        opens_at: None,
        has_queue: false,
        prices: vec![100],
        has_dynamic_pricing: false,
        presale: None,
        from_bundles: Some(line.number("bundled", 0) as u32).filter(|count| *count > 0),
        lent: line.text("lent").map(|_| crate::command::Lent {
            count: line.number("lent", 0) as u32,
            bundle: EventId(9),
        }),
    };
    match line.verb {
        "plan" => plan_chunk(line.number("hash", 1) as u8),
        "venue" => {
            let plan = line.text("plan").map(|_| hash("plan", 1));
            let word = |key, default| line.repeated(key, default);
            let city = word("city", "Berlin");
            let country = word("country", "DE");
            let time_zone = word("zone", "Europe/Berlin");
            let venue = Venue {
                id: VenueId(id),
                name,
                city,
                country,
                time_zone,
                plan,
                capacity: 99,
                version,
                address: None,
            };
            CatalogCommand::PutVenue { request, venue }
        }
        "performer" => {
            let performer =
                Performer { id: PerformerId(id), name, genre: line.repeated("genre", ""), version };
            CatalogCommand::PutPerformer { request, performer }
        }
        "event" => CatalogCommand::PutEvent {
            request,
            event: event(line),
            allow_overlap: line.text("insists").is_some(),
        },
        "provisioned" => CatalogCommand::Provisioned {
            event: EventId(id),
            terms: line.number("terms", 0) as u32,
            summary: line.text("available").map(|_| summary(id)),
        },
        "brand" => CatalogCommand::ChangeBrand {
            request,
            brand: BrandRecord {
                color: Some([line.number("grey", 0) as u8; 3]).filter(|color| color[0] > 0),
                logo: vec![7; line.number("logo", 0) as usize],
                name: Some(line.repeated("name", "0")).filter(|name| name != "0"),
            },
            sets_color: line.text("grey").is_some(),
            sets_logo: line.text("logo").is_some(),
            sets_name: line.text("name").is_some(),
        },
        "rotate-key" => CatalogCommand::RotateKey {
            request,
            overlap: crate::time::Millis::from_secs(line.number("overlap_s", 900)),
        },
        "gate" => series_gates::command_of(line, request),
        "delete" => CatalogCommand::DeleteEvent { request, event: EventId(id) },
        "export" => {
            let event = line.text("house").is_none().then_some(EventId(id));
            CatalogCommand::Exported { request, event, what: "door list".into() }
        }
        "told" => {
            CatalogCommand::MarkNotified { event: EventId(id), news: line.number("news", 0) as u32 }
        }
        "summary" => CatalogCommand::Summaries(vec![summary(id)]),
        "summaries" => CatalogCommand::Summaries(
            (0..line.number("count", 0)).map(|id| summary(u128::from(id))).collect(),
        ),
        "views" => {
            let marks = (line.number("first", 0) as u32..).take(line.number("count", 1) as usize);
            CatalogCommand::Views(vec![EventViews {
                event: EventId(id),
                visitors: marks.collect(),
            }])
        }
        "pulse" => CatalogCommand::Pulse,
        other => panic!("no verb {other}"),
    }
}

fn words(reply: &Reply<CatalogOutcome>) -> String {
    let again = if reply.replayed { "again " } else { "" };
    let outcome = match &reply.outcome {
        CatalogOutcome::Done => "done".to_string(),
        CatalogOutcome::Stored { id, version } => format!("stored {id} v{version}"),
        CatalogOutcome::Rejected(rejection) => tables::refusal(rejection),
    };
    format!("{again}{outcome}")
}

fn run_line((ledger, step): &mut (CatalogLedger, u64), line: &Line<'_>) -> String {
    let id = u128::from(line.number("id", 0));
    match line.verb {
        "show-brand" => {
            let loaded = crate::testing::checks::restore(&*ledger);
            return loaded.brand().map_or("none".into(), |brand| {
                let grey = brand.color.unwrap_or_default()[0];
                let name = brand.name.as_deref().unwrap_or("0");
                format!("grey {grey} logo {} name {name}", brand.logo.len())
            });
        }
        "epochs" => {
            return ledger
                .signing_epochs(ledger.at())
                .iter()
                .map(|epoch| epoch.number.to_string())
                .collect::<Vec<_>>()
                .join(" ");
        }
        "unprovisioned" => {
            return ledger
                .unprovisioned()
                .map(|event| event.0.to_string())
                .collect::<Vec<_>>()
                .join(" ");
        }
        "show-ranks" => {
            let mut ranks: Vec<_> = ledger
                .events()
                .map(|event| (u64::MAX - ledger.demand(event.id).0, event.id.0))
                .collect();
            ranks.sort_unstable();
            return ranks.into_iter().map(|(_, id)| id.to_string()).collect::<Vec<_>>().join(" ");
        }
        "show-news" => {
            let news = |event: &Event| {
                event.known_start.map(|known| format!("{}:{}:{}", event.id.0, event.news, known.0))
            };
            return ledger.unannounced_events().filter_map(news).collect::<Vec<_>>().join(" ");
        }
        "show-scans" => {
            let event = ledger.event(EventId(line.number("id", 0).into())).unwrap();
            return if event.terms.entry.scans_from.is_some() { "undone" } else { "kept" }.into();
        }
        "show-gates" => return series_gates::show(ledger),
        "show-date" => {
            let now = Timestamp(line.number("hour", 0) * 3_600_000_000);
            let current = SeriesDate::current(&ledger.series_dates("league"), now);
            let ids: Vec<_> = current.iter().map(|id| id.0.to_string()).collect();
            return if ids.is_empty() { "none".into() } else { ids.join(" ") };
        }
        "show-announcement" => return ledger.event(EventId(id)).unwrap().announcement.clone(),
        "show-first-start" => {
            return ledger
                .event(EventId(id))
                .and_then(|event| event.first_start)
                .unwrap()
                .0
                .to_string();
        }
        "show-terms" => {
            return ledger.event(EventId(id)).map_or("none".into(), |event| {
                format!("{} of {}", event.delivered_terms, event.terms.version)
            });
        }
        "show-capacity" => return ledger.venue(VenueId(id)).unwrap().capacity.to_string(),
        "show-available" => {
            return ledger
                .summary(EventId(id))
                .map_or("none".to_string(), |summary| summary.available.to_string());
        }
        _ => {}
    }
    *step += 1;
    let before = ledger.digest();
    let mut changes = vec![];
    let reply = apply_recorded(ledger, Timestamp(*step), &command(line, *step), &mut changes);
    assert_ne!(ledger.digest(), before);
    ledger.check_invariants().unwrap();
    format!("{}{}", words(&reply), tables::changes(&changes))
}

#[test]
fn the_table_of_moves_and_refusals() {
    let table = include_str!("../../tests/tables/catalog.txt");
    assert!(tables::run("catalog.txt", table, || (CatalogLedger::fresh(), 0), run_line) > 80);
}

/// These lines cover all commands. The random tests choose from them.
const LINES: [&str; 14] = [
    "plan hash=1",
    "plan hash=2",
    "venue id=1 plan=1",
    "venue id=1 v=1 name=Hall",
    "venue id=2",
    "performer id=1 genre=band",
    "performer id=1 v=1",
    "event id=1 performers=1",
    "event id=1 v=1 status=published plan=2",
    "event id=2 venue=2 status=published",
    "event id=2 venue=2 v=1 status=cancelled",
    "provisioned id=1",
    "summary id=1 available=7",
    "pulse",
];

/// Events with images and a duration.
const DETAILED: [&str; 3] = [
    "event id=3 images=1,2,3,4,5,6,7,8",
    "event id=3 v=1 images=8 status=published",
    "event id=4 lasts=5400000",
];

/// Corrections, deletions and exports.
const CORRECTIONS: [&str; 9] = [
    "event id=3 v=2 status=published ttl=600 types=Child tax=1900",
    "provisioned id=3 terms=1",
    "event id=3 v=3 status=published ttl=600 types=Child,Senior undated",
    "export id=3",
    "summary id=4 available=3 sold=2",
    "views id=4",
    "provisioned id=4",
    "delete id=4",
    "delete id=1",
];

fn commands() -> Vec<CatalogCommand> {
    tables::commands(&LINES, command)
}

fn all_commands() -> Vec<CatalogCommand> {
    tables::commands(&[&LINES[..], &DETAILED, &CORRECTIONS].concat(), command)
}

fn full() -> CatalogLedger {
    ledger_after(&commands())
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(96))]

    #[test]
    fn random_commands_keep_the_invariants_and_replay_to_the_same_digest(
        steps in proptest::collection::vec(
            (0..all_commands().len(), 0_u64..200, 0_u64..4_000_000_000),
            1..120,
        ),
        cut in 0_usize..120,
    ) {
        let all = all_commands();
        let pick = |(choice, request, _): (usize, u64, u64)| {
            let mut command = all[choice].clone();
            if let CatalogCommand::PutVenue { request: id, .. }
            | CatalogCommand::PutPerformer { request: id, .. }
            | CatalogCommand::PutEvent { request: id, .. }
            | CatalogCommand::DeleteEvent { request: id, .. }
            | CatalogCommand::Exported { request: id, .. } = &mut command
            {
                // Some requests are repeats. If one repeats the id of another command, it is
                // refused.
                *id = Request { id: RequestId(u128::from(request)), fingerprint: choice as u64 };
                if request.is_multiple_of(3) {
                    return audited::asked(command);
                }
            }
            command
        };
        check_replay(steps, cut, |_: &CatalogLedger, _, step| (step.2, pick(step)));
    }
}

#[test]
fn a_clone_is_frozen() {
    let mut ledger = full();
    let frozen = ledger.clone();
    let before = frames(&frozen);
    for command in commands() {
        ledger.apply(Timestamp(99), &command, &mut vec![]);
    }
    assert_eq!(frames(&frozen), before);
    frozen.check_invariants().unwrap();
}

#[test]
fn damage_of_a_snapshot_is_noticed() {
    let good = frames(&full());
    for (number, frame) in good.iter().enumerate() {
        for place in (0..frame.len()).step_by(7) {
            let mut bad = good.clone();
            bad[number][place] ^= 0x20;
            assert!(
                CatalogLedger::read_snapshot(&mut bad.into_iter()).is_err(),
                "frame {number}, byte {place}"
            );
        }
    }
}

#[test]
fn lists_are_in_id_order_and_plans_are_found() {
    let ledger = full();
    let ids: Vec<u128> = ledger.events().map(|event| event.id.0).collect();
    assert_eq!(ids, [1, 2]);
    assert_eq!(ledger.events_after(EventId(1)).map(|event| event.id.0).collect::<Vec<_>>(), [2]);
    assert_eq!(ledger.plan(PlanHash([1; 32])).unwrap().seat_count(), 7);
    assert_eq!(ledger.plan_bytes(PlanHash([1; 32])).as_deref(), Some(&*encode_plan(&small())));
    assert_eq!(
        (
            ledger.plan(PlanHash([9; 32])).is_none(),
            ledger.venues().count(),
            ledger.performers().count()
        ),
        (true, 2, 1)
    );
    assert_eq!(ledger.event(EventId(1)).unwrap().status, EventStatus::Published);
}

#[test]
fn buyers_can_refund_until_the_doors_open_unless_the_terms_have_an_earlier_deadline() {
    let mut event = full().event(EventId(1)).cloned().unwrap();
    event.starts_at = Timestamp(500).plus(event.terms.entry.doors_before);
    event.first_start = None;
    let mut until = |who, deadline: Option<u64>| {
        event.terms.refunds.who = who;
        event.terms.refunds.until = deadline.map(Timestamp);
        event.refunds_until(&event.terms.refunds)
    };
    assert_eq!(until(RefundWho::Buyer, None), Some(Timestamp(500)));
    assert_eq!(until(RefundWho::Buyer, Some(300)), Some(Timestamp(300)));
    assert_eq!(until(RefundWho::Buyer, Some(900)), Some(Timestamp(500)));
    assert_eq!(until(RefundWho::Staff, None), None);
}

/// Applies a command and checks the invariants. Returns the reply as text.
fn apply(ledger: &mut CatalogLedger, at: u64, command: &CatalogCommand) -> String {
    let reply = apply_recorded(ledger, Timestamp(at), command, &mut vec![]);
    ledger.check_invariants().unwrap();
    words(&reply)
}

/// The reply to the last line, by a catalog that remembers 1,000 creations and 1,000 changes.
fn last_reply(lines: impl IntoIterator<Item = String>) -> String {
    let mut ledger = CatalogLedger::with_request_limit(1000);
    let lines: Vec<String> = lines.into_iter().collect();
    let commands = tables::commands(&lines.iter().map(String::as_str).collect::<Vec<_>>(), command);
    let replies: Vec<_> =
        commands.iter().map(|command| ledger.apply(Timestamp(1), command, &mut vec![])).collect();
    ledger.check_invariants().unwrap();
    replies.last().map(words).unwrap_or_default()
}

#[test]
fn full_request_tables_refuse_only_creations() {
    let refused = || (0..10_000).map(|_| "venue id=9 v=1".to_string());
    let created = |count: u64| (1..=count).map(|id| format!("venue id={id}"));
    let line = |text: &str| [text.to_string()];
    assert_eq!(last_reply(refused().chain(line("venue id=1"))), "stored 1 v1");
    assert_eq!(last_reply(refused().chain(created(1000))), "stored 1000 v1");
    assert_eq!(last_reply(created(1001)), "RequestsFull");
    assert_eq!(last_reply(created(1001).chain(line("venue id=7 v=1"))), "stored 7 v2");
    let changed = (1..2000).map(|version| format!("venue id=1 v={version}"));
    assert_eq!(last_reply(created(1).chain(changed)), "stored 1 v2000");
}

#[test]
fn commands_of_a_newer_build_are_unknown_and_garbage_is_broken() {
    assert!(matches!(
        CatalogLedger::decode_command(&[VERSION, 0x81, 0x18, 98]),
        Err(CodecError::Unknown(_))
    ));
    assert!(matches!(CatalogLedger::decode_command(&[VERSION + 1]), Err(CodecError::Unknown(_))));
    for garbage in [&b""[..], b"garbage", &[VERSION], &[VERSION, 0x81], &[VERSION, 0x82, 1, 9]] {
        assert!(
            matches!(CatalogLedger::decode_command(garbage), Err(CodecError::Broken(_))),
            "{garbage:?}"
        );
    }
    assert_eq!(words(&CatalogLedger::malformed("garbage")), "malformed ");
}

#[test]
fn the_catalog_survives_encoding() {
    let stored = CatalogOutcome::Stored { id: 1 << 100, version: 3 };
    let outcomes = [
        CatalogOutcome::Done,
        stored,
        CatalogOutcome::Rejected(Rejection::VersionMismatch { current: 2 }),
    ];
    check_round_trips("basic", &all_commands(), &outcomes, &full());
}
