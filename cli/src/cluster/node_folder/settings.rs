//! Changes one node's configuration into another's. Comments and all other settings stay as the
//! operator wrote them.

use std::ops::Range;
use std::path::Path;

use anyhow::Context as _;
use toml::Spanned;
use toml::de::{DeTable, DeValue};

use crate::cluster::add::Addresses;
use crate::cluster::init::{authority, listen};

/// The text of a configuration file.
pub struct Settings {
    text: String,
    /// All values, in the order of the text.
    values: Vec<Written>,
}

struct Written {
    /// Such as `tls.peers.key`. The items of a list share its name.
    setting: String,
    span: Range<usize>,
    /// `None` unless it is a string.
    string: Option<String>,
}

impl Settings {
    pub fn read(path: &Path) -> anyhow::Result<Self> {
        let failed = || format!("cannot read {}", path.display());
        Self::parse(std::fs::read_to_string(path).with_context(failed)?).with_context(failed)
    }

    fn parse(text: String) -> anyhow::Result<Self> {
        let mut values = Vec::new();
        for (name, value) in DeTable::parse(&text)?.get_ref() {
            collect(name.get_ref(), value, &mut values);
        }
        values.sort_by_key(|written| written.span.start);
        Ok(Self { text, values })
    }

    /// Whether all nodes use this file, and get their numbers from a variable.
    pub fn is_shared(&self) -> bool {
        !self.values.iter().any(|written| written.setting == "node")
    }

    /// The text for another node. `home` is the folder of this file. Paths of files and data in it
    /// become relative, so that they lead to the new node's folder.
    pub fn for_node(
        &self,
        node: u64,
        addresses: &Addresses,
        home: &Path,
    ) -> anyhow::Result<String> {
        let quoted = |text: &str| toml::Value::from(text).to_string();
        let listening = |address: &str| {
            let near = listen(address).with_context(|| format!("{address:?}: expected HOST:PORT"));
            near.map(|near| quoted(&near))
        };
        let mut text = self.text.clone();
        for Written { setting, span, string } in self.values.iter().rev() {
            let in_home = string.as_ref().and_then(|path| Path::new(path).strip_prefix(home).ok());
            let value = match (setting.as_str(), in_home) {
                ("node", _) => node.to_string(),
                ("http", _) => listening(authority(addresses.http.trim_end_matches('/')))?,
                ("peer", _) => listening(&addresses.peer)?,
                ("tls.peers.certificate", _) => quoted("n{node}.pem"),
                ("tls.peers.key", _) => quoted("n{node}.key"),
                // Nodes share such directories.
                (name, _) if name.ends_with(".dir") => continue,
                (name, Some(path)) if name == "data_dir" || path.iter().count() == 1 => {
                    quoted(&path.to_string_lossy())
                }
                _ => continue,
            };
            text.replace_range(span.clone(), &value);
        }
        Ok(text)
    }
}

fn collect(setting: &str, value: &Spanned<DeValue<'_>>, found: &mut Vec<Written>) {
    match value.get_ref() {
        DeValue::Table(table) => {
            for (name, value) in table {
                collect(&format!("{setting}.{}", name.get_ref()), value, found);
            }
        }
        DeValue::Array(items) => items.iter().for_each(|item| collect(setting, item, found)),
        single => found.push(Written {
            setting: setting.to_owned(),
            span: value.span(),
            string: single.as_str().map(str::to_owned),
        }),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_number_the_addresses_and_the_own_files_change() {
        let first = r#"
            node = 1 # the first
            http = "127.0.0.1:1"
            peer = '127.0.0.1:2'
            data_dir = "/arena/n1/data"
            secret_file = "/etc/boxoffice/secret"
            backup.dir = "/arena/n1/backups"
            payment = { webhook_secret_files = ["/arena/n1/old", "/arena/n1/deep/new"] }
            [tls.peers]
            key = "/etc/boxoffice/n1.key"
            [[members]]
            node = 1
            peer = "127.0.0.1:2"
        "#;
        let expected = r#"
            node = 12 # the first
            http = "0.0.0.0:7480"
            peer = "0.0.0.0:7580"
            data_dir = "data"
            secret_file = "/etc/boxoffice/secret"
            backup.dir = "/arena/n1/backups"
            payment = { webhook_secret_files = ["old", "/arena/n1/deep/new"] }
            [tls.peers]
            key = "n{node}.key"
            [[members]]
            node = 1
            peer = "127.0.0.1:2"
        "#;
        let addresses = Addresses { peer: "box:7580".into(), http: "http://box:7480/".into() };
        let settings = Settings::parse(first.into()).unwrap();
        assert_eq!(settings.for_node(12, &addresses, Path::new("/arena/n1")).unwrap(), expected);
        assert!(!settings.is_shared());
        assert!(Settings::parse("[[members]]\nnode = 1".into()).unwrap().is_shared());
    }
}
