//! Applies the answers about settings, and asks about the open ones that can change a verdict.

use std::collections::BTreeMap;

use kvorum_design::{
    AUTO_NODES, BehaviorKind, BoxIndex, DataRole, DrawnArrow, WrittenSettings, capitalize,
    part_table,
};
use kvorum_design_check::{DesignChoice, design_choices, running_value};

use super::draft::ReviewDraft;
use super::goals::list_goals;
use super::paths::find_drawn_box;
use super::records::{AnswerChoice, AnswerField};
use super::shapes::unawaited_arrows;
use super::store::part_key;
use super::subject::{ReviewSubject, box_name, is_assumed, mark_value, one_setting};

/// The most settings to ask about.
const ASKED_SETTINGS_MAX: usize = 4;
/// A limiter without a stated limit admits this multiple of the peak, so that ordinary traffic passes.
const LIMIT_FACTOR: f64 = 2.0;
/// The number of items in a store that has none of the main data, such as statistics.
const HELPER_KEYS: &str = "1000000";

impl ReviewSubject<'_> {
    /// Returns a clause for each box that is assumed to wait, although its arrow was dashed.
    pub(super) fn assumed_waits(&self) -> impl Iterator<Item = String> {
        let (graph, dashed) = (&self.graph, unawaited_arrows(&self.graph));
        (0..graph.boxes.len())
            .filter(move |&index| {
                is_assumed(
                    &self.drawing,
                    &format!("{}.waits", graph.boxes[index].id),
                    "yes",
                ) && dashed.iter().all(|&it| graph.arrows[it].from != index)
            })
            .map(|it| self.fill("{box} waits for its call on the way to the store", Some(it)))
    }

    /// Assumes some settings, unless one of them is stated or they don't suit the box.
    fn suggest(&mut self, index: BoxIndex, settings: &WrittenSettings) {
        if settings.keys().all(|it| !self.states(index, it))
            && let Ok(changed) = self.with_settings(index, settings, false)
        {
            *self = changed;
        }
    }

    /// Marks every setting that an import gave as assumed.
    fn assume_settings(&mut self) {
        for drawn in &self.graph.drawing.boxes {
            for (name, value) in drawn.settings.iter().filter(|(name, _)| *name != "label") {
                mark_value(
                    &mut self.drawing,
                    &format!("{}.{name}", drawn.id),
                    value,
                    false,
                );
            }
        }
    }

    /// Lets the boxes size themselves, and gives a store that has none of the main data only a little.
    fn suggest_sizes(&mut self) {
        let graph = self.graph.clone();
        for (index, each) in graph.boxes.iter().enumerate() {
            if !matches!(each.kind(), BehaviorKind::Client | BehaviorKind::Balancer)
                && self
                    .members(each)
                    .all(|it| !it.settings.contains_key("nodes"))
            {
                self.suggest(index, &one_setting("nodes", AUTO_NODES));
            }
            let is_home = graph.writes().any(|it| {
                graph.reaches(it, index) && graph.operations[it].roles[index] >= DataRole::Home
            });
            if each.as_store().is_some() && !is_home && graph.main_store() != Some(index) {
                self.suggest(index, &one_setting("keys", HELPER_KEYS));
            }
        }
    }

    /// Returns whether a choice deserves one of the few questions: it allows a failure, was chosen for this drawing, or is
    /// about the store that the drawing designs.
    fn is_worth_asking(&self, choice: &DesignChoice, index: BoxIndex) -> bool {
        let (graph, is_main) = (&self.graph, self.graph.main_store() == Some(index));
        let (each, written) = (
            &graph.boxes[index],
            graph.drawing.boxes[index].settings.get(&choice.setting),
        );
        let is_decided_by_path = choice.setting == "read"
            && graph
                .arrows
                .iter()
                .any(|it| it.to == index && it.options.read_level == "replica");
        choice.applies_to(graph, index)
            && !each.is_open()
            && !is_decided_by_path
            && (is_main || each.as_store().is_none())
            && (written.is_some_and(|it| it != AUTO_NODES)
                || choice.is_risky_in(graph, index)
                || is_main && self.problem().is_store)
    }
}

