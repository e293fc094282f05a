//! The sizes of faults: their units, the ranges from which a seed draws them, and the range that
//! boxoffice supports.

use std::collections::BTreeMap;
use std::fmt;
use std::ops::RangeInclusive;
use std::time::Duration;

use clap::ValueEnum;

use super::Fault;
use crate::draw::Draw;

/// A millisecond, in microseconds.
const MS: u64 = 1000;
/// A percent, in parts per million.
const PERCENT: u64 = 10_000;
const KBIT: u64 = 1000;
const MBIT: u64 = 1000 * KBIT;

/// The suffixes of each unit with their factors, the smallest first.
const SUFFIXES: [(Unit, &str, u64); 5] = [
    (Unit::Microseconds, "ms", MS),
    (Unit::Microseconds, "s", 1000 * MS),
    (Unit::PartsPerMillion, "%", PERCENT),
    (Unit::BitsPerSecond, "kbit", KBIT),
    (Unit::BitsPerSecond, "mbit", MBIT),
];

/// The size of a fault, such as `150ms`, `5%` or `5mbit`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Size {
    unit: Unit,
    /// In microseconds, parts per million or bits per second. Never 0.
    pub amount: u64,
}

/// The sizes of one kind of fault.
pub struct Scale {
    unit: Unit,
    drawn: RangeInclusive<u64>,
    /// The cluster must work although all of its nodes have a fault of such a size.
    /// Source: `docs/production.md`.
    supported: Option<RangeInclusive<u64>>,
}

/// The nodes that have a fault with a size.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum Victims {
    One,
    All,
}

/// The sizes and victims that options have set. The seed draws the others for each turn.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Fixed {
    pub sizes: BTreeMap<Fault, Size>,
    pub victims: Option<Victims>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Unit {
    Microseconds,
    PartsPerMillion,
    BitsPerSecond,
}

impl Fault {
    /// `None` if it has no size.
    pub fn scale(self) -> Option<Scale> {
        let (unit, drawn, supported) = match self {
            Self::SlowLinks => (Unit::Microseconds, MS..=3000 * MS, Some(0..=200 * MS)),
            Self::LossyLinks => {
                (Unit::PartsPerMillion, PERCENT / 10..=50 * PERCENT, Some(0..=5 * PERCENT))
            }
            Self::NarrowLinks => {
                (Unit::BitsPerSecond, 100 * KBIT..=100 * MBIT, Some(5 * MBIT..=u64::MAX))
            }
            Self::SlowSync => (Unit::Microseconds, MS..=3000 * MS, Some(0..=100 * MS)),
            Self::Stutter => (Unit::Microseconds, 10 * MS..=3000 * MS, None),
            // With less, the backlog would take minutes.
            Self::CatchUp => (Unit::BitsPerSecond, 2 * MBIT..=100 * MBIT, None),
            _ => return None,
        };
        Some(Scale { unit, drawn, supported })
    }

    /// Parses a size of this fault. It may be outside the range that seeds draw from.
    pub fn parse_size(self, text: &str) -> Result<Size, String> {
        let Scale { unit, drawn, .. } =
            self.scale().ok_or_else(|| format!("the fault {} has no size", self.name()))?;
        let amount = suffixes(unit).find_map(|(suffix, factor)| {
            let number: f64 = text.strip_suffix(suffix)?.parse().ok()?;
            Some((number * factor as f64).round() as u64)
        });
        let amount_max = if unit == Unit::PartsPerMillion { 100 * PERCENT } else { 1 << 40 };
        match amount {
            Some(amount) if (1..amount_max).contains(&amount) => Ok(Size { unit, amount }),
            _ => {
                let [least, most] =
                    [drawn.start(), drawn.end()].map(|&amount| Size { unit, amount });
                Err(format!("expected a size such as {least} or {most}"))
            }
        }
    }
}

impl Scale {
    /// Draws a size with two significant digits. Each order of magnitude is equally likely.
    pub fn draw(&self, draw: &mut Draw) -> Size {
        let least = *self.drawn.start() as f64;
        let most = *self.drawn.end() as f64;
        let exact = (least * (most / least).powf(draw.below(1001) as f64 / 1000.0)).round() as u64;
        let step = 10_u64.pow(exact.ilog10() - 1);
        Size { unit: self.unit, amount: exact / step * step }
    }

