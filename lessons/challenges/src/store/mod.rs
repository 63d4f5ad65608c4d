//! The main challenges, which build one store from a hash map.
//!
//! | Module | Job |
//! |---|---|
//! | `course` | Reads the stories and the model answers. |
//! | `design` | Reads the learner's design. |
//! | `answer` | Changes it as the design crate's reader understands the learner's words. |
//! | `idle` | Removes the parts that an answer leaves with nothing to do. |
//! | `doubt` | Finds the answers that have to be confirmed. |
//! | `exchange`, `choice` | Ask something back, and read the learner's choice. |
//! | `goal` | Checks one requirement. |
//! | `hint` | Finds what this design still needs. |
//! | `carry` | Brings an earlier design up to this challenge. |

pub(crate) mod answer;
mod carry;
pub(crate) mod choice;
pub(crate) mod course;
pub(crate) mod design;
mod doubt;
pub(crate) mod exchange;
mod goal;
mod hint;
mod idle;

use kvorum_design::internal::{DesignGraph, PartSpec, part_table};
use kvorum_design_check::internal::{CheckEffort, join_with_and};
use kvorum_estimator::Catalog;
use kvorum_load_model::internal::run_or_reuse;

use crate::challenge::{DesignOrigin, OpeningDesign, without_workload};
use crate::search::describe_refutation;
use crate::verdict::{ChallengeDebrief, ChallengeVerdict, GoalResult, ReportedCosts};
use course::{COURSE, CourseStage, build_model};
use design::StoreDesign;
use goal::{StoreGoal, first_unmet};

/// The workload behind a verdict's load run and costs. Even the first store, one server's memory, can carry it.
const REPORTED_WORKLOAD: [(&str, &str); 4] = [
    ("rate", "2,000"),
    ("reads", "90%"),
    ("keys", "1M"),
    ("duration", "10s"),
];

/// A challenge on one branch, with the store that the learner brings to it.
#[derive(Clone, Debug)]
pub(crate) struct StoreChallenge {
    pub(crate) stage: &'static CourseStage,
    /// The stages so far, which end with this one.
    path: Vec<&'static CourseStage>,
    before: StoreDesign,
    pub(crate) opening: OpeningDesign,
    /// Whether an earlier answer has solved this challenge too.
    pub(crate) is_already_met: bool,
    refuted: Option<RefutedDesign>,
}

/// The learner's latest design for a challenge, which passes the stories but not the search.
#[derive(Clone, Debug)]
pub(crate) struct RefutedDesign {
    pub(crate) text: String,
    pub(crate) goal: GoalResult,
    /// Whether the challenge opens with it.
    pub(crate) is_opening: bool,
}

impl CourseStage {
    fn new_goals(&self) -> Vec<&'static StoreGoal> {
        self.goals.iter().map(|it| &COURSE.goals[it]).collect()
    }
}

/// Returns the requirements that apply after some stages, with the newest first.
fn goals_after(path: &[&CourseStage]) -> Vec<&'static StoreGoal> {
    let all = path.iter().rev().flat_map(|it| it.new_goals());
    all.filter(|goal| path.iter().all(|it| !it.gives_up.contains(&goal.id)))
        .collect()
}

/// Returns a store under [`REPORTED_WORKLOAD`], or under its own workload if it isn't valid without that.
fn with_reported_workload(design: &StoreDesign) -> DesignGraph {
    let mut drawing = without_workload(&design.drawing);
    drawing.workload = REPORTED_WORKLOAD
        .map(|(name, value)| (name.to_owned(), value.to_owned()))
        .into();
    drawing.read().unwrap_or_else(|_| design.graph.clone())
}

/// Checks the requirements with these IDs in `data/store-course.toml`.
pub fn judge_store(
    text: &str,
    ids: &[&str],
    effort: &CheckEffort,
) -> Result<Vec<GoalResult>, String> {
    let design = StoreDesign::parse(text, "")?;
    design.check_rules()?;
    let judge = |id: &&str| {
        let goal = COURSE
            .goals
            .get(*id)
            .ok_or_else(|| format!("There is no requirement '{id}'."))?;
        Ok(goal.judge(&design, effort))
    };
    ids.iter().map(judge).collect()
}

