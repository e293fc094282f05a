//! Files as the body of an import. They become the same events that `boxoffice event import` sends
//! for them.

use boxoffice_import::listings::{self, HalfOfDay, Listings, Options};
use boxoffice_import::message::{Message, Reason};
use boxoffice_import::text;
use boxoffice_import::written::DateOrder;
use boxoffice_ledger::limits::PRICE_MAX;
use boxoffice_ledger::model::orders::{BookingFee, TaxRate};
use boxoffice_ledger::model::promos::BPS_MAX;
use boxoffice_ledger::money::Currency;
use schemars::JsonSchema;
use serde::Deserialize;
use serde_json::{Value, json};

use super::{EVENTS_MAX, ImportBody, ImportEventBody};
use crate::bugs;
use crate::endpoint::extract::Number;
use crate::endpoint::list_file::{self, ListFile, SkippedEntryOut};
use crate::endpoint::response::HttpResult;
use crate::http::check::{Check, Variant};
use crate::http::error::{Code, HttpProblem};
use crate::http::json;

/// Most entries that a response lists as skipped.
const SKIPPED_MAX: usize = 1_000;

#[derive(Deserialize, JsonSchema)]
pub struct FileQuery {
    /// Puts the events on sale, also the drafts of an earlier import. An event that overlaps
    /// another at its venue stays a draft, and so does one that may replace a missing date.
    pub publish: Option<bool>,
    /// With `publish`: also publishes those events.
    pub allow_overlap: Option<bool>,
    /// For events without a capacity, at a venue without seats: the number of places.
    pub capacity: Option<Number<u32>>,
    /// The booking fee that each price includes: its amount, in minor units. With this or
    /// `fee_share_bps`, the drafts of an earlier import get it too.
    fee_fixed: Option<Number<u64>>,
    /// The currency of that amount. Events in another one do not get it. By default, each event's.
    fee_currency: Option<String>,
    /// The fee's share of the price, in basis points.
    fee_share_bps: Option<Number<u32>>,
    /// The tax that the fee includes, in parts per million. By default, the event's rate.
    fee_tax_ppm: Option<Number<u32>>,
    /// Leaves the fee of existing drafts as it is.
    keep_fees: Option<bool>,
    /// For lines without a price: the price of every place, in minor units.
    price: Option<Number<u64>>,
    /// For lines without a currency: its ISO 4217 code.
    currency: Option<String>,
    /// For lines without a tax rate: the tax that prices include, in parts per million.
    tax_ppm: Option<Number<u32>>,
    /// For lines without a series: its name.
    series: Option<String>,
    /// For lines without a venue: its name.
    venue: Option<String>,
    /// For lines without a city: its name.
    city: Option<String>,
    /// For lines without a time zone: its IANA name.
    time_zone: Option<String>,
    /// For a list: whether the day or the month is first in dates such as 01/05/2027. Without
    /// it, such dates are refused.
    date_order: Option<Variant<DateOrder>>,
    /// For a list: whether starts such as 7:30 are before or after noon. Without it, such
    /// starts are refused.
    half_of_day: Option<Variant<HalfOfDay>>,
}

/// The events of a request, and what was left out of its file.
#[derive(Default)]
pub struct Upload {
    pub(super) events: Vec<ImportEventBody>,
    /// The line of each event. Empty if the request is no list.
    pub lines: Vec<u64>,
    pub skipped: Vec<SkippedEntryOut>,
    pub warnings: Vec<Message>,
}

/// The booking fee of a request.
#[derive(Clone, Copy)]
pub struct Fee {
    terms: BookingFee,
    currency: Option<Currency>,
    /// Whether existing drafts get it too.
    pub is_replacing: bool,
}

impl Fee {
    /// That of an event in this currency; `None` if it is nothing.
    pub fn of(self, currency: Currency) -> Option<BookingFee> {
        let fits = self.currency.is_none_or(|own| own == currency);
        let fee = BookingFee { fixed: if fits { self.terms.fixed } else { 0 }, ..self.terms };
        (fee.fixed > 0 || fee.share_bps > 0).then_some(fee)
    }
}

