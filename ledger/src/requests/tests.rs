//! Tests of the remembered replies.

use super::*;
use crate::digest::Digest;
use crate::feature_level::FeatureLevel;
use crate::ids::RequestId;
use crate::snapshot::{FrameReader, Header};
use crate::time::Now;
use alloc::vec;
use proptest::prelude::*;

const SLOT: Slot = Slot::new(4095);
const MINUTE_US: u64 = 60 * 1_000_000;
const DAY_US: u64 = 24 * 60 * MINUTE_US;

fn request(id: u128, fingerprint: u64) -> Request {
    Request { id: RequestId(id), fingerprint }
}

fn remember(requests: &mut Requests, id: u128, kind: Kind, at: u64, reply: &[u8]) {
    let write = Write { request: request(id, 1), slot: SLOT, kind };
    requests
        .remember(write, Steady(at), kind == Kind::Refusal, |bytes| bytes.extend_from_slice(reply));
}

/// Whether a new creation is refused at this time.
fn is_full(requests: &Requests, at: u64) -> bool {
    let admitted = requests.admit::<()>(request(u128::MAX, 1).creates(SLOT), Steady(at), |_| {
        unreachable!("it is new")
    });
    admitted == Err(Rejection::RequestsFull)
}

#[test]
fn a_retry_gets_the_first_reply_and_another_body_is_refused_in_every_table() {
    let mut requests = Requests::default();
    assert_eq!(requests.check(request(1, 1)), Lookup::New);
    for (id, kind) in (1..).zip(Kind::ALL) {
        remember(&mut requests, id, kind, 5, kind.table().as_bytes());
    }

    for (id, kind) in (1..).zip(Kind::ALL) {
        assert_eq!(requests.check(request(id, 1)), Lookup::Replay(kind.table().as_bytes()));
        assert_eq!(requests.check(request(id, 2)), Lookup::Reused);
        // An id is in one table only, even if a second command with it is of another kind.
        remember(&mut requests, id, Kind::Change, 6, b"second");
        assert_eq!(
            (requests.check(request(id, 1)), requests.len(kind)),
            (Lookup::Replay(kind.table().as_bytes()), 1)
        );
    }
    requests.check_invariants().unwrap();
}

#[test]
fn refusals_are_remembered_for_minutes_and_the_rest_for_a_day() {
    let mut requests = Requests::default();
    (1..).zip(Kind::ALL).for_each(|(id, kind)| remember(&mut requests, id, kind, 7, b"a"));
    let lengths = |requests: &Requests| Kind::ALL.map(|kind| requests.len(kind));
    for (at, expected) in [
        (15 * MINUTE_US, [1, 1, 1]),
        (15 * MINUTE_US + 7, [0, 1, 1]),
        (DAY_US, [0, 1, 1]),
        (DAY_US + 7, [0, 0, 0]),
    ] {
        requests.prune(Steady(at));
        assert_eq!(lengths(&requests), expected, "at {at}");
        requests.check_invariants().unwrap();
    }
    assert_eq!(Kind::ALL.map(|kind| requests.forgotten_early(kind)), [0; 3]);
}

#[test]
fn tables_are_independent_and_only_creations_are_refused() {
    let mut requests = Requests::with_limit(8);
    for id in 0..8 {
        remember(&mut requests, id, Kind::Creation, 0, b"c");
    }
    assert!(is_full(&requests, 10 * MINUTE_US - 1) && !is_full(&requests, 10 * MINUTE_US));

    for id in 100..200 {
        remember(&mut requests, id, Kind::Refusal, 1, b"r");
        remember(&mut requests, 1000 + id, Kind::Change, 1, b"c");
    }
    assert_eq!(Kind::ALL.map(|kind| requests.len(kind)), [2, 8, 8]);
    assert_eq!(Kind::ALL.map(|kind| requests.forgotten_early(kind)), [98, 0, 92]);

    let known = |id| requests.check(request(id, 1)) != Lookup::New;
    assert_eq!(
        [known(197), known(198), known(1191), known(1192), known(0)],
        [false, true, false, true, true]
    );

    // A creation that is old enough is deleted to make room for a new one.
    remember(&mut requests, 8, Kind::Creation, 10 * MINUTE_US, b"c");
    assert_eq!((requests.check(request(0, 1)), requests.len(Kind::Creation)), (Lookup::New, 8));
    requests.check_invariants().unwrap();
}

