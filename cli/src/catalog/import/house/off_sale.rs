//! Keeps off sale what the old cluster has kept off sale. It sends the difference between the
//! export and the event, so a repeat continues an interrupted run, and follows a newer export.
//!
//! Bundles do not move, so the places that one has borrowed become an allocation with its name. A
//! reservation has its old id at the end of its note, which tells it from those made here.

use std::collections::BTreeMap;

use boxoffice_api::client::{Client, ClientError, text_of};
use boxoffice_ledger::ids::HoldId;
use boxoffice_ledger::limits::{BLOCK_SEATS_MAX, ORDER_TICKETS_MAX, REASON_CHARS_MAX};
use boxoffice_ledger::model::promos::ALLOCATION_CHARS_MAX;
use jiff::Timestamp;
use serde_json::{Value, json};

use super::{Remarks, is_about_event, new_key};
use crate::export::off_sale::{OffSale, Places, Reservation, Responses, items, text};

const BLOCK_REASON: &str = "as in the earlier cluster";

/// The places of one event on their way from an export to a cluster.
pub struct PlaceImport<'a> {
    pub client: &'a Client,
    /// Its id here.
    pub event: &'a str,
    pub exported: &'a OffSale,
    pub remarks: &'a mut Remarks,
}

impl<'a> PlaceImport<'a> {
    /// Frees what the export no longer keeps, because its tickets may need those places. Then
    /// blocks seats, because a sold one cannot be blocked any more.
    pub async fn before_tickets(&mut self) -> anyhow::Result<()> {
        let here = self.read().await?;
        let wanted = self.reservations();
        for (old_id, copies) in copies_in(&here) {
            let mut left = wanted.get(old_id).map(|one| one.places.clone()).unwrap_or_default();
            for copy in copies {
                let surplus = copy.places.without(&left);
                left = left.without(&copy.places);
                if !surplus.is_empty() {
                    let path = format!("reservation/{}/release", copy.id);
                    let what = format!("release {surplus} of {}", copy.name);
                    self.post(&what, &path, &surplus.in_body(json!({}))).await?;
                }
            }
        }

        let mut blocked = self.exported.blocked.clone();
        for (name, places) in self.allocations(true) {
            // A seat can be blocked in an allocation, but a blocked one cannot be added.
            blocked = blocked.without(&places);
            let Some(kept) = here.allocations.get(&name) else { continue };
            for surplus in kept.without(&places).chunks(BLOCK_SEATS_MAX) {
                let body = surplus.in_body(json!({"name": name, "action": "remove"}));
                self.post(&format!("take {surplus} out of {name}"), "allocation", &body).await?;
            }
        }

        // What this misses, the step after the tickets tries again and reports.
        let here = self.read().await?;
        let reported = std::mem::take(self.remarks);
        let blocking = self.block(&here, &blocked, "block").await;
        *self.remarks = reported;
        blocking
    }

    pub async fn after_tickets(&mut self) -> anyhow::Result<()> {
        let here = self.read().await?;
        // A bundle that staff have created here has taken the place of the old one.
        for (name, places) in self.allocations(here.lent.is_empty()) {
            let missing = places.without(here.allocations.get(&name).unwrap_or(&Places::default()));
            let what = format!("the allocation {name}");
            for chunk in missing.chunks(BLOCK_SEATS_MAX) {
                self.take(&what, "allocation", chunk, json!({"name": name, "action": "add"}))
                    .await?;
            }
        }
        let exported = self.exported;
        self.block(&here, &exported.blocked, "block").await?;
        self.block(&here, &exported.killed, "kill").await?;
        let copies = copies_in(&here);
        for (old_id, wanted) in self.reservations() {
            self.reserve(wanted, copies.get(old_id).map_or(&[], Vec::as_slice)).await?;
        }

        let only_here = here.blocked.without(&exported.blocked).without(&exported.killed);
        if !only_here.is_empty() {
            self.remarks.warn(format!("{only_here}: blocked here, but not in the export"));
        }
        Ok(())
    }

    async fn read(&self) -> anyhow::Result<OffSale> {
        Ok(Responses::read(self.client, self.event, false).await?.off_sale())
    }

    async fn block(&mut self, here: &OffSale, seats: &Places, action: &str) -> anyhow::Result<()> {
        let mut missing = seats.without(&here.killed);
        if action == "block" {
            missing = missing.without(&here.blocked);
        }
        // One reserved seat would make the cluster refuse all others.
        for seat in here.reservations.iter().flat_map(|one| &one.places.seats) {
            missing.seats.remove(seat);
        }
        for chunk in missing.chunks(BLOCK_SEATS_MAX) {
            let fields = json!({"action": action, "reason": BLOCK_REASON});
            self.take("a block", "block", chunk, fields).await?;
        }
        Ok(())
    }

    /// `copies` are what earlier imports have made of the reservation.
    async fn reserve(
        &mut self,
        wanted: &Reservation,
        copies: &[&Reservation],
    ) -> anyhow::Result<()> {
        let Reservation { id, name, note, expires_at, places } = wanted;
        let what = format!("the reservation of {name}");
        let mut missing = places.clone();
        for copy in copies {
            missing = missing.without(&copy.places);
            if copy.expires_at.is_some() && copy.expires_at < *expires_at {
                let path = format!("reservation/{}/extend", copy.id);
                self.post(&format!("extend {what}"), &path, &json!({"expires_at": expires_at}))
                    .await?;
            }
        }

        let mut body = json!({"name": name, "note": marked(note, id)});
        if let Some(time) = expires_at {
            body["expires_at"] = json!(time);
        }
        for chunk in missing.chunks(ORDER_TICKETS_MAX as usize) {
            if let Some(hold) = self.take(&what, "hold", chunk, json!({"in_person": true})).await? {
                let path = format!("hold/{}/reserve", text_of(&hold, "id")?);
                self.post(&format!("make {what}"), &path, &body).await?;
            }
        }
        Ok(())
    }

