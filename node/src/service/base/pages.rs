//! The pages of a list, and their cursors.

use boxoffice_api::backend::{Failure, Page};

use super::input::invalid;

/// A page of `limit` items, from up to `limit + 1` that were read. The cursor is that of the last
/// item.
pub fn page_of<T>(mut items: Vec<T>, limit: usize, cursor: impl Fn(&T) -> String) -> Page<T> {
    let more = items.len() > limit;
    items.truncate(limit);
    let next = if more { items.last().map(cursor) } else { None };
    Page { items, next }
}

/// The error for an invalid cursor.
pub fn bad_cursor() -> Failure {
    invalid("/cursor", "bad_cursor", "use the next_cursor of the previous page, unchanged")
}
