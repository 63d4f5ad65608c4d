//! The twists of an interview: which requirements have changed so far, and which change comes next.
//!
//! A twist is recorded as a question with a role. It starts a new round, in which the design runs at least once more.

use kvorum_estimator::format_quantity;

use crate::design::scenario_workload;
use crate::phase::Level;
use crate::practice::shown_answers;
use crate::requirements::{self, LoadCase, RequirementCheck, RequirementTest, Requirements};
use crate::session::Session;
use crate::transcript::line_role::LineRole;
use crate::transcript::{Entry, Event};

impl Session {
    /// Returns the indexes of the entries that announce a twist.
    pub(crate) fn twist_entries(&self) -> impl Iterator<Item = usize> {
        let roles = self.transcript.line_roles().enumerate();
        roles.filter_map(|(index, role)| (role == Some(LineRole::Twist)).then_some(index))
    }

    /// Returns the number of twists that the interviewer has announced.
    pub(crate) fn twist_count(&self) -> usize {
        self.twist_entries().count()
    }

    /// Returns the requirements as they stand now.
    pub(crate) fn requirements(&self) -> Requirements {
        Requirements::new(self.scenario, self.twist_count())
    }

    /// Returns the requirements to show while the candidate draws.
    #[must_use]
    pub fn stated_requirements(&self) -> Vec<String> {
        let requirements = self.requirements();
        requirements
            .checks()
            .iter()
            .map(|it| it.name().to_owned())
            .collect()
    }

    /// Returns [`Self::stated_requirements`] with the field's standard terms. Those that depend on the variant stay
    /// hidden until the candidate asks about them, or the design runs.
    #[doc(hidden)]
    #[must_use]
    pub fn requirement_titles(&self) -> Vec<String> {
        let requirements = self.requirements();
        let title = |name: String| {
            let check = requirements.checks().iter().find(|it| it.name() == name);
            match check
                .map(RequirementCheck::requirement_id)
                .filter(|id| self.is_undiscovered(id))
            {
                Some(id) => format!("{id} (ask me what I need)"),
                None => check.map_or(name, |it| self.check_title(it)),
            }
        };
        let mut titles = Vec::from_iter(self.stated_requirements().into_iter().map(title));
        titles.dedup();
        titles
    }

    /// A drill has no phase for asking about the size of the data, so its title of the load check states it.
    fn check_title(&self, check: &RequirementCheck) -> String {
        if !self.is_drill() || !matches!(check.test(), RequirementTest::Load(LoadCase::Peak)) {
            return check.title();
        }
        let load = scenario_workload(self.scenario);
        let size = format_quantity(load.items * load.item_bytes, "B");
        format!("{} (the data is {size} before replication)", check.title())
    }

    fn is_undiscovered(&self, id: &str) -> bool {
        self.scenario.variant_requirement().is_some()
            && self.scenario.attempts().varying.iter().any(|it| it == id)
            && !self.is_drill()
            && self.transcript.claim_outcomes_by_run().is_empty()
            && !self.has_heard_any(&[id, "priority", "requirements"])
            && !shown_answers(self)
                .iter()
                .any(|it| it.spoken() == self.scenario.deciding)
    }

    /// Returns the entries since the latest twist, or all of them if there was none.
    pub(crate) fn current_round_entries(&self) -> &[Entry] {
        &self.transcript.entries[self.round_start()..]
    }

    /// Returns the index of the entry that announces the latest twist, or 0 if there was none.
    pub(crate) fn round_start(&self) -> usize {
        self.twist_entries().last().unwrap_or(0)
    }

    /// Returns whether a requirement has changed since the latest run.
    #[must_use]
    pub fn has_untested_twist(&self) -> bool {
        let mut events = self.current_round_entries().iter().map(|it| &it.event);
        self.twist_count() > 0 && !events.any(|it| matches!(it, Event::Tried { .. }))
    }

    /// Returns the question that announces the next twist, if the interview's level has another.
    pub(crate) fn next_twist(&self) -> Option<String> {
        let planned = match self.level {
            _ if self.transcript.claim_outcomes_by_run().is_empty() => 0,
            Level::Junior => 0,
            Level::Senior => 1,
            Level::Staff => 3,
        };
        let mut twists = requirements::scenario_twists(self.scenario).take(planned);
        let (words, _) = twists.nth(self.twist_count())?;
        Some(format!("Now a requirement changes. {words}"))
    }

    /// Returns a strong answer to `question` if it announces a twist.
    pub(crate) fn strong_answer_to_twist(&self, question: &str) -> Option<&'static str> {
        let (_, twist) = requirements::scenario_twists(self.scenario)
            .find(|(words, _)| question.ends_with(words))?;
        Some(twist.strong_answer())
    }

    /// Returns what the interviewer says when the candidate may revise the design.
    #[must_use]
    pub fn revision_prompt(&self) -> &'static str {
        match self.has_untested_twist() {
            true => {
                "Change your design, or keep it as it is. I'll then test it against the new requirements."
            }
            false if self.runs_left() == 1 && self.is_fixing_alone() => {
                "We have time for one more run. You can change your design, or keep it as it is. Ask for a hint, and I'll show any fix that I found."
            }
            false if self.runs_left() == 1 => {
                "We have time for one more run. You can change your design, or keep it as it is."
            }
            false if self.is_fixing_alone() => {
                "You can change your design and I'll test it again, or you can keep it as it is. Ask for a hint, and I'll show any fix that I found."
            }
            false => {
                "You can change your design and I'll test it again, or you can keep it as it is."
            }
        }
    }
}
