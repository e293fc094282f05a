//! Forged and altered codes fail, and printed codes can be read.

use std::collections::BTreeSet;

use boxoffice_cluster_config::file::TicketKeys;
use boxoffice_ledger::command::{Event, EventStatus, SaleTerms, Venue};
use boxoffice_ledger::ids::{EventId, OrderId, PlanHash, Slot, TicketId, UserId, VenueId};
use boxoffice_ledger::model::plan::{
    Area, AreaIndex, Level, LevelIndex, Plan, Point, Row, Seat, SeatIndex, SeatKind, Section,
};
use boxoffice_ledger::model::ticket_types::{TicketType, TypeNumber, TypePrice};
use boxoffice_ledger::model::tickets::{Doors, EntryTerms, TicketRecord};
use boxoffice_ledger::money::Currency;
use boxoffice_ledger::time::Timestamp;

use super::keys::{Keyring, from_keyboard_input};
use super::pass::Pass;
use super::qr::Symbol;
use super::{Printed, base45, font, pdf, svg};
use crate::texts::Texts;
use crate::texts::tests::{assert_no_english, english};

const STARTS: Timestamp = Timestamp(1_814_470_200_000_000);

fn ticket() -> TicketRecord {
    let order = OrderId::for_tickets(1_790_000_000_000, Slot::new(9), 7 << 16);
    TicketRecord {
        id: TicketId::of_order(order, 3),
        epoch: 2,
        user: UserId(1),
        event: EventId::new(1_790_000_000_000, Slot::new(9), 1),
        order,
        seat: Some(SeatIndex(431)),
        area: None,
        section: "Parkett \u{201e}links\u{201c} & <Mitte>".into(),
        row: "12".into(),
        seat_name: "7".into(),
        level: LevelIndex(0),
        price: 12_550,
        currency: Currency::parse("EUR").unwrap(),
        void: false,
        issued_at: Timestamp(5),
        moved: false,
        offer: None,
        ticket_type: None,
        bundle: None,
        all_dates: None,
    }
}

fn pass() -> Pass {
    Pass::of(&ticket(), EntryTerms::default().doors(STARTS, None))
}

fn keyring(signing_epoch: u32, oldest_epoch: u32) -> Keyring {
    Keyring::new(&[42; 32], &TicketKeys { signing_epoch, oldest_epoch }).unwrap()
}

fn event() -> Event {
    Event {
        id: ticket().event,
        name: "Ein Abend mit Dvo\u{159}\u{e1}k, Jan\u{e1}\u{10d}ek und der Tschechischen \
               Philharmonie (\u{97f3}\u{697d})"
            .into(),
        description: String::new(),
        category: "concert".into(),
        venue: VenueId(1),
        performers: vec![],
        starts_at: STARTS,
        previous_start: None,
        sales_end: None,
        first_start: None,
        news: 0,
        known_start: None,
        announcement: String::new(),
        cancel_reason: String::new(),
        topics: boxoffice_ledger::command::Topics::default(),
        duration: None,
        plan: PlanHash([0; 32]),
        terms: SaleTerms {
            per_user_limit: 0,
            abandoned_holds_max: 0,
            ..SaleTerms::new(Currency::parse("EUR").unwrap(), vec![12_550])
        },
        owner: UserId(2),
        status: EventStatus::Published,
        provisioned: true,
        version: 1,
        images: vec![],
        organiser: None,
        palette: None,
        min_age: None,
        delivered_terms: 0,
        series: None,
        is_undated: false,
        past_zones: Vec::new(),
        planned_local: None,
        last_doors_close: None,
        questions: None,
    }
}

/// A child's ticket, and its event, whose prices include a tax of 19%.
pub fn child_ticket() -> (TicketRecord, Event) {
    let mut event = Event { name: "Tosca".into(), ..event() };
    event.terms.ticket_types.push(TicketType {
        name: "Child".into(),
        price: TypePrice::Percent(5_000),
        per_order_max: None,
        is_accompanied: false,
        is_for_companion_seats: None,
        gate_note: String::new(),
        is_active: true,
    });
    (
        TicketRecord {
            section: "Stalls".into(),
            price: 1_190,
            ticket_type: TypeNumber::at(0),
            ..ticket()
        },
        event,
    )
}

pub fn venue() -> Venue {
    Venue {
        id: VenueId(1),
        name: "Elbphilharmonie, Gro\u{df}er Saal".into(),
        city: "Hamburg".into(),
        country: "DE".into(),
        time_zone: "Europe/Berlin".into(),
        plan: None,
        capacity: 900,
        address: None,
        version: 1,
    }
}

