//! Seeds from the real encoders and from existing files.

use std::collections::BTreeMap;
use std::fs;

use boxoffice_ledger::ids::hex_bytes;
use serde_json::{Value, json};

use crate::binary;

/// Valid inputs for all targets, by name.
pub fn seeds() -> anyhow::Result<BTreeMap<&'static str, Vec<Vec<u8>>>> {
    let mut all: BTreeMap<&'static str, Vec<Vec<u8>>> = BTreeMap::new();
    let mut add = |name: &'static str, bytes: Vec<u8>| all.entry(name).or_default().push(bytes);
    for (name, bytes) in boxoffice_raft::testing::fuzz::seeds()
        .into_iter()
        .chain(boxoffice_api::fuzz::seeds())
        .chain(boxoffice_node::testing::fuzz::seeds()?)
    {
        add(name, bytes);
    }
    ledger_seeds().for_each(|(target, _, bytes)| add(target, bytes));
    let root = binary::source_tree();
    for name in ["one-node", "three-nodes"] {
        add("configuration", fs::read(root.join(format!("cluster-config/examples/{name}.toml")))?);
    }

    for query in [
        "evening of tests",
        "zauberfl\u{f6}te\nk\u{f6}ln\nmusic",
        "ac/dc",
        "\u{6771}\u{4eac}",
        "test\ntestville",
    ] {
        add("search_query", query.as_bytes().to_vec());
    }
    add(
        "search_cursor",
        boxoffice_search::Cursor {
            score: 81_263,
            id: 7,
            effort: boxoffice_search::Effort::TypingErrors,
            now_us: 1_790_000_000_000_000,
        }
        .to_string()
        .into_bytes(),
    );
    for plan in plans()? {
        add("plan_import", plan);
    }

    for file in [
        "name,start,venue,city,capacity,price,currency,performers\n\
         Gala,2031-05-01T19:30:00+02:00,Hall,Oslo,500,25.50,NOK,\"A\nB\"\n",
        "sep=;\nTitel;Datum;Beginn;Ende;Venue;Stadt;Land;Capacity;Preis\n\
         Gala;01.05.2031;7:30 PM;01:00;Halle;Bonn;DE;1.200;9,50 EUR\n",
    ] {
        add("listings", file.into());
    }
    Ok(all)
}

/// The inputs that once found a bug in a target: the files in `fuzz/regressions/NAME`.
pub fn regressions(target: &str) -> std::io::Result<Vec<Vec<u8>>> {
    let files = fs::read_dir(binary::source_tree().join("fuzz/regressions").join(target));
    files.into_iter().flatten().map(|file| fs::read(file?.path())).collect()
}

/// The target, scenario and bytes of each seed of the ledger. They are recorded, because only the
/// ledger's unit tests have the scenarios.
pub(super) fn ledger_seeds() -> impl Iterator<Item = (&'static str, &'static str, Vec<u8>)> {
    include_str!("../../../fuzz/ledger-seeds.txt").lines().flat_map(|line| {
        let mut words = line.split(' ');
        let (target, scenario) =
            words.next().zip(words.next()).expect("a line starts with two names");
        let bytes = |hex: &str| {
            (0..hex.len())
                .step_by(2)
                .flat_map(|at| hex_bytes::<1>(&hex[at..at + 2]).expect("two digits"))
                .collect()
        };
        words.map(move |hex| (target, scenario, bytes(hex)))
    })
}

/// Small plans in each format.
fn plans() -> anyhow::Result<Vec<Vec<u8>>> {
    let seat = |number: &str, x: u32| {
        let guid = format!("Main-1-{number}");
        json!({
            "seat_number": number,
            "seat_guid": guid,
            "uuid": number,
            "position": {"x": x, "y": 0},
            "category": "A",
        })
    };
    let row = json!({
        "row_number": "1",
        "uuid": "r",
        "position": {"x": 0, "y": 0},
        "seats": [seat("1", 0), seat("2", 20)],
    });
    let zone = json!({
        "name": "Main",
        "uuid": "z",
        "position": {"x": 0, "y": 0},
        "rows": [row],
        "areas": [],
    });
    let categories = json!([{"name": "A", "color": "#fff"}]);
    let size = json!({"width": 100, "height": 100});
    let pretix = json!({"name": "Small", "categories": categories, "zones": [zone], "size": size});
    let chart: Value =
        serde_json::from_str(include_str!("../../../import/src/tests/charts/seatsio-rows.json"))?;
    let bowls = [
        json!({"bowl": {"capacity": 5000}}),
        json!({"bowl": {"name": "Arena", "capacity": 12_000}}),
    ];
    [pretix, chart].iter().chain(&bowls).map(|plan| Ok(serde_json::to_vec(plan)?)).collect()
}
