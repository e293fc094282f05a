//! The HTTP client of a bucket, for which only silence is a timeout. The timeouts of `object_store`
//! and `reqwest` include the time of an upload, so they fail every large object on a slow link.

use std::convert::Infallible;
use std::io;
use std::time::Duration;

use futures::stream;
use http_body_util::BodyExt;
use object_store::ClientOptions;
use object_store::client::{
    HttpClient, HttpConnector, HttpError, HttpErrorKind, HttpRequest, HttpResponse,
    HttpResponseBody, HttpService,
};
use reqwest::header::CONTENT_LENGTH;
use tokio::sync::watch;
use tokio::time::timeout;

/// A request fails if no data has moved in either direction for this long.
const SILENCE_MAX: Duration = Duration::from_secs(60);
const CONNECT_TIMEOUT: Duration = Duration::from_secs(10);
/// An upload is handed to the connection in pieces of this size, which shows its progress.
const PIECE_BYTES: usize = 16 * 1024;

#[derive(Clone, Debug)]
pub struct Transport(reqwest::Client);

impl Transport {
    pub fn new(allows_http: bool) -> reqwest::Result<Self> {
        let client = reqwest::Client::builder().connect_timeout(CONNECT_TIMEOUT).http1_only();
        client.https_only(!allows_http).build().map(Self)
    }
}

impl HttpConnector for Transport {
    fn connect(&self, _: &ClientOptions) -> object_store::Result<HttpClient> {
        Ok(HttpClient::new(self.clone()))
    }
}

#[async_trait::async_trait]
impl HttpService for Transport {
    async fn call(&self, request: HttpRequest) -> Result<HttpResponse, HttpError> {
        let (head, body) = request.into_parts();
        let body = body.collect().await?.to_bytes();
        let mut request = self.0.request(head.method, head.uri.to_string()).headers(head.headers);
        let (progress, mut moved) = watch::channel(());
        if !body.is_empty() {
            let length = body.len();
            let progress = progress.clone();
            let pieces = (0..length).step_by(PIECE_BYTES).map(move |start| {
                progress.send_replace(());
                Ok::<_, Infallible>(body.slice(start..length.min(start + PIECE_BYTES)))
            });
            // `headers` replaces a length that the request has already.
            request = request
                .headers([(CONTENT_LENGTH, length.into())].into_iter().collect())
                .body(reqwest::Body::wrap_stream(stream::iter(pieces)));
        }

        let silence = async { while timeout(SILENCE_MAX, moved.changed()).await.is_ok() {} };
        let received = tokio::select! {
            biased;
            received = request.send() => received.map_err(failed)?,
            () = silence => return Err(HttpError::new(HttpErrorKind::Timeout, silent())),
        };
        let (status, headers) = (received.status(), received.headers().clone());
        let mut response = HttpResponse::new(download(received));
        (*response.status_mut(), *response.headers_mut()) = (status, headers);
        Ok(response)
    }
}

fn download(response: reqwest::Response) -> HttpResponseBody {
    let pieces = stream::try_unfold(response, |mut response| async move {
        let piece = timeout(SILENCE_MAX, response.chunk()).await.map_err(|_elapsed| silent())?;
        let piece = piece.map_err(|error| io::Error::other(error.without_url()))?;
        Ok::<_, io::Error>(piece.map(|piece| (piece, response)))
    });
    let interrupted = |error| HttpError::new(HttpErrorKind::Interrupted, error);
    HttpResponseBody::new(reqwest::Body::wrap_stream(pieces).map_err(interrupted))
}

fn silent() -> io::Error {
    let seconds = SILENCE_MAX.as_secs();
    io::Error::new(io::ErrorKind::TimedOut, format!("the bucket was silent for {seconds} s"))
}

/// `object_store` repeats requests that fail with either kind.
fn failed(error: reqwest::Error) -> HttpError {
    let kind = if error.is_connect() { HttpErrorKind::Connect } else { HttpErrorKind::Request };
    HttpError::new(kind, error.without_url())
}
