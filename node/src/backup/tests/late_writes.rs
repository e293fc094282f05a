//! What a deposed leader writes late neither damages nor shortens what a restore gets.

use super::*;

/// The catalog's digest that a restore without options gets.
async fn restored(target: &Target) -> u128 {
    let newest = Stored::newest(target, None).await.unwrap();
    replayed(target, newest.backup, newest.head.until_us).await.unwrap().digest
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_late_head_shortens_nothing() {
    let dir = tempfile::tempdir().unwrap();
    let mut shop = Shop::open(dir.path()).await;
    let target = Target::in_memory(None);
    let mut chain =
        chain::make(&target, &about(), id(1), &shop.cut().await, &reading()).await.unwrap();
    let late = target.get(&name::head(id(1))).await.unwrap().unwrap();

    // The last entries are in a round, but a restore applies them only after the next cut.
    let until_us = shop.cut().await.until_us;
    let digest = shop.add(3).await.last().unwrap().1;
    chain.add(&target, &Cut { until_us, ..shop.cut().await }).await.unwrap();
    chain.add(&target, &shop.cut().await).await.unwrap();
    target.put(&name::head(id(1)), late).await.unwrap();
    assert_eq!(restored(&target).await, digest);

    let rounds = target.names_in(&id(1).to_string()).await.unwrap();
    chain.add(&target, &shop.cut().await).await.unwrap();
    assert_eq!(target.names_in(&id(1).to_string()).await.unwrap(), rounds, "nothing has happened");
    shop.node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_late_manifest_with_a_higher_id_hides_no_newer_state() {
    let dir = tempfile::tempdir().unwrap();
    let mut shop = Shop::open(dir.path()).await;
    let target = Target::in_memory(None);
    let cut = shop.cut().await;
    let mut chain = chain::make(&target, &about(), id(1), &cut, &reading()).await.unwrap();
    let (at_us, digest) = *shop.add(3).await.last().unwrap();
    chain.add(&target, &shop.cut().await).await.unwrap();

    chain::make(&target, &about(), id(2), &cut, &reading()).await.unwrap();
    assert_eq!(restored(&target).await, digest);
    assert_eq!(Stored::newest(&target, Some(at_us)).await.unwrap().backup, id(1));

    let offline = ClusterInfo { is_offline: true, ..about() };
    chain::make(&target, &offline, id(3), &cut, &reading()).await.unwrap();
    assert_eq!(Stored::newest(&target, None).await.unwrap().backup, id(3), "an operator chose it");
    shop.node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn two_writers_of_one_backup_continue_from_each_others_rounds() {
    let dir = tempfile::tempdir().unwrap();
    let mut shop = Shop::open(dir.path()).await;
    let target = Target::in_memory(Some(Key::new([3; 32])));
    let mut old =
        chain::make(&target, &about(), id(1), &shop.cut().await, &reading()).await.unwrap();
    let mut new = Chain::resume(&target, &about(), id(1), 1_000).await.unwrap().unwrap();
    for is_old_first in [true, false] {
        shop.add(1).await;
        let old_cut = shop.cut().await;
        let digest = shop.add(1).await[0].1;
        let mut turns = [(&mut old, old_cut), (&mut new, shop.cut().await)];
        turns.rotate_left(usize::from(!is_old_first));
        for (writer, cut) in turns {
            writer.add(&target, &cut).await.unwrap();
        }
        assert_eq!(restored(&target).await, digest);
    }
    shop.node.shutdown().await;
}
