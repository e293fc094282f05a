//! The certificate that signs wallet files, and their detached CMS signature (RFC 5652). Whether
//! the chain leads to Apple is not checked here: only phones do that.

use std::sync::Arc;
use std::time::Duration;

use cms::cert::{CertificateChoices, IssuerAndSerialNumber};
use cms::content_info::{CmsVersion, ContentInfo};
use cms::signed_data::{
    CertificateSet, EncapsulatedContentInfo, SignedData, SignerIdentifier, SignerInfo, SignerInfos,
};
use ring::rand::SystemRandom;
use ring::signature::{RSA_PKCS1_SHA256, RsaKeyPair};
use rustls::pki_types::PrivateKeyDer;
use x509_cert::attr::{Attribute, Attributes};
use x509_cert::der::asn1::{ObjectIdentifier, OctetString, SetOfVec};
use x509_cert::der::{self, Any, DateTime, Decode, Encode};
use x509_cert::spki::AlgorithmIdentifierOwned;
use x509_cert::time::Time;

use crate::TlsError;
use crate::certificate::Certificate;
use crate::files::{KeyFiles, read_certificates, read_key};
use crate::live::Live;

const UID: ObjectIdentifier = ObjectIdentifier::new_unwrap("0.9.2342.19200300.100.1.1");
const OU: ObjectIdentifier = ObjectIdentifier::new_unwrap("2.5.4.11");
const RSA: ObjectIdentifier = ObjectIdentifier::new_unwrap("1.2.840.113549.1.1.1");
const SHA_256: ObjectIdentifier = ObjectIdentifier::new_unwrap("2.16.840.1.101.3.4.2.1");
const DATA: ObjectIdentifier = ObjectIdentifier::new_unwrap("1.2.840.113549.1.7.1");
const SIGNED_DATA: ObjectIdentifier = ObjectIdentifier::new_unwrap("1.2.840.113549.1.7.2");
const CONTENT_TYPE: ObjectIdentifier = ObjectIdentifier::new_unwrap("1.2.840.113549.1.9.3");
const MESSAGE_DIGEST: ObjectIdentifier = ObjectIdentifier::new_unwrap("1.2.840.113549.1.9.4");
const SIGNING_TIME: ObjectIdentifier = ObjectIdentifier::new_unwrap("1.2.840.113549.1.9.5");

/// A Pass Type ID certificate with its key. It is reloaded when its files change.
pub struct WalletCertificate(Live<Signer>);

impl WalletCertificate {
    /// # Errors
    /// When files are missing, have the wrong content or do not belong together. An expired
    /// certificate is not an error.
    pub fn open(files: KeyFiles) -> Result<Self, TlsError> {
        let paths = vec![files.certificate.clone(), files.key.clone()];
        Live::open(paths, move || Signer::load(&files)).map(Self)
    }

    /// Of the certificate and the intermediate one, that which expires first.
    pub fn first_to_expire(&self) -> Certificate {
        self.0.get().first_to_expire.clone()
    }

    /// `None` unless the chain is valid at this time, in seconds since the Unix epoch.
    pub fn signer(&self, now_s: u64) -> Option<Arc<Signer>> {
        Some(self.0.get()).filter(|signer| signer.first_to_expire.why_invalid(now_s).is_none())
    }
}

/// One version of the files.
pub struct Signer {
    /// The certificate's UID, such as `pass.net.example.tickets`.
    pub pass_type: String,
    /// The certificate's OU: the id of its owner at Apple.
    pub team: String,
    own: x509_cert::Certificate,
    intermediate: x509_cert::Certificate,
    first_to_expire: Certificate,
    key: RsaKeyPair,
}

