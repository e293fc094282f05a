//! Settings from the environment, as the binary sees them.

use std::process::Command;

use boxoffice_tests::binary;

use super::{output, shell};

#[test]
#[ignore = "long campaign"]
fn a_wrong_setting_stops_the_start_and_says_where_it_came_from() {
    let folder = tempfile::tempdir_in(binary::scratch()).expect("a folder");
    output(&mut shell(
        folder.path(),
        "boxoffice cluster init --dir arena --cluster arena --shared --node box1 --node box2 \
         --node box3",
    ));
    let run = |line: &str| {
        shell(folder.path(), &format!("export BOXOFFICE_CONFIG=arena/nodes/node.toml {line}"))
    };
    for (variables, expected) in [
        (
            "",
            "node: missing: write this node's number (set it in arena/nodes/node.toml, or as \
             BOXOFFICE_NODE)",
        ),
        (
            "BOXOFFICE_NODE=2 BOXOFFICE_PUBLIC_URL=https://tickets.example",
            "[tls.clients] (from BOXOFFICE_PUBLIC_URL)",
        ),
        (
            "BOXOFFICE_NODE=2 BOXOFFICE_SECRET_FILE=nowhere",
            "prints a new secret (from BOXOFFICE_SECRET_FILE)",
        ),
        (
            "BOXOFFICE_NODE=2 BOXOFFICE_LIMITS__IDLE_TIMEOUT_S=0",
            "use 1 to 3600 (from BOXOFFICE_LIMITS__IDLE_TIMEOUT_S)",
        ),
        (
            "BOXOFFICE_NODE=2 BOXOFFICE_DATA_DIR=arena/nodes/secret",
            "give it to this user (from BOXOFFICE_DATA_DIR)",
        ),
        (
            "BOXOFFICE_NODE=2 OTEL_EXPORTER_OTLP_ENDPOINT=http://collector \
             OTEL_TRACES_SAMPLER_ARG=0,01",
            "such as 0.01",
        ),
    ] {
        for command in ["serve", "config check"] {
            let done = run(&format!("{variables}; boxoffice {command}")).output().expect("it runs");
            let said = String::from_utf8_lossy(&done.stderr);
            assert!(
                !done.status.success() && said.contains(expected),
                "{variables} {command}: {said}"
            );
        }
    }

    let listed = output(&mut run("BOXOFFICE_NODE=2; ! boxoffice backup list 2>&1"));
    assert!(listed.contains("backups"), "the variable names their location: {listed}");
    let shown = output(&mut run("BOXOFFICE_NODE=2; boxoffice config check; boxoffice config show"));
    assert!(
        shown.lines().any(|line| line.starts_with("node ") && line.ends_with("BOXOFFICE_NODE"))
            && shown.contains("/n2.key"),
        "{shown}"
    );
}

#[test]
#[ignore = "long campaign"]
fn the_placeholders_of_a_new_configuration_are_valid_settings() {
    let folder = tempfile::tempdir_in(binary::scratch()).expect("a folder");
    output(&mut shell(
        folder.path(),
        "boxoffice cluster init --dir arena --cluster arena --node box1",
    ));
    let text =
        std::fs::read_to_string(folder.path().join("arena/n1/node.toml")).expect("it is written");
    let is_placeholder = |line: &&str| line.starts_with('[') || line.contains(" = ");
    let lines =
        text.lines().map(|line| line.strip_prefix("# ").filter(is_placeholder).unwrap_or(line));

    // A directory and a bucket exclude each other, and with a certificate the node's own address is
    // https.
    let filled = lines
        .filter(|line| !line.starts_with("dir = "))
        .collect::<Vec<_>>()
        .join("\n")
        .replace("http://box1", "https://box1");
    let config = boxoffice_cluster_config::file::Config::parse(&filled)
        .unwrap_or_else(|error| panic!("{error}\n{filled}"));
    assert!(
        config.public_url.is_some()
            && config.mail.smtp.is_some()
            && config.backup.s3.is_some()
            && config.payment.key_file.is_some()
    );
}

#[test]
#[ignore = "long campaign"]
fn the_installer_sends_a_renewed_certificate() {
    let folder = tempfile::tempdir_in(binary::scratch()).expect("a folder");
    let script = r#"boxoffice cluster init --dir arena --cluster arena --node box1 \
            --config-dir /etc/boxoffice --data-dir /var/lib/boxoffice
        cp arena/n1/n1.pem old.pem; mkdir sent
        printf '#!/bin/sh\ntar -xf - -C sent' >ssh; chmod +x ssh
        boxoffice cluster cert renew --dir arena/certificates --cluster arena --node 1
        PATH="$PWD:$PATH" "$SOURCE/ops/install" root@box1 arena/n1 /bin/true
        for file in n1.pem n1.key; do cmp arena/certificates/$file sent/etc/$file; done
        ! cmp old.pem sent/etc/n1.pem"#;
    output(shell(folder.path(), script).env("SOURCE", binary::source_tree()));
}

#[test]
#[ignore = "long campaign"]
fn the_version_names_the_commit() {
    boxoffice_tests::budget::start_stopwatch();
    let version = output(Command::new(binary::boxoffice()).arg("--version"));
    let git =
        Command::new("git").args(["rev-parse", "HEAD"]).current_dir(binary::source_tree()).output();
    let head = git.ok().map(|done| String::from_utf8_lossy(&done.stdout).into_owned());
    let commit = std::env::var("BOXOFFICE_COMMIT").ok().or(head).unwrap_or_default();
    assert!(version.contains(&format!(" ({commit:.14}")), "{version}");
    assert!(version.contains("\noldest data: 0.1.0 (feature level 1)"), "{version}");
    assert!(version.contains("\noldest peer: 0.2.0 (feature level 3)"), "{version}");
}
