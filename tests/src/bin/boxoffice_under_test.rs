//! The `boxoffice` binary for tests: the same program, but the environment can switch on its
//! [hooks](boxoffice_tests::hooks). If `REPORT_ALLOCATIONS` names a Unix socket, each connection to
//! it gets the number of allocations and of their bytes so far.

use std::alloc::{GlobalAlloc, Layout};
use std::io::Write;
use std::os::unix::net::UnixListener;
use std::process::ExitCode;
use std::sync::atomic::{AtomicU64, Ordering::Relaxed};

use mimalloc::MiMalloc;

struct Counting([AtomicU64; 2]);

#[global_allocator]
static ALLOCATOR: Counting = Counting([AtomicU64::new(0), AtomicU64::new(0)]);

#[allow(unsafe_code)] // The trait of allocators is unsafe.
// SAFETY: all calls are forwarded unchanged.
unsafe impl GlobalAlloc for Counting {
    unsafe fn alloc(&self, layout: Layout) -> *mut u8 {
        self.0[0].fetch_add(1, Relaxed);
        self.0[1].fetch_add(layout.size() as u64, Relaxed);
        // SAFETY: as the caller guarantees.
        unsafe { MiMalloc.alloc(layout) }
    }

    unsafe fn dealloc(&self, place: *mut u8, layout: Layout) {
        // SAFETY: as the caller guarantees.
        unsafe { MiMalloc.dealloc(place, layout) }
    }
}

fn main() -> ExitCode {
    if let Err(error) = boxoffice_tests::hooks::enable() {
        eprintln!("error: {error}");
        return ExitCode::FAILURE;
    }
    if let Some(Ok(listener)) = std::env::var_os("REPORT_ALLOCATIONS").map(UnixListener::bind) {
        let counts = || ALLOCATOR.0.each_ref().map(|count| count.load(Relaxed).to_le_bytes());
        std::thread::spawn(move || {
            listener.incoming().try_for_each(|test| test?.write_all(counts().as_flattened()))
        });
    }
    // See `binary::bench`.
    if std::env::args_os().next().is_some_and(|name| name == "boxoffice-bench") {
        return boxoffice_bench::main();
    }
    boxoffice::main()
}
