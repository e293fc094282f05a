//! `boxoffice cluster init`: writes one folder per node with all files that it needs to start, and
//! one with the CA, which no node gets.

mod production;

use std::fs;
use std::net::IpAddr;
use std::path::{Path, PathBuf};
use std::process::ExitCode;

use anyhow::{Context, bail, ensure};
use boxoffice_cluster_config::groups::{GroupCounts, Shard};
use boxoffice_cluster_config::ids::{ClusterName, NodeId};
use boxoffice_cluster_config::shell::quote;
use boxoffice_cluster_config::sources::Sources;
use boxoffice_cluster_config::tls::peer_name;
use boxoffice_node::process::secret;
use boxoffice_tls::issue::{CA_DAYS, Existing, Folder, NODE_DAYS, Validity};
use clap::Args;
use serde_json::{Value, json};

use self::production::{Production, absolute, check_needs, quoted};
use crate::terminal::output::{Output, table_without};

/// The folder with the CA, beside those of the nodes.
pub const CA_DIR: &str = "certificates";

/// Arguments.
#[derive(Args)]
pub struct InitArgs {
    /// The directory to write to. It must be empty or missing.
    #[arg(long, value_name = "DIR")]
    dir: PathBuf,
    /// The cluster's name: a-z, 0-9 and -.
    #[arg(long, value_name = "NAME")]
    cluster: String,
    /// A node's host, if it uses the ports 7580 and 7480; or its addresses for other nodes and for
    /// clients. Repeat it for each node; use an odd number of nodes for each shard.
    #[arg(long, value_name = "HOST | HOST:PORT,URL", required = true)]
    node: Vec<String>,
    /// Divide the events and accounts among this many shards. The nodes get their shards in turn:
    /// 1/2, 2/2, 1/2, and so on.
    #[arg(
        long,
        value_name = "N",
        default_value_t = 1,
        value_parser = clap::value_parser!(u32).range(1..=64)
    )]
    shards: u32,
    /// Write one folder for all nodes, as containers need it. Each node gets its number from
    /// BOXOFFICE_NODE.
    #[arg(long)]
    shared: bool,
    /// The directory of a node's files on its machine. Default: where they are written.
    #[arg(long, value_name = "DIR", value_parser = absolute)]
    config_dir: Option<PathBuf>,
    /// A node's data directory; with --shared, each node has its own folder in it. Default: `data`
    /// beside the configuration.
    #[arg(long, value_name = "DIR", value_parser = absolute)]
    data_dir: Option<PathBuf>,
    /// Do not use certificates between the nodes. Only for a network that is protected by other
    /// means.
    #[arg(long)]
    insecure_peers: bool,
    /// Print what would be written, but write nothing.
    #[arg(long)]
    dry_run: bool,
    /// How to print the result.
    #[arg(short, long, value_enum, default_value_t = Output::Table)]
    output: Output,
    #[command(flatten)]
    production: Production,
}

/// A node of the new cluster.
struct Node {
    number: u64,
    shard: Shard,
    peer: String,
    http: String,
}

/// Writes the folders.
///
/// # Errors
/// When the directory is not empty, an address or a setting is not valid, or a file cannot be read
/// or written.
pub fn run(args: &InitArgs) -> anyhow::Result<ExitCode> {
    ensure!(
        ClusterName(args.cluster.clone()).is_valid(),
        "--cluster {:?}: use 1 to 64 characters of a-z, 0-9 and -",
        args.cluster
    );
    let nodes = nodes(args)?;
    if matches!(boxoffice_node::process::files::is_empty_dir(&args.dir), Ok(false)) {
        bail!("{} is not empty; choose an empty or new directory", args.dir.display());
    }

    // Everything is read and validated before anything is written.
    let configs: Vec<String> =
        nodes.iter().map(|node| config(args, &nodes, node)).collect::<anyhow::Result<_>>()?;
    let is_same = configs.iter().all(|config| *config == configs[0]);
    ensure!(
        is_same || !args.shared,
        "--shared: the nodes would listen on different addresses: give all of them the same ports"
    );
    let mut secrets = args.production.secrets()?;
    secrets.push(("secret", secret::fresh()?));
    if args.dry_run {
        eprintln!("dry run: would write {} for {} nodes", args.dir.display(), nodes.len());
        return Ok(ExitCode::SUCCESS);
    }

    let folders: Vec<PathBuf> = nodes.iter().map(|node| folder(args, node)).collect();
    for (folder, config) in
        folders.iter().zip(&configs).take(if args.shared { 1 } else { nodes.len() })
    {
        fs::create_dir_all(folder)
            .with_context(|| format!("cannot create {}", folder.display()))?;
        write(&folder.join("node.toml"), config, 0o644)?;
        secrets.iter().try_for_each(|(name, text)| write(&folder.join(name), text, 0o600))?;
    }
    if !args.insecure_peers {
        certify(args, &nodes)?;
    }
    print(args, &nodes, &folders);
    Ok(ExitCode::SUCCESS)
}

