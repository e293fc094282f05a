//! Tests of the routes in `route/accounts`.

mod denied;
mod guests;
mod identity;
mod personal_data;
mod step_up;
