//! The types of `review.toml`, which explains their fields.

use std::collections::BTreeMap;
use std::sync::LazyLock;

use kvorum_design::WrittenSettings;
use kvorum_design_check::DesignHarm;
use serde::Deserialize;

use super::shapes::PathShape;

/// The ID of the problem that has no scenario.
pub(super) const OTHER_PROBLEM: &str = "other";

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct ReviewRules {
    problems: BTreeMap<String, ProblemRule>,
    pub(super) triggers: WrittenSettings,
    pub(super) names: WrittenSettings,
    pub(super) part_claims: WrittenSettings,
    pub(super) harm: Vec<HarmRule>,
    pub(super) shape: Vec<ShapeRule>,
}

#[derive(Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub(super) struct ProblemRule {
    pub(super) title: Option<String>,
    pub(super) item: Option<String>,
    pub(super) operations: Vec<String>,
    pub(super) claims: Vec<String>,
    pub(super) skips: Vec<String>,
    pub(super) waived: Vec<String>,
    pub(super) workload: WrittenSettings,
    pub(super) hot_key: Option<HotKey>,
    pub(super) keeps: Vec<String>,
    pub(super) is_store: bool,
    pub(super) remarks: BTreeMap<DesignHarm, String>,
    pub(super) questions: Vec<String>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct HotKey {
    pub(super) name: String,
    pub(super) fraction: String,
    pub(super) advice: Option<String>,
    #[serde(default)]
    pub(super) is_only_read: bool,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct HarmRule {
    pub(super) id: DesignHarm,
    pub(super) premise: Option<String>,
    pub(super) effect: String,
    pub(super) advice: String,
    pub(super) question: String,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct ShapeRule {
    pub(super) shape: PathShape,
    pub(super) problem: Option<String>,
    pub(super) harms: Vec<DesignHarm>,
    pub(super) condition: String,
    pub(super) effect: Option<String>,
    pub(super) advice: String,
    pub(super) question: String,
}

pub(super) fn rules() -> &'static ReviewRules {
    static RULES: LazyLock<ReviewRules> = LazyLock::new(|| {
        toml::from_str(kvorum_data_files::text("designs/board/review.toml"))
            .expect("review.toml must be valid")
    });
    &RULES
}

/// Returns the rule of a problem. A user's own scenario has an empty one.
pub(super) fn problem_rule(id: &str) -> &'static ProblemRule {
    static EMPTY: LazyLock<ProblemRule> = LazyLock::new(ProblemRule::default);
    rules().problems.get(id).unwrap_or(&EMPTY)
}

/// Returns the position of a harm's rule, from the worst. The last rule stands for any harm without its own.
pub(super) fn rank_harm(harm: DesignHarm) -> usize {
    let all = &rules().harm;
    all.iter()
        .position(|it| it.id == harm)
        .unwrap_or(all.len() - 1)
}
