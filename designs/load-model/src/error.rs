//! The reason why a design can't run under load.

use core::fmt;

use kvorum_design::GraphBox;
use serde::Serialize;

/// A mistake in a design.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[non_exhaustive]
pub struct DesignError {
    /// The setting to change, such as `cache.ttl`. It is empty for a syntax error.
    pub setting: String,
    /// What is wrong, and how to fix it.
    pub message: String,
}

impl DesignError {
    pub(crate) fn at_box(each: &GraphBox, setting: &str, message: impl fmt::Display) -> Self {
        Self::new(&format!("{}.{setting}", each.id), message)
    }

    pub(crate) fn new(setting: &str, message: impl fmt::Display) -> Self {
        let separator = if setting.is_empty() { "" } else { ": " };
        Self {
            setting: setting.to_owned(),
            message: format!("{setting}{separator}{message}"),
        }
    }
}

impl fmt::Display for DesignError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.message)
    }
}

impl core::error::Error for DesignError {}
