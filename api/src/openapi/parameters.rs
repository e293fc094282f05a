//! Parameters of paths, queries and headers.

use serde_json::{Map, Value, json};

use super::operation::Operation;
use crate::backend::WIDTHS;
use crate::bounds::{CHANGES_MAX, ENTRIES_MAX, SEARCH_CHARS_MAX, SUGGESTIONS_MAX};
use crate::changes::KINDS;
use crate::endpoint::{Key, Route};
use crate::error::Code;
use crate::json::STATE_NAMES;
use crate::route::list::SORTS;
use crate::wire::TextForm;
use boxoffice_ledger::ids::{
    BackupId, EventId, HoldId, KeyId, MediaHash, OrderId, PerformerId, PlanHash, SessionId, TicketId, UserId, VenueId, WebhookId,
};
use boxoffice_ledger::limits::{LABEL_BYTES_MAX, PRICE_MAX};

/// The parameters of a route in path, query and headers.
pub fn of(route: &Route, operation: &Operation) -> Vec<Value> {
    let mut found: Vec<Value> = path_names(route.path)
        .map(|name| {
            let (text, schema) = in_path(route.path, name);
            json!({"name": name, "in": "path", "required": true, "description": text, "schema": schema})
        })
        .collect();
    for name in route.query {
        let (text, schema) = in_query(route.path, name).unwrap_or_default();
        found.push(json!({"name": name, "in": "query", "description": text, "schema": schema}));
    }
    let mut refer = |name: &str| found.push(json!({"$ref": format!("#/components/parameters/{name}")}));
    match route.key {
        Key::None => {}
        Key::Optional => refer("idempotency-key-optional"),
        Key::Required => refer("idempotency-key"),
    }
    if operation.has_freshness() {
        refer("consistency");
        refer("min-revision");
    }
    if operation.is_tagged() {
        refer("if-none-match");
    }
    for (name, required, text) in operation.headers {
        found.push(json!({"name": name, "in": "header", "required": required, "description": text, "schema": {"type": "string"}}));
    }
    found
}

/// The parameters that many routes share, by name.
pub fn shared() -> Value {
    let key = |required: bool| {
        json!({
            "name": "Idempotency-Key", "in": "header", "required": required,
            "description": "Identifies this attempt. A retry with the same key and body gets the result of the first request and never \
                            executes twice. Keys are stored for 24 hours, those of refused requests for some minutes. After that, a \
                            retry is a new request.",
            "schema": {"type": "string", "minLength": 1, "maxLength": 255, "pattern": "^[ -~]+$"},
        })
    };
    let revision = "^[0-9]+:[0-9]+(:[0-9]+)?(,[0-9]+:[0-9]+(:[0-9]+)?)?$";
    let mut all = Map::new();
    all.insert("idempotency-key".into(), key(true));
    all.insert("idempotency-key-optional".into(), key(false));
    all.insert(
        "consistency".into(),
        json!({
            "name": "consistency", "in": "query", "schema": {"type": "string", "enum": ["local", "linearizable"]},
            "description": "How fresh the data must be: `local` is what this node knows, `linearizable` is confirmed by a majority.",
        }),
    );
    all.insert(
        "min-revision".into(),
        json!({
            "name": "Boxoffice-Min-Revision", "in": "header", "schema": {"type": "string", "pattern": revision},
            "description": "The Boxoffice-Revision of an earlier response. The new response reflects this state or a later one. The \
                            query parameter `min_index` has the same effect.",
        }),
    );
    all.insert(
        "if-none-match".into(),
        json!({
            "name": "If-None-Match", "in": "header", "schema": {"type": "string"},
            "description": "The ETag of the version that the client has. The response is 304 if that is current.",
        }),
    );
    all.into()
}

/// The names of a path's parameters.
fn path_names(path: &str) -> impl Iterator<Item = &str> {
    path.split('/').filter_map(|part| part.strip_prefix('{')?.strip_suffix('}'))
}

