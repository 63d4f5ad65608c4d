//! The learner's own stores, with what they remember of each part.

use core::cmp::Reverse;

use kvorum_quiz::drills::{DrillHistory, PartSkill};
use serde::Serialize;

use super::brief::{DRILLS, PartNote};
use crate::challenge::find_outline;
use crate::progress::ChallengeProgress;
use crate::store::design::StoreDesign;

/// How well the learner knows a part. A drill asks in this order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum PartStanding {
    /// The latest answer was wrong.
    Missed,
    Untested,
    /// The latest answer was right, but long enough ago to review it.
    Due,
    Known,
}

impl PartStanding {
    pub(super) fn new(history: &DrillHistory, name: &str, skill: PartSkill, now_ms: i64) -> Self {
        match history.part(name, skill) {
            None => Self::Untested,
            Some(state) if !state.last_right => Self::Missed,
            Some(state) if state.is_due(now_ms) => Self::Due,
            Some(_) => Self::Known,
        }
    }
}

#[derive(Debug, Serialize)]
pub struct SheetPart {
    #[serde(flatten)]
    pub note: PartNote,
    pub recall: PartStanding,
    pub explain: PartStanding,
}

#[derive(Debug, Serialize)]
pub struct StoreSheet {
    pub title: &'static str,
    /// The design, and the ID of its store.
    pub text: String,
    pub store: String,
    pub parts: Vec<SheetPart>,
    /// The steps of each request.
    pub write: Vec<String>,
    pub read: Vec<String>,
}

/// Returns each brief's latest drawing, and the stores from the challenges. Those of the latest lesson come first.
#[must_use]
pub fn store_sheets(
    progress: &ChallengeProgress,
    history: &DrillHistory,
    now_ms: i64,
) -> Vec<StoreSheet> {
    let built = progress.stores();
    let (branches, trunk): (Vec<_>, Vec<_>) =
        built.iter().partition(|it| progress.has_built(it.branch));
    // Before the fork, all three stores are the same one.
    let trunk = trunk
        .iter()
        .take(usize::from(branches.is_empty()))
        .map(|it| ("The online shop", it));
    let mut sources: Vec<(u8, &str, &String)> = Vec::new();
    for drill in history.drills.iter().rev() {
        if let Some(brief) = DRILLS.briefs.iter().find(|it| it.id == drill.brief)
            && sources.iter().all(|(_, title, _)| *title != brief.title)
        {
            sources.push((drill.lesson, brief.title.as_str(), &drill.design));
        }
    }
    for (title, store) in branches.iter().map(|it| (it.title, it)).chain(trunk) {
        let last = store.last.and_then(|it| find_outline(it).ok());
        sources.extend(last.map(|it| (it.lesson, title, &store.text)));
    }
    sources.sort_by_key(|it| Reverse(it.0));
    let mut sheets = Vec::new();
    for (_, title, text) in sources {
        // A design from an earlier release can have several stores.
        let Ok(design) = StoreDesign::parse(text, "") else {
            continue;
        };
        let parts = design.notes().into_iter().map(|note| SheetPart {
            recall: PartStanding::new(history, note.name, PartSkill::Recall, now_ms),
            explain: PartStanding::new(history, note.name, PartSkill::Explain, now_ms),
            note,
        });
        let [write, read] = design
            .traces(0)
            .map(|trace| trace.steps.into_iter().map(|it| it.text).collect());
        sheets.push(StoreSheet {
            title,
            text: design.drawing.to_toml(),
            store: design.id().to_owned(),
            parts: parts.collect(),
            write,
            read,
        });
    }
    sheets
}
