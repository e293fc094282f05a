//! "Fuzz targets for every decoder of bytes from outside": each decoder must handle a bounded
//! number of mutated inputs, on any toolchain. Its memory must be proportional to the input, and an
//! input with a checksum or seal must be refused if one bit is flipped. `fuzz/` runs the same
//! functions for any length of time.

use std::fs;
use std::panic::{AssertUnwindSafe, catch_unwind};

use boxoffice_tests::binary;
use boxoffice_tests::fuzz::{Mutator, TARGETS, Target, regressions, seeds};

use crate::meter;

/// The memory that a decoder may allocate: a constant part for buffers of fixed size, and a part
/// for each byte of input.
const BYTES_ALWAYS: usize = 8 << 20;
const BYTES_PER_BYTE: usize = 512;

/// Calls a decoder. Returns whether it accepted the input, or what went wrong.
fn call(target: &Target, input: &[u8]) -> Result<bool, String> {
    let (outcome, peak) = meter::peak_of(|| catch_unwind(AssertUnwindSafe(|| (target.run)(input))));
    let allowed = BYTES_ALWAYS + BYTES_PER_BYTE * input.len();
    match outcome {
        Err(_) => Err("it panicked, as printed above".into()),
        Ok(_) if peak > allowed => {
            Err(format!("it allocated {peak} bytes for {} bytes of input", input.len()))
        }
        Ok(accepted) => Ok(accepted),
    }
}

/// The factor for the number of inputs, and the seed.
fn effort() -> (u32, u64) {
    let number = |name: &str| std::env::var(name).ok().and_then(|text| text.parse::<u64>().ok());
    (
        number("FUZZ_TIMES").and_then(|times| u32::try_from(times).ok()).unwrap_or(1),
        number("FUZZ_SEED").unwrap_or(0),
    )
}

/// Stores an input that causes an error. Returns a description with its path.
fn keep(target: &Target, input: &[u8], what: &str) -> String {
    let path = binary::scratch().join(format!("fuzz-{}-{:016x}", target.name, crc(input)));
    let kept = fs::write(&path, input).map(|()| path.display().to_string()).unwrap_or_default();
    format!(
        "{}: {what}: {kept}: {:?}",
        target.name,
        String::from_utf8_lossy(&input[..input.len().min(200)])
    )
}

fn crc(input: &[u8]) -> u64 {
    input.iter().fold(0xcbf2_9ce4_8422_2325, |hash, byte| {
        (hash ^ u64::from(*byte)).wrapping_mul(0x0100_0000_01b3)
    })
}

#[test]
fn every_decoder_handles_mutated_inputs() {
    let mut faults = Vec::new();
    let (times, seed) = effort();
    let seeds = seeds().expect("seeds can be generated");
    for target in &TARGETS {
        for input in regressions(target.name).expect("the files can be read") {
            faults.extend(call(target, &input).err().map(|what| keep(target, &input, &what)));
        }
        let mut mutator = Mutator::new(crc(target.name.as_bytes()).wrapping_add(seed));
        let begun = std::time::Instant::now();
        let inputs = target.inputs.saturating_mul(times);
        let mut accepted = 0;
        for number in 0..inputs.saturating_add(8) {
            // Mutations rarely produce the shortest inputs.
            let input = if number < 8 {
                vec![number as u8; number as usize / 2]
            } else {
                mutator.input(&seeds[target.name])
            };
            match call(target, &input) {
                Ok(yes) => accepted += u32::from(yes),
                Err(what) => faults.push(keep(target, &input, &what)),
            }
        }
        println!(
            "{}: {inputs} inputs, {accepted} accepted, {} ms",
            target.name,
            begun.elapsed().as_millis()
        );
    }
    assert!(faults.is_empty(), "{} faults:\n{}", faults.len(), faults.join("\n"));
}

#[test]
fn seeds_are_accepted_and_flipped_bits_are_detected() {
    let mut complaints = Vec::new();
    let seeds = seeds().expect("seeds can be generated");
    for target in &TARGETS {
        for seed in &seeds[target.name] {
            if !(target.run)(seed) {
                complaints.push(keep(
                    target,
                    seed,
                    "a seed is refused (if the ledger's format changed, run its tests with \
                     UPDATE_SEEDS=1)",
                ));
            }
            // For long seeds, only some bits are flipped, at different positions within a byte.
            let step = if seed.len() > 256 { 29 } else { 1 };
            for bit in (0..seed.len() * 8).step_by(step).filter(|_| target.is_sealed) {
                let mut other = seed.clone();
                other[bit / 8] ^= 1 << (bit % 8);
                if (target.run)(&other) {
                    complaints.push(keep(
                        target,
                        &other,
                        &format!("accepted with bit {bit} flipped"),
                    ));
                }
            }
        }
    }
    assert!(complaints.is_empty(), "{}", complaints.join("\n"));
}
