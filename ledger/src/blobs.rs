//! The store of seating plans: content-addressed blobs that arrive in chunks, in order.
//!
//! A blob is decoded and checked when its last chunk arrives, and its plan and index are kept with
//! it. The number of unfinished uploads is limited: a new one replaces the oldest.

use alloc::format;
use alloc::string::{String, ToString};
use alloc::sync::Arc;
use alloc::vec::Vec;

use crate::codec::{self, CodecError};
use crate::command::BlobChunk;
use crate::cow::CowMap;
use crate::digest::{Accumulator, RecordHasher};
use crate::ids::PlanHash;
use crate::model::plan::PlanIndex;
use crate::model::plan::decode_plan;
use crate::outcome::Rejection;
use crate::snapshot::{BLOB, FrameWriter};

/// The largest blob, in bytes.
pub const BLOB_BYTES_MAX: u32 = 16 * 1024 * 1024;

/// The largest chunk, in bytes.
pub const CHUNK_BYTES_MAX: usize = 64 * 1024;

/// The most unfinished uploads at a time.
pub const UPLOADS_MAX: usize = 8;

const TAG_COMPLETE: u32 = 2;
const TAG_UPLOAD: u32 = 3;

#[derive(Clone, Debug)]
struct Blob {
    bytes: Arc<[u8]>,
    index: Arc<PlanIndex>,
    record_hash: u128,
}

#[derive(Clone, Debug)]
struct Upload {
    hash: PlanHash,
    total: u32,
    length: u32,
    pieces: Vec<Arc<[u8]>>,
}

impl Upload {
    fn record_hash(&self) -> u128 {
        RecordHasher::new(TAG_UPLOAD).bytes(&self.hash.0).u32(self.total).u32(self.length).finish()
    }
}

#[derive(Clone, Debug, Default)]
pub struct Blobs {
    complete: CowMap<PlanHash, Blob>,
    /// Unfinished uploads, oldest first.
    uploads: Vec<Upload>,
    digest: Accumulator,
}

impl Blobs {
    /// The bytes of a complete blob.
    pub fn get(&self, hash: PlanHash) -> Option<Arc<[u8]>> {
        self.complete.get(&hash).map(|blob| Arc::clone(&blob.bytes))
    }

    /// The plan of a complete blob, with its index.
    pub fn plan(&self, hash: PlanHash) -> Option<&Arc<PlanIndex>> {
        self.complete.get(&hash).map(|blob| &blob.index)
    }

    /// The bytes of a blob that are stored so far; 0 if it is unknown.
    pub fn received(&self, hash: PlanHash) -> usize {
        if let Some(blob) = self.complete.get(&hash) {
            return blob.bytes.len();
        }
        let upload = self.uploads.iter().find(|upload| upload.hash == hash);
        upload.map_or(0, |upload| upload.length as usize)
    }

    /// Stores a chunk. Returns whether its blob is complete. Repeated chunks change nothing.
    ///
    /// # Errors
    /// `Malformed` for invalid sizes, or if the complete blob is not a valid plan (it is then
    /// deleted). `WrongState` if an earlier chunk is missing.
    pub fn put(&mut self, chunk: &BlobChunk) -> Result<bool, Rejection> {
        check_sizes(chunk)?;
        if let Some(blob) = self.complete.get(&chunk.hash) {
            let same = blob.bytes.len() == chunk.total as usize;
            return if same {
                Ok(true)
            } else {
                Err(malformed("/total", "must be the length of the stored blob"))
            };
        }

        let place = self.upload_of(chunk)?;
        let upload = &mut self.uploads[place];
        let end = chunk.offset + chunk.bytes.len() as u32;
        if end <= upload.length {
            return Ok(false);
        }
        self.digest.remove(upload.record_hash());
        upload.pieces.push(Arc::from(&chunk.bytes[(upload.length - chunk.offset) as usize..]));
        upload.length = end;
        if end < upload.total {
            self.digest.add(upload.record_hash());
            return Ok(false);
        }
        let upload = self.uploads.remove(place);
        self.complete_upload(&upload).map(|()| true)
    }

    /// The index of the upload that a chunk belongs to. Creates the upload if necessary.
    fn upload_of(&mut self, chunk: &BlobChunk) -> Result<usize, Rejection> {
        let place = self.uploads.iter().position(|upload| upload.hash == chunk.hash);
        let length = place.map_or(0, |place| self.uploads[place].length);
        if chunk.offset > length {
            return Err(Rejection::WrongState {
                detail: format!(
                    "{length} bytes of the blob are already uploaded: continue from there"
                ),
            });
        }
        if let Some(place) = place {
            let same = self.uploads[place].total == chunk.total;
            return if same {
                Ok(place)
            } else {
                Err(malformed("/total", "must be the length with which the upload started"))
            };
        }
        if self.uploads.len() == UPLOADS_MAX {
            let oldest = self.uploads.remove(0);
            self.digest.remove(oldest.record_hash());
        }

        let upload = Upload { hash: chunk.hash, total: chunk.total, length: 0, pieces: Vec::new() };
        self.digest.add(upload.record_hash());
        self.uploads.push(upload);
        Ok(self.uploads.len() - 1)
    }

