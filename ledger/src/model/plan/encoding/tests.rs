//! Tests of the encoding of seating plans.

use super::row::PackedRow;
use super::*;
use crate::codec::write_record;
use crate::model::plan::tests::small;
use crate::model::plan::{LevelIndex, Point, Seat, SeatKind};
use alloc::string::ToString;
use alloc::vec;
use proptest::prelude::*;

/// A stadium: sections around a pitch, with seats on arcs.
fn bowl(sections: u32, rows: u32, seats: u32) -> Plan {
    let seat = |section: u32, row: u32, seat: u32| {
        let along = (section * seats + seat) as i32;
        let across = along % 2000 - 1000;
        let radius = 5000 + row as i32 * 80;
        let at = Point { x: across * 50, y: radius - across * across / (2 * radius) };
        Seat {
            name: (seat + 1).to_string(),
            level: LevelIndex((section % 4) as u16),
            at,
            kind: SeatKind::Standard,
        }
    };
    let row = |section, number: u32| Row {
        name: (number + 1).to_string(),
        seats: (0..seats).map(|s| seat(section, number, s)).collect(),
    };
    let level = |number: u32| Level { name: format!("Category {number}"), color: number };
    Plan {
        name: "Bowl".to_string(),
        levels: (0..4).map(level).collect(),
        sections: (0..sections)
            .map(|number| Section {
                name: (100 + number).to_string(),
                rows: (0..rows).map(|r| row(number, r)).collect(),
            })
            .collect(),
        areas: vec![],
        focal: Point { x: 0, y: 0 },
    }
}

#[test]
fn a_small_plan_and_an_empty_one_survive() {
    for plan in [small(), Plan::default()] {
        assert_eq!(decode_plan(&encode_plan(&plan)), Ok(plan));
    }
}

#[test]
fn a_bowl_of_82500_seats_is_small() {
    let plan = bowl(110, 30, 25);
    let bytes = encode_plan(&plan);
    assert_eq!(plan.seat_count(), 82_500);
    assert!(bytes.len() < 260_000, "{} bytes", bytes.len());
    assert_eq!(decode_plan(&bytes), Ok(plan));
}

fn seats() -> impl Strategy<Value = Vec<Seat>> {
    let kinds =
        [SeatKind::Standard, SeatKind::Accessible, SeatKind::Companion, SeatKind::Restricted];
    let seat = (
        "[A-C]{0,1}[0-9]{0,11}",
        0_u16..3,
        any::<i32>(),
        any::<i32>(),
        proptest::sample::select(kinds.to_vec()),
    );
    let odd = proptest::collection::vec(
        seat.prop_map(|(name, level, x, y, kind)| Seat {
            name,
            level: LevelIndex(level),
            at: Point { x, y },
            kind,
        }),
        0..6,
    );
    let counting = ("[A-Z]{0,2}", any::<u32>(), -3_i64..4, 0_u32..30).prop_map(
        |(prefix, first, step, count)| {
            let name = |seat: u32| {
                format!("{prefix}{}", (i64::from(first) + step * i64::from(seat)).unsigned_abs())
            };
            let at = |seat: u32| Point { x: seat as i32 * 50, y: 7 };
            let seat = |seat| Seat {
                name: name(seat),
                level: LevelIndex(0),
                at: at(seat),
                kind: SeatKind::Standard,
            };
            (0..count).map(seat).collect::<Vec<_>>()
        },
    );
    prop_oneof![odd, counting]
}

proptest! {
    #[test]
    fn any_row_survives(rows in proptest::collection::vec(("[A-Z]{0,3}", seats()), 0..6)) {
        let rows: Vec<Row> = rows.into_iter().map(|(name, seats)| Row { name, seats }).collect();
        let plan = Plan {
            sections: vec![Section { name: "S".to_string(), rows }, Section::default()],
            ..small()
        };
        let bytes = encode_plan(&plan);
        prop_assert_eq!(decode_plan(&bytes).unwrap(), plan);
    }

    #[test]
    fn damage_never_panics(position in 0_usize..400, value: u8, cut in 0_usize..400) {
        let mut bytes = encode_plan(&small());
        let length = bytes.len();
        bytes[position % length] = value;
        bytes.truncate(length - cut % length);
        if let Ok(plan) = decode_plan(&bytes) {
            let _ = plan.validate();
        }
    }
}

/// An encoded plan with one section of these rows.
fn of_rows(rows: &[PackedRow]) -> Vec<u8> {
    let no_levels: [Level; 0] = [];
    let no_areas: [Area; 0] = [];
    let sections = [("S", rows)];
    let mut bytes = vec![VERSION];
    write_record(&("", no_levels, sections, no_areas, Point::default()), &mut bytes);
    bytes
}

fn row(change: impl FnOnce(&mut PackedRow)) -> Vec<u8> {
    let mut row = super::row::pack(&small().sections[0].rows[0]);
    change(&mut row);
    of_rows(&[row])
}

#[test]
fn hostile_plans_are_refused_cheaply() {
    // A list that claims far more entries than it has, in each position of a plan.
    let claims =
        |before: &[u8]| [&[VERSION, 0x85, 0x60], before, &[0x9a, 0xff, 0xff, 0xff, 0xff]].concat();
    let many_rows: Vec<PackedRow> = (0..200_001).map(|_| PackedRow::default()).collect();
    let cases = [
        ("levels", claims(&[])),
        ("sections", claims(&[0x80])),
        ("areas", claims(&[0x80, 0x80])),
        ("rows", of_rows(&many_rows)),
        ("seats", row(|row| row.seats = u32::MAX)),
        ("names", row(|row| row.names = vec!["1".to_string()])),
        (
            "numbers",
            row(|row| {
                row.first = 1;
                row.step = -1;
            }),
        ),
        ("long prefix", row(|row| row.prefix = "x".repeat(121))),
        ("long name", row(|row| row.name = "x".repeat(121))),
        ("levels short", row(|row| row.levels = vec![0, 2])),
        ("levels long", row(|row| row.levels = vec![0, u32::MAX])),
        ("levels odd", row(|row| row.levels = vec![0, 3, 1])),
        ("level", row(|row| row.levels = vec![70_000, 3])),
        ("coordinates", row(|row| row.xs = vec![1, 2])),
    ];
    for (what, bytes) in cases {
        assert!(matches!(decode_plan(&bytes), Err(CodecError::Broken(_))), "{what}");
    }

    let longer = [encode_plan(&small()), vec![0]].concat();
    let unknown =
        [longer, vec![VERSION, 0x86, 0x60], vec![VERSION + 1], row(|row| row.kinds = vec![9, 3])];
    assert!(unknown.iter().all(|bytes| matches!(decode_plan(bytes), Err(CodecError::Unknown(_)))));
}

#[test]
fn a_plan_survives_encoding() {
    assert_eq!(decode_plan(&encode_plan(&small())), Ok(small()));
    crate::testing::checks::write_seeds("plan", "small", alloc::vec![encode_plan(&small())]);
}
