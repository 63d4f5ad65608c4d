//! The entries of a list that don't run as they are written. `[[ideas]]` in `parts.toml` says what runs for each, and
//! which checks it could affect. The judge applies that to its verdicts.

use core::cmp::Reverse;

use serde::Deserialize;

use super::list::PartList;
use super::table::{PartSpec, SoundIdea, named_parts, quote_choices};
use super::wording::suggest_wordings;
use crate::graph::{DesignGraph, GraphBox};

/// What the result of a check depends on.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum CheckSubject {
    Persistence,
    Memory,
    Space,
    Placement,
    Replication,
    Consistency,
    Sessions,
    Conflicts,
    Retries,
    Services,
    Load,
}

impl CheckSubject {
    const ALL: &[Self] = &[
        Self::Persistence,
        Self::Memory,
        Self::Space,
        Self::Placement,
        Self::Replication,
        Self::Consistency,
        Self::Conflicts,
        Self::Retries,
        Self::Services,
        Self::Load,
    ];
}

/// An entry of a store's list that runs as something else, or not at all.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct UnrunPart {
    /// The entry, as it is written.
    pub entry: String,
    /// The name of its equivalent, such as `Raft`.
    pub runs_as: Option<&'static str>,
    /// Why it doesn't run, and what the user can do about that.
    pub reason: String,
    /// The checks whose result it could change either way.
    pub affects: &'static [CheckSubject],
    /// The checks that it could only turn from a failure into a pass.
    pub could_help: &'static [CheckSubject],
    /// The IDs of the figures that describe only its equivalent.
    pub hidden_figures: &'static [String],
}

impl UnrunPart {
    /// Returns whether the store that runs without this entry is another one than the user meant.
    #[must_use]
    pub fn changes_the_store(&self) -> bool {
        self.runs_as.is_none() && !self.affects.is_empty()
    }

    /// Says what the runs of a store do with the entry.
    #[must_use]
    pub fn note(&self, store: &str) -> String {
        let Self { entry, reason, .. } = self;
        let effect = match (self.runs_as, self.affects, self.could_help) {
            (Some(name), ..) => {
                return format!("In {store}, '{entry:.60}' runs as {name}. {reason}");
            }
            (_, [], []) => "",
            (_, [], _) => " A failure that it could prevent counts as not tested.",
            _ => " The checks that it could affect are not tested.",
        };
        format!("The runs of {store} leave out '{entry:.60}'. {reason}{effect}")
    }
}

/// An entry that names an idea, or nothing that Kvorum knows.
#[derive(Clone, Debug, Default, PartialEq)]
pub(super) struct OtherEntry {
    pub(super) text: String,
    pub(super) idea: Option<&'static SoundIdea>,
    /// The parts that are in the list because of this entry.
    pub(super) parts: Vec<&'static PartSpec>,
    /// The parts that its other words name, which may be about something else, as in "cache with TTLs".
    pub(super) mentioned: Vec<&'static PartSpec>,
    /// The listed part that rules out the idea's own parts.
    pub(super) obstacle: Option<&'static PartSpec>,
}

impl OtherEntry {
    /// Returns whether two entries name the same idea, or have the same unknown words.
    pub(super) fn is_same_as(&self, other: &Self) -> bool {
        self.idea == other.idea
            && (self.idea.is_some() || self.text.eq_ignore_ascii_case(&other.text))
    }

    /// Returns the part or setting that already does the idea's job, if the store has one.
    pub(super) fn find_cover(&self, list: &PartList) -> Option<&'static String> {
        let idea = self
            .idea
            .filter(|_| self.find_doubtful_mention(list).is_none())?;
        let part = list.find_running(&idea.unless).map(|it| &it.name);
        part.or(idea.unless.iter().find(|it| list.given.contains(it)))
    }

    fn find_doubtful_mention(&self, list: &PartList) -> Option<&'static PartSpec> {
        let mut mentioned = self.mentioned.iter().copied();
        mentioned.find(|it| !it.is_built_in && !list.parts.contains(it))
    }

    fn describe(&self, list: &PartList) -> UnrunPart {
        let unclear = |reason| UnrunPart {
            entry: self.text.clone(),
            reason,
            affects: CheckSubject::ALL,
            ..UnrunPart::default()
        };
        let Some(idea) = self.idea else {
            return unclear(format!(
                "Kvorum has no part with that name. {}",
                suggest_wordings(&self.text)
            ));
        };
        if let Some(part) = self.find_doubtful_mention(list) {
            return unclear(format!(
                "{} If the store itself has the part '{}', list that separately.",
                idea.note, part.name
            ));
        }
        let reason = match (self.obstacle, &named_parts(&idea.nearest)[..]) {
            (Some(other), _) => format!(
                "Kvorum can't run it beside the part '{}', so keep the one that you mean.",
                other.name
            ),
            (_, []) => idea.note.clone(),
            (_, parts) => format!(
                "{} The nearest part is {}.",
                idea.note,
                quote_choices(parts)
            ),
        };
        UnrunPart {
            entry: self.text.clone(),
            runs_as: idea.runs_as.as_deref().filter(|_| self.obstacle.is_none()),
            reason,
            affects: &idea.affects,
            could_help: &idea.could_help,
            hidden_figures: &idea.hides,
        }
    }
}

