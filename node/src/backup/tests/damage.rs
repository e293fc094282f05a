//! The daily check finds each damaged or missing object of a backup.

use boxoffice_ledger::ids::EventId;
use futures::FutureExt;

use super::*;
use crate::backup::scrub::{Contents, Verdict, check};
use crate::backup::{location, media};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn every_object_is_reread_and_a_missing_disk_is_no_damage() {
    let dir = tempfile::tempdir().unwrap();
    let mut shop = Shop::open(dir.path()).await;
    let target = location::open_own(&Default::default(), dir.path(), about().cluster_id).unwrap();
    let folder = location::default_dir(dir.path()).join(about().cluster_id.to_string());
    let backup = id(1);
    let list = name::join_list(backup, EventId(1));
    media::put_file(&target, &list, b"people").await.unwrap();
    let image = crate::media::hash_of(b"image");
    let get = |_| async { Some(Bytes::from_static(b"image")) }.boxed();
    media::repair(&target, vec![image], &get).await.unwrap();
    shop.add(1).await;
    shop.group(CATALOG).snapshot_now().await.unwrap();
    let mut made =
        chain::make(&target, &about(), backup, &shop.cut().await, &reading()).await.unwrap();
    for _ in 0..2 {
        shop.add(1).await;
        made.add(&target, &shop.cut().await).await.unwrap();
    }
    shop.node.shutdown().await;

    let contents = Contents { images: vec![image], ..Contents::without_shared_files(backup) };
    let damage = async || check(&target, &contents, 1_000).await;
    let places = [
        name::manifest(backup),
        name::head(backup),
        name::snapshot(backup, 0),
        list,
        name::image(image),
    ];
    for place in places.into_iter().chain((0..3).map(|number| name::round(backup, number))) {
        let path = folder.join(&place);
        let intact = std::fs::read(&path).unwrap();
        let mut flipped = intact.clone();
        *flipped.last_mut().unwrap() ^= 1;
        std::fs::write(&path, flipped).unwrap();
        let found = damage().await.unwrap();
        assert!(matches!(&found, Verdict::Damaged(why) if why.contains(&place)), "{found:?}");
        std::fs::remove_file(&path).unwrap();
        assert_eq!(damage().await.unwrap(), Verdict::Damaged(format!("{place} is missing")));
        std::fs::write(&path, intact).unwrap();
    }

    std::fs::write(folder.join(name::image(image)), "damaged").unwrap();
    media::repair(&target, vec![image], &get).await.unwrap();
    assert_eq!(damage().await.unwrap(), Verdict::Intact { is_suspect: false });

    target.put(&name::manifest(id(2)), Bytes::new()).await.unwrap();
    target.remove(backup).await.unwrap();
    assert_eq!(damage().await.unwrap(), Verdict::Unknown, "a newer one has replaced it");
    std::fs::remove_dir_all(&folder).unwrap();
    assert!(damage().await.is_err());
}
