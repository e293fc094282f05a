//! Tests of the rules of feature level 1. All other tests begin at the newest level.

use alloc::vec;

use super::super::first_level::{CROWDED_GUEST_TTL, IDLE_GUESTS_MAX};
use super::identity::{Bench, hash};
use super::*;
use crate::command::GuestCommand;

#[test]
fn the_table_of_the_first_level() {
    let table = include_str!("../../../tests/tables/first_level.txt");
    let bench = || Bench::with(AccountLedger::default());
    assert!(tables::run("first_level.txt", table, bench, super::forgetting::run) > 20);
}

/// One machine can open thousands of guests a day, which every node has in memory.
#[test]
fn too_many_idle_guests_are_deleted_after_a_day() {
    let left = |count: usize| {
        let mut ledger = AccountLedger::default();
        let mut open = |number: usize, at: u64| {
            let command = GuestCommand::Open {
                email: alloc::format!("g{number}@b"),
                name: "Gus".into(),
                link: hash("first"),
                session: None,
                language: None,
            };
            let command = AccountCommand::Guest { user: UserId(number as u128), command };
            ledger.apply(Timestamp(at), &command, &mut vec![]);
        };
        (0..count).for_each(|number| open(number, 1));
        (count..count + 100).for_each(|number| open(number, 1 + CROWDED_GUEST_TTL.0 * 1000));
        ledger.check_invariants().unwrap();
        ledger.guests.len()
    };
    assert_eq!(left(100), 200);
    assert!(left(IDLE_GUESTS_MAX) <= IDLE_GUESTS_MAX + 1);
}

#[test]
fn a_new_key_is_not_reported() {
    let mut ledger = AccountLedger::default();
    for command in tables::commands(&["register user=1 email=a@b"], identity::parse) {
        apply_recorded(&mut ledger, Timestamp(1), &command, &mut vec![]);
    }
    apply_recorded(&mut ledger, Timestamp(9), &notices::new_key(), &mut vec![]);
    assert_eq!(ledger.user(UserId(1)).unwrap().keys.len(), 1);
    assert_eq!(notices::emails(&ledger), []);
}
