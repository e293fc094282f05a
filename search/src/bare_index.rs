//! A plain tantivy index of the same events, with its default query parser and scores. Only the
//! benchmark uses it, as a baseline.

use std::path::Path;

use tantivy::collector::TopDocs;
use tantivy::query::QueryParser;
use tantivy::schema::{FAST, Field, STORED, STRING, Schema, TEXT};
use tantivy::{IndexReader, ReloadPolicy, TantivyDocument};

use crate::{EventDoc, SearchError};

/// Memory budget of the writer, in bytes.
const FILL_BYTES: usize = 100_000_000;

/// An index with the events as plain documents.
pub struct BareIndex {
    reader: IndexReader,
    parser: QueryParser,
}

impl BareIndex {
    /// Builds an index in an empty folder.
    ///
    /// # Errors
    /// [`SearchError::Index`] if it cannot be written.
    pub fn build(
        dir: &Path,
        events: impl IntoIterator<Item = EventDoc>,
    ) -> Result<BareIndex, SearchError> {
        build(dir, events).map_err(|error| SearchError::Index(error.to_string()))
    }

    /// Searches for the ten best events that have all words of a text, and returns their number.
    ///
    /// # Errors
    /// [`SearchError::Index`] if files cannot be read.
    pub fn search(&self, text: &str) -> Result<usize, SearchError> {
        let (query, _) = self.parser.parse_query_lenient(text);
        let hits = self.reader.searcher().search(&query, &TopDocs::with_limit(10).order_by_score());
        hits.map(|hits| hits.len()).map_err(|error| SearchError::Index(error.to_string()))
    }
}

fn build(dir: &Path, events: impl IntoIterator<Item = EventDoc>) -> tantivy::Result<BareIndex> {
    let mut schema = Schema::builder();
    let texts: [Field; 6] = ["name", "performers", "venue", "city", "category", "description"]
        .map(|name| schema.add_text_field(name, TEXT));
    let id = schema.add_text_field("id", STRING | STORED);
    let starts_at = schema.add_u64_field("starts_at", FAST);
    let index = tantivy::Index::create_in_dir(dir, schema.build())?;
    let mut writer = index.writer_with_num_threads::<TantivyDocument>(1, FILL_BYTES)?;
    for event in events {
        let mut document = TantivyDocument::new();
        let [name, performers, venue, city, category, description] = texts;
        let single = [
            (name, &event.name),
            (venue, &event.venue),
            (city, &event.city),
            (category, &event.category),
        ];
        for (field, text) in single.into_iter().chain([(description, &event.description)]) {
            document.add_text(field, text);
        }
        event.performers.iter().for_each(|performer| document.add_text(performers, performer));
        document.add_text(id, format!("{:032x}", event.id));
        document.add_u64(starts_at, event.starts_at_us);
        writer.add_document(document)?;
    }
    writer.commit()?;
    writer.wait_merging_threads()?;
    let mut parser = QueryParser::for_index(&index, texts.to_vec());
    parser.set_conjunction_by_default();
    let reader = index.reader_builder().reload_policy(ReloadPolicy::Manual).try_into()?;
    Ok(BareIndex { reader, parser })
}