impl Signer {
    fn load(files: &KeyFiles) -> Result<Self, TlsError> {
        let unfit = |why: &str| TlsError::Unfit(format!("{}: {why}", files.certificate.display()));
        let encoded = read_certificates(&files.certificate)?;
        let chain = encoded.iter().map(|bytes| x509_cert::Certificate::from_der(bytes));
        let chain = chain
            .collect::<Result<Vec<_>, _>>()
            .map_err(|error| unfit(&format!("not a certificate: {error}")))?;

        let own = chain[0].tbs_certificate();
        let part = |oid: ObjectIdentifier| {
            let found = own.subject().iter().find(|part| part.oid == oid)?;
            String::from_utf8(found.value.value().to_vec()).ok()
        };
        let (Some(pass_type), Some(team)) = (part(UID), part(OU)) else {
            return Err(unfit(
                "the first certificate has no UID or OU: put the Pass Type ID certificate first",
            ));
        };
        let issuer = own.issuer();
        let Some(at) = (1..chain.len()).find(|&at| chain[at].tbs_certificate().subject() == issuer)
        else {
            let why = format!("the intermediate certificate is missing: append that of {issuer}");
            return Err(unfit(&why));
        };

        let key = read_rsa_key(files)?;
        let summary = Certificate::read(&encoded[0])?;
        if key.public().as_ref() != summary.public_key.as_slice() {
            let why = format!("the key in {} does not match the certificate", files.key.display());
            return Err(unfit(&why));
        }
        let first_to_expire =
            std::cmp::min_by_key(summary, Certificate::read(&encoded[at])?, |one| one.not_after_s);
        let intermediate = chain[at].clone();
        Ok(Self { pass_type, team, own: chain[0].clone(), intermediate, first_to_expire, key })
    }

    /// The detached signature of `content`, as DER. It has the signing time, given in seconds since
    /// the Unix epoch, and the intermediate certificate: phones refuse a file without either.
    /// `None` if the time is after the year 9999, or the system has no random numbers.
    pub fn sign(&self, content: &[u8], now_s: u64) -> Option<Vec<u8>> {
        let attributes = signed_attributes(content, now_s).ok()?;
        let message = attributes.to_der().ok()?;
        let mut signature = vec![0; self.key.public().modulus_len()];
        self.key.sign(&RSA_PKCS1_SHA256, &SystemRandom::new(), &message, &mut signature).ok()?;
        self.encode(attributes, signature).ok()
    }

    fn encode(&self, attributes: Attributes, signature: Vec<u8>) -> der::Result<Vec<u8>> {
        let algorithm = |oid| AlgorithmIdentifierOwned { oid, parameters: Some(Any::null()) };
        let own = self.own.tbs_certificate();
        let signer = SignerInfo {
            version: CmsVersion::V1,
            sid: SignerIdentifier::IssuerAndSerialNumber(IssuerAndSerialNumber {
                issuer: own.issuer().clone(),
                serial_number: own.serial_number().clone(),
            }),
            digest_alg: algorithm(SHA_256),
            signed_attrs: Some(attributes),
            signature_algorithm: algorithm(RSA),
            signature: OctetString::new(signature)?,
            unsigned_attrs: None,
        };
        let chain = [self.own.clone(), self.intermediate.clone()];
        let chain = SetOfVec::from_iter(chain.map(CertificateChoices::Certificate))?;
        let signed = SignedData {
            version: CmsVersion::V1,
            digest_algorithms: SetOfVec::from_iter([algorithm(SHA_256)])?,
            encap_content_info: EncapsulatedContentInfo { econtent_type: DATA, econtent: None },
            certificates: Some(CertificateSet(chain)),
            crls: None,
            signer_infos: SignerInfos(SetOfVec::from_iter([signer])?),
        };
        ContentInfo { content_type: SIGNED_DATA, content: Any::encode_from(&signed)? }.to_der()
    }
}

fn read_rsa_key(files: &KeyFiles) -> Result<RsaKeyPair, TlsError> {
    let key = match read_key(&files.key) {
        Ok(PrivateKeyDer::Pkcs1(key)) => RsaKeyPair::from_der(key.secret_pkcs1_der()).ok(),
        Ok(PrivateKeyDer::Pkcs8(key)) => RsaKeyPair::from_pkcs8(key.secret_pkcs8_der()).ok(),
        Ok(_) | Err(TlsError::Content { .. }) => None,
        Err(error) => return Err(error),
    };
    let what = "an unencrypted RSA key of 2048 to 4096 bits";
    key.ok_or_else(|| TlsError::Content { path: files.key.clone(), what })
}

fn signed_attributes(content: &[u8], now_s: u64) -> der::Result<Attributes> {
    let digest = ring::digest::digest(&ring::digest::SHA256, content);
    let time = Time::from(DateTime::from_unix_duration(Duration::from_secs(now_s))?);
    let mut attributes = Attributes::new();
    for (oid, value) in [
        (CONTENT_TYPE, Any::encode_from(&DATA)?),
        (SIGNING_TIME, Any::encode_from(&time)?),
        (MESSAGE_DIGEST, Any::encode_from(&OctetString::new(digest.as_ref().to_vec())?)?),
    ] {
        attributes.insert(Attribute { oid, values: SetOfVec::from_iter([value])? })?;
    }
    Ok(attributes)
}
