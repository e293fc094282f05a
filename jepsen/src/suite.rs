//! A suite of runs: one for each combination of workload and fault, and a long one with mixed
//! faults. Completed runs are skipped, so an interrupted suite can be continued.

mod explore;
mod origin;
mod page;

use std::path::{Path, PathBuf};
use std::time::Duration;

use clap::ValueEnum as _;

use crate::goal::Goal;
use crate::namespaces;
use crate::nemesis::Fault;
use crate::nemesis::size::Fixed;
use crate::net::Net;
use crate::run::{Plan, run};
use crate::shard::Groups;
use crate::store;
use crate::workload::Workload;
use origin::Origin;

/// The parameters of the suite.
#[derive(Clone, Debug)]
pub struct Suite {
    /// The `boxoffice` binary.
    pub binary: PathBuf,
    /// The folder for the results.
    pub folder: PathBuf,
    /// The duration of a single run.
    pub cell: Duration,
    /// The duration of the long run with mixed faults.
    pub long: Duration,
    pub seed: u64,
    pub nodes: u64,
    /// Only runs whose name contains one of these words; empty = all.
    pub only: Vec<String>,
    pub part: Part,
}

/// A share of the runs, so that several processes can work on one suite.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Part {
    /// From 1 to `count`.
    number: usize,
    count: usize,
}

impl Part {
    pub const WHOLE: Self = Self { number: 1, count: 1 };

    fn select(self, cells: Vec<Cell>) -> impl Iterator<Item = Cell> {
        cells.into_iter().skip(self.number - 1).step_by(self.count)
    }
}

impl std::str::FromStr for Part {
    type Err = &'static str;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let parse = |(number, count): (&str, &str)| {
            Some(Self { number: number.parse().ok()?, count: count.parse().ok()? })
        };
        let part = text.split_once('/').and_then(parse);
        part.filter(|part| (1..=part.count).contains(&part.number))
            .ok_or("expected the number of a part and their count, such as 2/4")
    }
}

/// The worst result of any run.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum WorstResult {
    Valid,
    /// A run is void, or not everything could be checked.
    Unknown,
    /// A run did not reach its end.
    Failed,
    Anomaly,
}

/// The file with the reason why a run failed.
const FAILED: &str = "failed.txt";

/// A run of the suite.
struct Cell {
    name: String,
    workload: Workload,
    faults: Vec<Fault>,
    time: Duration,
    net: Net,
    shards: u64,
}

impl Suite {
    fn cells(&self) -> Vec<Cell> {
        let all = || {
            Fault::value_variants()
                .iter()
                .copied()
                .filter(|fault| *fault != Fault::Bridge || self.nodes >= 5)
        };
        let still = || all().filter(|fault| !is_special(*fault));
        let has_namespaces = namespaces::why_unavailable().is_none();
        let one = |workload: Workload, fault: Fault| Cell {
            name: format!("{}-{}", workload.name(), fault.name()),
            workload,
            faults: vec![fault],
            time: self.cell,
            net: if fault == Fault::ClientCut && has_namespaces {
                Net::Namespaces
            } else {
                Net::Links
            },
            shards: 1,
        };
        let single = |workload: Workload| still().map(move |fault| one(workload, fault));
        let combined: Vec<Fault> = all().filter(|fault| combines_freely(*fault)).collect();
        let net = Net::Links;
        let shards = 1;
        let mixed = |name: &str, workload: Workload, time: Duration| Cell {
            name: name.into(),
            workload,
            faults: combined.clone(),
            time,
            net,
            shards,
        };
        let mut cells: Vec<Cell> = [Workload::Seat, Workload::Sale, Workload::Queue]
            .into_iter()
            .flat_map(single)
            .chain(Fault::all_lasting().map(|fault| one(Workload::Liveness, fault)))
            .collect();
        for workload in [
            Workload::Idempotency,
            Workload::Exchange,
            Workload::Bundle,
            Workload::Ticket,
            Workload::Search,
            Workload::Live,
        ] {
            cells.push(mixed(&format!("{}-mixed", workload.name()), workload, self.cell * 2));
        }

        let faults = all()
            .filter(|fault| {
                fault.is_of_money() || matches!(fault, Fault::KillLeader | Fault::Halves)
            })
            .collect();
        cells.push(Cell {
            name: "sale-money".into(),
            workload: Workload::Sale,
            faults,
            time: self.cell * 2,
            net,
            shards,
        });
        for other in [
            None,
            Some(Fault::KillLeader),
            Some(Fault::Halves),
            Some(Fault::PowerCut),
            Some(Fault::ReplaceKilled),
        ] {
            let name = other.map_or("sale-archive".to_owned(), |other| {
                format!("sale-archive-{}", other.name())
            });
            let faults = all().filter(|fault| fault.is_of_archive()).chain(other).collect();
            cells.push(Cell {
                name,
                workload: Workload::Sale,
                faults,
                time: self.cell,
                net,
                shards,
            });
        }

        // Few faults are combined with these, so that the members change often.
        let moving = [Fault::Kill, Fault::KillLeader, Fault::Pause, Fault::PauseLeader];
        let faults =
            all().filter(|fault| fault.changes_members() || moving.contains(fault)).collect();
        let workload = Workload::Membership;
        let time = self.cell * 3;
        cells.push(Cell { name: "membership-mixed".into(), workload, faults, time, net, shards });
        if has_namespaces {
            cells.push(Cell {
                net: Net::Namespaces,
                ..mixed("seat-namespaces", Workload::Seat, self.cell * 2)
            });
        }
        cells.extend(self.sharded_cells());
        cells.push(mixed("seat-everything", Workload::Seat, self.long));
        cells
    }

