//! When to give up an e-mail that the mail server refuses.

use std::time::Duration;

use tokio::time::Instant;

use super::{Refusal, SendError};

/// A quota or a wrong setting can be corrected within this time, even over a weekend.
const GIVE_UP_AFTER: Duration = Duration::from_secs(3 * 24 * 3600);

/// The failed tries of one e-mail on this node. A restart forgets them, which only adds tries.
#[derive(Debug, Default)]
pub struct Refusals {
    /// The sum of the times between two refusals in a row. So outages do not count.
    refused_for: Duration,
    /// The last try, if it was refused.
    last: Option<(Instant, Refusal)>,
}

impl Refusals {
    /// Records a failed try. Returns whether the e-mail is given up.
    pub fn record(&mut self, error: &SendError) -> bool {
        let before = self.last.take();
        let SendError::Refused(_, refusal) = error else { return false };
        self.refused_for += before.map_or(Duration::ZERO, |(at, _)| at.elapsed());
        self.last = Some((Instant::now(), *refusal));
        *refusal == Refusal::Undeliverable || self.refused_for >= GIVE_UP_AFTER
    }

    pub fn last(&self) -> Option<Refusal> {
        self.last.map(|(_, refusal)| refusal)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test(start_paused = true)]
    async fn an_email_is_given_up_after_three_days_of_refusals_but_never_for_an_outage() {
        let refused = |refusal| SendError::Refused(String::new(), refusal);
        assert!(Refusals::default().record(&refused(Refusal::Undeliverable)));
        // One try a day.
        let mut tries = Refusals::default();
        for (day, kind) in "rr-----rrR".chars().enumerate() {
            let error = match kind {
                '-' => SendError::Unavailable(String::new()),
                _ => refused(Refusal::Ours),
            };
            assert_eq!(tries.record(&error), kind == 'R', "day {day}");
            tokio::time::advance(GIVE_UP_AFTER / 3).await;
        }
    }
}
