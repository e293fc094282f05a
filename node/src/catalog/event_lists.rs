//! Published events in each order in which they are listed, updated as the catalog changes. A page
//! costs only the events that it reads, and filters mostly compare numbers. The order follows from
//! the replicated catalog, so it is the same on every node.

use std::collections::{BTreeSet, HashMap};
use std::ops::Bound::{Excluded, Unbounded};
use std::ops::Deref;
use std::sync::Arc;

use boxoffice_api::backend::{Bound, EventFilter, Sort};
use boxoffice_api::days;
use boxoffice_ledger::catalog::CatalogLedger;
use boxoffice_ledger::command::{Event, EventStatus};
use boxoffice_ledger::ids::{EventId, PerformerId, VenueId};
use boxoffice_ledger::money::Currency;
use boxoffice_ledger::states::SaleState;
use boxoffice_ledger::time::Timestamp;
use boxoffice_search::{DateChoice, fold};
use parking_lot::Mutex;

/// An event's position in an order, compared field by field. The lowest is first; no two are equal.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Rank {
    pub primary: u64,
    pub secondary: u64,
    pub name: Arc<str>,
    pub event: EventId,
}

/// Bytes of a name that are compared.
const NAME_BYTES: usize = 128;

#[derive(Default)]
pub struct Popular {
    orders: Mutex<Orders>,
}

#[derive(Default)]
struct Orders {
    filled: bool,
    lines: HashMap<EventId, FilterFields>,
    popular: BTreeSet<Rank>,
    soonest: BTreeSet<Rank>,
    named: BTreeSet<Rank>,
    /// The dates of each series, by its key.
    series: HashMap<String, BTreeSet<EventId>>,
    /// Number of each city and category in use, by its folded text.
    words: HashMap<String, u32>,
}

/// The fields that filters and orders compare.
struct FilterFields {
    id: EventId,
    demand: u64,
    /// As [`name_rank`] returns it.
    name: Arc<str>,
    city: u32,
    category: u32,
    venue: VenueId,
    performers: Vec<PerformerId>,
    series: Option<String>,
    /// The time from which its sale is open; `None` if it has no such time.
    on_sale_from: Option<Timestamp>,
    /// The later opening of the two copies of its terms; 0 = none. From then on, its sale need not
    /// be asked whether it opens soon.
    opens_by: Timestamp,
    sales_end: Timestamp,
    starts_at: Timestamp,
    /// Local time at the venue when it starts, as if that were UTC.
    starts_local: Timestamp,
    /// The start of its last day, in the same form; `None` while it waits for a new date.
    last_day: Option<Timestamp>,
    /// The end of an event of several days.
    runs_until: Option<Timestamp>,
    over_at: Timestamp,
    available: bool,
    currency: Currency,
    /// The lowest price that is still available; `None` = nothing is.
    from_price: Option<u64>,
}

impl FilterFields {
    fn rank(&self, sort: Sort) -> Rank {
        let start = self.starts_at.0;
        let (primary, secondary, name) = match sort {
            Sort::Popular => (u64::MAX - self.demand, start, Arc::default()),
            Sort::Start | Sort::StartDesc => (start, 0, Arc::default()),
            Sort::Name => (0, 0, Arc::clone(&self.name)),
        };
        Rank { primary, secondary, name, event: self.id }
    }

    fn choice(&self, now: Timestamp) -> DateChoice {
        DateChoice {
            is_over: self.over_at <= now,
            is_sold_out: !self.available,
            is_off_sale: self.on_sale_from.is_none_or(|from| from > now) || self.sales_end <= now,
            starts_at_us: self.starts_at.0,
            id: self.id.0,
        }
    }

    /// Whether it still takes place at this bound.
    fn lasts_until(&self, bound: Bound) -> bool {
        match bound {
            Bound::Moment(at) => self.runs_until > Some(at),
            Bound::Day(midnight) => self.last_day >= Some(midnight),
        }
    }

    /// Whether it starts at this bound or later.
    fn is_from(&self, bound: Bound) -> bool {
        match bound {
            Bound::Moment(at) => self.starts_at >= at,
            Bound::Day(midnight) => self.starts_local >= midnight,
        }
    }
}

/// The local time of a time zone at a moment, as if that were UTC. For a zone that this node does
/// not know, it is UTC.
pub fn local_time(at: Timestamp, time_zone: &str) -> Timestamp {
    let offset = boxoffice_api::zones::local(at, time_zone).offset();
    Timestamp(at.0.saturating_add_signed(i64::from(offset.seconds()) * 1_000_000))
}

