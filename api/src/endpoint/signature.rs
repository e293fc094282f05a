//! Reads a route's parameters, request body and response bodies from the types of its handler, so
//! that they are declared only once.

use axum::extract::ws::WebSocketUpgrade;
use axum::extract::{Request, State};
use axum::http::{HeaderMap, Uri};
use axum::response::Response;

use super::Route;

/// An extractor or a response type, with what it adds to its route: nothing, by default.
pub trait Describe {
    fn describe(_route: &mut Route) {}
}

impl<S> Describe for State<S> {}
impl Describe for HeaderMap {}
impl Describe for Request {}
impl Describe for Uri {}
impl Describe for WebSocketUpgrade {}
impl Describe for Response {}

impl<T: Describe, E> Describe for Result<T, E> {
    fn describe(route: &mut Route) {
        T::describe(route);
    }
}

/// A handler whose arguments and result all implement [`Describe`].
#[diagnostic::on_unimplemented(
    note = "take the extractors of api/src/endpoint/extract.rs, and return a type of \
            api/src/endpoint/response.rs"
)]
pub trait Signature<Arguments> {
    fn describe(route: &mut Route);
}

/// Implements [`Describe`] for tuples and [`Signature`] for functions, with these arguments and
/// with fewer.
macro_rules! signatures {
    ($($first:ident $($rest:ident)*)?) => {
        impl<$($first: Describe, $($rest: Describe),*)?> Describe for ($($first, $($rest),*)?) {
            fn describe(_route: &mut Route) {
                $($first::describe(_route); $($rest::describe(_route);)*)?
            }
        }

        impl<Handler, Returned, $($first: Describe, $($rest: Describe),*)?>
            Signature<($($first, $($rest),*)?)> for Handler
        where
            Handler: FnOnce($($first, $($rest),*)?) -> Returned,
            Returned: Future<Output: Describe>,
        {
            fn describe(route: &mut Route) {
                <($($first, $($rest),*)?)>::describe(route);
                Returned::Output::describe(route);
            }
        }

        $(signatures!($($rest)*);)?
    };
}

signatures!(A B C D E F G);
