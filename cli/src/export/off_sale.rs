//! The places that an event keeps off sale, as an export has them. Seats and areas have their
//! names, which mean the same in another cluster.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

use boxoffice_api::client::{Client, text_of};
use jiff::Timestamp;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use super::creation::time_of;

/// The import of subscribers finds its columns by these titles.
const RESERVATION_TITLES: &[&str] =
    &["reservation", "name", "email", "note", "expires_utc", "section", "row", "seat", "quantity"];

/// The most seats that a message names.
const NAMED_MAX: usize = 20;

/// The content of `off-sale.json`.
#[derive(Default, Serialize, Deserialize)]
pub struct OffSale {
    pub blocked: Places,
    pub killed: Places,
    /// By name.
    pub allocations: BTreeMap<String, Places>,
    /// What is lent to bundles and not sold, by the bundle's name.
    pub lent: BTreeMap<String, Places>,
    pub reservations: Vec<Reservation>,
}

#[derive(Serialize, Deserialize)]
pub struct Reservation {
    pub id: String,
    pub name: String,
    pub note: String,
    pub expires_at: Option<Timestamp>,
    pub places: Places,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Places {
    /// By their labels.
    pub seats: BTreeSet<String>,
    /// The number of places in each area. None is zero.
    pub areas: BTreeMap<String, u32>,
}

/// What the API says about the places that an event keeps off sale.
pub struct Responses {
    pub kept: Value,
    reservations: Value,
}

impl Responses {
    pub async fn read(client: &Client, event: &str, is_draft: bool) -> anyhow::Result<Self> {
        let kept = client.get(&format!("/event/{event}/off-sale")).await?;
        let reservations = if is_draft {
            Value::Null
        } else {
            client.get(&format!("/event/{event}/reservation")).await?["data"].take()
        };
        Ok(Self { kept, reservations })
    }

    /// A seat that a bundle has blocked stays blocked on its dates when the loan ends.
    pub async fn add_blocks_of_bundles(&mut self, client: &Client) -> anyhow::Result<()> {
        let mut blocked = items(&self.kept["blocked"]).to_vec();
        for loan in items(&self.kept["loans"]) {
            let lent = items(&loan["seats"]);
            if lent.is_empty() {
                continue;
            }
            let bundle =
                client.get(&format!("/event/{}/off-sale", text_of(loan, "bundle")?)).await?;
            let in_bundle = Places::of(&bundle["blocked"], &Value::Null).seats;
            let is_blocked = |seat: &&Value| in_bundle.contains(text(&seat["seat"]));
            blocked.extend(lent.iter().filter(is_blocked).cloned());
        }
        self.kept["blocked"] = blocked.into();
        Ok(())
    }

    pub fn off_sale(&self) -> OffSale {
        let by_name = |list: &str| {
            let mut all = BTreeMap::<String, Places>::new();
            for one in items(&self.kept[list]) {
                let places = Places::of(&one["seats"], &one["areas"]);
                all.entry(text(&one["name"]).to_owned()).or_default().extend(&places);
            }
            all
        };
        let reservation = |one: &Value| Reservation {
            id: text(&one["id"]).to_owned(),
            name: text(&one["name"]).to_owned(),
            note: text(&one["note"]).to_owned(),
            expires_at: time_of(&one["expires_at"]),
            places: Places::of(&one["seats"], &one["areas"]),
        };
        OffSale {
            blocked: Places::of(&self.kept["blocked"], &Value::Null),
            killed: Places::of(&self.kept["killed"], &Value::Null),
            allocations: by_name("allocations"),
            lent: by_name("loans"),
            reservations: items(&self.reservations).iter().map(reservation).collect(),
        }
    }

