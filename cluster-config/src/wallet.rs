//! The section `[wallet]`: the certificate that signs wallet files.

use std::path::PathBuf;

use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, PartialEq, Eq, Deserialize, Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct Wallet {
    /// A PEM file with your Pass Type ID certificate, followed by Apple's intermediate certificate.
    pub certificate: PathBuf,
    /// A PEM file with the certificate's RSA key, in PKCS #1 or PKCS #8, without a password.
    pub key: PathBuf,
}
