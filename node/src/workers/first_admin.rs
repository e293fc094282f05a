//! Prints the link that creates the first admin, if there has been none. Anyone who can read this node's log controls the cluster anyway.

use std::sync::Arc;

use super::{PAUSE, context};
use crate::service::Service;

pub async fn run(service: Arc<Service>) {
    loop {
        match service.claimed(context()).await {
            Ok(true) => return,
            Ok(false) => {
                let (links, token) = (&service.links, service.credentials.first_admin());
                crate::stderr::print(&format!(
                    "This cluster has no admin yet. To become the first one, open this link; it works once:\n  {links}/#/claim/{token}"
                ));
                return;
            }
            Err(_) => tokio::time::sleep(PAUSE).await,
        }
    }
}
