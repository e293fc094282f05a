//! Members of the cluster: founding, inviting, joining once, draining and removing.

use alloc::string::{String, ToString};
use alloc::vec;
use alloc::vec::Vec;
use proptest::prelude::*;

use super::{apply, audited};
use crate::catalog::CatalogLedger;
use crate::command::CatalogCommand;
use crate::feature_level::FeatureLevel;
use crate::ids::SecretHash;
use crate::ids::{Request, RequestId};
use crate::machine::Machine;
use crate::model::members::{Founder, INVITATION_MAX, INVITATION_MIN, MemberCommand, MemberState};
use crate::testing::checks::{check_replay, check_round_trips, ledger_after};
use crate::time::{Millis, Timestamp};

fn request(number: u128) -> Request {
    Request { id: RequestId(number), fingerprint: 1 }
}

fn founder(node: u64) -> Founder {
    Founder {
        node,
        peer: alloc::format!("box{node}:7580"),
        http: alloc::format!("http://box{node}:7480"),
        shard: (1, 1),
    }
}

fn found() -> CatalogCommand {
    CatalogCommand::Member(MemberCommand::Found((1..=3).map(founder).collect()))
}

fn invite(number: u128, node: u64) -> CatalogCommand {
    let Founder { peer, http, .. } = founder(node);
    let token = SecretHash([node as u8; 32]);
    CatalogCommand::Member(MemberCommand::Invite {
        request: request(number),
        peer,
        http,
        token,
        ttl: INVITATION_MIN,
        shard: (1, 1),
    })
}

fn join(number: u128, token: u8) -> CatalogCommand {
    CatalogCommand::Member(MemberCommand::Join {
        request: request(number),
        token: SecretHash([token; 32]),
        level: FeatureLevel::FIRST,
    })
}

fn change(number: u128, what: u8, node: u64) -> CatalogCommand {
    let request = request(number);
    CatalogCommand::Member(match what {
        0 => MemberCommand::Drain { request, node, groups: 12 },
        1 => MemberCommand::Undrain { request, node },
        2 => MemberCommand::Remove { request, node, groups: 12 },
        3 => MemberCommand::Activate { node },
        _ => MemberCommand::Gone { node },
    })
}

fn commands() -> Vec<CatalogCommand> {
    vec![
        found(),
        invite(1, 4),
        join(2, 4),
        change(0, 3, 4),
        change(3, 0, 1),
        change(4, 1, 1),
        invite(5, 5),
        change(6, 2, 2),
    ]
}

fn populated() -> CatalogLedger {
    ledger_after(&commands())
}

fn states(ledger: &CatalogLedger) -> Vec<(u64, MemberState)> {
    ledger.members().all().map(|member| (member.node, member.state)).collect()
}

#[test]
fn a_node_joins_once_and_is_removed_for_good() {
    let mut ledger = CatalogLedger::default();
    assert_eq!(apply(&mut ledger, 1, &invite(1, 4)), "wrong state", "nobody is noted yet");
    assert_eq!(apply(&mut ledger, 2, &found()), "done");
    let other = CatalogCommand::Member(MemberCommand::Found(vec![founder(7)]));
    assert_eq!(apply(&mut ledger, 3, &other), "done");
    assert_eq!(
        states(&ledger),
        [1, 2, 3].map(|node| (node, MemberState::Active)),
        "the first ones stay"
    );
    assert_eq!(apply(&mut ledger, 4, &invite(2, 4)), "stored 4 v1");
    assert_eq!(apply(&mut ledger, 4, &invite(2, 4)), "again stored 4 v1");
    assert_eq!(apply(&mut ledger, 5, &invite(3, 4)), "wrong state", "somebody is reached there");
    assert_eq!(apply(&mut ledger, 6, &join(4, 9)), "no invitation");
    assert_eq!(apply(&mut ledger, 7, &join(5, 4)), "stored 4 v2");
    assert_eq!(apply(&mut ledger, 7, &join(5, 4)), "again stored 4 v2");
    assert_eq!(apply(&mut ledger, 8, &join(6, 4)), "no invitation", "the token is used up");
    assert_eq!(ledger.members().get(4).unwrap().state, MemberState::Joining);
    assert_eq!(apply(&mut ledger, 9, &change(0, 3, 4)), "done");
    assert_eq!(apply(&mut ledger, 9, &change(0, 3, 4)), "done");
    assert_eq!(ledger.members().get(4).unwrap().version, 3, "once");
    assert_eq!(apply(&mut ledger, 10, &change(7, 0, 4)), "stored 4 v4");
    assert_eq!(apply(&mut ledger, 11, &change(8, 0, 4)), "wrong state");
    assert_eq!(apply(&mut ledger, 12, &change(9, 1, 4)), "stored 4 v5");
    assert_eq!(apply(&mut ledger, 13, &change(10, 2, 4)), "stored 4 v6");
    assert_eq!(apply(&mut ledger, 14, &change(11, 2, 4)), "wrong state");
    assert_eq!(apply(&mut ledger, 15, &change(12, 1, 4)), "wrong state");
    assert_eq!(apply(&mut ledger, 16, &change(13, 2, 9)), "no member");
    assert_eq!(
        apply(&mut ledger, 17, &invite(14, 4)),
        "stored 5 v1",
        "the place is free, the number is not"
    );
    assert_eq!(ledger.members().next(), 6);
}

