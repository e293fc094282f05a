//! The schema of the index: the texts of an event by field and all together, and numbers to filter,
//! group and rank by.

use tantivy::TantivyDocument;
use tantivy::schema::{
    FAST, Field, INDEXED, IndexRecordOption, STRING, Schema, Term, TextFieldIndexing, TextOptions,
};

use crate::document::{EventDoc, currency_number, series_number};
use crate::query::{required_parts, whole_name};
use crate::text::{ANALYZER, CUT, clean};
use crate::weights::Grade;
use crate::words::Words;
use crate::{city, country, dates, names, rank};

/// Names of the fast fields. Segments look them up by name.
pub(crate) const ID_HIGH: &str = "id_high";
pub(crate) const ID_LOW: &str = "id_low";
pub(crate) const RANK: &str = "rank";
pub(crate) const MONTH: &str = "month";
pub(crate) const CONTENT_FINGERPRINT: &str = "content_print";
pub(crate) const FIGURES_FINGERPRINT: &str = "figures_print";
pub(crate) const STARTS_AT: &str = "starts_at";
pub(crate) const STARTS_LOCAL: &str = "starts_local";
pub(crate) const LAST_DAY: &str = "last_day";
pub(crate) const LAST_MOMENT: &str = "last_moment";
pub(crate) const SALES_END: &str = "sales_end";
pub(crate) const OVER_AT: &str = "over_at";
pub(crate) const CURRENCY: &str = "currency";
pub(crate) const FROM_PRICE: &str = "from_price";
pub(crate) const AVAILABILITY: &str = "availability";
pub(crate) const ON_SALE: &str = "on_sale";
pub(crate) const SERIES: &str = "series";
/// Texts in their original spelling, to group by.
pub(crate) const NAME_SHOWN: &str = "name_shown";
pub(crate) const PERFORMER_SHOWN: &str = "performer_shown";
pub(crate) const VENUE_SHOWN: &str = "venue_shown";
pub(crate) const CITY_SHOWN: &str = "city_shown";
pub(crate) const CATEGORY_SHOWN: &str = "category_shown";
/// Ids as text, to filter and to group by.
pub(crate) const VENUE_ID: &str = "venue_id";

/// Raise this when the fields or the tokenization change. An index of an older version is then
/// rebuilt, and serves until then if it has all of these fields.
pub(crate) const VERSION: u32 = 12;

/// Handles of the fields.
#[derive(Clone, Debug)]
pub(crate) struct Fields {
    /// The id, to delete by.
    id: Field,
    pub name: Field,
    pub performers: Field,
    pub venue: Field,
    pub city: Field,
    country: Field,
    pub category: Field,
    description: Field,
    /// Terms for each of its days, and for the time of its start.
    pub dates: Field,
    /// The words of all texts except `dates`, once each. Their frequency is the grade of the best
    /// field that has them.
    pub words: Field,
    /// Pairs of consecutive words in all texts except the description, and the whole name.
    pub pairs: Field,
    /// Long words, reversed, so that the last part of a compound is a prefix.
    pub endings: Field,
    pub venue_id: Field,
    pub performer_ids: Field,
    id_high: Field,
    id_low: Field,
    rank: Field,
    month: Field,
    content_print: Field,
    figures_print: Field,
    name_shown: Field,
    performer_shown: Field,
    venue_shown: Field,
    city_shown: Field,
    category_shown: Field,
    starts_at: Field,
    starts_local: Field,
    last_day: Field,
    last_moment: Field,
    sales_end: Field,
    over_at: Field,
    currency: Field,
    from_price: Field,
    availability: Field,
    on_sale: Field,
    series: Field,
}

/// The schema of this version.
pub(crate) fn schema() -> Schema {
    let text = |cut, record| {
        let indexing = TextFieldIndexing::default()
            .set_tokenizer(cut)
            .set_index_option(record)
            .set_fieldnorms(false);
        TextOptions::default().set_indexing_options(indexing)
    };
    let phrases = text(ANALYZER, IndexRecordOption::WithFreqsAndPositions);
    let shown = TextOptions::default().set_fast("raw");
    let mut schema = Schema::builder();
    schema.add_bytes_field("id", INDEXED);
    for name in ["name", "performers", "venue", "city", "country", "category", "description"] {
        schema.add_text_field(name, phrases.clone());
    }
    schema.add_text_field("dates", text(ANALYZER, IndexRecordOption::Basic));
    schema.add_text_field("words", text(CUT, IndexRecordOption::WithFreqs));
    schema.add_text_field("pairs", text(CUT, IndexRecordOption::Basic));
    schema.add_text_field("endings", text(CUT, IndexRecordOption::Basic));
    schema.add_text_field(VENUE_ID, STRING | FAST);
    schema.add_text_field("performer_ids", STRING);
    for name in [NAME_SHOWN, PERFORMER_SHOWN, VENUE_SHOWN, CITY_SHOWN, CATEGORY_SHOWN] {
        schema.add_text_field(name, shown.clone());
    }

    let numbers = [
        ID_HIGH,
        ID_LOW,
        RANK,
        MONTH,
        CONTENT_FINGERPRINT,
        FIGURES_FINGERPRINT,
        CURRENCY,
        FROM_PRICE,
        AVAILABILITY,
        ON_SALE,
        LAST_DAY,
        LAST_MOMENT,
        SALES_END,
    ];
    for name in numbers.into_iter().chain([STARTS_AT, STARTS_LOCAL, OVER_AT, SERIES]) {
        schema.add_u64_field(name, FAST);
    }
    schema.build()
}

