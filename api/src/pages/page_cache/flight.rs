//! Lets the requests for a missing page take turns, so that the first renders it for all. A flight
//! exists only while a request is in it, so the limit on concurrent requests also bounds flights.

use std::collections::HashMap;
use std::collections::hash_map::Entry;
use std::sync::Arc;

use parking_lot::Mutex;
use tokio::sync::OwnedMutexGuard;

use super::Key;

/// The pages that are being rendered.
#[derive(Default)]
pub struct Flights(Mutex<HashMap<Key, Flight>>);

#[derive(Default)]
struct Flight {
    requests: usize,
    /// Locked by the request whose turn it is.
    failures: Arc<tokio::sync::Mutex<u8>>,
}

/// The right to render a page. Dropping it gives the turn to the next request.
pub struct Turn<'a> {
    /// How many of the turns just before this one left no page.
    pub failures: OwnedMutexGuard<u8>,
    _member: Member<'a>,
}

/// A request in a flight. It leaves when it is dropped, also while it waits.
struct Member<'a> {
    flights: &'a Flights,
    key: Key,
}

impl Flights {
    /// Waits until all earlier requests for this page have had their turn.
    pub async fn wait_for_turn(&self, key: Key) -> Turn<'_> {
        let failures = {
            let mut flights = self.0.lock();
            let flight = flights.entry(key).or_default();
            flight.requests += 1;
            Arc::clone(&flight.failures)
        };
        let member = Member { flights: self, key };
        Turn { failures: failures.lock_owned().await, _member: member }
    }
}

impl Drop for Member<'_> {
    fn drop(&mut self) {
        if let Entry::Occupied(mut flight) = self.flights.0.lock().entry(self.key) {
            flight.get_mut().requests -= 1;
            if flight.get().requests == 0 {
                flight.remove();
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use futures::FutureExt;

    use super::*;

    #[test]
    fn finished_and_cancelled_requests_leave_nothing_behind() {
        let flights = Flights::default();
        let try_turn = |number: u8| flights.wait_for_turn(Key::query(number)).now_or_never();
        let first = try_turn(1);
        assert_eq!([1, 1, 2].map(|number| try_turn(number).is_some()), [false, false, true]);
        drop(first);
        assert!(flights.0.lock().is_empty());
    }
}
