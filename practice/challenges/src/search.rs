//! Finishes the search behind a provisional pass, for both the page and the terminal. Each runs [`search_goal`] in the
//! background, for one goal at a time, and saves the outcome with [`OpenSearch::finish`].

use kvorum_design_check::{CheckEffort, CheckResult, ClaimVerdict};
use kvorum_quiz::challenges::challenge_id;
use kvorum_quiz::drills::drill_brief;
use kvorum_quiz::provisional::{UnconfirmedAttempt, save_counterexample};
use kvorum_quiz::{Attempt, RecordError, StudyStore};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use crate::challenge::find_outline;
use crate::drill::{Drill, DrillId};
use crate::store::course::COURSE;
use crate::store::judge_store;
use crate::verdict::GoalResult;

/// A provisional pass whose search is unfinished, or has a refutation that the learner hasn't seen.
#[derive(Debug, Serialize)]
pub struct OpenSearch {
    /// The item and the time of the attempt, which identify it.
    pub item: String,
    pub at_ms: i64,
    /// The ID of the challenge. A drill has none.
    pub challenge: Option<&'static str>,
    pub title: &'static str,
    /// The design, and the IDs of the goals to search.
    pub text: String,
    pub goals: Vec<String>,
    /// The goal that the search has refuted, and the sentences that tell the learner.
    pub unmet: Option<GoalResult>,
    pub message: Option<String>,
    /// The page and the command that lead back.
    pub href: String,
    #[serde(skip)]
    pub command: String,
    #[serde(skip)]
    drill: Option<Drill>,
    #[serde(skip)]
    saved: UnconfirmedAttempt,
}

/// Gives the full verdict on one goal. It reads no progress, so it needs no lock.
#[must_use]
pub fn search_goal(text: &str, id: &str) -> GoalResult {
    match judge_store(text, &[id], &CheckEffort::default()) {
        Ok(mut results) => results.remove(0),
        Err(problem) => undecided(id, problem),
    }
}

fn undecided(id: &str, detail: String) -> GoalResult {
    GoalResult {
        id: id.to_owned(),
        text: COURSE.goals.get(id).map_or(id, |it| &it.text).to_owned(),
        is_new: false,
        is_claim: false,
        result: CheckResult::untested(&detail),
        detail,
    }
}

pub(crate) fn save_unmet(
    store: &dyn StudyStore,
    attempt: &Attempt,
    goal: &GoalResult,
) -> Result<(), RecordError> {
    // The story has everything that a replay needs.
    let mut stored = goal.clone();
    (stored.result.example, stored.result.steps) = (None, Vec::new());
    save_counterexample(store, attempt, &json!(stored).to_string())
}

pub(crate) fn read_unmet(saved: &UnconfirmedAttempt) -> Option<GoalResult> {
    let stored: Value = serde_json::from_str(saved.counterexample.as_ref()?).ok()?;
    GoalResult::deserialize(convert_older_goal(stored)?).ok()
}

/// Before 0.6.0, a stored goal had its story in `run`, and each of the two had its own words for a verdict.
fn convert_older_goal(mut goal: Value) -> Option<Value> {
    let Some(mut story) = goal.as_object_mut()?.remove("run") else {
        return Some(goal);
    };
    let convert_status = |status: &Value| match status.as_str()? {
        "met" | "held" => Some(json!(ClaimVerdict::Holds)),
        "missed" | "fell" => Some(json!(ClaimVerdict::Fails)),
        "unknown" | "untested" => Some(json!(ClaimVerdict::Unknown)),
        _ => None,
    };
    if story.is_object() {
        story["status"] = convert_status(&story["status"])?;
        story["id"] = story["story"].take();
    }
    goal["status"] = convert_status(&goal["status"])?;
    goal["claim"] = goal["text"].clone();
    goal["summary"] = goal["detail"].clone();
    goal["runs"] = json!(story["runs"].as_u64().unwrap_or(0));
    // Only a search could refute a provisional pass.
    goal["is_claim"] = json!(true);
    goal["story"] = story;
    Some(goal)
}

/// Says what the search found about the learner's `store`.
pub(crate) fn describe_refutation(store: &str, goal: &GoalResult) -> String {
    let finding = match goal.result.status {
        ClaimVerdict::Fails => format!("found a run in which {store} breaks"),
        _ => format!("couldn't decide whether {store} meets"),
    };
    format!(
        "The search {finding} the requirement \"{}\". Your provisional pass no longer counts.",
        goal.text
    )
}

impl OpenSearch {
    /// Returns them all, oldest first.
    pub fn load_all(store: &dyn StudyStore) -> Result<Vec<Self>, RecordError> {
        let all = UnconfirmedAttempt::find_all(&store.counted_attempts()?).into_iter();
        Ok(all.filter_map(Self::new).collect())
    }

    fn new(saved: UnconfirmedAttempt) -> Option<Self> {
        let (attempt, unmet) = (&saved.attempt, read_unmet(&saved));
        // Another release may have had other goals.
        let mut goals = saved.goal_ids()?;
        goals.retain(|it| COURSE.goals.contains_key(*it));
        if saved.is_dismissed || saved.counterexample.is_some() != unmet.is_some() {
            return None;
        }
        let (challenge, title, href, command, drill) = match challenge_id(attempt) {
            Some(id) => {
                let outline = find_outline(id).ok()?;
                (
                    Some(outline.id.as_str()),
                    outline.title.as_str(),
                    format!("challenges.html?challenge={id}"),
                    format!("kvorum challenge start {id}"),
                    None,
                )
            }
            None => {
                let (brief, lesson) = (drill_brief(attempt)?, attempt.lesson);
                let id = DrillId {
                    brief: brief.to_owned(),
                    lesson,
                    round: 0,
                };
                let drill = Drill::new(id).ok()?;
                (
                    None,
                    drill.title,
                    format!("drill.html?brief={brief}&lesson={lesson}&refuted"),
                    format!("kvorum challenge draw {brief} --lesson {lesson}"),
                    Some(drill),
                )
            }
        };
        let store = format!("your store for \"{title}\"");
        Some(Self {
            item: attempt.item.clone(),
            at_ms: attempt.at_ms,
            challenge,
            title,
            text: attempt.answer.clone(),
            goals: goals.into_iter().map(str::to_owned).collect(),
            message: unmet.as_ref().map(|it| describe_refutation(&store, it)),
            unmet,
            href,
            command,
            drill,
            saved,
        })
    }

    #[must_use]
    pub fn is_running(&self) -> bool {
        self.unmet.is_none()
    }

    /// Searches every goal, and returns the first that isn't met.
    #[must_use]
    pub fn find_unmet(&self) -> Option<GoalResult> {
        let mut results = self.goals.iter().map(|it| search_goal(&self.text, it));
        results.find(|it| !it.is_met())
    }

    /// Withdraws the pass if a goal is `unmet`, and otherwise confirms it.
    pub fn finish(
        &self,
        store: &dyn StudyStore,
        unmet: Option<&GoalResult>,
    ) -> Result<(), RecordError> {
        if let Some(goal) = unmet {
            return save_unmet(store, &self.saved.attempt, goal);
        }
        if let Some(drill) = &self.drill {
            drill.record_replaced_parts(store, &self.text, self.at_ms)?;
        }
        self.saved.confirm(store)
    }

    /// Notes that the learner has seen the refutation.
    pub fn dismiss(&self, store: &dyn StudyStore) -> Result<(), RecordError> {
        self.saved.dismiss(store)
    }
}
