//! Bundles: the steps between a bundle and its dates, and what staff see of them. A bundle is
//! created and sold like any other event.

mod overview;
pub mod steps_worker;
