//! Creates a CA and certificates for nodes in a folder: `ca.pem`, `ca.key`, and `n1.pem`, `n1.key`
//! for node 1. Certificates from any other CA work too: nothing else in this crate depends on this
//! module.

use std::fs::{self, OpenOptions};
use std::io::Write;
use std::net::IpAddr;
use std::os::unix::fs::OpenOptionsExt;
use std::path::{Path, PathBuf};

use rcgen::{
    BasicConstraints, CertificateParams, DistinguishedName, DnType, ExtendedKeyUsagePurpose, IsCa,
    Issuer, KeyPair, KeyUsagePurpose, SanType,
};
use time::OffsetDateTime;

use crate::certificate::Certificate;
use crate::files::{KeyFiles, PeerFiles, read_certificates};
use crate::{TlsError, now_s};

/// Certificates are valid from this many seconds before their creation, for clocks that are behind.
const BEGINS_BEFORE_S: u64 = 86_400;
/// Default validity of a CA, in days.
pub const CA_DAYS: u32 = 3_650;
/// Default validity of a node's certificate, in days. It is longer than that of any CA, so the
/// certificate ends with its CA.
pub const NODE_DAYS: u32 = 36_500;

/// A folder with a CA.
#[derive(Clone, Debug)]
pub struct Folder {
    dir: PathBuf,
    cluster: String,
}

/// A period of validity, in seconds since the Unix epoch.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Validity {
    pub from_s: u64,
    pub until_s: u64,
}

impl Validity {
    /// Valid for this many days from now.
    pub fn days(days: u32) -> Self {
        let now = now_s();
        Self { from_s: now - BEGINS_BEFORE_S, until_s: now + u64::from(days) * 86_400 }
    }
}

/// The treatment of existing files.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Existing {
    /// Keep them and return an error.
    Keep,
    /// Replace them.
    Replace,
}

impl Folder {
    /// The folder for the CA of a cluster. Nothing is created yet.
    pub fn at(dir: impl Into<PathBuf>, cluster: &str) -> Self {
        Self { dir: dir.into(), cluster: cluster.to_owned() }
    }

    /// The files of the CA.
    pub fn ca(&self) -> KeyFiles {
        KeyFiles { certificate: self.dir.join("ca.pem"), key: self.dir.join("ca.key") }
    }

    /// The files of a node.
    pub fn node(&self, node: u64) -> PeerFiles {
        let own = KeyFiles {
            certificate: self.dir.join(format!("n{node}.pem")),
            key: self.dir.join(format!("n{node}.key")),
        };
        PeerFiles { ca: self.ca().certificate, own }
    }

    /// Creates the CA, and the folder if it is missing.
    ///
    /// # Errors
    /// When existing files have to be kept, or files cannot be written.
    pub fn make_ca(&self, validity: Validity, existing: Existing) -> Result<(), TlsError> {
        fs::create_dir_all(&self.dir)
            .map_err(|error| TlsError::Write { path: self.dir.clone(), error })?;
        let key = KeyPair::generate().map_err(creation_error)?;
        let mut params = self.ca_params();
        params.not_before = moment(validity.from_s)?;
        params.not_after = moment(validity.until_s)?;
        let certificate = params.self_signed(&key).map_err(creation_error)?;
        write(&self.ca(), &certificate.pem(), &key.serialize_pem(), existing)
    }

    /// Creates a certificate with a new key for a node. The first name identifies the node to other
    /// nodes. Names that are IP addresses are stored as such. The certificate never expires after
    /// the CA.
    ///
    /// # Errors
    /// When the folder has no CA of this cluster, a name is invalid, existing files have to be
    /// kept, or files cannot be written.
    pub fn make_node(
        &self,
        node: u64,
        names: &[String],
        validity: Validity,
        existing: Existing,
    ) -> Result<(), TlsError> {
        let (certificate, key) = self.sign(names, validity)?;
        write(&self.node(node).own, &certificate.pem(), &key.serialize_pem(), existing)
    }

    /// Signs a certificate for these names as a trial, and writes nothing. Returns the signer's
    /// [`Certificate::public_key`].
    ///
    /// # Errors
    /// When the folder has no valid CA of this cluster, or a name is invalid.
    pub fn check_ca(&self, names: &[String]) -> Result<Vec<u8>, TlsError> {
        if let Some(why) = self.read_ca()?.why_invalid(now_s()) {
            return Err(TlsError::Unfit(format!("the certificate of the CA: {why}")));
        }
        self.sign(names, Validity::days(NODE_DAYS))?;
        Ok(self.read_ca_key()?.public_key_raw().to_vec())
    }

    fn read_ca_key(&self) -> Result<KeyPair, TlsError> {
        let key = crate::files::read_key(&self.ca().key)?;
        KeyPair::try_from(&key).map_err(creation_error)
    }

