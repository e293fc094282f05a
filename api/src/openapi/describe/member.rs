//! The nodes of the cluster.

use serde_json::json;

use crate::backend::{Invited, Joined, MemberView};
use crate::error::Code::{LinkOver, NotFound, WrongState};
use crate::json::{InviteBody, JoinBody, LeaderBody, LeaderOut, ListOut, TimeResetOut};
use crate::openapi::operation::{Operation, delete, get, post};
use crate::openapi::schemas::{answer, body};

pub fn operations() -> Vec<Operation> {
    let mut all = nodes();
    all.extend(leaders());
    all
}

fn nodes() -> Vec<Operation> {
    vec![
        get("/cluster/member", "listMembers", "List the nodes of the cluster")
            .says("Includes the state of each node as the answering node knows it.")
            .gives(200, "All nodes, including removed ones.", answer::<ListOut<MemberView>>)
            .read(),
        post("/cluster/member", "inviteMember", "Invite a node")
            .says(
                "Assigns a node number, which is never reused, and creates a token that works once. The new node joins with `boxoffice \
                 cluster join`.",
            )
            .takes(body::<InviteBody>, json!({"peer": "box4.example.net:7580", "http": "http://box4.example.net:7480", "ttl_s": 3600}))
            .gives(201, "The node number and the token. The token is returned only in this response.", answer::<Invited>)
            .written()
            .refused(&[WrongState]),
        post("/cluster/join", "joinCluster", "Join the cluster as a node")
            .says("Used by `boxoffice cluster join`. Requires the token of an invitation.")
            .takes(body::<JoinBody>, json!({"node": 4, "level": 1, "token": "from-the-invitation"}))
            .gives(200, "The configuration for the new node.", answer::<Joined>)
            .written()
            .refused(&[LinkOver, WrongState]),
        post("/cluster/member/{id}/drain", "drainMember", "Drain a node")
            .says(
                "Moves leadership and votes to other nodes, before maintenance or removal. The node keeps its replicas and continues \
                 to serve reads.",
            )
            .gives(200, "The node.", answer::<MemberView>)
            .written()
            .refused(&[NotFound, WrongState]),
        post("/cluster/member/{id}/undrain", "undrainMember", "Return a drained node to service")
            .gives(200, "The node.", answer::<MemberView>)
            .written()
            .refused(&[NotFound, WrongState]),
        delete("/cluster/member/{id}", "removeMember", "Remove a node")
            .says("Cannot be undone. Also removes a node that is unreachable. Refused if a group would lose its quorum.")
            .answers(204, "The node is removed.")
            .with("Boxoffice-Revision", true)
            .refused(&[NotFound, WrongState]),
    ]
}

fn leaders() -> Vec<Operation> {
    vec![
        post("/cluster/group/{group}/leader", "moveLeader", "Move the leadership of a group")
            .says("The node stays leader for ten minutes. After that, leaders are distributed evenly again.")
            .takes(body::<LeaderBody>, json!({"node": 2}))
            .gives(200, "The new leader.", answer::<LeaderOut>)
            .refused(&[NotFound, WrongState]),
        post("/cluster/rebalance", "rebalance", "Rebalance leaders")
            .gives(200, "The groups whose leader moved.", answer::<ListOut<LeaderOut>>)
            .refused(&[WrongState]),
        post("/cluster/reset-time", "resetTime", "Reset the time of groups that are ahead")
            .says("Use this after clocks were ahead and have been corrected. Groups with the correct time do not change.")
            .gives(200, "The groups that were ahead.", answer::<ListOut<TimeResetOut>>),
    ]
}
