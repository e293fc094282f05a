//! A watched seat map, over server-sent events or a WebSocket, from the start or from a known
//! revision.

use std::time::Duration;

use anyhow::{Context, bail, ensure};
use futures::{SinkExt, StreamExt};
use serde_json::{Value, json};
use tokio_tungstenite::tungstenite::Message;
use tokio_tungstenite::{MaybeTlsStream, WebSocketStream};

use super::seat::unpack;

/// The timeout of a connection.
const CONNECT: Duration = Duration::from_secs(2);

/// A client's copy of a map.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct MapCopy {
    /// Its revision; 0 = no copy yet.
    pub rev: u64,
    /// The states of all seats.
    pub states: Vec<u64>,
}

/// The effect of a message on the copy.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Effect {
    /// It was applied.
    Up,
    /// The node is behind the copy. The client tries another node.
    Behind,
    /// It does not follow the copy: a message is missing.
    Gap,
    /// The client has to start over.
    Resync,
    /// The node shuts down.
    Bye,
}

impl MapCopy {
    /// Applies a message.
    ///
    /// # Errors
    /// When it is not valid.
    pub fn take(&mut self, message: &Value) -> anyhow::Result<Effect> {
        match message["type"].as_str() {
            Some("snapshot") => {
                let rev = message["rev"].as_u64().context("a snapshot without a revision")?;
                if rev < self.rev {
                    return Ok(Effect::Behind);
                }
                let count =
                    message["seats"].as_u64().context("a snapshot without a number of seats")?;
                let states = unpack(message["state"].as_str().unwrap_or_default(), count)
                    .context("a snapshot without valid states")?;
                *self = Self { rev, states };
                Ok(Effect::Up)
            }
            Some("delta") => {
                let prev = message["prev"].as_u64();
                let rev = message["rev"].as_u64().context("a delta without a revision")?;
                if prev != Some(self.rev) || rev < self.rev {
                    return Ok(Effect::Gap);
                }
                for change in message["set"].as_array().into_iter().flatten() {
                    let seat = change[0]
                        .as_u64()
                        .and_then(|seat| self.states.get_mut(seat as usize))
                        .context("a delta with an unknown seat")?;
                    *seat = change[1].as_u64().context("a delta with a seat without a state")?;
                }
                self.rev = rev;
                Ok(Effect::Up)
            }
            Some("resync") => Ok(Effect::Resync),
            Some("bye") => Ok(Effect::Bye),
            other => bail!("a message of type {other:?}"),
        }
    }
}

/// An open connection.
pub enum Frames {
    /// Server-sent events, and the received part of the next one.
    Stream(Box<reqwest::Response>, String),
    /// A WebSocket.
    Socket(Box<WebSocketStream<MaybeTlsStream<tokio::net::TcpStream>>>),
}

impl Frames {
    /// Watches an event at this node, from a revision or from the start.
    ///
    /// # Errors
    /// When the connection fails.
    pub async fn open(
        base: &str,
        event: &str,
        since: u64,
        by_socket: bool,
    ) -> anyhow::Result<Self> {
        let opening = async {
            if !by_socket {
                let client = crate::client::builder().build()?;
                let mut asked = client.get(format!("{base}/event/{event}/seat/stream"));
                if since > 0 {
                    asked = asked.header("Last-Event-ID", since.to_string());
                }
                let response = asked.send().await?;
                ensure!(response.status() == 200, "{}", response.status());
                return Ok(Self::Stream(Box::new(response), String::new()));
            }
            let url = format!("{}/event/{event}/seat/live", base.replacen("http", "ws", 1));
            let (mut socket, _) = tokio_tungstenite::connect_async(url).await?;
            let wanted = if since > 0 {
                json!({"type": "subscribe", "since": since})
            } else {
                json!({"type": "subscribe"})
            };
            socket.send(Message::text(wanted.to_string())).await?;
            Ok(Self::Socket(Box::new(socket)))
        };
        tokio::time::timeout(CONNECT, opening).await.context("the connection timed out")?
    }

    /// The next message.
    ///
    /// # Errors
    /// When the connection is closed or a message is not valid.
    pub async fn next(&mut self) -> anyhow::Result<Value> {
        match self {
            Self::Stream(response, rest) => loop {
                // An event ends with an empty line. Comments keep the connection alive.
                while let Some((event, after)) = rest.split_once("\n\n") {
                    let data = event
                        .lines()
                        .find_map(|line| line.strip_prefix("data:"))
                        .map(|text| serde_json::from_str(text.trim()));
                    let kind = event
                        .lines()
                        .find_map(|line| line.strip_prefix("event:"))
                        .map(|kind| kind.trim().to_owned());
                    *rest = after.to_owned();
                    if let Some(data) = data {
                        let mut data: Value = data?;
                        if data["type"].is_null() {
                            data["type"] = kind.into();
                        }
                        return Ok(data);
                    }
                }
                let chunk = response.chunk().await?.context("the stream ended")?;
                rest.push_str(std::str::from_utf8(&chunk)?);
            },
            Self::Socket(socket) => loop {
                match socket.next().await.context("the socket ended")?? {
                    Message::Text(text) => return Ok(serde_json::from_str(&text)?),
                    Message::Close(frame) => bail!("closed: {frame:?}"),
                    _ => {}
                }
            },
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn known() -> MapCopy {
        MapCopy { rev: 7, states: vec![0, 1, 2, 0] }
    }

    #[test]
    fn messages_are_applied_in_order_only() {
        let mut map = MapCopy::default();
        // Four seats, two bits each, lowest bits first.
        let snapshot = json!({"type": "snapshot", "rev": 7, "seats": 4, "state": "JA=="});
        assert_eq!((map.take(&snapshot).unwrap(), &map), (Effect::Up, &known()));

        let delta = |prev: u64, rev: u64| {
            json!({
                "type": "delta",
                "prev": prev,
                "rev": rev,
                "set": [[0, 2]],
            })
        };
        assert_eq!(map.take(&delta(8, 9)).unwrap(), Effect::Gap);
        assert_eq!(map, known());
        assert_eq!(map.take(&delta(7, 9)).unwrap(), Effect::Up);
        assert_eq!(map, MapCopy { rev: 9, states: vec![2, 1, 2, 0] });
        assert_eq!(map.take(&snapshot).unwrap(), Effect::Behind);
        assert_eq!(map.take(&json!({"type": "resync"})).unwrap(), Effect::Resync);
        assert!(
            map.take(&json!({"type": "delta", "prev": 9, "rev": 10, "set": [[4, 1]]})).is_err()
        );
    }
}
