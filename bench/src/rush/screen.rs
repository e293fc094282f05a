//! The live view of a simulated on-sale, on standard error. Without a terminal, only what happens
//! is printed, one line each.

use std::cell::Cell;
use std::io::{IsTerminal, Write};

use super::crowd::Crowd;
use super::plot::grouped;
use super::tally::Kind;
use super::timeline::{Mark, Second};

/// The number of marks that the view shows.
const MARKS: usize = 4;

pub struct Screen {
    is_terminal: bool,
    seats: u32,
    /// The number of lines that were drawn last.
    lines: Cell<usize>,
}

impl Screen {
    /// The view of a sale of this number of seats.
    pub fn new(seats: u32) -> Self {
        Self { is_terminal: std::io::stderr().is_terminal(), seats, lines: Cell::new(0) }
    }

    /// Prints what happens, unless the view will show it.
    pub fn print_progress(&self, mark: &Mark) {
        if !self.is_terminal || self.lines.get() == 0 {
            eprintln!("{}", line_of(mark));
        }
    }

    /// Draws the view again.
    pub fn show(&self, crowd: &Crowd, second: &Second, marks: &[Mark]) {
        if !self.is_terminal {
            return;
        }
        let lines = self.lines_of(crowd, second, marks);
        let before = self.lines.replace(lines.len());
        // Back to the first line of the previous view.
        let mut text = if before > 0 { format!("\x1b[{before}A\r") } else { String::new() };
        for line in &lines {
            text.push_str(line);
            text.push_str("\x1b[K\n");
        }
        text.push_str("\x1b[J");
        // If the terminal is gone, the sale goes on.
        let _ = std::io::stderr().write_all(text.as_bytes());
    }

    fn lines_of(&self, crowd: &Crowd, second: &Second, marks: &[Mark]) -> Vec<String> {
        let people = crowd.people.count().into();
        let mut lines = vec![format!(
            "{}  {} people, {} seats",
            clock(second.at),
            grouped(people),
            grouped(self.seats.into())
        )];
        for (kind, figures) in Kind::ALL.into_iter().zip(second.figures) {
            let count = grouped(crowd.tally.count(kind));
            let rate = grouped((figures.count as f64 / second.length) as u64);
            let ms = |us: u64| us as f64 / 1000.0;
            lines.push(format!(
                "  {:<6}{count:>12}{rate:>12}/s   p50 {:>7.1} ms   p99 {:>7.1} ms",
                kind.into_str(),
                ms(figures.p50_us),
                ms(figures.p99_us)
            ));
        }

        let sold = grouped(second.sold.into());
        let inside = grouped(second.inside.into());
        lines.push(format!(
            "  sold  {sold:>12} of {}   inside {inside}",
            grouped(self.seats.into())
        ));
        lines.push(format!(
            "  nodes {:>12.1} cores   {} MiB in the largest",
            second.cores,
            second.memory_bytes >> 20
        ));
        lines.extend(marks.iter().rev().take(MARKS).rev().map(line_of));
        lines
    }
}

fn line_of(mark: &Mark) -> String {
    format!("{}  {}", clock(mark.at), mark.text)
}

/// Minutes and seconds.
pub fn clock(seconds: f64) -> String {
    let seconds = seconds as u64;
    format!("{:02}:{:02}", seconds / 60, seconds % 60)
}
