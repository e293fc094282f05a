//! Declares routes. A route is an axum handler with its access rules, its limits and its
//! description in the OpenAPI document.

pub mod authenticate;
pub mod export;
pub mod extract;
pub mod list_file;
mod operation;
pub mod payer;
pub mod response;
pub mod schemas;
mod signature;
pub mod step_up;

use std::sync::LazyLock;
use std::time::Duration;

use axum::extract::Request;
use axum::handler::Handler;
use axum::response::Response;
use boxoffice_ledger::command::{Role, Scope, Scopes};
use futures::future::BoxFuture;

pub use crate::limits::allowances::Charge;
use crate::state::App;
pub use operation::{JsonBody, Operation, Parameter, RequestHeader, ResponseHeader, Success};
pub use signature::{Describe, Signature};
use step_up::StepUp;

pub const PUBLIC: Access = Access::Public;
pub const OPTIONAL: Access = Access::Optional;
/// Includes guests, who buy without a password.
pub const GUEST: Access = Access::Role(Role::Guest);
pub const USER: Access = Access::Role(Role::Customer);
/// May scan tickets. The backend checks for which events.
pub const GATE: Access = Access::Role(Role::Gate);
pub const SELLER: Access = Access::Role(Role::Seller);
pub const COORDINATOR: Access = Access::Role(Role::Coordinator);
pub const OPERATOR: Access = Access::Role(Role::Operator);
pub const ADMIN: Access = Access::Role(Role::Admin);

/// API keys do not work on the route.
pub const NO_SCOPE: Option<Scope> = None;
pub const BOOK: Option<Scope> = Some(Scope::Book);
pub const TICKETS: Option<Scope> = Some(Scope::Tickets);
pub const EVENTS: Option<Scope> = Some(Scope::Events);
pub const SCAN: Option<Scope> = Some(Scope::Scan);
pub const OPERATE: Option<Scope> = Some(Scope::Operate);

/// Largest request body of a route that sets no other limit, in bytes.
pub const BODY_BYTES_MAX: usize = 64 * 1024;
/// How long others wait for the work on an upload, from its last byte on. The files in `ops/` and
/// the console have the same time.
pub const UPLOAD_WORK_MAX: Duration = Duration::from_mins(5);
/// Largest body of staff that lists seats, prices or codes by the thousand, in bytes.
pub const LIST_BYTES_MAX: usize = 4 * 1024 * 1024;

/// Collects routes. Role and scope are required arguments: if they were extractors, a forgotten one
/// would make a route public.
#[derive(Default)]
pub struct Routes {
    pub all: Vec<Route>,
    /// The sections of the OpenAPI document, as (name, description).
    pub tags: Vec<(&'static str, &'static str)>,
}

/// One method of one path.
pub struct Route {
    pub method: Verb,
    /// Path, with parameters in braces.
    pub path: &'static str,
    pub access: Access,
    /// The scope with which an API key acts for its owner here. Without it, a key counts as a
    /// visitor where no account is required, and is refused on all other routes.
    pub scope: Option<Scope>,
    /// Whether a key with the scope `read` may call it too.
    pub is_for_read_keys: bool,
    pub step_up: StepUp,
    pub key: Key,
    pub class: Class,
    /// Whether pages of any origin may read its public responses and its errors.
    pub allows_any_origin: bool,
    /// What a request is charged before its work. Its end decides what it gets back.
    pub charges: &'static [Charge],
    /// Whether the handler charges instead of the middleware, because it depends on the input.
    pub is_charged_by_handler: bool,
    /// Largest body, in bytes.
    pub body_max: usize,
    pub body_kind: BodyKind,
    /// The schema of a body that the handler takes as `Json`, without references.
    pub body_schema: Option<LazyLock<serde_json::Value>>,
    /// Names of the accepted query parameters. `None` if the query is not checked.
    pub query: Option<Vec<&'static str>>,
    pub operation: Operation,
    pub handler: BoxedHandler,
}

/// The middleware calls a handler directly. Through one of axum's layers, each request would need
/// half a dozen more allocations.
pub type BoxedHandler = Box<dyn Fn(Request, App) -> BoxFuture<'static, Response> + Send + Sync>;

