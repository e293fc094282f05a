//! Writes the folder of a node that joins later, so that it is installed like the first ones. It
//! gets the settings and secrets of another node's folder, a certificate, and its invitation.

mod settings;

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};

use anyhow::{Context as _, ensure};
use boxoffice_api::backend::MemberView;
use boxoffice_cluster_config::file::Config;
use boxoffice_cluster_config::shell::quote;
use boxoffice_ledger::ids::Hex;
use boxoffice_node::cluster::shared_settings::hex_fingerprints;
use boxoffice_node::process::{files, secret};
use boxoffice_tls::issue::{Existing, Folder, NODE_DAYS, Validity, write_atomically};
use serde_json::Value;

use self::settings::Settings;
use super::add::{Addresses, Invitation};
use super::cert;
use super::join::InvitationFile;
use crate::connection::Connection;
use crate::serve::read_config_anywhere;

/// The folder of a running node, from which that of a new one is made.
pub struct Template {
    /// The absolute path of its configuration.
    path: PathBuf,
    settings: Settings,
    config: Config,
    /// The directory with the CA's key. The new folder is written beside it.
    ca_dir: PathBuf,
}

impl Template {
    /// # Errors
    /// When the connection names no configuration, or that cannot be read.
    pub fn open(connection: &Connection, ca_dir: &Path) -> anyhow::Result<Self> {
        let path = connection.config_path().context(
            "the new node needs settings: name those of a running one with --config, such as \
             arena/n1/node.toml",
        )?;
        let path = std::path::absolute(path)?;
        let config = read_config_anywhere(&path)?;
        let settings = Settings::read(&path)?;
        Ok(Self { path, settings, config, ca_dir: ca_dir.to_owned() })
    }

    /// Checks that the folder of this node can be written, and that the cluster would accept it.
    /// `reports` are responses to `GET /cluster/status`. Changes nothing, and prints warnings.
    pub fn check(&self, node: u64, addresses: &Addresses, reports: &[Value]) -> anyhow::Result<()> {
        let folder = self.folder(node)?;
        let is_ours = self.settings.is_shared() || InvitationFile::path(&folder, node).exists();
        ensure!(
            is_ours || !matches!(files::is_empty_dir(&folder), Ok(false)),
            "{} is not empty, and would get the files of n{node}: move it away",
            folder.display()
        );
        if self.config.tls.peers.is_some() {
            self.check_authority(node, addresses, reports)?;
        }
        self.warn_of_differences(reports)
    }

    /// Checks that the key of the CA can sign a certificate that the nodes accept.
    fn check_authority(
        &self,
        node: u64,
        addresses: &Addresses,
        reports: &[Value],
    ) -> anyhow::Result<()> {
        let trusted: Vec<Vec<String>> = reports
            .iter()
            .filter_map(|report| serde_json::from_value(report["ca_public_keys"].clone()).ok())
            .collect();

        let authority = self.authority();
        let key_file = authority.ca().key;
        cert::check_key_exists(&authority)?;
        let key = authority.check_ca(&self.names(node, addresses)).with_context(|| {
            format!("cannot issue the new node's certificate with {}", key_file.display())
        })?;
        let key = Hex(&key).to_string();
        ensure!(
            trusted.iter().all(|keys| keys.contains(&key)),
            "{} is not the key of this cluster's CA: the nodes would refuse the new one",
            key_file.display()
        );
        Ok(())
    }

    /// No error, because the new node may get the same variables as the running ones.
    fn warn_of_differences(&self, reports: &[Value]) -> anyhow::Result<()> {
        let own = hex_fingerprints(&self.config, &secret::read(&self.config.secret_file)?);
        let running = reports.iter().filter_map(|one| one["setting_fingerprints"].as_object());
        let different: BTreeSet<&str> = running
            .flatten()
            .filter(|(name, theirs)| own.get(*name).is_some_and(|own| *theirs != own))
            .map(|(name, _)| name.as_str())
            .collect();
        if !different.is_empty() {
            eprintln!(
                "warning: the new node gets the settings of {}, but running nodes have other \
                 values for: {}. Correct them before you start it, unless variables set them",
                self.path.display(),
                Vec::from_iter(different).join(", ")
            );
        }
        Ok(())
    }

