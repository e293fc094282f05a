//! Content codings: selects one that the client accepts, and compresses bodies.

use std::cell::RefCell;
use std::io::Write;

use axum::body::Body;
use axum::http::{HeaderMap, HeaderValue, Response, header};
use bytes::Bytes;
use futures::FutureExt;
use hyper::body::Body as _;

/// Smallest body that is worth compressing, in bytes.
const PACKED_BYTES_MIN: usize = 512;
/// Levels at which compressing a page of 30 kB takes less than a millisecond.
const GZIP_LEVEL: u32 = 5;
const ZSTD_LEVEL: i32 = 3;

/// Smallest response that is compressed, in bytes. Shorter ones fit into one packet as they are.
const RESPONSE_BYTES_MIN: u64 = 1_400;

/// Compresses a text response with the client's coding. A response that is short, already
/// compressed or not text stays as it is.
pub fn pack(coding: Coding, response: Response<Body>) -> Response<Body> {
    let is_long =
        response.body().size_hint().exact().is_some_and(|bytes| bytes >= RESPONSE_BYTES_MIN);
    if !is_long || !is_compressible(response.headers()) {
        return response;
    }

    let (mut parts, body) = response.into_parts();
    // Set on uncompressed responses too: a cache must not serve them to clients that accept
    // compressed ones.
    let names_coding =
        |value: &HeaderValue| value.to_str().is_ok_and(|names| names.contains("accept-encoding"));
    if !parts.headers.get_all(header::VARY).iter().any(names_coding) {
        parts.headers.append(header::VARY, HeaderValue::from_static("accept-encoding"));
    }
    if coding == Coding::Identity {
        return Response::from_parts(parts, body);
    }

    // A body of known length is complete in memory.
    let Some(Ok(body)) = axum::body::to_bytes(body, usize::MAX).now_or_never() else {
        return Response::from_parts(parts, Body::empty());
    };
    let Some(packed) = coding.pack(&body) else { return Response::from_parts(parts, body.into()) };
    coding.set_headers(&mut parts.headers);
    Response::from_parts(parts, packed.into())
}

/// Whether a response with these headers is text that is not compressed yet.
pub fn is_compressible(headers: &HeaderMap) -> bool {
    !headers.contains_key(header::CONTENT_ENCODING)
        && headers.get(header::CONTENT_TYPE).is_some_and(|kind| kind.to_str().is_ok_and(is_text))
}

fn is_text(kind: &str) -> bool {
    let kind = kind.split(';').next().unwrap_or_default().trim();
    kind.starts_with("text/")
        || kind.ends_with("json")
        || kind.ends_with("+xml")
        || kind == "application/manifest+json"
}

/// An ETag without the suffix for its content coding.
pub fn plain_tag(tag: &[u8]) -> &[u8] {
    let tag = tag.strip_prefix(b"W/").unwrap_or(tag);
    let inner = tag.strip_prefix(b"\"").and_then(|tag| tag.strip_suffix(b"\"")).unwrap_or(tag);
    [&b"-zstd"[..], b"-gzip"]
        .into_iter()
        .find_map(|coding| inner.strip_suffix(coding))
        .unwrap_or(inner)
}

/// A content coding.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Coding {
    /// Not compressed.
    Identity,
    Gzip,
    Zstd,
}

impl Coding {
    /// Names this coding in `Content-Encoding`, and at the end of the ETag.
    pub fn set_headers(self, headers: &mut HeaderMap) {
        let name = match self {
            Self::Identity => return,
            Self::Gzip => "gzip",
            Self::Zstd => "zstd",
        };
        headers.insert(header::CONTENT_ENCODING, HeaderValue::from_static(name));
        let start = headers.get(header::ETAG).and_then(|tag| tag.to_str().ok()?.strip_suffix('"'));
        if let Some(Ok(tag)) = start.map(|start| format!("{start}-{name}\"").try_into()) {
            headers.insert(header::ETAG, tag);
        }
    }

    /// The coding that the client rates highest. Zstandard is preferred to gzip if both have the
    /// same rating.
    pub fn accepted(headers: &HeaderMap) -> Self {
        let Some(text) = headers.get(header::ACCEPT_ENCODING).and_then(|value| value.to_str().ok())
        else {
            return Self::Identity;
        };
        let mut zstd = None;
        let mut gzip = None;
        let mut any = 0;
        for part in text.split(',') {
            let (name, rating) = parse_rating(part);
            match name {
                name if name.eq_ignore_ascii_case("zstd") => zstd = Some(rating),
                name if name.eq_ignore_ascii_case("gzip")
                    || name.eq_ignore_ascii_case("x-gzip") =>
                {
                    gzip = Some(rating)
                }
                "*" => any = rating,
                _ => {}
            }
        }
        match (zstd.unwrap_or(any), gzip.unwrap_or(any)) {
            (0, 0) => Self::Identity,
            (zstd, gzip) if zstd >= gzip => Self::Zstd,
            _ => Self::Gzip,
        }
    }

