//! Searches, suggestions and imports.

use serde_json::json;

use crate::backend::Suggestion;
use crate::json::{ImportBody, ImportOut, ListOut, SearchOut};
use crate::openapi::operation::{Operation, get, post};
use crate::openapi::schemas::{answer, body};

pub fn operations() -> Vec<Operation> {
    let found = "A page of events, best match first. Exact matches rank first, then text relevance, popularity and time until the start.";
    vec![
        get("/event/search", "searchEvents", "Search events")
            .says(
                "Searches names, performers, venues, cities, and dates in English such as \"june\" or \"saturday\". The parameter `q` \
                 is required. Works without a quorum. The revision is that of this node's search index. `facets` counts all hits, not \
                 only this page.",
            )
            .gives(200, found, answer::<SearchOut>)
            .read()
            .paged(),
        get("/event/search/{query}", "searchEventsByPath", "Search events, with the query in the path")
            .gives(200, found, answer::<SearchOut>)
            .read()
            .paged(),
        get("/event/suggest", "suggestEvents", "Suggest completions")
            .says("Returns names of events, performers, venues and cities that complete `q`, best match first.")
            .gives(200, "The suggestions.", answer::<ListOut<Suggestion>>)
            .read(),
        post("/event/import", "importEvents", "Import events")
            .says(
                "Creates events that do not exist yet, with their venues and performers. `key` is the id of an event at its source and \
                 identifies it permanently. Existing events are not changed. Each event has its own result.",
            )
            .takes(
                body::<ImportBody>,
                json!({"events": [{
                    "key": "season-2031:14934", "name": "An Evening of Quartets", "starts_at": "2031-05-01T19:30:00+02:00",
                    "venue": {"name": "Old Hall", "city": "Berlin", "country": "DE", "time_zone": "Europe/Berlin", "capacity": 450},
                    "performers": [{"name": "The Quartet", "genre": "string quartet"}], "currency": "EUR", "price": 4500,
                }]}),
            )
            .gives(200, "The result for each event.", answer::<ImportOut>)
            .written(),
    ]
}