    /// A CSV file with one row for each seat or area of a reservation.
    pub fn reservation_list(&self) -> std::io::Result<Vec<u8>> {
        let mut rows = Vec::new();
        for one in items(&self.reservations) {
            let first = ["id", "name", "email", "note", "expires_at"].map(|name| text(&one[name]));
            let mut add = |place: [&str; 4]| {
                rows.push(first.into_iter().chain(place).map(str::to_owned).collect());
            };
            for seat in items(&one["seats"]) {
                add([text(&seat["section"]), text(&seat["row"]), text(&seat["name"]), "1"]);
            }
            for area in items(&one["areas"]) {
                add([text(&area["area"]), "", "", &area["quantity"].to_string()]);
            }
        }
        boxoffice_api::csv_file(RESERVATION_TITLES, rows)
    }
}

impl Places {
    /// Reads the lists of a response.
    fn of(seats: &Value, areas: &Value) -> Self {
        let area = |area: &Value| {
            let count =
                u32::try_from(area["quantity"].as_u64()?).ok().filter(|count| *count > 0)?;
            Some((text(&area["area"]).to_owned(), count))
        };
        Self {
            seats: items(seats).iter().map(|seat| text(&seat["seat"]).to_owned()).collect(),
            areas: items(areas).iter().filter_map(area).collect(),
        }
    }

    pub fn is_empty(&self) -> bool {
        self.seats.is_empty() && self.areas.is_empty()
    }

    pub fn count(&self) -> usize {
        self.seats.len() + self.areas.values().map(|count| *count as usize).sum::<usize>()
    }

    pub fn extend(&mut self, other: &Self) {
        self.seats.extend(other.seats.iter().cloned());
        for (area, count) in &other.areas {
            *self.areas.entry(area.clone()).or_default() += count;
        }
    }

    pub fn without(&self, other: &Self) -> Self {
        let rest = self.areas.iter().filter_map(|(area, count)| {
            let left = count.saturating_sub(other.areas.get(area).copied().unwrap_or(0));
            (left > 0).then(|| (area.clone(), left))
        });
        Self { seats: &self.seats - &other.seats, areas: rest.collect() }
    }

    /// Parts with at most `most` places each.
    pub fn chunks(&self, most: usize) -> Vec<Self> {
        let mut seats = self.seats.iter().cloned();
        let mut areas = self.areas.clone();
        let mut next = || {
            let mut chunk = Self { seats: seats.by_ref().take(most).collect(), ..Self::default() };
            for (area, left) in &mut areas {
                let count = (most - chunk.count()).min(*left as usize) as u32;
                *left -= count;
                chunk.areas.extend((count > 0).then(|| (area.clone(), count)));
            }
            Some(chunk).filter(|chunk| !chunk.is_empty())
        };
        std::iter::from_fn(&mut next).collect()
    }

    /// The body of a request with these fields and the places.
    pub fn in_body(&self, mut fields: Value) -> Value {
        if !self.seats.is_empty() {
            fields["seats"] = json!(self.seats);
        }
        if !self.areas.is_empty() {
            let area = |(area, count): (&String, &u32)| json!({"area": area, "quantity": count});
            fields["areas"] = self.areas.iter().map(area).collect();
        }
        fields
    }
}

impl fmt::Display for Places {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut parts = Vec::from_iter(self.seats.iter().take(NAMED_MAX).cloned());
        let unnamed = self.seats.len() - parts.len();
        parts.extend((unnamed > 0).then(|| format!("{unnamed} more seats")));
        parts.extend(self.areas.iter().map(|(area, count)| format!("{count} in {area}")));
        f.write_str(&parts.join(", "))
    }
}

pub fn items(list: &Value) -> &[Value] {
    list.as_array().map_or(&[], Vec::as_slice)
}

pub fn text(value: &Value) -> &str {
    value.as_str().unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn chunks_have_every_place_once() {
        let all = Places {
            seats: ["A-1-1", "A-1-2", "A-1-3"].map(String::from).into(),
            areas: [("Floor".to_owned(), 4), ("Pit".to_owned(), 2)].into(),
        };
        let chunks = all.chunks(2);
        assert_eq!(Vec::from_iter(chunks.iter().map(Places::count)), [2, 2, 2, 2, 1]);
        let mut joined = Places::default();
        chunks.iter().for_each(|chunk| joined.extend(chunk));
        assert_eq!(joined, all);
    }
}
