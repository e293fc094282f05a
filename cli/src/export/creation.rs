//! Turns an event, as the API shows it, into the body of `POST /event` that creates it in another
//! cluster. The body has no id of this one: it contains the venue and the plan.

use jiff::Timestamp;
use serde_json::{Map, Value, json};

/// The fields that are sent back as they were read.
const UNCHANGED: &[&str] = &[
    "name",
    "description",
    "announcement",
    "category",
    "series",
    "starts_at",
    "ends_at",
    "ticket_types",
    "questions",
    "tax_ppm",
    "booking_fee",
    "per_user_limit",
    "abandoned_holds_max",
    "hold_ttl_s",
    "offer_ttl_s",
    "orphan_rule",
    "palette",
    "organiser",
    "min_age",
];

/// `event` has its venue and its performers expanded. The new sale does not open by itself, so
/// that nobody buys a seat before the sold ones are imported. `off_sale` is the response of that
/// name.
pub fn body(event: &Value, mut plan: Value, off_sale: &Value, now: Timestamp) -> Value {
    let items = |name: &str| event[name].as_array().cloned().unwrap_or_default();
    let is_ahead = |time: &Value| time_of(time).is_some_and(|time| time > now);
    let mut performers: Vec<Value> = Vec::new();
    for performer in items("performers") {
        if !performer["name"].is_null() && !performers.contains(&performer["name"]) {
            performers.push(performer["name"].clone());
        }
    }
    if let Some(fields) = plan.as_object_mut() {
        fields.retain(|name, value| name != "id" && !is_blank(value));
    }

    let mut body = pick(event, UNCHANGED);
    body["venue"] = venue_body(&event["venue"]);
    body["plan"] = plan;
    body["currency"] = event["prices"][0]["currency"].clone();
    body["prices"] = items("prices").iter().map(|price| price["amount"].clone()).collect();
    body["entry"] = entry(event);
    body["refunds"] = with_deadline(&event["refunds"], &["who", "keep_bps", "keep_fixed"]);
    body["draft"] = json!(event["state"] == "draft");
    body["open_sale"] = json!(false);
    body["allow_overlap"] = json!(true);
    if !performers.is_empty() {
        body["performers"] = Value::Array(performers);
    }

    keep_start(&mut body, event, now);
    // No request can block the seats of a draft later.
    if event["state"] == "draft" {
        for (list, field) in [("blocked", "blocked_seats"), ("killed", "killed_seats")] {
            if let Some(seats) = off_sale[list].as_array().filter(|seats| !seats.is_empty()) {
                body[field] = seats.iter().map(|seat| seat["index"].clone()).collect();
            }
        }
    }

    // A new event cannot have these deadlines in the past.
    let awaits_date = event["date_unknown"] == true && !event["exchange"].is_null();
    if awaits_date || is_ahead(&event["exchange"]["until"]) {
        body["exchange"] = with_deadline(&event["exchange"], &["keep_fixed"]);
    }
    if is_ahead(&event["sales_end_at"]) && event["sales_end_at"] != event["starts_at"] {
        body["sales_end_at"] = event["sales_end_at"].clone();
    }
    body
}

/// Lets a body create an event that has started by now, or waits for a new date.
pub fn keep_start(body: &mut Value, event: &Value, now: Timestamp) {
    if event["date_unknown"] == true {
        body["date_unknown"] = json!(true);
    } else if time_of(&event["starts_at"]).is_some_and(|start| start <= now) {
        body["allow_past_start"] = json!(true);
    }
}

/// The body of `POST /venue`.
pub fn venue_body(venue: &Value) -> Value {
    pick(venue, &["name", "address", "city", "country", "time_zone"])
}

/// Gives the areas of a layout these capacities, and removes those without places.
pub fn set_capacities(plan: &mut Value, capacities: &Value) {
    let Some(areas) = plan["areas"].as_array_mut() else { return };
    for (area, capacity) in areas.iter_mut().zip(capacities.as_array().into_iter().flatten()) {
        area["capacity"] = capacity.clone();
    }
    areas.retain(|area| area["capacity"] != 0);
}

fn entry(event: &Value) -> Value {
    let read = &event["entry"];
    let mut entry = pick(
        read,
        &["reentry", "times", "doors_before_s", "doors_after_s", "transfer", "transfer_until"],
    );
    if let Some((start, doors)) = time_of(&event["starts_at"]).zip(time_of(&read["doors_open_at"]))
    {
        entry["doors_before_s"] = json!(start.as_second() - doors.as_second());
    }
    entry
}

/// These fields of some terms, and their deadline in the form in which it was set.
fn with_deadline(terms: &Value, names: &[&str]) -> Value {
    let deadline =
        if terms["until_hours_before"].is_null() { "until" } else { "until_hours_before" };
    let mut names = names.to_vec();
    names.push(deadline);
    pick(terms, &names)
}

/// An object with those of these fields that have a value.
fn pick(object: &Value, names: &[&str]) -> Value {
    let mut fields = Map::new();
    for &name in names {
        if !is_blank(&object[name]) {
            fields.insert(name.to_owned(), object[name].clone());
        }
    }
    Value::Object(fields)
}

fn is_blank(value: &Value) -> bool {
    value.is_null() || value.as_str() == Some("") || value.as_array().is_some_and(Vec::is_empty)
}

/// Reads a time of the API.
pub fn time_of(value: &Value) -> Option<Timestamp> {
    value.as_str()?.parse().ok()
}
