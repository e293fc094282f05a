//! Random numbers for simulated buyers (xorshift). Apart from timing, a run with the same seed is repeatable.

use std::cell::Cell;

#[derive(Debug)]
pub struct Rng(Cell<u64>);

impl Rng {
    pub fn new(seed: u64) -> Self {
        // Similar seeds must lead to different numbers, and the state must not be 0.
        Self(Cell::new(seed.wrapping_add(1).wrapping_mul(0x9e37_79b9_7f4a_7c15) | 1))
    }

    /// The next number, of 48 bits.
    pub fn draw(&self) -> u64 {
        let mut state = self.0.get();
        state ^= state << 13;
        state ^= state >> 7;
        state ^= state << 17;
        self.0.set(state);
        state >> 16
    }

    /// The next number between 0 and 1, without 0.
    pub fn share(&self) -> f64 {
        (self.draw() + 1) as f64 / (1_u64 << 48) as f64
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn numbers_are_spread_evenly() {
        let rng = Rng::new(7);
        let shares: Vec<f64> = (0..10_000).map(|_| rng.share()).collect();
        assert!(shares.iter().all(|share| (0.0..=1.0).contains(share)));
        let mean = shares.iter().sum::<f64>() / 10_000.0;
        assert!((0.48..0.52).contains(&mean), "{mean}");
    }
}
