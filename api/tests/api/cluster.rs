//! Tests of the routes in `route/cluster`.

mod inspection;
mod members;