    /// Writes the folder, or completes it. `members` are the nodes that it may ask to join.
    pub fn write(
        &self,
        invitation: &Invitation,
        addresses: &Addresses,
        members: &[MemberView],
    ) -> anyhow::Result<()> {
        let node = invitation.node;
        let folder = self.folder(node)?;
        fs::create_dir_all(&folder)
            .with_context(|| format!("cannot create {}", folder.display()))?;
        let serving = members.iter().filter(|member| member.is_serving());
        let endpoints = serving.map(|member| member.http.clone()).collect();
        // This file comes first, because it marks the folder as one that may be written again.
        InvitationFile { token: invitation.token.clone(), endpoints }.write(&folder, node)?;

        if self.config.tls.peers.is_some() {
            let authority = self.authority();
            let names = self.names(node, addresses);
            authority.make_node(node, &names, Validity::days(NODE_DAYS), Existing::Replace)?;
            let own = authority.node(node).own;
            copy(&own.key, &folder)?;
            copy(&own.certificate, &folder)?;
        }
        if self.settings.is_shared() {
            return Ok(());
        }

        let (beside, _) = self.files();
        beside.iter().try_for_each(|file| copy(file, &folder))?;
        let text = self.settings.for_node(node, addresses, self.home())?;
        write_private(&folder.join("node.toml"), &text)
    }

    /// Tells the operator, on stderr, how to start the node.
    pub fn print_next_steps(&self, node: u64, addresses: &Addresses) -> anyhow::Result<()> {
        let folder = self.folder(node)?;
        let folder = folder.strip_prefix(std::env::current_dir()?).unwrap_or(&folder).display();
        let host = addresses.hosts().into_iter().next().unwrap_or_default();
        eprintln!("\n{folder} has the files of n{node}. The node joins when it starts.");
        if self.settings.is_shared() {
            eprintln!("next, start it with these files and an empty data directory:");
            eprintln!("  BOXOFFICE_NODE={node} boxoffice serve");
        } else if self.config.data_dir.starts_with(self.home()) {
            eprintln!("next:\n  boxoffice serve --config {}/node.toml", quote(&folder));
        } else {
            let program = std::env::current_exe()?;
            let words = [quote(format!("root@{host}")), quote(&folder), quote(program.display())];
            eprintln!("next:\n  ops/install {}", words.join(" "));
        }
        for file in self.files().1 {
            eprintln!("it also needs {}, which is not in that folder", file.display());
        }
        eprintln!(
            "if {} is a new address, add it to your load balancer and to Prometheus",
            addresses.http
        );
        Ok(())
    }

    /// The files that the settings name, except for the template's own certificate and key: those
    /// in its folder, and those elsewhere.
    fn files(&self) -> (Vec<&Path>, Vec<&Path>) {
        let is_own = |setting: &str| matches!(setting, "tls.peers.certificate" | "tls.peers.key");
        let shared = self.config.files().into_iter().filter(|(setting, _)| !is_own(setting));
        shared.map(|(_, file)| file).partition(|file| file.parent() == Some(self.home()))
    }

    fn home(&self) -> &Path {
        self.path.parent().unwrap_or(&self.path)
    }

    /// If all nodes share one folder, it is that one.
    fn folder(&self, node: u64) -> anyhow::Result<PathBuf> {
        if self.settings.is_shared() {
            return Ok(self.home().to_owned());
        }
        let ca_dir = fs::canonicalize(&self.ca_dir).or_else(|_| std::path::absolute(&self.ca_dir));
        Ok(ca_dir?.with_file_name(format!("n{node}")))
    }

    fn authority(&self) -> Folder {
        Folder::at(&self.ca_dir, &self.config.cluster.0)
    }

    fn names(&self, node: u64, addresses: &Addresses) -> Vec<String> {
        cert::names(&self.config.cluster.0, node, &addresses.hosts())
    }
}

/// Replaces a file atomically by one that only its owner can read.
pub fn write_private(path: &Path, text: &str) -> anyhow::Result<()> {
    write_atomically(path, text, 0o600).with_context(|| format!("cannot write {}", path.display()))
}

fn copy(file: &Path, folder: &Path) -> anyhow::Result<()> {
    let text =
        fs::read_to_string(file).with_context(|| format!("cannot read {}", file.display()))?;
    write_private(&folder.join(file.file_name().unwrap_or_default()), &text)
}