    /// Sends a request that takes all its places or none, with those that are free. Returns the
    /// response, unless it got none of them.
    async fn take(
        &mut self,
        what: &str,
        path: &str,
        mut places: Places,
        fields: Value,
    ) -> anyhow::Result<Option<Value>> {
        while !places.is_empty() {
            let sent = self.send(path, &places.in_body(fields.clone())).await;
            let Unavailable { taken, lacking } = match &sent {
                Err(ClientError::Refused { problem, .. }) => Unavailable::of(problem, &places),
                _ => Unavailable::default(),
            };
            let rest = places.without(&taken).without(&lacking);
            if rest == places {
                return self.settle(&format!("keep {places} for {what}"), sent);
            }
            if !taken.is_empty() {
                self.remarks.warn(format!("{taken}: already off sale here, so not in {what}"));
            }
            if !lacking.is_empty() {
                self.remarks.fail(format!("cannot keep {lacking} for {what}: not free here"));
            }
            places = rest;
        }
        Ok(None)
    }

    async fn post(&mut self, what: &str, path: &str, body: &Value) -> anyhow::Result<()> {
        let sent = self.send(path, body).await;
        self.settle(what, sent).map(drop)
    }

    async fn send(&self, path: &str, body: &Value) -> Result<Value, ClientError> {
        self.client.post(&format!("/event/{}/{path}", self.event), body, &new_key()).await
    }

    /// A refusal is noted, and does not stop the other places.
    fn settle(
        &mut self,
        what: &str,
        sent: Result<Value, ClientError>,
    ) -> anyhow::Result<Option<Value>> {
        match sent.map_err(anyhow::Error::from) {
            Err(error) if is_about_event(&error) => {
                self.remarks.fail(format!("cannot {what}: {error:#}"));
                Ok(None)
            }
            other => other.map(Some),
        }
    }

    /// The allocations that the event should have, by name.
    fn allocations(&self, with_lent: bool) -> BTreeMap<String, Places> {
        let mut all = self.exported.allocations.clone();
        for (bundle, places) in self.exported.lent.iter().filter(|_| with_lent) {
            all.entry(cut(bundle, ALLOCATION_CHARS_MAX)).or_default().extend(places);
        }
        all
    }

    /// The exported reservations that have not expired, by id.
    fn reservations(&self) -> BTreeMap<&'a str, &'a Reservation> {
        let now = Timestamp::now();
        let exported = self.exported.reservations.iter();
        let open = exported.filter(|one| one.expires_at.is_none_or(|time| time > now));
        open.map(|one| (one.id.as_str(), one)).collect()
    }
}

/// The places that a refusal names.
#[derive(Default)]
struct Unavailable {
    /// Seats that are sold, or kept for something else.
    taken: Places,
    /// Seats that are only held, and so may go on sale, and places that an area does not have.
    lacking: Places,
}

impl Unavailable {
    fn of(problem: &Value, wanted: &Places) -> Self {
        let mut found = Self::default();
        for seat in items(&problem["conflicts"]) {
            let list = if seat["state"] == "held" { &mut found.lacking } else { &mut found.taken };
            list.seats.insert(text(&seat["seat"]).to_owned());
        }
        for area in items(&problem["areas"]) {
            let name = text(&area["area"]);
            let free = area["available"].as_u64().unwrap_or(0) as u32;
            if let Some(count) = wanted.areas.get(name).filter(|count| **count > free) {
                found.lacking.areas.insert(name.to_owned(), count - free);
            }
        }
        found
    }
}

/// The reservations that earlier imports have made, by their ids in the export.
fn copies_in(here: &OffSale) -> BTreeMap<&str, Vec<&Reservation>> {
    let mut copies = BTreeMap::<_, Vec<_>>::new();
    for reservation in &here.reservations {
        if let Some((_, old_id)) = split_mark(&reservation.note) {
            copies.entry(old_id).or_default().push(reservation);
        }
    }
    copies
}

/// The note with an old id, in place of that of a still earlier cluster.
fn marked(note: &str, old_id: &str) -> String {
    let own = split_mark(note).map_or(note, |(own, _)| own);
    let mark = format!(" [{old_id}]");
    (cut(own, REASON_CHARS_MAX.saturating_sub(mark.len())) + &mark).trim_start().to_owned()
}

fn split_mark(note: &str) -> Option<(&str, &str)> {
    note.strip_suffix(']')?.rsplit_once('[').filter(|(_, id)| HoldId::parse(id).is_ok())
}

fn cut(text: &str, chars_max: usize) -> String {
    String::from_iter(text.chars().take(chars_max)).trim_end().to_owned()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_note_has_one_old_id_and_stays_within_its_limit() {
        let [first, second] = [1, 2].map(|id| HoldId(id).to_string());
        assert_eq!(marked("", &first), format!("[{first}]"));
        assert_eq!(
            marked(&marked("0171 [work]", &first), &second),
            format!("0171 [work] [{second}]")
        );
        let long = marked(&"\u{e4}".repeat(REASON_CHARS_MAX), &first);
        assert_eq!(long.chars().count(), REASON_CHARS_MAX);
        assert_eq!(split_mark(&long).map(|(_, id)| id), Some(first.as_str()));
        assert_eq!(split_mark("0171 [work]"), None);
    }
}
