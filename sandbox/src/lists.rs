//! The lists of intents, refunds, disputes and events: newest first, and paged as Stripe pages
//! them.

use std::cmp::Reverse;

use serde_json::{Value, json};

use super::api_error::ApiError;
use super::draft::Draft;
use super::form::Form;
use super::objects;
use super::table::{Row, Table};

/// The default and the maximum number of objects on a page.
const PAGE: usize = 10;
const PAGE_MAX: usize = 100;

/// The parameters of every list.
const PAGING: [&str; 4] = ["limit", "starting_after", "ending_before", "created[gte]"];

struct List<'a, T> {
    /// The name of its objects, such as `refund`.
    object: &'static str,
    table: &'a Table<T>,
    /// The parameter that selects groups of the table.
    filter: Option<&'static str>,
    /// Objects that were created before this time have expired, in milliseconds since the Unix
    /// epoch.
    kept_from_ms: u64,
}

/// `GET /v1/payment_intents`.
pub fn intents(draft: &Draft<'_>, form: &Form) -> Result<Value, ApiError> {
    let list = List {
        object: "payment_intent",
        table: draft.books.intents(),
        filter: None,
        kept_from_ms: 0,
    };
    let expand_charge = form.expands("data.latest_charge");
    list.page(form, |intent| objects::intent(draft.books, draft.site, intent, expand_charge))
}

/// `GET /v1/refunds`.
pub fn refunds(draft: &Draft<'_>, form: &Form) -> Result<Value, ApiError> {
    if let Some(id) =
        form.get("payment_intent").filter(|id| draft.books.intents().get(id).is_none())
    {
        return Err(ApiError::missing("payment_intent", id).with_status(400));
    }
    List {
        object: "refund",
        table: draft.books.refunds(),
        filter: Some("payment_intent"),
        kept_from_ms: 0,
    }
    .page(form, objects::refund)
}

/// `GET /v1/disputes`.
pub fn disputes(draft: &Draft<'_>, form: &Form) -> Result<Value, ApiError> {
    List {
        object: "dispute",
        table: draft.books.disputes(),
        filter: Some("payment_intent"),
        kept_from_ms: 0,
    }
    .page(form, objects::dispute)
}

/// `GET /v1/events`.
pub fn events(draft: &Draft<'_>, form: &Form) -> Result<Value, ApiError> {
    let kept_from_ms = draft.books.events_kept_from_ms(draft.now_ms);
    List { object: "event", table: draft.books.events(), filter: Some("types[]"), kept_from_ms }
        .page(form, objects::event)
}

impl<T: Row> List<'_, T> {
    /// With `ending_before`, the page has the objects just after that one, and `has_more` says that
    /// newer ones exist.
    fn page(&self, form: &Form, to_json: impl Fn(&T) -> Value) -> Result<Value, ApiError> {
        form.check_names(&PAGING.into_iter().chain(self.filter).collect::<Vec<_>>())?;
        let limit = limit(form)?;
        let since_ms = since_ms(form)?.max(self.kept_from_ms);
        let older_than = self.cursor(form, "starting_after")?;
        let newer_than = self.cursor(form, "ending_before")?;
        if older_than.is_some() && newer_than.is_some() {
            return Err(ApiError::invalid(
                "parameters_exclusive",
                "You may only specify one of starting_after and ending_before.",
            ));
        }

        let seqs = newer_than.map_or(0, |seq| seq + 1)..older_than.unwrap_or(u64::MAX);
        let mut groups: Vec<Option<&str>> =
            self.filter.into_iter().flat_map(|name| form.all(name)).map(Some).collect();
        if groups.is_empty() {
            groups.push(None);
        }

        // Each group gives at most a page, so the time does not depend on the number of other
        // objects.
        let mut found = Vec::new();
        for group in groups {
            let rows = self.table.range(group, seqs.clone());
            match newer_than {
                Some(_) => {
                    found.extend(rows.filter(|row| row.created_ms() >= since_ms).take(limit + 1))
                }
                None => found.extend(
                    rows.rev().take_while(|row| row.created_ms() >= since_ms).take(limit + 1),
                ),
            }
        }
        found.sort_by_key(|row| Reverse(row.seq()));
        found.dedup_by_key(|row| row.seq());
        let left_out = found.len().saturating_sub(limit);
        let page =
            found.into_iter().skip(if newer_than.is_some() { left_out } else { 0 }).take(limit);
        let data: Vec<Value> = page.map(to_json).collect();
        Ok(json!({
            "object": "list",
            "url": format!("/v1/{}s", self.object),
            "data": data,
            "has_more": left_out > 0,
        }))
    }

    /// The position of the object that a parameter names.
    fn cursor(&self, form: &Form, name: &str) -> Result<Option<u64>, ApiError> {
        let Some(id) = form.get(name) else { return Ok(None) };
        let row = self.table.get(id).filter(|row| row.created_ms() >= self.kept_from_ms);
        row.map(|row| Some(row.seq()))
            .ok_or_else(|| ApiError::missing(self.object, id).with_param(name).with_status(400))
    }
}

fn limit(form: &Form) -> Result<usize, ApiError> {
    match form.get("limit").map(str::parse) {
        None => Ok(PAGE),
        Some(Ok(limit @ 1..=PAGE_MAX)) => Ok(limit),
        Some(_) => {
            Err(ApiError::invalid("parameter_invalid_integer", "limit must be between 1 and 100.")
                .with_param("limit"))
        }
    }
}

fn since_ms(form: &Form) -> Result<u64, ApiError> {
    let invalid = |_| {
        ApiError::invalid(
            "parameter_invalid_integer",
            "created[gte] must be a Unix time in seconds.",
        )
        .with_param("created")
    };
    form.get("created[gte]")
        .map_or(Ok(0), str::parse::<u64>)
        .map(|since_s| since_s.saturating_mul(1000))
        .map_err(invalid)
}