impl StoreChallenge {
    /// `earlier` has the ID of the learner's latest challenge on this path, and the design that passed it.
    pub(crate) fn new(
        path: Vec<&'static CourseStage>,
        earlier: Option<(&str, &str)>,
        refuted: Option<RefutedDesign>,
    ) -> Self {
        let (&stage, previous) = path.split_last().expect("a path ends with its challenge");
        let (before, opening) = carry::carry_over(previous, earlier);
        let is_already_met = earlier.is_some()
            && refuted.is_none()
            && first_unmet(&stage.new_goals(), &before).is_none();
        Self {
            stage,
            path,
            before,
            opening,
            is_already_met,
            refuted,
        }
    }

    pub(crate) fn refuted_opening(&self) -> Option<OpeningDesign> {
        let refuted = self.refuted.as_ref().filter(|it| it.is_opening)?;
        Some(OpeningDesign {
            text: refuted.text.clone(),
            origin: DesignOrigin::Refuted,
            changes: vec![describe_refutation("your store", &refuted.goal)],
        })
    }

    /// Returns the goal that an earlier search has refuted for this very design.
    fn known_failure(&self, design: &StoreDesign) -> Option<&GoalResult> {
        let refuted = self.refuted.as_ref()?;
        (without_workload(&design.drawing).to_toml() == refuted.text).then_some(&refuted.goal)
    }

    fn first_unmet(&self, design: &StoreDesign) -> Option<GoalResult> {
        let known = self.known_failure(design).cloned();
        known.or_else(|| first_unmet(&self.goals(), design))
    }

    /// Returns whether the design in `text` passes, as far as Kvorum knows without a search.
    pub(crate) fn passes(&self, text: &str) -> bool {
        self.read(text)
            .is_ok_and(|it| self.first_unmet(&it).is_none())
    }

