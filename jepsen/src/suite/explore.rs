//! Searches for new bugs. Each seed chooses a run of the suite, and mixes other faults into it.

use std::time::{Duration, Instant};

use clap::ValueEnum as _;

use super::{Cell, FAILED, Suite, WorstResult, combines_freely};
use crate::draw::Draw;
use crate::nemesis::Fault;
use crate::run::run;
use crate::workload::Workload;

impl Suite {
    /// Runs one seed after the other, from the suite's own, and starts none after `time`. Keeps
    /// the folders of runs that show a problem, and prints how to replay them. A void run is no
    /// problem, unless no run is valid.
    ///
    /// # Errors
    /// When the results cannot be written.
    pub async fn explore(mut self, time: Duration) -> anyhow::Result<WorstResult> {
        let since = Instant::now();
        let mut worst = WorstResult::Valid;
        let (mut valid, mut void, mut kept) = (0, 0, 0);
        while since.elapsed() < time {
            let cell = self.draw_cell();
            let plan = self.plan(&cell, &self.folder.join(format!("jepsen-{}", self.seed)))?;
            let command = plan.repeat_command();
            let outcome = run(&plan).await;
            let word = outcome.as_ref().map_or("failed", |outcome| &outcome.valid);
            println!("{word:<7} {command}");
            valid += u64::from(word == "true");
            void += u64::from(word == "void");
            self.seed = self.seed.wrapping_add(1);
            worst = worst.max(match &outcome {
                Ok(outcome) if outcome.verdict.is_valid() => {
                    std::fs::remove_dir_all(&plan.store)?;
                    continue;
                }
                Ok(_) => WorstResult::of(word),
                Err(error) => {
                    std::fs::write(plan.store.join(FAILED), format!("{error:#}"))?;
                    WorstResult::Failed
                }
            });
            kept += 1;
            let tools = std::env::current_exe()?.with_file_name("");
            println!("  history: {}", plan.store.display());
            println!("  replay: {}{command}", tools.display());
        }
        println!("{} seeds: {valid} valid, {void} void, {kept} kept", valid + void + kept);
        Ok(if valid == 0 { worst.max(WorstResult::Unknown) } else { worst })
    }

    fn draw_cell(&self) -> Cell {
        let mut draw = Draw::of(self.seed, "explore", 0);
        let has_size = |fault: &Fault| fault.scale().is_some();
        let mut cells = self.cells();
        match draw.below(3) {
            // These runs are few, but each size is another test.
            0 => cells.retain(|cell| {
                cell.workload == Workload::Liveness && cell.faults.iter().all(has_size)
            }),
            // These are many, and much alike.
            1 => cells.retain(|cell| cell.faults.len() == 1),
            _ => cells.retain(|cell| cell.faults.len() > 1),
        }
        let mut cell = cells.swap_remove(draw.below(cells.len() as u64) as usize);
        // One lasting fault fills the run.
        if cell.workload == Workload::Liveness {
            return cell;
        }
        draw.shuffle(&mut cell.faults);
        cell.faults.truncate(4);

        let mut others = Fault::value_variants().to_vec();
        others.retain(|fault| combines_freely(*fault) && !cell.faults.contains(fault));
        draw.shuffle(&mut others);
        let (sized, plain): (Vec<Fault>, Vec<Fault>) = others.into_iter().partition(has_size);
        cell.faults.extend(sized.into_iter().take(2).chain(plain.into_iter().take(2)));
        Cell { time: self.cell, ..cell }
    }
}