fn nodes(args: &InitArgs) -> anyhow::Result<Vec<Node>> {
    super::check_shard_count(GroupCounts::default(), args.shards)?;
    let shards = shards_in_turn(args.node.len(), args.shards)?;
    let node = |((number, shard), text): ((u64, Shard), &String)| {
        let Some((peer, http)) = text.split_once(',') else {
            let is_host = !text.is_empty()
                && !text.contains('/')
                && (!text.contains(':') || text.ends_with(']'));
            ensure!(
                is_host,
                "--node {text:?}: write a host such as box1 or [fd00::1], or HOST:PORT,URL such as \
                 box1:7580,http://box1:7480"
            );
            return Ok(Node {
                number,
                shard,
                peer: format!("{text}:7580"),
                http: format!("{}://{text}:7480", args.production.scheme()),
            });
        };
        Ok(Node {
            number,
            shard,
            peer: peer.to_owned(),
            http: http.trim_end_matches('/').to_owned(),
        })
    };
    (1..).zip(shards).zip(&args.node).map(node).collect()
}

/// The shard of each founder.
fn shards_in_turn(nodes: usize, shards: u32) -> anyhow::Result<Vec<Shard>> {
    let all: Vec<Shard> = Shard::all(shards).collect();
    let each = nodes / all.len();
    let [three, five] = [3, 5].map(|each| each * shards);
    ensure!(
        each * all.len() == nodes && each % 2 == 1,
        "{nodes} nodes do not fit --shards {shards}: each shard needs the same, odd number of \
         nodes, so name {three} or {five} with --node"
    );
    Ok(all.repeat(each))
}

fn folder(args: &InitArgs, node: &Node) -> PathBuf {
    args.dir.join(if args.shared { "nodes".to_owned() } else { format!("n{}", node.number) })
}

/// The text of a node's configuration, validated.
fn config(args: &InitArgs, nodes: &[Node], node: &Node) -> anyhow::Result<String> {
    let at = match &args.config_dir {
        Some(at) => at.clone(),
        None => std::path::absolute(folder(args, node))?,
    };
    let mut data = args.data_dir.clone().unwrap_or_else(|| at.join("data"));
    let listen =
        |address: &str| listen(address).with_context(|| format!("{address:?}: expected HOST:PORT"));
    let file = |name: &str| quoted(at.join(name).display());
    let mut lines = vec![
        "# Variables such as BOXOFFICE_NODE override this file. `boxoffice config show` prints \
         all settings."
            .to_owned(),
    ];
    lines.push(format!("cluster = {}", quoted(&args.cluster)));
    match args.shared {
        true => data.push("n{node}"),
        false => lines.push(format!("node = {}", node.number)),
    }
    lines.push(format!("data_dir = {}\nsecret_file = {}", quoted(data.display()), file("secret")));
    lines.push(format!(
        "http = {}\npeer = {}",
        quoted(listen(authority(&node.http))?),
        quoted(listen(&node.peer)?)
    ));
    lines.push(args.production.sections(&at));
    lines.push(match args.insecure_peers {
        true => "\n[tls]\ninsecure_peers = true".to_owned(),
        false => format!(
            "\n[tls.peers]\nca = {}\ncertificate = {}\nkey = {}",
            file("ca.pem"),
            file("n{node}.pem"),
            file("n{node}.key")
        ),
    });
    for Node { number, shard, peer, http } in nodes {
        lines.push(format!(
            "\n[[members]]\nnode = {number}\npeer = {}\nhttp = {}",
            quoted(peer),
            quoted(http)
        ));
        lines.extend((*shard != Shard::WHOLE).then(|| format!("shard = {}", quoted(shard))));
    }

    let text = lines.join("\n") + "\n";
    let checked = Sources::new("the options", &text, []).configs();
    let configs = checked.context(
        "the options give a configuration that cannot work; `boxoffice cluster init --help` names \
         the option of each setting",
    )?;
    configs.iter().try_for_each(check_needs)?;
    Ok(text)
}

/// The part of a URL after the scheme.
pub fn authority(url: &str) -> &str {
    url.split_once("://").map_or(url, |(_, rest)| rest)
}

/// The address to listen on, so that `address` reaches the node: loopback if `address` is,
/// otherwise all interfaces of its family.
pub fn listen(address: &str) -> Option<String> {
    let (host, port) = address.rsplit_once(':')?;
    let ip = host.trim_matches(['[', ']']).parse::<IpAddr>();
    let near = match ip {
        Ok(ip) if ip.is_loopback() => host,
        Ok(IpAddr::V6(_)) => "[::]",
        _ if host == "localhost" => "127.0.0.1",
        _ => "0.0.0.0",
    };
    Some(format!("{near}:{port}"))
}

