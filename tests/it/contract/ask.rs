//! Requests to the operations of the OpenAPI document, built from separate parts so that each one
//! can be made invalid. Sends them and checks the responses.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use boxoffice_tests::http::{Client, new_key};
use reqwest::header::{HeaderName, HeaderValue};
use serde_json::Value;

use super::rules::{ActualResponse, Operation, Rules};

/// The number of attempts when the response has one of these codes, and the pause between them.
const TRIES: usize = 5;
const BUSY: [&str; 5] =
    ["no_quorum", "overloaded", "not_ready", "outcome_unknown", "request_timeout"];
const PAUSE: Duration = Duration::from_millis(200);

/// The maximum number of reported errors.
const REPORTED_MAX: usize = 60;

#[derive(Clone, Debug, Default)]
pub struct Ask {
    pub method: String,
    /// The path with parameters in braces.
    template: String,
    /// The values of the path parameters, percent-encoded.
    path: Vec<(String, String)>,
    /// The query parameters, percent-encoded.
    query: Vec<(String, String)>,
    pub headers: Vec<(String, String)>,
    pub body: Option<Vec<u8>>,
}

impl Ask {
    /// A request without parameters. It has a new idempotency key if the operation accepts one.
    pub fn new(operation: &Operation) -> Self {
        let mut ask = Self {
            method: operation.method.clone(),
            template: operation.path.clone(),
            ..Self::default()
        };
        if operation.header("Idempotency-Key").is_some() {
            ask.headers.push(("Idempotency-Key".into(), new_key()));
        }
        ask
    }

    /// Sets a parameter of the document to this text.
    pub fn put(&mut self, parameter: &Value, text: &str) {
        let name = parameter["name"].as_str().unwrap_or_default();
        let (list, text) = match parameter["in"].as_str() {
            Some("path") => (&mut self.path, escaped(text)),
            Some("query") => (&mut self.query, escaped(text)),
            _ => (&mut self.headers, text.to_owned()),
        };
        list.retain(|(known, _)| known != name);
        list.push((name.to_owned(), text));
    }

    /// Sets a path parameter to a text that is already percent-encoded.
    pub fn put_raw(&mut self, name: &str, text: &str) {
        self.path.retain(|(known, _)| known != name);
        self.path.push((name.to_owned(), text.to_owned()));
    }

    /// Adds a query parameter, even if there is already one with this name.
    pub fn add_query(&mut self, name: &str, text: &str) {
        self.query.push((name.to_owned(), escaped(text)));
    }

    /// Removes a header.
    pub fn without(mut self, header: &str) -> Self {
        self.headers.retain(|(name, _)| name != header);
        self
    }

    /// The same request with this body and a new idempotency key.
    pub fn with_body(&self, body: impl Into<Vec<u8>>) -> Self {
        Self { body: Some(body.into()), ..self.clone() }.renewed()
    }

    /// The same request with another method.
    pub fn with_method(&self, method: &str) -> Self {
        Self { method: method.to_owned(), ..self.clone() }
    }

    /// The same request with a new idempotency key.
    pub fn renewed(mut self) -> Self {
        for (name, value) in &mut self.headers {
            if name == "Idempotency-Key" {
                *value = new_key();
            }
        }
        self
    }

    /// The path with its query.
    fn target(&self) -> String {
        let mut target = self.template.clone();
        for (name, value) in &self.path {
            target = target.replace(&format!("{{{name}}}"), value);
        }
        let query: Vec<String> =
            self.query.iter().map(|(name, value)| format!("{name}={value}")).collect();
        if query.is_empty() { target } else { format!("{target}?{}", query.join("&")) }
    }

    /// Whether it asks for a revision that may not exist yet.
    fn waits(&self) -> bool {
        self.headers.iter().any(|(name, _)| name == "Boxoffice-Min-Revision")
            || self.query.iter().any(|(name, _)| name == "min_index")
    }
}

/// Percent-encodes all characters that are not unreserved.
fn escaped(text: &str) -> String {
    let escape = |byte: u8| {
        if byte.is_ascii_alphanumeric() || b"-._~".contains(&byte) {
            char::from(byte).to_string()
        } else {
            format!("%{byte:02X}")
        }
    };
    text.bytes().map(escape).collect()
}

/// The results of all requests so far.
pub struct Checker<'a> {
    pub rules: &'a Rules,
    /// The number of requests.
    pub sent: usize,
    /// Operations with a successful response.
    pub done: BTreeSet<String>,
    /// Errors by operation and complaint, with the first request that showed each and their number.
    wrong: BTreeMap<(String, String), (String, usize)>,
}

