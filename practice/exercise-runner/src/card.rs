//! The format of an exercise's `exercise.toml`.

use serde::Deserialize;

use super::failure::PICTURE;
use super::form::Layer;
use super::language::Language;
use super::workspace::WORKSHOP;

/// An exercise's metadata, as read from `exercise.toml`.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Card {
    /// The exercise's name in the progress database and on the command line. It must never change.
    pub id: String,
    /// The lesson number and the exercise's position in the lesson, such as `2.1`.
    pub number: String,
    /// The title shown to the learner.
    pub title: String,
    /// The difficulty, from 1 (easiest) to 5 (hardest).
    pub difficulty: u8,
    /// The typical time to solve it, in minutes.
    pub minutes: u32,
    /// The concepts that the exercise practices.
    pub concepts: Vec<String>,
    /// The ids of the prerequisite exercises.
    pub builds_on: Vec<String>,
    /// The class under test. If `None`, the checks call the file's top-level functions.
    pub class: Option<String>,
    /// The name of the learner's Python file.
    pub python: String,
    /// The name of the learner's Java file, which must match its class name.
    pub java: String,
    /// Three increasingly specific hints: where to look, what to do, and almost how to do it.
    pub hints: [String; 3],
    /// Additional points that a strong interview answer would cover.
    pub strong: String,
    /// The time and memory complexity of the solution.
    pub cost: String,
    /// An interviewer's likely follow-up question in quotes, and then its answer. A round has cards instead.
    #[serde(default)]
    pub follow_up: String,
    /// Common mistakes that the checks must catch.
    #[serde(rename = "mutant")]
    pub mutants: Vec<Mutant>,
}

/// The optional settings in `exercise.toml`, which [`Exercise`](crate::Exercise) exposes through methods.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(default)]
pub(super) struct CardExtras {
    /// Whether the checks run the solution on real threads.
    pub threads: bool,
    /// The exercise's sort key in the coding round track, if it belongs to that track.
    pub coding_round: Option<u32>,
    /// Whether it is a common interview question that its lesson doesn't teach. The coding round's track implies this.
    pub beyond_lesson: bool,
    /// The follow-up questions after the first, each with its answer.
    pub more_follow_ups: Vec<String>,
    /// The hints of each level after the first.
    pub later_hints: Vec<[String; 3]>,
    /// The minutes that a round allows for each level.
    pub level_minutes: Vec<u32>,
    /// The names of the cards with which a round ends.
    pub follow_up_cards: Vec<String>,
}

impl CardExtras {
    pub(super) const NAMES: [&str; 7] = [
        "threads",
        "coding_round",
        "beyond_lesson",
        "more_follow_ups",
        "later_hints",
        "level_minutes",
        "follow_up_cards",
    ];
}

/// A common mistake, expressed as an edit to the reference solution.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Mutant {
    /// The name that identifies this mutant in lint findings.
    pub name: String,
    /// A one-sentence description of the mistake.
    pub mistake: String,
    /// The test layer that must be the first to catch this mistake.
    pub caught_by: Layer,
    /// The level that must be the first to catch this mistake, in an exercise with levels.
    pub level: Option<usize>,
    /// The edit to the Python solution.
    pub python: Change,
    /// The edit to the Java solution.
    pub java: Change,
}

/// A text replacement in a reference solution.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Change {
    /// The text to replace, which must occur exactly once in the solution.
    pub from: String,
    /// The replacement text.
    pub to: String,
}

impl Card {
    /// Returns the number of the lesson that this exercise belongs to.
    #[must_use]
    pub fn lesson(&self) -> u8 {
        let (lesson, _) = self.number.split_once('.').unwrap_or_default();
        lesson.parse().unwrap_or_default()
    }

    /// Returns the notes shown after the learner passes, as pairs of title and text.
    #[must_use]
    pub fn completion_notes(&self) -> [(&'static str, &str); 2] {
        [
            ("A strong answer goes further.", &self.strong),
            ("Time and memory:", &self.cost),
        ]
    }

    /// Returns the name of the learner's file for `language`.
    #[must_use]
    pub fn file(&self, language: Language) -> &str {
        match language {
            Language::Python => &self.python,
            Language::Java => &self.java,
        }
    }

    /// Returns the name of the learner's file without its extension.
    pub(super) fn file_stem(&self, language: Language) -> &str {
        let file = self.file(language);
        file.split_once('.').map_or(file, |(stem, _)| stem)
    }

    /// Returns the path of the failure diagram, relative to the parent of the `kvorum-exercises` folder.
    pub(super) fn failure_diagram_path(&self) -> String {
        format!("{WORKSHOP}/{}/{PICTURE}", self.folder())
    }

    /// Returns the name of the learner's folder for this exercise, such as `2.1-ring`.
    #[must_use]
    pub fn folder(&self) -> String {
        format!("{}-{}", self.number, self.id)
    }
}

impl Mutant {
    /// Returns `solution` with this mistake applied, or `None` if the text to replace doesn't occur exactly once.
    #[must_use]
    pub fn apply_to_solution(&self, solution: &str, language: Language) -> Option<String> {
        let Change { from, to } = match language {
            Language::Python => &self.python,
            Language::Java => &self.java,
        };
        (solution.matches(from.as_str()).count() == 1).then(|| solution.replacen(from, to, 1))
    }
}
