//! A bucket of an S3-compatible service, for images or backups.

use std::sync::Arc;

use anyhow::Context;
use boxoffice_cluster_config::media::Bucket;
use object_store::ObjectStore;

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
    let mut builder = object_store::aws::AmazonS3Builder::new()
        .with_bucket_name(&bucket.bucket)
        .with_region(&bucket.region)
        .with_access_key_id(id.trim())
        .with_secret_access_key(secret.trim());
    if let Some(endpoint) = &bucket.endpoint {
        builder = builder.with_endpoint(endpoint).with_allow_http(endpoint.starts_with("http://"));
    }
    Ok(Arc::new(
        builder.build().with_context(|| format!("cannot open the bucket {}", bucket.bucket))?,
    ))
}
