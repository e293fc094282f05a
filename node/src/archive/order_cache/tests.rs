//! The cache returns what was added, and any fault of it is only a miss.

use super::*;
use crate::testing::season::Season;

/// A cache with the orders of one event.
fn filled(dir: &Path, mib: u32, orders: u32) -> (OrderCache, ArchiveId, Arc<EventSale>) {
    let mut season = Season::new(orders * 3).unwrap();
    let event = season.sell(orders, 2..=3, 10).unwrap();
    let cache = OrderCache::new(dir, mib);
    let file = ArchiveId([7; 24]);
    let sale = season.seats.frozen(event).unwrap();
    assert!(cache.lacks(file));
    cache.fill(file, &sale);
    (cache, file, sale)
}

#[test]
fn orders_are_read_as_they_were_added_until_the_next_start() {
    let dir = tempfile::tempdir().unwrap();
    let (cache, file, sale) = filled(dir.path(), 64, 50);
    assert!(!cache.lacks(file) && cache.get(OrderId(1)).is_none());
    for order in sale.orders() {
        assert_eq!(cache.get(order.id), Some((file, PastOrder::of(&sale, order))));
    }
    drop(cache);
    let restarted = OrderCache::new(dir.path(), 64);
    assert!(
        restarted.get(sale.orders().next().unwrap().id).is_none()
            && !dir.path().join("order-cache").exists()
    );
}

#[test]
fn a_damaged_row_or_a_panic_deletes_the_store() {
    let dir = tempfile::tempdir().unwrap();
    let (cache, file, sale) = filled(dir.path(), 64, 50);
    let order = sale.orders().next().unwrap().id;
    let store = || cache.store.lock().clone().unwrap();
    store().db.insert(order.0.to_be_bytes(), [&[0; 24][..], &[253; 9]].concat()).unwrap();
    assert!(cache.get(order).is_none() && cache.lacks(file));
    cache.fill(file, &sale);
    assert!(cache.get(order).is_some());
    assert!(
        cache.guard::<()>(Some(&store()), || panic!("a bug of sled")).is_none()
            && cache.get(order).is_none()
    );
    assert_eq!((cache.resets.load(Relaxed), dir.path().join("order-cache").exists()), (2, false));
}

#[test]
fn a_full_store_starts_over() {
    let dir = tempfile::tempdir().unwrap();
    let (cache, _, sale) = filled(dir.path(), 1, 50);
    for number in 0..=u8::MAX {
        cache.fill(ArchiveId([number; 24]), &sale);
        assert!(cache.bytes.load(Relaxed) <= 1 << 20);
    }
    assert!(cache.resets.load(Relaxed) > 0);
}