    /// Every workload on two shards, the faults that work on files there, and growth.
    fn sharded_cells(&self) -> Vec<Cell> {
        let cell =
            |name: &str, workload: Workload, faults: &[Fault], shards: u64, time: Duration| {
                let name = format!("{}-{name}", workload.name());
                Cell { name, workload, faults: faults.to_vec(), time, net: Net::Links, shards }
            };
        let outages = [
            Fault::KillShard,
            Fault::IsolateShard,
            Fault::KillLeader,
            Fault::Halves,
            Fault::PowerCut,
            Fault::ResetLinks,
            Fault::SlowLinks,
        ];
        let replacements =
            [Fault::GrowAndShrink, Fault::ReplaceKilled, Fault::ReplaceWiped, Fault::KillShard];
        let with_faults = |workload: &Workload| {
            let faults = if *workload == Workload::Membership {
                replacements.as_slice()
            } else if *workload == Workload::Liveness {
                &[Fault::KillLeader]
            } else {
                outages.as_slice()
            };
            cell("shards", *workload, faults, 2, self.cell)
        };
        let mut cells: Vec<Cell> = Workload::value_variants().iter().map(with_faults).collect();
        let archive = [Fault::ArchiveNow, Fault::LoseArchive, Fault::FlipArchive, Fault::KillShard];
        let growth = [Fault::Grow, Fault::KillLeader, Fault::Halves, Fault::PowerCut];
        cells.extend([
            cell("shards-archive", Workload::Sale, &archive, 2, self.cell),
            cell("shards-old-data", Workload::Seat, &[Fault::OldData], 2, self.cell),
            cell("shards-flip-all-logs", Workload::Seat, &[Fault::FlipAllLogs], 2, self.cell),
            cell("shards-grow", Workload::Seat, &growth, 1, self.cell * 4),
            cell(
                "shards-grow",
                Workload::Sale,
                &[Fault::Grow, Fault::ArchiveNow],
                1,
                self.cell * 2,
            ),
        ]);
        cells
    }

    /// Executes the runs that are not complete. A run that fails is reported, and tried again the
    /// next time.
    pub async fn run(&self) -> anyhow::Result<()> {
        std::fs::create_dir_all(&self.folder)?;
        let is_meant = |cell: &Cell| {
            self.only.is_empty() || self.only.iter().any(|part| cell.name.contains(part))
        };
        for cell in self.part.select(self.cells()).filter(is_meant) {
            let folder = self.folder.join(&cell.name);
            if store::outcome(&folder).is_some() {
                continue;
            }
            let plan = self.plan(&cell, &folder)?;
            let origin = Origin::now(&self.binary)?;
            let outcome = run(&plan).await;
            origin.end(&folder)?;
            if let Err(error) = outcome {
                let why = format!("{error:#}\nrepeat with: {}\n", plan.repeat_command());
                std::fs::write(folder.join(FAILED), why)?;
            }
            eprintln!("{}", page::progress(&cell, &folder));
        }
        Ok(())
    }

    /// Empties the folder, and plans a run in it. Of several faults, it requests those that are
    /// possible here.
    fn plan(&self, cell: &Cell, folder: &Path) -> anyhow::Result<Plan> {
        let _ = std::fs::remove_dir_all(folder);
        std::fs::create_dir_all(folder)?;
        let mut plan = Plan {
            binary: self.binary.clone(),
            store: folder.canonicalize()?,
            workload: cell.workload,
            faults: cell.faults.clone(),
            fixed: Fixed::default(),
            time: cell.time,
            finish_round: true,
            goal: Goal::default(),
            seed: self.seed,
            nodes: self.nodes,
            shards: cell.shards,
            groups: Groups::FEW,
            clients: 12,
            rate: cell.workload.rate(),
            fault_lasts: cell.workload.fault_lasts(),
            fault_pause: Duration::from_secs(4),
            environment: Vec::new(),
            net: cell.net,
        };
        let mut possible = plan.faults.clone();
        possible.retain(|fault| fault.why_unavailable(&plan).is_none());
        if !possible.is_empty() {
            plan.faults = possible;
        }
        Ok(plan)
    }
}

impl WorstResult {
    /// The result of a run with this [`valid`](crate::run::Outcome::valid).
    pub fn of(valid: &str) -> Self {
        match valid {
            "true" => Self::Valid,
            "false" => Self::Anomaly,
            _ => Self::Unknown,
        }
    }
}

/// Whether a fault needs a certain workload or layout.
fn is_special(fault: Fault) -> bool {
    fault.changes_members()
        || fault.is_of_money()
        || fault.is_of_archive()
        || fault.is_of_shards()
        || fault.needs_provider_links()
        || fault == Fault::CatchUp
}

/// Whether a fault fits every run, and leaves the cluster whole.
fn combines_freely(fault: Fault) -> bool {
    !is_special(fault) && !fault.loses_a_node() && !fault.needs_a_restore()
}

#[cfg(test)]
mod tests;
