//! Notices that the provider knows none of the payment methods that buyers enter, as happens if the
//! checkout has the publishable key of another account. Anybody can send a made-up method, so those
//! of one network count once, and a single authorization proves that the key is right.

use std::net::IpAddr;

use boxoffice_api::limits::connections::Block;
use boxoffice_ledger::time::{Millis, Timestamp};

use crate::problems::{Kind, Problem};

const NETWORKS_MIN: usize = 3;
/// How long an unknown method counts. A small shop has only a few buyers a day.
const COUNTS_FOR: Millis = Millis::from_mins(24 * 60);

/// The networks that have last sent an unknown method since the last authorization, oldest first.
#[derive(Default)]
pub struct UnknownMethods(Vec<(Block, Timestamp)>);

impl UnknownMethods {
    pub fn record(&mut self, from: IpAddr, now: Timestamp) {
        let [_, network] = Block::around(from);
        self.0.retain(|(known, _)| *known != network);
        self.0.push((network, now));
        self.0.drain(..self.0.len().saturating_sub(NETWORKS_MIN));
    }

    pub fn record_authorization(&mut self, at: Timestamp) {
        self.0.retain(|(_, failed_at)| *failed_at > at);
    }

    pub fn problem(&self, now: Timestamp) -> Option<Problem> {
        let recent = self.0.iter().filter(|(_, at)| now.since(*at).max(at.since(now)) < COUNTS_FOR);
        let cause = "the provider does not know the payment methods of buyers in several networks, \
                     and has authorized no payment since";
        (recent.count() >= NETWORKS_MIN).then(|| Kind::UnknownPaymentMethods.because(cause))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn at(hour: u64) -> Timestamp {
        Timestamp(hour * 3_600_000_000)
    }

    #[test]
    fn three_networks_within_a_day_are_a_problem_until_an_authorization() {
        let mut methods = UnknownMethods::default();
        (0..=255).for_each(|host| methods.record([192, 0, 2, host].into(), at(1)));
        methods.record([10, 0, 1, 1].into(), at(2));
        assert_eq!(methods.problem(at(2)), None);

        methods.record([10, 0, 2, 1].into(), at(3));
        methods.record_authorization(at(0));
        assert!(methods.problem(at(24)).is_some() && methods.problem(at(25)).is_none());
        methods.record_authorization(at(4));
        assert_eq!(methods.problem(at(4)), None);
    }
}
