//! Creates inputs from seeds: flipped bits, cuts, copies, splices, inserted lengths. The same
//! number gives the same inputs.

/// The maximum size of an input, in bytes.
const BYTES_MAX: usize = 64 * 1024;
/// Extreme lengths and counts in various formats.
const LENGTHS: [&[u8]; 9] = [
    &[0xff, 0xff, 0xff, 0xff],
    &[0, 0, 0, 0],
    &[0xff, 0xff, 0xff, 0x7f],
    &[0x80, 0x80, 0x80, 0x80, 0x10],
    &[0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0x01],
    &[0xff; 16],
    b"18446744073709551615",
    b"-1",
    b"1e308",
];
/// Text that often breaks parsers.
const WORDS: [&[u8]; 12] = [
    b"{",
    b"[",
    b"\"",
    b"}",
    b"[[[[[[[[",
    b"null",
    b"\\ud800",
    b"\0",
    "\u{202e}".as_bytes(),
    b"%00",
    b"../",
    "\u{1f3ab}".as_bytes(),
];

/// A generator of inputs.
pub struct Mutator {
    rng: fastrand::Rng,
}

impl Mutator {
    /// A generator with this number as its seed.
    pub fn new(number: u64) -> Self {
        Self { rng: fastrand::Rng::with_seed(number) }
    }

    /// An input with up to five changes to one of the seeds.
    pub fn input(&mut self, seeds: &[Vec<u8>]) -> Vec<u8> {
        let mut bytes = self.rng.choice(seeds).cloned().unwrap_or_default();
        for _ in 0..=self.rng.usize(..4) {
            self.change(&mut bytes, seeds);
        }
        bytes.truncate(BYTES_MAX);
        bytes
    }

    fn change(&mut self, bytes: &mut Vec<u8>, seeds: &[Vec<u8>]) {
        let at = self.rng.usize(..=bytes.len());
        let end = at + self.rng.usize(..=bytes.len() - at).min(64);
        match self.rng.usize(..9) {
            0 | 1 => {
                if let Some(byte) = bytes.get_mut(at) {
                    *byte ^= 1 << self.rng.usize(..8);
                }
            }
            2 => {
                if let Some(byte) = bytes.get_mut(at) {
                    *byte = [0, 1, 0x7f, 0x80, 0xff, b'9', b'"', b':'][self.rng.usize(..8)];
                }
            }
            3 => bytes.truncate(at),
            4 => drop(bytes.drain(at..end)),
            5 => {
                let copy = bytes[at..end].to_vec();
                bytes.splice(at..at, copy);
            }
            6 => {
                let other = &seeds[self.rng.usize(..seeds.len())];
                let from = self.rng.usize(..=other.len());
                bytes.truncate(at);
                bytes.extend_from_slice(&other[from..]);
            }
            7 => {
                let length = LENGTHS[self.rng.usize(..LENGTHS.len())];
                let over = (at + length.len() * self.rng.usize(..2)).min(bytes.len());
                bytes.splice(at..over, length.iter().copied());
            }
            _ => {
                let word = WORDS[self.rng.usize(..WORDS.len())];
                bytes.splice(at..at, word.iter().copied());
            }
        }
    }
}
