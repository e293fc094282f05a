//! A client that a standard generator makes from our document works, also with a later version.

use std::process::Command;

use boxoffice_ledger::command::Role;
use boxoffice_tests::binary::source_tree;
use boxoffice_tests::budget::{Load, permit};
use boxoffice_tests::cluster::{Cluster, Options, has_program, skip};

#[test]
#[ignore = "long campaign"]
fn a_generated_client_buys_and_refunds_and_accepts_new_values() {
    if !has_program("openapi-python-client") {
        return skip("openapi-python-client", "pip install openapi-python-client");
    }
    let _permit = permit(Load::Heavy);
    let cluster =
        Cluster::start(Options { nodes: 1, ..Options::default() }).expect("the cluster starts");
    let folder = tempfile::tempdir().expect("a folder");
    // The client needs the packages of the generator, which may be in a virtual environment.
    let script = r#"PATH="$(dirname "$(realpath "$(command -v "$0")")"):$PATH" exec python3 "$1""#;
    let output = Command::new("sh")
        .args(["-c", script, "openapi-python-client"])
        .arg(source_tree().join("tests/it/contract/generated_client.py"))
        .current_dir(&folder)
        .env("BASE_URL", cluster.url(1))
        .env("STAFF_TOKEN", cluster.new_token(Role::Coordinator).token)
        .output()
        .expect("the script runs");
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
}
