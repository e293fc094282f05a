//! The random part of the run: valid and invalid requests to each operation, from callers of every
//! role.

use std::collections::BTreeSet;

use boxoffice_ledger::command::Role;
use boxoffice_tests::http::Client;
use serde_json::Value;

use super::ask::{Ask, Checker};
use super::generate::{Generator, mutations};
use super::rules::{ActualResponse, Operation};

/// Texts for parameters. Most are invalid for most parameters.
const TEXTS: [&str; 14] = [
    "",
    "0",
    "-1",
    "+5",
    "1e3",
    "007",
    "0.5",
    "18446744073709551616",
    "null",
    "TRUE",
    "a,b",
    "\u{202e}\u{1f3ab}",
    "'; DROP TABLE seat;--",
    "../../etc/passwd",
];

/// Bodies that are not JSON.
const BROKEN: [&[u8]; 6] = [b"{", b"[1,", b"nul", b"{\"a\":1}}", b"\xfd\xfc", b"{\"a\":\"\x01\"}"];

/// The largest body, unless the document allows an operation more.
const USUAL_BODY_MAX: usize = 64 * 1024;

/// Error codes for a wrong structure. They must not be returned for a request that matches the
/// schema.
const SHAPES: [&str; 3] = ["unknown_field", "wrong_type", "unknown_parameter"];

/// The maximum number of valid bodies per operation. It is lower where each request makes the node
/// hash a password.
const ALLOWED_MAX: usize = 10;
const HASHED_MAX: usize = 4;

/// The number of requests per role and operation.
const ROUNDS: usize = 3;

/// The callers, and the source of values.
pub struct Probes<'t, 'r> {
    pub checker: &'t mut Checker<'r>,
    /// The source of values.
    pub generator: Generator<'r>,
    /// A client without a token.
    pub visitor: Client,
    /// A client for each role, ascending.
    pub callers: Vec<(Role, Client)>,
}

