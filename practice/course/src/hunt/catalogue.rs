//! The catalog of bug hunts.

use std::sync::LazyLock;

use kvorum::base::hash::hash64;
use kvorum::base::mutant::Mutant;
use kvorum::node::ReplicationMode;
use serde::de::Error as _;
use serde::{Deserialize, Deserializer};

/// The name of the folder that holds the learner's bug hunt scripts.
pub const HUNTS: &str = "kvorum-hunts";

/// The path of each hunt's file in `lessons/`. A hunt's number is its 1-based position in this list. The number is
/// part of the learner's file name, so a new hunt goes at the end.
const PATHS: [&str; 14] = [
    "05-lsm-tree/hunts/morning-after.toml",
    "02-consistent-hashing/hunts/one-of-five.toml",
    "04-consistency/hunts/just-saved.toml",
    "07-conflicts/hunts/old-address.toml",
    "03-replication/hunts/confirmed.toml",
    "06-gossip/hunts/new-cable.toml",
    "08-anti-entropy/hunts/forgotten.toml",
    "08-anti-entropy/hunts/new-disk.toml",
    "09-expiry/hunts/seat-twelve.toml",
    "02-consistent-hashing/hunts/fourth-machine.toml",
    "03-replication/hunts/back-online.toml",
    "04-consistency/hunts/blocked-card.toml",
    "10-mock-interview/hunts/half-a-transfer.toml",
    "10-mock-interview/hunts/wrong-city.toml",
];

/// A bug hunt, as defined in its TOML file.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Hunt {
    /// The hunt's 1-based position in the list of hunts.
    #[serde(skip)]
    pub number: usize,
    /// The hunt's name in the progress database, on the command line and in the learner's file name. It must never
    /// change.
    pub id: String,
    /// The title shown to the learner.
    pub title: String,
    /// The number of the lesson that the hunt belongs to.
    pub lesson: u8,
    /// The difficulty, from 1 (easiest) to 5 (hardest).
    pub difficulty: u8,
    /// The typical time to solve it, in minutes.
    pub minutes: u32,
    /// The bug that is injected into the cluster.
    #[serde(deserialize_with = "deserialize_mutant")]
    pub mutant: Mutant,
    /// The incident report that an on-call engineer would receive. It must not name the mechanism.
    pub symptom: String,
    /// The starter script, which runs without revealing the bug.
    pub first: String,
    /// Three increasingly specific hints: where to look, what to do, and almost how to do it.
    pub hints: [String; 3],
    /// A script that reproduces the bug.
    pub solution: String,
    /// The script of an incident in which the bug caused damage.
    pub incident: String,
    /// The correct root cause, as shown in the multiple-choice question.
    pub cause: String,
    /// Three plausible but incorrect root causes.
    pub wrong: [Wrong; 3],
    /// An explanation of the bug.
    pub bug: String,
    /// A similar bug that occurred in a real database.
    pub seen: String,
    /// The citation for the real-world bug in `seen`.
    pub source: String,
    /// A related interview question, with its answer.
    pub asked: String,
}

/// A plausible but incorrect root cause.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Wrong {
    /// The incorrect root cause, as shown in the multiple-choice question.
    pub cause: String,
    /// The evidence that rules out this cause.
    pub but: String,
}

fn deserialize_mutant<'de, D: Deserializer<'de>>(name: D) -> Result<Mutant, D::Error> {
    String::deserialize(name)?.parse().map_err(D::Error::custom)
}

impl Hunt {
    /// Returns the hunt's item id in the progress database, where it is stored as an exercise.
    #[must_use]
    pub fn item_id(&self) -> String {
        format!("hunt-{}", self.id)
    }

    /// Returns the file name of the learner's script.
    #[must_use]
    pub fn file(&self) -> String {
        format!("{}-{}.kv", self.number, self.id)
    }

    /// Returns the replication mode of the cluster in the incident report.
    #[must_use]
    pub fn mode(&self) -> ReplicationMode {
        let is_set = |mode: &ReplicationMode| self.first.contains(&format!(" mode={mode}"));
        let modes = [ReplicationMode::Raft, ReplicationMode::Primary];
        let mode = modes.into_iter().find(is_set);
        mode.unwrap_or(ReplicationMode::Leaderless)
    }

    /// Returns a hash of the incident report, which identifies the revision that a learner worked on.
    #[must_use]
    pub fn revision(&self) -> String {
        format!("{:016x}", hash64(self.symptom.as_bytes()))
    }

    /// Returns the candidate root causes, each with the evidence against it. The correct cause has `None`.
    #[must_use]
    pub fn causes(&self) -> Vec<(&str, Option<&str>)> {
        let wrong = self.wrong.iter();
        let mut causes: Vec<_> = wrong
            .map(|wrong| (wrong.cause.as_str(), Some(wrong.but.as_str())))
            .collect();
        let place = (hash64(self.id.as_bytes()) % (causes.len() as u64 + 1)) as usize;
        causes.insert(place, (&self.cause, None));
        causes
    }
}

/// Returns all hunts: the leaderless ones, the Raft ones and then the staff-level ones, each easiest first.
///
/// # Panics
/// Panics if an embedded hunt file is invalid, which the tests rule out.
#[must_use]
pub fn hunts() -> &'static [Hunt] {
    static ALL: LazyLock<Vec<Hunt>> = LazyLock::new(|| {
        let read = |(number, path): (usize, &str)| {
            let text = kvorum_data_files::text(&format!("lessons/{path}"));
            let hunt: Hunt = toml::from_str(text).unwrap_or_else(|wrong| panic!("{path}: {wrong}"));
            Hunt { number, ..hunt }
        };
        (1..).zip(PATHS).map(read).collect()
    });
    &ALL
}

/// Finds a hunt by its number or id.
#[must_use]
pub fn find(name: &str) -> Option<&'static Hunt> {
    let mut all = hunts().iter();
    all.find(|hunt| hunt.number.to_string() == name || hunt.id == name)
}

/// Returns a Markdown table of a lesson's hunts with their difficulty, duration and start command, or `None` if the
/// lesson has no hunts.
#[must_use]
pub fn overview(lesson: u8) -> Option<String> {
    let rows: String = hunts()
        .iter()
        .filter(|hunt| hunt.lesson == lesson)
        .map(|hunt| {
            format!(
                "| **{}** {} | {} of 5 | {} min | `kvorum hunt start {}` |\n",
                hunt.number, hunt.title, hunt.difficulty, hunt.minutes, hunt.number
            )
        })
        .collect();
    (!rows.is_empty())
        .then(|| format!("| hunt | difficulty | time | start with |\n|---|---|---|---|\n{rows}"))
}
