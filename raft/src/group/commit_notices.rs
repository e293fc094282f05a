//! Lets the notice of a commit travel with the next entries. openraft sends each follower an empty
//! append as soon as an entry is committed, which doubles the messages of a busy group.

use std::time::Duration;

use futures::{Stream, StreamExt, stream};
use openraft::raft::AppendEntriesRequest;
use tokio::time::{Instant, timeout_at};

use crate::types::Config;

/// How long a notice waits for entries. Followers apply the last entry this much later.
const NOTICE_DELAY: Duration = Duration::from_millis(2);

type Append = AppendEntriesRequest<Config>;

/// The appends of one replication stream, without the empty ones that another follows soon. That
/// one starts at the same entry, and reports the same commit or a later one. The first append is
/// never delayed, because it may be a heartbeat, or a probe of the follower's log.
pub fn merged(appends: impl Stream<Item = Append> + Unpin) -> impl Stream<Item = Append> {
    stream::unfold((appends.fuse(), true), |(mut appends, is_first)| async move {
        let mut append = appends.next().await?;
        let until = Instant::now() + NOTICE_DELAY;
        while append.entries.is_empty()
            && !is_first
            && let Ok(Some(next)) = timeout_at(until, appends.next()).await
        {
            append = next;
        }
        Some((append, (appends, false)))
    })
}