impl<'a> Checker<'a> {
    pub fn new(rules: &'a Rules) -> Self {
        Self { rules, sent: 0, done: BTreeSet::new(), wrong: BTreeMap::new() }
    }

    /// Sends a request and checks the response. `None` when the request is not valid HTTP.
    pub async fn send_checked(
        &mut self,
        who: &Client,
        operation: &Operation,
        ask: &Ask,
    ) -> Option<ActualResponse> {
        let response = self.send(who, operation, ask).await?;
        for complaint in self.rules.judge(operation, &response, ask.waits()) {
            self.record_error(operation, ask, &response, &complaint);
        }
        if response.is_success() {
            self.done.insert(operation.id.clone());
        }
        Some(response)
    }

    /// Sends a request. Its response must have this status and code.
    pub async fn expect(
        &mut self,
        who: &Client,
        operation: &Operation,
        ask: &Ask,
        status: u16,
        code: &str,
    ) {
        let Some(response) = self.send_checked(who, operation, ask).await else { return };
        if response.status != status || response.code() != code {
            self.record_error(
                operation,
                ask,
                &response,
                &format!("this should be {status} {code}"),
            );
        }
    }

    /// Sends a request without checking the response. Repeats it a few times while the response
    /// says that the node is busy.
    pub async fn send(
        &mut self,
        who: &Client,
        operation: &Operation,
        ask: &Ask,
    ) -> Option<ActualResponse> {
        let mut tries = 0;
        loop {
            let response = self.send_once(who, operation, ask).await?;
            tries += 1;
            if ask.waits() || tries == TRIES || !BUSY.contains(&response.code().as_str()) {
                return Some(response);
            }
            tokio::time::sleep(PAUSE).await;
        }
    }

    async fn send_once(
        &mut self,
        who: &Client,
        operation: &Operation,
        ask: &Ask,
    ) -> Option<ActualResponse> {
        let mut request = who.request(&ask.method, &ask.target());
        for (name, value) in &ask.headers {
            request = request.header(
                HeaderName::from_bytes(name.as_bytes()).ok()?,
                HeaderValue::from_bytes(value.as_bytes()).ok()?,
            );
        }
        if let Some(body) = &ask.body {
            if !ask.headers.iter().any(|(name, _)| name == "Content-Type") {
                request = request.header("Content-Type", "application/json");
            }
            request = request.body(body.clone());
        }
        self.sent += 1;
        let response = request
            .send()
            .await
            .unwrap_or_else(|error| panic!("{}: no response to {ask:?}: {error:?}", operation.id));
        let status = response.status().as_u16();
        let text = |value: &HeaderValue| String::from_utf8_lossy(value.as_bytes()).into_owned();
        let headers: BTreeMap<String, String> = response
            .headers()
            .iter()
            .map(|(name, value)| (name.as_str().to_owned(), text(value)))
            .collect();

        // Streams may never end, and are not a single JSON text.
        let endless = ["text/event-stream", "application/x-ndjson"];
        let is_stream = status == 101
            || headers.get("content-type").is_some_and(|kind| endless.contains(&kind.as_str()));
        let body =
            if is_stream { None } else { response.bytes().await.ok().map(|bytes| bytes.to_vec()) };
        Some(ActualResponse { status, headers, body })
    }

    /// Records an error.
    pub fn record_error(
        &mut self,
        operation: &Operation,
        ask: &Ask,
        response: &ActualResponse,
        complaint: &str,
    ) {
        let body = String::from_utf8_lossy(ask.body.as_deref().unwrap_or_default()).into_owned();
        let received =
            String::from_utf8_lossy(response.body.as_deref().unwrap_or_default()).into_owned();
        let short = |text: &str| text.chars().take(300).collect::<String>();
        let example = format!(
            "{} {} {:?} {}\n        -> {} {}",
            ask.method,
            short(&ask.target()),
            ask.headers,
            short(&body),
            response.status,
            short(&received)
        );
        let known =
            self.wrong.entry((operation.id.clone(), complaint.to_owned())).or_insert((example, 0));
        known.1 += 1;
    }

    /// All errors as text.
    pub fn complaints(&self) -> Vec<String> {
        let lines = self.wrong.iter().map(|((id, complaint), (example, count))| {
            format!("{id}: {complaint} ({count} times)\n    {example}")
        });
        lines.take(REPORTED_MAX).collect()
    }
}
