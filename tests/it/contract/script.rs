//! The scripted part of the run: every operation is used as intended at least once and must
//! succeed. The ids in the responses are kept for the random part.

use std::collections::BTreeMap;

use boxoffice_ledger::command::Role;
use boxoffice_tests::cluster::Cluster;
use boxoffice_tests::http::Client;
use serde_json::Value;

use super::ask::{Ask, Checker};

/// The maximum number of ids per prefix.
const POOL_MAX: usize = 12;

/// A cluster with one node, clients with several roles, and what is known from earlier responses.
pub struct Script<'t, 'r> {
    pub checker: &'t mut Checker<'r>,
    pub cluster: &'t Cluster,
    /// A client without a token.
    pub visitor: Client,
    /// A customer without a stored account.
    pub buyer: Client,
    pub coordinator: Client,
    /// Ids from responses, by prefix.
    pub pool: BTreeMap<String, Vec<String>>,
    /// The ETag of the last response.
    pub tag: String,
}

impl<'t, 'r> Script<'t, 'r> {
    pub fn new(checker: &'t mut Checker<'r>, cluster: &'t Cluster) -> Self {
        Self {
            checker,
            visitor: Client::at(&cluster.url(1)),
            buyer: cluster.client(1, Role::Customer),
            coordinator: cluster.client(1, Role::Coordinator),
            cluster,
            pool: BTreeMap::new(),
            tag: String::new(),
        }
    }

    /// Calls an operation. The document determines the place of each parameter. A null body is not
    /// sent.
    ///
    /// # Panics
    /// When the response is not a success.
    pub async fn call(
        &mut self,
        who: &Client,
        id: &str,
        parameters: &[(&str, &str)],
        body: Value,
    ) -> Value {
        let operation = self.checker.rules.operation(id);
        let mut ask = Ask::new(operation);
        for (name, text) in parameters {
            let known = operation.parameters.iter().find(|parameter| parameter["name"] == *name);
            ask.put(known.unwrap_or_else(|| panic!("{id} has no parameter {name}")), text);
        }
        if !body.is_null() {
            ask.body = Some(body.to_string().into_bytes());
        }
        if id == "watchSeats" {
            let handshake = [
                ("Connection", "Upgrade"),
                ("Upgrade", "websocket"),
                ("Sec-WebSocket-Version", "13"),
                ("Sec-WebSocket-Key", "dGhlIHNhbXBsZSBub25jZQ=="),
                ("Sec-WebSocket-Protocol", "boxoffice.seat.v1"),
            ];
            ask.headers.extend(handshake.map(|(name, value)| (name.to_owned(), value.to_owned())));
        }

        let response =
            self.checker.send_checked(who, operation, &ask).await.expect("well-formed HTTP");
        let json = response.json();
        assert!(response.is_success(), "{id}: {} {json}", response.status);
        self.keep(&json);
        self.tag = response.headers.get("etag").cloned().unwrap_or_default();
        if let Some(parameter) = operation.header("If-None-Match") {
            ask.put(parameter, &self.tag);
            let again =
                self.checker.send_checked(who, operation, &ask).await.expect("well-formed HTTP");
            assert!(matches!(again.status, 200 | 304), "{id}: {}", again.status);
        }
        json
    }

    /// Keeps the ids in a response.
    fn keep(&mut self, value: &Value) {
        match value {
            Value::String(text) if text.get(3..4) == Some("_") && matches!(text.len(), 30 | 68) => {
                let known = self.pool.entry(text[..4].to_owned()).or_default();
                if known.len() < POOL_MAX && !known.contains(text) {
                    known.push(text.clone());
                }
            }
            Value::Object(members) => members.values().for_each(|member| self.keep(member)),
            Value::Array(items) => items.iter().for_each(|item| self.keep(item)),
            _ => {}
        }
    }
}
