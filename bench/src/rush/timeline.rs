//! The course of a simulated on-sale, second by second: for the live view and for the plots of the
//! report.

use std::cell::RefCell;
use std::rc::Rc;
use std::time::{Duration, Instant};

use tokio::time::sleep;

use super::crowd::Crowd;
use super::observer::Nodes;
use super::screen::Screen;
use super::tally::{Figures, KINDS};

const SECOND: Duration = Duration::from_secs(1);

/// One second of the sale.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Second {
    /// Its end, in seconds since the start.
    pub at: f64,
    /// Its length in seconds: more than 1 when this process was busy.
    pub length: f64,
    pub figures: [Figures; KINDS],
    /// People who had entered and not left.
    pub inside: u32,
    /// Seats that were sold up to then.
    pub sold: u32,
    /// Processor cores that all nodes used together.
    pub cores: f64,
    /// The memory of the largest node.
    pub memory_bytes: u64,
}

/// Something that happened at a time, in seconds since the start.
#[derive(Clone, Debug, PartialEq)]
pub struct Mark {
    pub at: f64,
    pub text: String,
}

/// See the module.
pub struct Timeline {
    began: Instant,
    screen: Screen,
    seconds: RefCell<Vec<Second>>,
    marks: RefCell<Vec<Mark>>,
}

impl Timeline {
    /// Starts now.
    pub fn new(screen: Screen) -> Rc<Self> {
        Rc::new(Self {
            began: Instant::now(),
            screen,
            seconds: RefCell::default(),
            marks: RefCell::default(),
        })
    }

    /// Notes that something happens now.
    pub fn mark(&self, text: impl Into<String>) {
        let mark = Mark { at: self.began.elapsed().as_secs_f64(), text: text.into() };
        self.screen.print_progress(&mark);
        self.marks.borrow_mut().push(mark);
    }

    /// Records every second. Never returns.
    pub async fn run(self: Rc<Self>, crowd: Rc<Crowd>, nodes: Rc<Nodes>) {
        let mut last = self.began.elapsed();
        let mut cpu_us = None;
        loop {
            sleep(SECOND).await;
            let now = self.began.elapsed();
            let states = nodes.states();
            let length = now.saturating_sub(last).as_secs_f64().max(1e-3);
            let used: u64 = states.iter().map(|state| state.used.cpu_us).sum();
            let since = used.saturating_sub(cpu_us.unwrap_or(used));
            let second = Second {
                at: now.as_secs_f64(),
                length,
                figures: crowd.tally.end_second(),
                inside: crowd.tally.inside.get(),
                sold: crowd.tally.sold.get(),
                cores: since as f64 / 1e6 / length,
                memory_bytes: states.iter().map(|state| state.used.memory_bytes).max().unwrap_or(0),
            };
            last = now;
            cpu_us = Some(used);
            self.screen.show(&crowd, &second, &self.marks.borrow());
            self.seconds.borrow_mut().push(second);
        }
    }

    /// The seconds and marks up to now.
    pub fn course(&self) -> (Vec<Second>, Vec<Mark>) {
        (self.seconds.borrow().clone(), self.marks.borrow().clone())
    }
}