/// Thirty curved rows of thirty seats.
fn plan() -> Plan {
    let seat = |row: i32, seat: i32| Seat {
        name: seat.to_string(),
        level: LevelIndex(0),
        at: Point { x: 50 * seat, y: 90 * row + (seat - 15) * (seat - 15) / 4 },
        kind: SeatKind::Standard,
    };
    let rows = (0..30).map(|row| Row {
        name: row.to_string(),
        seats: (0..30).map(|number| seat(row, number)).collect(),
    });
    Plan {
        name: "Hall".into(),
        levels: vec![Level { name: "One".into(), color: 0 }],
        sections: vec![Section { name: "Parkett".into(), rows: rows.collect() }],
        areas: vec![Area {
            name: "Floor".into(),
            capacity: 10,
            level: LevelIndex(0),
            at: Point { x: 700, y: -200 },
        }],
        focal: Point { x: 750, y: -600 },
    }
}

#[test]
fn a_code_has_the_signed_content_and_fits_a_small_symbol() {
    let keys = keyring(1, 1);
    let pass = pass();
    let code = keys.sign(&pass);
    assert_eq!(keys.verify(&code), Some(pass));
    assert_eq!((code.len(), Symbol::of(&code).unwrap().width), (176, 45));
    assert_eq!(
        (pass.not_before, pass.not_after),
        (Timestamp(STARTS.0 - 3_600_000_000), Timestamp(STARTS.0 + 43_200_000_000))
    );
    let standing = TicketRecord { seat: None, area: Some(AreaIndex(3)), ..ticket() };
    assert_eq!(Pass::of(&standing, Doors { open: STARTS, close: STARTS }).place, 1 << 31 | 3);
}

#[test]
fn a_code_with_any_changed_bit_is_invalid() {
    let keys = keyring(1, 1);
    let bytes = base45::decode(&keys.sign(&pass())).unwrap();
    assert_eq!(bytes.len(), 117);
    for bit in 0..bytes.len() * 8 {
        let mut altered = bytes.clone();
        altered[bit / 8] ^= 1 << (bit % 8);
        assert_eq!(keys.verify(&base45::encode(&altered)), None, "bit {bit}");
    }

    for length in [0, 1, 52, 53, 116] {
        assert_eq!(keys.verify(&base45::encode(&bytes[..length])), None);
    }
    let longer = [&bytes[..], &[0, 0]].concat();
    assert_eq!(keys.verify(&base45::encode(&longer)), None);

    for nonsense in [
        "",
        "A",
        "tkt_00000000000000000000000000",
        &"0".repeat(176),
        &"A".repeat(100_000),
        "\u{1f3ab}",
    ] {
        assert_eq!(keys.verify(nonsense), None);
    }
}

#[test]
fn a_code_signed_with_another_key_is_invalid() {
    let own = keyring(1, 1);
    let stranger = Keyring::new(&[43; 32], &TicketKeys::default()).unwrap();
    assert_eq!(own.verify(&stranger.sign(&pass())), None);
    // With the id of our key, but signed with the other one.
    let ours = base45::decode(&own.sign(&pass())).unwrap();
    let theirs = base45::decode(&stranger.sign(&pass())).unwrap();
    let mixed = [&ours[..53], &theirs[53..]].concat();
    assert_eq!(own.verify(&base45::encode(&mixed)), None);
}

#[test]
fn a_code_does_not_depend_on_what_was_signed_before() {
    let keys = keyring(1, 1);
    let transferred = Pass { epoch: 3, ..pass() };
    let reseated = Pass { place: 7, ..pass() };
    let postponed = Pass { not_before: STARTS, ..pass() };
    for pass in [pass(), transferred, reseated, postponed].repeat(2) {
        assert_eq!(keys.sign(&pass), keyring(1, 1).sign(&pass));
    }
}

#[test]
fn keys_change_by_epoch() {
    let first = keyring(1, 1);
    let second = keyring(2, 1);
    let third = keyring(3, 3);
    assert_eq!(
        first.verify(&second.sign(&pass())),
        Some(pass()),
        "codes of the next epoch are accepted in advance"
    );
    assert_eq!(
        second.verify(&first.sign(&pass())),
        Some(pass()),
        "codes of the previous epoch stay valid"
    );
    assert_eq!(third.verify(&second.sign(&pass())), None, "codes of a removed epoch are invalid");
    let ids: BTreeSet<String> = second.public().map(|(id, _)| id).collect();
    assert_eq!((ids.len(), first.public().count(), third.public().count()), (3, 2, 2));
}