#[test]
fn an_invitation_expires_and_the_last_active_node_stays() {
    let mut ledger = CatalogLedger::default();
    apply(&mut ledger, 1, &found());
    apply(&mut ledger, 2, &invite(1, 4));
    let over = Timestamp(2).plus(INVITATION_MIN).0;
    assert_eq!(apply(&mut ledger, over, &join(2, 4)), "no invitation");

    for (number, node) in [(3, 1), (4, 2)] {
        assert_eq!(
            apply(&mut ledger, over, &change(number, 2, node)),
            alloc::format!("stored {node} v2")
        );
    }
    assert_eq!(apply(&mut ledger, over, &change(5, 2, 3)), "wrong state");
    assert_eq!(apply(&mut ledger, over, &change(6, 0, 3)), "wrong state");
    assert_eq!(
        apply(&mut ledger, over, &change(7, 2, 4)),
        "stored 4 v2",
        "an invitation can be taken back"
    );
}

#[test]
fn every_group_keeps_an_active_replica_and_only_removed_nodes_are_gone() {
    let shards = [(1, 1), (1, 2), (2, 4), (4, 4)];
    let founders =
        (1..).zip(shards).map(|(node, shard)| Founder { shard, ..founder(node) }).collect();
    let mut ledger = CatalogLedger::default();
    apply(&mut ledger, 1, &CatalogCommand::Member(MemberCommand::Found(founders)));
    assert_eq!(apply(&mut ledger, 10, &change(1, 0, 4)), "stored 4 v2");
    assert_eq!(
        apply(&mut ledger, 10, &change(2, 2, 1)),
        "wrong state",
        "only a drained node would have g4"
    );
    assert_eq!(apply(&mut ledger, 10, &change(3, 1, 4)), "stored 4 v3");
    assert_eq!(apply(&mut ledger, 10, &change(4, 2, 1)), "stored 1 v2");

    for (number, what, node) in [(5, 0, 2), (6, 2, 2), (7, 2, 3), (8, 0, 4)] {
        assert_eq!(apply(&mut ledger, 11, &change(number, what, node)), "wrong state");
    }
    let gone = |ledger: &CatalogLedger| {
        ledger
            .members()
            .all()
            .filter(|member| member.is_gone)
            .map(|member| member.node)
            .collect::<Vec<_>>()
    };
    assert!(gone(&ledger).is_empty());

    for command in [change(0, 4, 1), change(0, 4, 2), invite(9, 5), change(10, 2, 5)] {
        apply(&mut ledger, 12, &command);
    }
    assert_eq!(gone(&ledger), [1, 5]);
}