impl<'r> Probes<'_, 'r> {
    /// All probes of an operation.
    pub async fn probe(&mut self, operation: &'r Operation) {
        self.methods(operation).await;
        self.strangers(operation).await;
        self.heads(operation).await;
        self.parameters(operation).await;
        if operation.method != "GET" {
            self.bodies(operation).await;
        }
        self.everybody(operation).await;
    }

    /// A valid request with only the required parts.
    fn plain(&mut self, operation: &Operation) -> Ask {
        let mut ask = Ask::new(operation);
        for parameter in
            operation.parameters.iter().filter(|parameter| parameter["name"] != "Idempotency-Key")
        {
            if parameter["required"] == true || parameter["name"] == "q" {
                let text = match parameter["name"].as_str() {
                    Some("If-Match") => "\"1\"".to_owned(),
                    Some("promo") => "TENTH".to_owned(),
                    _ => self.generator.parameter(parameter),
                };
                ask.put(parameter, &text);
            }
        }
        if operation.body.is_some() {
            ask.body = Some(self.generator.example(&operation.example).to_string().into_bytes());
        }
        ask
    }

    /// A random request that the document allows; `None` if the random values are not valid.
    fn drawn(&mut self, operation: &Operation) -> Option<Ask> {
        let mut ask = Ask::new(operation);
        for parameter in
            operation.parameters.iter().filter(|parameter| parameter["name"] != "Idempotency-Key")
        {
            if parameter["required"] == true
                || parameter["name"] == "q"
                || self.generator.rng.u8(..3) == 0
            {
                let text = self.generator.parameter(parameter);
                if !self.checker.rules.allows_text(parameter, &text) {
                    return None;
                }
                ask.put(parameter, &text);
            }
        }
        if let Some(schema) = &operation.body {
            let body = self.generator.value("", schema);
            if !self.checker.rules.allows_body(operation, &body) {
                return None;
            }
            ask.body = Some(body.to_string().into_bytes());
        }
        Some(ask)
    }

    /// A client with the lowest role that is sufficient.
    fn least(&self, operation: &Operation) -> Client {
        let suffices = |role: &Role| operation.role.is_some_and(|least| *role >= least);
        self.callers
            .iter()
            .find(|(role, _)| suffices(role))
            .map_or(&self.visitor, |(_, caller)| caller)
            .clone()
    }

    /// Methods that the path does not have.
    async fn methods(&mut self, operation: &Operation) {
        let known = self.checker.rules.methods(&operation.path);
        if known.first() != Some(&operation.method.as_str()) {
            return; // Once per path.
        }

        let mut allowed: BTreeSet<&str> = known.iter().copied().collect();
        if allowed.contains("GET") {
            allowed.insert("HEAD");
        }
        let mut plain = self.plain(operation);
        plain.body = None;
        for method in ["GET", "POST", "PATCH", "DELETE", "PUT"]
            .into_iter()
            .filter(|method| !known.contains(method))
        {
            let ask = plain.with_method(method);
            let Some(response) = self.checker.send(&self.visitor, operation, &ask).await else {
                continue;
            };
            let received: BTreeSet<&str> = response
                .headers
                .get("allow")
                .into_iter()
                .flat_map(|list| list.split(", "))
                .collect();
            if response.status != 405
                || response.code() != "method_not_allowed"
                || received != allowed
            {
                self.checker.record_error(
                    operation,
                    &ask,
                    &response,
                    &format!("this should be 405 with Allow {allowed:?}, not {received:?}"),
                );
            }
        }
    }

    /// Callers without permission: no token, invalid tokens, lower roles.
    async fn strangers(&mut self, operation: &Operation) {
        let visitor = self.visitor.clone();
        for token in [
            "Bearer nonsense",
            "Bearer a.b.c",
            "Bearer bo_live_x",
            "Bearer",
            "Basic YTpi",
            "\u{7f}",
        ] {
            let mut ask = self.plain(operation);
            ask.headers.push(("Authorization".into(), token.into()));
            self.checker.expect(&visitor, operation, &ask, 401, "unauthenticated").await;
        }

        let Some(least) = operation.role else { return };
        let ask = self.plain(operation);
        self.checker.expect(&visitor, operation, &ask, 401, "unauthenticated").await;
        for (_, caller) in self.callers.clone().iter().filter(|(role, _)| *role < least) {
            let ask = self.plain(operation);
            self.checker.expect(caller, operation, &ask, 403, "forbidden").await;
        }
    }

    /// Errors outside the body: missing headers, unknown and repeated parameters, invalid
    /// encodings.
    async fn heads(&mut self, operation: &Operation) {
        let who = self.least(operation);
        let plain = self.plain(operation);
        if operation.needs_key() {
            let ask = plain.clone().without("Idempotency-Key");
            self.checker.expect(&who, operation, &ask, 400, "idempotency_key_required").await;
        }
        if operation.header("If-Match").is_some() {
            let ask = plain.clone().renewed().without("If-Match");
            self.checker.expect(&who, operation, &ask, 428, "precondition_required").await;
        }

        let mut unknown = plain.clone().renewed();
        unknown.add_query("surprise", "1");
        if !operation.is_page() {
            self.checker.expect(&who, operation, &unknown, 422, "validation_failed").await;
        }

        let mut long = plain.clone().renewed();
        long.add_query("limit", &"9".repeat(8_000));
        self.checker.expect(&who, operation, &long, 414, "uri_too_long").await;
        for parameter in &operation.parameters {
            let name = parameter["name"].as_str().unwrap_or_default();
            let mut ask = plain.clone().renewed();
            match parameter["in"].as_str() {
                Some("path") => {
                    for text in ["%00", "%ff", "a%0ab"] {
                        ask.put_raw(name, text);
                        self.checker.expect(&who, operation, &ask, 400, "malformed_request").await;
                    }
                }
                Some("query") => {
                    let text = self.generator.parameter(parameter);
                    ask.add_query(name, &text);
                    ask.add_query(name, &text);
                    self.checker.expect(&who, operation, &ask, 422, "validation_failed").await;
                }
                _ => {}
            }
        }
    }

    /// Invalid values of each parameter.
    async fn parameters(&mut self, operation: &Operation) {
        let who = self.least(operation);
        for parameter in &operation.parameters {
            let good = self.generator.parameter(parameter);
            let mut texts: Vec<String> = TEXTS.iter().map(|text| (*text).to_owned()).collect();
            texts.extend([
                good.to_uppercase(),
                format!("{good}0"),
                format!(" {good}"),
                "w".repeat(600),
            ]);
            texts.extend(good.char_indices().next_back().map(|(end, _)| good[..end].to_owned()));
            for text in texts {
                // HTTP does not preserve spaces around a header's value.
                let text = if parameter["in"] == "header" { text.trim() } else { &text };
                let mut ask = self.plain(operation);
                ask.put(parameter, text);
                let Some(response) = self.checker.send_checked(&who, operation, &ask).await else {
                    continue;
                };
                if response.is_success() && !self.checker.rules.allows_text(parameter, text) {
                    let complaint =
                        format!("accepted, though {} may not be like this", parameter["name"]);
                    self.checker.record_error(operation, &ask, &response, &complaint);
                }
            }
        }
    }

    /// Invalid bodies, and some valid ones.
    async fn bodies(&mut self, operation: &Operation) {
        let who = self.least(operation);
        let plain = self.plain(operation);
        for header in [
            ("Content-Type", "text/plain"),
            ("Content-Type", "application/xml"),
            ("Content-Encoding", "gzip"),
        ] {
            let mut ask = plain.with_body("{}");
            ask.headers.push((header.0.into(), header.1.into()));
            self.checker.expect(&who, operation, &ask, 415, "unsupported_media_type").await;
        }

        if operation.body_max.is_none_or(|max| max <= USUAL_BODY_MAX) {
            let ask = plain.with_body(vec![b' '; USUAL_BODY_MAX + 1]);
            self.checker.expect(&who, operation, &ask, 413, "payload_too_large").await;
        }
        if operation.body.is_none() {
            return;
        }

        let is_signed = operation.header("Stripe-Signature").is_some();
        for broken in BROKEN
            .iter()
            .map(|text| text.to_vec())
            .chain([vec![b'['; 30_000]])
            .filter(|_| !is_signed)
        {
            self.checker
                .expect(&who, operation, &plain.with_body(broken), 400, "malformed_request")
                .await;
        }

        let most =
            if operation.example.get("password").is_some() { HASHED_MAX } else { ALLOWED_MAX };
        let mut allowed = 0;
        let example = self.generator.example(&operation.example);
        for body in mutations(&example) {
            let is_allowed = self.checker.rules.allows_body(operation, &body);
            allowed += usize::from(is_allowed);
            if is_allowed && allowed > most {
                continue;
            }
            let ask = plain.with_body(body.to_string());
            let Some(response) = self.checker.send_checked(&who, operation, &ask).await else {
                continue;
            };
            if response.is_success() && !is_allowed {
                self.checker.record_error(
                    operation,
                    &ask,
                    &response,
                    "accepted, though the schema does not allow this body",
                );
            }
        }
    }

    /// Valid requests from every role. Operations with an idempotency key are repeated with the
    /// same one.
    async fn everybody(&mut self, operation: &Operation) {
        let visitor = (None, self.visitor.clone());
        let callers = self.callers.iter().map(|(role, caller)| (Some(*role), caller.clone()));
        for (role, caller) in [visitor].into_iter().chain(callers).collect::<Vec<_>>() {
            for round in 0..ROUNDS {
                let ask =
                    if round == 0 { Some(self.plain(operation)) } else { self.drawn(operation) };
                let Some(ask) = ask else { continue };
                let Some(response) = self.checker.send_checked(&caller, operation, &ask).await
                else {
                    continue;
                };
                self.check_fair(operation, role, &ask, &response);
                if operation.header("Idempotency-Key").is_some() {
                    self.checker.send_checked(&caller, operation, &ask).await;
                }
            }
        }
    }

    /// Checks that a sufficient role is not refused, and that a valid structure is not reported as
    /// an error.
    fn check_fair(
        &mut self,
        operation: &Operation,
        role: Option<Role>,
        ask: &Ask,
        response: &ActualResponse,
    ) {
        // Some refunds are for staff only: those with certain fields, and those of other people's
        // orders. So are payments in person.
        let may_need_staff = ["refundOrder", "refundTicket", "payHold"]
            .contains(&operation.id.as_str())
            && role < Some(Role::Coordinator)
            && response.json()["detail"].to_string().contains("this requires the role");
        let is_refused =
            matches!(response.code().as_str(), "unauthenticated" | "forbidden") && !may_need_staff;
        if is_refused && operation.role.is_some_and(|least| role >= Some(least)) {
            self.checker.record_error(
                operation,
                ask,
                response,
                "turned away, though the role suffices",
            );
        }

        let errors = response.json();
        let codes = errors["errors"].as_array().into_iter().flatten().map(|error| &error["code"]);
        if codes.filter_map(Value::as_str).any(|code| SHAPES.contains(&code)) {
            self.checker.record_error(
                operation,
                ask,
                response,
                "called misshapen, though the document allows it",
            );
        }
    }
}