/// Catalog changes that the lists do not have yet.
#[derive(Debug, Default)]
pub struct Unranked {
    /// Events that changed, or whose sales figures did.
    pub events: BTreeSet<EventId>,
    pub venues: BTreeSet<VenueId>,
    /// The catalog was replaced: everything may have changed.
    pub everything: bool,
}

impl Popular {
    /// Brings the lists up to date with the applied catalog. Changes are taken under the lock, so
    /// that a concurrent caller finds them applied.
    pub fn update<C: Deref<Target = CatalogLedger>>(
        &self,
        catalog: impl FnOnce() -> C,
        changed: impl FnOnce() -> Unranked,
    ) {
        let mut orders = self.orders.lock();
        let changed = changed();
        if orders.filled
            && !changed.everything
            && changed.events.is_empty()
            && changed.venues.is_empty()
        {
            return;
        }
        orders.update(&catalog(), changed);
    }

    /// The next events of an order that match the filter and for which `passes` is true. Returns
    /// one more than `limit` if there are more. Each comes with its rank. A collapsed series may
    /// have the rank of another of its dates.
    pub fn page(
        &self,
        filter: &EventFilter,
        now: Timestamp,
        after: Option<Rank>,
        limit: usize,
        passes: impl Fn(EventId) -> bool,
    ) -> Vec<(Rank, EventId)> {
        let orders = self.orders.lock();
        let Some(wanted) = Wanted::new(filter, now, &orders.words) else { return Vec::new() };
        let of_series: Option<BTreeSet<Rank>> = filter
            .series
            .as_ref()
            .map(|key| orders.dates(key).map(|line| line.rank(filter.sort)).collect());
        let order = of_series.as_ref().unwrap_or(match filter.sort {
            Sort::Popular => &orders.popular,
            Sort::Start | Sort::StartDesc => &orders.soonest,
            Sort::Name => &orders.named,
        });
        let after = after.map_or(Unbounded, Excluded);
        let ranks: &mut dyn Iterator<Item = &Rank> = if filter.sort == Sort::StartDesc {
            &mut order.range((Unbounded, after)).rev()
        } else {
            &mut order.range((after, Unbounded))
        };
        let mut collapsed = HashMap::new();
        let listed = ranks.filter_map(|rank| {
            let line = orders.lines.get(&rank.event).filter(|line| wanted.fits(line))?;
            let Some(key) = line.series.as_deref().filter(|_| filter.collapse) else {
                return passes(rank.event).then(|| (rank.clone(), rank.event));
            };
            let (ranked, shown) =
                (*collapsed.entry(key).or_insert_with(|| orders.collapse(key, &wanted, &passes)))?;
            (ranked == rank.event).then(|| (rank.clone(), shown))
        });
        listed.take(limit + 1).collect()
    }

    /// The number of dates of a series that are not over, apart from one event.
    pub fn more_dates(&self, series: &str, except: EventId, now: Timestamp) -> usize {
        self.orders
            .lock()
            .dates(series)
            .filter(|line| line.over_at > now && line.id != except)
            .count()
    }
}

impl Orders {
    fn dates(&self, series: &str) -> impl Iterator<Item = &FilterFields> {
        self.series.get(series).into_iter().flatten().filter_map(|id| self.lines.get(id))
    }

    /// The date that gives a series its rank, and the date that is shown; `None` if none matches.
    /// They differ only by demand, where a series ranks as its most popular date. Neither depends
    /// on the cursor, so a series is on one page only.
    fn collapse(
        &self,
        series: &str,
        wanted: &Wanted<'_>,
        passes: impl Fn(EventId) -> bool,
    ) -> Option<(EventId, EventId)> {
        let mut dates: Vec<&FilterFields> =
            self.dates(series).filter(|line| wanted.fits(line)).collect();
        let first =
            |dates: &[&FilterFields]| dates.iter().map(|line| line.id).find(|id| passes(*id));
        dates.sort_unstable_by_key(|line| line.choice(wanted.now));
        let shown = first(&dates)?;
        if wanted.filter.sort != Sort::Popular {
            return Some((shown, shown));
        }
        dates.sort_by_cached_key(|line| line.rank(Sort::Popular));
        Some((first(&dates)?, shown))
    }

    fn update(&mut self, catalog: &CatalogLedger, changed: Unranked) {
        if changed.everything || !self.filled {
            *self = Self { filled: true, ..Self::default() };
            catalog.events().for_each(|event| self.put(catalog, event));
            return;
        }

        let mut events = changed.events;
        for venue in changed.venues {
            events.extend(catalog.events_at(venue).map(|event| event.id));
        }
        for id in events {
            self.remove(id);
            if let Some(event) = catalog.event(id) {
                self.put(catalog, event);
            }
        }
    }

