//! `boxoffice cluster plan`: prints the `add` and `remove` commands that lead to another number of
//! shards. It changes nothing.

use std::process::ExitCode;

use anyhow::bail;
use boxoffice_api::backend::MemberView;
use boxoffice_cluster_config::groups::{GroupCounts, Shard};
use boxoffice_ledger::model::members::MemberState;
use clap::Args;
use clap::builder::{PossibleValuesParser, TypedValueParser as _};
use serde_json::{Value, json};

use super::coverage;
use crate::connection::Connection;
use crate::terminal::output::Output;

/// Arguments.
#[derive(Args)]
pub struct PlanArgs {
    #[command(flatten)]
    connection: Connection,
    /// The number of shards that the cluster should have. With 1, every node holds everything.
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u32).range(1..=64))]
    shards: u32,
    /// Nodes for each shard. Three survive one failure, five survive two.
    #[arg(
        long,
        default_value = "3",
        value_parser = PossibleValuesParser::new(["3", "5"]).try_map(|text| text.parse::<usize>())
    )]
    copies: usize,
    /// How to print the result.
    #[arg(short, long, value_enum, default_value_t = Output::Table)]
    output: Output,
}

/// One change of the members.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Step {
    Add(Shard),
    Remove(u64),
}

/// Prints the plan.
///
/// # Errors
/// When the cluster cannot be reached, has too few groups, or has a member that is not active or
/// does not respond.
pub async fn run(args: &PlanArgs) -> anyhow::Result<ExitCode> {
    let client = args.connection.client()?;
    let counts = coverage::read_counts(&client).await?;
    let nodes = settled(&client.members().await?)?;
    let shards = args.shards;
    super::check_shard_count(counts, shards)?;
    let steps = plan(counts, &nodes, shards, args.copies);
    let machines = machines(nodes.len(), &steps);
    let lines: Vec<Value> = steps.iter().map(|step| step.json()).collect();
    match args.output {
        Output::Table => steps.iter().for_each(|step| println!("{}", step.command())),
        Output::Json => args.output.print_json(
            &json!({"object": "plan", "shards": shards, "machines": machines, "steps": lines}),
        ),
        Output::Jsonl => args.output.print_json(&lines.into()),
    }
    if steps.is_empty() {
        eprintln!(
            "nothing to do: the cluster has these shards, each on at least {} nodes",
            args.copies
        );
        return Ok(ExitCode::SUCCESS);
    }
    eprintln!(
        "\nRun the commands in this order. Before each `remove`, wait until `boxoffice cluster \
         members` shows the new nodes as active."
    );
    eprintln!(
        "You need {machines} machines if you reuse those of removed nodes. See docs/members.md."
    );
    super::note_uneven_shards(counts, shards);
    Ok(ExitCode::SUCCESS)
}

/// The nodes with their shards. A plan counts each of them as a copy, so all must be active and
/// respond.
fn settled(members: &[MemberView]) -> anyhow::Result<Vec<(u64, Shard)>> {
    let node = |member: &MemberView| {
        let node = member.node;
        let state = member.state.0;
        match state {
            MemberState::Active if member.reachable => {
                Ok((node, member.shard.parse().map_err(anyhow::Error::msg)?))
            }
            MemberState::Active => {
                bail!("n{node} does not respond: start it or remove it, then plan again")
            }
            MemberState::Draining => {
                bail!("n{node} is draining: undo that or remove it, then plan again")
            }
            _ => bail!(
                "n{node} is {}: wait until it is active or remove it, then plan again",
                state.into_str()
            ),
        }
    };
    members
        .iter()
        .filter(|member| member.state.0 != MemberState::Removed && !member.is_front())
        .map(node)
        .collect()
}

/// The steps after which `copies` nodes hold each of `shards` shards, and no node has another
/// shard. A node is removed as soon as all its groups have `copies` other replicas, so that its
/// machine can be reused.
fn plan(counts: GroupCounts, nodes: &[(u64, Shard)], shards: u32, copies: usize) -> Vec<Step> {
    let mut old: Vec<(u64, Shard)> =
        nodes.iter().copied().filter(|(_, shard)| shard.count() != shards).collect();
    let mut new: Vec<Shard> =
        nodes.iter().map(|(_, shard)| *shard).filter(|shard| shard.count() == shards).collect();
    let mut steps = Vec::new();
    loop {
        let replicas = |group| {
            old.iter()
                .map(|(_, shard)| shard)
                .chain(&new)
                .filter(|shard| shard.holds(group))
                .count()
        };
        let spare = old
            .iter()
            .position(|(_, shard)| counts.of_shard(*shard).all(|group| replicas(group) > copies));
        let nodes_of = |shard: &Shard| new.iter().filter(|other| *other == shard).count();
        let short =
            Shard::all(shards).filter(|shard| nodes_of(shard) < copies).min_by_key(nodes_of);
        match (spare, short) {
            (Some(place), _) => steps.push(Step::Remove(old.remove(place).0)),
            (None, Some(shard)) => {
                new.push(shard);
                steps.push(Step::Add(shard));
            }
            (None, None) => return steps,
        }
    }
}

