//! Gives the listings of a file the keys of their series.

use std::collections::BTreeMap;

use boxoffice_ledger::catalog::series_problem;

use super::{Listing, slug};

/// Makes a series of the dates that have the same name and venue, as the console does for a run.
/// The node adds those that it has already.
pub fn name_runs(listings: &mut [Listing]) {
    let run = |one: &Listing| format!("{} {} {}", one.name, one.place.name, one.place.city);
    let mut dates = BTreeMap::<String, usize>::new();
    for listing in listings.iter() {
        *dates.entry(slug(&run(listing))).or_default() += 1;
    }
    for listing in listings {
        listing.joins_series = true;
        listing.series = Some(run(listing)).filter(|name| dates[&slug(name)] > 1);
    }
}

/// Replaces the names of series with keys. Names that differ only in case are one series.
pub fn assign_keys(listings: &mut [Listing]) {
    let mut keys = BTreeMap::new();
    for name in listings.iter_mut().filter_map(|listing| listing.series.as_mut()) {
        let key = keys.entry(name.to_lowercase()).or_insert_with(|| key_of(name));
        name.clone_from(key);
    }
}

/// A valid key stays as it is, so that dates can join an existing series.
fn key_of(name: &str) -> String {
    if series_problem(name).is_none() {
        return name.to_owned();
    }
    let plain = slug(name);
    let readable: String = plain.chars().filter(char::is_ascii).take(40).collect();
    format!("{readable}-{}", &blake3::hash(plain.as_bytes()).to_hex()[..12])
}
