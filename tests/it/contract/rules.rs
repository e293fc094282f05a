//! The operations of the OpenAPI document, with validators for their requests and responses.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::rc::Rc;

use boxoffice_ledger::command::Role;
use jsonschema::Validator;
use serde_json::{Map, Value, json};

use super::document::{complaints, validator};

/// The document, prepared for validation.
pub struct Rules {
    /// The original document.
    pub document: Value,
    /// The document with `additionalProperties: false` in every schema of a response, so that
    /// undocumented fields are errors.
    closed: Value,
    pub operations: Vec<Operation>,
    /// All validators so far, by the text of their schema.
    validators: RefCell<BTreeMap<String, Rc<Validator>>>,
}

pub struct Operation {
    /// The operation's id.
    pub id: String,
    /// In upper case.
    pub method: String,
    /// The path with parameters in braces.
    pub path: String,
    /// The lowest sufficient role; `None` if no token is needed.
    pub role: Option<Role>,
    /// The parameters, with resolved references.
    pub parameters: Vec<Value>,
    /// The schema of the body.
    pub body: Option<Value>,
    /// The largest body that the document allows, if it names one.
    pub body_max: Option<usize>,
    /// An example of the body, or null.
    pub example: Value,
    responses: BTreeMap<u16, Response>,
}

struct Response {
    headers: Map<String, Value>,
    /// The schemas without additional properties, by media type.
    content: BTreeMap<String, Value>,
}

/// A response.
pub struct ActualResponse {
    pub status: u16,
    /// Headers with lower-case names.
    pub headers: BTreeMap<String, String>,
    /// The body; `None` for a stream, which is not read.
    pub body: Option<Vec<u8>>,
}

impl ActualResponse {
    /// The body as JSON, or null.
    pub fn json(&self) -> Value {
        self.body.as_deref().and_then(|body| serde_json::from_slice(body).ok()).unwrap_or_default()
    }

    pub fn is_success(&self) -> bool {
        self.status < 300
    }

    /// The code of a problem, or an empty text.
    pub fn code(&self) -> String {
        self.json()["code"].as_str().unwrap_or_default().to_owned()
    }

    fn kind(&self) -> &str {
        self.headers
            .get("content-type")
            .map_or("", |kind| kind.split(';').next().unwrap_or_default().trim())
    }
}

impl Rules {
    /// Prepares a document.
    pub fn new(document: Value) -> Self {
        let mut closed = document.clone();
        close(&mut closed["components"]["schemas"]);
        let mut operations = Vec::new();
        for (path, methods) in document["paths"].as_object().into_iter().flatten() {
            for (method, spec) in methods.as_object().into_iter().flatten() {
                operations.push(Operation::new(&document, path, method, spec));
            }
        }
        Self { document, closed, operations, validators: RefCell::default() }
    }

    /// The operation with this id.
    pub fn operation(&self, id: &str) -> &Operation {
        self.operations
            .iter()
            .find(|operation| operation.id == id)
            .unwrap_or_else(|| panic!("no operation {id}"))
    }

    /// The methods of a path.
    pub fn methods(&self, path: &str) -> Vec<&str> {
        self.operations
            .iter()
            .filter(|operation| operation.path == path)
            .map(|operation| operation.method.as_str())
            .collect()
    }

    /// Whether the document allows this body.
    pub fn allows_body(&self, operation: &Operation, body: &Value) -> bool {
        operation
            .body
            .as_ref()
            .is_none_or(|schema| self.validator(&self.document, "asked", schema).is_valid(body))
    }

    /// Whether the document allows this text for a parameter.
    pub fn allows_text(&self, parameter: &Value, text: &str) -> bool {
        let schema = &parameter["schema"];
        let number =
            if schema["type"] == "integer" { serde_json::from_str::<u64>(text).ok() } else { None };
        self.validator(&self.document, "asked", schema)
            .is_valid(&number.map_or_else(|| text.into(), Value::from))
    }

    fn validator(&self, document: &Value, which: &str, schema: &Value) -> Rc<Validator> {
        let mut known = self.validators.borrow_mut();
        Rc::clone(
            known
                .entry(format!("{which}: {schema}"))
                .or_insert_with(|| Rc::new(validator(document, schema))),
        )
    }