#[test]
fn the_level_rises_when_all_nodes_know_it_and_applies_to_later_nodes() {
    let mut ledger = CatalogLedger::default();
    let next = FeatureLevel(2);
    let runs = |node, level| CatalogCommand::Member(MemberCommand::Runs { node, level });
    let comes = |number, token, level| {
        CatalogCommand::Member(MemberCommand::Join {
            request: request(number),
            token: SecretHash([token; 32]),
            level,
        })
    };
    assert_eq!(
        apply(&mut ledger, 1, &CatalogCommand::Raise(next)),
        "wrong state",
        "nobody is noted yet"
    );

    for command in [found(), invite(1, 4), invite(2, 5), invite(3, 6), runs(1, next), runs(2, next)]
    {
        apply(&mut ledger, 2, &command);
    }
    assert_eq!(
        apply(&mut ledger, 3, &CatalogCommand::Raise(next)),
        "wrong state",
        "node 3 does not know it"
    );
    apply(&mut ledger, 4, &runs(3, next));
    apply(&mut ledger, 4, &comes(4, 4, FeatureLevel::FIRST));
    assert_eq!(
        apply(&mut ledger, 5, &CatalogCommand::Raise(next)),
        "wrong state",
        "node 4 joined meanwhile"
    );
    assert_eq!(
        apply(&mut ledger, 6, &runs(1, FeatureLevel::FIRST)),
        "done",
        "until then, a node can go back"
    );
    apply(&mut ledger, 7, &runs(4, next));
    assert_eq!(
        apply(&mut ledger, 8, &CatalogCommand::Raise(next)),
        "wrong state",
        "node 1 went back"
    );
    apply(&mut ledger, 9, &runs(1, next));
    assert_eq!(
        apply(&mut ledger, 10, &CatalogCommand::Raise(next)),
        "done",
        "who is only invited has no build"
    );
    assert_eq!(ledger.feature_level(), next);
    assert_eq!(
        apply(&mut ledger, 11, &runs(1, FeatureLevel::FIRST)),
        "wrong state",
        "from then on it cannot"
    );
    assert_eq!(apply(&mut ledger, 12, &comes(5, 5, FeatureLevel::FIRST)), "wrong state");
    assert_eq!(
        apply(&mut ledger, 13, &comes(6, 5, next)),
        "stored 5 v2",
        "the token was not used up"
    );
    assert_eq!(apply(&mut ledger, 14, &runs(6, next)), "no member", "it has not come yet");
    assert_eq!(apply(&mut ledger, 15, &CatalogCommand::Raise(FeatureLevel::FIRST)), "done");
    assert_eq!(ledger.feature_level(), next, "it never falls");
}

#[test]
fn malformed_commands_are_refused_with_a_pointer() {
    let mut ledger = CatalogLedger::default();
    let founding = |nodes: &[u64]| {
        CatalogCommand::Member(MemberCommand::Found(nodes.iter().copied().map(founder).collect()))
    };
    for nodes in [&[][..], &[0], &[2, 1], &[1, 1], &[u64::MAX], &(1..=65).collect::<Vec<_>>()] {
        assert_eq!(apply(&mut ledger, 1, &founding(nodes)), "malformed /founders");
    }
    apply(&mut ledger, 2, &found());
    let long = "x".repeat(256);
    for (peer, http, ttl, pointer) in [
        ("", "b", INVITATION_MIN, "malformed /peer"),
        (long.as_str(), "b", INVITATION_MIN, "malformed /peer"),
        ("a", "two words", INVITATION_MIN, "malformed /http"),
        ("a", "b", Millis(1), "malformed /ttl"),
        ("a", "b", Millis(INVITATION_MAX.0 + 1), "malformed /ttl"),
    ] {
        let peer = peer.to_string();
        let http = http.to_string();
        let bad = MemberCommand::Invite {
            request: request(1),
            peer,
            http,
            token: SecretHash([1; 32]),
            ttl,
            shard: (1, 1),
        };
        assert_eq!(apply(&mut ledger, 3, &CatalogCommand::Member(bad)), pointer);
    }
}

#[test]
fn membership_changes_by_staff_are_in_the_audit_trail() {
    let mut ledger = CatalogLedger::default();
    apply(&mut ledger, 1, &found());
    for command in [invite(1, 4), change(2, 0, 1), change(3, 1, 1), change(4, 2, 1)] {
        apply(&mut ledger, 2, &audited::asked(command));
    }

    let noted: Vec<(String, String)> = ledger
        .audit()
        .entries()
        .into_iter()
        .map(|entry| (entry.object.clone(), entry.detail.clone()))
        .collect();
    let expected = [
        ("n4", "created: invited, box4:7580"),
        ("n1", "changed: draining"),
        ("n1", "changed: active"),
        ("n1", "changed: removed"),
    ];
    assert_eq!(noted, expected.map(|(node, what)| (node.to_string(), what.to_string())));
}

#[test]
fn members_survive_encoding() {
    assert_eq!(
        states(&check_round_trips("members", &commands(), &[], &populated())),
        states(&populated())
    );
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(64))]

    #[test]
    fn random_commands_about_nodes_keep_the_invariants_and_replay_to_the_same_digest(
        steps in proptest::collection::vec((0_u8..10, 0_u64..7, 0_u64..90_000_000), 1..60),
        cut in 0_usize..60,
    ) {
        check_replay(steps, cut, |_: &CatalogLedger, number, (choice, node, later)| {
            let id = number as u128 + 1;
            let command = match choice {
                0 => found(),
                1 | 2 => invite(id, node + 3),
                3 | 4 => join(id, node as u8 + 3),
                5 => audited::asked(change(id, 2, node)),
                choice => change(id, choice - 6, node),
            };
            (later, command)
        });
    }
}
