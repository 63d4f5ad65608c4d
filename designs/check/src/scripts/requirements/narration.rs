//! Adds what the engine did to the captions of a finished run, which describe only its moves.

use kvorum::blocking::internal::NodeNames;
use kvorum::script::internal::narrate_steps;

use super::StoreStory;

/// A phone has room for three lines. A longer caption leaves out who leads and who is down, which the picture shows.
const CAPTION_CHARS_MAX: usize = 150;

impl StoreStory {
    /// Plays the script again, and adds what happened to its key to each step's caption, unless the captions say so already.
    pub fn narrate(&mut self) {
        if core::mem::replace(&mut self.is_narrated, true) {
            return;
        }
        let lines = Vec::from_iter(self.steps.iter().map(|it| it.first_line));
        let told = narrate_steps(&self.script, &self.key, &lines, &NodeNames::default());
        for (step, told) in self.steps.iter_mut().zip(told) {
            // A measurement's caption is its whole verdict.
            if step.caption == self.summary && self.failing_line.is_none() {
                continue;
            }
            let moves = step.caption.as_str();
            let length =
                moves.len() + told.evidence.len() + told.decisions.len() + told.changes.len();
            let decisions = if length > CAPTION_CHARS_MAX {
                ""
            } else {
                &told.decisions
            };
            step.caption = [moves, &told.evidence, decisions, &told.changes].concat();
        }
    }
}
