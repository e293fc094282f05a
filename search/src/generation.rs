//! One generation of the index: its files, its writer, and the view that searches use.

use std::sync::Arc;

use parking_lot::{Mutex, RwLock};
use tantivy::columnar::Column;
use tantivy::directory::error::OpenReadError;
use tantivy::indexer::{IndexWriterOptions, LogMergePolicy};
use tantivy::tokenizer::WhitespaceTokenizer;
use tantivy::{IndexReader, IndexWriter, ReloadPolicy, Searcher};

use crate::Fingerprints;
use crate::index_dir::Generation;
use crate::schema::{CONTENT_FINGERPRINT, FIGURES_FINGERPRINT, Fields, ID_HIGH, ID_LOW, schema};
use crate::storage::Storage;
use crate::tables::Tables;
use crate::text;

/// Memory budgets for uncommitted documents, in bytes: for updates, the minimum that tantivy
/// accepts; for building an index, enough to create few segments.
pub(crate) const UPDATE_BYTES: usize = 15_000_000;
pub(crate) const FILL_BYTES: usize = 100_000_000;
/// Segments of at most `SMALL_SEGMENT` events are merged with each other. Larger ones are merged
/// with segments that are at most `LAYER_FACTOR` times larger.
const SMALL_SEGMENT: u32 = 1_000;
const LAYER_FACTOR: f64 = 3.0;
/// Files that tantivy keeps beside its segments.
const META_FILES: [&str; 2] = ["meta.json", ".managed.json"];

/// An open generation.
pub(crate) struct OpenGeneration {
    pub generation: Generation,
    pub fields: Fields,
    reader: IndexReader,
    writer: Mutex<IndexWriter>,
    /// The state that searches use.
    pub view: RwLock<View>,
}

#[derive(Clone)]
pub(crate) struct View {
    pub searcher: Searcher,
    /// One for each segment.
    pub tables: Vec<Arc<Tables>>,
    pub position: Option<u64>,
}

/// Opens a generation. `None` if it was never completed, or lacks a field that searches need.
pub(crate) fn open(generation: &Generation) -> tantivy::Result<Option<OpenGeneration>> {
    if META_FILES.iter().any(|file| !generation.path.join(file).exists()) {
        return Ok(None);
    }
    let index = tantivy::Index::open(Storage::open(&generation.path)?)?;
    let position = index
        .load_metas()?
        .payload
        .as_deref()
        .and_then(|payload| position_of(payload, generation.version));
    let Some(fields) = Fields::of(&index.schema()).filter(|_| position.is_some()) else {
        return Ok(None);
    };
    if let Some(file) = index.validate_checksum()?.into_iter().next() {
        let error = std::io::Error::new(std::io::ErrorKind::InvalidData, "checksum mismatch");
        return Err(OpenReadError::wrap_io_error(error, file).into());
    }
    start(index, generation, fields, position, UPDATE_BYTES).map(Some)
}

/// Creates an empty generation.
pub(crate) fn create(
    generation: &Generation,
    writer_bytes: usize,
) -> tantivy::Result<OpenGeneration> {
    std::fs::create_dir_all(&generation.path)?;
    let schema = schema();
    let Some(fields) = Fields::of(&schema) else {
        return Err(tantivy::TantivyError::SchemaError("a field is missing".into()));
    };
    let index = tantivy::Index::builder()
        .schema(schema)
        .open_or_create(Storage::open(&generation.path)?)?;
    start(index, generation, fields, None, writer_bytes)
}

fn start(
    index: tantivy::Index,
    generation: &Generation,
    fields: Fields,
    position: Option<u64>,
    writer_bytes: usize,
) -> tantivy::Result<OpenGeneration> {
    index.tokenizers().register(text::ANALYZER, text::analyzer());
    index.tokenizers().register(text::CUT, WhitespaceTokenizer::default());
    let options = IndexWriterOptions::builder()
        .memory_budget_per_thread(writer_bytes)
        .num_worker_threads(1)
        .num_merge_threads(1)
        .build();
    let writer: IndexWriter = index.writer_with_options(options)?;
    let mut policy = LogMergePolicy::default();

    // Every commit creates a segment. Merge early, so that a search opens few posting lists, but
    // merge only segments of similar size, so that each event is rewritten only a few times. Also
    // merge segments in which half of the events are deleted.
    policy.set_min_num_segments(6);
    policy.set_min_layer_size(SMALL_SEGMENT);
    policy.set_level_log_size(LAYER_FACTOR.log2());
    policy.set_del_docs_ratio_before_merge(0.5);
    writer.set_merge_policy(Box::new(policy));
    let reader = index.reader_builder().reload_policy(ReloadPolicy::Manual).try_into()?;
    let searcher = reader.searcher();
    let view = RwLock::new(View { tables: Tables::of(&searcher, None), searcher, position });
    Ok(OpenGeneration {
        generation: generation.clone(),
        fields,
        reader,
        writer: Mutex::new(writer),
        view,
    })
}

impl OpenGeneration {
    /// Applies changes and commits them with their position. If the commit fails, the changes are
    /// rolled back.
    pub fn commit(
        &self,
        position: u64,
        change: impl FnOnce(&mut IndexWriter, &Fields) -> tantivy::Result<()>,
    ) -> tantivy::Result<()> {
        let mut writer = self.writer.lock();
        let attempt = || {
            change(&mut writer, &self.fields)?;
            let mut prepared = writer.prepare_commit()?;
            prepared.set_payload(&payload(position, self.generation.version));
            prepared.commit()?;
            Ok(())
        };
        let outcome: tantivy::Result<()> = attempt();
        if let Err(error) = outcome {
            if let Err(also) = writer.rollback() {
                tracing::warn!(error = %also, "failed to roll back the search index");
            }
            return Err(error);
        }
        self.reader.reload()?;
        let before = self.view.read().clone();
        let searcher = self.reader.searcher();
        let tables = Tables::of(&searcher, Some((&before.searcher, &before.tables)));
        *self.view.write() = View { searcher, tables, position: Some(position) };
        Ok(())
    }

    /// Waits for all merges and closes the generation. It can then be opened for searches with its
    /// final segments.
    pub fn finish(self) -> tantivy::Result<()> {
        self.writer.into_inner().wait_merging_threads()
    }
}

/// The fingerprints of each event at the time when it was indexed.
pub(crate) fn fingerprints(searcher: &Searcher) -> tantivy::Result<Vec<(u128, Fingerprints)>> {
    let mut found = Vec::with_capacity(usize::try_from(searcher.num_docs()).unwrap_or(0));
    for segment in searcher.segment_readers() {
        let columns = segment.fast_fields();
        let high = columns.u64(ID_HIGH)?;
        let low = columns.u64(ID_LOW)?;
        let content = columns.u64(CONTENT_FINGERPRINT)?;
        let figures = columns.u64(FIGURES_FINGERPRINT)?;
        for doc in segment.doc_ids_alive() {
            let number = |column: &Column<u64>| column.first(doc).unwrap_or(0);
            let id = u128::from(number(&high)) << 64 | u128::from(number(&low));
            found.push((id, Fingerprints { content: number(&content), figures: number(&figures) }));
        }
    }
    Ok(found)
}

/// The payload of a commit: the schema version and the position.
fn payload(position: u64, version: u32) -> String {
    format!("{version}:{position}")
}

fn position_of(payload: &str, version: u32) -> Option<u64> {
    let (written, position) = payload.split_once(':')?;
    if written.parse() != Ok(version) {
        return None;
    }
    position.parse().ok()
}
