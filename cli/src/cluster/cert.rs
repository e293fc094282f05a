//! `boxoffice cluster cert`: a CA for a cluster, and certificates for its nodes.

use std::fs;
use std::path::PathBuf;
use std::process::ExitCode;

use anyhow::{Context, bail, ensure};
use boxoffice_cluster_config::ids::{ClusterName, NodeId};
use boxoffice_cluster_config::shell::quote;
use boxoffice_cluster_config::tls::peer_name;
use boxoffice_tls::certificate::Certificate;
use boxoffice_tls::files::KeyFiles;
use boxoffice_tls::issue::{CA_DAYS, Existing, Folder, NODE_DAYS, Validity};
use clap::{Args, Subcommand};
use serde_json::{Value, json};

use crate::terminal::output::Output;

/// Creates certificates.
#[derive(Subcommand)]
pub enum CertCommand {
    /// Create a CA: ca.pem for every node, and ca.key, which stays off the nodes.
    #[command(
        after_help = "Example:\n  boxoffice cluster cert ca --dir certificates --cluster arena"
    )]
    Ca(CaArgs),
    /// Create a node's certificate and key, signed by the CA in the same directory.
    #[command(
        after_help = "Examples:\n  boxoffice cluster cert node --dir certificates --cluster arena \
                      --node 1 --host box1.example.net\n  \
                      boxoffice cluster cert node --dir certificates --cluster arena --node 2 \
                      --host 10.0.0.2 \\\n    --days 90 -o json"
    )]
    Node(NodeArgs),
    /// Renew a node's certificate with a new key, for the same names, also in the node's folder
    /// from `cluster init`.
    #[command(
        after_help = "Example:\n  boxoffice cluster cert renew --dir arena/certificates --cluster \
                      arena --node 1"
    )]
    Renew(RenewArgs),
}

#[derive(Args)]
struct FolderArgs {
    /// The directory with the CA and the certificates.
    #[arg(long, value_name = "DIR")]
    dir: PathBuf,
    /// The cluster's name, as in its configuration.
    #[arg(long, value_name = "ID")]
    cluster: String,
    /// How to print the result.
    #[arg(short, long, value_enum, default_value_t = Output::Table)]
    output: Output,
}

/// Arguments of `cluster cert ca`.
#[derive(Args)]
pub struct CaArgs {
    #[command(flatten)]
    place: FolderArgs,
    /// How long it is valid, in days.
    #[arg(
        long,
        default_value_t = CA_DAYS,
        value_parser = clap::value_parser!(u32).range(1..=36_500)
    )]
    days: u32,
    /// Replace the existing CA. Certificates that it signed stop working.
    #[arg(long)]
    replace: bool,
}

/// Arguments of `cluster cert node`.
#[derive(Args)]
pub struct NodeArgs {
    #[command(flatten)]
    place: FolderArgs,
    /// The node's number.
    #[arg(long, value_parser = clap::value_parser!(u64).range(1..))]
    node: u64,
    /// A name or an address where clients reach the node, for HTTPS. Can be given several times.
    #[arg(long, value_name = "HOST")]
    host: Vec<String>,
    /// How long it is valid, in days. By default, and at most, as long as the CA.
    #[arg(
        long,
        default_value_t = NODE_DAYS,
        hide_default_value = true,
        value_parser = clap::value_parser!(u32).range(1..=36_500)
    )]
    days: u32,
    /// Replace the existing certificate and key.
    #[arg(long)]
    replace: bool,
}

/// Arguments of `cluster cert renew`.
#[derive(Args)]
pub struct RenewArgs {
    #[command(flatten)]
    place: FolderArgs,
    /// The node's number.
    #[arg(long, value_parser = clap::value_parser!(u64).range(1..))]
    node: u64,
    /// How long it is valid, in days. By default, and at most, as long as the CA.
    #[arg(
        long,
        default_value_t = NODE_DAYS,
        hide_default_value = true,
        value_parser = clap::value_parser!(u32).range(1..=36_500)
    )]
    days: u32,
}

/// Runs a command.
///
/// # Errors
/// When a file exists already, is missing, or cannot be written.
pub fn run(command: CertCommand) -> anyhow::Result<ExitCode> {
    match command {
        CertCommand::Ca(args) => make_ca(&args),
        CertCommand::Node(args) => {
            let names = names(&args.place.cluster, args.node, &args.host);
            make_node(&args.place, args.node, &names, args.days, existing(args.replace))
        }
        CertCommand::Renew(args) => renew(&args),
    }
}

fn make_ca(args: &CaArgs) -> anyhow::Result<ExitCode> {
    let folder = folder(&args.place)?;
    folder.make_ca(Validity::days(args.days), existing(args.replace)).context(REPLACE_HINT)?;
    print(&args.place, None, &folder.ca(), &folder.read_ca()?);
    eprintln!(
        "next: boxoffice cluster cert node --dir {} --cluster {} --node 1",
        quote(args.place.dir.display()),
        args.place.cluster
    );
    eprintln!(
        "keep {} off the nodes: anyone who has it can impersonate any node",
        folder.ca().key.display()
    );
    Ok(ExitCode::SUCCESS)
}

