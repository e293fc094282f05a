//! Ends a connection on which nothing arrives. It counts bytes, not replies, so a slow link that
//! still moves data stays open. A ping of HTTP/2 would wait behind that data, and time out.

use std::io;
use std::pin::Pin;
use std::task::{Context, Poll, ready};

use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};
use tokio::time::{Instant, Sleep, sleep};

use super::SILENCE_MAX;

/// A connection whose reads fail after [`SILENCE_MAX`] without data.
pub struct Watched<S> {
    stream: S,
    last_read: Instant,
    /// Moved only when it has elapsed, because a busy connection reads very often.
    timer: Pin<Box<Sleep>>,
}

impl<S> Watched<S> {
    pub fn new(stream: S) -> Self {
        Self { stream, last_read: Instant::now(), timer: Box::pin(sleep(SILENCE_MAX)) }
    }
}

impl<S: AsyncRead + Unpin> AsyncRead for Watched<S> {
    fn poll_read(
        mut self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        buffer: &mut ReadBuf<'_>,
    ) -> Poll<io::Result<()>> {
        if let Poll::Ready(result) = Pin::new(&mut self.stream).poll_read(cx, buffer) {
            self.last_read = Instant::now();
            return Poll::Ready(result);
        }
        loop {
            ready!(self.timer.as_mut().poll(cx));
            let deadline = self.last_read + SILENCE_MAX;
            if deadline <= Instant::now() {
                return Poll::Ready(Err(io::ErrorKind::TimedOut.into()));
            }
            self.timer.as_mut().reset(deadline);
        }
    }
}

impl<S: AsyncWrite + Unpin> AsyncWrite for Watched<S> {
    fn poll_write(
        mut self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        bytes: &[u8],
    ) -> Poll<io::Result<usize>> {
        Pin::new(&mut self.stream).poll_write(cx, bytes)
    }

    fn poll_flush(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.stream).poll_flush(cx)
    }

    fn poll_shutdown(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.stream).poll_shutdown(cx)
    }

    fn poll_write_vectored(
        mut self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        slices: &[io::IoSlice<'_>],
    ) -> Poll<io::Result<usize>> {
        Pin::new(&mut self.stream).poll_write_vectored(cx, slices)
    }

    fn is_write_vectored(&self) -> bool {
        self.stream.is_write_vectored()
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use tokio::io::{AsyncReadExt, AsyncWriteExt};

    use super::*;

    #[tokio::test(start_paused = true)]
    async fn a_trickle_keeps_a_connection_open_and_silence_ends_it() {
        const PAUSE: Duration = Duration::from_secs(4);
        let (near, mut far) = tokio::io::duplex(64);
        let begun = Instant::now();
        let trickle = async {
            for _ in 0..10 {
                sleep(PAUSE).await;
                far.write_all(b"x").await.unwrap();
            }
        };
        let mut near = Watched::new(near);
        let mut received = Vec::new();
        let ((), read) = tokio::join!(trickle, near.read_to_end(&mut received));
        assert_eq!((received.len(), read.unwrap_err().kind()), (10, io::ErrorKind::TimedOut));
        assert_eq!(begun.elapsed(), 10 * PAUSE + SILENCE_MAX);
    }
}