/// The dark modules in the path of a drawing.
fn squares(svg: &str) -> (usize, BTreeSet<(usize, usize)>) {
    let side: usize =
        svg.split("viewBox=\"0 0 ").nth(1).unwrap().split(' ').next().unwrap().parse().unwrap();
    let path = svg.rsplit(" d=\"").next().unwrap().split('"').next().unwrap();
    let mut dark = BTreeSet::new();
    for run in path.split('M').skip(1) {
        let (x, rest) = run.split_once(' ').unwrap();
        let (y, rest) = rest.split_once('h').unwrap();
        let length = rest.split_once('v').unwrap().0;
        let x: usize = x.parse().unwrap();
        let y: usize = y.parse().unwrap();
        let length: usize = length.parse().unwrap();
        dark.extend((x..x + length).map(|x| (x, y)));
    }
    (side, dark)
}

#[test]
fn an_independent_reader_reads_the_drawing() {
    let ticket = ticket();
    let event = event();
    let venue = venue();
    let plan = plan();
    let code = keyring(1, 1).sign(&pass());
    let printed = Printed {
        bundle: None,
        name: None,
        receipt: None,
        texts: &english(),
        ticket: &ticket,
        event: &event,
        venue: &venue,
        plan: &plan,
        symbol: &Symbol::of(&code).unwrap(),
        gates: &[],
    };
    let svg = svg::draw(&printed).unwrap();
    assert!(
        svg.contains("Parkett \u{201e}links\u{201c} &#38; &#60;Mitte&#62;, row 12, seat 7")
            && !svg.contains("<Mitte>"),
        "{svg}"
    );
    assert!(
        svg.contains("role=\"img\" aria-labelledby=\"t\"")
            && svg.contains("1 July 2027, 21:30 CEST"),
        "{svg}"
    );

    let (side, dark) = squares(&svg);
    const SCALE: usize = 4;
    let shade = |x: usize, y: usize| if dark.contains(&(x / SCALE, y / SCALE)) { 0 } else { 255 };
    let mut image = rqrr::PreparedImage::prepare_from_greyscale(side * SCALE, side * SCALE, shade);
    let grids = image.detect_grids();
    assert_eq!(grids.len(), 1);
    assert_eq!(grids[0].decode().unwrap().1, code);
}

#[test]
fn the_fonts_have_latin_greek_and_cyrillic_and_replace_other_letters() {
    for font in [&font::PLAIN, &font::BOLD] {
        let mut subset = font::Subset::new(font);
        subset.encode(
            "E\u{266d} F\u{266f} H\u{e0} N\u{1ed9}i \u{3a9}\u{3b4}\u{3ae} \u{427}\u{439} \
             \u{159}\u{2011}\u{200b}\u{3000}\u{20ac}",
        );
        assert!(!subset.has_replacements());
        assert_eq!(subset.encode("\u{97f3}\u{1f3ab}"), subset.encode("\u{fffd}\u{fffd}"));
        assert!(subset.has_replacements());
    }
}

#[test]
fn a_text_keeps_the_typeface_of_the_shop_unless_that_lacks_a_letter() {
    assert_eq!(font::TEXT.for_text("Dvo\u{159}\u{e1}k\n5 \u{20ac}").name, font::TEXT.name);
    assert_eq!(font::TEXT.for_text("Sonata in E\u{266d}").name, font::PLAIN.name);
}

#[test]
fn only_a_seat_has_a_map() {
    let standing = TicketRecord { seat: None, area: Some(AreaIndex(0)), ..ticket() };
    assert!(super::map::around(&plan(), &ticket()).is_some());
    assert!(super::map::around(&plan(), &standing).is_none());
}

