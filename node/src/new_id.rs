//! Creates ids: the only place of the product where ids meet the clock and the random source.

use std::time::{SystemTime, UNIX_EPOCH};

use boxoffice_ledger::ids::{Request, RequestId, Slot};

/// Milliseconds since the Unix epoch by this machine's clock. Only for ids, which sort by it.
/// Decisions use `Service::clock`.
pub fn now_ms() -> u64 {
    SystemTime::now()
        .duration_since(UNIX_EPOCH)
        .map_or(0, |elapsed| u64::try_from(elapsed.as_millis()).unwrap_or(u64::MAX))
}

/// 128 random bits from the operating system, or from a per-thread generator seeded by it.
pub fn entropy() -> u128 {
    use std::cell::RefCell;
    thread_local! {
        static POOL: RefCell<Pool> = const { RefCell::new(Pool { bytes: [0; 512], left: 0 }) };
    }
    POOL.with(|pool| pool.borrow_mut().take())
}

/// Random bytes, fetched in bulk: a system call for each id would cost more than the id.
struct Pool {
    bytes: [u8; 512],
    left: usize,
}

impl Pool {
    fn take(&mut self) -> u128 {
        if self.left < 16 {
            getrandom::fill(&mut self.bytes).expect("the operating system has a random source");
            self.left = self.bytes.len();
        }
        self.left -= 16;
        let mut chunk = [0; 16];
        chunk.copy_from_slice(&self.bytes[self.left..self.left + 16]);
        u128::from_le_bytes(chunk)
    }
}

/// A random slot, for a new event.
pub fn random_slot() -> Slot {
    Slot::new(entropy() as u16)
}

/// The slot of an account: a hash of its normalised e-mail, so that an e-mail is unique within one
/// group.
pub fn slot_of_email(email: &str) -> Slot {
    let hash = blake3::hash(email.as_bytes());
    Slot::new(u16::from_le_bytes([hash.as_bytes()[0], hash.as_bytes()[1]]))
}

/// A request that is the same for the same change of an object, so that a repeat has no second
/// effect.
pub fn request(purpose: &[u8], object: u128, change: &[u8]) -> Request {
    let mut hasher = blake3::Hasher::new();
    hasher.update(purpose).update(&object.to_le_bytes()).update(change);
    let mut id = [0; 16];
    id.copy_from_slice(&hasher.finalize().as_bytes()[..16]);
    Request { id: RequestId(u128::from_le_bytes(id)), fingerprint: 0 }
}

/// An id in this slot that has all other bits from `seed`, so that every retry of a request gets
/// the same one.
pub fn in_slot(seed: u128, slot: Slot) -> u128 {
    const SLOT_BITS: u128 = 0xfff << 68;
    (seed & !SLOT_BITS) | (u128::from(slot.number()) << 68)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn entropy_does_not_repeat() {
        let drawn: std::collections::BTreeSet<u128> = (0..1000).map(|_| entropy()).collect();
        assert_eq!(drawn.len(), 1000);
    }

    #[test]
    fn an_email_has_one_slot() {
        assert_eq!(slot_of_email("ada@example.com"), slot_of_email("ada@example.com"));
        assert_ne!(slot_of_email("ada@example.com"), slot_of_email("bob@example.com"));
    }
}
