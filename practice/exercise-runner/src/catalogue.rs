//! The catalog of exercises. Each exercise is a folder that is registered in its lesson's `exercises/mod.rs`.

use std::borrow::Cow;
use std::path::Path;
use std::sync::LazyLock;

use kvorum::base::hash::hash64;

use super::card::{Card, CardExtras};
use super::check::{DirectedRule, PortabilityTest};
use super::cluster::{ClusterTest, Front, Part};
use super::error::ExerciseError;
use super::form::{Adapters, Checks};
use super::growth::GrowthTest;
use super::java_file::JavaFile;
use super::language::Language;
use super::levels::ExerciseLevels;
use super::races::{RaceChecks, with_schedulers};
use super::starter::split_solution_and_starter;
use super::whole::{DirectedTest, NodeFaultProfile};
use super::workspace::Settings;

/// An exercise's checks, and the path of its folder in `lessons/`.
struct EmbeddedExercise {
    path: &'static str,
    checks: Checks,
    part: Option<Part>,
    front: Option<Front>,
    ordeal: Option<NodeFaultProfile>,
    growth: fn() -> Vec<GrowthTest>,
    directed: Option<&'static [DirectedTest]>,
    rules: Option<fn() -> Vec<DirectedRule>>,
    portability: Option<fn() -> PortabilityTest>,
    races: Option<RaceChecks>,
    later_levels: &'static [Checks],
}

impl EmbeddedExercise {
    /// Adds the fixed cases for the rules of the task.
    const fn with_directed_rules(mut self, rules: fn() -> Vec<DirectedRule>) -> Self {
        self.rules = Some(rules);
        self
    }

    /// Adds the calls whose results must be equal in every process.
    const fn with_portability_test(mut self, test: fn() -> PortabilityTest) -> Self {
        self.portability = Some(test);
        self
    }
}

/// The names of the text files that every exercise folder contains.
const TEXTS: [&str; 4] = [
    "exercise.toml",
    "task.md",
    "python/solution.py",
    "java/solution.java",
];

/// The names of the optional starter files. Without them, the starters are derived from the marked solutions.
const STARTER_FILES: [&str; 2] = ["python/starter.py", "java/starter.java"];

/// Builds an `EmbeddedExercise` from an exercise's path and its `check.rs` module. An optional third argument
/// adds more tests.
///
/// For cluster tests, choose by the role of the learner's code:
///
/// - `part`: it replaces one of the engine's components. The module defines `part::PART`.
/// - `front`: it runs in front of the cluster, as a cache does. The module defines `front::FRONT`.
/// - `node`: it implements a whole node, and several such nodes run on a simulated network. The
///   module defines `FAULT_PROFILE`.
///
/// Otherwise, pass `growth` for growth tests, `races` for thread-safety tests, or `levels` for an
/// exercise with several levels. With `levels, races`, the thread-safety tests belong to the last level.
macro_rules! folder {
    ($path:literal, $module:ident, levels, races) => {
        EmbeddedExercise {
            races: Some($module::RACES),
            ..folder!($path, $module, levels)
        }
    };
    ($path:literal, $module:ident, races) => {
        EmbeddedExercise {
            races: Some($module::RACES),
            ..folder!($path, $module)
        }
    };
    ($path:literal, $module:ident, levels) => {
        EmbeddedExercise {
            later_levels: $module::LATER_LEVELS,
            ..folder!($path, $module)
        }
    };
    ($path:literal, $module:ident, growth) => {
        EmbeddedExercise {
            growth: $module::growth_tests,
            ..folder!($path, $module)
        }
    };
    ($path:literal, $module:ident, part) => {
        EmbeddedExercise {
            part: Some($module::part::PART),
            ..folder!($path, $module)
        }
    };
    ($path:literal, $module:ident, front) => {
        EmbeddedExercise {
            front: Some($module::front::FRONT),
            ..folder!($path, $module)
        }
    };
    ($path:literal, $module:ident, node) => {
        EmbeddedExercise {
            ordeal: Some($module::FAULT_PROFILE),
            ..folder!($path, $module)
        }
    };
    ($path:literal, $module:ident) => {
        EmbeddedExercise {
            path: $path,
            checks: $module::CHECKS,
            part: None,
            front: None,
            ordeal: None,
            growth: Vec::new,
            directed: None,
            races: None,
            later_levels: &[],
            rules: None,
            portability: None,
        }
    };
}

