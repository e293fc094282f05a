//! Sends and receives CSV files.

use std::time::{Duration, Instant};

use bytes::Bytes;
use reqwest::Method;
use serde_json::Value;
use tokio::time::timeout;

use super::{Client, ClientError, RESPONSE_MAX, TRIES, read};
use crate::endpoint::UPLOAD_WORK_MAX;

/// Longest transfer of a file that keeps arriving.
const DOWNLOAD_TIME_MAX: Duration = Duration::from_secs(24 * 3600);

/// A file that is being received.
pub struct Download {
    response: reqwest::Response,
}

impl Client {
    /// Posts a CSV file to a route that is harmless to repeat.
    pub async fn post_csv(&self, path: &str, file: &[u8]) -> Result<Value, ClientError> {
        let patient = Self { response_max: UPLOAD_WORK_MAX, ..self.clone() };
        let body = Some(("text/csv", file.to_vec()));
        patient.send(Method::POST, path, body, None).await?.json()
    }

    /// Starts to read a path as CSV. It retries only until the response begins.
    pub async fn download_csv(&self, path: &str) -> Result<Download, ClientError> {
        let begun = Instant::now();
        let mut tries = 0;
        loop {
            let endpoint = &self.endpoints[tries % self.endpoints.len()];
            let error = match self.open_download(&format!("{endpoint}{path}")).await {
                Ok(download) => return Ok(download),
                Err(error) => error,
            };
            tries += 1;
            let is_last = tries >= TRIES && begun.elapsed() >= self.retry_for;
            if is_last || !error.is_worth_another_try() {
                return Err(if self.token.is_none() { error.with_token_advice() } else { error });
            }
            tokio::time::sleep(self.pause).await;
        }
    }

    async fn open_download(&self, url: &str) -> Result<Download, ClientError> {
        let mut request =
            self.http.get(url).timeout(DOWNLOAD_TIME_MAX).header("Accept", "text/csv");
        if let Some(token) = &self.token {
            request = request.bearer_auth(token);
        }
        let response = in_time(request.send()).await?;
        if response.status().is_success() {
            return Ok(Download { response });
        }
        read(response).await?;
        Err(ClientError::Response("neither a file nor an error".into()))
    }
}

impl Download {
    /// The next bytes; `None` at the end of the file.
    ///
    /// # Errors
    /// If the node aborts the file, or sends nothing for a minute.
    pub async fn next_bytes(&mut self) -> Result<Option<Bytes>, ClientError> {
        in_time(self.response.chunk()).await
    }
}

async fn in_time<T>(step: impl Future<Output = reqwest::Result<T>>) -> Result<T, ClientError> {
    match timeout(RESPONSE_MAX, step).await {
        Ok(result) => result.map_err(|error| ClientError::Unavailable(error.to_string())),
        Err(_) => Err(ClientError::Unavailable("the node has stopped responding".into())),
    }
}
