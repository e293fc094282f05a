//! Reads certificates and keys from PEM files, and detects changed files.

use std::fs;
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};

use rustls::pki_types::pem::PemObject;
use rustls::pki_types::{CertificateDer, PrivateKeyDer};

use crate::TlsError;

/// A certificate and its key.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct KeyFiles {
    /// The certificate, followed by the intermediate certificates, if any.
    pub certificate: PathBuf,
    /// The private key. Only the file's owner (and perhaps a group) may have access.
    pub key: PathBuf,
}

/// The files for connections between nodes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PeerFiles {
    /// The certificates of the trusted CAs: one, or two while one replaces the other.
    pub ca: PathBuf,
    /// The node's own certificate and key.
    pub own: KeyFiles,
}

/// The certificates in a file, at least one.
pub(crate) fn read_certificates(path: &Path) -> Result<Vec<CertificateDer<'static>>, TlsError> {
    let bad = || TlsError::Content { path: path.to_owned(), what: "a certificate" };
    let text = fs::read(path).map_err(|error| TlsError::Read { path: path.to_owned(), error })?;
    let all: Vec<_> = CertificateDer::pem_slice_iter(&text)
        .collect::<Result<_, _>>()
        .map_err(|_invalid| bad())?;
    if all.is_empty() { Err(bad()) } else { Ok(all) }
}

/// The private key in a file. Refuses files that all users of the machine can access.
pub(crate) fn read_key(path: &Path) -> Result<PrivateKeyDer<'static>, TlsError> {
    let unreadable = |error| TlsError::Read { path: path.to_owned(), error };
    if fs::metadata(path).map_err(unreadable)?.mode() & 0o007 != 0 {
        return Err(TlsError::Exposed { path: path.to_owned() });
    }
    let text = fs::read(path).map_err(unreadable)?;
    PrivateKeyDer::from_pem_slice(&text).map_err(|_may_quote_the_key| TlsError::Content {
        path: path.to_owned(),
        what: "a private key",
    })
}

/// The metadata that shows whether a file has changed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Stamp {
    modified_s: i64,
    modified_ns: i64,
    bytes: u64,
    inode: u64,
}

/// The current state of a file; `None` if its metadata cannot be read.
pub(crate) fn stamp(path: &Path) -> Option<Stamp> {
    fs::metadata(path).ok().map(|data| Stamp {
        modified_s: data.mtime(),
        modified_ns: data.mtime_nsec(),
        bytes: data.len(),
        inode: data.ino(),
    })
}
