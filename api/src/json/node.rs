//! The health of a node and its public keys as JSON.

use schemars::JsonSchema;
use serde::Serialize;
use serde_json::Value;

/// The process is running.
#[derive(Serialize, JsonSchema)]
pub struct HealthOut {
    #[schemars(extend("const" = "health"))]
    object: &'static str,
    #[schemars(extend("const" = "up"))]
    status: &'static str,
}

impl Default for HealthOut {
    fn default() -> Self {
        Self { object: "health", status: "up" }
    }
}

/// The node is ready for traffic.
#[derive(Serialize, JsonSchema)]
pub struct ReadyOut {
    #[schemars(extend("const" = "readiness"))]
    object: &'static str,
    #[schemars(extend("const" = true))]
    ready: bool,
}

impl Default for ReadyOut {
    fn default() -> Self {
        Self { object: "readiness", ready: true }
    }
}

/// The public keys that verify access tokens: a JWK set (RFC 8037).
#[derive(Serialize, JsonSchema)]
pub struct KeySetOut {
    #[schemars(with = "Vec<super::ticket::JwkOut>")]
    keys: Vec<Value>,
}

impl KeySetOut {
    pub fn new(keys: Vec<Value>) -> Self {
        Self { keys }
    }
}
