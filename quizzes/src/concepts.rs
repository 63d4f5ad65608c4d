//! The core concepts of the interview, from `quizzes/concepts.toml`. The quiz and the plan put them first.

use std::sync::LazyLock;

use serde::Deserialize;

use super::syllabus::section_id;

/// How much a question about a core concept counts, if any other question counts once.
const CORE_IMPORTANCE: f64 = 2.0;

/// A concept that many published answers to the interview question name.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
pub struct Concept {
    /// Its standard name.
    pub name: String,
    /// The lesson that teaches it.
    pub lesson: u8,
    /// The published answers that name it, as positions in the file's list of sources.
    pub named_by: Vec<u8>,
    /// The [`section_id`] of each section that teaches it.
    pub sections: Vec<String>,
}

#[derive(Deserialize)]
struct ConceptFile {
    concept: Vec<Concept>,
}

static CONCEPTS: LazyLock<ConceptFile> = LazyLock::new(|| {
    toml::from_str(kvorum_data_files::text("quizzes/concepts.toml"))
        .expect("concepts.toml must be valid")
});

/// Returns the core concepts, in course order.
#[must_use]
pub fn concepts() -> &'static [Concept] {
    &CONCEPTS.concept
}

/// Returns the core concept that the section at `anchor` teaches.
#[must_use]
pub fn concept_for(anchor: &str) -> Option<&'static Concept> {
    let section = section_id(anchor);
    concepts().iter().find(|it| it.sections.contains(&section))
}

/// Returns whether the section at `anchor` teaches a core concept.
#[must_use]
pub fn is_core(anchor: &str) -> bool {
    concept_for(anchor).is_some()
}

/// Returns the weight of recalling a question about the section at `anchor`.
#[must_use]
pub fn importance(anchor: &str) -> f64 {
    if is_core(anchor) {
        CORE_IMPORTANCE
    } else {
        1.0
    }
}
