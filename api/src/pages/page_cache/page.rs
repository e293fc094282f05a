//! A cached response with its compressed forms. Each form is created when a client first asks for
//! it.

use std::sync::OnceLock;
use std::time::Duration;

use axum::http::{Extensions, HeaderMap};
use axum::response::Response;
use bytes::Bytes;

use super::{Expires, Start};
use crate::bugs;
use crate::http::compression::{Coding, is_compressible};
use crate::http::error::HttpProblem;
use crate::http::headers::{self, HEADERS_USUAL};

/// What each form needs besides its content: its table of headers, and its share of the page, the
/// key and the pool's table.
const OVERHEAD_BYTES: usize = 3 * 1024;

pub(super) struct Page {
    /// The start of its rendering.
    pub start: Start,
    pub expires: Option<Expires>,
    /// The most memory that it takes, once it has all its forms.
    pub bytes: usize,
    extensions: Extensions,
    plain: Form,
    gzip: OnceLock<Option<Form>>,
    zstd: OnceLock<Option<Form>>,
}

/// A response in one content coding.
struct Form {
    headers: HeaderMap,
    body: Bytes,
}

impl Page {
    /// The page of a response with the status 200 and a complete body.
    pub async fn new(start: Start, response: Response) -> Result<Self, HttpProblem> {
        let (mut head, body) = response.into_parts();
        let body = axum::body::to_bytes(body, usize::MAX)
            .await
            .map_err(|error| bugs::internal(format_args!("cannot read a page: {error}")))?;

        // A compressed form is never larger than the plain one.
        let forms = if is_compressible(&head.headers) { 3 } else { 1 };
        let header_bytes: usize = head.headers.values().map(|value| value.len()).sum();
        Ok(Self {
            start,
            expires: head.extensions.remove(),
            bytes: forms * (OVERHEAD_BYTES + body.len()) + header_bytes,
            extensions: head.extensions,
            plain: Form::new(head.headers, &body),
            gzip: OnceLock::new(),
            zstd: OnceLock::new(),
        })
    }

    /// The response as it was rendered, compressed if that makes it smaller. `age` is added to its
    /// `Boxoffice-Age-Ms`.
    pub fn response(&self, coding: Coding, age: Option<Duration>) -> Response {
        let form = self.compressed(coding).unwrap_or(&self.plain);
        let mut response = Response::new(form.body.clone().into());
        *response.extensions_mut() = self.extensions.clone();

        // A clone would have no room for the headers that every response gets.
        let headers = response.headers_mut();
        headers.reserve(HEADERS_USUAL);
        for (name, value) in &form.headers {
            headers.append(name, value.clone());
        }
        if let Some(age) = age {
            headers::add_age(headers, age);
        }
        response
    }

    fn compressed(&self, coding: Coding) -> Option<&Form> {
        let form = match coding {
            Coding::Identity => return None,
            Coding::Gzip => &self.gzip,
            Coding::Zstd => &self.zstd,
        };
        form.get_or_init(|| self.plain.compress(coding)).as_ref()
    }
}

impl Form {
    /// Copies the body, whose buffer can be much larger than its content.
    fn new(headers: HeaderMap, body: &[u8]) -> Self {
        Self { headers, body: Bytes::copy_from_slice(body) }
    }

    fn compress(&self, coding: Coding) -> Option<Self> {
        if !is_compressible(&self.headers) {
            return None;
        }
        let body = coding.pack(&self.body)?;
        let mut headers = self.headers.clone();
        coding.set_headers(&mut headers);
        Some(Self::new(headers, &body))
    }
}
