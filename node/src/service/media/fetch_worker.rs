//! Fetches images of events that this node missed while it was down. Every node has all images, so
//! that none is lost with a node. Runs on every node.

use std::collections::HashSet;
use std::sync::Arc;
use std::time::{Duration, Instant};

use boxoffice_ledger::ids::{EventId, MediaHash};

use crate::service::Service;
use crate::service::base::workers::{PAUSE, Worker};

/// How often the whole catalog is checked. It is also checked when the members change, such as when
/// this node has joined.
const EVERY: Duration = Duration::from_secs(60);
/// Events that are read under one lock of the catalog.
const EVENTS_AT_ONCE: usize = 500;

pub async fn run(service: Arc<Service>) {
    let mut here: HashSet<MediaHash> = HashSet::new();
    let members = || service.replicas.catalog.read().members().revision();
    loop {
        let before = members();
        let mut last = Some(EventId(0));
        while let Some(after) = last {
            let images: Vec<MediaHash>;
            (images, last) = next_images(&service, after);
            for image in images {
                let work = async { Ok(service.images.ensure(image).await?) };
                if !here.contains(&image)
                    && service.run_item(Worker::Images, image, work).await.is_ok_and(|here| here)
                {
                    here.insert(image);
                }
            }
            tokio::task::yield_now().await;
        }
        let ended = Instant::now();
        while ended.elapsed() < EVERY && members() == before {
            tokio::time::sleep(PAUSE).await;
        }
    }
}

/// The images of the next events. Also returns the last of these events, if there may be more.
fn next_images(service: &Service, after: EventId) -> (Vec<MediaHash>, Option<EventId>) {
    let catalog = service.replicas.catalog.read();
    let mut images = Vec::new();
    let mut last = None;
    let mut seen = 0;
    for event in catalog.events_after(after).take(EVENTS_AT_ONCE) {
        images.extend_from_slice(&event.images);
        last = Some(event.id);
        seen += 1;
    }
    (images, last.filter(|_| seen == EVENTS_AT_ONCE))
}
