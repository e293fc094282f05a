//! Past orders in sled, encoded with bincode, so that one receipt does not need the whole file of
//! its event.
//!
//! This is only a cache: a miss loads the file. sled has lost writes and panicked when it opened
//! old data (decision 0002), so it never does here. Its directory is deleted at every start, after
//! any error or panic, and when it has grown beyond its limit.

use std::collections::HashSet;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering::Relaxed};

use anyhow::{Context, ensure};
use bincode::Options;
use boxoffice_ledger::ids::{ArchiveId, OrderId};
use boxoffice_ledger::model::orders::Order;
use boxoffice_ledger::model::tickets::TicketState;
use boxoffice_ledger::money::Currency;
use boxoffice_ledger::seats::EventSale;
use boxoffice_ledger::time::Timestamp;
use parking_lot::Mutex;
use serde::{Deserialize, Serialize};

use crate::process::disk_space::{LEFT_FREE, has_free};

/// The memory that sled may use for its pages. Its default is 1 GiB.
const MEMORY_BYTES: u64 = 32 << 20;
/// The largest row. Without a limit, bincode allocates whatever length a damaged row states.
const ROW_BYTES_MAX: u64 = 1 << 20;
/// The size on disk is checked after this many new rows.
const ROWS_PER_CHECK: usize = 4096;

/// An order of an archived event.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PastOrder {
    pub currency: Currency,
    pub order: Order,
    /// The state of each of its tickets.
    pub tickets: Vec<TicketState>,
}

impl PastOrder {
    pub fn of(sale: &EventSale, order: &Order) -> Self {
        // The time matters only for offers, and a file has none.
        let tickets = order
            .tickets()
            .filter_map(|(ticket, _)| sale.ticket_state(ticket, Timestamp(0)))
            .collect();
        Self { currency: sale.terms().currency, order: order.clone(), tickets }
    }
}

/// The value under an order's id.
#[derive(Serialize, Deserialize)]
struct Row<'a> {
    file: [u8; 24],
    currency: &'a str,
    /// The ledger's own record, so that a new field needs no change here.
    order: &'a [u8],
    tickets: Vec<&'a str>,
}

struct Store {
    db: sled::Db,
    dir: PathBuf,
    /// The files whose orders it has.
    filled: Mutex<HashSet<ArchiveId>>,
}

/// All methods block.
pub struct OrderCache {
    dir: PathBuf,
    bytes_max: u64,
    /// Opened by the first fill, so that sled has no threads on a node without past orders.
    store: Mutex<Option<Arc<Store>>>,
    /// How often the store was deleted.
    pub resets: AtomicU64,
    /// Its size on disk at the last check, in bytes.
    pub bytes: AtomicU64,
}

impl OrderCache {
    /// Deletes what an earlier start has left. With `mib` = 0, nothing is ever cached.
    pub fn new(data_dir: &Path, mib: u32) -> Self {
        let dir = data_dir.join("order-cache");
        remove(&dir);
        Self {
            dir,
            bytes_max: u64::from(mib) << 20,
            store: Mutex::default(),
            resets: AtomicU64::default(),
            bytes: AtomicU64::default(),
        }
    }

    /// Whether the orders of a file should be added. Does not block.
    pub fn lacks(&self, file: ArchiveId) -> bool {
        self.bytes_max > 0
            && self.store.lock().as_ref().is_none_or(|store| !store.filled.lock().contains(&file))
    }

    /// An order with the file that it is from. The caller must check that this is still the newest
    /// file of an archived event.
    pub fn get(&self, order: OrderId) -> Option<(ArchiveId, PastOrder)> {
        let store = self.store.lock().clone()?;
        self.guard(Some(&store), || {
            store.db.get(order.0.to_be_bytes())?.map(|row| decode(&row)).transpose()
        })?
    }

    /// Adds the orders of a file. Only one thread may do this at a time.
    pub fn fill(&self, file: ArchiveId, sale: &EventSale) {
        let Some(store) = self.open() else { return };
        self.guard(Some(&store), || {
            for (number, order) in sale.orders().enumerate() {
                if number.is_multiple_of(ROWS_PER_CHECK) {
                    self.check_size(&store)?;
                }
                store
                    .db
                    .insert(order.id.0.to_be_bytes(), encode(file, &PastOrder::of(sale, order))?)?;
            }
            store.db.flush()?;
            store.filled.lock().insert(file);
            self.check_size(&store)
        });
    }

    fn open(&self) -> Option<Arc<Store>> {
        if let Some(store) = self.store.lock().clone() {
            return Some(store);
        }
        // Each store has its own directory, because a reader may still have the previous one open.
        let dir = self.dir.join(self.resets.load(Relaxed).to_string());
        let config = sled::Config::new()
            .path(&dir)
            .create_new(true)
            .cache_capacity(MEMORY_BYTES)
            .flush_every_ms(None);
        let db = self.guard(None, || Ok(config.open()?))?;
        Some(Arc::clone(self.store.lock().insert(Arc::new(Store {
            db,
            dir,
            filled: Mutex::default(),
        }))))
    }

    fn check_size(&self, store: &Store) -> anyhow::Result<()> {
        let bytes = store.db.size_on_disk()?;
        self.bytes.store(bytes, Relaxed);
        ensure!(bytes <= self.bytes_max, "it has reached archive.cache_mib");
        ensure!(has_free(&store.dir, LEFT_FREE), "the disk is nearly full");
        Ok(())
    }

    /// Runs work on a store, or opens one. After an error or a panic, the store is deleted.
    fn guard<T>(
        &self,
        used: Option<&Arc<Store>>,
        work: impl FnOnce() -> anyhow::Result<T>,
    ) -> Option<T> {
        let error = match catch_unwind(AssertUnwindSafe(work)) {
            Ok(Ok(done)) => return Some(done),
            Ok(Err(error)) => format!("{error:#}"),
            Err(_) => "sled panicked".to_owned(),
        };
        let mut current = self.store.lock();
        // Another thread may have replaced the store already.
        if current.as_ref().map(Arc::as_ptr) == used.map(Arc::as_ptr) {
            tracing::info!(reason = error, "cache of past orders deleted");
            *current = None;
            remove(&self.dir);
            self.resets.fetch_add(1, Relaxed);
            self.bytes.store(0, Relaxed);
        }
        None
    }
}

fn remove(dir: &Path) {
    if let Err(error) = std::fs::remove_dir_all(dir)
        && error.kind() != std::io::ErrorKind::NotFound
    {
        tracing::warn!(dir = %dir.display(), %error, "failed to delete the cache of past orders");
    }
}

fn codec() -> impl Options {
    bincode::options().with_limit(ROW_BYTES_MAX)
}

fn encode(file: ArchiveId, past: &PastOrder) -> bincode::Result<Vec<u8>> {
    let tickets = past.tickets.iter().map(|state| state.into_str()).collect();
    codec().serialize(&Row {
        file: file.0,
        currency: past.currency.code(),
        order: &past.order.to_bytes(),
        tickets,
    })
}

fn decode(bytes: &[u8]) -> anyhow::Result<(ArchiveId, PastOrder)> {
    let row: Row<'_> = codec().deserialize(bytes)?;
    let currency = Currency::parse(row.currency).context("a row has an invalid currency")?;
    let tickets = row
        .tickets
        .iter()
        .map(|state| state.parse())
        .collect::<Result<_, _>>()
        .ok()
        .context("a row has an invalid state")?;
    Ok((ArchiveId(row.file), PastOrder { currency, order: Order::from_bytes(row.order)?, tickets }))
}

#[cfg(test)]
mod tests;
