//! The parameters of a query.

use std::borrow::Cow;
use std::str::FromStr;

use axum::extract::FromRequestParts;
use axum::http::request::Parts;
use axum::http::{HeaderMap, HeaderValue, Uri};
use schemars::JsonSchema;
use serde::de::{self, DeserializeOwned, Visitor};
use serde::{Deserialize, Deserializer};
use strum::{EnumString, VariantNames};

use crate::backend::{Freshness, Revision};
use crate::endpoint::{Describe, Parameter, Route, schemas};
use crate::http::check::Variant;
use crate::http::error::HttpProblem;
use crate::http::headers::MIN_REVISION;
use crate::http::json::Expand;
use crate::http::text;
use crate::state::App;

/// Default number of items in a page.
const PAGE_DEFAULT: usize = 25;
/// Most items in a page.
const PAGE_MAX: usize = 100;
/// Longest cursor, in bytes.
const CURSOR_BYTES_MAX: usize = 512;
/// The parameters that every route accepts.
const FRESHNESS: [&str; 2] = ["consistency", "min_index"];

/// Query parameters, one for each field of `T`. The doc comments of the fields describe them in the
/// OpenAPI document. A handler can take several of these; the middleware refuses parameters that
/// none of them has.
pub struct Query<T>(pub T);

impl<T: DeserializeOwned + JsonSchema> Describe for Query<T> {
    fn describe(route: &mut Route) {
        route.query.get_or_insert_default().extend(field_names::<T>());
        route.operation.query.push(|| {
            let mut fields = schemas::fields::<T>();
            let parameter = |&name| {
                let mut schema = fields[name].take();
                let description = schema
                    .as_object_mut()
                    .and_then(|schema| schema.remove("description"))
                    .unwrap_or_default();
                Parameter {
                    name,
                    description: description.as_str().unwrap_or_default().to_owned(),
                    schema,
                }
            };
            field_names::<T>().iter().map(parameter).collect()
        });
    }
}

impl<T: DeserializeOwned> FromRequestParts<App> for Query<T> {
    type Rejection = HttpProblem;

    async fn from_request_parts(parts: &mut Parts, _: &App) -> Result<Self, HttpProblem> {
        let query = normalized(parts.uri.query().unwrap_or_default());
        let parsed = serde_path_to_error::deserialize(serde_urlencoded::Deserializer::new(pairs(
            Some(&query),
        )));
        parsed.map(Self).map_err(|error| {
            HttpProblem::field(format!("?{}", error.path()), "invalid", error.inner().to_string())
        })
    }
}

/// A query whose values are normalised.
fn normalized(query: &str) -> Cow<'_, str> {
    // `%00` to `%7F` stand for ASCII.
    if query.is_ascii() && query.split('%').skip(1).all(|escape| escape < "8") {
        return query.into();
    }
    let values =
        pairs(Some(query)).map(|(name, value)| (name, text::normalize(&value).into_owned()));
    form_urlencoded::Serializer::new(String::new()).extend_pairs(values).finish().into()
}

fn pairs(query: Option<&str>) -> form_urlencoded::Parse<'_> {
    form_urlencoded::parse(query.unwrap_or_default().as_bytes())
}

/// The names of a struct's fields, in their order. A derived `Deserialize` passes them to the
/// deserializer.
fn field_names<T: DeserializeOwned>() -> &'static [&'static str] {
    struct Recorder<'a>(&'a mut &'static [&'static str]);

    impl<'de> Deserializer<'de> for Recorder<'_> {
        type Error = de::value::Error;

        fn deserialize_struct<V: Visitor<'de>>(
            self,
            _: &str,
            names: &'static [&str],
            visitor: V,
        ) -> Result<V::Value, Self::Error> {
            *self.0 = names;
            self.deserialize_any(visitor)
        }

        fn deserialize_any<V: Visitor<'de>>(self, _: V) -> Result<V::Value, Self::Error> {
            Err(de::Error::custom("no value"))
        }

        serde::forward_to_deserialize_any! {
            bool i8 i16 i32 i64 u8 u16 u32 u64 f32 f64 char str string bytes byte_buf option unit
            unit_struct newtype_struct seq tuple tuple_struct map enum identifier ignored_any
        }
    }

    let mut names: &[&str] = &[];
    drop(T::deserialize(Recorder(&mut names)));
    names
}

/// A number in a query, in the form that [`number`] accepts.
#[derive(Clone, Copy, Hash, JsonSchema)]
#[schemars(transparent)]
pub struct Number<T>(pub T);

