//! Adds what the engine did to the captions of a finished run, which describe only its moves.

use kvorum::blocking::internal::NodeNames;
use kvorum::script::internal::narrate_steps;

use super::RequirementResult;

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
            step.caption = [moves, &told.evidence, &told.decisions, &told.changes, cause].concat();
        }
    }
}
