//! Faults that have a size, such as a round trip of 150 ms. The seed draws it on a logarithmic
//! scale, as in the simulators of TigerBeetle and FoundationDB, so that every order of magnitude is
//! tried equally often.

use std::fmt;
use std::time::Duration;

use super::rng::Rng;

/// What is slow.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Slowness {
    RoundTrip,
    Loss,
    Bandwidth,
    SyncTime,
    /// The node is frozen for this long, again and again.
    Pauses,
}

/// The nodes that a fault hits.
#[derive(Clone, Copy, Debug, PartialEq, Eq, clap::ValueEnum)]
pub enum Hits {
    One,
    All,
}

/// The size of a fault, and the nodes that have it.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Slowdown {
    pub slowness: Slowness,
    /// In milliseconds; a loss in percent, and a bandwidth in Mbit/s.
    pub size: f64,
    pub hits: Hits,
}

/// The sizes of one kind of fault.
struct Scale {
    unit: &'static str,
    mildest: f64,
    worst: f64,
    /// The worst size that all nodes may have at once, see `docs/production.md`. `None`: no such
    /// promise is made.
    supported: Option<f64>,
}

impl Slowness {
    fn scale(self) -> Scale {
        let (unit, mildest, worst, supported) = match self {
            Self::RoundTrip => ("ms", 1.0, 3_000.0, Some(200.0)),
            Self::Loss => ("%", 0.1, 50.0, Some(5.0)),
            Self::Bandwidth => ("Mbit/s", 100.0, 0.05, Some(5.0)),
            Self::SyncTime => ("ms", 1.0, 5_000.0, Some(100.0)),
            Self::Pauses => ("ms", 10.0, 5_000.0, None),
        };
        Scale { unit, mildest, worst, supported }
    }
}

impl Slowdown {
    /// A third of the faults hit all nodes.
    pub fn draw(slowness: Slowness, rng: &Rng) -> Self {
        let Scale { mildest, worst, .. } = slowness.scale();
        let size = mildest * (worst / mildest).powf(rng.range(0, 1000) as f64 / 1000.0);
        Self { slowness, size, hits: if rng.per_mille(333) { Hits::All } else { Hits::One } }
    }

    /// Whether the nodes without the fault must sell, or all if all have it.
    pub fn is_supported(&self) -> bool {
        let Scale { mildest, worst, supported, .. } = self.slowness.scale();
        let is_within =
            |limit: f64| if mildest < worst { self.size <= limit } else { self.size >= limit };
        self.hits == Hits::One || supported.is_some_and(is_within)
    }

    /// The size of a fault that is measured in time.
    pub fn duration(&self) -> Duration {
        Duration::from_secs_f64(self.size / 1000.0)
    }
}

impl fmt::Display for Slowdown {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let place = if self.hits == Hits::One { "one node" } else { "all nodes" };
        write!(f, "{:.2} {} at {place}", self.size, self.slowness.scale().unit)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_order_of_magnitude_is_drawn_for_one_node_and_for_all() {
        let rng = Rng::new(1, "test");
        let drawn: Vec<_> = (0..200).map(|_| Slowdown::draw(Slowness::RoundTrip, &rng)).collect();
        for hits in [Hits::One, Hits::All] {
            for sizes in [1.0..10.0, 10.0..100.0, 100.0..1_000.0, 1_000.0..3_001.0] {
                let is_match = |one: &Slowdown| one.hits == hits && sizes.contains(&one.size);
                assert!(drawn.iter().any(is_match), "{hits:?} {sizes:?}");
            }
        }
    }
}
