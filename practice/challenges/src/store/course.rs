//! The types of `data/store-course.toml`, and the store that its first answers build.

use core::cell::RefCell;
use std::collections::BTreeMap;
use std::sync::LazyLock;

use kvorum_design::DesignDrawing;
use kvorum_quiz::challenges::{StoreBranch, branch_of, branch_path};
use serde::Deserialize;
use serde::de::IgnoredAny;

use super::answer::Substitute;
use super::choice::Question;
use super::design::StoreDesign;
use super::goal::StoreGoal;

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct StoreCourse {
    pub(crate) start: String,
    /// The title of each finished store.
    pub(crate) stores: BTreeMap<StoreBranch, String>,
    #[serde(rename = "finished")]
    _finished: IgnoredAny,
    pub(super) questions: BTreeMap<String, Question>,
    pub(crate) goals: BTreeMap<String, StoreGoal>,
    pub(crate) challenges: BTreeMap<String, CourseStage>,
}

/// One of the main challenges.
#[derive(Debug, Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct CourseStage {
    #[serde(skip)]
    pub id: String,
    /// These three reach the code through `quizzes/challenges.toml`, which is generated from them.
    pub title: String,
    pub lesson: u8,
    pub branch: String,
    pub story: String,
    pub ask: Option<String>,
    /// The question about a detail of the model answer, which follows an answer that leaves that detail open.
    pub(super) then: Option<String>,
    /// The IDs of the requirements that it adds, and of those that it gives up.
    pub goals: Vec<String>,
    pub gives_up: Vec<String>,
    /// Whether the question is what to remove, so that a part's name means its removal.
    pub(super) asks_for_removal: bool,
    pub(super) substitutes: Vec<Substitute>,
    pub hints: [String; 2],
    pub say: String,
    /// The words of each answer that passes, with the reason. The first one builds the model.
    pub answers: Vec<(String, String)>,
    pub mistakes: Vec<(String, String)>,
}

impl CourseStage {
    /// Returns what a sentence calls the store that this challenge opens with.
    pub(crate) fn store_name(&self) -> &'static str {
        match branch_of(&self.id) {
            Some(StoreBranch::Leader) => "the course's order store",
            Some(StoreBranch::Cache) => "the course's cache",
            _ => "the course's cart store",
        }
    }
}

pub(crate) static COURSE: LazyLock<StoreCourse> = LazyLock::new(|| {
    let text = kvorum_data_files::text("lessons/challenges/data/store-course.toml");
    let mut course: StoreCourse = toml::from_str(text).expect("store-course.toml must be valid");
    course
        .goals
        .iter_mut()
        .for_each(|(id, it)| it.id.clone_from(id));
    course
        .challenges
        .iter_mut()
        .for_each(|(id, it)| it.id.clone_from(id));
    course
});

/// Returns the stages that build a branch's store, up to the one called `last_id`, or all if none is.
#[must_use]
pub fn course_stages(branch: StoreBranch, last_id: &str) -> Vec<&'static CourseStage> {
    let mut stages = Vec::from_iter(
        branch_path(branch)
            .iter()
            .map(|it| &COURSE.challenges[&it.id]),
    );
    stages.truncate(1 + stages.iter().take_while(|it| it.id != last_id).count());
    stages
}

thread_local! {
    /// The course's store after each series of challenges, by their IDs. Every call about a challenge needs some of them.
    static MODELS: RefCell<Vec<(String, StoreDesign)>> = const { RefCell::new(Vec::new()) };
}

pub(super) fn build_model(stages: &[&CourseStage]) -> StoreDesign {
    let ids = Vec::from_iter(stages.iter().map(|it| it.id.as_str())).join(" ");
    let known = MODELS.with_borrow(|all| all.iter().find(|it| it.0 == ids).map(|it| it.1.clone()));
    known.unwrap_or_else(|| {
        let design = match stages.split_last() {
            None => {
                StoreDesign::parse(&COURSE.start, "").expect("the course's start must be valid")
            }
            Some((last, earlier)) => {
                let mut design = build_model(earlier);
                design.answer_listed(&last.answers[0].0, last);
                design
            }
        };
        MODELS.with_borrow_mut(|all| all.push((ids, design.clone())));
        design
    })
}

/// Returns the ID of the challenge that adds each part to the course's own store, by the part's name.
#[must_use]
pub fn part_origins(branch: StoreBranch) -> BTreeMap<&'static str, &'static str> {
    let (mut design, mut origins) = (build_model(&[]), BTreeMap::new());
    for stage in course_stages(branch, "") {
        let before = design.clone();
        design.answer_listed(&stage.answers[0].0, stage);
        let added = design.parts_beyond(&before).into_iter();
        origins.extend(added.map(|it| (it.name.as_str(), stage.id.as_str())));
    }
    origins
}

/// Returns the ID of the exercise that builds a part that this challenge adds to the course's own store, if any does.
#[must_use]
pub fn stage_exercise(id: &str) -> Option<&'static str> {
    let mut paths = COURSE
        .stores
        .keys()
        .map(|branch| course_stages(*branch, id));
    let stages = paths.find(|stages| stages.last().is_some_and(|it| it.id == id))?;
    let before = build_model(&stages[..stages.len() - 1]);
    let added = build_model(&stages).parts_beyond(&before);
    let mut exercises = added.into_iter().map(|it| it.exercise.as_str());
    exercises.find(|it| !it.is_empty())
}

/// Returns the course's own store after a challenge.
#[must_use]
pub fn model_design(branch: StoreBranch, last_id: &str) -> DesignDrawing {
    build_model(&course_stages(branch, last_id)).store.drawing
}
