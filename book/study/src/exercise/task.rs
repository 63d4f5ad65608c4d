//! What the exercises page shows about an exercise, a bug hunt or the playground.

use std::collections::BTreeMap;

use kvorum_course::exercise::Story;
use kvorum_course::exercise::{self, Exercise, Language, Settings};
use kvorum_course::hunt::{self, Hunt};
use kvorum_labs::Declined;
use kvorum_labs::html::{embed_svg, text_to_html};
use kvorum_quiz::learner::ItemState;
use pulldown_cmark::{Parser, html};
use serde::Serialize;

use super::levels::LevelsState;
use crate::unknown;

const PLAYGROUND: &str = "playground";
const HUNT_PREFIX: &str = "hunt-";

/// Something that can be opened in the workspace.
#[derive(Clone, Copy, Debug)]
pub enum PageTask {
    /// A coding exercise.
    Exercise(&'static Exercise),
    /// A bug hunt.
    Hunt(&'static Hunt),
    /// A scratch program that isn't graded.
    Playground,
}

/// An open exercise, hunt or playground.
#[derive(Serialize)]
pub struct OpenedTask {
    kind: TaskKindName,
    /// The fragment that opens it.
    exercise: String,
    /// Its ID in the answer log. The playground has none, and no number, title, task or hints.
    #[serde(skip_serializing_if = "Option::is_none")]
    item: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    number: Option<String>,
    title: Option<&'static str>,
    /// HTML.
    task: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    revealed: Option<RevealedHints>,
    language: Language,
    /// The name of the learner's file. The server replaces it with the path.
    pub file: String,
    starter: String,
    /// Only an exercise has this field and the next two.
    #[serde(skip_serializing_if = "Option::is_none")]
    needs_threads: Option<bool>,
    /// The title of its replay, if it has one.
    #[serde(skip_serializing_if = "Option::is_none")]
    story: Option<Option<&'static str>>,
    #[serde(skip_serializing_if = "Option::is_none")]
    levels: Option<Option<LevelsState>>,
    /// The learner's file, which only the server adds.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub text: Option<String>,
    /// The version of that file.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub version: Option<String>,
}

#[derive(Serialize)]
#[serde(rename_all = "lowercase")]
enum TaskKindName {
    Exercise,
    Hunt,
    Playground,
}

/// The hints that have been shown, and the number of others.
#[derive(Clone, Serialize)]
pub(super) struct RevealedHints {
    hints: Vec<String>,
    left: usize,
}

#[derive(Serialize)]
pub(super) struct TaskSolution {
    solution: &'static str,
}

#[derive(Serialize)]
pub(super) struct IncidentDiagram {
    picture: String,
}

#[derive(Serialize)]
pub(super) struct PassedTasks {
    passed: Vec<String>,
}

impl PageTask {
    /// Finds an exercise by its number or ID, and a hunt by `hunt-` and its number or ID.
    pub(super) fn find(name: &str) -> Option<Self> {
        match name.strip_prefix(HUNT_PREFIX) {
            Some(name) => hunt::find(name).map(Self::Hunt),
            None if name == PLAYGROUND => Some(Self::Playground),
            None => exercise::find(name).map(Self::Exercise),
        }
    }

    /// Returns the fragment that opens this task, as in `exercises.html#2.1`.
    #[must_use]
    pub fn anchor(self) -> String {
        match self {
            Self::Exercise(exercise) => exercise.card.number.clone(),
            Self::Hunt(hunt) => hunt.item_id(),
            Self::Playground => PLAYGROUND.to_owned(),
        }
    }

    /// Returns the task's id in the answer log.
    ///
    /// # Errors
    /// Returns [`Declined::UNKNOWN`] for the playground.
    pub fn item(self) -> Result<String, Declined> {
        match self {
            Self::Exercise(exercise) => Ok(exercise.card.id.clone()),
            Self::Hunt(hunt) => Ok(hunt.item_id()),
            Self::Playground => Err(Self::not_graded_error()),
        }
    }

    /// Returns the error for a check, hint or solution in the playground.
    #[must_use]
    pub fn not_graded_error() -> Declined {
        unknown("the playground has no checks and no hints")
    }

    /// Returns the text that the learner starts from. For the playground, it needs only the standard library.
    #[must_use]
    pub fn starter(self, language: Language) -> String {
        match self {
            Self::Exercise(exercise) => exercise.starter(language),
            Self::Hunt(hunt) => format!("# {} {}\n\n{}", hunt.number, hunt.title, hunt.first),
            Self::Playground => exercise::playground_starter(language, false).to_owned(),
        }
    }

    fn hints(self, settings: &Settings) -> &'static [String] {
        match self {
            Self::Exercise(exercise) => exercise.hints(settings),
            Self::Hunt(hunt) => &hunt.hints,
            Self::Playground => &[],
        }
    }

    /// Starts counting the learner's working time, and returns everything about the task except the learner's file.
    pub fn open(self, language: Language, settings: &mut Settings, now_ms: i64) -> OpenedTask {
        let mut opened = OpenedTask {
            kind: TaskKindName::Playground,
            exercise: self.anchor(),
            item: self.item().ok(),
            number: None,
            title: None,
            task: None,
            revealed: None,
            language,
            file: "playground.py".to_owned(),
            starter: self.starter(language),
            needs_threads: None,
            story: None,
            levels: None,
            text: None,
            version: None,
        };
        match self {
            Self::Exercise(exercise) => {
                let introduction = self
                    .exercise_levels()
                    .map(|levels| levels.introduction(language));
                let task = introduction.unwrap_or_else(|| exercise.task(language));
                opened.kind = TaskKindName::Exercise;
                opened.number = Some(exercise.card.number.clone());
                opened.title = Some(&exercise.card.title);
                opened.task = Some(markdown_to_html(&task));
                opened.file = exercise.card.file(language).to_owned();
                opened.needs_threads = Some(exercise.needs_threads());
                opened.story = Some(Story::for_exercise(exercise).map(|it| it.title.as_str()));
                opened.levels = Some(self.levels_state(language, settings, now_ms));
            }
            Self::Hunt(hunt) => {
                let symptom = text_to_html(hunt.symptom.trim());
                opened.kind = TaskKindName::Hunt;
                opened.number = Some(hunt.number.to_string());
                opened.title = Some(&hunt.title);
                opened.task = Some(format!("<blockquote><p>{symptom}</p></blockquote>"));
                opened.file = hunt.file();
            }
            Self::Playground => {}
        }
        if let Some(item) = opened.item.clone() {
            opened.revealed = Some(self.revealed_hints(language, settings));
            let work = settings.work.entry(item).or_default();
            work.record_activity(now_ms);
        }
        opened
    }

    pub(super) fn revealed_hints(self, language: Language, settings: &Settings) -> RevealedHints {
        let taken = self.item().ok().and_then(|item| settings.hints.get(&item));
        let count = taken.map_or(0, |taken| *taken as usize);
        let all = self.hints(settings);
        let told = |hint: &String| match self {
            Self::Exercise(_) => language.adapt_text(hint),
            _ => hint.clone(),
        };
        let hints: Vec<String> = all.iter().take(count).map(told).collect();
        let left = all.len().saturating_sub(count);
        RevealedHints { hints, left }
    }

    /// Reveals the next hint. Returns all revealed hints, and how many are left.
    ///
    /// # Errors
    /// Returns [`Declined::UNKNOWN`] for the playground.
    pub(super) fn reveal_next_hint(
        self,
        language: Language,
        settings: &mut Settings,
    ) -> Result<RevealedHints, Declined> {
        settings.reveal_hint(&self.item()?, self.hints(settings));
        Ok(self.revealed_hints(language, settings))
    }

    /// Returns the reference solution. As in the terminal, seeing it counts as taking every hint.
    ///
    /// # Errors
    /// Returns [`Declined::UNKNOWN`] for the playground.
    pub(super) fn solution(
        self,
        language: Language,
        settings: &mut Settings,
    ) -> Result<TaskSolution, Declined> {
        let solution = match self {
            Self::Exercise(exercise) => exercise.solution(language),
            Self::Hunt(hunt) => &hunt.solution,
            Self::Playground => return Err(Self::not_graded_error()),
        };
        let count = self.hints(settings).len() as u32;
        settings.hints.insert(self.item()?, count);
        Ok(TaskSolution { solution })
    }

    /// Returns a diagram of the incident that a hunt's report describes.
    ///
    /// # Errors
    /// Returns [`Declined::UNKNOWN`] unless the task is a hunt.
    pub(super) fn incident_diagram(self) -> Result<IncidentDiagram, Declined> {
        let Self::Hunt(hunt) = self else {
            let message = "only a bug hunt has an incident";
            return Err(unknown(message));
        };
        let played = hunt::run_incident_script(hunt).map_err(Declined::impossible)?;
        let picture = embed_svg(&played.render_svg_diagram());
        Ok(IncidentDiagram { picture })
    }
}

/// Converts a task from Markdown to HTML.
pub(super) fn markdown_to_html(markdown: &str) -> String {
    let mut text = String::new();
    html::push_html(&mut text, Parser::new(markdown));
    text
}

/// Lists the [anchors](PageTask::anchor) of the tasks that were ever passed, given the exercise items in the answer log.
pub(super) fn passed_tasks(items: &BTreeMap<String, ItemState>) -> PassedTasks {
    let passed = items.iter().filter(|(_, state)| state.was_right());
    let anchors = passed.filter_map(|(item, _)| PageTask::find(item).map(PageTask::anchor));
    let passed = anchors.collect();
    PassedTasks { passed }
}
