//! TLS between nodes, where both sides have a certificate of the cluster's CA, and TLS for clients.
//!
//! ```text
//!  peers    accept, connect: certificates identify both sides        clients   accept
//!     \                                                                /
//!      live   values loaded from files, reloaded when the files change: rotation without a restart
//!        |
//!      files  certificates and keys as PEM          certificate  names and validity
//!
//!  issue    creates a CA and certificates for nodes, in a folder
//!  wallet   signs wallet files with a certificate from Apple
//! ```
//!
//! In the server, only this crate uses rustls and X.509. TLS 1.3 is required in both directions.

#![cfg_attr(test, allow(clippy::unwrap_used))]

pub mod certificate;
pub mod clients;
pub mod files;
pub mod issue;
pub mod peers;
pub mod stream;
pub mod wallet;

mod live;

#[cfg(test)]
mod tests;

#[cfg(test)]
#[path = "../../tests/deadline.rs"]
mod _deadline;

use std::io;
use std::path::PathBuf;
use std::sync::Arc;
use std::time::{SystemTime, UNIX_EPOCH};

use rustls::crypto::CryptoProvider;

/// A certificate or a key cannot be used.
#[derive(Debug, thiserror::Error)]
pub enum TlsError {
    /// A file cannot be read.
    #[error("cannot read {path}: {error}", path = path.display())]
    Read { path: PathBuf, error: io::Error },
    /// A file cannot be written.
    #[error("cannot write {path}: {error}", path = path.display())]
    Write { path: PathBuf, error: io::Error },
    /// A file has the wrong content.
    #[error("{path} does not hold {what} as PEM", path = path.display())]
    Content {
        path: PathBuf,
        /// The expected content.
        what: &'static str,
    },
    /// All users of the machine can access a private key.
    #[error(
        "{path} is readable by other users: run chmod 600 on it, and consider replacing the key",
        path = path.display()
    )]
    Exposed { path: PathBuf },
    /// The file exists already.
    #[error(
        "{path} already exists: move it away, or replace it with --replace",
        path = path.display()
    )]
    Exists { path: PathBuf },
    /// Files do not belong together, or the certificate has another name. Contains the reason.
    #[error("{0}")]
    Unfit(String),
}

/// The cryptography for TLS. It is chosen here only.
#[expect(deprecated, reason = "ring has no post-quantum key exchange, but aws-lc is slow to build")]
fn provider() -> Arc<CryptoProvider> {
    Arc::new(rustls::crypto::ring::default_provider())
}

/// Makes it the default of the process, for libraries such as the HTTP client. Further calls have
/// no effect.
pub fn install() {
    let _ = CryptoProvider::install_default(Arc::unwrap_or_clone(provider()));
}

/// Seconds since the Unix epoch.
pub fn now_s() -> u64 {
    SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default().as_secs()
}
