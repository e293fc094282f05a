//! Three nodes whose leader changes while the backup is behind: every node still has the log since
//! the end of the backup.

use std::net::TcpListener;

use boxoffice_ledger::model::backup::BackupCommand;

use super::*;
use crate::backup::keep_log;

/// With a longer log than this, a node would purge entries if the backup did not need them.
const LOG_BYTES: u64 = 32 << 10;

/// Three nodes that keep their log for the backup, as the worker of each node does.
fn cluster(dir: &Path) -> Vec<Shop> {
    let listeners: Vec<TcpListener> =
        (0..3).map(|_| TcpListener::bind("127.0.0.1:0").unwrap()).collect();
    let members: BTreeMap<NodeId, String> = (1..)
        .map(NodeId)
        .zip(listeners.iter().map(|listener| listener.local_addr().unwrap().to_string()))
        .collect();
    let tuning = Tuning {
        log_segment_bytes: 8 << 10,
        log_reclaim_bytes: LOG_BYTES,
        backup_free_bytes_min: 0,
        is_backed_up: true,
        ..forgetful()
    };
    let start = |(node, listener): (u64, TcpListener)| {
        let shop = Shop::start(
            &dir.join(node.to_string()),
            node,
            members.clone(),
            Listen::Bound(listener),
            tuning.clone(),
        );
        let groups = shop.node.groups();
        let catalog = shop.catalog.clone();
        tokio::spawn(async move {
            loop {
                keep_log(&groups, catalog.read().backup_status());
                tokio::time::sleep(Duration::from_millis(20)).await;
            }
        });
        shop
    };
    (1..).zip(listeners).map(start).collect()
}

/// Waits until the log size of every node is in this range. Adds `writes` entries before each
/// check.
async fn wait_for_log(shops: &mut [Shop], bytes: std::ops::Range<u64>, writes: u32) {
    let begun = Instant::now();
    while !shops.iter().all(|shop| bytes.contains(&shop.node.status().log.segment_bytes)) {
        assert!(
            begun.elapsed() < Duration::from_secs(60),
            "waited too long for a log of {bytes:?} bytes"
        );
        shops[0].add(writes).await;
        tokio::time::sleep(Duration::from_millis(5)).await;
    }
}

/// Records in the catalog how far the backup is.
async fn publish(shop: &Shop, chain: &Chain) {
    let command = Bytes::from(CatalogLedger::encode_command(&CatalogCommand::BackupStatus(
        BackupCommand::Shipped(chain.ends()),
    )));
    let group = shop.group(CATALOG);
    retry(async |deadline| group.propose(command.clone(), deadline).await).await;
}

/// Moves the leadership of the catalog to another node, and returns its position.
async fn change_leader(shops: &[Shop]) -> usize {
    let begun = Instant::now();
    loop {
        assert!(begun.elapsed() < Duration::from_secs(60), "no other leader");
        let leader = shops.iter().position(|shop| shop.group(CATALOG).is_leader());
        let Some(leader) = leader else {
            tokio::time::sleep(Duration::from_millis(20)).await;
            continue;
        };
        let next = (leader + 1) % shops.len();
        if shops[leader].group(CATALOG).transfer_leader(NodeId(next as u64 + 1)).await.is_ok() {
            return next;
        }
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn each_new_leader_continues_a_backup_without_a_gap() {
    let dir = tempfile::tempdir().unwrap();
    let mut shops = cluster(dir.path());
    shops[0].bootstrap().await;
    let target = Target::in_memory(None);
    shops[0].add(40).await;
    let made =
        chain::make(&target, &about(), id(1), &shops[0].cut().await, &reading()).await.unwrap();
    publish(&shops[0], &made).await;
    for _ in 0..2 {
        wait_for_log(&mut shops, 3 * LOG_BYTES..u64::MAX, 10).await;
        let leader = change_leader(&shops).await;
        let mut chain = Chain::resume(&target, &about(), id(1), 1_000).await.unwrap().unwrap();
        chain.add(&target, &shops[leader].cut().await).await.unwrap();
        publish(&shops[leader], &chain).await;
        // Nodes purge entries that the backup has.
        wait_for_log(&mut shops, 0..2 * LOG_BYTES, 0).await;
    }

    let state = replayed(&target, id(1), u64::MAX).await.unwrap();
    assert!(state.progress.stamp.at_us > 0);
    for shop in shops {
        shop.node.shutdown().await;
    }
}
