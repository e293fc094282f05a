//! The options that replace the faults of a seed with one lasting fault.

use boxoffice_tests::sim::fault::Fault;
use boxoffice_tests::sim::options::Options;
use boxoffice_tests::sim::slowdown::Hits;
use clap::builder::{PossibleValuesParser, TypedValueParser};
use clap::{Args, ValueEnum};

#[derive(Args, Clone, Copy, Debug, Default)]
pub struct Lasting {
    /// Keep only this fault, for 40 simulated seconds, and check that sales go on meanwhile.
    #[arg(long, conflicts_with = "planted", value_parser = lasting_faults())]
    fault: Option<Fault>,
    /// The size of that fault: milliseconds, percent of the packets, or Mbit/s. Default: the seed
    /// draws it.
    #[arg(long, requires = "fault")]
    size: Option<f64>,
    /// Whether one node has a fault with a size, or all. Default: the seed draws it.
    #[arg(long, requires = "fault")]
    hits: Option<Hits>,
}

impl Lasting {
    /// Refuses a size that the fault cannot have.
    pub fn check(&self) -> anyhow::Result<()> {
        let has_size = self.fault.and_then(Fault::slowness).is_some();
        anyhow::ensure!(
            has_size || (self.size.is_none() && self.hits.is_none()),
            "this fault has no size: leave out --size and --hits"
        );
        anyhow::ensure!(
            self.size.is_none_or(|size| (0.01..=100_000.0).contains(&size)),
            "--size must be between 0.01 and 100000"
        );
        Ok(())
    }

    /// The parameters of a seed, with these options applied.
    pub fn options(&self, seed: u64, secs: u64) -> Options {
        let mut options = Options::draw(seed, secs);
        if let Some(fault) = self.fault {
            options = options.with_lasting(fault);
        }
        if let Some(slowdown) = &mut options.slowdown {
            slowdown.size = self.size.unwrap_or(slowdown.size);
            slowdown.hits = self.hits.unwrap_or(slowdown.hits);
        }
        options
    }

    /// These options, as on the command line.
    pub fn arguments(&self) -> impl Iterator<Item = String> + use<> {
        let Self { fault, size, hits } = *self;
        let hits = hits.and_then(|hits| hits.to_possible_value());
        let arguments = [
            fault.map(|fault| format!("--fault={}", fault.name())),
            size.map(|size| format!("--size={size}")),
            hits.map(|hits| format!("--hits={}", hits.get_name())),
        ];
        arguments.into_iter().flatten()
    }
}

fn lasting_faults() -> impl TypedValueParser<Value = Fault> {
    let names = Fault::lasting().into_iter().filter_map(|fault| fault.to_possible_value());
    PossibleValuesParser::new(names).try_map(|name: String| Fault::from_str(&name, false))
}
