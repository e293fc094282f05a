//! The records and values of each area, which commands, state machines and other crates share.
//! Nothing here applies a command.

pub mod backup;
pub mod brand;
pub mod bundles;
pub mod change;
pub mod demand;
pub mod gates;
pub mod invalid_field;
pub mod journal;
pub mod language;
pub mod members;
pub mod merkle;
pub mod orders;
pub mod origin;
pub mod plan;
pub mod pricing;
pub mod promos;
pub mod questions;
pub mod queue;
pub mod ticket_types;
pub mod tickets;
pub mod visitors;
pub mod webhooks;
