//! Asks how each store with values replicates, how many copies it keeps, and how many of them a request waits for.

use std::collections::BTreeSet;

use kvorum_design::{
    AUTO_NODES, BoxIndex, GraphBox, ManagedStore, PARTS_SETTING, SettingsByName, StoreArchitecture,
    WrittenSettings, capitalize,
};
use kvorum_design_check::running_value;

use super::draft::ReviewDraft;
use super::holders::{OTHER_DATA, VALUES};
use super::literals::{ARCHITECTURE, READ, REPLICATION, WRITE, stated_values};
use super::records::{AnswerChoice, AnswerField};
use super::shapes::PathShape;
use super::subject::{ReviewSubject, box_name, one_setting};

const ARCHITECTURES: [[&str; 2]; 3] = [
    [
        "primary",
        "By a primary, which streams its writes to the replicas",
    ],
    ["raft", "By consensus, such as Raft or Paxos"],
    ["leaderless", "Without a leader, by quorums as in Dynamo"],
];
/// The most copies to offer, unless the drawing or an answer has more.
const OFFERED_COPIES_MAX: usize = 5;
/// A larger count in a label isn't offered, because no leaderless store runs with it.
const STATED_COPIES_MAX: usize = 9;

/// The fields of the three questions.
#[derive(Default)]
pub(super) struct ReplicaFields {
    pub(super) architectures: Vec<AnswerField>,
    pub(super) copies: Vec<AnswerField>,
    pub(super) quorums: Vec<AnswerField>,
}

/// What is known about one store before the questions.
struct DrawnStore<'a> {
    each: &'a GraphBox,
    /// The labels of its boxes, their groups and their arrows.
    labels: Vec<String>,
    answered: WrittenSettings,
}

/// Returns whether the drawing leaves open how a box replicates. Any other kind of store settles that.
pub(super) fn has_open_replication(each: &GraphBox) -> bool {
    each.preset.name == "store"
        && !each.is_open()
        && each.managed_product().is_none()
        && each.as_store().is_some_and(|it| it.replication > 1)
}

fn counts_up_to(last: usize) -> Vec<AnswerChoice> {
    let counts = (1..=last).map(|it| it.to_string());
    counts.map(|it| AnswerChoice::new(&it, &it)).collect()
}

/// Returns the number of replicas that a level such as "quorum" stands for, or else the level itself.
fn count_replicas(level: String, copies: Option<usize>) -> String {
    match (level.to_lowercase().as_str(), copies) {
        ("one", _) => "1".to_owned(),
        ("quorum", Some(copies)) => (copies / 2 + 1).to_string(),
        ("all", Some(copies)) => copies.to_string(),
        _ => level,
    }
}

impl DrawnStore<'_> {
    /// Asks for one setting. It is prefilled only if all of the labels that state it agree on one of the choices.
    fn ask(
        &self,
        setting: &str,
        label: &str,
        choices: Vec<AnswerChoice>,
        copies: Option<usize>,
    ) -> AnswerField {
        let (name, answer) = (
            format!("{}.{setting}", self.each.id),
            self.answered.get(setting),
        );
        let label = format!("{}{label}", capitalize(&box_name(self.each)));
        let mut field = AnswerField::required(&name, &label, answer, choices);
        let mut values = BTreeSet::new();
        for label in &self.labels {
            let stated = stated_values(label, setting);
            if !stated.is_empty() && !field.quotes.contains(label) {
                field.quotes.push(label.clone());
            }
            values.extend(stated.into_iter().map(|it| count_replicas(it, copies)));
        }
        let mut choices = field.choices.iter();
        if let Some(choice) = choices.find(|it| values.len() == 1 && values.contains(&it.value))
            && answer.is_none()
        {
            (field.value, field.text) = (choice.value.clone(), choice.label.clone());
        }
        field
    }

    fn add_fields(&self, fields: &mut ReplicaFields) {
        let architecture = self.ask(ARCHITECTURE, "", AnswerChoice::list(&ARCHITECTURES), None);
        let stated = (self.labels.iter()).flat_map(|it| stated_values(it, REPLICATION));
        let counts = stated.chain(self.answered.get(REPLICATION).cloned());
        let most = counts
            .filter_map(|it| it.parse().ok())
            .filter(|it| *it <= STATED_COPIES_MAX)
            .fold(OFFERED_COPIES_MAX, usize::max);
        let replication = self.ask(REPLICATION, "", counts_up_to(most), None);
        let copies = replication.value.parse::<usize>().ok();
        let levels = match architecture.value.to_lowercase() {
            _ if copies == Some(1) => &[][..],
            it if it == StoreArchitecture::Raft.word() => &[],
            it if it == StoreArchitecture::Primary.word() => {
                &[[WRITE, ", for a write (W, including the primary)"]]
            }
            _ => &[[WRITE, ", for a write (W)"], [READ, ", for a read (R)"]],
        };
        for [setting, label] in levels {
            let choices = counts_up_to(copies.unwrap_or(most).min(most));
            fields
                .quorums
                .push(self.ask(setting, label, choices, copies));
        }
        let is_single = replication.is_stated && copies == Some(1);
        (fields.architectures).extend(Some(architecture).filter(|it| it.is_stated || !is_single));
        fields.copies.push(replication);
    }
}

impl ReviewSubject<'_> {
    /// Returns the design with the answers about a store, which overrule the count of its drawn nodes.
    fn with_answers(&self, index: BoxIndex, given: &WrittenSettings) -> Result<Self, String> {
        self.with_settings(index, given, true).or_else(|message| {
            let mut sized = given.clone();
            sized.set_default("nodes", AUTO_NODES);
            self.with_settings(index, &sized, true).or(Err(message))
        })
    }
}

