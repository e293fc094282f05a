//! The allocator of the server, so that its instructions are counted. On request, it also counts
//! the bytes that are allocated and freed.

use std::alloc::{GlobalAlloc, Layout};
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering::Relaxed};

/// Unoptimised, the server's allocator is slow.
#[cfg(debug_assertions)]
const INNER: std::alloc::System = std::alloc::System;
#[cfg(not(debug_assertions))]
const INNER: mimalloc::MiMalloc = mimalloc::MiMalloc;

pub struct Counting {
    pub is_on: AtomicBool,
    calls: AtomicU64,
    allocated: AtomicU64,
    freed: AtomicU64,
}

#[global_allocator]
pub static ALLOCATOR: Counting = Counting {
    is_on: AtomicBool::new(false),
    calls: AtomicU64::new(0),
    allocated: AtomicU64::new(0),
    freed: AtomicU64::new(0),
};

impl Counting {
    /// What was counted, for each of `count` units of work.
    pub fn report(&self, count: u32) -> String {
        let [calls, allocated, freed] = [&self.calls, &self.allocated, &self.freed]
            .map(|sum| sum.load(Relaxed) / u64::from(count));
        let kept = allocated.cast_signed() - freed.cast_signed();
        format!("{calls} allocations of {allocated} bytes each, of which {kept} are kept")
    }

    #[inline]
    fn count(&self, allocated: usize, freed: usize) {
        if self.is_on.load(Relaxed) {
            self.calls.fetch_add(u64::from(allocated > 0), Relaxed);
            self.allocated.fetch_add(allocated as u64, Relaxed);
            self.freed.fetch_add(freed as u64, Relaxed);
        }
    }
}

#[allow(unsafe_code)] // The trait of allocators is unsafe.
// SAFETY: all calls are forwarded unchanged.
unsafe impl GlobalAlloc for Counting {
    unsafe fn alloc(&self, layout: Layout) -> *mut u8 {
        self.count(layout.size(), 0);
        // SAFETY: as the caller guarantees.
        unsafe { INNER.alloc(layout) }
    }

    unsafe fn alloc_zeroed(&self, layout: Layout) -> *mut u8 {
        self.count(layout.size(), 0);
        // SAFETY: as the caller guarantees.
        unsafe { INNER.alloc_zeroed(layout) }
    }

    unsafe fn realloc(&self, place: *mut u8, layout: Layout, size: usize) -> *mut u8 {
        self.count(size, layout.size());
        // SAFETY: as the caller guarantees.
        unsafe { INNER.realloc(place, layout, size) }
    }

    unsafe fn dealloc(&self, place: *mut u8, layout: Layout) {
        self.count(0, layout.size());
        // SAFETY: as the caller guarantees.
        unsafe { INNER.dealloc(place, layout) }
    }
}
