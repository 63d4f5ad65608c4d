//! Adds the engine's own account of each store to the steps of a counterexample.

use kvorum::script::internal::narrate_steps;

use super::{StoryStep, Storyteller};
use crate::hot_key::PART_KEYS;

impl Storyteller<'_> {
    /// Says which replicas gave each answer, and what else changed their copies of the key.
    pub(crate) fn narrate(&self, steps: &mut [StoryStep]) {
        let key = String::from_utf8_lossy(PART_KEYS[0]);
        for cluster in &self.history.scripts {
            let name = self.cluster_name(&cluster.servers);
            let line_of = |step: &StoryStep| {
                let inside = step.inside.as_ref().filter(|it| it.store == name);
                inside.map(|it| it.line)
            };
            let mut positions = steps.iter().filter_map(|it| it.inside.as_ref());
            let Some(script) =
                positions.find_map(|it| it.script.as_ref().filter(|_| it.store == name))
            else {
                continue;
            };
            let mut lines = Vec::from_iter(steps.iter().filter_map(line_of));
            lines.sort_unstable();
            lines.dedup();
            let told = narrate_steps(script, &key, &lines, &self.node_names(&cluster.servers));
            for (line, told) in lines.into_iter().zip(told) {
                let is_here = |step: &&mut StoryStep| line_of(step) == Some(line);
                if let Some(step) = steps.iter_mut().filter(is_here).find(|it| it.has_answer) {
                    step.caption += &told.evidence;
                }
                if let Some(step) = steps.iter_mut().rfind(is_here) {
                    step.caption += &told.changes;
                }
            }
        }
    }
}