fn boxed<T>(handler: impl Handler<T, App, Future = BoxFuture<'static, Response>>) -> BoxedHandler {
    Box::new(move |request, app| handler.clone().call(request, app))
}

/// The methods that the API uses.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Verb {
    /// Includes HEAD.
    Get,
    Post,
    Put,
    Patch,
    Delete,
}

/// The account that a route requires.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Access {
    /// No account is required, and the response is the same for everyone: the handler does not see
    /// who the caller is.
    Public,
    /// No account is required. What the caller's account may see or do beyond that depends on the
    /// access that it has now.
    Optional,
    /// Accounts with this role or a higher one.
    Role(Role),
}

impl Access {
    pub fn is_for_staff(self) -> bool {
        matches!(self, Self::Role(role) if role > Role::Customer)
    }
}

/// Whether a route takes an Idempotency-Key.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Key {
    /// The header is ignored.
    None,
    /// The header is optional. Without it, every request counts as a new one.
    Optional,
    Required,
}

/// The limits that apply to a route.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Class {
    /// The usual limits.
    Normal,
    /// A separate, wide limit per address. Probes are served even if the node is overloaded.
    Probe,
}

/// The type of a route's request body.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum BodyKind {
    Json,
    /// JSON, or a CSV file in any encoding.
    JsonOrCsv,
    /// A CSV file in any encoding.
    Csv,
    /// The fields of an HTML form.
    Form,
    /// An image. Its format is detected from its content.
    Image,
}

impl Routes {
    /// Adds the routes of these resources, as one section of the OpenAPI document.
    pub fn tag(
        &mut self,
        name: &'static str,
        description: &'static str,
        resources: &[fn(&mut Self)],
    ) {
        self.tags.push((name, description));
        let first = self.all.len();
        resources.iter().for_each(|add_routes| add_routes(self));
        self.all[first..].iter_mut().for_each(|route| route.operation.tag = name);
    }

    /// Adds a GET route, which also serves HEAD.
    pub fn get<H, T: 'static, A>(
        &mut self,
        path: &'static str,
        access: Access,
        scope: Option<Scope>,
        handler: H,
    ) -> &mut Route
    where
        H: Handler<T, App, Future = BoxFuture<'static, Response>> + Signature<A>,
    {
        self.add(Verb::Get, path, access, scope, boxed(handler), H::describe)
    }

    /// Adds a POST route. It requires an Idempotency-Key, unless [`Route::no_idempotency_key`]
    /// follows.
    pub fn post<H, T: 'static, A>(
        &mut self,
        path: &'static str,
        access: Access,
        scope: Option<Scope>,
        handler: H,
    ) -> &mut Route
    where
        H: Handler<T, App, Future = BoxFuture<'static, Response>> + Signature<A>,
    {
        self.add(Verb::Post, path, access, scope, boxed(handler), H::describe)
    }

    /// Adds a PUT route. An Idempotency-Key is optional.
    pub fn put<H, T: 'static, A>(
        &mut self,
        path: &'static str,
        access: Access,
        scope: Option<Scope>,
        handler: H,
    ) -> &mut Route
    where
        H: Handler<T, App, Future = BoxFuture<'static, Response>> + Signature<A>,
    {
        self.add(Verb::Put, path, access, scope, boxed(handler), H::describe)
    }

    /// Adds a PATCH route. An Idempotency-Key is optional.
    pub fn patch<H, T: 'static, A>(
        &mut self,
        path: &'static str,
        access: Access,
        scope: Option<Scope>,
        handler: H,
    ) -> &mut Route
    where
        H: Handler<T, App, Future = BoxFuture<'static, Response>> + Signature<A>,
    {
        self.add(Verb::Patch, path, access, scope, boxed(handler), H::describe)
    }

    /// Adds a DELETE route. An Idempotency-Key is optional.
    pub fn delete<H, T: 'static, A>(
        &mut self,
        path: &'static str,
        access: Access,
        scope: Option<Scope>,
        handler: H,
    ) -> &mut Route
    where
        H: Handler<T, App, Future = BoxFuture<'static, Response>> + Signature<A>,
    {
        self.add(Verb::Delete, path, access, scope, boxed(handler), H::describe)
    }

    fn add(
        &mut self,
        method: Verb,
        path: &'static str,
        access: Access,
        scope: Option<Scope>,
        handler: BoxedHandler,
        describe: fn(&mut Route),
    ) -> &mut Route {
        let key = match method {
            Verb::Get => Key::None,
            Verb::Post => Key::Required,
            Verb::Put | Verb::Patch | Verb::Delete => Key::Optional,
        };
        let class = Class::Normal;
        // A new route is charged unless it says otherwise. What can be deleted was charged before.
        let is_free = access.is_for_staff() || matches!(method, Verb::Get | Verb::Delete);
        let charges: &[Charge] = if is_free { &[] } else { &[Charge::Record] };
        let body_max = BODY_BYTES_MAX;
        let body_kind = BodyKind::Json;
        let query = Some(Vec::new());
        let operation = Operation::default();
        let route = self.all.push_mut(Route {
            method,
            path,
            access,
            scope,
            is_for_read_keys: false,
            step_up: StepUp::Never,
            key,
            class,
            allows_any_origin: false,
            charges,
            is_charged_by_handler: false,
            body_max,
            body_kind,
            body_schema: None,
            query,
            operation,
            handler,
        });
        describe(route);
        route
    }
}