#[path = "../../../lessons/01-single-node/exercises/mod.rs"]
mod lesson_01;
#[path = "../../../lessons/02-consistent-hashing/exercises/mod.rs"]
pub(crate) mod lesson_02;
#[path = "../../../lessons/03-replication/exercises/mod.rs"]
pub(crate) mod lesson_03;
#[path = "../../../lessons/04-consistency/exercises/mod.rs"]
mod lesson_04;
#[path = "../../../lessons/05-lsm-tree/exercises/mod.rs"]
pub(crate) mod lesson_05;
#[path = "../../../lessons/06-gossip/exercises/mod.rs"]
mod lesson_06;
#[path = "../../../lessons/07-conflicts/exercises/mod.rs"]
pub(crate) mod lesson_07;
#[path = "../../../lessons/08-anti-entropy/exercises/mod.rs"]
pub(crate) mod lesson_08;
#[path = "../../../lessons/09-expiry/exercises/mod.rs"]
mod lesson_09;
#[path = "../../../lessons/10-mock-interview/exercises/mod.rs"]
mod lesson_10;

/// The exercises of each lesson, in course order.
static FOLDERS: [&[EmbeddedExercise]; 10] = [
    lesson_01::FOLDERS,
    lesson_02::FOLDERS,
    lesson_03::FOLDERS,
    lesson_04::FOLDERS,
    lesson_05::FOLDERS,
    lesson_06::FOLDERS,
    lesson_07::FOLDERS,
    lesson_08::FOLDERS,
    lesson_09::FOLDERS,
    lesson_10::FOLDERS,
];