    pub(crate) fn goals(&self) -> Vec<&'static StoreGoal> {
        goals_after(&self.path)
    }

    pub(crate) fn given_up(&self) -> Vec<String> {
        let ids = self.path.iter().flat_map(|it| &it.gives_up);
        ids.map(|it| COURSE.goals[it].text.clone()).collect()
    }

    /// Returns a design in which the story's failure happens.
    fn failing_store(&self) -> StoreDesign {
        match self.is_already_met {
            true => self.model_before(),
            false => self.before.clone(),
        }
    }

    pub(crate) fn failing_design(&self) -> String {
        self.failing_store().drawing.to_toml()
    }

    pub(crate) fn judge_failure(&self) -> Vec<GoalResult> {
        let (design, goals) = (self.failing_store(), self.stage.new_goals());
        let judge =
            |it: &StoreGoal| it.judge_for_replay(&design, &CheckEffort::WithoutRandomRuns, true);
        goals.into_iter().map(judge).collect()
    }

    /// Says which of the learner's parts already meet the new goals. A part counts if a goal fails without it.
    pub(crate) fn explain_early_answer(&self) -> String {
        let model = self.model_before();
        let taught = Vec::from_iter(
            self.known_solutions()
                .flat_map(|it| it.parts_beyond(&model)),
        );
        let is_needed = |part: &&PartSpec| {
            let mut without = self.before.clone();
            taught.contains(part)
                && without
                    .answer(&format!("remove {}", part.name), "")
                    .is_changed
                && first_unmet(&self.stage.new_goals(), &without).is_some()
        };
        let needed = self.before.parts().into_iter().filter(is_needed);
        let reason = match &Vec::from_iter(needed.map(|it| it.title.clone()))[..] {
            [] => String::new(),
            titles => format!(", because it has {}", join_with_and(titles)),
        };
        let note = self
            .stage
            .alternative_note(&self.before)
            .unwrap_or_default();
        format!("Your store already prevents this{reason}. {note}")
            .trim()
            .to_owned()
    }

    /// Returns the sentences that say how the design in `text` differs from the opening one.
    pub(crate) fn changes(&self, text: &str) -> Vec<String> {
        let design = self.read(text);
        design
            .map(|it| it.changes_since(&self.before))
            .unwrap_or_default()
    }

    /// Returns the parts that the known answers and mistakes would add.
    pub(crate) fn tray(&self) -> Vec<&'static PartSpec> {
        let (own, mut offered) = (self.before.parts(), Vec::new());
        for (words, _) in self.stage.answers.iter().chain(&self.stage.mistakes) {
            let mut design = self.before.clone();
            design.answer(words, &self.stage.id);
            offered.extend(design.parts().into_iter().filter(|it| !own.contains(it)));
        }
        // The rest of their groups keep the tray from giving the answer away.
        let others = part_table()
            .parts
            .iter()
            .filter(|it| !it.is_built_in && !own.contains(it));
        others
            .filter(|part| offered.iter().any(|it| it.group == part.group))
            .collect()
    }

    fn read(&self, text: &str) -> Result<StoreDesign, String> {
        let design = StoreDesign::parse(text, &self.stage.id)?;
        design.check_rules().map(|()| design)
    }

    pub(crate) fn judge(
        &self,
        text: &str,
        effort: &CheckEffort,
    ) -> Result<ChallengeVerdict, Vec<String>> {
        let design = self.read(text).map_err(|it| vec![it])?;
        // Without its random runs, a store's requirement runs only its story, so nothing has searched it.
        let awaits_search = *effort == CheckEffort::WithoutRandomRuns;
        let known = self.known_failure(&design).filter(|_| awaits_search);
        let goals = self.goals().into_iter().map(|it| {
            let is_new = self.stage.goals.contains(&it.id);
            match known {
                Some(goal) if goal.id == it.id => GoalResult {
                    is_new,
                    ..goal.clone()
                },
                _ => it.judge_for_replay(&design, effort, is_new),
            }
        });
        let reasons = |all: &[(String, String)]| all.iter().map(|it| it.1.clone()).collect();
        let drawing = without_workload(&design.drawing);
        // No goal depends on the load run or on the costs, so a provisional verdict doesn't wait for them.
        let graph = (!awaits_search).then(|| with_reported_workload(&design));
        let solutions = || self.known_solutions().map(|it| with_reported_workload(&it));
        let debrief = || ChallengeDebrief {
            cost_usd: None,
            costs: graph
                .as_ref()
                .map(|it| ReportedCosts::new(it, solutions()))
                .unwrap_or_default(),
            say: self.stage.say.clone(),
            note: self.debrief_note(&design),
            solutions: [design.substitutions.clone(), reasons(&self.stage.answers)].concat(),
            mistakes: reasons(&self.stage.mistakes),
        };
        let mut verdict = ChallengeVerdict::new(goals.collect(), debrief, &drawing);
        verdict.awaits_search = awaits_search;
        verdict.load = graph.and_then(|it| run_or_reuse(&it, Catalog::built_in()).ok());
        Ok(verdict)
    }

    /// Says so if a passing design lacks the part that the course adds here.
    fn note_other_choice(&self, design: &StoreDesign) -> Option<String> {
        let mut lacking = self
            .known_solutions()
            .next()?
            .parts_beyond(&self.model_before());
        lacking.retain(|it| !it.is_built_in && !design.has(&it.name));
        let titles = Vec::from_iter(lacking.iter().map(|it| it.title.clone()));
        (!titles.is_empty()).then(|| {
            format!(
                "Your answer works too, so your store keeps it and doesn't get the course's answer: {}.",
                join_with_and(&titles)
            )
        })
    }

    /// Says so if the numbers in the debrief are for another replication factor than this design's.
    fn note_other_replication(&self, design: &StoreDesign) -> Option<String> {
        let [own, ..] = design.quorum_sizes()?;
        let [usual, ..] = self.known_solutions().next()?.quorum_sizes()?;
        (own != usual).then(|| {
            format!("The answers below are for the course's store, with N = {usual}. Your store has N = {own}.")
        })
    }

    /// Returns what the learner has to know before reading the course's answers.
    fn debrief_note(&self, design: &StoreDesign) -> Option<String> {
        let notes = [
            self.note_other_choice(design),
            self.note_other_replication(design),
        ];
        Some(Vec::from_iter(notes.into_iter().flatten()).join(" ")).filter(|it| !it.is_empty())
    }

    /// Returns the course's own store before this challenge.
    fn model_before(&self) -> StoreDesign {
        match self.opening.origin {
            DesignOrigin::Start => self.before.clone(),
            _ => build_model(&self.path[..self.path.len() - 1]),
        }
    }

    /// Returns the course's own store after each known answer.
    fn known_solutions(&self) -> impl Iterator<Item = StoreDesign> {
        let model = self.model_before();
        self.stage.answers.iter().map(move |(words, _)| {
            let mut design = model.clone();
            design.answer(words, &self.stage.id);
            design
        })
    }
}
