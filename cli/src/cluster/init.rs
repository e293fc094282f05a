//! `boxoffice cluster init`: writes one folder per node with all files that it needs to start, and one with the CA, which no node gets.

use std::fmt::Write as _;
use std::fs;
use std::net::IpAddr;
use std::path::{Path, PathBuf};
use std::process::ExitCode;

use anyhow::{Context, bail, ensure};
use boxoffice_cluster_config::file::Config;
use boxoffice_cluster_config::ids::{ClusterName, NodeId};
use boxoffice_cluster_config::tls::peer_name;
use boxoffice_tls::issue::{CA_DAYS, Existing, Folder, NODE_DAYS, Validity};
use clap::Args;
use serde_json::{Value, json};

use crate::output::{Output, table};
use boxoffice_node::secret;

/// Arguments.
#[derive(Args)]
pub struct InitArgs {
    /// The directory to write to. It must be empty or missing.
    #[arg(long, value_name = "DIR")]
    dir: PathBuf,
    /// The cluster's name: a-z, 0-9 and -.
    #[arg(long, value_name = "NAME")]
    cluster: String,
    /// The addresses of a node, for other nodes and for clients. Repeat it for each node; use an odd number of nodes.
    #[arg(long, value_name = "HOST:PORT,URL", required = true)]
    node: Vec<String>,
    /// The directory of a node's files on its machine. Default: where they are written.
    #[arg(long, value_name = "DIR")]
    at: Option<PathBuf>,
    /// A node's data directory. Default: `data` beside its configuration.
    #[arg(long, value_name = "DIR")]
    data: Option<PathBuf>,
    /// Do not use certificates between the nodes. Only for a network that is protected by other means.
    #[arg(long)]
    insecure_peers: bool,
    /// Print what would be written, but write nothing.
    #[arg(long)]
    dry_run: bool,
    /// How to print the result.
    #[arg(short, long, value_enum, default_value_t = Output::Table)]
    output: Output,
}

/// A node of the new cluster.
struct Node {
    number: u64,
    peer: String,
    http: String,
}

/// Writes the folders.
///
/// # Errors
/// When the directory is not empty, an address is not valid, or a file cannot be written.
pub fn run(args: &InitArgs) -> anyhow::Result<ExitCode> {
    ensure!(ClusterName(args.cluster.clone()).is_valid(), "--cluster {:?}: use 1 to 64 characters of a-z, 0-9 and -", args.cluster);
    let nodes = nodes(&args.node)?;
    if matches!(boxoffice_node::files::is_empty_dir(&args.dir), Ok(false)) {
        bail!("{} is not empty; choose an empty or new directory", args.dir.display());
    }
    // All configurations are validated before anything is written.
    let configs: Vec<String> = nodes.iter().map(|node| config(args, &nodes, node)).collect::<anyhow::Result<_>>()?;
    if args.dry_run {
        eprintln!("dry run: would write {} for {} nodes", args.dir.display(), nodes.len());
        return Ok(ExitCode::SUCCESS);
    }
    let secret = secret::fresh()?;
    let folders: Vec<PathBuf> = nodes.iter().map(|node| folder(args, node)).collect();
    for (folder, config) in folders.iter().zip(&configs) {
        fs::create_dir_all(folder).with_context(|| format!("cannot create {}", folder.display()))?;
        write(&folder.join("node.toml"), config, 0o644)?;
        write(&folder.join("secret"), &secret, 0o600)?;
    }
    if !args.insecure_peers {
        certify(args, &nodes)?;
    }
    print(args, &nodes, &folders);
    Ok(ExitCode::SUCCESS)
}

fn nodes(given: &[String]) -> anyhow::Result<Vec<Node>> {
    let node = |(number, text): (u64, &String)| {
        let (peer, http) = text.split_once(',').with_context(|| format!("--node {text:?}: expected HOST:PORT,URL"))?;
        Ok(Node { number, peer: peer.to_owned(), http: http.trim_end_matches('/').to_owned() })
    };
    (1..).zip(given).map(node).collect()
}

fn folder(args: &InitArgs, node: &Node) -> PathBuf {
    args.dir.join(format!("n{}", node.number))
}

