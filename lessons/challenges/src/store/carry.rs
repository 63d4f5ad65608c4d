//! Carries the learner's store to the next challenge, and announces every change to it.

use kvorum_design::internal::{EditedStore, PARTS_SETTING, StoreEdit};

use super::StoreChallenge;
use super::answer::answer_in;
use super::course::{COURSE, CourseStage, build_model};
use super::design::StoreDesign;
use super::goal::first_unmet;
use super::hint::find_answer;
use crate::challenge::{DesignOrigin, OpeningDesign};

/// Returns the store to continue after the stages in `path`.
pub(super) fn carry_over(
    path: &[&CourseStage],
    earlier: Option<(&str, &str)>,
) -> (StoreDesign, OpeningDesign) {
    let (design, origin, changes) = match earlier.map(|(id, text)| catch_up(path, id, text)) {
        Some(Ok((design, changes))) => (design, DesignOrigin::Carried, changes),
        Some(Err(problem)) => (
            build_model(path),
            DesignOrigin::Start,
            vec![format!(
                "Your earlier design wasn't carried over: {}.",
                problem.trim_end_matches('.')
            )],
        ),
        None => (build_model(path), DesignOrigin::Start, Vec::new()),
    };
    let text = design.drawing.to_toml();
    (
        design,
        OpeningDesign {
            text,
            origin,
            changes,
        },
    )
}

/// Solves the stages that the design from `passed_id` hasn't been through: the later ones, and those that once were later.
fn catch_up(
    path: &[&CourseStage],
    passed_id: &str,
    text: &str,
) -> Result<(StoreDesign, Vec<String>), String> {
    let earlier = StoreDesign::parse(text, passed_id)?;
    if earlier.is_from_settings() {
        let note = "Your earlier design had settings instead of parts, so its store now has the parts of the course so far. The challenge that you passed still has that design.";
        return Ok((model_with_name(path, earlier.id())?, vec![note.to_owned()]));
    }
    let (mut design, mut given_up) = (earlier.clone(), Vec::new());
    let passed = path.iter().take_while(|it| it.id != passed_id).count();
    let missed = path.iter().enumerate();
    for (index, stage) in missed.filter(|it| it.0 > passed || it.1.came_after(passed_id)) {
        let is_met = |it: &StoreDesign| first_unmet(&stage.new_goals(), it).is_none();
        given_up.extend(stage.gives_up.iter().map(|it| {
            let goal = &COURSE.goals[it].text;
            format!("\"{}\" gave up the requirement \"{goal}\".", stage.title)
        }));
        if !is_met(&design) {
            design.answer(&stage.answers[0].0, &stage.id);
        }
        if !is_met(&design) {
            design = find_answer(&path[..=index], &design)
                .map_or_else(|| build_model(&path[..=index]), |it| it.1);
        }
    }
    let mut changes = design.changes_since(&earlier);
    if !changes.is_empty() {
        changes.insert(
            0,
            "Kvorum gave your store the parts from the challenges that you haven't played."
                .to_owned(),
        );
        changes.append(&mut given_up);
    }
    Ok((design, changes))
}

impl CourseStage {
    /// Returns whether a release had this challenge after the one with this ID, which it now precedes.
    pub(crate) fn came_after(&self, id: &str) -> bool {
        self.formerly_after.iter().any(|it| it == id)
    }

    /// Returns whether a design lacks what this challenge's model answer adds.
    pub(crate) fn is_missing_from(&self, text: &str) -> bool {
        answer_in(text, &self.answers[0].0, &self.id).is_changed
    }
}

impl StoreChallenge {
    /// Returns a design that passed this challenge in a release, with the parts of the challenges that have moved before it.
    pub(crate) fn update_solved(&self, text: &str) -> Option<(String, Vec<String>)> {
        let id = &self.stage.id;
        let is_outdated = self.path.iter().any(|it| it.came_after(id))
            && !StoreDesign::parse(text, id).ok()?.is_from_settings();
        let (design, changes) = is_outdated.then(|| catch_up(&self.path, id, text))?.ok()?;
        (!changes.is_empty()).then(|| (design.drawing.to_toml(), changes))
    }
}

fn model_with_name(path: &[&CourseStage], name: &str) -> Result<StoreDesign, String> {
    let EditedStore {
        mut drawing, index, ..
    } = build_model(path).store;
    name.clone_into(&mut drawing.boxes[index].id);
    name.clone_into(&mut drawing.arrows[0].to);
    StoreDesign::new(drawing)
}

impl StoreDesign {
    /// Returns whether the store began with settings instead of parts, as in the challenges of release 39ab512e. Such a
    /// store has nearly all parts, and leaves nothing to build. An answer in words gives it a list of them, but it keeps
    /// its `hardware`, which all of those challenges set and none of today's does.
    pub(crate) fn is_from_settings(&self) -> bool {
        !self.settings().contains_key(PARTS_SETTING) || self.settings().contains_key("hardware")
    }

    /// Returns the edits that free such a store from its fixed machines, which may be too few for a part in `answer`.
    pub(super) fn resizing_edits(&self, answer: &[StoreEdit]) -> Vec<StoreEdit> {
        match self.is_from_settings() && answer.iter().any(|it| !it.added_parts().is_empty()) {
            true => Vec::from(["zones", "nodes"].map(|it| StoreEdit::Reset(it.to_owned()))),
            false => Vec::new(),
        }
    }
}
