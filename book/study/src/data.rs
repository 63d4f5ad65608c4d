//! Carries the course's data files from the command that builds a site to the study module in the page.

use std::collections::BTreeMap;

use base64::prelude::{BASE64_STANDARD, Engine as _};
use kvorum_challenges::internal::CHALLENGE_DATA;
use kvorum_data_files::internal::{DataFile, DataFiles};
use kvorum_design::internal::WORDING_DATA;
use kvorum_design_board::internal::BOARD_DATA;
use kvorum_design_scenarios::internal::scenario::SCENARIO_DATA;
use kvorum_interviewer::internal::INTERVIEW_DATA;
use kvorum_quiz::internal::QUIZ_DATA;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

/// Text stays text, because a web server compresses it better than Base64.
#[derive(Deserialize, Serialize)]
#[serde(rename_all = "lowercase")]
enum FileContents {
    Text(String),
    Base64(String),
}

fn embedded_files() -> impl Iterator<Item = DataFile> {
    let crates = [
        QUIZ_DATA,
        CHALLENGE_DATA,
        SCENARIO_DATA,
        BOARD_DATA,
        WORDING_DATA,
        INTERVIEW_DATA,
    ];
    crates.into_iter().flat_map(DataFiles::all).copied()
}

/// Returns what a page must send to the study module in its `data/install` call.
#[must_use]
pub fn encode_data_files() -> Value {
    encode_files(embedded_files())
}

/// Returns the part of [`encode_data_files`] that the plan module needs.
#[must_use]
pub fn encode_plan_data_files() -> Value {
    encode_files(QUIZ_DATA.all().iter().copied())
}

fn encode_files(files: impl Iterator<Item = DataFile>) -> Value {
    let files = files.map(|(path, bytes)| match str::from_utf8(bytes) {
        Ok(text) => (path, FileContents::Text(text.to_owned())),
        Err(_) => (path, FileContents::Base64(BASE64_STANDARD.encode(bytes))),
    });
    json!(BTreeMap::from_iter(files))
}

/// Reverses [`encode_data_files`]. The files' memory is never freed.
#[cfg(any(target_arch = "wasm32", test))]
pub(crate) fn decode_data_files(sent: &Value) -> Result<Vec<DataFile>, Box<dyn std::error::Error>> {
    let mut files = Vec::new();
    for (path, contents) in BTreeMap::<String, FileContents>::deserialize(sent)? {
        let bytes = match contents {
            FileContents::Text(text) => text.into_bytes(),
            FileContents::Base64(text) => BASE64_STANDARD.decode(text)?,
        };
        files.push((&*path.leak(), &*bytes.leak()));
    }
    Ok(files)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_page_gets_every_file_unchanged() {
        let mut embedded = Vec::from_iter(embedded_files());
        embedded.sort_unstable();
        assert!(embedded.iter().any(|(path, _)| path.ends_with(".bin")));
        assert!(decode_data_files(&encode_data_files()).unwrap() == embedded);
    }

    #[test]
    fn editing_a_data_file_needs_no_new_module() {
        let inputs = Vec::from_iter(include_str!("../../wasm/study.inputs").lines());
        assert!(inputs.contains(&"lessons/design/graph/presets.toml"));
        for (path, _) in embedded_files() {
            assert!(!inputs.contains(&path), "the module embeds {path}");
        }
    }
}