impl<'de, T: FromStr + ToString> Deserialize<'de> for Number<T> {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let invalid = || {
            de::Error::custom("must be a whole number in range, without a sign or leading zeros")
        };
        number(&String::deserialize(deserializer)?).map(Self).ok_or_else(invalid)
    }
}

/// Parses a number in its canonical form: digits only, without leading zeros.
pub fn number<T: FromStr + ToString>(text: &str) -> Option<T> {
    text.parse().ok().filter(|number: &T| number.to_string() == text)
}

/// The value of the parameter `limit`. 422 if it is not from 1 to `max`.
pub fn limit(text: Option<&str>, default: usize, max: usize) -> Result<usize, HttpProblem> {
    let limit = text.map_or(Some(default), number).filter(|limit| (1..=max).contains(limit));
    limit.ok_or_else(|| {
        HttpProblem::field("?limit", "out_of_range", format!("must be a number from 1 to {max}"))
    })
}

/// The requested page of a list. Refuses with 422 if `limit` or `cursor` is out of range.
pub struct Paging {
    pub limit: usize,
    /// Whether the query has `limit` or `cursor`.
    pub is_requested: bool,
    cursor: Option<String>,
    uri: Uri,
}

#[derive(Deserialize, JsonSchema)]
struct PageQuery {
    /// Items per page.
    #[schemars(with = "u64", range(min = 1, max = PAGE_MAX), extend("default" = PAGE_DEFAULT))]
    limit: Option<String>,
    /// The `next_cursor` of the previous page.
    #[schemars(length(min = 1, max = CURSOR_BYTES_MAX))]
    cursor: Option<String>,
}

impl Paging {
    pub fn cursor(&self) -> Option<&str> {
        self.cursor.as_deref()
    }

    /// Its part of a key in the page cache.
    pub fn key(&self) -> (usize, Option<&str>) {
        (self.limit, self.cursor())
    }

    /// The position that the cursor stands for. 422 if `parse` returns `None`.
    pub fn position<T>(
        &self,
        parse: impl FnOnce(&str) -> Option<T>,
    ) -> Result<Option<T>, HttpProblem> {
        self.cursor().map(|cursor| parse(cursor).ok_or_else(invalid_cursor)).transpose()
    }

    /// The `Link` header that leads to the page with this cursor.
    pub fn link(&self, cursor: &str) -> Option<HeaderValue> {
        crate::http::headers::next_link(
            &self.uri,
            "cursor",
            &form_urlencoded::byte_serialize(cursor.as_bytes()).collect::<String>(),
        )
    }
}

fn invalid_cursor() -> HttpProblem {
    HttpProblem::field("?cursor", "invalid", "must be the next_cursor of the previous page")
}

impl Describe for Paging {
    fn describe(route: &mut Route) {
        Query::<PageQuery>::describe(route);
    }
}

impl FromRequestParts<App> for Paging {
    type Rejection = HttpProblem;

    async fn from_request_parts(parts: &mut Parts, app: &App) -> Result<Self, HttpProblem> {
        let Query(query) = Query::<PageQuery>::from_request_parts(parts, app).await?;
        let limit = limit(query.limit.as_deref(), PAGE_DEFAULT, PAGE_MAX)?;
        if query.cursor.as_ref().is_some_and(|cursor| {
            cursor.is_empty() || cursor.len() > CURSOR_BYTES_MAX || !cursor.is_ascii()
        }) {
            return Err(invalid_cursor());
        }
        Ok(Self {
            limit,
            is_requested: query.limit.is_some() || query.cursor.is_some(),
            cursor: query.cursor,
            uri: parts.uri.clone(),
        })
    }
}

#[derive(Deserialize, JsonSchema)]
struct ExpandQuery {
    /// References to return as whole objects instead of ids, separated by commas.
    #[schemars(pattern("^(venue|performers|event)(,(venue|performers|event))*$"))]
    expand: Option<String>,
}

impl Describe for Expand {
    fn describe(route: &mut Route) {
        Query::<ExpandQuery>::describe(route);
    }
}

impl FromRequestParts<App> for Expand {
    type Rejection = HttpProblem;

    async fn from_request_parts(parts: &mut Parts, app: &App) -> Result<Self, HttpProblem> {
        let Query(query) = Query::<ExpandQuery>::from_request_parts(parts, app).await?;
        let mut expand = Self::default();
        for name in query.expand.iter().flat_map(|names| names.split(',')) {
            match name {
                "venue" => expand.venue = true,
                "performers" => expand.performers = true,
                "event" => expand.event = true,
                _ => {
                    return Err(HttpProblem::field(
                        "?expand",
                        "invalid",
                        "must be a comma-separated list of venue, performers and event",
                    ));
                }
            }
        }
        Ok(expand)
    }
}

