//! Requests and responses of the sandbox, independent of HTTP, and the routing of paths to
//! operations.

use bytes::Bytes;
use serde_json::{Value, json};

use super::api_error::ApiError;
use super::draft::Draft;
use super::form::Form;
use super::record::LateRequest;
use super::state::ProviderState;
use super::{balance, intents, lists, objects, refunds, tokens};

#[derive(Clone, Debug)]
pub struct Call {
    /// In upper case.
    pub method: String,
    pub path: String,
    /// Without the question mark.
    pub query: String,
    /// The header `Authorization`.
    pub authorization: Option<String>,
    /// The header `Idempotency-Key`.
    pub key: Option<String>,
    pub body: Bytes,
}

/// A response.
#[derive(Clone, Debug)]
pub struct Reply {
    pub status: u16,
    /// The header `Content-Type`.
    pub kind: &'static str,
    /// A further header.
    pub header: Option<(&'static str, String)>,
    pub body: Bytes,
}

impl Reply {
    /// A response with JSON.
    pub fn json(status: u16, body: &Value) -> Self {
        Self { status, kind: "application/json", header: None, body: body.to_string().into() }
    }
}

impl From<Result<Value, ApiError>> for Reply {
    fn from(result: Result<Value, ApiError>) -> Self {
        result.map_or_else(Self::from, |body| Self::json(200, &body))
    }
}

impl From<ApiError> for Reply {
    fn from(error: ApiError) -> Self {
        Self::json(error.status, &error.body())
    }
}

impl Call {
    /// A request that failed with 500, to execute it after all.
    pub fn late(request: &LateRequest) -> Self {
        let LateRequest { path, key, body, .. } = request.clone();
        Self {
            method: "POST".into(),
            path,
            query: String::new(),
            authorization: None,
            key: Some(key),
            body: body.into(),
        }
    }

    /// The parameters, from the body of a POST and from the query of any other request.
    pub fn form(&self) -> Form {
        if self.method == "POST" {
            Form::parse(&self.body)
        } else {
            Form::parse(self.query.as_bytes())
        }
    }

    /// The key for drawing faults: the idempotency key or, without one, method and path. In the
    /// path, an intent is replaced by the attempt in its metadata, because its own id differs in
    /// every run.
    pub fn fault_key(&self, books: &ProviderState) -> String {
        let known = |segment| {
            books
                .intents()
                .get(segment)
                .and_then(|intent| intent.metadata.get("attempt"))
                .map_or(segment, String::as_str)
        };
        let path = || self.path.split('/').map(known).collect::<Vec<_>>().join("/");
        self.key.clone().unwrap_or_else(|| format!("{} {}", self.method, path()))
    }

    /// Executes the request.
    pub fn run(&self, draft: &mut Draft<'_>) -> Result<Value, ApiError> {
        let form = self.form();
        let segments: Vec<&str> = self.path.trim_matches('/').split('/').collect();
        match (self.method.as_str(), segments.as_slice()) {
            ("POST", ["v1", "payment_intents"]) => {
                intents::create(draft, &form, &self.fault_key(draft.books))
            }
            ("GET", ["v1", "payment_intents"]) => lists::intents(draft, &form),
            ("GET", ["v1", "payment_intents", id]) => {
                let intent = draft
                    .books
                    .intents()
                    .get(id)
                    .ok_or_else(|| ApiError::missing("payment_intent", id))?;
                Ok(objects::intent(draft.books, draft.site, intent, form.expands("latest_charge")))
            }
            ("POST", ["v1", "payment_intents", id, "confirm"]) => {
                intents::confirm(draft, id, &form)
            }
            ("POST", ["v1", "payment_intents", id, "capture"]) => {
                intents::capture(draft, id, &form)
            }
            ("POST", ["v1", "payment_intents", id, "cancel"]) => intents::cancel(draft, id, &form),
            ("GET", ["v1", "confirmation_tokens", id]) => tokens::retrieve(id),
            ("POST", ["v1", "test_helpers", "confirmation_tokens"]) => {
                tokens::create_for_test(&form)
            }
            ("GET", ["v1", "tokens", id]) if id.ends_with("_sandbox") => {
                Ok(json!({"id": id, "object": "token"}))
            }
            ("GET", ["v1", "tokens", id]) => Err(ApiError::missing("token", id)),
            ("POST", ["v1", "refunds"]) => refunds::create(draft, &form),
            ("GET", ["v1", "refunds", id]) => draft
                .books
                .refunds()
                .get(id)
                .map(objects::refund)
                .ok_or_else(|| ApiError::missing("refund", id)),
            ("GET", ["v1", "refunds"]) => lists::refunds(draft, &form),
            ("GET", ["v1", "disputes", id]) => draft
                .books
                .disputes()
                .get(id)
                .map(objects::dispute)
                .ok_or_else(|| ApiError::missing("dispute", id)),
            ("GET", ["v1", "disputes"]) => lists::disputes(draft, &form),
            ("GET", ["v1", "balance"]) => balance::retrieve(draft.books),
            ("GET", ["v1", "events"]) => lists::events(draft, &form),
            (method, _) => Err(ApiError::unknown_path(method, &self.path)),
        }
    }
}
