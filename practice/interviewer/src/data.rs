//! The interviewer's data files.

use kvorum_design_scenarios::scenario::SCENARIOS_FOLDER;
use serde::de::DeserializeOwned;

/// Returns a file that all scenarios share, such as `topics.toml`.
pub(crate) fn shared_file(name: &str) -> &'static str {
    kvorum_data_files::text(&format!("{SCENARIOS_FOLDER}{name}"))
}

/// Parses one of those files. They are built in, so an error is a bug.
pub(crate) fn parse_shared_file<T: DeserializeOwned>(name: &str) -> T {
    toml::from_str(shared_file(name)).unwrap_or_else(|error| panic!("{name}: {error}"))
}
