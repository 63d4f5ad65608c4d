//! The main challenges, which build one store from a hash map.
//!
//! | Module | Job |
//! |---|---|
//! | `course` | Reads the stories and the model answers. |
//! | `design` | Reads the learner's design. |
//! | `answer` | Applies the edits of an answer to it. |
//! | `taught` | Keeps a reply to what the course has taught so far. |
//! | `idle` | Removes the parts that an answer leaves with nothing to do. |
//! | `exchange`, `choice` | Offer the options, and read the learner's pick. |
//! | `goal` | Checks one requirement. |
//! | `tries` | Chooses the store that an answer applies to, so that no guess spoils a later one. |
//! | `hint` | Gives the hints and the model answer. |

pub(crate) mod answer;
mod choice;
pub(crate) mod course;
pub(crate) mod design;
pub(crate) mod exchange;
mod goal;
mod hint;
mod idle;
mod taught;
mod tries;

use kvorum_design::DesignGraph;
use kvorum_design_check::{CheckEffort, join_with_and};
use kvorum_estimator::Catalog;
use kvorum_load_model::run_or_reuse;

use crate::challenge::{DesignOrigin, OpeningDesign, without_workload};
use crate::search::describe_refutation;
use crate::verdict::{ChallengeDebrief, ChallengeVerdict, GoalResult, ReportedCosts};
use course::{COURSE, CourseStage, build_model};
use design::StoreDesign;
use goal::StoreGoal;
use tries::RECENT_TRIES_MAX;

/// The workload behind a verdict's load run and costs. Even the first store, one server's memory, can carry it.
const REPORTED_WORKLOAD: [(&str, &str); 4] = [
    ("rate", "2,000"),
    ("reads", "90%"),
    ("keys", "1M"),
    ("duration", "10s"),
];

/// A challenge on one branch, with the learner's latest tries.
#[derive(Clone, Debug)]
pub(crate) struct StoreChallenge {
    pub(crate) stage: &'static CourseStage,
    /// The stages so far, which end with this one.
    path: Vec<&'static CourseStage>,
    /// The course's store before this challenge, on which every learner starts.
    before: StoreDesign,
    /// The designs that the learner has run here, with the latest first.
    tries: Vec<String>,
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

/// Returns the requirements that apply after some stages, with the newest first.
fn goals_after(path: &[&CourseStage]) -> Vec<&'static StoreGoal> {
    let ids = path.iter().rev().flat_map(|it| &it.goals);
    ids.map(|it| &COURSE.goals[it])
        .filter(|goal| path.iter().all(|it| !it.gives_up.contains(&goal.id)))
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

/// Replaces the run of each missed figure in the results of [`judge_store`] with one that a scene can draw.
pub(crate) fn retell_missed_figures(design: &StoreDesign, results: &mut [GoalResult]) {
    for goal in results {
        COURSE.goals[&goal.id].retell_missed_figure(design, &mut goal.result);
    }
}

impl StoreChallenge {
    /// `designs` are those that the learner has run in this challenge, oldest first.
    pub(crate) fn new(
        path: Vec<&'static CourseStage>,
        designs: &[String],
        refuted: Option<RefutedDesign>,
    ) -> Self {
        let (&stage, previous) = path.split_last().expect("a path ends with its challenge");
        let before = build_model(previous);
        let opening = before.drawing.to_toml();
        let tries = designs.iter().rev().filter(|it| **it != opening);
        Self {
            stage,
            path,
            before,
            tries: tries.take(RECENT_TRIES_MAX).cloned().collect(),
            refuted,
        }
    }

    pub(crate) fn opening_text(&self) -> String {
        self.before.drawing.to_toml()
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

    /// Returns the store that a goal tests, if it isn't the learner's whole design. Kvorum runs leaders on equal partitions,
    /// which would make a leader the fix for an uneven ring.
    fn narrow_to(&self, goal: &StoreGoal, design: &StoreDesign) -> Option<StoreDesign> {
        let is_about_ring = goal.has_one_copy && self.stage.goals.contains(&goal.id);
        is_about_ring.then(|| design.without_leader())?
    }

    /// Returns the first goal whose story a design fails. The learner waits for this, so it runs no search.
    fn first_unmet(&self, design: &StoreDesign) -> Option<GoalResult> {
        let mut results = self.goals().into_iter().map(|goal| {
            let narrowed = self.narrow_to(goal, design);
            goal.judge(
                narrowed.as_ref().unwrap_or(design),
                &CheckEffort::WithoutRandomRuns,
            )
        });
        let known = self.known_failure(design).cloned();
        known.or_else(|| results.find(|it| !it.is_met()))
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

    /// Says why the design that passed this challenge in a release fails now, if it does.
    pub(crate) fn explain_outdated_pass(&self, text: &str) -> Option<String> {
        let unmet = self.first_unmet(&self.read(text).ok()?)?;
        Some(format!(
            "You passed with this store, and that still counts. The challenge now uses {}, which also has the requirement \"{}\". Your next answer starts from that store.",
            self.stage.store_name(),
            unmet.text
        ))
    }

    /// Returns the sentences that say how the design in `text` differs from the opening one.
    pub(crate) fn changes(&self, text: &str) -> Vec<String> {
        let design = self.read(text);
        design
            .map(|it| it.changes_since(&self.before))
            .unwrap_or_default()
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
                _ => {
                    let narrowed = self.narrow_to(it, &design);
                    it.judge_for_replay(narrowed.as_ref().unwrap_or(&design), effort, is_new)
                }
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

    /// Says how the course continues, if a passing design isn't its own.
    fn note_other_choice(&self, design: &StoreDesign) -> Option<String> {
        let model = build_model(&self.path);
        let mut added = model.parts_beyond(&self.before);
        added.retain(|it| !it.is_built_in);
        let continuation = match model.quorum_sizes() {
            Some([_, write, read])
                if added.is_empty() && self.before.quorum_sizes() != model.quorum_sizes() =>
            {
                format!("W = {write} and R = {read}")
            }
            _ if added.is_empty() => format!("its own answer, \"{}\"", self.stage.answers[0].0),
            _ => join_with_and(&Vec::from_iter(added.iter().map(|it| it.title.clone()))),
        };
        let has_more =
            model.parts_beyond(design).is_empty() && !design.parts_beyond(&model).is_empty();
        // Other quorum sizes replace the learner's answer, and aren't a part of it.
        let only = if has_more && !added.is_empty() {
            "only "
        } else {
            ""
        };
        let is_same =
            model.parts() == design.parts() && model.quorum_sizes() == design.quorum_sizes();
        (!is_same)
            .then(|| format!("Your answer works. The course continues with {only}{continuation}."))
    }

    /// Says so if the numbers in the debrief are for another replication factor than this design's.
    fn note_other_replication(&self, design: &StoreDesign) -> Option<String> {
        let [own, ..] = design.quorum_sizes()?;
        let [usual, ..] = build_model(&self.path).quorum_sizes()?;
        (own != usual).then(|| {
            format!("The course's answers are for its own store, with N = {usual}. Your store has N = {own}.")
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

    /// Returns the course's own store after each known answer.
    fn known_solutions(&self) -> impl Iterator<Item = StoreDesign> {
        self.stage.answers.iter().map(|(words, _)| {
            let mut design = self.before.clone();
            design.answer_listed(words, self.stage);
            design
        })
    }
}
