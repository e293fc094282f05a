//! Lets one large body be worked on at a time. Parsed, a seating plan takes about twenty times the
//! memory of its file.

use std::time::Duration;

use tokio::sync::{Semaphore, SemaphorePermit};

use crate::http::error::{Code, HttpProblem};

/// The smallest body that waits for its turn.
const LARGE_BYTES: usize = 1024 * 1024;
const WAIT_MAX: Duration = Duration::from_secs(20);

pub struct Uploads(Semaphore);

impl Default for Uploads {
    fn default() -> Self {
        Self(Semaphore::new(1))
    }
}

impl Uploads {
    pub fn is_large(body: &[u8]) -> bool {
        body.len() >= LARGE_BYTES
    }

    /// Waits until no other large body is worked on, in the order of arrival.
    ///
    /// # Errors
    /// 503 if that takes too long.
    pub async fn turn(&self) -> Result<SemaphorePermit<'_>, HttpProblem> {
        let waited = tokio::time::timeout(WAIT_MAX, self.0.acquire()).await;
        waited.ok().and_then(Result::ok).ok_or_else(|| {
            HttpProblem::new(Code::Overloaded, "This node is busy with other large uploads.")
                .after_ms(5_000)
        })
    }
}

#[cfg(test)]
mod tests {
    use futures::FutureExt;

    use super::*;

    #[tokio::test(start_paused = true)]
    async fn a_second_upload_waits_for_the_first_but_not_for_ever() {
        let uploads = Uploads::default();
        let first = uploads.turn().await.unwrap();
        assert_eq!(uploads.turn().await.unwrap_err().code, Code::Overloaded);

        let mut second = Box::pin(uploads.turn());
        assert!(second.as_mut().now_or_never().is_none());
        drop(first);
        assert!(second.await.is_ok());
    }
}