/// A coding exercise, with its task, checks, starter files and reference solutions.
#[derive(Clone, Debug)]
pub struct Exercise {
    /// The path of the exercise's folder in `lessons/`.
    pub path: &'static str,
    /// The metadata from `exercise.toml`.
    pub card: Card,
    /// The examples and property tests.
    pub checks: Checks,
    /// The cluster test, if the learner's code is a component inside each node.
    pub part: Option<Part>,
    /// The cluster test, if the learner's code runs in front of a cluster.
    pub front: Option<Front>,
    /// The fault scenarios, if the learner implements a whole node.
    pub ordeal: Option<NodeFaultProfile>,
    /// Returns the tests of the time complexity.
    pub(super) growth: fn() -> Vec<GrowthTest>,
    /// Set if every rule of the task has a directed (fixed, seed-independent) test. The linter then checks the mutants
    /// without random cases. Only whole-node exercises list their tests here. Other exercises define a directed test as
    /// a property with one case.
    pub(super) directed: Option<&'static [DirectedTest]>,
    /// Returns the fixed cases that run after the properties. The linter requires them to catch every mutant except
    /// those that the cluster test is meant to catch.
    pub(super) rules: Option<fn() -> Vec<DirectedRule>>,
    /// Returns the calls whose results must be equal in every process.
    pub(super) portability: Option<fn() -> PortabilityTest>,
    /// The thread-safety tests, which belong to the last level.
    pub(super) races: Option<RaceChecks>,
    /// The adapter that the checks load, which includes the thread schedulers if there are such tests.
    pub(super) adapters: Option<Adapters>,
    /// The checks for level 2 and above. The checks for level 1 are in `checks`.
    pub(super) later_levels: &'static [Checks],
    pub(super) extras: CardExtras,
    pub(super) task: Cow<'static, str>,
    starters: [Cow<'static, str>; 2],
    solutions: [Cow<'static, str>; 2],
}

impl Exercise {
    fn from_folder(
        folder: &EmbeddedExercise,
        texts: [Cow<'static, str>; TEXTS.len()],
        [python_starter, java_starter]: [Option<Cow<'static, str>>; STARTER_FILES.len()],
    ) -> Result<Self, ExerciseError> {
        let malformed = |file: &str, error: String| ExerciseError::Malformed {
            exercise: folder.path.to_owned(),
            what: format!("{file}: {error}"),
        };
        let [card, task, python, java] = texts;
        let (card, extras) =
            parse_exercise_toml(&card).map_err(|error| malformed(TEXTS[0], error.to_string()))?;
        let python = split_solution_and_starter(&python, Language::Python)
            .map_err(|error| malformed(TEXTS[2], error))?;
        let java = split_solution_and_starter(&java, Language::Java)
            .map_err(|error| malformed(TEXTS[3], error))?;
        Ok(Self {
            path: folder.path,
            card,
            extras,
            growth: folder.growth,
            directed: folder.directed,
            races: folder.races,
            adapters: match folder.races {
                Some(_) => Some(with_schedulers(folder.checks.adapters)),
                None => folder.checks.adapters,
            },
            later_levels: folder.later_levels,
            rules: folder.rules,
            portability: folder.portability,
            checks: folder.checks,
            part: folder.part,
            front: folder.front,
            ordeal: folder.ordeal,
            task,
            starters: [
                python_starter.unwrap_or(python.starter.into()),
                java_starter.unwrap_or(java.starter.into()),
            ],
            solutions: [python.solution.into(), java.solution.into()],
        })
    }

    /// Returns whether the checks run the solution on real threads, which Python in the browser doesn't have. An
    /// exercise declares this with `threads = true` in its `exercise.toml`.
    #[must_use]
    pub fn needs_threads(&self) -> bool {
        self.extras.threads
    }

    /// Returns whether the exercise belongs to the [`coding_round`] track.
    #[must_use]
    pub fn is_coding_round(&self) -> bool {
        self.extras.coding_round.is_some()
    }

    /// Returns whether the exercise covers its lesson's material, and isn't only a common interview question.
    pub(crate) fn is_in_lesson(&self) -> bool {
        !self.is_coding_round() && !self.extras.beyond_lesson
    }

    /// Returns the starter with placeholders for its task and its example.
    pub(crate) fn starter_template(&self, language: Language) -> &str {
        text_for_language(&self.starters, language)
    }

    /// Returns the follow-up questions, each with its answer. A round has [cards](Self::follow_up_cards) instead.
    #[must_use]
    pub fn follow_ups(&self) -> Vec<(&str, &str)> {
        let texts = self.follow_up_texts();
        let split = texts.filter_map(|text| text.strip_prefix('"')?.split_once("\" "));
        split.collect()
    }

    pub(super) fn follow_up_texts(&self) -> impl Iterator<Item = &String> {
        let texts = std::iter::once(&self.card.follow_up).chain(&self.extras.more_follow_ups);
        texts.filter(|text| !text.is_empty())
    }

    /// Returns the names of the cards with which a round ends. Any other exercise has none.
    #[must_use]
    pub fn follow_up_cards(&self) -> &[String] {
        &self.extras.follow_up_cards
    }

    /// Returns whether this is a whole interview round: levels against a clock, and then spoken follow-ups.
    #[must_use]
    pub fn is_round(&self) -> bool {
        !self.extras.follow_up_cards.is_empty()
    }

    /// Returns the exercise's cluster test (`front` or `part`), if it has one.
    pub(super) fn cluster_test(&self) -> Option<&dyn ClusterTest> {
        let front = self.front.as_ref().map(|front| front as &dyn ClusterTest);
        front.or(self.part.as_ref().map(|part| part as &dyn ClusterTest))
    }

    /// Returns the task as Markdown, with the wording and the naming style of `language`. If the exercise has
    /// [levels](ExerciseLevels), the text ends after the first.
    #[must_use]
    pub fn task(&self, language: Language) -> String {
        let first_level =
            ExerciseLevels::for_exercise(self).map(|levels| levels.task_markdown_through_level(1));
        language.adapt_text(first_level.unwrap_or(&self.task))
    }

    /// Returns the hints, which depend on the learner's level if the exercise has levels.
    #[must_use]
    pub fn hints(&self, settings: &Settings) -> &[String; 3] {
        let levels = ExerciseLevels::for_exercise(self);
        levels.map_or(&self.card.hints, |all| all.hints(all.current(settings)))
    }

    /// Returns the checks of every level, in order.
    pub(super) fn checks_for_all_levels(&self) -> impl Iterator<Item = &Checks> {
        std::iter::once(&self.checks).chain(self.later_levels)
    }

    /// Returns the first level that allows all the calls of `rule`, and that level's checks.
    pub(super) fn level_of_rule(&self, rule: &DirectedRule) -> (usize, &Checks) {
        let mut levels = (1..).zip(self.checks_for_all_levels());
        let allows = |checks: &Checks| rule.cases.iter().all(|steps| (checks.fits)(steps));
        let found = levels.find(|(_, checks)| allows(checks));
        found.unwrap_or((1, &self.checks))
    }

    /// Reads the package and the enums of the learner's Java `source`.
    pub(crate) fn parse_java_file(&self, source: &str) -> JavaFile {
        JavaFile::parse(text_for_language(&self.starters, Language::Java), source)
    }

    /// Reads the package and the enums of the Java starter.
    pub(crate) fn parse_java_starter(&self) -> JavaFile {
        self.parse_java_file(text_for_language(&self.starters, Language::Java))
    }

    /// For Java, replaces quoted words in `text` with the matching enum constants from the learner's `source`.
    pub(crate) fn substitute_enum_constants(
        &self,
        language: Language,
        source: &str,
        text: &str,
    ) -> String {
        match language {
            Language::Python => text.to_owned(),
            Language::Java => self.parse_java_file(source).substitute_enum_constants(text),
        }
    }

    /// Returns the code of the example that the starter shows.
    pub(crate) fn starter_example_code(&self, language: Language) -> Option<Vec<String>> {
        let example = (self.checks.examples)().into_iter().next()?;
        let python = text_for_language(&self.starters, Language::Python);
        self.example_with_fakes(&example, language, python)
            .or_else(|| {
                let starter = text_for_language(&self.starters, language);
                let lines = self.format_example(&example, language).into_iter();
                Some(
                    lines
                        .map(|line| self.substitute_enum_constants(language, starter, &line))
                        .collect(),
                )
            })
    }

    /// Returns the starter file, which contains the task, an example and a runnable stub.
    #[must_use]
    pub fn starter(&self, language: Language) -> String {
        let shown = self.starter_example_code(language);
        let task = self.task(language);
        let task: Vec<String> = task.trim_end().lines().map(str::to_owned).collect();
        let mut text = String::new();
        for line in text_for_language(&self.starters, language).lines() {
            let filled = [("{{task}}", Some(&task)), ("{{example}}", shown.as_ref())]
                .into_iter()
                .find_map(|(gap, lines)| Some((line.split_once(gap)?.0, lines?)));
            match filled {
                // Give each inserted line the same prefix as the placeholder, such as ` * ` in a Javadoc comment.
                Some((margin, lines)) => lines.iter().for_each(|line| {
                    text.push_str(format!("{margin}{line}").trim_end());
                    text.push('\n');
                }),
                None => text.extend([line, "\n"]),
            }
        }
        text
    }

    /// Returns the reference solution for `language`.
    #[must_use]
    pub fn solution(&self, language: Language) -> &str {
        text_for_language(&self.solutions, language)
    }

    /// Returns a hash of the task text, which identifies the revision that a learner solved.
    #[must_use]
    pub fn revision(&self) -> String {
        format!("{:016x}", hash64(self.task.as_bytes()))
    }
}

/// Parses an `exercise.toml` into its [`Card`] and its optional settings.
fn parse_exercise_toml(text: &str) -> Result<(Card, CardExtras), toml::de::Error> {
    let mut table: toml::Table = toml::from_str(text)?;
    let take = |name: &&str| table.remove_entry(*name);
    let extras: toml::Table = CardExtras::NAMES.iter().filter_map(take).collect();
    Ok((table.try_into()?, extras.try_into()?))
}

fn text_for_language<'a>(texts: &'a [Cow<'static, str>; 2], language: Language) -> &'a str {
    match language {
        Language::Python => &texts[0],
        Language::Java => &texts[1],
    }
}

/// Returns all exercises in course order.
///
/// # Panics
/// Panics if an embedded `exercise.toml` is invalid, which the tests rule out.
#[must_use]
pub fn exercises() -> &'static [Exercise] {
    static ALL: LazyLock<Vec<Exercise>> = LazyLock::new(|| {
        let read = |folder: &EmbeddedExercise| {
            let path = |name| format!("lessons/{}/{name}", folder.path);
            let texts = TEXTS.map(|name| kvorum_data_files::text(&path(name)).into());
            let starter = |name| kvorum_data_files::find_text(&path(name)).map(Cow::Borrowed);
            Exercise::from_folder(folder, texts, STARTER_FILES.map(starter))
        };
        let read: Result<Vec<Exercise>, ExerciseError> =
            FOLDERS.iter().copied().flatten().map(read).collect();
        read.unwrap_or_else(|wrong| panic!("{wrong}"))
    });
    &ALL
}

/// Returns all exercises with their text files read from the `lessons` directory, so that authors can test edits
/// without rebuilding. The checks are still the compiled-in ones.
///
/// # Errors
/// Returns [`ExerciseError`] if a file is missing or malformed.
pub fn exercises_in(lessons: &Path) -> Result<Vec<Exercise>, ExerciseError> {
    let read = |folder: &EmbeddedExercise| {
        let read_file = |name: &str| {
            let path = lessons.join(folder.path).join(name);
            let text = std::fs::read_to_string(&path).map(Cow::Owned);
            text.map_err(ExerciseError::map_io_error(path))
        };
        let mut texts = [const { Cow::Borrowed("") }; TEXTS.len()];
        for (text, name) in texts.iter_mut().zip(TEXTS) {
            *text = read_file(name)?;
        }
        let [python, java] = STARTER_FILES.map(|name| {
            let exists = lessons.join(folder.path).join(name).exists();
            exists.then(|| read_file(name)).transpose()
        });
        Exercise::from_folder(folder, texts, [python?, java?])
    };
    FOLDERS.iter().copied().flatten().map(read).collect()
}

/// Returns the exercises that prepare for the coding round of an interview, in the order in which to solve them.
#[must_use]
pub fn coding_round() -> Vec<&'static Exercise> {
    let mut track = Vec::from_iter(exercises().iter().filter(|one| one.is_coding_round()));
    track.sort_by_key(|one| one.extras.coding_round);
    track
}

/// Exercises above this difficulty are hard.
const HARD_ABOVE: u8 = 3;

/// Returns the exercise that lets a learner test out of a lesson. It is the lesson's hardest exercise, provided that it
/// is rated hard and covers the lesson's material.
#[must_use]
pub fn placement_exercise(lesson: u8) -> Option<&'static Exercise> {
    let all = exercises().iter().filter(|one| one.is_in_lesson());
    let hard = all.filter(|one| one.card.lesson() == lesson && one.card.difficulty > HARD_ABOVE);
    hard.max_by_key(|one| one.card.difficulty)
}

/// Returns a Markdown table of a lesson's exercises with their difficulty, duration and start command, or `None` if the
/// lesson has no exercises.
#[must_use]
pub fn overview(lesson: u8) -> Option<String> {
    let cards = exercises().iter().map(|exercise| &exercise.card);
    let rows: String = cards
        .filter(|card| card.lesson() == lesson)
        .map(|card| {
            format!(
                "| **{}** {} | {} of 5 | {} min | `kvorum exercise start {}` |\n",
                card.number, card.title, card.difficulty, card.minutes, card.number
            )
        })
        .collect();
    let hardest = placement_exercise(lesson).map_or_else(String::new, |hardest| {
        format!(
            "\nIf you pass exercise {} without a hint, you test out of this lesson, and its quiz questions count as \
             known.\n",
            hardest.card.number
        )
    });
    (!rows.is_empty()).then(|| {
        format!("| Exercise | Difficulty | Time | Start with |\n|---|---|---|---|\n{rows}{hardest}")
    })
}

/// Finds an exercise by its number (`2.1` or `E2.1`) or by its id.
#[must_use]
pub fn find(name: &str) -> Option<&'static Exercise> {
    let number = name.trim_start_matches(['E', 'e']);
    let mut all = exercises().iter();
    all.find(|exercise| exercise.card.number == number || exercise.card.id == name)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_files_on_disk_give_the_embedded_starters_and_solutions() {
        let on_disk =
            exercises_in(&Path::new(env!("CARGO_MANIFEST_DIR")).join("../../lessons")).unwrap();
        for (on_disk, embedded) in on_disk.iter().zip(exercises()) {
            assert_eq!(on_disk.starters, embedded.starters, "{}", embedded.path);
            assert_eq!(on_disk.solutions, embedded.solutions, "{}", embedded.path);
        }
    }

    #[test]
    fn no_marker_reaches_the_learner() {
        for exercise in exercises() {
            for text in exercise.starters.iter().chain(&exercise.solutions) {
                for marker in ["begin solution", "end solution", "starter:"] {
                    assert!(!text.contains(marker), "{}: {marker}", exercise.path);
                }
            }
        }
    }

    #[test]
    fn an_exercise_can_declare_that_it_needs_threads() {
        let card =
            kvorum_data_files::text(&format!("lessons/{}/exercise.toml", FOLDERS[0][0].path));
        let with = |line: &str| {
            parse_exercise_toml(&format!("{line}\n{card}")).map(|(_, more)| more.threads)
        };
        assert_eq!(with("").ok(), Some(false));
        assert_eq!(with("threads = true").ok(), Some(true));
        assert!(with("threads = 4").is_err());
        assert!(with("thread = true").is_err());
    }
}
