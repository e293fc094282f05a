//! Lets one node count the links and codes for each mailbox, so that more nodes do not mean more
//! e-mails for a victim. Runs on every node, and asks the leader of a group about many at once.

use std::sync::Arc;
use std::time::{Duration, Instant};

use boxoffice_api::limits::TIDY_EVERY;
use boxoffice_cluster_config::ids::GroupId;
use tokio::time::{sleep, timeout};

use crate::service::Service;
use crate::service::base::workers::context;

/// The least time between two calls.
const INTERVAL: Duration = Duration::from_millis(50);

pub async fn run(service: Arc<Service>, group: GroupId) {
    let mail = &service.mail;
    let mut tidied_at = Instant::now();
    loop {
        let _ = timeout(TIDY_EVERY, service.links.unchecked.notified()).await;
        if tidied_at.elapsed() >= TIDY_EVERY {
            mail.mailboxes.remove_idle();
            tidied_at = Instant::now();
        }
        let (numbers, keys): (Vec<_>, Vec<_>) = service.links.requests.lock().unchecked().unzip();
        if numbers.is_empty() {
            continue;
        }
        // Without an answer, they are sent: they are within the limits of this node.
        let answer = service.ask_leader(context(), group).admit_mail(keys).await;
        let admitted = answer.map_or_else(|_| vec![true; numbers.len()], |read| read.value);
        for (number, is_admitted) in numbers.into_iter().zip(admitted) {
            service.links.requests.lock().record_check(number, is_admitted);
        }
        service.links.ready.notify_one();
        sleep(INTERVAL).await;
    }
}