    fn sign(
        &self,
        names: &[String],
        validity: Validity,
    ) -> Result<(rcgen::Certificate, KeyPair), TlsError> {
        let ca = self.ca();
        let own = read_certificates(&ca.certificate)?;
        let until_s = validity.until_s.min(Certificate::read(&own[0])?.not_after_s);
        let issuer = Issuer::new(self.ca_params(), self.read_ca_key()?);

        let key = KeyPair::generate().map_err(creation_error)?;
        let mut params = CertificateParams::default();
        params.distinguished_name = named(names.first().map_or("node", String::as_str));
        params.subject_alt_names =
            names.iter().map(|name| alternative(name)).collect::<Result<_, _>>()?;
        params.key_usages = vec![KeyUsagePurpose::DigitalSignature];
        params.extended_key_usages =
            vec![ExtendedKeyUsagePurpose::ServerAuth, ExtendedKeyUsagePurpose::ClientAuth];
        params.use_authority_key_identifier_extension = true;
        params.not_before = moment(validity.from_s)?;
        params.not_after = moment(until_s)?;
        let certificate = params.signed_by(&key, &issuer).map_err(creation_error)?;
        // Verified before anything is written, because the folder may have the CA of another
        // cluster.
        crate::peers::verify(
            certificate.der().clone(),
            &own,
            names.first().map_or("", String::as_str),
        )?;
        Ok((certificate, key))
    }

    /// Reads a node's certificate.
    ///
    /// # Errors
    /// When it is missing or invalid.
    pub fn read_node(&self, node: u64) -> Result<Certificate, TlsError> {
        Certificate::read(&read_certificates(&self.node(node).own.certificate)?[0])
    }

    /// Reads the CA's certificate.
    ///
    /// # Errors
    /// When it is missing or invalid.
    pub fn read_ca(&self) -> Result<Certificate, TlsError> {
        Certificate::read(&read_certificates(&self.ca().certificate)?[0])
    }

    fn ca_params(&self) -> CertificateParams {
        let mut params = CertificateParams::default();
        params.distinguished_name = named(&format!("boxoffice CA of {}", self.cluster));
        params.is_ca = IsCa::Ca(BasicConstraints::Constrained(0));
        params.key_usages = vec![KeyUsagePurpose::KeyCertSign, KeyUsagePurpose::CrlSign];
        params
    }
}

fn named(name: &str) -> DistinguishedName {
    let mut distinguished = DistinguishedName::new();
    distinguished.push(DnType::CommonName, name);
    distinguished
}

fn alternative(name: &str) -> Result<SanType, TlsError> {
    if let Ok(address) = name.parse::<IpAddr>() {
        return Ok(SanType::IpAddress(address));
    }
    let is_host = !name.is_empty()
        && name.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"-._*".contains(&byte));
    match name.try_into() {
        Ok(name) if is_host => Ok(SanType::DnsName(name)),
        _ => Err(TlsError::Unfit(format!(
            "{name:?} is not a host name or IP address; write it without a port"
        ))),
    }
}

fn moment(seconds: u64) -> Result<OffsetDateTime, TlsError> {
    let seconds = i64::try_from(seconds).unwrap_or(i64::MAX);
    OffsetDateTime::from_unix_timestamp(seconds)
        .map_err(|error| TlsError::Unfit(format!("too many days: {error}")))
}

fn creation_error(error: rcgen::Error) -> TlsError {
    TlsError::Unfit(format!("cannot create a certificate: {error}"))
}

/// Writes both files, the key first, so that a process that finds the new certificate also finds
/// its key.
fn write(
    files: &KeyFiles,
    certificate: &str,
    key: &str,
    existing: Existing,
) -> Result<(), TlsError> {
    let all = [(&files.key, key, 0o600), (&files.certificate, certificate, 0o644)];
    if let Some((path, ..)) =
        all.iter().find(|(path, ..)| existing == Existing::Keep && path.exists())
    {
        return Err(TlsError::Exists { path: path.to_path_buf() });
    }
    for (path, text, mode) in all {
        write_atomically(path, text, mode)
            .map_err(|error| TlsError::Write { path: path.clone(), error })?;
    }
    Ok(())
}

/// Creates or replaces a file, with the permissions `mode`.
pub fn write_atomically(path: &Path, text: &str, mode: u32) -> std::io::Result<()> {
    let temporary =
        path.with_extension(format!("{}.new", path.extension().unwrap_or_default().display()));
    // A file that is left over from an interrupted attempt may have another mode.
    let _ = fs::remove_file(&temporary);
    let mut file = OpenOptions::new().write(true).create_new(true).mode(mode).open(&temporary)?;
    file.write_all(text.as_bytes())?;
    file.sync_all()?;
    fs::rename(&temporary, path)
}