    fn complete_upload(&mut self, upload: &Upload) -> Result<(), Rejection> {
        let bytes: Vec<u8> = upload.pieces.concat();
        let plan = decode_plan(&bytes).map_err(|error| malformed("/bytes", &error.to_string()))?;
        plan.validate().map_err(|problems| {
            let first = problems.first().map(ToString::to_string).unwrap_or_default();
            malformed(
                "/bytes",
                &format!("invalid seating plan: {} problems, the first: {first}", problems.len()),
            )
        })?;
        let index = Arc::new(PlanIndex::new(Arc::new(plan)));
        let record_hash = complete_hash(upload.hash, &bytes);
        self.digest.add(record_hash);
        self.complete.insert(upload.hash, Blob { bytes: Arc::from(bytes), index, record_hash });
        Ok(())
    }

    /// The contribution to the state's digest.
    pub fn accumulator(&self) -> Accumulator {
        self.digest
    }

    /// Checks all blobs and recomputes the digest.
    ///
    /// # Errors
    /// A description of the first broken invariant.
    pub fn check_invariants(&self) -> Result<(), String> {
        let mut digest = Accumulator::default();
        for (hash, blob) in self.complete.sorted() {
            if blob.record_hash != complete_hash(*hash, &blob.bytes) {
                return Err(format!("the content of {hash} does not match its hash"));
            }
            digest.add(blob.record_hash);
        }

        for upload in &self.uploads {
            let length: usize = upload.pieces.iter().map(|piece| piece.len()).sum();
            if length != upload.length as usize
                || upload.length >= upload.total
                || self.complete.contains(&upload.hash)
            {
                return Err(format!(
                    "the upload of {} has {length} of {} bytes",
                    upload.hash, upload.total
                ));
            }
            digest.add(upload.record_hash());
        }
        if self.uploads.len() > UPLOADS_MAX {
            return Err(format!("{} uploads in progress", self.uploads.len()));
        }
        if digest == self.digest {
            Ok(())
        } else {
            Err(String::from("the digest of the blobs does not match"))
        }
    }

    /// Writes all blobs: complete ones by hash, then unfinished uploads, oldest first.
    pub(crate) fn write_snapshot(&self, writer: &mut FrameWriter<'_>) {
        for (hash, blob) in self.complete.sorted() {
            write_pieces(
                writer,
                *hash,
                blob.bytes.len() as u32,
                blob.bytes.chunks(CHUNK_BYTES_MAX),
            );
        }
        for upload in &self.uploads {
            write_pieces(
                writer,
                upload.hash,
                upload.total,
                upload.pieces.iter().map(|piece| &**piece),
            );
        }
    }

    /// Restores one record of [`Blobs::write_snapshot`].
    ///
    /// # Errors
    /// When the record does not decode or does not follow the previous one.
    pub(crate) fn read_record(&mut self, bytes: &[u8]) -> Result<(), CodecError> {
        let chunk: BlobChunk = codec::read_record(bytes)?;
        self.put(&chunk)
            .map(|_| ())
            .map_err(|rejection| CodecError::Broken(format!("a piece of a blob: {rejection:?}")))
    }
}

fn write_pieces<'a>(
    writer: &mut FrameWriter<'_>,
    hash: PlanHash,
    total: u32,
    pieces: impl Iterator<Item = &'a [u8]>,
) {
    let mut offset = 0;
    for piece in pieces {
        writer.record(BLOB, &BlobChunk { hash, total, offset, bytes: piece.to_vec() });
        offset += piece.len() as u32;
    }
}

fn complete_hash(hash: PlanHash, bytes: &[u8]) -> u128 {
    RecordHasher::new(TAG_COMPLETE).bytes(&hash.0).bytes(bytes).finish()
}

fn check_sizes(chunk: &BlobChunk) -> Result<(), Rejection> {
    if chunk.total == 0 || chunk.total > BLOB_BYTES_MAX {
        return Err(malformed("/total", "1 byte to 16 MiB are allowed"));
    }
    if chunk.bytes.is_empty() || chunk.bytes.len() > CHUNK_BYTES_MAX {
        return Err(malformed("/bytes", "1 byte to 64 KiB are allowed"));
    }
    if u64::from(chunk.offset) + chunk.bytes.len() as u64 > u64::from(chunk.total) {
        return Err(malformed("/offset", "the chunk extends beyond the end of the blob"));
    }
    Ok(())
}

fn malformed(pointer: &str, detail: &str) -> Rejection {
    Rejection::Malformed { pointer: pointer.into(), detail: detail.into() }
}

#[cfg(test)]
mod tests;