/// Checks the names of a query's parameters.
///
/// # Errors
/// 422 for an unknown, repeated or empty parameter, or one with control characters.
pub fn check_query(uri: &Uri, known: &[&str]) -> Result<(), HttpProblem> {
    let mut seen = Vec::new();
    for (name, value) in pairs(uri.query()) {
        if !known.contains(&&*name) && !FRESHNESS.contains(&&*name) {
            let accepted =
                if known.is_empty() { String::from("no parameters") } else { known.join(", ") };
            let detail = format!("unknown parameter; this path accepts: {accepted}");
            return Err(HttpProblem::field(
                format!("?{}", name.escape_default()),
                "unknown_parameter",
                detail,
            ));
        }
        if seen.contains(&name) {
            return Err(HttpProblem::field(
                format!("?{name}"),
                "duplicate",
                "must occur only once",
            ));
        }
        if value.is_empty() {
            return Err(HttpProblem::field(format!("?{name}"), "empty", "must not be empty"));
        }
        if value.contains(char::is_control) {
            return Err(HttpProblem::field(
                format!("?{name}"),
                "invalid",
                "must not contain control characters",
            ));
        }
        seen.push(name);
    }
    Ok(())
}

/// The values of `?consistency=`.
#[derive(Clone, Copy, Debug, EnumString, VariantNames)]
#[strum(serialize_all = "snake_case")]
pub enum Consistency {
    Local,
    Linearizable,
}

/// The freshness that the client requested with `Boxoffice-Min-Revision`, `?min_index=` and
/// `?consistency=`. All of them hold.
///
/// # Errors
/// 422 if it is not valid.
pub fn requested_freshness(
    headers: &HeaderMap,
    query: Option<&str>,
) -> Result<Option<Freshness>, HttpProblem> {
    let header =
        headers.get(MIN_REVISION).map(|value| Cow::from(value.to_str().unwrap_or_default()));
    let [consistency, min_index] =
        FRESHNESS.map(|name| pairs(query).find(|(key, _)| key == name).map(|(_, value)| value));
    if header.is_none() && consistency.is_none() && min_index.is_none() {
        return Ok(None);
    }

    let pointer = if header.is_some() { "Boxoffice-Min-Revision" } else { "?min_index" };
    let revisions: Option<Vec<Revision>> = header
        .iter()
        .chain(&min_index)
        .flat_map(|text| text.split(','))
        .map(Revision::parse)
        .collect();
    let freshness = match revisions.as_deref() {
        Some([]) => Freshness::Local,
        Some(&[one]) => Freshness::AtLeast(one),
        Some(&[one, other]) => Freshness::AtLeastBoth(one, other),
        _ => {
            let detail =
                "must be a Boxoffice-Revision such as 3:81263, or two separated by a comma";
            return Err(HttpProblem::field(pointer, "invalid", detail));
        }
    };
    let Some(name) = consistency else { return Ok(Some(freshness)) };
    match Variant::<Consistency>::new(&name).checked("?consistency")? {
        Consistency::Local => Ok(Some(freshness)),
        Consistency::Linearizable => Ok(Some(freshness.and_linearizable())),
    }
}

/// Whether the client chose the consistency, so that the route's default does not apply.
pub fn has_consistency(uri: &Uri) -> bool {
    pairs(uri.query()).any(|(name, _)| name == "consistency")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_query_beyond_ascii_is_rewritten() {
        assert_eq!(normalized("q=a%20b%7E&r=%"), "q=a%20b%7E&r=%");
        assert_eq!(normalized("q=%20a%cc%88"), "q=+%C3%A4");
    }

    #[test]
    fn numbers_have_one_text_form() {
        assert_eq!((number("0"), number("81263")), (Some(0_u64), Some(81_263_u64)));
        for bad in ["", "+5", "-0", "007", " 1", "1.0", "1e3", "18446744073709551616"] {
            assert_eq!(number::<u64>(bad), None, "{bad}");
        }
    }

    #[test]
    fn revisions_have_one_text_form() {
        for text in ["3:81263", "0:0", "12:9:4"] {
            assert_eq!(Revision::parse(text).unwrap().to_string(), text);
        }
        for bad in [
            "",
            "3",
            "3:",
            ":3",
            "3:-1",
            "3:+1",
            "3:1:2:3",
            "4294967296:1",
            "a:b",
            "3:18446744073709551616",
        ] {
            assert_eq!(Revision::parse(bad), None, "{bad}");
        }
    }
}
