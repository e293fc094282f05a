//! An entry of the table of routes: method, path, access, limits, body and handler.

use std::sync::Arc;

use axum::body::Body;
use axum::http::Response;
use boxoffice_ledger::command::{Role, Scope};
use futures::future::BoxFuture;

use crate::call::Call;
use crate::edge::Edge;
use crate::error::HttpProblem;

/// The methods that the API uses.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Verb {
    /// Also answers HEAD.
    Get,
    Post,
    Patch,
    Delete,
}

/// The account that a route requires.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Access {
    /// No account is required, and the response is the same for everyone: the handler does not see who the caller is.
    Public,
    /// No account is required. What the caller's account may see or do beyond that depends on the access that it has now.
    Optional,
    /// Accounts with this role or a higher one.
    Role(Role),
}

/// Whether a route takes an Idempotency-Key.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Key {
    /// The header is ignored.
    None,
    /// The header is optional. Without it, every request counts as a new one.
    Optional,
    /// The header is required.
    Required,
}

/// The limits that apply to a route.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Class {
    /// The usual limits.
    Normal,
    /// The usual limits, and the stricter ones of logins and registrations.
    Login,
    /// A separate, wide limit per address. Probes are answered even if the node is overloaded.
    Probe,
}

/// The type of a route's request body.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Takes {
    Json,
    /// The fields of an HTML form.
    Form,
    /// An image. Its format is detected from its content.
    Image,
}

/// The future that a handler returns.
pub type Running = BoxFuture<'static, Result<Response<Body>, HttpProblem>>;

/// An entry of the table of routes.
#[derive(Clone, Copy)]
pub struct Route {
    pub method: Verb,
    /// Path, with parameters in braces.
    pub path: &'static str,
    pub access: Access,
    /// The scope with which an API key acts for its owner here. Without it, a key counts as a visitor where no account is required, and is
    /// refused on all other routes.
    pub scope: Option<Scope>,
    pub key: Key,
    pub class: Class,
    /// Largest body, in bytes.
    pub body_max: usize,
    pub takes: Takes,
    /// The query parameters that the route accepts.
    pub query: &'static [&'static str],
    /// The handler.
    pub run: fn(Arc<Edge>, Call) -> Running,
}

impl Verb {
    pub fn name(self) -> &'static str {
        match self {
            Self::Get => "GET",
            Self::Post => "POST",
            Self::Patch => "PATCH",
            Self::Delete => "DELETE",
        }
    }
}

impl Route {
    /// Whether other sites link to it. Such links can carry their own parameters, which are ignored here.
    pub fn is_page(&self) -> bool {
        matches!(self.path, "/" | "/docs" | "/problem/{code}" | "/event/{id}/wait" | "/event/{id}/wait/plain")
    }
}
