//! The description of a route in the OpenAPI document. The handler's signature provides the types,
//! and a chain of calls adds the words.

use schemars::JsonSchema;
use serde_json::Value;

use super::schemas::{self, SchemaOf};
use super::{Route, Verb};
use crate::http::error::Code;

/// The description of a route.
#[derive(Default)]
pub struct Operation {
    pub tag: &'static str,
    pub id: &'static str,
    pub summary: &'static str,
    pub description: &'static str,
    /// Description and schema of each parameter of the path, in order.
    pub path: Vec<fn() -> (String, Value)>,
    /// The query parameters, by extractor.
    pub query: Vec<fn() -> Vec<Parameter>>,
    pub headers: Vec<RequestHeader>,
    pub body: Option<JsonBody>,
    pub example: Value,
    /// Schemas of the JSON responses in the handler's return type.
    pub returns: Vec<SchemaOf>,
    pub responses: Vec<Success>,
    pub problems: &'static [Code],
    pub cookie: Option<&'static str>,
    pub is_local: bool,
}

/// A query parameter.
pub struct Parameter {
    pub name: &'static str,
    pub description: String,
    pub schema: Value,
}

/// A request body in JSON.
pub struct JsonBody {
    pub schema: SchemaOf,
    /// Whether these bytes are a valid body. Fuzzers call it.
    pub parses: fn(&[u8]) -> bool,
}

/// A successful response.
pub struct Success {
    pub status: u16,
    pub description: &'static str,
    /// Schemas by media type.
    pub content: Vec<(&'static str, SchemaOf)>,
    pub headers: Vec<ResponseHeader>,
}

pub struct RequestHeader {
    pub name: &'static str,
    pub required: bool,
    pub description: &'static str,
}

pub struct ResponseHeader {
    pub name: &'static str,
    /// Whether every such response has it.
    pub always: bool,
}

impl Route {
    /// Sets the summary, and the `operationId`, which names the method in generated clients and
    /// never changes.
    pub fn summary(&mut self, id: &'static str, summary: &'static str) -> &mut Self {
        self.operation.id = id;
        self.operation.summary = summary;
        self
    }

    /// Sets the longer description, in Markdown.
    pub fn description(&mut self, text: &'static str) -> &mut Self {
        self.operation.description = text;
        self
    }

    /// Sets the example of the request body.
    pub fn request(&mut self, example: Value) -> &mut Self {
        self.operation.example = example;
        self
    }

    /// Sets the schema of a JSON body that the handler takes as raw bytes.
    pub fn request_schema(&mut self, schema: SchemaOf) -> &mut Self {
        self.operation.body = Some(JsonBody { schema, parses: |_| false });
        self
    }

    /// The route uses the language of its `Context`.
    pub fn takes_language(&mut self) -> &mut Self {
        let description = "The person's language for e-mails and tickets, such as `de`. An account \
                           keeps it. A language without texts gets those of the site.";
        self.request_header("Boxoffice-Language", false, description)
    }

    /// Adds a request header.
    pub fn request_header(
        &mut self,
        name: &'static str,
        required: bool,
        description: &'static str,
    ) -> &mut Self {
        self.operation.headers.push(RequestHeader { name, required, description });
        self
    }

    /// Adds a successful response. Its body is the one that the handler returns; of a `OneOf`, the
    /// first and then the second.
    pub fn response(&mut self, status: u16, description: &'static str) -> &mut Self {
        let Operation { returns, responses, .. } = &mut self.operation;
        let schema = returns.get(responses.len()).or(returns.last());
        let content = schema.map(|&schema| ("application/json", schema)).into_iter().collect();
        responses.push(Success { status, description, content, headers: Vec::new() });
        self
    }

    /// The last response can be this JSON. For handlers that return a plain `Response`.
    pub fn json<T: JsonSchema>(&mut self) -> &mut Self {
        self.media("application/json", schemas::response::<T>)
    }

    /// The last response can have this media type.
    pub fn media(&mut self, kind: &'static str, schema: SchemaOf) -> &mut Self {
        if let Some(last) = self.operation.responses.last_mut() {
            last.content.push((kind, schema));
        }
        self
    }

    /// The last response has this header: `always`, or only sometimes.
    pub fn header(&mut self, name: &'static str, always: bool) -> &mut Self {
        if let Some(last) = self.operation.responses.last_mut() {
            last.headers.push(ResponseHeader { name, always });
        }
        self
    }

    /// The last response is a read: it carries its revision and age.
    pub fn read(&mut self) -> &mut Self {
        self.header("Boxoffice-Revision", true).header("Boxoffice-Age-Ms", true)
    }

    /// The last response is a write: it carries its revision, and whether it repeats the outcome of
    /// an earlier request with the same key.
    pub fn written(&mut self) -> &mut Self {
        self.header("Boxoffice-Revision", true).header("Idempotent-Replayed", false)
    }

    /// The last response is compressed if the client accepts that.
    pub fn compressed(&mut self) -> &mut Self {
        self.header("Vary", false).header("Content-Encoding", false)
    }

    /// The last response names the new resource in `Location`.
    pub fn location(&mut self) -> &mut Self {
        self.header("Location", true)
    }

    /// The last response is a page; its `Link` header leads to the next one.
    pub fn paged(&mut self) -> &mut Self {
        self.header("Link", false)
    }

    /// The last response carries an ETag. A GET route also responds with 304 if the client has the
    /// current version.
    pub fn etag(&mut self) -> &mut Self {
        if self.header("ETag", true).method == Verb::Get {
            let description = "The client has the current version, by If-None-Match.";
            self.operation.responses.push(Success {
                status: 304,
                description,
                content: Vec::new(),
                headers: vec![ResponseHeader { name: "ETag", always: true }],
            });
        }
        self
    }

    /// Sets the problems in addition to those that follow from the route's method, access and path.
    pub fn problems(&mut self, problems: &'static [Code]) -> &mut Self {
        self.operation.problems = problems;
        self
    }

    /// This cookie can identify the caller, although the route is public.
    pub fn cookie(&mut self, name: &'static str) -> &mut Self {
        self.operation.cookie = Some(name);
        self
    }

    /// The node responds from its own state only, so the route takes no freshness parameters.
    pub fn local(&mut self) -> &mut Self {
        self.operation.is_local = true;
        self
    }

    /// Whether the route takes the freshness parameters.
    pub fn has_freshness(&self) -> bool {
        self.method == Verb::Get && !self.operation.is_local
    }
}
