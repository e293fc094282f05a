//! The public record of a queue: its state, its draw, everyone who entered, and the join list. With
//! it, everyone can recompute the order in which people entered.

mod signed;
mod verify;

use std::time::{Duration, Instant};

use boxoffice_ledger::ids::PersonId;
use boxoffice_ledger::model::merkle::{Hash, TILE};
use boxoffice_ledger::model::queue::drand::Signature;
use boxoffice_ledger::model::queue::unpack;
use boxoffice_ledger::time::Timestamp;
use bytes::Bytes;
use futures::{StreamExt, stream};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Deserializer};
use tokio::time::sleep;

use super::booking::percent;
use super::types::List;
use super::{Client, ClientError};
pub use crate::backend::{QueueCloseTime, QueueClosing, QueueEntry};
use crate::wire::{Rfc3339, as_position, as_text, as_time};
pub use signed::{QueueKeys, Saved, SignatureError};
pub use verify::{OwnPlace, QueueAudit};

/// How long a part of a long download is requested again after a failure.
const TIMEOUT: Duration = Duration::from_secs(120);

/// The pause before that.
const PAUSE: Duration = Duration::from_secs(1);

/// Tiles of the join list that are downloaded at a time. Each has 1 MiB.
const TILES: usize = 4;

/// Nodes and caches that are behind the others catch up within this number of seconds.
const BEHIND_S: usize = 30;

/// The state of a queue, as it was published at some time.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
pub struct PublishedQueue {
    /// Whether the state says that the list of early joins is closed. A paused or drained queue
    /// does not say.
    #[serde(rename = "state", deserialize_with = "is_closed")]
    pub is_closed: bool,
    /// When early joining ends.
    #[serde(with = "as_time")]
    pub closes_at: Timestamp,
    /// The length of the join list.
    pub count: u64,
    /// The people in it who joined early.
    pub early: u64,
    /// The root of the tree over the join list.
    #[serde(with = "as_text")]
    pub root: Hash,
    /// People with a lower position may enter.
    #[serde(with = "as_position")]
    pub threshold: u64,
    /// Rises when the cluster is restored from a backup.
    pub incarnation: u64,
    #[serde(with = "as_time")]
    pub as_of: Timestamp,
}

/// The terms and the draw of a queue, as they were published at some time.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
pub struct QueueDraw {
    #[serde(flatten)]
    pub terms: PromisedTerms,
    /// When early joining ends.
    #[serde(with = "as_time")]
    pub closes_at: Timestamp,
    /// The hash of the secret, which is published before the secret.
    #[serde(with = "as_text")]
    pub commitment: Hash,
    /// Every end of early joining that was announced, oldest first.
    pub closes: Vec<QueueCloseTime>,
    /// Rises when the cluster is restored from a backup.
    pub incarnation: u64,
    /// `None` until early joining has ended.
    pub closing: Option<QueueClosing>,
    /// `None` until the draw has taken place, and if nobody joined early.
    pub draw: Option<QueueDrawResult>,
}

/// The terms that never change. Staff can change `active_max` and `rate_max` at any time, so those
/// are not among them.
#[derive(Clone, Debug, Default, PartialEq, Eq, Deserialize)]
pub struct PromisedTerms {
    pub identities: Vec<String>,
    pub opened_before: Option<Rfc3339>,
    pub session_s: u64,
    pub spread_s: u64,
    /// The name of the public beacon, if the draw has one.
    pub beacon: Option<String>,
}

/// The result of a draw.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
pub struct QueueDrawResult {
    #[serde(with = "as_text")]
    pub secret: Hash,
    /// The value of the beacon, if the draw has one.
    pub beacon_value: Option<String>,
    /// The signature whose hash is that value.
    #[serde(default, deserialize_with = "signature")]
    pub beacon_signature: Option<Signature>,
    /// The number of different people who joined early.
    pub distinct: u64,
    #[serde(with = "as_text")]
    pub seed: Hash,
}

/// Everything that a queue publishes, to be checked with [`QueueRecord::verify`]. The signatures of
/// its states and terms are checked.
#[derive(Clone, Debug)]
pub struct QueueRecord {
    /// The latest state.
    pub state: PublishedQueue,
    /// Earlier states and terms that somebody saved.
    pub saved: Vec<Saved>,
    /// The public key that signed `draw`, in base64url.
    pub key: String,
    pub draw: QueueDraw,
    /// Everyone who entered, in order.
    pub entries: Vec<QueueEntry>,
    /// The join list.
    pub people: Vec<PersonId>,
}

impl PublishedQueue {
    /// Whether this state is at least as new as everything else that is known about the queue.
    fn is_latest(&self, saved: &[Saved], draw: &QueueDraw, entries: &[QueueEntry]) -> bool {
        let early = draw.closing.map_or(0, |closing| closing.early);
        let last = entries.last().map_or((0, 0), |last| (last.joined, last.threshold));
        // A restore from a backup can make the list shorter.
        let saved = saved
            .iter()
            .filter_map(Saved::state)
            .filter(|saved| saved.incarnation == self.incarnation);
        let saved = saved.map(|saved| (saved.count, saved.threshold));
        self.count >= early
            && saved
                .chain([last])
                .all(|(count, threshold)| self.count >= count && self.threshold >= threshold)
    }
}