impl Route {
    /// For writes that are harmless to repeat.
    pub fn no_idempotency_key(&mut self) -> &mut Self {
        self.key = Key::None;
        self
    }

    /// For routes that check a password or a code which can be guessed. A signed link cannot, so
    /// its route needs no such limit.
    pub fn login_limits(&mut self) -> &mut Self {
        self.charges(&[Charge::Hashing, Charge::Login])
    }

    /// Replaces the usual charge of a POST, PUT or PATCH, which is [`Charge::Record`].
    pub fn charges(&mut self, charges: &'static [Charge]) -> &mut Self {
        self.charges = charges;
        self
    }

    /// The same, if only some requests cost that. The handler must charge them.
    pub fn charges_in_handler(&mut self, charges: &'static [Charge]) -> &mut Self {
        self.is_charged_by_handler = true;
        self.charges(charges)
    }

    /// For routes that grant lasting access, change credentials or cancel an event.
    pub fn step_up(&mut self, when: StepUp) -> &mut Self {
        self.step_up = when;
        self
    }

    /// For a GET whose response has no code or link: see `OnlyReads`.
    pub fn also_for_read_keys(&mut self) -> &mut Self {
        self.is_for_read_keys = true;
        self
    }

    /// The scope by which a key may call it.
    pub fn scope_among(&self, scopes: Scopes) -> Option<Scope> {
        // Without `events`, the scope `tickets` would show less than `read`: only the own orders.
        let read = self.is_for_read_keys && scopes.contains(Scope::Read);
        let own = self.scope.filter(|scope| scopes.contains(*scope));
        own.filter(|_| !read || scopes.contains(Scope::Events)).or(read.then_some(Scope::Read))
    }

    /// Serves the route during an overload too, and on the port for probes.
    pub fn probe(&mut self) -> &mut Self {
        self.class = Class::Probe;
        self
    }

    /// For what other websites show: lists of events, published events and images.
    pub fn any_origin(&mut self) -> &mut Self {
        self.allows_any_origin = true;
        self
    }

    /// Sets the largest body, in bytes.
    pub fn body_max(&mut self, bytes: usize) -> &mut Self {
        self.body_max = bytes;
        self
    }

    /// Whether staff send files or long lists here, which may take long to arrive.
    pub fn takes_uploads(&self) -> bool {
        self.body_max > BODY_BYTES_MAX && self.access.is_for_staff()
    }

    /// Sets the type of a body that is not JSON.
    pub fn body_kind(&mut self, kind: BodyKind) -> &mut Self {
        self.body_kind = kind;
        self
    }

    /// For pages that other sites link to. Such links can carry their own parameters.
    pub fn ignore_query(&mut self) -> &mut Self {
        self.query = None;
        self
    }
}

impl Verb {
    pub fn name(self) -> &'static str {
        match self {
            Self::Get => "GET",
            Self::Post => "POST",
            Self::Put => "PUT",
            Self::Patch => "PATCH",
            Self::Delete => "DELETE",
        }
    }
}
