//! `boxoffice cluster replace`: removes a lost node, invites its successor, writes its folder, and
//! waits until it votes.
//!
//! A removal is final, so all checks come before it. The cluster checks the quorum and the last
//! copies in the request that removes. Every later step can be repeated.

mod health;
mod progress;

use std::path::PathBuf;
use std::process::ExitCode;
use std::time::Duration;

use anyhow::{Context as _, ensure};
use boxoffice_api::backend::{MemberView, NodeView};
use boxoffice_api::client::{Client, List};
use boxoffice_cluster_config::groups::Shard;
use boxoffice_ledger::model::members::MemberState;
use clap::Args;
use futures::future::select_ok;

use self::progress::Progress;
use super::add::{self, Addresses, Invitation};
use super::node_folder::Template;
use super::{coverage, remove, wait_for_member};
use crate::connection::{Connection, Target};
use crate::terminal::output::Output;
use crate::terminal::write::{Attempt, Consent};

/// Arguments.
#[derive(Args)]
pub struct ReplaceArgs {
    #[command(flatten)]
    connection: Connection,
    /// The number of the lost node.
    #[arg(value_parser = clap::value_parser!(u64).range(1..))]
    node: u64,
    /// The directory with the CA's key, such as arena/certificates. It keeps the progress of this
    /// command. The successor's folder is written beside it, with the settings of --config.
    #[arg(long, value_name = "DIR")]
    dir: PathBuf,
    /// The address where other nodes will reach the successor. Give it with --http, or neither
    /// to reuse the addresses of the lost node.
    #[arg(long, value_name = "HOST:PORT", requires = "http")]
    peer: Option<String>,
    /// The URL where clients will reach the successor. Give it with --peer.
    #[arg(long, value_name = "URL", requires = "peer")]
    http: Option<String>,
    /// Go on even if the lost node has the last copy of images, join lists, archive files, or
    /// changes that a webhook waits for.
    #[arg(long)]
    force: bool,
    /// How long to wait until the successor votes, in seconds. With 0, the command ends when it has
    /// written the successor's files.
    #[arg(long, value_name = "SECONDS", default_value_t = 3600)]
    wait: u64,
    #[command(flatten)]
    consent: Consent,
    /// How to print the result.
    #[arg(short, long, value_enum, default_value_t = Output::Table)]
    output: Output,
}

struct Replacement<'a> {
    args: &'a ReplaceArgs,
    template: Template,
    /// The other nodes, beginning with one that has responded.
    others: Target,
    client: Client,
    /// The status of that first node.
    status: NodeView,
    /// As a quorum confirmed them at the start.
    members: Vec<MemberView>,
    lost: MemberView,
    shard: Shard,
}

/// Starts a replacement, or continues an interrupted one.
///
/// # Errors
/// When a check fails, and nothing has changed. When a later step fails or takes too long, and the
/// command can be repeated.
pub async fn run(args: &ReplaceArgs) -> anyhow::Result<ExitCode> {
    let replacement = Replacement::connect(args).await?;
    let Replacement { status, members, lost, .. } = &replacement;
    let cluster_id = status.cluster_id.clone().unwrap_or_default();
    let named = args.peer.clone().zip(args.http.clone());
    let named = named.map(|(peer, http)| Addresses { peer, http });
    let saved = Progress::read(&args.dir, lost.node)?;
    let mut progress = Progress::resume(saved, cluster_id, named, lost, members)?;

    if progress.invitation.is_none() {
        replacement.check(&progress).await?;
        if !args.consent.confirm(&replacement.describe(&progress.addresses))? {
            return Ok(ExitCode::SUCCESS);
        }
        // This also proves that the directory is writable.
        progress.write(&args.dir)?;
        replacement.remove().await?;
        progress.invitation = Some(replacement.invite(&progress).await?);
        progress.write(&args.dir)?;
    }
    if let Some(invitation) = &progress.invitation {
        replacement.wait_for_successor(invitation, &progress.addresses).await?;
    }
    Ok(ExitCode::SUCCESS)
}

impl<'a> Replacement<'a> {
    /// Reads the members from a node other than the lost one, whose own list may be outdated.
    async fn connect(args: &'a ReplaceArgs) -> anyhow::Result<Self> {
        let node = args.node;
        let template = Template::open(&args.connection, &args.dir)?;
        let mut target = args.connection.target()?;
        ensure!(!target.endpoints.is_empty(), "name a running node with --endpoint");
        let asked = target
            .endpoints
            .iter()
            .map(|url| Box::pin(other_member_at(url.clone(), target.token.clone(), node)));
        let ((url, status), _) = select_ok(asked).await.with_context(|| {
            format!("cannot ask a member other than n{node}: name one with --endpoint")
        })?;

        let listed = Client::new(vec![url.clone()], target.token.clone())?
            .get("/cluster/member?consistency=linearizable")
            .await
            .context("cannot confirm the members: a majority of the nodes must be running")?;
        let members = serde_json::from_value::<List<MemberView>>(listed)?.data;
        let lost = members.iter().find(|member| member.node == node).cloned();
        let lost = lost.with_context(|| format!("there is no node {node}"))?;
        let shard: Shard = lost.shard.parse().map_err(anyhow::Error::msg)?;

        target.endpoints.insert(0, url);
        let others = remove::target_without(target, &members, &lost);
        let client = Client::new(others.endpoints.clone(), others.token.clone())?;
        Ok(Self { args, template, others, client, status, members, lost, shard })
    }

