//! Replaces two functions of the C library in this binary, so that random bytes and the time depend
//! only on the seed. This covers hash tables, ids, tokio and openraft. Only the thread that runs a
//! simulation is affected; all others get the real values.
#![expect(unsafe_code, reason = "the C library's functions have raw pointers")]

use std::cell::Cell;
use std::ffi::{c_int, c_uint, c_void};

use libc::{clockid_t, ssize_t, timespec};

/// The monotonic clock at the start of a simulation, in seconds.
const MONOTONIC_S: i64 = 1_000;
/// The wall clock at the start of a simulation, see `sim::clock`.
const WALL_S: i64 = (boxoffice_tests::sim::clock::BEGIN_US / 1_000_000) as i64;

thread_local! {
    /// The state of the random generator; `None` on threads without a simulation.
    static STREAM: Cell<Option<u64>> = const { Cell::new(None) };
    /// The start of the simulation's runtime; `None` before there is one.
    static ORIGIN: Cell<Option<tokio::time::Instant>> = const { Cell::new(None) };
}

/// From now on, this thread gets random bytes from this seed, and its clock does not advance.
pub fn begin(seed: u64) {
    STREAM.set(Some(seed.wrapping_mul(0x9e37_79b9_7f4a_7c15) | 1));
}

/// The clocks of this thread follow the time of its runtime, until the result is dropped. Drop it
/// before the thread leaves the runtime: the allocator reads the clock at any time.
pub fn follow_runtime() -> Following {
    ORIGIN.set(Some(tokio::time::Instant::now()));
    Following
}

#[must_use]
pub struct Following;

impl Drop for Following {
    fn drop(&mut self) {
        ORIGIN.set(None);
    }
}

/// Fills a buffer with random bytes.
///
/// # Safety
/// As in the C library: the buffer has room for `length` bytes.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn getrandom(buffer: *mut c_void, length: usize, flags: c_uint) -> ssize_t {
    let Some(mut state) = STREAM.get() else {
        // SAFETY: the caller's arguments are passed on.
        return unsafe { libc::syscall(libc::SYS_getrandom, buffer, length, flags) as ssize_t };
    };
    for place in 0..length {
        state ^= state << 13;
        state ^= state >> 7;
        state ^= state << 17;
        // SAFETY: `place` is less than `length`, so it is inside the caller's buffer.
        unsafe { buffer.cast::<u8>().add(place).write((state >> 24) as u8) };
    }
    STREAM.set(Some(state));
    length as ssize_t
}

/// Reads a clock.
///
/// # Safety
/// As in the C library: `out` can be written to.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn clock_gettime(clock: clockid_t, out: *mut timespec) -> c_int {
    let base_s = match clock {
        libc::CLOCK_MONOTONIC => MONOTONIC_S,
        libc::CLOCK_REALTIME => WALL_S,
        _ => 0,
    };
    if STREAM.get().is_none() || base_s == 0 {
        // SAFETY: the caller's arguments are passed on.
        return unsafe { libc::syscall(libc::SYS_clock_gettime, clock, out) as c_int };
    }

    let passed =
        ORIGIN.get().map(|origin| tokio::time::Instant::now() - origin).unwrap_or_default();
    let shown = timespec {
        tv_sec: base_s + passed.as_secs() as i64,
        tv_nsec: i64::from(passed.subsec_nanos()),
    };

    // SAFETY: the caller guarantees that `out` can be written to.
    unsafe { out.write(shown) };
    0
}