    /// Compresses a body. `None` if it is too short or would not get smaller.
    pub fn pack(self, body: &[u8]) -> Option<Bytes> {
        if body.len() < PACKED_BYTES_MIN {
            return None;
        }
        let packed = match self {
            Self::Identity => None,
            Self::Gzip => gzip(body),
            Self::Zstd => ZSTD.with_borrow_mut(|context| context.as_mut()?.compress(body).ok()),
        };
        packed.filter(|packed| packed.len() < body.len()).map(Bytes::from)
    }
}

thread_local! {
    /// Creating a context takes longer than compressing a page.
    static ZSTD: RefCell<Option<zstd::bulk::Compressor<'static>>> =
        RefCell::new(zstd::bulk::Compressor::new(ZSTD_LEVEL).ok());
}

fn gzip(body: &[u8]) -> Option<Vec<u8>> {
    let mut writer = flate2::write::GzEncoder::new(
        Vec::with_capacity(body.len() / 2),
        flate2::Compression::new(GZIP_LEVEL),
    );
    writer.write_all(body).ok()?;
    writer.finish().ok()
}

/// The name and the rating of one coding in `Accept-Encoding`, in thousandths. Without a rating it
/// is 1000.
fn parse_rating(part: &str) -> (&str, u32) {
    let mut pieces = part.split(';');
    let name = pieces.next().unwrap_or_default().trim();
    let rating = pieces.find_map(|piece| piece.trim().strip_prefix("q=")).map_or(1000, thousandths);
    (name, rating)
}

/// Parses a rating such as `1`, `0`, `0.5` or `0.123`, in thousandths.
fn thousandths(text: &str) -> u32 {
    let (whole, rest) = text.trim().split_once('.').unwrap_or((text.trim(), ""));
    let digits = rest.bytes().chain(std::iter::repeat(b'0')).take(3);
    let fraction =
        digits.fold(0, |sum, digit| sum * 10 + u32::from(digit.wrapping_sub(b'0').min(9)));
    if whole == "0" { fraction } else { 1000 }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::io::Read;

    #[test]
    fn clients_get_the_coding_they_rate_highest() {
        for (text, coding) in [
            ("gzip, deflate, br, zstd", Coding::Zstd),
            ("gzip, deflate, br", Coding::Gzip),
            ("GZIP;q=0.8, zstd;q=0.2", Coding::Gzip),
            ("zstd;q=0, gzip", Coding::Gzip),
            ("gzip;q=0", Coding::Identity),
            ("*", Coding::Zstd),
            ("*;q=0.001, zstd;q=0.0", Coding::Gzip),
            ("br", Coding::Identity),
            ("", Coding::Identity),
        ] {
            let mut headers = HeaderMap::new();
            headers.insert(header::ACCEPT_ENCODING, HeaderValue::from_static(text));
            assert_eq!(Coding::accepted(&headers), coding, "{text}");
        }
        assert_eq!(Coding::accepted(&HeaderMap::new()), Coding::Identity);
    }

    #[test]
    fn compressed_bodies_are_smaller_and_complete() {
        let body = "a seat, another seat, ".repeat(100);
        let gzip = Coding::Gzip.pack(body.as_bytes()).unwrap();
        let mut text = String::new();
        flate2::read::GzDecoder::new(&gzip[..]).read_to_string(&mut text).unwrap();
        assert_eq!(text, body);
        let packed = Coding::Zstd.pack(body.as_bytes()).unwrap();
        assert_eq!(zstd::bulk::decompress(&packed, 10_000).unwrap(), body.as_bytes());
        assert!(gzip.len() < body.len() / 5 && packed.len() < body.len() / 5);
        assert_eq!(Coding::Gzip.pack(b"short"), None);
        assert_eq!(Coding::Identity.pack(body.as_bytes()), None);
    }

    #[test]
    fn long_texts_are_compressed_and_keep_their_version() {
        let response = |kind: &'static str, body: String| {
            let response = Response::builder()
                .header(header::CONTENT_TYPE, kind)
                .header(header::ETAG, "\"v1\"");
            pack(Coding::Zstd, response.body(Body::from(body)).unwrap())
        };
        let long = "a seat, another seat, ".repeat(5_000);
        let (head, body) = response("application/json", long.clone()).into_parts();
        assert_eq!(head.headers[header::CONTENT_ENCODING], "zstd");
        assert_eq!(head.headers[header::ETAG], "\"v1-zstd\"");
        let body = axum::body::to_bytes(body, usize::MAX).now_or_never().unwrap().unwrap();
        assert_eq!(zstd::bulk::decompress(&body, 1_000_000).unwrap(), long.as_bytes());
        assert!(!response("image/png", long).headers().contains_key(header::CONTENT_ENCODING));
        assert!(
            !response("application/json", "{}".into())
                .headers()
                .contains_key(header::CONTENT_ENCODING)
        );
        assert_eq!(
            [&b"W/\"v1-zstd\""[..], b"\"v1-gzip\"", b"\"v1\"", b"v1"].map(plain_tag),
            [b"v1"; 4]
        );
    }
}
