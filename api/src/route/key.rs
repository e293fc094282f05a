//! API keys. A key is shown once, stored as a hash and limited to its scopes. A node refuses a revoked key as soon as it has applied
//! the revocation.

use std::sync::Arc;

use axum::http::StatusCode;
use boxoffice_ledger::accounts::KEY_NAME_BYTES_MAX;
use boxoffice_ledger::command::{Scope, Scopes};
use boxoffice_ledger::ids::KeyId;
use boxoffice_ledger::time::Timestamp;
use strum::VariantNames;

use super::Outcome;
use crate::backend::{Freshness, NewKey};
use crate::call::Call;
use crate::check::Check;
use crate::edge::Edge;
use crate::headers;
use crate::json::{self, KeyBody};

/// `POST /key`
pub async fn create(edge: Arc<Edge>, call: Call) -> Outcome {
    let body: KeyBody = json::parse(&call.body)?;
    let mut check = Check::default();
    let name = check.line("/name", &body.name, KEY_NAME_BYTES_MAX);
    let mut scopes = Vec::new();
    for (place, text) in body.scopes.iter().enumerate() {
        match text.parse::<Scope>() {
            Ok(scope) => scopes.push(scope),
            Err(_) => check.wrong(format!("/scopes/{place}"), "invalid", format!("must be one of {}", Scope::VARIANTS.join(", "))),
        }
    }
    if body.scopes.is_empty() {
        check.wrong("/scopes", "empty", "must contain at least one scope");
    }
    let expires_at = body.expires_at.as_ref().map(|text| check.moment("/expires_at", text));
    if expires_at.is_some_and(|at| at != Timestamp(0) && at.0 <= edge.config.now_us()) {
        check.wrong("/expires_at", "out_of_range", "must be in the future");
    }
    check.done()?;
    let new = NewKey { name, scopes: scopes.into_iter().collect::<Scopes>(), expires_at };
    let done = edge.backend.create_key(call.context(), call.user()?, call.write()?, new).await?;
    let mut response = json::written(StatusCode::CREATED, &done, &done.value);
    headers::set_location(&mut response, "/key");
    Ok(response)
}

/// `GET /key`
pub async fn list(edge: Arc<Edge>, call: Call) -> Outcome {
    let found = edge.backend.keys(call.fresh(Freshness::Linearizable), call.user()?.user).await?;
    Ok(json::read(&found, &json::list(found.value.iter().collect(), None)))
}

/// `DELETE /key/{id}`
pub async fn revoke(edge: Arc<Edge>, call: Call) -> Outcome {
    let key: KeyId = call.id("id", "key")?;
    let done = edge.backend.revoke_key(call.context(), call.user()?, key).await?;
    Ok(json::done(&done))
}
