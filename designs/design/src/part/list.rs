//! A list of parts, and the rules between its members.

use super::table::{PartRule, PartSpec, named_parts, part_table, quote_choices};
use super::unrun::OtherEntry;
use super::wording::{Meaning, NUMBER_MARK, find_meanings};
use crate::drawing::{DesignDrawing, WrittenSettings};
use crate::graph::GraphOperation;
use crate::options::OperationEffect;

/// The most entries of one list that Kvorum doesn't know. Each needs a search for the nearest names.
const UNKNOWN_ENTRIES_MAX: usize = 32;

/// A part of one store.
#[derive(Clone, Debug, PartialEq)]
pub struct ListedPart {
    pub part: &'static PartSpec,
    /// Why the part has nothing to do in this store.
    pub idle: Option<String>,
    /// The entry, such as `Multi-Paxos`, for which the part runs, if the list doesn't name the part itself.
    pub stands_in_for: Option<String>,
}

/// What a design's operations write, which decides the CRDT that fits.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub(super) enum StoredData {
    /// Sets, or anything, if the design doesn't name its operations.
    #[default]
    Sets,
    Counts,
    PlainValues,
}

impl StoredData {
    pub(super) fn of(drawing: &DesignDrawing) -> Self {
        let all = drawing.read_operations().unwrap_or_default();
        if all.iter().any(|it| it.effect == OperationEffect::Count) {
            Self::Counts
        } else if drawing.operations.is_empty() || all.iter().any(GraphOperation::accumulates) {
            Self::Sets
        } else {
            Self::PlainValues
        }
    }
}

#[derive(Clone, Debug, Default)]
pub(super) struct PartList {
    /// The parts, in the table's order.
    pub(super) parts: Vec<&'static PartSpec>,
    /// Those of the parts that only the `others` bring.
    pub(super) stand_ins: Vec<&'static PartSpec>,
    /// Those of the parts that an entry names directly, and not as one of a bundle.
    pub(super) named: Vec<&'static PartSpec>,
    /// The parts that the store's settings have taken out of the list.
    pub(super) turned_off: Vec<&'static PartSpec>,
    /// The entries that name no part.
    pub(super) others: Vec<OtherEntry>,
    /// The names of the store's written settings, and `regions` if the design has some.
    pub(super) given: Vec<String>,
    /// The settings that wordings such as "tiered compaction" stand for.
    pub(super) implied: WrittenSettings,
    pub(super) data: StoredData,
}

/// Splits the text of the setting `parts` into its entries.
pub(crate) fn split_list(text: &str) -> impl Iterator<Item = &str> {
    text.split(',').map(str::trim).filter(|it| !it.is_empty())
}

impl PartList {
    pub(super) fn parse(text: &str) -> Result<Self, String> {
        Self::parse_beside(text, &[])
    }

    /// Parses wordings for a store that already has the parts in `present`.
    pub(super) fn parse_beside(text: &str, present: &[&'static PartSpec]) -> Result<Self, String> {
        let (mut list, mut unsettled) = (Self::default(), Vec::new());
        for entry in split_list(text) {
            let meanings = list.take_other_entries(entry);
            for meaning in meanings {
                match meaning {
                    Meaning::Part(part) => list.insert_named(part),
                    Meaning::Bundle(bundle, number) => {
                        for part in named_parts(&bundle.parts) {
                            // Only a variant has no title, and it is another wording of its parts.
                            match bundle.title.is_empty() {
                                true => list.insert_named(part),
                                false => list.insert(part),
                            }
                        }
                        let number = number.unwrap_or_default().to_string();
                        for (name, value) in &bundle.sets {
                            list.implied
                                .insert(name.clone(), value.replace(NUMBER_MARK, &number));
                        }
                    }
                    Meaning::Loose(_) | Meaning::Vague(_) => unsettled.push(meaning),
                    Meaning::Idea(_) => {}
                }
            }
        }
        if list.others.iter().filter(|it| it.idea.is_none()).count() > UNKNOWN_ENTRIES_MAX {
            return Err(format!(
                "a list can have {UNKNOWN_ENTRIES_MAX} entries that aren't known parts; name one part in each entry"
            ));
        }
        // A wording such as "read index" takes out a part that only a bundle brought.
        list.parts.retain(|part| {
            let mut bare = part.bare.iter();
            let is_off =
                bare.len() > 0 && bare.all(|(name, it)| list.implied.get(name) == Some(it));
            !is_off || list.named.contains(part)
        });
        list.insert_stand_ins();
        let find_meant = |part: &'static PartSpec, known: &[&'static PartSpec]| {
            let mut known = known.iter().copied();
            known
                .find(|it| *it == part || part.alternative_reason(it).is_some())
                .unwrap_or(part)
        };
        let certain = list.parts.clone();
        for meaning in &unsettled {
            if let Meaning::Loose(part) = *meaning {
                list.insert_named(find_meant(part, &certain));
            }
        }
        for meaning in unsettled {
            if let Meaning::Vague(part) = meaning {
                list.insert_named(find_meant(part, &[&list.parts[..], present].concat()));
            }
        }
        for entry in &mut list.others {
            entry.parts.retain(|it| list.parts.contains(it));
        }
        Ok(list)
    }

