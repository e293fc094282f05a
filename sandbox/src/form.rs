//! Parameters in Stripe's format: form-encoded pairs and `metadata[name]=value`. Unknown names are
//! refused.

use std::collections::BTreeMap;

use super::api_error::ApiError;

/// Stripe's limit for each value.
const METADATA_CHARS_MAX: usize = 500;

/// The parameters of a request, in their order.
pub struct Form(Vec<(String, String)>);

impl Form {
    /// Parses a query or a body.
    pub fn parse(bytes: &[u8]) -> Self {
        Self(form_urlencoded::parse(bytes).into_owned().collect())
    }

    /// Refuses names that are not listed. `metadata[..]` and `expand[..]` are always allowed.
    ///
    /// # Errors
    /// The first unknown name, or a value of the metadata that is too long.
    pub fn check_names(&self, names: &[&str]) -> Result<(), ApiError> {
        if self.metadata().values().any(|value| value.chars().count() > METADATA_CHARS_MAX) {
            let message = format!("Metadata values can have up to {METADATA_CHARS_MAX} characters");
            return Err(ApiError::invalid("parameter_invalid", &message).with_param("metadata"));
        }
        let unknown = self.0.iter().find(|(name, _)| {
            !names.contains(&name.as_str())
                && !name.starts_with("metadata[")
                && !name.starts_with("expand[")
        });
        match unknown {
            Some((name, _)) => Err(ApiError::invalid(
                "parameter_unknown",
                &format!("Received unknown parameter: {name}"),
            )
            .with_param(name)),
            None => Ok(()),
        }
    }

    /// The last value with this name.
    pub fn get(&self, wanted: &str) -> Option<&str> {
        self.0.iter().rev().find(|(name, _)| name == wanted).map(|(_, value)| value.as_str())
    }

    /// All values with this name.
    pub fn all(&self, wanted: &str) -> impl Iterator<Item = &str> {
        self.0.iter().filter(move |(name, _)| name == wanted).map(|(_, value)| value.as_str())
    }

    /// A required value.
    ///
    /// # Errors
    /// When it is missing or empty.
    pub fn required(&self, name: &str) -> Result<&str, ApiError> {
        self.get(name).filter(|value| !value.is_empty()).ok_or_else(|| {
            ApiError::invalid("parameter_missing", &format!("Missing required param: {name}."))
                .with_param(name)
        })
    }

    /// An amount in the currency's unit at Stripe, at least 1.
    ///
    /// # Errors
    /// When the value is not such an amount.
    pub fn amount(&self, name: &str) -> Result<Option<u64>, ApiError> {
        let Some(text) = self.get(name) else { return Ok(None) };
        match text.parse::<u64>() {
            Ok(0) => Err(ApiError::invalid(
                "parameter_invalid_integer",
                "This value must be greater than or equal to 1.",
            )
            .with_param(name)),
            Ok(amount) => Ok(Some(amount)),
            Err(_) => Err(ApiError::invalid(
                "parameter_invalid_integer",
                &format!("Invalid integer: {text}"),
            )
            .with_param(name)),
        }
    }

    /// Whether the value is `true`.
    pub fn is_on(&self, name: &str) -> bool {
        self.get(name) == Some("true")
    }

    /// Whether the response should include an object instead of its id.
    pub fn expands(&self, what: &str) -> bool {
        self.0.iter().any(|(name, value)| name.starts_with("expand[") && value == what)
    }

    /// The pairs of `metadata[..]`.
    pub fn metadata(&self) -> BTreeMap<String, String> {
        let pair = |(name, value): &(String, String)| {
            let inner = name.strip_prefix("metadata[")?.strip_suffix(']')?;
            Some((inner.to_owned(), value.clone()))
        };
        self.0.iter().filter_map(pair).collect()
    }

    /// A hash of an operation's path and parameters. Their order does not matter.
    pub fn fingerprint(&self, path: &str) -> String {
        let mut pairs: Vec<_> = self.0.iter().collect();
        pairs.sort();
        let mut hasher = blake3::Hasher::new();
        hasher.update(path.as_bytes());
        for (name, value) in pairs {
            hasher.update(b"\0").update(name.as_bytes()).update(b"\0").update(value.as_bytes());
        }
        hasher.finalize().to_hex()[..32].to_owned()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn nested_names_are_read_and_unknown_ones_refused() {
        let form =
            Form::parse(b"amount=1200&metadata%5Border%5D=ord_1&expand[]=latest_charge&odd=1");
        assert_eq!(form.amount("amount").ok(), Some(Some(1200)));
        assert_eq!(form.metadata(), BTreeMap::from([("order".to_owned(), "ord_1".to_owned())]));
        assert!(form.expands("latest_charge"));
        assert!(form.check_names(&["amount"]).is_err());
        assert!(form.check_names(&["amount", "odd"]).is_ok());
    }

    #[test]
    fn a_value_of_the_metadata_has_at_most_500_characters() {
        let form = |chars| Form::parse(format!("metadata[parts]={}", "7".repeat(chars)).as_bytes());
        assert!(form(500).check_names(&[]).is_ok());
        assert!(form(501).check_names(&[]).is_err());
    }

    #[test]
    fn the_fingerprint_does_not_depend_on_the_order_of_parameters() {
        let print = |body: &str| Form::parse(body.as_bytes()).fingerprint("/v1/refunds");
        assert_eq!(print("a=1&b=2"), print("b=2&a=1"));
        assert_ne!(print("a=1&b=2"), print("a=1&b=3"));
        assert_ne!(print("a=1&b=2"), print("a=1b&=2"));
        assert_ne!(Form::parse(b"a=1").fingerprint("/x"), Form::parse(b"a=1").fingerprint("/y"));
    }
}
