//! Reads `moved.toml`, which says where the lessons' renamed and merged sections are today.

use std::collections::BTreeMap;
use std::sync::LazyLock;

use serde::Deserialize;

/// A section that a release had under another heading or in another lesson.
#[derive(Debug)]
pub struct MovedSection {
    /// The old anchor, such as `03-replication#raft-snapshots`.
    pub from: String,
    /// The anchor of the section that has its content today.
    pub to: String,
    /// Whether the section was a deep dive, and so had a page of its own.
    pub had_page: bool,
}

#[derive(Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
struct LessonMoves {
    sections: BTreeMap<String, String>,
    deep_dives: BTreeMap<String, String>,
    steps: BTreeMap<String, String>,
}

static LESSONS: LazyLock<BTreeMap<String, LessonMoves>> = LazyLock::new(|| {
    toml::from_str(kvorum_data_files::text("lessons/moved.toml")).expect("a test reads moved.toml")
});

static MOVED: LazyLock<Vec<MovedSection>> = LazyLock::new(|| {
    let mut moved = Vec::new();
    for (folder, moves) in LESSONS.iter() {
        for (table, had_page) in [(&moves.sections, false), (&moves.deep_dives, true)] {
            moved.extend(table.iter().map(|(heading, to)| MovedSection {
                from: format!("{folder}#{heading}"),
                to: to.clone(),
                had_page,
            }));
        }
    }
    moved
});

/// Returns every section that has moved.
#[must_use]
pub fn moved_sections() -> &'static [MovedSection] {
    &MOVED
}

/// Returns today's anchor for the section that `anchor` named. An anchor that never moved is returned unchanged.
#[must_use]
pub fn current_anchor(anchor: &str) -> &str {
    let moved = moved_sections().iter().find(|moved| moved.from == anchor);
    moved.map_or(anchor, |moved| &moved.to)
}

/// Maps each step that has left a lesson's units to the step at which a place that was saved there now resumes.
#[must_use]
pub fn moved_steps(folder: &str) -> BTreeMap<&'static str, &'static str> {
    let steps = LESSONS.get(folder).into_iter().flat_map(|it| &it.steps);
    steps
        .map(|(old, new)| (old.as_str(), new.as_str()))
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::place::find_current_section;

    #[test]
    fn every_move_leads_from_a_heading_that_is_gone_to_one_that_exists() {
        assert!(!moved_sections().is_empty());
        for MovedSection { from, to, .. } in moved_sections() {
            assert!(find_current_section(to).is_some(), "{from}: no {to}");
            // A deep dive that became a step keeps its anchor and loses only its page.
            assert!(from == to || find_current_section(from).is_none(), "{from}");
        }
    }
}
