//! What a check without contradictions proves, and what it does not. `docs/queue.md` must say the
//! same.

use boxoffice_api::client::{QueueAudit, QueueClosing, QueueDraw};
use boxoffice_ledger::model::queue::drand;

use crate::terminal::output::format_time;

/// What no record can prove.
const NEVER_PROVED: [&str; 4] = [
    "That every id is another person, and that the operator invented none. That depends on the \
     proofs of identity.",
    "That nobody was left out. Only they can notice it, with --pass.",
    "That the record of entries is complete, or that a move, a bypass or a voided place was \
     justified. Entries are not signed.",
    "That all seats were sold to people from the queue, and none were held back.",
];

#[derive(Debug, Default)]
pub struct Meaning {
    pub proves: Vec<String>,
    /// What the reader must compare with what they know from elsewhere.
    pub compare: Vec<String>,
    pub does_not_prove: Vec<String>,
}

impl Meaning {
    /// `key` signed the terms. `is_drand` is false if the beacon's signature was checked with a
    /// test key.
    pub fn new(draw: &QueueDraw, audit: &QueueAudit, key: &str, is_drand: bool) -> Self {
        let mut meaning = Self::default();
        if !audit.violations.is_empty() {
            return meaning;
        }
        meaning.proves.push(
            "The cluster signed the state, the terms, the commitment and every time of the close."
                .into(),
        );
        meaning.compare.push(format!(
            "The cluster's key must be the one that the operator has always published: {key}"
        ));
        if let Some(closing) = draw.closing.filter(|_| draw.draw.is_some()) {
            meaning.proves.push(
                "Every position in the draw follows from the person's id, the list of early joins \
                 and the seed."
                    .into(),
            );
            meaning.add_commitment(draw, audit);
            meaning.add_beacon(draw, &closing, audit, is_drand);
        }

        let entries = "Everyone in the record of entries came in their turn and used their place \
                       once, or is marked as bypassed or moved.";
        meaning.proves.push(entries.into());
        if draw.incarnation > 0 {
            meaning.does_not_prove.push(
                "That no earlier draw was discarded. The cluster was restored from a backup."
                    .into(),
            );
        }
        meaning.does_not_prove.extend(NEVER_PROVED.map(str::to_owned));
        meaning
    }

    fn add_commitment(&mut self, draw: &QueueDraw, audit: &QueueAudit) {
        if audit.has_saved_commitment {
            self.proves.push("The secret of the draw was fixed when the terms were saved.".into());
        } else {
            let commitment = "The commitment must be the one that was published when the queue was \
                              created, or after a restore";
            self.compare.push(format!("{commitment}: {}", draw.commitment));
        }
    }

    fn add_beacon(
        &mut self,
        draw: &QueueDraw,
        closing: &QueueClosing,
        audit: &QueueAudit,
        is_drand: bool,
    ) {
        let unproved = |reason: &str| format!("That the operator put nobody in front. {reason}");
        if draw.terms.beacon.is_none() {
            return self.does_not_prove.push(unproved(
                "The draw has no beacon, so they could add ids until the result suited them.",
            ));
        }
        if !is_drand {
            return self.does_not_prove.push(unproved(
                "The beacon's value is not drand's: the owner of --beacon-key could choose it.",
            ));
        }

        let round = drand::round(closing.at);
        let due = format_time(drand::published(round));
        self.proves.push(format!(
            "The seed has the value that drand signed as round {round}, at {due}. The close \
             selects this round."
        ));
        if audit.has_saved_closing {
            self.compare.push(format!(
                "The terms with the closed list must have been saved before {due}. Then the \
                 secret, the list and the round were fixed before anyone knew the value, and \
                 nobody could steer the draw. Only whoever saved them knows when that was."
            ));
        } else {
            self.does_not_prove.push(unproved(&format!(
                "They could have chosen the list or the time of the close after they saw the \
                 value. Terms that were saved between the close and {due} rule that out, \
                 with --saved."
            )));
        }
    }
}

#[cfg(test)]
mod tests {
    use boxoffice_api::client::{PromisedTerms, QueueDrawResult};
    use boxoffice_ledger::model::merkle::Hash;
    use boxoffice_ledger::time::Timestamp;

    use super::*;

    #[test]
    fn only_drand_and_saved_terms_rule_out_a_steered_draw() {
        let hash = Hash([7; 32]);
        let plain = QueueDraw {
            terms: PromisedTerms::default(),
            closes_at: Timestamp(0),
            commitment: hash,
            closes: Vec::new(),
            incarnation: 0,
            closing: Some(QueueClosing {
                at: Timestamp(0),
                early: 9,
                root: hash,
                beacon_round: None,
            }),
            draw: Some(QueueDrawResult {
                secret: hash,
                beacon_value: None,
                beacon_signature: None,
                distinct: 9,
                seed: hash,
            }),
        };
        let draw = QueueDraw {
            terms: PromisedTerms { beacon: Some(drand::NAME.into()), ..PromisedTerms::default() },
            ..plain.clone()
        };
        let saved = QueueAudit { has_saved_closing: true, ..QueueAudit::default() };
        let may_be_steered = |draw, audit: &QueueAudit, is_drand| {
            Meaning::new(draw, audit, "key", is_drand).does_not_prove[0].contains("nobody in front")
        };
        assert!(may_be_steered(&plain, &saved, true));
        assert!(may_be_steered(&draw, &saved, false));
        assert!(may_be_steered(&draw, &QueueAudit::default(), true));
        assert!(!may_be_steered(&draw, &saved, true));
        assert!(
            Meaning::new(&draw, &saved, "key", true).compare[2]
                .contains("must have been saved before 2023-08-23T15:09:27")
        );

        let meaning = Meaning::new(
            &draw,
            &QueueAudit { violations: vec!["a contradiction".into()], ..saved },
            "key",
            true,
        );
        assert!(
            meaning.proves.is_empty()
                && meaning.compare.is_empty()
                && meaning.does_not_prove.is_empty()
        );
    }
}