#[test]
fn any_name_and_any_place_give_a_small_page() {
    let venue = &venue();
    let plan = &plan();
    let symbol = &Symbol::of(&keyring(1, 1).sign(&pass())).unwrap();
    let standing = |area| TicketRecord { seat: None, area: Some(AreaIndex(area)), ..ticket() };
    for (ticket, name) in [
        (&ticket(), event().name),
        (&standing(0), "\u{1f3ab}\0".into()),
        (&standing(9), "W".repeat(200)),
    ] {
        let page = pdf::draw(
            &[Printed {
                bundle: None,
                name: None,
                receipt: None,
                texts: &english(),
                ticket,
                event: &Event { name, ..event() },
                venue,
                plan,
                symbol,
                gates: &vec!["North stand".into(); 200],
            }],
            &boxoffice_cluster_config::site::Site::default(),
            &crate::brand::Brand::default(),
        )
        .unwrap();
        assert!(
            page.starts_with(b"%PDF-1.7") && page.ends_with(b"%%EOF") && page.len() < 40_000,
            "{}",
            page.len()
        );
    }
}

#[test]
fn a_page_has_the_type_and_the_price_and_no_date_that_is_unknown() {
    let (ticket, event) = child_ticket();
    let venue = venue();
    let plan = plan();
    let page = |texts: &Texts, event: &Event| {
        let printed = Printed {
            bundle: None,
            name: None,
            receipt: None,
            texts,
            ticket: &ticket,
            event,
            venue: &venue,
            plan: &plan,
            symbol: &Symbol::of("code").unwrap(),
            gates: &[],
        };
        [vec![printed.starts()], pdf::type_and_price(&printed), pdf::doors(&printed)]
            .concat()
            .join("\n")
    };
    let dated = page(&english(), &event);
    for words in ["Ticket type: Child", "Price: 11.90 EUR\n", "Doors open: 20:30", "July 2027"] {
        assert!(dated.contains(words), "{words} is missing");
    }

    assert!(!dated.contains("Doors close"), "{dated}");
    let mut closing = event.clone();
    closing.terms.entry.doors_after = Some(boxoffice_ledger::time::Millis::from_mins(180));
    assert!(page(&english(), &closing).contains("Doors close: Friday, 2 July 2027, 00:30"));

    let german = page(&Texts::of("de").unwrap(), &event);
    assert!(
        german.contains("1. Juli 2027, 21:30 Uhr MESZ") && german.contains("Preis: 11,90 \u{20ac}"),
        "{german}"
    );
    assert_no_english(&german);
    let undated = page(&english(), &Event { is_undated: true, ..event });
    assert!(
        undated.contains("to be announced")
            && !undated.contains("July 2027")
            && !undated.contains("Doors open")
    );
}

#[test]
fn a_ticket_from_a_bundle_names_it_instead_of_a_price() {
    let printed = Printed {
        bundle: Some("The Season"),
        name: None,
        receipt: None,
        texts: &english(),
        ticket: &TicketRecord { price: 0, ..ticket() },
        event: &event(),
        venue: &venue(),
        plan: &plan(),
        symbol: &Symbol::of("code").unwrap(),
        gates: &[],
    };
    assert_eq!(pdf::type_and_price(&printed), ["Part of The Season"]);
}

#[test]
fn a_code_is_read_as_scanners_type_it() {
    let keys = keyring(1, 1);
    let code = keys.sign(&pass());
    for text in [
        format!("{code}\r\n"),
        format!("{code}\t"),
        format!("  {code} \n"),
        code.to_lowercase(),
        format!("\u{2}{code}\u{3}"),
    ] {
        assert_eq!(keys.verify(&from_keyboard_input(&text)), Some(pass()), "{text:?}");
    }

    for bad in
        [format!("0{code}"), format!("{code}0"), code[1..].to_owned(), format!("{code}{code}")]
    {
        assert_eq!(keys.verify(&from_keyboard_input(&bad)), None, "{bad:?}");
    }
}

#[test]
fn the_pictures_for_emails_can_be_scanned() {
    let keys = keyring(1, 1);
    // All symbols have the same mask, which must also suit the most regular content.
    let zeros = Pass { event: EventId(0), ticket: TicketId(0), epoch: 0, ..pass() };
    let passes = (0..12).flat_map(|place| [pass(), zeros].map(|pass| Pass { place, ..pass }));
    for pass in passes {
        let code = keys.sign(&pass);
        let png = super::png::draw(&Symbol::of(&code).unwrap()).unwrap();
        let picture = image::load_from_memory(&png).unwrap().into_luma8();
        // At half its size, as on a small screen.
        let side = picture.width() as usize / 2;
        let mut scanned = rqrr::PreparedImage::prepare_from_greyscale(side, side, |x, y| {
            picture.get_pixel(2 * x as u32, 2 * y as u32).0[0]
        });
        assert_eq!(scanned.detect_grids()[0].decode().unwrap().1, code);
    }
}
