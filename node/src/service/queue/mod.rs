//! Queues: joining, the draw, and admission.

pub mod draw_worker;
pub mod join_lists_worker;
mod joins;
pub mod joins_worker;
mod metrics;
mod places;
pub mod requests;
pub mod steps_worker;
