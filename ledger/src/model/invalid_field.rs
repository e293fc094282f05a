//! What the checks of terms and policies report.

use alloc::string::String;

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct InvalidField {
    /// A JSON pointer, relative to the value that was checked.
    pub pointer: String,
    /// What is wrong, or what is allowed.
    pub detail: String,
}

impl InvalidField {
    pub(crate) fn new(pointer: impl Into<String>, detail: impl Into<String>) -> Self {
        Self { pointer: pointer.into(), detail: detail.into() }
    }
}