#[test]
fn fewer_long_refusals_are_remembered() {
    let mut requests = Requests::with_limit(400);
    for id in 0..1000 {
        remember(&mut requests, id, Kind::Refusal, 0, &[7; 88]);
    }
    assert_eq!(requests.len(Kind::Refusal), 50);
    remember(&mut requests, 5000, Kind::Refusal, 0, &[7; 100_000]);
    assert_eq!(requests.len(Kind::Refusal), 1);
    requests.check_invariants().unwrap();
}

#[test]
fn expired_replies_are_deleted_in_limited_steps() {
    let mut requests = Requests::default();
    for id in 0..1000 {
        remember(&mut requests, id, Kind::Change, id as u64, &[7; 100]);
    }

    let mut steps = 0;
    while requests.len(Kind::Change) > 0 {
        let before = requests.len(Kind::Change);
        requests.prune(Steady(2 * DAY_US));
        assert!(before - requests.len(Kind::Change) <= FORGET_STEPS as u64);
        requests.check_invariants().unwrap();
        steps += 1;
    }
    assert_eq!(steps, 1000_usize.div_ceil(FORGET_STEPS));
    assert_eq!(requests.accumulator(), Accumulator::default());
    remember(&mut requests, 5, Kind::Change, 3 * DAY_US, b"again");
    assert_eq!(requests.check(request(5, 1)), Lookup::Replay(b"again"));
}

fn through_a_snapshot(requests: &Requests) -> Result<Requests, CodecError> {
    let mut frames = vec![];
    let mut sink = |frame: &[u8]| frames.push(frame.to_vec());
    let header = Header {
        machine: "test",
        now: Now::default(),
        request_limit: requests.limit(),
        level: FeatureLevel::FIRST,
    };
    let mut writer = FrameWriter::new(&mut sink, &header);
    requests.write_snapshot(&mut writer);
    writer.finish(Digest(0));
    let mut frames = frames.into_iter();
    let (mut reader, header) = FrameReader::new(&mut frames, "test")?;
    let mut read = Requests::with_limit(header.request_limit);
    while let Some((kind, bytes)) = reader.next_record()? {
        assert_eq!(kind, REMEMBERED);
        read.read_record(bytes)?;
    }
    Ok(read)
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(48))]

    #[test]
    fn keeps_its_invariants_and_survives_a_snapshot(
        limit in prop_oneof![Just(LIMIT_DEFAULT), 0_u64..600],
        steps in proptest::collection::vec(
            (0_u128..400, 0_usize..3, 0_u64..DAY_US / 100, 0_usize..40),
            1..1500,
        ),
    ) {
        let mut requests = Requests::with_limit(limit);
        let mut at = 0;
        let mut frozen = requests.clone();
        for (id, kind, wait, length) in steps {
            at += wait;
            requests.prune(Steady(at));
            remember(&mut requests, id, Kind::ALL[kind], at, &vec![id as u8; length]);
            if length == 0 {
                frozen = requests.clone();
            }
        }
        for state in [requests, frozen] {
            prop_assert_eq!(state.check_invariants(), Ok(()));
            let read = through_a_snapshot(&state).unwrap();
            prop_assert_eq!(read.check_invariants(), Ok(()));
            prop_assert_eq!(read.accumulator(), state.accumulator());
            prop_assert_eq!(
                Kind::ALL.map(|kind| read.len(kind)),
                Kind::ALL.map(|kind| state.len(kind))
            );
            prop_assert_eq!(Kind::ALL.map(|kind| read.forgotten_early(kind)), [0; 3]);
        }
    }
}