    /// Records an entry that is unknown or names ideas. Returns those of its meanings that add parts.
    fn take_other_entries(&mut self, entry: &str) -> Vec<Meaning> {
        let mut other = OtherEntry {
            text: entry.replace(char::is_control, " "),
            ..OtherEntry::default()
        };
        let Some(mut meanings) = find_meanings(entry) else {
            self.others.push(other);
            return Vec::new();
        };
        let lowercase = entry.to_lowercase();
        for idea in &part_table().ideas {
            if !idea.qualifiers.iter().any(|it| lowercase.contains(it)) {
                continue;
            }
            let own = named_parts(&idea.parts);
            let mut named = meanings.iter().filter(|it| !matches!(it, Meaning::Idea(_)));
            if named.any(|it| it.parts().contains(&own[0])) {
                meanings.retain(|it| it.parts() != own);
                meanings.push(Meaning::Idea(idea));
            }
        }
        let ideas = Vec::from_iter(meanings.iter().filter_map(|it| match *it {
            Meaning::Idea(idea) => Some(idea),
            _ => None,
        }));
        meanings.retain(|it| !matches!(it, Meaning::Idea(_)));
        // "Paxos with leases" is about the store, but "cache with TTLs" is about the cache.
        if ideas.iter().all(|it| !it.parts.is_empty()) {
            other.parts = meanings.iter().flat_map(|it| it.parts()).collect();
        } else {
            let certain = meanings
                .drain(..)
                .filter(|it| !matches!(it, Meaning::Vague(_)));
            other.mentioned = certain.flat_map(Meaning::parts).collect();
        }
        self.others.extend(ideas.into_iter().map(|it| OtherEntry {
            idea: Some(it),
            ..other.clone()
        }));
        meanings
    }

    /// Adds the parts that run for each idea, unless a listed part rules them out.
    fn insert_stand_ins(&mut self) {
        let mut others = core::mem::take(&mut self.others);
        for entry in &mut others {
            let parts = entry.idea.map_or(Vec::new(), |it| named_parts(&it.parts));
            let new = Vec::from_iter(parts.iter().copied().filter(|it| !self.parts.contains(it)));
            entry.obstacle = self.parts.iter().copied().find(|&listed| {
                new.iter().any(|&it| {
                    it.alternative_reason(listed)
                        .or(listed.exclusion_reason(it))
                        .is_some()
                })
            });
            if entry.obstacle.is_none() {
                new.iter().for_each(|it| self.insert(it));
                self.stand_ins.extend(new);
                entry.parts.extend(parts);
            }
        }
        self.others = others;
    }

    fn insert_named(&mut self, part: &'static PartSpec) {
        self.insert(part);
        self.named.push(part);
    }

    pub(super) fn insert(&mut self, part: &'static PartSpec) {
        let all = part_table().parts.iter();
        self.parts = all
            .filter(|it| *it == part || self.parts.contains(it))
            .collect();
    }

    pub(super) fn to_text(&self) -> String {
        let own = self
            .parts
            .iter()
            .filter(|it| self.entry_behind(it).is_none());
        let others = self.others.iter().map(|it| it.text.as_str());
        let mut entries = Vec::from_iter(own.map(|it| it.name.as_str()).chain(others));
        entries.dedup();
        entries.join(", ")
    }

    /// Returns the entry for which a part runs, if the list doesn't name the part itself.
    pub(super) fn entry_behind(&self, part: &'static PartSpec) -> Option<&OtherEntry> {
        let entry = self.others.iter().find(|it| it.parts.contains(&part));
        entry.filter(|_| self.stand_ins.contains(&part))
    }

    /// Returns a listed part that rules out `part`, with the reason.
    pub(super) fn find_obstacle(
        &self,
        part: &'static PartSpec,
    ) -> Option<(&'static PartSpec, &'static str)> {
        let reason = |other| {
            part.exclusion_reason(other)
                .or(part.alternative_reason(other))
        };
        self.parts.iter().find_map(|&it| Some((it, reason(it)?)))
    }

    /// Rejects two alternatives of which neither gives way, and any of the `new` parts that a listed one excludes.
    pub(super) fn check_exclusions(&self, new: &[&'static PartSpec]) -> Result<(), String> {
        for &part in &self.parts {
            for &other in &self.parts {
                let excluded = part.exclusion_reason(other).filter(|_| new.contains(&part));
                let rival = part
                    .alternative_reason(other)
                    .filter(|_| !part.tolerates(other));
                if let Some(why) = excluded.or(rival) {
                    return Err(format!(
                        "a store can't have both '{}' and '{}'. {why} Choose one of the two",
                        part.name, other.name
                    ));
                }
            }
        }
        Ok(())
    }

    /// Returns the first of these parts that is listed and runs.
    pub(super) fn find_running(&self, names: &[String]) -> Option<&'static PartSpec> {
        let mut parts = self.parts.iter().copied();
        parts.find(|it| names.contains(&it.name) && self.can_run(it))
    }