fn make_node(
    place: &FolderArgs,
    node: u64,
    names: &[String],
    days: u32,
    existing: Existing,
) -> anyhow::Result<ExitCode> {
    let folder = folder(place)?;
    folder.make_node(node, names, Validity::days(days), existing).context(REPLACE_HINT)?;
    print(place, Some(node), &folder.node(node).own, &folder.read_node(node)?);
    let files = folder.node(node);

    // `cluster init` puts copies into a folder beside the CA's, and that folder is what gets
    // installed.
    let ca = fs::read_to_string(&files.ca)?;
    let dir = fs::canonicalize(&place.dir)?;
    for dir in [dir.with_file_name(format!("n{node}")), dir.with_file_name("nodes")] {
        let copy = Folder::at(&dir, &place.cluster).node(node);
        if copy.own.key.exists()
            && fs::read_to_string(&copy.ca).is_ok_and(|trusted| trusted.contains(&ca))
        {
            for (from, to) in
                [(&files.own.key, &copy.own.key), (&files.own.certificate, &copy.own.certificate)]
            {
                fs::write(to, fs::read(from)?)
                    .with_context(|| format!("cannot write {}", to.display()))?;
            }
            eprintln!(
                "next: {} has the new certificate and key; install it on node {node}, as \
                 ops/install does",
                dir.display()
            );
            return Ok(ExitCode::SUCCESS);
        }
    }
    eprintln!(
        "next: copy {}, {} and {} to node {node}, and set them as ca, certificate and key in \
         [tls.peers] of its configuration",
        files.ca.display(),
        files.own.certificate.display(),
        files.own.key.display()
    );
    Ok(ExitCode::SUCCESS)
}

fn renew(args: &RenewArgs) -> anyhow::Result<ExitCode> {
    let folder = folder(&args.place)?;
    check_key_exists(&folder)?;
    let known = folder
        .read_node(args.node)
        .context("no certificate to renew; create one with `boxoffice cluster cert node`")?;
    let own = peer_name(&ClusterName(args.place.cluster.clone()), NodeId(args.node));
    ensure!(
        known.has_name(&own),
        "the existing certificate is for {}, not for {own}",
        known.names.join(", ")
    );
    let addresses = known.addresses.iter().map(ToString::to_string);
    let names: Vec<String> = known.names.iter().cloned().chain(addresses).collect();
    make_node(&args.place, args.node, &names, args.days, Existing::Replace)
}

/// The context of every error when files are created. The usual reason is that they exist already.
const REPLACE_HINT: &str = "no certificate was created; use --replace to overwrite existing files";

fn existing(replace: bool) -> Existing {
    if replace { Existing::Replace } else { Existing::Keep }
}

fn folder(place: &FolderArgs) -> anyhow::Result<Folder> {
    if !ClusterName(place.cluster.clone()).is_valid() {
        bail!("--cluster {:?}: use 1 to 64 characters of a-z, 0-9 and -", place.cluster);
    }
    Ok(Folder::at(&place.dir, &place.cluster))
}

pub fn check_key_exists(folder: &Folder) -> anyhow::Result<()> {
    ensure!(
        folder.ca().key.exists(),
        "{} does not exist: --dir must be the CA's folder, such as arena/certificates",
        folder.ca().key.display()
    );
    Ok(())
}

/// What a node's certificate is for: its name among its peers, and then `hosts`.
pub fn names(cluster: &str, node: u64, hosts: &[String]) -> Vec<String> {
    [peer_name(&ClusterName(cluster.to_owned()), NodeId(node))]
        .into_iter()
        .chain(hosts.iter().cloned())
        .collect()
}

fn print(place: &FolderArgs, node: Option<u64>, files: &KeyFiles, made: &Certificate) {
    match place.output {
        output @ (Output::Json | Output::Jsonl) => {
            output.print_json(&to_json(place, node, files, made))
        }
        Output::Table => {
            let addresses = made.addresses.iter().map(ToString::to_string);
            let names: Vec<String> = made.names.iter().cloned().chain(addresses).collect();
            println!("certificate  {}", files.certificate.display());
            println!("key          {}", files.key.display());
            if !names.is_empty() {
                println!("names        {}", names.join(", "));
            }
            println!("valid until  {}", time(made.not_after_s));
        }
    }
}

fn to_json(place: &FolderArgs, node: Option<u64>, files: &KeyFiles, made: &Certificate) -> Value {
    json!({
        "object": "certificate",
        "cluster": place.cluster,
        "node": node,
        "is_ca": node.is_none(),
        "certificate": files.certificate.display().to_string(),
        "key": files.key.display().to_string(),
        "names": made.names,
        "addresses": made.addresses.iter().map(ToString::to_string).collect::<Vec<_>>(),
        "not_before": time(made.not_before_s),
        "not_after": time(made.not_after_s),
    })
}

/// Formats Unix time in seconds as RFC 3339.
fn time(seconds: u64) -> String {
    let stamp =
        i64::try_from(seconds).ok().and_then(|seconds| jiff::Timestamp::from_second(seconds).ok());
    stamp.map_or_else(|| "the end of time".to_owned(), |stamp| stamp.to_string())
}
