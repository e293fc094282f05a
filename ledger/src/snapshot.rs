//! The format of snapshots: a sequence of frames. A frame has one byte for the kind of its records,
//! then the records, each after its length in four bytes. The first record is a header. The last is
//! a footer with the digest and the number of records.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use minicbor::{CborLen, Decode, Encode};

use crate::codec::{CodecError, VERSION, read_record, write_record};
use crate::digest::Digest;
use crate::feature_level::FeatureLevel;
use crate::time::Now;

/// A frame is written once it has this many bytes.
const FRAME_BYTES: usize = 192 * 1024;

/// The largest frame that a reader accepts. Records have at most 64 KiB, except for unusually large
/// replies and orders.
const FRAME_BYTES_MAX: usize = 4 * 1024 * 1024;

/// The size of the length before each record.
const LENGTH_BYTES: usize = 4;

const HEADER: u8 = 1;
/// The kind of a remembered request.
pub const REMEMBERED: u8 = 2;
/// The kind of a chunk of a blob.
pub const BLOB: u8 = 3;
const FOOTER: u8 = 15;

/// The content of the header.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Header {
    /// The machine that wrote the snapshot: "catalog", "accounts" or "seats".
    pub machine: &'static str,
    /// The times of the last applied entry.
    pub now: Now,
    /// The limit of remembered requests.
    pub request_limit: u64,
    pub level: FeatureLevel,
}

/// The encoded form of the header.
#[derive(Encode, Decode, CborLen)]
struct HeaderRecord {
    #[n(0)]
    version: u8,
    #[n(1)]
    machine: String,
    #[n(2)]
    now: Now,
    #[n(3)]
    request_limit: u64,
    #[n(4)]
    level: FeatureLevel,
}

pub struct FrameWriter<'a> {
    sink: &'a mut dyn FnMut(&[u8]),
    frame: Vec<u8>,
    records: u64,
}

impl<'a> FrameWriter<'a> {
    /// Starts a snapshot.
    pub fn new(sink: &'a mut dyn FnMut(&[u8]), header: &Header) -> Self {
        let mut writer = Self { sink, frame: Vec::new(), records: 0 };
        let machine = String::from(header.machine);
        let Header { now, request_limit, level, .. } = *header;
        writer
            .record(HEADER, &HeaderRecord { version: VERSION, machine, now, request_limit, level });
        writer
    }

    /// Writes a record of this kind.
    pub fn record<M: Encode<()>>(&mut self, kind: u8, message: &M) {
        if self.frame.first().is_some_and(|&open| open != kind) || self.frame.len() >= FRAME_BYTES {
            self.flush();
        }
        if self.frame.is_empty() {
            self.frame.push(kind);
        }
        let start = self.frame.len();
        self.frame.extend([0; LENGTH_BYTES]);
        write_record(message, &mut self.frame);
        let length = (self.frame.len() - start - LENGTH_BYTES) as u32;
        self.frame[start..start + LENGTH_BYTES].copy_from_slice(&length.to_be_bytes());
        self.records += 1;
    }

    /// Writes the footer.
    pub fn finish(mut self, digest: Digest) {
        let records = self.records;
        self.record(FOOTER, &(digest, records));
        self.flush();
    }

    fn flush(&mut self) {
        if !self.frame.is_empty() {
            (self.sink)(&self.frame);
            self.frame.clear();
        }
    }
}

/// Reads records from frames.
pub struct FrameReader<'a> {
    frames: &'a mut dyn Iterator<Item = Vec<u8>>,
    frame: Vec<u8>,
    place: usize,
    records: u64,
    footer: Option<Digest>,
}

impl<'a> FrameReader<'a> {
    /// Starts to read a snapshot of this machine.
    ///
    /// # Errors
    /// When there is no valid header, or when the snapshot has another version, an unknown feature
    /// level, or belongs to another machine.
    pub fn new(
        frames: &'a mut dyn Iterator<Item = Vec<u8>>,
        machine: &'static str,
    ) -> Result<(Self, Header), CodecError> {
        let mut reader = Self { frames, frame: Vec::new(), place: 0, records: 0, footer: None };
        let (kind, bytes) =
            reader.next_raw()?.ok_or_else(|| CodecError::broken("an empty snapshot"))?;
        if kind != HEADER {
            return Err(CodecError::broken("a snapshot without a header"));
        }

        let header: HeaderRecord = read_record(bytes)?;
        if header.version != VERSION {
            return Err(CodecError::Unknown(format!("version {} of the encoding", header.version)));
        }
        if header.machine != machine {
            return Err(CodecError::Broken(format!(
                "a snapshot of {:?} instead of {machine:?}",
                header.machine
            )));
        }
        Ok((
            reader,
            Header {
                machine,
                now: header.now,
                request_limit: header.request_limit,
                level: header.level.check_supported()?,
            },
        ))
    }

