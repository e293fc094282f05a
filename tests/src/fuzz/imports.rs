//! Uploaded files: seating plans of pretix and seats.io, and lists of events and members.

use boxoffice_import::{self, Fix, ImportError, listings as list, members};
use boxoffice_ledger::model::plan::{decode_plan, encode_plan};

/// A seating plan, with and without corrections.
pub fn plan_import(bytes: &[u8]) -> bool {
    let read = |fix| match boxoffice_import::read_plan(bytes, fix) {
        Ok(imported) => {
            let written = encode_plan(&imported.plan);
            assert_eq!(decode_plan(&written).as_ref(), Ok(&imported.plan));
            true
        }
        Err(ImportError::Invalid(problems)) => {
            assert!(problems.total() > 0);
            false
        }
        Err(_) => false,
    };
    let strict = read(Fix::None);
    let mended = read(Fix::Renumber);
    assert!(mended || !strict, "a valid plan needs no corrections");
    mended
}

pub fn listings(bytes: &[u8]) -> bool {
    if let Ok(list) = members::read(bytes.into(), None) {
        let identity = list.proposal().unwrap_or(members::Identity::WholeRow);
        assert_eq!(list.members(identity).len(), list.sheet.rows.len());
    }
    list::read(
        bytes.into(),
        &list::Options { time_zone: Some("Europe/Berlin".into()), ..list::Options::default() },
    )
    .is_ok()
}
