//! Words that are not separated by spaces, and other spellings of names.

use tempfile::TempDir;

use crate::{EventDoc, Index, NameQuery, Query};

/// Names and cities. The id of an event is its position.
const EVENTS: [(&str, &str); 10] = [
    ("有料配信イベント定期公演 vol.9", ""),
    ("周杰伦演唱会", "上海"),
    ("방탄소년단콘서트", ""),
    ("คอนเสิร์ตใหญ่ประจำปี", ""),
    ("Neujahrskonzert", "München"),
    ("Konzert im Park", "Vienna"),
    ("R.E.M.", ""),
    ("P!nk and Ke$ha", ""),
    ("KMFDM", ""),
    ("Έναρξη", ""),
];

#[test]
fn events_are_found_by_parts_and_other_spellings_of_their_words() {
    let dir = TempDir::new().unwrap();
    let index = Index::open(dir.path()).unwrap();
    let event = |(id, (name, city)): (u128, (&str, &str))| EventDoc {
        id,
        name: name.into(),
        city: city.into(),
        ..EventDoc::default()
    };
    index.apply((0..).zip(EVENTS).map(event).collect(), Vec::new(), 1).unwrap();
    let find = |text: &str| {
        let hits = index.search(&Query { text: text.into(), ..Query::default() }, 9, None).unwrap();
        (hits.hits.iter().map(|hit| hit.id).collect::<Vec<_>>(), hits.is_partial)
    };
    let cases: [(&str, &[u128]); 18] = [
        ("定期公演", &[0]),
        ("ｲﾍﾞﾝﾄ", &[0]),
        ("演唱会", &[1]),
        ("周杰伦 演唱会", &[1]),
        ("会", &[1]),
        ("shanghai", &[1]),
        ("콘서트", &[2]),
        ("ประจำปี", &[3]),
        ("konzert", &[5, 4]),
        ("munich", &[4]),
        ("muenchen", &[4]),
        ("wien", &[5]),
        ("rem", &[6]),
        ("r.e.m.", &[6]),
        ("pink kesha", &[7]),
        ("k.m.f.d.m.", &[8]),
        ("εναρξη", &[9]),
        ("公園", &[]),
    ];
    for (text, expected) in cases {
        assert_eq!(find(text), (expected.to_vec(), false), "{text}");
    }
    assert_eq!(find("metallica park"), (vec![5], true));
}

#[test]
fn events_and_people_are_found_by_the_same_spellings() {
    let lines = include_str!("names.txt").lines().filter(|line| !line.starts_with('#'));
    let cases: Vec<Vec<&str>> = lines.map(|line| line.split(" | ").collect()).collect();
    let dir = TempDir::new().unwrap();
    let index = Index::open(dir.path()).unwrap();
    index
        .replace(
            (0..).zip(&cases).map(|(id, case)| EventDoc {
                id,
                name: case[1].into(),
                ..EventDoc::default()
            }),
            1,
        )
        .unwrap();
    for (id, case) in (0..).zip(&cases) {
        assert_eq!(NameQuery::new(case[0]).matches(&[case[1]]), case[2] != "missed", "{case:?}");
        let hits =
            index.search(&Query { text: case[0].into(), ..Query::default() }, 99, None).unwrap();
        let is_exact = !hits.is_partial
            && hits.hits.iter().any(|hit| hit.id == id && hit.score > u32::MAX.into());
        assert_eq!(is_exact, case[2] == "found", "{case:?}");
    }
}

#[test]
fn the_whole_name_wins_over_a_sooner_and_more_popular_event() {
    let dir = TempDir::new().unwrap();
    let index = Index::open(dir.path()).unwrap();
    for (name, text) in [
        ("Hamlet", "hamlet"),
        ("The Lion King", "lion king"),
        ("Die Zauberflöte", "\"die zauberfloete\""),
    ] {
        let parking = EventDoc {
            id: 1,
            name: format!("{name} Parking Pass"),
            popularity: 9_000,
            ..EventDoc::default()
        };
        let show = EventDoc {
            id: 2,
            name: name.into(),
            starts_at_us: 86_400_000_000,
            ..EventDoc::default()
        };
        index.replace([parking, show], 1).unwrap();
        let hits =
            index.search(&Query { text: text.into(), ..Query::default() }, 9, None).unwrap().hits;
        assert!(hits.iter().map(|hit| hit.id).eq([2, 1]), "{text}");
    }
}
