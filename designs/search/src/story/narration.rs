//! Adds the engine's own account of each store to the steps of a counterexample.

use std::collections::BTreeSet;

use kvorum::script::internal::narrate_steps;

use super::{StoryKind, StoryStep, Storyteller};
use crate::hot_key::PART_KEYS;

impl Storyteller<'_> {
    /// Says which replicas gave each answer, and what each fault and its end did to their copies of the key.
    pub(crate) fn narrate(&self, steps: &mut [StoryStep]) {
        let key = String::from_utf8_lossy(PART_KEYS[0]);
        for cluster in &self.history.scripts {
            let name = self.cluster_name(&cluster.servers);
            let is_inside =
                |it: &&mut StoryStep| it.inside.as_ref().is_some_and(|it| it.store == name);
            let mut steps = Vec::from_iter(steps.iter_mut().filter(is_inside));
            let Some(script) = steps
                .iter()
                .find_map(|it| it.inside.as_ref()?.script.clone())
            else {
                continue;
            };
            let line_of = |step: &StoryStep| step.inside.as_ref().map(|it| it.line);
            // Each request is a step of its own, so that its evidence can't be another's.
            let requests = (1..)
                .zip(script.lines())
                .filter(|it| it.1.starts_with("start "));
            let requests = BTreeSet::from_iter(requests.map(|it| it.0));
            let mut lines = requests.clone();
            lines.extend(steps.iter().filter_map(|it| line_of(it)));
            let lines = Vec::from_iter(lines);
            let told = narrate_steps(&script, &key, &lines, &self.node_names(&cluster.servers));
            for (line, told) in lines.into_iter().zip(told) {
                // The engine would give the counter's number as the value of a read or a copy.
                let shows_values = !self.has_stand_in_counter();
                let answer = steps.iter_mut().find(|it| it.answered_line == Some(line));
                if let Some(step) = answer.filter(|it| shows_values || !it.is_read) {
                    step.caption += &told.evidence;
                }
                let last = steps.iter_mut().rfind(|it| line_of(it) == Some(line));
                if let Some(step) = last.filter(|it| {
                    shows_values && it.kind != StoryKind::Violation && !requests.contains(&line)
                }) {
                    step.caption += &told.changes;
                }
            }
        }
    }
}
