//! The bugs of [`boxoffice_raft::testing::planted`] that concern ledgers and money, in wrappers
//! around the state machines and the payment provider.
//!
//! No wrapper can cause the following ones. Each has a switch at the rule that it breaks.
//!
//! | bug | what is wrong |
//! |---|---|
//! | `archived-created-again` | a late command to create an archived event puts it on sale again |
//! | `seats-stay-held` | a hold that ends does not free its seats |
//! | `holds-last-longer` | a hold lasts a second longer: a changed rule that breaks no invariant |
//! | `double-sale` | a buyer can choose a seat that is sold |
//! | `votes-without-archive` | a new node becomes a voter before it has the archive files |
//! | `backup-log-before-files` | a backup copies archive files after the log that lists them |
//! | `backup-newest-file-only` | a backup copies only the newest archive file of each event |
//! | `cache-serves-old-row` | a cached order is used although its event has a newer file |
//! | `refused-before-gone` | a removed node is refused while it still votes |
//! | `cached-session` | a session of another shard is checked only once |
//! | `first-try-panics` | each item of each worker panics once |
//! | `first-notice-panics` | the first e-mail to an account panics whenever it is written |
//! | `backup-without-group` | a backup leaves out the groups of other shards |
//! | `seat-13-panics` | a rule panics after it has changed seat 13 of an event |
//! | `performer-panics` | a rule of the catalog panics after it has stored a performer |

mod archive;
mod machine;
mod provider;

use std::collections::BTreeSet;
use std::fmt::Display;
use std::sync::{Arc, OnceLock};

use boxoffice_ledger::ids::SessionId;
use boxoffice_ledger::model::change::Change;
use boxoffice_ledger::model::plan::SeatIndex;
use boxoffice_raft::state_machine::Machines;
use parking_lot::Mutex;

use crate::payments::PaymentProvider;
use crate::replica::Replicas;
use provider::PlantedProvider;

/// Wraps the state machines of a node and its payment provider.
pub fn plant(
    replicas: &Replicas,
    machines: Machines,
    provider: Arc<dyn PaymentProvider>,
) -> (Machines, Arc<dyn PaymentProvider>) {
    if !boxoffice_raft::testing::planted::is_enabled() {
        return (machines, provider);
    }
    plant_in_rules();
    (machine::wrap(replicas, machines), Arc::new(PlantedProvider(provider)))
}

/// Sets the switches in the ledger's rules. Call it before any entry is applied.
pub fn plant_in_rules() {
    if boxoffice_raft::testing::planted::has("holds-last-longer") {
        boxoffice_ledger::testing::planted::prolong_holds();
    }
    if boxoffice_raft::testing::planted::has("archived-created-again") {
        boxoffice_ledger::testing::planted::create_archived_events();
    }
    if boxoffice_raft::testing::planted::has("seats-stay-held") {
        boxoffice_ledger::testing::planted::keep_seats_of_ended_holds();
    }
    if boxoffice_raft::testing::planted::has("double-sale") {
        boxoffice_ledger::testing::planted::sell_seats_twice();
    }
}

/// Panics in the middle of an entry, if a bug is planted that these changes trigger.
#[inline]
pub fn after_command(changes: &[Change]) {
    use boxoffice_raft::testing::planted::{has, is_enabled};
    let triggers = |change: &Change| match change {
        Change::Seats { seats, .. } => has("seat-13-panics") && seats.contains(&SeatIndex(13)),
        Change::CatalogPerformer { .. } => has("performer-panics"),
        _ => false,
    };
    if is_enabled() && changes.iter().any(triggers) {
        // Tests fail if the panic hook reports anything.
        std::panic::resume_unwind(Box::new("a bug in a rule"));
    }
}

/// Whether the bug `cached-session` is planted, and this session was checked before.
pub fn is_cached(session: Option<SessionId>) -> bool {
    static CHECKED: Mutex<BTreeSet<SessionId>> = Mutex::new(BTreeSet::new());
    boxoffice_raft::testing::planted::has("cached-session")
        && session.is_some_and(|session| !CHECKED.lock().insert(session))
}

/// Whether a planted bug lets this try of a worker's item panic.
pub fn is_doomed(worker: &'static str, item: &dyn Display) -> bool {
    use boxoffice_raft::testing::planted::has;
    static TRIED: Mutex<BTreeSet<(&str, String)>> = Mutex::new(BTreeSet::new());
    static FIRST: OnceLock<String> = OnceLock::new();
    if has("first-notice-panics") && item.to_string().starts_with("notice") {
        return *FIRST.get_or_init(|| item.to_string()) == item.to_string();
    }
    has("first-try-panics") && TRIED.lock().insert((worker, item.to_string()))
}