/// Description and schema of a path parameter. An `{id}` identifies a resource of the kind named by the segment before it.
fn in_path(path: &str, name: &str) -> (String, Value) {
    let text = |pattern: String| json!({"type": "string", "pattern": pattern});
    match name {
        "hash" if path.starts_with("/media") => ("Id of the image.".into(), text(MediaHash::pattern())),
        "hash" => ("Id of the layout.".into(), text(PlanHash::pattern())),
        "name" => ("Name of the gate.".into(), json!({"type": "string", "minLength": 1})),
        "promo" => ("The promo code. Case does not matter.".into(), text("^[A-Za-z0-9_-]{3,40}$".into())),
        "tile" => ("Number of the part, from 0.".into(), json!({"type": "integer", "minimum": 0, "maximum": u64::MAX})),
        "number" => ("The person's number, from 0.".into(), json!({"type": "integer", "minimum": 0, "maximum": u64::MAX})),
        "group" => ("Number of the group.".into(), json!({"type": "integer", "minimum": 0, "maximum": u32::MAX})),
        "id" if path.starts_with("/cluster/member") => {
            ("Number of the node.".into(), json!({"type": "integer", "minimum": 1, "maximum": u64::MAX}))
        }
        "query" => ("The text to search for.".into(), json!({"type": "string", "minLength": 1, "maxLength": SEARCH_CHARS_MAX})),
        "code" if path.starts_with("/problem/") => {
            let names: Vec<&str> = Code::all().map(|code| code.entry().name).collect();
            ("The error code.".into(), json!({"type": "string", "enum": names}))
        }
        _ => {
            let kind = if name == "id" { before(path) } else { name };
            (format!("Id of the {kind}."), id_pattern(path, kind).map_or(json!({"type": "string"}), text))
        }
    }
}

/// The path segment before `{id}`.
fn before(path: &str) -> &str {
    path.split("/{id}").next().unwrap_or_default().rsplit('/').next().unwrap_or_default()
}

fn id_pattern(path: &str, kind: &str) -> Option<String> {
    Some(match kind {
        // The extension selects a drawing of the ticket.
        "ticket" if path == "/user/ticket/{id}" => TicketId::pattern().replace('$', r"(\.svg|\.pdf)?$"),
        "ticket" | "transfer" => TicketId::pattern(),
        // The extension selects JSON-LD or iCalendar.
        "event" if path == "/event/{id}" => EventId::pattern().replace('$', r"(\.jsonld|\.ics)?$"),
        "event" => EventId::pattern(),
        "hold" => HoldId::pattern(),
        "order" => OrderId::pattern(),
        "venue" => VenueId::pattern(),
        "performer" => PerformerId::pattern(),
        "user" => UserId::pattern(),
        "session" => SessionId::pattern(),
        "key" => KeyId::pattern(),
        "webhook" => WebhookId::pattern(),
        "backup" => BackupId::pattern(),
        _ => return None,
    })
}

