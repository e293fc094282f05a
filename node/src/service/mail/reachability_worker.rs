//! Tells the other nodes whether this one reaches the mail server, which the leaders of user groups
//! need. Runs on every node.

use std::sync::Arc;
use std::sync::atomic::Ordering::Relaxed;

use boxoffice_raft::peers::fitness::Duty;

use crate::service::Service;

pub async fn run(service: Arc<Service>) {
    let mail = &service.mail;
    if !mail.has_server {
        return;
    }
    for group in service.replicas.users.keys() {
        service.raft.assign_duty(*group, Duty::Mail);
    }
    let probe = || async { mail.mailer.check_connection().await.map_err(|why| why.to_string()) };
    service.watch_duty(Duty::Mail, || mail.is_in_doubt.swap(false, Relaxed), probe).await;
}
