//! A bucket of an S3-compatible service, for images or backups.

mod transport;

use std::sync::Arc;

use anyhow::Context;
use boxoffice_cluster_config::media::Bucket;
use object_store::ObjectStore;

use transport::Transport;

/// Opens the configured bucket. Sends no request yet.
///
/// # Errors
/// When the key files cannot be read.
pub fn open(bucket: &Bucket) -> anyhow::Result<Arc<dyn ObjectStore>> {
    // The HTTP client of `object_store` uses the process's default crypto provider.
    boxoffice_tls::install();
    let read = |file: &std::path::Path| {
        std::fs::read_to_string(file).with_context(|| format!("cannot read {}", file.display()))
    };
    let id = read(&bucket.access_key_file)?;
    let secret = read(&bucket.secret_key_file)?;
    let allows_http = bucket.endpoint.as_ref().is_some_and(|url| url.starts_with("http://"));
    let mut builder = object_store::aws::AmazonS3Builder::new()
        .with_http_connector(Transport::new(allows_http).context("cannot create an HTTP client")?)
        // Objects are deleted one by one, and some services have no other way.
        .with_disable_bulk_delete(true)
        .with_bucket_name(&bucket.bucket)
        .with_region(&bucket.region)
        .with_access_key_id(id.trim())
        .with_secret_access_key(secret.trim());
    if let Some(endpoint) = &bucket.endpoint {
        builder = builder.with_endpoint(endpoint);
    }
    Ok(Arc::new(
        builder.build().with_context(|| format!("cannot open the bucket {}", bucket.bucket))?,
    ))
}

#[cfg(test)]
mod tests;
