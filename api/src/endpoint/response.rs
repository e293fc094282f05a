//! The types that handlers return. The OpenAPI document takes the schemas of responses from them.

use std::cell::Cell;
use std::fmt::{Display, Write};
use std::marker::PhantomData;

use axum::body::Body;
use axum::http::{HeaderMap, HeaderValue, StatusCode, header};
use axum::response::{IntoResponse, Response};
use bytes::Bytes;
use schemars::JsonSchema;
use serde::Serialize;

use super::extract::Paging;
use super::{Describe, Route, schemas};
use crate::backend::{Page, Read, Written};
use crate::http::error::HttpProblem;
use crate::http::headers;
use crate::http::json::{self, ListOut};

/// The result of a handler. A plain `Response` is for files, streams and bodies that are already
/// serialized.
pub type HttpResult<T = Response> = Result<T, HttpProblem>;

/// The result of a handler that responds with a `T` in JSON.
pub type JsonResult<T> = HttpResult<JsonResponse<T>>;

/// A response whose body is a `T` in JSON. Its status is 200 unless it is set.
///
/// The body is serialized at once, so it can borrow from the handler's variables. The handler's
/// return type names it with `'static`.
pub struct JsonResponse<T> {
    response: Response,
    /// Contravariant, so that the response of a `T<'a>` is also one of a `T<'static>`.
    body: PhantomData<fn(T)>,
}

/// Longest body that is copied out of [`BUFFER`], in bytes.
const COPIED_BYTES_MAX: usize = 16 * 1024;
/// Room for a path with two ids.
const PATH_BYTES_USUAL: usize = 96;

thread_local! {
    /// The empty buffer into which this thread serializes its next response.
    static BUFFER: Cell<Vec<u8>> = const { Cell::new(Vec::new()) };
}

impl<T: Serialize> JsonResponse<T> {
    pub fn new(body: T) -> Self {
        let mut buffer = BUFFER.take();
        if let Err(error) = serde_json::to_writer(&mut buffer, &body) {
            tracing::error!(%error, "failed to serialize a response");
        }
        Self {
            response: with_media_type("application/json", take_bytes(buffer)),
            body: PhantomData,
        }
    }

    /// The response to a read, with its revision and age.
    pub fn read<U>(read: &Read<U>, body: T) -> Self {
        let mut response = Self::new(body);
        headers::set_read(response.headers_mut(), read.revision, read.age_ms);
        response
    }

    /// The response to a write, with its revision and whether it is a replay.
    pub fn written<U>(written: &Written<U>, body: T) -> Self {
        let mut response = Self::new(body);
        headers::set_written(response.headers_mut(), written);
        response
    }
}

impl<T: Serialize> From<Read<T>> for JsonResponse<T> {
    fn from(Read { value, revision, age_ms }: Read<T>) -> Self {
        Self::read(&Read { value: (), revision, age_ms }, value)
    }
}

impl<T: Serialize> From<Written<T>> for JsonResponse<T> {
    fn from(Written { value, revision, replayed }: Written<T>) -> Self {
        Self::written(&Written { value: (), revision, replayed }, value)
    }
}

impl<T: Serialize> JsonResponse<ListOut<T>> {
    /// The response to a read of a whole list. `to_json` converts one item.
    pub fn list<'a, U>(read: &'a Read<Vec<U>>, to_json: impl FnMut(&'a U) -> T) -> Self {
        Self::read(read, json::list(read.value.iter().map(to_json).collect(), None))
    }

    /// The response to a read of one page of a list, with the link to the next page.
    pub fn page<'a, U>(
        read: &'a Read<Page<U>>,
        paging: &Paging,
        to_json: impl FnMut(&'a U) -> T,
    ) -> Self {
        let Page { items, next } = &read.value;
        Self::read(read, json::list(items.iter().map(to_json).collect(), next.clone()))
            .next_page(paging, next.as_deref())
    }
}

