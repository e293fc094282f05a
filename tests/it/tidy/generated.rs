//! The generated code for the `.proto` files is up to date. It is part of the source tree, so that
//! a build needs no generators; `UPDATE_PROTO=1` writes it again.

use std::path::Path;

use boxoffice_tests::binary::source_tree;

/// Compares generated code with the file in the tree, or updates that file.
fn same(fresh: &Path, kept: &Path) {
    let fresh = std::fs::read_to_string(fresh).expect("something was generated");
    if std::env::var_os("UPDATE_PROTO").is_some() {
        std::fs::write(kept, fresh).expect("the file can be written");
        return;
    }
    let kept_text = std::fs::read_to_string(kept).unwrap_or_default();
    assert!(
        fresh == kept_text,
        "{} is not what its .proto files say: UPDATE_PROTO=1 scripts/campaigns generated",
        kept.display()
    );
}

#[test]
#[ignore = "long campaign"]
fn the_generated_code_matches_the_proto_file() {
    let dir = tempfile::tempdir().expect("a folder");
    let proto = source_tree().join("raft/proto");
    let files = protox::compile([proto.join("peer.proto")], [&proto]).expect("it compiles");
    tonic_prost_build::configure()
        .bytes(".")
        .out_dir(dir.path())
        .compile_fds(files)
        .expect("it is written");
    same(
        &dir.path().join("boxoffice.peer.rs"),
        &source_tree().join("raft/generated/boxoffice.peer.rs"),
    );
}