    /// All differences between a response and the document. Server errors count even if they are
    /// documented, except 503 and 504 for a request that waits for a later revision (`waits`).
    pub fn judge(
        &self,
        operation: &Operation,
        actual: &ActualResponse,
        waits: bool,
    ) -> Vec<String> {
        let mut wrong = Vec::new();
        if actual.status >= 500 && !(waits && matches!(actual.status, 503 | 504)) {
            wrong.push("a server's error".to_owned());
        }

        let Some(response) = operation.responses.get(&actual.status) else {
            wrong.push("this status is not documented".to_owned());
            return wrong;
        };
        for (name, header) in &response.headers {
            match actual.headers.get(&name.to_lowercase()) {
                None if header["required"] == true => {
                    wrong.push(format!("the header {name} is missing"))
                }
                Some(value)
                    if header["schema"]["type"] == "integer" && value.parse::<u64>().is_err() =>
                {
                    wrong.push(format!("the header {name} is no number: {value}"));
                }
                _ => {}
            }
        }
        self.judge_body(response, actual, &mut wrong);
        wrong
    }

    fn judge_body(&self, response: &Response, actual: &ActualResponse, wrong: &mut Vec<String>) {
        let Some(body) = &actual.body else { return };
        if response.content.is_empty() {
            if !body.is_empty() {
                wrong.push("a body where none is documented".to_owned());
            }
            return;
        }

        let Some(schema) = response.content.get(actual.kind()) else {
            wrong.push(format!("the media type {:?} is not documented", actual.kind()));
            return;
        };
        if !actual.kind().ends_with("json") {
            return;
        }
        match serde_json::from_slice(body) {
            Ok(value) => {
                wrong.extend(complaints(&self.validator(&self.closed, "answered", schema), &value))
            }
            Err(error) => wrong.push(format!("not JSON: {error}")),
        }
    }
}

impl Operation {
    /// Whether the response is an HTML page. Pages ignore unknown query parameters.
    pub fn is_page(&self) -> bool {
        self.responses.get(&200).is_some_and(|response| response.content.contains_key("text/html"))
    }

    fn new(document: &Value, path: &str, method: &str, spec: &Value) -> Self {
        let role = spec["security"]
            .as_array()
            .into_iter()
            .flatten()
            .find_map(|way| way["bearer"][0].as_str());
        let responses = spec["responses"].as_object().into_iter().flatten();
        let list = spec["parameters"].as_array().into_iter().flatten();
        Self {
            id: spec["operationId"].as_str().unwrap_or_default().to_owned(),
            method: method.to_uppercase(),
            path: path.to_owned(),
            role: role.map(|name| name.parse().expect("the name of a role")),
            parameters: list.map(|parameter| resolve(document, parameter).clone()).collect(),
            body: spec["requestBody"]["content"]["application/json"].get("schema").cloned(),
            body_max: spec["requestBody"]["description"]
                .as_str()
                .and_then(|text| text.split(' ').find_map(|word| word.parse().ok())),
            example: spec["requestBody"]["content"]["application/json"]["example"].clone(),
            responses: responses
                .map(|(status, response)| {
                    (
                        status.parse().expect("a status"),
                        Response::new(document, resolve(document, response)),
                    )
                })
                .collect(),
        }
    }

    /// Whether the Idempotency-Key is required.
    pub fn needs_key(&self) -> bool {
        self.header("Idempotency-Key").is_some_and(|parameter| parameter["required"] == true)
    }

    /// A header parameter of the operation.
    pub fn header(&self, name: &str) -> Option<&Value> {
        self.parameters
            .iter()
            .find(|parameter| parameter["in"] == "header" && parameter["name"] == name)
    }
}

impl Response {
    fn new(document: &Value, spec: &Value) -> Self {
        let headers = spec["headers"].as_object().into_iter().flatten();
        let content = spec["content"].as_object().into_iter().flatten();
        Self {
            headers: headers
                .map(|(name, header)| (name.clone(), resolve(document, header).clone()))
                .collect(),
            content: content
                .map(|(kind, content)| {
                    let mut schema = content["schema"].clone();
                    close(&mut schema);
                    (kind.clone(), schema)
                })
                .collect(),
        }
    }
}

/// Resolves a reference within the document.
pub fn resolve<'a>(document: &'a Value, value: &'a Value) -> &'a Value {
    match value["$ref"].as_str() {
        Some(target) => document
            .pointer(target.trim_start_matches('#'))
            .unwrap_or_else(|| panic!("{target} leads nowhere")),
        None => value,
    }
}