impl<T> JsonResponse<T> {
    /// A response that was a `JsonResponse<T>` before it was cached.
    pub fn serialized(response: Response) -> Self {
        Self { response, body: PhantomData }
    }

    pub fn status(mut self, status: StatusCode) -> Self {
        *self.response.status_mut() = status;
        self
    }

    /// Sets the status 201, and the path of the new object.
    pub fn created(self, path: impl Display) -> Self {
        self.status(StatusCode::CREATED).location(path)
    }

    /// Sets `Location`.
    pub fn location(mut self, path: impl Display) -> Self {
        let mut text = String::with_capacity(PATH_BYTES_USUAL);
        if write!(text, "{path}").is_ok()
            && let Ok(value) = HeaderValue::try_from(text)
        {
            self.headers_mut().insert(header::LOCATION, value);
        }
        self
    }

    /// Sets `Link` to the next page, if there is one.
    pub fn next_page(mut self, paging: &Paging, cursor: Option<&str>) -> Self {
        self.headers_mut()
            .extend(cursor.and_then(|cursor| paging.link(cursor)).map(|link| (header::LINK, link)));
        self
    }

    /// Sets the ETag, as [`headers::set_etag`] does.
    pub fn etag(mut self, version: impl Display) -> Self {
        headers::set_etag(self.headers_mut(), version);
        self
    }

    /// Lets any client or cache reuse the response for a second.
    pub fn cacheable(mut self) -> Self {
        self.headers_mut().insert(header::CACHE_CONTROL, headers::CACHE_BRIEFLY);
        self
    }

    pub fn headers_mut(&mut self) -> &mut HeaderMap {
        self.response.headers_mut()
    }
}

impl<T> IntoResponse for JsonResponse<T> {
    fn into_response(self) -> Response {
        self.response
    }
}

impl<T: JsonSchema> Describe for JsonResponse<T> {
    fn describe(route: &mut Route) {
        route.operation.returns.push(schemas::response::<T>);
    }
}

/// The content of a buffer. A short one is copied with a single allocation, and the buffer serves
/// the thread's next response.
fn take_bytes(mut buffer: Vec<u8>) -> Bytes {
    if buffer.len() > COPIED_BYTES_MAX {
        return buffer.into();
    }
    let bytes = Bytes::copy_from_slice(&buffer);
    buffer.clear();
    BUFFER.set(buffer);
    bytes
}

/// A response with a body of this media type.
pub fn with_media_type(media_type: &'static str, body: impl Into<Body>) -> Response {
    let mut response = Response::new(body.into());
    *response.headers_mut() = HeaderMap::with_capacity(headers::HEADERS_USUAL);
    response.headers_mut().insert(header::CONTENT_TYPE, HeaderValue::from_static(media_type));
    response
}

/// A response with the status 204, and these headers.
#[derive(Default)]
pub struct NoContent(pub HeaderMap);

impl NoContent {
    /// The response to a write, with its revision and whether it is a replay.
    pub fn written<T>(written: &Written<T>) -> Self {
        let mut response = Self::default();
        headers::set_written(&mut response.0, written);
        response
    }
}

impl IntoResponse for NoContent {
    fn into_response(self) -> Response {
        (StatusCode::NO_CONTENT, self.0).into_response()
    }
}

impl Describe for NoContent {}
impl Describe for StatusCode {}

/// One of two JSON responses, for a route whose body depends on its status.
pub enum OneOf<A, B> {
    First(JsonResponse<A>),
    Second(JsonResponse<B>),
}

impl<A, B> IntoResponse for OneOf<A, B> {
    fn into_response(self) -> Response {
        match self {
            Self::First(first) => first.response,
            Self::Second(second) => second.response,
        }
    }
}

impl<A: JsonSchema, B: JsonSchema> Describe for OneOf<A, B> {
    fn describe(route: &mut Route) {
        <(JsonResponse<A>, JsonResponse<B>)>::describe(route);
    }
}