/// The most nodes that run at the same time.
fn machines(nodes: usize, steps: &[Step]) -> usize {
    let running = steps.iter().scan(nodes, |running, step| {
        *running = if matches!(step, Step::Add(_)) { *running + 1 } else { *running - 1 };
        Some(*running)
    });
    running.fold(nodes, usize::max)
}

impl Step {
    fn command(self) -> String {
        match self {
            Self::Add(shard) => format!(
                "boxoffice cluster add --shard {shard} --peer HOST:7580 --http http://HOST:7480"
            ),
            Self::Remove(node) => format!("boxoffice cluster remove {node}"),
        }
    }

    fn json(self) -> Value {
        match self {
            Self::Add(shard) => json!({"action": "add", "shard": shard, "command": self.command()}),
            Self::Remove(node) => {
                json!({"action": "remove", "node": node, "command": self.command()})
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::cluster::coverage::tests::member;

    /// The plan for nodes 1, 2, ... with these shards, as `+SHARD` and `-NODE`.
    fn planned(nodes: &str, shards: u32) -> String {
        let nodes: Vec<(u64, Shard)> =
            (1..).zip(nodes.split(' ').map(|shard| shard.parse().unwrap())).collect();
        let word = |step| match step {
            Step::Add(shard) => format!("+{shard}"),
            Step::Remove(node) => format!("-{node}"),
        };
        plan(GroupCounts::default(), &nodes, shards, 3)
            .into_iter()
            .map(word)
            .collect::<Vec<_>>()
            .join(" ")
    }

    #[test]
    fn a_cluster_grows_shrinks_and_continues_where_it_is() {
        assert_eq!(planned("1/1 1/1 1/1", 2), "+1/2 +2/2 -1 +1/2 +2/2 -2 +1/2 +2/2 -3");
        assert_eq!(planned("1/2 2/2 1/2 2/2 1/2 2/2", 1), "+1/1 -1 -2 +1/1 -3 -4 +1/1 -5 -6");
        assert_eq!(planned("1/1 1/1 1/2 2/2 1/2", 2), "+2/2 -1 +1/2 +2/2 -2");
        assert_eq!(planned("1/2 2/2 1/2 2/2 1/2", 2), "+2/2");
        assert_eq!(planned("1/1", 1), "+1/1 +1/1");
        assert_eq!(planned("1/1 1/1 1/1 1/1 1/1", 1), "");
    }

    #[test]
    fn every_plan_keeps_all_copies_and_ends_with_the_wanted_shards() {
        let counts = GroupCounts::default();
        for (from, to, copies) in
            (1..=6).flat_map(|from| (1..=6).flat_map(move |to| [(from, to, 3), (from, to, 5)]))
        {
            let evenly = |shards| {
                Shard::all(shards).flat_map(|shard| vec![shard; copies]).collect::<Vec<Shard>>()
            };
            let mut nodes: Vec<(u64, Shard)> = (1..).zip(evenly(from)).collect();
            let steps = plan(counts, &nodes, to, copies);
            if from % to == 0 || to % from == 0 {
                assert_eq!(
                    machines(nodes.len(), &steps),
                    from.max(to) as usize * copies + usize::from(from != to),
                    "{from} to {to}"
                );
            }
            for step in steps {
                match step {
                    Step::Add(shard) => nodes.push((0, shard)),
                    Step::Remove(node) => nodes.retain(|(other, _)| *other != node),
                }
                let fewest = counts
                    .all()
                    .map(|group| nodes.iter().filter(|(_, shard)| shard.holds(group)).count())
                    .min();
                assert!(fewest >= Some(copies), "{from} to {to}: {step:?} leaves {fewest:?}");
            }
            let mut shards: Vec<Shard> = nodes.into_iter().map(|(_, shard)| shard).collect();
            shards.sort();
            assert_eq!(shards, evenly(to), "{from} to {to}");
        }
    }

    #[test]
    fn a_node_that_is_no_copy_prevents_a_plan() {
        let with = |state, reachable| {
            let second = MemberView {
                state: boxoffice_api::wire::Named(state),
                reachable,
                ..member(2, "1/1")
            };
            settled(&[member(1, "1/1"), second])
                .map(|nodes| nodes.len())
                .map_err(|error| error.to_string())
        };
        assert_eq!(
            (with(MemberState::Active, true), with(MemberState::Removed, false)),
            (Ok(2), Ok(1))
        );
        assert!(with(MemberState::Active, false).unwrap_err().starts_with("n2 does not respond"));
        assert!(with(MemberState::Joining, true).unwrap_err().starts_with("n2 is joining"));
    }
}