/// Disallows what only later versions may send: other properties, values of enums and error codes.
fn close(schema: &mut Value) {
    match schema {
        Value::Object(object) => {
            if object.get("properties").is_some_and(Value::is_object)
                && !object.contains_key("additionalProperties")
            {
                object.insert("additionalProperties".into(), json!(false));
            }
            if let Some(known) = object.remove("x-extensible-enum") {
                object.insert("enum".into(), known);
            }
            if let Some(Value::Array(choices)) = object.get_mut("anyOf") {
                choices.retain(|choice| choice["$ref"] != "#/components/schemas/Problem");
            }
            object.values_mut().for_each(close);
        }
        Value::Array(values) => values.iter_mut().for_each(close),
        _ => {}
    }
}

mod tests {
    use super::*;

    fn response(status: u16, headers: &[(&str, &str)], body: &Value) -> ActualResponse {
        let always = [
            ("x-request-id", "r"),
            ("boxoffice-revision", "1:1"),
            ("content-type", "application/json"),
        ];
        let headers = always
            .iter()
            .chain(headers)
            .map(|(name, value)| ((*name).to_owned(), (*value).to_owned()))
            .collect();
        ActualResponse { status, headers, body: Some(body.to_string().into_bytes()) }
    }

    /// Proves that the checks work: a correct response passes, and every kind of error is found.
    #[test]
    #[ignore = "long campaign"]
    fn wrong_responses_are_found() {
        let rules = Rules::new(super::super::document::printed());
        let key = rules.operation("rotateSigningKey");
        let right = json!({"object": "signing_key", "epoch": 3});
        let none: [&str; 0] = [];
        assert_eq!(rules.judge(key, &response(200, &[], &right), false), none);

        let wrong = |response: ActualResponse, word: &str| {
            let found = rules.judge(key, &response, false).join("; ");
            assert!(found.contains(word), "{word:?} is not in {found:?}");
        };
        wrong(response(200, &[], &json!({"object": "signing_key"})), "epoch");
        wrong(response(200, &[], &json!({"object": "signing_key", "epoch": "3"})), "epoch");
        wrong(response(200, &[], &json!({"object": "key", "epoch": 3})), "signing_key");
        wrong(
            response(200, &[], &json!({"object": "signing_key", "epoch": 3, "secret": "s"})),
            "secret",
        );
        wrong(response(201, &[], &right), "status");
        wrong(response(418, &[], &right), "status");
        wrong(response(200, &[("content-type", "text/html")], &right), "media type");
        wrong(
            ActualResponse { body: Some(b"{".to_vec()), ..response(200, &[], &right) },
            "not JSON",
        );
        let mut bare = response(200, &[], &right);
        bare.headers.remove("boxoffice-revision");
        wrong(bare, "Boxoffice-Revision is missing");
        let problem = |code: &str, status: u16| {
            let text = "application/problem+json";
            let body = json!({
                "type": format!("/problem/{code}"),
                "title": "Not allowed for your role",
                "status": status,
                "detail": "d",
                "instance": "/",
                "code": code,
                "request_id": "r",
                "retryable": false,
            });
            response(status, &[("content-type", text), ("www-authenticate", "Bearer")], &body)
        };
        assert_eq!(rules.judge(key, &problem("forbidden", 403), false), none);
        wrong(problem("seat_unavailable", 403), "not valid");
        wrong(problem("internal", 500), "server's error");
        wrong(problem("overloaded", 503), "server's error");
        let release = rules.operation("releaseHold");
        assert_eq!(
            rules.judge(
                release,
                &ActualResponse { body: Some(Vec::new()), ..response(204, &[], &right) },
                false
            ),
            none
        );
        assert!(
            !rules.judge(release, &response(204, &[], &right), false).is_empty(),
            "a body after 204"
        );
    }

    #[test]
    #[ignore = "long campaign"]
    fn request_bodies_are_validated() {
        let rules = Rules::new(super::super::document::printed());
        let role = rules.operation("setRole");
        assert!(rules.allows_body(role, &json!({"role": "gate"})));
        for body in [
            json!({}),
            json!({"role": "king"}),
            json!({"role": 1}),
            json!({"role": "gate", "more": 1}),
            json!([]),
        ] {
            assert!(!rules.allows_body(role, &body), "{body}");
        }
        assert_eq!((role.role, role.needs_key()), (Some(Role::Admin), true));
    }
}