impl ReviewDraft<'_> {
    fn labels_of(&self, subject: &ReviewSubject<'_>, each: &GraphBox) -> Vec<String> {
        let boxes = Vec::from_iter(subject.members(each));
        let is_own = |id: &String| boxes.iter().any(|it| it.id == *id);
        let groups = self
            .groups()
            .iter()
            .filter(|it| it.boxes.iter().any(is_own));
        let arrows = subject.drawing.arrows.iter();
        let arrows = arrows.filter(|it| is_own(&it.from) || is_own(&it.to));
        (boxes.iter().map(|it| it.name()))
            .chain(groups.map(|it| it.title.as_str()))
            .chain(arrows.map(|it| it.settings.text("label")))
            .map(str::to_owned)
            .collect()
    }

    /// Asks whether a cache that is the whole design has replicas. If so, it runs as a store in memory.
    fn ask_cache_replicas(&mut self) -> Result<Option<AnswerField>, String> {
        let Ok(subject) = self.subject() else {
            return Ok(None);
        };
        let mut used = subject.used_boxes().into_iter();
        let Some(cache) = used.find(|&it| PathShape::OnlyCache.fits(&subject.graph, it)) else {
            return Ok(None);
        };
        let each = &subject.graph.boxes[cache];
        let name = format!("{}.replicates", each.id);
        if !self.is_open(&name) && !self.is_open(VALUES) {
            return Ok(None);
        }
        let choices = AnswerChoice::list(&[
            ["no", "It keeps one copy of each key"],
            ["yes", "Each key has a primary and replicas"],
        ]);
        let answer = self.answers.remove(&name);
        match answer.as_deref() {
            None | Some("no") => {}
            Some("yes") => {
                let edits = subject.repair_shape(PathShape::OnlyCache, cache);
                let (drawing, store) = (edits.iter().map(|it| it.drawing()))
                    .find_map(|drawing| {
                        let graph = drawing.read().ok()?;
                        Some((drawing, graph.boxes[graph.main_store()?].id.clone()))
                    })
                    .ok_or(format!(
                        "{name}: this cache can't run with replicas; answer no"
                    ))?;
                self.document.drawing = drawing.clone();
                let primary = StoreArchitecture::Primary.word();
                (self.answers).set_default(&format!("{store}.{ARCHITECTURE}"), primary);
            }
            Some(other) => {
                return Err(format!("{name}: {other:?} is not an answer; use no or yes"));
            }
        }
        let label = capitalize(&box_name(each));
        Ok(Some(AnswerField::required(
            &name,
            &label,
            answer.as_ref(),
            choices,
        )))
    }

    /// Applies the answers now, because they decide where reads go.
    pub(super) fn ask_replicas(&mut self) -> Result<ReplicaFields, String> {
        let mut fields = ReplicaFields::default();
        if !self.is_undecided() {
            fields.architectures = self.confirm_architectures();
            return Ok(fields);
        }
        let cache = self.ask_cache_replicas()?;
        let Ok(mut subject) = self.subject() else {
            return Ok(fields);
        };
        for (index, each) in subject.graph.boxes.clone().iter().enumerate() {
            let mut given = (self.given_settings(&subject).remove(&index)).unwrap_or_default();
            let has_machines = each
                .as_store()
                .is_some_and(|it| it.managed == ManagedStore::None);
            let has_parts = each.is_open() || given.contains_key(PARTS_SETTING);
            if !has_machines || has_parts || each.common.holds == OTHER_DATA {
                continue;
            }
            let mut answered = given.clone();
            for setting in [ARCHITECTURE, REPLICATION, WRITE, READ] {
                let is_open =
                    self.is_open(VALUES) || self.is_open(&format!("{}.{setting}", each.id));
                if !is_open && subject.states(index, setting) {
                    answered.set_default(setting, running_value(each, setting));
                }
            }
            // A label such as "async" suggested a count that may not suit the answers.
            if !answered.contains_key(WRITE)
                && !given.is_empty()
                && each.settings.contains_key(WRITE)
            {
                given.set(WRITE, "default");
            }
            let labels = self.labels_of(&subject, each);
            DrawnStore {
                each,
                labels,
                answered,
            }
            .add_fields(&mut fields);
            if !given.is_empty() {
                subject = subject.with_answers(index, &given)?;
            }
        }
        // The answer about a cache has settled how it replicates.
        if let Some(field) = cache {
            fields.architectures = vec![field];
        }
        self.document.drawing = subject.drawing;
        Ok(fields)
    }

    /// Shows how each store of a design file replicates, unless it is a product.
    fn confirm_architectures(&mut self) -> Vec<AnswerField> {
        let (Ok(mut subject), mut fields) = (self.subject(), Vec::new()) else {
            return Vec::new();
        };
        for index in subject.used_boxes() {
            let each = subject.graph.boxes[index].clone();
            let given = (self.given_settings(&subject).remove(&index)).unwrap_or_default();
            if !has_open_replication(&each) || given.contains_key(PARTS_SETTING) {
                continue;
            }
            let (running, answer) = (running_value(&each, ARCHITECTURE), given.get(ARCHITECTURE));
            fields.push(AnswerField::new(
                &format!("{}.{ARCHITECTURE}", each.id),
                &capitalize(&box_name(&each)),
                answer.unwrap_or(&running),
                answer.is_some() || subject.states(index, ARCHITECTURE),
                AnswerChoice::list(&ARCHITECTURES),
            ));
            // `apply_settings` reports the errors.
            if let Some(value) = answer.filter(|it| **it != running)
                && let Ok(changed) =
                    subject.with_settings(index, &one_setting(ARCHITECTURE, value), true)
            {
                subject = changed;
            }
        }
        self.document.drawing = subject.drawing;
        fields
    }
}
