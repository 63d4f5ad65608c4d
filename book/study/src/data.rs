//! Carries the course's data files from the command that builds a site to the study module in the page.

use std::collections::BTreeMap;

use base64::prelude::{BASE64_STANDARD, Engine as _};
use kvorum_data_files::DataFile;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

/// Text stays text, because a web server compresses it better than Base64.
#[derive(Deserialize, Serialize)]
#[serde(rename_all = "lowercase")]
enum FileContents {
    Text(String),
    Base64(String),
}

/// The files that the plan module reads.
const PLAN_FILES: &[&str] = &[
    "quizzes/challenges.toml",
    "quizzes/concepts.toml",
    "quizzes/cards.toml",
    "quizzes/path.toml",
];

/// The study module also reads the files whose paths contain one of these strings. It gets the questions separately.
const STUDY_FILES: &[&str] = &[
    "/exercises/",
    "/hunts/",
    "designs/",
    "lessons/10-mock-interview/interview/",
    "lessons/10-mock-interview/rubric.toml",
    "lessons/challenges/",
    "lessons/gallery/",
    "lessons/parts",
    "lessons/requirements.toml",
    "practice/exercise-runner/",
    "practice/interviewer/providers.toml",
    "practice/interviewer/src/",
];

fn study_files() -> impl Iterator<Item = DataFile> {
    let files = kvorum_data_files::all().iter().copied();
    files.filter(|(path, _)| {
        let is_listed = STUDY_FILES.iter().any(|it| path.contains(it));
        PLAN_FILES.contains(path) || is_listed && !path.ends_with(".rs")
    })
}

/// Returns what a page must send to the study module in its `data/install` call.
#[must_use]
pub fn encode_data_files() -> Value {
    encode_files(study_files())
}

/// Returns the part of [`encode_data_files`] that the plan module needs.
#[must_use]
pub fn encode_plan_data_files() -> Value {
    encode_files(study_files().filter(|it| PLAN_FILES.contains(&it.0)))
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
        let mut embedded = Vec::from_iter(study_files());
        embedded.sort_unstable();
        assert!(embedded.iter().any(|(path, _)| path.ends_with(".bin")));
        assert!(decode_data_files(&encode_data_files()).unwrap() == embedded);
    }

    #[test]
    fn editing_a_data_file_needs_no_new_module() {
        let inputs = Vec::from_iter(include_str!("../../wasm/study.inputs").lines());
        assert!(inputs.contains(&"designs/design/src/preset.rs"));
        for (path, _) in kvorum_data_files::all() {
            assert!(
                path.ends_with(".rs") || !inputs.contains(path),
                "the module embeds {path}"
            );
        }
    }
}
