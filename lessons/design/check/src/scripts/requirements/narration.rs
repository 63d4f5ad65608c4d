//! Adds what the engine did to the captions of a finished run, which describe only its moves.

use kvorum::blocking::internal::NodeNames;
use kvorum::script::internal::narrate_steps;

use super::RequirementResult;

/// A phone has room for three lines. A longer caption leaves out who leads and who is down, which the picture shows.
const CAPTION_CHARS_MAX: usize = 150;

impl RequirementResult {
    /// Plays the script again, and adds what happened to its key to each step's caption, unless the captions say so already.
    pub fn narrate(&mut self) {
        if core::mem::replace(&mut self.is_narrated, true) {
            return;
        }
        let lines = Vec::from_iter(self.steps.iter().map(|it| it.first_line));
        let told = narrate_steps(&self.script, &self.key, &lines, &NodeNames::default());
        for (step, told) in self.steps.iter_mut().zip(told) {
            // The cause stays at the end of a violation's caption, and a caption that is the verdict stays as it is.
            let (moves, cause) = match step.caption.strip_suffix(&self.summary) {
                Some("") => continue,
                Some(moves) => (moves.trim_end(), &step.caption[moves.trim_end().len()..]),
                None => (&step.caption[..], ""),
            };
            let length =
                moves.len() + told.evidence.len() + told.decisions.len() + told.changes.len();
            let decisions = if length > CAPTION_CHARS_MAX {
                ""
            } else {
                &told.decisions
            };
            step.caption = [moves, &told.evidence, decisions, &told.changes, cause].concat();
        }
    }
}