    /// Returns a part that a listed one would bring, as Raft brings replication, if the list lacks it.
    pub(super) fn find_missing_need(&self) -> Option<&'static PartSpec> {
        let mut needs = self.parts.iter().flat_map(|it| &it.needs);
        let need = needs.find(|it| it.still_runs && self.find_running(&it.parts).is_none())?;
        Some(named_parts(&need.parts)[0])
    }

    /// Returns the rules that leave a part with nothing to do.
    fn idling_rules(&self, part: &'static PartSpec) -> impl Iterator<Item = &'static PartRule> {
        let is_met = |rule: &PartRule| self.find_running(&rule.parts).is_some();
        let masking = part.excludes.iter().chain(&part.idle_with);
        let masked = masking.filter(move |it| is_met(it));
        masked.chain(part.needs.iter().filter(move |it| !is_met(it)))
    }

    /// Returns the rule that stops a part, if the store that the user means may be one in which it runs.
    pub(super) fn doubtful_rule(&self, part: &'static PartSpec) -> Option<&'static PartRule> {
        self.idling_rules(part).find(|it| !it.affects.is_empty())
    }

    fn unfit_data_reason(&self, part: &'static PartSpec) -> Option<&'static String> {
        let reason = part.idle_for_plain_values.as_ref();
        reason.filter(|_| self.data == StoredData::PlainValues)
    }

    pub(super) fn can_run(&self, part: &'static PartSpec) -> bool {
        self.unfit_data_reason(part).is_none() && self.idling_rules(part).all(|it| it.still_runs)
    }

    pub(super) fn idle_reason(&self, part: &'static PartSpec) -> Option<&'static String> {
        let rule = self.idling_rules(part).next();
        rule.map(|it| &it.why).or(self.unfit_data_reason(part))
    }

    /// Returns a note on each entry that doesn't run as it is written.
    pub(super) fn notes(&self, store: &str) -> Vec<String> {
        let idle = self.parts.iter().filter_map(|part| {
            let why = self
                .idle_reason(part)
                .filter(|_| self.doubtful_rule(part).is_none())?;
            Some(format!(
                "The part '{}' has nothing to do in {store}. {why}",
                part.name
            ))
        });
        let off = self
            .turned_off
            .iter()
            .map(|it| format!("The settings of {store} turn off its part '{}'.", it.name));
        let unrun = self.unrun_parts().into_iter().map(|it| it.note(store));
        let covered = self.others.iter().filter_map(|it| {
            Some(format!(
                "In {store}, '{:.60}' needs no part of its own, because '{}' does that job.",
                it.text,
                it.find_cover(self)?
            ))
        });
        unrun.chain(off).chain(idle).chain(covered).collect()
    }

    /// Returns a value for every setting that parts decide.
    pub(super) fn to_settings(&self) -> WrittenSettings {
        let running = Vec::from_iter(self.parts.iter().filter(|it| self.can_run(it)));
        let mut settings = part_table().bare.clone();
        settings.extend(running.iter().flat_map(|it| it.fallback.clone()));
        for part in &running {
            settings.extend(part.sets.clone());
            let beside = running.iter().filter_map(|it| part.sets_with.get(&it.name));
            settings.extend(beside.flat_map(Clone::clone));
            if self.data == StoredData::Counts {
                settings.extend(part.sets_for_counts.clone());
            }
        }
        settings
    }

    /// Returns whether a setting tunes only listed parts that don't run. It applies again once they do.
    pub(super) fn is_dormant(&self, name: &String) -> bool {
        let is_tuned = self
            .parts
            .iter()
            .any(|it| it.settings.contains(name) && it.sets.contains_key(name));
        // Last write wins is built in, so some part always uses the conflict policy.
        is_tuned
            && name != "conflict"
            && !self
                .parts
                .iter()
                .any(|it| it.sets.contains_key(name) && self.can_run(it))
    }

    /// Says why a setting has no effect with these parts, as in "needs the part 'raft'".
    pub(super) fn out_of_scope_reason(&self, name: &String) -> Option<String> {
        let mut scopes = part_table()
            .scopes
            .iter()
            .filter(|it| it.settings.contains(name));
        scopes.find_map(|scope| match self.find_running(&scope.without) {
            Some(part) => Some(format!("doesn't apply with the part '{}'", part.name)),
            None => {
                (!scope.with.is_empty() && self.find_running(&scope.with).is_none()).then(|| {
                    format!(
                        "needs the part {}",
                        quote_choices(&named_parts(&scope.with))
                    )
                })
            }
        })
    }
}
