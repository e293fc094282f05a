//! Every decoder of untrusted bytes as one function. The fuzzer calls them by name (`fuzz/`). The
//! tests call them on any toolchain, with the seeds and with mutations of them.
//!
//! A function returns whether the input is accepted. It panics when a guarantee is broken: encoding
//! what was decoded gives an equal value, and a decoded value can be applied.

mod imports;
mod ledger;
mod mutate;
mod seeds;
mod words;

pub use mutate::Mutator;
pub use seeds::{regressions, seeds};

#[derive(Clone, Copy)]
pub struct Target {
    /// The value of `FUZZ_TARGET` that selects it.
    pub name: &'static str,
    pub run: fn(&[u8]) -> bool,
    /// The number of mutated inputs in the tests.
    pub inputs: u32,
    /// Whether an input with one flipped bit must be refused.
    pub is_sealed: bool,
}

const fn plain(name: &'static str, run: fn(&[u8]) -> bool, inputs: u32) -> Target {
    Target { name, run, inputs, is_sealed: false }
}

const fn sealed(name: &'static str, run: fn(&[u8]) -> bool, inputs: u32) -> Target {
    Target { name, run, inputs, is_sealed: true }
}

/// All decoders.
pub const TARGETS: [Target; 32] = [
    plain("catalog_command", ledger::catalog_command, 6000),
    plain("seat_command", ledger::seat_command, 8000),
    plain("account_command", ledger::account_command, 8000),
    plain("catalog_reply", ledger::catalog_reply, 4000),
    plain("seat_reply", ledger::seat_reply, 4000),
    plain("account_reply", ledger::account_reply, 4000),
    plain("catalog_snapshot", ledger::catalog_snapshot, 1000),
    plain("seat_snapshot", ledger::seat_snapshot, 800),
    plain("account_snapshot", ledger::account_snapshot, 1000),
    plain("journal_row", ledger::journal_row, 5000),
    plain("plan", ledger::plan, 5000),
    sealed("log_frame", boxoffice_raft::testing::fuzz::log_frame, 3000),
    plain("log_records", boxoffice_raft::testing::fuzz::log_records, 20_000),
    plain("log_entry", boxoffice_raft::testing::fuzz::log_entry, 20_000),
    sealed("snapshot_file", boxoffice_raft::testing::fuzz::snapshot_file, 60),
    plain("peer_frame", boxoffice_raft::testing::fuzz::peer_frame, 20_000),
    sealed("backup_object", boxoffice_node::testing::fuzz::backup_object, 500),
    plain("plain_backup_object", boxoffice_node::testing::fuzz::plain_backup_object, 1000),
    plain("backup_frame", boxoffice_node::testing::fuzz::backup_frame, 10_000),
    sealed("ticket_code", boxoffice_node::testing::fuzz::ticket_code, 500),
    sealed("credential", boxoffice_node::testing::fuzz::credential, 3000),
    plain("provider_message", boxoffice_node::testing::fuzz::provider_message, 2000),
    plain("signed_message", boxoffice_node::testing::fuzz::signed_message, 4000),
    plain("request_body", boxoffice_api::fuzz::request_body, 12_000),
    plain("request_head", boxoffice_api::fuzz::request_head, 8000),
    plain("word", boxoffice_api::fuzz::word, 20_000),
    sealed("sealed", boxoffice_api::fuzz::sealed, 800),
    plain("configuration", words::configuration, 1000),
    plain("search_query", words::search_query, 150),
    plain("search_cursor", words::search_cursor, 5000),
    plain("plan_import", imports::plan_import, 300),
    plain("listings", imports::listings, 800),
];
