//! Sends one try of a request. A large body may take as long as it keeps leaving, and the time for
//! the response starts after its last byte.

use std::convert::Infallible;
use std::pin::pin;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use futures::stream;
use http_body_util::StreamBody;
use hyper::body::Frame;
use reqwest::{Body, RequestBuilder};
use tokio::sync::Notify;
use tokio::time::timeout;

use super::{ClientError, Received, receive};
use crate::endpoint::{BODY_BYTES_MAX, UPLOAD_WORK_MAX};

/// The bytes that are handed to the connection at a time.
const PIECE_BYTES: usize = 16 * 1024;

/// The response, or else why there is none: `None` if an upload has stalled.
type Tried = Result<Result<Received, ClientError>, Option<reqwest::Error>>;

pub async fn send(request: RequestBuilder) -> Tried {
    Ok(receive(request.send().await?).await)
}

pub async fn send_body(request: RequestBuilder, body: Bytes) -> Tried {
    if body.len() <= BODY_BYTES_MAX {
        return send(request.body(body)).await;
    }
    let progress = Arc::new(Notify::new());
    let request = request.header("Content-Length", body.len());
    let request = request.timeout(Duration::from_secs(u32::MAX.into()));
    let sending = send(request.body(in_pieces(body, Arc::clone(&progress))));
    unless_stalled(sending, &progress).await.unwrap_or(Err(None))
}

fn in_pieces(body: Bytes, progress: Arc<Notify>) -> Body {
    let pieces = (0..body.len()).step_by(PIECE_BYTES).map(move |start| {
        progress.notify_one();
        let piece = body.slice(start..body.len().min(start + PIECE_BYTES));
        Ok::<_, Infallible>(Frame::data(piece))
    });
    Body::wrap(StreamBody::new(stream::iter(pieces)))
}

async fn unless_stalled<T>(sending: impl Future<Output = T>, progress: &Notify) -> Option<T> {
    let mut sending = pin!(sending);
    loop {
        tokio::select! {
            sent = &mut sending => return Some(sent),
            moved = timeout(UPLOAD_WORK_MAX, progress.notified()) => moved.ok()?,
        }
    }
}

#[cfg(test)]
mod tests {
    use http_body_util::BodyExt;

    use super::*;

    #[tokio::test(start_paused = true)]
    async fn an_upload_is_given_up_only_when_it_stalls() {
        let file = Bytes::from_iter((0..=255).cycle().take(1_000_000));
        for (pause, expected) in [(UPLOAD_WORK_MAX / 2, Some(&file)), (UPLOAD_WORK_MAX * 2, None)] {
            let progress = Arc::new(Notify::new());
            let mut body = in_pieces(file.clone(), Arc::clone(&progress));
            let connection = async {
                let mut sent = Vec::new();
                while let Some(frame) = body.frame().await {
                    sent.extend(frame.unwrap().into_data().unwrap());
                    tokio::time::sleep(pause).await;
                }
                Bytes::from(sent)
            };
            assert!(unless_stalled(connection, &progress).await.as_ref() == expected);
        }
    }
}