    /// Changes nothing.
    async fn check(&self, progress: &Progress) -> anyhow::Result<()> {
        let successor = progress.successor(&self.members);
        if successor.is_none() {
            let others = self.members.iter().filter(|member| member.node != self.lost.node);
            progress.addresses.check(others)?;
        }
        let node = successor.unwrap_or_else(|| add::next_number(&self.members));
        let reports = health::reports(&self.others, &self.lost).await;
        self.template.check(node, &progress.addresses, &reports)?;
        self.check_lost().await
    }

    async fn check_lost(&self) -> anyhow::Result<()> {
        if self.lost.state.0 == MemberState::Removed {
            return Ok(());
        }
        health::check_lost(&self.others, &self.status, self.lost.node).await
    }

    fn describe(&self, Addresses { peer, http }: &Addresses) -> String {
        let MemberView { node, shard, peer: old, .. } = &self.lost;
        let successor = format!("at {peer} and {http}, with shard {shard}");
        if self.lost.state.0 == MemberState::Removed {
            return format!("invite the successor of n{node} {successor}");
        }
        format!("permanently remove n{node} ({old}), and invite its successor {successor}")
    }

    /// Returns when no group calls the lost node any more, so that its addresses are free.
    async fn remove(&self) -> anyhow::Result<()> {
        let node = self.lost.node;
        if self.lost.state.0 != MemberState::Removed {
            // It may have come back while the operator was asked.
            self.check_lost().await?;
            self.client.remove_member(node, self.args.force, &Attempt::default().key()).await?;
        }
        eprintln!("n{node} is removed; if this command is interrupted, repeat it to continue");
        let timeout = Duration::from_secs(remove::WAIT_S);
        wait_for_member(&self.client, node, timeout, |member| member.gone).await.map(drop)
    }

    /// Gets the successor's number, and writes its folder.
    async fn invite(&self, progress: &Progress) -> anyhow::Result<Invitation> {
        // A repeat by the same admin within a day gets the same invitation. Any other is refused,
        // because the addresses are taken.
        let key = format!("replace-{}-{}", progress.cluster_id, self.lost.node);
        let addresses = &progress.addresses;
        let invited = add::invite(&self.client, addresses, self.shard, add::HOURS, &key).await;
        let invitation = invited.with_context(|| match progress.successor(&self.members) {
            Some(node) => format!(
                "cannot get the token of n{node} again: repeat this command as the same admin, or \
                 run `boxoffice cluster replace {node}`"
            ),
            None => "cannot invite the successor: repeat this command".to_owned(),
        })?;

        self.template.write(&invitation, addresses, &self.client.members().await?)?;
        Ok(invitation)
    }

    /// Prints the invitation and what is left to do, and waits until the successor is active.
    async fn wait_for_successor(
        &self,
        invitation: &Invitation,
        addresses: &Addresses,
    ) -> anyhow::Result<()> {
        let node = invitation.node;
        let lost = self.lost.node;
        let successor = super::member(&self.client, node).await?;
        check_successor(&successor, jiff::Timestamp::now())?;
        invitation.print(self.args.output);
        if successor.state.0 == MemberState::Invited {
            self.template.print_next_steps(node, addresses)?;
            eprintln!("stop n{lost} if it still runs, and remove an unused address from both");
        }
        if self.args.wait == 0 || self.args.consent.is_dry_run() {
            return Ok(());
        }

        // A group that does not respond is in neither count, and confirms no vote.
        let groups = coverage::counts(&self.status).of_shard(self.shard).count();
        let is_settled = |member: &MemberView| match member.state.0 {
            MemberState::Invited | MemberState::Joining => false,
            MemberState::Active => (member.voter_groups + member.learner_groups) as usize == groups,
            MemberState::Draining | MemberState::Removed => true,
        };
        let timeout = Duration::from_secs(self.args.wait);
        let successor = wait_for_member(&self.client, node, timeout, is_settled)
            .await
            .with_context(|| format!("n{node} is not active yet: repeat this command to wait"))?;
        check_successor(&successor, jiff::Timestamp::now())?;
        eprintln!("n{node} has replaced n{lost}, and is {}", successor.state.0.into_str());
        Ok(())
    }
}

/// Returns the URL with the status of its node, if that takes part in a cluster and is not `lost`.
async fn other_member_at(
    url: String,
    token: Option<String>,
    lost: u64,
) -> anyhow::Result<(String, NodeView)> {
    let status = Client::new(vec![url.clone()], token)?.status().await?;
    ensure!(status.node != lost, "{url} is n{lost} itself, and is running");
    ensure!(
        status.cluster_id.is_some() && status.expelled.is_none(),
        "{url} takes no part in the cluster"
    );
    Ok((url, status))
}

/// Refuses a successor that can never become active.
fn check_successor(successor: &MemberView, now: jiff::Timestamp) -> anyhow::Result<()> {
    let node = successor.node;
    let advice = format!("run `boxoffice cluster replace {node}`");
    ensure!(
        successor.state.0 != MemberState::Removed,
        "the successor, n{node}, was removed too: {advice}"
    );
    if let Some(end) = &successor.expires_at {
        let end: jiff::Timestamp = end.to_string().parse()?;
        ensure!(now < end, "the invitation of the successor, n{node}, has expired: {advice}");
    }
    Ok(())
}