/// The text of a node's configuration, validated.
fn config(args: &InitArgs, nodes: &[Node], node: &Node) -> anyhow::Result<String> {
    let at = match &args.at {
        Some(at) => at.clone(),
        None => std::path::absolute(folder(args, node))?,
    };
    let data = args.data.clone().unwrap_or_else(|| at.join("data"));
    let listen = |address: &str| listen(address).with_context(|| format!("{address:?}: expected HOST:PORT"));
    let quoted = |path: &Path| toml::Value::from(path.display().to_string()).to_string();
    let mut text = format!("# Node {} of {}.\ncluster = \"{}\"\n", node.number, args.cluster, args.cluster);
    writeln!(text, "node = {}\ndata_dir = {}\nhttp = \"{}\"", node.number, quoted(&data), listen(authority(&node.http))?)?;
    writeln!(text, "peer = \"{}\"\nsecret_file = {}", listen(&node.peer)?, quoted(&at.join("secret")))?;
    for member in nodes {
        let [peer, http] = [&member.peer, &member.http].map(|text| toml::Value::from(text.as_str()).to_string());
        writeln!(text, "\n[[members]]\nnode = {}\npeer = {peer}\nhttp = {http}", member.number)?;
    }
    if args.insecure_peers {
        writeln!(text, "\n[tls]\ninsecure_peers = true")?;
    } else {
        let file = |name: String| quoted(&at.join(name));
        let (certificate, key) = (file(format!("n{}.pem", node.number)), file(format!("n{}.key", node.number)));
        writeln!(text, "\n[tls.peers]\nca = {}\ncertificate = {certificate}\nkey = {key}", file("ca.pem".to_owned()))?;
    }
    Config::parse(&text)?;
    Ok(text)
}

/// The part of a URL after the scheme.
fn authority(url: &str) -> &str {
    url.split_once("://").map_or(url, |(_, rest)| rest)
}

/// The address to listen on, so that `address` reaches the node: loopback if `address` is, otherwise all interfaces of its family.
fn listen(address: &str) -> Option<String> {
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
    let dir = args.dir.join("certificates");
    let made = Folder::at(&dir, &args.cluster);
    made.make_ca(Validity::days(CA_DAYS), Existing::Keep).context("cannot create the CA")?;
    for node in nodes {
        let host = node.peer.rsplit_once(':').map_or("", |(host, _)| host).trim_matches(['[', ']']);
        let own = peer_name(&ClusterName(args.cluster.clone()), NodeId(node.number));
        let names = [own, host.to_owned()];
        made.make_node(node.number, &names, Validity::days(NODE_DAYS), Existing::Keep).context("cannot create the nodes' certificates")?;
        let files = made.node(node.number);
        let to = folder(args, node);
        for from in [&files.ca, &files.own.certificate, &files.own.key] {
            let name = from.file_name().context("a certificate path has no file name")?;
            fs::copy(from, to.join(name)).with_context(|| format!("cannot copy {}", from.display()))?;
        }
    }
    Ok(())
}

fn write(path: &Path, text: &str, mode: u32) -> anyhow::Result<()> {
    use std::io::Write as _;
    use std::os::unix::fs::OpenOptionsExt as _;
    let file = fs::OpenOptions::new().write(true).create_new(true).mode(mode).open(path);
    file.and_then(|mut file| file.write_all(text.as_bytes())).with_context(|| format!("cannot write {}", path.display()))
}

fn print(args: &InitArgs, nodes: &[Node], folders: &[PathBuf]) {
    let config = |folder: &PathBuf| folder.join("node.toml").display().to_string();
    match args.output {
        Output::Table => {
            let row =
                |(node, folder): (&Node, &PathBuf)| vec![node.number.to_string(), node.peer.clone(), node.http.clone(), config(folder)];
            let rows: Vec<Vec<String>> = nodes.iter().zip(folders).map(row).collect();
            print!("{}", table(&["node", "peer", "http", "config"], &rows));
        }
        output => {
            let lines = nodes.iter().zip(folders).map(|(node, folder)| {
                let config = config(folder);
                json!({"node": node.number, "peer": node.peer, "http": node.http, "config": config})
            });
            output.print_json(&Value::from(lines.collect::<Vec<_>>()));
        }
    }
    if let Some(at) = &args.at {
        eprintln!("next: copy the files of each folder nN to {} on its machine, and run there:", at.display());
    }
    for folder in folders {
        let at = args.at.as_ref().unwrap_or(folder);
        eprintln!("  boxoffice serve --config {}", at.join("node.toml").display());
    }
    if let Some(first) = folders.first() {
        eprintln!("then create the cluster, once, from here or from a node:\n  boxoffice cluster bootstrap --config {}", config(first));
    }
    if !args.insecure_peers {
        eprintln!("keep {} off the nodes: its CA signs the certificates of nodes that join later", args.dir.join("certificates").display());
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn nodes_listen_where_they_are_reached() {
        let cases =
            [("box1:7580", "0.0.0.0:7580"), ("127.0.0.1:1", "127.0.0.1:1"), ("localhost:2", "127.0.0.1:2"), ("10.0.0.1:3", "0.0.0.0:3")];
        for (address, expected) in cases {
            assert_eq!(listen(address).as_deref(), Some(expected));
        }
        assert_eq!(listen("[fd00::1]:4").as_deref(), Some("[::]:4"));
        assert_eq!(listen("[::1]:5").as_deref(), Some("[::1]:5"));
        assert_eq!(listen("box1"), None);
        assert_eq!(authority("https://box1:7480"), "box1:7480");
    }
}