    /// The next record with its kind; `None` after the footer.
    ///
    /// # Errors
    /// When a frame is truncated or follows the footer, or when the footer is missing or has
    /// another number of records.
    pub fn next_record(&mut self) -> Result<Option<(u8, &[u8])>, CodecError> {
        let before = self.records;
        let ended = self.footer.is_some();
        // Two steps, because otherwise the borrow of the returned record would extend into the
        // branch of the footer.
        match self.advance()? {
            None if ended => Ok(None),
            None => Err(CodecError::broken("a snapshot without an end")),
            Some(_) if ended => Err(CodecError::broken("records after the end of a snapshot")),
            Some((FOOTER, start)) => {
                let (digest, records): (Digest, u64) = read_record(&self.frame[start..self.place])?;
                if records != before {
                    return Err(CodecError::Broken(format!(
                        "{before} records, but the footer counts {records}"
                    )));
                }
                self.footer = Some(digest);
                match self.advance()? {
                    None => Ok(None),
                    Some(_) => Err(CodecError::broken("records after the end of a snapshot")),
                }
            }
            Some((HEADER, _)) => Err(CodecError::broken("a second header")),
            Some((kind, start)) => Ok(Some((kind, &self.frame[start..self.place]))),
        }
    }

    /// The digest of the state that was written.
    ///
    /// # Errors
    /// When there was no footer.
    pub fn finish(self) -> Result<Digest, CodecError> {
        self.footer.ok_or_else(|| CodecError::broken("a snapshot without a footer"))
    }

    fn next_raw(&mut self) -> Result<Option<(u8, &[u8])>, CodecError> {
        Ok(self.advance()?.map(|(kind, start)| (kind, &self.frame[start..self.place])))
    }

    /// Advances to the next record. Returns its kind and its start in the frame. `place` is its
    /// end.
    fn advance(&mut self) -> Result<Option<(u8, usize)>, CodecError> {
        while self.place >= self.frame.len() {
            let Some(frame) = self.frames.next() else { return Ok(None) };
            if frame.len() < 2 || frame.len() > FRAME_BYTES_MAX {
                return Err(CodecError::Broken(format!("a frame of {} bytes", frame.len())));
            }
            self.frame = frame;
            self.place = 1;
        }

        let rest = &self.frame[self.place..];
        let (length, rest) = rest
            .split_first_chunk::<LENGTH_BYTES>()
            .ok_or_else(|| CodecError::broken("a truncated record length"))?;
        let start = self.place + LENGTH_BYTES;
        let length = u32::from_be_bytes(*length) as usize;
        if length > rest.len() {
            return Err(CodecError::broken("a truncated record"));
        }
        self.place = start + length;
        self.records += 1;
        Ok(Some((self.frame[0], start)))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::time::Timestamp;
    use alloc::vec;

    const KIND: u8 = 16;

    fn write(count: u32) -> Vec<Vec<u8>> {
        let mut frames = vec![];
        let mut sink = |frame: &[u8]| frames.push(frame.to_vec());
        let header = Header {
            machine: "test",
            now: Timestamp(7).into(),
            request_limit: 9,
            level: FeatureLevel::FIRST,
        };
        let mut writer = FrameWriter::new(&mut sink, &header);
        for number in 0..count {
            writer.record(KIND, &(number, vec![1_u8; 1000]));
        }
        writer.finish(Digest(5));
        frames
    }

    fn read(frames: Vec<Vec<u8>>) -> Result<u32, CodecError> {
        let mut frames = frames.into_iter();
        let (mut reader, header) = FrameReader::new(&mut frames, "test")?;
        assert_eq!((header.now, header.request_limit), (Timestamp(7).into(), 9));
        let mut numbers = vec![];
        while let Some((kind, bytes)) = reader.next_record()? {
            assert_eq!(kind, KIND);
            numbers.push(read_record::<(u32, Vec<u8>)>(bytes)?.0);
        }
        assert_eq!(reader.finish()?, Digest(5));
        assert!(numbers.iter().copied().eq(0..numbers.len() as u32));
        Ok(numbers.len() as u32)
    }

    #[test]
    fn records_are_written_in_frames_of_limited_size() {
        let frames = write(1000);
        assert!(frames.len() > 5 && frames.iter().all(|frame| frame.len() < 256 * 1024));
        assert_eq!(read(frames), Ok(1000));
        assert_eq!(read(write(0)), Ok(0));
    }

    #[test]
    fn lost_duplicated_and_truncated_frames_are_refused() {
        let frames = write(1000);
        for lost in 0..frames.len() {
            let mut rest = frames.clone();
            rest.remove(lost);
            assert!(read(rest).is_err(), "frame {lost} lost");
            let mut doubled = frames.clone();
            doubled.insert(lost, frames[lost].clone());
            assert!(read(doubled).is_err(), "frame {lost} doubled");
            let mut cut = frames.clone();
            cut[lost].pop();
            assert!(read(cut).is_err(), "frame {lost} cut");
        }
        let mut other = write(1).into_iter();
        assert!(FrameReader::new(&mut other, "another").is_err());
    }
}
