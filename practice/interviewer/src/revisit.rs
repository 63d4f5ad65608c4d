//! Lets the candidate go back to an earlier phase. The visit is an aside: the clock stays with the current phase, and
//! the step that it interrupts comes back afterward.

use crate::actions::InterviewRefusal;
use crate::facts;
use crate::phase::Phase;
use crate::session::Session;
use crate::transcript::Event;
use crate::transcript::line_role::LineRole;

const REQUEST_OPENINGS: [&str; 6] = ["can we", "can i", "could we", "could i", "let's", "like to"];
/// A longer message only refers to an earlier phase as part of an answer.
const REQUEST_WORDS_MAX: usize = 12;

/// The interface for the page and the terminal.
#[doc(hidden)]
impl Session {
    /// Returns the phases that the candidate can go back to now.
    #[must_use]
    pub fn earlier_phases(&self) -> Vec<Phase> {
        let is_possible = !self.is_reviewing() && self.revisited_phase().is_none();
        Vec::from_iter(
            Phase::ALL
                .into_iter()
                .filter(|&it| is_possible && self.is_past(it)),
        )
    }

    /// Goes back to the phase with this name, for one addition.
    ///
    /// # Errors
    /// Fails if it isn't one of the [`Session::earlier_phases`].
    pub fn go_back(&mut self, now_ms: i64, name: &str) -> Result<(), InterviewRefusal> {
        let earlier = self.earlier_phases();
        let Some(phase) = earlier
            .iter()
            .find(|it| it.name().eq_ignore_ascii_case(name))
        else {
            let names = Vec::from_iter(earlier.iter().map(|it| it.name())).join(", ");
            return Err(InterviewRefusal::wrong_step(match names.is_empty() {
                true => "there is no phase to go back to right now".to_owned(),
                false => format!("name the phase to go back to: {names}"),
            }));
        };
        let say = format!(
            "Let's go back to \"{}\". What would you like to add or change?",
            phase.title()
        );
        self.tell_with_role(now_ms, LineRole::OpensRevisit(*phase), say);
        Ok(())
    }

    /// Returns the earlier phase that a message such as "can we go back to the API?" asks for.
    pub(crate) fn find_requested_phase(&self, text: &str) -> Option<Phase> {
        let text = text.to_lowercase().replace('’', "'");
        let (before, after) = text.split_once(" go back to ")?;
        let asks = REQUEST_OPENINGS.iter().any(|it| before.ends_with(it))
            && text.split_whitespace().count() <= REQUEST_WORDS_MAX;
        let named = after
            .trim_start_matches("the ")
            .replace("estimates", "estimation")
            .replace(' ', "-");
        let mut earlier = self.earlier_phases().into_iter();
        earlier.find(|it| asks && named.starts_with(it.name()))
    }

    pub(crate) fn revisited_phase(&self) -> Option<Phase> {
        self.open_line()?.1
    }

    /// Returns whether the candidate went back for estimates that they have neither given nor been told.
    pub(crate) fn is_estimating_late(&self) -> bool {
        let gives_numbers = |event: &Event| match event {
            Event::Told { say } | Event::ModelSaid { say, .. } => {
                let mut sheet = facts::sheet(self.scenario).iter();
                sheet.any(|it| {
                    say.ends_with(&it.say)
                        && facts::answer_before_estimates(self.scenario, it) != it.say
                })
            }
            _ => matches!(event, Event::Estimated { .. } | Event::Tried { .. }),
        };
        self.revisited_phase() == Some(Phase::Estimation)
            && !self.transcript.events().any(gives_numbers)
    }

    /// Records a message about the earlier phase. The visit ends with the first one that isn't a question.
    pub(crate) fn respond_in_revisit(&mut self, now_ms: i64, text: String) {
        if self.prepare_response(&text).waits {
            self.record_event(now_ms, Event::Inquired { text });
        } else {
            let is_addition = !text.is_empty() && !self.is_conversational_remark(&text);
            self.close_revisit(now_ms, is_addition.then_some(Event::Inquired { text }));
        }
    }

    /// Records the candidate's addition, and repeats the question that the visit interrupted.
    pub(crate) fn close_revisit(&mut self, now_ms: i64, addition: Option<Event>) {
        if let Some(event) = addition {
            self.record_event(now_ms, event);
        }
        let say = "Noted. Now back to where we were.".to_owned();
        self.tell_with_role(now_ms, LineRole::ClosesRevisit, say);
        if let Some(say) = self.unanswered_question().map(str::to_owned) {
            self.tell(now_ms, say);
        }
    }
}