impl Fields {
    /// The fields of a schema; `None` if one is missing.
    pub fn of(schema: &Schema) -> Option<Fields> {
        let field = |name: &str| schema.get_field(name).ok();
        Some(Fields {
            id: field("id")?,
            name: field("name")?,
            performers: field("performers")?,
            venue: field("venue")?,
            city: field("city")?,
            country: field("country")?,
            category: field("category")?,
            description: field("description")?,
            dates: field("dates")?,
            words: field("words")?,
            pairs: field("pairs")?,
            endings: field("endings")?,
            venue_id: field(VENUE_ID)?,
            performer_ids: field("performer_ids")?,
            id_high: field(ID_HIGH)?,
            id_low: field(ID_LOW)?,
            rank: field(RANK)?,
            month: field(MONTH)?,
            content_print: field(CONTENT_FINGERPRINT)?,
            figures_print: field(FIGURES_FINGERPRINT)?,
            name_shown: field(NAME_SHOWN)?,
            performer_shown: field(PERFORMER_SHOWN)?,
            venue_shown: field(VENUE_SHOWN)?,
            city_shown: field(CITY_SHOWN)?,
            category_shown: field(CATEGORY_SHOWN)?,
            starts_at: field(STARTS_AT)?,
            starts_local: field(STARTS_LOCAL)?,
            last_day: field(LAST_DAY)?,
            last_moment: field(LAST_MOMENT)?,
            sales_end: field(SALES_END)?,
            over_at: field(OVER_AT)?,
            currency: field(CURRENCY)?,
            from_price: field(FROM_PRICE)?,
            availability: field(AVAILABILITY)?,
            on_sale: field(ON_SALE)?,
            series: field(SERIES)?,
        })
    }

    /// The term that only this event has.
    pub fn own_term(&self, id: u128) -> Term {
        Term::from_field_bytes(self.id, &id.to_be_bytes())
    }

    /// The fields that hold texts, with their grades.
    pub fn graded(&self) -> [(Field, Grade); 7] {
        [
            (self.name, Grade::Name),
            (self.performers, Grade::Performer),
            (self.venue, Grade::Place),
            (self.city, Grade::Place),
            (self.country, Grade::Kind),
            (self.category, Grade::Kind),
            (self.description, Grade::Description),
        ]
    }

    /// The document for an event.
    pub fn document(&self, event: &EventDoc) -> TantivyDocument {
        let mut document = TantivyDocument::new();
        let country = country::words(&event.country);
        document.add_bytes(self.id, &event.id.to_be_bytes());
        let single = [
            (self.name, Grade::Name, &event.name),
            (self.venue, Grade::Place, &event.venue),
            (self.city, Grade::Place, &event.city),
            (self.country, Grade::Kind, &country),
            (self.category, Grade::Kind, &event.category),
            (self.description, Grade::Description, &event.description),
        ];
        let performers =
            event.performers.iter().map(|performer| (self.performers, Grade::Performer, performer));
        let mut words = Words::default();
        for (field, grade, text) in single.into_iter().chain(performers) {
            for text in names::spellings(text).map(|text| clean(&text)) {
                words.add_text(&text, grade);
                document.add_text(field, text);
            }
        }

        for parts in names::spellings(&event.name)
            .filter_map(|name| required_parts(&name))
            .filter(|parts| !parts.is_empty())
        {
            document.add_text(self.pairs, whole_name(&parts));
        }
        city::names(&event.city).for_each(|name| words.add_word(name.to_owned(), Grade::Place));
        document.add_text(self.words, words.graded());
        document.add_text(self.endings, words.endings());
        document.add_text(self.pairs, words.pairs());
        document.add_text(self.dates, dates::terms(event));
        let shown = [
            (self.name_shown, &event.name),
            (self.venue_shown, &event.venue),
            (self.city_shown, &event.city),
            (self.category_shown, &event.category),
        ];
        for (field, text) in shown
            .into_iter()
            .chain(event.performers.iter().map(|performer| (self.performer_shown, performer)))
        {
            if !text.is_empty() {
                document.add_text(field, text);
            }
        }
        document.add_text(self.venue_id, id_text(event.venue_id));
        event
            .performer_ids
            .iter()
            .for_each(|id| document.add_text(self.performer_ids, id_text(*id)));
        self.numbers(event, &mut document);
        document
    }

    fn numbers(&self, event: &EventDoc, document: &mut TantivyDocument) {
        let prints = event.fingerprints();
        let numbers = [
            (self.id_high, (event.id >> 64) as u64),
            (self.id_low, event.id as u64),
            (self.rank, rank::packed(event)),
            (self.content_print, prints.content),
            (self.figures_print, prints.figures),
            (self.starts_at, event.starts_at_us),
            (self.starts_local, event.starts_local_us),
            (self.last_day, event.last_day_us()),
            (self.last_moment, event.last_moment_us()),
            (self.sales_end, event.sales_end_us.unwrap_or(u64::MAX)),
            (self.over_at, event.over_at_us),
            (self.series, event.series.as_deref().map_or(0, series_number)),
            (self.currency, currency_number(event.currency)),
            (self.availability, event.availability as u64),
            (self.on_sale, event.on_sale_from_us.map_or(0, |from| from.max(1))),
        ];
        let months = event.days.into_iter().flat_map(dates::month_numbers);
        numbers
            .into_iter()
            .chain(months.map(|month| (self.month, month)))
            .chain(event.from_price.map(|price| (self.from_price, price)))
            .for_each(|(field, number)| document.add_u64(field, number));
    }
}

/// An id in the form that the index stores.
pub(crate) fn id_text(id: u128) -> String {
    format!("{id:032x}")
}
