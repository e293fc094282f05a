//! What the environment overrides, and what mistakes say.

use std::path::Path;

use super::*;

const ONE: &str = include_str!("../../examples/one-node.toml");
const THREE: &str = include_str!("../../examples/three-nodes.toml");

/// `variables` has lines `NAME=value`, without the prefix.
fn sources(text: &str, variables: &str) -> Sources {
    let variables = variables.lines().filter_map(|line| line.split_once('='));
    Sources::new(
        "node.toml",
        text,
        variables.map(|(name, value)| (format!("{PREFIX}{name}"), value.to_owned())),
    )
}

#[test]
fn the_environment_overrides_the_file() {
    let variables = "NODE=2\nSITE__NAME=007\nLIMITS__PROXY_PROTOCOL=true\n\
                     LIMITS__PROXIES=10.0.0.7, ::1\n\
                     BACKUP__KEEP=3\nPUBLIC_URL=\nTOKEN=x";
    let config = sources(THREE, variables).config().unwrap();
    assert_eq!(
        (config.node, &*config.site.name, config.limits.proxy_protocol, config.backup.keep),
        (NodeId(2), "007", true, 3)
    );
    assert_eq!(config.limits.proxies, ["10.0.0.7", "::1"]);
    assert_eq!(config.limits.metrics_readers, ["10.0.1.0/24"], "the rest of a section stays");
    assert_eq!(
        config.public_url_base(),
        "https://tickets.example.net",
        "an empty variable is not set"
    );
    assert_eq!(config.tls.peers.unwrap().key, Path::new("/etc/boxoffice/n2.key"));
}

#[test]
fn every_list_can_be_a_variable() {
    fn lists(setting: &str, value: &Value) -> Vec<String> {
        match value {
            Value::Table(table) => table
                .iter()
                .flat_map(|(name, value)| lists(&format!("{setting}.{name}"), value))
                .collect(),
            Value::Array(_) if setting != ".members" => vec![setting[1..].to_owned()],
            _ => Vec::new(),
        }
    }
    let mut found = lists("", &Value::try_from(Config::parse(THREE).unwrap()).unwrap());
    found.sort();
    assert_eq!(found, LISTS);
}

#[test]
fn a_file_without_a_node_describes_all_of_them() {
    let nodes = |text: &str| {
        sources(text, "").configs().unwrap().iter().map(|config| config.node.0).collect::<Vec<_>>()
    };
    assert_eq!(
        (nodes(THREE), nodes(&THREE.replacen("node = 1\n", "", 1))),
        (vec![1], vec![1, 2, 3])
    );
}

#[test]
fn a_mistake_names_the_setting_its_source_and_the_remedy() {
    for (section, variables, expected) in [
        (
            "",
            "DATA_DIR=\"/data\"",
            "data_dir: remove the quotes from the value (from BOXOFFICE_DATA_DIR)",
        ),
        ("", "SITE__NAME='Arena'", "remove the quotes"),
        ("", "BACKUP__DIR=/backups ", "remove the spaces"),
        ("", "PAYMENT__METHODS=card,klarna", "paypal"),
        ("", "DATA_DIR=~/data", "write the full path"),
        ("", "NODE=two", "node: found string \"two\": write an integer (from BOXOFFICE_NODE)"),
        ("[backup]\nkeep = 0", "", "backup.keep = 0: use 1 to 1000 (from node.toml)"),
        (
            "[backup]\nkeep = 3",
            "BACKUP__KEEP=0",
            "backup.keep = 0: use 1 to 1000 (from BOXOFFICE_BACKUP__KEEP)",
        ),
        (
            "[backup]\nkeep = 1.5",
            "",
            "backup.keep = 1.5: write a value of the type integer (from node.toml)",
        ),
        (
            "[backup]\nenabled = 2",
            "",
            "backup.enabled = 2: write a value of the type boolean (from node.toml)",
        ),
        (
            "[limits]\nproxies = '::1'",
            "",
            "limits.proxies: write a list, such as [\"a\", \"b\"] (from node.toml)",
        ),
        (
            "",
            "LIMITS__PROXIES=lb",
            "limits.proxies: \"lb\": write an IP address, or a network such as 10.0.0.0/8 (from \
             BOXOFFICE_LIMITS__",
        ),
        (
            "",
            "PAYMENT__PROVIDER=paypal",
            "payment.provider: write stripe, sandbox or none (from BOXOFFICE_PAYMENT__PROVIDER)",
        ),
        (
            "",
            "MAIL=smtps://host",
            "mail: this is a section: set the settings in it (from BOXOFFICE_MAIL)",
        ),
        ("", "MAIL__SMTP=smtps://host", "(set it in node.toml, or as BOXOFFICE_MAIL__FROM)"),
        (
            "[groups]\nusers = 1",
            "",
            "groups.events: missing: its section needs it (set it in node.toml, or as \
             BOXOFFICE_GROUPS__EVENTS)",
        ),
        (
            "[site]\ntitle = 'x'",
            "",
            "site.title: no such setting: write one of name, seller_name, seller_address, tax_id, \
             tax_note, contact_email, legal_notice_url, terms_url, privacy_url, language (from \
             node.toml)",
        ),
        (
            "[site]\nlogo_url = 'https://example.net/logo.svg'",
            "",
            "site.logo_url: this setting was removed: delete it, and upload the logo in the \
             console, under \"Brand\" (from node.toml)",
        ),
        ("", "SITE__LOGO_URL=x", "under \"Brand\" (from BOXOFFICE_SITE__LOGO_URL)"),
        ("", "SITE_NAME=x", "write BOXOFFICE_SITE__NAME (from BOXOFFICE_SITE_NAME)"),
        (
            "",
            "SECRET=hunter2",
            "secret: no such setting: secrets stay in files: name its file in secret_file (from \
             BOXOFFICE_SECRET)",
        ),
        (
            "",
            "PAYMENT__KEY=hunter2",
            "name its file in payment.key_file (from BOXOFFICE_PAYMENT__KEY)",
        ),
        (
            "",
            "PORT=tcp://10.96.0.7:80",
            "set enableServiceLinks: false in the pod (from BOXOFFICE_PORT)",
        ),
        (
            "",
            "MEMBERS=a,b",
            "members: cannot be a variable: write [[members]] in node.toml (from \
             BOXOFFICE_MEMBERS)",
        ),
        ("key = hunter2", "", "line 15 of node.toml is not valid TOML"),
        ("", "A[9999999999]=1", "no such setting"),
    ] {
        let mistakes = sources(&format!("{ONE}\n{section}"), variables).config().unwrap_err().0;
        assert!(
            mistakes.len() == 1
                && mistakes[0].contains(expected)
                && !mistakes[0].contains("hunter2"),
            "{expected}\n{mistakes:?}"
        );
    }
}

#[test]
fn all_missing_settings_are_named() {
    let mistakes = sources("cluster = 'a'", "HTTP=0.0.0.0:1").config().unwrap_err().0;
    assert_eq!(mistakes.len(), REQUIRED.len() - 2);
    assert_eq!(
        mistakes[0],
        "node: missing: write this node's number (set it in node.toml, or as BOXOFFICE_NODE)"
    );
}
