//! Checks the terms and the draw of a queue: the history of its close, the secret, the beacon's
//! signature, and terms that were saved.

use boxoffice_ledger::model::queue::{CLOSE_DELAY, CloseCause, commitment, drand, seed};

use super::QueueAudit;
use crate::beacon::BeaconKey;
use crate::client::{QueueClosing, QueueDraw, QueueDrawResult};
use crate::wire::Rfc3339;

pub(super) fn check<'a>(
    draw: &QueueDraw,
    saved: impl Iterator<Item = &'a QueueDraw>,
    beacon: &BeaconKey,
    audit: &mut QueueAudit,
) {
    audit.violations.extend(history_error(draw));
    for saved in saved {
        match saved_error(draw, saved) {
            None => {
                audit.has_saved_commitment |=
                    saved.closing.is_none() && saved.commitment == draw.commitment;
                audit.has_saved_closing |= saved.closing.is_some() && saved.draw.is_none();
            }
            Some(error) if saved.incarnation == draw.incarnation => audit.violations.push(error),
            Some(error) => audit.unchecked.push(format!(
                "saved terms, because the cluster was restored from a backup: {error}"
            )),
        }
    }
    match (&draw.closing, &draw.draw) {
        (Some(closing), Some(result)) => {
            if commitment(&result.secret) != draw.commitment {
                audit.violations.push(format!(
                    "the secret of the draw is not the one of the commitment, {}",
                    draw.commitment
                ));
            }
            audit.violations.extend(beacon_error(draw, closing, result, beacon));
            if seed(
                &result.secret,
                &closing.root,
                closing.early,
                result.beacon_value.as_deref().unwrap_or_default(),
            ) != result.seed
            {
                audit.violations.push(format!(
                    "the seed {} does not follow from the secret, the list and the beacon",
                    result.seed
                ));
            }
        }
        // If nobody joined early, there is no draw.
        (Some(QueueClosing { early: 0, .. }), None) => {}
        (None, Some(_)) => {
            audit.violations.push("the draw took place before the list was closed".into())
        }
        (_, None) => audit.unchecked.push("the draw, because it has not taken place".into()),
    }
}

/// What is wrong with the announcements of the close.
fn history_error(draw: &QueueDraw) -> Option<String> {
    if draw
        .closes
        .first()
        .is_none_or(|first| (first.cause, first.joined) != (CloseCause::Created, 0))
    {
        return Some("the close and the commitment were not announced before anyone joined".into());
    }

    for (place, (before, next)) in draw.closes.iter().zip(draw.closes.iter().skip(1)).enumerate() {
        let at = Rfc3339(next.at);
        // Only an announcement that is dated in the future can be taken back.
        let promised = draw.closes[..=place]
            .iter()
            .rfind(|close| next.cause != CloseCause::ClockReset || close.at <= next.at);
        if promised.is_some_and(|promised| next.closes_at < promised.closes_at) {
            return Some(format!("at {at}, the close moved to an earlier time"));
        }
        if next.commitment != before.commitment
            && (next.cause != CloseCause::Restored || draw.incarnation == 0)
        {
            return Some(format!("at {at}, the commitment changed without a restore"));
        }
    }

    let last = draw.closes.last()?;
    if (last.closes_at, last.commitment) != (draw.closes_at, draw.commitment) {
        return Some("the close or the commitment is not the one that was announced last".into());
    }
    let closing = draw.closing?;
    if closing.at < last.at || closing.early < last.joined {
        return Some(format!("the close moved at {}, after the list was closed", Rfc3339(last.at)));
    }
    (closing.at < last.closes_at.plus(CLOSE_DELAY))
        .then(|| format!("the list was closed at {}, before its time", Rfc3339(closing.at)))
}

/// How earlier terms contradict the present ones.
fn saved_error(draw: &QueueDraw, saved: &QueueDraw) -> Option<String> {
    if saved.terms != draw.terms {
        return Some(
            "the proofs of identity, the session, the spread or the beacon are not those of the \
             saved terms"
                .into(),
        );
    }
    if !draw.closes.iter().any(|close| close.commitment == saved.commitment) {
        return Some(format!("the commitment changed: the saved terms have {}", saved.commitment));
    }
    if !draw.closes.starts_with(&saved.closes) {
        return Some(format!(
            "the saved terms announce the close for {}, which is not in the history",
            Rfc3339(saved.closes_at)
        ));
    }

    let closing = saved.closing?;
    let at = Rfc3339(closing.at);
    if draw.closes != saved.closes || draw.closing.is_none_or(|now| now.at != closing.at) {
        return Some(format!(
            "the close moved after the list was closed: the saved terms have it closed at {at}"
        ));
    }
    if draw.closing != saved.closing {
        return Some(format!(
            "the draw is not for the list that was closed at {at}, with the root {}",
            closing.root
        ));
    }

    let result = saved.draw.as_ref()?;
    (draw.draw != saved.draw)
        .then(|| format!("the draw was repeated: the saved one has the seed {}", result.seed))
}

/// What is wrong with the beacon's part of a draw.
fn beacon_error(
    draw: &QueueDraw,
    closing: &QueueClosing,
    result: &QueueDrawResult,
    key: &BeaconKey,
) -> Option<String> {
    let round = drand::round(closing.at);
    match (draw.terms.beacon.as_deref(), &result.beacon_value, &result.beacon_signature) {
        (None, None, None) => None,
        (Some(drand::NAME), Some(value), Some(signature)) => {
            if closing.beacon_round != Some(round) {
                Some(format!(
                    "the time of the close selects round {round} of the beacon, but the draw names \
                     another one"
                ))
            } else if !key.has_signed(round, signature) {
                Some(format!(
                    "the beacon's value is invented: its signature is not the one of round \
                     {round}, see {}",
                    drand::url(round)
                ))
            } else {
                (*value != signature.value()).then(|| {
                    "the beacon's value is invented: it does not follow from its signature".into()
                })
            }
        }
        _ => Some("the draw and the terms of the queue disagree about the beacon".into()),
    }
}