impl FileQuery {
    pub fn fee(&self) -> HttpResult<Fee> {
        let fixed = self.fee_fixed.as_ref().map(|fixed| fixed.0);
        let [share_bps, tax] =
            [&self.fee_share_bps, &self.fee_tax_ppm].map(|one| one.as_ref().map(|one| one.0));
        let mut check = Check::default();
        check.range("?fee_fixed", fixed.unwrap_or(0), 0, PRICE_MAX);
        check.range("?fee_share_bps", share_bps.unwrap_or(0).into(), 0, BPS_MAX.into());
        check.range("?fee_tax_ppm", tax.unwrap_or(0).into(), 0, TaxRate::PPM_MAX.into());
        let currency =
            self.fee_currency.as_ref().and_then(|it| check.currency("?fee_currency", it));
        check.done()?;
        Ok(Fee {
            terms: BookingFee {
                fixed: fixed.unwrap_or(0),
                share_bps: share_bps.unwrap_or(0),
                tax: tax.map(TaxRate),
            },
            currency,
            is_replacing: (fixed.is_some() || share_bps.is_some()) && self.keep_fees != Some(true),
        })
    }

    pub fn options(self) -> HttpResult<Options> {
        Ok(Options {
            price: self.price.map(|price| price.0),
            currency: self.currency,
            tax_ppm: self.tax_ppm.map(|tax| tax.0),
            series: self.series,
            venue: self.venue,
            city: self.city,
            time_zone: self.time_zone,
            date_order: self.date_order.map(|name| name.checked("?date_order")).transpose()?,
            half_of_day: self.half_of_day.map(|name| name.checked("?half_of_day")).transpose()?,
        })
    }
}

/// Reads a body other than our JSON in plain UTF-8: a list, or that JSON as an editor saved it.
///
/// # Errors
/// 422 if the format is unknown, or if no event can be read.
pub async fn read(body: ListFile, options: Options) -> HttpResult<Upload> {
    let read = move || {
        let file = body.file();
        let error = match listings::read_at_most(file, &options, EVENTS_MAX) {
            Ok(found) => return upload(found),
            Err(error) => error,
        };
        let text = text::decode(file.bytes, file.charset);
        let is_json = text.trim_start().starts_with('{')
            || (!body.is_list && error.reason == Reason::NoHeader);
        if is_json {
            json::check_size(text.as_bytes())?;
        }
        if !is_json || is_foreign_json(&text) {
            return Err(list_file::refused(&error));
        }
        let ImportBody { events } = json::parse(text.as_bytes())?;
        Ok(Upload { events, ..Upload::default() })
    };
    // Parsing a large file would block a thread that serves other requests.
    bugs::joined(tokio::task::spawn_blocking(read)).await?
}

/// Whether a text is JSON with some content, but no attempt at our own format.
fn is_foreign_json(text: &str) -> bool {
    match serde_json::from_str(text) {
        Ok(Value::Object(fields)) => !fields.is_empty() && !fields.contains_key("events"),
        Ok(Value::Array(items)) => !items.is_empty(),
        _ => false,
    }
}

fn upload(found: Listings) -> HttpResult<Upload> {
    let skipped = Vec::from_iter(found.skipped.iter().take(SKIPPED_MAX).map(SkippedEntryOut::new));
    if found.listings.is_empty() {
        let problem =
            HttpProblem::new(Code::ValidationFailed, "The file has no event that can be read.");
        return Err(problem.with("errors", json!(skipped)));
    }

    let mut upload = Upload { skipped, warnings: found.warnings, ..Upload::default() };
    for listing in found.listings {
        let event = listing.to_json(None);
        upload.events.push(json::parse(event.to_string().as_bytes())?);
        upload.lines.push(listing.line);
    }
    Ok(upload)
}
