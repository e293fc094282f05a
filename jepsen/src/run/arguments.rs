//! The command line of a run, in both directions: options become a [`Plan`], and a plan becomes the
//! command that repeats it.

use std::path::PathBuf;
use std::time::Duration;

use clap::{Args, ValueEnum};

use super::Plan;
use crate::goal::Goal;
use crate::nemesis::Fault;
use crate::nemesis::size::{Fixed, Size, Victims};
use crate::net::Net;
use crate::shard::Groups;
use crate::workload::Workload;

/// The options of `jepsen run`.
#[derive(Args)]
pub struct RunArgs {
    /// The workload.
    #[arg(long, value_enum)]
    pub workload: Workload,
    /// The faults to inject, comma separated.
    #[arg(long, value_enum, value_delimiter = ',')]
    faults: Vec<Fault>,
    /// The size of a fault, such as slow-links=150ms, lossy-links=5% or narrow-links=5mbit.
    /// Default: the seed draws one for each turn.
    #[arg(long, value_name = "FAULT=SIZE", value_parser = fault_and_size)]
    size: Vec<(Fault, Size)>,
    /// The nodes that get the faults with a size. Default: the seed draws that for each turn.
    #[arg(long, value_enum)]
    victims: Option<Victims>,
    /// Duration of the workload, in seconds.
    #[arg(long, default_value = "60", value_parser = seconds)]
    time: Duration,
    /// Go on after that time, until every fault has had its turn.
    #[arg(long)]
    finish_round: bool,
    /// Go on for up to five more minutes, until a count is reached, such as "effects of kill=3".
    #[arg(long, value_name = "NAME=COUNT", value_parser = name_and_count)]
    until: Vec<(String, u64)>,
    /// Go on for up to five more minutes, until one of these anomalies is found.
    #[arg(long, value_name = "NAME")]
    until_anomaly: Vec<String>,
    /// Seed of all random choices.
    #[arg(long, default_value_t = 1)]
    seed: u64,
    /// Number of nodes of each shard.
    #[arg(long, default_value_t = 3, value_parser = clap::value_parser!(u64).range(3..=5))]
    nodes: u64,
    /// Number of shards.
    #[arg(long, default_value_t = 1, value_parser = clap::value_parser!(u64).range(1..=2))]
    shards: u64,
    /// Use production's 13 Raft groups instead of 5.
    #[arg(long)]
    production_groups: bool,
    /// Number of clients.
    #[arg(long, default_value_t = 12, value_parser = clap::value_parser!(u64).range(1..=1000))]
    clients: u64,
    /// Expected rate of completed operations per second without faults. A much slower run is void.
    /// Default: depends on the workload.
    #[arg(long)]
    rate: Option<f64>,
    /// Duration of each fault, in seconds. Default: 4, or 40 with the workload liveness.
    #[arg(long, value_parser = seconds)]
    fault_lasts: Option<Duration>,
    /// Pause between two faults, in seconds.
    #[arg(long, default_value = "4", value_parser = seconds)]
    fault_pause: Duration,
    /// The `boxoffice` binary to test. Default: the one in the directory of this program.
    #[arg(long, env = "BOXOFFICE_BIN")]
    pub binary: Option<PathBuf>,
    /// The network between the nodes.
    #[arg(long, value_enum, default_value = "links")]
    net: Net,
    /// The directory for results, with one folder per run.
    #[arg(long, default_value = "store")]
    pub store: PathBuf,
    /// Additional environment variable of the nodes, such as a planted bug: NAME=VALUE.
    #[arg(long, value_parser = name_and_value)]
    environment: Vec<(String, String)>,
}

impl RunArgs {
    /// The plan for this binary, with its results in the folder `store`.
    pub fn plan(self, binary: PathBuf, store: PathBuf) -> Plan {
        Plan {
            binary,
            store,
            workload: self.workload,
            faults: self.faults,
            fixed: Fixed { sizes: self.size.into_iter().collect(), victims: self.victims },
            time: self.time,
            finish_round: self.finish_round,
            goal: Goal { counts: self.until.into_iter().collect(), anomalies: self.until_anomaly },
            seed: self.seed,
            nodes: self.nodes,
            shards: self.shards,
            groups: if self.production_groups { Groups::PRODUCTION } else { Groups::FEW },
            clients: self.clients,
            rate: self.rate.unwrap_or(self.workload.rate()),
            fault_lasts: self.fault_lasts.unwrap_or(self.workload.fault_lasts()),
            fault_pause: self.fault_pause,
            environment: self.environment,
            net: self.net,
        }
    }
}

