//! The interviewer's data files, which `build.rs` lists.

use kvorum_data_files::internal::DataFiles;
use kvorum_design_scenarios::internal::scenario::SCENARIOS_FOLDER;
use serde::de::DeserializeOwned;

/// The files that all scenarios share, the rubric, the model providers and the classifier's weights.
pub const INTERVIEW_DATA: DataFiles =
    DataFiles::new(include!(concat!(env!("OUT_DIR"), "/files.rs")));

/// Returns a file that all scenarios share, such as `topics.toml`.
pub(crate) fn shared_file(name: &str) -> &'static str {
    INTERVIEW_DATA.text(&format!("{SCENARIOS_FOLDER}{name}"))
}

/// Parses one of those files. They are built in, so an error is a bug.
pub(crate) fn parse_shared_file<T: DeserializeOwned>(name: &str) -> T {
    toml::from_str(shared_file(name)).unwrap_or_else(|error| panic!("{name}: {error}"))
}