    fn remove(&mut self, id: EventId) {
        if let Some(line) = self.lines.remove(&id) {
            self.popular.remove(&line.rank(Sort::Popular));
            self.soonest.remove(&line.rank(Sort::Start));
            self.named.remove(&line.rank(Sort::Name));
            if let Some(key) = &line.series
                && let Some(dates) = self.series.get_mut(key)
            {
                dates.remove(&id);
                if dates.is_empty() {
                    self.series.remove(key);
                }
            }
        }
    }

    fn put(&mut self, catalog: &CatalogLedger, event: &Event) {
        if event.status != EventStatus::Published {
            return;
        }
        let summary = catalog.summary(event.id);
        let opens_by = event.terms.opens_at.max(summary.and_then(|summary| summary.opens_at));
        let lowest = event.terms.prices.iter().min().copied().unwrap_or(0);
        let zone = catalog.venue(event.venue).map_or("", |venue| &venue.time_zone);

        // An event without a date comes last, and is not found under its old one.
        let start = event.expected_start();
        let line = FilterFields {
            id: event.id,
            demand: catalog.demand(event.id).0,
            name: name_rank(&event.name).into(),
            city: self.word(catalog.venue(event.venue).map_or("", |venue| &venue.city)),
            category: self.word(&event.category),
            venue: event.venue,
            performers: event.performers.clone(),
            series: event.series.clone(),
            on_sale_from: summary.and_then(|summary| match summary.state {
                SaleState::OnSale => Some(Timestamp(0)),
                SaleState::Published => summary.opens_at,
                _ => None,
            }),
            opens_by: opens_by.unwrap_or_default(),
            sales_end: event.sales_end(),
            starts_at: start,
            starts_local: local_time(start, zone),
            last_day: days::listed(event, zone).map(days::Days::last_midnight),
            runs_until: days::runs_until(event, zone),
            over_at: days::listed_until(event, zone),
            // An event without sales figures has sold nothing.
            available: summary.is_none_or(|summary| summary.available > 0),
            currency: event.terms.currency,
            from_price: summary.map_or(Some(lowest), |summary| summary.from_price),
        };
        self.popular.insert(line.rank(Sort::Popular));
        self.soonest.insert(line.rank(Sort::Start));
        self.named.insert(line.rank(Sort::Name));
        if let Some(key) = &event.series {
            self.series.entry(key.clone()).or_default().insert(event.id);
        }
        self.lines.insert(event.id, line);
    }

    fn word(&mut self, text: &str) -> u32 {
        let next = u32::try_from(self.words.len()).unwrap_or(u32::MAX);
        *self.words.entry(fold(text)).or_insert(next)
    }
}

/// A name as lists compare it.
fn name_rank(name: &str) -> String {
    let mut folded = fold(name);
    let mut end = folded.len().min(NAME_BYTES);
    while !folded.is_char_boundary(end) {
        end -= 1;
    }
    folded.truncate(end);
    folded
}

/// A filter with its city and category as numbers.
struct Wanted<'a> {
    filter: &'a EventFilter,
    now: Timestamp,
    city: Option<u32>,
    category: Option<u32>,
}

impl<'a> Wanted<'a> {
    /// `None` when no event can match, because none has that city or category.
    fn new(filter: &'a EventFilter, now: Timestamp, words: &HashMap<String, u32>) -> Option<Self> {
        let number = |text: &Option<String>| match text {
            None => Some(None),
            Some(text) => words.get(&fold(text)).map(|&number| Some(number)),
        };
        Some(Self { filter, now, city: number(&filter.city)?, category: number(&filter.category)? })
    }

    fn fits(&self, line: &FilterFields) -> bool {
        let filter = self.filter;
        self.city.is_none_or(|city| city == line.city)
            && self.category.is_none_or(|category| category == line.category)
            && filter.venue.is_none_or(|venue| venue == line.venue)
            && filter.performer.is_none_or(|performer| line.performers.contains(&performer))
            && filter.from.is_none_or(|from| line.is_from(from) || line.lasts_until(from))
            && filter.to.is_none_or(|to| !line.is_from(to))
            && (filter.from.is_some() || filter.to.is_some() || line.over_at > self.now)
            && (!filter.sale_soon || line.opens_by > self.now)
            && (!filter.available || line.available)
            && filter.currency.is_none_or(|currency| currency == line.currency)
            && filter
                .min_price
                .is_none_or(|least| line.from_price.is_some_and(|price| price >= least))
            && filter
                .max_price
                .is_none_or(|most| line.from_price.is_some_and(|price| price <= most))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_are_compared_without_case_and_accents() {
        assert_eq!(name_rank("  \u{c9}tude No. 3"), "etude no 3");
        assert_eq!(name_rank(&"\u{4E16}".repeat(60)).len(), 126, "never half a letter");
    }
}
