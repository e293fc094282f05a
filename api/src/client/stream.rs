//! Server-sent events.

use serde_json::Value;

use super::{Client, ClientError, read};

/// A stream of events. It ends when the node or the client closes it.
pub struct Events {
    response: reqwest::Response,
    received: Vec<u8>,
}

impl Client {
    /// Opens a stream of events at the first endpoint that can be reached.
    pub async fn follow(&self, path: &str) -> Result<Events, ClientError> {
        self.with_optional_token(async |client| client.open_stream(path).await).await
    }

    async fn open_stream(&self, path: &str) -> Result<Events, ClientError> {
        let mut last = ClientError::Unavailable("no endpoint responded".into());
        for endpoint in &self.endpoints {
            // A stream can stay open for any time, so it has no timeout.
            let mut request = self
                .http
                .get(format!("{endpoint}{path}"))
                .timeout(std::time::Duration::from_secs(u64::from(u32::MAX)));
            request = request.header("Accept", "text/event-stream");
            if let Some(token) = &self.token {
                request = request.bearer_auth(token);
            }
            match request.send().await {
                Ok(response) if response.status().is_success() => {
                    return Ok(Events { response, received: Vec::new() });
                }
                Ok(response) => match read(response).await {
                    Err(error) => return Err(error),
                    Ok(_) => last = ClientError::Response("neither events nor an error".into()),
                },
                Err(error) => last = ClientError::Unavailable(error.to_string()),
            }
        }
        Err(last)
    }
}

impl Events {
    /// The data of the next event. `None` if the node closed the stream.
    pub async fn next(&mut self) -> Result<Option<Value>, ClientError> {
        loop {
            while let Some(end) = self.received.windows(2).position(|pair| pair == b"\n\n") {
                let event: Vec<u8> = self.received.drain(..end + 2).collect();
                let text = String::from_utf8_lossy(&event);
                let data: Vec<&str> = text
                    .lines()
                    .filter_map(|line| line.strip_prefix("data:"))
                    .map(str::trim_start)
                    .collect();
                if !data.is_empty() {
                    return serde_json::from_str(&data.join("\n"))
                        .map(Some)
                        .map_err(|error| ClientError::Response(error.to_string()));
                }
            }
            match self.response.chunk().await {
                Ok(Some(chunk)) => self.received.extend_from_slice(&chunk),
                Ok(None) => return Ok(None),
                Err(error) => return Err(ClientError::Unavailable(error.to_string())),
            }
        }
    }
}
