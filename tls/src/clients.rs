//! TLS for connections from clients. Only the server has a certificate.

use std::io;
use std::sync::Arc;

use rustls::ServerConfig;
use rustls::version::TLS13;
use tokio::net::TcpStream;
use tokio_rustls::TlsAcceptor;

use crate::certificate::Certificate;
use crate::files::{KeyFiles, read_certificates, read_key};
use crate::live::Live;
use crate::stream::Stream;
use crate::{TlsError, provider};

/// The ALPN name of the HTTP version that is served.
const HTTP: &[u8] = b"http/1.1";

/// Accepts TLS connections from clients. The certificate is reloaded when its files change.
pub struct Clients {
    live: Live<Loaded>,
}

struct Loaded {
    server: Arc<ServerConfig>,
    own: Certificate,
}

impl Clients {
    /// Loads the certificate.
    ///
    /// # Errors
    /// When files are missing, have the wrong content or do not belong together. An expired
    /// certificate is not an error: [`Clients::certificate`] shows its validity.
    pub fn open(files: KeyFiles) -> Result<Self, TlsError> {
        let paths = vec![files.certificate.clone(), files.key.clone()];
        Ok(Self { live: Live::open(paths, move || make(&files))? })
    }

    /// The certificate that is in use.
    pub fn certificate(&self) -> Certificate {
        self.live.get().own.clone()
    }

    /// Performs the handshake. The caller has to set a timeout.
    ///
    /// # Errors
    /// When the handshake fails or the client disconnects.
    pub async fn accept(&self, stream: TcpStream) -> io::Result<Stream> {
        let server = self.live.get().server.clone();
        let stream = TlsAcceptor::from(server).accept(stream).await?;
        Ok(Stream::Tls(Box::new(stream.into())))
    }
}

fn make(files: &KeyFiles) -> Result<Loaded, TlsError> {
    let chain = read_certificates(&files.certificate)?;
    let key = read_key(&files.key)?;
    let own = Certificate::read(&chain[0])?;
    let unfit = |error: rustls::Error| {
        TlsError::Unfit(format!("{}: {}", files.certificate.display(), explain(&error)))
    };
    let builder = ServerConfig::builder_with_provider(provider())
        .with_protocol_versions(&[&TLS13])
        .map_err(unfit)?;
    let mut server = builder.with_no_client_auth().with_single_cert(chain, key).map_err(unfit)?;
    server.alpn_protocols = vec![HTTP.to_vec()];
    Ok(Loaded { server: Arc::new(server), own })
}

/// Describes an error of rustls.
pub(crate) fn explain(error: &rustls::Error) -> String {
    match error {
        rustls::Error::InconsistentKeys(_) => {
            "the private key does not match the certificate".to_owned()
        }
        rustls::Error::InvalidCertificate(
            rustls::CertificateError::UnknownIssuer | rustls::CertificateError::BadSignature,
        ) => "it is not signed by the CA".to_owned(),
        other => other.to_string(),
    }
}
