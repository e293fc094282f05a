//! `boxoffice price simulate`: applies another price policy to recorded sales. The buyers are those of the record, which does not say who
//! would have refused a higher price.

use std::io::Read as _;
use std::path::Path;
use std::process::ExitCode;

use anyhow::{Context as _, bail};
use boxoffice_api::client::read_policy;
use boxoffice_bench::booking::record::Record;
use boxoffice_ledger::model::pricing::{Simulation, simulate};
use boxoffice_ledger::time::Timestamp;
use serde_json::json;

use super::{Output, SimulateArgs};

/// The maximum number of steps of a simulation.
const STEPS_MAX: usize = 1_000_000;

pub fn run(args: &SimulateArgs) -> anyhow::Result<ExitCode> {
    let name = args.file.display();
    let text = std::fs::read_to_string(&args.file).with_context(|| format!("cannot read {name}"))?;
    let record = Record::read(&text).with_context(|| format!("cannot read {name}"))?;
    let policy = read_policy(&bytes(&args.policy)?).with_context(|| format!("cannot read {}", args.policy.display()))?;
    let place = usize::from(args.level);
    let (Some(level), Some(course)) = (record.head.levels.get(place), record.courses.get(place)) else {
        bail!("the record has no price level {place}");
    };
    let price = args.price.unwrap_or(level.price);
    let simulation = simulate(&policy, price, level.capacity, course, STEPS_MAX);
    match args.output {
        Output::Json | Output::Jsonl => print_json(&level.name, policy.into_str(), &simulation),
        Output::Table => print_table(&level.name, policy.into_str(), &simulation),
    }
    Ok(ExitCode::SUCCESS)
}

fn bytes(path: &Path) -> anyhow::Result<Vec<u8>> {
    if path != Path::new("-") {
        return std::fs::read(path).with_context(|| format!("cannot read {}", path.display()));
    }
    let mut bytes = Vec::new();
    std::io::stdin().read_to_end(&mut bytes).context("cannot read the policy from standard input")?;
    Ok(bytes)
}

fn moment(at: Timestamp) -> String {
    let at = i64::try_from(at.0).ok().and_then(|at| jiff::Timestamp::from_microsecond(at).ok());
    at.map(|at| at.to_string()).unwrap_or_default()
}

fn print_json(level: &str, policy: &str, simulation: &Simulation) {
    let prices = simulation.prices.iter().map(|one| json!({"at": moment(one.at), "sold": one.sold, "price": one.price}));
    let (revenue, sold, truncated) = (simulation.revenue, simulation.sold, simulation.truncated);
    let prices: Vec<_> = prices.collect();
    println!("{}", json!({"level": level, "policy": policy, "prices": prices, "revenue": revenue, "sold": sold, "truncated": truncated}));
}

fn print_table(level: &str, policy: &str, simulation: &Simulation) {
    println!("{:<27} {:>8} {:>12}", "from", "sold", "price");
    for one in &simulation.prices {
        println!("{:<27} {:>8} {:>12}", moment(one.at), one.sold, one.price);
    }
    let average = simulation.revenue.checked_div(simulation.sold).unwrap_or(0);
    println!("{level}, {policy}: {} sold for {} in total, {average} on average", simulation.sold, simulation.revenue);
    if simulation.truncated {
        eprintln!("the simulation stopped after {STEPS_MAX} steps; the rest of the record was ignored");
    }
}
