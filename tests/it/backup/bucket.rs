//! A restore drill against moto, an S3-compatible server of a third party. A node with its backups
//! and images in buckets sells, loses all its data, starts again with what is in the buckets, and
//! checks its ledgers.

use std::fs;

use boxoffice_cluster_config::media::Media;
use boxoffice_tests::moto::Moto;
use image::ImageFormat;

use super::*;
use crate::media::{picture, shown, uploaded};

#[tokio::test]
#[ignore = "campaign"]
async fn a_lost_node_is_restored_from_a_bucket() {
    let place = tempfile::tempdir().expect("a folder");
    let Some(moto) = Moto::start(place.path()).await else { return };
    let backup = Backup {
        s3: Some(moto.create_bucket("backups").await),
        ship_interval_s: 1,
        keep: 1,
        ..Backup::default()
    };
    let media = Media { s3: Some(moto.create_bucket("images").await), ..Media::default() };
    // Snapshots are uploaded in parts, unlike the log.
    let raft = RaftTuning { snapshot_entries: 10, keep_entries: 5, ..Options::default().raft };
    let cluster = Cluster::start(Options { nodes: 1, backup, media, raft, ..Options::default() })
        .expect("the node starts");
    let staff = cluster.client(1, Role::Coordinator);
    let image = shop::id(&uploaded(&staff, "image/png", picture(64, 32, ImageFormat::Png)).await);
    let event =
        shop::put_on_sale(&staff, &Terms { more: json!({"images": [image]}), ..Terms::free(13) })
            .await;
    for seat in 0..12 {
        shop::buy(&cluster.client(1, Role::Customer), &event, seat).await;
    }
    shipped(&cluster).await;
    let made = cluster.json(&["backup", "create", "-o", "json"]).expect("a backup is made");
    shop::buy(&cluster.client(1, Role::Customer), &event, 12).await;
    shipped(&cluster).await;
    let config = configs(&cluster);
    shop::eventually("the first backup to be deleted", TIMEOUT, async || {
        let listed = json_of(&["list", "--config", &config]);
        (listed["data"].as_array()?.len() == 1 && listed["data"][0]["id"] == made["id"])
            .then_some(())
    })
    .await;
    cluster.kill(1);
    fs::remove_dir_all(cluster.data_dir(1)).expect("it was there");

    let verified = json_of(&["verify", "--config", &config]);
    let has_snapshot = |group: &Value| group["index"].as_u64() > group["entries"].as_u64();
    assert!(
        verified["groups"].as_array().is_some_and(|groups| groups.iter().any(has_snapshot)),
        "{verified}"
    );
    // The image must come from the backup.
    let media = Media { s3: Some(moto.create_bucket("other-images").await), ..Media::default() };
    write_config(&cluster.config(1), &Config { media, ..config_of(&cluster, 1) });
    json_of(&["restore", "--config", &config, "--into", &config]);
    reopened(&cluster).await;
    assert_eq!(shop::seat_states(&cluster.anonymous_client(1), &event, 13).await, [2; 13]);
    assert_eq!(shown(&cluster, 1, &format!("/media/{image}")).await.0, 64);
    cluster.json(&["check", "ledger", "-o", "json"]).expect("the ledgers are sound");
}
