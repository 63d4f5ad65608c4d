//! The types of `drills.toml`, which explains their fields.

use std::collections::BTreeMap;
use std::sync::LazyLock;

use kvorum_design::{PartSpec, find_part};
use kvorum_quiz::challenges::StoreBranch;
use serde::{Deserialize, Serialize};

pub(crate) static DRILLS: LazyLock<DrillFile> = LazyLock::new(|| {
    toml::from_str(kvorum_data_files::text("lessons/challenges/drills.toml"))
        .expect("drills.toml must be valid")
});

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct DrillFile {
    pub(super) needs: BTreeMap<String, Need>,
    pub(super) briefs: Vec<Brief>,
}

#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Need {
    pub(super) lesson: u8,
    pub(super) branch: Option<StoreBranch>,
    pub(super) goals: Vec<Vec<String>>,
    pub(super) tuning: Option<String>,
    pub(super) decision: Option<String>,
}

impl Need {
    /// Returns the model's parts, each after the ID of a goal that it serves.
    pub(super) fn parts(&self) -> impl Iterator<Item = (&str, &'static PartSpec)> {
        let part = |name: &String| find_part(name).expect("drills.toml must name only parts");
        self.goals
            .iter()
            .flat_map(move |row| row[1..].iter().map(move |it| (row[0].as_str(), part(it))))
    }
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Brief {
    pub(super) id: String,
    pub(super) lesson: u8,
    /// Whether it has only what the two-hour path teaches. Other learners get it only by name.
    #[serde(default)]
    pub(super) is_short: bool,
    pub(super) title: String,
    pub(super) story: String,
    pub(super) needs: Vec<(String, String)>,
}

/// What a learner should remember about a part.
#[derive(Clone, Debug, Serialize)]
pub struct PartNote {
    pub name: &'static str,
    pub title: &'static str,
    /// What happens without it.
    pub failure: &'static str,
    pub purpose: &'static str,
    pub price: &'static str,
    /// The lesson step that teaches it.
    pub href: &'static str,
}

impl PartNote {
    /// Returns `None` for a built-in part, which nobody can forget.
    pub(super) fn find(name: &str) -> Option<Self> {
        let part = find_part(name)?;
        Some(Self {
            name: &part.name,
            title: &part.title,
            failure: part.failure.as_ref()?,
            purpose: &part.purpose,
            price: &part.price,
            href: &part.lesson,
        })
    }

    pub(super) fn lesson(&self) -> u8 {
        self.href[..2]
            .parse()
            .expect("a lesson's file starts with its number")
    }
}