impl PartList {
    /// Returns the entries that aren't parts, and the parts that leave in doubt which store the user means.
    pub(super) fn unrun_parts(&self) -> Vec<UnrunPart> {
        let stopped = self.parts.iter().filter_map(|part| {
            let rule = self.doubtful_rule(part)?;
            Some(UnrunPart {
                entry: part.name.clone(),
                reason: format!(
                    "{} Keep either it or '{}'.",
                    rule.why,
                    self.find_running(&rule.parts)?.name
                ),
                affects: &rule.affects,
                ..UnrunPart::default()
            })
        });
        let others = self.others.iter().filter_map(|it| {
            if it.find_cover(self).is_none() {
                return Some(it.describe(self));
            }
            let remainder = it.idea?.remainder.as_ref()?;
            Some(UnrunPart {
                entry: it.text.clone(),
                reason: remainder.note.clone(),
                could_help: &remainder.could_help,
                ..UnrunPart::default()
            })
        });
        let mut all = Vec::from_iter(stopped.chain(others));
        // The entries that leave the most checks untested come first.
        all.sort_by_key(|it| Reverse(it.changes_the_store().then_some(it.affects.len())));
        all
    }
}

/// Returns the parts that run in place of a wording such as "Multi-Paxos", and the sentence that says why.
#[must_use]
pub fn find_equivalent(wording: &str) -> Option<(Vec<&'static PartSpec>, &'static str)> {
    let idea = PartList::parse(wording).ok()?.others.first()?.idea?;
    idea.runs_as.as_ref()?;
    Some((named_parts(&idea.parts), &idea.note))
}

impl DesignGraph {
    /// Returns whether some store runs without an entry that would make it another store.
    #[must_use]
    pub fn runs_another_store(&self) -> bool {
        let mut entries = self.boxes.iter().flat_map(|it| &it.unrun);
        entries.any(UnrunPart::changes_the_store)
    }

    /// Returns a note on each entry of a store's list that doesn't run as it is written.
    #[must_use]
    pub fn unrun_notes(&self) -> Vec<String> {
        let notes = self
            .boxes
            .iter()
            .flat_map(|each| each.unrun.iter().map(|it| it.note(each.name())));
        // One entry, such as "backoff with jitter", can name an idea twice.
        let mut notes = Vec::from_iter(notes);
        notes.dedup();
        notes.extend(
            self.boxes
                .iter()
                .filter_map(|it| describe_lack_of_replicas(self, it)),
        );
        notes
    }
}

/// Names the listed parts that do nothing because the store has one copy, which its author may not expect.
fn describe_lack_of_replicas(graph: &DesignGraph, store: &GraphBox) -> Option<String> {
    store.as_store().filter(|it| it.replication == 1)?;
    let drawn = graph.drawing.boxes.iter().find(|it| it.id == store.id)?;
    let listed = PartList::parse(drawn.settings.get("parts")?).ok()?;
    let needs_replicas = |part: &&&PartSpec| {
        let mut needs = part.needs.iter().filter(|it| !it.still_runs);
        needs.any(|need| need.parts.iter().any(|it| it == "replication"))
    };
    let idle = listed.parts.iter().filter(needs_replicas);
    let titles = Vec::from_iter(idle.map(|it| it.title.as_str()));
    (!titles.is_empty()).then(|| {
        format!(
            "Each key in {} has only one copy, so these parts don't run, and no result is about them: {}. To replicate, add \"3 replicas\" to the parts.",
            store.name(),
            titles.join(", ")
        )
    })
}