/// Description and schema of a query parameter.
pub fn in_query(path: &str, name: &str) -> Option<(&'static str, Value)> {
    let line = |most: usize| json!({"type": "string", "minLength": 1, "maxLength": most});
    let number = || json!({"type": "integer", "minimum": 0, "maximum": u64::MAX});
    let price = || json!({"type": "integer", "minimum": 0, "maximum": PRICE_MAX});
    let one_of = |names: &[&str]| json!({"type": "string", "enum": names});
    let moment = || json!({"anyOf": [{"type": "string", "format": "date-time"}, {"type": "string", "format": "date"}]});
    Some(match name {
        "limit" if path.ends_with("/suggest") => {
            ("Maximum number of suggestions.", json!({"type": "integer", "minimum": 1, "maximum": SUGGESTIONS_MAX, "default": 8}))
        }
        "limit" if path == "/changes" => {
            ("Changes per page.", json!({"type": "integer", "minimum": 1, "maximum": CHANGES_MAX, "default": 100}))
        }
        "after" => (
            "Only return changes after these ids, at most one for each group, separated by commas. `now` only returns new changes.",
            json!({"type": "string", "pattern": "^(now|chg_[0-9]+_[0-9]+_[0-9]+(,chg_[0-9]+_[0-9]+_[0-9]+)*)$"}),
        ),
        "type" => ("Only return changes of these types, separated by commas.", json!({"type": "string", "examples": [KINDS.join(",")]})),
        "follow" => ("`true` keeps the connection open for new changes, as server-sent events always do.", one_of(&["true", "false"])),
        "group" if path == "/changes" => ("Filter by group.", json!({"type": "integer", "minimum": 0, "maximum": u32::MAX})),
        "limit" if path == "/log/{group}" => ("Entries per page.", json!({"type": "integer", "minimum": 1, "maximum": ENTRIES_MAX})),
        "from" if path == "/log/{group}" => ("Index of the first entry. The default is the oldest one that the node has.", number()),
        "limit" => ("Items per page.", json!({"type": "integer", "minimum": 1, "maximum": 100, "default": 25})),
        "cursor" => ("The `next_cursor` of the previous page.", line(512)),
        "q" => ("The text to search for.", line(SEARCH_CHARS_MAX)),
        "city" => ("Only return events in this city.", line(LABEL_BYTES_MAX)),
        "category" => ("Only return events in this category.", line(LABEL_BYTES_MAX)),
        "venue" => ("Only return events at this venue.", json!({"type": "string", "pattern": VenueId::pattern()})),
        "performer" => ("Only return events with this performer.", json!({"type": "string", "pattern": PerformerId::pattern()})),
        "currency" => ("Only return events with prices in this currency (ISO 4217).", json!({"type": "string", "pattern": "^[A-Z]{3}$"})),
        "min_price" => ("Only return events whose lowest price is at least this, in minor units of `currency`.", price()),
        "max_price" if path == "/event" || path.starts_with("/event/search") => {
            ("Only return events whose lowest price is at most this, in minor units of `currency`.", price())
        }
        "available" => ("`true` only returns events with available seats or places.", one_of(&["true"])),
        "on_sale" => ("`true` only returns events whose sale is open.", one_of(&["true"])),
        "sort" => ("Sort by demand (the default), start or name.", one_of(&SORTS.map(|(name, _)| name))),
        "facets" => (
            "Count all hits by these properties: category, city, venue, month, separated by commas.",
            json!({"type": "string", "pattern": "^(category|city|venue|month)(,(category|city|venue|month))*$"}),
        ),
        "event" => ("Only return items of this event.", json!({"type": "string", "pattern": EventId::pattern()})),
        "from" => ("Only return events that start at this time or later. A date is local to the event's city.", moment()),
        "to" => ("Only return events that start before this time.", moment()),
        "when" => ("Only return tickets of upcoming events, or of past ones.", one_of(&["upcoming", "past"])),
        "section" => ("Only return seats in the section with this name.", json!({"type": "string"})),
        "state" if path.ends_with("/seat") => ("Only return seats in this state.", one_of(&STATE_NAMES)),
        "state" => ("Only return tickets in this state.", one_of(&["issued", "offered", "checked_in", "checked_out", "void"])),
        "as_of" => (
            "Return the seats as of this Boxoffice-Revision of the event. Nodes only keep recent revisions.",
            json!({"type": "string", "pattern": "^[0-9]+:[0-9]+(:[0-9]+)?$"}),
        ),
        "max_price" => ("Only return seats at this price or less, in minor units.", number()),
        "level" => ("Filter by price level, given by its index.", json!({"type": "integer", "minimum": 0, "maximum": u16::MAX})),
        "since" => ("Index of the last revision that the client has.", number()),
        "all" => ("`true` ends all sessions of the caller, not only this one.", one_of(&["true"])),
        "trail" => ("Return performed actions (the default), or denied requests.", one_of(&["done", "denied"])),
        "group" => {
            ("The group. The default is the first one with an audit trail.", json!({"type": "integer", "minimum": 0, "maximum": u32::MAX}))
        }
        "index" => ("Log index. The default is the last applied one.", number()),
        "width" => ("Maximum width in pixels. Wider images are scaled down.", json!({"type": "integer", "enum": WIDTHS})),
        "fix" => ("Correct errors in the upload automatically.", one_of(&["none", "renumber"])),
        "expand" => (
            "References to return as whole objects instead of ids, separated by commas.",
            json!({"type": "string", "pattern": "^(venue|performers|event)(,(venue|performers|event))*$"}),
        ),
        _ => return None,
    })
}