    /// Whether the cluster must work while all nodes have the fault in this size.
    pub fn is_supported(&self, size: Size) -> bool {
        self.supported.as_ref().is_some_and(|range| range.contains(&size.amount))
    }
}

impl Size {
    /// # Panics
    /// When it is not a time.
    pub fn duration(self) -> Duration {
        assert_eq!(self.unit, Unit::Microseconds);
        Duration::from_micros(self.amount)
    }
}

impl fmt::Display for Size {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (suffix, factor) = suffixes(self.unit)
            .reduce(|smaller, larger| if larger.1 <= self.amount { larger } else { smaller })
            .expect("every unit has a suffix");
        write!(f, "{}{suffix}", self.amount as f64 / factor as f64)
    }
}

impl Fixed {
    /// One fault of this size, such as `150ms`.
    pub fn of(fault: Fault, size: &str, victims: Victims) -> Result<Self, String> {
        Ok(Self { sizes: [(fault, fault.parse_size(size)?)].into(), victims: Some(victims) })
    }

    /// Refuses the size of a fault other than these.
    pub fn check_faults(&self, faults: &[Fault]) -> anyhow::Result<()> {
        match self.sizes.keys().find(|fault| !faults.contains(fault)) {
            Some(fault) => anyhow::bail!("{} has a size, but is not in --faults", fault.name()),
            None => Ok(()),
        }
    }
}

fn suffixes(unit: Unit) -> impl Iterator<Item = (&'static str, u64)> {
    SUFFIXES
        .into_iter()
        .filter(move |row| row.0 == unit)
        .map(|(_, suffix, factor)| (suffix, factor))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_size_needs_the_unit_of_its_fault() {
        let amount = |fault: Fault, text| fault.parse_size(text).map(|size| size.amount);
        assert_eq!(amount(Fault::SlowLinks, "150ms"), Ok(150_000));
        assert_eq!(amount(Fault::SlowSync, "1.5s"), Ok(1_500_000));
        assert_eq!(amount(Fault::LossyLinks, "0.5%"), Ok(5000));
        assert_eq!(amount(Fault::NarrowLinks, "5mbit"), Ok(5_000_000));
        for wrong in ["150", "5%", "0ms", "-1ms", "infs"] {
            let error = "expected a size such as 1ms or 3s".to_owned();
            assert_eq!(amount(Fault::SlowLinks, wrong), Err(error));
        }
        assert!(amount(Fault::LossyLinks, "100%").is_err());
        assert!(amount(Fault::Kill, "1s").is_err());
    }

    #[test]
    fn drawn_sizes_are_logarithmic_and_can_be_typed_again() {
        let mut draw = Draw::new(1);
        for &fault in Fault::value_variants() {
            let Some(scale) = fault.scale() else { continue };
            let sizes: Vec<Size> = (0..1000).map(|_| scale.draw(&mut draw)).collect();
            for size in &sizes {
                assert!(scale.drawn.contains(&size.amount), "{size}");
                assert_eq!(fault.parse_size(&size.to_string()), Ok(*size));
            }
            let middle = (scale.drawn.start() * scale.drawn.end()).isqrt();
            let small = sizes.iter().filter(|size| size.amount < middle).count();
            assert!((450..560).contains(&small), "{fault:?}: {small}");
        }
    }

    #[test]
    fn the_supported_range_includes_its_limits() {
        for (fault, limit, beyond) in [
            (Fault::SlowLinks, "200ms", "201ms"),
            (Fault::LossyLinks, "5%", "5.1%"),
            (Fault::NarrowLinks, "5mbit", "4.9mbit"),
            (Fault::SlowSync, "100ms", "101ms"),
        ] {
            let scale = fault.scale().unwrap();
            assert!(scale.is_supported(fault.parse_size(limit).unwrap()));
            assert!(!scale.is_supported(fault.parse_size(beyond).unwrap()));
        }
    }
}
