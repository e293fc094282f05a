//! Says how to create the first admin, if there has been none. The link itself is never logged:
//! many people and systems read logs.

use std::sync::Arc;

use crate::service::Service;
use crate::service::base::workers::{PAUSE, context};

pub async fn run(service: Arc<Service>) {
    loop {
        match service.claimed(context()).await {
            Ok(true) => return,
            Ok(false) => {
                return tracing::info!(
                    "the cluster has no admin yet: run `boxoffice user admin-link` to create one"
                );
            }
            Err(_) => tokio::time::sleep(PAUSE).await,
        }
    }
}
