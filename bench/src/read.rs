//! `boxoffice-bench read`: how fast one node serves an event page and its seat map, see
//! [`compare`](super::compare).

use boxoffice_ledger::command::Role;
use clap::Args;
use serde_json::json;

use super::compare::{Bench, CompareArgs};
use super::setup;

/// Arguments.
#[derive(Args, Debug)]
pub struct ReadArgs {
    #[command(flatten)]
    compare: CompareArgs,
    /// Number of seats of the event whose map is read.
    #[arg(
        long,
        default_value_t = 10_000,
        value_parser = clap::value_parser!(u32).range(
            1..=i64::from(crate::seating_plan::SEATS_MAX),
        )
    )]
    seats: u32,
}

/// Runs the benchmark and prints the result.
pub fn run(args: &ReadArgs) -> anyhow::Result<()> {
    let bench = Bench::open(&args.compare)?;
    let staff = bench.cluster.client(Role::Coordinator)?;
    let event = bench.generator.block_on(setup::put_on_sale(&staff, args.seats, 1_000))?;
    // Some seats are held, so that the map is not all zeros.
    for first in (0..args.seats).step_by(97).take(50) {
        bench.generator.block_on(staff.post(
            &format!("/event/{event}/hold"),
            &json!({"seats": [first]}),
            &setup::new_key(),
        ))?;
    }
    bench.compare("event", &format!("/event/{event}"))?;
    bench.compare("seat map", &format!("/event/{event}/seat"))
}
