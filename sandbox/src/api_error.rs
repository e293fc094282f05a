//! Errors in Stripe's format: `{"error": {"type", "code", "message", ...}}`.

use serde_json::{Value, json};

#[derive(Clone, Debug)]
pub struct ApiError {
    pub status: u16,
    body: Value,
}

impl ApiError {
    fn new(status: u16, kind: &str, code: &str, message: &str) -> Self {
        Self { status, body: json!({"type": kind, "code": code, "message": message}) }
    }

    /// The request is not valid, or does not fit the object's state.
    pub fn invalid(code: &str, message: &str) -> Self {
        Self::new(400, "invalid_request_error", code, message)
    }

    /// No such object.
    pub fn missing(what: &str, id: &str) -> Self {
        Self::new(
            404,
            "invalid_request_error",
            "resource_missing",
            &format!("No such {what}: '{id}'"),
        )
    }

    /// No such path.
    pub fn unknown_path(method: &str, path: &str) -> Self {
        Self::new(
            404,
            "invalid_request_error",
            "url_invalid",
            &format!("Unrecognized request URL ({method}: {path})."),
        )
    }

    /// The key is missing or wrong.
    pub fn unauthorized() -> Self {
        Self::new(401, "invalid_request_error", "api_key_invalid", "Invalid API Key provided.")
    }

    /// A restricted key lacks this permission.
    pub fn forbidden(permission: &str) -> Self {
        let message = format!("The provided key does not have the permission '{permission}'.");
        Self::new(403, "invalid_request_error", "more_permissions_required", &message)
    }

    /// The idempotency key was used with other parameters.
    pub fn key_reused() -> Self {
        let message = "Keys for idempotent requests can only be used with the same parameters they \
                       were first used with.";
        Self::new(400, "idempotency_error", "idempotency_key_in_use", message)
    }

    /// A failure that does not tell whether the request was executed.
    pub fn internal() -> Self {
        Self {
            status: 500,
            body: json!({"type": "api_error", "message": "An unknown error occurred."}),
        }
    }

    /// Temporarily unavailable.
    pub fn unavailable() -> Self {
        Self::new(503, "api_error", "api_unavailable", "The provider is down.")
    }

    /// Too many requests.
    pub fn too_many() -> Self {
        Self::new(429, "invalid_request_error", "rate_limit", "Too many requests. Retry later.")
    }

    /// The card was declined.
    pub fn declined(code: &str, decline_code: &str) -> Self {
        let error = Self::new(402, "card_error", code, "Your card was declined.");
        error.with("decline_code", decline_code.into())
    }

    /// The number is not that of a test card.
    pub fn incorrect_number() -> Self {
        Self::new(402, "card_error", "incorrect_number", "Your card number is incorrect.")
    }

    /// Adds the name of the wrong parameter.
    pub fn with_param(self, parameter: &str) -> Self {
        self.with("param", parameter.into())
    }

    /// Replaces the status.
    pub fn with_status(self, status: u16) -> Self {
        Self { status, ..self }
    }

    pub fn with(mut self, name: &str, value: Value) -> Self {
        self.body[name] = value;
        self
    }

    pub fn is_about_parameter(&self) -> bool {
        self.body["code"].as_str().is_some_and(|code| code.starts_with("parameter_"))
    }

    /// The body of the response.
    pub fn body(self) -> Value {
        json!({"error": self.body})
    }
}
