//! Reads the event in one line of a list. Every error names its line and column.

use boxoffice_ledger::money::Currency;
use jiff::tz::TimeZone;

use super::columns::{Column, Header};
use super::{Listing, ListingVenue, Options, cells, one_line, places, slug};
use crate::message::{Message, Reason};
use crate::sheet::Row;
use crate::zones;

/// A line while it is read. A method that returns `None` has added an error.
pub struct Line<'a> {
    pub header: &'a Header,
    pub options: &'a Options,
    /// Whether any time in the file is written as 13:00 or later.
    pub has_24_hours: bool,
    /// Whether any start in the file is before 9:00, without am or pm.
    pub has_early_start: bool,
    pub row: &'a Row,
    pub errors: Vec<Message>,
}

/// In minor units.
struct Prices {
    price: Option<u64>,
    level_prices: Vec<(String, u64)>,
    currency: Currency,
}

impl<'a> Line<'a> {
    pub fn listing(&mut self) -> Option<Listing> {
        let width = self.header.names.width();
        if self.row.width() > width {
            let error = Message::new(Reason::ExtraCells).at(self.row.line);
            self.errors.push(Message { column: Some(width + 1), ..error });
            return None;
        }

        let name = self.required(Column::Name, None);
        let place = self.place();
        // Without a time zone, the form of the times is still checked.
        let zone =
            place.as_ref().and_then(|place| zones::find(&place.time_zone)).unwrap_or(TimeZone::UTC);
        let times = self.times(&zone);
        let prices = self.prices();
        let tax_ppm = match self.cell(Column::Tax) {
            "" => self.options.tax_ppm,
            text => Some(self.check(Column::Tax, cells::tax_ppm(text).ok_or(Reason::NotTax))?),
        };
        let name = name?;
        let place = place?;
        let (starts_at_us, ends_at_us) = times?;
        let Prices { price, level_prices, currency } = prices?;
        let short = |text: &str| slug(text).chars().take(80).collect::<String>();
        let key = match self.cell(Column::Key) {
            "" => format!(
                "csv:{}:{}:{}:{}",
                short(&name),
                starts_at_us / 1_000_000,
                short(&place.name),
                short(&place.city)
            ),
            key => format!("csv:{key}"),
        };
        let performers = self
            .cell(Column::Performers)
            .split([';', '|', '\n'])
            .map(one_line)
            .filter(|name| !name.is_empty());
        Some(Listing {
            key,
            name,
            description: self.cell(Column::Description).to_owned(),
            category: one_line(self.cell(Column::Category)),
            series: self.text(Column::Series, self.options.series.as_deref()),
            joins_series: false,
            place,
            artists: performers.collect(),
            starts_at_us,
            ends_at_us,
            price,
            level_prices,
            currency: currency.code().to_owned(),
            tax_ppm,
            line: self.row.line,
        })
    }

    fn place(&mut self) -> Option<ListingVenue> {
        let options = self.options;
        let mut lines = self.cell(Column::Venue).split(['\n', ',']).map(one_line);
        let first = lines.find(|line| !line.is_empty()).filter(|_| self.header.has_addresses);
        let name = first.or_else(|| self.required(Column::Venue, options.venue.as_deref()));
        let city = self.required(Column::City, options.city.as_deref());
        let capacity = match self.cell(Column::Capacity) {
            "" => Some(None),
            text => {
                let people = cells::amount(text, 0).ok().and_then(|all| u32::try_from(all).ok());
                let people = people.filter(|&people| people > 0).ok_or(Reason::NotCapacity);
                self.check(Column::Capacity, people).map(Some)
            }
        };
        let country = match self.cell(Column::Country) {
            "" => "",
            text => {
                self.check(Column::Country, places::find_country(text).ok_or(Reason::NotCountry))?
            }
        };
        let stated = self.required(Column::TimeZone, options.time_zone.as_deref())?;
        let zone = zones::find(&stated).and_then(|zone| zone.iana_name().map(str::to_owned));
        if zone.is_none() {
            self.refuse(Column::TimeZone, Message::new(Reason::NotTimeZone).value(&stated));
        }
        Some(ListingVenue {
            name: name?,
            city: city?,
            country: country.to_owned(),
            time_zone: zone?,
            capacity: capacity?,
        })
    }

    fn prices(&mut self) -> Option<Prices> {
        let stated = match self.cell(Column::Currency) {
            "" => self.header.currency,
            text => Some(
                self.check(Column::Currency, cells::currency(text).ok_or(Reason::NotCurrency))?,
            ),
        };
        let default = self.options.currency.as_deref().and_then(cells::currency);
        let header = self.header;
        let columns =
            [Column::Price].into_iter().chain((0..header.levels.len()).map(Column::Level));
        let filled = Vec::from_iter(columns.filter(|column| !self.cell(*column).is_empty()));
        let sign = |column: &Column| cells::split_price(self.cell(*column)).ok()?.1;
        let currency = stated.or_else(|| filled.iter().find_map(sign)).or(default);

        // The default is an amount of the default currency.
        let has_own = header.columns.contains_key(&Column::Price) || !header.levels.is_empty();
        let fits = !has_own || currency.zip(default).is_none_or(|(own, default)| own == default);
        let mut price = self.options.price.filter(|_| fits);
        if filled.is_empty() {
            let column = if header.levels.is_empty() { Column::Price } else { Column::Level(0) };
            let found = price.ok_or(Reason::Empty).and(currency.ok_or(Reason::NoCurrency));
            let currency = self.check(column, found)?;
            return Some(Prices { price, level_prices: Vec::new(), currency });
        }

        let mut level_prices = Vec::new();
        for column in filled {
            let text = self.cell(column);
            let read = cells::split_price(text)
                .and_then(|_| cells::price(text, currency.ok_or(Reason::NoCurrency)?));
            match (column, self.check(column, read)?) {
                (Column::Level(nth), own) => level_prices.push((header.levels[nth].clone(), own)),
                (_, own) => price = Some(own),
            }
        }
        Some(Prices { price, level_prices, currency: currency? })
    }

    fn required(&mut self, column: Column, default: Option<&str>) -> Option<String> {
        self.check(column, self.text(column, default).ok_or(Reason::Empty))
    }

    /// The text of a cell on one line, or else the default.
    fn text(&self, column: Column, default: Option<&str>) -> Option<String> {
        let texts = [self.cell(column), default.unwrap_or_default()].map(one_line);
        texts.into_iter().find(|text| !text.is_empty())
    }

    pub fn cell(&self, column: Column) -> &'a str {
        self.header.cell(self.row, column)
    }

    /// The value, or `None` after adding the error for this column.
    pub fn check<T>(&mut self, column: Column, result: Result<T, Reason>) -> Option<T> {
        let text = self.cell(column);
        result.inspect_err(|&reason| self.refuse(column, Message::new(reason).value(text))).ok()
    }

    fn refuse(&mut self, column: Column, error: Message) {
        let index = self.header.columns.get(&column);
        self.errors.push(Message {
            column: index.map(|index| index + 1),
            heading: index.map(|&at| self.header.headings[at].clone()).unwrap_or_default(),
            ..error.at(self.row.line)
        });
    }
}