impl Plan {
    /// The shell command that repeats the run in a new folder. It also names the options that have
    /// their default, because defaults change.
    pub fn repeat_command(&self) -> String {
        // The pattern has no `..`, so a new field does not compile until the command has it.
        let Self {
            binary,
            store: _,
            workload,
            faults,
            fixed: Fixed { sizes, victims },
            time,
            finish_round,
            goal: Goal { counts, anomalies },
            seed,
            nodes,
            shards,
            groups,
            clients,
            rate,
            fault_lasts,
            fault_pause,
            environment,
            net,
        } = self;
        let faults: Vec<String> = faults.iter().map(|fault| fault.name()).collect();

        let mut words = vec![option("workload", workload.name())];
        words.extend((!faults.is_empty()).then(|| option("faults", faults.join(","))));
        for (fault, size) in sizes {
            words.push(option("size", format!("{}={size}", fault.name())));
        }
        words.extend(victims.map(|victims| option("victims", name_of(&victims))));
        words.extend([
            option("seed", seed),
            option("time", time.as_secs_f64()),
            option("fault-lasts", fault_lasts.as_secs_f64()),
            option("fault-pause", fault_pause.as_secs_f64()),
            option("nodes", nodes),
            option("shards", shards),
            option("clients", clients),
            option("rate", rate),
            option("net", name_of(net)),
        ]);
        words.extend(finish_round.then(|| "--finish-round".into()));
        words.extend((*groups == Groups::PRODUCTION).then(|| "--production-groups".into()));
        words.extend(counts.iter().map(|(name, count)| option("until", format!("{name}={count}"))));
        words.extend(anomalies.iter().map(|name| option("until-anomaly", name)));
        for (name, value) in environment {
            words.push(option("environment", format!("{name}={value}")));
        }
        words.push(option("binary", binary.display()));
        format!("jepsen run {}", words.join(" "))
    }
}

/// Parses `NAME=VALUE`.
pub fn name_and_value(text: &str) -> Result<(String, String), String> {
    let (name, value) = text.split_once('=').ok_or("expected NAME=VALUE")?;
    Ok((name.to_owned(), value.to_owned()))
}

fn name_and_count(text: &str) -> Result<(String, u64), String> {
    let (name, count) = name_and_value(text)?;
    Ok((name, count.parse().map_err(|_invalid| "expected NAME=COUNT")?))
}

fn fault_and_size(text: &str) -> Result<(Fault, Size), String> {
    let (name, size) = name_and_value(text)?;
    let fault = Fault::from_str(&name, false)?;
    Ok((fault, fault.parse_size(&size)?))
}

fn seconds(text: &str) -> Result<Duration, &'static str> {
    let duration = text.parse().ok().and_then(|number| Duration::try_from_secs_f64(number).ok());
    duration.ok_or("expected a number of seconds")
}

/// An option with its value, which is quoted if a shell would change it.
fn option(name: &str, value: impl ToString) -> String {
    let value = value.to_string();
    if value.chars().all(|letter| letter.is_ascii_alphanumeric() || "-_.,/=%".contains(letter)) {
        format!("--{name} {value}")
    } else {
        format!("--{name} '{}'", value.replace('\'', r"'\''"))
    }
}

fn name_of(value: &impl ValueEnum) -> String {
    value.to_possible_value().map_or_else(String::new, |value| value.get_name().to_owned())
}

#[cfg(test)]
mod tests {
    use std::process::Command;

    use clap::Parser;

    use super::*;

    #[derive(Parser)]
    struct Run {
        #[command(flatten)]
        args: RunArgs,
    }

    /// The plan of a command, after a shell has split it into words.
    fn parse(command: &str) -> Plan {
        let script = format!("jepsen() {{ printf '%s\\n' \"$@\"; }}; {command}");
        let words = crate::cluster::run(Command::new("sh").args(["-c", &script])).unwrap();
        let args = Run::try_parse_from(words.lines()).unwrap().args;
        let binary = args.binary.clone().unwrap();
        args.plan(binary, PathBuf::new())
    }

    #[test]
    fn the_printed_command_gives_the_same_plan() {
        let defaults = parse("jepsen run --workload seat --binary boxoffice");
        let nothing_default = Plan {
            binary: "my builds/boxoffice".into(),
            store: PathBuf::new(),
            workload: Workload::Sale,
            faults: vec![Fault::SlowLinks, Fault::Kill, Fault::LossyLinks],
            fixed: Fixed {
                sizes: ["slow-links=1.25s", "lossy-links=0.3%"]
                    .map(|text| fault_and_size(text).unwrap())
                    .into(),
                victims: Some(Victims::All),
            },
            time: Duration::from_millis(2500),
            finish_round: true,
            goal: Goal {
                counts: [("effects of kill".into(), 2), ("the provider's orders".into(), 3)].into(),
                anomalies: vec!["stale_read".into(), "panic".into()],
            },
            seed: u64::MAX,
            nodes: 5,
            shards: 2,
            groups: Groups::PRODUCTION,
            clients: 7,
            rate: 12.5,
            fault_lasts: Duration::from_millis(1100),
            fault_pause: Duration::ZERO,
            environment: vec![("A".into(), "b=$c d".into()), ("E".into(), String::new())],
            net: Net::Namespaces,
        };
        for plan in [defaults, nothing_default] {
            assert_eq!(parse(&plan.repeat_command()), plan);
        }
    }
}