impl Client {
    /// The keys with which the cluster signs.
    pub async fn queue_keys(&self) -> Result<QueueKeys, ClientError> {
        read(&self.get_bytes("/.well-known/jwks.json").await?)
    }

    /// Downloads the record of a queue: 16 bytes for each person who joined, and a request for
    /// every 100 people who entered. A failed request is repeated for two minutes, so a failover or
    /// a short loss of the connection does not end the download. `progress` is called with the
    /// number of people in the join list that have arrived, and of all.
    ///
    /// # Errors
    /// `not_found` if the event has no queue, and [`ClientError::Response`] for a wrong signature,
    /// among others; see [`ClientError`].
    pub async fn queue_record(
        &self,
        event: &str,
        keys: &QueueKeys,
        saved: Vec<Saved>,
        progress: impl Fn(u64, u64),
    ) -> Result<QueueRecord, ClientError> {
        let path = format!("/event/{}/queue", percent(event));
        let unsigned =
            |error| ClientError::Response(format!("the published record of the queue {error}"));
        let read_state = |text: Bytes| {
            keys.read::<PublishedQueue>("queue", event, &text)
                .map(|(state, _)| state)
                .map_err(unsigned)
        };
        let mut state = read_state(self.get_bytes(&path).await?)?;
        let entries = self.queue_entries(&path).await?;
        let draw = self.part(&format!("{path}/draw?consistency=linearizable")).await?;
        let (draw, key) = keys.read::<QueueDraw>("queue_draw", event, &draw).map_err(unsigned)?;
        for _ in 0..BEHIND_S {
            if state.is_latest(&saved, &draw, &entries) {
                break;
            }
            sleep(PAUSE).await;
            state = read_state(self.part(&path).await?)?;
        }
        let people = self.join_list(&path, state.count, progress).await?;
        Ok(QueueRecord { state, saved, key: key.to_owned(), draw, entries, people })
    }

    async fn queue_entries(&self, path: &str) -> Result<Vec<QueueEntry>, ClientError> {
        let path = format!("{path}/entry?limit=100");
        let mut all = Vec::new();
        let mut next = path.clone();
        loop {
            let page: List<QueueEntry> = read(&self.part(&next).await?)?;
            all.extend(page.data);
            let Some(cursor) = page.next_cursor else { return Ok(all) };
            next = format!("{path}&cursor={cursor}");
        }
    }

    /// The first `count` people of the join list.
    async fn join_list(
        &self,
        path: &str,
        count: u64,
        progress: impl Fn(u64, u64),
    ) -> Result<Vec<PersonId>, ClientError> {
        let mut people: Vec<PersonId> = Vec::new();
        let too_long = |_| {
            ClientError::Response(format!(
                "a join list with {count} people, which does not fit into memory"
            ))
        };
        people.try_reserve_exact(count as usize).map_err(too_long)?;
        let tiles = (0..count.div_ceil(TILE))
            .map(|tile| self.tile(path, tile, TILE.min(count - tile * TILE)));
        let mut tiles = stream::iter(tiles).buffered(TILES);
        while let Some(tile) = tiles.next().await {
            people.append(&mut tile?);
            progress(people.len() as u64, count);
        }
        Ok(people)
    }

    /// The first `count` people of a tile.
    async fn tile(&self, path: &str, tile: u64, count: u64) -> Result<Vec<PersonId>, ClientError> {
        let path = format!("{path}/tile/{tile}");
        let begun = Instant::now();
        loop {
            let mut people = unpack(&self.part(&path).await?).unwrap_or_default();
            if people.len() as u64 >= count {
                people.truncate(count as usize);
                return Ok(people);
            }
            if begun.elapsed() > TIMEOUT {
                return Err(ClientError::Response(format!(
                    "tile {tile} has {} people instead of {count}",
                    people.len()
                )));
            }
            // The node is behind the one that sent the state.
            sleep(PAUSE).await;
        }
    }

    /// A part of a long download.
    async fn part(&self, path: &str) -> Result<Bytes, ClientError> {
        let begun = Instant::now();
        loop {
            match self.get_bytes(path).await {
                Err(error) if error.is_worth_another_try() && begun.elapsed() < TIMEOUT => {
                    sleep(PAUSE).await
                }
                settled => return settled,
            }
        }
    }
}

fn read<T: DeserializeOwned>(bytes: &[u8]) -> Result<T, ClientError> {
    serde_json::from_slice(bytes).map_err(|error| ClientError::Response(error.to_string()))
}

fn signature<'de, D: Deserializer<'de>>(from: D) -> Result<Option<Signature>, D::Error> {
    as_text::deserialize(from).map(Some)
}

fn is_closed<'de, D: Deserializer<'de>>(from: D) -> Result<bool, D::Error> {
    String::deserialize(from).map(|state| matches!(state.as_str(), "drawing" | "ready" | "open"))
}
