//! Nobody entered before their turn, the threshold never fell, and the draw follows from what was
//! published.

use alloc::collections::BTreeMap;
use alloc::format;

use super::Check;
use crate::model::queue::FIRST_LATE;
use crate::seats::queue::Queue;

pub(super) fn check(queue: &Queue) -> Check {
    let list = &queue.list;
    must!(list.is_consistent(), "the tree does not fit the {} people in the queue", list.count());
    let incarnations = &queue.incarnations;
    must!(
        incarnations.is_sorted_by(
            |left, right| left.number < right.number && left.first_join <= right.first_join
        ),
        "the queue's incarnations are out of order"
    );
    must!(
        incarnations.last().is_some_and(|last| last.first_join <= list.count()),
        "the queue's last incarnation starts after its last number"
    );
    let closes = queue.closes();
    must!(
        closes.is_sorted_by(|old, new| old.closes_at <= new.closes_at || new.at < old.at),
        "the close moved to an earlier time"
    );
    let is_announced = closes.last().map(|last| (last.closes_at, last.commitment))
        == Some((queue.terms.closes_at, queue.commitment.hash));
    must!(is_announced, "the close or the commitment is not the announced one");
    must!(
        queue
            .closing
            .is_none_or(|closing| closes.iter().all(|close| close.joined <= closing.early)),
        "the close moved after the list was closed"
    );
    check_draw(queue)?;
    check_entries(queue)
}

fn check_draw(queue: &Queue) -> Check {
    if let Some(closing) = queue.closing {
        must!(
            closing.early <= queue.list.count(),
            "{} of {} people joined early",
            closing.early,
            queue.list.count()
        );
        must!(
            closing.early < queue.list.count() || closing.root == queue.list.root(),
            "the root of the early joins does not match"
        );
    }

    let threshold = queue.threshold();
    must!(
        queue.draw().is_none_or(|draw| queue.closing.is_some() && queue.is_valid(draw)),
        "the draw does not match what was published"
    );
    let is_known = queue.closing.is_some_and(|closing| closing.early == 0) || queue.draw.is_some();
    must!(
        is_known || threshold == 0 || queue.is_drained(),
        "the threshold is {threshold:x} although no position is known"
    );
    must!(
        queue.distinct() > 0 || !is_known || threshold >= FIRST_LATE,
        "the threshold is {threshold:x}, but there was no draw"
    );
    Ok(())
}

fn check_entries(queue: &Queue) -> Check {
    let mut threshold = 0;
    let mut seconds = BTreeMap::<u32, (u32, u32)>::new();
    let mut numbers = BTreeMap::new();
    for (number, entry) in (0_u32..).zip(queue.entries(0)) {
        must!(
            entry.threshold >= threshold && entry.threshold <= queue.threshold(),
            "the threshold fell before entry {number}"
        );
        threshold = entry.threshold;
        if entry.is_void {
            must!(
                entry.until == 0 && entry.joined <= queue.list.count(),
                "entry {number} voids places, but has a session"
            );
            continue;
        }
        let is_again = numbers.insert(entry.person, entry.number) == Some(entry.number);
        must!(
            is_again == entry.is_moved,
            "entry {number} uses a place again, or is marked as if it did"
        );
        let is_turn =
            queue.position(entry.person, entry.number).is_some_and(|position| position < threshold);
        must!(
            entry.is_bypass || is_turn || threshold == u64::MAX,
            "entry {number} came before its turn"
        );
        must!(
            entry.number < entry.joined && entry.joined <= queue.list.count(),
            "entry {number} has no place in the join list"
        );
        must!(entry.second <= queue.admission.second, "entry {number} is in the future");
        let (entered, choosing) = seconds.entry(entry.second).or_default();
        *entered += 1;
        *choosing += u32::from(!entry.has_held);
        if entry.until > queue.admission.second {
            let last = (queue.entry_of(entry.user), queue.last_entry(entry.person));
            must!(
                last == (Some((number, entry)), Some(entry)),
                "entry {number} has an open session, but is not the last of its person"
            );
        }
    }
    must!(
        queue.entries.len() == queue.entries(0).count(),
        "the entries of the queue are not numbered consecutively"
    );
    for (number, second) in queue.admission.seconds() {
        let expected = seconds.get(&number).copied().unwrap_or_default();
        must!(
            (second.entered, second.choosing) == expected,
            "{expected:?} people entered in second {number} and choose, not {second:?}"
        );
    }
    Ok(())
}