impl ReviewDraft<'_> {
    /// Asks what a dashed arrow on the way to the main store means. Authors also use dashes for a minor or optional call.
    pub(super) fn ask_waits(&mut self) -> Result<Vec<AnswerField>, String> {
        let (Some(_), Ok(ReviewSubject { graph, .. })) = (self.sketch(), self.subject()) else {
            return Ok(Vec::new());
        };
        let (dashed, mut fields) = (unawaited_arrows(&graph), Vec::new());
        for caller in graph.boxes_of_kind(BehaviorKind::Service) {
            let calls = dashed.iter().map(|&it| &graph.arrows[it]);
            let targets = Vec::from_iter(calls.filter(|it| it.from == caller).map(|it| it.to));
            let Some(&target) = targets.first() else {
                continue;
            };
            let is_call = |arrow: &DrawnArrow| {
                graph.find_box(&arrow.from) == Some(caller)
                    && graph
                        .find_box(&arrow.to)
                        .is_some_and(|it| targets.contains(&it))
            };
            let is_labeled = self
                .document
                .drawing
                .arrows
                .iter()
                .any(|it| is_call(it) && it.is_labeled_async());
            let [from, to] = [caller, target].map(|it| box_name(&graph.boxes[it]));
            let field = self.take_choice(
                &format!("{}.waits", graph.boxes[caller].id),
                &format!("Does {from} wait for {to}?"),
                if is_labeled { "no" } else { "yes" },
                &[
                    ["yes", "It waits before it replies"],
                    ["no", "It replies first"],
                ],
            )?;
            let drawing = &mut self.document.drawing;
            for arrow in drawing
                .arrows
                .iter_mut()
                .filter(|it| field.value == "yes" && is_call(it))
            {
                arrow.settings.remove("async");
            }
            mark_value(drawing, &field.name, &field.value, field.is_stated);
            fields.push(field);
        }
        Ok(fields)
    }

    /// Returns the answers that are settings, by their box.
    pub(super) fn given_settings(
        &self,
        subject: &ReviewSubject<'_>,
    ) -> BTreeMap<BoxIndex, WrittenSettings> {
        let mut given = BTreeMap::<BoxIndex, WrittenSettings>::new();
        for (key, value) in &self.answers {
            if let Some((index, setting)) = find_setting(subject, key) {
                given
                    .entry(index)
                    .or_default()
                    .insert(setting.to_owned(), value.clone());
            }
        }
        given
    }

    pub(super) fn apply_settings(&mut self) -> Result<(), String> {
        let Ok(mut subject) = self.subject() else {
            return Ok(());
        };
        if self.sketch().is_some() {
            subject.assume_settings();
        }
        self.applied = self.given_settings(&subject);
        self.answers
            .retain(|key, _| find_setting(&subject, key).is_none());
        for (&index, settings) in &self.applied {
            subject = subject.with_settings(index, settings, true)?;
        }
        if self.sketch().is_some() {
            subject.suggest_sizes();
        }
        for index in subject.graph.boxes_of_kind(BehaviorKind::Limiter) {
            let limit = format!("{:.0}", LIMIT_FACTOR * subject.graph.workload.rate);
            subject.suggest(index, &one_setting("limit", &limit));
        }
        self.document.drawing = subject.drawing;
        Ok(())
    }

    /// Asks about the choices that matter to the goals, unless the fields that were `asked` cover them.
    pub(super) fn ask_choices(&self, asked: &[&AnswerField]) -> Result<Vec<AnswerField>, String> {
        let Ok(subject) = self.subject() else {
            return Ok(Vec::new());
        };
        let (goals, used, mut fields) = (
            list_goals(&subject)?,
            subject.used_boxes(),
            Vec::<AnswerField>::new(),
        );
        for choice in design_choices() {
            let (setting, all_parts) = (&choice.setting, part_table().parts.iter());
            let related = Vec::from_iter(all_parts.filter(|it| {
                (it.sets.contains_key(setting) || it.settings.contains(setting))
                    && !it.sets.contains_key("architecture")
            }));
            let is_listed = related
                .iter()
                .any(|part| asked.iter().any(|it| it.name == part_key(&part.name)));
            let is_given = |index: BoxIndex| {
                self.applied
                    .get(&index)
                    .is_some_and(|it| it.contains_key(setting))
            };
            let is_open = |&index: &BoxIndex| {
                subject.is_worth_asking(choice, index)
                    && (is_given(index) || !subject.states(index, setting))
                    && !(is_listed && subject.designed_store() == Some(index))
            };
            let (Some(otherwise), Some(index)) =
                (&choice.otherwise, used.iter().copied().find(is_open))
            else {
                continue;
            };
            let key = format!("{}.{setting}", subject.graph.boxes[index].id);
            if fields.len() == ASKED_SETTINGS_MAX
                || (fields.iter().chain(asked.iter().copied())).any(|it| it.name == key)
                || !goals.iter().any(|it| subject.suspects(choice, it.harm()))
            {
                continue;
            }
            let each = &subject.graph.boxes[index];
            let value = running_value(each, setting);
            let (risky, safe) = match choice.is_risky_in(&subject.graph, index) {
                true => (&value, &choice.safe[setting]),
                false => (&choice.risky[0], &value),
            };
            let choices = [(risky, &choice.condition), (safe, otherwise)].map(|(value, text)| {
                AnswerChoice::new(
                    value,
                    &capitalize(&subject.fill(&text.replace("{box}", "it"), None)),
                )
            });
            if choices.iter().all(|it| {
                subject
                    .with_settings(index, &one_setting(setting, &it.value), true)
                    .is_ok()
            }) {
                let label = capitalize(&box_name(each));
                fields.push(AnswerField::new(
                    &key,
                    &label,
                    &value,
                    is_given(index),
                    choices.to_vec(),
                ));
            }
        }
        Ok(fields)
    }

    pub(super) fn reject_other_answers(&self) -> Result<(), String> {
        let Some(key) = self.answers.keys().next() else {
            return Ok(());
        };
        let graph = self.subject()?.graph;
        if let Some((name, _)) = key
            .split_once('.')
            .filter(|(name, _)| !matches!(*name, "path" | "part"))
        {
            find_drawn_box(&graph.drawing, name)?;
        }
        let paths = Vec::from_iter(
            graph
                .operations
                .iter()
                .map(|it| format!("path.{}", it.name)),
        )
        .join(", ");
        Err(format!(
            "no question about this design asks for {key:?}; leave it out, or answer problem, rate, data, size, {paths}, \
             BOX.SETTING or another name that the questions list"
        ))
    }
}

/// Returns the box and the setting that an answer such as `db.write` names.
fn find_setting<'a>(subject: &ReviewSubject<'_>, key: &'a str) -> Option<(BoxIndex, &'a str)> {
    let ((name, setting), graph) = (key.split_once('.')?, &subject.graph);
    let index = graph
        .find_box(name)
        .or_else(|| find_drawn_box(&graph.drawing, name).ok())?;
    let is_part = part_table()
        .parts
        .iter()
        .any(|it| part_key(&it.name) == key);
    (name != "path" && !is_part).then_some((index, setting))
}
