//! Tests of the routes in `route/catalog`.

mod import;
mod search;