/// Creates a CA beside the nodes' folders, and a certificate in each of them.
fn certify(args: &InitArgs, nodes: &[Node]) -> anyhow::Result<()> {
    let dir = args.dir.join(CA_DIR);
    let made = Folder::at(&dir, &args.cluster);
    made.make_ca(Validity::days(CA_DAYS), Existing::Keep).context("cannot create the CA")?;
    for node in nodes {
        let host = node.peer.rsplit_once(':').map_or("", |(host, _)| host).trim_matches(['[', ']']);
        let own = peer_name(&ClusterName(args.cluster.clone()), NodeId(node.number));
        let names = [own, host.to_owned()];
        made.make_node(node.number, &names, Validity::days(NODE_DAYS), Existing::Keep)
            .context("cannot create the nodes' certificates")?;
        let files = made.node(node.number);
        let to = folder(args, node);
        for from in [&files.ca, &files.own.certificate, &files.own.key] {
            let name = from.file_name().context("a certificate path has no file name")?;
            fs::copy(from, to.join(name))
                .with_context(|| format!("cannot copy {}", from.display()))?;
        }
    }
    Ok(())
}

fn write(path: &Path, text: &str, mode: u32) -> anyhow::Result<()> {
    use std::io::Write as _;
    use std::os::unix::fs::OpenOptionsExt as _;
    let file = fs::OpenOptions::new().write(true).create_new(true).mode(mode).open(path);
    file.and_then(|mut file| file.write_all(text.as_bytes()))
        .with_context(|| format!("cannot write {}", path.display()))
}

fn print(args: &InitArgs, nodes: &[Node], folders: &[PathBuf]) {
    let config = |folder: &PathBuf| folder.join("node.toml").display().to_string();
    match args.output {
        Output::Table => {
            let row = |(node, folder): (&Node, &PathBuf)| {
                vec![
                    node.number.to_string(),
                    node.shard.to_string(),
                    node.peer.clone(),
                    node.http.clone(),
                    config(folder),
                ]
            };
            let rows: Vec<Vec<String>> = nodes.iter().zip(folders).map(row).collect();
            print!(
                "{}",
                table_without(
                    (args.shards == 1).then_some("shard"),
                    &["node", "shard", "peer", "http", "config"],
                    &rows
                )
            );
        }
        output => {
            let lines = nodes.iter().zip(folders).map(|(node, folder)| {
                let config = config(folder);
                json!({
                    "node": node.number,
                    "shard": node.shard,
                    "peer": node.peer,
                    "http": node.http,
                    "config": config,
                })
            });
            output.print_json(&Value::from(lines.collect::<Vec<_>>()));
        }
    }
    super::note_uneven_shards(GroupCounts::default(), args.shards);
    let variable = if args.shared { "BOXOFFICE_NODE=N " } else { "" };
    match &args.config_dir {
        Some(at) => eprintln!(
            "next: copy each node's files to {} on its machine, as ops/install does, and \
             run there:\n  \
             {variable}boxoffice serve --config {}",
            at.display(),
            quote(at.join("node.toml").display())
        ),
        None => folders.iter().for_each(|folder| {
            eprintln!("  {variable}boxoffice serve --config {}", quote(config(folder)))
        }),
    }
    if let Some(first) = folders.first() {
        eprintln!(
            "then create the cluster, once, from here or from a node:\n  boxoffice cluster \
             bootstrap --config {}",
            quote(config(first))
        );
    }
    eprintln!(
        "keep {} in a safe place: no backup can be restored without its secrets",
        args.dir.display()
    );
    if !args.insecure_peers {
        eprintln!(
            "keep {} off the nodes: its CA signs the certificates of nodes that join later",
            args.dir.join(CA_DIR).display()
        );
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn founders_get_their_shards_in_turn() {
        let shards = |nodes, shards| {
            shards_in_turn(nodes, shards)
                .map(|all| all.iter().map(Shard::to_string).collect::<Vec<_>>().join(" "))
        };
        assert_eq!(shards(3, 1).unwrap(), "1/1 1/1 1/1");
        assert_eq!(shards(6, 2).unwrap(), "1/2 2/2 1/2 2/2 1/2 2/2");
        for nodes in [1, 3, 4, 7] {
            assert!(
                shards(nodes, 2).unwrap_err().to_string().ends_with("name 6 or 10 with --node"),
                "{nodes}"
            );
        }
    }

    #[test]
    fn nodes_listen_where_they_are_reached() {
        let cases = [
            ("box1:7580", "0.0.0.0:7580"),
            ("127.0.0.1:1", "127.0.0.1:1"),
            ("localhost:2", "127.0.0.1:2"),
            ("10.0.0.1:3", "0.0.0.0:3"),
        ];
        for (address, expected) in cases {
            assert_eq!(listen(address).as_deref(), Some(expected));
        }
        assert_eq!(listen("[fd00::1]:4").as_deref(), Some("[::]:4"));
        assert_eq!(listen("[::1]:5").as_deref(), Some("[::1]:5"));
        assert_eq!(listen("box1"), None);
        assert_eq!(authority("https://box1:7480"), "box1:7480");
    }
}
